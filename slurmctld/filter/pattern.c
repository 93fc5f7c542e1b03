/* SPDX-License-Identifier: Apache-2.0 */
#include "slurmctld/filter/pattern.h"

#include <ctype.h>
#include <lauxlib.h>
#include <string.h>

#define CAPTURES  32
#define DEPTH_MAX 200
#define LOOK_EVERY (1u << 20)   /* steps between two looks at the clock */

enum { OPEN = -1, POSITION = -2 };

struct match {
	lua_State *l;
	pattern_watch *watch;
	const char *text, *end, *pattern_end;
	unsigned depth, steps;
	int count;
	struct {
		const char *at;
		ptrdiff_t len;          /* or OPEN, POSITION */
	} capture[CAPTURES];
};

static void step(struct match *m)
{
	if (++m->steps % LOOK_EVERY == 0 && m->watch)
		m->watch(m->l);
}

/* ---- one character ------------------------------------------------------ */

static bool class_has(int c, int class)
{
	bool in;

	switch (tolower(class)) {
	case 'a': in = isalpha(c); break;
	case 'c': in = iscntrl(c); break;
	case 'd': in = isdigit(c); break;
	case 'g': in = isgraph(c); break;
	case 'l': in = islower(c); break;
	case 'p': in = ispunct(c); break;
	case 's': in = isspace(c); break;
	case 'u': in = isupper(c); break;
	case 'w': in = isalnum(c); break;
	case 'x': in = isxdigit(c); break;
	case 'z': in = !c; break;
	default: return class == c;
	}
	return isupper(class) ? !in : in;
}

/* Behind the item that begins at p: "x", "%x" or "[...]". */
static const char *item_end(struct match *m, const char *p)
{
	bool first = true;

	if (*p == '%') {
		if (p + 1 == m->pattern_end)
			luaL_error(m->l, "malformed pattern (ends with '%%')");
		return p + 2;
	}
	if (*p++ != '[')
		return p;
	if (p < m->pattern_end && *p == '^')
		p++;
	for (; first || p == m->pattern_end || *p != ']'; first = false) {
		if (p == m->pattern_end)
			luaL_error(m->l, "malformed pattern (missing ']')");
		if (*p++ == '%')
			p++;
		if (p > m->pattern_end)
			luaL_error(m->l, "malformed pattern (missing ']')");
	}
	return p + 1;
}

/* p is at "[", last at its "]". */
static bool set_has(int c, const char *p, const char *last)
{
	bool yes = p[1] != '^';

	for (p += yes ? 1 : 2; p < last; p++) {
		if (*p == '%') {
			if (class_has(c, (unsigned char)*++p))
				return yes;
		} else if (p[1] == '-' && p + 2 < last) {
			if ((unsigned char)*p <= c && c <= (unsigned char)p[2])
				return yes;
			p += 2;
		} else if ((unsigned char)*p == c) {
			return yes;
		}
	}
	return !yes;
}

static bool item_has(struct match *m, const char *s, const char *p, const char *behind)
{
	int c;

	step(m);
	if (s >= m->end)
		return false;
	c = (unsigned char)*s;
	switch (*p) {
	case '.': return true;
	case '%': return class_has(c, (unsigned char)p[1]);
	case '[': return set_has(c, p, behind - 1);
	default: return (unsigned char)*p == c;
	}
}

/* ---- matching ----------------------------------------------------------- */

static const char *match_here(struct match *m, const char *s, const char *p);

static const char *as_many(struct match *m, const char *s, const char *p, const char *behind)
{
	ptrdiff_t n = 0;

	while (item_has(m, s + n, p, behind))
		n++;
	for (; n >= 0; n--) {
		const char *e = match_here(m, s + n, behind + 1);

		if (e)
			return e;
	}
	return NULL;
}

static const char *as_few(struct match *m, const char *s, const char *p, const char *behind)
{
	for (;; s++) {
		const char *e = match_here(m, s, behind + 1);

		if (e || !item_has(m, s, p, behind))
			return e;
	}
}

static const char *capture_begin(struct match *m, const char *s, const char *p, ptrdiff_t len)
{
	const char *e;

	if (m->count >= CAPTURES)
		luaL_error(m->l, "too many captures");
	m->capture[m->count].at = s;
	m->capture[m->count++].len = len;
	e = match_here(m, s, p);
	if (!e)
		m->count--;
	return e;
}

static const char *capture_end(struct match *m, const char *s, const char *p)
{
	const char *e;
	int i = m->count;

	while (--i >= 0 && m->capture[i].len != OPEN)
		;
	if (i < 0)
		luaL_error(m->l, "invalid pattern capture");
	m->capture[i].len = s - m->capture[i].at;
	e = match_here(m, s, p);
	if (!e)
		m->capture[i].len = OPEN;
	return e;
}

/* "%b()": as many closed as opened. */
static const char *balanced(struct match *m, const char *s, const char *p)
{
	int depth = 1;

	if (p + 1 >= m->pattern_end)
		luaL_error(m->l, "malformed pattern (missing arguments to '%%b')");
	if (s >= m->end || *s != p[0])
		return NULL;
	while (++s < m->end) {
		step(m);
		if (*s == p[1]) {
			if (--depth == 0)
				return s + 1;
		} else if (*s == p[0]) {
			depth++;
		}
	}
	return NULL;
}

/* "%1": what was captured once more. */
static const char *again(struct match *m, const char *s, int digit)
{
	int i = digit - '1';
	size_t len;

	if (i < 0 || i >= m->count || m->capture[i].len == OPEN)
		luaL_error(m->l, "invalid capture index %%%d", i + 1);
	len = (size_t)m->capture[i].len;
	return (size_t)(m->end - s) >= len && memcmp(m->capture[i].at, s, len) == 0 ? s + len : NULL;
}

/* "%f[set]": the character before is not in the set, the one here is.  Ends are '\0'. */
static bool frontier(struct match *m, const char *s, const char *p, const char *behind)
{
	int before = s == m->text ? 0 : (unsigned char)s[-1];

	return !set_has(before, p, behind - 1) &&
	       set_has(s < m->end ? (unsigned char)*s : 0, p, behind - 1);
}

/* "%b", "%f" and "%1" are more than a character; false: p begins another item. */
static bool special(struct match *m, const char **s, const char **p)
{
	const char *q = *p + 1, *behind;

	if (**p != '%' || q == m->pattern_end)
		return false;
	if (*q == 'b') {
		*s = balanced(m, *s, q + 1);
		*p = q + 3;
	} else if (*q == 'f') {
		if (q + 1 >= m->pattern_end || q[1] != '[')
			luaL_error(m->l, "missing '[' after '%%f' in pattern");
		behind = item_end(m, q + 1);
		if (!frontier(m, *s, q + 1, behind))
			*s = NULL;
		*p = behind;
	} else if (isdigit((unsigned char)*q)) {
		*s = again(m, *s, (unsigned char)*q);
		*p = q + 1;
	} else {
		return false;
	}
	return true;
}

/* The end of what matches the rest of the pattern from s on, or NULL. */
static const char *rest(struct match *m, const char *s, const char *p)
{
	while (s && p != m->pattern_end) {
		const char *behind, *e;
		char how;

		if (*p == '(')
			return p + 1 < m->pattern_end && p[1] == ')' ?
				capture_begin(m, s, p + 2, POSITION) : capture_begin(m, s, p + 1, OPEN);
		if (*p == ')')
			return capture_end(m, s, p + 1);
		if (*p == '$' && p + 1 == m->pattern_end)
			return s == m->end ? s : NULL;
		if (special(m, &s, &p))
			continue;
		behind = item_end(m, p);
		how = behind < m->pattern_end ? *behind : '\0';
		if (how == '*')
			return as_many(m, s, p, behind);
		if (how == '-')
			return as_few(m, s, p, behind);
		if (how == '+')
			return item_has(m, s, p, behind) ? as_many(m, s + 1, p, behind) : NULL;
		if (how == '?') {
			if (item_has(m, s, p, behind) && (e = match_here(m, s + 1, behind + 1)))
				return e;
			p = behind + 1;
			continue;
		}
		s = item_has(m, s, p, behind) ? s + 1 : NULL;
		p = behind;
	}
	return s;
}

static const char *match_here(struct match *m, const char *s, const char *p)
{
	const char *e;

	if (++m->depth > DEPTH_MAX)
		luaL_error(m->l, "pattern too complex");
	e = rest(m, s, p);
	m->depth--;
	return e;
}

/* ---- captures ----------------------------------------------------------- */

/* Capture i, or for 0 without captures all from s to e. */
static void push_one(struct match *m, int i, const char *s, const char *e)
{
	if (i >= m->count && i)
		luaL_error(m->l, "invalid capture index %%%d", i + 1);
	else if (i >= m->count)
		lua_pushlstring(m->l, s, (size_t)(e - s));
	else if (m->capture[i].len == POSITION)
		lua_pushinteger(m->l, m->capture[i].at - m->text + 1);
	else if (m->capture[i].len == OPEN)
		luaL_error(m->l, "unfinished capture");
	else
		lua_pushlstring(m->l, m->capture[i].at, (size_t)m->capture[i].len);
}

/* whole: also without captures. */
static int push_all(struct match *m, const char *s, const char *e, bool whole)
{
	int n = !m->count && whole ? 1 : m->count;

	luaL_checkstack(m->l, n, "too many captures");
	for (int i = 0; i < n; i++)
		push_one(m, i, s, e);
	return n;
}

/* ---- functions ---------------------------------------------------------- */

static void match_new(lua_State *l, struct match *m, const char *s, size_t len, const char *p, size_t n)
{
	memset(m, 0, sizeof *m);
	m->l = l;
	*(void **)&m->watch = lua_touserdata(l, lua_upvalueindex(1));
	m->text = s;
	m->end = s + len;
	m->pattern_end = p + n;
}

/* Where argument i says that it begins, from 0 on. */
static size_t first_of(lua_State *l, int i, size_t len)
{
	lua_Integer at = luaL_optinteger(l, i, 1);

	return at > 0 ? (size_t)at - 1 : !at || at < -(lua_Integer)len ? 0 : len - (size_t)-at;
}

static int search(lua_State *l, bool find)
{
	size_t len, n, at;
	const char *s = luaL_checklstring(l, 1, &len), *p = luaL_checklstring(l, 2, &n), *e;
	struct match m;
	bool fixed;

	at = first_of(l, 3, len);
	if (at > len) {
		lua_pushnil(l);
		return 1;
	}
	if (find && (lua_toboolean(l, 4) || (strlen(p) == n && !strpbrk(p, "^$*+?.([%-")))) {
		e = n ? memmem(s + at, len - at, p, n) : s + at;
		if (!e) {
			lua_pushnil(l);
			return 1;
		}
		lua_pushinteger(l, e - s + 1);
		lua_pushinteger(l, e - s + (lua_Integer)n);
		return 2;
	}
	match_new(l, &m, s, len, p, n);
	fixed = n && *p == '^';
	for (const char *from = s + at; from <= m.end; from++) {
		m.count = 0;
		e = match_here(&m, from, p + fixed);
		if (e && find) {
			lua_pushinteger(l, from - s + 1);
			lua_pushinteger(l, e - s);
			return push_all(&m, from, e, false) + 2;
		}
		if (e)
			return push_all(&m, from, e, true);
		if (fixed)
			break;
	}
	lua_pushnil(l);
	return 1;
}

static int pattern_find(lua_State *l)
{
	return search(l, true);
}

static int pattern_match(lua_State *l)
{
	return search(l, false);
}

/* Upvalues: watch, text, pattern, where to go on, end of the last match (-1: none). */
static int next_match(lua_State *l)
{
	size_t len, n;
	const char *s = lua_tolstring(l, lua_upvalueindex(2), &len);
	const char *p = lua_tolstring(l, lua_upvalueindex(3), &n), *e;
	lua_Integer last = lua_tointeger(l, lua_upvalueindex(5));
	struct match m;

	match_new(l, &m, s, len, p, n);
	for (lua_Integer at = lua_tointeger(l, lua_upvalueindex(4)); at <= (lua_Integer)len; at++) {
		m.count = 0;
		e = match_here(&m, s + at, p);
		if (!e || e - s == last)
			continue;
		lua_pushinteger(l, e - s);
		lua_copy(l, -1, lua_upvalueindex(4));
		lua_replace(l, lua_upvalueindex(5));
		return push_all(&m, s + at, e, true);
	}
	return 0;
}

static int pattern_gmatch(lua_State *l)
{
	size_t len, at;

	luaL_checklstring(l, 1, &len);
	luaL_checkstring(l, 2);
	at = first_of(l, 3, len);
	lua_pushvalue(l, lua_upvalueindex(1));
	lua_pushvalue(l, 1);
	lua_pushvalue(l, 2);
	lua_pushinteger(l, (lua_Integer)(at > len ? len + 1 : at));
	lua_pushinteger(l, -1);
	lua_pushcclosure(l, next_match, 5);
	return 1;
}

/* "%1" in a replacement is a capture, "%0" the whole match. */
static void add_text(struct match *m, luaL_Buffer *b, const char *s, const char *e)
{
	size_t n;
	const char *r = lua_tolstring(m->l, 3, &n);

	for (size_t i = 0; i < n; i++) {
		if (r[i] != '%') {
			luaL_addchar(b, r[i]);
		} else if (++i < n && r[i] == '%') {
			luaL_addchar(b, '%');
		} else if (i < n && r[i] == '0') {
			luaL_addlstring(b, s, (size_t)(e - s));
		} else if (i < n && isdigit((unsigned char)r[i])) {
			push_one(m, r[i] - '1', s, e);
			luaL_tolstring(m->l, -1, NULL);
			lua_remove(m->l, -2);
			luaL_addvalue(b);
		} else {
			luaL_error(m->l, "invalid use of '%%' in replacement string");
		}
	}
}

static void add_value(struct match *m, luaL_Buffer *b, const char *s, const char *e)
{
	lua_State *l = m->l;

	if (lua_type(l, 3) == LUA_TFUNCTION) {
		lua_pushvalue(l, 3);
		lua_call(l, push_all(m, s, e, true), 1);
	} else if (lua_type(l, 3) == LUA_TTABLE) {
		push_one(m, 0, s, e);
		lua_gettable(l, 3);
	} else {
		add_text(m, b, s, e);
		return;
	}
	if (!lua_toboolean(l, -1)) {            /* as it was */
		lua_pop(l, 1);
		luaL_addlstring(b, s, (size_t)(e - s));
	} else if (!lua_isstring(l, -1)) {
		luaL_error(l, "invalid replacement value (a %s)", luaL_typename(l, -1));
	} else {
		luaL_addvalue(b);
	}
}

static int pattern_gsub(lua_State *l)
{
	size_t len, n;
	const char *s = luaL_checklstring(l, 1, &len), *p = luaL_checklstring(l, 2, &n), *last = NULL;
	lua_Integer most = luaL_optinteger(l, 4, (lua_Integer)len + 1), done = 0;
	int type = lua_type(l, 3);
	bool fixed = n && *p == '^';
	struct match m;
	luaL_Buffer b;

	luaL_argexpected(l, type == LUA_TNUMBER || type == LUA_TSTRING || type == LUA_TFUNCTION ||
			 type == LUA_TTABLE, 3, "string/function/table");
	match_new(l, &m, s, len, p, n);
	luaL_buffinit(l, &b);
	while (done < most) {
		const char *e;

		m.count = 0;
		e = match_here(&m, s, p + fixed);
		if (e && e != last) {
			done++;
			add_value(&m, &b, s, e);
			s = last = e;
		} else if (s < m.end) {
			luaL_addchar(&b, *s++);
		} else {
			break;
		}
		if (fixed)
			break;
	}
	luaL_addlstring(&b, s, (size_t)(m.end - s));
	luaL_pushresult(&b);
	lua_pushinteger(l, done);
	return 2;
}

void pattern_open(lua_State *l, pattern_watch *watch)
{
	static const luaL_Reg all[] = {
		{ "find", pattern_find }, { "match", pattern_match }, { "gmatch", pattern_gmatch },
		{ "gsub", pattern_gsub }, { NULL, NULL },
	};

	lua_getglobal(l, "string");
	lua_pushlightuserdata(l, *(void **)&watch);
	luaL_setfuncs(l, all, 1);
	lua_pop(l, 1);
}

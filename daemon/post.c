/* SPDX-License-Identifier: Apache-2.0
 *
 * See post.h. */
#include "daemon/post.h"

#include <stddef.h>

#ifdef HAVE_CURL
#define CURL_DISABLE_TYPECHECK
#include <curl/curl.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/clock.h"
#include "daemon/optional.h"
#include "wire/base/mem.h"
#include "wire/base/typed.h"

#undef curl_easy_setopt
#undef curl_easy_getinfo
#define FUNCTIONS(X) \
	X(curl_easy_init) X(curl_easy_setopt) X(curl_easy_perform) X(curl_easy_getinfo) X(curl_easy_cleanup) \
	X(curl_easy_strerror) X(curl_slist_append) X(curl_slist_free_all)
static struct {
	FUNCTIONS(OPTIONAL_MEMBER)
} lib;

struct post {
	CURL *curl;
	struct curl_slist *headers;
	bool (*cancelled)(void *arg);
	void *arg;
	int64_t begun_usec;
	char answer[200];               /* its beginning */
	size_t answered;
};

static size_t on_answer(const char *bytes, size_t size, size_t count, void *arg)
{
	struct post *p = arg;
	size_t room = sizeof p->answer - 1 - p->answered, taken = size * count < room ? size * count : room;

	memcpy(p->answer + p->answered, bytes, taken);
	p->answered += taken;
	return size * count;
}

static int on_progress(void *arg, curl_off_t to_get, curl_off_t got, curl_off_t to_send, curl_off_t sent)
{
	const struct post *p = arg;

	(void)to_get, (void)got, (void)to_send, (void)sent;
	/* a young request may finish: the server has it, and would get it again */
	return p->cancelled && clock_mono_usec() - p->begun_usec > 1000000 && p->cancelled(p->arg);
}

#define SET(option, value) (lib.curl_easy_setopt(p->curl, CURLOPT_##option, value) == CURLE_OK)

static bool options_set(struct post *p, const struct post_settings *s)
{
	return SET(URL, s->url) && SET(HTTPHEADER, p->headers) && SET(TIMEOUT, s->timeout_sec) && SET(NOSIGNAL, 1L) &&
		SET(USERNAME, s->user) && SET(PASSWORD, s->password) && (!s->ca_file || SET(CAINFO, s->ca_file)) &&
		(!s->any_certificate || (SET(SSL_VERIFYPEER, 0L) && SET(SSL_VERIFYHOST, 0L))) &&
		SET(WRITEFUNCTION, on_answer) && SET(WRITEDATA, p) &&
		SET(XFERINFOFUNCTION, on_progress) && SET(XFERINFODATA, p) && SET(NOPROGRESS, 0L);
}

struct post *post_open(const struct post_settings *s, struct err_text *why)
{
	static const char *const files[] = { "libcurl.so.4", NULL };
	static const struct optional_symbol symbols[] = { FUNCTIONS(OPTIONAL_SYMBOL) { NULL, NULL } };
	struct post *p;
	char *type;

	if (optional_load(files, symbols, why))
		return NULL;
	p = mem_alloc(sizeof *p);
	*p = (struct post){ .curl = lib.curl_easy_init(), .cancelled = s->cancelled, .arg = s->arg };
	type = mem_printf("Content-Type: %s", s->content_type);
	p->headers = lib.curl_slist_append(NULL, type);
	free(type);
	if (p->curl && p->headers && options_set(p, s))
		return p;
	err_set(why, E_FAIL, "libcurl refuses its settings");
	post_close(p);
	return NULL;
}

long post_send(struct post *p, const char *body, struct err_text *why)
{
	CURLcode rc = lib.curl_easy_setopt(p->curl, CURLOPT_POSTFIELDS, body);
	char shown[sizeof p->answer];
	long status = 0;

	p->answered = 0;
	p->begun_usec = clock_mono_usec();
	if (p->cancelled && p->cancelled(p->arg))
		rc = CURLE_ABORTED_BY_CALLBACK;
	if (rc == CURLE_OK)
		rc = lib.curl_easy_perform(p->curl);
	if (rc == CURLE_OK)
		rc = lib.curl_easy_getinfo(p->curl, CURLINFO_RESPONSE_CODE, &status);
	if (rc != CURLE_OK) {
		err_set(why, E_FAIL, "%s", lib.curl_easy_strerror(rc));
	} else if (status / 100 != 2) {
		p->answer[p->answered] = '\0';
		p->answer[strcspn(p->answer, "\r\n")] = '\0';
		typed_utf8(p->answer, shown, sizeof shown);
		err_set(why, E_FAIL, "HTTP %ld %s", status, shown);
	}
	return status;
}

void post_close(struct post *p)
{
	if (!p)
		return;
	lib.curl_easy_cleanup(p->curl);
	lib.curl_slist_free_all(p->headers);
	free(p);
}

#else

struct post *post_open(const struct post_settings *s, struct err_text *why)
{
	(void)s;
	err_set(why, E_FAIL, "this program was built without the headers of libcurl");
	return NULL;
}

long post_send(struct post *p, const char *body, struct err_text *why)
{
	(void)p, (void)body, (void)why;
	return 0;
}

void post_close(struct post *p)
{
	(void)p;
}

#endif

/* SPDX-License-Identifier: Apache-2.0
 *
 * Queues between threads: one list and one lock each, nothing else shared. */
#include "daemon/pool.h"

#include <errno.h>
#include <sched.h>
#include <semaphore.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/eventfd.h>
#include <sys/prctl.h>
#include <unistd.h>

#include "wire/base/log.h"
#include "wire/base/mem.h"

/* Enough for getaddrinfo with any NSS module; only what is touched is paid for. */
#define STACK_BYTES (512 * 1024)

/* Each thread says its own name: told from outside, it is a file to open, write and close, and
 * a node daemon has a thread for each launch. */
struct beginning {
	const char *name;
	void *(*fn)(void *);
	void *arg;
};

static void *thread_begin(void *arg)
{
	struct beginning b = *(struct beginning *)arg;

	free(arg);
	(void)prctl(PR_SET_NAME, b.name);
	return b.fn(b.arg);
}

int thread_start(pthread_t *t, const char *name, void *(*fn)(void *), void *arg)
{
	struct beginning *b = mem_alloc(sizeof(*b));
	pthread_attr_t attr;
	sigset_t all, old;
	int e;

	*b = (struct beginning){ name, fn, arg };

	pthread_attr_init(&attr);
	pthread_attr_setstacksize(&attr, STACK_BYTES);
	sigfillset(&all);
	pthread_sigmask(SIG_SETMASK, &all, &old);
	e = pthread_create(t, &attr, thread_begin, b);
	pthread_sigmask(SIG_SETMASK, &old, NULL);
	pthread_attr_destroy(&attr);
	if (e)
		free(b);
	return e;
}

/* ---- mailbox ----------------------------------------------------------- */

struct mailbox {
	pthread_mutex_t lock;
	struct work *first, **last;
	int fd;
	struct watch watch;
	void (*after)(void *);
	void *arg;
};

void mailbox_post(struct mailbox *m, struct work *w)
{
	bool first;

	w->next = NULL;
	pthread_mutex_lock(&m->lock);
	first = !m->first;
	*m->last = w;
	m->last = &w->next;
	pthread_mutex_unlock(&m->lock);
	if (first) {
		uint64_t one = 1;

		if (write(m->fd, &one, sizeof one) < 0 && errno != EAGAIN)
			log_error("mailbox: %m");
	}
}

void mailbox_drain(struct mailbox *m)
{
	struct work *w, *next;

	pthread_mutex_lock(&m->lock);
	w = m->first;
	m->first = NULL;
	m->last = &m->first;
	pthread_mutex_unlock(&m->lock);
	for (; w; w = next) {
		next = w->next;
		w->done(w);
	}
}

static void on_mail(void *arg, short what)
{
	struct mailbox *m = arg;
	uint64_t n;

	(void)what;
	if (read(m->fd, &n, sizeof n) < 0 && errno != EAGAIN)
		log_error("mailbox: %m");
	mailbox_drain(m);
	if (m->after)
		m->after(m->arg);
}

struct mailbox *mailbox_new(struct loop *loop, void (*after)(void *), void *arg)
{
	struct mailbox *m = mem_zalloc(sizeof *m);

	pthread_mutex_init(&m->lock, NULL);
	m->last = &m->first;
	m->after = after;
	m->arg = arg;
	m->fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
	if (m->fd < 0)
		log_fatal("eventfd: %m");
	watch_init(&m->watch, loop, m->fd, on_mail, m);
	watch_wait(&m->watch, LOOP_READ | LOOP_PERSIST, -1);
	return m;
}

void mailbox_free(struct mailbox *m)
{
	if (!m)
		return;
	watch_stop(&m->watch);
	close(m->fd);
	pthread_mutex_destroy(&m->lock);
	free(m);
}

/* ---- pool -------------------------------------------------------------- */

struct worker {
	struct pool *pool;
	pthread_t thread;
	sem_t wake;
	struct worker *below;
};

struct pool {
	pthread_mutex_t lock;
	struct worker *idle;            /* who has worked last is woken first: his memory is in the cache */
	struct work *first, **last;
	bool ending;
	atomic_uint pending, posting;
	atomic_bool abandoned;
	struct mailbox *home;
	unsigned threads;
	struct worker worker[];
};

static void *pool_worker(void *arg)
{
	struct worker *me = arg;
	struct pool *p = me->pool;

	for (;;) {
		struct work *w;
		bool back;

		pthread_mutex_lock(&p->lock);
		while (!p->first && !p->ending) {
			me->below = p->idle;
			p->idle = me;
			pthread_mutex_unlock(&p->lock);
			while (sem_wait(&me->wake))
				;
			pthread_mutex_lock(&p->lock);
		}
		w = p->first;
		if (!w) {
			pthread_mutex_unlock(&p->lock);
			return NULL;
		}
		p->first = w->next;
		if (!p->first)
			p->last = &p->first;
		pthread_mutex_unlock(&p->lock);
		back = w->done;         /* run may free work that does not */
		w->run(w);
		atomic_fetch_sub(&p->pending, 1);
		if (!back)
			continue;
		atomic_fetch_add(&p->posting, 1);
		if (!atomic_load(&p->abandoned))
			mailbox_post(p->home, w);
		atomic_fetch_sub(&p->posting, 1);
	}
}

struct pool *pool_new(struct mailbox *home, unsigned threads, const char *name)
{
	struct pool *p = mem_zalloc(sizeof *p + threads * sizeof p->worker[0]);

	pthread_mutex_init(&p->lock, NULL);
	p->last = &p->first;
	p->home = home;
	for (p->threads = 0; p->threads < threads; p->threads++) {
		struct worker *k = &p->worker[p->threads];
		int e;

		k->pool = p;
		sem_init(&k->wake, 0, 0);
		e = thread_start(&k->thread, name, pool_worker, k);
		if (e) {
			errno = e;
			log_fatal("cannot start a thread: %m");
		}
	}
	return p;
}

void pool_submit(struct pool *p, struct work *w)
{
	struct worker *k;

	w->next = NULL;
	atomic_fetch_add(&p->pending, 1);
	pthread_mutex_lock(&p->lock);
	*p->last = w;
	p->last = &w->next;
	k = p->idle;
	if (k)
		p->idle = k->below;
	pthread_mutex_unlock(&p->lock);
	if (k)
		sem_post(&k->wake);     /* unlocked: it would only wait for the lock */
}

/* Under the lock. */
static void pool_end(struct pool *p)
{
	p->ending = true;
	for (; p->idle; p->idle = p->idle->below)
		sem_post(&p->idle->wake);
}

unsigned pool_pending(const struct pool *p)
{
	return atomic_load(&p->pending);
}

void pool_abandon(struct pool *p)
{
	pthread_mutex_lock(&p->lock);
	p->first = NULL;
	p->last = &p->first;
	pool_end(p);
	pthread_mutex_unlock(&p->lock);
	atomic_store(&p->abandoned, true);
	while (atomic_load(&p->posting))
		sched_yield();
}

void pool_free(struct pool *p)
{
	if (!p)
		return;
	pthread_mutex_lock(&p->lock);
	pool_end(p);
	pthread_mutex_unlock(&p->lock);
	for (unsigned i = 0; i < p->threads; i++) {
		pthread_join(p->worker[i].thread, NULL);
		sem_destroy(&p->worker[i].wake);
	}
	pthread_mutex_destroy(&p->lock);
	free(p);
}

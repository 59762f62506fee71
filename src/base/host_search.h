/*
 * base/host_search.h: a deadline for each host of a connection to PostgreSQL.
 *
 * libpq goes on to the next host of a list after a refusal. When it is polled, it never does so
 * after silence. The caller therefore reports which host libpq is at, and is told when to connect
 * anew with the hosts that remain:
 *
 *   host=a,b,c port=1,2,3   a refuses, b is silent   -->   host=c,a port=3,1
 */
#ifndef BF_BASE_HOST_SEARCH_H
#define BF_BASE_HOST_SEARCH_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* libpq's parameters of these names: lists with commas, or NULL. One port serves all hosts. */
typedef struct BfHostLists
{
	const char *host;
	const char *hostaddr;
	const char *port;
} BfHostLists;

/* The state of a connection attempt over a list of hosts. Hosts are numbered from 0, and the first
 * one follows the last. */
typedef struct BfHostSearch
{
	BfHostLists all; /* the complete host lists; borrowed */
	int32_t first;	 /* the first of the hosts that libpq was given */
	int32_t n_given;
	int32_t at; /* the host that libpq was last seen at */
	int64_t patience_ms;
	int64_t deadline_ms; /* when the attempt at host `at` times out */
} BfHostSearch;

typedef enum BfHostVerdict
{
	BF_HOST_WAIT,	  /* keep waiting until the deadline */
	BF_HOST_TRY_NEXT, /* connect anew, with the lists of bf_host_search_list */
	BF_HOST_NONE_LEFT
} BfHostVerdict;

extern int32_t bf_host_count(const BfHostLists *lists);
extern BfHostSearch
bf_host_search_begin(BfHostLists all, int32_t first, int64_t patience_ms, int64_t now_ms);
/*
 * Records the host that libpq is trying, from PQhost and PQport. A change of host restarts the
 * deadline.
 */
extern void
bf_host_search_note(BfHostSearch *s, const char *host, const char *port, int64_t now_ms);
/* Decides whether to keep waiting, and skips the current host if its deadline has passed. */
extern BfHostVerdict bf_host_search_judge(BfHostSearch *s, int64_t now_ms);

/* Returns the buffer size that bf_host_search_list() needs for a list. */
extern size_t bf_host_list_bytes(const char *list);
/* Returns one of the search's lists reduced to the remaining hosts, for libpq. The result is `out`,
 * or the list itself. */
extern const char *bf_host_search_list(const BfHostSearch *s, const char *list, char *out);

#endif

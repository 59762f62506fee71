/*
 * net/http/internal.h: a transfer, as the files of this folder share it.
 */
#ifndef BF_NET_HTTP_INTERNAL_H
#define BF_NET_HTTP_INTERNAL_H

#include <curl/curl.h>
#include <stdatomic.h>

#include "net/http/transfer.h"

typedef struct BfiCurl
{
	__typeof__(curl_global_init) *global_init;
	__typeof__(curl_easy_init) *init;
	CURLcode (*setopt)(CURL *handle, CURLoption option, ...);
	CURLcode (*getinfo)(CURL *handle, CURLINFO info, ...);
	__typeof__(curl_easy_strerror) *strerror;
	__typeof__(curl_easy_cleanup) *cleanup;
	__typeof__(curl_slist_append) *list_append;
	__typeof__(curl_slist_free_all) *list_free;
	__typeof__(curl_multi_init) *multi_init;
	__typeof__(curl_multi_setopt) *multi_setopt;
	__typeof__(curl_multi_add_handle) *add;
	__typeof__(curl_multi_remove_handle) *remove;
	__typeof__(curl_multi_perform) *perform;
	__typeof__(curl_multi_info_read) *info_read;
	__typeof__(curl_multi_poll) *poll;
	__typeof__(curl_multi_wakeup) *wakeup;
} BfiCurl;

/* Until `done` is set, only the atomic members are for the caller to look at. */
struct BfHttpTransfer
{
	const BfNetHost *net;
	const BfiCurl *curl;
	BfArena *arena;		  /* owned; the transfer itself is in it */
	BfHttpTransfer *next; /* in the queue, or among the running ones */
	atomic_int users;	  /* the caller and the transfer thread */
	atomic_bool dropped;
	atomic_bool done;
	_Atomic int64_t active_us; /* when it began, or last received a byte; 0: it is queued */

	CURL *handle;			 /* owned */
	struct curl_slist *sent; /* owned: the request's headers */
	bool link_local;
	bool refused_address;
	int64_t range_first; /* what is left to skip if the server ignores the range */
	int64_t range_len;
	size_t bytes_max;
	bool has_enough; /* the rest of the body is not wanted */
	bool was_sent;

	BfHttpHeader *headers;
	BfBuffer *body;
	BfHttpResponse response;
	CURLcode code;
	BfError error; /* of a callback */
};

/* easy.c. Makes t->handle, which has copies of all that it needs. */
extern BfStatus
bfi_http_easy_prepare(BfHttpTransfer *t, const BfHttpRequest *r, BfError *err) BF_MUST_CHECK;
/* Completes t->response when libcurl is done with the handle. */
extern void bfi_http_easy_finish(BfHttpTransfer *t, CURLcode code);
extern void bfi_http_easy_free(BfHttpTransfer *t);

#endif

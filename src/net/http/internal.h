/*
 * net/http/internal.h: the state of an HTTP transfer, shared by the files of this folder.
 */
#ifndef BF_NET_HTTP_INTERNAL_H
#define BF_NET_HTTP_INTERNAL_H

#include <curl/curl.h>
#include <stdatomic.h>

#include "net/http/transfer.h"

/* The functions of libcurl, which is loaded at first use. */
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
	__typeof__(curl_version_info) *version_info;
	__typeof__(curl_getdate) *getdate;
	__typeof__(curl_multi_wait) *wait;
	/* These two come with libcurl 7.68. With an older library, `wakeup` is NULL. */
	__typeof__(curl_multi_wait) *poll;
	CURLMcode (*wakeup)(CURLM *multi);
} BfiCurl;

/* One HTTP attempt, run by the transfer thread. Until `done` is set, the caller may read only the
 * atomic members. */
struct BfHttpTransfer
{
	const BfNetHost *net;
	const BfiCurl *curl;
	BfArena *arena;		  /* holds this struct; owned */
	BfHttpTransfer *next; /* next transfer in the queue or in the running list */
	atomic_int users;	  /* reference count: the caller and the transfer thread */
	atomic_bool dropped;
	atomic_bool done;
	_Atomic int64_t active_us; /* time of the start or of the last received byte; 0 while queued */

	CURL *handle;			 /* libcurl's easy handle; owned */
	struct curl_slist *sent; /* owned: the request's headers */
	bool link_local;
	bool refused_address;
	int64_t range_first; /* bytes still to skip if the server ignores the Range header */
	int64_t range_len;
	size_t bytes_max;
	bool has_enough; /* the rest of the body is not wanted */
	bool was_sent;

	BfHttpHeader *headers;
	BfBuffer *body;
	BfHttpResponse response;
	CURLcode code;
	BfError error; /* the error raised in a libcurl callback, if any */
};

/*
 * Creates the libcurl handle t->handle for a request, copying all data that the handle needs. See
 * easy.c.
 */
extern BfStatus
bfi_http_easy_prepare(BfHttpTransfer *t, const BfHttpRequest *r, BfError *err) BF_MUST_CHECK;
/* Completes t->response when libcurl is done with the handle. */
extern void bfi_http_easy_finish(BfHttpTransfer *t, CURLcode code);
extern void bfi_http_easy_free(BfHttpTransfer *t);

#endif

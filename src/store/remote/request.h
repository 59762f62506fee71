/*
 * store/remote/request.h: HTTP requests to a store, and the callbacks of each store's protocol.
 *
 * This module has the logic that all such stores share: time-outs, retries, credentials that are
 * renewed when the store refuses them, counters, and errors that repeat no secret.
 */
#ifndef BF_STORE_REMOTE_REQUEST_H
#define BF_STORE_REMOTE_REQUEST_H

#include "net/http/call.h"
#include "net/http/sigv4.h"
#include "net/http/xml.h"
#include "store/driver.h"

#define BF_REMOTE_REQUESTS_MAX 64
#define BF_REMOTE_GAP_BYTES (INT64_C(16) << 10)
#define BF_REMOTE_CORRECTIONS_MAX 3
/* The value of BfRemote.code for a response with status 200 whose XML body is empty, truncated or
 * malformed. */
#define BF_REMOTE_CUT_SHORT "an incomplete answer"

typedef struct BfProtocol BfProtocol;
typedef struct BfRemote BfRemote;
typedef struct BfUploadSteps BfUploadSteps;

/* The object or bucket that a request addresses. All pointers are borrowed. */
typedef struct BfTarget
{
	const BfProtocol *protocol;
	BfStore *store;
	const BfUri *uri;
	bool whole_bucket; /* the request addresses the URI's bucket instead of its key */
} BfTarget;

/* Returns the target for a request to the object that the URI names. */
static inline BfTarget
bf_target_of(BfStore *store, const BfUri *uri)
{
	return (BfTarget){uri->protocol, store, uri, false};
}

/* The callbacks that adapt HTTP requests to one kind of store. */
struct BfProtocol
{
	const char *name; /* the store's name in error messages */
	/* Sets the URL from the URI and the query, and the headers that every request has. */
	BfStatus (*address)(BfRemote *r, BfError *err);
	/* Adds credentials to one attempt of the request. May be NULL. */
	BfStatus (*authorize)(BfRemote *r, BfArena *a, const BfStoreCredentials *credentials,
						  BfHttpRequest *attempt, BfError *err);
	/* Sets r->code and r->message from an error's body. If NULL, the body is parsed as XML with
	 * <Code> and <Message>. */
	void (*explain)(BfRemote *r);
	/* Inspects a response, and may override the decision whether to retry and set r->hint. May be
	 * NULL. */
	BfStatus (*judge)(BfRemote *r, BfHttpVerdict *verdict, BfError *err);
	/* Returns the query string that requests a byte range. This callback and `stat` are set only
	 * for a store that takes ranges in the query and returns no file size with them. */
	const char *(*range_query)(BfArena *a, BfStoreRange range);
	BfStatus (*stat)(BfArena *a, BfTarget to, BfStoreInfo *info, BfError *err);
	const BfUploadSteps *upload;
};

/* One HTTP request to a store, across all of its attempts. */
struct BfRemote
{
	BfHttpCall call;
	BfArena *arena; /* holds the request, which ends when the arena is freed; borrowed */
	BfTarget to;
	const char *query; /* the URL-encoded query string, or NULL */
	/* S3 and GCS: the request writes a whole object or begins a multipart upload. */
	bool creates_object;

	/* The error code, message and hint of the last response; each is NULL if there is none. */
	const char *code;
	const char *message;
	const char *hint;
	const BfXml *error; /* the <Error> element of the last response, or NULL */
	/* If true, status 200 is a success only if the body is complete XML other than <Error>. */
	bool xml_answer;

	bool can_renew; /* the credentials are temporary */
	bool refused;	/* the store rejected the credentials; renew them for the next attempt */
	bool renewed;
	BfAwsKeys signed_with;	/* S3: the keys that signed the last attempt, if renewable */
	const char *token;		/* the bearer token of the last attempt, if renewable */
	const char *region;		/* S3: the region that the request is signed for */
	bool with_customer_key; /* S3: the last attempt sent a customer encryption key (SSE-C) */
	bool not_encrypted;		/* S3: the object turned out to need no customer key */
	int32_t node;			/* WebHDFS: index of the namenode that is asked */
	int32_t n_corrections;	/* number of resends with a corrected region, clock or namenode */

	/* The remaining members are private to request.c. */
	int64_t first_failure_us;
	int32_t counted_sent;
	int32_t counted_retried;
	int64_t counted_bytes;
};

/* Creates a request. Nothing is sent yet, so headers and a body can be added to r->call.request. */
extern BfStatus bf_remote_new(BfArena *a, BfTarget to, const char *method, const char *query,
							  BfRemote **out, BfError *err) BF_MUST_CHECK;
/* bf_remote_step advances the request without blocking, and bf_remote_finish waits for its end.
 * Both return BF_OK for a response with any HTTP status. */
extern BfStatus bf_remote_step(BfRemote *r, BfError *err) BF_MUST_CHECK;
extern BfStatus bf_remote_finish(BfRemote *r, BfError *err) BF_MUST_CHECK;
/* Runs the request to its end, and turns an unsuccessful response into an error. */
extern BfStatus bf_remote_run(BfRemote *r, BfError *err) BF_MUST_CHECK;
/*
 * Runs the request to its end, and parses the response as XML with the root `root_name`. Any other
 * response is an error.
 */
extern BfStatus bf_remote_run_xml(BfRemote *r, const char *root_name, const BfXml **root,
								  BfError *err) BF_MUST_CHECK;
/* Returns a copy of the request with credentials added, which can be sent later without the
 * BfStore. */
extern BfStatus bf_remote_presign(BfRemote *r, BfHttpRequest *attempt, BfError *err) BF_MUST_CHECK;

extern bool bf_remote_succeeded(const BfRemote *r);
/* True if the response is a 404 for a missing object, as opposed to a missing bucket. */
extern bool bf_remote_is_missing(const BfRemote *r);
extern bool bf_remote_code_is(const BfRemote *r, const char *code);
/* Returns BF_ERR_UNSUPPORTED, with a message that the catalog's `property` requires an unsupported
 * encryption. For requests that create an object. */
extern BfStatus bf_remote_refuse_encryption(const char *property, BfError *err);
/* Converts an unsuccessful response into an error, and returns the error's code. */
extern BfStatus bf_remote_failure(const BfRemote *r, BfError *err);
/* Returns BF_ERR_AUTH because the user mapping has no credentials for this store. `hint` names the
 * options to set. */
extern BfStatus bf_remote_no_credentials(const BfRemote *r, const char *hint, BfError *err);

/* Sets the URL to base[/bucket]/key[?query], encoding the bucket, which may be NULL, and the key.
 */
extern BfStatus
bf_remote_set_url(BfRemote *r, const char *base, const char *bucket, BfError *err) BF_MUST_CHECK;
/* Appends [&]name=value to a query string, URL-encoding the value. Does nothing if `value` is
 * NULL. */
extern BfStatus bf_remote_put_parameter(BfBuffer *query, const char *name, const char *value,
										BfError *err) BF_MUST_CHECK;
/* Returns the net/memo.h key for a cached property of the target's bucket, such as its clock skew.
 * Returns NULL if out of memory or if the store has no principal. */
extern const char *bf_remote_cache_key(BfTarget to, BfArena *a, const char *name);
/* Call before and after every wait for the store, to count the wait and report its wait event. */
extern void bf_remote_waiting(BfStore *store, bool begins);
/* Creates an arena for short-lived requests, usable on any thread. The caller frees it. */
extern BfStatus bf_remote_arena(const BfStore *store, BfArena **out, BfError *err) BF_MUST_CHECK;

#endif

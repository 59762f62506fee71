/*
 * store/remote/request.h: a request to a store that speaks HTTP, and what its protocol provides.
 *
 * This file's part is the same for all such stores: time-outs, retries, credentials that are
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
/* The code of a success whose document is incomplete. */
#define BF_REMOTE_CUT_SHORT "an incomplete answer"

typedef struct BfProtocol BfProtocol;
typedef struct BfRemote BfRemote;
typedef struct BfUploadSteps BfUploadSteps;

/* What a request is about. All of it is borrowed. */
typedef struct BfTarget
{
	const BfProtocol *protocol;
	BfStore *store;
	const BfUri *uri;
	bool whole_bucket; /* the request is not for the URI's key */
} BfTarget;

/* The target of a request for the URI's key. */
static inline BfTarget
bf_target_of(BfStore *store, const BfUri *uri)
{
	return (BfTarget){uri->protocol, store, uri, false};
}

struct BfProtocol
{
	const char *name; /* for messages */
	/* Sets the URL from the URI and the query, and the headers that every request has. */
	BfStatus (*address)(BfRemote *r, BfError *err);
	/* Adds credentials to an attempt. May be NULL. */
	BfStatus (*authorize)(BfRemote *r, BfArena *a, const BfStoreCredentials *credentials,
						  BfHttpRequest *attempt, BfError *err);
	/* Sets r->code and r->message from an error's body. NULL: it has <Code> and <Message>. */
	void (*explain)(BfRemote *r);
	/* May change the verdict on an answer, and may set r->hint. May be NULL. */
	BfStatus (*judge)(BfRemote *r, BfHttpVerdict *verdict, BfError *err);
	/* For a store that takes ranges in the query and tells no size with them; else both NULL. */
	const char *(*range_query)(BfArena *a, BfStoreRange range);
	BfStatus (*stat)(BfArena *a, BfTarget to, BfStoreInfo *info, BfError *err);
	const BfUploadSteps *upload;
};

struct BfRemote
{
	BfHttpCall call;
	BfArena *arena; /* borrowed: the request is in it, and ends with it */
	BfTarget to;
	const char *query;	 /* encoded; NULL = none */
	bool creates_object; /* in S3 or GCS: it writes a whole object, or begins an upload in parts */

	/* Of the last answer, if that is an error; NULL = none. */
	const char *code;
	const char *message;
	const char *hint;
	const BfXml *error; /* the whole <Error> */
	bool
		xml_answer; /* a status of 200 is a success only with a whole document that is no <Error> */

	bool can_renew; /* the credentials are temporary */
	bool refused;	/* they must be renewed for the next attempt */
	bool renewed;
	BfAwsKeys signed_with;	/* S3's, if they can be renewed */
	const char *token;		/* that was sent last, if it can be renewed */
	const char *region;		/* S3's */
	bool with_customer_key; /* S3's: the last attempt had one */
	bool not_encrypted;		/* S3's: the object turned out to need no customer key */
	int32_t node;			/* which of several addresses is asked */
	int32_t n_corrections;	/* for the protocol's judge */

	/* Private. */
	int64_t first_failure_us;
	int32_t counted_sent;
	int32_t counted_retried;
	int64_t counted_bytes;
};

/* Nothing is sent yet, so headers and a body can be added to r->call.request. */
extern BfStatus bf_remote_new(BfArena *a, BfTarget to, const char *method, const char *query,
							  BfRemote **out, BfError *err) BF_MUST_CHECK;
/* As bf_http_call_step and bf_http_call_finish. Any status is an answer. */
extern BfStatus bf_remote_step(BfRemote *r, BfError *err) BF_MUST_CHECK;
extern BfStatus bf_remote_finish(BfRemote *r, BfError *err) BF_MUST_CHECK;
/* Finishes it; any answer but a success is an error. */
extern BfStatus bf_remote_run(BfRemote *r, BfError *err) BF_MUST_CHECK;
/* The same, for an answer that is an XML document with that root. */
extern BfStatus bf_remote_run_xml(BfRemote *r, const char *root_name, const BfXml **root,
								  BfError *err) BF_MUST_CHECK;
/* Makes an attempt with its credentials, which can be sent later without the store. */
extern BfStatus bf_remote_presign(BfRemote *r, BfHttpRequest *attempt, BfError *err) BF_MUST_CHECK;

extern bool bf_remote_succeeded(const BfRemote *r);
/* Is it a 404 for the object, and not for its bucket? */
extern bool bf_remote_is_missing(const BfRemote *r);
extern bool bf_remote_code_is(const BfRemote *r, const char *code);
/* BF_ERR_UNSUPPORTED for a request that creates an object, naming the catalog's property. */
extern BfStatus bf_remote_refuse_encryption(const char *property, BfError *err);
/* The error for an answer that is no success. */
extern BfStatus bf_remote_failure(const BfRemote *r, BfError *err);
/* BF_ERR_AUTH for a user mapping without the protocol's options, which the hint names. */
extern BfStatus bf_remote_no_credentials(const BfRemote *r, const char *hint, BfError *err);

/* Sets the URL to base[/bucket]/key[?query], encoding the bucket, which may be NULL, and the key.
 */
extern BfStatus
bf_remote_set_url(BfRemote *r, const char *base, const char *bucket, BfError *err) BF_MUST_CHECK;
/* Appends [&]name=value with the value encoded, unless that is NULL. */
extern BfStatus bf_remote_put_parameter(BfBuffer *query, const char *name, const char *value,
										BfError *err) BF_MUST_CHECK;
/* The key under which net/memo.h keeps a fact about the URI's bucket; NULL: there is no memory. */
extern const char *bf_remote_fact(BfTarget to, BfArena *a, const char *name);
/* Bracket every wait for the store, for its counter and its wait event. */
extern void bf_remote_waiting(BfStore *store, bool begins);
/* For requests of a moment, in memory that any thread may use. The caller frees it. */
extern BfStatus bf_remote_arena(const BfStore *store, BfArena **out, BfError *err) BF_MUST_CHECK;

#endif

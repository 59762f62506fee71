/*
 * net/token/internal.h: the issuers of tokens, and the requests that they have in common.
 */
#ifndef BF_NET_TOKEN_INTERNAL_H
#define BF_NET_TOKEN_INTERNAL_H

#include <jansson.h>

#include "net/lease.h"
#include "net/token/token.h"

#define BFI_TOKEN_COUNT(array) (sizeof(array) / sizeof *(array))
#define BFI_TOKEN_SECOND_US INT64_C(1000000)

/* One attempt to get a token. */
typedef struct BfiTokenFetch
{
	const BfNetHost *net;
	BfArena *arena;
	const BfTokenSource *source;
	const BfLogin *login;
	int64_t began_us;
	const char *wanted; /* the token's name in error messages, such as "an OAuth token" */
	const char *hint;	/* the error hint to give if the issuer refuses */
	/* The issuer is Azure's instance metadata service, whose requests hold no secret. */
	bool asks_azure_instance;
} BfiTokenFetch;

/* True if the login uses the database server's own cloud identity. See request.c. */
extern bool bfi_token_uses_server_identity(const BfLogin *login);
/* Returns BF_ERR_AUTH with the message "could not get <f->wanted>: <why>" and f->hint. */
extern BfStatus bfi_token_fail(const BfiTokenFetch *f, const char *why, BfError *err);
/* Sends a request to the token issuer. The response must be a JSON object, which lives as long as
 * the arena. */
extern BfStatus bfi_token_ask(const BfiTokenFetch *f, BfHttpRequest *request, json_t **answer,
							  BfError *err) BF_MUST_CHECK;
/* Posts the non-NULL fields as a form, and parses the OAuth token response into *out. */
extern BfStatus
bfi_token_post(const BfiTokenFetch *f, BfHttpRequest *request, const BfHttpHeader *fields,
			   size_t n_fields, BfLease *out, BfError *err) BF_MUST_CHECK;
/* Gets an OAuth token from the machine's metadata service, whose address may be link-local. */
extern BfStatus bfi_token_ask_machine(const BfiTokenFetch *f, const char *url, BfHttpHeader header,
									  BfLease *out, BfError *err) BF_MUST_CHECK;
/* Parses a JSON object, which lives as long as the arena. Returns NULL for any other text. */
extern json_t *bfi_token_json(BfArena *a, BfView text);
/* Returns a string member of a JSON object, or NULL if there is no such string. */
extern const char *bfi_token_member(const json_t *object, const char *name);
/* Reads a credentials file, and strips trailing white space. A missing file is BF_ERR_AUTH. */
extern BfStatus bfi_token_read_file(const BfiTokenFetch *f, const char *path, const char **out,
									BfError *err) BF_MUST_CHECK;
/* Encodes bytes as base64url (RFC 4648, section 5), without padding. */
extern BfStatus
bfi_token_base64url(BfArena *a, BfView bytes, const char **out, BfError *err) BF_MUST_CHECK;

/* Each of these functions fetches a new token from one kind of issuer, and has its own source
 * file. */
extern BfStatus bfi_token_from_oauth(BfiTokenFetch *f, BfLease *out, BfError *err) BF_MUST_CHECK;
extern BfStatus bfi_token_from_azure(BfiTokenFetch *f, BfLease *out, BfError *err) BF_MUST_CHECK;
extern BfStatus bfi_token_from_google(BfiTokenFetch *f, BfLease *out, BfError *err) BF_MUST_CHECK;
extern BfStatus bfi_token_for_msk(BfiTokenFetch *f, BfLease *out, BfError *err) BF_MUST_CHECK;

#endif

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
	const char *wanted;		  /* for messages: "an OAuth token" */
	const char *hint;		  /* for a refusal */
	bool asks_azure_instance; /* Azure's instance metadata service, whose requests hold no secret */
} BfiTokenFetch;

/* request.c */
extern bool bfi_token_is_of_server(const BfLogin *login);
/* BF_ERR_AUTH, with the attempt's hint. */
extern BfStatus bfi_token_fail(const BfiTokenFetch *f, const char *why, BfError *err);
/* The answer must be a JSON object, which lives as long as the arena. */
extern BfStatus bfi_token_ask(const BfiTokenFetch *f, BfHttpRequest *request, json_t **answer,
							  BfError *err) BF_MUST_CHECK;
/* Posts the fields that have a value, and reads OAuth's answer. */
extern BfStatus
bfi_token_post(const BfiTokenFetch *f, BfHttpRequest *request, const BfHttpHeader *fields,
			   size_t n_fields, BfLease *out, BfError *err) BF_MUST_CHECK;
/* Gets OAuth's answer from a service of the machine, whose address may be link-local. */
extern BfStatus bfi_token_ask_machine(const BfiTokenFetch *f, const char *url, BfHttpHeader header,
									  BfLease *out, BfError *err) BF_MUST_CHECK;
/* NULL: the text is no JSON object. */
extern json_t *bfi_token_json(BfArena *a, BfView text);
/* NULL: the object has no such string. */
extern const char *bfi_token_member(const json_t *object, const char *name);
/* Without spaces at its end. A missing file is BF_ERR_AUTH. */
extern BfStatus bfi_token_read_file(const BfiTokenFetch *f, const char *path, const char **out,
									BfError *err) BF_MUST_CHECK;
/* RFC 4648, section 5, without padding. */
extern BfStatus
bfi_token_base64url(BfArena *a, BfView bytes, const char **out, BfError *err) BF_MUST_CHECK;

/* One file for each issuer. */
extern BfStatus bfi_token_from_oauth(BfiTokenFetch *f, BfLease *out, BfError *err) BF_MUST_CHECK;
extern BfStatus bfi_token_from_azure(BfiTokenFetch *f, BfLease *out, BfError *err) BF_MUST_CHECK;
extern BfStatus bfi_token_from_google(BfiTokenFetch *f, BfLease *out, BfError *err) BF_MUST_CHECK;
extern BfStatus bfi_token_for_msk(BfiTokenFetch *f, BfLease *out, BfError *err) BF_MUST_CHECK;

#endif

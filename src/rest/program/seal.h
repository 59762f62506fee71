/*
 * rest/program/seal.h: access tokens, which carry their login.
 *
 * The program needs the password for each new connection to PostgreSQL and keeps no sessions, so a
 * token holds the role and the password in encrypted form. Its seal (protocol/token.h) is:
 *
 *   SIZE     DESCRIPTION
 *   12       random nonce
 *   64       the role's name, filled with zero bytes            } encrypted with AES-256-GCM; the
 *   64 * n   the password, filled with at least one zero byte   } expiry is authenticated with it
 *   16       authentication tag
 *
 * The key is the SHA-256 of the key file, or random if there is no such file.
 */
#ifndef BF_REST_PROGRAM_SEAL_H
#define BF_REST_PROGRAM_SEAL_H

#include "rest/protocol/login.h"

/* Sets up the key that encrypts tokens: from `key_file`, or at random if that is NULL. */
extern BfStatus bfi_seal_start(BfArena *a, const char *key_file, BfError *err) BF_MUST_CHECK;

/* Creates an access token that holds the encrypted login. */
extern BfStatus bfi_seal_login(BfArena *a, const BfApiLogin *login, int32_t lifetime_s,
							   const char **token, BfError *err) BF_MUST_CHECK;
/* Decrypts the login in an access token. A token that has expired, was changed or has another key
 * is BF_ERR_AUTH. */
extern BfStatus
bfi_seal_open(BfArena *a, const char *token, BfApiLogin *login, BfError *err) BF_MUST_CHECK;

#endif

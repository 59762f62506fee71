/*
 * net/http/digest.h: hashes and signatures, from OpenSSL, which is loaded at first use.
 */
#ifndef BF_NET_HTTP_DIGEST_H
#define BF_NET_HTTP_DIGEST_H

#include "base/bytes.h"
#include "net/outside.h"

#define BF_SHA256_BYTES 32
#define BF_MD5_BYTES 16

extern BfStatus bf_digest_sha256(const BfNetHost *net, BfView data, uint8_t out[BF_SHA256_BYTES],
								 BfError *err) BF_MUST_CHECK;
/* Computes the MD5 of the data. Returns BF_ERR_UNSUPPORTED if OpenSSL runs in FIPS mode. */
extern BfStatus bf_digest_md5(const BfNetHost *net, BfView data, uint8_t out[BF_MD5_BYTES],
							  BfError *err) BF_MUST_CHECK;
/* Computes HMAC-SHA256. `out` may overlap the key. */
extern BfStatus bf_digest_hmac(const BfNetHost *net, BfView key, BfView data,
							   uint8_t out[BF_SHA256_BYTES], BfError *err) BF_MUST_CHECK;
/* Signs the SHA-256 of the data with a private key in PEM, as RS256 does with an RSA key. A key
 * that is damaged, encrypted or longer than 4096 bits is BF_ERR_VALUE. */
extern BfStatus bf_digest_sign(const BfNetHost *net, BfArena *a, const char *pem, BfView data,
							   BfView *signature, BfError *err) BF_MUST_CHECK;
/* Writes n bytes as 2 * n lower-case hexadecimal digits and a NUL. */
extern void bf_digest_hex(char *out, const uint8_t *digest, size_t n);

extern BfStatus
bf_digest_base64(BfArena *a, BfView digest, const char **out, BfError *err) BF_MUST_CHECK;

#endif

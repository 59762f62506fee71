/*
 * net/http/digest.c: see digest.h. These functions are the same in OpenSSL 1.1 and 3.
 */
#include "net/http/digest.h"

#include "base/text.h"

static struct
{
	const void *(*sha256)(void);
	const void *(*md5)(void);
	int (*digest)(const void *data, size_t n, uint8_t *out, unsigned *len, const void *type,
				  void *engine);
	uint8_t *(*hmac)(const void *type, const void *key, int key_len, const uint8_t *data, size_t n,
					 uint8_t *out, unsigned *len);
} crypto;

static BfStatus
load(const BfNetHost *net, BfError *err)
{
	static const BfNetFunction functions[] = {{"EVP_sha256", &crypto.sha256},
											  {"EVP_md5", &crypto.md5},
											  {"EVP_Digest", &crypto.digest},
											  {"HMAC", &crypto.hmac}};
	size_t n = sizeof functions / sizeof *functions;
	BfStatus status = BF_OK;
	BfError first;

	net->lock();
	if (crypto.hmac == NULL && bf_net_load(net, "libcrypto.so.3", functions, n, &first) != BF_OK)
		status = bf_net_load(net, "libcrypto.so.1.1", functions, n, err);
	net->unlock();
	if (status != BF_OK)
		*err = first;
	return status;
}

BfStatus
bf_digest_sha256(const BfNetHost *net, BfView data, uint8_t out[BF_SHA256_BYTES], BfError *err)
{
	BF_TRY(load(net, err));
	if (crypto.digest(data.ptr, data.len, out, NULL, crypto.sha256(), NULL) != 1)
		BF_FAIL(err, BF_ERR_UNSUPPORTED, "OpenSSL cannot compute SHA-256");
	return BF_OK;
}

BfStatus
bf_digest_md5(const BfNetHost *net, BfView data, uint8_t out[BF_MD5_BYTES], BfError *err)
{
	BF_TRY(load(net, err));
	if (crypto.digest(data.ptr, data.len, out, NULL, crypto.md5(), NULL) != 1)
		BF_FAIL(err, BF_ERR_UNSUPPORTED, "OpenSSL cannot compute MD5");
	return BF_OK;
}

BfStatus
bf_digest_hmac(const BfNetHost *net, BfView key, BfView data, uint8_t out[BF_SHA256_BYTES],
			   BfError *err)
{
	uint8_t mac[BF_SHA256_BYTES];

	BF_TRY(load(net, err));
	if (crypto.hmac(crypto.sha256(), key.ptr, (int) key.len, data.ptr, data.len, mac, NULL) == NULL)
		BF_FAIL(err, BF_ERR_UNSUPPORTED, "OpenSSL cannot compute an HMAC");
	memcpy(out, mac, sizeof mac);
	return BF_OK;
}

void
bf_digest_hex(char *out, const uint8_t *digest, size_t n)
{
	for (size_t i = 0; i < n; i++)
	{
		*out++ = "0123456789abcdef"[digest[i] >> 4];
		*out++ = "0123456789abcdef"[digest[i] & 15];
	}
	*out = '\0';
}

BfStatus
bf_digest_base64(BfArena *a, BfView digest, const char **out, BfError *err)
{
	BfBuffer *text;

	BF_TRY(bf_buffer_new(a, (size_t) digest.len * 2 + 8, &text, err));
	BF_TRY(bf_text_base64(text, digest, err));
	return bf_text_end(text, out, err);
}

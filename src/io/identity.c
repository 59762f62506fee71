/*
 * io/identity.c: see identity.h.
 */
#include "io/identity.h"

/* A file system may tell times no finer than this. */
#define SETTLED_US 3000000

bool
bf_file_is_settled(const BfHost *host, const char *path, const BfPathInfo *before)
{
	BfPathInfo now;
	BfError ignored;

	return before->kind == BF_PATH_FILE && before->mtime_us < host->now_us(host) - SETTLED_US &&
		   host->stat(host, path, &now, &ignored) == BF_OK && bf_same_file(before, &now);
}

BfStatus
bf_file_identity(BfArena *a, const char *path, const BfPathInfo *info, BfView *out, BfError *err)
{
	const int64_t facts[] = {info->size, info->mtime_us, info->ctime_us, (int64_t) info->inode};
	size_t n = strlen(path) + 1;
	uint8_t *bytes;

	BF_ASSERT(info->kind == BF_PATH_FILE);
	BF_NEW_RAW(a, bytes, n + sizeof facts, err);
	memcpy(bytes, path, n);
	memcpy(bytes + n, facts, sizeof facts);
	*out = (BfView){bytes, (uint32_t) (n + sizeof facts)};
	return BF_OK;
}

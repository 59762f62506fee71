/*
 * io/identity.h: what tells the content of a file from all others, for caches.
 */
#ifndef BF_IO_IDENTITY_H
#define BF_IO_IDENTITY_H

#include "base/bytes.h"

/* May anything be kept of a file that was opened after `before` was taken of its path? Not if the
 * path leads elsewhere by now, nor if it has just changed: another change could leave its times as
 * they are. */
extern bool bf_file_is_settled(const BfHost *host, const char *path, const BfPathInfo *before);
/* Bytes that are the same for the same path and bf_same_file. */
extern BfStatus bf_file_identity(BfArena *a, const char *path, const BfPathInfo *info, BfView *out,
								 BfError *err) BF_MUST_CHECK;

#endif

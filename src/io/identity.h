/*
 * io/identity.h: what tells the content of a file from all others. It is the key of every cache of
 * file contents.
 *
 * The name of a remote file begins with the principal of its store, so that a cache serves it only
 * to those whose credentials fetched it.
 */
#ifndef BF_IO_IDENTITY_H
#define BF_IO_IDENTITY_H

#include "store/store.h"

#define BF_FILE_KEY_NAME_MAX 1536

typedef struct BfFileKey
{
	char name[BF_FILE_KEY_NAME_MAX]; /* "" = too long */
	BfPathInfo info; /* for bf_same_file; unless it is of a BF_PATH_FILE, nothing may be cached */
	bool remote;
} BfFileKey;

/* Fills in the name alone, and returns it. */
extern const char *bf_file_key_name(const BfStore *store, const char *uri, BfFileKey *out);
/* A local file is looked at. Of a remote one the reference tells, and no request is made. */
extern BfStatus
bf_file_key(const BfHost *host, BfFileRef file, BfFileKey *out, BfError *err) BF_MUST_CHECK;
/* May anything be kept of a file that was opened after its key was taken? Not if a local path leads
 * elsewhere by now, nor if it has just changed: another change could leave its times as they are.
 */
extern bool bf_file_is_settled(const BfHost *host, const BfFileKey *key);
/* Bytes that are the same for the same name and bf_same_file. */
extern BfStatus bf_file_identity(BfArena *a, const char *name, const BfPathInfo *info, BfView *out,
								 BfError *err) BF_MUST_CHECK;

#endif

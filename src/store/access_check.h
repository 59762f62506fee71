/*
 * store/access_check.h: tries each right that a directory needs, and tells which one is missing.
 *
 * Writing is tried with a small file of a random name, ".bifang-check-<hex>", and only after the
 * store has agreed to remove that name. A check also removes such files that a crash has left.
 */
#ifndef BF_STORE_ACCESS_CHECK_H
#define BF_STORE_ACCESS_CHECK_H

#include "store/store.h"

typedef enum BfAccessStep
{
	BF_ACCESS_LOGIN,
	BF_ACCESS_LIST,
	BF_ACCESS_READ,
	BF_ACCESS_WRITE,
	BF_ACCESS_REMOVE,
	BF_ACCESS_STEPS
} BfAccessStep;

/* With neither a reason nor an error, the step has succeeded. */
typedef struct BfAccessResult
{
	const char *skipped; /* why it was not tried */
	BfError failure;
} BfAccessResult;

typedef struct BfAccessCheck
{
	BfStore *store;
	const char *dir;
	/* A file that exists. It is read in place of a listing, which is then not needed. May be NULL.
	 */
	const char *known_file;
	const char *read_only; /* why nothing may be written; NULL = it may */

	BfAccessResult results[BF_ACCESS_STEPS];
	const char *written; /* the check's file while it may exist, in the arena */
} BfAccessCheck;

/* Fails only for a cancel or for lack of memory. The caller then removes `written`. */
extern BfStatus bf_store_check_access(BfArena *a, BfAccessCheck *t, BfError *err) BF_MUST_CHECK;

#endif

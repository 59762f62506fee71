/*
 * store/access_check.h: tests each permission needed on a directory, and reports the missing ones.
 *
 * Writing is tried with a small file of a random name, ".bifang-check-<hex>", and only after the
 * store has agreed to remove that name. A check also removes such files that a crash has left.
 */
#ifndef BF_STORE_ACCESS_CHECK_H
#define BF_STORE_ACCESS_CHECK_H

#include "store/store.h"

/* The directory of a warehouse that has its leases. */
#define BF_LEASES_DIR "_leases"

typedef enum BfAccessStep
{
	BF_ACCESS_LOGIN,
	BF_ACCESS_LIST,
	BF_ACCESS_READ,
	BF_ACCESS_WRITE,
	BF_ACCESS_REMOVE,
	BF_ACCESS_STEPS
} BfAccessStep;

/* The outcome of one step of the check. The step succeeded if neither member is set. */
typedef struct BfAccessResult
{
	const char *skipped; /* why the step was not tried; NULL if it was */
	BfError failure;
} BfAccessResult;

/* The inputs and results of a test of the permissions on a directory. */
typedef struct BfAccessCheck
{
	BfStore *store;
	const char *dir;
	/* An existing file, which the check reads instead of listing the directory. May be NULL. */
	const char *known_file;
	const char *read_only; /* the reason to skip the write and remove steps; NULL = run them */

	BfAccessResult results[BF_ACCESS_STEPS];
	const char *written; /* URI of the test file while that file may exist; in the arena */
} BfAccessCheck;

/* Runs the steps on t->dir and records each outcome in t->results. The call itself fails only on a
 * cancel, a host error or lack of memory. The caller must then remove the file t->written, if that
 * is set. */
extern BfStatus bf_store_check_access(BfArena *a, BfAccessCheck *t, BfError *err) BF_MUST_CHECK;
/* The same for a directory of leases, with only the steps read and write. It reads a missing file,
 * creates one twice, and replaces it. */
extern BfStatus bf_store_check_leases(BfArena *a, BfAccessCheck *t, BfError *err) BF_MUST_CHECK;

#endif

/*
 * iceberg/commit/commit_unseen.h: a job's last metadata file takes the place of its earlier ones.
 */
#ifndef BF_ICEBERG_COMMIT_UNSEEN_H
#define BF_ICEBERG_COMMIT_UNSEEN_H

#include "iceberg/commit/commit_internal.h"

/* The metadata files of a job that no other transaction has seen. */
typedef struct BfiUnseen
{
	bool follows_seen;	/* the commit replaces them */
	const char **paths; /* those that were written */
	int32_t n;
} BfiUnseen;

/*
 * Makes the commit follow `seen_path`, the newest metadata file that other transactions can see.
 * Lists the files in between in `out`, and discards the drafts that the commit's tree does not
 * need.
 */
extern BfStatus bfi_commit_replace_unseen(BfiCommit *c, const char *seen_path, BfiUnseen *out,
										  BfError *err) BF_MUST_CHECK;

#endif

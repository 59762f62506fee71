/*
 * read/filter/misses.h: the predicate cache. Which rows of a file that does not change have failed
 * a predicate, so that the next scan with it need not read them.
 *
 *     per part of a file (a row group, ranges of an offload file):   begin, note ..., end
 *
 * What is kept are whole batches that were decoded without an error and had no match before any
 * row was deleted, and row groups whose dictionaries had none. That holds under every snapshot, and
 * whatever else the scan passed over. The key has the file's identity and the predicate in terms of
 * the file's own columns and the types that they are read as; the order of AND's and OR's children
 * does not matter.
 */
#ifndef BF_READ_FILTER_MISSES_H
#define BF_READ_FILTER_MISSES_H

#include "base/rangeset.h"
#include "base/stash.h"
#include "json/members.h"
#include "vec/pred.h"

typedef struct BfMisses BfMisses;

typedef struct BfMissesFile
{
	BfView identity; /* empty: it has none */
	bool verified;	 /* its checksums are looked at */
	/* The file's column that a field of the predicate is; -1: none. */
	int32_t (*column_of)(const void *arg, int32_t field);
	const void *arg;
	/* The member of that column that the field is, or NULL. The function may be NULL too. */
	const BfMemberColumn *(*member_of)(const void *arg, int32_t field);
} BfMissesFile;

/* *out = NULL where nothing can be kept: the predicate is very long, or about a column that the
 * file lacks. Rows that are left out are added to *rows_skipped. */
extern BfStatus bf_misses_new(BfArena *a, BfStash *stash, const BfMissesFile *file,
							  const BfSchema *schema, const BfPred *pred, int64_t *rows_skipped,
							  BfMisses **out, BfError *err) BF_MUST_CHECK;
/* Takes from `rows`, which count from `origin`, those that are known to fail. */
extern BfStatus bf_misses_begin(BfMisses *m, BfArena *a, int64_t origin, BfRangeSet *rows,
								BfError *err) BF_MUST_CHECK;
/* These rows fail; they count from the start of the file, and ascend. Here and below m may be NULL.
 */
extern void bf_misses_note(BfMisses *m, int64_t first, int64_t n);
/* Leaves what was noted to later scans. */
extern void bf_misses_end(BfMisses *m);

#endif

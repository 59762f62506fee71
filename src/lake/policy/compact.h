/*
 * lake/policy/compact.h: which data files of one partition are written again.
 *
 * A file is small below half of the wanted size. Somebody who asks gets all small ones merged and
 * all deletes applied. Done after each new file that would write a row again and again, so what
 * runs by itself waits until it is due:
 *
 *   small files    32 of them, of which none is more than a 24th of all; 96 of them, or enough for
 *                  a whole file, of which none is more than a quarter; once the partition has been
 *                  quiet for `age`, two of which none is more than two thirds. So a row's file
 * grows by that factor each time that it is written. deletes        a fifth of the file's rows, or
 * the oldest has waited for `age`
 */
#ifndef BF_LAKE_POLICY_COMPACT_H
#define BF_LAKE_POLICY_COMPACT_H

#include "lake/policy/policy.h"

typedef enum BfRewrite
{
	BF_REWRITE_NONE,
	BF_REWRITE_DUE,
	BF_REWRITE_SMALL,		 /* and what has deletes */
	BF_REWRITE_PARTITIONING, /* only those of an earlier partition spec */
	BF_REWRITE_ALL,
	BF_REWRITE_COUNT
} BfRewrite;

typedef struct BfCompactRule
{
	BfRewrite rewrite;
	int64_t target_bytes;
	int64_t old; /* what was before has waited for `age` */
} BfCompactRule;

typedef struct BfCompactFile
{
	int32_t number; /* the caller's */
	int64_t bytes;
	int64_t rows;
	int64_t commit; /* the same for files that came together */
	int64_t written_at;
	int64_t rows_deleted; /* as far as is known */
	int64_t deleted_at;	  /* first; BF_TIME_NEVER: no delete applies to it */
	bool is_outdated;	  /* its partition spec is not the current one */
	bool chosen;
} BfCompactFile;

/* Sets `chosen`; the files are in another order afterwards. */
extern void bf_compact_choose(const BfCompactRule *rule, BfCompactFile *files, int32_t n);

/* Returns false if the word names no kind of rewrite. */
extern bool bf_rewrite_named(const char *word, BfRewrite *out);

#endif

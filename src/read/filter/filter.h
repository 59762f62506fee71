/*
 * read/filter/filter.h: which rows of a unit count.
 *
 * A row counts when the predicate does not say no and nothing has deleted it. A filter knows which
 * columns tell that and puts them behind those that are asked for; it clears the bits of rows that
 * don't count, and counts them: this is the only place that does either.
 *
 *     readers of whole batches       filter -> projection -> reader -> bf_filter_reader -> batches
 *     readers that can do with less  filter -> the columns that decide -> bf_filter_narrow
 *                                           -> the other columns, for the rows that are left
 *
 * What comes out is the one stream of rows that all consumers read: batches carry bits of the rows
 * that count, and none of them is without such a row. The predicate is evaluated first: what it
 * says of a row costs less than looking for a key. It errs on one side (vec/pred.h), so whoever
 * made it from an expression asks that again; deletes are exact.
 */
#ifndef BF_READ_FILTER_FILTER_H
#define BF_READ_FILTER_FILTER_H

#include "base/rangeset.h"
#include "read/filter/deletes.h"
#include "read/filter/misses.h"
#include "read/reader.h"
#include "json/members.h"

/* Added to by whoever filters; for EXPLAIN. */
typedef struct BfFilterCounters
{
	int64_t rows_skipped;  /* not read: the predicate cache knew that they fail */
	int64_t rows_filtered; /* failed the predicate */
	int64_t rows_deleted;  /* did not, but are deleted */
} BfFilterCounters;

/* Where only the best rows are wanted: `values OR nulls`, a part of the predicate that is made
 * stricter between batches. At first they are NOT_NULL and IS_NULL. */
typedef struct BfRowBound
{
	bool descending; /* greater values are better */
	BfPred values;
	BfValue value; /* what they are compared with */
	BfPred nulls;
} BfRowBound;

/* Makes a bound that all rows pass. It points into itself, so it must stay in its place. */
extern void bf_row_bound_begin(BfRowBound *b, int32_t field, BfType type, bool descending);
/* Keeps the rows that are better than `worst`, those equal to it with `ties`, and NULLs with
 * `nulls`. A value that is worse than the bound's own is ignored. */
extern void bf_row_bound_narrow(BfRowBound *b, const BfValue *worst, bool ties, bool nulls);
/* Makes `b` (may be NULL) at least as strict as a bound of the same type is. */
extern void bf_row_bound_follow(BfRowBound *b, const BfRowBound *to);

/* What makes the rows of a unit count. */
typedef struct BfRowFilter
{
	const BfPred *pred; /* borrowed; NULL: all rows. Its fields are those of the projection's schema
						 * and need not be projected */
	uint32_t prune; /* of BF_PRUNE_: ROW_GROUP, PAGE, BLOOM, DICTIONARY are for readers that can;
					 * without LATE rows are not asked, others are not for readers */
	BfStash *cache; /* borrowed; of misses.h, for a predicate that stays as it is; or NULL */
	BfDeletes *deletes; /* borrowed; of this file; NULL: none */
	/* Borrowed; NULL: all. A reader of Parquet reads only these positions, and prunes no further.
	 */
	const BfRangeSet *rows;
	BfFilterCounters *counters; /* borrowed; NULL: nobody wants to know */
	BfRowBound *bound;			/* borrowed; NULL: none. The best row groups are read first. */
	/* With a bound, of so many readers of the same row groups this is number `share`: they take
	 * turns in that order, so that all have some of the best. 0: it is alone. */
	int32_t shares;
	int32_t share;
	/* Each row group is cut into so many slices of equal length, of which a reader of Parquet reads
	 * number `slice`. 0: it reads whole row groups. */
	int32_t slices;
	int32_t slice;
	/* So many of the best are wanted, of integers of some kind, and no condition but the bound's
	 * takes any out: the reader may make that stricter by what the footer says. 0: it may not. */
	int32_t n_best;
	/* All that matters is how many rows there are, and the least and greatest of each column; those
	 * are integers of some kind. Such batches (BfBatch.n_unseen) don't go through the predicate. */
	bool extremes;
	bool null_counts; /* with extremes: and how many values each column has */
	/* A further predicate, for readers of files that have members as columns. Its fields are
	 * indexes into `member_columns`. All of it is borrowed; NULL: there is none. */
	const BfPred *member_pred;
	const BfMemberColumn *member_columns;
	int32_t n_member_columns;
} BfRowFilter;

typedef struct BfFilter BfFilter;

/* `projection` is what is asked for, and is borrowed; what `what` points to is, too. NULL: all rows
 * count. */
extern BfStatus bf_filter_new(BfArena *a, const BfProjection *projection, const BfRowFilter *what,
							  BfFilter **out, BfError *err) BF_MUST_CHECK;
/* What must be read: the columns that are asked for, then those that decide besides. Lives as long
 * as the filter. */
extern const BfProjection *bf_filter_projection(const BfFilter *f);
/* How many of them are asked for. */
extern int32_t bf_filter_n_outputs(const BfFilter *f);
/* Is the i-th column of that one of those that decide? */
extern bool bf_filter_decides(const BfFilter *f, int32_t i);
/* Do equality deletes compare that column? */
extern bool bf_filter_is_key(const BfFilter *f, int32_t i);
/* What rows must be like, for whoever knows bounds of some of them; NULL: bounds don't count. */
extern const BfPred *bf_filter_bounds(const BfFilter *f);
/* The predicate cache for the file that is read, or NULL. Narrowing notes misses there from now on:
 * batches must have first_row or entries. */
extern BfStatus bf_filter_misses(BfArena *a, BfFilter *f, const BfMissesFile *file, BfMisses **out,
								 BfError *err) BF_MUST_CHECK;
/* Can a row fail at all? If not, nothing has to be narrowed. */
extern bool bf_filter_any(const BfFilter *f);
/* Which rows of a batch count: sets their bits, of BF_VALIDITY_WORDS words, and clears all others;
 * *n = how many. The batch has the vectors of the projection, of which only those that decide are
 * looked at; rows that it does not select itself don't count. A vector of the predicate that has no
 * rows may match in all. */
extern BfStatus bf_filter_narrow(BfFilter *f, const BfBatch *b, uint64_t *rows, int32_t *n,
								 BfError *err) BF_MUST_CHECK;

/* The rows of `below` that count, with the columns that were asked for. `below` gives the columns
 * of the filter's projection and is borrowed; where no row can fail it is itself what comes out, or
 * might as well be. */
extern BfStatus bf_filter_reader(BfArena *a, BfFilter *f, BfReader *below, BfReader **out,
								 BfError *err) BF_MUST_CHECK;

#endif

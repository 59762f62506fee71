/*
 * read/readers/parquet_internal.h: what the files of the Parquet reader share.
 *
 * A reader has *inputs*, each resolved once: a column of the file with its mapping, or a constant.
 * The first are the columns of its filter's projection, one by one; those that decide which rows
 * count are early: they are read first. Behind them come columns of the predicate of which only
 * what the file says of them is asked.
 */
#ifndef BF_READ_READERS_PARQUET_INTERNAL_H
#define BF_READ_READERS_PARQUET_INTERNAL_H

#include "base/rangeset.h"
#include "read/readers/parquet_reader.h"
#include "read/readers/resolve.h"
#include "json/search.h"
#include "parquet/members.h"
#include "vec/mapping.h"

/* A reader asks about the members of its current row group, and of those that it announces. */
typedef enum BfiLook
{
	BFI_LOOK_HERE,
	BFI_LOOK_AHEAD,
	BFI_LOOKS
} BfiLook;

/* A column of documents of which members are wanted; see parquet_members.c. */
typedef struct BfiDocuments
{
	int32_t field;	/* of the table's schema */
	int32_t column; /* of the file */
	int32_t input;	/* of the documents themselves; -1: only the predicate wants members */
	const BfMemberTree *tree; /* NULL: that input is always text */
	int32_t n_parts;
	BfMemberColumn *parts;
	bool *in_pred;	   /* by part */
	bool *marked;	   /* by part; scratch */
	BfVector *vectors; /* by part; one without rows has not been read for this batch */
	BfParquetMembers *readers[BFI_LOOKS]; /* NULL: the file has no members */
	bool by_members[BFI_LOOKS];			  /* the row group gives member vectors */
	bool *lacking[BFI_LOOKS];			  /* by node: it is searched in the texts */
	bool reads_text[BFI_LOOKS];
	BfMemberSearch *search; /* NULL before the first */
	BfArena *arena;
} BfiDocuments;

typedef struct BfiDocumentList
{
	int32_t n;
	BfiDocuments *all;
} BfiDocumentList;

typedef struct BfiInput
{
	BfiResolved is;				  /* of a member, only the `column` of its documents, and `want` */
	int32_t scan_column;		  /* -1: constant, or not read */
	const BfMemberColumn *member; /* of the predicate; NULL: the input is a column */
	BfiDocuments *documents;	  /* that the input is, or is a member of; may be NULL */
	int32_t part;				  /* of a member, among those of its documents */
	bool is_unread;				  /* its vector of the current batch has been deferred */
} BfiInput;

/* What the file is asked before its rows are. */
typedef struct BfiParquetPred
{
	const BfPred *tree;			   /* NULL: nothing is pruned */
	uint32_t prune;				   /* of BF_PRUNE_ */
	int32_t n_fields;			   /* of the table's schema */
	int32_t *inputs;			   /* per field of the table's schema, -1: not in the predicate */
	int32_t ranked;				   /* the field by which row groups are in order */
	const BfMemberColumn *members; /* the schema's fields from first_member on */
	int32_t first_member;
	int32_t n_members;
	const BfRangeSet *only; /* the positions that are read; NULL: the tree decides */
} BfiParquetPred;

/* The current row group. */
typedef struct BfiParquetGroup
{
	BfArena *arena; /* its indexes and filters */
	int32_t number;
	bool open;
	bool all_rows;	 /* all rows of the row group may match */
	BfRangeSet rows; /* else these */
	int32_t range;	 /* of them, where the scan is */
	bool in_range;	 /* it has been sent there */
} BfiParquetGroup;

/* A row group, and what is known of the column that the best rows are told by. */
typedef struct BfiRankedGroup
{
	int32_t number;
	bool descending;
	const BfColumnStats *stats;
} BfiRankedGroup;

/* What a reader of a remote file has announced; see parquet_reader.c. */
typedef struct BfiParquetAhead
{
	int32_t next;	/* as rg_next: the first that was not looked at */
	int64_t bytes;	/* announced for the row groups from rg_next on */
	int64_t *sizes; /* of that, by row group; NULL: the file is local */
	bool *whole;	/* by row group: its chunks were announced */
	bool skips;		/* rows are passed over, by the offset index */
} BfiParquetAhead;

typedef struct BfiParquetReader
{
	BfReader base;
	const char *name;
	BfParquetFile *file; /* borrowed */
	BfParquetScan *scan;
	BfParquetCounters *counters; /* never NULL */
	BfParquetCounters no_counters;
	int32_t rg_next;
	int32_t rg_step;
	int32_t slices; /* as in BfRowFilter, like the next */
	int32_t slice;
	int32_t rg_end;
	BfiRankedGroup *order; /* by turn, as rg_next counts; NULL: that of the file */
	BfBatch *extremes;	   /* NULL: rows are wanted */
	int64_t *unseen_nulls; /* its own; NULL: not wanted */
	BfiParquetGroup group;
	BfiParquetAhead ahead;
	BfFilter *filter;
	BfiParquetPred pred;
	BfMisses *misses;  /* NULL: no predicate cache */
	int32_t n_columns; /* inputs whose vectors are wanted */
	int32_t n_inputs;
	BfiInput *inputs;
	BfiDocumentList documents;
	int32_t n_outputs;
	bool defers;			/* late columns are read when they are fetched */
	const BfBatch *scanned; /* what the current batch is made of */
	BfBatch batch;			/* of n_columns vectors, the outputs first */
	uint64_t *rows;			/* BF_VALIDITY_WORDS: which of the batch count */
} BfiParquetReader;

static inline BfiColumns
bfi_parquet_columns(const BfParquetFile *file)
{
	return (BfiColumns){.schema = bf_parquet_schema(file),
						.has_ids = bf_parquet_has_field_ids(file),
						.numbered = true,
						.what = "file"};
}

/* Inputs and the scan. */
extern BfStatus bfi_parquet_resolve(BfArena *a, BfiParquetReader *r, const BfConstants *constants,
									BfError *err) BF_MUST_CHECK;
/* Puts the row groups in order, before any is read. */
extern BfStatus bfi_parquet_order(BfArena *a, BfiParquetReader *r, const BfRowFilter *filter,
								  BfError *err) BF_MUST_CHECK;
extern BfStatus bfi_parquet_extremes_new(BfArena *a, BfiParquetReader *r, bool null_counts,
										 BfError *err) BF_MUST_CHECK;
/* Makes r->extremes those of the current row group; false: it has to be read. */
extern bool bfi_parquet_extremes(BfiParquetReader *r);

/* Can row group r->group.number have a row that matches? Fills the ranges. Nothing of it has been
 * opened. */
/* Rows of a group that both may have, or either. Too many ranges are no error: then all may. */
extern BfStatus
bfi_parquet_prune_join(BfArena *a, bool both, const BfRangeSet *x, const BfRangeSet *y,
					   int64_t n_rows, BfRangeSet *out, BfError *err) BF_MUST_CHECK;
extern BfStatus bfi_parquet_prune(BfiParquetReader *r, bool *may, BfError *err) BF_MUST_CHECK;
/* The same for any row group, by its statistics alone. It reads at most the directory of members,
 * whose BFI_LOOK_AHEAD is that row group if it is allowed, and counts nothing. */
extern bool bfi_parquet_statistics_allow(BfiParquetReader *r, int32_t number);
/* Do the statistics of ordinary columns spare a reader of members the row group's directory? */
extern bool bfi_parquet_columns_exclude(BfiParquetReader *r, int32_t number);
/* The same by dictionaries, once the row group has been opened. */
extern BfStatus
bfi_parquet_prune_by_dictionary(BfiParquetReader *r, bool *may, BfError *err) BF_MUST_CHECK;

/* ---- members of documents ---- */

/* Makes the filter's member columns fields of the projection's schema, and its predicate on them a
 * part of the ordinary one. */
extern BfStatus
bfi_parquet_add_member_pred(BfArena *a, BfiParquetReader *r, BfProjection *projection,
							BfRowFilter *filter, BfError *err) BF_MUST_CHECK;
/* Fills r->documents, once the inputs are resolved. */
extern BfStatus
bfi_parquet_members_new(BfArena *a, BfiParquetReader *r, BfError *err) BF_MUST_CHECK;
/* Finds the members of a row group, and makes the scan omit the texts that they replace. */
extern BfStatus
bfi_parquet_members_seek(BfiParquetReader *r, BfiLook look, int32_t rg, BfError *err) BF_MUST_CHECK;
/* The reader of an input that is a member. NULL: only the documents have it in that row group. */
extern BfParquetMembers *bfi_parquet_member_reader(const BfiInput *in, BfiLook look);
/* Counts the current row group as read. */
extern void bfi_parquet_members_count(const BfiParquetReader *r);
/* Announces the parts that the predicate has, or the others. Returns their size. */
extern int64_t bfi_parquet_members_announce(const BfiParquetReader *r, BfiLook look, bool of_pred);
extern void bfi_parquet_members_begin_batch(const BfiParquetReader *r);
/* The batch's vector of a member, or a member vector without its children's values. */
extern BfStatus bfi_parquet_member_column(const BfiParquetReader *r, const BfiInput *in,
										  BfVector *out, BfError *err) BF_MUST_CHECK;
/* Reads the children of member vectors, for the rows that the batch selects. */
extern BfStatus bfi_parquet_members_read(const BfiParquetReader *r, const BfBatch *from,
										 BfError *err) BF_MUST_CHECK;

#endif

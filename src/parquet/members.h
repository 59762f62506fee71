/*
 * parquet/members.h: reading members of JSON documents (json/members.h) from their own columns.
 *
 * A member reader has a list of parts of one column of documents, and is positioned at one row
 * group. It says for each part whether the row group has it, and gives the values and statistics
 * that a scan and prune.h give for an ordinary column. directory.h has the layout, and
 * variant_members.h that of variants.
 *
 *     bf_parquet_members_new(a, f, field, parts, n, ...)
 *     bf_parquet_members_seek(m, rg)            reads only the directory
 *     bf_parquet_member_place(m, i)             the other functions need a place that is not TEXT
 *     bf_parquet_member_read(m, i, row, ...)    for ascending rows
 */
#ifndef BF_PARQUET_MEMBERS_H
#define BF_PARQUET_MEMBERS_H

#include "json/members.h"
#include "parquet/prune.h"

/*
 * A special BfMemberPart for the empty member path, which requests a text column that is NULL
 * exactly where the document is NULL.
 */
#define BF_PARQUET_DOCUMENTS BF_MEMBER_PARTS

typedef struct BfParquetMembers BfParquetMembers;

typedef enum BfMemberPlace
{
	BF_MEMBER_IN_TEXT, /* the member must be parsed from the documents */
	BF_MEMBER_NOWHERE, /* the member is NULL in all rows */
	BF_MEMBER_STORED
} BfMemberPlace;

/* True if the file may store JSON members as columns in some row group. */
extern bool bf_parquet_has_members(const BfParquetFile *f);

/*
 * Creates a reader of members of one JSON column. `field` is an index into the file's schema.
 * `parts` lists the wanted member columns and is borrowed; their own `field` is ignored. `prune`
 * has BF_PRUNE_ flags, and `counters` may be NULL.
 */
extern BfStatus
bf_parquet_members_new(BfArena *a, BfParquetFile *f, int32_t field, const BfMemberColumn *parts,
					   int32_t n_parts, uint32_t prune, BfParquetCounters *counters,
					   BfParquetMembers **out, BfError *err) BF_MUST_CHECK;
/* Tells the reader that only few rows will be read; see bf_parquet_scan_set_sparse(). */
extern void bf_parquet_members_set_sparse(BfParquetMembers *m);
/* Returns the row limit for the next batch, since members of variants may become long texts. It is
 * called once before each batch. */
extern int32_t bf_parquet_members_batch_limit(BfParquetMembers *m);
/*
 * Positions the reader at the start of row group `rg`, in any order. After a failure every member
 * column is BF_MEMBER_IN_TEXT.
 */
extern BfStatus
bf_parquet_members_seek(BfParquetMembers *m, int32_t rg, BfError *err) BF_MUST_CHECK;

extern BfMemberPlace bf_parquet_member_place(const BfParquetMembers *m, int32_t i);
/*
 * True if the member may be an object in some row. Its JSON column then holds only "{}" for it,
 * even if `whole` was requested.
 */
extern bool bf_parquet_member_has_objects(const BfParquetMembers *m, int32_t i);
/*
 * Gets the statistics of member column i in the current row group. Returns false if there are none.
 * The bytes of bounds are valid until the next seek.
 */
extern bool bf_parquet_member_stats(const BfParquetMembers *m, int32_t i, BfColumnStats *out);
/*
 * Gets the page index of member column i in the current row group. *out is NULL if there is none.
 */
extern BfStatus bf_parquet_member_pages(BfParquetMembers *m, BfArena *a, int32_t i,
										const BfParquetPages **out, BfError *err) BF_MUST_CHECK;
/*
 * Gets the dictionary of member column i in the current row group. *out is NULL unless a dictionary
 * has all of its values.
 */
extern BfStatus bf_parquet_member_dictionary(BfParquetMembers *m, int32_t i, const BfVector **out,
											 BfError *err) BF_MUST_CHECK;
/*
 * Reads 0 < n <= BF_BATCH_ROWS values of member column i, from `row` of the row group on. Rows
 * whose bits are clear in `rows` may be NULL; `rows` NULL wants all. The vector is valid until the
 * column is read again.
 */
extern BfStatus
bf_parquet_member_read(BfParquetMembers *m, int32_t i, int64_t row, int32_t n, const uint64_t *rows,
					   BfVector *out, BfError *err) BF_MUST_CHECK;

/*
 * For remote files: prefetches all bytes of the member columns whose `wanted` is set, and returns
 * their size.
 */
extern int64_t bf_parquet_members_prefetch(const BfParquetMembers *m, const bool *wanted);
/* True if the chunk of member column i has a page index, and too many values for a dictionary. */
extern bool bf_parquet_member_has_many_values(const BfParquetMembers *m, int32_t i);

/*
 * Describes each stored JSON member column of a row group as a column chunk, in `a`. A path reads
 * doc.user.id:integer. Its bytes include those that say which rows have a value, unless an earlier
 * column shares them.
 */
extern BfStatus
bf_parquet_member_infos(const BfParquetFile *f, BfArena *a, int32_t rg,
						const BfParquetChunkInfo **out, int32_t *n, BfError *err) BF_MUST_CHECK;
/* Describes the chunks of a row group's columns, and then its stored JSON members. */
extern BfStatus
bf_parquet_row_group_infos(const BfParquetFile *f, BfArena *a, int32_t rg, BfParquetChunkInfo **out,
						   int32_t *n, BfError *err) BF_MUST_CHECK;

#endif

/*
 * parquet/members.h: reading members of JSON documents (json/members.h) from their own columns.
 *
 * A member reader has a list of parts of one column of documents, and stands at one row group. It
 * says for each part whether the row group has it, and gives what a scan and prune.h give of an
 * ordinary column. directory.h has the layout, and variant_members.h that of variants.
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

/* As the part of a column without names: a text that is NULL where the document is. */
#define BF_PARQUET_DOCUMENTS BF_MEMBER_PARTS

typedef struct BfParquetMembers BfParquetMembers;

typedef enum BfMemberPlace
{
	BF_MEMBER_IN_TEXT, /* only the documents have it */
	BF_MEMBER_NOWHERE, /* it is NULL in all rows */
	BF_MEMBER_STORED
} BfMemberPlace;

/* May some row group have members of some column? */
extern bool bf_parquet_has_members(const BfParquetFile *f);

/* `field` is an index into the file's schema; the parts' own `field` is ignored. The parts are
 * borrowed. `prune` is of BF_PRUNE_, and `counters` may be NULL. */
extern BfStatus
bf_parquet_members_new(BfArena *a, BfParquetFile *f, int32_t field, const BfMemberColumn *parts,
					   int32_t n_parts, uint32_t prune, BfParquetCounters *counters,
					   BfParquetMembers **out, BfError *err) BF_MUST_CHECK;
/* As bf_parquet_scan_set_sparse. */
extern void bf_parquet_members_set_sparse(BfParquetMembers *m);
/* The rows that the next batch should have at most, since members of variants may become long
 * texts. It is called once before each batch. */
extern int32_t bf_parquet_members_room(BfParquetMembers *m);
/* Goes to the start of any row group. After a failure every place is TEXT. */
extern BfStatus
bf_parquet_members_seek(BfParquetMembers *m, int32_t rg, BfError *err) BF_MUST_CHECK;

extern BfMemberPlace bf_parquet_member_place(const BfParquetMembers *m, int32_t i);
/* May the part's member be an object in some row, of which the JSON part has only "{}" although
 * the part is `whole`? */
extern bool bf_parquet_member_has_objects(const BfParquetMembers *m, int32_t i);
/* As bf_parquet_row_group_stats. The bytes of bounds are valid until the next seek. */
extern bool bf_parquet_member_stats(const BfParquetMembers *m, int32_t i, BfColumnStats *out);
/* As bf_parquet_pages. */
extern BfStatus bf_parquet_member_pages(BfParquetMembers *m, BfArena *a, int32_t i,
										const BfParquetPages **out, BfError *err) BF_MUST_CHECK;
/* As bf_parquet_scan_dictionary. */
extern BfStatus bf_parquet_member_dictionary(BfParquetMembers *m, int32_t i, const BfVector **out,
											 BfError *err) BF_MUST_CHECK;
/* Reads 0 < n <= BF_BATCH_ROWS rows of the row group, from `row` on. Rows whose bits are clear in
 * `rows` may be NULL; `rows` NULL wants all. The vector is valid until the part is read again. */
extern BfStatus
bf_parquet_member_read(BfParquetMembers *m, int32_t i, int64_t row, int32_t n, const uint64_t *rows,
					   BfVector *out, BfError *err) BF_MUST_CHECK;

/* For remote files: announces all bytes of the parts whose `wanted` is set, and returns their
 * size. */
extern int64_t bf_parquet_members_announce(const BfParquetMembers *m, const bool *wanted);
/* As bf_parquet_has_many_values. */
extern bool bf_parquet_member_has_many_values(const BfParquetMembers *m, int32_t i);

/* Describes each stored part of a row group as a column chunk, in `a`. A path reads
 * doc.user.id:integer. Its bytes include those that say which rows have a value, unless an earlier
 * part shares them. */
extern BfStatus
bf_parquet_member_infos(const BfParquetFile *f, BfArena *a, int32_t rg,
						const BfParquetChunkInfo **out, int32_t *n, BfError *err) BF_MUST_CHECK;
/* Describes the chunks of a row group's columns, and then those parts. */
extern BfStatus
bf_parquet_row_group_infos(const BfParquetFile *f, BfArena *a, int32_t rg, BfParquetChunkInfo **out,
						   int32_t *n, BfError *err) BF_MUST_CHECK;

#endif

/*
 * mirror/texts.h: builds SQL fragments for a mirror and its source, and parses the source's
 * answers.
 *
 * A function that takes a buffer appends to it.
 */
#ifndef BF_MIRROR_TEXTS_H
#define BF_MIRROR_TEXTS_H

#include "mirror/copy_pace.h"
#include "mirror/shape.h"

/* Appends a string literal for a replication command, whose scanner has no backslash escapes. */
extern BfStatus bf_command_literal(const char *text, BfBuffer *out, BfError *err) BF_MUST_CHECK;
/*
 * Appends the statement that creates a copy of the collation under a quoted name. It needs
 * standard_conforming_strings.
 */
extern BfStatus bf_collation_create_sql(const BfSourceCollation *c, const char *name, BfBuffer *out,
										BfError *err) BF_MUST_CHECK;
/* Appends the OIDs as an SQL constant of type oid[]. */
extern BfStatus bf_oid_array(BfSourceIds oids, BfBuffer *out, BfError *err) BF_MUST_CHECK;
/*
 * These two append the int8[] literals in which release 0.3 stored a source table's definition.
 * Each column has its number, type, modifier and target. Each leaf has its OID and its two file
 * nodes.
 */
extern BfStatus
bf_columns_array(const BfSourceShape *shape, BfBuffer *out, BfError *err) BF_MUST_CHECK;
extern BfStatus
bf_leaves_array(const BfSourceShape *shape, BfBuffer *out, BfError *err) BF_MUST_CHECK;

typedef struct BfStoredNumbers
{
	int32_t n;
	const int64_t *all;
} BfStoredNumbers;

/*
 * Reads a source table's columns and leaf partitions from the arrays of release 0.3. The columns
 * get no names.
 */
extern BfStatus bf_shape_of_arrays(BfArena *a, BfStoredNumbers columns, BfStoredNumbers leaves,
								   BfSourceShape *out, BfError *err) BF_MUST_CHECK;

/* Appends a SELECT of the leaf's rows, with NULL in place of the columns that are not mirrored. */
extern BfStatus bf_leaf_select_sql(const BfSourceShape *shape, const BfSourceLeaf *leaf,
								   BfBuffer *out, BfError *err) BF_MUST_CHECK;
/* Appends a ctid condition for the rows in [first, end), for a server of that version. */
extern BfStatus bf_pages_condition(int version, BfHeapTid first, BfHeapTid end, BfBuffer *out,
								   BfError *err) BF_MUST_CHECK;
/*
 * Appends " AND" and an xmin condition for the rows written from transaction `since` on, or without
 * `is_recent` for all other rows. Appends nothing if `since` is 0.
 */
extern BfStatus
bf_age_condition(uint32_t since, bool is_recent, BfBuffer *out, BfError *err) BF_MUST_CHECK;
/* Appends the LSN at which a timeline ends according to a history file; nothing if not listed. */
extern BfStatus
bf_timeline_end(const char *history, long timeline, BfBuffer *out, BfError *err) BF_MUST_CHECK;

#endif

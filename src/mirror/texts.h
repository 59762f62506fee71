/*
 * mirror/texts.h: the parts of a source's statements and answers that depend on values.
 *
 * A function with a buffer appends to it.
 */
#ifndef BF_MIRROR_TEXTS_H
#define BF_MIRROR_TEXTS_H

#include "mirror/copy_pace.h"
#include "mirror/shape.h"

/* A string in a command of the replication protocol, whose scanner knows no escapes. */
extern BfStatus bf_command_literal(const char *text, BfBuffer *out, BfError *err) BF_MUST_CHECK;
/* The statement that creates a copy of the collation under a quoted name. It needs
 * standard_conforming_strings. */
extern BfStatus bf_collation_create_sql(const BfSourceCollation *c, const char *name, BfBuffer *out,
										BfError *err) BF_MUST_CHECK;
/* An SQL constant of the type oid[]. */
extern BfStatus bf_oid_array(BfSourceIds oids, BfBuffer *out, BfError *err) BF_MUST_CHECK;
/* These two are texts of the type int8[], in which release 0.3 stored a shape. Each column has its
 * number, type, modifier and target. Each leaf has its OID and its two file nodes. */
extern BfStatus
bf_columns_array(const BfSourceShape *shape, BfBuffer *out, BfError *err) BF_MUST_CHECK;
extern BfStatus
bf_leaves_array(const BfSourceShape *shape, BfBuffer *out, BfError *err) BF_MUST_CHECK;

typedef struct BfStoredNumbers
{
	int32_t n;
	const int64_t *all;
} BfStoredNumbers;

/* Gives the shape the columns and leaves of those two arrays. The columns lack their names. */
extern BfStatus bf_shape_of_arrays(BfArena *a, BfStoredNumbers columns, BfStoredNumbers leaves,
								   BfSourceShape *out, BfError *err) BF_MUST_CHECK;

/* Selects the leaf's rows, with NULL for the columns that have no target. */
extern BfStatus bf_leaf_select_sql(const BfSourceShape *shape, const BfSourceLeaf *leaf,
								   BfBuffer *out, BfError *err) BF_MUST_CHECK;
/* The condition for the rows from `first` to before `end`, on a server of that version. */
extern BfStatus bf_pages_condition(int version, BfHeapPlace first, BfHeapPlace end, BfBuffer *out,
								   BfError *err) BF_MUST_CHECK;
/* A further condition for the rows that are recent, or old, by a transaction; nothing for 0. */
extern BfStatus
bf_age_condition(uint32_t since, bool is_recent, BfBuffer *out, BfError *err) BF_MUST_CHECK;
/* The position at which a timeline ends, as the text of a history file has it; empty if it has
 * none. */
extern BfStatus
bf_timeline_end(const char *history, long timeline, BfBuffer *out, BfError *err) BF_MUST_CHECK;

#endif

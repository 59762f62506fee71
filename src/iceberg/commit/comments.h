/*
 * iceberg/commit/comments.h: the commit that sets the comments of a table and its columns.
 */
#ifndef BF_ICEBERG_COMMENTS_H
#define BF_ICEBERG_COMMENTS_H

#include "iceberg/table/table.h"

/* The property with the table's own comment. */
#define BF_ICE_COMMENT "comment"

/* NULL stands for no comment. */
typedef struct BfIceComments
{
	const char *table;
	const char **columns; /* one for each top-level field of the current schema */
} BfIceComments;

extern BfStatus bf_ice_set_comments(BfArena *a, const BfIceTable *t, const BfIceComments *comments,
									const char **metadata_path, BfError *err) BF_MUST_CHECK;

#endif

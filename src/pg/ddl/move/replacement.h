/*
 * pg/ddl/move/replacement.h: the table that takes a partition's place, in the lake or on the heap.
 *
 * A replacement is built beside the partition under a temporary name, with a CHECK constraint that
 * says the bounds. Everything slow happens then, so that taking the place only changes the catalog.
 * All functions need a lock on the partition and its parent. The current
 * user is the partition's owner.
 */
#ifndef BIFANG_PG_DDL_MOVE_REPLACEMENT_H
#define BIFANG_PG_DDL_MOVE_REPLACEMENT_H

#include "postgres.h"

typedef struct BifangReplacement
{
	Oid partition;
	Oid parent;
	const char *server;		 /* the foreign server of a new lake table; NULL for a heap table */
	Datum options;			 /* the options of a new lake table, as jsonb */
	Oid relid;				 /* the new table; set by bifang_replacement_create() */
	const char *on_conflict; /* the option on_conflict to set after the copy; NULL: the default */
} BifangReplacement;

/*
 * Raises if the partition or its parent has an object or a value that the partition's new table, in
 * the lake or on the heap, could not keep.
 */
extern void bifang_replacement_check(const BifangReplacement *t);
/*
 * Raises if moving the partition to the heap would lose values of its lake table. This is the part
 * of bifang_replacement_check() whose result other engines can change.
 */
extern void bifang_replacement_check_values(const BifangReplacement *t);
extern void bifang_replacement_create(BifangReplacement *t);
/* Builds the indexes of a heap table, once it has its rows. */
extern void bifang_replacement_build_indexes(const BifangReplacement *t);
/* Drops the partition, and attaches the replacement with its name and privileges. */
extern void bifang_replacement_take_place(const BifangReplacement *t);

#endif

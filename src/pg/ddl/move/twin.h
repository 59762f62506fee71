/*
 * pg/ddl/move/twin.h: the table that takes a partition's place, in the lake or on the heap.
 *
 * A twin is built beside the partition under a temporary name, with a CHECK constraint that says
 * the bounds. Everything slow happens then, so that taking the place only changes the catalog.
 * All functions need a lock on the partition and its parent. The current
 * user is the partition's owner.
 */
#ifndef BIFANG_PG_DDL_MOVE_TWIN_H
#define BIFANG_PG_DDL_MOVE_TWIN_H

#include "postgres.h"

typedef struct BifangTwin
{
	Oid partition;
	Oid parent;
	const char *server;		 /* NULL: the twin is a heap table */
	Datum options;			 /* of a lake table, as jsonb */
	Oid relid;				 /* from bifang_twin_create on */
	const char *on_conflict; /* which it gets after the copy; NULL: the default */
} BifangTwin;

/* Raises if the partition or its parent has something that the twin could not keep. */
extern void bifang_twin_check(const BifangTwin *t);
/* The part of that check which other engines can change: a heap table would get all values. */
extern void bifang_twin_check_values(const BifangTwin *t);
extern void bifang_twin_create(BifangTwin *t);
/* For a heap table that has its rows. */
extern void bifang_twin_build_indexes(const BifangTwin *t);
/* Drops the partition, and attaches the twin with its name and privileges. */
extern void bifang_twin_take_place(const BifangTwin *t);

#endif

/*
 * pg/maintain/amend.h: changes of a table's metadata that make no snapshot.
 *
 * A metadata file is written and the catalog's pointer moved, in the caller's transaction and under
 * the lock that commits take; again when another engine was quicker.
 */
#ifndef BIFANG_PG_LAKE_AMEND_H
#define BIFANG_PG_LAKE_AMEND_H

#include "postgres.h"

#include "pg/table/table.h"

typedef struct BifangAmendment
{
	/* Returns the new file; NULL = nothing changes. */
	const char *(*write)(void *arg, BfArena *a, const BifangTable *t);
	/* The pointer names it now; may be NULL. */
	void (*done)(void *arg, const BifangTable *t);
	void *arg;
} BifangAmendment;

/* The caller has begun work on the table. False: nothing has changed. */
extern bool bifang_amend(Oid relid, const BifangAmendment *what);
/* With rights and locks, of a table or all of its partitions; `function` is for messages. */
extern void bifang_amend_all(Oid relid, const char *function, const BifangAmendment *what);

#endif

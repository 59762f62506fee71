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

/* logical_files.c: shows the branch bifang to other engines or hides it, as the option
 * logical_files says. The table is locked for maintenance. */
extern void bifang_logical_files_follow(const BifangTable *t);
/* Shows or hides the branch, whatever the option says. */
extern void bifang_logical_files_set(Oid relid, bool private_branch);

#endif

/*
 * pg/table/write/choices.h: what a lake table's properties ask of its writers
 * (iceberg/commit/choices.h), with the server's privileges and errors.
 */
#ifndef BIFANG_PG_TABLE_WRITE_CHOICES_H
#define BIFANG_PG_TABLE_WRITE_CHOICES_H

#include "postgres.h"

#include "pg/table/table.h"

/* Raises an error that names a property which cannot be followed. `only`: the one property that is
 * looked at; NULL = all, and the catalog too. */
extern void bifang_choices_check(const BifangTable *t, const char *only);
/* The same for a DELETE or an UPDATE. */
extern void bifang_choices_check_change(const BifangTable *t, bool update);
/* What the table refuses that release 0.2 did, each as "DELETE: table property ...", in the
 * database's encoding. For a table of a later release, only refusals that stop new rows. */
extern List *bifang_choices_refused(const BifangTable *t);

/* Where new data and delete files go. */
typedef struct BifangDataPlace
{
	const char *dir;
	bool spread; /* over directories below it, as write.object-storage.enabled asks */
	bool hidden; /* under names that other engines' removal of orphan files passes over */
} BifangDataPlace;

/* A directory that a property names takes the privileges of the table's owner to read and write
 * the server's files. */
extern BifangDataPlace bifang_data_place(BfArena *a, const BifangTable *t);
/* Where the files of a direct load wait for a snapshot, safe from the removal of orphan files. For
 * a table of an outside catalog that is the server's own warehouse. */
extern BifangDataPlace bifang_load_place(BfArena *a, const BifangTable *t);
/* Raises nothing. */
extern BfStatus bifang_new_data_path(BfArena *a, BifangDataPlace place, const char *suffix,
									 const char **path, BfError *err) BF_MUST_CHECK;

#endif

/*
 * pg/table/write/choices.h: what a lake table's properties ask of its writers
 * (iceberg/commit/choices.h), with the server's privileges and errors.
 */
#ifndef BIFANG_PG_TABLE_WRITE_CHOICES_H
#define BIFANG_PG_TABLE_WRITE_CHOICES_H

#include "postgres.h"

#include "nodes/pg_list.h"
#include "utils/array.h"
#include "lake/write/file_names.h"

#include "iceberg/spec/sort_order.h"
#include "pg/table/table.h"

/* Raises an error that names a property which cannot be followed. `only`: the one property that is
 * looked at; NULL = all, and the catalog too. */
extern void bifang_choices_check(const BifangTable *t, const char *only);
/* The same for a DELETE or an UPDATE. */
extern void bifang_choices_check_change(const BifangTable *t, bool update);
/* The writes that release 0.2 allowed and the table refuses, each as "DELETE: table property ...",
 * in the database's encoding. For a table of a later release, only refusals that stop new rows. */
extern List *bifang_choices_refused(const BifangTable *t);

/* Where new data and delete files go. If a property names the directory, the table's owner needs
 * the privileges to read and write the server's files. */
extern BfDataPlace bifang_data_place(BfArena *a, const BifangTable *t);
/* Where the files of a direct load wait for a snapshot, safe from the removal of orphan files. For
 * a table of an outside catalog that is the server's own warehouse. */
extern BfDataPlace bifang_load_place(BfArena *a, const BifangTable *t);

#endif

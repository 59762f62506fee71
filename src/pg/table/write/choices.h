/*
 * pg/table/write/choices.h: enforces the table properties that constrain writers
 * (iceberg/commit/write_properties.h), with the server's privileges and errors.
 */
#ifndef BIFANG_PG_TABLE_WRITE_CHOICES_H
#define BIFANG_PG_TABLE_WRITE_CHOICES_H

#include "postgres.h"

#include "nodes/pg_list.h"
#include "utils/array.h"
#include "lake/write/file_names.h"

#include "iceberg/spec/sort_order.h"
#include "pg/table/table.h"

/*
 * Raises an error if a table property asks for a way of writing that is not supported. `only` names
 * the one property to check; NULL checks all, and that the catalog accepts commits.
 */
extern void bifang_choices_check(const BifangTable *t, const char *only);
/*
 * Raises an error if the table's properties or its catalog forbid a DELETE, or with `update` an
 * UPDATE.
 */
extern void bifang_choices_check_change(const BifangTable *t, bool update);
/* Returns why the table takes no new rows, as "INSERT: table property ...", or NIL. */
extern List *bifang_choices_refused(const BifangTable *t);

/*
 * Returns where new data and delete files go. If a property names the directory, the table's owner
 * needs the privileges to read and write the server's files.
 */
extern BfDataPlace bifang_data_place(BfArena *a, const BifangTable *t);
/*
 * Returns where the files of a direct load are kept until a snapshot references them, safe from the
 * removal of orphan files. For a table of an outside catalog that is the server's own warehouse.
 */
extern BfDataPlace bifang_load_place(BfArena *a, const BifangTable *t);

#endif

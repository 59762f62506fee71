/*
 * pg/outside/attach.h: creates the local copies of outside catalogs' tables, and queues DDL for
 * those catalogs as intents.
 */
#ifndef BIFANG_PG_OUTSIDE_ATTACH_H
#define BIFANG_PG_OUTSIDE_ATTACH_H

#include "postgres.h"

#include "pg/outside/outside.h"

/* Writes the local copy of a table that the catalog has into a new directory. Returns its metadata
 * file. */
extern const char *bifang_outside_attach(const BifangOptions *o, const char *dir,
										 const BfIceOutside *outside, const BfIceProperties *own);
/*
 * Turns a table that was just made into the local copy of one that the catalog is to create. `name`
 * is the new table's directory below a warehouse, and `seed` is the result of numbering its fields
 * (bf_ice_local_number_fields). Returns the local copy's metadata file.
 */
extern const char *bifang_outside_begin(const BifangOptions *o, const char *metadata_path,
										const char *name, int32 seed);
/* Raises if the catalog is known to refuse a new table of the options' name. */
extern void bifang_outside_check_creation(const BifangOptions *o);
/*
 * True if the catalog has yet to create the table, and would do so at another location than the
 * options give.
 */
extern bool bifang_outside_needs_relocation(const BifangOptions *o, const BifangLakeTable *row);
/* Arranges that the catalog creates the table at the options' location. */
extern void bifang_outside_relocate(const BifangOptions *o);
/*
 * Queues an operation on the table, such as a rename or a drop, for delivery to its outside
 * catalog. `to` is a rename's new name. Raises if the catalog cannot perform it. Returns false if
 * the catalog is not told, as for a drop in a database's copy.
 */
extern bool bifang_outside_queue_intent(const BifangOptions *o, const BifangLakeTable *row,
										BifangIntentKind kind, BifangName to);

/* Returns the newest undelivered drop of a table with the options' name; NULL = none. */
extern const BifangIntent *bifang_outside_waiting_drop(const BifangOptions *o);
/*
 * Replaces an undelivered drop with a new drop, with or without purge. Returns false if it has been
 * delivered meanwhile.
 */
extern bool
bifang_outside_replace_drop(const BifangOptions *o, const BifangIntent *waiting, bool purge);

/* Raises if the table has a local copy under an earlier name or under another spelling, whose rows
 * a new local copy would lack. */
extern void bifang_outside_refuse_second(const BifangOptions *o, const char *catalog,
										 const BfIceOutside *outside);
/* Does the catalog have the local copy's table under the name that `to` has? */
extern bool bifang_outside_has_name(const BifangLakeTable *row, const BifangOptions *to);

#endif

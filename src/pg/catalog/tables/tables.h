/*
 * pg/catalog/tables/tables.h: rows of bifang.iceberg_tables, an Iceberg SQL catalog (V1): where the
 * lake pointers of this database's tables stand.
 *
 * A table is its row, known by the row's number: ledgers and jobs are the number's. The uuid that
 * stands in the metadata file proves nothing, since whoever writes the table writes that file; when
 * it is not the one that the row remembers, the file is another table's.
 */
#ifndef BIFANG_PG_CATALOG_TABLES_TABLES_H
#define BIFANG_PG_CATALOG_TABLES_TABLES_H

#include "postgres.h"

#include "utils/snapshot.h"

#include "pg/catalog/option/options.h"

/* The name of a lake table, or the SQL name of a relation. */
typedef struct BifangName
{
	const char *ns;
	const char *name; /* NULL stands for no name, which equals none */
} BifangName;

static inline bool
bifang_name_equal(BifangName a, BifangName b)
{
	return a.name != NULL && b.name != NULL && strcmp(a.ns, b.ns) == 0 &&
		   strcmp(a.name, b.name) == 0;
}

extern BifangName bifang_name_of_relation(Oid relid);

typedef struct BifangLakeTable
{
	int64 id;		  /* 0: no table of this database's catalog */
	const char *uuid; /* NULL: another engine made the row */
	const char *catalog;
	const char *ns;
	const char *name;
	const char *metadata_location; /* local path or URI of the current metadata file */
	const char *creator;		   /* the role that made it through the REST catalog, or NULL */
} BifangLakeTable;

/* The table that namespace and table of the options name, both given; false = there is none (*out
 * is then filled but for metadata_location, which is NULL). Results are palloc'd. */
extern bool bifang_catalog_find_table(const char *catalog, const BifangOptions *o, Snapshot snap,
									  BifangLakeTable *out);

/* False: there is none, or none that can be reached. */
extern bool bifang_catalog_table_by_id(int64 id, Snapshot snap, BifangLakeTable *out);
extern bool bifang_catalog_table_by_name(const char *catalog, BifangName name, Snapshot snap,
										 BifangLakeTable *out);
/* The first under a new snapshot, whatever that of the transaction is. */
extern bool bifang_catalog_table_now(int64 table_id, BifangLakeTable *row);

/* Visits every table of every catalog as of now, until `visit` returns false. */
typedef bool (*BifangTableVisit)(void *arg, const BifangLakeTable *row);
extern void bifang_catalog_visit_tables(BifangTableVisit visit, void *arg);
/* Has any of these tables the uuid? The catalog of a standby, or of a copied warehouse, may name a
 * table's metadata in another copy of its directory. */
extern bool bifang_catalog_has_uuid(const char *uuid);

/* The local path or URI that a recorded location means; NULL: it is neither. */
extern char *bifang_catalog_find_path(const char *location);
/* Has the catalog any table or view? */
extern bool bifang_catalog_has_tables(const char *catalog, Snapshot snap);
/* The table of this database that the metadata file, current or older, is of. A copy of a table's
 * directory has the same uuid, but not its log. */
extern bool bifang_catalog_table_at(const char *metadata_path, Snapshot snap, BifangLakeTable *out);
/* Raises when metadata with that uuid is not the table's. */
extern void bifang_catalog_check_uuid(const BifangLakeTable *t, const char *uuid);
/* A new row, with a new number when t->id is 0; a unique violation says "already exists". */
extern void bifang_catalog_insert_table(BifangLakeTable *t);

/* Moves the pointer from t->metadata_location to new_location, and remembers t->uuid. False when it
 * stands elsewhere by now; an error with SQLSTATE 40001 when that is so and the isolation level
 * forbids to look again.
 */
extern bool bifang_catalog_move_pointer(const BifangLakeTable *t, const char *new_location);
/* Keeps the pointer where it stands until the transaction ends; false as above. */
extern bool bifang_catalog_lock_pointer(const BifangLakeTable *t);
/* A metadata file's path as the column metadata_location has it. */
extern const char *bifang_catalog_stored_location(const char *path);
/* False when the pointer stands elsewhere by now. */
extern bool bifang_catalog_delete_table(const BifangLakeTable *t);
/* Raises when a name does not fit the catalog's columns. */
extern void bifang_catalog_check_names(const BifangLakeTable *t);
#define BIFANG_LOCATION_MAX 1000 /* bytes of iceberg_tables.metadata_location */

#endif

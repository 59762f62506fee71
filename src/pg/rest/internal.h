/*
 * pg/rest/internal.h: private declarations of the Iceberg REST catalog's operations.
 */
#ifndef BIFANG_PG_REST_INTERNAL_H
#define BIFANG_PG_REST_INTERNAL_H

#include "postgres.h"

#include "iceberg/table/table.h"
#include "pg/rest/request.h"
#include "pg/table/table.h"

/* A role's rights on tables. See privileges.c. */
typedef enum BifangRestRight
{
	BIFANG_REST_NONE,
	BIFANG_REST_READ,
	BIFANG_REST_WRITE,
	BIFANG_REST_ALTER,
	BIFANG_REST_DROP
} BifangRestRight;

typedef struct BifangRestTable
{
	/*
	 * The table, opened with the role's user mapping. Its options are the server's, plus its name.
	 */
	BifangTable table;
	BifangRestRight right;
	List *foreign_tables; /* OIDs of the foreign tables that show the table's current state */
	Oid writer;			  /* InvalidOid: no foreign table writes the table */
	bool is_read_only;	  /* the writer has the option read_only */
} BifangRestTable;

/* Returns true if the role has SELECT on the table at all. It reads no file. */
extern bool bifang_rest_is_visible(const BifangRest *r, const BifangLakeTable *row);
/* The same for a table that the role does not own. */
extern bool bifang_rest_is_granted(const BifangRest *r, const BifangLakeTable *row);

/* Looks up a table's catalog row under the latest snapshot. Returns false if there is none. */
extern bool bifang_rest_find(const BifangRest *r, BifangName name, BifangLakeTable *row);
/* Opens the table's newest state. Refuses the request unless the role may read the table. */
extern BifangRestTable *bifang_rest_open(BifangRest *r, BifangName name);
/*
 * Looks up a table and checks that the role may read it, but does not read its metadata, which may
 * be damaged. The result's `right` is reliable only from BIFANG_REST_ALTER upward.
 */
extern BifangRestTable *bifang_rest_open_row(BifangRest *r, BifangName name);
/*
 * These refuse the request unless the role has the right on the table, or USAGE on the server.
 * `action` follows "may not" in the message.
 */
extern void bifang_rest_require(BifangRest *r, const BifangRestTable *t, BifangRestRight right,
								const char *action);
extern void bifang_rest_require_usage(BifangRest *r, const char *action);

/* Vended storage credentials. See credentials.c. */

extern bool bifang_rest_asks_for_keys(const BifangRest *r);
/*
 * Vends storage credentials for a table's directory, as the JSON object of a StorageCredential's
 * "config". Returns NULL if the server vends none there. The caller has checked the role's right.
 */
extern const char *bifang_rest_vend(BifangRest *r, const char *table_dir, bool may_write);

/* Flushing a table before an engine loads it. See flush.c. */
extern bool bifang_rest_needs_flush(const BifangRestTable *t);
/* Implements bifang.rest_flush(): flushes the table that the request names. */
extern void bifang_rest_flush_table(BifangRest *r);

/* Flushing in a background worker. See flush_worker.c. */

/* Starts a background worker that flushes the table and commits, and waits for it. Raises the
 * worker's error. Both wait for locks, and this function for a free slot, until lock_timeout. */
extern void bifang_rest_flush_in_worker(Oid relid);

/* Entry point of the flush worker. `arg` is the handle of the DSM segment with its request. */
extern PGDLLEXPORT void bifang_rest_flush_main(Datum arg);

/*
 * The tables and namespaces that a role sees. See listing.c.
 *
 * A namespace exists if it is a schema, if it has properties or tables, or if a namespace below it
 * exists. A role without USAGE on the server sees only the namespaces of the tables that it sees.
 */

/*
 * Returns the tables that the role sees in and below a namespace, as BifangLakeTable * with only
 * their names. A NULL `ns` stands for the root.
 */
extern List *bifang_rest_visible_tables(const BifangRest *r, const char *ns);
extern bool bifang_rest_sees_namespace(const BifangRest *r, const char *ns);
/* Refuses the request unless the role sees the namespace. */
extern void bifang_rest_require_namespace(BifangRest *r, const char *ns);
/* Returns true if the namespace has a table, a view or another namespace in it, for any role. */
extern bool bifang_rest_has_members(const BifangRest *r, const char *ns);

/* Responses that contain a table's metadata. See load.c. */

/* Answers with the protocol's LoadTableResult for the table's current state. */
extern void bifang_rest_put_table(BifangRest *r, const BifangRestTable *t);
/*
 * Answers with a LoadTableResult for metadata in memory, of a table that the role may change.
 * `metadata_path` is NULL for a staged table.
 */
extern void bifang_rest_put_metadata(BifangRest *r, const BfIceMetadata *m,
									 const char *metadata_path, const char *table_dir);
/* Answers a commit with the table's new metadata. `table_id` is 0 for a new table. */
extern void bifang_rest_put_committed(BifangRest *r, int64 table_id, const BfIceMetadata *m,
									  const char *metadata_path);
/* Creates the data and metadata directories of a local table, for engines to write into. */
extern BfStatus bifang_rest_make_directories(const char *table_dir, int file_mode, BfError *err);
/*
 * Returns the table's current metadata as other engines see it, without the Iceberg branch that is
 * hidden from them.
 */
extern BfIceMetadata *bifang_rest_public_metadata(const BifangRest *r, const BifangTable *t);

/* The namespace functions that operations on tables use. See namespaces.c. */

/* Refuses the request unless a table can be put into the namespace: it exists, or the database has
 * a schema of that name. */
extern void bifang_rest_enter_namespace(BifangRest *r, const char *ns);
/*
 * Stores a namespace, so that it outlives its last table. Returns false if it was stored already.
 */
extern bool bifang_rest_keep_namespace(const BifangRest *r, const char *ns);

/* Adding a table that an engine creates to the catalog. See tables.c. */

/* Locks a table name against concurrent creation. Returns true if the table exists. */
extern bool bifang_rest_lock_name(const BifangRest *r, BifangName name);
/* Refuses the request unless the role may create a table of this name, and none has it. */
extern void bifang_rest_check_new_name(BifangRest *r, BifangName name);
/* Checks the paths of a table's first metadata, writes it, and inserts the catalog's row. */
extern BifangLakeTable bifang_rest_add_table(BifangRest *r, BifangName name, BfIceMetadata *m);

/* What an engine's commit does to the foreign tables. See columns.c. */

/* Locks the foreign tables for a commit. As in SQL, that precedes the locks of the lake table. It
 * may flush the table, which moves the pointer. */
extern void bifang_rest_lock_relations(const BifangRestTable *t, const BfIceMetadata *before,
									   const BfIceMetadata *after);
/*
 * Makes a foreign table's columns and comments follow a lake table whose pointer names `after`. It
 * commits nothing to the lake. With `before` NULL the lake table is new, and columns match by name.
 */
extern void bifang_rest_follow_columns(BifangRest *r, Oid relid, const BfIceMetadata *before,
									   const BfIceMetadata *after);

/* Refuses a commit for the rows that it has brought onto main, after the foreign tables have
 * followed it. The engine has seen the sequence numbers up to `seen`. See row_checks.c. */
extern void bifang_rest_check_new_rows(BifangRest *r, const BifangRestTable *t,
									   const BfIceTable *after, int64 seen);
/* The same for a lake table that has got this locked foreign table, if any, as its writer. */
extern void bifang_rest_check_all_rows(BifangRest *r, const BifangTable *t, Oid writer);
/* Flushes a table within the request, and keeps its writers out until the request ends. See
 * flush.c. */
extern void bifang_rest_flush_for_commit(Oid writer, int64 table_id);

/* Checks of the paths and properties that an engine sends. See locations.c. */
typedef struct BifangRestDirectory
{
	const char *path;
	/* The directory is in the warehouse and has no foreign files, so it may be marked as ours. */
	bool is_new;
} BifangRestDirectory;

/*
 * Returns the location for a new table that asks for `location`. If a dropped table's files wait
 * there for their removal, the result is a new directory, so that neither table can harm the other.
 */
extern const char *bifang_rest_free_location(BifangRest *r, BifangName name, const char *location);
/* Returns the directory that `location` means. Refuses the request unless the role may put a table
 * there. `table_id` is that table, or 0 for a new one. `uuid` may be NULL. */
extern BifangRestDirectory
bifang_rest_check_directory(BifangRest *r, const char *location, int64 table_id, const char *uuid);
/*
 * True if a staged table must not get the directory that the role has chosen. Nothing reserves that
 * directory, so another role's table could get it while the vended keys last.
 */
extern bool bifang_rest_keys_could_reach_others(const BifangRest *r, const char *dir);
/*
 * Signs a new table's uuid, as proof that its directory was empty. The engine writes files there
 * before its commit, and nothing is stored until then, so the uuid that it sends back must carry
 * that proof.
 */
extern void bifang_rest_sign_uuid(BfIceMetadata *m, const char *dir);
/* Refuses the request if the table's files lie elsewhere than its metadata says. An engine would
 * write to the old place. */
extern void bifang_rest_check_unmoved(BifangRest *r, const BfIceTable *t);
/* Refuses the request if `next` has a property, or a key in a new snapshot's summary, that the role
 * may not set. `base` is NULL for a new table. */
extern void
bifang_rest_check_properties(BifangRest *r, const BfIceMetadata *base, const BfIceMetadata *next);
/* Refuses the request if a new snapshot of `next` brings in a file from outside the table's
 * directory, unless the role may read all files. */
extern void bifang_rest_check_files(BifangRest *r, const BfLocation *location,
									const BfIceMetadata *base, BfIceMetadata *next);

/*
 * The operations of the protocol, each named after its operationId.
 *
 * An operation finds the server and the parsed body in the request. It leaves its answer there, and
 * sets the status unless that is 200, or 204 for an empty answer.
 */

/* The operations that list namespaces and tables. See listing.c. */
extern void bifang_rest_list_namespaces(BifangRest *r);
extern void bifang_rest_list_tables(BifangRest *r);
/* Answers with the requested page of these names of a namespace's tables or views. */
extern void bifang_rest_put_identifiers(BifangRest *r, const char *ns, const List *names);

/* The operations on a namespace. See namespaces.c. */
extern void bifang_rest_create_namespace(BifangRest *r);
extern void bifang_rest_load_namespace(BifangRest *r);
extern void bifang_rest_namespace_exists(BifangRest *r);
extern void bifang_rest_drop_namespace(BifangRest *r);
extern void bifang_rest_update_properties(BifangRest *r);

/* The operations that read a table. See load.c. */
extern void bifang_rest_load_table(BifangRest *r);
extern void bifang_rest_table_exists(BifangRest *r);
extern void bifang_rest_load_credentials(BifangRest *r);

/* The operations that create, rename and drop tables. See tables.c. */
extern void bifang_rest_create_table(BifangRest *r);
extern void bifang_rest_register_table(BifangRest *r);
extern void bifang_rest_rename_table(BifangRest *r);
extern void bifang_rest_drop_table(BifangRest *r);

/* The operations that commit changes. See commit.c. */
extern void bifang_rest_update_table(BifangRest *r);
extern void bifang_rest_commit_transaction(BifangRest *r);

#endif

/*
 * pg/table/table.h: a lake table as the catalog names it, for those who write or maintain it.
 */
#ifndef BIFANG_PG_TABLE_TABLE_H
#define BIFANG_PG_TABLE_TABLE_H

#include "postgres.h"

#include "iceberg/table/table.h"
#include "pg/table/ledger/ledger.h"
#include "pg/table/ledger/locks.h"
#include "pg/table/owner/owner.h"

typedef struct BifangTable
{
	BifangOptions options;
	BifangLakeTable row;
	const BfIceTable *ice; /* lives as long as the context given */
	const char *uuid;
} BifangTable;

/* Raises with a hint when the foreign table is not bound to a table of the catalog (other format,
 * found by location) or the catalog has none of that name. */
extern void bifang_table_open(Oid relid, Snapshot snap, MemoryContext cxt, BifangTable *out);
/* The table that out->options name, in the current context, also if they make it read-only. */
extern void bifang_table_open_named(BifangTable *out, Snapshot snap);
/* The table that the options name, locked, as it is now. Raises when it is not there any more once
 * others let the lock go, and 40001 when the transaction's snapshot shows another one. */
extern void bifang_table_lock(const BifangOptions *o, BifangTableLock mode, BifangLakeTable *row);
/* The same with all that it is; out->options are given. */
extern void bifang_table_open_locked(BifangTable *out, BifangTableLock mode, MemoryContext cxt);
/* Can the lake table be written and maintained through these options? They must show its present
 * rows, and not be those of a second name. The other function raises that refusal: `verb` is
 * "insert into", "commit". */
extern bool bifang_table_is_managed(const BifangOptions *o);
extern void bifang_table_check_managed(const BifangOptions *o, const char *verb);
/* Raises only for a second name (catalog/tables/ownership.h). */
extern void bifang_table_check_writer(const BifangOptions *o, const char *verb);

/* A table that this database made says so by the mark in its directory; one that nobody has marked
 * yet by a property. Another one's (the database was copied, or the table was registered) is
 * shared: its files are never removed, and our offload files keep apart from its owner's. */
#define BIFANG_ORIGIN_PROPERTY "bifang.origin"
extern bool bifang_table_is_own(const BfIceTable *t);
extern char *bifang_table_offload_dir(const BfIceTable *t);

/* The uuids that the table had before bifang.move_to_warehouse(), separated by commas. */
#define BIFANG_FORMER_UUIDS_PROPERTY "bifang.former-uuids"

/* A table that was made under the option offload_location has a second directory, with a marker and
 * its offload files. NULL: the property names none. */
#define BIFANG_OFFLOAD_PROPERTY "bifang.offload-location"
extern const char *bifang_table_offload_root(const BfIceTable *t);
extern void bifang_table_mark_offload_root(const BfIceTable *t, const BifangMark *ours);

/* May files in the table's directory go? It lies around its metadata, not merely where that says,
 * and was marked as ours. */
extern bool bifang_table_may_remove(const BfIceTable *t, const char *metadata_path);
extern bool bifang_table_lies_around(const BfIceTable *t, const char *metadata_path);
extern BifangOwner bifang_table_owner(const BfIceTable *t);
/* Is it the local copy of an outside catalog's table, and this database a copy of the one that has
 * it? Nothing may reach the catalog from such a copy. */
extern bool bifang_table_is_copied_outside(const BfIceTable *t);
extern void bifang_table_refuse_copied_outside(const BfIceTable *t, const BifangLakeTable *row);

/* Writing next to a table that lies outside of the server's warehouse (it was adopted) needs the
 * role pg_write_server_files. Raises 42501 when `role` lacks it; `what` is done to which directory.
 */
extern void
bifang_table_check_write(const BifangOptions *o, const BfIceTable *t, Oid role, const char *what);

/* Raises when a column's field id is that of a table which had this one's name before: here the id
 * never had the column's name, and another one has it. */
extern void bifang_table_check_field(const BfIceTable *t, const char *relname, int32 field_id,
									 const char *column);

/* Raises unless it is a foreign table of this wrapper and the current user owns it. */
extern void bifang_table_check_owner(Oid relid);

/* Records the job as the table's. It borrows strings from t. */
extern void bifang_table_log_job(const BifangTable *t, BifangJob *job);
/* What a writer of the table needs to know; strings are borrowed from t. */
extern BifangTarget bifang_table_target(const BifangTable *t);

/* ---- where this server writes (claim.c) ---- */

/* Before the table is written in place: raises when it is the table of another copy of this
 * cluster. Returns false if this database is a guest there (owner/witness.h), and so cannot commit.
 * After a promotion it waits for the lease. */
extern bool bifang_table_claim(const BfIceTable *t, const BifangLakeTable *row);
/* The same, but a copy or a guest moves to a directory of its own, and `t` is opened there. The
 * table is locked for maintenance. */
extern bool bifang_table_claim_or_move(BifangTable *t);
/* Moves it back, if this server owns the original directory by now. */
extern void bifang_table_leave_own_directory(BifangTable *t);
/* Begins the lease of the table's warehouse, if a worker is there to renew it. */
extern void bifang_table_begin_lease(const BifangLakeTable *row);
/* The text of an alert if another server owns the table's files, or NULL. */
extern const char *bifang_table_ownership_problem(const BifangLakeTable *row);

/* ---- overlapping uploads ---- */

/* Maintenance whose uploads overlap (store/outbox.h).
 *
 * Between the two calls, rows of this transaction may name files that are not durable yet. Nobody
 * else sees those rows, and the second call comes before the commit. Each ownership marker in a
 * store is read only once meanwhile. */

typedef struct BifangUploads BifangUploads;

/* With `holds`, Iceberg's metadata stays in memory to the end, also that of a local table. Returns
 * NULL if a caller further out has begun already, or if the setting is off. An abort of the current
 * (sub)transaction ends it. */
extern BifangUploads *bifang_uploads_begin(bool holds);
/* Makes the files durable. NULL is allowed, also below. */
extern void bifang_uploads_wait(const BifangUploads *u);
/* Waits likewise. */
extern void bifang_uploads_end(BifangUploads *u);

#endif

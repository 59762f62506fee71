/*
 * pg/table/owner/witness.h: the file that says which metadata of a table is known to be committed.
 *
 * A metadata file is written before its transaction commits, so without the catalog it proves
 * nothing. `_bifang/_committed` holds the name of one, and is replaced only after the commit that
 * made it current is durable. It may therefore be behind, never ahead: after a crash between the
 * two, COMMIT PREPARED or a write that failed, until the table's next commit or remove_garbage().
 * Of files with a higher number nobody can tell, and recover() asks.
 *
 * Only who owns the directory (owner.h) writes it. No query reads it.
 *
 * A commit callback must not wait for a network. In a store, only remove_garbage() and adopt()
 * write the file, and what a drop has to say waits as a row of bifang.garbage.
 */
#ifndef BIFANG_PG_TABLE_OWNER_WITNESS_H
#define BIFANG_PG_TABLE_OWNER_WITNESS_H

#include "postgres.h"

#include "log/ledger/owner_marker.h"
#include "pg/catalog/work/queue.h"
#include "pg/catalog/tables/tables.h"
#include "pg/server/storage/listing.h"

/* In place of a name, while the files of a purged table wait. */
#define BIFANG_WITNESS_PURGED "purged"

/* The catalog's pointer has come to stand at this file: it is told when the transaction commits. */
extern void bifang_witness(const char *table_uuid, const char *metadata_path);
/* Does the marker name a file that is at least so many commits beyond this one? */
extern bool bifang_witness_is_ahead(BfStore *store, const char *metadata_path, int commits);
/* Has the marker's database given the directory up, by dropping the table or the extension? */
extern bool bifang_owner_has_released(BfStore *store, const char *dir, const BfOwnerMarker *m);
/* Does the table lie in a directory whose garbage another database removes, such as the original of
 * a restored dump? With the store NULL, only a local directory counts. */
extern bool bifang_is_guest(BfStore *store, const BifangLakeTable *row);
extern void bifang_report_guest(const BifangLakeTable *row, int level);
extern void bifang_refuse_guest(const BifangLakeTable *row);
/* bifang_catalog_move_pointer(), witnessed. Raises for a guest. */
extern bool bifang_move_pointer(const BifangLakeTable *row, const char *metadata_path);
/* The metadata file from which this transaction first moved a pointer; NULL: it has moved none. */
extern const char *bifang_pointer_first_left(void);
/* Makes that function count only later moves. */
extern void bifang_pointer_forget_moves(void);
/* For a pointer that stands: costs a write only where the file says something else. */
extern void bifang_witness_catch_up(BfStore *store, const BifangLakeTable *row);
/* The table leaves the catalog: a second line says so, and a third that it waits for its purge.
 * The catalog remembers the file too (last_file.h), whoever owns the directory. */
extern void bifang_witness_drop(const BifangLakeTable *row, bool until_purged);
extern void bifang_witness_purge(const char *table_uuid, const char *table_dir);
/* Is the row one that a drop has queued? The caller deletes it after it is written. */
extern bool bifang_witness_is_queued(const BifangGarbage *g);
extern void bifang_witness_write_queued(BfStore *store, const BifangGarbage *g);
/* What it says in a table's directory; palloc'd. "" = nothing. */
extern const char *bifang_witness_read(BfStore *store, const char *table_dir);
extern bool bifang_witness_says_dropped(BfStore *store, const char *table_dir);

/* An offload file with rows of its own transaction proves as little. An empty file stands beside it
 * from before it is written until the commit is durable. That has a temporary name, so that it goes
 * with the next remove_garbage() where the backend could not remove it. */
#define BIFANG_DOUBT_SUFFIX ".tmp.0000000000000000"
extern void bifang_witness_doubt(BfStore *store, const char *offload_path);
extern bool bifang_witness_doubts(BfStore *store, const char *offload_path);
extern bool bifang_witness_doubts_any(BfStore *store, const char *table_dir);

/* For the transaction's callbacks (xact.c); the last two raise nothing. */
extern void bifang_witness_before_commit(void);
extern void bifang_witness_end(bool committed);
extern void bifang_witness_abort_sub(SubTransactionId subid);

#endif

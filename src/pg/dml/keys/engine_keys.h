/*
 * pg/dml/keys/engine_keys.h: checks the keys of data files that another engine has added.
 *
 * The files' keys are sorted and then looked up in the index, beside running writers. The keys that
 * those writers have added meanwhile are searched last, while no writing statement runs. A
 * statement that begins after the engine's commit finds the files' keys by itself.
 */
#ifndef BIFANG_PG_DML_KEYS_ENGINE_KEYS_H
#define BIFANG_PG_DML_KEYS_ENGINE_KEYS_H

#include "postgres.h"

#include "pg/catalog/key/key.h"
#include "pg/scan/read/file_rows.h"

/*
 * Checks the files of an uncommitted commit, and keeps writing statements out until the transaction
 * ends. Raises 23505 or 23502 if a row has another row's key, or a NULL in its key. Raises 40001 if
 * the engine could not have seen the other row: it is uncommitted, in the log, or in a file whose
 * sequence number is above `seen`. `key` is resolved, and its index is complete.
 */
extern void
bifang_keys_check_new(const BifangKey *key, Oid relid, const BifangFileRows *rows, int64 seen);
/*
 * The same for files that are committed, where each duplicate raises 23505. Returns false if a
 * running transaction may be adding one of their keys.
 */
extern bool bifang_keys_check_stored(const BifangKey *key, Oid relid, const BifangFileRows *rows);

#endif

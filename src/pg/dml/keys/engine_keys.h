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

/* How the last search keeps writing statements out. */
typedef enum BifangKeyFence
{
	BIFANG_FENCE_TEST, /* it only tests that none runs, since the files are committed */
	BIFANG_FENCE_TRY,  /* until the transaction ends, if none runs */
	BIFANG_FENCE_WAIT  /* likewise, after a short wait for those that run */
} BifangKeyFence;

/*
 * Raises 23505 or 23502 if a row of the files has another row's key, or a NULL in its key. Returns
 * false if a concurrent transaction may have added one of their keys. `key` is resolved.
 */
extern bool bifang_keys_check_files(const BifangKey *key, Oid relid, const BifangFileRows *rows,
									BifangKeyFence fence);

#endif

/*
 * read/readers/ledger_keys.h: what the key index of a ledger (log/ledger/keys.h) knows of rows.
 *
 * A key is one column. Its hash is the upper 28 bits of XXH64, seed 0, over
 *
 *   int, long, date, time, timestamps   the number in 8 bytes, little-endian
 *   decimal                             the unscaled number in 16 bytes, little-endian
 *   string, binary, uuid, fixed         the bytes
 *
 * so values that vec/pred.h calls equal have the same one, also after an int has become a long or a
 * decimal has got more digits. Other types are no keys: floats, of which several are equal, and
 * booleans. Where a column has changed its type otherwise the index is not asked.
 */
#ifndef BF_READ_READERS_LEDGER_KEYS_H
#define BF_READ_READERS_LEDGER_KEYS_H

#include "log/ledger/live.h"
#include "vec/pred.h"

extern bool bf_exec_can_be_key(BfType type);
/* Does the predicate let only rows with some values of that field pass? */
extern bool bf_exec_names_keys(const BfPred *pred, const BfSchema *table, int32_t field_id);
/* For those values. *out = NULL: it does not, or the ledger's index can't tell. */
extern BfStatus
bf_exec_key_lookup(BfArena *a, const BfPred *pred, const BfSchema *table, const BfSchema *ledger,
				   int32_t field_id, const BfKeyLookup **out, BfError *err) BF_MUST_CHECK;
/* *out = NULL: the ledger has no such key. */
extern BfStatus bf_exec_key_hasher(BfArena *a, const BfSchema *ledger, int32_t field_id,
								   const BfKeyHasher **out, BfError *err) BF_MUST_CHECK;
/* bf_live_index_keys by the ledger's own schema. */
extern BfStatus bf_exec_index_keys(BfArena *a, const char *dir, const BfLogTail *tail, int64_t end,
								   int32_t field_id, BfError *err) BF_MUST_CHECK;

#endif

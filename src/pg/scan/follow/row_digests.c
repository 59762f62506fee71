/*
 * pg/scan/follow/row_digests.c: the row digests of a data file; see row_digests.h.
 */
#include "pg/scan/follow/row_digests.h"

#include "lake/moved_rows/file_digests.h"
#include "pg/catalog/key/key.h"
#include "pg/server/error.h"
#include "pg/server/host.h"

StaticAssertDecl(BF_DIGEST_KEY_MAX >= BF_ICE_IDENTIFIER_MAX, "a scheme has room for any key");

BfDigestScheme
bifang_digest_scheme(int64 table_id, const BfSchema *schema, Snapshot snap)
{
	BfDigestScheme scheme = {.kind = BF_DIGEST_VALUES, .last_id = bf_digest_last_id(schema)};
	BifangKey key;

	if (!bifang_key_find(table_id, snap, &key) || !bifang_key_resolve(&key, schema))
		return scheme;
	scheme.kind = BF_DIGEST_KEY;
	scheme.n_key = key.is.n;
	memcpy(scheme.key_ids, key.is.ids, sizeof *key.is.ids * (Size) key.is.n);
	return scheme;
}

BfDigestRecord
bifang_digest_record(const BifangLake *lake, const BfDigestScheme *scheme, const BfIceDataFile *f,
					 int64 seen)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "coverage", BIFANG_ARENA_MAX_METADATA);
	BfDigestRecord r;

	BIFANG_CALL(bf_file_digest_record, a, lake->table, lake->plan, scheme, f, seen, &r);
	r.covered = pstrdup(r.covered);
	bifang_arena_free(a);
	return r;
}

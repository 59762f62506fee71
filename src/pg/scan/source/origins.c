/*
 * pg/scan/source/origins.c: see origins.h.
 */
#include "pg/scan/source/origins.h"

#include "base/map.h"
#include "engine/group/aggregate_cache.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/settings.h"
#include "pg/server/stashes.h"

/* Under another schema or name mapping, a file may lack values that its origins had. */
static BfStashKey
key_of(const BfIceTable *t, const char *path, int64 bytes)
{
	const char *mapping = bf_ice_property(t->metadata, "schema.name-mapping.default");

	return (BfStashKey){{(const uint8 *) path, (uint32) strlen(path)},
						{bytes, t->schema->schema_id,
						 mapping != NULL ? (int64) bf_hash(0, mapping, strlen(mapping)) : 0}};
}

BfFileOrigins *
bifang_origins_begin(const BfInputs *inputs)
{
	if (bifang_aggregate_cache_kb == 0)
		return NULL;
	return BIFANG_RESULT(BfFileOrigins *, bf_file_origins_new,
						 bifang_arena(CurrentMemoryContext, "origins", BIFANG_ARENA_MAX_METADATA),
						 inputs, BF_GROUP_CACHE_ROWS_MIN);
}

void
bifang_origins_put(BfFileOrigins *origins, const BfIceTable *t, const BfIceNewFile *f)
{
	const BfStashKey key = key_of(t, f->path, f->file_size);
	const BfFileOrigin *all;
	BfStash *stash;
	int32 n;

	BIFANG_CALL(bf_file_origins_of_file, origins, f->record_count, &all, &n);
	if (n > 0 && (stash = bifang_stash(BIFANG_STASH_AGGREGATES)) != NULL)
		bf_stash_put(stash, &key, &(BfView){(const uint8 *) all, (uint32) (n * sizeof *all)}, 1);
}

int32
bifang_origins_get(const BfIceTable *t, const BfIceDataFile *f, BfFileOrigin **out)
{
	const BfStashKey key = key_of(t, f->path, f->file_size);
	BfStash *stash = bifang_stash(BIFANG_STASH_AGGREGATES);
	const int64 bytes = stash != NULL ? bf_stash_get(stash, &key, 0, &(char){0}, 0) : -1;

	if (bytes <= 0)
		return 0;
	*out = palloc((Size) bytes);
	return bf_stash_get(stash, &key, 0, *out, (size_t) bytes) == bytes
			   ? (int32) ((Size) bytes / sizeof **out)
			   : 0;
}

/*
 * pg/scan/source/files/seen.c: rows of files seen before.
 */
#include "pg/scan/source/files/internal.h"

#include "utils/memutils.h"

#include "read/format/seen_rows.h"
#include "pg/server/error.h"
#include "pg/server/host.h"

/* Of a table of more files planning reads no footers: a scan that leaves most of them out would
 * have to wait for all. */
#define LOOK_FILES_MAX 8
#define SEEN_BYTES_MAX ((size_t) 16 << 20)

static BfMap seen;

void
bifang_files_remember(const BifangWorklist *w, const BfScanSource *source, int64 rows)
{
	BfFileKey key;
	BfError err = {0};

	if (bf_file_key(bifang_host(), bifang_source_file(w, source), &key, &err) != BF_OK ||
		key.info.size != source->bytes)
		return;
	if (seen.arena == NULL)
		bf_map_init(&seen, bifang_arena(TopMemoryContext, "Parquet files seen", SEEN_BYTES_MAX), 0);
	BIFANG_CHECK(bf_seen_rows_put(&seen, &key, rows, &err), &err);
}

bool
bifang_files_remembered(const BfFileKey *key, int64 *rows)
{
	return seen.arena != NULL && bf_seen_rows_get(&seen, key, rows);
}

/* ---- footers that nobody has read yet ---- */

/* Leaves the footer in the cache. A file in a partition may be pruned, and must then stay closed.
 */
static void
look_at(const BifangWorklist *w, BfArena *a, BfScanSource *s, Oid relid)
{
	BfError ignored = {0};
	BfOpenFile *file;
	BfHiveKeys keys;

	if (bf_hive_keys(a, &w->files->layout, s->path, &keys, &ignored) != BF_OK ||
		(keys.n > 0 && keys.all[keys.n - 1].below) ||
		bifang_unit_open(w, a, &(BfScanUnit){.source = s}, NULL, &file, &ignored) != BF_OK)
		return;
	s->rows = file->n_rows;
	s->counted = true;
	bifang_files_remember(w, s, s->rows);
	bifang_learned_file(relid, file);
}

void
bifang_files_look(BifangWorklist *w, Oid relid)
{
	BfScanPins *pins = w->pins;
	BfArena *a;

	if (pins->n_sources > LOOK_FILES_MAX)
		return;
	a = bifang_arena(CurrentMemoryContext, "footers of a plan", BIFANG_ARENA_MAX_METADATA);
	for (int64 i = 0; i < pins->n_sources; i++)
		if (!pins->sources[i].counted)
			look_at(w, a, &pins->sources[i], relid);
	bifang_arena_free(a);
}

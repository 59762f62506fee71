/*
 * pg/maintain/gc/embed.c: see embed.h.
 */
#include "pg/maintain/gc/embed.h"

#include "access/xact.h"
#include "common/string.h"
#include "miscadmin.h"

#include "base/names.h"
#include "iceberg/table/table.h"
#include "pg/catalog/identity.h"
#include "pg/catalog/rows/rows.h"
#include "pg/maintain/gc/gc.h"
#include "pg/server/embedded.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/table/ledger/locks.h"
#include "pg/table/owner/owner.h"
#include "pg/table/owner/witness.h"

typedef struct Move
{
	const char *from; /* the table's directory; that of a copy lies below it */
	const char *to;
	const char *uuid;
	int64 version; /* of the current metadata file */
} Move;

/* A table without a marker is another engine's. An outside catalog must still find its files. */
static bool
find_move(const BifangLakeTable *row, Move *move)
{
	const char *path = row->metadata_location;
	BfArena *arena;
	BfIceTable *t;
	bool moves;

	if (bf_is_uri(path) || bifang_is_embedded(path) || !bifang_in_data_directory(path) ||
		!bifang_embedded_is_available() || !bifang_catalog_is_adopted())
		return false;
	arena = bifang_arena(CurrentMemoryContext, "table metadata", BIFANG_ARENA_MAX_METADATA);
	moves = bf_ice_load(arena, NULL, path, NULL, &t, &(BfError){0}) == BF_OK &&
			bf_path_is_below(t->location.found, path) &&
			bifang_owner_of(NULL, t->location.found, NULL) != BIFANG_OWNER_NONE &&
			(t->location.shared == NULL || !bifang_in_data_directory(t->location.shared));
	if (moves)
		*move = (Move){.from = pstrdup(bf_location_root(&t->location)),
					   .uuid = pstrdup(t->metadata->uuid),
					   .version = strtoi64(bf_path_name(path), NULL, 10)};
	bifang_arena_free(arena);
	return moves;
}

static char *
new_path(const Move *move, const char *path)
{
	return psprintf("%s%s", move->to, path + strlen(move->from));
}

/* A copy of the database finds its original's later files there too. Ledgers of both have the same
 * numbers, and later metadata would mislead bifang.recover(). */
static bool
is_left_out(const Move *move, const char *name)
{
	return pg_str_endswith(name, ".bfo") || bf_is_load_file(name) ||
		   (pg_str_endswith(name, ".metadata.json") && strtoi64(name, NULL, 10) > move->version);
}

/* A file that is missing by now was garbage of the original. */
static void
store_files(const Move *move, int64 table_id)
{
	bifang_foreach (const char, path, bifang_files_below(move->from))
		if (!is_left_out(move, bf_path_name(path)))
			(void) bifang_embedded_store_as(path, new_path(move, path));
	bifang_foreach (const BifangLedger, l, bifang_catalog_ledgers(table_id, NULL))
		if (l->offload_path != NULL && bf_path_is_below(move->from, l->offload_path))
		{
			(void) bifang_embedded_store_as(l->offload_path, new_path(move, l->offload_path));
			bifang_catalog_set_offload_path(l->id, new_path(move, l->offload_path));
		}
}

/* Other writers add only rows of the log, and no direct load begins in such a table any more. */
static bool
lock_files(int64 table_id, bool waits)
{
	if (waits)
		(void) bifang_lock_table(table_id, BIFANG_TABLE_MAINTAIN);
	return (waits || bifang_try_lock_table(table_id, BIFANG_TABLE_MAINTAIN)) &&
		   bifang_table_file_writers(table_id).n == 0;
}

bool
bifang_table_embed(BifangLakeTable *row, bool waits)
{
	BifangLakeTable now;
	Move move;

	if (!find_move(row, &move) || !lock_files(row->id, waits) ||
		!bifang_catalog_table_now(row->id, &now) || !find_move(&now, &move))
		return false;
	move.to = bifang_embedded_new_directory();
	store_files(&move, now.id);
	if (!bifang_catalog_move_pointer(&now, new_path(&move, now.metadata_location)))
		bifang_rows_refuse();
	if (bifang_owner_of(NULL, move.from, move.uuid) == BIFANG_OWNER_OURS)
		bifang_purge_directory(move.uuid, move.from);
	CommandCounterIncrement();
	row->metadata_location = new_path(&move, now.metadata_location);
	return true;
}

static bool
embed_one(void *waits, const BifangLakeTable *row)
{
	const BifangScratch scratch = bifang_scratch_begin("bifang embedding");
	BifangLakeTable table = *row;

	CHECK_FOR_INTERRUPTS();
	(void) bifang_table_embed(&table, *(const bool *) waits);
	bifang_scratch_end(scratch);
	return true;
}

void
bifang_tables_embed(bool waits)
{
	bifang_catalog_visit_tables(embed_one, &waits);
}

/*
 * pg/server/storage/calls.c: single calls of a store that raise their errors; see storage.h.
 */
#include "pg/server/storage/storage.h"

#include "read/format/formats.h"

#include "io/publish.h"
#include "pg/server/error.h"
#include "pg/server/host.h"

static BfArena *
call_arena(void)
{
	return bifang_arena(CurrentMemoryContext, "store call", BIFANG_ARENA_MAX_METADATA);
}

BfStoreInfo
bifang_store_stat(BfStore *store, const char *path)
{
	BfStoreInfo info = {0};
	BfArena *a;

	if (path[0] == '/')
	{
		BIFANG_CALL(bifang_host()->stat, bifang_host(), path, &info.file);
		return info;
	}
	a = call_arena();
	BIFANG_CALL(bf_store_stat, a, store, path, &info);
	bifang_arena_free(a);
	return info;
}

void
bifang_store_remove(BfStore *store, const List *paths)
{
	const char **names = palloc((Size) (list_length(paths) + 1) * sizeof *names);
	BfArena *a = call_arena();

	for (int i = 0; i < list_length(paths); i++)
		names[i] = list_nth(paths, i);
	BIFANG_CALL(bf_store_remove, a, store, names, list_length(paths));
	bifang_arena_free(a);
	pfree(names);
}

bool
bifang_store_put(BfStore *store, const char *path, const char *text, BfStoreCreate how)
{
	BfArena *a = call_arena();
	BfError err = {0};
	BfStatus status = bf_publish_put(a, store, path, how, text, strlen(text), &err);

	if (status != BF_OK && (status != BF_ERR_CONFLICT || how == BF_STORE_REPLACE))
		bifang_report(&err);
	bifang_arena_free(a);
	return status == BF_OK;
}

bool
bifang_has_parquet_magic(BfFileRef file, int elevel)
{
	BfArena *a = call_arena();
	BfError err = {0};
	bool found = false;
	BfStatus status = bf_file_format_written()->recognize(a, file, &found, &err);

	if (status != BF_OK && (elevel >= ERROR || status == BF_ERR_CANCEL))
		bifang_report(&err);
	if (status != BF_OK)
		bifang_warn(elevel, &err);
	bifang_arena_free(a);
	return found;
}

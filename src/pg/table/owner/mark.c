/*
 * pg/table/owner/mark.c: see owner.h.
 */
#include "pg/table/owner/owner.h"

#include <inttypes.h>

#include "miscadmin.h"
#include "utils/memutils.h"

#include "lake/maintain/directories.h"
#include "lake/maintain/owner_markers.h"
#include "pg/catalog/identity.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/storage/storage.h"
#include "pg/table/owner/lease.h"

static BfMarkerCache fetched;

/* Writing ------------------------------------------------------------------------------------- */

char *
bifang_mark_text(const BifangMark *m)
{
	return BIFANG_TEXT(bf_owner_marker_write, m);
}

BifangMark
bifang_mark_of_ledger(const char *uuid, const char *ns, const char *name)
{
	return (BifangMark){.uuid = uuid,
						.origin = bifang_catalog_origin(),
						.identity = bifang_mark_identity(),
						.catalog_id = bifang_catalog_id(),
						.ns = bifang_to_utf8(ns),
						.name = bifang_to_utf8(name),
						.end = {.entry = -1},
						.lost = "",
						.metadata = ""};
}

BifangMark
bifang_mark_ours(const char *uuid, const char *ns, const char *name)
{
	BifangMark m = bifang_mark_of_ledger(uuid, ns, name);

	m.identity = bifang_lease_name();
	return m;
}

void
bifang_mark_rename(const char *dir)
{
	BIFANG_CALL(bf_directory_rename_marker, bifang_host(), psprintf("%s/" BF_OLD_OWNER_FILE, dir),
				psprintf("%s/" BF_OWNER_FILE, dir));
}

void
bifang_mark_write(BfStore *store, const char *dir, const BifangMark *m)
{
	if (!bf_is_uri(dir))
	{
		if (bifang_store_stat(NULL, dir).file.kind != BF_PATH_DIR)
			return;
		bifang_mark_rename(dir);
	}
	fetched.first = NULL;
	(void) bifang_store_put(store, psprintf("%s/" BF_OWNER_FILE, dir), bifang_mark_text(m),
							BF_STORE_REPLACE);
}

/* Numbers ------------------------------------------------------------------------------------- */

static char *
last_ledger_path(void)
{
	return psprintf("%s/bifang/live/%u/last", DataDir, MyDatabaseId);
}

int64
bifang_mark_last_ledger(void)
{
	BfArena *arena = bifang_arena(CurrentMemoryContext, "last", BIFANG_ARENA_MAX_METADATA);
	BfError err = {0};
	BfView bytes;
	int64 id = 0;
	BfStatus status = bf_source_read_all(arena, last_ledger_path(), BF_OWNER_MARKER_BYTES_MAX, NULL,
										 &bytes, &err);

	if (status == BF_OK)
		id = strtoi64(pnstrdup((const char *) bytes.ptr, bytes.len), NULL, 10);
	else if (status != BF_ERR_NOTFOUND)
		bifang_report(&err);
	bifang_arena_free(arena);
	return Max(id, 0);
}

void
bifang_mark_set_last_ledger(int64 id)
{
	(void) bifang_store_put(NULL, last_ledger_path(), psprintf(INT64_FORMAT "\n", id),
							BF_STORE_REPLACE);
}

/* Reading ------------------------------------------------------------------------------------- */

void
bifang_marks_remember(MemoryContext cxt)
{
	bifang_leases_remember(cxt);
	BIFANG_CALL(bf_marker_cache_begin, &fetched,
				bifang_arena(cxt, "marks", BIFANG_ARENA_MAX_METADATA));
}

/* *text is NULL unless the result is BF_OK. */
static BfStatus
fetch(BfStore *store, const char *dir, char **text)
{
	BfArena *arena = bifang_arena(CurrentMemoryContext, "mark", BIFANG_ARENA_MAX_METADATA);
	BfError err = {0};
	BfView bytes;
	BfStatus status = bf_owner_marker_fetch(&fetched, arena, store, dir, &bytes, &err);

	*text = status == BF_OK ? pnstrdup((const char *) bytes.ptr, bytes.len) : NULL;
	bifang_arena_free(arena);
	if (status == BF_ERR_CANCEL || (bf_is_uri(dir) && status != BF_OK && status != BF_ERR_NOTFOUND))
		bifang_report(&err);
	return status;
}

BifangMarkState
bifang_mark_read(BfStore *store, const char *dir, BifangMark *out)
{
	char *text;
	BfStatus status = fetch(store, dir, &text);

	if (bf_owner_marker_parse(text, out))
		return BIFANG_MARK_READ;
	return status == BF_OK || status == BF_ERR_NOTFOUND ? BIFANG_MARK_NONE : BIFANG_MARK_UNREADABLE;
}

const char *
bifang_mark_old_uuid(const char *dir)
{
	char *text;

	return fetch(NULL, dir, &text) == BF_OK && text[0] != '\0' && strchr(text, '\n') == NULL ? text
																							 : NULL;
}

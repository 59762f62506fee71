/*
 * pg/admin/update/old_ownership.c: ownership markers for the directories of version 0.1.
 *
 * That version put only the table's uuid into a ledger's directory, and nothing into a table's.
 * Garbage removal, drop_table() with purge and recover() all need a marker
 * (pg/table/owner/owner.h).
 */
#include "pg/admin/update/old_ownership.h"

#include "miscadmin.h"

#include "pg/maintain/gc/places.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/table/owner/owner.h"
#include "pg/table/table.h"

/* uuid NULL: of whichever table the old marker names. */
static bool
write_marker_of_ledger(const char *dir, const char *uuid, const char *ns, const char *name)
{
	const char *old = bifang_mark_old_uuid(dir);
	BifangMark ours;

	if (old == NULL || (uuid != NULL && strcmp(old, uuid) != 0))
		return false;
	ours = bifang_mark_ours(old, ns, name);
	bifang_mark_write(NULL, dir, &ours);
	return true;
}

/* The metadata says which database made the table; `metadata` is its file or the directory. */
static bool
write_marker_of_table(const char *dir, const char *metadata, const char *ns, const char *name)
{
	BfArena *arena;
	BfIceTable *t;
	BfError err = {0};
	bool ours;

	if (bf_is_uri(dir) || bifang_owner_of(NULL, dir, NULL) != BIFANG_OWNER_NONE)
		return false;
	arena = bifang_arena(CurrentMemoryContext, "table metadata", BIFANG_ARENA_MAX_METADATA);
	ours = bf_ice_load(arena, NULL, metadata, NULL, &t, &err) == BF_OK &&
		   t->metadata->uuid[0] != '\0' && bifang_same_file(t->location.found, dir) &&
		   bifang_table_is_own(t);
	if (ours)
	{
		const BifangMark mark = bifang_mark_ours(t->metadata->uuid, ns, name);

		bifang_mark_write(NULL, dir, &mark);
	}
	bifang_arena_free(arena);
	return ours;
}

static bool
visit_table(void *marked, const BifangLakeTable *row)
{
	CHECK_FOR_INTERRUPTS();
	*(int32 *) marked +=
		write_marker_of_table(bifang_parent_of(bifang_parent_of(row->metadata_location)),
							  row->metadata_location, row->ns, row->name);
	return true;
}

static bool
write_marker_of_queued(const BifangGarbage *g)
{
	const char *parent = bifang_parent_of(g->path);

	if (!g->is_dir)
		return false;
	return bf_is_table_part(g->path) ? write_marker_of_table(parent, parent, "", "")
									 : write_marker_of_ledger(g->path, NULL, "", "");
}

int32
bifang_old_markers_replace(void)
{
	List *ledgers = bifang_catalog_all_ledgers(NULL);
	List *queued = bifang_catalog_garbage(0);
	int32 marked = 0;

	bifang_foreach (const BifangLedger, l, ledgers)
	{
		CHECK_FOR_INTERRUPTS();
		if (strcmp(l->origin, bifang_catalog_origin()) == 0)
			marked += write_marker_of_ledger(l->live_dir, l->table_uuid, l->ns, l->table);
	}
	bifang_catalog_visit_tables(visit_table, &marked);
	bifang_foreach (const BifangGarbage, g, queued)
	{
		CHECK_FOR_INTERRUPTS();
		marked += write_marker_of_queued(g);
	}
	return marked;
}

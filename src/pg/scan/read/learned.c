/*
 * pg/scan/read/learned.c: what a backend has seen of a table's files; see worklist.h.
 */
#include "pg/scan/read/worklist.h"

#include "utils/memutils.h"

#include "read/format/seen_rows.h"
#include "pg/server/error.h"
#include "pg/server/host.h"

static BfMap tables;

void
bifang_learned_file(Oid relid, const BfOpenFile *file)
{
	if (tables.arena == NULL)
		bf_map_init(&tables,
					bifang_arena(TopMemoryContext, "files of tables", BIFANG_ARENA_MAX_METADATA),
					0);
	BIFANG_CALL(bf_seen_row_groups_add, &tables, relid, file);
}

double
bifang_learned_unit_rows(Oid relid)
{
	return bf_seen_unit_rows(&tables, relid);
}

bool
bifang_learned_exact_bounds(Oid relid)
{
	return bf_seen_exact_bounds(&tables, relid);
}

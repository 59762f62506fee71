/*
 * pg/catalog/work/work.c: see work.h.
 */
#include "pg/catalog/work/work.h"

#include "access/xact.h"

#include "base/map.h"
#include "pg/catalog/rows/mapper.h"
#include "pg/catalog/tables/tables.h"
#include "pg/server/host.h"

#define AT(member) BIFANG_MEMBER(BifangWork, member)
static const Size columns[] = {AT(table_id), AT(kind),	   AT(started_at), AT(ended_at),
							   AT(failures), AT(retry_at), AT(error)};
static const BifangFields fields = BIFANG_FIELDS("work", BifangWork, BIFANG_NO_MEMBER, columns);

List *
bifang_catalog_work(Snapshot snap)
{
	return bifang_fields_list(&fields, &(BifangLookup){.snap = snap});
}

List *
bifang_catalog_work_of_table(int64 table_id, Snapshot snap)
{
	return bifang_fields_list(&fields, &(BifangLookup){"work_pkey", {BIFANG_IS(table_id)}, snap});
}

static void
open_job(BifangCursor *c, const BifangWork *w)
{
	bifang_cursor_open(c, &fields,
					   &(BifangLookup){"work_pkey",
									   {BIFANG_IS(w->table_id), BIFANG_IS_TEXT(w->kind)},
									   .lock = RowExclusiveLock});
}

BifangWork *
bifang_catalog_work_of(int64 table_id, const char *kind, Snapshot snap)
{
	const List *found = bifang_fields_list(
		&fields, &(BifangLookup){"work_pkey", {BIFANG_IS(table_id), BIFANG_IS_TEXT(kind)}, snap});

	return found != NIL ? linitial(found) : NULL;
}

void
bifang_catalog_set_work(const BifangWork *w)
{
	BifangCursor c;

	Assert(w->kind != NULL && w->started_at != 0 && w->failures >= 0);
	open_job(&c, w);
	if (!bifang_cursor_next(&c, NULL))
		bifang_fields_insert(&fields, w);
	else if (bifang_rows_lock(c.rel, c.tuple))
		bifang_cursor_update(&c, w, NULL);
	bifang_cursor_close(&c);
	CommandCounterIncrement();
}

void
bifang_catalog_forget_run(const BifangWork *w)
{
	BifangWork stored;
	BifangCursor c;

	open_job(&c, w);
	if (bifang_cursor_next(&c, &stored) && stored.started_at == w->started_at &&
		stored.ended_at == w->ended_at && bifang_rows_try_lock(c.rel, c.tuple))
		bifang_cursor_delete(&c);
	bifang_cursor_close(&c);
	CommandCounterIncrement();
}

static bool
note_id(void *ids, const BifangLakeTable *row)
{
	int64_t *ignored;

	BIFANG_CALL(bf_map_put_number, ids, row->id, 0, &ignored);
	return true;
}

void
bifang_catalog_forget_work(void)
{
	BfMap tables;
	BifangCursor c;
	BifangWork w;

	bf_map_init(&tables, bifang_arena(CurrentMemoryContext, "ids", BIFANG_ARENA_MAX_METADATA), 0);
	bifang_cursor_open(&c, &fields, &(BifangLookup){.lock = RowExclusiveLock});
	bifang_catalog_visit_tables(note_id, &tables);
	while (bifang_cursor_next(&c, &w))
		if (w.table_id != 0 && bf_map_find_number(&tables, w.table_id) == NULL &&
			bifang_rows_lock(c.rel, c.tuple))
			bifang_cursor_delete(&c);
	bifang_cursor_close(&c);
}

/*
 * pg/dml/apply/places.c: see places.h.
 */
#include "pg/dml/apply/places.h"

#include "base/map.h"
#include "pg/scan/read/ctid.h"
#include "pg/scan/read/taken.h"
#include "pg/server/error.h"
#include "pg/server/host.h"

struct BifangPlaces
{
	MemoryContext cxt;
	BfArena *arena;
	BfMap by_source; /* the key of a source -> its number in the two lists */
	List *rows;		 /* BfRows * */
	List *touched;
};

BifangPlaces *
bifang_places_new(void)
{
	BifangPlaces *p =
		BIFANG_NEW(BifangPlaces, CurrentMemoryContext,
				   bifang_arena(CurrentMemoryContext, "replaced rows", BIFANG_ARENA_MAX_METADATA));

	bf_map_init(&p->by_source, p->arena, 0);
	return p;
}

static void
add_source(BifangPlaces *p, BifangSource source)
{
	MemoryContext caller = MemoryContextSwitchTo(p->cxt);
	BfRows *rows = palloc(sizeof *rows);

	bf_rows_init(rows, p->arena);
	p->rows = lappend(p->rows, rows);
	p->touched = lappend(p->touched, BIFANG_NEW(BifangTouched, source, .followed = rows));
	MemoryContextSwitchTo(caller);
}

void
bifang_places_add(BifangPlaces *p, ItemPointerData ctid)
{
	BifangSource source;
	int64_t *number;
	int64 row;

	if (!bifang_ctid_row(&ctid, &source, &row))
		elog(ERROR, "a row that a change replaces has no place");
	BIFANG_CALL(bf_map_put_number, &p->by_source, source.key, list_length(p->rows), &number);
	if (*number == list_length(p->rows))
		add_source(p, source);
	BIFANG_CALL(bf_rows_add, list_nth(p->rows, (int) *number), (uint64) row);
}

const List *
bifang_places_touched(BifangPlaces *p)
{
	return bifang_touched_with(NIL, p->touched);
}

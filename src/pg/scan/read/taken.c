/*
 * pg/scan/read/taken.c: see taken.h.
 */
#include "pg/scan/read/taken.h"

#include "miscadmin.h"

#include "base/map.h"
#include "base/sort.h"
#include "pg/catalog/changes/deleted.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"

BfDeleteSet *
bifang_delete_set_new(MemoryContext cxt, const BfIceTable *table, bool verify_checksums,
					  BfIoCounters *io, BfDeleteCounters *count)
{
	BfArena *a = bifang_arena(cxt, "delete set", BIFANG_ARENA_MAX_METADATA);

	return BIFANG_RESULT(BfDeleteSet *, bf_delete_set_new, a, table, verify_checksums, io, count);
}

BfDeletes *
bifang_delete_set_of(BfDeleteSet *set, BfArena *a, const BfIceDataFile *f, bool count)
{
	return BIFANG_RESULT(BfDeletes *, bf_delete_set_of, set, a, f, count);
}

void
bifang_file_deleted_rows(const BfIceTable *t, const BfIceDataFile *f, BfRows *out)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "delete set", BIFANG_ARENA_MAX_METADATA);
	BfDeleteSet *set;

	BIFANG_CALL(bf_delete_set_new, a, t, true, NULL, NULL, &set);
	BIFANG_CALL(bf_delete_set_rows, set, f, out);
	bifang_arena_free(a);
}

static int
compare_changes(const ListCell *a, const ListCell *b)
{
	const BifangChange *x = lfirst(a);
	const BifangChange *y = lfirst(b);
	int order = bf_row_source_compare(x->source, y->source);

	CHECK_FOR_INTERRUPTS();
	return order != 0 ? order : (x->id > y->id) - (x->id < y->id);
}

List *
bifang_touched(const List *changes)
{
	List *sorted = list_copy(changes);
	List *all = NIL;
	BifangTouched *last = NULL;

	list_sort(sorted, compare_changes);
	bifang_foreach (BifangChange, c, sorted)
	{
		if (c->kind == BIFANG_CHANGE_AFTER || bf_change_is_superseded(c))
			continue;
		if (last == NULL || bf_row_source_compare(last->source, c->source) != 0)
		{
			last = palloc0(sizeof *last);
			last->source = c->source;
			all = lappend(all, last);
		}
		last->changes = lappend(last->changes, c);
		if (c->kind == BIFANG_CHANGE_TRUNCATE)
			last->truncated = c;
	}
	list_free(sorted);
	return all;
}

static int
compare_nth(const List *touched, int i, BifangSource source)
{
	return bf_row_source_compare(((const BifangTouched *) list_nth(touched, i))->source, source);
}

BifangTouched *
bifang_touched_find(const List *touched, BifangSource source)
{
	int at;

	BF_SEARCH(int, at, list_length(touched), i, compare_nth(touched, i, source) < 0);
	return at < list_length(touched) && compare_nth(touched, at, source) == 0
			   ? list_nth(touched, at)
			   : NULL;
}

static int
compare_touched(const ListCell *a, const ListCell *b)
{
	return bf_row_source_compare(((const BifangTouched *) lfirst(a))->source,
								 ((const BifangTouched *) lfirst(b))->source);
}

List *
bifang_touched_with(List *touched, const List *followed)
{
	List *others = NIL;

	bifang_foreach (BifangTouched, more, followed)
	{
		BifangTouched *known = bifang_touched_find(touched, more->source);

		if (known == NULL)
		{
			others = lappend(others, more);
			continue;
		}
		known->followed = more->followed;
		known->truncated = known->truncated != NULL ? known->truncated : more->truncated;
	}
	if (others == NIL)
		return touched;
	touched = list_concat(touched, others);
	list_sort(touched, compare_touched);
	return touched;
}

struct BifangTaken
{
	MemoryContext cxt;
	BfArena *arena;
	const BfIceTable *table;
	const List *touched;
	Snapshot snap;
	BfIceLedgerDeletes vectors;
	BfMap of_ledgers; /* id -> BfDeletes * */
	BfMap of_files;	  /* BifangTouched * -> BfRows * */
};

BifangTaken *
bifang_taken_new(MemoryContext cxt, const BfIceTable *table, const BfIceSnapshot *then,
				 const List *touched, Snapshot snap)
{
	BifangTaken *t = MemoryContextAlloc(cxt, sizeof *t);

	*t = (BifangTaken){.cxt = cxt,
					   .arena = bifang_arena(cxt, "deleted rows", BIFANG_ARENA_MAX_METADATA),
					   .table = table,
					   .touched = touched,
					   .snap = snap};
	bf_map_init(&t->of_ledgers, t->arena, 0);
	bf_map_init(&t->of_files, t->arena, 0);
	BIFANG_CALL_OF(table->metadata_path, bf_ice_ledger_deletes, t->arena, table->metadata, then,
				   &t->vectors);
	return t;
}

bool
bifang_taken_touches(const BifangTaken *t, BifangSource source)
{
	return bf_ice_ledger_vector(&t->vectors, source.key) != NULL ||
		   bifang_touched_find(t->touched, source) != NULL;
}

/* The rows that a change of another database has brought along; no pointer for others. */
static BfView
rows_told(const BifangTouched *of)
{
	return of->changes == NIL ? (BfView){NULL, 0}
							  : ((const BifangChange *) linitial(of->changes))->detail;
}

BfRows *
bifang_touched_rows(BfArena *a, const BifangTouched *of, Snapshot snap)
{
	BfRows *rows;

	BIFANG_CALL(bf_deleted_rows_begin, a, rows_told(of), list_length(of->changes), of->truncated,
				&rows);
	if (of->cached != NULL)
		of->add_cached_rows(of, snap, rows);
	else if (rows_told(of).ptr == NULL)
		bifang_deleted_rows(of->changes, 0, snap, rows);
	if (of->followed != NULL)
		BIFANG_CALL(bf_rows_add_all, rows, of->followed);
	return rows;
}

static BfRows *
read_rows(BfArena *a, BfCursor *cursor)
{
	BfRows *rows = palloc(sizeof *rows);

	BIFANG_CALL(bf_rows_read, rows, a, cursor, 64);
	return rows;
}

BfRows *
bifang_truncated_entries(BfArena *a, const BifangChange *c, Snapshot snap)
{
	BfView bytes = bifang_changes_detail(c, snap);
	BfCursor cursor = bf_cursor(bytes.ptr, bytes.len, 0);

	return read_rows(a, &cursor);
}

BfRows *
bifang_deleted_before_truncate(BfArena *a, const BifangChange *c, Snapshot snap)
{
	BfView bytes = bifang_changes_detail(c, snap);
	BfCursor cursor = bf_cursor(bytes.ptr, bytes.len, 0);

	(void) read_rows(a, &cursor);
	return bf_cursor_left(&cursor) > 0 ? read_rows(a, &cursor) : NULL;
}

static BfRows *
pending_rows(const BifangTaken *t, const BifangTouched *of)
{
	return bifang_touched_rows(t->arena, of, t->snap);
}

/* Published changes stay in the catalog until their snapshots expire, so they often have all that
 * the vector had. */
BfRows *
bifang_recover_ledger_vector(BfArena *a, const BfIceTable *t, int64 table_id, int64 ledger_id,
							 Snapshot snap)
{
	const BifangTouched none = {.source = {ledger_id, NULL}};
	const BifangTouched *known;

	if (!BIFANG_RESULT(bool, bf_ledger_vector_is_lost, a, t, ledger_id))
		return NULL;
	known = bifang_touched_find(bifang_touched(bifang_changes_published(table_id, 1, snap)),
								none.source);
	return bifang_touched_rows(a, known != NULL ? known : &none, snap);
}

static BfRows *
published_rows(const BifangTaken *t, const BfIceLedgerVector *v)
{
	BfRows *rows = MemoryContextAlloc(t->cxt, sizeof *rows);

	BIFANG_CALL(bf_ledger_vector_read, t->arena, t->table, v, rows);
	return rows;
}

BfDeletes *
bifang_taken_of_ledger(BifangTaken *t, int64 ledger_id)
{
	const BfIceLedgerVector *vector = bf_ice_ledger_vector(&t->vectors, ledger_id);
	const BifangTouched *pending = bifang_touched_find(t->touched, (BifangSource){ledger_id, NULL});
	int64_t *known = bf_map_find_number(&t->of_ledgers, ledger_id);
	BfDeletes *d;

	Assert(ledger_id >= 0);
	if (vector == NULL && pending == NULL)
		return NULL;
	if (known == NULL)
	{
		BIFANG_CALL(bf_deletes_of_entries, t->arena, &d);
		/* A TRUNCATE has taken all that the vector has, which may be lost. */
		if (vector != NULL && (pending == NULL || pending->truncated == NULL))
			BIFANG_CALL(bf_deletes_add_rows, t->arena, d, published_rows(t, vector));
		if (pending != NULL)
			BIFANG_CALL(bf_deletes_add_rows, t->arena, d, pending_rows(t, pending));
		BIFANG_CALL(bf_map_put_number, &t->of_ledgers, ledger_id, (intptr_t) d, &known);
	}
	d = (BfDeletes *) (intptr_t) *known;
	return bf_deletes_any(d) ? d : NULL;
}

BfDeletes *
bifang_taken_of_file(BifangTaken *t, BfArena *a, const BfIceDataFile *f, BfDeletes *deletes)
{
	const BifangTouched *pending =
		bifang_touched_find(t->touched, bifang_source_of_file(t->table, f->path));
	int64_t *known = bf_map_find_number(&t->of_files, (intptr_t) pending);

	if (pending == NULL)
		return deletes;
	Assert(pending->truncated == NULL);
	if (known == NULL)
		BIFANG_CALL(bf_map_put_number, &t->of_files, (intptr_t) pending,
					(intptr_t) pending_rows(t, pending), &known);
	if (deletes == NULL)
		BIFANG_CALL(bf_deletes_new, a, f->sequence_number, &deletes);
	BIFANG_CALL(bf_deletes_add_rows, a, deletes, (BfRows *) (intptr_t) *known);
	return bf_deletes_any(deletes) ? deletes : NULL;
}

BfRows
bifang_rows_of_deletes(BfArena *a, const BfDeletes *deletes)
{
	BfRows rows;

	bf_rows_init(&rows, a);
	if (deletes != NULL)
		BIFANG_CALL(bf_deletes_rows, deletes, &rows);
	return rows;
}

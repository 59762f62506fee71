/*
 * pg/ingest/mirror/equal_rows.c: see equal_rows.h.
 *
 * A removed row first cancels an added one. One DELETE then takes all rows that equal the other
 * removed ones, and those that it has taken too many are inserted again.
 */
#include "pg/ingest/mirror/equal_rows.h"

#include "access/htup_details.h"
#include "catalog/pg_type.h"
#include "common/hashfn.h"
#include "funcapi.h"
#include "miscadmin.h"
#include "utils/array.h"
#include "utils/builtins.h"
#include "utils/fmgroids.h"
#include "utils/hsearch.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"

#include "pg/dml/apply/writer.h"
#include "pg/ingest/mirror/replay.h"
#include "pg/maintain/lag.h"
#include "pg/server/lists.h"
#include "pg/server/spi.h"
#include "pg/server/sql.h"
#include "pg/server/version.h"

struct BifangRowText
{
	TupleDesc desc;
	AttrNumber *attnums;
	Datum *values;
	bool *nulls;
	FmgrInfo output;
};

typedef struct Removed
{
	const char *text;
	int64 count; /* negative: so many equal rows must be inserted again */
	MinimalTuple row;
} Removed;

typedef struct Applying
{
	Relation target;
	BifangRowText *text;
	MemoryContext cxt;
	HTAB *removed;
	int64 n_removed;
	TupleTableSlot *stored;
	BifangRowWriter *writer; /* NULL before the first row */
} Applying;

/* ---- rows as text ---- */

BifangRowText *
bifang_row_text_new(const BfSourceShape *shape, Relation target)
{
	BifangRowText *t = palloc(sizeof *t);
	const Size n_max = (Size) shape->n_columns;
	int n = 0;

	t->attnums = palloc(n_max * sizeof *t->attnums);
	t->values = palloc(n_max * sizeof *t->values);
	t->nulls = palloc(n_max * sizeof *t->nulls);
	for (int i = 0; i < shape->n_columns; i++)
		if (shape->columns[i].target > 0)
			t->attnums[n++] = shape->columns[i].target;
	t->desc = CreateTemplateTupleDesc(n);
	for (int i = 0; i < n; i++)
		TupleDescInitEntry(t->desc, (AttrNumber) (i + 1), "value",
						   TupleDescAttr(RelationGetDescr(target), t->attnums[i] - 1)->atttypid, -1,
						   0);
	bifang_finish_descriptor(t->desc);
	t->desc = BlessTupleDesc(t->desc);
	fmgr_info(F_RECORD_OUT, &t->output);
	return t;
}

char *
bifang_row_text(BifangRowText *t, TupleTableSlot *row)
{
	for (int i = 0; i < t->desc->natts; i++)
		t->values[i] = slot_getattr(row, t->attnums[i], &t->nulls[i]);
	return OutputFunctionCall(&t->output,
							  HeapTupleGetDatum(heap_form_tuple(t->desc, t->values, t->nulls)));
}

/* ---- the changes ---- */

static uint32
hash_text(const void *key, Size size)
{
	const char *text = *(const char *const *) key;

	return hash_bytes((const unsigned char *) text, (int) strlen(text));
}

static int
compare_texts(const void *a, const void *b, Size size)
{
	return strcmp(*(const char *const *) a, *(const char *const *) b);
}

static void
note_removed(void *arg, TupleTableSlot *row)
{
	Applying *a = arg;
	const char *text = bifang_row_text(a->text, row);
	MemoryContext caller = MemoryContextSwitchTo(a->cxt);
	bool found;
	Removed *r = hash_search(a->removed, (const void *) &text, HASH_ENTER, &found);

	if (!found)
		*r = (Removed){pstrdup(text), 0, ExecCopySlotMinimalTuple(row)};
	r->count++;
	a->n_removed++;
	MemoryContextSwitchTo(caller);
	if (MemoryContextMemAllocated(a->cxt, true) >
		Min((Size) maintenance_work_mem * 1024, MaxAllocSize / 2))
		bifang_replay_refuse("The rows that it is to delete exceed maintenance_work_mem.");
}

static void
insert(Applying *a, TupleTableSlot *row)
{
	MemoryContext caller = MemoryContextSwitchTo(a->cxt);

	if (a->writer == NULL)
		a->writer =
			bifang_row_writer_begin(a->target, &bifang_mirror_writes, BIFANG_WRITING_CHANGES);
	MemoryContextSwitchTo(caller);
	bifang_row_writer_put(a->writer, row);
}

static void
end_inserts(Applying *a)
{
	if (a->writer != NULL)
		bifang_row_writer_end(a->writer);
	a->writer = NULL;
}

static void
add_row(void *arg, TupleTableSlot *row)
{
	Applying *a = arg;
	const char *text = a->n_removed > 0 ? bifang_row_text(a->text, row) : NULL;
	Removed *r =
		text != NULL ? hash_search(a->removed, (const void *) &text, HASH_FIND, NULL) : NULL;

	if (r == NULL || r->count == 0)
		insert(a, row);
	else
	{
		r->count--;
		a->n_removed--;
	}
}

/* ---- deleting ---- */

static List *
still_removed(const Applying *a)
{
	List *rows = NIL;
	HASH_SEQ_STATUS each;
	Removed *r;

	hash_seq_init(&each, a->removed);
	while ((r = hash_seq_search(&each)) != NULL)
		if (r->count != 0)
			rows = lappend(rows, r);
	return rows;
}

/* The values that the rows have in a column; 0 if one is NULL. */
static Datum
values_in(const Applying *a, const List *rows, AttrNumber attnum, Oid typid)
{
	ArrayBuildState *array = initArrayResult(typid, CurrentMemoryContext, false);

	bifang_foreach (Removed, removed, rows)
	{
		bool isnull;
		const Datum value =
			slot_getattr(ExecStoreMinimalTuple(removed->row, a->stored, false), attnum, &isnull);

		if (isnull)
			return 0;
		(void) accumArrayResult(array, value, false, typid, CurrentMemoryContext);
	}
	return makeArrayResult(array, CurrentMemoryContext);
}

/* A list of one column's values lets the scan skip most files and rows. */
static const char *
narrowing(const Applying *a, const List *rows, Oid *array_type, Datum *array)
{
	static const Oid selective[] = {TIMESTAMPTZOID, TIMESTAMPOID, UUIDOID,	  INT8OID,
									INT4OID,		TEXTOID,	  VARCHAROID, DATEOID};

	for (const Oid *typid = selective; typid < selective + lengthof(selective); typid++)
		for (int i = 0; i < a->text->desc->natts; i++)
			if (TupleDescAttr(a->text->desc, i)->atttypid == *typid &&
				(*array = values_in(a, rows, a->text->attnums[i], *typid)) != 0)
			{
				*array_type = get_array_type(*typid);
				return psprintf("%s = ANY ($2)",
								quote_identifier(get_attname(RelationGetRelid(a->target),
															 a->text->attnums[i], false)));
			}
	return "true";
}

/* Deletes the rows whose texts are in $1, and counts them by text. Its arguments: the table, a
 * condition, and the columns twice. */
#define DELETE_EQUAL_ROWS_SQL                                                          \
	"WITH taken (line) AS (DELETE FROM ONLY %s WHERE %s AND ROW(%s)::text = ANY ($1) " \
	"RETURNING ROW(%s)::text) SELECT line, count(*) FROM taken GROUP BY 1"

static char *
delete_sql(const Applying *a, const char *narrowed)
{
	const Oid relid = RelationGetRelid(a->target);
	StringInfoData row;

	initStringInfo(&row);
	for (int i = 0; i < a->text->desc->natts; i++)
		appendStringInfo(&row, "%s%s", i > 0 ? ", " : "",
						 quote_identifier(get_attname(relid, a->text->attnums[i], false)));
	return psprintf(DELETE_EQUAL_ROWS_SQL, bifang_qualified_name(relid), narrowed, row.data,
					row.data);
}

static void
delete_equal_rows(const Applying *a, const List *rows)
{
	ArrayBuildState *texts = initArrayResult(TEXTOID, CurrentMemoryContext, false);
	Oid types[2] = {TEXTARRAYOID, INT4OID};
	Datum arguments[2] = {0};
	const char *sql = delete_sql(a, narrowing(a, rows, &types[1], &arguments[1]));
	BifangSpiRows deleted;

	bifang_foreach (Removed, removed, rows)
		(void) accumArrayResult(texts, CStringGetTextDatum(removed->text), false, TEXTOID,
								CurrentMemoryContext);
	arguments[0] = makeArrayResult(texts, CurrentMemoryContext);
	deleted = bifang_mirror_change(
		&(BifangSpiQuery){.sql = sql, .n_args = 2, .types = types, .args = arguments});
	for (uint64 i = 0; i < deleted.n; i++)
	{
		const char *text = bifang_spi_text(&deleted, i, 1);
		Removed *r = hash_search(a->removed, (const void *) &text, HASH_FIND, NULL);

		r->count -= DatumGetInt64(bifang_spi_value(&deleted, i, 2));
	}
}

static void
delete_removed(Applying *a)
{
	const List *rows = still_removed(a);
	TupleTableSlot *row = MakeSingleTupleTableSlot(a->stored->tts_tupleDescriptor, &TTSOpsVirtual);

	delete_equal_rows(a, rows);
	bifang_foreach (Removed, r, rows)
	{
		if (r->count > 0)
			bifang_replay_refuse("It lacks a row that its source has changed.");
		for (; r->count < 0; r->count++)
		{
			CHECK_FOR_INTERRUPTS();
			insert(a, ExecCopySlot(row, ExecStoreMinimalTuple(r->row, a->stored, false)));
		}
	}
	end_inserts(a);
}

void
bifang_replay_by_values(BifangReplay *r, Relation target)
{
	Applying a = {.target = target,
				  .text = bifang_row_text_new(r->now, target),
				  .cxt = AllocSetContextCreate(CurrentMemoryContext, "bifang removed rows",
											   ALLOCSET_DEFAULT_SIZES),
				  .stored = MakeSingleTupleTableSlot(CreateTupleDescCopy(RelationGetDescr(target)),
													 &TTSOpsMinimalTuple)};
	HASHCTL how = {.keysize = sizeof(char *),
				   .entrysize = sizeof(Removed),
				   .hash = hash_text,
				   .match = compare_texts,
				   .hcxt = a.cxt};

	a.removed = hash_create("bifang removed rows", 64, &how,
							HASH_ELEM | HASH_FUNCTION | HASH_COMPARE | HASH_CONTEXT);
	bifang_replay_rows(r, true, note_removed, &a);
	bifang_replay_rows(r, false, add_row, &a);
	end_inserts(&a);
	if (a.n_removed > 0)
		delete_removed(&a);
	MemoryContextDelete(a.cxt);
}

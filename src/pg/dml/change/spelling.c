/*
 * pg/dml/change/spelling.c: see spelling.h.
 *
 * The row's value is read again, converted to the column's type and stored as a writer would store
 * it. Large statements take their rows in the files' order, so one batch is kept for the next row.
 */
#include "pg/dml/change/spelling.h"

#include "access/sysattr.h"
#include "catalog/pg_type.h"
#include "utils/datum.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"

#include "pg/catalog/type_chooser.h"
#include "pg/convert/declared.h"
#include "pg/convert/out.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "scan/data_file.h"

typedef struct Column
{
	const BifangColumnIn *in;
	BifangOut *declared;
	/* The stored value and the one that would be stored, in a type that keeps strings as they are.
	 */
	BifangOut *theirs;
	BifangOut *ours;
} Column;

struct BifangSpelling
{
	MemoryContext cxt;
	MemoryContext row_cxt;
	List *columns; /* Column * */
	BfProjection projection;

	BfArena *arena; /* has the reader */
	const BfIceDataFile *file;
	BfRange range;
	BfRangeSet rows;
	BfRowFilter filter;
	BfReader *reader;
	const BfBatch *batch; /* NULL: none has been read */
	int64 first;		  /* the position of its first row */
};

static bool
has_string(const BfField *f)
{
	for (int32 i = 0; i < f->n_children; i++)
		if (has_string(&f->children[i]))
			return true;
	return f->type.kind == BF_KIND_STRING;
}

/* A nested value that is read as JSON has its strings as they are. */
static bool
may_respell(const BfField *f, Oid declared)
{
	const Oid base = getBaseType(declared);
	const Oid leaf = type_is_array(base) ? getBaseType(get_element_type(base)) : base;

	return has_string(f) && leaf != TEXTOID && leaf != VARCHAROID && leaf != BYTEAOID &&
		   leaf != JSONOID && !(f->n_children > 0 && base == JSONBOID);
}

static Column *
new_column(const BifangColumnIn *in, Oid relid)
{
	BifangOutWhat what = {.field = in->field,
						  .typid = in->field->n_children > 0 ? JSONBOID : BYTEAOID,
						  .typmod = -1,
						  .column = in->name,
						  .hide_values = true};
	Column *c = BIFANG_NEW(Column, in, .theirs = bifang_out_new(CurrentMemoryContext, &what),
						   .ours = bifang_out_new(CurrentMemoryContext, &what));
	Oid collation;

	get_atttypetypmodcoll(relid, in->attnum, &what.typid, &what.typmod, &collation);
	what.chooser = bifang_type_chooser(relid, what.typid);
	what.is_literal = bifang_column_is_literal(relid, in->attnum);
	what.is_sample = true;
	c->declared = bifang_out_new(CurrentMemoryContext, &what);
	return c;
}

BifangSpelling *
bifang_spelling_new(const BifangBinding *to, const Bitmapset *assigned)
{
	const BifangTable *t = &to->table;
	List *columns = NIL;
	int32 *fields;

	if (t->row.creator == NULL && bf_ice_property(t->ice->metadata, BIFANG_ORIGIN_PROPERTY) != NULL)
		return NULL;
	fields = palloc(sizeof *fields * (Size) to->n_cols);
	for (int32 i = 0; i < to->n_cols; i++)
	{
		const BifangColumnIn *in = &to->cols[i];

		if (in->attnum == 0 ||
			bms_is_member(in->attnum - FirstLowInvalidHeapAttributeNumber, assigned) ||
			bf_ice_property(t->ice->metadata, bifang_declared_key(in->field->id)) != NULL ||
			!may_respell(in->field, get_atttype(t->options.relid, in->attnum)))
			continue;
		fields[list_length(columns)] = i;
		columns = lappend(columns, new_column(in, t->options.relid));
	}
	if (columns == NIL)
		return NULL;
	return BIFANG_NEW(
		BifangSpelling, CurrentMemoryContext,
		AllocSetContextCreate(CurrentMemoryContext, "bifang spelling", ALLOCSET_DEFAULT_SIZES),
		columns, {to->target.schema, fields, list_length(columns)});
}

static void
open_at(BifangSpelling *s, const BfIceTable *t, const BfIceDataFile *f, int64 row)
{
	if (s->arena != NULL)
		bifang_arena_free(s->arena);
	s->arena = bifang_arena(s->cxt, "stored strings", BIFANG_ARENA_MAX_SCAN);
	s->file = f;
	s->batch = NULL;
	s->range = (BfRange){row, row + BF_BATCH_ROWS - 1};
	s->rows = (BfRangeSet){1, &s->range};
	s->filter = (BfRowFilter){.rows = &s->rows};
	BIFANG_CALL(bf_scan_data_file_filtered, s->arena, t, f, &s->projection, &s->filter, &s->reader);
	bifang_foreach (const Column, c, s->columns)
	{
		bifang_out_begin(c->declared, f->path);
		bifang_out_begin(c->theirs, f->path);
	}
}

/* Returns the row's place in s->batch. Only Parquet numbers its rows; other readers give all. */
static int32
seek(BifangSpelling *s, const BfIceTable *t, const BfIceDataFile *f, int64 row)
{
	if (s->batch == NULL || s->file != f || row < Max(s->first, s->range.first) ||
		row > s->range.last)
		open_at(s, t, f, row);
	while (s->batch == NULL || row >= s->first + s->batch->n_rows)
	{
		const int64 next = s->batch != NULL ? s->first + s->batch->n_rows : 0;

		BIFANG_CALL(s->reader->next, s->reader, &s->batch);
		if (s->batch == NULL)
			elog(ERROR, "data file \"%s\" has no row " INT64_FORMAT, f->path, row);
		s->first = s->batch->first_row >= 0 ? s->batch->first_row : next;
	}
	return (int32) (row - s->first);
}

static bool
is_respelled(const Column *c, const BfVector *stored, int32 at)
{
	const BifangRowNumbers row = {NULL, at, 1};
	BfArena *bytes;
	Datum value, theirs, ours;
	bool is_null;
	BfVector again;

	if (bifang_out_convert(c->declared, stored, &row, &value, &is_null))
		return false;
	bytes = bifang_arena(CurrentMemoryContext, "a string", BIFANG_ARENA_MAX_SCAN);
	BIFANG_CALL(bf_vector_init_field, bytes, &again, c->in->field, 1);
	bifang_in_store(c->in, &again, 0, value, false, bytes);
	again.n = 1;
	(void) bifang_out_convert(c->theirs, stored, &row, &theirs, &is_null);
	(void) bifang_out_convert(c->ours, &again, &(BifangRowNumbers){NULL, 0, 1}, &ours, &is_null);
	return !datum_image_eq(theirs, ours, false, -1);
}

int32
bifang_spelling_find(BifangSpelling *s, const BfIceTable *t, const BfIceDataFile *f, int64 row)
{
	const int32 at = seek(s, t, f, row);
	const MemoryContext caller = MemoryContextSwitchTo(s->row_cxt);
	int32 field = -1;

	bifang_foreach (const Column, c, s->columns)
		if (field < 0 && is_respelled(c, &s->batch->cols[foreach_current_index(c)], at))
			field = s->projection.fields[foreach_current_index(c)];
	MemoryContextSwitchTo(caller);
	MemoryContextReset(s->row_cxt);
	return field;
}

/*
 * pg/catalog/rows/mapper.c: see mapper.h.
 */
#include "pg/catalog/rows/mapper.h"

#include <limits.h>

#include "access/table.h"
#include "access/xact.h"
#include "catalog/namespace.h"
#include "nodes/value.h"
#include "utils/array.h"
#include "utils/builtins.h"
#include "utils/fmgroids.h"
#include "utils/inval.h"
#include "utils/lsyscache.h"
#include "utils/snapmgr.h"
#include "utils/timestamp.h"

#include "pg/server/pins.h"

#define COLUMNS_MAX 48
#define OFFSET_OF(entry) ((entry) &0xFFFF)
#define SIZE_OF(entry) ((entry) >> 16 & 0xFF)
#define FORM_OF(entry) ((entry) &0xFF000000)

/* ---- values ---- */

static bool
is_list(Oid typid)
{
	return typid == TEXTARRAYOID || typid == OIDARRAYOID || typid == INT4ARRAYOID;
}

List *
bifang_array_list(Datum array, Oid element)
{
	ArrayIterator each = array_create_iterator(DatumGetArrayTypeP(array), 0, NULL);
	List *list = NIL;
	Datum value;
	bool isnull;

	while (array_iterate(each, &value, &isnull))
		if (!isnull)
			list = element == TEXTOID  ? lappend(list, makeString(TextDatumGetCString(value)))
				   : element == OIDOID ? lappend_oid(list, DatumGetObjectId(value))
									   : lappend_int(list, DatumGetInt32(value));
	array_free_iterator(each);
	return list;
}

static Datum
array_of(const List *list, Oid element)
{
	ArrayBuildState *array = initArrayResult(element, CurrentMemoryContext, false);
	ListCell *lc;

	foreach (lc, list)
		(void) accumArrayResult(array,
								element == TEXTOID	? CStringGetTextDatum(strVal(lfirst(lc)))
								: element == OIDOID ? ObjectIdGetDatum(lfirst_oid(lc))
													: Int32GetDatum(lfirst_int(lc)),
								false, element, CurrentMemoryContext);
	return makeArrayResult(array, CurrentMemoryContext);
}

/* One that is gone gets an OID that is valid, but nobody's. */
static Oid
schema_named(Name name)
{
	const Oid schema = get_namespace_oid(NameStr(*name), true);

	return OidIsValid(schema) ? schema : OID_MAX;
}

static Datum
name_datum(const char *name)
{
	return DirectFunctionCall1(namein, CStringGetDatum(name != NULL ? name : ""));
}

static bool
is_text(Form_pg_attribute att, Size entry)
{
	return att->atttypid == TEXTOID || att->atttypid == VARCHAROID ||
		   FORM_OF(entry) == BIFANG_AS_TEXT;
}

static void
read_field(Form_pg_attribute att, Size entry, Datum value, char *object)
{
	void *member = object + OFFSET_OF(entry);

	if (FORM_OF(entry) >= BIFANG_NO_MEMBER || FORM_OF(entry) == BIFANG_AS_VIEW)
		return;
	if (att->attlen > 0 && att->attbyval)
	{
		Assert(SIZE_OF(entry) == 0 || SIZE_OF(entry) == att->attlen);
		store_att_byval(member, value, att->attlen);
	}
	else if (FORM_OF(entry) == BIFANG_AS_PRESENCE)
		*(bool *) member = true;
	else if (FORM_OF(entry) == BIFANG_AS_PATH)
		*(char **) member = bifang_rows_full_path(TextDatumGetCString(value));
	else if (is_text(att, entry))
		*(char **) member = TextDatumGetCString(value);
	else if (att->atttypid == NAMEOID)
		*(Oid *) member = schema_named(DatumGetName(value));
	else if (is_list(att->atttypid) && FORM_OF(entry) != BIFANG_AS_DATUM)
		*(List **) member = bifang_array_list(value, get_element_type(att->atttypid));
	else
		*(Datum *) member = PointerGetDatum(PG_DETOAST_DATUM_COPY(value));
}

static Datum
number_value(Form_pg_attribute att, Size entry, const void *member, bool *isnull)
{
	const Datum value = fetch_att(member, true, att->attlen);
	const int64 number = att->attlen == sizeof(int64) ? DatumGetInt64(value) : DatumGetInt32(value);

	Assert(SIZE_OF(entry) == 0 || SIZE_OF(entry) == att->attlen);
	*isnull = FORM_OF(entry) == BIFANG_NULL_IF_ZERO ? number <= 0
			  : FORM_OF(entry) == BIFANG_NULL_IF_NEGATIVE
				  ? number < 0
				  : number == 0 && !att->attnotnull && att->atttypid == TIMESTAMPTZOID;
	return value;
}

static Datum
field_value(Form_pg_attribute att, Size entry, const char *object, bool *isnull)
{
	const void *member = object + OFFSET_OF(entry);
	const BfView *view = member;
	const char *pointer;

	*isnull = FORM_OF(entry) == BIFANG_NO_MEMBER || FORM_OF(entry) == BIFANG_AS_PRESENCE;
	if (*isnull || FORM_OF(entry) == BIFANG_NOW)
		return *isnull ? 0 : TimestampTzGetDatum(GetCurrentTimestamp());
	if (att->atttypid == NAMEOID)
		return name_datum(get_namespace_name(*(const Oid *) member));
	if (att->attlen > 0)
		return number_value(att, entry, member, isnull);
	if (is_list(att->atttypid) && FORM_OF(entry) != BIFANG_AS_DATUM)
		return array_of(*(List *const *) member, get_element_type(att->atttypid));
	pointer =
		FORM_OF(entry) == BIFANG_AS_VIEW ? (const char *) view->ptr : *(const char *const *) member;
	*isnull = pointer == NULL && !att->attnotnull;
	if (*isnull)
		return 0;
	if (FORM_OF(entry) == BIFANG_AS_VIEW)
		return PointerGetDatum(cstring_to_text_with_len(pointer, (int) view->len));
	if (FORM_OF(entry) == BIFANG_AS_PATH)
		return bifang_rows_path_datum(bifang_rows_stored_path(pointer));
	return is_text(att, entry) ? CStringGetTextDatum(pointer != NULL ? pointer : "")
							   : PointerGetDatum(pointer);
}

/* ---- reading ---- */

static void *
read_row(const BifangFields *f, Relation rel, HeapTuple tuple, void *object)
{
	const int n = RelationGetDescr(rel)->natts == f->n - f->n_new ? f->n - f->n_new : f->n;
	Datum values[COLUMNS_MAX];
	bool nulls[COLUMNS_MAX];

	Assert(f->n <= COLUMNS_MAX);
	bifang_rows_read(rel, tuple, n, values, nulls);
	memset(object, 0, f->size);
	for (int i = 0; i < n; i++)
		if (!nulls[i])
			read_field(TupleDescAttr(RelationGetDescr(rel), i), f->offsets[i], values[i], object);
	if (f->row != BIFANG_NO_MEMBER)
		memcpy((char *) object + OFFSET_OF(f->row), &tuple->t_self, sizeof tuple->t_self);
	return object;
}

/* Returns the number of scan keys. */
static int
make_keys(Relation index, const BifangLookup *lookup, ScanKey keys)
{
	int n = 0;

	for (int i = 0; i < (int) lengthof(lookup->key) && OidIsValid(lookup->key[i].type); i++)
	{
		const BifangKeyMatch *m = &lookup->key[i];
		const AttrNumber column = index->rd_index->indkey.values[i];

		Assert(i < index->rd_index->indnkeyatts);
		if (m->type == INT8OID)
			bifang_rows_key_int8(&keys[n], column, m->low);
		else if (m->type == TEXTOID)
			bifang_rows_key_text(&keys[n], column, m->text);
		else if (m->type == OIDOID)
			ScanKeyInit(&keys[n], column, BTEqualStrategyNumber, F_OIDEQ, ObjectIdGetDatum(m->low));
		else if (m->type == CHAROID)
			ScanKeyInit(&keys[n], column, BTEqualStrategyNumber, F_CHAREQ, CharGetDatum(m->low));
		else
			bifang_rows_key_between(&keys[n++], column, m->low, m->high);
		n++;
	}
	return n;
}

static void
open_table(BifangCursor *c, const BifangFields *f, Oid relid, const BifangLookup *lookup)
{
	*c = (BifangCursor){f, .snap = lookup->snap, .keeps_lock = lookup->lock != NoLock,
						.backward = lookup->backward};
	c->rel = table_open(relid, c->keeps_lock ? lookup->lock : AccessShareLock);
	c->owns_snap = c->snap == NULL && lookup->sees != BIFANG_SEES_UNCOMMITTED;
	InitDirtySnapshot(c->dirty);
	if (c->owns_snap)
		c->snap =
			RegisterSnapshot(lookup->sees == BIFANG_SEES_WORK	   ? bifang_work_snapshot()
							 : lookup->sees == BIFANG_SEES_CATALOG ? GetCatalogSnapshot(relid)
																   : bifang_newest_snapshot());
	else if (c->snap == NULL)
		c->snap = &c->dirty;
}

void
bifang_cursor_open(BifangCursor *c, const BifangFields *f, const BifangLookup *lookup)
{
	ScanKeyData keys[2 * lengthof(lookup->key)];
	Relation index;

	open_table(c, f, bifang_rows_relid(f->table), lookup);
	index = lookup->index != NULL ? index_open(bifang_rows_relid(lookup->index), AccessShareLock)
								  : NULL;
	c->rows = bifang_rows_begin_on(c->rel, index, c->snap,
								   index != NULL ? make_keys(index, lookup, keys) : 0, keys);
	c->rows.close_index = index != NULL;
}

bool
bifang_cursor_next(BifangCursor *c, void *out)
{
	c->tuple = c->backward ? bifang_rows_previous(&c->rows) : bifang_rows_next(&c->rows);
	if (c->tuple != NULL && out != NULL)
		(void) read_row(c->fields, c->rel, c->tuple, out);
	return c->tuple != NULL;
}

void *
bifang_cursor_row(const BifangCursor *c)
{
	return read_row(c->fields, c->rel, c->tuple, palloc(c->fields->size));
}

Datum
bifang_cursor_value(const BifangCursor *c, AttrNumber column)
{
	bool isnull;
	const Datum value = heap_getattr(c->tuple, column, RelationGetDescr(c->rel), &isnull);

	return isnull ? 0 : value;
}

bool
bifang_cursor_is_own(const BifangCursor *c)
{
	return TransactionIdIsCurrentTransactionId(HeapTupleHeaderGetXmin(c->tuple->t_data));
}

void
bifang_cursor_close(BifangCursor *c)
{
	bifang_rows_end(&c->rows);
	if (c->owns_snap)
		UnregisterSnapshot(c->snap);
	table_close(c->rel, c->keeps_lock ? NoLock : AccessShareLock);
}

bool
bifang_fields_find(const BifangFields *f, const BifangLookup *lookup, void *out)
{
	BifangCursor c;
	bool found;

	bifang_cursor_open(&c, f, lookup);
	found = bifang_cursor_next(&c, out);
	bifang_cursor_close(&c);
	return found;
}

List *
bifang_fields_list(const BifangFields *f, const BifangLookup *lookup)
{
	List *found = NIL;
	BifangCursor c;

	bifang_cursor_open(&c, f, lookup);
	while (bifang_cursor_next(&c, NULL))
		found = lappend(found, bifang_cursor_row(&c));
	bifang_cursor_close(&c);
	return found;
}

List *
bifang_fields_read(const BifangFields *f, const char *index, AttrNumber column, Oid oid,
				   bool *is_own)
{
	const Oid relid = bifang_rows_find(f->table);
	List *found = NIL;
	ScanKeyData key;
	BifangCursor c;

	if (!OidIsValid(relid))
		return NIL;
	open_table(&c, f, relid, &(BifangLookup){0});
	AcceptInvalidationMessages();
	if (column != InvalidAttrNumber &&
		TupleDescAttr(RelationGetDescr(c.rel), column - 1)->atttypid == NAMEOID)
		ScanKeyInit(&key, column, BTEqualStrategyNumber, F_NAMEEQ,
					name_datum(get_namespace_name(oid)));
	else
		ScanKeyInit(&key, column, BTEqualStrategyNumber, F_OIDEQ, ObjectIdGetDatum(oid));
	c.rows = bifang_rows_begin(c.rel, index, c.snap, column != InvalidAttrNumber, &key);
	while (bifang_cursor_next(&c, NULL))
	{
		found = lappend(found, f->n > 0 ? bifang_cursor_row(&c) : NULL);
		if (is_own != NULL)
			*is_own = bifang_cursor_is_own(&c);
	}
	bifang_cursor_close(&c);
	return found;
}

/* ---- writing ---- */

static HeapTuple
form_row(const BifangFields *f, Relation rel, const void *object, const char *schema)
{
	TupleDesc desc = RelationGetDescr(rel);
	Datum values[COLUMNS_MAX];
	bool nulls[COLUMNS_MAX];
	HeapTuple tuple;

	if (desc->natts > f->n)
		elog(ERROR, "\"bifang.%s\" has more columns than this library knows", f->table);
	for (int i = 0; i < desc->natts; i++)
		values[i] = field_value(TupleDescAttr(desc, i), f->offsets[i], object, &nulls[i]);
	if (schema != NULL)
		values[0] = name_datum(schema);
	tuple = heap_form_tuple(desc, values, nulls);
	/* Views can be large, and a statement can write many. */
	for (int i = 0; i < desc->natts; i++)
		if (FORM_OF(f->offsets[i]) == BIFANG_AS_VIEW && !nulls[i])
			pfree(DatumGetPointer(values[i]));
	return tuple;
}

static ItemPointerData
insert_row(Relation rel, HeapTuple tuple, CommandId cid)
{
	BifangInserter *in = bifang_inserter_begin(rel);
	const ItemPointerData row = bifang_inserter_put_tuple(in, tuple, cid);

	bifang_inserter_end(in);
	return row;
}

ItemPointerData
bifang_fields_insert_at(const BifangFields *f, const void *object, CommandId cid)
{
	Relation rel = bifang_rows_open(f->table, RowExclusiveLock);
	const ItemPointerData row = insert_row(rel, form_row(f, rel, object, NULL), cid);

	table_close(rel, NoLock);
	return row;
}

void
bifang_fields_insert(const BifangFields *f, const void *object)
{
	(void) bifang_fields_insert_at(f, object, GetCurrentCommandId(true));
}

void
bifang_cursor_update(const BifangCursor *c, const void *object, ...)
{
	TupleDesc desc = RelationGetDescr(c->rel);
	const Size *entries = c->fields->offsets;
	Datum values[COLUMNS_MAX];
	bool nulls[COLUMNS_MAX];
	int columns[COLUMNS_MAX];
	const char *member;
	va_list members;
	int n = 0;

	va_start(members, object);
	while ((member = va_arg(members, const char *)) != NULL)
	{
		int i = 0;

		while (FORM_OF(entries[i]) >= BIFANG_NO_MEMBER ||
			   (const char *) object + OFFSET_OF(entries[i]) != member)
			i++;
		Assert(i < desc->natts);
		values[n] = field_value(TupleDescAttr(desc, i), entries[i], object, &nulls[n]);
		columns[n++] = i + 1;
	}
	va_end(members);
	bifang_rows_update(c->rel, &c->tuple->t_self,
					   n == 0
						   ? form_row(c->fields, c->rel, object, NULL)
						   : heap_modify_tuple_by_cols(c->tuple, desc, n, columns, values, nulls));
}

void
bifang_cursor_delete(const BifangCursor *c)
{
	bifang_rows_delete(c->rel, &c->tuple->t_self);
}

int64
bifang_fields_delete_all(const BifangFields *f, const BifangLookup *lookup)
{
	BifangLookup writing = *lookup;
	int64 n = 0;
	BifangCursor c;

	writing.lock = RowExclusiveLock;
	bifang_cursor_open(&c, f, &writing);
	for (; bifang_cursor_next(&c, NULL); n++)
		bifang_cursor_delete(&c);
	bifang_cursor_close(&c);
	return n;
}

static ItemPointerData
row_of(const BifangFields *f, const void *object)
{
	ItemPointerData row;

	Assert(f->row != BIFANG_NO_MEMBER);
	memcpy(&row, (const char *) object + OFFSET_OF(f->row), sizeof row);
	return row;
}

bool
bifang_fields_take(const BifangFields *f, const void *object, bool wait)
{
	Relation rel = bifang_rows_open(f->table, RowExclusiveLock);
	HeapTupleData tuple = {.t_self = row_of(f, object)};
	const bool is_taken = wait ? bifang_rows_lock(rel, &tuple) : bifang_rows_try_lock(rel, &tuple);

	if (is_taken)
		bifang_rows_delete(rel, &tuple.t_self);
	table_close(rel, NoLock);
	return is_taken;
}

void
bifang_fields_write_in(const BifangFields *f, const void *object, const char *schema)
{
	Relation rel = bifang_rows_open(f->table, RowExclusiveLock);
	HeapTuple tuple = form_row(f, rel, object, schema);
	ItemPointerData row = row_of(f, object);

	if (ItemPointerIsValid(&row))
		bifang_rows_update(rel, &row, tuple);
	else
		(void) insert_row(rel, tuple, GetCurrentCommandId(true));
	table_close(rel, NoLock);
	CommandCounterIncrement();
}

void
bifang_fields_write(const BifangFields *f, const void *object)
{
	bifang_fields_write_in(f, object, NULL);
}

void
bifang_fields_delete(const BifangFields *f, const void *object)
{
	Relation rel = bifang_rows_open(f->table, RowExclusiveLock);
	ItemPointerData row = row_of(f, object);

	if (ItemPointerIsValid(&row))
		bifang_rows_delete(rel, &row);
	table_close(rel, NoLock);
	CommandCounterIncrement();
}

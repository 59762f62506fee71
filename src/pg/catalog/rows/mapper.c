/*
 * pg/catalog/rows/mapper.c: see mapper.h.
 */
#include "pg/catalog/rows/mapper.h"

#include "access/table.h"
#include "access/xact.h"
#include "catalog/namespace.h"
#include "catalog/pg_type.h"
#include "nodes/value.h"
#include "utils/array.h"
#include "utils/builtins.h"
#include "utils/datum.h"
#include "utils/fmgroids.h"
#include "utils/inval.h"
#include "utils/lsyscache.h"
#include "utils/snapmgr.h"

#include "pg/catalog/rows/rows.h"

static bool
is_list(Oid typid)
{
	return typid == TEXTARRAYOID || typid == OIDARRAYOID || typid == INT4ARRAYOID;
}

static List *
list_of(Datum array, Oid element)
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

static void
read_field(Form_pg_attribute att, Datum value, void *member)
{
	if (att->atttypid == TEXTOID)
		*(char **) member = TextDatumGetCString(value);
	else if (att->atttypid == NAMEOID)
		*(Oid *) member = schema_named(DatumGetName(value));
	else if (is_list(att->atttypid))
		*(List **) member = list_of(value, get_element_type(att->atttypid));
	else if (att->attlen < 0)
		*(Datum *) member = datumCopy(value, false, -1);
	else
		store_att_byval(member, value, att->attlen);
}

static Datum
field_value(Form_pg_attribute att, const void *member, bool *isnull)
{
	Datum value;

	*isnull = false;
	if (att->atttypid == NAMEOID)
		return name_datum(get_namespace_name(*(const Oid *) member));
	if (is_list(att->atttypid))
		return array_of(*(List *const *) member, get_element_type(att->atttypid));
	value = att->attlen < 0 ? *(const Datum *) member : fetch_att(member, true, att->attlen);
	*isnull =
		value == 0 && !att->attnotnull && (att->attlen < 0 || att->atttypid == TIMESTAMPTZOID);
	if (att->atttypid == TEXTOID)
		return CStringGetTextDatum(value != 0 ? *(const char *const *) member : "");
	return value;
}

static void *
read_row(const BifangFields *f, TupleDesc desc, HeapTuple tuple)
{
	char *object = palloc0(f->size);

	for (int i = 0; i < Min(f->n, desc->natts); i++)
	{
		bool isnull;
		Datum value = heap_getattr(tuple, i + 1, desc, &isnull);

		if (!isnull)
			read_field(TupleDescAttr(desc, i), value, object + f->offsets[i]);
	}
	memcpy(object + f->row, &tuple->t_self, sizeof tuple->t_self);
	return object;
}

List *
bifang_fields_read(const BifangFields *f, const char *index, AttrNumber column, Oid oid,
				   bool *is_own)
{
	const Oid relid = bifang_rows_find(f->table);
	List *found = NIL;
	ScanKeyData key;
	Relation rel;
	Snapshot snap;
	BifangRows rows;
	HeapTuple tuple;

	if (!OidIsValid(relid))
		return NIL;
	rel = table_open(relid, AccessShareLock);
	snap = RegisterSnapshot(GetLatestSnapshot());
	AcceptInvalidationMessages();
	if (column != InvalidAttrNumber &&
		TupleDescAttr(RelationGetDescr(rel), column - 1)->atttypid == NAMEOID)
		ScanKeyInit(&key, column, BTEqualStrategyNumber, F_NAMEEQ,
					name_datum(get_namespace_name(oid)));
	else
		ScanKeyInit(&key, column, BTEqualStrategyNumber, F_OIDEQ, ObjectIdGetDatum(oid));
	rows = bifang_rows_begin(rel, index, snap, column != InvalidAttrNumber, &key);
	while ((tuple = bifang_rows_next(&rows)) != NULL)
	{
		found = lappend(found, read_row(f, RelationGetDescr(rel), tuple));
		if (is_own != NULL)
			*is_own = TransactionIdIsCurrentTransactionId(HeapTupleHeaderGetXmin(tuple->t_data));
	}
	bifang_rows_end(&rows);
	UnregisterSnapshot(snap);
	table_close(rel, AccessShareLock);
	return found;
}

static ItemPointerData
row_of(const BifangFields *f, const void *object)
{
	ItemPointerData row;

	memcpy(&row, (const char *) object + f->row, sizeof row);
	return row;
}

void
bifang_fields_write_in(const BifangFields *f, const void *object, const char *schema)
{
	Relation rel = bifang_rows_open(f->table, RowExclusiveLock);
	TupleDesc desc = RelationGetDescr(rel);
	ItemPointerData row = row_of(f, object);
	Datum *values = palloc((Size) f->n * sizeof *values);
	bool *nulls = palloc((Size) f->n * sizeof *nulls);

	if (desc->natts > f->n)
		elog(ERROR, "\"bifang.%s\" has more columns than this library knows", f->table);
	for (int i = 0; i < desc->natts; i++)
		values[i] =
			field_value(TupleDescAttr(desc, i), (const char *) object + f->offsets[i], &nulls[i]);
	if (schema != NULL)
		values[0] = name_datum(schema);
	if (ItemPointerIsValid(&row))
		bifang_rows_update(rel, &row, heap_form_tuple(desc, values, nulls));
	else
		bifang_rows_insert(rel, values, nulls);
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

/*
 * pg/table/write/partition.c: see partition.h.
 */
#include "pg/table/write/partition.h"

#include "catalog/pg_type.h"
#include "lib/stringinfo.h"
#include "options/layout.h"
#include "parser/scansup.h"
#include "utils/builtins.h"
#include "utils/memutils.h"

#include "pg/catalog/option/options.h"
#include "pg/convert/typemap.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/host.h"

List *
bifang_partition_list(ArrayType *elements)
{
	List *result = NIL;
	Datum *values;
	bool *nulls;
	int n;

	deconstruct_array(elements, TEXTOID, -1, false, TYPALIGN_INT, &values, &nulls, &n);
	for (int i = 0; i < n; i++)
	{
		if (nulls[i])
			ereport(ERROR, (errcode(ERRCODE_NULL_VALUE_NOT_ALLOWED),
							errmsg("partition_by must not contain nulls")));
		result = lappend(result, TextDatumGetCString(values[i]));
	}
	return result;
}

List *
bifang_partition_split(const char *text)
{
	const char *rest = bifang_spelled_list(text);
	List *parts = NIL;

	if (rest[strspn(rest, " \t\r\n")] == '\0')
		return NIL;
	while (rest != NULL)
	{
		const BfView part = bf_layout_next(&rest);

		parts = lappend(parts, pnstrdup((const char *) part.ptr, part.len));
	}
	return parts;
}

/* Returns the index of its column. */
static int32_t
resolve_element(const BfSchema *schema, const char *text, bool is_sorted, BfLayoutElement *e)
{
	const char *verb = is_sorted ? "sort" : "partition";
	BfRefusal *r = bifang_refusal();
	const char *column;
	BfError err = {0};
	BfType result;
	int32_t i;

	bifang_check_refusal(bf_layout_parse(text, is_sorted, e, r), r);
	e->transform_text = pstrdup(e->transform_text);
	column = e->is_quoted ? pstrdup(e->column)
						  : downcase_identifier(e->column, (int) strlen(e->column), false, false);
	i = bf_fields_find(schema->fields, schema->n_fields, bifang_to_utf8(column));
	if (i < 0)
		ereport(ERROR,
				(errcode(ERRCODE_UNDEFINED_COLUMN),
				 errmsg("cannot %s by \"%s\": column \"%s\" does not exist", verb, text, column)));
	if (bf_transform_result_type(e->transform, schema->fields[i].type, &result, &err) != BF_OK)
		ereport(ERROR, (errcode(ERRCODE_DATATYPE_MISMATCH),
						errmsg("cannot %s by \"%s\": %s does not take column \"%s\" of type %s",
							   verb, text, e->transform_text, column,
							   bifang_type_text(schema->fields[i].type))));
	return i;
}

BfIceSpec *
bifang_partition_spec(const BfSchema *schema, List *elements)
{
	BfIceSpec *spec = palloc0(sizeof *spec);
	ListCell *lc;

	spec->fields = palloc0(sizeof *spec->fields * (Size) Max(list_length(elements), 1));
	foreach (lc, elements)
	{
		BfIcePartitionField *f = &spec->fields[spec->n_fields++];
		BfLayoutElement e;
		BfRefusal *r;

		f->source_id = schema->fields[resolve_element(schema, lfirst(lc), false, &e)].id;
		f->transform_text = e.transform_text;
		f->transform = e.transform;
		r = bifang_refusal();
		bifang_check_refusal(bf_layout_check_last(spec, lfirst(lc), r), r);
	}
	return spec;
}

void
bifang_partition_warn(const BfSchema *schema, const BfIceSpec *spec)
{
	for (const BfIcePartitionField *f = spec->fields; f < spec->fields + spec->n_fields; f++)
	{
		const BfField *column = &schema->fields[bf_schema_find_id(schema, f->source_id)];
		const char *name = bifang_shown(column->name);

		if (f->transform.kind == BF_TRANSFORM_IDENTITY &&
			(column->type.kind == BF_KIND_TIMESTAMP || column->type.kind == BF_KIND_TIMESTAMPTZ))
			ereport(
				WARNING,
				(errmsg("each timestamp in column \"%s\" gets a partition and a file of its own",
						name),
				 errhint("Partition by day(%s) instead. bifang.set_partitioning() changes an "
						 "existing table.",
						 quote_identifier(name))));
	}
}

/* False: no text can say it. */
static bool
append_element(StringInfo s, const BfSchema *schema, int32 at, BfTransform transform)
{
	const char *column = at < 0 ? NULL : bifang_from_utf8(schema->fields[at].name);

	if (bf_transform_row(transform.kind) == NULL || column == NULL)
		return false;
	appendStringInfoString(s, s->len > 0 ? ", " : "");
	appendStringInfoString(s, BIFANG_TEXT(bf_layout_print, transform, quote_identifier(column)));
	return true;
}

/* Format version 1 leaves the transform void in place of a field that was removed. */
char *
bifang_partition_text(const BfSchema *schema, const BfIceSpec *spec)
{
	StringInfoData s;

	initStringInfo(&s);
	for (int32 i = 0; spec != NULL && i < spec->n_fields; i++)
		if (spec->fields[i].transform.kind != BF_TRANSFORM_VOID &&
			!append_element(&s, schema, bf_schema_find_id(schema, spec->fields[i].source_id),
							spec->fields[i].transform))
			return NULL;
	return s.len > 0 ? s.data : NULL;
}

char *
bifang_sort_order_text(const BfIceTable *t)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "sort order", BIFANG_ARENA_MAX_METADATA);
	BfIceSortOrder order;
	StringInfoData s;

	initStringInfo(&s);
	BIFANG_CALL(bf_ice_sort_order, a, t->metadata, &order);
	for (int32 i = 0; i < order.n_fields; i++)
		if (append_element(&s, t->schema, order.fields[i].column, order.fields[i].transform))
			appendStringInfo(&s, " %s NULLS %s", order.fields[i].descending ? "DESC" : "ASC",
							 order.fields[i].nulls_first ? "FIRST" : "LAST");
	return s.len > 0 ? s.data : NULL;
}

BfIceSortOrder *
bifang_sort_order(const BfSchema *schema, List *elements)
{
	BfIceSortOrder *order = palloc0(sizeof *order);
	ListCell *lc;

	order->fields = palloc0(sizeof *order->fields * (Size) list_length(elements));
	foreach (lc, elements)
	{
		BfIceSortField *f = &order->fields[order->n_fields++];
		BfLayoutElement e;

		f->column = resolve_element(schema, lfirst(lc), true, &e);
		f->transform = e.transform;
		f->descending = e.descending;
		f->nulls_first = e.nulls_first;
	}
	Assert(order->n_fields == list_length(elements));
	return order;
}

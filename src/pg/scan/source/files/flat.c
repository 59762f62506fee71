/*
 * pg/scan/source/files/flat.c: a table's options and columns, for the reader of CSV and JSON files
 * (read/flat/flat.h).
 *
 * Such files have no types of their own, so the reader makes vectors of the declared ones.
 */
#include "pg/scan/source/files/internal.h"

#include "access/table.h"
#include "access/transam.h"
#include "catalog/pg_type.h"
#include "utils/lsyscache.h"
#include "utils/syscache.h"
#include "utils/typcache.h"

#include "options/files.h"
#include "pg/convert/clock.h"
#include "pg/convert/typemap.h"
#include "pg/scan/source/values.h"
#include "pg/server/columns.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/host.h"

/* ---- options ---- */

const BfFlatOptions *
bifang_flat_options(const BifangOptions *o)
{
	BfFlatOptions *options = palloc(sizeof *options);
	BfRefusal *r = bifang_refusal();

	bifang_check_refusal(bf_options_flat(&o->values, options, r), r);
	options->json = bifang_format_takes(o->format, BF_OPTIONS_MEMBERS);
	options->null = o->null != NULL ? pstrdup(bifang_to_utf8(o->null)) : "";
	options->zone_dir = bifang_zone_dir();
	return options;
}

/* ---- columns ---- */

/* JSON has arrays and objects of its own. A cell has them as PostgreSQL writes them. */
static void
set_type(BfField *f, const BifangOptions *o, Form_pg_attribute att)
{
	const Oid base = getBaseType(att->atttypid);
	const char *name = f->name;

	if (!bifang_values_try_type(f, att) ||
		(!bifang_format_takes(o->format, BF_OPTIONS_MEMBERS) &&
		 (f->n_children > 0 || f->type.kind == BF_KIND_JSON ||
		  (f->type.kind == BF_KIND_STRING && f->doc == NULL && base != TEXTOID &&
		   base != VARCHAROID && base != BPCHAROID && base != NAMEOID))))
		*f = (BfField){.name = name, .type = BF_TYPE(STRING), .doc = bifang_out_by_input};
}

/* Is it a date or a timestamp, perhaps inside arrays and ranges? */
static bool
has_dates(Oid typid)
{
	for (;;)
	{
		typid = getBaseType(typid);
		if (type_is_array(typid))
			typid = get_element_type(typid);
		else if (type_is_multirange(typid))
			typid = get_multirange_range(typid);
		else if (type_is_range(typid))
			typid = get_range_subtype(typid);
		else
			return typid == DATEOID || typid == TIMESTAMPOID || typid == TIMESTAMPTZOID;
	}
}

/* Describes where the text of a value of that type has money and dates. */
static BfFlatLiteral
literal_of(Oid typid)
{
	const Oid base = getBaseType(typid);
	TupleDesc row;
	BfFlatLiteral *parts;
	int32 n = 0;

	if (has_dates(base) || base == MONEYOID)
		return (BfFlatLiteral){.content = base == MONEYOID ? BF_FLAT_MONEY : BF_FLAT_DATES};
	row = type_is_rowtype(base) ? lookup_rowtype_tupdesc_copy(base, -1) : NULL;
	parts = palloc((Size) (row != NULL ? row->natts : 2) * sizeof *parts);
	if (type_is_array(base))
		parts[n++] = literal_of(get_element_type(base));
	for (; type_is_range(base) && n < 2; n++)
		parts[n] = literal_of(get_range_subtype(base));
	for (int i = 0; row != NULL && i < row->natts; i++)
		if (!TupleDescAttr(row, i)->attisdropped)
			parts[n++] = literal_of(TupleDescAttr(row, i)->atttypid);
	for (int32 i = 0; i < n; i++)
		if (parts[i].content != BF_FLAT_AS_TYPED)
			return (BfFlatLiteral){type_is_array(base) ? BF_FLAT_ARRAY : BF_FLAT_RECORD, n, parts};
	return (BfFlatLiteral){.content = BF_FLAT_AS_TYPED};
}

/* For a type of an extension, its input function decides, as in COPY. */
static bool
may_be_empty(Oid base)
{
	static const Oid built_in[] = {TSVECTOROID, TSQUERYOID,	   XMLOID,		 VARBITOID,
								   CHAROID,		INT2VECTOROID, OIDVECTOROID, REFCURSOROID};

	for (size_t i = 0; i < lengthof(built_in); i++)
		if (base == built_in[i])
			return true;
	if (type_is_enum(base))
		return SearchSysCacheExists2(ENUMTYPOIDNAME, ObjectIdGetDatum(base), CStringGetDatum(""));
	return base >= FirstNormalObjectId && get_typtype(base) == TYPTYPE_BASE && !type_is_array(base);
}

static BfFlatLiteral
literal_of_column(const BfField *f, const BifangOptions *o, Oid typid)
{
	const Oid base = getBaseType(typid);
	bool is_preferred;
	char category;

	if (f->type.kind != BF_KIND_STRING)
		return (BfFlatLiteral){.content = BF_FLAT_AS_TYPED};
	if (bifang_format_takes(o->format, BF_OPTIONS_MEMBERS))
		return literal_of(base);
	get_type_category_preferred(typid, &category, &is_preferred);
	if (category == TYPCATEGORY_STRING)
		return (BfFlatLiteral){.content = BF_FLAT_TEXT};
	return may_be_empty(base) ? (BfFlatLiteral){.content = BF_FLAT_OR_EMPTY} : literal_of(typid);
}

void
bifang_flat_describe(BfFlatColumn *c, const BifangOptions *o, Form_pg_attribute att)
{
	set_type(&c->field, o, att);
	c->literal = literal_of_column(&c->field, o, att->atttypid);
}

void
bifang_flat_declare(BifangFilesWork *work, const BifangOptions *o)
{
	Relation rel = table_open(o->relid, AccessShareLock);
	const int n = RelationGetNumberOfAttributes(rel);
	BfFlatColumn *columns = palloc0((Size) (n + 1) * sizeof *columns);
	BfFlatTable *t = &work->set.declared;

	*t = (BfFlatTable){bifang_flat_options(o), columns, 0};
	work->declared = palloc0((Size) (n + 1) * sizeof *work->declared);
	for (int i = 0; i < n; i++)
	{
		Form_pg_attribute att = TupleDescAttr(RelationGetDescr(rel), i);
		BfFlatColumn *c = &columns[t->n_columns];
		BifangColumnOptions co;

		if (att->attisdropped || bifang_is_virtual(att->attgenerated))
			continue;
		bifang_column_options_get(o->relid, att->attnum, &co);
		if (co.meta != BF_FACT_NONE)
			continue;
		c->field.name = pstrdup(bifang_to_utf8(bifang_column_name(&co, NameStr(att->attname))));
		bifang_flat_describe(c, o, att);
		c->is_inferred =
			co.inferred != NULL &&
			strcmp(co.inferred, bifang_pg_type_text(att->atttypid, att->atttypmod)) == 0;
		c->was_inferred = co.inferred != NULL && (strcmp(co.inferred, "bigint") == 0 ||
												  strcmp(co.inferred, "numeric") == 0);
		c->number = att->attnum;
		c->occurrence = co.occurrence;
		bf_options_flat_column(&co, c);
		c->member =
			(BfValueMember){.unit = co.unit,
							.may_quote = bifang_may_read_all_rows(att->attrelid, att->attnum),
							.clock = bifang_clock_of(bifang_options_zone(o)),
							.converts_offsets = bifang_values_convert_offsets(o),
							.nulls_out_of_range = o->out_of_range == BF_RANGE_NULL};
		if (co.member != NULL && bifang_format_takes(o->format, BF_OPTIONS_MEMBERS))
			c->member.path = pstrdup(bifang_to_utf8(co.member));
		work->declared[att->attnum] = t->n_columns++;
	}
	table_close(rel, NoLock);
}

/*
 * pg/scan/read/scan_columns.c: what a scan's columns are in the lake, and how its values become
 * Datums.
 */
#include "pg/scan/read/internal.h"

#include "access/genam.h"
#include "access/table.h"
#include "catalog/pg_enum.h"
#include "catalog/pg_type.h"
#include "utils/fmgroids.h"
#include "utils/lsyscache.h"
#include "utils/syscache.h"
#include "utils/typcache.h"

#include "json/member_tree.h"
#include "pg/catalog/type_chooser.h"
#include "pg/convert/typemap.h"
#include "pg/scan/read/kind.h"
#include "pg/scan/read/unit.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/settings.h"

static void
check_meta_type(const BifangColumn *c)
{
	static const Oid types[BF_FACT_COUNT] = {
		[BF_FACT_LEDGER] = INT8OID,
		[BF_FACT_ENTRY] = INT8OID,
		[BF_FACT_TIMESTAMP] = TIMESTAMPTZOID,
		[BF_FACT_TIER] = TEXTOID,
		[BF_FACT_FILE] = TEXTOID,
		[BF_FACT_POS] = INT8OID,
		[BF_FACT_ROW_ID] = INT8OID,
		[BF_FACT_SEQUENCE] = INT8OID,
		[BF_FACT_CHANGE] = TEXTOID,
	};

	if (c->typid != types[c->number])
		ereport(ERROR, (errcode(ERRCODE_FDW_INVALID_DATA_TYPE),
						errmsg("column \"%s\" must be of type %s", c->name,
							   bifang_pg_type_text(types[c->number], -1))));
}

/* A mirror's rows have the names that labels had in the scan's snapshot. The server knows only the
 * newest names, so it would take such a text for another label. */
static void
note_enum(BifangScan *s, Oid typid)
{
	Relation rel = table_open(EnumRelationId, AccessShareLock);
	ScanKeyData key;
	SysScanDesc scan;

	if (s->work->kind->files->has_former_labels(s->work))
		ereport(ERROR,
				(errcode(ERRCODE_FDW_INVALID_DATA_TYPE),
				 errmsg("a label of an enum in \"%s\" had another name at that time", s->relname),
				 errhint("Read the column as text, through another foreign table.")));
	ScanKeyInit(&key, Anum_pg_enum_enumtypid, BTEqualStrategyNumber, F_OIDEQ,
				ObjectIdGetDatum(typid));
	scan = systable_beginscan(rel, EnumTypIdLabelIndexId, true, s->work->snap, 1, &key);
	for (HeapTuple tuple; (tuple = systable_getnext(scan)) != NULL;)
		s->cols.labels = lappend(s->cols.labels, GETSTRUCT(heap_copytuple(tuple)));
	systable_endscan(scan);
	table_close(rel, AccessShareLock);
}

static void
note_labels(BifangScan *s, Oid typid)
{
	const TypeCacheEntry *type = lookup_type_cache(getBaseType(typid), TYPECACHE_TUPDESC);
	TupleDesc members = type->tupDesc != NULL ? CreateTupleDescCopy(type->tupDesc) : NULL;

	if (type->typtype == TYPTYPE_ENUM)
		note_enum(s, type->type_id);
	if (OidIsValid(type->typelem))
		note_labels(s, type->typelem);
	for (int i = 0; members != NULL && i < members->natts; i++)
		if (!TupleDescAttr(members, i)->attisdropped)
			note_labels(s, TupleDescAttr(members, i)->atttypid);
}

void
bifang_scan_check_labels(const BifangScan *s)
{
	bifang_foreach (FormData_pg_enum, had, s->cols.labels)
		if (had->oid != GetSysCacheOid2(ENUMTYPOIDNAME, Anum_pg_enum_oid,
										ObjectIdGetDatum(had->enumtypid),
										NameGetDatum(&had->enumlabel)))
			ereport(ERROR, (errcode(ERRCODE_T_R_SERIALIZATION_FAILURE),
							errmsg("could not serialize access: a label of an enum in \"%s\" was "
								   "renamed meanwhile",
								   s->relname)));
}

void
bifang_scan_init_column(BifangScan *s, BifangColumn *c, Form_pg_attribute att)
{
	BifangColumnOptions co;

	bifang_column_options_get(s->relid, att->attnum, &co);
	c->attnum = att->attnum;
	c->typid = att->atttypid;
	c->typmod = att->atttypmod;
	c->name = pstrdup(NameStr(att->attname));
	c->source = pstrdup(bifang_column_name(&co, c->name));
	c->occurrence = co.occurrence;
	c->field_id = co.field_id;
	c->is_literal = co.lake_type == BF_LAKE_TYPE_LITERAL && bifang_type_has_own_field(c->typid);
	c->zone = co.meta == BF_FACT_NONE ? bifang_options_zone(&s->options) : NULL;
	c->vector = -1;
	c->number = -1;
	if (co.meta != BF_FACT_NONE)
	{
		c->kind = BIFANG_FROM_META;
		c->number = co.meta;
		check_meta_type(c);
		if (co.meta == BF_FACT_ENTRY || co.meta == BF_FACT_TIMESTAMP)
			s->cols.want_entry = true;
		if (co.meta == BF_FACT_ROW_ID || co.meta == BF_FACT_SEQUENCE)
			s->cols.want_lineage = true;
	}
	else
		c->kind =
			bifang_kind_of(&s->options)->column != NULL ? BIFANG_FROM_FIELD : BIFANG_FROM_NAME;
}

int32
bifang_scan_fixed_column(const BfSchema *schema, const char *what, const char *name)
{
	int32 found = bf_schema_find_name(schema, bifang_to_utf8(name));
	StringInfoData names;

	if (found >= 0)
		return found;
	initStringInfo(&names);
	for (int32 i = 0; i < schema->n_fields; i++)
		appendStringInfo(&names, "%s%s",
						 i == 0						 ? ""
						 : i == schema->n_fields - 1 ? " and "
													 : ", ",
						 bifang_shown(schema->fields[i].name));
	ereport(ERROR, (errcode(ERRCODE_FDW_COLUMN_NAME_NOT_FOUND),
					errmsg("%s has no column \"%s\"", what, name),
					errhint("Its columns are %s.", names.data)));
}

/* A value in a directory's name is read as the declared type, so types must agree by name. */
static bool
same_source(const BifangColumn *a, const BifangColumn *b)
{
	if (a->kind != BIFANG_FROM_NAME)
		return a->number == b->number;
	return strcmp(a->source, b->source) == 0 && a->occurrence == b->occurrence &&
		   a->typid == b->typid && a->typmod == b->typmod;
}

/* The vector that a column reads; columns of the same source share one. */
static int32
vector_for(BifangScan *s, const BifangColumn *c)
{
	for (const BifangColumn *earlier = s->cols.list; earlier < c; earlier++)
		if (earlier->vector >= 0 && same_source(earlier, c))
			return earlier->vector;
	Assert(s->cols.n_vectors < s->cols.n);
	s->cols.numbers[s->cols.n_vectors] = c->number;
	s->cols.names[s->cols.n_vectors] = bifang_to_utf8(c->source);
	return s->cols.n_vectors++;
}

void
bifang_scan_want_members(BifangScan *s, List *paths)
{
	Assert(!s->cols.bound && list_length(paths) == s->cols.n);
	for (BifangColumn *c = s->cols.list; c < s->cols.list + s->cols.n; c++)
	{
		List *own = list_nth(paths, (int) (c - s->cols.list));

		c->members = bifang_members_of(own);
		c->tree = c->typid == JSONBOID ? bifang_member_tree(own) : NULL;
	}
}

void
bifang_scan_want_numbers(BifangScan *s, BifangColumn *c)
{
	if (!s->cols.bound && c->typid == NUMERICOID && c->typmod < 0 && !c->is_literal)
		c->tree = bifang_whole_member_tree();
}

void
bifang_scan_want_base_types(BifangScan *s)
{
	for (BifangColumn *c = s->cols.list; c < s->cols.list + s->cols.n; c++)
		c->typid = getBaseTypeAndTypmod(c->typid, &c->typmod);
}

const BifangColumn *
bifang_scan_columns(const BifangScan *s, int32 *n)
{
	*n = s->cols.n;
	return s->cols.list;
}

static BfStatus
show_name(const char *name, const char **out, BfError *err)
{
	return BIFANG_GUARD(*out = bifang_shown(name), err);
}

const BfSchema *
bifang_scan_narrow_schema(const BifangScan *s, const BfSchema *all)
{
	const BifangColumn *end = s->cols.list + s->cols.n;
	BfSchema *narrow = NULL;
	BfArena *a = NULL;

	for (const BifangColumn *c = s->cols.list; c < end; c++)
	{
		BfField *field;
		int readers = 0;

		for (const BifangColumn *other = s->cols.list;
			 (c->members.n > 0 || c->tree != NULL) && other < end; other++)
			readers += other->vector == c->vector;
		if (readers != 1)
			continue;
		if (narrow == NULL)
		{
			Size bytes = (Size) all->n_fields * sizeof *all->fields;

			narrow = memcpy(palloc(sizeof *all), all, sizeof *all);
			narrow->fields = memcpy(palloc(bytes), all->fields, bytes);
			a = bifang_arena(CurrentMemoryContext, "members", BIFANG_ARENA_MAX_METADATA);
		}
		field = &narrow->fields[c->kind == BIFANG_FROM_FIELD ? c->number : c->vector];
		BIFANG_CALL(bf_members_narrow, a, field, &c->members, show_name);
		if (bifang_member_columns && (c->typid == JSONBOID ? bf_type_holds_documents(field->type)
														   : field->type.kind == BF_KIND_STRING))
			field->members = c->tree;
	}
	return narrow != NULL ? narrow : all;
}

void
bifang_scan_bind_columns(BifangScan *s)
{
	s->cols.numbers = palloc0((Size) (s->cols.n + 1) * sizeof *s->cols.numbers);
	s->cols.names = palloc0((Size) (s->cols.n + 1) * sizeof *s->cols.names);
	for (int32 i = 0; i < s->cols.n; i++)
	{
		BifangColumn *c = &s->cols.list[i];

		if (c->kind == BIFANG_FROM_META)
			continue;
		if (c->kind == BIFANG_FROM_FIELD)
		{
			c->number = s->work->kind->column(s->work, s->relname, c->field_id, c->source);
			Assert(c->number >= 0 && c->number < s->work->schema->n_fields);
		}
		if (s->work->kind->files != NULL && !s->estimate && !s->is_sample)
			note_labels(s, c->typid);
		c->vector = vector_for(s, c);
		c->rounds_time =
			c->zone != NULL && !bifang_format_takes(s->options.format, BF_OPTIONS_TEXT) &&
			bifang_out_rounds_time(
				c->kind == BIFANG_FROM_FIELD ? &s->work->schema->fields[c->number] : NULL, c->typid,
				c->typmod);
	}
	if (s->work->kind->column != NULL)
		s->cols.schema = bifang_scan_narrow_schema(s, s->work->schema);
	s->cols.bound = true;
}

/* Plain files may describe a column differently, so what was made for one is compared with the next
 * one's; fields of tables live as long as the scan. */
static void
set_conversion(BifangScan *s, BifangColumn *c, const BfField *field)
{
	bool plain = c->kind == BIFANG_FROM_NAME;
	bool nested = bf_type_storage(field->type) == BF_STORE_NESTED;

	Assert(c->vector >= 0 && s->open.reader != NULL);
	if (c->out == NULL || !bf_type_equal(c->out_field.type, field->type) ||
		!bf_meaning_equal(c->out_field.meaning, field->meaning) || (plain && nested))
	{
		BifangOutWhat what = {.field = nested ? field : &c->out_field,
							  .zone = c->zone,
							  .typid = c->typid,
							  .typmod = c->typmod,
							  .column = c->name,
							  .members = c->members,
							  .chooser = bifang_type_chooser(s->options.relid, c->typid),
							  .is_sample = s->is_sample,
							  .is_literal = c->is_literal,
							  .hide_values = !bifang_may_read_all_rows(s->options.relid, c->attnum),
							  .file = plain ? s->open.reader->name(s->open.reader) : NULL,
							  .invalid_text = s->options.invalid_text,
							  .out_of_range = s->options.out_of_range};

		bifang_out_free(c->out);
		c->out = NULL;
		c->out_field = (BfField){.type = field->type, .doc = field->doc, .meaning = field->meaning};
		c->out = bifang_out_new(s->cxt, &what);
	}
	bifang_out_begin(c->out, s->open.reader->name(s->open.reader));
}

void
bifang_scan_enter_unit(BifangScan *s)
{
	const BfSchema *of_unit = s->open.schema;

	if (s->open.number == 0)
		s->open.number = ++s->count.units_read;
	for (int32 i = 0; i < s->cols.n; i++)
	{
		BifangColumn *c = &s->cols.list[i];

		if (c->kind == BIFANG_FROM_FIELD)
			set_conversion(s, c, &of_unit->fields[c->number]);
		else if (c->kind == BIFANG_FROM_NAME)
			set_conversion(s, c, &of_unit->fields[c->vector]);
	}
}

static bool
is_text(Oid typid)
{
	return typid == TEXTOID || typid == VARCHAROID || typid == BPCHAROID || typid == NAMEOID ||
		   typid == TEXTARRAYOID;
}

BifangColumn *
bifang_scan_column(const BifangScan *s, AttrNumber attnum)
{
	for (int32 i = 0; i < s->cols.n; i++)
		if (s->cols.list[i].attnum == attnum)
			return &s->cols.list[i];
	return NULL;
}

BifangPushColumn
bifang_scan_push_policy(const BifangScan *s, const BifangColumn *c)
{
	int32 typmod = c->typmod;
	const bool trims = c->zone != NULL && getBaseTypeAndTypmod(c->typid, &typmod) == VARCHAROID &&
					   typmod >= VARHDRSZ;

	return (BifangPushColumn){.loses = s->options.out_of_range == BF_RANGE_NULL ||
									   s->options.invalid_text == BF_INVALID_TEXT_NULL,
							  .changes = s->options.invalid_text == BF_INVALID_TEXT_REPLACE &&
										 is_text(c->typid),
							  .is_literal = c->is_literal,
							  .has_infinities = c->zone != NULL,
							  .chars_max = trims ? typmod - VARHDRSZ : 0};
}

static bool
push_field(const BifangColumn *c, const BfField *fields, int32 number, BifangPushColumn *out)
{
	int64 slack_us = 0;
	const bool is_kept = c->zone == NULL || bifang_out_keeps_values(&fields[number], c->typid,
																	c->typmod, c->zone, &slack_us);

	out->field = number;
	out->type = fields[number].type;
	out->slack_us = slack_us;
	return is_kept;
}

/* The column of a predicate in terms of the lake, for one file of a plain table or for all units.
 */
bool
bifang_scan_push_column(void *arg, AttrNumber attnum, BifangPushColumn *out)
{
	const BifangScan *s = arg;
	const BifangColumn *c = bifang_scan_column(s, attnum);

	if (c == NULL)
		return false;
	*out = bifang_scan_push_policy(s, c);
	switch (c->kind)
	{
		case BIFANG_FROM_FIELD: return push_field(c, s->work->schema->fields, c->number, out);
		case BIFANG_FROM_NAME:
			return s->open.fields != NULL && push_field(c, s->open.fields, c->vector, out);
		case BIFANG_FROM_META: break;
	}
	if (s->open.fields != NULL)
		return false;
	memset(out, 0, sizeof *out);
	out->type = bf_fact_type((BfFact) c->number);
	out->field = bifang_worklist_fields(s->work) + c->number;
	return true;
}

/*
 * pg/scan/source/files/flat.c: a table's options and columns, for the reader of CSV and JSON files
 * (exec/flat/flat.h).
 *
 * Such files have no types of their own, so the reader makes vectors of the declared ones.
 */
#include "pg/scan/source/files/internal.h"

#include "access/table.h"
#include "access/transam.h"
#include "catalog/namespace.h"
#include "catalog/pg_type.h"
#include "mb/pg_wchar.h"
#include "miscadmin.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"
#include "utils/syscache.h"
#include "utils/typcache.h"

#include "pg/convert/typemap.h"
#include "pg/scan/read/state.h"
#include "pg/scan/source/values.h"
#include "pg/server/columns.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/host.h"

#define HIGH_BYTES 128
#define PAIRS (HIGH_BYTES * 256)
/* Files that are searched for decimal commas: if a value is in doubt, and if a later one may be. */
#define SURVEY_FILES 500
#define BRIEF_SURVEY_FILES 8

struct BifangFlatTable
{
	BfFlatColumn *columns;
	int32 n_columns;
	int32 *numbers; /* of columns, by attribute number */
	BfFlatOptions options;
};

/* ---- options ---- */

/* 0 if the bytes are no character. */
static uint16
character_of(Oid conversion, int encoding, unsigned char *bytes, int n)
{
	unsigned char utf8[2 * MAX_CONVERSION_GROWTH + 1];

	if (pg_do_encoding_conversion_buf(conversion, encoding, PG_UTF8, bytes, n, utf8, sizeof utf8,
									  true) != n)
		return 0;
	return (uint16) utf8_to_unicode(utf8);
}

/* Threads cannot call the server's conversions, so they get a table: the characters of single
 * bytes, and then those of pairs. The session keeps it. */
static const uint16 *
characters_of(int encoding)
{
	static const uint16 *kept[_PG_LAST_ENCODING_];
	const int n = HIGH_BYTES + (pg_encoding_max_length(encoding) > 1 ? PAIRS : 0);
	Oid conversion;
	uint16 *characters;

	if (kept[encoding] != NULL)
		return kept[encoding];
	conversion = FindDefaultConversionProc(encoding, PG_UTF8);
	if (!OidIsValid(conversion))
		ereport(ERROR, (errcode(ERRCODE_UNDEFINED_FUNCTION),
						errmsg("there is no conversion from encoding \"%s\" to UTF-8",
							   pg_encoding_to_char(encoding))));
	characters = MemoryContextAllocZero(TopMemoryContext, (Size) n * sizeof *characters);
	for (int i = 0; i < HIGH_BYTES; i++)
	{
		unsigned char bytes[2] = {(unsigned char) (HIGH_BYTES + i), 0};

		characters[i] = character_of(conversion, encoding, bytes, 1);
		while (n > HIGH_BYTES && characters[i] == 0 && ++bytes[1] != 0)
			characters[HIGH_BYTES + 256 * i + bytes[1]] =
				character_of(conversion, encoding, bytes, 2);
	}
	return kept[encoding] = characters;
}

BfFlatOptions
bifang_flat_options(const BifangOptions *o)
{
	const uint8 escape = o->escape != 0 ? o->escape : o->quote;
	const uint16 *characters = o->encoding != PG_UTF8 ? characters_of(o->encoding) : NULL;

	if (o->delimiter != 0 && (o->delimiter == o->quote || o->delimiter == escape))
		ereport(ERROR, (errcode(ERRCODE_FDW_INVALID_ATTRIBUTE_VALUE),
						errmsg("option \"delimiter\" must differ from \"quote\" and \"escape\"")));
	return (BfFlatOptions){.json = bifang_format_takes(o->format, BIFANG_OPTIONS_MEMBERS),
						   .header = o->header,
						   .delimiter = o->delimiter,
						   .quote = o->quote,
						   .escape = escape,
						   .null = o->null != NULL ? pstrdup(bifang_to_utf8(o->null)) : "",
						   .decimal_separator = (uint8) o->decimal_separator,
						   .date_order = o->date_order,
						   .code_page = characters,
						   .code_pairs =
							   characters != NULL && pg_encoding_max_length(o->encoding) > 1
								   ? characters + HIGH_BYTES
								   : NULL,
						   .checks_text = o->invalid_text == BIFANG_TEXT_ERROR,
						   .allows_missing = o->missing_columns == BIFANG_MISSING_NULL,
						   .allows_narrow = o->missing_columns != BIFANG_MISSING_ERROR,
						   .zone_dir = bifang_zone_dir(),
						   .record_bytes_max = BF_FLAT_RECORD_BYTES_MAX,
						   .chunk_bytes = BF_FLAT_CHUNK_BYTES};
}

/* ---- columns ---- */

/* JSON has arrays and objects of its own. A cell has them as PostgreSQL writes them. */
static void
set_type(BfField *f, const BifangOptions *o, Form_pg_attribute att)
{
	const Oid base = getBaseType(att->atttypid);
	const char *name = f->name;

	if (!bifang_values_try_type(f, o, att) ||
		(!bifang_format_takes(o->format, BIFANG_OPTIONS_MEMBERS) &&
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

/* Where a value of that type has money and dates. */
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
	if (bifang_format_takes(o->format, BIFANG_OPTIONS_MEMBERS))
		return literal_of(base);
	get_type_category_preferred(typid, &category, &is_preferred);
	if (category == TYPCATEGORY_STRING)
		return (BfFlatLiteral){.content = BF_FLAT_TEXT};
	return may_be_empty(base) ? (BfFlatLiteral){.content = BF_FLAT_OR_EMPTY} : literal_of(typid);
}

BifangFlatTable *
bifang_flat_table(const BifangOptions *o)
{
	Relation rel = table_open(o->relid, AccessShareLock);
	const int n = RelationGetNumberOfAttributes(rel);
	BifangFlatTable *t = palloc0(sizeof *t);

	t->options = bifang_flat_options(o);
	t->columns = palloc0((Size) (n + 1) * sizeof *t->columns);
	t->numbers = palloc0((Size) (n + 1) * sizeof *t->numbers);
	for (int i = 0; i < n; i++)
	{
		Form_pg_attribute att = TupleDescAttr(RelationGetDescr(rel), i);
		BfFlatColumn *c = &t->columns[t->n_columns];
		BifangColumnOptions co;

		if (att->attisdropped || bifang_is_virtual(att->attgenerated))
			continue;
		bifang_column_options_get(o->relid, att->attnum, &co);
		if (co.meta != BF_FACT_NONE)
			continue;
		c->field.name = pstrdup(bifang_to_utf8(bifang_column_name(&co, NameStr(att->attname))));
		set_type(&c->field, o, att);
		c->literal = literal_of_column(&c->field, o, att->atttypid);
		c->is_inferred =
			co.inferred != NULL &&
			strcmp(co.inferred, bifang_pg_type_text(att->atttypid, att->atttypmod)) == 0;
		c->occurrence = co.occurrence;
		c->member = (BfValueMember){.unit = co.unit, .may_quote = bifang_values_may_quote(att)};
		if (co.member != NULL && bifang_format_takes(o->format, BIFANG_OPTIONS_MEMBERS))
			c->member.path = pstrdup(bifang_to_utf8(co.member));
		t->numbers[att->attnum] = t->n_columns++;
	}
	table_close(rel, NoLock);
	return t;
}

/* ---- a file ---- */

BfStatus
bifang_flat_open(const BifangWorklist *w, BfArena *a, BfFileRef ref, BfIoCounters *counters,
				 BfFlatFile **out, BfError *err)
{
	const BifangFilesWork *work = bifang_files_work(w);
	const BifangFlatTable *t = work->flat;
	List *keys = bifang_hive_keys(&work->layout, ref.uri);
	BfFlatColumn *columns;
	BfSource *source;

	BF_NEW(a, columns, t->n_columns, err);
	for (int32 i = 0; i < t->n_columns; i++)
	{
		columns[i] = t->columns[i];
		columns[i].in_path =
			columns[i].occurrence == 1 && bifang_hive_find(keys, columns[i].field.name) != NULL;
	}
	BF_TRY(bf_source_open_file(a, ref, counters, &source, err));
	return bf_flat_open(a, source, (BfFlatTable){&t->options, columns, t->n_columns}, out, err);
}

/* Reads the heads of up to `most` files, which are spread over the table. A file that cannot be
 * read fails only the scans that need it. */
static void
survey(const BifangWorklist *w, int32 most)
{
	BifangFilesWork *work = bifang_files_work(w);
	const int32 n_files = w->pins->n_sources;
	const int32 n = Min(n_files, most);
	MemoryContext cxt =
		AllocSetContextCreate(CurrentMemoryContext, "bifang survey", ALLOCSET_DEFAULT_SIZES);
	MemoryContext caller = MemoryContextSwitchTo(cxt);

	for (int32 i = 0; i < n && n > 1 && work->n_surveyed < n; i++)
	{
		const BfFileRef ref =
			bifang_source_file(w, &w->pins->sources[(int64) i * (n_files - 1) / (n - 1)]);
		BfArena *a = bifang_arena(cxt, "head of a file", BIFANG_ARENA_MAX_SCAN);
		BfFlatFile *file;
		BfError err = {0};

		if (bifang_file_counts(bifang_file_type(&w->kind->format), work->location, ref) &&
			bifang_flat_open(w, a, ref, NULL, &file, &err) == BF_OK && bf_flat_has_comma(file))
			work->has_comma = true;
		MemoryContextReset(cxt);
		CHECK_FOR_INTERRUPTS();
	}
	work->n_surveyed = Max(work->n_surveyed, n);
	MemoryContextSwitchTo(caller);
	MemoryContextDelete(cxt);
}

void
bifang_flat_settle_points(const BifangWorklist *w, BfFlatFile *file, const int32 *numbers, int32 n)
{
	BfFlatPoint point = BF_POINT_SETTLED;

	for (int32 i = 0; i < n; i++)
		if (numbers[i] >= 0)
			point = Max(point, bf_flat_point(file, numbers[i]));
	if (point == BF_POINT_SETTLED)
		return;
	survey(w, point == BF_POINT_GUESSED ? SURVEY_FILES : BRIEF_SURVEY_FILES);
	if (bifang_files_work(w)->has_comma)
		bf_flat_doubt_point(file);
}

bool
bifang_flat_has(const BifangWorklist *w, const BfFlatFile *file, AttrNumber attnum)
{
	return bf_flat_has(file, bifang_files_work(w)->flat->numbers[attnum]);
}

BfSchema *
bifang_flat_columns(const BifangScan *s, BfArena *a, const char *path, const BfFlatFile *file,
					int32 *numbers)
{
	const BifangFilesWork *work = bifang_files_work(s->work);
	List *keys = bifang_hive_keys(&work->layout, path);
	BfSchema *schema = palloc0(sizeof *schema);

	schema->fields = bifang_fields_new(s->cols.n_vectors);
	schema->n_fields = s->cols.n_vectors;
	for (const BifangColumn *c = s->cols.list; c < s->cols.list + s->cols.n; c++)
	{
		BifangFileColumn column;
		const BifangHiveKey *key;
		int32 number;

		if (c->vector < 0)
			continue;
		column = (BifangFileColumn){s->cols.names[c->vector], c->occurrence, c->typid, c->typmod};
		number = work->flat->numbers[c->attnum];
		key = bifang_files_key_for(keys, &column, bf_flat_has(file, number));
		numbers[c->vector] = key != NULL ? -1 : number;
		schema->fields[c->vector] = key != NULL ? bifang_files_key_field(a, path, &column, key)
												: work->flat->columns[number].field;
		if (key == NULL && !bf_flat_has(file, number) && bf_flat_needs_columns(file))
			bifang_files_check_missing(&s->options, path, &column);
	}
	return schema;
}

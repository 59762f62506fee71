/*
 * pg/scan/source/files/functions.c: SQL functions that read Parquet files without a foreign table.
 *
 *   bifang.parquet_schema(path)    the columns that IMPORT FOREIGN SCHEMA would declare
 *   bifang.preview_parquet(path)   the first rows, as jsonb objects
 *   bifang.read_parquet(path)      all rows, with the columns of the call's column definition list
 *
 * COPY FROM reads its files here too.
 */
#include "pg/scan/source/files/internal.h"

#include "executor/executor.h"
#include "funcapi.h"
#include "miscadmin.h"
#include "nodes/makefuncs.h"
#include "optimizer/optimizer.h"
#include "parser/parse_coerce.h"
#include "parser/scansup.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"
#include "utils/tuplestore.h"

#include "pg/catalog/option/options.h"
#include "pg/catalog/show.h"
#include "pg/catalog/store/access.h"
#include "pg/convert/typemap.h"
#include "pg/scan/source/location.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/files.h"
#include "pg/server/host.h"
#include "pg/server/roles.h"
#include "pg/server/version.h"

PG_FUNCTION_INFO_V1(bifang_parquet_schema);
PG_FUNCTION_INFO_V1(bifang_preview_parquet);
PG_FUNCTION_INFO_V1(bifang_read_parquet);

typedef struct Reading
{
	BifangOptions options;
	BfFileSet set;		   /* without its files */
	ReturnSetInfo *result; /* NULL: `visit` gets the rows */
	BifangRowVisitor visit;
	void *arg;
	bool as_json;
	int64 rows_left;

	BifangListing *listing;
	/* Of the current file. */
	TupleDesc desc;
	BifangFileColumn *columns;
	BifangOut **outs;
	ExprState **casts; /* NULL where a column needs none */
	ExprContext *econtext;
} Reading;

static void
begin_path(const char *path, const char *function, Reading *r)
{
	bifang_check_path_role(function);
	*r = (Reading){.rows_left = PG_INT64_MAX};
	bifang_option_defaults(BF_ON_TABLE, &r->options);
	r->options.format = bifang_format_find("parquet");
	r->set.format = r->options.format->file_format;
	r->options.location = bifang_to_utf8(bifang_location(path, "path"));
	r->listing = bifang_listing(bifang_store_of_argument(r->options.location));
}

static void
begin_reading(FunctionCallInfo fcinfo, const char *function, Reading *r)
{
	begin_path(text_to_cstring(PG_GETARG_TEXT_PP(0)), function, r);
	r->result = (ReturnSetInfo *) fcinfo->resultinfo;
}

/* Sets the layout, too. */
static List *
parquet_files(Reading *r)
{
	List *paths = bifang_files_of_format(r->options.format, r->listing, r->options.location);

	r->set.layout = bifang_hive_layout(&r->options, linitial(paths));
	return paths;
}

static const BfSchema *
schema_of(const Reading *r, List *paths)
{
	BfError err = {0};
	const BfInference *found = bifang_files_schema(r->listing, &r->options, "", paths, &err);

	if (found == NULL)
		bifang_report(&err);
	return &found->schema;
}

Datum
bifang_parquet_schema(PG_FUNCTION_ARGS)
{
	const BfSchema *schema;
	BifangShow show;
	Reading r;

	begin_reading(fcinfo, "bifang.parquet_schema", &r);
	schema = schema_of(&r, parquet_files(&r));
	show = bifang_show_begin(fcinfo);
	for (int32 i = 0; i < schema->n_fields; i++)
	{
		const BfField *f = &schema->fields[i];
		Oid typid;
		int32 typmod;

		bifang_show_text(&show, f->name);
		bifang_show_text(&show, bifang_type_default(f, &typid, &typmod)
									? bifang_pg_type_text(typid, typmod)
									: NULL);
		bifang_show_text(&show, bifang_type_text(f->type));
		bifang_show_end_row(&show);
	}
	return (Datum) 0;
}

static void
visit_row(const Reading *r, Datum *values, bool *nulls)
{
	for (int i = 0; i < r->desc->natts; i++)
		if (r->casts[i] != NULL)
		{
			r->econtext->caseValue_datum = values[i];
			r->econtext->caseValue_isNull = nulls[i];
			values[i] = ExecEvalExpr(r->casts[i], r->econtext, &nulls[i]);
		}
	r->visit(r->arg, values, nulls);
}

static void
put_row(const Reading *r, const BfBatch *batch, int32 row, Datum *values, bool *nulls)
{
	for (int i = 0; i < r->desc->natts; i++)
		(void) bifang_out_convert(r->outs[i], &batch->cols[i],
								  &(BifangRowNumbers){.first = row, .n = 1}, &values[i], &nulls[i]);
	if (r->as_json)
	{
		Datum record = HeapTupleGetDatum(heap_form_tuple(r->desc, values, nulls));
		const char *json = TextDatumGetCString(DirectFunctionCall1(row_to_json, record));

		values[0] = DirectFunctionCall1(jsonb_in, CStringGetDatum(json));
		nulls[0] = false;
	}
	if (r->result != NULL)
		tuplestore_putvalues(r->result->setResult, r->result->setDesc, values, nulls);
	else
		visit_row(r, values, nulls);
}

static void
put_rows(Reading *r, BfReader *reader)
{
	Datum *values = palloc((Size) (r->desc->natts + 1) * sizeof *values);
	bool *nulls = palloc((Size) (r->desc->natts + 1) * sizeof *nulls);
	MemoryContext cxt =
		AllocSetContextCreate(CurrentMemoryContext, "bifang row", ALLOCSET_DEFAULT_SIZES);
	MemoryContext old = MemoryContextSwitchTo(cxt);
	const BfBatch *batch;

	while (r->rows_left > 0)
	{
		BIFANG_CALL(reader->next, reader, &batch);
		if (batch == NULL)
			break;
		for (int32 row = 0; row < batch->n_rows && r->rows_left > 0; row++, r->rows_left--)
		{
			CHECK_FOR_INTERRUPTS();
			put_row(r, batch, row, values, nulls);
			MemoryContextReset(cxt);
		}
	}
	MemoryContextSwitchTo(old);
}

/* Takes the columns from the file itself. */
static void
describe_file(Reading *r, const char *path)
{
	const BfSchema *schema = schema_of(r, list_make1(unconstify(char *, path)));

	if (schema->n_fields > MaxTupleAttributeNumber)
		ereport(ERROR, (errcode(ERRCODE_TOO_MANY_COLUMNS),
						errmsg("\"%s\": the file has more than %d columns", bifang_shown(path),
							   MaxTupleAttributeNumber)));
	r->desc = CreateTemplateTupleDesc(schema->n_fields);
	r->columns = palloc((Size) (schema->n_fields + 1) * sizeof *r->columns);
	for (int32 i = 0; i < schema->n_fields; i++)
	{
		BifangFileColumn *c = &r->columns[i];
		char *name = pstrdup(bifang_shown(schema->fields[i].name));

		*c = (BifangFileColumn){{schema->fields[i].name, 1}};
		for (int32 k = 0; k < i; k++)
			c->is.occurrence += strcmp(r->columns[k].is.name, c->is.name) == 0;
		if (!bifang_type_default(&schema->fields[i], &c->typid, &c->typmod))
			c->typid = TEXTOID;
		truncate_identifier(name, (int) strlen(name), false);
		TupleDescInitEntry(r->desc, (AttrNumber) (i + 1), name, c->typid, c->typmod, 0);
	}
	bifang_finish_descriptor(r->desc);
	r->desc = BlessTupleDesc(r->desc);
}

static bool
has_numbers(Oid typid)
{
	const Oid element = type_is_array(typid) ? get_element_type(typid) : typid;

	return TypeCategory(element) == TYPCATEGORY_NUMERIC;
}

/* Has the column read in the file's own type, and returns the cast from that. Returns NULL if a
 * scan gives the same value, or if there is no cast. A scan refuses a number that a cast rounds.
 * A string is read as COPY reads a text. */
static ExprState *
cast_for(BifangOutWhat *what)
{
	CaseTestExpr *value = makeNode(CaseTestExpr);
	Node *cast;

	if (!bifang_type_default(what->field, &value->typeId, &value->typeMod) ||
		value->typeId == what->typid ||
		(bifang_out_can_read(what->field, what->typid, what->typmod) &&
		 (what->typid == NUMERICOID || !has_numbers(value->typeId) || !has_numbers(what->typid))))
		return NULL;
	cast = coerce_to_target_type(NULL, (Node *) value, value->typeId, what->typid, -1,
								 value->typeId == TEXTOID ? COERCION_PLPGSQL : COERCION_ASSIGNMENT,
								 COERCE_IMPLICIT_CAST, -1);
	if (cast == NULL)
		return NULL;
	what->typid = value->typeId;
	what->typmod = value->typeMod;
	return ExecInitExpr(expression_planner((Expr *) cast), NULL);
}

static void
read_file(Reading *r, const char *path)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "Parquet file", BIFANG_ARENA_MAX_SCAN);
	int32 n = r->desc->natts;
	int32 *fields = palloc((Size) (n + 1) * sizeof *fields);
	BfProjection *projection = palloc(sizeof *projection);
	const BfFileAccess access = {.ref = bifang_listing_file(r->listing, path), .set = &r->set};
	BfFileRead read = {.projection = projection, .verify_checksums = r->options.verify_checksums};
	BfOpenFile *file;
	BfReader *reader;

	BIFANG_CALL(bf_file_open, a, r->set.format, access, &file);
	read.end_group = file->n_groups;
	*projection =
		(BfProjection){.schema = bifang_files_columns(a, &r->options, file, r->columns, n, &read),
					   .fields = fields,
					   .n_fields = n};
	r->outs = palloc((Size) (n + 1) * sizeof(BifangOut *));
	r->casts = palloc((Size) (n + 1) * sizeof(ExprState *));
	for (int32 i = 0; i < n; i++)
	{
		BifangOutWhat what = {.field = &projection->schema->fields[i],
							  .typid = r->columns[i].typid,
							  .typmod = r->columns[i].typmod,
							  .column = NameStr(TupleDescAttr(r->desc, i)->attname),
							  .chooser = GetUserId(),
							  .file = path};

		fields[i] = i;
		r->casts[i] = r->result == NULL ? cast_for(&what) : NULL;
		r->outs[i] = bifang_out_new(CurrentMemoryContext, &what);
		bifang_out_begin(r->outs[i], path);
	}
	BIFANG_CALL(bf_file_read, a, file, &read, &reader);
	put_rows(r, reader);
}

static void
read_files(Reading *r, List *paths)
{
	const BifangScratch scratch = bifang_scratch_begin("bifang file");

	for (int i = 0; i < list_length(paths) && r->rows_left > 0; i++)
	{
		if (r->as_json)
			describe_file(r, list_nth(paths, i));
		read_file(r, list_nth(paths, i));
		MemoryContextReset(scratch.cxt);
	}
	bifang_scratch_end(scratch);
}

Datum
bifang_preview_parquet(PG_FUNCTION_ARGS)
{
	Reading r;

	begin_reading(fcinfo, "bifang.preview_parquet", &r);
	r.as_json = true;
	r.rows_left = PG_GETARG_INT64(1);
	if (r.rows_left < 0)
		ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE),
						errmsg("max_rows must not be negative")));
	InitMaterializedSRF(fcinfo, MAT_SRF_USE_EXPECTED_DESC);
	read_files(&r, parquet_files(&r));
	return (Datum) 0;
}

static void
read_columns(Reading *r, TupleDesc desc)
{
	List *paths = bifang_expand_tree(r->listing, r->set.format, r->options.location, ERROR);

	r->desc = desc;
	r->columns = palloc((Size) (desc->natts + 1) * sizeof *r->columns);
	for (int i = 0; i < desc->natts; i++)
	{
		Form_pg_attribute att = TupleDescAttr(desc, i);

		r->columns[i] = (BifangFileColumn){
			{bifang_to_utf8(NameStr(att->attname)), 1}, att->atttypid, att->atttypmod};
	}
	(void) bifang_files_check_plain(r->listing, &r->options, paths, ERROR);
	r->set.layout = bifang_hive_layout(&r->options, linitial(paths));
	read_files(r, bifang_require_files(r->listing, r->set.format, r->options.location, paths));
}

Datum
bifang_read_parquet(PG_FUNCTION_ARGS)
{
	Node *missing = (Node *) makeString(text_to_cstring(PG_GETARG_TEXT_PP(1)));
	Reading r;

	begin_reading(fcinfo, "bifang.read_parquet", &r);
	bifang_option_take(list_make1(makeDefElem("missing_columns", missing, -1)), BF_ON_TABLE,
					   &r.options);
	r.options.raw_files = PG_GETARG_BOOL(2);
	InitMaterializedSRF(fcinfo, 0);
	read_columns(&r, r.result->setDesc);
	return (Datum) 0;
}

void
bifang_files_read_path(const char *path, TupleDesc columns, BifangRowVisitor visit, void *arg)
{
	Reading r;

	begin_path(path, "bifang.read_parquet", &r);
	r.visit = visit;
	r.arg = arg;
	r.econtext = CreateStandaloneExprContext();
	read_columns(&r, columns);
	FreeExprContext(r.econtext, true);
}

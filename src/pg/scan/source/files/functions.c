/*
 * pg/scan/source/files/functions.c: SQL functions that read Parquet files without a foreign table.
 *
 *   bifang.parquet_schema(path)    the columns that IMPORT FOREIGN SCHEMA would declare
 *   bifang.preview_parquet(path)   the first rows, as jsonb objects
 *   bifang.read_parquet(path)      all rows, with the columns of the call's column definition list
 */
#include "pg/scan/source/files/internal.h"

#include "funcapi.h"
#include "miscadmin.h"
#include "nodes/makefuncs.h"
#include "parser/scansup.h"
#include "utils/builtins.h"
#include "utils/memutils.h"
#include "utils/tuplestore.h"

#include "pg/catalog/option/options.h"
#include "pg/catalog/show.h"
#include "pg/convert/typemap.h"
#include "pg/scan/source/location.h"
#include "pg/scan/source/tree.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/version.h"

PG_FUNCTION_INFO_V1(bifang_parquet_schema);
PG_FUNCTION_INFO_V1(bifang_preview_parquet);
PG_FUNCTION_INFO_V1(bifang_read_parquet);

typedef struct Reading
{
	BifangPath path;
	ReturnSetInfo *result;
	bool as_json;
	int64 rows_left;
	BifangOut **outs; /* of the current file */
} Reading;

static void
begin_reading(FunctionCallInfo fcinfo, const char *function, Reading *r)
{
	*r = (Reading){.result = (ReturnSetInfo *) fcinfo->resultinfo, .rows_left = PG_INT64_MAX};
	bifang_path_begin(text_to_cstring(PG_GETARG_TEXT_PP(0)), function, &r->path);
}

/* Sets the layout, too. */
static List *
parquet_files(Reading *r)
{
	List *paths =
		bifang_files_of_format(r->path.options.format, r->path.listing, r->path.options.location);

	r->path.set.layout = bifang_hive_layout(&r->path.options, linitial(paths));
	return paths;
}

static const BfSchema *
schema_of(const Reading *r, List *paths)
{
	BfError err = {0};
	const BfInference *found =
		bifang_files_schema(r->path.listing, &r->path.options, "", paths, &err);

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
put_row(const Reading *r, const BfBatch *batch, int32 row, Datum *values, bool *nulls)
{
	for (int i = 0; i < r->path.desc->natts; i++)
		(void) bifang_out_convert(r->outs[i], &batch->cols[i],
								  &(BifangRowNumbers){.first = row, .n = 1}, &values[i], &nulls[i]);
	if (r->as_json)
	{
		Datum record = HeapTupleGetDatum(heap_form_tuple(r->path.desc, values, nulls));
		const char *json = TextDatumGetCString(DirectFunctionCall1(row_to_json, record));

		values[0] = DirectFunctionCall1(jsonb_in, CStringGetDatum(json));
		nulls[0] = false;
	}
	tuplestore_putvalues(r->result->setResult, r->result->setDesc, values, nulls);
}

static void
put_rows(Reading *r, BfReader *reader)
{
	Datum *values = palloc((Size) (r->path.desc->natts + 1) * sizeof *values);
	bool *nulls = palloc((Size) (r->path.desc->natts + 1) * sizeof *nulls);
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
	r->path.desc = CreateTemplateTupleDesc(schema->n_fields);
	r->path.columns = palloc((Size) (schema->n_fields + 1) * sizeof *r->path.columns);
	for (int32 i = 0; i < schema->n_fields; i++)
	{
		BifangFileColumn *c = &r->path.columns[i];
		char *name = pstrdup(bifang_shown(schema->fields[i].name));

		*c = (BifangFileColumn){{schema->fields[i].name, 1}};
		for (int32 k = 0; k < i; k++)
			c->is.occurrence += strcmp(r->path.columns[k].is.name, c->is.name) == 0;
		if (!bifang_type_default(&schema->fields[i], &c->typid, &c->typmod))
			c->typid = TEXTOID;
		truncate_identifier(name, (int) strlen(name), false);
		TupleDescInitEntry(r->path.desc, (AttrNumber) (i + 1), name, c->typid, c->typmod, 0);
	}
	bifang_finish_descriptor(r->path.desc);
	r->path.desc = BlessTupleDesc(r->path.desc);
}

static void
read_file(Reading *r, const char *path)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "Parquet file", BIFANG_ARENA_MAX_SCAN);
	const BfField *fields;
	BfReader *reader = bifang_path_read(&r->path, a, path, &fields);

	r->outs = palloc((Size) (r->path.desc->natts + 1) * sizeof(BifangOut *));
	for (int32 i = 0; i < r->path.desc->natts; i++)
	{
		const BifangOutWhat what = {.field = &fields[i],
									.typid = r->path.columns[i].typid,
									.typmod = r->path.columns[i].typmod,
									.column = NameStr(TupleDescAttr(r->path.desc, i)->attname),
									.chooser = GetUserId(),
									.file = path,
									.zone = session_timezone};

		r->outs[i] = bifang_out_new(CurrentMemoryContext, &what);
		bifang_out_begin(r->outs[i], path);
	}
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

Datum
bifang_read_parquet(PG_FUNCTION_ARGS)
{
	Node *missing = (Node *) makeString(text_to_cstring(PG_GETARG_TEXT_PP(1)));
	Reading r;

	begin_reading(fcinfo, "bifang.read_parquet", &r);
	bifang_option_take(list_make1(makeDefElem("missing_columns", missing, -1)), BF_ON_TABLE,
					   &r.path.options);
	r.path.options.raw_files = PG_GETARG_BOOL(2);
	InitMaterializedSRF(fcinfo, 0);
	read_files(&r, bifang_path_choose(&r.path, r.result->setDesc));
	return (Datum) 0;
}

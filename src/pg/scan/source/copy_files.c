/*
 * pg/scan/source/copy_files.c: see copy_files.h and copy.h.
 */
#include "pg/scan/source/copy_files.h"

#include "commands/progress.h"
#include "executor/executor.h"
#include "miscadmin.h"
#include "optimizer/optimizer.h"
#include "parser/parse_coerce.h"
#include "pgstat.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"

#include "pg/convert/literal.h"
#include "pg/convert/typemap.h"
#include "pg/server/encoding.h"
#include "pg/server/host.h"

#define COLUMN_BYTES_MAX (1 << 20)

BifangCopyFiles *
bifang_copy_files(const BifangFormat *format, const char *path, TupleDesc columns)
{
	BifangCopyFiles *c = palloc0(sizeof *c);
	TupleDesc read = CreateTupleDescCopy(columns);

	for (int i = 0; i < read->natts; i++)
		TupleDescAttr(read, i)->atttypmod = -1;
	c->calls = format->paths;
	c->desc = columns;
	c->path = c->calls->list(path, read, &c->paths);
	c->econtext = CreateStandaloneExprContext();
	c->cxt = AllocSetContextCreate(CurrentMemoryContext, "bifang file", ALLOCSET_DEFAULT_SIZES);
	return c;
}

double
bifang_copy_estimate(BifangCopyFiles *c)
{
	BfArena *a = bifang_arena(c->cxt, "Parquet file", BIFANG_ARENA_MAX_SCAN);

	return c->paths == NIL ? 0
						   : (double) c->calls->count_rows(c->path, a, linitial(c->paths)) *
								 list_length(c->paths);
}

void
bifang_copy_context(void *files)
{
	const BifangCopyFiles *c = files;

	if (c->name != NULL && c->last_row > c->row)
		errcontext("file \"%s\", one of the rows " INT64_FORMAT " to " INT64_FORMAT, c->name,
				   c->row, c->last_row);
	else if (c->name != NULL && c->column != NULL)
		errcontext("file \"%s\", row " INT64_FORMAT ", column %s", c->name, c->row, c->column);
	else if (c->name != NULL && c->row > 0)
		errcontext("file \"%s\", row " INT64_FORMAT, c->name, c->row);
	else if (c->name != NULL)
		errcontext("file \"%s\"", c->name);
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
static Node *
cast_from_file(BifangOutWhat *what)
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
	return cast;
}

/* Rounds a value to the column's type modifier. Only its input function rounds the members of a
 * composite value. Returns NULL if `cast` is NULL and there is nothing to do. */
static Node *
with_modifiers(Node *cast, const FormData_pg_attribute *a)
{
	const Oid element = get_element_type(a->atttypid);
	Node *value =
		cast != NULL ? cast : (Node *) BIFANG_NEW(CaseTestExpr, {T_CaseTestExpr}, a->atttypid, -1);

	if (type_is_rowtype(OidIsValid(element) ? element : a->atttypid))
		return (Node *) BIFANG_NEW(CoerceViaIO, {T_CoerceViaIO}, (Expr *) value, a->atttypid,
								   InvalidOid, COERCE_IMPLICIT_CAST, -1);
	return a->atttypmod < 0
			   ? cast
			   : coerce_to_target_type(NULL, value, a->atttypid, a->atttypid, a->atttypmod,
									   COERCION_ASSIGNMENT, COERCE_IMPLICIT_CAST, -1);
}

static BifangCopyColumn
column_of(const FormData_pg_attribute *a, const BfField *field, const char *path)
{
	BifangOutWhat what = {.field = field,
						  .typid = a->atttypid,
						  .typmod = -1,
						  .column = NameStr(a->attname),
						  .chooser = GetUserId(),
						  .file = path};
	Node *cast = cast_from_file(&what);
	BifangCopyColumn column = {bifang_out_new(CurrentMemoryContext, &what), NULL,
							   palloc(BF_BATCH_ROWS * sizeof(Datum)), palloc(BF_BATCH_ROWS)};

	cast = with_modifiers(cast, a);
	column.cast = cast != NULL ? ExecInitExpr(expression_planner((Expr *) cast), NULL) : NULL;
	bifang_out_begin(column.out, path);
	return column;
}

bool
bifang_copy_next_file(BifangCopyFiles *c)
{
	const char *path = c->paths != NIL ? linitial(c->paths) : NULL;
	const BfField *fields;
	MemoryContext caller;

	c->name = NULL;
	c->reader = NULL;
	c->row = 0;
	MemoryContextReset(c->cxt);
	if (path == NULL)
		return false;
	c->paths = list_delete_first(c->paths);
	caller = MemoryContextSwitchTo(c->cxt);
	c->reader = c->calls->read(c->path, bifang_arena(c->cxt, "Parquet file", BIFANG_ARENA_MAX_SCAN),
							   path, &fields);
	c->columns = palloc((Size) (c->desc->natts + 1) * sizeof *c->columns);
	for (int i = 0; i < c->desc->natts; i++)
		c->columns[i] = column_of(TupleDescAttr(c->desc, i), &fields[i], path);
	c->name = pstrdup(bifang_shown(path));
	MemoryContextSwitchTo(caller);
	return true;
}

void
bifang_copy_count(BifangCopyFiles *c, int64 n)
{
	c->n_read += n;
	if (MyBEEntry != NULL && MyBEEntry->st_progress_command == PROGRESS_COMMAND_COPY)
		pgstat_progress_update_param(PROGRESS_COPY_TUPLES_PROCESSED, c->n_read);
}

int32
bifang_copy_fit(const BifangCopyFiles *c, int column, const BfBatch *batch,
				const BifangRowNumbers *rows)
{
	return bifang_out_fit(c->columns[column].out, &batch->cols[column], rows, COLUMN_BYTES_MAX);
}

/* A cast that prints a value does so in fixed styles, which lose no digit. */
void
bifang_copy_convert(BifangCopyFiles *c, int column, const BfBatch *batch,
					const BifangRowNumbers *rows)
{
	const BifangCopyColumn *to = &c->columns[column];
	const int level = bifang_literal_begin(BIFANG_LITERAL_STYLES);

	c->row = rows->n > 0 ? batch->first_row + bifang_row(rows, 0) + 1 : 0;
	c->last_row = rows->n > 0 ? batch->first_row + bifang_row(rows, rows->n - 1) + 1 : 0;
	(void) bifang_out_convert(to->out, &batch->cols[column], rows, to->values, to->isnull);
	c->last_row = 0;
	c->column = NameStr(TupleDescAttr(c->desc, column)->attname);
	for (int32 i = 0; to->cast != NULL && i < rows->n; i++)
	{
		c->row = batch->first_row + bifang_row(rows, i) + 1;
		c->econtext->caseValue_datum = to->values[i];
		c->econtext->caseValue_isNull = to->isnull[i];
		to->values[i] = ExecEvalExprSwitchContext(to->cast, c->econtext, &to->isnull[i]);
	}
	c->column = NULL;
	c->row = 0;
	bifang_literal_end(level);
}

/*
 * pg/dml/load/csv_rows.c: see csv_rows.h.
 *
 * A row takes one of three ways:
 *
 *   the parser has all its values      a run of such rows is copied to the buffer's vectors
 *   it has left values, or defaults    the backend computes those, and the others are copied
 *   it needs the key's guard, or       all its fields go through their input functions, and the row
 *   fails a constraint                 is inserted as COPY inserts it
 *
 * The parser leaves each column that a CHECK reads. A user's function runs only between rows of the
 * buffer, so it may read the table.
 */
#include "pg/dml/load/csv_rows.h"

#include "access/sysattr.h"
#include "executor/executor.h"
#include "mb/pg_wchar.h"
#include "miscadmin.h"
#include "optimizer/optimizer.h"
#include "rewrite/rewriteHandler.h"
#include "utils/guc.h"
#include "utils/lsyscache.h"
#include "utils/partcache.h"

#include "pg/convert/clock.h"
#include "pg/server/columns.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/table/write/modify.h"
#include "vec/powers.h"

/* COPY shows so much of a value or a line. */
#define SHOWN_BYTES_MAX 100
#define TIME_DIGITS 6

/* A column of the foreign table. */
typedef struct Column
{
	const FormData_pg_attribute *att;
	int field; /* of the records; -1 if they lack it */
	FmgrInfo input;
	Oid input_parameter;
	ExprState *fallback; /* the default of a column that the records lack, or NULL */
	bool is_required;
} Column;

struct BifangCsvRows
{
	EState *estate;
	ResultRelInfo *rri;
	const BifangBinding *to;
	const BfCopyFormat *format;
	const pg_tz *zone; /* that the parser uses */
	int n_columns;
	Column *columns;
	int *column_of; /* for each field */
	ExprState *checks;
	bool computes_each; /* each row has defaults, checks or an unused column's value */
	TupleTableSlot *slot;
	BfView *texts;

	/* Where the input stands. */
	BfCopyBlock *block;
	int64 lines_before;
	int32 row;
	const Column *converted; /* NULL: none is being converted */
};

bool
bifang_csv_insert(EState *estate, ResultRelInfo *rri, TupleTableSlot *slot)
{
	slot->tts_tableOid = RelationGetRelid(rri->ri_RelationDesc);
	if (rri->ri_RelationDesc->rd_rel->relispartition)
		(void) ExecPartitionCheck(rri, slot, estate, true);
	return bifang_modify_insert(estate, rri, slot) != NULL;
}

/* ---- columns ---- */

/* Does the lake store the column's values as the parser makes them? */
static bool
is_stored_plainly(const FormData_pg_attribute *a, BfType type)
{
	switch (a->atttypid)
	{
		case BOOLOID: return type.kind == BF_KIND_BOOL;
		case INT2OID: return type.kind == BF_KIND_INT16 || type.kind == BF_KIND_INT32;
		case INT4OID: return type.kind == BF_KIND_INT32;
		case INT8OID: return type.kind == BF_KIND_INT64;
		case FLOAT4OID: return type.kind == BF_KIND_FLOAT32;
		case FLOAT8OID: return type.kind == BF_KIND_FLOAT64;
		case DATEOID: return type.kind == BF_KIND_DATE;
		case TIMESTAMPOID: return type.kind == BF_KIND_TIMESTAMP;
		case TIMESTAMPTZOID: return type.kind == BF_KIND_TIMESTAMPTZ;
		case UUIDOID: return type.kind == BF_KIND_UUID;
		case TEXTOID:
		case VARCHAROID: return type.kind == BF_KIND_STRING;
		case NUMERICOID:
			if (a->atttypmod < 0)
				return type.kind == BF_KIND_STRING;
			return type.kind == BF_KIND_DECIMAL && bf_type_storage(type) != BF_STORE_VIEW &&
				   type.scale >= 0 &&
				   a->atttypmod - VARHDRSZ == (type.precision << 16 | type.scale);
		default: return false;
	}
}

static BfCopyField
plain_field(const Column *c, BfType type)
{
	const int32 typmod = c->att->atttypmod;
	BfCopyField f = {type, c->is_required, c->att->atttypid == NUMERICOID, UINT32_MAX, 1};

	if (c->att->atttypid == INT2OID)
		f.type.kind = BF_KIND_INT16;
	if (c->att->atttypid == VARCHAROID && typmod >= VARHDRSZ)
		f.bytes_max = (uint32) (typmod - VARHDRSZ);
	if ((type.kind == BF_KIND_TIMESTAMP || type.kind == BF_KIND_TIMESTAMPTZ) && typmod >= 0)
		f.time_unit_us = bf_powers_of_ten[TIME_DIGITS - Min(typmod, TIME_DIGITS)];
	return f;
}

/* Returns the numbers of the columns that the checks read, as pull_varattnos gives them. */
static Bitmapset *
prepare_checks(BifangCsvRows *w)
{
	Relation rel = w->rri->ri_RelationDesc;
	const TupleConstr *constr = RelationGetDescr(rel)->constr;
	List *checks = RelationGetPartitionQual(rel);
	Bitmapset *read = NULL;

	for (int i = 0; constr != NULL && i < constr->num_check; i++)
		if (bifang_check_is_enforced(&constr->check[i]))
		{
			Expr *check = expression_planner(stringToNode(constr->check[i].ccbin));

			if (!equal(check, makeBoolConst(true, false)))
				checks = lappend(checks, check);
		}
	pull_varattnos((Node *) checks, 1, &read);
	w->checks = ExecPrepareCheck(checks, w->estate);
	w->computes_each |= checks != NIL;
	return read;
}

static void
prepare_columns(BifangCsvRows *w, const List *attnums)
{
	Relation rel = w->rri->ri_RelationDesc;

	for (int i = 0; i < w->n_columns; i++)
	{
		const FormData_pg_attribute *a = TupleDescAttr(RelationGetDescr(rel), i);
		Expr *fallback = a->attisdropped || list_member_int(attnums, i + 1)
							 ? NULL
							 : (Expr *) build_column_default(rel, i + 1);

		w->columns[i] = (Column){a, -1, .is_required = a->attnotnull && !a->attisdropped};
		if (fallback != NULL)
			w->columns[i].fallback = ExecInitExpr(expression_planner(fallback), NULL);
		w->computes_each |= fallback != NULL;
	}
	bifang_foreach_int (attnum, attnums)
	{
		Column *c = &w->columns[attnum - 1];
		Oid function;

		c->field = foreach_current_index(attnum);
		w->column_of[c->field] = attnum - 1;
		getTypeInputInfo(c->att->atttypid, &function, &c->input_parameter);
		fmgr_info(function, &c->input);
	}
}

/* Returns false if a column that stays NULL needs a check, or a metadata column gets values. */
static bool
prepare_fields(BifangCsvRows *w, const Bitmapset *checked, BfCopyField *fields)
{
	for (int i = 0; i < w->format->n_fields; i++)
		fields[i] = (BfCopyField){{BF_KIND_NULL}, .leaves_nulls = true};
	for (const BifangColumnIn *in = w->to->cols; in < w->to->cols + w->to->n_cols; in++)
	{
		Column *c = in->attnum != 0 ? &w->columns[in->attnum - 1] : NULL;

		if (c == NULL && in->field->required && in->field->write_default == NULL)
			return false;
		if (c != NULL)
			c->is_required |= in->field->required;
		if (c != NULL && c->field >= 0 && is_stored_plainly(c->att, in->field->type) &&
			!bms_is_member(in->attnum - FirstLowInvalidHeapAttributeNumber, checked) &&
			!bms_is_member(-FirstLowInvalidHeapAttributeNumber, checked))
			fields[c->field] = plain_field(c, in->field->type);
	}
	for (int i = 0; i < w->to->n_meta; i++)
		if (w->columns[w->to->meta[i] - 1].field >= 0 ||
			w->columns[w->to->meta[i] - 1].fallback != NULL)
			return false;
	for (const Column *c = w->columns; c < w->columns + w->n_columns; c++)
		if (c->field < 0 && c->fallback == NULL && !c->att->attisdropped &&
			(c->is_required || get_typtype(c->att->atttypid) == TYPTYPE_DOMAIN))
			return false;
	return true;
}

BifangCsvRows *
bifang_csv_rows_new(EState *estate, ResultRelInfo *rri, const List *attnums, BfCopyFormat *format)
{
	TupleDesc desc = RelationGetDescr(rri->ri_RelationDesc);
	const Size n_fields = (Size) list_length(attnums);
	BfCopyField *fields = palloc(n_fields * sizeof *fields);
	BifangCsvRows *w =
		BIFANG_NEW(BifangCsvRows, estate, rri, bifang_modify_binding(rri->ri_FdwState), format,
				   session_timezone, desc->natts, palloc((Size) desc->natts * sizeof *w->columns),
				   palloc(n_fields * sizeof *w->column_of));

	if (w->to == NULL)
		return NULL;
	format->n_fields = (int32) n_fields;
	format->fields = fields;
	format->clock = bifang_clock_of(session_timezone);
	format->knows_z =
		strcmp(GetConfigOption("timezone_abbreviations", false, false), "Default") == 0;
	w->slot = ExecInitExtraTupleSlot(estate, desc, &TTSOpsVirtual);
	w->texts = palloc(n_fields * sizeof *w->texts);
	prepare_columns(w, attnums);
	return prepare_fields(w, prepare_checks(w), fields) ? w : NULL;
}

/* ---- errors ---- */

static char *
shown(BfView text)
{
	const char *bytes = (const char *) text.ptr;

	if (text.len <= SHOWN_BYTES_MAX)
		return pnstrdup(bytes, text.len);
	return psprintf("%.*s...", pg_mbcliplen(bytes, (int) text.len, SHOWN_BYTES_MAX), bytes);
}

/* The words are COPY's. A record of several lines has the number of its last. */
static void
name_row(void *rows)
{
	const BifangCsvRows *w = rows;
	const BfView record = bf_copy_record(w->format, w->block, w->row);
	const BfView so_far = {w->block->text.ptr,
						   (uint32) (record.ptr + record.len - w->block->text.ptr)};
	const char *table = RelationGetRelationName(w->rri->ri_RelationDesc);
	const long long line = w->lines_before + bf_copy_lines(w->format, so_far, false) + 1;
	const Column *c = w->converted;

	if (c == NULL)
		errcontext("COPY %s, line %lld: \"%s\"", table, line, shown(record));
	else if (w->texts[c->field].ptr == NULL)
		errcontext("COPY %s, line %lld, column %s: null input", table, line,
				   NameStr(c->att->attname));
	else
		errcontext("COPY %s, line %lld, column %s: \"%s\"", table, line, NameStr(c->att->attname),
				   shown(w->texts[c->field]));
}

/* ---- single rows ---- */

static bool
is_parsed(const BifangCsvRows *w, const Column *c)
{
	return c->field >= 0 && w->block->columns[c->field].states[w->row] != BF_COPY_LEFT;
}

/* Converts the fields that the parser has taken, those that it has left, or both, into the slot. */
static void
convert_fields(BifangCsvRows *w, bool parsed, bool left)
{
	MemoryContext caller = MemoryContextSwitchTo(GetPerTupleMemoryContext(w->estate));

	BIFANG_CALL(bf_copy_texts, w->format, w->block, w->row, w->texts);
	for (int field = 0; field < w->format->n_fields; field++)
	{
		const int i = w->column_of[field];
		Column *c = &w->columns[i];
		const BfView text = w->texts[field];
		char *string = NULL;

		if (!(is_parsed(w, c) ? parsed : left))
			continue;
		if (text.ptr != NULL)
			string = pnstrdup((const char *) text.ptr, text.len);
		w->converted = c;
		w->slot->tts_values[i] =
			InputFunctionCall(&c->input, string, c->input_parameter, c->att->atttypmod);
		w->slot->tts_isnull[i] = string == NULL;
		w->converted = NULL;
	}
	MemoryContextSwitchTo(caller);
}

/* Makes the row in the slot. Unless `is_whole`, the parser's values are NULL there. */
static void
compute_row(BifangCsvRows *w, bool is_whole)
{
	ExprContext *econtext = GetPerTupleExprContext(w->estate);

	ExecStoreAllNullTuple(w->slot);
	w->slot->tts_tableOid = RelationGetRelid(w->rri->ri_RelationDesc);
	if (is_whole || w->block->has_left[w->row])
		convert_fields(w, is_whole, true);
	for (int i = 0; i < w->n_columns; i++)
		if (w->columns[i].fallback != NULL)
			w->slot->tts_values[i] = ExecEvalExprSwitchContext(w->columns[i].fallback, econtext,
															   &w->slot->tts_isnull[i]);
}

static bool
passes_checks(const BifangCsvRows *w)
{
	ExprContext *econtext = GetPerTupleExprContext(w->estate);

	for (int i = 0; i < w->n_columns; i++)
		if (w->columns[i].is_required && w->slot->tts_isnull[i] && !is_parsed(w, &w->columns[i]))
			return false;
	econtext->ecxt_scantuple = w->slot;
	return ExecCheck(w->checks, econtext);
}

/* ---- the buffer ---- */

static void
store_computed(const BifangCsvRows *w, BifangBuffer *b, int column, BfCopyRows rows)
{
	const BifangColumnIn *in = &w->to->cols[column];
	const int i = in->attnum - 1;
	const bool is_computed = i >= 0 && (w->columns[i].field >= 0 || w->columns[i].fallback != NULL);
	const bool is_null =
		is_computed ? w->slot->tts_isnull[i] : i >= 0 || in->field->write_default == NULL;

	for (int32 at = rows.at; at < rows.at + rows.n; at++)
		bifang_in_store(in, &b->batch->cols[column], at, is_computed ? w->slot->tts_values[i] : 0,
						is_null, b->bytes);
}

/* Adds n rows from the current one on. If there are several, the parser has all their values. */
static void
add_rows(BifangCsvRows *w, BifangBuffer *b, int32 n)
{
	const BfCopyRows rows = {w->row, n, b->batch->n_rows, b->bytes};
	MemoryContext caller = MemoryContextSwitchTo(b->row_cxt);

	for (int i = 0; i < w->to->n_cols; i++)
	{
		const AttrNumber attnum = w->to->cols[i].attnum;

		if (attnum != 0 && is_parsed(w, &w->columns[attnum - 1]))
			BIFANG_CALL(bf_copy_append, &w->block->columns[w->columns[attnum - 1].field], &rows,
						&b->batch->cols[i]);
		else
			store_computed(w, b, i, rows);
	}
	MemoryContextSwitchTo(caller);
	w->row += n - 1;
	bifang_modify_added(w->rri->ri_FdwState, n, false);
}

/* Writes the current row, and perhaps some that follow. The last of them is then the current one.
 * Returns how many were inserted. */
static int32
write_rows(BifangCsvRows *w)
{
	BifangBuffer *b =
		session_timezone == w->zone ? bifang_modify_buffer(w->rri->ri_FdwState) : NULL;
	const bool *has_left = w->block->has_left + w->row;
	int32 n = 1;

	if (b == NULL)
	{
		compute_row(w, true);
		return bifang_csv_insert(w->estate, w->rri, w->slot);
	}
	if (w->computes_each || *has_left)
	{
		compute_row(w, false);
		if (!passes_checks(w) || (b = bifang_modify_buffer(w->rri->ri_FdwState)) == NULL)
		{
			convert_fields(w, true, false);
			return bifang_csv_insert(w->estate, w->rri, w->slot);
		}
	}
	else
	{
		const int32 most = Min(w->block->n_rows - w->row, BF_BATCH_ROWS - b->batch->n_rows);
		const bool *next_left = memchr(has_left, true, (size_t) most);

		n = next_left != NULL ? (int32) (next_left - has_left) : most;
	}
	add_rows(w, b, n);
	return n;
}

int32
bifang_csv_rows_write(BifangCsvRows *w, BfCopyBlock *block, int64 lines_before)
{
	ErrorContextCallback context = {error_context_stack, name_row, w};
	int32 n = 0;

	w->block = block;
	w->lines_before = lines_before;
	error_context_stack = &context;
	for (w->row = 0; w->row < block->n_rows; w->row++)
	{
		CHECK_FOR_INTERRUPTS();
		ResetPerTupleExprContext(w->estate);
		n += write_rows(w);
	}
	error_context_stack = context.previous;
	return n;
}

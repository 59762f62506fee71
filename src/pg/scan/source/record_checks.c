/*
 * pg/scan/source/record_checks.c: checks of a record's row that need the server.
 *
 * The decoder knows the types of the lake. Whether a value fits varchar(3), an enum or a domain is
 * decided here, while the record can still be treated as a bad one. A topic that feeds a lake table
 * is also checked against NOT NULL and CHECK: the planner trusts them, and ingest would fail on
 * them.
 *
 * Errors are caught without a subtransaction, which a parallel scan cannot start. That is safe for
 * the data exceptions of the server's own functions, which hold no resources. An error from inside
 * a function in SQL or a procedural language is known by its context callback, and is not caught.
 */
#include "pg/scan/source/records.h"

#include "access/sysattr.h"
#include "access/table.h"
#include "access/transam.h"
#include "access/xact.h"
#include "catalog/pg_type.h"
#include "executor/executor.h"
#include "nodes/makefuncs.h"
#include "optimizer/optimizer.h"
#include "utils/lsyscache.h"
#include "utils/typcache.h"

#include "pg/catalog/feeds.h"
#include "pg/catalog/type_chooser.h"
#include "pg/convert/in.h"
#include "pg/convert/out.h"
#include "pg/convert/typemap.h"
#include "pg/scan/read/state.h"
#include "pg/server/attempt.h"
#include "pg/server/authors.h"
#include "pg/server/columns.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/version.h"
#include "pg/table/binding.h"
#include "vec/fields.h"
#include "vec/lists.h"

typedef struct Column
{
	BifangOutWhat what;
	BifangOut *out; /* NULL: it is still to be made */
	int32 field;
	int index; /* in the slot */
	bool not_null;
	bool is_variant;	 /* in the table that is fed */
	bool may_be_cut;	 /* it is a source's column whose type may limit a string */
	bool needs_rollback; /* its errors can be caught only in a subtransaction */
} Column;

typedef struct Check
{
	const char *name;
	Expr *expr;
	BifangAuthor author;
	ExprState *state;
} Check;

typedef struct Checker
{
	BfValueJudge calls; /* first, because the decoder has only this */
	const BfValueSpec *spec;
	MemoryContext cxt;
	const char *table;
	const char *unit;
	bool ingesting;
	List *columns;		   /* Column * */
	List *checks;		   /* Check * */
	ExprContext *econtext; /* its scan tuple is the row */
	/* What is being checked. */
	Column *column;
	const BfVector *vector;
	int32 row;
	const Check *check;
	bool can_catch; /* every error of the work can be caught, also one that another has replaced */
} Checker;

/* ---- checks ---- */

static void
note_origin(void *arg)
{
	const ErrorContextCallback *inmost = error_context_stack;

	((Checker *) arg)->can_catch &=
		inmost->callback == note_origin ||
		(inmost->callback == bifang_out_context && inmost->previous->callback == note_origin);
}

static bool
is_of_bad_data(int code)
{
	return ERRCODE_TO_CATEGORY(code) == ERRCODE_DATA_EXCEPTION ||
		   ERRCODE_TO_CATEGORY(code) == ERRCODE_INTEGRITY_CONSTRAINT_VIOLATION;
}

/* Returns the error of bad data that ended the work, in the row's memory, or NULL. */
static ErrorData *
try_work(Checker *checker, void (*work)(Checker *checker))
{
	ErrorContextCallback origin = {error_context_stack, note_origin, checker};
	MemoryContext old = MemoryContextSwitchTo(checker->econtext->ecxt_per_tuple_memory);
	ErrorData *volatile error = NULL;

	checker->can_catch = true;
	PG_TRY();
	{
		error_context_stack = &origin;
		work(checker);
	}
	PG_CATCH();
	{
		if (!checker->can_catch || !is_of_bad_data(geterrcode()))
			PG_RE_THROW();
		MemoryContextSwitchTo(checker->econtext->ecxt_per_tuple_memory);
		error = CopyErrorData();
		FlushErrorState();
	}
	PG_END_TRY();
	MemoryContextSwitchTo(old);
	return error;
}

static bool
has_source_table(const Checker *checker)
{
	return checker->spec->is_feed && checker->spec->envelope != BF_ENVELOPE_NONE;
}

static int
errdetail_record(const Checker *checker)
{
	return errdetail("The record has offset %lld in \"%s\".", (long long) checker->calls.entry,
					 bifang_shown(checker->unit));
}

/* Where the bad record ends the statement, the server's error keeps its SQLSTATE. */
static void
raise_for_record(const Checker *checker, const ErrorData *error)
{
	ereport(
		ERROR,
		(errcode(error->sqlerrcode), errmsg_internal("%s", error->message),
		 errdetail_record(checker),
		 has_source_table(checker)
			 ? errhint("If the source was altered, make the same change in the lake table. To "
					   "lose such events, set option \"bad_records\" of \"%s\" to 'skip'.",
					   checker->table)
			 : errhint("Set option \"bad_records\" of \"%s\" to 'skip' to read past bad records.",
					   checker->table)));
}

static void
convert_value(Checker *checker)
{
	Column *c = checker->column;
	TupleTableSlot *slot = checker->econtext->ecxt_scantuple;

	if (c->out == NULL)
	{
		c->out = bifang_out_new(checker->cxt, &c->what);
		bifang_out_begin(c->out, checker->unit);
	}
	(void) bifang_out_convert(c->out, checker->vector,
							  &(BifangRowNumbers){.first = checker->row, .n = 1},
							  &slot->tts_values[c->index], &slot->tts_isnull[c->index]);
	if (c->not_null && slot->tts_isnull[c->index])
		ereport(
			ERROR,
			(errcode(ERRCODE_NOT_NULL_VIOLATION),
			 errmsg("null value in column \"%s\" of relation \"%s\" violates not-null constraint",
					c->what.column, checker->table)));
	if (c->is_variant && !slot->tts_isnull[c->index] &&
		!bifang_variant_can_hold(slot->tts_values[c->index]))
		ereport(ERROR,
				(errcode(ERRCODE_DATA_EXCEPTION),
				 errmsg("column \"%s\" cannot store this document as a variant", c->what.column)));
}

static void
convert_in_subtransaction(void *checker)
{
	convert_value(checker);
}

/* Before PostgreSQL 17, a parallel scan cannot start a subtransaction, so the error ends it. */
static const ErrorData *
try_value(Checker *checker)
{
	ErrorData *error;

	if (!checker->column->needs_rollback)
		return try_work(checker, convert_value);
	if (IsInParallelMode() && !BIFANG_HAS_PARALLEL_SUBTRANSACTIONS)
	{
		convert_value(checker);
		return NULL;
	}
	error = bifang_attempt(convert_in_subtransaction, checker);
	if (error != NULL && !is_of_bad_data(error->sqlerrcode))
		ReThrowError(error);
	return error;
}

static bool
is_longer(BfView text, int32 n_characters)
{
	if (text.len <= (uint32) n_characters)
		return false;
	for (uint32 i = 0; i < text.len; i++)
		n_characters -= (text.ptr[i] & 0xC0) != 0x80;
	return n_characters < 0;
}

/* Has the value a string with more characters than its varchar(n) or char(n)? */
static bool
has_long_string(const BfVector *v, int32 row, Oid typid, int32 typmod)
{
	bool has = false;

	if (v->validity != NULL && !bf_valid(v->validity, row))
		return false;
	typid = getBaseTypeAndTypmod(typid, &typmod);
	if (v->type.kind == BF_KIND_LIST)
	{
		int32 end = row + 1;
		const BfVector *items = bf_vector_innermost(v, 1, &row, &end);

		if (items->type.kind != BF_KIND_LIST || type_is_array_domain(get_element_type(typid)))
			typid = get_element_type(typid);
		for (; row < end && !has; row++)
			has = has_long_string(items, row, typid, typmod);
	}
	else if (v->type.kind == BF_KIND_STRUCT)
	{
		TupleDesc desc = lookup_rowtype_tupdesc_copy(typid, -1);

		for (int i = 0, n = 0; i < desc->natts && n < v->n_children && !has; i++)
			if (!TupleDescAttr(desc, i)->attisdropped)
				has = has_long_string(&v->children[n++], row, TupleDescAttr(desc, i)->atttypid,
									  TupleDescAttr(desc, i)->atttypmod);
	}
	else if ((typid == VARCHAROID || typid == BPCHAROID) && typmod >= VARHDRSZ)
		has = is_longer(v->data.view[row], typmod - VARHDRSZ);
	return has;
}

/* The server cuts blanks off a string that is too long. In a change event, such a string shows that
 * the source's column is wider, so it ends the scan whatever the options say. */
static void
check_uncut(const Checker *checker)
{
	const Column *c = checker->column;

	if (c->may_be_cut &&
		has_long_string(checker->vector, checker->row, c->what.typid, c->what.typmod))
		ereport(ERROR, (errcode(ERRCODE_STRING_DATA_RIGHT_TRUNCATION),
						errmsg("a value of column \"%s\" is too long for type %s", c->what.column,
							   bifang_pg_type_text(c->what.typid, c->what.typmod)),
						errdetail_record(checker),
						errhint("Give the column its source's type with ALTER TABLE.")));
}

/* A reason quotes no value, since the role may not have the right to all columns. */
static void
check_column(Checker *checker, BfError *err)
{
	Column *c = checker->column;
	const ErrorData *error = try_value(checker);
	bool is_null = error != NULL && error->sqlerrcode == ERRCODE_NOT_NULL_VIOLATION;

	if (error == NULL)
	{
		check_uncut(checker);
		return;
	}
	/* The conversion may have been left halfway. */
	bifang_out_free(c->out);
	c->out = NULL;
	if (checker->spec->bad_records == BF_BAD_ERROR &&
		(checker->spec->bad_members != BF_BAD_MEMBER_NULL || is_null ||
		 c->field <= checker->spec->reason_field))
		raise_for_record(checker, error);
	if (is_null)
		bf_error(err, BF_ERR_CORRUPT, "the value violates a not-null constraint");
	else
		bf_error(err, BF_ERR_CORRUPT, "the value does not fit type %s",
				 c->is_variant
					 ? "variant"
					 : bifang_to_utf8(bifang_pg_type_text(c->what.typid, c->what.typmod)));
}

static void
run_check(void *arg)
{
	const Checker *checker = arg;

	if (!ExecCheck(checker->check->state, checker->econtext))
		ereport(ERROR, (errcode(ERRCODE_CHECK_VIOLATION),
						errmsg("new row for relation \"%s\" violates check constraint \"%s\"",
							   checker->table, checker->check->name)));
}

static void
run_check_as_author(Checker *checker)
{
	bifang_run_as_author(checker->check->author, run_check, checker);
}

static void
check_constraints(Checker *checker, BfError *err)
{
	for (int i = 0; i < list_length(checker->checks) && err->code == BF_OK; i++)
	{
		const ErrorData *error;

		checker->check = list_nth(checker->checks, i);
		error = try_work(checker, run_check_as_author);
		if (error != NULL && checker->spec->bad_records == BF_BAD_ERROR)
			raise_for_record(checker, error);
		if (error != NULL)
			bf_error(err, BF_ERR_CORRUPT, "the row violates check constraint \"%s\"",
					 bifang_to_utf8(checker->check->name));
	}
}

static BfStatus
guarded(Checker *checker, void (*test)(Checker *checker, BfError *err), BfError *err)
{
	volatile BfStatus status = BF_OK;
	MemoryContext old;

	ResetExprContext(checker->econtext);
	old = MemoryContextSwitchTo(checker->econtext->ecxt_per_tuple_memory);
	err->code = BF_OK;
	BIFANG_GUARDED(status, test(checker, err), err);
	MemoryContextSwitchTo(old);
	return status != BF_OK ? status : err->code;
}

static BfStatus
check_value(BfValueJudge *judge, int32_t field, const BfVector *v, int32_t row, BfError *err)
{
	Checker *checker = (Checker *) judge;
	ListCell *lc;

	checker->vector = v;
	checker->row = row;
	foreach (lc, checker->columns)
	{
		checker->column = lfirst(lc);
		if (checker->column->field == field)
			BF_TRY(guarded(checker, check_column, err));
	}
	return BF_OK;
}

static BfStatus
check_row(BfValueJudge *judge, BfError *err)
{
	Checker *checker = (Checker *) judge;

	return checker->checks != NIL && !judge->is_partial ? guarded(checker, check_constraints, err)
														: BF_OK;
}

/* ---- making a checker ---- */

/* Can a value that the decoder has accepted fail to become a value of the type? */
static bool
may_refuse(Oid typid, int32 typmod, bool is_member)
{
	Oid base = getBaseTypeAndTypmod(typid, &typmod);
	TupleDesc desc;

	if (OidIsValid(bifang_author_of_type(typid).role) || type_is_enum(base) || base == NAMEOID ||
		bifang_type_is_literal(base))
		return true;
	if (base == TEXTOID || base == VARCHAROID || base == BPCHAROID || base == JSONOID ||
		base == JSONBOID)
		return typmod >= 0 || !is_member || !bifang_same_encoding();
	if (OidIsValid(get_element_type(base)))
		return may_refuse(get_element_type(base), typmod, is_member);
	if (!type_is_rowtype(base))
		return false;
	desc = lookup_rowtype_tupdesc_copy(base, -1);
	for (int i = 0; i < desc->natts; i++)
		if (!TupleDescAttr(desc, i)->attisdropped &&
			may_refuse(TupleDescAttr(desc, i)->atttypid, TupleDescAttr(desc, i)->atttypmod,
					   is_member))
			return true;
	return false;
}

/* The planner already calls immutable functions. */
static void
plan_check(void *arg)
{
	Check *check = arg;

	check->expr = expression_planner(check->expr);
	check->state = ExecInitCheck(make_ands_implicit(check->expr), NULL);
}

/* Adds the CHECK constraints. Returns the attributes that they read, as pull_varattnos numbers
 * them. */
static Bitmapset *
add_checks(Checker *checker, Oid relid, const TupleConstr *constr)
{
	Bitmapset *read = NULL;

	for (int i = 0; constr != NULL && i < constr->num_check; i++)
	{
		Expr *expr;
		Check *check;

		if (!bifang_check_is_enforced(&constr->check[i]))
			continue;
		expr = stringToNode(constr->check[i].ccbin);
		check = BIFANG_NEW(Check, pstrdup(constr->check[i].ccname), expr,
						   bifang_author_of_expression(relid, (Node *) expr));
		bifang_run_as_author(check->author, plan_check, check);
		checker->checks = lappend(checker->checks, check);
		pull_varattnos((Node *) check->expr, 1, &read);
	}
	return read;
}

static bool
feeds_variant(const BifangScan *s, Form_pg_attribute att)
{
	Relation parent;
	AttrNumber attnum;
	bool is_variant;

	if (!s->options.feeds_parent || getBaseType(att->atttypid) != JSONBOID)
		return false;
	parent = table_open(bifang_feed_parent(&s->options)->relid, AccessShareLock);
	attnum = get_attnum(RelationGetRelid(parent), NameStr(att->attname));
	is_variant =
		attnum > 0 && bifang_column_is_variant(TupleDescAttr(RelationGetDescr(parent), attnum - 1),
											   s->work->snap);
	table_close(parent, NoLock);
	return is_variant;
}

static Column *
add_column(Checker *checker, const BifangScan *s, Form_pg_attribute att, const BfField *f,
		   int32 field)
{
	Column *c = BIFANG_NEW(Column,
						   .what = {.field = f,
									.typid = att->atttypid,
									.typmod = att->atttypmod,
									.column = NameStr(att->attname),
									.invalid_text = s->options.invalid_text,
									.out_of_range = s->options.out_of_range,
									.chooser = bifang_type_chooser(s->options.relid, att->atttypid),
									.hide_values = !checker->ingesting,
									.zone = bifang_options_zone(&s->options)},
						   .field = field, .index = att->attnum - 1);

	checker->columns = lappend(checker->columns, c);
	return c;
}

static void
add_columns(Checker *checker, const BifangScan *s, TupleDesc desc, bool whole_rows)
{
	Bitmapset *read = whole_rows ? add_checks(checker, s->options.relid, desc->constr) : NULL;
	bool *wants = palloc0((Size) checker->spec->schema.n_fields * sizeof *wants);

	for (int i = 0; i < desc->natts; i++)
	{
		Form_pg_attribute att = TupleDescAttr(desc, i);
		int32 field =
			att->attisdropped ? -1 : bifang_values_field(checker->spec, att->attrelid, att->attnum);
		bool is_member = field > checker->spec->reason_field;
		bool not_null =
			whole_rows &&
			(att->attnotnull || (field >= 0 && checker->spec->members[field].in_primary_key));
		bool is_variant;
		const BfField *f;
		Column *c;

		if (field < 0 || !(is_member || whole_rows))
			continue;
		f = &s->open.schema->fields[field];
		is_variant = feeds_variant(s, att);
		if (!(not_null || is_variant ||
			  may_refuse(att->atttypid, att->atttypmod, field >= checker->spec->reason_field) ||
			  bf_field_may_be_ragged(f) ||
			  bms_is_member(-FirstLowInvalidHeapAttributeNumber, read) ||
			  bms_is_member(att->attnum - FirstLowInvalidHeapAttributeNumber, read)) ||
			!bifang_out_can_read(f, att->atttypid, att->atttypmod))
			continue;
		c = add_column(checker, s, att, f, field);
		c->not_null = not_null;
		c->is_variant = is_variant;
		c->may_be_cut = is_member && has_source_table(checker) &&
						may_refuse(att->atttypid, att->atttypmod, true);
		wants[field] = true;
	}
	checker->calls.wants = wants;
}

/* In the current context. */
static Checker *
new_checker(const BifangScan *s, const BfValueSpec *spec, bool ingesting)
{
	Relation rel = table_open(s->options.relid, AccessShareLock);
	TupleDesc desc = CreateTupleDescCopyConstr(RelationGetDescr(rel));
	Checker *checker =
		BIFANG_NEW(Checker, .calls.value = check_value, .spec = spec, .cxt = s->open.cxt,
				   .table = pstrdup(RelationGetRelationName(rel)), .unit = s->open.unit->path,
				   .ingesting = ingesting, .econtext = CreateStandaloneExprContext());

	table_close(rel, NoLock);
	checker->econtext->ecxt_scantuple =
		ExecStoreAllNullTuple(MakeSingleTupleTableSlot(desc, &TTSOpsVirtual));
	return checker;
}

static TupleDesc
columns_of(const Checker *checker)
{
	return checker->econtext->ecxt_scantuple->tts_tupleDescriptor;
}

/* The input function of a composite type, or of an extension's type, may hold resources. */
static bool
needs_rollback(Oid typid)
{
	typid = getBaseType(typid);
	if (type_is_array(typid))
		return needs_rollback(get_element_type(typid));
	return type_is_rowtype(typid) || (typid >= FirstNormalObjectId && !type_is_enum(typid));
}

BfValueJudge *
bifang_file_checks_new(const BifangScan *s, const BfFlatTable *table)
{
	MemoryContext old;
	Checker *checker;
	bool *wants;

	if (s->options.bad_records == BF_BAD_ERROR)
		return NULL;
	old = MemoryContextSwitchTo(s->open.cxt);
	checker = new_checker(s, BIFANG_NEW(BfValueSpec, .bad_records = s->options.bad_records), false);
	checker->calls.wants = wants = palloc0((Size) table->n_columns * sizeof *wants);
	for (int32 i = 0; i < table->n_columns; i++)
	{
		const BfField *f = &table->columns[i].field;
		Form_pg_attribute att = TupleDescAttr(columns_of(checker), table->columns[i].number - 1);
		const bool by_input = f->doc == bifang_out_by_input;

		wants[i] = by_input || may_refuse(att->atttypid, att->atttypmod, true) ||
				   bf_field_may_be_ragged(f);
		if (wants[i])
			add_column(checker, s, att, f, i)->needs_rollback =
				by_input && needs_rollback(att->atttypid);
	}
	MemoryContextSwitchTo(old);
	return checker->columns != NIL ? &checker->calls : NULL;
}

BfValueJudge *
bifang_record_checks_new(const BifangScan *s, const BfValueSpec *spec, bool ingesting)
{
	bool whole_rows = ingesting || spec->changes != NULL ||
					  (s->options.feeds_parent && spec->bad_records != BF_BAD_ERROR);
	MemoryContext old;
	Checker *checker;

	if (spec->schema.n_fields == spec->reason_field ||
		!(whole_rows || spec->bad_records != BF_BAD_ERROR ||
		  spec->bad_members == BF_BAD_MEMBER_NULL))
		return NULL;
	old = MemoryContextSwitchTo(s->open.cxt);
	checker = new_checker(s, spec, ingesting);
	checker->calls.row = whole_rows ? check_row : NULL;
	add_columns(checker, s, columns_of(checker), whole_rows);
	MemoryContextSwitchTo(old);
	return checker->columns != NIL || checker->checks != NIL ? &checker->calls : NULL;
}

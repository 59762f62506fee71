/*
 * pg/dml/constraints/file_checks.c: see file_checks.h.
 *
 * Only the columns that a rule needs are read. Their conversion checks domains and type modifiers,
 * as it does in a scan.
 */
#include "pg/dml/constraints/file_checks.h"

#include "access/relation.h"
#include "access/sysattr.h"
#include "catalog/pg_type.h"
#include "executor/executor.h"
#include "miscadmin.h"
#include "nodes/makefuncs.h"
#include "nodes/nodeFuncs.h"
#include "optimizer/optimizer.h"
#include "parser/parse_coerce.h"
#include "rewrite/rewriteHandler.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"
#include "utils/partcache.h"
#include "utils/typcache.h"

#include "pg/catalog/option/options.h"
#include "pg/catalog/type_chooser.h"
#include "pg/convert/out.h"
#include "pg/convert/typemap.h"
#include "pg/scan/read/past.h"
#include "pg/server/columns.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/roles.h"
#include "pg/server/sql.h"
#include "pg/server/version.h"
#include "pg/table/binding.h"

/* The most bytes of one column's values that are converted at a time. */
#define SLICE_BYTES ((int64) 1 << 20)

typedef struct Condition
{
	const char *name; /* for the message */
	Expr *expr;
	Form_pg_attribute generated; /* the column whose value `expr` gives; NULL: `expr` is a test */
	const char *hint;			 /* NULL: the usual one */
	ExprState *state;
} Condition;

typedef struct Column
{
	Form_pg_attribute att;
	int32 field;
	bool refuses_null;
	BifangColumnIn *as_key; /* set if equal values of this key column can have several spellings */
	BifangOut *out;
	Datum *values;
	bool *is_null;
} Column;

typedef struct Rules
{
	Oid relid;
	TupleDesc desc;
	List *conditions; /* Condition * */
	List *columns;	  /* Column * */
	ExprContext *context;
	BfArena *spelled;
} Rules;

/* Finding the rules ---------------------------------------------------------------------------- */

/* Such a constraint only carries the name of a key. */
static bool
is_always_true(const Expr *expr)
{
	const NullTest *test = (const NullTest *) expr;

	return IsA(test, NullTest) && test->nulltesttype == IS_NOT_NULL && IsA(test->arg, Const) &&
		   !test->argisrow && !((const Const *) test->arg)->constisnull;
}

static Expr *
column_var(Form_pg_attribute att, int32 typmod)
{
	return (Expr *) makeVar(1, att->attnum, att->atttypid, typmod, att->attcollation, 0);
}

static Expr *
cast_to(Expr *value, Oid typid, int32 typmod)
{
	return (Expr *) coerce_to_target_type(NULL, (Node *) value, exprType((Node *) value), typid,
										  typmod, COERCION_ASSIGNMENT, COERCE_IMPLICIT_CAST, -1);
}

/* A scan does not round an Iceberg table's times. Returns the test that a column's times need no
 * rounding, or NULL if its type rounds none. */
static Expr *
precision_test(Form_pg_attribute att)
{
	int32 typmod = att->atttypmod;
	const Oid base = getBaseTypeAndTypmod(att->atttypid, &typmod);
	const bool is_array = type_is_array(base);
	const Oid element = is_array ? getBaseTypeAndTypmod(get_element_type(base), &typmod) : base;
	const Oid plain = is_array ? get_array_type(element) : element;
	Expr *stored;

	if (!bifang_out_rounds_time(NULL, element, typmod))
		return NULL;
	stored = (Expr *) makeRelabelType(cast_to(column_var(att, -1), plain, -1), plain, -1,
									  InvalidOid, COERCE_IMPLICIT_CAST);
	return make_opclause(lookup_type_cache(plain, TYPECACHE_EQ_OPR)->eq_opr, BOOLOID, false, stored,
						 cast_to(copyObjectImpl(stored), plain, typmod), InvalidOid, InvalidOid);
}

static List *
conditions_of(Relation rel, TupleDesc desc, const BfSchema *schema, BifangCheckedRules which)
{
	Expr *bounds = get_partition_qual_relid(RelationGetRelid(rel));
	List *all =
		bounds != NULL ? list_make1(BIFANG_NEW(Condition, "partition constraint", bounds)) : NIL;

	for (int i = 0; desc->constr != NULL && i < desc->constr->num_check; i++)
	{
		const ConstrCheck *check = &desc->constr->check[i];
		const char *name = psprintf("check constraint \"%s\"", check->ccname);
		const char *hint =
			check->ccvalid ? NULL
						   : "The constraint is NOT VALID, so the row may be an old one that the "
							 "engine has copied. Correct such rows in PostgreSQL first.";
		Expr *expr = stringToNode(check->ccbin);

		if (bifang_check_is_enforced(check) && !is_always_true(expr) &&
			(check->ccvalid || which == BIFANG_RULES_OF_NEW_ROWS))
			all = lappend(all, BIFANG_NEW(Condition, name, expr, .hint = hint));
	}
	for (int i = 0; i < desc->natts; i++)
	{
		Form_pg_attribute att = TupleDescAttr(desc, i);
		Expr *precision;

		if (bifang_column_field(schema, att) < 0)
			continue;
		precision = which == BIFANG_RULES_OF_NEW_ROWS ? precision_test(att) : NULL;
		if (precision != NULL)
			all = lappend(
				all,
				BIFANG_NEW(Condition,
						   psprintf("the precision of column \"%s\"", NameStr(att->attname)),
						   precision, .hint = "Round the times, or give the column more digits."));
		if (att->attgenerated == ATTRIBUTE_GENERATED_STORED)
			all = lappend(all, BIFANG_NEW(Condition,
										  psprintf("the expression of generated column \"%s\"",
												   NameStr(att->attname)),
										  (Expr *) build_column_default(rel, att->attnum), att));
	}
	return all;
}

static bool
has_own_type(Form_pg_attribute att, const BfField *field)
{
	int32 typmod;
	Oid typid;

	return !bifang_type_default(field, &typid, &typmod) || typid != att->atttypid ||
		   typmod != att->atttypmod;
}

/* Returns NULL unless the field is in the key, and is text that the column's type would respell. */
static BifangColumnIn *
key_writer_of(const BifangKey *key, Form_pg_attribute att, const BfSchema *schema, int32 field)
{
	for (int32 i = 0; key != NULL && i < key->is.n; i++)
	{
		BifangColumnIn *in;
		bool is_literal;

		if (key->fields[i] != field)
			continue;
		is_literal = bifang_column_is_literal(att->attrelid, att->attnum);
		if (!is_literal && getBaseType(att->atttypid) != BPCHAROID)
			break;
		in = palloc0(sizeof *in);
		bifang_in_prepare(in, &schema->fields[field], att, is_literal);
		return in;
	}
	return NULL;
}

/* A column whose field an engine has dropped counts as NULL. */
static Rules
rules_of(Oid relid, const BfSchema *schema, const BifangKey *key, BifangCheckedRules which)
{
	Relation rel = relation_open(relid, NoLock);
	Rules r = {relid, CreateTupleDescCopyConstr(RelationGetDescr(rel))};
	const bool is_new = which == BIFANG_RULES_OF_NEW_ROWS;
	Bitmapset *used = NULL;

	r.conditions = conditions_of(rel, r.desc, schema, which);
	relation_close(rel, NoLock);
	bifang_foreach (const Condition, c, r.conditions)
	{
		pull_varattnos((Node *) c->expr, 1, &used);
		if (c->generated != NULL)
			used = bms_add_member(used, c->generated->attnum - FirstLowInvalidHeapAttributeNumber);
	}
	for (int i = 0; i < r.desc->natts; i++)
	{
		Form_pg_attribute att = TupleDescAttr(r.desc, i);
		const int32 f = bifang_column_field(schema, att);
		const bool refuses_null =
			att->attnotnull && f >= 0 && (is_new || !schema->fields[f].required);
		BifangColumnIn *as_key = key_writer_of(key, att, schema, f);
		const bool is_used =
			as_key != NULL ||
			bms_is_member(att->attnum - FirstLowInvalidHeapAttributeNumber, used) ||
			bms_is_member(InvalidAttrNumber - FirstLowInvalidHeapAttributeNumber, used);

		if (f >= 0 &&
			(is_used || refuses_null || (is_new && has_own_type(att, &schema->fields[f]))))
			r.columns = lappend(r.columns, BIFANG_NEW(Column, att, f, refuses_null, as_key));
	}
	return r;
}

bool
bifang_has_rules(Oid relid, const BfSchema *schema, BifangCheckedRules rules)
{
	const Rules r = rules_of(relid, schema, NULL, rules);

	return r.conditions != NIL || r.columns != NIL;
}

/* A table that asks for NULL in place of a bad value gets it, whatever it declares. */
List *
bifang_breaches_of(Oid relid, const BfSchema *schema)
{
	const Rules r = rules_of(relid, schema, NULL, BIFANG_RULES_OF_STORED_ROWS);
	List *all = NIL;
	BifangOptions o;

	bifang_options_get(relid, &o);
	bifang_foreach (const Column, c, r.columns)
		if (c->refuses_null && o.out_of_range != BF_RANGE_NULL &&
			o.invalid_text != BF_INVALID_TEXT_NULL)
		{
			NullTest *test = BIFANG_NEW(NullTest, {T_NullTest},
										column_var(c->att, c->att->atttypmod), IS_NULL, false, -1);

			all = lappend(
				all, BIFANG_NEW(BifangBreach, (Expr *) test, .column = NameStr(c->att->attname)));
		}
	bifang_foreach (const Condition, c, r.conditions)
		if (c->generated == NULL)
			all = lappend(all, BIFANG_NEW(BifangBreach, make_notclause(c->expr), c->name));
	return all;
}

/* Checking rows -------------------------------------------------------------------------------- */

/* A stored value can have another scale or spelling, so the type's equality decides. A type that
 * has none is compared by its text. */
static bool
are_equal(Form_pg_attribute att, Datum a, Datum b)
{
	TypeCacheEntry *type = lookup_type_cache(att->atttypid, TYPECACHE_EQ_OPR_FINFO);
	bool is_varlena;
	Oid output;

	if (OidIsValid(type->eq_opr))
		return DatumGetBool(FunctionCall2Coll(&type->eq_opr_finfo, att->attcollation, a, b));
	getTypeOutputInfo(att->atttypid, &output, &is_varlena);
	return strcmp(OidOutputFunctionCall(output, a), OidOutputFunctionCall(output, b)) == 0;
}

static bool
holds(const Condition *c, ExprContext *context)
{
	const TupleTableSlot *row = context->ecxt_scantuple;
	MemoryContext caller;
	bool is_null, is_equal;
	Datum value;
	int at;

	if (c->generated == NULL)
		return ExecCheck(c->state, context);
	at = c->generated->attnum - 1;
	caller = MemoryContextSwitchTo(context->ecxt_per_tuple_memory);
	value = ExecEvalExpr(c->state, context, &is_null);
	is_equal = is_null == row->tts_isnull[at] &&
			   (is_null || are_equal(c->generated, value, row->tts_values[at]));
	MemoryContextSwitchTo(caller);
	return is_equal;
}

static void
refuse_null(Oid relid, const char *column)
{
	ereport(ERROR, (errcode(ERRCODE_NOT_NULL_VIOLATION),
					errmsg("null value in column \"%s\" of relation \"%s\" violates not-null "
						   "constraint",
						   column, get_rel_name(relid))));
}

static void
refuse_row(Oid relid, const char *rule, const char *hint)
{
	const char *table = get_rel_name(relid);

	ereport(ERROR, (errcode(ERRCODE_CHECK_VIOLATION),
					errmsg("a row of relation \"%s\" violates %s", table, rule),
					hint != NULL ? errhint("%s", hint) : 0,
					err_generic_string(PG_DIAG_TABLE_NAME, table)));
}

void
bifang_refuse_breach(Oid relid, const BifangBreach *breach)
{
	if (breach->rule == NULL)
		refuse_null(relid, breach->column);
	refuse_row(relid, breach->rule, NULL);
}

static void
check_row(const Rules *r, int32 row)
{
	TupleTableSlot *slot = ExecClearTuple(r->context->ecxt_scantuple);

	bifang_foreach (const Column, c, r->columns)
	{
		if (c->refuses_null && c->is_null[row])
			refuse_null(r->relid, NameStr(c->att->attname));
		slot->tts_values[c->att->attnum - 1] = c->values[row];
		slot->tts_isnull[c->att->attnum - 1] = c->is_null[row];
	}
	ExecStoreVirtualTuple(slot);
	bifang_foreach (const Condition, c, r->conditions)
		if (!holds(c, r->context))
			refuse_row(r->relid, c->name, c->hint);
	ResetExprContext(r->context);
}

/* The index compares bytes, so '1e3' would be another key than 1000. */
static void
check_spelling(const Rules *r, const Column *c, const BfVector *stored, BifangRowNumbers slice)
{
	for (int32 i = 0; i < slice.n; i++)
	{
		BfValue theirs, ours;
		BfVector one;

		if (c->is_null[i] || !bf_vector_get(stored, bifang_row(&slice, i), &theirs))
			continue;
		bf_arena_reset(r->spelled);
		BIFANG_CALL(bf_vector_init_field, r->spelled, &one, c->as_key->field, 1);
		bifang_in_store(c->as_key, &one, 0, c->values[i], false, r->spelled);
		one.n = 1;
		if (bf_vector_get(&one, 0, &ours) && bf_value_compare(&ours, &theirs) != 0)
			ereport(ERROR, (errcode(ERRCODE_INTEGRITY_CONSTRAINT_VIOLATION),
							errmsg("a value of key column \"%s\" of relation \"%s\" is not spelled "
								   "as PostgreSQL prints type %s",
								   NameStr(c->att->attname), get_rel_name(r->relid),
								   format_type_with_typemod(c->att->atttypid, c->att->atttypmod))));
	}
}

static void
check_batch(void *arg, const BfBatch *batch)
{
	const Rules *r = arg;
	uint16 selected[BF_BATCH_ROWS];
	int32 n = 0;

	for (int32 row = bf_batch_next(batch, 0); row >= 0; row = bf_batch_next(batch, row + 1))
		selected[n++] = (uint16) row;
	for (int32 done = 0; done < n;)
	{
		BifangRowNumbers slice = {selected + done, selected[done], n - done};

		bifang_foreach (const Column, c, r->columns)
			slice.n =
				bifang_out_fit(c->out, &batch->cols[foreach_current_index(c)], &slice, SLICE_BYTES);
		bifang_foreach (const Column, c, r->columns)
			(void) bifang_out_convert(c->out, &batch->cols[foreach_current_index(c)], &slice,
									  c->values, c->is_null);
		bifang_foreach (const Column, c, r->columns)
			if (c->as_key != NULL)
				check_spelling(r, c, &batch->cols[foreach_current_index(c)], slice);
		for (int32 i = 0; i < slice.n; i++)
			check_row(r, i);
		done += slice.n;
	}
}

static void
prepare_column(Column *c, const BifangOptions *o, const BfSchema *schema)
{
	const BifangOutWhat what = {.field = &schema->fields[c->field],
								.typid = c->att->atttypid,
								.typmod = c->att->atttypmod,
								.column = NameStr(c->att->attname),
								.invalid_text = o->invalid_text,
								.out_of_range = o->out_of_range,
								.hide_values = true,
								.chooser = bifang_type_chooser(o->relid, c->att->atttypid),
								.is_literal = bifang_column_is_literal(o->relid, c->att->attnum)};

	c->out = bifang_out_new(CurrentMemoryContext, &what);
	c->values = palloc0(sizeof *c->values * BF_BATCH_ROWS);
	c->is_null = palloc0(sizeof *c->is_null * BF_BATCH_ROWS);
}

/* The caller's search path must not choose the objects that the owner's functions name. */
BifangIdentitySwitch
bifang_become_checker(Oid relid)
{
	const BifangIdentitySwitch caller = bifang_become_owner(relid);
	const char *path = bifang_role_setting(GetUserId(), "search_path");

	bifang_capture_set("search_path",
					   psprintf("%s, pg_temp", path != NULL ? path : "\"$user\", public"));
	bifang_read_newest_rows();
	return caller;
}

void
bifang_check_file_rows(Oid relid, const BifangFileRows *rows, const BifangKey *key,
					   BifangCheckedRules rules)
{
	const BifangIdentitySwitch caller = bifang_become_checker(relid);
	const BfSchema *schema = rows->lake->table->schema;
	Rules r = rules_of(relid, schema, key, rules);
	int32 *fields = palloc(sizeof *fields * (Size) list_length(r.columns));
	const BfProjection projection = {schema, fields, list_length(r.columns)};
	EState *estate = CreateExecutorState();
	BifangOptions o;

	bifang_options_get(relid, &o);
	r.spelled = bifang_arena(estate->es_query_cxt, "key", BIFANG_ARENA_MAX_SCAN);
	r.context = GetPerTupleExprContext(estate);
	r.context->ecxt_scantuple =
		ExecStoreAllNullTuple(MakeSingleTupleTableSlot(r.desc, &TTSOpsVirtual));
	r.context->ecxt_scantuple->tts_tableOid = relid;
	bifang_foreach (Condition, c, r.conditions)
		c->state = ExecPrepareExpr(c->expr, estate);
	bifang_foreach (Column, c, r.columns)
	{
		prepare_column(c, &o, schema);
		fields[foreach_current_index(c)] = c->field;
	}
	bifang_foreach_int (file, r.conditions != NIL || r.columns != NIL ? rows->files : NIL)
	{
		bifang_foreach (const Column, c, r.columns)
			bifang_out_begin(c->out, rows->lake->plan->files[file].path);
		bifang_file_rows_visit(rows, relid, file, &projection, check_batch, &r);
	}
	FreeExecutorState(estate);
	bifang_become_again(caller);
}

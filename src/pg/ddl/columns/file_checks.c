/*
 * pg/ddl/columns/file_checks.c: see file_checks.h.
 *
 * Only the columns that a rule needs are read. Their conversion checks domains and type modifiers,
 * as it does in a scan.
 */
#include "pg/ddl/columns/file_checks.h"

#include "access/relation.h"
#include "access/sysattr.h"
#include "executor/executor.h"
#include "miscadmin.h"
#include "optimizer/optimizer.h"
#include "utils/lsyscache.h"
#include "utils/partcache.h"

#include "pg/catalog/type_chooser.h"
#include "pg/convert/out.h"
#include "pg/convert/typemap.h"
#include "pg/ddl/options/table_options.h"
#include "pg/ddl/tables/key_name.h"
#include "pg/ddl/tables/probe.h"
#include "pg/server/columns.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/sql.h"

/* The most bytes of one column's values that are converted at a time. */
#define SLICE_BYTES ((int64) 1 << 20)

typedef struct Condition
{
	const char *name; /* for the message */
	Expr *expr;
	ExprState *state;
} Condition;

typedef struct Column
{
	Form_pg_attribute att;
	int32 field;
	bool refuses_null;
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
} Rules;

/* Finding the rules ---------------------------------------------------------------------------- */

static List *
conditions_of(Oid relid, const TupleConstr *constr, BifangCheckedRules which)
{
	List *all = NIL;

	if (which == BIFANG_RULES_BOUNDS)
	{
		Expr *bounds = get_partition_qual_relid(relid);

		return bounds != NULL ? list_make1(BIFANG_NEW(Condition, "partition constraint", bounds))
							  : NIL;
	}
	for (int i = 0; constr != NULL && i < constr->num_check; i++)
	{
		const ConstrCheck *check = &constr->check[i];
		const char *name = psprintf("check constraint \"%s\"", check->ccname);

		if (bifang_check_is_enforced(check) &&
			!bifang_has_text(bifang_key_names(relid), check->ccname))
			all = lappend(all, BIFANG_NEW(Condition, name, stringToNode(check->ccbin)));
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

/* A column whose field an engine has dropped counts as NULL. */
static Rules
rules_of(Oid relid, const BfSchema *schema, BifangCheckedRules which)
{
	Relation rel = relation_open(relid, NoLock);
	Rules r = {relid, CreateTupleDescCopyConstr(RelationGetDescr(rel))};
	const bool with_types = which == BIFANG_RULES_CONSTRAINTS;
	Bitmapset *used = NULL;

	relation_close(rel, NoLock);
	r.conditions = conditions_of(relid, r.desc->constr, which);
	bifang_foreach (const Condition, c, r.conditions)
		pull_varattnos((Node *) c->expr, 1, &used);
	for (int i = 0; i < r.desc->natts; i++)
	{
		Form_pg_attribute att = TupleDescAttr(r.desc, i);
		const int32 f = bifang_column_field(schema, att);
		const bool refuses_null = with_types && att->attnotnull;
		const bool is_used =
			bms_is_member(att->attnum - FirstLowInvalidHeapAttributeNumber, used) ||
			bms_is_member(InvalidAttrNumber - FirstLowInvalidHeapAttributeNumber, used);

		if (f >= 0 &&
			(is_used || refuses_null || (with_types && has_own_type(att, &schema->fields[f]))))
			r.columns = lappend(r.columns, BIFANG_NEW(Column, att, f, refuses_null));
	}
	return r;
}

bool
bifang_has_rules(Oid relid, const BfSchema *schema, BifangCheckedRules rules)
{
	const Rules r = rules_of(relid, schema, rules);

	return r.conditions != NIL || r.columns != NIL;
}

/* Checking rows -------------------------------------------------------------------------------- */

static void
check_row(const Rules *r, int32 row)
{
	TupleTableSlot *slot = ExecClearTuple(r->context->ecxt_scantuple);

	bifang_foreach (const Column, c, r->columns)
	{
		if (c->refuses_null && c->is_null[row])
			ereport(ERROR, (errcode(ERRCODE_NOT_NULL_VIOLATION),
							errmsg("null value in column \"%s\" of relation \"%s\" violates "
								   "not-null constraint",
								   NameStr(c->att->attname), get_rel_name(r->relid))));
		slot->tts_values[c->att->attnum - 1] = c->values[row];
		slot->tts_isnull[c->att->attnum - 1] = c->is_null[row];
	}
	ExecStoreVirtualTuple(slot);
	bifang_foreach (const Condition, c, r->conditions)
		if (!ExecCheck(c->state, r->context))
			ereport(ERROR, (errcode(ERRCODE_CHECK_VIOLATION),
							errmsg("a row of relation \"%s\" violates %s", get_rel_name(r->relid),
								   c->name)));
	ResetExprContext(r->context);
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
static BifangIdentitySwitch
become_owner(Oid relid)
{
	const BifangIdentitySwitch caller = bifang_become_owner(relid);
	const char *path = bifang_role_setting(GetUserId(), "search_path");

	bifang_capture_set("search_path",
					   psprintf("%s, pg_temp", path != NULL ? path : "\"$user\", public"));
	bifang_read_newest_rows();
	return caller;
}

void
bifang_check_file_rows(Oid relid, const BifangFileRows *rows, BifangCheckedRules rules)
{
	const BifangIdentitySwitch caller = become_owner(relid);
	const BfSchema *schema = rows->lake->table->schema;
	Rules r = rules_of(relid, schema, rules);
	int32 *fields = palloc(sizeof *fields * (Size) list_length(r.columns));
	const BfProjection projection = {schema, fields, list_length(r.columns)};
	EState *estate = CreateExecutorState();
	BifangOptions o;

	bifang_options_get(relid, &o);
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
	bifang_foreach_int (file, rows->files)
	{
		bifang_foreach (const Column, c, r.columns)
			bifang_out_begin(c->out, rows->lake->plan->files[file].path);
		bifang_file_rows_visit(rows, relid, file, &projection, check_batch, &r);
	}
	FreeExecutorState(estate);
	bifang_become_again(caller);
}

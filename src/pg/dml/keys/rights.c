/*
 * pg/dml/keys/rights.c: who may replace rows by their key, and who is told a key that exists.
 */
#include "pg/dml/keys/internal.h"

#include "access/table.h"
#include "access/xact.h"
#include "catalog/pg_class.h"
#include "executor/executor.h"
#include "miscadmin.h"
#include "utils/acl.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"
#include "utils/rls.h"
#include "utils/syscache.h"

#include "pg/catalog/rows/conflicts.h"
#include "pg/server/encoding.h"
#include "pg/server/lists.h"
#include "pg/server/version.h"

/* The table that the statement names, which may be a partitioned one. */
static const ResultRelInfo *
named(const ResultRelInfo *rri)
{
	return rri->ri_RootResultRelInfo != NULL ? rri->ri_RootResultRelInfo : rri;
}

void
bifang_keys_check_may_replace(EState *estate, ResultRelInfo *rri)
{
	Relation rel = named(rri)->ri_RelationDesc;
	Oid relid = RelationGetRelid(rel);
	Oid user = bifang_result_user(rri, estate);

	if (pg_class_aclcheck(relid, user, ACL_UPDATE) != ACLCHECK_OK &&
		pg_attribute_aclcheck_all(relid, user, ACL_UPDATE, ACLMASK_ALL) != ACLCHECK_OK)
		ereport(ERROR, (errcode(ERRCODE_INSUFFICIENT_PRIVILEGE),
						errmsg("permission denied to replace rows of \"%s\"",
							   RelationGetRelationName(rel)),
						errdetail("With on_conflict 'update', INSERT and COPY need the UPDATE "
								  "privilege too.")));
	if (check_enable_rls(relid, user, true) == RLS_ENABLED)
		ereport(ERROR,
				(errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
				 errmsg("on_conflict 'update' cannot be used under row-level security of \"%s\"",
						RelationGetRelationName(rel)),
				 errhint("Use UPDATE, and INSERT ... ON CONFLICT DO NOTHING.")));
}

static bool
may_read_table(Oid table, Oid role)
{
	return pg_class_aclcheck(table, role, ACL_SELECT) == ACLCHECK_OK &&
		   check_enable_rls(table, role, true) != RLS_ENABLED;
}

static bool
is_settled(Oid view)
{
	HeapTuple row = SearchSysCacheCopy1(RELOID, ObjectIdGetDatum(view));

	return row != NULL && !TransactionIdIsCurrentTransactionId(HeapTupleHeaderGetXmin(row->t_data));
}

/*
 * The views stand before the table in the range table, the innermost one last. Its option comes
 * first, and the options of the others can have its code.
 *
 * An option has only the name of its view. So the option of an outer view must not pass for that of
 * a reader's view, by its name or by a change since the statement was rewritten. If it might,
 * no option sees the old row, which is refused only where a reader's view has asked for the check.
 */
int
bifang_keys_options_of_readers(EState *estate, ResultRelInfo *rri)
{
	const Oid table = RelationGetRelid(named(rri)->ri_RelationDesc);
	bool reads = may_read_table(table, bifang_result_user(rri, estate));
	bool shares_name = false;
	bool checks = false;
	bool protects = false;
	List *of_readers = NIL;
	int n = 0;

	for (Index i = named(rri)->ri_RangeTableIndex - 1; i > 0; i--)
	{
		const RangeTblEntry *rte = exec_rt_fetch(i, estate);
		Relation view;
		String *name;

		if (rte->rellockmode < RowExclusiveLock)
			continue;
		if (rte->relkind != RELKIND_VIEW || (!reads && of_readers == NIL))
			break;
		view = table_open(rte->relid, NoLock);
		name = makeString(pstrdup(RelationGetRelationName(view)));
		reads = reads && may_read_table(table, view->rd_rel->relowner);
		shares_name |= !reads && list_member(of_readers, name);
		protects |= reads && RelationHasCheckOption(view);
		checks |= !reads && RelationHasCheckOption(view);
		table_close(view, NoLock);
		if (reads)
			of_readers = lappend(of_readers, name);
		else if (of_readers != NIL && ((shares_name && checks) || !is_settled(rte->relid)))
		{
			if (!protects)
				return 0;
			ereport(ERROR,
					(errcode(ERRCODE_INSUFFICIENT_PRIVILEGE),
					 errmsg("permission denied to replace a row through view \"%s\"", strVal(name)),
					 errhint("Commit the view first, under a name of its own, or grant its "
							 "owner SELECT on \"%s\".",
							 get_rel_name(table))));
		}
	}
	bifang_foreach (const WithCheckOption, option, rri->ri_WithCheckOptions)
		n += list_member(of_readers, makeString(option->relname));
	return n;
}

/* The error of a view's condition may quote the old row, so only its code is passed on. */
static bool
passes_in_private(ExprState *option, ExprContext *context)
{
	MemoryContext caller = CurrentMemoryContext;
	volatile bool passes = false;

	PG_TRY();
	{
		passes = ExecQual(option, context);
	}
	PG_CATCH();
	{
		const int code = geterrcode();

		if (code == ERRCODE_QUERY_CANCELED)
			PG_RE_THROW();
		MemoryContextSwitchTo(caller);
		FlushErrorState();
		ereport(ERROR,
				(errcode(code), errmsg("the condition of a view failed for the row to be replaced"),
				 errhint("A role that may read the table gets the original error.")));
	}
	PG_END_TRY();
	return passes;
}

void
bifang_keys_check_visible(EState *estate, ResultRelInfo *rri, TupleTableSlot *old, int n_options)
{
	ExprContext *context = GetPerTupleExprContext(estate);
	bool (*passes)(ExprState *, ExprContext *) =
		may_read_table(RelationGetRelid(named(rri)->ri_RelationDesc), GetUserId())
			? ExecQual
			: passes_in_private;

	context->ecxt_scantuple = old;
	old->tts_tableOid = RelationGetRelid(rri->ri_RelationDesc);
	for (int i = 0; i < n_options; i++)
		if (!passes(list_nth(rri->ri_WithCheckOptionExprs, i), context))
			ereport(ERROR,
					(errcode(ERRCODE_WITH_CHECK_OPTION_VIOLATION),
					 errmsg("cannot replace a row that view \"%s\" does not show",
							list_nth_node(WithCheckOption, rri->ri_WithCheckOptions, i)->relname),
					 errhint("Give the new row another key.")));
}

static bool
may_read(const ResultRelInfo *rri, const char *column)
{
	Oid relid = RelationGetRelid(named(rri)->ri_RelationDesc);

	return check_enable_rls(relid, InvalidOid, true) != RLS_ENABLED &&
		   (pg_class_aclcheck(relid, GetUserId(), ACL_SELECT) == ACLCHECK_OK ||
			pg_attribute_aclcheck(relid, get_attnum(relid, column), GetUserId(), ACL_SELECT) ==
				ACLCHECK_OK);
}

char *
bifang_keys_describe(const ResultRelInfo *rri, const BifangBinding *to, const BifangKey *key,
					 const TupleTableSlot *slot)
{
	Relation rel = rri->ri_RelationDesc;
	StringInfoData names;
	StringInfoData values;
	bool readable = true;

	initStringInfo(&names);
	initStringInfo(&values);
	for (int32 i = 0; i < key->is.n; i++)
	{
		AttrNumber attnum = to->cols[key->fields[i]].attnum;
		Form_pg_attribute att = TupleDescAttr(RelationGetDescr(rel), attnum - 1);

		readable &= may_read(rri, NameStr(att->attname));
		appendStringInfo(&names, "%s%s", i > 0 ? ", " : "",
						 quote_identifier(NameStr(att->attname)));
		appendStringInfo(&values, "%s%s", i > 0 ? ", " : "",
						 OidOutputFunctionCall(bifang_output_function(att->atttypid),
											   slot->tts_values[attnum - 1]));
	}
	return readable ? psprintf("(%s)=(%s)", names.data, values.data) : NULL;
}

void
bifang_keys_refuse_duplicate(ResultRelInfo *rri, const BifangBinding *to, const BifangKey *key,
							 const TupleTableSlot *slot)
{
	Relation rel = rri->ri_RelationDesc;
	const char *shown = bifang_keys_describe(rri, to, key, slot);

	/* As with a B-tree, a transaction that saw the key free gets a serialization failure. */
	bifang_conflicts_write_table(key->table_id);
	ereport(ERROR, (errcode(ERRCODE_UNIQUE_VIOLATION),
					errmsg("duplicate key value violates the primary key of \"%s\"",
						   RelationGetRelationName(rel)),
					shown != NULL ? errdetail("Key %s already exists.", shown) : 0, errtable(rel)));
}

void
bifang_keys_refuse_null(ResultRelInfo *rri, AttrNumber attnum)
{
	Relation rel = rri->ri_RelationDesc;

	ereport(ERROR, (errcode(ERRCODE_NOT_NULL_VIOLATION),
					errmsg("null value in column \"%s\" violates the primary key of \"%s\"",
						   NameStr(TupleDescAttr(RelationGetDescr(rel), attnum - 1)->attname),
						   RelationGetRelationName(rel)),
					errtablecol(rel, attnum)));
}

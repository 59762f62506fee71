/*
 * pg/dml/keys/rights.c: see rights.h.
 */
#include "pg/dml/keys/rights.h"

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
#include "pg/server/lists.h"
#include "pg/server/roles.h"
#include "pg/server/version.h"

/* The table that the statement names, which may be a partitioned one. */
static Relation
named_table(const ResultRelInfo *rri)
{
	return (rri->ri_RootResultRelInfo != NULL ? rri->ri_RootResultRelInfo : rri)->ri_RelationDesc;
}

void
bifang_keys_check_may_replace(EState *estate, ResultRelInfo *rri)
{
	Relation rel = named_table(rri);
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

/* An option has only the name of its view. A view whose owner may not read the table must not pass
 * for another one, by having that one's name or by having given it up in this transaction. */
static bool
owner_may_read(const EState *estate, Oid table, const WithCheckOption *option)
{
	bool of_reader = false;
	bool of_other = false;

	bifang_foreach (const RangeTblEntry, rte, estate->es_range_table)
	{
		HeapTuple view;
		bool reads;

		if (rte->relkind != RELKIND_VIEW || rte->rellockmode < RowExclusiveLock)
			continue;
		reads = may_read_table(table, bifang_relation_owner(rte->relid));
		view = SearchSysCacheCopy1(RELOID, ObjectIdGetDatum(rte->relid));
		if (strcmp(get_rel_name(rte->relid), option->relname) == 0)
			*(reads ? &of_reader : &of_other) = true;
		if ((of_reader && of_other) ||
			(!reads && TransactionIdIsCurrentTransactionId(HeapTupleHeaderGetXmin(view->t_data))))
			ereport(ERROR, (errcode(ERRCODE_INSUFFICIENT_PRIVILEGE),
							errmsg("permission denied to replace a row through view \"%s\"",
								   get_rel_name(rte->relid)),
							errhint("Commit the view first, under a name of its own, or grant its "
									"owner SELECT on \"%s\".",
									get_rel_name(table))));
	}
	return !of_other;
}

/* Any option can have code of the innermost view, which is why its owner counts for all. */
void
bifang_keys_check_visible(EState *estate, ResultRelInfo *rri, TupleTableSlot *old)
{
	const Oid table = RelationGetRelid(named_table(rri));
	ExprContext *context = GetPerTupleExprContext(estate);

	if (!may_read_table(table, bifang_result_user(rri, estate)))
		return;
	context->ecxt_scantuple = old;
	old->tts_tableOid = RelationGetRelid(rri->ri_RelationDesc);
	bifang_foreach (const WithCheckOption, option, rri->ri_WithCheckOptions)
		if (owner_may_read(estate, table, option) &&
			!ExecQual(list_nth(rri->ri_WithCheckOptionExprs, foreach_current_index(option)),
					  context))
			ereport(ERROR,
					(errcode(ERRCODE_WITH_CHECK_OPTION_VIOLATION),
					 errmsg("cannot replace a row that view \"%s\" does not show", option->relname),
					 errhint("Give the new row another key.")));
}

static bool
may_read(const ResultRelInfo *rri, const char *column)
{
	Oid relid = RelationGetRelid(named_table(rri));

	return check_enable_rls(relid, InvalidOid, true) != RLS_ENABLED &&
		   (pg_class_aclcheck(relid, GetUserId(), ACL_SELECT) == ACLCHECK_OK ||
			pg_attribute_aclcheck(relid, get_attnum(relid, column), GetUserId(), ACL_SELECT) ==
				ACLCHECK_OK);
}

void
bifang_keys_refuse_duplicate(ResultRelInfo *rri, const BifangBinding *to, const BifangKey *key,
							 const TupleTableSlot *slot)
{
	Relation rel = rri->ri_RelationDesc;
	StringInfoData names;
	StringInfoData values;
	bool readable = true;

	/* As with a B-tree, a transaction that saw the key free gets a serialization failure. */
	bifang_conflicts_write_table(key->table_id);
	initStringInfo(&names);
	initStringInfo(&values);
	for (int32 i = 0; i < key->is.n; i++)
	{
		AttrNumber attnum = to->cols[key->fields[i]].attnum;
		Form_pg_attribute att = TupleDescAttr(RelationGetDescr(rel), attnum - 1);
		Oid output;
		bool is_varlena;

		readable &= may_read(rri, NameStr(att->attname));
		getTypeOutputInfo(att->atttypid, &output, &is_varlena);
		appendStringInfo(&names, "%s%s", i > 0 ? ", " : "",
						 quote_identifier(NameStr(att->attname)));
		appendStringInfo(&values, "%s%s", i > 0 ? ", " : "",
						 OidOutputFunctionCall(output, slot->tts_values[attnum - 1]));
	}
	ereport(ERROR,
			(errcode(ERRCODE_UNIQUE_VIOLATION),
			 errmsg("duplicate key value violates the primary key of \"%s\"",
					RelationGetRelationName(rel)),
			 readable ? errdetail("Key (%s)=(%s) already exists.", names.data, values.data) : 0,
			 errtable(rel)));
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

/*
 * pg/dml/keys/rights.c: see rights.h.
 */
#include "pg/dml/keys/rights.h"

#include "catalog/pg_class.h"
#include "executor/executor.h"
#include "miscadmin.h"
#include "utils/acl.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"
#include "utils/rls.h"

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
	Oid as_user = bifang_result_user(rri, estate);
	Oid user = OidIsValid(as_user) ? as_user : GetUserId();

	if (pg_class_aclcheck(relid, user, ACL_UPDATE) != ACLCHECK_OK &&
		pg_attribute_aclcheck_all(relid, user, ACL_UPDATE, ACLMASK_ALL) != ACLCHECK_OK)
		ereport(ERROR, (errcode(ERRCODE_INSUFFICIENT_PRIVILEGE),
						errmsg("permission denied to replace rows of \"%s\"",
							   RelationGetRelationName(rel)),
						errdetail("With on_conflict 'update', INSERT and COPY need the UPDATE "
								  "privilege too.")));
	if (check_enable_rls(relid, as_user, true) == RLS_ENABLED)
		ereport(ERROR,
				(errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
				 errmsg("on_conflict 'update' cannot be used under row-level security of \"%s\"",
						RelationGetRelationName(rel)),
				 errhint("Use UPDATE, and INSERT ... ON CONFLICT DO NOTHING.")));
}

/* A check option may have the conditions of all views that the statement writes through. */
static void
check_owners_may_read(const EState *estate, Oid table)
{
	bifang_foreach (const RangeTblEntry, rte, estate->es_range_table)
		if (rte->relkind == RELKIND_VIEW && rte->rellockmode >= RowExclusiveLock &&
			(pg_class_aclcheck(table, bifang_relation_owner(rte->relid), ACL_SELECT) !=
				 ACLCHECK_OK ||
			 check_enable_rls(table, bifang_relation_owner(rte->relid), true) == RLS_ENABLED))
			ereport(ERROR, (errcode(ERRCODE_INSUFFICIENT_PRIVILEGE),
							errmsg("permission denied to replace a row through view \"%s\"",
								   get_rel_name(rte->relid)),
							errhint("A check option reads the old row, so the view's owner needs "
									"SELECT on all rows of \"%s\".",
									get_rel_name(table))));
}

void
bifang_keys_check_visible(EState *estate, ResultRelInfo *rri, TupleTableSlot *old)
{
	ExprContext *context = GetPerTupleExprContext(estate);

	check_owners_may_read(estate, RelationGetRelid(named_table(rri)));
	context->ecxt_scantuple = old;
	old->tts_tableOid = RelationGetRelid(rri->ri_RelationDesc);
	bifang_foreach (const WithCheckOption, option, rri->ri_WithCheckOptions)
		if (!ExecQual(list_nth(rri->ri_WithCheckOptionExprs, foreach_current_index(option)),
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

/*
 * pg/dml/keys/rights.c: who may replace rows by their key, and who is told a key that exists.
 */
#include "pg/dml/keys/internal.h"

#include "executor/executor.h"
#include "miscadmin.h"
#include "utils/acl.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"
#include "utils/rls.h"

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

static bool
has_privilege(Oid relid, Oid role, AclMode mode)
{
	return pg_class_aclcheck(relid, role, mode) == ACLCHECK_OK ||
		   pg_attribute_aclcheck_all(relid, role, mode, ACLMASK_ALL) == ACLCHECK_OK;
}

static void
check_no_policy(Relation rel, Oid role)
{
	if (check_enable_rls(RelationGetRelid(rel), role, true) == RLS_ENABLED)
		ereport(ERROR,
				(errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
				 errmsg("on_conflict 'update' cannot be used under row-level security of \"%s\"",
						RelationGetRelationName(rel)),
				 errhint("Use UPDATE, and INSERT ... ON CONFLICT DO NOTHING.")));
}

/* A view lends its owner's privileges only for the rows and columns that it shows, but the whole of
 * any row can be replaced. So the user needs the privilege on the table itself. */
static void
check_behind_view(Relation rel, AclMode mode)
{
	if (!has_privilege(RelationGetRelid(rel), GetUserId(), mode) ||
		check_enable_rls(RelationGetRelid(rel), GetUserId(), true) == RLS_ENABLED)
		ereport(
			ERROR,
			(errcode(ERRCODE_INSUFFICIENT_PRIVILEGE),
			 errmsg("permission denied to replace rows of \"%s\" through a view",
					RelationGetRelationName(rel)),
			 errdetail("With on_conflict 'update', an INSERT through a view needs UPDATE on the "
					   "table itself, and with a check option also SELECT."),
			 errhint("Write ON CONFLICT DO UPDATE or ON CONFLICT DO NOTHING.")));
}

void
bifang_keys_check_may_replace(EState *estate, ResultRelInfo *rri)
{
	Relation rel = named(rri)->ri_RelationDesc;
	const Oid user = bifang_result_user(rri, estate);

	if (!has_privilege(RelationGetRelid(rel), user, ACL_UPDATE))
		ereport(ERROR, (errcode(ERRCODE_INSUFFICIENT_PRIVILEGE),
						errmsg("permission denied to replace rows of \"%s\"",
							   RelationGetRelationName(rel)),
						errdetail("With on_conflict 'update', INSERT and COPY need the UPDATE "
								  "privilege too.")));
	check_no_policy(rel, user);
	check_behind_view(rel, ACL_UPDATE);
}

void
bifang_keys_check_visible(EState *estate, ResultRelInfo *rri, TupleTableSlot *old)
{
	ExprContext *context = GetPerTupleExprContext(estate);

	/* The user can have written the conditions, which get the old row. */
	check_behind_view(named(rri)->ri_RelationDesc, ACL_SELECT);
	context->ecxt_scantuple = old;
	old->tts_tableOid = RelationGetRelid(rri->ri_RelationDesc);
	for (int i = 0; i < list_length(rri->ri_WithCheckOptions); i++)
		if (!ExecQual(list_nth(rri->ri_WithCheckOptionExprs, i), context))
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

/* Returns the slot's key as "(a, b)=(1, 2)", or NULL if the user may not read its columns. */
static char *
describe_key(const ResultRelInfo *rri, const BifangBinding *to, const BifangKey *key,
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
	const char *shown = describe_key(rri, to, key, slot);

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

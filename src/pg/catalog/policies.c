/*
 * pg/catalog/policies.c: see policies.h.
 *
 * A scan cannot tell whether it serves a policy, and a query can change the settings while it runs.
 * So the check follows pg_depend from the table to its readers. That catalog does not know what a
 * function reads whose body is a string.
 */
#include "pg/catalog/policies.h"

#include "catalog/dependency.h"
#include "catalog/pg_class.h"
#include "catalog/pg_depend.h"
#include "catalog/pg_inherits.h"
#include "catalog/pg_policy.h"
#include "catalog/pg_proc.h"
#include "catalog/pg_rewrite.h"
#include "miscadmin.h"
#include "storage/lock.h"
#include "utils/lsyscache.h"
#include "utils/rls.h"

#include "pg/server/cache.h"
#include "pg/server/lists.h"
#include "pg/server/version.h"

typedef struct Search
{
	Oid relid;
	ObjectAddresses *visited;
} Search;

static bool
transaction_uses(Oid relid)
{
	LOCKTAG tag;

	SET_LOCKTAG_RELATION(tag, MyDatabaseId, relid);
	return bifang_lock_held(&tag, AccessShareLock) || bifang_lock_held(&tag, RowShareLock) ||
		   bifang_lock_held(&tag, RowExclusiveLock);
}

/* Every policy depends on its own table, whose history it may show. The outer role is the one that
 * chose the settings, also inside a view or a SECURITY DEFINER function. */
static void
check_policy(const Search *s, const FormData_pg_policy *policy, Oid source)
{
	if (policy->polrelid != source && transaction_uses(policy->polrelid) &&
		check_enable_rls(policy->polrelid, GetOuterUserId(), true) == RLS_ENABLED)
		ereport(ERROR,
				(errcode(ERRCODE_INSUFFICIENT_PRIVILEGE),
				 errmsg("time travel in \"%s\" would bypass the row-level security of \"%s\"",
						get_rel_name(s->relid), get_rel_name(policy->polrelid)),
				 errdetail("Policy \"%s\" reads the table.", NameStr(policy->polname)),
				 errhint("Give \"%s\" the option time_travel 'off', so that the policy reads its "
						 "current rows.",
						 get_rel_name(s->relid))));
}

/* Visits the parents, views, functions and policies that read a relation or call a function. */
static void
visit_readers(const Search *s, Oid catalog, Oid oid)
{
	const ObjectAddress object = {catalog, oid, 0};
	const Oid relid = catalog == RelationRelationId ? oid : InvalidOid;

	check_stack_depth();
	if (object_address_present(&object, s->visited))
		return;
	add_exact_object_address(&object, s->visited);
	bifang_foreach (const FormData_pg_inherits, link,
					bifang_system_rows(InheritsRelationId, InheritsRelidSeqnoIndexId,
									   Anum_pg_inherits_inhrelid, relid))
		visit_readers(s, RelationRelationId, link->inhparent);
	bifang_foreach (const FormData_pg_depend, reader, bifang_system_dependents(catalog, oid))
		if (reader->classid == ProcedureRelationId)
			visit_readers(s, ProcedureRelationId, reader->objid);
		else if (reader->classid == RewriteRelationId)
		{
			bifang_foreach (const FormData_pg_rewrite, rule,
							bifang_system_rows(RewriteRelationId, RewriteOidIndexId,
											   Anum_pg_rewrite_oid, reader->objid))
				if (get_rel_relkind(rule->ev_class) == RELKIND_VIEW)
					visit_readers(s, RelationRelationId, rule->ev_class);
		}
		else if (reader->classid == PolicyRelationId)
		{
			bifang_foreach (const FormData_pg_policy, policy,
							bifang_system_rows(PolicyRelationId, PolicyOidIndexId,
											   Anum_pg_policy_oid, reader->objid))
				check_policy(s, policy, relid);
		}
}

void
bifang_check_policy_time_travel(Oid relid)
{
	const Search s = {relid, new_object_addresses()};

	visit_readers(&s, RelationRelationId, relid);
	free_object_addresses(s.visited);
}

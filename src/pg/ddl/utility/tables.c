/*
 * pg/ddl/utility/tables.c: DROP, LOCK, TRUNCATE and COMMENT ON TABLE for our foreign tables.
 */
#include "pg/ddl/utility/internal.h"

#include "catalog/catalog.h"
#include "catalog/dependency.h"
#include "catalog/namespace.h"
#include "catalog/partition.h"
#include "catalog/pg_inherits.h"
#include "catalog/pg_namespace.h"
#include "miscadmin.h"
#include "storage/lmgr.h"
#include "utils/acl.h"
#include "utils/lsyscache.h"
#include "utils/syscache.h"

#include "pg/catalog/option/options.h"
#include "pg/ddl/tables/restore.h"
#include "pg/server/lists.h"
#include "pg/server/version.h"

/* ---- DROP and COMMENT ---- */

static bool
is_table(Oid relid)
{
	const char kind = get_rel_relkind(relid);

	return kind == RELKIND_FOREIGN_TABLE
			   ? bifang_table_is_ours(relid)
			   : (kind == RELKIND_RELATION || kind == RELKIND_PARTITIONED_TABLE) &&
					 !IsCatalogRelationOid(relid);
}

/* Queries lock a parent before its partition, so the drop does too. */
static void
check_may_drop(const RangeVar *name, Oid relid, Oid old, void *arg)
{
	if (!is_table(relid))
		return;
	if (!bifang_owns_relation(relid, GetUserId()) &&
		!has_privs_of_role(GetUserId(),
						   GetSysCacheOid1(NAMESPACEOID, Anum_pg_namespace_nspowner,
										   ObjectIdGetDatum(get_rel_namespace(relid)))))
		aclcheck_error(ACLCHECK_NOT_OWNER, OBJECT_TABLE, name->relname);
	if (get_rel_relispartition(relid))
		LockRelationOid(get_partition_parent(relid, true), AccessExclusiveLock);
}

/* InvalidOid if the name is no table that we may drop. */
static Oid
lock_to_drop(List *name, bool *exists)
{
	const RangeVar *table = makeRangeVarFromNameList(name);
	Oid relid = RangeVarGetRelid(table, NoLock, true);

	if (is_table(relid))
		relid = RangeVarGetRelidExtended(table, AccessExclusiveLock, RVR_MISSING_OK, check_may_drop,
										 NULL);
	*exists = OidIsValid(relid);
	return is_table(relid) ? relid : InvalidOid;
}

/* Tables that depend on each other must go at once. The statement keeps the other names, for which
 * PostgreSQL has the notice or the error. */
static void
drop_together(const BifangUtility *u, Node *stmt, void *names)
{
	DropStmt *drop = (DropStmt *) stmt;
	ObjectAddresses *tables = new_object_addresses();

	drop->objects = NIL;
	bifang_foreach (List, name, (List *) names)
	{
		bool exists;
		const ObjectAddress table = {RelationRelationId, lock_to_drop(name, &exists), 0};

		if (OidIsValid(table.objectId))
			add_exact_object_address(&table, tables);
		else if (drop->missing_ok && !exists)
			drop->objects = lappend(drop->objects, name);
		else
		{
			drop->objects = list_make1(name);
			return;
		}
	}
	performMultipleDeletions(tables, drop->behavior, 0);
}

static List *
our_names(const DropStmt *drop)
{
	List *ours = NIL;

	bifang_foreach (List, name, drop->removeType == OBJECT_TABLE ? drop->objects : NIL)
		if (OidIsValid(bifang_utility_table(makeRangeVarFromNameList(name))))
			ours = lappend(ours, name);
	return ours;
}

void
bifang_utility_drop_within(DropStmt *drop)
{
	if (our_names(drop) != NIL)
		drop_together(NULL, (Node *) drop, drop->objects);
}

bool
bifang_utility_drop(const BifangUtility *u, Node *stmt)
{
	DropStmt *drop = (DropStmt *) stmt;
	List *names = drop->objects;
	List *ours = our_names(drop);

	if (drop->removeType == OBJECT_INDEX)
		return bifang_utility_drop_indexes(u, drop);
	if (ours == NIL)
		return false;
	if (!bifang_utility_starts_within())
	{
		drop->objects = list_difference_ptr(names, ours);
		names = ours;
	}
	bifang_utility_pass_with_steps(u, drop,
								   (BifangDdlSteps){.foreign = CMDTAG_DROP_FOREIGN_TABLE,
													.start = drop_together,
													.arg = names});
	return true;
}

bool
bifang_utility_comment(const BifangUtility *u, Node *stmt)
{
	CommentStmt *comment = (CommentStmt *) stmt;

	if (comment->objtype != OBJECT_TABLE ||
		!OidIsValid(bifang_utility_table(makeRangeVarFromNameList((List *) comment->object))))
		return false;
	comment->objtype = OBJECT_FOREIGN_TABLE;
	bifang_utility_pass(u, comment);
	return true;
}

/* ---- LOCK ---- */

static void
check_may_lock(const RangeVar *name, Oid relid, Oid old, void *arg)
{
	const LOCKMODE mode = ((const LockStmt *) arg)->mode;
	const AclMode any = ACL_UPDATE | ACL_DELETE | ACL_TRUNCATE | BIFANG_ACL_MAINTAIN |
						(mode <= RowExclusiveLock ? ACL_INSERT : 0) |
						(mode == AccessShareLock ? ACL_SELECT : 0);

	if (OidIsValid(relid) && get_rel_name(relid) != NULL &&
		pg_class_aclcheck(relid, GetUserId(), any) != ACLCHECK_OK)
		aclcheck_error(ACLCHECK_NO_PRIV, OBJECT_FOREIGN_TABLE, name->relname);
}

static void
lock_ours(const RangeVar *name, LockStmt *lock)
{
	const Oid relid = RangeVarGetRelidExtended(name, lock->mode, lock->nowait ? RVR_NOWAIT : 0,
											   check_may_lock, lock);

	bifang_foreach_oid (member, name->inh ? find_all_inheritors(relid, NoLock, NULL) : NIL)
		if (!lock->nowait)
			LockRelationOid(member, lock->mode);
		else if (!ConditionalLockRelationOid(member, lock->mode))
			ereport(ERROR,
					(errcode(ERRCODE_LOCK_NOT_AVAILABLE),
					 errmsg("could not obtain lock on a child of relation \"%s\"", name->relname)));
}

/* A statement without tables lets PostgreSQL check that it may run at all. */
bool
bifang_utility_lock(const BifangUtility *u, Node *stmt)
{
	LockStmt *lock = (LockStmt *) stmt;
	const List *names = lock->relations;
	bool any = false;

	bifang_foreach (RangeVar, name, names)
		any |= OidIsValid(bifang_utility_table(name));
	if (!any)
		return false;
	lock->relations = NIL;
	bifang_utility_pass(u, lock);
	bifang_foreach (RangeVar, name, names)
	{
		lock->relations = list_make1(name);
		if (OidIsValid(bifang_utility_table(name)))
			lock_ours(name, lock);
		else
			bifang_utility_pass_part(u, lock);
	}
	return true;
}

/* ---- TRUNCATE ---- */

/* A skipped one takes no lock, because another job may be about to give the table a lake table. */
bool
bifang_utility_truncate(const BifangUtility *u, Node *stmt)
{
	const Oid relid = bifang_utility_table(linitial(((TruncateStmt *) stmt)->relations));

	return OidIsValid(relid) && bifang_restore_skips_truncate(relid);
}

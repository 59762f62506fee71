/*
 * pg/catalog/partition_changes.c: see partition_changes.h.
 */
#include "pg/catalog/partition_changes.h"

#include "access/xact.h"
#include "catalog/partition.h"
#include "catalog/pg_class.h"
#include "catalog/pg_inherits.h"
#include "miscadmin.h"
#include "utils/lsyscache.h"
#include "utils/rel.h"
#include "utils/syscache.h"
#include "utils/timestamp.h"

#include "pg/catalog/feeds.h"
#include "pg/catalog/option/options.h"
#include "pg/catalog/rows/release.h"
#include "pg/catalog/rows/rows.h"
#include "pg/catalog/work/work.h"
#include "pg/server/cache.h"
#include "pg/server/lists.h"

#define KIND "partitions of "

/* The last transaction of this session that has bound a foreign table to existing rows. */
static FullTransactionId binder;

static const char *
kind_of(Oid parent)
{
	return psprintf(KIND "%u", parent);
}

/* DROP EXTENSION drops the extension's tables and the foreign tables in any order. */
static bool
can_record(void)
{
	return !IsBinaryUpgrade && OidIsValid(bifang_rows_find("work_pkey")) &&
		   bifang_release_is_served();
}

/* True if the table had no rows at any earlier time. A new table of a restore, or a new name for a
 * lake table, had some. */
static bool
is_new(Oid relid)
{
	Relation rel = RelationIdGetRelation(relid);
	const bool was_created = rel->rd_createSubid != InvalidSubTransactionId;

	RelationClose(rel);
	return was_created && !FullTransactionIdEquals(binder, GetTopFullTransactionId());
}

/* Such a table has no server yet. If it gets old rows, its binding reports them. */
static bool
is_being_created(Oid relid)
{
	return get_rel_relkind(relid) == RELKIND_FOREIGN_TABLE &&
		   !SearchSysCacheExists1(FOREIGNTABLEREL, ObjectIdGetDatum(relid));
}

static bool
has_our_member(Oid relid)
{
	bifang_foreach_oid (member, find_all_inheritors(relid, NoLock, NULL))
		if (!is_being_created(member) && bifang_table_is_ours(member))
			return true;
	return false;
}

/* The note spares the drop of a large heap table a search for each of its partitions. */
static bool
is_above_ours(Oid parent)
{
	const BifangNote has_none = {"no partition of ours", parent};
	const List *ancestors = get_partition_ancestors(parent);

	if (bifang_statement_has_note(has_none))
		return false;
	if (has_our_member(ancestors != NIL ? llast_oid(ancestors) : parent))
		return true;
	bifang_statement_note(has_none);
	return false;
}

static void
forget_dropped_parents(void)
{
	bifang_foreach (const BifangWork, w, bifang_catalog_work_of_table(0, NULL))
		if (strncmp(w->kind, KIND, strlen(KIND)) == 0 &&
			get_rel_name(atooid(w->kind + strlen(KIND))) == NULL)
			bifang_catalog_forget_run(w);
}

static void
record(Oid parent)
{
	const TimestampTz now = GetCurrentTimestamp();

	bifang_catalog_set_work(&(BifangWork){0, kind_of(parent), now, now});
}

/* The indexes of partitions have parents too. */
static List *
parents_of(Oid relid)
{
	const char kind = get_rel_relkind(relid);
	List *parents = NIL;

	if (kind != RELKIND_RELATION && kind != RELKIND_PARTITIONED_TABLE &&
		kind != RELKIND_FOREIGN_TABLE)
		return NIL;
	bifang_foreach (const FormData_pg_inherits, link,
					bifang_system_rows(InheritsRelationId, InheritsRelidSeqnoIndexId,
									   Anum_pg_inherits_inhrelid, relid))
		parents = lappend_oid(parents, link->inhparent);
	return parents;
}

/* A feed is a child too, but shows no rows while its table travels. */
static void
note_change(Oid parent, Oid child)
{
	const char kind = get_rel_relkind(parent);

	if (kind == RELKIND_INDEX || kind == RELKIND_PARTITIONED_INDEX || !can_record() ||
		is_being_created(child) || is_new(child) || bifang_is_feed(child) ||
		!(has_our_member(child) || is_above_ours(parent)))
		return;
	forget_dropped_parents();
	record(parent);
}

void
bifang_partitions_note_access(ObjectAccessType access, Oid class, Oid object, int column,
							  const void *arg)
{
	if (access == OAT_DROP && class == RelationRelationId && column == 0)
	{
		bifang_foreach_oid (parent, parents_of(object))
			note_change(parent, object);
	}
	else if (access == OAT_POST_ALTER && class == InheritsRelationId)
		note_change(((const ObjectAccessPostAlter *) arg)->auxiliary_id, object);
}

void
bifang_partitions_note_other_history(Oid relid)
{
	binder = GetTopFullTransactionId();
	bifang_foreach_oid (parent, can_record() && !bifang_is_feed(relid) ? parents_of(relid) : NIL)
		record(parent);
	if (can_record() && has_subclass(relid))
		record(relid);
}

static bool
is_member(Oid relid)
{
	return bifang_table_is_ours(relid) && !bifang_is_feed(relid);
}

void
bifang_partitions_record_all(void)
{
	List *parents = NIL;

	bifang_foreach_oid (relid, bifang_foreign_tables(InvalidOid))
		if (is_member(relid))
			parents = list_concat_unique_oid(parents, parents_of(relid));
	bifang_foreach_oid (parent, parents)
		record(parent);
}

TimestampTz
bifang_partitions_changed_at(Oid parent)
{
	const BifangWork *change = bifang_catalog_work_of(0, kind_of(parent), NULL);

	/* The update is still to record its own time. */
	if (has_subclass(parent) && !bifang_release_is_current())
	{
		bifang_foreach_oid (child, find_inheritance_children(parent, NoLock))
			if (is_member(child))
				return GetCurrentTimestamp();
	}
	return change != NULL ? change->started_at : 0;
}

/*
 * pg/catalog/partition_changes.c: see partition_changes.h.
 */
#include "pg/catalog/partition_changes.h"

#include "catalog/partition.h"
#include "catalog/pg_class.h"
#include "catalog/pg_inherits.h"
#include "miscadmin.h"
#include "utils/lsyscache.h"
#include "utils/rel.h"
#include "utils/timestamp.h"

#include "pg/catalog/option/options.h"
#include "pg/catalog/rows/release.h"
#include "pg/catalog/rows/rows.h"
#include "pg/catalog/work/work.h"
#include "pg/server/cache.h"
#include "pg/server/lists.h"

#define KIND "partitions of "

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

/* A table that this transaction has made had no rows at any earlier time. */
static bool
is_new(Oid relid)
{
	Relation rel = RelationIdGetRelation(relid);
	const bool was_created = rel->rd_createSubid != InvalidSubTransactionId;

	RelationClose(rel);
	return was_created;
}

/* The note spares the drop of a large heap table a search for each of its partitions. */
static bool
is_above_ours(Oid parent)
{
	const BifangNote has_none = {"no partition of ours", parent};
	const List *ancestors = get_partition_ancestors(parent);

	if (bifang_statement_has_note(has_none))
		return false;
	if (bifang_has_our_partition(ancestors != NIL ? llast_oid(ancestors) : parent))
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
record(Oid parent, Oid partition)
{
	const TimestampTz now = GetCurrentTimestamp();

	if (!can_record() || is_new(partition) ||
		!(bifang_table_is_ours(partition) || bifang_has_our_partition(partition) ||
		  is_above_ours(parent)))
		return;
	forget_dropped_parents();
	bifang_catalog_set_work(&(BifangWork){0, kind_of(parent), now, now});
}

/* The indexes of partitions count as partitions too. */
static bool
is_partition(Oid relid)
{
	const char kind = get_rel_relkind(relid);

	return get_rel_relispartition(relid) && kind != RELKIND_INDEX &&
		   kind != RELKIND_PARTITIONED_INDEX;
}

void
bifang_partitions_note_access(ObjectAccessType access, Oid class, Oid object, int column,
							  const void *arg)
{
	if (access == OAT_DROP && class == RelationRelationId && column == 0 && is_partition(object))
		record(get_partition_parent(object, true), object);
	else if (access == OAT_POST_ALTER && class == InheritsRelationId)
	{
		const Oid parent = ((const ObjectAccessPostAlter *) arg)->auxiliary_id;

		if (get_rel_relkind(parent) == RELKIND_PARTITIONED_TABLE)
			record(parent, object);
	}
}

TimestampTz
bifang_partitions_changed_at(Oid parent)
{
	const BifangWork *change = bifang_catalog_work_of(0, kind_of(parent), NULL);

	return change != NULL ? change->started_at : 0;
}

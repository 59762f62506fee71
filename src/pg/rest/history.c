/*
 * pg/rest/history.c: the archived snapshots that engines see (iceberg/serve/lineage.h).
 *
 * An engine can name each snapshot that it has seen: to tag it, to expire it, or as the parent of
 * its own. Such a commit brings that snapshot and all later ones back into the metadata file. The
 * next flush archives again those that nothing keeps.
 */
#include "pg/rest/history.h"

#include "miscadmin.h"

#include "iceberg/table/history.h"
#include "pg/catalog/tables/archive.h"
#include "pg/server/error.h"

static bool
offer(void *arg, const BfIceArchived *archived)
{
	BfIceLineage *l = arg;

	BIFANG_CALL(bf_ice_lineage_offer, l, archived);
	return l->wanted_id != -1;
}

static const BfIceLineage *
walk(BfArena *a, int64 table_id, const BfIceMetadata *m, BfIceHorizon horizon)
{
	BfIceLineage *l = palloc(sizeof *l);

	BIFANG_CALL(bf_ice_lineage_begin, a, m, horizon, l);
	if (l->wanted_id != -1)
		bifang_archive_visit(table_id, offer, l);
	return bf_ice_lineage_count(l) > 0 ? l : NULL;
}

const BfIceLineage *
bifang_rest_lineage(BfArena *a, int64 table_id, const BfIceMetadata *m)
{
	return walk(a, table_id, m, bf_ice_horizon(m));
}

/* True if the gap after a snapshot of the metadata ends with archived snapshots. */
static bool
precedes_archived(int64 table_id, const BfIceMetadata *m, int64 id)
{
	const BfIceSince since = bf_ice_since(m, BF_ICE_BRANCH_MAIN, id);

	return since.whole && since.n > 0 && since.oldest->parent_id != id &&
		   bifang_archive_by_id(table_id, since.oldest->parent_id, NULL) != NULL;
}

/*
 * Returns the sequence number from which a request that names this snapshot needs the archive, or
 * PG_INT64_MAX. Archived snapshots before main's oldest one count as expired, so an expiry also
 * needs those that follow a removed snapshot.
 */
static int64
needed_from(int64 table_id, const BfIceMetadata *m, int64 id, bool expires)
{
	const BfIceSnapshot *s = bf_ice_snapshot(m, id);
	const BfIceArchived *found;

	if (s != NULL)
		return expires && precedes_archived(table_id, m, id) ? s->sequence_number : PG_INT64_MAX;
	found = bifang_archive_by_id(table_id, id, NULL);
	return found != NULL ? found->sequence_number : PG_INT64_MAX;
}

/* Returns the lowest needed_from() of the ids in `json`. `key` is the member that has `json`. */
static int64
oldest_named(int64 table_id, const BfIceMetadata *m, const char *key, json_t *json)
{
	int64 oldest = PG_INT64_MAX;
	const char *name;
	json_t *member;

	check_stack_depth();
	CHECK_FOR_INTERRUPTS();
	if (json_is_integer(json) && strstr(key, "snapshot-id") != NULL)
		return needed_from(table_id, m, json_integer_value(json), strcmp(key, "snapshot-ids") == 0);
	for (size_t i = 0; i < json_array_size(json); i++)
	{
		const int64 named = oldest_named(table_id, m, key, json_array_get(json, i));

		oldest = Min(oldest, named);
	}
	json_object_foreach(json, name, member)
	{
		const int64 named = oldest_named(table_id, m, name, member);

		oldest = Min(oldest, named);
	}
	return oldest;
}

const BfIceLineage *
bifang_rest_restore(BfArena *a, int64 table_id, const json_t *request, const BfIceMetadata **base)
{
	BfIceHorizon horizon = bf_ice_horizon(*base);
	const BfIceLineage *l;

	if (bifang_archive_from(table_id, 0, NULL) == NULL)
		return NULL;
	horizon.ms = PG_INT64_MAX;
	horizon.held_sequence = oldest_named(table_id, *base, "", unconstify(json_t *, request));
	l = horizon.held_sequence != PG_INT64_MAX ? walk(a, table_id, *base, horizon) : NULL;
	if (l != NULL)
		*base = BIFANG_RESULT(BfIceMetadata *, bf_ice_lineage_restore, a, l);
	return l;
}

void
bifang_rest_unarchive(int64 table_id, const BfIceLineage *restored)
{
	for (size_t i = 0; restored != NULL && i < bf_ice_lineage_count(restored); i++)
		bifang_archive_delete(table_id, bf_ice_lineage_at(restored, i)->id);
}

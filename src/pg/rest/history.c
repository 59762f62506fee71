/*
 * pg/rest/history.c: the archived snapshots that engines see (iceberg/serve/lineage.h).
 *
 * An engine can name each snapshot that it has seen: to tag it, to expire it, or as the parent of
 * its own. Such a commit brings that snapshot and all later ones back into the metadata file. The
 * next flush archives again those that nothing keeps.
 */
#include "pg/rest/history.h"

#include "miscadmin.h"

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

/* Returns the lowest sequence number of the archived snapshots whose ids are in `json`, or
 * PG_INT64_MAX. `key` is the member that has `json`. */
static int64
oldest_named(int64 table_id, const BfIceMetadata *m, const char *key, json_t *json)
{
	int64 oldest = PG_INT64_MAX;
	const char *name;
	json_t *member;

	check_stack_depth();
	CHECK_FOR_INTERRUPTS();
	if (json_is_integer(json) && strstr(key, "snapshot-id") != NULL &&
		bf_ice_snapshot(m, json_integer_value(json)) == NULL)
	{
		const BfIceArchived *found = bifang_archive_by_id(table_id, json_integer_value(json), NULL);

		return found != NULL ? found->sequence_number : oldest;
	}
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

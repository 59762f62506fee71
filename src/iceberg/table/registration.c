/*
 * iceberg/table/registration.c: see registration.h.
 */
#include "iceberg/table/registration.h"

#include <string.h>

#include "base/names.h"
#include "iceberg/table/history.h"
#include "iceberg/table/internal.h"

/* A file with a higher number can also be of another table, or from before the table left a
 * catalog. If the hint's writer names files as a catalog does, the very next one can be its failed
 * commit. */
static bool
continues(const BfIceTable *t, const BfIceTable *hinted)
{
	const BfIceMetadata *m = t->metadata, *h = hinted->metadata;
	const char *name = bf_path_name(hinted->metadata_path);

	if (strcmp(m->uuid, h->uuid) != 0 || m->last_sequence_number < h->last_sequence_number ||
		(m->last_sequence_number == h->last_sequence_number &&
		 m->last_updated_ms < h->last_updated_ms))
		return false;
	return name[0] == 'v' || bf_ice_ref(m, BF_ICE_BRANCH_BIFANG) != NULL ||
		   bfi_metadata_version(bf_path_name(t->metadata_path)) > bfi_metadata_version(name) + 1;
}

BfStatus
bf_ice_find_to_register(BfArena *a, BfStore *store, const char *dir_or_file, const char **out,
						BfError *err)
{
	const char *passed = NULL;
	BfIceTable *greatest, *hinted;

	BF_TRY(bfi_find_metadata(a, store, dir_or_file, &passed, out, err));
	if (passed == NULL)
		return BF_OK;
	BF_TRY(bf_ice_load(a, store, *out, NULL, &greatest, err));
	BF_TRY(bf_ice_load(a, store, passed, NULL, &hinted, err));
	if (!continues(greatest, hinted))
		*out = passed;
	return BF_OK;
}

static bool
has_ledger(const BfCoverage *log, int64_t id)
{
	for (int32_t i = 0; i < log->n; i++)
		if (log->items[i].ledger_id == id)
			return true;
	return false;
}

int64_t
bf_ice_last_unknown_ledger(const BfIcePlan *plan, const BfCoverage *log)
{
	for (int32_t i = plan->covered.n - 1; i >= 0; i--)
		if (!has_ledger(log, plan->covered.items[i].ledger_id))
			return plan->covered.items[i].ledger_id;
	return 0;
}

const BfIceDataFile *
bf_ice_file_of_unknown_ledger(const BfIcePlan *plan, const BfCoverage *log)
{
	for (int32_t i = 0; i < plan->n_files; i++)
		if (plan->files[i].logical && !has_ledger(log, plan->files[i].log.ledger_id))
			return &plan->files[i];
	return NULL;
}

bool
bf_ice_is_other_file(const BfIceTable *t, const char *last)
{
	const char *name = bf_path_name(t->metadata_path), *last_name = bf_path_name(last);

	return strcmp(name, last_name) != 0 && (name[0] != 'v' || last_name[0] != 'v');
}

static BfStatus
load_last(BfArena *a, const BfIceTable *t, const char *name, BfIceTable **out, BfError *err)
{
	const int dir_length = (int) (bf_path_name(t->metadata_path) - t->metadata_path);
	const char *path;

	if (name != NULL)
		BF_TRY_PTR(a, path, bf_arena_printf(a, "%.*s%s", dir_length, t->metadata_path, name), err);
	else
		BF_TRY(bf_ice_find_to_register(a, t->location.store, t->location.found, &path, err));
	return bf_ice_load(a, t->location.store, path, NULL, out, err);
}

/* All our deletes are published on the branch bifang. Its expired snapshots may have had some.
 * `from` is NULL for the whole history. */
static bool
may_delete_since(const BfIceMetadata *m, const BfIceSnapshot *from)
{
	const BfIceSince since = from != NULL ? bf_ice_since_thinned(m, BF_ICE_BRANCH_BIFANG, from->id,
																 from->sequence_number)
										  : bf_ice_since(m, BF_ICE_BRANCH_BIFANG, -1);

	return !since.whole || (since.effects & BF_ICE_PUBLISHES) != 0;
}

/* The branch begins on a snapshot of main, whose ancestors may have expired. A table that went on
 * from an older file has lower sequence numbers than the files that it has abandoned. */
static bool
may_have_later_deletes(const BfIceMetadata *last, const BfIceMetadata *m)
{
	const BfIceSnapshot *head = bf_ice_ref(m, BF_ICE_BRANCH_BIFANG);
	const bool is_later =
		last->last_sequence_number >= m->last_sequence_number ||
		(last->last_updated_ms > m->last_updated_ms && may_delete_since(last, NULL));

	return strcmp(last->uuid, m->uuid) == 0 && is_later && may_delete_since(last, head) &&
		   (head != NULL || may_delete_since(last, bf_ice_ref(m, BF_ICE_BRANCH_MAIN)));
}

BfStatus
bf_ice_find_later_deletes(BfArena *a, const BfIceTable *t, const BfIcePlan *plan,
						  const BfCoverage *log, const char *last_name, const char **last,
						  bool *has_later_rows, BfError *err)
{
	BfRangeSet later_rows = {0};
	BfIceTable *newer;
	BfStatus status;

	*last = NULL;
	for (int32_t i = 0; i < log->n && later_rows.n == 0; i++)
		BF_TRY(bf_rangeset_subtract(a, &log->items[i].ranges,
									bf_coverage_of(&plan->covered, log->items[i].ledger_id),
									&later_rows, err));
	*has_later_rows = later_rows.n > 0;
	if (!*has_later_rows)
		return BF_OK;
	status = load_last(a, t, last_name, &newer, err);
	if (status == BF_ERR_NOTFOUND || status == BF_ERR_CORRUPT || status == BF_ERR_UNSUPPORTED)
		return BF_OK;
	if (status == BF_OK && may_have_later_deletes(newer->metadata, t->metadata))
		*last = newer->metadata_path;
	return status;
}

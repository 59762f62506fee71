/*
 * Requests of the REST protocol. The input is an object whose "create" makes a table, and whose
 * "commits" are applied one after the other; without "create" the first one is a staged creation.
 * Each result parses again, no counter goes back, and the base stays as it was. A commit with a
 * snapshot changes nothing when it is repeated. With "view" in place of "create", the commits are
 * those of a view.
 */
#include "fuzz/fuzz.h"

#include "iceberg/commit/internal.h"
#include "iceberg/serve/serve.h"
#include "iceberg/serve/view.h"

#define COMMITS_MAX 16

/* False: the arena is full. */
static bool
check_parses(BfArena *a, const BfIceMetadata *m)
{
	BfIceMetadata *again;
	const char *text;
	BfError err = {0};

	if (bfi_json_text(a, m->json, &text, &err) != BF_OK ||
		bf_ice_metadata_parse(a, text, strlen(text), &again, &err) != BF_OK)
	{
		FUZZ_CHECK(err.code == BF_ERR_LIMIT);
		return false;
	}
	FUZZ_CHECK(json_equal(again->json, m->json));
	for (int32_t i = 0; i < m->schemas.n; i++)
		for (int32_t k = 0; k < m->schemas.all[i].n_fields; k++)
			FUZZ_CHECK(m->schemas.all[i].fields[k].id <= m->last_column_id);
	for (int32_t i = 0; i < m->snapshot_log.n; i++)
	{
		FUZZ_CHECK(bf_ice_snapshot(m, m->snapshot_log.ids[i]) != NULL);
		FUZZ_CHECK(m->snapshot_log.ms[i] <=
				   (i + 1 < m->snapshot_log.n ? m->snapshot_log.ms[i + 1] : m->last_updated_ms));
	}
	return true;
}

static bool
has_name_mapping(const BfIceMetadata *m)
{
	return bf_ice_property(m, "schema.name-mapping.default") != NULL;
}

static void
check_step(BfArena *a, const BfIceMetadata *base, const json_t *request, const BfIceUpdated *u)
{
	const BfIceMetadata *m = u->metadata;
	BfIceUpdated again;
	BfError err;
	bool has_added = false;

	FUZZ_CHECK((u->effects == 0) == (m == base));
	FUZZ_CHECK(strcmp(m->uuid, base->uuid) == 0 && m->format_version >= base->format_version);
	FUZZ_CHECK(m->last_column_id >= base->last_column_id && m->next_row_id >= base->next_row_id);
	FUZZ_CHECK(m->specs.last_partition_id >= base->specs.last_partition_id);
	for (int32_t i = 0; i < m->snapshots.n; i++)
		has_added |= bf_ice_snapshot(base, m->snapshots.all[i].id) == NULL;
	FUZZ_CHECK(!has_added || (u->effects & BF_ICE_CHANGES_ROWS) != 0);
	if (u->effects != BF_ICE_CHANGES_ROWS)
		return;
	FUZZ_CHECK(m->schemas.n == base->schemas.n);
	FUZZ_CHECK(m->properties.n - has_name_mapping(m) ==
			   base->properties.n - has_name_mapping(base));
	FUZZ_CHECK(strcmp(m->location, base->location) == 0 && m->refs.n >= base->refs.n);
	if (has_added)
		FUZZ_CHECK(bf_ice_serve_update(a, m, "/t/m", request, &again, &err) == BF_OK &&
				   again.effects == 0);
}

/* Returns the table afterwards, which is `base` if the commit is refused. */
static BfIceMetadata *
try_commit(BfArena *a, BfIceMetadata *base, const json_t *request)
{
	json_t *before = base != NULL ? json_deep_copy(base->json) : NULL;
	BfError err = {0};
	BfIceUpdated u;
	const BfStatus status = bf_ice_serve_update(a, base, "/t/m", request, &u, &err);

	FUZZ_CHECK(base == NULL || json_equal(before, base->json));
	json_decref(before);
	FUZZ_CHECK(status == BF_OK || status == BF_ERR_CORRUPT || status == BF_ERR_UNSUPPORTED ||
			   status == BF_ERR_CONFLICT || status == BF_ERR_LIMIT);
	if (status != BF_OK || !check_parses(a, u.metadata))
		return base;
	if (base != NULL)
		check_step(a, base, request, &u);
	return u.metadata;
}

static void
check_view_parses(BfArena *a, const json_t *view)
{
	BfError err = {0};
	const char *text;
	json_t *again;

	if (bf_ice_view_text(a, view, &text, &err) == BF_OK &&
		bf_ice_view_parse(a, (BfView){(const uint8_t *) text, (uint32_t) strlen(text)}, &again,
						  &err) == BF_OK)
		FUZZ_CHECK(json_equal(again, view));
	else
		FUZZ_CHECK(err.code == BF_ERR_LIMIT);
}

/* Returns false if the request makes no view. */
static bool
try_view(BfArena *a, const json_t *request, const json_t *commits)
{
	BfError err = {0};
	json_t *view, *next;

	if (bf_ice_view_create(a, request, "/v", &view, &err) != BF_OK)
		return false;
	check_view_parses(a, view);
	for (size_t i = 0; i < json_array_size(commits) && i < COMMITS_MAX; i++)
		if (bf_ice_view_update(a, view, json_array_get(commits, i), &next, &err) == BF_OK)
		{
			FUZZ_CHECK(
				json_equal(json_object_get(view, "view-uuid"), json_object_get(next, "view-uuid")));
			check_view_parses(a, next);
			view = next;
		}
	return true;
}

int
bf_fuzz_iceberg_serve(const uint8_t *data, size_t size)
{
	BfArena *a = fuzz_arena((size_t) 128 << 20);
	BfIceMetadata *m = NULL;
	BfError err = {0};
	bool has_view = false;
	json_t *input;

	if (bf_ice_serve_parse(a, data, size, &input, &err) == BF_OK)
	{
		const json_t *commits = json_object_get(input, "commits");

		has_view = try_view(a, json_object_get(input, "view"), commits);
		if (bf_ice_serve_create(a, json_object_get(input, "create"), "/t", &m, &err) != BF_OK ||
			!check_parses(a, m))
			m = NULL;
		for (size_t i = 0; i < json_array_size(commits) && i < COMMITS_MAX; i++)
			m = try_commit(a, m, json_array_get(commits, i));
	}
	bf_arena_free(a);
	return m != NULL || has_view ? 0 : -1;
}

/*
 * iceberg/outside/request.c: what a local copy has beyond its base, as requests of the REST
 * protocol (https://github.com/apache/iceberg/blob/main/open-api/rest-catalog-open-api.yaml).
 *
 * Definitions and properties come first, then each snapshot in a request of its own, because some
 * catalogs take no more, and then the expiry. Every request asserts the head of main. In a table
 * with identifier fields, deletes travel with the next snapshot, which has the rows that replace
 * them.
 */
#include "iceberg/outside/internal.h"

#include "iceberg/spec/identifier.h"
#include "iceberg/table/history.h"

typedef struct Request
{
	BfArena *arena;
	const BfIceMetadata *ours;
	const BfIceMetadata *base;
	json_t *our_tree;
	json_t *base_tree;
	json_t *requirements;
	json_t *updates;
} Request;

static BfStatus
require_ref(const Request *r, const char *name, BfError *err)
{
	int64_t id = bf_ice_head_id(r->base, name);

	return bfi_json_append(r->requirements,
						   json_pack("{s:s, s:s, s:o}", "type", "assert-ref-snapshot-id", "ref",
									 name, "snapshot-id",
									 id == -1 ? json_null() : json_integer(id)),
						   err);
}

/* `member` has the value that the base has under `key`. */
static BfStatus
require_number(const Request *r, const char *member, const char *key, BfError *err)
{
	char type[BFI_KEY_BYTES];

	(void) snprintf(type, sizeof type, "assert-%s", member);
	return bfi_json_append(r->requirements,
						   json_pack("{s:s, s:I}", "type", type, member,
									 (json_int_t) bfi_tree_number(r->base_tree, key)),
						   err);
}

/* ---- definitions and properties ---- */

/* The id -1 means the definition that was added last, whichever id the catalog gives it. */
static BfStatus
put_definitions(const Request *r, const BfiDefinition *d, BfError *err)
{
	const json_t *list = json_object_get(r->our_tree, d->list);
	int64_t current = bfi_tree_number(r->our_tree, d->current), last_added = -1;

	for (size_t i = 0; i < json_array_size(list); i++)
	{
		json_t *item = json_array_get(list, i), *update;

		if (bfi_definition_find(d, r->base_tree, bfi_tree_number(item, d->id)) != NULL)
			continue;
		last_added = bfi_tree_number(item, d->id);
		update = json_pack("{s:s, s:O}", "action", d->add, d->added, item);
		BF_TRY(bfi_json_append(r->updates, update, err));
		if (d == &bfi_definitions[0])
			BF_TRY(bfi_json_set(update, d->last_id, json_integer(r->ours->last_column_id), err));
	}
	if (last_added == -1 && current == bfi_tree_number(r->base_tree, d->current))
		return BF_OK;
	BF_TRY(require_number(r, d->current, d->current, err));
	if (d->last_id != NULL)
		BF_TRY(require_number(r, d->last_assigned, d->last_id, err));
	return bfi_json_append(r->updates,
						   json_pack("{s:s, s:I}", "action", d->set, d->set_id,
									 (json_int_t) (current == last_added ? -1 : current)),
						   err);
}

static BfStatus
put_properties(const Request *r, BfError *err)
{
	const BfIceProperties *ours = &r->ours->properties, *base = &r->base->properties;
	json_t *set = json_pack("{}"), *removed = json_array();

	BF_TRY(bfi_json_own(r->arena, set, err));
	BF_TRY(bfi_json_own(r->arena, removed, err));
	for (int32_t i = 0; i < ours->n; i++)
	{
		const char *old = bf_ice_property(r->base, ours->keys[i]);

		if (!bf_ice_property_is_private(ours->keys[i]) &&
			(old == NULL || strcmp(old, ours->values[i]) != 0))
			BF_TRY(bfi_json_set(set, ours->keys[i], json_string(ours->values[i]), err));
	}
	for (int32_t i = 0; i < base->n; i++)
		if (!bf_ice_property_is_private(base->keys[i]) &&
			bf_ice_property(r->ours, base->keys[i]) == NULL)
			BF_TRY(bfi_json_append(removed, json_string(base->keys[i]), err));
	if (json_array_size(removed) > 0)
		BF_TRY(bfi_json_append(
			r->updates, json_pack("{s:s, s:O}", "action", "remove-properties", "removals", removed),
			err));
	if (json_object_size(set) > 0)
		BF_TRY(bfi_json_append(
			r->updates, json_pack("{s:s, s:O}", "action", "set-properties", "updates", set), err));
	return BF_OK;
}

static BfStatus
put_amendments(const Request *r, BfError *err)
{
	if (r->ours->format_version > r->base->format_version)
		BF_TRY(bfi_json_append(r->updates,
							   json_pack("{s:s, s:i}", "action", "upgrade-format-version",
										 "format-version", r->ours->format_version),
							   err));
	for (int i = 0; i < BFI_N_DEFINITIONS; i++)
		BF_TRY(put_definitions(r, &bfi_definitions[i], err));
	return put_properties(r, err);
}

/* ---- snapshots ---- */

BfStatus
bfi_request_set_main(json_t *updates, const json_t *tree, int64_t id, BfError *err)
{
	json_t *ref = json_object_get(json_object_get(tree, "refs"), BF_ICE_BRANCH_MAIN);
	json_t *update =
		json_pack("{s:s, s:s, s:s, s:I}", "action", "set-snapshot-ref", "ref-name",
				  BF_ICE_BRANCH_MAIN, "type", "branch", "snapshot-id", (json_int_t) id);

	BF_TRY(bfi_json_append(updates, update, err));
	if (ref != NULL && json_object_update_missing(update, ref) != 0)
		BF_FAIL(err, BF_ERR_NOMEM, "out of memory for a request");
	return BF_OK;
}

static BfStatus
put_snapshot(const Request *r, const BfIceSnapshot *s, BfError *err)
{
	const char *covered = bf_ice_summary(s, BF_ICE_COVERED_PARQUET);
	json_t *snapshot = json_deep_copy(bfi_local_snapshot_json(r->ours, s));
	json_t *summary = json_object_get(snapshot, "summary"), *update, *properties;
	char key[BFI_KEY_BYTES];

	covered = covered != NULL ? covered : "";
	BF_TRY(bfi_json_append(
		r->updates, json_pack("{s:s, s:o}", "action", "add-snapshot", "snapshot", snapshot), err));
	for (int32_t i = 0; i < s->n_summary; i++)
		if (bf_ice_key_is_ours(s->summary_keys[i]))
			json_object_del(summary, s->summary_keys[i]);
	BF_TRY(bfi_json_set(summary, BF_ICE_OUTSIDE_WRITER, json_string(r->ours->uuid), err));
	BF_TRY(bfi_json_set(summary, BFI_OUTSIDE_COVERED, json_string(covered), err));

	BF_TRY(bfi_request_set_main(r->updates, r->base_tree, s->id, err));

	update = json_pack("{s:s}", "action", "set-properties");
	BF_TRY(bfi_json_append(r->updates, update, err));
	BF_TRY(bfi_json_child(update, "updates", false, &properties, err));
	(void) snprintf(key, sizeof key, BFI_OUTSIDE_LAST "%.40s", r->ours->uuid);
	BF_TRY(bfi_commit_set_count(properties, key, s->id, err));
	(void) snprintf(key, sizeof key, BFI_OUTSIDE_COVERED_BY "%.40s", r->ours->uuid);
	return covered[0] != '\0' ? bfi_json_set(properties, key, json_string(covered), err) : BF_OK;
}

static BfStatus
put_next_commit(const Request *r, const BfIceSnapshot *const *undelivered, int32_t n, BfError *err)
{
	bool with_next = true;

	for (int32_t i = 0; i < n && with_next; i++)
	{
		BF_TRY(put_snapshot(r, undelivered[i], err));
		with_next =
			bf_ice_effect(undelivered[i]) == BF_ICE_PUBLISHES && bf_ice_identifier(r->ours).n > 0;
	}
	return BF_OK;
}

/* Java's servers before 1.9 take one id in each update. */
static BfStatus
put_expiry(const Request *r, BfError *err)
{
	const BfIceMetadata *base = r->base;

	for (int32_t i = 0; i < base->refs.n; i++)
	{
		const char *name = base->refs.all[i].name;

		if (strcmp(name, BF_ICE_BRANCH_MAIN) == 0 ||
			bf_ice_is_of_bifang(bf_ice_snapshot(base, base->refs.all[i].snapshot_id)) ||
			strcmp(name, BF_ICE_BRANCH_BIFANG) == 0)
			continue;
		BF_TRY(require_ref(r, name, err));
		if (bf_ice_ref(r->ours, name) == NULL)
			BF_TRY(bfi_json_append(
				r->updates,
				json_pack("{s:s, s:s}", "action", "remove-snapshot-ref", "ref-name", name), err));
	}
	for (int32_t i = 0; i < base->snapshots.n; i++)
	{
		const BfIceSnapshot *s = &base->snapshots.all[i];

		if (bf_ice_snapshot(r->ours, s->id) == NULL && !bf_ice_is_of_bifang(s))
			BF_TRY(bfi_json_append(r->updates,
								   json_pack("{s:s, s:[I]}", "action", "remove-snapshots",
											 "snapshot-ids", (json_int_t) s->id),
								   err));
	}
	return BF_OK;
}

BfStatus
bf_ice_local_request(BfArena *a, const BfIceLocalCopy *local, const char **out, BfError *err)
{
	Request r = {.arena = a, .ours = local->table.metadata, .base = local->base.metadata};
	json_t *body = json_pack("{s:[{s:s, s:s}], s:[]}", "requirements", "type", "assert-table-uuid",
							 "uuid", r.base->uuid, "updates");
	const BfIceSnapshot **undelivered;
	int32_t n;

	*out = NULL;
	BF_TRY(bfi_json_own(a, body, err));
	r.requirements = json_object_get(body, "requirements");
	r.updates = json_object_get(body, "updates");
	BF_TRY(bfi_local_tree(a, r.ours, &r.our_tree, err));
	BF_TRY(bfi_local_tree(a, r.base, &r.base_tree, err));
	BF_TRY(bfi_local_undelivered(a, r.ours, r.base, &undelivered, &n, err));
	BF_TRY(require_ref(&r, BF_ICE_BRANCH_MAIN, err));
	BF_TRY(put_amendments(&r, err));
	if (json_array_size(r.updates) == 0)
		BF_TRY(n > 0 ? put_next_commit(&r, undelivered, local->one_snapshot ? 1 : n, err)
					 : put_expiry(&r, err));
	return json_array_size(r.updates) > 0 ? bfi_json_text(a, body, out, err) : BF_OK;
}

BfStatus
bf_ice_local_creation(BfArena *a, const BfIceLocalCopy *local, const char *name, const char **out,
					  BfError *err)
{
	const json_t *base = local->base.metadata->json;
	json_t *body =
		json_pack("{s:s, s:s*, s:O, s:O, s:b, s:o}", "name", name, "location",
				  bf_ice_property(local->table.metadata, BF_ICE_LOCAL_LOCATION), "schema",
				  bfi_definition_find(&bfi_definitions[0], base, 0), "partition-spec",
				  bfi_definition_find(&bfi_definitions[1], base, 0), "stage-create", false,
				  "properties", json_deep_copy(json_object_get(base, "properties")));

	BF_ASSERT(local->base.location == NULL);
	BF_TRY(bfi_json_own(a, body, err));
	BF_TRY(bfi_commit_set_count(json_object_get(body, "properties"), "format-version",
								local->base.metadata->format_version, err));
	return bfi_json_text(a, body, out, err);
}

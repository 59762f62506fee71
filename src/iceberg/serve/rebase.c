/*
 * iceberg/serve/rebase.c: see rebase.h.
 */
#include "iceberg/serve/rebase.h"

#include "base/same_text.h"
#include "iceberg/serve/internal.h"
#include "iceberg/serve/validate.h"
#include "iceberg/spec/json.h"
#include "iceberg/spec/shared.h"
#include "iceberg/table/columns.h"

struct BfIceRebase
{
	BfArena *arena;
	const BfIceMetadata *base;
	json_t *request;	/* a copy, in which written snapshots replace the engine's */
	size_t next_update; /* the index of the first update that is still to look at */
	int64_t seen_id;	/* the head of main that the engine saw; -1 if there was none */
	/* The oldest snapshot that the request adds to main, which gets main's head as its parent. */
	const BfIceSnapshot *first_on_main;
	BfIceNewPlace place;

	/* All three have the schemas and specs that the request adds. */
	BfIceTable intended;
	BfIceTable rebased;
	BfIceTable before; /* without the request's snapshots */
};

static BfStatus
refuse(const char *reason, BfError *err)
{
	BF_FAIL(err, BF_ERR_CONFLICT, "%s", reason);
}

/* Makes the request assert main's head in place of the snapshot that the engine saw. */
static BfStatus
move_requirement(BfIceRebase *r, BfError *err)
{
	const json_t *list = json_object_get(r->request, "requirements");
	const int64_t head_id = r->base->snapshots.current_id;

	for (size_t i = 0; i < json_array_size(list); i++)
	{
		json_t *requirement = json_array_get(list, i);
		const json_t *id = bfi_tree_member(requirement, "snapshot-id");
		const int64_t seen_id = id != NULL ? json_integer_value(id) : -1;

		if (!bf_same_text(bf_ice_json_text(requirement, "type"), "assert-ref-snapshot-id") ||
			!bf_same_text(bf_ice_json_text(requirement, "ref"), BF_ICE_BRANCH_MAIN) ||
			seen_id == head_id || !bf_ice_only_ours_since(r->base, seen_id))
			continue;
		r->seen_id = seen_id;
		BF_TRY(bfi_json_set(requirement, "snapshot-id", json_integer(head_id), err));
	}
	return BF_OK;
}

/* The engine has decided on a rollback, or on a stricter schema, without knowing our snapshots. */
static BfStatus
check_main(BfIceRebase *r, BfError *err)
{
	const BfIceMetadata *next = r->intended.metadata;
	const BfIceSnapshot *seen = bf_ice_snapshot(r->base, r->seen_id);
	const BfIceSnapshot *s = bf_ice_ref(next, BF_ICE_BRANCH_MAIN);

	if (!bf_ice_serve_keeps_rows_valid(r->base, next))
		return refuse("the new schema may not fit the rows that were flushed meanwhile", err);
	if (next->snapshots.current_id == r->base->snapshots.current_id)
		return BF_OK;
	for (; s != NULL && bf_ice_snapshot(r->base, s->id) == NULL;
		 s = bf_ice_snapshot(next, s->parent_id))
		r->first_on_main = s;
	if (r->first_on_main == NULL || r->first_on_main->parent_id != r->seen_id)
		return refuse("it does not extend main", err);
	if (seen != NULL && r->seen_id != r->base->snapshots.current_id &&
		seen->sequence_number <
			bf_ice_property_number(r->base, BF_ICE_REWRITTEN_AT_KEY, 1, INT64_MAX, -1))
		return refuse("an ALTER TABLE has written all rows again", err);
	return BF_OK;
}

/* Another database of ours replays its snapshots by itself, and expects them as it sent them. */
static BfStatus
check_snapshots(const BfIceRebase *r, BfError *err)
{
	const BfIceMetadata *next = r->intended.metadata;

	if (next->format_version != r->base->format_version ||
		strcmp(next->location, r->base->location) != 0)
		return refuse("it changes the table's format version or location", err);
	for (int32_t i = 0; i < next->snapshots.n; i++)
	{
		const BfIceSnapshot *s = &next->snapshots.all[i];

		if (bf_ice_snapshot(r->base, s->id) == NULL &&
			(s->id == 0 || s->operation == NULL || s->encrypted ||
			 bf_ice_summary(s, BF_ICE_OUTSIDE_WRITER) != NULL))
			return refuse("its writer has to make the snapshot again", err);
	}
	return BF_OK;
}

static BfStatus
derive_tables(BfIceRebase *r, BfError *err)
{
	const BfIceMetadata *next = r->intended.metadata;
	BfIceMetadata *before, *rebased;

	BF_NEW(r->arena, before, 1, err);
	BF_NEW(r->arena, rebased, 1, err);
	*before = *rebased = *next;
	before->snapshots = r->base->snapshots;
	before->refs = r->base->refs;
	before->last_sequence_number = r->base->last_sequence_number;
	BF_NEW(r->arena, rebased->snapshots.all, next->snapshots.n, err);
	for (int32_t i = 0; i < next->snapshots.n; i++)
		rebased->snapshots.all[i] = next->snapshots.all[i];
	r->intended.schema = bf_ice_current_schema(next);
	r->before = r->rebased = r->intended;
	r->before.metadata = before;
	r->rebased.metadata = rebased;
	return BF_OK;
}

BfStatus
bf_ice_rebase_new(BfArena *a, const BfIceTable *t, const BfIceMetadata *base, const json_t *request,
				  BfIceUpdated *intended, BfIceRebase **out, BfError *err)
{
	BfIceRebase *r;

	BF_NEW(a, r, 1, err);
	*r = (BfIceRebase){.arena = a,
					   .base = base,
					   .request = json_deep_copy(request),
					   .seen_id = base->snapshots.current_id,
					   .place = {NULL, base->last_sequence_number, base->next_row_id},
					   .intended = *t};
	BF_TRY(bfi_json_own(a, r->request, err));
	BF_TRY(move_requirement(r, err));
	BF_TRY(bfi_serve_update(&(BfiBuilder){.arena = a, .base = base, .takes_used_numbers = true},
							NULL, r->request, intended, err));
	r->intended.metadata = intended->metadata;
	BF_TRY(check_main(r, err));
	BF_TRY(check_snapshots(r, err));
	BF_TRY(derive_tables(r, err));
	*out = r;
	return BF_OK;
}

BfIceSince
bf_ice_rebase_on_main(const BfIceRebase *r)
{
	return bf_ice_since(r->intended.metadata, BF_ICE_BRANCH_MAIN,
						r->first_on_main != NULL ? r->seen_id : r->base->snapshots.current_id);
}

void
bf_ice_rebase_write_to(BfIceRebase *r, BfStore *store)
{
	r->before.location.store = store;
}

/* ---- the steps ---- */

static json_t *
update_at(const BfIceRebase *r, size_t i)
{
	return json_array_get(json_object_get(r->request, "updates"), i);
}

static BfStatus
begin_step(const BfIceRebase *r, BfArena *a, const BfIceSnapshot *s, BfIceRebaseStep *step,
		   BfError *err)
{
	const int64_t parent_id = s == r->first_on_main ? r->base->snapshots.current_id : s->parent_id;
	const BfIceFileChanges *x = &step->changes;

	step->rebased = &r->rebased;
	step->old_parent = bf_ice_snapshot(r->intended.metadata, s->parent_id);
	step->new_parent = bf_ice_snapshot(r->rebased.metadata, parent_id);
	if ((step->old_parent == NULL && s->parent_id != -1) ||
		(step->new_parent == NULL && parent_id != -1))
		return refuse("it expires the parent of its own snapshot", err);
	BF_TRY(bf_ice_file_changes_read(a, &r->intended, step->old_parent, s, &step->changes, err));
	if (strcmp(s->operation, "replace") == 0 && x->n_removed == 0)
		return refuse("it only rewrites manifests", err);
	if (x->has_older_numbers && bf_ice_snapshot(r->base, s->parent_id) == NULL)
		return refuse("its files may have the sequence number of another of its snapshots", err);
	step->may_meet =
		(x->n_removed > 0 || x->adds_deletes) && step->old_parent != NULL &&
		step->new_parent != NULL &&
		!bf_same_text(step->old_parent->manifest_list, step->new_parent->manifest_list);
	return BF_OK;
}

BfStatus
bf_ice_rebase_next(BfIceRebase *r, BfArena *scratch, BfIceRebaseStep **out, BfError *err)
{
	const BfIceSnapshot *s;
	const json_t *update;

	*out = NULL;
	do
		update = update_at(r, r->next_update++);
	while (update != NULL && !bf_same_text(bf_ice_json_text(update, "action"), "add-snapshot"));
	if (update == NULL)
		return BF_OK;
	s = bf_ice_snapshot(r->intended.metadata,
						bfi_tree_number(json_object_get(update, "snapshot"), "snapshot-id"));
	if (s == NULL)
		return refuse("it expires its own snapshot", err);
	BF_NEW(scratch, *out, 1, err);
	return begin_step(r, scratch, s, *out, err);
}

BfStatus
bf_ice_rebase_write(BfIceRebase *r, BfIceRebaseStep *step, const BfIceDeleting *more, BfError *err)
{
	const BfIceSnapshot *s = step->changes.snapshot;
	BfIceSnapshot *moved =
		&r->rebased.metadata->snapshots.all[s - r->intended.metadata->snapshots.all];
	json_t *json;

	r->place.parent = step->new_parent;
	BF_TRY(bfi_count_add(&r->place.sequence_number, 1, err));
	BF_TRY(bf_ice_file_changes_write(&step->changes, &r->before, r->place, more, &json, err));
	r->place.first_row_id += bfi_tree_number(json, "added-rows");
	BF_TRY(bfi_json_set(update_at(r, r->next_update - 1), "snapshot", json_incref(json), err));
	BF_TRY(bfi_json_set(json_object_get(json, "summary"), BFI_REBASED_LIST,
						json_string(s->manifest_list), err));
	if (s->schema_id >= 0)
		BF_TRY(bfi_json_set(json, "schema-id", json_integer(s->schema_id), err));
	*moved = (BfIceSnapshot){0};
	return bfi_snapshot_parse(r->arena, json, "snapshot", r->base->format_version, moved, err);
}

const json_t *
bf_ice_rebase_request(const BfIceRebase *r)
{
	return r->request;
}

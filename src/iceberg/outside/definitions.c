/*
 * iceberg/outside/definitions.c: the three-way merge of schemas, partition specs, sort orders and
 * properties.
 *
 * Rows in the log carry the field ids that our schema gave them, and manifests carry the id of our
 * spec. So these ids cannot be given anew: where both sides have added a definition, they conflict.
 * Whether one of ours was delivered is told by its content.
 */
#include "iceberg/outside/internal.h"

#include "base/same_text.h"
#include "iceberg/table/history.h"

static bool
begins_with(const char *text, const char *prefix)
{
	return strncmp(text, prefix, strlen(prefix)) == 0;
}

bool
bf_ice_key_is_ours(const char *key)
{
	return begins_with(key, "bifang.");
}

bool
bf_ice_property_is_private(const char *key)
{
	return bf_ice_key_is_ours(key) && !begins_with(key, "bifang.declared-type.") &&
		   strcmp(key, BF_ICE_KEY_FIELD_ID) != 0;
}

json_t *
bfi_definition_find(const BfiDefinition *d, const json_t *root, int64_t id)
{
	const json_t *list = json_object_get(root, d->list);

	for (size_t i = 0; i < json_array_size(list); i++)
		if (bfi_tree_number(json_array_get(list, i), d->id) == id)
			return json_array_get(list, i);
	return NULL;
}

/* ---- comparing ---- */

/* Java writes "decimal(9, 2)", and others leave the space out. */
static bool
same_but_spaces(const char *x, const char *y)
{
	for (;; x++, y++)
	{
		x += strspn(x, " ");
		y += strspn(y, " ");
		if (*x != *y || *x == '\0')
			return *x == *y;
	}
}

static bool same_value(json_t *x, json_t *y, bool defaults);

static bool
members_are_in(json_t *x, const json_t *y, bool defaults)
{
	const char *key;
	json_t *value;

	json_object_foreach(x, key, value)
	{
		json_t *other = json_object_get(y, key);

		if (json_is_null(value) || strcmp(key, "doc") == 0 ||
			(!defaults && strstr(key, "-default") != NULL))
			continue;
		if (strcmp(key, "name") == 0 ? !json_equal(value, other)
									 : !same_value(value, other, defaults))
			return false;
	}
	return true;
}

/* As far as servers keep what they were sent. They may spell a default in another way. */
static bool
same_value(json_t *x, json_t *y, bool defaults)
{
	if (json_is_string(x) && json_is_string(y))
		return same_but_spaces(json_string_value(x), json_string_value(y));
	if (json_is_object(x) && json_is_object(y))
		return json_object_size(x) >= json_object_size(y) ? members_are_in(x, y, defaults)
														  : members_are_in(y, x, defaults);
	if (!json_is_array(x) || !json_is_array(y))
		return json_equal(x, y);
	for (size_t i = 0; i < json_array_size(x); i++)
		if (!same_value(json_array_get(x, i), json_array_get(y, i), defaults))
			return false;
	return json_array_size(x) == json_array_size(y);
}

bool
bfi_same_fields(const json_t *x, const json_t *y, bool defaults)
{
	return x != NULL && y != NULL &&
		   same_value(json_object_get(x, "fields"), json_object_get(y, "fields"), defaults);
}

/* ---- one kind of definition ---- */

typedef struct Merging
{
	BfiMerge *m;
	const BfiDefinition *d;
	int32_t n_delivered;
	int32_t n_undelivered;
	int64_t wanted;		  /* the id of our current one, as the catalog has it */
	bool current_is_ours; /* the catalog's current one is the base's, or one that we sent */
} Merging;

static bool
is_new(const Merging *x, const json_t *item)
{
	return bfi_definition_find(x->d, x->m->base_tree, bfi_tree_number(item, x->d->id)) == NULL;
}

static bool
same_identifier(const json_t *x, const json_t *y)
{
	const json_t *a = json_object_get(x, "identifier-field-ids");
	const json_t *b = json_object_get(y, "identifier-field-ids");
	size_t n_shared = 0;

	for (size_t i = 0; i < json_array_size(a); i++)
		for (size_t k = 0; k < json_array_size(b); k++)
			n_shared += json_equal(json_array_get(a, i), json_array_get(b, k)) != 0;
	return n_shared == json_array_size(a) && n_shared == json_array_size(b);
}

/* The catalog's copy of our definition; NULL = it has none. Only a schema may get another id. One
 * with other identifier fields counts only in the answer to a commit, since a server may drop
 * those. */
static const json_t *
delivered_as(const Merging *x, const json_t *ours)
{
	const json_t *list = json_object_get(x->m->root, x->d->list);
	const json_t *same_id = bfi_definition_find(x->d, x->m->root, bfi_tree_number(ours, x->d->id));

	if (bfi_same_fields(ours, same_id, false))
		return same_id;
	for (size_t i = 0; x->d == &bfi_definitions[0] && i < json_array_size(list); i++)
		if (bfi_same_fields(ours, json_array_get(list, i), true) &&
			(x->m->how->is_result || same_identifier(ours, json_array_get(list, i))))
			return json_array_get(list, i);
	return NULL;
}

static void
survey(Merging *x)
{
	const BfiDefinition *d = x->d;
	const json_t *list = json_object_get(x->m->old_tree, d->list);
	int64_t ours = bfi_tree_number(x->m->old_tree, d->current);
	int64_t theirs = bfi_tree_number(x->m->root, d->current);

	x->wanted = ours;
	x->current_is_ours = theirs == bfi_tree_number(x->m->base_tree, d->current);
	for (size_t i = 0; i < json_array_size(list); i++)
	{
		const json_t *item = json_array_get(list, i);
		const json_t *copy = is_new(x, item) ? delivered_as(x, item) : NULL;

		x->n_undelivered += is_new(x, item) && copy == NULL;
		if (copy == NULL)
			continue;
		x->n_delivered += is_new(x, copy);
		x->current_is_ours |= bfi_tree_number(copy, d->id) == theirs;
		if (bfi_tree_number(item, d->id) == ours)
			x->wanted = bfi_tree_number(copy, d->id);
	}
}

static bool
conflicts(const Merging *x)
{
	const BfiDefinition *d = x->d;
	const json_t *list = json_object_get(x->m->root, d->list);
	int64_t ours = bfi_tree_number(x->m->old_tree, d->current);
	int64_t base = bfi_tree_number(x->m->base_tree, d->current);
	int32_t n_new = 0;

	/* Another engine has written files with the ids that the catalog chose (numbering.c). */
	if (x->m->is_new && d->last_id != NULL &&
		!bfi_same_fields(bfi_definition_find(d, x->m->base_tree, base),
						 bfi_definition_find(d, x->m->root, base), false))
		return true;
	for (size_t i = 0; i < json_array_size(list); i++)
		n_new += is_new(x, json_array_get(list, i));
	if (x->n_undelivered > 0)
		return x->m->how->discard || n_new > x->n_delivered || !x->current_is_ours;
	if (ours == base || x->n_delivered > 0 || x->wanted == bfi_tree_number(x->m->root, d->current))
		return false;
	return x->m->how->discard || !x->current_is_ours ||
		   bfi_definition_find(d, x->m->root, x->wanted) == NULL;
}

static BfStatus
take_ours(const Merging *x, BfError *err)
{
	const BfiDefinition *d = x->d;
	const json_t *ours = json_object_get(x->m->old_tree, d->list);
	json_t *root = x->m->root, *list;

	BF_TRY(bfi_json_child(root, d->list, true, &list, err));
	for (size_t i = 0; i < json_array_size(ours); i++)
	{
		json_t *item = json_array_get(ours, i);

		if (is_new(x, item) && delivered_as(x, item) == NULL)
			BF_TRY(bfi_json_append(list, json_incref(item), err));
	}
	if (x->current_is_ours && bfi_definition_find(d, root, x->wanted) != NULL)
		BF_TRY(bfi_json_set(root, d->current, json_integer(x->wanted), err));
	return BF_OK;
}

static BfStatus
merge_kind(BfiMerge *m, const BfiDefinition *d, BfError *err)
{
	Merging x = {.m = m, .d = d};
	int64_t last = d->last_id != NULL ? bfi_tree_number(m->old_tree, d->last_id) : 0;

	survey(&x);
	if (!conflicts(&x))
		BF_TRY(take_ours(&x, err));
	else if (m->how->mode != BF_ICE_MERGE_FORCE)
		BF_FAIL(err, BF_ERR_CONFLICT,
				"the catalog has %s %lld, which conflicts with a change that was made here",
				d->what, (long long) bfi_tree_number(m->root, d->current));
	else
	{
		m->lost_definitions = true;
		m->how->n_given_up++;
	}
	if (d->last_id != NULL && last > bfi_tree_number(m->root, d->last_id))
		BF_TRY(bfi_json_set(m->root, d->last_id, json_integer(last), err));
	return BF_OK;
}

/* ---- properties ---- */

/* Where both sides have changed it, the catalog's value stays. */
static BfStatus
merge_property(const BfiMerge *m, json_t *properties, const char *key, BfError *err)
{
	const char *ours = bf_ice_property(m->old->metadata, key);

	if (!bf_ice_property_is_private(key) &&
		(m->how->discard ||
		 !bf_same_text(bf_ice_property(m->base, key), bf_ice_property(m->outside, key))))
		return BF_OK;
	if (ours != NULL)
		return bfi_json_set(properties, key, json_string(ours), err);
	json_object_del(properties, key);
	return BF_OK;
}

static BfStatus
merge_properties(const BfiMerge *m, BfError *err)
{
	const BfIceMetadata *const both[] = {m->outside, m->old->metadata};
	json_t *properties;

	BF_TRY(bfi_json_child(m->root, "properties", false, &properties, err));
	for (size_t k = 0; k < sizeof both / sizeof both[0]; k++)
		for (int32_t i = 0; i < both[k]->properties.n; i++)
			BF_TRY(merge_property(m, properties, both[k]->properties.keys[i], err));
	return BF_OK;
}

BfStatus
bfi_merge_definitions(BfiMerge *m, BfError *err)
{
	int32_t version = m->old->metadata->format_version;

	for (int i = 0; i < BFI_N_DEFINITIONS; i++)
		BF_TRY(merge_kind(m, &bfi_definitions[i], err));
	if (version > m->outside->format_version && !m->how->discard)
	{
		BF_TRY(bfi_json_set(m->root, "format-version", json_integer(version), err));
		if (version == 3)
			BF_TRY(bfi_json_set(m->root, "next-row-id", json_integer(0), err));
	}
	return merge_properties(m, err);
}

/* ---- news ---- */

static bool
keeps_public_properties(const BfIceMetadata *from, const BfIceMetadata *to)
{
	for (int32_t i = 0; i < from->properties.n; i++)
		if (!bf_ice_property_is_private(from->properties.keys[i]) &&
			!bf_same_text(from->properties.values[i],
						  bf_ice_property(to, from->properties.keys[i])))
			return false;
	return true;
}

bool
bf_ice_local_needs_delivery(const BfIceMetadata *old, const BfIceMetadata *next)
{
	for (int i = 0; i < BFI_N_DEFINITIONS; i++)
		if (bfi_tree_number(old->json, bfi_definitions[i].current) !=
			bfi_tree_number(next->json, bfi_definitions[i].current))
			return true;
	for (int32_t i = 0; i < old->snapshots.n; i++)
		if (!bf_ice_is_of_bifang(&old->snapshots.all[i]) &&
			bf_ice_snapshot(next, old->snapshots.all[i].id) == NULL)
			return true;
	return old->snapshots.current_id != next->snapshots.current_id ||
		   old->format_version != next->format_version || next->refs.n < old->refs.n ||
		   !keeps_public_properties(old, next) || !keeps_public_properties(next, old);
}

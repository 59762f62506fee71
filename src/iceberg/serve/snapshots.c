/*
 * iceberg/serve/snapshots.c: the updates of snapshots, refs and statistics.
 *
 * Removed snapshots are only noted, and leave the lists in one pass at the end. The snapshot log
 * gets one entry at most, since no reader can have seen a head that the same request replaced.
 */
#include "iceberg/serve/internal.h"
#include "iceberg/serve/validate.h"
#include "iceberg/spec/json.h"

static const char *const statistics_keys[BFI_N_STATISTICS] = {"statistics", "partition-statistics"};

static json_t *
find_ref(const BfiBuilder *b, const char *name)
{
	return json_object_get(json_object_get(b->root, "refs"), name);
}

static bool
was_there(const BfiBuilder *b, int64_t id)
{
	return bfi_tree_has_id(b->added, id) ||
		   (b->base != NULL && bf_ice_snapshot(b->base, id) != NULL);
}

static bool
exists(const BfiBuilder *b, int64_t id)
{
	return was_there(b, id) && !bfi_tree_has_id(b->removed, id);
}

/* Old writers name the head of main only in current-snapshot-id. */
BfStatus
bfi_snapshots_begin(BfiBuilder *b, BfError *err)
{
	json_t *refs, *list;

	BF_TRY(bfi_tree_new(b->arena, &b->added, err));
	BF_TRY(bfi_tree_new(b->arena, &b->removed, err));
	BF_TRY(bfi_json_child(b->root, "snapshots", true, &list, err));
	BF_TRY(bfi_json_child(b->root, "snapshot-log", true, &list, err));
	for (int kind = 0; kind < BFI_N_STATISTICS; kind++)
		BF_TRY(bfi_tree_index(b->arena, json_object_get(b->root, statistics_keys[kind]),
							  "snapshot-id", &b->statistics[kind], err));
	BF_TRY(bfi_json_child(b->root, "refs", false, &refs, err));
	if (b->base == NULL || b->base->snapshots.current_id == -1 ||
		find_ref(b, BF_ICE_BRANCH_MAIN) != NULL)
		return BF_OK;
	return bfi_json_set(refs, BF_ICE_BRANCH_MAIN,
						json_pack("{s:I, s:s}", "snapshot-id",
								  (json_int_t) b->base->snapshots.current_id, "type", "branch"),
						err);
}

static int64_t
later(int64_t x_ms, int64_t y_ms)
{
	return x_ms > y_ms ? x_ms : y_ms;
}

/* Java refuses a log that goes back in time, so a writer's wrong clock must not get into it. */
BfStatus
bfi_snapshots_end(BfiBuilder *b, BfError *err)
{
	const BfHost *host = bf_arena_host(b->arena);
	const json_t *ref = find_ref(b, BF_ICE_BRANCH_MAIN);
	json_t *log = json_object_get(b->root, "snapshot-log");
	const int64_t last_ms =
		bfi_tree_number(json_array_get(log, json_array_size(log) - 1), "timestamp-ms");
	int64_t head = ref != NULL ? bfi_tree_number(ref, "snapshot-id") : -1;
	int64_t now_ms = host->now_us(host) / 1000, ms;

	head = exists(b, head) ? head : -1;
	now_ms = later(now_ms, last_ms);
	now_ms = b->base != NULL ? later(now_ms, b->base->last_updated_ms) : now_ms;
	ms =
		bfi_tree_has_id(b->added, head) ? bfi_tree_number(b->added, bfi_id_key(head).text) : now_ms;
	ms = later(last_ms, ms < now_ms ? ms : now_ms);
	if (head != -1 && (b->base == NULL || head != b->base->snapshots.current_id))
		BF_TRY(bfi_json_append(log,
							   json_pack("{s:I, s:I}", "timestamp-ms", (json_int_t) ms,
										 "snapshot-id", (json_int_t) head),
							   err));
	BF_TRY(bfi_json_set(b->root, "current-snapshot-id", json_integer(head), err));
	BF_TRY(bfi_json_set(b->root, "last-updated-ms", json_integer(now_ms), err));
	for (int kind = 0; kind < BFI_N_STATISTICS; kind++)
		BF_TRY(bfi_tree_set_list(b->root, statistics_keys[kind], b->statistics[kind], err));
	return bfi_tree_remove_snapshots(b->arena, b->root, b->removed, err);
}

/* A snapshot without a parent replaces the table. Java does not renumber it when it retries. */
static BfStatus
take_sequence_number(const BfiBuilder *b, const json_t *snapshot, bool has_parent, BfError *err)
{
	const int64_t number = bfi_tree_number(snapshot, "sequence-number");
	const int64_t last = bfi_tree_number(b->root, "last-sequence-number");
	const bool is_v1 = bfi_tree_number(b->root, "format-version") == 1;

	BF_DATA(err, is_v1 ? number == 0 : number >= 0 && number < INT64_MAX, -1,
			"snapshot: this table cannot have the sequence number %lld", (long long) number);
	if (!is_v1 && has_parent && number <= last && !b->takes_used_numbers)
		BF_FAIL(err, BF_ERR_CONFLICT,
				"the snapshot has the sequence number %lld, but the table has reached %lld",
				(long long) number, (long long) last);
	return number > last ? bfi_json_set(b->root, "last-sequence-number", json_integer(number), err)
						 : BF_OK;
}

static BfStatus
take_row_ids(const BfiBuilder *b, const json_t *snapshot, BfError *err)
{
	static const BfiMember members[] = {
		{"first-row-id", BFI_LONG, true}, {"added-rows", BFI_LONG, true}, {0}};
	const int64_t first = bfi_tree_number(snapshot, "first-row-id");
	const int64_t n = bfi_tree_number(snapshot, "added-rows");
	const int64_t next = bfi_tree_number(b->root, "next-row-id");

	BF_TRY(bfi_shape_check(snapshot, "snapshot", members, err));
	BF_DATA(err, first >= 0 && n >= 0 && n <= INT64_MAX - first, -1,
			"snapshot: its row ids are out of range");
	if (first < next && !b->takes_used_numbers)
		BF_FAIL(err, BF_ERR_CONFLICT,
				"the snapshot has the first row id %lld, but the table has reached %lld",
				(long long) first, (long long) next);
	return bfi_json_set(b->root, "next-row-id", json_integer(first + n), err);
}

BfStatus
bfi_add_snapshot(BfiBuilder *b, int kind, const json_t *update, BfError *err)
{
	static const BfiMember members[] = {{"snapshot-id", BFI_LONG, true},
										{"parent-snapshot-id", BFI_LONG, false},
										{"sequence-number", BFI_LONG, false},
										{"timestamp-ms", BFI_LONG, true},
										{"manifest-list", BFI_TEXT, true},
										{"summary", BFI_TEXT_MAP, false},
										{"schema-id", BFI_INT, false},
										{"first-row-id", BFI_LONG, false},
										{"added-rows", BFI_LONG, false},
										{"key-id", BFI_TEXT, false},
										{0}};
	json_t *given = json_object_get(update, "snapshot"), *snapshot;
	const json_t *parent = bfi_tree_member(given, "parent-snapshot-id");
	const int64_t id = bfi_tree_number(given, "snapshot-id");
	const bool has_parent = parent != NULL && json_integer_value(parent) != -1;

	(void) kind;
	BF_TRY(bfi_shape_take(b->arena, given, "snapshot", members, &snapshot, err));
	BF_DATA(err, id >= 0 && !bfi_tree_has_id(b->added, id), -1,
			"snapshot: the id %lld is negative or given twice", (long long) id);
	if (was_there(b, id))
		BF_FAIL(err, BF_ERR_CONFLICT, "the table has another snapshot with the id %lld",
				(long long) id);
	if (has_parent && !was_there(b, json_integer_value(parent)))
		BF_FAIL(err, BF_ERR_CONFLICT, "the table does not have the snapshot's parent %lld",
				(long long) json_integer_value(parent));
	BF_TRY(take_sequence_number(b, snapshot, has_parent, err));
	if (bfi_tree_number(b->root, "format-version") >= 3)
		BF_TRY(take_row_ids(b, snapshot, err));
	b->effects |= BF_ICE_CHANGES_ROWS;
	BF_TRY(bfi_json_set(b->added, bfi_id_key(id).text,
						json_incref(json_object_get(snapshot, "timestamp-ms")), err));
	return bfi_json_append(json_object_get(b->root, "snapshots"), json_deep_copy(snapshot), err);
}

BfStatus
bfi_remove_snapshots(BfiBuilder *b, int kind, const json_t *update, BfError *err)
{
	const json_t *ids = json_object_get(update, "snapshot-ids");

	(void) kind;
	for (size_t i = 0; i < json_array_size(ids); i++)
	{
		const int64_t id = json_integer_value(json_array_get(ids, i));

		if (!exists(b, id))
			continue;
		b->effects |= BF_ICE_CHANGES_TABLE;
		BF_TRY(bfi_tree_add_id(b->removed, id, err));
	}
	return BF_OK;
}

/* ---- refs ---- */

static const BfiMember ref_members[] = {
	{"snapshot-id", BFI_LONG, true},		   {"type", BFI_TEXT, true},
	{"max-ref-age-ms", BFI_LONG, false},	   {"max-snapshot-age-ms", BFI_LONG, false},
	{"min-snapshots-to-keep", BFI_INT, false}, {0}};
static const BfiMember *const retention = &ref_members[2]; /* a tag can have only the first */

static BfStatus
check_ref(const BfiBuilder *b, const char *name, const json_t *update, bool *is_branch,
		  BfError *err)
{
	const char *type = bf_ice_json_text(update, "type");
	const int64_t id = bfi_tree_number(update, "snapshot-id");

	BF_TRY(bfi_shape_check(update, "set-snapshot-ref", ref_members, err));
	*is_branch = strcmp(type, "branch") == 0;
	BF_DATA(err, *is_branch || (strcmp(type, "tag") == 0 && strcmp(name, BF_ICE_BRANCH_MAIN) != 0),
			-1, "ref \"%.100s\" cannot have the type \"%.20s\"", name, type);
	BF_DATA(err, exists(b, id), -1, "ref \"%.100s\": no snapshot has the id %lld", name,
			(long long) id);
	for (const BfiMember *m = retention; m->key != NULL; m++)
		BF_DATA(err,
				bfi_tree_member(update, m->key) == NULL ||
					(bfi_tree_number(update, m->key) > 0 && (*is_branch || m == retention)),
				-1, "%s \"%.100s\" cannot have %s %lld", type, name, m->key,
				(long long) bfi_tree_number(update, m->key));
	return BF_OK;
}

BfStatus
bfi_set_ref(BfiBuilder *b, int kind, const json_t *update, BfError *err)
{
	const char *name = bf_ice_json_text(update, "ref-name");
	const int64_t id = bfi_tree_number(update, "snapshot-id");
	json_t *ref = find_ref(b, name);
	bool is_branch, keeps_rules;

	(void) kind;
	BF_TRY(check_ref(b, name, update, &is_branch, err));
	keeps_rules =
		ref == NULL || json_equal(json_object_get(ref, "type"), json_object_get(update, "type"));
	for (const BfiMember *m = retention; m->key != NULL; m++)
		keeps_rules &= bfi_tree_number(ref, m->key) == bfi_tree_number(update, m->key);
	if (keeps_rules && ref != NULL && bfi_tree_number(ref, "snapshot-id") == id)
		return BF_OK;
	b->effects |= keeps_rules && is_branch && bfi_tree_has_id(b->added, id) ? BF_ICE_CHANGES_ROWS
																			: BF_ICE_CHANGES_TABLE;
	BF_TRY(bfi_json_child(json_object_get(b->root, "refs"), name, false, &ref, err));
	return bfi_shape_copy(update, ref_members, ref, err);
}

BfStatus
bfi_remove_ref(BfiBuilder *b, int kind, const json_t *update, BfError *err)
{
	(void) kind;
	(void) err;
	if (json_object_del(json_object_get(b->root, "refs"), bf_ice_json_text(update, "ref-name")) ==
		0)
		b->effects |= BF_ICE_CHANGES_TABLE;
	return BF_OK;
}

/* ---- statistics ---- */

static BfStatus
take_blobs(BfArena *a, json_t *file, BfError *err)
{
	static const BfiMember members[] = {{"type", BFI_TEXT, true},
										{"snapshot-id", BFI_LONG, true},
										{"sequence-number", BFI_LONG, true},
										{"fields", BFI_INTS, true},
										{"properties", BFI_TEXT_MAP, false},
										{0}};
	json_t *blobs = json_copy(json_object_get(file, "blob-metadata")), *blob;

	BF_TRY(bfi_json_set(file, "blob-metadata", blobs, err));
	for (size_t i = 0; i < json_array_size(blobs); i++)
	{
		BF_TRY(bfi_shape_take(a, json_array_get(blobs, i), "blob-metadata", members, &blob, err));
		(void) json_array_set(blobs, i, blob);
	}
	return BF_OK;
}

/* Trino sets the statistics of its INSERT in a second commit, which a flush can precede. */
BfStatus
bfi_set_statistics(BfiBuilder *b, int kind, const json_t *update, BfError *err)
{
	static const BfiMember members[BFI_N_STATISTICS][7] = {
		{{"snapshot-id", BFI_LONG, true},
		 {"statistics-path", BFI_TEXT, true},
		 {"file-size-in-bytes", BFI_LONG, true},
		 {"file-footer-size-in-bytes", BFI_LONG, true},
		 {"key-metadata", BFI_TEXT, false},
		 {"blob-metadata", BFI_OBJECTS, true}},
		{{"snapshot-id", BFI_LONG, true},
		 {"statistics-path", BFI_TEXT, true},
		 {"file-size-in-bytes", BFI_LONG, true}}};
	const char *key = statistics_keys[kind];
	json_t *file;
	int64_t id;

	BF_TRY(bfi_shape_take(b->arena, json_object_get(update, key), key, members[kind], &file, err));
	if (kind == BFI_TABLE_STATISTICS)
		BF_TRY(take_blobs(b->arena, file, err));
	id = bfi_tree_number(file, "snapshot-id");
	if (json_equal(file, json_object_get(b->statistics[kind], bfi_id_key(id).text)))
		return BF_OK;
	if (bfi_tree_has_id(b->added, id) || (b->base != NULL && bf_ice_only_ours_since(b->base, id)))
		b->effects |= BF_ICE_CHANGES_ROWS;
	else
		b->effects |= BF_ICE_CHANGES_TABLE;
	return bfi_json_set(b->statistics[kind], bfi_id_key(id).text, json_incref(file), err);
}

BfStatus
bfi_remove_statistics(BfiBuilder *b, int kind, const json_t *update, BfError *err)
{
	(void) err;
	if (json_object_del(b->statistics[kind],
						bfi_id_key(bfi_tree_number(update, "snapshot-id")).text) == 0)
		b->effects |= BF_ICE_CHANGES_TABLE;
	return BF_OK;
}

/*
 * iceberg/table/checkpoints.c: see checkpoints.h.
 */
#include "iceberg/table/checkpoints.h"

#include "base/ascii.h"
#include "iceberg/spec/shared.h"
#include "iceberg/table/history.h"
#include "iceberg/table/internal.h"

#define FLINK_JOB "flink.job-id"
#define FLINK_OPERATOR "flink.operator-id"
#define FLINK_CHECKPOINT "flink.max-committed-checkpoint-id"
/* The checkpoint of a job whose input has ended. */
#define FLINK_END "9223372036854775807"
#define SPARK_QUERY "spark.sql.streaming.queryId"
#define SPARK_EPOCH "spark.sql.streaming.epochId"
/* The control topic and the connector's group follow. */
#define CONNECT_OFFSETS "kafka.connect.offsets."

#define RECORD "bifang.checkpoint."
#define RECORDS_MAX 200

typedef struct Writer
{
	const char *name; /* NULL = the snapshot has no checkpoint */
	const char *part;
	const char *checkpoint; /* a number, or the offsets of Kafka Connect */
} Writer;

static bool
is_of_connect(const char *key)
{
	return strncmp(key, CONNECT_OFFSETS, strlen(CONNECT_OFFSETS)) == 0;
}

bool
bf_ice_is_checkpoint_key(const char *key)
{
	static const char *const keys[] = {FLINK_JOB, FLINK_OPERATOR, FLINK_CHECKPOINT, SPARK_QUERY,
									   SPARK_EPOCH};

	for (size_t i = 0; i < sizeof keys / sizeof keys[0]; i++)
		if (strcmp(key, keys[i]) == 0)
			return true;
	return is_of_connect(key);
}

static Writer
writer_of(const BfIceSnapshot *s)
{
	const char *checkpoint = bf_ice_summary(s, FLINK_CHECKPOINT);
	const char *part = bf_ice_summary(s, FLINK_OPERATOR);

	if (checkpoint != NULL && strcmp(checkpoint, FLINK_END) != 0)
		return (Writer){bf_ice_summary(s, FLINK_JOB), part != NULL ? part : "", checkpoint};
	for (int32_t i = 0; i < s->n_summary; i++)
		if (is_of_connect(s->summary_keys[i]))
			return (Writer){s->summary_keys[i], "", s->summary_values[i]};
	return (Writer){bf_ice_summary(s, SPARK_QUERY), "", bf_ice_summary(s, SPARK_EPOCH)};
}

static bool
is_among(const Writer *all, int32_t n, Writer w)
{
	for (int32_t i = 0; i < n; i++)
		if (strcmp(all[i].name, w.name) == 0 && strcmp(all[i].part, w.part) == 0)
			return true;
	return false;
}

/* The walk crosses gaps, so that a chain which an earlier release has broken is mended. */
BfIceCheckpoints
bf_ice_checkpoints(const BfIceMetadata *m)
{
	const BfIceSnapshot *s = bf_ice_ref(m, BF_ICE_BRANCH_MAIN);
	BfIceCheckpoints found = {.are_at_head = true};
	Writer writers[BF_ICE_WRITERS_MAX];

	for (int32_t i = 0; s != NULL && i < m->snapshots.n && found.n < BF_ICE_WRITERS_MAX;
		 i++, s = bf_ice_ancestor(m, s))
	{
		const Writer w = writer_of(s);

		if (w.name == NULL || is_among(writers, found.n, w))
			continue;
		found.are_at_head = found.n == i;
		writers[found.n] = w;
		found.last[found.n++] = s;
	}
	return found;
}

/* The writers that are not kept ---------------------------------------------------------------- */

static bool
is_kept(const BfIceCheckpoints *kept, Writer w)
{
	for (int32_t i = 0; i < kept->n; i++)
	{
		const Writer other = writer_of(kept->last[i]);

		if (is_among(&other, 1, w))
			return true;
	}
	return false;
}

/* Returns NULL if memory is short. */
static const char *
record_of(BfArena *a, Writer w)
{
	return bf_arena_printf(a, RECORD "%s%s%s", w.name, *w.part != '\0' ? "." : "", w.part);
}

/* Returns -1 for any other text. */
static int64_t
number_of(const char *text)
{
	int64_t n;

	return bf_ascii_number(text, strlen(text), INT64_MAX, &n) == strlen(text) ? n : -1;
}

/* `recorded` may be NULL. */
static bool
is_repeat(Writer w, const char *recorded)
{
	return recorded != NULL &&
		   (strcmp(w.checkpoint, recorded) == 0 ||
			(number_of(w.checkpoint) >= 0 && number_of(w.checkpoint) <= number_of(recorded)));
}

/* An object keeps the order of its keys, so the first records are the oldest. */
static void
limit_records(json_t *properties)
{
	const char *key;
	json_t *value;
	void *next;
	int32_t n = 0;

	json_object_foreach(properties, key, value)
	{
		n += strncmp(key, RECORD, strlen(RECORD)) == 0;
	}
	json_object_foreach_safe(properties, next, key, value)
	{
		if (strncmp(key, RECORD, strlen(RECORD)) == 0 && n-- > RECORDS_MAX)
			json_object_del(properties, key);
	}
}

BfStatus
bf_ice_record_checkpoints(BfArena *a, const BfIceMetadata *m, json_t *root, BfError *err)
{
	const BfIceCheckpoints kept = bf_ice_checkpoints(m);
	const BfIceSnapshot *s;
	json_t *properties, *found;
	const char *key;
	json_t *value;

	if (kept.n < BF_ICE_WRITERS_MAX || bf_ice_is_local_copy(m))
		return BF_OK;
	found = json_pack("{}");
	BF_TRY(bfi_json_own(a, found, err));
	s = kept.last[kept.n - 1];
	for (int32_t i = 0; s != NULL && i < m->snapshots.n && json_object_size(found) < RECORDS_MAX;
		 i++, s = bf_ice_ancestor(m, s))
	{
		const Writer w = writer_of(s);

		if (w.name == NULL || w.checkpoint == NULL || is_kept(&kept, w))
			continue;
		BF_TRY_PTR(a, key, record_of(a, w), err);
		if (json_object_get(found, key) == NULL)
			BF_TRY(bfi_json_set(found, key, json_string(w.checkpoint), err));
	}
	BF_TRY(bfi_json_child(root, "properties", false, &properties, err));
	json_object_foreach(found, key, value)
		BF_TRY(bfi_json_set(properties, key, json_incref(value), err));
	limit_records(properties);
	return BF_OK;
}

BfStatus
bf_ice_check_checkpoint(BfArena *a, const BfIceMetadata *old, const BfIceSnapshot *s, BfError *err)
{
	const Writer w = writer_of(s);
	BfIceCheckpoints kept;
	const char *key;

	if (w.name == NULL || w.checkpoint == NULL)
		return BF_OK;
	BF_TRY_PTR(a, key, record_of(a, w), err);
	if (!is_repeat(w, bf_ice_property(old, key)))
		return BF_OK;
	kept = bf_ice_checkpoints(old);
	if (is_kept(&kept, w))
		return BF_OK;
	(void) bf_error(err, BF_ERR_CONFLICT,
					"the table has checkpoint %.100s of writer %.100s already", w.checkpoint,
					w.name);
	err->hint = "The writer's last commit has expired. Start it as a new job, from the input that "
				"follows this checkpoint.";
	return BF_ERR_CONFLICT;
}

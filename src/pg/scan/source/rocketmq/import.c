/*
 * pg/scan/source/rocketmq/import.c: a table per topic that has queues or messages in any of the
 * stores.
 */
#include "pg/scan/source/rocketmq/internal.h"

#include "base/map.h"
#include "pg/scan/source/location.h"
#include "pg/scan/source/declare.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/host.h"

/* Light queues name messages of other topics. */
#define LIGHT_QUEUE_PREFIX "%LMQ%"

typedef struct Topics
{
	BfArena *arena;
	BfMap names;
	BfBuffer *list; /* of char * */
} Topics;

static BfStatus
add_topic(Topics *t, const void *name, size_t n, BfError *err)
{
	uint32 before = t->names.n;
	const char *copy;
	int64 *unused;

	BF_TRY(bf_map_put(&t->names, name, n, bf_map_hash(&t->names, name, n), 0, &unused, err));
	if (t->names.n == before)
		return BF_OK;
	BF_TRY_PTR(t->arena, copy, bf_arena_strndup(t->arena, name, n), err);
	return bf_buffer_append(t->list, &copy, sizeof copy, err);
}

static BfStatus
add_directory(void *arg, const char *name, BfPathKind kind, BfError *err)
{
	if (kind != BF_PATH_DIR || strncmp(name, LIGHT_QUEUE_PREFIX, strlen(LIGHT_QUEUE_PREFIX)) == 0)
		return BF_OK;
	return add_topic(arg, name, strlen(name), err);
}

/* Directories of queues may be missing, so all messages are looked at. */
static BfStatus
add_store(Topics *t, BfRocketStore *store, BfError *err)
{
	BfRange all = {bf_rocket_start(store), -1};
	BfRangeSet spans = {0, &all};
	int64 reached = -1;
	BfRocketShare share = {&spans, &spans, 0, &reached};
	const BfRocketMessage *m;
	BfRocketWalk *walk;

	BF_TRY(bf_rocket_queued_topics(store, add_directory, t, err));
	BF_TRY(bf_rocket_end(store, &share.end, err));
	all.last = share.end - 1;
	spans.n = all.first <= all.last;
	BF_TRY(bf_rocket_walk_new(store, &share, &walk, err));
	for (;;)
	{
		BF_TRY(bf_rocket_walk_next(walk, &m, err));
		if (m == NULL)
			return BF_OK;
		BF_TRY(add_topic(t, m->topic.ptr, m->topic.len, err));
	}
}

static void
import_topic(BifangImport *im, const char *topic)
{
	/* The topic is the table's, and few care for how messages are stored. */
	const BfSchema usual = {.n_fields = BF_ROCKET_SYS_FLAG - BF_ROCKET_QUEUE_ID,
							.fields = bf_rocket_schema.fields + BF_ROCKET_QUEUE_ID};
	const char *text = bifang_from_utf8(topic);

	if (!bifang_records_import_begin(im, bifang_import_name(topic), topic, &usual) ||
		!bifang_import_location(im, im->options.location))
		return;
	if (text == NULL)
	{
		bifang_import_left_out(im->table, "its topic cannot be text of this database");
		return;
	}
	bifang_import_option(im, "topic", text);
	bifang_import_end(im);
}

void
bifang_rocket_import(BifangImport *im)
{
	Topics t = {.arena = bifang_arena(CurrentMemoryContext, "topics", BIFANG_ARENA_MAX_METADATA)};
	BfArena *a = bifang_arena(CurrentMemoryContext, "store", BIFANG_ARENA_MAX_SCAN);
	bool any = false;
	ListCell *lc;
	BfError err;

	bf_error_clear(&err);
	bf_map_init(&t.names, t.arena, 0);
	BIFANG_CHECK(bf_buffer_new(t.arena, MaxAllocSize, &t.list, &err), &err);
	foreach (lc, bifang_expand_location(NULL, im->options.location, NULL, WARNING))
	{
		BfRocketStore *store = bifang_rocket_open(a, lfirst(lc), NULL, NULL);

		any |= store != NULL;
		/* Tables of the topics that are known by then may well be read in parts. */
		if (store != NULL && add_store(&t, store, &err) != BF_OK)
		{
			if (err.code != BF_ERR_CORRUPT)
				bifang_report(&err);
			bifang_warn(WARNING, &err);
			bf_error_clear(&err);
		}
		bf_arena_reset(a);
	}
	if (!any)
		bifang_rocket_no_store(im->options.location);
	Assert(t.list->len == t.names.n * sizeof(char *));
	for (uint32 i = 0; i < t.names.n; i++)
		import_topic(im, ((char **) t.list->data)[i]);
	bifang_arena_free(a);
	bifang_arena_free(t.arena);
}

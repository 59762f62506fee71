/*
 * A store of RocketMQ in memory, as the directory "/s" of a host, and its messages as a list: for
 * unit tests and the fuzz target, which change it thousands of times.
 */
#ifndef TEST_UNIT_TEST_ROCKETMQ_MODEL_H
#define TEST_UNIT_TEST_ROCKETMQ_MODEL_H

#include <errno.h>
#include <stdio.h>

#include "base/map.h"
#include "log/rocketmq/store.h"

#define MODEL_FILES_MAX 64
#define MODEL_ROWS_MAX 4096

typedef struct ModelFile
{
	char path[96];
	uint8_t *bytes;
	int64_t size;
	bool gone;
} ModelFile;

typedef struct Model
{
	BfHost host;	  /* first: what the core has */
	int64_t mtime_us; /* of all files */
	int n_files;
	ModelFile files[MODEL_FILES_MAX]; /* those of a directory stand together */
	BfLogCounters counters;
	BfStash *checked;
} Model;

typedef struct ModelRow
{
	int64_t position;
	uint32_t size;
	uint64_t hash; /* of all bytes */
} ModelRow;

typedef struct ModelRows
{
	int n;
	ModelRow list[MODEL_ROWS_MAX];
} ModelRows;

/* NULL: any. */
typedef struct ModelQuery
{
	const char *topic;
	BfRange queues;
	BfRange offsets;
	BfRange times;
	const char *key;
	const char *tags;
} ModelQuery;

#define MODEL_ANY       \
	{                   \
		0, BF_ENTRY_MAX \
	}
#define MODEL_EVER           \
	{                        \
		INT64_MIN, INT64_MAX \
	}

static inline Model *
model_of(const BfHost *h)
{
	return (Model *) (uintptr_t) h;
}

/* What follows `dir/` in the file's path; NULL: it is not below. */
static inline const char *
model_below(const ModelFile *f, const char *dir)
{
	size_t n = strlen(dir);

	return !f->gone && strncmp(f->path, dir, n) == 0 && f->path[n] == '/' ? f->path + n + 1 : NULL;
}

static inline BfStatus
model_stat(const BfHost *h, const char *path, BfPathInfo *info, BfError *err)
{
	const Model *m = model_of(h);

	(void) err;
	*info = (BfPathInfo){.kind = BF_PATH_MISSING};
	for (int i = 0; i < m->n_files; i++)
		if (!m->files[i].gone && strcmp(m->files[i].path, path) == 0)
			*info = (BfPathInfo){BF_PATH_FILE, m->files[i].size, m->mtime_us, (uint64_t) i, 0};
		else if (model_below(&m->files[i], path) != NULL)
			info->kind = BF_PATH_DIR;
	return BF_OK;
}

static inline BfStatus
model_list(const BfHost *h, const char *dir, BfListEntry each, void *arg, BfError *err)
{
	const Model *m = model_of(h);
	char last[sizeof m->files->path] = "";

	for (int i = 0; i < m->n_files; i++)
	{
		const char *rest = model_below(&m->files[i], dir);
		size_t n = rest != NULL ? strcspn(rest, "/") : 0;

		if (n == 0 || (strlen(last) == n && memcmp(last, rest, n) == 0))
			continue;
		memcpy(last, rest, n);
		last[n] = '\0';
		BF_TRY(each(arg, last, rest[n] == '/' ? BF_PATH_DIR : BF_PATH_FILE, err));
	}
	return BF_OK;
}

static inline BfStatus
model_open(const BfHost *h, const char *path, BfOpenMode mode, int *file, BfError *err)
{
	BfPathInfo info;

	(void) mode;
	BF_TRY(model_stat(h, path, &info, err));
	*file = (int) info.inode;
	return info.kind == BF_PATH_FILE ? BF_OK : bf_error_errno(err, ENOENT, path, "open");
}

static inline void
model_close(const BfHost *h, int file)
{
	(void) h;
	(void) file;
}

static inline BfStatus
model_size(const BfHost *h, int file, int64_t *size, BfError *err)
{
	(void) err;
	*size = model_of(h)->files[file].size;
	return BF_OK;
}

static inline BfStatus
model_read(const BfHost *h, int file, int64_t pos, void *buf, size_t len, BfError *err)
{
	const ModelFile *f = &model_of(h)->files[file];

	BF_DATA(err, pos + (int64_t) len <= f->size, f->size, "the file ends here");
	memcpy(buf, f->bytes + pos, len);
	return BF_OK;
}

static inline void
model_init(Model *m, const BfHost *below)
{
	memset(m, 0, sizeof *m);
	m->host = *below;
	m->host.stat = model_stat;
	m->host.list = model_list;
	m->host.open = model_open;
	m->host.close = model_close;
	m->host.file_size = model_size;
	m->host.read_at = model_read;
}

static inline ModelFile *
model_add(Model *m, const char *name, uint8_t *bytes, size_t size)
{
	ModelFile *f = &m->files[m->n_files++];

	assert(m->n_files <= MODEL_FILES_MAX);
	*f = (ModelFile){.bytes = bytes, .size = (int64_t) size};
	snprintf(f->path, sizeof f->path, "/s/%.90s", name);
	return f;
}

/* ---- reading ---- */

static inline BfView
model_text(const char *s)
{
	return (BfView){(const uint8_t *) s, s != NULL ? (uint32_t) strlen(s) : 0};
}

static inline bool
model_between(BfRange r, int64_t n)
{
	return n >= r.first && n <= r.last;
}

static inline bool
model_matches(const ModelQuery *q, const BfRocketMessage *m)
{
	BfView keys = bf_rocket_property(m->properties, "KEYS");
	BfView key = bf_rocket_property(m->properties, "UNIQ_KEY");
	bool has_key = q->key == NULL || bf_view_equal(key, model_text(q->key));

	while (!has_key && bf_rocket_key_next(&keys, &key))
		has_key = bf_view_equal(key, model_text(q->key));
	return has_key && model_between(q->queues, m->queue_id) &&
		   model_between(q->offsets, m->queue_offset) && model_between(q->times, m->store_ms) &&
		   (q->tags == NULL ||
			bf_view_equal(bf_rocket_property(m->properties, "TAGS"), model_text(q->tags)));
}

static inline BfStatus
model_walk(BfRocketStore *s, const BfRocketShare *share, const ModelQuery *q, ModelRows *rows,
		   BfError *err)
{
	const BfRocketMessage *m;
	BfRocketWalk *w;

	BF_TRY(bf_rocket_walk_new(s, share, &w, err));
	for (;;)
	{
		BF_TRY(bf_rocket_walk_next(w, &m, err));
		if (m == NULL)
			return BF_OK;
		BF_TRY(bf_rocket_check_body(m, err));
		if (model_matches(q, m) && rows->n < MODEL_ROWS_MAX)
			rows->list[rows->n++] =
				(ModelRow){m->position, m->bytes.len, bf_hash(0, m->bytes.ptr, m->bytes.len)};
	}
}

static inline BfStatus
model_run(BfArena *a, const ModelQuery *q, bool indexes, int pieces, ModelRows *rows, BfError *err)
{
	Model *m = model_of(bf_arena_host(a));
	ModelQuery own = *q;
	BfView key = model_text(q->key), tags = model_text(q->tags);
	BfRocketWants wants = {.queues = {1, &own.queues},
						   .offsets = {1, &own.offsets},
						   .keys = {1, q->key != NULL ? &key : NULL},
						   .tags = {1, q->tags != NULL ? &tags : NULL}};
	BfRange piece;
	BfRangeSet spans = {1, &wants.records}, records = {1, &piece};
	int64_t reached = -1;
	BfRocketShare share = {&spans, &records, 0, &reached};
	BfRocketStore *s;

	BF_TRY(bf_rocket_open(a, "/s", q->topic, &m->counters, &s, err));
	if (s == NULL)
		BF_FAIL(err, BF_ERR_NOTFOUND, "no store");
	BF_TRY(bf_rocket_end(s, &share.end, err));
	wants.records = (BfRange){bf_rocket_start(s), share.end - 1};
	if (indexes)
		BF_TRY(bf_rocket_select(a, s, &wants, m->checked, &spans, err));
	piece.last = wants.records.first - 1;
	while (piece.last < wants.records.last)
	{
		piece.first = piece.last + 1;
		piece.last += (share.end - wants.records.first) / pieces + 1;
		if (piece.last > wants.records.last)
			piece.last = wants.records.last;
		BF_TRY(model_walk(s, &share, q, rows, err));
	}
	return BF_OK;
}

/* The messages that match, read with or without indexes in so many pieces. */
static inline BfStatus
model_select(Model *m, const ModelQuery *q, bool indexes, int pieces, ModelRows *rows, BfError *err)
{
	BfArena *a = bf_arena_new(&m->host, "store", (size_t) 256 << 20);
	BfStatus status;

	rows->n = 0;
	bf_error_clear(err);
	memset(&m->counters, 0, sizeof m->counters);
	if (a == NULL)
		BF_FAIL(err, BF_ERR_NOMEM, "no arena");
	status = model_run(a, q, indexes, pieces, rows, err);
	bf_arena_free(a);
	return status;
}

/* Are all of x among y, apart from the one at that position? */
static inline bool
model_among(const ModelRows *x, const ModelRows *y, int64_t except)
{
	for (int i = 0, k = 0; i < x->n; i++)
	{
		while (k < y->n && y->list[k].position < x->list[i].position)
			k++;
		if (x->list[i].position != except && (k == y->n || y->list[k++].hash != x->list[i].hash))
			return false;
	}
	return true;
}

static inline bool
model_same(const ModelRows *x, const ModelRows *y)
{
	return x->n == y->n && model_among(x, y, -1);
}

#endif

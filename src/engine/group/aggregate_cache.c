/*
 * engine/group/aggregate_cache.c: see aggregate_cache.h.
 *
 *   entry   its kind:8, and if that is KEPT { rows:8 length:8 block }...
 */
#include "engine/group/internal.h"
#include "engine/compute/columns.h"
#include "engine/spill/block.h"

/* Merging a group costs as much as scanning some rows, and a byte of the stash is dear. */
#define ROWS_PER_GROUP_MIN 32
#define BYTES_PER_ROW_MAX 2
#define STASH_PARTS 16	/* an entry gets one at most */
#define IDLE_RUNS_MAX 8 /* then the rescans of a query are taken to differ */
#define BLOCK_TEXT_BYTES ((size_t) 1 << 20)

typedef enum Kind
{
	UNKNOWN,
	SEEN,
	TOO_MANY,
	KEPT
} Kind;

typedef struct Run
{
	BfOperator sink; /* first: it stands for the whole, as the sink of a drain */
	const BfiGroupCacheRun *how;
	BfFetcher out;
	BfBuffer *block;
	BfBuffer *entry;
	int64_t groups_left; /* of the file that is being read; negative: they are not kept */
	int64_t bytes_max;
	int64_t too_many_up_to; /* rows of files that are not tried */
} Run;

static void
put(const Run *r, const BfCachedFile *f, int64_t kind)
{
	const BfView parts[] = {{(const uint8_t *) &kind, sizeof kind},
							{r->entry->data, (uint32_t) r->entry->len}};

	bf_stash_put(r->how->cache->stash, &(BfStashKey){.of = f->key}, parts, kind == KEPT ? 2 : 1);
}

/* An entry under the question alone says that the groups of some file were kept for it. */
static BfStashKey
key_of_question(const BfCachedFile *f)
{
	return (BfStashKey){.of = {(const uint8_t *) &f->question, sizeof f->question}};
}

static bool
is_repeated(const Run *r, const BfCachedFile *f)
{
	const BfStashKey key = key_of_question(f);
	int64_t kind;

	return f->question != 0 && bf_stash_get(r->how->cache->stash, &key, 0, &kind, sizeof kind) >= 0;
}

static void
note_repeated(const Run *r, const BfCachedFile *f)
{
	const BfStashKey key = key_of_question(f);
	const int64_t kind = KEPT;

	if (f->question != 0 && !is_repeated(r, f))
		bf_stash_put(r->how->cache->stash, &key, &(BfView){(const uint8_t *) &kind, sizeof kind},
					 1);
}

/* Appends the groups of an entry that is KEPT to r->entry. */
static BfStatus
look_up(Run *r, BfView name, Kind *out, BfError *err)
{
	BfStash *stash = r->how->cache->stash;
	const BfStashKey key = {.of = name};
	int64_t kind = UNKNOWN;
	const int64_t length = bf_stash_get(stash, &key, 0, &kind, sizeof kind);
	uint8_t *end;

	*out = length < 0 ? UNKNOWN : (Kind) kind;
	if (*out != KEPT)
		return BF_OK;
	BF_TRY(bf_buffer_reserve(r->entry, (size_t) length, err));
	end = r->entry->data + r->entry->len;
	if (bf_stash_get(stash, &key, 0, end, (size_t) length) != length ||
		memcmp(end, &kind, sizeof kind) != 0)
	{
		*out = UNKNOWN;
		return BF_OK;
	}
	memmove(end, end + sizeof kind, (size_t) length - sizeof kind);
	r->entry->len += (size_t) length - sizeof kind;
	return BF_OK;
}

/* Adds the groups in r->entry to the main grouping. */
static BfStatus
add_kept(Run *r, BfError *err)
{
	int64_t head[2];

	for (size_t at = 0; at < r->entry->len; at += (size_t) head[1])
	{
		memcpy(head, r->entry->data + at, sizeof head);
		at += sizeof head;
		for (int32_t i = 0; i < r->how->of_file->shape.n_lanes; i++)
			BF_TRY(bf_block_lane(r->out.arena, r->entry->data + at, i, (int32_t) head[0],
								 &r->out.rooms[i], &r->out.lanes[i], err));
		bf_chunk_set(&r->out.chunk, r->out.lanes, (int32_t) head[0]);
		BF_TRY(r->how->add(r->how->whole, 0, &r->out.chunk, err));
	}
	return BF_OK;
}

static BfStatus
consume(BfOperator *sink, int32_t slot, const BfChunk *chunk, BfError *err)
{
	static const uint8_t zeros[8];
	Run *r = (Run *) sink;
	BfBlockEncoder cutter;

	r->groups_left -= chunk->n_selected;
	bf_block_encoder_init(&cutter, chunk, r->how->of_file->shape.n_lanes);
	while (r->groups_left >= 0 && cutter.next < cutter.n)
	{
		int64_t head[2];
		int32_t n;

		BF_TRY(bf_block_encode(&cutter, BF_BATCH_ROWS, BLOCK_TEXT_BYTES, r->block, &n, err));
		BF_TRY(bf_buffer_append(r->block, zeros, -r->block->len % sizeof zeros, err));
		head[0] = n;
		head[1] = (int64_t) r->block->len;
		if ((int64_t) r->entry->len + head[1] > r->bytes_max)
		{
			r->groups_left = -1;
			break;
		}
		BF_TRY(bf_buffer_append(r->entry, head, sizeof head, err));
		BF_TRY(bf_buffer_append(r->entry, r->block->data, r->block->len, err));
	}
	return r->how->add(r->how->whole, slot, chunk, err);
}

static int64_t
entry_bytes_max(const BfGroupCache *m, const BfCachedFile *f)
{
	const int64_t most = m->stash_bytes / STASH_PARTS;

	return f->rows < most / BYTES_PER_ROW_MAX ? f->rows * BYTES_PER_ROW_MAX : most;
}

/* Appends the groups that it reads to r->entry, with `keeps`. */
static BfStatus
read_file(Run *r, const BfCachedFile *f, bool keeps, BfError *err)
{
	BfGroupCache *m = r->how->cache;

	r->groups_left = keeps ? f->rows / ROWS_PER_GROUP_MIN : -1;
	r->bytes_max = entry_bytes_max(m, f);
	m->reading = (int32_t) (f - m->files);
	r->how->rewind(r->how->whole);
	return bf_drain(r->how->of_file, true, consume, &r->sink, err);
}

static bool
may_store(const BfGroupCache *m)
{
	return m->is_unrepeatable == NULL || !*m->is_unrepeatable;
}

static BfStatus
read_and_store(Run *r, const BfCachedFile *f, BfError *err)
{
	BF_TRY(read_file(r, f, true, err));
	if (!may_store(r->how->cache))
		return BF_OK;
	put(r, f, r->groups_left >= 0 ? KEPT : TOO_MANY);
	r->how->cache->n_stored += r->groups_left >= 0;
	if (r->groups_left >= 0)
		note_repeated(r, f);
	if (r->groups_left < 0 && f->rows > r->too_many_up_to)
		r->too_many_up_to = f->rows + f->rows / 4;
	return BF_OK;
}

static bool
takes_all_apart(const BfiGroupCacheRun *how)
{
	return how->cache->adds_floats && (how->in_order || !how->cache->has_threads);
}

static BfStatus
read_rows_before(Run *r, const BfCachedFile *f, BfError *err)
{
	BfGroupCache *m = r->how->cache;
	BfOperator *input = r->how->whole->inputs[0];

	m->reading = BF_GROUP_CACHE_REST;
	m->rest_before = (int32_t) (f - m->files);
	if (f->follows_others || m->rest_before > m->rest_after + 1)
	{
		r->how->rewind(r->how->whole);
		BF_TRY(bf_drain(input, true, r->how->take, r->how->whole, err));
	}
	m->rest_after = m->rest_before;
	return BF_OK;
}

/* Puts the kept groups of the file's parts into r->entry, and notes the rows that they lack. Those
 * are read without pruning, so the parts must have half of the file. */
static BfStatus
gather_parts(Run *r, BfCachedFile *f, bool *suffice, BfError *err)
{
	BfGroupCache *m = r->how->cache;
	BfRangeSet unknown = {0};
	const BfCachedPart *parts;
	int64_t next = 0;
	int32_t n;

	*suffice = false;
	BF_TRY(m->list_parts(m, (int32_t) (f - m->files), &parts, &n, err));
	if (n == 0)
		return BF_OK;
	BF_NEW_RAW(r->out.arena, unknown.ranges, n + 1, err);
	for (int32_t i = 0; i < n && (int64_t) r->entry->len <= m->stash_bytes; i++)
	{
		Kind kind;

		BF_TRY(look_up(r, parts[i].key, &kind, err));
		if (kind != KEPT)
			continue;
		if (parts[i].rows.first > next)
			unknown.ranges[unknown.n++] = (BfRange){next, parts[i].rows.first - 1};
		next = parts[i].rows.last + 1;
	}
	if (next < f->rows)
		unknown.ranges[unknown.n++] = (BfRange){next, f->rows - 1};
	*suffice = bf_rangeset_count(&unknown) <= f->rows / 2;
	if (*suffice)
		f->unknown_rows = unknown;
	else
		r->entry->len = 0;
	return BF_OK;
}

/* The parts' groups are not merged. If they are too many for one entry, the next run reads the
 * whole file, which may have fewer. */
static BfStatus
inherit(Run *r, const BfCachedFile *f, BfError *err)
{
	BfGroupCache *m = r->how->cache;

	m->n_inherited++;
	BF_TRY(add_kept(r, err));
	r->groups_left = 0;
	if (f->unknown_rows.n > 0)
		BF_TRY(read_file(r, f, true, err));
	put(r, f,
		may_store(m) && r->groups_left >= 0 && (int64_t) r->entry->len <= entry_bytes_max(m, f)
			? KEPT
			: SEEN);
	return BF_OK;
}

static BfStatus
take_file(Run *r, BfCachedFile *f, BfError *err)
{
	BfGroupCache *m = r->how->cache;
	Kind kind = TOO_MANY;
	bool inherits = false;

	r->entry->len = 0;
	if (f->key.len > 0)
		BF_TRY(look_up(r, f->key, &kind, err));
	if (kind == UNKNOWN && !r->how->in_order && !m->adds_floats)
		BF_TRY(gather_parts(r, f, &inherits, err));
	if (kind == UNKNOWN && (inherits || is_repeated(r, f)))
		kind = SEEN;
	m->n_noted += kind == UNKNOWN;
	if (kind == UNKNOWN)
		put(r, f, SEEN);
	else if (kind == SEEN && !inherits && f->rows <= r->too_many_up_to)
		put(r, f, kind = TOO_MANY);
	f->is_apart = kind == KEPT || kind == SEEN || takes_all_apart(r->how);
	if (!f->is_apart)
		return BF_OK;
	if (r->how->in_order)
		BF_TRY(read_rows_before(r, f, err));
	if (kind != KEPT && kind != SEEN)
		return read_file(r, f, false, err);
	m->n_idle_runs = 0;
	if (kind == SEEN)
		return inherits ? inherit(r, f, err) : read_and_store(r, f, err);
	m->n_answered++;
	return add_kept(r, err);
}

/* A join would read a spilled table again for each file. A reversed one has hashed the files. */
static bool
has_unfit_join(const BfOperator *op)
{
	for (; op->n_inputs > 0; op = op->inputs[0])
		if (op->count.reversals > 0 ||
			(op->n_inputs == 2 && op->inputs[1]->keeps && op->inputs[1]->count.spilled_bytes > 0))
			return true;
	return false;
}

static uint64_t
digest_of_filters(const BfOperator *op)
{
	uint64_t digest = 0;

	for (const BfLaneFilter *f = op->filters; f < op->filters + op->n_filters; f++)
		if (!f->filter->narrows)
			digest = bf_runtime_filter_digest(f->filter, digest + (uint64_t) f->lane);
	return digest;
}

BfStatus
bfi_group_cache_run(BfArena *a, const BfiGroupCacheRun *how, BfError *err)
{
	BfGroupCache *m = how->cache;
	Run *r;

	m->may_keep &= m->n_idle_runs < IDLE_RUNS_MAX;
	m->n_idle_runs += m->may_keep;
	if ((!m->may_keep && !m->adds_floats) || has_unfit_join(how->whole))
		return BF_OK;
	m->filters = digest_of_filters(how->whole);
	BF_TRY(m->list(m, err));
	if (m->n_files == 0)
		return BF_OK;
	BF_NEW(a, r, 1, err);
	r->how = how;
	BF_TRY(bf_fetcher_init(a, how->of_file->shape.n_lanes, &r->out, err));
	BF_TRY(bf_buffer_new(a, INT32_MAX, &r->block, err));
	BF_TRY(bf_buffer_new(a, INT32_MAX, &r->entry, err));
	m->is_running = true;
	m->rest_after = -1;
	for (BfCachedFile *f = m->files; f < m->files + m->n_files; f++)
	{
		BF_TRY(bf_check_cancel(bf_arena_host(a), err));
		BF_TRY(take_file(r, f, err));
	}
	m->reading = BF_GROUP_CACHE_REST;
	m->rest_before = m->n_files;
	if (m->rest_after >= 0 || how->whole->inputs[0]->arena == NULL)
		how->rewind(how->whole);
	return BF_OK;
}

char *
bf_group_cache_drop_locations(char *text)
{
	static const char place[] = " :location ";
	const char *from = text;
	char *to = text;

	for (const char *at; (at = strstr(from, place)) != NULL;)
	{
		memmove(to, from, (size_t) (at - from));
		to += at - from;
		from = at + strlen(place);
		from += strspn(from, "-0123456789");
	}
	memmove(to, from, strlen(from) + 1);
	return text;
}

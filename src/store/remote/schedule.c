/*
 * store/remote/schedule.c: which chunks are fetched when, and for how long they stay in memory.
 *
 * Announced ranges become chunks. Neighbours are merged over a small gap, and a long range is
 * split, so that its pieces travel side by side. Chunks start in the order of their announcement
 * while their bytes fit the budget. Of a long range only the first pieces are queued, and each
 * piece that is read queues a later one. Otherwise the first column of a large row group would take
 * the whole budget.
 *
 * The budget is that of the process, but each store may always use a quarter of it, so that an open
 * cursor does not stop the prefetching of other scans. A chunk that a reader needs starts at once,
 * and displaces others if the store has more than one and a half budgets.
 *
 * The fetcher has no thread. Whichever thread reads from a store steps all requests of that store,
 * and the bytes arrive meanwhile on the transfer thread.
 */
#include "store/remote/internal.h"

#include "base/map.h"
#include "base/sort.h"

#define BUCKETS 256
#define OBJECT_BYTES_MAX ((size_t) 64 << 20)
#define CHUNK_BYTES_MIN (INT64_C(256) << 10)
#define CHUNK_BYTES_MAX (INT64_C(8) << 20)
#define CHUNKS_IN_BUDGET 8
#define PIECES_AHEAD 4
/* Gaps may add this part to the bytes of a chunk. */
#define WASTE_PART 8
/* When requests have to queue, small ranges are merged over larger gaps. */
#define BACKLOG (2 * BF_REMOTE_REQUESTS_MAX)
#define SMALL_RANGE_BYTES (INT64_C(64) << 10)
#define BACKLOG_GAP_BYTES (INT64_C(256) << 10)
#define STEPS_MAX (2 * BF_REMOTE_REQUESTS_MAX)
#define EVICTION_LOOKS_MAX 256

struct BfiFetcher
{
	BfiFetcher *next;
	const BfStore *store; /* only compared; it may be gone when the last object is detached */
	uint64_t principal;	  /* a hash, in case that another store gets the same address */
	const BfNetHost *net;
	int64_t budget;
	int32_t n_objects;
	BfiObject *objects[BUCKETS];
	BfiLink lists[BFI_CHUNK_READY + 1]; /* READY: the one used last is last */
	int32_t n_chunks[BFI_CHUNK_READY + 1];
	int64_t held;			/* bytes of running and ready chunks */
	int64_t clock;			/* bytes read so far */
	BfiRangeRequest *spent; /* to be freed when the lock is released */
};

static BfiFetcher *fetchers;
static int64_t held_by_all;

/* ---- states ---- */

static void
unlock(BfiFetcher *f)
{
	BfiRangeRequest *job = f->spent;

	f->spent = NULL;
	f->net->unlock();
	for (BfiRangeRequest *next; job != NULL; job = next)
	{
		next = job->next;
		bf_arena_free(job->arena);
	}
}

/* Idle chunks are in no list. */
static void
set_state(BfiFetchedRange *c, BfiChunkState state, bool first)
{
	BfiFetcher *f = c->object->fetcher;
	BfiLink *before = first ? &f->lists[state] : NULL;
	int64_t more = ((state >= BFI_CHUNK_RUNNING) - (c->state >= BFI_CHUNK_RUNNING)) * c->range.len;

	if (c->state != BFI_CHUNK_IDLE)
	{
		c->link.before->after = c->link.after;
		c->link.after->before = c->link.before;
		f->n_chunks[c->state]--;
	}
	f->held += more;
	held_by_all += more;
	c->state = state;
	if (state != BFI_CHUNK_IDLE)
	{
		before = before != NULL ? before : f->lists[state].before;
		c->link = (BfiLink){before, before->after};
		c->link.after->before = before->after = &c->link;
		f->n_chunks[state]++;
	}
	else if (c->job != NULL)
	{
		c->job->next = f->spent;
		f->spent = c->job;
		c->job = NULL;
	}
}

static void
evict(BfiFetchedRange *c)
{
	c->dropped = c->consumed > 0;
	c->consumed = 0;
	set_state(c, BFI_CHUNK_IDLE, false);
}

static BfiFetchedRange **
chunks_of(const BfiObject *o, size_t *n)
{
	*n = o->chunks->len / sizeof(BfiFetchedRange *);
	return (BfiFetchedRange **) (void *) o->chunks->data;
}

/* The index of the first chunk that ends behind `pos`. */
static size_t
search(const BfiObject *o, int64_t pos)
{
	size_t n;
	BfiFetchedRange **chunks = chunks_of(o, &n);
	size_t at;

	BF_SEARCH(size_t, at, n, i, chunks[i]->range.pos + chunks[i]->range.len <= pos);
	return at;
}

/* ---- objects ---- */

static BfiObject **
bucket_of(BfiFetcher *f, const char *uri)
{
	return &f->objects[bf_hash(0, uri, strlen(uri)) % BUCKETS];
}

/* Under the lock. NULL: there is no memory. */
static BfiFetcher *
fetcher_of(const BfStore *store)
{
	const BfNetHost *net = store->host->net;
	const char *name = store->config.principal;
	uint64_t principal = name == NULL ? 0 : bf_hash(0, name, strlen(name));
	BfiFetcher *f = fetchers;

	while (f != NULL && (f->store != store || f->principal != principal))
		f = f->next;
	if (f != NULL)
		return f;
	f = net->host->mem_alloc(net->host, sizeof *f);
	if (f == NULL)
		return NULL;
	*f = (BfiFetcher){.next = fetchers,
					  .store = store,
					  .principal = principal,
					  .net = net,
					  .budget = store->host->prefetch_bytes_max};
	for (int i = 0; i <= BFI_CHUNK_READY; i++)
		f->lists[i] = (BfiLink){&f->lists[i], &f->lists[i]};
	fetchers = f;
	return f;
}

static BfStatus
copy_object(BfArena *a, const BfiObject *like, BfiObject **out, BfError *err)
{
	const char *text;
	BfiObject *o;

	BF_TRY_PTR(a, o, bf_arena_memdup(a, like, sizeof *like), err);
	BF_TRY_PTR(a, text, bf_arena_strdup(a, like->to.uri->text), err);
	BF_TRY(bf_uri_parse(a, text, &o->uri, err));
	BF_TRY(bf_buffer_new(a, OBJECT_BYTES_MAX, &o->chunks, err));
	o->to.uri = &o->uri;
	o->arena = a;
	*out = o;
	return BF_OK;
}

static bool
is_same(const BfiObject *o, const BfiObject *like)
{
	return strcmp(o->uri.text, like->to.uri->text) == 0 && o->size == like->size &&
		   o->immutable == like->immutable && o->cached.file == like->cached.file &&
		   (o->immutable || strcmp(o->version, like->version) == 0);
}

BfStatus
bfi_fetch_attach(const BfiObject *like, BfiObject **out, BfError *err)
{
	const BfNetHost *net = like->to.store->host->net;
	BfArena *a = bf_arena_new(net->host, "store object", OBJECT_BYTES_MAX);
	BfiObject *fresh = NULL;
	BfiObject *o = NULL;
	BfiFetcher *f = NULL;

	if (a != NULL && copy_object(a, like, &fresh, err) == BF_OK && fresh != NULL)
	{
		net->lock();
		f = fetcher_of(like->to.store);
		o = f == NULL ? NULL : *bucket_of(f, fresh->uri.text);
		while (o != NULL && !is_same(o, like))
			o = o->next;
		if (f != NULL && o == NULL)
		{
			o = fresh;
			o->fetcher = f;
			o->next = *bucket_of(f, o->uri.text);
			*bucket_of(f, o->uri.text) = o;
			f->n_objects++;
		}
		if (o != NULL)
			o->users++;
		net->unlock();
	}
	if (o == NULL || o != fresh)
		bf_arena_free(a);
	if (o == NULL)
		BF_FAIL(err, BF_ERR_NOMEM, "out of memory");
	*out = o;
	return BF_OK;
}

void
bfi_fetch_detach(BfiObject *o)
{
	BfiFetcher *f = o->fetcher;
	const BfHost *host = f->net->host;
	bool was_last;
	BfiObject **at;
	BfiFetchedRange **chunks;
	size_t n;

	f->net->lock();
	if (--o->users > 0)
	{
		unlock(f);
		return;
	}
	chunks = chunks_of(o, &n);
	for (size_t i = 0; i < n; i++)
		set_state(chunks[i], BFI_CHUNK_IDLE, false);
	for (at = bucket_of(f, o->uri.text); *at != o;)
		at = &(*at)->next;
	*at = o->next;
	was_last = --f->n_objects == 0;
	for (BfiFetcher **p = &fetchers; was_last && *p != NULL; p = &(*p)->next)
		if (*p == f)
		{
			*p = f->next;
			break;
		}
	unlock(f);
	bf_arena_free(o->arena);
	if (was_last)
		host->mem_free(host, f, sizeof *f);
}

/* ---- announcements ---- */

int64_t
bfi_fetch_chunk_bytes(const BfiObject *o)
{
	int64_t bytes = o->fetcher->budget / CHUNKS_IN_BUDGET;

	return o->fetcher->budget == 0 || bytes > CHUNK_BYTES_MAX ? CHUNK_BYTES_MAX
		   : bytes < CHUNK_BYTES_MIN						  ? CHUNK_BYTES_MIN
															  : bytes;
}

/* Extends a neighbour that has not started yet. */
static bool
merge(BfiFetchedRange *c, const BfiFetchedRange *piece)
{
	const BfiFetcher *f = c->object->fetcher;
	BfStoreRange r = piece->range;
	int64_t pos = r.pos < c->range.pos ? r.pos : c->range.pos;
	int64_t len = (r.pos < c->range.pos ? c->range.pos + c->range.len : r.pos + r.len) - pos;
	int64_t gap = len - c->range.len - r.len;
	int64_t wanted = c->wanted + piece->wanted;
	bool crowded = f->n_chunks[BFI_CHUNK_QUEUED] + f->n_chunks[BFI_CHUNK_RUNNING] >= BACKLOG;

	if (c->state != BFI_CHUNK_QUEUED || len > bfi_fetch_chunk_bytes(c->object) ||
		(gap > BF_REMOTE_GAP_BYTES && len - wanted > wanted / WASTE_PART &&
		 !(crowded && r.len <= SMALL_RANGE_BYTES && gap <= BACKLOG_GAP_BYTES)))
		return false;
	c->range = (BfStoreRange){pos, len};
	c->wanted = wanted;
	return true;
}

/* A chunk that has grown may now be worth merging with its neighbours. */
static void
absorb_neighbours(BfiObject *o, size_t at)
{
	for (;;)
	{
		size_t n;
		BfiFetchedRange **chunks = chunks_of(o, &n);
		size_t other = at + 1;

		if (other == n || chunks[other]->state != BFI_CHUNK_QUEUED ||
			!merge(chunks[at], chunks[other]))
		{
			other = at - 1;
			if (at == 0 || chunks[other]->state != BFI_CHUNK_QUEUED ||
				!merge(chunks[at], chunks[other]))
				return;
			at--;
		}
		set_state(chunks[other], BFI_CHUNK_IDLE, false);
		memmove((void *) &chunks[other], (const void *) &chunks[other + 1],
				(n - 1 - other) * sizeof(BfiFetchedRange *));
		o->chunks->len -= sizeof(BfiFetchedRange *);
	}
}

/* The piece overlaps no chunk, and belongs at that index. */
static bool
insert(BfiObject *o, size_t at, const BfiFetchedRange *piece, bool queued)
{
	size_t n;
	BfiFetchedRange **chunks = chunks_of(o, &n);
	BfError ignored;
	BfiFetchedRange *c;

	for (size_t i = at > 0 ? at - 1 : 0; queued && i <= at && i < n; i++)
		if (merge(chunks[i], piece))
		{
			absorb_neighbours(o, i);
			return true;
		}
	c = bf_arena_memdup(o->arena, piece, sizeof *piece);
	if (c == NULL || bf_buffer_append(o->chunks, (const void *) &c, sizeof(BfiFetchedRange *),
									  &ignored) != BF_OK)
		return false;
	chunks = chunks_of(o, &n);
	memmove((void *) &chunks[at + 1], (const void *) &chunks[at],
			(n - 1 - at) * sizeof(BfiFetchedRange *));
	chunks[at] = c;
	if (queued)
		set_state(c, BFI_CHUNK_QUEUED, false);
	return true;
}

/* Under the lock. Chunks that exist are announced again, and the holes between them get new ones.
 */
static void
cover(BfiObject *o, BfiFetchedRange piece, bool queued)
{
	int64_t end = piece.range.pos + piece.range.len;

	for (int64_t pos = piece.range.pos; pos < end;)
	{
		size_t n;
		BfiFetchedRange **chunks = chunks_of(o, &n);
		size_t at = search(o, pos);
		BfiFetchedRange *c = at < n ? chunks[at] : NULL;

		if (c == NULL || c->range.pos > pos)
		{
			piece.range.pos = pos;
			piece.range.len = (c != NULL && c->range.pos < end ? c->range.pos : end) - pos;
			piece.wanted = piece.range.len;
			if (!insert(o, at, &piece, queued))
				return;
			pos += piece.range.len;
			continue;
		}
		if (c->state == BFI_CHUNK_IDLE)
		{
			c->dropped = false;
			c->on_disk = piece.on_disk;
			if (queued)
				set_state(c, BFI_CHUNK_QUEUED, false);
		}
		pos = c->range.pos + c->range.len;
	}
}

void
bfi_fetch_enqueue(BfiObject *o, BfStoreRange range)
{
	BfiFetcher *f = o->fetcher;
	int64_t n = (range.len - 1) / bfi_fetch_chunk_bytes(o) + 1;
	int64_t len = (range.len - 1) / n + 1;
	int32_t n_queued = 0;

	for (int64_t done = 0; f->budget > 0 && done < range.len; done += len)
	{
		BfiFetchedRange piece = {
			.object = o,
			.range = {range.pos + done, range.len - done < len ? range.len - done : len},
			.continues = done > 0};

		piece.on_disk = bf_cache_has(&o->cached, piece.range);
		f->net->lock();
		cover(o, piece, !piece.on_disk && n_queued++ < PIECES_AHEAD);
		unlock(f);
	}
}

/* ---- running ---- */

static bool
has_room(const BfiFetcher *f, int64_t len)
{
	return held_by_all + len <= f->budget || f->held + len <= f->budget / 4 || f->held == 0;
}

/* Has it been read, or have the readers gone on for long without it? */
static bool
is_spent(const BfiFetcher *f, const BfiFetchedRange *c)
{
	return c->consumed >= c->wanted ||
		   f->clock - c->used_at > (c->consumed > 0 ? f->budget / 2 : 2 * f->budget);
}

/* For a chunk that is `needed`, it frees the least recently used ones, spent or not. */
static void
make_room(BfiFetcher *f, int64_t len, bool needed)
{
	BfiLink *ready = &f->lists[BFI_CHUNK_READY];
	BfiLink *at = ready->after;

	for (int i = 0; i < EVICTION_LOOKS_MAX && at != ready && !has_room(f, len); i++)
	{
		BfiFetchedRange *c = (BfiFetchedRange *) at;

		at = at->after;
		if (c->pins == 0 && is_spent(f, c))
			evict(c);
	}
	for (at = ready->after; needed && at != ready && f->held + len > f->budget + f->budget / 2;)
	{
		BfiFetchedRange *c = (BfiFetchedRange *) at;

		at = at->after;
		if (c->pins == 0)
			evict(c);
	}
}

static void
admit(BfiFetcher *f)
{
	while (f->n_chunks[BFI_CHUNK_QUEUED] > 0 &&
		   f->n_chunks[BFI_CHUNK_RUNNING] < BF_REMOTE_REQUESTS_MAX)
	{
		BfiFetchedRange *c = (BfiFetchedRange *) f->lists[BFI_CHUNK_QUEUED].after;

		make_room(f, c->range.len, false);
		if (!has_room(f, c->range.len))
			return;
		set_state(c, BFI_CHUNK_RUNNING, false);
	}
}

typedef struct Step
{
	BfiFetchedRange *chunk;
	bool is_awaited;
	bool done;
} Step;

static int32_t
claim(BfiFetcher *f, Step *steps)
{
	BfiLink *running = &f->lists[BFI_CHUNK_RUNNING];
	int32_t n = 0;

	f->net->lock();
	admit(f);
	for (BfiLink *at = running->after; at != running && n < STEPS_MAX; at = at->after)
	{
		BfiFetchedRange *c = (BfiFetchedRange *) at;

		if (c->busy)
			continue;
		c->busy = true;
		c->object->users++;
		steps[n++] = (Step){c, c->pins > 0, false};
	}
	unlock(f);
	return n;
}

/* Chunks that are done stay pinned, until they are in the cache. Tells whether there are any. */
static bool
release(BfiFetcher *f, const Step *steps, int32_t n)
{
	bool any = false;

	f->net->lock();
	for (const Step *s = steps; s < steps + n; s++)
	{
		s->chunk->busy = false;
		if (!s->done)
			continue;
		any = true;
		s->chunk->pins++;
		s->chunk->used_at = f->clock;
		set_state(s->chunk, BFI_CHUNK_READY, false);
	}
	unlock(f);
	return any;
}

void
bfi_fetch_advance(BfiFetcher *f)
{
	Step steps[STEPS_MAX];
	int32_t n = claim(f, steps);

	for (Step *s = steps; s < steps + n; s++)
	{
		BfiFetchedRange *c = s->chunk;

		if (c->job == NULL)
			c->job = bfi_job_new(c->object, c->range);
		s->done = c->job == NULL || bfi_job_step(c->job, c->object, s->is_awaited);
	}
	if (n > 0 && release(f, steps, n))
		bf_http_wake_waiters(f->net);
	for (const Step *s = steps; s < steps + n; s++)
	{
		BfiObject *o = s->chunk->object;

		if (s->done && s->chunk->job != NULL)
			bf_cache_put(&o->cached, s->chunk->range.pos, s->chunk->job->bytes);
		if (s->done)
			bfi_fetch_unpin(s->chunk, 0, false);
		bfi_fetch_detach(o);
	}
}

/* ---- reading ---- */

/* The next pieces of the range that a reader has reached go to the front of the queue. */
static void
queue_next_pieces(BfiObject *o, size_t at)
{
	size_t n;
	BfiFetchedRange **chunks = chunks_of(o, &n);
	size_t end = at + 1;

	while (end < n && end <= at + PIECES_AHEAD && chunks[end]->continues)
		end++;
	while (--end > at)
		if (chunks[end]->state <= BFI_CHUNK_QUEUED && !chunks[end]->on_disk &&
			!chunks[end]->dropped)
			set_state(chunks[end], BFI_CHUNK_QUEUED, true);
}

BfiFetchedRange *
bfi_fetch_pin(BfiObject *o, int64_t pos, size_t *len, bool in_flight)
{
	BfiFetcher *f = o->fetcher;
	BfiFetchedRange **chunks;
	BfiFetchedRange *c;
	size_t at;
	size_t n;
	int64_t end;

	f->net->lock();
	chunks = chunks_of(o, &n);
	at = search(o, pos);
	c = at < n ? chunks[at] : NULL;
	end = c == NULL ? o->size : c->range.pos > pos ? c->range.pos : c->range.pos + c->range.len;
	*len = (uint64_t) (end - pos) < *len ? (size_t) (end - pos) : *len;
	if (c != NULL && c->range.pos > pos)
		c = NULL;
	if (c != NULL && c->consumed == 0)
		queue_next_pieces(o, at);
	if (c != NULL && c->state < BFI_CHUNK_RUNNING && (in_flight || c->dropped))
		c = NULL;
	if (c != NULL && c->state < BFI_CHUNK_RUNNING)
	{
		make_room(f, c->range.len, true);
		set_state(c, BFI_CHUNK_RUNNING, true);
	}
	if (c != NULL)
		c->pins++;
	unlock(f);
	return c;
}

bool
bfi_fetch_is_ready(const BfiFetchedRange *c)
{
	const BfNetHost *net = c->object->fetcher->net;
	bool ready;

	net->lock();
	ready = c->state == BFI_CHUNK_READY;
	net->unlock();
	return ready;
}

bool
bfi_fetch_has_chunk_at(const BfiObject *o, int64_t pos)
{
	BfiFetchedRange **chunks;
	bool found;
	size_t at;
	size_t n;

	o->fetcher->net->lock();
	chunks = chunks_of(o, &n);
	at = search(o, pos);
	found = at < n && chunks[at]->range.pos <= pos;
	o->fetcher->net->unlock();
	return found;
}

/* Small chunks stay until room is needed, because footers and indexes are read more than once. */
void
bfi_fetch_unpin(BfiFetchedRange *c, size_t bytes_read, bool failed)
{
	BfiFetcher *f = c->object->fetcher;

	f->net->lock();
	c->pins--;
	c->consumed += (int64_t) bytes_read;
	f->clock += (int64_t) bytes_read;
	if (bytes_read > 0)
	{
		c->used_at = f->clock;
		set_state(c, BFI_CHUNK_READY, false);
	}
	if (c->pins == 0 && c->state == BFI_CHUNK_READY &&
		(failed || c->job == NULL || c->job->error.code == BF_ERR_CANCEL ||
		 (c->consumed >= c->wanted && c->range.len > CHUNK_BYTES_MIN)))
		evict(c);
	unlock(f);
}

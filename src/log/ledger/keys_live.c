/*
 * The key indexes of a live ledger, one beside each segment and one with the tail; see live.h.
 */
#include "log/ledger/live.h"

#include "log/kafka/internal.h"
#include "log/ledger/keys_internal.h"

#define GROWTH 8
#define RUN_BYTES_MAX ((size_t) 8 << 20)

/* ---- beside a segment ---- */

typedef struct KeyFile
{
	const BfHost *host;
	const char *path;
	BfSource *source; /* NULL = it is not there */
} KeyFile;

static BfStatus
read_file(void *arg, int64_t position, uint8_t *to, size_t n, BfError *err)
{
	return bfi_keys_read(((KeyFile *) arg)->source, position, to, n, err);
}

static BfStatus
write_file(const KeyFile *f, int64_t position, BfView run, BfError *err)
{
	BfStatus status;
	int file;

	if (f->host->open(f->host, f->path, BF_OPEN_WRITE, &file, err) != BF_OK)
		return bf_error_object(err, f->path);
	status = f->host->truncate(f->host, file, position, err);
	if (status == BF_OK && run.len > 0)
		status = f->host->write_at(f->host, file, position, run.ptr, run.len, err);
	f->host->close(f->host, file);
	return status == BF_OK ? BF_OK : bf_error_object(err, f->path);
}

static BfStatus
replace_in_file(void *arg, int64_t position, BfView run, int64_t last, BfError *err)
{
	(void) last;
	return write_file(arg, position, run, err);
}

static BfStatus
check_last_batch(BfSource *log, const BfiKeyRun *r, BfError *err)
{
	const uint8_t *p;
	BfBatchHeader h;
	BfError ignored;

	BF_TRY(bf_source_peek(log, r->last_batch.position, BF_BATCH_HEADER_BYTES, &p, err));
	BF_DATA(err,
			bf_batch_header(p, BF_BATCH_HEADER_BYTES, 0, &h, &ignored) == BF_OK &&
				h.crc == r->last_batch.crc && h.last_offset == r->entries.last,
			r->last_batch.position, "the key index is of other entries");
	return BF_OK;
}

/* Runs count up to the first that was made of other bytes than the segment has. */
static BfStatus
keep_runs_of(BfArena *a, BfLogDir *d, const BfSegmentInfo *s, BfiKeyIndex *ix, BfError *err)
{
	const int32_t n = ix->n;
	BfSource *log;
	BfStatus status = BF_OK;

	ix->n = 0;
	if (n == 0)
		return BF_OK;
	BF_TRY(bf_source_open(a, s->path, &d->counters->io, &log, err));
	while (ix->n < n && (status = check_last_batch(log, &ix->runs[ix->n], err)) == BF_OK)
		ix->n++;
	bf_source_close(log);
	return status;
}

/* To be closed with close_of_segment: a ledger may have more segments than a process files. */
static BfStatus
open_of_segment(BfArena *a, BfLogDir *d, const BfSegmentInfo *s, BfiKeyIndex *ix, BfError *err)
{
	BfKeyStore store = {.read = read_file, .replace = replace_in_file};
	BfStatus status = BF_OK;
	KeyFile *f;

	BF_NEW(a, f, 1, err);
	store.arg = f;
	f->host = bf_arena_host(a);
	BF_TRY(bfi_dir_path(d, a, s->base_offset, "keyindex", &f->path, err));
	if (s->has_key_index)
		status = bf_source_open(a, f->path, &d->counters->io, &f->source, err);
	if (!bfi_keys_spared(status))
		BF_TRY(status);
	store.size = f->source != NULL ? bf_source_size(f->source) : 0;
	BF_TRY(bfi_keys_open(a, &store, s->base_offset, &d->counters->index, ix, err));
	status = keep_runs_of(a, d, s, ix, err);
	return bfi_keys_spared(status) ? BF_OK : status;
}

static void
close_of_segment(const BfiKeyIndex *ix)
{
	const KeyFile *f = ix->store.arg;

	BF_ASSERT(ix->store.read == read_file);
	if (f->source != NULL)
		bf_source_close(f->source);
}

/* Those of a segment that come before `end`. */
static BfRange
entries_of_segment(const BfLogDir *d, int32_t i, int64_t end)
{
	if (i + 1 < d->n_segments && d->segments[i + 1].base_offset < end)
		end = d->segments[i + 1].base_offset;
	return (BfRange){d->segments[i].base_offset, end - 1};
}

/* Where the first n runs end. */
static int64_t
bytes_of_runs(const BfiKeyIndex *ix, int32_t n)
{
	BF_ASSERT(n >= 0 && n <= ix->n);
	return n > 0 ? ix->runs[n - 1].end : 0;
}

BfStatus
bfi_keys_cut(BfArena *a, BfLogDir *d, int64_t end, BfError *err)
{
	for (int32_t i = bfi_dir_find(d, end); i < d->n_segments; i++)
	{
		BfiKeyIndex ix;
		const KeyFile *f;

		if (!d->segments[i].has_key_index)
			continue;
		BF_TRY(open_of_segment(a, d, &d->segments[i], &ix, err));
		close_of_segment(&ix);
		f = ix.store.arg;
		while (ix.n > 0 && ix.runs[ix.n - 1].entries.last >= end)
			ix.n--;
		if (ix.n == 0)
			BF_TRY(f->host->unlink(f->host, f->path, err));
		else if (bytes_of_runs(&ix, ix.n) < ix.store.size)
			BF_TRY(write_file(f, bytes_of_runs(&ix, ix.n), (BfView){NULL, 0}, err));
	}
	return BF_OK;
}

/* ---- looking up ---- */

static BfStatus
open_of_tail(BfArena *a, const BfLogTail *tail, BfIndexStats *stats, BfiKeyIndex *ix, BfError *err)
{
	BfKeyStore store;

	BF_TRY(tail->keys(tail->arg, &store, err));
	return bfi_keys_open(a, &store, tail->first, stats, ix, err);
}

BfStatus
bf_live_leave_other_keys(BfArena *a, const char *dir, const BfLogTail *tail,
						 const BfKeyLookup *lookup, BfLogCounters *counters, BfRangeSet *ranges,
						 BfError *err)
{
	const int64_t files_end = tail != NULL ? tail->first : INT64_MAX;
	BfiKeyIndex ix;
	BfLogDir *d;

	BF_ASSERT(counters != NULL);
	if (ranges->n > 0 && ranges->ranges[ranges->n - 1].last >= files_end && tail->keys != NULL)
	{
		BF_TRY(open_of_tail(a, tail, &counters->index, &ix, err));
		BF_TRY(bfi_keys_narrow(a, &ix, lookup, ranges, err));
	}
	if (ranges->n == 0 || ranges->ranges[0].first >= files_end)
		return BF_OK;
	BF_TRY(bf_log_dir_open(a, dir, counters, &d, err));
	for (int32_t i = 0; i < d->n_segments && d->segments[i].base_offset < files_end; i++)
	{
		BfRange entries = entries_of_segment(d, i, files_end);

		if (!bf_rangeset_overlaps(ranges, &(BfRangeSet){1, &entries}))
			continue;
		BF_TRY(open_of_segment(a, d, &d->segments[i], &ix, err));
		/* Behind the files' end lie bytes that count for nothing, where the tail has others. */
		while (ix.n > 0 && ix.runs[ix.n - 1].entries.last > entries.last)
			ix.n--;
		BF_TRY(bfi_keys_narrow(a, &ix, lookup, ranges, err));
		close_of_segment(&ix);
	}
	return BF_OK;
}

/* ---- bringing one up to date ---- */

typedef struct Update
{
	BfArena *arena;
	const char *dir;
	const BfLogTail *tail;
	BfCodecContext *codec;
	BfBuffer *scratch;
	BfBuffer *run;
	BfView *rows; /* BF_KEY_ROWS_AT_ONCE */
	BfiKeyMaker maker;
	BfiKeyIndex ix;
	int64_t position; /* where the next run goes */
	BfiKeyStamp last_batch;
} Update;

static BfStatus
write_run(Update *u, BfError *err)
{
	u->run->len = 0;
	BF_TRY(bfi_key_maker_finish(&u->maker, u->last_batch, u->run, err));
	BF_TRY(u->ix.store.replace(u->ix.store.arg, u->position,
							   (BfView){u->run->data, (uint32_t) u->run->len}, u->maker.first - 1,
							   err));
	u->position += (int64_t) u->run->len;
	return BF_OK;
}

static BfStatus
add_batch(Update *u, const BfBatchHeader *h, const uint8_t *batch, int64_t position, BfError *err)
{
	BfiKeyMaker *m = &u->maker;
	BfRecordIter it;

	BF_DATA(err,
			h->base_offset == m->first + m->n_entries && h->n_records <= BFI_KEY_RUN_ENTRIES_MAX &&
				h->last_offset - h->base_offset == (int64_t) h->n_records - 1,
			position, "a batch of entries %lld-%lld can't be indexed", (long long) h->base_offset,
			(long long) h->last_offset);
	if (h->n_records > BFI_KEY_RUN_ENTRIES_MAX - m->n_entries)
		BF_TRY(write_run(u, err));
	BF_TRY(bf_records_begin(u->codec, h, batch, position, u->scratch, &it, err));
	for (int32_t left = h->n_records, n; left > 0; left -= n)
	{
		n = left < BF_KEY_ROWS_AT_ONCE ? left : BF_KEY_ROWS_AT_ONCE;
		for (int32_t i = bf_records_plain(&it, m->first + m->n_entries, n, u->rows, NULL); i < n;
			 i++)
		{
			BfRecord r;
			bool more;

			BF_TRY(bf_records_next(&it, &r, &more, err));
			BF_DATA(err, more && !r.value_null, position, "an entry of the ledger has no row");
			u->rows[i] = r.value;
		}
		BF_TRY(bfi_key_maker_add(m, u->rows, n, err));
	}
	u->last_batch = (BfiKeyStamp){position, h->crc};
	return BF_OK;
}

static BfStatus
add_entries_up_to(Update *u, int64_t last, BfError *err)
{
	BfRange range = {u->maker.first + u->maker.n_entries, last};
	BfLiveWalk *walk;

	BF_ASSERT(range.first <= range.last);
	BF_TRY(bf_live_walk_new(u->arena, u->dir, u->tail, &(BfRangeSet){1, &range}, NULL, &walk, err));
	for (;;)
	{
		BfBatchHeader h;
		const uint8_t *batch;
		const char *path;
		int64_t position;

		BF_TRY(bf_live_walk_next(walk, &h, &batch, &position, &path, err));
		if (batch == NULL)
			return write_run(u, err);
		if (add_batch(u, &h, batch, position, err) != BF_OK)
			return bf_error_object(err, path);
	}
}

/* How many runs stay as they are beside a new one that ends with `last`. */
static int32_t
runs_that_stay(const BfiKeyIndex *ix, int64_t last)
{
	for (int32_t i = 0; i < ix->n; i++)
	{
		BfRange own = ix->runs[i].entries;
		int64_t together = last - own.first + 1;

		if (together <= BFI_KEY_RUN_ENTRIES_MAX && together >= GROWTH * (own.last - own.first + 1))
			return i;
	}
	return ix->n;
}

/* u->ix is to tell of all of `entries`. */
static BfStatus
update(Update *u, BfRange entries, BfError *err)
{
	BfiKeyIndex *ix = &u->ix;
	BfStatus status = BF_OK;
	int32_t n = 0;

	while (n < ix->n && ix->runs[n].field_id == u->maker.hasher->field_id &&
		   ix->runs[n].entries.last <= entries.last)
		n++;
	ix->n = n;
	if (n > 0 && ix->runs[n - 1].entries.last == entries.last)
		return BF_OK;
	n = runs_that_stay(ix, entries.last);
	u->position = bytes_of_runs(ix, n);
	u->maker.first = n > 0 ? ix->runs[n - 1].entries.last + 1 : entries.first;
	while (n < ix->n && status == BF_OK)
		status = bfi_key_maker_take(&u->maker, ix, &ix->runs[n++], err);
	if (bfi_keys_spared(status))
	{
		u->maker.n_entries = 0;
		u->maker.slots->len = 0;
	}
	else
		BF_TRY(status);
	return add_entries_up_to(u, entries.last, err);
}

BfStatus
bf_live_index_keys(BfArena *a, const char *dir, const BfLogTail *tail, int64_t end,
				   const BfKeyHasher *hasher, BfError *err)
{
	Update u = {.arena = a, .dir = dir, .tail = tail};
	BfIndexStats stats = {0};
	BfLogDir *d;

	BF_ASSERT(tail == NULL || (tail->first < end && tail->keys != NULL));
	BF_TRY(bf_codec_context_new(a, &u.codec, err));
	BF_TRY(bf_buffer_new(a, BF_BATCH_BYTES_MAX, &u.scratch, err));
	BF_TRY(bf_buffer_new(a, RUN_BYTES_MAX, &u.run, err));
	BF_NEW_RAW(a, u.rows, BF_KEY_ROWS_AT_ONCE, err);
	BF_TRY(bfi_key_maker_init(a, hasher, 0, &u.maker, err));
	if (tail != NULL)
	{
		BF_TRY(open_of_tail(a, tail, &stats, &u.ix, err));
		return update(&u, (BfRange){tail->first, end - 1}, err);
	}
	BF_TRY(bf_log_dir_open(a, dir, NULL, &d, err));
	for (int32_t i = 0; i < d->n_segments && d->segments[i].base_offset < end; i++)
	{
		BF_TRY(open_of_segment(a, d, &d->segments[i], &u.ix, err));
		BF_TRY(update(&u, entries_of_segment(d, i, end), err));
		close_of_segment(&u.ix);
	}
	return BF_OK;
}

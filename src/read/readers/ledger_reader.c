/*
 * read/readers/ledger_reader.c: see ledger_reader.h. ledger_decode.c decodes the log.
 *
 * With the column cache, a batch never crosses the end of a block. A block that the cache has ends
 * the walk through the log, and the next block that it lacks begins another. A whole block is
 * decoded into the cache first, and then read like one that was there.
 */
#include "read/readers/ledger_reader.h"

#include "base/minmax.h"
#include "read/readers/ledger_internal.h"
#include "read/readers/ledger_keys.h"
#include "read/readers/retyped.h"
#include "io/identity.h"

#define WALK_BYTES_MAX ((size_t) 2 << 30)

/* The table's columns over the ledger's. */
static BfStatus
convert(BfiLedgerReader *r, BfError *err)
{
	BfBatch *out = r->rows.out;

	out->n_rows = r->rows.decoded->n_rows;
	for (int32_t i = 0; i < out->n_cols; i++)
	{
		BfiLedgerColumn *c = &r->rows.columns[i];
		const BfVector *from = c->decoded >= 0 ? &r->rows.decoded->cols[c->decoded] : NULL;

		BF_TRY(bfi_resolved_vector(&c->is, from, out->n_rows, &out->cols[i], err));
	}
	return BF_OK;
}

static BfStatus
decode_block(BfiLedgerReader *r, BfError *err)
{
	while (r->block == BF_BLOCK_FILLING)
	{
		r->rows.decoded->n_rows = 0;
		BF_TRY(bfi_ledger_decode_batch(r, err));
		BF_TRY(
			bf_column_blocks_add(r->blocks, r->rows.decoded, r->rows.timestamps, &r->block, err));
	}
	return BF_OK;
}

/* Decodes the current block into the cache. The walk stays behind the block, for the next one. If
 * the block is too large or damaged, the reader goes on without the cache, so that an error comes
 * after the rows before it. */
static BfStatus
fill_block(BfiLedgerReader *r, BfError *err)
{
	const BfiWantedEntries before = r->want;
	const BfStatus status = decode_block(r, err);

	if (status == BF_ERR_CANCEL || status == BF_ERR_HOST)
		return status;
	r->rows.decoded->n_rows = 0;
	r->want = before;
	r->left_in_block = BF_LEDGER_BLOCK_ENTRIES;
	if (status == BF_OK && r->block == BF_BLOCK_CACHED)
		return BF_OK;
	bf_error_clear(err);
	r->block = BF_BLOCK_MISSING;
	r->blocks = NULL;
	bfi_ledger_end_walk(r);
	return BF_OK;
}

static int32_t
decoded_column_of(const void *arg, int32_t field)
{
	const BfiLedgerReader *r = arg;

	for (int32_t i = 0; i < r->projection->n_fields; i++)
		if (r->projection->fields[i] == field && r->rows.columns[i].decoded >= 0 &&
			bf_type_equal(r->rows.columns[i].is.from->type, r->rows.columns[i].is.want->type))
			return r->rows.columns[i].decoded;
	return -1;
}

/* Goes to the next block that may have a matching row. */
static BfStatus
enter_block(BfiLedgerReader *r, BfError *err)
{
	const BfBlockTest test = {r->bounds, decoded_column_of, r};

	while (r->want.expected >= 0)
	{
		const BfRangeSet rest = {r->want.ranges->n - r->want.range,
								 r->want.ranges->ranges + r->want.range};

		BF_TRY(bf_check_cancel(r->host, err));
		BF_TRY(bf_column_blocks_enter(r->blocks, &rest, r->want.expected, &test, &r->block,
									  &r->left_in_block, err));
		if (r->block == BF_BLOCK_FILLING)
			return fill_block(r, err);
		if (r->block != BF_BLOCK_MISSING)
			bfi_ledger_end_walk(r);
		if (r->block != BF_BLOCK_PRUNED)
			return BF_OK;
		r->counters->entries_pruned += r->left_in_block;
		bfi_ledger_advance(r, r->left_in_block);
		r->left_in_block = 0;
	}
	return BF_OK;
}

static void
take_cached(BfiLedgerReader *r)
{
	const int64_t first = r->want.expected;
	const int64_t in_range = r->want.ranges->ranges[r->want.range].last - first + 1;
	const int32_t n = (int32_t) BF_MIN(BF_MIN(in_range, r->left_in_block), BF_BATCH_ROWS);

	bf_column_blocks_read(r->blocks, first, n, r->rows.decoded, r->rows.timestamps);
	for (int32_t i = 0; r->rows.out->entry != NULL && i < n; i++)
		r->rows.entries[i] = first + i;
	r->counters->entries_cached += n;
	r->left_in_block -= n;
	bfi_ledger_advance(r, n);
}

static BfStatus
next_batch(BfiLedgerReader *r, const BfBatch **out, BfError *err)
{
	r->rows.decoded->n_rows = 0;
	*out = NULL;
	if (r->blocks != NULL && r->left_in_block == 0)
		BF_TRY(enter_block(r, err));
	if (r->left_in_block > 0 && r->block == BF_BLOCK_CACHED)
		take_cached(r);
	else if (r->want.expected >= 0 || r->log_batch.active)
		BF_TRY(bfi_ledger_decode_batch(r, err));
	if (r->rows.decoded->n_rows == 0)
		return BF_OK;
	BF_TRY(convert(r, err));
	*out = r->rows.out;
	BF_ASSERT(r->rows.out->n_rows > 0 && r->rows.out->selected == NULL);
	return BF_OK;
}

static BfStatus
ledger_next(BfReader *base, const BfBatch **out, BfError *err)
{
	BfiLedgerReader *r = (BfiLedgerReader *) base;

	BF_NEVER(err, r->failed);
	if (next_batch(r, out, err) == BF_OK)
	{
		if (*out == NULL)
			bf_misses_end(r->misses);
		return BF_OK;
	}
	r->failed = true;
	return bf_error_object(err, r->log_batch.file != NULL ? r->log_batch.file : r->path);
}

static const char *
ledger_name(const BfReader *base)
{
	return ((const BfiLedgerReader *) base)->path;
}

/* Where the ledger's field stands among the decoded ones; a new one is added. */
static int32_t
decoded_column(int32_t *fields, int32_t *n, int32_t field)
{
	for (int32_t i = 0; i < *n; i++)
		if (fields[i] == field)
			return i;
	fields[*n] = field;
	return (*n)++;
}

static BfStatus
map_columns(BfArena *a, BfiLedgerReader *r, const BfSchema *ledger, const BfProjection *projection,
			BfError *err)
{
	const BfiColumns columns = {.schema = ledger, .has_ids = true, .what = "ledger"};
	int32_t n = projection->n_fields;
	int32_t n_decoded = 0;
	int32_t *fields;
	BfField *decoded;

	BF_NEW(a, r->rows.columns, n, err);
	BF_NEW(a, r->rows.out, 1, err);
	BF_NEW(a, r->rows.out->cols, n, err);
	BF_NEW(a, fields, n, err);
	r->rows.out->n_cols = n;
	r->rows.out->first_row = -1;
	for (int32_t i = 0; i < n; i++)
	{
		BfiLedgerColumn *c = &r->rows.columns[i];

		BF_TRY(bfi_resolve(a, &columns, &projection->schema->fields[projection->fields[i]], NULL,
						   &c->is, err));
		c->decoded = c->is.column < 0 ? -1 : decoded_column(fields, &n_decoded, c->is.column);
		BF_ASSERT(n_decoded <= n);
	}
	BF_NEW(a, r->rows.ids, n_decoded, err);
	BF_NEW(a, decoded, n_decoded, err);
	for (int32_t i = 0; i < n_decoded; i++)
	{
		decoded[i] = ledger->fields[fields[i]];
		r->rows.ids[i] = decoded[i].id;
		/* Lists of numbers, too: what is held bounds how many items a batch has. */
		if (bf_type_storage(bf_vector_type(decoded[i].type)) == BF_STORE_VIEW ||
			decoded[i].n_children > 0)
			r->rows.has_views = true;
	}
	r->rows.counting = n == 0 && !projection->want_entry;
	BF_ASSERT(!r->rows.counting || n_decoded == 0);
	BF_TRY(bf_batch_new_for_rows(a, decoded, n_decoded, bf_rangeset_count(r->want.ranges),
								 &r->rows.decoded, err));
	BF_TRY(bf_avro_decoder_new(a, ledger, fields, n_decoded, &r->rows.decoder, err));
	bf_avro_decoder_stop_early(r->rows.decoder);
	return BF_OK;
}

static BfStatus
new_buffers(BfArena *a, BfiLedgerReader *r, const BfProjection *projection, BfError *err)
{
	BF_NEW_RAW(a, r->rows.values, BF_BATCH_ROWS, err);
	BF_NEW_RAW(a, r->rows.entries, BF_BATCH_ROWS, err);
	BF_NEW_RAW(a, r->rows.timestamps, BF_BATCH_ROWS, err);
	if (projection->want_entry)
	{
		r->rows.out->entry = r->rows.entries;
		r->rows.out->timestamp = r->rows.timestamps;
	}
	BF_TRY(bf_codec_context_new(a, &r->bytes.codec, err));
	BF_TRY(bf_buffer_new(a, BF_BATCH_BYTES_MAX, &r->bytes.scratch, err));
	BF_TRY(bf_arena_child(a, "ledger walk", WALK_BYTES_MAX, &r->walk_arena, err));
	return bf_buffer_new(a, BFI_LEDGER_HOLD_BYTES, &r->bytes.hold, err);
}

/* What the index leaves of the ranges becomes what is wanted. `file` = NULL: of a live one. */
static BfStatus
narrow(BfArena *a, BfiLedgerReader *r, BfOffloadFile *file, const BfSchema *ledger,
	   const BfSchema *table, const BfLedgerWhere *where, BfError *err)
{
	const BfKeyLookup *keys;
	BfRangeSet *left;

	if (where == NULL)
		return BF_OK;
	BF_NEW(a, left, 1, err);
	*left = *r->want.ranges;
	r->want.ranges = left;
	BF_TRY(bf_exec_key_lookup(a, where->pred, table, ledger, where->key_id, &keys, err));
	if (keys != NULL)
		BF_TRY(file != NULL
				   ? bf_offload_leave_other_keys(a, file, keys, left, err)
				   : bf_live_leave_other_keys(a, r->path, r->tail, keys, r->counters, left, err));
	if (where->keys_only || (file == NULL && where->time_first_ms <= 0))
		return BF_OK;
	if (file != NULL)
		return bfi_offload_prune(a, file, ledger, table, where, left, r->counters, err);
	return bf_live_leave_before(a, r->path, r->tail, where->time_first_ms, r->counters, left, err);
}

static int32_t
column_of(const void *arg, int32_t field)
{
	const BfiLedgerReader *r = arg;

	for (int32_t i = 0; i < r->projection->n_fields; i++)
		if (r->projection->fields[i] == field)
			return r->rows.columns[i].is.column;
	return -1;
}

/* The same by the predicate cache. `before` was taken of the file before it was opened. */
static BfStatus
narrow_by_cache(BfArena *a, BfiLedgerReader *r, const BfFileKey *before, BfFilter *filter,
				BfError *err)
{
	BfMissesFile file = {.verified = true, .column_of = column_of, .arg = r};
	BfRangeSet *left;

	if (bf_file_is_settled(r->host, before))
		BF_TRY(bf_file_identity(a, before->name, &before->info, &file.identity, err));
	BF_TRY(bf_filter_misses(a, filter, &file, &r->misses, err));
	if (r->misses == NULL)
		return BF_OK;
	r->rows.counting = false;
	r->rows.out->entry = r->rows.entries;
	BF_NEW(a, left, 1, err);
	*left = *r->want.ranges;
	r->want.ranges = left;
	return bf_misses_begin(r->misses, a, 0, left, err);
}

static BfStatus
open_offloaded(BfArena *a, BfiLedgerReader *r, BfFileRef ref, const BfLedgerWhere *where,
			   BfError *err)
{
	BfFilter *filter = where != NULL ? where->filter : NULL;
	BfFileKey before;
	BfOffloadFile *file;
	const BfSchema *ledger;

	if (filter != NULL)
		BF_TRY(bf_file_key(r->host, ref, &before, err));
	BF_TRY(bf_offload_open(a, ref, r->counters, &file, err));
	BF_TRY(bfi_ledger_offload_schema(a, file, r->schemas, &ledger, err));
	BF_TRY(bf_hide_retyped_columns(a, ledger, r->projection, &r->projection, err));
	BF_TRY(narrow(a, r, file, ledger, r->projection->schema, where, err));
	BF_TRY(map_columns(a, r, ledger, r->projection, err));
	BF_TRY(new_buffers(a, r, r->projection, err));
	r->file = file;
	return filter != NULL ? narrow_by_cache(a, r, &before, filter, err) : BF_OK;
}

static BfStatus
open_live(BfArena *a, BfiLedgerReader *r, const BfLedgerWhere *where, BfError *err)
{
	const BfSchema *ledger;

	BF_TRY(bfi_ledger_live_schema(a, r->path, r->tail, r->schemas, &ledger, err));
	BF_TRY(bf_hide_retyped_columns(a, ledger, r->projection, &r->projection, err));
	BF_TRY(narrow(a, r, NULL, ledger, r->projection->schema, where, err));
	BF_TRY(map_columns(a, r, ledger, r->projection, err));
	return new_buffers(a, r, r->projection, err);
}

BfStatus
bf_exec_ledger_reader_where(BfArena *a, BfLedgerPlace place, BfFileRef ref, const BfLogTail *tail,
							const BfRangeSet *ranges, const BfProjection *projection,
							const BfLedgerWhere *where, BfLedgerSchemas *schemas,
							BfLogCounters *counters, BfReader **out, BfError *err)
{
	BfiLedgerReader *r;

	BF_ASSERT(tail == NULL || place == BF_LEDGER_LIVE);

	BF_NEW(a, r, 1, err);
	r->base.next = ledger_next;
	BF_ASSERT(ranges->n >= 0);
	r->base.name = ledger_name;
	r->host = bf_arena_host(a);
	r->place = place;
	r->tail = tail;
	r->schemas = schemas;
	BF_TRY_PTR(a, r->path, bf_arena_strdup(a, ref.uri), err);
	r->counters = counters != NULL ? counters : &r->own_counters;
	r->want.ranges = ranges;
	r->projection = projection;
	r->bounds = where != NULL && !where->keys_only ? where->pred : NULL;
	if ((place == BF_LEDGER_LIVE ? open_live(a, r, where, err)
								 : open_offloaded(a, r, ref, where, err)) != BF_OK)
		return bf_error_object(err, ref.uri);
	r->want.expected = r->want.ranges->n > 0 ? r->want.ranges->ranges[0].first : -1;
	*out = &r->base;
	return BF_OK;
}

BfStatus
bf_exec_ledger_reader(BfArena *a, BfLedgerPlace place, BfFileRef ref, const BfLogTail *tail,
					  const BfRangeSet *ranges, const BfProjection *projection,
					  BfLogCounters *counters, BfReader **out, BfError *err)
{
	return bf_exec_ledger_reader_where(a, place, ref, tail, ranges, projection, NULL, NULL,
									   counters, out, err);
}

BfStatus
bf_exec_ledger_cache_columns(BfArena *a, BfReader *base, const BfColumnCache *columns, BfError *err)
{
	BfiLedgerReader *r = (BfiLedgerReader *) base;

	BF_ASSERT(base->next == ledger_next);
	return bf_column_blocks_new(a, columns, r->rows.decoded, r->rows.ids, r->projection->want_entry,
								&r->blocks, err);
}

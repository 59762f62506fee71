/*
 * engine/compute/columns.c: see columns.h.
 */
#include "engine/compute/columns.h"

#include "kernels/kernels.h"

/* Labels repeat, and are stored once. A column of more values is taken to have none that do. */
#define KNOWN_TEXTS_MAX 256
/* A larger dictionary is not worth a table of its codes. */
#define REMAP_ENTRIES_MAX 131072

typedef struct Remap
{
	uint64_t from; /* the epochs of the input and of the column */
	uint64_t to;
	BfBuffer *codes; /* uint32_t by the input's code: the column's, plus 1; 0: none yet */
} Remap;

struct BfColumnsWriter
{
	int32_t n;
	Remap *remaps;
};

static void
release_buffers(void *columns)
{
	bf_columns_clear(columns, true);
}

BfStatus
bf_columns_new(BfArena *a, BfShape shape, BfColumns **out, BfError *err)
{
	BfColumns *c;

	BF_NEW(a, c, 1, err);
	BF_NEW(a, c->list, shape.n_lanes, err);
	BF_TRY(bf_arena_child(a, "texts of rows", SIZE_MAX, &c->texts, err));
	c->n_columns = shape.n_lanes;
	for (int32_t i = 0; i < shape.n_lanes; i++)
	{
		c->list[i].kind = shape.kinds[i];
		bf_buffer_init(&c->list[i].values, bf_arena_host(a), SIZE_MAX);
		c->list[i].valid = c->list[i].entries = c->list[i].values;
	}
	bf_columns_clear(c, false);
	*out = c;
	return bf_arena_on_cleanup(a, release_buffers, c) ? BF_OK : bf_arena_fail(a, 0, err);
}

BfStatus
bf_columns_writer_new(BfArena *a, int32_t n_columns, BfColumnsWriter **out, BfError *err)
{
	BF_NEW(a, *out, 1, err);
	BF_NEW(a, (*out)->remaps, n_columns, err);
	for (; (*out)->n < n_columns; (*out)->n++)
		BF_TRY(bf_buffer_new(a, SIZE_MAX, &(*out)->remaps[(*out)->n].codes, err));
	return BF_OK;
}

void
bf_columns_clear(BfColumns *c, bool release)
{
	if (release)
		bf_arena_rewind(c->texts, (BfArenaMark){0});
	bf_arena_reset(c->texts);
	c->n = 1;
	for (BfColumn *column = c->list; column < c->list + c->n_columns; column++)
	{
		BfBuffer *const buffers[] = {&column->values, &column->valid, &column->entries};

		for (size_t i = 0; i < sizeof buffers / sizeof *buffers; i++)
		{
			if (release)
				bf_buffer_free(buffers[i]);
			buffers[i]->len = 0;
		}
		bf_map_init(&column->known, c->texts, 0);
		column->low = INT64_MAX;
		column->high = INT64_MIN;
		column->epoch = bf_lane_new_epoch();
	}
}

size_t
bf_columns_bytes(const BfColumns *c)
{
	size_t bytes = bf_arena_used(c->texts);

	for (const BfColumn *column = c->list; column < c->list + c->n_columns; column++)
		bytes += column->values.len + column->valid.len + column->entries.len;
	return bytes;
}

/* Appending ----------------------------------------------------------------------------------- */

/* The rows of a lane that are appended. */
typedef struct Input
{
	const BfLane *lane;
	const uint16_t *list;
	int32_t n;
} Input;

static inline uint32_t
count_entries(const BfColumn *c)
{
	return (uint32_t) (c->entries.len / sizeof(BfView));
}

/* Adds an entry for each text, and copies its bytes. */
static BfStatus
add_entries(BfArena *a, BfColumn *c, const BfView *texts, int32_t n, BfError *err)
{
	size_t bytes = 0;
	uint8_t *copy;
	BfView *to;

	for (int32_t i = 0; i < n; i++)
		bytes += texts[i].len;
	BF_NEW_RAW(a, copy, bytes, err);
	BF_TRY(bf_buffer_reserve(&c->entries, ((size_t) n + 1) * sizeof *to, err));
	to = (BfView *) (void *) c->entries.data + count_entries(c);
	for (int32_t i = 0; i < n; copy += texts[i++].len)
		to[i] = (BfView){texts[i].len > 0 ? memcpy(copy, texts[i].ptr, texts[i].len) : copy,
						 texts[i].len};
	c->entries.len += (size_t) n * sizeof *to;
	return BF_OK;
}

static BfStatus
find_code(BfArena *a, BfColumn *c, BfView text, uint32_t *code, BfError *err)
{
	const uint64_t hash = bf_map_hash(&c->known, text.ptr, text.len);
	int64_t *found = bf_map_find(&c->known, text.ptr, text.len, hash);

	if (found == NULL)
	{
		const uint32_t next = count_entries(c);

		BF_TRY(add_entries(a, c, &text, 1, err));
		BF_TRY(bf_map_put_borrowed(&c->known, bf_column_entries(c)[next].ptr, text.len, hash, next,
								   &found, err));
	}
	*code = (uint32_t) *found;
	return BF_OK;
}

static BfStatus
encode_texts(BfArena *a, BfColumn *c, const BfView *texts, int32_t n, uint32_t *codes, BfError *err)
{
	int32_t known = 0;

	for (; known < n && c->known.n < KNOWN_TEXTS_MAX; known++)
		BF_TRY(find_code(a, c, texts[known], &codes[known], err));
	for (int32_t i = known; i < n; i++)
		codes[i] = count_entries(c) + (uint32_t) (i - known);
	return add_entries(a, c, texts + known, n - known, err);
}

/* Only the entries that no earlier row has used are encoded. */
static BfStatus
remap_codes(BfArena *a, BfColumn *c, Remap *remap, Input in, uint32_t *codes, BfError *err)
{
	BfView texts[BF_BATCH_ROWS];
	uint32_t fresh[BF_BATCH_ROWS];
	int32_t n_fresh = 0;
	uint32_t *own;

	if (remap->from != in.lane->epoch || remap->to != c->epoch)
		remap->codes->len = 0;
	remap->from = in.lane->epoch;
	remap->to = c->epoch;
	BF_TRY(bf_buffer_grow(remap->codes, (size_t) in.lane->n_entries * sizeof *own, err));
	own = (uint32_t *) (void *) remap->codes->data;
	for (int32_t i = 0; i < in.n; i++)
	{
		const uint32_t code = in.lane->codes[in.list[i]];

		if (own[code] != 0)
			continue;
		own[code] = 1;
		texts[n_fresh] = in.lane->data.views[code];
		fresh[n_fresh++] = code;
	}
	BF_TRY(encode_texts(a, c, texts, n_fresh, codes, err));
	for (int32_t i = 0; i < n_fresh; i++)
		own[fresh[i]] = codes[i] + 1;
	for (int32_t i = 0; i < in.n; i++)
		codes[i] = own[in.lane->codes[in.list[i]]] - 1;
	return BF_OK;
}

static BfStatus
add_codes(BfArena *a, BfColumn *c, Remap *remap, Input in, uint32_t *codes, BfError *err)
{
	BfView texts[BF_BATCH_ROWS];

	if (in.lane->codes != NULL && in.lane->n_entries > 0 && in.lane->n_entries <= REMAP_ENTRIES_MAX)
		return remap_codes(a, c, remap, in, codes, err);
	for (int32_t i = 0; i < in.n; i++)
		texts[i] = bf_valid(in.lane->valid, in.list[i]) ? bf_lane_view(in.lane, in.list[i])
														: (BfView){NULL, 0};
	return encode_texts(a, c, texts, in.n, codes, err);
}

static BfStatus
add_validity(BfColumn *c, uint32_t first, Input in, BfError *err)
{
	uint8_t *to;

	if (in.lane->valid == NULL && c->valid.len == 0)
		return BF_OK;
	BF_TRY(bf_buffer_reserve(&c->valid, first + (size_t) in.n - c->valid.len, err));
	if (c->valid.len == 0)
		memset(c->valid.data, 1, first);
	to = c->valid.data + first;
	for (int32_t i = 0; i < in.n; i++)
		to[i] = bf_valid(in.lane->valid, in.list[i]);
	c->valid.len = first + (size_t) in.n;
	return BF_OK;
}

/* The rows so far, and row 0, get NULLs of the value that the first new row has. */
static BfStatus
fill_absent(const BfColumns *all, BfColumn *c, size_t width, Input in, BfError *err)
{
	BF_TRY(bf_buffer_reserve(&c->values, ((size_t) all->expected + 1) * width, err));
	BF_TRY(bf_buffer_grow(&c->values, all->n * width, err));
	BF_TRY(bf_buffer_grow(&c->valid, all->n > 1 ? all->n : 0, err));
	for (uint32_t row = 0; c->kind != BF_LANE_BYTES && row < all->n; row++)
		memcpy(c->values.data + row * width, in.lane->data.ints + in.list[0], width);
	return BF_OK;
}

static BfStatus
add_lane(BfColumns *all, BfColumn *c, Remap *remap, Input in, BfError *err)
{
	const size_t width = c->kind == BF_LANE_BYTES ? sizeof(uint32_t) : sizeof(int64_t);
	const int64_t *from = in.lane->data.ints;
	void *to;

	BF_ASSERT(in.lane->kind == c->kind);
	if (bf_column_is_absent(c) && bf_lane_is_absent(in.lane))
		return BF_OK;
	if (bf_column_is_absent(c))
		BF_TRY(fill_absent(all, c, width, in, err));
	BF_TRY(add_validity(c, all->n, in, err));
	BF_TRY(bf_buffer_reserve(&c->values, (size_t) in.n * width, err));
	to = c->values.data + c->values.len;
	c->values.len += (size_t) in.n * width;
	if (c->kind == BF_LANE_BYTES)
		return add_codes(all->texts, c, remap, in, to, err);
	if (in.list[in.n - 1] == in.n - 1)
		memcpy(to, from, (size_t) in.n * width);
	else
		for (int32_t i = 0; i < in.n; i++)
			memcpy((int64_t *) to + i, from + in.list[i], sizeof *from);
	c->low = in.lane->low < c->low ? in.lane->low : c->low;
	c->high = in.lane->high > c->high ? in.lane->high : c->high;
	return BF_OK;
}

BfStatus
bf_columns_append(BfColumns *c, BfColumnsWriter *w, const BfChunk *chunk, BfError *err)
{
	uint16_t list[BF_BATCH_ROWS];
	const int32_t n = chunk->n_selected == 0 ? 0 : bf_bits_list(chunk->rows, chunk->n, list);

	if (c->n > BF_COLUMNS_ROWS_MAX)
		BF_FAIL(err, BF_ERR_LIMIT, "more than %u rows would be in memory", BF_COLUMNS_ROWS_MAX);
	for (int32_t i = 0; n > 0 && i < c->n_columns; i++)
		BF_TRY(add_lane(c, &c->list[i], &w->remaps[i], (Input){&chunk->lanes[i], list, n}, err));
	c->n += (uint32_t) n;
	return BF_OK;
}

/* Fetching ------------------------------------------------------------------------------------ */

BfCell
bf_column_cell(const BfColumn *c, uint32_t row)
{
	BfCell cell = {.is_null = !bf_column_valid(c, row)};

	if (!cell.is_null && c->kind == BF_LANE_BYTES)
		cell.v.view = bf_column_view(c, row);
	else if (!cell.is_null)
		memcpy(&cell.v.i, bf_column_words(c) + row, sizeof cell.v.i);
	return cell;
}

static const uint64_t *
fetch_validity(const BfColumn *c, const uint32_t *rows, int32_t n, bool may_lack, uint64_t *to)
{
	const uint8_t *valid = c->valid.len > 0 ? c->valid.data : NULL;
	uint64_t all = UINT64_MAX;

	for (int32_t first = 0; (valid != NULL || may_lack) && first < n; first += 64)
	{
		uint64_t word = UINT64_MAX;

		for (int32_t i = (n - first < 64 ? n : first + 64) - 1; i >= first; i--)
			word = word << 1 |
				   (uint64_t) ((valid == NULL ? 1 : valid[rows[i]]) & (rows[i] != 0 || !may_lack));
		all &= to[first / 64] = word;
	}
	return all == UINT64_MAX ? NULL : to;
}

BfStatus
bf_column_fetch(BfArena *a, const BfColumn *c, const uint32_t *rows, int32_t n, bool may_lack,
				BfLaneRoom *room, BfLane *out, BfError *err)
{
	*out = bf_lane_nulls(c->kind);
	if (bf_column_is_absent(c))
		return BF_OK;
	BF_TRY(bf_lane_need_room(a, c->kind, room, err));
	*out = (BfLane){c->kind, fetch_validity(c, rows, n, may_lack, room->valid),
					.data.raw = room->data, .low = c->low, .high = c->high};
	if (c->kind != BF_LANE_BYTES)
	{
		bf_kernels()->gather64(c->values.data, rows, n, room->data);
		return BF_OK;
	}
	bf_kernels()->gather32(c->values.data, rows, n, room->data);
	out->codes = room->data;
	out->data.views = bf_column_entries(c);
	out->n_entries = (int32_t) count_entries(c);
	out->epoch = c->epoch;
	return BF_OK;
}

BfStatus
bf_fetcher_init(BfArena *a, int32_t n_lanes, BfFetcher *f, BfError *err)
{
	f->arena = a;
	BF_NEW(a, f->rooms, n_lanes, err);
	BF_NEW(a, f->lanes, n_lanes, err);
	return BF_OK;
}

BfStatus
bf_columns_fetch(const BfColumns *c, const uint32_t *rows, uint32_t first, int32_t n, BfFetcher *f,
				 BfError *err)
{
	uint32_t range[BF_BATCH_ROWS];

	for (int32_t i = 0; rows == NULL && i < n; i++)
		range[i] = first + (uint32_t) i;
	for (int32_t i = 0; i < c->n_columns; i++)
		BF_TRY(bf_column_fetch(f->arena, &c->list[i], rows != NULL ? rows : range, n, false,
							   &f->rooms[i], &f->lanes[i], err));
	bf_chunk_set(&f->chunk, f->lanes, n);
	return BF_OK;
}

BfStatus
bf_fetcher_compact(BfFetcher *f, int32_t n_lanes, BfError *err)
{
	uint16_t list[BF_BATCH_ROWS];
	const int32_t n = bf_bits_list(f->chunk.rows, f->chunk.n, list);

	for (int32_t i = 0; n > 0 && i < n_lanes; i++)
		BF_TRY(bf_lane_gather(f->arena, &f->lanes[i], list, n, &f->rooms[i], &f->lanes[i], err));
	bf_chunk_set(&f->chunk, f->lanes, n);
	return BF_OK;
}

/*
 * engine/spill/parts.c: see parts.h.
 *
 * A partition is a list of chunks, and a chunk is a series of rows of one layout:
 *
 *   row     field ..., the bytes of each BYTES lane ...
 *   field   a little-endian signed number of 1 to 8 bytes: a value, a length, or 1 for "not NULL"
 *
 * A lane of zeros or of ones, and an absent one, has no field. The writer widens the layout when a
 * batch needs that, which ends the open chunks. Fields are stored and loaded as 8 bytes, so each
 * buffer has some to spare.
 */
#include "engine/spill/parts.h"

#include "engine/compute/hash.h"
#include "kernels/kernels.h"

#define SPARE_BYTES BF_SPOOL_SPARE_BYTES
/* The open chunks together are larger than the CPU's cache. */
#define WRITE_AHEAD_BYTES 64
#define SHORT_FIELDS_MAX 4
#define PARTS_MIN 16
/* The work on a partition of this size stays in the CPU's cache. */
#define PART_BYTES 262144
/* Then a chunk has no more rows than a batch. */
#define ROW_BYTES_MIN (BF_PARTS_CHUNK_BYTES / BF_BATCH_ROWS)
/* A batch with at most so many different texts in a lane gets a dictionary. */
#define FEW_TEXTS_MAX 8
#define READ_BYTES (((size_t) 256 << 10) - SPARE_BYTES)

typedef struct Column
{
	int32_t width; /* of the value or length */
	bool nullable;
	bool ones;	 /* without a width: not zeros */
	bool absent; /* it has no field */
} Column;

typedef struct TextField
{
	int32_t lane;
	size_t offset; /* of its length in a row */
} TextField;

typedef struct Layout
{
	size_t row_bytes; /* of the fields */
	int32_t n_texts;
	TextField *texts; /* the BYTES lanes that are not absent */
	Column *columns;
} Layout;

typedef struct Chunk
{
	struct Chunk *next;
	const Layout *layout;
	BfSpoolAddress place;
	int32_t n;
} Chunk;

typedef struct Part
{
	Chunk *first;
	Chunk *last;
	int64_t n_rows; /* in its chunks, as is the next */
	size_t bytes;
	uint32_t open_bytes;
	int32_t open_rows;
} Part;

typedef struct Field
{
	const int64_t *values;
	size_t width;
} Field;

/* The buffers that a writer needs until it is flushed. */
typedef struct Writing
{
	uint8_t *open;	 /* a chunk for each partition */
	BfBuffer *large; /* for a row that fits no chunk */
	int64_t **rooms; /* two by lane, for lengths and validity; NULL until needed */
	Field *fields;
	int32_t n_fields;
} Writing;

struct BfParts
{
	BfPartsShape shape;
	BfArena *arena;	  /* borrowed */
	BfArena *scratch; /* has `writing` */
	BfSpoolWriter *writer;
	int64_t n_rows;
	Writing *writing; /* NULL: it is flushed */
	const Layout *layout;
	Part *parts;
};

struct BfPartsReader
{
	BfPartsShape shape;
	BfArena *arena; /* borrowed */
	BfParts *const *list;
	int32_t n_listed;
	int32_t n_begun;
	int32_t part;
	const Chunk *next;
	BfBuffer *buffer;
	BfLaneRoom *rooms;
	BfLane *lanes;
	const uint8_t *rows[BF_BATCH_ROWS];
};

BfStatus
bf_parts_new(BfArena *a, const BfPartsShape *shape, BfParts **out, BfError *err)
{
	BfParts *p;

	BF_ASSERT(shape->n_parts > 0 && shape->n_parts <= BF_PARTS_MAX);
	BF_NEW(a, p, 1, err);
	p->shape = *shape;
	p->arena = a;
	BF_NEW(a, p->parts, shape->n_parts, err);
	BF_TRY(bf_arena_child(a, "partition buffers", SIZE_MAX, &p->scratch, err));
	BF_TRY(bf_spool_writer_new(a, shape->spool, 0, shape->spilled, &p->writer, err));
	*out = p;
	return BF_OK;
}

/* Chunks -------------------------------------------------------------------------------------- */

static BfStatus
add_chunk(BfParts *p, Part *part, const uint8_t *bytes, size_t n_bytes, int32_t n, BfError *err)
{
	Chunk *c;

	BF_NEW_RAW(p->arena, c, 1, err);
	*c = (Chunk){.layout = p->layout, .n = n};
	BF_TRY(bf_spool_put(p->writer, bytes, n_bytes, &c->place, err));
	*(part->last == NULL ? &part->first : &part->last->next) = c;
	part->last = c;
	part->n_rows += n;
	part->bytes += n_bytes;
	return BF_OK;
}

/* The odd distance also keeps the open chunks from sharing the sets of the CPU's cache. */
static inline uint8_t *
open_chunk(const Writing *w, size_t part)
{
	return w->open + part * (BF_PARTS_CHUNK_BYTES + SPARE_BYTES * 8);
}

static BfStatus
close_chunk(BfParts *p, size_t number, BfError *err)
{
	Part *part = &p->parts[number];

	if (part->open_rows > 0)
		BF_TRY(add_chunk(p, part, open_chunk(p->writing, number), part->open_bytes, part->open_rows,
						 err));
	part->open_bytes = 0;
	part->open_rows = 0;
	return BF_OK;
}

static BfStatus
close_chunks(BfParts *p, BfError *err)
{
	for (size_t i = 0; i < (size_t) p->shape.n_parts; i++)
		BF_TRY(close_chunk(p, i, err));
	return BF_OK;
}

BfStatus
bf_parts_flush(BfParts *p, BfError *err)
{
	BF_TRY(close_chunks(p, err));
	BF_TRY(bf_spool_flush(p->writer, err));
	bf_arena_rewind(p->scratch, (BfArenaMark){0});
	p->writing = NULL;
	p->layout = NULL;
	return BF_OK;
}

/* Layouts ------------------------------------------------------------------------------------- */

static BfStatus
begin_writing(BfParts *p, BfError *err)
{
	BfArena *a = p->scratch;
	Writing *w;

	BF_NEW(a, w, 1, err);
	BF_NEW_RAW(a, w->open, p->shape.n_parts * (BF_PARTS_CHUNK_BYTES + SPARE_BYTES * 8), err);
	BF_TRY(bf_buffer_new(a, SIZE_MAX, &w->large, err));
	BF_NEW(a, w->rooms, 2 * p->shape.n_lanes, err);
	BF_NEW(a, w->fields, 2 * p->shape.n_lanes, err);
	p->writing = w;
	return BF_OK;
}

static bool
is_constant(const BfLane *l, bool ones)
{
	if (l->kind == BF_LANE_INT)
		return l->low == ones && l->high == ones;
	return l->kind == BF_LANE_FLOAT && !ones && l->data.raw == bf_lane_zeros()->data.raw;
}

static int32_t
width_of(const BfLane *l)
{
	int32_t width = 1;

	if (l->kind != BF_LANE_INT)
		return l->kind == BF_LANE_FLOAT ? 8 : 4;
	while (width < 8 &&
		   (l->low < -(INT64_C(1) << (8 * width - 1)) || l->high >= INT64_C(1) << (8 * width - 1)))
		width++;
	return width;
}

static Column
widened(Column c, const BfLane *l)
{
	if (c.absent && bf_lane_is_absent(l))
		return c;
	c.absent = false;
	c.nullable |= l->valid != NULL;
	if (width_of(l) > c.width && (c.width > 0 || !is_constant(l, c.ones)))
		c.width = width_of(l);
	return c;
}

static BfStatus
fit_layout(BfParts *p, const BfLane *lanes, BfError *err)
{
	const Layout *old = p->layout;
	bool fits = old != NULL;
	Layout *layout;

	for (int32_t i = 0; fits && i < p->shape.n_lanes; i++)
	{
		const Column c = widened(old->columns[i], &lanes[i]);

		fits = c.width == old->columns[i].width && c.nullable == old->columns[i].nullable &&
			   c.absent == old->columns[i].absent;
	}
	if (fits)
		return BF_OK;
	BF_TRY(close_chunks(p, err));
	BF_NEW(p->arena, layout, 1, err);
	BF_NEW(p->arena, layout->columns, p->shape.n_lanes, err);
	BF_NEW(p->arena, layout->texts, p->shape.n_lanes, err);
	for (int32_t i = 0; i < p->shape.n_lanes; i++)
	{
		Column *c = &layout->columns[i];

		BF_ASSERT(lanes[i].kind == p->shape.kinds[i]);
		*c = widened(old != NULL ? old->columns[i]
								 : (Column){.ones = is_constant(&lanes[i], true), .absent = true},
					 &lanes[i]);
		if (lanes[i].kind == BF_LANE_BYTES && !c->absent)
			layout->texts[layout->n_texts++] = (TextField){i, layout->row_bytes};
		layout->row_bytes += (size_t) c->width + c->nullable;
	}
	layout->row_bytes = layout->row_bytes < ROW_BYTES_MIN ? ROW_BYTES_MIN : layout->row_bytes;
	p->layout = layout;
	return BF_OK;
}

/* Writing ------------------------------------------------------------------------------------- */

static BfStatus
computed_field(BfParts *p, int32_t room, int32_t width, int64_t **values, BfError *err)
{
	Writing *w = p->writing;

	if (w->rooms[room] == NULL)
		BF_NEW_RAW(p->scratch, w->rooms[room], BF_BATCH_ROWS, err);
	*values = w->rooms[room];
	w->fields[w->n_fields++] = (Field){*values, (size_t) width};
	return BF_OK;
}

static BfStatus
find_fields(BfParts *p, const BfLane *lanes, const uint64_t *rows, int32_t n, BfError *err)
{
	Writing *w = p->writing;

	w->n_fields = 0;
	for (int32_t k = 0; k < p->shape.n_lanes; k++)
	{
		const Column *c = &p->layout->columns[k];
		const BfLane *l = &lanes[k];
		int64_t *values = NULL;

		if (l->kind == BF_LANE_BYTES && !c->absent)
		{
			BF_TRY(computed_field(p, 2 * k, c->width, &values, err));
			BF_EACH_ROW(rows, n,
						values[i] = bf_valid(l->valid, (int32_t) i) ? bf_lane_view(l, i).len : 0);
		}
		else if (c->width > 0)
			w->fields[w->n_fields++] = (Field){l->data.ints, (size_t) c->width};
		if (!c->nullable)
			continue;
		BF_TRY(computed_field(p, 2 * k + 1, 1, &values, err));
		BF_EACH_ROW(rows, n, values[i] = bf_valid(l->valid, (int32_t) i));
	}
	return BF_OK;
}

static inline void
put_field(const Field *f, size_t row, uint8_t *at)
{
	uint64_t word;

	memcpy(&word, f->values + row, sizeof word);
	bf_store64le(at, word);
}

static inline void
put_row(const Writing *w, const BfLane *lanes, int64_t row, const Layout *layout,
		uint8_t *restrict to)
{
	uint8_t *at = to;

	for (const Field *f = w->fields, *end = f + w->n_fields; f < end; at += f->width, f++)
		put_field(f, (size_t) row, at);
	at = to + layout->row_bytes;
	for (const TextField *t = layout->texts; t < layout->texts + layout->n_texts; t++)
	{
		const size_t len = (size_t) w->rooms[2 * t->lane][row];

		if (len > 0)
			memcpy(at, bf_lane_view(&lanes[t->lane], row).ptr, len);
		at += len;
	}
}

static BfStatus
write_large(BfParts *p, Part *part, const BfLane *lanes, int64_t row, size_t bytes, BfError *err)
{
	BfBuffer *large = p->writing->large;

	BF_TRY(bf_buffer_reserve(large, bytes + SPARE_BYTES, err));
	put_row(p->writing, lanes, row, p->layout, large->data);
	return add_chunk(p, part, large->data, bytes, 1, err);
}

static inline size_t
part_of(const BfParts *p, const int64_t *hashes, size_t row)
{
	return p->shape.n_parts == 1 ? 0 : bf_hash_range(hashes[row], (uint32_t) p->shape.n_parts);
}

/* Writes short rows without BYTES. It is inlined once for each small number of fields. */
static inline __attribute__((always_inline)) BfStatus
write_short(BfParts *p, const int64_t *hashes, const uint16_t *list, int32_t n, const int n_fields,
			BfError *err)
{
	const Writing w = *p->writing; /* which no store can change */
	const uint32_t bytes = (uint32_t) p->layout->row_bytes;
	Field fields[SHORT_FIELDS_MAX];

	memcpy(fields, w.fields, (size_t) n_fields * sizeof *fields);
	for (int32_t i = 0; i < n; i++)
	{
		const size_t row = list[i];
		const size_t number = part_of(p, hashes, row);
		Part *part = &p->parts[number];
		uint8_t *at;

		if (BF_UNLIKELY(part->open_bytes + bytes > BF_PARTS_CHUNK_BYTES))
			BF_TRY(close_chunk(p, number, err));
		at = open_chunk(&w, number) + part->open_bytes;
		__builtin_prefetch(at + WRITE_AHEAD_BYTES, 1);
		part->open_bytes += bytes;
		part->open_rows++;
#pragma GCC unroll 4
		for (int k = 0; k < n_fields; at += fields[k++].width)
			put_field(&fields[k], row, at);
	}
	return BF_OK;
}

static BfStatus
write_any(BfParts *p, const BfLane *lanes, const int64_t *hashes, const uint16_t *list, int32_t n,
		  BfError *err)
{
	const Writing w = *p->writing; /* which no store can change */
	const Layout layout = *p->layout;

	for (int32_t i = 0; i < n; i++)
	{
		const size_t number = part_of(p, hashes, list[i]);
		Part *part = &p->parts[number];
		size_t bytes = layout.row_bytes;
		uint8_t *to;

		for (int32_t t = 0; t < layout.n_texts; t++)
			bytes += (size_t) w.rooms[2 * layout.texts[t].lane][list[i]];
		if (BF_UNLIKELY(part->open_bytes + bytes > BF_PARTS_CHUNK_BYTES))
			BF_TRY(close_chunk(p, number, err));
		if (BF_UNLIKELY(bytes > BF_PARTS_CHUNK_BYTES))
		{
			BF_TRY(write_large(p, part, lanes, list[i], bytes, err));
			continue;
		}
		to = open_chunk(&w, number) + part->open_bytes;
		__builtin_prefetch(to + bytes + WRITE_AHEAD_BYTES, 1);
		part->open_bytes += (uint32_t) bytes;
		part->open_rows++;
		put_row(&w, lanes, list[i], &layout, to);
	}
	return BF_OK;
}

/* Writes rows with one BYTES lane, and few fields. It is inlined once for each number of them. */
static inline __attribute__((always_inline)) BfStatus
write_with_text(BfParts *p, const BfLane *lanes, const int64_t *hashes, const uint16_t *list,
				int32_t n, const int n_fields, BfError *err)
{
	const Writing w = *p->writing; /* which no store can change */
	const BfLane text = lanes[p->layout->texts->lane];
	const int64_t *lengths = w.rooms[2 * p->layout->texts->lane];
	const size_t row_bytes = p->layout->row_bytes;
	Field fields[SHORT_FIELDS_MAX];

	memcpy(fields, w.fields, (size_t) n_fields * sizeof *fields);
	for (int32_t i = 0; i < n; i++)
	{
		const size_t row = list[i];
		const size_t number = part_of(p, hashes, row);
		const size_t len = (size_t) lengths[row];
		Part *part = &p->parts[number];
		uint8_t *at;
		uint8_t *to;

		if (BF_UNLIKELY(part->open_bytes + row_bytes + len > BF_PARTS_CHUNK_BYTES))
		{
			BF_TRY(write_any(p, lanes, hashes, list + i, 1, err));
			continue;
		}
		at = open_chunk(&w, number) + part->open_bytes;
		to = at + row_bytes;
		__builtin_prefetch(to + len + WRITE_AHEAD_BYTES, 1);
		part->open_bytes += (uint32_t) (row_bytes + len);
		part->open_rows++;
#pragma GCC unroll 4
		for (int k = 0; k < n_fields; at += fields[k++].width)
			put_field(&fields[k], row, at);
		if (len > 0)
			memcpy(to, bf_lane_view(&text, (int64_t) row).ptr, len);
	}
	return BF_OK;
}

BfStatus
bf_parts_write_hashed(BfParts *p, const BfLane *lanes, const int64_t *hashes, const uint64_t *rows,
					  int32_t n, BfError *err)
{
	uint16_t list[BF_BATCH_ROWS];
	const int32_t n_listed = bf_bits_list(rows, n, list);

	if (n_listed == 0)
		return BF_OK;
	if (p->writing == NULL)
		BF_TRY(begin_writing(p, err));
	BF_TRY(fit_layout(p, lanes, err));
	BF_TRY(find_fields(p, lanes, rows, n, err));
	p->n_rows += n_listed;
	switch (p->layout->n_texts != 1 ? 0 : p->writing->n_fields)
	{
		case 1: return write_with_text(p, lanes, hashes, list, n_listed, 1, err);
		case 2: return write_with_text(p, lanes, hashes, list, n_listed, 2, err);
		case 3: return write_with_text(p, lanes, hashes, list, n_listed, 3, err);
		case SHORT_FIELDS_MAX:
			return write_with_text(p, lanes, hashes, list, n_listed, SHORT_FIELDS_MAX, err);
		default: break;
	}
	switch (p->layout->n_texts > 0 ? 0 : p->writing->n_fields)
	{
		case 1: return write_short(p, hashes, list, n_listed, 1, err);
		case 2: return write_short(p, hashes, list, n_listed, 2, err);
		case 3: return write_short(p, hashes, list, n_listed, 3, err);
		case SHORT_FIELDS_MAX: return write_short(p, hashes, list, n_listed, SHORT_FIELDS_MAX, err);
		default: return write_any(p, lanes, hashes, list, n_listed, err);
	}
}

BfStatus
bf_parts_write(BfParts *p, const BfLane *lanes, const uint64_t *rows, int32_t n, BfError *err)
{
	const BfLane *keys[BF_PARTS_KEYS_MAX];
	int64_t hashes[BF_BATCH_ROWS];

	BF_ASSERT(p->shape.n_keys <= BF_PARTS_KEYS_MAX);
	for (int32_t k = 0; k < p->shape.n_keys; k++)
		keys[k] = &lanes[k];
	if (p->shape.n_parts > 1)
		bf_hash_rows(keys, p->shape.n_keys, p->shape.seed, rows, n, hashes);
	return bf_parts_write_hashed(p, lanes, hashes, rows, n, err);
}

int64_t
bf_parts_rows(const BfParts *p)
{
	return p->n_rows;
}

BfPartSize
bf_parts_size(BfParts *const *list, int32_t n, int32_t part)
{
	BfPartSize size = {0};

	for (int32_t i = 0; i < n; i++)
	{
		size.rows += list[i]->parts[part].n_rows;
		size.bytes += list[i]->parts[part].bytes;
	}
	return size;
}

int32_t
bf_parts_count_for(double bytes, size_t buffer_bytes)
{
	int32_t n = PARTS_MIN;

	while (n < BF_PARTS_MAX && bytes > (double) n * PART_BYTES &&
		   2 * (size_t) n * BF_PARTS_CHUNK_BYTES <= buffer_bytes)
		n *= 2;
	return n;
}

/* Reading ------------------------------------------------------------------------------------- */

BfStatus
bf_parts_reader_new(BfArena *a, const BfPartsShape *shape, BfPartsReader **out, BfError *err)
{
	BfPartsReader *r;

	BF_NEW(a, r, 1, err);
	r->shape = *shape;
	r->arena = a;
	BF_TRY(bf_buffer_new(a, SIZE_MAX, &r->buffer, err));
	BF_NEW(a, r->rooms, shape->n_lanes, err);
	BF_NEW(a, r->lanes, shape->n_lanes, err);
	*out = r;
	return BF_OK;
}

void
bf_parts_seek(BfPartsReader *r, BfParts *const *list, int32_t n, int32_t part)
{
	r->list = list;
	r->n_listed = n;
	r->part = part;
	bf_parts_rewind(r);
}

void
bf_parts_rewind(BfPartsReader *r)
{
	r->n_begun = 0;
	r->next = NULL;
}

static inline int64_t
load_field(const uint8_t *at, int32_t width)
{
	const int shift = 64 - 8 * width;

	return (int64_t) (bf_load64le(at) << shift) >> shift;
}

static BfStatus
make_room(BfPartsReader *r, int32_t lane, BfError *err)
{
	return r->rooms[lane].data != NULL
			   ? BF_OK
			   : bf_lane_room(r->arena, r->shape.kinds[lane], &r->rooms[lane], err);
}

/* It is inlined once for one BYTES lane. */
static inline __attribute__((always_inline)) void
find_rows_with_texts(BfPartsReader *r, const Layout *layout, const uint8_t *at, int32_t first,
					 int32_t end, const int32_t n_texts)
{
	const size_t row_bytes = layout->row_bytes;
	const TextField head = *layout->texts;
	BfView *views = r->rooms[head.lane].data;

	for (int32_t i = first; i < end; i++)
	{
		const uint8_t *row = r->rows[i] = at;
		const uint32_t len = bf_load32le(row + head.offset);

		views[i] = (BfView){at + row_bytes, len};
		at += row_bytes + len;
		for (const TextField *t = layout->texts + 1; t < layout->texts + n_texts; t++)
		{
			const BfView text = {at, bf_load32le(row + t->offset)};

			((BfView *) r->rooms[t->lane].data)[i] = text;
			at += text.len;
		}
	}
}

/* Finds the rows of a chunk, and with them the values of the BYTES lanes. */
static void
find_rows(BfPartsReader *r, const Chunk *c, const uint8_t *at, int32_t first)
{
	const Layout *layout = c->layout;
	const size_t row_bytes = layout->row_bytes;
	const int32_t end = first + c->n;

	for (int32_t i = first; layout->n_texts == 0 && i < end; i++, at += row_bytes)
		r->rows[i] = at;
	if (layout->n_texts == 1)
		find_rows_with_texts(r, layout, at, first, end, 1);
	else if (layout->n_texts > 1)
		find_rows_with_texts(r, layout, at, first, end, layout->n_texts);
}

/* The batches depend on the chunks alone, since a join that reads them again knows rows by place.
 */
static BfStatus
take_chunks(BfPartsReader *r, int32_t *n, BfError *err)
{
	const Chunk *c = r->next;
	const size_t bytes_max = c->place.bytes > READ_BYTES ? c->place.bytes : READ_BYTES;
	size_t used = 0;

	BF_TRY(bf_buffer_reserve(r->buffer, bytes_max + SPARE_BYTES, err));
	for (int32_t k = 0; k < r->shape.n_lanes; k++)
		if (c->layout->columns[k].width > 0)
			BF_TRY(make_room(r, k, err));
	for (; c != NULL && c->layout == r->next->layout && *n + c->n <= BF_BATCH_ROWS &&
		   used + c->place.bytes <= bytes_max;
		 c = c->next)
	{
		BfSpoolFile *file = r->shape.spool->file;

		if (c->place.memory == NULL)
			BF_TRY(
				file->read(file, c->place.position, r->buffer->data + used, c->place.bytes, err));
		find_rows(r, c, c->place.memory != NULL ? c->place.memory : r->buffer->data + used, *n);
		used += c->place.bytes;
		*n += c->n;
	}
	r->next = c;
	return BF_OK;
}

/* The keys of a partition are often few, and so are labels. The entries go to the end of the room.
 */
static void
encode_few_texts(BfLane *l, BfLaneRoom *room, int32_t n)
{
	BfView entries[FEW_TEXTS_MAX];
	uint64_t heads[FEW_TEXTS_MAX];
	uint32_t codes[BF_BATCH_ROWS];
	uint32_t n_entries = 0;

	for (int32_t i = 0; i < n; i++)
	{
		const BfView text = l->data.views[i];
		const uint64_t head =
			bf_load64le(text.ptr) & (text.len < 8 ? (UINT64_C(1) << 8 * text.len) - 1 : UINT64_MAX);
		uint32_t code = n_entries;

		for (uint32_t k = 0; k < n_entries; k++)
			code = ((heads[k] == head) & (entries[k].len == text.len)) ? k : code;
		if (code == FEW_TEXTS_MAX ||
			(code < n_entries && text.len > 8 && !bf_view_equal(entries[code], text)))
			return;
		if (code == n_entries)
		{
			heads[n_entries] = head;
			entries[n_entries++] = text;
		}
		codes[i] = code;
	}
	l->codes = memcpy(room->data, codes, (size_t) n * sizeof *codes);
	l->data.views = memcpy((BfView *) room->data + BF_BATCH_ROWS - FEW_TEXTS_MAX, entries,
						   n_entries * sizeof *entries);
	l->n_entries = (int32_t) n_entries;
	l->epoch = bf_lane_new_epoch();
}

static void
load_lane(BfPartsReader *r, int32_t k, Column column, size_t offset, int32_t n)
{
	BfLaneRoom *room = &r->rooms[k];
	BfLane *l = &r->lanes[k];
	int64_t *restrict words = room->data;

	*l = column.width > 0 ? (BfLane){.data.raw = room->data}
		 : column.ones	  ? *bf_lane_ones()
						  : *bf_lane_zeros();
	l->kind = r->shape.kinds[k];
	if (column.absent)
		*l = bf_lane_nulls(l->kind);
	if (column.width > 0 && l->kind != BF_LANE_BYTES)
		for (int32_t i = 0; i < n; i++)
			memcpy(words + i, &(int64_t){load_field(r->rows[i] + offset, column.width)}, 8);
	if (column.width > 0 && l->kind == BF_LANE_INT)
		bf_kernels()->bounds(words, n, &l->low, &l->high);
	if (column.width > 0 && l->kind == BF_LANE_BYTES)
		encode_few_texts(l, room, n);
	if (!column.nullable)
		return;
	memset(room->valid, 0, sizeof room->valid);
	for (int32_t i = 0; i < n; i++)
		room->valid[i / 64] |= (uint64_t) r->rows[i][offset + (size_t) column.width] << i % 64;
	l->valid = bf_validity_count(room->valid, n) < n ? room->valid : NULL;
}

BfStatus
bf_parts_read(BfPartsReader *r, const BfLane **lanes, int32_t *n, BfError *err)
{
	const Layout *layout;
	size_t offset = 0;

	*n = 0;
	*lanes = r->lanes;
	for (; r->next == NULL && r->n_begun < r->n_listed; r->n_begun++)
	{
		BF_ASSERT(r->list[r->n_begun]->writing == NULL);
		r->next = r->list[r->n_begun]->parts[r->part].first;
	}
	if (r->next == NULL)
		return BF_OK;
	layout = r->next->layout;
	BF_TRY(take_chunks(r, n, err));
	for (int32_t k = 0; k < r->shape.n_lanes; k++)
	{
		load_lane(r, k, layout->columns[k], offset, *n);
		offset += (size_t) layout->columns[k].width + layout->columns[k].nullable;
	}
	return bf_check_cancel(bf_arena_host(r->arena), err);
}

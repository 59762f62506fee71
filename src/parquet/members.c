/*
 * parquet/members.c: see members.h.
 *
 * The chunk of a part has only its values, and is read as any required column is. A batch's rows
 * become a range of values by counting the bits of the part's presence, and the values are then
 * spread over the rows:
 *
 *     presence   1 0 0 1 | 1 0 1 0      the second batch has values 2 and 3
 *
 * Memory for reading a part is allocated when a row group first needs it. Most parts never do.
 */
#include "parquet/members.h"

#include "parquet/variant_members.h"

#define RANGES_MAX 64
/* With fewer values than one in so many rows, spreading goes from value to value. */
#define SCATTER_ROWS 4

typedef struct Reading
{
	BfiColumn *column; /* NULL: no chunk has been read */
	BfBuffer *bits;	   /* the presence */
	bool column_is_open;
	bool has_bits;
	int64_t row;   /* the bits before it are counted */
	int64_t value; /* so many of them are set */
	BfVector constant;
	BfValue the_value;
	uint64_t validity[BF_VALIDITY_WORDS + 2];
	void *spread; /* BF_BATCH_ROWS values or codes; NULL: not needed so far */
} Reading;

typedef struct Part
{
	BfMemberPlace place;
	bool has_objects;
	BfiMemberPart is; /* STORED */
	Reading *reading; /* NULL: it has not been read */
} Part;

struct BfParquetMembers
{
	BfParquetFile *file; /* borrowed */
	int32_t field;
	const BfMemberColumn *wanted; /* borrowed */
	Part *parts;
	int32_t n_parts;
	int64_t n_rows; /* of the row group */
	BfBuffer *block;
	BfBuffer *room;
	BfParquetFile chunks; /* bfi_member_chunks_new */
	BfiShared shared;
	BfParquetCounters no_counters;
	BfiVariantMembers *variant; /* not NULL: the column is a variant, and this answers for it */
};

BfStatus
bf_parquet_members_new(BfArena *a, BfParquetFile *f, int32_t field, const BfMemberColumn *parts,
					   int32_t n_parts, uint32_t prune, BfParquetCounters *counters,
					   BfParquetMembers **out, BfError *err)
{
	BfParquetMembers *m;

	BF_ASSERT(field >= 0 && field < f->tree.schema.n_fields);
	BF_NEW(a, m, 1, err);
	*m = (BfParquetMembers){.file = f, .field = field, .wanted = parts, .n_parts = n_parts};
	m->shared = (BfiShared){.arena = a,
							.file = f,
							.counters = counters != NULL ? counters : &m->no_counters,
							.use_index = (prune & BF_PRUNE_PAGE) != 0};
	BF_TRY(bfi_variant_members_new(a, &m->shared, field, parts, n_parts, &m->variant, err));
	m->shared.file = &m->chunks;
	BF_NEW(a, m->parts, n_parts, err);
	BF_TRY(bf_buffer_new(a, f->limits.footer_bytes_max, &m->block, err));
	BF_TRY(bfi_member_chunks_new(a, f, n_parts, &m->chunks, err));
	*out = m;
	return BF_OK;
}

void
bf_parquet_members_set_sparse(BfParquetMembers *m)
{
	(m->variant != NULL ? &m->variant->shared : &m->shared)->sparse = true;
}

int32_t
bf_parquet_members_batch_limit(BfParquetMembers *m)
{
	return m->variant != NULL ? bfi_variant_members_batch_limit(m->variant) : BF_BATCH_ROWS;
}

static BfStatus
in_documents(const BfParquetMembers *m, BfError *err)
{
	bf_error_column(err, m->file->tree.schema.fields[m->field].name);
	return bf_error_object(err, bf_parquet_name(m->file));
}

static BfStatus
of_variant(const BfParquetMembers *m, BfStatus status, BfError *err)
{
	return status == BF_OK ? BF_OK : in_documents(m, err);
}

/* ---- what a row group has ---- */

/* Sets *node to the member's node if *place is STORED. */
static BfStatus
find_node(BfCursor block, const BfMemberColumn *wanted, BfiMemberNode *node, BfMemberPlace *place,
		  BfError *err)
{
	BF_TRY(bfi_directory_node(&block, node, err));
	for (int32_t depth = 0; depth < wanted->n_names; depth++)
	{
		BfCursor inside = node->inside;

		*place = (node->flags & BFI_NODE_CLOSED) != 0 ? BF_MEMBER_NOWHERE : BF_MEMBER_IN_TEXT;
		do
		{
			if (bf_cursor_left(&inside) == 0)
				return BF_OK;
			BF_TRY(bfi_directory_node(&inside, node, err));
		} while (!bf_view_equal(node->name, wanted->names[depth]));
	}
	*place = BF_MEMBER_STORED;
	return BF_OK;
}

static BfStatus
find_part(BfParquetMembers *m, const BfCursor *block, BfiMemberNode node, int32_t i, BfError *err)
{
	const int wanted = (int) m->wanted[i].part;
	Part *p = &m->parts[i];

	p->has_objects = (node.flags & BFI_NODE_OBJECTS) != 0;
	if ((node.flags >> wanted & 1) == 0)
	{
		p->place = BF_MEMBER_NOWHERE;
		return BF_OK;
	}
	for (int part = 0; part <= wanted; part++)
		if ((node.flags >> part & 1) != 0)
			BF_TRY(bfi_directory_part(m->file, &node.parts, m->n_rows, part, &p->is, err));
	if (!p->is.is_constant)
		bfi_member_chunks_set(&m->chunks, block, i, wanted, &p->is);
	return BF_OK;
}

static BfStatus
find_parts(BfParquetMembers *m, int32_t rg, BfError *err)
{
	BfMemberPlace place = BF_MEMBER_IN_TEXT;
	BfiMemberNode node = {0};
	BfCursor block;

	BF_TRY(bfi_directory_block(m->file, rg, m->field, m->block, &block, err));
	for (int32_t i = 0; i < m->n_parts && bf_cursor_left(&block) > 0; i++)
	{
		const BfMemberColumn *w = &m->wanted[i];

		if (i == 0 || w->names != w[-1].names || w->n_names != w[-1].n_names)
			BF_TRY(find_node(block, w, &node, &place, err));
		m->parts[i].place = place;
		if (place == BF_MEMBER_STORED)
			BF_TRY(find_part(m, &block, node, i, err));
	}
	return BF_OK;
}

static void
forget_parts(BfParquetMembers *m)
{
	for (Part *p = m->parts; p < m->parts + m->n_parts; p++)
	{
		*p = (Part){.reading = p->reading};
		if (p->reading == NULL)
			continue;
		p->reading->column_is_open = p->reading->has_bits = false;
		p->reading->row = p->reading->value = 0;
		p->reading->constant.n = 0;
	}
}

static void
seek_variant(BfParquetMembers *m, int32_t rg)
{
	bfi_variant_members_seek(m->variant, rg);
	for (int32_t i = 0; i < m->n_parts; i++)
		m->parts[i] = (Part){.place = bfi_variant_member_place(m->variant, i),
							 .has_objects = m->variant->member_of[i]->object_def > 0};
}

BfStatus
bf_parquet_members_seek(BfParquetMembers *m, int32_t rg, BfError *err)
{
	m->n_rows = bf_parquet_row_group_rows(m->file, rg);
	if (m->variant != NULL)
	{
		seek_variant(m, rg);
		return BF_OK;
	}
	m->chunks.limits = m->file->limits;
	m->chunks.identity = m->file->identity;
	if (m->shared.index_arena != NULL)
		bf_arena_reset(m->shared.index_arena);
	forget_parts(m);
	if (find_parts(m, rg, err) == BF_OK)
		return BF_OK;
	forget_parts(m);
	return in_documents(m, err);
}

BfMemberPlace
bf_parquet_member_place(const BfParquetMembers *m, int32_t i)
{
	BF_ASSERT(i >= 0 && i < m->n_parts);
	return m->parts[i].place;
}

bool
bf_parquet_member_has_objects(const BfParquetMembers *m, int32_t i)
{
	return m->parts[i].has_objects;
}

static bool
has_chunk(const Part *p)
{
	return p->place == BF_MEMBER_STORED && !p->is.is_constant;
}

static BfType
type_of(const BfParquetMembers *m, int32_t i)
{
	return m->wanted[i].part == BF_PARQUET_DOCUMENTS ? BF_TYPE(STRING)
													 : bf_member_part_type(m->wanted[i].part);
}

bool
bf_parquet_member_stats(const BfParquetMembers *m, int32_t i, BfColumnStats *out)
{
	const Part *p = &m->parts[i];

	BF_ASSERT(p->place != BF_MEMBER_IN_TEXT);
	if (m->variant != NULL)
		return bfi_variant_member_stats(m->variant, i, out);
	*out = (BfColumnStats){.known = true};
	if (has_chunk(p))
	{
		if (!bf_parquet_row_group_stats(&m->chunks, i, (int32_t) m->wanted[i].part, out))
			return false;
	}
	else if (p->place == BF_MEMBER_STORED)
	{
		out->has_min = out->has_max = out->exact = true;
		out->min = out->max = bfi_member_constant(&p->is, type_of(m, i));
	}
	out->row_count = m->n_rows;
	out->null_count = m->n_rows - p->is.n_values;
	return true;
}

/* ---- announcing ---- */

/* A chunk's page index follows its pages. */
static BfStoreRange
chunk_range(const BfParquetMembers *m, int32_t i)
{
	BfiColumnChunk chunk;
	BfError ignored = {0};
	int64_t start;
	int64_t end;

	if (bfi_chunk_meta(&m->chunks, i, (int32_t) m->wanted[i].part, &chunk, &ignored) != BF_OK ||
		!bfi_chunk_bytes(&m->chunks, &chunk, &start, &end))
		return (BfStoreRange){0, 0};
	end += BFI_CHUNK_END_SLACK;
	if (chunk.column_index_bytes >= 0 && chunk.offset_index_bytes >= 0)
		end += (int64_t) chunk.column_index_bytes + chunk.offset_index_bytes;
	return (BfStoreRange){start, (end < m->chunks.footer.pos ? end : m->chunks.footer.pos) - start};
}

int64_t
bf_parquet_members_prefetch(const BfParquetMembers *m, const bool *wanted)
{
	BfStoreRange ranges[RANGES_MAX];
	int64_t bytes = 0;
	int32_t n = 0;

	if (m->variant != NULL)
		return bfi_variant_members_prefetch(m->variant, wanted);
	for (int32_t i = 0; i < m->n_parts; i++)
	{
		const Part *p = &m->parts[i];
		const BfStoreRange both[] = {
			{(int64_t) p->is.presence.at, (int64_t) p->is.presence.stored_bytes},
			wanted[i] && has_chunk(p) ? chunk_range(m, i) : (BfStoreRange){0, 0}};

		for (int k = 0; k < 2 && wanted[i]; k++)
		{
			ranges[n] = both[k];
			bytes += both[k].len;
			n += both[k].len > 0;
		}
		if (n > RANGES_MAX - 2 || (n > 0 && i == m->n_parts - 1))
		{
			bf_source_announce(m->file->source, ranges, n);
			n = 0;
		}
	}
	return bytes;
}

bool
bf_parquet_member_has_many_values(const BfParquetMembers *m, int32_t i)
{
	return m->variant == NULL && has_chunk(&m->parts[i]) &&
		   bf_parquet_has_many_values(&m->chunks, i, (int32_t) m->wanted[i].part);
}

/* ---- getting ready to read ---- */

static BfStatus
begin_reading(BfParquetMembers *m, Part *p, BfError *err)
{
	BfiShared *s = &m->shared;

	if (s->dense == NULL)
	{
		BF_TRY(bf_buffer_new(s->arena, m->file->limits.page_bytes_max, &m->room, err));
		BF_TRY(bfi_shared_prepare(s, err));
	}
	if (p->reading == NULL)
		BF_NEW(s->arena, p->reading, 1, err);
	return BF_OK;
}

static BfStatus
load_presence(BfParquetMembers *m, Part *p, BfError *err)
{
	Reading *r = p->reading;

	if (r->has_bits || p->is.n_values == m->n_rows)
		return BF_OK;
	if (r->bits == NULL)
		BF_TRY(bf_buffer_new(m->shared.arena, m->file->limits.page_bytes_max, &r->bits, err));
	BF_TRY(bfi_presence_read(&m->shared, &p->is, m->n_rows, m->room, r->bits, err));
	r->has_bits = true;
	return BF_OK;
}

static BfStatus
open_column(BfParquetMembers *m, int32_t i, BfError *err)
{
	Reading *r = m->parts[i].reading;
	BfiColumn *c;

	if (r->column_is_open)
		return BF_OK;
	if (r->column == NULL)
	{
		BF_NEW(m->shared.arena, c, 1, err);
		BF_TRY(bfi_column_init(m->shared.arena, c, &m->shared, (int32_t) m->wanted[i].part, err));
		r->column = c;
	}
	BF_TRY(bfi_column_open(r->column, i, err));
	r->column_is_open = true;
	return BF_OK;
}

BfStatus
bf_parquet_member_dictionary(BfParquetMembers *m, int32_t i, const BfVector **out, BfError *err)
{
	Part *p = &m->parts[i];
	BfiColumn *c;

	*out = NULL;
	if (m->variant != NULL)
		return of_variant(m, bfi_variant_member_dictionary(m->variant, i, out, err), err);
	if (!has_chunk(p))
		return BF_OK;
	if (begin_reading(m, p, err) != BF_OK || open_column(m, i, err) != BF_OK)
		return in_documents(m, err);
	c = p->reading->column;
	if (c->chunk.all_dictionary && bfi_page_dictionary(c, err) != BF_OK)
		return in_documents(m, err);
	if (c->chunk.all_dictionary && c->values.dict.n >= 0)
		*out = &c->dict.vec;
	return BF_OK;
}

/* ---- pages ---- */

/* A page has the rows from its first value to the first value of the next page. */
static BfStatus
pages_by_rows(BfParquetMembers *m, BfArena *a, Part *p, const BfParquetPages **pages, BfError *err)
{
	const BfParquetPages *by_values = *pages;
	const uint64_t *word;
	BfParquetPages *out;
	BfColumnStats *stats;
	int64_t *first_row;
	int64_t n_before = 0;

	BF_TRY(begin_reading(m, p, err));
	BF_TRY(load_presence(m, p, err));
	BF_NEW(a, out, 1, err);
	BF_NEW(a, first_row, by_values->n + 1, err);
	BF_NEW_RAW(a, stats, by_values->n, err);
	word = (const void *) p->reading->bits->data;
	for (int32_t page = 1, w = 0; page < by_values->n; page++)
	{
		uint64_t bits;

		while (n_before + __builtin_popcountll(word[w]) <= by_values->first_row[page])
			n_before += __builtin_popcountll(word[w++]);
		bits = word[w];
		for (int64_t k = n_before; k < by_values->first_row[page]; k++)
			bits &= bits - 1;
		first_row[page] = (int64_t) w * 64 + __builtin_ctzll(bits);
	}
	first_row[by_values->n] = m->n_rows;
	for (int32_t page = 0; page < by_values->n; page++)
	{
		stats[page] = by_values->stats[page];
		stats[page].row_count = first_row[page + 1] - first_row[page];
		stats[page].null_count = stats[page].row_count - by_values->stats[page].row_count;
	}
	*out = (BfParquetPages){by_values->n, first_row, stats};
	*pages = out;
	return BF_OK;
}

BfStatus
bf_parquet_member_pages(BfParquetMembers *m, BfArena *a, int32_t i, const BfParquetPages **out,
						BfError *err)
{
	Part *p = &m->parts[i];

	*out = NULL;
	if (m->variant != NULL)
		return of_variant(m, bfi_variant_member_pages(m->variant, a, i, out, err), err);
	if (!has_chunk(p))
		return BF_OK;
	if (bf_parquet_pages(&m->chunks, a, i, (int32_t) m->wanted[i].part, out, err) != BF_OK ||
		(*out != NULL && p->is.n_values < m->n_rows && pages_by_rows(m, a, p, out, err) != BF_OK))
		return in_documents(m, err);
	return BF_OK;
}

/* ---- reading ---- */

/* The values that a batch has. */
typedef struct Values
{
	int64_t first;
	int32_t n;
} Values;

/* Sets r->validity to the presence of n rows. */
static Values
values_of_rows(Reading *r, int64_t row, int32_t n)
{
	Values v = {0};

	BF_ASSERT(row >= r->row);
	while (r->row < row)
	{
		const uint32_t k = row - r->row < 64 ? (uint32_t) (row - r->row) : 64;

		r->value += __builtin_popcountll(bfi_load_bits(r->bits->data, (uint64_t) r->row, k));
		r->row += k;
	}
	memset(r->validity, 0, sizeof r->validity);
	for (int32_t at = 0; at < n; at += 64)
		r->validity[at / 64] = bfi_load_bits(r->bits->data, (uint64_t) (row + at),
											 (uint32_t) (n - at < 64 ? n - at : 64));
	v = (Values){r->value, bf_validity_count(r->validity, n)};
	r->row += n;
	r->value += v.n;
	return v;
}

/* Sets the bits of the values that wanted rows have. */
static void
wanted_values(const uint64_t *validity, const uint64_t *rows, int32_t n, uint64_t *out)
{
	int32_t n_before = 0;

	memset(out, 0, BF_VALIDITY_WORDS * sizeof *out);
	for (int32_t w = 0; w * 64 < n; w++)
	{
		for (uint64_t left = validity[w] & rows[w]; left != 0; left &= left - 1)
			bf_validity_set(
				out, n_before + __builtin_popcountll(validity[w] & ((left & -left) - 1)), true);
		n_before += __builtin_popcountll(validity[w]);
	}
}

/* It is inlined with a constant size, so each copy is one move. */
static inline void
scatter(Reading *r, int32_t n, const uint8_t *from, size_t size)
{
	uint8_t *to = memset(r->spread, 0, (size_t) n * size);

	for (size_t w = 0; w * 64 < (size_t) n; w++)
		for (uint64_t left = r->validity[w]; left != 0; left &= left - 1, from += size)
			memcpy(to + (w * 64 + (size_t) __builtin_ctzll(left)) * size, from, size);
}

/* Turns a vector of values into one of n rows. */
static void
spread(Reading *r, int32_t n, BfVector *v)
{
	const bool has_codes = v->form == BF_VEC_DICT;
	const void *dense = has_codes ? (const void *) v->codes : v->data.raw;

	if (v->n >= n / SCATTER_ROWS)
		bfi_spread(r->validity, 0, n, dense, r->spread,
				   has_codes ? sizeof *v->codes : bf_storage_size(v->storage));
	else if (has_codes)
		scatter(r, n, dense, sizeof(uint32_t));
	else if (v->storage == BF_STORE_I64)
		scatter(r, n, dense, sizeof(int64_t));
	else
		scatter(r, n, dense, sizeof(BfView));
	if (has_codes)
		v->codes = r->spread;
	else
		v->data.raw = r->spread;
	v->n = n;
	v->validity = r->validity;
	v->bounded = v->texts.views = NULL;
}

/* A text that only some rows have is a dictionary of one entry. */
static void
read_constant(BfParquetMembers *m, int32_t i, int32_t n, int32_t n_values, BfVector *out)
{
	Reading *r = m->parts[i].reading;

	if (r->constant.n == 0)
	{
		r->the_value = bfi_member_constant(&m->parts[i].is, type_of(m, i));
		r->constant = (BfVector){.type = r->the_value.type,
								 .storage = bf_type_storage(r->the_value.type),
								 .n = 1,
								 .data.raw = &r->the_value.v,
								 .dict_epoch = ++m->shared.epoch};
	}
	*out = r->constant;
	out->n = n;
	out->validity = n_values < n ? r->validity : NULL;
	if (n_values == n)
		out->form = BF_VEC_CONST;
	else if (out->storage == BF_STORE_VIEW)
	{
		out->form = BF_VEC_DICT;
		out->codes = memset(r->spread, 0, (size_t) n * sizeof *out->codes);
		out->dict = &r->constant;
	}
	else
	{
		out->data.raw = r->spread;
		for (int32_t row = 0; row < n; row++)
			out->data.i64[row] = r->the_value.v.i64;
	}
}

static BfStatus
read_chunk(BfParquetMembers *m, int32_t i, Values v, int32_t n, const uint64_t *rows, BfVector *out,
		   BfError *err)
{
	Reading *r = m->parts[i].reading;
	uint64_t of_values[BF_VALIDITY_WORDS];
	const uint64_t *wanted = rows != NULL && bfi_rows_are_sparse(rows, n) ? rows : NULL;
	int32_t first = 0;

	if (wanted != NULL && v.n < n)
	{
		wanted_values(r->validity, rows, n, of_values);
		wanted = of_values;
	}
	if (wanted != NULL && (first = bf_bits_next(wanted, v.n, 0)) < 0)
		return BF_OK;
	BF_TRY(open_column(m, i, err));
	BF_TRY(bfi_column_seek(r->column, v.first + first, err));
	BF_TRY(bfi_column_read(r->column, v.n, wanted, err));
	*out = r->column->batch.vec;
	if (v.n == n)
		return BF_OK;
	spread(r, n, out);
	for (int32_t w = 0; wanted != NULL && w < BF_VALIDITY_WORDS; w++)
		r->validity[w] &= rows[w];
	return BF_OK;
}

static BfStatus
read_part(BfParquetMembers *m, int32_t i, int64_t row, int32_t n, const uint64_t *rows,
		  BfVector *out, BfError *err)
{
	Part *p = &m->parts[i];
	Values v = {row, n};

	BF_TRY(begin_reading(m, p, err));
	BF_TRY(load_presence(m, p, err));
	if (p->reading->has_bits)
		v = values_of_rows(p->reading, row, n);
	if (v.n == 0)
		return BF_OK;
	if (v.n < n && p->reading->spread == NULL)
		BF_TRY_PTR(m->shared.arena, p->reading->spread,
				   bf_arena_alloc_array(m->shared.arena, BF_BATCH_ROWS, sizeof(BfView)), err);
	if (!p->is.is_constant)
		return read_chunk(m, i, v, n, rows, out, err);
	read_constant(m, i, n, v.n, out);
	return BF_OK;
}

BfStatus
bf_parquet_member_read(BfParquetMembers *m, int32_t i, int64_t row, int32_t n, const uint64_t *rows,
					   BfVector *out, BfError *err)
{
	BF_ASSERT(m->parts[i].place != BF_MEMBER_IN_TEXT);
	BF_ASSERT(n > 0 && n <= BF_BATCH_ROWS && row >= 0 && row + n <= m->n_rows);
	bf_vector_set_null(out, type_of(m, i), n);
	if (m->parts[i].place == BF_MEMBER_STORED && m->variant != NULL)
		return of_variant(m, bfi_variant_member_read(m->variant, i, row, n, out, err), err);
	if (m->parts[i].place == BF_MEMBER_STORED && read_part(m, i, row, n, rows, out, err) != BF_OK)
		return in_documents(m, err);
	return BF_OK;
}

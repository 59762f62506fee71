/*
 * read/readers/broker/rocketmq_reader.c: see rocketmq_reader.h.
 *
 * A message's bytes last until the next is read, so what rows need of them is copied.
 */
#include "read/readers/broker/rocketmq_reader.h"

#include "base/text.h"
#include "vec/fill.h"

/* A batch of rows ends once it has so many bytes. */
#define BATCH_BYTES ((size_t) 2 << 20)
#define VALUE_BYTES_MAX ((size_t) 1 << 30)

static BfField key_field = {.name = "element", .type = {.kind = BF_KIND_STRING}};

static BfField fields[BF_ROCKET_COLUMNS] = {
	[BF_ROCKET_TOPIC] = {.name = "topic", .type = {.kind = BF_KIND_STRING}},
	[BF_ROCKET_QUEUE_ID] = {.name = "queue_id", .type = {.kind = BF_KIND_INT32}},
	[BF_ROCKET_QUEUE_OFFSET] = {.name = "queue_offset", .type = {.kind = BF_KIND_INT64}},
	[BF_ROCKET_POSITION] = {.name = "commit_log_offset", .type = {.kind = BF_KIND_INT64}},
	[BF_ROCKET_BORN_TIME] = {.name = "born_time", .type = {.kind = BF_KIND_TIMESTAMPTZ}},
	[BF_ROCKET_STORE_TIME] = {.name = "store_time", .type = {.kind = BF_KIND_TIMESTAMPTZ}},
	[BF_ROCKET_BORN_HOST] = {.name = "born_host", .type = {.kind = BF_KIND_STRING}},
	[BF_ROCKET_STORE_HOST] = {.name = "store_host", .type = {.kind = BF_KIND_STRING}},
	[BF_ROCKET_MSG_ID] = {.name = "msg_id", .type = {.kind = BF_KIND_STRING}},
	[BF_ROCKET_UNIQ_KEY] = {.name = "uniq_key", .type = {.kind = BF_KIND_STRING}},
	[BF_ROCKET_KEY] = {.name = "key", .type = {.kind = BF_KIND_STRING}},
	[BF_ROCKET_KEYS] = {.name = "keys",
						.type = {.kind = BF_KIND_LIST},
						.n_children = 1,
						.children = &key_field},
	[BF_ROCKET_TAGS] = {.name = "tags", .type = {.kind = BF_KIND_STRING}},
	[BF_ROCKET_PROPERTIES] = {.name = "properties", .type = {.kind = BF_KIND_JSON}},
	[BF_ROCKET_BODY] = {.name = "body", .type = {.kind = BF_KIND_BINARY}},
	[BF_ROCKET_FLAG] = {.name = "flag", .type = {.kind = BF_KIND_INT32}},
	[BF_ROCKET_RECONSUME_TIMES] = {.name = "reconsume_times", .type = {.kind = BF_KIND_INT32}},
	[BF_ROCKET_SYS_FLAG] = {.name = "sys_flag", .type = {.kind = BF_KIND_INT32}},
	[BF_ROCKET_PREPARED_POSITION] = {.name = "prepared_offset", .type = {.kind = BF_KIND_INT64}},
	[BF_ROCKET_SIZE] = {.name = "size", .type = {.kind = BF_KIND_INT32}},
	[BF_ROCKET_STORED_BODY_SIZE] = {.name = "stored_body_size", .type = {.kind = BF_KIND_INT32}},
	[BF_ROCKET_BODY_CRC] = {.name = "body_crc", .type = {.kind = BF_KIND_INT32}},
};

const BfSchema bf_rocket_schema = {.n_fields = BF_ROCKET_COLUMNS, .fields = fields};

/* The properties that are columns. */
typedef struct Named
{
	BfView uniq_key;
	BfView keys;
	BfView tags;
} Named;

typedef struct RocketReader
{
	BfReader reader; /* first: what the caller has */
	BfRocketRead what;
	BfArena *arena;
	BfRocketWalk *walk;
	bool wants_body;
	bool wants_named;
	BfCodecContext *codec;
	BfBuffer *body; /* decompressed */
	BfBuffer *text; /* of one value */
	BfArena *copies;
	size_t copied_bytes;
	BfRocketMessage inner; /* of a batch: the one that came last */
	BfView inner_rest;
	int32_t n_inner_left;
	BfBatch *batch;
	int64_t *offsets;
	int64_t *times_ms;
} RocketReader;

/* ---- texts ---- */

static BfStatus
write_ipv6(BfBuffer *b, const uint8_t *address, BfError *err)
{
	int gap = -1, gap_n = 1;

	/* The first of the longest runs of zeroes is left out: RFC 5952. */
	for (int i = 0, n = 0; i < 8; i++)
	{
		n = bf_load16be(address + 2 * i) == 0 ? n + 1 : 0;
		if (n > gap_n)
		{
			gap = i - n + 1;
			gap_n = n;
		}
	}
	BF_TRY(bf_text_put(b, "[", err));
	for (int i = 0; i < 8; i += i == gap ? gap_n : 1)
		BF_TRY(i == gap ? bf_text_put(b, "::", err)
						: bf_buffer_printf(b, err, "%s%x",
										   i == 0 || (gap >= 0 && i == gap + gap_n) ? "" : ":",
										   bf_load16be(address + 2 * i)));
	return bf_text_put(b, "]:", err);
}

static BfStatus
write_host(BfBuffer *b, BfView host, BfError *err)
{
	BF_ASSERT(host.len == 4 + 4 || host.len == 16 + 4);
	if (host.len > 8)
		BF_TRY(write_ipv6(b, host.ptr, err));
	for (int i = 0; i < 4 && host.len == 8; i++)
	{
		BF_TRY(bf_text_number(b, host.ptr[i], err));
		BF_TRY(bf_buffer_u8(b, i < 3 ? '.' : ':', err));
	}
	return bf_text_number(b, bf_load32be(host.ptr + host.len - 4), err);
}

static BfStatus
write_msg_id(BfBuffer *b, const BfRocketMessage *m, BfError *err)
{
	static const char digits[] = "0123456789ABCDEF";
	uint8_t id[16 + 4 + 8];
	size_t n = m->store_host.len + 8;

	BF_ASSERT(n <= sizeof id);
	memcpy(id, m->store_host.ptr, m->store_host.len);
	bf_store64be(id + m->store_host.len, (uint64_t) m->position);
	BF_TRY(bf_buffer_reserve(b, 2 * n, err));
	for (size_t i = 0; i < n; i++)
	{
		b->data[b->len++] = (uint8_t) digits[id[i] >> 4];
		b->data[b->len++] = (uint8_t) digits[id[i] & 15];
	}
	return BF_OK;
}

static BfStatus
write_properties(BfBuffer *b, BfView properties, BfError *err)
{
	BfView name, value;

	BF_TRY(bf_buffer_u8(b, '{', err));
	for (bool first = true; bf_rocket_property_next(&properties, &name, &value); first = false)
	{
		if (!first)
			BF_TRY(bf_buffer_u8(b, ',', err));
		BF_TRY(bf_text_json(b, name, BF_JSON_REPAIR, err));
		BF_TRY(bf_buffer_u8(b, ':', err));
		BF_TRY(bf_text_json(b, value, BF_JSON_REPAIR, err));
	}
	return bf_buffer_u8(b, '}', err);
}

/* ---- values ---- */

static inline void
put_null(BfVector *v, int32_t row)
{
	v->validity = v->own_validity;
	bf_validity_set(v->validity, row, false);
}

/* ptr NULL = NULL. */
static BfStatus
put_bytes(RocketReader *r, BfVector *v, int32_t row, BfView bytes, BfError *err)
{
	v->data.view[row] = bytes;
	if (bytes.ptr == NULL)
		put_null(v, row);
	else
		BF_TRY_PTR(r->copies, v->data.view[row].ptr,
				   bf_arena_memdup(r->copies, bytes.ptr, bytes.len), err);
	r->copied_bytes += bytes.len;
	return BF_OK;
}

static BfStatus
put_text(RocketReader *r, BfRocketColumn c, const BfRocketMessage *m, BfVector *v, int32_t row,
		 BfError *err)
{
	r->text->len = 0;
	if (c == BF_ROCKET_MSG_ID && m == &r->inner)
		return put_bytes(r, v, row, (BfView){NULL, 0}, err);
	if (c == BF_ROCKET_MSG_ID)
		BF_TRY(write_msg_id(r->text, m, err));
	else if (c == BF_ROCKET_PROPERTIES)
		BF_TRY(write_properties(r->text, m->properties, err));
	else
		BF_TRY(write_host(r->text, c == BF_ROCKET_BORN_HOST ? m->born_host : m->store_host, err));
	return put_bytes(r, v, row, (BfView){r->text->data, (uint32_t) r->text->len}, err);
}

static BfStatus
put_keys(RocketReader *r, BfVector *v, int32_t row, BfView keys, BfError *err)
{
	BfView key;
	int32_t item;

	bf_fill_begin(v, row, keys.ptr != NULL);
	while (bf_rocket_key_next(&keys, &key))
	{
		BF_TRY(bf_fill_items(r->arena, v, row, 1, &item, err));
		bf_fill_begin(v->children, item, true);
		BF_TRY(put_bytes(r, v->children, item, key, err));
	}
	return BF_OK;
}

static BfStatus
put_time(const RocketReader *r, BfVector *v, int32_t row, int64_t ms, BfError *err)
{
	if (BF_LIKELY(!__builtin_mul_overflow(ms, 1000, &v->data.i64[row])))
		return BF_OK;
	if (!r->what.time_or_null)
		BF_FAIL(err, BF_ERR_VALUE, "a time of the message, %lld ms, is out of range",
				(long long) ms);
	v->data.i64[row] = 0;
	put_null(v, row);
	return BF_OK;
}

static BfStatus
put_value(RocketReader *r, int32_t i, const BfRocketMessage *m, const Named *named, BfView body,
		  BfError *err)
{
	BfRocketColumn c = (BfRocketColumn) r->what.columns[i];
	BfVector *v = &r->batch->cols[i];
	int32_t row = r->batch->n_rows;

	switch (c)
	{
		case BF_ROCKET_TOPIC: return put_bytes(r, v, row, m->topic, err);
		case BF_ROCKET_QUEUE_ID: v->data.i32[row] = m->queue_id; break;
		case BF_ROCKET_QUEUE_OFFSET: v->data.i64[row] = m->queue_offset; break;
		case BF_ROCKET_POSITION: v->data.i64[row] = m->position; break;
		case BF_ROCKET_BORN_TIME: return put_time(r, v, row, m->born_ms, err);
		case BF_ROCKET_STORE_TIME: return put_time(r, v, row, m->store_ms, err);
		case BF_ROCKET_BORN_HOST:
		case BF_ROCKET_STORE_HOST:
		case BF_ROCKET_MSG_ID:
		case BF_ROCKET_PROPERTIES: return put_text(r, c, m, v, row, err);
		case BF_ROCKET_UNIQ_KEY: return put_bytes(r, v, row, named->uniq_key, err);
		case BF_ROCKET_KEY: return put_bytes(r, v, row, named->keys, err);
		case BF_ROCKET_KEYS: return put_keys(r, v, row, named->keys, err);
		case BF_ROCKET_TAGS: return put_bytes(r, v, row, named->tags, err);
		case BF_ROCKET_BODY: return put_bytes(r, v, row, body, err);
		case BF_ROCKET_FLAG: v->data.i32[row] = m->flag; break;
		case BF_ROCKET_RECONSUME_TIMES: v->data.i32[row] = m->reconsume_times; break;
		case BF_ROCKET_SYS_FLAG: v->data.i32[row] = m->sys_flag; break;
		case BF_ROCKET_PREPARED_POSITION: v->data.i64[row] = m->prepared_position; break;
		case BF_ROCKET_SIZE:
			v->data.i32[row] = (int32_t) m->bytes.len;
			if (m == &r->inner)
				put_null(v, row);
			break;
		case BF_ROCKET_STORED_BODY_SIZE: v->data.i32[row] = (int32_t) m->body.len; break;
		case BF_ROCKET_BODY_CRC: v->data.i32[row] = (int32_t) m->body_crc; break;
		case BF_ROCKET_COLUMNS: BF_NEVER(err, true);
	}
	return BF_OK;
}

/* ---- rows ---- */

static inline bool
is_called(BfView name, const char *text)
{
	return name.len == strlen(text) && memcmp(name.ptr, text, name.len) == 0;
}

static Named
find_named(BfView properties)
{
	Named named = {{NULL, 0}, {NULL, 0}, {NULL, 0}};
	BfView name, value;

	while (bf_rocket_property_next(&properties, &name, &value))
		if (is_called(name, "UNIQ_KEY"))
			named.uniq_key = value;
		else if (is_called(name, "KEYS"))
			named.keys = value;
		else if (is_called(name, "TAGS"))
			named.tags = value;
	return named;
}

static BfStatus
put_row(RocketReader *r, const BfRocketMessage *m, BfError *err)
{
	Named named = find_named(r->wants_named ? m->properties : (BfView){NULL, 0});
	BfView body = m->body;

	BF_ASSERT(r->batch->n_rows < BF_BATCH_ROWS);
	if (r->wants_body && m != &r->inner)
		BF_TRY(bf_rocket_body(m, r->codec, r->body, &body, err));
	for (int32_t i = 0; i < r->what.n_columns; i++)
		BF_TRY(put_value(r, i, m, &named, body, err));
	r->offsets[r->batch->n_rows] = m->queue_offset;
	r->times_ms[r->batch->n_rows++] = m->store_ms;
	return BF_OK;
}

static BfStatus
put_inner(RocketReader *r, BfError *err)
{
	BF_ASSERT(r->n_inner_left > 0);
	BF_TRY(bf_rocket_batch_next(&r->inner_rest, &r->inner, err));
	BF_TRY(put_row(r, &r->inner, err));
	r->inner.queue_offset++;
	r->n_inner_left--;
	BF_DATA(err, r->n_inner_left > 0 || r->inner_rest.len == 0, -1,
			"a batch has more messages than it says");
	return BF_OK;
}

static BfStatus
put_message(RocketReader *r, const BfRocketMessage *m, BfError *err)
{
	if (!bf_rocket_is_batch(m))
		return put_row(r, m, err);
	r->inner = *m;
	BF_TRY(bf_rocket_body(m, r->codec, r->body, &r->inner_rest, err));
	return bf_rocket_n_offsets(m, &r->n_inner_left, err);
}

static BfStatus
rocket_next(BfReader *reader, const BfBatch **out, BfError *err)
{
	RocketReader *r = (RocketReader *) (void *) reader;
	BfBatch *b = r->batch;

	bf_arena_reset(r->copies);
	r->copied_bytes = 0;
	b->n_rows = 0;
	for (int32_t i = 0; i < b->n_cols; i++)
	{
		bf_vector_restore(&b->cols[i]);
		if (b->cols[i].storage != BF_STORE_NESTED)
			b->cols[i].validity = NULL;
	}
	while (b->n_rows < BF_BATCH_ROWS && r->copied_bytes < BATCH_BYTES)
	{
		const BfRocketMessage *m = &r->inner;

		if (r->n_inner_left == 0)
			BF_TRY(bf_rocket_walk_next(r->walk, &m, err));
		if (m == NULL)
			break;
		if ((m == &r->inner ? put_inner(r, err) : put_message(r, m, err)) != BF_OK)
			return bf_rocket_blame(r->what.store, m->position, err);
	}
	for (int32_t i = 0; i < b->n_cols; i++)
		bf_fill_end(&b->cols[i], b->n_rows);
	*r->what.n_rows += b->n_rows;
	*out = b->n_rows > 0 ? b : NULL;
	return BF_OK;
}

static const char *
rocket_name(const BfReader *reader)
{
	return ((const RocketReader *) (const void *) reader)->what.name;
}

BfStatus
bf_exec_rocket_reader(BfArena *a, const BfRocketRead *what, BfReader **out, BfError *err)
{
	RocketReader *r;
	BfField *wanted;

	BF_NEW(a, r, 1, err);
	*r = (RocketReader){.reader = {rocket_next, rocket_name}, .what = *what, .arena = a};
	BF_NEW(a, wanted, what->n_columns, err);
	for (int32_t i = 0; i < what->n_columns; i++)
	{
		int32_t c = what->columns[i];

		BF_ASSERT(c >= 0 && c < BF_ROCKET_COLUMNS);
		wanted[i] = fields[c];
		r->wants_body |= c == BF_ROCKET_BODY || c == BF_ROCKET_BODY_CRC;
		r->wants_named |= c >= BF_ROCKET_UNIQ_KEY && c <= BF_ROCKET_TAGS;
	}
	BF_TRY(bf_batch_new(a, wanted, what->n_columns, &r->batch, err));
	BF_NEW_RAW(a, r->offsets, BF_BATCH_ROWS, err);
	BF_NEW_RAW(a, r->times_ms, BF_BATCH_ROWS, err);
	r->batch->entry = r->offsets;
	r->batch->timestamp = r->times_ms;
	r->batch->first_row = -1;
	BF_TRY(bf_codec_context_new(a, &r->codec, err));
	BF_TRY(bf_buffer_new(a, VALUE_BYTES_MAX, &r->body, err));
	BF_TRY(bf_buffer_new(a, VALUE_BYTES_MAX, &r->text, err));
	BF_TRY(bf_arena_child(a, "values of messages", 2 * VALUE_BYTES_MAX, &r->copies, err));
	BF_TRY(bf_rocket_walk_new(what->store, &what->share, &r->walk, err));
	*out = &r->reader;
	return BF_OK;
}

/*
 * catalogs/hive/thrift.c: see thrift.h.
 */
#include "catalogs/hive/thrift.h"

#define VERSION 0x80010000U
#define KIND_CALL 1
#define KIND_REPLY 2
#define KIND_EXCEPTION 3
#define UNKNOWN_METHOD 1
#define DEPTH_MAX 32
#define RECEIVE_BYTES 65536

/* ---- walking ---- */

/* With a wire, bytes that are missing are received. */
typedef struct Walk
{
	const BfWire *wire;
	BfBuffer *received;
	BfView bytes;
	size_t at;
} Walk;

/* *out is valid until the next call. */
static BfStatus
take(Walk *w, size_t n, const uint8_t **out, BfError *err)
{
	while (w->bytes.len - w->at < n)
	{
		BfBuffer *b = w->received;
		size_t got = 0;

		BF_DATA(err, w->wire != NULL && n <= BF_THRIFT_REPLY_BYTES_MAX - w->at, (int64_t) w->at,
				"a Thrift value of %zu bytes does not fit into the reply", n);
		BF_TRY(bf_buffer_reserve(b, RECEIVE_BYTES, err));
		BF_TRY(w->wire->receive(w->wire->arg, b->data + b->len, RECEIVE_BYTES, &got, err));
		b->len += got;
		w->bytes = (BfView){b->data, (uint32_t) b->len};
	}
	*out = w->bytes.ptr + w->at;
	w->at += n;
	return BF_OK;
}

static size_t
fixed_size(BfWireType type)
{
	switch (type)
	{
		case BF_WIRE_BOOL:
		case BF_WIRE_BYTE: return 1;
		case BF_WIRE_I16: return 2;
		case BF_WIRE_I32: return 4;
		case BF_WIRE_DOUBLE:
		case BF_WIRE_I64: return 8;
		default: return 0;
	}
}

static BfStatus skip(Walk *w, BfWireType type, int depth, BfError *err);

static BfStatus
skip_struct(Walk *w, int depth, BfError *err)
{
	for (;;)
	{
		const uint8_t *p;
		BfWireType type;

		BF_TRY(take(w, 1, &p, err));
		type = (BfWireType) *p;
		if (type == BF_WIRE_STOP)
			return BF_OK;
		BF_TRY(take(w, 2, &p, err));
		BF_TRY(skip(w, type, depth, err));
	}
}

/* Each item has at least one byte, so the reply's limit bounds the count. */
static BfStatus
skip_items(Walk *w, size_t n_types, int depth, BfError *err)
{
	const uint8_t *p;
	BfWireType types[2];
	uint64_t n;

	BF_TRY(take(w, n_types + 4, &p, err));
	types[0] = (BfWireType) p[0];
	types[1] = (BfWireType) p[n_types - 1];
	n = (uint64_t) bf_load32be(p + n_types) * n_types;
	for (uint64_t i = 0; i < n; i++)
		BF_TRY(skip(w, types[i % 2], depth, err));
	return BF_OK;
}

static BfStatus
skip(Walk *w, BfWireType type, int depth, BfError *err)
{
	const uint8_t *p;

	BF_DATA(err, depth < DEPTH_MAX, (int64_t) w->at, "Thrift values are nested too deeply");
	if (fixed_size(type) > 0)
		return take(w, fixed_size(type), &p, err);
	if (type == BF_WIRE_STRUCT)
		return skip_struct(w, depth + 1, err);
	if (type == BF_WIRE_LIST || type == BF_WIRE_SET || type == BF_WIRE_MAP)
		return skip_items(w, type == BF_WIRE_MAP ? 2 : 1, depth + 1, err);
	BF_DATA(err, type == BF_WIRE_STRING, (int64_t) w->at, "Thrift has no type %d", (int) type);
	BF_TRY(take(w, 4, &p, err));
	return take(w, bf_load32be(p), &p, err);
}

/* ---- reading ---- */

static BfView
after(BfView v, size_t n)
{
	BF_ASSERT(n <= v.len);
	return (BfView){v.ptr + n, v.len - (uint32_t) n};
}

BfWireItems
bf_wire_items(BfWireValue of)
{
	size_t n_types = of.type == BF_WIRE_MAP ? 2 : 1;
	const uint8_t *p = of.bytes.ptr;

	if (of.type == BF_WIRE_STRUCT)
		return (BfWireItems){.rest = of.bytes, .n_left = -1};
	if (of.type != BF_WIRE_MAP && of.type != BF_WIRE_LIST && of.type != BF_WIRE_SET)
		return (BfWireItems){.n_left = 0};
	return (BfWireItems){.rest = after(of.bytes, n_types + 4),
						 .types = {(BfWireType) p[0], (BfWireType) p[n_types - 1]},
						 .n_left = (int64_t) bf_load32be(p + n_types) * (int64_t) n_types};
}

bool
bf_wire_next(BfWireItems *items, BfWireValue *out)
{
	BfError ignored = {0};
	Walk w = {.at = 0};

	*out = (BfWireValue){.type = BF_WIRE_STOP};
	if (items->n_left == 0 || (items->n_left < 0 && items->rest.ptr[0] == BF_WIRE_STOP))
		return false;
	if (items->n_left < 0)
	{
		out->type = (BfWireType) items->rest.ptr[0];
		items->id = (int16_t) bf_load16be(items->rest.ptr + 1);
		items->rest = after(items->rest, 3);
	}
	else
		out->type = items->types[items->n_left-- % 2];
	w.bytes = items->rest;
	if (skip(&w, out->type, 0, &ignored) != BF_OK)
		return false;
	out->bytes = (BfView){items->rest.ptr, (uint32_t) w.at};
	items->rest = after(items->rest, w.at);
	return true;
}

BfWireValue
bf_wire_field(BfWireValue of, int16_t id)
{
	BfWireItems fields = bf_wire_items(of);
	BfWireValue v;

	while (of.type == BF_WIRE_STRUCT && bf_wire_next(&fields, &v))
		if (fields.id == id)
			return v;
	return (BfWireValue){.type = BF_WIRE_STOP};
}

BfView
bf_wire_string(BfWireValue v)
{
	return v.type == BF_WIRE_STRING ? after(v.bytes, 4) : (BfView){(const uint8_t *) "", 0};
}

int64_t
bf_wire_number(BfWireValue v)
{
	if (v.type == BF_WIRE_I64)
		return (int64_t) bf_load64be(v.bytes.ptr);
	return v.type == BF_WIRE_I32 ? (int32_t) bf_load32be(v.bytes.ptr) : 0;
}

/* ---- writing ---- */

static void
put(BfWireCall *c, const void *bytes, size_t n)
{
	if (c->error.code == BF_OK)
		c->error.code = bf_buffer_append(c->bytes, bytes, n, &c->error);
}

static void
put_unsigned(BfWireCall *c, uint64_t n, size_t size)
{
	uint8_t bytes[8];

	bf_store64be(bytes, n);
	put(c, bytes + sizeof bytes - size, size);
}

static void
put_field(BfWireCall *c, int16_t id, BfWireType type)
{
	if (id != 0)
		put_unsigned(c, (uint64_t) type << 16 | (uint16_t) id, 3);
}

void
bf_wire_begin(BfWireCall *c, BfArena *a, const char *name)
{
	*c = (BfWireCall){.arena = a, .name = name};
	c->error.code = bf_buffer_new(a, BF_THRIFT_REPLY_BYTES_MAX, &c->bytes, &c->error);
	put_unsigned(c, VERSION | KIND_CALL, 4);
	bf_wire_put_text(c, 0, name);
	put_unsigned(c, 0, 4);
}

void
bf_wire_put_text(BfWireCall *c, int16_t id, const char *text)
{
	put_field(c, id, BF_WIRE_STRING);
	put_unsigned(c, strlen(text), 4);
	put(c, text, strlen(text));
}

void
bf_wire_put_number(BfWireCall *c, int16_t id, BfWireType type, int64_t n)
{
	BF_ASSERT(fixed_size(type) > 0);
	put_field(c, id, type);
	put_unsigned(c, (uint64_t) n, fixed_size(type));
}

void
bf_wire_put_value(BfWireCall *c, int16_t id, BfWireValue v)
{
	put_field(c, id, v.type);
	put(c, v.bytes.ptr, v.bytes.len);
}

void
bf_wire_put_struct(BfWireCall *c, int16_t id)
{
	put_field(c, id, BF_WIRE_STRUCT);
}

void
bf_wire_put_end(BfWireCall *c)
{
	put_unsigned(c, BF_WIRE_STOP, 1);
}

void
bf_wire_put_list(BfWireCall *c, int16_t id, BfWireType type, int32_t n)
{
	put_field(c, id, BF_WIRE_LIST);
	put_unsigned(c, (uint64_t) type << 32 | (uint32_t) n, 5);
}

void
bf_wire_put_map(BfWireCall *c, int16_t id, int32_t n)
{
	put_field(c, id, BF_WIRE_MAP);
	put_unsigned(c, BF_WIRE_STRING, 1);
	put_unsigned(c, (uint64_t) BF_WIRE_STRING << 32 | (uint32_t) n, 5);
}

/* ---- calling ---- */

/* A server that wants SASL answers with a status from 1 to 5. */
static BfStatus
read_header(Walk *w, const char *name, uint32_t *kind, BfError *err)
{
	const uint8_t *p;
	uint32_t word;

	BF_TRY(take(w, 4, &p, err));
	word = bf_load32be(p);
	if (p[0] >= 1 && p[0] <= 5)
		BF_FAIL(err, BF_ERR_UNSUPPORTED,
				"the metastore demands SASL, and Kerberos authentication is not supported");
	*kind = word & ~VERSION;
	BF_DATA(err, word == (VERSION | KIND_REPLY) || word == (VERSION | KIND_EXCEPTION), 0,
			"the answer is not a reply in Thrift's binary protocol");
	BF_TRY(take(w, 4, &p, err));
	word = bf_load32be(p);
	BF_DATA(err, word == strlen(name), 4, "the reply is not to %s", name);
	BF_TRY(take(w, (size_t) word + 4, &p, err));
	BF_DATA(err, memcmp(p, name, word) == 0, 8, "the reply is not to %s", name);
	return BF_OK;
}

BfStatus
bf_wire_call(BfWireCall *c, const BfWire *wire, BfWireValue *out, BfError *err)
{
	Walk w = {.wire = wire};
	uint32_t kind = 0;
	size_t first;
	BfView message;

	bf_wire_put_end(c);
	if (c->error.code != BF_OK)
	{
		*err = c->error;
		return err->code;
	}
	BF_TRY(bf_buffer_new(c->arena, BF_THRIFT_REPLY_BYTES_MAX + RECEIVE_BYTES, &w.received, err));
	BF_TRY(wire->send(wire->arg, (BfView){c->bytes->data, (uint32_t) c->bytes->len}, err));
	BF_TRY(read_header(&w, c->name, &kind, err));
	first = w.at;
	BF_TRY(skip(&w, BF_WIRE_STRUCT, 0, err));
	*out = (BfWireValue){BF_WIRE_STRUCT, {w.bytes.ptr + first, (uint32_t) (w.at - first)}};
	if (kind == KIND_REPLY)
		return BF_OK;
	message = bf_wire_string(bf_wire_field(*out, 1));
	BF_FAIL(err,
			bf_wire_number(bf_wire_field(*out, 2)) == UNKNOWN_METHOD ? BF_ERR_UNSUPPORTED
																	 : BF_ERR_IO,
			"the metastore failed in %s: %.*s", c->name,
			(int) (message.len < 300 ? message.len : 300), (const char *) message.ptr);
}

/*
 * log/pulsar/entry.c: see entry.h.
 */
#include "log/pulsar/entry.h"

#include "base/protobuf.h"
#include "base/text.h"

#define MAGIC_BROKER 0x0e02
#define MAGIC_CHECKSUM 0x0e01
#define MARKER_COMMIT 21
#define MARKER_ABORT 22

/* Fields of MessageIdData, BrokerEntryMetadata, MessageMetadata and SingleMessageMetadata. */
enum
{
	ID_LEDGER = BF_PROTO_NUMBER(1),
	ID_ENTRY = BF_PROTO_NUMBER(2)
};

enum
{
	BROKER_TIME = BF_PROTO_NUMBER(1),
	BROKER_INDEX = BF_PROTO_NUMBER(2)
};

enum
{
	PRODUCER = BF_PROTO_BYTES(1),
	SEQUENCE_ID = BF_PROTO_NUMBER(2),
	PUBLISH_TIME = BF_PROTO_NUMBER(3),
	PROPERTY = BF_PROTO_BYTES(4),
	REPLICATED_FROM = BF_PROTO_BYTES(5),
	KEY = BF_PROTO_BYTES(6),
	COMPRESSION = BF_PROTO_NUMBER(8),
	PLAIN_BYTES = BF_PROTO_NUMBER(9),
	BATCH_SIZE = BF_PROTO_NUMBER(11),
	EVENT_TIME = BF_PROTO_NUMBER(12),
	ENCRYPTION_KEY = BF_PROTO_BYTES(13),
	SCHEMA_VERSION = BF_PROTO_BYTES(16),
	KEY_BASE64 = BF_PROTO_NUMBER(17),
	ORDERING_KEY = BF_PROTO_BYTES(18),
	DELIVER_TIME = BF_PROTO_NUMBER(19),
	MARKER = BF_PROTO_NUMBER(20),
	TRANSACTION_LOW = BF_PROTO_NUMBER(22),
	TRANSACTION_HIGH = BF_PROTO_NUMBER(23),
	NULL_VALUE = BF_PROTO_NUMBER(25),
	CHUNK_UUID = BF_PROTO_BYTES(26),
	CHUNKS = BF_PROTO_NUMBER(27),
	CHUNKS_BYTES = BF_PROTO_NUMBER(28),
	CHUNK_NUMBER = BF_PROTO_NUMBER(29),
	NULL_KEY = BF_PROTO_NUMBER(30),
	KEPT = BF_PROTO_NUMBER(31),
	KEPT_PACKED = BF_PROTO_BYTES(31)
};

enum
{
	SINGLE_PROPERTY = BF_PROTO_BYTES(1),
	SINGLE_KEY = BF_PROTO_BYTES(2),
	SINGLE_VALUE_BYTES = BF_PROTO_NUMBER(3),
	SINGLE_COMPACTED_OUT = BF_PROTO_NUMBER(4),
	SINGLE_EVENT_TIME = BF_PROTO_NUMBER(5),
	SINGLE_KEY_BASE64 = BF_PROTO_NUMBER(6),
	SINGLE_ORDERING_KEY = BF_PROTO_BYTES(7),
	SINGLE_SEQUENCE_ID = BF_PROTO_NUMBER(8),
	SINGLE_NULL_VALUE = BF_PROTO_NUMBER(9),
	SINGLE_NULL_KEY = BF_PROTO_NUMBER(10)
};

static const BfCodec codecs[] = {BF_CODEC_NONE, BF_CODEC_LZ4_RAW, BF_CODEC_GZIP, BF_CODEC_ZSTD,
								 BF_CODEC_SNAPPY};

struct BfPulsarUnpacker
{
	BfCodecContext *codec;
	BfBuffer *ended; /* a deflate stream that was given its end */
	BfBuffer *plain;
	BfBuffer *kept;				/* int32_t: indexes of a batch that has lost messages; or empty */
	const BfPulsarEntry *entry; /* borrowed */
	BfCursor rest;				/* of the payload */
	int32_t at;
	int32_t n; /* messages in the payload */
	BfPulsarMessage message;
};

/* ---- entries ---- */

static bool
take_magic(BfCursor *c, uint16_t magic)
{
	if (bf_cursor_left(c) < 2 || bf_load16be(c->pos) != magic)
		return false;
	c->pos += 2;
	return true;
}

static BfStatus
take_sized(BfCursor *c, BfView *out, BfError *err)
{
	BF_TRY(bf_cursor_u32be(c, &out->len, err));
	return bf_cursor_take(c, out->len, &out->ptr, err);
}

/* No magic begins with a zero, and no MessageMetadata with a number. */
static bool
is_wrapped(BfView bytes)
{
	return bytes.len > 4 && bytes.ptr[0] == 0 && bytes.ptr[4] == ID_LEDGER;
}

static BfStatus
unwrap(BfCursor *c, BfPulsarId *origin, BfError *err)
{
	BfView id, inner;

	BF_TRY(take_sized(c, &id, err));
	BF_TRY(take_sized(c, &inner, err));
	for (BfCursor fields = bf_cursor(id.ptr, id.len, 0); bf_cursor_left(&fields) > 0;)
	{
		BfProtoField f;

		BF_TRY(bf_proto_next(&fields, &f, err));
		if (f.tag == ID_LEDGER)
			origin->ledger = (int64_t) f.number;
		else if (f.tag == ID_ENTRY)
			origin->entry = (int64_t) f.number;
	}
	BF_DATA(err, bf_cursor_left(c) == 0 && origin->ledger >= 0 && origin->entry >= 0, -1,
			"it is no entry of a compacted topic");
	*c = bf_cursor(inner.ptr, inner.len, 0);
	return BF_OK;
}

static BfStatus
parse_broker(BfView bytes, BfPulsarMessage *m, BfError *err)
{
	BfCursor c = bf_cursor(bytes.ptr, bytes.len, 0);

	while (bf_cursor_left(&c) > 0)
	{
		BfProtoField f;

		BF_TRY(bf_proto_next(&c, &f, err));
		if (f.tag == BROKER_TIME)
			m->broker_ms = f.number;
		else if (f.tag == BROKER_INDEX)
			m->broker_index = (int64_t) f.number;
	}
	return BF_OK;
}

static void
take_field(BfPulsarEntry *e, const BfProtoField *f)
{
	BfPulsarMessage *m = &e->common;

	switch (f->tag)
	{
		case PRODUCER: m->producer = f->bytes; break;
		case SEQUENCE_ID: m->sequence_id = (int64_t) f->number; break;
		case PUBLISH_TIME: m->publish_ms = f->number; break;
		case REPLICATED_FROM: m->replicated_from = f->bytes; break;
		case KEY: m->key = f->bytes; break;
		case COMPRESSION: e->compression = f->number; break;
		case PLAIN_BYTES: e->plain_bytes = f->number; break;
		case BATCH_SIZE:
			e->batched = true;
			m->batch_size = f->number <= INT32_MAX ? (int32_t) f->number : -1;
			break;
		case EVENT_TIME: m->event_ms = f->number; break;
		case ENCRYPTION_KEY: e->encrypted = true; break;
		case SCHEMA_VERSION: m->schema_version = f->bytes; break;
		case KEY_BASE64: m->key_base64 = f->number != 0; break;
		case ORDERING_KEY: m->ordering_key = f->bytes; break;
		case DELIVER_TIME: m->deliver_ms = f->number; break;
		case MARKER:
			e->role = f->number == MARKER_COMMIT  ? BF_PULSAR_COMMIT
					  : f->number == MARKER_ABORT ? BF_PULSAR_ABORT
												  : BF_PULSAR_OTHER_MARKER;
			break;
		case TRANSACTION_LOW:
		case TRANSACTION_HIGH:
			e->in_transaction = true;
			e->transaction[f->tag == TRANSACTION_LOW] = f->number;
			break;
		case NULL_VALUE: e->null_value = f->number != 0; break;
		case CHUNK_UUID: e->chunk.uuid = f->bytes; break;
		case CHUNKS: e->chunk.of = f->number; break;
		case CHUNKS_BYTES: e->chunk.bytes = f->number; break;
		case CHUNK_NUMBER: e->chunk.number = f->number; break;
		case NULL_KEY: e->null_key = f->number != 0; break;
		case KEPT:
		case KEPT_PACKED: e->lists_kept = true; break;
		default: break;
	}
}

BfStatus
bf_pulsar_entry_parse(BfView bytes, BfPulsarId id, BfPulsarEntry *e, BfError *err)
{
	BfCursor c = bf_cursor(bytes.ptr, bytes.len, 0);
	BfView broker;
	uint32_t checksum;

	BF_ASSERT(id.ledger >= 0 && id.entry >= 0);
	*e = (BfPulsarEntry){.common = {.id = id,
									.first_chunk = {-1, -1},
									.origin = {-1, -1},
									.batch_index = -1,
									.broker_index = -1}};
	if (is_wrapped(bytes))
		BF_TRY(unwrap(&c, &e->common.origin, err));
	if (take_magic(&c, MAGIC_BROKER))
	{
		BF_TRY(take_sized(&c, &broker, err));
		BF_TRY(parse_broker(broker, &e->common, err));
	}
	if (take_magic(&c, MAGIC_CHECKSUM))
	{
		BF_TRY(bf_cursor_u32be(&c, &checksum, err));
		BF_DATA(err, checksum == bf_crc32c(c.pos, bf_cursor_left(&c)), -1,
				"its checksum does not match");
	}
	BF_TRY(take_sized(&c, &e->common.metadata, err));
	e->payload = (BfView){c.pos, (uint32_t) bf_cursor_left(&c)};
	for (c = bf_cursor(e->common.metadata.ptr, e->common.metadata.len, 0); bf_cursor_left(&c) > 0;)
	{
		BfProtoField f;

		BF_TRY(bf_proto_next(&c, &f, err));
		take_field(e, &f);
	}
	/* Compaction copies what is committed, and no markers. */
	e->in_transaction &= e->common.origin.ledger < 0;
	BF_DATA(err, e->common.producer.ptr != NULL, -1, "its metadata names no producer");
	BF_DATA(err, e->common.batch_size >= 0, -1, "its batch has a negative size");
	BF_DATA(err, e->chunk.of < 2 || (e->chunk.of <= INT32_MAX && e->chunk.number < e->chunk.of), -1,
			"it is chunk %lld of %lld", (long long) e->chunk.number, (long long) e->chunk.of);
	return BF_OK;
}

/* ---- payloads ---- */

BfStatus
bf_pulsar_unpacker_new(BfArena *a, BfPulsarUnpacker **out, BfError *err)
{
	BfPulsarUnpacker *u;

	BF_NEW(a, u, 1, err);
	BF_TRY(bf_codec_context_new(a, &u->codec, err));
	BF_TRY(bf_buffer_new(a, BF_PULSAR_BYTES_MAX, &u->ended, err));
	BF_TRY(bf_buffer_new(a, BF_PULSAR_BYTES_MAX, &u->plain, err));
	BF_TRY(bf_buffer_new(a, BF_PULSAR_BYTES_MAX, &u->kept, err));
	*out = u;
	return BF_OK;
}

/* The Java client flushes its zlib stream and never ends it. No Adler-32 looks like a flush. */
static BfStatus
end_zlib_stream(BfPulsarUnpacker *u, BfCodec *codec, BfView *bytes, BfError *err)
{
	static const uint8_t last_block[] = {0x03, 0x00};
	const uint32_t header = 2, flush = 0x0000ffff;

	if (bytes->len < header + sizeof flush ||
		bf_load32be(bytes->ptr + bytes->len - sizeof flush) != flush)
		return BF_OK;
	BF_ASSERT(*codec == BF_CODEC_GZIP);
	u->ended->len = 0;
	BF_TRY(bf_buffer_append(u->ended, bytes->ptr + header, bytes->len - header, err));
	BF_TRY(bf_buffer_append(u->ended, last_block, sizeof last_block, err));
	*bytes = (BfView){u->ended->data, (uint32_t) u->ended->len};
	*codec = BF_CODEC_DEFLATE;
	return BF_OK;
}

static BfStatus
decompress(BfPulsarUnpacker *u, const BfPulsarEntry *e, BfView *bytes, BfError *err)
{
	BfCodec codec;

	if (e->compression >= sizeof codecs / sizeof *codecs)
		BF_FAIL(err, BF_ERR_UNSUPPORTED, "compression number %lld is not known",
				(long long) e->compression);
	codec = codecs[e->compression];
	if (codec == BF_CODEC_NONE)
		return BF_OK;
	if (e->plain_bytes >= BF_PULSAR_BYTES_MAX)
		BF_FAIL(err, BF_ERR_LIMIT, "decompressed it would have %zu bytes or more",
				BF_PULSAR_BYTES_MAX);
	if (codec == BF_CODEC_GZIP)
		BF_TRY(end_zlib_stream(u, &codec, bytes, err));
	BF_TRY(bf_buffer_reserve(u->plain, e->plain_bytes + 1, err));
	BF_ASSERT(u->plain->data != NULL && u->plain->len == 0);
	BF_TRY(bf_decompress_exact(u->codec, codec, bytes->ptr, bytes->len, u->plain->data,
							   e->plain_bytes, err));
	*bytes = (BfView){u->plain->data, (uint32_t) e->plain_bytes};
	return BF_OK;
}

/* ---- batches ---- */

/* What a message of a batch does not say itself is the batch's, but for keys and properties. */
static BfStatus
take_single(const BfPulsarEntry *e, BfCursor *rest, BfPulsarMessage *m, bool *compacted_out,
			BfError *err)
{
	bool null_value = e->null_value, null_key = false;
	uint64_t value_bytes = UINT64_MAX;

	BF_ASSERT(e->batched);
	*m = e->common;
	m->key = m->ordering_key = (BfView){NULL, 0};
	m->key_base64 = *compacted_out = false;
	BF_TRY(take_sized(rest, &m->metadata, err));
	for (BfCursor c = bf_cursor(m->metadata.ptr, m->metadata.len, 0); bf_cursor_left(&c) > 0;)
	{
		BfProtoField f;

		BF_TRY(bf_proto_next(&c, &f, err));
		switch (f.tag)
		{
			case SINGLE_KEY: m->key = f.bytes; break;
			case SINGLE_VALUE_BYTES: value_bytes = f.number; break;
			case SINGLE_COMPACTED_OUT: *compacted_out = f.number != 0; break;
			case SINGLE_EVENT_TIME: m->event_ms = f.number; break;
			case SINGLE_KEY_BASE64: m->key_base64 = f.number != 0; break;
			case SINGLE_ORDERING_KEY: m->ordering_key = f.bytes; break;
			case SINGLE_SEQUENCE_ID: m->sequence_id = (int64_t) f.number; break;
			case SINGLE_NULL_VALUE: null_value = f.number != 0; break;
			case SINGLE_NULL_KEY: null_key = f.number != 0; break;
			default: break;
		}
	}
	BF_DATA(err, value_bytes <= bf_cursor_left(rest), -1, "a message is longer than its batch");
	m->value = null_value ? (BfView){NULL, 0} : (BfView){rest->pos, (uint32_t) value_bytes};
	rest->pos += value_bytes;
	if (null_key)
		m->key = (BfView){NULL, 0};
	return BF_OK;
}

static BfStatus
keep(BfPulsarUnpacker *u, uint64_t index, int32_t *last, BfError *err)
{
	BF_DATA(err, index < (uint64_t) u->entry->common.batch_size && (int32_t) index > *last, -1,
			"compaction is said to have kept message %lld of its batch", (long long) index);
	*last = (int32_t) index;
	return bf_buffer_append(u->kept, last, sizeof *last, err);
}

/* Where the kept ones are listed the others may have left a stub each, or nothing. */
static BfStatus
list_kept(BfPulsarUnpacker *u, BfError *err)
{
	BfView metadata = u->entry->common.metadata;
	int32_t last = -1;
	int32_t n = 0;
	bool compacted_out;

	BF_ASSERT(u->kept->len == 0);
	for (BfCursor c = u->rest; bf_cursor_left(&c) > 0; n++)
		BF_TRY(take_single(u->entry, &c, &u->message, &compacted_out, err));
	if (n == u->n)
		return BF_OK;
	for (BfCursor c = bf_cursor(metadata.ptr, metadata.len, 0); bf_cursor_left(&c) > 0;)
	{
		BfProtoField f;

		BF_TRY(bf_proto_next(&c, &f, err));
		if (f.tag == KEPT)
			BF_TRY(keep(u, f.number, &last, err));
		for (BfCursor packed = bf_cursor(f.bytes.ptr, f.bytes.len, 0);
			 f.tag == KEPT_PACKED && bf_cursor_left(&packed) > 0;)
		{
			BF_TRY(bf_proto_number(&packed, &f.number, err));
			BF_TRY(keep(u, f.number, &last, err));
		}
	}
	u->n = (int32_t) (u->kept->len / sizeof last);
	return BF_OK;
}

BfStatus
bf_pulsar_unpack(BfPulsarUnpacker *u, const BfPulsarEntry *e, BfError *err)
{
	BfView bytes = e->payload;

	BF_ASSERT(e->role == BF_PULSAR_DATA && bytes.ptr != NULL);
	u->entry = NULL;
	if (e->encrypted)
		BF_FAIL(err, BF_ERR_UNSUPPORTED, "it is encrypted; end-to-end encryption is not supported");
	BF_TRY(decompress(u, e, &bytes, err));
	u->entry = e;
	u->rest = bf_cursor(bytes.ptr, bytes.len, 0);
	u->kept->len = 0;
	u->at = 0;
	u->n = e->batched ? e->common.batch_size : 1;
	return e->batched && e->lists_kept ? list_kept(u, err) : BF_OK;
}

static void
take_only_message(BfPulsarUnpacker *u)
{
	BfPulsarMessage *m = &u->message;

	BF_ASSERT(!u->entry->batched && u->n == 1);
	*m = u->entry->common;
	if (!u->entry->null_value)
		m->value = (BfView){u->rest.pos, (uint32_t) bf_cursor_left(&u->rest)};
	if (u->entry->null_key)
		m->key = (BfView){NULL, 0};
	u->entry = NULL;
}

BfStatus
bf_pulsar_unpack_next(BfPulsarUnpacker *u, const BfPulsarMessage **out, BfError *err)
{
	BfPulsarMessage *m = &u->message;

	*out = u->entry != NULL ? m : NULL;
	if (u->entry == NULL)
		return BF_OK;
	if (!u->entry->batched)
	{
		take_only_message(u);
		return BF_OK;
	}
	while (u->at < u->n)
	{
		bool compacted_out;

		BF_TRY(take_single(u->entry, &u->rest, m, &compacted_out, err));
		m->batch_index = u->at++;
		if (u->kept->len > 0)
			memcpy(&m->batch_index, u->kept->data + (size_t) m->batch_index * sizeof(int32_t),
				   sizeof(int32_t));
		BF_ASSERT(m->batch_index >= 0 && m->batch_index < m->batch_size);
		/* The broker's is that of the last message. */
		if (m->broker_index >= 0)
			m->broker_index -= m->batch_size - 1 - m->batch_index;
		if (!compacted_out)
			return BF_OK;
	}
	BF_DATA(err, bf_cursor_left(&u->rest) == 0, -1, "bytes follow the last message of its batch");
	u->entry = NULL;
	*out = NULL;
	return BF_OK;
}

BfStatus
bf_pulsar_properties_json(const BfPulsarMessage *m, BfBuffer *out, BfError *err)
{
	uint64_t tag = m->batch_index >= 0 ? SINGLE_PROPERTY : PROPERTY;
	const char *before = "";

	BF_ASSERT(m->metadata.ptr != NULL && m->batch_index < m->batch_size);
	BF_TRY(bf_text_put(out, "{", err));
	for (BfCursor c = bf_cursor(m->metadata.ptr, m->metadata.len, 0); bf_cursor_left(&c) > 0;)
	{
		BfProtoField f;
		BfView name, value;

		BF_TRY(bf_proto_next(&c, &f, err));
		if (f.tag != tag)
			continue;
		BF_TRY(bf_proto_pair(f.bytes, &name, &value, err));
		BF_TRY(bf_text_put(out, before, err));
		BF_TRY(bf_text_json(out, name, BF_JSON_REPAIR, err));
		BF_TRY(bf_text_put(out, ":", err));
		BF_TRY(bf_text_json(out, value, BF_JSON_REPAIR, err));
		before = ",";
	}
	return bf_text_put(out, "}", err);
}

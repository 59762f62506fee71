/* Old messages as batches; see legacy.h. */
#include "log/kafka/legacy.h"

#include <xxhash.h>

#include "log/rangeset.h"

#define AT_CRC 12
#define AT_MAGIC 16
#define ATTRIBUTE_CODEC 0x07
#define ATTRIBUTE_LOG_APPEND_TIME 0x08

_Static_assert(AT_MAGIC + 2 + 4 + 4 == BF_LEGACY_BYTES_MIN, "v0 without key and value");

typedef struct Message
{
	int64_t offset;
	int64_t timestamp;
	uint8_t magic;
	uint8_t attributes;
	BfView key; /* ptr = NULL: null */
	BfView value;
} Message;

bool
bf_legacy_intact(const uint8_t *p, size_t n)
{
	return n >= BF_LEGACY_BYTES_MIN &&
		   bf_crc32(p + AT_MAGIC, n - AT_MAGIC) == bf_load32be(p + AT_CRC);
}

static BfStatus
take_bytes(BfCursor *c, BfView *out, BfError *err)
{
	BF_TRY(bf_cursor_u32be(c, &out->len, err));
	if (out->len != UINT32_MAX)
		return bf_cursor_take(c, out->len, &out->ptr, err);
	*out = (BfView){NULL, 0};
	return BF_OK;
}

static BfStatus
take_message(BfCursor *set, Message *m, BfError *err)
{
	uint64_t offset, time = UINT64_MAX;
	BfView body;
	BfCursor c;

	BF_TRY(bf_cursor_u64be(set, &offset, err));
	BF_TRY(take_bytes(set, &body, err));
	BF_DATA(err, offset <= BF_ENTRY_MAX, -1, "the offset of a message is out of range");
	BF_DATA(err, body.len >= BF_LEGACY_BYTES_MIN - AT_CRC, -1, "a message is too short");
	m->magic = body.ptr[4];
	m->attributes = body.ptr[5];
	BF_DATA(err, m->magic < 2, -1, "magic byte %d is not that of a message", m->magic);
	c = bf_cursor(body.ptr + 6, body.len - 6, 0);
	if (m->magic == 1)
		BF_TRY(bf_cursor_u64be(&c, &time, err));
	m->offset = (int64_t) offset;
	m->timestamp = (int64_t) time;
	BF_TRY(take_bytes(&c, &m->key, err));
	BF_TRY(take_bytes(&c, &m->value, err));
	BF_DATA(err, c.pos == c.end, -1, "there are bytes after the value of a message");
	return BF_OK;
}

static size_t
put_length(uint8_t *p, BfView v)
{
	BF_ASSERT(v.ptr != NULL || v.len == 0);
	return bf_put_uvarint(p, bf_zigzag(v.ptr != NULL ? (int64_t) v.len : -1));
}

/* Makes it the batch's last record. */
static BfStatus
add_record(BfBatchHeader *h, const Message *m, BfBuffer *out, BfError *err)
{
	uint8_t head[1 + 10 + 5 + 5] = {0}, middle[5];
	size_t n_head = 1, n_middle = put_length(middle, m->value);
	int64_t later;

	if (h->n_records++ == 0)
	{
		h->base_offset = m->offset;
		h->base_timestamp = h->max_timestamp = m->timestamp;
	}
	BF_DATA(err, m->offset > h->last_offset && m->offset - h->base_offset <= INT32_MAX, -1,
			"the offsets of compressed messages do not ascend, or are too far apart");
	BF_DATA(err, !__builtin_sub_overflow(m->timestamp, h->base_timestamp, &later), -1,
			"the timestamp of a message is out of range");
	h->last_offset = m->offset;
	if (m->timestamp > h->max_timestamp)
		h->max_timestamp = m->timestamp;
	n_head += bf_put_uvarint(head + n_head, bf_zigzag(later));
	n_head += bf_put_uvarint(head + n_head, bf_zigzag(m->offset - h->base_offset));
	n_head += put_length(head + n_head, m->key);
	BF_ASSERT(n_head <= sizeof head && n_middle <= sizeof middle);
	BF_TRY(bf_buffer_uvarint(out, 2 * (n_head + m->key.len + n_middle + m->value.len + 1), err));
	BF_TRY(bf_buffer_append(out, head, n_head, err));
	BF_TRY(bf_buffer_append(out, m->key.ptr, m->key.len, err));
	BF_TRY(bf_buffer_append(out, middle, n_middle, err));
	BF_TRY(bf_buffer_append(out, m->value.ptr, m->value.len, err));
	return bf_buffer_u8(out, 0, err);
}

/* Under v0 the checksum of a frame's descriptor was taken over the wrong bytes. The message's own
 * has vouched for them, so a copy gets the one that the library expects. */
static BfStatus
mend_lz4(BfView *frame, BfBuffer *copy, BfError *err)
{
	size_t at = frame->len > 4 && (frame->ptr[4] & 0x08) != 0 ? 14 : 6;

	BF_ASSERT(copy->len == 0);
	BF_DATA(err, frame->len > at, -1, "an LZ4 frame is cut off");
	BF_TRY(bf_buffer_append(copy, frame->ptr, frame->len, err));
	copy->data[at] = (uint8_t) (XXH32(copy->data + 4, at - 4, 0) >> 8);
	frame->ptr = copy->data;
	return BF_OK;
}

static BfStatus
unwrap(BfCodecContext *ctx, Message *wrapper, BfBuffer *scratch, BfBuffer *records,
	   BfBatchHeader *h, BfError *err)
{
	BF_ASSERT(h->codec != BF_CODEC_NONE && h->n_records == 0);
	BF_DATA(err, wrapper->value.len > 0, -1, "a compressed message has no value");
	if (wrapper->magic == 0 && h->codec == BF_CODEC_LZ4_FRAME)
		BF_TRY(mend_lz4(&wrapper->value, records, err));
	BF_TRY(
		bf_decompress_append(ctx, h->codec, wrapper->value.ptr, wrapper->value.len, scratch, err));
	BF_DATA(err, scratch->len > 0, -1, "a compressed message has no messages");
	records->len = 0;
	for (BfCursor c = bf_cursor(scratch->data, scratch->len, 0); c.pos != c.end;)
	{
		Message m;

		BF_TRY(bf_check_cancel(records->host, err));
		BF_TRY(take_message(&c, &m, err));
		BF_DATA(err, (m.attributes & ATTRIBUTE_CODEC) == 0, -1, "a message is compressed twice");
		if (h->log_append_time)
			m.timestamp = wrapper->timestamp;
		BF_TRY(add_record(h, &m, records, err));
	}
	/* Some clients left the wrapper's offset at 0. */
	if (wrapper->magic == 1 && wrapper->offset == 0)
		return BF_OK;
	BF_DATA(err,
			wrapper->magic == 1 ? h->last_offset <= wrapper->offset
								: h->last_offset == wrapper->offset,
			-1, "the message at offset %lld holds messages up to %lld", (long long) wrapper->offset,
			(long long) h->last_offset);
	h->base_offset += wrapper->offset - h->last_offset;
	h->last_offset = wrapper->offset;
	return BF_OK;
}

static BfStatus
convert(BfCodecContext *ctx, BfCursor c, BfBuffer *scratch, BfBuffer *records, BfBatchHeader *h,
		BfError *err)
{
	static const BfCodec codecs[] = {BF_CODEC_NONE, BF_CODEC_GZIP, BF_CODEC_SNAPPY_XERIAL,
									 BF_CODEC_LZ4_FRAME};
	Message m;
	unsigned codec;

	BF_TRY(take_message(&c, &m, err));
	codec = m.attributes & ATTRIBUTE_CODEC;
	BF_DATA(err, codec < sizeof codecs / sizeof *codecs, -1, "message format v%d has no codec %u",
			m.magic, codec);
	h->codec = codecs[codec];
	h->attributes = m.attributes;
	h->log_append_time = m.magic == 1 && (m.attributes & ATTRIBUTE_LOG_APPEND_TIME) != 0;
	return codec == 0 ? add_record(h, &m, records, err) : unwrap(ctx, &m, scratch, records, h, err);
}

BfStatus
bf_legacy_convert(BfCodecContext *ctx, const uint8_t *p, size_t n, int64_t position,
				  BfBuffer *scratch, BfBuffer *records, BfBatchHeader *out, BfError *err)
{
	BfStatus status;

	BF_ASSERT(scratch != records && n <= BF_BATCH_BYTES_MAX);
	BF_DATA(err, bf_legacy_intact(p, n), position, "the checksum of a message is wrong");
	*out = (BfBatchHeader){.total_bytes = (int32_t) n,
						   .last_offset = -1,
						   .crc = bf_load32be(p + AT_CRC),
						   .leader_epoch = -1,
						   .producer_id = -1,
						   .producer_epoch = -1,
						   .base_sequence = -1};
	scratch->len = records->len = 0;
	status = convert(ctx, bf_cursor(p, n, position), scratch, records, out, err);
	if (status != BF_OK)
	{
		err->offset = position;
		return status;
	}
	BF_ASSERT(out->n_records > 0 && out->base_offset >= 0);
	BF_ASSERT(out->n_records - 1 <= out->last_offset - out->base_offset);
	out->converted = (BfView){records->data, (uint32_t) records->len};
	return BF_OK;
}

/*
 * log/rocketmq/message.c: see message.h.
 */
#include "log/rocketmq/message.h"

#include "base/ascii.h"
#include "base/text.h"

#define COMPRESSED 0x01
#define BORN_IPV6 0x10
#define STORE_IPV6 0x20
#define TAKES_SEVERAL 0x80

#define SYS_FLAG_AT 36
#define BODY_LENGTH_AT 84 /* with IPv4 */
#define IPV6_MORE 12u
/* Topic and properties with their lengths. */
#define BEHIND_BODY_BYTES_MAX (2u * (2 + UINT16_MAX))
#define CRC_MASK UINT32_C(0x7fffffff)

static const char whole_crc[] = "__CRC32#\1";
#define WHOLE_CRC_DIGITS 10
#define WHOLE_CRC_BYTES ((uint32_t) sizeof whole_crc + WHOLE_CRC_DIGITS)

_Static_assert(WHOLE_CRC_BYTES == 20, "name, digits and two separators");
_Static_assert(BODY_LENGTH_AT + 4 + 1 + 2 == BF_ROCKET_MESSAGE_BYTES_MIN, "three lengths follow");

static inline uint32_t
more_for(const uint8_t *message, uint32_t ipv6)
{
	return (bf_load32be(message + SYS_FLAG_AT) & ipv6) != 0 ? IPV6_MORE : 0;
}

static inline uint32_t
body_length_at(const uint8_t *message)
{
	return BODY_LENGTH_AT + more_for(message, BORN_IPV6) + more_for(message, STORE_IPV6);
}

static inline BfView
take(BfView *rest, uint32_t n)
{
	BfView taken = {rest->ptr, n};

	BF_ASSERT(n <= rest->len);
	*rest = (BfView){rest->ptr + n, rest->len - n};
	return taken;
}

/* Bytes behind their length, which has 1, 2 or 4 bytes. */
static inline bool
take_counted(BfView *rest, uint32_t width, BfView *out)
{
	const uint8_t *p;
	uint32_t n;

	if (rest->len < width)
		return false;
	p = take(rest, width).ptr;
	n = width == 4 ? bf_load32be(p) : width == 2 ? bf_load16be(p) : *p;
	if (n > rest->len)
		return false;
	*out = take(rest, n);
	return true;
}

BfStatus
bf_rocket_message_size(BfView head, int64_t position, uint32_t *size, BfError *err)
{
	uint64_t body_end;
	int64_t own;

	BF_DATA(err, head.len < 8 || bf_rocket_is_magic(bf_load32be(head.ptr + 4)), -1,
			"there is no message: its magic number is %08X", bf_load32be(head.ptr + 4));
	BF_DATA(err,
			head.len >= BF_ROCKET_MESSAGE_BYTES_MIN && head.len >= body_length_at(head.ptr) + 4, -1,
			"the file ends inside of a message");
	own = (int64_t) bf_load64be(head.ptr + BF_ROCKET_POSITION_AT);
	BF_DATA(err, own == position, -1, "the message at position %lld says that it is at %lld",
			(long long) position, (long long) own);
	*size = bf_load32be(head.ptr);
	body_end =
		(uint64_t) body_length_at(head.ptr) + 4 + bf_load32be(head.ptr + body_length_at(head.ptr));
	BF_DATA(err,
			*size <= INT32_MAX && *size > body_end && *size - body_end <= BEHIND_BODY_BYTES_MAX, -1,
			"the parts of a message do not add up to its %u bytes", *size);
	return BF_OK;
}

BfStatus
bf_rocket_message_parse(BfView bytes, BfRocketMessage *m, BfError *err)
{
	const uint8_t *p = bytes.ptr;
	BfView rest = bytes;

	BF_DATA(err, bytes.len >= BF_ROCKET_MESSAGE_BYTES_MIN && bytes.len >= body_length_at(p), -1,
			"a message has only %u bytes", bytes.len);
	m->bytes = bytes;
	m->body_crc = bf_load32be(p + 8);
	m->queue_id = (int32_t) bf_load32be(p + 12);
	m->flag = (int32_t) bf_load32be(p + 16);
	m->queue_offset = (int64_t) bf_load64be(p + 20);
	m->position = (int64_t) bf_load64be(p + BF_ROCKET_POSITION_AT);
	m->sys_flag = (int32_t) bf_load32be(p + SYS_FLAG_AT);
	take(&rest, SYS_FLAG_AT + 4);
	m->born_ms = (int64_t) bf_load64be(take(&rest, 8).ptr);
	m->born_host = take(&rest, 8 + more_for(p, BORN_IPV6));
	m->store_ms = (int64_t) bf_load64be(take(&rest, 8).ptr);
	m->store_host = take(&rest, 8 + more_for(p, STORE_IPV6));
	m->reconsume_times = (int32_t) bf_load32be(take(&rest, 4).ptr);
	m->prepared_position = (int64_t) bf_load64be(take(&rest, 8).ptr);
	BF_ASSERT(rest.ptr == p + body_length_at(p));
	BF_DATA(err,
			take_counted(&rest, 4, &m->body) &&
				take_counted(&rest, bf_load32be(p + 4) == BF_ROCKET_MAGIC_V2 ? 2 : 1, &m->topic) &&
				take_counted(&rest, 2, &m->properties) && rest.len == 0,
			-1, "the parts of a message do not add up to its %u bytes", bytes.len);
	BF_DATA(err, m->topic.len > 0 && m->topic.ptr[m->topic.len - 1] != 0, -1,
			"a message has no topic");
	BF_DATA(err,
			m->queue_id >= 0 && m->queue_offset >= 0 && m->queue_offset < INT64_MAX - INT32_MAX, -1,
			"a message has offset %lld in queue %d", (long long) m->queue_offset, m->queue_id);
	return BF_OK;
}

BfStatus
bf_rocket_check_body(const BfRocketMessage *m, BfError *err)
{
	uint32_t crc = bf_crc32(m->body.ptr, m->body.len) & CRC_MASK;

	BF_DATA(err, crc == m->body_crc, -1, "the body of a message has checksum %08X, not %08X", crc,
			m->body_crc);
	return BF_OK;
}

BfStatus
bf_rocket_check_whole(const BfRocketMessage *m, BfError *err)
{
	const uint8_t *end = m->bytes.ptr + m->bytes.len;
	const uint8_t *digits = end - 1 - WHOLE_CRC_DIGITS;
	uint32_t crc;
	bool same = true;

	BF_ASSERT(m->properties.ptr + m->properties.len == end);
	if (m->properties.len < WHOLE_CRC_BYTES ||
		memcmp(end - WHOLE_CRC_BYTES, whole_crc, sizeof whole_crc - 1) != 0)
		return BF_OK;
	crc = bf_crc32(m->bytes.ptr, m->bytes.len - WHOLE_CRC_BYTES) & CRC_MASK;
	for (int i = 0; i < WHOLE_CRC_DIGITS; i++, crc /= 10)
		same &= digits[i] == '0' + crc % 10;
	BF_DATA(err, same && end[-1] == 2, -1,
			"a message has not the checksum that its property __CRC32# says");
	return BF_OK;
}

BfStatus
bf_rocket_n_offsets(const BfRocketMessage *m, int32_t *out, BfError *err)
{
	BfView text;
	int64_t n;

	*out = 1;
	if ((m->sys_flag & TAKES_SEVERAL) == 0)
		return BF_OK;
	text = bf_rocket_property(m->properties, "INNER_NUM");
	if (text.ptr == NULL)
		return BF_OK;
	BF_DATA(err, bf_ascii_number(text.ptr, text.len, INT32_MAX, &n) == text.len && n > 0, -1,
			"property INNER_NUM of a batch is no number of messages");
	*out = (int32_t) n;
	return BF_OK;
}

BfStatus
bf_rocket_body(const BfRocketMessage *m, BfCodecContext *codec, BfBuffer *scratch, BfView *out,
			   BfError *err)
{
	static const BfCodec codecs[] = {BF_CODEC_GZIP, BF_CODEC_LZ4_FRAME, BF_CODEC_ZSTD,
									 BF_CODEC_GZIP};
	uint32_t number = (uint32_t) m->sys_flag >> 8 & 7;

	BF_ASSERT(scratch->bytes_max <= UINT32_MAX);
	BF_TRY(bf_rocket_check_body(m, err));
	*out = m->body;
	if ((m->sys_flag & COMPRESSED) == 0 || m->body.len == 0)
		return BF_OK;
	if (number >= sizeof codecs / sizeof *codecs)
		BF_FAIL(err, BF_ERR_UNSUPPORTED, "a message is compressed with codec %u", number);
	scratch->len = 0;
	BF_TRY(bf_decompress_append(codec, codecs[number], m->body.ptr, m->body.len, scratch, err));
	*out = (BfView){scratch->len > 0 ? scratch->data : m->body.ptr, (uint32_t) scratch->len};
	return BF_OK;
}

BfStatus
bf_rocket_batch_next(BfView *rest, BfRocketMessage *m, BfError *err)
{
	const uint8_t *p = rest->ptr;

	BF_DATA(err, rest->len >= 16, -1, "a batch has fewer messages than it says");
	take(rest, 16);
	m->body_crc = bf_load32be(p + 8);
	m->flag = (int32_t) bf_load32be(p + 12);
	BF_DATA(err, take_counted(rest, 4, &m->body) && take_counted(rest, 2, &m->properties), -1,
			"a batch ends inside of a message");
	return BF_OK;
}

/* ---- properties ---- */

/* What stands before the separator; all, where there is none. */
static inline BfView
take_until(BfView *rest, uint8_t separator)
{
	const uint8_t *at;
	BfView taken;

	BF_ASSERT(rest->len > 0);
	at = memchr(rest->ptr, separator, rest->len);
	taken = take(rest, at != NULL ? (uint32_t) (at - rest->ptr) : rest->len);
	take(rest, at != NULL);
	return taken;
}

bool
bf_rocket_property_next(BfView *rest, BfView *name, BfView *value)
{
	while (rest->len > 0)
	{
		*value = take_until(rest, 2);
		if (value->len == 0)
			continue;
		*name = take_until(value, 1);
		if (name->len > 0 && value->len > 0)
			return true;
	}
	return false;
}

BfView
bf_rocket_property(BfView properties, const char *name)
{
	BfView wanted = {(const uint8_t *) name, (uint32_t) strlen(name)};
	BfView found = {NULL, 0};
	BfView has, value;

	while (bf_rocket_property_next(&properties, &has, &value))
		if (bf_view_equal(has, wanted))
			found = value;
	return found;
}

bool
bf_rocket_key_next(BfView *rest, BfView *key)
{
	while (rest->len > 0)
	{
		*key = take_until(rest, ' ');
		if (key->len > 0)
			return true;
	}
	return false;
}

bool
bf_rocket_hash(uint32_t *hash, BfView text)
{
	bool valid = true;

	while (text.len > 0)
	{
		uint32_t n = bf_utf8_length(text.ptr, text.len);
		uint32_t c = n == 0 ? 0xfffd : n == 1 ? text.ptr[0] : text.ptr[0] & (0x7fu >> n);

		for (uint32_t i = 1; i < n; i++)
			c = c << 6 | (text.ptr[i] & 0x3f);
		BF_ASSERT(c <= 0x10ffff);
		if (c > 0xffff)
		{
			*hash = 31 * *hash + 0xd800 + ((c - 0x10000) >> 10);
			c = 0xdc00 + (c & 0x3ff);
		}
		*hash = 31 * *hash + c;
		valid &= n > 0;
		take(&text, n > 0 ? n : 1);
	}
	return valid;
}

/*
 * log/rocketmq/message.h: a message as RocketMQ's commit log has it. Big-endian.
 *
 *   SIZE    DESCRIPTION
 *   4       size of all of it
 *   4       magic: DAA320A7, or DAA320AB where the topic's length has two bytes
 *   4       CRC-32 of the stored body, without its highest bit
 *   4       queue id
 *   4       flag, the producer's
 *   8       offset in the queue
 *   8       position of this message in the commit log
 *   4       system flag: 1 compressed, 4 prepared, 8 committed, 12 rolled back, 16 and 32 the hosts
 *           are IPv6, 64 + 128 the body is a batch, bits 8 to 10 the codec (0, 3 zlib, 1 LZ4, 2
 * ZSTD) 8       when it was made, ms since 1970 8, 20   by whom: address, and 4 bytes of port 8
 * when it was stored 8, 20   by whom 4       how often it was given to consumers in vain 8 position
 * of the half message that this one commits 4 + n   body 1, 2 + n  topic 2 + n   properties: name
 * 01 value 02 ...; the last 02 may be missing. The last one may be
 *           __CRC32#, ten digits, the lowest first: the CRC of all bytes before it
 *
 * A batch has, of each message: size (4), two unused numbers (4 each), flag (4), body (4 + n),
 * properties (2 + n). It takes as many offsets as its property INNER_NUM says.
 *
 * Errors have no offset: whoever has read the bytes knows where they stand.
 */
#ifndef BF_LOG_ROCKETMQ_MESSAGE_H
#define BF_LOG_ROCKETMQ_MESSAGE_H

#include "codec/codec.h"

#define BF_ROCKET_MAGIC_V1 UINT32_C(0xDAA320A7)
#define BF_ROCKET_MAGIC_V2 UINT32_C(0xDAA320AB)
#define BF_ROCKET_MESSAGE_BYTES_MIN 91
#define BF_ROCKET_POSITION_AT 28

/* Views are borrowed from the bytes that were parsed. */
typedef struct BfRocketMessage
{
	BfView bytes; /* all of it */
	int64_t position;
	uint32_t body_crc;
	int32_t queue_id;
	int32_t flag;
	int64_t queue_offset;
	int32_t sys_flag;
	int64_t born_ms;
	BfView born_host;
	int64_t store_ms;
	BfView store_host;
	int32_t reconsume_times;
	int64_t prepared_position;
	BfView body;
	BfView topic;
	BfView properties;
} BfRocketMessage;

static inline bool
bf_rocket_is_magic(uint32_t magic)
{
	return magic == BF_ROCKET_MAGIC_V1 || magic == BF_ROCKET_MAGIC_V2;
}

/* Neither prepared nor rolled back: it has a place in its queue. */
static inline bool
bf_rocket_is_queued(const BfRocketMessage *m)
{
	return (m->sys_flag & 4) == 0;
}

static inline bool
bf_rocket_is_batch(const BfRocketMessage *m)
{
	return (m->sys_flag & 0xc0) == 0xc0;
}

/* The size of the message that begins with `head`, of which 112 bytes are enough, and says that it
 * stands at `position`. */
extern BfStatus
bf_rocket_message_size(BfView head, int64_t position, uint32_t *size, BfError *err) BF_MUST_CHECK;
/* Its parts must fill the bytes exactly. The body is not looked at. */
extern BfStatus
bf_rocket_message_parse(BfView bytes, BfRocketMessage *out, BfError *err) BF_MUST_CHECK;
/* The checksum of the body; that of all bytes, where there is one. */
extern BfStatus bf_rocket_check_body(const BfRocketMessage *m, BfError *err) BF_MUST_CHECK;
extern BfStatus bf_rocket_check_whole(const BfRocketMessage *m, BfError *err) BF_MUST_CHECK;
/* How many offsets of its queue it takes. */
extern BfStatus
bf_rocket_n_offsets(const BfRocketMessage *m, int32_t *out, BfError *err) BF_MUST_CHECK;
/* The body as it was sent, checked; in `scratch` if it was compressed. */
extern BfStatus bf_rocket_body(const BfRocketMessage *m, BfCodecContext *codec, BfBuffer *scratch,
							   BfView *out, BfError *err) BF_MUST_CHECK;
/* Takes the first message off a batch's body: *m gets its flag, checksum, body and properties. */
extern BfStatus bf_rocket_batch_next(BfView *rest, BfRocketMessage *m, BfError *err) BF_MUST_CHECK;

/* Takes the next property off `rest`. Those without name or value are none, as for the broker. */
extern bool bf_rocket_property_next(BfView *rest, BfView *name, BfView *value);
/* The last one of that name; ptr NULL = none. */
extern BfView bf_rocket_property(BfView properties, const char *name);
/* Takes the next key off the value of KEYS, where blanks stand between them. */
extern bool bf_rocket_key_next(BfView *rest, BfView *key);

/* Goes on with the hash that Java has of a text, 0 at first: h = 31 * h + each unit of UTF-16.
 * false: the bytes are no UTF-8, and the hash is a guess. */
extern bool bf_rocket_hash(uint32_t *hash, BfView text);

#endif

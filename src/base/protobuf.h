/*
 * base/protobuf.h: fields of a message in the wire format of Protocol Buffers.
 *
 *   message  field*
 *   field    tag (LEB128: number << 3 | wire type), then by wire type
 *              0 LEB128    1 eight bytes    2 LEB128 length, bytes    5 four bytes
 *
 *   08 96 01 12 02 68 69     field 1 is 150, field 2 is "hi"
 *
 * Whoever switches over tags passes by a field of another wire type than expected as by one that it
 * does not know, as the format wants it. Groups (3, 4) are refused.
 * https://protobuf.dev/programming-guides/encoding/
 */
#ifndef BF_BASE_PROTOBUF_H
#define BF_BASE_PROTOBUF_H

#include "base/bytes.h"

#define BF_PROTO_NUMBER(field) ((field) << 3)
#define BF_PROTO_BYTES(field) ((field) << 3 | 2)

typedef struct BfProtoField
{
	uint64_t tag;
	uint64_t number; /* of wire type 0 */
	BfView bytes;	 /* of the others; borrowed, and ptr is not NULL even where len is 0 */
} BfProtoField;

static inline BfStatus
bf_proto_number(BfCursor *c, uint64_t *v, BfError *err)
{
	if (BF_UNLIKELY(c->pos == c->end || *c->pos >= 0x80))
		return bf_cursor_uvarint(c, v, err);
	*v = *c->pos++;
	return BF_OK;
}

static inline BfStatus
bf_proto_next(BfCursor *c, BfProtoField *f, BfError *err)
{
	int64_t at = bf_cursor_offset(c);
	uint64_t n;

	*f = (BfProtoField){0};
	BF_TRY(bf_proto_number(c, &f->tag, err));
	BF_DATA(err, f->tag >> 3 != 0, at, "a protobuf field has number 0");
	switch (f->tag & 7)
	{
		case 0: return bf_proto_number(c, &f->number, err);
		case 1: n = 8; break;
		case 2: BF_TRY(bf_proto_number(c, &n, err)); break;
		case 5: n = 4; break;
		default:
			BF_FAIL_AT(err, BF_ERR_CORRUPT, at, "a protobuf field has wire type %d",
					   (int) (f->tag & 7));
	}
	BF_DATA(err, n <= bf_cursor_left(c), at, "a protobuf field is longer than its message");
	BF_ASSERT(n <= UINT32_MAX);
	f->bytes = (BfView){c->pos, (uint32_t) n};
	c->pos += n;
	return BF_OK;
}

/* A map<string, string>'s entry, or what looks like one: fields 1 and 2, empty where absent. */
static inline BfStatus
bf_proto_pair(BfView pair, BfView *key, BfView *value, BfError *err)
{
	BfCursor c = bf_cursor(pair.ptr, pair.len, 0);

	*key = *value = (BfView){pair.ptr, 0};
	while (bf_cursor_left(&c) > 0)
	{
		BfProtoField f;

		BF_TRY(bf_proto_next(&c, &f, err));
		if (f.tag == BF_PROTO_BYTES(1))
			*key = f.bytes;
		else if (f.tag == BF_PROTO_BYTES(2))
			*value = f.bytes;
	}
	return BF_OK;
}

#endif

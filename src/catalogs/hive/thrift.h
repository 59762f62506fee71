/*
 * catalogs/hive/thrift.h: calls in Thrift's binary protocol, without frames
 * (https://github.com/apache/thrift/blob/master/doc/specs/thrift-binary-protocol.md).
 *
 *   message   80 01 00 <kind>, name, i32 sequence number, struct
 *   struct    { u8 type, i16 id, value } 00
 *   string    i32 length, bytes
 *   list      u8 type, i32 count, values
 *   map       u8 key type, u8 value type, i32 count, keys and values
 *
 * Numbers are big-endian. A reply has no length, so it is walked while it is received. After that
 * its values are views of bytes that are known to be well formed, and a struct can be sent again
 * with the fields that we do not know.
 */
#ifndef BF_CATALOGS_THRIFT_H
#define BF_CATALOGS_THRIFT_H

#include "base/bytes.h"

#define BF_THRIFT_REPLY_BYTES_MAX ((size_t) 64 << 20)

typedef enum BfWireType
{
	BF_WIRE_STOP = 0,
	BF_WIRE_BOOL = 2,
	BF_WIRE_BYTE = 3,
	BF_WIRE_DOUBLE = 4,
	BF_WIRE_I16 = 6,
	BF_WIRE_I32 = 8,
	BF_WIRE_I64 = 10,
	BF_WIRE_STRING = 11,
	BF_WIRE_STRUCT = 12,
	BF_WIRE_MAP = 13,
	BF_WIRE_SET = 14,
	BF_WIRE_LIST = 15
} BfWireType;

/* A connection. `receive` gives at least one byte, or fails. */
typedef struct BfWire
{
	BfStatus (*send)(void *arg, BfView bytes, BfError *err);
	BfStatus (*receive)(void *arg, uint8_t *to, size_t room, size_t *n, BfError *err);
	void *arg;
} BfWire;

/* A value that was received. Its type is BF_WIRE_STOP if it is missing. */
typedef struct BfWireValue
{
	BfWireType type;
	BfView bytes;
} BfWireValue;

/* The fields of a struct, or the items of a list or map; keys and values take turns. */
typedef struct BfWireItems
{
	BfView rest;
	BfWireType types[2]; /* of a list or map */
	int64_t n_left;		 /* -1 = it is a struct */
	int16_t id;			 /* of the last field */
} BfWireItems;

/* Of any other value there are none. */
extern BfWireItems bf_wire_items(BfWireValue of);
extern bool bf_wire_next(BfWireItems *items, BfWireValue *out);
extern BfWireValue bf_wire_field(BfWireValue of, int16_t id);
/* Empty unless it is a string. */
extern BfView bf_wire_string(BfWireValue v);
/* 0 unless it is an i32 or i64. */
extern int64_t bf_wire_number(BfWireValue v);

/* A call that is being written. After the first failure nothing is added, and the call fails. */
typedef struct BfWireCall
{
	BfArena *arena;
	const char *name;
	BfBuffer *bytes;
	BfError error;
} BfWireCall;

/* The arguments follow, as fields. */
extern void bf_wire_begin(BfWireCall *c, BfArena *a, const char *name);
/* With the id 0 these write an item of a list or map instead of a field. */
extern void bf_wire_put_text(BfWireCall *c, int16_t id, const char *text);
extern void bf_wire_put_number(BfWireCall *c, int16_t id, BfWireType type, int64_t n);
extern void bf_wire_put_value(BfWireCall *c, int16_t id, BfWireValue v);
extern void bf_wire_put_struct(BfWireCall *c, int16_t id);
extern void bf_wire_put_end(BfWireCall *c);
extern void bf_wire_put_list(BfWireCall *c, int16_t id, BfWireType type, int32_t n);
/* Of texts to texts. */
extern void bf_wire_put_map(BfWireCall *c, int16_t id, int32_t n);
/* *out is the result struct: field 0 is the value, and any other one an exception. A method that
 * the server lacks is BF_ERR_UNSUPPORTED. */
extern BfStatus
bf_wire_call(BfWireCall *c, const BfWire *wire, BfWireValue *out, BfError *err) BF_MUST_CHECK;

#endif

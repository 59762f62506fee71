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

/* The transport for Thrift calls. `receive` gives at least one byte, or fails. */
typedef struct BfWire
{
	BfStatus (*send)(void *arg, BfView bytes, BfError *err);
	BfStatus (*receive)(void *arg, uint8_t *to, size_t room, size_t *n, BfError *err);
	void *arg;
} BfWire;

/* A received Thrift value, still encoded. A missing value has the type BF_WIRE_STOP. */
typedef struct BfWireValue
{
	BfWireType type;
	BfView bytes;
} BfWireValue;

/* An iterator over the fields of a struct or the items of a list or map. A map's keys and values
 * alternate. */
typedef struct BfWireItems
{
	BfView rest;
	BfWireType types[2]; /* a list's element type, or a map's key and value types */
	int64_t n_left;		 /* items left, with two for each map entry; -1 for a struct */
	int16_t id;			 /* id of the struct field that was returned last */
} BfWireItems;

/* Returns an iterator over a struct or container. For any other value the iterator is empty. */
extern BfWireItems bf_wire_items(BfWireValue of);
extern bool bf_wire_next(BfWireItems *items, BfWireValue *out);
extern BfWireValue bf_wire_field(BfWireValue of, int16_t id);
/* Returns the bytes of a string value, or an empty view for any other type. */
extern BfView bf_wire_string(BfWireValue v);
/* Returns the value of an i32 or i64, or 0 for any other type. */
extern int64_t bf_wire_number(BfWireValue v);

/* A Thrift call that is being serialized. After the first failure nothing is added, and the call
 * fails. */
typedef struct BfWireCall
{
	BfArena *arena;
	const char *name;
	BfBuffer *bytes;
	BfError error;
} BfWireCall;

/* Starts a call of the method `name`. Add its arguments as fields with bf_wire_put_*. */
extern void bf_wire_begin(BfWireCall *c, BfArena *a, const char *name);
/* The bf_wire_put_* functions append the field `id`. With id 0, they append an item of a list or
 * map. */
extern void bf_wire_put_text(BfWireCall *c, int16_t id, const char *text);
extern void bf_wire_put_number(BfWireCall *c, int16_t id, BfWireType type, int64_t n);
extern void bf_wire_put_value(BfWireCall *c, int16_t id, BfWireValue v);
extern void bf_wire_put_struct(BfWireCall *c, int16_t id);
extern void bf_wire_put_end(BfWireCall *c);
extern void bf_wire_put_list(BfWireCall *c, int16_t id, BfWireType type, int32_t n);
/* Starts a map<string, string> with n entries. */
extern void bf_wire_put_map(BfWireCall *c, int16_t id, int32_t n);
/* Sends the call and receives its reply. *out is the result struct: field 0 is the value, and any
 * other one an exception. A method that the server lacks is BF_ERR_UNSUPPORTED. */
extern BfStatus
bf_wire_call(BfWireCall *c, const BfWire *wire, BfWireValue *out, BfError *err) BF_MUST_CHECK;

#endif

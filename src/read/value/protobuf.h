/*
 * read/value/protobuf.h: messages of Protocol Buffers as JSON text, by descriptors that come at run
 * time. The packaged C libraries want theirs compiled in, and bound neither depth nor time.
 *
 *   set of descriptors -> bfi_proto_schema -> messages -> bfi_proto_json <- bytes
 *
 * Members have the names of the .proto file. All integers are numbers, an enum is its name or else
 * its number, bytes are base64, a map is an object. A field that is absent is left out if it has
 * presence, else it is zero or empty. Unknown fields and extensions are passed by.
 *
 * https://protobuf.dev/programming-guides/encoding/
 * https://protobuf.dev/programming-guides/field_presence/
 */
#ifndef BF_READ_VALUE_PROTOBUF_H
#define BF_READ_VALUE_PROTOBUF_H

#include "base/protobuf.h"

/* As the format's own parsers have it. */
#define BFI_PROTO_DEPTH_MAX 100

/* Numbers of FieldDescriptorProto.Type. */
typedef enum BfiProtoKind
{
	BFI_PROTO_MISSING, /* named, but not among the descriptors */
	BFI_PROTO_DOUBLE,
	BFI_PROTO_FLOAT,
	BFI_PROTO_INT64,
	BFI_PROTO_UINT64,
	BFI_PROTO_INT32,
	BFI_PROTO_FIXED64,
	BFI_PROTO_FIXED32,
	BFI_PROTO_BOOL,
	BFI_PROTO_STRING,
	BFI_PROTO_GROUP,
	BFI_PROTO_MESSAGE,
	BFI_PROTO_BYTES,
	BFI_PROTO_UINT32,
	BFI_PROTO_ENUM,
	BFI_PROTO_SFIXED32,
	BFI_PROTO_SFIXED64,
	BFI_PROTO_SINT32,
	BFI_PROTO_SINT64,
	BFI_PROTO_KINDS
} BfiProtoKind;

/* What a type is in JSON. */
typedef enum BfiProtoForm
{
	BFI_FORM_OBJECT,
	BFI_FORM_ENUM,
	BFI_FORM_NULL,		/* an enum too */
	BFI_FORM_ENTRY,		/* of a map: "key": value */
	BFI_FORM_BARE,		/* the one field that is there */
	BFI_FORM_TIMESTAMP, /* this and all that follow are text made of numbers */
	BFI_FORM_DURATION,
	BFI_FORM_DATE,
	BFI_FORM_TIME,
	BFI_FORM_DECIMAL
} BfiProtoForm;

typedef struct BfiProtoType BfiProtoType;

/* A field of a message, or with name and number alone a value of an enum. */
typedef struct BfiProtoMember
{
	const char *name;
	int32_t number;
	BfiProtoKind kind;
	const BfiProtoType *type; /* of a message or an enum */
	bool repeated;
	bool presence;		   /* absent is not the same as zero */
	int32_t oneof;		   /* counted from 1, at most n_members; 0 = it is in none */
	const char *type_name; /* as the descriptor has it */
} BfiProtoMember;

struct BfiProtoType
{
	const char *name; /* with package and outer messages */
	BfiProtoForm form;
	int32_t n_members;
	const BfiProtoMember *members; /* by number */
	int32_t n_nested;
	const BfiProtoType *nested; /* messages, as they are declared */
};

typedef struct BfiProtoSchema
{
	const BfiProtoType *file;	 /* its messages are `nested` */
	const char *wanted;			 /* NULL: any */
	const BfiProtoType *message; /* the wanted one, else the file's first; NULL = there is none */
} BfiProtoSchema;

/* protobuf_schema.c. Of a FileDescriptorSet; the file is that of the wanted message, else the last.
 * `wanted` is borrowed. */
extern BfStatus bfi_proto_schema(BfArena *a, BfView set, const char *wanted, BfiProtoSchema *out,
								 BfError *err) BF_MUST_CHECK;

/* protobuf_known.c. Types that registries take for granted; NULL = it is none of these. */
extern const BfiProtoType *bfi_proto_known(const char *name);

/* protobuf_json.c. Takes off the indexes by which Confluent's framing names a message of the file.
 */
extern BfStatus bfi_proto_indexed(const BfiProtoSchema *s, BfView *value, const BfiProtoType **out,
								  BfError *err) BF_MUST_CHECK;
/* Appends to `out` the fields that are wanted (a flag for each member; NULL: all). One whose type
 * is missing is no fault of the bytes: BF_ERR_VALUE. */
extern BfStatus
bfi_proto_json(BfArena *scratch, const BfiProtoType *type, const uint8_t *wanted, bool spells_nulls,
			   BfView bytes, BfBuffer *out, BfError *err) BF_MUST_CHECK;

#endif

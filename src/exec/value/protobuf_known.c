/* The well-known types, and those that Kafka Connect writes for dates, times and decimals. */
#include "exec/value/protobuf.h"

#define FIELD(name_, number_, kind_, ...)                                        \
	{                                                                            \
		.name = name_, .number = number_, .kind = BFI_PROTO_##kind_, __VA_ARGS__ \
	}
#define CHOICE(number_, kind_, type_) \
	FIELD("", number_, kind_, .type = type_, .presence = true, .oneof = 1)
#define TYPE(name_, form_, ...)                                                     \
	{                                                                               \
		name_, BFI_FORM_##form_,                                                    \
			sizeof((const BfiProtoMember[]){__VA_ARGS__}) / sizeof(BfiProtoMember), \
			(const BfiProtoMember[]){__VA_ARGS__}, 0, NULL                          \
	}
#define WRAPPER(name_, kind_) TYPE("google.protobuf." name_ "Value", BARE, FIELD("", 1, kind_, ))

/* Those that others refer to. */
enum
{
	NULL_VALUE,
	VALUE,
	ENTRY,
	STRUCT,
	LIST
};

/* clang-format off */
static const BfiProtoType known[] = {
	[NULL_VALUE] = {.name = "google.protobuf.NullValue", .form = BFI_FORM_NULL},
	[VALUE] = TYPE("google.protobuf.Value", BARE,
		CHOICE(1, ENUM, &known[NULL_VALUE]), CHOICE(2, DOUBLE, NULL), CHOICE(3, STRING, NULL),
		CHOICE(4, BOOL, NULL), CHOICE(5, MESSAGE, &known[STRUCT]),
		CHOICE(6, MESSAGE, &known[LIST])),
	[ENTRY] = TYPE("google.protobuf.Struct.FieldsEntry", ENTRY,
		FIELD("", 1, STRING, ), FIELD("", 2, MESSAGE, .type = &known[VALUE])),
	[STRUCT] = TYPE("google.protobuf.Struct", BARE,
		FIELD("", 1, MESSAGE, .type = &known[ENTRY], .repeated = true)),
	[LIST] = TYPE("google.protobuf.ListValue", BARE,
		FIELD("", 1, MESSAGE, .type = &known[VALUE], .repeated = true)),
	WRAPPER("Double", DOUBLE), WRAPPER("Float", FLOAT), WRAPPER("Bool", BOOL),
	WRAPPER("Int64", INT64), WRAPPER("UInt64", UINT64), WRAPPER("String", STRING),
	WRAPPER("Int32", INT32), WRAPPER("UInt32", UINT32), WRAPPER("Bytes", BYTES),
	{.name = "google.protobuf.Empty"},
	TYPE("google.protobuf.Any", OBJECT, FIELD("type_url", 1, STRING, ), FIELD("value", 2, BYTES, )),
	TYPE("google.protobuf.FieldMask", BARE, FIELD("", 1, STRING, .repeated = true)),
	TYPE("google.protobuf.Timestamp", TIMESTAMP, FIELD("", 1, INT64, ), FIELD("", 2, INT32, )),
	TYPE("google.protobuf.Duration", DURATION, FIELD("", 1, INT64, ), FIELD("", 2, INT32, )),
	TYPE("google.type.Date", DATE,
		FIELD("", 1, INT32, ), FIELD("", 2, INT32, ), FIELD("", 3, INT32, )),
	TYPE("google.type.TimeOfDay", TIME,
		FIELD("", 1, INT32, ), FIELD("", 2, INT32, ), FIELD("", 3, INT32, ), FIELD("", 4, INT32, )),
	TYPE("google.type.LatLng", OBJECT,
		FIELD("latitude", 1, DOUBLE, ), FIELD("longitude", 2, DOUBLE, )),
	TYPE("google.type.Money", OBJECT,
		FIELD("currency_code", 1, STRING, ), FIELD("units", 2, INT64, ),
		FIELD("nanos", 3, INT32, )),
	TYPE("confluent.type.Decimal", DECIMAL, FIELD("", 1, BYTES, ), FIELD("", 3, INT32, )),
};
/* clang-format on */

const BfiProtoType *
bfi_proto_known(const char *name)
{
	for (size_t i = 0; i < sizeof known / sizeof *known; i++)
		if (strcmp(known[i].name, name) == 0)
			return &known[i];
	return NULL;
}

/* Google's well-known and common types, and Confluent's decimal: no registry tells of them. */
#include "read/value/protobuf.h"

#define FIELD(name_, number_, kind_, ...)                                        \
	{                                                                            \
		.name = name_, .number = number_, .kind = BFI_PROTO_##kind_, __VA_ARGS__ \
	}
#define CHOICE(name_, number_, kind_, type_) \
	FIELD(name_, number_, kind_, .type = type_, .presence = true, .oneof = 1)
#define TYPE(name_, form_, ...)                                                     \
	{                                                                               \
		name_, BFI_FORM_##form_,                                                    \
			sizeof((const BfiProtoMember[]){__VA_ARGS__}) / sizeof(BfiProtoMember), \
			(const BfiProtoMember[]){__VA_ARGS__}, 0, NULL                          \
	}
#define PART(name_, number_, type_) \
	FIELD(name_, number_, MESSAGE, .type = &known[type_], .presence = true)
#define NAMED(name_, number_) FIELD(#name_, number_, MISSING, )
#define WRAPPER(name_, kind_) TYPE("google.protobuf." name_ "Value", BARE, FIELD("", 1, kind_, ))

/* Those that others refer to. */
enum
{
	NULL_VALUE,
	VALUE,
	ENTRY,
	STRUCT,
	LIST,
	TIMESTAMP,
	DURATION,
	ZONE,
	SHORT_CODE,
	FLOAT
};

/* clang-format off */
static const BfiProtoType known[] = {
	[NULL_VALUE] = {.name = "google.protobuf.NullValue", .form = BFI_FORM_NULL},
	[VALUE] = TYPE("google.protobuf.Value", BARE,
		CHOICE("", 1, ENUM, &known[NULL_VALUE]), CHOICE("", 2, DOUBLE, NULL),
		CHOICE("", 3, STRING, NULL), CHOICE("", 4, BOOL, NULL),
		CHOICE("", 5, MESSAGE, &known[STRUCT]), CHOICE("", 6, MESSAGE, &known[LIST])),
	[ENTRY] = TYPE("google.protobuf.Struct.FieldsEntry", ENTRY,
		FIELD("", 1, STRING, ), FIELD("", 2, MESSAGE, .type = &known[VALUE])),
	[STRUCT] = TYPE("google.protobuf.Struct", BARE,
		FIELD("", 1, MESSAGE, .type = &known[ENTRY], .repeated = true)),
	[LIST] = TYPE("google.protobuf.ListValue", BARE,
		FIELD("", 1, MESSAGE, .type = &known[VALUE], .repeated = true)),
	[TIMESTAMP] = TYPE("google.protobuf.Timestamp", TIMESTAMP,
		FIELD("", 1, INT64, ), FIELD("", 2, INT32, )),
	[DURATION] = TYPE("google.protobuf.Duration", DURATION,
		FIELD("", 1, INT64, ), FIELD("", 2, INT32, )),
	[ZONE] = TYPE("google.type.TimeZone", OBJECT,
		FIELD("id", 1, STRING, ), FIELD("version", 2, STRING, )),
	[SHORT_CODE] = TYPE("google.type.PhoneNumber.ShortCode", OBJECT,
		FIELD("region_code", 1, STRING, ), FIELD("number", 2, STRING, )),
	[FLOAT] = WRAPPER("Float", FLOAT),
	WRAPPER("Double", DOUBLE), WRAPPER("Bool", BOOL),
	WRAPPER("Int64", INT64), WRAPPER("UInt64", UINT64), WRAPPER("String", STRING),
	WRAPPER("Int32", INT32), WRAPPER("UInt32", UINT32), WRAPPER("Bytes", BYTES),
	{.name = "google.protobuf.Empty"},
	TYPE("google.protobuf.Any", OBJECT, FIELD("type_url", 1, STRING, ), FIELD("value", 2, BYTES, )),
	TYPE("google.protobuf.FieldMask", BARE, FIELD("", 1, STRING, .repeated = true)),
	TYPE("google.type.Date", DATE,
		FIELD("", 1, INT32, ), FIELD("", 2, INT32, ), FIELD("", 3, INT32, )),
	TYPE("google.type.TimeOfDay", TIME,
		FIELD("", 1, INT32, ), FIELD("", 2, INT32, ), FIELD("", 3, INT32, ), FIELD("", 4, INT32, )),
	TYPE("google.type.LatLng", OBJECT,
		FIELD("latitude", 1, DOUBLE, ), FIELD("longitude", 2, DOUBLE, )),
	TYPE("google.type.Money", OBJECT,
		FIELD("currency_code", 1, STRING, ), FIELD("units", 2, INT64, ),
		FIELD("nanos", 3, INT32, )),
	TYPE("google.type.CalendarPeriod", ENUM,
		NAMED(CALENDAR_PERIOD_UNSPECIFIED, 0), NAMED(DAY, 1), NAMED(WEEK, 2),
		NAMED(FORTNIGHT, 3), NAMED(MONTH, 4), NAMED(QUARTER, 5), NAMED(HALF, 6),
		NAMED(YEAR, 7)),
	TYPE("google.type.DayOfWeek", ENUM,
		NAMED(DAY_OF_WEEK_UNSPECIFIED, 0), NAMED(MONDAY, 1), NAMED(TUESDAY, 2),
		NAMED(WEDNESDAY, 3), NAMED(THURSDAY, 4), NAMED(FRIDAY, 5), NAMED(SATURDAY, 6),
		NAMED(SUNDAY, 7)),
	TYPE("google.type.Month", ENUM,
		NAMED(MONTH_UNSPECIFIED, 0), NAMED(JANUARY, 1), NAMED(FEBRUARY, 2), NAMED(MARCH, 3),
		NAMED(APRIL, 4), NAMED(MAY, 5), NAMED(JUNE, 6), NAMED(JULY, 7), NAMED(AUGUST, 8),
		NAMED(SEPTEMBER, 9), NAMED(OCTOBER, 10), NAMED(NOVEMBER, 11), NAMED(DECEMBER, 12)),
	TYPE("google.type.Color", OBJECT,
		FIELD("red", 1, FLOAT, ), FIELD("green", 2, FLOAT, ), FIELD("blue", 3, FLOAT, ),
		PART("alpha", 4, FLOAT)),
	TYPE("google.type.DateTime", OBJECT,
		FIELD("year", 1, INT32, ), FIELD("month", 2, INT32, ), FIELD("day", 3, INT32, ),
		FIELD("hours", 4, INT32, ), FIELD("minutes", 5, INT32, ), FIELD("seconds", 6, INT32, ),
		FIELD("nanos", 7, INT32, ), CHOICE("utc_offset", 8, MESSAGE, &known[DURATION]),
		CHOICE("time_zone", 9, MESSAGE, &known[ZONE])),
	TYPE("google.type.Decimal", BARE, FIELD("", 1, STRING, )),
	TYPE("google.type.Expr", OBJECT,
		FIELD("expression", 1, STRING, ), FIELD("title", 2, STRING, ),
		FIELD("description", 3, STRING, ), FIELD("location", 4, STRING, )),
	TYPE("google.type.Fraction", OBJECT,
		FIELD("numerator", 1, INT64, ), FIELD("denominator", 2, INT64, )),
	TYPE("google.type.Interval", OBJECT,
		PART("start_time", 1, TIMESTAMP), PART("end_time", 2, TIMESTAMP)),
	TYPE("google.type.LocalizedText", OBJECT,
		FIELD("text", 1, STRING, ), FIELD("language_code", 2, STRING, )),
	TYPE("google.type.PhoneNumber", OBJECT,
		CHOICE("e164_number", 1, STRING, NULL),
		CHOICE("short_code", 2, MESSAGE, &known[SHORT_CODE]), FIELD("extension", 3, STRING, )),
	TYPE("google.type.PostalAddress", OBJECT,
		FIELD("revision", 1, INT32, ), FIELD("region_code", 2, STRING, ),
		FIELD("language_code", 3, STRING, ), FIELD("postal_code", 4, STRING, ),
		FIELD("sorting_code", 5, STRING, ), FIELD("administrative_area", 6, STRING, ),
		FIELD("locality", 7, STRING, ), FIELD("sublocality", 8, STRING, ),
		FIELD("address_lines", 9, STRING, .repeated = true),
		FIELD("recipients", 10, STRING, .repeated = true), FIELD("organization", 11, STRING, )),
	TYPE("google.type.Quaternion", OBJECT,
		FIELD("x", 1, DOUBLE, ), FIELD("y", 2, DOUBLE, ), FIELD("z", 3, DOUBLE, ),
		FIELD("w", 4, DOUBLE, )),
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

/*
 * pg/scan/source/values.h: which columns of a foreign table over a log are parts of its records'
 * values.
 */
#ifndef BIFANG_PG_SCAN_VALUES_H
#define BIFANG_PG_SCAN_VALUES_H

#include "postgres.h"

#include "catalog/pg_attribute.h"

#include "read/value/declared.h"
#include "read/value/decode.h"
#include "pg/catalog/option/options.h"
#include "pg/scan/source/log_tables.h"

typedef struct BifangLogColumns
{
	const char *what; /* for messages: "a Kafka log" */
	const BfSchema *schema;
	int32 value_field;
	int32 time_field; /* may be declared as bigint: microseconds since 1970 */
} BifangLogColumns;

/* How keys or values are encoded, without their field. It has a registry of its own. */
extern BfValueSource bifang_values_source(const BifangOptions *o, bool of_key);
/* For BfValueMember.converts_offsets. */
extern bool bifang_values_convert_offsets(const BifangOptions *o);
/* Sets the type in which members are decoded for the column; false if there is none. */
extern bool bifang_values_try_type(BfField *f, Form_pg_attribute att);
/* True if the field, or one inside it, is wanted. */
extern bool bifang_values_has_leaf(const BfField *f, bool (*is_wanted)(const BfField *f));
/* Raises if the option unit or base64_scale has no effect on a column that is decoded as `f`. */
extern void
bifang_values_check_column(const BifangColumnOptions *co, const BfField *f, Form_pg_attribute att);
/* The same for attributes of a table of records; BifangKind.check_columns. */
extern void bifang_values_check_columns(const BifangOptions *o, List *columns);
/* Raises for an option that is only for columns of other types, which `purpose` names. */
extern void
bifang_values_refuse_option(const char *option, Form_pg_attribute att, const char *purpose);
/* Where the server reads time zones. */
extern const char *bifang_zone_dir(void);
/* Palloc'd. Where values are bytes its schema is the log's. */
extern BfValueSpec *
bifang_values_spec(const BifangOptions *o, const BfSchema *log, int32 value_field);
/* Makes it read changes (read/value/event.h). `key` has the attribute numbers of the primary key.
 */
extern void bifang_values_as_changes(BfValueSpec *spec, const BifangOptions *o, const List *key);
/* The field that a column of the table reads; -1: it is no field of the records. */
extern int32 bifang_values_field(const BfValueSpec *spec, Oid relid, AttrNumber attnum);

#endif

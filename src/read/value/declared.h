/*
 * read/value/declared.h: the columns that a table of records declares.
 */
#ifndef BF_READ_VALUE_DECLARED_H
#define BF_READ_VALUE_DECLARED_H

#include "read/value/decode.h"
#include "vec/type.h"

/* Name of the column with a record's raw value, however the column "value" decodes it. */
#define BF_VALUE_BYTES_COLUMN "value_bytes"

/* Name of the column with a record's raw key, if option "key" is set. */
#define BF_KEY_BYTES_COLUMN "key_bytes"
#define BF_REASON_COLUMN "value_error"
/* Name of the internal column that holds a BfEvent when records are read as changes. No table has
 * it. */
#define BF_CHANGE_COLUMN "(change)"

/* The properties of an imported column that its BfField does not hold. */
typedef struct BfImportedMember
{
	bool is_numeric;	/* the column is of type numeric or numeric[] */
	const char *member; /* value of option "member", in UTF-8; NULL if the column's name suffices */
	const char *option; /* one more column option, as SQL; may be NULL */
} BfImportedMember;

typedef struct BfImportedRecords
{
	const BfSchema *log;
	int32_t value_field;
	BfValueFormat key;
	BfValueFormat value;

	/* The imported table's columns; set by bf_value_import(). */
	BfSchema schema;
	BfImportedMember *columns; /* further properties of each field of `schema` */
} BfImportedRecords;

/* Returns the type of a column that has a whole key or value. The log's own field is of type
 * `stored`. */
extern BfType bf_value_whole_type(BfValueFormat format, BfType stored);
/* True if a field of `members` has this name or alias. ASCII letters match in either case. */
extern bool bf_value_declares(const BfSchema *members, const char *name);
/*
 * Returns the index in spec->schema of the field that a column of this name reads. Returns -1 if
 * the name must be looked up in the log's own schema.
 */
extern int32_t bf_value_column(const BfValueSpec *spec, const char *name);
/*
 * Chooses the columns of an imported topic: the `usual` columns of its log, with the decoded
 * members, if any, in place of the value column.
 */
extern BfStatus bf_value_import(BfArena *a, BfImportedRecords *r, const BfSchema *usual,
								const BfValueColumns *members, BfError *err) BF_MUST_CHECK;
/* True if a value that is written as plain text reads back unchanged with this format and
 * framing. */
extern bool bf_value_is_written_as_text(BfValueFormat format, BfValueFraming framing, bool is_json);
/*
 * Configures the spec to decode records as change events (event.h). Its schema must have room for
 * two more fields. Initializes and borrows `changes`.
 */
extern void bf_value_read_changes(BfValueSpec *spec, BfEnvelope envelope, int32_t n_key_columns,
								  BfValueChanges *changes);

#endif

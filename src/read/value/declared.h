/*
 * read/value/declared.h: the columns that a table of records declares.
 */
#ifndef BF_READ_VALUE_DECLARED_H
#define BF_READ_VALUE_DECLARED_H

#include "read/value/decode.h"
#include "vec/type.h"

/* The value as it is stored, whatever column value makes of it. */
#define BF_VALUE_BYTES_COLUMN "value_bytes"

/* The same of the key, where option key is set. */
#define BF_KEY_BYTES_COLUMN "key_bytes"
#define BF_REASON_COLUMN "value_error"
/* Has a BfEvent, where records are read as changes. No table has such a column. */
#define BF_CHANGE_COLUMN "(change)"

/* What a field does not say of an imported member. */
typedef struct BfImportedMember
{
	bool is_numeric;	/* it is of type numeric, or an array of it */
	const char *member; /* in UTF-8; NULL: its name finds it */
	const char *option; /* a further one, as SQL; may be NULL */
} BfImportedMember;

typedef struct BfImportedRecords
{
	const BfSchema *log;
	int32_t value_field;
	BfValueFormat key;
	BfValueFormat value;

	/* Results. */
	BfSchema schema;
	BfImportedMember *columns; /* by field */
} BfImportedRecords;

/* The type of a column that has a whole key or value. The log's own field is of type `stored`. */
extern BfType bf_value_whole_type(BfValueFormat format, BfType stored);
/* Has one of the members that name, or had it once? ASCII letters match in either case. */
extern bool bf_value_declares(const BfSchema *members, const char *name);
/* The field that a column of this name reads; -1: it is for the log to say. */
extern int32_t bf_value_column(const BfValueSpec *spec, const char *name);
/* Chooses the columns of an imported table: the usual ones of its log, with the members in place of
 * the value. */
extern BfStatus bf_value_import(BfArena *a, BfImportedRecords *r, const BfSchema *usual,
								const BfValueColumns *members, BfError *err) BF_MUST_CHECK;
/* Would what is read of a column of that type be what was written into it as text? */
extern bool bf_value_is_written_as_text(BfValueFormat format, BfValueFraming framing, bool is_json);
/* Makes the spec read changes (event.h). Its schema has room for two more fields, and it borrows
 * `changes`. */
extern void bf_value_read_changes(BfValueSpec *spec, BfEnvelope envelope, int32_t n_key_columns,
								  BfValueChanges *changes);

#endif

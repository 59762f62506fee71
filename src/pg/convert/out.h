/*
 * pg/convert/out.h: column vectors into Datums.
 *
 * A BifangOut turns vectors of one lake type into arrays of Datums of one PostgreSQL type, many
 * rows per call and nothing allocated per row. What a Datum points to lives until the next call on
 * the same column, dictionary entries until the dictionary changes; UUIDs and other fixed-length
 * values may point into the vector itself.
 *
 *   lake type                         may be declared as
 *   boolean                           boolean
 *   all integers                      smallint integer bigint numeric "double precision" (checked)
 *   float, double, float16            real, double precision (checked); double also numeric
 *   decimal                           numeric, smallint integer bigint (checked)
 *   date                              date timestamp text
 *   time, time_ns                     time text
 *   timestamp(_ns)                    timestamp, text (ISO, all digits); _ns also bigint (raw)
 *   timestamptz(_ns)                  timestamptz, timestamp (in UTC), text; _ns also bigint (raw)
 *   int96                             timestamp, timestamptz, bytea
 *   string, enum, json                text varchar char name json jsonb bytea, enum types
 *   string                            also numeric (checked), and literal types (literal.h)
 *   string, with lake_type 'literal'  anything
 *   binary, fixed, bson               bytea, and as text where it is valid; fixed[16] also uuid
 *   uuid                              uuid, bytea, text
 *   interval                          interval
 *   geometry, geography               bytea (WKB)
 *   unknown                           anything, always NULL
 *   list                              arrays of what the element may be; of lists: rectangular ones
 *   struct                            composite types whose attributes are fields by name
 *   list, map, struct                 jsonb json text (json.c says how)
 *   variant                           as json
 *
 * "Checked": a value that would change raises 22003 (22008 for dates and times, 22021 for text that
 * the database cannot hold, 22001 for text that is too long), naming file and column (parts of
 * nested ones as `column.member` and `column[]`); or becomes NULL or, as to text, another one,
 * where the table's options out_of_range and invalid_text say so.
 *
 * That is all for an Iceberg table, whose values never change. Values of plain files and of records
 * come with a time zone, on every way in, and are converted as COPY converts a text:
 *
 *   - A value is rounded to its column's precision, and varchar(n) drops blanks behind its length.
 *   - A string may be declared as any type, and another value as any base type to which it has an
 *     assignment cast (cast.c). Both use the time zone.
 *   - An integer column refuses a fraction, and double precision an integer that it would round.
 *   - Dates and timestamps have infinities (vec/server_time.h).
 *   - Durations, periods and the like have the type that they mean (meaning.c).
 */
#ifndef BIFANG_PG_CONVERT_OUT_H
#define BIFANG_PG_CONVERT_OUT_H

#include "postgres.h"

#include "pgtime.h"

#include "options/words.h"

#include "base/json_pick.h"
#include "vec/batch.h"

/* As the `doc` of a STRING field: the declared type's input function reads it, as in COPY. */
extern const char bifang_out_by_input[];

typedef struct BifangOut BifangOut;

/* What becomes of what. */
typedef struct BifangOutWhat
{
	const BfField *field; /* borrowed: lives as long as the conversion */
	Oid typid;
	int32 typmod;
	const char *column;
	const char *file; /* NULL: errors of making it don't name one */
	BfTextPolicy invalid_text;
	BfRangePolicy out_of_range;
	bool hide_values;  /* errors name neither the value nor its file: the row may be a hidden one */
	BfMembers members; /* borrowed; others may be missing in jsonb, are NULL in a composite value */
	Oid chooser;	   /* of the type, for bifang_author_of_column() */
	bool is_sample;	   /* nobody is shown the values, so domains need no check */
	bool is_literal;   /* a string is the text of a value, whatever the type is (literal.h) */
	const pg_tz *zone; /* NULL for an Iceberg table */
} BifangOutWhat;

/* Can a table's column be read into a foreign table's column declared so? */
extern bool bifang_out_can_read(const BfField *from, Oid typid, int32 typmod);

/* For a field of a plain file or a record: does a query see the stored values, or times that are at
 * most *slack_us away from them? Only then do conditions say anything of the stored ones. */
extern bool bifang_out_keeps_values(const BfField *f, Oid typid, int32 typmod, const pg_tz *zone,
									int64 *slack_us);
/* Does the base type round the field's times? NULL stands for any field of a Parquet file. */
extern bool bifang_out_rounds_time(const BfField *f, Oid typid, int32 typmod);

/* Raises HV004 naming both types (and the file, if given) when there is no conversion. Everything
 * lives in cxt. */
extern BifangOut *bifang_out_new(MemoryContext cxt, const BifangOutWhat *what);
/* NULL is allowed. */
extern void bifang_out_free(BifangOut *o);
/* Says what the next vectors come from; dictionaries seen before are forgotten. */
extern void bifang_out_begin(BifangOut *o, const char *file);
/* Rows of a vector, ascending. */
typedef struct BifangRowNumbers
{
	const uint16 *list; /* NULL: all from `first` on */
	int32 first;
	int32 n; /* at least 1 */
} BifangRowNumbers;

static inline int32
bifang_row(const BifangRowNumbers *rows, int32 i)
{
	return rows->list != NULL ? rows->list[i] : rows->first + i;
}

/* How many of the rows make Datums of at most `bytes` together; at least 1. */
extern int32
bifang_out_fit(const BifangOut *o, const BfVector *v, const BifangRowNumbers *rows, int64 bytes);
/* The rows into values[0..n) and isnull[0..n). Says whether one of them is NULL. */
extern bool bifang_out_convert(BifangOut *o, const BfVector *v, const BifangRowNumbers *rows,
							   Datum *values, bool *isnull);
/* After an error of that: the row of the vector that has caused it; -1 if it is not known. */
extern int32 bifang_out_failed_row(const BifangOut *o);
/* The error context callback that is set while an input function or a domain's check runs. */
extern void bifang_out_context(void *arg);
/* Checks a value as a scan does (domains.c). *state begins as NULL, and then lives in cxt. */
extern void
bifang_domain_check(Datum value, bool is_null, Oid domain, void **state, MemoryContext cxt);

#endif

/*
 * pg/convert/literal.h: the settings under which a value becomes its text, and the text a value.
 *
 * A type that Iceberg lacks is stored as a string (bifang_type_is_literal in typemap.h). What its
 * output and input functions do may depend on the session, so they run as if it had
 *
 *     DateStyle 'ISO, MDY'    IntervalStyle 'postgres'    extra_float_digits 1    lc_monetary 'C'
 *     TimeZone 'UTC'          bytea_output 'hex'          xmloption 'content'     array_nulls on
 *     search_path 'pg_catalog, pg_temp'                   quote_all_identifiers off
 *
 * Changing a setting takes longer than converting most values. So a setting is changed only if it
 * matters to the type and has another value in the session.
 *
 * SQL that is printed and parsed again is printed with BIFANG_LITERAL_STYLES, and parsed with at
 * least BIFANG_LITERAL_INPUT. Both steps have the same role, search path and other settings.
 *
 * Equal values may have different strings ('1 day' and '24:00:00'), and the order of the strings is
 * not the type's. Code that compares stored values therefore lists the types for which that is
 * right.
 */
#ifndef BIFANG_PG_CONVERT_LITERAL_H
#define BIFANG_PG_CONVERT_LITERAL_H

#include "postgres.h"

#include "pgtime.h"

/* Bits for the groups of settings that a type's text form depends on. */
#define BIFANG_LITERAL_STYLES 1 /* settings that only choose between spellings */
#define BIFANG_LITERAL_TIMES 2	/* the time zone, and the order of day and month */
#define BIFANG_LITERAL_MONEY 4
#define BIFANG_LITERAL_NAMES 8	/* the search path */
#define BIFANG_LITERAL_INPUT 16 /* only the settings for parsing: xmloption and array_nulls */
#define BIFANG_LITERAL_ZONE 32	/* the time zone of a plain file or a record can change a value */

/* Returns the BIFANG_LITERAL_* bits of the settings that the type's text depends on; never 0. */
extern int bifang_literal_needs(Oid typid);
/*
 * Sets the settings in `needs` to their fixed values, until bifang_literal_end or an abort. Returns
 * the argument for bifang_literal_end.
 */
extern int bifang_literal_begin(int needs);
/* The same with this time zone in place of UTC, unless it is NULL. */
extern int bifang_literal_begin_in(int needs, const pg_tz *zone);
extern void bifang_literal_end(int level);

#endif

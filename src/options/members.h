/*
 * options/members.h: which part of a record a column reads, by its name and its options.
 */
#ifndef BF_OPTIONS_MEMBERS_H
#define BF_OPTIONS_MEMBERS_H

#include "read/value/declared.h"
#include "options/options.h"

typedef struct BfRecordColumn
{
	const BfColumnOptions *options;
	const char *sql_name; /* for messages */
	const char *name;	  /* by which it is looked for, in UTF-8 */
	bool is_bytes;		  /* it is of type bytea */
} BfRecordColumn;

/* Does the column read a change event's row, even if the record has a column of that name? */
extern bool
bf_column_row_hides(const BfTableOptions *o, const BfColumnOptions *co, const char *name);
/* The path is NULL if the column is no part of the key or value. It is an option's own text, or in
 * the refusal's arena. */
extern BfStatus
bf_column_member(const BfTableOptions *o, const BfSchema *log, int32_t value_field,
				 const BfRecordColumn *c, BfValueMember *out, BfRefusal *r) BF_MUST_CHECK;

#endif

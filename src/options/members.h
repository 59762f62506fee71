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
	const char *sql_name; /* the column's SQL name, for messages */
	const char *name;	  /* the name to look up in the record, in UTF-8 */
	bool is_bytes;		  /* the column has type bytea */
} BfRecordColumn;

/* True if the column reads a member even if the log has a field of its name: in a change event's
 * row, and after a rename. */
extern bool bf_column_row_hides(const BfTableOptions *o, const BfColumnOptions *co);
/* Determines which member of a record's key or value a column reads. out->path is NULL if it reads
 * none, and "" for the whole decoded key or value; otherwise it points into the options or into the
 * BfRefusal's arena. */
extern BfStatus
bf_column_member(const BfTableOptions *o, const BfSchema *log, int32_t value_field,
				 const BfRecordColumn *c, BfValueMember *out, BfRefusal *r) BF_MUST_CHECK;

#endif

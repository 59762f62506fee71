/*
 * read/value/member_names.h: tells which column each member of a row belongs to, after columns were
 * renamed or dropped.
 *
 * A column goes through stages: its former names from the oldest on, and then its own name. The
 * last stage of a dropped column is to be gone. A row gets the earliest stages that these rules
 * allow:
 *
 *   1. Each member belongs to a column that has had its name.
 *   2. If a column has got a name, the earlier owners of that name have lost it.
 *   3. A change event has each column that exists, unless the column `may_be_absent`.
 *   4. A column never returns to a stage that an earlier event had left (source_columns.h).
 *   5. After the time that is listed behind a name, its column has lost it.
 *
 * A lake table can be altered before its source, and a connector can send old events again. So a
 * row that breaks rule 1 is tried without rule 5, and then without rule 4, unless its source's
 * time shows that it is no old one. That never gives a member back to a column that is gone.
 *
 * A plain record can have a column's former name and its new one. The column then keeps the former
 * name, because the new one may be that of a dropped column.
 */
#ifndef BF_READ_VALUE_MEMBER_NAMES_H
#define BF_READ_VALUE_MEMBER_NAMES_H

#include "base/json_pick.h"
#include "read/value/decode.h"
#include "read/value/ingest_offsets.h"

#define BF_STAGE_UNBORN (-1)
#define BF_NO_TIME (INT64_MAX - 1)

/* A name that one column has had. */
typedef struct BfMemberName
{
	char *text;
	int32_t column;
	int32_t stage;
	int64_t until_ms; /* BF_NO_TIME or more: no time is listed */
	/* The same name with its previous and its next owner; NULL: there is none. */
	const struct BfMemberName *previous;
	const struct BfMemberName *next;
	bool is_exact; /* the same letters in another case are another name */
	bool is_in_row;
} BfMemberName;

/* The columns are a spec's fields, and then its dropped columns. */
typedef struct BfMemberNames
{
	const BfValueSpec *spec; /* borrowed */
	int32_t n_columns;
	int32_t n;			 /* 0: no column has a former name */
	BfMemberName *names; /* by column and stage */
	int32_t *starts;	 /* by column, and one more: its first name */
	int32_t *stages;	 /* by column, in the last row */
} BfMemberNames;

/* Only a column with a former name, or with that of another column, gets names. */
extern BfStatus bf_member_names_init(BfArena *a, const BfValueSpec *spec, BfMemberNames *out,
									 BfError *err) BF_MUST_CHECK;
extern int32_t bf_member_names_last_stage(const BfMemberNames *m, int32_t column);
/* Does rule 3 hold for the column? */
extern bool bf_member_names_is_always_sent(const BfMemberNames *m, int32_t column);
/* Sets `stages` for the row, which may be NULL. */
extern void bf_member_names_choose(BfMemberNames *m, const BfJsonNode *row, const BfEventPlace *at,
								   bool has_source_time);
/* After that call. Returns the name under which the row has the column, or NULL. */
extern const BfMemberName *bf_member_names_held(const BfMemberNames *m, int32_t column);
/* After that call. Does the row have the column's own name, but for another column? */
extern bool bf_member_names_is_taken(const BfMemberNames *m, int32_t column);
/*
 * Could the last event that has `name` just as well be from a time when another column had it?
 * `notes` are by column and stage, and `next` is the event that follows, if there is one. Changes
 * `stages`.
 */
extern bool bf_member_names_is_ambiguous(BfMemberNames *m, BfWatchedColumn *const *notes,
										 const BfMemberName *name, const BfEventPlace *next);
/* Would the event at that place have `name` for its column, but for rule 5? Changes `stages`. */
extern bool bf_member_names_could_keep(BfMemberNames *m, BfWatchedColumn *const *notes,
									   const BfMemberName *name, const BfEventPlace *at);

#endif

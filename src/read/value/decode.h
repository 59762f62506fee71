/*
 * read/value/decode.h: the keys and values of a log's records as typed columns.
 *
 * A reader over any reader of records; it knows nothing of where they come from.
 *
 *   bytes -> framing off -> (by a schema: as JSON text) -> nodes -> a member by its path -> vector
 *            source.c                                               member.c                put.c
 *
 * Avro and Protocol Buffers go by way of JSON, so that there is one set of rules for what can be
 * read as what, and schemas of any version meet the columns by name.
 *
 * With BF_BAD_ERROR only members that are asked for are looked at. Else all are, so that which
 * records are bad does not depend on the query. A NULL value is not bad; its members are NULL.
 *
 * A record is also bad if its meaning is doubtful (doubts.c, survey.c). A record which shows that a
 * feed's source has other columns than its table ends the scan whatever the options say, because
 * all later records would be bad too.
 */
#ifndef BF_READ_VALUE_DECODE_H
#define BF_READ_VALUE_DECODE_H

#include <stdatomic.h>

#include "read/reader.h"
#include "read/value/clock.h"
#include "read/value/event.h"
#include "read/value/format.h"
#include "read/value/registry.h"

/* As the `doc` of a STRING field: its text must be a number. With "(precision,scale)" behind it,
 * the number is rounded. */
#define BF_VALUE_NUMERIC "numeric"
/* As the `doc` of a STRING field: it is an interval, so a number needs a unit. */
#define BF_VALUE_INTERVAL "interval"
/* The `doc` of a time or timestamp is one digit, if it is rounded to so many decimals. */

extern bool bf_value_wants_number(const BfField *f);
extern bool bf_value_takes_unit(const BfField *f);

/* The schema ids, of values and of keys, for which the decoders of one scan have taken the only
 * Avro schema of the options on trust; -1 = none yet. A second id is an error. */
typedef struct BfValueSeen
{
	_Atomic int64_t ids[2];
} BfValueSeen;

/* How the values, or the keys, are encoded. */
typedef struct BfValueSource
{
	BfValueEncoding encoding;
	const char *schemas; /* one, or a JSON object of them by id; descriptors in base64 */
	/* Where there are no schemas, or beside Avro's only one, which is then the reader's. With a
	 * registry the decoder is for no thread. */
	BfRegistry *registry;
	int32_t field; /* of the log */
	bool is_key;
	/* A name finds only the member that the record has: none inside an envelope, and none by Avro's
	 * aliases and defaults. */
	bool is_literal;
	bool mends_text; /* bytes and escapes that are no text become U+FFFD, and make no bad record */
	bool nulls_text; /* they make their member NULL instead */
} BfValueSource;

typedef struct BfValueMember
{
	/* A JSON pointer (RFC 6901). Any other text is a member's name and, where a record has no such
	 * member, a path: a.b[0], $.a['b c'], a/b. */
	const char *path;
	bool of_key;
	BfTimeUnit unit;
	BfDateOrder date_order;
	bool in_base64; /* strings are unscaled decimals of that scale */
	int32_t scale;
	bool may_quote;			 /* errors can show its values */
	bool is_named;			 /* the path is the column's name, and no option's */
	bool for_lake;			 /* its values will be stored in a lake table, where no time is 24:00 */
	bool in_row;			 /* the row of a change event comes before the event's own members */
	bool in_primary_key;	 /* also set for a field of the log */
	const BfClock *clock;	 /* of the table's time zone; NULL: UTC */
	bool converts_offsets;	 /* a text's zone counts also for a timestamp without one */
	bool nulls_out_of_range; /* a number that its column cannot hold is NULL */
	/* The column has the log's field, or the whole key or value, only because of its name. */
	bool may_hide;
	char *const *former_names; /* of a renamed column, the newest first and then NULL; or NULL */
	const char *if_absent;	   /* JSON that stands for a member which a record lacks; NULL = null */
	uint32_t column_id;		   /* for source_columns.h; 0: the column is not watched */
	bool may_be_absent;		   /* from a change event, although earlier ones have the member */
	const char *absence_hint;  /* static; if it is set, a record that lacks the member is bad */
} BfValueMember;

/* Records as changes (event.h). All members are decoded then, and a bad record is never a row. */
typedef struct BfValueChanges
{
	BfEnvelope envelope;
	int32_t n_key_columns;
	BfValueSource key;	   /* from which deletes take the primary key */
	bool guesses_key;	   /* that is JSON only for lack of an option */
	int32_t headers_field; /* of the log; 0: it has none */
} BfValueChanges;

/* The schema has the log's own fields, then why a record is bad, then the members. */
typedef struct BfValueSpec
{
	BfValueSource value;
	BfValueSource key;
	BfValueRows rows;
	BfBadRecords bad_records;
	BfBadMembers bad_members;
	BfSchema schema;
	int32_t reason_field;
	BfValueMember *members; /* by field */
	BfValueSeen *seen;		/* may be NULL */
	const char *zone_dir;	/* has the IANA time zones; NULL = none */
	/* NULL: records are rows. Else the schema's last field is binary, and has a BfEvent. */
	const BfValueChanges *changes;
	BfEnvelope envelope;
	bool is_feed;		   /* the rows are stored, so the columns must fit their source's */
	bool has_whole_rows;   /* a change event has all columns of its source, also the NULL ones */
	bool has_source_keys;  /* a change event's record has the primary key of its source */
	bool has_fixed_scales; /* a feed believes BfValueMember.scale */
	char *const *ignored_members; /* that no column is meant to read, and then NULL; or NULL */
	/* The former names of each column that the lake table has dropped, as in BfValueMember. */
	char *const *const *dropped_columns;
	int32_t n_dropped_columns;
	const struct BfWatchedColumn *const *known; /* as BfColumnWatch.columns; may be NULL */
	/* Ingested records are read again from `truncate` on. Bad ones before it are left out. */
	bool reaches_back;
	BfEventOrder truncate;
	bool only_surveys; /* a change has its BfEventMember bytes, but no values */
} BfValueSpec;

/* Valid during the call that is given it. A NULL key or value has no `ptr`. */
typedef struct BfBadRecord
{
	int64_t entry;
	BfView key;
	BfView value;
	const char *reason;
	bool skipped; /* else it became a row with NULLs */
} BfBadRecord;

/* Is told of each record once that is bad or has a bad member, unless that ends the scan. */
typedef struct BfBadRecordSink
{
	BfStatus (*put)(void *arg, const BfBadRecord *record, BfError *err);
	void *arg;
} BfBadRecordSink;

/*
 * Checks what only the server knows: lengths, enum labels, domains and constraints. It is shown a
 * row's values one by one, and then asked about the row. BF_ERR_CORRUPT means that they are bad.
 */
typedef struct BfValueJudge
{
	const bool *wants; /* by field */
	int64_t entry;	   /* of the row's record; the decoder sets it */
	bool is_partial;   /* the decoder sets it: some members of the row were not shown */
	BfStatus (*value)(struct BfValueJudge *judge, int32_t field, const BfVector *v, int32_t row,
					  BfError *err);
	/* NULL: only members are checked. Else a row that stays bad with NULL members is skipped. */
	BfStatus (*row)(struct BfValueJudge *judge, BfError *err);
} BfValueJudge;

/* Is told what the records have and lack, for the warnings of an ingest. */
typedef struct BfValueSurvey
{
	/* A member of a record's row that no column reads. The same name may come again. */
	BfStatus (*unread)(void *arg, BfView name, BfError *err);
	/* After each batch, for each member that was decoded: has any row a value? */
	void (*decoded)(void *arg, int32_t field, bool has_value);
	void (*rows)(void *arg, int32_t n);
	void *arg;
} BfValueSurvey;

/* Where a decoder reports to. */
typedef struct BfValueReport
{
	int64_t *n_bad;		  /* is added to */
	BfBadRecordSink sink; /* all NULL = none */
	BfValueJudge *judge;  /* NULL = none */
	BfValueSurvey survey; /* all NULL = none */
} BfValueReport;

typedef struct BfValueDecoder BfValueDecoder;

/* Spec and fields are borrowed. *below: what the log's reader must give. */
extern BfStatus
bf_value_decoder_new(BfArena *a, const BfValueSpec *spec, const BfProjection *wanted,
					 BfValueReport report, BfProjection *below, BfValueDecoder **out,
					 BfError *err) BF_MUST_CHECK;
/* Batches of `log` have entries, flat keys and values, and no selection. */
extern BfReader *bf_value_decoder_over(BfValueDecoder *d, BfReader *log);

/* Are the source's schemas a single valid one, without an id? */
extern bool bf_value_has_one_schema(BfArena *a, const BfValueSource *source);

/* The name that a member's path begins with, in `a`; NULL if it has no step. Fails with
 * BF_ERR_VALUE for a JSONPath that selects more than one member. */
extern BfStatus
bf_value_path_start(BfArena *a, const char *path, const char **out, BfError *err) BF_MUST_CHECK;

typedef struct BfValueColumns
{
	BfSchema schema;
	BfValueMember *options; /* by field: the unit and the scale that its column needs */
} BfValueColumns;

/* The members that the source's schemas declare; of a registry, those of the subject's latest
 * version. There are none where no schema is known, or where it describes no record. A field's
 * `aliases` are its former names, and its name finds it as a path. */
extern BfStatus bf_value_columns(BfArena *a, const BfValueSource *source, BfValueColumns *out,
								 BfError *err) BF_MUST_CHECK;

#endif

/*
 * read/value/internal.h: shared inside the folder. What makes a record bad is BF_ERR_CORRUPT.
 */
#ifndef BF_READ_VALUE_INTERNAL_H
#define BF_READ_VALUE_INTERNAL_H

#include "avro/datum.h"
#include "base/json_pick.h"
#include "read/value/decode.h"
#include "read/value/member_names.h"
#include "read/value/protobuf.h"
#include "vec/batch.h"

#define BFI_RECORD_BYTES_MAX ((size_t) 256 << 20)
/* In place of an id: the option's only schema, and the one that it gives for "*". */
#define BFI_ONLY_SCHEMA (-1)
#define BFI_ANY_ID (-2)
/* Room for a number or a time as text, with its NUL. */
#define BFI_SCALAR_BYTES 408

struct BfValueSchema
{
	const BfValueEncoding *encoding;
	BfAvroDatumType avro;
	BfiProtoSchema protobuf;
	BfView json; /* a JSON Schema, which only declares columns */
};

/* Gives the error a static hint, and returns its code. */
static inline BfStatus
bfi_hinted(BfError *err, const char *hint)
{
	err->hint = hint;
	return bf_failed_(err->code);
}

/* ---- json.c ---- */

/* Unlike bf_json_pick it takes any JSON and says what is wrong. A node's text is all of it, quotes
 * included; names are unescaped, in `a`. The buffer is cleared first. NaN and the infinities count
 * as numbers, since Python and Jackson write them without quotes. */
extern BfStatus bfi_json_parse(BfArena *a, BfView text, BfBuffer *nodes, const BfJsonNode **root,
							   BfError *err) BF_MUST_CHECK;
/* The same of the first value of *text, which is moved behind it and the blanks that follow. */
extern BfStatus bfi_json_parse_first(BfArena *a, BfView *text, BfBuffer *nodes,
									 const BfJsonNode **root, BfError *err) BF_MUST_CHECK;
/* The same at a cursor, which a failure leaves at the place of the fault. */
extern BfStatus bfi_json_parse_at(BfArena *a, BfCursor *c, BfBuffer *nodes, const BfJsonNode **root,
								  BfError *err) BF_MUST_CHECK;
/* Writes a character, and returns its end. */
extern uint8_t *bfi_utf8_put(uint8_t *to, int32_t code);
/* Of parsed text. Escapes of what is no text (U+0000, half a pair) fail. */
extern BfStatus bfi_json_unescape(BfArena *a, BfView text, BfView *out, BfError *err) BF_MUST_CHECK;
/* What a node of kind string says. */
extern BfStatus
bfi_json_string(BfArena *a, const BfJsonNode *n, BfView *out, BfError *err) BF_MUST_CHECK;
/* The last member of that name, else of one that differs in case. NULL: there is none, or the
 * node is NULL or no object. */
extern const BfJsonNode *bfi_json_member(const BfJsonNode *object, const char *name);
/* The same, but with `is_exact` only a member that has the name's case. */
extern const BfJsonNode *
bfi_json_spelled(const BfJsonNode *object, const char *name, bool is_exact);
/* Compares the string as it is written. The node may be NULL. */
extern bool bfi_json_is_string(const BfJsonNode *n, const char *text);
/* Bytes of the number that the text begins with; 0 = it does not. */
extern size_t bfi_json_number(BfView text);

/* ---- zone.c ---- */

#define BFI_ZONE_NAME_BYTES 64

typedef struct BfiZone BfiZone;

/* The time zones that one decoder has met. */
typedef struct BfiZones
{
	BfArena *arena;
	const char *dir; /* NULL: no zone is known by name */
	const BfiZone *first;
	int32_t n_unknown;
	BfError failure; /* of reading the directory; it is no record's fault */
} BfiZones;

/* The name is in lower case. NULL: there is no such zone, or `failure` is set. */
extern const BfiZone *bfi_zone_find(BfiZones *zones, const char *name);
/* Seconds east of Greenwich, when its clocks show that many seconds since 1970. */
extern int64_t bfi_zone_offset(const BfiZone *z, int64_t local_s);

/* ---- scalar.c, time.c: false means that the text does not fit ---- */

typedef struct BfiTimeRules
{
	BfTimeUnit unit;
	BfiZones *zones;
	int32_t decimals; /* of seconds, 0 to 6 */
	bool for_lake;
	BfDateOrder order;
	const BfClock *clock;
	bool converts_offsets;
	/* By a schema, if it says: the value is a TIMESTAMPTZ, or else a DATE or TIMESTAMP. */
	BfKind source;
} BfiTimeRules;

/* Text as a row of a flat vector that is neither text nor nested. UUID and BINARY take up to
 * text.len bytes of `room`. */
extern bool bfi_value_scalar(BfView text, bool quoted, BfiTimeRules times, uint8_t *room,
							 BfVector *v, int32_t row);
/* Any spelling of a number that PostgreSQL takes, as a number of JSON, NaN or [-]Infinity. */
extern bool bfi_number_text(BfView text, char out[BFI_SCALAR_BYTES]);
/* Rounds such a text in place, as numeric(precision, scale) of any size does. */
extern bool bfi_number_round(char text[BFI_SCALAR_BYTES], int64_t precision, int64_t scale);
/* Kafka Connect's decimal, big-endian two's complement in base64, as a number of JSON. */
extern bool bfi_decimal_text(BfView base64, int32_t scale, char out[BFI_SCALAR_BYTES]);
/* A number of that unit as an interval of PostgreSQL. */
extern bool bfi_interval_text(BfView number, BfTimeUnit unit, char out[BFI_SCALAR_BYTES]);
/* Days or microseconds, as the kind has them. The text is in lower case, without outer blanks. */
extern bool bfi_time_parse(const char *text, BfKind kind, BfiTimeRules rules, int64_t *out);
/* Microseconds since 1970 of a value of rules.source, as the kind has them. */
extern int64_t bfi_time_convert(int64_t micros, BfKind kind, BfiTimeRules rules);
/* The sign of the infinity that the text spells, perhaps with outer blanks; 0: it spells none. */
extern int bfi_time_infinity(BfView text);
/* The kind that holds all of such a text; BF_KIND_NULL if none does. Knows no zone by its name. */
extern BfKind bfi_time_kind(const char *text, BfDateOrder order);
/* Those of Protocol Buffers, from base64 in any number of lines. */
extern BfStatus bfi_descriptors(BfArena *a, BfView text, BfView *out, BfError *err) BF_MUST_CHECK;

/* ---- source.c ---- */

/* A parsed key or value. */
typedef struct BfiDocument
{
	BfBuffer *nodes;
	/* Empty, or a pointer for each node: its BfAvroSchema, or in JSON the node of its schema in
	 * Kafka Connect's envelope (NULL = none). */
	BfBuffer *types;
	bool is_avro;
} BfiDocument;

/* A node and the document that it is in; without a node, a member that is absent. */
typedef struct BfiPlace
{
	const BfiDocument *document;
	const BfJsonNode *node;
} BfiPlace;

typedef struct BfiJsonWriter
{
	int64_t id; /* negative: it has none */
	const BfValueSchema *schema;
} BfiJsonWriter;

/* Reads the keys or the values of records, one record at a time, as one or more rows. */
typedef struct BfiSource
{
	const BfValueSource *spec;
	const char *word; /* "value" or "key", with which the names of its options begin */
	BfValueRows rows;
	BfValueSeen *seen;
	BfArena *of_batch; /* borrowed: texts that vectors point to */
	BfArena *of_record;
	int32_t n_writers;
	BfiJsonWriter *writers; /* the highest id first */
	BfValueNames *names;	/* the first steps of members; NULL: all are wanted */
	bool is_surveyed;		/* the first record of each schema gives all members anyway */
	int64_t surveyed_id;
	BfBuffer *json;
	BfiDocument document;
	BfiDocument fallback;		/* the Avro default, or the JSON in a string, that is being read */
	BfiDocument inner;			/* a row that a change event has as a string */
	const BfJsonNode *inner_of; /* that string; NULL = none */
	int64_t id;					/* of the record's schema */
	bool is_assumed;			/* nothing says that the schema in use is that of `id` */
	/* What is left of the record: of its lines, or of the elements of its array. */
	BfView rest;
	const BfJsonNode *next;
	const BfJsonNode *end;
	/* The row. Text has no nodes, and a NULL has no text either. */
	BfView text;
	const BfJsonNode *top;
	const BfJsonNode *payload; /* if `top` is Kafka Connect's envelope */
	bool has_bad_text;		   /* with nulls_text: the record has what is no text */
	bool is_misfit;			   /* the row's error ends the scan; see bfi_misfit */
	const BfJsonNode *changed; /* if that, or `top`, is Debezium's change event: its row */
	struct
	{
		bool row_first;	  /* given: a name is looked for in the changed row before the event */
		bool went_inside; /* it has looked into the payload or the changed row unasked */
		bool met_hidden;  /* a name that it found is also there */
	} search;			  /* the last one for a path */
} BfiSource;

/* The caller sets `rows`, `seen` and `of_batch` before the first record. */
extern BfStatus
bfi_source_init(BfArena *a, const BfValueSource *spec, BfiSource *s, BfError *err) BF_MUST_CHECK;
/* Begins a record, whose bytes have no `ptr` if they are NULL. *has_row: the first row is there.
 * After a failure in either function, the rows that are left can still be read. */
extern BfStatus
bfi_source_begin(BfiSource *s, BfView bytes, bool *has_row, BfError *err) BF_MUST_CHECK;
extern BfStatus bfi_source_next(BfiSource *s, BfError *err) BF_MUST_CHECK;
/* Makes the record that was begun the digits of a binary integer, whatever its format is. */
extern BfStatus bfi_source_take_integer(BfiSource *s, BfView bytes, BfError *err) BF_MUST_CHECK;

/* As bfi_hinted, for a row which shows that the columns no longer fit their source. */
static inline BfStatus
bfi_misfit(BfiSource *s, const char *hint, BfError *err)
{
	s->is_misfit = true;
	return bfi_hinted(err, hint);
}

static inline bool
bfi_source_has_more(const BfiSource *s)
{
	return s->rest.len > 0 || s->next != s->end;
}

/* The row, without Kafka Connect's envelope. NULL: it is text, or NULL. */
static inline const BfJsonNode *
bfi_source_content(const BfiSource *s)
{
	return s->payload != NULL ? s->payload : s->top;
}

static inline const void *
bfi_type_of(BfiPlace p)
{
	const BfBuffer *types = p.document->types;
	const BfJsonNode *first = (const void *) p.document->nodes->data;

	return types->len == 0 ? NULL
						   : ((const void *const *) (const void *) types->data)[p.node - first];
}

/* ---- connect.c ---- */

/* A logical type of Kafka Connect or Debezium. */
typedef struct BfiConnectType
{
	/* DATE, TIME, TIMESTAMP, TIMESTAMPTZ, DECIMAL, JSON, INTERVAL, INT32 (a year); NULL: none */
	BfKind kind;
	BfTimeUnit unit;
	int32_t scale;
} BfiConnectType;

/* If the node is an envelope, notes the types of its payload. Else *payload = NULL. */
extern BfStatus bfi_connect_open(BfiDocument *d, const BfJsonNode *node, const BfJsonNode **payload,
								 BfError *err) BF_MUST_CHECK;
extern BfiConnectType bfi_connect_logical(BfiPlace p);
extern BfiConnectType bfi_connect_logical_of_avro(const BfAvroSchema *s);
extern BfiConnectType bfi_connect_logical_of_json_schema(const BfJsonNode *s);
/* Does the schema say that the source's column has a time zone, or that it is a float of 32 bits?
 */
extern bool bfi_connect_has_zone(BfiPlace p);
extern bool bfi_connect_is_float32(BfiPlace p);
/* Of Debezium's change event the row after it, or else the row before it; NULL: it is none.
 * It is an object, or a string with one, as the connector for MongoDB writes it. */
extern const BfJsonNode *bfi_connect_changed_row(const BfJsonNode *event);
/* Is it a string whose text begins like a JSON object? */
extern bool bfi_connect_is_row_text(const BfJsonNode *n);

/* ---- column_list.c, json_schema.c ---- */

#define BFI_COLUMNS_MAX 2000

/* DECIMAL stands for a number of any size. */
extern BfField bfi_columns_leaf(BfKind kind);
/* Makes the field a list of what it was, unless that is JSON. */
extern BfStatus bfi_columns_list(BfArena *a, BfField *f, BfError *err) BF_MUST_CHECK;
/* Does nothing if the name is taken. */
extern BfStatus bfi_columns_add(BfValueColumns *c, BfField f, const char *name,
								BfValueMember options, BfError *err) BF_MUST_CHECK;
extern BfStatus
bfi_json_schema_columns(BfArena *a, BfView text, BfValueColumns *out, BfError *err) BF_MUST_CHECK;

/* ---- member.c ---- */

typedef struct BfiPath
{
	const char *name; /* if the row has a member of this name, the steps do not count; or NULL */
	int32_t n_steps;
	char *steps;   /* each ends with a zero byte */
	bool is_exact; /* the last step finds no member that differs in case */
} BfiPath;

extern BfStatus
bfi_path_parse(BfArena *a, const char *text, BfiPath *out, BfError *err) BF_MUST_CHECK;
/* In the source's row. The place is valid until the next search. */
extern BfStatus
bfi_path_find(BfiSource *s, const BfiPath *path, BfiPlace *out, BfError *err) BF_MUST_CHECK;
/* One member of an object. `object` stays valid. */
extern BfStatus bfi_member_find(BfiSource *s, BfiPlace object, const char *name, BfiPlace *out,
								BfError *err) BF_MUST_CHECK;

/* ---- mend.c ---- */

/* Makes *text valid, with a copy in `a` if it is not. In JSON that concerns escapes too. */
extern BfStatus bfi_mend_text(BfArena *a, bool is_json, BfView *text, BfError *err) BF_MUST_CHECK;

/* ---- logical.c ---- */

/* The string that has the node's decimal in base64, by its logical type or as Debezium's
 * VariableScaleDecimal; NULL: the node is no such decimal. */
extern const BfJsonNode *bfi_logical_decimal(BfiPlace p, int32_t *scale);
/* The number or the ISO time that a node encodes; "" if it encodes neither. */
extern BfStatus
bfi_logical_text(BfiSource *s, BfiPlace p, char out[BFI_SCALAR_BYTES], BfError *err) BF_MUST_CHECK;
/* The node as JSON text that lives as long as the batch, with all its logical types decoded. */
extern BfStatus bfi_logical_json(BfiSource *s, BfiPlace p, BfView *out, BfError *err) BF_MUST_CHECK;

/* ---- put.c, wants.c, names.c ---- */

/* These two types are decoded as text, which the caller parses. */
extern bool bfi_is_numeric_text(const BfField *f);
extern bool bfi_wants_interval(const BfField *f);

/* A member that is read into a vector. */
typedef struct BfiMemberColumn
{
	const BfField *field;
	const BfValueMember *member;
	const BfValueSpec *spec; /* NULL in a file */
	BfiSource *source;
	BfiPath path;
	BfVector *vector;
	BfArena *arena; /* of the vector */
	BfiZones *zones;
	bool quotes; /* errors show the value */
	/* Of a primary key's column: its member in a record's key, and room for that one value. */
	char *key_name;
	BfVector *in_key;
} BfiMemberColumn;

/* A value as text, on its way into a column. */
typedef struct BfiScalar
{
	BfView text;
	bool quoted;
	BfTimeUnit unit;
	BfView shown;  /* in an error */
	BfKind source; /* as in BfiTimeRules */
} BfiScalar;

#define BFI_QUOTE_BYTES 68

/* Do the two differ, but only in letter case? */
extern bool bfi_differs_in_case(const char *name, BfView member);
/* The name or path of the value's member that the field reads, or NULL. */
extern const char *bfi_name_read_by(const BfValueSpec *spec, int32_t field);
/* Is this name of the value ignored, or read by two columns in different letter case? A column then
 * reads only its own spelling. */
extern bool bfi_name_is_exact(const BfValueSpec *spec, const char *name);
/* For errors: the beginning of the text on one line, with a blank before it. */
extern void bfi_quote(BfView text, char out[BFI_QUOTE_BYTES]);
extern bool bfi_wants_time(const BfField *f);
/* From the row of its source. */
extern BfStatus bfi_column_put(const BfiMemberColumn *c, int32_t row, BfError *err) BF_MUST_CHECK;
/* The same, if the source's last search was for the column's member and has found `p`. */
extern BfStatus
bfi_column_put_found(const BfiMemberColumn *c, BfiPlace p, int32_t row, BfError *err) BF_MUST_CHECK;
/* From a place in its source. */
extern BfStatus
bfi_column_put_at(const BfiMemberColumn *c, BfiPlace p, int32_t row, BfError *err) BF_MUST_CHECK;

/* ---- doubts.c ---- */

/* Fails if the value, which has become that row, is doubtful. `p` has no node if it was no JSON. */
extern BfStatus
bfi_doubt_scalar(const BfiMemberColumn *c, BfiPlace p, const BfiScalar *s, const BfField *f,
				 const BfVector *v, int32_t row, BfError *err) BF_MUST_CHECK;
/* Fails unless the column's option may tell the scale of a decimal. */
extern BfStatus bfi_doubt_scale(const BfiMemberColumn *c, BfError *err) BF_MUST_CHECK;

/* ---- survey.c ---- */

#define BFI_SURVEY_SHAPES 32

typedef struct BfiSurvey
{
	const BfValueSpec *spec; /* borrowed */
	const BfValueSurvey *to; /* borrowed */
	BfMemberNames names;	 /* the arrays below have its columns */
	BfiPath *own;			 /* the path that the column declares */
	BfiPath *paths;			 /* that one, or the former name that the row has */
	bool chooses_paths;	  /* for former names or exact spellings: `paths` replace the decoder's */
	BfEventPlace place;	  /* of the row, if it is a change event or there are former names */
	bool has_source_time; /* that place has */
	bool reads_all;		  /* a column has the whole row */
	uint64_t shapes[BFI_SURVEY_SHAPES];
	uint64_t shape;	 /* of the last row: a hash of its members' names and their meanings */
	uint8_t *states; /* the bytes behind a BfEvent, for rows of `states_shape` */
	uint64_t states_shape;
} BfiSurvey;

extern BfStatus bfi_survey_init(BfArena *a, const BfValueSpec *spec, const BfValueSurvey *to,
								BfiSurvey *s, BfError *err) BF_MUST_CHECK;
/* Sets `place`. Its time is that of a change in its source, or else that of its record. */
extern void bfi_survey_place(BfiSurvey *s, const BfiSource *value, BfEventPlace of_record);
/* Sets `paths` for the source's row. */
extern void bfi_survey_names(BfiSurvey *s, const BfiSource *value);

/* Is the row's member of this column's name that of a column which had the name before? */
static inline bool
bfi_survey_is_taken(const BfiSurvey *s, int32_t column)
{
	return s->chooses_paths && bf_member_names_is_taken(&s->names, column);
}

/* Reports the unread members of the source's row, or refuses them in a change event. */
extern BfStatus bfi_survey_row(BfiSurvey *s, BfiSource *value, BfError *err) BF_MUST_CHECK;
/* After that call, tells which members a change event's row has. */
extern void bfi_survey_states(BfiSurvey *s, const BfiSource *value, uint8_t *states);
/* The row lacks the column's member. Fails if it may have it under another name. */
extern BfStatus
bfi_survey_absent(const BfiSurvey *s, const BfiMemberColumn *c, BfError *err) BF_MUST_CHECK;
/* Fails if a field that `may_hide` does hide a member of the row. */
extern BfStatus bfi_survey_hidden(const BfiSurvey *s, const BfiSource *value, int32_t field,
								  BfView key, BfError *err) BF_MUST_CHECK;
/* Is a place of the source's document inside its row, and not in an envelope? */
extern bool bfi_member_of_row(const BfiSource *value, BfiPlace p);
/* Do they differ at most in case and in separators, as sensor_id and sensorId do? */
extern bool bfi_names_are_alike(const char *name, BfView member);

/* ---- event.c, event_key.c ---- */

/* The members that ExtractNewRecordState adds to tell of a delete. */
#define BFI_DELETED_MEMBER "__deleted"
#define BFI_OP_MEMBER "__op"

/* Reads the records of one decoder as changes. */
typedef struct BfiEvents
{
	const BfValueChanges *spec;
	BfiSource *value; /* borrowed; NULL if values are bytes */
	BfiSource key;
	BfiSource header;				/* the old key that a header has */
	const BfiMemberColumn *columns; /* borrowed */
	int32_t n_columns;
	/* Of the current record. */
	BfView key_bytes;
	bool has_row; /* its value has the row that it changes or deletes */
} BfiEvents;

/* When the connector made the event, in nanoseconds; -1: it does not tell. */
extern int64_t bfi_event_time(const BfJsonNode *event);
/* Begins a record. Sets the kind, and what the event tells of the order. */
extern BfStatus
bfi_event_read(BfiEvents *e, BfView key, BfView value, BfEvent *change, BfError *err) BF_MUST_CHECK;
/* Does the event have Debezium's placeholder instead of the column's value? If that has
 * searched for the column's member, *found is the result; otherwise it has no node. */
extern BfStatus
bfi_event_lacks(const BfiMemberColumn *c, bool *lacks, BfiPlace *found, BfError *err) BF_MUST_CHECK;

static inline bool
bfi_is_key_in_value(const BfiMemberColumn *c)
{
	return c->member->in_primary_key && !c->member->of_key;
}

/* Reads a column of the primary key for a delete. */
extern BfStatus bfi_event_put_deleted(BfiEvents *e, const BfiMemberColumn *c, int32_t row,
									  BfEvent *change, BfError *err) BF_MUST_CHECK;
extern uint32_t bfi_event_key_hash(BfView key);
/* Is the event an update whose "before" spells the primary key differently? */
extern BfStatus bfi_event_moves(const BfiEvents *e, bool *moves, BfError *err) BF_MUST_CHECK;
/* Sets change->half by the record's headers, which are JSON as in a log's column. */
extern BfStatus
bfi_event_read_headers(BfiEvents *e, BfView headers, BfEvent *change, BfError *err) BF_MUST_CHECK;
/* Reads a column of the primary key as it was before such an update, or before the second half. */
extern BfStatus bfi_event_put_old(BfiEvents *e, const BfiMemberColumn *c, int32_t row,
								  const BfEvent *change, BfError *err) BF_MUST_CHECK;
/* Compares the record's key with the primary key in that row of the columns. */
extern BfStatus
bfi_event_compare_key(BfiEvents *e, int32_t row, BfEventKey *out, BfError *err) BF_MUST_CHECK;
/* After that call, for a change event with a new row. Fails if the record's key shows that the
 * source has another primary key, by which the lake table would lose or double rows. */
extern BfStatus
bfi_event_check_key(BfiEvents *e, const BfEvent *change, BfError *err) BF_MUST_CHECK;

#endif

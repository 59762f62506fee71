/*
 * exec/value/decode.h: the values of a log's records as typed columns.
 *
 * A reader over any reader of records; it knows nothing of where they come from.
 *
 *   bytes -> framing off -> (by a schema: as JSON text) -> nodes -> a member by its path -> vector
 *
 * Avro and Protocol Buffers go by way of JSON, so that there is one set of rules for what can be
 * read as what, and schemas of any version meet the columns by name.
 *
 * With BF_BAD_ERROR only members that are asked for are looked at. Else all are, so that which
 * records are bad does not depend on the query. A NULL value is not bad; its members are NULL.
 */
#ifndef BF_EXEC_VALUE_DECODE_H
#define BF_EXEC_VALUE_DECODE_H

#include "exec/reader.h"
#include "exec/value/format.h"
#include "exec/value/registry.h"

/* As the `doc` of a STRING field: its text must be a number. */
#define BF_VALUE_NUMERIC "numeric"

/* The schema has the log's own fields, then why a record is bad, then the members. */
typedef struct BfValueSpec
{
	BfValueEncoding encoding;
	BfBadRecords bad_records;
	const char *schemas;  /* one, or a JSON object of them by id; descriptors in base64 */
	BfRegistry *registry; /* where there are none; then the decoder is for no thread */
	BfSchema schema;
	int32_t value_field;
	int32_t reason_field;
	const char **paths; /* by field, of members: JSON pointers (RFC 6901) */
} BfValueSpec;

typedef struct BfValueDecoder BfValueDecoder;

/* Spec and fields are borrowed. *below: what the log's reader must give. *n_bad is added to. */
extern BfStatus
bf_value_decoder_new(BfArena *a, const BfValueSpec *spec, const BfProjection *wanted,
					 int64_t *n_bad, BfProjection *below, BfValueDecoder **out,
					 BfError *err) BF_MUST_CHECK;
/* Batches of `log` have entries, flat values and no selection. */
extern BfReader *bf_value_decoder_over(BfValueDecoder *d, BfReader *log);

#endif

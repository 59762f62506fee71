/*
 * read/readers/broker/kafka_fetched.c: see kafka_fetched.h.
 *
 * What is asked for of a record is copied, so that the library can free it while it is in the
 * cache, and nothing of the library's is held between two batches.
 */
#include "read/readers/broker/kafka_fetched.h"

#include "base/text.h"
#include "read/readers/broker/kafka_columns.h"
#include "read/readers/broker/kafka_json.h"

#define BATCH_BYTES_MAX ((size_t) 1 << 30)

typedef struct FetchedReader
{
	BfReader reader; /* first: what the caller has */
	BfKafkaCursor cursor;
	BfKafkaFetchedHow how;
	BfProjection wanted;
	BfArena *copies;
	BfBuffer *json;
	BfBatch batch;
	int64_t *offsets;
	int64_t *timestamps_ms;
	bool asked_for[BF_KAFKA_COLUMNS];
	bool has_null[BF_KAFKA_COLUMNS];
	BfVector vectors[BF_KAFKA_COLUMNS];
} FetchedReader;

static inline void
set_null(FetchedReader *r, BfKafkaColumn c, int32_t row)
{
	r->has_null[c] = true;
	bf_validity_set(r->vectors[c].validity, row, false);
}

static inline BfStatus
put_bytes(FetchedReader *r, BfKafkaColumn c, int32_t row, BfView bytes, BfError *err)
{
	BF_ASSERT(r->vectors[c].storage == BF_STORE_VIEW);
	if (bytes.ptr == NULL)
		set_null(r, c, row);
	else
		BF_TRY_PTR(r->copies, bytes.ptr, bf_arena_memdup(r->copies, bytes.ptr, bytes.len), err);
	r->vectors[c].data.view[row] = bytes;
	return BF_OK;
}

static BfStatus
put_time(FetchedReader *r, int32_t row, const BfKafkaRecord *rec, BfError *err)
{
	bool null;

	BF_TRY(bf_kafka_time(rec->timestamp_ms, rec->offset, r->how.time_or_null,
						 &r->vectors[BF_KAFKA_TIMESTAMP].data.i64[row], &null, err));
	if (null)
		set_null(r, BF_KAFKA_TIMESTAMP, row);
	return BF_OK;
}

static BfStatus
put_headers(FetchedReader *r, int32_t row, const BfKafkaRecord *rec, BfError *err)
{
	r->json->len = 0;
	BF_TRY(bf_text_put(r->json, "[", err));
	for (size_t i = 0;; i++)
	{
		BfView key, value;
		bool found;

		BF_TRY(bf_kafka_record_header(rec, i, &key, &value, &found, err));
		if (!found)
			break;
		BF_TRY(bfi_kafka_header_json(i == 0, key, value.ptr != NULL ? &value : NULL, r->json, err));
	}
	BF_TRY(bf_text_put(r->json, "]", err));
	return put_bytes(r, BF_KAFKA_HEADERS, row, (BfView){r->json->data, (uint32_t) r->json->len},
					 err);
}

static BfStatus
put_epoch(FetchedReader *r, int32_t row, const BfKafkaRecord *rec, BfError *err)
{
	int32_t *epoch = &r->vectors[BF_KAFKA_LEADER_EPOCH].data.i32[row];

	BF_TRY(bf_kafka_record_epoch(rec, epoch, err));
	if (*epoch == -1)
		set_null(r, BF_KAFKA_LEADER_EPOCH, row);
	return BF_OK;
}

static BfStatus
put_row(void *arg, const BfKafkaRecord *rec, BfError *err)
{
	FetchedReader *r = arg;
	int32_t row = r->batch.n_rows++;

	BF_NEVER(err, row >= BF_BATCH_ROWS);
	BF_ASSERT(row == 0 || rec->offset > r->offsets[row - 1]);
	r->offsets[row] = rec->offset;
	r->timestamps_ms[row] = rec->timestamp_ms;
	if (r->asked_for[BF_KAFKA_TIMESTAMP])
		BF_TRY(put_time(r, row, rec, err));
	if (r->asked_for[BF_KAFKA_KEY])
		BF_TRY(put_bytes(r, BF_KAFKA_KEY, row, rec->key, err));
	if (r->asked_for[BF_KAFKA_VALUE])
		BF_TRY(put_bytes(r, BF_KAFKA_VALUE, row, rec->value, err));
	if (r->asked_for[BF_KAFKA_HEADERS])
		BF_TRY(put_headers(r, row, rec, err));
	return r->asked_for[BF_KAFKA_LEADER_EPOCH] ? put_epoch(r, row, rec, err) : BF_OK;
}

static BfStatus
fetched_next(BfReader *reader, const BfBatch **out, BfError *err)
{
	FetchedReader *r = (FetchedReader *) (void *) reader;

	r->batch.n_rows = 0;
	bf_arena_reset(r->copies);
	for (int c = 0; c < BF_KAFKA_COLUMNS; c++)
		if (r->has_null[c])
			bf_vector_restore(&r->vectors[c]);
	memset(r->has_null, 0, sizeof r->has_null);
	while (r->batch.n_rows == 0 && !r->cursor.done)
		if (bf_kafka_cursor_next(&r->cursor, put_row, r, err) != BF_OK)
			return bf_error_object(err, r->how.name);
	*r->how.n_fetched += r->cursor.n_fetched;
	r->cursor.n_fetched = 0;
	for (int32_t i = 0; i < r->batch.n_cols; i++)
	{
		int32_t c = r->wanted.fields[i];

		r->batch.cols[i] = r->vectors[c];
		r->batch.cols[i].n = r->batch.n_rows;
		if (!r->has_null[c])
			r->batch.cols[i].validity = NULL;
	}
	*out = r->batch.n_rows > 0 ? &r->batch : NULL;
	return BF_OK;
}

static const char *
fetched_name(const BfReader *reader)
{
	return ((const FetchedReader *) (const void *) reader)->how.name;
}

BfStatus
bf_exec_kafka_fetched(BfArena *a, BfKafkaClient *client, const BfKafkaPart *part,
					  const BfProjection *fields, const BfKafkaFetchedHow *how, BfReader **out,
					  BfError *err)
{
	const BfValue partition = {.type = BF_TYPE(INT32), .v.i32 = part->partition};
	FetchedReader *r;

	BF_ASSERT(how->name != NULL && how->n_fetched != NULL);
	BF_NEW(a, r, 1, err);
	*r = (FetchedReader){.reader = {fetched_next, fetched_name},
						 .cursor = bf_kafka_cursor(client, part),
						 .how = *how,
						 .wanted = *fields};
	BF_TRY(bf_arena_child(a, "fetched records", BATCH_BYTES_MAX, &r->copies, err));
	BF_TRY(bf_buffer_new(a, BATCH_BYTES_MAX, &r->json, err));
	for (int32_t i = 0; i < fields->n_fields; i++)
	{
		BF_ASSERT(fields->fields[i] >= 0 && fields->fields[i] < BF_KAFKA_COLUMNS);
		r->asked_for[fields->fields[i]] = true;
	}
	for (int c = 0; c < BF_KAFKA_COLUMNS; c++)
		if (r->asked_for[c] || c == BF_KAFKA_OFFSET)
			BF_TRY(bf_vector_init(a, &r->vectors[c], bf_kafka_schema.fields[c].type, err));
	if (r->asked_for[BF_KAFKA_PARTITION])
		bf_vector_set_const(&r->vectors[BF_KAFKA_PARTITION], &partition, BF_BATCH_ROWS);
	r->offsets = r->vectors[BF_KAFKA_OFFSET].data.i64;
	BF_NEW_RAW(a, r->timestamps_ms, BF_BATCH_ROWS, err);
	r->batch = (BfBatch){.n_cols = fields->n_fields,
						 .entry = r->offsets,
						 .timestamp = r->timestamps_ms,
						 .first_row = -1};
	BF_NEW(a, r->batch.cols, fields->n_fields, err);
	*out = &r->reader;
	return BF_OK;
}

/*
 * read/readers/broker/pulsar_reader.c: see pulsar_reader.h.
 */
#include "read/readers/broker/pulsar_reader.h"

/* A batch is full when its copies have so many bytes; one message more must fit in any case. */
#define COPIED_BYTES ((size_t) 2 << 20)
#define COPIES_BYTES_MAX (4 * BF_PULSAR_BYTES_MAX)

static BfField fields[BF_PULSAR_COLUMNS] = {
	[BF_PULSAR_TOPIC] = {.name = "topic", .type = {.kind = BF_KIND_STRING}},
	[BF_PULSAR_PARTITION] = {.name = "partition", .type = {.kind = BF_KIND_INT32}},
	[BF_PULSAR_LEDGER] = {.name = "ledger", .type = {.kind = BF_KIND_INT64}},
	[BF_PULSAR_ENTRY] = {.name = "entry", .type = {.kind = BF_KIND_INT64}},
	[BF_PULSAR_BATCH_INDEX] = {.name = "batch_index", .type = {.kind = BF_KIND_INT32}},
	[BF_PULSAR_PUBLISH_TIME] = {.name = "publish_time", .type = {.kind = BF_KIND_TIMESTAMPTZ}},
	[BF_PULSAR_EVENT_TIME] = {.name = "event_time", .type = {.kind = BF_KIND_TIMESTAMPTZ}},
	[BF_PULSAR_PRODUCER] = {.name = "producer", .type = {.kind = BF_KIND_STRING}},
	[BF_PULSAR_SEQUENCE_ID] = {.name = "sequence_id", .type = {.kind = BF_KIND_INT64}},
	[BF_PULSAR_KEY] = {.name = "key", .type = {.kind = BF_KIND_STRING}},
	[BF_PULSAR_KEY_BASE64] = {.name = "key_base64", .type = {.kind = BF_KIND_BOOL}},
	[BF_PULSAR_VALUE] = {.name = "value", .type = {.kind = BF_KIND_BINARY}},
	[BF_PULSAR_PROPERTIES] = {.name = "properties", .type = {.kind = BF_KIND_JSON}},
	[BF_PULSAR_ORDERING_KEY] = {.name = "ordering_key", .type = {.kind = BF_KIND_BINARY}},
	[BF_PULSAR_SCHEMA_VERSION] = {.name = "schema_version", .type = {.kind = BF_KIND_BINARY}},
	[BF_PULSAR_BATCH_SIZE] = {.name = "batch_size", .type = {.kind = BF_KIND_INT32}},
	[BF_PULSAR_BROKER_TIME] = {.name = "broker_time", .type = {.kind = BF_KIND_TIMESTAMPTZ}},
	[BF_PULSAR_BROKER_INDEX] = {.name = "broker_index", .type = {.kind = BF_KIND_INT64}},
	[BF_PULSAR_DELIVER_TIME] = {.name = "deliver_time", .type = {.kind = BF_KIND_TIMESTAMPTZ}},
	[BF_PULSAR_REPLICATED_FROM] = {.name = "replicated_from", .type = {.kind = BF_KIND_STRING}},
	[BF_PULSAR_FIRST_CHUNK_LEDGER] = {.name = "first_chunk_ledger",
									  .type = {.kind = BF_KIND_INT64}},
	[BF_PULSAR_FIRST_CHUNK_ENTRY] = {.name = "first_chunk_entry", .type = {.kind = BF_KIND_INT64}},
	[BF_PULSAR_ORIGIN_LEDGER] = {.name = "origin_ledger", .type = {.kind = BF_KIND_INT64}},
	[BF_PULSAR_ORIGIN_ENTRY] = {.name = "origin_entry", .type = {.kind = BF_KIND_INT64}},
};

const BfSchema bf_pulsar_schema = {.n_fields = BF_PULSAR_COLUMNS, .fields = fields};

typedef struct PulsarReader
{
	BfReader reader; /* first: what the caller has */
	BfPulsarMessages *messages;
	const char *path;
	BfView topic;
	int32_t partition;
	const int32_t *columns; /* borrowed */
	bool time_or_null;
	BfArena *copies;
	size_t copied_bytes;
	BfBuffer *json;
	int64_t *entries;
	int64_t *times_ms;
	BfBatch batch;
} PulsarReader;

/* ---- values of the next row ---- */

static void
put_valid(const PulsarReader *r, BfVector *v, bool valid)
{
	if (valid)
		return;
	v->validity = v->own_validity;
	bf_validity_set(v->validity, r->batch.n_rows, false);
}

static BfStatus
put_number(const PulsarReader *r, BfVector *v, int64_t n, bool valid)
{
	BF_ASSERT(v->storage == BF_STORE_I64 || (n >= INT32_MIN && n <= INT32_MAX));
	if (v->storage == BF_STORE_I64)
		v->data.i64[r->batch.n_rows] = n;
	else if (v->storage == BF_STORE_I32)
		v->data.i32[r->batch.n_rows] = (int32_t) n;
	else
		v->data.u8[r->batch.n_rows] = (uint8_t) n;
	put_valid(r, v, valid);
	return BF_OK;
}

static BfStatus
put_time(const PulsarReader *r, BfVector *v, uint64_t ms, bool valid, BfError *err)
{
	int64_t us;

	if (!__builtin_mul_overflow((int64_t) ms, 1000, &us))
		return put_number(r, v, us, valid);
	if (r->time_or_null)
		return put_number(r, v, 0, false);
	BF_FAIL(err, BF_ERR_VALUE, "the time %lld ms is out of range", (long long) ms);
}

static BfStatus
put_view(const PulsarReader *r, BfVector *v, BfView bytes)
{
	BF_ASSERT(v->storage == BF_STORE_VIEW && (bytes.ptr != NULL || bytes.len == 0));
	v->data.view[r->batch.n_rows] = bytes;
	put_valid(r, v, bytes.ptr != NULL);
	return BF_OK;
}

static BfStatus
put_copy(PulsarReader *r, BfVector *v, BfView bytes, BfError *err)
{
	if (bytes.ptr != NULL)
		BF_TRY_PTR(r->copies, bytes.ptr, bf_arena_memdup(r->copies, bytes.ptr, bytes.len), err);
	r->copied_bytes += bytes.len;
	return put_view(r, v, bytes);
}

static BfStatus
put_properties(PulsarReader *r, BfVector *v, const BfPulsarMessage *m, BfError *err)
{
	r->json->len = 0;
	BF_TRY(bf_pulsar_properties_json(m, r->json, err));
	return put_copy(r, v, (BfView){r->json->data, (uint32_t) r->json->len}, err);
}

static BfStatus
put(PulsarReader *r, BfVector *v, BfPulsarColumn column, const BfPulsarMessage *m, BfError *err)
{
	switch (column)
	{
		case BF_PULSAR_TOPIC: return put_view(r, v, r->topic);
		case BF_PULSAR_PARTITION:
			return put_number(r, v, r->partition, r->partition != BF_PULSAR_PARTITION_UNKNOWN);
		case BF_PULSAR_LEDGER: return put_number(r, v, m->id.ledger, true);
		case BF_PULSAR_ENTRY: return put_number(r, v, m->id.entry, true);
		case BF_PULSAR_BATCH_INDEX: return put_number(r, v, m->batch_index, true);
		case BF_PULSAR_PUBLISH_TIME: return put_time(r, v, m->publish_ms, true, err);
		case BF_PULSAR_EVENT_TIME: return put_time(r, v, m->event_ms, m->event_ms != 0, err);
		case BF_PULSAR_PRODUCER: return put_copy(r, v, m->producer, err);
		case BF_PULSAR_SEQUENCE_ID: return put_number(r, v, m->sequence_id, true);
		case BF_PULSAR_KEY: return put_copy(r, v, m->key, err);
		case BF_PULSAR_KEY_BASE64: return put_number(r, v, m->key_base64, true);
		case BF_PULSAR_VALUE: return put_copy(r, v, m->value, err);
		case BF_PULSAR_PROPERTIES: return put_properties(r, v, m, err);
		case BF_PULSAR_ORDERING_KEY: return put_copy(r, v, m->ordering_key, err);
		case BF_PULSAR_SCHEMA_VERSION: return put_copy(r, v, m->schema_version, err);
		case BF_PULSAR_BATCH_SIZE: return put_number(r, v, m->batch_size, m->batch_size > 0);
		case BF_PULSAR_BROKER_TIME: return put_time(r, v, m->broker_ms, m->broker_ms != 0, err);
		case BF_PULSAR_BROKER_INDEX: return put_number(r, v, m->broker_index, m->broker_index >= 0);
		case BF_PULSAR_DELIVER_TIME: return put_time(r, v, m->deliver_ms, m->deliver_ms != 0, err);
		case BF_PULSAR_REPLICATED_FROM: return put_copy(r, v, m->replicated_from, err);
		case BF_PULSAR_FIRST_CHUNK_LEDGER:
			return put_number(r, v, m->first_chunk.ledger, m->first_chunk.ledger >= 0);
		case BF_PULSAR_FIRST_CHUNK_ENTRY:
			return put_number(r, v, m->first_chunk.entry, m->first_chunk.ledger >= 0);
		case BF_PULSAR_ORIGIN_LEDGER:
			return put_number(r, v, m->origin.ledger, m->origin.ledger >= 0);
		case BF_PULSAR_ORIGIN_ENTRY:
			return put_number(r, v, m->origin.entry, m->origin.ledger >= 0);
		case BF_PULSAR_COLUMNS: break;
	}
	BF_NEVER(err, true);
	return BF_OK;
}

/* ---- batches ---- */

static BfStatus
put_row(PulsarReader *r, const BfPulsarMessage *m, BfError *err)
{
	BF_ASSERT(r->batch.n_rows < BF_BATCH_ROWS);
	for (int32_t i = 0; i < r->batch.n_cols; i++)
		if (put(r, &r->batch.cols[i], (BfPulsarColumn) r->columns[i], m, err) != BF_OK)
		{
			bf_error_column(err, fields[r->columns[i]].name);
			return bf_pulsar_messages_blame(r->messages, err);
		}
	r->entries[r->batch.n_rows] = m->id.entry;
	r->times_ms[r->batch.n_rows] = (int64_t) m->publish_ms;
	r->batch.n_rows++;
	return BF_OK;
}

static BfStatus
pulsar_next(BfReader *reader, const BfBatch **out, BfError *err)
{
	PulsarReader *r = (PulsarReader *) (void *) reader;

	bf_arena_reset(r->copies);
	r->copied_bytes = 0;
	r->batch.n_rows = 0;
	for (int32_t i = 0; i < r->batch.n_cols; i++)
	{
		bf_vector_restore(&r->batch.cols[i]);
		r->batch.cols[i].validity = NULL;
	}
	while (r->batch.n_rows < BF_BATCH_ROWS && r->copied_bytes < COPIED_BYTES)
	{
		const BfPulsarMessage *m;

		BF_TRY(bf_pulsar_messages_next(r->messages, &m, err));
		if (m == NULL)
			break;
		BF_TRY(put_row(r, m, err));
	}
	for (int32_t i = 0; i < r->batch.n_cols; i++)
		r->batch.cols[i].n = r->batch.n_rows;
	*out = r->batch.n_rows > 0 ? &r->batch : NULL;
	return BF_OK;
}

static const char *
pulsar_name(const BfReader *reader)
{
	return ((const PulsarReader *) (const void *) reader)->path;
}

BfStatus
bf_exec_pulsar_reader(BfArena *a, const BfPulsarPart *part, const BfProjection *projection,
					  bool time_or_null, BfLogCounters *counters, BfReader **out, BfError *err)
{
	const char *topic = bf_pulsar_text(part->store, part->ledger->topic);
	PulsarReader *r;

	BF_NEW(a, r, 1, err);
	*r = (PulsarReader){.reader = {pulsar_next, pulsar_name},
						.path = bf_pulsar_text(part->store, part->ledger->path),
						.partition = part->ledger->partition,
						.columns = projection->fields,
						.time_or_null = time_or_null};
	if (topic[0] != '\0')
		r->topic = (BfView){(const uint8_t *) topic, (uint32_t) strlen(topic)};
	BF_TRY(bf_pulsar_messages_new(a, part, counters, &r->messages, err));
	BF_TRY(bf_arena_child(a, "messages", COPIES_BYTES_MAX, &r->copies, err));
	BF_TRY(bf_buffer_new(a, BF_PULSAR_BYTES_MAX, &r->json, err));
	BF_NEW_RAW(a, r->entries, BF_BATCH_ROWS, err);
	BF_NEW_RAW(a, r->times_ms, BF_BATCH_ROWS, err);
	r->batch = (BfBatch){.n_cols = projection->n_fields,
						 .entry = r->entries,
						 .timestamp = r->times_ms,
						 .first_row = -1};
	BF_NEW(a, r->batch.cols, projection->n_fields, err);
	for (int32_t i = 0; i < projection->n_fields; i++)
	{
		BF_ASSERT(r->columns[i] >= 0 && r->columns[i] < BF_PULSAR_COLUMNS);
		BF_TRY(bf_vector_init(a, &r->batch.cols[i], fields[r->columns[i]].type, err));
	}
	*out = &r->reader;
	return BF_OK;
}

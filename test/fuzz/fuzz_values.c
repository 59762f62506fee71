/*
 * Any bytes as a record's value, read as each type: JSON, or Avro behind its schema and a zero
 * byte. A bad record has a reason and no member; it is never an error.
 */
#include "fuzz/fuzz.h"

#include "read/value/decode.h"

static BfBatch *record;

static BfStatus
next(BfReader *r, const BfBatch **out, BfError *err)
{
	(void) r;
	(void) err;
	*out = record;
	record = NULL;
	return BF_OK;
}

static const char *
name(const BfReader *r)
{
	(void) r;
	return "log";
}

static void
read_as(BfField member, const char *path, const uint8_t *data, size_t size)
{
	static const int32_t asked[] = {1, 2};
	static const int64_t entry = 0;
	BfArena *a = fuzz_arena((size_t) 64 << 20);
	const uint8_t *zero = memchr(data, 0, size);
	const uint8_t *value = zero != NULL ? zero + 1 : data;
	BfField fields[] = {{.type = BF_TYPE(BINARY)}, {.type = BF_TYPE(STRING)}, member};
	BfValueMember members[] = {{0}, {0}, {.path = path}};
	BfValueSpec spec = {.value = {.encoding = {zero == NULL ? BF_VALUES_JSON : BF_VALUES_AVRO,
											   BF_FRAMING_NONE, NULL},
								  .schemas = (const char *) data},
						.bad_records = BF_BAD_NULL,
						.schema = {0, 3, fields},
						.reason_field = 1,
						.members = members};
	BfProjection wanted = {&spec.schema, asked, 2, false}, below;
	BfReader log = {.next = next, .name = name};
	BfValueDecoder *d;
	int64_t bad = 0;
	BfError err;

	FUZZ_CHECK(bf_batch_new(a, fields, 1, &record, &err) == BF_OK);
	record->n_rows = 1;
	record->entry = &entry;
	record->cols->data.view[0] = (BfView){value, (uint32_t) (data + size - value)};
	if (bf_value_decoder_new(a, &spec, &wanted, (BfValueReport){.n_bad = &bad}, &below, &d, &err) ==
		BF_OK)
	{
		BfReader *r = bf_value_decoder_over(d, &log);
		const BfBatch *b;
		BfStatus status = r->next(r, &b, &err);
		BfValue v;

		FUZZ_CHECK(status == BF_OK || status == BF_ERR_LIMIT);
		FUZZ_CHECK(status != BF_OK || bf_vector_get(&b->cols[0], 0, &v) == (bad == 1));
		FUZZ_CHECK(bad == 0 || !bf_vector_get(&b->cols[1], 0, &v));
	}
	bf_arena_free(a);
}

/* The bytes are both the key and the value. A change has its key, and a bad record is skipped. */
static void
read_as_change(BfField member, BfEnvelope envelope, const uint8_t *data, size_t size)
{
	static const int32_t asked[] = {2, 4};
	static const int64_t entry = 0;
	BfArena *a = fuzz_arena((size_t) 64 << 20);
	BfField fields[] = {{.type = BF_TYPE(BINARY)},
						{.type = BF_TYPE(STRING)},
						{.name = "i", .type = BF_TYPE(STRING)},
						member,
						{.type = BF_TYPE(BINARY)}};
	BfValueMember members[] = {{0},
							   {0},
							   {.path = "/i", .in_row = true, .in_primary_key = true},
							   {.path = "/s", .in_row = true},
							   {0}};
	BfValueChanges changes = {.envelope = envelope,
							  .n_key_columns = 1,
							  .key = {.encoding.format = BF_VALUES_JSON, .is_key = true},
							  .guesses_key = true};
	BfValueSpec spec = {.value.encoding.format = BF_VALUES_JSON,
						.bad_records = BF_BAD_NULL,
						.schema = {0, 5, fields},
						.reason_field = 1,
						.members = members,
						.changes = &changes,
						.envelope = envelope,
						.is_feed = true};
	BfProjection wanted = {&spec.schema, asked, 2, false}, below;
	BfReader log = {.next = next, .name = name};
	BfValueDecoder *d;
	BfReader *r;
	const BfBatch *b;
	BfEvent change;
	BfValue v;
	int64_t bad = 0;
	BfError err;

	FUZZ_CHECK(bf_batch_new(a, fields, 1, &record, &err) == BF_OK);
	record->n_rows = 1;
	record->entry = &entry;
	record->cols->data.view[0] = (BfView){data, (uint32_t) size};
	FUZZ_CHECK(bf_value_decoder_new(a, &spec, &wanted, (BfValueReport){.n_bad = &bad}, &below, &d,
									&err) == BF_OK);
	r = bf_value_decoder_over(d, &log);
	if (r->next(r, &b, &err) == BF_OK)
	{
		FUZZ_CHECK((b == NULL) == (bad == 1));
		if (b != NULL)
		{
			memcpy(&change, b->cols[1].data.view[0].ptr, sizeof change);
			FUZZ_CHECK(b->cols[1].data.view[0].len ==
					   sizeof change + 5 * BF_MEMBER_BYTES + change.key_bytes);
			FUZZ_CHECK(change.kind != BF_EVENT_DELETE || bf_vector_get(&b->cols[0], 0, &v));
		}
	}
	bf_arena_free(a);
}

int
bf_fuzz_values(const uint8_t *data, size_t size)
{
	BfField leaves[] = {
		{.name = "i", .type = BF_TYPE(INT64)},
		{.name = "f", .type = BF_TYPE(FLOAT64)},
		{.name = "n", .type = {BF_KIND_DECIMAL, 38, 4, 0}},
		{.name = "t", .type = BF_TYPE(TIMESTAMPTZ)},
		{.name = "b", .type = BF_TYPE(BINARY)},
		{.name = "u", .type = {BF_KIND_UUID, 0, 0, 16}},
		{.name = "s", .type = BF_TYPE(STRING)},
	};
	BfField item = {.name = "item", .type = BF_TYPE(STRUCT), .children = leaves, .n_children = 7};

	if (size == 0)
		return -1;
	read_as((BfField){.name = "all", .type = BF_TYPE(LIST), .children = &item, .n_children = 1}, "",
			data, size);
	read_as((BfField){.name = "one", .type = BF_TYPE(JSON)}, "/1/s", data, size);
	read_as_change(item, BF_ENVELOPE_NONE, data, size);
	read_as_change(item, BF_ENVELOPE_DEBEZIUM, data, size);
	return 0;
}

/* Rows of a ledger with lists, structs and maps of any shape: there and back, and damaged. */
#include "unit/lib/runner.h"

#include "avro/rowcodec.h"
#include "lake/write/ledger_append.h"
#include "unit/test_parquet_rows.h"

#define COLUMNS 3

static uint64_t
from_test(void *arg)
{
	(void) arg;
	return test_random();
}

static BfField *
random_fields(BfArena *a, int32_t n, int depth)
{
	static const BfType types[] = {{.kind = BF_KIND_INT32},
								   {.kind = BF_KIND_STRING},
								   {.kind = BF_KIND_BOOL},
								   {.kind = BF_KIND_UUID, .length = 16},
								   {.kind = BF_KIND_DECIMAL, .precision = 20},
								   {.kind = BF_KIND_LIST},
								   {.kind = BF_KIND_MAP},
								   {.kind = BF_KIND_STRUCT}};
	BfField *fields = bf_arena_alloc_array(a, (size_t) n, sizeof *fields);

	for (int32_t i = 0; i < n; i++)
	{
		int32_t kind = (int32_t) (depth == 0 ? 5 + test_random_below(3)
											 : test_random_below(depth < 3 ? 8 : 5));

		fields[i] = (BfField){.name = bf_arena_printf(a, "%d.f", i),
							  .type = types[kind],
							  .required = test_random_below(3) == 0,
							  .n_children = kind < 5 ? 0 : kind - 4};
		fields[i].children = random_fields(a, fields[i].n_children, depth + 1);
	}
	return fields;
}

/* Cut short it is an error; with another byte, an error or another row. */
static void
damage(BfArena *a, BfAvroDecoder *d, BfView row, BfBatch *batch)
{
	for (uint32_t i = 0; i < row.len && i < 100; i++)
	{
		uint8_t *copy = bf_arena_memdup(a, row.ptr, row.len);
		BfStatus status;

		batch->n_rows = 0;
		EXPECT_EQ(bf_avro_decode_rows(d, &(BfView){copy, i}, 1, batch, &test_err), BF_ERR_CORRUPT);
		copy[i] = (uint8_t) test_random();
		status = bf_avro_decode_rows(d, &(BfView){copy, row.len}, 1, batch, &test_err);
		EXPECT(status == BF_OK || status == BF_ERR_CORRUPT);
	}
}

/* Among others, it leaves those before it as they are. */
static void
cut_one_short(BfAvroDecoder *d, BfEncodedRows *encoded, const BfBatch *rows, BfBatch *back)
{
	int32_t cut = (int32_t) test_random_below((uint64_t) encoded->n);

	if (encoded->values[cut].len == 0)
		return;
	encoded->values[cut].len = (uint32_t) test_random_below(encoded->values[cut].len);
	back->n_rows = 0;
	EXPECT_EQ(bf_avro_decode_rows(d, encoded->values, encoded->n, back, &test_err), BF_ERR_CORRUPT);
	EXPECT_EQ(back->n_rows, cut);
	for (int32_t i = 0; i < cut; i++)
		REQUIRE(made_same(&rows->cols[2], i, &back->cols[1], i));
}

static void
there_and_back(BfArena *a, int32_t n_rows)
{
	static const int32_t columns[] = {1, 2}; /* the first one is stepped over */
	const MadeRows made = {.nulls = MADE_SOME_NULLS, .bytes_max = 20, .random = from_test};
	BfSchema schema = {.n_fields = COLUMNS, .fields = random_fields(a, COLUMNS, 0)}, *read;
	const char *text, *again;
	BfAvroDecoder *d;
	BfBatch *rows, *back;
	BfEncodedRows encoded;
	int32_t last_id = 0;

	bf_fields_number(schema.fields, COLUMNS, &last_id);
	REQUIRE_OK(bf_avro_schema_text(a, &schema, "row", &text, &test_err));
	REQUIRE_OK(bf_avro_schema_to_table(a, text, strlen(text), &read, &test_err));
	REQUIRE_OK(bf_avro_schema_text(a, read, "row", &again, &test_err));
	EXPECT_STR(again, text);
	REQUIRE_OK(bf_avro_decoder_new(a, read, columns, 2, &d, &test_err));
	REQUIRE_OK(bf_batch_new(a, read->fields + 1, 2, &back, &test_err));
	for (int round = 0; round < 2; round++)
	{
		REQUIRE_OK(made_batch(a, &made, schema.fields, COLUMNS, n_rows, &rows, &test_err));
		REQUIRE_OK(bf_exec_ledger_encode(a, &schema, rows, NULL, n_rows, &encoded, &test_err));
		back->n_rows = 0;
		REQUIRE_OK(bf_avro_decode_rows(d, encoded.values, 1, back, &test_err));
		REQUIRE_OK(bf_avro_decode_rows(d, encoded.values + 1, n_rows - 1, back, &test_err));
		for (int32_t i = 0; i < n_rows; i++)
			REQUIRE(made_same(&rows->cols[1], i, &back->cols[0], i) &&
					made_same(&rows->cols[2], i, &back->cols[1], i));
		damage(a, d, encoded.values[0], back);
		cut_one_short(d, &encoded, rows, back);
	}
}

TEST(exec_ledger_nested_rows)
{
	for (int i = 0; i < 100 && !test_failed(); i++)
		there_and_back(test_arena(), i < 2 ? BF_BATCH_ROWS : i);
}

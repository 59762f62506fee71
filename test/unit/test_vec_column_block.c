/* Packed columns give back the values that went in, from any row on. */
#include "unit/lib/runner.h"
#include "base/minmax.h"
#include "vec/column_block.h"

#define N_ROWS 8192

static const uint8_t letters[64] = "the quick brown fox jumps over the lazy dog, and again";

/* One of `span` + 1 values of the type. */
static BfValue
value_of(BfType type, uint64_t base, uint64_t span, uint8_t *room)
{
	const uint64_t x = base + (span == UINT64_MAX ? test_random() : test_random_below(span + 1));
	BfValue v = {.type = type};

	memcpy(&v.v, &x, sizeof x);
	if (type.kind == BF_KIND_BOOL)
		v.v.i64 = (int64_t) (x & 1);
	else if (type.kind == BF_KIND_FLOAT64)
		v.v.f64 = (double) x;
	else if (type.kind == BF_KIND_STRING)
	{
		memcpy(room, letters, 32);
		memcpy(room, &x, sizeof x);
		v.v.view = (BfView){room, (uint32_t) (x % 32)};
	}
	return v;
}

static void
round_trip(BfType type, uint64_t span, uint64_t null_percent)
{
	static BfValue values[N_ROWS];
	static uint8_t texts[N_ROWS][32];
	BfArena *a = test_arena();
	const uint64_t base = test_random();
	const size_t size = bf_storage_size(bf_type_storage(type));
	BfColumnStats stats = {0};
	int64_t n_nulls = 0;
	BfBuffer *bytes;
	BfUnpacker u;
	BfPacker p;
	BfVector v;

	REQUIRE_OK(bf_vector_init(a, &v, type, &test_err));
	REQUIRE_OK(bf_packer_init(a, &p, v.storage, &test_err));
	REQUIRE_OK(bf_unpacker_init(a, &u, &test_err));
	REQUIRE_OK(bf_buffer_new(a, 1 << 20, &bytes, &test_err));
	for (int32_t first = 0, n; first < N_ROWS; first += n)
	{
		n = 1 + (int32_t) test_random_below((uint64_t) BF_MIN(N_ROWS - first, 3000));
		bf_vector_restore(&v);
		for (int32_t i = 0; i < n; i++)
		{
			BfValue *x = &values[first + i];

			*x = test_random_below(100) < null_percent
					 ? (BfValue){.type = type, .is_null = true}
					 : value_of(type, base, span, texts[first + i]);
			n_nulls += x->is_null;
			bf_validity_set(v.validity, i, !x->is_null);
			memcpy(v.data.u8 + (size_t) i * size, &x->v, size);
		}
		REQUIRE_OK(bf_packer_add(&p, &v, n, &test_err));
	}
	REQUIRE_OK(bf_packer_finish(&p, test_random(), bytes, &test_err));
	REQUIRE_OK(bf_buffer_reserve(bytes, BF_PACKED_SLACK, &test_err));
	REQUIRE_OK(bf_unpacker_begin(&u, bytes->data, type, &test_err));
	bf_packed_stats((const BfPackedHeader *) (const void *) bytes->data, type, &stats);
	EXPECT_EQ(stats.null_count, n_nulls);
	for (int32_t first = 0; first < N_ROWS; first += v.n)
	{
		bf_unpack(&u, first,
				  1 + (int32_t) test_random_below((uint64_t) BF_MIN(N_ROWS - first, 3000)), &v);
		for (int32_t i = 0; i < v.n; i++)
		{
			BfValue got;

			REQUIRE(bf_vector_get(&v, i, &got) != values[first + i].is_null);
			if (values[first + i].is_null)
				continue;
			REQUIRE(bf_value_compare(&got, &values[first + i]) == 0);
			REQUIRE(!stats.has_min || (bf_value_compare(&stats.min, &got) <= 0 &&
									   bf_value_compare(&got, &stats.max) <= 0));
		}
	}
	if (type.kind == BF_KIND_STRING && span == 0 && null_percent < 100)
		EXPECT(v.form == BF_VEC_DICT && v.dict->n == 1);
}

TEST(column_block_round_trips)
{
	const BfType types[] = {BF_TYPE(BOOL),	  BF_TYPE(INT32),  BF_TYPE(INT64),
							BF_TYPE(FLOAT64), BF_TYPE(STRING), {BF_KIND_DECIMAL, 38, 2, 0}};
	const uint64_t spans[] = {0, 255, 256, 3000, 65535, 65536, INT32_MAX, UINT32_MAX, UINT64_MAX};
	const uint64_t null_percents[] = {0, 10, 100};

	for (size_t t = 0; t < sizeof types / sizeof *types; t++)
		for (size_t s = 0; s < sizeof spans / sizeof *spans; s++)
			for (size_t n = 0; n < sizeof null_percents / sizeof *null_percents; n++)
				round_trip(types[t], spans[s], null_percents[n]);
}

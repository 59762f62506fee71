/*
 * Any bytes as descriptors of Protocol Buffers and a message behind them; numbers from the end say
 * where it begins and whether indexes come first. What is written must be JSON, and stays the same
 * behind a field that no descriptor can have.
 */
#include "fuzz/fuzz.h"

#include "read/value/internal.h"
#include "read/value/schema.h"

#define BYTES_MAX ((size_t) 16 << 20)

static void
check_json(BfArena *a, const BfValueSchema *s, BfView value, const BfBuffer *json)
{
	static const uint8_t unknown[] = {0x80, 0x80, 0x80, 0x80, 0x80, 0x01, 0x01};
	const BfJsonNode *root;
	BfBuffer *one, *other;
	BfError err;

	FUZZ_CHECK(bf_buffer_new(a, 16 * BYTES_MAX, &one, &err) == BF_OK);
	FUZZ_CHECK(bf_buffer_new(a, BYTES_MAX, &other, &err) == BF_OK);
	if (bfi_json_parse(a, (BfView){json->data, (uint32_t) json->len}, one, &root, &err) != BF_OK)
		FUZZ_CHECK(strstr(err.text, "invalid JSON") == NULL);
	one->len = 0;
	FUZZ_CHECK(bf_buffer_append(one, value.ptr, value.len, &err) == BF_OK);
	FUZZ_CHECK(bf_buffer_append(one, unknown, sizeof unknown, &err) == BF_OK);
	FUZZ_CHECK(bf_value_schema_json(s, a, NULL, (BfView){one->data, (uint32_t) one->len},
									(BfValueJson){other, NULL}, &err) == BF_OK);
	FUZZ_CHECK(other->len == json->len && memcmp(other->data, json->data, json->len) == 0);
}

int
bf_fuzz_protobuf(const uint8_t *data, size_t size)
{
	FuzzInput in = {data, size};
	BfValueEncoding encoding = {BF_VALUES_PROTOBUF, (BfValueFraming) fuzz_take_below(&in, 2), NULL,
								size % 2 == 0};
	size_t set_bytes = (size_t) fuzz_take(&in, 2) % (in.size + 1);
	BfView value = {data + set_bytes, (uint32_t) (in.size - set_bytes)};
	BfArena *a = fuzz_arena(8 * BYTES_MAX);
	const BfValueSchema *s;
	BfBuffer *json;
	BfError err;

	FUZZ_CHECK(bf_buffer_new(a, BYTES_MAX, &json, &err) == BF_OK);
	if (bf_value_schema_new(a, &encoding, &(BfView){data, (uint32_t) set_bytes}, 1, &s, &err) ==
			BF_OK &&
		bf_value_schema_json(s, a, NULL, value, (BfValueJson){json, NULL}, &err) == BF_OK)
		check_json(a, s, value, json);
	bf_arena_free(a);
	return 0;
}

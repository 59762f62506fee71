/*
 * Any bytes as a store of RocketMQ: files one behind the other, each as name, a zero byte, size (2
 * bytes), content. Pieces must make the whole, indexes must add nothing to it, and the reader must
 * give a row for each of its messages.
 */
#include "fuzz/fuzz.h"

#include "read/readers/broker/rocketmq_reader.h"
#include "unit/test_rocketmq_model.h"

static void
unpack(Model *m, uint8_t *p, size_t size)
{
	while (m->n_files < MODEL_FILES_MAX)
	{
		size_t name = strnlen((const char *) p, size);
		size_t n;

		if (name + 3 > size)
			return;
		n = bf_load16be(p + name + 1);
		size -= name + 3;
		n = n < size ? n : size;
		model_add(m, (const char *) p, p + name + 3, n);
		p += name + 3 + n;
		size -= n;
	}
}

static BfStatus
read_columns(BfArena *a, int64_t *n_rows, BfError *err)
{
	int32_t columns[BF_ROCKET_COLUMNS];
	BfRange all;
	BfRangeSet spans = {1, &all};
	int64_t reached = -1;
	BfRocketRead what = {
		NULL, {&spans, &spans, 0, &reached}, columns, BF_ROCKET_COLUMNS, true, "/s", n_rows};
	const BfBatch *b;
	BfReader *r;

	for (int32_t i = 0; i < BF_ROCKET_COLUMNS; i++)
		columns[i] = i;
	BF_TRY(bf_rocket_open(a, "/s", "orders", NULL, &what.store, err));
	BF_TRY(bf_rocket_end(what.store, &what.share.end, err));
	all = (BfRange){bf_rocket_start(what.store), what.share.end - 1};
	BF_TRY(bf_exec_rocket_reader(a, &what, &r, err));
	do
		BF_TRY(r->next(r, &b, err));
	while (b != NULL);
	return BF_OK;
}

int
bf_fuzz_rocketmq(const uint8_t *data, size_t size)
{
	static const ModelQuery queries[] = {
		{"orders", MODEL_ANY, MODEL_ANY, MODEL_EVER, NULL, NULL},
		{"orders", MODEL_ANY, MODEL_ANY, MODEL_EVER, "c-0", NULL},
		{"orders", {1, 1}, {3, 4}, MODEL_EVER, NULL, NULL},
		{"orders", MODEL_ANY, MODEL_ANY, {0, INT64_C(1) << 41}, NULL, "shipped"},
		{NULL, MODEL_ANY, MODEL_ANY, MODEL_EVER, NULL, NULL},
	};
	static ModelRows whole, rows;
	static Model m;
	BfArena *a = fuzz_arena((size_t) 1 << 20);
	int64_t n_rows = 0;
	BfError err;
	bool sound;

	model_init(&m, fuzz_host());
	unpack(&m, bf_arena_memdup(a, size > 0 ? data : (const uint8_t *) "", size), size);
	sound = model_select(&m, &queries[0], false, 1, &whole, &err) == BF_OK;
	if (sound)
	{
		BfArena *b = bf_arena_new(&m.host, "reader", (size_t) 64 << 20);

		FUZZ_CHECK(b != NULL && (read_columns(b, &n_rows, &err) != BF_OK || n_rows >= whole.n));
		bf_arena_free(b);
		FUZZ_CHECK(model_select(&m, &queries[0], false, 7, &rows, &err) == BF_OK);
		FUZZ_CHECK(model_same(&whole, &rows));
	}
	for (size_t i = 0; i < sizeof queries / sizeof *queries; i++)
		if (model_select(&m, &queries[i], true, 1, &rows, &err) != BF_OK)
			FUZZ_CHECK(err.text[0] != '\0');
		else if (sound && queries[i].topic != NULL)
			FUZZ_CHECK(model_among(&rows, &whole, -1));
	bf_arena_free(a);
	return 0;
}

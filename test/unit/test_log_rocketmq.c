/* Stores that RocketMQ wrote (test/data/README.md), as they are and as they may become. */
#include <stdlib.h>

#include "unit/lib/host_posix.h"
#include "unit/lib/runner.h"
#include "unit/test_rocketmq_model.h"

#include "base/name_map.h"
#include "log/rocketmq/topics.h"

#define DATA "test/data/rocketmq/"
#define N_QUERIES 12

static Model model;
static ModelRows everything, expected[N_QUERIES], rows;
static ModelQuery queries[N_QUERIES];

enum
{
	ALL_TOPICS,
	TOPIC,
	RARE,
	OFFSET,
	OFFSETS_FROM,
	OFFSET_OF_ALL,
	TIMES,
	TAGS,
	KEY,
	SHARED_KEY,
	UNIQ_KEY,
	TWIN_KEY
};

typedef struct Below
{
	const char *store;
	const char *name; /* ends with a slash, or is empty */
} Below;

static BfStatus
load_entry(void *arg, const char *name, BfPathKind kind, BfError *err)
{
	const Below *b = arg;
	const char *inside = bf_arena_printf(test_arena(), "%s%s", b->name, name);
	const char *path = bf_arena_printf(test_arena(), DATA "%s/%s", b->store, inside);
	Below deeper = {b->store, bf_arena_printf(test_arena(), "%s/", inside)};
	BfView bytes;

	if (kind == BF_PATH_DIR)
		return test_host()->list(test_host(), path, load_entry, &deeper, err);
	BF_TRY(bf_source_read_all(test_arena(), path, 1 << 20, NULL, &bytes, err));
	model_add(&model, inside, (uint8_t *) (uintptr_t) bytes.ptr, bytes.len);
	return BF_OK;
}

static bool
is_log(const ModelFile *f)
{
	return strstr(f->path, "/commitlog/") != NULL || strstr(f->path, "/data/") != NULL;
}

static int64_t
start_of(const ModelFile *f)
{
	return atoll(strrchr(f->path, '/') + 1);
}

/* The n-th file that has this in its path. */
static ModelFile *
file(const char *part, int n)
{
	for (ModelFile *f = model.files; f < model.files + model.n_files; f++)
		if (strstr(f->path, part) != NULL && n-- == 0)
			return f;
	abort();
}

static ModelFile *
file_at(int64_t position)
{
	for (ModelFile *f = model.files; f < model.files + model.n_files; f++)
		if (is_log(f) && position >= start_of(f) && position < start_of(f) + f->size)
			return f;
	abort();
}

static uint8_t *
bytes_at(int64_t position)
{
	return file_at(position)->bytes + position - start_of(file_at(position));
}

static BfRocketMessage
message(int i)
{
	BfView bytes = {bytes_at(everything.list[i].position), everything.list[i].size};
	BfRocketMessage m;

	if (bf_rocket_message_parse(bytes, &m, &test_err) != BF_OK)
		abort();
	return m;
}

static BfStatus
expect_anew(void)
{
	for (int i = 0; i < N_QUERIES; i++)
		BF_TRY(model_select(&model, &queries[i], false, 1, &expected[i], &test_err));
	return BF_OK;
}

static BfStatus
load(const char *store)
{
	const ModelQuery any = {"orders", MODEL_ANY, MODEL_ANY, MODEL_EVER, NULL, NULL};
	Below root = {store, ""};

	model_init(&model, test_host());
	BF_TRY(test_host()->list(test_host(), bf_arena_printf(test_arena(), DATA "%s", store),
							 load_entry, &root, &test_err));
	for (int i = 0; i < N_QUERIES; i++)
		queries[i] = any;
	queries[ALL_TOPICS].topic = NULL;
	BF_TRY(model_select(&model, &queries[ALL_TOPICS], false, 1, &everything, &test_err));
	queries[RARE].topic = queries[TWIN_KEY].topic = "rare";
	queries[OFFSET].queues = queries[OFFSETS_FROM].queues = (BfRange){1, 1};
	queries[OFFSET].offsets = queries[OFFSET_OF_ALL].offsets = (BfRange){5, 5};
	queries[OFFSETS_FROM].offsets.first = everything.n / 3;
	queries[TIMES].times =
		(BfRange){message(everything.n / 2 - 12).store_ms, message(everything.n / 2).store_ms};
	queries[TAGS].tags = "shipped";
	queries[KEY].key = "o-21";
	queries[SHARED_KEY].key = "c-0";
	queries[UNIQ_KEY].key = "U-orders-9";
	queries[TWIN_KEY].key = "Aa";
	return expect_anew();
}

/* The first query that has not its rows by way of indexes; -1 = none. */
static int
first_wrong(void)
{
	for (int i = 0; i < N_QUERIES; i++)
		if (model_select(&model, &queries[i], true, 1, &rows, &test_err) != BF_OK ||
			!model_same(&rows, &expected[i]))
			return i;
	return -1;
}

static int64_t
messages_passed(int query)
{
	EXPECT_EQ(model_select(&model, &queries[query], true, 1, &rows, &test_err), BF_OK);
	return model.counters.batches_read + model.counters.batches_skipped;
}

static const char *const stores[] = {"plain", "checked", "dledger"};

TEST(rocketmq_hash_and_properties)
{
	BfView properties = model_text("\2a\1\2\1b\2c\2k\1one\2k\1t\1o\2last\1x");
	uint32_t hash = 0;

	EXPECT(bf_rocket_hash(&hash, model_text("polygenelubricants")) && hash == UINT32_C(1) << 31);
	hash = 0;
	EXPECT(bf_rocket_hash(&hash, model_text("\xf0\x9f\x98\x80")) && hash == 31 * 0xd83d + 0xde00);
	EXPECT(!bf_rocket_hash(&hash, model_text("\xff")));
	EXPECT(bf_view_equal(bf_rocket_property(properties, "k"), model_text("t\1o")));
	EXPECT(bf_view_equal(bf_rocket_property(properties, "last"), model_text("x")));
	EXPECT(bf_rocket_property(properties, "a").ptr == NULL);
	EXPECT(bf_rocket_property(properties, "c").ptr == NULL);
}

TEST(rocketmq_indexes_and_pieces)
{
	for (int s = 0; s < 3; s++)
	{
		REQUIRE_OK(load(stores[s]));
		EXPECT_EQ(everything.n, s == 0 ? 186 : 28);
		EXPECT_EQ(first_wrong(), -1);
		for (int i = 0; i < N_QUERIES; i++)
		{
			EXPECT(expected[i].n > 0);
			REQUIRE_OK(model_select(&model, &queries[i], true, 97, &rows, &test_err));
			EXPECT(model_same(&rows, &expected[i]));
		}
		EXPECT_EQ(messages_passed(OFFSET), 1);
		/* Besides those that IndexFiles begin and end with. */
		EXPECT(messages_passed(KEY) <= 8 && model.counters.index.slots > 0);
	}
	REQUIRE_OK(load("plain"));
	EXPECT(messages_passed(TAGS) <= 45);
	EXPECT(messages_passed(RARE) <= 60);
}

TEST(rocketmq_index_is_checked_once)
{
	REQUIRE_OK(load("plain"));
	model.checked = bf_stash_init(bf_arena_alloc(test_arena(), 1 << 17), 1 << 17, 128);
	EXPECT(messages_passed(KEY) <= 8 && model.counters.index.bytes_checked > 0);
	EXPECT(messages_passed(KEY) <= 8 && model.counters.index.bytes_checked == 0);
	memset(file("/index/", 0)->bytes + 40, 0, 101 * 4);
	model.mtime_us++;
	EXPECT_EQ(first_wrong(), -1);
}

/* Flips a bit of the byte, or clears from there on up to 32 of them; returns how many. */
static size_t
damage(ModelFile *f, int64_t at, bool clear)
{
	size_t n = clear ? 1 + test_random_below(32) : 1;

	n = n < (size_t) (f->size - at) ? n : (size_t) (f->size - at);
	if (clear)
		memset(f->bytes + at, 0, n);
	else
		f->bytes[at] ^= (uint8_t) (1 << test_random_below(8));
	return n;
}

static int64_t
next_place(int64_t at, int step)
{
	return at + 1 + (int64_t) test_random_below((uint64_t) (2 * step * 4 / test_rounds(4)));
}

TEST(rocketmq_damaged_indexes)
{
	REQUIRE_OK(load("plain"));
	for (ModelFile *f = model.files; f < model.files + model.n_files; f++)
	{
		uint8_t *sound = bf_arena_memdup(test_arena(), f->bytes, (size_t) f->size);
		int64_t size = f->size;

		for (int64_t at = 0; at < size && !is_log(f); at = next_place(at, at < 48 ? 8 : 50))
		{
			int how = (int) test_random_below(6);

			if (how == 0)
				f->size = at;
			else if (how == 1)
				memset(f->bytes + at, 0, (size_t) (size - at));
			else
				damage(f, at, how == 2);
			if (first_wrong() >= 0)
			{
				test_fail(__FILE__, __LINE__, "%s at %lld, way %d: query %d %s", f->path,
						  (long long) at, how, first_wrong(), test_err.text);
				return;
			}
			f->size = size;
			memcpy(f->bytes, sound, (size_t) size);
		}
	}
}

/* What random damage seldom hits, and a broker's own look-up would be misled by. */
TEST(rocketmq_misleading_indexes)
{
	REQUIRE_OK(load("plain"));
	for (int i = 0; i < 20; i++)
	{
		uint8_t *entry = file("/orders/1/", 0)->bytes + 20 * i;
		uint8_t sound[20];

		memcpy(sound, entry, 20);
		memcpy(entry, entry + 20, 12);
		EXPECT_EQ(first_wrong(), -1);
		memcpy(entry, sound, 20);
		memset(entry + 12, i % 2 == 0 ? 0 : 0x55, 8);
		EXPECT_EQ(first_wrong(), -1);
		memcpy(entry, sound, 20);
	}
	for (int i = 1; i < 250; i++)
		bf_store32be(file("/index/", 0)->bytes + 40 + 101 * 4 + 20 * i + 16, 0);
	EXPECT_EQ(first_wrong(), -1);
}

TEST(rocketmq_missing_indexes)
{
	static const char *const parts[] = {"/index/", "/orders/1/", "/orders/", "/consumequeue/",
										"/config/"};

	REQUIRE_OK(load("plain"));
	for (ModelFile *f = model.files; f < model.files + model.n_files; f++)
	{
		f->gone = !is_log(f);
		EXPECT_EQ(first_wrong(), -1);
		f->gone = false;
	}
	for (size_t i = 0; i < sizeof parts / sizeof *parts; i++)
	{
		for (ModelFile *f = model.files; f < model.files + model.n_files; f++)
			f->gone = strstr(f->path, parts[i]) != NULL;
		EXPECT_EQ(first_wrong(), -1);
	}
}

/* The message in which damage there may pass unseen; -1 = none. */
static int64_t
unguarded(int64_t first, int64_t last, bool has_whole_crc)
{
	for (int i = 0; i < everything.n; i++)
	{
		BfRocketMessage m = message(i);
		int64_t body = m.position + (m.body.ptr - m.bytes.ptr);
		int64_t end = m.position + m.bytes.len;

		if (first >= end || last < m.position)
			continue;
		if (has_whole_crc
				? last >= end - 20
				: (last >= m.position + 12 && first < m.position + 28) ||
					  (last >= m.position + 36 && first < body - 4) || last > body + m.body.len)
			return m.position;
	}
	return -1;
}

static void
damage_log(ModelFile *f, bool has_whole_crc, int step)
{
	uint8_t *sound = bf_arena_memdup(test_arena(), f->bytes, (size_t) f->size);
	ModelRow last = everything.list[everything.n - 1];

	for (int64_t at = 0; at < f->size; at = next_place(at, step))
	{
		int64_t first = start_of(f) + at;
		int64_t except = unguarded(first, first + 31, has_whole_crc);
		int64_t end = first + (int64_t) damage(f, at, test_random_below(4) == 0);

		/* With zeroes for an end it is a torn one. */
		if (first < last.position + last.size && end >= last.position + last.size)
			except = last.position;
		for (int i = 0; i < N_QUERIES; i++)
		{
			BfStatus status = model_select(&model, &queries[i], true, 1, &rows, &test_err);

			if (status == BF_OK ? !model_among(&rows, &expected[i], except) ||
									  !model_among(&expected[i], &rows, except)
								: status != BF_ERR_CORRUPT)
				test_fail(__FILE__, __LINE__, "%s at %lld: query %d %s", f->path, (long long) at, i,
						  test_err.text);
		}
		memcpy(f->bytes, sound, (size_t) f->size);
	}
}

TEST(rocketmq_damaged_commit_log)
{
	for (int s = 0; s < 3 && !test_failed(); s++)
	{
		REQUIRE_OK(load(stores[s]));
		for (ModelFile *f = model.files; f < model.files + model.n_files; f++)
			if (is_log(f))
				damage_log(f, s == 1, s == 0 ? 700 : 90);
	}
}

TEST(rocketmq_jump_of_offsets)
{
	REQUIRE_OK(load("plain"));
	*bytes_at(everything.list[50].position + (message(50).topic.ptr - message(50).bytes.ptr)) = 'x';
	EXPECT_FAIL(model_select(&model, &queries[TOPIC], true, 1, &rows, &test_err), BF_ERR_CORRUPT,
				everything.list[50].position);
}

TEST(rocketmq_torn_tail)
{
	for (int s = 0; s < 3; s++)
	{
		ModelRow last;
		ModelFile *f;
		int64_t size;

		REQUIRE_OK(load(stores[s]));
		last = everything.list[everything.n - 1];
		f = file_at(last.position);
		size = f->size;
		model_add(&model, "abort", NULL, 0);
		for (int64_t n = last.size - 1; n >= (s == 2 ? -48 : 0); n--)
		{
			*bytes_at(last.position + n) = 0;
			f->size = n % 3 == 0 ? last.position + n - start_of(f) : size;
			REQUIRE_OK(model_select(&model, &queries[TOPIC], true, 1, &rows, &test_err));
			EXPECT_EQ(rows.n, expected[TOPIC].n - 1);
			f->size = size;
		}
		memset(bytes_at(last.position), 0xab, 100);
		REQUIRE_OK(expect_anew());
		EXPECT_EQ(expected[ALL_TOPICS].n, everything.n - 1);
		EXPECT_EQ(first_wrong(), -1);
	}
}

TEST(rocketmq_cut_after_stop)
{
	ModelRow cut;
	ModelFile *f;

	REQUIRE_OK(load("plain"));
	cut = everything.list[everything.n - 1];
	f = file_at(cut.position);
	f->size = cut.position - start_of(f);
	file("checkpoint", 0)->bytes[1] = 1; /* long after all of them */
	EXPECT_FAIL(model_select(&model, &queries[TOPIC], true, 1, &rows, &test_err), BF_ERR_CORRUPT,
				-1);
	model_add(&model, "abort", NULL, 0);
	REQUIRE_OK(model_select(&model, &queries[TOPIC], true, 1, &rows, &test_err));
	EXPECT_EQ(rows.n, expected[TOPIC].n - 1);
}

TEST(rocketmq_end_or_damage)
{
	const ModelQuery *q = &queries[ALL_TOPICS];
	ModelRow last, earlier;

	REQUIRE_OK(load("checked"));
	last = everything.list[everything.n - 1];
	earlier = everything.list[everything.n - 3];
	file("/index/", 0)->gone = true;
	/* Where a broker is at work the middle of a message may come last. */
	bytes_at(last.position)[last.size / 2] ^= 1;
	EXPECT_FAIL(model_select(&model, q, true, 1, &rows, &test_err), BF_ERR_CORRUPT, last.position);
	model_add(&model, "abort", NULL, 0);
	REQUIRE_OK(model_select(&model, q, true, 1, &rows, &test_err));
	EXPECT_EQ(rows.n, everything.n - 1);
	memset(bytes_at(earlier.position), 0, earlier.size);
	EXPECT_FAIL(model_select(&model, q, true, 1, &rows, &test_err), BF_ERR_CORRUPT,
				earlier.position);
}

TEST(rocketmq_retention)
{
	BfRange first_file = {0, 16383};
	BfRangeSet spans = {1, &first_file};
	int64_t reached = -1;
	BfRocketShare share = {&spans, &spans, 16384, &reached};
	BfRocketStore *s;

	REQUIRE_OK(load("plain"));
	file("/commitlog/", 1)->gone = true;
	EXPECT_FAIL(model_select(&model, &queries[TOPIC], true, 1, &rows, &test_err), BF_ERR_CORRUPT,
				16384);
	file("/commitlog/", 1)->gone = false;
	file("/commitlog/", 0)->gone = file("/orders/0/", 0)->gone = true;
	REQUIRE_OK(expect_anew());
	EXPECT(expected[TOPIC].n > 0 && expected[TOPIC].list[0].position >= 16384);
	EXPECT_EQ(first_wrong(), -1);
	{
		BfArena *a = bf_arena_new(&model.host, "store", 1 << 24);
		BfRocketTopics topics = {0};

		REQUIRE_OK(bf_rocket_open(a, "/s", NULL, NULL, &s, &test_err));
		bf_map_init(&topics.known, a, 0);
		REQUIRE_OK(bf_rocket_add_topics(&topics, s, &test_err));
		REQUIRE_OK(bf_rocket_add_topics(&topics, s, &test_err));
		EXPECT(topics.names.n > 1 && topics.names.n == (int32_t) topics.known.n);
		EXPECT(bf_map_find_name(&topics.known, "orders") != NULL);
		EXPECT_FAIL(model_walk(s, &share, &queries[ALL_TOPICS], &rows, &test_err), BF_ERR_CONFLICT,
					-1);
		bf_arena_free(a);
	}
}

TEST(rocketmq_clock_set_back)
{
	REQUIRE_OK(load("plain"));
	for (int i = 0; i < everything.n; i++)
	{
		BfRocketMessage m = message(i);

		bf_store64be(bytes_at(m.position + (m.store_host.ptr - m.bytes.ptr) - 8),
					 (uint64_t) (1000 * (i % 100)));
	}
	queries[TIMES].times = (BfRange){10000, 20000};
	REQUIRE_OK(expect_anew());
	EXPECT_EQ(first_wrong(), -1);
}

/* No other message shows that the clock was wrong for this one. */
TEST(rocketmq_clock_set_back_once)
{
	REQUIRE_OK(load("plain"));
	queries[TIMES].times = (BfRange){10000, 20000};
	for (int i = everything.n / 2; i < everything.n / 2 + 8; i++)
	{
		const BfRocketMessage m = message(i);
		uint8_t *time = bytes_at(m.position + (m.store_host.ptr - m.bytes.ptr) - 8);

		bf_store64be(time, 15000);
		REQUIRE_OK(expect_anew());
		EXPECT_EQ(first_wrong(), -1);
		bf_store64be(time, (uint64_t) m.store_ms);
	}
}

TEST(rocketmq_topic_made_again)
{
	uint8_t *entries;

	REQUIRE_OK(load("plain"));
	REQUIRE(expected[RARE].n == 3);
	entries = file("/rare/0/", 0)->bytes;
	memmove(entries, entries + 20, 60);
	for (int i = 1; i < 3; i++)
		bf_store64be(bytes_at(expected[RARE].list[i].position + 20), (uint64_t) i - 1);
	REQUIRE_OK(expect_anew());
	EXPECT_EQ(expected[RARE].n, 2);
	EXPECT_EQ(first_wrong(), -1);
}

TEST(rocketmq_faults)
{
	static const TestFault faults[] = {TEST_FAULT_ALLOC, TEST_FAULT_CANCEL};
	TestHost h;

	REQUIRE_OK(load("checked"));
	test_host_init(&h);
	model.host.ctx = h.host.ctx;
	queries[TAGS].times.first = 0;
	for (int i = 0; i < 4; i++)
		for (int64_t n = 1;; n++)
		{
			BfStatus status;

			test_fault_arm(&h, faults[i % 2], n, false);
			status = model_select(&model, &queries[i < 2 ? KEY : TAGS], true, 1, &rows, &test_err);
			EXPECT_EQ(h.live_allocs, 0);
			if (!test_fault_fired(&h))
				break;
			EXPECT_EQ(status, i % 2 == 0 ? BF_ERR_NOMEM : BF_ERR_CANCEL);
		}
}

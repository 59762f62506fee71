/*
 * Prefetching and the cache on disk, judged by the requests that reach the scripted peer.
 */
#include <pthread.h>

#include "io/source.h"
#include "store/disk_cache.h"
#include "unit/test_store_peer.h"

#define FILE_URI "s3://lake/file"
#define DISK_BYTES (4 * MIB)
#define READERS 3

/* ---- a cache file in memory ---- */

static struct
{
	uint8_t bytes[DISK_BYTES];
	int64_t room; /* writes beyond it fail */
} disk;

static bool
disk_read([[maybe_unused]] const BfCacheFile *f, int64_t pos, void *buf, size_t n)
{
	EXPECT(pos >= 0);
	return pos + (int64_t) n <= DISK_BYTES && memcpy(buf, disk.bytes + pos, n) != NULL;
}

static bool
disk_write([[maybe_unused]] const BfCacheFile *f, int64_t pos, const void *buf, size_t n)
{
	EXPECT(pos >= 0 && pos + (int64_t) n <= DISK_BYTES);
	return pos + (int64_t) n <= disk.room && memcpy(disk.bytes + pos, buf, n) != NULL;
}

static bool
disk_clear([[maybe_unused]] const BfCacheFile *f, int64_t size)
{
	(void) size;
	memset(disk.bytes, 0, sizeof disk.bytes);
	return true;
}

static bool
disk_lock([[maybe_unused]] const BfCacheFile *f)
{
	return true;
}

static void
disk_unlock([[maybe_unused]] const BfCacheFile *f)
{
}

static const BfCacheFile *
empty_disk(void)
{
	static const BfCacheFile file = {disk_read, disk_write, disk_clear, disk_lock, disk_unlock};

	disk.room = DISK_BYTES;
	(void) disk_clear(NULL, 0);
	return &file;
}

static int64_t
random_below(int64_t n)
{
	return (int64_t) test_random_below((uint64_t) n);
}

/* Whatever is put, overwritten or damaged, what it serves is right, and the last range is there. */
TEST(store_cache_never_serves_wrong_bytes)
{
	BfView objects[] = {some_bytes(3 * MIB, 1), some_bytes(3 * MIB, 2), some_bytes(20000, 3)};
	uint8_t *buf = bf_arena_alloc(test_arena(), 3 * MIB);
	const BfCacheFile *file = empty_disk();
	int64_t served = 0;

	for (int round = 0; round < test_rounds(2000); round++)
	{
		int64_t i = random_below(3);
		BfCached c = {file, DISK_BYTES, {(uint64_t) i, (uint64_t) i}, objects[i].len};
		int64_t pos = random_below(c.size);
		int64_t len = 1 + random_below((c.size - pos - 1) / (1 << random_below(8)) + 1) / 2;
		size_t n = bf_cache_read(&c, pos, buf, (size_t) len);

		served += (int64_t) n;
		REQUIRE(memcmp(buf, objects[i].ptr + pos, n) == 0);
		bf_cache_put(&c, pos, (BfView){objects[i].ptr + pos, (uint32_t) len});
		REQUIRE(bf_cache_has(&c, (BfStoreRange){pos, len}));
		REQUIRE(bf_cache_read(&c, pos, buf, (size_t) len) == (size_t) len);
		REQUIRE(memcmp(buf, objects[i].ptr + pos, (size_t) len) == 0);
		disk.bytes[24 * KIB + random_below(DISK_BYTES - 24 * KIB)] ^= 1;
		if (round % 100 == 99)
		{
			for (int64_t at = 0; at < 24 * KIB; at += 1 + random_below(64))
				disk.bytes[at] ^= (uint8_t) (at < 24 ? 0 : 1 << random_below(8));
			for (pos = 0; pos < c.size; pos += 100 * KIB)
				REQUIRE(memcmp(buf, objects[i].ptr + pos, bf_cache_read(&c, pos, buf, 1)) == 0);
			disk.bytes[8] ^= 1;
		}
	}
	EXPECT(served > 0);
}

/* ---- through the driver ---- */

static BfStore *
store_with_file(BfView bytes, BfStoreFile **f)
{
	BfStore *store = peer_start();

	EXPECT_EQ(put_file(store, FILE_URI, BF_STORE_REPLACE, bytes), BF_OK);
	if (f != NULL)
		EXPECT_EQ(bf_store_open(test_arena(), bf_file_ref_immutable(store, FILE_URI, bytes.len), f,
								&test_err),
				  BF_OK);
	store->counters = (BfStoreCounters){0};
	return store;
}

static bool
reads_right(BfStoreFile *f, BfView bytes, BfStoreRange range, int64_t window)
{
	uint8_t buf[64 * KIB];
	BfError err;

	for (int64_t pos = range.pos, n; pos < range.pos + range.len; pos += n)
	{
		n = range.pos + range.len - pos < window ? range.pos + range.len - pos : window;
		if (bf_store_read(f, pos, buf, (size_t) n, &err) != BF_OK ||
			memcmp(buf, bytes.ptr + pos, (size_t) n) != 0)
			return false;
	}
	return true;
}

TEST(store_prefetch_merges_small_gaps_only)
{
	static const BfStoreRange ranges[] = {{0, 100},
										  {1000, 100},
										  {MIB + 750 * KIB, 100 * KIB},
										  {MIB, 100 * KIB},
										  {MIB + 100 * KIB, 600 * KIB},
										  {2 * MIB + 500 * KIB, 100 * KIB}};
	BfView bytes = some_bytes(3 * MIB, 1);
	BfStoreFile *f;
	BfStoreFile *other;
	BfStore *store = store_with_file(bytes, &f);

	(void) bf_store_prefetch(f, ranges, 6);
	EXPECT_EQ(store->counters.requests, 3);
	REQUIRE_OK(bf_store_open(test_arena(), bf_file_ref_immutable(store, FILE_URI, bytes.len),
							 &other, &test_err));
	for (int i = 0; i < 6; i++)
		EXPECT(reads_right(other, bytes, ranges[i], 64 * KIB));
	EXPECT_EQ(store->counters.requests, 3);
	EXPECT_EQ(store->counters.bytes_fetched, 1100 + 950 * KIB);
}

TEST(store_prefetch_keeps_its_budget)
{
	BfView bytes = some_bytes(8 * MIB, 1);
	BfStore *store = store_with_file(bytes, NULL);
	BfStoreRange ranges[16];
	BfStoreFile *f;

	store->host->prefetch_bytes_max = MIB;
	REQUIRE_OK(bf_store_open(test_arena(), bf_file_ref_immutable(store, FILE_URI, bytes.len), &f,
							 &test_err));
	for (int i = 0; i < 16; i++)
		ranges[i] = (BfStoreRange){512 * KIB * i, 256 * KIB};
	(void) bf_store_prefetch(f, ranges, 16);
	for (int i = 0; i < 16; i++)
	{
		EXPECT_EQ(store->counters.requests, i + 4 < 16 ? i + 4 : 16);
		EXPECT(reads_right(f, bytes, ranges[i], 50 * KIB));
	}
	EXPECT_EQ(store->counters.bytes_fetched, 4 * MIB);
}

TEST(store_many_small_ranges_take_few_requests)
{
	BfView bytes = some_bytes(8 * MIB, 1);
	BfStoreRange ranges[400];
	BfStoreFile *f;
	BfStore *store = store_with_file(bytes, &f);

	for (int i = 0; i < 400; i++)
		ranges[i] = (BfStoreRange){20 * KIB * i, 100};
	(void) bf_store_prefetch(f, ranges, 400);
	for (int i = 0; i < 400; i++)
		EXPECT(reads_right(f, bytes, ranges[i], 100));
	EXPECT(store->counters.requests < 300);
}

TEST(store_sequential_reads_fetch_ahead)
{
	BfView bytes = some_bytes(8 * MIB, 1);
	BfStoreFile *f;
	BfStore *store = store_with_file(bytes, &f);

	EXPECT(reads_right(f, bytes, (BfStoreRange){0, bytes.len}, 64 * KIB));
	EXPECT(store->counters.requests <= 12);
	EXPECT_EQ(store->counters.bytes_fetched, bytes.len);
	bf_store_close(f);
	store->host->prefetch_bytes_max = 0;
	store->counters.requests = 0;
	REQUIRE_OK(bf_store_open(test_arena(), bf_file_ref_immutable(store, FILE_URI, bytes.len), &f,
							 &test_err));
	EXPECT(reads_right(f, bytes, (BfStoreRange){0, MIB}, 64 * KIB));
	EXPECT_EQ(store->counters.requests, 16);
}

TEST(store_failed_and_slow_prefetches)
{
	BfView bytes = some_bytes(MIB, 1);
	BfStoreRange range = {1000, 1000};
	BfStoreFile *f;
	BfStore *store = store_with_file(bytes, &f);
	uint8_t byte;

	peer_script("on 1 ^GET status 403 AccessDenied\non 1 ^GET hang");
	(void) bf_store_prefetch(f, &range, 1);
	EXPECT_FAIL(bf_store_read(f, 1500, &byte, 1, &test_err), BF_ERR_AUTH, -1);
	store->host->repeat_ms = 20;
	EXPECT(reads_right(f, bytes, range, 100));
	EXPECT_EQ(store->counters.retries, 1);
	/* Closing does not wait for a request that gets no answer. */
	peer_script("on 1 ^GET hang");
	range.pos = 500 * KIB;
	(void) bf_store_prefetch(f, &range, 1);
	bf_store_close(f);
}

TEST(store_replaced_file_is_noticed)
{
	BfView first = some_bytes(3 * MIB, 1);
	BfView second = some_bytes(3 * MIB, 2);
	BfStore *store = store_with_file(first, NULL);
	BfStoreFile *f;
	uint8_t byte;

	REQUIRE_OK(bf_store_open(test_arena(), bf_file_ref(store, FILE_URI), &f, &test_err));
	REQUIRE_OK(put_file(store, FILE_URI, BF_STORE_REPLACE, second));
	EXPECT_FAIL(bf_store_read(f, 3 * MIB - 1, &byte, 1, &test_err), BF_ERR_CONFLICT, -1);
	REQUIRE_OK(expect_file(bf_file_ref(store, FILE_URI), second));
	EXPECT_FAIL(expect_file(bf_file_ref_immutable(store, FILE_URI, 2 * MIB), second),
				BF_ERR_CORRUPT, -1);
}

typedef struct Reader
{
	BfFileRef ref;
	BfView bytes;
	BfStoreRange ranges[40];
	bool right;
} Reader;

static void *
run_reader(void *arg)
{
	Reader *r = arg;
	BfArena *a = bf_arena_new(test_net_host()->host, "reader", MIB);
	BfStoreFile *f;
	BfError err;

	r->right = bf_store_open(a, r->ref, &f, &err) == BF_OK;
	if (r->right)
		(void) bf_store_prefetch(f, r->ranges, 30);
	for (int i = 5; i < 40 && r->right; i++)
		r->right = reads_right(f, r->bytes, r->ranges[i], 64 * KIB);
	bf_arena_free(a);
	return NULL;
}

/* Their ranges overlap, some are never read, some were not announced, and the budget is small. */
TEST(store_threads_share_a_fetcher)
{
	BfView bytes = some_bytes(8 * MIB, 1);
	BfStore *store = store_with_file(bytes, NULL);
	pthread_t threads[READERS];
	Reader readers[READERS];

	store->host->prefetch_bytes_max = MIB;
	for (int t = 0; t < READERS; t++)
	{
		readers[t] =
			(Reader){.ref = bf_file_ref_immutable(store, FILE_URI, bytes.len), .bytes = bytes};
		for (int i = 0; i < 40; i++)
			readers[t].ranges[i] =
				(BfStoreRange){random_below(7 * MIB), 1 + random_below(MIB >> random_below(8))};
		REQUIRE(pthread_create(&threads[t], NULL, run_reader, &readers[t]) == 0);
	}
	for (int t = 0; t < READERS; t++)
		EXPECT(pthread_join(threads[t], NULL) == 0 && readers[t].right);
}

static int64_t
requests_for(BfFileRef ref, BfView bytes)
{
	int64_t before = ref.store->counters.requests;

	return expect_file(ref, bytes) == BF_OK ? ref.store->counters.requests - before : -1;
}

TEST(store_cache_serves_only_its_principal_and_version)
{
	BfView first = some_bytes(100 * KIB, 1);
	BfView second = some_bytes(100 * KIB, 2);
	BfStore *store = store_with_file(first, NULL);
	BfFileRef unsized = bf_file_ref_immutable(store, FILE_URI, 0);
	BfStore stranger = {.host = store->host, .config = store->config};
	BfStoreInfo info;

	store->host->cache = empty_disk();
	store->host->cache_bytes_max = DISK_BYTES;
	EXPECT_EQ(requests_for(unsized, first), 1);
	EXPECT_EQ(requests_for(unsized, first), 0);
	EXPECT_EQ(store->counters.cache_bytes, first.len);
	stranger.config.principal = "stranger";
	stranger.config.credentials.s3_secret_access_key = "wrong";
	EXPECT_FAIL(expect_file(bf_file_ref_immutable(&stranger, FILE_URI, first.len), first),
				BF_ERR_AUTH, -1);
	for (int i = 0; i < 2; i++)
	{
		BfView bytes = i == 0 ? first : second;

		REQUIRE_OK(put_file(store, FILE_URI, BF_STORE_REPLACE, bytes));
		EXPECT_EQ(requests_for(bf_file_ref(store, FILE_URI), bytes), 1);
		REQUIRE_OK(bf_store_stat(test_arena(), store, FILE_URI, &info, &test_err));
		EXPECT_EQ(requests_for(bf_file_ref_listed(store, FILE_URI, &info), bytes), 1);
		EXPECT_EQ(requests_for(bf_file_ref_listed(store, FILE_URI, &info), bytes), 0);
	}
}

TEST(store_full_or_damaged_cache_costs_only_requests)
{
	BfView bytes = some_bytes(MIB, 1);
	BfStore *store = store_with_file(bytes, NULL);
	BfFileRef ref = bf_file_ref_immutable(store, FILE_URI, bytes.len);

	store->host->cache = empty_disk();
	store->host->cache_bytes_max = DISK_BYTES;
	disk.room = 100 * KIB;
	EXPECT_EQ(requests_for(ref, bytes), 1);
	EXPECT_EQ(requests_for(ref, bytes), 1);
	disk.room = DISK_BYTES;
	EXPECT_EQ(requests_for(ref, bytes), 1);
	EXPECT_EQ(requests_for(ref, bytes), 0);
	for (int64_t at = 100 * KIB; at < DISK_BYTES; at += 100 * KIB)
		disk.bytes[at] ^= 1;
	EXPECT_EQ(requests_for(ref, bytes), 1);
	EXPECT_EQ(requests_for(ref, bytes), 0);
}

TEST(store_written_metadata_is_cached)
{
	BfStore *store = peer_start();
	BfView bytes = some_bytes(1000, 1);

	store->host->cache = empty_disk();
	store->host->cache_bytes_max = DISK_BYTES;
	REQUIRE_OK(put_file(store, "s3://lake/1.metadata.json", BF_STORE_IF_ABSENT, bytes));
	EXPECT_FAIL(
		put_file(store, "s3://lake/1.metadata.json", BF_STORE_IF_ABSENT, some_bytes(1000, 2)),
		BF_ERR_CONFLICT, -1);
	EXPECT_EQ(requests_for(bf_file_ref_immutable(store, "s3://lake/1.metadata.json", 0), bytes), 0);
}

TEST(store_cache_tells_sizes_apart)
{
	BfView first = some_bytes(1000, 1);
	BfView second = some_bytes(2000, 2);
	BfStore *store = store_with_file(first, NULL);
	BfFileRef wrong = bf_file_ref_immutable(store, FILE_URI, 1500);
	BfView got;

	store->host->cache = empty_disk();
	store->host->cache_bytes_max = DISK_BYTES;
	EXPECT_EQ(requests_for(bf_file_ref_immutable(store, FILE_URI, first.len), first), 1);
	REQUIRE_OK(bf_source_read_file(test_arena(), wrong, MIB, NULL, &got, &test_err));
	EXPECT_EQ(requests_for(wrong, first), 0);
	REQUIRE_OK(put_file(store, FILE_URI, BF_STORE_REPLACE, second));
	EXPECT_EQ(requests_for(bf_file_ref_immutable(store, FILE_URI, second.len), second), 1);
}

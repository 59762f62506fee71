/*
 * The page cache: what it admits and gives up, and that a reader never sees another page's bytes.
 */
#include "io/page_cache.h"

#include <sys/wait.h>
#include <unistd.h>

#include "unit/lib/page_file.h"
#include "unit/lib/runner.h"

#define PAGE_BYTES 8000
#define SHELF_PAGES 32
/* Of an entry with the key and the head of these tests. */
#define HEAD_END 72

typedef enum Found
{
	WRONG = -1,
	MISS,
	HIT
} Found;

static BfPagePin *
new_pin(BfArena *a, TestPageFile *f)
{
	BfPagePin *pin = NULL;

	EXPECT_EQ(bf_page_pin_new(a, &f->cache, &pin, &test_err), BF_OK);
	return pin;
}

static bool
is_page(BfView body, int32_t number)
{
	uint8_t want[PAGE_BYTES];

	memset(want, 1 + number % 251, sizeof want);
	return body.len == PAGE_BYTES && memcmp(body.ptr, want, sizeof want) == 0;
}

/* Looks for a page, and offers it after a miss. */
static Found
use(const BfPageAccess *access, BfPagePin *pin, int32_t number, bool is_urgent)
{
	const int32_t file = number / 10;
	const BfStashKey key = {{(const uint8_t *) &file, sizeof file}, {number % 10}};
	uint8_t page[PAGE_BYTES];
	BfView body = {NULL, 0};
	int32_t head;

	if (bf_page_find(pin, &key, &head, sizeof head))
		body = bf_page_body(pin);
	if (body.ptr != NULL)
		return head == number && is_page(body, number) ? HIT : WRONG;
	memset(page, 1 + number % 251, sizeof page);
	bf_page_offer(access, &key,
				  &(BfPageValue){&number,
								 sizeof number,
								 {{page, 7}, {page + 7, PAGE_BYTES - 7}},
								 .is_urgent = is_urgent});
	return MISS;
}

/* Returns the hits of one scan. */
static int32_t
scan_with(BfPageAccess access, int32_t first, int32_t n, bool is_urgent)
{
	BfArena *a = test_arena();
	BfPagePin *pin = new_pin(a, (TestPageFile *) access.cache);
	int32_t hits = 0;

	for (int32_t i = first; i < first + n; i++)
	{
		const Found found = use(&access, pin, i, is_urgent);

		EXPECT(found != WRONG);
		hits += found == HIT;
	}
	bf_arena_reset(a);
	return hits;
}

static int32_t
scan(TestPageFile *f, int32_t first, int32_t n)
{
	return scan_with(test_page_access(f), first, n, false);
}

static void
fill(TestPageFile *f, int32_t first, int32_t n)
{
	EXPECT_EQ(scan(f, first, n) + scan(f, first, n), 0);
	EXPECT_EQ(scan(f, first, n), n);
}

TEST(page_cache_admits_at_the_second_scan)
{
	TestPageFile *f = test_page_file(4);
	const BfPageAccess first = test_page_access(f);

	EXPECT_EQ(scan_with(first, 0, 50, false) + scan_with(first, 0, 50, false), 0);
	EXPECT_EQ(f->n_writes, 0);
	EXPECT_EQ(scan(f, 0, 50), 0);
	EXPECT_EQ(scan(f, 0, 50), 50);
	EXPECT_EQ(f->n_writes, 50);
	EXPECT_EQ(scan_with(test_page_access(f), 100, 5, true), 0);
	EXPECT_EQ(scan(f, 100, 5), 5);
}

TEST(page_cache_outlasts_large_scans)
{
	TestPageFile *f = test_page_file(4);
	int64_t n_writes;

	fill(f, 0, SHELF_PAGES);
	EXPECT_EQ(scan_with(test_page_access(f), 1000, 20 * SHELF_PAGES, true), 0);
	EXPECT_EQ(scan(f, 0, SHELF_PAGES), SHELF_PAGES);
	n_writes = f->n_writes;
	for (int round = 0; round < 3; round++)
	{
		EXPECT_EQ(scan(f, 1000, 20 * SHELF_PAGES), 3 * SHELF_PAGES);
		EXPECT_EQ(scan(f, 0, SHELF_PAGES), SHELF_PAGES);
	}
	EXPECT_EQ(f->n_writes, n_writes);
	/* Pages that are no longer read make way. */
	EXPECT_EQ(scan(f, 5000, 2 * SHELF_PAGES), 0);
	EXPECT_EQ(scan(f, 0, SHELF_PAGES), SHELF_PAGES);
	EXPECT_EQ(scan(f, 5000, 2 * SHELF_PAGES), 0);
	EXPECT_EQ(scan(f, 5000, 2 * SHELF_PAGES), 2 * SHELF_PAGES);
	EXPECT_EQ(scan(f, 0, SHELF_PAGES), SHELF_PAGES);
}

TEST(page_cache_gives_up_dead_pages_beside_hot_ones)
{
	TestPageFile *f = test_page_file(2);
	int32_t hits = 0;

	fill(f, 0, 2 * SHELF_PAGES);
	for (int round = 0; round < 4; round++)
	{
		(void) scan(f, 0, 1);
		(void) scan(f, SHELF_PAGES, 1);
		hits = scan(f, 1000, SHELF_PAGES / 2);
	}
	EXPECT_EQ(hits, SHELF_PAGES / 2);
}

TEST(page_cache_keeps_to_its_limit)
{
	TestPageFile *f = test_page_file(4);

	for (int round = 0; round < 4; round++)
	{
		BfPageAccess access = test_page_access(f);

		access.bytes_max = TEST_SHELF_BYTES * 3 / 2;
		EXPECT_EQ(scan_with(access, round / 2 * 1000, 4 * SHELF_PAGES, false), 0);
		EXPECT(bf_page_cache_end(&f->cache) <= access.bytes_max);
	}
	EXPECT(scan(f, 1000, SHELF_PAGES + 1) > SHELF_PAGES);
	EXPECT(bf_page_cache_forget(&f->cache, TEST_SHELF_BYTES));
	EXPECT_EQ(scan(f, 1000, SHELF_PAGES * 3 / 2), SHELF_PAGES);
}

static bool
is_empty(const TestPageFile *f)
{
	return f->bytes[0] == 0 && memcmp(f->bytes, f->bytes + 1, (size_t) f->size - 1) == 0;
}

TEST(page_cache_spares_pinned_shelves)
{
	TestPageFile *f = test_page_file(2);
	BfPagePin *pin = new_pin(test_arena(), f);
	const BfPageAccess access = test_page_access(f);
	BfView body;

	fill(f, 0, SHELF_PAGES);
	REQUIRE(use(&access, pin, 3, false) == HIT);
	body = bf_page_body(pin);
	for (int32_t first = 1000; first < 4000; first += 1000)
		for (int round = 0; round < 3; round++)
			(void) scan(f, first, SHELF_PAGES);
	EXPECT_EQ(scan(f, 3000, SHELF_PAGES), SHELF_PAGES);
	EXPECT(bf_page_cache_forget(&f->cache, 0) && !bf_page_cache_discard(&f->cache));
	EXPECT(is_page(body, 3));
	EXPECT_EQ(scan(f, 0, SHELF_PAGES), 0);
	bf_page_cache_leave(&f->cache);
	EXPECT(bf_page_cache_discard(&f->cache) && is_empty(f));
	/* The pin's own release comes after the process has left. */
	EXPECT(use(&access, pin, 9000, false) == MISS);
	fill(f, 5000, 2 * SHELF_PAGES);
}

TEST(page_cache_takes_damage_for_a_miss)
{
	for (int64_t at = 0; at < PAGE_BYTES; at += at < HEAD_END - 1 ? 1 : 997)
	{
		TestPageFile *f = test_page_file(1);

		EXPECT_EQ(scan_with(test_page_access(f), 0, 2, true), 0);
		f->bytes[at] ^= 0x40;
		EXPECT_EQ(scan(f, 0, 2), 1);
		(void) scan(f, 0, 2);
		EXPECT_EQ(scan(f, 0, 2), 2);
	}
}

TEST(page_cache_survives_failed_writes)
{
	TestPageFile *f = test_page_file(2);

	f->is_full = true;
	EXPECT_EQ(scan(f, 0, 9) + scan(f, 0, 9) + scan(f, 0, 9), 0);
	f->is_full = false;
	EXPECT_EQ(scan(f, 0, 9), 0);
	EXPECT_EQ(scan(f, 0, 9), 9);
}

static int
use_at_random(TestPageFile *f, uint32_t seed)
{
	BfPagePin *pin = new_pin(test_arena(), f);
	int32_t hits = 0;

	for (int32_t round = 0; round < 1500; round++)
	{
		const BfPageAccess access = test_page_access(f);

		if (round % 100 == 99 && bf_page_cache_forget(&f->cache, 0))
			(void) bf_page_cache_discard(&f->cache);
		for (int32_t i = 0; i < 8; i++)
		{
			const Found found = use(&access, pin, (int32_t) (seed >> 16) % 400, i == 0);

			if (found == WRONG)
				return 1;
			hits += found == HIT;
			seed = seed * 1664525 + 1013904223;
		}
	}
	return hits > 0 ? 0 : 2;
}

TEST(page_cache_of_several_processes)
{
	TestPageFile *f = test_page_file(6);
	pid_t children[4];

	for (uint32_t i = 0; i < 4; i++)
		if ((children[i] = fork()) == 0)
			_exit(use_at_random(f, i));
	for (int i = 0; i < 4; i++)
	{
		int status = -1;

		EXPECT(waitpid(children[i], &status, 0) == children[i] && status == 0);
	}
}

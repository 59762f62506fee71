/* The sort of a primary key's items, against qsort. */
#include <stdlib.h>

#include "unit/lib/runner.h"
#include "lake/write/key_sort.h"

#define FILE_BYTES ((size_t) 4 << 20)

typedef struct MemoryFile
{
	BfSpoolFile file; /* first: it stands for the whole */
	uint8_t *bytes;
} MemoryFile;

static BfStatus
create_file(void *file, BfError *err)
{
	(void) file;
	(void) err;
	return BF_OK;
}

static BfStatus
write_file(BfSpoolFile *f, int64_t at, const void *bytes, size_t n, BfError *err)
{
	BF_NEVER(err, (size_t) at + n > FILE_BYTES);
	memcpy(((MemoryFile *) f)->bytes + at, bytes, n);
	return BF_OK;
}

static BfStatus
read_file(BfSpoolFile *f, int64_t at, void *bytes, size_t n, BfError *err)
{
	BF_NEVER(err, (size_t) at + n > FILE_BYTES);
	memcpy(bytes, ((MemoryFile *) f)->bytes + at, n);
	return BF_OK;
}

/* The first byte is the length, so no key is a prefix of another. Few bytes vary, so keys repeat.
 */
static BfPkKey
random_key(uint64_t lengths, uint64_t values)
{
	BfPkKey key = {.len = (uint8_t) (BF_PK_BYTES_MAX - test_random_below(lengths) * 3)};

	key.bytes[0] = key.len;
	for (int i = 0; i < 3; i++)
		key.bytes[1 + test_random_below(key.len - 1U)] = (uint8_t) test_random_below(values);
	return key;
}

static int
compare_items(const void *a, const void *b)
{
	const BfPkItem *x = a;
	const BfPkItem *y = b;
	const int order = bf_pk_compare(&x->key, &y->key);

	return order != 0 ? order : (x->row > y->row) - (x->row < y->row);
}

static void
expect_items(BfKeySort *sort, const BfPkItem *items, size_t n)
{
	BfPkItem item;
	bool found;

	REQUIRE_OK(bf_key_sort_rewind(sort, &test_err));
	for (size_t i = 0; i < n; i++)
	{
		REQUIRE_OK(bf_key_sort_next(sort, &item, &found, &test_err));
		REQUIRE(found && compare_items(&item, &items[i]) == 0 && item.file == items[i].file);
	}
	REQUIRE_OK(bf_key_sort_next(sort, &item, &found, &test_err));
	EXPECT(!found);
}

TEST(write_key_sort_is_stable_and_repeatable)
{
	static const size_t sizes[] = {0, 1, 31, 33, 700, 20000};
	BfSpool spool = {0};
	MemoryFile file = {{create_file, write_file, read_file},
					   bf_arena_alloc(test_arena(), FILE_BYTES)};

	spool.file = &file.file;
	for (size_t round = 0; round < 48; round++)
	{
		const size_t n = sizes[round % 6];
		const bool spills = round / 6 % 2 == 0;
		BfPkItem *items = bf_arena_alloc_array(test_arena(), n + 1, sizeof *items);
		BfKeySort *sort;

		spool.file_bytes = 0;
		REQUIRE_OK(
			bf_key_sort_new(test_arena(), &spool, spills ? 20000 : SIZE_MAX, &sort, &test_err));
		for (size_t i = 0; i < n; i++)
		{
			items[i] = (BfPkItem){random_key(round / 12 % 2 == 0 ? 1 : 11, round < 24 ? 2 : 256),
								  (int32_t) test_random_below(9) - 1, (int64_t) i};
			REQUIRE_OK(bf_key_sort_put(sort, &items[i], &test_err));
		}
		qsort(items, n, sizeof *items, compare_items);
		expect_items(sort, items, n);
		expect_items(sort, items, n);
		EXPECT_EQ(spool.file_bytes > 0, spills && n >= 700);
	}
}

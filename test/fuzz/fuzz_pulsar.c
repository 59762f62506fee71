/*
 * Any bytes as what Pulsar leaves. How they begin says as what: an entry log, the data of a
 * MapFile, an index object with its data behind it, else one entry. Numbers from the end say how
 * long the index is, which entries are asked for, and whether checksums are put right.
 *
 * If all entries can be read, some of them give the same messages, whatever the index says.
 */
#include "fuzz/fuzz.h"

#include <sys/stat.h>
#include <unistd.h>

#include "unit/lib/host_posix.h"
#include "unit/test_pulsar_rows.h"

#define UUID "00000000-0000-4000-8000-000000000000"
#define BYTES_MAX ((size_t) 64 << 20)

static char dir[64];

static void
remove_dir(void)
{
	test_remove_tree(dir);
}

static const char *
path_of(BfArena *a, const char *name)
{
	const char *path;

	if (dir[0] == '\0')
	{
		snprintf(dir, sizeof dir, "%s/bifang-fuzz-XXXXXX", P_tmpdir);
		FUZZ_CHECK(mkdtemp(dir) != NULL && mkdir(path_of(a, "1-" UUID), 0700) == 0);
		atexit(remove_dir);
	}
	path = bf_arena_printf(a, "%s/%s", dir, name);
	FUZZ_CHECK(path != NULL);
	return path;
}

/* Written over, not made anew: that is much quicker. */
static const char *
put_file(BfArena *a, const char *name, const uint8_t *bytes, size_t n)
{
	const char *path = path_of(a, name);
	FILE *f = fopen(path, access(path, F_OK) == 0 ? "r+b" : "wb");

	FUZZ_CHECK(f != NULL && fwrite(bytes, 1, n, f) == n && fclose(f) == 0);
	FUZZ_CHECK(truncate(path, (off_t) n) == 0);
	return path;
}

static void
mend_entry(uint8_t *p, size_t n)
{
	size_t at = n >= 6 && bf_load16be(p) == 0x0e02 ? 6 + (size_t) bf_load32be(p + 2) : 0;

	if (at + 6 <= n && bf_load16be(p + at) == 0x0e01)
		bf_store32be(p + at + 2, bf_crc32c(p + at + 6, n - at - 6));
}

static void
mend_log(uint8_t *p, size_t n)
{
	for (size_t at = 1024, len; at + 40 <= n; at += 4 + len)
	{
		len = bf_load32be(p + at);
		if (len < 36 || len > n - at - 4 || p[at + 4] == 0xff)
			return;
		mend_entry(p + at + 40, len - 36);
		bf_store32be(p + at + 36,
					 bf_crc32c_extend(bf_crc32c(p + at + 4, 32), p + at + 40, len - 36));
	}
}

static void
one_entry(BfArena *a, BfView bytes, BfBuffer *rows)
{
	const BfPulsarMessage *m;
	BfPulsarUnpacker *u;
	BfPulsarEntry e;
	int32_t before = -2;
	BfError err = {0};

	if (bf_pulsar_entry_parse(bytes, (BfPulsarId){1, 0}, &e, &err) != BF_OK ||
		e.role != BF_PULSAR_DATA || bf_pulsar_unpacker_new(a, &u, &err) != BF_OK ||
		bf_pulsar_unpack(u, &e, &err) != BF_OK)
		return;
	while (bf_pulsar_unpack_next(u, &m, &err) == BF_OK && m != NULL &&
		   rows_put(rows, m, ROWS_ALL, &err) == BF_OK)
	{
		FUZZ_CHECK(m->batch_index > before && m->batch_index < m->batch_size);
		before = m->batch_index;
	}
}

static void
compare(BfArena *a, const char *path, uint64_t choice, BfBuffer *all, BfBuffer *some)
{
	BfPulsarWanted w = {.paths = &path, .n_paths = 1};
	BfRange everything = {0, BF_ENTRY_MAX};
	BfPulsarPart part = {.read_committed = true};
	BfError err = {0};

	if (bf_pulsar_store_open(a, &w, &part.store, &err) != BF_OK)
		return;
	for (int32_t i = 0; i < part.store->n_ledgers && i < 8; i++)
	{
		const BfPulsarLedger *l = part.ledger = &part.store->ledgers[i];
		int64_t first = l->first + (int64_t) (choice % (uint64_t) (l->end - l->first));
		BfRange ranges[] = {{first, first}, {first + 3, first + 40}};
		BfRangeSet asked = {2, ranges};

		all->len = some->len = 0;
		part.entries = (BfRangeSet){1, &everything};
		bf_error_clear(&err);
		if (rows_of_part(a, &part, &asked, ROWS_ALL, NULL, all, &err) != BF_OK)
			all->len = 0;
		part.entries = asked;
		if (rows_of_part(a, &part, NULL, ROWS_ALL, NULL, some, &err) == BF_OK && all->len > 0)
			FUZZ_CHECK(rows_equal(all, some));
	}
}

int
bf_fuzz_pulsar(const uint8_t *data, size_t size)
{
	FuzzInput in = {data, size};
	uint64_t choice = fuzz_take(&in, 1);
	size_t index_bytes = (size_t) fuzz_take(&in, 2);
	BfArena *a = fuzz_arena(BYTES_MAX);
	size_t n = in.size;
	uint8_t *p = bf_arena_memdup(a, data, n);
	BfBuffer *all, *some;
	BfError err = {0};

	FUZZ_CHECK(p != NULL && bf_buffer_new(a, BYTES_MAX, &all, &err) == BF_OK &&
			   bf_buffer_new(a, BYTES_MAX, &some, &err) == BF_OK);
	index_bytes = index_bytes < n ? index_bytes : n;
	if (n > 0 && p[0] == 'B')
	{
		if (choice % 2 == 1)
			mend_log(p, n);
		compare(a, put_file(a, "0.log", p, n), choice / 2, all, some);
	}
	else if (n > 0 && p[0] == 'S')
	{
		put_file(a, "1-" UUID "/data", p, n - index_bytes);
		put_file(a, "1-" UUID "/index", p + n - index_bytes, index_bytes);
		compare(a, path_of(a, "1-" UUID), choice, all, some);
	}
	else if (n > 0 && p[0] == 0xde)
	{
		put_file(a, UUID "-ledger-1-index", p, index_bytes);
		compare(a, put_file(a, UUID "-ledger-1", p + index_bytes, n - index_bytes), choice, all,
				some);
	}
	else
	{
		mend_entry(p, n);
		one_entry(a, (BfView){p, (uint32_t) n}, all);
	}
	bf_arena_free(a);
	return 0;
}

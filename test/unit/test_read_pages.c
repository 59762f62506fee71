/* Scans through the page cache: the same rows, and no page of another file. */
#include "parquet/encoding/direct.h"
#include "read/readers/footer_cache.h"
#include "unit/lib/host_posix.h"
#include "unit/lib/page_file.h"
#include "unit/test_parquet_write.h"

#define ROWS 5000
#define SHELVES 32

typedef struct Caches
{
	BfFooterCache *footers;
	TestPageFile *pages;
} Caches;

/* The clock stands later than any file's change, so that footers are kept. */
static Caches
caches(TestPageFile *pages)
{
	TestHost *host = test_host()->ctx;
	Caches c = {NULL, pages};

	host->clock_us = 0;
	host->clock_us = test_host()->now_us(test_host()) + INT64_C(86400) * 1000000;
	if (bf_footer_cache_new(test_host(), 16 << 20, &c.footers, &test_err) != BF_OK)
		bf_error_clear(&test_err);
	return c;
}

static void
no_caches(Caches *c)
{
	bf_footer_cache_free(c->footers);
}

static void
put_file(const char *path, const MadeRows *made, const BfParquetWriteOptions *o)
{
	BfArena *a = bf_arena_new(test_host(), "file", (size_t) 1 << 30);
	BfSchema s = all_types(a, false);
	const int32_t size = ROWS / 5;
	BfBatch *batches[5];
	BfParquetWritten file;
	BfBuffer out;
	FILE *f;

	for (int i = 0; i < 5; i++)
		REQUIRE_OK(made_batch(a, made, s.fields, s.n_fields, size, &batches[i], &test_err));
	bf_buffer_init(&out, test_host(), (size_t) 1 << 30);
	REQUIRE_OK(write_file(a, &s, batches, 5, o, &out, &file));
	f = fopen(path, "w");
	REQUIRE(f != NULL);
	EXPECT_EQ(fwrite(out.data, 1, out.len, f), out.len);
	fclose(f);
	bf_buffer_free(&out);
	bf_arena_free(a);
}

/* Writes what is there once more. */
static void
copy_file(const char *path)
{
	BfView bytes;
	FILE *f;

	REQUIRE_OK(bf_source_read_all(test_arena(), path, 1 << 26, NULL, &bytes, &test_err));
	remove(path);
	f = fopen(path, "w");
	REQUIRE(f != NULL);
	EXPECT_EQ(fwrite(bytes.ptr, 1, bytes.len, f), bytes.len);
	fclose(f);
}

typedef struct Asked
{
	const char *path;
	bool unverified;  /* checksums are not looked at */
	int64_t stop;	  /* after so many rows of the row group; 0: not */
	bool single;	  /* the scan with caches is one of single rows */
	BfIoCounters *io; /* of that scan; or NULL */
	int64_t seek;	  /* what is before is passed over */
} Asked;

static void
same_rows(const BfBatch *x, const BfBatch *y, int64_t at)
{
	REQUIRE(y != NULL && x->n_rows == y->n_rows);
	for (int32_t k = 0; k < N_TYPES; k++)
		for (int32_t row = 0; row < x->n_rows; row++)
			if (!made_same(&x->cols[k], row, &y->cols[k], row))
			{
				test_fail(__FILE__, __LINE__, "row %lld column %d", (long long) (at + row),
						  (int) k);
				break;
			}
}

/* All columns of the file's first row group, against a scan without caches; what that scan counts
 * is counted in *n. */
static BfStatus
scan(const Caches *c, const Asked *q, BfParquetCounters *n)
{
	BfArena *a = bf_arena_new(test_host(), "scan", (size_t) 1 << 30);
	int32_t columns[COLUMNS_MAX];
	BfParquetFile *f[2];
	BfParquetScan *s[2];
	BfStatus status = a == NULL ? BF_ERR_NOMEM : BF_OK;

	for (int32_t i = 0; i < COLUMNS_MAX; i++)
		columns[i] = i;
	memset(n, 0, sizeof *n);
	for (int i = 0; i < 2 && status == BF_OK; i++)
	{
		status = bf_footer_open(i == 0 ? c->footers : NULL, a, bf_file_ref(NULL, q->path),
								i == 0 ? q->io : NULL, &f[i], &test_err);
		if (status != BF_OK)
			break;
		bf_parquet_verify_checksums(f[i], !q->unverified);
		bf_parquet_cache_pages(f[i], test_page_access(c->pages));
		status =
			bf_parquet_scan_new(a, f[i], columns, N_TYPES, i == 0 ? n : NULL, &s[i], &test_err);
		if (status == BF_OK && i == 0 && q->single)
		{
			bf_parquet_scan_set_early(s[i], N_TYPES, true);
			bf_parquet_scan_set_sparse(s[i]);
		}
		if (status == BF_OK)
			status = bf_parquet_scan_row_group(s[i], 0, &test_err);
		if (status == BF_OK)
			bf_parquet_scan_seek(s[i], q->seek);
	}
	for (int64_t at = q->seek; status == BF_OK && (q->stop == 0 || at < q->stop);)
	{
		const BfBatch *b[2] = {NULL, NULL};
		int64_t end = q->stop == 0 ? INT64_MAX : q->stop;

		for (int i = 0; i < 2 && status == BF_OK; i++)
			status = bf_parquet_scan_next_early(s[i], end, &b[i], &test_err);
		if (status != BF_OK || b[0] == NULL)
		{
			EXPECT(status != BF_OK || b[1] == NULL);
			break;
		}
		same_rows(b[0], b[1], at);
		at += b[0]->n_rows;
	}
	bf_arena_free(a);
	return status;
}

static BfParquetWriteOptions
options(BfCodec codec, int32_t version, bool checksums)
{
	BfParquetWriteOptions o = bf_parquet_write_defaults;

	o.codec = codec;
	o.page_version = version;
	o.checksums = checksums;
	o.page_rows = 1200;
	return o;
}

/* Also where scans of other parts overwrite a small cache. */
TEST(exec_pages_same_rows)
{
	static const BfCodec codecs[] = {BF_CODEC_ZSTD, BF_CODEC_SNAPPY, BF_CODEC_NONE};
	const char *path = test_path("same.parquet");

	for (int i = 0; i < 3; i++)
		for (int32_t version = 1; version <= 2; version++)
			for (int nulls = 0; nulls < MADE_NULLS_COUNT; nulls++)
			{
				BfParquetWriteOptions o = options(codecs[i], version, nulls % 2 == 0);
				MadeRows made = {.nulls = (MadeNulls) nulls,
								 .values = (MadeValues) (nulls % MADE_VALUES_COUNT),
								 .bytes_max = 30,
								 .random = from_test};
				Caches c = caches(test_page_file(nulls % 2 == 0 ? SHELVES : 2));
				Asked q = {.path = path};
				BfParquetCounters n;

				put_file(path, &made, &o);
				for (q.stop = 1; q.stop < ROWS; q.stop += 1111)
					REQUIRE_OK(scan(&c, &q, &n));
				EXPECT(n.pages_shared > 0);
				for (q.seek = 0, q.stop = 0; q.seek < ROWS; q.seek += 777)
					REQUIRE_OK(scan(&c, &q, &n));
				no_caches(&c);
			}
}

static const MadeRows any = {.nulls = MADE_SOME_NULLS, .bytes_max = 30, .random = from_test};

/* The third scan decompresses nothing. */
TEST(exec_pages_found)
{
	const char *path = test_path("found.parquet");
	BfParquetWriteOptions o = options(BF_CODEC_ZSTD, 1, false);
	Caches c = caches(test_page_file(SHELVES));
	Asked q = {.path = path, .stop = 10};
	BfParquetCounters first, again;

	put_file(path, &any, &o);
	REQUIRE_OK(scan(&c, &q, &first));
	EXPECT(first.pages_decompressed > 0 && c.pages->n_writes == 0);
	REQUIRE_OK(scan(&c, &q, &again));
	REQUIRE_OK(scan(&c, &q, &again));
	EXPECT(again.pages_shared >= first.pages_read);
	EXPECT_EQ(again.pages_decompressed, 0);
	/* Another file of that name, all of it in the same places. */
	copy_file(path);
	((TestHost *) test_host()->ctx)->clock_us += 10000000;
	REQUIRE_OK(scan(&c, &q, &again));
	EXPECT_EQ(again.pages_shared, 0);
	no_caches(&c);
}

/* The reads of a look-up of one row. */
static int64_t
look_up(const Caches *c, const char *path, int64_t row)
{
	BfIoCounters io = {0};
	const Asked q = {.path = path, .single = true, .io = &io, .seek = row, .stop = row + 1};
	BfParquetCounters n;

	EXPECT_EQ(scan(c, &q, &n), BF_OK);
	return io.reads;
}

/* Look-ups leave the offset indexes for later ones, but not for another file of that name. */
TEST(exec_pages_offset_indexes)
{
	const char *path = test_path("indexes.parquet");
	BfParquetWriteOptions o = options(BF_CODEC_NONE, 1, false);
	Caches c = caches(test_page_file(SHELVES));
	int64_t with_indexes;

	put_file(path, &any, &o);
	(void) look_up(&c, path, 0);
	(void) look_up(&c, path, ROWS - 1);
	with_indexes = look_up(&c, path, ROWS - 1);
	EXPECT(look_up(&c, path, ROWS - 1) < with_indexes);
	for (int32_t page_rows = 1200; page_rows > 0; page_rows -= 500)
	{
		for (int64_t row = 0; row < ROWS; row += 333)
			(void) look_up(&c, path, row);
		o.page_rows = page_rows - 100;
		remove(path);
		put_file(path, &any, &o);
	}
	no_caches(&c);
}

static void
same_wanted_rows(const BfVector *x, const BfVector *y, const uint64_t *rows)
{
	for (int32_t row = bf_bits_next(rows, y->n, 0); row >= 0;
		 row = bf_bits_next(rows, y->n, row + 1))
		REQUIRE(made_same(x, row, y, row));
}

/* Reads each column of each batch for some of its rows, or not at all. */
static void
read_one_by_one(const Caches *c, const char *path)
{
	BfArena *a = test_arena();
	int32_t columns[N_TYPES];
	BfParquetScan *s[2];
	const BfBatch *b[2];

	for (int32_t i = 0; i < N_TYPES; i++)
		columns[i] = i;
	for (int i = 0; i < 2; i++)
	{
		BfParquetFile *f;

		REQUIRE_OK(bf_footer_open(i == 0 ? c->footers : NULL, a, bf_file_ref(NULL, path), NULL, &f,
								  &test_err));
		bf_parquet_cache_pages(f, test_page_access(c->pages));
		REQUIRE_OK(bf_parquet_scan_new(a, f, columns, N_TYPES, NULL, &s[i], &test_err));
		bf_parquet_scan_set_early(s[i], 0, test_random_below(2) == 0);
		bf_parquet_scan_set_rows_max(s[i], 500);
		REQUIRE_OK(bf_parquet_scan_row_group(s[i], 0, &test_err));
	}
	while (bf_parquet_scan_next_early(s[0], INT64_MAX, &b[0], &test_err) == BF_OK && b[0] != NULL)
	{
		REQUIRE_OK(
			bf_parquet_scan_next_early(s[1], b[0]->first_row + b[0]->n_rows, &b[1], &test_err));
		REQUIRE(b[1]->n_rows == b[0]->n_rows);
		REQUIRE_OK(bf_parquet_scan_rest(s[1], NULL, &test_err));
		for (int32_t k = 0; k < N_TYPES; k++)
		{
			const int32_t n_wanted = (1 << test_random_below(9)) - 1;
			uint64_t rows[BF_VALIDITY_WORDS] = {0};

			for (int32_t i = 0; i < n_wanted; i++)
				bf_validity_set(rows, (int32_t) test_random_below((uint64_t) b[0]->n_rows), true);
			if (n_wanted == 0)
				continue;
			REQUIRE_OK(bf_parquet_scan_column(s[0], k, rows, &test_err));
			same_wanted_rows(&b[0]->cols[k], &b[1]->cols[k], rows);
		}
	}
	EXPECT_EQ(test_err.code, BF_OK);
	bf_arena_reset(a);
}

/* Single values are picked from the file's pages, and from their direct forms in the cache. */
TEST(exec_pages_picked_rows)
{
	const char *path = test_path("picked.parquet");

	for (int values = 0; values < MADE_VALUES_COUNT; values++)
		for (int nulls = 0; nulls < MADE_NULLS_COUNT; nulls++)
		{
			BfParquetWriteOptions o = options(BF_CODEC_ZSTD, 1 + (values + nulls) % 2, true);
			const MadeRows made = {.nulls = (MadeNulls) nulls,
								   .values = (MadeValues) values,
								   .bytes_max = 30,
								   .random = from_test};
			Caches c = caches(test_page_file(SHELVES));

			remove(path);
			put_file(path, &made, &o);
			for (int run = 0; run < 4; run++)
				read_one_by_one(&c, path);
			no_caches(&c);
		}
}

static BfiDirect
direct_form_of(const char *plain, size_t bytes, int32_t n)
{
	const BfiDirectSource from = {
		BFI_BYTE_ARRAY, 0, BFI_PLAIN, n, {(const uint8_t *) plain, (uint32_t) bytes}, NULL};
	BfiDirect direct = {0};
	BfView section;

	if (bfi_direct_make(test_arena(), &from, &direct, &section, &(BfError){0}) != BF_OK)
		EXPECT_EQ(direct.form, BFI_DIRECT_NONE);
	return direct;
}

#define DIRECT_FORM(n, plain) direct_form_of(plain, sizeof plain - 1, n)

TEST(exec_pages_facts_about_texts)
{
	const BfiDirect ascii = DIRECT_FORM(3, "\1\0\0\0x\0\0\0\0\3\0\0\0xyz");
	const BfiDirect accent = DIRECT_FORM(1, "\2\0\0\0\303\251");

	EXPECT(ascii.are_texts && ascii.are_ascii && ascii.longest == 3);
	EXPECT(accent.are_texts && !accent.are_ascii);
	EXPECT(!DIRECT_FORM(2, "\1\0\0\0\303\1\0\0\0\251").are_texts);
	EXPECT(!DIRECT_FORM(1, "\2\0\0\0x\0").are_texts);
	EXPECT_EQ(DIRECT_FORM(1, "\3\0\0\0x").form, BFI_DIRECT_NONE);
}

/* What was not checked when it was kept is no answer to who wants checksums looked at. */
TEST(exec_pages_checksums)
{
	const char *path = test_path("sums.parquet");
	BfParquetWriteOptions o = options(BF_CODEC_ZSTD, 1, true);
	Caches c = caches(test_page_file(SHELVES));
	Asked q = {.path = path, .stop = 10, .unverified = true};
	BfParquetCounters n;

	put_file(path, &any, &o);
	for (int verified = 0; verified < 2; verified++, q.unverified = false)
		for (int run = 0; run < 3; run++)
		{
			REQUIRE_OK(scan(&c, &q, &n));
			EXPECT_EQ(n.pages_shared > 0, run == 2);
		}
	no_caches(&c);
}

/* Whatever fails, nothing is lost or left. */
TEST(exec_pages_faults)
{
	TestHost *host = test_host()->ctx;
	const char *path = test_path("faults.parquet");
	BfParquetWriteOptions o = options(BF_CODEC_ZSTD, 2, true);
	TestPageFile *pages = test_page_file(SHELVES);

	put_file(path, &any, &o);
	for (int kind = TEST_FAULT_ALLOC; kind <= TEST_FAULT_READ; kind++)
		for (int64_t k = 1;; k += 1 + k / 8)
		{
			Asked q = {.path = path, .stop = 10};
			BfParquetCounters n;
			bool fired;
			Caches c;

			test_fault_arm(host, (TestFault) kind, k, false);
			c = caches(pages);
			for (int i = 0; i < 3; i++)
				if (scan(&c, &q, &n) != BF_OK)
					bf_error_clear(&test_err);
			fired = test_fault_fired(host);
			EXPECT(bf_page_cache_forget(&pages->cache, 0) && bf_page_cache_discard(&pages->cache));
			no_caches(&c);
			if (!fired)
				break;
			REQUIRE(k < 1000000);
		}
}

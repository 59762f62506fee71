/*
 * One flipped bit anywhere in a broker's files: a scan gives the exact rows or an error. What no
 * check can cover (src/log/README.md) is left out by `uncovered`.
 */
#include "unit/lib/runner.h"

#include <dirent.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "read/readers/broker/kafka_reader.h"
#include "unit/lib/host_posix.h"

#define RANGES 6
#define FILES_MAX 32
#define BATCHES_MAX 4096

typedef struct Sum
{
	int64_t rows;
	uint64_t hash;
} Sum;

typedef struct File
{
	char path[512];
	bool log;
	bool newest; /* the last segment's */
	uint8_t *bytes;
	size_t n;
	int n_batches;
	size_t batches[BATCHES_MAX];
} File;

typedef struct Partition
{
	const char *name;
	const char *dir;
	bool gaps; /* compacted: a batch's offsets need not touch the next one's */
	int n_files;
	File *files;
	BfKafkaRange ranges[RANGES];
	Sum sums[RANGES][2];
} Partition;

static BfStatus
scan(const char *dir, bool committed, const BfKafkaRange *range, Sum *s)
{
	static const BfKafkaColumn columns[] = {BF_KAFKA_OFFSET, BF_KAFKA_TIMESTAMP, BF_KAFKA_VALUE};
	BfArena *a = bf_arena_new(test_host(), "flip", (size_t) 1 << 30);
	BfReader *r;
	const BfBatch *b;
	BfStatus status =
		bf_exec_kafka_reader(a, dir, 0, committed, range, columns, 3, NULL, &r, &test_err);

	*s = (Sum){0, 0};
	while (status == BF_OK && (status = r->next(r, &b, &test_err)) == BF_OK && b != NULL)
		for (int32_t i = 0; i < b->n_rows; i++)
		{
			BfView v = b->cols[2].data.view[i];
			uint64_t crc = v.ptr != NULL ? bf_crc32c(v.ptr, v.len) : 7;

			s->hash = (s->hash ^ crc ^ (uint64_t) b->entry[i] << 32) * UINT64_C(0x100000001b3) +
					  (uint64_t) b->timestamp[i];
			s->rows++;
		}
	bf_arena_free(a);
	return status;
}

static void
write_file(const File *f)
{
	FILE *out = fopen(f->path, "wb");

	REQUIRE(out != NULL);
	EXPECT(fwrite(f->bytes, 1, f->n, out) == f->n);
	fclose(out);
}

static void
flip(const File *f, size_t at, int bit)
{
	uint8_t byte = (uint8_t) (f->bytes[at] ^ 1 << bit);
	int fd = open(f->path, O_WRONLY);

	REQUIRE(fd >= 0);
	EXPECT_EQ(pwrite(fd, &byte, 1, (off_t) at), 1);
	close(fd);
}

static void
unflip(const File *f, size_t at)
{
	int fd = open(f->path, O_WRONLY);

	REQUIRE(fd >= 0);
	EXPECT_EQ(pwrite(fd, f->bytes + at, 1, (off_t) at), 1);
	close(fd);
}

static void
add_file(Partition *p, const char *from, const char *name)
{
	File *f = &p->files[p->n_files++];
	BfView v;

	REQUIRE_OK(bf_source_read_all(test_arena(), bf_arena_printf(test_arena(), "%s/%s", from, name),
								  (size_t) 1 << 26, NULL, &v, &test_err));
	memset(f, 0, sizeof *f);
	snprintf(f->path, sizeof f->path, "%s/%s", p->dir, name);
	f->bytes = bf_arena_memdup(test_arena(), v.ptr, v.len);
	f->n = v.len;
	f->log = strcmp(name + 20, ".log") == 0;
	for (size_t at = 0; f->log && at + 61 <= f->n && f->n_batches < BATCHES_MAX;)
	{
		f->batches[f->n_batches++] = at;
		at += 12 + bf_load32be(f->bytes + at + 8);
	}
	write_file(f);
}

static void
copy_partition(Partition *p, const char *name)
{
	const char *from = bf_arena_printf(test_arena(), "%s/logs/kafka-4.1/%s", test_corpus(), name);
	DIR *d = opendir(from);
	const struct dirent *e;
	File *newest = NULL;

	p->name = name;
	p->dir = bf_arena_printf(test_arena(), "%s/%s", test_dir(), name);
	p->gaps = strstr(name, "compact") != NULL;
	p->n_files = 0;
	p->files = bf_arena_alloc_array(test_arena(), FILES_MAX, sizeof *p->files);
	REQUIRE_OK(test_host()->mkdirs(test_host(), p->dir, &test_err));
	REQUIRE(d != NULL);
	while ((e = readdir(d)) != NULL)
		if (strlen(e->d_name) > 20 && strstr(e->d_name, ".deleted") == NULL &&
			e->d_name[20] == '.' && p->n_files < FILES_MAX)
			add_file(p, from, e->d_name);
	closedir(d);
	for (int i = 0; i < p->n_files; i++)
		if (p->files[i].log && (newest == NULL || strcmp(p->files[i].path, newest->path) > 0))
			newest = &p->files[i];
	REQUIRE(newest != NULL);
	newest->newest = true;
}

/* All, two of offsets, three of times; the rows of each. */
static void
make_ranges(Partition *p)
{
	BfArena *a = test_arena();
	BfLogDir *d;
	int64_t start, end, t_first = INT64_MAX, t_last = 0;

	REQUIRE_OK(bf_log_dir_open(a, p->dir, NULL, &d, &test_err));
	REQUIRE_OK(bf_log_dir_bounds(d, &start, &end, &test_err));
	for (int i = 0; i < p->n_files; i++)
		for (int k = 0; k < p->files[i].n_batches; k++)
		{
			int64_t t = (int64_t) bf_load64be(p->files[i].bytes + p->files[i].batches[k] + 35);

			t_first = t < t_first ? t : t_first;
			t_last = t > t_last ? t : t_last;
		}
	for (int i = 0; i < RANGES; i++)
	{
		int64_t o = start + (int64_t) test_random_below((uint64_t) (end - start));
		int64_t t = t_first + (int64_t) test_random_below((uint64_t) (t_last - t_first + 1));

		p->ranges[i] =
			(BfKafkaRange){0, INT64_MAX, INT64_MIN, INT64_MAX, NULL, false, false, false, 0};
		if (i == 1 || i == 2)
		{
			p->ranges[i].offset_first = o;
			p->ranges[i].offset_end = o + (i == 1 ? 1 : (end - o) / 2 + 1);
		}
		if (i >= 3)
			p->ranges[i].time_first_ms = t;
		if (i == 4)
			p->ranges[i].time_last_ms = t + (t_last - t_first) / 4;
		for (int c = 0; c < 2; c++)
			REQUIRE_OK(scan(p->dir, c == 1, &p->ranges[i], &p->sums[i][c]));
	}
}

/* A base offset is outside of the checksum. Its neighbours tell, if they touch. */
static bool
uncovered(const Partition *p, const File *f, size_t at)
{
	int k = f->n_batches;

	if (!f->log)
		return false;
	while (k > 0 && f->batches[k - 1] > at)
		k--;
	return k > 0 && at - f->batches[k - 1] < 8 && (p->gaps || (f->newest && k == f->n_batches));
}

static void
try_flip(const Partition *p, const File *f, size_t at, int bit)
{
	flip(f, at, bit);
	for (int i = 0; i < RANGES; i++)
		for (int c = 0; c < 2; c++)
		{
			Sum s;

			if (scan(p->dir, c == 1, &p->ranges[i], &s) == BF_OK &&
				(s.rows != p->sums[i][c].rows || s.hash != p->sums[i][c].hash) &&
				!uncovered(p, f, at))
				test_fail(__FILE__, __LINE__,
						  "%s byte %zu bit %d range %d committed %d: %lld rows, expected %lld",
						  f->path + strlen(test_dir()), at, bit, i, c, (long long) s.rows,
						  (long long) p->sums[i][c].rows);
		}
	unflip(f, at);
}

static void
drop_indexes(Partition *p)
{
	int n = 0;

	for (int i = 0; i < p->n_files; i++)
		if (strstr(p->files[i].path, ".index") != NULL)
			EXPECT_EQ(unlink(p->files[i].path), 0);
		else
			p->files[n++] = p->files[i];
	EXPECT(n < p->n_files);
	p->n_files = n;
}

static void
try_partition(const char *name, int times, bool indexes)
{
	static Partition p;

	copy_partition(&p, name);
	make_ranges(&p);
	if (!indexes)
		drop_indexes(&p);
	for (int i = 0; i < times && !test_failed(); i++)
	{
		const File *f = &p.files[test_random_below((uint64_t) p.n_files)];
		size_t at;

		/* Half of the flips are in headers, where the decisions are made. */
		if (f->n == 0)
			continue;
		if (f->n_batches > 0 && i % 4 != 0)
			at = f->batches[test_random_below((uint64_t) f->n_batches)] +
				 (size_t) test_random_below(61);
		else
			at = (size_t) test_random_below(f->n);
		try_flip(&p, f, at, (int) test_random_below(8));
	}
}

TEST(kafka_one_flipped_bit_gives_exact_rows_or_an_error)
{
	static const struct
	{
		const char *name;
		int times;
	} partitions[] = {
		{"stopped/c-snappy-0", 40}, {"stopped/txn-0", 60},	{"live/txn-0", 60},
		{"stopped/compact-0", 40},	{"live/compact-0", 40}, {"stopped/disorder-0", 40},
		{"stopped/many-1", 40},		{"stopped/tiny-0", 60}, {"stopped/retained-0", 15},
		{"live/c-zstd-0", 40},
	};

	if (test_corpus() == NULL)
	{
		test_skip("no corpus");
		return;
	}
	for (size_t i = 0; i < sizeof partitions / sizeof *partitions && !test_failed(); i++)
	{
		try_partition(partitions[i].name, test_rounds(partitions[i].times), true);
		try_partition(partitions[i].name, test_rounds(partitions[i].times / 2), false);
	}
}

/* Found by hand: each gave rows that were too few or too many. */
TEST(kafka_flipped_bits_that_once_went_unseen)
{
	static const struct
	{
		const char *name;
		const char *file;
		size_t at;
	} flips[] = {
		{"stopped/c-snappy-0", "00000000000000000000.log", 2},
		{"stopped/c-snappy-0", "00000000000000000000.log", 38},
		{"stopped/retained-0", "00000000000000026000.log", 1},
		{"stopped/txn-0", "00000000000000000000.txnindex", 89},
		{"stopped/txn-0", "00000000000000000000.txnindex", 179},
		{"stopped/txn-0", "00000000000000000000.txnindex", 417},
	};

	if (test_corpus() == NULL)
	{
		test_skip("no corpus");
		return;
	}
	for (size_t i = 0; i < sizeof flips / sizeof *flips && !test_failed(); i++)
	{
		static Partition p;

		copy_partition(&p, flips[i].name);
		make_ranges(&p);
		for (int k = 0; k < p.n_files; k++)
			if (strstr(p.files[k].path, flips[i].file) != NULL)
				for (int bit = 0; bit < 8; bit++)
					try_flip(&p, &p.files[k], flips[i].at, bit);
	}
}

TEST(kafka_transactions_without_their_index)
{
	static const size_t lengths[] = {273, 218, 34, 0};
	static Partition p;

	if (test_corpus() == NULL)
	{
		test_skip("no corpus");
		return;
	}
	copy_partition(&p, "stopped/txn-0");
	make_ranges(&p);
	EXPECT_EQ(p.sums[0][1].rows, 3200);
	for (size_t i = 0; i < 4; i++)
		for (int k = 0; k < p.n_files; k++)
			if (strstr(p.files[k].path, ".txnindex") != NULL)
			{
				EXPECT_EQ(lengths[i] > 0 ? truncate(p.files[k].path, (off_t) lengths[i])
										 : unlink(p.files[k].path),
						  0);
				for (int r = 0; r < RANGES; r++)
				{
					Sum s;

					REQUIRE_OK(scan(p.dir, true, &p.ranges[r], &s));
					EXPECT_EQ(s.rows, p.sums[r][1].rows);
					EXPECT(s.hash == p.sums[r][1].hash);
				}
			}
}

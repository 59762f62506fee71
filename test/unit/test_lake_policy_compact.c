/* Which files are written again: few enough that rows are written seldom, enough that files stay
 * few. */
#include "lake/policy/compact.h"

#include "unit/lib/runner.h"

#define TARGET ((int64_t) 128 << 20)
#define FILES_MAX 100

static BfCompactFile
file_of(int64_t bytes, int64_t hour)
{
	return (BfCompactFile){.bytes = bytes,
						   .rows = 1000,
						   .commit = hour,
						   .written_at = hour,
						   .deleted_at = BF_TIME_NEVER};
}

/* Takes the chosen ones out; their bytes. */
static int64_t
take(BfRewrite rewrite, int64_t hour, BfCompactFile *files, int32_t *n)
{
	const BfCompactRule rule = {rewrite, TARGET, hour - 24};
	int64_t bytes = 0;

	bf_compact_choose(&rule, files, *n);
	for (int32_t i = *n; i-- > 0;)
		if (files[i].chosen)
		{
			bytes += files[i].bytes;
			files[i] = files[--*n];
		}
	return bytes;
}

TEST(policy_compact_a_year_of_hourly_files)
{
	for (int64_t size = 1000; size < TARGET / 2; size *= 7)
	{
		BfCompactFile files[FILES_MAX];
		int64_t again = 0, hour;
		int32_t n = 0;

		for (hour = 0; hour < 365 * 24; hour++)
		{
			int64_t bytes;

			REQUIRE(n < FILES_MAX);
			files[n++] = file_of(size, hour);
			bytes = take(BF_REWRITE_DUE, hour, files, &n);
			again += bytes;
			if (bytes % TARGET > 0 && bytes % TARGET < TARGET / 2)
				files[n++] = file_of(bytes % TARGET, hour);
		}
		EXPECT(again <= 3 * size * hour);
	}
}

TEST(policy_compact_waits_unless_asked)
{
	BfCompactFile files[] = {file_of(10, 0),		file_of(11, 5),			file_of(1000, 0),
							 file_of(TARGET, 0),	file_of(TARGET + 1, 0), file_of(TARGET + 2, 0),
							 file_of(TARGET + 3, 0)};
	int32_t n = 7;

	files[4].deleted_at = files[5].deleted_at = 1;
	files[4].rows_deleted = 200;
	files[5].rows_deleted = 199;
	files[6].deleted_at = 20;
	EXPECT_EQ(take(BF_REWRITE_DUE, 24, files, &n), TARGET + 1);
	EXPECT_EQ(take(BF_REWRITE_DUE, 25, files, &n), TARGET + 2);
	EXPECT_EQ(take(BF_REWRITE_DUE, 29, files, &n), 21);
	EXPECT_EQ(take(BF_REWRITE_SMALL, 29, files, &n), TARGET + 3);
	EXPECT_EQ(take(BF_REWRITE_ALL, 29, files, &n), TARGET + 1000);
}

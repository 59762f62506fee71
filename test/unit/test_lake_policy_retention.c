/* Old rows go in time, and by whole files where that is possible. */
#include "lake/policy/retention.h"

#include "unit/lib/runner.h"

#define HOUR ((int64_t) 3600 * 1000000)
#define DAY (24 * HOUR)
#define N_FILES 20

typedef struct Outcome
{
	int runs;
	int cuts;
	int64_t latest; /* by which a row has outlived its age */
} Outcome;

/* Files of `span` begin each `step`. Each run starts a second after it is due. */
static Outcome
simulate(int64_t age, int64_t step, int64_t span)
{
	BfRetentionFile files[N_FILES];
	BfRetention r = {age, -DAY, files, N_FILES};
	int64_t first_alive = 0;
	Outcome o = {0};

	for (int i = 0; i < N_FILES; i++)
		files[N_FILES - 1 - i] = (BfRetentionFile){i * step, i * step + span - 1, true};
	for (int64_t ago = BF_TIME_NEVER; r.n_files > 0 && o.runs < 1000; ago = 0, o.runs++)
	{
		int64_t cutoff;
		int32_t n = 0;

		r.limit += bf_retention_wait(&r, ago) + 1000000;
		cutoff = bf_retention_cutoff(&r);
		EXPECT(cutoff <= r.limit && cutoff > first_alive);
		o.latest = r.limit - first_alive > o.latest ? r.limit - first_alive : o.latest;
		first_alive = cutoff;
		for (int32_t i = 0; i < r.n_files; i++)
			if (files[i].newest >= cutoff)
			{
				files[i].exact = files[i].oldest >= cutoff;
				o.cuts += !files[i].exact;
				files[n++] = files[i];
			}
		r.n_files = n;
	}
	EXPECT_EQ(bf_retention_wait(&r, 0), BF_TIME_NEVER);
	return o;
}

TEST(retention_drops_partitions_whole)
{
	Outcome o = simulate(90 * DAY, DAY, DAY);

	EXPECT_EQ(o.runs, N_FILES);
	EXPECT_EQ(o.cuts, 0);
	EXPECT_EQ(o.latest, DAY + 1000000);
	EXPECT_EQ(simulate(DAY, HOUR, HOUR).cuts, 0);
}

TEST(retention_cuts_once_in_a_slack)
{
	Outcome months = simulate(90 * DAY, 30 * DAY, 30 * DAY);
	Outcome overlapping = simulate(4 * HOUR, HOUR, 3 * HOUR);

	EXPECT(months.latest <= 2 * DAY + 2000000 && months.runs <= N_FILES * 16);
	EXPECT(overlapping.latest <= HOUR + 2000000 && overlapping.runs <= N_FILES + 3);
}

TEST(retention_pauses_for_rows_that_stay)
{
	BfRetentionFile file = {0, 1, true};
	BfRetention r = {90 * DAY, 10 * DAY, &file, 1};

	EXPECT_EQ(bf_retention_wait(&r, BF_TIME_NEVER), 0);
	EXPECT_EQ(bf_retention_wait(&r, 0), HOUR);
	file = (BfRetentionFile){-BF_RETENTION_FAR, BF_RETENTION_FAR, false};
	EXPECT_EQ(bf_retention_wait(&r, HOUR), 47 * HOUR);
	EXPECT_EQ(bf_retention_cutoff(&r), r.limit);
}

TEST(retention_ambiguous_ages)
{
	static const char *const clear[] = {"6 months", "90s", "1 day 12:30", "3 04:00",
										"1-6",		"P6M", "1.5 h"};
	static const char *const ambiguous[] = {"6M", "90", "1 year 6 m", "1 day 5", "P6"};

	for (size_t i = 0; i < sizeof clear / sizeof *clear; i++)
		EXPECT(!bf_retention_age_is_ambiguous(clear[i]));
	for (size_t i = 0; i < sizeof ambiguous / sizeof *ambiguous; i++)
		EXPECT(bf_retention_age_is_ambiguous(ambiguous[i]));
}

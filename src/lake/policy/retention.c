/*
 * lake/policy/retention.c: see retention.h.
 */
#include "lake/policy/retention.h"

#include <string.h>

#include "base/ascii.h"
#include "base/sort.h"

#define HOUR ((int64_t) 3600 * 1000000)
/* Daily partitions are never cut if rows are kept for four days or more. */
#define SLACK_SHARE 4
#define SLACK_MAX (48 * HOUR)

static int64_t
least(int64_t a, int64_t b)
{
	return a < b ? a : b;
}

static int64_t
slack_of(const BfRetention *r)
{
	BF_ASSERT(r->age > 0);
	return least(r->age / SLACK_SHARE, SLACK_MAX);
}

static int
compare_oldest(const void *a, const void *b)
{
	const BfRetentionFile *x = a;
	const BfRetentionFile *y = b;

	return (x->oldest > y->oldest) - (x->oldest < y->oldest);
}

int64_t
bf_retention_cutoff(const BfRetention *r)
{
	int64_t cutoff = r->limit;

	bf_sort(r->files, (size_t) r->n_files, sizeof *r->files, compare_oldest);
	for (int32_t i = r->n_files - 1; i >= 0; i--)
		if (r->files[i].oldest < cutoff && r->files[i].newest >= cutoff)
			cutoff = r->files[i].oldest;
	return cutoff >= r->limit - slack_of(r) ? cutoff : r->limit;
}

/* The limit at which to run for something that is due at the limit `due`. If the last run was past
 * that, then inexact bounds only look old. Exact ones mean that the rows came later, that the age
 * was shortened, or that a trigger keeps them. */
static int64_t
next_limit(const BfRetention *r, int64_t due, bool exact, int64_t last_run_ago)
{
	if (last_run_ago == BF_TIME_NEVER || due > r->limit - last_run_ago)
		return due;
	return r->limit - last_run_ago + (exact ? least(slack_of(r), HOUR) : slack_of(r));
}

int64_t
bf_retention_wait(const BfRetention *r, int64_t last_run_ago)
{
	int64_t next = BF_TIME_NEVER;
	int64_t newest = -BF_RETENTION_FAR; /* of the files that overlap */
	bool exact = true;

	BF_ASSERT(last_run_ago >= 0);
	bf_sort(r->files, (size_t) r->n_files, sizeof *r->files, compare_oldest);
	for (int32_t i = 0; i < r->n_files; i++)
	{
		const BfRetentionFile *f = &r->files[i];

		next = least(next, next_limit(r, f->oldest + slack_of(r) + 1, f->exact, last_run_ago));
		newest = f->newest > newest ? f->newest : newest;
		exact = exact && f->exact;
		if (i + 1 < r->n_files && f[1].oldest <= newest)
			continue;
		next = least(next, next_limit(r, newest + 1, exact, last_run_ago));
		exact = true;
	}
	if (next == BF_TIME_NEVER)
		return next;
	return next > r->limit ? next - r->limit : 0;
}

/* ---- the text of an age ---- */

#define DIGITS "0123456789"

/* Does what follows a number tell its unit beyond doubt? A number before a time of day is days. */
static bool
has_clear_unit(const char *rest)
{
	size_t n = 0;

	while (*rest != '\0' && !bf_ascii_digit(*rest) && !bf_ascii_letter(*rest))
		rest++;
	if (bf_ascii_digit(*rest))
		return rest[strspn(rest, DIGITS)] == ':';
	while (bf_ascii_letter(rest[n]))
		n++;
	return n > 1 || (n == 1 && bf_ascii_lower(*rest) != 'm');
}

/* An interval reads '6M' as minutes and '90' as seconds. The forms 'P6M', '1-6' and '12:30' have
 * their units by position. */
bool
bf_retention_age_is_ambiguous(const char *age)
{
	if (age[0] == 'P')
		return !bf_ascii_letter(age[strlen(age) - 1]);
	while (*(age += strcspn(age, DIGITS)) != '\0')
	{
		const size_t n = strspn(age, DIGITS ".");
		const bool has_position = (age[n] == ':' || age[n] == '-') && bf_ascii_digit(age[n + 1]);

		if (!has_position && !has_clear_unit(age + n))
			return true;
		age += strspn(age, has_position ? DIGITS ".:-" : DIGITS ".");
	}
	return false;
}

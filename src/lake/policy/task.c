/*
 * lake/policy/task.c: see task.h.
 */
#include "lake/policy/task.h"

/* An outside catalog is asked once in so many pauses. That doubles while it has no news, which by
 * default ends at three hours. Queries and jobs ask it themselves. */
#define FOLLOW_PAUSES 6
#define FOLLOW_PAUSES_MAX 1080
#define FOLLOW_DOUBLINGS_MAX 8
/* A session that has an older library, or no shared memory, does not tell of its changes. */
#define UNASKED_PAUSES 60

int64_t
bf_survey_next_follow(const BfSurvey *s)
{
	const int64_t pauses = (int64_t) FOLLOW_PAUSES << s->follows_in_vain;

	return s->followed_at +
		   s->limits.pause * (pauses < FOLLOW_PAUSES_MAX ? pauses : FOLLOW_PAUSES_MAX);
}

void
bf_survey_followed(BfSurvey *s, bool had_news, int64_t now)
{
	if (had_news || s->followed_at == 0)
		s->follows_in_vain = 0;
	else if (s->follows_in_vain < FOLLOW_DOUBLINGS_MAX)
		s->follows_in_vain++;
	s->followed_at = now;
}

static int64_t
earlier(int64_t a, int64_t b)
{
	return a < b ? a : b;
}

int64_t
bf_survey_next_look(const BfSurvey *s, bool is_outside, int64_t now)
{
	int64_t at = earlier(s->whole_at, now + UNASKED_PAUSES * s->limits.pause);

	if (is_outside)
		at = earlier(at, bf_survey_next_follow(s));
	if (s->limits.lag.age > 0 && s->backlog.uncommitted.rows > 0 && !s->lags)
		at = earlier(at, s->backlog.uncommitted.since + s->limits.lag.age);
	return at;
}

/* The decisions about a lease (lake/policy/lease.h). */
#include "lake/policy/lease.h"

#include "unit/lib/runner.h"

static BfLeaseRecord
promoted_at(int64_t beat)
{
	BfLeaseRecord lease = {.state = BF_LEASE_HELD};

	(void) bf_lease_step(&lease, BF_LEASE_STREAMED, &(BfLeasePoll){.beat = beat});
	return lease;
}

/* Returns after how many equal looks the lease is taken, or 0 for never. */
static int
looks_until_taken(BfLeaseRecord lease, BfLeasePoll look)
{
	for (int n = 1; n < 100; n++)
		if (bf_lease_step(&lease, BF_LEASE_OWN, &look) == BF_LEASE_TAKE)
			return n;
	return 0;
}

TEST(policy_lease_first_look)
{
	static const struct
	{
		BfLeasePoll look;
		BfLeaseState before;
		BfLeaseOrigin origin;
		BfLeaseAction action;
		BfLeaseState after;
	} cases[] = {
		{{.is_own = true}, BF_LEASE_HELD, BF_LEASE_OWN, BF_LEASE_RENEW, BF_LEASE_HELD},
		{{.term = 1}, BF_LEASE_HELD, BF_LEASE_OWN, BF_LEASE_GIVE_UP, BF_LEASE_LOST},
		{{.has_twin = true}, BF_LEASE_HELD, BF_LEASE_OWN, BF_LEASE_TAKE, BF_LEASE_HELD},
		{{.is_own = true}, BF_LEASE_HELD, BF_LEASE_RESTORED, BF_LEASE_ASK, BF_LEASE_WAITING},
		{{.term = 1, .is_own = true}, BF_LEASE_HELD, BF_LEASE_OWN, BF_LEASE_ASK, BF_LEASE_WAITING},
		{{.term = 0}, BF_LEASE_HELD, BF_LEASE_RESTORED, BF_LEASE_GIVE_UP, BF_LEASE_COPY},
		{{.term = 0}, BF_LEASE_WAITING, BF_LEASE_RESTORED, BF_LEASE_GIVE_UP, BF_LEASE_COPY},
		{{.term = 1}, BF_LEASE_WAITING, BF_LEASE_STREAMED, BF_LEASE_ASK, BF_LEASE_WAITING},
		{{.term = 1, .line = 1}, BF_LEASE_HELD, BF_LEASE_STREAMED, BF_LEASE_GIVE_UP, BF_LEASE_COPY},
		{{.term = 0}, BF_LEASE_COPY, BF_LEASE_STREAMED, BF_LEASE_GIVE_UP, BF_LEASE_COPY}};

	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++)
	{
		BfLeaseRecord lease = {.state = (char) cases[i].before};

		EXPECT(bf_lease_step(&lease, cases[i].origin, &cases[i].look) == cases[i].action);
		EXPECT(lease.state == (char) cases[i].after);
	}
}

TEST(policy_lease_waiting)
{
	BfLeaseRecord failed = promoted_at(7);

	failed.silent_looks = -1;
	EXPECT(looks_until_taken(promoted_at(7), (BfLeasePoll){.beat = 7}) == 4);
	EXPECT(looks_until_taken(failed, (BfLeasePoll){.beat = 7}) == 5);
	EXPECT(looks_until_taken(promoted_at(7), (BfLeasePoll){.beat = 12}) == 5);
	EXPECT(looks_until_taken(promoted_at(7), (BfLeasePoll){.beat = 13}) == 0);
	EXPECT(looks_until_taken(promoted_at(7), (BfLeasePoll){.term = 1, .beat = 20}) == 5);
	EXPECT(looks_until_taken(promoted_at(7), (BfLeasePoll){.term = 1, .line = 1}) == 0);
}

TEST(policy_lease_asks_again)
{
	BfLeaseRecord lease = promoted_at(7);

	EXPECT(bf_lease_step(&lease, BF_LEASE_OWN, &(BfLeasePoll){.beat = 7}) == BF_LEASE_WAIT);
	EXPECT(bf_lease_step(&lease, BF_LEASE_OWN, &(BfLeasePoll){.beat = 8}) == BF_LEASE_ASK);
	lease.silent_looks = -1;
	EXPECT(bf_lease_step(&lease, BF_LEASE_OWN, &(BfLeasePoll){.beat = 8}) == BF_LEASE_ASK);
}

TEST(policy_lease_twins)
{
	const BfLeaseRecord held = {.state = BF_LEASE_HELD};
	const BfLeaseRecord waiting = promoted_at(7);
	const BfLeasePoll answer = {.beat = 8, .is_own = true};

	EXPECT(bf_lease_meets_twin(&held, BF_LEASE_OWN, &(BfLeasePoll){.has_twin = true}));
	EXPECT(!bf_lease_meets_twin(&held, BF_LEASE_OWN, &answer));
	EXPECT(bf_lease_meets_twin(&waiting, BF_LEASE_OWN, &answer));
	EXPECT(!bf_lease_meets_twin(&waiting, BF_LEASE_RESTORED, &answer));
	EXPECT(!bf_lease_meets_twin(&waiting, BF_LEASE_OWN, &(BfLeasePoll){.beat = 8}));
	EXPECT(!bf_lease_meets_twin(&waiting, BF_LEASE_OWN, &(BfLeasePoll){.beat = 7, .is_own = true}));
}

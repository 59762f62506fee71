/*
 * lake/policy/lease.c: see lease.h.
 */
#include "lake/policy/lease.h"

static BfLeaseAction
give_up(BfLeaseRecord *lease, BfLeaseState state)
{
	lease->state = (char) state;
	return BF_LEASE_GIVE_UP;
}

static BfLeaseAction
watch(BfLeaseRecord *lease, const BfLeasePoll *look)
{
	if (look->beat - lease->first_beat >= BF_LEASE_LIVING_BEATS)
		return give_up(lease, BF_LEASE_COPY);
	lease->silent_looks = look->beat == lease->last_beat ? lease->silent_looks + 1 : 0;
	lease->last_beat = look->beat;
	if (lease->silent_looks == 0)
		return BF_LEASE_ASK;
	return lease->silent_looks >= BF_LEASE_SILENT_LOOKS ? BF_LEASE_TAKE : BF_LEASE_WAIT;
}

bool
bf_lease_meets_twin(const BfLeaseRecord *lease, BfLeaseOrigin origin, const BfLeasePoll *look)
{
	if (origin != BF_LEASE_OWN || look->term != lease->term)
		return false;
	if (lease->state == BF_LEASE_HELD)
		return look->has_twin;
	return lease->state == BF_LEASE_WAITING && look->is_own && look->beat > lease->last_beat;
}

BfLeaseAction
bf_lease_step(BfLeaseRecord *lease, BfLeaseOrigin origin, const BfLeasePoll *look)
{
	if (bf_lease_is_given_up(lease))
		return BF_LEASE_GIVE_UP;
	if (origin == BF_LEASE_OWN && lease->state == BF_LEASE_HELD)
	{
		if (look->term == lease->term)
			return look->has_twin ? BF_LEASE_TAKE : BF_LEASE_RENEW;
		if (!look->is_own)
			return give_up(lease, BF_LEASE_LOST);
	}
	/* A term of this node is waited for too, because a clone of the disk is the same node. */
	if (!look->is_own && (origin == BF_LEASE_RESTORED || look->line > lease->term))
		return give_up(lease, BF_LEASE_COPY);
	if (origin == BF_LEASE_OWN && look->term == lease->term)
		return watch(lease, look);
	*lease = (BfLeaseRecord){BF_LEASE_WAITING, look->term, look->beat, look->beat, 0};
	return BF_LEASE_ASK;
}

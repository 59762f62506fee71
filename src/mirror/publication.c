/*
 * mirror/publication.c: see publication.h.
 */
#include "mirror/publication.h"

bool
bf_publication_is_safe(const BfPublishedTable *t, char identity)
{
	return identity == BF_IDENTITY_FULL	   ? t->may_be_full
		   : identity == BF_IDENTITY_INDEX ? t->index != 0
										   : identity == BF_IDENTITY_DEFAULT && t->has_primary_key;
}

BfIdentityChoice
bf_publication_choose(const BfPublishedTable *t, BfIdentityNeed need, bool was_made_full)
{
	const char usual = t->index != 0 ? BF_IDENTITY_INDEX : BF_IDENTITY_DEFAULT;
	const char former = (char) (t->had_nothing ? BF_IDENTITY_NOTHING : usual);
	const char own = (char) (was_made_full ? former : t->identity);
	const bool has_key = own != BF_IDENTITY_FULL && bf_publication_is_safe(t, own);
	const bool key_serves = has_key && t->has_key_of_root && need != BF_NEEDS_ROWS &&
							!(need == BF_NEEDS_SAME_KEY && was_made_full && t->index != 0);

	if (need != BF_NEEDS_NOTHING && t->may_be_full && !key_serves)
		return (BfIdentityChoice){BF_IDENTITY_FULL, false};
	/* By now another publication may depend on FULL. */
	return (BfIdentityChoice){own, was_made_full && !has_key && t->may_be_full};
}

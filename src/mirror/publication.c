/*
 * mirror/publication.c: see publication.h.
 */
#include "mirror/publication.h"

BfIdentityChoice
bf_publication_choose(const BfPublishedTable *t, bool is_wanted, bool was_made_full)
{
	const bool has_key = t->index != 0 || (t->has_primary_key &&
										   (was_made_full || t->identity == BF_IDENTITY_DEFAULT));

	if (is_wanted && t->may_be_full)
		return (BfIdentityChoice){BF_IDENTITY_FULL, true, false};
	if (!was_made_full)
		return (BfIdentityChoice){t->identity, is_wanted && has_key, false};
	/* By now another publication may depend on FULL. */
	return (BfIdentityChoice){t->index != 0 ? BF_IDENTITY_INDEX : BF_IDENTITY_DEFAULT,
							  is_wanted && has_key, !has_key && t->may_be_full};
}

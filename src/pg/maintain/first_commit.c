/*
 * pg/maintain/first_commit.c: another engine's table gets private logical files with our first
 * commit to the branch bifang, unless option logical_files asks for a visible one.
 */
#include "pg/maintain/internal.h"

#include "lake/maintain/own_commits.h"
#include "pg/catalog/rows/release.h"

/* Is it another engine's table, to which we have never committed rows? Release 0.1 did not give its
 * tables an origin, but their foreign tables have its rules. */
static bool
is_untouched(const BifangTable *t)
{
	return !bf_has_our_commits(t->ice->metadata) &&
		   bf_ice_property(t->ice->metadata, BIFANG_ORIGIN_PROPERTY) == NULL &&
		   t->options.compatibility != BF_RULES_0_2;
}

const BfIceTable *
bifang_commit_base(const BifangTable *t)
{
	BfIceTable *copy;

	if (t->options.logical_files == BF_LOGICAL_BRANCH || !is_untouched(t) ||
		!bifang_release_is_reached(BIFANG_RELEASE_0_5))
		return t->ice;
	copy = palloc(sizeof *copy);
	*copy = *t->ice;
	copy->begins_private = true;
	return copy;
}

/* The table of settings. */
#include "options/settings.h"

#include "unit/lib/runner.h"
#include "vec/pred.h"

TEST(settings_have_their_own_names_and_values)
{
	for (const BfSetting *s = bf_settings; s->name != NULL; s++)
	{
		EXPECT(s->least <= s->size && s->size <= s->most);
		for (const BfSetting *earlier = bf_settings; earlier < s; earlier++)
			EXPECT(earlier->offset != s->offset && strcmp(earlier->name, s->name) != 0);
	}
}

TEST(settings_give_the_flags_of_pruning)
{
	const BfSettings values = {.pruning = {.prune_pages = true, .prune_keys = true},
							   .engine.threads = true};

	EXPECT_EQ(bf_settings_prune_flags(&values), BF_PRUNE_PAGE | BF_PRUNE_KEY);
}

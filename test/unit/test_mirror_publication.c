/* A published table can always be updated, and gets its own replica identity back. */
#include "mirror/publication.h"

#include "unit/lib/runner.h"

TEST(mirror_publication_identity)
{
	static const struct
	{
		char identity;
		bool has_primary_key;
		bool may_be_full, has_key_of_root;
		uint32_t index;
		BfIdentityNeed need;
		bool was_made_full;
		BfIdentityChoice expected;
		bool is_safe;
	} cases[] = {{'d', false, true, true, 0, BF_NEEDS_KEY, false, {'f', false}, true},
				 {'d', true, true, true, 0, BF_NEEDS_KEY, false, {'d', false}, true},
				 {'d', true, true, true, 0, BF_NEEDS_ROWS, false, {'f', false}, true},
				 {'d', true, true, false, 0, BF_NEEDS_KEY, false, {'f', false}, true},
				 {'d', true, false, true, 0, BF_NEEDS_ROWS, false, {'d', false}, true},
				 {'i', false, true, true, 7, BF_NEEDS_SAME_KEY, false, {'i', false}, true},
				 {'i', true, true, true, 0, BF_NEEDS_KEY, false, {'f', false}, true},
				 {'n', true, false, true, 0, BF_NEEDS_KEY, false, {'n', false}, false},
				 {'f', true, true, true, 0, BF_NEEDS_KEY, true, {'d', false}, true},
				 {'f', true, true, true, 0, BF_NEEDS_KEY, false, {'f', false}, true},
				 {'f', true, true, true, 7, BF_NEEDS_SAME_KEY, true, {'f', false}, true},
				 {'f', false, false, true, 0, BF_NEEDS_KEY, false, {'f', false}, false},
				 {'f', false, true, true, 7, BF_NEEDS_NOTHING, true, {'i', false}, true},
				 {'f', false, true, true, 0, BF_NEEDS_NOTHING, true, {'d', true}, false},
				 {'f', false, true, true, 0, BF_NEEDS_NOTHING, false, {'f', false}, true}};

	for (size_t i = 0; i < sizeof cases / sizeof *cases; i++)
	{
		const BfPublishedTable t = {.identity = cases[i].identity,
									.has_primary_key = cases[i].has_primary_key,
									.index = cases[i].index,
									.may_be_full = cases[i].may_be_full,
									.has_key_of_root = cases[i].has_key_of_root};
		const BfIdentityChoice c = bf_publication_choose(&t, cases[i].need, cases[i].was_made_full);

		EXPECT_EQ(c.identity, cases[i].expected.identity);
		EXPECT_EQ(c.unless_others, cases[i].expected.unless_others);
		EXPECT_EQ(bf_publication_is_safe(&t, c.identity), cases[i].is_safe);
	}
}

/* A published table can always be updated, and gets its own replica identity back. */
#include "mirror/publication.h"

#include "unit/lib/runner.h"

TEST(mirror_publication_identity)
{
	static const struct
	{
		BfPublishedTable table;
		bool is_wanted, was_made_full;
		BfIdentityChoice expected;
	} cases[] = {
		{{.identity = 'd', .may_be_full = true}, true, false, {'f', true, false}},
		{{.identity = 'd', .has_primary_key = true}, true, false, {'d', true, false}},
		{{.identity = 'n', .has_primary_key = true}, true, false, {'n', false, false}},
		{{.identity = 'f', .index = 7, .may_be_full = true}, false, true, {'i', false, false}},
		{{.identity = 'f', .may_be_full = true}, false, true, {'d', false, true}},
		{{.identity = 'f', .may_be_full = true}, false, false, {'f', false, false}}};

	for (size_t i = 0; i < sizeof cases / sizeof *cases; i++)
	{
		const BfIdentityChoice c =
			bf_publication_choose(&cases[i].table, cases[i].is_wanted, cases[i].was_made_full);

		EXPECT_EQ(c.identity, cases[i].expected.identity);
		EXPECT_EQ(c.publishes, cases[i].expected.publishes);
		EXPECT_EQ(c.unless_others, cases[i].expected.unless_others);
	}
}

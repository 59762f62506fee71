/* Collations of two servers are compared by their definitions, and copies get lasting names. */
#include "mirror/collation.h"

#include "mirror/transactions.h"
#include "unit/lib/runner.h"

static BfSourceCollation
collation(char provider, const char *locale)
{
	return (BfSourceCollation){"", false, provider, locale, provider == 'c' ? locale : "",
							   "", true};
}

TEST(mirror_collations_agree)
{
	static const struct
	{
		const char *a, *b;
		char a_provider, b_provider;
		bool agree;
	} cases[] = {{"en_US.UTF-8", "en_US.utf8", 'c', 'c', true},
				 {"en_US.UTF-8", "en_US", 'c', 'c', false},
				 {"en_US", "en_US.UTF-8", 'c', 'c', false},
				 {"en-US", "en-US", 'i', 'c', false},
				 {"C", "C.UTF-8", 'c', 'c', false},
				 {"C", "POSIX", 'b', 'c', true},
				 {"C.UTF-8", "C.utf8", 'b', 'c', true},
				 {"C", "und", 'c', 'i', false},
				 {"und", "C", 'i', 'c', false}};

	for (size_t i = 0; i < sizeof cases / sizeof *cases; i++)
	{
		const BfSourceCollation a = collation(cases[i].a_provider, cases[i].a);
		const BfSourceCollation b = collation(cases[i].b_provider, cases[i].b);

		EXPECT_EQ(bf_collations_agree(&a, &b), cases[i].agree);
	}
}

TEST(mirror_collation_names)
{
	BfSourceCollation c = collation('i', "und-u-ks-level2");
	char first[BF_COLLATION_NAME_BYTES];
	char second[BF_COLLATION_NAME_BYTES];

	bf_collation_name(&c, first);
	EXPECT_EQ(strcmp(first, "und_u_ks_level2_78ccb4af"), 0);
	c.is_deterministic = false;
	bf_collation_name(&c, second);
	EXPECT_EQ(strcmp(first, second) != 0, true);
	c.name = "a name with \"quotes\" that is longer than any name of a collation can ever be";
	bf_collation_name(&c, second);
	EXPECT_EQ(strspn(second, "abcdefghijklmnopqrstuvwxyz0123456789_"), strlen(second));
}

TEST(mirror_recent_rows_across_a_wraparound)
{
	EXPECT_EQ(bf_xid_is_recent(100, 100), true);
	EXPECT_EQ(bf_xid_is_recent(99, 100), false);
	EXPECT_EQ(bf_xid_is_recent(5, UINT32_MAX), true);
	EXPECT_EQ(bf_xid_is_recent(2, UINT32_MAX), false);
	EXPECT_EQ(bf_xid_is_recent(UINT32_MAX, 5), false);
}

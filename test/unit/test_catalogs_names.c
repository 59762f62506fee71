/* Versions and built-in functions are known by their names. */
#include "catalogs/local/releases.h"

#include <string.h>

#include "catalogs/system/functions.h"
#include "lake/maintain/directories.h"
#include "options/logins.h"
#include "unit/lib/runner.h"

TEST(catalogs_release_of_version)
{
	EXPECT(bf_release_of_version("0.4") == 4);
	EXPECT(bf_release_of_version("1.12.3") == 112);
	EXPECT(bf_release_of_version("") == 0);
	EXPECT(bf_release_of_version("3") == 0);
	EXPECT(bf_release_of_version("0.100") == 0);
}

TEST(catalogs_tables_of_releases)
{
	for (int release = 1; release < BF_RELEASE_LAST; release++)
		EXPECT(bf_release_first_table(release) != NULL);
	EXPECT(bf_release_of_dumped("ledger") == 1);
	EXPECT(bf_release_of_dumped("last_file") == 5);
	EXPECT(bf_release_of_dumped("a_new_table") == BF_RELEASE_LAST);
}

TEST(catalogs_built_in_groups)
{
	EXPECT(bf_built_in_is_of("var_pop", BF_BUILT_IN_SAFE_AGGREGATE));
	EXPECT(bf_built_in_is_of("ceil", BF_BUILT_IN_ARITHMETIC));
	EXPECT(!bf_built_in_is_of("rank", BF_BUILT_IN_SAFE_AGGREGATE));
	EXPECT(!bf_built_in_is_of(NULL, BF_BUILT_IN_RANKING));
}

TEST(names_of_databases_and_regions)
{
	const BfView region = bf_region_of_brokers("b-1.c2.kafka.us-east-1.amazonaws.com:9098");

	EXPECT(region.len == 9 && memcmp(region.ptr, "us-east-1", 9) == 0);
	EXPECT(bf_region_of_brokers("localhost:9092").ptr == NULL);
	EXPECT(bf_database_of_name("16384") == 16384);
	EXPECT(bf_database_of_name("016384") == 0 && bf_database_of_name("4294967296") == 0);
}

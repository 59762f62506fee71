/* Versions, databases and regions are known by their names. */
#include "base/version.h"

#include <string.h>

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

TEST(names_of_databases_and_regions)
{
	const BfView region = bf_region_of_brokers("b-1.c2.kafka.us-east-1.amazonaws.com:9098");

	EXPECT(region.len == 9 && memcmp(region.ptr, "us-east-1", 9) == 0);
	EXPECT(bf_region_of_brokers("localhost:9092").ptr == NULL);
	EXPECT(bf_database_of_name("16384") == 16384);
	EXPECT(bf_database_of_name("016384") == 0 && bf_database_of_name("4294967296") == 0);
}

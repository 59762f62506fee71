/* Advice names the rights of the catalog that the options describe. */
#include "options/advice.h"

#include "unit/lib/runner.h"

TEST(options_catalog_advice)
{
	BfTableOptions o = {.catalog = BF_CATALOG_LOCAL};

	EXPECT(bf_catalog_advice(&o, false, BF_ACCESS_LOGIN) == NULL);
	EXPECT(strstr(bf_catalog_advice(&o, true, BF_ACCESS_LOGIN), "catalog_host") != NULL);
	o.catalog = BF_CATALOG_REST;
	EXPECT(strstr(bf_catalog_advice(&o, false, BF_ACCESS_WRITE), "Polaris") != NULL);
	o.catalog_auth = BF_AUTH_SIGV4;
	o.catalog_signing_name = "glue";
	EXPECT_STR(bf_catalog_advice(&o, false, BF_ACCESS_WRITE), "Grant glue:UpdateTable.");
	o.catalog_signing_name = "s3tables";
	EXPECT_STR(bf_catalog_advice(&o, false, BF_ACCESS_REMOVE), "Grant s3tables:DeleteTable.");
}

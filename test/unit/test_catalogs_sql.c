/* The statements for a SQL catalog. */
#include "catalogs/sql/statements.h"

#include "base/text.h"
#include "unit/lib/runner.h"

static void
expect_part(BfSqlStatement which, const char *schema, bool is_served, const char *part)
{
	const char *text;
	BfBuffer *b;

	REQUIRE_OK(bf_buffer_new(test_arena(), 4096, &b, &test_err));
	REQUIRE_OK(bf_sql_catalog_statement(which, schema, is_served, b, &test_err));
	REQUIRE_OK(bf_text_end(b, &text, &test_err));
	EXPECT(strstr(text, part) != NULL);
}

TEST(sql_catalog_statements_name_their_table)
{
	expect_part(BF_SQL_DROP, "a\"b", false, "DELETE FROM \"a\"\"b\".iceberg_tables t WHERE ");
	expect_part(BF_SQL_CATALOGS, NULL, false, " FROM iceberg_tables t ORDER BY 1 LIMIT 6");
	expect_part(BF_SQL_ROWS, "s", true, " FROM bifang.serve_tables(");
}

/* The changes that give a table new columns, and the values that its properties take. */
#include "iceberg/commit/change_list.h"

#include "iceberg/spec/properties.h"
#include "unit/lib/runner.h"

static BfField fields[] = {{.id = 1, .name = "a", .type.kind = BF_KIND_INT32},
						   {.id = 2, .name = "b", .type.kind = BF_KIND_STRING}};

/* Each change as its kind and its field's id; "refused" if there is no plan. */
static const char *
planned(BfIceRedefinition r)
{
	static const char *const kinds[] = {[BF_ICE_COLUMN_ADD] = "add",
										[BF_ICE_COLUMN_DROP] = "drop",
										[BF_ICE_COLUMN_RENAME] = "rename",
										[BF_ICE_COLUMN_PROMOTE] = "promote",
										[BF_ICE_COLUMN_RELAX] = "relax"};
	const BfSchema schema = {.n_fields = 2, .fields = fields};
	BfIceChangeList list = {.n_max = bf_ice_redefinition_changes_max(&r)};
	const char *text = "";

	list.all = bf_arena_alloc_array(test_arena(), (size_t) list.n_max, sizeof *list.all);
	if (bf_ice_plan_redefinition(&schema, &r, &list) != NULL)
		return "refused";
	for (int32_t i = 0; i < list.n; i++)
		text = bf_arena_printf(test_arena(), "%s%s %d;", text, kinds[list.all[i].kind],
							   list.all[i].id);
	return text;
}

TEST(iceberg_redefinition)
{
	BfField wanted = {.name = "c", .type.kind = BF_KIND_INT64};
	BfIceNewColumn c = {.field_id = 1, .wanted = &wanted, .is_renamed = true, .is_retyped = true};
	BfIceRedefinition r = {.columns = &c, .n_columns = 1, .old_key = {.n = 1, .ids = {1}}};

	EXPECT_STR(planned(r), "promote 1;rename 1;");
	wanted.type.kind = BF_KIND_STRING;
	EXPECT_STR(planned(r), "refused");
	r.is_empty = true;
	EXPECT_STR(planned(r), "relax 1;add 0;drop 1;");
	EXPECT(c.add != NULL && c.add->before_id == 1);

	/* A new column never gets the values of an old field of its name. */
	wanted.name = "b";
	c.field_id = 0;
	r.is_empty = false;
	EXPECT_STR(planned(r), "add 0;drop 2;");
	r.dropped = (const int32_t[]){2, 9};
	r.n_dropped = 2;
	EXPECT_STR(planned(r), "add 0;drop 2;");
}

TEST(iceberg_property_values)
{
	static const struct
	{
		const char *key, *right, *wrong;
	} cases[] = {{"gc.enabled", "TRUE", "1"},
				 {"write.target-file-size-bytes", "1", "0"},
				 {"write.parquet.dict-size-bytes", "0", "-1"},
				 {"history.expire.max-ref-age-ms", "9223372036854775807", "10000000000000000000"},
				 {"Write.Parquet.Compression-Codec", "lz4_raw", "lz"},
				 {"write.merge.mode", "merge-on-read", ""},
				 {"commit.retry.num-retries", "999999999", "1000000000"}};

	for (size_t i = 0; i < sizeof cases / sizeof *cases; i++)
	{
		EXPECT(bf_ice_property_expects(cases[i].key, cases[i].right) == NULL);
		EXPECT(bf_ice_property_expects(cases[i].key, cases[i].wrong) != NULL);
	}
	EXPECT(bf_ice_property_expects("my.enabled", "x") == NULL);
	EXPECT(bf_ice_property_expects("write.metadata.metrics.column.enabled", "full") == NULL);
}

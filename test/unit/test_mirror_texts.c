/* The statements for a source have their values in the right places. */
#include "mirror/texts.h"

#include <string.h>

#include "base/text.h"
#include "lake/moved_rows/follow.h"
#include "mirror/bounds.h"
#include "mirror/dropped_partitions.h"
#include "mirror/labels.h"
#include "mirror/publication.h"
#include "unit/lib/runner.h"

#define EXPECT_TEXT(expected, function, ...)                                 \
	do                                                                       \
	{                                                                        \
		BfError error = {0};                                                 \
		BfBuffer *buffer;                                                    \
		const char *text;                                                    \
                                                                             \
		EXPECT(bf_buffer_new(test_arena(), 4096, &buffer, &error) == BF_OK); \
		EXPECT(function(__VA_ARGS__, buffer, &error) == BF_OK);              \
		EXPECT(bf_text_end(buffer, &text, &error) == BF_OK);                 \
		EXPECT_STR(text, expected);                                          \
	} while (0)

TEST(mirror_texts_of_statements)
{
	const char *history = "1\t0/3000000\tno target\n\n2\t1/A0\n";
	uint32_t oids[] = {7, 4000000000};
	BfSourceColumn selected[] = {{.name = "a\"b", .target = 1}, {.name = "c"}};

	EXPECT_TEXT("'a''b\\'", bf_command_literal, "a'b\\");
	EXPECT_TEXT("SELECT \"a\"\"b\", NULL FROM ONLY s.t", bf_leaf_select_sql,
				&(BfSourceShape){.n_columns = 2, .columns = selected},
				&(BfSourceLeaf){.name = "s.t"});
	EXPECT_TEXT("'{7,4000000000}'::oid[]", bf_oid_array, (BfSourceIds){2, oids});
	EXPECT_TEXT("{2,4000000000,-1,3}", bf_columns_array,
				&(BfSourceShape){.n_columns = 1,
								 .columns = &(BfSourceColumn){
									 .attnum = 2, .typid = 4000000000, .typmod = -1, .target = 3}});
	EXPECT_TEXT(
		"{7,8,0,9,0,0}", bf_leaves_array,
		&(BfSourceShape){.n_leaves = 2,
						 .leaves = (BfSourceLeaf[]){{.relid = 7, .filenode = 8}, {.relid = 9}}});
	EXPECT_TEXT("ctid >= '(1,0)' AND ctid < '(2,5)'", bf_pages_condition, 140000, (BfHeapTid){1, 0},
				(BfHeapTid){2, 5});
	EXPECT_TEXT("", bf_age_condition, 0, true);
	EXPECT_TEXT("0/3000000", bf_timeline_end, history, 1);
	EXPECT_TEXT("1/A0", bf_timeline_end, history, 2);
	EXPECT_TEXT("", bf_timeline_end, history, 3);
	EXPECT_TEXT(BF_OWN_TYPE_COMMENT "\n9", bf_labels_comment, &(BfSourceColumn){.base = 9});
}

TEST(mirror_texts_of_publications)
{
	const BfPublishedTable t = {
		.relid = 7, .name = "t", .identity = BF_IDENTITY_FULL, .index_name = "i"};
	uint32_t listed[] = {7, 7};

	EXPECT_TEXT("ALTER TABLE ONLY t REPLICA IDENTITY USING INDEX i;", bf_publication_identity_sql,
				&t, BF_IDENTITY_INDEX);
	EXPECT_TEXT("ALTER TABLE ONLY t REPLICA IDENTITY FULL; COMMENT ON PUBLICATION p IS "
				"'" BF_PUBLICATION_COMMENT " 7 7';",
				bf_publication_change_sql, &t, BF_IDENTITY_FULL, "p", (BfSourceIds){2, listed});
	EXPECT(bf_publication_had_nothing(&t, (BfSourceIds){2, listed}));
	EXPECT(!bf_publication_had_nothing(&t, (BfSourceIds){1, listed}));
	EXPECT(bf_publication_of_history("5/1 42 3") == 42 && bf_publication_of_history(NULL) == 0);
}

TEST(mirror_texts_of_conflicts)
{
	const BfIceMetadata m = {.snapshots.current_id = 5};

	EXPECT_TEXT("main was set to snapshot 5, which lacks data files from which rows were deleted "
				"or updated here",
				bf_follow_reason, &m, &(BfFollowConflict){0}, "");
}

TEST(mirror_texts_of_collations)
{
	BfSourceCollation c = {.provider = 'c', .locale = "x", .ctype = "y", .rules = ""};

	EXPECT_TEXT("CREATE COLLATION n (provider = libc, lc_collate = 'x', lc_ctype = 'y', "
				"deterministic = false)",
				bf_collation_create_sql, &c, "n");
	c = (BfSourceCollation){.provider = 'i', .locale = "x", .rules = "'", .is_deterministic = true};
	EXPECT_TEXT(
		"CREATE COLLATION n (provider = icu, locale = 'x', rules = '''', deterministic = true)",
		bf_collation_create_sql, &c, "n");
}

#define A "\0014\002"
#define B "\0017\002"

TEST(mirror_texts_of_bounds)
{
	static const struct
	{
		int32_t n_columns;
		const char *values;
		const char *condition;
	} cases[] = {
		{1, "FOR VALUES IN (NULL)", A " IS NULL"},
		{1, "FOR VALUES IN (1, '-2', 1.5e+30, true)", A " IN ('1', '-2', '1.5e+30', 'true')"},
		{1, "FOR VALUES IN ('', NULL, 'it''s), \\')",
		 "(" A " IN ('', E'it''s), \\\\') OR " A " IS NULL)"},
		{1, "FOR VALUES IN (NULL, 'NULL')", "(" A " IN ('NULL') OR " A " IS NULL)"},
		{1, "FOR VALUES FROM (MINVALUE) TO (5)", "true AND (" A ") < ('5') AND " A " IS NOT NULL"},
		{2, "FOR VALUES FROM (1, 2) TO (3, MAXVALUE)",
		 "(" A ", " B ") >= ('1', '2') AND (" A ") <= ('3') AND " A " IS NOT NULL AND " B
		 " IS NOT NULL"},
		{2, "FOR VALUES FROM (1, MAXVALUE) TO (3, MINVALUE)",
		 "(" A ") > ('1') AND (" A ") < ('3') AND " A " IS NOT NULL AND " B " IS NOT NULL"},
		{1, "DEFAULT", ""},
		{1, "FOR VALUES WITH (modulus 2, remainder 0)", ""},
		{1, "FOR VALUES IN ('a'::text)", ""},
		{1, "FOR VALUES IN ('a) ", ""},
		{1, "FOR VALUES IN (1, )", ""},
		{1, "FOR VALUES IN (1) OR (true)", ""},
		{1, "FOR VALUES IN ('\1')", ""},
		{2, "FOR VALUES FROM (1) TO (2)", ""},
		{1, "FOR VALUES FROM (NULL) TO (2)", ""},
		{3, "FOR VALUES IN (1)", ""}};
	const BfSourceShape shape = {
		.n_columns = 2,
		.columns = (BfSourceColumn[]){{.attnum = 4, .name = "a"}, {.attnum = 7, .name = "b"}}};
	const BfSourceIds both = {2, (uint32_t[]){4, 7}};

	for (size_t i = 0; i < sizeof cases / sizeof *cases; i++)
	{
		BfSourceBound bound = {{cases[i].n_columns, (const char *[]){"a", "b", ""}},
							   cases[i].values};
		const BfSourceLeaf leaf = {.n_bounds = 1, .bounds = &bound};

		EXPECT_TEXT(cases[i].condition, bf_leaf_sql,
					((BfSourcePartitions){&shape, both, both, false}), &leaf, (BfSourceIds){0});
	}
}

/* The leaves 1 and 2 are hash partitions of one list. */
TEST(mirror_texts_of_leaves)
{
	const BfSourceTexts key = {1, (const char *[]){"a"}};
	BfSourceBound hashed[] = {{key, "FOR VALUES IN (1)"}, {key, "FOR VALUES WITH (modulus 2)"}};
	BfSourceLeaf leaves[] = {
		{.relid = 1, .n_bounds = 2, .bounds = hashed},
		{.relid = 2, .n_bounds = 2, .bounds = hashed},
		{.relid = 3, .n_bounds = 1, .bounds = &(BfSourceBound){key, "FOR VALUES IN (NULL)"}}};
	const BfSourceShape shape = {.n_columns = 1,
								 .columns = &(BfSourceColumn){.attnum = 4, .name = "a"},
								 .n_leaves = 3,
								 .leaves = leaves};
	uint32_t oids[] = {1, 2, 3};
	BfSourcePartitions b = {.shape = &shape, .for_lists = {1, (uint32_t[]){4}}};

	EXPECT_TEXT("false", bf_leaves_sql, b, (BfSourceIds){0});
	EXPECT_TEXT(A " IN ('1') OR " A " IN ('1') OR " A " IS NULL", bf_leaves_sql, b,
				((BfSourceIds){3, oids}));
	EXPECT_TEXT("", bf_leaves_sql, b, ((BfSourceIds){2, oids + 1}));
	b.maps_values = true;
	EXPECT_TEXT("", bf_leaves_sql, b, ((BfSourceIds){3, oids}));
	b.for_lists.n = 0;
	EXPECT_TEXT("", bf_leaves_sql, b, ((BfSourceIds){2, oids}));
}

TEST(mirror_texts_of_returning_leaves)
{
	const char *kept = "/* 1 */ a OR /* 12 */ b OR /* 1 */ c AND d";

	EXPECT_TEXT("(x OR y) IS NOT TRUE AND a OR /* 12 */ b OR (x OR y) IS NOT TRUE AND c AND d",
				bf_kept_reattach, kept, 1, "x OR y");
	EXPECT_TEXT("/* 1 */ a OR (x) IS NOT TRUE AND b OR /* 1 */ c AND d", bf_kept_reattach, kept, 12,
				"x");
	EXPECT_TEXT(kept, bf_kept_reattach, kept, 2, "x");
}

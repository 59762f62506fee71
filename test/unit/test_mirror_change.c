/* A changed row gets the values that it has not sent, and keeps its key only if that is certain. */
#include "mirror/change.h"

#include "unit/lib/runner.h"

#include "mirror/labels.h"
#include "mirror/renumber.h"

TEST(mirror_change)
{
	const BfPgValue text = {.kind = BF_PG_VALUE_TEXT, .data = "a", .length = 1};
	const BfPgValue unchanged = {.kind = BF_PG_VALUE_UNCHANGED};
	BfPgChange change = {'K', true, (BfPgValue[]){text, {.kind = BF_PG_VALUE_NULL}},
						 (BfPgValue[]){unchanged, unchanged}};
	const int positions[] = {2, 0};
	const BfSourceShape shape = {.n_columns = 3, .columns = (BfSourceColumn[3]){{0}}};
	BfPgValue row[3];

	bf_change_complete(&change, 2);
	EXPECT(bf_change_arrange(&(BfPgLayout){.n = 2}, positions, change.new, &shape, row) == row);
	EXPECT(row[0].kind == BF_PG_VALUE_UNCHANGED && row[1].kind == BF_PG_VALUE_NULL &&
		   row[2].data == text.data);
	for (uint32_t i = 0; i < 3; i++)
		EXPECT_EQ(bf_change_values_equal(row, row, (BfSourceIds){1, &i}), i == 2);
	shape.columns[0].initial.text = shape.columns[1].initial.text = "five";
	(void) bf_change_arrange(&(BfPgLayout){.n = 2}, positions, change.new, &shape, row);
	EXPECT(row[0].kind == BF_PG_VALUE_UNCHANGED && row[1].kind == BF_PG_VALUE_TEXT &&
		   row[1].length == 4);
}

TEST(mirror_value_is_ascii)
{
	for (int32_t at = 0; at < 20; at++)
	{
		char text[21] = "twenty ASCII letters";

		text[at] = (char) 0xC3;
		EXPECT(bf_value_is_ascii(&(BfPgValue){.data = text, .length = at}));
		EXPECT(!bf_value_is_ascii(&(BfPgValue){.data = text, .length = 20}));
	}
}

TEST(mirror_renumber)
{
	BfSourceColumn stored[] = {{.attnum = 1, .name = "dropped"},
							   {.attnum = 2, .name = "renamed"},
							   {.attnum = 5, .name = "moved"}};
	BfSourceColumn now[] = {{.attnum = 1, .name = "moved"}, {.attnum = 2, .name = "new name"}};
	BfSourceColumn out[3];

	bf_shape_renumber(&(BfSourceShape){.n_columns = 3, .columns = stored},
					  &(BfSourceShape){.n_columns = 2, .columns = now}, out);
	EXPECT(out[0].attnum == 0 && out[1].attnum == 2 && out[2].attnum == 1);
}

TEST(mirror_labels)
{
	const char *comment = "text with 1=2\n7 10=50 12=52";
	BfSourceColumn c = {
		.base = 7, .type_parts = {.all = (const char *[]){"10:3:b", "12:3:a", "14:4:c"}, .n = 3}};

	EXPECT(bf_labels_find(comment, "12:3:a") == 52 && bf_labels_find(comment, "1:3:a") == 0);
	EXPECT(bf_label_hash("a") == 0xe40c292c);
	EXPECT(bf_labels_are_of(comment, &c) && !bf_labels_are_of("text", &c));
	c.type_parts.n = 1;
	EXPECT(!bf_labels_are_of(comment, &c));
	c.type_parts.n = 3;
	c.base = 8;
	EXPECT(!bf_labels_are_of(comment, &c));
}

/* The text column 1 and the enum column 2 have a value of the same name. */
TEST(mirror_labels_of_kept_rows)
{
	const BfSourceColumn old = {
		.type_parts = {3, (const char *[]){"10:3:a", "12:3:it's", "14:3:"}}};
	BfSourceColumn now = {.attnum = 2,
						  .type_parts = {3, (const char *[]){"10:4:it's", "12:4:a\\", "14:3:"}},
						  .own_type.is_enum = true};
	const char *kept = "\0011\002 IN ('a') AND \0012\002 IN ('', 'a', 'it''s')";
	BfBuffer *out;

	REQUIRE_OK(bf_buffer_new(test_arena(), 1000, &out, &test_err));
	REQUIRE_OK(bf_labels_rename_kept(&old, &now, kept, out, &test_err));
	REQUIRE_OK(bf_buffer_append(out, "", 1, &test_err));
	EXPECT(strcmp((const char *) out->data,
				  "\0011\002 IN ('a') AND \0012\002 IN ('', 'it''s', E'a\\\\')") == 0);
	EXPECT(!bf_labels_are_current(&old, &now) && bf_labels_are_current(&now, &now));
	/* An enum that lacks one of the labels is another one. */
	now.type_parts.n = 2;
	out->len = 0;
	REQUIRE_OK(
		bf_labels_update_sql(&old, &now, &(BfLabeledColumn){"t", "c", "e", "c"}, out, &test_err));
	EXPECT(out->len == 0);
}

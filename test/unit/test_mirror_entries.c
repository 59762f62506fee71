/* Which writers a copy awaits, and which of their values a mirror doubts. */
#include "mirror/older_writers.h"

#include "unit/lib/runner.h"

#define TEXTS(...)                                                           \
	((BfSourceTexts){sizeof((const char *[]){__VA_ARGS__}) / sizeof(char *), \
					 (const char *[]){__VA_ARGS__}})

static BfSourceColumn
enum_of(BfSourceTexts parts, BfSourceTexts changed)
{
	return (BfSourceColumn){.attnum = 1,
							.typid = 20000,
							.type_parts = parts,
							.own_type = {.is_enum = true, .changed = changed}};
}

TEST(entries_are_awaited_once)
{
	BfSourceColumn c = enum_of(TEXTS("1:7:a"), (BfSourceTexts){0});
	BfSourceLeaf leaf = {.published = "9 9"};
	const BfSourceShape shape = {.n_columns = 1, .columns = &c, .n_leaves = 1, .leaves = &leaf};
	BfEntries e = {{0}, &shape, BF_AWAITS_NOTHING};
	uint32_t room[3][6];

	EXPECT(bf_entries_room(&shape) == 6 && bf_entries_renew(&e, &shape, 50, room[0]).n == 0);
	e.numbers = bf_entries_renew(&e, NULL, 50, room[0]);
	EXPECT(e.numbers.n == 4 && !bf_copy_must_wait(&e, &leaf));
	e.awaited = BF_AWAITS_LEAVES;
	e.numbers = bf_entries_renew(&e, &shape, 60, room[1]);
	EXPECT(bf_copy_must_wait(&e, &leaf) && bf_entries_newest(&e) == 60);
	bf_entries_close(&e);
	EXPECT(!bf_copy_must_wait(&e, &leaf));
	e.awaited = BF_AWAITS_ALL;
	EXPECT(bf_copy_must_wait(&e, &leaf) && bf_entries_newest(&e) == 50);
	/* The ids have wrapped around. */
	e.numbers = bf_entries_renew(&e, &shape, UINT32_MAX - 5, room[2]);
	EXPECT(bf_entries_newest(&e) == UINT32_MAX - 5);
	bf_entries_close(&e);
	EXPECT(!bf_copy_must_wait(&e, &leaf) && bf_entries_newest(&e) == 0);
	/* Another table has other writers. */
	e.shape =
		&(BfSourceShape){.relid = 7, .n_columns = 1, .columns = &c, .n_leaves = 1, .leaves = &leaf};
	EXPECT(bf_copy_must_wait(&e, &leaf));
}

TEST(entries_doubt_the_labels_that_may_be_reused)
{
	BfSourceColumn before = enum_of(TEXTS("1:7:red"), (BfSourceTexts){0});
	BfSourceColumn c = enum_of(TEXTS("1:7:red", "2:8:a:b", "3:8:x \"y"), TEXTS("a:b", "x \"y"));
	const BfSourceShape old = {.n_columns = 1, .columns = &before};
	const BfSourceShape now = {.n_columns = 1, .columns = &c};
	const BfSourceIds none = {0};
	uint32_t room[4];
	BfStaleTextCheck d;

	EXPECT(!bf_stale_text_check(none, &now, &c, &d) && bf_stale_text_check(none, &old, &c, &d));
	EXPECT(bf_text_is_current(&d, "a:b", 9) && !bf_text_is_current(&d, "a:b", 8));
	EXPECT(bf_text_is_current(&d, "red", 8) && !bf_text_is_current(&d, "re", 9));
	/* In a new column, the order of the ids tells nothing. */
	EXPECT(bf_stale_text_check(none, &(BfSourceShape){0}, &c, &d));
	EXPECT(bf_text_is_current(&d, "red", 9) && !bf_text_is_current(&d, "a:b", 9));
	EXPECT(bf_stale_text_check(
		bf_entries_renew(&(BfEntries){none, &now, BF_AWAITS_NOTHING}, &old, 20, room), &now, &c,
		&d));
	EXPECT(!bf_text_is_current(&d, "gone", 19) && bf_text_is_current(&d, "gone", 20));
	c.n_dims = 1;
	EXPECT(bf_text_is_current(&d, "{{red,NULL},{a:b,\"x \\\"y\"}}", 9));
	EXPECT(!bf_text_is_current(&d, "{red,\"NULL\"}", 9) && !bf_text_is_current(&d, "{\"x \\", 9));
}

TEST(entries_forget_a_wait_that_a_rename_has_followed)
{
	BfSourceColumn awaited = enum_of(TEXTS("1:7:a"), (BfSourceTexts){0});
	BfSourceColumn c = enum_of(TEXTS("1:9:legacy", "2:9:a"), TEXTS("legacy", "a"));
	const BfSourceShape now = {.n_columns = 1, .columns = &c};
	BfEntries e = {{0}, &(BfSourceShape){.n_columns = 1, .columns = &awaited}, BF_AWAITS_ALL};
	uint32_t room[2][4];
	BfStaleTextCheck d;

	e.numbers = bf_entries_renew(&e, NULL, 8, room[0]);
	bf_entries_close(&e);
	e = (BfEntries){e.numbers, &now, BF_AWAITS_NOTHING};
	EXPECT(bf_stale_text_check(bf_entries_renew(&e, NULL, 20, room[1]), &now, &c, &d));
	EXPECT(!bf_text_is_current(&d, "a", 10) && bf_text_is_current(&d, "a", 20));
	/* Labels that are only added leave the wait as it is. */
	c = enum_of(TEXTS("1:7:a", "2:9:b", "3:9:c"), TEXTS("b", "c"));
	EXPECT(bf_stale_text_check(bf_entries_renew(&e, NULL, 20, room[1]), &now, &c, &d));
	EXPECT(bf_text_is_current(&d, "b", 10));
}

/* The messages of logical replication: well-formed ones, each way of being malformed, and every
 * cut. */
#include "mirror/pgoutput.h"

#include "unit/lib/runner.h"

#define VIEW(literal) ((BfView){(const uint8_t *) (literal), sizeof(literal) - 1})
#define TABLE "\0\0\0\7"
#define DATA_HEAD "w________________________"
#define LAYOUT                         \
	"R" TABLE "s\0t\0d\0\2"            \
	"\1id\0\0\0\0\x17\xff\xff\xff\xff" \
	"\0v\0\0\0\0\x19\xff\xff\xff\xff"
#define UPDATE                 \
	"U" TABLE "K\0\2t\0\0\0\1" \
	"1n"                       \
	"N\0\2t\0\0\0\2"           \
	"22u"

static BfPgValue old_row[3], new_row[3];

/* The copy has exactly one spare byte, so that the sanitizer sees any other write. */
static BfStatus
read_change(BfView message, int32_t n, bool allows_datums, BfPgChange *out)
{
	char *copy = memcpy(bf_arena_alloc(test_arena(), message.len + 1), message.ptr, message.len);

	*out = (BfPgChange){.old = old_row, .new = new_row};
	return bf_pgoutput_change(copy, message.len, n, allows_datums, out, &test_err);
}

TEST(pgoutput_layout)
{
	BfPgLayout l;

	REQUIRE_OK(bf_pgoutput_layout(test_arena(), VIEW(LAYOUT), &l, &test_err));
	REQUIRE(l.relid == 7 && l.n == 2);
	EXPECT_STR(l.columns[0].name, "id");
	EXPECT(l.columns[0].is_logged && l.columns[0].typid == 23);
	EXPECT(!l.columns[1].is_logged && l.columns[1].typid == 25);
	for (BfView cut = {VIEW(LAYOUT).ptr, 0}; cut.len < VIEW(LAYOUT).len; cut.len++)
		EXPECT_FAIL(bf_pgoutput_layout(test_arena(), cut, &l, &test_err), BF_ERR_CORRUPT, -1);
}

TEST(pgoutput_change)
{
	BfPgChange c;

	REQUIRE_OK(read_change(VIEW(UPDATE), 2, false, &c));
	EXPECT(c.old_kind == 'K' && c.has_new);
	EXPECT_STR(c.old[0].data, "1");
	EXPECT_STR(c.new[0].data, "22");
	EXPECT(c.old[1].kind == BF_PG_VALUE_NULL && c.new[1].kind == BF_PG_VALUE_UNCHANGED);
	REQUIRE_OK(read_change(VIEW("D" TABLE), 2, false, &c));
	EXPECT(c.old_kind == '\0' && !c.has_new);
	for (BfView cut = {VIEW(UPDATE).ptr, 0}; cut.len < VIEW(UPDATE).len; cut.len++)
		EXPECT_FAIL(read_change(cut, 2, false, &c), BF_ERR_CORRUPT, -1);
}

TEST(pgoutput_refusals)
{
	BfPgChange c;

	EXPECT_FAIL(read_change(VIEW(UPDATE), 3, false, &c), BF_ERR_CORRUPT, 8);
	EXPECT_FAIL(read_change(VIEW("I" TABLE "X\0\1n"), 1, false, &c), BF_ERR_CORRUPT, 6);
	EXPECT_FAIL(read_change(VIEW("D" TABLE "N\0\1n"), 1, false, &c), BF_ERR_CORRUPT, 0);
	EXPECT_FAIL(read_change(VIEW("I" TABLE "N\0\1t\xff\xff\xff\xff"), 1, false, &c), BF_ERR_CORRUPT,
				13);
	/* Another server must not be able to pass bytes off as a Datum. */
	EXPECT_FAIL(read_change(VIEW("I" TABLE "N\0\1d\0\0\0\1x"), 1, false, &c), BF_ERR_CORRUPT, 9);
	REQUIRE_OK(read_change(VIEW("I" TABLE "N\0\1d\0\0\0\1x"), 1, true, &c));
}

TEST(pgoutput_frames)
{
	BfPgFrame f;

	REQUIRE_OK(bf_pgoutput_frame(VIEW("k\0\0\0\0\0\0\1\0________\1"), &f, &test_err));
	EXPECT(f.kind == 'k' && f.lsn == 256 && f.wants_reply);
	REQUIRE_OK(bf_pgoutput_frame(VIEW(DATA_HEAD "B\0\0\0\0\0\0\0\1\0\0\0\0\0\0\0\2\0\0\0\3"), &f,
								 &test_err));
	EXPECT(f.kind == 'B' && f.lsn == 1 && f.time == 2 && f.xid == 3);
	REQUIRE_OK(bf_pgoutput_frame(VIEW(DATA_HEAD "C_________\0\0\0\0\0\0\0\4\0\0\0\0\0\0\0\5"), &f,
								 &test_err));
	EXPECT(f.kind == 'C' && f.lsn == 4 && f.time == 5);
	REQUIRE_OK(bf_pgoutput_frame(VIEW(DATA_HEAD UPDATE), &f, &test_err));
	EXPECT(f.kind == 'U' && f.relid == 7 && bf_view_equal(f.body, VIEW(UPDATE)));
	REQUIRE_OK(bf_pgoutput_frame(VIEW(DATA_HEAD "T\0\0\0\1\0" TABLE), &f, &test_err));
	EXPECT(f.kind == 'T' && bf_view_equal(f.body, VIEW(TABLE)));
	REQUIRE_OK(bf_pgoutput_frame(VIEW(DATA_HEAD "Y"), &f, &test_err));
	EXPECT_EQ(f.kind, 0);
	EXPECT_FAIL(bf_pgoutput_frame(VIEW(DATA_HEAD "T\x40\0\0\1\0" TABLE), &f, &test_err),
				BF_ERR_CORRUPT, 31);
}

static const char *
texts_of(BfView message)
{
	BfPgTexts texts = {.message = message};
	const char *all = "";
	BfPgText t;

	while (bf_pgoutput_next_text(&texts, &t, &test_err) == BF_OK)
	{
		all = bf_arena_printf(test_arena(), "%s%u ", all, t.before.len);
		if (t.kind == BF_PG_TEXT_END)
			return all;
		all = bf_arena_printf(test_arena(), "%s<%.*s> ", all, (int) t.text.len, t.text.ptr);
	}
	return "malformed";
}

TEST(pgoutput_texts)
{
	EXPECT_STR(texts_of(VIEW(LAYOUT)), "5 <s> 0 <t> 4 <id> 9 <v> 8 ");
	EXPECT_STR(texts_of(VIEW(UPDATE)), "8 <1> 4 <22> 1 ");
	EXPECT_STR(texts_of(VIEW("I" TABLE "N\0\2n")), "malformed");
}

TEST(pgoutput_from_copy)
{
	const BfView line = VIEW("a\\tb\\\\N\t\\N");
	uint8_t *message = bf_arena_alloc(test_arena(), bf_pgoutput_copy_room(3, line));
	const size_t length = bf_pgoutput_from_copy(7, 3, line, message);
	BfPgChange c;

	REQUIRE_OK(read_change((BfView){message, (uint32_t) length}, 3, false, &c));
	EXPECT_STR(c.new[0].data, "a\tb\\N");
	EXPECT_EQ(c.new[1].kind, BF_PG_VALUE_NULL);
	EXPECT_STR(c.new[2].data, "");
}

/* Any bytes as a frame of logical replication, and as a line of COPY. The last byte gives the
 * number of columns that a change is expected to have. */
#include "fuzz/fuzz.h"

#include "mirror/pgoutput.h"

#define COLUMNS_MAX 8

static char *
copy_of(BfArena *a, BfView message)
{
	char *copy = bf_arena_alloc(a, message.len + 1);

	FUZZ_CHECK(copy != NULL);
	return memcpy(copy, message.ptr, message.len);
}

static void
check_row(const BfPgValue *values, int32_t n, const char *message, uint32_t length)
{
	for (const BfPgValue *v = values; v < values + n; v++)
	{
		FUZZ_CHECK(v->kind != BF_PG_VALUE_DATUM);
		FUZZ_CHECK(v->kind != BF_PG_VALUE_TEXT ||
				   (v->data > message && v->data + v->length <= message + length &&
					v->data[v->length] == '\0'));
	}
}

static bool
is_change(BfArena *a, BfView message, int32_t n)
{
	BfPgValue rows[2][COLUMNS_MAX];
	BfPgChange c = {.old = rows[0], .new = rows[1]};
	char *copy = copy_of(a, message);
	BfError err;

	if (bf_pgoutput_change(copy, message.len, n, false, &c, &err) != BF_OK)
		return false;
	check_row(c.old, c.old_kind != '\0' ? n : 0, copy, message.len);
	check_row(c.new, c.has_new ? n : 0, copy, message.len);
	return true;
}

/* The pieces follow each other without a gap. Returns the number of texts, or -1. */
static int32_t
count_texts(BfView message)
{
	BfPgTexts texts = {.message = message};
	const uint8_t *next = message.ptr;
	BfPgText t;
	BfError err;

	for (int32_t n = 0; bf_pgoutput_next_text(&texts, &t, &err) == BF_OK; n++)
	{
		FUZZ_CHECK(t.before.ptr == next);
		if (t.kind == BF_PG_TEXT_END)
			return n;
		FUZZ_CHECK(t.text.ptr == next + t.before.len + (t.kind == BF_PG_TEXT_VALUE ? 5 : 0));
		next = t.text.ptr + t.text.len + (t.kind == BF_PG_TEXT_NAME);
		FUZZ_CHECK(next <= message.ptr + message.len);
	}
	return -1;
}

/* Whatever one reader accepts, the other does too. */
static void
check_frame(BfArena *a, BfView bytes, int32_t n)
{
	BfPgLayout layout;
	BfPgFrame f;
	BfError err;

	if (bf_pgoutput_frame(bytes, &f, &err) != BF_OK)
		FUZZ_CHECK(err.code == BF_ERR_CORRUPT && err.offset <= bytes.len);
	else if (f.kind == 'T')
		FUZZ_CHECK(f.body.len % 4 == 0 && f.body.ptr + f.body.len <= bytes.ptr + bytes.len);
	else if (f.kind == 'R')
		FUZZ_CHECK(count_texts(f.body) ==
				   (bf_pgoutput_layout(a, f.body, &layout, &err) == BF_OK ? layout.n + 2 : -1));
	else if (f.body.len > 0)
		FUZZ_CHECK(count_texts(f.body) >= 0 || !is_change(a, f.body, n));
	if (f.kind == 'I' || f.kind == 'U' || f.kind == 'D')
		(void) is_change(a, f.body, n);
}

static void
check_copy(BfArena *a, BfView line, int32_t n)
{
	uint8_t *message = bf_arena_alloc(a, bf_pgoutput_copy_room(n, line));

	FUZZ_CHECK(message != NULL);
	FUZZ_CHECK(
		is_change(a, (BfView){message, (uint32_t) bf_pgoutput_from_copy(1, n, line, message)}, n));
}

int
bf_fuzz_pgoutput(const uint8_t *data, size_t size)
{
	BfView bytes = {data, (uint32_t) size - 1};
	BfArena *a;

	if (size == 0)
		return -1;
	a = fuzz_arena((size_t) 16 << 20);
	check_frame(a, bytes, data[size - 1] % COLUMNS_MAX);
	check_copy(a, bytes, data[size - 1] % COLUMNS_MAX);
	bf_arena_free(a);
	return 0;
}

/*
 * mirror/pgoutput.c: see pgoutput.h.
 */
#include "mirror/pgoutput.h"

#define LOGGED_FLAG 1
#define DATA_HEAD_BYTES 24
#define REFUSAL "a change of a mirror's source has "

/* ---- fields ---- */

static inline BfStatus
take(BfCursor *c, size_t n, const uint8_t **out, BfError *err)
{
	BF_DATA(err, n <= bf_cursor_left(c), bf_cursor_offset(c), "insufficient data left in message");
	*out = c->pos;
	c->pos += n;
	return BF_OK;
}

static inline BfStatus
take_byte(BfCursor *c, uint8_t *out, BfError *err)
{
	BF_DATA(err, c->pos < c->end, bf_cursor_offset(c), "no data left in message");
	*out = *c->pos++;
	return BF_OK;
}

static inline BfStatus
take_count(BfCursor *c, int32_t *out, BfError *err)
{
	const uint8_t *p;

	BF_TRY(take(c, sizeof(uint16_t), &p, err));
	*out = bf_load16be(p);
	return BF_OK;
}

/* Takes a length of four bytes, and so many bytes. */
static inline BfStatus
take_sized(BfCursor *c, BfView *out, BfError *err)
{
	const uint8_t *p;

	BF_TRY(take(c, sizeof(uint32_t), &p, err));
	out->len = bf_load32be(p);
	return take(c, out->len, &out->ptr, err);
}

static BfStatus
take_name(BfCursor *c, BfView *out, BfError *err)
{
	const uint8_t *end = memchr(c->pos, '\0', bf_cursor_left(c));

	BF_DATA(err, end != NULL, bf_cursor_offset(c), "invalid string in message");
	*out = (BfView){c->pos, (uint32_t) (end - c->pos)};
	c->pos = end + 1;
	return BF_OK;
}

/* Sets the cursor behind the message's head. */
static inline BfStatus
begin(BfView message, BfCursor *c, BfError *err)
{
	BF_DATA(err, message.len >= BF_PGOUTPUT_HEAD_BYTES, 0, REFUSAL "no table");
	*c = bf_cursor(message.ptr, message.len, 0);
	c->pos += BF_PGOUTPUT_HEAD_BYTES;
	return BF_OK;
}

/* ---- messages ---- */

BfStatus
bf_pgoutput_relid(BfView message, uint32_t *out, BfError *err)
{
	BfCursor c;

	BF_TRY(begin(message, &c, err));
	*out = bf_load32be(message.ptr + 1);
	return BF_OK;
}

BfStatus
bf_pgoutput_partition(BfView message, uint32_t *out, BfError *err)
{
	const uint8_t *p;
	BfCursor c;

	BF_TRY(begin(message, &c, err));
	BF_TRY(take(&c, sizeof(uint32_t), &p, err));
	*out = bf_load32be(p);
	return BF_OK;
}

static BfStatus
take_column(BfArena *a, BfCursor *c, BfPgColumn *out, BfError *err)
{
	const uint8_t *type;
	uint8_t flags;
	BfView name;

	BF_TRY(take_byte(c, &flags, err));
	BF_TRY(take_name(c, &name, err));
	BF_TRY(take(c, 2 * sizeof(uint32_t), &type, err));
	BF_TRY_PTR(a, out->name, bf_arena_strndup(a, (const char *) name.ptr, name.len), err);
	out->typid = bf_load32be(type);
	out->is_logged = (flags & LOGGED_FLAG) != 0;
	return BF_OK;
}

BfStatus
bf_pgoutput_layout(BfArena *a, BfView message, BfPgLayout *out, BfError *err)
{
	uint8_t identity;
	BfView name;
	BfCursor c;

	BF_TRY(begin(message, &c, err));
	BF_TRY(take_name(&c, &name, err));
	BF_TRY(take_name(&c, &name, err));
	BF_TRY(take_byte(&c, &identity, err));
	BF_TRY(take_count(&c, &out->n, err));
	out->relid = bf_load32be(message.ptr + 1);
	BF_TRY_PTR(a, out->name, bf_arena_printf(a, "%s", (const char *) name.ptr), err);
	BF_NEW_RAW(a, out->columns, out->n, err);
	for (int32_t i = 0; i < out->n; i++)
		BF_TRY(take_column(a, &c, &out->columns[i], err));
	return BF_OK;
}

BfStatus
bf_pgoutput_partition_layout(BfArena *a, BfView message, BfPgLayout *out, BfError *err)
{
	const uint32_t head = BF_PGOUTPUT_HEAD_BYTES + (uint32_t) sizeof(uint32_t);
	bool logs_any = false;

	*out = (BfPgLayout){0};
	if (message.len > head)
		BF_TRY(bf_pgoutput_layout(a, (BfView){message.ptr + head, message.len - head}, out, err));
	for (int32_t i = 0; i < out->n; i++)
		logs_any |= out->columns[i].is_logged;
	out->n = logs_any ? out->n : 0;
	return BF_OK;
}

static BfStatus
take_row(char *message, BfCursor *c, int32_t n, bool allows_datums, BfPgValue *values, BfError *err)
{
	int32_t n_sent;

	BF_TRY(take_count(c, &n_sent, err));
	BF_DATA(err, n_sent == n, bf_cursor_offset(c),
			REFUSAL "another number of columns than its table");
	for (int32_t i = 0; i < n; i++)
	{
		BfPgValue *v = &values[i];
		uint8_t kind;
		BfView bytes;

		BF_TRY(take_byte(c, &kind, err));
		v->kind = (BfPgValueKind) kind;
		if (kind == BF_PG_VALUE_NULL || kind == BF_PG_VALUE_UNCHANGED ||
			kind == BF_PG_VALUE_UNREADABLE)
			continue;
		BF_DATA(err, kind == BF_PG_VALUE_TEXT || (kind == BF_PG_VALUE_DATUM && allows_datums),
				bf_cursor_offset(c), REFUSAL "a value of an unknown kind");
		BF_TRY(take_sized(c, &bytes, err));
		v->length = (int32_t) bytes.len;
		v->data = message + (bytes.ptr - c->start);
	}
	return BF_OK;
}

/* The byte behind a text belongs to the next value, so this must wait until all are read. */
static void
end_texts(BfPgValue *values, int32_t n)
{
	for (int32_t i = 0; i < n; i++)
		if (values[i].kind == BF_PG_VALUE_TEXT)
			values[i].data[values[i].length] = '\0';
}

BfStatus
bf_pgoutput_change(char *message, uint32_t length, int32_t n, bool allows_datums, BfPgChange *out,
				   BfError *err)
{
	BfCursor c;

	BF_ASSERT(length <= INT32_MAX);
	BF_TRY(begin((BfView){(const uint8_t *) message, length}, &c, err));
	out->old_kind = '\0';
	out->has_new = false;
	while (c.pos < c.end)
	{
		const char kind = (char) *c.pos++;

		BF_DATA(err, kind == 'N' || kind == 'K' || kind == 'O', bf_cursor_offset(&c),
				REFUSAL "a row of an unknown kind");
		BF_TRY(take_row(message, &c, n, allows_datums, kind == 'N' ? out->new : out->old, err));
		if (kind == 'N')
			out->has_new = true;
		else
			out->old_kind = kind;
	}
	BF_DATA(err, out->has_new == (message[0] != 'D'), 0, REFUSAL "rows that do not fit its kind");
	end_texts(out->old, out->old_kind != '\0' ? n : 0);
	end_texts(out->new, out->has_new ? n : 0);
	return BF_OK;
}

/* ---- frames ---- */

static BfStatus
take_truncated(BfCursor *c, BfView *relids, BfError *err)
{
	const uint8_t *p;
	size_t bytes;

	BF_TRY(take(c, sizeof(uint32_t) + 1, &p, err));
	bytes = bf_load32be(p) * sizeof(uint32_t);
	relids->len = (uint32_t) bytes;
	return take(c, bytes, &relids->ptr, err);
}

/* Messages of other kinds, such as those that name a type or an origin, are skipped. */
static BfStatus
take_message(BfCursor *c, BfPgFrame *out, BfError *err)
{
	const BfView whole = {c->pos, (uint32_t) bf_cursor_left(c)};
	const uint8_t *p;
	uint8_t kind;

	BF_TRY(take_byte(c, &kind, err));
	switch (kind)
	{
		case 'B':
			BF_TRY(take(c, 8 + 8 + 4, &p, err));
			*out = (BfPgFrame){.kind = 'B',
							   .lsn = bf_load64be(p),
							   .time = (int64_t) bf_load64be(p + 8),
							   .xid = bf_load32be(p + 16)};
			return BF_OK;
		case 'C':
			BF_TRY(take(c, 1 + 8 + 8 + 8, &p, err));
			*out = (BfPgFrame){
				.kind = 'C', .lsn = bf_load64be(p + 9), .time = (int64_t) bf_load64be(p + 17)};
			return BF_OK;
		case 'T': out->kind = 'T'; return take_truncated(c, &out->body, err);
		case 'R':
		case 'I':
		case 'U':
		case 'D':
			*out = (BfPgFrame){.kind = (char) kind, .body = whole};
			return bf_pgoutput_relid(whole, &out->relid, err);
		default: return BF_OK;
	}
}

BfStatus
bf_pgoutput_frame(BfView bytes, BfPgFrame *out, BfError *err)
{
	BfCursor c = bf_cursor(bytes.ptr, bytes.len, 0);
	const uint8_t *p;
	uint8_t kind;

	*out = (BfPgFrame){0};
	BF_TRY(take_byte(&c, &kind, err));
	if (kind == 'w')
	{
		BF_TRY(take(&c, DATA_HEAD_BYTES, &p, err));
		return take_message(&c, out, err);
	}
	if (kind == 'k')
	{
		BF_TRY(take(&c, 8 + 8 + 1, &p, err));
		*out = (BfPgFrame){.kind = 'k', .lsn = bf_load64be(p), .wants_reply = p[16] != 0};
	}
	return BF_OK;
}

void
bf_pgoutput_status(uint64_t applied, uint64_t flushed, int64_t time, bool wants_reply,
				   uint8_t out[BF_PGOUTPUT_STATUS_BYTES])
{
	out[0] = 'r';
	bf_store64be(out + 1, applied);
	bf_store64be(out + 9, flushed);
	bf_store64be(out + 17, applied);
	bf_store64be(out + 25, (uint64_t) time);
	out[33] = wants_reply;
}

/* ---- texts ---- */

/* Both a layout and a row have one byte before their number of columns. */
static BfStatus
take_columns(BfPgTexts *t, BfCursor *c, BfError *err)
{
	uint8_t ignored;

	BF_TRY(take_byte(c, &ignored, err));
	return take_count(c, &t->columns_left, err);
}

/* The first two names are the table's. Each further one follows a column's flags, and those follow
 * the type of the column before. */
static BfStatus
next_name(BfPgTexts *t, BfCursor *c, BfPgText *out, BfError *err)
{
	const uint8_t *p;

	if (t->n_names == 2)
		BF_TRY(take_columns(t, c, err));
	if (t->n_names > 2)
		BF_TRY(take(c, 2 * sizeof(uint32_t), &p, err));
	if (t->n_names >= 2 && t->columns_left > 0)
	{
		t->columns_left--;
		BF_TRY(take(c, 1, &p, err));
	}
	else if (t->n_names >= 2)
	{
		out->before.len = (uint32_t) (c->pos - out->before.ptr);
		return BF_OK;
	}
	t->n_names++;
	out->before.len = (uint32_t) (c->pos - out->before.ptr);
	out->kind = BF_PG_TEXT_NAME;
	return take_name(c, &out->text, err);
}

static BfStatus
next_value(BfPgTexts *t, BfCursor *c, BfPgText *out, BfError *err)
{
	while (t->columns_left > 0 || c->pos < c->end)
	{
		uint8_t kind;

		if (t->columns_left == 0)
		{
			BF_TRY(take_columns(t, c, err));
			continue;
		}
		t->columns_left--;
		BF_TRY(take_byte(c, &kind, err));
		if (kind != BF_PG_VALUE_TEXT)
			continue;
		out->before.len = (uint32_t) (c->pos - 1 - out->before.ptr);
		out->kind = BF_PG_TEXT_VALUE;
		return take_sized(c, &out->text, err);
	}
	out->before.len = (uint32_t) (c->pos - out->before.ptr);
	return BF_OK;
}

BfStatus
bf_pgoutput_next_text(BfPgTexts *texts, BfPgText *out, BfError *err)
{
	BfCursor c;

	BF_TRY(begin(texts->message, &c, err));
	*out = (BfPgText){.before.ptr = c.start + texts->offset, .kind = BF_PG_TEXT_END};
	if (texts->offset > 0)
		c.pos = out->before.ptr;
	BF_TRY(c.start[0] == 'R' ? next_name(texts, &c, out, err) : next_value(texts, &c, out, err));
	texts->offset = (uint32_t) (c.pos - c.start);
	return BF_OK;
}

/* ---- rows of COPY ---- */

static uint8_t
unescaped(uint8_t letter)
{
	static const char letters[] = "bfnrtv";
	const char *at = memchr(letters, letter, sizeof letters - 1);

	return at != NULL ? (uint8_t) "\b\f\n\r\t\v"[at - letters] : letter;
}

/* Writes one field as a value, and returns the end of that value. */
static uint8_t *
put_field(const uint8_t *field, size_t length, uint8_t *out)
{
	const uint8_t *end = field + length;
	uint8_t *text = out + 1 + sizeof(uint32_t);
	uint8_t *to = text;

	if (length == 2 && field[0] == '\\' && field[1] == 'N')
	{
		*out = BF_PG_VALUE_NULL;
		return out + 1;
	}
	if (memchr(field, '\\', length) == NULL)
		to = (uint8_t *) memcpy(text, field, length) + length;
	else
		for (; field < end; field++)
			*to++ = *field == '\\' && field + 1 < end ? unescaped(*++field) : *field;
	*out = BF_PG_VALUE_TEXT;
	bf_store32be(out + 1, (uint32_t) (to - text));
	return to;
}

size_t
bf_pgoutput_from_copy(uint32_t relid, int32_t n, BfView line, uint8_t *out)
{
	const uint8_t *field = line.ptr;
	const uint8_t *end = line.ptr + line.len;
	uint8_t *to = out + BF_PGOUTPUT_HEAD_BYTES;

	out[0] = 'I';
	bf_store32be(out + 1, relid);
	*to++ = 'N';
	bf_store16be(to, (uint16_t) n);
	to += sizeof(uint16_t);
	for (int32_t i = 0; i < n; i++)
	{
		const uint8_t *tab = memchr(field, '\t', (size_t) (end - field));

		to = put_field(field, (size_t) ((tab != NULL ? tab : end) - field), to);
		field = tab != NULL ? tab + 1 : end;
	}
	return (size_t) (to - out);
}

/*
 * The JSON documents of the open row group, and their members.
 *
 * The texts are held until the row group ends. Its members are then chosen (json/choice.h), and one
 * pass over the texts appends each value to its part. members.c writes the parts. A part takes
 * fewer bytes than its values and keys have in the texts.
 */
#include "base/text.h"
#include "parquet/write/internal.h"

#define HELD_BYTES_MAX ((size_t) 1 << 36)
#define CANCEL_ROWS 256

struct BfiDocumentsOut
{
	BfArena *arena;	 /* owned; a tree of its own, since any thread may hold texts */
	BfBuffer *views; /* BfView by row; the pointer is NULL for a NULL */
	size_t bytes;
};

static void
free_texts(void *arena)
{
	bf_arena_free(arena);
}

BfStatus
bfi_documents_new(BfArena *a, BfiDocumentsOut **out, BfError *err)
{
	BfiDocumentsOut *d;

	BF_NEW(a, d, 1, err);
	BF_TRY(bf_buffer_new(a, HELD_BYTES_MAX, &d->views, err));
	BF_TRY_PTR(a, d->arena, bf_arena_new(bf_arena_host(a), "documents", HELD_BYTES_MAX), err);
	if (!bf_arena_on_cleanup(a, free_texts, d->arena))
	{
		bf_arena_free(d->arena);
		return bf_arena_fail(a, 0, err);
	}
	bf_arena_dense(d->arena);
	*out = d;
	return BF_OK;
}

BfStatus
bfi_documents_hold(BfiDocumentsOut *d, const BfiPiece *p, BfError *err)
{
	const BfView *text = p->values;
	size_t bytes = 0;
	BfView *views;
	uint8_t *to;

	for (int32_t i = 0; i < p->n_values; i++)
		bytes += text[i].len;
	BF_NEW_RAW(d->arena, to, bytes, err);
	BF_TRY(bf_buffer_reserve(d->views, (size_t) p->n_rows * sizeof *views, err));
	views = (BfView *) (void *) (d->views->data + d->views->len);
	for (int32_t row = 0; row < p->n_rows; row++)
	{
		views[row] = (BfView){NULL, 0};
		if (p->def != NULL && p->def[row] == 0)
			continue;
		views[row] = (BfView){to, text->len};
		if (text->len > 0)
			memcpy(to, text->ptr, text->len);
		to += text++->len;
	}
	d->views->len += (size_t) p->n_rows * sizeof *views;
	d->bytes += bytes + (size_t) p->n_rows * sizeof *views;
	return BF_OK;
}

size_t
bfi_documents_bytes(const BfiDocumentsOut *d)
{
	return d->bytes;
}

void
bfi_documents_clear(BfiDocumentsOut *d)
{
	bf_arena_reset(d->arena);
	d->views->len = d->bytes = 0;
}

/* ---- from documents to parts ---- */

static inline BfStatus
add_text(BfiPartOut *p, int32_t row, BfView text, BfError *err)
{
	BF_TRY(bfi_part_add_row(p, row, text.len, text.len, err));
	if (text.len > 0)
		memcpy(p->values.data + p->values.len, text.ptr, text.len);
	p->values.len += text.len;
	return BF_OK;
}

static inline BfStatus
add_hit(BfiMembersOut *m, int32_t row, const BfMemberHit *hit, BfBuffer *room, BfError *err)
{
	BfiPartOut *parts = bfi_parts_of(m, hit->node);
	int64_t number = 0;
	const BfMemberPart part = bf_member_part_of(hit->text, &number);

	if (part <= BF_MEMBER_DECIMAL)
		return bfi_part_add_row(&parts[part], row, bf_zigzag(number), 0, err);
	if (*hit->text.ptr == '{')
		m->flags[hit->node] |= BFI_NODE_OBJECTS;
	/* The part STRING of node 0 is for declined documents. */
	if (part == BF_MEMBER_JSON || hit->node == 0)
		return add_text(&parts[BF_MEMBER_JSON], row, hit->text, err);
	if (!bf_json_has_escapes(hit->text))
		return add_text(&parts[part], row, bf_json_inside(hit->text), err);
	BF_TRY(bfi_part_room(room, hit->text.len, err));
	return add_text(&parts[part], row, bf_json_string(hit->text, room->data), err);
}

static BfStatus
add_documents(BfArena *a, const BfView *texts, BfiMembersOut *m, BfError *err)
{
	BfMemberPicker *picker;
	BfBuffer *room;

	BF_TRY(bf_member_picker_new(a, &m->tree, &picker, err));
	BF_TRY(bf_buffer_new(a, HELD_BYTES_MAX, &room, err));
	for (int32_t row = 0; row < m->n_rows; row++)
	{
		const BfMemberHit *hits = NULL;
		int32_t n;

		if (row % CANCEL_ROWS == 0)
			BF_TRY(bf_check_cancel(bf_arena_host(a), err));
		if (texts[row].ptr == NULL)
			continue;
		BF_TRY(bfi_part_add_row(&m->parts[BFI_PART_DOCUMENTS], row, 0, 0, err));
		n = bf_utf8_is_valid(texts[row]) ? bf_member_pick(picker, texts[row], &hits) : 0;
		if (n == 0)
			BF_TRY(add_text(&m->parts[BF_MEMBER_STRING], row, texts[row], err));
		for (int32_t i = 0; i < n; i++)
			BF_TRY(add_hit(m, row, &hits[i], room, err));
	}
	for (int32_t i = 0; i < m->tree.n; i++)
		if (!bf_member_picker_saw_other_keys(picker, i))
			m->flags[i] |= BFI_NODE_CLOSED;
	return BF_OK;
}

static void
free_parts(void *arg)
{
	BfiMembersOut *m = arg;

	for (int32_t i = 0; i < BFI_NODE_PARTS * m->tree.n; i++)
	{
		bf_buffer_free(&m->parts[i].gaps);
		bf_buffer_free(&m->parts[i].values);
	}
}

static BfStatus
choose(BfArena *a, const BfView *texts, int32_t n_rows, BfMemberChoice *out, BfError *err)
{
	BfView *values;
	int32_t n = 0;

	while (n < n_rows && texts[n].ptr != NULL)
		n++;
	if (n == n_rows)
		return bf_member_choose(a, texts, n, bf_member_widest_limits, out, err);
	BF_NEW_RAW(a, values, n_rows, err);
	n = 0;
	for (int32_t row = 0; row < n_rows; row++)
		if (texts[row].ptr != NULL)
			values[n++] = texts[row];
	return bf_member_choose(a, values, n, bf_member_widest_limits, out, err);
}

BfStatus
bfi_documents_members(BfArena *a, const BfiDocumentsOut *d, BfiMembersOut **out, BfError *err)
{
	const BfView *texts = (const BfView *) (const void *) d->views->data;
	const int32_t n_rows = (int32_t) (d->views->len / sizeof *texts);
	BfMemberChoice choice;
	BfiMembersOut *m;

	*out = NULL;
	BF_TRY(choose(a, texts, n_rows, &choice, err));
	if (choice.tree.n == 1)
		return BF_OK;
	BF_NEW(a, m, 1, err);
	*m = (BfiMembersOut){.tree = choice.tree, .n_rows = n_rows};
	BF_NEW(a, m->flags, m->tree.n, err);
	BF_NEW(a, m->parts, BFI_NODE_PARTS * m->tree.n, err);
	for (int32_t i = 0; i < BFI_NODE_PARTS * m->tree.n; i++)
	{
		bf_buffer_init(&m->parts[i].gaps, bf_arena_host(a), HELD_BYTES_MAX);
		bf_buffer_init(&m->parts[i].values, bf_arena_host(a), HELD_BYTES_MAX);
	}
	if (!bf_arena_on_cleanup(a, free_parts, m))
		return bf_arena_fail(a, 0, err);
	*out = m;
	return add_documents(a, texts, m, err);
}

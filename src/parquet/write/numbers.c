/*
 * The texts of numbers in the open row group, as the parts of a document that has no members.
 *
 * A row group gets these parts only if each of its texts stands in INTEGER or DECIMAL
 * (json/members.h). members.c writes them.
 */
#include "json/choice.h"
#include "parquet/write/internal.h"

#define HELD_BYTES_MAX ((size_t) 1 << 36)

struct BfiNumbersOut
{
	BfiMembersOut members;
	BfMemberNode root;
	uint8_t flags;
	BfiPartOut parts[BFI_NODE_PARTS];
	bool has_others; /* a text is no such number, so nothing more is held */
};

static void
free_parts(void *arg)
{
	BfiNumbersOut *d = arg;

	for (int32_t i = 0; i < BFI_NODE_PARTS; i++)
	{
		bf_buffer_free(&d->parts[i].gaps);
		bf_buffer_free(&d->parts[i].values);
	}
}

BfStatus
bfi_numbers_new(BfArena *a, BfiNumbersOut **out, BfError *err)
{
	BfiNumbersOut *d;

	BF_NEW(a, d, 1, err);
	d->root = (BfMemberNode){.parent = -1, .n_nodes = 1};
	d->flags = BFI_NODE_CLOSED;
	d->members = (BfiMembersOut){.tree = {1, &d->root}, .flags = &d->flags, .parts = d->parts};
	for (int32_t i = 0; i < BFI_NODE_PARTS; i++)
	{
		bf_buffer_init(&d->parts[i].gaps, bf_arena_host(a), HELD_BYTES_MAX);
		bf_buffer_init(&d->parts[i].values, bf_arena_host(a), HELD_BYTES_MAX);
	}
	*out = d;
	return bf_arena_on_cleanup(a, free_parts, d) ? BF_OK : bf_arena_fail(a, 0, err);
}

void
bfi_numbers_clear(BfiNumbersOut *d)
{
	for (BfiPartOut *p = d->parts; p < d->parts + BFI_NODE_PARTS; p++)
	{
		p->gaps.len = p->values.len = 0;
		p->n = p->next_row = 0;
	}
	d->members.n_rows = 0;
	d->has_others = false;
}

BfStatus
bfi_numbers_hold(BfiNumbersOut *d, const BfiPiece *p, BfError *err)
{
	const BfView *text = p->values;

	for (int32_t i = 0; i < p->n_rows && !d->has_others; i++)
	{
		const int32_t row = d->members.n_rows++;
		BfMemberPart part = BF_MEMBER_JSON;
		int64_t number = 0;

		if (p->def != NULL && p->def[i] == 0)
			continue;
		if (text->len > 0)
			part = bf_member_part_of(*text, &number);
		text++;
		d->has_others = part > BF_MEMBER_DECIMAL;
		BF_TRY(bfi_part_add_row(&d->parts[part], row, bf_zigzag(number), 0, err));
		BF_TRY(bfi_part_add_row(&d->parts[BFI_PART_DOCUMENTS], row, 0, 0, err));
	}
	return BF_OK;
}

size_t
bfi_numbers_bytes(const BfiNumbersOut *d)
{
	size_t bytes = 0;

	for (int32_t i = 0; i < BFI_NODE_PARTS; i++)
		bytes += d->parts[i].gaps.len + d->parts[i].values.len;
	return bytes;
}

BfiMembersOut *
bfi_numbers_members(BfiNumbersOut *d)
{
	return d->has_others || d->parts[BFI_PART_DOCUMENTS].n < BF_CHOICE_DOCUMENTS_MIN ? NULL
																					 : &d->members;
}

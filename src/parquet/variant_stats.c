/*
 * What the statistics of a variant's columns say of a member's parts; see variant_members.h.
 *
 * A part has statistics in a row group if all its values come from one column there, and all of
 * that column's values go to it. A binary column counts only if it is empty or has nothing but
 * JSON's nulls, which its bounds tell.
 */
#include "parquet/variant.h"
#include "parquet/variant_members.h"

BfMemberPart
bfi_variant_own_part(const BfiVariantMembers *m, const BfiVariantMember *member)
{
	if (member->typed == NULL)
		return BF_MEMBER_PARTS;
	switch (m->shared.file->tree.leaves[member->typed->index].type.kind)
	{
		case BF_KIND_INT8:
		case BF_KIND_INT16:
		case BF_KIND_INT32:
		case BF_KIND_INT64: return BF_MEMBER_INTEGER;
		case BF_KIND_STRING: return member->path->n_names > 0 ? BF_MEMBER_STRING : BF_MEMBER_PARTS;
		default: return BF_MEMBER_PARTS;
	}
}

BfMemberPlace
bfi_variant_member_place(const BfiVariantMembers *m, int32_t i)
{
	const BfiVariantMember *member = m->member_of[i];
	const BfMemberPart part = m->wanted[i].part;

	if (member->in_text)
		return BF_MEMBER_IN_TEXT;
	if (part < BF_MEMBER_JSON &&
		(member->object_def > 0 || (part == BF_MEMBER_STRING && member->path->n_names == 0)))
		return BF_MEMBER_NOWHERE;
	return BF_MEMBER_STORED;
}

/* What a column gives to a part in a row group. */
typedef enum Share
{
	SHARE_NONE,
	SHARE_ALL,
	SHARE_UNKNOWN
} Share;

static bool
is_empty(const BfColumnStats *s)
{
	return s->known && s->null_count >= 0 && s->null_count == s->row_count;
}

static Share
share_of_typed(const BfiVariantMembers *m, const BfiVariantMember *member, BfMemberPart part,
			   BfColumnStats *s)
{
	const BfMemberPart own = bfi_variant_own_part(m, member);
	int64_t ignored;
	bool is_known;

	if (member->typed == NULL)
		return SHARE_NONE;
	is_known = bfi_leaf_stats(m->shared.file, m->rg, member->typed->index, s);
	if (is_known && is_empty(s))
		return SHARE_NONE;
	if (m->shared.file->tree.leaves[member->typed->index].type.kind != BF_KIND_DECIMAL)
		return part != (own != BF_MEMBER_PARTS ? own : BF_MEMBER_JSON) ? SHARE_NONE
			   : is_known											   ? SHARE_ALL
																	   : SHARE_UNKNOWN;
	if (is_known && s->has_min && s->has_max && bfi_variant_decimal(&s->min, &ignored) &&
		bfi_variant_decimal(&s->max, &ignored))
		return part == BF_MEMBER_DECIMAL ? SHARE_ALL : SHARE_NONE;
	return part == BF_MEMBER_DECIMAL || part == BF_MEMBER_JSON ? SHARE_UNKNOWN : SHARE_NONE;
}

static Share
share_of_value(const BfiVariantMembers *m, const BfiVariantMember *member, BfMemberPart part,
			   BfColumnStats *s)
{
	static const uint8_t null = BFI_VARIANT_NULL_HEADER;

	if (member->value == NULL || part == bfi_variant_own_part(m, member))
		return SHARE_NONE;
	if (!bfi_leaf_stats(m->shared.file, m->rg, member->value->index, s))
		return SHARE_UNKNOWN;
	if (is_empty(s))
		return SHARE_NONE;
	if (!s->has_max || !bf_view_equal(s->max.v.view, (BfView){&null, 1}))
		return SHARE_UNKNOWN;
	return part == BF_MEMBER_JSON && !bfi_variant_is_looked_up(member) ? SHARE_ALL : SHARE_NONE;
}

/* With SHARE_ALL, *leaf is the part's only column, and *s its statistics. */
static Share
find_column(const BfiVariantMembers *m, int32_t i, const BfiVariantLeaf **leaf, BfColumnStats *s)
{
	const BfiVariantMember *member = m->member_of[i];
	const BfMemberPart part = m->wanted[i].part;
	BfColumnStats of_value;
	Share typed;
	Share value;

	if (bfi_variant_member_place(m, i) == BF_MEMBER_NOWHERE)
		return SHARE_NONE;
	/* Typed objects have no column, and neither has a document that is missing. */
	if (part == BF_PARQUET_DOCUMENTS || (part == BF_MEMBER_JSON && member->guide != NULL))
		return SHARE_UNKNOWN;
	typed = share_of_typed(m, member, part, s);
	value = share_of_value(m, member, part, &of_value);
	*leaf = typed != SHARE_NONE ? member->typed : member->value;
	if (typed != SHARE_NONE)
		return value == SHARE_NONE ? typed : SHARE_UNKNOWN;
	if (value == SHARE_ALL)
		*s = of_value;
	return value;
}

static BfValue
word(const char *text)
{
	return (BfValue){.type = BF_TYPE(JSON),
					 .v.view = {(const uint8_t *) text, (uint32_t) strlen(text)}};
}

/* Returns false if the bound says nothing of the part. */
static bool
convert_bound(BfMemberPart part, BfValue *v)
{
	int64_t number;

	switch (part)
	{
		case BF_MEMBER_STRING: return true;
		case BF_MEMBER_INTEGER: number = v->type.kind == BF_KIND_INT64 ? v->v.i64 : v->v.i32; break;
		case BF_MEMBER_DECIMAL:
			if (!bfi_variant_decimal(v, &number))
				return false;
			break;
		default:
			if (v->type.kind != BF_KIND_BOOL)
				return false;
			*v = word(v->v.u8 ? "true" : "false");
			return true;
	}
	*v = (BfValue){.type = BF_TYPE(INT64), .v.i64 = number};
	return true;
}

static void
convert(const BfiVariantMembers *m, int32_t i, const BfiVariantLeaf *leaf, BfColumnStats *s)
{
	s->exact = s->may_have_nan = false;
	if (leaf == m->member_of[i]->value)
	{
		s->has_min = s->has_max = true;
		s->min = s->max = word("null");
		return;
	}
	s->has_min = s->has_min && convert_bound(m->wanted[i].part, &s->min);
	s->has_max = s->has_max && convert_bound(m->wanted[i].part, &s->max);
}

bool
bfi_variant_member_stats(const BfiVariantMembers *m, int32_t i, BfColumnStats *out)
{
	const int64_t n_rows = m->shared.file->row_groups[m->rg].n_rows;
	const BfiVariantLeaf *leaf = NULL;
	const Share share = find_column(m, i, &leaf, out);

	if (share == SHARE_ALL)
		convert(m, i, leaf, out);
	else
		*out = (BfColumnStats){
			.known = share == SHARE_NONE, .null_count = n_rows, .row_count = n_rows};
	return share != SHARE_UNKNOWN;
}

BfStatus
bfi_variant_member_pages(const BfiVariantMembers *m, BfArena *a, int32_t i,
						 const BfParquetPages **out, BfError *err)
{
	const BfiVariantLeaf *leaf = NULL;
	const BfParquetPages *of_leaf = NULL;
	BfParquetPages *pages;
	BfColumnStats *stats;
	BfColumnStats ignored;

	*out = NULL;
	if (find_column(m, i, &leaf, &ignored) == SHARE_ALL)
		BF_TRY(bfi_leaf_pages(m->shared.file, a, m->rg, leaf->index, &of_leaf, err));
	if (of_leaf == NULL)
		return BF_OK;
	BF_NEW(a, pages, 1, err);
	BF_NEW_RAW(a, stats, of_leaf->n, err);
	for (int32_t page = 0; page < of_leaf->n; page++)
	{
		stats[page] = of_leaf->stats[page];
		convert(m, i, leaf, &stats[page]);
	}
	*pages = (BfParquetPages){of_leaf->n, of_leaf->first_row, stats};
	*out = pages;
	return BF_OK;
}

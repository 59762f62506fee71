/*
 * json/search.c: see search.h.
 */
#include "json/search.h"

#include "kernels/kernels.h"

/* Searching for more names costs as much as parsing. */
#define NEEDLES_MAX 6
#define NEEDLE_BYTES_MAX 64
/* Texts of a page follow each other, with at most their lengths between them. */
#define GAP_BYTES_MAX 4

struct BfMemberSearch
{
	BfArena *arena;
	const BfMemberTree *tree;
	BfMemberPicker *picker;
	BfVector *found; /* by node: its part JSON. For node 0: the documents that are declined. */
	BfView texts[BF_BATCH_ROWS]; /* of the rows that count ... */
	uint16_t rows[BF_BATCH_ROWS];
	int32_t n;
	uint64_t candidates[BF_VALIDITY_WORDS]; /* ... and which of those are parsed */
};

BfStatus
bf_member_search_new(BfArena *a, const BfMemberTree *tree, BfMemberSearch **out, BfError *err)
{
	BfMemberSearch *s;

	BF_NEW(a, s, 1, err);
	s->arena = a;
	s->tree = tree;
	BF_NEW(a, s->found, tree->n, err);
	*out = s;
	return bf_member_picker_new(a, tree, &s->picker, err);
}

/* ---- candidates ---- */

static void
list_texts(BfMemberSearch *s, const BfVector *texts, const uint64_t *rows)
{
	s->n = 0;
	for (int32_t row = 0; row < texts->n; row++)
	{
		const int32_t at = texts->form == BF_VEC_CONST ? 0 : row;

		if (!bf_valid(rows, row) || !bf_valid(texts->validity, at))
			continue;
		s->texts[s->n] = texts->form == BF_VEC_DICT ? texts->dict->data.view[texts->codes[at]]
													: texts->data.view[at];
		s->rows[s->n] = (uint16_t) row;
		s->n += s->texts[s->n].len > 0;
	}
}

static inline uintptr_t
end_of(BfView text)
{
	return (uintptr_t) text.ptr + text.len;
}

/* Texts that follow each other are searched as one. */
static void
mark_texts_with(BfMemberSearch *s, BfView needle)
{
	for (int32_t i = 0, end = 0; i < s->n;)
	{
		int64_t at;
		uintptr_t place;

		if (end <= i)
			for (end = i + 1;
				 end < s->n &&
				 (uintptr_t) s->texts[end].ptr - end_of(s->texts[end - 1]) <= GAP_BYTES_MAX;)
				end++;
		at = bf_kernels()->find(s->texts[i].ptr,
								end_of(s->texts[end - 1]) - (uintptr_t) s->texts[i].ptr, needle);
		if (at < 0)
		{
			i = end;
			continue;
		}
		for (place = (uintptr_t) s->texts[i].ptr + (uintptr_t) at; end_of(s->texts[i]) <= place;)
			i++;
		bf_validity_set(s->candidates, i++, true);
	}
}

/* A name with one of these characters may be written with other escapes too. */
static bool
is_searchable(BfView name)
{
	for (uint32_t i = 0; i < name.len; i++)
		if (name.ptr[i] < ' ' || name.ptr[i] == '"' || name.ptr[i] == '\\' || name.ptr[i] == '/')
			return false;
	return name.len > 0 && name.len < NEEDLE_BYTES_MAX;
}

/* The opening quote is left out, since a search is slow if its first byte is frequent. */
static void
find_candidates(BfMemberSearch *s, const bool *lacking)
{
	int32_t n_needles = 0;

	memset(s->candidates, 0, sizeof s->candidates);
	for (int32_t node = 1; node < s->tree->n; node++)
	{
		const BfView name = s->tree->nodes[node].name;
		uint8_t needle[NEEDLE_BYTES_MAX];

		if (!lacking[node] || lacking[s->tree->nodes[node].parent])
			continue;
		if (!is_searchable(name) || ++n_needles > NEEDLES_MAX)
		{
			bf_bits_first(s->candidates, s->n, BF_VALIDITY_WORDS);
			return;
		}
		memcpy(needle, name.ptr, name.len);
		needle[name.len] = '"';
		mark_texts_with(s, (BfView){needle, name.len + 1});
	}
	mark_texts_with(s, (BfView){(const uint8_t *) "\\u", 2});
}

/* ---- vectors ---- */

/* Makes a vector whose rows are all NULL. */
static BfStatus
begin_vector(BfMemberSearch *s, int32_t node, int32_t n, BfError *err)
{
	BfVector *v = &s->found[node];

	if (v->own_data == NULL)
		BF_TRY(bf_vector_init(
			s->arena, v, bf_member_part_type(node == 0 ? BF_MEMBER_STRING : BF_MEMBER_JSON), err));
	v->n = n;
	v->validity = memset(v->own_validity, 0, BF_VALIDITY_WORDS * sizeof *v->validity);
	memset(v->data.view, 0, (size_t) n * sizeof *v->data.view);
	return BF_OK;
}

static void
put(BfVector *v, int32_t row, BfView text)
{
	v->data.view[row] = text;
	bf_validity_set(v->validity, row, true);
}

/* The document joins those that stand whole in node 0. */
static BfStatus
put_declined(BfMemberSearch *s, int32_t i, const uint64_t *rows, BfVector *whole, BfError *err)
{
	BfValue value;

	if (whole->own_data == NULL || whole->own_data != s->found->own_data)
	{
		BF_TRY(begin_vector(s, 0, whole->n, err));
		for (int32_t row = 0; row < whole->n; row++)
			if (bf_valid(rows, row) && bf_vector_get(whole, row, &value))
				put(s->found, row, value.v.view);
		*whole = *s->found;
	}
	put(whole, s->rows[i], s->texts[i]);
	return BF_OK;
}

BfStatus
bf_member_search(BfMemberSearch *s, const bool *lacking, const BfVector *texts,
				 const uint64_t *rows, BfVector *parts, BfError *err)
{
	BF_ASSERT(!lacking[0] && texts->storage == BF_STORE_VIEW);
	for (int32_t node = 1; node < s->tree->n; node++)
	{
		BfVector *own = parts + BF_MEMBER_PARTS * (size_t) node;

		if (!lacking[node])
			continue;
		BF_TRY(begin_vector(s, node, texts->n, err));
		for (BfMemberPart part = 0; part < BF_MEMBER_JSON; part++)
			bf_vector_set_null(&own[part], bf_member_part_type(part), texts->n);
		own[BF_MEMBER_JSON] = s->found[node];
	}
	list_texts(s, texts, rows);
	find_candidates(s, lacking);
	for (int32_t i = -1; (i = bf_bits_next(s->candidates, s->n, i + 1)) >= 0;)
	{
		const BfMemberHit *hits;
		const int32_t n = bf_member_pick(s->picker, s->texts[i], &hits);

		if (n == 0)
			BF_TRY(put_declined(s, i, rows, &parts[BF_MEMBER_STRING], err));
		for (const BfMemberHit *hit = hits; hit < hits + n; hit++)
			if (lacking[hit->node])
				put(&s->found[hit->node], s->rows[i], hit->text);
	}
	return BF_OK;
}

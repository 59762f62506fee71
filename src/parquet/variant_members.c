/*
 * parquet/variant_members.c: see variant_members.h.
 *
 * No list lies on the way to a pair, so its leaves have a level for each row and are read as flat
 * columns. All parts of a member are made at once, when the first is asked for in a batch.
 */
#include "parquet/variant_members.h"

#include "base/minmax.h"
#include "parquet/levels.h"
#include "parquet/variant.h"

/* Nothing bounds the pages that a batch of members spans, so a larger chunk is left to the reader
 * of texts. */
#define CHUNK_BYTES_MAX ((int64_t) 256 << 20)
#define GUIDES_COMPARED 8
#define LEAVES_OF_MEMBER 3

/* ---- finding the columns ---- */

typedef struct Group
{
	const BfField *field; /* NULL: there is none */
	const BfiShape *shape;
} Group;

static Group
child_of(Group g, BfView name)
{
	for (int32_t i = 0; g.field != NULL && i < g.field->n_children; i++)
	{
		const char *own = g.field->children[i].name;

		if (bf_view_equal((BfView){(const uint8_t *) own, (uint32_t) strlen(own)}, name))
			return (Group){&g.field->children[i], &g.shape->children[i]};
	}
	return (Group){0};
}

#define NAME(text) ((BfView){(const uint8_t *) (text), sizeof(text) - 1})

static bool
is_kind(Group g, BfKind kind)
{
	return g.field != NULL && g.field->type.kind == kind;
}

static BfiVariantLeaf *
use_leaf(BfiVariantMembers *m, int32_t index, bool has_values)
{
	BfiVariantLeaf *l = m->leaves;

	while (l < m->leaves + m->n_leaves && (l->index != index || l->has_values != has_values))
		l++;
	if (l == m->leaves + m->n_leaves)
		m->leaves[m->n_leaves++] = (BfiVariantLeaf){.index = index, .has_values = has_values};
	return l;
}

static int64_t
chunk_bytes(const BfParquetFile *f, int32_t rg, int32_t leaf)
{
	BfiColumnChunk chunk;
	BfError ignored;

	if (rg >= f->n_row_groups || bfi_chunk_meta(f, rg, leaf, &chunk, &ignored) != BF_OK)
		return INT64_MAX;
	return chunk.meta.uncompressed_bytes;
}

/* Returns a small leaf below the group that lies in no list, or NULL. */
static BfiVariantLeaf *
use_guide(BfiVariantMembers *m, const BfiShape *group)
{
	const BfParquetFile *f = m->shared.file;
	int64_t least = INT64_MAX;
	int32_t best = -1;

	for (int32_t i = group->leaf_first, n = 0; i < group->leaf_end && n < GUIDES_COMPARED; i++)
	{
		int64_t bytes;

		if (f->tree.leaves[i].max_rep > 0 || f->tree.leaves[i].max_def > UINT8_MAX)
			continue;
		bytes = chunk_bytes(f, 0, i);
		if (n++ == 0 || bytes < least)
		{
			best = i;
			least = bytes;
		}
	}
	return best >= 0 ? use_leaf(m, best, false) : NULL;
}

static void
find_pair(BfiVariantMembers *m, Group pair, BfiVariantMember *member)
{
	Group typed = child_of(pair, NAME("typed_value"));
	Group value;

	for (; bfi_variant_is_looked_up(member) && is_kind(typed, BF_KIND_STRUCT); member->n_shredded++)
	{
		const Group inner = child_of(typed, member->path->names[member->n_shredded]);

		if (inner.field == NULL)
			break;
		pair = inner;
		typed = child_of(pair, NAME("typed_value"));
	}
	value = child_of(pair, NAME("value"));
	if (value.field != NULL)
		member->value = use_leaf(m, value.shape->leaf, true);
	if (bfi_variant_is_looked_up(member))
		return;
	if (is_kind(typed, BF_KIND_STRUCT))
	{
		member->guide = use_guide(m, typed.shape);
		member->object_def = typed.shape->def;
		member->needs_text = member->guide == NULL || member->object_def == 0;
	}
	else if (is_kind(typed, BF_KIND_LIST))
		member->needs_text = true;
	else if (typed.field != NULL)
		member->typed = use_leaf(m, typed.shape->leaf, true);
	if (member->guide == NULL && member->path->n_names == 0)
		member->guide = use_guide(m, pair.shape);
}

static bool
is_same_path(const BfMemberColumn *a, const BfMemberColumn *b)
{
	bool is_same = a->n_names == b->n_names;

	for (int32_t i = 0; is_same && a->names != b->names && i < a->n_names; i++)
		is_same = bf_view_equal(a->names[i], b->names[i]);
	return is_same;
}

static BfiVariantMember *
use_member(BfiVariantMembers *m, Group variant, const BfMemberColumn *path)
{
	BfiVariantMember *member = m->members;

	while (member < m->members + m->n_members && !is_same_path(member->path, path))
		member++;
	if (member == m->members + m->n_members)
	{
		m->members[m->n_members++].path = path;
		member->room = BFI_VARIANT_FIRST_ROOM;
		find_pair(m, variant, member);
	}
	member->whole |= path->whole;
	member->has_values |= path->part != BF_PARQUET_DOCUMENTS;
	return member;
}

BfStatus
bfi_variant_members_new(BfArena *a, const BfiShared *shared, int32_t field,
						const BfMemberColumn *parts, int32_t n_parts, BfiVariantMembers **out,
						BfError *err)
{
	const BfParquetFile *f = shared->file;
	const Group variant = {&f->tree.schema.fields[field], &f->tree.shapes[field]};
	const Group metadata = child_of(variant, NAME("metadata"));
	BfiVariantMembers *m;
	BfError ignored;

	*out = NULL;
	if (metadata.shape == NULL || !bf_field_holds_variant(variant.field) ||
		bfi_variant_check(variant.field, &ignored) != BF_OK)
		return BF_OK;
	BF_NEW(a, m, 1, err);
	m->shared = *shared;
	m->shape = variant.shape;
	m->wanted = parts;
	m->n_parts = n_parts;
	BF_NEW(a, m->member_of, n_parts, err);
	BF_NEW(a, m->members, n_parts, err);
	BF_NEW(a, m->leaves, LEAVES_OF_MEMBER * n_parts + 1, err);
	m->metadata = use_leaf(m, metadata.shape->leaf, true);
	for (int32_t i = 0; i < n_parts; i++)
		m->member_of[i] = use_member(m, variant, &parts[i]);
	BF_NEW(a, m->announced, m->n_leaves, err);
	*out = m;
	return BF_OK;
}

/* ---- row groups ---- */

static bool
can_read(const BfiVariantMembers *m, const BfiVariantLeaf *l)
{
	return l == NULL || (m->shared.file->tree.leaves[l->index].problem == NULL &&
						 chunk_bytes(m->shared.file, m->rg, l->index) <= CHUNK_BYTES_MAX);
}

void
bfi_variant_members_seek(BfiVariantMembers *m, int32_t rg)
{
	m->rg = rg;
	if (m->shared.index_arena != NULL)
		bf_arena_reset(m->shared.index_arena);
	for (BfiVariantLeaf *l = m->leaves; l < m->leaves + m->n_leaves; l++)
	{
		l->is_open = false;
		l->row = -1;
	}
	for (BfiVariantMember *member = m->members; member < m->members + m->n_members; member++)
	{
		member->row = -1;
		member->in_text = member->needs_text || !can_read(m, member->value) ||
						  !can_read(m, member->typed) || !can_read(m, m->metadata);
	}
}

int32_t
bfi_variant_members_batch_limit(BfiVariantMembers *m)
{
	int32_t room = BF_BATCH_ROWS;

	for (BfiVariantMember *member = m->members; member < m->members + m->n_members; member++)
		if (member->has_values && !member->in_text)
		{
			const int32_t of_member = bfi_wide_take_room(&member->room);

			room = BF_MIN(room, of_member);
		}
	return room;
}

static void
add_announced(BfiLeaves *all, const BfiVariantLeaf *l)
{
	for (int32_t i = 0; l != NULL && i < all->n; i++)
		if (all->leaves[i] == l->index)
			return;
	if (l != NULL)
		all->leaves[all->n++] = l->index;
}

/* The binary values beside typed objects are mostly other members, and are seldom read. */
int64_t
bfi_variant_members_prefetch(const BfiVariantMembers *m, const bool *wanted)
{
	BfiLeaves all = {.file = m->shared.file, .leaves = m->announced};

	for (int32_t i = 0; i < m->n_parts; i++)
	{
		const BfiVariantMember *member = m->member_of[i];

		if (!wanted[i] || bfi_variant_member_place(m, i) != BF_MEMBER_STORED)
			continue;
		add_announced(&all, member->object_def == 0 ? member->value : NULL);
		add_announced(&all, member->typed);
		add_announced(&all, member->guide);
		add_announced(&all, bfi_variant_is_looked_up(member) ? m->metadata : NULL);
	}
	bfi_announce_chunks(&all, m->rg);
	return bfi_chunks_bytes(&all, m->rg);
}

/* ---- leaves ---- */

static BfStatus
open_leaf(BfiVariantMembers *m, BfiVariantLeaf *l, BfError *err)
{
	BfiShared *s = &m->shared;
	BfiColumn *c;

	if (s->dense == NULL)
	{
		BF_TRY(bf_buffer_new(s->arena, s->file->limits.page_bytes_max, &m->text, err));
		BF_TRY(bfi_shared_prepare(s, err));
	}
	if (l->column == NULL)
	{
		BF_NEW(s->arena, c, 1, err);
		BF_TRY(l->has_values ? bfi_column_init(s->arena, c, s, l->index, err)
							 : bfi_column_init_levels(s->arena, c, s, l->index, false, err));
		l->column = c;
	}
	if (!l->is_open)
		BF_TRY(bfi_column_open(l->column, m->rg, err));
	l->is_open = true;
	return BF_OK;
}

/* The rows that are being read. */
typedef struct Rows
{
	BfiVariantMembers *of;
	int64_t first;
	int32_t n;
} Rows;

static BfStatus
read_leaf(Rows r, BfiVariantLeaf *l, BfError *err)
{
	int32_t ignored;

	if (l->row == r.first)
		return BF_OK;
	BF_TRY(open_leaf(r.of, l, err));
	l->row = r.first;
	if (l->has_values)
	{
		BF_TRY(bfi_column_seek(l->column, r.first, err));
		return bfi_column_read(l->column, r.n, NULL, err);
	}
	BF_TRY(bfi_levels_seek(l->column, r.first, err));
	BF_TRY(bfi_levels_begin(l->column, r.n, &ignored, err));
	return bfi_levels_read(l->column, r.n, false, err);
}

/* Sets the bits of the rows in which a guide has at least that level, and clears all others. */
static BfStatus
rows_at_level(Rows r, BfiVariantLeaf *guide, int16_t def, uint64_t *out, BfError *err)
{
	BF_TRY(read_leaf(r, guide, err));
	memset(out, 0, BF_VALIDITY_WORDS * sizeof *out);
	bfi_at_least(guide->column->levels->def->data, (uint32_t) r.n, (uint8_t) def,
				 r.of->shared.dense);
	(void) bfi_pack_bits(r.of->shared.dense, (uint32_t) r.n, out);
	return BF_OK;
}

/* The same for the rows in which a leaf has a value. */
static BfStatus
rows_with_value(Rows r, BfiVariantLeaf *l, uint64_t *out, BfError *err)
{
	const uint64_t *validity;

	memset(out, 0, BF_VALIDITY_WORDS * sizeof *out);
	if (l == NULL)
		return BF_OK;
	BF_TRY(read_leaf(r, l, err));
	validity = l->column->batch.vec.validity;
	for (int32_t w = 0; w * 64 < r.n; w++)
		out[w] = (validity != NULL ? validity[w] : UINT64_MAX) &
				 (r.n - w * 64 < 64 ? (UINT64_C(1) << r.n % 64) - 1 : UINT64_MAX);
	return BF_OK;
}

static inline BfView
view_at(const BfiVariantLeaf *l, int32_t row)
{
	const BfVector *v = &l->column->batch.vec;

	return v->form == BF_VEC_DICT ? v->dict->data.view[v->codes[row]] : v->data.view[row];
}

static BfStatus
read_names(Rows r, int32_t row, BfiVariantNames *out, BfError *err)
{
	BF_TRY(read_leaf(r, r.of->metadata, err));
	BF_DATA(err, bf_valid(r.of->metadata->column->batch.vec.validity, row), -1,
			"a variant is damaged: it has no metadata");
	return bfi_variant_names(view_at(r.of->metadata, row), out, err);
}

BfStatus
bfi_variant_member_dictionary(BfiVariantMembers *m, int32_t i, const BfVector **out, BfError *err)
{
	const BfiVariantMember *member = m->member_of[i];
	BfiColumn *c;

	*out = NULL;
	if (m->wanted[i].part != BF_MEMBER_STRING ||
		bfi_variant_own_part(m, member) != BF_MEMBER_STRING)
		return BF_OK;
	BF_TRY(open_leaf(m, member->typed, err));
	c = member->typed->column;
	if (!c->chunk.all_dictionary)
		return BF_OK;
	BF_TRY(bfi_page_dictionary(c, err));
	if (c->values.dict.n >= 0)
		*out = &c->dict.vec;
	return BF_OK;
}

/* ---- parts ---- */

/* The JSON part is a dictionary of these, until it gets another text. */
typedef enum Word
{
	WORD_OBJECT,
	WORD_NULL,
	WORD_FALSE,
	WORD_TRUE,
	N_WORDS
} Word;

static const BfView words[N_WORDS] = {{(const uint8_t *) "{}", 2},
									  {(const uint8_t *) "null", 4},
									  {(const uint8_t *) "false", 5},
									  {(const uint8_t *) "true", 4}};

/* Gives a part that has no values its room. */
static BfStatus
begin_part(Rows r, BfiVariantMember *member, BfMemberPart part, BfError *err)
{
	BfVector *room = &member->rooms[part];

	if (room->own_validity == NULL)
		BF_TRY(bf_vector_init(r.of->shared.arena, room, bf_member_part_type(part), err));
	memset(room->validity, 0, BF_VALIDITY_WORDS * sizeof *room->validity);
	room->n = r.n;
	member->parts[part] = *room;
	return BF_OK;
}

static BfStatus
make_flat(Rows r, BfiVariantMember *member, BfMemberPart part, BfError *err)
{
	BfVector *v = &member->parts[part];

	if (v->form == BF_VEC_CONST)
		BF_TRY(begin_part(r, member, part, err));
	memset(v->data.raw, 0, (size_t) r.n * bf_storage_size(v->storage));
	for (int32_t row = 0; v->form == BF_VEC_DICT && row < r.n; row++)
		if (bf_valid(v->validity, row))
			v->data.view[row] = words[v->codes[row]];
	v->form = BF_VEC_FLAT;
	return BF_OK;
}

static inline BfStatus
open_part(Rows r, BfiVariantMember *member, BfMemberPart part, BfError *err)
{
	return member->parts[part].form == BF_VEC_FLAT ? BF_OK : make_flat(r, member, part, err);
}

static BfStatus
begin_words(Rows r, BfiVariantMember *member, BfError *err)
{
	BfVector *v = &member->parts[BF_MEMBER_JSON];

	if (r.of->words.n == 0)
		r.of->words = (BfVector){.type = BF_TYPE(JSON),
								 .storage = BF_STORE_VIEW,
								 .n = N_WORDS,
								 .data.raw = (void *) (uintptr_t) words,
								 .dict_epoch = ++r.of->shared.epoch};
	if (member->codes == NULL)
		BF_NEW_RAW(r.of->shared.arena, member->codes, BF_BATCH_ROWS, err);
	BF_TRY(begin_part(r, member, BF_MEMBER_JSON, err));
	v->form = BF_VEC_DICT;
	v->codes = memset(member->codes, 0, (size_t) r.n * sizeof *member->codes);
	v->dict = &r.of->words;
	v->dict_epoch = r.of->words.dict_epoch;
	return BF_OK;
}

static inline BfStatus
put_word(Rows r, BfiVariantMember *member, int32_t row, Word word, BfError *err)
{
	BfVector *v = &member->parts[BF_MEMBER_JSON];

	if (v->form == BF_VEC_CONST)
		BF_TRY(begin_words(r, member, err));
	bf_validity_set(v->validity, row, true);
	if (v->form == BF_VEC_DICT)
		v->codes[row] = word;
	else
		v->data.view[row] = words[word];
	return BF_OK;
}

static inline BfStatus
put_number(Rows r, BfiVariantMember *member, BfMemberPart part, int32_t row, int64_t number,
		   BfError *err)
{
	BF_TRY(open_part(r, member, part, err));
	bf_validity_set(member->parts[part].validity, row, true);
	member->parts[part].data.i64[row] = number;
	return BF_OK;
}

static inline BfStatus
put_view(Rows r, BfiVariantMember *member, BfMemberPart part, int32_t row, BfView view,
		 BfError *err)
{
	BF_TRY(open_part(r, member, part, err));
	bf_validity_set(member->parts[part].validity, row, true);
	member->parts[part].data.view[row] = view;
	return BF_OK;
}

/* Puts the scratch text. Users of the part rely on escapes that jsonb takes, but check the bytes.
 * So an escaped NUL becomes the byte itself. */
static BfStatus
put_text(Rows r, BfiVariantMember *member, int32_t row, BfError *err)
{
	const BfBuffer *text = r.of->text;
	uint8_t *copy;
	uint32_t len = 0;

	BF_TRY(bf_check_cancel(bf_arena_host(member->texts), err));
	member->text_bytes += text->len;
	BF_NEW_RAW(member->texts, copy, text->len, err);
	for (size_t i = 0; i < text->len; i++)
	{
		const bool is_escape = text->data[i] == '\\';
		const bool is_nul =
			is_escape && text->len - i > 6 && memcmp(text->data + i, "\\u0000", 6) == 0;

		copy[len++] = is_nul ? 0 : text->data[i];
		if (is_nul)
			i += 5;
		else if (is_escape)
			copy[len++] = text->data[++i];
	}
	return put_view(r, member, BF_MEMBER_JSON, row, (BfView){copy, len}, err);
}

/* `allowed` has a bit for each of the parts INTEGER, DECIMAL and STRING that may get the value. */
static BfStatus
put_primitive(Rows r, BfiVariantMember *member, unsigned allowed, int32_t row, const BfValue *v,
			  BfError *err)
{
	int64_t number;

	switch (v->type.kind)
	{
		case BF_KIND_NULL: return put_word(r, member, row, WORD_NULL, err);
		case BF_KIND_BOOL: return put_word(r, member, row, v->v.u8 ? WORD_TRUE : WORD_FALSE, err);
		case BF_KIND_INT8:
		case BF_KIND_INT16:
		case BF_KIND_INT32:
		case BF_KIND_INT64:
			if ((allowed >> BF_MEMBER_INTEGER & 1) != 0)
				return put_number(r, member, BF_MEMBER_INTEGER, row,
								  v->type.kind == BF_KIND_INT64 ? v->v.i64 : v->v.i32, err);
			break;
		case BF_KIND_DECIMAL:
			if ((allowed >> BF_MEMBER_DECIMAL & 1) != 0 && bfi_variant_decimal(v, &number))
				return put_number(r, member, BF_MEMBER_DECIMAL, row, number, err);
			break;
		case BF_KIND_STRING:
			if ((allowed >> BF_MEMBER_STRING & 1) != 0)
				return put_view(r, member, BF_MEMBER_STRING, row, v->v.view, err);
			break;
		default: break;
	}
	r.of->text->len = 0;
	BF_TRY(bfi_json_value(r.of->text, v, err));
	return put_text(r, member, row, err);
}

static unsigned
parts_of(const BfiVariantMember *member)
{
	if (member->object_def > 0)
		return 0;
	return member->path->n_names > 0 ? ~0U : ~(1U << BF_MEMBER_STRING);
}

static BfStatus
put_typed(Rows r, BfiVariantMember *member, const uint64_t *rows, BfError *err)
{
	const BfVector *v = &member->typed->column->batch.vec;
	const BfMemberPart own = bfi_variant_own_part(r.of, member);
	BfValue value = {.type = v->type};

	if (own != BF_MEMBER_PARTS && v->storage != BF_STORE_I32)
	{
		member->parts[own] = *v;
		return BF_OK;
	}
	for (int32_t row = 0; row < r.n; row++)
	{
		int64_t decimal;

		if (!bf_valid(rows, row))
			continue;
		if (v->storage == BF_STORE_I64)
			value.v.i64 = v->data.i64[row];
		else if (v->storage == BF_STORE_U8)
			value.v.u8 = v->data.u8[row];
		else
			(void) bf_vector_get(v, row, &value);
		if (v->type.kind == BF_KIND_DECIMAL && bfi_variant_decimal(&value, &decimal))
			BF_TRY(put_number(r, member, BF_MEMBER_DECIMAL, row, decimal, err));
		else
			BF_TRY(put_primitive(r, member, parts_of(member), row, &value, err));
	}
	return BF_OK;
}

/* Follows the rest of the member's path. *value has no pointer then if the member is missing. */
static BfStatus
look_up(Rows r, const BfiVariantMember *member, int32_t row, BfView *value, BfError *err)
{
	BfiVariantNames names;

	BF_TRY(read_names(r, row, &names, err));
	for (int32_t i = member->n_shredded; value->ptr != NULL && i < member->path->n_names; i++)
		BF_TRY(bfi_variant_find(&names, *value, member->path->names[i], value, err));
	return BF_OK;
}

static BfStatus
put_binary(Rows r, BfiVariantMember *member, unsigned allowed, int32_t row, BfError *err)
{
	BfView value = view_at(member->value, row);
	BfiVariantNames names;
	BfValue primitive;
	size_t used;

	BF_DATA(err, value.len > 0, -1, "a variant is damaged: a value of no bytes");
	if (bfi_variant_is_looked_up(member))
		BF_TRY(look_up(r, member, row, &value, err));
	if (value.ptr == NULL)
		return BF_OK;
	if (bfi_variant_basic(*value.ptr) < BFI_VARIANT_OBJECT)
	{
		BF_TRY(bfi_variant_load(value, &primitive, &used, err));
		return put_primitive(r, member, allowed, row, &primitive, err);
	}
	if (bfi_variant_basic(*value.ptr) == BFI_VARIANT_OBJECT)
	{
		BF_DATA(err, member->object_def == 0, -1,
				"a variant is damaged: an object is not in the columns that are meant for it");
		if (!member->whole)
			return put_word(r, member, row, WORD_OBJECT, err);
	}
	BF_TRY(read_names(r, row, &names, err));
	r.of->text->len = 0;
	BF_TRY(bfi_variant_value(&names, value, member->path->n_names + 1, r.of->text, &used, err));
	return put_text(r, member, row, err);
}

/* They are the first values of the part, and their code is 0. */
static BfStatus
put_objects(Rows r, BfiVariantMember *member, const uint64_t *rows, BfError *err)
{
	if (bf_bits_next(rows, r.n, 0) < 0)
		return BF_OK;
	BF_TRY(begin_words(r, member, err));
	memcpy(member->parts[BF_MEMBER_JSON].validity, rows, BF_VALIDITY_WORDS * sizeof *rows);
	return BF_OK;
}

/* Puts the typed values, and sets their rows. */
static BfStatus
read_typed(Rows r, BfiVariantMember *member, uint64_t *typed, BfError *err)
{
	if (member->object_def > 0)
	{
		BF_TRY(rows_at_level(r, member->guide, member->object_def, typed, err));
		return put_objects(r, member, typed, err);
	}
	BF_TRY(rows_with_value(r, member->typed, typed, err));
	return bf_bits_next(typed, r.n, 0) < 0 ? BF_OK : put_typed(r, member, typed, err);
}

static BfStatus
read_member(Rows r, BfiVariantMember *member, BfError *err)
{
	const unsigned allowed = parts_of(member) & ~(1U << bfi_variant_own_part(r.of, member));
	uint64_t typed[BF_VALIDITY_WORDS];
	uint64_t binary[BF_VALIDITY_WORDS];
	uint64_t others[BF_VALIDITY_WORDS] = {0}; /* documents that are no typed value */
	uint64_t any_other = 0;

	BF_TRY(read_typed(r, member, typed, err));
	if (member->guide != NULL)
		BF_TRY(rows_at_level(r, member->guide, r.of->shape->def, others, err));
	for (int32_t w = 0; w < BF_VALIDITY_WORDS; w++)
		any_other |= others[w] &= ~typed[w];
	if (member->guide != NULL && any_other == 0)
		return BF_OK;
	BF_TRY(rows_with_value(r, member->value, binary, err));
	for (int32_t w = 0; w < BF_VALIDITY_WORDS; w++)
	{
		BF_DATA(err, member->object_def > 0 || (binary[w] & typed[w]) == 0, -1,
				"a variant is damaged: it has both a value and a typed value");
		/* Only a member can be missing. */
		for (uint64_t left = others[w] & ~binary[w]; left != 0 && member->path->n_names == 0;
			 left &= left - 1)
			BF_TRY(put_word(r, member, w * 64 + __builtin_ctzll(left), WORD_NULL, err));
		for (uint64_t left = binary[w] & ~typed[w]; left != 0; left &= left - 1)
			BF_TRY(put_binary(r, member, allowed, w * 64 + __builtin_ctzll(left), err));
	}
	return BF_OK;
}

BfStatus
bfi_variant_member_read(BfiVariantMembers *m, int32_t i, int64_t row, int32_t n, BfVector *out,
						BfError *err)
{
	BfiVariantMember *member = m->member_of[i];
	const Rows r = {m, row, n};

	if (m->wanted[i].part == BF_PARQUET_DOCUMENTS)
	{
		BF_TRY(rows_at_level(r, member->guide, m->shape->def, m->documents, err));
		out->validity = bf_validity_count(m->documents, n) < n ? m->documents : NULL;
		return BF_OK;
	}
	if (member->row != row)
	{
		if (member->texts == NULL)
			BF_TRY(bf_arena_child(m->shared.arena, "members of variants",
								  2 * m->shared.file->limits.page_bytes_max, &member->texts, err));
		bf_arena_reset(member->texts);
		member->text_bytes = 0;
		for (BfMemberPart part = 0; part < BF_MEMBER_PARTS; part++)
			bf_vector_set_null(&member->parts[part], bf_member_part_type(part), n);
		BF_TRY(read_member(r, member, err));
		member->row = row;
		bfi_wide_measure_room(&member->room, n, member->text_bytes);
	}
	*out = member->parts[m->wanted[i].part];
	return BF_OK;
}

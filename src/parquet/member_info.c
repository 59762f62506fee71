/*
 * The member columns of a row group, described for people; see members.h.
 */
#include "parquet/internal.h"

#include "base/map.h"
#include "json/choice.h"

#define INFOS_BYTES_MAX ((size_t) 1 << 30)

typedef struct Listing
{
	BfArena *arena;
	const BfParquetFile *file;
	BfParquetFile chunks;
	int64_t n_rows;
	BfCursor block;
	BfMap counted; /* the positions of presences */
	BfBuffer *infos;
} Listing;

static BfStatus
describe_values(Listing *l, int part, const BfiMemberPart *p, BfParquetChunkInfo *out, BfError *err)
{
	const BfType type = bf_member_part_type((BfMemberPart) part);
	BfiMemberPart copy = *p;

	if (!p->is_constant)
	{
		bfi_member_chunks_set(&l->chunks, &l->block, 0, part, p);
		return bf_parquet_chunk_info(&l->chunks, l->arena, 0, part, out, err);
	}
	BF_TRY_PTR(l->arena, copy.bytes.ptr, bf_arena_memdup(l->arena, p->bytes.ptr, p->bytes.len),
			   err);
	*out = (BfParquetChunkInfo){
		.physical_type = bfi_physical_name((int32_t) l->chunks.tree.leaves[part].physical),
		.codec = bfi_codec_name(0),
		.encodings = "CONSTANT",
		.has_min = true,
		.has_max = true,
		.min = bfi_member_constant(&copy, type),
		.max = bfi_member_constant(&copy, type)};
	return BF_OK;
}

static BfStatus
list_part(Listing *l, const char *path, int part, BfCursor *c, BfError *err)
{
	static const char *const names[BF_MEMBER_PARTS] = {"integer", "decimal", "string", "json"};
	BfParquetChunkInfo info;
	BfiMemberPart p;
	int64_t *n_sharing;

	BF_TRY(bfi_directory_part(l->file, c, l->n_rows, part, &p, err));
	BF_TRY(describe_values(l, part, &p, &info, err));
	BF_TRY_PTR(l->arena, info.path, bf_arena_printf(l->arena, "%s:%s", path, names[part]), err);
	info.n_values = l->n_rows;
	info.null_count = l->n_rows - p.n_values;
	/* The bounds of this part are not the numbers that they stand for. */
	if (part == BF_MEMBER_DECIMAL)
		info.has_min = info.has_max = false;
	if (part == BF_MEMBER_JSON)
		info.min.type = info.max.type = BF_TYPE(STRING);
	BF_TRY(bf_map_put_number(&l->counted, (int64_t) p.presence.at, 0, &n_sharing, err));
	if ((*n_sharing)++ == 0 &&
		(__builtin_add_overflow(info.compressed_bytes, p.presence.stored_bytes,
								&info.compressed_bytes) ||
		 __builtin_add_overflow(info.uncompressed_bytes, p.presence.bytes,
								&info.uncompressed_bytes)))
		BF_FAIL_AT(err, BF_ERR_CORRUPT, bf_cursor_offset(c), "a member has more than 2^63 bytes");
	return bf_buffer_append(l->infos, &info, sizeof info, err);
}

static BfStatus
list_node(Listing *l, const char *path, int depth, BfCursor *c, BfError *err)
{
	BfiMemberNode node;

	BF_TRY(bfi_directory_node(c, &node, err));
	BF_DATA(err, depth <= BF_CHOICE_DEPTH_MAX, bf_cursor_offset(c), "a member lies %d keys deep",
			depth);
	if (depth > 0)
		BF_TRY_PTR(l->arena, path,
				   bf_arena_printf(l->arena, "%s.%.*s", path, (int) node.name.len,
								   (const char *) node.name.ptr),
				   err);
	for (int part = 0; part < BF_MEMBER_PARTS; part++)
		if ((node.flags >> part & 1) != 0)
			BF_TRY(list_part(l, path, part, &node.parts, err));
	while (bf_cursor_left(&node.inside) > 0)
		BF_TRY(list_node(l, path, depth + 1, &node.inside, err));
	return BF_OK;
}

BfStatus
bf_parquet_member_infos(const BfParquetFile *f, BfArena *a, int32_t rg,
						const BfParquetChunkInfo **out, int32_t *n, BfError *err)
{
	Listing l = {.arena = a, .file = f, .n_rows = bf_parquet_row_group_rows(f, rg)};
	BfBuffer *room;

	bf_map_init(&l.counted, a, 0);
	BF_TRY(bf_buffer_new(a, f->limits.footer_bytes_max, &room, err));
	BF_TRY(bf_buffer_new(a, INFOS_BYTES_MAX, &l.infos, err));
	BF_TRY(bfi_member_chunks_new(a, f, 1, &l.chunks, err));
	for (int32_t field = 0; field < f->tree.schema.n_fields; field++)
	{
		BfCursor c;

		BF_TRY(bfi_directory_block(f, rg, field, room, &l.block, err));
		c = l.block;
		if (bf_cursor_left(&c) > 0)
			BF_TRY(list_node(&l, f->tree.schema.fields[field].name, 0, &c, err));
	}
	*out = (const void *) l.infos->data;
	*n = (int32_t) (l.infos->len / sizeof **out);
	return BF_OK;
}

BfStatus
bf_parquet_row_group_infos(const BfParquetFile *f, BfArena *a, int32_t rg, BfParquetChunkInfo **out,
						   int32_t *n, BfError *err)
{
	const int32_t n_leaves = bf_parquet_n_leaves(f);
	const BfParquetChunkInfo *members = NULL;
	BfParquetChunkInfo *columns;
	int32_t n_members = 0;

	BF_NEW(a, columns, n_leaves, err);
	for (int32_t leaf = 0; leaf < n_leaves; leaf++)
		BF_TRY(bf_parquet_chunk_info(f, a, rg, leaf, &columns[leaf], err));
	BF_TRY(bf_parquet_member_infos(f, a, rg, &members, &n_members, err));
	*n = n_leaves + n_members;
	BF_NEW(a, *out, *n, err);
	for (int32_t i = 0; i < *n; i++)
		(*out)[i] = i < n_leaves ? columns[i] : members[i - n_leaves];
	return BF_OK;
}

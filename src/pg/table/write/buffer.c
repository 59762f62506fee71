/*
 * pg/table/write/buffer.c: see modify.h.
 */
#include "pg/table/write/modify.h"

#include "utils/memutils.h"

#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/table/write/choices.h"
#include "vec/fill.h"

#define FEW_ROWS 16
#define ARENA_BYTES_MAX ((size_t) 4 << 30)
#define KEPT_BYTES_MAX ((size_t) 512 << 10)

static void
prepare_partitions(BifangBuffer *b, const BifangBinding *to)
{
	const BfIceMetadata *md = to->table.ice->metadata;
	const BfIceSpec *spec = bf_ice_spec(md, md->specs.default_id);

	if (spec == NULL || spec->n_fields == 0)
		return;
	for (int32_t i = 0; i < spec->n_fields; i++)
		if (spec->fields[i].transform.kind == BF_TRANSFORM_UNKNOWN ||
			bf_fields_find_around(to->target.schema->fields, to->n_cols,
								  spec->fields[i].source_id) < 0)
			ereport(ERROR,
					(errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
					 errmsg("lake table %s.%s is partitioned by an unknown transform \"%s\"",
							to->table.row.ns, to->table.row.name, spec->fields[i].transform_text)));
	BIFANG_CALL(bf_partition_groups_new, b->arena, spec, to->target.schema, &b->groups);
}

static BifangBuffer *
new_buffer(const BifangBinding *to)
{
	MemoryContext cxt =
		AllocSetContextCreate(CurrentMemoryContext, "bifang insert buffer", ALLOCSET_SMALL_SIZES);
	MemoryContext old = MemoryContextSwitchTo(cxt);
	BifangBuffer *b = palloc(sizeof *b);

	*b = (BifangBuffer){.cxt = cxt, .room = FEW_ROWS};
	b->row_cxt = AllocSetContextCreate(cxt, "bifang insert values", ALLOCSET_DEFAULT_SIZES);
	b->arena = bifang_arena(cxt, "insert batch", ARENA_BYTES_MAX);
	b->bytes = bifang_arena(cxt, "insert strings", ARENA_BYTES_MAX);
	bifang_choices_check(&to->table, NULL);
	prepare_partitions(b, to);
	/* Room for a few rows: clearing that for a full batch takes longer than a small transaction. */
	BIFANG_CALL(bf_fill_batch_new, b->arena, to->target.schema->fields, to->n_cols, FEW_ROWS,
				&b->batch);
	MemoryContextSwitchTo(old);
	return b;
}

BifangBuffer *
bifang_buffer_take(const BifangBinding *to)
{
	BifangBuffer *b = *to->spare;

	Assert(to->cols != NULL);
	if (b == NULL)
		return new_buffer(to);
	*to->spare = NULL;
	MemoryContextSetParent(b->cxt, CurrentMemoryContext);
	return b;
}

pg_noinline void
bifang_buffer_make_room(BifangBuffer *b)
{
	for (BfVector *v = b->batch->cols; v < b->batch->cols + b->batch->n_cols; v++)
		if (v->storage != BF_STORE_NESTED)
			BIFANG_CALL(bf_fill_reserve, b->arena, v, BF_BATCH_ROWS);
	b->room = BF_BATCH_ROWS;
}

bool
bifang_buffer_add(BifangBuffer *b, const BifangBinding *to, const TupleTableSlot *slot)
{
	MemoryContext old = MemoryContextSwitchTo(b->row_cxt);
	int32 row = b->batch->n_rows;

	Assert(row < BF_BATCH_ROWS);
	if (row == b->room)
		bifang_buffer_make_room(b);
	for (int i = 0; i < to->n_cols; i++)
	{
		const BifangColumnIn *c = &to->cols[i];
		bool is_null =
			c->attnum == 0 ? c->field->write_default == NULL : slot->tts_isnull[c->attnum - 1];

		if (is_null && c->field->required)
			ereport(ERROR,
					(errcode(ERRCODE_NOT_NULL_VIOLATION),
					 errmsg("null value in column \"%s\" of lake table %s.%s, which requires one",
							c->name, to->table.row.ns, to->table.row.name)));
		bifang_in_store(c, &b->batch->cols[i], row,
						c->attnum == 0 ? (Datum) 0 : slot->tts_values[c->attnum - 1], is_null,
						b->bytes);
	}
	MemoryContextSwitchTo(old);
	b->batch->n_rows++;
	return bifang_buffer_is_full(b);
}

void
bifang_buffer_clear(BifangBuffer *b)
{
	b->batch->n_rows = 0;
	bf_arena_reset(b->bytes);
	MemoryContextReset(b->row_cxt);
}

void
bifang_buffer_leave(BifangBuffer *b, const BifangBinding *to)
{
	Assert(b->batch->n_rows == 0);
	if (*to->spare != NULL || bf_arena_bytes(b->arena) + bf_arena_bytes(b->bytes) > KEPT_BYTES_MAX)
		return;
	MemoryContextSetParent(b->cxt, GetMemoryChunkContext(to->spare));
	*to->spare = b;
}

/*
 * pg/join/build.c: fills the table of a join from its source; see pipeline.h.
 */
#include "pg/join/internal.h"

#include "miscadmin.h"

#include "pg/server/error.h"
#include "pg/server/host.h"

/* So small a table takes no more than the buffers of a batch do, whatever the limit says. */
#define BYTES_MIN ((size_t) 256 << 10)

void
bifang_build_begin(BifangBuild *b, const List *join, const List *children, MemoryContext table_cxt)
{
	const List *source = bifang_spec_list(join, BIFANG_JOIN_SOURCE);
	const int n = list_length(bifang_spec_list(source, BIFANG_SPEC_RESULTS));
	const int n_keys = list_length(bifang_spec_list(join, BIFANG_JOIN_KEYS));
	const int kind = bifang_spec_int(join, BIFANG_JOIN_KIND);
	BfError err = {0};

	bifang_join_source_begin(&b->source, source, children, n, n_keys);
	bifang_join_source_ready(&b->source);
	BIFANG_CHECK(bf_join_table_new(bifang_arena(table_cxt, "join", BIFANG_ARENA_MAX_SCAN),
								   b->source.kinds, n, n_keys, &b->table, &err),
				 &err);
	b->table->keys_suffice = (kind == BF_JOIN_SEMI || kind == BF_JOIN_ANTI) &&
							 bifang_spec_list(join, BIFANG_JOIN_ON) == NIL;
	b->table->notes_matches = kind == BF_JOIN_RIGHT || kind == BF_JOIN_FULL;
	b->rows_expected = bifang_spec_int(join, BIFANG_JOIN_ROWS);
	b->hints = bifang_spec_int(join, BIFANG_JOIN_HINTS);
}

static uint32
passes_for(const BfJoinTable *t, int64 rows, size_t text_bytes)
{
	return bf_join_table_passes(t, rows, text_bytes, Max(get_hash_memory_limit(), BYTES_MIN));
}

void
bifang_build_open(BifangBuild *b)
{
	b->table->passes = passes_for(b->table, (int64) b->rows_expected, 0);
	bifang_join_source_open(
		&b->source, (b->hints & BIFANG_HINT_LARGE) != 0 ? bifang_side_parts(b->table->passes) : 1);
}

void
bifang_build_read(BifangBuild *b, bool in_order)
{
	bifang_join_source_read(&b->source, in_order);
	b->table->passes = passes_for(b->table, b->source.side->rows, b->source.side->text_bytes);
}

void
bifang_build_fill(BifangBuild *b, uint32 pass)
{
	BfJoinTable *t = b->table;
	const BfLane *lanes;
	BfError err = {0};
	int32 n;

	t->pass = pass;
	BIFANG_CHECK(bf_join_table_clear(t, b->source.side->rows / t->passes, &err), &err);
	bifang_side_seek(b->source.side, pass, t->passes);
	while ((n = bifang_side_read(b->source.side, &lanes)) > 0)
		BIFANG_CHECK(bf_join_table_add(t, lanes, lanes + t->n_columns, n, &err), &err);
	if (t->passes == 1)
		bifang_side_free(&b->source.side);
	b->rows_max = Max(b->rows_max, t->n - 1);
	BIFANG_CHECK(bf_join_table_finish(t, &err), &err);
}

void
bifang_build_drop(BifangBuild *b)
{
	BfError err = {0};

	bifang_side_free(&b->source.side);
	BIFANG_CHECK(bf_join_table_clear(b->table, 0, &err), &err);
	BIFANG_CHECK(bf_join_table_finish(b->table, &err), &err);
}

/*
 * lake/write/partition_groups.c: see partition_groups.h.
 *
 * Rows are numbered by group over a hash table of their partitions' keys, then put in order of
 * groups by counting.
 */
#include "lake/write/partition_groups.h"

#include "base/map.h"
#include "lake/write/partitions.h"

#define KEY_BYTES_MAX ((size_t) 1 << 30)

struct BfPartitionGroups
{
	const BfIceSpec *spec;
	const BfSchema *schema;
	BfBuffer *keys; /* partitions as bytes, row after row */
	BfValue *values;
	int32_t n_groups;
	size_t key_at[BF_BATCH_ROWS + 1];
	BfMap numbers; /* partition -> its group */
	int32_t group_of_row[BF_BATCH_ROWS];
	int32_t end[BF_BATCH_ROWS + 1]; /* one past each group's last row in `ordered` */
	int32_t ordered[BF_BATCH_ROWS];
};

BfStatus
bf_partition_groups_new(BfArena *a, const BfIceSpec *spec, const BfSchema *schema,
						BfPartitionGroups **out, BfError *err)
{
	const BfHost *host = bf_arena_host(a);
	BfPartitionGroups *g;
	uint64_t seed;

	BF_ASSERT(spec->n_fields > 0);
	BF_NEW_RAW(a, g, 1, err);
	g->spec = spec;
	g->schema = schema;
	BF_TRY(bf_buffer_new(a, KEY_BYTES_MAX, &g->keys, err));
	BF_TRY(host->random(host, &seed, sizeof seed, err));
	bf_map_init(&g->numbers, a, seed);
	BF_NEW(a, g->values, spec->n_fields, err);
	*out = g;
	return BF_OK;
}

/* Numbers the rows' partitions in order of appearance. */
static BfStatus
number_rows(BfPartitionGroups *g, const BfBatch *batch, BfError *err)
{
	int32_t n_groups = 0;

	g->keys->len = 0;
	g->key_at[0] = 0;
	for (int32_t row = 0; row < batch->n_rows; row++)
	{
		BF_TRY(bf_partition_of_row(g->spec, g->schema, batch, row, g->values, g->keys, err));
		for (int32_t i = 0; i < g->spec->n_fields; i++)
			BF_TRY(
				bf_transform_check_result(g->spec->fields[i].transform, &g->values[i], true, err));
		g->key_at[row + 1] = g->keys->len;
	}
	/* Only now are the keys where they stay. */
	bf_map_clear(&g->numbers);
	for (int32_t row = 0; row < batch->n_rows; row++)
	{
		const uint8_t *key = g->keys->data + g->key_at[row];
		size_t len = g->key_at[row + 1] - g->key_at[row];
		int64_t *number;

		BF_TRY(bf_map_put_borrowed(&g->numbers, key, len, bf_map_hash(&g->numbers, key, len),
								   n_groups, &number, err));
		BF_ASSERT(*number <= n_groups && n_groups <= row);
		g->group_of_row[row] = (int32_t) *number;
		n_groups += *number == n_groups;
	}
	g->n_groups = n_groups;
	return BF_OK;
}

BfStatus
bf_partition_groups_split(BfPartitionGroups *g, const BfBatch *batch, int32_t *n_groups,
						  BfError *err)
{
	const int32_t n_rows = batch->n_rows;
	int32_t *end = g->end;

	BF_ASSERT(n_rows > 0 && n_rows <= BF_BATCH_ROWS);
	BF_TRY(number_rows(g, batch, err));
	*n_groups = g->n_groups;
	end[0] = n_rows;
	if (g->n_groups == 1)
		return BF_OK;
	memset(end, 0, sizeof *end * (size_t) (g->n_groups + 1));
	for (int32_t row = 0; row < n_rows; row++)
		end[g->group_of_row[row] + 1]++;
	for (int32_t i = 0; i < g->n_groups; i++)
		end[i + 1] += end[i];
	for (int32_t row = 0; row < n_rows; row++)
		g->ordered[end[g->group_of_row[row]]++] = row;
	BF_ASSERT(end[g->n_groups - 1] == n_rows);
	return BF_OK;
}

const int32_t *
bf_partition_group(const BfPartitionGroups *g, int32_t group, int32_t *n)
{
	const int32_t first = group > 0 ? g->end[group - 1] : 0;

	BF_ASSERT(group < g->n_groups && first < g->end[group]);
	*n = g->end[group] - first;
	return g->n_groups > 1 ? g->ordered + first : NULL;
}

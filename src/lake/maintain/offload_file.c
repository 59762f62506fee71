/*
 * lake/maintain/offload_file.c: see offload_file.h.
 */
#include "lake/maintain/offload_file.h"

#include "lake/write/offload_rows.h"
#include "io/source.h"
#include "log/ledger/live.h"

#define SCHEMA_BYTES_MAX ((size_t) 16 << 20)

/* *out is NULL if nothing can be said of the rows. */
static BfStatus
rows_of(BfArena *a, const char *schema_json, int32_t key_id, BfOffloadRows **out, BfError *err)
{
	BfError failure = {0};
	BfStatus status;

	BF_NEW(a, *out, 1, err);
	status = bf_exec_offload_rows(a, schema_json, key_id, *out, &failure);
	if (status != BF_OK)
		*out = NULL;
	if (status != BF_ERR_NOMEM && status != BF_ERR_CANCEL && status != BF_ERR_HOST)
		return BF_OK;
	*err = failure;
	return status;
}

BfStatus
bf_offload_copy(BfArena *a, const BfOffloadCopy *c, int64_t *bytes, BfError *err)
{
	const BfLogTail *tail = c->tail;
	const char *json = tail != NULL ? tail->schema_json : NULL;
	BfOffloadRows *rows;

	if (json == NULL)
	{
		const char *path;
		BfView schema;

		BF_TRY_PTR(a, path, bf_arena_printf(a, "%s/schema.json", c->live_dir), err);
		BF_TRY(bf_source_read_all(a, path, SCHEMA_BYTES_MAX, NULL, &schema, err));
		BF_TRY_PTR(a, json, bf_arena_strndup(a, (const char *) schema.ptr, schema.len), err);
	}
	if (tail != NULL && !c->keeps_batches)
		BF_TRY(bf_tail_merged(a, tail, c->n_entries, BF_MERGE_FOR_SIZE, &tail, err));
	BF_TRY(rows_of(a, json, c->key_id, &rows, err));
	return bf_offload_write_shown(a, c->live_dir, tail, c->n_entries, json, rows, c->store, c->path,
								  bytes, err);
}

int64_t
bf_offload_entries_to_copy(int64_t end_entry, BfRangeSet lost)
{
	if (lost.n == 1 && lost.ranges[0].last == end_entry - 1)
		return lost.ranges[0].first;
	return lost.n > 0 ? -1 : end_entry;
}

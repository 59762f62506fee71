/*
 * lake/maintain/loaded_files.c: see loaded_files.h.
 */
#include "lake/maintain/loaded_files.h"

#include "base/minmax.h"
#include "base/sort.h"
#include "iceberg/spec/shared.h"
#include "iceberg/table/boundary.h"
#include "iceberg/table/outdated.h"
#include "io/publish.h"

#define COPY_BYTES ((int64_t) 8 << 20)

static BfStatus
was_on_main(BfArena *a, const BfIceTable *t, int64_t ledger_id, bool *was, BfError *err)
{
	const BfArenaMark mark = bf_arena_mark(a);

	*was = false;
	for (int32_t i = 0; i < t->metadata->snapshots.n && !*was; i++)
	{
		const BfIceSnapshot *s = &t->metadata->snapshots.all[i];
		BfCoverage covered;

		if (bf_ice_summary(s, BF_ICE_COVERED_PARQUET) == NULL)
			continue;
		BF_TRY(bf_ice_covered_parquet(a, t, s, &covered, err));
		*was = bf_coverage_of(&covered, ledger_id)->n > 0;
		bf_arena_rewind(a, mark);
	}
	return BF_OK;
}

BfStatus
bf_load_can_move(BfArena *a, const BfIceTable *t, int64_t ledger_id, int32_t schema_id, bool *out,
				 BfError *err)
{
	bool was;

	BF_TRY(was_on_main(a, t, ledger_id, &was, err));
	*out = !was && !bf_ice_schema_is_outdated(bf_ice_schema(t->metadata, schema_id), t->schema);
	return BF_OK;
}

BfStatus
bf_loaded_file_can_move(BfArena *a, const BfIceTable *t, const BfInput *input,
						const BfRows *deleted, const BfIceLoadedFile *f, bool *out, BfError *err)
{
	const BfRangeSet *wanted = &input->ranges;
	BfStoreInfo info;
	int32_t at;

	*out = false;
	BF_SEARCH(int32_t, at, wanted->n, i, wanted->ranges[i].last < f->entries.last);
	if (at == wanted->n || wanted->ranges[at].first > f->entries.first ||
		f->is.spec_id != input->file->spec_id ||
		bf_rows_from(deleted, (uint64_t) f->entries.first) !=
			bf_rows_from(deleted, (uint64_t) f->entries.last + 1))
		return BF_OK;
	/* The table's store would first write the drafts that wait in its outbox. */
	BF_TRY(
		bf_store_stat(a, f->is.path[0] == '/' ? NULL : t->location.store, f->is.path, &info, err));
	*out = info.file.kind != BF_PATH_MISSING && info.file.size == f->is.file_size;
	return BF_OK;
}

BfStatus
bf_loaded_file_copy(BfArena *a, const BfIceTable *t, const BfIceNewFile *f, const char *to,
					BfError *err)
{
	BfSource *source;
	BfPublish *copy;
	uint8_t *bytes;

	BF_NEW_RAW(a, bytes, BF_MIN(f->file_size, COPY_BYTES), err);
	BF_TRY(bf_source_open_file(a, bf_ice_file(t, f->path, f->file_size), NULL, &source, err));
	BF_TRY(bf_publish_begin(a, t->location.store, to, &copy, err));
	for (int64_t at = 0; at < f->file_size; at += COPY_BYTES)
	{
		size_t n = (size_t) BF_MIN(f->file_size - at, COPY_BYTES);

		BF_TRY(bf_check_cancel(bf_arena_host(a), err));
		BF_TRY(bf_source_read(source, at, bytes, n, err));
		BF_TRY(bf_publish_write(copy, bytes, n, err));
	}
	return bf_publish_finish(copy, err);
}

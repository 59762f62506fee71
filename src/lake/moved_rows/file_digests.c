/*
 * lake/moved_rows/file_digests.c: see file_digests.h.
 */
#include "lake/moved_rows/file_digests.h"

#include "base/map.h"
#include "io/identity.h"
#include "scan/data_file.h"

/* The rows of an undelivered file get other ids when its snapshot is rebased. */
BfStatus
bf_file_digest_record(BfArena *a, const BfIceTable *t, const BfIcePlan *plan,
					  const BfDigestScheme *scheme, const BfIceDataFile *f, int64_t seen,
					  BfDigestRecord *out, BfError *err)
{
	BfDigestRecord r = {.scheme = *scheme,
						.has_values = true,
						.shape = bf_digest_shape(t->schema, scheme->last_id),
						.seen = seen,
						.file_sequence = f->file_sequence_number};
	BfBuffer *text;

	if (scheme->kind == BF_DIGEST_VALUES && f->first_row_id >= 0 && f->file_sequence_number <= seen)
		r.scheme.kind = BF_DIGEST_ROW_ID;
	BF_TRY(bf_buffer_new(a, BF_SCAN_METADATA_BYTES_MAX, &text, err));
	BF_TRY(bf_coverage_format(&plan->covered_parquet, text, err));
	BF_TRY(bf_buffer_u8(text, 0, err));
	r.covered = (const char *) text->data;
	*out = r;
	return BF_OK;
}

static BfStatus
read_file(BfArena *a, BfArena *scratch, const BfIceTable *t, const BfIceDataFile *f,
		  const BfDigestRequest *what, BfDigestedRows *out, BfError *err)
{
	BfProjection *columns;
	BfRowFilter *filter;
	BfRangeSet *ranges;
	BfReader *reader;

	BF_NEW(scratch, columns, 1, err);
	BF_NEW(scratch, filter, 1, err);
	BF_TRY(bf_digest_columns(scratch, what, t->schema, columns, err));
	if (what->rows != NULL)
	{
		BF_NEW(scratch, ranges, 1, err);
		BF_TRY(bf_scan_ranges_around(scratch, what->rows, ranges, err));
		filter->rows = ranges;
	}
	BF_TRY(bf_scan_data_file_filtered(scratch, t, f, columns, filter, &reader, err));
	return bf_digests_read(a, what, columns, reader, out, err);
}

/* The file's name, and two hashes of all else that decides the result. */
static BfStatus
stash_key(BfArena *a, const BfIceTable *t, const BfIceDataFile *f, const BfDigestRequest *what,
		  BfStashKey *out, BfError *err)
{
	const int64_t numbers[] = {what->values, what->first_row_id, what->n_identities,
							   (int64_t) bf_digest_shape(t->schema, INT32_MAX)};
	BfBuffer *asked;
	const char *name;

	BF_TRY(bf_buffer_new(a, BF_SCAN_METADATA_BYTES_MAX, &asked, err));
	BF_TRY(bf_buffer_append(asked, numbers, sizeof numbers, err));
	BF_TRY(bf_buffer_append(asked, what->scheme, sizeof *what->scheme, err));
	if (what->identities != NULL)
		BF_TRY(bf_buffer_append(asked, what->identities,
								sizeof *what->identities * (size_t) what->n_identities, err));
	if (what->rows != NULL)
		BF_TRY(bf_rows_write(what->rows, asked, err));
	BF_TRY_PTR(a, name,
			   bf_arena_printf(a, "row digests %s",
							   bf_file_key_name(t->location.store, f->path, &(BfFileKey){0})),
			   err);
	*out = (BfStashKey){{(const uint8_t *) name, (uint32_t) strlen(name)},
						{(int64_t) bf_hash(1, asked->data, asked->len),
						 (int64_t) bf_hash(2, asked->data, asked->len), f->file_size}};
	return BF_OK;
}

static BfStatus
read_shared(BfArena *a, BfArena *scratch, BfStash *stash, const BfIceTable *t,
			const BfIceDataFile *f, const BfDigestRequest *what, BfDigestedRows *out, BfError *err)
{
	BfStashKey key;
	int64_t bytes;

	BF_TRY(stash_key(scratch, t, f, what, &key, err));
	bytes = bf_stash_get(stash, &key, 0, NULL, 0);
	if (bytes >= 0)
	{
		out->n = bytes / (int64_t) sizeof *out->all;
		BF_NEW(a, out->all, out->n, err);
		if (bf_stash_get(stash, &key, 0, out->all, (size_t) bytes) == bytes)
			return BF_OK;
	}
	BF_TRY(read_file(a, scratch, t, f, what, out, err));
	bf_stash_put(
		stash, &key,
		&(BfView){(const uint8_t *) out->all, (uint32_t) ((size_t) out->n * sizeof *out->all)}, 1);
	return BF_OK;
}

BfStatus
bf_file_digests(BfArena *a, const BfIceTable *t, const BfIceDataFile *f, BfDigestRequest what,
				BfStash *shared, BfDigestedRows *out, BfError *err)
{
	BfArena *scratch;
	BfStatus status;

	BF_TRY_PTR(a, scratch,
			   bf_arena_new(bf_arena_host(a), "digested rows", BF_SCAN_READER_BYTES_MAX), err);
	what.first_row_id = f->first_row_id;
	status = shared != NULL ? read_shared(a, scratch, shared, t, f, &what, out, err)
							: read_file(a, scratch, t, f, &what, out, err);
	bf_arena_free(scratch);
	return status;
}

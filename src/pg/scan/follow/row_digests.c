/*
 * pg/scan/follow/row_digests.c: the row digests of a data file; see follow.h.
 */
#include "pg/scan/follow/follow.h"

#include "base/map.h"
#include "io/identity.h"
#include "pg/catalog/key/declared.h"
#include "pg/server/host.h"
#include "pg/server/stashes.h"
#include "scan/data_file.h"

/* Rows that are nearer to each other are read as one range. */
#define GAP_ROWS 1024
#define CONTAINER_ROWS 65536

StaticAssertDecl(BF_DIGEST_KEY_MAX >= BF_ICE_IDENTIFIER_MAX, "a scheme has room for any key");

BfDigestScheme
bifang_digest_scheme(int64 table_id, const BfSchema *schema, Snapshot snap)
{
	BfDigestScheme scheme = {.kind = BF_DIGEST_VALUES, .last_id = bf_digest_last_id(schema)};
	BifangKey key;

	if (!bifang_key_find(table_id, snap, &key) || !bifang_key_resolve(&key, schema))
		return scheme;
	scheme.kind = BF_DIGEST_KEY;
	scheme.n_key = key.is.n;
	memcpy(scheme.key_ids, key.is.ids, sizeof *key.is.ids * (Size) key.is.n);
	return scheme;
}

/* The rows of an undelivered file get other ids when its snapshot is rebased. */
BfDigestRecord
bifang_digest_record(const BifangLake *lake, const BfDigestScheme *scheme, const BfIceDataFile *f,
					 int64 seen)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "coverage", BIFANG_ARENA_MAX_METADATA);
	BfDigestRecord r = {.scheme = *scheme,
						.has_values = true,
						.shape = bf_digest_shape(lake->table->schema, scheme->last_id),
						.seen = seen,
						.file_sequence = f->file_sequence_number};
	BfBuffer *text;
	BfError err = {0};

	if (scheme->kind == BF_DIGEST_VALUES && f->first_row_id >= 0 && f->file_sequence_number <= seen)
		r.scheme.kind = BF_DIGEST_ROW_ID;
	BIFANG_CHECK(bf_buffer_new(a, BIFANG_ARENA_MAX_METADATA, &text, &err), &err);
	BIFANG_CHECK(bf_coverage_format(&lake->plan->covered_parquet, text, &err), &err);
	r.covered = text->len == 0 ? "" : pnstrdup((const char *) text->data, text->len);
	bifang_arena_free(a);
	return r;
}

static BfStatus
reach_row(void *arg, uint64_t row, BfError *err)
{
	BfRangeSet *set = arg;

	if (set->n == 0 || (int64) row > set->ranges[set->n - 1].last + GAP_ROWS)
		set->ranges[set->n++].first = (int64) row;
	set->ranges[set->n - 1].last = (int64) row;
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
		BF_NEW(scratch, ranges->ranges, (size_t) what->rows->n * (CONTAINER_ROWS / GAP_ROWS), err);
		BF_TRY(bf_rows_visit(what->rows, reach_row, ranges, err));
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
	const int64 numbers[] = {what->values, what->first_row_id, what->n_identities,
							 (int64) bf_digest_shape(t->schema, PG_INT32_MAX)};
	BfBuffer *asked;
	const char *name;

	BF_TRY(bf_buffer_new(a, BIFANG_ARENA_MAX_METADATA, &asked, err));
	BF_TRY(bf_buffer_append(asked, numbers, sizeof numbers, err));
	BF_TRY(bf_buffer_append(asked, what->scheme, sizeof *what->scheme, err));
	if (what->identities != NULL)
		BF_TRY(bf_buffer_append(asked, what->identities,
								sizeof *what->identities * (size_t) what->n_identities, err));
	if (what->rows != NULL)
		BF_TRY(bf_rows_write(what->rows, asked, err));
	BF_TRY_PTR(a, name,
			   bf_arena_printf(a, "marks %s",
							   bf_file_key_name(t->location.store, f->path, &(BfFileKey){0})),
			   err);
	*out = (BfStashKey){{(const uint8 *) name, (uint32) strlen(name)},
						{(int64) bf_hash(1, asked->data, asked->len),
						 (int64) bf_hash(2, asked->data, asked->len), f->file_size}};
	return BF_OK;
}

static BfStatus
read_shared(BfArena *a, BfArena *scratch, BfStash *stash, const BfIceTable *t,
			const BfIceDataFile *f, const BfDigestRequest *what, BfDigestedRows *out, BfError *err)
{
	BfStashKey key;
	int64 bytes;

	BF_TRY(stash_key(scratch, t, f, what, &key, err));
	bytes = bf_stash_get(stash, &key, 0, NULL, 0);
	if (bytes >= 0)
	{
		out->n = bytes / (int64) sizeof *out->all;
		BF_NEW(a, out->all, out->n, err);
		if (bf_stash_get(stash, &key, 0, out->all, (size_t) bytes) == bytes)
			return BF_OK;
	}
	BF_TRY(read_file(a, scratch, t, f, what, out, err));
	bf_stash_put(stash, &key,
				 &(BfView){(const uint8 *) out->all, (uint32) ((size_t) out->n * sizeof *out->all)},
				 1);
	return BF_OK;
}

BfStatus
bifang_digests_of_file(BfArena *a, const BfIceTable *t, const BfIceDataFile *f,
					   BfDigestRequest what, bool shares, BfDigestedRows *out, BfError *err)
{
	BfArena *scratch = bifang_arena(CurrentMemoryContext, "marked rows", BIFANG_ARENA_MAX_SCAN);
	BfStash *stash = shares ? bifang_stash(BIFANG_STASH_PREDICATES) : NULL;
	BfStatus status;

	what.first_row_id = f->first_row_id;
	status = stash != NULL ? read_shared(a, scratch, stash, t, f, &what, out, err)
						   : read_file(a, scratch, t, f, &what, out, err);
	bifang_arena_free(scratch);
	return status;
}

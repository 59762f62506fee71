/*
 * lake/inspect/lake.c: see lake.h.
 */
#include "lake/inspect/lake.h"

#include "base/ascii.h"
#include "base/sort.h"
#include "read/readers/parquet_reader.h"
#include "iceberg/table/private.h"

static const BfLedgerExtent *
ledger_of(const BfLakeCheck *c, int64_t id)
{
	int32_t at;

	BF_SEARCH(int32_t, at, c->n_ledgers, i, c->ledgers[i].id < id);
	return at < c->n_ledgers && c->ledgers[at].id == id ? &c->ledgers[at] : NULL;
}

static BfStatus
outside_parquet(BfLakeCheck *c, int64_t id, const BfRangeSet *entries, BfRangeSet *out,
				BfError *err)
{
	return bf_rangeset_subtract(c->scratch, entries, bf_coverage_of(&c->audit.parquet, id), out,
								err);
}

/* ---- files ---- */

static BfStatus
check_logical_file(BfLakeCheck *c, const BfIceAuditFile *f, BfError *err)
{
	BfRangeSet rest;

	if (ledger_of(c, f->log->ledger_id) != NULL)
		return BF_OK;
	BF_TRY(outside_parquet(c, f->log->ledger_id, &f->log->ranges, &rest, err));
	if (rest.n == 0)
		return BF_OK;
	return bf_findings_add(&c->findings, err, "error", bf_ledger_subject(f->log->ledger_id).text,
						   "dangling: named by \"%s\" but not a ledger of this database", f->path);
}

static BfStatus
check_file(void *arg, const BfIceAuditFile *f, BfError *err)
{
	BfLakeCheck *c = arg;
	const char *subject = f->content != BF_ICE_DATA ? "delete file" : "data file";
	BfStoreInfo info;

	bf_arena_reset(c->scratch);
	if (f->log != NULL)
		return check_logical_file(c, f, err);
	BF_TRY(bf_store_stat(c->scratch, c->table->location.store, f->path, &info, err));
	if (info.file.kind != BF_PATH_FILE)
		return bf_findings_add(&c->findings, err, "error", subject, "lost: \"%s\" does not exist",
							   f->path);
	if (f->file_size <= 0 || info.file.size == f->file_size)
		return BF_OK;
	return bf_findings_add(&c->findings, err, "error", subject,
						   "lost: \"%s\" has %lld bytes, the manifest says %lld", f->path,
						   (long long) info.file.size, (long long) f->file_size);
}

/* ---- entries ---- */

/* Entries that a logical file shares with Parquet are read from Parquet alone. */
static BfStatus
check_overlaps(BfLakeCheck *c, BfError *err)
{
	const BfCoverage *twice = &c->audit.twice;

	if (c->audit.n_doubled > 0)
		BF_TRY(bf_findings_add(&c->findings, err, "error", "data file",
							   "overlap: \"%s\" is named twice; there are %lld such names",
							   c->audit.doubled, (long long) c->audit.n_doubled));
	for (int32_t i = 0; i < twice->n; i++)
		BF_TRY(bf_findings_add(&c->findings, err, "error",
							   bf_ledger_subject(twice->items[i].ledger_id).text,
							   "overlap: entries %s are named by two logical files",
							   bf_ranges_text(&twice->items[i].ranges).text));
	return BF_OK;
}

static BfStatus
check_beyond(BfLakeCheck *c, const BfLedgerExtent *l, const BfRangeSet *covered, BfError *err)
{
	BfRange all = {0, l->end_entry - 1};
	const BfRangeSet have = {l->end_entry > 0 ? 1 : 0, &all};
	BfRangeSet beyond;

	BF_ASSERT(l->end_entry >= 0);
	BF_TRY(bf_rangeset_subtract(c->scratch, covered, &have, &beyond, err));
	if (beyond.n == 0)
		return BF_OK;
	return bf_findings_add(&c->findings, err, "error", bf_ledger_subject(l->id).text,
						   "beyond: entries %s are covered but the end is %lld",
						   bf_ranges_text(&beyond).text, (long long) l->end_entry);
}

static BfStatus
check_dangling(BfLakeCheck *c, int64_t id, const BfRangeSet *covered, BfError *err)
{
	BfRangeSet rest;

	BF_TRY(outside_parquet(c, id, covered, &rest, err));
	if (rest.n == 0)
		return BF_OK;
	return bf_findings_add(
		&c->findings, err, "error", bf_ledger_subject(id).text,
		"dangling: entries %s are covered but it is not a ledger of this database",
		bf_ranges_text(&rest).text);
}

BfStatus
bf_inspect_lake(BfLakeCheck *c, BfError *err)
{
	const BfCoverage *covered = &c->audit.covered;

	BF_TRY(bf_ice_audit(c->findings.arena, c->table, check_file, c, &c->audit, err));
	BF_TRY(check_overlaps(c, err));
	for (int32_t i = 0; i < covered->n; i++)
	{
		const int64_t id = covered->items[i].ledger_id;
		const BfLedgerExtent *l = ledger_of(c, id);

		BF_TRY(bf_check_cancel(bf_arena_host(c->scratch), err));
		bf_arena_reset(c->scratch);
		BF_TRY(l != NULL ? check_beyond(c, l, &covered->items[i].ranges, err)
						 : check_dangling(c, id, &covered->items[i].ranges, err));
	}
	return BF_OK;
}

/* ---- other engines ---- */

typedef struct Refused
{
	BfLakeCheck *check;
	bool (*is_ours)(const char *name);
	int64_t n_files;
	const char *path; /* of the first such file */
	const char *encoding;
} Refused;

/* Returns an encoding of the chunk that Iceberg's vectorized reader lacks in some version from 1.9
 * on, or NULL. */
static const char *
refused_encoding(const BfParquetChunkInfo *chunk)
{
	static const char *const names[] = {"DELTA_BINARY_PACKED", "DELTA_BYTE_ARRAY",
										"DELTA_LENGTH_BYTE_ARRAY", "BYTE_STREAM_SPLIT"};

	for (size_t i = 0; i < sizeof names / sizeof *names; i++)
		if (strstr(chunk->encodings, names[i]) != NULL)
			return names[i];
	/* RLE is listed for the levels of every column, so it is the absence of PLAIN that tells. */
	if (strcmp(chunk->physical_type, "BOOLEAN") == 0 && strstr(chunk->encodings, "PLAIN") == NULL)
		return "RLE";
	return NULL;
}

static BfStatus
find_encoding(BfArena *a, BfFileRef ref, const char **out, BfError *err)
{
	BfParquetFile *file;

	BF_TRY(bf_exec_parquet_open(a, ref, NULL, &file, err));
	for (int32_t group = 0; *out == NULL && group < bf_parquet_n_row_groups(file); group++)
		for (int32_t leaf = 0; *out == NULL && leaf < bf_parquet_n_leaves(file); leaf++)
		{
			BfArenaMark mark = bf_arena_mark(a);
			BfParquetChunkInfo chunk;

			BF_TRY(bf_check_cancel(bf_arena_host(a), err));
			BF_TRY(bf_parquet_chunk_info(file, a, group, leaf, &chunk, err));
			*out = refused_encoding(&chunk);
			bf_arena_rewind(a, mark);
		}
	return BF_OK;
}

/* A file that cannot be opened is a finding of bf_inspect_lake(). */
static BfStatus
check_encoding(void *arg, const BfIceAuditFile *f, BfError *err)
{
	Refused *r = arg;
	BfLakeCheck *c = r->check;
	const char *encoding = NULL;
	BfStatus status;

	if (f->log != NULL || f->content != BF_ICE_DATA || !r->is_ours(strrchr(f->path, '/') + 1))
		return BF_OK;
	bf_arena_reset(c->scratch);
	status =
		find_encoding(c->scratch, bf_ice_file(c->table, f->path, f->file_size), &encoding, err);
	bf_arena_reset(c->scratch);
	if (status == BF_ERR_CANCEL || status == BF_ERR_NOMEM || status == BF_ERR_HOST)
		return status;
	bf_error_clear(err);
	if (encoding != NULL && r->n_files++ == 0)
	{
		r->encoding = encoding;
		BF_TRY_PTR(c->findings.arena, r->path, bf_arena_strdup(c->findings.arena, f->path), err);
	}
	return BF_OK;
}

/* Release 0.2 wrote such encodings by default. A table that asks for them knows its readers. */
BfStatus
bf_inspect_encodings(BfLakeCheck *c, bool (*is_ours)(const char *name), const char *table_sql,
					 BfError *err)
{
	const char *asked = bf_ice_property(c->table->metadata, "write.parquet.encodings");
	Refused r = {.check = c, .is_ours = is_ours};
	BfIceAudit ignored;

	if (asked != NULL && (bf_ascii_same(asked, "delta") || bf_ascii_same(asked, "all")))
		return BF_OK;
	BF_TRY(bf_ice_audit(c->findings.arena, c->table, check_encoding, &r, &ignored, err));
	if (r.n_files == 0)
		return BF_OK;
	return bf_findings_add(
		&c->findings, err, "warning", "data file",
		"encoding: Spark's Iceberg reader refuses %lld of the data files; write them "
		"again with bifang.optimize(%s, rewrite => 'all'); \"%s\" has %s",
		(long long) r.n_files, table_sql, r.path, r.encoding);
}

BfStatus
bf_inspect_private_branch(BfLakeCheck *c, BfError *err)
{
	const int64_t number = bf_ice_private_number(c->table->metadata);
	const char *path;

	if (number == 0 || bf_ice_ref(c->table->metadata, BF_ICE_BRANCH_BIFANG) != NULL)
		return BF_OK;
	BF_TRY(bf_ice_private_path(c->findings.arena, c->table, number, &path, err));
	return bf_findings_add(
		&c->findings, err, "warning", "private branch",
		"lost: \"%s\" does not exist; no row is lost, but the history of rows that "
		"were not yet Parquet is",
		path);
}

BfStatus
bf_inspect_head(BfArena *a, const BfIceTable *t, bool with_branch, BfError *err)
{
	BfIceScan scan = {
		.point = {.main = bf_ice_ref(t->metadata, BF_ICE_BRANCH_MAIN),
				  .bifang = with_branch ? bf_ice_ref(t->metadata, BF_ICE_BRANCH_BIFANG) : NULL,
				  .schema = t->schema}};
	BfIcePlan *plan;

	return bf_ice_plan_scan(a, t, &scan, &plan, err);
}

/*
 * pg/scan/read/scan_open.c: from a unit of the worklist to the reader of its rows; see unit.h.
 */
#include "pg/scan/read/unit.h"

#include "pg/scan/read/internal.h"
#include "pg/scan/read/kind.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/settings.h"
#include "pg/server/stashes.h"
#include "pg/server/storage/page_file.h"
#include "pg/server/threads.h"
#include "scan/data_file.h"
#include "manifest/pred.h"

/* ---- what is kept ---- */

/* Of all scans of this process. */
static BfKeepBudget budget;

static void
begin_keeping(BifangScan *s)
{
	budget.bytes_max = (size_t) bifang_rescan_kb * 1024;
	BIFANG_CALL(bf_keep_new, bifang_arena(s->cxt, "units kept", BIFANG_ARENA_MAX_METADATA), &budget,
				&s->count.keep, &s->keep);
}

/* The cache has the texts of documents, so each run would parse all of them to test a condition on
 * a member. But it finds the rows for a condition on a column at once. */
static bool
searches_members_instead(const BifangScan *s, const BfScanUnit *u)
{
	return bifang_member_columns && u->file != NULL && s->pred.tree == NULL &&
		   bifang_pushdown_has_members(s->pred.push);
}

void
bifang_scan_keep(BifangScan *s, const BfScanUnit *u, const void *more, size_t n)
{
	const int32 place[] = {u->first_group, u->n_groups, u->piece, u->pieces};
	StringInfoData key;

	Assert(s->open.unit == u && s->open.kept == NULL);
	if (!s->again || bifang_rescan_kb == 0 || searches_members_instead(s, u))
		return;
	if (s->keep == NULL)
		begin_keeping(s);
	initStringInfo(&key);
	appendStringInfoString(&key, u->path);
	appendBinaryStringInfo(&key, (const char *) place, sizeof place);
	if (u->ranges.n > 0)
		appendBinaryStringInfo(&key, (const char *) u->ranges.ranges,
							   (int) (u->ranges.n * sizeof *u->ranges.ranges));
	if (n > 0)
		appendBinaryStringInfo(&key, more, (int) n);
	BIFANG_CALL(bf_keep_unit, s->keep, key.data, (size_t) key.len, &s->open.kept);
}

bool
bifang_scan_read_again(BifangScan *s, BfArena *a, BfFilter *f)
{
	if (s->open.kept == NULL || !bf_kept_whole(s->open.kept, f))
		return false;
	BIFANG_CALL(bf_keep_again, a, s->open.kept, f, s->open.unit->path, &s->open.reader);
	return true;
}

bool
bifang_scan_read_row_groups_again(BifangScan *s, BfArena *a, const BfProjection *projection,
								  const BfRowFilter *what)
{
	BfFilter *f;

	if (s->open.kept == NULL)
		return false;
	BIFANG_CALL(bf_filter_new, a, projection, what, &f);
	return bifang_scan_read_again(s, a, f);
}

/* ---- readers ---- */

static const BfPred *
with_bound(BifangScan *s, BfPredMaker *m, const BfPred *pred, int32 n_fields)
{
	const BifangScanBound *b = &s->pred.bound;
	BifangPushColumn c;
	BfRowBound *own;

	if (b->attnum == 0 || s->again || !bifang_scan_push_column(s, b->attnum, &c) ||
		c.field >= n_fields || c.loses || c.slack_us != 0)
		return pred;
	own = s->open.bound;
	if (own == NULL)
		own = s->open.bound = palloc(sizeof *own);
	bf_row_bound_begin(own, c.field, c.type, b->last_first);
	return bf_pred_pair(m, BF_PRED_AND, bf_pred_pair(m, BF_PRED_OR, &own->values, &own->nulls),
						pred);
}

/* Not for a bound, which changes while it is used, nor for the ever new values of rescans and
 * joins. */
static BfStash *
predicate_cache(const BifangScan *s, const BfPred *pred)
{
	return pred == NULL || s->again || s->pred.bound.attnum != 0 || s->pred.keys != NIL
			   ? NULL
			   : bifang_stash(BIFANG_STASH_PREDICATES);
}

BfRowFilter
bifang_scan_row_filter(BifangScan *s, BfArena *a, const BfPred *pred, int32 n_fields,
					   BfDeletes *deletes)
{
	BfRowFilter filter;
	const BfPred *below;
	int32 n_keys = 0;
	BfError err;
	BfPredMaker m = {a, &err};

	/* Keys of equality deletes are shared by units, and the next one may add to them. */
	if (deletes != NULL)
		bf_deletes_fields(deletes, &n_keys);
	s->open.for_thread &= n_keys == 0;
	bf_error_clear(&err);
	BIFANG_CHECK(bf_scan_pred_below(a, pred, n_fields, &below, &err), &err);
	below = with_bound(s, &m, below, n_fields);
	BIFANG_CHECK(m.status, &err);
	filter = (BfRowFilter){.pred = below,
						   .prune = s->pred.prune,
						   .cache = predicate_cache(s, below),
						   .deletes = deletes,
						   .counters = &s->open.count->filter,
						   .bound = s->open.bound};
	if (bifang_member_columns)
		bifang_pushdown_members(s->pred.push, a, bifang_scan_push_column, s, &filter);
	return filter;
}

BfFilter *
bifang_scan_filter(BifangScan *s, BfArena *a, const BfProjection *projection, int32 n_fields,
				   BfDeletes *deletes)
{
	BfRowFilter what = bifang_scan_row_filter(s, a, s->pred.tree, n_fields, deletes);

	return BIFANG_RESULT(BfFilter *, bf_filter_new, a, projection, &what);
}

void
bifang_scan_read_through(BifangScan *s, BfArena *a, BfFilter *f, BfReader *below)
{
	if (s->open.kept != NULL)
		BIFANG_CALL(bf_keep_reader, a, s->open.kept, f, s->open.unit->rows, below, &s->open.reader);
	else
		BIFANG_CALL(bf_filter_reader, a, f, below, &s->open.reader);
}

/* Are the least and the greatest in the file those that the query would see, and can no value
 * between them be an error? */
static bool
footer_tells(const BifangScan *s, const BfProjection *p, const BifangColumn *c)
{
	BfFeedRule rule = bifang_lane_rule(c);

	return rule.kind == BF_LANE_INT && rule.vector >= 0 &&
		   bf_feed_takes(&rule, p->schema->fields[p->fields[rule.vector]].type) &&
		   s->options.out_of_range != BF_RANGE_NULL && (s->pred.prune & BF_PRUNE_ROW_GROUP) != 0;
}

static void
ask_footer(const BifangScan *s, const BfProjection *p, BfRowFilter *filter)
{
	if (s->slice.ctids != NULL || filter->rows != NULL)
		return;
	filter->extremes = s->use.extremes;
	filter->null_counts = s->use.null_counts;
	for (const BifangColumn *c = s->cols.list; c < s->cols.list + s->cols.n; c++)
	{
		filter->extremes = filter->extremes && footer_tells(s, p, c);
		if (c->attnum == s->pred.bound.attnum && footer_tells(s, p, c))
			filter->n_best = s->pred.bound.n_best;
	}
}

static void
note_member_places(BifangScan *s, BfArena *a, const BfOpenFile *file, const BfProjection *p)
{
	for (BifangColumn *c = s->cols.list; c < s->cols.list + s->cols.n; c++)
	{
		const BfField *field =
			c->tree != NULL && c->vector >= 0 ? &p->schema->fields[p->fields[c->vector]] : NULL;

		if (field == NULL || field->members == NULL)
			continue;
		if (c->places == NULL)
			c->places = MemoryContextAllocZero(s->cxt, 2 * c->tree->n * sizeof *c->places);
		BIFANG_CALL(bf_file_member_places, a, file, field, c->places, c->places + c->tree->n);
	}
}

/* Each slice reads and decompresses the pages at its edges, so a store's files are not sliced. */
BfFileCut
bifang_scan_file_cut(const BifangScan *s, const BfScanUnit *u, const BfOpenFile *file)
{
	BfFileCut cut = {file->n_groups, s->use.tapers, s->pred.bound.last_first};

	if (s->use.slice_rows > 0 && file->n_groups > 0 && !s->use.extremes &&
		s->pred.bound.attnum == 0 && !s->again && !bf_is_uri(file->access.ref.uri))
		cut.slices_max =
			(int32) Min(file->format->row_groups->rows(file, 0) / s->use.slice_rows, u->pieces);
	return cut;
}

/* A sample is no sign that its pages will be read again. */
static BfPageAccess
page_access(BifangScan *s)
{
	if (s->pages.cache == NULL && bifang_page_cache && !s->is_sample)
		s->pages = bifang_page_access();
	return s->pages;
}

void
bifang_scan_read_file(BifangScan *s, BfArena *a, const BfScanUnit *u, const BfOpenFile *file,
					  BfFileRead read)
{
	BfRowFilter once = *read.filter;

	Assert(u->piece >= 0 && u->piece < u->pieces);
	Assert(s->open.kept == NULL || once.rows == NULL);
	read.verify_checksums = s->options.verify_checksums;
	read.piece = (BfFlatPiece){u->piece, u->pieces, u->bytes};
	read.kept = s->open.kept;
	read.n_rows_estimated = u->rows;
	read.counters = &s->open.count->parquet;
	if (file->format->row_groups != NULL)
	{
		ask_footer(s, read.projection, &once);
		bf_scan_choose_row_groups(u, bifang_scan_file_cut(s, u, file), &read, &once);
		if (s->use.explains)
			note_member_places(s, a, file, read.projection);
		read.pages = page_access(s);
		s->open.file = memcpy(MemoryContextAlloc(s->open.cxt, sizeof *file), file, sizeof *file);
	}
	BIFANG_CALL(bf_file_read, a, file, &read, &s->open.reader);
}

void
bifang_scan_open_unit(BifangScan *s, BfScanUnit *u)
{
	MemoryContext old = MemoryContextSwitchTo(s->open.cxt);
	BfArena *a = NULL;

	Assert(s->open.unit == NULL && s->planned);
	if (s->open.for_thread)
		a = bifang_thread_arena(s->open.cxt, "scan unit", BIFANG_ARENA_MAX_SCAN);
	s->open.for_thread = a != NULL;
	if (a == NULL)
		a = bifang_arena(s->open.cxt, "scan unit", BIFANG_ARENA_MAX_SCAN);
	s->open.unit = u;
	s->open.lineage_vector = -1;
	s->work->kind->open_unit(s, a, u);
	Assert(s->open.reader != NULL && s->open.schema != NULL);
	MemoryContextSwitchTo(old);
}

void
bifang_scan_read_unit(BifangScan *s)
{
	BIFANG_CALL(s->open.reader->next, s->open.reader, &s->open.batch);
}

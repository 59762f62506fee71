/*
 * pg/scan/read/scan_slice.c: rows of a batch as Datums, column by column.
 */
#include "pg/scan/read/internal.h"

#include "access/sysattr.h"
#include "access/transam.h"
#include "utils/builtins.h"

#include "engine/compute/narrow.h"
#include "json/members.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "scan/order.h"
#include "scan/rows.h"

/* Datums of a slice may take this much, one row's worth at least; wide rows make short slices. */
#define SLICE_BYTES ((int64) 8 * 1024 * 1024)

/* The same for all rows of a unit, so made once. */
static Datum
unit_text(BifangScan *s, BifangColumn *c, const char *text)
{
	if (c->text_of != s->open.number)
	{
		MemoryContext old = MemoryContextSwitchTo(s->open.cxt);

		c->text = CStringGetTextDatum(bifang_shown(text));
		c->text_of = s->open.number;
		MemoryContextSwitchTo(old);
	}
	return c->text;
}

static void
fill_meta(BifangScan *s, BifangColumn *c, const BifangRowNumbers *rows)
{
	const BfScanUnit *u = s->open.unit;
	const BfTaskRows of = {u,		   s->open.batch, s->open.lineage_vector,
						   rows->list, rows->first,	  rows->n};
	Datum text;

	StaticAssertStmt(sizeof(Datum) == sizeof(int64), "an int64 is its own Datum");
	Assert(c->kind == BIFANG_FROM_META && u != NULL);
	if (bf_fact_type((BfFact) c->number).kind != BF_KIND_STRING)
	{
		bf_fact_numbers(&of, (BfFact) c->number, BIFANG_UNIX_MSECS, (int64_t *) c->values,
						c->isnull);
		return;
	}
	text = unit_text(s, c,
					 c->number == BF_FACT_TIER	 ? bifang_unit_tier(s->work, u)
					 : c->number == BF_FACT_FILE ? u->path
												 : bf_scan_unit_change(u));
	memset(c->isnull, false, (size_t) rows->n);
	for (int32 i = 0; i < rows->n; i++)
		c->values[i] = text;
}

static void
fill_ctids(BifangScan *s, const BifangRowNumbers *rows)
{
	const BfBatch *b = s->open.batch;
	BifangSource source = s->open.source;

	for (int32 i = 0; i < rows->n; i++)
	{
		int32 row = bifang_row(rows, i);

		if (source.key == 0)
			ItemPointerSetInvalid(&s->slice.ctids[i]);
		else
			s->slice.ctids[i] =
				bifang_ctid_of(source, source.file != NULL ? b->first_row + row : b->entry[row]);
	}
}

static void
fill_ctid_column(BifangScan *s, BifangColumn *c, const BifangRowNumbers *rows)
{
	if (c->values == NULL)
	{
		c->values = MemoryContextAlloc(s->cxt, BF_BATCH_ROWS * sizeof *c->values);
		c->isnull = MemoryContextAllocZero(s->cxt, BF_BATCH_ROWS * sizeof *c->isnull);
	}
	fill_ctids(s, rows);
	for (int32 i = 0; i < rows->n; i++)
		c->values[i] = PointerGetDatum(&s->slice.ctids[i]);
}

void
bifang_scan_want_ctids(BifangScan *s, bool to_delete)
{
	Assert(s->count.units_read == 0);
	s->use.deletes = to_delete;
	s->slice.ctids = MemoryContextAlloc(s->cxt, BF_BATCH_ROWS * sizeof *s->slice.ctids);
	s->cols.want_entry = true;
	s->cols.ctid = MemoryContextAlloc(s->cxt, sizeof *s->cols.ctid);
	*s->cols.ctid = (BifangColumn){SelfItemPointerAttributeNumber, TIDOID, -1, .vector = -1};
}

void
bifang_scan_narrow_batch(BifangScan *s, const BfFeed *f)
{
	Assert(s->cut.at == 0 && s->open.batch != &s->cut.narrowed);
	if (bf_feed_narrow_batch(f, s->open.batch, s->cut.wanted, &s->cut.narrowed))
		s->open.batch = &s->cut.narrowed;
}

static bool
has_member_vector(const BifangScan *s, const BifangColumn *c)
{
	return c->vector >= 0 && bf_is_member_vector(&s->open.batch->cols[c->vector]);
}

/* Rows of a vector of members, as a vector of JSON texts. */
typedef struct MemberTexts
{
	BfVector vector;
	BfView views[BF_BATCH_ROWS];
	uint64_t valid[BF_VALIDITY_WORDS];
} MemberTexts;

/* Takes the `n` rows of `list`, or without one those from `first` on. Their texts replace the
 * content of `bytes`. */
static BfStatus
fill_member_texts(MemberTexts *t, const BfMemberTree *tree, const BfVector *members,
				  const uint16_t *list, int32_t first, int32_t n, BfBuffer *bytes, BfError *err)
{
	size_t done = 0;

	t->vector = (BfVector){.type = BF_TYPE(JSON),
						   .storage = BF_STORE_VIEW,
						   .n = n,
						   .validity = t->valid,
						   .data.view = t->views};
	memset(t->valid, 0, sizeof t->valid);
	bytes->len = 0;
	for (int32_t i = 0; i < n; i++)
	{
		const int32_t row = list != NULL ? list[i] : first + i;
		const size_t before = bytes->len;

		bf_validity_set(t->valid, i, bf_valid(members->validity, row));
		if (bf_valid(t->valid, i))
			BF_TRY(bf_member_vector_text(tree, members, row, bytes, err));
		t->views[i].len = (uint32_t) (bytes->len - before);
	}
	for (int32_t i = 0; i < n; done += t->views[i++].len)
		t->views[i].ptr = t->views[i].len == 0 ? NULL : bytes->data + done;
	return BF_OK;
}

/* The documents are made of texts that have only the wanted members. */
static void
fill_from_members(BifangScan *s, BifangColumn *c, const BifangRowNumbers *rows)
{
	const BfVector *members = &s->open.batch->cols[c->vector];
	static MemberTexts texts;
	BfError err = {0};

	if (c->texts == NULL)
		BIFANG_CALL(bf_buffer_new, bifang_arena(s->cxt, "documents", BIFANG_ARENA_MAX_SCAN),
					BIFANG_ARENA_MAX_SCAN, &c->texts);
	if (fill_member_texts(&texts, c->tree, members, rows->list, rows->first, rows->n, c->texts,
						  &err) != BF_OK)
		BIFANG_CHECK(bf_error_object(&err, s->open.reader->name(s->open.reader)), &err);
	c->has_nulls = bifang_out_convert(c->out, &texts.vector, &(BifangRowNumbers){.n = rows->n},
									  c->values, c->isnull);
}

int32
bifang_scan_rows_that_fit(const BifangScan *s, const BifangColumn *c, const BifangRowNumbers *rows)
{
	return c->vector < 0 || has_member_vector(s, c)
			   ? rows->n
			   : bifang_out_fit(c->out, &s->open.batch->cols[c->vector], rows, SLICE_BYTES);
}

void
bifang_scan_fill_column(BifangScan *s, BifangColumn *c, const BifangRowNumbers *rows)
{
	c->has_nulls = true;
	if (c == s->cols.ctid)
		fill_ctid_column(s, c, rows);
	else if (c->vector < 0)
		fill_meta(s, c, rows);
	else if (has_member_vector(s, c))
		fill_from_members(s, c, rows);
	else
		c->has_nulls =
			bifang_out_convert(c->out, &s->open.batch->cols[c->vector], rows, c->values, c->isnull);
	if (c->typid >= FirstGenbkiObjectId)
		bifang_scan_check_labels(s);
}

void
bifang_scan_fill_slice(BifangScan *s)
{
	const BfBatch *b = s->open.batch;
	BifangRowNumbers rows = {.list = b->selected == NULL ? NULL : s->cut.rows + s->cut.at,
							 .first = s->cut.at,
							 .n = bf_batch_n(b) - s->cut.at};

	Assert(rows.n > 0 && rows.n <= BF_BATCH_ROWS);
	if (s->cut.at == 0 && b->selected != NULL)
		bf_bits_list(b->selected, b->n_rows, s->cut.rows);
	rows.n = bf_slice_rows(&s->cut.rows_max, rows.n, s->cols.n);
	for (int32 i = 0; i < s->cols.n; i++)
		rows.n = bifang_scan_rows_that_fit(s, &s->cols.list[i], &rows);
	for (int32 i = 0; i < s->cols.n; i++)
		bifang_scan_fill_column(s, &s->cols.list[i], &rows);
	if (s->slice.ctids != NULL)
		fill_ctids(s, &rows);
	Assert(rows.n > 0 && s->cut.at + rows.n <= bf_batch_n(b));
	s->cut.at += rows.n;
	s->slice.row = 0;
	s->slice.n = rows.n;
	s->count.rows_out += rows.n;
}

void
bifang_scan_make_room(BifangScan *s)
{
	s->cut.rows = MemoryContextAlloc(s->cxt, BF_BATCH_ROWS * sizeof *s->cut.rows);
	for (int32 i = 0; i < s->cols.n; i++)
	{
		BifangColumn *c = &s->cols.list[i];

		c->values = MemoryContextAlloc(s->cxt, BF_BATCH_ROWS * sizeof *c->values);
		c->isnull = MemoryContextAlloc(s->cxt, BF_BATCH_ROWS * sizeof *c->isnull);
	}
}

BifangSlice *
bifang_scan_slice(BifangScan *s)
{
	return &s->slice;
}

void
bifang_scan_copy_row(const BifangScan *s, Datum *values, bool *isnull)
{
	for (const BifangColumn *c = s->cols.list; c < s->cols.list + s->cols.n; c++)
	{
		values[c->attnum - 1] = c->values[s->slice.row];
		isnull[c->attnum - 1] = c->isnull[s->slice.row];
	}
}

/* Somebody may replace a plain file between the two passes. */
void
bifang_scan_check_order(BifangScan *s)
{
	BifangStoredOrder *o = s->order;

	for (int32 row = 0; row < s->slice.n; row++)
	{
		const NullableDatum d = {o->column->values[row], o->column->isnull[row]};
		BfCell cell;

		if (d.isnull || !bifang_form_cell(&o->form, d, &cell) ||
			bf_order_rank(cell.v.i, o->descending) < o->rank)
			ereport(ERROR, (errcode(ERRCODE_T_R_SERIALIZATION_FAILURE),
							errmsg("files of \"%s\" have changed while they were read", s->relname),
							errhint("Run the query again.")));
		o->rank = bf_order_rank(cell.v.i, o->descending);
	}
}

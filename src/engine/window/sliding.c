/*
 * engine/window/sliding.c: aggregates over frames; see internal.h.
 *
 * An aggregate takes the rows that enter its frame, and takes back those that leave it. Where that
 * would not be exact, as for floats, it starts over as PostgreSQL does. For min and max, a queue
 * has the rows that no later row beats.
 */
#include "engine/compute/float_sum.h"
#include "engine/compute/numeric.h"
#include "engine/window/internal.h"

#define CANCEL_ROWS 65536

typedef struct Candidate
{
	int64_t row;
	int64_t rank; /* less is better */
} Candidate;

struct BfiSliding
{
	BfiFunction *function;
	BfLaneKind kind; /* of the first lane */
	BfSheetCursor
		heads[2];		   /* by lane, for the rows that enter; the function's are for the others */
	BfSheetCursor best[2]; /* for texts in the queue */
	bool is_long;		   /* the sum is of numerics */
	/* Of these rows. */
	int64_t first;
	int64_t end;
	int64_t count;
	bf_i128 sum;
	BfVarianceState floats;
	BfNumericSum numerics;
	int32_t scale; /* the greatest of theirs */
	int64_t n_of_scale;
	BfBuffer *negated;
	BfArena *long_sums;
	BfBuffer *queue; /* Candidate, from this one on */
	size_t queue_first;
	int64_t work; /* rows since the last look for a cancel */
};

BfStatus
bfi_sliding_new(BfiFunction *f, BfError *err)
{
	BfSheet *sheet = f->frames->sheet;
	BfiSliding *s;

	BF_NEW(sheet->arena, s, 1, err);
	s->function = f;
	f->sliding = s;
	for (int32_t i = 0; i < f->call->n_lanes; i++)
	{
		BF_TRY(bf_sheet_cursor_init(sheet, f->call->lanes[i], &s->heads[i], err));
		BF_TRY(bf_sheet_cursor_init(sheet, f->call->lanes[i], &s->best[i], err));
	}
	s->kind = f->call->n_lanes > 0 ? sheet->shape.kinds[f->call->lanes[0]] : BF_LANE_INT;
	BF_TRY(bf_buffer_new(sheet->arena, SIZE_MAX, &s->queue, err));
	BF_TRY(bf_buffer_new(sheet->arena, SIZE_MAX, &s->negated, err));
	return bf_arena_child(sheet->arena, "long sums", SIZE_MAX, &s->long_sums, err);
}

static void
start_over(BfiSliding *s, int64_t row)
{
	if (s->numerics.rest != NULL)
		bf_arena_reset(s->long_sums);
	s->first = s->end = row;
	s->count = 0;
	s->sum = 0;
	s->floats = (BfVarianceState){.sum = s->function->call->kind == BF_CALL_SUM ? -0.0 : 0};
	s->numerics = (BfNumericSum){0};
	s->scale = 0;
	s->n_of_scale = 0;
	s->queue->len = s->queue_first = 0;
}

void
bfi_sliding_rewind(BfiSliding *s)
{
	const BfCall *call = s->function->call;

	for (int i = 0; i < 2; i++)
	{
		bf_sheet_cursor_reset(&s->heads[i]);
		bf_sheet_cursor_reset(&s->best[i]);
	}
	s->is_long = call->kind == BF_CALL_SUM &&
				 (s->kind == BF_LANE_BYTES ||
				  (call->n_lanes > 1 && s->function->frames->sheet->has_values[call->lanes[1]]));
	start_over(s, 0);
}

static inline BfStatus
note_work(BfiSliding *s, BfError *err)
{
	if (BF_LIKELY(++s->work % CANCEL_ROWS != 0))
		return BF_OK;
	return bf_check_cancel(bf_arena_host(s->long_sums), err);
}

/* Counts, and sums of integers ---------------------------------------------------------------- */

static inline void
add_integer(BfiSliding *s, BfSheetCursor *c, int64_t row, int sign)
{
	const int32_t at = bf_sheet_seek(c, row);
	const int64_t has = sign * (int64_t) bf_valid(c->page->lane.valid, at);

	s->count += has;
	if (s->function->call->kind == BF_CALL_SUM)
		s->sum += (bf_i128) c->page->lane.data.ints[at] * has;
}

static BfStatus
slide_integers(BfiFunction *f, BfError *err)
{
	const BfiSpans *frames = &f->frames->frames;
	BfiSliding *s = f->sliding;
	int64_t *out = f->rooms->data;
	bool overflows = false;

	for (int32_t i = 0; i < f->frames->n; i++)
	{
		if (frames->first[i] >= s->end)
		{
			s->first = s->end = frames->first[i];
			s->sum = s->count = 0;
		}
		for (; s->first < frames->first[i]; s->first++)
			add_integer(s, f->cursors, s->first, -1);
		for (; s->end < frames->end[i]; s->end++)
			add_integer(s, s->heads, s->end, 1);
		out[i] = f->call->kind == BF_CALL_SUM ? (int64_t) s->sum : s->count;
		f->rooms->valid[i / 64] ^= (uint64_t) (s->count == 0 && f->call->kind == BF_CALL_SUM)
								   << i % 64;
		if (BF_UNLIKELY(s->sum <= INT64_MIN || s->sum >= INT64_MAX))
		{
			BfCell cells[2];

			for (int32_t k = 0; !overflows && k < f->frames->n; k++)
				bf_lane_put(&f->rooms[1], BF_LANE_BYTES, k, (BfCell){.is_null = true});
			overflows = true;
			BF_TRY(bf_call_split_sum(f->bytes, f->call->scale, s->sum, NULL, cells, err));
			out[i] = cells[0].v.i;
			bf_lane_put(&f->rooms[1], BF_LANE_BYTES, i, cells[1]);
		}
	}
	if (f->call->kind == BF_CALL_SUM && !overflows)
		memset(f->rooms[1].valid, 0, sizeof f->rooms[1].valid);
	return BF_OK;
}

/* Sums of numerics ---------------------------------------------------------------------------- */

static BfCell
numeric_at(const BfiSliding *s, BfSheetCursor *cursors, int64_t row, uint8_t *room)
{
	BfCell cell = bf_sheet_cell(cursors, row);

	if (cell.is_null || s->kind == BF_LANE_BYTES)
		return cell;
	if (bf_numeric_overflows(cell.v.i))
		return bf_sheet_cell(cursors + 1, row);
	cell.v.view = bf_numeric_encode((BfDecimal){cell.v.i, s->function->call->scale}, room);
	return cell;
}

/* Clears *exact if the row is not finite, or the last that has as many digits as the sum shows. */
static BfStatus
take_back_numeric(BfiSliding *s, int64_t row, bool *exact, BfError *err)
{
	uint8_t room[BF_NUMERIC_BYTES];
	const BfCell cell = numeric_at(s, s->function->cursors, row, room);

	if (cell.is_null)
		return BF_OK;
	s->count--;
	s->n_of_scale -= bf_numeric_scale(cell.v.view) == s->scale;
	*exact = bf_numeric_scale(cell.v.view) >= 0 && (s->n_of_scale > 0 || s->scale == 0);
	s->negated->len = 0;
	BF_TRY(bf_buffer_append(s->negated, cell.v.view.ptr, cell.v.view.len, err));
	bf_numeric_negate(s->negated->data, cell.v.view.len);
	return bf_numeric_sum_add(s->long_sums, &s->numerics,
							  (BfView){s->negated->data, cell.v.view.len}, err);
}

static BfStatus
move_numerics(BfiSliding *s, int64_t first, int64_t end, BfError *err)
{
	uint8_t room[BF_NUMERIC_BYTES];
	bool exact = first < s->end;

	for (; exact && s->first < first; s->first++)
		BF_TRY(take_back_numeric(s, s->first, &exact, err));
	if (!exact || s->count == 0)
		start_over(s, exact ? s->end : first);
	s->first = first;
	for (; s->end < end; s->end++)
	{
		const BfCell cell = numeric_at(s, s->heads, s->end, room);

		BF_TRY(note_work(s, err));
		if (cell.is_null)
			continue;
		if (bf_numeric_scale(cell.v.view) > s->scale)
		{
			s->scale = bf_numeric_scale(cell.v.view);
			s->n_of_scale = 0;
		}
		s->n_of_scale += bf_numeric_scale(cell.v.view) == s->scale;
		BF_TRY(bf_numeric_sum_add(s->long_sums, &s->numerics, cell.v.view, err));
		s->count++;
	}
	return BF_OK;
}

static BfStatus
slide_numerics(BfiFunction *f, BfError *err)
{
	const BfiSpans *frames = &f->frames->frames;
	BfiSliding *s = f->sliding;
	BfCell cells[2] = {{0}};

	for (int32_t i = 0; i < f->frames->n; i++)
	{
		if (i == 0 || frames->first[i] != s->first || frames->end[i] != s->end)
		{
			uint8_t *room;
			BfView sum;

			BF_TRY(move_numerics(s, frames->first[i], frames->end[i], err));
			BF_NEW_RAW(f->bytes, room, BF_NUMERIC_BYTES, err);
			BF_TRY(bf_numeric_sum_result(f->bytes, &s->numerics, room, &sum, err));
			cells[0].v.view = sum;
			if (s->kind == BF_LANE_INT)
				BF_TRY(bf_call_split_sum(f->bytes, f->call->scale, 0, &sum, cells, err));
			cells[0].is_null = s->count == 0;
		}
		for (int32_t k = 0; k < f->n_results; k++)
			bf_lane_put(&f->rooms[k], f->kinds[k], i, cells[k]);
	}
	return BF_OK;
}

/* Floats -------------------------------------------------------------------------------------- */

static BfStatus
slide_floats(BfiFunction *f, BfError *err)
{
	const BfiSpans *frames = &f->frames->frames;
	const bool spreads = f->call->kind == BF_CALL_VARIANCE;
	BfiSliding *s = f->sliding;

	for (int32_t i = 0; i < f->frames->n; i++)
	{
		if (frames->first[i] != s->first)
			start_over(s, frames->first[i]);
		for (; s->end < frames->end[i]; s->end++)
		{
			const BfCell cell = bf_sheet_cell(s->heads, s->end);

			BF_TRY(note_work(s, err));
			s->count += !cell.is_null;
			if (!cell.is_null &&
				!(spreads ? bf_variance_merge(&s->floats, (BfVarianceState){1, cell.v.f, 0})
						  : bf_float_sum_add(&s->floats.sum, cell.v.f, f->call->single)))
				return bf_float_overflow(err);
		}
		bf_lane_put(&f->rooms[spreads], BF_LANE_FLOAT, i,
					(BfCell){s->count == 0, .v.f = s->floats.sum});
		if (!spreads)
			continue;
		((int64_t *) f->rooms[0].data)[i] = s->count;
		((double *) f->rooms[2].data)[i] = s->floats.deviations;
	}
	return BF_OK;
}

/* Extremes ------------------------------------------------------------------------------------ */

/* Sets *beaten if the candidate is no better than the new one. Texts and long numerics have one
 * rank. */
static inline BfStatus
is_beaten(BfiSliding *s, Candidate old, Candidate fresh, bool *beaten, BfError *err)
{
	const BfCall *call = s->function->call;
	const int32_t lane = s->kind != BF_LANE_BYTES;
	const BfSortKey key = {.descending = call->kind == BF_CALL_MAX,
						   .collation = lane > 0 ? &bf_numeric_order : call->collation};
	int order = 0;

	if (old.rank == fresh.rank && lane < call->n_lanes &&
		(lane == 0 || bf_numeric_overflows(old.rank)))
		BF_TRY(bf_order_compare_texts(&key, bf_sheet_cell(&s->best[lane], old.row).v.view,
									  bf_sheet_cell(&s->heads[lane], fresh.row).v.view, &order,
									  err));
	*beaten = old.rank >= fresh.rank && order >= 0;
	return BF_OK;
}

static BfStatus
offer(BfiSliding *s, int64_t row, BfError *err)
{
	const BfCell cell = bf_sheet_cell(s->heads, row);
	Candidate fresh = {row, s->kind == BF_LANE_BYTES ? 0 : bf_lane_rank(s->kind, &cell.v.i)};
	const Candidate *queue = (const Candidate *) (const void *) s->queue->data;
	size_t n = s->queue->len / sizeof fresh;
	bool beaten = true;

	if (cell.is_null)
		return BF_OK;
	fresh.rank = s->function->call->kind == BF_CALL_MAX ? ~fresh.rank : fresh.rank;
	for (; n > s->queue_first && beaten; n -= beaten)
		BF_TRY(is_beaten(s, queue[n - 1], fresh, &beaten, err));
	s->queue->len = n * sizeof fresh;
	if (n > s->queue_first && s->function->frames->sheet->how->start.unit == BF_FRAME_UNBOUNDED)
		return BF_OK;
	if (s->queue_first > n / 2)
	{
		s->queue->len -= s->queue_first * sizeof fresh;
		memmove(s->queue->data, queue + s->queue_first, s->queue->len);
		s->queue_first = 0;
	}
	return bf_buffer_append(s->queue, &fresh, sizeof fresh, err);
}

static BfStatus
slide_extremes(BfiFunction *f, int64_t *rows, BfError *err)
{
	const BfiSpans *frames = &f->frames->frames;
	BfiSliding *s = f->sliding;

	for (int32_t i = 0; i < f->frames->n; i++)
	{
		if (frames->first[i] >= s->end)
			start_over(s, frames->first[i]);
		for (; s->end < frames->end[i]; s->end++)
			BF_TRY(offer(s, s->end, err));
		for (rows[i] = -1; rows[i] < 0 && s->queue_first < s->queue->len / sizeof(Candidate);)
		{
			const int64_t row =
				((const Candidate *) (const void *) s->queue->data)[s->queue_first].row;

			rows[i] = row >= frames->first[i] ? row : -1;
			s->queue_first += rows[i] < 0;
		}
	}
	return BF_OK;
}

BfStatus
bfi_sliding_compute(BfiFunction *f, int64_t *rows, BfError *err)
{
	const BfiSpans *frames = &f->frames->frames;
	const BfCallKind kind = f->call->kind;

	if (kind == BF_CALL_MIN || kind == BF_CALL_MAX)
		return slide_extremes(f, rows, err);
	if (f->sliding->is_long)
		return slide_numerics(f, err);
	if (f->call->n_lanes > 0)
		return kind != BF_CALL_COUNT && f->sliding->kind == BF_LANE_FLOAT ? slide_floats(f, err)
																		  : slide_integers(f, err);
	for (int32_t i = 0; i < f->frames->n; i++)
		((int64_t *) f->rooms->data)[i] = frames->end[i] - frames->first[i];
	return BF_OK;
}

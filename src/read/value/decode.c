/* Keys and values as columns; see decode.h. */
#include "read/value/decode.h"

#include "read/value/internal.h"
#include "vec/fill.h"

#define BATCH_BYTES_MAX ((size_t) 1 << 30)

/* Where a record makes several rows, the log's columns are copied row by row. */
typedef struct Repeated
{
	int32_t records[BF_BATCH_ROWS]; /* by row */
	int64_t entries[BF_BATCH_ROWS];
	int64_t timestamps[BF_BATCH_ROWS];
} Repeated;

struct BfValueDecoder
{
	BfReader reader; /* first: what the caller has */
	BfReader *log;
	const BfValueSpec *spec;
	BfProjection wanted;
	bool needed; /* else the log's batches are all that is wanted */
	BfValueReport report;
	BfArena *arena;
	BfArena *of_batch; /* lives as long as `in` */
	BfiSource *value;  /* NULL: it is not decoded */
	BfiSource *key;
	int32_t n_hiding;
	int32_t *hiding;   /* the fields that are read, and may hide a member */
	bool only_samples; /* values are parsed only for them, so one of each batch is enough */
	BfiEvents events;  /* of changes */
	bool gave_default; /* put_absent() has run for the current column */
	bool gave_old_key; /* the last row was one, so the same event's row follows */
	int32_t n_columns;
	BfiMemberColumn *columns; /* the members that are looked at */
	int32_t *below;			  /* by field of the log: its vector there */
	BfVector *vectors;		  /* by field: from the reason on, and all with `repeated` */
	BfVector *cols;
	Repeated *repeated; /* NULL: each record is one row */
	const BfBatch *in;	/* NULL: all of its records are read */
	int32_t record;		/* of `in`, the last that was begun */
	bool reported;		/* that record, to the sink */
	BfiZones zones;
	BfiSurvey survey;
	BfBatch batch;
	uint64_t good[BF_VALIDITY_WORDS];
};

/* ---- a row ---- */

static BfView
bytes_in(const BfValueDecoder *d, int32_t field)
{
	const BfVector *v = &d->in->cols[d->below[field]];
	BfView bytes;

	BF_ASSERT(v->form == BF_VEC_FLAT && v->storage == BF_STORE_VIEW);
	if (v->validity != NULL && !bf_valid(v->validity, d->record))
		return (BfView){NULL, 0};
	bytes = v->data.view[d->record];
	return bytes.len > 0 ? bytes : (BfView){(const uint8_t *) "", 0};
}

static BfView
bytes_of(const BfValueDecoder *d, const BfValueSource *source)
{
	return bytes_in(d, source->field);
}

static bool
is_misfit(const BfValueDecoder *d)
{
	return d->value != NULL && d->value->is_misfit;
}

static BfVector *
change_vector(const BfValueDecoder *d)
{
	return &d->vectors[d->spec->schema.n_fields - 1];
}

/* The reason does not quote the value: the role may not have the right to all columns. */
static BfStatus
note_reason(BfValueDecoder *d, int32_t row, const BfError *why, BfError *err)
{
	BfVector *reasons = &d->vectors[d->spec->reason_field];
	const char *reason;

	if (bf_valid(reasons->validity, row))
		return BF_OK;
	BF_TRY_PTR(d->of_batch, reason,
			   bf_arena_printf(d->of_batch, "%s%s%s", why->column,
							   why->column[0] != '\0' ? ": " : "", why->text),
			   err);
	++*d->report.n_bad;
	bf_fill_begin(reasons, row, true);
	reasons->data.view[row] = (BfView){(const uint8_t *) reason, (uint32_t) strlen(reason)};
	return BF_OK;
}

/* When it is settled whether the row is skipped. */
static BfStatus
report_if_bad(BfValueDecoder *d, int32_t row, BfError *err)
{
	const BfVector *reasons = &d->vectors[d->spec->reason_field];

	if (d->report.sink.put == NULL || d->reported || !bf_valid(reasons->validity, row))
		return BF_OK;
	d->reported = true;
	return d->report.sink.put(d->report.sink.arg,
							  &(BfBadRecord){.entry = d->in->entry[d->record],
											 .key = bytes_of(d, &d->spec->key),
											 .value = bytes_of(d, &d->spec->value),
											 .reason = (const char *) reasons->data.view[row].ptr,
											 .skipped = !bf_valid(d->good, row)},
							  err);
}

static BfStatus
judge_member(const BfValueDecoder *d, const BfiMemberColumn *c, int32_t row, BfError *err)
{
	BfValueJudge *judge = d->report.judge;
	int32_t field = (int32_t) (c->vector - d->vectors);

	if (judge == NULL || !judge->wants[field])
		return BF_OK;
	bf_fill_end(c->vector, row + 1);
	return judge->value(judge, field, c->vector, row, err);
}

static bool
judges_rows(const BfValueDecoder *d)
{
	return d->report.judge != NULL && d->report.judge->row != NULL;
}

/* The judge has seen the row's members. Of a delete it sees only the primary key. */
static BfStatus
judge_row(const BfValueDecoder *d, int32_t row, bool only_key, BfError *err)
{
	BfValueJudge *judge = d->report.judge;
	int32_t reason = d->spec->reason_field;

	if (judge == NULL || judge->row == NULL)
		return BF_OK;
	bf_fill_end(&d->vectors[reason], row + 1);
	for (int32_t f = 0; f <= reason; f++)
		if (judge->wants[f] && (!only_key || d->spec->members[f].in_primary_key) &&
			(f == reason
				 ? judge->value(judge, f, &d->vectors[f], row, err)
				 : judge->value(judge, f, &d->in->cols[d->below[f]], d->record, err)) != BF_OK)
			return bf_error_column(err, d->spec->schema.fields[f].name);
	return judge->row(judge, err);
}

static BfStatus
judge_nulls(const BfValueDecoder *d, int32_t row, BfError *err)
{
	for (int32_t i = 0; judges_rows(d) && i < d->n_columns; i++)
		BF_TRY(judge_member(d, &d->columns[i], row, err));
	return judge_row(d, row, false, err);
}

static void
put_no_values(const BfValueDecoder *d, int32_t row)
{
	for (int32_t i = 0; i < d->n_columns; i++)
		bf_fill_begin(d->columns[i].vector, row, false);
}

static bool
is_truncated(const BfValueDecoder *d)
{
	const BfEventOrder order = {d->in->timestamp != NULL ? d->in->timestamp[d->record] : -1,
								d->survey.place.position, d->survey.place.event_ns};

	return d->spec->reaches_back && bf_event_precedes(&order, &d->spec->truncate);
}

static BfStatus
bad_row(BfValueDecoder *d, int32_t row, const BfError *why, BfError *err)
{
	bool skip = d->spec->bad_records == BF_BAD_SKIP || d->spec->changes != NULL;

	BF_ASSERT(why->code != BF_OK);
	if (why->code != BF_ERR_CORRUPT)
	{
		*err = *why;
		return bf_error_object(err, d->log->name(d->log));
	}
	if ((d->spec->bad_records == BF_BAD_ERROR || is_misfit(d)) && !is_truncated(d))
	{
		bf_error(err, BF_ERR_VALUE, "bad record at offset %lld: %s%s%s",
				 (long long) d->in->entry[d->record], why->column,
				 why->column[0] != '\0' ? ": " : "", why->text);
		err->hint =
			why->hint != NULL
				? why->hint
				: "Set option \"bad_records\" to 'skip' or 'null' to read past bad records.";
		return bf_error_object(err, d->log->name(d->log));
	}
	put_no_values(d, row);
	if (d->spec->changes != NULL)
		bf_fill_begin(change_vector(d), row, false);
	BF_TRY(note_reason(d, row, why, err));
	if (!skip && judge_nulls(d, row, err) != BF_OK)
	{
		if (err->code != BF_ERR_CORRUPT)
			return err->code;
		skip = true;
	}
	if (skip)
	{
		bf_validity_set(d->good, row, false);
		d->batch.selected = d->good;
		d->batch.n_selected--;
	}
	return BF_OK;
}

static BfStatus
put_absent(BfValueDecoder *d, const BfiMemberColumn *c, int32_t row, BfError *err)
{
	BfiSource *s = c->source;
	const char *text = c->member->if_absent;
	BfiPlace p = {&s->fallback, NULL};

	d->gave_default = true;
	BF_TRY(bfi_survey_absent(&d->survey, c, err));
	if (c->member->absence_hint != NULL)
	{
		bf_error(err, BF_ERR_CORRUPT, "the record has no member for this column");
		return d->spec->has_whole_rows && !c->member->in_primary_key
				   ? bfi_misfit(s, c->member->absence_hint, err)
				   : bfi_hinted(err, c->member->absence_hint);
	}
	s->fallback.types->len = 0;
	if (text != NULL)
		BF_TRY(bfi_json_parse(s->of_record,
							  (BfView){(const uint8_t *) text, (uint32_t) strlen(text)},
							  s->fallback.nodes, &p.node, err));
	return bfi_column_put_at(c, p, row, err);
}

/* The member is searched for unless `found` has a node. */
static BfStatus
put_member(BfValueDecoder *d, const BfiMemberColumn *c, BfiPlace found, int32_t row, BfError *err)
{
	BfiSource *s = c->source;

	if (s->top == NULL)
		return bfi_column_put(c, row, err);
	if (bfi_survey_is_taken(&d->survey, (int32_t) (c->vector - d->vectors)))
		return put_absent(d, c, row, err);
	s->search.row_first = c->member->in_row;
	if (found.node == NULL)
		BF_TRY(bfi_path_find(s, &c->path, &found, err));
	return found.node != NULL ? bfi_column_put_found(c, found, row, err)
							  : put_absent(d, c, row, err);
}

static BfStatus
put_column(BfValueDecoder *d, const BfiMemberColumn *c, BfiPlace found, int32_t row, BfError *err)
{
	const BfStatus status = put_member(d, c, found, row, err);
	BfError why;

	if (status == BF_OK && judge_member(d, c, row, err) == BF_OK)
		return BF_OK;
	if (bf_error_column(err, c->field->name) != BF_ERR_CORRUPT ||
		d->spec->bad_members != BF_BAD_MEMBER_NULL || is_misfit(d))
		return err->code;
	why = *err;
	bf_fill_begin(c->vector, row, false);
	BF_TRY(note_reason(d, row, &why, err));
	return judge_member(d, c, row, err) == BF_OK ? BF_OK : bf_error_column(err, c->field->name);
}

static BfStatus
put_columns(BfValueDecoder *d, int32_t row, BfError *err)
{
	for (const BfiMemberColumn *c = d->columns; c < d->columns + d->n_columns; c++)
		BF_TRY(put_column(d, c, (BfiPlace){0}, row, err));
	return judge_row(d, row, false, err);
}

/* ---- a change ---- */

static BfStatus
put_changed_row(BfValueDecoder *d, int32_t row, uint8_t *states, BfError *err)
{
	bool is_partial = false;

	for (const BfiMemberColumn *c = d->columns; c < d->columns + d->n_columns; c++)
	{
		uint8_t *state = &states[c->vector - d->vectors];
		BfiPlace found = {0};
		bool lacks = false;

		if (d->spec->changes->n_key_columns > 0 &&
			bfi_event_lacks(c, &lacks, &found, err) != BF_OK && err->code != BF_ERR_CORRUPT)
			return err->code;
		*state |= lacks ? BF_MEMBER_UNCHANGED : 0;
		is_partial |= lacks;
		d->gave_default = false;
		if (lacks)
			bf_fill_begin(c->vector, row, false);
		else
			BF_TRY(put_column(d, c, found, row, err));
		if (d->gave_default && (*state & BF_MEMBER_ABSENT) != 0)
			*state |= BF_MEMBER_DEFAULTED;
	}
	if (d->report.judge != NULL)
		d->report.judge->is_partial = is_partial;
	return judge_row(d, row, false, err);
}

/* Of a delete, or of the row before an update. */
static BfStatus
put_key(BfValueDecoder *d, int32_t row, BfEvent *change, BfError *err)
{
	for (const BfiMemberColumn *c = d->columns; c < d->columns + d->n_columns; c++)
		if (!c->member->in_primary_key)
			bf_fill_begin(c->vector, row, false);
		else if ((change->kind == BF_EVENT_OLD_KEY
					  ? bfi_event_put_old(&d->events, c, row, change, err)
					  : bfi_event_put_deleted(&d->events, c, row, change, err)) != BF_OK ||
				 judge_member(d, c, row, err) != BF_OK)
			return bf_error_column(err, c->field->name);
	if (d->report.judge != NULL)
		d->report.judge->is_partial = true;
	return judge_row(d, row, true, err);
}

/* Debezium sends a tombstone after a delete event, so one with an unknown key is no bad record. */
static BfStatus
put_delete(BfValueDecoder *d, int32_t row, BfEvent *change, BfError *err)
{
	const BfValueChanges *changes = d->spec->changes;

	if (put_key(d, row, change, err) == BF_OK)
		return BF_OK;
	if (err->code != BF_ERR_CORRUPT || changes->envelope != BF_ENVELOPE_DEBEZIUM ||
		!changes->guesses_key || d->value->top != NULL)
		return err->code;
	change->kind = BF_EVENT_UNREAD_TOMBSTONE;
	return BF_OK;
}

/* Makes the row the old key, if the event changes its key. A header's key may be unreadable. */
static BfStatus
put_old_key(BfValueDecoder *d, int32_t row, BfEvent *change, BfError *err)
{
	const int32_t headers = d->spec->changes->headers_field;
	bool moves = false;

	if (change->kind == BF_EVENT_ROW)
		BF_TRY(bfi_event_moves(&d->events, &moves, err));
	if (!moves && headers > 0 && (change->kind == BF_EVENT_ROW || change->kind == BF_EVENT_DELETE))
		BF_TRY(bfi_event_read_headers(&d->events, bytes_in(d, headers), change, err));
	if (!moves && change->half != BF_EVENT_SECOND_HALF)
		return BF_OK;
	change->kind = BF_EVENT_OLD_KEY;
	d->gave_old_key = put_key(d, row, change, err) == BF_OK;
	if (d->gave_old_key)
		return BF_OK;
	change->kind = BF_EVENT_ROW;
	change->half = BF_EVENT_WHOLE;
	return moves || err->code != BF_ERR_CORRUPT ? err->code : BF_OK;
}

static BfStatus
put_event(BfValueDecoder *d, int32_t row, BfEvent *change, uint8_t *states, BfError *err)
{
	bool has_moved = d->gave_old_key;

	d->gave_old_key = false;
	BF_TRY(bfi_event_read(&d->events, bytes_of(d, &d->spec->key), bytes_of(d, &d->spec->value),
						  change, err));
	if (d->spec->envelope != BF_ENVELOPE_NONE && d->events.has_row)
	{
		BF_TRY(bfi_survey_row(&d->survey, d->value, err));
		bfi_survey_states(&d->survey, d->value, states);
	}
	if (d->spec->only_surveys)
	{
		put_no_values(d, row);
		return BF_OK;
	}
	if (!has_moved)
		BF_TRY(put_old_key(d, row, change, err));
	if (d->gave_old_key)
		return BF_OK;
	if (change->kind == BF_EVENT_ROW)
		BF_TRY(put_changed_row(d, row, states, err));
	else if (change->kind == BF_EVENT_DELETE)
		BF_TRY(put_delete(d, row, change, err));
	if (change->kind != BF_EVENT_ROW && change->kind != BF_EVENT_DELETE)
		put_no_values(d, row);
	else if (change->key != BF_EVENT_KEY_USED && !has_moved)
		BF_TRY(bfi_event_compare_key(&d->events, row, &change->key, err));
	return change->kind == BF_EVENT_ROW && !has_moved && d->spec->has_source_keys &&
				   d->value != NULL
			   ? bfi_event_check_key(&d->events, change, err)
			   : BF_OK;
}

static BfStatus
put_change(BfValueDecoder *d, int32_t row, BfError *err)
{
	const BfView key = bytes_of(d, &d->spec->key);
	size_t size = sizeof(BfEvent) + BF_MEMBER_BYTES * (size_t) d->survey.names.n_columns;
	BfEvent change = {.entry = d->in->entry[d->record],
					  .order = {-1, -1, -1},
					  .source_ms = d->survey.place.source_ms,
					  .position = d->survey.place.position};
	uint8_t *bytes;

	if (d->in->timestamp != NULL)
		change.order.timestamp_ms = d->in->timestamp[d->record];
	BF_NEW(d->of_batch, bytes, size + key.len, err);
	BF_TRY(put_event(d, row, &change, bytes + sizeof change, err));
	if (!d->events.has_row && key.len > 0)
	{
		memcpy(bytes + size, key.ptr, key.len);
		size += change.key_bytes = key.len;
	}
	memcpy(bytes, &change, sizeof change);
	bf_fill_begin(change_vector(d), row, true);
	change_vector(d)->data.view[row] = (BfView){bytes, (uint32_t) size};
	return BF_OK;
}

/* ---- records ---- */

static bool
record_has_more(const BfValueDecoder *d)
{
	return d->value != NULL && bfi_source_has_more(d->value);
}

static bool
batch_has_more(const BfValueDecoder *d)
{
	return d->record + 1 < d->in->n_rows || d->gave_old_key || record_has_more(d);
}

/* The scan needs nothing of the value, so one that cannot be read has no members. */
static BfStatus
begin_sample(BfValueDecoder *d, BfError *err)
{
	bool has_row;
	const BfStatus status =
		d->record == 0 ? bfi_source_begin(d->value, bytes_of(d, &d->spec->value), &has_row, err)
					   : BF_ERR_CORRUPT;

	if (status != BF_OK)
		d->value->top = NULL;
	return status == BF_ERR_CANCEL || status == BF_ERR_HOST ? status : BF_OK;
}

/* Moves to the next row of the record, or to the next record, which may have no row. */
static BfStatus
advance(BfValueDecoder *d, bool *has_row, BfError *err)
{
	*has_row = true;
	if (d->gave_old_key)
		return BF_OK;
	if (record_has_more(d))
		return bfi_source_next(d->value, err);
	d->record++;
	d->reported = false;
	if (d->key != NULL &&
		bfi_source_begin(d->key, bytes_of(d, &d->spec->key), has_row, err) != BF_OK)
		return bf_error_column(err, "key");
	if (d->value == NULL)
		return BF_OK;
	return d->only_samples ? begin_sample(d, err)
						   : bfi_source_begin(d->value, bytes_of(d, &d->spec->value), has_row, err);
}

static BfEventPlace
place_of_record(const BfValueDecoder *d)
{
	const bool is_event = d->value->top != NULL && d->value->changed != NULL;

	return (BfEventPlace){d->in->timestamp != NULL ? d->in->timestamp[d->record] : -1, -1,
						  is_event ? bfi_event_time(bfi_source_content(d->value)) : -1, -1,
						  d->in->entry[d->record] + 1};
}

/* Compares the names of the row's members with those of the columns. The unread members of a change
 * event count only once it is known to be one. */
static BfStatus
survey_row(BfValueDecoder *d, BfError *err)
{
	if (d->spec->envelope != BF_ENVELOPE_NONE || d->survey.chooses_paths)
		bfi_survey_place(&d->survey, d->value, place_of_record(d));
	if (d->survey.chooses_paths)
	{
		bfi_survey_names(&d->survey, d->value);
		for (BfiMemberColumn *c = d->columns; c < d->columns + d->n_columns; c++)
			c->path = d->survey.paths[c->vector - d->vectors];
	}
	for (int32_t i = 0; i < d->n_hiding; i++)
		BF_TRY(bfi_survey_hidden(&d->survey, d->value, d->hiding[i],
								 d->spec->key.field >= 0 ? bytes_of(d, &d->spec->key) : (BfView){0},
								 err));
	return d->value->is_surveyed && d->spec->envelope == BF_ENVELOPE_NONE
			   ? bfi_survey_row(&d->survey, d->value, err)
			   : BF_OK;
}

static BfStatus
decode_row(BfValueDecoder *d, BfError *err)
{
	int32_t row = d->batch.n_rows;
	bool has_row;
	BfError why;
	BfStatus status = advance(d, &has_row, &why);

	if (status == BF_OK && !has_row)
		return BF_OK;
	d->batch.n_rows++;
	d->batch.n_selected++;
	if (d->repeated != NULL)
		d->repeated->records[row] = d->record;
	bf_validity_set(d->good, row, true);
	bf_fill_begin(&d->vectors[d->spec->reason_field], row, false);
	if (d->report.judge != NULL)
		d->report.judge->entry = d->in->entry[d->record];
	if (status == BF_OK && d->value != NULL)
		status = survey_row(d, &why);
	if (status == BF_OK)
		status = d->spec->changes != NULL ? put_change(d, row, &why) : put_columns(d, row, &why);
	if (status != BF_OK)
		BF_TRY(bad_row(d, row, &why, err));
	return report_if_bad(d, row, err);
}

/* ---- a batch ---- */

/* The only nested columns of logs are flat lists. */
static BfStatus
copy_value(BfArena *a, const BfVector *from, int32_t at, BfVector *to, int32_t row, BfError *err)
{
	bool valid = from->validity == NULL || bf_valid(from->validity, at);
	size_t size = bf_storage_size(to->storage);
	int32_t item;
	BfValue v;

	if (to->type.kind != BF_KIND_LIST)
	{
		BF_ASSERT(from->storage == to->storage && size > 0);
		valid = bf_vector_get(from, at, &v);
		bf_fill_begin(to, row, valid);
		if (valid)
			memcpy((char *) to->data.raw + (size_t) row * size, &v.v, size);
		return BF_OK;
	}
	BF_ASSERT(from->form == BF_VEC_FLAT);
	bf_fill_begin(to, row, valid);
	for (int32_t i = from->offsets[at]; valid && i < from->offsets[at + 1]; i++)
	{
		BF_TRY(bf_fill_items(a, to, row, 1, &item, err));
		BF_TRY(copy_value(a, from->children, i, to->children, item, err));
	}
	return BF_OK;
}

static void
repeat_entries(BfValueDecoder *d)
{
	Repeated *r = d->repeated;

	for (int32_t row = 0; row < d->batch.n_rows; row++)
	{
		r->entries[row] = d->in->entry[r->records[row]];
		r->timestamps[row] = d->in->timestamp != NULL ? d->in->timestamp[r->records[row]] : -1;
	}
	d->batch.entry = r->entries;
	d->batch.timestamp = d->in->timestamp != NULL ? r->timestamps : NULL;
}

static void
survey_batch(const BfValueDecoder *d)
{
	const BfValueSurvey *to = &d->report.survey;

	for (const BfiMemberColumn *c = d->columns; c < d->columns + d->n_columns; c++)
	{
		int32_t row = 0;

		while (row < d->batch.n_rows && !bf_valid(c->vector->validity, row))
			row++;
		to->decoded(to->arg, (int32_t) (c->vector - d->vectors), row < d->batch.n_rows);
	}
	to->rows(to->arg, d->batch.n_rows);
}

static BfStatus
decode_batch(BfValueDecoder *d, BfError *err)
{
	memset(d->good, 0, sizeof d->good);
	d->batch = *d->in;
	d->batch.n_rows = d->batch.n_selected = 0;
	d->batch.cols = d->cols;
	d->batch.n_cols = d->wanted.n_fields;
	while (d->batch.n_rows < BF_BATCH_ROWS && batch_has_more(d))
	{
		BF_TRY(bf_check_cancel(bf_arena_host(d->arena), err));
		BF_TRY(decode_row(d, err));
	}
	if (d->repeated != NULL)
		repeat_entries(d);
	if (d->report.survey.arg != NULL)
		survey_batch(d);
	for (int32_t i = 0; i < d->wanted.n_fields && d->batch.n_rows > 0; i++)
	{
		int32_t f = d->wanted.fields[i];
		bool of_log = f < d->spec->reason_field;

		if (of_log && d->repeated == NULL)
		{
			d->cols[i] = d->in->cols[d->below[f]];
			continue;
		}
		for (int32_t row = 0; of_log && row < d->batch.n_rows; row++)
			BF_TRY(copy_value(d->arena, &d->in->cols[d->below[f]], d->repeated->records[row],
							  &d->vectors[f], row, err));
		bf_fill_end(&d->vectors[f], d->batch.n_rows);
		d->cols[i] = d->vectors[f];
	}
	d->in = batch_has_more(d) ? d->in : NULL;
	return BF_OK;
}

static BfStatus
decoder_next(BfReader *reader, const BfBatch **out, BfError *err)
{
	BfValueDecoder *d = (BfValueDecoder *) (void *) reader;

	*out = NULL;
	do
	{
		if (d->in == NULL)
		{
			BF_TRY(d->log->next(d->log, &d->in, err));
			if (d->in == NULL)
				return BF_OK;
			BF_ASSERT(d->in->selected == NULL && d->in->entry != NULL);
			bf_arena_reset(d->of_batch);
			d->record = -1;
		}
		BF_TRY(decode_batch(d, err));
	} while (d->batch.n_selected == 0);
	*out = &d->batch;
	return BF_OK;
}

static const char *
decoder_name(const BfReader *reader)
{
	const BfReader *log = ((const BfValueDecoder *) (const void *) reader)->log;

	return log->name(log);
}

/* ---- making one ---- */

static BfStatus
use_source(BfValueDecoder *d, const BfValueSource *spec, BfError *err)
{
	BfiSource **s = spec->is_key ? &d->key : &d->value;

	if (*s != NULL || spec->encoding.format == BF_VALUES_BYTES)
		return BF_OK;
	BF_NEW(d->arena, *s, 1, err);
	BF_TRY(bfi_source_init(d->arena, spec, *s, err));
	(*s)->rows = spec->is_key ? BF_VALUE_ROWS_RECORD : d->spec->rows;
	(*s)->seen = d->spec->seen;
	(*s)->of_batch = d->of_batch;
	return BF_OK;
}

static BfStatus
add_column(BfValueDecoder *d, int32_t field, BfError *err)
{
	const BfValueSpec *spec = d->spec;
	const BfValueMember *m = &spec->members[field];
	BfiMemberColumn *c = &d->columns[d->n_columns++];

	BF_TRY(use_source(d, m->of_key ? &spec->key : &spec->value, err));
	*c = (BfiMemberColumn){.field = &spec->schema.fields[field],
						   .member = m,
						   .spec = spec,
						   .source = m->of_key ? d->key : d->value,
						   .vector = &d->vectors[field],
						   .arena = d->arena,
						   .zones = &d->zones,
						   .quotes = m->may_quote && spec->bad_records == BF_BAD_ERROR &&
									 spec->bad_members != BF_BAD_MEMBER_NULL};
	BF_ASSERT(c->source != NULL);
	BF_TRY(bfi_path_parse(d->arena, m->path, &c->path, err));
	if (m->in_primary_key)
	{
		BF_TRY_PTR(d->arena, c->key_name, bf_arena_printf(d->arena, "%s", c->field->name), err);
		BF_NEW(d->arena, c->in_key, 1, err);
		BF_TRY(bf_vector_init_field(d->arena, c->in_key, c->field, 1, err));
	}
	return bf_vector_init_field(d->arena, c->vector, c->field, BF_BATCH_ROWS, err);
}

static BfStatus
make_changes(BfValueDecoder *d, BfError *err)
{
	static const BfValueSource header = {.encoding.format = BF_VALUES_JSON, .is_key = true};
	const BfSchema *schema = &d->spec->schema;

	d->events = (BfiEvents){.spec = d->spec->changes,
							.value = d->value,
							.columns = d->columns,
							.n_columns = d->n_columns};
	BF_TRY(bfi_source_init(d->arena, &d->spec->changes->key, &d->events.key, err));
	d->events.key.seen = d->spec->seen;
	BF_TRY(bfi_source_init(d->arena, &header, &d->events.header, err));
	d->events.key.of_batch = d->events.header.of_batch = d->of_batch;
	return bf_vector_init_field(d->arena, change_vector(d), &schema->fields[schema->n_fields - 1],
								BF_BATCH_ROWS, err);
}

static BfStatus
make_columns(BfValueDecoder *d, const bool *asked, BfError *err)
{
	const BfValueSpec *spec = d->spec;
	bool all = spec->changes != NULL || spec->bad_records != BF_BAD_ERROR || judges_rows(d) ||
			   (spec->bad_members == BF_BAD_MEMBER_NULL &&
				(asked[spec->reason_field] || d->report.sink.put != NULL));

	BF_NEW(d->arena, d->vectors, spec->schema.n_fields, err);
	BF_NEW(d->arena, d->columns, spec->schema.n_fields, err);
	BF_NEW(d->arena, d->cols, d->wanted.n_fields, err);
	for (int32_t f = spec->reason_field + 1; f < spec->schema.n_fields - (spec->changes != NULL);
		 f++)
		if (asked[f] || all)
			BF_TRY(add_column(d, f, err));
	if (asked[spec->reason_field] || all || spec->rows != BF_VALUE_ROWS_RECORD)
		BF_TRY(use_source(d, &spec->value, err));
	BF_NEW(d->arena, d->hiding, spec->schema.n_fields, err);
	for (int32_t f = 0; f < spec->schema.n_fields; f++)
		if (spec->members[f].may_hide && (asked[f] || all))
			d->hiding[d->n_hiding++] = f;
	d->only_samples = d->n_hiding > 0 && d->value == NULL;
	if (d->only_samples)
		BF_TRY(use_source(d, &spec->value, err));
	if (spec->changes != NULL)
		BF_TRY(make_changes(d, err));
	if (spec->rows != BF_VALUE_ROWS_RECORD ||
		(spec->changes != NULL && spec->changes->envelope != BF_ENVELOPE_NONE))
		BF_NEW(d->arena, d->repeated, 1, err);
	for (int32_t f = 0; f <= spec->reason_field; f++)
		if (f == spec->reason_field || (asked[f] && d->repeated != NULL))
			BF_TRY(bf_vector_init_field(d->arena, &d->vectors[f], &spec->schema.fields[f],
										BF_BATCH_ROWS, err));
	return BF_OK;
}

static BfStatus
project_log(BfValueDecoder *d, const bool *asked, BfProjection *below, BfError *err)
{
	const BfValueSpec *spec = d->spec;
	bool needs_bytes = d->report.sink.put != NULL || spec->changes != NULL;
	int32_t *fields;

	BF_NEW(d->arena, d->below, spec->reason_field, err);
	BF_NEW(d->arena, fields, spec->reason_field, err);
	*below = (BfProjection){.schema = &spec->schema, .fields = fields, .want_entry = true};
	for (int32_t f = 0; f < spec->reason_field; f++)
		if (asked[f] || (judges_rows(d) && d->report.judge->wants[f]) ||
			(f == spec->value.field && (d->value != NULL || needs_bytes)) ||
			(f == spec->key.field && (d->key != NULL || needs_bytes || d->n_hiding > 0)) ||
			(f > 0 && spec->changes != NULL && f == spec->changes->headers_field))
		{
			d->below[f] = below->n_fields;
			fields[below->n_fields++] = f;
		}
	return BF_OK;
}

static BfStatus
make_names(const BfValueDecoder *d, BfiSource *s, BfError *err)
{
	BfValueNames *names;

	if (s == NULL || d->spec->envelope != BF_ENVELOPE_NONE || d->survey.chooses_paths)
		return BF_OK;
	BF_NEW(d->arena, names, 1, err);
	BF_NEW(d->arena, names->names, d->n_columns + d->n_hiding + 2, err);
	for (int32_t i = 0; i < d->n_hiding; i++)
		names->names[names->n++] = d->spec->schema.fields[d->hiding[i]].name;
	if (d->spec->changes != NULL)
	{
		names->names[names->n++] = BFI_DELETED_MEMBER;
		names->names[names->n++] = BFI_OP_MEMBER;
	}
	for (const BfiMemberColumn *c = d->columns; c < d->columns + d->n_columns; c++)
		if (c->source == s && c->path.n_steps == 0)
			return BF_OK;
		else if (c->source == s)
			names->names[names->n++] = c->path.steps;
	s->names = names;
	return bf_buffer_new(d->arena, BFI_RECORD_BYTES_MAX, &names->flags, err);
}

BfStatus
bf_value_decoder_new(BfArena *a, const BfValueSpec *spec, const BfProjection *wanted,
					 BfValueReport report, BfProjection *below, BfValueDecoder **out, BfError *err)
{
	BfValueDecoder *d;
	bool *asked;

	BF_ASSERT(spec->value.field < spec->reason_field);
	BF_NEW(a, d, 1, err);
	BF_NEW(a, asked, spec->schema.n_fields, err);
	*d = (BfValueDecoder){.reader = {decoder_next, decoder_name},
						  .spec = spec,
						  .wanted = *wanted,
						  .needed = spec->bad_records == BF_BAD_SKIP ||
									spec->rows != BF_VALUE_ROWS_RECORD,
						  .report = report,
						  .arena = a};
	d->needed |= judges_rows(d);
	*out = d;
	*below = *wanted;
	for (int32_t i = 0; i < wanted->n_fields; i++)
	{
		asked[wanted->fields[i]] = true;
		d->needed |=
			wanted->fields[i] >= spec->reason_field || spec->members[wanted->fields[i]].may_hide;
	}
	if (!d->needed)
		return BF_OK;
	BF_ASSERT(spec->reason_field < spec->schema.n_fields);
	BF_TRY(bf_arena_child(a, "decoded values", BATCH_BYTES_MAX, &d->of_batch, err));
	d->zones.arena = a;
	d->zones.dir = spec->zone_dir;
	BF_TRY(make_columns(d, asked, err));
	BF_TRY(project_log(d, asked, below, err));
	if (report.survey.arg != NULL && d->value != NULL)
	{
		d->value->is_surveyed = true;
		d->value->surveyed_id = BFI_ANY_ID;
	}
	BF_TRY(bfi_survey_init(a, spec, &d->report.survey, &d->survey, err));
	BF_TRY(make_names(d, d->key, err));
	return make_names(d, d->value, err);
}

BfReader *
bf_value_decoder_over(BfValueDecoder *d, BfReader *log)
{
	BF_ASSERT(d->log == NULL);
	d->log = log;
	return d->needed ? &d->reader : log;
}

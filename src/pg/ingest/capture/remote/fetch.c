/*
 * pg/ingest/capture/remote/fetch.c: copies rows from another server, some pages at a time.
 *
 * All chunks of a copy have one snapshot. Each ends by a rollback to a savepoint, which frees its
 * lock. Names are looked up in the newest catalog, so a chunk checks what they stand for.
 */
#include "pg/ingest/capture/remote/internal.h"

#include "access/transam.h"
#include "libpq-fe.h"
#include "utils/builtins.h"
#include "utils/timestamp.h"

#include "pg/ingest/capture/describe.h"
#include "pg/ingest/capture/locks.h"

#define VERSION_WITH_TID_RANGES 140000
#define LOOK_MS 10

/* A publication lacks what open transactions wrote before a table entered it. The set's own
 * publication waits for those. */
void
bifang_remote_await_writers(BifangUpstream *u, const List *leaves, int patience_ms)
{
	BifangRemoteSource *s = (BifangRemoteSource *) u;
	const TimestampTz began = GetCurrentTimestamp();
	const char *condition = psprintf("relation = ANY (%s)", bifang_oid_array(leaves));

	while (!s->owns_publication)
	{
		const char *writers;

		(void) bifang_wire_run(
			&s->control,
			psprintf(
				"SELECT string_agg(DISTINCT virtualtransaction, ',') FROM pg_locks WHERE %s AND "
				"mode = 'RowExclusiveLock' AND granted AND database = (SELECT oid FROM "
				"pg_database WHERE datname = current_database())",
				condition));
		writers = bifang_wire_value(&s->control, 0, 0);
		if (writers[0] == '\0')
			return;
		if (patience_ms >= 0 &&
			TimestampDifferenceExceeds(began, GetCurrentTimestamp(), patience_ms))
			ereport(ERROR, (errcode(ERRCODE_LOCK_NOT_AVAILABLE),
							errmsg("the copy waits for a transaction on server \"%s\"",
								   s->params.server)));
		condition = psprintf("virtualtransaction = ANY (string_to_array(%s, ','))",
							 quote_literal_cstr(writers));
		bifang_upstream_give_way(&s->upstream);
		bifang_mirror_pause(LOOK_MS);
	}
}

List *
bifang_remote_begin_snapshot(BifangUpstream *u, int patience_ms)
{
	BifangRemoteSource *s = (BifangRemoteSource *) u;

	(void) bifang_wire_run(&s->snapshot, "BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY; "
										 "SAVEPOINT chunk; SELECT pg_current_snapshot()");
	return bifang_parse_xids(bifang_wire_value(&s->snapshot, 0, 0));
}

void
bifang_remote_end_snapshot(BifangUpstream *u)
{
	bifang_wire_close(&((BifangRemoteSource *) u)->snapshot);
}

/* ---- rows ---- */

/* The line ends with a line feed. */
static void
put_row(const BifangPageRange *f, const char *line, int length, StringInfo message)
{
	const int n = f->shape->n_columns;
	const BfView fields = {(const uint8_t *) line, (uint32) length - 1};
	size_t written;

	enlargeStringInfo(message, (int) bf_pgoutput_copy_room(n, fields));
	written = bf_pgoutput_from_copy(f->leaf->relid, n, fields, (uint8_t *) message->data);
	bifang_inbox_put(f->rows, InvalidTransactionId, message->data, (int) written);
}

static void
take_rows(BifangWire *w, const BifangPageRange *f)
{
	StringInfoData message;
	int length;

	initStringInfo(&message);
	while ((length = bifang_wire_receive(w, -1)) > 0)
		put_row(f, w->data, length, &message);
}

/* ---- chunks ---- */

static char *
select_sql(const BifangPageRange *f)
{
	StringInfoData list;

	initStringInfo(&list);
	for (int i = 0; i < f->shape->n_columns; i++)
	{
		const BfSourceColumn *c = &f->shape->columns[i];

		appendStringInfo(&list, "%s%s", list.len > 0 ? ", " : "",
						 c->target != 0 ? quote_identifier(c->name) : "NULL");
	}
	return psprintf("SELECT %s FROM ONLY %s", list.data, f->leaf->name);
}

static char *
pages_sql(const BifangUpstream *u, const BifangPageRange *f)
{
	const BlockNumber first = ItemPointerGetBlockNumberNoCheck(&f->first);
	const BlockNumber end = ItemPointerGetBlockNumberNoCheck(&f->end);
	char *range = psprintf("ctid >= '(%u,%u)' AND ctid < '(%u,%u)'", first, f->first.ip_posid, end,
						   f->end.ip_posid);

	if (u->version >= VERSION_WITH_TID_RANGES)
		return range;
	return psprintf("ctid = ANY (ARRAY(SELECT ctid FROM generate_series(%u, %u) page, "
					"generate_series(1, current_setting('block_size')::int / 28) item, "
					"LATERAL (SELECT ('(' || page || ',' || item || ')')::tid) t (ctid) WHERE %s))",
					first, end, range);
}

static bool
has_columns(const BifangWire *w, const BifangPageRange *f)
{
	bool same = PQnfields(w->result) == f->shape->n_columns;

	for (int i = 0; same && i < PQnfields(w->result); i++)
		same = f->shape->columns[i].target == 0 ||
			   (PQftable(w->result, i) == f->leaf->relid &&
				PQftablecol(w->result, i) == (int) f->leaf->attnums.all[i]);
	return same;
}

/* The first statement takes the lock, and its result describes the columns. */
bool
bifang_remote_fetch_pages(BifangUpstream *u, BifangPageRange *f)
{
	BifangWire *w = &((BifangRemoteSource *) u)->snapshot;
	const char *select = select_sql(f);
	const Oid leaf = f->leaf->relid;
	bool is_same = true;

	bifang_wire_send(
		w,
		psprintf("ROLLBACK TO chunk; %s LIMIT 0; SELECT pg_relation_filenode(%u), "
				 "pg_relation_size(%u) / current_setting('block_size')::int, pg_table_size(%u); "
				 "SET LOCAL enable_seqscan = off; COPY (%s WHERE %s) TO STDOUT; ROLLBACK TO chunk",
				 select, leaf, leaf, leaf, select, pages_sql(u, f)));
	for (int step = 0; bifang_wire_next(w) != NULL; step++)
		if (PQresultStatus(w->result) == PGRES_COPY_OUT)
			take_rows(w, f);
		else if (step == 1 && !bifang_wire_failed(w, 0))
			is_same = has_columns(w, f);
		else if (step == 2 && !bifang_wire_failed(w, 0))
		{
			is_same &= atooid(bifang_wire_value(w, 0, 0)) == f->leaf->filenode;
			f->leaf_pages = strtoi64(bifang_wire_value(w, 0, 1), NULL, 10);
			f->leaf_bytes = strtoi64(bifang_wire_value(w, 0, 2), NULL, 10);
		}
	if (bifang_wire_failed(w, ERRCODE_LOCK_NOT_AVAILABLE))
		return false;
	if (!is_same || bifang_wire_failed(w, ERRCODE_UNDEFINED_TABLE) ||
		bifang_wire_failed(w, ERRCODE_UNDEFINED_COLUMN))
		bifang_upstream_refuse_changed(f->shape);
	if (bifang_wire_failed(w, 0))
		bifang_wire_raise(w);
	return true;
}

/*
 * pg/ingest/capture/remote/fetch.c: copies rows from another server, some pages at a time.
 *
 * Many chunks share one snapshot. Each ends by a rollback to a savepoint, which frees its
 * lock. Names are looked up in the newest catalog, so a chunk checks what they stand for.
 */
#include "pg/ingest/capture/remote/internal.h"

#include "access/transam.h"
#include "libpq-fe.h"
#include "utils/builtins.h"
#include "utils/timestamp.h"

#include "mirror/texts.h"
#include "mirror/transactions.h"
#include "pg/server/host.h"
#include "utils/memutils.h"

#define STANDBY_PATIENCE_MS 2000

/* Returns the statement's text, or NULL if that is not exact. */
static const char *
exact_text(BifangWire *w, const char *sql)
{
	(void) bifang_wire_run(w, sql);
	return bifang_wire_value(w, 0, 1)[0] == 't' ? bifang_wire_value(w, 0, 0) : NULL;
}

static List *
begin_standby_snapshot(BifangWire *w, int patience_ms)
{
	const TimestampTz began = GetCurrentTimestamp();

	(void) bifang_wire_run(w, BF_STANDBY_SNAPSHOT_PREPARE_SQL);
	while (patience_ms < 0 ||
		   !TimestampDifferenceExceeds(began, GetCurrentTimestamp(), STANDBY_PATIENCE_MS))
	{
		const char *young = exact_text(w, BF_STANDBY_SNAPSHOT_SQL);
		const char *old = young != NULL ? exact_text(w, BF_STANDBY_OLD_SQL) : NULL;

		(void) bifang_wire_run(w, old != NULL ? "SAVEPOINT chunk" : "COMMIT");
		if (old != NULL)
			return bifang_parse_xids(psprintf("%s,%s", young, old));
		bifang_upstream_give_way(&w->source->upstream);
	}
	return NIL;
}

List *
bifang_remote_begin_snapshot(BifangUpstream *u, int patience_ms)
{
	BifangRemoteSource *s = (BifangRemoteSource *) u;

	if (s->is_standby)
		return begin_standby_snapshot(&s->snapshot, patience_ms);
	(void) bifang_wire_run(&s->snapshot, BF_PRIMARY_SNAPSHOT_SQL);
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
pages_sql(const BifangUpstream *u, const BifangPageRange *f)
{
	const BfHeapPlace first = {ItemPointerGetBlockNumberNoCheck(&f->first), f->first.ip_posid};
	const BfHeapPlace end = {ItemPointerGetBlockNumberNoCheck(&f->end), f->end.ip_posid};

	return BIFANG_TEXT(bf_pages_condition, u->version, first, end);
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
	const char *select = BIFANG_TEXT(bf_leaf_select_sql, f->shape, f->leaf);
	const Oid leaf = f->leaf->relid;
	bool is_same = true;

	bifang_wire_send(w, psprintf(BF_CHUNK_SQL, select, leaf, leaf, leaf, select, pages_sql(u, f),
								 BIFANG_TEXT(bf_age_condition, f->age.since, f->age.is_recent)));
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
	{
		/* A TOAST table is locked for each value, so some rows may have come. */
		if (f->rows != NULL)
			bifang_inbox_clear(f->rows);
		return false;
	}
	if (!is_same || bifang_wire_failed(w, ERRCODE_UNDEFINED_TABLE) ||
		bifang_wire_failed(w, ERRCODE_UNDEFINED_COLUMN))
		bifang_upstream_refuse_changed(f->shape);
	if (bifang_wire_failed(w, 0))
		bifang_wire_raise(w);
	return true;
}

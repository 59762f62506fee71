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

#define STANDBY_OLD_SQL "EXECUTE bifang_old"

/* One message leaves little time between the last two calls. The last one begins a transaction. */
#define STANDBY_SNAPSHOT_SQL                                                                \
	"BEGIN; EXECUTE bifang_snapshot; EXECUTE bifang_trim; EXECUTE bifang_snapshot; COMMIT;" \
	" BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY; EXECUTE bifang_snapshot"

/* pg_current_snapshot() of a standby lists no running transactions, so they are asked for one by
 * one. Settings remember the answers from one statement to the next.
 *
 * - bifang_snapshot asks the young ones, and those that are newer than its last call. It returns
 *   the snapshot, and whether that is exact: a transaction that has committed since the last call
 *   may have done so after the snapshot was taken.
 * - bifang_trim keeps that call short, because each subtransaction counts too. All but the newest
 *   become old ones.
 * - bifang_old asks those. It returns the ones that still run, and whether none has committed.
 */
#define STANDBY_SNAPSHOT_PREPARE_SQL                                                               \
	"SET bifang_mirror.young = '0'; SET bifang_mirror.old = ''; PREPARE bifang_snapshot AS"        \
	" WITH s AS (SELECT pg_snapshot_xmin(p)::text::int8 AS low, pg_snapshot_xmax(p)::text::int8"   \
	"  AS high, string_to_array(current_setting('bifang_mirror.young'), ',')::int8[] AS before"    \
	"  FROM pg_current_snapshot() p),"                                                             \
	" asked AS MATERIALIZED (SELECT x, pg_xact_status(x::text::xid8) AS status FROM s, LATERAL ("  \
	"  SELECT unnest(before[2:]) UNION ALL SELECT generate_series(greatest(before[1], low),"       \
	"  high - 1)) c (x) WHERE x >= low)"                                                           \
	" SELECT low || ',' || set_config('bifang_mirror.young', concat_ws(',', high, ("               \
	"  SELECT string_agg(x::text, ',') FROM asked WHERE status = 'in progress')), false),"         \
	"  NOT EXISTS (SELECT FROM asked WHERE status = 'committed' AND x % 4294967296 > 2) FROM s;"   \
	"PREPARE bifang_trim AS SELECT"                                                                \
	"  length(set_config('bifang_mirror.young', array_to_string(y[1] || y[n + 1:], ','), false))," \
	"  length(set_config('bifang_mirror.old', concat_ws(',',"                                      \
	"   nullif(current_setting('bifang_mirror.old'), ''), array_to_string(y[2:n], ',')), false))"  \
	" FROM string_to_array(current_setting('bifang_mirror.young'), ',') y,"                        \
	"  LATERAL (SELECT cardinality(y) - 300) l (n) WHERE n > 1;"                                   \
	"PREPARE bifang_old AS WITH asked AS MATERIALIZED (SELECT x, pg_xact_status(x::xid8) AS "      \
	"status"                                                                                       \
	"  FROM string_to_table(current_setting('bifang_mirror.old'), ',') x)"                         \
	" SELECT set_config('bifang_mirror.old', coalesce((SELECT string_agg(x, ',') FROM asked"       \
	"  WHERE status = 'in progress'), ''), false),"                                                \
	"  NOT EXISTS (SELECT FROM asked WHERE status = 'committed')"

static List *
begin_standby_snapshot(BifangWire *w, int patience_ms)
{
	const TimestampTz began = GetCurrentTimestamp();

	(void) bifang_wire_run(w, STANDBY_SNAPSHOT_PREPARE_SQL);
	while (patience_ms < 0 ||
		   !TimestampDifferenceExceeds(began, GetCurrentTimestamp(), STANDBY_PATIENCE_MS))
	{
		const char *young = exact_text(w, STANDBY_SNAPSHOT_SQL);
		const char *old = young != NULL ? exact_text(w, STANDBY_OLD_SQL) : NULL;

		(void) bifang_wire_run(w, old != NULL ? "SAVEPOINT chunk" : "COMMIT");
		if (old != NULL)
			return bifang_parse_xids(psprintf("%s,%s", young, old));
		bifang_upstream_give_way(&w->source->upstream);
	}
	return NIL;
}

/* Begins the transaction of a copy on a primary, and returns its snapshot. */
#define PRIMARY_SNAPSHOT_SQL                            \
	"BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY; " \
	"SAVEPOINT chunk; SELECT pg_current_snapshot()"

List *
bifang_remote_begin_snapshot(BifangUpstream *u, int patience_ms)
{
	BifangRemoteSource *s = (BifangRemoteSource *) u;

	if (s->is_standby)
		return begin_standby_snapshot(&s->snapshot, patience_ms);
	(void) bifang_wire_run(&s->snapshot, PRIMARY_SNAPSHOT_SQL);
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
	const int n = f->query_head != NULL ? f->n_results : f->shape->n_columns;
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
	const BfHeapTid first = {ItemPointerGetBlockNumberNoCheck(&f->first), f->first.ip_posid};
	const BfHeapTid end = {ItemPointerGetBlockNumberNoCheck(&f->end), f->end.ip_posid};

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

/* Copies one chunk. Its arguments: the SELECT, the table's OID three times, the SELECT to copy, the
 * conditions on pages and on age, and the end of that SELECT. */
#define CHUNK_SQL                                                                    \
	"ROLLBACK TO chunk; %s LIMIT 0; SELECT pg_relation_filenode(%u), "               \
	"pg_relation_size(%u) / current_setting('block_size')::int, pg_table_size(%u); " \
	"SET LOCAL enable_seqscan = off; COPY (%s WHERE %s%s%s) TO STDOUT; ROLLBACK TO chunk"

/* The first statement takes the lock, and its result describes the columns. */
bool
bifang_remote_fetch_pages(BifangUpstream *u, BifangPageRange *f)
{
	BifangWire *w = &((BifangRemoteSource *) u)->snapshot;
	const char *select = BIFANG_TEXT(bf_leaf_select_sql, f->shape, f->leaf);
	const Oid leaf = f->leaf->relid;
	const char *copied =
		f->query_head != NULL ? psprintf("%s FROM ONLY %s", f->query_head, f->leaf->name) : select;
	bool is_same = true;

	bifang_wire_send(w, psprintf(CHUNK_SQL, select, leaf, leaf, leaf, copied, pages_sql(u, f),
								 BIFANG_TEXT(bf_age_condition, f->age.since, f->age.is_recent),
								 f->query_head != NULL ? f->query_tail : ""));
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

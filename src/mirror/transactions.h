/*
 * mirror/transactions.h: what a mirror asks about the transactions of its source.
 *
 * Transaction ids have 32 bits here, as in the WAL. The SQL runs on PostgreSQL 13 and later.
 */
#ifndef BF_MIRROR_TRANSACTIONS_H
#define BF_MIRROR_TRANSACTIONS_H

#include "base/status.h"

/* ---- recent rows ---- */

/* A row is recent if its xmin is among so many ids from a given one on. A frozen row keeps its
 * xmin, so after a wraparound it may count as recent. But no row ever changes its side. */
#define BF_RECENT_XIDS (UINT32_C(1) << 30)
#define BF_FIRST_XID 3 /* lower ids stand for no transaction */

static inline bool
bf_xid_is_recent(uint32_t xid, uint32_t since)
{
	return xid >= BF_FIRST_XID && xid - since < BF_RECENT_XIDS;
}

/* The same for a row. Both its arguments are the id. */
#define BF_ROW_IS_RECENT_SQL \
	"age(xmin) <= (SELECT age('%u'::xid)) AND age(xmin) > (SELECT age('%u'::xid) - 1073741824)"

/* ---- writers ---- */

/* An id that is above those of all running transactions. */
#define BF_NEXT_XID_SQL                                        \
	"SELECT greatest((x + age(x::text::xid)) % 4294967296, 3)" \
	" FROM mod(pg_snapshot_xmin(pg_current_snapshot())::text::int8, 4294967296) x"

/* A running transaction below the id of the first argument that has written one of the tables of
 * the second, in another session. A standby does not know what they have written, so there any
 * transaction counts. */
#define BF_WRITER_SQL                                                                             \
	"WITH l AS MATERIALIZED (SELECT * FROM pg_locks WHERE granted), b AS (SELECT age('%u'::xid))" \
	" SELECT x FROM (SELECT t.transactionid FROM l r JOIN l t USING (virtualtransaction)"         \
	"  WHERE r.relation = ANY (%s) AND r.mode = 'RowExclusiveLock' AND t.mode = 'ExclusiveLock'"  \
	"  AND r.database = (SELECT oid FROM pg_database WHERE datname = current_database())"         \
	"  AND t.locktype = 'transactionid' AND t.pid IS DISTINCT FROM pg_backend_pid()"              \
	" UNION ALL SELECT mod(pg_snapshot_xmin(pg_current_snapshot())::text::int8, 4294967296)"      \
	"  ::text::xid WHERE pg_is_in_recovery()) w (x) WHERE age(x) > (TABLE b) LIMIT 1"

/* ---- snapshots of a standby ---- */

/* pg_current_snapshot() of a standby lists no running transactions, so they are asked for one by
 * one. Settings remember the answers from one statement to the next.
 *
 *   bifang_snapshot   asks the young ones, and those that are newer than its last call. It returns
 * the snapshot, and whether that is exact: a transaction that has committed since the last call may
 * have done so after the snapshot was taken. bifang_trim       keeps that call short, because each
 * subtransaction counts too. All but the newest become old ones. bifang_old        asks those. It
 * returns the ones that still run, and whether none has committed.
 */
#define BF_STANDBY_SNAPSHOT_PREPARE_SQL                                                            \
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

/* One message leaves little time between the last two calls. The last one begins a transaction. */
#define BF_STANDBY_SNAPSHOT_SQL                                                             \
	"BEGIN; EXECUTE bifang_snapshot; EXECUTE bifang_trim; EXECUTE bifang_snapshot; COMMIT;" \
	" BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY; EXECUTE bifang_snapshot"
#define BF_STANDBY_OLD_SQL "EXECUTE bifang_old"

/* Begins the transaction of a copy on a primary, and returns its snapshot. */
#define BF_PRIMARY_SNAPSHOT_SQL                         \
	"BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY; " \
	"SAVEPOINT chunk; SELECT pg_current_snapshot()"

/* Copies one chunk. Its arguments: the SELECT, the table's OID three times, the SELECT again, and
 * the conditions on pages and on age. */
#define BF_CHUNK_SQL                                                                 \
	"ROLLBACK TO chunk; %s LIMIT 0; SELECT pg_relation_filenode(%u), "               \
	"pg_relation_size(%u) / current_setting('block_size')::int, pg_table_size(%u); " \
	"SET LOCAL enable_seqscan = off; COPY (%s WHERE %s%s) TO STDOUT; ROLLBACK TO chunk"

#endif

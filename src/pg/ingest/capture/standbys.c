/*
 * pg/ingest/capture/standbys.c: see standbys.h.
 */
#include "pg/ingest/capture/standbys.h"

#include "access/xlog.h"
#include "utils/pg_lsn.h"
#include "utils/timestamp.h"

#include "pg/server/roles.h"
#include "pg/server/spi.h"

#define PATIENCE_MS 60000

/* A standby that has lost its connection is still known by its slot. */
#define SLOWEST_STANDBY_SQL                                                                 \
	"SELECT least((SELECT min(flush_lsn) FROM pg_stat_get_wal_senders() w WHERE NOT EXISTS" \
	" (SELECT FROM pg_get_replication_slots() WHERE active_pid = w.pid)),"                  \
	" (SELECT min(restart_lsn) FROM pg_get_replication_slots()"                             \
	" WHERE slot_type = 'physical' AND NOT temporary))"

/* The oldest position that waits for the standbys. It outlasts the follower's connections. */
static struct
{
	BifangSetPosition position;
	XLogRecPtr wal_end; /* of this server, behind the position's commit */
	TimestampTz since;
} waiting;

/* Returns how much of this server's WAL all standbys have. Only a superuser sees that. */
static XLogRecPtr
received_by_all(void)
{
	const BifangIdentitySwitch before = bifang_become_role(BIFANG_SUPERUSER);
	const BifangSpiRows rows = bifang_spi_internal(SLOWEST_STANDBY_SQL, 0, NULL);
	const Datum lsn = bifang_spi_value(&rows, 0, 1);

	bifang_become_again(before);
	return lsn != 0 ? DatumGetLSN(lsn) : PG_UINT64_MAX;
}

XLogRecPtr
bifang_standbys_position(BifangSetPosition stored)
{
	const TimestampTz now = GetCurrentTimestamp();
	const XLogRecPtr wal_end = GetFlushRecPtr(NULL);
	const XLogRecPtr received = received_by_all();
	XLogRecPtr safe = InvalidXLogRecPtr;

	if (received >= wal_end)
		return stored.lsn;
	if (waiting.position.schema == stored.schema &&
		waiting.position.slot_start == stored.slot_start)
	{
		if (received < waiting.wal_end &&
			!TimestampDifferenceExceeds(waiting.since, now, PATIENCE_MS))
			return InvalidXLogRecPtr;
		safe = Min(waiting.position.lsn, stored.lsn);
	}
	waiting.position = stored;
	waiting.wal_end = wal_end;
	waiting.since = now;
	return safe;
}

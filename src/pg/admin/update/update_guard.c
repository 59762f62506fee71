/*
 * pg/admin/update/update_guard.c: ALTER EXTENSION UPDATE is refused while it cannot be safe.
 *
 * A process keeps the library that it has loaded, and nothing tells which one that is. But a
 * process that began after the present library was installed can only have that one. A preloaded
 * library is every process's, this one's too, and then this code would not be running.
 */
#include "pg/admin/update/internal.h"

#include <sys/stat.h>

#include "miscadmin.h"
#include "pgstat.h"
#include "utils/timestamp.h"

#include "pg/server/encoding.h"
#include "pg/server/spi.h"

/* Package managers keep a file's mtime; its ctime is that of the installation. */
static TimestampTz
installed_at(void)
{
	const char *path = psprintf("%s/bifang_fdw.so", pkglib_path);
	struct stat link;
	struct stat file;
	const struct timespec *later;

	if (lstat(path, &link) != 0 || stat(path, &file) != 0)
		return MyStartTimestamp;
	later = link.st_ctim.tv_sec > file.st_ctim.tv_sec ? &link.st_ctim : &file.st_ctim;
	return time_t_to_timestamptz(later->tv_sec) + later->tv_nsec / 1000;
}

/* The first value of the query's first row; NULL: there is none. */
static char *
first_value(const char *query)
{
	const BifangSpiRows rows = bifang_spi_run(&(BifangSpiQuery){.sql = query, .rows_max = 1});

	return rows.n > 0 ? bifang_spi_text(&rows, 0, 1) : NULL;
}

/* A format. The pids of the sessions that began before a time of the server. */
#define OLD_SESSIONS_SQL                                                               \
	"SELECT string_agg(pid::text, ', ' ORDER BY pid) FROM pg_stat_activity "           \
	"WHERE datname = current_database() AND pid <> pg_backend_pid() AND backend_type " \
	"<> 'autovacuum worker'"                                                           \
	"  AND backend_type <> 'walsender' AND backend_start < '2000-01-01 "               \
	"00:00+00'::timestamptz + interval '%lld microseconds'"

static void
refuse_old_sessions(void)
{
	const char *pids;

	pgstat_clear_snapshot();
	pids = first_value(psprintf(OLD_SESSIONS_SQL, (long long) installed_at()));
	if (pids != NULL)
		ereport(
			ERROR,
			(errcode(ERRCODE_OBJECT_IN_USE),
			 errmsg("cannot update extension \"bifang_fdw\" while older sessions are connected"),
			 errdetail("Processes %s began before the new library was installed and may still use "
					   "the old one.",
					   pids),
			 errhint("Restart the server, or end those sessions, and update again.")));
}

/* A format. Prepared transactions: with "true" all, else those that have locked our tables. */
#define PREPARED_SQL                                                 \
	"SELECT gid FROM pg_prepared_xacts p WHERE database = "          \
	"current_database() AND (%s OR EXISTS ("                         \
	"  SELECT FROM pg_locks own JOIN pg_locks l USING "              \
	"(virtualtransaction) JOIN pg_class c ON c.oid = l.relation"     \
	"  WHERE own.transactionid = p.transaction AND own.granted AND " \
	"c.relnamespace = 'bifang'::regnamespace)) ORDER BY prepared"

static void
refuse_prepared(bool all)
{
	const char *gid = first_value(psprintf(PREPARED_SQL, all ? "true" : "false"));

	if (gid != NULL)
		ereport(
			ERROR,
			(errcode(ERRCODE_OBJECT_IN_USE),
			 errmsg("cannot update extension \"bifang_fdw\" while transaction \"%s\" is prepared",
					gid),
			 errdetail("It may have written to lake tables."),
			 errhint("End it with COMMIT PREPARED or ROLLBACK PREPARED, and update again.")));
}

/* Update scripts have set the search path. */
void
bifang_update_check(bool from_first_version)
{
	refuse_old_sessions();
	refuse_prepared(from_first_version);
}

void
bifang_update_refuse_unreadable(const char *path)
{
	ereport(ERROR,
			(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
			 errmsg("cannot update extension \"bifang_fdw\" while file \"%s\" cannot be read",
					bifang_shown(path)),
			 errdetail("It says which rows of the log belong to its lake table."),
			 errhint("Make the warehouse reachable and update again. If the table is lost, delete "
					 "its row from bifang.iceberg_tables.")));
}

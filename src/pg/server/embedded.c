/*
 * pg/server/embedded.c: see embedded.h.
 */
#include "pg/server/embedded.h"

#include "access/xlog.h"

#include "pg/server/remove.h"
#include "pg/server/roles.h"
#include "pg/server/spi.h"

/* A standby has a lasting physical slot, or reports what it has replayed. pg_basebackup does
 * neither. The view pg_stat_replication would fix the transaction's pg_stat_activity. */
#define STANDBYS                                                                                 \
	"SELECT FROM pg_replication_slots WHERE slot_type = 'physical' AND NOT temporary UNION ALL " \
	"SELECT FROM pg_stat_get_wal_senders() s WHERE replay_lsn IS NOT NULL AND NOT EXISTS "       \
	"(SELECT FROM pg_replication_slots WHERE active_pid = s.pid AND slot_type = 'logical')"

static bool
has_standby(void)
{
	const BifangIdentitySwitch caller = bifang_become_role(BIFANG_SUPERUSER);
	const bool has = bifang_spi_internal(STANDBYS, 0, NULL).n > 0;

	bifang_become_again(caller);
	return has;
}

/* A warehouse does not exist before its first table, so the nearest directory above it counts. */
static bool
is_embedded(const char *dir)
{
	char *path = pstrdup(dir);

	while (path[0] == '/' && path[1] != '\0' && bifang_real_path(path) == NULL)
		get_parent_directory(path);
	return bifang_in_data_directory(path) ||
		   bifang_in_data_directory(psprintf("%s/PG_VERSION", path));
}

const char *
bifang_embedded_danger(const char *dir)
{
	if (!is_embedded(dir))
		return NULL;
	if (RecoveryInProgress() || has_standby())
		return "files in an embedded warehouse do not reach this cluster's standby";
	if (XLogArchivingActive())
		return "files in an embedded warehouse do not reach this cluster's WAL archive";
	return NULL;
}

void
bifang_warn_of_embedded(const char *dir)
{
	const char *danger = bifang_embedded_danger(dir);

	if (danger != NULL)
		ereport(WARNING, (errmsg("%s", danger),
						  errdetail("A failover, pg_rewind or a restore can lose the table."),
						  errhint(BIFANG_EMBEDDED_HINT)));
}

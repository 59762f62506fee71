/*
 * pg/server/backup.c: see backup.h.
 */
#include "pg/server/backup.h"

#include "miscadmin.h"
#include "replication/walsender.h"
#include "replication/walsender_private.h"
#include "storage/latch.h"
#include "utils/wait_event.h"

#include "pg/server/encoding.h"
#include "pg/server/remove.h"

#define LOOK_AGAIN_MS 50

/* A sender stays in this state until its client has left, which takes the last WAL before. */
static bool
backup_runs(void)
{
	bool runs = false;

	for (int i = 0; i < max_wal_senders && !runs; i++)
	{
		WalSnd *sender = &WalSndCtl->walsnds[i];

		SpinLockAcquire(&sender->mutex);
		runs = sender->pid != 0 && sender->state == WALSNDSTATE_BACKUP;
		SpinLockRelease(&sender->mutex);
	}
	return runs;
}

bool
bifang_backup_copies(const char *path)
{

	return backup_runs() && bifang_in_data_directory(path);
}

void
bifang_backup_wait(const char *path)
{
	if (!bifang_backup_copies(path))
		return;
	ereport(
		MyBackendType == B_BG_WORKER ? ERROR : NOTICE,
		(errcode(ERRCODE_OBJECT_IN_USE), errmsg("waiting for a base backup to finish"),
		 errdetail("The backup could miss the new file \"%s\".", bifang_shown(path)),
		 errhint("To avoid this wait, give the server a warehouse outside the data directory.")));
	while (backup_runs())
	{
		(void) WaitLatch(MyLatch, WL_LATCH_SET | WL_TIMEOUT | WL_EXIT_ON_PM_DEATH, LOOK_AGAIN_MS,
						 PG_WAIT_EXTENSION);
		ResetLatch(MyLatch);
		CHECK_FOR_INTERRUPTS();
	}
}

/*
 * pg/server/backup.c: see backup.h.
 */
#include "pg/server/backup.h"

#include "catalog/pg_authid.h"
#include "executor/executor.h"
#include "executor/spi.h"
#include "miscadmin.h"
#include "storage/latch.h"
#include "utils/builtins.h"
#include "utils/fmgroids.h"
#include "utils/tuplestore.h"
#include "utils/wait_event.h"

#include "pg/server/encoding.h"
#include "pg/server/host.h"
#include "pg/server/remove.h"

#define LOOK_AGAIN_MS 50

/* The rows behind the view pg_stat_replication, which hides a sender's state from most roles. They
 * are read anew at each call. If this fails, the abort restores the user. */
static ReturnSetInfo
list_senders(void)
{
	ReturnSetInfo result = {.type = T_ReturnSetInfo,
							.econtext = CreateStandaloneExprContext(),
							.allowedModes = SFRM_Materialize};
	LOCAL_FCINFO(call, 0);
	FmgrInfo function;
	Oid user;
	int context;

	fmgr_info(F_PG_STAT_GET_WAL_SENDERS, &function);
	InitFunctionCallInfoData(*call, &function, 0, InvalidOid, NULL, (Node *) &result);
	GetUserIdAndSecContext(&user, &context);
	SetUserIdAndSecContext(ROLE_PG_READ_ALL_STATS, context | SECURITY_LOCAL_USERID_CHANGE);
	(void) FunctionCallInvoke(call);
	SetUserIdAndSecContext(user, context);
	return result;
}

/* A sender stays in this state until its client has left, which takes the last WAL before. The view
 * pg_stat_progress_basebackup forgets it earlier, and is empty without track_activities. */
static bool
backup_runs(void)
{
	const BifangScratch scratch = bifang_scratch_begin_small("bifang senders");
	const ReturnSetInfo senders = list_senders();
	TupleTableSlot *row = MakeSingleTupleTableSlot(senders.setDesc, &TTSOpsMinimalTuple);
	const int column = SPI_fnumber(senders.setDesc, "state");
	bool runs = false;

	while (!runs && tuplestore_gettupleslot(senders.setResult, true, false, row))
	{
		bool isnull;
		const Datum state = slot_getattr(row, column, &isnull);

		runs = !isnull && strcmp(TextDatumGetCString(state), "backup") == 0;
	}
	ExecDropSingleTupleTableSlot(row);
	tuplestore_end(senders.setResult);
	bifang_scratch_end(scratch);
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

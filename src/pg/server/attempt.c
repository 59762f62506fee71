/*
 * pg/server/attempt.c: see attempt.h.
 */
#include "pg/server/attempt.h"

#include "access/xact.h"
#include "utils/resowner.h"

ErrorData *
bifang_attempt(void (*work)(void *arg), void *arg)
{
	MemoryContext cxt = CurrentMemoryContext;
	ResourceOwner owner = CurrentResourceOwner;
	ErrorData *volatile error = NULL;

	Assert(IsTransactionState());
	BeginInternalSubTransaction(NULL);
	MemoryContextSwitchTo(cxt);
	PG_TRY();
	{
		work(arg);
		ReleaseCurrentSubTransaction();
	}
	PG_CATCH();
	{
		MemoryContextSwitchTo(cxt);
		error = CopyErrorData();
		FlushErrorState();
		RollbackAndReleaseCurrentSubTransaction();
	}
	PG_END_TRY();
	MemoryContextSwitchTo(cxt);
	CurrentResourceOwner = owner;
	if (error != NULL && error->sqlerrcode == ERRCODE_QUERY_CANCELED)
		ReThrowError(error);
	return error;
}

BfStatus
bifang_drop_data_error(BfError *unused)
{
	if (ERRCODE_TO_CATEGORY(geterrcode()) != ERRCODE_DATA_EXCEPTION)
		PG_RE_THROW();
	FlushErrorState();
	return BF_ERR_VALUE;
}

bool
bifang_error_may_pass(const ErrorData *error)
{
	const int code = error->sqlerrcode;
	const int category = ERRCODE_TO_CATEGORY(code);

	return category == ERRCODE_CONNECTION_EXCEPTION || category == ERRCODE_TRANSACTION_ROLLBACK ||
		   category == ERRCODE_INSUFFICIENT_RESOURCES || code == ERRCODE_LOCK_NOT_AVAILABLE ||
		   (category == ERRCODE_SYSTEM_ERROR && code != ERRCODE_UNDEFINED_FILE);
}

/*
 * pg/server/error.c: core errors as PostgreSQL errors; see error.h for the table.
 */
#include "pg/server/error.h"

#include <errno.h>
#include <pwd.h>
#include <unistd.h>

#include "access/xlog.h"
#include "miscadmin.h"
#include "utils/memutils.h"

#include "base/names.h"
#include "pg/server/embedded.h"
#include "pg/server/encoding.h"
#include "nodes/pg_list.h"

static int
sqlstate_of(const BfError *err)
{
	switch (err->code)
	{
		case BF_ERR_NOMEM: return ERRCODE_OUT_OF_MEMORY;
		case BF_ERR_CORRUPT: return ERRCODE_DATA_CORRUPTED;
		case BF_ERR_UNSUPPORTED: return ERRCODE_FEATURE_NOT_SUPPORTED;
		case BF_ERR_IO:
			if (err->sys_errno == ENOTCONN)
				return ERRCODE_CONNECTION_FAILURE;
			return err->sys_errno == ENOSPC || err->sys_errno == EDQUOT ? ERRCODE_DISK_FULL
																		: ERRCODE_IO_ERROR;
		case BF_ERR_NOTFOUND: return ERRCODE_UNDEFINED_FILE;
		case BF_ERR_CONFLICT: return ERRCODE_T_R_SERIALIZATION_FAILURE;
		case BF_ERR_LIMIT: /* EFBIG stands for temp_file_limit. */
			return err->sys_errno == EFBIG ? ERRCODE_CONFIGURATION_LIMIT_EXCEEDED
										   : ERRCODE_PROGRAM_LIMIT_EXCEEDED;
		case BF_ERR_AUTH: return ERRCODE_INSUFFICIENT_PRIVILEGE;
		case BF_ERR_CANCEL: return ERRCODE_QUERY_CANCELED;
		case BF_ERR_VALUE:
			return err->sys_errno == ERANGE ? ERRCODE_NUMERIC_VALUE_OUT_OF_RANGE
											: ERRCODE_DATA_EXCEPTION;
		case BF_OK:
		case BF_ERR_HOST:
		case BF_STATUS_COUNT: break;
	}
	return ERRCODE_INTERNAL_ERROR;
}

/* pg_upgrade leaves the files of live ledgers in the old data directory. */
static bool
lies_in_missing_directory(const char *path)
{
	char dir[MAXPGPATH];

	snprintf(dir, sizeof dir, "%s/bifang", DataDir);
	return bf_path_is_below(dir, path) && access(dir, F_OK) != 0;
}

/* True if the file is named as Iceberg's data files, delete files and manifests are: with a uuid.
 */
static bool
is_file_of_snapshot(const char *path)
{
	static const char *const suffixes[] = {".parquet", ".avro", ".puffin", NULL};
	const char *suffix = strrchr(path, '.');
	int dashes = 0;

	for (const char *c = bf_path_name(path); *c != '\0'; c++)
		dashes += *c == '-';
	return dashes >= 4 && suffix != NULL && bf_word_number(suffix, suffixes) >= 0;
}

static int
hint_at_permissions(void)
{
	const struct passwd *user = getpwuid(geteuid());

	return errhint("The server runs as the operating-system user \"%s\". That user needs access to "
				   "the path, and to each directory above it.",
				   user != NULL ? user->pw_name : psprintf("%u", (unsigned) geteuid()));
}

static int
hint(const BfError *err)
{
	if (err->hint != NULL)
		return errhint("%s", err->hint);
	if (err->unverified != NULL)
		return errhint("Set option \"verify_checksums\" to off to read the %s anyway.",
					   err->unverified);
	if (err->sys_errno == EACCES && err->object[0] == '/')
		return hint_at_permissions();
	if (err->code == BF_ERR_NOTFOUND && lies_in_missing_directory(err->object))
		return errhint("After pg_upgrade, copy the directory \"bifang\" from the old data "
					   "directory, and call bifang.adopt() in each database.");
	if (err->code == BF_ERR_CORRUPT && bifang_is_embedded(err->object))
		return errhint("The file is a cached copy. bifang.repair() writes it again.");
	if (err->code == BF_ERR_NOTFOUND && err->object[0] == '/' && RecoveryInProgress() &&
		!bifang_is_embedded(err->object))
		return errhint("Files are not in WAL. A standby reads a lake table where it shares the "
					   "server's warehouse with the primary, and log_storage is wal.");
	if (err->code == BF_ERR_NOTFOUND && strstr(err->text, "metadata file is missing") != NULL)
		return errhint("A backup that is older than bifang.garbage_grace needs the warehouse's "
					   "files of its own time. DROP TABLE works without them.");
	if (err->code == BF_ERR_NOTFOUND && is_file_of_snapshot(err->object))
		return errhint(
			"If a lake table has lost this file for good, bifang.repair() takes back the "
			"commit that added it.");
	return 0;
}

static void
emit(int elevel, const BfError *err)
{
	const char *object = bifang_shown(err->object);
	const char *column = bifang_shown(err->column);
	const char *text = bifang_shown(err->text);

	if (strncmp(text, "column \"", 8) == 0) /* says so itself */
		column = "";
	ereport(
		elevel,
		(errcode(sqlstate_of(err)),
		 object[0] == '\0' && column[0] == '\0'
			 ? errmsg("%s", text)
			 : (column[0] == '\0' ? errmsg("\"%s\": %s", object, text)
								  : (object[0] == '\0' ? errmsg("column \"%s\": %s", column, text)
													   : errmsg("\"%s\": column \"%s\": %s", object,
																column, text))),
		 hint(err), err->offset >= 0 ? errdetail("At byte %lld.", (long long) err->offset) : 0));
}

/* All three are in TopTransactionContext. What the server said to a callback; NULL = nothing. */
static ErrorData *kept = NULL;
/* ErrorData *. A BfError with EDOM has its position as the offset. */
static List *deferred = NIL;
/* The error of an interrupt that was served inside the core; NULL = none. */
static ErrorData *interruption = NULL;

static MemoryContextCallback at_end; /* has a function while it is registered */

static void
forget_errors(void *arg)
{
	kept = interruption = NULL;
	deferred = NIL;
	at_end.func = NULL;
}

/* Moves the error that was caught into the transaction's memory. It gets a context of its own,
 * because FreeErrorData leaves some of its texts. */
static ErrorData *
take_error(void)
{
	MemoryContext old = MemoryContextSwitchTo(
		AllocSetContextCreate(TopTransactionContext, "bifang error", ALLOCSET_SMALL_SIZES));
	ErrorData *error = CopyErrorData();

	FlushErrorState();
	MemoryContextSwitchTo(old);
	if (at_end.func == NULL)
	{
		at_end.func = forget_errors;
		MemoryContextRegisterResetCallback(TopTransactionContext, &at_end);
	}
	return error;
}

BfStatus
bifang_keep_error(BfError *err)
{
	kept = take_error();
	return bf_error(err, BF_ERR_HOST, "%s", kept->message != NULL ? kept->message : "?");
}

BfStatus
bifang_defer_error(BfError *err)
{
	MemoryContext old;

	(void) bifang_keep_error(err);
	/* The cast of NaN to an integer is "not supported". */
	if (ERRCODE_TO_CATEGORY(kept->sqlerrcode) != ERRCODE_DATA_EXCEPTION &&
		kept->sqlerrcode != ERRCODE_FEATURE_NOT_SUPPORTED)
		return BF_ERR_HOST;
	old = MemoryContextSwitchTo(TopTransactionContext);
	err->code = BF_ERR_VALUE;
	err->sys_errno = EDOM;
	err->offset = list_length(deferred);
	deferred = lappend(deferred, kept);
	kept = NULL;
	MemoryContextSwitchTo(old);
	return BF_ERR_VALUE;
}

void
bifang_forget_deferred_error(BfError *err)
{
	if (err->sys_errno == EDOM && err->offset >= 0 && err->offset == list_length(deferred) - 1)
	{
		MemoryContextDelete(GetMemoryChunkContext(llast(deferred)));
		deferred = list_delete_last(deferred);
	}
	bf_error_clear(err);
}

/* An error is left pending as a cancel, so that it cannot get lost on its way out of the core. */
BfStatus
bifang_pend_error(BfError *err)
{
	interruption = take_error();
	QueryCancelPending = true;
	InterruptPending = true;
	return bf_error(err, BF_ERR_CANCEL, "cancelled on request");
}

void
bifang_serve_interrupts(void)
{
	MemoryContext cxt = CurrentMemoryContext;

	PG_TRY();
	{
		CHECK_FOR_INTERRUPTS();
	}
	PG_CATCH();
	{
		MemoryContextSwitchTo(cxt);
		(void) bifang_pend_error(&(BfError){0});
	}
	PG_END_TRY();
}

void
bifang_report(const BfError *err)
{
	Assert(err->code != BF_OK);
	if (err->code == BF_ERR_HOST && kept != NULL)
	{
		ErrorData *error = kept;

		kept = NULL;
		ReThrowError(error);
	}
	if (err->code == BF_ERR_VALUE && err->sys_errno == EDOM && err->offset < list_length(deferred))
		ReThrowError(list_nth(deferred, (int) err->offset));
	if (err->code == BF_ERR_CANCEL && interruption != NULL)
	{
		ErrorData *error = interruption;

		interruption = NULL;
		QueryCancelPending = false;
		ReThrowError(error);
	}
	if (err->code == BF_ERR_CANCEL)
	{
		CHECK_FOR_INTERRUPTS();
		ereport(ERROR, (errcode(ERRCODE_QUERY_CANCELED),
						errmsg("canceling statement due to user request")));
	}
	emit(ERROR, err);
	pg_unreachable();
}

void
bifang_check_of(BfStatus status, const char *object, BfError *err)
{
	if (status == BF_OK)
		return;
	bf_error_object(err, object);
	bifang_report(err);
}

void
bifang_warn(int elevel, const BfError *err)
{
	Assert(elevel < ERROR);
	emit(elevel, err);
}

void
bifang_check_refusal(BfStatus status, const BfRefusal *r)
{
	static const int sqlstates[] = {[BF_REFUSED_VALUE] = ERRCODE_FDW_INVALID_ATTRIBUTE_VALUE,
									[BF_REFUSED_NAME] = ERRCODE_FDW_INVALID_OPTION_NAME,
									[BF_REFUSED_MISSING] = ERRCODE_FDW_OPTION_NAME_NOT_FOUND,
									[BF_REFUSED_UNSUPPORTED] = ERRCODE_FEATURE_NOT_SUPPORTED,
									[BF_REFUSED_ARGUMENT] = ERRCODE_INVALID_PARAMETER_VALUE};

	if (status == BF_OK)
		return;
	if (r->message == NULL)
		bifang_report(&r->err);
	ereport(ERROR, (errcode(sqlstates[r->kind]), errmsg("%s", r->message),
					r->detail != NULL ? errdetail("%s", r->detail) : 0,
					r->hint != NULL ? errhint("%s", r->hint) : 0));
}

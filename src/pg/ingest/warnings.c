/*
 * pg/ingest/warnings.c: see warnings.h; bifang.forget_warnings().
 *
 * The server calls its hook only for messages that it logs. So warnings are logged while an ingest
 * runs, and the hook takes out again what log_min_messages does not ask for.
 *
 * A detail can show a record's values, so it is not kept.
 */
#include "pg/ingest/warnings.h"

#include "fmgr.h"
#include "utils/guc.h"
#include "utils/timestamp.h"

#include "lake/maintain/warnings.h"
#include "pg/catalog/work/warnings.h"
#include "pg/ingest/hooks.h"
#include "pg/maintain/lake.h"
#include "pg/server/version.h"

PG_FUNCTION_INFO_V1(bifang_forget_warnings);

typedef struct Listener
{
	MemoryContext cxt;
	int log_level; /* log_min_messages as it was */
	int n;
	const char *messages[BIFANG_WARNINGS_MAX];
	const char *hints[BIFANG_WARNINGS_MAX];
} Listener;

static Listener *listener = NULL;
static bool thins_out = false;

void
bifang_warnings_thin_out(void)
{
	thins_out = true;
}

/* In the log, LOG ranks between ERROR and FATAL. */
static int
rank_of(int level)
{
	return level == LOG || level == LOG_SERVER_ONLY ? ERROR * 2 + 1 : level * 2;
}

static void
note_warning(Listener *l, const ErrorData *e)
{
	for (int i = 0; i < l->n; i++)
		if (bf_warnings_are_alike(l->messages[i], e->message))
			return;
	if (l->n == BIFANG_WARNINGS_MAX)
		return;
	l->messages[l->n] = MemoryContextStrdup(l->cxt, e->message);
	l->hints[l->n] = e->hint != NULL ? MemoryContextStrdup(l->cxt, e->hint) : NULL;
	l->n++;
}

bool
bifang_warnings_note(ErrorData *e)
{
	if (listener == NULL)
		return true;
	if (e->elevel == WARNING && e->message != NULL)
		note_warning(listener, e);
	if (rank_of(e->elevel) >= rank_of(listener->log_level) && !(thins_out && e->elevel == WARNING))
		return true;
	e->output_to_server = false;
	return false;
}

static int64
listen_to(Listener *l, int64 (*work)(void *arg), void *arg)
{
	Listener *outer = listener;
	volatile int64 result = 0;

	PG_TRY();
	{
		listener = l;
		result = work(arg);
	}
	PG_FINALLY();
	{
		listener = outer;
	}
	PG_END_TRY();
	return result;
}

int64
bifang_keep_warnings(int64 table_id, int64 (*work)(void *arg), void *arg)
{
	Listener l = {CurrentMemoryContext, BIFANG_LOG_MIN_MESSAGES};
	int level = NewGUCNestLevel();
	int64 result;

	if (rank_of(l.log_level) > rank_of(WARNING))
		(void) set_config_option("log_min_messages", "warning", PGC_SUSET, PGC_S_SESSION,
								 GUC_ACTION_SAVE, true, 0, false);
	result = listen_to(&l, work, arg);
	AtEOXact_GUC(true, level);
	for (int i = 0; i < l.n; i++)
	{
		if (thins_out && bifang_warning_is_recent(table_id, l.messages[i],
												  GetCurrentTimestamp() - USECS_PER_MINUTE))
			continue;
		if (thins_out)
			ereport(WARNING, (errmsg_internal("%s", l.messages[i])));
		bifang_warning_store(table_id, l.messages[i], l.hints[i]);
	}
	return result;
}

Datum
bifang_forget_warnings(PG_FUNCTION_ARGS)
{
	int64 table_id = bifang_table_begin_work(PG_GETARG_OID(0), "bifang.forget_warnings()");

	(void) bifang_lock_feeds(table_id, true);
	PG_RETURN_INT64(bifang_warnings_delete(table_id, PG_GETARG_TIMESTAMPTZ(1)));
}

/*
 * pg/admin/inspect/check_server.c: bifang.check_server(), which has these parts:
 *
 *   check_server_rows.c      the rows
 *   check_server.c           the function, and the brokers, the registry and a source of mirrors
 *   check_server_catalog.c   the catalog, which also finds a table
 *   check_server_store.c     the server's directories and that table's
 *
 * Every step uses the current user's mapping and becomes one row. Only a cancel is raised.
 */
#include "pg/admin/inspect/internal.h"

#include "access/xact.h"
#include "access/xlog.h"
#include "foreign/foreign.h"

#include "read/value/registry.h"
#include "pg/ddl/options/servers.h"
#include "pg/ingest/mirrors.h"
#include "pg/scan/source/log_tables.h"
#include "pg/server/attempt.h"
#include "pg/server/error.h"

PG_FUNCTION_INFO_V1(bifang_check_server);

/* ---- brokers, the registry and a source of mirrors ---- */

typedef struct Visit
{
	const BifangOptions *options;
	bool logged_in;
	const char *remark;
} Visit;

static void
check_owner(const BifangOptions *o, const char *option)
{
	bifang_check_option_role(GetForeignServer(o->serverid)->owner, ROLE_PG_READ_SERVER_FILES,
							 option);
}

/* Brokers refuse no listing. They leave out the topics that the user may not describe. */
static void
list_topics(void *arg)
{
	Visit *l = arg;

	check_owner(l->options, "brokers");
	for (const BifangFormat *const *f = bifang_formats(); *f != NULL; f++)
		if ((*f)->count_topics != NULL && (*f)->count_topics(l->options) == 0)
			l->remark = "no topic is visible; a topic needs the right Describe";
	l->logged_in = true;
}

static void
list_subjects(void *arg)
{
	Visit *l = arg;
	BfError err = {0};

	check_owner(l->options, "schema_registry");
	if (bf_registry_try_listing(
			bifang_values_registry(l->options, &(BfValueSource){.is_key = false}), &l->logged_in,
			&err) == BF_OK)
		return;
	if (l->logged_in)
		err.hint = "Grant the right to read the registry's subjects.";
	bifang_report(&err);
}

static void
read_source(void *arg)
{
	Visit *l = arg;

	bifang_remote_upstream_try(l->options->serverid, &l->logged_in);
}

/* `work` logs in, and then takes the step. */
static void
try_peer(BifangServerCheck *t, const char *part, const char *target, BfAccessStep step,
		 void (*work)(void *arg), const char *hint)
{
	Visit l = {.options = &t->options};
	const ErrorData *error = bifang_attempt(work, &l);

	t->part = part;
	t->target = target;
	if (l.logged_in)
		bifang_step_passed(t, BF_ACCESS_LOGIN, NULL);
	if (error == NULL)
		bifang_step_passed(t, step, l.remark);
	else
		bifang_step_failed(t, l.logged_in ? step : BF_ACCESS_LOGIN, error, hint);
	if (!l.logged_in)
		bifang_step_skipped(t, step, "the login has failed");
}

/* ---- the function ---- */

static const char *
why_read_only(const BifangOptions *o)
{
	if (RecoveryInProgress())
		return "a standby writes nothing";
	if (XactReadOnly)
		return "the transaction is read-only";
	return o->remote_catalog || !o->format->lake ? "the server is read-only" : NULL;
}

Datum
bifang_check_server(PG_FUNCTION_ARGS)
{
	BifangServerCheck t = {.rows = bifang_show_begin(fcinfo)};
	const BifangOptions *o = &t.options;

	bifang_server_named(NameStr(*PG_GETARG_NAME(0)), &t.options);
	t.read_only = why_read_only(o);
	bifang_check_server_catalog(&t);
	bifang_check_server_stores(&t);
	if (o->brokers != NULL)
		try_peer(&t, "brokers", o->brokers, BF_ACCESS_LIST, list_topics,
				 "Check the server's options \"brokers\", \"broker_protocol\" and "
				 "\"broker_mechanism\", and the user mapping's broker_ options.");
	if (o->schema_registry != NULL)
		try_peer(&t, "registry", o->schema_registry, BF_ACCESS_LIST, list_subjects,
				 "Check the server's option \"schema_registry\".");
	if (o->format->database)
		try_peer(&t, "source", o->host, BF_ACCESS_READ, read_source,
				 "Check the server's options \"host\", \"port\" and \"dbname\", and the user "
				 "mapping's \"user\" and \"password\". That user needs the attribute REPLICATION.");
	return (Datum) 0;
}

/*
 * pg/admin/inspect/check_server_store.c: the directories that bifang.check_server() tries; see
 * check_server.c.
 */
#include "pg/admin/inspect/internal.h"

#include "miscadmin.h"
#include "storage/latch.h"
#include "utils/timeout.h"

#include "pg/catalog/store/access.h"
#include "pg/server/attempt.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/files.h"
#include "pg/server/remove.h"
#include "pg/server/host.h"

#define TIDY_MS 500

typedef struct Place
{
	BifangOptions options;
	BfArena *arena;
	BfAccessCheck check;
	bool has_leases;
} Place;

/* ---- after a cancel ---- */

static void
interrupt(void)
{
	QueryCancelPending = true;
	InterruptPending = true;
	SetLatch(MyLatch);
}

static void
remove_written(void *arg)
{
	const BfAccessCheck *check = arg;

	bifang_store_remove(check->store, list_make1(unconstify(char *, check->written)));
}

/* The cancel has been served, so nothing but a timer of its own would end this wait. */
static void
tidy_briefly(BfAccessCheck *check)
{
	static TimeoutId timer = 0;
	MemoryContext cxt = CurrentMemoryContext;

	if (timer == 0)
		timer = RegisterTimeout(USER_TIMEOUT, interrupt);
	enable_timeout_after(timer, TIDY_MS);
	PG_TRY();
	{
		(void) bifang_attempt(remove_written, check);
	}
	PG_CATCH();
	{
		MemoryContextSwitchTo(cxt);
		FlushErrorState();
	}
	PG_END_TRY();
	disable_timeout(timer, false);
	QueryCancelPending = false;
}

/* ---- one directory ---- */

static void
check_writing(void *arg)
{
	bifang_options_check_write(arg);
}

static void
run(void *arg)
{
	Place *p = arg;

	bifang_options_check_read(&p->options);
	p->check.store = bifang_store_of(&p->options);
	BIFANG_CALL((p->has_leases ? bf_store_check_leases : bf_store_check_access), p->arena,
				&p->check);
}

static const ErrorData *
attempt_and_tidy(Place *p)
{
	MemoryContext cxt = CurrentMemoryContext;
	ErrorData *volatile error = NULL;

	PG_TRY();
	{
		error = bifang_attempt(run, p);
	}
	PG_CATCH();
	{
		MemoryContextSwitchTo(cxt);
		error = CopyErrorData();
		FlushErrorState();
	}
	PG_END_TRY();
	if (p->check.written != NULL)
		tidy_briefly(&p->check);
	if (error != NULL && error->sqlerrcode == ERRCODE_QUERY_CANCELED)
		ReThrowError(error);
	return error;
}

static void
show_result(BifangServerCheck *t, BfAccessStep step, const BfAccessResult *result)
{
	const BfError *why = &result->failure;
	ErrorData error = {.elevel = ERROR};

	if (result->skipped != NULL)
		bifang_step_skipped(t, step, result->skipped);
	else if (why->code == BF_OK)
		bifang_step_passed(t, step, NULL);
	else
	{
		error.message = pstrdup(bifang_shown(why->text));
		bifang_step_failed(t, step, &error, why->hint);
	}
}

/* `dir` and `file` are UTF-8. */
static void
try_place(BifangServerCheck *t, const BifangOptions *o, const char *dir, const char *file,
		  const char *read_only)
{
	Place *p = palloc(sizeof *p);
	const ErrorData *no_role, *error;

	*p = (Place){*o, bifang_arena(CurrentMemoryContext, "store check", BIFANG_ARENA_MAX_METADATA),
				 .check = {.dir = dir, .known_file = file, .read_only = read_only}};
	no_role = read_only == NULL ? bifang_attempt(check_writing, &p->options) : NULL;
	if (no_role != NULL)
		p->check.read_only = "the server may not write";
	error = attempt_and_tidy(p);
	t->has_logged_in = error == NULL && p->check.results[BF_ACCESS_LOGIN].failure.code == BF_OK;
	for (BfAccessStep step = BF_ACCESS_LOGIN; step < BF_ACCESS_STEPS; step++)
		if (error != NULL && step == BF_ACCESS_LOGIN)
			bifang_step_failed(t, step, error, NULL);
		else if (error != NULL)
			bifang_step_skipped(t, step, "the login has failed");
		else if (no_role != NULL && step == BF_ACCESS_WRITE)
			bifang_step_failed(t, step, no_role, "Grant that role to the server's owner.");
		else
			show_result(t, step, &p->check.results[step]);
	bifang_arena_free(p->arena);
}

static void
try_leases(BifangServerCheck *t)
{
	const char *dir = psprintf("%s/" BF_LEASES_DIR, t->options.warehouse);
	Place *p = palloc(sizeof *p);
	const ErrorData *error;

	*p = (Place){t->options,
				 bifang_arena(CurrentMemoryContext, "lease check", BIFANG_ARENA_MAX_METADATA),
				 .check = {.dir = dir, .read_only = t->read_only}, .has_leases = true};
	if (t->read_only == NULL && bifang_attempt(check_writing, &p->options) != NULL)
		p->check.read_only = "the server may not write";
	t->part = "lease";
	t->target = bifang_shown(dir);
	error = t->has_logged_in ? attempt_and_tidy(p) : NULL;
	for (BfAccessStep step = BF_ACCESS_READ; step <= BF_ACCESS_WRITE; step++)
		if (!t->has_logged_in)
			bifang_step_skipped(t, step, "the login has failed");
		else if (error != NULL)
			bifang_step_failed(t, step, error, NULL);
		else
			show_result(t, step, &p->check.results[step]);
	bifang_arena_free(p->arena);
}

/* ---- which directories ---- */

static void
try_option(BifangServerCheck *t, const char *option, const char *dir, const char *read_only)
{
	t->part = option;
	t->target = bifang_shown(dir);
	try_place(t, &t->options, dir, NULL, read_only);
}

static void
try_table(BifangServerCheck *t)
{
	BifangOptions o = t->options;
	const char *dir = bifang_find_location(t->table.location);

	o.ns = bifang_from_utf8(t->table.ns);
	o.table = bifang_from_utf8(t->table.name);
	t->part = "table";
	t->target = bifang_shown(dir != NULL ? dir : t->table.name);
	if (dir == NULL)
		bifang_step_skipped(t, BF_ACCESS_LOGIN, "the table's location is in no known store");
	else
		try_place(t, &o, dir, t->table.file != NULL ? bifang_find_location(t->table.file) : NULL,
				  t->read_only);
}

void
bifang_check_server_stores(BifangServerCheck *t)
{
	const BifangOptions *o = &t->options;
	const bool embedded = bifang_will_be_in_data_directory(o->warehouse);
	const char *p = o->allowed_locations != NULL ? o->allowed_locations : "";

	if (!embedded)
		try_option(t, "warehouse", o->warehouse, t->read_only);
	else if (o->format->lake && !o->remote_catalog)
	{
		/* Not every role may know where the data directory is. */
		t->part = "warehouse";
		t->target = "embedded";
		try_place(t, o, o->warehouse, NULL, t->read_only);
	}
	if (!embedded && o->format->lake && !o->remote_catalog)
		try_leases(t);
	if (o->offload_location != NULL)
		try_option(t, "offload_location", o->offload_location, t->read_only);
	for (p += strspn(p, ", "); *p != '\0'; p += strspn(p, ", "))
	{
		size_t n = strcspn(p, ",");
		char *prefix = pnstrdup(p, n);

		for (p += n; prefix[n - 1] == ' ' || prefix[n - 1] == '/';)
			prefix[--n] = '\0';
		try_option(t, "allowed_locations", prefix, "an allowed location need not be writable");
	}
	if (t->table.location != NULL)
		try_table(t);
}

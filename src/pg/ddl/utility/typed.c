/*
 * pg/ddl/utility/typed.c: event triggers see the statement that the user typed; see internal.h.
 *
 * PostgreSQL fires the triggers for the tag of the statement that it is passed. The extension's own
 * triggers are among them, and do the rest from within that statement:
 *
 *   bifang.show_typed_tag()    fires first, and gives later triggers the typed tag
 *   bifang.on_typed_command()  does the translation's own work, and fires the triggers that only
 * the statement's other tag selects
 *
 * So a trigger for CREATE TABLE and one for CREATE FOREIGN TABLE both fire, no trigger fires twice,
 * and other hooks get one statement.
 */
#include "pg/ddl/utility/internal.h"

#include "access/xact.h"
#include "commands/event_trigger.h"
#include "commands/trigger.h"
#include "miscadmin.h"
#include "utils/evtcache.h"
#include "utils/guc.h"

#include "pg/ddl/options/alter.h"
#include "pg/server/lists.h"

#define START_TRIGGER "~bifang_on_typed_start"

PG_FUNCTION_INFO_V1(bifang_show_typed_tag);

typedef struct Passing
{
	const BifangUtility *u;
	BifangDdlSteps todo; /* a step that has run is NULL */
	Node *stmt;
	CommandTag typed;
	CommandTag passed;
} Passing;

static Passing *innermost;

static void
run_step(Passing *p, BifangStep *step)
{
	const BifangStep run = *step;

	*step = NULL;
	if (run == NULL)
		return;
	CommandCounterIncrement();
	run(p->u, p->stmt, p->todo.arg);
	CommandCounterIncrement();
}

void
bifang_utility_pass_with_steps(const BifangUtility *u, void *stmt, BifangDdlSteps how)
{
	Passing p = {u, how, stmt, CreateCommandTag(u->planned->utilityStmt), CreateCommandTag(stmt)};
	Passing *outer = innermost;

	innermost = &p;
	PG_TRY();
	{
		bifang_utility_pass_hinted(u, stmt, how.hint);
		run_step(&p, &p.todo.start);
		run_step(&p, &p.todo.finish);
	}
	PG_FINALLY();
	{
		innermost = outer;
	}
	PG_END_TRY();
}

static bool
is_enabled(const EventTriggerCacheItem *item)
{
	return item->enabled != (SessionReplicationRole == SESSION_REPLICATION_ROLE_REPLICA
								 ? TRIGGER_FIRES_ON_ORIGIN
								 : TRIGGER_FIRES_ON_REPLICA);
}

bool
bifang_utility_starts_within(void)
{
	const char *setting = GetConfigOption("event_triggers", true, false);

	return IsUnderPostmaster && (setting == NULL || strcmp(setting, "on") == 0) &&
		   OidIsValid(get_event_trigger_oid(START_TRIGGER, true));
}

/* NULL for another statement, such as one that a trigger runs. A hook may have made a copy. */
static Passing *
passing_of(FunctionCallInfo fcinfo)
{
	Node *stmt;

	bifang_check_event(fcinfo, "the function");
	stmt = ((EventTriggerData *) fcinfo->context)->parsetree;
	if (innermost == NULL || !equal(stmt, innermost->stmt))
		return NULL;
	innermost->stmt = stmt;
	return innermost;
}

Datum
bifang_show_typed_tag(PG_FUNCTION_ARGS)
{
	const Passing *p = passing_of(fcinfo);

	if (p != NULL)
		((EventTriggerData *) fcinfo->context)->tag = p->typed;
	PG_RETURN_NULL();
}

/* The functions are listed first, because one of them may invalidate the cache. */
static void
fire_others(const Passing *p, EventTriggerEvent event, EventTriggerData data)
{
	LOCAL_FCINFO(call, 0);
	List *functions = NIL;

	data.tag = p->typed != p->passed ? p->typed : p->todo.foreign;
	bifang_foreach (const EventTriggerCacheItem, item, EventCacheLookup(event))
		if (is_enabled(item) && bms_is_member((int) data.tag, item->tagset) &&
			!bms_is_member((int) p->passed, item->tagset))
			functions = lappend_oid(functions, item->fnoid);
	bifang_foreach_oid (member, functions)
	{
		FmgrInfo function;

		CommandCounterIncrement();
		fmgr_info(member, &function);
		InitFunctionCallInfoData(*call, &function, 0, InvalidOid, (Node *) &data, NULL);
		(void) FunctionCallInvoke(call);
	}
}

bool
bifang_utility_follow_typed(FunctionCallInfo fcinfo)
{
	Passing *p = passing_of(fcinfo);
	const EventTriggerData *data = (const EventTriggerData *) fcinfo->context;

	if (p == NULL)
		return false;
	if (strcmp(data->event, "ddl_command_start") == 0)
	{
		fire_others(p, EVT_DDLCommandStart, *data);
		run_step(p, &p->todo.start);
	}
	else if (strcmp(data->event, "sql_drop") == 0)
		fire_others(p, EVT_SQLDrop, *data);
	else
	{
		run_step(p, &p->todo.finish);
		fire_others(p, EVT_DDLCommandEnd, *data);
	}
	return true;
}

/*
 * pg/ingest/feed/statement.c: feeds that have the user's own INSERT; bifang.create_feed() and
 * bifang.drop_feed().
 *
 * The statement is kept as text, with the settings that decide what a text means. Its names can
 * come to mean other tables, so each run checks that it still reads the topic and fills the table.
 */
#include "pg/ingest/feed/internal.h"

#include "catalog/namespace.h"
#include "executor/executor.h"
#include "fmgr.h"
#include "miscadmin.h"
#include "optimizer/optimizer.h"
#include "parser/parsetree.h"
#include "storage/lmgr.h"
#include "tcop/tcopprot.h"
#include "tcop/utility.h"
#include "utils/acl.h"
#include "utils/builtins.h"
#include "utils/guc.h"
#include "utils/lsyscache.h"
#include "utils/snapmgr.h"

#include "pg/catalog/tables/creators.h"
#include "pg/maintain/lake.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/preload.h"
#include "pg/server/spi.h"
#include "pg/server/sql.h"
#include "pg/server/version.h"

PG_FUNCTION_INFO_V1(bifang_create_feed);
PG_FUNCTION_INFO_V1(bifang_drop_feed);

/* ---- the author ---- */

static const char *const kept_settings[] = {"TimeZone", "DateStyle", "IntervalStyle",
											"standard_conforming_strings"};

/* Temporary tables come last, so that a session that ingests cannot hide a table of the author's.
 */
static List *
present_settings(void)
{
	StringInfoData path;
	List *settings;

	initStringInfo(&path);
	bifang_foreach_oid (schema, fetch_search_path(false))
		if (!isAnyTempNamespace(schema))
			appendStringInfo(&path, "%s, ", quote_identifier(get_namespace_name(schema)));
	appendStringInfoString(&path, "pg_temp");
	settings = list_make2(makeString("search_path"), makeString(path.data));
	for (int i = 0; i < (int) lengthof(kept_settings); i++)
		settings = list_concat(
			settings,
			list_make2(makeString(pstrdup(kept_settings[i])),
					   makeString(pstrdup(GetConfigOption(kept_settings[i], false, false)))));
	return settings;
}

/* A table's owner can attach code to it, which must not get rights that the owner lacks. */
static Oid
role_of(const BifangFeedStatement *s)
{
	const Oid owners[] = {bifang_relation_owner(s->target), bifang_relation_owner(s->topic)};
	Oid role = bifang_creator_role(s->author);

	if (!OidIsValid(role))
		ereport(ERROR, (errcode(ERRCODE_UNDEFINED_OBJECT),
						errmsg("feed \"%s\" has lost its author", get_rel_name(s->topic)),
						errdetail("The role was dropped."),
						errhint("Call bifang.create_feed() again. The offsets stay.")));
	for (int i = 0; i < (int) lengthof(owners); i++)
		if (has_privs_of_role(role, owners[i]) && !has_privs_of_role(owners[i], role))
			role = owners[i];
	if (!has_privs_of_role(owners[0], role) || !has_privs_of_role(owners[1], role))
		ereport(ERROR, (errcode(ERRCODE_INSUFFICIENT_PRIVILEGE),
						errmsg("the tables of feed \"%s\" do not both belong to its author \"%s\"",
							   get_rel_name(s->topic), bifang_creator_name(s->author)),
						errhint("Give both tables one owner, and call bifang.create_feed() as that "
								"role. The offsets stay.")));
	return role;
}

Oid
bifang_feed_role(const BifangOptions *feed, Oid target)
{
	const BifangFeedStatement *s = feed->feeds_parent ? NULL : bifang_feed_statement(feed->relid);

	return s != NULL ? role_of(s) : bifang_relation_owner(target);
}

BifangIdentitySwitch
bifang_feed_become_author(const BifangFeedStatement *s)
{
	const BifangIdentitySwitch before = bifang_become_role(role_of(s));

	for (int i = 0; i + 1 < list_length(s->settings); i += 2)
		(void) set_config_option(strVal(list_nth(s->settings, i)),
								 strVal(list_nth(s->settings, i + 1)), PGC_USERSET, PGC_S_SESSION,
								 GUC_ACTION_SAVE, true, 0, false);
	return before;
}

/* ---- the statement ---- */

/* Positions in errors are those of the feed's statement, and not of the client's. */
static void
name_statement(void *arg)
{
	const int position = geterrposition();

	if (position <= 0)
		return;
	errposition(0);
	internalerrposition(position);
	internalerrquery(arg);
}

static Query *
analyze_insert(const char *sql)
{
	ErrorContextCallback context = {error_context_stack, name_statement, unconstify(char *, sql)};
	List *parsed;
	List *queries = NIL;

	error_context_stack = &context;
	parsed = pg_parse_query(sql);
	if (list_length(parsed) == 1 && IsA(linitial_node(RawStmt, parsed)->stmt, InsertStmt))
		queries = pg_analyze_and_rewrite_fixedparams(linitial(parsed), sql, NULL, 0, NULL);
	error_context_stack = context.previous;
	if (list_length(queries) != 1 || linitial_node(Query, queries)->commandType != CMD_INSERT)
		ereport(ERROR, (errcode(ERRCODE_INVALID_OBJECT_DEFINITION),
						errmsg("a feed's statement must be a single INSERT"),
						errhint("Write INSERT INTO table SELECT ... FROM topic. Other changes can "
								"stand in its WITH.")));
	return linitial(queries);
}

static Oid
target_of(const Query *query)
{
	return rt_fetch(query->resultRelation, query->rtable)->relid;
}

static void
check_tables(const BifangFeedStatement *s, Query *query)
{
	List *relids, *others;
	bool has_policies;

	extract_query_dependencies((Node *) query, &relids, &others, &has_policies);
	if (target_of(query) != s->target || !list_member_oid(relids, s->topic))
		ereport(ERROR, (errcode(ERRCODE_INVALID_OBJECT_DEFINITION),
						errmsg("the feed's statement does not insert from \"%s\" into \"%s\"",
							   get_rel_name(s->topic), get_rel_name(s->target)),
						errhint("Give bifang.create_feed() a statement that names both tables.")));
}

/* Returns Strings such as "amount into cents", for the columns that come from the SELECT. */
static List *
columns_of(const Query *query)
{
	List *columns = NIL;

	bifang_foreach_node (CommonTableExpr, with, query->cteList)
		if (castNode(Query, with->ctequery)->commandType == CMD_INSERT)
			columns = list_concat(columns, columns_of(castNode(Query, with->ctequery)));
	bifang_foreach_node (TargetEntry, entry, query->targetList)
		bifang_foreach_node (Var, var,
							 pull_var_clause((Node *) entry->expr, PVC_RECURSE_PLACEHOLDERS))
			columns =
				lappend(columns,
						makeString(psprintf("\"%s\" into \"%s\"",
											get_rte_attribute_name(
												rt_fetch(var->varno, query->rtable), var->varattno),
											get_attname(target_of(query), entry->resno, false))));
	return columns;
}

/* A * and an INSERT without a column list pair columns by their places, which a DROP shifts. */
static void
check_columns(const BifangFeedStatement *s, const Query *query)
{
	const List *missing = list_difference(s->columns, columns_of(query));

	if (missing != NIL)
		ereport(ERROR,
				(errcode(ERRCODE_INVALID_OBJECT_DEFINITION),
				 errmsg("the statement of feed \"%s\" no longer inserts %s", get_rel_name(s->topic),
						strVal(linitial(missing))),
				 errdetail("The columns of its tables have changed."),
				 errhint("Check the statement, and give it to bifang.create_feed() again.")));
}

static void
name_feed(void *arg)
{
	errcontext("statement of the feed \"%s\"", (const char *) arg);
}

int64
bifang_feed_run_statement(const BifangFeedStatement *s)
{
	const BifangScratch scratch = bifang_scratch_begin("bifang feed");
	ErrorContextCallback context = {error_context_stack, name_feed, get_rel_name(s->topic)};
	uint64 rows;
	Query *query;

	error_context_stack = &context;
	query = analyze_insert(s->sql);
	check_tables(s, query);
	check_columns(s, query);
	rows = bifang_spi(s->sql).processed;
	error_context_stack = context.previous;
	bifang_scratch_end(scratch);
	return (int64) rows;
}

/* Plans the statement and checks its privileges, without asking for a record. */
static void
try_statement(const BifangFeedStatement *s, const BifangOptions *topic)
{
	const BifangScratch scratch = bifang_scratch_begin("bifang feed");

	check_tables(s, analyze_insert(s->sql));
	(void) bifang_kind_of(topic)->feed->take(topic, NULL, NULL);
	(void) bifang_spi(psprintf("EXPLAIN %s", s->sql));
	bifang_scratch_end(scratch);
}

/* ---- SQL functions ---- */

static BifangOptions *
topic_argument(Oid relid, const char *function)
{
	BifangOptions *topic = palloc(sizeof *topic);

	PreventCommandIfReadOnly(function);
	bifang_table_check_owner(relid);
	LockRelationOid(relid, ShareUpdateExclusiveLock);
	bifang_options_get(relid, topic);
	if (!topic->format->cluster || topic->feeds_parent || topic->topic == NULL)
		ereport(ERROR, (errcode(ERRCODE_WRONG_OBJECT_TYPE),
						errmsg("\"%s\" cannot have a feed's statement", get_rel_name(relid)),
						errhint("Name a table of format kafka that has the option \"topic\", and "
								"not the option \"feeds_parent\".")));
	return topic;
}

static void
check_target(Oid relid)
{
	bifang_relation_check_writer(relid, "insert into");
	if (!bifang_relation_is_managed(relid) || bifang_is_mirror(relid))
		ereport(ERROR, (errcode(ERRCODE_WRONG_OBJECT_TYPE),
						errmsg("a feed cannot insert into \"%s\"", get_rel_name(relid)),
						errhint("Insert into a lake table that is no mirror. Other tables can get "
								"their rows in the statement's WITH.")));
}

/* The rows may be those of the topic, as after the restore of one table. */
static void
warn_of_rows(const BifangFeedStatement *s)
{
	BifangOptions target;

	bifang_options_get(s->target, &target);
	if (target.primary_key == NULL &&
		bifang_spi(psprintf("SELECT FROM ONLY %s LIMIT 1", bifang_qualified_name(s->target))).n > 0)
		ereport(
			WARNING,
			(errmsg("\"%s\" has rows, and its new feed begins at the topic's oldest record",
					get_rel_name(s->target)),
			 errhint("If those rows came from the topic, the table gets them twice. To avoid that, "
					 "call bifang.seek_feed() in the transaction of bifang.create_feed().")));
}

/* A table that has ingested the topic before goes on at its offsets. */
static void
store_first_offsets(const BifangFeedStatement *s, const BifangOptions *topic, int64 table_id)
{
	BifangFeedState state = bifang_feed_state(table_id, topic->topic, NULL);
	Snapshot snap = RegisterSnapshot(GetLatestSnapshot());
	BifangFeedMark mark;

	(void) bifang_feed_mark(topic, snap, &mark);
	UnregisterSnapshot(snap);
	if (mark.n == 0)
	{
		warn_of_rows(s);
		bifang_kind_of(topic)->feed->seek(topic, &(BifangFeedSeek){.partition = -1}, &mark);
	}
	state.offsets = bifang_feed_mark_text(&mark);
	state.held = NIL;
	bifang_feed_state_store(&state);
}

Datum
bifang_create_feed(PG_FUNCTION_ARGS)
{
	BifangOptions *topic = topic_argument(PG_GETARG_OID(0), "bifang.create_feed()");
	BifangFeedStatement s = {.topic = topic->relid,
							 .author = bifang_creator_text(GetUserId()),
							 .sql = text_to_cstring(PG_GETARG_TEXT_PP(1)),
							 .settings = present_settings()};
	BifangIdentitySwitch caller;
	const Query *query;
	int64 table_id;

	bifang_require_preloading("feeds");
	query = analyze_insert(s.sql);
	s.target = target_of(query);
	s.columns = columns_of(query);
	check_target(s.target);
	table_id = bifang_table_begin_work(s.target, "bifang.create_feed()");
	(void) bifang_lock_feeds(table_id, true);
	bifang_feeds_check_topic(topic, s.target);
	s.author = bifang_creator_text(role_of(&s));
	bifang_feed_statement_store(&s);
	caller = bifang_feed_become_author(&s);
	bifang_options_get(s.topic, topic);
	try_statement(&s, topic);
	store_first_offsets(&s, topic, table_id);
	bifang_become_again(caller);
	PG_RETURN_VOID();
}

Datum
bifang_drop_feed(PG_FUNCTION_ARGS)
{
	const Oid relid = topic_argument(PG_GETARG_OID(0), "bifang.drop_feed()")->relid;

	/* That waits for a running ingest. */
	LockRelationOid(relid, AccessExclusiveLock);
	if (bifang_feed_statements_forget(relid) == 0)
		ereport(ERROR, (errcode(ERRCODE_UNDEFINED_OBJECT),
						errmsg("\"%s\" has no feed's statement", get_rel_name(relid)),
						errhint("The view bifang.feeds lists the feeds.")));
	PG_RETURN_VOID();
}

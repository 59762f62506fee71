/*
 * pg/rest/dispatch.c: bifang.rest_request() and bifang.rest_flush(), which the program bifang_rest
 * calls.
 *
 * A call checks the login, finds the warehouse's server, and runs the operation in a
 * subtransaction. An error of the protocol becomes the answer. Any other error is raised, and the
 * program maps its SQLSTATE.
 */
#include "pg/rest/internal.h"

#include <malloc.h>

#include "access/htup_details.h"
#include "access/xact.h"
#include "access/xlog.h"
#include "fmgr.h"
#include "foreign/foreign.h"
#include "miscadmin.h"
#include "utils/acl.h"
#include "utils/builtins.h"
#include "utils/fmgrprotos.h"
#include "utils/guc.h"
#include "utils/jsonb.h"
#include "utils/memutils.h"
#include "utils/snapmgr.h"
#include "utils/syscache.h"
#include "utils/timestamp.h"

#include "iceberg/serve/serve.h"
#include "pg/catalog/identity.h"
#include "pg/maintain/lake.h"
#include "pg/rest/views.h"
#include "pg/server/attempt.h"
#include "pg/server/encoding.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/preload.h"
#include "pg/server/version.h"

PG_FUNCTION_INFO_V1(bifang_rest_request);
PG_FUNCTION_INFO_V1(bifang_rest_flush);

#define WAIT_MS_DEFAULT 10000
#define LONG_ANSWER_BYTES (256 * 1024)
#define RETAINED_BYTES (32 * 1024 * 1024)

typedef struct Operation
{
	const char *name;
	void (*run)(BifangRest *r);
	bool has_body;
	bool writes;
} Operation;

typedef struct Call
{
	BifangRest rest;
	const char *warehouse;		/* NULL: the request names none */
	const Operation *operation; /* NULL: it is unknown */
	const bytea *body;
} Call;

/* The login ------------------------------------------------------------------------------------ */

/* The program makes its first call as soon as it has logged in. */
static bool
is_login_unchanged(HeapTuple role)
{
	static char *first = NULL;
	bool is_null;
	const Datum stored = SysCacheGetAttr(AUTHOID, role, Anum_pg_authid_rolpassword, &is_null);
	const Form_pg_authid form = (Form_pg_authid) GETSTRUCT(role);
	const char *default_role = bifang_role_setting(form->oid, "role");
	const char *login = psprintf("%s %s %s", quote_identifier(NameStr(form->rolname)),
								 quote_identifier(default_role != NULL ? default_role : "none"),
								 is_null ? "" : TextDatumGetCString(stored));

	if (first == NULL)
		first = MemoryContextStrdup(TopMemoryContext, login);
	return strcmp(first, login) == 0;
}

static bool
has_expired(HeapTuple role)
{
	bool is_null;
	const Datum until = SysCacheGetAttr(AUTHOID, role, Anum_pg_authid_rolvaliduntil, &is_null);

	return !is_null && DatumGetTimestampTz(until) < GetCurrentTimestamp();
}

/* A session that began under a default role keeps it after a REVOKE. This only asks whether SET
 * ROLE would still be allowed, and sets nothing. */
static bool
may_keep_role(Oid user)
{
	const char *name = GetUserNameFromId(GetOuterUserId(), true);

	return GetOuterUserId() == user ||
		   (name != NULL && set_config_option("role", name, PGC_USERSET, PGC_S_SESSION,
											  GUC_ACTION_SET, false, DEBUG1, false) != 0);
}

/* Only a new login reads a new pg_hba.conf. The program's sessions begin with checkLogin. */
static bool
is_configuration_unchanged(const Operation *operation)
{
	static TimestampTz greeted_with = 0;

	if (greeted_with == 0 && operation != NULL && operation->run == NULL)
		greeted_with = PgReloadTime;
	return greeted_with == 0 || greeted_with == PgReloadTime;
}

static bool
may_log_in(Form_pg_authid role)
{
	return role->rolcanlogin && (role->rolconnlimit != 0 || role->rolsuper);
}

/* The program keeps its connections, but each request counts as a new login. */
static void
check_login(const Operation *operation)
{
	const Oid user = GetAuthenticatedUserId();
	HeapTuple role = SearchSysCache1(AUTHOID, ObjectIdGetDatum(user));
	bool is_valid = HeapTupleIsValid(role);

	if (is_valid)
	{
		is_valid = may_log_in((Form_pg_authid) GETSTRUCT(role)) && is_login_unchanged(role) &&
				   !has_expired(role) && may_keep_role(user) &&
				   is_configuration_unchanged(operation);
		ReleaseSysCache(role);
	}
	if (!is_valid || !DatumGetBool(DirectFunctionCall3(
						 has_database_privilege_id_id, ObjectIdGetDatum(user),
						 ObjectIdGetDatum(MyDatabaseId), CStringGetTextDatum("CONNECT"))))
		ereport(ERROR, (errcode(ERRCODE_INVALID_AUTHORIZATION_SPECIFICATION),
						errmsg("the login of this session is not valid any more"),
						errhint("Connect again.")));
}

/* The warehouse -------------------------------------------------------------------------------- */

/* Returns false unless the server can have lake tables in this database's own catalog. */
static bool
catalog_of_server(Oid serverid, BifangOptions *o, BifangCatalog *catalog)
{
	bifang_server_options_get(serverid, o);
	if (o->format->database || o->remote_catalog || o->catalog != BF_CATALOG_LOCAL)
		return false;
	*catalog = bifang_catalog_of(o);
	return true;
}

static bool
is_open(const BifangCatalog *catalog)
{
	return catalog->standing != BIFANG_CATALOG_LEFT && catalog->standing != BIFANG_CATALOG_OTHERS;
}

static bool
use_server(BifangRest *r, Oid serverid)
{
	if (!catalog_of_server(serverid, &r->server, &r->catalog))
		return false;
	r->servers = NIL;
	bifang_foreach_oid (member, bifang_servers())
	{
		BifangCatalog other;
		BifangOptions o;

		if (catalog_of_server(member, &o, &other) && is_open(&other) &&
			strcmp(other.name, r->catalog.name) == 0)
			r->servers = lappend_oid(r->servers, member);
	}
	r->has_usage = bifang_may_use_server(serverid, GetUserId());
	r->owns_catalog = has_privs_of_role(
		GetUserId(),
		GetForeignServer(OidIsValid(r->catalog.owner) ? r->catalog.owner : serverid)->owner);
	return true;
}

static void
use_named_server(BifangRest *r, const char *name)
{
	const Oid serverid = get_foreign_server_oid(name, true);

	if (!list_member_oid(bifang_servers(), serverid))
		bifang_rest_refuse(r, BF_SERVE_NO_WAREHOUSE,
						   "Warehouse does not exist: %s. A warehouse is the name of a foreign "
						   "server of bifang_fdw.",
						   name);
	if (!use_server(r, serverid))
		bifang_rest_refuse(r, BF_SERVE_BAD_REQUEST,
						   "Server %s keeps no lake tables in this database's catalog. Attach the "
						   "engine to the catalog that the server uses.",
						   name);
	(void) bifang_catalog_enter(&r->server);
}

static const char *
only_server(BifangRest *r)
{
	List *usable = NIL;

	bifang_foreach_oid (serverid, bifang_servers())
		if (use_server(r, serverid) && is_open(&r->catalog) && r->server.format->lake &&
			r->server.brokers == NULL &&
			(r->has_usage || bifang_rest_visible_tables(r, NULL) != NIL))
			usable = lappend_oid(usable, serverid);
	if (list_length(usable) != 1)
		bifang_rest_refuse(r, BF_SERVE_BAD_REQUEST,
						   "The request names no warehouse, and the role can use %d servers. Set "
						   "the client's property \"warehouse\" to a foreign server's name.",
						   list_length(usable));
	return GetForeignServer(linitial_oid(usable))->servername;
}

static void
get_config(BifangRest *r)
{
	appendStringInfoString(&r->answer, "{\"warehouse\":");
	bifang_rest_put_text(r, GetForeignServer(r->server.serverid)->servername);
	if (json_is_true(json_object_get(r->parameters, "views")))
		appendStringInfoString(&r->answer, ",\"views\":true");
	appendStringInfoString(&r->answer, ",\"defaults\":{},\"overrides\":{}}");
}

/* The operation -------------------------------------------------------------------------------- */

static const Operation operations[] = {
	{"getConfig", get_config},
	{"listNamespaces", bifang_rest_list_namespaces},
	{"createNamespace", bifang_rest_create_namespace, true, true},
	{"loadNamespaceMetadata", bifang_rest_load_namespace},
	{"namespaceExists", bifang_rest_namespace_exists},
	{"dropNamespace", bifang_rest_drop_namespace, false, true},
	{"updateProperties", bifang_rest_update_properties, true, true},
	{"listTables", bifang_rest_list_tables},
	{"createTable", bifang_rest_create_table, true, true},
	{"registerTable", bifang_rest_register_table, true, true},
	{"loadTable", bifang_rest_load_table},
	{"tableExists", bifang_rest_table_exists},
	{"loadCredentials", bifang_rest_load_credentials},
	{"checkLogin"},
	{"listViews", bifang_rest_list_views},
	{"createView", bifang_rest_create_view, true, true},
	{"registerView", bifang_rest_register_view, true, true},
	{"loadView", bifang_rest_load_view},
	{"viewExists", bifang_rest_view_exists},
	{"replaceView", bifang_rest_replace_view, true, true},
	{"renameView", bifang_rest_rename_view, true, true},
	{"dropView", bifang_rest_drop_view, false, true},
	{"updateTable", bifang_rest_update_table, true, true},
	{"commitTransaction", bifang_rest_commit_transaction, true, true},
	{"renameTable", bifang_rest_rename_table, true, true},
	{"dropTable", bifang_rest_drop_table, false, true}};

static void
parse_body(BifangRest *r, const bytea *body)
{
	BfError err = {0};
	json_t *tree;

	if (body == NULL)
		bifang_rest_refuse(r, BF_SERVE_BAD_REQUEST, "The request has no body");
	bifang_rest_check(
		r, bf_ice_serve_parse(r->arena, VARDATA_ANY(body), VARSIZE_ANY_EXHDR(body), &tree, &err),
		&err);
	r->body = tree;
}

static void
check_writable(BifangRest *r)
{
	if (RecoveryInProgress())
		bifang_rest_refuse(r, BF_SERVE_FORBIDDEN,
						   "This catalog is served by a standby and is read-only. Attach the "
						   "engine to the primary.");
	if (XactReadOnly)
		bifang_rest_refuse(r, BF_SERVE_FORBIDDEN, "The role's transactions are read-only");
	bifang_rest_require_read_committed(r);
	bifang_catalog_check_adopted();
}

static void
limit_lock_waits(const BifangRest *r)
{
	const json_int_t ms = json_integer_value(json_object_get(r->parameters, "waitMs"));

	(void) set_config_option("lock_timeout",
							 psprintf("%d", ms > 0 ? (int) Min(ms, INT_MAX) : WAIT_MS_DEFAULT),
							 PGC_USERSET, PGC_S_SESSION, GUC_ACTION_SAVE, true, 0, false);
}

static void
run_operation(void *arg)
{
	Call *call = arg;
	BifangRest *r = &call->rest;
	const Operation *operation = call->operation;
	const int level = NewGUCNestLevel();

	if (operation == NULL)
		bifang_rest_refuse(r, BF_SERVE_BAD_REQUEST, "The operation is unknown");
	limit_lock_waits(r);
	if (operation->run != NULL)
		use_named_server(r, call->warehouse != NULL ? call->warehouse : only_server(r));
	if (operation->writes)
		check_writable(r);
	if (operation->has_body)
		parse_body(r, call->body);
	if (operation->run != NULL)
		operation->run(r);
	if (r->status == 0)
		r->status = r->answer.len > 0 ? 200 : 204;
	AtEOXact_GUC(true, level);
}

/* The administrator may have set the store's keys only in a mapping of their own. */
static ErrorData *
with_whose_mapping(ErrorData *e)
{
	if (e->sqlerrcode == ERRCODE_INSUFFICIENT_PRIVILEGE && e->detail == NULL && e->hint != NULL &&
		strstr(e->hint, "user mapping") != NULL)
		e->detail = psprintf("A load uses the mapping for role %s, or else the one for PUBLIC.",
							 GetUserNameFromId(GetUserId(), false));
	return e;
}

/* Another session can make or drop a table between a check and the change. */
static void
answer_error(BifangRest *r, ErrorData *e)
{
	if (e->sqlerrcode == ERRCODE_UNIQUE_VIOLATION || e->sqlerrcode == ERRCODE_DUPLICATE_TABLE)
		bifang_rest_set_error(r, BF_SERVE_EXISTS, psprintf("Already exists: %s", e->message));
	else if (e->sqlerrcode == ERRCODE_FDW_TABLE_NOT_FOUND)
		bifang_rest_set_error(r, BF_SERVE_NO_TABLE,
							  psprintf("Table does not exist: %s", e->message));
	else if (e->sqlerrcode == ERRCODE_T_R_SERIALIZATION_FAILURE && r->row_conflict_is_final)
		bifang_rest_set_error(r, BF_SERVE_BAD_REQUEST,
							  psprintf("The %s. Repeat the statement.", e->message));
	else
		ReThrowError(with_whose_mapping(e));
}

static const json_t *
parse_parameters(BfArena *arena, Jsonb *parameters)
{
	const char *text = bifang_to_utf8(JsonbToCString(NULL, &parameters->root, 0));

	return BIFANG_RESULT(json_t *, bf_ice_json_load, arena,
						 (BfView){(const uint8_t *) text, strlen(text)}, "parameters");
}

/*
 * A long answer is copied several times on its way out, and a dashboard asks for it each second.
 * glibc would return that memory to the system each time, and the page faults would double a load.
 */
static void
retain_freed_memory(void)
{
#ifdef M_TRIM_THRESHOLD
	(void) mallopt(M_MMAP_THRESHOLD, RETAINED_BYTES / 2);
	(void) mallopt(M_TRIM_THRESHOLD, RETAINED_BYTES);
#endif
}

/* `parameters` may be NULL. */
static Datum
answer(FunctionCallInfo fcinfo, Call call, Jsonb *parameters)
{
	BifangRest *r = &call.rest;
	Datum values[3];
	bool nulls[3] = {false};
	ErrorData *error;

	bifang_require_preloading("the REST catalog");
	check_login(call.operation);
	r->arena = bifang_arena(CurrentMemoryContext, "REST request", BIFANG_ARENA_MAX_METADATA);
	r->parameters = parameters == NULL ? NULL : parse_parameters(r->arena, parameters);
	initStringInfo(&r->answer);
	error = bifang_attempt(run_operation, &call);
	if (error != NULL && r->status < 400)
		answer_error(r, error);
	if (r->answer.len > LONG_ANSWER_BYTES)
		retain_freed_memory();
	values[0] = Int32GetDatum(r->status);
	nulls[1] = r->etag == NULL;
	values[1] = CStringGetTextDatum(nulls[1] ? "" : r->etag);
	nulls[2] = r->answer.len == 0;
	values[2] = PointerGetDatum(cstring_to_text_with_len(r->answer.data, r->answer.len));
	bifang_arena_free(r->arena);
	return bifang_lake_row(fcinfo, values, nulls);
}

static const char *
text_argument(FunctionCallInfo fcinfo, int i)
{
	return PG_ARGISNULL(i) ? NULL : text_to_cstring(PG_GETARG_TEXT_PP(i));
}

Datum
bifang_rest_request(PG_FUNCTION_ARGS)
{
	const char *name = text_argument(fcinfo, 1);
	Call call = {.warehouse = text_argument(fcinfo, 0),
				 .body = PG_ARGISNULL(3) ? NULL : PG_GETARG_BYTEA_PP(3)};

	for (size_t i = 0; name != NULL && i < lengthof(operations); i++)
		if (strcmp(operations[i].name, name) == 0)
			call.operation = &operations[i];
	return answer(fcinfo, call, PG_ARGISNULL(2) ? NULL : PG_GETARG_JSONB_P(2));
}

/* The flush has a transaction to itself. Otherwise a reader could keep its locks, which UPDATE and
 * DELETE wait for. */
Datum
bifang_rest_flush(PG_FUNCTION_ARGS)
{
	static const Operation flush = {"flush", bifang_rest_flush_table};
	const Call call = {.warehouse = text_argument(fcinfo, 0), .operation = &flush};
	Jsonb *parameters = PG_ARGISNULL(1) ? NULL : PG_GETARG_JSONB_P_COPY(1);
	Datum result;

	bifang_spi_commit(fcinfo);
	PushActiveSnapshot(GetTransactionSnapshot());
	result = answer(fcinfo, call, parameters);
	PopActiveSnapshot();
	bifang_spi_commit(fcinfo);
	return result;
}

/* rest/program/conninfo.c: see conninfo.h. */
#include "rest/program/conninfo.h"

#include <libpq-fe.h>
#include <stdlib.h>

/* The time for each host of a list, unless the string has connect_timeout. */
#define LISTED_HOST_S 5
#define NO_FILE "/dev/null/none"

static const char *kept_conninfo;
static BfiServers servers;
static struct
{
	char *host;
	char *hostaddr;
	char *port;
} room; /* for the lists of one attempt */

static BfStatus
check_options(const PQconninfoOption *options, BfError *err)
{
	static const char *const of_login[] = {"user", "password", "passfile", "scram_client_key"};
	const char *database = getenv("PGDATABASE");

	for (const PQconninfoOption *o = options; o->keyword != NULL; o++)
	{
		if (o->val == NULL)
			continue;
		if (strcmp(o->keyword, "dbname") == 0)
			database = o->val;
		for (size_t i = 0; i < sizeof of_login / sizeof of_login[0]; i++)
			if (strcmp(o->keyword, of_login[i]) == 0)
				BF_FAIL(err, BF_ERR_VALUE,
						"the connection string must not have \"%s\": each client logs in with its "
						"own role and password",
						o->keyword);
	}
	/* libpq's default is the role's name, which would give each role another database. */
	if (database == NULL || database[0] == '\0')
		BF_FAIL(err, BF_ERR_VALUE, "the connection string must have \"dbname\"");
	return BF_OK;
}

static BfStatus
check_string(const char *conninfo, BfError *err)
{
	char *message = NULL;
	PQconninfoOption *options = PQconninfoParse(conninfo, &message);
	BfStatus status;

	/* libpq's message about a URI quotes all of it, with a password that it may have. */
	if (options == NULL && (message == NULL || strstr(conninfo, "://") != NULL))
		status = bf_error(err, BF_ERR_VALUE, "the connection string is not valid");
	else if (options == NULL)
		status = bf_error(err, BF_ERR_VALUE, "the connection string is not valid: %.*s",
						  (int) strcspn(message, "\n"), message);
	else
		status = check_options(options, err);
	PQconninfoFree(options);
	PQfreemem(message);
	unsetenv("PGPASSWORD");
	return status;
}

static const char *
value_of(const PQconninfoOption *options, const char *keyword)
{
	for (const PQconninfoOption *o = options; o->keyword != NULL; o++)
		if (o->val != NULL && strcmp(o->keyword, keyword) == 0)
			return o->val;
	return "";
}

static BfStatus
keep_list(BfArena *a, const char *value, const char **list, char **its_room, BfError *err)
{
	BF_TRY_PTR(a, *list, bf_arena_printf(a, "%s", value), err);
	BF_NEW(a, *its_room, bf_host_list_bytes(value), err);
	return BF_OK;
}

static BfStatus
keep_servers(BfArena *a, const PQconninfoOption *options, BfError *err)
{
	BfHostLists *lists = &servers.lists;
	int64_t seconds = strtol(value_of(options, "connect_timeout"), NULL, 10);

	BF_TRY(keep_list(a, value_of(options, "host"), &lists->host, &room.host, err));
	BF_TRY(keep_list(a, value_of(options, "hostaddr"), &lists->hostaddr, &room.hostaddr, err));
	BF_TRY(keep_list(a, value_of(options, "port"), &lists->port, &room.port, err));
	if (seconds <= 0 || seconds > INT32_MAX)
		seconds = bf_host_count(lists) > 1 ? LISTED_HOST_S : INT32_MAX;
	servers.patience_ms = seconds * 1000;
	servers.is_ordered = strcmp(value_of(options, "load_balance_hosts"), "random") != 0 &&
						 strcmp(value_of(options, "target_session_attrs"), "prefer-standby") != 0;
	return BF_OK;
}

/* Only a connection tells the values from all of libpq's sources. With an invalid sslmode, it fails
 * before it opens a socket. */
BfStatus
bfi_conninfo_start(BfArena *a, const char *conninfo, BfError *err)
{
	const char *const keys[] = {"dbname", "passfile", "sslmode", NULL};
	const char *const values[] = {conninfo, NO_FILE, "invalid", NULL};
	PQconninfoOption *options;
	BfStatus status;
	PGconn *unused;

	BF_TRY(check_string(conninfo, err));
	kept_conninfo = conninfo;
	unused = PQconnectStartParams(keys, values, 1);
	options = PQconninfo(unused);
	PQfinish(unused);
	if (options == NULL)
		BF_FAIL(err, BF_ERR_NOMEM, "out of memory");
	status = keep_servers(a, options, err);
	PQconninfoFree(options);
	return status;
}

const BfiServers *
bfi_conninfo_servers(void)
{
	return &servers;
}

/* NULL leaves a single host to the string, and so to a service file that may be edited. */
static const char *
list_for(const BfHostSearch *search, const char *list, char *out)
{
	return bf_host_count(&search->all) > 1 ? bf_host_search_list(search, list, out) : NULL;
}

/* Only "dbname" is parsed as a connection string. It overrides the rows before it, and the rows
 * after it override the string. */
struct pg_conn *
bfi_conninfo_connect(const BfHostSearch *search, const BfApiLogin *login)
{
	const char *const settings[][2] = {
		{"fallback_application_name", "bifang_rest"},
		{"keepalives_idle", "30"},
		{"keepalives_interval", "10"},
		{"keepalives_count", "3"},
		{"dbname", kept_conninfo},
		{"host", list_for(search, search->all.host, room.host)},
		{"hostaddr", list_for(search, search->all.hostaddr, room.hostaddr)},
		{"port", list_for(search, search->all.port, room.port)},
		{"client_encoding", "UTF8"},
		{"passfile", NO_FILE},
		{"user", login->role},
		{"password", login->password},
		{NULL, NULL},
	};
	const char *keys[sizeof settings / sizeof settings[0]];
	const char *values[sizeof settings / sizeof settings[0]];

	for (size_t i = 0; i < sizeof settings / sizeof settings[0]; i++)
	{
		keys[i] = settings[i][0];
		values[i] = settings[i][1];
	}
	return PQconnectStartParams(keys, values, 1);
}

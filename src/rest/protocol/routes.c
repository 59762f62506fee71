/* rest/protocol/routes.c: see routes.h. */
#include "rest/protocol/routes.h"

#include <stdio.h>

#include "base/ascii.h"
#include "base/map.h"
#include "base/text.h"
#include "rest/protocol/url.h"

#define NAMESPACES "/v1/{prefix}/namespaces"
#define NAMESPACE NAMESPACES "/{namespace}"
#define TABLE NAMESPACE "/tables/{table}"
#define VIEW NAMESPACE "/views/{view}"

#define LEVEL_SEPARATOR '\x1f'
#define MEMBERS_BYTES_MAX ((size_t) 256 * 1024)

static const BfApiRoute routes[] = {
	{"GET", "/health", "health", BF_API_HEALTH},
	{"HEAD", "/health", "health", BF_API_HEALTH},
	{"POST", "/v1/oauth/tokens", "getToken", BF_API_TOKEN},
	{"GET", "/v1/config", "getConfig", BF_API_CONFIG},
	{"GET", NAMESPACES, "listNamespaces", BF_API_READ},
	{"POST", NAMESPACES, "createNamespace", BF_API_CHANGE},
	{"GET", NAMESPACE, "loadNamespaceMetadata", BF_API_READ},
	{"HEAD", NAMESPACE, "namespaceExists", BF_API_READ},
	{"DELETE", NAMESPACE, "dropNamespace", BF_API_CHANGE},
	{"POST", NAMESPACE "/properties", "updateProperties", BF_API_CHANGE},
	{"GET", NAMESPACE "/tables", "listTables", BF_API_READ},
	{"POST", NAMESPACE "/tables", "createTable", BF_API_CHANGE},
	{"POST", NAMESPACE "/register", "registerTable", BF_API_CHANGE},
	{"GET", TABLE, "loadTable", BF_API_LOAD},
	{"HEAD", TABLE, "tableExists", BF_API_READ},
	{"POST", TABLE, "updateTable", BF_API_COMMIT},
	{"DELETE", TABLE, "dropTable", BF_API_CHANGE},
	{"GET", TABLE "/credentials", "loadCredentials", BF_API_READ},
	{"POST", TABLE "/metrics", "reportMetrics", BF_API_METRICS},
	{"POST", "/v1/{prefix}/tables/rename", "renameTable", BF_API_CHANGE},
	{"POST", "/v1/{prefix}/transactions/commit", "commitTransaction", BF_API_COMMIT},
	{"GET", NAMESPACE "/views", "listViews", BF_API_READ},
	{"POST", NAMESPACE "/views", "createView", BF_API_CHANGE},
	{"POST", NAMESPACE "/register-view", "registerView", BF_API_CHANGE},
	{"GET", VIEW, "loadView", BF_API_READ},
	{"HEAD", VIEW, "viewExists", BF_API_READ},
	{"POST", VIEW, "replaceView", BF_API_COMMIT},
	{"DELETE", VIEW, "dropView", BF_API_CHANGE},
	{"POST", "/v1/{prefix}/views/rename", "renameView", BF_API_CHANGE},
};

/* The segments that stand for a route's placeholders, still encoded. */
typedef struct Segments
{
	BfView prefix;
	BfView ns;
	BfView table; /* the name of a table or a view */
} Segments;

const BfApiRoute *
bf_api_route_at(size_t number)
{
	return number < sizeof routes / sizeof routes[0] ? &routes[number] : NULL;
}

static bool
matches(BfView pattern, BfView path, Segments *out)
{
	*out = (Segments){0};
	while (pattern.ptr != NULL && path.ptr != NULL)
	{
		const BfView wanted = bf_api_split(&pattern, '/');
		const BfView segment = bf_api_split(&path, '/');

		if (bf_view_equal(wanted, bf_api_view("{prefix}")) && segment.len > 0)
			out->prefix = segment;
		else if (bf_view_equal(wanted, bf_api_view("{namespace}")) && segment.len > 0)
			out->ns = segment;
		else if ((bf_view_equal(wanted, bf_api_view("{table}")) ||
				  bf_view_equal(wanted, bf_api_view("{view}"))) &&
				 segment.len > 0)
			out->table = segment;
		else if (!bf_view_equal(wanted, segment))
			return false;
	}
	return pattern.ptr == NULL && path.ptr == NULL;
}

static void
find_route(const char *method, BfView path, BfApiRequest *request, Segments *segments)
{
	const BfApiRoute *route;

	for (size_t i = 0; request->route == NULL && (route = bf_api_route_at(i)) != NULL; i++)
	{
		const size_t used = strlen(request->allow);

		if (!matches(bf_api_view(route->path), path, segments))
			continue;
		if (strcmp(route->method, method) == 0)
			request->route = route;
		snprintf(request->allow + used, sizeof request->allow - used, "%s%s", used > 0 ? ", " : "",
				 route->method);
	}
}

static bool
is_client(const BfApiHead *head, const char *name)
{
	return head->user_agent != NULL && strncmp(head->user_agent, name, strlen(name)) == 0;
}

static BfStatus
put_key(BfBuffer *b, const char *key, BfError *err)
{
	return bf_buffer_printf(b, err, "%s\"%s\":", b->len > 0 ? "," : "", key);
}

static BfStatus
put_string(BfBuffer *b, const char *key, const char *value, BfError *err)
{
	if (value == NULL)
		return BF_OK;
	BF_TRY(put_key(b, key, err));
	return bf_text_json(b, bf_api_view(value), BF_JSON_REPAIR, err);
}

static BfStatus
put_levels(BfBuffer *b, const char *key, const char *name, BfError *err)
{
	BfView rest = bf_api_view(name);

	BF_TRY(put_key(b, key, err));
	for (const char *before = "["; rest.ptr != NULL; before = ",")
	{
		BF_TRY(bf_text_put(b, before, err));
		BF_TRY(bf_text_json(b, bf_api_split(&rest, LEVEL_SEPARATOR), BF_JSON_KEEP, err));
	}
	return bf_text_put(b, "]", err);
}

static BfStatus
put_names(BfArena *a, BfBuffer *b, const BfApiHead *head, const Segments *segments, BfError *err)
{
	const bool plus_is_space = !is_client(head, "ClickHouse");
	const char *name;

	if (segments->ns.len == 0)
		return BF_OK;
	BF_TRY(bf_api_decode(a, segments->ns, plus_is_space, &name, err));
	BF_TRY(put_levels(b, "namespace", name, err));
	if (segments->table.len == 0)
		return BF_OK;
	BF_TRY(bf_api_decode(a, segments->table, plus_is_space, &name, err));
	return put_string(b, "table", name, err);
}

static BfStatus
put_parent(BfArena *a, BfBuffer *b, const BfApiHead *head, BfView query, BfError *err)
{
	BfError ignored = {0};
	const char *parent;
	const char *decoded;

	BF_TRY(bf_api_form_value(a, query, "parent", &parent, err));
	if (parent == NULL || parent[0] == '\0')
		return BF_OK;
	if (is_client(head, "PyIceberg") &&
		bf_api_decode(a, bf_api_view(parent), false, &decoded, &ignored) == BF_OK)
		parent = decoded;
	return put_levels(b, "parent", parent, err);
}

static BfStatus
put_page(BfArena *a, BfBuffer *b, BfView query, BfError *err)
{
	const char *value;
	int64_t size;

	BF_TRY(bf_api_form_value(a, query, "pageToken", &value, err));
	BF_TRY(put_string(b, "pageToken", value, err));
	BF_TRY(bf_api_form_value(a, query, "pageSize", &value, err));
	if (value == NULL)
		return BF_OK;
	if (bf_ascii_number(value, strlen(value), INT32_MAX, &size) != strlen(value) || size < 1)
		BF_FAIL(err, BF_ERR_VALUE, "parameter \"pageSize\" must be a number from 1 to %d",
				INT32_MAX);
	BF_TRY(put_key(b, "pageSize", err));
	return bf_text_number(b, size, err);
}

/* PyIceberg writes True and False. */
static BfStatus
put_purge(BfArena *a, BfBuffer *b, BfView query, BfError *err)
{
	const char *value;

	BF_TRY(bf_api_form_value(a, query, "purgeRequested", &value, err));
	if (value == NULL)
		return BF_OK;
	if (!bf_ascii_same(value, "true") && !bf_ascii_same(value, "false"))
		BF_FAIL(err, BF_ERR_VALUE, "parameter \"purgeRequested\" must be true or false");
	BF_TRY(put_key(b, "purgeRequested", err));
	return bf_text_put(b, bf_ascii_same(value, "true") ? "true" : "false", err);
}

static BfStatus
put_options(BfArena *a, BfBuffer *b, const BfApiHead *head, BfView query, BfError *err)
{
	const char *snapshots;

	BF_TRY(put_parent(a, b, head, query, err));
	BF_TRY(put_page(a, b, query, err));
	BF_TRY(put_purge(a, b, query, err));
	BF_TRY(bf_api_form_value(a, query, "snapshots", &snapshots, err));
	BF_TRY(put_string(b, "snapshots", snapshots, err));
	BF_TRY(put_string(b, "ifNoneMatch", head->if_none_match, err));
	return put_string(b, "delegation", head->delegation, err);
}

/* Iceberg's Java library renews vended keys by a path below the catalog's URI. Before 1.9 it may
 * take that path for a whole URI, and then cannot read at all. */
static bool
renews_keys(const BfApiHead *head)
{
	static const char name[] = "Apache Iceberg ";
	const char *version = head->client_version;
	int64_t major, minor = 0;

	if (head->delegation == NULL || version == NULL || strncmp(version, name, strlen(name)) != 0)
		return false;
	version += strlen(name);
	version += bf_ascii_number(version, strlen(version), INT32_MAX, &major);
	if (*version == '.')
		(void) bf_ascii_number(version + 1, strlen(version + 1), INT32_MAX, &minor);
	return major > 1 || (major == 1 && minor >= 9);
}

static BfStatus
put_renewal(BfArena *a, BfBuffer *b, const BfApiHead *head, BfError *err)
{
	const int n = (int) strcspn(head->target, "?");
	const char *path;

	BF_TRY_PTR(a, path, bf_arena_printf(a, "%.*s/credentials", n - 1, head->target + 1), err);
	return put_string(b, "renewalPath", path, err);
}

static BfStatus
read_warehouse(BfArena *a, BfView prefix, BfApiRequest *request, BfError *err)
{
	if (prefix.len > 0)
		return bf_api_prefix_decode(a, prefix, &request->warehouse, err);
	BF_TRY(bf_api_form_value(a, request->query, "warehouse", &request->warehouse, err));
	if (request->warehouse != NULL && request->warehouse[0] == '\0')
		request->warehouse = NULL;
	return BF_OK;
}

/* A client is known by its token. A password must not get into the parameters, even as a hash. */
static BfStatus
put_client(BfBuffer *b, const char *authorization, BfError *err)
{
	static const char bearer[] = "Bearer ";

	if (authorization == NULL || strncmp(authorization, bearer, strlen(bearer)) != 0)
		return BF_OK;
	BF_TRY(put_key(b, "client", err));
	return bf_text_number(b, (int64_t) (bf_hash(0, authorization, strlen(authorization)) >> 1),
						  err);
}

static BfStatus
read_request(BfArena *a, const BfApiHead *head, bool is_of_statement, BfApiRequest *out,
			 BfError *err)
{
	Segments segments = {0};
	const char *names;
	BfBuffer *b;

	*out = (BfApiRequest){.query = bf_api_view(head->target)};
	find_route(head->method, bf_api_split(&out->query, '?'), out, &segments);
	if (out->route == NULL)
		return BF_OK;
	BF_TRY(read_warehouse(a, segments.prefix, out, err));
	BF_TRY(bf_buffer_new(a, MEMBERS_BYTES_MAX, &b, err));
	BF_TRY(put_names(a, b, head, &segments, err));
	BF_TRY(bf_text_end(b, &names, err));
	BF_TRY_PTR(a, out->names, bf_arena_strdup(a, names), err);
	/* The names end with a JSON string, so the key is unambiguous. */
	if (segments.table.len > 0)
		BF_TRY_PTR(a, out->table_key, bf_arena_printf(a, "%s%s", names, out->warehouse), err);
	BF_TRY(put_options(a, b, head, out->query, err));
	if (out->route->kind == BF_API_CONFIG)
	{
		BF_TRY(put_key(b, "views", err));
		BF_TRY(bf_text_put(b, "true", err));
	}
	if (out->route->kind == BF_API_LOAD && renews_keys(head))
		BF_TRY(put_renewal(a, b, head, err));
	if (is_of_statement)
		BF_TRY(put_client(b, head->authorization, err));
	return bf_text_end(b, &out->members, err);
}

/* Every route also exists below /statements; see pg/rest/statements.h. */
BfStatus
bf_api_route(BfArena *a, const BfApiHead *head, BfApiRequest *out, BfError *err)
{
	static const char base[] = "/statements/";
	const bool is_of_statement = strncmp(head->target, base, strlen(base)) == 0;
	BfApiHead below = *head;

	if (is_of_statement)
		below.target += strlen(base) - 1;
	return read_request(a, &below, is_of_statement, out, err);
}

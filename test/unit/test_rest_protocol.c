/* The parsers of bifang_rest: routes, names, logins, tokens, nesting, addresses and errors. */
#include "unit/lib/runner.h"

#include "base/text.h"
#include "rest/protocol/address.h"
#include "rest/protocol/config.h"
#include "rest/protocol/errors.h"
#include "rest/protocol/log_text.h"
#include "rest/protocol/login.h"
#include "rest/protocol/nesting.h"
#include "rest/protocol/routes.h"
#include "rest/protocol/token.h"
#include "rest/protocol/url.h"

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))
#define NAMESPACES "/v1/w/namespaces"
#define EXCHANGE "grant_type=urn%3Aietf%3Aparams%3Aoauth%3Agrant-type%3Atoken-exchange"
#define BASIC_A_B "Basic YTpi"

static const char *
route_of(const char *method, const char *target, const char *user_agent)
{
	const BfApiHead head = {.method = method, .target = target, .user_agent = user_agent};
	BfApiRequest r;
	const BfStatus status = bf_api_route(test_arena(), &head, &r, &test_err);

	if (status != BF_OK)
		return bf_status_name(status);
	if (r.route == NULL)
		return bf_arena_printf(test_arena(), "allow %s", r.allow);
	return bf_arena_printf(test_arena(), "%s %s {%s}", r.route->operation,
						   r.warehouse != NULL ? r.warehouse : "-", r.members);
}

TEST(rest_protocol_routes)
{
	static const char *const cases[][3] = {
		{"GET", "/v1/config", "getConfig - {\"views\":true}"},
		{"GET", "/v1/config?warehouse=", "getConfig - {\"views\":true}"},
		{"GET", "/v1/config?x&warehouse=a+b%26=&", "getConfig a b&= {\"views\":true}"},
		{"GET", "/v1/config/namespaces", "listNamespaces config {}"},
		{"GET", "/v1/a%7E20b+c/namespaces?warehouse=x", "listNamespaces a b+c {}"},
		{"GET", NAMESPACES "?parent=", "listNamespaces w {}"},
		{"GET", NAMESPACES "?pageToken&pageSize=2147483647",
		 "listNamespaces w {\"pageToken\":\"\",\"pageSize\":2147483647}"},
		{"GET", NAMESPACES "/tables", "loadNamespaceMetadata w {\"namespace\":[\"tables\"]}"},
		{"HEAD", NAMESPACES "/%1f..%1F", "namespaceExists w {\"namespace\":[\"\",\"..\",\"\"]}"},
		{"DELETE", NAMESPACES "/a/tables/%1F%5C?purgeRequested=True",
		 "dropTable w {\"namespace\":[\"a\"],\"table\":\"\\u001f\\\\\",\"purgeRequested\":true}"},
		{"POST", "/v1/config", "allow GET"},
		{"get", NAMESPACES, "allow GET, POST"},
		{"GET", "", "allow "},
		{"GET", "/v1//namespaces", "allow "},
		{"GET", NAMESPACES "/", "allow "},
		{"GET", "/v1/w%2Fnamespaces", "allow "},
		{"GET", NAMESPACES "/a/tables/../../b", "allow "},
		{"GET", NAMESPACES "/%", "VALUE"},
		{"GET", NAMESPACES "/%g0", "VALUE"},
		{"GET", NAMESPACES "/a%00", "VALUE"},
		{"GET", NAMESPACES "/%C0%AF", "VALUE"},
		{"GET", NAMESPACES "/%ED%A0%80", "VALUE"},
		{"GET", "/v1/~00/namespaces", "VALUE"},
		{"GET", NAMESPACES "?pageSize=0", "VALUE"},
		{"GET", NAMESPACES "?pageSize=", "VALUE"},
		{"GET", NAMESPACES "?pageSize=2147483648", "VALUE"},
		{"GET", NAMESPACES "?parent=a&parent=b", "VALUE"},
		{"DELETE", NAMESPACES "/a/tables/t?purgeRequested=1", "VALUE"},
	};

	for (size_t i = 0; i < COUNT(cases); i++)
		EXPECT_STR(route_of(cases[i][0], cases[i][1], NULL), cases[i][2]);
}

/* Each client's way to write the name "a b+%41". */
TEST(rest_protocol_clients)
{
	const char *in_path = "namespaceExists w {\"namespace\":[\"a b+%41\"]}";
	const char *as_parent = "listNamespaces w {\"parent\":[\"a b+%41\",\"c\"]}";

	EXPECT_STR(route_of("HEAD", NAMESPACES "/a+b%2B%2541", "Apache-HttpClient/5.4"), in_path);
	EXPECT_STR(route_of("HEAD", NAMESPACES "/a%20b%2B%2541", "PyIceberg/0.12.0"), in_path);
	EXPECT_STR(route_of("HEAD", NAMESPACES "/a%20b+%2541", "ClickHouse/25.8"), in_path);
	EXPECT_STR(route_of("GET", NAMESPACES "?parent=a%20b%2B%2541%1Fc", NULL), as_parent);
	EXPECT_STR(route_of("GET", NAMESPACES "?parent=a%2520b%252B%252541%1Fc", "PyIceberg/0.12.0"),
			   as_parent);
}

static bool
is_told_to_renew(const char *version)
{
	const BfApiHead head = {.method = "GET",
							.target = NAMESPACES "/a%20b/tables/t?snapshots=all",
							.client_version = version,
							.delegation = "vended-credentials"};
	BfApiRequest r;

	return bf_api_route(test_arena(), &head, &r, &test_err) == BF_OK &&
		   strstr(r.members, "\"v1/w/namespaces/a%20b/tables/t/credentials\"") != NULL;
}

TEST(rest_protocol_renewal)
{
	EXPECT(is_told_to_renew("Apache Iceberg 1.9.2 (commit 0)"));
	EXPECT(is_told_to_renew("Apache Iceberg 1.10.0 (commit 0)"));
	EXPECT(is_told_to_renew("Apache Iceberg 2.0.0 (commit 0)"));
	EXPECT(!is_told_to_renew("Apache Iceberg 1.7.1 (commit 0)"));
	EXPECT(!is_told_to_renew("PyIceberg 0.12.0"));
	EXPECT(!is_told_to_renew(NULL));
}

TEST(rest_protocol_table_keys)
{
	static const char *const targets[] = {
		NAMESPACES "/a/tables/t", "/v1/%77/namespaces/%61/tables/t/credentials?snapshots=all",
		"/v1/v/namespaces/a/tables/t", NAMESPACES "/a%1Ft/tables/t", NAMESPACES "/a/tables/u"};
	BfApiRequest r[COUNT(targets)];

	for (size_t i = 0; i < COUNT(targets); i++)
	{
		const BfApiHead head = {.method = "GET", .target = targets[i]};

		REQUIRE_OK(bf_api_route(test_arena(), &head, &r[i], &test_err));
		EXPECT_EQ(strcmp(r[i].table_key, r[0].table_key) == 0, i < 2);
	}
}

TEST(rest_protocol_config)
{
	const char *from_server =
		"{\"warehouse\":\"A-b_ ~.\",\"defaults\":{\"k\":\"v\"},\"overrides\":{}}";
	const char *start = "{\"defaults\":{\"k\":\"v\"},\"overrides\":{\"prefix\":\"A-b_~20~7E~2E\"},"
						"\"endpoints\":[\"GET /v1/{prefix}/namespaces\",";
	const char *text;
	BfBuffer *b;

	REQUIRE_OK(bf_buffer_new(test_arena(), 1 << 16, &b, &test_err));
	REQUIRE_OK(bf_api_config(test_arena(), bf_api_view(from_server), b, &test_err));
	REQUIRE_OK(bf_text_end(b, &text, &test_err));
	EXPECT(strncmp(text, start, strlen(start)) == 0);
	EXPECT(strstr(text, "oauth") == NULL && strstr(text, "health") == NULL);
	EXPECT(strstr(text, "view") == NULL);
	EXPECT_FAIL(bf_api_config(test_arena(), bf_api_view("[]"), b, &test_err), BF_ERR_CORRUPT, -1);
	EXPECT_FAIL(bf_api_config(test_arena(), (BfView){0}, b, &test_err), BF_ERR_CORRUPT, -1);
}

/* `form` is NULL for a request that asks for no token. */
static const char *
credentials_of(const char *header, const char *form)
{
	BfArena *a = test_arena();
	BfApiCredentials c;
	const BfStatus status = form != NULL
								? bf_api_token_request(a, header, bf_api_view(form), &c, &test_err)
								: bf_api_authorization(a, header, &c, &test_err);

	if (status != BF_OK)
		return bf_status_name(status);
	return c.token != NULL ? bf_arena_printf(a, "token %s", c.token)
						   : bf_arena_printf(a, "%s|%s", c.login.role, c.login.password);
}

TEST(rest_protocol_logins)
{
	static const char *const cases[][3] = {
		{BASIC_A_B, NULL, "a|b"},
		{"bASIC   YTpiOmM=", NULL, "a|b:c"},
		{"Bearer x.y", NULL, "token x.y"},
		{NULL, NULL, "AUTH"},
		{"Bas", NULL, "AUTH"},
		{"BasicYTpi", NULL, "AUTH"},
		{"Basic !", NULL, "AUTH"},
		{"Basic YTo=", NULL, "AUTH"},	  /* no password */
		{"Basic OmI=", NULL, "AUTH"},	  /* no role */
		{"Basic YTpiAGM=", NULL, "AUTH"}, /* a zero byte in the password */
		{"Basic YQBiOmM=", NULL, "AUTH"}, /* and in the role */
		{NULL, "grant_type=client_credentials&client_id=a+b&client_secret=%26%3A", "a b|&:"},
		{"Bearer old", "grant_type=client_credentials&client_id=c&client_secret=d", "c|d"},
		{BASIC_A_B, "grant_type=client_credentials&scope=x", "a|b"},
		{"Bearer old", "grant_type=client_credentials", "AUTH"},
		{NULL, "grant_type=client_credentials&client_secret=d", "AUTH"},
		{"Bearer x", EXCHANGE "&subject_token=y", "token y"},
		{BASIC_A_B, EXCHANGE "&subject_token=expired", "a|b"},
		{BASIC_A_B, EXCHANGE "&subject_token=y&actor_token=z", "VALUE"},
		{"Bearer x", EXCHANGE, "VALUE"},
		{BASIC_A_B, "", "VALUE"},
		{BASIC_A_B, "grant_type=refresh_token", "UNSUPPORTED"},
	};

	for (size_t i = 0; i < COUNT(cases); i++)
		EXPECT_STR(credentials_of(cases[i][0], cases[i][1]), cases[i][2]);
}

TEST(rest_protocol_login_sizes)
{
	uint8_t text[BF_API_PASSWORD_BYTES];
	const BfView role = {text, BF_API_ROLE_BYTES - 1};
	const BfView password = {text, BF_API_PASSWORD_BYTES - 1};
	BfApiLogin a;
	BfApiLogin b;

	memset(text, 'x', sizeof text);
	REQUIRE_OK(bf_api_login_set(&a, role, password, &test_err));
	b = a;
	EXPECT(bf_api_login_same(&a, &b));
	for (uint32_t i = 0; i < password.len; i++)
	{
		b = a;
		b.password[i] = 'y';
		EXPECT(!bf_api_login_same(&a, &b));
	}
	EXPECT_FAIL(bf_api_login_set(&a, (BfView){text, role.len + 1}, password, &test_err),
				BF_ERR_AUTH, -1);
	EXPECT_FAIL(bf_api_login_set(&a, role, (BfView){text, password.len + 1}, &test_err),
				BF_ERR_AUTH, -1);
}

#define TOKEN_START "eyJ0eXAiOiJiaWZhbmcifQ.eyJleHAiOjEyfQ."

TEST(rest_protocol_tokens)
{
	static const char *const others[] = {"",
										 "..",
										 TOKEN_START "+/8",
										 TOKEN_START "-_8=",
										 TOKEN_START "-_9",
										 TOKEN_START "-_8.",
										 "e30.eyJleHAiOjEyfQ.-_8"};
	BfApiToken token = {12, bf_api_view("\xfb\xff")};
	const char *text;

	REQUIRE_OK(bf_api_token_write(test_arena(), token, &text, &test_err));
	EXPECT_STR(text, TOKEN_START "-_8");
	REQUIRE_OK(bf_api_token_read(test_arena(), text, &token, &test_err));
	EXPECT(token.expires_at == 12 && bf_view_equal(token.seal, bf_api_view("\xfb\xff")));
	for (size_t i = 0; i < COUNT(others); i++)
		EXPECT_FAIL(bf_api_token_read(test_arena(), others[i], &token, &test_err), BF_ERR_AUTH, -1);
}

TEST(rest_protocol_nesting)
{
	BfApiNesting n = {0};

	EXPECT(bf_api_nesting_add(&n, bf_api_view("]]{\"[\\\"[\\\\\":[]}")));
	EXPECT_EQ(n.depth, 0);
	for (int i = 0; i < BF_API_NESTING_MAX; i++)
		EXPECT(bf_api_nesting_add(&n, bf_api_view(i % 2 != 0 ? "[" : "{\"]\":")));
	EXPECT(!bf_api_nesting_add(&n, bf_api_view("[]")));
}

TEST(rest_protocol_addresses)
{
	static const char *const wrong[] = {"",
										"8181",
										":8181",
										"127.0.0.1:",
										"127.0.0.1:65536",
										"127.0.0.1:-1",
										"::1:8181",
										"[::1:8181",
										"db.example:8181",
										"[]:1",
										"[::1]",
										"127.0.0.1:1x"};
	BfApiAddress a;

	REQUIRE_OK(bf_api_address("localhost:0", &a, &test_err));
	EXPECT(strcmp(a.host, "127.0.0.1") == 0 && a.port == 0 && !a.is_ipv6);
	REQUIRE_OK(bf_api_address("[::1]:65535", &a, &test_err));
	EXPECT(strcmp(a.host, "::1") == 0 && a.port == 65535 && a.is_ipv6);
	for (size_t i = 0; i < COUNT(wrong); i++)
		EXPECT_FAIL(bf_api_address(wrong[i], &a, &test_err), BF_ERR_VALUE, -1);
}

TEST(rest_protocol_sqlstates)
{
	static const struct
	{
		const char *sqlstate;
		int32_t status;
		int32_t of_commit;
	} cases[] = {{"28000", 401, 401}, {"42501", 403, 403}, {"42P01", 400, 400}, {"40001", 503, 409},
				 {"40P01", 503, 409}, {"55P03", 503, 409}, {"55000", 400, 400}, {"22023", 400, 400},
				 {"0A000", 400, 400}, {"54001", 400, 400}, {"2BP01", 400, 400}, {"25006", 503, 503},
				 {"53100", 503, 503}, {"57014", 503, 503}, {"58030", 503, 503}, {"40003", 500, 500},
				 {"XX000", 500, 500}, {"", 500, 500}};
	char found[BF_API_SQLSTATE_BYTES];

	for (size_t i = 0; i < COUNT(cases); i++)
	{
		EXPECT_EQ(bf_api_sql_status(cases[i].sqlstate, false), cases[i].status);
		EXPECT_EQ(bf_api_sql_status(cases[i].sqlstate, true), cases[i].of_commit);
	}
	bf_api_connect_sqlstate("connection to server failed: Connection refused\n", found);
	EXPECT_STR(found, "");
	bf_api_connect_sqlstate("failed: FATAL:  53300: sorry\nLOCATION:  InitProcess, proc.c\n",
							found);
	EXPECT_STR(found, "53300");
	bf_api_connect_sqlstate("FATAL:  57P03: starting\nFATAL:  28P01: no\nFATAL:  3D000: x", found);
	EXPECT_STR(found, "28P01");
}

TEST(rest_protocol_log_text)
{
	char out[64];

	EXPECT_STR(bf_api_log_text(bf_api_view("a\n\"\\\x7f\xc2\x9b\xff \xc3\xa9"), out, sizeof out),
			   "a\\x0a\\x22\\x5c\\x7f\\xc2\\x9b\\xff \xc3\xa9");
	EXPECT_STR(bf_api_log_text(bf_api_view("\n\n\n"), out, 9), "\\x0a\\x0a");
}

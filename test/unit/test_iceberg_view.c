/* What a REST catalog does to view metadata. JSON is written with single quotes here. */
#include "iceberg/serve/view.h"

#include "iceberg/serve/serve.h"
#include "unit/lib/runner.h"

#define SCHEMA(type) \
	"{'schema-id':7,'fields':[{'id':0,'name':'a','required':false,'type':'" type "'}]}"
#define QUERY(dialect, sql) "{'type':'sql','dialect':'" dialect "','sql':'" sql "'}"
#define VERSION(schema, queries)                                             \
	"{'version-id':9,'timestamp-ms':5,'schema-id':" #schema ",'summary':{}," \
	"'default-namespace':[],'representations':[" queries "]}"
#define ADD_SCHEMA(type) "{'action':'add-schema','schema':" SCHEMA(type) "},"
#define USE(id) "{'action':'set-current-view-version','view-version-id':" #id "}"
#define REPLACE(schema, queries) \
	"{'action':'add-view-version','view-version':" VERSION(schema, queries) "}," USE(-1)
#define SET(key, value) "{'action':'set-properties','updates':{'" key "':'" value "'}}"
#define KEEP(n) SET("version.history.num-entries", #n)
#define FIRST QUERY("spark", "one")
#define SECOND QUERY("Spark", "two")

static json_t *
request(const char *text)
{
	char *copy = bf_arena_strdup(test_arena(), text);
	json_t *json = NULL;

	for (char *c = strchr(copy, '\''); c != NULL; c = strchr(c, '\''))
		*c = '"';
	EXPECT_EQ(bf_ice_serve_parse(test_arena(), copy, strlen(copy), &json, &test_err), BF_OK);
	return json;
}

static json_t *
new_view(void)
{
	const char *text = "{'schema':" SCHEMA("int") ",'view-version':" VERSION(3, FIRST) "}";
	json_t *view = NULL;

	EXPECT_EQ(bf_ice_view_create(test_arena(), request(text), "/v", &view, &test_err), BF_OK);
	return view;
}

static BfStatus
update(const json_t *base, const char *updates, json_t **out)
{
	const json_t *body = request(bf_arena_printf(test_arena(), "{'updates':[%s]}", updates));

	return bf_ice_view_update(test_arena(), base, body, out, &test_err);
}

/* The ids of the versions, of their schemas, of all schemas, and in the log. */
static const char *
ids_of(const json_t *view)
{
	static const char *const lists[][2] = {{"versions", "version-id"},
										   {"versions", "schema-id"},
										   {"schemas", "schema-id"},
										   {"version-log", "version-id"}};
	const char *text = "";

	for (size_t k = 0; k < sizeof lists / sizeof lists[0]; k++)
	{
		const json_t *list = json_object_get(view, lists[k][0]);

		for (size_t i = 0; i < json_array_size(list); i++)
			text = bf_arena_printf(
				test_arena(), "%s%s%lld", text, k > 0 && i == 0 ? " " : "",
				json_integer_value(json_object_get(json_array_get(list, i), lists[k][1])));
	}
	return text;
}

TEST(iceberg_view_updates)
{
	static const struct
	{
		const char *updates;
		BfStatus status;
		const char *ids;
	} cases[] = {
		{"", BF_OK, "1 0 0 1"},
		{ADD_SCHEMA("int") REPLACE(-1, FIRST), BF_OK, "1 0 0 1"},
		{REPLACE(0, SECOND), BF_OK, "12 00 0 12"},
		{ADD_SCHEMA("long") REPLACE(-1, FIRST), BF_OK, "12 01 01 12"},
		{ADD_SCHEMA("long") REPLACE(7, FIRST), BF_OK, "12 01 01 12"},
		{ADD_SCHEMA("long") REPLACE(-1, FIRST) "," KEEP(1), BF_OK, "2 1 1 2"},
		{REPLACE(0, SECOND) "," USE(1) "," KEEP(1), BF_OK, "12 00 0 1"},
		{REPLACE(0, QUERY("trino", "")) "," SET("replace.drop-dialect.allowed", "true"), BF_OK,
		 "12 00 0 12"},
		{REPLACE(0, QUERY("trino", "")), BF_ERR_CORRUPT, NULL},
		{REPLACE(0, FIRST "," SECOND), BF_ERR_VALUE, NULL},
		{REPLACE(0, ""), BF_ERR_CORRUPT, NULL},
		{REPLACE(-1, SECOND), BF_ERR_CORRUPT, NULL},
		{ADD_SCHEMA("colour") USE(1), BF_ERR_UNSUPPORTED, NULL},
		{USE(-1), BF_ERR_CORRUPT, NULL},
		{KEEP(0), BF_ERR_CORRUPT, NULL},
		{"{'action':'assign-uuid','uuid':'other'}", BF_ERR_CORRUPT, NULL},
		{"{'action':'set-location','location':''}", BF_ERR_CORRUPT, NULL},
		{"{'action':'upgrade-format-version','format-version':2}", BF_ERR_UNSUPPORTED, NULL},
		{"{'action':'add-snapshot'}", BF_ERR_UNSUPPORTED, NULL},
		{"],'requirements':[{'type':'assert-view-uuid','uuid':'other'}", BF_ERR_CONFLICT, NULL},
		{"],'requirements':[{'type':'assert-create'}", BF_ERR_UNSUPPORTED, NULL}};
	const json_t *base = new_view();

	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++)
	{
		json_t *view;
		const BfStatus status = update(base, cases[i].updates, &view);

		if (status != cases[i].status)
			test_fail(__FILE__, __LINE__, "case %zu: status %d, %s", i, status, test_err.text);
		else if (status == BF_OK)
			EXPECT_STR(ids_of(view), cases[i].ids);
	}
}

TEST(iceberg_view_returns_to_an_old_version)
{
	json_t *view = new_view();
	const char *before, *after;

	REQUIRE_OK(bf_ice_view_loaded(test_arena(), view, &before, &test_err));
	REQUIRE_OK(update(view, REPLACE(0, SECOND), &view));
	REQUIRE_OK(update(view, REPLACE(0, FIRST), &view));
	EXPECT_STR(ids_of(view), "12 00 0 121");
	REQUIRE_OK(update(view, KEEP(1), &view));
	EXPECT_STR(ids_of(view), "1 0 0 1");
	REQUIRE_OK(bf_ice_view_loaded(test_arena(), view, &after, &test_err));
	EXPECT(!json_equal(json_object_get(request(before), "metadata-location"),
					   json_object_get(request(after), "metadata-location")));
}

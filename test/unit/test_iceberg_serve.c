/* What a REST catalog does to table metadata. JSON is written with single quotes here. */
#include "iceberg/serve/serve.h"

#include "iceberg/commit/internal.h"
#include "unit/lib/host_posix.h"
#include "unit/lib/runner.h"

#define UUID "0b1f7c52-6f0e-4c53-9d53-0f6f2c1a7e11"
#define FIELD(id, name, type) "{'id':" #id ",'name':'" name "','required':true,'type':" type "}"
#define FIELD_A FIELD(1, "a", "'long'")
#define FIELD_B FIELD(2, "b", "'decimal(9,2)'")
#define ADD_SCHEMA(fields) "{'action':'add-schema','schema':{'schema-id':77,'fields':[" fields "]}}"
#define USE_SCHEMA "{'action':'set-current-schema','schema-id':-1}"
#define ADD_SPEC(fields) "{'action':'add-spec','spec':{'spec-id':77,'fields':[" fields "]}}"
#define USE_SPEC "{'action':'set-default-spec','spec-id':-1}"
#define ADD_ORDER(fields) "{'action':'add-sort-order','sort-order':{'fields':[" fields "]}}"
#define USE_ORDER "{'action':'set-default-sort-order','sort-order-id':-1}"
#define BY(id) \
	"{'source-id':" #id ",'transform':'identity','direction':'asc','null-order':'nulls-last'}"
#define SNAPSHOT(id, parent, sequence, more)                                                      \
	"{'snapshot-id':" #id ",'parent-snapshot-id':" #parent ",'sequence-number':" #sequence        \
	",'timestamp-ms':" #id "0,'manifest-list':'/t/" #id "','summary':{'operation':'append'}" more \
	"}"
#define ADD(id, parent, sequence, more) \
	"{'action':'add-snapshot','snapshot':" SNAPSHOT(id, parent, sequence, more) "}"
#define REF(name, type, id, more)                                                                  \
	"{'action':'set-snapshot-ref','ref-name':'" name "','type':'" type "','snapshot-id':" #id more \
	"}"
#define MAIN(id) REF("main", "branch", id, "")
#define STATISTICS(id)                                                                  \
	"{'snapshot-id':" #id ",'statistics-path':'/t/s','file-size-in-bytes':9,"           \
	"'file-footer-size-in-bytes':4,'blob-metadata':[{'type':'theta','snapshot-id':" #id \
	",'sequence-number':1,'fields':[1]}]}"
#define PARTITION_STATISTICS(id) \
	"{'snapshot-id':" #id ",'statistics-path':'/t/p','file-size-in-bytes':9}"
#define REPLACEMENT                                                                   \
	"{'action':'add-snapshot','snapshot':{'snapshot-id':8,'parent-snapshot-id':null," \
	"'sequence-number':2,'timestamp-ms':1,'manifest-list':'/t/8'}}"
#define UPGRADE(version) "{'action':'upgrade-format-version','format-version':" #version "}"

enum
{
	ROWS = BF_ICE_CHANGES_ROWS,
	TABLE = BF_ICE_CHANGES_TABLE
};

/* clang-format off */
static const char table_v2[] =
	"{'format-version':2,'table-uuid':'" UUID "','location':'/t','last-sequence-number':3,"
	"'last-updated-ms':30,'last-column-id':2,'current-schema-id':0,'vendor':{'x':[1]},"
	"'schemas':[{'type':'struct','schema-id':0,'fields':[" FIELD_A "," FIELD_B "]}],"
	"'default-spec-id':0,'last-partition-id':1000,'partition-specs':[{'spec-id':0,'fields':["
	"{'source-id':1,'field-id':1000,'name':'a','transform':'identity'}]}],"
	"'default-sort-order-id':0,'sort-orders':[{'order-id':0,'fields':[]}],'properties':{'k':'v'},"
	"'current-snapshot-id':3,"
	"'snapshots':[" SNAPSHOT(1, null, 1, "") "," SNAPSHOT(2, 1, 2, "") "," SNAPSHOT(3, 2, 3, "")
	 "],"
	"'refs':{'main':{'snapshot-id':3,'type':'branch','vendor':1},'v2':{'snapshot-id':2,"
	"'type':'tag'}},"
	"'statistics':[" STATISTICS(2) "],'partition-statistics':[" PARTITION_STATISTICS(2) "],"
	"'snapshot-log':[{'timestamp-ms':10,'snapshot-id':1},{'timestamp-ms':20,'snapshot-id':2},"
	"{'timestamp-ms':30,'snapshot-id':3}],"
	"'metadata-log':[{'timestamp-ms':10,'metadata-file':'/t/m1'},"
	"{'timestamp-ms':20,'metadata-file':'/t/m2'}]}";
static const char table_v1[] =
	"{'format-version':1,'location':'/t','last-updated-ms':1,'last-column-id':1,"
	"'schema':{'type':'struct','fields':[" FIELD_A "]},'partition-spec':[],"
	"'current-snapshot-id':1,'snapshots':[" SNAPSHOT(1, null, 0, "") "]}";
/* clang-format on */

static char *
with_double_quotes(BfArena *a, const char *text)
{
	char *copy = bf_arena_strdup(a, text);

	for (char *c = strchr(copy, '\''); c != NULL; c = strchr(c, '\''))
		*c = '"';
	return copy;
}

static json_t *
request(BfArena *a, const char *text)
{
	json_t *json = NULL;

	if (bf_ice_serve_parse(a, with_double_quotes(a, text), strlen(text), &json, &test_err) != BF_OK)
		test_fail(__FILE__, __LINE__, "%s: %s", text, test_err.text);
	return json;
}

static BfIceMetadata *
table(BfArena *a, const char *text)
{
	BfIceMetadata *m = NULL;

	EXPECT_EQ(bf_ice_metadata_parse(a, with_double_quotes(a, text), strlen(text), &m, &test_err),
			  BF_OK);
	return m;
}

static BfStatus
commit(BfArena *a, const BfIceMetadata *base, const char *requirements, const char *updates,
	   BfIceUpdated *out)
{
	const char *text =
		bf_arena_printf(a, "{'requirements':[%s],'updates':[%s]}", requirements, updates);

	return bf_ice_serve_update(a, base, "/t/m3", request(a, text), out, &test_err);
}

/* The value at a path such as "schemas/1/fields", as text; "" if there is none. */
static const char *
at(BfArena *a, const BfIceMetadata *m, const char *path)
{
	const json_t *json = m->json;
	char *rest = bf_arena_strdup(a, path), *text;
	size_t n;

	for (char *key = strtok(rest, "/"); key != NULL; key = strtok(NULL, "/"))
		json = json_is_array(json) ? json_array_get(json, (size_t) (key[0] - '0'))
								   : json_object_get(json, key);
	n = json_dumpb(json, NULL, 0, JSON_COMPACT | JSON_ENCODE_ANY);
	text = bf_arena_alloc(a, n + 1);
	text[json_dumpb(json, text, n, JSON_COMPACT | JSON_ENCODE_ANY)] = '\0';
	for (char *c = strchr(text, '"'); c != NULL; c = strchr(c, '"'))
		*c = '\'';
	return text;
}

typedef struct Change
{
	const char *updates;
	uint32_t effects;
	const char *expected[8]; /* paths and their values */
} Change;

static void
check_changes(const char *base_text, const Change *changes, size_t n)
{
	BfArena *a = test_arena();
	const BfIceMetadata *base = table(a, base_text);
	const char *before = at(a, base, "");

	for (const Change *c = changes; c < changes + n; c++)
	{
		BfIceUpdated u;

		REQUIRE_OK(commit(a, base, "", c->updates, &u));
		if (u.effects != c->effects || (u.effects == 0) != (u.metadata == base))
			test_fail(__FILE__, __LINE__, "%s has the effects %u", c->updates, u.effects);
		for (size_t i = 0; i < 8 && c->expected[i] != NULL; i += 2)
			if (strcmp(at(a, u.metadata, c->expected[i]), c->expected[i + 1]) != 0)
				test_fail(__FILE__, __LINE__, "%s: %s is %s", c->updates, c->expected[i],
						  at(a, u.metadata, c->expected[i]));
	}
	EXPECT_STR(at(a, base, ""), before);
}

#define CHECK_CHANGES(base, changes) \
	check_changes((base), (changes), sizeof(changes) / sizeof(Change))

#define MAPPED(id, name) "{\\'field-id\\':" #id ",\\'names\\':[\\'" name "\\'],\\'fields\\':[]}"
#define MAPPING(fields) \
	"{'action':'set-properties','updates':{'schema.name-mapping.default':'[" fields "]'}}"

TEST(iceberg_serve_name_mapping)
{
	static const Change changes[] = {
		{MAPPING(MAPPED(1, "a") "," MAPPED(2, "b")), ROWS, {0}},
		{MAPPING(MAPPED(1, "b") "," MAPPED(2, "a")), TABLE, {0}},
		{MAPPING(MAPPED(1, "a")), TABLE, {0}},
		{MAPPING(MAPPED(1, "a") "," MAPPED(2, "b") "," MAPPED(3, "c")), TABLE, {0}}};
	BfArena *a = test_arena();
	BfIceUpdated u;

	CHECK_CHANGES(table_v2, changes);
	REQUIRE_OK(commit(a, table(a, table_v2), "", changes[1].updates, &u));
	REQUIRE_OK(commit(a, u.metadata, "", changes[0].updates, &u));
	EXPECT_EQ(u.effects, TABLE);
}

TEST(iceberg_serve_without_columns)
{
	BfArena *a = test_arena();
	BfIceMetadata *m;
	BfIceUpdated u;

	REQUIRE_OK(bf_ice_serve_create(a, request(a, "{'schema':{'fields':[]}}"), "/t", &m, &test_err));
	REQUIRE_OK(commit(a, m, "", ADD_SCHEMA(FIELD_A) "," USE_SCHEMA, &u));
	EXPECT_EQ(commit(a, u.metadata, "", ADD_SCHEMA("") "," USE_SCHEMA, &u), BF_ERR_CORRUPT);
}

/* clang-format off */
TEST(iceberg_serve_definitions)
{
	static const Change changes[] = {
		{ADD_SCHEMA(FIELD_A "," FIELD(5, "c", "'int'")) "," USE_SCHEMA, TABLE,
		 {"current-schema-id", "1", "last-column-id", "5", "schemas/1/schema-id", "1", "vendor",
		 "{'x':[1]}"}},
		{ADD_SCHEMA(FIELD_A "," FIELD(2, "b", "'decimal(9, 2)','doc':null")) "," USE_SCHEMA, 0,
		 {0}},
		{ADD_SCHEMA(FIELD_A) "," USE_SCHEMA "," ADD_SCHEMA(FIELD_A "," FIELD_B) "," USE_SCHEMA,
		 TABLE,
		 {"current-schema-id", "0", "last-column-id", "2", "schemas/2", ""}},
		{"{'action':'add-schema','last-column-id':9,'schema':{'fields':[" FIELD_A "," FIELD_B "]}}",
		 TABLE,
		 {"last-column-id", "9", "schemas/1", ""}},
		{"{'action':'add-schema','schema':{'identifier-field-ids':[2,1,2],'fields':[" FIELD_A ","
		 FIELD_B "]}}", TABLE,
		 {"schemas/1/identifier-field-ids", "[1,2]", "current-schema-id", "0"}},
		{ADD_SCHEMA(FIELD_A) "," USE_SCHEMA ",{'action':'remove-schemas','schema-ids':[0,8]}",
		 TABLE,
		 {"schemas/0/schema-id", "1", "schemas/1", ""}},
		{ADD_SPEC("{'name':'a','transform':'identity','source-id':1,'field-id':1007}") "," USE_SPEC,
		 0, {0}},
		{ADD_SPEC("{'name':'h','transform':'bucket[4]','source-ids':[2]}") "," USE_SPEC, TABLE,
		 {"default-spec-id", "1", "last-partition-id", "1001", "partition-specs/1/fields",
		  "[{'name':'h','transform':'bucket[4]','source-id':2,'field-id':1001}]"}},
		{ADD_SPEC("") "," USE_SPEC ",{'action':'remove-partition-specs','spec-ids':[0]}", TABLE,
		 {"partition-specs", "[{'fields':[],'spec-id':1}]", "last-partition-id", "1000"}},
		{ADD_ORDER(BY(1)) "," ADD_ORDER(BY(2)) "," ADD_ORDER(BY(1)) "," USE_ORDER, TABLE,
		 {"default-sort-order-id", "1", "sort-orders/2/order-id", "2", "sort-orders/3", ""}},
		{ADD_ORDER("") "," USE_ORDER, 0, {0}}};

	CHECK_CHANGES(table_v2, changes);
}

TEST(iceberg_serve_snapshots)
{
	static const Change changes[] = {
		{ADD(4, 3, 7, "") "," MAIN(4), ROWS,
		 {"last-sequence-number", "7", "refs/main", "{'snapshot-id':4,'type':'branch','vendor':1}",
		  "snapshot-log/3", "{'timestamp-ms':40,'snapshot-id':4}",
		  "metadata-log/2", "{'timestamp-ms':30,'metadata-file':'/t/m3'}"}},
		{ADD(4, 3, 4, "") "," MAIN(4) "," ADD(5, 4, 5, "") "," MAIN(5), ROWS,
		 {"current-snapshot-id", "5", "snapshot-log/3/snapshot-id", "5", "snapshot-log/4", ""}},
		{ADD(4, 3, 4, "") "," REF("audit", "branch", 4, ""), ROWS,
		 {"current-snapshot-id", "3", "snapshot-log/3", ""}},
		/* A table is replaced, by a writer whose clock is behind. */
		{"{'action':'remove-snapshot-ref','ref-name':'main'}," REPLACEMENT "," MAIN(8),
		 ROWS | TABLE,
		 {"last-sequence-number", "3", "snapshot-log/3", "{'timestamp-ms':30,'snapshot-id':8}",
		  "snapshots/3/parent-snapshot-id", ""}},
		{ADD(4, 3, 4, "") "," REF("v4", "tag", 4, ""), ROWS | TABLE, {0}},
		{ADD(4, 3, 4, "") "," REF("main", "branch", 4, ",'min-snapshots-to-keep':1"), ROWS | TABLE,
		 {"refs/main/min-snapshots-to-keep", "1"}},
		{MAIN(2), TABLE, {"current-snapshot-id", "2", "snapshot-log/3/snapshot-id", "2"}},
		{MAIN(3), 0, {0}},
		{"{'action':'remove-snapshot-ref','ref-name':'main'}", TABLE, {"current-snapshot-id",
		 "-1"}},
		{"{'action':'remove-snapshots','snapshot-ids':[2,9]}", TABLE,
		 {"snapshot-log", "[{'timestamp-ms':30,'snapshot-id':3}]", "refs/v2", "", "statistics",
		 "[]",
		  "partition-statistics", "[]"}},
		{"{'action':'remove-snapshots','snapshot-ids':[3]}", TABLE,
		 {"current-snapshot-id", "-1", "refs/main", "", "snapshots/2", ""}},
		{"{'action':'remove-snapshots','snapshot-ids':[9]},{'action':'remove-snapshot-ref',"
		"'ref-name':'x'}", 0, {0}},
		{"{'action':'set-statistics','statistics':" STATISTICS(3) "}", ROWS, {"statistics/1",
		 STATISTICS(3)}},
		{"{'action':'set-statistics','statistics':" STATISTICS(2) "}", 0, {0}},
		{"{'action':'set-partition-statistics','partition-statistics':" PARTITION_STATISTICS(1) "}",
		 TABLE,
		 {"partition-statistics/1", PARTITION_STATISTICS(1)}},
		{"{'action':'remove-statistics','snapshot-id':2}", TABLE,
		 {"statistics", "[]", "partition-statistics/0/snapshot-id", "2"}},
		{"{'action':'remove-partition-statistics','snapshot-id':2}", TABLE, {"partition-statistics",
		 "[]"}},
		{UPGRADE(3) "," ADD(4, 3, 4, ",'first-row-id':5,'added-rows':10"), ROWS | TABLE,
		 {"format-version", "3", "next-row-id", "15"}}};

	CHECK_CHANGES(table_v2, changes);
}

TEST(iceberg_serve_settings)
{
	static const Change changes[] = {
		{"{'action':'set-properties','updates':{'x':'y'}},{'action':'remove-properties',"
		"'removals':['k','z']}",
		 TABLE, {"properties", "{'x':'y'}"}},
		{"{'action':'set-properties','updates':{'write.metadata.previous-versions-max':'2'}}",
		 TABLE,
		 {"metadata-log/0/metadata-file", "'/t/m2'", "metadata-log/2", ""}},
		{"{'action':'set-location','location':'/u/'}", TABLE, {"location", "'/u'"}},
		{"{'action':'set-properties','updates':{'k':'v'}},{'action':'set-location',"
		"'location':'/t'},"
		 "{'action':'assign-uuid','uuid':'" UUID "'}," UPGRADE(2), 0, {0}},
		{"{'action':'add-encryption-key','encryption-key':{'key-id':'p',"
		"'encrypted-key-metadata':'AA=='}},"
		 "{'action':'add-encryption-key','encryption-key':{'key-id':'q',"
		 "'encrypted-key-metadata':'AQ=='}},"
		 "{'action':'remove-encryption-key','key-id':'p'}", TABLE,
		 {"encryption-keys", "[{'key-id':'q','encrypted-key-metadata':'AQ=='}]"}}};

	CHECK_CHANGES(table_v2, changes);
}

TEST(iceberg_serve_version_1)
{
	static const Change changes[] = {
		{ADD(2, 1, 0, "") "," MAIN(2), ROWS, {"last-sequence-number", "", "schema/fields/0/name",
		 "'a'"}},
		{"{'action':'assign-uuid','uuid':'" UUID "'}", TABLE, {"table-uuid", "'" UUID "'",
		 "current-snapshot-id", "1"}},
		{ADD_SPEC("{'name':'a','transform':'identity','source-id':1}") "," USE_SPEC, TABLE,
		 {"partition-spec/0/field-id", "1000"}},
		{UPGRADE(2), TABLE, {"last-sequence-number", "0", "schema", "", "refs/main/snapshot-id",
		 "1"}}};

	CHECK_CHANGES(table_v1, changes);
}

static const struct
{
	const char *requirements;
	const char *updates;
	BfStatus status;
	const char *text;
} refusals[] = {
	{"{'type':'assert-create'}", "", BF_ERR_CONFLICT, "Requirement failed: table already exists"},
	{"{'type':'assert-table-uuid','uuid':'x'}", "", BF_ERR_CONFLICT, "UUID does not match"},
	{"{'type':'assert-ref-snapshot-id','ref':'main','snapshot-id':2}", "", BF_ERR_CONFLICT,
	 "branch main has changed"},
	{"{'type':'assert-ref-snapshot-id','ref':'v2','snapshot-id':null}", "", BF_ERR_CONFLICT,
	 "tag v2 was created"},
	{"{'type':'assert-ref-snapshot-id','ref':'x','snapshot-id':2}", "", BF_ERR_CONFLICT,
	 "x is missing"},
	{"{'type':'assert-last-assigned-field-id','last-assigned-field-id':1}", "", BF_ERR_CONFLICT,
	 "field id changed"},
	{"{'type':'assert-current-schema-id','current-schema-id':1}", "", BF_ERR_CONFLICT,
	 "current schema changed"},
	{"{'type':'assert-last-assigned-partition-id','last-assigned-partition-id':999}", "",
	 BF_ERR_CONFLICT, "partition id changed"},
	{"{'type':'assert-default-spec-id','default-spec-id':1}", "", BF_ERR_CONFLICT,
	 "partition spec changed"},
	{"{'type':'assert-default-sort-order-id','default-sort-order-id':1}", "", BF_ERR_CONFLICT,
	 "sort order changed"},
	{"{'type':'assert-current-schema-id'}", "", BF_ERR_CORRUPT, "is missing"},
	{"{'type':'assert-view-uuid'}", "", BF_ERR_UNSUPPORTED, "assert-view-uuid"},
	{"1", "", BF_ERR_CORRUPT, "an array of objects"},
	{"", "{'action':'add-view-version'}", BF_ERR_UNSUPPORTED, "add-view-version"},
	{"", ADD(4, 3, 3, ""), BF_ERR_CONFLICT, "sequence number 3"},
	{"", ADD(4, 9, 4, ""), BF_ERR_CONFLICT, "parent 9"},
	{"", ADD(3, 2, 3, "") "," ADD(4, 3, 4, ""), BF_ERR_CONFLICT, "another snapshot"},
	{"",
	 "{'action':'add-snapshot','snapshot':{'snapshot-id':3,'timestamp-ms':1,"
	 "'manifest-list':'/t/x'}}",
	 BF_ERR_CONFLICT, "another snapshot"},
	{"", ADD(4, 3, 4, "") "," ADD(4, 3, 5, ""), BF_ERR_CORRUPT, "given twice"},
	{"", ADD(4, 3, "4", ""), BF_ERR_CORRUPT, "must be an integer"},
	{"", UPGRADE(3) "," ADD(4, 3, 4, ""), BF_ERR_CORRUPT, "first-row-id"},
	{"",
	 UPGRADE(3) "," ADD(4, 3, 4, ",'first-row-id':0,'added-rows':2") ","
	 ADD(5, 4, 5, ",'first-row-id':1,'added-rows':2"),
	 BF_ERR_CONFLICT, "first row id 1"},
	{"", UPGRADE(3) "," ADD(4, 3, 4, ",'first-row-id':9223372036854775807,'added-rows':1"),
	 BF_ERR_CORRUPT, "out of range"},
	{"", MAIN(9), BF_ERR_CORRUPT, "no snapshot has the id 9"},
	{"", "{'action':'remove-snapshots','snapshot-ids':[2]}," MAIN(2), BF_ERR_CORRUPT,
	 "no snapshot has the id 2"},
	{"", REF("main", "tag", 3, ""), BF_ERR_CORRUPT, "cannot have the type"},
	{"", REF("v", "tag", 3, ",'min-snapshots-to-keep':1"), BF_ERR_CORRUPT,
	 "cannot have min-snapshots-to-keep"},
	{"", REF("v", "branch", 3, ",'max-ref-age-ms':0"), BF_ERR_CORRUPT,
	 "cannot have max-ref-age-ms"},
	{"", UPGRADE(1), BF_ERR_CORRUPT, "cannot go back"},
	{"", UPGRADE(4), BF_ERR_UNSUPPORTED, "newer than 3"},
	{"", "{'action':'assign-uuid','uuid':'1b1f7c52-6f0e-4c53-9d53-0f6f2c1a7e11'}", BF_ERR_CORRUPT,
	 "cannot be changed"},
	{"", "{'action':'set-location','location':'/'}", BF_ERR_CORRUPT, "cannot be empty"},
	{"", "{'action':'set-properties','updates':{'n':1}}", BF_ERR_CORRUPT, "an object of strings"},
	{"", "{'action':'set-properties','updates':{'schema.name-mapping.default':'{'}}",
	 BF_ERR_CORRUPT, "name-mapping"},
	{"", USE_SCHEMA, BF_ERR_CORRUPT, "has added no schema"},
	{"", "{'action':'set-default-spec','spec-id':4}", BF_ERR_CORRUPT,
	 "no partition spec has the id 4"},
	{"", "{'action':'remove-schemas','schema-ids':[0]}", BF_ERR_CORRUPT, "in use"},
	{"", ADD_SCHEMA(FIELD_B) "," USE_SCHEMA, BF_ERR_CORRUPT, "no column with the field id 1"},
	{"", ADD_SCHEMA(FIELD_A "," FIELD(3, "a", "'int'")), BF_ERR_CORRUPT, "two columns"},
	{"", ADD_SCHEMA(FIELD_A "," FIELD(1, "c", "'int'")), BF_ERR_CORRUPT, "given twice"},
	{"", ADD_SCHEMA(FIELD(3, "c", "'variant'")), BF_ERR_CORRUPT, "needs format version 3"},
	{"", ADD_SCHEMA(FIELD(3, "c", "'int','initial-default':1")), BF_ERR_CORRUPT,
	 "needs format version 3"},
	{"", ADD_SCHEMA(FIELD(3, "c", "'int(4)'")), BF_ERR_UNSUPPORTED, "unknown type"},
	{"", ADD_SCHEMA(FIELD(3, "c", "'money'")), BF_ERR_UNSUPPORTED, "unknown type"},
	{"",
	 "{'action':'add-schema','schema':{'identifier-field-ids':[3],'fields':["
	 FIELD(3, "c", "'double'") "]}}",
	 BF_ERR_CORRUPT, "identifier field"},
	{"", ADD_SPEC("{'name':'d','transform':'day','source-id':1}") "," USE_SPEC, BF_ERR_CORRUPT,
	 "does not take"},
	{"", ADD_SPEC("{'name':'b','transform':'identity','source-id':1}") "," USE_SPEC, BF_ERR_CORRUPT,
	 "not its source"},
	{"", ADD_SPEC("{'name':'z','transform':'zorder','source-id':1}"), BF_ERR_UNSUPPORTED,
	 "unknown transform"},
	{"", ADD_ORDER(BY(8)) "," USE_ORDER, BF_ERR_CORRUPT, "no column with the field id 8"}};
/* clang-format on */

TEST(iceberg_serve_refusals)
{
	BfArena *a = test_arena();
	const BfIceMetadata *base = table(a, table_v2);
	BfIceUpdated u;
	json_t *json;

	for (size_t i = 0; i < sizeof refusals / sizeof refusals[0]; i++)
	{
		bf_error_clear(&test_err);
		if (commit(a, base, refusals[i].requirements, refusals[i].updates, &u) !=
				refusals[i].status ||
			strstr(test_err.text, refusals[i].text) == NULL)
			test_fail(__FILE__, __LINE__, "%s%s: %s %s", refusals[i].requirements,
					  refusals[i].updates, bf_status_name(test_err.code), test_err.text);
	}
	REQUIRE_OK(
		commit(a, base,
			   "{'type':'assert-table-uuid','uuid':'" UUID "'},"
			   "{'type':'assert-ref-snapshot-id','ref':'main','snapshot-id':3},"
			   "{'type':'assert-ref-snapshot-id','ref':'x','snapshot-id':null},"
			   "{'type':'assert-last-assigned-field-id','last-assigned-field-id':2},"
			   "{'type':'assert-last-assigned-partition-id','last-assigned-partition-id':1000},"
			   "{'type':'assert-current-schema-id','current-schema-id':0}",
			   "", &u));
	EXPECT_FAIL(bf_ice_serve_parse(a, "[]", 2, &json, &test_err), BF_ERR_CORRUPT, 0);
	EXPECT_FAIL(bf_ice_serve_parse(a, NULL, 0, &json, &test_err), BF_ERR_CORRUPT, -1);
}

TEST(iceberg_serve_repetition)
{
	static const char requirements[] =
		"{'type':'assert-ref-snapshot-id','ref':'main','snapshot-id':3}";
	static const char updates[] = ADD(4, 3, 4, "") "," MAIN(4);
	BfArena *a = test_arena();
	BfIceUpdated first, later, again;

	REQUIRE_OK(commit(a, table(a, table_v2), requirements, updates, &first));
	REQUIRE_OK(commit(a, first.metadata, "", ADD(5, 4, 5, "") "," MAIN(5), &later));
	REQUIRE_OK(commit(a, later.metadata, requirements, updates, &again));
	EXPECT(again.effects == 0 && again.metadata == later.metadata);
}

TEST(iceberg_serve_clock_ahead)
{
	BfArena *a = test_arena();
	BfIceUpdated u;

	REQUIRE_OK(commit(a, table(a, table_v2), "",
					  ADD(990000000000000, 3, 4, "") "," MAIN(990000000000000), &u));
	EXPECT_EQ(u.metadata->snapshot_log.ms[3], u.metadata->last_updated_ms);
	EXPECT(u.metadata->last_updated_ms < bf_ice_ref(u.metadata, "main")->timestamp_ms);
}

/* clang-format off */
static const char creation[] =
	"{'name':'t','location':'/elsewhere','properties':{'format-version':'3','uuid':'x','k':'v'},"
	"'schema':{'type':'struct','schema-id':5,'identifier-field-ids':[0],'fields':["
	FIELD(9, "m", "{'type':'map','key-id':20,'key':'string','value-id':21,'value-required':false,"
		  "'value':{'type':'list','element-id':22,'element':'int','element-required':true}}") ","
	FIELD(0, "id", "'long'") "]},"
	"'partition-spec':{'spec-id':4,'fields':[{'name':'h','transform':'bucket[8]','source-id':0,"
	"'field-id':1009}]},"
	"'write-order':{'order-id':6,'fields':[" BY(0) "]}}";
static const char staged[] =
	"{'requirements':[{'type':'assert-create'}],'updates':[{'action':'assign-uuid','uuid':'" UUID
	 "'},"
	UPGRADE(1) "," ADD_SCHEMA(FIELD(4, "a", "'long'")) "," USE_SCHEMA "," ADD_SPEC("") "," USE_SPEC
	 ","
	ADD_ORDER("") "," USE_ORDER ",{'action':'set-location','location':'/t'}]}";
/* clang-format on */

TEST(iceberg_serve_create)
{
	BfArena *a = test_arena();
	BfIceMetadata *m;

	REQUIRE_OK(bf_ice_serve_create(a, request(a, creation), "/t", &m, &test_err));
	EXPECT_STR(m->location, "/t");
	EXPECT_EQ(m->format_version, 3);
	EXPECT_EQ(m->next_row_id, 0);
	EXPECT_EQ(m->last_column_id, 5);
	EXPECT_EQ(m->schemas.current_id, 0);
	EXPECT_STR(at(a, m, "schemas/0/fields/0/type/value-id"), "4");
	EXPECT_STR(at(a, m, "schemas/0/identifier-field-ids"), "[2]");
	EXPECT_STR(at(a, m, "partition-specs"), "[{'fields':[{'name':'h','transform':'bucket[8]',"
											"'source-id':2,'field-id':1000}],'spec-id':0}]");
	EXPECT_STR(at(a, m, "default-sort-order-id"), "1");
	EXPECT_STR(at(a, m, "sort-orders/0/fields/0/source-id"), "2");
	EXPECT_STR(at(a, m, "properties"), "{'write.parquet.compression-codec':'zstd','k':'v'}");

	REQUIRE_OK(bf_ice_serve_create(a, request(a, "{'schema':{'fields':[" FIELD_B "]}}"), "/t", &m,
								   &test_err));
	EXPECT_EQ(m->format_version, 2);
	EXPECT_EQ(m->specs.last_partition_id, 999);
	EXPECT_STR(at(a, m, "sort-orders"), "[{'order-id':0,'fields':[]}]");
	EXPECT_FAIL(bf_ice_serve_create(a, request(a, "{'name':'t'}"), "/t", &m, &test_err),
				BF_ERR_CORRUPT, -1);
}

TEST(iceberg_serve_staged_create)
{
	BfArena *a = test_arena();
	const json_t *json = request(a, staged);
	BfIceUpdated u, again;

	EXPECT(bf_ice_serve_is_creation(json) && !bf_ice_serve_is_creation(request(a, creation)));
	REQUIRE_OK(bf_ice_serve_update(a, NULL, NULL, json, &u, &test_err));
	EXPECT_STR(u.metadata->uuid, UUID);
	EXPECT_EQ(u.metadata->format_version, 1);
	EXPECT_STR(at(a, u.metadata, "schema/fields/0/id"), "4");
	EXPECT_STR(at(a, u.metadata, "metadata-log"), "[]");
	REQUIRE_OK(bf_ice_serve_update(a, u.metadata, "/t/m0", json, &again, &test_err));
	EXPECT_EQ(again.effects, 0);
	EXPECT_FAIL(commit(a, NULL, "{'type':'assert-table-uuid','uuid':'x'}", "", &u), BF_ERR_CONFLICT,
				-1);
	EXPECT_FAIL(commit(a, NULL, "{'type':'assert-create'}", "", &u), BF_ERR_CORRUPT, -1);
}

TEST(iceberg_serve_write)
{
	BfArena *a = test_arena();
	const char *dir = bf_arena_printf(a, "file:%s", test_path("t")), *first, *second;
	BfIceMetadata *m;
	BfIceTable *t;

	REQUIRE_OK(bf_ice_serve_create(a, request(a, creation), dir, &m, &test_err));
	REQUIRE_OK(bf_ice_serve_write(a, NULL, m, NULL, &first, &test_err));
	REQUIRE_OK(bf_ice_serve_write(a, NULL, m, first, &second, &test_err));
	EXPECT(strncmp(first + strlen(dir), "/metadata/00000-", 16) == 0);
	EXPECT(strncmp(second + strlen(dir), "/metadata/00001-", 16) == 0);
	REQUIRE_OK(bf_ice_load(a, NULL, second + strlen("file:"), NULL, &t, &test_err));
	EXPECT(json_equal(t->metadata->json, m->json));
	REQUIRE_OK(bf_ice_serve_create(a, request(a, creation), "relative", &m, &test_err));
	EXPECT_FAIL(bf_ice_serve_write(a, NULL, m, NULL, &first, &test_err), BF_ERR_CORRUPT, -1);
}

/* With a search or a copy for each update, this would run for many minutes. */
TEST(iceberg_serve_many_updates)
{
	const int n = test_rounds(8000);
	BfArena *a = test_arena();
	json_t *json = request(a, "{'updates':[]}"), *updates = json_object_get(json, "updates");
	BfIceUpdated u;

	for (int id = 4; id < n; id++)
	{
		json_array_append_new(updates, json_pack("{s:s, s:{s:i, s:i, s:i, s:i, s:s}}", "action",
												 "add-snapshot", "snapshot", "snapshot-id", id,
												 "parent-snapshot-id", id - 1, "sequence-number",
												 id, "timestamp-ms", id, "manifest-list", "/t/l"));
		json_array_append_new(updates, json_pack("{s:s, s:[i]}", "action", "remove-snapshots",
												 "snapshot-ids", id / 2));
		json_array_append_new(updates, json_pack("{s:s, s:{s:[{s:i, s:s, s:b, s:s}]}}", "action",
												 "add-schema", "schema", "fields", "id", id, "name",
												 "c", "required", 0, "type", "int"));
	}
	REQUIRE_OK(bf_ice_serve_update(a, table(a, table_v2), "/t/m3", json, &u, &test_err));
	EXPECT_EQ(u.metadata->snapshots.n, n / 2 + 1);
	EXPECT_EQ(u.metadata->schemas.n, n - 3);
}

TEST(iceberg_serve_without_memory)
{
	BfArena *keep = test_arena();
	const json_t *create = request(keep, creation), *update = request(keep, staged);
	TestHost h;

	test_host_init(&h);
	for (int64_t n = 1;; n++)
	{
		BfArena *a = bf_arena_new(&h.host, "serve", (size_t) 1 << 24);
		BfIceUpdated u;
		BfStatus status;

		test_fault_arm(&h, TEST_FAULT_ALLOC, n, false);
		status = bf_ice_serve_create(a, create, "/t", &u.metadata, &test_err);
		if (status == BF_OK)
			status = bf_ice_serve_update(a, NULL, NULL, update, &u, &test_err);
		bf_arena_free(a);
		EXPECT_EQ(h.live_allocs, 0);
		EXPECT_EQ(status, h.fired ? BF_ERR_NOMEM : BF_OK);
		if (!test_fault_fired(&h))
			break;
	}
}

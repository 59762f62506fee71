/*
 * The text of table metadata: writing agrees with Jansson, and an earlier version spares parsing
 * without changing the result.
 */
#include "iceberg/spec/internal.h"
#include "unit/lib/runner.h"

#define ONE "{\"id\":1,\"s\":{\"k\":\"a},\\\"[\"}}"
#define TWO "{\"id\":2,\"s\":{}}"
#define THREE "{\"id\":3}"

/* A version that has nothing but its tree. NULL: the text is refused. */
static BfIceMetadata *
loaded(const char *text, const BfIceMetadata *earlier, BfError *err)
{
	BfIceMetadata *m = bf_arena_alloc(test_arena(), sizeof *m);
	json_t *json;

	bf_error_clear(err);
	if (bfi_json_load_after(test_arena(), text, strlen(text), earlier, "t", &json, err) != BF_OK)
		return NULL;
	*m = (BfIceMetadata){.json = json};
	return m;
}

static bool
is_written_as(const BfIceMetadata *m, const BfIceMetadata *earlier, const char *text)
{
	BfBuffer *out;

	return bf_buffer_new(test_arena(), 1000, &out, &test_err) == BF_OK &&
		   bfi_json_write(m->json, earlier->history_text, out) && out->len == strlen(text) &&
		   memcmp(out->data, text, out->len) == 0;
}

static json_t *
snapshot(const BfIceMetadata *m, size_t i)
{
	return json_array_get(json_object_get(m->json, "snapshots"), i);
}

TEST(iceberg_text_is_written_as_by_jansson)
{
	static const char text[] = "{\"a\":[0,9223372036854775807,-9223372036854775808,0.5,true,false,"
							   "null,[],{}],\"\":\"\",\"\\\"\\n\xc3\xa4\":\"\\\\ \\u0001\x7f/~\"}";
	const BfIceMetadata *m = loaded(text, NULL, &test_err);
	BfBuffer *out;

	REQUIRE(m != NULL);
	EXPECT(is_written_as(m, m, text));
	REQUIRE_OK(bf_buffer_new(test_arena(), strlen(text) - 1, &out, &test_err));
	EXPECT(!bfi_json_write(m->json, NULL, out));
}

TEST(iceberg_text_shares_history)
{
	const BfIceMetadata *earlier =
		loaded("{\"snapshots\":[" ONE "," TWO "," THREE "]}", NULL, &test_err);
	const BfIceMetadata *later =
		loaded("{\"x\":[1,2],\"snapshots\":[{\"id\":0,\"l\":[1,2]}," ONE "," THREE ",{\"id\":4}]}",
			   earlier, &test_err);

	REQUIRE(later != NULL);
	EXPECT(snapshot(later, 1) == snapshot(earlier, 0));
	EXPECT(snapshot(later, 2) == snapshot(earlier, 2));
}

/* Each version takes the text of its items from the one before. */
TEST(iceberg_text_of_history_is_handed_on)
{
	static const char *const texts[] = {
		"{\"snapshots\":[" ONE "," TWO "],\"metadata-log\":[" THREE "]}",
		"{\"snapshots\":[" ONE "," TWO "," THREE "],\"metadata-log\":[]}",
		"{\"snapshots\":[{\"id\":0}," TWO "," THREE "],\"snapshot-log\":[" ONE "]}",
		"{\"snapshot-log\":[" ONE ",7],\"snapshots\":[" THREE "," ONE "]}", "{}"};
	static const BfIceMetadata none = {0};
	const BfIceMetadata *earlier = &none;

	for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++)
	{
		BfIceMetadata *m = loaded(texts[i], earlier, &test_err);

		REQUIRE(m != NULL);
		EXPECT(i != 2 || snapshot(m, 2) == snapshot(earlier, 2));
		EXPECT(is_written_as(m, earlier, texts[i]));
		REQUIRE_OK(bfi_history_keep_text(test_arena(), m, earlier, &test_err));
		EXPECT(is_written_as(m, m, texts[i]));
		earlier = m;
	}
}

/* Each byte of the text in turn is changed, or is its end. */
static void
change_each_byte(const char *whole, const BfIceMetadata *earlier)
{
	static const char bytes[] = "{}[],:\"\\1 ";
	char *text = bf_arena_strdup(test_arena(), whole);

	for (size_t at = 0; whole[at] != '\0'; at++)
	{
		for (size_t i = 0; i < sizeof bytes; i++)
		{
			const BfIceMetadata *alone, *after;
			BfError alone_err, after_err;

			text[at] = bytes[i];
			alone = loaded(text, NULL, &alone_err);
			after = loaded(text, earlier, &after_err);
			if (alone != NULL)
				EXPECT(after != NULL && json_equal(alone->json, after->json));
			else
				EXPECT(after == NULL && after_err.offset == alone_err.offset);
		}
		text[at] = whole[at];
	}
}

TEST(iceberg_text_does_not_depend_on_the_earlier_version)
{
	static const char whole[] = "{\"x\":\"snapshots\",\"y\":[" ONE "],\"snapshots\":[" ONE "," TWO
								"],\"metadata-log\":[7," THREE "]}";
	BfIceMetadata *earlier = loaded(whole, NULL, &test_err);

	REQUIRE(earlier != NULL);
	change_each_byte(whole, earlier);
	REQUIRE_OK(bfi_history_keep_text(test_arena(), earlier, earlier, &test_err));
	change_each_byte(whole, earlier);
}

#define SNAPSHOT(id, value)                                                        \
	"{\"snapshot-id\":" #id ",\"timestamp-ms\":" #id "0,\"manifest-list\":\"l" #id \
	"\",\"summary\":{\"k\":" value "}}"
#define LOGGED(id) "{\"snapshot-id\":" #id ",\"timestamp-ms\":" #id "0}"
#define TABLE(snapshots, log)                                                               \
	"{\"format-version\":1,\"location\":\"/t\",\"last-updated-ms\":1,\"last-column-id\":0," \
	"\"schema\":{\"type\":\"struct\",\"fields\":[]},\"partition-spec\":[],"                 \
	"\"snapshots\":[" snapshots "],\"snapshot-log\":[" log "]}"

/* The text of a number in a summary belongs to an arena, not to the shared tree. */
TEST(iceberg_snapshots_outlast_the_earlier_version)
{
	static const char first[] =
		TABLE(SNAPSHOT(1, "\"a\"") "," SNAPSHOT(2, "\"b\"") "," SNAPSHOT(3, "33"),
			  LOGGED(1) "," LOGGED(2) "," LOGGED(3));
	static const char second[] =
		TABLE(SNAPSHOT(2, "\"b\"") "," SNAPSHOT(3, "33") "," SNAPSHOT(4, "\"d\""),
			  LOGGED(2) "," LOGGED(3) "," LOGGED(4));
	static const char *const values[] = {"b", "33", "d"};
	BfArena *a = bf_arena_new(bf_arena_host(test_arena()), "earlier", (size_t) 1 << 20);
	BfIceMetadata *earlier, *m;

	REQUIRE(a != NULL);
	REQUIRE_OK(bf_ice_metadata_parse(a, first, strlen(first), &earlier, &test_err));
	REQUIRE_OK(bfi_metadata_parse_after(test_arena(),
										(BfView){(const uint8_t *) second, sizeof second - 1},
										earlier, &m, &test_err));
	EXPECT(m->snapshots.all[0].summary_values != earlier->snapshots.all[1].summary_values);
	EXPECT(bf_ice_summary(&m->snapshots.all[1], "k") !=
		   bf_ice_summary(&earlier->snapshots.all[2], "k"));
	bf_arena_free(a);
	REQUIRE(m->snapshots.n == 3 && m->snapshot_log.n == 3);
	for (int32_t i = 0; i < 3; i++)
	{
		const BfIceSnapshot *s = &m->snapshots.all[i];

		EXPECT(s->id == i + 2 && s->timestamp_ms == s->id * 10);
		EXPECT(strcmp(bf_ice_summary(s, "k"), values[i]) == 0);
		EXPECT(m->snapshot_log.ids[i] == s->id && m->snapshot_log.ms[i] == s->timestamp_ms);
	}
}

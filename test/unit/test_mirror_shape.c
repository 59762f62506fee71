/* Which migrations of a source its changes can follow, and which columns a change has. */
#include "mirror/shape.h"

#include "unit/lib/runner.h"

#include "mirror/shape_json.h"

#define TABLE 100
#define IDS(...) ((BfSourceIds){sizeof((uint32_t[]){__VA_ARGS__}) / 4, (uint32_t[]){__VA_ARGS__}})

static const BfSourceIds none = {0};

static void *
zeroed(size_t bytes)
{
	return memset(bf_arena_alloc(test_arena(), bytes), 0, bytes);
}

/* Each letter is a mirrored column of that name, and '-' a dropped one. */
static BfSourceShape *
shape_of(const char *letters)
{
	const size_t n = strlen(letters);
	BfSourceShape *s = zeroed(sizeof *s);

	*s = (BfSourceShape){.json = s,
						 .relid = TABLE,
						 .natts = (int32_t) n,
						 .attnums.all = zeroed(4 * n),
						 .columns = zeroed(n * sizeof *s->columns),
						 .n_leaves = 1,
						 .leaves = zeroed(sizeof *s->leaves)};
	for (int16_t attnum = 1; attnum <= (int16_t) s->natts; attnum++)
		if (letters[attnum - 1] != '-')
		{
			s->attnums.all[s->attnums.n++] = (uint32_t) attnum;
			s->columns[s->n_columns++] =
				(BfSourceColumn){.attnum = attnum,
								 .name = bf_arena_strndup(test_arena(), letters + attnum - 1, 1),
								 .typid = 23,
								 .target = attnum};
		}
	s->leaves[0] = (BfSourceLeaf){.relid = TABLE, .filenode = 1, .identity = 'd'};
	bf_shape_order_leaf(s, s->leaves, NULL);
	return s;
}

/* The position of each column as a digit, '-' for none; "?" if they are not certain. */
static const char *
placed(const BfSourceShape *old, const BfSourceShape *now, const char *letters)
{
	BfPgColumn columns[8];
	const BfPgLayout layout = {TABLE, (int32_t) strlen(letters), columns, ""};
	char *text = zeroed(9);
	int32_t positions[8];

	for (int32_t i = 0; i < layout.n; i++)
		columns[i] =
			(BfPgColumn){.name = bf_arena_strndup(test_arena(), letters + i, 1), .typid = 23};
	if (!bf_shape_map_columns(old, now, &layout, positions))
		return "?";
	for (int32_t i = 0; i < layout.n; i++)
		text[i] = (char) (positions[i] < 0 ? '-' : '0' + positions[i]);
	return text;
}

TEST(shape_follows_columns)
{
	BfSourceShape *retyped = shape_of("ab");

	EXPECT(bf_shape_follows(shape_of("ab"), shape_of("abc"), none));
	EXPECT(bf_shape_follows(shape_of("ab"), shape_of("a-"), none));
	EXPECT(bf_shape_follows(shape_of("ab"), shape_of("ax"), none));
	EXPECT(!bf_shape_follows(shape_of("ab"), shape_of("a-c"), none));
	EXPECT(!bf_shape_follows(shape_of("ab"), shape_of("ab-"), none));
	retyped->columns[1].typid = 25;
	EXPECT(!bf_shape_follows(shape_of("ab"), retyped, none));
}

TEST(shape_follows_files_and_labels)
{
	BfSourceShape *old = shape_of("a"), *now = shape_of("a");

	now->leaves[0].toast_filenode = 9;
	old->columns[0].type_parts = (BfSourceTexts){1, (const char *[]){"1:7:red"}};
	now->columns[0].type_parts = (BfSourceTexts){2, (const char *[]){"1:7:red", "2:8:a:b"}};
	EXPECT(bf_shape_follows(old, now, none));
	EXPECT(bf_shape_has_new_parts(old, now) && !bf_shape_has_new_parts(now, now));
	EXPECT(!bf_shape_has_new_texts(old, now) && bf_shape_has_new_texts(now, old));
	now->leaves[0].filenode = 2;
	EXPECT(!bf_shape_follows(old, now, none) && bf_shape_follows(old, now, IDS(TABLE)));
	now->columns[0].type_parts.all[0] = "1:9:rose";
	EXPECT(!bf_shape_follows(old, now, IDS(TABLE)));
}

TEST(shape_places_columns)
{
	BfSourceShape *turned = shape_of("abc");

	EXPECT_STR(placed(shape_of("abc"), shape_of("a-c"), "abc"), "0-1");
	EXPECT_STR(placed(shape_of("abc"), shape_of("a-c"), "ac"), "01");
	EXPECT_STR(placed(shape_of("a"), shape_of("abc"), "ab"), "01");
	EXPECT_STR(placed(shape_of("ab"), shape_of("ax"), "ab"), "01");
	EXPECT_STR(placed(shape_of("ab"), shape_of("ax"), "ay"), "?");
	EXPECT_STR(placed(shape_of("abc"), shape_of("a--"), "ab"), "?");
	turned->leaves[0].attnums = IDS(5, 1, 2);
	bf_shape_order_leaf(turned, turned->leaves, zeroed(12));
	EXPECT_STR(placed(turned, turned, "bca"), "120");
}

TEST(shape_keys)
{
	BfSourceShape *s = shape_of("ab"), *rebuilt = shape_of("ab");
	BfSourceUnique index = {.id = 1, .attnums = IDS(2), .has_no_nulls = true};
	BfSourceUnique other = {.id = 2, .attnums = IDS(2)};

	s->n_uniques = rebuilt->n_uniques = 1;
	s->uniques = &index;
	rebuilt->uniques = &other;
	EXPECT(bf_shape_key(s).n == 0 && bf_shape_lacks_identity(s));
	s->leaves[0].identity = 'f';
	EXPECT(bf_shape_key(s).n == 1 && !bf_shape_lacks_identity(s));
	EXPECT(bf_shape_is_unique(s, IDS(1, 2)) && !bf_shape_is_unique(s, IDS(1)));
	EXPECT(!bf_shape_stayed_unique(s, rebuilt, IDS(2)));
	index.is_primary = true;
	s->leaves[0].identity = 'd';
	EXPECT(bf_shape_leaf_without(s, IDS(2)) == NULL && bf_shape_leaf_without(s, IDS(1, 2)) != NULL);
	s->leaves[0].logged = IDS(1);
	EXPECT(bf_shape_lacks_identity(s));
}

TEST(mirror_shape_json)
{
	const char *json = "{\"oid\": \"4000000000\", \"name\": \"a\\\\u0041\\\"\\u0001\\n\xe9\", "
					   "\"via_root\": true, \"columns\": [{\"attnum\": 2, \"typmod\": -1, "
					   "\"facts\": [], \"default\": \"\"}, {\"attnum\": 3}], \"leaves\": "
					   "[{\"attnums\": [5, 4], \"bounds\": [{\"key\": [null, \"k\"]}]}]}";
	BfSourceShape s;

	REQUIRE_OK(bf_shape_read(test_arena(), json, &s, &test_err));
	EXPECT(s.relid == 4000000000 && strcmp(s.name, "a\\u0041\"\x01\n\xe9") == 0);
	EXPECT(s.via_root && !s.has_heirs && s.problem == NULL && s.n_columns == 2 && s.n_uniques == 0);
	EXPECT(s.columns[0].typmod == -1 && s.columns[0].initial.text != NULL);
	EXPECT(s.columns[1].initial.text == NULL && s.leaves[0].order.all[0] == 3);
	EXPECT(s.leaves[0].bounds[0].key.n == 2 && s.leaves[0].bounds[0].key.all[0][0] == '\0');
	for (size_t n = 0; n < strlen(json); n++)
	{
		BfError err = {0};

		EXPECT(bf_shape_read(test_arena(), bf_arena_strndup(test_arena(), json, n), &s, &err) ==
			   BF_ERR_CORRUPT);
	}
}

/*
 * The notes of a Parquet footer. The input is both Arrow's schema and pandas' JSON, for each of a
 * few files of three rows. What must hold:
 *
 *  - the stored columns keep their names and types, and the file's own fields are not touched;
 *  - a meaning fits the type in which its column is stored;
 *  - the only new column is an index, whose values are 64-bit integers.
 */
#include "fuzz/fuzz.h"

#include "read/format/parquet/meanings.h"

#define N_ROWS 3
#define LONG(name_)                                       \
	{                                                     \
		.name = (name_), .type = {.kind = BF_KIND_INT64 } \
	}
#define WIDE(name_)                                                     \
	{                                                                   \
		.name = (name_), .type = {.kind = BF_KIND_FIXED, .length = 16 } \
	}
#define NESTED(name_, kind_, fields, n)                                           \
	{                                                                             \
		.name = (name_), .type = {.kind = BF_KIND_##kind_}, .children = (fields), \
		.n_children = (n)                                                         \
	}

static BfField flat[] = {LONG("p"), WIDE("i"), WIDE("u"), LONG("x")};
static BfField members[] = {LONG("n"), LONG("x")};
static BfField pair[] = {{.name = "key", .type = {.kind = BF_KIND_STRING}}, LONG("value")};
static BfField nested[] = {NESTED("list", LIST, members, 1), NESTED("struct", STRUCT, members, 2),
						   NESTED("map", MAP, pair, 2)};

static void
check_fields(const BfField *stored, const BfField *described, int32_t n)
{
	for (int32_t i = 0; i < n; i++)
	{
		const BfField *f = &described[i];
		const BfMeaningKind kind = f->meaning.kind;

		FUZZ_CHECK(stored[i].meaning.kind == BF_MEANS_ITS_TYPE);
		FUZZ_CHECK(f->name == stored[i].name && bf_type_equal(f->type, stored[i].type) &&
				   f->n_children == stored[i].n_children);
		if (kind == BF_MEANS_INT128 || kind == BF_MEANS_UINT128)
			FUZZ_CHECK(f->type.kind == BF_KIND_FIXED);
		else if (kind != BF_MEANS_ITS_TYPE)
			FUZZ_CHECK(f->type.kind == BF_KIND_INT64 && kind != BF_MEANS_ROW_INDEX &&
					   (f->meaning.step > 0 || kind == BF_MEANS_OTHER_PERIOD));
		check_fields(stored[i].children, f->children, f->n_children);
	}
}

static void
check_index(const BfSchema *stored, const BfField *index)
{
	const bf_i128 last = index->meaning.start + (bf_i128) (N_ROWS - 1) * index->meaning.step;

	FUZZ_CHECK(index->meaning.kind == BF_MEANS_ROW_INDEX && index->meaning.step != 0);
	FUZZ_CHECK(last == (int64_t) last);
	FUZZ_CHECK(index->name[0] != '\0' && bf_schema_find_name(stored, index->name) < 0);
}

int
bf_fuzz_parquet_notes(const uint8_t *data, size_t size)
{
	const BfSchema files[] = {{.fields = flat, .n_fields = 1},
							  {.fields = flat + 1, .n_fields = 3},
							  {.fields = flat + 3, .n_fields = 1},
							  {.fields = nested, .n_fields = 3}};
	const BfFooterNotes notes = {{data, (uint32_t) size}, {data, (uint32_t) size}, N_ROWS};

	for (const BfSchema *stored = files; stored < files + sizeof files / sizeof *files; stored++)
	{
		BfArena *a = fuzz_arena((size_t) 64 << 20);
		BfSchema schema = *stored;
		BfError err = {0};

		if (bf_footer_notes_apply(a, &notes, &schema, &err) == BF_OK)
		{
			check_fields(stored->fields, schema.fields, stored->n_fields);
			FUZZ_CHECK(schema.n_fields <= stored->n_fields + 1);
			if (schema.n_fields > stored->n_fields)
				check_index(stored, &schema.fields[stored->n_fields]);
		}
		else
			FUZZ_CHECK(err.code == BF_ERR_LIMIT);
		bf_arena_free(a);
	}
	return 0;
}

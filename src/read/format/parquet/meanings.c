/*
 * read/format/parquet/meanings.c: see meanings.h.
 *
 * ARROW:schema is the base64 of a message of Arrow: perhaps four bytes 0xFF, four bytes of length,
 * and a FlatBuffer. These of its tables and members are read:
 *
 *   Message    2 header (a Schema)
 *   Schema     1 fields
 *   Field      0 name, 2 the number of its type, 3 type, 5 children, 6 metadata
 *   KeyValue   0 key, 1 value
 *   Int        0 bits, 1 is signed
 *   Duration   0 unit: seconds, milliseconds (the default), microseconds, nanoseconds
 */
#include "read/format/parquet/meanings.h"

#include "base/text.h"
#include "read/value/json_note.h"

#define ARROW_INT 2
#define ARROW_DURATION 18
/* Of one field. All fields can share one list, so the file's size does not bound the work. */
#define PAIRS_MAX 1000
#define SECOND_NS INT64_C(1000000000)
#define COUNT(array) ((int) (sizeof(array) / sizeof *(array)))

/* ---- FlatBuffers: a place is an offset in the buffer, and 0 if the object is absent ---- */

/* Returns 0 for bytes outside of the buffer. */
static int64_t
load(BfView b, int64_t at, int n_bytes)
{
	int64_t n = 0;

	if (at < 0 || at + n_bytes > b.len)
		return 0;
	for (int i = n_bytes; i-- > 0;)
		n = n << 8 | b.ptr[at + i];
	return n;
}

static int64_t
member_place(BfView b, int64_t table, int member)
{
	const int64_t places = table - (int32_t) (uint32_t) load(b, table, 4);
	const int64_t entry = 4 + 2 * member;
	const int64_t offset = table > 0 && entry < load(b, places, 2) ? load(b, places + entry, 2) : 0;

	return offset > 0 ? table + offset : 0;
}

static int64_t
number_of(BfView b, int64_t table, int member, int n_bytes, int64_t otherwise)
{
	const int64_t at = member_place(b, table, member);

	return at > 0 ? load(b, at, n_bytes) : otherwise;
}

/* Returns the place of a member that is a table, a vector or a string. */
static int64_t
object_of(BfView b, int64_t table, int member)
{
	const int64_t at = member_place(b, table, member);

	return at > 0 ? at + load(b, at, 4) : 0;
}

static int64_t
length_of(BfView b, int64_t vector)
{
	const int64_t n = vector > 0 ? load(b, vector, 4) : 0;

	return vector + 4 + n <= b.len ? n : 0;
}

static int64_t
element_of(BfView b, int64_t vector, int64_t i)
{
	const int64_t at = vector + 4 + 4 * i;

	return i < length_of(b, vector) ? at + load(b, at, 4) : 0;
}

static BfView
text_of(BfView b, int64_t table, int member)
{
	const int64_t at = object_of(b, table, member);
	const int64_t n = length_of(b, at);

	return (BfView){n > 0 ? b.ptr + at + 4 : b.ptr, (uint32_t) n};
}

static bool
is_text(BfView v, const char *text)
{
	return v.len == strlen(text) && memcmp(v.ptr, text, v.len) == 0;
}

/* ---- periods ---- */

/* Returns the position of a name of three letters in the list, or -1. */
static int64_t
position_in(const char *list, const char *name)
{
	const char *at = strlen(name) == 3 ? strstr(list, name) : NULL;

	return at != NULL && (at - list) % 4 == 0 ? (at - list) / 4 : -1;
}

/* A frequency such as 2W-SUN has a multiple, which changes no beginning, and names where its
 * periods end. The second names of the units are those before pandas 2.2. */
static BfMeaning
period_of(const char *frequency)
{
	static const struct
	{
		const char *names[2];
		BfMeaning meaning;
	} units[] = {{{"M", "ME"}, {BF_MEANS_MONTHS, 0, 1}},
				 {{"D", "d"}, {BF_MEANS_DAYS, 0, 1}},
				 {{"h", "H"}, {BF_MEANS_NANOSECONDS, 0, 3600 * SECOND_NS}},
				 {{"min", "T"}, {BF_MEANS_NANOSECONDS, 0, 60 * SECOND_NS}},
				 {{"s", "S"}, {BF_MEANS_NANOSECONDS, 0, SECOND_NS}},
				 {{"ms", "L"}, {BF_MEANS_NANOSECONDS, 0, 1000000}},
				 {{"us", "U"}, {BF_MEANS_NANOSECONDS, 0, 1000}},
				 {{"ns", "N"}, {BF_MEANS_NANOSECONDS, 0, 1}}};
	const char *unit = frequency + strspn(frequency, "0123456789");
	const char *end = unit[0] != '\0' && unit[1] == '-' ? unit + 2 : "";
	const int64_t month = position_in("JAN FEB MAR APR MAY JUN JUL AUG SEP OCT NOV DEC", end);
	const int64_t day = position_in("SUN MON TUE WED THU FRI SAT", end);

	for (int i = 0; i < COUNT(units); i++)
		if (strcmp(unit, units[i].names[0]) == 0 || strcmp(unit, units[i].names[1]) == 0)
			return units[i].meaning;
	if (month >= 0 && strchr("YAQ", *unit) != NULL)
		return (BfMeaning){BF_MEANS_MONTHS, month - 11, *unit == 'Q' ? 3 : 12};
	/* Week 1 of W-SUN begins on Monday, 29 December 1969. */
	if (day >= 0 && *unit == 'W')
		return (BfMeaning){BF_MEANS_DAYS, day - 10, 7};
	return (BfMeaning){.kind = BF_MEANS_OTHER_PERIOD};
}

/* ---- Arrow's fields ---- */

static BfView
metadata_of(BfView b, int64_t field, const char *key)
{
	const int64_t pairs = object_of(b, field, 6);

	for (int64_t i = 0; i < length_of(b, pairs) && i < PAIRS_MAX; i++)
		if (is_text(text_of(b, element_of(b, pairs, i), 0), key))
			return text_of(b, element_of(b, pairs, i), 1);
	return (BfView){b.ptr, 0};
}

static BfStatus
describe_leaf(BfArena *a, BfView b, int64_t field, BfField *f, BfError *err)
{
	static const int64_t units_ns[] = {SECOND_NS, 1000000, 1000, 1};
	const int64_t number = number_of(b, field, 2, 1, 0);
	const int64_t type = object_of(b, field, 3);
	const BfJsonNode *root;
	const char *frequency;

	if (number == ARROW_INT && number_of(b, type, 0, 4, 0) == 128 &&
		f->type.kind == BF_KIND_FIXED && f->type.length == 16)
		f->meaning.kind = number_of(b, type, 1, 1, 0) != 0 ? BF_MEANS_INT128 : BF_MEANS_UINT128;
	if (f->type.kind != BF_KIND_INT64)
		return BF_OK;
	if (number == ARROW_DURATION && number_of(b, type, 0, 2, 1) < COUNT(units_ns))
		f->meaning = (BfMeaning){BF_MEANS_DURATION, 0, units_ns[number_of(b, type, 0, 2, 1)]};
	if (!is_text(metadata_of(b, field, "ARROW:extension:name"), "pandas.period"))
		return BF_OK;
	BF_TRY(bf_json_note_parse(a, metadata_of(b, field, "ARROW:extension:metadata"), &root, err));
	BF_TRY(bf_json_note_string(a, root, "freq", &frequency, err));
	f->meaning = period_of(frequency);
	return BF_OK;
}

static BfStatus describe_fields(BfArena *a, BfView b, int64_t vector, bool by_name,
								BfField **fields, int32_t n, BfError *err);

/* Arrow has a map as a list of pairs. */
static BfStatus
describe_field(BfArena *a, BfView b, int64_t field, BfField *f, BfError *err)
{
	int64_t children = object_of(b, field, 5);

	if (f->n_children == 0)
		return describe_leaf(a, b, field, f, err);
	if (f->type.kind == BF_KIND_MAP)
		children = object_of(b, element_of(b, children, 0), 5);
	return describe_fields(a, b, children, f->type.kind == BF_KIND_STRUCT, &f->children,
						   f->n_children, err);
}

/* Replaces *fields by a copy, since the file's schema is shared. */
static BfStatus
describe_fields(BfArena *a, BfView b, int64_t vector, bool by_name, BfField **fields, int32_t n,
				BfError *err)
{
	if (length_of(b, vector) != n || n == 0)
		return BF_OK;
	BF_TRY_PTR(a, *fields, bf_arena_memdup(a, *fields, (size_t) n * sizeof **fields), err);
	for (int32_t i = 0; i < n; i++)
	{
		const int64_t field = element_of(b, vector, i);

		if (!by_name || is_text(text_of(b, field, 0), (*fields)[i].name))
			BF_TRY(describe_field(a, b, field, &(*fields)[i], err));
	}
	return BF_OK;
}

static BfStatus
describe_by_arrow(BfArena *a, BfView message, BfSchema *schema, BfError *err)
{
	const uint32_t prefix = load(message, 0, 4) == UINT32_MAX ? 8 : 4;
	BfView b;

	if (message.len <= prefix)
		return BF_OK;
	b = (BfView){message.ptr + prefix, message.len - prefix};
	return describe_fields(a, b, object_of(b, object_of(b, load(b, 0, 4), 2), 1), true,
						   &schema->fields, schema->n_fields, err);
}

/* ---- pandas' index ---- */

/* Only a range has these members. As in PyArrow, it counts only if it has as many values as the
 * file has rows. */
static bool
is_range_of(const BfJsonNode *index, int64_t n_rows, BfMeaning *out)
{
	int64_t stop;
	bf_i128 beyond;

	*out = (BfMeaning){.kind = BF_MEANS_ROW_INDEX};
	if (!bf_json_note_integer(index, "start", &out->start) ||
		!bf_json_note_integer(index, "stop", &stop) ||
		!bf_json_note_integer(index, "step", &out->step))
		return false;
	beyond = out->start + (bf_i128) n_rows * out->step - stop;
	return out->step > 0 ? beyond >= 0 && beyond < out->step : beyond <= 0 && beyond > out->step;
}

/* Returns the array of the member index_columns, or nothing. The rest describes each column, and
 * would take longer to parse than a small file takes to read. */
static BfView
indexes_in(BfView json)
{
	static const char name[] = "\"index_columns\":";
	const uint32_t n = sizeof name - 1;
	bool in_string = false;
	uint32_t first = n;

	while (first < json.len && memcmp(json.ptr + first - n, name, n) != 0)
		first++;
	for (uint32_t at = first; at < json.len; at++)
		if (json.ptr[at] == ']' && !in_string)
			return (BfView){json.ptr + first, at + 1 - first};
		else if (json.ptr[at] == '"')
			in_string = !in_string;
		else if (json.ptr[at] == '\\')
			at++;
	return (BfView){json.ptr, 0};
}

static BfStatus
add_index(BfArena *a, BfView json, int64_t n_rows, BfSchema *schema, BfError *err)
{
	BfField index = {.type = BF_TYPE(INT64)};
	const BfJsonNode *indexes;
	BfField *fields;

	BF_TRY(bf_json_note_parse(a, indexes_in(json), &indexes, err));
	if (indexes == NULL || indexes->n_nodes == 1 ||
		!is_range_of(indexes + 1, n_rows, &index.meaning))
		return BF_OK;
	BF_TRY(bf_json_note_string(a, indexes + 1, "name", &index.name, err));
	if (index.name[0] == '\0' || bf_schema_find_name(schema, index.name) >= 0)
		return BF_OK;
	BF_NEW(a, fields, schema->n_fields + 1, err);
	for (int32_t i = 0; i < schema->n_fields; i++)
		fields[i] = schema->fields[i];
	fields[schema->n_fields++] = index;
	schema->fields = fields;
	return BF_OK;
}

/* ---- the footer ---- */

BfStatus
bf_footer_notes_apply(BfArena *a, const BfFooterNotes *notes, BfSchema *schema, BfError *err)
{
	BF_TRY(describe_by_arrow(a, notes->arrow, schema, err));
	return notes->pandas.len > 0 ? add_index(a, notes->pandas, notes->n_rows, schema, err) : BF_OK;
}

static BfView
entry_of(const BfParquetFile *file, const char *key)
{
	const char *text = bf_parquet_key_value(file, key);

	return (BfView){(const uint8_t *) text, text != NULL ? (uint32_t) strlen(text) : 0};
}

/* Replaces *fields by a copy, since the file's schema is shared. */
static BfStatus
mark_zoned_times(BfArena *a, BfField **fields, int32_t n, BfError *err)
{
	if (n > 0)
		BF_TRY_PTR(a, *fields, bf_arena_memdup(a, *fields, (size_t) n * sizeof **fields), err);
	for (int32_t i = 0; i < n; i++)
	{
		BfField *f = &(*fields)[i];

		if (f->meaning.kind == BF_MEANS_UTC_TIME)
			f->meaning.kind = BF_MEANS_ZONED_TIME;
		BF_TRY(mark_zoned_times(a, &f->children, f->n_children, err));
	}
	return BF_OK;
}

BfStatus
bf_parquet_describe(BfArena *a, const BfParquetFile *file, const BfSchema **out, BfError *err)
{
	const BfView base64 = entry_of(file, "ARROW:schema");
	BfFooterNotes notes = {.pandas = entry_of(file, "pandas"), .n_rows = bf_parquet_n_rows(file)};
	BfSchema *schema;
	uint8_t *room;

	BF_NEW(a, schema, 1, err);
	BF_NEW_RAW(a, room, base64.len + 1, err);
	if (base64.len > 0 && !bf_base64_decode(base64, room, &notes.arrow))
		notes.arrow.len = 0;
	*schema = *bf_parquet_schema(file);
	*out = schema;
	if (bf_parquet_marks_zoned_times(file))
		BF_TRY(mark_zoned_times(a, &schema->fields, schema->n_fields, err));
	return bf_footer_notes_apply(a, &notes, schema, err);
}

/* CSV and JSON files: how they are understood, what is refused, and that pieces add up. */
#include "unit/lib/runner.h"

#include <stdlib.h>

#include "base/text.h"
#include "codec/codec.h"
#include "read/flat/flat.h"
#include "vec/iso.h"

#define TEXT_MAX ((size_t) 64 << 20)

static const BfFlatOptions csv = {.quote = '"',
								  .escape = '"',
								  .null = "",
								  .checks_text = true,
								  .record_bytes_max = BF_FLAT_RECORD_BYTES_MAX,
								  .chunk_bytes = BF_FLAT_CHUNK_BYTES};

#define COLUMN(called, ...)                                                \
	{                                                                      \
		.field = {.name = called, .type = {__VA_ARGS__}}, .occurrence = 1, \
		.member.may_quote = true                                           \
	}

static const BfFlatColumn columns[] = {
	COLUMN("id", .kind = BF_KIND_INT64), COLUMN("full_name", .kind = BF_KIND_STRING),
	COLUMN("amount", BF_KIND_DECIMAL, 12, 3, 0), COLUMN("day", .kind = BF_KIND_DATE)};

static BfView
view(const char *text)
{
	return (BfView){(const uint8_t *) text, (uint32_t) strlen(text)};
}

static BfStatus
show_value(const BfVector *v, int32_t row, BfBuffer *out, BfError *err)
{
	char day[BF_ISO_BYTES];
	BfValue x;

	if (!bf_vector_get(v, row, &x))
		return bf_text_put(out, "~", err);
	if (v->type.kind == BF_KIND_STRING)
		return bf_buffer_append(out, x.v.view.ptr, x.v.view.len, err);
	if (v->type.kind == BF_KIND_DATE && bf_iso_text(BF_KIND_DATE, x.v.i32, day, sizeof day))
		return bf_text_put(out, day, err);
	if (v->type.kind == BF_KIND_FLOAT64)
		return bf_buffer_printf(out, err, "%a", x.v.f64);
	return bf_text_decimal(out, x.v.i64, v->type.scale, err);
}

/* Appends the rows of the table's first n_wanted columns, as 1|a;2|b; */
static BfStatus
show_piece(BfArena *a, BfView file, BfFlatTable table, int32_t n_wanted, BfFlatPiece piece,
		   BfBuffer *out, BfError *err)
{
	static const int32_t numbers[] = {0, 1, 2, 3};
	BfField fields[4];
	const BfSchema schema = {0, n_wanted, fields};
	const BfBatch *b;
	BfSource *source;
	BfFlatFile *f;
	BfReader *r;

	for (int32_t i = 0; i < n_wanted; i++)
		fields[i] = table.columns[i].field;
	BF_TRY(bf_source_memory(a, file.ptr, file.len, "f", &source, err));
	BF_TRY(bf_flat_open(a, source, table, &f, err));
	BF_TRY(bf_flat_reader(f, &(BfProjection){&schema, numbers, n_wanted, false}, numbers, piece, &r,
						  err));
	for (;;)
	{
		BF_TRY(r->next(r, &b, err));
		if (b == NULL)
			return BF_OK;
		for (int32_t i = 0; i < b->n_rows * n_wanted; i++)
		{
			BF_TRY(show_value(&b->cols[i % n_wanted], i / n_wanted, out, err));
			BF_TRY(bf_text_put(out, (i + 1) % n_wanted == 0 ? ";" : "|", err));
		}
	}
}

static BfBuffer *
new_buffer(void)
{
	BfBuffer *b;

	if (bf_buffer_new(test_arena(), TEXT_MAX, &b, &test_err) != BF_OK)
		abort();
	return b;
}

static int32_t pieces_with_rows;

/* The rows, or the error's text. */
static const char *
shown(BfView file, BfFlatTable table, int32_t n_wanted, int32_t pieces)
{
	BfBuffer *out = new_buffer();
	BfStatus status = BF_OK;
	const char *text;

	pieces_with_rows = 0;
	for (int32_t i = 0; i < pieces && status == BF_OK; i++)
	{
		BfArena *a = bf_arena_new(test_host(), "piece", TEXT_MAX);
		size_t before = out->len;

		status = show_piece(a, file, table, n_wanted, (BfFlatPiece){i, pieces, file.len}, out,
							&test_err);
		pieces_with_rows += out->len > before;
		bf_arena_free(a);
	}
	return status == BF_OK && bf_text_end(out, &text, &test_err) == BF_OK ? text : test_err.text;
}

static const char *
rows(const BfFlatOptions *o, BfView file)
{
	return shown(file, (BfFlatTable){o, columns, 4}, 4, 1);
}

#define HEAD "id,full_name,amount,day\n"
#define BODY "1,Ann,1234.5,2024-01-31\n2,\"B, C\",7.25,2024-02-01\n"
#define CLEAN "1|Ann|1234.500|2024-01-31;2|B, C|7.250|2024-02-01;"

TEST(flat_csv_as_people_save_it)
{
	static const char *const files[] = {
		HEAD BODY,
		BODY,
		"\xef\xbb\xbf" HEAD BODY "\n  \n,,,\n",
		"Report, March\n\n" HEAD BODY,
		"Report,,,\nGroup,,Other,\n" HEAD BODY,
		"\"Sales\" of 2024\n" HEAD BODY,
		HEAD "1,Ann,1234.5,2024-01-31\n" HEAD "2,\"B, C\",7.25,2024-02-01",
		"ID ,Full Name,AMOUNT,Day\r1,Ann,\"1,234.5\",1/31/2024\r2,\"B, C\",7.25,2/1/2024\r",
		"id;full_name;amount;day\r\n1;Ann;1.234,5;31.01.2024\r\n2;B, C;7,25;01.02.2024\r\n",
		"sep=:\nid:full_name:amount:day\n1:Ann:1234.5:2024-01-31\n2:B, C:7.25:2024-02-01\n",
		"day\tx\tamount\tfull_name\tid\n2024-01-31\t\t1234.5\tAnn\t1\n2024-02-01\t\t7.25\tB, C\t2",
		"1|Ann|1\xc2\xa0"
		"234,5|31 Jan 2024|\n2|B, C|7,25|1 Feb 2024|\n",
		"id, full_name, amount, day\n1, Ann, 1234.5, 2024-01-31\n2, \"B, C\", 7.25, 2024-02-01\n",
		HEAD "1,Ann,1234.5,2024-01-31,\n\"2\",\"B, C\",\"7.25\",\"2024-02-01\",\n"};

	for (size_t i = 0; i < sizeof files / sizeof *files; i++)
		EXPECT_STR(rows(&csv, view(files[i])), CLEAN);
	EXPECT_STR(rows(&csv, view(HEAD "1,\"\",\"\",\n2,,,\n3,5\" nail,,\n4,\"a\"\"\r\nb\",,")),
			   "1||~|~;2|~|~|~;3|5\" nail|~|~;4|a\"\r\nb|~|~;");
	EXPECT_STR(rows(&csv, view("")), "");
	EXPECT_STR(shown(view("amount\n12,5\n7,25\n"), (BfFlatTable){&csv, columns + 2, 1}, 1, 1),
			   "12.500;7.250;");
}

TEST(flat_csv_refuses_what_it_could_misread)
{
	static const char *const cases[][2] = {
		{HEAD "1,a,1,01/02/2024\n",
		 "line 2, column \"day\": the value 01/02/2024 can have the day or the month first"},
		{HEAD "1,a,1,31/01/2024\r\n\r\n2,b,1,01/31/2024\n",
		 "line 4, column \"day\": the value 01/31/2024 has day and month in another order than its "
		 "column"},
		{HEAD "1,a,\"1,234\",\n",
		 "line 2, column \"amount\": the value 1,234 can have a decimal or "
		 "a thousands separator"},
		{"id;amount\n1;1.234\n",
		 "line 2, column \"amount\": the value 1.234 can have a decimal or a "
		 "thousands separator"},
		{HEAD "1.000,a,1,\n", "line 2, column \"id\": the value 1.000 can have a decimal or a "
							  "thousands separator"},
		{"id;amount\n1;1,5\n2;2.5\n",
		 "line 3, column \"amount\": the value 2.5 has another decimal separator than its column"},
		{HEAD "1,a,1,2024-01-31 10:00\n",
		 "line 2, column \"day\": the value 2024-01-31 10:00 has a time of day"},
		{HEAD BODY "3,Doe, John,1,\n", "line 4: the record has 5 fields instead of 4"},
		{HEAD BODY "3,Doe", "line 4: the record has 2 fields instead of 4"},
		{HEAD BODY "3,\"Doe,1,\n4,a,1,\n", "line 4: a quote is not closed"},
		{HEAD BODY "3,\"a\\\"b\",1,\n", "line 4: text follows a closing quote"},
		{HEAD BODY "3,Zo\xeb,1,\n", "line 4: the text is not valid UTF-8"},
		{"a,b,c,d\n" BODY, "line 1: the line may be a header, but has none of the table's columns"},
		{"1,a,2\n", "line 1: the record has 3 fields for 4 columns, and no header has their names"},
		{"PK\3\4", "the file is a ZIP archive or a spreadsheet"}};

	for (size_t i = 0; i < sizeof cases / sizeof *cases; i++)
		EXPECT_STR(rows(&csv, view(cases[i][0])), cases[i][1]);
	EXPECT(strstr(shown(view(HEAD BODY ",,9,Total\n"), (BfFlatTable){&csv, columns, 4}, 3, 1),
				  "line 4, column \"day\"") != NULL);
}

#define FITS "the line stands above the header, but fits the table"
#define TWO_HEADERS \
	"line 1: the line is a header with rows, but a header with other columns follows"

TEST(flat_csv_drops_no_line_that_fits_the_table)
{
	static const BfFlatColumn numbers[] = {COLUMN("id", .kind = BF_KIND_INT64),
										   COLUMN("n", .kind = BF_KIND_INT64)};
	static const BfFlatColumn mixed[] = {COLUMN("name", .kind = BF_KIND_STRING),
										 COLUMN("n", .kind = BF_KIND_INT64)};
	static const BfFlatColumn texts[] = {COLUMN("name", .kind = BF_KIND_STRING),
										 COLUMN("town", .kind = BF_KIND_STRING)};
	static const BfFlatColumn days[] = {COLUMN("id", .kind = BF_KIND_INT64),
										COLUMN("day", .kind = BF_KIND_DATE)};
	static const BfFlatColumn births[] = {COLUMN("name", .kind = BF_KIND_STRING),
										  COLUMN("day", .kind = BF_KIND_DATE)};
	static const BfFlatColumn times[] = {COLUMN("id", .kind = BF_KIND_INT64),
										 COLUMN("at", .kind = BF_KIND_TIMESTAMPTZ)};
	static const BfFlatColumn floats[] = {COLUMN("id", .kind = BF_KIND_INT64),
										  COLUMN("x", .kind = BF_KIND_FLOAT64)};
	static const struct
	{
		const BfFlatColumn *columns;
		const char *file;
		const char *rows;
	} cases[] = {{numbers, "1,10\n2,20\nid,n\n", "1|10;2|20;"},
				 {numbers, "10,a,1\n\nn,x,id\r\n20,b,2\n", "1|10;2|20;"},
				 {numbers, "007,\nid,n\n", "7|~;"},
				 {mixed, "Ann,1\nBo,2\nname,n\n", "Ann|1;Bo|2;"},
				 {texts, "Ann,Oslo\nBo,Rome\nname,town\n", "Ann|Oslo;Bo|Rome;"},
				 {mixed, "Ann,1\nBo,2\nname,n\nzoe,3\n", "line 1: " FITS},
				 {texts, "Ann,Oslo\nname,town\nzoe,Rome\n", "line 1: " FITS},
				 {numbers, "a,b\n1,2\n\nid,n\n3,4\n", "line 2: " FITS},
				 {numbers, "1,10\nid,n,tax\n3,30,1\n4,40,1\n", "line 1: " FITS},
				 {numbers, "id,host,n\n1,a,5\nid,host,n,ok\n2,b,6,y\n3,c,7,y\n", TWO_HEADERS},
				 {numbers, "id,host\n1,a\nid,host,n\n2,b,6\n3,c,7\n", TWO_HEADERS},
				 {days, "a,b\n1,20260105\nid,day\n", "line 2: " FITS},
				 {days, "a,b\n1,infinity\nid,day\n", "line 2: " FITS},
				 {births, "a,b\nAnn,20260105\nname,day\n", "line 2: " FITS},
				 {births, "a,b\nAnn,infinity\nname,day\n", "line 2: " FITS},
				 {times, "a,b\n1,1767225600000\nid,at\n", "line 2: " FITS},
				 {times, "a,b\n1,2026-01-05 10:00:00 Europe/Oslo\nid,at\n", "line 2: " FITS},
				 {floats, "a,b\n1,1e5\nid,x\n", "line 2: " FITS},
				 {floats, "a,b\n1,-Infinity\nid,x\n", "line 2: " FITS},
				 {mixed, "Ann,1,,\nname,n,a,b\nzoe,,3,\n", "line 1: " FITS},
				 {mixed, "Ann,1,,\nname,n,a,b\n", "line 1: " FITS},
				 {mixed, "Ann, 1\nBo, 2\nname,n\n", "Ann|1;Bo|2;"},
				 {mixed, "Ann, 1\nname,n\nzoe, 2\n", "line 1: " FITS},
				 {texts, "Ann,A7\nBo,B8\nname,town\nzoe,12\n", "line 1: " FITS},
				 {numbers, "1,10,x\n2,20,y\nid,n\n3,30\n", "line 1: " FITS},
				 {numbers, "1;10\n2;20\nid,n\n3,30\n", "line 1: " FITS},
				 {numbers, "1,1.5x\n2,2y\nid,n\n3,4\n", "line 1: " FITS},
				 {numbers, "id,x,y\n1,a,b\nid,n\n3,6\n", "line 2: " FITS},
				 {days, "31/01/26,5,x\n30/01/26,6,y\nday,id\n2026-01-01,4\n", "line 1: " FITS},
				 {mixed, "Error:,5\nWarn:,7\nname,n\n", "line 1: " FITS},
				 {texts, "Ann,,\nBo,,\nname,town,mail\n", "line 1: " FITS},
				 {numbers, "2026-01-31,Sales,North\nid,n\n1,2\n", "1|2;"},
				 {days, "12345678,1\nday,id\n", ""},
				 {mixed, "Account,123,,\nname,n,a,b\nAnn,2,3,4\n", "line 1: " FITS},
				 {mixed, "Sales, 2026\nname,n\n", "line 1: " FITS},
				 {numbers, "Report,March\nid,n\n1,2\n", "1|2;"},
				 {numbers, "2024,,\nid,x,n\n1,a,2\n", "1|2;"},
				 {mixed, "Account:,123\nname,n\nAnn,2\n", "line 1: " FITS},
				 {mixed, "Account,123\nday,name,n\nx,Ann,2\ny,Bo,3\n", "Ann|2;Bo|3;"},
				 {mixed, "Year,2023,2024\nname,n,m\nAnn,2,3\n", "line 1: " FITS},
				 {texts, "Report, March\nname,town\nAnn,Oslo\n", "line 1: " FITS},
				 {texts, "Made by,Bo\n\nname,town\nAnn,Oslo\n", "line 1: " FITS},
				 {texts, "Who,Where,Count\nname,town,n\nAnn,Oslo,1\n", "line 1: " FITS}};
	BfFlatOptions promised = csv;

	promised.header = BF_HEADER_ON;
	for (size_t i = 0; i < sizeof cases / sizeof *cases; i++)
	{
		const BfView file = view(cases[i].file);

		EXPECT_STR(shown(file, (BfFlatTable){&csv, cases[i].columns, 2}, 2, 1), cases[i].rows);
		EXPECT_STR(shown(file, (BfFlatTable){&promised, cases[i].columns, 2}, 2, 1), cases[i].rows);
	}
}

TEST(flat_csv_finds_the_delimiter_below_a_short_first_row)
{
	static const BfFlatColumn mixed[] = {COLUMN("name", .kind = BF_KIND_STRING),
										 COLUMN("n", .kind = BF_KIND_INT64)};
	BfFlatOptions o = csv;

	o.header = BF_HEADER_OFF;
	o.allows_missing = true;
	EXPECT_STR(shown(view("Ann\nBo,6\nCy,7\n"), (BfFlatTable){&o, mixed, 2}, 2, 1),
			   "Ann|~;Bo|6;Cy|7;");
}

TEST(flat_options_settle_it)
{
	BfFlatOptions o = csv;

	o.date_order = BF_DATES_DMY;
	o.decimal_separator = ',';
	o.escape = '\\';
	o.null = "NA";
	o.allows_missing = true;
	EXPECT_STR(rows(&o, view(HEAD "1.000,\"a\\\"\\\\\",\"1,234\",01/02/2024\nNA,\"NA\"\n3,NA\n")),
			   "1000|a\"\\|1.234|2024-02-01;~|NA|~|~;3|~|~|~;");
	o = csv;
	o.header = BF_HEADER_ON;
	EXPECT_STR(rows(&o, view("a,b,c,d\n" BODY)), CLEAN);
	o.quote = o.escape = 0;
	EXPECT_STR(rows(&o, view(HEAD "1,\"a,,\n")), "1|\"a|~|~;");
}

TEST(flat_options_skip_lines)
{
	static const struct
	{
		BfFlatLines lines;
		const char *file;
	} cases[] = {
		{{.has_first = true, .first = 3}, "9,\"Zoe\r\n\r\n7,Bo,1,2024-01-01\r\n" HEAD BODY},
		{{.has_first = true, .first = 1}, HEAD BODY},
		{{.has_first = true, .first = 2},
		 "sep=:\nT\n1:Ann:1234.5:2024-01-31\n2:B, C:7.25:2024-02-01"},
		{{.last = 2}, HEAD BODY "\nTotal,,1,\n,,,\r\nSource: \"ours\n \n,,,\n"},
		{{.last = 1}, HEAD BODY "3,Cy,1,"},
		{{.comment = '#'}, "#a,\"b\n" HEAD "#\n" BODY "#3,Cy,1,"},
		{{.below_header = 1}, HEAD ",,EUR,\n" BODY}};
	BfFlatOptions o = csv;

	for (size_t i = 0; i < sizeof cases / sizeof *cases; i++)
	{
		o.lines = cases[i].lines;
		EXPECT_STR(rows(&o, view(cases[i].file)), CLEAN);
	}
	o.lines = (BfFlatLines){.comment = '#'};
	EXPECT_STR(rows(&o, view(HEAD "1,\"a\n#b\",,\n2,#c,,\n")), "1|a\n#b|~|~;2|#c|~|~;");
	o.lines = (BfFlatLines){.has_first = true, .first = 2};
	EXPECT_STR(rows(&o, view(HEAD BODY)),
			   "line 1: the line has the names of the columns, but option \"skip_lines\" skips it");
	o.lines = (BfFlatLines){.last = 9};
	EXPECT_STR(rows(&o, view(HEAD BODY)), "");
}

TEST(flat_options_read_symbols_and_null_words)
{
	BfFlatOptions o = csv;

	o.number_symbols = "$, USD, %, (), -";
	o.null_words = "NA, n/a,-";
	EXPECT_STR(
		rows(&o, view(HEAD "12%,NA,-$1.5,-\n(7),\"NA\",\"($1,000.25)\",\"n/a\"\n3-,-,+5 USD,\n")),
		"12|~|-1.500|~;-7|NA|-1000.250|~;-3|~|5.000|~;");
	for (int i = 0; i < 4; i++)
		EXPECT(strstr(rows(&o, view((const char *[]){HEAD "(-7),,,", HEAD "7 EUR,,,", HEAD "$,,,",
													 HEAD "(7,,,"}[i])),
					  "does not fit") != NULL);
}

TEST(flat_option_date_format)
{
	static const char *const cases[][3] = {
		{"DD/MM/YY", "1/2/69", "2069-02-01;"},
		{"MM/DD/YY", "01/02/70", "1970-01-02;"},
		{"DDMonYYYY", "05JAN2026", "2026-01-05;"},
		{"Day \"the\" DD Month YYYY", "Monday the 5  Sept 2026", "2026-09-05;"},
		{"YYYY-DD-MM", "2026-01-02", "2026-02-01;"},
		{"DD.MM.YY | Mon YYYY", "March 2026", "2026-03-01;"},
		{"DD/MM/YY HH12:MI AM", "01/02/26 12:00 am", "2026-02-01;"},
		{"DD/MM/YY HH24:MI", "01/02/26", "2026-02-01;"},
		{"DD/MM/YY", "2026-02-01", "2026-02-01;"},
		{"DD/MM/YY HH12:MI AM", "01/02/26 12:00 pm", "has a time of day"},
		{"DD/MM/YY", "01/31/26", "does not match"},
		{"DD/MM/YY", "31/01/2026", "does not match"},
		{"DD/MM/YY", "30/02/26", "does not fit"},
		{"DDMMYY", "10226", "does not fit"}};
	BfFlatOptions o = csv;

	for (size_t i = 0; i < sizeof cases / sizeof *cases; i++)
	{
		const char *file = bf_arena_printf(test_arena(), "day\n%s\n", cases[i][1]);
		const char *got;

		o.date_format = cases[i][0];
		EXPECT(bf_flat_is_date_format(o.date_format));
		got = shown(view(file), (BfFlatTable){&o, columns + 3, 1}, 1, 1);
		EXPECT_STR(strstr(got, cases[i][2]) != NULL ? cases[i][2] : got, cases[i][2]);
	}
}

TEST(flat_option_array_path)
{
	static const char *const cases[][3] = {
		{"a",
		 "{\"x\":{\"a\":[{\"id\":9}]},\"y\":\"a\",\"z\":[\"\\\"]\"],\"a\":[{\"id\":1}],\"b\":[{}]}",
		 "1;"},
		{"a.b",
		 "{\"a\":{\"\\u0062\":[{\"id\":1}]},\"b\":[{}]}\n{\"a\":{\"b\":[]}}{\"a\":{\"b\":[{\"id\":"
		 "2}]}}",
		 "1;2;"},
		{"/1", "[{\"n\":[1,2]},[{\"id\":1}],[{\"id\":9}]]", "1;"},
		{"a", "{\"a\":[{\"id\":1}]}\n{\"b\":[]}",
		 "line 2: the document has no array at the given path"},
		{"a", "{\"a\":{\"id\":1}}", "line 1: the document has no array at the given path"},
		{"a", "{\"a\":[{\"id\":1}],\"n\":", "line 1: the file ends inside an object"},
		{"a", "{\"a\":[{\"id\":1}", "line 1: the file ends inside an array"}};
	BfFlatOptions o = csv;

	o.json = true;
	for (size_t i = 0; i < sizeof cases / sizeof *cases; i++)
	{
		o.array_path = cases[i][0];
		EXPECT_STR(shown(view(cases[i][1]), (BfFlatTable){&o, columns, 1}, 1, 2), cases[i][2]);
	}
}

TEST(flat_bad_records_are_the_same_for_all_queries)
{
	static const char *const cases[][2] = {
		{HEAD "1,a,x,\n2,b,,\n3,\"c,,\n4,d,,\n5,\"e\"e,,\n6,\xff,,\n7\n8,,,,\n9,,,", "2;4;9;"},
		{HEAD "1,a,,,\n2\n3,b,,,\n", "1;3;"},
		{HEAD "1,a,,01/02/2024\n",
		 "line 2, column \"day\": the value 01/02/2024 can have the day or the month first"},
		{"{\"id\":1,\"day\":\"x\"}\n{\"id\":2}\n{\"id\":\n{\"id\":4}\n[5]\nsix\n{\"id\":7}\n{",
		 "2;4;7;"},
		{"[{\"id\":1,\"day\":\"x\"},{\"id\":2}]", "2;"},
		{"{\"x\":[,\n {\"id\":9}]}\n", "line 1: invalid JSON"}};
	BfFlatOptions o = csv;

	o.bad_records = BF_BAD_SKIP;
	for (size_t i = 0; i < sizeof cases / sizeof *cases; i++)
	{
		o.json = cases[i][0][0] != 'i';
		EXPECT_STR(shown(view(cases[i][0]), (BfFlatTable){&o, columns, 4}, 1, 1), cases[i][1]);
	}
}

TEST(flat_json_files)
{
	static const char *const cases[][2] = {
		{"{\"id\":1,\"Amount\":2.5}\r\n\n{\"full_name\":\"\\u00e9\"}",
		 "1|~|2.500|~;~|\xc3\xa9|~|~;"},
		{"\xef\xbb\xbf[\n {\n \"id\": 1\n },\n {\"id\": 2}\n]\n", "1|~|~|~;2|~|~|~;"},
		{"[]", ""},
		{"[{\"id\":1},\n{\"id\":2}", "line 2: the file ends inside an array"},
		{"{\"id\":1}\n{\"id\":\n2", "line 2: the file ends inside an object"},
		{"{\"id\":1}\n{\n\"id\" 2}", "line 3: invalid JSON"},
		{"[1]", "line 1: a JSON object is expected"},
		{"[{\"id\":1} {\"id\":2}]", "line 1: a comma or the end of the array is expected"},
		{"{\"data\":[{\"id\":1}]}", "line 1: the first objects have none of the table's columns"},
		{"{\"day\":\"1/2/2024\"}",
		 "line 1, column \"day\": the value 1/2/2024 can have the day or the month first"}};
	BfFlatOptions o = csv;

	o.json = true;
	for (size_t i = 0; i < sizeof cases / sizeof *cases; i++)
		EXPECT_STR(rows(&o, view(cases[i][0])), cases[i][1]);
}

TEST(flat_longest_record)
{
	BfFlatOptions o = csv;

	o.record_bytes_max = 30;
	EXPECT_STR(rows(&o, view(HEAD "1,abcdefghijklmnopqrstuvwxyz,,\n")),
			   "1|abcdefghijklmnopqrstuvwxyz|~|~;");
	EXPECT_STR(rows(&o, view(HEAD "12,abcdefghijklmnopqrstuvwxyz,,\n")),
			   "line 2: the record is longer than the limit of 30 bytes");
	o.json = true;
	EXPECT_STR(rows(&o, view("{\"full_name\":\"abcdefghijklmn\"}\n")), "~|abcdefghijklmn|~|~;");
	EXPECT_STR(rows(&o, view("{\"full_name\":\"abcdefghijklmno\"}\n")),
			   "line 1: the record is longer than the limit of 30 bytes");
}

static const char *
guessed(bool json, const char *file)
{
	BfFlatOptions o = csv;
	BfBuffer *out = new_buffer();
	BfFlatGuess g;
	BfSource *source;
	const char *text;

	o.json = json;
	if (bf_source_memory(test_arena(), file, strlen(file), "f", &source, &test_err) != BF_OK ||
		bf_flat_guess(test_arena(), source, &o, 1000, &g, &test_err) != BF_OK)
		return test_err.text;
	for (const BfField *f = g.schema.fields; f < g.schema.fields + g.schema.n_fields; f++)
	{
		char type[64];

		bf_type_name(f->type, type, sizeof type);
		EXPECT(bf_buffer_printf(out, &test_err, "%s %.*s;", f->name, (int) strcspn(type, "("),
								type) == BF_OK);
	}
	return bf_text_end(out, &text, &test_err) == BF_OK ? text : "";
}

TEST(flat_guesses_columns)
{
	EXPECT_STR(guessed(false, "Report, March\n" HEAD BODY),
			   "id long;full_name string;amount decimal;day date;");
	EXPECT_STR(guessed(false, "1,5;a\n2,5;b\n"), "column_1 decimal;column_2 string;");
	EXPECT_STR(guessed(false, "zip,tel,ids,ip,x,\n01234,+4930,\"1,2\",192.168.100.200,NaN,\n"
							  "12345,+4940,3,192.168.100.201,1,\n"),
			   "zip string;tel string;ids string;ip string;x decimal;");
	EXPECT_STR(guessed(false, "land,2023,2024\nDE,1,2\n"), "land string;2023 long;2024 long;");
	EXPECT_STR(guessed(false, "name\nAnn\nDoe, John\nBob\n"), "name string;");
	EXPECT_STR(guessed(true, "{\"a\":1,\"b\":\"7\",\"t\":\"2024-01-31T10:00:00Z\"}{\"a\":1.5}"),
			   "a decimal;b string;t timestamptz;");
}

TEST(flat_guess_keeps_a_first_row_of_data)
{
	static const char *const cases[][2] = {
		{"Ann,5,NA\nBo,6,7\n", "column_1 string;column_2 long;column_3 string;"},
		{"Ann,5,null\nBo,6,7\n", "column_1 string;column_2 long;column_3 string;"},
		{"0012,Ann,$5.00\n0013,Bo,$6.00\n", "column_1 string;column_2 string;column_3 string;"},
		{"Ann,12%\nBo,7.5%\n", "column_1 string;column_2 string;"},
		{"10.0.0.1,up\n10.0.0.2,down\n", "column_1 string;column_2 string;"},
		{"1,Ann,Oslo|Rome\n2,Bo,Bern|Linz\n", "column_1 long;column_2 string;column_3 string;"},
		{"Ann,1,a;b\nBo,2,c;d\n", "column_1 string;column_2 long;column_3 string;"},
		{"land,01,02\nDE,15,17\n", "land string;01 long;02 long;"},
		{"age,0-17,25%\nDE,1,2\n", "age string;0-17 long;25% long;"},
		{"region,NA,EU\nx,1,2\n", "region string;NA long;EU long;"}};

	for (size_t i = 0; i < sizeof cases / sizeof *cases; i++)
		EXPECT_STR(guessed(false, cases[i][0]), cases[i][1]);
}

/* Texts of quotes, delimiters and line ends look like records wherever a piece begins. */
static BfStatus
add_random_row(const BfFlatOptions *o, int64_t id, BfBuffer *file, BfBuffer *expected, BfError *err)
{
	static const char *const parts[] = {"\"",	",",	"\n", "\r\n",	  "7,a\n",
										"\\",	"}\n{", " ",  "\xc3\xa9", "\xf0\x9f\x99\x82",
										"word", "\",\""};
	char text[100] = "";

	for (uint64_t n = test_random_below(8); n > 0; n--)
		(void) snprintf(text + strlen(text), sizeof text - strlen(text), "%s",
						parts[test_random_below(sizeof parts / sizeof *parts)]);
	if (!o->json && test_random_below(4) == 0)
	{
		BF_TRY(bf_buffer_printf(expected, err, "%lld|5\";", (long long) id));
		return bf_buffer_printf(file, err, "%lld,5\"\n", (long long) id);
	}
	BF_TRY(bf_buffer_printf(expected, err, "%lld|%s;", (long long) id, text));
	BF_TRY(bf_buffer_printf(file, err,
							o->json ? "{\"id\":%lld,\"x\":[\n{},\n{}],\"full_name\":" : "%lld,\"",
							(long long) id));
	if (o->json)
		BF_TRY(bf_text_name(file, text, err));
	for (const char *p = text; !o->json && *p != '\0'; p++)
	{
		if (*p == '"' || *p == (char) o->escape)
			BF_TRY(bf_buffer_u8(file, o->escape, err));
		BF_TRY(bf_buffer_u8(file, (uint8_t) *p, err));
	}
	return bf_buffer_printf(file, err, "%c%s", o->json ? '}' : '"', id % 3 == 0 ? "\r\n" : "\n");
}

/* With all that the options skip. The last lines are longer than some chunks. */
static BfStatus
write_random_file(const BfFlatOptions *o, BfBuffer *file, BfBuffer *expected, BfError *err)
{
	const bool has_noise = o->bad_records == BF_BAD_SKIP;

	if (!o->json)
		BF_TRY(bf_text_put(file, has_noise ? "1,\"title\nid,full_name\n" : "id,full_name\n", err));
	for (int64_t id = 0; id < 9000; id++)
	{
		BF_TRY(add_random_row(o, id, file, expected, err));
		if (has_noise && id % 5 == 0)
			BF_TRY(bf_text_put(file,
							   o->json ? "{\"id\":\"x\"}\n{\"id\":1,\nno\n"
									   : "#1,\"\nx,y\n1\n1,\"a\"b\n"
										 "1,\"a\n#\nx,y\",z\n",
							   err));
	}
	for (int32_t i = 0; !o->json && i < o->lines.last; i++)
		BF_TRY(bf_text_put(file, "1,footnote\n,\n", err));
	return BF_OK;
}

static BfStatus
to_utf16(const BfBuffer *text, BfBuffer *out, BfError *err)
{
	BF_TRY(bf_buffer_append(out, "\xff\xfe", 2, err));
	for (const uint8_t *p = text->data; p < text->data + text->len; p += bf_utf8_length(p, 4))
		if (*p == 0xf0)
			BF_TRY(bf_buffer_append(out, "\x3d\xd8\x42\xde", 4, err));
		else
			BF_TRY(bf_buffer_append(out, (uint8_t[]){*p == 0xc3 ? 0xe9 : *p, 0}, 2, err));
	return BF_OK;
}

static BfStatus
compress_halves(BfCodec codec, const BfBuffer *text, BfBuffer *out, BfError *err)
{
	const size_t half = text->len / 2;
	BfCodecContext *ctx;

	BF_TRY(bf_codec_context_new(test_arena(), &ctx, err));
	BF_TRY(bf_compress_append(ctx, codec, 1, text->data, half, out, err));
	return bf_compress_append(ctx, codec, 1, text->data + half, text->len - half, out, err);
}

#define VIEW_OF(b) ((BfView){(b)->data, (uint32_t) (b)->len})

TEST(flat_pieces_and_encodings_give_the_rows_that_were_written)
{
	for (int round = 0; round < test_rounds(12); round++)
	{
		BfBuffer *file = new_buffer(), *expected = new_buffer(), *other = new_buffer();
		BfFlatOptions o = csv;
		const BfFlatTable table = {&o, columns, 2};
		const char *want;

		o.json = round % 3 == 2;
		o.escape = round % 3 == 1 ? '\\' : '"';
		o.chunk_bytes = 20 + (int64_t) test_random_below(3000);
		if (round % 6 >= 3)
		{
			o.lines = (BfFlatLines){true, 1, true, 300, 0, '#'};
			o.bad_records = BF_BAD_SKIP;
		}
		REQUIRE_OK(write_random_file(&o, file, expected, &test_err));
		REQUIRE_OK(bf_text_end(expected, &want, &test_err));
		EXPECT(strcmp(shown(VIEW_OF(file), table, 2, 1), want) == 0);
		EXPECT(strcmp(shown(VIEW_OF(file), table, 2, 40), want) == 0);
		EXPECT(pieces_with_rows > 30);
		REQUIRE_OK(to_utf16(file, other, &test_err));
		EXPECT(strcmp(shown(VIEW_OF(other), table, 2, 2), want) == 0);
		other->len = 0;
		REQUIRE_OK(
			compress_halves(round % 2 ? BF_CODEC_GZIP : BF_CODEC_ZSTD, file, other, &test_err));
		EXPECT(strcmp(shown(VIEW_OF(other), table, 2, 2), want) == 0);
		other->len -= 1 + test_random_below(8);
		EXPECT(strstr(shown(VIEW_OF(other), table, 2, 1), "ends too early") != NULL);
	}
}

TEST(flat_plain_floats_are_rounded_as_strtod_does)
{
	static const BfFlatColumn x = COLUMN("x", .kind = BF_KIND_FLOAT64);
	BfBuffer *file = new_buffer(), *expected = new_buffer();
	const char *want;

	REQUIRE_OK(bf_text_put(file, "x\n", &test_err));
	for (int i = 0; i < 20000; i++)
	{
		char text[BF_DECIMAL_TEXT_BYTES];

		bf_decimal_text(text, (int64_t) test_random() >> test_random_below(64),
						(int32_t) test_random_below(18));
		REQUIRE_OK(bf_buffer_printf(file, &test_err, "%s\n", text));
		REQUIRE_OK(bf_buffer_printf(expected, &test_err, "%a;", strtod(text, NULL)));
	}
	REQUIRE_OK(bf_text_end(expected, &want, &test_err));
	EXPECT(strcmp(shown(VIEW_OF(file), (BfFlatTable){&csv, &x, 1}, 1, 1), want) == 0);
}

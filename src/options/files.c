/*
 * options/files.c: see files.h.
 */
#include "options/files.h"

#include "base/ascii.h"

BfStatus
bf_options_codec(const char *name, BfCodec *out, BfRefusal *r)
{
	static const struct
	{
		const char *name;
		BfCodec codec;
	} codecs[] = {{"zstd", BF_CODEC_ZSTD},
				  {"snappy", BF_CODEC_SNAPPY},
				  {"gzip", BF_CODEC_GZIP},
				  {"lz4", BF_CODEC_LZ4_RAW},
				  {"uncompressed", BF_CODEC_NONE}};

	for (size_t i = 0; i < sizeof codecs / sizeof *codecs; i++)
		if (bf_ascii_same(codecs[i].name, name))
		{
			*out = codecs[i].codec;
			return BF_OK;
		}
	return bf_refuse(r, BF_REFUSED_ARGUMENT, NULL, "Use zstd, snappy, gzip, lz4 or uncompressed.",
					 "unknown compression \"%s\"", name);
}

static bool
is_among(const char *list, const char *name)
{
	return bf_flat_list_has(list, (BfView){(const uint8_t *) name, (uint32_t) strlen(name)});
}

static bool
is_inferred(const BfTableOptions *o, const char *name)
{
	return is_among(o->inferred_options, name);
}

void
bf_options_flat_column(const BfColumnOptions *o, BfFlatColumn *out)
{
	BfFlatSpelling *separator =
		is_among(o->inferred_options, "decimal_separator") ? &out->usual : &out->given;
	BfFlatSpelling *order = is_among(o->inferred_options, "date_order") ? &out->usual : &out->given;

	separator->decimal_separator = (uint8_t) o->decimal_separator;
	order->date_order = o->date_order;
}

bool
bf_options_forget_inferred(char *inferred, const char *name)
{
	const size_t n = strlen(name);

	for (char *item = inferred; *item != '\0';)
	{
		const size_t own = strcspn(item, ", ");
		char *next = item + own + strspn(item + own, ", ");

		if (own == n && memcmp(item, name, n) == 0)
		{
			while (*next == '\0' && item > inferred && (item[-1] == ',' || item[-1] == ' '))
				item--;
			memmove(item, next, strlen(next) + 1);
			return true;
		}
		item = next;
	}
	return false;
}

static int32_t
count_in(const char *text)
{
	return text != NULL ? bf_spelled_amount(text, BF_AMOUNT_PLAIN, INT32_MAX) : 0;
}

/* An inferred number of titles would cost a later file without them its first rows. */
static BfFlatLines
lines_of(const BfTableOptions *o)
{
	const bool has_first = o->skip_lines != NULL && !is_inferred(o, "skip_lines");

	return (BfFlatLines){.has_first = has_first,
						 .first = has_first ? count_in(o->skip_lines) : 0,
						 .has_last = o->skip_last_lines != NULL,
						 .last = count_in(o->skip_last_lines),
						 .below_header =
							 o->header > BF_HEADER_OFF ? (int32_t) (o->header - BF_HEADER_OFF) : 0,
						 .comment = o->comment};
}

/* Moves the values that no user has set to where a file can contradict them. */
static void
set_inferred_apart(const BfTableOptions *o, BfFlatOptions *f)
{
	f->usual.is_known = o->inferred_options != NULL;
	f->usual.knows_columns = is_inferred(o, BF_INFERRED_COLUMNS);
	if (is_inferred(o, "skip_lines"))
		f->usual.n_title_lines = count_in(o->skip_lines);
	if (is_inferred(o, "delimiter"))
	{
		f->usual.delimiter = f->delimiter;
		f->delimiter = 0;
	}
	if (is_inferred(o, "header"))
	{
		f->usual.header = f->header;
		f->header = BF_HEADER_AUTO;
	}
	if (is_inferred(o, "decimal_separator"))
	{
		f->usual.spelling.decimal_separator = f->decimal_separator;
		f->decimal_separator = 0;
	}
	if (is_inferred(o, "date_order"))
	{
		f->usual.spelling.date_order = f->date_order;
		f->date_order = BF_DATES_UNORDERED;
	}
}

BfStatus
bf_options_flat(const BfTableOptions *o, BfFlatOptions *out, BfRefusal *r)
{
	const uint8_t quote = o->quote.is_set ? o->quote.character : '"';
	const uint8_t escape = o->escape != 0 ? o->escape : quote;

	if (o->delimiter != 0 && (o->delimiter == quote || o->delimiter == escape))
		return bf_refuse(r, BF_REFUSED_VALUE, NULL, NULL,
						 "option \"delimiter\" must differ from \"quote\" and \"escape\"");
	if (o->comment != 0 && (o->comment == o->delimiter || o->comment == quote))
		return bf_refuse(r, BF_REFUSED_VALUE, NULL, NULL,
						 "option \"comment\" must differ from \"delimiter\" and \"quote\"");
	*out = (BfFlatOptions){.header = o->header > BF_HEADER_OFF ? BF_HEADER_ON : o->header,
						   .lines = lines_of(o),
						   .null_words = o->null_words,
						   .number_symbols = o->number_symbols,
						   .date_format = o->date_format,
						   .array_path = o->array_path,
						   .bad_records = o->bad_records,
						   .replaces_text = o->invalid_text == BF_INVALID_TEXT_REPLACE,
						   .delimiter = o->delimiter,
						   .quote = quote,
						   .has_quote = o->quote.is_set,
						   .encoding = o->encoding,
						   .escape = escape,
						   .decimal_separator = (uint8_t) o->decimal_separator,
						   .date_order = o->date_order,
						   .checks_text = o->invalid_text == BF_INVALID_TEXT_ERROR,
						   .allows_missing = o->missing_columns == BF_MISSING_NULL,
						   .allows_narrow = o->missing_columns != BF_MISSING_ERROR,
						   .needs_names = o->match_by_name,
						   .keeps_empty_rows = o->keep_empty_rows,
						   .record_bytes_max = BF_FLAT_RECORD_BYTES_MAX,
						   .chunk_bytes = BF_FLAT_CHUNK_BYTES};
	set_inferred_apart(o, out);
	return BF_OK;
}

BfStatus
bf_options_check_file_table(const BfTableOptions *o, BfRefusal *r)
{
	if (o->escape != 0 && o->quote.is_set && o->quote.character == 0)
		return bf_refuse(r, BF_REFUSED_NAME, "It applies only inside quoted fields.",
						 "Drop it. To load a file whose backslashes escape delimiters, use COPY.",
						 "option \"escape\" means nothing with an empty option \"quote\"");
	if (o->match_by_name && o->header == BF_HEADER_OFF && !is_inferred(o, "match_by_name"))
		return bf_refuse(r, BF_REFUSED_NAME, "Files without a header are read by position.",
						 "Drop it.", "option \"match_by_name\" means nothing with header 'false'");
	return BF_OK;
}

static bool
is_fact_of_files(BfFact fact, bool are_texts)
{
	return fact == BF_FACT_NONE || fact == BF_FACT_FILE || fact == BF_FACT_TIER ||
		   fact == BF_FACT_CHANGE || (fact == BF_FACT_POS && !are_texts);
}

BfStatus
bf_options_check_file_column(const BfColumnOptions *o, const BfTableFormat *format, BfRefusal *r)
{
	const bool are_texts = (format->option_groups & BF_OPTIONS_TEXT) != 0;

	if (!is_fact_of_files(o->meta, are_texts))
		return bf_refuse(r, BF_REFUSED_VALUE, "The column would be NULL in all rows.",
						 are_texts ? "Use meta 'file', or drop the column."
								   : "Use meta 'file' or 'pos', or drop the column.",
						 "this value of option \"meta\" means nothing for tables of format \"%s\"",
						 format->name);
	/* Only the column of the reasons for bad records can follow a member of its name. */
	if (o->occurrence > 1 && (format->option_groups & BF_OPTIONS_MEMBERS) != 0 &&
		(o->column_name == NULL || strcmp(o->column_name, "value_error") != 0))
		return bf_refuse(r, BF_REFUSED_NAME,
						 "Of the members that an object repeats, the last one counts.", "Drop it.",
						 "option \"occurrence\" means nothing for tables of format \"%s\"",
						 format->name);
	return BF_OK;
}

/*
 * options/formats.c: see formats.h.
 */
#include "options/formats.h"

#include "base/text.h"

#define TEXT_BYTES_MAX 65536

static bool
takes(const BfTableFormat *f, BfOptionGroup group)
{
	return (f->option_groups & group) != 0;
}

static bool
is_in_scope(const BfTableFormat *f, BfOptionScope scope)
{
	switch (scope)
	{
		case BF_SCOPE_ALL: break;
		case BF_SCOPE_LAKES: return f->lake;
		case BF_SCOPE_LOGS: return f->log;
		case BF_SCOPE_TRANSACTIONS: return f->transactions;
		case BF_SCOPE_CLUSTERS: return f->cluster;
		case BF_SCOPE_PARQUET: return takes(f, BF_OPTIONS_CHECKSUMS);
		case BF_SCOPE_FILES: return takes(f, BF_OPTIONS_PLAIN_FILES);
		case BF_SCOPE_FLAT: return takes(f, BF_OPTIONS_TEXT);
		case BF_SCOPE_DELIMITED: return takes(f, BF_OPTIONS_DELIMITED);
		case BF_SCOPE_JSON_FILES: return takes(f, BF_OPTIONS_TEXT) && takes(f, BF_OPTIONS_MEMBERS);
		case BF_SCOPE_MEMBERS: return f->values || takes(f, BF_OPTIONS_MEMBERS);
		case BF_SCOPE_DECODED: return f->values || takes(f, BF_OPTIONS_TEXT);
		case BF_SCOPE_IMPORTED: return bf_table_format_converts(f);
		case BF_SCOPE_RECORDS: return f->values;
		case BF_SCOPE_LEDGERS: return f->ledgers;
		case BF_SCOPE_DATABASES: return f->database;
	}
	return true;
}

/* The words of the formats whose tables make use of an option. */
static BfStatus
put_users(BfBuffer *b, const BfTableFormat *const *all, const BfOption *d, const char *between,
		  BfError *err)
{
	const size_t start = b->len;

	for (; *all != NULL; all++)
		if (is_in_scope(*all, d->scope))
			BF_TRY(bf_buffer_printf(b, err, "%s%s", b->len == start ? "" : between, (*all)->name));
	return BF_OK;
}

BfStatus
bf_option_check_format(const BfTableFormat *const *all, const BfOption *d,
					   const BfTableFormat *format, BfRefusal *r)
{
	const char *hint;
	BfBuffer *b;

	if (is_in_scope(format, d->scope))
		return BF_OK;
	BF_TRY(bf_buffer_new(r->arena, TEXT_BYTES_MAX, &b, &r->err));
	BF_TRY(bf_text_put(b, "Drop it; it is for tables of format \"", &r->err));
	BF_TRY(put_users(b, all, d, "\" or \"", &r->err));
	BF_TRY(bf_text_put(b, "\".", &r->err));
	BF_TRY(bf_text_end(b, &hint, &r->err));
	return bf_refuse(r, BF_REFUSED_NAME, NULL, hint,
					 "option \"%s\" means nothing for tables of format \"%s\"", d->name,
					 format->name);
}

/* "a lake table, plain Parquet files, or ..." */
static BfStatus
put_formats(BfBuffer *b, const BfTableFormat *const *all, BfError *err)
{
	for (int i = 0; all[i] != NULL; i++)
		BF_TRY(bf_buffer_printf(b, err, "%s%s",
								i == 0				 ? ""
								: all[i + 1] == NULL ? ", or "
													 : ", ",
								all[i]->is));
	return BF_OK;
}

/* "iceberg: directory or ...; parquet: file, ..." */
static BfStatus
put_locations(BfBuffer *b, const BfTableFormat *const *all, BfError *err)
{
	const char *between = "";

	for (; *all != NULL; all++)
		if ((*all)->location != NULL)
		{
			BF_TRY(bf_buffer_printf(b, err, "%s%s: %s", between, (*all)->name, (*all)->location));
			between = "; ";
		}
	return BF_OK;
}

/* In an option of all formats, {formats} stands for what tables of each are, and {locations} for
 * what their locations name. */
static BfStatus
put_about(BfBuffer *b, const BfTableFormat *const *all, const BfOption *d, BfError *err)
{
	static const struct
	{
		const char *word;
		BfStatus (*put)(BfBuffer *b, const BfTableFormat *const *all, BfError *err);
	} words[] = {{"{formats}", put_formats}, {"{locations}", put_locations}};

	if (d->scope != BF_SCOPE_ALL)
	{
		BF_TRY(put_users(b, all, d, ", ", err));
		return bf_buffer_printf(b, err, ": %s", d->about);
	}
	for (size_t i = 0; i < sizeof words / sizeof *words; i++)
	{
		const char *at = strstr(d->about, words[i].word);

		if (at == NULL)
			continue;
		BF_TRY(bf_buffer_append(b, d->about, (size_t) (at - d->about), err));
		BF_TRY(words[i].put(b, all, err));
		return bf_text_put(b, at + strlen(words[i].word), err);
	}
	return bf_text_put(b, d->about, err);
}

BfStatus
bf_option_texts(BfArena *a, const BfTableFormat *const *all, const BfOption *d, BfOptionTexts *out,
				BfError *err)
{
	BfBuffer *places;
	BfBuffer *about;

	BF_TRY(bf_buffer_new(a, TEXT_BYTES_MAX, &places, err));
	for (int bit = BF_ON_SERVER; bit <= BF_ON_MAPPING; bit <<= 1)
		if (d->places & bit)
			BF_TRY(bf_buffer_printf(places, err, "%s%s", places->len == 0 ? "" : ", ",
									bf_option_place_text(bit)));
	BF_TRY(bf_text_end(places, &out->places, err));
	BF_TRY(bf_buffer_new(a, TEXT_BYTES_MAX, &about, err));
	BF_TRY(put_about(about, all, d, err));
	return bf_text_end(about, &out->about, err);
}

/*
 * mirror/labels.c: see labels.h.
 */
#include "mirror/labels.h"

#include "base/ascii.h"
#include "mirror/bounds.h"

#include <string.h>

#define DIGITS "0123456789"

static uint32_t
oid_at(const char *text)
{
	const char *end = text + strspn(text, DIGITS);
	uint32_t oid = 0;

	for (; text < end; text++)
		oid = oid * 10 + (uint32_t) (*text - '0');
	return oid;
}

/* FNV-1a. */
uint32_t
bf_label_hash(const char *label)
{
	uint32_t hash = UINT32_C(2166136261);

	for (; *label != '\0'; label++)
		hash = (hash ^ (uint8_t) *label) * UINT32_C(16777619);
	return hash != 0 ? hash : 1;
}

uint32_t
bf_labels_find(const char *comment, const char *part)
{
	for (const char *at = strchr(comment, '\n'); at != NULL && (at = strchr(at, ' ')) != NULL;)
	{
		const char *there = ++at;

		at += strspn(at, DIGITS);
		if (*at == '=' && oid_at(there) == oid_at(part))
			return oid_at(at + 1);
	}
	return 0;
}

bool
bf_labels_are_of(const char *comment, const BfSourceColumn *c)
{
	const char *line = strchr(comment, '\n');
	int32_t missing = 0;

	if (line == NULL || oid_at(line + 1) != c->base)
		return false;
	for (; *line != '\0'; line++)
		missing += *line == '=';
	for (int32_t i = 0; i < c->type_parts.n; i++)
		missing -= bf_labels_find(comment, c->type_parts.all[i]) != 0;
	return missing == 0;
}

bool
bf_labels_keep_a_name(const char *comment, const BfSourceColumn *c)
{
	for (int32_t i = 0; i < c->type_parts.n; i++)
	{
		const char *label = bf_part_label(c->type_parts.all[i]);

		if (label != NULL && bf_labels_find(comment, c->type_parts.all[i]) == bf_label_hash(label))
			return true;
	}
	return false;
}

BfStatus
bf_labels_comment(const BfSourceColumn *c, BfBuffer *out, BfError *err)
{
	BF_TRY(bf_buffer_printf(out, err, BF_OWN_TYPE_COMMENT "\n%u", c->base));
	for (int32_t i = 0; i < c->type_parts.n; i++)
	{
		const char *part = c->type_parts.all[i];
		int64_t oid = 0;

		if (bf_part_label(part) == NULL)
			continue;
		(void) bf_ascii_number(part, strlen(part), UINT32_MAX, &oid);
		BF_TRY(bf_buffer_printf(out, err, " %u=%u", (uint32_t) oid,
								bf_label_hash(bf_part_label(part))));
	}
	return BF_OK;
}

/* ---- renamed labels ---- */

/* No label is as long as this, so a swap of two labels can go through it. */
#define INTERIM_SQL "repeat(' ', 64) || "

static BfSourceTexts
parts_of_rows(const BfSourceColumn *c)
{
	return c->row_parts.n > 0 ? c->row_parts : c->type_parts;
}

/* The column's label with the OID of that part, or NULL. */
static const char *
label_in(const BfSourceColumn *c, const char *part)
{
	for (int32_t i = 0; i < c->type_parts.n; i++)
		if (oid_at(c->type_parts.all[i]) == oid_at(part))
			return bf_part_label(c->type_parts.all[i]);
	return NULL;
}

static bool
has_all(const BfSourceColumn *now, BfSourceTexts parts)
{
	for (int32_t i = 0; i < parts.n; i++)
		if (bf_part_label(parts.all[i]) == NULL || label_in(now, parts.all[i]) == NULL)
			return false;
	return now->own_type.is_enum;
}

static bool
is_renamed(const BfSourceColumn *now, const char *part)
{
	return strcmp(label_in(now, part), bf_part_label(part)) != 0;
}

bool
bf_labels_are_current(const BfSourceColumn *old, const BfSourceColumn *now)
{
	const BfSourceTexts parts = parts_of_rows(old);
	bool same = has_all(now, parts);

	for (int32_t i = 0; same && i < parts.n; i++)
		same = !is_renamed(now, parts.all[i]);
	return same;
}

bool
bf_labels_share_a_part(const BfSourceColumn *old, const BfSourceColumn *now)
{
	const BfSourceTexts parts = parts_of_rows(old);

	for (int32_t i = 0; i < parts.n; i++)
		for (int32_t k = 0; k < now->type_parts.n; k++)
			if (strcmp(parts.all[i], now->type_parts.all[k]) == 0)
				return true;
	return false;
}

bool
bf_labels_are_newer(const char *comment, const BfSourceColumn *old)
{
	const BfSourceTexts parts = parts_of_rows(old);

	for (int32_t i = 0; i < parts.n; i++)
	{
		const char *label = bf_part_label(parts.all[i]);
		const uint32_t hash = bf_labels_find(comment, parts.all[i]);

		if (label != NULL && hash != 0 && hash != bf_label_hash(label))
			return true;
	}
	return false;
}

static bool
has_name(const BfSourceColumn *c, const char *name)
{
	for (int32_t i = 0; i < c->type_parts.n; i++)
	{
		const char *label = bf_part_label(c->type_parts.all[i]);

		if (label != NULL && strcmp(label, name) == 0)
			return true;
	}
	return false;
}

const char *
bf_labels_former_name(const BfSourceColumn *old, const BfSourceColumn *now, bool is_reused)
{
	for (int32_t i = 0; i < old->type_parts.n; i++)
	{
		const char *part = old->type_parts.all[i];
		const char *name = bf_part_label(part);

		if (name != NULL && label_in(now, part) != NULL && is_renamed(now, part) &&
			(!is_reused || has_name(now, name)))
			return name;
	}
	return NULL;
}

BfStatus
bf_labels_json(const BfSourceColumn *now, BfBuffer *out, BfError *err)
{
	BF_TRY(bf_buffer_printf(out, err, "["));
	for (int32_t i = 0; i < now->type_parts.n; i++)
	{
		BF_TRY(bf_buffer_printf(out, err, "%s\"", i > 0 ? "," : ""));
		for (const char *c = now->type_parts.all[i]; *c != '\0'; c++)
			BF_TRY(bf_buffer_printf(
				out, err, (uint8_t) *c < ' ' || *c == '"' || *c == '\\' ? "\\u%04x" : "%c", *c));
		BF_TRY(bf_buffer_printf(out, err, "\""));
	}
	return bf_buffer_printf(out, err, "]");
}

static bool
is_doubled(char c)
{
	return c == '\'' || c == '\\';
}

/* Writes what quote_literal() does, because conditions are compared by their text. */
static BfStatus
put_literal(const char *before, const char *label, BfBuffer *out, BfError *err)
{
	BF_TRY(bf_buffer_printf(out, err, "%s%s'", before, strchr(label, '\\') != NULL ? "E" : ""));
	for (; *label != '\0'; label++)
		BF_TRY(bf_buffer_printf(out, err, "%c%.*s", *label, (int) is_doubled(*label), label));
	return bf_buffer_printf(out, err, "'");
}

BfStatus
bf_labels_create_sql(const char *name, BfSourceTexts labels, BfBuffer *out, BfError *err)
{
	BF_TRY(bf_buffer_printf(out, err, "CREATE TYPE %s AS ENUM (", name));
	for (int32_t i = 0; i < labels.n; i++)
		BF_TRY(put_literal(i > 0 ? ", " : "", labels.all[i], out, err));
	return bf_buffer_printf(out, err, ")");
}

BfStatus
bf_labels_reused_sql(const BfSourceShape *old, BfBuffer *out, BfError *err)
{
	const size_t start = out->len;

	for (const BfSourceColumn *c = old->columns; c < old->columns + old->n_columns; c++)
		for (int32_t i = 0; c->target > 0 && i < c->type_parts.n; i++)
		{
			const char *part = c->type_parts.all[i];

			if (bf_part_label(part) == NULL)
				continue;
			BF_TRY(bf_buffer_printf(out, err, "%s('%u'::oid",
									out->len > start ? ", " : "SELECT 1 FROM (VALUES ",
									oid_at(part)));
			BF_TRY(put_literal(", ", bf_part_label(part), out, err));
			BF_TRY(bf_buffer_printf(out, err, ")"));
		}
	if (out->len == start)
		return BF_OK;
	return bf_buffer_printf(
		out, err,
		") had (id, label) JOIN pg_enum own ON own.oid = had.id JOIN pg_enum other ON "
		"other.enumtypid = own.enumtypid AND other.enumlabel = had.label AND other.oid <> own.oid");
}

/* Appends the last two arguments of an array_replace() for each renamed label. */
static BfStatus
put_replacements(BfSourceTexts parts, const BfSourceColumn *now, bool is_last, BfBuffer *out,
				 BfError *err)
{
	for (int32_t i = 0; i < parts.n; i++)
	{
		const char *part = parts.all[i];

		if (!is_renamed(now, part))
			continue;
		BF_TRY(put_literal(is_last ? ", " INTERIM_SQL : ", ", bf_part_label(part), out, err));
		BF_TRY(put_literal(is_last ? ", " : ", " INTERIM_SQL,
						   is_last ? label_in(now, part) : bf_part_label(part), out, err));
		BF_TRY(bf_buffer_printf(out, err, ")"));
	}
	return BF_OK;
}

/* The column's new value as text. A single value is treated as an array of one. */
static BfStatus
put_value(const BfSourceColumn *old, const BfSourceColumn *now, const char *column, BfBuffer *out,
		  BfError *err)
{
	const BfSourceTexts parts = parts_of_rows(old);

	BF_TRY(bf_buffer_printf(out, err, "("));
	for (int32_t i = 0; i < parts.n; i++)
		if (is_renamed(now, parts.all[i]))
			BF_TRY(bf_buffer_printf(out, err, "array_replace(array_replace("));
	BF_TRY(bf_buffer_printf(out, err, old->n_dims > 0 ? "%s::text[]" : "ARRAY[%s::text]", column));
	BF_TRY(put_replacements(parts, now, false, out, err));
	BF_TRY(put_replacements(parts, now, true, out, err));
	return bf_buffer_printf(out, err, ")%s", old->n_dims > 0 ? "" : "[1]");
}

static BfStatus
put_filter(const BfSourceColumn *old, const BfSourceColumn *now, const char *column, BfBuffer *out,
		   BfError *err)
{
	const BfSourceTexts parts = parts_of_rows(old);
	const char *separator = "";

	BF_TRY(bf_buffer_printf(out, err, " WHERE %s::text%s (ARRAY[", column,
							old->n_dims > 0 ? "[] &&" : " = ANY"));
	for (int32_t i = 0; i < parts.n; i++)
		if (is_renamed(now, parts.all[i]))
		{
			BF_TRY(put_literal(separator, bf_part_label(parts.all[i]), out, err));
			separator = ", ";
		}
	return bf_buffer_printf(out, err, "])");
}

/* Does a label get the former name of another one? */
static bool
reuses_name(BfSourceTexts parts, const BfSourceColumn *now)
{
	for (int32_t i = 0; i < parts.n; i++)
		for (int32_t k = 0; k < parts.n && is_renamed(now, parts.all[i]); k++)
			if (strcmp(label_in(now, parts.all[i]), bf_part_label(parts.all[k])) == 0)
				return true;
	return false;
}

/* UPDATE checks a key at each row. So if a name is used again, all rows are deleted before the
 * first comes back. */
BfStatus
bf_labels_update_sql(const BfSourceColumn *old, const BfSourceColumn *now,
					 const BfLabeledColumn *at, BfBuffer *out, BfError *err)
{
	const char *table = at->table;
	const char *column = at->column;

	if (!has_all(now, parts_of_rows(old)) || bf_labels_are_current(old, now))
		return BF_OK;
	if (!reuses_name(parts_of_rows(old), now))
	{
		BF_TRY(bf_buffer_printf(out, err, "UPDATE ONLY %s SET %s = ", table, column));
		BF_TRY(put_value(old, now, column, out, err));
		BF_TRY(bf_buffer_printf(out, err, "::%s", at->type));
		return put_filter(old, now, column, out, err);
	}
	BF_TRY(
		bf_buffer_printf(out, err, "WITH taken (line, change) AS (DELETE FROM ONLY %s t", table));
	BF_TRY(put_filter(old, now, column, out, err));
	BF_TRY(bf_buffer_printf(out, err,
							" RETURNING ROW(t.*)::%s, (SELECT to_jsonb(c.*) FROM (SELECT ", table));
	BF_TRY(put_value(old, now, column, out, err));
	return bf_buffer_printf(
		out, err,
		"::text AS %s) c)) INSERT INTO %s (%s) OVERRIDING SYSTEM VALUE SELECT %s FROM (SELECT r.* "
		"FROM taken, jsonb_populate_record(line, change) r WHERE (SELECT count(*) FROM taken) > 0) "
		"r",
		column, table, at->written, at->written);
}

/* The length of the literal that `text` begins with, or 0. */
static size_t
literal_length(const char *text)
{
	size_t n = text[0] == 'E';

	while (text[n] == '\'' && strchr(text + n + 1, '\'') != NULL)
		n = (size_t) (strchr(text + n + 1, '\'') - text) + 1;
	return n > 1 ? n : 0;
}

static bool
is_literal_of(const char *literal, size_t length, const char *label)
{
	size_t at = literal[0] == 'E' ? 2 : 1;

	for (; *label != '\0' && at < length && literal[at] == *label; label++)
		at += is_doubled(*label) ? 2 : 1;
	return *label == '\0' && at == length - 1;
}

/* The condition has the labels of the shape's bounds, even if the rows have newer ones. */
BfStatus
bf_labels_rename_kept(const BfSourceColumn *old, const BfSourceColumn *now, const char *kept,
					  BfBuffer *out, BfError *err)
{
	const BfSourceTexts parts =
		has_all(now, old->type_parts) ? old->type_parts : (BfSourceTexts){0};
	bool is_of_column = false;

	while (*kept != '\0')
	{
		const size_t length = literal_length(kept);
		const size_t step = length > 0 ? length : 1;
		const char *label = NULL;

		if (*kept == BF_BOUND_COLUMN_BEGIN)
			is_of_column = oid_at(kept + 1) == (uint32_t) now->attnum;
		for (int32_t i = 0; is_of_column && length > 0 && i < parts.n; i++)
			if (is_literal_of(kept, length, bf_part_label(parts.all[i])))
				label = label_in(now, parts.all[i]);
		BF_TRY(label != NULL ? put_literal("", label, out, err)
							 : bf_buffer_printf(out, err, "%.*s", (int) step, kept));
		kept += step;
	}
	return BF_OK;
}

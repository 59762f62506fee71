/*
 * mirror/texts.c: see texts.h.
 */
#include "mirror/texts.h"

#include <string.h>

#include "base/ascii.h"
#include "base/text.h"

#define NUMBERS_PER_COLUMN 4
#define NUMBERS_PER_LEAF 3
#define VERSION_WITH_TID_RANGES 140000
#define RANGE_SQL "ctid >= '(%u,%u)' AND ctid < '(%u,%u)'"

static BfStatus
put_quoted(const char *text, char quote, BfBuffer *out, BfError *err)
{
	BF_TRY(bf_buffer_append(out, &quote, 1, err));
	for (const char *p = text; *p != '\0'; p++)
	{
		if (*p == quote)
			BF_TRY(bf_buffer_append(out, p, 1, err));
		BF_TRY(bf_buffer_append(out, p, 1, err));
	}
	return bf_buffer_append(out, &quote, 1, err);
}

BfStatus
bf_command_literal(const char *text, BfBuffer *out, BfError *err)
{
	return put_quoted(text, '\'', out, err);
}

static BfStatus
put_option(const char *name, const char *value, BfBuffer *out, BfError *err)
{
	BF_TRY(bf_buffer_printf(out, err, ", %s = ", name));
	return bf_command_literal(value, out, err);
}

BfStatus
bf_collation_create_sql(const BfSourceCollation *c, const char *name, BfBuffer *out, BfError *err)
{
	const bool is_libc = c->provider == 'c';

	BF_TRY(bf_buffer_printf(out, err, "CREATE COLLATION %s (provider = %s", name,
							is_libc				 ? "libc"
							: c->provider == 'i' ? "icu"
												 : "builtin"));
	BF_TRY(put_option(is_libc ? "lc_collate" : "locale", c->locale, out, err));
	if (is_libc)
		BF_TRY(put_option("lc_ctype", c->ctype, out, err));
	if (c->rules[0] != '\0')
		BF_TRY(put_option("rules", c->rules, out, err));
	return bf_buffer_printf(out, err, ", deterministic = %s)",
							c->is_deterministic ? "true" : "false");
}

BfStatus
bf_oid_array(BfSourceIds oids, BfBuffer *out, BfError *err)
{
	BF_TRY(bf_text_put(out, "'{", err));
	for (int32_t i = 0; i < oids.n; i++)
		BF_TRY(bf_buffer_printf(out, err, "%s%u", i > 0 ? "," : "", oids.all[i]));
	return bf_text_put(out, "}'::oid[]", err);
}

BfStatus
bf_columns_array(const BfSourceShape *shape, BfBuffer *out, BfError *err)
{
	BF_TRY(bf_buffer_printf(out, err, "{"));
	for (int32_t i = 0; i < shape->n_columns; i++)
	{
		const BfSourceColumn *c = &shape->columns[i];

		BF_TRY(bf_buffer_printf(out, err, "%s%d,%u,%d,%d", i > 0 ? "," : "", c->attnum, c->typid,
								c->typmod, c->target));
	}
	return bf_buffer_printf(out, err, "}");
}

BfStatus
bf_leaves_array(const BfSourceShape *shape, BfBuffer *out, BfError *err)
{
	BF_TRY(bf_buffer_printf(out, err, "{"));
	for (int32_t i = 0; i < shape->n_leaves; i++)
	{
		const BfSourceLeaf *leaf = &shape->leaves[i];

		BF_TRY(bf_buffer_printf(out, err, "%s%u,%u,%u", i > 0 ? "," : "", leaf->relid,
								leaf->filenode, leaf->toast_filenode));
	}
	return bf_buffer_printf(out, err, "}");
}

BfStatus
bf_shape_of_arrays(BfArena *a, BfStoredNumbers columns, BfStoredNumbers leaves, BfSourceShape *out,
				   BfError *err)
{
	const int64_t *v = columns.all;

	out->n_columns = columns.n / NUMBERS_PER_COLUMN;
	out->n_leaves = leaves.n / NUMBERS_PER_LEAF;
	BF_NEW(a, out->columns, out->n_columns, err);
	BF_NEW(a, out->leaves, out->n_leaves, err);
	for (int32_t i = 0; i < out->n_columns; i++, v += NUMBERS_PER_COLUMN)
		out->columns[i] = (BfSourceColumn){.attnum = (int16_t) v[0],
										   .typid = (uint32_t) v[1],
										   .typmod = (int32_t) v[2],
										   .target = (int16_t) v[3]};
	v = leaves.all;
	for (int32_t i = 0; i < out->n_leaves; i++, v += NUMBERS_PER_LEAF)
		out->leaves[i] = (BfSourceLeaf){.relid = (uint32_t) v[0],
										.filenode = (uint32_t) v[1],
										.toast_filenode = (uint32_t) v[2]};
	return BF_OK;
}

BfStatus
bf_leaf_select_sql(const BfSourceShape *shape, const BfSourceLeaf *leaf, BfBuffer *out,
				   BfError *err)
{
	BF_TRY(bf_text_put(out, "SELECT ", err));
	for (int32_t i = 0; i < shape->n_columns; i++)
	{
		const BfSourceColumn *c = &shape->columns[i];

		BF_TRY(bf_text_put(out, i > 0 ? ", " : "", err));
		BF_TRY(c->target != 0 ? put_quoted(c->name, '"', out, err) : bf_text_put(out, "NULL", err));
	}
	return bf_buffer_printf(out, err, " FROM ONLY %s", leaf->name);
}

BfStatus
bf_pages_condition(int version, BfHeapTid first, BfHeapTid end, BfBuffer *out, BfError *err)
{
	if (version >= VERSION_WITH_TID_RANGES)
		return bf_buffer_printf(out, err, RANGE_SQL, first.page, first.item, end.page, end.item);
	return bf_buffer_printf(
		out, err,
		"ctid = ANY (ARRAY(SELECT ctid FROM generate_series(%u, %u) page, "
		"generate_series(1, current_setting('block_size')::int / 28) item, "
		"LATERAL (SELECT ('(' || page || ',' || item || ')')::tid) t (ctid) WHERE " RANGE_SQL "))",
		first.page, end.page, first.page, first.item, end.page, end.item);
}

/* The condition of bf_xid_is_recent for a row. Both its arguments are the id. */
#define ROW_IS_RECENT_SQL \
	"age(xmin) <= (SELECT age('%u'::xid)) AND age(xmin) > (SELECT age('%u'::xid) - 1073741824)"

BfStatus
bf_age_condition(uint32_t since, bool is_recent, BfBuffer *out, BfError *err)
{
	if (since == 0)
		return BF_OK;
	return bf_buffer_printf(out, err, " AND %s(" ROW_IS_RECENT_SQL ")", is_recent ? "" : "NOT ",
							since, since);
}

BfStatus
bf_timeline_end(const char *history, long timeline, BfBuffer *out, BfError *err)
{
	for (const char *line = history; *line != '\0'; line += strspn(line, " \t\n"))
	{
		const size_t length = strcspn(line, "\n");
		int64_t number = 0;
		const char *end = line + bf_ascii_number(line, length, UINT32_MAX, &number);

		if (number == timeline && *end == '\t')
			return bf_buffer_append(out, end + 1, strcspn(end + 1, "\t\n"), err);
		line += length;
	}
	return BF_OK;
}

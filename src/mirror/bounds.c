/*
 * mirror/bounds.c: see bounds.h.
 */
#include "mirror/bounds.h"

#include <string.h>

#include "base/ascii.h"
#include "base/text.h"
#include "mirror/renumber.h"

#define LIST_BEGIN "FOR VALUES IN ("
#define RANGE_BEGIN "FOR VALUES FROM ("
#define RANGE_MIDDLE ") TO ("
#define SEPARATOR ", "

/* The values between a pair of parentheses. */
typedef struct Values
{
	const char *first;
	const char *end; /* the closing parenthesis; NULL: the text has another form */
	int32_t n;
	int32_t n_constants; /* before MINVALUE or MAXVALUE */
	bool has_null;
	const char *limit; /* the first MINVALUE or MAXVALUE, or NULL */
} Values;

/* ---- reading ---- */

static bool
begins(const char *text, const char *with)
{
	return strncmp(text, with, strlen(with)) == 0;
}

/* The length of the string, number or word that `text` begins with, or 0. */
static size_t
value_length(const char *text)
{
	static const char *const words[] = {"true", "false", "NULL", "MINVALUE", "MAXVALUE"};
	size_t n = 0;

	for (size_t i = 0; i < sizeof words / sizeof *words; i++)
		if (begins(text, words[i]))
			return strlen(words[i]);
	while (text[n] == '\'' && strchr(text + n + 1, '\'') != NULL)
		n = (size_t) (strchr(text + n + 1, '\'') - text) + 1;
	return text[0] >= '0' && text[0] <= '9' ? strspn(text, "0123456789.eE+-") : n;
}

static Values
read_values(const char *at)
{
	Values v = {.first = at};

	for (size_t length; (length = value_length(at)) > 0; at += strlen(SEPARATOR))
	{
		if (v.limit == NULL && at[0] == 'M')
			v.limit = at;
		v.n++;
		v.n_constants += v.limit == NULL && at[0] != 'N';
		v.has_null |= at[0] == 'N';
		at += length;
		v.end = at[0] == ')' ? at : NULL;
		if (!begins(at, SEPARATOR))
			break;
	}
	return v;
}

/* ---- writing ---- */

/* Writes what quote_literal() does with the value's text. */
static BfStatus
put_constant(const char *value, size_t length, BfBuffer *out, BfError *err)
{
	const size_t quote = value[0] == '\'';

	BF_TRY(bf_text_put(out, memchr(value, '\\', length) != NULL ? "E'" : "'", err));
	for (size_t i = quote; i < length - quote; i++)
		BF_TRY(bf_buffer_printf(out, err, "%c%s", value[i], value[i] == '\\' ? "\\" : ""));
	return bf_text_put(out, "'", err);
}

static BfStatus
put_constants(const Values *v, BfBuffer *out, BfError *err)
{
	const char *at = v->first;

	for (int32_t n = 0; n < v->n_constants; at += value_length(at))
	{
		at += at > v->first ? strlen(SEPARATOR) : 0;
		if (at[0] == 'N')
			continue;
		BF_TRY(bf_text_put(out, n++ > 0 ? ", " : "(", err));
		BF_TRY(put_constant(at, value_length(at), out, err));
	}
	return bf_text_put(out, ")", err);
}

/* The partition key of a bound. */
typedef struct Key
{
	const BfSourceShape *shape;
	BfSourceTexts names;
} Key;

static BfStatus
put_column(const char *before, Key key, int32_t i, const char *after, BfBuffer *out, BfError *err)
{
	return bf_buffer_printf(out, err, "%s%c%d%c%s", before, BF_BOUND_COLUMN_BEGIN,
							bf_shape_column_named(key.shape, key.names.all[i])->attnum,
							BF_BOUND_COLUMN_END, after);
}

static BfStatus
put_list(Key key, const char *text, BfBuffer *out, BfError *err)
{
	const Values v = read_values(text);

	if (v.end == NULL || v.end[1] != '\0' || v.limit != NULL)
		return BF_OK;
	if (v.n_constants == 0)
		return put_column("", key, 0, " IS NULL", out, err);
	BF_TRY(put_column(v.has_null ? "(" : "", key, 0, " IN ", out, err));
	BF_TRY(put_constants(&v, out, err));
	return v.has_null ? put_column(" OR ", key, 0, " IS NULL)", out, err) : BF_OK;
}

/* MINVALUE and MAXVALUE end the comparison, and decide it for equal rows. */
static BfStatus
put_side(Key key, const Values *v, bool is_lower, BfBuffer *out, BfError *err)
{
	const bool is_above = v->limit != NULL && begins(v->limit, "MAXVALUE");

	if (v->n_constants == 0)
		return bf_text_put(out, "true", err);
	for (int32_t i = 0; i < v->n_constants; i++)
		BF_TRY(put_column(i > 0 ? ", " : "(", key, i, "", out, err));
	BF_TRY(bf_text_put(
		out, is_lower ? (is_above ? ") > " : ") >= ") : (is_above ? ") <= " : ") < "), err));
	return put_constants(v, out, err);
}

static BfStatus
put_range(Key key, const char *text, BfBuffer *out, BfError *err)
{
	const Values lower = read_values(text);
	const Values upper = lower.end != NULL && begins(lower.end, RANGE_MIDDLE)
							 ? read_values(lower.end + strlen(RANGE_MIDDLE))
							 : (Values){0};

	if (upper.end == NULL || upper.end[1] != '\0' || lower.n != key.names.n ||
		upper.n != key.names.n || lower.has_null || upper.has_null)
		return BF_OK;
	BF_TRY(put_side(key, &lower, true, out, err));
	BF_TRY(bf_text_put(out, " AND ", err));
	BF_TRY(put_side(key, &upper, false, out, err));
	for (int32_t i = 0; i < key.names.n; i++)
		BF_TRY(put_column(" AND ", key, i, " IS NOT NULL", out, err));
	return BF_OK;
}

/* ---- partitions ---- */

/* Judging by its text, could the bound take an infinity, NaN or NULL? */
static bool
takes_special_values(const BfSourceBound *bound)
{
	return strstr(bound->values, "VALUE)") != NULL || strstr(bound->values, "nfinity") != NULL ||
		   strstr(bound->values, "NaN") != NULL || strstr(bound->values, "NULL") != NULL;
}

/* Are all leaves with the leaf's bounds on so many levels among these? */
static bool
has_siblings(const BfSourceShape *shape, const BfSourceLeaf *leaf, int32_t levels,
			 BfSourceIds leaves)
{
	for (int32_t i = 0; i < shape->n_leaves; i++)
		if (bf_leaves_share_bounds(leaf, &shape->leaves[i], levels) &&
			!bf_source_ids_have(leaves, shape->leaves[i].relid))
			return false;
	return true;
}

/* Mapped values may lie outside the bounds that their originals had. */
static BfStatus
put_level(BfSourcePartitions b, const BfSourceBound *bound, BfBuffer *out, BfError *err)
{
	const Key key = {b.shape, bound->key};
	const bool is_range = begins(bound->values, RANGE_BEGIN);

	if (key.names.n == 0 || strchr(bound->values, BF_BOUND_COLUMN_BEGIN) != NULL ||
		(b.maps_values && takes_special_values(bound)))
		return BF_OK;
	for (int32_t i = 0; i < key.names.n; i++)
	{
		const BfSourceColumn *c = bf_shape_column_named(b.shape, key.names.all[i]);

		if (c == NULL ||
			!bf_source_ids_have(is_range ? b.for_ranges : b.for_lists, (uint32_t) c->attnum))
			return BF_OK;
	}
	if (is_range)
		return put_range(key, bound->values + strlen(RANGE_BEGIN), out, err);
	return begins(bound->values, LIST_BEGIN)
			   ? put_list(key, bound->values + strlen(LIST_BEGIN), out, err)
			   : BF_OK;
}

BfStatus
bf_leaf_sql(BfSourcePartitions b, const BfSourceLeaf *leaf, BfSourceIds together, BfBuffer *out,
			BfError *err)
{
	const size_t start = out->len;

	for (int32_t i = 0; i < leaf->n_bounds; i++)
	{
		const size_t above = out->len;
		size_t level;

		BF_TRY(bf_text_put(out, i > 0 ? " AND " : "", err));
		level = out->len;
		BF_TRY(put_level(b, &leaf->bounds[i], out, err));
		if (out->len == level)
		{
			out->len = i > 0 && has_siblings(b.shape, leaf, i, together) ? above : start;
			break;
		}
	}
	return BF_OK;
}

BfStatus
bf_leaves_sql(BfSourcePartitions b, BfSourceIds leaves, BfBuffer *out, BfError *err)
{
	const size_t start = out->len;

	for (int32_t i = 0; i < b.shape->n_leaves; i++)
	{
		size_t own;

		if (!bf_source_ids_have(leaves, b.shape->leaves[i].relid))
			continue;
		BF_TRY(bf_text_put(out, out->len > start ? " OR " : "", err));
		own = out->len;
		BF_TRY(bf_leaf_sql(b, &b.shape->leaves[i], leaves, out, err));
		if (out->len == own)
		{
			out->len = start;
			return BF_OK;
		}
	}
	return out->len == start ? bf_text_put(out, "false", err) : BF_OK;
}

/* ---- stored conditions ---- */

const BfSourceColumn *
bf_bound_column(const BfSourceShape *shape, const char *at, const char **behind)
{
	int64_t attnum = 0;
	const char *end =
		at + 1 + bf_ascii_number(at + 1, strspn(at + 1, "0123456789"), INT16_MAX, &attnum);

	*behind = end + (*end != '\0');
	return bf_shape_column(shape, (int32_t) attnum);
}

BfStatus
bf_bounds_renumber(const char *condition, const BfSourceShape *old, const BfSourceShape *now,
				   BfBuffer *out, BfError *err)
{
	const size_t start = out->len;

	for (const char *at; (at = strchr(condition, BF_BOUND_COLUMN_BEGIN)) != NULL;)
	{
		const BfSourceColumn *was;
		const BfSourceColumn *c;

		BF_TRY(bf_buffer_append(out, condition, (size_t) (at - condition), err));
		was = bf_bound_column(old, at, &condition);
		c = was != NULL ? bf_column_successor(old, now, was) : NULL;
		/* A rename keeps the type, and with it the meaning of the constants. */
		if (c == NULL || (strcmp(c->name, was->name) != 0 && c->typid != was->typid))
		{
			out->len = start;
			return BF_OK;
		}
		BF_TRY(bf_buffer_printf(out, err, "%c%d%c", BF_BOUND_COLUMN_BEGIN, c->attnum,
								BF_BOUND_COLUMN_END));
	}
	return bf_text_put(out, condition, err);
}

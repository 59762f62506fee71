/*
 * read/key_index/pred_values.c: see pred_values.h.
 */
#include "read/key_index/pred_values.h"

#include "base/minmax.h"
#include "read/key_index/key.h"

static int64_t
count_of_leaf(const BfPred *p, const BfPkValues *c)
{
	if (p->field != c->field || p->n_values < 1 || p->values[0].is_null ||
		!bf_pk_supports_type(p->values[0].type) ||
		bf_pk_class(p->values[0].type) != bf_pk_class(c->type))
		return BF_PK_ANY_VALUE;
	return p->kind == BF_PRED_EQ ? 1 : BF_MIN(p->n_values, BF_PK_ANY_VALUE);
}

/* How many values of the column the rows that pass may have. With `collect` they are added to it.
 */
static int64_t
values_of(const BfPred *p, BfPkValues *c, int depth, bool collect)
{
	const BfPred *best = NULL;
	int64_t n = p->kind == BF_PRED_OR || p->kind == BF_PRED_FALSE ? 0 : BF_PK_ANY_VALUE;

	if (depth > BF_PRED_DEPTH_MAX)
		return BF_PK_ANY_VALUE;
	if (p->kind == BF_PRED_EQ || p->kind == BF_PRED_IN)
	{
		n = count_of_leaf(p, c);
		for (int64_t i = 0; collect && i < n; i++)
			c->all[c->n++] = &p->values[i];
	}
	for (int32_t i = 0; i < p->n_children; i++)
	{
		int64_t of_child =
			values_of(p->children[i], c, depth + 1, collect && p->kind == BF_PRED_OR);

		if (p->kind == BF_PRED_OR)
			n = BF_MIN(n + of_child, BF_PK_ANY_VALUE);
		else if (of_child < n)
		{
			n = of_child;
			best = p->children[i];
		}
	}
	if (collect && best != NULL)
		(void) values_of(best, c, depth + 1, true);
	return n;
}

int64_t
bf_pk_count_values(const BfPred *p, const BfPkValues *column)
{
	BfPkValues c = *column;

	return values_of(p, &c, 0, false);
}

BfStatus
bf_pk_list_values(BfArena *a, const BfPred *p, BfPkValues *column, BfError *err)
{
	const int64_t n = bf_pk_count_values(p, column);

	BF_NEVER(err, n >= BF_PK_ANY_VALUE);
	column->n = 0;
	BF_NEW_RAW(a, column->all, n, err);
	(void) values_of(p, column, 0, true);
	BF_ASSERT(column->n == n);
	return BF_OK;
}

int64_t
bf_pk_count_keys(const BfPred *p, const BfSchema *schema, const int32_t *fields, int32_t n,
				 BfPkValues *columns)
{
	int64_t keys = 1;

	for (int32_t i = 0; i < n && keys < BF_PK_ANY_VALUE; i++)
	{
		int64_t values;

		columns[i] = (BfPkValues){.field = fields[i], .type = schema->fields[fields[i]].type};
		values = bf_pk_count_values(p, &columns[i]);
		keys = values == BF_PK_ANY_VALUE ? values : BF_MIN(keys * values, BF_PK_ANY_VALUE);
	}
	return keys;
}

void
bf_pk_nth_values(const BfPkValues *columns, int32_t n, int64_t number, BfValue *out)
{
	for (int32_t i = 0; i < n; i++)
	{
		BF_ASSERT(columns[i].n > 0);
		out[i] = *columns[i].all[number % columns[i].n];
		number /= columns[i].n;
	}
}

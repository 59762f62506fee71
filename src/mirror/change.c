/*
 * mirror/change.c: see change.h.
 */
#include "mirror/change.h"

#include <string.h>

void
bf_change_complete(BfPgChange *change, int32_t n)
{
	for (int32_t i = 0; change->has_new && change->old_kind != '\0' && i < n; i++)
		if (change->new[i].kind == BF_PG_VALUE_UNCHANGED && change->old[i].kind != BF_PG_VALUE_NULL)
			change->new[i] = change->old[i];
}

BfPgValue *
bf_change_arrange(const BfPgLayout *layout, const int *positions, const BfPgValue *sent,
				  int32_t n_columns, BfPgValue *values)
{
	for (int32_t i = 0; i < n_columns; i++)
		values[i].kind = BF_PG_VALUE_NULL;
	for (int32_t i = 0; i < layout->n; i++)
		if (positions[i] >= 0)
			values[positions[i]] = sent[i];
	return values;
}

bool
bf_change_keeps(const BfPgValue *old, const BfPgValue *now, BfSourceIds positions)
{
	for (int32_t i = 0; i < positions.n; i++)
	{
		const BfPgValue *a = &old[positions.all[i]];
		const BfPgValue *b = &now[positions.all[i]];

		if (a->kind != b->kind || a->kind == BF_PG_VALUE_NULL || a->kind == BF_PG_VALUE_UNCHANGED ||
			a->kind == BF_PG_VALUE_UNREADABLE || a->length != b->length ||
			memcmp(a->data, b->data, (size_t) a->length) != 0)
			return false;
	}
	return true;
}

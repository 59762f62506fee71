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
				  const BfSourceShape *shape, BfPgValue *values)
{
	for (int32_t i = 0; i < shape->n_columns; i++)
	{
		char *initial = layout->n < shape->n_columns ? shape->columns[i].initial.text : NULL;

		values[i].kind = BF_PG_VALUE_NULL;
		if (initial != NULL)
			values[i] = (BfPgValue){BF_PG_VALUE_TEXT, (int32_t) strlen(initial), initial};
	}
	for (int32_t i = 0; i < layout->n; i++)
		if (positions[i] >= 0)
			values[positions[i]] = sent[i];
	return values;
}

bool
bf_change_values_equal(const BfPgValue *old, const BfPgValue *now, BfSourceIds positions)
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

bool
bf_value_is_ascii(const BfPgValue *text)
{
	uint64_t bits = 0;
	int32_t i = 0;

	for (uint64_t word; i + (int32_t) sizeof word <= text->length; i += (int32_t) sizeof word)
	{
		memcpy(&word, text->data + i, sizeof word);
		bits |= word;
	}
	for (; i < text->length; i++)
		bits |= (uint8_t) text->data[i];
	return (bits & UINT64_C(0x8080808080808080)) == 0;
}

/*
 * exec/value/declared.c: see declared.h.
 */
#include "exec/value/declared.h"

#include "base/ascii.h"

BfType
bf_value_whole_type(BfValueFormat format, BfType stored)
{
	return format == BF_VALUES_BYTES	 ? stored
		   : format == BF_VALUES_TEXT	 ? BF_TYPE(STRING)
		   : format == BF_VALUES_INTEGER ? BF_TYPE(INT64)
										 : BF_TYPE(JSON);
}

bool
bf_value_declares(const BfSchema *members, const char *name)
{
	for (int32_t k = 0; k < members->n_fields; k++)
	{
		const BfField *f = &members->fields[k];

		for (int32_t i = -1; i < f->n_aliases; i++)
			if (bf_ascii_same(i < 0 ? f->name : f->aliases[i], name))
				return true;
	}
	return false;
}

/*
 * read/value/wants.c: the kinds of value that a column's field asks for; see internal.h.
 */
#include "read/value/internal.h"

bool
bfi_is_numeric_text(const BfField *f)
{
	return f->type.kind == BF_KIND_STRING && f->doc != NULL &&
		   strncmp(f->doc, BF_VALUE_NUMERIC, strlen(BF_VALUE_NUMERIC)) == 0;
}

bool
bfi_wants_interval(const BfField *f)
{
	return f->type.kind == BF_KIND_STRING && f->doc != NULL &&
		   strcmp(f->doc, BF_VALUE_INTERVAL) == 0;
}

bool
bf_value_wants_number(const BfField *f)
{
	return (f->type.kind >= BF_KIND_INT8 && f->type.kind <= BF_KIND_DECIMAL) ||
		   bfi_is_numeric_text(f);
}

bool
bfi_wants_time(const BfField *f)
{
	return f->type.kind >= BF_KIND_DATE && f->type.kind <= BF_KIND_TIMESTAMPTZ;
}

bool
bf_value_takes_unit(const BfField *f)
{
	return bfi_wants_time(f) || bfi_wants_interval(f);
}

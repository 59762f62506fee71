/*
 * exec/value/declared.h: the columns that a table of records declares.
 */
#ifndef BF_EXEC_VALUE_DECLARED_H
#define BF_EXEC_VALUE_DECLARED_H

#include "exec/value/format.h"
#include "vec/type.h"

/* The type of a column that has a whole key or value. The log's own field is of type `stored`. */
extern BfType bf_value_whole_type(BfValueFormat format, BfType stored);
/* Has one of the members that name, or had it once? ASCII letters match in either case. */
extern bool bf_value_declares(const BfSchema *members, const char *name);

#endif

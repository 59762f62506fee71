/*
 * vec/value_text.h: a value as the text that its SQL type reads.
 */
#ifndef BF_VEC_VALUE_TEXT_H
#define BF_VEC_VALUE_TEXT_H

#include "vec/iso.h"
#include "vec/type.h"

extern size_t bf_value_text_bytes(const BfValue *v);
/*
 * Writes the value as NUL-terminated text into a buffer of bf_value_text_bytes(v). Returns false
 * for floats, strings, and values that have no such text.
 */
extern bool bf_value_text(const BfValue *v, char *out);

#endif

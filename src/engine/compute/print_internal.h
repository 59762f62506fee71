/*
 * engine/compute/print_internal.h: prints single values as text (print_values.c), for print.c.
 */
#ifndef BF_ENGINE_COMPUTE_PRINT_INTERNAL_H
#define BF_ENGINE_COMPUTE_PRINT_INTERNAL_H

#include "engine/compute/expr.h"

/* Returns the most bytes that the expression prints for one value. */
extern size_t bfi_print_bytes_max(const BfExpr *e);
/* Prints v / 10^scale, and returns the end of the text. */
extern uint8_t *bfi_print_decimal(uint8_t *to, bf_i128 v, int32_t scale);
/*
 * Prints one row of x with the expression's function, which must not be BF_PRINT_NUMERIC. Returns
 * the end of the text, or NULL if PostgreSQL must print the value.
 */
extern uint8_t *bfi_print_value(uint8_t *to, const BfExpr *e, const BfLane *x, int32_t row);

#endif

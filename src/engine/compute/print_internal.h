/*
 * engine/compute/print_internal.h: what print_values.c offers to print.c.
 */
#ifndef BF_ENGINE_COMPUTE_PRINT_INTERNAL_H
#define BF_ENGINE_COMPUTE_PRINT_INTERNAL_H

#include "engine/compute/expr.h"

/* The room that one text of the expression needs. */
extern size_t bfi_print_bytes_max(const BfExpr *e);
/* These return the end of the text, or NULL if there is no result. */
extern uint8_t *bfi_print_decimal(uint8_t *to, bf_i128 v, int32_t scale);
/* For all functions but BF_PRINT_NUMERIC. */
extern uint8_t *bfi_print_value(uint8_t *to, const BfExpr *e, const BfLane *x, int32_t row);

#endif

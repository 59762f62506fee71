/*
 * log/internal.h: shared inside the folder.
 */
#ifndef BF_LOG_INTERNAL_H
#define BF_LOG_INTERNAL_H

#include "base/bytes.h"
#include "log/rangeset.h"

/* ---- text (rangeset.c) ---- */

/* Decimal numbers as range sets spell them: no sign, no leading zeros, at most max. */
extern BfStatus bfi_text_number(BfCursor *c, int64_t max, int64_t *out, BfError *err) BF_MUST_CHECK;

#endif

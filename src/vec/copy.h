/*
 * vec/copy.h: a batch in one block of memory, which outlives its reader's next call.
 *
 * Rows keep their places. Of bytes only those of rows that count are copied, and a dictionary only
 * where that is less.
 */
#ifndef BF_VEC_COPY_H
#define BF_VEC_COPY_H

#include "vec/batch.h"

/* SIZE_MAX: it has nested vectors, which are not copied. */
extern size_t bf_batch_copy_bytes(const BfBatch *b);
/* Into as many bytes, aligned to 16. Dictionaries get that epoch. */
extern const BfBatch *bf_batch_copy(const BfBatch *b, uint64_t epoch, void *to);

#endif

/*
 * parquet/variant_text.h: the JSON texts that stand for variants in vectors, logs and sorts.
 *
 * JSON lacks dates, times, floats, binaries and UUIDs, so a reader shows them as strings and
 * numbers (variant.h). A reader of a field with `keeps_types` gives a *tagged* value in place of
 * each, which the writer stores as it was. A tagged value is a string of the byte 0xff, which UTF-8
 * never has, and the value's binary encoding in hexadecimal digits:
 *
 *     the date 1970-01-02      "<ff>2c01000000"
 *
 * Tagged values are never stored and never reach a query.
 */
#ifndef BF_PARQUET_VARIANT_TEXT_H
#define BF_PARQUET_VARIANT_TEXT_H

#include "vec/batch.h"

#define BF_VARIANT_TAG 0xff
#define BF_VARIANT_DIGITS_MAX 38
/* Maximum nesting depth of a variant. The document itself is level 1. */
#define BF_VARIANT_DEPTH_MAX 100
/* Maximum size of the text of a new document. It bounds the memory of the flush that writes the
 * document. */
#define BF_VARIANT_BYTES_MAX (16 << 20)
#define BF_VARIANT_PATH_BYTES 200

/*
 * Checks that a JSON document can be stored exactly as a variant. The text is as jsonb prints it.
 * BF_ERR_VALUE is a number with too many digits, and BF_ERR_LIMIT a document that is too large or
 * too deep. `path` then says where, as in $."a"[2]; a long path is cut at a step.
 */
extern BfStatus
bf_variant_check(BfView text, char path[BF_VARIANT_PATH_BYTES], BfError *err) BF_MUST_CHECK;

/*
 * Sets `keeps_types` of all variants in the fields, so that readers preserve values of non-JSON
 * types. Changed fields are copies in the arena.
 */
extern BfStatus
bf_variant_keep_types(BfArena *a, BfField **fields, int32_t n, BfError *err) BF_MUST_CHECK;
/* True if a variant in this row of the field's vector contains a tagged (non-JSON) value. */
extern bool bf_variant_has_tags(const BfField *field, const BfVector *v, int32_t row);

#endif

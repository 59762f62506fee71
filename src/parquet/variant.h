/*
 * parquet/variant.h: variants as JSON text, for the files of this folder. The encoding is that of
 * VariantEncoding.md and VariantShredding.md of the Parquet format.
 *
 *   variant                            JSON
 *   null, booleans                     null, true, false
 *   integers, decimals                 numbers, exact
 *   float, double                      the shortest number that reads back; "NaN", "Infinity",
 *                                      "-Infinity"
 *   string                             string; a NUL is \u0000
 *   date, time, timestamps             "2024-02-29", "23:59:59.5", "2024-02-29T23:59:59.5" with
 *                                      +00:00 behind it when adjusted to UTC; nanoseconds all shown
 *   binary                             base64 text
 *   uuid                               "f24f9b64-81fa-49d1-b74e-8c09a6e31c56"
 *   array, object                      array, object; members in the order of their names
 */
#ifndef BF_PARQUET_VARIANT_H
#define BF_PARQUET_VARIANT_H

#include "parquet/variant_text.h"

#define BFI_VARIANT_SHORT_MAX 63

/* The first bytes of some primitives. */
#define BFI_VARIANT_NULL_HEADER (0 << 2)
#define BFI_VARIANT_TRUE_HEADER (1 << 2)
#define BFI_VARIANT_FALSE_HEADER (2 << 2)
#define BFI_VARIANT_LONG_TEXT_HEADER (16 << 2)

typedef enum BfiVariantBasic
{
	BFI_VARIANT_PRIMITIVE,
	BFI_VARIANT_SHORT_TEXT,
	BFI_VARIANT_OBJECT,
	BFI_VARIANT_ARRAY
} BfiVariantBasic;

static inline BfiVariantBasic
bfi_variant_basic(uint8_t header)
{
	return (BfiVariantBasic) (header & 3);
}

/* The dictionary of names.
 *
 *     metadata = header, u size, (size + 1) * u offset, bytes       u: offset_size bytes, LE
 *     header   = version 1 | sorted << 4 | (offset_size - 1) << 6
 */
typedef struct BfiVariantNames
{
	const uint8_t *offsets;
	const uint8_t *bytes;
	uint32_t offset_size;
	uint32_t n;
	uint32_t n_bytes;
	bool keeps_types; /* the caller wants tagged values (variant_text.h) */
} BfiVariantNames;

extern BfStatus
bfi_variant_names(BfView metadata, BfiVariantNames *out, BfError *err) BF_MUST_CHECK;

/* Appends a value's text; *used: how many of its bytes it takes. */
extern BfStatus bfi_variant_value(const BfiVariantNames *names, BfView value, int depth,
								  BfBuffer *out, size_t *used, BfError *err) BF_MUST_CHECK;

/* An object's members one by one; the value is none: BF_ERR_CORRUPT. */
typedef struct BfiVariantObject
{
	uint32_t n;
	uint32_t id_size;
	uint32_t offset_size;
	const uint8_t *ids;
	const uint8_t *offsets;
	BfView values;
} BfiVariantObject;

extern BfStatus bfi_variant_object(BfView value, BfiVariantObject *out, BfError *err) BF_MUST_CHECK;
extern BfStatus
bfi_variant_member(const BfiVariantNames *names, const BfiVariantObject *o, uint32_t i,
				   BfView *name, BfView *value, BfError *err) BF_MUST_CHECK;

/* Sets *out to the value of a member. It has no pointer if there is none, or `value` is no object.
 */
extern BfStatus bfi_variant_find(const BfiVariantNames *names, BfView value, BfView name,
								 BfView *out, BfError *err) BF_MUST_CHECK;

/* Reads a primitive or a short text, whose bytes stay where they are. Null has the kind NULL. */
extern BfStatus
bfi_variant_load(BfView value, BfValue *out, size_t *used, BfError *err) BF_MUST_CHECK;
/* The reverse: appends the encoding of a value that is not null. */
extern BfStatus bfi_variant_store(BfBuffer *out, const BfValue *v, BfError *err) BF_MUST_CHECK;

/* The same as bfi_json_value, but a value that JSON lacks is tagged if its type is to be kept. */
extern BfStatus
bfi_variant_text(BfBuffer *out, const BfValue *v, bool keeps_types, BfError *err) BF_MUST_CHECK;
/* Appends a value of a primitive type, as the table above says; not NULL. */
extern BfStatus bfi_json_value(BfBuffer *out, const BfValue *v, BfError *err) BF_MUST_CHECK;

#endif

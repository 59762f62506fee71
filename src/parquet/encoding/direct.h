/*
 * parquet/encoding/direct.h: forms of a values section in which any value is found by its number.
 *
 *     INTEGERS   i64 a lower bound, u32 a width, u32 the bytes of a value, then each value's
 *                distance from the bound in so many bits
 *     TEXTS      u32 the start of each value and the end of the last, then their bytes
 *
 * The page cache stores pages so. No file has these forms, and their bytes are trusted.
 */
#ifndef BF_PARQUET_ENCODING_DIRECT_H
#define BF_PARQUET_ENCODING_DIRECT_H

#include "parquet/encoding/encoding.h"

typedef enum BfiDirectForm
{
	BFI_DIRECT_NONE, /* the section is as the file has it */
	BFI_DIRECT_INTEGERS,
	BFI_DIRECT_TEXTS
} BfiDirectForm;

/* A section's form, and what was found out about its values. */
typedef struct BfiDirect
{
	BfiDirectForm form;
	uint32_t longest; /* of TEXTS, in bytes */
	bool are_texts;	  /* all are UTF-8 without a zero byte */
	bool are_ascii;
	bool is_of_dictionary; /* INTEGERS: they are its entries, in their form */
} BfiDirect;

typedef struct BfiDirectSource
{
	BfiPhysical physical;
	uint32_t width;
	int32_t encoding;
	int32_t n;
	BfView section;
	const BfiDictionary *integers; /* the chunk's dictionary, if its entries are such; else NULL */
} BfiDirectSource;

/* Sets *direct and *section, in `a`. It leaves both alone if no direct form is better, and after an
 * error. */
extern BfStatus bfi_direct_make(BfArena *a, const BfiDirectSource *from, BfiDirect *direct,
								BfView *section, BfError *err) BF_MUST_CHECK;
extern const BfiMethods *bfi_direct_methods(BfiDirect direct);

#endif

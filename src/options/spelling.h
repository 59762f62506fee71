/*
 * options/spelling.h: how people write the values of options, and misspell their names.
 */
#ifndef BF_OPTIONS_SPELLING_H
#define BF_OPTIONS_SPELLING_H

#include "base/bytes.h"

typedef enum BfAmountUnit
{
	BF_AMOUNT_PLAIN,
	BF_AMOUNT_SECONDS,
	BF_AMOUNT_BYTES,
	BF_AMOUNT_MEGABYTES
} BfAmountUnit;

/* Reads '300', '5 min' or '1.5GB' as a number of `unit`, which a text without a unit has too.
 * Nothing is rounded: the result is 0 unless it is a whole number from 1 to `max`. */
extern int32_t bf_spelled_amount(const char *text, BfAmountUnit unit, int32_t max);
/* Reads what SQL takes for a boolean, such as 'on', 'f' or '1'. Returns false for other texts. */
extern bool bf_spelled_bool(const char *text, bool *out);
/* Returns a list without the parentheses that SQL would have around it. */
extern BfView bf_spelled_list(const char *text);

/* Finds the name that a misspelt one is nearest to, among those that are offered. */
typedef struct BfNearest
{
	const char *typed;
	const char *name; /* borrowed; NULL: none is near */
	int distance;
} BfNearest;

/* The name is ASCII, in lower case. */
extern void bf_nearest_offer(BfNearest *n, const char *name);

#endif

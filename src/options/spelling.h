/*
 * options/spelling.h: parses amounts, booleans and lists, and suggests names for misspelt options.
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

/* Parses '300', '5 min' or '1.5GB' as a number of `unit`, which is also the default unit. Nothing
 * is rounded: the result is 0 unless it is a whole number from 1 to `max`. */
extern int32_t bf_spelled_amount(const char *text, BfAmountUnit unit, int32_t max);
/* Parses a SQL boolean, such as 'on', 'f' or '1'. Returns false for other texts. */
extern bool bf_spelled_bool(const char *text, bool *out);
/* Returns the text of a list without its enclosing parentheses, if it has any. */
extern BfView bf_spelled_list(const char *text);

/* The state of a search for the valid name that is closest to the misspelt name `typed`. */
typedef struct BfNearest
{
	const char *typed;
	const char *name; /* the best candidate so far; borrowed; NULL if none is close */
	int distance;
} BfNearest;

/* Considers a candidate, and keeps it if it is the closest so far. `name` must be lower-case
 * ASCII. */
extern void bf_nearest_offer(BfNearest *n, const char *name);

#endif

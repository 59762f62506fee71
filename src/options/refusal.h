/*
 * options/refusal.h: why a text that a user has written is refused.
 *
 * A BfError has one short text. A refusal has the three parts of a message to a user, of any
 * length, because they repeat what the user wrote. They are in the encoding of that text.
 */
#ifndef BF_OPTIONS_REFUSAL_H
#define BF_OPTIONS_REFUSAL_H

#include "base/arena.h"

typedef enum BfRefusalKind
{
	BF_REFUSED_VALUE,	/* of an option */
	BF_REFUSED_NAME,	/* the option is unknown, or out of place */
	BF_REFUSED_MISSING, /* another option is needed */
	BF_REFUSED_UNSUPPORTED,
	BF_REFUSED_ARGUMENT /* a text that is not only used as an option */
} BfRefusalKind;

typedef struct BfRefusal
{
	BfArena *arena; /* given by the caller, for the texts and for results */
	BfRefusalKind kind;
	const char *message; /* NULL: the failure is not the text's fault, and `err` has it */
	const char *detail;	 /* may be NULL, as the hint may */
	const char *hint;
	BfError err;
} BfRefusal;

/* Fills the refusal, and returns BF_ERR_VALUE unless memory is exhausted. */
extern BfStatus bf_refuse(BfRefusal *r, BfRefusalKind kind, const char *detail, const char *hint,
						  const char *fmt, ...) BF_PRINTF(5, 6) BF_MUST_CHECK;

#endif

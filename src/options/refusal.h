/*
 * options/refusal.h: the error report for an invalid option or argument.
 *
 * A BfError has one short text. A refusal has a message, a detail and a hint of any length, because
 * they quote the user's input. They are in the encoding of that input.
 */
#ifndef BF_OPTIONS_REFUSAL_H
#define BF_OPTIONS_REFUSAL_H

#include "base/arena.h"

typedef enum BfRefusalKind
{
	BF_REFUSED_VALUE,	/* the option's value is invalid */
	BF_REFUSED_NAME,	/* the option is unknown, or out of place */
	BF_REFUSED_MISSING, /* another option is needed */
	BF_REFUSED_UNSUPPORTED,
	BF_REFUSED_ARGUMENT /* an invalid value that need not come from an option */
} BfRefusalKind;

typedef struct BfRefusal
{
	BfArena *arena; /* set by the caller; holds the messages and any results */
	BfRefusalKind kind;
	/* The primary message; NULL if the input is not at fault, and `err` has the error. */
	const char *message;
	const char *detail; /* the DETAIL text; this and `hint` may be NULL */
	const char *hint;
	BfError err;
} BfRefusal;

/* Fills the refusal, and returns BF_ERR_VALUE unless memory is exhausted. */
extern BfStatus bf_refuse(BfRefusal *r, BfRefusalKind kind, const char *detail, const char *hint,
						  const char *fmt, ...) BF_PRINTF(5, 6) BF_MUST_CHECK;

#endif

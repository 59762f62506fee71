/*
 * options/refusal.c: see refusal.h.
 */
#include "options/refusal.h"

#include <stdio.h>

BfStatus
bf_refuse(BfRefusal *r, BfRefusalKind kind, const char *detail, const char *hint, const char *fmt,
		  ...)
{
	va_list args;
	size_t size;
	char *message;

	va_start(args, fmt);
	size = (size_t) vsnprintf(NULL, 0, fmt, args) + 1;
	va_end(args);
	r->message = NULL;
	BF_NEW_RAW(r->arena, message, size, &r->err);
	va_start(args, fmt);
	(void) vsnprintf(message, size, fmt, args);
	va_end(args);
	r->kind = kind;
	r->message = message;
	r->detail = detail;
	r->hint = hint;
	return BF_ERR_VALUE;
}

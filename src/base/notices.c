/*
 * base/notices.c: see notices.h.
 */
#include "base/notices.h"

#include <stdio.h>

static const char *format(BfNotices *n, const char *fmt, va_list args) BF_PRINTF(2, 0);

static const char *
format(BfNotices *n, const char *fmt, va_list args)
{
	va_list again;
	char *text;
	int len;

	va_copy(again, args);
	len = vsnprintf(NULL, 0, fmt, again);
	va_end(again);
	text = len < 0 ? NULL : bf_arena_alloc(n->arena, (size_t) len + 1);
	if (text != NULL)
		vsnprintf(text, (size_t) len + 1, fmt, args);
	n->has_failed |= text == NULL;
	return text;
}

void
bf_notice(BfNotices *n, const char *fmt, ...)
{
	BfNotice *one = bf_arena_alloc(n->arena, sizeof *one);
	va_list args;

	n->has_failed |= one == NULL;
	if (n->has_failed)
		return;
	*one = (BfNotice){.next = NULL};
	*(n->first == NULL ? &n->first : &n->last->next) = one;
	n->last = one;
	va_start(args, fmt);
	one->message = format(n, fmt, args);
	va_end(args);
}

void
bf_notice_detail(BfNotices *n, const char *fmt, ...)
{
	va_list args;

	if (n->has_failed)
		return;
	va_start(args, fmt);
	n->last->detail = format(n, fmt, args);
	va_end(args);
}

void
bf_notice_hint(BfNotices *n, const char *fmt, ...)
{
	va_list args;

	if (n->has_failed)
		return;
	va_start(args, fmt);
	n->last->hint = format(n, fmt, args);
	va_end(args);
}

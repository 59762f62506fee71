/*
 * base/notices.h: messages for a user about something that is no failure.
 *
 * The texts are in the encoding of their arguments. A failed allocation is only noted, so that the
 * caller looks once.
 */
#ifndef BF_BASE_NOTICES_H
#define BF_BASE_NOTICES_H

#include "base/arena.h"

typedef struct BfNotice
{
	struct BfNotice *next;
	const char *message;
	const char *detail; /* may be NULL, as the hint may */
	const char *hint;
} BfNotice;

/* It begins with only `arena` set. */
typedef struct BfNotices
{
	BfArena *arena;
	BfNotice *first;
	BfNotice *last;
	bool has_failed;
} BfNotices;

/* Adds a notice. The other two complete the last one. */
extern void bf_notice(BfNotices *n, const char *fmt, ...) BF_PRINTF(2, 3);
extern void bf_notice_detail(BfNotices *n, const char *fmt, ...) BF_PRINTF(2, 3);
extern void bf_notice_hint(BfNotices *n, const char *fmt, ...) BF_PRINTF(2, 3);

#endif

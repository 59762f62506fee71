/*
 * base/notices.h: messages for a user about something that is no failure.
 *
 * The texts are in the encoding of their arguments. A failed allocation is only noted, so that the
 * caller checks `has_failed` once.
 */
#ifndef BF_BASE_NOTICES_H
#define BF_BASE_NOTICES_H

#include "base/arena.h"

typedef struct BfNotice
{
	struct BfNotice *next;
	const char *message;
	const char *detail; /* the DETAIL text; may be NULL, like `hint` */
	const char *hint;
} BfNotice;

/* A list of notices. Initialize it with only `arena` set. */
typedef struct BfNotices
{
	BfArena *arena;
	BfNotice *first;
	BfNotice *last;
	bool has_failed;
} BfNotices;

/* Adds a notice. bf_notice_detail() and bf_notice_hint() complete the latest notice. */
extern void bf_notice(BfNotices *n, const char *fmt, ...) BF_PRINTF(2, 3);
extern void bf_notice_detail(BfNotices *n, const char *fmt, ...) BF_PRINTF(2, 3);
extern void bf_notice_hint(BfNotices *n, const char *fmt, ...) BF_PRINTF(2, 3);

#endif

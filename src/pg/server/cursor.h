/*
 * pg/server/cursor.h: is a statement that starts a cursor's?
 */
#ifndef BIFANG_PG_SERVER_CURSOR_H
#define BIFANG_PG_SERVER_CURSOR_H

#include "postgres.h"

#include "tcop/pquery.h"

/*
 * True during ExecutorStart() of a run whose rows can be fetched after other statements, and so
 * under other settings. The portals of EXECUTE and of the simple protocol are hidden, and the next
 * statement ends a portal without a name.
 */
static inline bool
bifang_starts_cursor(void)
{
	return ActivePortal != NULL && ActivePortal->status == PORTAL_DEFINED &&
		   ActivePortal->visible && ActivePortal->name[0] != '\0';
}

#endif

/*
 * pg/server/cursor.h: is a statement that starts a cursor's?
 */
#ifndef BIFANG_PG_SERVER_CURSOR_H
#define BIFANG_PG_SERVER_CURSOR_H

#include "postgres.h"

#include "tcop/pquery.h"

/* True during ExecutorStart() of a cursor or of a driver's portal, with or without a name. Each
 * fetch from it has its own statement_timestamp(). */
static inline bool
bifang_starts_client_portal(void)
{
	return ActivePortal != NULL && ActivePortal->status == PORTAL_DEFINED && ActivePortal->visible;
}

/*
 * True during ExecutorStart() of a run whose rows can be fetched after other statements, and so
 * under other settings. The portals of EXECUTE and of the simple protocol are hidden, and the next
 * statement ends a portal without a name.
 */
static inline bool
bifang_starts_cursor(void)
{
	return bifang_starts_client_portal() && ActivePortal->name[0] != '\0';
}

#endif

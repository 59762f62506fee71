/*
 * pg/server/activity.h: the totals of each foreign server of the cluster, in shared memory.
 *
 * They are behind the view bifang.activity, and begin at 0 when PostgreSQL starts. A database's own
 * jobs count for the server InvalidOid. A server for which no room is left is not counted.
 */
#ifndef BIFANG_PG_SERVER_ACTIVITY_H
#define BIFANG_PG_SERVER_ACTIVITY_H

#include "postgres.h"

#include "base/activity.h"
#include "store/store.h"

/* At the end of a transaction: adds its requests to the totals. */
extern void bifang_activity_count(void);

/* bf_activity_of() for a server of this database, in a transaction. */
extern BfActivity *bifang_activity_of_server(Oid serverid);
/* From now on the store's requests count for the server, at the end of each transaction. The store
 * lives as long as the process. */
extern void bifang_activity_follow(BfStore *store, Oid serverid);

/* Frees the totals of this database's dropped servers. */
extern void bifang_activity_forget_servers(void);

/* Returns all slots for totals, also the free ones. */
extern BfActivities bifang_activities(void);

#endif

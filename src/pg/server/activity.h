/*
 * pg/server/activity.h: the activity counters of each foreign server of the cluster, in shared
 * memory.
 *
 * They are behind the view bifang.activity, and begin at 0 when PostgreSQL starts. A database's own
 * jobs count for the server InvalidOid. A server for which no room is left is not counted.
 */
#ifndef BIFANG_PG_SERVER_ACTIVITY_H
#define BIFANG_PG_SERVER_ACTIVITY_H

#include "postgres.h"

#include "base/activity.h"
#include "store/store.h"

/* Adds the transaction's store requests to the shared totals. Called at the transaction's end. */
extern void bifang_activity_count(void);

/*
 * Returns the activity counters of a foreign server of this database, and claims a slot for them if
 * needed. If none is free, it returns dummy counters. Needs a transaction.
 */
extern BfActivity *bifang_activity_of_server(Oid serverid);
/*
 * Attributes the store's future requests to the foreign server, and has them counted at the end of
 * this transaction. Call it in each transaction that uses the store. The store lives as long as the
 * process.
 */
extern void bifang_activity_track_store(BfStore *store, Oid serverid);

/* Frees the totals of this database's dropped servers. */
extern void bifang_activity_forget_servers(void);

/* Returns the shared array of all servers' activity counters, including the free slots. */
extern BfActivities bifang_activities(void);

#endif

/*
 * pg/catalog/waiting_records.h: keeps a position and a full read of a fed table in agreement.
 *
 * A position counts only stored rows. A record that waits in the topic becomes a change when it is
 * ingested, so whoever has read it beside a position would count it twice. Therefore one snapshot
 * gets either a position or waiting records, whichever it asks for first: after a position it reads
 * only stored rows, and after waiting records its position is refused.
 */
#ifndef BIFANG_PG_CATALOG_WAITING_RECORDS_H
#define BIFANG_PG_CATALOG_WAITING_RECORDS_H

#include "postgres.h"

#include "utils/snapshot.h"

/* For who takes a position of the table. Raises 55000 if the snapshot has read waiting records. */
extern void bifang_waiting_records_exclude(Oid table, Snapshot snap);
/* Must a scan of the feed give no records? */
extern bool bifang_waiting_records_are_excluded(Oid feed, Snapshot snap);
/* A scan of the feed has found records that are not ingested. */
extern void bifang_waiting_records_note(Oid feed, Snapshot snap);

#endif

/*
 * pg/maintain/release_commit.h: the commit that releases ledgers (release.h).
 */
#ifndef BIFANG_PG_MAINTAIN_RELEASE_COMMIT_H
#define BIFANG_PG_MAINTAIN_RELEASE_COMMIT_H

#include "postgres.h"

#include "datatype/timestamp.h"

/* Releases the ledgers that can go now, open ones too. The caller has begun work on the table.
 * False: there was none. */
extern bool bifang_release_ledgers(Oid relid, TimestampTz started_at);

#endif

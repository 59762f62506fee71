/*
 * pg/maintain/retention.h: bifang.expire() of one table.
 */
#ifndef BIFANG_PG_MAINTAIN_RETENTION_H
#define BIFANG_PG_MAINTAIN_RETENTION_H

#include "postgres.h"

/* Expires what the worker's job would. Checks rights, and takes the locks. */
extern void bifang_expire_as_worker(Oid relid);

#endif

/*
 * pg/maintain/portion.h: how much of the log one commit, offload or optimize takes on.
 *
 * After hours without the lake, a job that took all would hold its locks for long and lose all to
 * one error. So it takes whole ledgers, oldest first, as many as fit into bifang.job_size_max and
 * at least one. A portion can end within a transaction, so neither a flush nor a worker puts one on
 * branch main.
 */
#ifndef BIFANG_PG_LAKE_PORTION_H
#define BIFANG_PG_LAKE_PORTION_H

#include "postgres.h"

#include "postmaster/bgworker.h"

#include "lake/maintain/inputs.h"
#include "pg/server/settings.h"

#define BIFANG_WORKER_PORTION_KB (1 << 20)

/* 0 = there is no limit. */
static inline int64
bifang_portion_bytes(void)
{
	if (bifang_job_kb_max < 0 && MyBgworkerEntry != NULL &&
		strcmp(MyBgworkerEntry->bgw_type, "bifang worker") == 0)
		return (int64) BIFANG_WORKER_PORTION_KB * 1024;
	return (int64) Max(bifang_job_kb_max, 0) * 1024;
}

#endif

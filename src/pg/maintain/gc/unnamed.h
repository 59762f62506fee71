/*
 * pg/maintain/gc/unnamed.h: files of a table that none of its snapshots needs.
 */
#ifndef BIFANG_PG_MAINTAIN_GC_UNNAMED_H
#define BIFANG_PG_MAINTAIN_GC_UNNAMED_H

#include "postgres.h"

#include "nodes/pg_list.h"

#include "pg/maintain/gc/commits.h"

/* In a table's directory that is ours, in the order in which they are to go; char *, palloc'd. A
 * transaction that still runs may be about to name them. */
extern List *bifang_unnamed_files(BifangFileSearch *files);

#endif

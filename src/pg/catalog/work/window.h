/*
 * pg/catalog/work/window.h: the beginning of the recovery window.
 *
 * No file has been deleted that a state of the database needed after that time. The time is the
 * value of a sequence, because a deleted file stays deleted if its transaction rolls back. The view
 * bifang.recovery_window shows it.
 */
#ifndef BIFANG_PG_CATALOG_WORK_WINDOW_H
#define BIFANG_PG_CATALOG_WORK_WINDOW_H

#include "postgres.h"

#include "datatype/timestamp.h"

/* Records that states before `time` may lose files. The caller flushes WAL before it deletes one.
 */
extern void bifang_recovery_window_advance(TimestampTz time);

#endif

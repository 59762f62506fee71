/*
 * pg/catalog/work/window.h: the start of the window for point-in-time recovery.
 *
 * Every state of the database after that time still has all its files. The time is the value of a
 * sequence, because a deleted file stays deleted if its transaction rolls back. The view
 * bifang.recovery_window shows it.
 */
#ifndef BIFANG_PG_CATALOG_WORK_WINDOW_H
#define BIFANG_PG_CATALOG_WORK_WINDOW_H

#include "postgres.h"

#include "datatype/timestamp.h"

/*
 * Moves the start of the recovery window up to `time`, because earlier states may lose files. The
 * caller flushes WAL before it deletes a file.
 */
extern void bifang_recovery_window_advance(TimestampTz time);

#endif

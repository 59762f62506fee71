/*
 * pg/admin/update/old_ownership.h: gives ownership markers to the directories of earlier releases,
 * as a superuser.
 */
#ifndef BIFANG_PG_ADMIN_UPDATE_OLD_OWNERSHIP_H
#define BIFANG_PG_ADMIN_UPDATE_OLD_OWNERSHIP_H

#include "postgres.h"

/*
 * Writes ownership markers into the directories that this database made and that its catalog names
 * or has queued for removal. Skips a directory that has a marker or cannot be reached. Returns the
 * number of markers written.
 */
extern int32 bifang_old_markers_replace(void);

#endif

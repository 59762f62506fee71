/*
 * pg/admin/update/old_ownership.h: gives ownership markers to the directories of earlier releases,
 * as a superuser.
 */
#ifndef BIFANG_PG_ADMIN_UPDATE_OLD_OWNERSHIP_H
#define BIFANG_PG_ADMIN_UPDATE_OLD_OWNERSHIP_H

#include "postgres.h"

/* Marks the directories that this database made and that its catalog names or has queued for
 * removal. A directory that has a marker, or cannot be reached, is left alone. Returns how many. */
extern int32 bifang_old_markers_replace(void);

#endif

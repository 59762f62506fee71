/*
 * pg/admin/update/old_mirrors.h: what the update to 0.5 does for the mirrors of earlier releases.
 */
#ifndef BIFANG_PG_ADMIN_UPDATE_OLD_MIRRORS_H
#define BIFANG_PG_ADMIN_UPDATE_OLD_MIRRORS_H

#include "postgres.h"

/* Gives each single mirror the rule of its release (capture/singles.h). A WARNING names those whose
 * rule 0.4 had changed, and the tables of other roles that a schema's set may have taken over. */
extern void bifang_old_mirrors_update(void);

#endif

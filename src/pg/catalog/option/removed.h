/*
 * pg/catalog/option/removed.h: the options that earlier releases stored and this one lacks.
 *
 * A database has them until its update, and so does a dump. Both lose them once
 * (pg/admin/update/old_options.c). Until then they are ignored, and nobody can set them.
 */
#ifndef BIFANG_PG_CATALOG_OPTION_REMOVED_H
#define BIFANG_PG_CATALOG_OPTION_REMOVED_H

#include "postgres.h"

#include "nodes/pg_list.h"

#include "pg/catalog/rows/release.h"

/* True if the option is one of these. */
extern bool bifang_option_is_removed(const char *name);

/* Returns the release that the option compatibility names in a list, or else `otherwise`. */
extern BifangRelease bifang_rules_in(const List *options, BifangRelease otherwise);

#endif

/*
 * pg/catalog/hidden_history.h: the option time_travel, which hides a table's deleted rows.
 */
#ifndef BIFANG_PG_CATALOG_HIDDEN_HISTORY_H
#define BIFANG_PG_CATALOG_HIDDEN_HISTORY_H

#include "postgres.h"

#include "pg/catalog/option/options.h"

/* True if the option is off for the foreign table, or for the one that writes its lake table. */
extern bool bifang_hides_history(const BifangOptions *o);

#endif

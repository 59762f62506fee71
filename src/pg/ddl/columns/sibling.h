/*
 * pg/ddl/columns/sibling.h: an automatic table follows ALTER TABLE of another foreign table of its
 * lake table, because a script that has imported that table does not know of the automatic one.
 */
#ifndef BIFANG_PG_DDL_COLUMNS_SIBLING_H
#define BIFANG_PG_DDL_COLUMNS_SIBLING_H

#include "postgres.h"

typedef struct BifangSibling BifangSibling;

/* Locks the automatic table beside `altered`, and notes the lake table's columns. Returns NULL if
 * there is none. */
extern BifangSibling *bifang_sibling_note(Oid altered, bool is_rewritten);
/* Alters the automatic table as its owner. `sibling` may be NULL. */
extern void bifang_sibling_follow(const BifangSibling *sibling);

#endif

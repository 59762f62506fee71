/*
 * pg/catalog/type_chooser.h: the role that has given a column its type; see pg/server/authors.h.
 */
#ifndef BIFANG_PG_CATALOG_TYPE_CHOOSER_H
#define BIFANG_PG_CATALOG_TYPE_CHOOSER_H

#include "postgres.h"

/*
 * Returns the role that chose a column's type: the table's owner, or the current role if there is
 * no table. Returns InvalidOid for a built-in type, and for a mirror from bifang.create_mirror(),
 * which has the types of its source.
 */
extern Oid bifang_type_chooser(Oid relid, Oid typid);

#endif

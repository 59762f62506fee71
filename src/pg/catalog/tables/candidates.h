/*
 * pg/catalog/tables/candidates.h: chooses a lake table's writer where no record names it.
 *
 * Any role can give its foreign table the options of another role's writer, except "managed". So a
 * choice among the tables of unrelated owners needs a reason, and their order is none.
 */
#ifndef BIFANG_PG_CATALOG_TABLES_CANDIDATES_H
#define BIFANG_PG_CATALOG_TABLES_CANDIDATES_H

#include "postgres.h"

#include "nodes/pg_list.h"

#include "pg/catalog/tables/tables.h"

/*
 * Chooses without regard to owners: the managed table, or else one that is not read-only. Among
 * equals, the lake table's namesake comes before the first of the list. Returns InvalidOid if none
 * shows the present rows.
 */
extern Oid bifang_likely_writer(const BifangLakeTable *row, const List *relids);

typedef struct BifangWriterChoice
{
	Oid writer;	  /* InvalidOid: there is no candidate, or there are rivals */
	List *rivals; /* the OIDs of the candidates, if nothing decides between their owners */
} BifangWriterChoice;

/*
 * Chooses the likely writer among the tables that no other owner's table puts in doubt. With
 * `trusts_name`, being the lake table's namesake is reason enough.
 */
extern BifangWriterChoice
bifang_choose_writer(const BifangLakeTable *row, const List *relids, bool trusts_name);
/* Names the rivals in a message of that level, if there are any. */
extern void
bifang_report_rivals(int elevel, const BifangLakeTable *row, const List *rivals, const char *hint);

#endif

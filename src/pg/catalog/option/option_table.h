/*
 * pg/catalog/option/option_table.h: the server's side of options/options.h: lists of DefElem,
 * roles, source types, the validator and bifang.options().
 */
#ifndef BIFANG_PG_CATALOG_OPTION_TABLE_H
#define BIFANG_PG_CATALOG_OPTION_TABLE_H

#include "postgres.h"

#include "nodes/pg_list.h"

#include "pg/catalog/option/options.h"

/* Raises unless the current user may set all of them there; `place` 0 has none. */
extern void bifang_option_check(List *options, int place);
/* Raises when one of them is of no use for tables of that format. What was set before, and what a
 * dump sets again, is let be: it does nothing there. */
extern void
bifang_option_check_format(List *options, BfOptionPlace place, const BifangFormat *format);
/* Is it an option of tables that only CSV and JSON files make use of? */
extern bool bifang_option_is_of_text(const char *name);
/* Defaults into the struct of the places; what has none is 0 or NULL. */
extern void bifang_option_defaults(int places, void *out);
/* Values of the options that the place has into its struct; those of other names are left out.
 * Pointers go to the list's own strings, or are palloc'd. */
extern void bifang_option_take(List *options, BfOptionPlace place, void *io);

#endif

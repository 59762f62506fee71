/*
 * catalogs/local/old_rows.h: the statements that give the catalog rows of version 0.1 their tables.
 *
 * pg/admin/update/old_rows.c runs them, and says which ledgers are stray. Unless said otherwise, $1
 * is the id of a table, and $2 is its uuid.
 */
#ifndef BF_CATALOGS_LOCAL_OLD_ROWS_H
#define BF_CATALOGS_LOCAL_OLD_ROWS_H

/* Gives new numbers to the table's stray ledgers below $3. */
extern const char bf_old_rows_renumber[];
/* Stores the uuid if stray ledgers have it, and no other table does. */
extern const char bf_old_rows_set_uuid[];
/* Gives the table its stray ledgers. */
extern const char bf_old_rows_link_ledgers[];
/* The tables that may have stray ledgers: id, metadata, name, and the uuid of ledgers of that name.
 */
extern const char bf_old_rows_tables[];
/* The names of tables whose ledgers have no number. */
extern const char bf_old_rows_lost_tables[];
/* Gives the remaining ledgers of each uuid a new table id. */
extern const char bf_old_rows_number_the_rest[];
/* Gives jobs their tables. */
extern const char bf_old_rows_link_jobs[];
/* Makes a server the owner of each catalog. */
extern const char bf_old_rows_give_owners[];

#endif

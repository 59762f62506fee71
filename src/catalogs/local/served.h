/*
 * catalogs/local/served.h: the statements by which the REST catalog reads and changes the
 * database's catalog.
 *
 * Unless said otherwise, $1 is the catalog's name, and $2 is a namespace.
 */
#ifndef BF_CATALOGS_LOCAL_SERVED_H
#define BF_CATALOGS_LOCAL_SERVED_H

/* The tables from $2 downward, which may be '': namespace, name and creator. */
extern const char bf_served_sql_tables[];
/* The namespaces from $2 downward that have tables or properties. */
extern const char bf_served_sql_namespaces[];
/* Has rows if the namespace has tables or other namespaces. */
extern const char bf_served_sql_members[];

/* The property that keeps a namespace that has nothing else. */
#define BF_SERVED_EXISTS_KEY "exists"

/* Adds that property. */
extern const char bf_served_sql_keep_namespace[];
/* Sets the property $3 to $4. */
extern const char bf_served_sql_set_property[];
/* The other properties: key and value. */
extern const char bf_served_sql_properties[];
/* Removes the property $3. */
extern const char bf_served_sql_drop_property[];
/* Removes all properties. */
extern const char bf_served_sql_drop_namespace[];
/* Has rows if a table, a dropped table or a ledger has the uuid $1. */
extern const char bf_served_sql_uuid[];
/* Points the table with the id $1 at the metadata file $2. */
extern const char bf_served_sql_move_pointer[];

#endif

/*
 * pg/catalog/option/options.h: the options of one object, as options/list.h describes them:
 * read, completed from the server's, and whether they may be used.
 */
#ifndef BIFANG_PG_CATALOG_OPTIONS_H
#define BIFANG_PG_CATALOG_OPTIONS_H

#include "postgres.h"

#include "access/attnum.h"
#include "nodes/pg_list.h"
#include "utils/rel.h"

#include "options/options.h"
#include "pg/catalog/option/formats.h"
#include "pg/server/roles.h"
#include "store/store.h"

/* Options of a foreign table and of its server, or of a server alone. */
typedef struct BifangOptions
{
	union
	{
		BfTableOptions values;
		struct
		{
			BF_TABLE_OPTION_PARTS(BF_OPTION_PART)
		};
	};
	/* What no row says. */
	Oid relid; /* InvalidOid when only a server's options were asked for */
	Oid serverid;
	Oid userid;			 /* whose user mapping counts; the current user */
	BfStore *store;		 /* a scan's own, which counts its requests; else NULL (store/access.h) */
	bool names_catalog;	 /* the server has option catalog_name */
	bool own_dirs;		 /* the server names directories itself */
	bool own_map;		 /* the table has a location map itself, not its server */
	bool local_only;	 /* an outside catalog is not asked for the commits of other engines */
	bool remote_catalog; /* another database has the catalog: see remote.h */
	/* Where tables are looked for that the catalog lacks: the warehouse, or the directory in the
	 * data directory for which the embedded warehouse stands. */
	const char *found_tables;
	const BifangFormat *format; /* that format_name means */
	/* The settings of time travel that count (travel.h); NULL for the session's present ones. */
	const struct BifangTravel *travel;
} BifangOptions;

typedef BfLoginOptions BifangLoginOptions;
typedef BfColumnOptions BifangColumnOptions;

/* Oids of the server's foreign tables, or of all for InvalidOid. Ascending: the order of locks and
 * messages must not depend on where VACUUM has left room. */
extern List *bifang_foreign_tables(Oid serverid);
/* Oids of the servers of this wrapper, ascending. */
extern List *bifang_servers(void);

/* Palloc'd in the current context. Raises when options contradict each other. */
extern void bifang_options_get(Oid foreigntableid, BifangOptions *out);
/* True if release 0.2 chose other files or other members of records for such a table. */
extern bool bifang_differs_in_0_2(const BifangOptions *o);
extern void bifang_server_options_get(Oid serverid, BifangOptions *out);
extern void
bifang_column_options_get(Oid foreigntableid, AttrNumber attnum, BifangColumnOptions *out);
/* Has the column the option lake_type 'literal'? False for columns of other relations. */
extern bool bifang_column_is_literal(Oid relid, AttrNumber attnum);
/* The name by which the column is looked for, in the database's encoding. */
static inline const char *
bifang_column_name(const BifangColumnOptions *o, const char *sql_name)
{
	return o->column_name != NULL ? o->column_name : sql_name;
}

/* Of the user mapping that counts for this user on the server; raises when there is none. */
extern void bifang_login_options_get(Oid userid, Oid serverid, BifangLoginOptions *out);
/* The same; where there is none, the defaults. */
extern void bifang_login_options_find(Oid userid, Oid serverid, BifangLoginOptions *out);
/* Options of IMPORT FOREIGN SCHEMA, checked, over those of the server in *io. */
extern void bifang_import_options_get(List *options, BifangOptions *io);

/* Is it a lake table of this database's catalog? Only such are written, and all of what they are is
 * decided by a snapshot. */
static inline bool
bifang_options_own(const BifangOptions *o)
{
	return o->format->lake && o->location == NULL && !o->remote_catalog;
}

/* Do the options show a lake table's present rows, and not an earlier state, a branch or changes?
 */
static inline bool
bifang_options_show_present(const BifangOptions *o)
{
	return bifang_options_own(o) && o->as_of_snapshot == NULL && o->as_of_timestamp == NULL &&
		   o->ref == NULL && o->changes_since == NULL;
}

/* Is it the local copy of a table in an outside catalog (pg/outside/README.md)? */
static inline bool
bifang_options_outside(const BifangOptions *o)
{
	return o->catalog != BF_CATALOG_LOCAL && o->location == NULL &&
		   (o->format->lake || !OidIsValid(o->relid));
}

/* Is it a lake table of the built-in catalog? Without preloading, only the others can be read. */
static inline bool
bifang_options_built_in(const BifangOptions *o)
{
	return bifang_options_own(o) && !bifang_options_outside(o);
}

/* A list without the parentheses that SQL would have around it. Palloc'd. */
extern char *bifang_spelled_list(const char *text);
/* The identifiers of such a list (char *), as SQL reads them. NIL: it is none. */
extern List *bifang_spelled_names(const char *text);

/* Is the relation a foreign table of this wrapper? */
extern bool bifang_table_is_ours(Oid relid);
/* Is it a partitioned table with such a partition, at any level? */
extern bool bifang_has_our_partition(Oid relid);

/* Raises for a table on a server that is a source of mirrors. */
extern void bifang_options_refuse_database(const BifangOptions *o);
/* Raises unless they name a table of a catalog. */
extern void bifang_options_check_named(const BifangOptions *o);

/* Do the schemas of values come from the server's registry? */
static inline bool
bifang_options_ask_registry(const BifangOptions *o)
{
	return o->schema_registry != NULL &&
		   ((bf_values_have_schemas(o->value) && o->value_framing == BF_FRAMING_CONFLUENT &&
			 o->value_schema == NULL) ||
			(bf_values_have_schemas(o->key) && o->key_framing == BF_FRAMING_CONFLUENT &&
			 o->key_schema == NULL));
}

/* The owner of the foreign table (of the server for server options) must still have the role that
 * reading (writing) the files of its explicit location, warehouse or live_dir needs; a table under
 * the default warehouse needs none. Raises 42501. */
extern void bifang_options_check_read(const BifangOptions *o);
extern void bifang_options_check_write(const BifangOptions *o);

/* ---- lists of DefElem, by the table of options/options.h ---- */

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

/* The zone of a table from before the option time_zone. */
#define BIFANG_OLD_TIME_ZONE "UTC"
/* Returns the zone of the option time_zone, or NULL if the table's format lacks the option. */
extern struct pg_tz *bifang_options_zone(const BifangOptions *o);

#endif

/*
 * pg/ddl/utility/internal.h: what the files of this folder share.
 */
#ifndef BIFANG_PG_DDL_UTILITY_INTERNAL_H
#define BIFANG_PG_DDL_UTILITY_INTERNAL_H

#include "postgres.h"

#include "pg/ddl/utility/utility.h"

/* For errors with one SQLSTATE. */
typedef struct BifangHint
{
	int code;
	const char *text; /* NULL: none */
} BifangHint;

/* command.c */

/* Runs a further statement, as a subcommand. */
extern void bifang_utility_pass_part(const BifangUtility *u, void *stmt);
extern void bifang_utility_pass_hinted(const BifangUtility *u, void *stmt, BifangHint hint);
/* An error context callback, for a BifangHint. */
extern void bifang_utility_add_hint(void *hint);
/* Runs an analyzed query, which it changes, and returns the number of its rows. */
extern uint64 bifang_utility_run(const BifangUtility *u, Query *query, DestReceiver *dest);
extern void bifang_utility_complete(const BifangUtility *u, CommandTag tag, uint64 rows);
/* The foreign table of this wrapper with that name, unlocked; InvalidOid: it is none. */
extern Oid bifang_utility_table(const RangeVar *name);
/* The first statement of the text. */
extern Node *bifang_utility_parse(const char *sql);
/* String: quoted, and with commas between them. */
extern char *bifang_utility_names(const List *names);

/* String: the columns of the table's primary key. */
extern List *bifang_utility_key_columns(Oid relid);
/* AlterTableCmd that make these columns NOT NULL. */
extern List *bifang_utility_require(const List *columns);

/* typed.c */

/* `stmt` is the statement that PostgreSQL runs. */
typedef void (*BifangStep)(const BifangUtility *u, Node *stmt, void *arg);

typedef struct BifangTyped
{
	CommandTag foreign; /* of the same statement for a foreign table, if the typed one is passed */
	BifangHint hint;
	BifangStep start;  /* after the triggers of ddl_command_start; may be NULL */
	BifangStep finish; /* when a new table is bound; may be NULL */
	void *arg;
} BifangTyped;

/* bifang_utility_pass() for DDL, with the steps inside the statement. */
extern void bifang_utility_pass_typed(const BifangUtility *u, void *stmt, BifangTyped how);
/* False without the extension's event triggers. Both steps then follow the statement. */
extern bool bifang_utility_starts_within(void);

/* Each of the following with a `Node *stmt` and a bool result is a BifangTranslation. */

/* create.c */

extern bool bifang_utility_create(const BifangUtility *u, Node *stmt);
extern bool bifang_utility_create_foreign(const BifangUtility *u, Node *stmt);
/* Is a new table with that access method, which may be NULL, a lake table? If the default is ours
 * but cannot serve, *method becomes "heap". */
extern bool bifang_utility_wants_lake(char **method, const RangeVar *name, bool is_table);
/* `fill` may be NULL. Its argument is the new table's Oid. */
extern void bifang_utility_create_lake(const BifangUtility *u, CreateStmt *stmt, BifangStep fill);
/* Returns those of WITH, SET or RESET (DefElem) that are no storage parameters of the heap. The
 * others are checked as PostgreSQL does, and named in a notice. */
extern List *bifang_utility_lake_options(const List *options, bool is_reset);

/* keys.c. A list of elements has ColumnDef and Constraint. */

#define BIFANG_UNIQUE_HINT                                                                      \
	"A lake table has one key. UNIQUE becomes that key only if the table has no other and the " \
	"columns are NOT NULL."

/* Is it a PRIMARY KEY or UNIQUE? */
extern bool bifang_utility_is_key(const void *element);
/* Takes those out of a column's definition, and returns them as constraints of the table. */
extern List *bifang_utility_take_keys(ColumnDef *column);
/* String: the columns that an element declares NOT NULL. */
extern List *bifang_utility_required(const Node *element);
/* Takes the constraint that becomes the key out of the elements. NULL: there is none. */
extern Constraint *
bifang_utility_choose_key(List **elements, const List *required, const char *table, bool has_key);
/* String: the table's columns that have no NULLs. */
extern List *bifang_utility_not_null(Oid relid);
/* The constraint that carries the key's name. `freed` is as for bifang_index_name(). */
extern Constraint *
bifang_utility_name_of_key(const Constraint *key, Oid schema, const char *table, const List *freed);
/* The option primary_key, which has the lake table's names. `relid` is InvalidOid in CREATE. */
extern char *bifang_utility_key_option(const Constraint *key, const List *elements, Oid relid);
/* Returns the key's columns that the table inherits, and so cannot declare NOT NULL. */
extern List *bifang_utility_declare_key(CreateForeignTableStmt *stmt);
/* For the first element that PostgreSQL will refuse. */
extern BifangHint bifang_utility_constraints_hint(const List *elements);

/* like.c */

/* What a copy gets once it exists. */
typedef struct BifangLiked
{
	List *comments; /* CommentStmt */
	const char *sort_order;
} BifangLiked;

/* Replaces each LIKE with columns, constraints and options. */
extern BifangLiked bifang_utility_expand_like(CreateForeignTableStmt *stmt);
/* For a LIKE that PostgreSQL expands. A heap table gets the key of a lake table, and a foreign
 * table a warning for each key. False: nothing was changed. */
extern bool bifang_utility_complete_like(CreateStmt *stmt);

/* create_as.c */

extern bool bifang_utility_create_as(const BifangUtility *u, Node *stmt);
extern bool bifang_utility_explain(const BifangUtility *u, Node *stmt);

/* tables.c */

extern bool bifang_utility_drop(const BifangUtility *u, Node *stmt);
extern bool bifang_utility_lock(const BifangUtility *u, Node *stmt);
extern bool bifang_utility_comment(const BifangUtility *u, Node *stmt);

/* index.c */

extern bool bifang_utility_index(const BifangUtility *u, Node *stmt);
extern bool bifang_utility_rename_index(const BifangUtility *u, Node *stmt);
/* REINDEX, COMMENT ON INDEX, and ALTER INDEX other than RENAME. */
extern bool bifang_utility_ignore_index(const BifangUtility *u, Node *stmt);
extern bool bifang_utility_drop_indexes(const BifangUtility *u, DropStmt *drop);

/* alter.c */

extern bool bifang_utility_alter(const BifangUtility *u, Node *stmt);
extern void bifang_utility_alter_lake(const BifangUtility *u, AlterTableStmt *alter, Oid relid,
									  BifangTyped how);

/* copy.c */

extern bool bifang_utility_copy(const BifangUtility *u, Node *stmt);

/* staging.c */

/* Runs a COPY whose file is in a store, through a temporary file. */
extern void bifang_utility_copy_staged(const BifangUtility *u, CopyStmt *stmt);
/* Runs a COPY FROM with the rows of Parquet files, which are read with those types. */
extern void bifang_utility_copy_parquet(const BifangUtility *u, CopyStmt *stmt, TupleDesc columns);
/* Runs a query that returns a number as a COPY TO, and returns that number. */
extern uint64 bifang_utility_copy_number(const BifangUtility *u, const char *query);

#endif

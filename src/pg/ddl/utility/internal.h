/*
 * pg/ddl/utility/internal.h: private declarations for translating utility statements on lake
 * tables.
 */
#ifndef BIFANG_PG_DDL_UTILITY_INTERNAL_H
#define BIFANG_PG_DDL_UTILITY_INTERNAL_H

#include "postgres.h"

#include "utils/relcache.h"

#include "pg/catalog/option/formats.h"
#include "pg/ddl/utility/utility.h"

/* A hint to add to the errors that have the SQLSTATE `code`. */
typedef struct BifangHint
{
	int code;
	const char *text; /* the hint's text; NULL adds no hint */
} BifangHint;

/* Running statements, and helpers to build them. See command.c. */

/* Runs a further statement, as a subcommand. */
extern void bifang_utility_pass_part(const BifangUtility *u, void *stmt);
extern void bifang_utility_pass_hinted(const BifangUtility *u, void *stmt, BifangHint hint);
/* An error context callback that adds a BifangHint to a matching error. */
extern void bifang_utility_add_hint(void *hint);
/* Runs an analyzed query, which it changes, and returns the number of its rows. */
extern uint64 bifang_utility_run(const BifangUtility *u, Query *query, DestReceiver *dest);
/* Runs a plan as the next command, and returns the number of its rows. */
extern uint64 bifang_utility_execute(const BifangUtility *u, PlannedStmt *plan, DestReceiver *dest);
extern void bifang_utility_complete(const BifangUtility *u, CommandTag tag, uint64 rows);
/* Looks up a foreign table of this wrapper without locking it. InvalidOid if there is none. */
extern Oid bifang_utility_table(const RangeVar *name);
/* Carries out a DROP TABLE of our tables from its event trigger, because it has loaded the library
 * and so has missed the hook. */
extern void bifang_utility_drop_within(DropStmt *drop);

/* Returns the raw parse tree of the first statement in the text. */
extern Node *bifang_utility_parse(const char *sql);
/* Joins a list of String nodes into comma-separated, quoted identifiers. */
extern char *bifang_utility_names(const List *names);

/* Returns the names (String) of the columns of the table's primary key. */
extern List *bifang_utility_key_columns(Oid relid);
/* Returns a SET NOT NULL subcommand (AlterTableCmd) for each of the columns. */
extern List *bifang_utility_require(const List *columns);

/* Extra steps within a DDL statement. See typed.c. */

/* A callback that runs within a DDL statement. `stmt` is the statement that PostgreSQL runs. */
typedef void (*BifangStep)(const BifangUtility *u, Node *stmt, void *arg);

/* Extra work to do within a DDL statement; see bifang_utility_pass_with_steps(). */
typedef struct BifangDdlSteps
{
	/* the tag of the statement's FOREIGN TABLE form, if the user's own form is the one that runs */
	CommandTag foreign;
	BifangHint hint;
	BifangStep start;  /* runs after the triggers of ddl_command_start; may be NULL */
	BifangStep finish; /* runs once a new table is bound to its lake table; may be NULL */
	void *arg;
} BifangDdlSteps;

/*
 * Passes DDL to the next ProcessUtility hook, and calls the callbacks of `how` within the
 * statement.
 */
extern void bifang_utility_pass_with_steps(const BifangUtility *u, void *stmt, BifangDdlSteps how);
/*
 * True if the extension's event triggers fire, so that the callbacks of a BifangDdlSteps run within
 * the statement. Otherwise they run after it.
 */
extern bool bifang_utility_starts_within(void);
/* Runs the steps of a translated statement in an event trigger. Returns false for any other
 * statement. */
extern bool bifang_utility_follow_typed(FunctionCallInfo fcinfo);

/* Each function below that takes a `Node *stmt` and returns bool is a BifangTranslation. */

/* CREATE TABLE and CREATE FOREIGN TABLE. See create.c. */

extern bool bifang_utility_create(const BifangUtility *u, Node *stmt);
extern bool bifang_utility_create_foreign(const BifangUtility *u, Node *stmt);
/*
 * True if a new relation with this access method (NULL for the default) is to be a lake table. If
 * the default is ours but cannot serve, as for a temporary table, *method becomes "heap".
 */
extern bool bifang_utility_wants_lake(char **method, const RangeVar *name, bool is_table);
/*
 * Runs a CREATE TABLE as the CREATE FOREIGN TABLE of a lake table. `fill`, unless NULL, loads the
 * rows; its argument is the new table's Oid.
 */
extern void bifang_utility_create_lake(const BifangUtility *u, CreateStmt *stmt, BifangStep fill);
/*
 * Returns the options (DefElem) of WITH, SET or RESET without the heap's storage parameters. Those
 * parameters are checked as PostgreSQL does, and named in a notice.
 */
extern List *bifang_utility_lake_options(const List *options, bool is_reset);

/* PRIMARY KEY and UNIQUE. A table's `elements` are ColumnDef and Constraint nodes. See keys.c. */

#define BIFANG_UNIQUE_HINT                                                                      \
	"A lake table has one key. UNIQUE becomes that key only if the table has no other and the " \
	"columns are NOT NULL."

/* True if the node is a PRIMARY KEY or UNIQUE constraint. */
extern bool bifang_utility_is_key(const void *element);
/* Removes PRIMARY KEY and UNIQUE from a column, and returns them as table constraints. */
extern List *bifang_utility_take_keys(ColumnDef *column);
/* Returns the names (String) of the columns that a ColumnDef or Constraint makes NOT NULL. */
extern List *bifang_utility_required(const Node *element);
/* Removes from *elements the constraint that becomes the table's key, and returns it or NULL. */
extern Constraint *
bifang_utility_choose_key(List **elements, const List *required, const char *table, bool has_key);
/* Returns the names (String) of the table's NOT NULL columns. */
extern List *bifang_utility_not_null(Oid relid);
/*
 * Builds the CHECK constraint that carries the key's name. A generated name may be one of `freed`
 * (char *), which are about to be dropped.
 */
extern Constraint *
bifang_utility_name_of_key(const Constraint *key, Oid schema, const char *table, const List *freed);
/*
 * Returns the option primary_key for a constraint, with the lake table's column names. `relid` is
 * InvalidOid in CREATE.
 */
extern char *bifang_utility_key_option(const Constraint *key, const List *elements, Oid relid);
/*
 * Turns the statement's key constraint into the option primary_key. Returns the key's columns that
 * the table inherits, and so cannot declare NOT NULL.
 */
extern List *bifang_utility_declare_key(CreateForeignTableStmt *stmt);
/* Returns a hint for the first constraint that PostgreSQL will refuse on a foreign table. */
extern BifangHint bifang_utility_constraints_hint(const List *elements);

/* The LIKE clause of CREATE TABLE. See like.c. */

/* The parts of CREATE TABLE ... (LIKE ...) that are applied after the new table exists. */
typedef struct BifangLikeExtras
{
	List *comments; /* the COMMENT statements to run (CommentStmt) */
	const char *sort_order;
} BifangLikeExtras;

/* Replaces each LIKE with columns, constraints and options. */
extern BifangLikeExtras bifang_utility_expand_like(CreateForeignTableStmt *stmt);
/*
 * Adds the keys that PostgreSQL's own expansion of LIKE would miss. A heap table gets the key of a
 * lake table, and a foreign table gets a warning for each key. Returns false if no LIKE clause is
 * of either kind.
 */
extern bool bifang_utility_complete_like(CreateStmt *stmt);

/* CREATE TABLE AS. See create_as.c. */

extern bool bifang_utility_create_as(const BifangUtility *u, Node *stmt);
extern bool bifang_utility_explain(const BifangUtility *u, Node *stmt);

/* DROP, TRUNCATE, LOCK and COMMENT. See tables.c. */

extern bool bifang_utility_drop(const BifangUtility *u, Node *stmt);
extern bool bifang_utility_truncate(const BifangUtility *u, Node *stmt);
extern bool bifang_utility_lock(const BifangUtility *u, Node *stmt);
extern bool bifang_utility_comment(const BifangUtility *u, Node *stmt);

/* Statements on indexes. See index.c. */

extern bool bifang_utility_index(const BifangUtility *u, Node *stmt);
extern bool bifang_utility_rename_index(const BifangUtility *u, Node *stmt);
/* Skips REINDEX, COMMENT and ALTER (except RENAME) of a lake table's index, with a notice. */
extern bool bifang_utility_ignore_index(const BifangUtility *u, Node *stmt);
extern bool bifang_utility_drop_indexes(const BifangUtility *u, DropStmt *drop);

/* ALTER TABLE. See alter.c. */

extern bool bifang_utility_alter(const BifangUtility *u, Node *stmt);
extern bool bifang_utility_policy(const BifangUtility *u, Node *stmt);
extern void bifang_utility_alter_lake(const BifangUtility *u, AlterTableStmt *alter, Oid relid,
									  BifangDdlSteps how);

/* The COPY statement. See copy.c. */

extern bool bifang_utility_copy(const BifangUtility *u, Node *stmt);

/* COPY FROM of Parquet. See copy_parquet.c. */

/* Returns the columns that a COPY names, with the base types of domains. */
extern TupleDesc bifang_utility_copy_columns(const CopyStmt *stmt, Relation rel);
/* Returns their names as a list of SQL. */
extern char *bifang_utility_copy_names(TupleDesc columns);

/* Runs a COPY FROM of Parquet files. */
extern void bifang_utility_copy_parquet(const BifangUtility *u, const CopyStmt *stmt,
										const BifangFormat *format);

/* COPY through a temporary file. See staging.c. */

/* Runs a COPY whose file is in an object store, through a temporary file. */
extern void bifang_utility_copy_staged(const BifangUtility *u, CopyStmt *stmt);
/* Runs a COPY of a local file or of the client. Returns false, without running it, if threads
 * cannot help. See copy_csv.c. */
extern bool bifang_utility_copy_csv(const BifangUtility *u, CopyStmt *stmt);
/* Runs a query through COPY TO, and returns its result, which is a single number. */
extern uint64 bifang_utility_copy_number(const BifangUtility *u, const char *query);

/* roles.c: REASSIGN OWNED, DROP OWNED, DROP ROLE and ALTER ROLE ... RENAME. */

extern bool bifang_utility_roles(const BifangUtility *u, Node *stmt);

/* repack.c: the REPACK statement. */

extern bool bifang_utility_repack(const BifangUtility *u, Node *stmt);

/* dump_reads.c: each returns false unless the statement is one by which pg_dump reads rows. */
extern bool bifang_utility_dump_copy(const BifangUtility *u, CopyStmt *copy);
extern bool bifang_utility_dump_declare(const BifangUtility *u, Node *stmt);
extern bool bifang_utility_dump_fetch(const BifangUtility *u, Node *stmt);

#endif

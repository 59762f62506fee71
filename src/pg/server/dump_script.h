/*
 * pg/server/dump_script.h: recognizes the statements that pg_dump writes.
 *
 * PostgreSQL does not tell an extension that a dump is being restored. A dump's settings prove
 * nothing, because they outlast it in the session. So a statement must also be one that the client
 * sent, in a form that pg_dump gives it. People can write those forms too: any decision about a
 * table's rows therefore also needs the table's recorded state (pg/catalog/restoring.h).
 */
#ifndef BIFANG_PG_SERVER_DUMP_SCRIPT_H
#define BIFANG_PG_SERVER_DUMP_SCRIPT_H

#include "postgres.h"

#include "nodes/parsenodes.h"
#include "nodes/plannodes.h"

/* The parameter that marks a dump's CREATE TABLE of a lake table. Its value is the release. */
#define BIFANG_DUMPED_VERSION "bifang.dump"

typedef enum BifangDumpForm
{
	BIFANG_DUMP_NONE,
	/* DROP of one object or default, before anything is created or loaded. */
	BIFANG_DUMP_DROP,
	/*
	 * CREATE FOREIGN TABLE with the options "namespace" and "table", and with columns or pg_dump's
	 * line breaks.
	 */
	BIFANG_DUMP_CREATE_LAKE,
	BIFANG_DUMP_CREATE_FILES, /* any other CREATE FOREIGN TABLE, with pg_dump's line breaks */
	BIFANG_DUMP_CREATE_TABLE, /* CREATE TABLE with the parameter BIFANG_DUMPED_VERSION */
	BIFANG_DUMP_COLUMN,		  /* ALTER of the options or the default of one column */
	BIFANG_DUMP_ROWS,		  /* COPY FROM without options, or INSERT of VALUES */
	BIFANG_DUMP_OTHER		  /* another definition, an owner or a privilege */
} BifangDumpForm;

/* Returns which of pg_dump's statement forms the client's running statement has. */
extern BifangDumpForm bifang_dump_form(void);
/* True if the statement has the parameter BIFANG_DUMPED_VERSION. */
extern bool bifang_dump_defines_table(const CreateStmt *create);
/* Returns the table into which the client's statement loads rows as a dump does, or InvalidOid. */
extern Oid bifang_dump_target(void);
/*
 * True if the running statement loads rows as a dump does (BIFANG_DUMP_ROWS), into this table or
 * into a table of which it is a partition.
 */
extern bool bifang_dump_loads(Oid relid);
/*
 * True if the running statement is a dump's DROP FOREIGN TABLE. A dump of heap tables writes DROP
 * TABLE.
 */
extern bool bifang_dump_drops_foreign_table(void);
/* True if the running statement is like the TRUNCATE that a job of pg_restore sends before rows. */
extern bool bifang_dump_truncates(void);
/* Returns the sequence if the statement is a dump's call of setval(), and else InvalidOid. */
extern Oid bifang_dump_sequence(const PlannedStmt *stmt);
/*
 * Tracks where the initial DROP statements of pg_dump --clean end. Called when a statement starts.
 * It reads no catalog.
 */
extern void bifang_dump_follow(const PlannedStmt *stmt);

/* True if the session's application_name is `program`, such as "pg_dump". */
extern bool bifang_client_is(const char *program);
/* True in a transaction with the settings of pg_dump's, whatever its application_name is. */
extern bool bifang_is_dumping(void);

#endif

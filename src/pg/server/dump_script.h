/*
 * pg/server/dump_script.h: recognizes the statements that pg_dump writes.
 *
 * PostgreSQL does not tell an extension that a dump is being restored. A dump's settings prove
 * nothing, because they outlast it in the session. So a statement must also be one that the client
 * sent, in a form that pg_dump gives it. People can write those forms too: whatever concerns a
 * table's rows therefore also needs the table's recorded state (pg/catalog/restoring.h).
 */
#ifndef BIFANG_PG_SERVER_DUMP_SCRIPT_H
#define BIFANG_PG_SERVER_DUMP_SCRIPT_H

#include "postgres.h"

#include "nodes/plannodes.h"

typedef enum BifangDumpForm
{
	BIFANG_DUMP_NONE,
	BIFANG_DUMP_DROP,		  /* of one object or default, before anything is created or loaded */
	BIFANG_DUMP_CREATE_LAKE,  /* CREATE FOREIGN TABLE with columns, "namespace" and "table" */
	BIFANG_DUMP_CREATE_FILES, /* another one, with pg_dump's line breaks */
	BIFANG_DUMP_COLUMN,		  /* the options or the default of one column */
	BIFANG_DUMP_ROWS,		  /* COPY FROM without options, or INSERT of VALUES */
	BIFANG_DUMP_OTHER		  /* another definition, an owner or a privilege */
} BifangDumpForm;

/* The form of the client's running statement. */
extern BifangDumpForm bifang_dump_form(void);
/* Is that form BIFANG_DUMP_ROWS, for this table or for one of which it is a partition? */
extern bool bifang_dump_loads(Oid relid);
/* Is that form BIFANG_DUMP_DROP, of a foreign table? A dump of heap tables writes DROP TABLE. */
extern bool bifang_dump_drops_foreign_table(void);
/* The sequence that the statement sets as a dump does, or InvalidOid. */
extern Oid bifang_dump_sequence(const PlannedStmt *stmt);
/* Called when a statement starts, to see where the drops of --clean end. It reads no catalog. */
extern void bifang_dump_follow(const PlannedStmt *stmt);

/* Does the client give that name, such as "pg_dump"? */
extern bool bifang_client_is(const char *program);

#endif

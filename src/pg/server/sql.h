/*
 * pg/server/sql.h: statements that mirrors run, and the settings that they run under.
 */
#ifndef BIFANG_PG_SERVER_SQL_H
#define BIFANG_PG_SERVER_SQL_H

#include "postgres.h"

/* Runs a statement and returns the number of rows that it processed. */
extern uint64 bifang_capture_execute(const char *sql);
extern char *bifang_qualified_name(Oid relid);
/* Changes a setting until the current GUC nest level ends. */
extern void bifang_capture_set(const char *setting, const char *value);

/*
 * Sets the settings that text output and name look-ups depend on to fixed values, until the current
 * GUC nest level ends.
 */
extern void bifang_capture_fix_settings(void);

/* The value that a setting has while generated statements run. */
typedef struct BifangFixedSetting
{
	const char *name;
	const char *value;
	bool here;	/* applies to statements in this server */
	bool there; /* applies to connections to another server */
} BifangFixedSetting;

/* The settings of generated statements. The list ends with a row whose name is NULL. */
extern const BifangFixedSetting bifang_fixed_settings[];

#endif

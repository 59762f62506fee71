/*
 * pg/admin/dump/internal.h: what the answers to pg_dump's queries share.
 */
#ifndef BIFANG_PG_ADMIN_DUMP_INTERNAL_H
#define BIFANG_PG_ADMIN_DUMP_INTERNAL_H

#include "postgres.h"

#include "nodes/parsenodes.h"

#include "pg/catalog/tables/tables.h"

/* The OIDs that the patterns of pg_dump's options match, in the transaction's memory. */
typedef struct BifangDumpPatterns
{
	List *servers; /* --include-foreign-data */
	List *schemas;
	List *tables;
} BifangDumpPatterns;

/* patterns.c: adds the query's result if it is that of a pattern. */
extern void bifang_dump_follow_pattern(Query *query, BifangDumpPatterns *patterns);
/* False if the dump has only chosen tables, or chosen schemas of which none has this name. */
extern bool bifang_dump_has_namespace(const BifangDumpPatterns *patterns, const char *ns);

typedef struct BifangDumpedLake
{
	BifangLakeTable row;
	Oid writer;	   /* InvalidOid: none */
	bool has_rows; /* the dump has its rows, and else its catalog rows */
	bool has_both; /* it has the rows beside the catalog rows; has_rows is false */
	/* OIDs: the catalog rows are dumped with any of these foreign tables; InvalidOid: always */
	List *goes_with;
} BifangDumpedLake;

/* survey.c: returns all lake tables (BifangDumpedLake *) that the dump's snapshot has. */
extern List *bifang_dump_survey(const BifangDumpPatterns *patterns);

/*
 * definition.c: returns the parameters of the foreign table's CREATE TABLE, as the text of an array
 * like pg_class.reloptions. Returns NULL if it stays a foreign table. If the lake table cannot be
 * read, *error says why, and the parameters are incomplete.
 */
extern char *bifang_dump_definition(Oid relid, const List *survey, ErrorData **error);

/* config.c: the texts of the arrays that stand for pg_extension.extconfig and extcondition. */
typedef struct BifangDumpConfig
{
	const char *tables;
	const char *conditions;
} BifangDumpConfig;

extern BifangDumpConfig bifang_dump_config(const List *survey);

/* Returns a list of C strings as the text of an array. */
extern char *bifang_dump_array(const List *texts);

#endif

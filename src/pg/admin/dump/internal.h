/*
 * pg/admin/dump/internal.h: what the answers to pg_dump's queries share.
 */
#ifndef BIFANG_PG_ADMIN_DUMP_INTERNAL_H
#define BIFANG_PG_ADMIN_DUMP_INTERNAL_H

#include "postgres.h"

#include "nodes/pg_list.h"

#include "pg/catalog/tables/tables.h"

typedef struct BifangDumpedLake
{
	BifangLakeTable row;
	Oid writer;	   /* InvalidOid: none */
	bool has_rows; /* the dump has its rows, and else its catalog rows */
} BifangDumpedLake;

/* survey.c: returns all lake tables (BifangDumpedLake *) that the dump's snapshot has. */
extern List *bifang_dump_survey(void);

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

/*
 * pg/ddl/columns/retype.h: ALTER COLUMN ... TYPE.
 *
 * The stored values stay if reading them as the new type gives what a cast would have made of them,
 * or an error. Otherwise the rows are written again (rewrite.h), into a new field if Iceberg cannot
 * change the old one. A string keeps its stored spelling, such as '1e3' in a numeric, until a type
 * would show that. A managed table is then written again, as after each change that is not on the
 * list of safe ones (bf_definition_safe_change).
 */
#ifndef BIFANG_PG_DDL_COLUMNS_RETYPE_H
#define BIFANG_PG_DDL_COLUMNS_RETYPE_H

#include "postgres.h"

#include "iceberg/commit/change_list.h"
#include "pg/ddl/columns/noted.h"
#include "pg/table/table.h"

extern BfIceRetyping bifang_retyping(const BfField *field, const BifangNotedColumn *now);
/* Why the values of a field that takes the new type cannot stay, as a sentence; NULL: they can. */
extern const char *bifang_retype_obstacle(const BifangTable *t, const BifangNotedColumn *before,
										  const BifangNotedColumn *now);

/* When a command starts: begins the rewrite of each BifangNotedColumns that needs one. PostgreSQL
 * refuses USING on foreign tables, so that is taken out of the command. */
extern void bifang_retype_begin(Node *command, const List *tables);
/* When it ends without such a rewrite: a TargetEntry with the cast's value for each column of a
 * managed table that now shows stored text in another spelling. */
extern List *
bifang_retype_respellings(const BifangNotedColumns *table, const BifangNotedColumns *after);

/* What replaced fields can have again only when all files have them. */
typedef struct BifangReplaced
{
	int32 *required; /* field ids */
	int32 n_required;
	const char *key; /* as for the option primary_key; NULL: the key has stayed */
} BifangReplaced;

/* When it ends, for a table whose rewrite has deleted the rows: replaces the fields that do not fit
 * their new types, and changes `before` as if they always had those. */
extern BifangReplaced bifang_retype_fields(BifangNotedColumns *before);
/* After the rewrite. */
extern void bifang_retype_end(Oid relid, BifangReplaced *replaced);

#endif

/*
 * pg/ddl/columns/retype.h: applies ALTER COLUMN ... TYPE to a lake table.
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

/* Compares an Iceberg field with the field that the column's new type would get. */
extern BfIceRetyping bifang_retyping(const BfField *field, const BifangNotedColumn *now);
/*
 * Returns a sentence on why the stored values cannot be read as the new type, or NULL if they can.
 */
extern const char *bifang_retype_obstacle(const BifangTable *t, const BifangNotedColumn *before,
										  const BifangNotedColumn *now);

/*
 * Begins a rewrite of each table (BifangNotedColumns) whose type changes need one, at the start of
 * a command. Removes USING from the command, because PostgreSQL refuses it on foreign tables.
 */
extern void bifang_retype_begin(Node *command, const List *tables);
/*
 * Finds the retyped columns of a managed table whose stored strings read differently from the
 * cast's result, such as '1e3' after numeric became text. Returns a TargetEntry with the correct
 * value for each. Call it at the end of a command that began no rewrite.
 */
extern List *
bifang_retype_respellings(const BifangNotedColumns *table, const BifangNotedColumns *after);

/* The constraints to restore on replaced Iceberg fields, once all data files have those fields. */
typedef struct BifangReplaced
{
	int32 *required; /* ids of the fields that become required again */
	int32 n_required;
	const char *key; /* the primary key to restore, as option text; NULL: it has stayed */
} BifangReplaced;

/*
 * Replaces the Iceberg fields that cannot take their columns' new types, and updates `before` to
 * match. Call it at the end of the command, after the rewrite has deleted the rows.
 */
extern BifangReplaced bifang_retype_fields(BifangNotedColumns *before);
/* Restores NOT NULL and the primary key on the replaced fields, after the rows are rewritten. */
extern void bifang_retype_end(Oid relid, BifangReplaced *replaced);

#endif

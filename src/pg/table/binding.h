/*
 * pg/table/binding.h: what a foreign table stands for, to a statement that writes it.
 *
 * Finding that out takes longer than inserting a row, so a backend keeps the bindings of the tables
 * that it wrote last. One is used again while nothing that it was made of has changed:
 *
 *   options, columns, types           the server tells (server/cache.h)
 *   role, bifang.log_storage          compared
 *   whose catalog it is, the pointer  read again, the pointer under the table's lock
 *
 * Rights are looked at each time.
 */
#ifndef BIFANG_PG_TABLE_BINDING_H
#define BIFANG_PG_TABLE_BINDING_H

#include "postgres.h"

#include "pg/convert/in.h"
#include "pg/table/table.h"

typedef struct BifangBinding
{
	BifangTable table;
	BifangTarget target;
	int n_cols;
	BifangColumnIn *cols; /* in the order of the lake's schema; NULL = not asked for */
	int n_meta;
	AttrNumber *meta; /* columns that are facts about rows: nothing can be stored there */
	struct BifangBuffer **spare; /* write/modify.h: where a statement leaves its own */
} BifangBinding;

/* With the lake table locked for writing; borrowed: it lives as long as the current memory context.
 * Raises when the table can't be written, `verb` being what was wanted. */
extern const BifangBinding *bifang_binding(Relation rel, const char *verb, bool columns);
/* Why a row that is read under the snapshot cannot replace the stored one, as a sentence. NULL: it
 * has all values. A binding that has only its `table` will do. */
extern const char *bifang_binding_loss(const BifangBinding *b, Relation rel, Snapshot snap);
/* For a statement that replaces a row which is newer than its binding. Returns the table's newest
 * state, and raises 40001 if that has a new column, in which the row may have a value. */
extern const BfIceTable *bifang_binding_check_newest(const BifangBinding *b);
/* Is the column of a lake table a jsonb that is stored as a variant, with or without the option
 * lake_type? */
extern bool bifang_column_is_variant(Form_pg_attribute att, Snapshot snap);
/* The dimensions of an array column as they are stored. A dump declares only one. */
extern int bifang_column_dimensions(Form_pg_attribute att, Snapshot snap);
/* Do its options name a table of this database's catalog? */
extern bool bifang_binding_is_own(Relation rel);

/* The position in the schema of the field that a foreign table's column is bound to. Returns -1 if
 * there is none, also for dropped columns and metadata columns. */
extern int32 bifang_column_field(const BfSchema *schema, Form_pg_attribute att);

#endif

/*
 * pg/convert/declared.h: the PostgreSQL types that a lake table's columns were declared with.
 *
 * Several PostgreSQL types are stored as one Iceberg type: text, jsonb and numeric are all strings.
 * If IMPORT would choose another type for a column, the declared type is recorded in a table
 * property:
 *
 *     bifang.declared-type.<field id> = jsonb
 *
 * With the option lake_type 'literal', that word stands before the type.
 *
 * Anyone who can write the metadata can change the property. It is therefore used only if it names
 * a type that the current user may use and that is stored as the field's current type.
 */
#ifndef BIFANG_PG_CONVERT_DECLARED_H
#define BIFANG_PG_CONVERT_DECLARED_H

#include "postgres.h"

#include "iceberg/table/table.h"
#include "options/words.h"

extern char *bifang_declared_key(int32 field_id);
/*
 * Returns the value of the field's declared-type property in UTF-8, or NULL if the field needs no
 * property.
 */
extern char *bifang_declared_value(const BfField *field, Oid typid, int32 typmod, bool is_literal);
/*
 * Returns the field's declared PostgreSQL type as SQL, or NULL if no usable type is recorded. Sets
 * *lake_type to the value that the column's option lake_type needs, even if it returns NULL.
 */
extern char *
bifang_declared_type(const BfIceMetadata *m, const BfField *field, BfLakeType *lake_type);
/* Returns a type as SQL, with a pair of brackets for each dimension of an array. */
extern char *bifang_type_sql(Oid typid, int32 typmod, int n_dims);

#endif

/*
 * pg/convert/typemap.h: column types, one table for IMPORT, CREATE, INSERT and the scan.
 *
 * A row of the table in typemap.c pairs a BfKind with the PostgreSQL type that IMPORT
 * declares, and says which other types a user may declare for it instead. What the scan can read
 * as what is finer than that and stands in out.h.
 */
#ifndef BIFANG_PG_CONVERT_TYPEMAP_H
#define BIFANG_PG_CONVERT_TYPEMAP_H

#include "postgres.h"

#include "options/words.h"
#include "vec/type.h"

/* The type that IMPORT declares for a column: nested ones are arrays where the elements are no
 * nested ones themselves, else jsonb. false: no type for it. */
extern bool bifang_type_default(const BfField *field, Oid *typid, int32 *typmod);
/* Sets type and children (palloc'd, without ids) to what a column of this PostgreSQL type is stored
 * as; domains count as their base type, arrays have as many dimensions as were declared. Raises,
 * naming field->name, when it cannot be stored. */
extern void bifang_type_stored(Oid typid, int32 typmod, int n_dims, BfField *field);
/* The same for a column with the option lake_type. */
extern void
bifang_type_stored_as(BfLakeType lake_type, Oid typid, int32 typmod, int n_dims, BfField *field);
/* The same as bifang_type_stored, but it returns why the type cannot be stored, or NULL. */
extern const char *bifang_type_try_stored(Oid typid, int32 typmod, int n_dims, BfField *field);
/* The same for a member of records, which can have only a few of the literal types. */
extern const char *bifang_type_try_member(Oid typid, int32 typmod, int n_dims, BfField *field);
/* The same, but no part of the type may be literal. */
extern const char *bifang_type_try_native(Oid typid, int32 typmod, int n_dims, BfField *field);
/* Is it a type that Iceberg lacks, and that is stored as its text (literal.h)? Not for domains. */
extern bool bifang_type_is_literal(Oid base);
/* Is it a type that is stored as its text only with the option lake_type 'literal'? */
extern bool bifang_type_has_own_field(Oid typid);
/* Zeroed and palloc'd, on the 16 bytes that their values want. */
extern BfField *bifang_fields_new(int n);
/* Can a table's column be written from a foreign table's column declared so? */
extern bool bifang_type_can_write(BfType t, Oid typid, int32 typmod);

/* "timestamptz" in the lake's words, palloc'd; and numeric(12,2) in PostgreSQL's. */
extern char *bifang_type_text(BfType t);
extern char *bifang_pg_type_text(Oid typid, int32 typmod);

#endif

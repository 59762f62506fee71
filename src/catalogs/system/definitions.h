/*
 * catalogs/system/definitions.h: queries that print parts of a table's definition from PostgreSQL's
 * system catalogs, and queries by which DDL tests a table's rows.
 *
 * $1 is the table's oid. The caller's search path decides which names are qualified.
 */
#ifndef BF_CATALOGS_SYSTEM_DEFINITIONS_H
#define BF_CATALOGS_SYSTEM_DEFINITIONS_H

#include <stdbool.h>

/* The objects that depend on a partition. All but the partition's own parts, its indexes,
 * statistics and the parent's triggers. */
extern const char bf_definition_dependents[];

/* Actions of ALTER TABLE for a partition's triggers whose states are their own. ATTACH gives the
 * triggers the state that they have on the parent. */
extern const char bf_definition_trigger_states[];
/* The columns of the primary key, as a list of SQL. */
extern const char bf_definition_key_columns[];
/* FULL, NOTHING, or else NULL. */
extern const char bf_definition_replica_identity[];
/* For each index of a partitioned table, what follows the table's name in CREATE INDEX. */
extern const char bf_definition_indexes[];
/* The views, triggers, policies and functions that use column $2. Both arguments are texts. */
extern const char bf_definition_column_users[];
/* Has a row if a field of type $1 that is read as type $2 gives what their cast gives, or an error.
 * The types are base types, or the elements of arrays that are cast one by one. $3 is an array of
 * their modifiers, but the caller must look for values that those cut or round. All arguments are
 * texts. $4 says what the field is:
 *
 *     string   a string for both types
 *     nested   a struct, a map or a list, which is read as a whole
 *     deeper   lists of another primitive type, with more levels than the new type has dimensions
 *     own      any other field that a new column of type $2 would get
 */
extern const char bf_definition_safe_change[];
/* The OPTIONS clause for the JSON object in the text $1, without its members that are null. */
extern const char bf_definition_options[];

/* Is it the name of a heap table's storage parameter, in any version of PostgreSQL? */
extern bool bf_is_storage_parameter(const char *name);

/* What PostgreSQL allows above no foreign table. Each query names one such thing of the parent $1.
 */
typedef struct BfObstacle
{
	const char *query;
	const char *kind;
	const char *hint;
} BfObstacle;

/* It ends with a row whose query is NULL. */
extern const BfObstacle bf_definition_obstacles[];

/* A format for the elements of CREATE TABLE that LIKE stands for. Its arguments are 0 to leave out
 * defaults, generated columns, identities and checks. A regclass constant becomes a number, because
 * the new table or its sequence may hide the name before the constant is read. */
#define BF_DEFINITION_ELEMENTS                                                                     \
	"WITH o (rel, defaults, generated, identities, checks)"                                        \
	" AS (VALUES ($1, %u > 0, %u > 0, %u > 0, %u > 0))"                                            \
	" SELECT concat(string_agg((SELECT string_agg(coalesce("                                       \
	"  quote_literal(to_regclass(replace(m[2], $$''$$, $$'$$))::oid) || m[3], m[1]),"              \
	"  '' ORDER BY n)"                                                                             \
	"  FROM regexp_matches(element, $$('((?:[^']|'')*)'(::(?:pg_catalog[.])?regclass)"             \
	"(?![a-z0-9_.[])|'(?:[^']|'')*'|\"[^\"]*\"|[^'\"]+)$$, 'g') WITH ORDINALITY token (m, n)),"    \
	" ', ' ORDER BY attnum, element)) FROM o, LATERAL ("                                           \
	" SELECT attnum, concat_ws(' ', quote_ident(attname),"                                         \
	"  format_type(atttypid, atttypmod) || repeat('[]', attndims - 1),"                            \
	"  'COLLATE ' || nullif(attcollation, typcollation)::regcollation,"                            \
	"  CASE WHEN attnotnull THEN 'NOT NULL' END, CASE"                                             \
	"  WHEN attgenerated = '' AND attidentity = '' AND defaults THEN 'DEFAULT (' || e || ')'"      \
	"  WHEN attgenerated <> '' AND generated THEN 'GENERATED ALWAYS AS (' || e || ')'"             \
	"   || CASE attgenerated WHEN 's' THEN ' STORED' ELSE ' VIRTUAL' END"                          \
	"  WHEN attidentity <> '' AND identities THEN 'GENERATED '"                                    \
	"   || CASE attidentity WHEN 'a' THEN 'ALWAYS' ELSE 'BY DEFAULT' END || ' AS IDENTITY' || ("   \
	"   SELECT format(' (START %%s INCREMENT %%s MINVALUE %%s MAXVALUE %%s CACHE %%s %%s "         \
	"CYCLE)', seqstart,"                                                                           \
	"    seqincrement, seqmin, seqmax, seqcache, CASE WHEN NOT seqcycle THEN 'NO' END)"            \
	"   FROM pg_sequence JOIN pg_depend ON classid = 'pg_class'::regclass AND objid = seqrelid"    \
	"   WHERE (refobjid, refobjsubid, deptype) = (rel, attnum, 'i')) END)"                         \
	" FROM pg_attribute JOIN pg_type t ON t.oid = atttypid"                                        \
	" LEFT JOIN pg_attrdef ON (adrelid, adnum) = (attrelid, attnum), pg_get_expr(adbin, adrelid) " \
	"e"                                                                                            \
	" WHERE attrelid = rel AND attnum > 0 AND NOT attisdropped"                                    \
	" UNION ALL SELECT NULL, format('CONSTRAINT %%I %%s', conname, pg_get_constraintdef(oid))"     \
	" FROM pg_constraint WHERE conrelid = rel AND contype = 'c' AND checks) e (attnum, element)"

/* A format for the condition that more than so many of the columns are NULL. */
#define BF_DEFINITION_MORE_NULLS "WHERE pg_catalog.num_nulls(%s) OPERATOR(pg_catalog.>) %d"

/* A format for the condition that a type cuts or rounds a value. Its arguments are the column, the
 * type, the name of a like type without limits, and "[]" for an array. */
#define BF_DEFINITION_EXCEEDS                                                         \
	"WHERE %1$s::pg_catalog.text::%2$s::pg_catalog.%3$s%4$s OPERATOR(pg_catalog.<>) " \
	"%1$s::pg_catalog.text::pg_catalog.%3$s%4$s"

/* A format for a query that describes a duplicated key. Its arguments are the key and the table. */
#define BF_DEFINITION_DOUBLED_KEY                                                                  \
	"SELECT pg_catalog.format('%%s) is duplicated (duplicated keys in all: %%s)', "                \
	"pg_catalog.concat_ws(', ', %1$s), pg_catalog.count(*) OVER ()) FROM ONLY %2$s GROUP BY %1$s " \
	"HAVING pg_catalog.count(*) OPERATOR(pg_catalog.>) 1"

/* A format for the end of a query that reads a column's values, and has a row if there is one. */
#define BF_DEFINITION_HAS_VALUE \
	"HAVING pg_catalog.count(pg_catalog.pg_column_size(%s)) OPERATOR(pg_catalog.>) 0"

/* Likewise, with a row if the old type reads all values of a column, and prints one of them so that
 * the new type has another text. Its arguments are the column, the old type and the new type.
 * concat calls a type's output function, from which the cast to text may differ. */
#define BF_DEFINITION_RESPELLED                                                              \
	"HAVING pg_catalog.bool_or(pg_catalog.concat(pg_catalog.concat("                         \
	"pg_catalog.concat(%1$s)::%2$s)::%3$s) OPERATOR(pg_catalog.<>) pg_catalog.concat(%1$s) " \
	"COLLATE pg_catalog.\"C\") FILTER (WHERE %1$s IS NOT NULL)"

/* A format for the actions that add the constraints of $1. Its argument is a condition. */
#define BF_DEFINITION_CONSTRAINTS                       \
	"SELECT format('ADD CONSTRAINT %%I %%s', conname, " \
	"pg_get_constraintdef(oid)) FROM pg_constraint "    \
	"WHERE conrelid = $1 AND %s ORDER BY conname"

#endif

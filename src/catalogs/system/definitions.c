/*
 * catalogs/system/definitions.c: see definitions.h.
 */
#include "catalogs/system/definitions.h"

#include <string.h>

const char bf_definition_dependents[] =
	"SELECT pg_describe_object(classid, objid, 0) FROM pg_depend "
	"WHERE refclassid = 'pg_class'::regclass AND refobjid = $1 AND CASE classid "
	"WHEN 'pg_class'::regclass THEN NOT EXISTS "
	"(SELECT FROM pg_class c WHERE c.oid = objid AND (relkind IN ('i', 't') OR c.oid = $1)) "
	"WHEN 'pg_constraint'::regclass THEN NOT EXISTS (SELECT FROM pg_constraint c "
	"WHERE c.oid = objid AND conrelid = $1 AND contype IN ('c', 'n', 'p')) "
	"WHEN 'pg_trigger'::regclass THEN "
	"(SELECT tgparentid = 0 AND NOT tgisinternal FROM pg_trigger g WHERE g.oid = objid) "
	"ELSE classid NOT IN ('pg_attrdef'::regclass, 'pg_type'::regclass, "
	"'pg_statistic_ext'::regclass) END "
	"UNION SELECT 'unique index ' || indexrelid::regclass FROM pg_index "
	"WHERE indrelid = $1 AND indisunique AND NOT indisprimary "
	"UNION SELECT 'the deferral of constraint ' || quote_ident(conname) FROM pg_constraint "
	"WHERE conrelid = $1 AND contype = 'p' AND condeferrable "
	"UNION SELECT 'row-level security' FROM pg_class WHERE oid = $1 AND relrowsecurity ORDER BY 1";

const char bf_definition_trigger_states[] =
	"SELECT format('%s TRIGGER %I', CASE g.tgenabled WHEN 'D' THEN 'DISABLE' WHEN 'O' THEN "
	"'ENABLE' WHEN 'A' THEN 'ENABLE ALWAYS' ELSE 'ENABLE REPLICA' END, g.tgname) "
	"FROM pg_trigger g, pg_trigger p WHERE g.tgrelid = $1 AND p.oid = g.tgparentid "
	"AND p.tgenabled <> g.tgenabled AND g.tgconstraint = 0";

const char bf_definition_key_columns[] =
	"SELECT string_agg(quote_ident(attname), ', ' ORDER BY n) FROM pg_constraint, "
	"unnest(conkey) WITH ORDINALITY k (number, n), pg_attribute "
	"WHERE conrelid = $1 AND contype = 'p' AND attrelid = $1 AND attnum = number";

const char bf_definition_replica_identity[] =
	"SELECT CASE relreplident WHEN 'f' THEN 'FULL' WHEN 'n' THEN 'NOTHING' "
	"END FROM pg_class WHERE oid = $1";

const char bf_definition_indexes[] =
	"SELECT substr(pg_get_indexdef(indexrelid), length(format('CREATE INDEX %I ON ONLY %s ', "
	"relname, (pg_identify_object('pg_class'::regclass, $1, 0)).identity)) + 1) "
	"FROM pg_index, pg_class WHERE indrelid = $1 AND oid = indexrelid ORDER BY oid";

const BfObstacle bf_definition_obstacles[] = {
	{"SELECT indexrelid::regclass FROM pg_index WHERE indrelid = $1 AND "
	 "(indisunique OR indisexclusion)",
	 "a primary key or a unique index",
	 "Drop the key of the partitioned table, and add it to each partition. A partition keeps its "
	 "own primary key in the lake."},
	{"SELECT quote_ident(conname) FROM pg_constraint WHERE conrelid = $1 AND contype = 'f'",
	 "a foreign key", "Drop the constraint, and add it to each partition that stays on the heap."},
	{"SELECT quote_ident(tgname) FROM pg_trigger WHERE tgrelid = $1 AND tgconstraint <> 0 AND NOT "
	 "tgisinternal",
	 "a constraint trigger",
	 "Drop the trigger, and add it to each partition that stays on the heap."},
	{"SELECT format('%I on %s', tgname, tgrelid::regclass) FROM pg_trigger, "
	 "pg_partition_ancestors($1) WHERE tgrelid = relid AND num_nonnulls(tgoldtable, tgnewtable) > "
	 "0",
	 "a trigger with transition tables", "Replace the trigger by one that fires for each row."},
	{0}};

const char bf_definition_column_users[] =
	"SELECT pg_describe_object(classid, objid, 0) FROM pg_depend"
	" WHERE (refclassid, refobjid, refobjsubid) = ('pg_class'::regclass, $1::oid, $2::integer)"
	" AND classid = ANY ('{pg_rewrite, pg_trigger, pg_policy, pg_proc}'::regclass[]) ORDER BY 1";

const char bf_definition_safe_change[] =
	"SELECT FROM (VALUES ($1::oid::regtype, $2::oid::regtype)) AS change (was, becomes)"
	" LEFT JOIN pg_cast ON (castsource, casttarget) = (was, becomes)"
	" LEFT JOIN pg_range ON becomes IN (rngtypid, rngmultitypid)"
	" JOIN pg_type part ON part.oid = coalesce(rngsubtype, becomes)"
	" JOIN pg_proc input ON input.oid = part.typinput"
	" WHERE was = becomes AND ($3::integer[])[1] = ($3::integer[])[2] OR CASE $4 WHEN 'string' THEN"
	/* An interval with fields reads '1' as a day, or '1:2' as minutes and seconds. */
	" format_type(was, ($3::integer[])[1]) !~ '^interval [a-z]'"
	" AND (was <> becomes OR format_type(becomes, ($3::integer[])[2]) !~ '^interval [a-z]')"
	/* An array is spelled anew through its text, which must keep its NULLs. */
	" AND (current_setting('array_nulls')::boolean"
	"  OR was = ANY ('{text, varchar, json}'::regtype[]))"
	" AND (was = becomes OR was <> 'money'::regtype"
	/* The cast reads the old type's text as the new type, or its function does as much. */
	"  AND (castmethod IS DISTINCT FROM 'f' OR ARRAY[was, becomes] = '{jsonb, numeric}'::regtype[]"
	"   OR ARRAY[was, becomes] <@ '{text, varchar, bpchar, name}'::regtype[])"
	/* Every later session reads that text as this one does. */
	"  AND (input.provolatile = 'i' OR part.typtype = 'e' OR becomes = 'xml'::regtype"
	"   OR becomes = 'interval'::regtype AND current_setting('IntervalStyle') <> 'sql_standard'))"
	" WHEN 'nested' THEN was = becomes"
	"  OR was = ANY ('{text, json}'::regtype[]) AND castmethod IS DISTINCT FROM 'f'"
	"   AND becomes = ANY ('{text, json, jsonb}'::regtype[])"
	" WHEN 'deeper' THEN was = becomes"
	"  OR ARRAY[was, becomes] <@ '{int2, int4, int8, numeric}'::regtype[]"
	"  OR ARRAY[was, becomes] <@ '{float4, float8}'::regtype[]"
	"  OR was = ANY ('{int2, int4, int8}'::regtype[]) AND becomes = 'float8'::regtype"
	"  OR was = ANY ('{text, varchar, name, jsonb}'::regtype[]) AND becomes = 'numeric'::regtype"
	"  OR ARRAY[was, becomes] = '{date, timestamp}'::regtype[]"
	"  OR becomes = 'text'::regtype AND castmethod IS NULL"
	"   AND (was = ANY ('{uuid, time}'::regtype[])"
	"    OR was = 'date'::regtype AND current_setting('DateStyle') LIKE 'ISO%')"
	" ELSE true END";

const char bf_definition_options[] =
	"SELECT concat(' OPTIONS (' || string_agg(format('%I %L', key, value), ', ') || ')')"
	" FROM jsonb_each_text($1::jsonb) WHERE value IS NOT NULL";

bool
bf_is_storage_parameter(const char *name)
{
	static const char *const prefixes[] = {"autovacuum_", "vacuum_", "log_auto"};
	static const char *const names[] = {"fillfactor", "oids", "parallel_workers",
										"toast_tuple_target", "user_catalog_table"};

	for (size_t i = 0; i < sizeof prefixes / sizeof prefixes[0]; i++)
		if (strncmp(name, prefixes[i], strlen(prefixes[i])) == 0)
			return true;
	for (size_t i = 0; i < sizeof names / sizeof names[0]; i++)
		if (strcmp(name, names[i]) == 0)
			return true;
	return false;
}

-- An application in the schema shop whose tables keep changing. The functions read its catalog, so a crash never confuses them.
-- Every table has the columns id and k. A partitioned one has ranges of ten values of k.
CREATE SCHEMA work AUTHORIZATION app;
SET ROLE app;
SET search_path = shop, work;
CREATE SEQUENCE work.names;

CREATE FUNCTION work.pick(VARIADIC choices text[]) RETURNS text LANGUAGE sql
AS $$SELECT choices[1 + floor(random() * cardinality(choices))]$$;

CREATE FUNCTION work.any_type() RETURNS text LANGUAGE sql AS $$
	SELECT pick('int', 'bigint', 'smallint', 'text', 'varchar(40)', 'char(32)', 'numeric(9,2)', 'numeric', 'float8', 'boolean', 'date', 'timestamp',
		'timestamptz', 'uuid', 'jsonb', 'bytea', 'int[]', 'interval', 'inet')
$$;

-- An expression of the type that depends on the integer `of`. Some texts are large enough for the TOAST table.
CREATE FUNCTION work.value(type regtype, of text) RETURNS text LANGUAGE sql AS $$
	SELECT format('(%s)::%s', replace(CASE
		WHEN typtype = 'e' THEN format('(enum_range(NULL::%s))[1 + @ %% 3]', type)
		WHEN typcategory = 'A' THEN 'ARRAY[@, NULL]'
		WHEN typcategory = 'N' THEN 'nullif(@ % 1000, 7) / 4.0'
		WHEN typcategory = 'D' THEN 'timestamp ''2026-01-01'' + @ * interval ''1 minute'''
		WHEN typname = 'text' THEN '(SELECT string_agg(md5(@ || ''/'' || n), '''') FROM generate_series(1, CASE @ % 9 WHEN 0 THEN 150 ELSE 1 END) n)'
		WHEN typname = 'bool' THEN '@ % 2'
		WHEN typname = 'jsonb' THEN 'jsonb_build_object(''n'', @)'
		WHEN typname = 'interval' THEN '@ || '' hours'''
		WHEN typname = 'inet' THEN '''10.0.0.'' || @ % 256'
		ELSE 'md5(@::text)' END, '@', '(' || of || ')'), format_type(type, -1))
	FROM pg_type WHERE oid = type
$$;

CREATE VIEW work.columns AS
SELECT attrelid::regclass AS of, attname::text AS name, atttypid::regtype AS type, typtype = 'e' AS is_enum, attname IN ('id', 'k') AS is_fixed, attnum
FROM pg_attribute JOIN pg_type t ON t.oid = atttypid WHERE attnum > 0 AND NOT attisdropped;

CREATE FUNCTION work.any_table() RETURNS text LANGUAGE sql AS $$
	SELECT pick(VARIADIC array_agg(relname::text ORDER BY relname)) FROM pg_class
	WHERE relnamespace = 'shop'::regnamespace AND relkind IN ('r', 'p') AND NOT relispartition AND relname !~ '^(pgbench|jobs)'
$$;

CREATE FUNCTION work.insertion(t regclass, first int, n int) RETURNS text LANGUAGE sql AS $$
	SELECT format('INSERT INTO %s SELECT %s FROM generate_series(%s, %s) g ON CONFLICT DO NOTHING', t,
		string_agg(CASE name WHEN 'id' THEN 'g' WHEN 'k' THEN 'g % 50' ELSE value(type, 'g') END, ', ' ORDER BY attnum), first, first + n - 1)
	FROM columns WHERE of = t
$$;

-- One transaction of the application. Only what its own migrations and writers cause is ignored.
CREATE FUNCTION work.write() RETURNS void LANGUAGE plpgsql SET search_path = shop, work AS $$
DECLARE
	t text := any_table();
	n int := random() * 400;
	some_rows text := format('WHERE id::int %% 40 = %s', n % 40);
BEGIN
	EXECUTE format('LOCK %s IN ROW EXCLUSIVE MODE', t);
	EXECUTE CASE n % 7
		WHEN 0 THEN format('DELETE FROM %s %s', t, some_rows)
		WHEN 1 THEN format('UPDATE %s SET id = id::int + 1, k = (k + 10) %% 50 %s', t, some_rows)
		WHEN 2 THEN insertion(t::regclass, n, 3)
		WHEN 3 THEN insertion(t::regclass, n, 1)
		ELSE coalesce((SELECT format('UPDATE %s SET %s = %s %s', t, name, value(type, 'k + ' || n), some_rows)
			FROM columns WHERE of = t::regclass AND NOT is_fixed ORDER BY random() LIMIT 1), 'SELECT') END;
EXCEPTION WHEN undefined_table OR unique_violation OR check_violation OR deadlock_detected OR serialization_failure THEN
END $$;

CREATE FUNCTION work.creation(t text, is_partitioned boolean) RETURNS text LANGUAGE sql AS $$
	SELECT format('CREATE TYPE %s AS ENUM (''x'', ''y'', ''z''); ', e) || format('CREATE TABLE %s (id int NOT NULL, k int NOT NULL, a %s, b %s, c text, e %s%s)', t, any_type(), any_type(), e,
		pick('', ', PRIMARY KEY (id, k)', ', PRIMARY KEY (id, k)', CASE WHEN is_partitioned THEN '' ELSE ', PRIMARY KEY (id)' END))
		|| CASE WHEN is_partitioned THEN ' PARTITION BY RANGE (k); ' || string_agg(format('CREATE TABLE %1$s_%2$s PARTITION OF %1$s FOR VALUES FROM (%2$s) TO (%3$s)',
			t, low, low + 10), '; ') ELSE '' END || format('; CALL fill(%L)', t)
	FROM generate_series(0, 40, 10) low, (SELECT 'e' || nextval('names') AS e) name GROUP BY e
$$;

CREATE PROCEDURE work.fill(t regclass) LANGUAGE plpgsql AS $$BEGIN EXECUTE insertion(t, 1, 200); END$$;

CREATE FUNCTION work.column_migrations(t regclass, new text) RETURNS SETOF text LANGUAGE sql AS $$
	WITH c AS (SELECT *, any_type() AS other FROM columns WHERE of = t AND NOT is_fixed ORDER BY is_enum AND random() < 0.6 DESC, random() LIMIT 1)
	SELECT format(template, t, new, name, type, other, value(other::regtype, 'k'), value(type, 'k + 1'))
	FROM c, unnest(ARRAY[
		'ALTER TABLE %1$s DROP %3$s',
		'ALTER TABLE %1$s RENAME %3$s TO %2$s',
		'UPDATE %1$s SET %3$s = %7$s',
		'ALTER TABLE %1$s ADD %2$s %5$s; UPDATE %1$s SET %2$s = %6$s; ALTER TABLE %1$s DROP %3$s; ALTER TABLE %1$s RENAME %2$s TO %3$s',
		'ALTER TABLE %1$s ALTER %3$s DROP DEFAULT, ALTER %3$s TYPE text',
		CASE WHEN other <> 'text' THEN 'ALTER TABLE %1$s ALTER %3$s DROP DEFAULT, ALTER %3$s TYPE %5$s USING %6$s' END,
		CASE WHEN is_enum THEN 'ALTER TYPE %4$s ADD VALUE ''%2$s''' END,
		CASE WHEN is_enum THEN format('ALTER TYPE %%4$s RENAME VALUE %L TO ''%%2$s''', (SELECT min(enumlabel::text) FROM pg_enum WHERE enumtypid = type)) END,
		CASE WHEN is_enum AND (SELECT count(*) FROM columns u JOIN pg_class ON oid = u.of WHERE u.type = c.type AND NOT relispartition AND relkind <> 'f') = 1
			THEN 'CREATE TYPE %2$s AS ENUM (''x'', ''y'', ''z''); ALTER TABLE %1$s ALTER %3$s TYPE %2$s USING ''x''; DROP TYPE %4$s' END]) template
	UNION ALL
	SELECT format(template, t, new, any_type(), pick('int', 'bigint', 'text', 'numeric(12,0)')) FROM unnest(ARRAY[
		'ALTER TABLE %1$s ADD %2$s %3$s',
		'ALTER TABLE %1$s ADD %2$s %3$s',
		'ALTER TABLE %1$s ADD %2$s int DEFAULT 5',
		'ALTER TABLE %1$s ADD %2$s timestamptz DEFAULT now(); UPDATE %1$s SET %2$s = NULL WHERE k = 1',
		'ALTER TABLE %1$s ADD %2$s float8 DEFAULT random()',
		'CREATE TYPE %2$s AS ENUM (''x'', ''y'', ''z''); ALTER TABLE %1$s ADD %2$s %2$s',
		'ALTER TABLE %1$s ALTER id TYPE %4$s USING id::%4$s']) template
$$;

-- A published table needs a replica identity for its UPDATE, so a migration that drops a key sets one.
CREATE FUNCTION work.without_key(t regclass) RETURNS text LANGUAGE sql AS $$
	SELECT string_agg(format('ALTER TABLE %s REPLICA IDENTITY FULL; ', relid), '' ORDER BY level) FROM (SELECT t AS relid, -1 AS level UNION ALL SELECT relid, level FROM pg_partition_tree(t)) tree
$$;

CREATE FUNCTION work.table_migrations(t regclass, new text) RETURNS SETOF text LANGUAGE sql AS $$
	WITH parts AS (SELECT oid::regclass AS name, substring(pg_get_expr(relpartbound, oid) FROM '\d+')::int AS low FROM pg_inherits JOIN pg_class ON oid = inhrelid WHERE inhparent = t),
	facts AS (SELECT relkind = 'p' AS is_partitioned, (SELECT conname FROM pg_constraint WHERE conrelid = t AND contype = 'p') AS key,
		(SELECT name FROM parts ORDER BY random() LIMIT 1) AS part, (SELECT min(g) FROM generate_series(0, 40, 10) g WHERE g NOT IN (SELECT low FROM parts)) AS gap
		FROM pg_class WHERE oid = t)
	SELECT format(template, t, new, key, part, gap, gap + 10) FROM facts, unnest(ARRAY[
		'ALTER TABLE %1$s RENAME TO %2$s',
		'TRUNCATE %1$s; CALL fill(''%1$s'')',
		'VACUUM FULL %1$s',
		'ALTER TABLE %1$s REPLICA IDENTITY FULL',
		'CREATE INDEX ON %1$s (k)',
		'DROP TABLE %1$s; ' || creation(pick(new, t::text), random() < 0.2),
		'LOCK %1$s; CREATE TABLE %2$s (LIKE %1$s INCLUDING ALL); INSERT INTO %2$s TABLE %1$s; ALTER TABLE %1$s RENAME TO %2$s_old; ALTER TABLE %2$s RENAME TO %1$s'
			|| pick('', '; DROP TABLE %2$s_old'),
		'LOCK %1$s; CREATE TABLE %2$s (LIKE %1$s) PARTITION BY RANGE (k); CREATE TABLE %2$s_0 PARTITION OF %2$s FOR VALUES FROM (0) TO (10); '
			'INSERT INTO %2$s SELECT * FROM %1$s WHERE k < 10; DROP TABLE %1$s; ALTER TABLE %2$s RENAME TO %1$s',
		CASE WHEN key IS NOT NULL THEN without_key(t) || 'ALTER TABLE %1$s DROP CONSTRAINT %3$s' END,
		CASE WHEN key IS NOT NULL THEN 'ALTER TABLE %1$s DROP CONSTRAINT %3$s, ADD PRIMARY KEY (k, id)' END,
		CASE WHEN key IS NULL THEN 'LOCK %1$s; DELETE FROM %1$s a USING %1$s b WHERE (a.id, a.k) = (b.id, b.k) AND a.ctid < b.ctid; ALTER TABLE %1$s ADD PRIMARY KEY (id, k)' END]
		|| CASE WHEN is_partitioned THEN ARRAY[
			'LOCK %1$s; DROP TABLE %4$s',
			'ALTER TABLE %1$s DETACH PARTITION %4$s',
			'CREATE TABLE %2$s PARTITION OF %1$s FOR VALUES FROM (%5$s) TO (%6$s)',
			'CREATE TABLE %2$s (LIKE %1$s); CALL fill(''%2$s''); UPDATE %2$s SET k = %5$s; LOCK %1$s; ALTER TABLE %1$s ATTACH PARTITION %2$s FOR VALUES FROM (%5$s) TO (%6$s)'] END) template,
		generate_series(1, CASE WHEN template ~ '%[45]' THEN 4 ELSE 1 END)
	WHERE (template !~ '%4' OR part IS NOT NULL) AND (template !~ '%5' OR gap IS NOT NULL) AND (template !~ 'TRUNCATE' OR NOT is_partitioned OR gap IS NULL)
$$;

-- The statements of a migration, for one transaction.
CREATE FUNCTION work.migration() RETURNS text LANGUAGE sql AS $$
	WITH chosen AS (SELECT any_table()::regclass AS t, 'n' || nextval('names') AS new)
	SELECT m FROM chosen, LATERAL (SELECT column_migrations(t, new) UNION ALL SELECT table_migrations(t, new)) each (m) WHERE m IS NOT NULL ORDER BY random() LIMIT 1
$$;

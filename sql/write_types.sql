-- Arrays, composite types, jsonb and numeric come back from every tier as they were, or are refused.
SET client_min_messages = warning;
CREATE SCHEMA ty;
SET search_path = ty, public;
\getenv root PG_ABS_SRCDIR
\set helpers :root '/test/regress/helpers.sql'
\i :helpers
CREATE SERVER ty FOREIGN DATA WRAPPER bifang_fdw;
CREATE FUNCTION differ(a text, b text) RETURNS bigint LANGUAGE plpgsql AS $$ DECLARE n bigint; BEGIN
	EXECUTE format('WITH a AS (SELECT ROW(x.*)::text FROM %s x), b AS (SELECT ROW(x.*)::text FROM %s x)
		SELECT count(*) FROM ((TABLE a EXCEPT ALL TABLE b) UNION ALL (TABLE b EXCEPT ALL TABLE a)) d', a, b) INTO n;
	RETURN n; END $$;
-- Rows that differ from the heap's before and after each step.
CREATE FUNCTION tiers(t regclass, heap text) RETURNS bigint[] LANGUAGE plpgsql AS $$ DECLARE n bigint[] := ARRAY[differ(t::text, heap)]; step text; BEGIN
	FOREACH step IN ARRAY '{commit,roll,offload,optimize}'::text[] LOOP
		EXECUTE format('SELECT bifang.%s($1)', step) USING t;
		n := n || differ(t::text, heap);
	END LOOP;
	RETURN n; END $$;

CREATE TYPE mood AS ENUM ('low', 'high');
CREATE DOMAIN positive AS int CHECK (VALUE > 0);
CREATE TYPE place AS (gone int, "naïve name" text, at numeric(9,6)[], m mood);
ALTER TYPE place DROP ATTRIBUTE gone;
CREATE TYPE trip AS (start place, stops place[], b bool, r real, d date, t time, tz timestamptz, u uuid, bin bytea, big numeric(38,2), n numeric);
CREATE TABLE heap (id int, a int[], grid text[][], p positive[], c char(3)[], j jsonb, js jsonb[], n numeric, wide numeric(50,2), trip trip);
CREATE FOREIGN TABLE lake (id int, a int[], grid text[][], p positive[], c char(3)[], j jsonb, js jsonb[], n numeric, wide numeric(50,2), trip trip)
	SERVER ty OPTIONS (partition_by 'bucket(2, id)');
INSERT INTO heap (id) VALUES (-1);
INSERT INTO heap VALUES (-2, '{}', '{}', '{}', '{}', 'null', '{}', 'NaN', 'NaN', '(,,,,,,,,,,)'),
	(-3, '{NULL}', '{{NULL,""},{NULL,ü}}', '{1,NULL}', '{a}', '{"a": [1.50, null]}', '{"null",NULL,"[]"}', '-Infinity', 1e47, '("(,,)","{NULL,\"(,{},)\"}",,NaN,,,,,"",,1e-300)'),
	(-4, ARRAY(SELECT generate_series(1, 300000)), NULL, NULL, NULL, NULL, NULL, 1.500, 0, NULL);
INSERT INTO heap SELECT i, ARRAY(SELECT nullif(k, 3) FROM generate_series(1, i % 7) k), array_fill(i::text, ARRAY[i % 3, 2]), NULL, NULL, to_jsonb(i), NULL, i / 7.0, i,
	CASE WHEN i % 5 > 0 THEN (p, array_fill(p, ARRAY[i % 4]), i % 2 = 0, i, date '2000-01-01' + i, '12:00', to_timestamp(i), md5(i::text), int4send(i), -i * 1e30, i)::trip END
	FROM generate_series(1, 4300) i, LATERAL (SELECT CASE WHEN i % 3 > 0 THEN ('at ' || i, ARRAY[i / 1e4], 'high')::place END) x(p);
-- The long array is a batch of its own, the rows behind it are not.
SELECT substring(l FROM '\d+')::int < 20 AS few_batches FROM plan_lines('INSERT INTO lake SELECT * FROM heap ORDER BY id', true, 'Log Batches') l;
SELECT sum(wide) FILTER (WHERE id > 0) AS behind_nested FROM lake;
SELECT tiers('lake', 'heap');
SELECT format, sum(rows) FROM bifang.files('lake') GROUP BY 1;
-- Numbers are not compared as their texts; a composite value of NULLs IS NULL.
SELECT w, differ(format('(SELECT id FROM lake WHERE %s)', w), format('(SELECT id FROM heap WHERE %s)', w))
	FROM unnest(ARRAY['n = 1.5', 'n > 99', 'n IN (1, 2)', 'n NOT IN (1, 2)', 'wide < 10', 'trip IS NULL', 'trip IS NOT NULL', 'a IS NULL', '5 = ANY (a)']) w;
SELECT differ('(SELECT min(n), max(n), sum(n), count(a), count(trip) FROM lake WHERE id > 0)', '(SELECT min(n), max(n), sum(n), count(a), count(trip) FROM heap WHERE id > 0)');
SELECT failure(format('INSERT INTO lake (%s) VALUES (%L)', c, v)) FROM (VALUES ('a', '{{1},{2}}'), ('grid', '{a}'), ('a', '[0:1]={1,2}'),
	('trip', '(,,,,infinity,,,,,,)'), ('trip', '("(,{NaN},)",,,,,,,,,,)')) x(c, v);
CREATE TYPE nothing AS ();
CREATE DOMAIN ints AS int[];
SELECT failure(format('CREATE FOREIGN TABLE no (x %s) SERVER ty', t)) FROM unnest('{pg_node_tree,gtsvector[],int[][][][][][][]}'::text[]) t;
SELECT failure($$CREATE FOREIGN TABLE no (x int[]) SERVER ty OPTIONS (partition_by 'x')$$);

-- As JSON, which is how IMPORT declares structs: what is read can be written.
CREATE FOREIGN TABLE as_json (id int, grid json, trip jsonb) SERVER ty OPTIONS ("table" 'lake');
CALL hand_over('lake', 'as_json');
BEGIN;
INSERT INTO as_json SELECT id + 10000, grid, trip FROM as_json WHERE id < 100;
SELECT differ('(SELECT id - 10000, grid, trip FROM lake WHERE id > 9000)', '(SELECT id, grid, trip FROM heap WHERE id < 100)');
ROLLBACK;
SELECT v, failure(format('INSERT INTO as_json (trip) VALUES (%L)', v)) FROM unnest(ARRAY['null', '[]', '{"x": 1}', '{"b": 1}', '{"big": 0.001}', '{"big": "1"}',
	'{"stops": {}}', '{"stops": [{"m": 1}]}', '{"u": "x"}']) v;
CALL hand_over('as_json', 'lake');

-- Columns that come later; types that would leave rows unreadable.
CREATE TABLE twin (id int, a int[], s text);
CREATE FOREIGN TABLE later (id int, a int[], s text) SERVER ty;
CREATE PROCEDURE both_do(command text) LANGUAGE plpgsql AS $$ BEGIN EXECUTE format(command, 'later'); EXECUTE format(command, 'twin'); END $$;
CALL both_do($$INSERT INTO %s VALUES (1, '{1,NULL}', 'one')$$);
SELECT tiers('later', 'twin');
CALL both_do($$INSERT INTO %s VALUES (2, '{2}', '2')$$);
CALL both_do('ALTER TABLE %s ADD places place[], ADD n numeric, ADD j jsonb DEFAULT NULL, ALTER a TYPE bigint[]');
CALL both_do($$INSERT INTO %s VALUES (3, '{9000000000}', '3', '{"(x,{1},low)"}', 0.10, '{}')$$);
SELECT left(regexp_replace(failure(c), '"…/.*?"', '…'), 150) FROM unnest(ARRAY['ALTER TABLE later ALTER s TYPE numeric', 'ALTER TABLE later ALTER s TYPE mood', 'ALTER TABLE later ALTER a TYPE int[]',
	'ALTER TABLE later ALTER places TYPE trip[]']) c;
SELECT c, left(failure(c), 30) FROM unnest(ARRAY['ALTER TYPE place ADD ATTRIBUTE x int', 'ALTER TYPE place RENAME ATTRIBUTE m TO x',
	$$ALTER TYPE mood RENAME VALUE 'low' TO 'x'$$, $$ALTER TYPE mood ADD VALUE 'x'$$, 'ALTER TYPE nothing ADD ATTRIBUTE x int']) c;
CREATE FOREIGN TABLE casts (c char(4), t timestamp[], i int) SERVER ty OPTIONS (out_of_range 'null');
INSERT INTO casts VALUES ('a', '{2020-01-01 01:01:01.789}', 100000);
SELECT c, substring(failure('ALTER TABLE casts ALTER ' || c) FROM 'no error|DETAIL.*\. ') FROM unnest('{c TYPE text,t TYPE timestamp(0)[],i TYPE smallint,i TYPE bigint}'::text[]) c;

-- Defaults.
SELECT bifang.set_property('later', 'format-version', '3');
CALL both_do($$ALTER TABLE %s ADD d int NOT NULL DEFAULT 6 * 7, ADD b bool DEFAULT true, ADD r real DEFAULT 0.1, ADD f float8 DEFAULT 1e-300, ADD de numeric(30,2) DEFAULT -0.5,
	ADD da date DEFAULT '1969-12-31', ADD t time DEFAULT '01:02:03.5', ADD tz timestamptz DEFAULT now(), ADD e text DEFAULT '', ADD jb jsonb DEFAULT '{"ü": 1}',
	ADD bin bytea DEFAULT '\x00ff', ADD u uuid DEFAULT md5('')::uuid$$);
CALL both_do('INSERT INTO %s (id, d, b) VALUES (4, 0, NULL)');
CREATE FOREIGN TABLE narrow (id int) SERVER ty OPTIONS ("table" 'later');
CALL hand_over('later', 'narrow');
INSERT INTO narrow VALUES (5);
CALL hand_over('narrow', 'later');
INSERT INTO twin (id, tz) SELECT 5, tz FROM twin WHERE id = 1;
SELECT (bifang.commit('later')).rows, bifang.roll('later') > 0 AS rolled, (bifang.offload('later')).ledgers > 0 AS offloaded;
SELECT array_agg(id ORDER BY id) FROM later WHERE d = 42 AND b;
SELECT tiers('later', 'twin');
CALL hand_over('later', 'narrow');
SELECT failure('ALTER TABLE narrow ADD b bool NOT NULL');
CALL hand_over('narrow', 'later');

-- Maps, required parts and partitions by a member, as other engines make them.
CREATE FOREIGN TABLE theirs (m jsonb, s jsonb) SERVER ty;
CALL rewrite_metadata('ty', 'theirs', '', '{"last-column-id": 7, "last-partition-id": 1000, "schemas": [{"type": "struct", "schema-id": 0, "fields": [
	{"id": 1, "name": "m", "required": false, "type": {"type": "map", "key-id": 3, "key": "int", "value-id": 4, "value-required": false,
		"value": {"type": "list", "element-id": 5, "element": "fixed[2]", "element-required": true}}},
	{"id": 2, "name": "s", "required": false, "type": {"type": "struct", "fields": [
		{"id": 6, "name": "k", "required": true, "type": "long"}, {"id": 7, "name": "v", "required": false, "type": "double"}]}}]}],
	"partition-specs": [{"spec-id": 0, "fields": [{"source-id": 6, "field-id": 1000, "name": "s.k", "transform": "identity"}]}]}');
CREATE TABLE ours (m, s) AS VALUES ('{"1": ["\\x0102"], "-2": null, "3": []}'::jsonb, '{"k": 1, "v": "NaN"}'::jsonb), ('{}', '{"k": 2, "v": 0.5}'), (NULL, NULL);
INSERT INTO theirs TABLE ours;
SELECT tiers('theirs', 'ours');
SELECT partition::text COLLATE "C" FROM bifang.files('theirs') ORDER BY 1;
SELECT failure(format('INSERT INTO theirs VALUES (%L, %L)', m, s)) FROM (VALUES ('{"1": [], "01": []}', NULL), ('{"a": []}', NULL), ('{"1": [null]}', NULL),
	('{"1": ["\\x01"]}', NULL), (NULL, '{"v": 1}'), (NULL, '{"k": 1.5}')) x(m, s);
SELECT failure('ALTER TABLE theirs DROP s');
SELECT c.* FROM unnest('{lake,later,theirs}'::regclass[]) t, bifang.check(t) c;

SET client_min_messages = error;
DROP SCHEMA ty CASCADE;
SELECT count(bifang.drop_table('ty', namespace, table_name, true)) FROM bifang.tables WHERE namespace = 'ty';
DROP SERVER ty CASCADE;

-- Only the members that a query asks for are built, and nobody can tell.
SET client_min_messages = warning;
CREATE SCHEMA rmem;
SET search_path = rmem, public;
\getenv root PG_ABS_SRCDIR
\set helpers :root '/test/regress/helpers.sql'
\i :helpers
\pset tuples_only on
\pset format unaligned
CREATE SERVER rmem FOREIGN DATA WRAPPER bifang_fdw;
CREATE TYPE inner_part AS (x int, y text);
CREATE TYPE part AS (a int, b inner_part, "A" text, c int[]);
CREATE FOREIGN TABLE raw (id int, j text, s part) SERVER rmem;
INSERT INTO raw SELECT id, j, CASE WHEN id % 5 > 0 THEN
	(nullif(id % 3, 0), CASE WHEN id % 4 > 0 THEN (id, 'y"' || id)::inner_part END, 'A', ARRAY[id])::part END
FROM unnest(ARRAY['{"a": 1, "b": {"x": 2, "y": "z"}, "c": [1, {"x": 3}]}', '{"c": 0, "a": 1, "a": 2, "b": {"x": 1}, "b": {"y": 1}}',
	'{}', '[]', '["a", {"a": 1, "b": 2}]', '"a"', '1', 'null', NULL, '{"b": [{"x": 1}, "x"], "": true, "a": null}',
	E' {\t"a" :\r\n"\\"\\\\\\/\\b\\f\\n\\r\\t", "é": "ü" } ', '{"\u0061": "\u00e9"}', '{"a\/": 1, "a": false}',
	'{"a": [-0, -0.00, 0.10, 1e3, 1E-3, -1.5e+999, 999999999999999999, 9999999999999999999, 0.0000000000000001]}',
	'{"a": ' || repeat('[', 40) || repeat(']', 40) || '}', '{"a": 1' || repeat('0', 70) || '}',
	(SELECT json_object_agg(g * 37 % 101, g)::text FROM generate_series(1, 150) g),
	(SELECT json_build_object('a', 1, 'c', json_agg(g))::text FROM generate_series(1, 1100) g)]) WITH ORDINALITY u (j, id);
CREATE TABLE heap AS SELECT id, j::jsonb, s, to_jsonb(s) AS k FROM raw;
CREATE TABLE parent (LIKE heap) PARTITION BY RANGE (id);
SET bifang.create_on_ddl = off;
CREATE FOREIGN TABLE t (k jsonb OPTIONS (column_name 's'), s part, j jsonb, id int) SERVER rmem OPTIONS (namespace 'rmem', table 'raw');
RESET bifang.create_on_ddl;
ALTER TABLE parent ATTACH PARTITION t DEFAULT;

-- $ is JSON text, and a struct read as jsonb.
CREATE TABLE queries AS SELECT * FROM string_to_table($q$SELECT $->>'a' FROM %
SELECT $->'b'->>'x', $ #>> '{c,1,x}', $['b']['y'], $->'é', $->'a/' FROM %
SELECT $->'b'->'x', $->'b' FROM %
SELECT $ ? 'a', $->'b' ? 'x', $->'c'->0 FROM %
SELECT id FROM % WHERE $ @> '{"a": 1, "b": {}}'
SELECT $ ? 'none' FROM %
SELECT $->>'a', max($->>'c') FROM % GROUP BY 1 HAVING count($->'b') > 0
SELECT p.$->'c' FROM % p LEFT JOIN heap q ON p.$->'a' = q.$->'a'
SELECT (s).a, ((s).b).y FROM %
SELECT (s)."A", k->'c' FROM %
SELECT $, $->'a' FROM %
SELECT $->'a', $ #> '{}' FROM %
SELECT $->'a', $->1, $->chr(97 + id) FROM %
SELECT $->'a', to_jsonb(p) FROM % p
SELECT $->'a', (SELECT $->'b') FROM %
SELECT $->'a', l FROM %, LATERAL (SELECT $->'b' OFFSET 0) l
SELECT $->'a' FROM % GROUP BY $
SELECT $->'a' FROM % p JOIN heap q USING ($)
SELECT u->'a', v FROM (SELECT $, $->'b' FROM % UNION ALL SELECT $, $ FROM heap) x (u, v)
SELECT (s).a, s IS NULL FROM %$q$, E'\n') q;
CREATE FUNCTION answer(query text, OUT rows text) LANGUAGE plpgsql AS $$
BEGIN
	EXECUTE format('WITH r AS MATERIALIZED (%s) SELECT array_agg(r::text ORDER BY r::text) FROM r', query) INTO rows;
END $$;
CREATE VIEW wrong AS SELECT query, rel FROM queries, unnest('{j,k}'::text[]) c, replace(q, '$', c) query, unnest('{t,parent}'::text[]) rel
	WHERE answer(replace(query, '%', rel)) IS DISTINCT FROM answer(replace(query, '%', 'heap'));
SELECT q, (SELECT trim(l) FROM plan_lines(replace(replace(q, '$', 'j'), '%', 'parent'), false, 'Members') l) FROM queries;
TABLE wrong;
SELECT rows FROM bifang.commit('raw');
SELECT rows FROM bifang.optimize('raw');
TABLE wrong;
-- Of the struct's five columns one is read.
SELECT plan_lines('SELECT ' || e || ' FROM t', true, 'Parquet Read', 'I/O') ~ 'pages=1 ' FROM unnest($${k,k->'b'->'x',(s).c}$$::text[]) e;
-- Byte for byte.
SELECT count(*) FILTER (WHERE record_image_eq(ROW(t.j), ROW(heap.j))), count(*) FROM t JOIN heap USING (id);

-- A document with one byte more, less or other is refused exactly when the server refuses it, also for another member's sake.
CREATE FOREIGN TABLE texts (id int, j text) SERVER rmem;
INSERT INTO texts SELECT row_number() OVER (), overlay(doc PLACING c FROM at FOR n)
	FROM (VALUES ('{"a":1,"b":[-0.5e1,"long\nerthan",{"c":null}]}')) v (doc), generate_series(1, length(doc) + 1) at, generate_series(0, 1) n,
		unnest(ARRAY['', '"', '\', ',', '0', '}', ']', E'\t', E'\f']) c;
SET bifang.create_on_ddl = off;
CREATE FOREIGN TABLE docs (id int, j jsonb) SERVER rmem OPTIONS (namespace 'rmem', table 'texts');
CREATE FUNCTION outcome(query text) RETURNS text LANGUAGE plpgsql AS $$
BEGIN
	RETURN answer(query);
EXCEPTION WHEN data_exception THEN
	RETURN SQLSTATE;
END $$;
SELECT j FROM texts WHERE outcome($$SELECT j->'a' FROM docs WHERE id = $$ || id) <> outcome(format($$SELECT %L::jsonb->'a'$$, j));

-- A struct that is NULL has no members that a domain could refuse; one that is there has.
CREATE DOMAIN given AS int NOT NULL;
CREATE TYPE strict_part AS (x given, y text);
CREATE TYPE strict_whole AS (b strict_part, many strict_part[]);
RESET bifang.create_on_ddl;
CREATE FOREIGN TABLE strict_ones (s strict_whole) SERVER rmem;
INSERT INTO strict_ones VALUES (NULL), ('(,)'), (((1, 'y')::strict_part, ARRAY[NULL, (2, NULL)::strict_part])::strict_whole);
SELECT s, ((s).b).x FROM strict_ones;
SELECT rows FROM bifang.commit('strict_ones');
SELECT rows FROM bifang.optimize('strict_ones');
SELECT s, ((s).b).x FROM strict_ones;
SET bifang.create_on_ddl = off;
CREATE TYPE too_strict AS (a given, z int);
CREATE FOREIGN TABLE refusing (s too_strict) SERVER rmem OPTIONS (namespace 'rmem', table 'raw');
SELECT left(failure('SELECT count((s).a) FROM rmem.refusing'), 60);
-- Only what was asked for is known of the struct here.
SELECT failure('SELECT count((s).z) FROM rmem.refusing');

SELECT count(bifang.drop_table('rmem', 'rmem', t, true)) FROM unnest('{raw,texts,strict_ones}'::text[]) t;
CALL sweep();
DROP SCHEMA rmem CASCADE;
DROP SERVER rmem CASCADE;

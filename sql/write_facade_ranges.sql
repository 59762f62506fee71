-- A client that splits a table by ctid reads each row once.
\getenv root PG_ABS_SRCDIR
\set helpers :root '/test/regress/helpers.sql'
CREATE SCHEMA ranges;
SET search_path = ranges;
SET client_min_messages = warning;
\i :helpers
\pset format unaligned
\pset tuples_only on
CREATE SERVER ranges FOREIGN DATA WRAPPER bifang_fdw;
SET bifang.default_server = ranges;

CREATE TABLE parent (id int) PARTITION BY RANGE (id);
CREATE TABLE lake PARTITION OF parent FOR VALUES FROM (1) TO (3001) USING bifang;
CREATE TABLE heap PARTITION OF parent DEFAULT;
INSERT INTO parent SELECT generate_series(11, 4000);
SELECT count(*) FROM bifang.flush('lake');
INSERT INTO parent SELECT generate_series(1, 10);
ANALYZE parent;

-- The rows of ten ranges. A query gets its bounds as literals, or as parameters.
CREATE FUNCTION split(query text) RETURNS SETOF int LANGUAGE plpgsql AS $$
DECLARE
	r record;
BEGIN
	FOR page IN 0 .. 9 LOOP
		FOR r IN EXECUTE format(query, page, page + 1) USING format('(%s,0)', page), format('(%s,0)', page + 1) LOOP
			RETURN NEXT r.id;
		END LOOP;
	END LOOP;
END$$;
SELECT name, count(*), count(DISTINCT id) FROM unnest('{lake,parent}'::text[]) name, unnest(ARRAY[
	$$SELECT id FROM @ WHERE ctid BETWEEN '(%s,0)' AND '(%s,0)' AND id > 0$$,
	$$SELECT id FROM ONLY heap WHERE false UNION ALL SELECT id FROM @ WHERE ctid BETWEEN '(%1$s,0)' AND '(%1$s,65535)'$$,
	$$SELECT id FROM @ WHERE '(%s,1)' <= ctid AND NOT ctid >= '(%s,1)' OR id < 0$$,
	'SELECT id FROM @ WHERE ctid >= (SELECT $1::tid) AND ctid < $2::tid GROUP BY id',
	'SELECT id FROM @ WHERE ctid >= $1::tid AND ctid < $2::tid ORDER BY ctid',
	'SELECT ctid::text, id FROM @ WHERE ctid > $1::tid AND ctid <= $2::tid']) query, split(replace(query, '@', name)) id
GROUP BY name, query ORDER BY name;

SET plan_cache_mode = force_generic_plan;
PREPARE part (tid, tid) AS SELECT count(*), max(id) FROM lake WHERE ctid BETWEEN $1 AND $2;
EXECUTE part('(0,0)', '(5,0)');
EXECUTE part('(5,0)', '(4294967295,0)');
EXECUTE part(NULL, '(5,0)');
RESET plan_cache_mode;
SELECT id FROM lake WHERE ctid >= '(5,0)' ORDER BY id LIMIT 1;
SELECT plan_lines($$SELECT id FROM lake WHERE ctid >= '(5,0)'$$, true, 'Scan');

-- A client cannot resume at the ctid which it saw, or at the next one. Nor can it at a heap's row that sorts before.
COPY (SELECT ctid, ctid::text, id FROM parent WHERE ctid > '(0,0)' AND id IN (1, 11, 3001) ORDER BY id) TO STDOUT;
SELECT ctid AS seen FROM lake WHERE ctid > '(0,0)' AND id = 11 \gset
SET plan_cache_mode = force_generic_plan;
PREPARE rest (tid) AS SELECT count(*) FROM lake WHERE $1 < ctid;
SELECT left(failure(format(q, :'seen')), 60) FROM unnest(ARRAY[
	$$SELECT ctid, id FROM lake WHERE ctid > %L AND ctid <= '(5,0)'$$,
	$$SELECT id FROM lake WHERE ctid >= %L$$,
	$$SELECT id FROM lake WHERE NOT ctid <= (SELECT %L::tid)$$,
	$$EXECUTE rest(%L)$$,
	$$SELECT id FROM lake WHERE ctid >= '(0,50001)'$$,
	$$SELECT ctid, id FROM parent WHERE ctid > '(0,1)' ORDER BY ctid$$]) q;
EXECUTE rest('(0,0)');
EXECUTE rest('(0,65535)');
RESET plan_cache_mode;
CREATE TABLE copied (id int);
INSERT INTO copied SELECT id FROM lake WHERE ctid < '(1,0)';
SELECT count(*) FROM copied;

SELECT left(failure(q), 55) FROM unnest(ARRAY[
	$$DELETE FROM lake WHERE ctid < '(1,0)'$$,
	$$UPDATE parent SET id = id WHERE ctid < '(1,0)'$$,
	$$DELETE FROM lake WHERE id IN (SELECT id FROM lake WHERE ctid < '(1,0)' OFFSET 0)$$,
	$$WITH d AS (DELETE FROM lake WHERE ctid < '(1,0)') SELECT$$,
	$$DELETE FROM lake WHERE ctid IN ('(0,0)')$$,
	$$SELECT id FROM lake WHERE ctid < '(1,0)' FOR UPDATE$$,
	$$SELECT id FROM lake WHERE ctid > '(0,0)' AND ctid = '(0,1)'$$,
	$$SELECT ctid FROM lake WHERE ctid > '(0,0)' ORDER BY ctid LIMIT 10$$,
	$$SELECT max(ctid) FROM lake WHERE ctid > '(0,0)'$$,
	$$SELECT DISTINCT ctid FROM lake WHERE ctid > '(0,0)'$$,
	$$SELECT FROM lake a, lake b WHERE a.ctid > '(0,0)' AND a.ctid < b.ctid$$]) q;

SELECT count(bifang.drop_table('ranges', namespace, table_name, true)) > 0 AS dropped
FROM (SELECT DISTINCT namespace, table_name FROM bifang.tables WHERE catalog_name = 'ranges') t;
CALL sweep();
DROP SCHEMA ranges CASCADE;
DROP SERVER ranges CASCADE;

-- DELETE, UPDATE and TRUNCATE: what a heap does, wherever the rows are.
SET client_min_messages = warning;
CREATE SCHEMA dl;
SET search_path = dl, public;
\getenv root PG_ABS_SRCDIR
\set helpers :root '/test/regress/helpers.sql'
\i :helpers
\pset format unaligned
\pset tuples_only
CREATE SERVER dl FOREIGN DATA WRAPPER bifang_fdw;
CREATE TABLE heap (id int NOT NULL, p int, s text, n numeric(9,2) CHECK (n >= 0));
CREATE FOREIGN TABLE lake (id int NOT NULL, p int, s text, n numeric(9,2) CHECK (n >= 0)) SERVER dl OPTIONS (partition_by 'p');
CREATE FOREIGN TABLE tiers (id int, tier text OPTIONS (meta 'tier')) SERVER dl OPTIONS (table 'lake');
CREATE VIEW wrong AS SELECT count(*) AS n FROM ((TABLE heap EXCEPT ALL TABLE lake) UNION ALL (TABLE lake EXCEPT ALL TABLE heap)) x;
-- The statement on both tables, which it calls @.
CREATE FUNCTION twice(statement text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
	q text = 'WITH r AS (' || statement || ' RETURNING @.*) SELECT count(*) AS n, array_agg(r::text ORDER BY r) AS rows FROM r';
	h record;
	l record;
BEGIN
	EXECUTE replace(q, '@', 'heap') INTO h;
	EXECUTE replace(q, '@', 'lake') INTO l;
	RETURN format('%s rows, the same returned: %s, wrong: %s', l.n, h.rows IS NOT DISTINCT FROM l.rows, (TABLE wrong));
END $$;
CREATE FUNCTION fill(low int) RETURNS text LANGUAGE sql AS
	$$ SELECT twice(format('INSERT INTO @ SELECT i, nullif(i %% 3, 0), nullif(i %% 5, 0) || ''ä'', i / 4.0 FROM generate_series(%s, %1$s + 999) i', low)) $$;

SELECT twice('DELETE FROM @'), twice('UPDATE @ SET n = 1');
TRUNCATE lake;
SELECT fill(0), (bifang.commit('lake')).rows, (bifang.optimize('lake')).rows;
SELECT fill(1000), bifang.roll('lake'), (bifang.offload('lake')).ledgers;
SELECT snapshot_id AS whole FROM bifang.commit('lake') \gset
SELECT fill(2000);
SELECT tier, count(*) FROM tiers GROUP BY 1 ORDER BY 1;
SELECT twice('DELETE FROM @ WHERE id % 7 = 0');
SELECT twice('UPDATE @ SET p = id % 4, s = s || id WHERE id % 2 = 0');
SELECT twice('UPDATE @ SET n = n + 1 WHERE s IS NULL');
SELECT twice('DELETE FROM @ USING (VALUES (1), (1), (2001), (2001)) v (i) WHERE id = i');
SELECT twice('UPDATE @ SET n = @.n + 1 FROM @ o WHERE o.id < 10 AND o.p = @.p');
SELECT twice('INSERT INTO @ SELECT * FROM @ WHERE id < 50');
SELECT twice('DELETE FROM @ WHERE ctid NOT IN (SELECT min(ctid) FROM @ GROUP BY id)');
SELECT count(DISTINCT ctid) AS of_a_query FROM lake;
SELECT (SELECT count(*) FROM lake) = count(*), (SELECT min(id) FROM lake) = min(id) FROM heap;
SELECT sum((SELECT count(*) FROM lake WHERE id = i)) = sum((SELECT count(*) FROM heap WHERE id = i)) FROM generate_series(0, 3000, 50) i;

-- Into the lake, twice: a data file keeps one delete file. Snapshots have what was committed then.
SELECT snapshot_id AS thinned FROM bifang.commit('lake') \gset
SELECT n, (SELECT count(*) FROM lake) FROM wrong;
SELECT twice('DELETE FROM @ WHERE id % 11 = 0');
SELECT snapshot_id IS NOT NULL, rows FROM bifang.commit('lake');
SELECT snapshot_id IS NOT NULL, rows FROM bifang.commit('lake');
SELECT plan_lines('SELECT * FROM lake', false, 'Delete|Pending|Parquet Files');
SELECT twice('DELETE FROM @ WHERE id % 13 = 0');
SET bifang.as_of_snapshot = :whole;
SELECT count(*) FROM lake;
SET bifang.as_of_snapshot = :thinned;
SELECT count(*) FROM lake;
SELECT failure('DELETE FROM lake WHERE id < 0');
RESET bifang.as_of_snapshot;

-- Parallel workers see what the transaction has deleted.
BEGIN;
SELECT twice('DELETE FROM @ WHERE id % 17 = 0');
SET LOCAL parallel_setup_cost = 0; SET LOCAL parallel_tuple_cost = 0; SET LOCAL min_parallel_table_scan_size = 0; SET LOCAL parallel_leader_participation = off;
SELECT count(*) FROM plan_lines('SELECT sum(hashint4(id)) FROM lake', false, 'Parallel Foreign');
SELECT sum(hashint4(id)) FROM lake;
SELECT sum(hashint4(id)) FROM heap;
COMMIT;

-- Optimize drops the rows, those whose deletion is pending, too.
SELECT rewritten > 0 FROM bifang.optimize('lake');
SELECT n, (SELECT sum(rows) FROM bifang.files('lake')) = (SELECT count(*) FROM heap) FROM wrong;

-- Savepoints and cursors.
BEGIN;
DECLARE c CURSOR FOR SELECT count(*) FROM lake;
SELECT twice('UPDATE @ SET n = 0 WHERE id < 100');
SAVEPOINT s;
DELETE FROM lake;
SELECT rows FROM bifang.optimize('lake');
ROLLBACK TO s;
SELECT twice('DELETE FROM @ WHERE id < 200');
FETCH c;
ROLLBACK;
SELECT n, (SELECT count(*) FROM lake) FROM wrong;

-- Version 3 has vectors, which take the place of position deletes.
SELECT twice('DELETE FROM @ WHERE id % 19 = 0'), (bifang.commit('lake')).rows, bifang.set_property('lake', 'format-version', '3');
SELECT twice('DELETE FROM @ WHERE id % 23 = 0'), (bifang.commit('lake')).rows;
SELECT twice('UPDATE @ SET s = NULL WHERE id % 29 = 0'), (bifang.commit('lake')).rows;
SELECT plan_lines('SELECT * FROM lake', false, 'Delete|Pending|Parquet Files');
TABLE wrong;

-- What is refused.
SELECT failure('UPDATE lake SET n = -1 WHERE id = 2');
SELECT failure('UPDATE lake SET id = NULL WHERE id = 2');
CALL hand_over('lake', 'tiers');
SELECT failure('UPDATE tiers SET id = 1');
SELECT failure($$UPDATE tiers SET tier = 'live'$$);
CALL hand_over('tiers', 'lake');
CREATE FOREIGN TABLE lossy (id int, p int, s text, n numeric(9,2)) SERVER dl OPTIONS (table 'lake', invalid_text 'null');
CALL hand_over('lake', 'lossy');
SELECT failure('UPDATE lossy SET id = 1');
CALL hand_over('lossy', 'lake');
CREATE FOREIGN TABLE wide (id int, f float8, n numeric(9,4), a int[], j jsonb) SERVER dl;
INSERT INTO wide VALUES (0, 0.1, 0.1234, '{1,NULL}', '{"a": [1]}');
CREATE FOREIGN TABLE narrow (id int, f real, n numeric(9,4), a int[], j jsonb) SERVER dl OPTIONS (table 'wide');
CREATE FOREIGN TABLE short (id int, f float8, n numeric(9,2), a int[], j jsonb) SERVER dl OPTIONS (table 'wide');
CALL hand_over('wide', 'narrow');
SELECT failure('UPDATE narrow SET id = 1');
CALL hand_over('narrow', 'wide');
CALL hand_over('wide', 'short');
SELECT left(failure('UPDATE short SET id = 1'), 5);
CALL hand_over('short', 'wide');
UPDATE wide SET id = 2;
TABLE wide;
SELECT failure($$DELETE FROM lake WHERE (bifang.optimize('lake')).rows = 0$$);
SELECT failure($$DELETE FROM lake WHERE (bifang.commit('lake')).rows = 0$$);
CREATE ROLE dl_other;
GRANT USAGE ON SCHEMA dl TO dl_other;
GRANT SELECT, DELETE ON heap, lake, wrong TO dl_other;
SET ROLE dl_other;
SELECT twice('DELETE FROM @ WHERE id = 2');
SELECT failure('TRUNCATE lake'), failure('TABLE bifang.deleted');
RESET ROLE;

-- TRUNCATE.
BEGIN;
TRUNCATE lake;
SELECT count(*) FROM lake;
ROLLBACK;
SELECT fill(3000);
TRUNCATE lake, heap;
SELECT fill(4000), (bifang.commit('lake')).rows;
SELECT n, (SELECT count(*) FROM bifang.files('lake') WHERE format = 'parquet') FROM wrong;
TRUNCATE lake, heap;
SELECT files, rows FROM bifang.optimize('lake');
SELECT n, (SELECT count(*) FROM bifang.files('lake')) FROM wrong;
SELECT * FROM bifang.check('lake');

-- NOT NULL is not about rows that are deleted.
SELECT fill(0), (bifang.commit('lake')).rows, (bifang.optimize('lake')).rows, fill(1000);
SELECT twice('DELETE FROM @ WHERE s IS NULL');
ALTER FOREIGN TABLE lake ALTER s SET NOT NULL;
TABLE wrong;
SELECT rows FROM bifang.optimize('lake');
TABLE wrong;

-- Triggers see old and new rows, and the table as far as the statement has come.
CREATE FOREIGN TABLE t (id int, v int, twice int GENERATED ALWAYS AS (2 * v) STORED) SERVER dl;
INSERT INTO t VALUES (1, 1), (2, 2), (3, 3);
CREATE FUNCTION tell() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
	BEGIN
		RAISE WARNING '% % % -> %, sum %', TG_WHEN, TG_OP, OLD, NEW.v, (SELECT sum(v) FROM t);
		RAISE division_by_zero;
	EXCEPTION WHEN division_by_zero THEN END;
	RETURN CASE WHEN OLD.id <> 2 THEN coalesce(NEW, OLD) END;
END $$;
CREATE TRIGGER b BEFORE UPDATE OR DELETE ON t FOR EACH ROW EXECUTE FUNCTION tell();
CREATE TRIGGER a AFTER UPDATE OR DELETE ON t FOR EACH ROW EXECUTE FUNCTION tell();
UPDATE t SET v = 10 * v RETURNING *;
DELETE FROM t WHERE id < 3 RETURNING *;
DROP FUNCTION tell CASCADE;
CREATE FUNCTION meddle() RETURNS int LANGUAGE sql AS 'DELETE FROM t; SELECT 1';
SELECT failure('UPDATE t SET v = meddle()');
TABLE t;

-- Partitions: rows come from heaps, but don't leave.
CREATE TABLE parent (k int, v text) PARTITION BY LIST (k);
CREATE TABLE hot PARTITION OF parent FOR VALUES IN (1);
CREATE FOREIGN TABLE cold PARTITION OF parent FOR VALUES IN (2) SERVER dl;
CREATE FOREIGN TABLE other (v text, k int) SERVER dl;
ALTER TABLE parent ATTACH PARTITION other FOR VALUES IN (3);
INSERT INTO parent SELECT k, v FROM generate_series(1, 3) k, unnest('{a,b}'::text[]) v;
UPDATE parent SET k = greatest(k, 2), v = v || k WHERE v = 'a' RETURNING tableoid::regclass, *;
SELECT failure('UPDATE parent SET k = 1');
DELETE FROM parent WHERE v = 'b' RETURNING tableoid::regclass, *;
TABLE parent ORDER BY v;
TRUNCATE parent;
TABLE parent;

-- The parent's policies hold for new rows.
ALTER TABLE parent ENABLE ROW LEVEL SECURITY;
CREATE POLICY own ON parent USING (v = 'own');
GRANT ALL ON parent TO dl_other;
SET ROLE dl_other;
INSERT INTO parent VALUES (1, 'own'), (3, 'own');
UPDATE parent SET v = v WHERE k = 3 RETURNING *;
SELECT failure($$INSERT INTO parent VALUES (3, 'theirs')$$);
SELECT failure($$UPDATE parent SET v = 'theirs' WHERE k = 3$$);
SELECT failure($$UPDATE parent SET k = 2, v = 'theirs' WHERE k = 1$$);
RESET ROLE;

DROP OWNED BY dl_other;
DROP ROLE dl_other;
DROP SCHEMA dl CASCADE;
SELECT count(bifang.drop_table('dl', namespace, table_name, true)) FROM bifang.tables WHERE namespace = 'dl';
SELECT (SELECT count(*) FROM bifang.change), (SELECT count(*) FROM bifang.deleted);
DROP SERVER dl CASCADE;

-- Positions, and what has changed since: the same wherever the rows have gone meanwhile.
SET client_min_messages = warning;
CREATE SCHEMA ch;
SET search_path = ch, public;
\getenv root PG_ABS_SRCDIR
\set helpers :root '/test/regress/helpers.sql'
\i :helpers
\pset format unaligned
\pset tuples_only
CREATE SERVER ch FOREIGN DATA WRAPPER bifang_fdw;
CREATE FOREIGN TABLE t (id int, v text, change text OPTIONS (meta 'change')) SERVER ch OPTIONS (partition_by 'bucket(2, id)');
CREATE FUNCTION since(p text, t regclass = 't') RETURNS text LANGUAGE plpgsql SET bifang.changes_since = '' AS $$ BEGIN
	PERFORM set_config('bifang.changes_since', p, true);
	EXECUTE format('SELECT coalesce(string_agg(t::text, '' '' ORDER BY t), ''nothing'') FROM %s t', t) INTO p;
	RETURN p;
END $$;
SELECT bifang.position('t') AS empty \gset
INSERT INTO t SELECT i, 'a' FROM generate_series(1, 4) i;
SELECT (bifang.commit('t')).rows, (bifang.optimize('t')).rows;
INSERT INTO t SELECT i, 'a' FROM generate_series(5, 8) i;
DELETE FROM t WHERE id IN (1, 5);
SELECT bifang.position('t') AS p \gset
SELECT since(:'p'), bifang.position('t') = :'p';
INSERT INTO t VALUES (9, 'a');
UPDATE t SET v = 'b' WHERE id IN (2, 6, 9);
DELETE FROM t WHERE id IN (3, 7, 9);
BEGIN; UPDATE t SET v = 'never'; ROLLBACK;
SELECT since(:'p') AS changes, bifang.position('t') AS q \gset
\echo :changes
SELECT (bifang.commit('t')).rows, since(:'p') = :'changes', since(:'q');
SELECT bifang.roll('t'), (bifang.offload('t')).ledgers, since(:'p') = :'changes', since(:'q');
SELECT (bifang.optimize('t')).rows, since(:'p') = :'changes', since(:'q');

-- As an option; without a column for the kind of change: the rows that were added.
CREATE FOREIGN TABLE added (id int, v text) SERVER ch OPTIONS (table 't', changes_since :'p');
TABLE added ORDER BY 1, 2;
SELECT bifang.position('added') = bifang.position('t');
SELECT failure('DELETE FROM added');

-- Conditions, rescans, parallel workers; tables that the position is not of are whole.
CREATE FOREIGN TABLE names (id int, name text) SERVER ch;
INSERT INTO names VALUES (3, 'three');
BEGIN;
SET LOCAL bifang.changes_since = :'p';
SELECT count(*), min(id), max(id) FROM t;
SELECT name, change FROM t JOIN names USING (id);
SELECT array_agg(id ORDER BY id) FROM t WHERE change = 'delete' AND v = 'a';
SELECT array_agg((SELECT count(*) FROM t WHERE id = i)) FROM generate_series(1, 9) i;
SELECT failure('DELETE FROM t');
SET LOCAL parallel_setup_cost = 0; SET LOCAL parallel_tuple_cost = 0; SET LOCAL min_parallel_table_scan_size = 0; SET LOCAL cpu_operator_cost = 100;
PREPARE by_workers AS SELECT * FROM t WHERE md5(v) > '' ORDER BY id, v, change;
SELECT count(*) FROM plan_lines('EXECUTE by_workers', false, 'Parallel Foreign');
SET LOCAL parallel_leader_participation = off;
EXECUTE by_workers;
COMMIT;

-- TRUNCATE deletes the rows that are left.
INSERT INTO t VALUES (10, 'a'), (11, 'a'), (12, 'a');
DELETE FROM t WHERE id IN (2, 10);
SELECT rows FROM bifang.commit('t');
DELETE FROM t WHERE id IN (4, 11);
SELECT bifang.position('t') AS q \gset
TRUNCATE t;
SELECT since(:'q');
SELECT (bifang.optimize('t')).rows, since(:'q');
SET bifang.changes_since = :'empty';
SELECT change, count(*), sum(id) FROM t GROUP BY 1 ORDER BY 1;
RESET bifang.changes_since;

-- A position lasts as long as the snapshots that came after it.
SELECT bifang.position('t') AS q \gset
INSERT INTO t VALUES (13, 'a');
SELECT (bifang.commit('t')).rows, pg_sleep(0.002), (bifang.expire('t', '0')).snapshots > 0, since(:'q');
SELECT regexp_replace(failure('TABLE added'), 'Snapshot \d+', 'Snapshot N');
SELECT (bifang.optimize('t')).rows, pg_sleep(0.002), (bifang.expire('t', '0')).snapshots > 0;
SELECT failure(format('SELECT since(%L)', :'q')) ~ 'has expired';

-- What is no position of the table.
SELECT failure($$SELECT since('yesterday')$$);
SELECT failure(format('SELECT since(%L)', left(:'p', -2)));
SELECT bifang.position('names') AS q \gset
DROP FOREIGN TABLE names;
SELECT bifang.drop_table('ch', 'ch', 'names', true);
CREATE FOREIGN TABLE names (id int, name text) SERVER ch;
SELECT failure(format('SELECT since(%L, %L)', :'q', 'names'));
SELECT failure($$UPDATE t SET v = bifang.position('t')$$);
CREATE ROLE ch_other;
GRANT USAGE ON SCHEMA ch TO ch_other;
SET ROLE ch_other;
SELECT failure($$SELECT bifang.position('t')$$);
RESET ROLE;

-- Partitions, also those that come later.
CREATE TABLE parent (k int, v text) PARTITION BY LIST (k);
CREATE FOREIGN TABLE one PARTITION OF parent FOR VALUES IN (1) SERVER ch;
CREATE FOREIGN TABLE two PARTITION OF parent FOR VALUES IN (2) SERVER ch;
INSERT INTO parent VALUES (1, 'old'), (2, 'old');
SELECT bifang.position('parent') AS q \gset
CREATE FOREIGN TABLE three PARTITION OF parent FOR VALUES IN (3) SERVER ch;
INSERT INTO parent VALUES (2, 'new'), (3, 'new');
SELECT since(:'q', 'parent');
CREATE TABLE four PARTITION OF parent FOR VALUES IN (4);
SELECT failure($$SELECT bifang.position('parent')$$);

DROP OWNED BY ch_other;
DROP ROLE ch_other;
DROP SCHEMA ch CASCADE;
SELECT count(bifang.drop_table('ch', namespace, table_name, true)) FROM bifang.tables WHERE namespace = 'ch';
DROP SERVER ch CASCADE;

-- The metadata has no branch bifang, and the table has its history all the same.
SET client_min_messages = warning;
CREATE SCHEMA pv;
SET search_path = pv, public;
\getenv root PG_ABS_SRCDIR
\set helpers :root '/test/regress/helpers.sql'
\i :helpers
\pset format unaligned
\pset tuples_only on
CREATE SERVER pv FOREIGN DATA WRAPPER bifang_fdw;
CREATE FUNCTION metadata(t regclass) RETURNS jsonb LANGUAGE sql AS
	$$ SELECT pg_read_file(replace(metadata_location, 'file://', ''))::jsonb FROM bifang.tables WHERE foreign_table = t $$;
-- What other engines see: the refs, and how many snapshots are of the branch.
CREATE FUNCTION seen(t regclass) RETURNS text LANGUAGE sql AS $$
	SELECT concat(ARRAY(SELECT jsonb_object_keys(m->'refs') ORDER BY 1), ' ', jsonb_array_length(jsonb_path_query_array(m, '$.snapshots[*].summary."bifang.covered"')))
	FROM metadata(t) m $$;
CREATE FUNCTION ids(t regclass, setting text = NULL, value text = NULL) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
	result text;
BEGIN
	PERFORM set_config('bifang.' || setting, value, true) WHERE setting IS NOT NULL;
	EXECUTE format('SELECT array_agg(id ORDER BY id) FROM %s', t) INTO result;
	PERFORM set_config('bifang.' || setting, '', true) WHERE setting IS NOT NULL;
	RETURN result;
END$$;
CREATE FUNCTION private_files(t regclass, pattern text) RETURNS bigint LANGUAGE sql AS
	$$ SELECT count(*) FROM pg_ls_dir(replace(metadata(t)->>'location', 'file://', '') || '/_bifang', true, false) f WHERE f ~ pattern $$;

-- After each step the points in time are noted.
CREATE FOREIGN TABLE hidden (id int, p int) SERVER pv OPTIONS (partition_by 'p');
CREATE TABLE points (step int, t regclass, snapshot bigint, moment timestamptz, position text, ids text);
CREATE PROCEDURE step(n int, statement text, optimize bool = false) LANGUAGE plpgsql AS $$
DECLARE
	t regclass := 'hidden';
	snapshot bigint;
BEGIN
	EXECUTE format(statement, t);
	COMMIT;
	snapshot := (bifang.commit(t)).snapshot_id;
	PERFORM bifang.optimize(t) WHERE optimize;
	COMMIT;
	INSERT INTO points VALUES (n, t, snapshot, clock_timestamp(), bifang.position(t), ids(t));
	PERFORM pg_sleep(0.002);
END$$;
SELECT count(bifang.set_property('hidden', 'commit.manifest.min-count-to-merge', '2'));
CALL step(1, 'INSERT INTO %s VALUES (1, 1), (2, 2)');
CALL step(2, 'INSERT INTO %s VALUES (3, 1)', true);
CALL step(3, 'INSERT INTO %s VALUES (4, 1), (5, 2)');
CALL step(4, 'DELETE FROM %s WHERE id IN (1, 4)');
CALL step(5, 'UPDATE %s SET id = id + 10 WHERE p = 2', true);
CALL step(6, 'INSERT INTO %s VALUES (6, 1)');
CALL step(7, 'INSERT INTO %s VALUES (7, 3)');
CALL step(8, 'INSERT INTO %s VALUES (8, 3)');
SELECT seen('hidden');
SELECT step, min(ids), count(DISTINCT ids), bool_and(ids(t, 'as_of_snapshot', snapshot::text) = ids),
	count(DISTINCT coalesce(ids(t, 'changes_since', position), '')), min(ids(t, 'changes_since', position)) FROM points GROUP BY step ORDER BY step;
SELECT ids('hidden', 'ref', 'bifang'), ids('hidden', 'ref', 'main'), (SELECT count(*) FROM bifang.files('hidden') WHERE format = 'log');
SELECT count(*) FROM bifang.check('hidden');

-- Expiry keeps the snapshot of main on which a private snapshot was made.
CREATE FOREIGN TABLE based (id int) SERVER pv;
INSERT INTO based VALUES (1);
SELECT rows FROM bifang.flush('based');
INSERT INTO based VALUES (2);
SELECT snapshot_id AS young FROM bifang.commit('based') \gset
SELECT rows FROM bifang.optimize('based', rewrite => 'none');
SELECT jsonb_build_object('snapshots', jsonb_agg(s || '{"timestamp-ms": 1000}')) AS aged FROM jsonb_array_elements(metadata('based')->'snapshots') s \gset
CALL rewrite_metadata('pv', 'based', '', :'aged');
SELECT snapshots FROM bifang.expire('based', '1 day');
SELECT ids('based', 'as_of_snapshot', :'young');

-- The branch's head keeps none once it is old, or rows that another engine deletes would stay for ever.
SELECT snapshot_id AS base FROM bifang.refs('based') WHERE name = 'main' \gset
SELECT jsonb_build_object('snapshots', (m->'snapshots') || (m->'snapshots'->-1 || jsonb_build_object('snapshot-id', 7, 'parent-snapshot-id', :base,
	'sequence-number', 99, 'summary', '{"operation": "replace"}'::jsonb)), 'last-sequence-number', 99, 'current-snapshot-id', 7,
	'refs', '{"main": {"snapshot-id": 7, "type": "branch"}}'::jsonb) AS theirs FROM metadata('based') m \gset
CALL rewrite_metadata('pv', 'based', '', :'theirs');
SELECT snapshots > 0 FROM bifang.expire('based', '0', 1);
SELECT count(*) FILTER (WHERE snapshot_id = :base), ids('based') FROM bifang.snapshots('based');

-- Garbage removal keeps the files of the current branch, and takes those of expired snapshots.
CALL sweep();
SET bifang.garbage_grace = 0;
SELECT bifang.remove_garbage() IS NOT NULL;
CALL sweep();
SELECT private_files('hidden', 'branch.json$'), bool_and(ids(t, 'as_of_snapshot', snapshot::text) = ids) FROM points WHERE t = 'hidden'::regclass;
SELECT snapshots > 0 FROM bifang.expire('hidden', '0');
SELECT bifang.remove_garbage() IS NOT NULL;
CALL sweep();
RESET bifang.garbage_grace;
SELECT private_files('hidden', '^_snap'), ids('hidden'), ids('hidden', 'ref', 'bifang');

INSERT INTO hidden VALUES (9, 1);
SELECT rows, seen('hidden') FROM bifang.commit('hidden');

-- A table of an earlier release lacks two properties. Its first commit hides the branch.
CREATE FOREIGN TABLE earlier (id int) SERVER pv;
SELECT jsonb_build_object('properties', (metadata('earlier')->'properties') - '{bifang.private-branch,bifang.private-by-default}'::text[]) AS properties \gset
CALL rewrite_metadata('pv', 'earlier', '', :'properties');
INSERT INTO earlier VALUES (1);
SELECT rows, seen('earlier') FROM bifang.commit('earlier');

-- Without the branch's file the rows are read from the log, and are committed again.
SELECT jsonb_build_object('properties', metadata('hidden')->'properties' || '{"bifang.private-branch": "1"}') AS properties \gset
CALL rewrite_metadata('pv', 'hidden', '', :'properties');
SELECT ids('hidden'), severity, subject FROM bifang.check('hidden');
SELECT rows FROM bifang.commit('hidden');
SELECT rows, ids('hidden', 'ref', 'main') FROM bifang.optimize('hidden');
SELECT count(*) FROM bifang.check('hidden');

-- The worker's way: commit and optimize in one step, with history thinned.
ALTER FOREIGN TABLE hidden OPTIONS (ADD thin_age '1');
INSERT INTO hidden VALUES (20, 1);
SELECT bifang.flush('hidden') IS NULL;
UPDATE hidden SET id = 21 WHERE id = 20;
SELECT bifang.flush('hidden') IS NULL;
SELECT seen('hidden'), ids('hidden', 'ref', 'main'), ids('hidden', 'ref', 'bifang'), (SELECT count(*) FROM bifang.check('hidden'));

SET client_min_messages = error;
DROP SCHEMA pv CASCADE;
SELECT count(bifang.drop_table('pv', namespace, table_name, true)) FROM bifang.tables WHERE namespace = 'pv';
DROP SERVER pv CASCADE;

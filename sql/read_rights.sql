-- Each function of the schema, called by a role that was granted nothing: what it may do is said
-- here, or it is not done. A function without a row, and a row without a function, show up below.
SET client_min_messages = warning;
\getenv data BIFANG_TEST_DATA
\set orders :data '/shop/orders'
CREATE SCHEMA rights;
SET search_path = rights, public;
\getenv root PG_ABS_SRCDIR
\set helpers :root '/test/regress/helpers.sql'
\i :helpers
CREATE SERVER rights FOREIGN DATA WRAPPER bifang_fdw;
CREATE SERVER rights_too FOREIGN DATA WRAPPER bifang_fdw;
CREATE SERVER rights_of_others FOREIGN DATA WRAPPER bifang_fdw OPTIONS (catalog_name 'rights');
CREATE FOREIGN TABLE t (i int) SERVER rights;
INSERT INTO t VALUES (1), (2);
SELECT rows FROM bifang.commit('t');
CREATE ROLE rights_nobody;
GRANT USAGE ON SCHEMA rights TO rights_nobody;

CREATE TABLE calls (function text PRIMARY KEY, arguments text, outcome text);
GRANT SELECT ON calls TO rights_nobody;
INSERT INTO calls VALUES
	-- Permission denied: 42501.
	('adopt(boolean)', '', '42501'),
	('adopt_catalog(text,name)', $$'rights', 'rights_too'$$, '42501'),
	('"check"()', '', '42501'),
	('"check"(regclass)', $$'rights.t'$$, '42501'),
	('check_server(name)', $$'rights'$$, '42501'),
	('commit(regclass)', $$'rights.t'$$, '42501'),
	('create_table(name,text,text,regclass,text[])', $$'rights', 'a', 'b', 'rights.calls'::regclass$$, '42501'),
	('create_table(name,text,text,text,text[])', $$'rights', 'a', 'b', 'i int'$$, '42501'),
	('drop_table(name,text,text,boolean)', $$'rights', 'rights', 't'$$, '42501'),
	('expire(regclass,interval,integer)', $$'rights.t'$$, '42501'),
	('files(regclass)', $$'rights.t'$$, '42501'),
	('history(regclass)', $$'rights.t'$$, '42501'),
	('ingest(regclass,bigint,boolean)', $$'rights.t'$$, '42501'),
	('seek_feed(regclass,bigint,timestamp with time zone,integer)', $$'rights.t', 0$$, '42501'),
	('create_feed(regclass,text)', $$'rights.t', 'INSERT'$$, '42501'),
	('drop_feed(regclass)', $$'rights.t'$$, '42501'),
	('forget_bad_records(regclass,timestamp with time zone)', $$'rights.t'$$, '42501'),
	('forget_warnings(regclass,timestamp with time zone)', $$'rights.t'$$, '42501'),
	('create_mirror(regclass,text,name,boolean)', $$'rights.calls', 'm', 'rights'$$, '42501'),
	('reload_mirror(regclass)', $$'rights.t'$$, '42501'),
	('drop_mirror(regclass)', $$'rights.t'$$, '42501'),
	('mirror_schema(name,name,name,name,name,text[],jsonb,boolean,text[])', $$'rights', 'copy', 'rights'$$, '42501'),
	('ingest_schema(name)', $$'rights'$$, '42809'),
	('drop_mirror_schema(name)', $$'rights'$$, '42809'),
	('verify_mirror(regclass)', $$'rights.t'$$, '42501'),
	('acknowledge(regclass)', $$'rights.t'$$, '42501'),
	('leftovers()', '', '42501'),
	('log_segment(text)', $$'/etc'$$, '42501'),
	('manifest(regclass)', $$'rights.t'$$, '42501'),
	('manifests(regclass)', $$'rights.t'$$, '42501'),
	('resolved_manifest(regclass)', $$'rights.t'$$, '42501'),
	('offload(regclass)', $$'rights.t'$$, '42501'),
	('optimize(regclass,bigint,text)', $$'rights.t'$$, '42501'),
	('offload_file(text)', $$'/etc/passwd'$$, '42501'),
	('parquet_metadata(text)', $$'/etc/passwd'$$, '42501'),
	('partitions(regclass)', $$'rights.t'$$, '42501'),
	('recover(name,boolean,text)', $$'rights'$$, '42501'),
	('"position"(regclass)', $$'rights.t'$$, '42501'),
	('guard_deletes()', '', '42501'),
	('guard_log()', '', '42501'),
	('guard_write()', '', '42501'),
	('check_preloading()', '', '39P01'),
	('set_sequence(regprocedure,regclass,bigint,boolean)', $$'setval(regclass,bigint)', 'bifang.job_id_seq', 1, true$$, '42501'),
	('guard_restore()', '', '42501'),
	('merge_restore()', '', '42501'),
	('on_restore()', '', '42501'),
	('refs(regclass)', $$'rights.t'$$, '42501'),
	('register_table(name,text,text,text)', $$'rights', 'a', 'b', '/etc'$$, '42501'),
	('remove_garbage()', '', '42501'),
	('rename_table(name,text,text,text,text)', $$'rights', 'rights', 't', 'a', 'b'$$, '42501'),
	('repair(regclass)', $$'rights.t'$$, '42501'),
	('roll(regclass,boolean)', $$'rights.t'$$, '42501'),
	('serve_manifest(name,text,text)', $$'rights', 'rights', 't'$$, '42501'),
	('serve_ranges(name,text,text,bigint,text,integer)', $$'rights', 'rights', 't', 1, '0-0', 1$$, '42501'),
	('serve_tables(name,text)', $$'rights', 'rights'$$, '42501'),
	('set_key(regclass,text)', $$'rights.t', NULL$$, '42501'),
	('set_primary_key(regclass,text)', $$'rights.t', NULL$$, '42501'),
	('reindex(regclass)', $$'rights.t'$$, '42501'),
	('set_partitioning(regclass,text)', $$'rights.t', ''$$, '42501'),
	('set_sort_order(regclass,text)', $$'rights.t', ''$$, '42501'),
	('set_property(regclass,text,text)', $$'rights.t', 'a', 'b'$$, '42501'),
	('settle(regclass)', $$'rights.t'$$, '42501'),
	('share_catalog(name,name)', $$'rights', 'rights_too'$$, '42501'),
	('snapshots(regclass)', $$'rights.t'$$, '42501'),
	('sync(regclass,text)', $$'rights.t'$$, '42501'),
	('sync_server(name)', $$'rights'$$, '42501'),
	('table_lag(regclass)', $$'rights.t'$$, '42501'),
	('lag_of(regclass)', $$'rights.t'$$, '42501'),
	('lag_row(regclass)', $$'rights.t'$$, '42501'),
	('lag_danger(regclass)', $$'rights.t'$$, '42501'),
	('activity_rows()', '', '42501'),
	('lease_rows()', '', '42501'),
	('flush(regclass)', $$'rights.t'$$, '42501'),
	('copy_query(name,text,text,jsonb)', $$'rights', 'a', 'SELECT 1 AS a'$$, '42501'),
	('copy_table(name,text,regclass,jsonb)', $$'rights', 'a', 'rights.t'$$, '42501'),
	('move_to_heap(regclass)', $$'rights.t'$$, '42501'),
	('move_to_warehouse(regclass)', $$'rights.t'$$, '42501'),
	('move_to_lake(regclass,name,jsonb)', $$'rights.t', 'rights'$$, '42501'),
	('export_parquet(text,text,boolean,text)', $$'SELECT 1 AS a', '/nowhere/a.parquet'$$, '42501'),
	('parquet_schema(text)', $$'/nowhere/a.parquet'$$, '42501'),
	('preview_parquet(text,bigint)', $$'/nowhere/a.parquet'$$, '42501'),
	('read_parquet(text,text,boolean)', $$'/nowhere/a.parquet'$$, '42501'),
	('create_consumer(regclass,text,boolean,boolean)', $$'rights.t', 'c'$$, '42501'),
	('consume(anyelement,text)', $$NULL::rights.t, 'c'$$, '42501'),
	('await_changes(regclass,text,interval)', $$'rights.t', 'c'$$, '42501'),
	('drop_consumer(regclass,text)', $$'rights.t', 'c'$$, '42704'),
	('lag_consumers(regclass)', $$'rights.t'$$, '42501'),
	('read_point(regclass)', $$'rights.t'$$, '42501'),
	('read_point_deletes(regclass,text)', $$'rights.t', ''$$, '42501'),
	('read_point_rows(anyelement,text,integer,integer,boolean)', $$NULL::rights.t, ''$$, '42501'),
	('table_size(regclass)', $$'rights.t'$$, '42501'),
	('tier_bytes(regclass,text)', $$'rights.t', 'lake'$$, 'no error'),
	('undrop_table(name,text,text)', $$'rights', 'rights', 't'$$, '42501'),
	('unshare_catalog(name,name)', $$'rights', 'rights_of_others'$$, '42501'),
	-- Their refusals are answers, which write_rest checks. A procedure cannot be selected.
	('rest_request(text,text,jsonb,bytea)', $$'rights', 'dropTable', '{"namespace": ["rights"], "table": "t"}', NULL$$, 'no error'),
	('rest_flush(text,jsonb,integer,text,bytea)', $$'rights', '{}'$$, '42809'),
	-- For PostgreSQL to call: not as an event trigger is 39P01, and an option that names a file needs a right.
	('fdw_handler()', '', 'no error'),
	('fdw_validator(text[],oid)', $$'{location=/etc/passwd}', 'pg_foreign_table'::regclass$$, '42501'),
	('is_listed(oid)', '0', 'no error'),
	('is_sampled("any")', '1', '0A000'),
	('relation_size(regprocedure,regclass,text)', $$'now()', 'rights.t', 'main'$$, '0A000'),
	('on_alter_columns()', '', '39P01'),
	('on_mirror_command()', '', '39P01'),
	('on_alter_foreign_table()', '', '39P01'),
	('on_alter_server()', '', '39P01'),
	('on_create_foreign_table()', '', '39P01'),
	('on_drop_extension()', '', '39P01'),
	('on_drop_server()', '', '39P01'),
	('on_restore_command()', '', '39P01'),
	('on_table_command()', '', '39P01'),
	('on_typed_command()', '', '39P01'),
	('show_typed_tag()', '', '39P01'),
	('on_import_foreign_schema()', '', '39P01'),
	-- Nothing that is not in the documentation, and the catalog's name as pg_foreign_server tells it to everyone.
	('catalog_of(oid)', $$(SELECT oid FROM pg_foreign_server WHERE srvname = 'rights')$$, 'no error'),
	('is_bound(oid)', $$'rights.t'::regclass$$, 'no error'),
	('owns_lake_table(bigint)', '1', 'no error'),
	('create_missing_tables()', '', 'no error'),
	('options()', '', 'no error'),
	('progress_rows()', '', 'no error');

CREATE VIEW functions AS
	SELECT replace(p.oid::regprocedure::text, 'bifang.', '') AS function, quote_ident(p.proname) AS name
	FROM pg_proc p WHERE p.pronamespace = 'bifang'::regnamespace AND prorettype <> 'table_am_handler'::regtype;
GRANT SELECT ON functions TO rights_nobody;
SELECT function, c.function IS NULL AS no_row, f.function IS NULL AS no_function
	FROM functions f FULL JOIN calls c USING (function)
	WHERE c.function IS NULL OR f.function IS NULL ORDER BY function;

SET ROLE rights_nobody;
SELECT function, c.outcome, failure(format('SELECT bifang.%s(%s)', f.name, c.arguments)) AS instead
	FROM calls c JOIN functions f USING (function)
	WHERE left(failure(format('SELECT bifang.%s(%s)', f.name, c.arguments)), length(c.outcome)) <> c.outcome
	ORDER BY function;
-- What stands in the schema otherwise.
SELECT c.oid::regclass AS relation, c.relkind FROM pg_class c
	WHERE c.relnamespace = 'bifang'::regnamespace AND c.relkind IN ('r', 'v', 'm', 'S', 'p', 'f')
		AND (has_table_privilege(c.oid, 'SELECT') OR has_table_privilege(c.oid, 'INSERT, UPDATE, DELETE, TRUNCATE'))
	ORDER BY c.relname;
SELECT (SELECT count(*) FROM bifang.tables) AS tables, (SELECT count(*) FROM bifang.ledgers) AS ledgers, (SELECT count(*) FROM bifang.jobs) AS jobs;
RESET ROLE;
-- Nothing of it was done.
SELECT count(*) FROM t;
SELECT count(*) FROM bifang.tables WHERE catalog_name = 'rights';

SELECT bifang.drop_table('rights', 'rights', 't');
CALL sweep();
DROP SERVER rights CASCADE;
DROP SERVER rights_too, rights_of_others;
DROP SCHEMA rights CASCADE;
DROP ROLE rights_nobody;

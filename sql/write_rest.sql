-- The requests of the REST catalog, as the program bifang_rest passes them on.
SET client_min_messages = warning;
CREATE SCHEMA rc;
SET search_path = rc, public;
\getenv root PG_ABS_SRCDIR
\set helpers :root '/test/regress/helpers.sql'
\i :helpers
\pset format unaligned
\pset tuples_only on
CREATE SERVER rc FOREIGN DATA WRAPPER bifang_fdw;
CREATE ROLE regress_rc_reader;
CREATE ROLE regress_rc_writer;
CREATE ROLE regress_rc_engine;
CREATE ROLE regress_rc_other;
GRANT USAGE ON SCHEMA rc TO PUBLIC;
GRANT USAGE ON FOREIGN SERVER rc TO regress_rc_engine, regress_rc_other;

CREATE FUNCTION at(name text, more jsonb = '{}') RETURNS jsonb LANGUAGE sql AS
	$$ SELECT jsonb_strip_nulls(jsonb_build_object('namespace', string_to_array(split_part(name, ':', 1), '/'), 'table', nullif(split_part(name, ':', 2), ''))) || more $$;
CREATE FUNCTION answer(operation text, parameters jsonb = NULL, body jsonb = NULL) RETURNS jsonb LANGUAGE sql AS
	$$ SELECT convert_from(answer, 'UTF8')::jsonb FROM bifang.rest_request('rc', operation, parameters, convert_to(body::text, 'UTF8')) $$;
-- The status, and of an error the type and the message without paths.
CREATE FUNCTION ask(operation text, parameters jsonb = NULL, body jsonb = NULL, warehouse text = 'rc') RETURNS text LANGUAGE sql AS $$
	SELECT concat_ws(' ', status, e->>'type', regexp_replace(e->>'message', '(file:)?/[^ ]*', '…', 'g'))
	FROM bifang.rest_request(warehouse, operation, parameters, convert_to(body::text, 'UTF8')), LATERAL (SELECT convert_from(answer, 'UTF8')::jsonb->'error') x(e) $$;
CREATE FUNCTION metadata(name text) RETURNS jsonb LANGUAGE sql AS $$ SELECT answer('loadTable', at(name))->'metadata' $$;
CREATE FUNCTION head(name text) RETURNS jsonb LANGUAGE sql AS
	$$ SELECT s FROM metadata(name) m, jsonb_array_elements(m->'snapshots') s WHERE s->'snapshot-id' = m->'current-snapshot-id' $$;
CREATE FUNCTION change(VARIADIC updates jsonb[]) RETURNS jsonb LANGUAGE sql AS $$ SELECT jsonb_build_object('requirements', '[]'::jsonb, 'updates', updates) $$;
CREATE FUNCTION property(key text, value text) RETURNS jsonb LANGUAGE sql AS
	$$ SELECT change(jsonb_build_object('action', 'set-properties', 'updates', jsonb_build_object(key, value))) $$;
-- An engine's append, whose snapshot has that manifest list.
CREATE FUNCTION append(name text, id int, list text) RETURNS jsonb LANGUAGE sql AS $$
	SELECT change(jsonb_build_object('action', 'add-snapshot', 'snapshot', jsonb_build_object('snapshot-id', id, 'parent-snapshot-id', m->'current-snapshot-id',
			'sequence-number', (m->>'last-sequence-number')::int + 1, 'timestamp-ms', (m->>'last-updated-ms')::bigint + 1, 'manifest-list', list, 'summary', '{"operation": "append"}'::jsonb)),
		jsonb_build_object('action', 'set-snapshot-ref', 'ref-name', 'main', 'type', 'branch', 'snapshot-id', id))
		|| jsonb_build_object('requirements', jsonb_build_array(jsonb_build_object('type', 'assert-ref-snapshot-id', 'ref', 'main', 'snapshot-id', m->'current-snapshot-id')))
	FROM metadata(name) m $$;
CREATE FUNCTION definition(name text, more jsonb = '{}') RETURNS jsonb LANGUAGE sql AS $$
	SELECT jsonb_build_object('name', name, 'schema', '{"type": "struct", "fields": [{"id": 7, "name": "id", "type": "long", "required": false}]}'::jsonb) || more $$;

-- The flush commits, so it cannot be a function.
CREATE PROCEDURE flush(name text, INOUT result text = NULL) LANGUAGE plpgsql AS $$
DECLARE
	parameters jsonb := at(name);
	status int;
	etag text;
	answer bytea;
BEGIN
	CALL bifang.rest_flush('rc', parameters, status, etag, answer);
	result := concat_ws(' ', status, convert_from(answer, 'UTF8')::jsonb->'error'->>'message');
END$$;

-- Warehouses and malformed requests.
SELECT answer('getConfig');
SELECT ask('getConfig', warehouse => 'nowhere'), ask('explode'), ask('loadTable'), ask('createNamespace'), ask('createNamespace', NULL, '{"namespace": "a"}');
SELECT status FROM bifang.rest_request('rc', 'createNamespace', NULL, '{"namespace": [');
SELECT ask('loadTable', at('rc:' || repeat('x', 256)));

-- Namespaces have levels, properties and pages.
SELECT ask('createNamespace', NULL, '{"namespace": ["a", "b''; --"], "properties": {"owner": "x", "k": "v"}}');
SELECT ask('createNamespace', NULL, jsonb_build_object('namespace', ARRAY[n])) FROM unnest('{a,a_,b,c}'::text[]) n;
SET ROLE regress_rc_engine;
SELECT answer('listNamespaces') @> '{"namespaces": [["a"], ["c"], ["public"], ["rc"]]}', answer('listNamespaces', '{"parent": ["a"]}'), ask('listNamespaces', '{"parent": ["z"]}');
SELECT answer('listNamespaces', '{"pageToken": "", "pageSize": 3}'), answer('listNamespaces', '{"pageToken": "62", "pageSize": 1000}') @> '{"namespaces": [["c"]], "next-page-token": null}';
RESET ROLE;
SELECT ask('listNamespaces', '{"pageToken": "?"}'), ask('createNamespace', NULL, '{"namespace": ["a", ""]}');
SELECT answer('updateProperties', at('a/b''; --'), '{"removals": ["k", "none"], "updates": {"owner": "y"}}');
SELECT ask('updateProperties', at('a/b''; --'), '{"removals": ["owner", "k"], "updates": {"k": "w"}}');
SELECT answer('loadNamespaceMetadata', at('a/b''; --'))->'properties' #- '{location}';
SELECT ask('dropNamespace', at('a')), ask('dropNamespace', at('a/b''; --')), ask('namespaceExists', at('a')), ask('namespaceExists', at('a_'));

-- A fresh load asks for a flush exactly while main lacks a commit. The ETag follows the state.
CREATE FOREIGN TABLE t (id int, secret text) SERVER rc;
INSERT INTO t VALUES (1, 'a'), (2, 'b');
GRANT SELECT ON t TO regress_rc_reader, regress_rc_writer;
GRANT INSERT, UPDATE, DELETE ON t TO regress_rc_writer;
SET ROLE regress_rc_reader;
SELECT ask('loadTable', at('rc:t', '{"fresh": true}'));
CALL flush('rc:t');
SELECT ask('loadTable', at('rc:t', '{"fresh": true}'));
SELECT head('rc:t')->'summary'->>'total-records';
SELECT etag FROM bifang.rest_request('rc', 'loadTable', at('rc:t')) \gset
CALL flush('rc:t');
SELECT ask('loadTable', at('rc:t', jsonb_build_object('ifNoneMatch', :'etag')));
RESET ROLE;
DELETE FROM t WHERE id = 2;
SELECT ask('loadTable', at('rc:t', '{"fresh": true}'));
CALL flush('rc:t');
SELECT ask('loadTable', at('rc:t', jsonb_build_object('ifNoneMatch', :'etag')));
SELECT jsonb_array_length(answer('loadTable', at('rc:t', '{"snapshots": "refs"}'))->'metadata'->'snapshots') < jsonb_array_length(metadata('rc:t')->'snapshots');
SELECT failure($$CALL bifang.rest_flush('rc', at('rc:t'))$$);
SELECT ask('loadTable', at('rc:none')), ask('tableExists', at('rc:t')), ask('listTables', at('none'));
CREATE FOREIGN TABLE left_behind (id int) SERVER rc;
INSERT INTO left_behind VALUES (1);
DROP FOREIGN TABLE left_behind;
SELECT ask('loadTable', at('rc:left_behind', '{"fresh": true}'));
CALL flush('rc:left_behind');

-- A role sees only the tables that it may read in full.
CREATE FOREIGN TABLE closed (id int) SERVER rc;
SELECT bifang.position('closed') AS closed_empty \gset
INSERT INTO closed VALUES (42);
SELECT rows FROM bifang.flush('closed');
SELECT head('rc:closed')->>'manifest-list' AS closed_list, metadata('rc:closed')->>'location' AS closed_dir \gset
SET ROLE regress_rc_reader;
SELECT answer('listNamespaces'), answer('listTables', at('rc'));
SELECT ask(o, at('rc:closed')) FROM unnest('{loadTable,loadCredentials,tableExists}'::text[]) o;
CALL flush('rc:closed');
SET ROLE regress_rc_other;
SELECT ask('loadTable', at('rc:t'));
RESET ROLE;
REVOKE SELECT ON t FROM regress_rc_reader;
GRANT SELECT (id) ON t TO regress_rc_reader;
CREATE FOREIGN TABLE t_ids (id int) SERVER rc OPTIONS ("table" 't');
CREATE FOREIGN TABLE t_now (id int, secret text) SERVER rc OPTIONS ("table" 't', time_travel 'off');
CREATE FOREIGN TABLE t_then (id int, secret text) SERVER rc OPTIONS ("table" 't', ref 'main');
CREATE FUNCTION load_by(granted text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
	result text;
BEGIN
	EXECUTE format('GRANT %s TO regress_rc_reader', granted);
	SET ROLE regress_rc_reader;
	result := ask('loadTable', at('rc:t'));
	RESET ROLE;
	EXECUTE format('REVOKE %s FROM regress_rc_reader', granted);
	RETURN result;
END$$;
SELECT g, load_by(g) FROM unnest('{INSERT ON t,SELECT ON t_ids,SELECT ON t_now,SELECT ON t_then,SELECT (secret) ON t}'::text[]) g;
DROP FOREIGN TABLE t_ids, t_now, t_then;
CREATE TYPE pair AS (a int, b int);
CREATE TYPE half AS (a int);
CREATE FOREIGN TABLE nested (p pair) SERVER rc;
CREATE FOREIGN TABLE nested_half (p half) SERVER rc OPTIONS ("table" 'nested');
GRANT SELECT ON nested TO regress_rc_writer;
GRANT SELECT ON nested_half, t TO regress_rc_reader;
SET ROLE regress_rc_writer;
SELECT ask('loadTable', at('rc:nested'));
SET ROLE regress_rc_reader;
SELECT ask('loadTable', at('rc:nested'));

-- A reader changes nothing, and a writer only rows. A repeated commit counts once.
SELECT append('rc:t', 100, head('rc:t')->>'manifest-list') AS appended \gset
SELECT ask('updateTable', at('rc:t'), :'appended');
SELECT ask('createTable', at('rc'), definition('mine')), ask('createNamespace', NULL, '{"namespace": ["mine"]}');
SET ROLE regress_rc_writer;
SELECT append('rc:t', 101, head('rc:t')->>'manifest-list') AS late \gset
SELECT ask('updateTable', at('rc:t'), :'appended'), ask('updateTable', at('rc:t'), :'appended'), left(ask('updateTable', at('rc:t'), :'late'), 25);
SELECT head('rc:t')->'snapshot-id', (SELECT count(*) FROM jsonb_array_elements(metadata('rc:t')->'snapshots') s WHERE s->'snapshot-id' = '100');
SELECT ask('updateTable', at('rc:t'), property('k', 'v'));
SELECT ask('dropTable', at('rc:t'));
SELECT ask('renameTable', NULL, '{"source": {"namespace": ["rc"], "name": "t"}, "destination": {"namespace": ["rc"], "name": "u"}}');

SELECT ask('updateTable', at('rc:t'), append('rc:t', 102, head('rc:t')->>'manifest-list') #- '{updates,0,snapshot,parent-snapshot-id}');
SELECT ask('updateTable', at('rc:t'), jsonb_set(append('rc:t', 102, head('rc:t')->>'manifest-list'), '{updates,0,snapshot,summary,bifang.covered-parquet}', '""'));
RESET ROLE;
ALTER FOREIGN TABLE t OPTIONS (ADD read_only 'true');
SELECT ask('updateTable', at('rc:t'), append('rc:t', 102, head('rc:t')->>'manifest-list'));
ALTER FOREIGN TABLE t OPTIONS (DROP read_only);
SET ROLE regress_rc_writer;

-- A writer cannot bring in another table's files, by their manifest list or by a copy of it.
SELECT ask('updateTable', at('rc:t'), append('rc:t', 102, :'closed_list'));
RESET ROLE;
SELECT metadata('rc:t')->>'location' || '/metadata/copy.avro' AS copied, lo_from_bytea(0, pg_read_binary_file(replace(:'closed_list', 'file://', ''))) AS content \gset
SELECT lo_export(:content, replace(:'copied', 'file://', '')), lo_unlink(:content);
SET ROLE regress_rc_writer;
SELECT ask('updateTable', at('rc:t'), append('rc:t', 102, :'copied'));
-- Nor can it name one as a statistics file, which an engine's expiry would delete.
SELECT ask('updateTable', at('rc:t'), change(jsonb_build_object('action', 'set-' || kind, kind, jsonb_build_object('snapshot-id', 100,
	'statistics-path', path, 'file-size-in-bytes', 1, 'file-footer-size-in-bytes', 1, 'blob-metadata', '[]'::jsonb))))
FROM unnest('{statistics,partition-statistics}'::text[]) kind, unnest(ARRAY[:'closed_list', metadata('rc:t')->>'location' || '/metadata/own.stats']) path;
RESET ROLE;
TABLE t;

-- The guards of the log hold as through JDBC.
SELECT ask('updateTable', at('rc:t'), property('bifang.released', '99'));
SELECT ask('updateTable', at('rc:t'), change('{"action": "set-location", "location": "/elsewhere"}'));
SELECT left(failure($$SELECT ask('updateTable', at('rc:t'), change('{"action": "remove-properties", "removals": ["bifang.covered-parquet"]}'))$$), 90);

SELECT ask('updateTable', at('rc:t'), change('{"action": "add-schema", "schema": {"type": "struct", "fields": []}}'));
INSERT INTO closed VALUES (43);
SELECT ask('updateTable', at('rc:closed'), change('{"action": "upgrade-format-version", "format-version": 3}',
	'{"action": "add-schema", "schema": {"type": "struct", "fields": [{"id": 1, "name": "id", "type": "int", "required": false}, {"id": 2, "name": "v", "type": "variant", "required": false}]}}', '{"action": "set-current-schema", "schema-id": -1}'));
CALL rewrite_metadata('rc', 'nested', '', '{"location": "file:///elsewhere"}');
SELECT ask('updateTable', at('rc:nested'), property('k', 'v'));

SELECT left(ask('updateTable', at('rc:t'), append('rc:t', 103, metadata('rc:t')->>'location' || '/metadata/none.avro')), 23);

-- CREATE OR REPLACE TABLE without rows removes main. Only the rows that main lacked stay.
SELECT ask('updateTable', at('rc:closed'), change('{"action": "remove-snapshot-ref", "ref-name": "main"}'));
TABLE closed;
SET bifang.changes_since = :'closed_empty';
SELECT left(failure('TABLE closed'), 5);
RESET bifang.changes_since;
SELECT rows FROM bifang.commit('closed');
TABLE closed;
CALL flush('rc:closed');
SELECT head('rc:closed')->'summary'->>'total-records', array_agg(id), (SELECT count(*) FROM bifang.check('closed') WHERE severity = 'error') FROM closed;

-- Unflushed rows must fit a new schema: they would have NULL for another type, and a required column would stop every flush.
CREATE FUNCTION redefine(field jsonb) RETURNS text LANGUAGE sql AS $$
	SELECT ask('updateTable', at('rc:fit'), change(jsonb_build_object('action', 'add-schema', 'schema', jsonb_build_object('type', 'struct', 'fields',
		jsonb_build_array('{"id": 1, "name": "v", "type": "int", "required": false}' || field))), '{"action": "set-current-schema", "schema-id": -1}')) $$;
CREATE FOREIGN TABLE fit (v int) SERVER rc;
INSERT INTO fit VALUES (1), (NULL);
SELECT left(failure(format('SELECT redefine(%L)', f)), 5) FROM unnest(ARRAY['{"type": "date"}', '{"required": true}', '{"id": 2, "required": true}']) f;
-- The same holds for the UPDATE that an engine sends through JDBC.
SELECT metadata_location AS fitting FROM bifang.iceberg_tables WHERE catalog_name = 'rc' AND table_name = 'fit' \gset
CALL rewrite_metadata('rc', 'fit', '', '{"schemas": [{"type": "struct", "schema-id": 0, "fields": [{"id": 1, "name": "v", "type": "date", "required": false}]}]}');
SELECT metadata_location AS unfit FROM bifang.iceberg_tables WHERE catalog_name = 'rc' AND table_name = 'fit' \gset
UPDATE bifang.iceberg_tables SET metadata_location = :'fitting' WHERE metadata_location = :'unfit';
SELECT left(failure(format('UPDATE bifang.iceberg_tables SET metadata_location = %L, previous_metadata_location = metadata_location WHERE metadata_location = %L', :'unfit', :'fitting')), 5);
SELECT redefine('{"type": "long"}');
ALTER FOREIGN TABLE fit ALTER v TYPE bigint;
CALL flush('rc:fit');
SELECT redefine('{"type": "date"}');
DROP FOREIGN TABLE fit;
-- Not every date is a timestamp, and not all bytes are text.
CREATE FOREIGN TABLE ends (d date, b bytea) SERVER rc;
INSERT INTO ends VALUES ('500000-12-31', '\xff');
SELECT left(failure(format($$SELECT ask('updateTable', at('rc:ends'), change('{"action": "upgrade-format-version", "format-version": 3}',
	jsonb_build_object('action', 'add-schema', 'schema', %L::jsonb), '{"action": "set-current-schema", "schema-id": -1}'))$$,
	replace((metadata('rc:ends')#>'{schemas,0}')::text, old, new))), 5) FROM (VALUES ('"date"', '"timestamp"'), ('"date"', '"timestamp_ns"'), ('"binary"', '"string"')) v(old, new);
DROP FOREIGN TABLE ends;

-- A file that was written for a column's former type would have NULL in the column.
CREATE FOREIGN TABLE early (id int, v int) SERVER rc;
CREATE FOREIGN TABLE retyped (id int, v int) SERVER rc;
INSERT INTO early VALUES (1, 1);
CALL flush('rc:early');
CREATE FUNCTION append_head(source text, target text) RETURNS jsonb LANGUAGE sql AS $$
	SELECT replace(append(target, 424242, head(source)->>'manifest-list')::text, '424242', head(source)->>'snapshot-id')::jsonb - 'requirements' $$;
ALTER FOREIGN TABLE retyped ALTER v TYPE text;
SELECT left(failure($$SELECT ask('updateTable', at('rc:retyped'), append_head('rc:early', 'rc:retyped'))$$), 140);
-- Without metrics, the file itself tells.
CREATE FOREIGN TABLE bare (id int, v int) SERVER rc;
CREATE FOREIGN TABLE later (id int, v int) SERVER rc;
SELECT bifang.set_property(t, 'write.metadata.metrics.default', 'none') FROM unnest('{bare,later}'::regclass[]) t;
INSERT INTO bare VALUES (1, 1);
CALL flush('rc:bare');
SELECT left(failure($$SELECT ask('updateTable', at('rc:retyped'), append_head('rc:bare', 'rc:retyped'))$$), 140);
ALTER FOREIGN TABLE later ALTER v TYPE text;
INSERT INTO later VALUES (2, 'two');
CALL flush('rc:later');
SELECT ask('updateTable', at('rc:retyped'), append_head('rc:later', 'rc:retyped'));
TABLE retyped;
DROP FOREIGN TABLE early, retyped, bare, later;

-- A replacement without a sequence number would bring the log's rows back.
SELECT ask('createTable', at('rc'), definition('v1', '{"properties": {"format-version": "1"}}'));
INSERT INTO v1 VALUES (1);
CALL flush('rc:v1');
SELECT left(failure($$SELECT ask('updateTable', at('rc:v1'),
	append('rc:v1', 7, head('rc:v1')->>'manifest-list') #- '{updates,0,snapshot,parent-snapshot-id}' #- '{updates,0,snapshot,sequence-number}')$$), 90);

-- A table that PostgreSQL cannot read takes the commits that mend it.
CALL rewrite_metadata('rc', 'v1', '', jsonb_build_object('snapshots', jsonb_build_array(head('rc:v1') || jsonb_build_object('manifest-list', head('rc:v1')->>'manifest-list' || '.lost'))));
SELECT left(failure('TABLE v1'), 5), ask('updateTable', at('rc:v1'), property('k', 'v'));
SELECT ask('dropTable', at('rc:v1', '{"purgeRequested": true}'));

-- An engine's table is its creator's, until a foreign table writes it.
GRANT USAGE ON SCHEMA b, c TO regress_rc_engine;
SET ROLE regress_rc_engine;
SELECT ask('createTable', at('none'), definition('made')), ask('createTable', at('b'), definition('made')), ask('createTable', at('b'), definition('made'));
SELECT ask('createTable', at('b'), definition('x', jsonb_build_object('location', l)))
FROM unnest(ARRAY[:'closed_dir', '/elsewhere/x', :'closed_dir' || '/../x', 'x']) l;
SELECT ask('createTable', at('b'), definition('x', '{"properties": {"write.metadata.path": "/elsewhere"}}'));
SELECT left(failure($$SELECT ask('registerTable', at('b'), '{"name": "x", "metadata-location": "/elsewhere/x.json"}')$$), 60);
SET ROLE regress_rc_other;
SELECT ask('updateTable', at('b:made'), property('k', 'v')), ask('dropTable', at('b:made'));
RESET ROLE;
SELECT p->>'history.flushes', p ? 'bifang.origin' FROM (SELECT metadata('b:made')->'properties') m (p);
IMPORT FOREIGN SCHEMA b FROM SERVER rc INTO rc;
INSERT INTO made VALUES (5);
SET ROLE regress_rc_other;
SELECT ask('loadTable', at('b:made'));
SET ROLE regress_rc_engine;
SELECT ask('loadTable', at('b:made'));
RESET ROLE;
ALTER FOREIGN TABLE made OWNER TO regress_rc_engine;
SET ROLE regress_rc_engine;
CALL flush('b:made');
SELECT head('b:made')->'summary'->>'total-records';
SELECT ask('renameTable', NULL, '{"source": {"namespace": ["b"], "name": "made"}, "destination": {"namespace": ["c"], "name": "moved"}}');
SELECT ask('updateTable', at('c:moved'), property('k', 'w')), answer('listTables', at('b'));
RESET ROLE;
TABLE made;

-- A staged table exists only after its commit, and needs a uuid of its own.
CREATE FUNCTION creation(m jsonb) RETURNS jsonb LANGUAGE sql AS $$
	SELECT change(jsonb_build_object('action', 'assign-uuid', 'uuid', m->'table-uuid'), jsonb_build_object('action', 'set-location', 'location', m->'location'),
		jsonb_build_object('action', 'add-schema', 'schema', m->'schemas'->0), '{"action": "set-current-schema", "schema-id": -1}',
		jsonb_build_object('action', 'add-spec', 'spec', m->'partition-specs'->0), '{"action": "set-default-spec", "spec-id": -1}',
		jsonb_build_object('action', 'add-sort-order', 'sort-order', m->'sort-orders'->0), '{"action": "set-default-sort-order", "sort-order-id": -1}')
		|| '{"requirements": [{"type": "assert-create"}]}' $$;
SELECT metadata('rc:t')->'table-uuid' AS taken \gset
SET ROLE regress_rc_engine;
SELECT answer('createTable', at('b'), definition('staged', '{"stage-create": true}'))->'metadata' AS staged \gset
SELECT ask('tableExists', at('b:staged')), ask('updateTable', at('b:staged'), creation(jsonb_set(:'staged', '{table-uuid}', :'taken')));
-- The files in its directory are its own, and those of no table with another uuid.
RESET ROLE;
SELECT format('COPY (SELECT) TO PROGRAM %L', 'mkdir -p ' || replace(:'staged'::jsonb->>'location', 'file://', '') || '/data; read line') AS make_files \gset
:make_files;
SET ROLE regress_rc_engine;
SELECT ask('updateTable', at('b:staged'), creation(jsonb_set(:'staged', '{table-uuid}', to_jsonb(gen_random_uuid()))));
SELECT ask('updateTable', at('b:staged'), creation(:'staged')), ask('tableExists', at('b:staged'));

-- A transaction changes all its tables or none.
RESET ROLE;
CREATE FUNCTION both_tables(value text, requirements jsonb) RETURNS text LANGUAGE sql AS $$
	SELECT left(ask('commitTransaction', NULL, jsonb_build_object('table-changes', jsonb_build_array(
		property('k', value) || '{"identifier": {"namespace": ["b"], "name": "staged"}}',
		property('k', value) || '{"identifier": {"namespace": ["c"], "name": "moved"}}' || jsonb_build_object('requirements', requirements)))), 25) $$;
SET ROLE regress_rc_engine;
SELECT both_tables('first', '[]'), both_tables('second', '[{"type": "assert-current-schema-id", "current-schema-id": 9}]');
SELECT metadata('b:staged')->'properties'->>'k', metadata('c:moved')->'properties'->>'k';

-- A dropped table leaves its namespace, and its directory goes to no other role's table.
SELECT ask('dropTable', at('b:staged')), ask('listTables', at('b'));
SELECT ask('createTable', at('b'), definition('again', jsonb_build_object('location', :'staged'::jsonb->'location')));
RESET ROLE;
REVOKE USAGE ON FOREIGN SERVER rc FROM regress_rc_engine, regress_rc_other;
SET ROLE regress_rc_engine;
SELECT ask('renameTable', NULL, '{"source": {"namespace": ["c"], "name": "moved"}, "destination": {"namespace": ["c"], "name": "again"}}');
RESET ROLE;
SELECT count(*) FROM bifang.check('t');

DROP FOREIGN TABLE made, nested_half, nested, closed, t;
SELECT ask('dropTable', at(table_namespace || ':' || table_name, '{"purgeRequested": true}')) FROM bifang.iceberg_tables WHERE catalog_name = 'rc';
SELECT ask('dropNamespace', at(n)) FROM unnest('{a_,b,c,rc}'::text[]) n;
CALL sweep();
DROP SERVER rc;
DROP SCHEMA rc CASCADE;
DROP ROLE regress_rc_reader, regress_rc_writer, regress_rc_engine, regress_rc_other;

-- What other engines need of a table: files that they read, metadata that they load, and their choices kept.
SET client_min_messages = warning;
CREATE SCHEMA en;
SET search_path = en, public;
\getenv root PG_ABS_SRCDIR
\set helpers :root '/test/regress/helpers.sql'
\i :helpers
\pset format unaligned
\pset tuples_only on
CREATE SERVER en FOREIGN DATA WRAPPER bifang_fdw;
CREATE FUNCTION metadata(t regclass) RETURNS jsonb LANGUAGE sql AS
	$$ SELECT pg_read_file(replace(metadata_location, 'file://', ''))::jsonb FROM bifang.tables WHERE foreign_table = t $$;
CREATE FUNCTION flushed(t regclass) RETURNS bigint LANGUAGE sql AS
	$$ SELECT bifang.commit(t); SELECT rows FROM bifang.optimize(t, rewrite => 'none') $$;
CREATE FUNCTION summary(t regclass) RETURNS jsonb LANGUAGE sql AS
	$$ SELECT s->'summary' FROM metadata(t) m, jsonb_array_elements(m->'snapshots') s WHERE s->'snapshot-id' = m->'current-snapshot-id' $$;
-- As another engine sets them.
CREATE PROCEDURE their_properties(name text, more jsonb) LANGUAGE plpgsql AS $$
BEGIN
	CALL rewrite_metadata('en', name, '', jsonb_build_object('properties', jsonb_strip_nulls(metadata(name::regclass)->'properties' || more)));
END$$;

-- Pages are plain or of a dictionary. Files with others are reported until they are written again.
CREATE FOREIGN TABLE pages (id bigint, name text, flag boolean) SERVER en;
CREATE VIEW encodings AS SELECT string_agg(encodings, ' ' ORDER BY encodings) FROM bifang.files('pages') f, bifang.parquet_metadata(f.file);
INSERT INTO pages SELECT i, 'customer-' || i, i > 5000 FROM generate_series(1, 10000) i;
SELECT flushed('pages');
TABLE encodings;
SELECT bifang.set_property('pages', 'write.parquet.encodings', 'delta'), rewritten FROM bifang.optimize('pages', rewrite => 'none');
SELECT rewritten FROM bifang.optimize('pages', rewrite => 'all');
TABLE encodings;
SELECT count(*) FROM bifang.check('pages');
SELECT bifang.set_property('pages', 'write.parquet.encodings', NULL);
SELECT severity, regexp_replace(what, '".*"', '...') FROM bifang.check('pages');
SELECT rewritten FROM bifang.optimize('pages', rewrite => 'all');
SELECT count(*) FROM bifang.check('pages');
CREATE FOREIGN TABLE flags (flag boolean) SERVER en;
SELECT bifang.set_property('flags', 'write.parquet.encodings', 'delta');
INSERT INTO flags SELECT i > 5000 FROM generate_series(1, 10000) i;
SELECT flushed('flags'), bifang.set_property('flags', 'write.parquet.encodings', 'basic');
SELECT substring(what FROM 'has \w+$') FROM bifang.check('flags');
SELECT bifang.set_property('pages', 'write.parquet.compression-codec', 'lz4_raw');
SELECT rewritten FROM bifang.optimize('pages', rewrite => 'all');
SELECT bool_or(codec ~* 'lz4'), bool_or(codec ~* 'zstd') FROM bifang.files('pages') f, bifang.parquet_metadata(f.file);

-- Names with which Java would not load the table.
CREATE TYPE point1 AS (x int);
SELECT failure('CREATE FOREIGN TABLE dots (p point1, "p.x" int) SERVER en');
SELECT failure('CREATE FOREIGN TABLE dots ("a.element" int, a int[]) SERVER en');
CREATE FOREIGN TABLE dots (p point1, "q.x" int, "p.y" int, z int) SERVER en;
SELECT c, left(failure('ALTER FOREIGN TABLE dots ' || c), 5) FROM unnest(ARRAY['ADD "p.x" int', 'ADD q point1', 'RENAME p TO q', 'RENAME z TO "p.x"']) c;
CREATE FOREIGN TABLE old_spec (id int, ts timestamp, region text) SERVER en OPTIONS (partition_by 'day(ts), region');
ALTER FOREIGN TABLE old_spec OPTIONS (DROP partition_by);
INSERT INTO old_spec VALUES (1, '2026-01-01', 'a');
SELECT flushed('old_spec'), bifang.set_partitioning('old_spec', 'month(ts)');
SELECT failure('ALTER FOREIGN TABLE old_spec ADD ts_day date');
ALTER FOREIGN TABLE old_spec RENAME region TO area;
SELECT c, left(failure('ALTER FOREIGN TABLE old_spec ' || c), 5) FROM unnest(ARRAY['ADD region int', 'RENAME id TO region', 'RENAME id TO ts_day']) c;
-- The source of an earlier spec stays while a snapshot has files of that spec; then both go.
SELECT failure('ALTER FOREIGN TABLE old_spec DROP area');
UPDATE old_spec SET id = id;
SELECT rows FROM bifang.optimize('old_spec');
SELECT snapshots > 0 FROM bifang.expire('old_spec', '0');
ALTER FOREIGN TABLE old_spec DROP area, ADD note text;
SELECT jsonb_path_query_array(metadata('old_spec'), '$."partition-specs"[*].fields[*].name'), id FROM old_spec;
CREATE FOREIGN TABLE lineage (id int, _row_id bigint) SERVER en;
SELECT failure($$SELECT bifang.set_property('lineage', 'format-version', '3')$$);
ALTER FOREIGN TABLE lineage RENAME _row_id TO row_id;
SELECT bifang.set_property('lineage', 'format-version', '3');
SELECT failure('ALTER FOREIGN TABLE lineage ADD _last_updated_sequence_number bigint');
CREATE FOREIGN TABLE avro_names ("a b" int, a_x20b int) SERVER en OPTIONS (partition_by '"a b", a_x20b');
SELECT jsonb_path_query_array(metadata('avro_names'), '$."partition-specs"[*].fields[*].name');

-- Rows whose partition no manifest can hold, or no filter would find.
CREATE FOREIGN TABLE cut (d numeric(2,0), w numeric(4,2), i int, l bigint) SERVER en
	OPTIONS (partition_by 'truncate(70, d), truncate(100, w), truncate(10, i), truncate(10, l)');
SELECT failure('INSERT INTO cut ' || v) FROM unnest(ARRAY['(d) VALUES (-99)', '(i) VALUES (-2147483648)', '(l) VALUES (-9223372036854775808)']) v;
INSERT INTO cut VALUES (-70, -99.99, -2147483640, -9223372036854775800);
SELECT flushed('cut');

-- Properties of columns follow them, and so does the name mapping.
SELECT count(bifang.set_property('dots', k, v)) FROM (VALUES ('write.metadata.metrics.column.p.x', 'full'), ('write.metadata.metrics.column.p.y', 'none'),
	('write.parquet.bloom-filter-enabled.column.z', 'true'), ('write.parquet.bloom-filter-fpp.column.z', '0.1'), ('schema.name-mapping.default', '[]')) p (k, v);
CREATE VIEW of_columns AS SELECT string_agg(substring(k FROM '[a-z-]+\.column\..*'), ' ' ORDER BY k COLLATE "C") FROM jsonb_object_keys(metadata('dots')->'properties') k;
ALTER FOREIGN TABLE dots RENAME z TO z2;
ALTER FOREIGN TABLE dots RENAME p TO r;
TABLE of_columns;
ALTER FOREIGN TABLE dots DROP r, DROP z2, ADD l point1[];
TABLE of_columns;
SELECT (metadata('dots')->'properties'->>'schema.name-mapping.default')::jsonb->-1;
SELECT c, failure(format('SELECT bifang.set_property(''dots'', %L, ''full'')', 'write.metadata.metrics.column.' || c))
	FROM unnest(ARRAY['r.x', 'l.y', 'l.x', 'l.element.x']) c;

-- Defaults are the write-defaults of version 3, in both directions.
CREATE FOREIGN TABLE items (id int) SERVER en;
SELECT bifang.set_property('items', 'format-version', '3');
ALTER FOREIGN TABLE items ADD t text DEFAULT 'it''s', ADD i int DEFAULT 5, ADD b bool DEFAULT true, ADD f real DEFAULT 0.1, ADD n numeric(5,2) DEFAULT -1.5,
	ADD d date DEFAULT '2026-01-02', ADD z timestamptz DEFAULT '2026-01-02 03:04:05.6+00', ADD y bytea DEFAULT '\x00ff',
	ADD u uuid DEFAULT '00000000-0000-4000-8000-000000000001', ADD gone int DEFAULT 1, ADD moment timestamptz DEFAULT now(), ADD nan float8 DEFAULT 1;
ALTER FOREIGN TABLE items ALTER i TYPE bigint, ALTER i SET DEFAULT 6000000000, ALTER gone DROP DEFAULT, ALTER moment SET DEFAULT clock_timestamp(), ALTER nan SET DEFAULT 'NaN';
SELECT f->>'name', f ? 'initial-default', f->'write-default' FROM metadata('items') m, jsonb_array_elements(m->'schemas'->-1->'fields') f
	WHERE f->>'name' IN ('i', 'gone', 'moment', 'nan');
CREATE SCHEMA en_imported;
IMPORT FOREIGN SCHEMA en LIMIT TO (items) FROM SERVER en INTO en_imported;
CALL hand_over('items', 'en_imported.items');
INSERT INTO en_imported.items (id) VALUES (1);
CALL hand_over('en_imported.items', 'items');
INSERT INTO items (id) VALUES (2);
SELECT count(*), count(DISTINCT (t, i, b, f, n, d, z, y, u, gone)), min(t) FROM items;
DROP SCHEMA en_imported CASCADE;

-- Fields of type unknown take NULL and are in no file.
CREATE FOREIGN TABLE vague (u text, id int) SERVER en;
SELECT bifang.set_property('vague', 'format-version', '3'), bifang.set_sort_order('vague', 'id DESC');
SELECT jsonb_build_object('schemas', jsonb_set(metadata('vague')->'schemas', '{0,fields,0,type}', '"unknown"')) AS schemas \gset
CALL rewrite_metadata('en', 'vague', '', :'schemas');
INSERT INTO vague (id) VALUES (1), (2);
SELECT failure($$INSERT INTO vague VALUES ('x', 3)$$);
SELECT flushed('vague');
SELECT rewritten FROM bifang.optimize('vague', rewrite => 'all');
SELECT count(*), count(*) FILTER (WHERE p::text ~ ',u,') FROM bifang.files('vague') f, bifang.parquet_metadata(f.file) p;
TABLE vague;

-- What cannot be followed is refused by the property's name, when it is set here and when rows come.
CREATE FOREIGN TABLE chosen (id int) SERVER en;
INSERT INTO chosen VALUES (1), (2);
SELECT flushed('chosen');
SELECT failure(format('SELECT bifang.set_property(''chosen'', %L, %L)', k, v)) FROM (VALUES ('write.format.default', 'orc'),
	('write.parquet.compression-codec', 'brotli'), ('write.data.path', 's3://bucket/t'), ('write.data.path', 'relative'), ('write.metadata.path', '/elsewhere'),
	('write.location-provider.impl', 'a.B'), ('write.parquet.encodings', 'best'), ('write.delete.mode', 'cow')) p (k, v);
CALL their_properties('chosen', '{"write.format.default": "avro", "write.metadata.path": "/elsewhere"}');
SELECT failure('INSERT INTO chosen VALUES (3)');
SELECT bifang.set_property('chosen', 'write.format.default', 'PARQUET');
SELECT failure('INSERT INTO chosen VALUES (3)');
SELECT bifang.set_property('chosen', 'write.metadata.path', NULL), bifang.set_property('chosen', 'write.wap.enabled', 'true');
INSERT INTO chosen VALUES (3);
SELECT flushed('chosen'), summary('chosen')->>'total-records';
SELECT bifang.set_property('chosen', 'write.delete.mode', 'copy-on-write');
SELECT failure('DELETE FROM chosen WHERE id = 1'), failure('UPDATE chosen SET id = 5 WHERE id = 0');
SELECT bifang.set_property('chosen', 'write.delete.mode', 'merge-on-read'), bifang.set_property('chosen', 'write.update.mode', 'copy-on-write');
SELECT failure('DELETE FROM chosen WHERE id = 0'), failure('UPDATE chosen SET id = 5');
SELECT bifang.set_property('chosen', 'gc.enabled', 'false'), bifang.set_property('chosen', 'history.expire.max-snapshot-age-ms', '0');
SELECT failure($$SELECT bifang.expire('chosen', '0')$$);
INSERT INTO chosen VALUES (4);
SELECT flushed('chosen');
SELECT count(*) FROM bifang.snapshots('chosen');

-- Data and delete files go where the table says.
CREATE FOREIGN TABLE placed (id int, p int) SERVER en OPTIONS (partition_by 'p');
SELECT metadata('placed')->>'location' AS home \gset
SELECT bifang.set_property('placed', 'write.data.path', :'home' || '/data/x'), bifang.set_property('placed', 'write.object-storage.enabled', 'true');
INSERT INTO placed VALUES (1, 1), (2, 1), (3, 2), (4, 3);
SELECT flushed('placed'), summary('placed')->>'changed-partition-count';
DELETE FROM placed WHERE id = 1;
SELECT files FROM bifang.commit('placed');
SELECT s->>'added-position-delete-files', s->>'changed-partition-count' FROM summary('placed') s;
SELECT count(*), bool_and(file ~ '/data/x/([01]{4}/){3}bifang-') FROM bifang.files('placed');
CREATE ROLE regress_en;
GRANT USAGE ON SCHEMA en, bifang TO regress_en;
GRANT USAGE ON FOREIGN SERVER en TO regress_en;
ALTER FOREIGN TABLE placed OWNER TO regress_en;
SELECT failure('INSERT INTO placed VALUES (5, 5)');
ALTER FOREIGN TABLE flags OWNER TO regress_en;
SET ROLE regress_en;
SELECT left(failure($$SELECT bifang.set_property('flags', 'write.data.path', '/elsewhere')$$), 5);
RESET ROLE;
REASSIGN OWNED BY regress_en TO CURRENT_USER;
DROP OWNED BY regress_en;
DROP ROLE regress_en;

-- Format version 1 stays 1.
CREATE FOREIGN TABLE first (id int, p int) SERVER en OPTIONS (partition_by 'p');
CALL rewrite_metadata('en', 'first', 'last-sequence-number', '{"format-version": 1}');
SELECT bifang.position('first') AS start \gset
INSERT INTO first VALUES (1, 1), (2, 2);
SELECT flushed('first');
TRUNCATE first;
INSERT INTO first VALUES (3, 1);
SELECT flushed('first');
ALTER FOREIGN TABLE first ADD note text;
INSERT INTO first VALUES (4, 1, 'x');
SELECT flushed('first');
SELECT rewritten FROM bifang.optimize('first');
SELECT failure($$SELECT bifang.set_partitioning('first', 'id')$$), failure($$SELECT bifang.set_partitioning('first', 'p, id')$$);
SELECT m->'format-version', m ? 'last-sequence-number', m @? '$.snapshots[*]."sequence-number"',
	jsonb_path_query_array(m, '$.schema.fields[*].name'), jsonb_path_query_array(m, '$."partition-spec"[*].name') FROM metadata('first') m;
SELECT failure('DELETE FROM first WHERE id = 3');
SELECT bifang.set_property('first', 'format-version', '2');
DELETE FROM first WHERE id = 3;
SELECT files FROM bifang.commit('first');
SELECT m->'format-version', m ? 'schema' FROM metadata('first') m;
TABLE first;
SET bifang.changes_since = :'start';
SELECT count(*) FROM first;
RESET bifang.changes_since;

-- A view of another engine is not a damaged table.
CALL rewrite_metadata('en', 'avro_names', '', '{"view-uuid": "v"}');
SELECT failure('TABLE avro_names') ~ 'an Iceberg view';
UPDATE bifang.iceberg_tables SET metadata_location = regexp_replace(metadata_location, '[^/]*$', '') ||
	(SELECT f FROM pg_ls_dir(regexp_replace(metadata_location, '^file://|[^/]*$', '', 'g')) f WHERE f ~ 'metadata.json$' AND metadata_location !~ f)
	WHERE catalog_name = 'en' AND table_name = 'avro_names';

SELECT count(*) FROM bifang.tables t, bifang.check(t.foreign_table) c WHERE t.catalog_name = 'en' AND c.severity = 'error';
SET client_min_messages = error;
DROP SCHEMA en CASCADE;
SELECT count(bifang.drop_table('en', namespace, table_name, true)) FROM bifang.tables WHERE namespace = 'en';
DROP SERVER en CASCADE;

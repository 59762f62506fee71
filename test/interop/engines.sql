-- Tables that have troubled other engines; read_all.py lets every engine read them.
--   psql -v lake=DIRECTORY -f engines.sql
-- A table's comment has filters, separated by semicolons, under which it is read as well.
SET client_min_messages = warning;
CREATE EXTENSION bifang_fdw;
CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse :'lake');
CREATE FUNCTION flushed(t regclass) RETURNS bigint LANGUAGE sql AS
	$$ SELECT bifang.commit(t); SELECT rows FROM bifang.optimize(t, rewrite => 'none') $$;
\ir all_types.sql

-- Columns for which other encodings are smaller, and dictionaries that are given up within a chunk.
CREATE FOREIGN TABLE encodings (id bigint, name text, flag boolean, late text, at timestamp, f float8) SERVER lake;
SELECT bifang.set_property('encodings', 'write.parquet.' || k, v) FROM (VALUES ('page-row-limit', '1000'), ('dict-size-bytes', '20000')) p (k, v);
INSERT INTO encodings SELECT i, 'customer-' || i, i > 5000, CASE WHEN i < 3000 THEN 'few' || i % 3 ELSE md5(i::text) END,
	timestamp '2026-01-01' + i * interval '1 s', 20 + sin(i) FROM generate_series(1, 10000) i;
COMMENT ON FOREIGN TABLE encodings IS $$id = 77; name = 'customer-9999'$$;
CREATE FOREIGN TABLE lz4 (id int) SERVER lake;
SELECT bifang.set_property('lz4', 'write.parquet.compression-codec', 'lz4_raw');
INSERT INTO lz4 SELECT i / 100 FROM generate_series(1, 3000) i;

-- Partition values whose order Java has its own idea of.
CREATE FOREIGN TABLE tenants (id int, tenant uuid) SERVER lake OPTIONS (partition_by 'tenant');
INSERT INTO tenants SELECT i, (h || '0000000-0000-4000-8000-000000000001')::uuid FROM unnest('{0,f,0,f}'::text[]) WITH ORDINALITY x (h, i);
SELECT flushed('tenants');
DELETE FROM tenants WHERE id > 2;
COMMENT ON FOREIGN TABLE tenants IS $$tenant = '00000000-0000-4000-8000-000000000001'; tenant = 'f0000000-0000-4000-8000-000000000001'$$;
CREATE FOREIGN TABLE zeros (id int, v float8) SERVER lake OPTIONS (partition_by 'v');
INSERT INTO zeros VALUES (1, '0'), (2, '-0');
CREATE FOREIGN TABLE rounded (id int, d numeric(4,2)) SERVER lake OPTIONS (partition_by 'truncate(100, d), truncate(10, id)');
INSERT INTO rounded VALUES (-2147483640, -99.99), (5, 1);
COMMENT ON FOREIGN TABLE rounded IS 'id < 0';
CREATE FOREIGN TABLE avro_names ("a b" int, a_x20b int) SERVER lake OPTIONS (partition_by '"a b", a_x20b');
INSERT INTO avro_names VALUES (1, 2), (3, 4);

-- The source of an earlier partitioning is dropped, and rows are deleted afterwards.
CREATE FOREIGN TABLE dropped (id int, ts timestamp) SERVER lake OPTIONS (partition_by 'day(ts)');
INSERT INTO dropped VALUES (1, '2026-01-01'), (2, '2026-01-02'), (3, '2026-01-02');
SELECT flushed('dropped'), bifang.set_partitioning('dropped', '');
UPDATE dropped SET id = id;
SELECT bifang.optimize('dropped'), bifang.expire('dropped', '0');
ALTER FOREIGN TABLE dropped DROP ts;
DELETE FROM dropped WHERE id = 2;

-- Members of structs have metrics.
CREATE TYPE place AS (x int, name text);
CREATE FOREIGN TABLE members (id int, p place) SERVER lake;
INSERT INTO members VALUES (1, (1, 'a')), (2, (NULL, 'b')), (3, NULL);

-- The table's own choices.
CREATE FOREIGN TABLE spread (id int, p int) SERVER lake OPTIONS (partition_by 'p');
SELECT bifang.set_property('spread', 'write.data.path', :'lake' || '/elsewhere'), bifang.set_property('spread', 'write.object-storage.enabled', 'true');
INSERT INTO spread SELECT i, i % 2 FROM generate_series(1, 10) i;
SELECT flushed('spread');
DELETE FROM spread WHERE id = 3;
CREATE FOREIGN TABLE third (id int) SERVER lake;
SELECT bifang.set_property('third', 'format-version', '3');
INSERT INTO third VALUES (1), (2);
SELECT flushed('third');
INSERT INTO third VALUES (3);

-- Files with further columns for the members of documents, whose field ids no schema has.
\ir documents.sql
CREATE FOREIGN TABLE documents (id int, doc jsonb, after text) SERVER lake;
INSERT INTO documents SELECT i, document(i), 'a' || i % 3 FROM generate_series(1, 4000) i;
SELECT flushed('documents');
DELETE FROM documents WHERE id % 100 = 7;
COMMENT ON FOREIGN TABLE documents IS $$id = 77; doc IS NULL; after = 'a1' AND id > 3900$$;

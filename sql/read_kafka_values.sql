-- Values of records as text, JSON and Avro, and what becomes of bad ones.
SET client_min_messages = warning;
SET TimeZone = 'UTC';
SET datestyle = 'ISO, YMD';
\getenv data BIFANG_TEST_DATA
\set dir :data '/records/*'
\set many :data '/kafka/many-*'
\pset format unaligned
CREATE SCHEMA rkv;
SET search_path = rkv;
CREATE SERVER rkv FOREIGN DATA WRAPPER bifang_fdw OPTIONS (format 'kafka_log');
CREATE TYPE place AS (city text, zip int);
CREATE FOREIGN TABLE j ("offset" bigint, id bigint, name text, price numeric(6,2), ok bool, at timestamptz,
	day date, ratio float8, raw bytea, tags text[], who place, u uuid, tag jsonb OPTIONS (member '/tags/0'),
	zip numeric OPTIONS (member '/who/zip'), v smallint OPTIONS (member 'value'), value_error text)
	SERVER rkv OPTIONS (location :'dir', topic 'json', value 'json', bad_records 'null');
SELECT * FROM j;
-- Which records are left out does not depend on what is asked for.
ALTER FOREIGN TABLE j OPTIONS (SET bad_records 'skip');
SELECT count(*) FROM j;
SELECT count(*), sum(id), max(price) FROM j WHERE id < 100;
SELECT i, (SELECT count(*) FROM j WHERE id = i OR id IS NULL), (SELECT tags FROM j WHERE id = i)
FROM unnest('{2,6,9,13}'::int[]) i;
DO $$
DECLARE plan jsonb;
BEGIN
	EXECUTE 'EXPLAIN (ANALYZE, FORMAT JSON) SELECT id FROM j' INTO plan;
	RAISE WARNING '% bad records', plan #> '{0,Plan,Log Read bad records}';
END $$;
CREATE FOREIGN TABLE t ("offset" bigint, value text, value_bytes bytea, value_error text)
	SERVER rkv OPTIONS (location :'dir', topic 'json', value 'text', bad_records 'null');
SELECT * FROM t WHERE "offset" IN (2, 4, 7);
CREATE FOREIGN TABLE a (id int, name text, price numeric, at timestamptz, tags text[], who place, ratio real,
	raw bytea, mood text, value jsonb, value_error text) SERVER rkv OPTIONS (location :'dir', topic 'avro',
	value 'avro', value_framing 'confluent', bad_records 'null', value_schema '{
	"1": {"type": "record", "name": "r", "fields": [{"name": "id", "type": "int"},
		{"name": "name", "type": ["null", "string"]},
		{"name": "price", "type": {"type": "bytes", "logicalType": "decimal", "precision": 6, "scale": 2}},
		{"name": "at", "type": {"type": "long", "logicalType": "timestamp-millis"}},
		{"name": "tags", "type": {"type": "array", "items": "string"}},
		{"name": "who", "type": {"type": "record", "name": "p", "fields": [
			{"name": "city", "type": "string"}, {"name": "zip", "type": "int"}]}},
		{"name": "ratio", "type": "double"}, {"name": "raw", "type": "bytes"}]},
	"2": {"type": "record", "name": "r", "fields": [
		{"name": "mood", "type": {"type": "enum", "name": "m", "symbols": ["sad", "glad"]}},
		{"name": "ID", "type": "long"}]}}');
SELECT * FROM a;
-- A broker's records, against the server's own parser; with other processes too.
CREATE FOREIGN TABLE m (id bigint, value jsonb, value_bytes bytea) SERVER rkv OPTIONS (location :'many', value 'json');
SET parallel_setup_cost = 0;
SET parallel_tuple_cost = 0;
SET min_parallel_table_scan_size = 0;
SELECT count(id), bool_and(value = convert_from(value_bytes, 'UTF8')::jsonb AND id = (value->>'id')::bigint) FROM m;
ALTER FOREIGN TABLE a OPTIONS (SET value_schema '{"type": "nothing"}');
SELECT id FROM a;
\set VERBOSITY sqlstate
ALTER FOREIGN TABLE j OPTIONS (DROP bad_records);
SELECT id FROM j WHERE "offset" < 2;
SELECT id FROM j;
DROP SCHEMA rkv CASCADE;
DROP SERVER rkv;

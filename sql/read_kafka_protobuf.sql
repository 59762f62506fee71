-- Values of records in Protocol Buffers; test/data/records/shop.proto has their types.
SET client_min_messages = warning;
SET TimeZone = 'UTC';
SET datestyle = 'ISO, YMD';
\getenv data BIFANG_TEST_DATA
\set dir :data '/records/*'
\set shop `cat "$BIFANG_TEST_DATA/records/shop.base64"`
\pset format unaligned
CREATE SCHEMA rkp;
SET search_path = rkp;
CREATE SERVER rkp FOREIGN DATA WRAPPER bifang_fdw OPTIONS (format 'kafka_log');
CREATE TYPE place AS (city text, zip int);
CREATE FOREIGN TABLE orders ("offset" bigint, id numeric, name text, steps int[], who place, mood text, notes jsonb,
	cash float8, depth text OPTIONS (member '/before/id'), card place, at timestamptz, took text, stars int, extra jsonb, raw bytea, value_error text)
	SERVER rkp OPTIONS (location :'dir', topic 'protobuf', value 'protobuf', value_schema :'shop', bad_records 'null');
\pset null -
SELECT * FROM orders WHERE "offset" < 10;
-- Fields that no column reads are not decoded.
CREATE FOREIGN TABLE ids ("offset" bigint, "ID" numeric OPTIONS (member 'ID'), value_error text)
	SERVER rkp OPTIONS (location :'dir', topic 'protobuf', value 'protobuf', value_schema :'shop', bad_records 'null');
SELECT * FROM ids WHERE "offset" > 2;
-- A type that the descriptors lack is no fault of the record.
ALTER FOREIGN TABLE ids ADD source jsonb;
DO $$
BEGIN
	PERFORM "ID" FROM ids WHERE "offset" = 10;
EXCEPTION WHEN data_exception THEN
	RAISE WARNING '%', regexp_replace(SQLERRM, '.*/', '');
END $$;

-- Confluent's framing names the message.
CREATE FOREIGN TABLE framed (id int, city text, value_error text) SERVER rkp
	OPTIONS (location :'dir', topic 'framed', value 'protobuf', value_framing 'confluent', value_schema :'shop', bad_records 'null');
TABLE framed;
SELECT jsonb_build_object('7', :'shop') AS by_id \gset
ALTER FOREIGN TABLE framed OPTIONS (SET value_schema :'by_id', ADD value_message 'shop.Refund');
TABLE framed;
ALTER FOREIGN TABLE framed OPTIONS (SET value_message 'shop.Refunds');
TABLE framed;

ALTER FOREIGN TABLE orders OPTIONS (ADD value_message 'shop.Refund');
SELECT id, name FROM orders WHERE "offset" = 3;
ALTER FOREIGN TABLE orders OPTIONS (SET value_message 'Refund');
SELECT id FROM orders;
ALTER FOREIGN TABLE orders OPTIONS (SET value_schema 'syntax = "proto3"; message M {}');
SELECT id FROM orders;
ALTER FOREIGN TABLE orders OPTIONS (DROP value_schema);
SELECT id FROM orders;
ALTER FOREIGN TABLE orders OPTIONS (SET value 'json');
SELECT id FROM orders;
DROP SCHEMA rkp CASCADE;
DROP SERVER rkp;

-- Ledgers of Pulsar: offloaded as objects and to a file system, and in a bookie's entry logs.
SET client_min_messages = warning;
SET TimeZone = 'UTC';
SET DateStyle = ISO;
CREATE SCHEMA rpu;
SET search_path = rpu;
\getenv root PG_ABS_SRCDIR
\set helpers :root '/test/regress/helpers.sql'
\i :helpers
\getenv data BIFANG_TEST_DATA
\set made :data '/pulsar/made/'
\set objects :made 'objects'
\set records :made 'records'
\set bookie :made 'bookie'
\set odd :made 'odd'
\set real :data '/pulsar/real/objects'
\set files :data '/pulsar/real/files'
CREATE SERVER rpu FOREIGN DATA WRAPPER bifang_fdw OPTIONS (format 'pulsar');

-- A table per topic; of entry logs, which name no topics, one per ledger that holds messages.
IMPORT FOREIGN SCHEMA x FROM SERVER rpu INTO rpu OPTIONS (location :'real');
IMPORT FOREIGN SCHEMA x FROM SERVER rpu INTO rpu OPTIONS (location :'objects');
IMPORT FOREIGN SCHEMA x FROM SERVER rpu INTO rpu OPTIONS (location :'bookie');
SELECT ftrelid::regclass, ftoptions[2:] FROM pg_foreign_table t JOIN pg_class c ON c.oid = ftrelid
	WHERE relnamespace = 'rpu'::regnamespace ORDER BY relname;
SELECT * FROM "hard one" WHERE (ledger, entry) = (9, 1) \gx
SELECT partition, ledger, entry, batch_index, batch_size, first_chunk_ledger || ':' || first_chunk_entry AS first_chunk,
	key, quote_nullable(encode(value, 'escape')) AS value, properties, broker_index FROM "hard one";

-- All forms have the same rows.
CREATE FOREIGN TABLE other (ledger bigint, entry bigint, batch_index int, value bytea, topic text, partition int,
	tier text OPTIONS (meta 'tier')) SERVER rpu OPTIONS (location :'records');
CREATE VIEW compared AS SELECT tier, topic, o.partition, count(*), count(h.ledger) AS same FROM other o
	FULL JOIN (SELECT ledger, entry, batch_index, value FROM "hard one") h
	ON (o.ledger, o.entry, o.batch_index) = (h.ledger, h.entry, h.batch_index) AND o.value IS NOT DISTINCT FROM h.value
	GROUP BY 1, 2, 3 ORDER BY 1, 2, 3;
TABLE compared;
ALTER FOREIGN TABLE other OPTIONS (SET location :'bookie');
TABLE compared;
ALTER FOREIGN TABLE other OPTIONS (ADD topic 't/ns/hard one-partition-1');
SELECT failure('TABLE other');
ALTER FOREIGN TABLE other OPTIONS (ADD ledgers '9, 10, 30');
TABLE compared;
-- Ledgers that share a log are not taken for each other when a scan runs again.
SELECT array_agg((SELECT sum(ledger) FROM other WHERE entry = e)) FROM unnest('{3,4,3,4,3,4}'::int[]) e;
ALTER FOREIGN TABLE other OPTIONS (ADD isolation 'read_uncommitted');
SELECT ledger, entry, encode(value, 'escape') FROM other EXCEPT SELECT ledger, entry, encode(value, 'escape') FROM "hard one" ORDER BY 1;

-- What topic compaction has copied is read when it is asked for.
ALTER FOREIGN TABLE ledger_9 OPTIONS (SET ledgers '31');
SELECT ledger, entry, batch_index, origin_ledger, origin_entry, encode(value, 'escape') FROM ledger_9;

-- A real broker's.
SELECT count(*), count(value), count(key), count(event_time), max(entry), max(batch_index), max(broker_index) FROM events;
SELECT key, count(*) FROM txn GROUP BY 1 ORDER BY 1;
CREATE FOREIGN TABLE json_orders (id int, "user" text, amount float8, tags text[]) SERVER rpu
	OPTIONS (location :'files', topic 'orders-json', value 'json');
CREATE FOREIGN TABLE avro_orders (id int, "user" text, amount float8, tags text[]) SERVER rpu
	OPTIONS (location :'real', topic 'orders-avro', value 'avro', value_schema '{"type": "record", "name": "Order", "fields": [
	{"name": "amount", "type": "double"}, {"name": "id", "type": "int"},
	{"name": "tags", "type": ["null", {"type": "array", "items": "string"}]}, {"name": "user", "type": ["null", "string"]}]}');
SELECT count(*), sum(id), sum(amount) FROM (TABLE json_orders INTERSECT TABLE avro_orders) s;

-- Ledgers are left out by topic, partition and id, entries are found through the index.
SELECT plan_lines('SELECT value FROM events WHERE entry BETWEEN 260 AND 262', true);
SELECT plan_lines('SELECT value FROM "hard one" WHERE partition = 0 OR ledger = 10 AND entry = 3', true);
CREATE FOREIGN TABLE everything (topic text, ledger bigint, entry bigint, batch_index int, value bytea) SERVER rpu
	OPTIONS (location :'real');
SELECT plan_lines($$SELECT count(*) FROM everything WHERE topic = 'persistent://public/default/txn'$$, false, 'Ledgers|Pruned');
CREATE TABLE twin AS TABLE everything;
SELECT count(*) FROM generate_series(-1, 301, 3) e
	WHERE ARRAY(SELECT t::text FROM everything t WHERE entry BETWEEN e AND e + 2 AND ledger <> 14 ORDER BY 1)
	<> ARRAY(SELECT t::text FROM twin t WHERE entry BETWEEN e AND e + 2 AND ledger <> 14 ORDER BY 1);

-- Workers get the leader's ledgers.
BEGIN;
SET LOCAL parallel_setup_cost = 0;
SET LOCAL parallel_tuple_cost = 0;
SET LOCAL min_parallel_table_scan_size = 0;
SET LOCAL parallel_leader_participation = off;
SET LOCAL max_parallel_workers_per_gather = 2;
SELECT plan_lines('CREATE TABLE shared AS TABLE everything', false, 'Parallel');
CREATE TABLE shared AS TABLE everything;
COMMIT;
SELECT count(*) FROM ((TABLE shared EXCEPT ALL TABLE twin) UNION ALL (TABLE twin EXCEPT ALL TABLE shared)) s;
ANALYZE everything;
SELECT reltuples = (SELECT count(*) FROM twin) FROM pg_class WHERE oid = 'everything'::regclass;

-- What is refused.
IMPORT FOREIGN SCHEMA x LIMIT TO (encrypted, late) FROM SERVER rpu INTO rpu OPTIONS (location :'odd');
SELECT failure('SELECT count(*) FROM encrypted');
SELECT encode(value, 'escape') FROM encrypted WHERE entry = 0;
SELECT failure('SELECT event_time FROM late');
ALTER FOREIGN TABLE late OPTIONS (ADD out_of_range 'null');
SELECT event_time FROM late;
ALTER FOREIGN TABLE late OPTIONS (SET topic 'none');
SELECT failure('TABLE late');
ALTER FOREIGN TABLE other OPTIONS (SET ledgers '9,11');
SELECT failure('TABLE other');
SELECT failure($$ALTER FOREIGN TABLE other OPTIONS (SET ledgers '9-11')$$);
SELECT failure($$CREATE FOREIGN TABLE k () SERVER rpu OPTIONS (format 'kafka_log', location '/x', ledgers '9')$$);
SELECT failure($$INSERT INTO everything VALUES ('a')$$);
CREATE ROLE regress_rpu;
GRANT USAGE ON FOREIGN SERVER rpu TO regress_rpu;
GRANT ALL ON SCHEMA rpu TO regress_rpu;
SET ROLE regress_rpu;
SELECT left(failure(format('CREATE FOREIGN TABLE k () SERVER rpu OPTIONS (location %L)', :'real')), 5);
SELECT left(failure(format('IMPORT FOREIGN SCHEMA x FROM SERVER rpu INTO rpu OPTIONS (location %L)', :'real')), 5);
RESET ROLE;
DROP SCHEMA rpu CASCADE;
DROP SERVER rpu;
DROP ROLE regress_rpu;

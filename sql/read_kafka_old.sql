-- Message formats v0 and v1, leader epochs, segments in tiered storage.
SET client_min_messages = warning;
\getenv data BIFANG_TEST_DATA
\set dir :data '/records/*'
CREATE SERVER rko FOREIGN DATA WRAPPER bifang_fdw OPTIONS (format 'kafka_log');
CREATE FOREIGN TABLE rko (partition int, "offset" bigint, "timestamp" timestamptz, key text, value text,
	headers jsonb, leader_epoch int) SERVER rko OPTIONS (location :'dir', topic 'old');
SELECT "offset", extract(epoch FROM "timestamp") - 1700000000 AS at, key, quote_nullable(value), headers,
	leader_epoch FROM rko;
-- Searches find what is inside of wrappers.
SELECT string_agg((SELECT value FROM rko WHERE "offset" = i), ' ') FROM generate_series(2, 31) i;
SELECT array_agg("offset") FROM rko WHERE "timestamp" >= '2023-11-14 22:13:20.010+00';
ALTER FOREIGN TABLE rko OPTIONS (SET topic 'tiered');
SELECT partition, array_agg(value) FROM rko GROUP BY 1;
\set VERBOSITY sqlstate
ALTER FOREIGN TABLE rko OPTIONS (SET topic 'holed');
SELECT count(*) FROM rko;
ALTER FOREIGN TABLE rko OPTIONS (SET topic 'epochs');
SELECT value FROM rko;
SELECT leader_epoch FROM rko;
DROP SERVER rko CASCADE;

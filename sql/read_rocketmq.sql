-- Store directories of RocketMQ brokers, and predicates that their indexes answer.
SET client_min_messages = warning;
SET TimeZone = 'UTC';
\getenv data BIFANG_TEST_DATA
\set stores :data '/rocketmq/*'
\set plain :data '/rocketmq/plain'
\set messages :data '/rocketmq/messages.csv'
CREATE SCHEMA rq;
SET search_path = rq, public;
CREATE SERVER rq FOREIGN DATA WRAPPER bifang_fdw OPTIONS (format 'rocketmq');
\getenv root PG_ABS_SRCDIR
\set helpers :root '/test/regress/helpers.sql'
\i :helpers

IMPORT FOREIGN SCHEMA x FROM SERVER rq INTO rq OPTIONS (location :'plain');
SELECT relname FROM pg_class WHERE relnamespace = 'rq'::regnamespace AND relkind = 'f' ORDER BY 1;
SELECT attname, format_type(atttypid, atttypmod) FROM pg_attribute WHERE attrelid = 'rare'::regclass AND attnum > 0;
SELECT queue_id, queue_offset, born_host, store_host, uniq_key, keys, tags, properties - 'UNIQ_KEY' AS properties
	FROM orders WHERE flag IN (0, 3, 13, 16) ORDER BY flag;
SELECT key, length(body), convert_from(body, 'UTF8') = repeat(key, 2000) AS as_sent FROM packed ORDER BY 1;

-- All topics of several stores, one of them of DLedger, against what RocketMQ read.
CREATE FOREIGN TABLE every (store text OPTIONS (meta 'file'), topic text, queue_id int, queue_offset bigint,
	commit_log_offset bigint, born_time timestamptz, store_time bigint, born_host text, msg_id text, key text, tags text,
	flag int, body bytea) SERVER rq OPTIONS (location :'stores');
CREATE TABLE theirs (store text, topic text, queue_id int, queue_offset bigint, commit_log_offset bigint, born_ms bigint,
	store_ms bigint, address inet, port int, msg_id text, key text, tags text, flag int, md5 text);
COPY theirs FROM :'messages' (FORMAT csv, ENCODING 'UTF8');
CREATE VIEW ours AS SELECT regexp_replace(store, '.*/', ''), topic, queue_id, queue_offset, commit_log_offset,
	(extract(epoch FROM born_time) * 1000)::bigint, store_time / 1000 AS ms, btrim(substring(born_host, '(.*):'), '[]')::inet,
	substring(born_host, '\d+$')::int, msg_id, key, tags, flag, left(md5(body), 8) FROM every;
SELECT (SELECT count(*) FROM ours) AS messages,
	(SELECT count(*) FROM ((TABLE ours EXCEPT ALL TABLE theirs) UNION ALL (TABLE theirs EXCEPT ALL TABLE ours)) d) AS different;
SELECT count(*) AS found FROM theirs t, LATERAL (SELECT FROM every e
	WHERE (e.commit_log_offset, e.msg_id, e.flag) = (t.commit_log_offset, t.msg_id, t.flag) AND e.store LIKE '%' || t.store OFFSET 0) e
	WHERE t.store = 'dledger';

-- Rows, the same without indexes, and what it took.
CREATE FUNCTION searched(condition text, OUT rows bigint, OUT same boolean, OUT messages int, OUT slots int)
LANGUAGE plpgsql AS $$
DECLARE
	query text := 'SELECT commit_log_offset FROM rq.orders WHERE ' || condition;
	found bigint[];
	plan json;
BEGIN
	EXECUTE 'EXPLAIN (ANALYZE, FORMAT json) ' || query INTO plan;
	messages := plan #>> '{0,Plan,Log Read entries decoded}';
	slots := plan #>> '{0,Plan,Log Read hash slots}';
	EXECUTE format('SELECT ARRAY(%s)', query) INTO found;
	rows := cardinality(found);
	SET LOCAL bifang.enable_rocketmq_indexes = off;
	EXECUTE format('SELECT $1 = ARRAY(%s)', query) INTO same USING found;
	SET LOCAL bifang.enable_rocketmq_indexes = on;
END$$;
CREATE FUNCTION stored(i int) RETURNS timestamptz STABLE LANGUAGE sql AS
	$$ SELECT timestamptz 'epoch' + store_ms * interval '1 ms' FROM rq.theirs WHERE (store, topic, flag) = ('plain', 'orders', i) $$;
SELECT condition, s.* FROM unnest(ARRAY[
	'true',
	'queue_id = 1 AND queue_offset = 44',
	'queue_offset IN (3, 80)',
	'queue_id = 0 AND queue_offset >= 85',
	'queue_offset < 0',
	'store_time BETWEEN rq.stored(60) AND rq.stored(89)',
	'store_time >= rq.stored(150)',
	$$tags = 'shipped'$$,
	$$uniq_key = 'U-orders-77'$$,
	$$key = 'o-77'$$,
	$$key = 'o-75 c-0'$$,
	$$key = 'c-0'$$,
	$$'c-0' = ANY (keys)$$,
	$$keys @> '{c-1, o-10}'$$,
	$$keys && '{o-1, o-170, NULL}'$$,
	$$ARRAY['o-2'] <@ keys OR uniq_key = 'U-orders-4'$$,
	$$'o-2' = ANY (keys) OR flag = 4$$,
	$$NOT 'c-0' = ANY (keys)$$,
	$$'o-1' = ALL (keys)$$,
	$$keys <@ '{o-1, o-2}'$$,
	$$keys @> '{}'$$]) condition, searched(condition) s;
SELECT regexp_replace(l, '=\d+', '', 'g') AS counted
	FROM plan_lines($$SELECT flag FROM rq.orders WHERE 'o-77' = ANY (keys)$$, true, 'Pushed Filter|Log Read|I/O', '^$') l;
-- A small topic is not sought in all of the commit log.
SELECT substring(l, 'batches skipped=(\d+)')::int < 60 AS few FROM plan_lines('SELECT flag FROM rq.rare', true, 'Log Read') l;
-- Keys with one hash, and beyond ASCII; a key for each row of a join.
SELECT k, (SELECT count(*) FROM rare WHERE k = ANY (keys)) FROM unnest(ARRAY['Aa', 'BB', U&'\043A\043B\044E\0447\+01F600']) WITH ORDINALITY u (k, n)
	WHERE n < 3 OR (SELECT count(*) FROM rare WHERE k = ANY (keys)) <> 1;

-- Bodies as values.
CREATE FOREIGN TABLE items (queue_offset bigint, id int, item text, body jsonb) SERVER rq
	OPTIONS (location :'plain', topic 'orders', value 'json');
SELECT count(*), sum(id), max(item), count(*) FILTER (WHERE (body->'id')::int = id) AS same FROM items;

-- Shared among processes.
SET parallel_setup_cost = 0;
SET parallel_tuple_cost = 0;
SET min_parallel_table_scan_size = 0;
SELECT count(*), sum(flag) FROM every WHERE topic = 'orders';
RESET parallel_setup_cost;
RESET parallel_tuple_cost;
RESET min_parallel_table_scan_size;

-- What is refused.
ALTER FOREIGN TABLE items OPTIONS (SET topic '../consumequeue/orders');
SELECT count(*) FROM items;
ALTER FOREIGN TABLE rare ADD COLUMN partition int;
SELECT left(failure('SELECT partition FROM rare'), 70) AS failure;
SELECT failure($$ALTER FOREIGN TABLE rare OPTIONS (isolation 'read_uncommitted')$$);
ALTER FOREIGN TABLE rare OPTIONS (SET location :'messages');
SELECT failure('SELECT flag FROM rare');
CREATE ROLE regress_rq;
GRANT USAGE ON FOREIGN SERVER rq TO regress_rq;
GRANT ALL ON SCHEMA rq TO regress_rq;
SET ROLE regress_rq;
SELECT left(failure(format('CREATE FOREIGN TABLE mine (flag int) SERVER rq OPTIONS (location %L)', :'plain')), 5) AS created,
	left(failure(format('IMPORT FOREIGN SCHEMA x FROM SERVER rq INTO rq OPTIONS (location %L)', :'plain')), 5) AS imported;
RESET ROLE;

DROP SCHEMA rq CASCADE;
DROP SERVER rq;
DROP ROLE regress_rq;

-- Medians of the backend's CPU time, the tables in turns, after a run whose answers are compared. Ratios are taken within
-- a turn, which is shorter than the moods of a shared machine.
SET client_min_messages = warning;
CREATE EXTENSION bifang_fdw;
CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw;
-- About 100 bytes a row.
CREATE UNLOGGED TABLE events_heap AS SELECT g::bigint AS id, now() + g * interval '1 ms' AS at, (random() * 1e5)::int AS person,
	'kind ' || g % 7 AS kind, (random() * 1000)::numeric(12,2) AS amount, md5((g / 4)::text) AS session,
	'/shop/catalog/articles/' || (random() * 1e4)::int || '/details' AS page FROM generate_series(1, :rows) g;
-- About 30 bytes.
CREATE UNLOGGED TABLE short_heap AS SELECT id, at, person, kind, amount FROM events_heap;
CREATE TYPE item AS (person int, kind text, amount numeric(12,2), session text);
CREATE UNLOGGED TABLE documents_heap AS SELECT to_jsonb(i) AS doc, i AS item
	FROM (SELECT (person, kind, amount, session)::item FROM events_heap LIMIT :rows / 5) x (i);
VACUUM (FREEZE, ANALYZE) events_heap, short_heap, documents_heap;

CREATE TABLE tiers AS SELECT * FROM unnest('{heap,live,offload,offload_zstd,parquet}'::text[]) tier;
SELECT format('CREATE FOREIGN TABLE %s (%s) SERVER lake', t, columns),
	CASE WHEN name = 'events' THEN format('DO $$BEGIN PERFORM bifang.set_key(%L, ''session''); END$$', t) END,
	format('SET bifang.log_compression = %s', CASE WHEN tier ~ 'zstd' THEN 'zstd' ELSE 'lz4' END),
	format('INSERT INTO %s TABLE %s_heap', t, name),
	CASE WHEN tier !~ 'live' THEN format('DO $$BEGIN PERFORM bifang.roll(%1$L), bifang.commit(%1$L), bifang.offload(%1$L); END$$', t) END,
	CASE WHEN tier = 'parquet' THEN format('DO $$BEGIN PERFORM bifang.optimize(%L); END$$', t) END
FROM (VALUES ('events', 'id bigint, at timestamptz, person int, kind text, amount numeric(12,2), session text, page text'),
	('short', 'id bigint, at timestamptz, person int, kind text, amount numeric(12,2)'),
	('documents', 'doc jsonb, item item')) v (name, columns), tiers, concat(name, '_', tier) t WHERE tier <> 'heap' \gexec

CREATE TABLE queries (n serial, what text, query text);
INSERT INTO queries (what, query) VALUES
	('pushed sum', 'SELECT sum(id) FROM events_%s'),
	('pushed filter', 'SELECT count(*) FROM events_%s WHERE amount < 10'),
	('rows: sum', 'SELECT sum(id) FROM events_%s'),
	('rows: volatile filter', 'SELECT sum(amount) FROM events_%s WHERE random() <= person + 1'),
	('short: pushed sum', 'SELECT sum(id) FROM short_%s'),
	('short: pushed filter', 'SELECT count(*) FROM short_%s WHERE amount < 10'),
	('short: rows: sum', 'SELECT sum(id) FROM short_%s'),
	('binary COPY', $$COPY (TABLE events_%s) TO '/dev/null' (FORMAT binary)$$),
	('jsonb member', $$SELECT count(*) FROM documents_%s WHERE doc->>'kind' = 'kind 3'$$),
	('struct member', $$SELECT count(*) FROM documents_%s WHERE (item).kind = 'kind 3'$$);

CREATE FUNCTION cpu_ms() RETURNS numeric LANGUAGE sql AS $$
	SELECT pg_sleep(0.001); -- the kernel counts when a process stops running
	SELECT split_part(pg_read_file('/proc/self/schedstat'), ' ', 1)::numeric / 1e6 $$;
CREATE FUNCTION runs(query text, turns int, on_vectors boolean) RETURNS TABLE (turn int, tier text, ms numeric) LANGUAGE plpgsql AS $$
DECLARE
	same boolean;
BEGIN
	PERFORM set_config(name, on_vectors::text, true) FROM unnest('{bifang.vector_aggregates,bifang.vector_random}'::text[]) name;
	FOR tier IN SELECT * FROM tiers WHERE query ~ '^SELECT' LOOP
		EXECUTE format('SELECT (%s) = (%s)', format(query, tier), format(query, 'heap')) INTO same;
		ASSERT same, 'DIFFERENT from the heap: ' || format(query, tier);
	END LOOP;
	FOR turn, tier IN SELECT g, t.tier FROM generate_series(1, turns) g, tiers t ORDER BY g, random() LOOP
		ms := cpu_ms();
		EXECUTE format(query, tier);
		ms := cpu_ms() - ms;
		RETURN NEXT;
	END LOOP;
END $$;

CREATE FUNCTION report(wanted text, turns int) RETURNS TABLE (what text, tier text, ms text) LANGUAGE sql AS $$
	SELECT what, tier, format('%s (%s)', round(percentile_disc(0.5) WITHIN GROUP (ORDER BY ms)),
		round(percentile_disc(0.5) WITHIN GROUP (ORDER BY ratio), 2))
	FROM (SELECT n, what, tier, ms, ms / min(ms) FILTER (WHERE tier = 'heap') OVER (PARTITION BY n, turn) AS ratio
		FROM queries, runs(query, turns, what !~ 'rows:') WHERE what ~ wanted) x GROUP BY n, what, tier ORDER BY n, tier $$;

\echo Milliseconds, and times the heap, for :rows events or a fifth as many documents
SELECT * FROM report('', :turns) \crosstabview

-- Sessions are in no order, and each query asks for another one.
CREATE FOREIGN TABLE events_live_files (id bigint, at timestamptz, person int, kind text, amount numeric(12,2), session text, page text)
	SERVER lake OPTIONS (log_storage 'files', key_column 'session');
SET bifang.log_compression = lz4;
INSERT INTO events_live_files TABLE events_heap;
CREATE FOREIGN TABLE events_parquet_sorted (id bigint, at timestamptz, person int, kind text, amount numeric(12,2), session text, page text)
	SERVER lake OPTIONS (key_column 'session');
INSERT INTO events_parquet_sorted TABLE events_heap;
SELECT format('DO $$BEGIN PERFORM bifang.%s; END$$', replace(step, 'T', '''events_parquet_sorted'''))
FROM unnest(ARRAY['set_sort_order(T, ''session'')', 'roll(T)', 'commit(T)', 'offload(T)', 'optimize(T)']) step \gexec
CREATE FUNCTION lookup_ms(tier text, by_key boolean, rows bigint) RETURNS numeric LANGUAGE plpgsql AS $$
DECLARE
	times int := CASE WHEN by_key THEN 50 ELSE 1 END;
	ms numeric := cpu_ms();
	n bigint;
BEGIN
	PERFORM set_config(name, by_key::text, true) FROM unnest('{bifang.enable_key_indexes,bifang.enable_bloom_pruning}'::text[]) name;
	FOR i IN 1 .. times LOOP
		EXECUTE format('SELECT count(page) FROM events_%s WHERE session = %L', tier, md5((1 + floor(random() * (rows / 4 - 2)))::text)) INTO n;
		ASSERT n = 4, 'DIFFERENT from the heap: a key of ' || tier;
	END LOOP;
	RETURN (cpu_ms() - ms) / times;
END $$;
\echo Key lookup against a scan, milliseconds with planning
SELECT tier, round(by_key, 2) AS by_key, round(scan, 1) AS scan, round(scan / by_key) AS times
FROM (SELECT tier, percentile_disc(0.5) WITHIN GROUP (ORDER BY lookup_ms(tier, true, :rows)) AS by_key,
		percentile_disc(0.5) WITHIN GROUP (ORDER BY lookup_ms(tier, false, :rows)) AS scan
	FROM generate_series(1, :turns), (TABLE tiers EXCEPT VALUES ('heap') UNION VALUES ('live_files'), ('parquet_sorted')) t GROUP BY 1) x ORDER BY 1;

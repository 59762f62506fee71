-- Conditions on ::date, date_trunc, extract and AT TIME ZONE prune, and lose no row where a clock is changed.
SET client_min_messages = warning;
SET TimeZone = 'UTC';
SET datestyle = 'ISO, YMD';
CREATE SCHEMA tf;
SET search_path = tf, public;
\getenv root PG_ABS_SRCDIR
\set helpers :root '/test/regress/helpers.sql'
\i :helpers
CREATE SERVER tf FOREIGN DATA WRAPPER bifang_fdw;

-- A year in twelve files.
CREATE FOREIGN TABLE year (ts timestamptz, local timestamp, d date) SERVER tf OPTIONS (partition_by 'month(ts)');
SELECT FROM bifang.set_property('year', 'write.parquet.row-group-limit', '240') a, bifang.set_property('year', 'write.parquet.page-row-limit', '24') b;
INSERT INTO year SELECT t, t, t FROM generate_series(timestamptz '2026-01-01', '2026-12-31 23:00', '1 hour') t;
SELECT FROM bifang.flush('year');
CREATE FUNCTION files(query text) RETURNS text LANGUAGE sql AS $$
	SELECT coalesce(max(substring(l FROM '\d+')), '0') FROM plan_lines(query, true, 'Parquet Files') l
$$;
SELECT condition, files('SELECT * FROM year WHERE ' || condition) FROM unnest(ARRAY[
	$$ts::date = '2026-03-02'$$, $$date_trunc('month', ts) = '2026-03-01'$$, $$extract(year FROM ts) = 2025$$,
	$$date_part('year', ts) <> 2026$$, $$extract(year FROM ts)::int > 2026$$, $$extract(isoyear FROM ts) IN (2025, 2027)$$,
	$$ts::date BETWEEN '2026-02-28' AND '2026-03-01'$$, $$ts::date IN ('2026-01-31', '2026-12-01')$$,
	$$'2026-04-01' > date_trunc('quarter', ts)::date$$, $$date_trunc('month', ts) = '2026-03-02'$$,
	$$(ts AT TIME ZONE 'Asia/Tokyo')::date = '2026-03-01'$$, $$(ts AT TIME ZONE 'EST')::date = '2026-03-15'$$,
	$$date_trunc('day', ts, 'America/Lima') = '2026-03-01 05:00'$$,
	$$date_trunc('week', local) = '2026-06-01'$$, $$date_part('year', local) < 2026$$,
	$$date_trunc('month', d) = '2026-03-01'$$, $$extract(year FROM d) = 2027$$, $$date_part('year', d) = 2027$$,
	$$extract(month FROM ts) = 3$$]) condition;
-- So do functions of such results that never decrease.
SELECT condition, files('SELECT * FROM year WHERE ' || condition) FROM unnest(ARRAY[
	$$trunc(extract(year FROM d))::int = 2025$$, $$trunc(extract(year FROM d))::int * 100 + trunc(extract(month FROM d))::int = 202611$$,
	$$date_part('year', ts) * 10000 + date_part('month', ts) * 100 + date_part('day', ts) IN (20260131, 20261201)$$,
	$$4 * extract(year FROM local) + extract(quarter FROM local) - 1 = 8104$$, $$extract(epoch FROM ts) BETWEEN 1795132800 AND 1798538400$$,
	$$date_part('epoch', ts) >= 1796083200$$, $$extract(epoch FROM local) * 1000 < 1769904000000$$, $$floor(extract(epoch FROM ts))::int8 / 86400 = 20454$$,
	$$extract(year FROM d) * 10 + extract(month FROM d) = 20261$$, $$extract(year FROM d) * 100 + extract(month FROM ts) = 202601$$,
	$$2026 - extract(year FROM d) = 1$$]) condition;
SELECT plan_lines($$SELECT * FROM year WHERE ts::date = '2026-03-02'$$, true, 'Pushed Filter|Pruned|Skipped');

-- A generic plan takes the time zone, and the unit and zone of its parameters, at each run.
SET plan_cache_mode = force_generic_plan;
PREPARE of_day AS SELECT min(local), count(*) FROM year WHERE ts::date = '2026-03-01';
PREPARE of_unit(text, text) AS SELECT count(*) FROM year WHERE date_trunc($1, ts AT TIME ZONE $2) = '2026-03-01';
EXECUTE of_day;
SET TimeZone = 'Asia/Tokyo';
EXECUTE of_day;
SELECT files('EXECUTE of_day') AS day, files($$EXECUTE of_unit('month', 'UTC')$$) AS month;
EXECUTE of_unit('month', 'Europe/Berlin');
EXECUTE of_unit(NULL, 'UTC');
SELECT failure($$EXECUTE of_unit('day', 'No/where')$$);
RESET plan_cache_mode;
-- The executor does not come to this zone.
SELECT count(*) FROM year WHERE d > '2000-01-01' OR ts AT TIME ZONE 'No/where' > '2026-01-01';

-- Times around changes of clocks: forward, back, back at midnight and across it, a day left out, by half an hour.
SET TimeZone = 'UTC';
CREATE TABLE twin AS
	SELECT ts, ts::timestamp AS local, ts::date AS d
	FROM unnest('{2026-03-08 07:00, 2026-11-01 06:00, 2026-11-01 05:00, 2006-10-29 03:01, 2011-12-30 10:00, 2026-04-04 15:00,
			2026-01-01, 2026-01-01 05:00, 2026-03-08 02:00, 2026-11-01 01:00, 1970-01-01, 0001-01-01}'::timestamptz[]) change,
		unnest('{-61 min, -1 min, -1 us, 0, 59 min}'::interval[]) distance, LATERAL (SELECT change + distance) x (ts)
	UNION ALL VALUES (NULL::timestamptz, NULL::timestamp, NULL::date), ('3500-06-01 BC', '3500-06-01 BC', '3500-06-01 BC'), ('290000-06-01', '290000-06-01', '290000-06-01');
CREATE FOREIGN TABLE edges (ts timestamptz, local timestamp, d date) SERVER tf;
INSERT INTO edges TABLE twin;
SELECT FROM bifang.flush('edges');
-- The operators for which the tables differ, when the expression is compared with each of its results.
CREATE FUNCTION wrong(zone text, expression text) RETURNS SETOF text LANGUAGE plpgsql SET TimeZone = 'UTC' SET jit = off AS $$
DECLARE
	op text;
BEGIN
	PERFORM set_config('TimeZone', zone, true);
	FOREACH op IN ARRAY '{<, =, >, <>}'::text[] LOOP
		RETURN QUERY EXECUTE format('WITH results AS MATERIALIZED (SELECT %1$s AS v FROM twin)
			SELECT DISTINCT %2$L FROM (SELECT DISTINCT v FROM results) x
			WHERE (SELECT count(*) FROM edges WHERE %1$s %2$s x.v) <> (SELECT count(*) FROM results WHERE v %2$s x.v)',
			replace(expression, 'ZONE ?', 'ZONE ' || quote_literal(zone)), op);
	END LOOP;
END$$;
SELECT * FROM unnest('{UTC, America/New_York, America/Havana, America/Goose_Bay, Pacific/Apia, Australia/Lord_Howe, Europe/Paris, FAR-100}'::text[]) zone,
	unnest(ARRAY['ts::date', 'ts::timestamp', 'local::timestamptz', $$date_trunc('hour', ts)$$, $$date_trunc('day', ts)$$,
		$$date_trunc('month', ts)$$, $$date_trunc('day', ts, 'America/Havana')$$, $$date_trunc('month', d)$$, 'extract(year FROM ts)',
		'(ts AT TIME ZONE ?)::date', '(local AT TIME ZONE ?)']) expression,
	wrong(zone, expression);
SELECT * FROM unnest('{us, ms, second, minute, week, quarter, year, decade, century, millennium}'::text[]) unit,
	wrong('UTC', format('date_trunc(%L, local)', unit));
SELECT * FROM unnest('{year, isoyear, decade, century, millennium, month, dow}'::text[]) unit,
	unnest('{"date_part(%L, local)", "extract(%s FROM d)::int"}'::text[]) form, wrong('UTC', format(form, unit));
SELECT * FROM unnest(ARRAY['extract(year FROM ts) * 12 + extract(month FROM ts) - 1', $$date_part('year', d) * 10000 + date_part('month', d) * 100 + date_part('day', d)$$,
	'extract(year FROM local)::int * 10 + extract(month FROM local)::int', '(extract(year FROM d)::int - 2000) / 10', 'extract(year FROM d) * -1', 'extract(epoch FROM ts)',
	$$date_part('epoch', ts)$$, 'extract(epoch FROM d)::float8', $$(date_part('epoch', ts))::int8$$, 'ceil(extract(epoch FROM local)) * 3 + 5', 'trunc(extract(epoch FROM ts) - 1767225600)',
	'round(extract(epoch FROM ts) * 500000)', 'floor(extract(epoch FROM ts))::int8 / 3600', 'round(extract(epoch FROM ts), -3)', 'extract(epoch FROM ts) / 7']) expression,
	wrong('America/Goose_Bay', expression);

-- Values of other types, and ones that no row has. A DELETE drops a file only if all of its rows match.
SET TimeZone = 'America/Goose_Bay';
CREATE FUNCTION differs(condition text, OUT bool) LANGUAGE plpgsql AS $$ BEGIN
	EXECUTE format('SELECT (SELECT count(*) FROM edges WHERE %1$s) <> (SELECT count(*) FROM twin WHERE %1$s)', condition) INTO $2;
END$$;
SELECT * FROM unnest(ARRAY[$$extract(year FROM ts) < 2011.5$$, $$date_part('year', ts) < 'NaN'$$, $$extract(year FROM ts) > -1e50$$,
	$$extract(year FROM ts) NOT IN (2026, 0, -1)$$, $$ts::date < 'infinity'$$, $$date_trunc('year', ts) > '-infinity'$$,
	$$ts::date NOT BETWEEN '2006-10-29' AND '2025-12-31'$$, $$ts::date IS DISTINCT FROM '2006-10-28'$$, $$ts::date IS NULL$$,
	$$extract(epoch FROM ts) < 'Infinity'$$, $$extract(epoch FROM d) > -1e40$$, $$floor(extract(epoch FROM ts))::int8 / 2000000000 < 1e30$$,
	$$ts::date = timestamptz '2006-10-29 00:00-04'$$, $$local <> timestamptz '2026-11-01 01:00-04'$$,
	$$date_trunc('day', ts) = ANY ('{2006-10-28, 2026-03-08}'::date[])$$]) condition WHERE differs(condition);
DELETE FROM year WHERE date_trunc('month', ts) <= '2026-03-01';
SELECT min(ts), count(*) FROM year;

DROP FOREIGN TABLE year, edges;
SELECT count(bifang.drop_table('tf', namespace, table_name, true)) FROM bifang.tables WHERE namespace = 'tf';
CALL sweep();
DROP SCHEMA tf CASCADE;
DROP SERVER tf;

-- Compares float arithmetic on vectors with the executor's, to the last bit. It matters where the server's compiler fuses
-- multiplications and additions: see bf_float_multiply_add(). Both sides read the rows in the same order.
\set ON_ERROR_STOP on
CREATE EXTENSION bifang_fdw;
CREATE SERVER floats FOREIGN DATA WRAPPER bifang_fdw;
SET max_parallel_workers_per_gather = 0;
SET enable_sort = off;

-- Group 0 is constant, so its variance consists of rounding errors alone.
CREATE TABLE heap AS
SELECT i, i % 200 AS g, CASE WHEN i % 200 = 0 THEN 0.1 ELSE 1000 * sin(i) END AS x, 7 + cos(3 * i) AS y, tan(i)::real AS r
FROM generate_series(1, 4000) i;
CREATE FOREIGN TABLE lake (i int, g int, x float8, y float8, r real) SERVER floats;
INSERT INTO lake SELECT * FROM heap;
SELECT rows FROM bifang.flush('lake');

-- Says what is wrong with a query, or returns NULL. %s stands for the table.
CREATE FUNCTION fault_of(query text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
	plan json;
	n bigint;
BEGIN
	EXECUTE 'EXPLAIN (FORMAT JSON) ' || format(query, 'lake') INTO plan;
	IF plan::text !~ 'Vector' OR plan::text ~ '"Node Type": "(Aggregate|WindowAgg)"' THEN
		RETURN 'it does not run on vectors';
	END IF;
	EXECUTE 'CREATE TEMP TABLE ours AS ' || format(query, 'lake');
	EXECUTE 'CREATE TEMP TABLE theirs AS ' || format(query, 'heap');
	SELECT count(*) INTO n FROM (TABLE theirs EXCEPT ALL TABLE ours) d;
	DROP TABLE ours, theirs;
	RETURN nullif(n, 0) || ' rows differ';
END$$;

-- In so small a table, the planner leaves a simple aggregate of a bare column to the executor.
CREATE TABLE queries AS
SELECT 'SELECT g, ' || e || ' FROM %s GROUP BY g' AS query FROM unnest(ARRAY[
	'sum(-x)', 'avg(-x)', 'sum(x * y)', 'variance(-x)', 'stddev_pop(-y)', 'var_pop(r * y)',
	'regr_sxx(y, x)', 'regr_syy(y, x)', 'regr_sxy(y, x)', 'regr_slope(y, x)', 'regr_intercept(y, x)', 'regr_r2(y, x)',
	'corr(y, x)', 'covar_samp(y, x)',
	'percentile_cont(0.37) WITHIN GROUP (ORDER BY x)', 'percentile_cont(0.9) WITHIN GROUP (ORDER BY y DESC)']) e
UNION ALL
SELECT 'SELECT i, max(' || e || ') FROM %s GROUP BY i' FROM unnest(ARRAY[
	'x * y + x', 'x - y * y', 'r * r + r', 'sqrt(x * x + y * y)', 'ln(y) * x + power(y, 1.5)', 'width_bucket(x, -900.1, 900.7, 1000000)',
	$$date_part('epoch', timestamp '2026-01-01' + i * interval '1.234567 s')$$]) e
UNION ALL
SELECT 'SELECT i, variance(x) OVER (PARTITION BY g ORDER BY i) FROM %s';

DO $$
DECLARE
	faults text := string_agg(query || ': ' || fault_of(query), E'\n') FROM queries;
BEGIN
	IF faults IS NOT NULL THEN
		RAISE EXCEPTION 'vectors and the executor disagree' USING DETAIL = faults;
	END IF;
END$$;

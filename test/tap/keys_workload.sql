-- Random changes of lake tables with a primary key, and of heap twins, for several sessions at once. It needs a server
-- called lake. keys/random.pl and test/interop/primary_keys.py run it with pgbench and keys_workload.pgbench.
--
-- A step changes the lake table first, and makes the twin follow what that has returned. So only the lake table orders the
-- sessions, and a step raises an error if the twin disagrees. Keys below 100 are never deleted, so branch main must always
-- have each of them once.
SET client_min_messages = warning;
CREATE FOREIGN TABLE flat (id int, v bigint) SERVER lake OPTIONS (primary_key 'id', on_conflict 'update');
CREATE FOREIGN TABLE parts (id int, v bigint) SERVER lake OPTIONS (primary_key 'id', partition_by 'bucket(3, v)');
CREATE TABLE flat_twin (id int PRIMARY KEY, v bigint);
CREATE TABLE parts_twin (id int PRIMARY KEY, v bigint);
CREATE FOREIGN TABLE flat_main (id int, v bigint) SERVER lake OPTIONS (table 'flat', ref 'main');
CREATE FOREIGN TABLE parts_main (id int, v bigint) SERVER lake OPTIONS (table 'parts', ref 'main');
INSERT INTO flat_twin SELECT g, 0 FROM generate_series(0, 199) g;
INSERT INTO parts_twin TABLE flat_twin;
INSERT INTO flat TABLE flat_twin;
INSERT INTO parts TABLE flat_twin;
SELECT FROM bifang.flush('flat') a, bifang.flush('parts') b;
ALTER FOREIGN TABLE flat OPTIONS (ADD direct_load 'true');
ALTER FOREIGN TABLE parts OPTIONS (ADD direct_load 'true');

CREATE FUNCTION pick(low int, high int) RETURNS int LANGUAGE sql AS 'SELECT low + floor(random() * (high - low))::int';

CREATE FUNCTION change(t text) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
	ids int[] = ARRAY(SELECT pick(0, 300) FROM generate_series(1, pick(1, 6)) ORDER BY 1);
	id int = pick(100, 300);
	other int = pick(100, 300);
	v bigint = pick(0, 1000000);
	what int = pick(-2, 10);
	twin text = t || '_twin';
	r record;
	n bigint;
BEGIN
	PERFORM set_config('bifang.direct_load_rows', CASE WHEN random() < 0.1 THEN '0' ELSE '65536' END, true);
	IF what < 0 THEN
		FOREACH twin IN ARRAY ARRAY[t, twin] LOOP
			EXECUTE format('INSERT INTO %I AS t SELECT DISTINCT unnest($1), $2 ORDER BY 1
				ON CONFLICT (id) DO UPDATE SET v = t.v + excluded.v %% 1000 WHERE $3 OR t.v %% 3 > 0', twin) USING ids, v, what = -1;
		END LOOP;
		RETURN;
	END IF;
	IF what < 3 THEN
		FOREACH twin IN ARRAY ARRAY[t, twin] LOOP
			EXECUTE format(CASE twin WHEN 'flat' THEN 'INSERT INTO %I SELECT id, $2 + n FROM unnest($1) WITH ORDINALITY x (id, n)'
				ELSE 'INSERT INTO %I SELECT id, $2 + max(n) FROM unnest($1) WITH ORDINALITY x (id, n) GROUP BY id ORDER BY id
					ON CONFLICT (id) DO UPDATE SET v = excluded.v' END, twin) USING ids, v;
		END LOOP;
		RETURN;
	END IF;
	-- Each plain INSERT into flat is an upsert, so only parts refuses a key.
	IF what = 4 AND t = 'flat' THEN
		what = 3;
	END IF;
	BEGIN
		FOR r IN EXECUTE format(CASE what
			WHEN 3 THEN 'INSERT INTO %I SELECT unnest($1), $4 ON CONFLICT DO NOTHING RETURNING NULL::int AS old, *'
			WHEN 4 THEN 'INSERT INTO %I VALUES ($2, $4) RETURNING NULL::int AS old, *'
			WHEN 5 THEN 'UPDATE %I SET id = $3, v = v + 1 WHERE id = $2 RETURNING $2 AS old, *'
			WHEN 6 THEN 'DELETE FROM %I WHERE id IN ($2, $3) RETURNING id AS old, NULL::int AS id, v'
			WHEN 7 THEN 'UPDATE %I SET v = v + 1 WHERE id + 0 = ANY ($1) RETURNING id AS old, *'
			ELSE 'UPDATE %I SET v = v + 1 WHERE id = ANY ($1) RETURNING id AS old, *' END, t) USING ids, id, other, v
		LOOP
			EXECUTE format(CASE
				WHEN r.old IS NULL THEN 'INSERT INTO %I VALUES ($2, $3) ON CONFLICT DO NOTHING'
				WHEN r.id IS NULL THEN 'DELETE FROM %I WHERE id = $1 AND v = $3'
				ELSE 'UPDATE %1$I SET id = $2, v = $3 WHERE id = $1 AND v = $3 - 1' END, twin) USING r.old, r.id, r.v;
			GET DIAGNOSTICS n = ROW_COUNT;
			ASSERT n = 1, format('the twin of %s disagrees about %s in change %s', t, r, what);
		END LOOP;
	EXCEPTION WHEN unique_violation THEN
		ASSERT what IN (4, 5) AND sqlerrm LIKE '%violates the primary key%', sqlerrm;
	END;
END$$;

-- Scans, look-ups and branch main, under one snapshot. Returns what is wrong.
CREATE FUNCTION compare(t text, OUT wrong text) LANGUAGE plpgsql AS $$ BEGIN
	EXECUTE format($q$
		WITH twin AS (TABLE %1$s_twin), scanned AS (TABLE %1$I),
			sought AS (SELECT x.* FROM generate_series(0, 299) g, LATERAL (SELECT * FROM %1$I WHERE id = g OFFSET 0) x)
		SELECT string_agg(x::text, ' ') FROM (
			SELECT 'scan', * FROM ((TABLE twin EXCEPT ALL TABLE scanned) UNION ALL (TABLE scanned EXCEPT ALL TABLE twin)) a
			UNION ALL SELECT 'key', * FROM ((TABLE twin EXCEPT ALL TABLE sought) UNION ALL (TABLE sought EXCEPT ALL TABLE twin)) b
			UNION ALL SELECT 'main', coalesce(g, id), count(id) FROM generate_series(0, 99) g FULL JOIN %1$s_main ON id = g
				GROUP BY 2 HAVING count(id) <> 1) x$q$, t) INTO wrong;
END$$;

CREATE FUNCTION step(t text) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
	wrong text;
BEGIN
	FOR i IN 1 .. pick(1, 4) LOOP
		BEGIN
			PERFORM change(t);
			IF random() < 0.15 THEN RAISE division_by_zero; END IF;
		EXCEPTION WHEN division_by_zero THEN
		END;
	END LOOP;
	IF random() < 0.02 THEN wrong = compare(t); END IF;
	ASSERT wrong IS NULL, wrong;
END$$;

CREATE FUNCTION maintain(t regclass) RETURNS void LANGUAGE plpgsql AS $$ BEGIN
	CASE pick(0, 4)
		WHEN 0 THEN PERFORM bifang.commit(t);
		WHEN 1 THEN PERFORM bifang.optimize(t);
		WHEN 2 THEN PERFORM bifang.roll(t, false);
		ELSE PERFORM bifang.offload(t);
	END CASE;
END$$;

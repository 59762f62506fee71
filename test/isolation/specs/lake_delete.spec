# Two who change rows, and one who moves them. Rows 1 and 2 are Parquet, 3 and 4 in the log.

setup
{
	CREATE SERVER iso FOREIGN DATA WRAPPER bifang_fdw;
	CREATE FOREIGN TABLE t (id int, v int, twice int GENERATED ALWAYS AS (2 * v) STORED) SERVER iso OPTIONS (partition_by 'v');
	CREATE FOREIGN TABLE same (id int, change text OPTIONS (meta 'change')) SERVER iso OPTIONS (table 't');
	CREATE TABLE heap AS SELECT generate_series(1, 3) AS id;
	CREATE FUNCTION nothing() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END';
	INSERT INTO t VALUES (1, 0), (2, 0);
	SELECT bifang.commit('t'), bifang.optimize('t');
	INSERT INTO t VALUES (3, 0), (4, 0);
}

teardown
{
	DROP FOREIGN TABLE t, same;
	SELECT bifang.drop_table('iso', 'public', 't', true);
	DROP SERVER iso;
	DROP TABLE heap;
	DROP FUNCTION nothing;
}

session s1
step b1		{ BEGIN; }
step ser1	{ BEGIN ISOLATION LEVEL SERIALIZABLE; }
step sp1	{ SAVEPOINT s; }
step d1		{ DELETE FROM t WHERE id IN (1, 3); }
step u1		{ UPDATE t SET v = v + id % 2; }
step back1	{ UPDATE t SET v = 0; }
step t1		{ TRUNCATE t; }
step h1		{ SELECT count(*) FROM heap; }
step i1		{ INSERT INTO t VALUES (5, 0); INSERT INTO heap VALUES (5); }
step m1		{ SELECT rows FROM bifang.commit('t'); }
step o1		{ SELECT rows FROM bifang.optimize('t'); }
step e1		{ SELECT snapshots > 0 AS expired FROM pg_sleep(0.002), bifang.expire('t', '0'); }
step trig1	{ CREATE TRIGGER a AFTER UPDATE ON t FOR EACH ROW EXECUTE FUNCTION nothing(); }
step rb1	{ ROLLBACK TO s; }
step c1		{ COMMIT; }
step r1		{ SELECT string_agg(t::text, ' ' ORDER BY id) FROM t; }

session s2
step rr2	{ BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT count(*) FROM heap; }
step ser2	{ BEGIN ISOLATION LEVEL SERIALIZABLE; }
step u2		{ WITH u AS (UPDATE t SET v = v + 10 FROM heap WHERE heap.id = t.id RETURNING t.*) SELECT * FROM u ORDER BY id; }
step d2		{ WITH d AS (DELETE FROM t WHERE v = 0 OR id = 3 RETURNING *) SELECT * FROM d ORDER BY id; }
step other2	{ DELETE FROM t WHERE id IN (2, 4); }
step orphans2	{ DELETE FROM t WHERE id NOT IN (SELECT id FROM heap) RETURNING id; }
step t2		{ TRUNCATE t; }
step h2		{ INSERT INTO heap VALUES (9); }
step m2		{ SELECT rows FROM bifang.commit('t'); }
step o2		{ SELECT rows FROM bifang.optimize('t'); }
step r2		{ SELECT count(*) FROM t; }
step same2	{ SELECT count(*) FROM same; }
step pos2	{ SELECT set_config('bifang.changes_since', bifang.position('t'), false) IS NOT NULL AS set; }
step since2	{ SELECT * FROM same ORDER BY id; }
step c2		{ COMMIT; }
teardown	{ RESET bifang.changes_since; }

# Other rows, readers and commits to the lake don't wait.
permutation b1 d1 other2 r2 m2 c1 r1
# The same rows: wait, then go on with what has become of them.
permutation b1 d1 u2 c1 r1
permutation b1 sp1 d1 u2 rb1 c1 r1
permutation b1 u1 u1 m1 u2 c1 r1
permutation b1 u1 d2 c1 r1
permutation b1 u1 back1 d2 c1 r1
permutation trig1 b1 u1 u2 c1 r1
# An old snapshot keeps its rows and can't change them, also when the lake has long known.
permutation rr2 b1 u1 d2 c1 c2
permutation rr2 d1 m1 i1 m1 e1 r2 u2 c2
permutation rr2 d1 m1 other2 r2 c2 r1
# Optimize waits for who deletes, who may still commit.
permutation m1 b1 d1 o2 m1 c1 r1
permutation m1 rr2 d1 o2 c2 r1
# Who waits for optimize begins afterwards, in all tables.
permutation m1 b1 o1 orphans2 i1 c1 r1
permutation m1 rr2 o1 other2 c2 r1
# TRUNCATE.
permutation b1 t1 same2 u2 c1 r1
permutation rr2 t1 same2 u2 c2 r1
permutation rr2 i1 t2 c2
# Each has read what the other changes, in either order.
permutation ser1 ser2 r2 h1 d1 h2 c1 c2
permutation ser1 ser2 h1 d1 r2 h2 c1 c2
# A position has what its snapshot has, whoever began first.
permutation b1 d1 other2 pos2 c1 since2
permutation rr2 d1 other2 pos2 c2 since2

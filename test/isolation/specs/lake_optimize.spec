# Rows become Parquet while others insert, commit, read what was, and do the same.

setup
{
	CREATE SERVER iso FOREIGN DATA WRAPPER bifang_fdw;
	CREATE FOREIGN TABLE t (id int) SERVER iso;
	CREATE TABLE heap (id int);
	INSERT INTO t VALUES (1), (2);
	CREATE FUNCTION parquet() RETURNS numeric LANGUAGE sql AS
		$$ SELECT coalesce(sum(rows), 0) FROM bifang.files('t') WHERE format = 'parquet' $$;
}
setup	{ SELECT rows FROM bifang.commit('t'); }

teardown
{
	DROP FOREIGN TABLE t;
	SELECT bifang.drop_table('iso', 'public', 't', true);
	DROP SERVER iso;
	DROP TABLE heap;
	DROP FUNCTION parquet;
}

session s1
step b1		{ BEGIN; }
step o1		{ SELECT files, rows FROM bifang.optimize('t'); }
step c1		{ COMMIT; }
step a1		{ ROLLBACK; }
step r1		{ SELECT count(*), sum(id), parquet() FROM t; }
step x1		{ DELETE FROM t WHERE id = 1; }
step y1		{ DELETE FROM t WHERE id = 2; }
step k1		{ SELECT count(*) FROM bifang.check('t'); }

session s2
step b2		{ BEGIN; }
step rr2	{ BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT count(*) FROM heap; }
step i2		{ INSERT INTO t VALUES (10); }
step m2		{ SELECT rows FROM bifang.commit('t'); }
step l2		{ SELECT bifang.roll('t'), (bifang.offload('t')).entries; }
step o2		{ SELECT files, rows FROM bifang.optimize('t'); }
step d2		{ DECLARE c CURSOR FOR SELECT count(*), sum(id) FROM t; }
step f2		{ FETCH c; }
step r2		{ SELECT count(*), sum(id) FROM t; }
step c2		{ COMMIT; }

session s3
step m3		{ BEGIN; SELECT bifang.roll('t'); }
step c3		{ COMMIT; }

# Writers go on; their rows are not among those that move.
permutation b1 o1 i2 c1 r1 k1
permutation b2 i2 o1 r1 c2 r1 k1
# Maintenance waits.
permutation b1 o1 m2 c1 r1 k1
permutation b1 o1 o2 c1 r1 k1
permutation b1 o1 o2 a1 r1 k1
permutation i2 b2 m2 o1 c2 r1 k1
permutation b2 l2 o1 c2 r1 k1
# What was is read on.
permutation rr2 r2 o1 r2 l2 c2 r2 k1
permutation b2 d2 o1 f2 c2 r2
# An old snapshot does not work on what changed since.
permutation rr2 o1 o2 c2 k1
permutation rr2 i2 m2 o1 c2 k1
# Who has waited for a writer lets the next one pass while it waits for other maintenance.
permutation b1 x1 o2 m3 c1 y1 c3 r1 k1

# Columns of a lake table change while others write it, and read it through a second name.

setup
{
	CREATE SERVER iso FOREIGN DATA WRAPPER bifang_fdw;
	CREATE FOREIGN TABLE t (id int, v text) SERVER iso;
	CREATE FOREIGN TABLE other (id int, v text) SERVER iso OPTIONS ("table" 't');
	INSERT INTO t VALUES (1, 'one');
}

teardown
{
	DROP FOREIGN TABLE t, other;
	SELECT bifang.drop_table('iso', 'public', 't', true);
	DROP SERVER iso;
}

session s1
step b1		{ BEGIN; }
step n1		{ ALTER FOREIGN TABLE t ALTER v SET NOT NULL; }
step a1		{ ALTER FOREIGN TABLE t ADD w int; }
step t1		{ ALTER FOREIGN TABLE t ALTER id TYPE bigint; }
step d1		{ ALTER FOREIGN TABLE t DROP v; }
step o1		{ ALTER FOREIGN TABLE other DROP v; }
step c1		{ COMMIT; }
step x1		{ ROLLBACK; }
step r1		{ SELECT * FROM t ORDER BY id; }

session s2
step b2		{ BEGIN; }
step rr2	{ BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT count(*) FROM other; }
step i2		{ INSERT INTO t VALUES (2, NULL); }
step j2		{ INSERT INTO t VALUES (3, 'three'); }
step m2		{ SELECT rows FROM bifang.commit('t'); }
step n2		{ ALTER FOREIGN TABLE t ADD z int; }
step v2		{ ALTER FOREIGN TABLE t ADD v text; }
step w2		{ ALTER FOREIGN TABLE t DROP w; }
step c2		{ COMMIT; }
step r2		{ SELECT * FROM other ORDER BY id; }

# A NULL that is on its way counts.
permutation b2 i2 n1 c2 r1
permutation b1 n1 i2 c1 r1
# Other changes wait for writers, and rows of both kinds are read.
permutation b2 i2 a1 j2 c2 r1
permutation b2 i2 t1 c2 r1 m2 r1
permutation b2 i2 d1 c2 r1
# One change at a time; a commit waits too, and names rows of then.
permutation b1 a1 n2 c1 r1
permutation b1 a1 n2 x1 r1
permutation i2 b1 a1 m2 c1 r1
# An old snapshot changes nothing and reads what was.
permutation rr2 a1 n2 c2
permutation o1 rr2 d1 v2 c2 r1
permutation rr2 a1 w2 c2 r1
permutation rr2 t1 r2 c2 r2
# Nor does it write what nobody may write any more.
permutation rr2 n1 i2 c2 r1
permutation rr2 t1 i2 c2 r1
permutation rr2 m2 j2 c2 r1

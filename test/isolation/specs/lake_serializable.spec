# Serializable transactions on lake tables, and the same on ordinary ones (h, g): what writes alone passes, what reads
# and writes so that no order of the transactions explains it is refused.

setup
{
	CREATE SERVER iso FOREIGN DATA WRAPPER bifang_fdw;
	CREATE FOREIGN TABLE t (id int) SERVER iso;
	CREATE FOREIGN TABLE u (id int) SERVER iso;
	CREATE FOREIGN TABLE t_too (id int) SERVER iso OPTIONS (namespace 'public', "table" 't');
	CREATE TABLE h (id int);
	CREATE TABLE g (id int);
	INSERT INTO t SELECT generate_series(1, 10);
	INSERT INTO h SELECT generate_series(1, 10);
}

teardown
{
	DROP FOREIGN TABLE t, u, t_too;
	SELECT bifang.drop_table('iso', 'public', 't', true), bifang.drop_table('iso', 'public', 'u', true);
	DROP SERVER iso;
	DROP TABLE h, g;
}

session s1
step b1		{ BEGIN ISOLATION LEVEL SERIALIZABLE; }
step f1		{ SET LOCAL bifang.log_storage = files; SET LOCAL bifang.tail_limit = 0; }
step r1		{ SELECT count(*) FROM t; }
step ru1	{ SELECT count(*) FROM u; }
step i1		{ INSERT INTO t SELECT count(*) FROM t; }
step w1		{ INSERT INTO t VALUES (11); }
step wu1	{ INSERT INTO u VALUES (11); }
step rh1	{ SELECT count(*) FROM h; }
step wh1	{ INSERT INTO h VALUES (11); }
step x1		{ SELECT sum(id) FROM t_too WHERE id > 5; }
step m1		{ SELECT form, sum(rows) FROM bifang.manifest('t') GROUP BY form; }
step k1		{ SELECT files, rows FROM bifang.commit('t'); }
step c1		{ COMMIT; }

session s2
step b2		{ BEGIN ISOLATION LEVEL SERIALIZABLE; }
step r2		{ SELECT count(*) FROM t; }
step ru2	{ SELECT count(*) FROM u; }
step i2		{ INSERT INTO t SELECT count(*) FROM t; }
step w2		{ INSERT INTO t VALUES (12); }
step wu2	{ INSERT INTO u VALUES (12); }
step rg2	{ SELECT count(*) FROM g; }
step rh2	{ SELECT count(*) FROM h; }
step wh2	{ INSERT INTO h VALUES (12); }
step c2		{ COMMIT; }
step check	{ SELECT severity, what FROM bifang.check('t'); }
step look	{ SELECT count(*), sum(id) FROM t; }

session s3
step b3		{ BEGIN ISOLATION LEVEL SERIALIZABLE; }
step r3		{ SELECT (SELECT count(*) FROM t) AS t, (SELECT count(*) FROM u) AS u; }
step k3		{ SELECT files, rows FROM bifang.commit('t'); }
step l3		{ SELECT bifang.roll('t'); }
step o3		{ SELECT ledgers, entries FROM bifang.offload('t'); }
step c3		{ COMMIT; }

permutation b1 r1 b2 r2 i1 i2 c1 c2 look check
permutation b1 i1 c1 b2 i2 c2 look check
# Writes alone: one table, its first ledgers, two tables.
permutation b1 b2 w1 w2 c1 c2 look check
permutation b1 b2 w1 c1 w2 c2 look check
permutation b1 b2 wu1 wu2 c1 c2
permutation b1 b2 w1 wu2 wu1 w2 c1 c2 look check
permutation b1 w1 b2 w2 w1 wu2 c2 wu1 c1 look check
# One reads what the other writes, and not the other way round.
permutation b1 b2 r1 w2 c1 c2
permutation b1 b2 r1 w2 c2 wu1 c1
permutation b1 b2 w2 c2 r1 wu1 c1
# Each reads what the other writes.
permutation b1 b2 r1 ru2 wu1 w2 c1 c2
permutation b1 b2 wu1 w2 r1 ru2 c1 c2
permutation b1 b2 f1 wu1 w2 r1 ru2 c1 c2
permutation b1 b2 ru1 w2 wu1 c2 r1 c1
permutation b1 b2 r1 rg2 wh1 w2 rh2 c1 c2
permutation b1 b2 ru2 r1 w2 c2 wu1 c1
permutation b1 b2 x1 w2 ru2 wu1 c1 c2
permutation b1 b2 m1 ru2 w2 wu1 c1 c2
# Nobody reads what others write, since it is another table.
permutation b1 b2 r1 rh2 wh1 wu2 c1 c2
# With an ordinary table, which gives the same.
permutation b1 b2 r1 rh2 wh1 w2 c1 c2
permutation b1 b2 rh1 rg2 wh2 c1 c2
permutation b1 b2 rh1 wh2 c2 wu1 c1
# A third that only reads sees one of two that are in order without it.
permutation b1 b2 r1 ru1 w2 c2 b3 r3 c3 wu1 c1
permutation b1 b2 r1 w2 c2 wu1 c1 b3 r3 c3
# Work on the table is in nobody's way.
permutation b1 b3 r1 k3 l3 c3 wu1 c1
permutation b1 b2 b3 r1 l3 o3 k3 c3 w2 wu1 c1 c2 look check
permutation b1 b2 k1 ru2 w2 wu1 c1 c2 look check

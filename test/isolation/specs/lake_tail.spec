# Rows of small transactions, while others settle them.

setup
{
	CREATE SERVER iso FOREIGN DATA WRAPPER bifang_fdw OPTIONS (log_storage 'files');
	CREATE FOREIGN TABLE t (id int) SERVER iso;
	CREATE TABLE heap (id int);
	SET bifang.tail_limit = '8kB';
	INSERT INTO t VALUES (1), (2);
	INSERT INTO t VALUES (3);
}

teardown
{
	DROP FOREIGN TABLE t;
	SELECT bifang.drop_table('iso', 'public', 't', true);
	DROP SERVER iso;
	DROP TABLE heap;
}

session s1
setup		{ SET bifang.tail_limit = '8kB'; }
step b1		{ BEGIN; }
step rr1	{ BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT count(*) FROM heap; }
step s1		{ BEGIN ISOLATION LEVEL SERIALIZABLE; SELECT count(*) FROM heap; }
step i1		{ INSERT INTO t VALUES (11); }
step r1		{ SELECT count(*), sum(id) FROM t; }
step d1		{ DECLARE c CURSOR FOR SELECT count(*), sum(id) FROM t; }
step f1		{ FETCH c; }
step l1		{ SELECT bifang.roll('t'); }
step o1		{ SELECT ledgers, entries FROM bifang.offload('t'); }
step u1		{ INSERT INTO heap SELECT count(*) FROM t; }
step c1		{ COMMIT; }
step a1		{ ROLLBACK; }

session s2
setup		{ SET bifang.tail_limit = '8kB'; }
step b2		{ BEGIN; }
step s2		{ BEGIN ISOLATION LEVEL SERIALIZABLE; SELECT count(*) FROM t; }
step i2		{ INSERT INTO t VALUES (21); }
step g2		{ INSERT INTO t SELECT generate_series(1001, 9000); }
step k2		{ SELECT files, rows FROM bifang.commit('t'); }
step l2		{ SELECT bifang.roll('t'); }
step w2		{ SELECT bifang.roll('t', true); }
step o2		{ SELECT ledgers, entries FROM bifang.offload('t'); }
step u2		{ INSERT INTO heap VALUES (1); }
step c2		{ COMMIT; }
step a2		{ ROLLBACK; }

session s3
step tail	{ SELECT count(*) AS tail, coalesce(sum(end_entry - first_entry), 0) AS entries FROM bifang.tail WHERE ledger_id IN (SELECT ledger_id FROM bifang.ledgers WHERE table_name = 't'); }
step look	{ SELECT count(*), sum(id) FROM t; }
step check	{ SELECT severity, what FROM bifang.check('t'); }

# A snapshot from before finds the rows after they were settled by a writer, by commit, roll and offload.
permutation rr1 tail g2 tail r1 c1 look check
permutation rr1 k2 tail r1 c1 look check
permutation rr1 l2 o2 tail r1 c1 look check
permutation b1 d1 g2 f1 c1 look check
# Before it commits nobody sees it, and when it doesn't nothing was.
permutation b2 g2 tail r1 look check c2 tail look check
permutation b2 g2 tail a2 tail look i1 g2 tail look check
permutation b2 k2 l2 tail look a2 tail look check
# A writer that comes meanwhile has a ledger of its own.
permutation b2 g2 i1 look c2 tail look check
permutation b1 i1 g2 tail c1 tail look k2 tail look check
permutation b1 i1 w2 c1 tail look check
permutation b1 i1 l2 a1 l2 tail look check
# With one snapshot: its rows are not behind those that it doesn't see, and what it rolls shows it no more.
permutation rr1 i2 i1 r1 c1 look check
permutation rr1 i2 k2 i1 r1 c1 look check
permutation rr1 i2 l2 o2 i1 r1 c1 tail look check
permutation rr1 i2 l1 o1 r1 c1 tail look check
# It offloads what another settled after its snapshot.
permutation rr1 g2 l1 o1 r1 c1 tail look check
permutation rr1 g2 l1 r1 o1 r1 a1 l1 o1 tail look check
# SERIALIZABLE: rows that were not seen are, wherever they were put.
permutation s2 s1 i1 u1 u2 c1 c2 look
permutation s2 s1 r1 i1 c1 i2 c2 look
permutation s1 i2 r1 u1 c1 look

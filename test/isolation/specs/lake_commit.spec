# Commits to the lake, against writers and against each other.

setup
{
	CREATE SERVER iso FOREIGN DATA WRAPPER bifang_fdw OPTIONS (log_storage 'files');
	CREATE FOREIGN TABLE t (id int) SERVER iso;
	CREATE TABLE heap (id int);
	INSERT INTO t SELECT generate_series(1, 10);
}

teardown
{
	DROP FOREIGN TABLE t;
	SELECT bifang.drop_table('iso', 'public', 't', true);
	DROP SERVER iso;
	DROP TABLE heap;
}

session s1
setup		{ SET bifang.tail_limit = 0; }
step b1		{ BEGIN; }
step rr1	{ BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT count(*) FROM heap; }
step i1		{ INSERT INTO t SELECT generate_series(11, 20); }
step k1		{ SELECT files, rows FROM bifang.commit('t'); }
step l1		{ SELECT bifang.roll('t'); }
step o1		{ SELECT ledgers, entries FROM bifang.offload('t'); }
step r1		{ SELECT count(*), sum(id) FROM t; }
step c1		{ COMMIT; }
step a1		{ ROLLBACK; }

session s2
setup		{ SET bifang.tail_limit = 0; }
step b2		{ BEGIN; }
step i2		{ INSERT INTO t SELECT generate_series(101, 110); }
step k2		{ SELECT files, rows FROM bifang.commit('t'); }
step l2		{ SELECT bifang.roll('t'); }
step w2		{ SELECT bifang.roll('t', true); }
step o2		{ SELECT ledgers, entries FROM bifang.offload('t'); }
step r2		{ SELECT count(*), sum(id) FROM t; }
step c2		{ COMMIT; }

session s3
step look	{ SELECT count(*), sum(id) FROM t; }
step check	{ SELECT severity, what FROM bifang.check('t'); }

# Another engine that moves the pointer, through the standard catalog table.
session foreign
step bf		{ BEGIN; }
step uf		{ UPDATE bifang.iceberg_tables SET previous_metadata_location = metadata_location WHERE table_name = 't'; }
step cf		{ COMMIT; }
step af		{ ROLLBACK; }

# A commit names what is committed, no more; the rest follows with the next one.
permutation b1 i1 k2 look c1 look k2 look check
permutation b1 i1 b2 k2 c1 look c2 look k2 look check
# A writer that starts while a commit is under way.
permutation b1 k1 i2 look c1 look k2 look check
# Two commits wait for each other and never name a row twice.
permutation b1 k1 k2 c1 look check
permutation b1 i1 k1 b2 i2 k2 c1 look c2 look check
permutation b1 k1 k2 a1 look check
# With one snapshot for all statements: commits what it sees, and fails when the table moved on.
permutation rr1 i2 k1 r1 c1 look check
permutation rr1 k2 k1 a1 look check
permutation rr1 i1 i2 k1 r1 c1 look k2 look check
# Roll leaves a ledger with a writer alone, or waits for it.
permutation b1 i1 l2 c1 l2 look check
permutation b1 i1 w2 c1 look check
permutation b1 i1 w2 a1 look check
permutation b1 l1 i2 look c1 look o2 look check
permutation b1 l1 o1 i2 r1 r2 k2 c1 look check
permutation l1 b1 o1 o2 c1 look check
permutation l1 b1 o1 k2 a1 look k2 look check
# Another engine's change of the pointer is waited for and then built upon, or refused.
permutation bf uf k2 cf look check
permutation bf uf k2 af look check
permutation rr1 bf uf cf k1 a1 k2 look check
permutation b1 k1 uf c1 look check
# Ledgers that changed since the snapshot are not changed again: both versions would be visible.
permutation rr1 r1 l2 o1 r1 l1 a1 o2 look check
permutation rr1 l2 o2 l1 a1 look check
permutation l2 rr1 o2 o1 a1 look check
permutation l2 rr1 i2 o1 r1 c1 look check
permutation rr1 i1 l1 o1 r1 c1 l2 look check
# ... but their entries are: what others appended since the snapshot goes along, unseen.
permutation rr1 i2 l1 o1 r1 c1 look check
# A commit that finds nothing to do holds nobody up.
permutation k2 b1 k1 i2 k2 c1 look check

# Two writers of a table with a primary key. Row 1 is Parquet, row 2 is in the log, and key 3 is free.

setup
{
	CREATE SERVER iso FOREIGN DATA WRAPPER bifang_fdw;
	CREATE FOREIGN TABLE t (id int, v int) SERVER iso OPTIONS (primary_key 'id');
	INSERT INTO t VALUES (1, 0);
	SELECT rows FROM bifang.flush('t');
}
setup { INSERT INTO t VALUES (2, 0); }

teardown
{
	DROP FOREIGN TABLE t;
	SELECT bifang.drop_table('iso', 'public', 't', true);
	DROP SERVER iso;
}

session s1
step b1		{ BEGIN; }
step sp1	{ SAVEPOINT s; }
step new1	{ INSERT INTO t VALUES (3, 1) ON CONFLICT (id) DO UPDATE SET v = excluded.v; }
step all1	{ INSERT INTO t VALUES (4, 1), (1, 1), (2, 1) ON CONFLICT (id) DO UPDATE SET v = excluded.v; }
step many1	{ COPY t FROM PROGRAM 'seq -f %g,1 10 14' (FORMAT csv); }
step ins1	{ INSERT INTO t SELECT g, 1 FROM generate_series(10, 14) g WHERE g < 14 OR pg_advisory_xact_lock(1) IS NOT NULL; }
step slow1	{ COPY t FROM PROGRAM 'seq -f %g,1 10 14' (FORMAT csv) WHERE id < 14 OR pg_advisory_xact_lock(1) IS NOT NULL; }
step d1		{ DELETE FROM t WHERE id = 1; }
step u1		{ UPDATE t SET id = 3 WHERE id = 2; }
step o1		{ SELECT rows FROM bifang.flush('t'); }
step rb1	{ ROLLBACK TO s; }
step c1		{ COMMIT; }
step r1		{ SELECT string_agg(t::text, ' ' ORDER BY id) FROM t; }

session s2
step rr2	{ BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT count(*) FROM t; }
step ser2	{ BEGIN ISOLATION LEVEL SERIALIZABLE; SELECT count(*) FROM t; }
step up2	{ INSERT INTO t VALUES (3, 2) ON CONFLICT (id) DO UPDATE SET v = excluded.v; }
step old2	{ INSERT INTO t VALUES (1, 2), (2, 2) ON CONFLICT (id) DO UPDATE SET v = excluded.v; }
step err2	{ INSERT INTO t VALUES (3, 2); }
step one2	{ INSERT INTO t VALUES (1, 2); }
step skip2	{ INSERT INTO t VALUES (3, 2), (5, 2) ON CONFLICT DO NOTHING RETURNING id; }
step b2		{ BEGIN; }
step hold2	{ SELECT pg_advisory_lock(1); }
step free2	{ SELECT pg_advisory_unlock(1); }
step mid2	{ INSERT INTO t VALUES (12, 2); }
step a2		{ ROLLBACK; }
step u2		{ UPDATE t SET v = v + 10; }
step key2	{ SELECT * FROM t WHERE id IN (1, 2, 3) ORDER BY id; }
step set2	{ SELECT bifang.set_primary_key('t', 'v'); }
step c2		{ COMMIT; }

session s3
step hold3	{ SELECT pg_advisory_lock(1); }
step free3	{ SELECT pg_advisory_unlock(1); }

# The second writer of a key waits, and then replaces, fails or skips. Other keys do not wait.
permutation b1 new1 old2 up2 c1 r1
permutation b1 new1 err2 c1 r1
permutation b1 new1 skip2 c1 r1
permutation b1 sp1 new1 err2 rb1 c1 r1
permutation b1 all1 up2 old2 c1 r1

# Keys of a COPY that follow each other share an entry. A writer of one of them waits for it, or comes before it.
permutation b1 many1 mid2 c1 r1
permutation hold2 slow1 mid2 free2 r1
permutation hold2 slow1 b2 mid2 free2 a2 r1
# An INSERT has each key from its row on.
permutation hold3 ins1 mid2(ins1) free3 r1

# DELETE frees a key, and UPDATE takes one.
permutation b1 d1 one2 c1 r1
permutation b1 sp1 d1 one2 rb1 c1 r1
permutation b1 u1 err2 c1 r1

# An UPDATE follows an upsert to the new row.
permutation b1 all1 u2 c1 r1

# A writer finds a row that has moved while it waited.
permutation b1 o1 old2 c1 r1

# One snapshot: a key that it does not show is taken all the same, and look-ups show its own rows.
permutation rr2 new1 err2 c2
permutation rr2 new1 up2 c2
permutation rr2 new1 skip2 c2
permutation rr2 all1 o1 key2 up2 key2 c2 r1
permutation rr2 o1 old2 c2 r1

# With one snapshot, too, the second writer waits. It goes on if the first one rolls back.
permutation rr2 b1 new1 up2 c1 c2 r1
permutation ser2 b1 new1 up2 c1 c2 r1
permutation ser2 b1 new1 err2 c1 c2 r1
permutation ser2 b1 sp1 new1 old2 up2 rb1 c1 c2 r1

# A new key waits for writers, and checks their rows.
permutation b1 all1 set2 c1

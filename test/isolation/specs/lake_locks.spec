# roll that waits for writers has nothing meanwhile that they want, so there is no deadlock whatever they do next, and
# it waits for those that were there when it began, not for those that came later.

setup
{
	CREATE SERVER iso FOREIGN DATA WRAPPER bifang_fdw OPTIONS (log_storage 'files');
	CREATE FOREIGN TABLE t (id int) SERVER iso;
}

teardown
{
	SET client_min_messages = warning;
	SELECT bifang.drop_table('iso', 'public', 't', true) IS NOT NULL FROM (SELECT 1 FROM bifang.tables WHERE table_name = 't' LIMIT 1) x;
	DROP FOREIGN TABLE IF EXISTS t;
	DROP SERVER iso CASCADE;
}

session w
setup		{ SET bifang.tail_limit = 0; }
step b		{ BEGIN; }
step i		{ INSERT INTO t SELECT generate_series(1, 10); }
step k		{ SELECT files, rows FROM bifang.commit('t'); }
step l		{ SELECT bifang.roll('t'); }
step lw		{ SELECT bifang.roll('t', true); }
step o		{ SELECT ledgers, entries FROM bifang.offload('t'); }
step purge	{ SELECT bifang.drop_table('iso', 'public', 't', true); }
step table	{ DROP FOREIGN TABLE t; }
step c		{ COMMIT; }
step a		{ ROLLBACK; }

session x
setup		{ SET bifang.tail_limit = 0; }
step bx		{ BEGIN; }
step ix		{ INSERT INTO t SELECT generate_series(101, 110); }
step kx		{ SELECT files, rows FROM bifang.commit('t'); }
step lx		{ SELECT bifang.roll('t', true); }
step cx		{ COMMIT; }

session m
step mb		{ BEGIN; }
step mw		{ SELECT bifang.roll('t', true); }
step mk		{ SELECT files, rows FROM bifang.commit('t'); }
step mo		{ SELECT ledgers, entries FROM bifang.offload('t'); }
step mc		{ COMMIT; }

session look
step look	{ SELECT (SELECT count(*) FROM t) AS n, (SELECT string_agg(state || ' ' || entries, ', ' ORDER BY state, entries) FROM bifang.ledgers WHERE table_name = 't') AS ledgers; }
step check	{ SELECT severity, what FROM bifang.check('t'); }

# Whatever the writer does while somebody waits for it.
permutation i b i mw k c look check
permutation i b i mw l c look check
permutation i b i mw lw c look check
permutation i b i mw lw o k c look check
permutation i b i mw i c look check
permutation i b i mw a look check
permutation i b i mw purge c
permutation i b i mw table c
# A ledger that shows to nobody yet is waited for, too.
permutation b i mw k c look check
permutation b i mw a look
# Two that wait, one of which writes.
permutation b i bx ix mw lx k c cx look check
permutation b i bx ix mw kx k cx c look check
# Who comes later takes another ledger and isn't waited for.
permutation i b i mw bx ix c look cx look check
# ... although one that was there before is free again.
permutation b i bx ix cx mw bx ix c look cx look check
# What one does inside of a transaction the others wait for, writers don't.
permutation i mb mk b i k mc c look check
permutation i mb mw mo b i k mc c look check
permutation i mb mw b i c mo mc look check

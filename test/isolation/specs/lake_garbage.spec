# Files go only when no snapshot can see the state that named them: neither one taken before the
# change, nor one taken while the transaction that made it was still running.

setup
{
	CREATE SERVER iso FOREIGN DATA WRAPPER bifang_fdw OPTIONS (log_storage 'files');
	CREATE FOREIGN TABLE t (id int) SERVER iso;
	CREATE TABLE heap (id int);
	INSERT INTO t SELECT g FROM generate_series(1, 1000) g;
	INSERT INTO heap VALUES (1);
	SELECT bifang.roll('t');
	-- Others' transactions, autovacuum's too, may hold files back for a while.
	CREATE PROCEDURE sweep() LANGUAGE plpgsql AS $$
	BEGIN
		FOR i IN 1 .. 600 LOOP
			SET LOCAL bifang.garbage_grace = 0;
			PERFORM bifang.remove_garbage();
			COMMIT;
			EXIT WHEN NOT EXISTS (SELECT FROM bifang.garbage);
			PERFORM pg_sleep(0.05);
			COMMIT;
		END LOOP;
	END$$;
}
setup { CALL sweep(); }

teardown
{
	DROP FOREIGN TABLE IF EXISTS t;
	SELECT bifang.drop_table('iso', 'public', table_name, true) FROM bifang.tables WHERE table_name = 't';
	DROP PROCEDURE sweep;
	DROP SERVER iso CASCADE;
	DROP TABLE heap;
}

session reader
step begin		{ BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT count(*) FROM heap; }
step read		{ SELECT count(*), sum(id) FROM t; }
step end		{ COMMIT; }

session worker
step wbegin		{ BEGIN; }
step offload	{ SELECT ledgers, entries FROM bifang.offload('t'); }
step wcommit	{ COMMIT; }
step drop		{ SELECT bifang.drop_table('iso', 'public', 't', true); }

session cleaner
setup			{ SET bifang.garbage_grace = 0; }
step clean		{ SELECT bifang.remove_garbage(); }
step queued		{ SELECT count(*) FROM bifang.garbage; }
step sweep		{ CALL sweep(); }

# The snapshot is older than the offload; it has not read a thing yet.
permutation begin offload queued clean queued read end sweep queued
# It was taken while the offload was running.
permutation wbegin offload begin wcommit clean read clean queued end sweep queued
# Others' transactions keep nothing from going that nobody sees.
permutation offload queued begin sweep queued read end
# A table that is dropped with all that it has.
permutation begin read drop queued clean queued read end sweep queued
permutation wbegin drop begin wcommit clean queued read end sweep queued

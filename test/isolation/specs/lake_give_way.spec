# Who has committed to the lake and goes on to optimize does not wait for a DELETE that may want to commit, too.
setup
{
	SET client_min_messages = warning;
	CREATE SERVER way FOREIGN DATA WRAPPER bifang_fdw;
	CREATE FOREIGN TABLE way (i int) SERVER way;
	INSERT INTO way VALUES (1), (2);
}
teardown
{
	DO $$ BEGIN PERFORM bifang.drop_table('way', 'public', 'way', true); END $$;
	DROP SERVER way CASCADE;
}

session deleter
step delete { BEGIN; DELETE FROM way WHERE i = 1; }
step publish { SELECT FROM bifang.commit('way'); COMMIT; }

session keeper
setup { SET deadlock_timeout = 50; }
step commit { BEGIN; SELECT rows FROM bifang.commit('way'); }
step optimize { SELECT rows FROM bifang.optimize('way'); }
step end { COMMIT; }
step read { TABLE way; }

permutation delete commit publish optimize end optimize read

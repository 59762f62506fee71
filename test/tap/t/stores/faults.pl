# A store that fails: each request of each step fails once, or loses its answer; an outage; a request that hangs. And other clusters on
# the same warehouse: a standby, a remote reader, and a copy that must leave it alone.
use strict;
use warnings;
use File::Find;
use PostgreSQL::Test::Cluster;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

my $buckets = lakes_in_store();
my $node = new_lake('primary', init => [ allows_streaming => 1 ], fsync => 'off', 'bifang.garbage_grace' => 0);
my $same = '0 lost, 0 invented; 0 lost, 0 invented';

sub sql { return $node->safe_psql('postgres', $_[0]); }
sub put { return join '', map { "INSERT INTO $_ (w, i) SELECT 1, g FROM generate_series(1, $_[0]) g;" } 't', 'twin'; }

sub faults
{
	sql("ALTER SYSTEM SET bifang.test_store_faults = '$_[0]'; SELECT pg_reload_conf()");
	$node->poll_query_until('postgres', "SELECT current_setting('bifang.test_store_faults') = '$_[0]'") or die 'not reloaded';
	return;
}

# A fault at request 1, 2, 3 ... ------------------------------------------------------------------------------------------

# Returns how many attempts failed. Garbage removal reports the store's failures as warnings, so it gets a fixed number.
sql(q{CREATE FUNCTION persist(step text, fault text, at_least int) RETURNS int LANGUAGE plpgsql SET client_min_messages = error AS $$
	DECLARE failures int := 0;
	BEGIN
		FOR n IN 1 .. 200 LOOP
			BEGIN
				PERFORM set_config('bifang.test_store_faults', fault || '=' || n, false);
				EXECUTE step;
				EXIT WHEN n >= at_least;
			EXCEPTION WHEN connection_failure THEN failures := failures + 1;
			END;
		END LOOP;
		PERFORM set_config('bifang.test_store_faults', '', false);
		RETURN failures;
	END $$});
for my $fault (qw(fail lose))
{
	sql(put(100) . "DELETE FROM t WHERE i = 7; DELETE FROM twin WHERE i = 7; SELECT bifang.roll('t')");
	for my $step ("SELECT bifang.offload('t')", "SELECT bifang.commit('t')", "SELECT bifang.optimize('t')", "SELECT bifang.expire('t', '0')",
		"CREATE FOREIGN TABLE after_$fault (i int) SERVER lake")
	{
		cmp_ok(sql("SELECT persist(\$\$$step\$\$, '$fault', 1)"), '>', 0, "$fault: $step fails, and succeeds in the end");
		is(differences($node), $same, 'no row is lost or doubled');
	}
	sql("SELECT bifang.remove_garbage(); SELECT txid_current(); SELECT persist('SELECT bifang.remove_garbage()', '$fault', 25)");
	is(differences($node), $same, "$fault: garbage removal takes nothing that is needed");
	is(troubles($node), '', 'check finds nothing');
}

# A request that hangs ----------------------------------------------------------------------------------------------------

my $hung = start_script($node, "SET application_name = hung; SET bifang.test_store_faults = 'stall=3';\nTABLE t;\nSELECT count(*) > 0 FROM t;\n");
ok($node->poll_query_until('postgres', "SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE application_name = 'hung' AND wait_event_type = 'Extension'"),
	'waiting for the store has a wait event');
my ($out, $err) = finish_script($hung);
like("$err$out", qr/canceling statement due to user request.*^t$/ms, 'the wait is cancelled, and the session goes on');

# An outage ---------------------------------------------------------------------------------------------------------------

is(sql("SET bifang.lag_rows_max = 1000000;" . put(1) . "SET bifang.test_store_faults = 'down';" . put(2) . 'BEGIN;' . put(3) . 'ROLLBACK;' . put(4) . "SELECT 'inserted'"),
	'inserted', 'INSERT, COMMIT and ROLLBACK do not need the store');
like((outcome($node, "BEGIN; SELECT bifang.commit('t'); SET bifang.test_store_faults = 'stall=1'; SELECT FROM bifang.parquet_schema('bifang-test://lake/primary/none') LIMIT 0; COMMIT; SELECT 'done'"))[1],
	qr/done/, 'nor does the end of a transaction that has written to it');
sql(put(5));
faults('down');
like((outcome($node, 'SELECT count(*) FROM t'))[2], qr/ERROR: .*cannot be reached/, 'a query says that the store is down');
sql("ALTER SYSTEM SET bifang.worker = on; ALTER SYSTEM SET bifang.worker_naptime = 1; ALTER SYSTEM SET bifang.worker_launch_interval = 1;
	ALTER SERVER lake OPTIONS (ADD freshness '1'); SELECT pg_reload_conf()");
$node->wait_for_log(qr/(WARNING|LOG|ERROR): .*cannot be reached/, -s $node->logfile);
faults('');
ok($node->poll_query_until('postgres', "SELECT sum(rows) = 0 FROM bifang.table_size('t') WHERE tier <> 'parquet'"),
	'the worker catches up after the outage');
sql('ALTER SYSTEM SET bifang.worker = off; SELECT pg_reload_conf()');
$node->poll_query_until('postgres', "SELECT count(*) = 0 FROM pg_stat_activity WHERE backend_type LIKE 'bifang%worker%'") or die 'the worker stays';
is(differences($node), $same, 'with every row once');

# Other clusters ------------------------------------------------------------------------------------------------------------

$node->backup('base');
my $standby = PostgreSQL::Test::Cluster->new('standby');
$standby->init_from_backup($node, 'base', has_streaming => 1);
$standby->start;
sql(put(10) . "SELECT bifang.roll('t'); SELECT bifang.offload('t'); SELECT bifang.commit('t');" . put(20) . "SELECT bifang.remove_garbage()");
$node->wait_for_catchup($standby, 'replay', $node->lsn('insert'));
is(differences($standby), $same, 'a standby reads all tiers');

sql('CREATE DATABASE reader');
is($node->safe_psql('reader', sprintf(q{CREATE EXTENSION bifang_fdw;
	CREATE SERVER far FOREIGN DATA WRAPPER bifang_fdw OPTIONS (catalog_host '%s', catalog_port '%d', catalog_dbname 'postgres', remote 'lake');
	CREATE USER MAPPING FOR postgres SERVER far OPTIONS (user 'postgres'); IMPORT FOREIGN SCHEMA public LIMIT TO (t) FROM SERVER far INTO public;
	SELECT count(*), sum(i) FROM t}, $node->host, $node->port)), sql('SELECT count(*), sum(i) FROM twin'), 'and so does a remote reader');

sub state_of_store
{
	my @objects;

	find(sub { push @objects, join ' ', $File::Find::name, (stat)[ 1, 7 ] if -f && $File::Find::name !~ /_copies/ }, $buckets);
	return join "\n", sort @objects;
}

$standby->promote;
my $before = state_of_store();
$standby->safe_psql('postgres', put(30));
# The first requests are for the metadata file, and those for the ownership marker follow.
like((outcome($standby, "SET bifang.test_store_faults = 'fail=$_'; SELECT bifang.commit('t')"))[2], qr/ERROR/, "a copy of the cluster commits nothing if request $_ fails") for 1 .. 10;
for my $step ("SELECT bifang.commit('t')", "SELECT bifang.roll('t'), bifang.offload('t')", "SELECT bifang.optimize('t')", "SELECT bifang.expire('t', '0')",
	'ALTER FOREIGN TABLE t ADD x int; ALTER FOREIGN TABLE t DROP x')
{
	unlike((outcome($standby, $step))[2], qr/ERROR|WARNING/, "it works in a directory of its own: $step");
}
like((outcome($standby, "SELECT bifang.drop_table('lake', 'public', 'after_fail', purge => true)"))[2], qr/another copy of this cluster/, 'it cannot purge the original');
outcome($standby, 'SELECT txid_current(); SELECT bifang.remove_garbage();' x 3);
is(state_of_store(), $before, 'it has written and removed nothing elsewhere');
$node->stop;
$standby->safe_psql('postgres', "SELECT bifang.adopt(); SELECT bifang.commit('t'); SELECT bifang.optimize('t')");
is(differences($standby), $same, 'after adopt() it goes on');
is(troubles($standby), '', 'and check finds nothing');

$standby->stop;
done_testing();

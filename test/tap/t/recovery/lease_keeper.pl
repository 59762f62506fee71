# The keeper of leases needs no free worker slot, an idle holder only reads, and a lease in danger is an alert.
# LEASE_DATABASES=200 runs the failover with that many databases and the default bifang.lease_timeout.
use strict;
use warnings;
use PostgreSQL::Test::Cluster;
use PostgreSQL::Test::Utils;
use Test::More;
use IPC::Run;
use Time::HiRes qw(sleep time);
use Lake;
use StorePeer qw(start_store store_script store_requests);

my $n = $ENV{LEASE_DATABASES} // 12;
my @databases = map { "d$_" } 1 .. $n;
my $store = start_store();
my $lake = PostgreSQL::Test::Utils::tempdir();
my $keys = q{s3_access_key_id 'key', s3_secret_access_key 'secret'};
my $primary = new_lake('primary', init => [ allows_streaming => 1 ], fsync => 'off', log_statement => 'none', shared_buffers => '32MB', max_connections => 30,
	'bifang.worker' => 'on', 'bifang.lease_timeout' => 2);
my @queries;

sub sql { my ($node, $text) = @_; return $node->safe_psql('postgres', $text) }
sub in_each { my ($node, $text, @some) = @_; return sql($node, join '', map { "\\c $_\n" . $text =~ s/NAME/$_/gxr . ";\n" } @some) }
sub has_alert { my ($pattern) = @_; return $primary->poll_query_until('postgres', "SELECT coalesce(alert || ': ' || problem, '') ~ '$pattern' FROM bifang.lag WHERE table_name = 'far'") }

# Parallel queries of a heap table take each worker slot as soon as it is free, and keep it.
sub fill_slots
{
	my ($node) = @_;
	my $query = q{SET parallel_setup_cost = 0; SET parallel_tuple_cost = 0; SET max_parallel_workers_per_gather = 8; SET parallel_leader_participation = off;
		SELECT count(*) FROM busy WHERE CASE WHEN in_worker() THEN nap() ELSE false END};
	my $taken = q{SELECT count(*) FROM pg_stat_activity WHERE backend_type = 'parallel worker'};

	# The launcher, the keeper, the visitor and the launcher of logical replication have the other slots.
	while (sql($node, $taken) < 4)
	{
		push @queries, IPC::Run::start([ qw(psql -XAtq -d), $node->connstr('postgres'), '-c', $query ], '>', '/dev/null', '2>', '/dev/null');
		sleep 0.5;
	}
	return;
}

# Waits until each database shows one of the states, and returns how many show the first.
sub decided
{
	my ($node, $state) = @_;
	my ($count, @open) = (0, @databases);
	my $until = time + $PostgreSQL::Test::Utils::timeout_default;

	while (@open && time < $until)
	{
		my $found = in_each($node, 'SELECT state FROM bifang.leases', $open[0]);

		sleep 0.5 if $found eq 'waiting';
		next if $found eq 'waiting';
		my @states = split /\n/x, in_each($node, 'SELECT state FROM bifang.leases', @open);
		$count += grep { $_ eq $state } @states;
		@open = @open[ grep { $states[$_] eq 'waiting' } 0 .. $#open ];
	}
	return $count;
}

sub standby_of
{
	my ($node, $name, $timeout) = @_;
	my $standby = PostgreSQL::Test::Cluster->new($name);

	$standby->init_from_backup($node, 'base', has_streaming => 1);
	$standby->append_conf('postgresql.conf', "bifang.lease_timeout = $timeout");
	$standby->start;
	sql($node, 'SELECT txid_current()');
	$node->wait_for_catchup($standby);
	fill_slots($standby);
	return $standby;
}

# The methods of the requests for leases during some looks.
sub methods_of_looks
{
	my @requests;

	store_requests();
	while (@requests < 12)
	{
		sleep 0.1;
		push @requests, grep { /_leases/x } store_requests();
	}
	return join ' ', map { /^(\w+)/x } @requests;
}

sub comes_to_rest
{
	return scalar grep { methods_of_looks() !~ /PUT/x && return 1 } 1 .. 5;
}

store_script('set leases 1');
sql($primary, qq{
	CREATE SERVER s3 FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse 's3://acme/wh', s3_endpoint '$store');
	CREATE USER MAPPING FOR postgres SERVER s3 OPTIONS ($keys);
	CREATE TABLE far (i int) USING bifang WITH (server = 's3');
	CREATE TABLE busy WITH (parallel_workers = 8, fillfactor = 10, autovacuum_enabled = off) AS SELECT generate_series(1, 2000) AS i;
	CREATE FUNCTION in_worker() RETURNS bool PARALLEL SAFE LANGUAGE sql AS 'SELECT backend_type = ''parallel worker'' FROM pg_stat_activity WHERE pid = pg_backend_pid()';
	CREATE FUNCTION nap() RETURNS bool PARALLEL SAFE LANGUAGE sql AS 'SELECT pg_sleep(3600) IS NULL'});
ok(comes_to_rest(), 'an idle holder only reads');

# ---- trouble, while no worker slot is free

fill_slots($primary);
my $keeper = q{SELECT pid FROM pg_stat_activity WHERE backend_type = 'bifang lease keeper'};
my $pid = sql($primary, $keeper);
store_script('on 9999 _leases status 403 AccessDenied');
ok(has_alert('^stopped: this server cannot keep the lease'), 'a lease that cannot be read is an alert');
like(sql($primary, 'SELECT error FROM bifang.leases'), qr/AccessDenied/x, '... with its reason');
store_script('clear');
ok(has_alert('^$'), '... that ends by itself');
store_script('on 9999 ^PUT.*_leases status 403 AccessDenied');
sql($primary, q{ALTER USER MAPPING FOR postgres SERVER s3 OPTIONS (SET s3_access_key_id 'other', SET s3_secret_access_key 'othersecret')});
ok(has_alert('cannot keep the lease'), 'new credentials that cannot write the lease are an alert');
store_script('clear');
ok(has_alert('^$'), '... until they can');
sql($primary, 'DROP USER MAPPING FOR postgres SERVER s3');
ok($primary->poll_query_until('postgres', q{SELECT error ~ 'no credentials' FROM bifang.leases}), 'the keeper forgets the credentials of a dropped user mapping');
sql($primary, "CREATE USER MAPPING FOR postgres SERVER s3 OPTIONS ($keys)");
ok(has_alert('^$'), '... and takes those of a new one');
is(sql($primary, $keeper), $pid, 'one process has done all that');

sql($primary, q{UPDATE pg_extension SET extversion = '0.6' WHERE extname = 'bifang_fdw'});
sql($primary, "SELECT pg_terminate_backend($pid)");
is(scalar(grep { methods_of_looks() =~ /PUT/x } 1 .. 5), 5, 'a holder beats unasked while release 0.6 can open its database');
sql($primary, q{UPDATE pg_extension SET extversion = '0.7' WHERE extname = 'bifang_fdw'});

# ---- many databases

my $timeout = $ENV{LEASE_DATABASES} ? 20 : 4;
$primary->append_conf('postgresql.conf', "bifang.lease_timeout = $timeout");
$primary->restart;
sql($primary, 'CREATE DATABASE model');
in_each($primary, 'CREATE EXTENSION bifang_fdw', 'model');
sql($primary, join '', map { "CREATE DATABASE $_ TEMPLATE model STRATEGY file_copy;" } @databases);
in_each($primary, "CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse '$lake/NAME'); CREATE TABLE t USING bifang AS SELECT 1 AS i", @databases);
$primary->backup('base');
fill_slots($primary);

my $rehearsal = standby_of($primary, 'rehearsal', $ENV{LEASE_DATABASES} ? 20 : 12);
$rehearsal->promote;
is(decided($rehearsal, 'copy'), $n, 'a standby that is promoted beside the living primary gets no lease');
is(decided($primary, 'held'), $n, '... and the primary keeps them all');
$rehearsal->stop;
$rehearsal->clean_node;

my $heir = standby_of($primary, 'heir', $timeout);
$primary->stop('immediate');
my $began = time;
$heir->promote;
is(decided($heir, 'held'), $n, 'a failover passes all leases on');
diag(sprintf 'the failover of %d databases took %.0f s', $n, time - $began) if $ENV{LEASE_DATABASES};
cmp_ok(sql($heir, q{SELECT count(*) FROM pg_stat_activity WHERE backend_type = 'parallel worker'}), '>=', 4, '... although no worker slot was free');
is(in_each($heir, q{INSERT INTO t VALUES (2); SELECT rows FROM bifang.flush('t'); SELECT metadata_location ~ '_copies' FROM bifang.tables}, $databases[-1]) =~ s/^\d+\n//xr, 'f', '... and it flushes as the owner');
$heir->stop('immediate');
$_->finish for @queries;
done_testing();

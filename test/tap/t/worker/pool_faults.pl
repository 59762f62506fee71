# The whole pool beside writers that load, update and delete, while workers are cancelled and ended, the store fails and the
# server is killed. Garbage goes after a second. Heap twins get the same statements.   BIFANG_ROUNDS=20 BIFANG_SEED=n
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Time::HiRes qw(sleep time);
use Lake;
use StorePeer qw(start_store store_script);

my $rounds = $ENV{BIFANG_ROUNDS} // 2;
my $seed = $ENV{BIFANG_SEED} // int rand 1e9;
my $url = start_store();
my $node = new_lake('pool_faults', 'bifang.worker' => 'on', fsync => 'off', jit => 'off', log_statement => 'none',
	client_min_messages => 'error', max_parallel_workers_per_gather => 0, 'bifang.garbage_grace' => 1, 'bifang.direct_load_rows' => 50, 'bifang.max_workers' => 6,
	map { ("bifang.worker_$_" => 1) } qw(naptime launch_interval freshness settle_age roll_age compact_age expire_age garbage_interval));
my %tables = (plain => q{lake OPTIONS (direct_load 'true'}, keyed => q{s3 OPTIONS (primary_key 'k, id'});
my @tables = sort keys %tables;

note "BIFANG_SEED=$seed";
srand $seed;
sub sql { my ($text) = @_; return $node->safe_psql('postgres', $text) }
sub any { my @choices = @_; return $choices[ rand @choices ] }

sub comparison
{
	my ($table) = @_;

	return "SELECT 'wrong ' || count(*) FROM ((TABLE $table EXCEPT ALL TABLE ${table}_twin) UNION ALL (TABLE ${table}_twin EXCEPT ALL TABLE $table)) x;\n";
}

# A client has two partitions to itself, and never uses an id twice.
sub statement
{
	my ($client) = @_;
	my ($k, $n) = (2 * $client + int rand 2, 2 + int rand 9);
	my $insert = "INSERT INTO @ SELECT $k, currval('ids') + g, $n FROM generate_series(1, %d) g";

	return any(map({ sprintf $insert, $_ } 3, 3, 200, 200), ("UPDATE @ SET n = n + 1 WHERE k = $k AND id % 40 = $n") x 2,
		"DELETE FROM @ WHERE k = $k AND id % $n = 0", any("DELETE FROM @ WHERE k = $k", "UPDATE @ SET n = $n WHERE k = $k"));
}

sub transaction
{
	my ($client) = @_;
	my $table = any(@tables);
	my $text = 'BEGIN;';

	for (0 .. rand 2)
	{
		my $statement = statement($client);

		$text .= q{ SAVEPOINT s; SELECT FROM nextval('ids'); } . join(q{}, map { ($statement =~ s/@/$_/rx) . '; ' } $table, "${table}_twin");
		$text .= 'ROLLBACK TO s;' if rand() < 0.1;
	}
	return $text . any(('COMMIT') x 7, 'ROLLBACK') . "; SELECT FROM pg_sleep(0.1);\n";
}

# Whoever sends a request tries it again, so single failures reach nobody.
sub trouble
{
	my $what = any(qw(cancel terminate store));

	return store_script('on 1 ' . any(qw(^PUT ^GET ^DELETE)) . q{ } . any('status 503', 'after 500', 'lose')) if $what eq 'store';
	return sql("SELECT pg_${what}_backend(pid) FROM pg_stat_activity WHERE backend_type = 'bifang worker' AND state = 'active' ORDER BY random() LIMIT 1");
}

sql(qq{DROP FOREIGN TABLE t, p; CREATE SEQUENCE ids INCREMENT 1000;
	CREATE SERVER s3 FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse 's3://lake/w', s3_endpoint '$url');
	CREATE USER MAPPING FOR CURRENT_USER SERVER s3 OPTIONS (s3_access_key_id 'key', s3_secret_access_key 'secret')});
sql(qq{CREATE TABLE ${_}_twin (k int, id bigint, n int); CREATE FOREIGN TABLE $_ (k int, id bigint, n int) SERVER $tables{$_}, partition_by 'k');
	SELECT bifang.set_property('$_', 'history.expire.max-snapshot-age-ms', '2000')}) for @tables;

for my $round (1 .. $rounds)
{
	my @scripts = map { my $client = $_; join q{}, map { transaction($client) } 1 .. 150 } 0, 1;
	my @runs = map { start_script($node, $_) } @scripts, join q{}, (map({ comparison($_) } @tables), "SELECT FROM pg_sleep(0.3);\n") x 100;
	my $end = time + 4 + rand 2;

	while (time < $end)
	{
		sleep rand 1.5;
		trouble();
	}
	crash($node);
	store_script('clear');
	my $said = join q{}, map { finish_script($_) } @runs;
	is(join("\n", grep { /ERROR|wrong\ [1-9]/x } split /\n/x, $said), q{}, "round $round: nobody failed or read anything wrong");
	is(sql(comparison($_)), 'wrong 0', "round $round: $_ equals its twin") for @tables;
}

for my $table (@tables)
{
	ok($node->poll_query_until('postgres', "SET bifang.ref = main; " . comparison($table), "SET\nwrong 0"), "$table gets to main by itself");
	is(sql("SELECT c FROM bifang.check('$table') c WHERE severity = 'error'"), q{}, 'and is whole');
}
is(sql(q{SELECT DISTINCT error FROM bifang.job WHERE error !~ 'cancel|terminat|crash'}), q{}, 'no job failed for another reason');

$node->stop;
done_testing();

# A cluster that accepts connections and never answers does not keep the worker from other tables.
use strict;
use warnings;
use IO::Socket::INET;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Peer;

my $brokers = start_peer();
my $silent = IO::Socket::INET->new(LocalAddr => '127.0.0.1', Listen => 100) or die $!;
my $node = new_lake('silent', fsync => 'off', 'bifang.worker_naptime' => 1, 'bifang.worker_ingest_age' => 1);

# The timeout is far longer than the test waits, and the silent cluster's tables come first.
peer('create live 1', 'produce live 0 3 x');
for my $server ([ 'silent', '127.0.0.1:' . $silent->sockport, qw(a b c) ], [ 'bus', $brokers, 'live' ])
{
	my ($name, $address, @topics) = @$server;

	$node->safe_psql('postgres', join q{;},
		"CREATE SERVER $name FOREIGN DATA WRAPPER bifang_fdw OPTIONS (format 'kafka', brokers '$address', broker_timeout '3000')",
		map { qq{CREATE FOREIGN TABLE $_ ("offset" bigint) SERVER lake;
			CREATE FOREIGN TABLE ${_}_topic () INHERITS ($_) SERVER $name OPTIONS (topic '$_', feeds_parent 'true')} } @topics);
}
start_worker($node);
$node->wait_for_log(qr/needs server "silent" pauses/);
peer('produce live 0 4 x');
ok($node->poll_query_until('postgres', 'SELECT count(*) = 7 FROM ONLY live'), 'the other cluster is ingested');

$node->safe_psql('postgres', q{INSERT INTO t (i) VALUES (1); ALTER FOREIGN TABLE t OPTIONS (ADD roll_age '1', ADD commit_age '1')});
ok($node->poll_query_until('postgres', q{SELECT count(*) > 0 FROM bifang.jobs WHERE table_name = 't' AND error IS NULL}), 'and a table without a feed is maintained');

done_testing();

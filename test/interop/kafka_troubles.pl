# Feeds at two real brokers: under a quota, while their group's coordinator is away, and when their topic is made again.
# kafka_cluster.sh runs it.
use strict;
use warnings;
use List::Util qw(max);
use PostgreSQL::Test::Utils;
use Test::More;
use Time::HiRes qw(sleep time);
use Brokers;
use Lake;
use Peer;

# A record has about 1,000 bytes.
my ($quota, $a_second, $seconds, $burst) = (200_000, 160, 90, 6000);

make_brokers(2);
start_peer(address('PLAIN'));
my $node = new_lake('troubles', fsync => 'off', client_min_messages => 'error', log_statement => 'none', 'bifang.worker_naptime' => 1, max_worker_processes => 16);

sub sql { my ($sql) = @_; return $node->safe_psql('postgres', $sql); }
sub becomes { my ($query, $expected, $what) = @_; return ok($node->poll_query_until('postgres', $query, $expected), $what); }

sub topic
{
	my ($name, $broker) = @_;

	eventually("topic $name is made", sub { eval { peer("create $name 1 $broker"); 1 } });
	return eventually("topic $name has a leader", sub { peer("leaders $name") eq $broker });
}

# Each feed has its own follower and client id.
sub fed
{
	my ($name, $options) = @_;

	topic($name, 1);
	return sql(qq{CREATE SERVER $name FOREIGN DATA WRAPPER bifang_fdw OPTIONS (format 'kafka', brokers '${\ address('PLAIN')}', broker_client_id '$name');
		CREATE FOREIGN TABLE $name ("offset" bigint, value text) SERVER lake;
		CREATE FOREIGN TABLE ${name}_topic () INHERITS ($name) SERVER $name OPTIONS (topic '$name', feeds_parent 'true'$options)});
}

topic('__consumer_offsets', 2);
run_tool(qw(kafka.admin.ConfigCommand --alter --entity-type clients --entity-name slowed --add-config), "consumer_byte_rate=$quota");
fed('grouped', q{, consumer_group 'lake'});
fed('slowed', q{});
peer('produce grouped 0 1 x');
start_worker($node);
eventually('the group has an offset', sub { peer('committed lake grouped 1') eq '1' });
stop_broker(2, 'TERM');

# ---- a quota, during the coordinator's outage

my ($began, $behind) = (time, 0);
for my $sent (1 .. $seconds)
{
	peer("produce slowed 0 $a_second x 985", 'produce grouped 0 1 x');
	sleep max(0, $began + $sent - time);
	$behind = max($behind, $sent - sql('SELECT count(*) FROM ONLY slowed') / $a_second);
}
cmp_ok($behind, '<', 10, "a feed at 80 % of its quota keeps up: it was at most $behind batches behind");
peer("produce slowed 0 $burst x 985");
my $all = $seconds * $a_second + $burst;
becomes('SELECT count(*), count(DISTINCT "offset") FROM ONLY slowed', "$all|$all", 'a burst far above the quota arrives');
unlike(slurp_file($node->logfile), qr/"slowed.*no answer from the brokers/, 'a broker that throttles is waited for');

# ---- the coordinator's return

is(sql('SELECT count(*) FROM ONLY grouped'), $seconds + 1, 'a feed goes on without its coordinator');
start_broker(2);
eventually('the group has the offsets', sub { (eval { peer('committed lake grouped 1') } // q{}) eq $seconds + 1 });
unlike(slurp_file($node->logfile), qr/terminated by signal/, 'the group gets the offsets when it is back, without a crash');

my $member = peer_aside(address('PLAIN'), 'member lake grouped 20');
eventually('a report is refused', sub { peer('produce grouped 0 1 x'); sql(q{SELECT warnings::text ~ 'has members' FROM bifang.lag WHERE table_name = 'grouped'}) eq 't' });
is($member->(), q{}, 'a group with members is left alone, with a warning');

# ---- a topic that is made again between two looks, which no connection notices

for my $case ([ 'again', 'now()' ], [ 'backdated', q{now() - interval '1 day'} ])
{
	my ($name, $time) = @{$case};

	fed($name, q{});
	sql(qq{CREATE FOREIGN TABLE ${name}_raw (value text, "timestamp" timestamptz) SERVER $name OPTIONS (topic '$name')});
	for my $n (1 .. 3)
	{
		sql("INSERT INTO ${name}_raw VALUES ('old')");
		becomes("SELECT count(*) FROM ONLY $name", $n, "a follower has record $n of a topic");
	}
	my @followers = split /\n/, sql(q{SELECT pid FROM pg_stat_activity WHERE backend_type = 'bifang feed'});
	kill 'STOP', @followers;
	peer("drop $name");
	1 until eval { peer("create $name 1 1"); 1 };
	sql("INSERT INTO ${name}_raw SELECT 'new', $time FROM generate_series(1, 5)");
	kill 'CONT', @followers;
	becomes("SELECT problem ~ 'was made again' FROM bifang.lag WHERE table_name = '$name'", 't', "it notices another topic of that name, with records of $time");
	is(sql("SELECT DISTINCT value FROM ONLY $name"), 'old', 'and has ingested none of it');
}

$node->stop;
done_testing();

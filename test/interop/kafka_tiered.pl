# Records in the tiered storage of Kafka 3.7, which cancels a read of it when the fetch's wait is over.
#   KAFKA_VERSION=3.7.2 test/interop/kafka_cluster.sh test/interop/kafka_tiered.pl
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Brokers;
use Lake;
use Peer;

my ($partitions, $records) = (2, 3000);
my $store = PostgreSQL::Test::Utils::tempdir();
my $classes = PostgreSQL::Test::Utils::tempdir();

system_or_bail('javac', '-cp', "$ENV{BIFANG_KAFKA_JARS}/*", '-d', $classes, "$ENV{TESTDIR}/SlowStore.java");
make_brokers(1, "rsm.config.dir=$store", "remote.log.storage.manager.class.path=$classes", qw(remote.log.storage.system.enable=true
	remote.log.storage.manager.class.name=SlowStore remote.log.metadata.manager.listener.name=PLAIN remote.log.manager.task.interval.ms=500
	rlmm.config.remote.log.metadata.topic.replication.factor=1 rlmm.config.remote.log.metadata.topic.num.partitions=1
	log.retention.check.interval.ms=500 log.initial.task.delay.ms=500));
start_peer(address('PLAIN'));
my $node = new_lake('tiered', fsync => 'off', client_min_messages => 'error', 'bifang.worker_naptime' => 1);
my $session = open_session($node);

sub sql { my ($sql) = @_; return said($session, $sql); }
sub is_tiered { my ($p) = @_; return !grep { -s } glob brokers_dir() . "/1/old-$p/*.log"; }
sub becomes { my ($query, $expected, $what) = @_; return ok($node->poll_query_until('postgres', $query, $expected), $what); }

eventually('the topic is made', sub { eval { peer("create old $partitions 1 remote.storage.enable true local.retention.ms 1000 segment.bytes 1048576"); 1 } });
eventually('it has leaders', sub { peer('leaders old') eq '1' x $partitions });
peer("produce old $_ $records x 1000") for 0 .. $partitions - 1;
eventually("partition $_ is tiered", sub { is_tiered($_) }) for 0 .. $partitions - 1;

sql(qq{CREATE SERVER k FOREIGN DATA WRAPPER bifang_fdw OPTIONS (format 'kafka', brokers '${\ address('PLAIN')}');
	CREATE FOREIGN TABLE topic (partition int, "offset" bigint, value text) SERVER k OPTIONS (topic 'old');
	CREATE FOREIGN TABLE fed (partition int, "offset" bigint, value text) SERVER lake;
	CREATE FOREIGN TABLE feed () INHERITS (fed) SERVER k OPTIONS (topic 'old', feeds_parent 'true')});
my $digest = 'SELECT count(*), sum("offset") FROM';
my $all = $partitions * $records . q{|} . $partitions * $records * ($records - 1) / 2;
is(sql("$digest topic"), $all, 'a scan reads tiered records') or BAIL_OUT('a feed would not read them either');
is(sql(q{SELECT count(*) FROM topic WHERE "offset" BETWEEN 1500 AND 1509}), 10 * $partitions, 'also from the middle');
is(sql("$digest fed"), $all, 'a query has them before their ingest');
start_worker($node);
becomes("$digest ONLY fed", $all, 'a feed ingests them');
sql(q{INSERT INTO topic (partition, value) VALUES (0, 'new')});
becomes(q{SELECT "offset" FROM ONLY fed WHERE value = 'new'}, $records, 'and goes on with the local ones');
unlike(slurp_file($node->logfile), qr/no answer from the brokers/, 'no fetch has failed');
is(scalar(() = slurp_file(brokers_dir() . '/1.log') =~ /a read was cancelled/g), 0, 'the broker has cancelled no read, which could damage its cache');

$session->quit;
$node->stop;
done_testing();

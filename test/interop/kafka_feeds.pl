# Feeds of both forms follow three real brokers, while brokers stop, the server is killed and a standby takes over. Afterwards each
# record must be stored once, and a consumer's copy must equal its table. kafka_cluster.sh runs it.
use strict;
use warnings;
use PostgreSQL::Test::Cluster;
use PostgreSQL::Test::Utils;
use Test::More;
use Time::HiRes qw(sleep);
use Brokers;
use Lake;
use Peer;

my ($partitions, $batch, $rate, $keys) = (12, 12_000, 3000, 5000);
my $columns = 'id bigint, version bigint, kind text';
my @tables = qw(plain keyed newest);

make_brokers(3);
my $brokers = join q{,}, map { address('PLAIN', $_) } 1 .. 3;
start_peer($brokers);
eventually('the topic is made', sub { eval { peer("create events $partitions 2,3,1 min.insync.replicas 2"); 1 } });
eventually('it has leaders', sub { peer('leaders events') eq '2' x $partitions });

my $node = new_lake('first', jit => 'off', log_statement => 'none', client_min_messages => 'error', 'bifang.worker' => 'on', max_worker_processes => 16,
	restart_after_crash => 'on', wal_keep_size => '512MB', 'bifang.worker_naptime' => 1, 'bifang.worker_launch_interval' => 1, 'bifang.lease_timeout' => 4,
	options => q{warehouse '} . PostgreSQL::Test::Utils::tempdir() . q{', freshness '3', verify_interval '2'}, init => [ allows_streaming => 1 ]);
my $produced = 0;

sub sql { my ($sql) = @_; return $node->safe_psql('postgres', $sql); }
sub becomes { my ($query, $expected, $what) = @_; return ok($node->poll_query_until('postgres', $query, $expected), $what); }

sql(qq{CREATE SERVER k FOREIGN DATA WRAPPER bifang_fdw OPTIONS (format 'kafka', brokers '$brokers', broker_timeout '170');
	CREATE FOREIGN TABLE plain ($columns) SERVER lake;
	CREATE FOREIGN TABLE plain_topic () INHERITS (plain) SERVER k OPTIONS (topic 'events', value 'json', feeds_parent 'true', consumer_group 'lake');
	CREATE FOREIGN TABLE keyed ($columns, PRIMARY KEY (id)) SERVER lake;
	CREATE FOREIGN TABLE keyed_topic () INHERITS (keyed) SERVER k OPTIONS (topic 'events', value 'json', feeds_parent 'true');
	CREATE FOREIGN TABLE newest ($columns, PRIMARY KEY (id)) SERVER lake;
	CREATE FOREIGN TABLE events ($columns) SERVER k OPTIONS (topic 'events', value 'json');
	SELECT bifang.create_feed('events', 'INSERT INTO newest SELECT DISTINCT ON (id) * FROM events ORDER BY id, version DESC
		ON CONFLICT (id) DO UPDATE SET version = excluded.version, kind = excluded.kind WHERE excluded.version > newest.version')});
sql("CREATE TABLE ${_}_copy ($columns); CREATE INDEX ON ${_}_copy (version); SELECT bifang.create_consumer('$_', 'copy')") for @tables;

sub apply_changes
{
	return sql(join q{}, map { "BEGIN; CREATE TEMP TABLE c ON COMMIT DROP AS SELECT change, (data).* FROM bifang.consume(NULL::$_, 'copy');
		DELETE FROM ${_}_copy WHERE version IN (SELECT version FROM c WHERE change = 'delete');
		INSERT INTO ${_}_copy SELECT id, version, kind FROM c WHERE change = 'insert'; END;" } @tables);
}

# The versions count the records, so a sum and a count show one that is lost or doubled.
sub digest { my ($from) = @_; return "SELECT count(*), sum(version) FROM $from"; }
sub last_versions { my ($n) = @_; return "$n|" . $n * (2 * $produced - $n - 1) / 2; }

# Something happens in the middle of a batch of records.
sub survives
{
	my ($what, $happens) = @_;
	my $stream = peer_aside($brokers, "produce_json events $partitions $produced $batch $keys $rate");

	$node->poll_query_until('postgres', "SELECT max(version) > $produced FROM ONLY plain") or die "no record arrives before $what\n";
	apply_changes();
	sleep rand 1;
	$happens->();
	apply_changes();
	is($stream->(), q{}, "$what: the brokers have the records");
	$produced += $batch;
	is(sql(digest('plain') . ';' . digest('keyed')), last_versions($produced) . "\n" . last_versions($keys), "$what: a query has each record at once");
	becomes(digest("ONLY $_"), last_versions($_ eq 'plain' ? $produced : $keys), "$what: $_ has stored each record once") for @tables;
	apply_changes();
	is(sql("SELECT count(*) FROM ((TABLE ONLY $_ EXCEPT ALL TABLE ${_}_copy) UNION ALL (TABLE ${_}_copy EXCEPT ALL TABLE ONLY $_)) d"), 0,
		"$what: the consumer's copy equals $_") for @tables;
	return;
}

sub kill_follower
{
	my $logged = -s $node->logfile;

	kill 'KILL', sql(q{SELECT pid FROM pg_stat_activity WHERE backend_type = 'bifang feed'}) || die "there is no follower\n";
	return $node->wait_for_log(qr/ready to accept connections/, $logged);
}

# The standby has stopped receiving, so it lacks the primary's last ingests and reads of the consumers.
sub fail_over
{
	my ($standby) = @_;

	$standby->append_conf('postgresql.conf', q{primary_conninfo = ''});
	$standby->reload;
	sleep 1;
	apply_changes();
	$node->stop('immediate');
	$node = $standby;
	return $node->promote;
}

survives('a quiet run', sub { });
survives('kill -9 of the follower', \&kill_follower) for 1, 2;
survives('a leader that shuts down', sub { stop_broker(2, 'TERM') });
survives('its return', sub { start_broker(2) });
survives('kill -9 of the server', sub { crash($node) }) for 1, 2;
survives('kill -9 of a leader', sub { stop_broker(3, 'KILL'); start_broker(3) });

my $standby = PostgreSQL::Test::Cluster->new('second');
$node->backup('second');
$standby->init_from_backup($node, 'second', has_streaming => 1);
$standby->start;
$node->wait_for_catchup($standby);
survives('a failover', sub { fail_over($standby) });
survives('the time after it', sub { });

my $now = sql('SELECT now()');
becomes("SELECT count(*) FROM bifang.feeds WHERE verified_at > '$now'", 3, 'each table is reconciled with the topic');
becomes(q{SELECT string_agg(concat_ws(' ', table_name, alert, problem, failing), '; ') IS NULL FROM bifang.lag WHERE alert IS NOT NULL}, 't', 'no alert is left');
my $offsets = sql(q{SELECT array_to_string(offsets, ',') FROM bifang.feeds WHERE foreign_table = 'plain'::regclass});
eventually('the group has the offsets', sub { peer("committed lake events $partitions") eq $offsets });
pass('the consumer group has the offsets');
$node->stop;
done_testing();

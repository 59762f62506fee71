# A load has what a SELECT sees, also while a mirror's source or a feed's brokers are down.
use strict;
use warnings;
use Test::More;
use Lake;
use Mirrors qw(source_of await_following);
use Peer;

my $brokers = start_peer();
my $node = new_lake('outages', fsync => 'off', 'bifang.worker' => 'on', 'bifang.worker_naptime' => 1, 'bifang.worker_launch_interval' => 1);
my ($source, $arguments) = source_of($node, 'remote', fsync => 'off');
my @frozen;

END { kill 'CONT', @frozen; }
sub sql { return $node->safe_psql('postgres', $_[0]) }
sub insert { return $source->safe_psql('postgres', "INSERT INTO shop.orders VALUES ($_[0])") }

# The number of rows on main after the flush for a reader's load, or the error.
sub loaded_rows
{
	my ($schema, $table) = @_;
	my (undef, undef, $error) = $node->psql('postgres', qq{SET ROLE reader; SET statement_timeout = '150s';
		CALL bifang.rest_flush('lake', '{"namespace": ["$schema"], "table": "$table", "waitMs": 150000}')});

	return $error || sql("SET bifang.ref = 'main'; SELECT count(*) FROM ONLY $schema.$table");
}

$source->safe_psql('postgres', 'SET ROLE app; CREATE TABLE shop.orders (id int PRIMARY KEY)');
sql("CREATE ROLE reader IN ROLE pg_read_all_data; ALTER SERVER app OPTIONS (ADD timeout '600'); SELECT bifang.mirror_schema($arguments)");
insert(1);
await_following($node, $source);
insert(2);
is(loaded_rows(copy => 'orders'), 2, 'a load catches up with a source that answers');

insert(3);
await_following($node, $source);
@frozen = split q{ }, $source->safe_psql('postgres', q{SELECT split_part(pg_read_file('postmaster.pid'), E'\n', 1); SELECT pid FROM pg_stat_activity WHERE usename = 'app'});
kill 'STOP', @frozen;
is(loaded_rows(copy => 'orders'), 3, 'it has the applied rows while the source hangs');
kill 'CONT', splice @frozen;
insert(4);
is(loaded_rows(copy => 'orders'), 4, 'and catches up again afterwards');
insert(5);
await_following($node, $source);
$source->stop('immediate');
is(loaded_rows(copy => 'orders'), 5, 'it has them while the source is down');

peer('create fed 1');
sql(qq{CREATE SERVER k FOREIGN DATA WRAPPER bifang_fdw OPTIONS (format 'kafka', brokers '$brokers', broker_timeout '170');
	CREATE SERVER gone FOREIGN DATA WRAPPER bifang_fdw OPTIONS (format 'kafka', brokers '127.0.0.1:@{[ $source->port ]}', broker_timeout '1');
	CREATE FOREIGN TABLE fed (id int) SERVER lake OPTIONS (worker 'off'); CREATE FOREIGN TABLE raw (value bytea) SERVER k OPTIONS (topic 'fed');
	CREATE FOREIGN TABLE silent () INHERITS (fed) SERVER gone OPTIONS (topic 'other', feeds_parent 'true', value 'json');
	CREATE FOREIGN TABLE sound () INHERITS (fed) SERVER k OPTIONS (topic 'fed', feeds_parent 'true', value 'json');
	INSERT INTO raw VALUES ('{"id": 7}'); INSERT INTO fed VALUES (8)});
like(loaded_rows(public => 'fed'), qr/ERROR/x, 'without its brokers, a fed table fails as its SELECT does');
sql(q{ALTER FOREIGN TABLE silent OPTIONS (ADD brokers_down 'warn')});
is(loaded_rows(public => 'fed'), 2, "with brokers_down 'warn', it has its rows and those of its other feed");
done_testing();

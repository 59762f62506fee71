# The requests of a worker's flush: they are few, they overlap, no writer waits for them, and the commit does.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Pause qw(pause_at await_request resume kill_worker);
use StorePeer qw(start_store store_script store_requests);

my $url = start_store();
my $node = new_lake('requests', fsync => 'off', autovacuum => 'off', client_min_messages => 'error', restart_after_crash => 'on',
	'bifang.worker_naptime' => '1s', 'bifang.worker_garbage_interval' => '1d', 'bifang.store_repeat_delay' => 0);

sub sql { my ($sql) = @_; return $node->safe_psql('postgres', $sql); }
sub on_main { my ($query) = @_; return sql("SET bifang.ref = 'main'; $query"); }
sub flushes { my ($table) = @_; return "SELECT count(*) FROM bifang.jobs WHERE table_name = '$table' AND kind = 'optimize' AND error IS NULL"; }

# The methods of the requests with which the worker flushes the statement's rows.
sub flush_of
{
	my ($table, $statement, @script) = @_;
	my $before = sql(flushes($table));

	sql("ALTER FOREIGN TABLE $table OPTIONS (SET worker 'off'); $statement");
	store_requests();
	store_script(@script);
	sql("ALTER FOREIGN TABLE $table OPTIONS (SET worker 'on')");
	$node->poll_query_until('postgres', 'SELECT (' . flushes($table) . ") > $before") or die "no flush of $table\n";
	return join q{ }, sort map { (split q{ })[0] } grep { m{/$table\b}x } store_requests();
}

sql(qq{CREATE SERVER s3 FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse 's3://lake/w', s3_endpoint '$url', store_timeout '600');
	CREATE USER MAPPING FOR PUBLIC SERVER s3 OPTIONS (s3_access_key_id 'key', s3_secret_access_key 'secret');
	CREATE FOREIGN TABLE small (v int) SERVER s3 OPTIONS (freshness '1', worker 'on');
	CREATE FOREIGN TABLE keyed (id int, n int) SERVER s3
		OPTIONS (freshness '1', worker 'on', primary_key 'id', on_conflict 'update', partition_by 'bucket(32, id)');
	SELECT bifang.remove_garbage()});
start_worker($node);

# The store answers these uploads together, so uploads in series would never end.
flush_of('small', 'INSERT INTO small VALUES (1)');
flush_of('keyed', 'INSERT INTO keyed VALUES (1, 0)');
is(flush_of('small', 'INSERT INTO small VALUES (2)', 'on 5 ^PUT gather'), 'GET PUT PUT PUT PUT PUT PUT', 'a small flush reads the marker, sends five files at once, and then the metadata');
is(flush_of('keyed', 'INSERT INTO keyed SELECT i, 0 FROM generate_series(2, 2000) i', 'on 36 ^PUT gather'), 'GET' . ' PUT' x 37, 'and all of 32 partitions');
like(flush_of('keyed', 'UPDATE keyed SET n = 1 WHERE id % 10 = 0', 'on 60 ^PUT.*/data/ gather'), qr/^(?:GET[ ])+PUT(?:[ ]PUT){59,}$/x, 'also with their delete files');

pause_at('^PUT.*metadata[.]json');
sql('INSERT INTO keyed VALUES (1, 5)');
await_request('^PUT.*metadata[.]json');
sql('INSERT INTO keyed VALUES (1, 7), (2, 7)');
is(on_main('SELECT sum(n) FROM keyed'), 200, 'an upsert passes a flush that waits for its last upload, which others do not see yet');
resume($url);
ok($node->poll_query_until('postgres', q{SET bifang.ref = 'main'; SELECT count(*), sum(n) FROM keyed}, "SET\n2000|214"), 'and follows its row');

store_script('on 1000 ^PUT.*/small/data/ status 403 AccessDenied');
sql('INSERT INTO small VALUES (3)');
ok($node->poll_query_until('postgres', q{SELECT count(*) > 0 FROM bifang.jobs WHERE table_name = 'small' AND error ~ 'AccessDenied'}), 'a refused upload fails the flush');
is(on_main('SELECT sum(v) FROM small'), 3, 'which commits nothing');

my $directory = sql(q{SELECT split_part(metadata_location, '/metadata/', 1) FROM bifang.iceberg_tables WHERE table_name = 'small'});
sql("ALTER FOREIGN TABLE small OPTIONS (SET worker 'off'); CREATE FOREIGN TABLE listed (v int) SERVER s3 OPTIONS (location '$directory')");
store_script('clear', 'on 1 ^PUT.*/small/data/ hang');
store_requests();
sql(q{ALTER FOREIGN TABLE small OPTIONS (SET worker 'on')});
await_request('^PUT.*/small/data/');
is(on_main('SELECT sum(v) FROM small') . on_main('SELECT sum(v) FROM listed'), '33', 'nor does one whose rows are on their way, also for a reader that lists the directory');
kill_worker($node, 'small');
is(sql('SELECT sum(v) FROM small'), 6, 'kill -9 loses none of them');

$node->append_conf('postgresql.conf', 'bifang.enable_background_uploads = off');
$node->reload;
sql(q{SELECT bifang.flush('small')});
start_worker($node);
like(flush_of('small', 'INSERT INTO small VALUES (4)'), qr/DELETE/x, 'without the setting, intermediate metadata is uploaded');
is(on_main('SELECT sum(v) FROM small') . sql(q{SELECT * FROM bifang.check('small'); SELECT * FROM bifang.check('keyed')}), 10, 'the tables are whole');

$node->stop;
done_testing();

# A worker's compaction is held at one of its reads, while its table is changed, flushed and swept.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Pause qw(pause_at await_request resume kill_worker);
use RestCatalog;
use StorePeer qw(start_store store_script store_requests);

my $url = start_store();
my $catalog = RestCatalog->new('s3://lake/rest');
my $node = new_lake('compaction', fsync => 'off', autovacuum => 'off', client_min_messages => 'error', restart_after_crash => 'on',
	max_prepared_transactions => 1, 'bifang.worker_naptime' => '1s', 'bifang.worker_compact_age' => 0, 'bifang.garbage_grace' => 0,
	'bifang.worker_garbage_interval' => '1d', 'bifang.store_repeat_delay' => 0, 'bifang.enable_store_cache' => 'off');

sub sql { my ($sql) = @_; return $node->safe_psql('postgres', $sql); }
sub both { my ($table, $sql) = @_; return join q{;}, map { $sql =~ s/%t/$_/grx } $table, "${table}_twin"; }
sub compactions { my ($table) = @_; return "FROM bifang.jobs WHERE table_name = '$table' AND kind = 'compact'"; }

sub wrong
{
	my ($table, $ref) = @_;
	return sql(($ref ? "SET bifang.ref = '$ref';" : q{}) . "(TABLE $table EXCEPT ALL TABLE ${table}_twin) UNION ALL (TABLE ${table}_twin EXCEPT ALL TABLE $table) LIMIT 5;"
		. "RESET bifang.ref; SELECT * FROM bifang.check('$table')");
}

# Four files of 200 rows, of which the first has a delete file. Returns the last, which no statement reads.
sub fill
{
	my ($table, $options, $setup, $server) = @_;

	$server //= 's3';
	sql("CREATE FOREIGN TABLE $table (id int, n int) SERVER $server OPTIONS (worker 'off', freshness '3600' $options); CREATE TABLE ${table}_twin (id int, n int); $setup;"
		. join(q{}, map { both($table, "INSERT INTO %t SELECT i, i * 7 % 11 FROM generate_series($_ * 200, $_ * 200 + 199) i") . ";SELECT bifang.flush('$table');" } 0 .. 3));
	my ($held) = map { m{^PUT[ ](\S+/data/\S+)}x } reverse store_requests();
	sql(both($table, 'DELETE FROM %t WHERE id < 10') . ";SELECT bifang.flush('$table')");
	return $held;
}

sub begin_compaction
{
	my ($table, @rest) = @_;
	my $held = fill($table, @rest);

	pause_at("^GET.$held");
	sql("ALTER FOREIGN TABLE $table OPTIONS (SET worker 'on')");
	await_request("^GET.$held");
	return;
}

sub end_compaction
{
	my ($table) = @_;

	$node->poll_query_until('postgres', 'SELECT count(*) > 0 ' . compactions($table)) or die "no compaction of $table\n";
	return sql('SELECT rows, error ' . compactions($table) . ' ORDER BY started_at LIMIT 1');
}

sql(qq{CREATE SERVER s3 FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse 's3://lake/w', s3_endpoint '$url', store_timeout '600');
	CREATE USER MAPPING FOR PUBLIC SERVER s3 OPTIONS (s3_access_key_id 'key', s3_secret_access_key 'secret')});
start_worker($node);

for my $case ([ 'plain', q{}, q{} ], [ 'sorted', q{, primary_key 'id'}, q{SELECT bifang.set_property('sorted', 'format-version', '3'), bifang.set_sort_order('sorted', 'n')} ])
{
	my $table = $case->[0];

	begin_compaction(@{$case});
	sql(both($table, 'UPDATE %t SET n = -1 WHERE id < 500 AND id % 3 = 0') . ";SELECT bifang.flush('$table');"
		. both($table, 'DELETE FROM %t WHERE id BETWEEN 190 AND 270') . q{;} . both($table, 'DELETE FROM %t WHERE id BETWEEN 200 AND 399') . ";SELECT bifang.flush('$table');"
		. both($table, 'UPDATE %t SET n = -2 WHERE id < 500 AND id % 5 = 0'));
	sql('BEGIN;' . both($table, 'DELETE FROM %t WHERE id = 499') . q{;PREPARE TRANSACTION 'open';} . 'SELECT bifang.remove_garbage();' x 3);
	resume($url);
	is(end_compaction($table), '790|', "$table: the compaction commits what it has read, after flushes and sweeps of its table");
	sql("COMMIT PREPARED 'open'; ALTER FOREIGN TABLE $table OPTIONS (SET worker 'off')");
	is(wrong($table), q{}, "$table: published, pending and uncommitted changes have followed their rows");
	sql(both($table, 'UPDATE %t SET n = n + 1 WHERE id IN (11, 300, 700)') . ";SELECT bifang.flush('$table')");
	is(wrong($table, 'main'), q{}, "$table: other engines see the same");
}

begin_compaction('fed', q{}, q{ALTER FOREIGN TABLE fed ADD change text OPTIONS (meta 'change')});
my $since = q{SET bifang.changes_since = '} . sql(q{SELECT bifang.position('fed')}) . q{';};
sql(q{DELETE FROM fed WHERE id = 450; SELECT bifang.flush('fed'); DELETE FROM fed WHERE id BETWEEN 400 AND 599});
resume($url);
is(end_compaction('fed') . sql($since . q{SELECT count(*) FROM fed WHERE change = 'delete'}), '790|200', 'the change feed has a row once that left before its whole file');
sql(q{ALTER FOREIGN TABLE fed OPTIONS (SET worker 'off')});

# Another database is the other engine. It appends when the compaction has last asked the catalog, which makes the delivery replay it.
my $outside = qq{CREATE SERVER rest FOREIGN DATA WRAPPER bifang_fdw OPTIONS (catalog 'rest', catalog_uri '${\ $catalog->url }', s3_endpoint '$url', store_timeout '600');
	CREATE USER MAPPING FOR PUBLIC SERVER rest OPTIONS (s3_access_key_id 'key', s3_secret_access_key 'secret');};
sub theirs { my ($sql) = @_; return $node->safe_psql('other', $sql); }
sql("CREATE DATABASE other; $outside");
theirs("CREATE EXTENSION bifang_fdw; $outside");
begin_compaction('shared', q{}, q{}, 'rest');
sql(both('shared', 'UPDATE %t SET n = -1 WHERE id < 500 AND id % 3 = 0') . q{;SELECT bifang.flush('shared'); DELETE FROM shared_twin WHERE id = 100});
theirs(q{CREATE FOREIGN TABLE shared (id int, n int) SERVER rest OPTIONS (table 'shared'); DELETE FROM shared WHERE id = 100; SELECT bifang.flush('shared')});
pause_at('^PUT.*/rest/.*-m3[.]avro');
resume($url);
await_request('^PUT.*/rest/.*-m3[.]avro');
theirs(q{INSERT INTO shared VALUES (-1, 0); SELECT bifang.flush('shared')});
resume($url);
is(end_compaction('shared'), '790|', 'a table of an outside catalog is flushed beside its compaction too');
sql(q{ALTER FOREIGN TABLE shared OPTIONS (SET worker 'off'); SELECT bifang.sync('shared'); INSERT INTO shared_twin VALUES (-1, 0)});
is(theirs('SELECT * FROM shared ORDER BY id'), sql('SELECT * FROM shared_twin ORDER BY id'), 'the other engine has the changes of both');
is(join(q{ }, @{ $catalog->metadata('shared')->{snapshots}[-1]{summary} }{qw(operation total-data-files total-position-deletes)}), 'replace 3 164',
	'and the compaction, with the deletes that came meanwhile');

fill('swept', q{}, q{});
pause_at('^PUT.*/swept/data/');
sql(q{ALTER FOREIGN TABLE swept OPTIONS (SET worker 'on')});
await_request('^PUT.*/swept/data/');
sql('SELECT bifang.remove_garbage();' x 3);
resume($url);
is(end_compaction('swept') . wrong('swept', 'main'), '790|', 'garbage removal spares a file that is stored but not committed');

begin_compaction('rewritten', q{}, q{});
sql(q{SELECT bifang.set_property('rewritten', 'write.target-file-size-bytes', '1'); BEGIN;} . both('rewritten', 'DELETE FROM %t WHERE id < 20')
	. q{; COMMIT; SELECT bifang.optimize('rewritten')});
resume($url);
sql(q{ALTER FOREIGN TABLE rewritten OPTIONS (SET worker 'off')});
is(wrong('rewritten', 'main') . sql('SELECT count(*), count(error) ' . compactions('rewritten')), '1|0', 'it gives way if another has rewritten an input');

begin_compaction('killed', q{, primary_key 'id'}, q{});
sql(both('killed', 'DELETE FROM %t WHERE id < 500 AND id % 5 < 3') . q{;SELECT bifang.flush('killed')});
store_script('on 1 ^PUT.*/killed/.*metadata[.]json hang');
resume($url);
await_request('^PUT.*/killed/.*metadata[.]json');
kill_worker($node, 'killed');
is(wrong('killed', 'main'), q{}, 'kill -9 before its commit changes nothing');
sql(q{ALTER FOREIGN TABLE killed OPTIONS (SET worker 'off'); SELECT bifang.optimize('killed');} . 'SELECT bifang.remove_garbage();' x 3);
is(wrong('killed', 'main'), q{}, 'and the table is compacted and swept afterwards');

# The store answers none of the five reads before the last.
$node->append_conf('postgresql.conf', 'bifang.enable_concurrent_compaction = off');
$node->reload;
fill('locked', q{}, q{});
start_worker($node);
store_script('on 5 ^GET.*/locked/data/ gather');
sql(q{ALTER FOREIGN TABLE locked OPTIONS (SET worker 'on')});
is(end_compaction('locked') . wrong('locked', 'main'), '790|', 'it works under the lock too, and reads its inputs at once');
sql(q{SELECT bifang.set_partitioning('locked', 'n'); SELECT bifang.optimize('locked', rewrite => 'partitioning')});
is(wrong('locked', 'main'), q{}, 'files in a store are repartitioned');

$node->stop;
done_testing();

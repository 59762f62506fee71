# Following deletes through a compaction: what it reads, values of every kind, and the built-in catalog.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Outside;
use RestCatalog;
use StorePeer qw(start_store store_requests);

my $store = start_store();
my $peer = RestCatalog->new('s3://lake/wh');
my $node = start_outside("catalog 'rest', catalog_uri '${\ $peer->url }', lake_maintenance 'true', s3_endpoint '$store', catalog_delegation 'false'",
	q{s3_access_key_id 'key', s3_secret_access_key 'secret'}, fsync => 'off', 'bifang.store_cache' => 0);
my $flush = q{SELECT bifang.flush('t');};

sub compact { return theirs("SELECT bifang.optimize('$_[0]', rewrite => 'all')"); }

# A round that only forgets empty partitions expires nothing.
sub expire
{
	my ($table) = @_;

	theirs("SET bifang.garbage_grace = 0; SELECT bifang.expire('$table', '0'); SELECT bifang.remove_garbage(); SELECT bifang.remove_garbage()") for 1, 2;
	@{ $peer->metadata($table)->{snapshots} } == 1 or die "snapshots of $table are left\n";
	return;
}

# How many bytes of the file were read since the last call.
sub bytes_read
{
	my ($path, $size) = @_;
	my $name = $path =~ s{.*/}{}rx;
	my $sum = 0;

	for my $request (grep { /^GET\ \S*\Q$name\E/x } store_requests())
	{
		my ($first, $last) = $request =~ /bytes=(\d*)-(\d*)/x;
		$sum += !defined $first ? $size : $first eq q{} ? $last : ($last || $size - 1) - $first + 1;
	}
	return $sum;
}

# ---- on a store ----

ours(join q{}, map { both("INSERT INTO %s SELECT g, md5(g::text) FROM generate_series($_, $_ + 19999) g") . $flush } 0, 20_000);
ours(join q{}, map { both("DELETE FROM %s WHERE i %% 40 = 0 AND i / 4000 = $_") } 0 .. 9);
compact('t');
expire('t');
my ($file, $size) = split /[|]/x, theirs(q{SELECT file, bytes FROM bifang.files('t')});
store_requests();
ours('SELECT FROM t WHERE i < 0');
my $once = bytes_read($file, $size);
ok($once > $size / 2 && $once < 1.5 * $size, "following 1,000 deletes reads the new file once: $once of $size bytes");
ours('SELECT FROM t WHERE i < 0');
ours($flush);
is(bytes_read($file, $size), 0, '... and another session and the flush read none of it');
agrees('... and the deletes are published', 1);

$peer->faults('^POST => refuse 403');
said(both(q{UPDATE %s SET s = 'late' WHERE i = 1}) . $flush);
compact('t');
agrees('a query writes the undelivered deletes of a table in a store to a local file');
ours(q{SELECT bifang.sync('t')});
agrees('... and delivery writes them to the store', 1);

ours(q{CREATE FOREIGN TABLE k (i int, s text) SERVER cat OPTIONS (primary_key 'i', on_conflict 'update');
	INSERT INTO k SELECT g, 'row' FROM generate_series(1, 100) g; SELECT bifang.flush('k'); INSERT INTO k VALUES (1, 'first')});
store_requests();
ours(q{INSERT INTO k VALUES (2, 'second')});
is(scalar(grep { /[.]parquet/x } store_requests()), 0, 'an upsert reads no data file for its marks');

# Too many rows for marks. Only the partition 0 is deleted.
ours(q{CREATE FOREIGN TABLE w (p int, i int) SERVER cat OPTIONS (partition_by 'p', direct_load 'false');}
	. q{INSERT INTO w SELECT (g % 1000 = 0)::int, g FROM generate_series(1, 60000) g; SELECT bifang.flush('w');} x 2);
theirs('IMPORT FOREIGN SCHEMA public LIMIT TO (w) FROM SERVER cat INTO public');
for my $case ([ 'DELETE FROM w WHERE p = 0', 120 ], [ q{INSERT INTO w SELECT 2, generate_series(1, 120000); SELECT bifang.flush('w'); TRUNCATE w}, 0 ])
{
	$peer->faults('^POST => refuse 403') if $case->[1] > 0;
	said($case->[0] . ($case->[1] > 0 ? q{; SELECT bifang.flush('w')} : q{}));
	compact('w');
	compact('w');
	store_requests();
	is(ours('SELECT count(*) FROM w WHERE p <> 1') . scalar(grep { /[.]parquet/x } store_requests()), '00', "whole files follow unread: $case->[0]");
	ours(q{SELECT bifang.sync('w'); SELECT bifang.flush('w')});
	is(theirs('SELECT count(*) FROM w'), $case->[1], '... and are published');
}

# ---- values ----

my $columns = 'i int, f real, n numeric(9, 2), d date, a text[], p pair, b bytea, j jsonb';
my $create = "CREATE TYPE pair AS (x int, y text); CREATE FOREIGN TABLE v ($columns) SERVER cat OPTIONS (managed 'true', partition_by 'd');";
ours($create . q{INSERT INTO v VALUES (1, 'NaN', 1.5, '2020-01-01', '{a,b}', '(1,x)', '\x00', '{"a": 1}'), (1, 'NaN', 1.5, '2020-01-01', '{b,a}', '(1,x)', '\x00', '{"a": 1}'),
	(NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL), (NULL, NULL, NULL, NULL, '{}', NULL, NULL, NULL), (NULL, NULL, NULL, NULL, NULL, '(,)', NULL, NULL);
	SELECT bifang.flush('v');
	DELETE FROM v WHERE a = '{b,a}' OR a = '{}' OR p::text = '(,)';
	ALTER FOREIGN TABLE v ALTER i TYPE bigint, ALTER f TYPE float8, ALTER n TYPE numeric(20, 2), ADD later int});
theirs('IMPORT FOREIGN SCHEMA public LIMIT TO (v) FROM SERVER cat INTO public');
compact('v');
expire('v');
my $kept = q{SELECT string_agg(format('%s/%s', a, p), ' ' ORDER BY a) FROM v};
is(ours($kept), '{a,b}/(1,x) /', 'marks tell similar rows apart, and outlast promoted and added columns');
ours(q{SELECT bifang.flush('v'); DELETE FROM v WHERE i = 1; ALTER FOREIGN TABLE v DROP b});
theirs('DROP FOREIGN TABLE v; IMPORT FOREIGN SCHEMA public LIMIT TO (v) FROM SERVER cat INTO public');
compact('v');
expire('v');
is(ours($kept), '/', 'marks are renewed when a column is dropped');
ours(q{SELECT bifang.flush('v'); DELETE FROM v});
my $schema = $peer->metadata('v')->{schemas}[-1];
$peer->update('v', { action => 'add-schema', schema => { %{$schema}, 'schema-id' => 99, fields => [ grep { $_->{name} ne 'j' } @{ $schema->{fields} } ] } },
	{ action => 'set-current-schema', 'schema-id' => 99 });
my $forget = q{BEGIN; SET LOCAL bifang.create_on_ddl = off; ALTER FOREIGN TABLE v DROP j; COMMIT};
theirs($forget);
compact('v');
ours($forget);
is(ours('SELECT count(*) FROM v'), 0, 'after another engine has dropped one, the old file gives new marks');
expire('v');
like(said('SELECT FROM v'), qr/conflicts\ with\ its\ catalog/x, '... and without that file the table stops, so the row does not come back');

# ---- the built-in catalog, which the other database writes to as Spark's JdbcCatalog does ----

my $warehouse = PostgreSQL::Test::Utils::tempdir();
ours(qq{CREATE ROLE engine SUPERUSER LOGIN; ALTER ROLE engine SET search_path = bifang; TRUNCATE twin; DROP FOREIGN TABLE t;
	CREATE SERVER own FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse '$warehouse');
	CREATE FOREIGN TABLE t (i int, s text) SERVER own OPTIONS (primary_key 'i', on_conflict 'update');}
	. join q{}, map { both("INSERT INTO %s SELECT g, 'row' FROM generate_series($_) g") . $flush } '1, 10', '11, 20', '21, 21');
theirs(qq{DROP FOREIGN TABLE t; CREATE SERVER jdbc FOREIGN DATA WRAPPER bifang_fdw OPTIONS (catalog 'sql', catalog_name 'own', lake_maintenance 'true',
		catalog_host '${\ $node->host }', catalog_port '${\ $node->port }', catalog_dbname 'postgres', catalog_warehouse '$warehouse');
	CREATE USER MAPPING FOR postgres SERVER jdbc OPTIONS (user 'engine'); IMPORT FOREIGN SCHEMA public LIMIT TO (t) FROM SERVER jdbc INTO public});
ours(both(q{UPDATE %s SET s = 'new' WHERE i = 1}) . both('DELETE FROM %s WHERE i IN (2, 3, 21)'));
theirs("DELETE FROM t WHERE i = 3; $flush");
compact('t');
agrees('the built-in catalog takes a delete of the same row, and a compaction');
ours(both(q{INSERT INTO %s VALUES (2, 'back')}) . both('DELETE FROM %s WHERE i = 4'));
theirs("DELETE FROM t WHERE i = 4; SELECT bifang.optimize('t', rewrite => 'all')");
agrees('... and a second one');
ours($flush);
agrees('... and the deletes are published', 1);
ours(both('TRUNCATE %s'));
compact('t');
ours(both(q{INSERT INTO %s VALUES (5, 'again')}));
agrees('it takes a compaction of truncated files');
ours($flush);
agrees('... which are gone after the next flush', 1);
ours(both(q{UPDATE %s SET s = 'ours' WHERE i = 5}));
like(($node->psql('other', "UPDATE t SET s = 'theirs' WHERE i = 5; $flush"))[2], qr/conflicts\ with\ deletes\ that\ are\ not\ in\ the\ lake/x,
	'it refuses an update of a row that was updated here');
agrees('... and keeps ours');

done_testing();

# A warehouse in the test store, which has no rename and no directories: a table's whole life, whose credentials count, which places
# may be named, and URIs in place of paths.
use strict;
use warnings;
use File::Find;
use PostgreSQL::Test::Cluster;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

my $buckets = lakes_in_store();
my $data = $ENV{BIFANG_TEST_DATA};
my $node = new_lake('one', fsync => 'off', 'bifang.garbage_grace' => 0);
my $same = '0 lost, 0 invented; 0 lost, 0 invented';

sub sql { return $node->safe_psql('postgres', $_[0]); }
sub failure { return (outcome($node, $_[0]))[2]; }
sub both { return join '', map { sprintf($_[0], $_) . ';' } 't', 'twin'; }
sub put { return both("INSERT INTO %s SELECT g %% 7, g, g / 8.0, repeat('event ', 8) || g %% 10, '2020-01-01' FROM generate_series($_[0], $_[1]) g"); }

# The keys below a prefix.
sub objects
{
	my ($prefix) = @_;
	my @keys;

	find(sub { push @keys, $File::Find::name =~ s{^\Q$buckets/$prefix\E/}{}r if -f }, "$buckets/$prefix") if -d "$buckets/$prefix";
	return join ' ', sort @keys;
}

sub collect_garbage { return sql('SELECT txid_current(); SELECT bifang.remove_garbage();' x 3); }

# A table's life -------------------------------------------------------------------------------------------------------

sql('SET bifang.log_compression = none;' . put(1, 20000) . q{INSERT INTO p SELECT g, g FROM generate_series(1, 25) g; INSERT INTO ptwin SELECT g, g FROM generate_series(1, 25) g;
	SELECT bifang.roll('t'); SELECT bifang.offload('t'); SELECT bifang.commit('t')});
is(differences($node), $same, 'offloaded rows are read from the store');
my $offloaded = sql("SELECT offload_path FROM bifang.ledger WHERE offload_path IS NOT NULL");
like($offloaded, qr{^bifang-test://lake/one/public/t/_offload/\d+-\d+\.bfo$}, 'the ledger names an object');
cmp_ok(sql("SELECT bytes FROM bifang.offload_file('$offloaded')"), '<', 20000 * 20, 'its rows of 70 bytes are compressed');
sql(both('DELETE FROM %s WHERE i %% 11 = 0') . "SELECT bifang.commit('t'); SELECT bifang.optimize('t'); SELECT bifang.commit('p'); SELECT bifang.optimize('p');"
	. both('UPDATE %s SET w = -1 WHERE i %% 13 = 0') . put(20001, 20100) . "SELECT bifang.commit('t'); ALTER FOREIGN TABLE p ADD x int; ALTER TABLE ptwin ADD x int");
is(differences($node), $same, 'Parquet, delete files and live rows');
like(sql("EXPLAIN (ANALYZE, COSTS OFF) SELECT sum(i) FROM t"), qr/Store: requests=\d+ bytes=\d+/, 'EXPLAIN counts the requests');
is(sql("SET bifang.store_prefetch = 0; SELECT sum(i), count(s) FROM t WHERE i > 5"), sql('SELECT sum(i), count(s) FROM twin WHERE i > 5'), 'without prefetching');
is(sql("SET parallel_setup_cost = 0; SET parallel_tuple_cost = 0; SET min_parallel_table_scan_size = 0; SELECT sum(length(s || w)) FROM t"),
	sql('SELECT sum(length(s || w)) FROM twin'), 'in parallel');
sql("BEGIN; INSERT INTO t VALUES (0, 0); SELECT bifang.roll('t'); SELECT bifang.offload('t'); SELECT bifang.commit('t'); SELECT bifang.optimize('t'); ROLLBACK");
sql("SELECT bifang.roll('t'); SELECT bifang.offload('t'); SELECT bifang.commit('t'); SELECT bifang.optimize('t'); SELECT bifang.expire('t', '0'); SELECT bifang.expire('t', '0')");
collect_garbage();
is(differences($node), $same, 'after expiry and garbage removal');
is(troubles($node), '', 'check finds nothing');
is(objects('lake/one/public/t/_offload'), '', 'offload files are gone, also that of the aborted transaction');
is(scalar(split ' ', objects('lake/one/public/t/data')), sql("SELECT count(*) + sum(delete_files) FROM bifang.files('t')"),
	'and so are the data files that nothing names');

my $file = sql("SELECT file FROM bifang.files('p') LIMIT 1") =~ s{^bifang-test:/}{$buckets}r;
rename $file, "$file.away" or die "$file: $!";
like(sql("SELECT what FROM bifang.check('p')"), qr/^lost: "bifang-test:.*does not exist/, 'check finds a lost object');
like(failure('TABLE p'), qr/ERROR:  "bifang-test:.*does not exist/, 'and a query names it');
rename "$file.away", $file or die "$file: $!";

# Offload files in a place of their own ---------------------------------------------------------------------------------

sql(q{CREATE SERVER apart FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse 'bifang-test://lake/apart/', offload_location 'bifang-test://logs');
	CREATE FOREIGN TABLE a (i int) SERVER apart; INSERT INTO a VALUES (1), (2); SELECT bifang.roll('a'); SELECT bifang.offload('a'); SELECT bifang.commit('a')});
like(objects('logs'), qr{^public/a-\w+/_offload/[\d-]+\.bfo public/a-\w+/_table$}, 'offload_location has the offload file and a marker');
unlike(objects('lake/apart'), qr/\.bfo/, 'the table has none');

# Recovery --------------------------------------------------------------------------------------------------------------

sql(put(30001, 30010) . 'SET client_min_messages = warning; DROP EXTENSION bifang_fdw CASCADE; CREATE EXTENSION bifang_fdw;' . q{
	CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse 'bifang-test://lake/one');
	CREATE SERVER apart FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse 'bifang-test://lake/apart', offload_location 'bifang-test://logs')});
is(sql('SELECT count(*) FROM bifang.leftovers() WHERE path LIKE $$bifang-test:%$$'), 3, 'leftovers() lists the tables of the dropped catalog');
is(sql("SELECT string_agg(table_name || coalesce(problem, ''), ' ' ORDER BY table_name) FROM (SELECT * FROM bifang.recover('lake') UNION ALL SELECT * FROM bifang.recover('apart')) r"),
	'a p t', 'recover() finds them');
sql('SELECT bifang.adopt(); IMPORT FOREIGN SCHEMA public FROM SERVER lake INTO public; IMPORT FOREIGN SCHEMA public FROM SERVER apart INTO public');
is(differences($node), $same, 'with all rows');
is(sql('SELECT sum(i) FROM a'), 3, 'also those in offload_location');
sql("DROP FOREIGN TABLE a; SELECT bifang.drop_table('apart', 'public', 'a', purge => true)");
collect_garbage();
is(objects('logs') . objects('lake/apart'), '', 'a purged table leaves no object');
is(sql('SELECT count(*) FROM bifang.garbage'), 0, 'and no queued row');

# Credentials -----------------------------------------------------------------------------------------------------------

append_to_file("$buckets/locked.key", 'alice-key');
sql(q{CREATE ROLE alice; CREATE ROLE bob; GRANT ALL ON SCHEMA public TO alice;
	CREATE SERVER locked FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse 'bifang-test://locked/wh');
	GRANT USAGE ON FOREIGN SERVER locked TO alice, bob;
	CREATE USER MAPPING FOR alice SERVER locked OPTIONS (s3_access_key_id 'alice-key', s3_secret_access_key 'hunter2');
	CREATE USER MAPPING FOR bob SERVER locked OPTIONS (s3_access_key_id 'bob-key', s3_secret_access_key 'hunter2');
	SET ROLE alice; CREATE FOREIGN TABLE l (i int) SERVER locked; GRANT ALL ON l TO bob; CREATE VIEW lv AS TABLE l; GRANT SELECT ON lv TO bob});
sql("SET ROLE bob; INSERT INTO l VALUES (1), (2); RESET ROLE; SELECT bifang.commit('l'); SELECT bifang.optimize('l')");
is(failure('SELECT bifang.remove_garbage()'), '', "INSERT, maintenance and garbage removal use the owner's mapping");
my (undef, $out, $err) = outcome($node, 'SET ROLE alice; SELECT sum(i) FROM l; SET ROLE bob; SELECT sum(i) FROM lv; SELECT 1 + sum(i) FROM l');
is($out, "3\n3", 'a view reads with the mapping of its owner');
like($err, qr/ERROR:  "bifang-test:.*refuses the credentials/, 'what the session has cached for one role is not served to another');
sql(q{SET ROLE alice; CREATE FOREIGN TABLE keyed (id int, v text) SERVER locked OPTIONS (primary_key 'id'); GRANT SELECT ON keyed TO bob;
	INSERT INTO keyed SELECT g, md5(g::text) FROM generate_series(1, 50000) g; SELECT bifang.flush('keyed');
	INSERT INTO keyed VALUES (0, 'offloaded'); SELECT bifang.roll('keyed'); SELECT bifang.offload('keyed')});
for my $id (0, 49000)
{
	my $look_up = "SELECT id FROM keyed WHERE id = $id AND v <> '';";

	(undef, $out, $err) = outcome($node, "SET ROLE alice; $look_up $look_up SET ROLE bob; $look_up");
	like("$out\n$err", qr/\A$id\n$id\n.*ERROR:  "bifang-test:.*refuses the credentials/, "nor what the look-ups of key $id have cached");
}
unlike(sql('SET ROLE alice; EXPLAIN (ANALYZE, VERBOSE) TABLE l') . slurp_file($node->logfile) =~ s/^.*CREATE USER MAPPING.*$//mgr, qr/hunter2|-key/, 'no secret is in a plan or the log');
like(failure("SET ROLE alice; ALTER USER MAPPING FOR alice SERVER locked OPTIONS (ADD use_server_identity 'true')"),
	qr/permission denied for option "use_server_identity"/, "only superusers grant the server's identity");
like(failure("CREATE USER MAPPING FOR postgres SERVER locked OPTIONS (s3_access_key_id 'k')"), qr/needs option "s3_secret_access_key"/, 'half a key is refused');
like(failure("ALTER SERVER locked OPTIONS (ADD s3_url_style 'vhost')"), qr/It can be "path" or "virtual"/, 'so is a misspelt addressing style');
$err = failure("ALTER SERVER locked OPTIONS (SET warehouse 'bifang-test://key:hunter2\@locked/wh')");
ok($err =~ /Credentials belong in a user mapping/ && $err !~ /hunter2/, 'and a secret in a URI, without repeating it');

# URIs in place of paths ------------------------------------------------------------------------------------------------

sql(q{CREATE SERVER files FOREIGN DATA WRAPPER bifang_fdw OPTIONS (allowed_locations 'bifang-test://files, bifang-test://lake/one/public/t')});
sql("SELECT bifang.export_parquet('SELECT g AS i FROM generate_series(1, $_) g', 'bifang-test://files/tree/k=$_/c=a+b%3A/x.parquet')") for 1 .. 3;
like(failure("SELECT bifang.export_parquet('SELECT 1', 'bifang-test://files/tree/k=1/c=a+b%3A/x.parquet')"), qr/already exists/, 'an export replaces nothing unasked');
sql(q{CREATE FOREIGN TABLE tree () SERVER files OPTIONS (format 'parquet', location 'bifang-test://files/tree/');
	CREATE FOREIGN TABLE two (i int) SERVER files OPTIONS (format 'parquet', location 'bifang-test://files/tree/k=[12]/**/*.parquet')});
is(sql('SELECT sum(i), sum(k), min(c) FROM tree'), '10|14|a+b:', 'a Hive tree');
is(sql('SELECT sum(i) FROM two'), 4, 'a glob');
is(sql("SELECT sum(i) FROM bifang.read_parquet('bifang-test://files/tree/k=3') AS (i int)"), 6, 'read_parquet()');
is(sql(q{SELECT sum(i) FROM tree; SELECT bifang.export_parquet('SELECT 9 AS i', 'bifang-test://files/tree/k=1/c=a+b%3A/x.parquet', true); SELECT sum(i) FROM tree}),
	"10\n1\n18", 'a name that gets new content is read anew');
like(failure("SELECT * FROM bifang.parquet_schema('bifang-test://unknown/x.parquet')"), qr/no server is known to reach/, 'a function needs a server for its URI');
like(failure(q{CREATE FOREIGN TABLE no (i int) SERVER files OPTIONS (location 'bifang-test://lake/one/public/p'); TABLE no}), qr/not among the server's allowed_locations/,
	'a location must be allowed');
like(failure(q{CREATE FOREIGN TABLE up (i int) SERVER files OPTIONS (location 'bifang-test://lake/one/public/t/../p'); TABLE up}), qr/cannot have the components/, 'and cannot climb out');

system('cp', '-r', "$data/$_", "$buckets/files/$_") == 0 or die "cp $_" for qw(shop pulsar);
for my $source ([ 'shop', 'iceberg', 'shop/*' ], [ 'pulsar', 'pulsar', 'pulsar/made/objects' ])
{
	my ($name, $format, $path) = @$source;
	my %rows;

	for my $at ([ disk => $data ], [ store => 'bifang-test://files' ])
	{
		my $schema = "${name}_$at->[0]";

		sql("CREATE SCHEMA $schema; IMPORT FOREIGN SCHEMA x FROM SERVER files INTO $schema OPTIONS (format '$format', location '$at->[1]/$path')");
		$rows{ $at->[0] } = sql("SELECT format('SELECT %L, count(*), sum(hashtext(t::text)) FROM %s t', relname, oid::regclass) FROM pg_class
			WHERE relnamespace = '$schema'::regnamespace ORDER BY relname \\gexec");
	}
	like($rows{disk}, qr/\|[1-9]/, "$format has rows on disk");
	is($rows{store}, $rows{disk}, 'and the same in the store');
}

# What metadata may name ------------------------------------------------------------------------------------------------

sql("SELECT bifang.roll('t'); SELECT bifang.commit('t'); SELECT bifang.optimize('t')");
my $json = slurp_file(sql("SELECT metadata_location FROM bifang.iceberg_tables WHERE table_name = 't'") =~ s{^bifang-test:/}{$buckets}r);
sub forged
{
	my ($name, $text) = @_;

	mkdir $_ for "$buckets/files/$name", "$buckets/files/$name/metadata";
	append_to_file("$buckets/files/$name/metadata/v1.metadata.json", $text =~ s{("location": ?")[^"]*}{$1bifang-test://files/$name}r);
	return "location 'bifang-test://files/$name'";
}
my $elsewhere = forged('elsewhere', $json);
like(failure("CREATE FOREIGN TABLE e1 (i int) SERVER lake OPTIONS ($elsewhere); TABLE e1"), qr/is outside the table and the server's allowed locations/,
	'metadata cannot lead to another prefix');
is(sql("CREATE FOREIGN TABLE e2 (i int) SERVER files OPTIONS ($elsewhere); SELECT sum(i) FROM e2"), sql('SELECT sum(i) FROM twin'), 'unless the server allows that');
is(sql("CREATE FOREIGN TABLE e3 (i int) SERVER lake OPTIONS ($elsewhere, location_map 'bifang-test://lake/one=bifang-test://lake/one'); SELECT sum(i) FROM e3"),
	sql('SELECT sum(i) FROM twin'), 'or a map names it');
my $local = forged('local', $json =~ s{bifang-test://lake}{file://$buckets/lake}gr);
like(failure("CREATE FOREIGN TABLE e4 (i int) SERVER files OPTIONS ($local); TABLE e4"), qr/is outside the table/, 'and never to a local file');

sql("SELECT bifang.register_table('files', 'shop', 'orders', 'bifang-test://files/shop/orders'); CREATE SCHEMA shop; IMPORT FOREIGN SCHEMA shop FROM SERVER files INTO shop;"
	. hand_over('shop_store.orders', 'shop.orders'));
is(sql("INSERT INTO shop.orders SELECT * FROM shop.orders LIMIT 5; SELECT FROM bifang.commit('shop.orders'); SELECT FROM bifang.optimize('shop.orders'); SELECT count(*) - 5 FROM shop.orders") =~ s/\s//gr,
	sql('SELECT count(*) FROM shop_disk.orders'), 'a registered table is written');

my $committed = sql(q{SELECT metadata_location FROM bifang.iceberg_tables WHERE table_name = 'orders'});
like(failure(q{BEGIN; DELETE FROM shop.orders; SELECT bifang.flush('shop.orders'); ROLLBACK; SELECT bifang.drop_table('files', 'shop', 'orders');
	SELECT bifang.register_table('files', 'shop', 'orders', 'bifang-test://files/shop/orders')}), qr/WARNING.*rolled back.*\Q$committed\E/s, 'the file that a ROLLBACK has left is registered with a warning');

$node->stop;
done_testing();

# The files of an embedded warehouse are rows, and its directory is a cache. Copies of the database need no step of ours.
use strict;
use warnings;
use File::Find;
use File::Path qw(remove_tree);
use PostgreSQL::Test::Cluster;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Load;

my $primary = new_lake('primary', init => [ allows_streaming => 1 ], wal_keep_size => '1GB', wal_log_hints => 'on', fsync => 'off',
	client_min_messages => 'warning', 'bifang.garbage_grace' => 0, 'bifang.worker_garbage_interval' => 1, 'bifang.direct_load_rows' => 500);
my @tables = qw(plain keyed);
my $database = 'postgres';

sub sql { my ($node, $text) = @_; return $node->safe_psql($database, $text) }
sub on_each { my ($node, $text) = @_; return sql($node, join ';', map { $text =~ s/@/$_/gr } @tables) }
sub change { my ($node, $text) = @_; return sql($node, join ';', 'BEGIN', (map { $text =~ s/@/$_/gr } @tables, 'heap'), 'COMMIT') }
sub cache { my ($node) = @_; return $node->data_dir . '/base/' . sql($node, 'SELECT oid FROM pg_database WHERE datname = current_database()') . '/pgsql_tmp.bifang' }
sub stored { my ($node) = @_; return sql($node, 'SELECT DISTINCT path FROM bifang.stored_file ORDER BY 1') }

sub cached
{
	my ($node) = @_;
	my ($dir, @files) = cache($node);

	find(sub { push @files, substr $File::Find::name, length($dir) + 1 if -f && $_ ne '_committed' }, $dir) if -d $dir;
	return join "\n", sort @files;
}

sub are_whole
{
	my ($node, $name, $settings) = @_;
	my $rows = ($settings // q{}) . 'SELECT count(*), sum(hashtext(r::text)) FROM @ r';

	return is(on_each($node, $rows), join("\n", (sql($node, $rows =~ s/@/heap/r)) x @tables), $name);
}

# Leaves rows in Parquet, a direct load, an offload file and the log, with published and pending deletes.
my $next = 0;

sub fill
{
	my ($node) = @_;
	my $insert = sub { $next += $_[0]; change($node, "INSERT INTO @ SELECT g, md5(g::text) FROM generate_series($next - $_[0] + 1, $next) g") };

	$insert->(300);
	on_each($node, q{SELECT bifang.flush('@')});
	$insert->(100);
	change($node, "DELETE FROM @ WHERE id % 7 = $next % 5");
	on_each($node, q{SELECT bifang.roll('@'); SELECT bifang.offload('@'); SELECT bifang.commit('@')});
	$insert->(20000);
	$insert->(10);
	return change($node, "UPDATE @ SET v = 'new' WHERE id % 101 = $next % 97");
}

sub age
{
	my ($node) = @_;

	on_each($node, q{SELECT bifang.flush('@'); SELECT bifang.optimize('@', rewrite => 'all'); SELECT bifang.expire('@', '0', 1)});
	return sql($node, 'SELECT bifang.remove_garbage();' x 3);
}

sub goes_on
{
	my ($node, $name) = @_;

	are_whole($node, "$name has the rows");
	like(($node->psql($database, 'INSERT INTO keyed VALUES (2)'))[2], qr/duplicate[ ]key/x, '... and the key');
	fill($node);
	age($node);
	is(cached($node), stored($node), '... its cache equals its rows after garbage removal');
	remove_tree(cache($node));
	are_whole($node, '... and the rows are enough');
	return is(sql($node, q{SELECT * FROM bifang.check(); SELECT problem FROM bifang.lag WHERE problem IS NOT NULL}), q{}, '... and nothing is reported');
}

sql($primary, <<~'SQL');
	CREATE TABLE heap (id int, v text);
	CREATE TABLE plain (id int, v text) USING bifang WITH (partition_by = 'bucket(3, id)');
	CREATE TABLE keyed (id int PRIMARY KEY, v text) USING bifang;
	SQL
fill($primary);

# ---- the cache ----

is(cached($primary), stored($primary), 'each file has rows');
like(stored($primary), qr/[.]load[.]avro$/mx, 'a large INSERT is a direct load');
my %readers = (
	'the backend' => 'SET bifang.threads = off;',
	threads => 'SET bifang.thread_rows_min = 1; SET bifang.cores = 4; SET max_parallel_workers_per_gather = 4;',
	'parallel workers' => 'SET bifang.threads = off; SET parallel_setup_cost = 0; SET parallel_tuple_cost = 0; SET min_parallel_table_scan_size = 0; SET parallel_leader_participation = off;',
	'a read-only transaction' => 'SET default_transaction_read_only = on; SET default_transaction_isolation = serializable;');
for my $reader (sort keys %readers)
{
	remove_tree(cache($primary));
	are_whole($primary, "a miss is filled for $reader", $readers{$reader});
}

my $session = start_script($primary, "$readers{threads} SELECT count(*), max(v) FROM plain;\n\\! rm -r " . cache($primary) . "\nSELECT count(*), max(v) FROM plain;");
my $counted = sql($primary, 'SELECT count(*), max(v) FROM heap');
is_deeply([ finish_script($session) ], [ "$counted\n$counted\n", q{} ], 'so it is for a session that knows the files');

my ($parquet) = grep { /^\w+.data.*parquet$/x } split /\n/x, cached($primary);
append_to_file(cache($primary) . "/$parquet", 'damage');
like(($primary->psql($database, 'SELECT max(v) FROM plain; SELECT max(v) FROM keyed'))[2], qr/HINT:.*cached[ ]copy/x, 'a damaged file says how it is mended');
is(on_each($primary, q{SELECT * FROM bifang.repair('@')}), q{}, 'the repair gives up no row');
are_whole($primary, '... and mends it');

my $before = stored($primary);
sql($primary, q{BEGIN; SELECT bifang.flush('plain'); CREATE TABLE undone USING bifang AS TABLE heap; ROLLBACK});
is(stored($primary), $before, 'a rollback stores nothing');
sql($primary, q{BEGIN; SAVEPOINT s; SELECT bifang.flush('plain'); ROLLBACK TO s; SELECT bifang.flush('plain'); SAVEPOINT t; SELECT bifang.flush('keyed'); RELEASE t; COMMIT});
sql($primary, q{BEGIN; CREATE TABLE prepared USING bifang AS TABLE heap; PREPARE TRANSACTION 'p'});
$primary->stop('immediate');
remove_tree(glob $primary->data_dir . '/base/*/pgsql_tmp.bifang');
$primary->start;
is(sql($primary, q{COMMIT PREPARED 'p'; SELECT count(*) FROM (TABLE heap EXCEPT TABLE prepared) d; DROP TABLE prepared}), 0, 'a prepared transaction has stored its files');
are_whole($primary, 'so have savepoints');

my $robbed = start_script($primary, "BEGIN; CREATE TABLE robbed (i int) USING bifang;\n\\! rm -r " . cache($primary) . "\nCOMMIT;");
like((finish_script($robbed))[1], qr/removed[ ]before[ ]its[ ]transaction[ ]ended/x, 'no transaction commits a file that it cannot store');

sql($primary, 'SELECT bifang.remove_garbage()') for 1 .. 3;
age($primary);
remove_tree(cache($primary));
sql($primary, 'CREATE TABLE gone USING bifang AS TABLE heap; SELECT bifang.flush($$gone$$)');
my $directories = q{SELECT count(DISTINCT split_part(path, '/', 1)) FROM bifang.stored_file};
my $with_gone = sql($primary, $directories);
sql($primary, 'DROP TABLE gone');
remove_tree(cache($primary));
sql($primary, 'SELECT bifang.remove_garbage()') for 1 .. 3;
is(sql($primary, $directories), $with_gone - 1, 'the rows of a dropped table go, also if none of its files is cached');

# ---- a template ----

fill($primary);
$primary->safe_psql('template1', 'CREATE DATABASE tenant TEMPLATE postgres');
$before = cached($primary);
$database = 'tenant';
goes_on($primary, 'a copy of a template');
my $of_tenant = cache($primary);
$database = 'postgres';
is(cached($primary), $before, q{the template's files are as they were});
sql($primary, 'DROP DATABASE tenant');
ok(!-e $of_tenant, 'DROP DATABASE removes the cache');

# ---- a restore over a database that has given the same names to other files ----

{
	local $ENV{PGOPTIONS} = '-c bifang.dump_rows=off';
	my $dump = $primary->basedir . '/dump';
	my $offload = q{SELECT bifang.roll('r'); SELECT bifang.offload('r')};

	sql($primary, 'CREATE DATABASE one');
	$primary->safe_psql('one', 'CREATE EXTENSION bifang_fdw; CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw; CREATE TABLE r (i int) USING bifang');
	sql($primary, 'CREATE DATABASE two TEMPLATE one');
	$primary->safe_psql('one', "INSERT INTO r VALUES (1); $offload");
	system_or_bail('pg_dump', '-Fc', '-f', $dump, $primary->connstr('one'));
	$primary->safe_psql('two', "INSERT INTO r VALUES (2); $offload; DROP EXTENSION bifang_fdw CASCADE; DROP SCHEMA bifang");
	system_or_bail('pg_restore', '-d', $primary->connstr('two'), $dump);
	is($primary->safe_psql('two', 'TABLE r'), 1, q{a dump's files displace the cached ones});
	system_or_bail('pg_dump', '-Fc', '-s', '-f', $dump, $primary->connstr('one'));
	system_or_bail('pg_restore', '--clean', '-d', $primary->connstr('two'), $dump);
	$database = 'two';
	unlike(cached($primary), qr/bfo/x, 'a restore with --clean leaves no file of the former tables');
	$database = 'postgres';
	sql($primary, "DROP DATABASE $_") for qw(one two);
}

# ---- a base backup under load, and a failover ----

my $now = 'SELECT pg_current_wal_insert_lsn()';
my $load = start_load($primary);
await_load($primary, 1);
my $begin = sql($primary, $now);
$primary->backup('base');
my $end = sql($primary, $now);
await_load($primary, 1);
my $journal = stop_load($primary, $load);
is(join(q{ }, glob $primary->backup_dir . '/base/base/*/pgsql_tmp*'), q{}, 'a base backup has no cache');

my $restored = PostgreSQL::Test::Cluster->new('restored');
$restored->init_from_backup($primary, 'base');
$restored->start;
is(against_journal($restored, $journal, $begin, $end) . troubles($restored), '0|0|0', 'a base backup under load is exact');
$restored->stop;

my $standby = PostgreSQL::Test::Cluster->new('standby');
$standby->init_from_backup($primary, 'base', has_streaming => 1);
$standby->start;
$primary->wait_for_catchup($standby);
are_whole($standby, 'a standby reads the tables');
age($primary);
fill($primary);
$primary->wait_for_catchup($standby);
are_whole($standby, '... and follows their changes');
my $has_only_stored = sub { my %is_stored = map { $_ => 1 } split /\n/x, stored($standby); return !grep { !$is_stored{$_} } split /\n/x, cached($standby) };
for (1 .. 10 * $PostgreSQL::Test::Utils::timeout_default) { last if $has_only_stored->(); Time::HiRes::sleep(0.1) }
ok($has_only_stored->(), '... and forgets the files that the primary has removed');

# Both go on, and give the same names to different offload files.
$standby->promote;
is(against_journal($standby, $journal), '0|0|0', 'a promoted standby is exact');
fill($primary);
$primary->stop;
goes_on($standby, 'it');
fill($standby);

my $configuration = slurp_file($primary->data_dir . '/postgresql.conf');
system_or_bail('cp', '-a', glob($primary->data_dir . '/base/*/pgsql_tmp.bifang'), $primary->basedir . '/stale');
command_ok([ 'pg_rewind', '--no-sync', '-D', $primary->data_dir, '--source-server', $standby->connstr('postgres') ], 'the old primary is rewound');
system_or_bail('cp', '-aT', $primary->basedir . '/stale', $primary->data_dir . substr cache($standby), length $standby->data_dir);
$primary->append_conf('postgresql.conf', $configuration);
$primary->enable_streaming($standby);
$primary->start;
$standby->wait_for_catchup($primary);
is(cached($primary), q{}, 'a server that starts as a standby discards a stale cache');
$standby->stop;
$primary->promote;
goes_on($primary, 'the rewound server');

# ---- a moved data directory ----

$primary->stop;
$primary->backup_fs_cold('cold');
my $moved = PostgreSQL::Test::Cluster->new('moved');
$moved->init_from_backup($primary, 'cold');
$moved->start;
goes_on($moved, 'a copied data directory');

# ---- other places in the data directory ----

sql($moved, "CREATE SERVER inside FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse '${\ $moved->data_dir }/mine')");
sql($moved, q{CREATE TABLE mine USING bifang WITH (server = 'inside') AS TABLE heap; SELECT bifang.flush('mine')});
remove_tree(cache($moved), $moved->data_dir . '/mine');
is(sql($moved, 'SELECT count(*) FROM (TABLE heap EXCEPT TABLE mine) d'), 0, 'any warehouse in the data directory is the embedded one');

my $location = sql($moved, q{SELECT metadata_location FROM bifang.iceberg_tables WHERE table_name = 'mine'});
sql($moved, 'CREATE DATABASE other');
like(($moved->psql('other', "CREATE EXTENSION bifang_fdw; CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw; SELECT bifang.register_table('lake', 'public', 'mine', '$location')"))[2],
	qr/embedded[ ]warehouse[ ]of[ ]another[ ]database/x, 'another database cannot rely on the cache');
done_testing();

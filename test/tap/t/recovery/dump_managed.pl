# A plain pg_dump has the rows of the managed tables of outside catalogs. Its restore changes no table that they still have.
use strict;
use warnings;
use PostgreSQL::Test::Cluster;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Metastore;
use RestCatalog;

my $dir = PostgreSQL::Test::Utils::tempdir();
my ($rest, $hive) = (RestCatalog->new("$dir/lake"), Metastore->new);
my $node = PostgreSQL::Test::Cluster->new('managed');
$node->init;
$node->start;
local $ENV{PGPORT} = $node->port;
local $ENV{PGAPPNAME} = 'nightly';

sub sql { my ($database, $sql) = @_; return $node->safe_psql($database, $sql); }
sub said { my ($database, $sql) = @_; return (join q{}, ($node->psql($database, "SET client_min_messages = warning; $sql"))[ 1, 2 ]) =~ s/^\s+//rx; }
sub complaints { my ($command) = @_; return (run_command([ 'sh', '-c', "cd $dir && $command" ]))[1]; }
sub fresh { my ($database) = @_; return sql('postgres', "DROP DATABASE IF EXISTS $database WITH (FORCE); CREATE DATABASE $database"); }

# Leaves out what a restore says of rows that it skips. It refuses an INSERT that comes before the catalog.
sub errors
{
	my ($command) = @_;
	my $told = complaints($command) =~ s/^.*WARNING:.*are[ ]not[ ]loaded.*\n.*does[ ]not[ ]replace.*\n?//gmrx;

	return $told =~ s/^psql:inserts:.*while[ ]it[ ]is[ ]being[ ]restored\n.*\n.*\n?//gmrx;
}

# Schema "a" is dumped before the catalog, and "z" after it. A table has its server's name.
my @servers = qw(rest sql hive);
sub each_table
{
	my ($sql) = @_;
	my $all = join q{}, map { ($sql =~ s/%s/$_/grx) . q{;} } @servers;
	return join q{}, map { "SET search_path = $_; $all" } qw(a z);
}

my $servers = qq{CREATE EXTENSION bifang_fdw; CREATE SCHEMA a; CREATE SCHEMA z;
	CREATE SERVER own FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse '$dir/lake/own');
	CREATE SERVER rest FOREIGN DATA WRAPPER bifang_fdw OPTIONS (catalog 'rest', catalog_uri '${\ $rest->url }', warehouse '$dir/lake/local');
	CREATE SERVER hive FOREIGN DATA WRAPPER bifang_fdw OPTIONS (catalog 'hive', catalog_uri '${\ $hive->uri }', catalog_warehouse '$dir/lake/hive');
	CREATE SERVER sql FOREIGN DATA WRAPPER bifang_fdw OPTIONS (catalog 'sql', catalog_host '${\ $node->host }',
		catalog_port '${\ $node->port }', catalog_dbname 'postgres', catalog_warehouse '$dir/lake/sql');
	CREATE USER MAPPING FOR postgres SERVER sql OPTIONS (user 'postgres');};
sql('postgres', q{CREATE TABLE iceberg_tables (catalog_name text, table_namespace text, table_name text, metadata_location text,
	previous_metadata_location text, PRIMARY KEY (catalog_name, table_namespace, table_name)); CREATE DATABASE shop; CREATE DATABASE engine});

# Table "wide" keeps a column that the managed table drops.
sql('shop', $servers . each_table(q{CREATE TABLE %s (gone int, id int PRIMARY KEY, v text DEFAULT 'flushed') USING bifang WITH (server = %s, partition_by = 'bucket(2, id)');
		COMMENT ON TABLE %s IS 'about'; INSERT INTO %s (id) VALUES (1), (2), (3); SELECT bifang.flush('%s')})
	. q{CREATE FOREIGN TABLE wide (gone int, id int, v text) SERVER rest OPTIONS (table 'rest');} . each_table(q{ALTER TABLE %s DROP gone})
	. q{CREATE TABLE empty (id int) USING bifang WITH (server = rest); CREATE TABLE a.own USING bifang WITH (server = own) AS SELECT 7 AS id;
	CREATE FOREIGN TABLE theirs (v text) SERVER rest; INSERT INTO theirs VALUES ('unmanaged'); SELECT bifang.flush('theirs');}
	. each_table(q{INSERT INTO %s VALUES (4, 'pending'); DELETE FROM %s WHERE id = 2}));
$rest->modes('unity');
like(said('shop', q{SELECT bifang.flush('a.rest')}), qr/refuses[ ]the[ ]commit/x, 'the dumps have a change that is not delivered');

my $rows = each_table('SELECT id, v FROM %s ORDER BY id') . 'TABLE empty; TABLE a.own;';
my $expected = sql('shop', $rows);
my %dumps = (plain => '--clean --if-exists', inserts => '--inserts', jobs => '-Fd -j 3', tables => '-Fc -t *.rest -t *.sql -t *.hive');
is(complaints("pg_dump -f $_ $dumps{$_} shop"), q{}, "pg_dump $dumps{$_}") for sort keys %dumps;
complaints(q{pg_dumpall -f all; PGOPTIONS='-c bifang.dump_rows=off' pg_dump -f small shop});
is(scalar(() = slurp_file("$dir/$_") =~ /^1\tflushed$/gmx), 6, "dump \"$_\" has the rows of the managed tables") for qw(plain all);
unlike(slurp_file("$dir/plain"), qr/^unmanaged$/mx, '... but not those of another table');
unlike(slurp_file("$dir/small"), qr/^1\tflushed$/mx, 'bifang.dump_rows leaves them out');
$rest->modes;

# ---- the catalogs have the tables

$rest->requests;
for my $command ('psql -Xq -f plain copy', 'psql -Xq -f inserts copy', 'pg_restore -j 4 -d copy jobs')
{
	fresh('copy');
	is(errors($command) . said('copy', $rows), $expected, "a copy by $command");
}
is(errors('pg_restore --clean -j 4 -d copy jobs') . said('copy', $rows), $expected, '... and --clean in the copy');
is(errors("pg_restore --clean $_ -d shop tables") . said('shop', $rows), $expected, "--clean $_ of single tables in the original") for '-1', '-j 3';
is_deeply([ grep { !/^GET/x } $rest->requests ], [], 'none of these restores writes to the catalog');
like(said('shop', q{SELECT FROM set_config('search_path', '', false); SET check_function_bodies = off; DELETE FROM a.sql WHERE false; BEGIN; TRUNCATE ONLY a.sql}),
	qr/cannot[ ]truncate/x, "a job's TRUNCATE fails after another session has written the table");

sub engine_agrees
{
	my $import = join q{}, map { "IMPORT FOREIGN SCHEMA a FROM SERVER $_ INTO a; IMPORT FOREIGN SCHEMA z FROM SERVER $_ INTO z;" } @servers;

	is(said('shop', each_table(q{SELECT FROM bifang.flush('%s')}) . 'TABLE bifang.undelivered')
		. said('engine', "BEGIN; $servers $import CREATE TABLE a.own AS SELECT 7; $rows ROLLBACK"), $expected, '... and other engines get all rows');
	return;
}

fresh('shop');
is(errors('pg_restore -j 3 -d shop jobs') . said('shop', "SELECT FROM bifang.adopt(force => true); $rows"), $expected, 'a restore replaces the original');
engine_agrees();
sql('shop', each_table(q{INSERT INTO %s VALUES (5); SELECT bifang.flush('%s')}));
my $later = sql('shop', $rows);
fresh('copy');
is(errors('psql -Xq -1 -f plain copy') . said('shop', $rows), $later, 'a copy can be made after the original has gone on');

# ---- the catalogs have lost them

@servers = qw(rest sql);
$rows = each_table('SELECT id, v FROM %s ORDER BY id') . 'TABLE empty; TABLE a.own;';
$expected = "1|flushed\n3|flushed\n4|pending\n" x 4 . '7';
my $losses = 0;
sub lose_all
{
	fresh('shop');
	sql('postgres', 'TRUNCATE iceberg_tables');
	$rest->call(DELETE => "namespaces/$_") for qw(a/tables/rest z/tables/rest z/tables/empty), $losses ? () : 'z/tables/theirs';
	rename "$dir/lake/$_", "$dir/lost_$_$losses" for grep { $_ ne 'hive' } map { s{.*/}{}rx } glob "$dir/lake/*";
	$losses++;
	return;
}

for my $command ('psql -Xq -f plain shop', 'psql -Xq -f inserts shop', 'pg_restore -j 4 -d shop jobs')
{
	lose_all();
	fresh('copy');
	like(errors($command =~ s/shop/copy/rx), qr/ERROR:.*\n.*no[ ]longer[ ]has[ ]the[ ]table/x, "$command fails for lost tables");
	is(errors("PGOPTIONS='-c bifang.restore_lost_tables=on' $command") . said('shop', $rows), $expected, '... unless it may create them');
	like(said('shop', 'TABLE z.theirs'), qr/ERROR/x, '... which makes no empty table for one whose rows it lacks');
	engine_agrees();
}

done_testing();

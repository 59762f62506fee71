# A dump with rows can make the tables again that their outside catalog has lost, and leaves the catalog's other tables alone.
use strict;
use warnings;
use PostgreSQL::Test::Cluster;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use RestCatalog;

my $dir = PostgreSQL::Test::Utils::tempdir();
my $rest = RestCatalog->new("$dir/lake");
my $node = PostgreSQL::Test::Cluster->new('outside');
$node->init;
$node->start;
local $ENV{PGPORT} = $node->port;
delete local $ENV{PGAPPNAME};

sub sql { my ($database, $sql) = @_; return $node->safe_psql($database, $sql); }
sub said { my ($database, $sql) = @_; return join q{}, ($node->psql($database, "SET client_min_messages = warning; $sql"))[ 1, 2 ]; }
sub complaints { my ($command) = @_; return (run_command([ 'sh', '-c', "cd $dir && $command" ]))[1]; }

# Schema "a" is dumped before the catalog, and "z" after it. A table has its server's name.
sub each_table
{
	my ($sql) = @_;
	return join q{}, map { "SET search_path = $_;" . ($sql =~ s/%s/rest/grx) . q{;} . ($sql =~ s/%s/sql/grx) . q{;} } qw(a z);
}

my $servers = qq{CREATE EXTENSION bifang_fdw; CREATE SCHEMA a; CREATE SCHEMA z;
	CREATE SERVER rest FOREIGN DATA WRAPPER bifang_fdw OPTIONS (catalog 'rest', catalog_uri '${\ $rest->url }', warehouse '$dir/lake/local');
	CREATE SERVER sql FOREIGN DATA WRAPPER bifang_fdw OPTIONS (catalog 'sql', catalog_host '${\ $node->host }',
		catalog_port '${\ $node->port }', catalog_dbname 'postgres', catalog_warehouse '$dir/lake/sql');
	CREATE USER MAPPING FOR postgres SERVER sql OPTIONS (user 'postgres');};
sql('postgres', q{CREATE TABLE iceberg_tables (catalog_name text, table_namespace text, table_name text, metadata_location text,
	previous_metadata_location text, PRIMARY KEY (catalog_name, table_namespace, table_name)); CREATE DATABASE shop; CREATE DATABASE engine});

# A REST catalog numbers the fields of a new table itself, so the dropped column shifts their ids.
sql('shop', $servers . each_table(q{CREATE FOREIGN TABLE %s (gone int, id int, l int[], n int) SERVER %s OPTIONS (managed 'true', primary_key 'id');
	ALTER TABLE %s DROP gone; INSERT INTO %s VALUES (1, '{10}', 100), (2, '{20}', 200); SELECT bifang.flush('%s'); INSERT INTO %s VALUES (3, '{30}', 300)})
	. q{CREATE FOREIGN TABLE empty (id int) SERVER rest; CREATE FOREIGN TABLE narrow (n int, id int) SERVER rest OPTIONS (table 'rest')});
$rest->modes('unity');
like(said('shop', q{DELETE FROM a.rest WHERE id = 1; SELECT bifang.flush('a.rest')}), qr/refuses[ ]the[ ]commit/x, 'the dump has a change that is not delivered');

my $rows = each_table('SELECT id, l, n FROM %s ORDER BY id') . 'TABLE empty;';
my $expected = sql('shop', $rows);
is(complaints("pg_dump --include-foreign-data='*' --exclude-table-data=z.narrow $_ shop"), q{}, "dump $_") for '-Fc -f custom', '--inserts -f inserts';
$rest->modes;

sub engine_agrees
{
	my $import = join q{}, map { "IMPORT FOREIGN SCHEMA $_ FROM SERVER rest INTO $_; IMPORT FOREIGN SCHEMA $_ FROM SERVER sql INTO $_;" } qw(a z);

	is(said('shop', each_table(q{SELECT FROM bifang.flush('%s')})
		. q{TABLE bifang.undelivered; SELECT what FROM bifang.check() WHERE severity <> 'notice'}) =~ s/^\s+//rx, q{}, '... and the tables are its own');
	is(said('engine', "BEGIN; $servers $import $rows ROLLBACK"), $expected, '... which other engines read');
	return;
}

my $allowed = q{PGOPTIONS='-c bifang.restore_lost_tables=on'};
my $losses = 0;
for my $command ('pg_restore -d shop custom', 'pg_restore -1 -d shop custom', 'pg_restore -j 3 -d shop custom', 'psql -Xq -f inserts shop')
{
	sql('postgres', 'DROP DATABASE shop WITH (FORCE); CREATE DATABASE shop; TRUNCATE iceberg_tables');
	$rest->call(DELETE => "namespaces/$_") for qw(a/tables/rest z/tables/rest z/tables/empty);
	rename "$dir/lake", "$dir/lost" . ++$losses or die "rename: $!\n";
	is(complaints("$allowed $command") . said('shop', "$rows SELECT sum(n) FROM narrow"), "$expected\n600", $command);
	engine_agrees();
}

# ---- the original lives

complaints(q{pg_dump --include-foreign-data='*' -Fc -f custom shop; pg_dump -s -f schema shop});
sql('shop', 'DROP FOREIGN TABLE a.rest, a.sql');
sql('postgres', "CREATE DATABASE $_") for qw(staging migrated refused);
$rest->requests;
my $told = complaints('pg_restore -v -j 2 -d staging custom');
like($told, qr/ERROR:.*"rest"\n.*\nHINT:.*restore_lost_tables/x, 'a staging copy refuses the rows of a table that the original has dropped');
like($told, qr/does[ ]not[ ]replace[ ]a[ ]table/x, '... and leaves out those of a table that the catalog has');
complaints(q{psql -Xq -f schema -c 'ALTER TABLE a.rest ADD j int' migrated});
$rest->faults('^GET.*a/tables/rest => refuse 403');
like(complaints("$allowed psql -Xq -v ON_ERROR_STOP=1 -f inserts refused"), qr/ERROR:.*403/x, "a catalog's refusal is the restore's error");
is_deeply([ grep { !/^GET/x } $rest->requests ], [], 'none of these copies writes to the catalog');

is(complaints("$allowed pg_restore -n a -d shop custom") . said('shop', $rows), $expected, 'the original gets its dropped tables back');
engine_agrees();

my $repair = "$allowed pg_restore --clean --if-exists -n a -t rest -d shop custom";
$rest->call(DELETE => 'namespaces/a/tables/rest');
like(complaints($repair), qr/HINT:.*drop_table.*restore_lost_tables/x, 'a lost table that the database still knows is refused');
sql('shop', q{SELECT bifang.drop_table('rest', 'a', 'rest')});
is(complaints($repair) . said('shop', $rows), $expected, '... and the hint works');

done_testing();

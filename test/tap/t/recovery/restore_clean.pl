# pg_restore --clean drops foreign tables only to create them again, so managed tables keep their rows in every catalog.
use strict;
use warnings;
use PostgreSQL::Test::Cluster;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Metastore;
use Mirrors qw(allow_mirrors);
use RestCatalog;

local $ENV{PGOPTIONS} = '-c bifang.dump_rows=off';

my $dir = PostgreSQL::Test::Utils::tempdir();
my ($rest, $hive) = (RestCatalog->new($dir), Metastore->new);
my $node = PostgreSQL::Test::Cluster->new('clean');
$node->init;
$node->start;

my $db = 'postgres';
my @tables = qw(own rest hive sql);
my $rows = join ' || ', map { "(SELECT string_agg(id::text, '' ORDER BY id) FROM $_) || ' '" } @tables;

sub said { return join '', ($node->psql($db, "SET client_min_messages = warning; $_[0]"))[ 1, 2 ]; }
sub sql { return $node->safe_psql($db, $_[0]); }
sub each_table { return join '', map { $_[0] =~ s/%s/$_/gr . ';' } @tables; }
sub complaints { return (run_command([ @_, '-d', $node->connstr($db) ]))[1]; }
sub dump_to { return $node->command_ok([ 'pg_dump', '-f', "$dir/$_[0]", @_[ 1 .. $#_ ], $node->connstr($db) ], "dump $_[0]"); }

sql(q{CREATE TABLE iceberg_tables (catalog_name text, table_namespace text, table_name text, metadata_location text,
	previous_metadata_location text, PRIMARY KEY (catalog_name, table_namespace, table_name)); CREATE DATABASE shop});
$db = 'shop';
sql(qq{CREATE EXTENSION bifang_fdw;
	CREATE SERVER own FOREIGN DATA WRAPPER bifang_fdw OPTIONS (managed 'true', warehouse '$dir/own_local');
	CREATE SERVER rest FOREIGN DATA WRAPPER bifang_fdw OPTIONS (managed 'true', warehouse '$dir/rest_local', catalog 'rest', catalog_uri '${\ $rest->url }');
	CREATE SERVER hive FOREIGN DATA WRAPPER bifang_fdw OPTIONS (managed 'true', warehouse '$dir/hive_local', catalog 'hive', catalog_uri '${\ $hive->uri }', catalog_warehouse '$dir/hive');
	CREATE SERVER sql FOREIGN DATA WRAPPER bifang_fdw OPTIONS (managed 'true', warehouse '$dir/sql_local', catalog 'sql', catalog_host '${\ $node->host }',
		catalog_port '${\ $node->port }', catalog_dbname 'postgres', catalog_warehouse '$dir/sql');
	CREATE USER MAPPING FOR postgres SERVER sql OPTIONS (user 'postgres');}
	. each_table(q{CREATE FOREIGN TABLE %s (id int) SERVER %s OPTIONS (primary_key 'id'); INSERT INTO %s VALUES (1), (2), (4);
		SELECT bifang.flush('%s'); INSERT INTO %s VALUES (3); DELETE FROM %s WHERE id = 4}));
dump_to('all', '-Fc');

for my $options ([ map { ('-t', $_) } @tables ], [qw(-n public --if-exists --single-transaction)], [qw(-n public -j 2)], [qw(-n public --enable-row-security)])
{
	is(complaints('pg_restore', '--clean', @$options, "$dir/all") . said("SELECT $rows"), '123 ' x 4, "--clean @$options");
}
dump_to('tables.sql', '--clean', map { ('-t', $_) } @tables);
is(complaints(qw(psql -Xq -f), "$dir/tables.sql") . said("SELECT $rows"), '123 ' x 4, 'a plain dump of single tables');
is(said('SELECT count(*) FROM bifang.check(); SELECT count(*) FROM bifang.dropped_tables'), "0\n0", '... and nothing is amiss or dropped');

# ---- whole dumps ----

sub takes_adoption
{
	my ($what, $complaints) = @_;

	is($complaints . said("SELECT $rows"), '123 ' x 4, $what);
	is(said(q{SELECT count(DISTINCT foreign_table) FROM bifang.check() WHERE what ~ '^not adopted.*bifang\.adopt'}), 4, '... after which check asks for adopt()');
	is(said('SELECT FROM bifang.adopt()') . said(q{SELECT what FROM bifang.check() WHERE severity <> 'notice' AND what !~ '^not indexed'}), '', '... until that is called');
	return;
}
takes_adoption('a whole --clean', complaints('pg_restore', '--clean', "$dir/all"));
takes_adoption('... in one transaction', complaints(qw(pg_restore --clean --if-exists -1), "$dir/all"));
takes_adoption('... with jobs', complaints(qw(pg_restore --clean -j 2), "$dir/all"));
dump_to('all.sql', '--clean');
is(complaints(qw(psql -Xq -f), "$dir/all.sql"), '', '... through psql');
takes_adoption('... and once more before adopt()', complaints(qw(psql -Xq -f), "$dir/all.sql"));
is(said(each_table(q{SELECT FROM bifang.flush('%s')}) . "SELECT $rows; SELECT count(*) FROM bifang.undelivered") =~ s/^\n+//r, '123 ' x 4 . "\n0", 'the tables can be flushed');

# ---- a table that the dump lacks keeps the extension from being dropped ----

sql(each_table('INSERT INTO %s VALUES (5), (6); DELETE FROM %s WHERE id = 6'));
dump_to('all', '-Fc');
sql(q{CREATE FOREIGN TABLE newer (id int) SERVER own; INSERT INTO newer VALUES (9);}
	. each_table(q{SELECT bifang.flush('%s'), bifang.roll('%s'), bifang.offload('%s'); DELETE FROM %s WHERE id = 5; INSERT INTO %s VALUES (7)}));
like(complaints('pg_restore', '--clean', "$dir/all"), qr/cannot drop extension.*cannot restore the catalog/s, 'a newer table makes a whole --clean fail');
like(said('TABLE rest'), qr/HINT.*adopt_catalog\('rest', 'rest'\)/, '... which drops the other servers');
sql(each_table(q{SELECT bifang.adopt_catalog('%s', '%s')}));
is(said("SELECT $rows || id FROM newer"), '1237 ' x 4 . '9', '... and all tables keep their rows');
is(said(each_table(q{INSERT INTO %s VALUES (8); DELETE FROM %s WHERE id = 7; SELECT FROM bifang.flush('%s')})
	. "SELECT $rows; SELECT what FROM bifang.check() WHERE severity <> 'notice'") =~ s/^\n+//r, '1238 ' x 4, '... and can be written');

# ---- dumps with rows ----

dump_to('own', qw(-Fc -t own --include-foreign-data=own));
dump_to('rest', qw(-Fc -t rest --include-foreign-data=rest));
my $left_out = qr/WARNING:.*are not loaded from the dump.*(?:1238 ){4}$/s;
like(complaints(qw(pg_restore -v --clean), "$dir/rest") . said("SELECT $rows"), $left_out, "an outside table does not get the dump's rows again");
like(complaints(qw(pg_restore -v --clean -j 2), "$dir/rest") . said("SELECT $rows"), $left_out, '... nor from a job');
is(said('INSERT INTO own VALUES (9)') . complaints(qw(pg_restore --clean -j 2), "$dir/own") . said("SELECT $rows"), '1238 ' x 4, "a job replaces a managed table's rows");
is(said('INSERT INTO own VALUES (9)') . complaints(qw(pg_restore --clean --section=pre-data), "$dir/own") . complaints(qw(pg_restore --section=data), "$dir/own") . said("SELECT $rows"),
	'1238 ' x 4, '... and so does a later section');
is(complaints(qw(pg_restore --clean --section=pre-data), "$dir/own") . said('TRUNCATE own') . complaints(qw(pg_restore --data-only), "$dir/own") . said("SELECT $rows"),
	'1238 ' x 4, '... also after TRUNCATE');
sql('INSERT INTO own VALUES (9); INSERT INTO rest VALUES (9)');
like(complaints('pg_restore', '--clean', "$dir/rest"), qr/does not have the 4 rows of the dump.*TRUNCATE/s, 'other rows in an outside table are an error');
is(complaints('pg_restore', '--clean', "$dir/own") . said("SELECT $rows"), '1238 12389 1238 1238 ', "a managed table of the built-in catalog gets the dump's rows");

# ---- other roles, and tables that are gone ----

sql(q{CREATE ROLE app LOGIN; GRANT USAGE ON FOREIGN SERVER own TO app; GRANT CREATE ON SCHEMA public TO app;
	SET ROLE app; CREATE FOREIGN TABLE theirs (id int) SERVER own; INSERT INTO theirs VALUES (1)});
dump_to('all', '-Fc');
is(complaints(qw(pg_restore --clean --role app -t theirs), "$dir/all") . said('TABLE theirs'), '1', 'an owner who does not own the server');
sql('DROP FOREIGN TABLE theirs');
is(complaints(qw(pg_restore -t theirs), "$dir/all"), '', 'a dropped table is restored without its lake table');
like(said($_), qr/does not exist.*HINT.*undrop_table\('own', 'public', 'theirs'\)/s, "... and \"$_\" names the remedy") for 'TABLE theirs', 'INSERT INTO theirs VALUES (2)';
like(said(q{SELECT foreign_table, severity, what FROM bifang.check() WHERE severity <> 'notice'}), qr/^theirs\|warning\|missing: .*undrop_table/, '... as does check');
is(said(q{SELECT FROM bifang.undrop_table('own', 'public', 'theirs')}) . said('TABLE theirs'), '1', '... which helps');

allow_mirrors($node);
$node->restart;
sql('CREATE TABLE source (id int PRIMARY KEY)');
sql(q{SELECT bifang.create_mirror('source', 'copy', 'own')});
dump_to('all', '-Fc');
like(complaints(qw(pg_restore -v --clean -t copy), "$dir/all"), qr/WARNING:.*"copy" no longer mirrors.*replace => true/s, 'a restore says that it ends a mirror');

done_testing();

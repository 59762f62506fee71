# No restore, recovery, engine or statement on roles gives a lake table or its name to a stranger, or takes it from its owner.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Mirrors qw(allow_mirrors);

local $ENV{PGOPTIONS} = '-c bifang.dump_rows=off';

my $dir = PostgreSQL::Test::Utils::tempdir();
my $node = new_lake('owners_kept', options => "warehouse '$dir/lake'", fsync => 'off', client_min_messages => 'warning');
allow_mirrors($node);
$node->restart;
my $database;
local $ENV{PGPORT} = $node->port;

# Returns the output, followed by the SQLSTATE of each error.
sub as_role
{
	my ($role, $sql) = @_;
	my (undef, $out, $err) = $node->psql($database, "\\set VERBOSITY verbose\nSET SESSION AUTHORIZATION $role;\n$sql", on_error_stop => 0);

	return join q{ }, (split q{ }, $out), $err =~ /ERROR:\ \ (\w{5})/gx;
}
sub ann { my ($sql) = @_; return as_role('ann', $sql); }
sub eve { my ($sql) = @_; return as_role('eve', $sql); }
sub dba { my ($sql) = @_; return as_role('postgres', $sql); }
sub name_for { my ($name, $ns, $table) = @_; return "CREATE FOREIGN TABLE $name (id int) SERVER lake OPTIONS (namespace '$ns', \"table\" '$table');"; }
sub waiting { my (@names) = @_; return 'SET bifang.create_on_ddl = off;' . name_for(@names) . 'RESET bifang.create_on_ddl;'; }

sub enter
{
	($database) = @_;
	return $node->safe_psql('postgres', "CREATE DATABASE $database");
}

sub fresh
{
	enter(@_);
	return dba(qq{CREATE EXTENSION bifang_fdw; CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse '$dir/$database'); GRANT USAGE ON FOREIGN SERVER lake TO PUBLIC;
		CREATE SCHEMA hr AUTHORIZATION ann; CREATE SCHEMA eve AUTHORIZATION eve; GRANT CREATE ON SCHEMA public TO PUBLIC});
}

# Returns the messages of the dump and the restore.
sub restore
{
	my ($source, $target, $options) = @_;

	enter($target);
	return (run_command([ 'sh', '-c', "pg_dump $options $source | psql -q $target" ]))[1];
}
my $rows = '--include-foreign-data=lake';
my $rows_alone = "$rows --exclude-table-data='bifang.*'";
my $rivals = qr/cannot\ tell\ which\ foreign\ table\ writes\ lake\ table\ eve[.]pay/x;

$node->safe_psql('postgres', 'CREATE ROLE ann; CREATE ROLE bob; CREATE ROLE eve');

# ---- rivals

fresh('given');
eve(waiting('eve.waits', 'eve', 'pay') . 'CREATE FOREIGN TABLE eve.pay (id int) SERVER lake;' . name_for('eve.copy', 'eve', 'pay'));
dba(q{ALTER TABLE eve.pay SET SCHEMA hr; ALTER TABLE hr.pay OWNER TO ann; INSERT INTO hr.pay VALUES (42); SELECT FROM bifang.flush('hr.pay')});
is(eve("ALTER FOREIGN TABLE eve.copy OPTIONS ($_)"), 42501, "a former owner cannot $_") for 'DROP read_only', q{SET read_only 'false'};
like(dba(q{SELECT what FROM bifang.check() WHERE foreign_table = 'eve.copy'::regclass}), qr/\Adenied:\ its\ owner/x, 'bifang.check() says why a second name cannot read');

unlike(restore(given => 'whole', $rows), qr/ERROR|error/x, 'second names that cannot read fail neither a dump nor its restore');
is(ann('INSERT INTO hr.pay VALUES (1); SELECT sum(id) FROM hr.pay') . q{ } . eve('TABLE eve.waits; TABLE eve.copy'), '43 42501 42501', '... which keeps rows and rights');
like(restore(given => 'unrecorded', $rows_alone), qr/ERROR:\s+$rivals/x, 'a restore of rows without records fails between rivals');
is(eve('TABLE eve.waits'), 'HV00R', '... and gives the stranger nothing');

restore(given => 'missing', '-s');
like(($node->psql($database, 'SELECT bifang.create_missing_tables()'))[2], qr/$rivals.*(?=.*eve[.]waits)(?=.*hr[.]pay)/sx, 'create_missing_tables() names the rivals');
is(eve('TABLE eve.waits'), 'HV00R', '... and chooses none');
is(dba('DROP FOREIGN TABLE eve.waits; SELECT FROM bifang.create_missing_tables()') . ann('INSERT INTO hr.pay VALUES (1); TABLE hr.pay') . q{ } . eve('TABLE eve.copy'), '1 42501',
	'... until one is left');

like(restore(given => 'old', '--exclude-table-data=bifang.table_alias'), $rivals, 'the restore of a catalog without records names the rivals');
is(eve('TABLE eve.waits'), 42501, '... and chooses none');

$database = 'given';
eve('ALTER TABLE eve.waits RENAME TO pay');
like(restore(given => 'namesake', $rows_alone), qr/ERROR:\s+cannot\ restore\ the\ rows\ of\ foreign\ table\ "pay"/x, "a stranger's namesake loses no rows unnoticed");
restore(given => 'recovered', '-s');
$node->safe_psql('postgres', 'DROP DATABASE given');
like(($node->psql($database, q{SELECT bifang.recover('lake')}))[2], $rivals, 'recover() names the rivals');
is(eve('TABLE eve.pay'), 42501, '... and does not trust a namesake');
is(dba(q{ALTER FOREIGN TABLE hr.pay OPTIONS (ADD read_only 'false')}) . ann('TABLE hr.pay'), 42, '... and a superuser decides');

fresh('former');
eve(waiting('eve.waits', 'hr', 'pay'));
ann('CREATE FOREIGN TABLE hr.pay (id int) SERVER lake; INSERT INTO hr.pay VALUES (42);' . name_for('hr.ids', 'hr', 'pay'));
dba('ALTER TABLE hr.pay OWNER TO bob; GRANT USAGE ON SCHEMA hr TO bob');
unlike(restore(former => 'namesakes_rows', $rows_alone), qr/ERROR|error/x, "a stranger's waiting table does not fail the restore of a namesake");
is(as_role(bob => 'TABLE hr.pay') . q{ } . ann('TABLE hr.ids'), '42 42501', '... which has its rows');
$database = 'former';
dba('DROP FOREIGN TABLE hr.pay');
unlike(restore(former => 'writerless', $rows), qr/ERROR|error/x, 'a lake table that no foreign table reads is restored');
is(eve('TABLE eve.waits') . q{ } . dba(name_for('pay', 'hr', 'pay') . 'TABLE pay'), '42501 42', '... and no empty second name replaces it');

fresh('mirrored');
dba(q{CREATE TABLE h (id int PRIMARY KEY); SELECT bifang.create_mirror('h', 'hm', 'lake');} . name_for('a_hm', 'public', 'hm'));
is(dba('ALTER TABLE hm RENAME TO moved; SELECT table_name FROM bifang.iceberg_tables'), 'hm', 'a mirror is renamed without its lake table');
enter('old_mirror');
run_command([ 'sh', '-c', q{pg_dump --exclude-table-data=bifang.table_alias mirrored | sed "s/read_only 'true'/read_only 'false'/" | psql -q old_mirror} ]);
is(dba('SELECT name FROM bifang.table_alias'), 'moved', '... and stays the writer in a dump without records');

# ---- names

fresh('names');
ann('GRANT USAGE ON SCHEMA hr TO eve');
eve(q{CREATE TABLE eve.mine (id int) USING bifang; SELECT FROM bifang.create_table('lake', 'eve', 'bare', 'id int')});
sub request { my ($operation, $path, $body) = @_; return "SELECT status FROM bifang.rest_request('lake', '$operation', '$path', '$body')"; }
is(eve($_), 42501, "USAGE on a tenant's schema gives no name there: $_")
	for name_for('eve.x', 'hr', 'pay'), q{SELECT bifang.create_table('lake', 'hr', 'pay', 'id int')},
	q{SELECT bifang.copy_query('lake', 'eve.x', 'SELECT 1 AS id', '{"namespace": "hr", "table": "pay"}')};
is(eve(waiting('eve.waits', 'hr', 'pay') . 'SELECT bifang.create_missing_tables(); DROP FOREIGN TABLE eve.waits'), 42501, '... nor for a missing table');
is(eve(request(createTable => '{"namespace": ["hr"], "table": "pay"}', '{"schema": {"type": "struct", "fields": [{"id": 1, "name": "id", "type": "int", "required": false}]}}')),
	403, '... nor for an engine');
is(eve(request(renameTable => '{}', '{"source": {"namespace": ["eve"], "name": "mine"}, "destination": {"namespace": ["hr"], "name": "pay"}}')), 403, '... nor for its rename');
is(ann('CREATE TABLE public.t (id int) USING bifang') . dba(name_for('rep', 'public', 't')) . ann('DROP TABLE public.t'), q{}, "a superuser's second name waits");
is(eve("CREATE TABLE public.t (id int) USING bifang; " . name_for('eve.t', 'public', 't') . 'CREATE TABLE public.u (id int) USING bifang; ALTER TABLE public.u RENAME TO t'),
	'42501 42501 42501', '... and a stranger puts no rows below it');
unlike(restore(names => 'orphans', $rows), qr/ERROR|error/x, '... and it fails no dump');
$database = 'names';
is(ann('CREATE TABLE public.t USING bifang AS SELECT 7 AS id') . dba('TABLE rep'), 7, "... but the last table's owner does");
is(dba(q{GRANT ALL ON SCHEMA hr TO eve; SET ROLE eve; CREATE TABLE hr.once (id int) USING bifang; DROP TABLE hr.once; RESET ROLE; REVOKE ALL ON SCHEMA hr FROM eve})
	. eve(q{SELECT bifang.undrop_table('lake', 'hr', 'once')}), 42501, 'undrop_table() needs the privilege on the schema too');
dba('GRANT ALL ON SCHEMA hr TO eve');
eve(waiting('hr.squats', 'hr', 'a') . waiting('hr.too', 'hr', 'b') . waiting('eve.far', 'public', 'c'));
is(ann('CREATE TABLE hr.a (id int) USING bifang; CREATE TABLE public.c (id int) USING bifang') . dba('CREATE TABLE hr.b (id int) USING bifang'), q{},
	"a stranger's waiting table blocks neither the schema's owner nor a superuser");

# ---- writers that go unnoticed

fresh('unnoticed');
sub engine_renames { my ($from, $to) = @_; return dba("UPDATE bifang.iceberg_tables SET table_name = '$to' WHERE table_name = '$from'"); }
ann('CREATE FOREIGN TABLE hr.t (id int) SERVER lake; INSERT INTO hr.t VALUES (1)');
engine_renames(t => 't2');
is(ann(q{ALTER FOREIGN TABLE hr.t OPTIONS (SET "table" 't2'); INSERT INTO hr.t VALUES (2); SELECT sum(id) FROM hr.t}), 3, "the owner follows an engine's rename");
ann('DROP FOREIGN TABLE hr.t;' . name_for('pg_temp.t', 'hr', 't2'));
sub temporary_tables_go { return $node->poll_query_until($database, q{SELECT NOT EXISTS (SELECT FROM pg_class WHERE relpersistence = 't')}); }
temporary_tables_go();
is(ann(name_for('hr.t', 'hr', 't2') . 'SELECT sum(id) FROM hr.t; DROP FOREIGN TABLE hr.t'), 3, 'a temporary writer leaves the lake table to its owner');
for my $pass ([ 'ALTER TABLE pg_temp.t OWNER TO bob', qw(ann bob) ], [ 'REASSIGN OWNED BY bob TO ann', qw(bob ann) ])
{
	my ($sql, $old, $new) = @{$pass};

	dba("SET ROLE $old;" . name_for('pg_temp.t', 'hr', 't2') . "RESET ROLE; $sql");
	temporary_tables_go();
	is(join(q{ }, map { as_role($_, 'BEGIN;' . name_for('public.x', 'hr', 't2') . 'ROLLBACK') || 'owns' } $old, $new), '42501 owns', "... who is the one after $sql");
}
dba(q{CREATE FOREIGN TABLE s (id int) SERVER lake; SELECT FROM bifang.create_table('lake', 'public', 's_tmp', 'id int'); INSERT INTO s VALUES (1); SELECT FROM bifang.flush('s')});
engine_renames(s => 's_bak');
engine_renames(s_tmp => 's');
is(dba('INSERT INTO s VALUES (2); TABLE s'), 2, "a foreign table writes the successor after an engine's swap");
is(dba(q{DELETE FROM bifang.iceberg_tables WHERE table_name = 's_bak'; SELECT count(*) FROM bifang.table_alias WHERE table_id NOT IN (SELECT table_id FROM bifang.iceberg_tables)}),
	0, "an engine's drop leaves no record");

# ---- roles that another database renames

dba('CREATE ROLE app; CREATE ROLE other; GRANT SELECT ON s TO app');
as_role(app => q{SELECT FROM bifang.create_table('lake', 'public', 'apps', 'id int'); SELECT bifang.create_consumer('s', 'reader')});
$node->safe_psql('postgres', 'ALTER ROLE app RENAME TO app_owner; CREATE ROLE app');
is(join(q{ }, map { as_role($_, 'BEGIN;' . name_for('public.x', 'public', 'apps') . 'ROLLBACK') || 'owns' } qw(app app_owner)), '42501 owns', 'a renamed role keeps its lake table');
is(dba('DROP ROLE other; SELECT owner FROM bifang.consumers'), 'app_owner', '... and its consumer');
is(dba(q{UPDATE bifang.consumer SET owner = 'later'; CREATE ROLE other; DROP ROLE other; CREATE ROLE later; SELECT owner FROM bifang.consumers}), 'later',
	'an owner that is not there yet is not erased');

done_testing();

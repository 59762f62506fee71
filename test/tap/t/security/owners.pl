# A lake table has one owner and one writer. USAGE on a server opens no other role's table, and a second name only reads.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Peer;

my $dir = PostgreSQL::Test::Utils::tempdir();
my $node = new_lake('owners', options => "warehouse '$dir/lake'", fsync => 'off', client_min_messages => 'warning');
my $database = 'postgres';

# Returns the output, followed by the SQLSTATE of each error.
sub as_role
{
	my ($role, $sql) = @_;
	my (undef, $out, $err) = $node->psql($database, "\\set VERBOSITY verbose\nSET SESSION AUTHORIZATION $role;\n$sql", on_error_stop => 0);

	return join q{ }, grep { $_ ne q{} } $out =~ s/\n/ /grx, $err =~ /ERROR:\ \ (\w{5})/gx;
}
sub ann { my ($sql) = @_; return as_role('ann', $sql); }
sub eve { my ($sql) = @_; return as_role('eve', $sql); }
sub dba { my ($sql) = @_; return as_role('postgres', $sql); }
sub error_of { my ($sql) = @_; return ($node->psql($database, $sql))[2]; }

my $unchecked = 'SET bifang.create_on_ddl = off;';
my $dump_settings = (run_command([ 'pg_dump', '-s', '-d', $node->connstr('template1') ]))[0] =~ s/^\\.*//gmrx;
sub name_for { my ($name, $table, $more) = @_; return "CREATE FOREIGN TABLE $name (id int) SERVER lake OPTIONS (namespace 'hr', \"table\" '$table'" . ($more // q{}) . ');'; }
sub dumped { my ($name, $table) = @_; return "$dump_settings CREATE FOREIGN TABLE $name (\n    id integer\n)\nSERVER lake\nOPTIONS (\n    namespace 'hr',\n    \"table\" '$table'\n);"; }

dba(q{CREATE ROLE ann; CREATE ROLE bob; CREATE ROLE eve; GRANT USAGE ON FOREIGN SERVER lake TO ann, bob, eve;
	CREATE SCHEMA hr AUTHORIZATION ann; CREATE SCHEMA eve AUTHORIZATION eve; GRANT ALL ON SCHEMA hr TO bob});
is(ann(q{CREATE TABLE hr.salaries (id int PRIMARY KEY, v int CHECK (v > 0)) USING bifang; INSERT INTO hr.salaries VALUES (1, 1); SELECT FROM bifang.flush('hr.salaries');
	INSERT INTO hr.salaries VALUES (2, 2); SELECT sum(v) FROM hr.salaries}) =~ s/^\s+//rx, 3, 'a role with USAGE creates its own table');

# ---- a stranger

is(eve(name_for('x', 'salaries')), 42501, 'a stranger gets no second name');
is(eve(q{CREATE FOREIGN TABLE salaries () SERVER lake OPTIONS (namespace 'hr')}), 42501, '... nor by an empty column list');
is(eve(name_for('x', 'salaries', q{, ref 'main'})), 42501, '... nor for a branch');
is(eve($unchecked . name_for('x', 'salaries')), 42501, '... nor with bifang.create_on_ddl off');
is(eve(dumped('eve.x', 'salaries')), 42501, "... nor in a dump's form");
is(eve("IMPORT FOREIGN SCHEMA hr $_ FROM SERVER lake INTO eve"), 42501, "... nor by IMPORT $_") for q{}, 'LIMIT TO (salaries)';
is(eve(q{CREATE FOREIGN TABLE mine (id int) SERVER lake; ALTER FOREIGN TABLE mine OPTIONS (SET namespace 'hr', SET "table" 'salaries'); INSERT INTO mine VALUES (7); TABLE mine}),
	'7 42501', '... nor by ALTER');
dba('GRANT CREATE ON SCHEMA hr TO eve');
is(eve(q{CREATE FOREIGN TABLE hers (id int) SERVER lake OPTIONS (namespace 'hr'); DROP FOREIGN TABLE hers; IMPORT FOREIGN SCHEMA hr FROM SERVER lake INTO eve;
	SELECT string_agg(relname, ',' ORDER BY relname) FROM pg_class WHERE relnamespace = 'eve'::regnamespace}), 'hers,mine', "IMPORT leaves other roles' tables out");
dba('REVOKE CREATE ON SCHEMA hr FROM eve');
is(eve(q{SELECT string_agg(table_name, ',' ORDER BY table_name) FROM bifang.tables; SELECT count(*) FROM bifang.ledgers WHERE table_name = 'salaries';
	SELECT count(*) FROM bifang.jobs WHERE table_name = 'salaries'; SELECT table_name FROM bifang.serve_tables('lake', 'hr')}), 'hers,mine 0 0 hers', '... and so do the lists');
is(eve("SELECT * FROM bifang.$_"), 42501, "a stranger cannot call $_")
	for q{serve_manifest('lake', 'hr', 'salaries')}, q{serve_ranges('lake', 'hr', 'salaries', 1, '0-0', 100)}, q{drop_table('lake', 'hr', 'salaries')},
	q{rename_table('lake', 'hr', 'salaries', 'eve', 'taken')}, q{copy_query('lake', 'eve.x', 'SELECT 1 AS id', '{"namespace": "hr", "table": "salaries"}')};
unlike(error_of(q{SET ROLE eve; SET client_min_messages = notice; BEGIN;} . name_for('x', 'salarie')), qr/salaries/x, "a hint names no other role's table");
is(dba(q{BEGIN; GRANT USAGE ON SCHEMA hr TO eve; GRANT SELECT ON hr.salaries TO eve; ALTER TABLE hr.salaries SET (time_travel = 'on'); SET ROLE eve; SELECT count(*) > 0 FROM bifang.serve_manifest('lake', 'hr', 'salaries')}), 't', 'a reader is served');
like((outcome($node, q{BEGIN; GRANT USAGE ON SCHEMA hr TO eve; GRANT SELECT ON hr.salaries TO eve; ALTER TABLE hr.salaries SET (time_travel = 'off'); SET ROLE eve;
	SELECT bifang.serve_manifest('lake', 'hr', 'salaries')}))[2], qr/permission\ denied\ to\ serve/x, 'but not if the table hides its deleted rows');

# A stranger's foreign table waits for a name.
my %arrivals = (
	created => q{SET ROLE ann; CREATE TABLE hr.created (id int) USING bifang},
	unmanaged => q{SET ROLE ann; CREATE FOREIGN TABLE hr.unmanaged (id int) SERVER lake},
	called => q{SET ROLE ann; SELECT FROM bifang.create_table('lake', 'hr', 'called', 'id int'); IMPORT FOREIGN SCHEMA hr LIMIT TO (called) FROM SERVER lake INTO hr},
	renamed => q{SET ROLE ann; CREATE TABLE hr.before (id int) USING bifang; ALTER TABLE hr.before RENAME TO renamed},
	engine => q{CREATE FOREIGN TABLE scratch (id int) SERVER lake; DROP FOREIGN TABLE scratch; CREATE TEMP TABLE row AS SELECT * FROM bifang.iceberg_tables WHERE table_name = 'scratch';
		SELECT FROM bifang.drop_table('lake', 'public', 'scratch'); INSERT INTO bifang.iceberg_tables SELECT 'lake', 'hr', 'engine', metadata_location FROM row;
		IMPORT FOREIGN SCHEMA hr LIMIT TO (engine) FROM SERVER lake INTO hr});
for my $name (sort keys %arrivals)
{
	eve(dumped("eve.$name", $name));
	is(dba("$arrivals{$name}; INSERT INTO hr.$name VALUES (1); TABLE hr.$name") =~ s/^\s+//rx, 1, "$name: the table is written although a stranger has waited for its name");
	is(eve("TABLE $name; INSERT INTO $name VALUES (2); TRUNCATE $name; SELECT bifang.flush('$name'); SELECT * FROM bifang.history('$name'); $dump_settings COPY eve.$name (id) FROM stdin;\n3\n\\.\n"),
		join(q{ }, (42501) x 6), '... who neither reads nor writes it');
	is(eve("ALTER FOREIGN TABLE $name OPTIONS (ADD read_only 'true'); ALTER TABLE $name RENAME TO other; ALTER TABLE other DROP id; DROP TABLE other") . dba("TABLE hr.$name"),
		1, '... and whose DDL does not reach it');
}
my $squatter = open_session($node);
$squatter->query("SET ROLE eve; $unchecked" . name_for('waits', 'later') . 'BEGIN; LOCK TABLE waits');
is(ann(q{SET lock_timeout = '60s'; CREATE TABLE hr.later (id int, v int) USING bifang; INSERT INTO hr.later VALUES (1, 1); ALTER TABLE hr.later ALTER id TYPE text;
	ALTER TABLE hr.later DROP id; ALTER TABLE hr.later RENAME TO latest; DROP TABLE hr.latest}), q{}, "a stranger's lock holds up no DDL of the owner");
$squatter->query('COMMIT; DROP TABLE waits');
is(eve('SELECT count(*) FROM bifang.dropped_tables'), 0, 'a stranger sees no dropped table');
dba(q{SELECT bifang.undrop_table('lake', 'hr', 'latest')});
is(eve('IMPORT FOREIGN SCHEMA hr LIMIT TO (latest) FROM SERVER lake INTO eve') . q{ } . ann('IMPORT FOREIGN SCHEMA hr LIMIT TO (latest) FROM SERVER lake INTO hr; TABLE hr.latest'), '42501 1',
	'an undropped table has its last owner');

ann('CREATE TABLE hr.brief USING bifang AS SELECT 1 AS id');
$squatter->query('BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1');
ann('DROP TABLE hr.brief');
$squatter->query(name_for('late', 'brief'));
unlike($squatter->query('TABLE late'), qr/1/x, 'an old snapshot opens no dropped table');
$squatter->{stderr} = q{};
$squatter->quit;

is(dba(q{GRANT USAGE ON FOREIGN DATA WRAPPER bifang_fdw TO eve; SET ROLE eve; CREATE SERVER side FOREIGN DATA WRAPPER bifang_fdw;
	CREATE FOREIGN TABLE eve.salaries (id int) SERVER side OPTIONS (namespace 'hr', managed 'true'); RESET ROLE; SELECT FROM bifang.share_catalog('lake', 'side');
	SET ROLE eve; ALTER SERVER side OPTIONS (ADD catalog_name 'lake'); TABLE eve.salaries; DROP SERVER side CASCADE; RESET ROLE; SELECT sum(v) FROM hr.salaries}) =~ s/^\s+//rx,
	'3 42501', 'a shared catalog opens no table, and a managed namesake drops none');

# ---- the owner's second name

is(ann(name_for('hr.ids', 'salaries') . 'GRANT USAGE ON SCHEMA hr TO eve; GRANT SELECT ON hr.ids TO eve') . eve('SELECT sum(id) FROM hr.ids'), 3, 'the owner gives a second name, and grants it');
is(ann("$_;\n"), 55000, 'a second name refuses ' . s/\n.*//srx)
	for 'INSERT INTO hr.ids VALUES (1)', 'UPDATE hr.ids SET id = 3', 'DELETE FROM hr.ids', 'TRUNCATE hr.ids', "COPY hr.ids FROM stdin;\n5\n\\.\n", q{SELECT bifang.flush('hr.ids')},
	q{SELECT bifang.optimize('hr.ids')}, q{SELECT bifang.set_property('hr.ids', 'a', 'b')}, q{SELECT bifang.set_primary_key('hr.ids', NULL)}, q{SELECT bifang.set_key('hr.ids', 'id')},
	'ALTER TABLE hr.ids ADD fresh int', q{ALTER FOREIGN TABLE hr.ids OPTIONS (ADD partition_by 'id')}, 'CREATE INDEX ON hr.ids (id)';
like(error_of('INSERT INTO hr.ids VALUES (1)'), qr/HINT:.*hr\.salaries/x, '... with a hint that names the writer');
is(dba("ALTER FOREIGN TABLE hr.ids OPTIONS ($_)"), 55006, "... and cannot $_") for 'DROP read_only', q{ADD managed 'true'};
is(ann(dumped('hr.disguised', 'salaries')) . ann('INSERT INTO hr.disguised VALUES (9); DROP TABLE hr.disguised'), 55000, "... also if it had a dump's form");
is(ann(q{ALTER TABLE hr.ids ADD v int; ALTER TABLE hr.ids RENAME v TO w; SELECT sum(w) FROM hr.ids; ALTER TABLE hr.ids DROP w; SELECT sum(v) FROM hr.salaries}), '3 3',
	'its columns are its own');
is(ann(q{CREATE TABLE hr.k (id text PRIMARY KEY, v int CHECK (v > 0)) USING bifang; INSERT INTO hr.k VALUES ('a', 1);
	CREATE FOREIGN TABLE hr.k2 (id char(3), v int) SERVER lake OPTIONS ("table" 'k'); INSERT INTO hr.k2 VALUES ('a', -1); SELECT count(*) FROM hr.k}), '1 55000', 'it bypasses no key or check');
is(ann('ALTER TABLE hr.k DROP v; SELECT count(id) FROM hr.k2; SELECT count(v) FROM hr.k2; DROP TABLE hr.k, hr.k2'), '1 HV005', 'it keeps no dropped column alive');
is(ann('ALTER TABLE hr.salaries RENAME TO pay; ALTER SCHEMA hr OWNER TO ann; INSERT INTO hr.pay VALUES (3, 3); SELECT sum(id) FROM hr.ids'), 6, 'it follows a rename');

dba('ALTER TABLE hr.pay OWNER TO bob');
is(ann('TABLE hr.ids') . q{ } . eve('TABLE hr.ids'), '42501 42501', "a former owner's second name stops working");
is(dba('BEGIN; GRANT bob TO ann; SET ROLE ann; SELECT sum(id) FROM hr.ids; PREPARE p AS TABLE hr.ids; RESET ROLE; REVOKE bob FROM ann; SET ROLE ann; EXECUTE p'), '6 42501',
	'... but for a member of the owner');
dba('ALTER TABLE hr.pay OWNER TO ann');

# ---- old rows

my $plain = 'CREATE FOREIGN TABLE hr.plain (id int) SERVER lake';
is(ann("$plain; INSERT INTO hr.plain VALUES (1); DROP FOREIGN TABLE hr.plain; $plain; $unchecked $plain"), '42P07 42P07', 'a plain CREATE is not bound to old rows');
is(as_role('bob', qq{$plain OPTIONS ("table" 'plain')}), 42501, 'the rows of a dropped foreign table stay with their owner');
is(ann(qq{$plain OPTIONS ("table" 'plain'); INSERT INTO hr.plain VALUES (2); SELECT sum(id) FROM hr.plain}), 3, '... who asks for them, and writes again');
is(ann("ALTER TABLE hr.plain RENAME TO older; $plain; SELECT count(*) FROM hr.plain; DROP TABLE hr.plain"), 0, 'the name of a renamed table gets a new lake table');
is(ann(name_for('hr.heir', 'plain') . 'DROP TABLE hr.older; INSERT INTO hr.heir VALUES (3); ALTER FOREIGN TABLE hr.heir OPTIONS (DROP read_only); INSERT INTO hr.heir VALUES (3); SELECT sum(id) FROM hr.heir'),
	'6 55000', 'a second name writes only after it is asked to');
is(ann(name_for('hr.next', 'plain') . q{ALTER FOREIGN TABLE hr.heir OPTIONS (ADD read_only 'true'); ALTER FOREIGN TABLE hr.next OPTIONS (DROP read_only);
	INSERT INTO hr.next VALUES (4); ALTER FOREIGN TABLE hr.heir OPTIONS (DROP read_only); SELECT sum(id) FROM hr.heir}), '10 55006', 'a read-only writer hands its lake table over');
is(ann(name_for('hr.hopeful', 'plain') =~ s/id\ int/id int CHECK (id > 0)/rx . 'INSERT INTO hr.next VALUES (-1); SET constraint_exclusion = on; SELECT id FROM hr.hopeful WHERE id < 0'),
	23514, "a second name returns no row that violates its constraint");
is(ann(q{CREATE FOREIGN TABLE hr.keyed (id text) SERVER lake OPTIONS (primary_key 'id'); DROP TABLE hr.keyed; CREATE FOREIGN TABLE hr.keyed (id char(3)) SERVER lake OPTIONS ("table" 'keyed');
	CREATE FOREIGN TABLE hr.padded (id char(3)) SERVER lake OPTIONS (primary_key 'id'); DROP TABLE hr.padded; CREATE FOREIGN TABLE hr.padded (id char(3)) SERVER lake OPTIONS ("table" 'padded');
	SELECT count(*) FROM hr.padded}), '0 42804', 'a new writer keeps the padding of the key');
is(dba(q{CREATE ROLE gone; GRANT USAGE ON FOREIGN SERVER lake TO gone; GRANT CREATE ON SCHEMA hr TO gone; SET ROLE gone; SELECT FROM bifang.create_table('lake', 'hr', 'left', 'id int'); RESET ROLE;
	DROP OWNED BY gone; DROP ROLE gone; CREATE ROLE gone; GRANT USAGE ON FOREIGN SERVER lake TO gone; GRANT ALL ON SCHEMA hr TO gone; SET ROLE gone;} . name_for('hr.x', 'left')) =~ s/^\s+//rx,
	42501, "a new role does not get a dropped role's table");
is(dba(q{CREATE ROLE former; GRANT USAGE ON FOREIGN SERVER lake TO former; GRANT ALL ON SCHEMA hr TO former; SET ROLE former; SELECT FROM bifang.create_table('lake', 'hr', 'passed', 'id int');
	RESET ROLE; REASSIGN OWNED BY former TO bob; SET ROLE former;} . name_for('hr.x', 'passed') . 'SET ROLE bob;' . name_for('hr.passed', 'passed') . 'SELECT count(*) FROM hr.passed') =~ s/^\s+//rx,
	'0 42501', 'REASSIGN OWNED passes on a table without a foreign table');

# ---- dumps

# Second names sort before their writers, and schema "a" before the catalog.
dba('CREATE DATABASE source');
$database = 'source';
dba(qq{CREATE EXTENSION bifang_fdw; CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse '$dir/source'); GRANT USAGE ON FOREIGN SERVER lake TO ann, eve;} . join q{}, map {
	qq{CREATE SCHEMA $_ AUTHORIZATION ann; GRANT ALL ON SCHEMA $_ TO eve; SET ROLE ann; CREATE FOREIGN TABLE $_.first (id int, v int) SERVER lake; INSERT INTO $_.first VALUES (1, 1);
	CREATE FOREIGN TABLE $_.alias (id int, v int) SERVER lake OPTIONS ("table" 'first'); ALTER TABLE $_.first RENAME TO writer; RESET ROLE;}
} qw(a z));
sub roles_hold
{
	my ($rows, $what) = @_;

	return is(ann(join q{}, map { "BEGIN; INSERT INTO $_.writer VALUES (2, 2); SELECT count(*) FROM $_.alias; INSERT INTO $_.alias VALUES (3, 3); ROLLBACK;" } qw(a z))
		. eve(q{CREATE FOREIGN TABLE a.x () SERVER lake OPTIONS ("table" 'first')}), "$rows $rows 55000 5500042501", $what);
}
local $ENV{PGPORT} = $node->port;
my $as_before = q{PGOPTIONS='-c bifang.dump_rows=off'};
my %restores = (
	plain => "pg_dump -Fc -f $dir/plain source && pg_restore -j2 -d plain $dir/plain",
	rows => "$as_before pg_dump --include-foreign-data=lake source | psql -q rows",
	jobs => "$as_before pg_dump --include-foreign-data=lake -Fc -f $dir/jobs source && pg_restore -j2 -d jobs $dir/jobs",
	bare => qq{$as_before pg_dump -s source | psql -q bare && psql -c 'SELECT bifang.create_missing_tables()' bare},
	whole => qq{$as_before pg_dump source | psql -q whole && psql -c 'SELECT bifang.adopt(force => true)' whole});
run_command([ 'sh', '-c', q{pg_dump --clean -t 'a.*' -t 'z.*' source | psql -q source} ]);
roles_hold(2, 'the writer survives pg_dump --clean');
for my $name (qw(plain rows jobs bare whole))
{
	dba("CREATE DATABASE $name");
	note run_command([ 'sh', '-c', $restores{$name} ]);
	$database = $name;
	roles_hold($name eq 'bare' ? 1 : 2, "... and the restore \"$name\"");
}
dba('DROP TABLE a.alias; BEGIN; SET LOCAL session_replication_role = replica; ALTER TABLE z.writer RENAME TO moved; COMMIT');
is(ann('INSERT INTO z.moved VALUES (2, 2); SELECT count(*) FROM z.alias'), 2, 'a restored writer can be renamed');

# ---- several writers, as release 0.6 stored them

dba('CREATE DATABASE former');
$database = 'former';
dba(qq{CREATE EXTENSION bifang_fdw; CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse '$dir/former'); CREATE SCHEMA hr;
	GRANT ALL ON SCHEMA hr TO ann, eve; GRANT USAGE ON FOREIGN SERVER lake TO ann; CREATE TABLE hr.main USING bifang AS SELECT 1 AS id; ALTER TABLE hr.main OWNER TO ann;}
	. dumped('hr.also', 'main') . dumped('hr.hers', 'main') . 'ALTER TABLE hr.hers OWNER TO eve;'
	. 'CREATE FOREIGN TABLE hr.plain (id int) SERVER lake; INSERT INTO hr.plain VALUES (1); ALTER TABLE hr.plain OWNER TO ann;');
dba(dumped('hr.before', 'plain') . 'ALTER TABLE hr.before OWNER TO eve');
dba(q{UPDATE bifang.table_alias SET catalog_name = 'lake'});
sub managed_writes
{
	my ($what) = @_;
	return is(ann('INSERT INTO hr.main VALUES (2); DELETE FROM hr.main WHERE id = 2; TABLE hr.main') . dba('INSERT INTO hr.also VALUES (3)') . q{ } . eve('TABLE hr.hers'), '155000 42501', $what);
}
managed_writes('without a record, the managed table writes');
dba('CREATE DATABASE converted');
my $warnings = (run_command([ 'sh', '-c', qq{$as_before pg_dump former | psql -q converted && psql -c 'SELECT bifang.adopt(force => true)' converted} ]))[1];
$database = 'converted';
managed_writes('... also after a restore');
is(ann('TABLE hr.plain') . q{ } . eve('TABLE hr.before'), '1 42501', '... in which no stranger wins by the order of names');
like($warnings, qr/hr[.]also\ is\ a\ read-only.*hr[.]hers\ cannot\ read/sx, '... which names the tables that lose rights');

done_testing();

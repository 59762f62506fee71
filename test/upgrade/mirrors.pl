# The mirrors of 0.3 and 0.4 get today's rules, from updates and from dumps: a single mirror follows its source's name, and a
# schema's mirrors get the types of their sources.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Mirrors qw(allow_mirrors accept_all);
use Release qw(needs_versions old_node switch_to);

needs_versions('0.3', '0.4');

my $node = old_node('mirrors', '0.3');
my $dir = PostgreSQL::Test::Utils::tempdir();
my $update = 'ALTER EXTENSION bifang_fdw UPDATE';

sub sql { my ($database, $sql) = @_; return $node->safe_psql($database, $sql); }
sub take_dump { my ($database, $name) = @_; return system_or_bail('pg_dump', '-Fc', '-f', "$dir/$name", '-d', $node->connstr($database)); }

sub restore
{
	my ($name, $database) = @_;

	sql('postgres', "CREATE DATABASE $database");
	system_or_bail('pg_restore', '--exit-on-error', '-d', $node->connstr($database), "$dir/$name");
	return sql($database, 'SELECT bifang.adopt()');
}

sub mirror
{
	my ($database, $name) = @_;

	sql($database, "CREATE TABLE $name (id int PRIMARY KEY, gone int, v int); INSERT INTO $name VALUES (1, 0, 7)");
	return sql($database, "SELECT bifang.create_mirror('$name', 'of_$name', 'lake')");
}

# Gives the source's name to an empty table, and says which table the mirror has then.
sub follows
{
	my ($database, $name) = @_;

	return sql($database, "SELECT FROM bifang.ingest('of_$name'); ALTER TABLE $name RENAME TO ${name}_old; CREATE TABLE $name (LIKE ${name}_old INCLUDING ALL);
		SELECT FROM bifang.ingest('of_$name'); SELECT CASE count(*) WHEN 0 THEN 'name' ELSE 'table' END FROM of_$name");
}

sub rules { my ($database) = @_; return follows($database, 'third') . q{ } . follows($database, 'fourth'); }

allow_mirrors($node);
$node->append_conf('postgresql.conf', 'max_replication_slots = 30');
$node->restart;
for my $database (qw(direct stepwise))
{
	sql('postgres', "CREATE DATABASE $database");
	sql($database, "CREATE EXTENSION bifang_fdw; CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse '$dir/$database')");
	mirror($database, 'third');
}
take_dump('direct', 'third');

switch_to($node, '0.4');
sql('stepwise', "$update; SELECT bifang.ingest('of_third')");
mirror('stepwise', 'fourth');
mirror('stepwise', 'renamed');
sql('stepwise', q{ALTER TABLE renamed DROP gone; SELECT bifang.ingest('of_renamed'); ALTER FOREIGN TABLE of_renamed RENAME v TO w});
take_dump('stepwise', 'fourth');
sql('stepwise', q{CREATE ROLE ann; CREATE SCHEMA src; CREATE SCHEMA dst; GRANT ALL ON SCHEMA dst TO ann; GRANT USAGE ON FOREIGN SERVER lake TO ann;
	SELECT bifang.mirror_schema('src', 'dst', 'lake', replace => true); CREATE TABLE src.early (id int PRIMARY KEY);
	SET ROLE ann; CREATE FOREIGN TABLE dst.early (id int) SERVER lake; CREATE FOREIGN TABLE dst.notes (id int) SERVER lake; INSERT INTO dst.notes VALUES (1); RESET ROLE;
	SELECT bifang.ingest_schema('dst')});

# Changes the source, and gives the rows, the types and the replica identities afterwards.
sub remote_rules
{
	my ($n) = @_;

	sql('app', "UPDATE o SET took = '$n days' WHERE id = 9; CREATE TABLE o$n (id numeric PRIMARY KEY)");
	sql('remote', q{SELECT bifang.ingest_schema('copy')}) for 1, 2;
	return sql('remote', "SELECT max(id), max(took), pg_typeof((SELECT id FROM copy.o$n)) FROM copy.o") . q{ } . sql('app', q{SELECT DISTINCT relreplident FROM pg_class WHERE relname ~ '^o\d*$'});
}

sql('postgres', 'CREATE DATABASE app; CREATE DATABASE remote');
sql('app', q{CREATE TABLE o (id numeric PRIMARY KEY, took interval); INSERT INTO o VALUES (9, '9 days'), (10, '10 days');
	CREATE TABLE plain (id int PRIMARY KEY, v text); CREATE TYPE level AS ENUM ('low', 'high'); CREATE TABLE parts (id int PRIMARY KEY, l level, took interval) PARTITION BY LIST (id);
	CREATE TABLE part_1 PARTITION OF parts FOR VALUES IN (1); CREATE TABLE part_2 PARTITION OF parts DEFAULT; INSERT INTO parts VALUES (1, 'high', '1 day'), (2, 'low', '2 days')});
sql('remote', qq{CREATE EXTENSION bifang_fdw; CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse '$dir/remote');
	CREATE SERVER app FOREIGN DATA WRAPPER bifang_fdw OPTIONS (format 'postgres', host '@{[ $node->host ]}', port '@{[ $node->port ]}', dbname 'app');
	CREATE USER MAPPING FOR CURRENT_USER SERVER app OPTIONS (user '@{[ sql('app', 'SELECT current_user') ]}'); SELECT bifang.mirror_schema('public', 'copy', 'lake', 'app')});
is(remote_rules(2), '9|2 days|text f', 'a schema of another server in 0.4');
sql('remote', q{ALTER FOREIGN TABLE copy.parts OPTIONS (ADD dropped_partitions 'keep'); CREATE VIEW urgent AS SELECT id FROM copy.parts WHERE l = 'high'});
sql('app', 'DROP TABLE part_1');
sql('remote', q{SELECT bifang.ingest_schema('copy')});
take_dump('remote', 'schema');

sub update { my ($database) = @_; return (outcome($node, $update, connstr => $node->connstr($database)))[2]; }
sub retyped { my ($said) = @_; return join q{ }, sort $said =~ /mirror\ (\S+)\ gets\ the\ column\ types/gx; }
# The view compares a column that was text, so it must be accepted.
my $kept = accept_all() . q{SELECT max(l), sum(took), (TABLE urgent) FROM copy.parts};

switch_to($node, 'today');
is(retyped(update('remote')), 'copy.o copy.o2 copy.parts', 'the update names the mirrors whose types change');
is(remote_rules(5), '10|10 days|numeric d', 'they get the types and identities of today');
is(sql('remote', $kept), 'high|3 days|1', 'with their views and the rows of a dropped partition');
sql('remote', q{SELECT bifang.drop_mirror_schema('copy')});
restore('schema', 'schema');
is(retyped((outcome($node, q{SELECT bifang.mirror_schema('public', 'copy', 'lake', 'app')}, connstr => $node->connstr('schema')))[2]), 'copy.o copy.o2 copy.parts', 'so does a restore');
sql('schema', q{SELECT bifang.ingest_schema('copy')}) for 1, 2;
is(sql('schema', $kept), 'high|3 days|1', '... with the same rows');
sql('schema', q{SELECT bifang.drop_mirror_schema('copy')});

like(update('direct'), qr/WARNING:\ +mirror\ public.of_third\ follows\ the\ name/x, 'the update names a mirror of 0.3');
is(follows('direct', 'third'), 'name', '... which follows the name');

my $told = update('stepwise');
like($told, qr/WARNING:.*dst[.]early.*"ann"/x, 'and the table of another role that 0.4 has filled');
take_dump('stepwise', 'today');
is(rules('stepwise'), 'name name', 'the mirrors of both releases follow the name');
is(sql('stepwise', q{CREATE TABLE src.notes (id int PRIMARY KEY); SELECT FROM bifang.ingest_schema('dst'); TABLE dst.notes}), 1, 'replace => true of 0.4 has ended');

restore('third', 'third');
is(follows('third', 'third'), 'name', 'a dump of 0.3');
for my $name (qw(fourth today))
{
	restore($name, $name);
	is(rules($name), 'name name', "the dump $name");
	is(sql($name, q{SELECT FROM bifang.ingest('of_renamed'); SELECT w FROM of_renamed}), 7, 'and the values of a renamed column');
}
done_testing();

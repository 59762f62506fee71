# A tenant manages its own lake tables without the server's owner, and a second name follows the table that writes.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

my $node = new_lake('own_tables', fsync => 'off', client_min_messages => 'warning');

# Returns the rows, or the SQLSTATE.
sub as_role
{
	my ($role, $sql) = @_;
	my (undef, $out, $err) = outcome($node, "\\set VERBOSITY sqlstate\nSET ROLE $role; $sql");

	return $err =~ /ERROR:\s+(\w+)/x ? $1 : $out;
}

$node->safe_psql('postgres', 'CREATE ROLE ann; CREATE ROLE eve; GRANT USAGE ON FOREIGN SERVER lake TO ann, eve; CREATE SCHEMA a AUTHORIZATION ann; GRANT USAGE ON SCHEMA a TO eve');

my $create = 'CREATE FOREIGN TABLE a.t (id int) SERVER lake';
my ($drop, $undrop) = map { "SELECT bifang.$_('lake', 'a', 't')" } qw(drop_table undrop_table);
is(as_role(ann => "$create; INSERT INTO a.t VALUES (1); DROP FOREIGN TABLE a.t; $create"), '42P07', 'the rows of a dropped foreign table keep its name');
is(as_role(eve => $drop), '42501', 'a stranger cannot drop them');
is(as_role(ann => "$drop; $create; INSERT INTO a.t VALUES (2); TABLE a.t"), "\n2", 'their owner can');
is(as_role(ann => q{ALTER TABLE a.t SET (managed = 'true'); DROP TABLE a.t; SELECT count(*) FROM bifang.tables WHERE namespace = 'a'}), 0, 'she makes her table managed');
is(as_role(eve => $undrop), '42501', 'a stranger cannot bring it back');
is(as_role(ann => qq{$undrop; $create OPTIONS ("table" 't'); TABLE a.t}), "\n2", 'she can');

as_role(ann => qq{CREATE FOREIGN TABLE a.second () SERVER lake OPTIONS ("table" 't'); GRANT SELECT ON a.second TO eve;
	DROP FOREIGN TABLE a.t; $create OPTIONS ("table" 't'); SELECT bifang.create_consumer('a.t', 'c')});
is(as_role(ann => q{SELECT foreign_table FROM bifang.consumers UNION ALL SELECT foreign_table FROM bifang.lag}), "a.t\na.t", 'the views name the writer, although it is the younger table');

my $load = q{SELECT status FROM bifang.rest_request('lake', 'loadTable', '{"namespace": ["a"], "table": "t"}', NULL)};
is(as_role(eve => $load), 200, 'a second name opens the files');
as_role(ann => q{ALTER TABLE a.t SET (time_travel = 'off')});
is(as_role(eve => $load), 403, 'but not if the writer hides its history');
like(as_role(eve => $_), qr/\A(?:0A000|55000|42809)\z/x, "nor does $_") for q{SELECT bifang.create_consumer('a.second', 'hers')}, q{SELECT bifang.read_point('a.second')};

$node->safe_psql('postgres', 'GRANT CREATE ON SCHEMA public TO ann, eve');
as_role($_ => "CREATE TABLE k USING bifang AS SELECT '$_' AS who; DROP TABLE k") for qw(ann eve);
is(as_role(ann => q{SELECT bifang.undrop_table('lake', 'public', 'k'); IMPORT FOREIGN SCHEMA public LIMIT TO (k) FROM SERVER lake INTO public; TABLE k}), "\nann",
	"she undoes her own drop, although another role has dropped that name since");

my $swap = join q{}, map { qq{SELECT FROM bifang.rest_request('lake', 'renameTable', '{}',
	'{"source": {"namespace": ["public"], "name": "$_->[0]"}, "destination": {"namespace": ["public"], "name": "$_->[1]"}}');} } [qw(u2 u2old)], [qw(u2n u2)];
is(as_role(ann => qq{CREATE TABLE u (id int) PARTITION BY LIST (id); CREATE TABLE u1 PARTITION OF u FOR VALUES IN (1) USING bifang;
	CREATE TABLE u2 PARTITION OF u FOR VALUES IN (2) USING bifang; INSERT INTO u VALUES (1), (2); SELECT FROM bifang.flush('u'), pg_sleep(0.01);
	SELECT clock_timestamp() AS earlier \\gset
	SELECT FROM pg_sleep(0.01); CREATE TABLE u2n USING bifang AS TABLE u2; SELECT FROM bifang.flush('u2n'); $swap
	SET bifang.as_of_timestamp = :'earlier'; TABLE u}), '55000', 'a parent has no state from before the swap of a partition');

# A superuser's restore gives each table to the role that had it.
sub restored
{
	my ($database, $options, $sql) = @_;

	$node->safe_psql('postgres', "CREATE DATABASE $database");
	$node->safe_psql($database, 'CREATE EXTENSION bifang_fdw; CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw; GRANT USAGE ON FOREIGN SERVER lake TO ann');
	$node->safe_psql($database, 'CREATE SCHEMA a AUTHORIZATION ann; CREATE SCHEMA away AUTHORIZATION eve') if $sql;
	my $messages = (run_command([ 'sh', '-c', "pg_dump --include-foreign-data=lake $options '${\ $node->connstr('postgres') }' | psql -qX '${\ $node->connstr($database) }'" ]))[1];
	return $sql ? $node->safe_psql($database, $sql) : $messages;
}
$node->safe_psql('postgres', q{CREATE SCHEMA away AUTHORIZATION eve; CREATE FOREIGN TABLE away.moved (id int) SERVER lake; INSERT INTO away.moved VALUES (1), (2);
	SELECT bifang.flush('away.moved'); ALTER TABLE away.moved SET SCHEMA a; ALTER TABLE a.moved OWNER TO ann; ALTER FOREIGN TABLE a.moved OPTIONS (ADD read_only 'true')});
is(restored('one', '-t a.moved', 'SELECT sum(id) FROM a.moved'), 3, "a read-only table in another role's namespace gets its rows");
as_role(ann => 'CREATE FOREIGN TABLE a.ren (id int) SERVER lake; INSERT INTO a.ren VALUES (1); ALTER TABLE a.ren RENAME TO ren2');
as_role(postgres => q{CREATE FOREIGN TABLE a.ren () SERVER lake OPTIONS ("table" 'ren')});
is(restored('whole', '-n a', 'INSERT INTO a.ren2 VALUES (2); SELECT sum(id) FROM a.ren'), 3, 'a dump tells which table writes');
local $ENV{PGOPTIONS} = '-c bifang.dump_rows=off';
like(restored('part', '-n a'), qr/cannot\ tell\ which\ foreign\ table\ writes\ lake\ table\ a[.]ren/x, "a superuser's read-only namesake does not take her table");

done_testing();

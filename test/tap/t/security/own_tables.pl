# A tenant manages its own lake tables without the server's owner, and a second name follows the table that writes.
use strict;
use warnings;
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

done_testing();

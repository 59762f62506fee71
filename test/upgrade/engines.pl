# In release 0.5, USAGE on a server let a role write the tables that another role's engine had created. An updated server keeps that rule.
use strict;
use warnings;
use Test::More;
use Lake;
use Release qw(needs_versions old_node switch_to);

needs_versions('0.5');

my $node = old_node('engines', '0.5');

sub sql { my ($sql) = @_; return $node->safe_psql('postgres', $sql); }

sub status
{
	my ($role, $operation, $table, $body) = @_;

	return sql(qq{SET ROLE $role; SELECT status FROM bifang.rest_request('lake', '$operation', '{"namespace": ["public"], "table": "$table"}', '$body')});
}

# One role creates a table, and another one changes it.
sub program
{
	my ($table) = @_;

	return status(creator => createTable => $table, '{"schema": {"type": "struct", "fields": [{"id": 1, "name": "id", "type": "int", "required": false}]}}') . q{ }
		. status(janitor => updateTable => $table, '{"requirements": [], "updates": [{"action": "set-properties", "updates": {"k": "v"}}]}');
}

sql(q{CREATE EXTENSION bifang_fdw; CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw; CREATE SERVER private FOREIGN DATA WRAPPER bifang_fdw;
	CREATE ROLE creator; CREATE ROLE janitor; GRANT USAGE ON FOREIGN SERVER lake TO creator, janitor; GRANT CREATE ON SCHEMA public TO creator});
is(program('old'), '200 200', 'the program runs on 0.5');
switch_to($node, 'today');
like((outcome($node, 'ALTER EXTENSION bifang_fdw UPDATE'))[2], qr/WARNING:\ \ server\ "lake"\ gets\ the\ option/x, 'the update names the server');
is(sql(q{SELECT srvname FROM pg_foreign_server WHERE 'compatibility=0.5' = ANY (srvoptions)}), 'lake', 'and leaves one alone that no other role uses');
is(program('new') . q{ } . sql('SELECT count(*) FROM new'), '200 200 0', 'the program still runs, and its table is an SQL table');
sql('ALTER SERVER lake OPTIONS (DROP compatibility)');
is(program('newer'), '200 403', 'without the option, the second role needs a grant');

done_testing();

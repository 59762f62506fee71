# bifang_rest in front of the extension itself: fresh loads, ETags, and changes of a role that hold at the next request.
use strict;
use warnings;
use Lake;
use PostgreSQL::Test::Utils;
use RestProgram;
use Test::More;

need_rest_program();
my $node = new_lake('served');

sub sql { return $node->safe_psql('postgres', $_[0]) }

sql(q{CREATE ROLE engine LOGIN PASSWORD 'secret'; GRANT SELECT ON t TO engine; INSERT INTO t (i) VALUES (1); SELECT bifang.flush('t')});
ask_for_passwords($node);
my $rest = RestProgram->start($node);
my $token = $rest->token('engine:secret');
my $prefix = $rest->request(GET => '/v1/config?warehouse=lake', token => $token)->{json}{overrides}{prefix};

sub load { return $rest->begin(GET => "/v1/$prefix/namespaces/public/tables/t", token => $token, @_) }

# The number of rows in the current snapshot, and the snapshot's sequence number.
sub state_of
{
	my ($metadata) = $_[0]{json}{metadata};
	my ($snapshot) = grep { $_->{'snapshot-id'} eq $metadata->{'current-snapshot-id'} } @{ $metadata->{snapshots} };

	return ($snapshot->{summary}{'total-records'}, $snapshot->{'sequence-number'});
}

my $first = answer_of(load());
my %unchanged = (headers => { 'If-None-Match' => $first->{headers}{etag} });
is(answer_of(load(%unchanged))->{status}, 304, 'an unchanged table');

sql('INSERT INTO t (i) VALUES (2)');
my @loads = map { load(%unchanged) } 1 .. 50;
my @states = map { [ state_of(answer_of($_)) ] } @loads;
is_deeply(\@states, [ ([ 2, $states[0][1] ]) x 50 ], '50 loads after a commit have its row, and the same snapshot');

sql('INSERT INTO t (i) VALUES (3)');
crash($node);
is((state_of(answer_of(load())))[0], 3, 'the first load after kill -9 of the server is fresh');

sql('REVOKE SELECT ON t FROM engine');
like(answer_of(load())->{status}, qr/^40[34]$/x, 'REVOKE holds at the next request');
sql('GRANT SELECT ON t TO engine');
is(answer_of(load())->{status}, 200, 'and so does GRANT');
my $hba = slurp_file($node->data_dir . '/pg_hba.conf');
for my $rule ([ "local all engine reject\n", 401 ], [ q{}, 200 ])
{
	my $loaded = sql('SELECT pg_conf_load_time()');

	unlink $node->data_dir . '/pg_hba.conf';
	$node->append_conf('pg_hba.conf', $rule->[0] . $hba);
	$node->reload;
	$node->poll_query_until('postgres', "SELECT pg_conf_load_time() > '$loaded'");
	is(answer_of(load())->{status}, $rule->[1], "a pooled connection follows pg_hba.conf to status $rule->[1]");
}
for my $change ([ 'CONNECTION LIMIT 0', 503 ], [ 'CONNECTION LIMIT -1', 200 ], [ 'NOLOGIN', 401 ], [ 'LOGIN', 200 ], [ q{PASSWORD 'secret'}, 200 ], [ q{PASSWORD 'new'}, 401 ])
{
	sql("ALTER ROLE engine $change->[0]");
	is(answer_of(load())->{status}, $change->[1], "the token after ALTER ROLE $change->[0]");
}

sql(q{CREATE ROLE analyst LOGIN PASSWORD 'secret' IN ROLE engine; ALTER ROLE analyst SET role = engine});
$token = $rest->token('analyst:secret');
is(answer_of(load())->{status}, 200, 'a login has the rights of its default role');
sql('REVOKE engine FROM analyst');
is(answer_of(load())->{status}, 403, 'and loses them with its membership');

sql('ALTER ROLE analyst NOINHERIT; GRANT engine TO analyst');
for my $change ([ 'RESET role', 403 ], [ 'SET role = engine', 200 ])
{
	sql("ALTER ROLE analyst $change->[0]");
	is(answer_of(load())->{status}, $change->[1], "a pooled connection after ALTER ROLE $change->[0]");
}
sql('ALTER ROLE engine RENAME TO former; CREATE ROLE engine ROLE analyst; REVOKE former FROM analyst');
is(answer_of(load())->{status}, 403, 'a new role of the same name does not keep the old one in use');
sql('DROP ROLE engine; ALTER ROLE former RENAME TO engine; GRANT engine TO analyst');
is(answer_of(load())->{status}, 200, 'the old role has its name again');
sql('ALTER ROLE analyst RESET role');
is(answer_of(load())->{status}, 403, 'the default role ends with its setting');
SKIP:
{
	skip 'SET OPTION needs PostgreSQL 16', 2 if sql('SHOW server_version_num') < 160_000;
	sql('ALTER ROLE analyst SET role = engine');
	is(answer_of(load())->{status}, 200, 'the default role is back');
	sql('REVOKE SET OPTION FOR engine FROM analyst');
	is(answer_of(load())->{status}, 403, 'and ends with the right to set it');
}
is($rest->stop, 0, 'the program stops');

done_testing();

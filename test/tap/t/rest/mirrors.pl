# Loads of the mirrors of a schema: during a copy in steps, and after the source's migrations.
use strict;
use warnings;
use Test::More;
use Lake;
use Mirrors qw(allow_mirrors source_of await_following);
use Peer;
use RestProgram;

need_rest_program();
my $node = new_lake('served_mirrors', fsync => 'off', 'bifang.worker' => 'on', 'bifang.worker_naptime' => 1,
	'bifang.worker_launch_interval' => 1, 'bifang.copy_step_size' => '375kB');

sub sql { return $node->safe_psql('postgres', $_[0]) }

allow_mirrors($node);
$node->restart;
my (undef, $arguments) = source_of($node, 'local');
sql(q{CREATE ROLE engine SUPERUSER LOGIN PASSWORD 'secret'});
sql("SELECT bifang.mirror_schema($arguments)");
await_following($node, $node);
ask_for_passwords($node);
my $rest = RestProgram->start($node);

# The number of rows in the current snapshot, or the status of an error.
sub loaded_rows
{
	my $answer = $rest->request(GET => "/v1/lake/namespaces/copy/tables/$_[0]", login => 'engine:secret');
	my $metadata = $answer->{json}{metadata} // return "status $answer->{status}";
	my ($snapshot) = grep { $_->{'snapshot-id'} eq $metadata->{'current-snapshot-id'} } @{ $metadata->{snapshots} };

	return $snapshot ? $snapshot->{summary}{'total-records'} - $snapshot->{summary}{'total-position-deletes'} : 0;
}

# Each step ends by storing its progress, and this lock stops it there.
my $gate = open_session($node);
sub await_step
{
	return $node->poll_query_until('postgres', q{SELECT EXISTS (SELECT FROM pg_locks WHERE relation = 'bifang.mirror_copy'::regclass AND NOT granted)})
		|| die "no step waits\n";
}

said($gate, 'BEGIN; LOCK bifang.mirror_copy IN SHARE MODE');
sql(q{CREATE TABLE shop.big AS SELECT g AS id, repeat('x', 800) AS pad FROM generate_series(1, 20000) g});
for (1 .. 2)
{
	await_step();
	said($gate, 'COMMIT; BEGIN; LOCK bifang.mirror_copy IN SHARE MODE');
}
await_step();
is(loaded_rows(sql(q{SELECT table_name FROM bifang.iceberg_tables WHERE table_namespace = 'copy'})), 0, 'a load flushes no part of the first copy');
$gate->quit;
await_following($node, $node);
is(loaded_rows('big'), 20_000, 'the mirror has the complete copy');

my @narrower = ({ action => 'add-schema', schema => { type => 'struct', fields => [{ id => 1, name => 'id', type => 'int', required => \0 }] } },
	{ action => 'set-current-schema', 'schema-id' => -1 });
like($rest->request(POST => '/v1/lake/namespaces/copy/tables/big', login => 'engine:secret', body => { requirements => [], updates => \@narrower })->{body},
	qr/columns\ of\ mirror/x, "an engine cannot change a mirror's columns");

sql('CREATE TABLE shop.next AS SELECT * FROM shop.big LIMIT 3');
await_following($node, $node);
sql('BEGIN; ALTER TABLE shop.big RENAME TO old; ALTER TABLE shop.next RENAME TO big; COMMIT');
is(loaded_rows('big'), 3, 'the first load after a swap has the rows of the table that took the name');

sql('ALTER TABLE shop.big ADD day date DEFAULT current_date; INSERT INTO shop.big VALUES (0)');
is(loaded_rows('big'), 4, 'and so has the first one after a backfill');
sql(q{INSERT INTO shop.big VALUES (0, 'x', 'infinity')});
$node->poll_query_until('postgres', q{SELECT state = 'stopped' FROM bifang.mirrors WHERE source_name = 'shop.big'});
is(loaded_rows('big'), 'status 400', 'a stopped mirror cannot be loaded');
sql(q{SELECT bifang.acknowledge('copy.big')});
is(loaded_rows('big'), sql('SELECT count(*) FROM copy.big'), 'once that is accepted, it has the rows that a SELECT sees');
done_testing();

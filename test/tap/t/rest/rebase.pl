# An engine's commit goes on top of our flushes, and of nothing else. test/rest/beside.py does the same with real engines and their files.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use JSON::PP;
use Lake;
use Peer qw(open_session said);
use RestProgram;

need_rest_program();
my $node = new_lake('rebase', fsync => 'off', autovacuum => 'off', client_min_messages => 'error');
my ($table, $count) = ('t', 0);

sub sql { my ($sql) = @_; return $node->safe_psql('postgres', $sql =~ s/%s/$table/grx) }

sql(q{CREATE ROLE engine LOGIN PASSWORD 'secret' SUPERUSER});
ask_for_passwords($node);
my $rest = RestProgram->start($node);
my $token = $rest->token('engine:secret');

sub path { return "/v1/lake/namespaces/public/tables/$table" }
sub load { my ($base, $query, %more) = @_; return $rest->request(GET => ($base // '') . path() . ($query // ''), token => $token, %more)->{json}{metadata} }
sub commit { my ($body, $base) = @_; return $rest->request(POST => ($base // '') . path(), token => $token, body => $body)->{status} }
sub snapshot { my ($m, $id) = @_; return (grep { $_->{'snapshot-id'} == $id } @{ $m->{snapshots} })[0] }
sub head { my ($m) = @_; return snapshot($m, $m->{'current-snapshot-id'}) }
sub rows { return sql(q{SELECT string_agg(id::text, ' ' ORDER BY id) FROM %s}) }
sub set_ref { my ($name, $id) = @_; return { action => 'set-snapshot-ref', 'ref-name' => $name, type => 'branch', 'snapshot-id' => 0 + $id } }
sub on_main { my ($m, @updates) = @_; return { updates => \@updates, requirements => [ { type => 'assert-ref-snapshot-id', ref => 'main', 'snapshot-id' => $m->{'current-snapshot-id'} } ] } }

# Makes a table with the rows 1 and 2 in one file and 3 and 4 in another. Returns its states with the first file and with both.
sub new_table
{
	$table = 'r' . ++$count;
	sql('CREATE FOREIGN TABLE %s (id int) SERVER lake; INSERT INTO %s VALUES (1), (2)');
	my $first = load();

	sql('INSERT INTO %s VALUES (3), (4)');
	return ($first, load());
}

# The request of an engine that has loaded $m, for a snapshot with the files of the state $files.
sub request_for
{
	my ($m, $files, $branch, %summary) = @_;
	my %snapshot = ('snapshot-id' => 1000 + ++$count, 'parent-snapshot-id' => $m->{'current-snapshot-id'}, 'timestamp-ms' => $m->{'last-updated-ms'},
		'sequence-number' => $m->{'last-sequence-number'} + 1, 'manifest-list' => head($files)->{'manifest-list'}, summary => \%summary);

	return on_main($m, { action => 'add-snapshot', snapshot => \%snapshot }, set_ref($branch, $snapshot{'snapshot-id'}));
}

# The engine deletes the rows 3 and 4.
for my $case ([ 'INSERT INTO %s VALUES (5)', '200: 1 2 5' ], [ 'UPDATE %s SET id = 9 WHERE id = 1', '200: 2 9' ], [ 'DELETE FROM %s WHERE id = 3', '200: 1 2' ],
	[ 'DELETE FROM %s WHERE id > 1', '200: 1' ], [ 'UPDATE %s SET id = 9 WHERE id = 3', '409: 1 2 4 9' ])
{
	for my $between ('SELECT', q{SELECT bifang.flush('%s')}, q{SELECT bifang.flush('%s'); SELECT bifang.optimize('%s', rewrite => 'all')})
	{
		my ($first, $seen) = new_table();

		sql("$case->[0]; $between");
		is(commit(request_for($seen, $first, 'main', operation => 'delete')) . ': ' . rows(), $case->[1], "$case->[0]; $between");
	}
}

my ($first, $seen) = new_table();
sql('INSERT INTO %s VALUES (5)');
my $flushed = load();
is(commit(on_main($seen, set_ref(main => $first->{'current-snapshot-id'}))), 409, 'a rollback does not pass over a flush');
is(commit(request_for($seen, $first, 'side', operation => 'delete')), 200, 'a snapshot of another branch gets a free sequence number');
is(snapshot(load(), 1000 + $count)->{'parent-snapshot-id'}, $seen->{'current-snapshot-id'}, 'and keeps its parent');

my $request = request_for($seen, $first, 'main', operation => 'delete', 'job-id' => 'j', 'total-records' => '2');
is(commit($request), 200, "the commit succeeds, try $_") for 1, 2;
my $head = head(load());
is_deeply([ @$head{qw(snapshot-id parent-snapshot-id)}, @{ $head->{summary} }{qw(operation job-id total-records bifang.writer)} ],
	[ 1000 + $count, $flushed->{'current-snapshot-id'}, 'delete', 'j', 3, undef ], "the snapshot stays the engine's, with the totals of its new place");
is(commit(request_for($seen, $seen, 'main', operation => 'append')), 409, "another engine's commit is a conflict");

($first, $seen) = new_table();
sql(q{ALTER FOREIGN TABLE %s ALTER id TYPE text; SELECT bifang.flush('%s')});
is(commit(request_for($seen, $first, 'main', operation => 'delete')) . ': ' . rows(), '409: 1 2 3 4', 'so is a rewrite of all rows');

# ---- /statements ----

sub records { my @arguments = @_; return head(load(@arguments))->{summary}{'total-records'} }
sub begin_statement { my $m = load('/statements', '?snapshots=all'); sql('INSERT INTO %s VALUES (7)'); return $m }

($first) = new_table();
begin_statement();
is(records(), 5, 'a refresh through the plain URL is fresh');
is(records('/statements', '', token => $rest->token('engine:secret')), 5, 'so is that of another client');
is(join(' ', map { records('/statements') } 1 .. 3), '4 4 5', "two refreshes repeat the client's load");
begin_statement();
is(records('/statements', '?snapshots=all'), 6, 'every load is fresh');
commit(on_main(begin_statement(), { action => 'set-properties', updates => { k => 'v' } }), '/statements');
is(load('/statements')->{properties}{k}, 'v', "a refresh has the client's own commit");
$seen = begin_statement();
commit(request_for($seen, $seen, 'main', operation => 'append'));
is(records('/statements'), 8, "after another engine's commit, a refresh is fresh");

$seen = load();
for my $change ('UPDATE %s SET id = 9 WHERE id = 3', q{SELECT bifang.flush('%s')})
{
	sql($change);
	is(commit(request_for($seen, $first, 'main', operation => 'delete', 'added-delete-files' => '1'), '/statements'), 400, "a conflict over a row is final: $change");
}

($first, $seen) = new_table();
my ($idle, $engine) = map { open_session($node) } 1, 2;
my $deletion = encode_json(request_for($seen, $first, 'main', operation => 'delete'));
said($idle, "BEGIN; DELETE FROM $table WHERE id = 1");
$engine->query_until(qr/begun/x, qq{\\echo begun\nSELECT status FROM bifang.rest_request('lake', 'updateTable', '{"namespace": ["public"], "table": "$table", "waitMs": 600000}', '$deletion');\n});
$node->poll_query_until('postgres', 'SELECT count(*) > 0 FROM pg_locks WHERE NOT granted') or die "the commit does not wait\n";
is((outcome($node, "SET lock_timeout = '1s'; DELETE FROM $table WHERE id = 2"))[2], q{}, 'a commit that waits for an open transaction holds up no other');
said($idle, 'ROLLBACK');
is(said($engine, 'SELECT') . ': ' . rows(), '200: 1', 'and succeeds after it');
$_->quit for $idle, $engine;

$rest->stop;
done_testing();

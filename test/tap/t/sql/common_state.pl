# Time travel shows no half of a transaction, whatever the tables' histories have recorded of their flushes.
use strict;
use warnings;
use JSON::PP;
use Test::More;
use Lake;
use Peer;

my $node = new_lake('common_state', fsync => 'off', client_min_messages => 'warning', 'bifang.worker_thin_age' => 0);
my $session = open_session($node);
my $torn = qr/^55000:.*"\ have\ no\ common\ state/x;

sub sql { my ($sql) = @_; return said($session, "SELECT FROM pg_sleep(0.002); $sql") =~ s/^\s+|\s+$//grx; }
sub now { return sql('SELECT clock_timestamp()'); }
sub flush { my ($t) = @_; return sql("SELECT FROM bifang.flush('$t')"); }
sub total { my ($t, $time) = @_; return sql("BEGIN; SET LOCAL bifang.as_of_timestamp = '$time'; SELECT sum(n) FROM $t; ROLLBACK"); }
sub path { my ($t) = @_; return qq{'{"namespace": ["public"], "table": "$t"}'}; }

# Returns a time of a common state, and one at which only the first of two tables has flushed a transfer.
sub transfer
{
	my ($t, $prepare) = @_;

	sql("CREATE TABLE ${t}_a (n int) USING bifang; CREATE TABLE ${t}_b (n int) USING bifang; CREATE VIEW $t AS TABLE ${t}_a UNION ALL TABLE ${t}_b;
		$prepare; INSERT INTO ${t}_a VALUES (50); INSERT INTO ${t}_b VALUES (50)");
	flush($_) for "${t}_b", "${t}_a";
	my $saved = now();
	sql("BEGIN; INSERT INTO ${t}_a VALUES (-30); INSERT INTO ${t}_b VALUES (30); COMMIT");
	flush("${t}_a");
	return ($saved, now());
}

my ($saved, $half) = transfer('plain', q{SELECT FROM bifang.set_property('plain_b', 'history.flushes', 'full')});
is(total('plain', $saved), 100, 'the log tells what a snapshot lacks');
flush('plain_b');
like(total('plain', $half), qr/^55000:.*may\ have\ no\ common\ state/x, 'a flush that has recorded nothing does not');
is(total('plain', now()), 100, 'the newest snapshots lack nothing');

($saved, $half) = transfer('parent', 'CREATE TABLE child () INHERITS (parent_b) USING bifang');
flush('parent_b');
is(total('parent', $saved), 100, 'a table with a child records its flushes');
like(total('parent', $half), $torn, '... and is refused in between');

($saved, $half) = transfer('thin', q{});
for (1 .. 30)
{
	sql("CALL bifang.rest_flush('lake', ${\ path('thin_b') })");
	sql('INSERT INTO thin_b VALUES (0), (0)');
}
is(sql(q{SELECT count(*) FILTER (WHERE n = '1'), bool_or(n = '2') FROM (SELECT summary ->> 'added-records' AS n
	FROM bifang.snapshots('thin_b') JOIN bifang.history('thin_b') USING (snapshot_id)) s}), '1|t', "the transfer's flush was thinned");
is(total('thin', $saved), 100, 'a saved state outlasts thinning');
like(total('thin', $half), $torn, '... and so does the refusal');

transfer('engine', q{});
my $m = decode_json(sql("SELECT convert_from(answer, 'UTF8') FROM bifang.rest_request('lake', 'loadTable', ${\ path('engine_b') })"))->{metadata};
my ($head) = grep { $_->{'snapshot-id'} eq $m->{'current-snapshot-id'} } @{ $m->{snapshots} };
my %snapshot = ('snapshot-id' => 7, 'parent-snapshot-id' => $head->{'snapshot-id'}, 'sequence-number' => $m->{'last-sequence-number'} + 1, summary => { operation => 'append' },
	'manifest-list' => $head->{'manifest-list'}, 'timestamp-ms' => 0 + sql('SELECT (extract(epoch FROM clock_timestamp()) * 1000)::bigint'));
my $commit = encode_json({ requirements => [], updates => [ { action => 'add-snapshot', snapshot => \%snapshot },
	{ action => 'set-snapshot-ref', 'ref-name' => 'main', type => 'branch', 'snapshot-id' => 7 } ] });
is(sql("SELECT status FROM bifang.rest_request('lake', 'updateTable', ${\ path('engine_b') }, '$commit')"), 200, 'an engine commits');
like(total('engine', now()), $torn, 'the table with the newest snapshot can lack a change too');

done_testing();

# An incremental reader gets every inserted row or an error, however often a table is loaded. The reader here follows Iceberg's rules.
use strict;
use warnings;
use JSON::PP;
use List::Util qw(first sum0);
use PostgreSQL::Test::Utils;
use Test::More;
use Clock;
use Lake;

my $node = new_lake('incremental', fsync => 'off', autovacuum => 'off', client_min_messages => 'error', log_statement => 'none');
my $clock = Clock->new($node);
my $table = '{"namespace": ["public"], "table": "e", "waitMs": 100000}';
my $rounds = 0;

sub sql { my ($sql) = @_; return $clock->sql($sql); }
sub operation { my ($s) = @_; return $s->{summary}{operation}; }
sub file { return decode_json(slurp_file(sql(q{SELECT replace(metadata_location, 'file://', '') FROM bifang.tables WHERE table_name = 'e'}))); }
sub head { return sql(q{SELECT snapshot_id FROM bifang.refs('e') WHERE name = 'main'}) + 0; }
sub load { my (%parameters) = @_; return request('loadTable', 'NULL', %parameters); }
sub commit { my (%update) = @_; return request('updateTable', q{'} . encode_json({ requirements => [], updates => [ \%update ] }) . q{'}); }
sub set_ref { my ($type, $name, $id) = @_; return commit(action => 'set-snapshot-ref', type => $type, 'ref-name' => $name, 'snapshot-id' => $id + 0); }

sub request
{
	my ($operation, $body, %more) = @_;
	my $parameters = encode_json({ %{ decode_json($table) }, %more });
	my $answer = sql("SELECT convert_from(answer, 'UTF8') FROM bifang.rest_request('lake', '$operation', '$parameters', $body)");

	return decode_json($answer)->{metadata} // die "$answer\n";
}

# Each round appends two rows, of which one replaces a row. Returns a reader's place after them.
sub flush_rounds
{
	my ($n, $seconds) = @_;

	for (1 .. $n)
	{
		$rounds++;
		sql("INSERT INTO e (id, v) VALUES ($rounds, 0); UPDATE e SET v = $rounds WHERE id = 0; CALL bifang.rest_flush('lake', '$table')");
		$clock->pass_time($seconds) if $rounds % 10 == 0;
	}
	return { id => head(), rounds => $rounds, position => sql(q{SELECT bifang.position('e')}) };
}

# Main's snapshots as far as parents lead, the oldest first.
sub ancestors
{
	my ($metadata) = @_;
	my %by_id = map { $_->{'snapshot-id'} => $_ } @{ $metadata->{snapshots} };
	my @line;

	die "a snapshot is listed twice\n" if keys %by_id != @{ $metadata->{snapshots} };
	for (my $s = $by_id{ $metadata->{'current-snapshot-id'} }; $s; $s = $by_id{ $s->{'parent-snapshot-id'} // q{} }) { unshift @line, $s }
	return @line;
}

sub read_from
{
	my ($place, $metadata) = @_;
	my @line = ancestors($metadata);
	my $at = (first { ($line[$_]{'parent-snapshot-id'} // q{}) eq $place->{id} } 0 .. $#line) // return 'error';
	my $rows = sum0 map { $_->{summary}{'added-records'} } grep { operation($_) eq 'append' } @line[ $at .. $#line ];

	return 'a stream stops' if grep { operation($_) eq 'overwrite' } @line[ $at .. $#line ];
	return $rows == 2 * ($rounds - $place->{rounds}) ? 'all' : "$rows rows";
}

sub feed_has_all
{
	my ($place) = @_;

	return sql("SET bifang.changes_since = '$place->{position}'; SELECT count(*) FROM e; RESET bifang.changes_since") == 3 * ($rounds - $place->{rounds});
}

sql(q{DROP FOREIGN TABLE t, p; CREATE FOREIGN TABLE e (id int, v int, change text OPTIONS (meta 'change')) SERVER lake;
	INSERT INTO e (id, v) VALUES (0, 0); SELECT FROM bifang.flush('e')});
$clock->start_worker;
my $untagged = flush_rounds(3, 11);
my $tagged = flush_rounds(22, 11);
load(client => 1, snapshots => 'all');
flush_rounds(105, 400);
my $loaded = load();
is(load(client => 1)->{'current-snapshot-id'}, $tagged->{id}, "a long statement's refresh repeats a load whose snapshot is archived");
is(read_from($tagged, file()), 'error', 'the metadata file stays short');
cmp_ok(sql(q{SELECT count(*) FROM bifang.snapshots('e') WHERE summary ? 'bifang.covered'}), '<', 20, 'and so does the private branch');
is(read_from($untagged, $loaded), 'all', 'a load has the history of more than an hour');
is_deeply([ map { $_->{'snapshot-id'} } @{ $loaded->{'snapshot-log'} } ], [ map { $_->{'snapshot-id'} } grep { operation($_) ne 'delete' } ancestors($loaded) ],
	'its log has each state, and no half of a flush');
my @halves = (grep { operation($_) eq 'delete' } ancestors($loaded))[ 0 .. 29 ];
is(sql(join q{}, map { qq{SELECT FROM set_config('bifang.as_of_timestamp', (to_timestamp(0) + interval '$_->{'timestamp-ms'} ms')::text, false);
	SELECT v FROM e WHERE id = 0; RESET bifang.as_of_timestamp;} } @halves), join("\n", 1 .. 30), 'time travel to an archived delete gets its append');

is(read_from($untagged, set_ref(tag => 'job', $tagged->{id})), 'all', 'an archived snapshot can be tagged, and the answer has the history too');
ok(feed_has_all($untagged) && feed_has_all($tagged), 'positions before and after it stay valid');
is(sql(q{SELECT count(*) - count(DISTINCT snapshot_id) FROM bifang.snapshots('e')}), 0, 'each snapshot is in one place');
flush_rounds(21, 7200);
$loaded = load();
is(read_from($untagged, $loaded), 'error', 'hours later, a reader without a tag gets an error');
is(operation((ancestors($loaded))[0]), 'overwrite', 'and so does a new stream');
is(read_from($tagged, $loaded) . q{ } . read_from($tagged, file()), 'all all', 'nothing after the tag is thinned');

# Takes sequence numbers, as that many flushes would.
sub skip_flushes
{
	my ($n) = @_;
	my $metadata = file();
	my $path = sql(q{SELECT replace(metadata_location, 'file://', '') FROM bifang.tables WHERE table_name = 'e'}) =~ s{-[^/]+\z}{-skipped.metadata.json}rx;

	$metadata->{'last-sequence-number'} += 4 * $n;
	append_to_file($path, encode_json($metadata));
	sql("UPDATE bifang.iceberg_tables SET previous_metadata_location = metadata_location, metadata_location = '$path' WHERE table_name = 'e'");
	return flush_rounds(2, 11);
}
skip_flushes(1000);
is(read_from($tagged, load()) . q{ } . read_from($tagged, file()), 'all error', 'a long history after a tag is archived');
ok(feed_has_all($untagged), 'the change feed still has all rows');

my @line = ancestors(load());
commit(action => 'remove-snapshots', 'snapshot-ids' => [ $line[40]{'snapshot-id'} + 0 ]);
is((ancestors(load()))[0]{'snapshot-id'}, $line[41]{'snapshot-id'}, 'an engine can expire an archived snapshot');
set_ref(tag => 'job', (first { operation($_) eq 'append' } @line[ 41 .. 50 ])->{'snapshot-id'});
flush_rounds(1, 11);
my $served = q{SELECT count(*) > 100 FROM bifang.archived_snapshot WHERE kept_until = 'h'};
my $before = sql($served);
skip_flushes(30_000);
is($before . sql($served), 'tf', 'a forgotten tag does not hold the history for ever');

# Returns an archived snapshot that follows an update. The given statement and inserts come after it.
sub archived_before
{
	my ($statement) = @_;
	my $id = flush_rounds(2, 0)->{id};
	my $flush = "INSERT INTO e (id) VALUES (-1); CALL bifang.rest_flush('lake', '$table');";

	sql($flush x 5 . "$statement;" . $flush x 5);
	for my $seconds (1000, 3700) { $clock->pass_time($seconds); sql($flush x 5) }
	die "snapshot $id is not archived\n" if grep { $_->{'snapshot-id'} == $id } @{ file()->{snapshots} };
	return $id;
}
my $target = archived_before('SELECT');
my $rows = sql('SELECT count(*) FROM e');
set_ref(branch => 'main', $target);
is(sql('SELECT count(*) FROM e'), $rows, 'an update before an archived snapshot does not hinder a rollback to it');
flush_rounds(1, 0);
ok(set_ref(tag => 'job', archived_before('ALTER TABLE e ALTER v TYPE text')), "an archived snapshot can be tagged after a column's type has changed");

# Each expiry takes a few old snapshots of a new table, whose next ones are archived before or afterwards.
sql(q{DROP FOREIGN TABLE e; SELECT bifang.drop_table('lake', 'public', 'e'); CREATE FOREIGN TABLE e (id int, v int) SERVER lake;
	INSERT INTO e VALUES (0, 0); SELECT FROM bifang.flush('e')});
my $reader = flush_rounds(6, 0);
sql(q{SELECT bifang.expire('e', interval '0', 11)});
flush_rounds(100, 0);
is(read_from($reader, load()), 'all', 'the snapshots that bifang.expire() has left stay');
for my $n (1, 1, 1, 3)
{
	my @ids = map { $_->{'snapshot-id'} + 0 } ancestors(load());

	commit(action => 'remove-snapshots', 'snapshot-ids' => [ splice @ids, 0, $n ]);
	flush_rounds(2, 0);
	is((ancestors(load()))[0]{'snapshot-id'}, $ids[0], "an engine's expiry of the oldest $n takes no other snapshot");
}
is(read_from($reader, load()) . q{ } . read_from($reader, file()), 'all error', 'and a stream goes on through the archive');

# DuckDB gets each flush with the time of its changes. Here those are older than the flush before.
sql(q{BEGIN; INSERT INTO e VALUES (-2, 0); PREPARE TRANSACTION 'slow'});
$clock->pass_time(10);
my $before_ms = sql('SELECT (extract(epoch FROM now()) * 1000)::bigint');
$clock->pass_time(2);
my $quick = flush_rounds(1, 0)->{id};
sql(q{COMMIT PREPARED 'slow'});
sql("CALL bifang.rest_flush('lake', '$table')");
$clock->pass_time(100);
cmp_ok((first { $_->{'snapshot-id'} == $quick } @{ load(clientAgeMs => 1)->{'snapshot-log'} })->{'timestamp-ms'}, '>', $before_ms, 'a long transaction dates no other flush back');
is(sql(q{SELECT kind, error FROM bifang.jobs WHERE error IS NOT NULL; SELECT * FROM bifang.check() WHERE severity <> 'notice'}), q{}, 'no job has failed');
$clock->finish;
done_testing();

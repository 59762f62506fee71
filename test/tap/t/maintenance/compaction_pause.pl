# When the worker holds a compaction back: for its pause, and for another engine's statement.
use strict;
use warnings;
use JSON::PP;
use PostgreSQL::Test::Utils;
use Test::More;
use Clock;
use Lake;

my $node = new_lake('compaction_pause', fsync => 'off', autovacuum => 'off', client_min_messages => 'error');
my $clock = Clock->new($node);

sub sql { my ($sql) = @_; return $clock->sql($sql); }
sub compactions { my ($table) = @_; return sql("SELECT count(*) FROM bifang.jobs WHERE table_name = '$table' AND kind = 'compact'"); }

sub update_and_load
{
	sql(q{UPDATE loaded SET v = v + 1 WHERE id <= 40});
	my $answer = sql(q{CALL bifang.rest_flush('lake', '{"namespace": ["public"], "table": "loaded"}')});
	die "the flush has failed: $answer\n" if $answer !~ /\A204/x;
	return;
}

# Another engine's commit, whose snapshot has the files of its parent.
sub commit_of_engine
{
	my $m = decode_json(slurp_file(sql(q{SELECT replace(metadata_location, 'file://', '') FROM bifang.tables WHERE table_name = 'loaded'})));
	my ($head) = grep { $_->{'snapshot-id'} eq $m->{'current-snapshot-id'} } @{ $m->{snapshots} };
	my %snapshot = ('snapshot-id' => 7, 'parent-snapshot-id' => 0 + $head->{'snapshot-id'}, 'sequence-number' => $m->{'last-sequence-number'} + 1,
		'timestamp-ms' => $m->{'last-updated-ms'} + 1, 'manifest-list' => $head->{'manifest-list'}, summary => { operation => 'append' });
	my $body = encode_json({ requirements => [], updates => [ { action => 'add-snapshot', snapshot => \%snapshot },
		{ action => 'set-snapshot-ref', 'ref-name' => 'main', type => 'branch', 'snapshot-id' => 7 } ] });

	return qq{SELECT status FROM bifang.rest_request('lake', 'updateTable', '{"namespace": ["public"], "table": "loaded"}', convert_to('$body', 'UTF8'))};
}

sql(q{DROP FOREIGN TABLE t, p;
	CREATE FOREIGN TABLE wide (p int, v int) SERVER lake OPTIONS (partition_by 'p');
	CREATE FOREIGN TABLE loaded (id int, v int) SERVER lake;
	INSERT INTO wide SELECT i, 0 FROM generate_series(1, 70) i;
	INSERT INTO loaded SELECT i, 0 FROM generate_series(1, 100) i;
	SELECT FROM bifang.flush('wide'), bifang.flush('loaded') l});
$clock->start_worker;

for my $round (1 .. 2)
{
	sql('UPDATE wide SET v = v + 1');
	$clock->pass_time($_) for 11, 61, 11;
}
is(compactions('wide'), 1, 'one flush of many partitions does not end the pause');

update_and_load();
$clock->pass_time($_) for 11, 500;
is(compactions('loaded'), 0, 'the flush for a load is not followed by a compaction, which would fail the statement of that engine');
$clock->pass_time(100);
is(compactions('loaded'), 1, 'it comes ten minutes later');

for my $round (1 .. 4)
{
	update_and_load();
	$clock->pass_time($_) for 11, 490;
}
is(compactions('loaded'), 2, 'a series of loads holds it back for half an hour at most');

$clock->pass_time(1800);
my $before = compactions('loaded');
sql(q{ALTER FOREIGN TABLE loaded OPTIONS (ADD worker 'false'); UPDATE loaded SET v = v + 1 WHERE id <= 40; SELECT FROM bifang.flush('loaded')});
is(sql(commit_of_engine()), 200, 'an engine commits to a table whose compaction is due');
sql('ALTER FOREIGN TABLE loaded OPTIONS (DROP worker)');
$clock->pass_time($_) for 11, 500;
is(compactions('loaded'), $before, 'the worker waits for its next statement');
$clock->pass_time(100);
is(compactions('loaded'), $before + 1, 'for ten minutes');

$clock->finish;
done_testing();

# A streaming writer finds its last checkpoint from main's head, however much was thinned, expired or erased since.
use strict;
use warnings;
use JSON::PP;
use PostgreSQL::Test::Utils;
use Test::More;
use Clock;
use Lake;

my $node = new_lake('checkpoints', fsync => 'off', autovacuum => 'off', client_min_messages => 'warning');
my $clock = Clock->new($node);
my $snapshots = 0;

sub sql { my ($sql) = @_; return $clock->sql($sql); }
sub metadata { return decode_json(slurp_file(sql(q{SELECT replace(metadata_location, 'file://', '') FROM bifang.tables WHERE table_name = 's'}))); }
sub flink { my ($job, $id) = @_; return ('flink.job-id' => $job, 'flink.operator-id' => 'sink', 'flink.max-committed-checkpoint-id' => "$id"); }

# The unbroken chain of main's ancestors.
sub chain
{
	my ($m) = @_;
	my %by_id = map { $_->{'snapshot-id'} => $_ } @{ $m->{snapshots} };
	my @chain = $by_id{ $m->{'current-snapshot-id'} };

	push @chain, $by_id{ $chain[-1]{'parent-snapshot-id'} } while $by_id{ $chain[-1]{'parent-snapshot-id'} // q{} };
	return @chain;
}

# A writer's commit, whose snapshot has the files of its parent.
sub request
{
	my (%summary) = @_;
	my $m = metadata();
	my ($head) = chain($m);
	my %snapshot = ('snapshot-id' => ++$snapshots, 'parent-snapshot-id' => 0 + $head->{'snapshot-id'}, 'sequence-number' => $m->{'last-sequence-number'} + 1,
		'timestamp-ms' => $m->{'last-updated-ms'} + 1, 'manifest-list' => $head->{'manifest-list'}, summary => { operation => 'append', %summary });
	my $body = encode_json({ requirements => [], updates => [ { action => 'add-snapshot', snapshot => \%snapshot },
		{ action => 'set-snapshot-ref', 'ref-name' => 'main', type => 'branch', 'snapshot-id' => $snapshots } ] });

	return qq{SELECT status FROM bifang.rest_request('lake', 'updateTable', '{"namespace": ["public"], "table": "s"}', convert_to('$body', 'UTF8'))};
}

sub commit { my (%summary) = @_; return sql(request(%summary)) == 200 || die "the commit fails\n"; }
sub refusal { my (%summary) = @_; return (outcome($node, request(%summary)))[2]; }

# What the three writers find when they start again.
sub found
{
	my @summaries = map { $_->{summary} } chain(metadata());
	my ($flink) = grep { ($_->{'flink.job-id'} // q{}) eq 'job' && $_->{'flink.operator-id'} eq 'sink' } @summaries;
	my ($spark) = grep { ($_->{'spark.sql.streaming.queryId'} // q{}) eq 'query' } @summaries;
	my ($connect) = grep { $_->{'kafka.connect.offsets.control.group'} } @summaries;

	return join q{ }, map { $_ // 'none' } $flink->{'flink.max-committed-checkpoint-id'}, $spark->{'spark.sql.streaming.epochId'}, $connect->{'kafka.connect.offsets.control.group'};
}

sub has_original { return sql(q{SELECT count(*) FROM bifang.snapshots('s') WHERE snapshot_id <= 4}); }

sql(q{CREATE TABLE s (i int) USING bifang; INSERT INTO s VALUES (0); SELECT bifang.flush('s')});
commit(flink(job => $_)) for 9, 10;
commit('spark.sql.streaming.queryId' => 'query', 'spark.sql.streaming.epochId' => '20');
commit('kafka.connect.offsets.control.group' => '{"0":30}');
my $all = '10 20 {"0":30}';
my %answers;

for (1 .. 13)
{
	sql(q{INSERT INTO s VALUES (1); SELECT bifang.flush('s');} x 20);
	$answers{ found() } = 1;
}
is(join(q{, }, keys %answers), $all, 'many flushes hide no checkpoint');
ok(!grep({ $_->{'snapshot-id'} == 2 } chain(metadata())), 'although the chain no longer reaches the commits');
my $untag = encode_json({ requirements => [], updates => [ { action => 'remove-snapshot-ref', 'ref-name' => 'bifang-thinned' } ] });
like((outcome($node, qq{SELECT status FROM bifang.rest_request('lake', 'updateTable', '{"namespace": ["public"], "table": "s"}', convert_to('$untag', 'UTF8'))}))[2],
	qr/refused.*drops\ tag/x, "an engine cannot drop the tag that makes its expiry safe beside such gaps");

sql(q{SELECT bifang.expire('s', '0')});
is(found() . has_original(), "${all}0", 'nor does their expiry');
is(sql(q{SELECT snapshots FROM bifang.expire('s', '0')}), 0, 'after which the table is at rest');
sql(q{DELETE FROM s WHERE i = 0});
sql(q{CALL bifang.erase('s')});
is(found(), $all, 'nor an erasure');

sql(q{SELECT bifang.set_property('s', 'history.expire.max-snapshot-age-ms', '1');} . q{INSERT INTO s VALUES (1); SELECT bifang.flush('s');} x 3);
is(found(), $all, 'nor a table whose commits expire snapshots');
commit(flink("batch $_" => '9223372036854775807')) for 1 .. 9;
is((outcome($node, q{SELECT bifang.expire('s', '0')}))[2] . found(), $all, 'jobs that have ended take no room');
commit(flink("other $_" => 1)) for 1 .. 6;
like((outcome($node, q{SELECT bifang.expire('s', '0')}))[2] . found(), qr/^none.20/x, 'the oldest of nine writers goes');
like(refusal(flink(job => $_)), qr/refused.*has\ checkpoint\ $_\ of\ writer\ job\ already/x, "it cannot commit checkpoint $_ again") for 9, 10;
ok(commit(flink(job => 11)), 'but it can go on');
commit(flink(late => 1));
sql(q{SELECT bifang.expire('s', '0')});
like(refusal(%$_), qr/refused.*already/x, 'nor can Spark or Kafka Connect repeat a checkpoint')
	for (+{ 'spark.sql.streaming.queryId' => 'query', 'spark.sql.streaming.epochId' => '20' }, +{ 'kafka.connect.offsets.control.group' => '{"0":30}' });
is(sql(q{SELECT sum(i) FROM s; SELECT * FROM bifang.check('s') WHERE severity = 'error'}), 263, 'the rows are what they were');
$clock->finish;
done_testing();

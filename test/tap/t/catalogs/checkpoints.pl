# Our expiry in an outside catalog keeps a streaming writer's last checkpoint, also if other commits come before its delivery.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Outside;
use RestCatalog;

my $peer = RestCatalog->new(PostgreSQL::Test::Utils::tempdir());
my $flush = q{SELECT bifang.flush('t')};
my $snapshots = 0;

start_outside("catalog 'rest', catalog_uri '${\ $peer->url }'");

# The unbroken chain of main's ancestors.
sub chain
{
	my $m = $peer->metadata('t');
	my %by_id = map { $_->{'snapshot-id'} => $_ } @{ $m->{snapshots} };
	my @chain = $by_id{ $m->{'current-snapshot-id'} };

	push @chain, $by_id{ $chain[-1]{'parent-snapshot-id'} } while $by_id{ $chain[-1]{'parent-snapshot-id'} // q{} };
	return @chain;
}

# Flink's commit, whose snapshot has the files of its parent.
sub flink_commits
{
	my ($job, $checkpoint) = @_;
	my $m = $peer->metadata('t');
	my ($head) = chain();
	my %snapshot = ('snapshot-id' => ++$snapshots, 'parent-snapshot-id' => 0 + $head->{'snapshot-id'}, 'sequence-number' => $m->{'last-sequence-number'} + 1,
		'timestamp-ms' => $m->{'last-updated-ms'} + 1, 'manifest-list' => $head->{'manifest-list'},
		summary => { operation => 'append', 'flink.job-id' => $job, 'flink.operator-id' => 'sink', 'flink.max-committed-checkpoint-id' => "$checkpoint" });

	return $peer->update('t', { action => 'add-snapshot', snapshot => \%snapshot }, { action => 'set-snapshot-ref', 'ref-name' => 'main', type => 'branch', 'snapshot-id' => $snapshots });
}

# What the job finds when it starts again.
sub found
{
	my ($job) = @_;
	my ($summary) = grep { ($_->{'flink.job-id'} // q{}) eq $job } map { $_->{summary} } chain();

	return $summary->{'flink.max-committed-checkpoint-id'} // 'none';
}

sub expire_around
{
	my ($meanwhile) = @_;

	add();
	ours($flush);
	$peer->faults(('add-snapshot => refuse 403') x 99);
	said(q{SELECT bifang.expire('t', '0')});
	$peer->faults;
	$meanwhile->();
	return ours(q{SELECT bifang.sync('t');} . q{SELECT bifang.expire('t', '0');} x 2);
}

add();
ours($flush);
flink_commits(job => 10);
expire_around(sub { });
is(found('job'), 10, 'an expiry keeps the checkpoint');
ok(!grep({ $_->{'snapshot-id'} == 1 } chain()), 'although the commit has expired');
expire_around(sub { add('them') });
is(found('job'), 10, "another engine's append comes before the delivery");
flink_commits(job => 11);
expire_around(sub { flink_commits(job => 12) });
is(found('job'), 12, "the job's next checkpoint comes before the delivery");
agrees('the rows are what they were', 1);
done_testing();

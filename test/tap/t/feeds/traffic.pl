# A follower fetches each record once, and still notices that its topic is another one.
use strict;
use warnings;
use Test::More;
use Lake;
use Feeds qw(start_feeds sql fed);
use Peer;

my ($batches, $records, $bytes) = (12, 4, 50_000);
my ($node, $session) = start_feeds('traffic', 'bifang.worker_naptime' => 1);

sub eventually { my ($holds) = @_; return $node->poll_query_until('postgres', "SELECT $holds") || die "never: $holds\n"; }

fed('a', 1, '"offset" bigint, value text', undef, q{});
sql(q{ALTER SERVER lake OPTIONS (ADD verify_interval '0')});
start_worker($node);
for my $batch (1 .. $batches)
{
	peer("produce a 0 $records x $bytes");
	eventually("count(*) = $batch * $records FROM ONLY a");
}
cmp_ok(peer('sent') / ($batches * $records * $bytes), '<', 1.5, 'the brokers send little more than the records');

peer('renew', 'create a 1', 'produce a 0 100 y');
eventually(q{problem ~ 'was made again' FROM bifang.lag WHERE table_name = 'a'});
is(sql('SELECT count(*) FROM ONLY a'), $batches * $records, 'nothing of a new topic is ingested, although it is longer');

$session->quit;
$node->stop;
done_testing();

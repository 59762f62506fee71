# A consumer group's coordinator is away for longer than librdkafka keeps a request, and comes back on another broker.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Feeds qw(start_feeds sql fed);
use Peer;

my $library_keeps_s = 60;
my ($node, $session) = start_feeds('coordinator', 'bifang.worker_naptime' => 1);

sub eventually { my ($holds, $what) = @_; return ok($node->poll_query_until('postgres', "SELECT $holds"), $what); }

fed('a', 1, 'id int', undef, q{, value 'json', consumer_group 'lake'});
peer('coordinator lake 0', 'produce_json a 1 0 3');
start_worker($node);
eventually(q{warnings::text ~ 'could not report.*group "lake"' FROM bifang.lag WHERE table_name = 'a'}, 'reports that fail are a warning');
peer('produce_json a 1 3 2');
eventually('count(*) = 5 FROM ONLY a', 'the feed goes on');

sleep $library_keeps_s - 4;
peer('coordinator lake 3');
my $deadline = time + $PostgreSQL::Test::Utils::timeout_default;
sleep 1 while peer('committed lake a 1') ne '5' && time < $deadline && -e $node->data_dir . '/postmaster.pid';
is(peer('committed lake a 1'), 5, 'the group gets the offsets when it has a coordinator again');
unlike(slurp_file($node->logfile), qr/terminated by signal/, 'and no process has crashed');

$session->quit;
$node->stop;
done_testing();

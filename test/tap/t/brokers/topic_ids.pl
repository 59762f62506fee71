# A topic whose id changes from one answer to the next. librdkafka 2.4 to 2.9 would then use freed memory. To run the test with one
# of these versions, put its directory into LD_LIBRARY_PATH.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Feeds qw(start_feeds sql fed);
use Peer;

# The C library overwrites freed memory, so that its use crashes.
local $ENV{GLIBC_TUNABLES} = 'glibc.malloc.tcache_count=0:glibc.malloc.perturb=165';
my ($node, $session) = start_feeds('topic_ids', 'bifang.worker_naptime' => 1);
my $rounds = 30;

note sprintf 'librdkafka %x', peer('version');
fed($_, 3, 'value text', undef, q{}) for qw(restless quiet);
peer('change_ids');
start_worker($node);
is(sql('SELECT count(*) FROM restless_raw;' x $rounds), join("\n", (0) x $rounds), 'queries go on');
is(sql('SELECT count(*) FROM (TABLE restless_raw UNION ALL TABLE quiet_raw) both_topics;' x $rounds), join("\n", (0) x $rounds), 'also beside another topic');
peer('produce quiet 0 3 x');
ok($node->poll_query_until('postgres', 'SELECT count(*) = 3 FROM ONLY quiet'), 'and so does a follower of both');
unlike(slurp_file($node->logfile), qr/terminated by signal/, 'no process has crashed');

$session->quit;
$node->stop;
done_testing();

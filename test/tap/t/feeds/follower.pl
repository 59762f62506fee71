# The follower of feeds: prompt ingests, bad records, consumer groups and the comparison with the topic.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Feeds qw(start_feeds sql fed send_to rows);
use Peer;

my ($node, $session) = start_feeds('follower', 'bifang.worker_naptime' => 1, max_worker_processes => 12);

sub eventually { my ($holds, $what) = @_; return ok($node->poll_query_until('postgres', "SELECT $holds"), $what) || die "never: $what\n"; }
sub has_rows { my ($name, $n, $what) = @_; return eventually("count(*) = $n FROM ONLY $name", $what); }
sub lag_of { my ($name) = @_; return "FROM bifang.lag WHERE table_name = '$name'"; }
sub feed_of { my ($name) = @_; return "FROM bifang.feeds WHERE topic = '$name'"; }
sub records { my ($partition, @values) = @_; return map { [ undef, /^\d+$/ ? qq({"id": $_}) : $_, $partition ] } @values; }
sub follower { return sql(q{SELECT pid FROM pg_stat_activity WHERE backend_type = 'bifang feed'}); }

fed('a', 3, 'id int', undef, q{, value 'json', consumer_group 'lake'});
fed('b', 2, 'id int, version int', 'id', q{, value 'json'});
fed('short', 1, 'id int', undef, q{, value 'json'});
send_to('short', records(0, 'oops'));
start_worker($node);

# ---- ingests

eventually(q{offsets = '{0,0,0}' } . feed_of('a'), 'the offsets are stored at the first contact');
eventually(q{count(*) = 1 FROM pg_stat_activity WHERE backend_type = 'bifang feed'}, 'the feeds of a server share a follower');
# From here on, the worker's jobs on these tables find them busy.
my $maintainer = open_session($node);
said($maintainer, q{BEGIN; SELECT bifang.forget_bad_records('a'), bifang.forget_bad_records('b')});
send_to('a', records(0, 1, 2), records(2, 3));
peer('produce_json b 2 0 50 10');
has_rows('a', 3, 'it ingests beside maintenance');
eventually('sum(version) = 445 FROM ONLY b', 'also with a key');
my $versions = q{SELECT string_agg(xmin::text, ' ' ORDER BY topic) FROM bifang.feed_state WHERE topic IN ('a', 'b')};
1 while peer('committed lake a 3') ne '2,0,1' && $node->poll_query_until('postgres', q{SELECT pg_sleep(0.2) IS NOT NULL});
pass('its consumer group gets the offsets');
my $before = sql($versions);
sql(q{ALTER FOREIGN TABLE t OPTIONS (ADD worker 'on')});
fed('later', 1, 'id int', undef, q{, value 'json'});
send_to('later', records(0, 1));
has_rows('later', 1, 'a new feed joins');
is(sql($versions), $before, 'idle feeds were visited, and wrote nothing');
said($maintainer, 'END');
$maintainer->quit;

my $first = follower();
sql("SELECT pg_terminate_backend($first, 100000)");
send_to('a', records(1, 4));
eventually("count(*) = 1 FROM pg_stat_activity WHERE backend_type = 'bifang feed' AND pid <> $first", 'a follower that ends has a successor');
has_rows('a', 4, 'and no record is lost or doubled');

# ---- bad records

send_to('a', records(0, 5, 'oops', 6), records(1, 7), records(2, 8, '{"id": "x"}'));
has_rows('a', 7, 'the records before a bad one, and those of other partitions, are ingested');
eventually(q{alert = 'stopped' AND failing ~ 'offset \d of partition [02] of topic "a" is held back: .*bad record' } . lag_of('a'), 'with an alert');
send_to('a', records(0, 9), records(1, 10));
has_rows('a', 8, 'the other partitions go on');
is(sql('SELECT held_partitions, offsets ' . feed_of('a')), '{0,2}|{3,3,2}', 'and the view says which do not');
like(sql(q{SELECT bifang.ingest('a')}), qr/^22\w+: .*bad record at offset 3/, 'a session gets the error');
sql(q{ALTER FOREIGN TABLE a_topic OPTIONS (ADD bad_records 'skip')});
eventually('alert IS NULL AND topic_offsets = 0 AND bad_records = 2 ' . lag_of('a'), 'the alert ends with its cause');
is(sql('SELECT count(*), sum(id) FROM ONLY a'), '10|55', 'and each good record is a row');

# The mock keeps 5 MB of a partition.
eventually(q{held_partitions = '{0}' } . feed_of('short'), 'a first record that is bad');
peer('produce short 0 70 x 90000');
eventually(q{alert = 'stopped' AND problem ~ 'offsets 0 to \d+ of partition 0 are gone' } . lag_of('short'), 'is a loss once it has expired');
sql('DROP FOREIGN TABLE short_topic');

# ---- the offsets in the lake

sql(q{SELECT bifang.flush('b'); ALTER FOREIGN TABLE b OPTIONS (ADD worker 'off')});
is(sql(q{BEGIN; DELETE FROM bifang.feed_state WHERE topic = 'b'; SELECT count(*) FROM b_topic; ROLLBACK; ALTER FOREIGN TABLE b OPTIONS (DROP worker)}), 0,
	'a flush leaves the offsets in the lake too');

# ---- the comparison with the topic

sub verified_again
{
	my ($name) = @_;
	my $now = sql('SELECT now()');

	return eventually("verified_at > '$now' " . feed_of($name), "$name is found equal to its topic");
}
sql(q{DELETE FROM ONLY later; ALTER SERVER lake OPTIONS (ADD verify_interval '1'); SELECT 1});
eventually(q{alert = 'differs' AND problem ~ 'has 0 rows, but its feeds account for 1' } . lag_of('later'), 'a row that was lost before the first comparison');
is(sql(q{SELECT bifang.acknowledge('later')}) . sql('SELECT alert ' . lag_of('later')), 1, 'which the owner can accept');
verified_again($_) for qw(a b);
send_to('a', records(0, 11, 'oops'));
peer('produce_json b 2 50 50 20');
send_to('b', [ 4, undef, 0 ]);
has_rows('b', 19, 'more records arrive');
send_to('a', records(0, 'oops'));
sql(q{BEGIN; SELECT bifang.ingest('a'); ALTER FOREIGN TABLE a_topic OPTIONS (DROP bad_records); END});
verified_again($_) for qw(a b later);
sql('INSERT INTO a VALUES (1); DELETE FROM ONLY b WHERE id = 1');
eventually(q{alert = 'differs' } . lag_of($_), "a row too many or too few in $_") for qw(a b);
sql('INSERT INTO b VALUES (1)');
eventually('alert IS NULL ' . lag_of('b'), 'the alert ends when the rows are back');
sql(q{BEGIN; SELECT bifang.forget_warnings('b'), bifang.forget_warnings('later');
	UPDATE bifang.feed_state SET verified_offsets = 'all 0/-1:0:0' WHERE topic = 'later'; END});
eventually(q{problem ~ 'topic "later" has 1 rows at offsets from which 0 were stored' } . lag_of('later'), 'offsets that have passed a record');

sql(q{SELECT FROM bifang.acknowledge('a'), bifang.acknowledge('later'); ALTER SERVER k OPTIONS (SET brokers '127.0.0.1:1')});
eventually(q{failing ~ 'ingest' } . lag_of('b'), 'brokers that are down stop a feed');
unlike(slurp_file($node->logfile), qr/needs server "lake" pauses/, 'and no other work on its lake');

$session->quit;
$node->stop;
done_testing();

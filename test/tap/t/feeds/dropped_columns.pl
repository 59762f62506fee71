# A feed of change events stops when its source has dropped a column, until the lake table has dropped it too.
use strict;
use warnings;
use MIME::Base64 qw(encode_base64);
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Feeds qw(start_feeds sql fed send_to rows becomes stops goes_on);
use Peer;

my ($node, $session) = start_feeds('feed_dropped_columns', 'bifang.worker_naptime' => 1);
my $debezium = q{, value 'json', envelope 'debezium'};
my $lacks = qr/bad record at offset \d+: .*lacks the member v\b.*HINT: .*Drop .*"may_be_absent"/s;
my $clock = 1_700_000_000_000;

# Each call's events are later than those before. A row goes to the partition of its id.
my $n_partitions = 1;
sub changes
{
	return map { [ undef, qq({"op": "u", "after": {$_}, "source": {"ts_ms": @{[ ++$clock ]}}}), (/(\d+)/)[0] % $n_partitions ] } @_;
}

for my $n (1, 3)
{
	$n_partitions = $n;

	fed("a$n", $n, q{id int, v text DEFAULT 'x', own int DEFAULT 9}, 'id', "$debezium, bad_records 'skip'");
	becomes("a$n", [ changes('"id": 1, "v": "a"', '"id": 2, "v": null') ], '(1,a,9)(2,,9)', "$n partitions: a column that the source never had keeps its default");
	stops("a$n", [ changes('"id": 3') ], $lacks, 'a dropped column stops the feed, although it skips bad records');
	goes_on("a$n", "ALTER TABLE a$n DROP v", '(1,9)(2,9)(3,9)', '... until it is dropped');
	goes_on("a$n", "SELECT FROM bifang.seek_feed('a${n}_topic', 0)", '(1,9)(2,9)(3,9)', '... also after a rewind');

	fed("b$n", $n, 'id int, v text', 'id', $debezium);
	stops("b$n", [ changes('"id": 2, "v": "a"', '"id": 3') ], $lacks, 'so it does if nothing was ingested');
	goes_on("b$n", "ALTER FOREIGN TABLE b${n}_topic ALTER v OPTIONS (may_be_absent 'true')", '(2,a)(3,)', 'an option keeps the column');

	fed("added$n", $n, 'id int', 'id', $debezium);
	my @older = changes('"id": 1', '"id": 3');
	send_to("added$n", $older[0], changes('"id": 2, "v": "a"'));
	goes_on("added$n", "ALTER TABLE added$n ADD v text DEFAULT 'x'", '(1,x)(2,a)', 'events from before an ADD lack the member');
	becomes("added$n", \@older, '(1,x)(2,a)(3,x)', '... also if they are late, or sent again');
	sql("ALTER TABLE added$n RENAME v TO w; ALTER TABLE added$n ADD more int");
	stops("added$n", [ changes('"id": 4, "more": 1') ], qr/lacks the member w/, 'a column that was added and renamed is watched too');

	fed("back$n", $n, 'id int, v text', 'id', $debezium);
	becomes("back$n", [ changes('"id": 1, "v": "old"') ], '(1,old)', 'a row');
	stops("back$n", [ changes('"id": 2', '"id": 3, "v": "new"') ], $lacks, 'a column that is dropped and added again stops the feed');
	sql("ALTER TABLE back$n DROP v; ALTER TABLE back$n ADD v text DEFAULT 'x'");
	my ($time) = rows("back$n") =~ /member v again.* (\d{13})\b/s;
	is($time, $clock - 1, "... also if both were before the lake table's DROP");
	goes_on("back$n", "ALTER FOREIGN TABLE back${n}_topic OPTIONS (SET ignored_members 'v, $time')", '(1,x)(2,x)(3,new)', '... until it knows the time');

	fed("swap$n", $n, 'id int, v text', 'id', $debezium);
	send_to("swap$n", changes('"id": 1, "v": "old"', '"id": 2, "v": "old", "w": "a"', '"id": 3, "v": "b"'));
	sql("ALTER TABLE swap$n ADD w text; ALTER TABLE swap$n DROP v; ALTER TABLE swap$n RENAME w TO v");
	($time) = rows("swap$n") =~ /member v is that of a dropped column.* (\d{13})\b/s;
	is($time, $clock - 1, "a column with a dropped one's name does not get its values");
	my $listed = sql("SELECT option_value FROM pg_foreign_table, pg_options_to_table(ftoptions) WHERE ftrelid = 'swap${n}_topic'::regclass AND option_name = 'ignored_members'");
	goes_on("swap$n", "ALTER FOREIGN TABLE swap${n}_topic OPTIONS (SET ignored_members '$listed, v, @{[ $time // 0 ]}')", '(1,)(2,a)(3,b)', '... and goes on when it knows the time');
	goes_on("swap$n", "SELECT FROM bifang.seek_feed('swap${n}_topic', 0)", '(1,)(2,a)(3,b)', '... also after a rewind');

	fed("reused$n", $n, 'id int, v text', 'id', $debezium);
	becomes("reused$n", [ changes('"id": 1, "v": "old"') ], '(1,old)', 'a row');
	send_to("reused$n", changes('"id": 2'));
	goes_on("reused$n", "ALTER TABLE reused$n DROP v; ALTER TABLE reused$n ADD v text", '(1,)(2,)', 'a new column of that name may be absent');
}

fed('overtaken', 3, 'id int, v text', 'id', $debezium);
my @overtaken = changes('"id": 1, "v": "a"', '"id": 2');
becomes('overtaken', [ $overtaken[1] ], '(2,)', "one partition's event overtakes");
stops('overtaken', [ $overtaken[0] ], $lacks, '... the only one that has the member');

$n_partitions = 1;
fed('required', 1, 'id int, v text NOT NULL', 'id', $debezium);
stops('required', [ changes('"id": 1, "v": "a"', '"id": 2') ], qr/v: .*no member.*HINT: +If the source has dropped/s, 'a NOT NULL column is told to go too');

fed('source', 1, 'id int, source text', 'id', $debezium);
stops('source', [ changes('"id": 1, "source": "a"', '"id": 2') ], qr/lacks the member source/, "a column does not turn to the event's own member");

fed('keyless', 1, 'id int, v text', undef, $debezium);
stops('keyless', [ map { [ undef, qq({"op": "c", "after": {$_}}) ] } '"id": 1, "v": "a"', '"id": 2' ], $lacks, 'a table without a key, and events without times');

fed('flat', 1, 'id int, v text', 'id', $debezium);
stops('flat', [ map { [ undef, $_ ] } '{"id": 1, "v": "a"}', '{"id": 2}' ], $lacks, 'flattened events');

fed('sparse', 1, 'id int, v text', 'id', "$debezium, may_be_absent 'true'");
becomes('sparse', [ changes('"id": 1, "v": "a"', '"id": 1') ], '(1,)', 'a producer that leaves out NULLs needs the option');
like(fed('plain', 1, 'id int', 'id', q{, value 'json', may_be_absent 'true'}), qr/"may_be_absent" needs option "envelope"/, '... which needs an envelope');

fed('documents', 1, '_id int, v text', '_id', $debezium);
becomes('documents', [ (map { [ undef, qq({"op": "c", "after": "{\\"_id\\": $_}"}) ] } '1, \"v\": \"a\"', 2), map { [ undef, qq({"_id": $_}) ] } '3, "v": "b"', 4 ],
	'(1,a)(2,)(3,b)(4,)', "MongoDB's documents have no columns");

# ---- Protocol Buffers leave out NULLs, so their schemas tell

sub part { my ($number, $bytes) = @_; return pack('C', $number << 3 | 2) . (length $bytes < 128 ? chr length $bytes : pack 'CC', length($bytes) & 127 | 128, length($bytes) >> 7) . $bytes; }
sub field { my ($name, $number, $type, $more) = @_; return part(2, part(1, $name) . pack('C6', 24, $number, 32, 1, 40, $type) . ($more // q{})); }
sub schema
{
	my $row = part(1, 'Row') . field('id', 1, 5) . join q{}, map { field($_, 2, 9) } @_;

	return encode_base64(part(1, part(1, 'e.proto') . part(4, part(1, 'Event') . field('op', 1, 9) . field('after', 2, 11, part(6, '.Row'))) . part(4, $row)), q{});
}
sub message { my ($schema, $id, $v) = @_; return [ undef, pack('CNC', 0, $schema, 0) . part(1, 'u') . part(2, pack('CC', 8, $id) . (defined $v ? part(2, $v) : q{})) ]; }

fed('proto', 1, q{id int, v text DEFAULT 'x'}, 'id', qq{, value 'protobuf', value_framing 'confluent', envelope 'debezium', value_schema '{"1": "@{[ schema() ]}", "2": "@{[ schema('v') ]}"}'});
becomes('proto', [ message(1, 1), message(2, 2, 'a'), message(2, 3) ], '(1,x)(2,a)(3,)', 'a field that is not set is NULL, and one that the schema lacks is absent');
stops('proto', [ message(1, 4) ], $lacks, '... or dropped');

# ---- in the background

start_worker($node);
ok($node->poll_query_until('postgres', q{SELECT alert = 'stopped' AND failing ~ 'lacks the member' FROM bifang.lag WHERE table_name = 'added3'}), 'a dropped column is an alert');
sql('ALTER TABLE added3 DROP w');
ok($node->poll_query_until('postgres', 'SELECT count(*) FROM ONLY added3', 4), '... and the feed goes on by itself');

$session->quit;
$node->stop;
done_testing();

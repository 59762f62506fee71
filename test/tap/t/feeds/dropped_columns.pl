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
	like(sql("ALTER TABLE back$n DROP v") . rows("back$n"), qr/no column reads: v/, "... also after the lake table's DROP");
	goes_on("back$n", "ALTER TABLE back$n ADD v text DEFAULT 'x'", '(1,x)(2,x)(3,new)', '... whose ADD gets the new values');

	# The lake table is altered only after all events, which arrive in the opposite order of the partitions.
	for my $case (
		[ 'swap', 'ADD w text; DROP v; RENAME w TO v', '(1,b)(2,a)(3,)', '"id": 3, "v": "old"', '"id": 2, "v": "old", "w": "a"', '"id": 1, "v": "b"' ],
		[ 'twice', 'DROP v; ADD v int; DROP v; ADD v text', '(1,c)(2,)(3,)(4,)(5,)', '"id": 5, "v": "a"', '"id": 4', '"id": 3, "v": 3', '"id": 2', '"id": 1, "v": "c"' ],
		[ 'retired', 'RENAME v TO v_old; ADD v text; DROP v_old', '(1,c)(2,b)(3,)', '"id": 3, "v": "old"', '"id": 2, "v_old": "old", "v": "b"', '"id": 1, "v": "c"' ],
		[ 'replaced', 'ADD w text; RENAME v TO v_old; RENAME w TO v; DROP v_old', '(1,c)(2,b)(3,a)(4,)',
			'"id": 4, "v": "old"', '"id": 3, "v": "old", "w": "a"', '"id": 2, "v_old": "old", "v": "b"', '"id": 1, "v": "c"' ],
		[ 'renamed', 'RENAME v TO "w;"; DROP "w;"', '(1)(2)(3)', '"id": 3, "v": "a"', '"id": 2, "w;": "a"', '"id": 1' ])
	{
		my ($name, $alter, $expected, @events) = @{$case};
		my $t = $name . $n;

		fed($t, $n, 'id int, v text', 'id', $debezium);
		send_to($t, changes(@events));
		sql("ALTER TABLE $t $_; SELECT pg_sleep(0.002)") for split /; /, $alter;
		is(sql("BEGIN; " . "SELECT FROM bifang.ingest('$t', 1); " x @events) . rows("ONLY $t") . sql('ROLLBACK'), $expected, "$alter: no column gets another one's values");
		goes_on($t, 'SELECT', $expected, '... nor in one ingest');
		goes_on($t, "SELECT FROM bifang.seek_feed('${t}_topic', 0)", $expected, '... nor after a rewind');
	}

	fed("loaded$n", $n, q{id int, v text DEFAULT 'x', own int DEFAULT 9, unused text}, 'id', $debezium);
	sql("INSERT INTO loaded$n (id, v) VALUES (1, 'x'), (2, 'b'); SELECT FROM bifang.flush('loaded$n')");
	stops("loaded$n", [ changes('"id": 3') ], qr/lacks the member v, for which stored rows.*HINT: .*dropped/s, "loaded rows show a drop before the feed's first event");
	goes_on("loaded$n", "ALTER TABLE loaded$n DROP v", '(1,9,)(2,9,)(3,9,)', '... but not of a column that has only its default');
	sql("UPDATE ONLY loaded$n SET own = 1");
	becomes("loaded$n", [ changes('"id": 4') ], '(1,1,)(2,1,)(3,1,)(4,9,)', "... which is the lake table's own from then on");

	fed("reused$n", $n, 'id int, v text', 'id', $debezium);
	becomes("reused$n", [ changes('"id": 1, "v": "old"') ], '(1,old)', 'a row');
	send_to("reused$n", changes('"id": 2'));
	goes_on("reused$n", "ALTER TABLE reused$n DROP v; ALTER TABLE reused$n ADD v text", '(1,)(2,)', 'a new column of that name may be absent');
}

fed('overtaken', 3, 'id int, v text', 'id', $debezium);
my @overtaken = changes('"id": 1, "v": "a"', '"id": 2');
becomes('overtaken', [ $overtaken[1] ], '(2,)', "one partition's event overtakes");
stops('overtaken', [ $overtaken[0] ], $lacks, '... the only one that has the member');

fed('ahead', 3, 'id int, v text', 'id', $debezium);
my @ahead = changes('"id": 1, "v": "old"', '"id": 2', '"id": 3, "v": "new"');
becomes('ahead', [ @ahead[ 0, 2 ] ], '(1,old)(3,new)', "a new column's event overtakes the one that shows the drop");
sql('ALTER TABLE ahead DROP v; ALTER TABLE ahead ADD v text');
stops('ahead', [ $ahead[1] ], qr/member v of topic .* was stored in a column that no longer.*HINT: .*seek_feed/s, '... which stops the feed');
like(sql(q{SELECT FROM bifang.seek_feed('ahead_topic', 0, partition => 0)}) . rows('ahead'), qr/was stored in a column/, '... also after a part is read again');
goes_on('ahead', q{SELECT FROM bifang.seek_feed('ahead_topic', 0)}, '(1,)(2,)(3,new)', '... until it is rewound');

fed('behind', 3, 'id int, v text', 'id', $debezium);
my @behind = changes('"id": 1, "v": "old"', '"id": 2', '"id": 3, "v": "new"');
becomes('behind', [ $behind[1] ], '(2,)', 'the event that shows a drop overtakes the others');
send_to('behind', @behind[ 0, 2 ]);
goes_on('behind', 'ALTER TABLE behind DROP v; ALTER TABLE behind ADD v text', '(1,)(2,)(3,new)', '... and still counts');

$n_partitions = 1;
fed('defaults', 1, 'id int', 'id', $debezium);
sql(q{INSERT INTO defaults VALUES (1); ALTER TABLE defaults ADD a json DEFAULT '{"b":  1}', ADD b numeric DEFAULT 1.50, ADD c char(3) DEFAULT 'c', ADD d int[] DEFAULT '{1,NULL}',
	ADD e real DEFAULT 0.1, ADD f jsonb DEFAULT '{"b": 1.0}', ADD g timestamptz DEFAULT '2024-01-01 12:00:00.5+02', ADD h interval DEFAULT '1 mon', ADD i bytea DEFAULT 'i'});
send_to('defaults', changes('"id": 2'));
is(sql(q{SELECT count(*), count(DISTINCT (a::text, b, c, d, e, f, g, h, i)) FROM defaults}), '2|1', 'defaults show no drop');

fed('envelope', 1, 'id int, op text, at bigint, whole jsonb', 'id', $debezium);
sql(q{ALTER FOREIGN TABLE envelope_topic ALTER at OPTIONS (member 'source.ts_ms'), ALTER whole OPTIONS (member 'after'); INSERT INTO envelope VALUES (1, 'r', 1, '{}')});
becomes('envelope', [ changes('"id": 2') ], qq{(1,r,1,{})(2,u,$clock,"{""id"": 2}")}, "nor do columns that read the event's own members");

fed('replayed', 1, 'id int, v text', 'id', $debezium);
sql(q{INSERT INTO replayed VALUES (1, 'x'), (2, 'b')});
stops('replayed', [ changes('"id": 1', '"id": 2, "v": "b"') ], qr/lacks the member v.*HINT: .*"if_absent"/s, 'an event from before an ADD would take a loaded value away');
goes_on('replayed', q{ALTER FOREIGN TABLE replayed_topic ALTER v OPTIONS (if_absent '"x"')}, '(1,x)(2,b)', "... so it needs the source's default");

fed('emptied', 1, 'id int, own text', 'id', $debezium);
sql(q{INSERT INTO emptied VALUES (1, 'a')});
becomes('emptied', [ [ undef, '{"op": "t"}' ], changes('"id": 2') ], '(2,)', 'truncated rows show no drop');

fed('required', 1, 'id int, v text NOT NULL', 'id', "$debezium, bad_records 'skip'");
stops('required', [ changes('"id": 1, "v": "a"', '"id": 2') ], qr/v: .*no member.*HINT: +If the source has dropped/s, 'a NOT NULL column is told to go too, and nothing is skipped');

fed('early', 1, 'id int, v text', 'id', $debezium);
sql('ALTER TABLE early DROP v; SELECT pg_sleep(0.01)');
stops('early', [ [ undef, '{"op": "c", "after": {"id": 1, "v": "a"}}' ] ], qr/no column reads: v.*HINT: .*"dropped_columns"/s, 'the lake table drops a column first');
goes_on('early', q{ALTER FOREIGN TABLE early_topic OPTIONS (SET dropped_columns 'v, 9000000000000')}, '(1)', '... and needs the time of its source');

fed('paths', 1, 'id int, city text', 'id', $debezium);
sql(q{ALTER FOREIGN TABLE paths_topic ALTER city OPTIONS (member 'after.v.city')});
becomes('paths', [ changes('"id": 1, "v": {"city": "a"}', '"id": 2, "v": {}') ], '(1,a)(2,)', 'a document may lack a member');
stops('paths', [ changes('"id": 3') ], qr/lacks the member after.v.city/, '... but a row may not lack the document');

fed('resent', 1, 'id int, v text', 'id', $debezium);
becomes('resent', [ map { [ undef, qq({"id": $_}) ] } '1, "__source_ts_ms": 1', '2, "v": "a", "__source_ts_ms": 2', '1, "__source_ts_ms": 1' ], '(1,)(2,a)',
	"flattened events can have their source's time");
becomes('resent', [ [ undef, '{"id": 2, "v": "b", "__source_ts_ms": 0}' ] ], '(1,)(2,b)', '... which need not ascend');

fed('former', 1, 'id int, v text', 'id', $debezium);
send_to('former', changes('"id": 1, "v": "a"', '"id": 2, "v_old": "b"'));
goes_on('former', 'ALTER TABLE former RENAME v TO v_old', '(1,a)(2,b)', 'a renamed column');
stops('former', [ changes('"id": 3, "v": "new"') ], qr/no column reads: v/, "... does not take a later event's member of its former name");

fed('tied', 1, 'id int, v text', 'id', $debezium);
my @tied = map { [ undef, qq({"op": "u", "after": {$_->[0]}, "source": {"ts_ms": 1000, "pos": $_->[1]}}) ] } [ '"id": 1', 10 ], [ '"id": 2, "v": "a"', 20 ];
becomes('tied', [ @tied, @tied ], '(1,)(2,a)', 'events of one second are sent again');

fed('secret', 1, 'id int, w text', 'id', "$debezium, ignored_members 'v', snapshots 'replace'");
send_to('secret', changes('"id": 1, "v": "secret", "w": "a"', '"id": 2, "v": "b"'));
goes_on('secret', 'ALTER TABLE secret RENAME w TO v', '(1,a)(2,b)', 'a column takes the name of an ignored member');
becomes('secret', [ [ undef, qq({"op": "r", "after": {"id": 3, "v": "c"}, "source": {"ts_ms": 0, "snapshot": "last"}, "ts_ms": @{[ ++$clock ]}}) ] ], '(3,c)',
	"... also in a snapshot without its source's time");

fed('records', 1, 'id int, v text, w text', undef, q{, value 'json'});
send_to('records', map { [ undef, $_ ] } '{"id": 1, "v": "old", "w": "a"}', '{"id": 2, "v": "b"}');
goes_on('records', 'ALTER TABLE records DROP v; ALTER TABLE records RENAME w TO v', '(1,a)(2,b)', "a plain record's column does not turn to a dropped one");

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

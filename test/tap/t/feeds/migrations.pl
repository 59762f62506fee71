# A fed table follows the columns of its source, or stops. It takes no doubtful record, and no row that its retention has passed.
use strict;
use warnings;
use MIME::Base64 qw(encode_base64);
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Feeds qw(start_feeds sql fed send_to rows becomes stops goes_on accept_reuse event);
use Peer;

my ($node, $session) = start_feeds('feed_migrations', timezone => 'UTC', 'bifang.worker_naptime' => 1);
my $debezium = q{, value 'json', envelope 'debezium'};
my $sparse = "$debezium, may_be_absent 'true'";
my $unavailable = '__debezium_unavailable_value';

sub changes { my ($op, @rows) = @_; return map { [ undef, event($op, $_) ] } @rows; }

sub typed
{
	my ($fields, $row) = @_;

	return [ undef, qq({"schema": {"type": "struct", "fields": [{"field": "after", "fields": [$fields]}]}, "payload": ) . event('c', $row) . '}' ];
}
sub decimal { my ($scale) = @_; return qq({"field": "n", "name": "org.apache.kafka.connect.data.Decimal", "parameters": {"scale": "$scale"}}); }

# ---- added, renamed and dropped columns

fed('a', 1, 'id int, status text', 'id', "$debezium, bad_records 'skip'");
becomes('a', [ changes('c', '{"id": 1, "status": "new"}') ], '(1,new)', 'a row');
stops('a', [ changes('c', '{"id": 2, "status": "old"}', '{"id": 3, "status": "x", "coupon": "A"}', '{"id": 4, "status": "x", "coupon": null}') ],
	qr/offset 2: .* no column reads: coupon.*HINT: .*"ignored_members"/s, 'a new member stops the feed, although it skips bad records');
goes_on('a', q{ALTER TABLE a ADD coupon text DEFAULT 'none'; ALTER TABLE a ALTER coupon SET DEFAULT 'later'}, '(1,new,none)(2,old,none)(3,x,A)(4,x,)',
	'stored rows and older events get the default with which the column was added');
sql('DELETE FROM ONLY a WHERE id > 1');
stops('a', [ changes('c', '{"id": 2, "status": "a", "coupon": null}', '{"id": 3, "state": "b", "coupon": null}') ], qr/no column reads: state/, 'so does a renamed one');
goes_on('a', 'ALTER TABLE a RENAME status TO state', '(1,new,none)(2,a,)(3,b,)', 'a renamed column reads both names');
send_to('a', changes('u', '{"id": 2, "state": "c", "coupon": null}', '{"id": 3, "state": "d", "coupon": null, "status": "e"}'));
goes_on('a', 'ALTER TABLE a ADD status text, DROP coupon', '(1,new,)(2,c,)(3,d,e)', 'its name can be used again, and a dropped member is ignored');
send_to('a', [ '{"id": 1}', undef ], [ '{"offset": 2}', undef ], changes('c', '{"offset": 5, "state": "f", "status": null}'));
goes_on('a', 'ALTER TABLE a RENAME id TO "offset"', '(3,d,e)(5,f,)', 'the key is renamed, also in tombstones');
like(sql("ALTER TABLE a ADD $_"), qr/^0A000: .*(?:computed default|generated column)/, "refused: ADD $_") for 'r float DEFAULT random()', 't timestamptz DEFAULT now()',
	'g text GENERATED ALWAYS AS (state) STORED';
like(sql(q{ALTER TABLE a ALTER state TYPE text USING upper(state)}), qr/^0A000: cannot compute new values/, 'and so is USING');

fed('swap', 1, 'id int, v int, v_new text', 'id', $debezium);
send_to('swap', changes('c', '{"id": 1, "v": 1, "v_new": "one"}', '{"id": 2, "v_new": "two"}', '{"id": 3, "v": "three"}'));
goes_on('swap', 'ALTER TABLE swap DROP v; ALTER TABLE swap RENAME v_new TO v', '(1,one)(2,two)(3,three)', 'a column takes the name of a dropped one');

fed('again', 1, 'id int, v int', 'id', $debezium);
send_to('again', changes('c', '{"id": 1, "v": 1}'));
sql('ALTER TABLE again DROP v; SELECT pg_sleep(0.01)');
stops('again', [ changes('c', '{"id": 2, "v": 2}') ], qr/offset 1: .*no column reads: v/, 'after its DROP, a member is a new one');

# A record is sent either before the ALTER, or after it. Two histories do not show that, so it is accepted.
sub reuses
{
	my ($name, $is_change, $columns, $before, $alter, $after, $expected, $what) = @_;
	my $send = sub { send_to($name, $is_change ? changes('c', @_) : map { [ undef, $_ ] } @_); };

	fed($name, 1, "id int, $columns", $is_change ? ('id', $debezium) : (undef, q{, value 'json'}));
	$send->(@{$before});
	my $said = sql(join '; ', 'SELECT FROM pg_sleep(0.01)', (map { "ALTER TABLE $name $_" } @{$alter}), 'SELECT FROM pg_sleep(0.01)');
	$send->(@{$after});
	accept_reuse($name) if $name =~ /^(swapped1|readded)$/;
	return goes_on($name, 'SELECT', $said . $expected, "$name: $what");
}

for my $is_change (0, 1)
{
	# A change event has all columns, and a plain record need not.
	my %null = map { $_ => $is_change ? qq(, "$_": null) : q{} } qw(price_old v_old);

	reuses("shift$is_change", $is_change, 'price int, price_new int', [ '{"id": 1, "price": 1, "price_new": 100}', '{"id": 2, "price_old": 2, "price": 200}' ],
		[ 'RENAME price TO price_old', 'RENAME price_new TO price' ], [ qq({"id": 3, "price": 300$null{price_old}}), '{"id": 4, "price": 4, "price_new": 400}', '{"id": 5, "price_old": 5, "price": 500}' ],
		'(1,1,100)(2,2,200)(3,,300)(4,4,400)(5,5,500)', 'a column is renamed to the former name of another');
	reuses("chain$is_change", $is_change, 'a int, b int, c int', [ '{"id": 1, "a": 1, "b": 2, "c": 3}', '{"id": 2, "b": 1, "c": 2, "d": 3}' ],
		[ 'RENAME c TO d', 'RENAME b TO c', 'RENAME a TO b', 'RENAME b TO e' ], [ '{"id": 3, "a": 1, "b": 2, "c": 3}', '{"id": 4, "e": 1, "c": 2, "d": 3}' ],
		'(1,1,2,3)(2,1,2,3)(3,1,2,3)(4,1,2,3)', 'three columns do so');
	reuses("swapped$is_change", $is_change, 'a int, b int', ['{"id": 1, "a": 1, "b": 2}'], [ 'RENAME a TO t', 'RENAME b TO a', 'RENAME t TO b' ], ['{"id": 2, "b": 1, "a": 2}'],
		'(1,1,2)(2,1,2)', 'two columns swap their names');
	reuses("added$is_change", $is_change, 'v int', [ '{"id": 1, "v": 1}', '{"id": 2, "v_old": 2, "v": 20}' ], [ 'RENAME v TO v_old', 'ADD v int' ], [qq({"id": 3, "v": 30$null{v_old}})],
		'(1,1,)(2,2,20)(3,,30)', 'a new column gets a former name');
}
reuses('readded', 1, 'v text', ['{"id": 1, "v": "old"}'], [ 'DROP v', q{ADD v text DEFAULT 'new'} ], ['{"id": 2, "v": "later"}'], '(1,new)(2,later)',
	"a new column does not get a dropped one's values");
goes_on('readded', q{ALTER TABLE readded RENAME v TO w; SELECT FROM bifang.seek_feed('readded_topic', 0)}, '(1,new)(2,later)', '... nor after a rename and a rewind');
reuses('undropped', 1, 'v text', ['{"id": 1, "w": "a"}'], [ 'DROP IF EXISTS w', 'ADD w text' ], ['{"id": 2, "w": "b"}'], '(1,,a)(2,,b)', 'a DROP of no column hides nothing');
reuses("constant$_", $_, 'v int', ['{"id": 1}'],
	[ q{ADD j jsonb NOT NULL DEFAULT 'null'}, q{ADD s jsonb DEFAULT '"1"'}, q{ADD w timestamptz DEFAULT '2024-01-01'::date} ], ['{"id": 2}'],
	join(q{}, map { qq{($_,,null,"""1""","2024-01-01 00:00:00+00")} } 1, 2), "JSON's null and casts of constants are defaults") for 0, 1;
like(sql("ALTER TABLE constant1 ADD t timestamptz DEFAULT $_"), qr/^0A000: .*computed default/, "but not $_") for 'current_date', q{'now'::text::timestamptz};
like(sql('ALTER TABLE constant1 ADD m money DEFAULT 3'), qr/^HV004: .*cannot read a column of type money/, 'nor a type that no member can have');

fed('part', 1, 'id int', 'id', "$debezium, ignored_members 'secret, \"Other one\"'");
becomes('part', [ changes('c', '{"id": 1, "secret": 1, "Other one": 2}') ], '(1)', 'an option leaves members out');

fed('connect', 1, 'id int, status text', undef, q{, value 'json'});
stops('connect', [ map { [ undef, qq({"schema": {"type": "struct"}, "payload": {"id": 1, "$_": "a"}}) ] } qw(status state) ], qr/status: .*schema lacks this member.*: state/,
	'plain records with a schema show a rename');
goes_on('connect', 'ALTER TABLE connect RENAME status TO state', '(1,a)(1,a)', 'and follow it');

# ---- wider types

fed('w', 1, 'id int, n numeric(12,2), t timestamp(3), f real, d date', 'id', "$sparse, bad_members 'null'");
becomes('w', [ typed(decimal(4), '{"id": 1, "n": "Yag=", "t": "2024-01-01T00:00:00.123000Z", "f": 1.100000023841858, "d": "2024-01-01T00:00:00"}') ],
	'(1,2.50,"2024-01-01 00:00:00.123",1.1,2024-01-01)', 'values that lose nothing');
sql(q{DELETE FROM ONLY w});
for my $case ([ typed(decimal(4), '{"id": 1, "n": "MDk="}'), 'n TYPE numeric(14,4)', '(1,1.2345,,,)' ],
	[ changes('u', '{"id": 1, "n": "1.23456"}'), 'n TYPE numeric(50,5)', '(1,1.23456,,,)' ],
	[ changes('u', '{"id": 1, "n": 1e-6}'), 'n TYPE numeric', '(1,0.000001,,,)' ],
	[ changes('u', '{"id": 1, "t": "2024-01-01T00:00:00.123456Z"}'), 't TYPE timestamp(6)', '(1,,"2024-01-01 00:00:00.123456",,)' ],
	[ changes('u', '{"id": 1, "f": 0.123456789012}'), 'f TYPE float8', '(1,,,0.123456789012,)' ],
	[ changes('u', '{"id": 1, "d": "2024-01-01T10:00:00Z"}'), 'd TYPE timestamp', '(1,,,,"2024-01-01 10:00:00")' ])
{
	stops('w', [ $case->[0] ], qr/more precise than the column's type.*HINT: .*ALTER TABLE/s, "nothing is rounded before ALTER $case->[1]");
	goes_on('w', "ALTER TABLE w ALTER $case->[1]", $case->[2], '... or after it');
}

sql(q{CREATE FOREIGN TABLE stated (n numeric(12,2)) SERVER lake; CREATE FOREIGN TABLE stated_topic (n numeric(12,2)) SERVER k OPTIONS (topic 'w', value 'json');
	SELECT bifang.create_feed('stated_topic', 'INSERT INTO stated TABLE stated_topic')});
like(sql(q{SELECT bifang.ingest('stated')}), qr/offset 1: .*more precise/, "nor does a statement's feed round a schema's decimal");

fed('bare', 1, 'id int, n numeric(12,2), t time', 'id', $sparse);
sql(q{ALTER FOREIGN TABLE bare_topic ALTER n OPTIONS (base64_scale '2')});
stops('bare', [ changes('c', '{"id": 1, "n": "APo="}') ], qr/does not tell the scale.*HINT: .*"fixed_scales"/s, 'a decimal without its scale');
goes_on('bare', q{ALTER FOREIGN TABLE bare_topic OPTIONS (fixed_scales 'true')}, '(1,2.50,)', 'needs a promise');
stops('bare', [ changes('u', '{"id": 1, "t": 1000000}') ], qr/unit the change event does not tell.*HINT: .*"unit"/s, 'and a time its unit');
goes_on('bare', q{ALTER FOREIGN TABLE bare_topic ALTER t OPTIONS (unit 'us')}, '(1,,00:00:01)', 'from the option');
becomes('bare', [ typed('{"field": "t", "name": "io.debezium.time.Time"}', '{"id": 1, "t": 2000}') ], '(1,,00:00:02)', 'unless a schema has it');

# ---- names of Kafka's fields

fed('own', 1, 'topic text, partition int, "offset" int', 'topic, partition', $debezium);
becomes('own', [ changes('c', map { qq({"topic": "t", "partition": $_, "offset": 7$_}) } 7 .. 9) ], '(t,7,77)(t,8,78)(t,9,79)', "with an envelope, each name is the row's");
fed('numbered', 1, 'id int, "offset" bigint', 'id', $debezium);
stops('numbered', [ changes('c', '{"id": 1}') ], qr/offset: the record has no member.*HINT: .*"column_name"/s, "and never silently NULL for Kafka's");
goes_on('numbered', q{ALTER FOREIGN TABLE numbered_topic ALTER "offset" OPTIONS (column_name 'offset')}, '(1,0)', 'which an option gives');

for my $case ([ 'timestamp', 'timestamptz', '"2020-01-01T00:00:00Z"', '"2020-01-01 00:00:00+00"' ], [ 'key', 'text', '"k"', 'k' ], [ 'offset', 'bigint', 77, 77 ],
	[ 'value', 'text', 5, 5 ])
{
	my ($name, $type, $json, $value) = @{$case};

	fed("h_$name", 1, qq{id int, "$name" $type}, undef, q{, value 'json'});
	stops("h_$name", [ [ 'other', qq({"id": 1, "$name": $json}) ] ], qr/$name: the record has its own $name.*HINT: .*"member"/s, "a member called $name is not replaced");
	like(sql(qq{SELECT "$name" FROM h_$name}), qr/has its own/, '... nor in a query of that column alone');
	goes_on("h_$name", qq{ALTER FOREIGN TABLE h_${name}_topic ALTER "$name" OPTIONS (member '$name')}, "(1,$value)", '... and an option reads it');
}
fed('sensors', 1, 'id int, value float8', undef, q{, value 'json'});
stops('sensors', [ [ 'k', '{"id": 1, "value": 2.5}' ] ], qr/has its own value.*HINT: .*"member"/s, 'a number called value names that option too');
goes_on('sensors', q{ALTER FOREIGN TABLE sensors_topic ALTER value OPTIONS (member 'value')}, '(1,2.5)', '... which reads it');
fed('repeated', 1, 'key text, "offset" bigint', undef, q{, value 'json'});
becomes('repeated', [ [ 'k', '{"key": "k"}' ] ], '(k,0)', 'a value may repeat its key');
send_to('repeated', [ 'l', '{"place": 9}' ]);
goes_on('repeated', 'ALTER TABLE repeated RENAME "offset" TO place', '(k,0)(l,1)', "a renamed column goes on reading Kafka's field");

# ---- doubts and defaults

fed('doubts', 1, 'sensor_id int, at timestamptz', undef, q{, value 'json'});
stops('doubts', [ [ undef, '{"sensorId": 7}' ] ], qr/sensor_id: .*one called sensorId.*HINT: .*"member"/s, 'a name that is spelled otherwise');
goes_on('doubts', q{ALTER FOREIGN TABLE doubts_topic ALTER sensor_id OPTIONS (member 'sensorId')}, '(7,)', 'is settled by its option');
stops('doubts', [ [ undef, '{"at": 1767225600}' ] ], qr/at: .*unlikely to count milliseconds.*HINT: .*"unit"/s, 'seconds');
goes_on('doubts', q{ALTER FOREIGN TABLE doubts_topic ALTER at OPTIONS (unit 's')}, '(,"2026-01-01 00:00:00+00")(7,)', 'likewise');

sql(q{CREATE TYPE mood AS ENUM ('ok'); CREATE DOMAIN rank AS int DEFAULT 3 CHECK (VALUE > 0)});
fed('defaults', 1, q{c varchar(3) DEFAULT 'EUR', n numeric(4,1) DEFAULT 1.25, b bytea DEFAULT '\x01', m mood DEFAULT 'ok', r rank, a int[] DEFAULT ARRAY[1, 2],
	j jsonb DEFAULT '{"a": 1}', i interval DEFAULT '1 mon', at date DEFAULT current_date}, undef, q{, value 'json'});
becomes('defaults', [ [ undef, '{"at": "2024-01-01"}' ] ], '(EUR,1.3,"\\\\x01",ok,3,"{1,2}","{""a"": 1}","1 mon",2024-01-01)', 'constant defaults apply');
sql('DELETE FROM ONLY defaults; ALTER TABLE defaults DROP b, DROP a, DROP j, DROP i');
stops('defaults', [ [ undef, '{"c": null}' ] ], qr/at: the record has no member.*HINT: .*create_feed/s, 'a computed one cannot');
goes_on('defaults', q{ALTER FOREIGN TABLE defaults_topic ALTER at OPTIONS (if_absent 'null')}, '(,1.3,ok,3,)', 'and null is no absent member');

fed('texts', 1, 'id int, s text, j jsonb, l text[]', undef, q{, value 'json', invalid_text 'null'});
becomes('texts', [ map { [ undef, qq({"id": $_->[0], "s": "$_->[1]", "j": ["$_->[1]"], "l": ["a", "$_->[1]"]}) ] } [ 1, 'a\u0000' ], [ 2, "b\xff" ], [ 3, '\ud83d' ], [ 4, 'c\u0041' ] ],
	'(1,,,"{a,NULL}")(2,,,"{a,NULL}")(3,,,"{a,NULL}")(4,cA,"[""cA""]","{a,cA}")', "invalid_text 'null'");

fed('idle', 1, 'n bigint, s text, l date[]', undef, q{, value 'json'});
like(sql("BEGIN; ALTER FOREIGN TABLE idle_topic ALTER $_->[0]; TABLE idle") . sql('ROLLBACK'), $_->[1], "$_->[0]") for [ q{n OPTIONS (unit 's')}, qr/"unit" has no effect/ ],
	[ q{s OPTIONS (base64_scale '2')}, qr/"base64_scale" has no effect/ ], [ q{s OPTIONS (if_absent 'none')}, qr/^22P02: .*json/ ], [ q{l OPTIONS (unit 's')}, qr/^$/ ];

fed('skips', 1, 'id int', undef, q{, value 'json', bad_records 'skip'});
my $alert = q{SELECT FROM bifang.ingest('skips'); SELECT alert FROM bifang.lag_danger('skips')};
is(send_to('skips', ([ undef, 'oops' ]) x $_->[0], map { [ undef, $_ ] } @{ $_->[1] }) . sql($alert), $_->[2], $_->[3]) for [ 9, [], q{}, 'a few skipped records are no alert' ],
	[ 1, [], 'differs', 'but ten without a row are' ], [ 0, ['{"id": 1}'], q{}, 'until a row comes' ], [ 10, [], 'differs', 'or, the next time,' ];
is(sql("SELECT bifang.acknowledge('skips'); $alert"), 1, 'until they are acknowledged');

# ---- a change of the key, in two halves

sub half
{
	my ($name, $partition, $op, $from, $to, $doc) = @_;
	my ($own, $other, $header) = $op eq 'd' ? ($from, $to, 'newkey') : ($to, $from, 'oldkey');
	my $headers = qq([{"key": "__debezium.$header", "value": "@{[ encode_base64(qq({"id":$other}), q{}) ]}"}]);

	return sql(qq{INSERT INTO ${name}_raw (partition, key, value, headers) VALUES ($partition, '{"id": $own}', '}
		. event($op, qq({"id": $own, "doc": "@{[ $doc // $unavailable ]}"})) . qq{', '$headers')} . ($op eq 'd' ? qq{, ($partition, '{"id": $own}', NULL, NULL)} : q{}));
}

fed('k', 3, 'id int, doc text', 'id', $debezium);
sql('ALTER FOREIGN TABLE k_raw ADD headers jsonb');
becomes('k', [ map { [ undef, event('c', qq({"id": $_, "doc": "D$_"})), $_ % 3 ] } 1 .. 3 ], '(1,D1)(2,D2)(3,D3)', 'large values');
send_to('k', [ undef, event('u', '{"id": 2, "doc": "newer"}'), 2 ]);
half('k', @{$_}) for [ 2, 'd', 2, 4 ], [ 1, 'c', 2, 4 ], [ 1, 'd', 4, 6 ], [ 0, 'c', 4, 6 ], [ 0, 'd', 3, 2 ], [ 2, 'c', 3, 2 ];
goes_on('k', 'SELECT', '(1,D1)(2,D3)(6,newer)', "come from the old key's row, also in a chain against the order of the partitions");
half('k', 1, 'd', 1, 9);
is(sql(q{SELECT bifang.ingest('k')}) . rows('ONLY k'), '0(1,D1)(2,D3)(6,newer)', 'an ingest does not take one half');
half('k', 0, 'c', 1, 9);
goes_on('k', 'SELECT', '(2,D3)(6,newer)(9,D1)', 'but both');
half('k', @{$_}) for [ 0, 'd', 9, 10 ], [ 1, 'c', 9, 10 ];
is(sql(q{SELECT FROM bifang.ingest('k', 1)}) . rows('ONLY k'), '(10,D1)(2,D3)(6,newer)', 'whatever at_most says');

# A renamed key has other bytes, and so another partition.
fed('moved', 2, 'id int', 'id', $debezium);
becomes('moved', [ map { [ $_->[1], qq({"op": "$_->[0]", "$_->[2]": {"id": $_->[1]}, "ts_ns": $_->[3]}), $_->[4], 0 ] }
	[ 'c', 1, 'after', 1, 1 ], [ 'd', 1, 'before', 2, 0 ], [ 'd', 2, 'before', 3, 1 ], [ 'c', 2, 'after', 4, 0 ] ], '(2)', "in one millisecond, the events' own times count");

# ---- another snapshot

my $clock = 0;
sub seen { my ($op, $id, $mark, $partitions) = @_; return [ $id, qq({"op": "$op", "after": {"id": $id}, "source": {"snapshot": "$mark"}, "ts_ms": @{[ ++$clock ]}}), $id % $partitions ]; }

for my $n (1, 3)
{
	fed("s$n", $n, 'id int', 'id', $debezium);
	becomes("s$n", [ map { seen(@{$_}, $n) } [ 'r', 1, 'first' ], [ 'r', 2, 'true' ], [ 'r', 3, 'last' ] ], '(1)(2)(3)', "a snapshot in $n partitions");
	becomes("s$n", [ map { seen(@{$_}, $n) } [ 'c', 4, 'false' ], [ 'r', 1, 'incremental' ] ], '(1)(2)(3)(4)', '... and an incremental one adds to it');
	stops("s$n", [ map { seen(@{$_}, $n) } [ 'r', 2, 'first_in_data_collection' ], [ 'r', 3, 'true' ], [ 'r', 4, 'last_in_data_collection' ], [ 'c', 6, 'false' ] ],
		qr/another snapshot.*HINT: .*"snapshots"/s, '... a second one stops the feed');
	is(sql("BEGIN; ALTER FOREIGN TABLE s${n}_topic OPTIONS (snapshots 'merge')") . rows("s$n") . sql('ROLLBACK'), '(1)(2)(3)(4)(6)', '... or is merged');
	goes_on("s$n", "ALTER FOREIGN TABLE s${n}_topic OPTIONS (snapshots 'replace')", '(2)(3)(4)(6)', '... or replaces the rows');
}

# ---- retention

sql(q{CREATE FOREIGN TABLE upserted (id int, day date) SERVER lake OPTIONS (primary_key 'id');
	CREATE FOREIGN TABLE upserted_topic (id int, day date) SERVER k OPTIONS (topic 'appended', value 'json')});
my @days = map { [ $_, sql("SELECT current_date - $_") ] } 0 .. 29;
fed('appended', 1, 'id int, day date', undef, q{, value 'json'});
fed('keyed', 1, 'id int, day timestamptz', 'id', $debezium);
sql(q{SELECT bifang.create_feed('upserted_topic', 'INSERT INTO upserted TABLE upserted_topic ON CONFLICT (id) DO UPDATE SET day = excluded.day')});
send_to('appended', map { [ undef, qq({"id": $_->[0], "day": "$_->[1]"}) ] } @days);
send_to('keyed', changes('c', map { qq({"id": $_->[0], "day": "$_->[1]"}) } @days));
sql(qq{SELECT bifang.create_consumer('$_', 'sums', retention_deletes => false); SELECT bifang.ingest('$_'); SELECT bifang.flush('$_');
	CREATE TABLE ${_}_sum AS SELECT sum(weight) FROM bifang.consume(NULL::$_, 'sums');
	ALTER TABLE $_ SET (retention = '10 days', retention_column = 'day')}) for qw(appended keyed upserted);
start_worker($node);
for my $name (qw(appended keyed upserted))
{
	my $sum = "SELECT coalesce(sum(weight), 0) FROM bifang.consume(NULL::$name, 'sums')";

	$node->poll_query_until('postgres', "SELECT count(*) < 15 FROM ONLY $name") or die "no retention\n";
	my $kept = rows("ONLY $name");
	is(sql("SELECT sum + ($sum) FROM ${name}_sum"), 30, "$name: a rollup keeps the expired rows");
	send_to('keyed', changes('u', qq({"id": 29, "day": "$days[29][1]"}))) if $name eq 'keyed';
	is(sql("BEGIN; SELECT FROM bifang.seek_feed('${name}_topic', 0); DELETE FROM ONLY $name; SELECT FROM bifang.ingest('$name')") . rows("ONLY $name") . sql("END; $sum"),
		"${kept}0", '... which no rewind or update brings back');
	my $n = sql("SELECT count(*) FROM ONLY $name");
	is(sql("BEGIN; ALTER TABLE $name $_->[0]; SELECT FROM bifang.seek_feed('${name}_topic', 0); DELETE FROM ONLY $name; SELECT FROM bifang.ingest('$name');
		SELECT count(*) FROM ONLY $name") . sql('ROLLBACK'), $_->[1], "... after $_->[0], a rewind gives $_->[1] rows")
		for [ 'RESET (retention)', 30 ], [ q{SET (retention = '5 days')}, $n ], [ q{SET (retention = '15 days')}, $n + 5 ], [ q{SET (retention = '200 years')}, 30 ],
		$name eq 'upserted' ? () : [ 'RENAME day TO d', $n ];
}

my $weights = q{SELECT coalesce(sum(weight), 0) FROM bifang.consume(NULL::upserted, 'sums')};
is(sql("ALTER TABLE upserted SET (worker = 'false'); INSERT INTO upserted VALUES (100, current_date - 50)") . sql($weights), 1, 'a rollup counts a late row');
send_to('appended', [ undef, qq({"id": 101, "day": "$days[29][1]"}) ]);
is(sql(q{SELECT FROM bifang.ingest('upserted')}) . sql($weights) . rows('(SELECT id FROM upserted WHERE id >= 100)'), '0',
	"and keeps it when a statement's feed deletes the expired rows");

# ---- in the background

sql(q{ALTER FOREIGN TABLE k_topic OPTIONS (feed_paused 'true')});
half('k', @{$_}) for [ 0, 'd', 10, 11 ], [ 1, 'c', 10, 11 ];
send_to('k', [ undef, event('c', '{"id": 20, "doc": "older", "more": 1}'), 1, 1 ], [ undef, event('u', '{"id": 20, "doc": "newer", "more": 2}'), 2, 2 ]);
sql(q{ALTER FOREIGN TABLE k_topic OPTIONS (DROP feed_paused)});
ok($node->poll_query_until('postgres', q{SELECT alert = 'stopped' AND failing ~ 'no column reads' FROM bifang.lag WHERE table_name = 'k'}), 'a new member is an alert');
sql('ALTER TABLE k ADD more int');
ok($node->poll_query_until('postgres', q{SELECT string_agg(id || doc, ' ' ORDER BY id) FROM ONLY k}, '2D3 6newer 11D1 20newer'),
	'and meanwhile no partition has gone ahead, with half a change or with a later one');

$session->quit;
$node->stop;
done_testing();

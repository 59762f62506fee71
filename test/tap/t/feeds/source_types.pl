# When the source changes a column's type, a fed table gets the values that the source has, or stops.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Feeds qw(start_feeds sql fed send_to rows becomes stops goes_on event);
use Peer;

my ($node, $session) = start_feeds('feed_source_types', timezone => 'UTC');
my $debezium = q{, value 'json', envelope 'debezium'};

sub row { my ($id, $value) = @_; return [ undef, event('c', qq({"id": $id, "c": $value})) ]; }

# The type is a logical one if it begins with a capital letter.
sub typed
{
	my ($type, $id, $value) = @_;
	my $schema = $type =~ /^[A-Z]/ ? qq("name": "io.debezium.time.$type") : qq("type": "$type");

	return [ undef, qq({"schema": {"type": "struct", "fields": [{"field": "after", "fields": [{"field": "c", $schema}]}]}, "payload": ) . row($id, $value)->[1] . '}' ];
}

sub rewind { my ($name) = @_; return "SELECT FROM bifang.seek_feed('${name}_topic', 0)"; }

# ---- time zones

my $noon_us = 1_767_355_200_000_000;
my $zoned = qr/has a time zone.*HINT: .*ALTER TABLE/s;

for my $case ([ 'timestamp', 'MicroTimestamp', $noon_us, 'timestamptz', 'ZonedTimestamp', '"2026-01-02T11:00:00Z"', '(1,"2026-01-02 12:00:00+00")(2,"2026-01-02 11:00:00+00")' ],
	[ 'date', 'Date', 20_455, 'timestamptz', 'ZonedTimestamp', '"2026-01-03T00:00:00Z"', '(1,"2026-01-02 00:00:00+00")(2,"2026-01-03 00:00:00+00")' ],
	[ 'time', 'MicroTime', 43_200_000_000, 'timetz', 'ZonedTime', '"11:00:00Z"', '(1,12:00:00+00)(2,11:00:00+00)' ])
{
	my ($from, $old_type, $old, $to, $new_type, $new, $expected) = @{$case};
	my $name = "of_$from";

	fed($name, 1, "id int, c $from", 'id', "$debezium, bad_records 'skip'");
	send_to($name, typed($old_type, 1, $old));
	sql("SELECT bifang.ingest('$name')");
	stops($name, [ typed($new_type, 2, $new) ], $zoned, "a $new_type stops the feed of a $from");
	like(sql("SET TimeZone = 'Europe/Berlin'; ALTER TABLE $name ALTER c TYPE $to"), qr/^0A000: .*outside UTC/, '... whose ALTER is refused in another zone');
	goes_on($name, "RESET TimeZone; ALTER TABLE $name ALTER c TYPE $to", $expected, '... and follows in UTC');
	goes_on($name, rewind($name), $expected, '... also after a rewind');
}

fed('casts', 1, 'id int, c char(5), f real, t timestamp, z timetz, v varchar(3), a int[]', 'id', q{, value 'json', envelope 'debezium'});
like(sql("ALTER TABLE casts ALTER $_"), qr/^0A000: cannot convert column "\w" from type/, "older events would not get the cast's value: $_") for 'c TYPE text', 'f TYPE numeric', 't TYPE text', 'z TYPE time', 'a TYPE text';
is(sql('ALTER TABLE casts ALTER c TYPE char(9), ALTER v TYPE text, ALTER id TYPE text'), q{}, '... but they do with these');
sql("DROP FOREIGN TABLE of_time_topic; ALTER TABLE of_time ALTER c TYPE time;
	CREATE FOREIGN TABLE of_time_topic () INHERITS (of_time) SERVER k OPTIONS (topic 'of_time', feeds_parent 'true', value 'json', envelope 'debezium'); " . rewind('of_time'));
goes_on('of_time', q{ALTER FOREIGN TABLE of_time_topic OPTIONS (convert_offsets 'true')}, '(1,12:00:00)(2,11:00:00)', 'an option lets older events lose their zone');

fed('berlin', 1, 'id int, c timestamp', 'id', "$debezium, time_zone 'Europe/Berlin'");
becomes('berlin', [ row(1, '"2026-01-02T12:00:00Z"'), typed('IsoTimestamp', 2, '"2026-01-02T12:00:00Z"') ], '(1,"2026-01-02 12:00:00")(2,"2026-01-02 12:00:00")',
	'the Z of an ISO string is no zone');
like((outcome($node, 'ALTER TABLE berlin ALTER c TYPE timestamptz'))[2], qr/outside UTC.*HINT: .*"time_zone" of "berlin_topic".*snapshot/s, "the feed's zone counts too");
stops('berlin', [ typed('ZonedTimestamp', 3, '"2026-01-02T11:00:00Z"') ], qr/HINT: .*"convert_offsets"/, 'the stop names an option');
goes_on('berlin', q{ALTER FOREIGN TABLE berlin_topic OPTIONS (convert_offsets 'true'); } . "SELECT FROM bifang.seek_feed('berlin_topic', 1)",
	join(q{}, map { qq{($_,"2026-01-02 12:00:00")} } 1 .. 3), '... which converts only the times that have a zone');
is(sql('ALTER TABLE berlin ALTER c TYPE timestamp(3)'), q{}, 'other changes need no UTC');
is(sql(q{ALTER FOREIGN TABLE berlin_topic OPTIONS (SET time_zone 'Etc/UTC'); ALTER TABLE berlin ALTER c TYPE timestamptz}), q{}, 'the hint works');

fed('many', 1, 'id int, c timestamptz[]', 'id', "$debezium, time_zone 'Europe/Berlin'");
like(sql('ALTER TABLE many ALTER c TYPE date[]'), qr/^0A000: .*outside UTC/, 'the way back is refused too, in an array, and without stored rows');
fed('plain', 1, 'id int, c timestamp', undef, q{, value 'json', time_zone 'Europe/Berlin'});
is(sql('ALTER TABLE plain ALTER c TYPE timestamptz'), q{}, 'plain records have no source');

# ---- longer strings and wider floats

sql('CREATE DOMAIN code AS varchar(3); CREATE TYPE pair AS (n int, s varchar(3))');
my $n = 0;
for my $case ([ 'varchar(3)', '"äb "', '"abc  "', 'varchar(9)', '(1,"äb ")(2,"abc  ")' ], [ 'char(3)', '"ab "', '"abc  "', 'char(5)', '(1,"ab   ")(2,"abc  ")' ],
	[ 'code', '"abc"', '"abc "', 'text', '(1,abc)(2,"abc ")' ], [ 'varchar(3)[]', '["a", null]', '["a", "abc "]', 'varchar(9)[]', '(1,"{a,NULL}")(2,"{a,""abc ""}")' ],
	[ 'code[]', '[]', '["abc "]', 'text[]', '(1,{})(2,"{""abc ""}")' ], [ 'pair', '{"n": 1, "s": null}', '{"n": 1, "s": "abc "}' ])
{
	my ($from, $fits, $longer, $to, $expected) = @{$case};
	my $name = 'text' . ++$n;

	fed($name, 1, "id int, c $from", 'id', $debezium . ($n % 2 ? q{} : q{, bad_records 'skip'}));
	stops($name, [ row(1, $fits), row(2, $longer) ], qr/too long.*offset 1 .*HINT: .*ALTER TABLE/s, "$from cuts no blanks off");
	goes_on($name, "ALTER TABLE $name ALTER c TYPE $to", $expected, "... and $to has them") if defined $to;
}
fed('cut', 1, 'c varchar(3)', undef, q{, value 'json'});
becomes('cut', [ [ undef, '{"c": "abc  "}' ] ], '(abc)', 'a plain record is cut as by INSERT');

my $floats = '(1,0.10000000149011612)(2,NaN)(3,0.1)';
fed('floats', 1, 'id int, c real', 'id', $debezium);
becomes('floats', [ typed('float', 1, '0.1'), typed('float', 2, '"NaN"') ], '(1,0.1)(2,NaN)', 'a real');
sql('ALTER TABLE floats ALTER c TYPE float8');
becomes('floats', [ typed('double', 3, '0.1') ], $floats, '... becomes a float8');
goes_on('floats', rewind('floats'), $floats, '... with the same value after a rewind');

my $row_type = '{"type": "record", "name": "Row", "fields": [{"name": "id", "type": "int"}, {"name": "f", "type": ["null", "float"]},
	{"name": "t", "type": ["null", {"type": "string", "connect.name": "io.debezium.time.ZonedTimestamp"}]}]}';
fed('avro', 1, 'id int, f float8, t timestamp', 'id', qq{, envelope 'debezium', value 'avro',
	value_schema '{"type": "record", "name": "Envelope", "fields": [{"name": "after", "type": $row_type}, {"name": "op", "type": "string"}]}'});
stops('avro', [ [ undef, "\2\2" . pack('f<', 0.1) . "\2\x28" . "2026-01-02T11:00:00Z\2c" ] ], $zoned, 'Avro tells of the zone');
goes_on('avro', 'ALTER TABLE avro ALTER t TYPE timestamptz', '(1,0.10000000149011612,"2026-01-02 11:00:00+00")', '... and of the float');

# ---- constraints

sql(q{CREATE TYPE mood AS ENUM ('ok')});
for my $case ([ 'int NOT NULL', 'null' ], [ 'int CHECK (c > 0)', '0' ], [ 'varchar(3)', '"abcd"' ], [ 'mood', '"sad"' ])
{
	my $name = 'loose' . ++$n;

	fed($name, 1, "id int, c $case->[0]", 'id', $debezium);
	stops($name, [ row(1, $case->[1]) ], qr/HINT: +If the source was altered, .*"bad_records"/, "$case->[0]: the hint begins with the source");
}

fed('emptied', 1, 'id int', 'id', $debezium);
becomes('emptied', [ [ undef, event('c', '{"id": 1}') ] ], '(1)', 'a row');
send_to('emptied', [ undef, event('d', '{"id": 1}') ], row(2, 2));
like(sql('ALTER TABLE emptied ADD c int NOT NULL'), qr/^23502: /, 'a row whose delete waits is in the way of NOT NULL');
goes_on('emptied', q{ALTER TABLE emptied ADD c int; SELECT FROM bifang.ingest('emptied'); ALTER TABLE emptied ALTER c SET NOT NULL}, '(2,2)', '... until the feed has gone on');

# ---- hints that lead on

fed('computed', 1, 'id int, c text', 'id', $debezium);
becomes('computed', [ row(1, '"abc"') ], '(1,abc)', 'a text');
my $using = 'ALTER TABLE computed ALTER c TYPE int USING length(c)';
like((outcome($node, $using))[2], qr/HINT: +Drop the feed "computed_topic", change the type, .* snapshot/, 'USING needs the feed out of the way');
goes_on('computed', "DROP FOREIGN TABLE computed_topic; $using;
	CREATE FOREIGN TABLE computed_topic () INHERITS (computed) SERVER k OPTIONS (topic 'computed', feeds_parent 'true'$debezium)", '(1,3)', '... and then works');
like((outcome($node, 'ALTER TABLE cut ALTER c TYPE int USING length(c)'))[2], qr/HINT: +Drop the feed "cut_topic", .* again\.$/m, 'plain records have no snapshot');
stops('computed', [ [ undef, event('c', '{"id": 2, "c": 2, "w": 2}') ] ], qr/HINT: .*with the source's default/, 'a new column needs its default');

# These are the numbers that Debezium 3.7 sends for infinity and 24:00.
for my $case ([ 'timestamp', 'MicroTimestamp', '9223372036854775807' ], [ 'date', 'Date', '2146033979' ], [ 'time', 'MicroTime', '86400000000' ])
{
	my ($type, $logical, $value) = @{$case};

	fed("far_$type", 1, "id int, c $type", 'id', $debezium);
	stops("far_$type", [ typed($logical, 1, $value) ], qr/HINT: +A lake table has no .*"bad_members"/, "a $type that the lake cannot hold");
	goes_on("far_$type", "ALTER FOREIGN TABLE far_${type}_topic OPTIONS (bad_members 'null')", '(1,)', '... can be NULL');
}

# ---- ALTER TABLE in the middle of a snapshot

sub snapshot { my ($mark, $row) = @_; return [ undef, qq({"before": null, "after": $row, "source": {"snapshot": "$mark"}, "op": "r"}) ]; }

fed('half', 1, 'id int, c int', 'id', "$debezium, snapshots 'replace'");
send_to('half', snapshot('first', '{"id": 1, "c": 1}'), snapshot('true', '{"id": 2, "c": 2}'));
sql(q{SELECT bifang.ingest('half')});
stops('half', [ snapshot('last', '{"id": 3, "c": 3}'), [ undef, event('c', '{"id": 4, "c": 4, "w": 4}') ] ], qr/no column reads: w/, 'a feed stops with half a snapshot');
is(sql("ALTER TABLE half $_"), q{}, "$_ reads its rows") for 'ALTER c TYPE numeric', 'ALTER id TYPE char(1)', 'ALTER c SET NOT NULL', 'ADD CHECK (c > 0)', 'ADD w int DEFAULT 3';
like(sql('BEGIN; ALTER TABLE half ALTER c TYPE int; TABLE ONLY half'), qr/^40001: /, 'a query after it does not');
goes_on('half', 'ROLLBACK', '(1,1,3)(2,2,3)(3,3,3)(4,4,4)', 'the feed goes on');

$session->quit;
$node->stop;
done_testing();

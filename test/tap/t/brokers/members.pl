# Members of keys and values as producers write them, and a fed table with bad records, seeks and brokers that are down.
use strict;
use warnings;
use IO::Socket::INET;
use MIME::Base64;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Peer;

my $brokers = start_peer();
my $node = new_lake('members', fsync => 'off', jit => 'off', timezone => 'UTC');
my $session = open_session($node);
sub sql { my ($text) = @_; return said($session, $text); }
sub messages { my ($text) = @_; return ($node->psql('postgres', $text))[2]; }

sql("CREATE SERVER k FOREIGN DATA WRAPPER bifang_fdw OPTIONS (format 'Kafka', brokers '$brokers', broker_timeout '170')");

# Makes a topic of these values, and a table <name>_raw of it.
sub topic
{
	my ($name, @values) = @_;
	my $rows = join ', ', map { q{('\\x} . unpack('H*', $_) . q{')} } @values;

	peer("create $name 1");
	sql(qq{CREATE FOREIGN TABLE ${name}_raw (key text, "timestamp" timestamptz, value bytea) SERVER k OPTIONS (topic '$name')});
	return @values ? sql("INSERT INTO ${name}_raw (value) VALUES $rows") : undef;
}

sub reading
{
	my ($topic, $columns, $options, $query) = @_;

	return "BEGIN; CREATE FOREIGN TABLE m ($columns) SERVER k OPTIONS (topic '$topic', $options); " . ($query // 'TABLE m') . '; ROLLBACK';
}
sub rows { my @how = @_; return sql(reading(@how)) =~ tr/\n/;/r; }
my $json = q{value 'JSON'};

# ---- spellings, against the server's own input

my %spellings = (
	timestamptz => [ '2024-02-29 12:00:00 UTC', '2024-02-29 13:00:00 +01:00', '2024-02-29t12:00:00z', '20240229T120000Z', '2024/2/9 1:05 PM',
		'Thu, 29 Feb 2024 12:00:00 GMT', 'February 29, 2024 12:00 EST', 'Thu Feb 29 12:00:00.5 CET 2024', '2024-02-29 24:00', ' 2024-02-29 12:00-0330 ',
		'0044-03-15 BC', 'epoch', '2024-07-01 12:00 Europe/Paris', 'Mon Jul 1 12:00 america/port-au-prince 2024', '2024-07-01 Japan' ],
	date => [ '2024-02-29T00:00:00Z', '2024-02-29 23:00-05', '20240229', '29-Feb-2024', '2/29/2024' ],
	'timestamp(0)' => [ '2024-02-29 13:00:00.9', '1999-12-31 23:59:58.5', '2000-01-01 00:00:00.5' ],
	'time(2)' => [ '23:59:59.999', '1:02:03.004' ],
	'interval(0)' => [ 'PT1H', '1 day 0.6 s' ],
	inet => ['10.0.0.1/8'],
	timetz => ['13:00+02'],
	time => [ '24:00', '1:02', '12:00:00Z', '120000', '11:59:59.25 pm', '2024-02-29 12:00' ],
	bool => [qw(True 1 0 yes OFF f)],
	int => [ '007', '+7', ' -7 ' ],
	'numeric(6,2)' => [qw(0.30000000000000004 1.005 -1.005 .5 5. +1e2 9999.994 -0.004)],
	'numeric(50,2)' => [qw(1.005 +3 -99.999 1e-9 0.005 1.5E3 NaN)],
	'numeric(5,-2)' => [qw(149 150)],
	numeric => [qw(NaN +007.50 -inf)],
	float8 => [qw(nan +Inf -.5)],
	uuid => [qw(a0eebc999c0b4ef8bb6d6bb9bd380a11 {A0EEBC99-9C0B-4EF8-BB6D-6BB9BD380A11} a0ee-bc99-9c0b-4ef8-bb6d-6bb9-bd38-0a11)]);
my $n = 0;
for my $type (sort keys %spellings)
{
	topic('s' . ++$n, map { qq({"v": "$_", "unread": NaN}) } @{ $spellings{$type} });
	is(rows("s$n", "v $type, t text OPTIONS (member 'v')", $json, "SELECT count(*) FROM m WHERE v::text = t::${type}::text"),
		scalar @{ $spellings{$type} }, "$type as PostgreSQL reads it");
}
topic('unclear', map { qq({"v": "$_"}) } '01/02/2024', '1700000000', '2024-02-30', '2024-02-29 12:00 IST', '2024-02-29 12:00 UTC+1',
	map { "2024-02-29 12:00 $_" } qw(Europe Europe/Atlantis Europe/Paris/ ../zoneinfo/UTC localtime leapseconds));
is(rows('unclear', 'v timestamptz, value_error text', "$json, bad_records 'null'", 'SELECT count(value_error) FROM m'), 11, 'what is ambiguous is bad');
like(rows('unclear', 'v date', $json), qr{the value "01/02/2024" does not fit type date; expected a date like}, 'the error has value and forms');
unlike(rows('unclear', 'v date', $json, 'CREATE VIEW w AS TABLE m; CREATE ROLE r; GRANT SELECT ON w TO r; SET ROLE r; TABLE w'), qr{01/02|^$},
	'but not the value for the reader of a view');

# Every zone at some times; and the half hours of the nights when clocks change, before and after the last transition in the files.
topic('zones');
sql(q{INSERT INTO zones_raw (value) SELECT convert_to(json_agg(json_build_object('v', t || ' ' || name))::text, 'UTF8') FROM (
	SELECT name, t FROM pg_timezone_names, unnest('{1850-01-01, 1975-06-01, 2024-01-15, 2100-01-15, 2100-07-15}'::timestamp[]) t WHERE name ~ '^[A-Z].*/'
	UNION ALL SELECT name, d + h * interval '30 min'
	FROM unnest('{Europe/Dublin, America/Nuuk, America/Santiago, Australia/Lord_Howe, EST5EDT}'::text[]) name, unnest('{2024, 2040}'::int[]) y,
		generate_series(make_date(y, 1, 1)::timestamp, make_date(y, 12, 31), '1 day') d, generate_series(0, 48) h
	WHERE timezone(name, d + interval '25 h') - timezone(name, d - interval '1 h') <> interval '26 h') times});
is(rows('zones', q{v timestamptz, t text OPTIONS (member 'v')}, "$json, value_rows 'array'",
	'SELECT count(*) > 2000, min(t) FILTER (WHERE v IS DISTINCT FROM t::timestamptz) FROM m'), 't|', 'zone names as PostgreSQL reads them');

# ---- forgotten options

like(messages(reading('unclear', 'v point', $json)), qr/"v" of type point cannot be a member.*HINT: .*text/s, 'a type that members cannot have');
like(messages(reading('unclear', 'v text', q{value 'bytes'})), qr/no column "v".*HINT: .*option "value"/s, 'a member without option value');
topic('hints', '{"us": 1700000000000000000, "amount": "BNI="}');
like(messages(reading('hints', 'us timestamp', $json)), qr/HINT: .*"unit"/, 'a time in another unit');
like(messages(reading('hints', 'amount numeric', $json)), qr/HINT: .*"base64_scale"/, 'a decimal in base64');
topic('framed', "\0\0\0\0\1{\"id\": 1}", "\0\0\0\0\1\2\xff");
like(messages(reading('framed', 'id int', $json)), qr/HINT: .*"value_framing"/, 'JSON behind a schema id');
like(messages(reading('framed', 'id int', "$json, value_framing 'confluent'")), qr/offset 1.*HINT: .*"value" to 'avro'/s, 'and Avro read as JSON');
my $file = $node->basedir . '/one.parquet';
like(messages(qq{SELECT bifang.export_parquet('SELECT 1 AS id', '$file'); CREATE FOREIGN TABLE one (id int) SERVER lake OPTIONS (location '$file'); TABLE one}),
	qr/HINT: .*format 'parquet'/, 'a Parquet file without its format');

my $stream = $node->basedir . '/stream';
sql(qq{SELECT bifang.export_parquet('SELECT 1 AS id', '$stream/$_')}) for qw(part-0.parquet _spark_metadata/0);
like(messages(qq{CREATE FOREIGN TABLE stream (id int) SERVER lake OPTIONS (format 'parquet', location '$stream'); TABLE stream}),
	qr/ERROR: .*Spark stream.*"raw_files"/s, 'files that Spark may not have committed');

# ---- units and logical types

topic('units', '{"s": 1700000000, "ns": -1}');
is(rows('units', q{s timestamptz OPTIONS (unit 'S'), d date OPTIONS (member 's', unit 's'), ns timestamp OPTIONS (unit 'ns')}, $json),
	'2023-11-14 22:13:20+00|2023-11-14|1969-12-31 23:59:59.999999', 'units');
like(messages(reading('units', 's timestamptz', $json)), qr/ERROR: .*unlikely to count milliseconds.*"unit"/s, 'seconds without a unit are not silent');

topic('change', '{"schema": {"type": "struct", "fields": [{"field": "after", "type": "struct", "fields": ['
	. '{"field": "at", "type": "int64", "name": "io.debezium.time.MicroTimestamp"}, '
	. '{"field": "amount", "type": "bytes", "name": "org.apache.kafka.connect.data.Decimal", "parameters": {"scale": "2"}}]}]}, '
	. '"payload": {"op": "c", "after": {"amount": "+y4=", "at": 170843400000000, "free": {"scale": 3, "value": "BNI="}, "bare": "BNI="}}}');
is(rows('change', q{op text, at timestamp, amount numeric(10,2), free numeric, bare numeric OPTIONS (base64_scale '1'),
	raw bigint OPTIONS (member '/payload/after/at')}, $json), 'c|1975-06-01 08:30:00|-12.34|1.234|123.4|170843400000000', 'a change event in an envelope');

topic('far', '{"us": 157766400000000, "never": 253402300799000, "end": "infinity", "empty": ""}');
like(messages(reading('far', 'us timestamp', $json)), qr/ERROR: .*unlikely to count milliseconds.*"unit"/s, 'microseconds without a unit are not silent');
is(messages(reading('far', q{us timestamp OPTIONS (unit 'us'), never timestamp}, $json)), q{}, 'but the year 9999 is');
is(messages(reading('far', '"end" date', $json)), q{}, 'infinity is a date');
unlike(messages(reading('far', 'empty int', $json)), qr/base64|^$/, 'an empty string is no decimal');
like(messages(reading('far', 'us interval', $json)), qr/type interval.*HINT: .*"unit"/s, 'a number for an interval needs a unit');

my %logical = (m => 'org.apache.kafka.connect.data.Decimal', j => 'io.debezium.data.Json', d => 'io.debezium.time.Date',
	y => 'io.debezium.time.Year', i => 'io.debezium.time.MicroDuration', small => 'org.apache.kafka.connect.data.Decimal');
my $fields = join ', ', map { qq({"field": "$_", "name": "$logical{$_}", "parameters": {"scale": "2"}}) } sort keys %logical;
topic('logical', qq({"schema": {"type": "struct", "fields": [{"field": "after", "fields": [$fields]}]}, "payload": {"op": "c", "source": {"db": "x"}, )
	. '"after": {"m": "z8c=", "small": "/w==", "j": "{\"a\": 1}", "d": 1826, "y": 2024, "i": 3600000000, "source": "web"}}}');
is(rows('logical', q{m text, small text, j jsonb, d text, i interval, raw text OPTIONS (member '/payload/after/m')}, $json),
	'-123.45|-0.01|{"a": 1}|1975-01-01|01:00:00|z8c=', 'logical types as text, JSON and interval');
is(rows('logical', 'after jsonb', $json, q{SELECT after -> 'm', after -> 'd', after #> '{j,a}' FROM m}), '-123.45|"1975-01-01"|1', 'and inside an object');
like(messages(reading('logical', 'y date', $json)), qr/is a year.*HINT: .*integer/s, 'a year is no date');
like(messages(reading('logical', 'source text', $json)), qr/ERROR: .*source: both the envelope and the row.*'after.name'/s, 'a member that the event hides');
is(messages(reading('logical', q{op text, source text OPTIONS (member '/source')}, $json)), q{}, 'unless the event is meant');
topic('encoded', "\xc4\x1c");
like(messages(reading('encoded', 'd text', q(value 'avro', value_schema '{"type": "record", "name": "r", "fields": [{"name": "d", "type": )
	. q({"type": "int", "connect.name": "io.debezium.time.Date"}}]}'))), qr/ERROR: .*as Kafka Connect encodes it/, 'a date that stays a number');

topic('mongo', '{"op": "u", "before": "{\"v\": 1}", "after": "{\"v\": 2, \"n\": {\"$numberLong\": \"7\"}, \"at\": {\"$date\": 1700000000000}}"}');
is(rows('mongo', q{v int, old int OPTIONS (member 'before.v'), n int, at timestamp}, $json), '2|1|7|2023-11-14 22:13:20', 'rows from MongoDB');

# ---- paths, rows, keys

topic('paths', '{"a": {"b": [1, 2]}, "x.y": 3, "x": {"y": 4}}');
my @paths = ('$.a.b[1]', 'a.b[0]', 'a/b/1', '$["x.y"]', 'x.y', '$.x.y', 'a.b[-2]', '$.a.b[last]', 'a.b[-3]');
is(rows('paths', join(', ', map { "c$_ int OPTIONS (member '$paths[$_]')" } 0 .. $#paths), $json), '2|1|2|3|3|4|1|2|', 'paths');
like(rows('paths', q{c int OPTIONS (member '$.a.b[*]')}, $json), qr/is not the path of one member/, 'a wildcard is refused');
like(messages(reading('paths', '"timestamp" timestamptz', $json)), qr{NOTICE: .*record's own.*'/timestamp'}s, 'a hidden member');

topic('lines', qq({"id": 1}\n{"id": 2}\n), qq({"id":\r\n{"id": 3}));
like(messages(reading('lines', 'id int', $json)), qr/second JSON value.*HINT: .*"value_rows"/s, 'several values name the option');
is(rows('lines', '"offset" bigint, id int', "$json, value_rows 'lines', bad_records 'skip'"), '0|1;0|2;1|3', 'lines');
topic('arrays', '[]', '[' . join(', ', map { qq({"id": $_}) } 1 .. 5000) . ']', '{"id": 0}');
is(rows('arrays', 'partition int, "offset" bigint, id int', "$json, value_rows 'array'",
	'SELECT partition, "offset", count(*), sum(id) FROM m GROUP BY 1, 2 ORDER BY 2; SELECT count(*) FROM m'), '0|1|5000|12502500;0|2|1|0;5001', 'arrays');

topic('keys');
sql(q{INSERT INTO keys_raw (key) VALUES ('{"id": 7}')});
is(rows('keys', q{id int OPTIONS (key_member 'id'), key jsonb, v int}, "$json, key 'json'"), '7|{"id": 7}|', 'the key of a tombstone');

# ---- Avro

sub record_of { my ($fields) = @_; return qq({"type": "record", "name": "r", "fields": [{"name": "id", "type": "long"}, $fields]}); }
my $old = record_of('{"name": "name", "type": "string"}');
my $new = record_of('{"name": "key", "type": "string", "aliases": ["name"]}, {"name": "day", "type": {"type": "int", "logicalType": "date"}, "default": 1}');
my $avro = q{value 'avro', value_framing 'confluent', value_schema};
topic('avro', "\0\0\0\0\1\2\2a", "\0\0\0\0\2\4\2b\4");
is(rows('avro', q{id int, k text OPTIONS (member 'key'), name text, day date}, qq{$avro '{"1": $old, "2": $new}'}),
	'1|a|a|1970-01-02;2|b|b|1970-01-03', 'aliases and defaults');
like(messages(reading('avro', 'id int', "$avro '$old'")), qr/ERROR: .*HINT: .*one schema for each id/s, 'a record that the only schema does not fit');
topic('alike', "\0\0\0\0\1\2\2a", "\0\0\0\0\2\4\2b");
like(messages(reading('alike', 'id int', "$avro '$old'")), qr/ERROR: .*schema ids 1 and 2.*"value_schema"/, 'a second id, although the schema fits');
is(rows('alike', 'id int', qq{$avro '{"*": $old}'}), '1;2', 'unless it is meant for all');
like(messages(reading('avro', 'id int', "value 'avro', value_schema '$old'")), qr/HINT: .*"value_framing"/, 'a forgotten framing');
like(messages(reading('avro', 'nmae text', "$avro '$old'", 'SELECT')), qr/ERROR: .*no member "nmae"/, 'a column that the schema lacks');
is(sql(qq{BEGIN; IMPORT FOREIGN SCHEMA x LIMIT TO (avro) FROM SERVER k INTO public OPTIONS ($avro '{"1": $old, "2": $new}');
	SELECT id, value_key, day, pg_typeof(day) FROM avro LIMIT 1; ROLLBACK}), '1|a|1970-01-02|date', 'IMPORT declares members');
is(rows('avro', q{}, qq{$avro '{"1": $old, "2": $new}'}, 'SELECT sum(id) FROM m'), 3, 'and so does an empty column list');

# ---- protobuf, and keys with a schema

# The descriptors of: message M { int64 id = 1; repeated string tags = 2; uint64 timestamp = 3; }
sub part { my ($number, $bytes) = @_; return pack('C C/a', $number << 3 | 2, $bytes); }
my @fields = map { part(2, part(1, $_->[0]) . pack('C*', 0x18, $_->[1], 0x20, $_->[2], 0x28, $_->[3])) } [ 'id', 1, 1, 3 ], [ 'tags', 2, 3, 9 ], [ 'timestamp', 3, 1, 4 ];
my $descriptors = encode_base64(part(1, part(1, 'm.proto') . part(4, join q{}, part(1, 'M'), @fields)), q{});
topic('proto', "\x08\x07\x12\x01a\x12\x01b\x18\x09");
is(sql(qq{BEGIN; IMPORT FOREIGN SCHEMA x LIMIT TO (proto) FROM SERVER k INTO public OPTIONS (value 'protobuf', value_schema '$descriptors');
	SELECT id, tags[2], value_timestamp, pg_typeof(value_timestamp) FROM proto; ROLLBACK}), '7|b|9|numeric', 'IMPORT declares the fields of protobuf');

for my $key ([ 'avro', '00000000010e0261', qq{key_framing 'confluent', key_schema '{"1": $old}'} ], [ 'protobuf', '0807', "key_schema '$descriptors', key_message 'M'" ])
{
	my ($format, $hex, $options) = @$key;

	topic("k$format");
	sql(qq{ALTER FOREIGN TABLE k${format}_raw ALTER key TYPE bytea; INSERT INTO k${format}_raw (key, value) VALUES ('\\x$hex', '{"id": 1}')});
	is(rows("k$format", q{k int OPTIONS (key_member 'id'), id int, key jsonb, key_bytes bytea}, "$json, key '$format', $options",
		q{SELECT k, id, key -> 'id', key_bytes FROM m}), "7|1|7|\\x$hex", "keys in $format");
}

# ---- a fed table

topic('f');
sql(q{INSERT INTO f_raw ("timestamp", value) VALUES ('2024-01-01', '{"id": 1, "a": {"n": 1}}'), ('2024-01-02', 'junk'),
	('2024-01-03', '{"id": 3, "a": {"n": "x"}}'), ('2024-01-04', '{"id": 4}');
	CREATE FOREIGN TABLE f ("offset" bigint, id int, n int, typo int) SERVER lake;
	CREATE FOREIGN TABLE f_topic (n int OPTIONS (member 'a.n')) INHERITS (f) SERVER k
	OPTIONS (topic 'f', value 'json', feeds_parent 'true', feed_paused 'true', bad_records 'skip', bad_members 'null')});
my $ids = q{SELECT string_agg(id::text, ',' ORDER BY id) FROM f};
is(sql("SELECT bifang.ingest('f'); $ids"), "0\n1,3,4", 'a paused feed is read, but not ingested');
is(sql("SELECT bifang.seek_feed('f_topic', $_->[0]); $ids") =~ s/^\n//r, $_->[1], "seek: $_->[0]")
	for [ q{at => '2024-01-02 12:00'}, '3,4' ], [ q{at => 'infinity'}, q{} ], [ '3, partition => 0', '4' ], [ '0', '1,3,4' ];
like(sql(q{SELECT bifang.seek_feed('f_topic', 9)}), qr/^22023: .*ends at offset 4/, 'not past the end');
my $warned = messages(q{ALTER FOREIGN TABLE f_topic OPTIONS (DROP feed_paused); SELECT bifang.ingest('f')});
is(join(q{ }, $warned =~ /column "(\w+)" is NULL in every/g), 'typo', 'a column without any value');
my $bad = q{SELECT topic, partition, "offset", length(value), skipped, left(reason, 12) FROM bifang.bad_records ORDER BY 3;
	SELECT bad_records FROM bifang.lag WHERE table_name = 'f'};
my $kept = "f|0|1|4|t|invalid JSON\nf|0|2|26|f|n: the value\n2";
is(sql($bad), $kept, 'bad records are kept and counted');
is(sql(q{BEGIN; CREATE ROLE r; GRANT SELECT ON f TO r; SET LOCAL ROLE r; SELECT count(*) FROM bifang.bad_records; ROLLBACK}), 0, 'for the owner alone');
sql(q{BEGIN; SELECT bifang.seek_feed('f_topic', 1); DELETE FROM ONLY f WHERE "offset" >= 1; END; SELECT bifang.ingest('f')});
is(sql("$ids; $bad"), "1,3,4\n$kept", 'a rewind');
is(sql(q{SELECT bifang.forget_bad_records('f', '-infinity'), bifang.forget_bad_records('f')}), '0|2', 'they can be deleted');

# Values and rows that only the server refuses.
sql(q{CREATE TYPE mood AS ENUM ('ok'); CREATE DOMAIN positive AS int CHECK (VALUE > 0)});
topic('g', '{"id": 0, "s": "abc", "e": "ok", "p": [1]}', '{"id": 1, "s": "abcd"}', '{"id": 2, "e": "no"}', '{"id": 3, "p": [1, 0]}', '{"id": 4, "s": "x"}',
	'{"id": "five"}', '{"id": 6, "t": "24:00"}', '{"id": 7, "s": "0"}');
sql(q{INSERT INTO g_raw (key) VALUES ('tombstone')});
my $strict = 'id int, s varchar(3), e mood, p positive[]';
is(rows('g', "$strict, value_error text", "$json, bad_members 'null'", 'SELECT id, value_error FROM m WHERE id < 4'),
	'0|;1|s: the value does not fit type character varying(3);2|e: the value does not fit type mood;3|p: the value does not fit type positive[]',
	'lengths, labels and domains make members bad');
is(rows('g', $strict, "$json, bad_records 'skip'", 'SELECT count(*) FROM m'), 5, 'and records');

sub feeding
{
	my ($options, $query) = @_;

	return qq{BEGIN; CREATE FOREIGN TABLE g ("offset" bigint, $strict, t time, CHECK (s <> 'x' OR "offset" <> 4),
		CHECK (id < 7 OR 1 / s::int > 0)) SERVER lake; ALTER FOREIGN TABLE g ALTER id SET NOT NULL;
		CREATE FOREIGN TABLE g_topic () INHERITS (g) SERVER k OPTIONS (topic 'g', $json, feeds_parent 'true' $options); $query; ROLLBACK};
}
for my $case ([ q{bad_records 'skip'}, '0', '1t 2t 3t 4t 5t 6t 7t 8t' ], [ q{bad_records 'null', bad_members 'null'}, '0,1,2,3,6', '1f 2f 3f 4t 5t 6f 7t 8t' ])
{
	my ($options, $good, $refused) = @$case;
	my $count = $good =~ tr/,// + 1;
	my $all = q{SELECT string_agg(id::text, ',' ORDER BY id) FROM g};

	is(sql(feeding(", $options", qq{SELECT count(*) FROM g; $all; SELECT bifang.ingest('g'); $all;
		SELECT string_agg(concat("offset", skipped), ' ' ORDER BY "offset") FROM bifang.bad_records WHERE topic = 'g'})),
		"$count\n$good\n$count\n$good\n$refused", "constraints do not stop a feed with $options");
}
like(messages(feeding(q{}, q{SELECT bifang.seek_feed('g_topic', 8); SELECT bifang.ingest('g')})),
	qr/not-null constraint.*offset 8 in "g-0".*HINT: .*"bad_records"/s, 'else the error has the offset');

# A socket that is bound but does not listen refuses connections.
my $closed = IO::Socket::INET->new(LocalAddr => '127.0.0.1', Proto => 'tcp') or die $!;
sql(q{ALTER SERVER k OPTIONS (SET brokers '127.0.0.1:} . $closed->sockport . q{')});
like(messages($ids), qr/ERROR: .*refuse the connection.*HINT: .*ONLY/s, 'brokers that are down');
sql(q{ALTER FOREIGN TABLE f_topic OPTIONS (brokers_down 'warn')});
my (undef, $out, $err) = $node->psql('postgres', $ids);
is("$out " . (() = $err =~ /WARNING: .*lacks the records/g), '1,3,4 1', 'or the lake answers, with one warning');

done_testing();

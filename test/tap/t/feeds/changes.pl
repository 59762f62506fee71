# Topics whose records change a lake table with a key: upserts, tombstones and Debezium's events, before and after they are ingested.
use strict;
use warnings;
use MIME::Base64 qw(encode_base64);
use PostgreSQL::Test::Utils;
use Test::More;
use Feeds qw(start_feeds sql fed send_to rows becomes event);
use Peer;
use Mirrors qw(difference_query);

my (undef, $session) = start_feeds('change_feeds');
my $unavailable = '__debezium_unavailable_value';

# ---- upserts and tombstones

fed('a', 2, 'id int, v int NOT NULL CHECK (v >= 0)', 'id', q{, value 'json'});
becomes('a', [ map { [ $_->[0], qq({"id": $_->[0], "v": $_->[1]}) ] } [ 1, 1 ], [ 2, 2 ], [ 1, 3 ], [ 3, 0 ], [ 4, 4 ] ], '(1,3)(2,2)(3,0)(4,4)', 'the last record of a key counts')
	or BAIL_OUT('nothing else can work');
sql(q{SELECT bifang.flush('a')});
send_to('a', [ 1, undef ], [ '{"id": 3}', undef ], [ 2, '{"id": 2, "v": 20}' ], [ 9, undef ], [ 5, '{"id": 5, "v": 5}' ], [ 5, undef ]);
is(rows('ONLY a') . ' ' . rows('a_topic'), '(1,3)(2,2)(3,0)(4,4) (2,20)', 'ONLY has the ingested rows, and the topic the new versions');
is(sql($_->[0]), $_->[1], "a query sees the changes: $_->[0]") for
	[ 'SELECT count(*), min(id), min(v), sum(v) FROM a', '2|2|4|24' ],
	[ 'SELECT count(*) FROM a WHERE v = 2 OR id = 1', 0 ],
	[ 'SELECT id FROM a ORDER BY v LIMIT 1', 4 ],
	[ 'SELECT count(*) FROM a WHERE 20 / v > 0', 2 ],
	[ 'SELECT sum(x.v * y.v) FROM a x, a y', 576 ],
	[ 'SELECT sum((SELECT v FROM a WHERE id = g)) FROM generate_series(1, 5) g', 24 ],
	[ 'SELECT count(*) FROM (TABLE ONLY a UNION ALL TABLE a) u', 6 ],
	[ 'SELECT tableoid::regclass FROM a WHERE id = 2', 'a_topic' ],
	[ 'SELECT id FROM a WHERE id = 2 FOR SHARE', '0A000: cannot lock rows of foreign table "a_topic"' ],
	[ 'ANALYZE a; SELECT count(*) FROM a', 2 ];
is(sql(q{INSERT INTO twin (i) SELECT generate_series(1, 1000); BEGIN; SET LOCAL parallel_setup_cost = 0; SET LOCAL parallel_tuple_cost = 0;
	SET LOCAL min_parallel_table_scan_size = 0; SELECT (SELECT count(*) FROM twin), (SELECT sum(v) FROM a); END}), '1000|24', 'also in a parallel plan');
is(sql(q{BEGIN; DECLARE c CURSOR FOR SELECT sum(v) FROM a; SELECT bifang.ingest('a'); FETCH c; ROLLBACK}), "6\n24", 'and under a cursor');
is(sql(q{CREATE ROLE reader; GRANT SELECT (v) ON a TO reader; CREATE VIEW of_a AS TABLE a; GRANT SELECT ON of_a TO reader;
	SET ROLE reader; SELECT sum(v) FROM a; SELECT sum(id) FROM of_a; RESET ROLE}), "24\n6", 'for a role that may read a column, or a view');
is(sql(q{BEGIN; ALTER FOREIGN TABLE a OPTIONS (managed 'true'); ALTER FOREIGN TABLE a RENAME TO renamed; SELECT sum(v) FROM renamed; SELECT FROM bifang.ingest('renamed'); SELECT sum(v) FROM ONLY renamed; ROLLBACK}),
	"24\n24", 'after the table is renamed');
is(sql(q{BEGIN; DELETE FROM bifang.primary_key; SELECT sum(v) FROM a; SELECT FROM bifang.ingest('a'); SELECT sum(v) FROM ONLY a; ROLLBACK}),
	"24\n24", 'and while only the option says the key, as after recover()');
like(sql('EXPLAIN (ANALYZE, VERBOSE) TABLE a'), qr/Foreign Scan on public\.a .*rows=1(?:\.00)? loops.*Custom Scan \(Bifang Changes\)/s, 'the plan shows both sides');
becomes('a', [ [ 1, '{"id": 1, "v": 7}' ] ], '(1,7)(2,20)(4,4)', 'tombstones');
becomes('a', [ [ 4, '{"id": 4, "v": 8}', 1 ] ], '(1,7)(2,20)(4,8)', 'a key in another partition');
sql(q{INSERT INTO a_raw VALUES (0, '2030-01-02', '4', '{"id": 4, "v": 10}'), (1, '2030-01-01', '4', '{"id": 4, "v": 9}')});
is(sql('SELECT v FROM a WHERE id = 4'), 10, 'is ordered by time');
is(sql(q{SELECT FROM bifang.seek_feed('a_topic', 0); SELECT FROM bifang.ingest('a')}) . rows('ONLY a'), '(1,7)(2,20)(4,10)', 'records can be read again');

send_to('a', [ 1, '{"v": 1}' ], [ undef, undef ], [ 'x', undef ], [ 2, '{"id": 2, "v": -1}' ], [ 1, event('d', '{"id": 1}') ]);
like(sql('TABLE a') . sql(q{SELECT bifang.ingest('a')}), qr/^(23502: null value in column "id".*){2}/, 'a record without a key is an error');
sql(q{ALTER FOREIGN TABLE a_topic OPTIONS (bad_records 'null')});
becomes('a', [ [ 4, undef ] ], '(1,7)(2,20)', 'or is left out, like other bad records');
is(sql(q{SELECT count(*), bool_and(skipped) FROM bifang.bad_records}), '5|t', 'which are kept');

fed('b', 1, 'key text, value text', 'key', q{});
becomes('b', [ [ 'x', 1 ], [ 'y', 2 ], [ 'x', undef ], [ 'y', 3 ] ], '(y,3)', "the record's own key and value");
fed('c', 1, 'name text, v int', 'name', q{, value 'json'});
becomes('c', [ (map { [ $_, qq({"name": "$_"}) ] } 'Ada L', 'Bo', ' 1', 'null', 'q'), map { [ $_, undef ] } 'Ada L', ' 1', 'null', '"q"' ], '(Bo,)',
	'a key that is plain text, or a JSON string');

# ---- Debezium

fed('d', 1, 'id int, part text, value int NOT NULL, source text, doc text, numbers int[], raw bytea', 'id, part', q{, value 'json', envelope 'debezium'});
my $key = '{"id": 1, "part": "p"}';
sub row_of { my ($id, $value, $rest) = @_; return qq({"id": $id, "part": "p", "value": $value, "source": "s", $rest}); }
my $whole = '"doc": "D", "numbers": [1], "raw": "AQ=="';
my $lacking = qq("doc": "$unavailable", "numbers": [@{[ join ',', unpack 'C*', $unavailable ]}], "raw": "X19kZWJleml1bV91bmF2YWlsYWJsZV92YWx1ZQ==");
my $rest = 's,D,{1},"\\\\x01"';
becomes('d', [ map { [ $key, $_ ] } event('r', row_of(1, 1, $whole)), event('c', row_of(2, 1, $whole)), event('u', row_of(2, 2, $lacking)), event('m') ],
	"(1,p,1,$rest)(2,p,2,$rest)", 'snapshot reads, creates and updates; names mean the members of the row');
sql(q{SELECT bifang.flush('d')});
becomes('d', [ map { [ $key, event('u', row_of(1, $_, $lacking)) ] } 3, 4 ], "(1,p,4,$rest)(2,p,2,$rest)", 'unavailable values come from the table');
becomes('d', [ [ 'unknown', event('d', '{"id": 2, "part": "p", "value": null}') ] ], "(1,p,4,$rest)", 'a delete');
becomes('d', [ [ "\xff", undef ] ], "(1,p,4,$rest)", 'and its tombstone, whose key need not be readable');
becomes('d', [ [ qq({"schema": {"type": "struct"}, "payload": $key}), undef ] ], q{}, 'a tombstone whose delete was compacted');
becomes('d', [ map { [ undef, qq({"schema": {"type": "struct"}, "payload": $_}) ] } event('c', row_of(3, 1, $whole)), event('t'), event('c', row_of(4, 1, $whole)) ],
	"(4,p,1,$rest)", "a truncate, in Connect's envelope");
send_to('d', [ $key, event('u', row_of(5, 1, $lacking)) ]);
like(sql(q{SELECT bifang.ingest('d')}), qr/lacks a large value/, 'an unavailable value without a row is an error');
is(sql(q{BEGIN; ALTER FOREIGN TABLE d_topic OPTIONS (bad_records 'skip'); SELECT FROM bifang.ingest('d'); SELECT id FROM d;
	SELECT count(*) FROM bifang.bad_records WHERE topic = 'd'; ROLLBACK}), "4\n1", 'or a bad record that is skipped');
sql(q{ALTER FOREIGN TABLE d_topic OPTIONS (bad_members 'null')});
becomes('d', [ [ $key, event('d', '{"id": 4, "part": "p"}') ] ], '(5,p,1,s,,,)', 'or NULL');
for my $bad ([ '{"ts_ms": 1}', 'no member "op"' ], [ event('x', $key), 'is not c, r, u' ], [ event('u'), 'no row in "after"' ])
{
	send_to('d', [ $key, $bad->[0] ]);
	like(sql(q{TABLE d; SELECT bifang.seek_feed('d_topic', at => 'infinity')}), qr/bad record at offset \d+: .*\Q$bad->[1]\E/, "a bad event: $bad->[1]");
}

is(sql('ALTER FOREIGN TABLE d ADD j jsonb') . send_to('d', map { [ $key, event('c', row_of(@{$_})) ] } [ 6, 1, $whole . ', "j": "{\\"a\\": 1}"' ], [ 7, 1, $whole . ', "j": "text"' ])
	. sql('SELECT j FROM d WHERE id > 5 ORDER BY id'), qq({"a": 1}\n"text"), 'JSON in a string, without a schema');

my $row_type = '{"type": "record", "name": "Value", "fields": [{"name": "id", "type": "int"}, {"name": "doc", "type": "string"}]}';
fed('e', 1, 'id int, doc text', 'id', qq{, envelope 'debezium', key 'avro', key_schema '{"type": "record", "name": "Key", "fields": [{"name": "id", "type": "int"}]}',
	value 'avro', value_schema '{"type": "record", "name": "Envelope", "fields": [{"name": "before", "type": ["null", $row_type]},
	{"name": "after", "type": ["null", "Value"]}, {"name": "op", "type": "string"}]}'});
becomes('e', [ (map { [ chr, "\0\2" . chr() . "\2D\2c" ] } 2, 4, 6), [ "\2", "\0\2\2\x38$unavailable\2u" ], [ "\4", "\2\4\0\0\2d" ], [ "\6", undef ] ], '(1,D)', 'Avro');

# Protobuf with Confluent's framing. A row is a message inside the envelope, and proto3 leaves zeros out.
sub part { my ($number, @bytes) = @_; my $all = join q{}, @bytes; return chr($number << 3 | 2) . varint(length $all) . $all; }
sub varint { my ($n) = @_; return $n < 128 ? chr $n : chr($n & 127 | 128) . varint($n >> 7); }
sub number { my ($number, $n) = @_; return $n ? chr($number << 3) . varint($n) : q{}; }

# Each field is [name, number of its type in descriptor.proto, name of a message type].
sub message
{
	my ($name, @fields) = @_;
	my $n = 0;

	return part(1, $name), map { part(2, part(1, $_->[0]), number(3, ++$n), number(4, 1), number(5, $_->[1]), $_->[2] ? part(6, $_->[2]) : ()) } @fields;
}
sub descriptors { my (@message) = @_; return encode_base64(part(1, part(1, 'default'), part(4, @message), part(12, 'proto3')), q{}); }
sub framed { my (@fields) = @_; return join q{}, "\0\0\0\0\1\0", @fields; }
sub change { my ($op, $id, @members) = @_; return framed(defined $id ? part($op eq 'd' ? 1 : 2, number(1, $id), @members) : (), part(3, number(1, 7)), part(4, $op)); }

my $envelope = descriptors(message('Envelope', [ 'before', 11, '.Envelope.Value' ], [ 'after', 11, '.Envelope.Value' ], [ 'source', 11, '.Envelope.Source' ], [ 'op', 9 ]),
	part(3, message('Value', [ 'id', 5 ], [ 'doc', 9 ], [ 'raw', 12 ], [ 'amount', 11, '.confluent.type.Decimal' ], [ 'day', 5 ], [ 'n', 11, '.google.protobuf.Int32Value' ])),
	part(3, message('Source', [ 'lsn', 3 ])));
my @members = (part(2, 'D'), part(3, "\1"), part(4, part(1, "\x7d"), number(3, 2)), number(5, 1));
fed('pb', 1, q{id int, doc text, raw bytea, amount numeric(10,2), day date, n int}, 'id', qq{, envelope 'debezium', value 'protobuf', value_framing 'confluent',
	value_schema '$envelope', key 'protobuf', key_framing 'confluent', key_schema '@{[ descriptors(message('Key', [ 'id', 5 ])) ]}'});
sql(q{ALTER FOREIGN TABLE pb_topic ALTER day OPTIONS (unit 'days')});
$rest = 'D,"\\\\x01",1.25,1970-01-02';
becomes('pb', [ map { [ framed(number(1, $_)), change($_ ? 'c' : 'r', $_, @members) ] } 0 .. 3 ], join(q{}, map { "($_,$rest,)" } 0 .. 3), 'Protobuf');
becomes('pb', [ [ undef, change('u', 1, part(2, $unavailable), part(3, $unavailable), @members[ 2, 3 ], part(6)) ], [ undef, change('d', 0) ], [ framed(number(1, 2)), undef ] ],
	"(1,$rest,0)(3,$rest,)", '... with unavailable values, a delete of key 0 and a tombstone');
becomes('pb', [ [ undef, change('t') ], [ undef, change('c', 0) ], [ undef, change('c', 4) ], [ framed(), undef ] ], '(4,"","\\\\x",,1970-01-01,)',
	'... and a truncate; absent fields without presence are zero');

# ---- truncates among partitions, in a table without a key

fed('f', 3, 'i int', undef, q{, value 'json', envelope 'debezium'});
sub created { my ($lsn, $partition) = @_; return [ undef, event('c', qq({"i": $lsn}), $lsn), $partition ]; }
becomes('f', [ created(1, 0), created(2, 2), created(12, 0) ], '(1)(12)(2)', 'creates are appended');
becomes('f', [ created(3, 2), created(13, 2), [ undef, event('t', undef, 10), 1 ], created(14, 1) ], '(12)(13)(14)', 'a truncate keeps later rows that were ingested before it');
becomes('f', [ created(4, 0), created(15, 0) ], '(12)(13)(14)(15)', 'and removes earlier ones that arrive after it');
send_to('f', [ undef, event('d', '{"i": 12}') ]);
like(sql('TABLE f'), qr/needs a table with a primary key/, 'a delete needs a key');

# ---- random changes with little memory, beside a heap table

fed('g', 3, 'id int, doc text', 'id', q{, value 'json'});
sql(q{CREATE TABLE g_log (n serial, id int, doc text); SET work_mem = 64; SET maintenance_work_mem = 1024; SELECT setseed(0.5);
	CREATE VIEW g_twin AS SELECT * FROM (SELECT DISTINCT ON (id) id, doc FROM g_log ORDER BY id, n DESC) l WHERE doc IS NOT NULL});
for my $step (q{bifang.ingest('g', 1400)}, q{bifang.flush('g')})
{
	sql(q{WITH new AS (INSERT INTO g_log (id, doc) SELECT random() * 1500, CASE WHEN random() < 0.8 THEN repeat(md5(random()::text), 40) END FROM generate_series(1, 1500) RETURNING *)
		INSERT INTO g_raw (key, value) SELECT id::text::bytea, ('{"id": ' || id || ', "doc": "' || doc || '"}')::bytea FROM new ORDER BY n});
	like(sql(join ';', difference_query('g_twin', 'g'), "SELECT FROM $step", difference_query('g_twin', 'g')), qr/^(\d{3,}\|0\|0)\n\1$/, "before and after $step");
}

# 30,000 keys fit the journal of a delta only with the larger memory.
fed('many', 4, 'id int, version int', 'id', q{, value 'json'});
peer('produce_json many 4 0 100');
send_to('many', [ 0, undef, 0 ], [ 5, undef, 1 ]);
peer('produce_json many 4 5 45000 30000');
send_to('many', [ 6, undef, 2 ]);
is(sql("BEGIN; SET LOCAL maintenance_work_mem = '$_'; SELECT FROM bifang.ingest('many'); SELECT count(*), sum(version) FROM ONLY many; ROLLBACK"),
	'29999|900104994', "rows that replace and delete others, with $_") for qw(1MB 64MB);

$session->quit;
done_testing();

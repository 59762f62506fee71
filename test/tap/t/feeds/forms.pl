# Change records beyond Debezium's plain form: flattened ones, changes of the key, and record keys of other kinds.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Feeds qw(start_feeds sql fed send_to rows becomes event);

my ($node, $session) = start_feeds('feed_forms');
my $unavailable = '__debezium_unavailable_value';
my $debezium = q{, envelope 'debezium'};

sub warnings_of { my ($sql) = @_; return (outcome($node, $sql))[2]; }
sub row { my ($id, $v, $more) = @_; return [ qq({"id": $id}), qq({"id": $id, "v": $v@{[ $more ? ", $more" : q{} ]}}) ]; }

# ---- ExtractNewRecordState

for my $case ([ 'plain', q{} ], [ 'flat', $debezium ])
{
	my ($name, $envelope) = @{$case};

	fed($name, 1, 'id int, v text NOT NULL', 'id', qq{, value 'json', ignored_members 'op'$envelope});
	becomes($name, [ map { row($_, '"a"') } 1 .. 7 ], join(q{}, map { "($_,a)" } 1 .. 7), "$name: rows without added fields");
	becomes($name, [ row(1, qq("$unavailable"), '"__deleted": "false"'), row(2, 'null', '"__deleted": "true"'), [ '{"id": 2}', undef ],
			[ undef, '{"id": 3, "op": "d", "__deleted": "true"}' ], row(4, 'null', '"__op": "d", "__lsn": 9'), [ '{"id": 5}', '{"__deleted": true}' ],
			[ '{"id": 6}', '{"schema": {"type": "struct"}, "payload": null}' ], row(7, '"b"', '"op": "t"'),
			[ undef, '{"schema": {"type": "struct"}, "payload": {"id": 8, "v": "c", "__deleted": "false"}}' ] ],
		'(1,a)(7,b)(8,c)', "$name: placeholders, each mode of deletes, and added fields");
}
becomes('flat', [ [ 1, undef ] ], '(7,b)(8,c)', 'a tombstone with a plain key, which no delete event precedes');

fed('avro', 1, 'id int, v text', 'id', q{, value 'avro', value_schema '{"type": "record", "name": "Value", "fields": [{"name": "id", "type": "int"},
	{"name": "v", "type": "string"}, {"name": "__deleted", "type": ["null", "string"]}]}'});
becomes('avro', [ map { [ undef, $_ ] } "\2\2a\2\x0afalse", "\4\2b\0", "\2\0\2\x08true" ], '(2,b)', 'in Avro');

my @deleted = row(1, 'null', '"__deleted": "true", "__op": "d"');
fed('soft', 1, 'id int, __deleted boolean', 'id', q{, value 'json'});
becomes('soft', \@deleted, '(1,t)', 'a table with the column __deleted keeps deleted rows');
fed('ops', 1, 'id int, __op text', 'id', q{, value 'json'});
send_to('ops', @deleted);
like(warnings_of('TABLE ops'), qr/ERROR: .*deletes a row.*HINT: .*"envelope"/s, 'one with __op is doubtful');
is(sql(q{ALTER FOREIGN TABLE ops_topic OPTIONS (envelope 'debezium', ignored_members 'v')}) . rows('ops'), q{}, 'and the hint deletes them');

# ---- events

sub moved { my ($from, $to, $v) = @_; return [ qq({"id": $from}), qq({"op": "u", "before": {"id": $from}, "after": {"id": $to, "v": "$v"}}) ]; }

fed('moves', 1, 'id int, v text CHECK (length(v) = 1)', 'id', qq{, value 'json', bad_records 'skip'$debezium});
becomes('moves', [ map { [ undef, event('c', qq({"id": $_, "v": "a"})) ] } 1, 5, 7 ], '(1,a)(5,a)(7,a)', 'rows');
becomes('moves', [ moved(1, 2, 'b'), moved(5, 6, $unavailable), moved(5, 6, $unavailable), moved(7, 8, 'bad'), moved('"2"', 2, 'c') ], '(2,c)(6,a)(7,a)',
	'an update of the key, also twice; a bad one changes nothing');
send_to('moves', moved(6, 6, 'd'), map { moved($_, $_ + 1, $unavailable) } 7 .. 2100);
is(rows('moves'), '(2,c)(2101,a)(6,d)', 'across batches');

fed('floats', 1, 'id int, v float8[]', 'id', qq{, value 'json'$debezium});
becomes('floats', [ map { [ undef, event('u', qq({"id": 1, "v": [$_]})) ] } '1.5', join ', ', map { "$_.0" } unpack 'C*', $unavailable ], '(1,{1.5})',
	'the placeholder in an array of floats');

sub json_string { my ($text) = @_; return q{"} . ($text =~ s/(["\\])/\\$1/gr) . q{"}; }
my @ids = ('{"$oid": "596e275826f08b2730779e1f"}', '"abc"', '1004', '{"$numberLong": "5"}', '"kept"');
fed('mongo', 1, '_id text', '_id', qq{, value 'json'$debezium});
becomes('mongo', [ (map { [ '{"id": ' . json_string($_) . '}', event('c', json_string(qq({"_id": $_}))) ] } @ids),
		map { [ '{"id": ' . json_string($_) . '}', event('d', 'null') ] } @ids[ 0 .. 3 ] ], '(kept)', "MongoDB's keys");

# ---- record keys

fed('longs', 1, 'id bigint', 'id', q{, value 'json'});
becomes('longs', [ (map { [ pack('q>', $_), qq({"id": $_}) ] } 1, -2, 3, 2**40), map { [ $_, undef ] } pack('q>', 1), pack('q>', -2), pack('l>', 3) ], '(1099511627776)',
	'binary integers');
fed('ints', 1, 'id int', 'id', q{, value 'json', key 'integer'});
becomes('ints', [ [ '1234', '{"id": 825373492}' ], [ "\0\0\4\xd2", '{"id": 1234}' ], [ '1234', undef ] ], '(1234)', 'with the option, also one that looks like text');

fed('customers', 2, 'id int, cust int', 'id', q{, value 'json', bad_records 'skip'});
my @by_customer = ([ 7, '{"id": 1, "cust": 7}', 1 ], [ 9, '{"id": 7, "cust": 9}', 1 ], [ 3, '{"id": 3, "cust": 3}', 1 ]);
becomes('customers', [ @by_customer, [ 7, undef, 1 ] ], '(1,7)(3,3)(7,9)', 'a tombstone with the key of another column deletes no wrong row');
sql(q{SELECT bifang.seek_feed('customers_topic', at => 'infinity')});
send_to('customers', [ 7, undef, 1 ]);
like(rows('customers') . warnings_of(q{SELECT bifang.ingest('customers')}), qr/^\(1,7\)\(3,3\)\(7,9\).*WARNING: .*1 bad record/s, 'also after an ingest');
is(sql(q{SELECT "offset", convert_from(key, 'UTF8') FROM bifang.bad_records WHERE topic = 'customers' ORDER BY 1}), "3|7\n4|7", 'they are bad records');
send_to('customers', [ 1, undef, 1 ]);
is(rows('customers'), '(1,7)(3,3)(7,9)', 'nor does one whose records are gone');
becomes('customers', [ $by_customer[2], [ 3, undef, 1 ], [ 7, undef, 1 ] ], '(1,7)(7,9)', 'where most keys match, only the tombstones of the others are skipped');

fed('names', 2, 'id text', 'id', q{, value 'json'});
for my $key ('user:1', 'Struct{id=1}')
{
	send_to('names', [ $key, '{"id": "1"}' ], [ $key, undef ]);
	like(warnings_of($_), qr/ERROR: .*bad record.*tombstone.*HINT: .*"key"/s, "the key $key fails $_") for 'TABLE names', q{SELECT bifang.ingest('names')};
	sql(q{SELECT bifang.seek_feed('names_topic', at => 'infinity')});
}

fed('spelled', 1, 'u uuid, c char(3), n numeric(5,2)', 'u, c, n', q{, value 'json'});
my $key = '{"u": "A0EEBC999C0B4EF8BB6D6BB9BD380A11", "c": "a", "n": "1.5"}';
becomes('spelled', [ [ $key, '{"u": "a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11", "c": "a  ", "n": 1.50}' ], [ $key, undef ] ], q{}, 'keys that are only spelled differently match');

$session->quit;
done_testing();

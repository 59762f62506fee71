# An update keeps the stored value of a column that its source's row does not have.
use strict;
use warnings;
use MIME::Base64 qw(encode_base64);
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Feeds qw(start_feeds sql fed send_to rows becomes event);
use Peer;

my ($node, $session) = start_feeds('feed_absent_columns');
my $debezium = q{, value 'json', envelope 'debezium'};
my $unavailable = '__debezium_unavailable_value';

sub changes { my ($op, @rows) = @_; return map { [ undef, event($op, $_) ] } @rows; }

fed('d', 1, q{id int, v text, gone text DEFAULT 'none'}, 'id', $debezium);
becomes('d', [ changes('c', map { qq({"id": $_, "v": "a", "gone": "g$_"}) } 1 .. 4) ], '(1,a,g1)(2,a,g2)(3,a,g3)(4,a,g4)', 'rows with all columns');
my $expected = '(1,c,g1)(2,b,)(3,e,none)(4,f,g4)(5,b,g5)(6,a,none)(7,b,none)';
becomes('d', [ changes('u', '{"id": 2, "v": "a", "gone": null}'), changes('c', '{"id": 5, "v": "a", "gone": "g5"}', '{"id": 6, "v": "a"}'),
		changes('u', (map { qq({"id": $_, "v": "b"}) } 1, 2, 5, 7), '{"id": 1, "v": "c"}'), changes('d', '{"id": 3}'), changes('u', '{"id": 3, "v": "e"}'),
		changes('r', '{"id": 4, "v": "f"}') ], $expected, 'after the source has dropped one, stored rows keep it and new rows get the default');
is(sql(q{SELECT FROM bifang.seek_feed('d_topic', 0)}) . rows('d') . sql(q{SELECT FROM bifang.ingest('d')}) . rows('ONLY d'), $expected x 2, 'a rewind gives the same');
send_to('d', changes('u', qq({"id": 8, "v": "$unavailable"})));
is(sql('SELECT gone FROM d WHERE id = 8'), 'none', 'the default needs no stored row');
like(rows('d'), qr/^22004: /, 'but a large value does');

fed('own', 1, 'id int, v int CHECK (v > 0)', 'id', "$debezium, bad_records 'skip'");
becomes('own', [ changes('c', '{"id": 1, "v": 1}', '{"id": 2, "v": 1}') ], '(1,1)(2,1)', 'a table');
sql(q{ALTER TABLE own ADD note text DEFAULT 'new'; UPDATE ONLY own SET note = 'mine' WHERE id = 1});
becomes('own', [ changes('u', '{"id": 1, "v": 2}', '{"id": 2, "v": 2}', '{"id": 2, "v": -1}') ], '(1,2,mine)(2,2,new)', 'keeps a column of its own, and checks the others');
becomes('own', [ [ undef, '{"op": "u", "before": {"id": 1, "v": 2}, "after": {"id": 3, "v": 4}}' ] ], '(2,2,new)(3,4,mine)', '... and when the key changes');
sql('ALTER FOREIGN TABLE own_raw ADD headers jsonb');
for my $half ([ 'd', 3, 'newkey', 4 ], [ 'c', 4, 'oldkey', 3 ], [ 'd', 8, 'newkey', 9 ], [ 'c', 9, 'oldkey', 8 ])
{
	my ($op, $id, $header, $other) = @{$half};

	sql(qq{INSERT INTO own_raw (key, value, headers) VALUES ('{"id": $id}', '@{[ event($op, qq({"id": $id, "v": 5})) ]}',
		'[{"key": "__debezium.$header", "value": "@{[ encode_base64(qq({"id":$other}), q{}) ]}"}]')});
}
becomes('own', [ changes('u', '{"id": 2, "v": 6}') ], '(2,6,new)(4,5,mine)(9,5,new)', '... in two halves');

fed('strict', 1, 'id int, v int, gone int NOT NULL, also int CHECK (also IS NOT NULL)', 'id', $debezium);
becomes('strict', [ changes('c', '{"id": 1, "v": 1, "gone": 7, "also": 8}') ], '(1,1,7,8)', 'columns that must have a value');
becomes('strict', [ changes('u', '{"id": 1, "v": 2}') ], '(1,2,7,8)', 'keep it');
send_to('strict', changes('u', '{"id": 2, "v": 2}'));
like(rows('strict'), qr/^22004: .*no row to take it from/, 'and need a stored row');

fed('many', 1, q{id int, v text, gone int DEFAULT 0}, 'id', $debezium);
sql(q{INSERT INTO many SELECT i, 'a', i FROM generate_series(1, 3000) i;
	INSERT INTO many_raw (value) SELECT convert_to(format('{"op": "u", "after": {"id": %s, "v": "%s"}}', i % 6000 + 1, repeat('x', 500)), 'UTF8') FROM generate_series(1, 12000) i});
is(sql(q{SET maintenance_work_mem = '1MB'; SELECT FROM bifang.ingest('many'); RESET maintenance_work_mem; SELECT count(gone), sum(gone) FROM ONLY many}), '6000|4501500',
	'more updates than fit into memory');

fed('nested', 1, 'id int, city text', 'id', $debezium);
sql(q{ALTER FOREIGN TABLE nested_topic ALTER city OPTIONS (member 'address.city')});
becomes('nested', [ changes('c', '{"id": 1, "address": {"city": "Lyon"}}'), changes('u', '{"id": 1, "address": {}}') ], '(1,)', 'a member inside a value is no column of the source');

fed('mongo', 1, '_id int, v int', '_id', $debezium);
becomes('mongo', [ changes('c', map { qq("{\\"_id\\": $_, \\"v\\": 1}") } 1, 2), changes('u', '"{\"_id\": 1}"'), [ undef, '{"_id": 2}' ] ], '(1,)(2,)',
	"nor is a document's member, with an envelope or without");
fed('renamed', 1, 'id int, v int', 'id', $debezium);
becomes('renamed', [ map { [ undef, $_ ] } '{"id": 1, "v": 1}', '{"id": 1}' ], '(1,)', 'also if its key has another name');

$session->quit;
$node->stop;
done_testing();

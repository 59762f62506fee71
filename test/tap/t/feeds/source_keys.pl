# A feed of change events stops if the records' keys show that its source has another primary key.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Feeds qw(start_feeds sql fed send_to becomes stops goes_on);
use Peer;

my ($node, $session) = start_feeds('feed_source_keys');
my $debezium = q{, value 'json', envelope 'debezium', bad_records 'skip'};
my $hint = qr/.*HINT: .*set_primary_key.*"custom_keys"/s;

sub change { my ($op, $key, $after, $before) = @_; return [ "{$key}", qq({"op": "$op", "before": @{[ $before ? "{$before}" : 'null' ]}, "after": {$after}}) ]; }

fed('wider', 1, 'id int NOT NULL, t int NOT NULL', 'id', $debezium);
becomes('wider', [ change('c', '"id": 1', '"id": 1, "t": 1') ], '(1,1)', "a record's key is the primary key");
stops('wider', [ change('c', '"id": 1, "t": 2', '"id": 1, "t": 2') ], qr/another primary key: the record's key has the member t$hint/, 'the source adds a column to its key');
goes_on('wider', q{SELECT FROM bifang.set_primary_key('wider', 'id, t')}, '(1,1)(1,2)', '... and so does the lake table');

fed('schemas', 1, 'id int, t int', 'id', $debezium);
stops('schemas', [ change('r', '"schema": {"type": "struct", "fields": []}, "payload": {"t": 2, "id": 1}', '"id": 1, "t": 2') ], qr/has the member t/, 'a key with its schema');

fed('other', 1, 'id int, email text', 'email', $debezium);
stops('other', [ change('c', '"id": 1', '"id": 1, "email": "a"') ], qr/has the member id$hint/, 'the lake table has another key');
goes_on('other', q{ALTER FOREIGN TABLE other_topic OPTIONS (custom_keys 'true')}, '(1,a)', '... which an option accepts');

fed('narrower', 1, 'id int, day int', 'id, day', $debezium);
stops('narrower', [ change('c', '"id": 1', '"id": 1, "day": 1') ], qr/lacks the member day$hint/, "the lake table's key has more columns, which a delete may not have");
sql(q{ALTER FOREIGN TABLE narrower_topic OPTIONS (custom_keys 'true')});
becomes('narrower', [ change('u', '"id": 1', '"id": 1, "day": 2', '"id": 1, "day": 1') ], '(1,2)', '... unless the events have their old rows');

fed('moved', 1, 'id int, v int', 'id', $debezium);
sql('ALTER TABLE moved RENAME id TO old_id; ALTER TABLE moved ADD id int');
stops('moved', [ change('c', '"id": 10', '"old_id": 2, "v": 7, "id": 10') ], qr/has the member id/, 'the key passes to a new column with its name');

fed('documents', 1, '_id text, id int', '_id', $debezium);
becomes('documents', [ [ '{"id": "abc"}', '{"_id": "abc", "id": 7}' ] ], '(abc,7)', "MongoDB's key has another name than in its document");

fed('flat', 1, 'id int, t int', 'id', $debezium);
stops('flat', [ [ '{"id": 1, "t": 2}', '{"id": 1, "t": 2}' ] ], qr/has the member t/, 'flattened events');

fed('renamed', 1, 'id int, t int', 'id, t', $debezium);
send_to('renamed', change('u', '"ID": 1, "t": 1', '"ID": 1, "t": 1'), change('u', '"n": 2, "t": 1', '"n": 2, "t": 1'));
goes_on('renamed', 'ALTER TABLE renamed RENAME id TO n', '(1,1)(2,1)', 'a former name, in any case, is the same key');

fed('named', 1, 'n int, shard int DEFAULT 7', 'n, shard', $debezium);
sql(q{ALTER FOREIGN TABLE named_topic ALTER n OPTIONS (member 'after.id')});
becomes('named', [ change('u', '"id": 1, "__dbz__table": "a"', '"id": 1'), change('u', '"uuid": "b"', '"id": 2') ], '(1,7)(2,7)', 'members that the row lacks do not count');

$session->quit;
$node->stop;
done_testing();

# INSERT into a topic, against librdkafka's mock of a cluster; another consumer says what has arrived.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Peer;

my $brokers = start_peer();
my $node = new_lake('kafka_insert', fsync => 'off', jit => 'off', timezone => 'UTC');
my $session = open_session($node);
sub sql { return said($session, $_[0]); }

sql("$THREADS CREATE SERVER k FOREIGN DATA WRAPPER bifang_fdw OPTIONS (format 'kafka', brokers '$brokers', broker_timeout '170')");
my $topics = 0;
my $topic;

# Table a is of a new topic.
sub fresh
{
	my ($partitions, $options, $columns) = @_;

	$topic = 'topic' . ++$topics;
	$columns //= 'partition int, "offset" bigint, "timestamp" timestamptz, key text, value text CHECK (value <> \'bad\'), headers jsonb';
	peer("create $topic $partitions");
	sql("DROP FOREIGN TABLE IF EXISTS a; CREATE FOREIGN TABLE a ($columns) SERVER k OPTIONS (topic '$topic'" . ($options // '') . ')');
}
sub arrived { return join ' ', peer("consume $topic 1 show") =~ /(\S+)\]/g; }
sub put { return "INSERT INTO a (value) VALUES ('$_[0]');"; }

fresh(3);
is(sql(q{INSERT INTO a (partition, timestamp, key, value, headers) VALUES
	(2, '2020-01-01 00:00:00.0019', 'ö', 'v', '[{"key": "h", "value": "b25l"}, {"key": "h", "value": null}, {"key": "e", "value": ""}]'),
	(2, 'epoch'::timestamptz + '1s', NULL, NULL, NULL), (2, 'epoch'::timestamptz + '2s', '', '', '[]') RETURNING key}), "ö\n\n", 'INSERT');
is(peer("consume $topic 3 show"), '[2 1577836800001 ö v h=one h=- e=][2 1000 - -][2 2000  ]', 'makes the records');
# Kafka's own test of murmur2 has these keys.
is(sql(q{INSERT INTO a (key) VALUES ('21'), ('foobar'), ('abc'), ('a-little-bit-long-string');
	SELECT string_agg(key || '=' || partition, ' ' ORDER BY key COLLATE "C") FROM a WHERE length(key) > 1}),
	join(' ', map { "$_->[0]=" . ($_->[1] & 0x7fffffff) % 3 }
		[ 21, -973932308 ], [ 'a-little-bit-long-string', -985981536 ], [ 'abc', 479470107 ], [ 'foobar', -790332482 ]),
	"keys go where Java's producer puts them");

like(sql("INSERT INTO a ($_->[0]) VALUES ('$_->[1]')"), qr/^$_->[2]/, "no $_->[0] $_->[1]")
	for [ '"offset"', 1, '428C9' ], [ 'partition', 3, '22003' ], [ 'partition', -1, '22003' ], [ 'timestamp', 'epoch', '22008' ],
	[ 'timestamp', 'infinity', '22008' ], map { [ 'headers', $_, '22023' ] } '{}', '1', '[1]', '[{"key": "a"}]', '[{"key": 1, "value": null}]', '[{"key": "a", "value": "?"}]';
like(sql($_), qr/^0A000/, "no $_") for 'DELETE FROM a', q{UPDATE a SET key = ''}, 'TRUNCATE a', 'INSERT INTO a DEFAULT VALUES ON CONFLICT DO NOTHING';

fresh(1);
sql('BEGIN;' . put('rolled-back') . 'ROLLBACK');
like(sql(q{INSERT INTO a (value) VALUES ('before-the-error'), ('bad')}), qr/^23514/, 'constraints count');
like(sql('BEGIN;' . put('prepared') . q{PREPARE TRANSACTION 'p'}), qr/^0A000: cannot PREPARE/, 'no PREPARE');
like(sql('BEGIN ISOLATION LEVEL SERIALIZABLE;' . put('serializable') . 'END'), qr/^0A000/, 'not where the commit may fail later');
like(sql('BEGIN; CREATE TABLE d (i int UNIQUE INITIALLY DEFERRED); INSERT INTO d VALUES (1), (1);' . put('deferred') . 'END'), qr/^23505/, 'a deferred check');
sql('BEGIN;' . put(1) . 'SAVEPOINT s;' . put('outer') . 'SAVEPOINT r;' . put('inner') . 'RELEASE r; ROLLBACK TO s;' . put(2) . 'RELEASE s;' . put(3));
is(arrived(), '', 'nothing is sent before the commit');
sql(q{END; COPY a (value) FROM PROGRAM 'echo 4'});
is(arrived(), '1 2 3 4', 'and then what was not rolled back');

peer('request_errors produce 6 19');
is(sql(put(5)) . arrived(), '1 2 3 4 5', 'errors that pass');
peer('request_errors produce 29');
like(sql('BEGIN; INSERT INTO twin VALUES (1);' . put(6) . 'END; SELECT count(*) FROM twin'), qr/^0\n42501/, 'what is not delivered is not committed');
sql("BEGIN; ALTER SERVER k OPTIONS (SET broker_timeout '2');" . put(7));
peer('down 1');
like(sql('END'), qr/^08006/m, 'nor without a leader');
peer('up 1');
is(sql('SELECT threads_left()') . ' ' . arrived(), '0 1 2 3 4 5', 'and is not sent later');

fresh(1);
peer('request_errors init' . ' 31' x 9);
like(sql(put(1)), qr/^42501: .*producer has failed.*Cluster authorization failed/, 'a producer that gets no id says why');
is(sql("ALTER SERVER k OPTIONS (ADD broker_idempotence 'off');" . put(2) . 'ALTER SERVER k OPTIONS (DROP broker_idempotence)') . arrived(), 2,
	'one that is not idempotent needs none');
peer('request_errors init');

fresh(1, q{, deliver 'statement'});
is(sql('BEGIN ISOLATION LEVEL SERIALIZABLE;' . put(1) . q{SELECT count(*) FROM a; INSERT INTO a (value) VALUES ('2'), ('bad'); ROLLBACK}) =~ s/: .*//r . ' ' . arrived(),
	"1\n23514 1", 'with option deliver each statement that ends is sent');

fresh(3);
is(sql(q{SET work_mem = '64kB'; INSERT INTO a (partition, value) SELECT g % 3, g FROM generate_series(0, 149999) g;
	SELECT count(*), bool_and(value::int = "offset" * 3 + partition) FROM a}), '150000|t', 'more than memory and queue hold, in order');

fresh(1, q{, value 'json'}, 'id int, value jsonb');
is(sql(q{INSERT INTO a (value) VALUES ('{"id": 7}'); SELECT id FROM a}), 7, 'JSON');
like(sql('INSERT INTO a (id) VALUES (8)'), qr/^428C9/, 'but not by its members');

fresh(1, '', 'key text, value text');
sql(q{CREATE TABLE parent (key text, value text) PARTITION BY LIST (key); ALTER TABLE parent ATTACH PARTITION a DEFAULT; INSERT INTO parent VALUES ('k', 'routed')});
is(arrived(), 'routed', 'as a partition');
like(sql(q{CREATE ROLE u; CREATE VIEW v AS TABLE a; ALTER VIEW v OWNER TO u; GRANT ALL ON a TO u; ALTER SERVER k OPTIONS (ADD broker_protocol 'sasl_ssl');
	INSERT INTO v VALUES ('k', 'v')}), qr/role "u" needs a user mapping/, "a view's owner logs in");
$session->quit;
done_testing();

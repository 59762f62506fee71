# Feeds that run the user's own INSERT.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Feeds qw(start_feeds sql fed send_to rows);
use Peer;

my ($node, $session) = start_feeds('statements', 'bifang.worker_naptime' => 1);

sub topic
{
	my ($name, $partitions, $columns) = @_;

	peer("create $name $partitions");
	return sql(qq{CREATE FOREIGN TABLE ${name}_raw (partition int, "timestamp" timestamptz, key bytea, value bytea) SERVER k OPTIONS (topic '$name');
		CREATE FOREIGN TABLE ${name}_topic ($columns) SERVER k OPTIONS (topic '$name', value 'json')});
}
sub feed { my ($name, $statement) = @_; return sql("SELECT FROM bifang.create_feed('${name}_topic', \$\$$statement\$\$)"); }
sub ingest { my ($name, @values) = @_; return send_to($name, map { [ undef, $_ ] } @values) . sql("SELECT bifang.ingest('$name')"); }

# ---- what an INSERT has

topic('a', 2, 'id int, amount int');
sql(q{CREATE TABLE a (n bigserial, id int, amount int, cur text DEFAULT 'EUR', twice int GENERATED ALWAYS AS (amount * 2) STORED) USING bifang});
send_to('a', [ undef, '{"id": 1, "amount": 5}' ], [ undef, '{"id": 2, "amount": -1}', 1 ]);
is(feed('a', 'INSERT INTO a (id, amount) SELECT id, amount FROM a_topic WHERE amount > 0') . rows('a'), q{}, 'queries read the stored rows');
is(sql(q{SELECT bifang.ingest('a')}) . rows('a'), '1(1,1,5,EUR,10)', 'filters, defaults and generated columns count');
is(sql(q{SELECT bifang.ingest('a'), (SELECT count(*) FROM a_topic), (SELECT offsets FROM bifang.feeds)}), '0|2|{1,1}',
	'each record is read once, and the topic\'s table stays whole');
is(sql(q{ALTER TABLE a ADD z int DEFAULT 7, ALTER id TYPE numeric}) . ingest('a', '{"id": 3, "amount": 1}') . sql('SELECT sum(z) FROM a'), '114', 'the table can be altered');
is(sql(q{BEGIN; SELECT FROM bifang.seek_feed('a_topic', 0); SELECT bifang.ingest('a'); ROLLBACK; SELECT bifang.ingest('a')}), "2\n0", 'a seek, with the transaction');

topic('v', 1, 'id int, version int');
sql('CREATE TABLE v (id int PRIMARY KEY, version int) USING bifang');
feed('v', 'INSERT INTO v SELECT * FROM v_topic ON CONFLICT (id) DO UPDATE SET version = excluded.version WHERE excluded.version > v.version');
ingest('v', map { qq({"id": $_->[0], "version": $_->[1]}) } [ 1, 2 ], [ 2, 1 ], [ 1, 1 ], [ 2, 5 ], [ 2, 3 ], [ 3, 1 ]);
is(rows('v'), '(1,2)(2,5)(3,1)', 'the newer version wins, also among the records of one ingest');

fed('old', 1, 'id int', undef, q{, value 'json'});
ingest('old', '{"id": 1}');
sql('ALTER FOREIGN TABLE old_topic NO INHERIT old, OPTIONS (DROP feeds_parent)');
is(feed('old', 'INSERT INTO old SELECT -id FROM old_topic') . ingest('old', '{"id": 2}') . rows('old'), '1(-2)(1)', 'a feed that inherited goes on at its offsets');

topic('back', 1, 'id int');
sql('CREATE TABLE back (id int) USING bifang');
my $fill = q{SELECT bifang.create_feed('back_topic', 'INSERT INTO back TABLE back_topic')};
is(($node->psql('postgres', $fill))[2], q{}, 'a feed of an empty table has no warning');
like(($node->psql('postgres', 'DROP FOREIGN TABLE back'))[2], qr/WARNING:[ ]+the[ ]feed.*INSERT[ ]INTO[ ]back/sx, 'a drop of the table tells of its feed');
like(($node->psql('postgres', "CREATE FOREIGN TABLE back (id int) SERVER lake; INSERT INTO back VALUES (1); $fill"))[2], qr/WARNING:.*has[ ]rows.*seek_feed/sx, 'a new feed tells that rows can come twice');
sql('DROP FOREIGN TABLE back_topic');

# ---- records on which the statement fails

topic('d', 2, 'id int');
sql('CREATE TABLE d (q int) USING bifang');
feed('d', 'INSERT INTO d SELECT 60 / id FROM d_topic');
like(ingest('d', map { qq({"id": $_}) } 1, 2, 0, 3) . rows('d'), qr/^22012: division by zero$/, 'a session gets the error, and nothing is stored');
is(sql(q{BEGIN; ALTER FOREIGN TABLE d_topic OPTIONS (ADD bad_records 'skip'); SELECT bifang.ingest('d');
	SELECT "offset", convert_from(value, 'UTF8'), reason FROM bifang.bad_records; ROLLBACK}), qq(3\n2|{"id": 0}|division by zero), 'or the record is skipped and kept');

# ---- what is refused

like(sql("BEGIN; $_->[0]; ROLLBACK"), $_->[1], $_->[2]) for
	[ q{SELECT bifang.create_feed('d_topic', 'SELECT * FROM d_topic')}, qr/^42P17/, 'no INSERT' ],
	[ q{SELECT bifang.create_feed('d_topic', 'INSERT INTO d TABLE d_topic; DROP TABLE twin')}, qr/^42P17/, 'two statements' ],
	[ q{SELECT bifang.create_feed('d_topic', 'INSERT INTO d VALUES (1)')}, qr/^42P17/, 'a statement without the topic' ],
	[ q{SELECT bifang.create_feed('d_topic', 'INSERT INTO d SELECT nothing FROM d_topic')}, qr/^42703/, 'a column that is not there' ],
	[ q{SELECT bifang.create_feed('d_topic', 'INSERT INTO twin (i) TABLE d_topic')}, qr/^42809/, 'a heap table' ],
	[ q{CREATE FOREIGN TABLE d2 (id int) SERVER k OPTIONS (topic 'd', value 'json'); SELECT bifang.create_feed('d2', 'INSERT INTO d TABLE d2')}, qr/^42710/, 'one topic twice' ],
	[ q{ALTER FOREIGN TABLE d_topic RENAME TO x; CREATE TABLE d_topic AS SELECT 1 id; SELECT bifang.ingest('d')}, qr/^42P17/, 'a name that means another table now' ],
	[ q{ALTER TABLE v DROP version, ADD note text, ADD version int; SELECT FROM bifang.seek_feed('v_topic', 0); SELECT bifang.ingest('v')},
		qr/^42P17: .* no longer inserts "version" into "version"/, 'columns that have shifted under a *' ],
	[ q{SELECT FROM bifang.create_feed('v_topic', 'WITH w AS (INSERT INTO twin TABLE v_topic) INSERT INTO v (id) SELECT version FROM v_topic'), bifang.seek_feed('v_topic', 0);
		ALTER FOREIGN TABLE v_topic DROP id; SELECT bifang.ingest('v')}, qr/^42P17: .* no longer inserts "id" into "w"/, 'also in a WITH' ],
	[ q{ALTER FOREIGN TABLE d_topic OPTIONS (SET topic 'a'); SELECT bifang.ingest('d')}, qr/^55000: .* has no offsets/, 'another topic' ],
	[ q{SELECT FROM bifang.drop_feed('d_topic'); SELECT bifang.ingest('d')}, qr/^55000: no topic feeds/, 'a feed that was dropped' ],
	[ q{DROP FOREIGN TABLE d_topic; DROP TABLE a; SELECT string_agg(topic::text, ' ' ORDER BY topic) FROM bifang.feed_statement}, qr/^v_topic old_topic$/, 'a statement goes with either table' ];
peer('topic_error misspelt 3');
like(sql(q{BEGIN; CREATE FOREIGN TABLE m (id int) SERVER k OPTIONS (topic 'misspelt', value 'json'); SELECT bifang.create_feed('m', 'INSERT INTO d TABLE m'); ROLLBACK}),
	qr/^58P01/, 'a topic that the brokers lack');

# ---- the author

topic('w', 1, 'id int');
sql(q{CREATE ROLE author; CREATE TABLE secret AS SELECT 1 n; CREATE SCHEMA own AUTHORIZATION author; CREATE TABLE w (who name, day text) USING bifang;
	ALTER TABLE w OWNER TO author; GRANT USAGE ON FOREIGN SERVER k TO author; SET ROLE author});
like(feed('w', 'INSERT INTO w SELECT current_user FROM w_topic'), qr/^42501/, 'the author must own the topic\'s table');
sql(q{RESET ROLE; ALTER FOREIGN TABLE w_topic OWNER TO author});
like(feed('w', 'INSERT INTO w SELECT n FROM w_topic, secret'), qr/^42501/, 'a superuser\'s statement gets only the rights of the owner, whose code it runs');
sql(q{SET ROLE author; SET search_path = own, public; SET timezone = 'Asia/Tokyo'; CREATE FUNCTION day_of(int) RETURNS text RETURN to_timestamp($1)::date::text});
feed('w', 'INSERT INTO w SELECT current_user, day_of(id) FROM w_topic');
sql(q{RESET ALL; RESET ROLE; SET client_min_messages = error; SET timezone = 'UTC'; ALTER TABLE w OWNER TO postgres; GRANT INSERT ON w TO author; CREATE TEMP TABLE w_topic (id int)});
is(ingest('w', '{"id": 80000}') . rows('w'), '1(author,1970-01-02)', 'it keeps its author\'s rights and settings');

like(sql(q{BEGIN; CREATE ROLE heir; ALTER TABLE w OWNER TO heir; GRANT INSERT ON w TO author; SELECT bifang.ingest('w'); ROLLBACK}), qr/^42501: .* its author "author"/,
	'another owner, who could add a trigger, does not get them');

# ---- in the background, and in a dump

start_worker($node);
send_to('d', [ undef, '{"id": 6}', 1 ]);
ok($node->poll_query_until('postgres', q{SELECT (SELECT sum(q) FROM d) = 100 AND failing ~ 'offset 2 of partition 0 .* division by zero' FROM bifang.lag WHERE table_name = 'd'}),
	'in the background, the record holds back its partition');
feed('d', 'INSERT INTO d SELECT 60 / nullif(id, 0) FROM d_topic');
ok($node->poll_query_until('postgres', q{SELECT (SELECT sum(q) FROM d) = 120 AND alert IS NULL FROM bifang.lag WHERE table_name = 'd'}), 'until the statement is replaced');

sql('CREATE ROLE heir; ALTER TABLE public.w_topic OWNER TO heir; DROP OWNED BY author; DROP ROLE author');
ok($node->poll_query_until('postgres', q{SELECT alert = 'stopped' AND failing ~ 'its author' FROM bifang.lag WHERE table_name = 'w'}), 'a feed whose author is gone has an alert');

my $dump = PostgreSQL::Test::Utils::tempdir() . '/dump.sql';
my $feeds = 'SELECT feed, statement, author, offsets FROM bifang.feeds ORDER BY feed::text';
$node->run_log([ 'pg_dump', '-f', $dump, 'postgres' ]);
$node->safe_psql('postgres', 'CREATE DATABASE restored');
$node->run_log([ 'psql', '-X', '-q', '-f', $dump, 'restored' ]);
is($node->safe_psql('restored', $feeds), $node->safe_psql('postgres', $feeds), 'a dump has the statements and the offsets');

$node->run_log([ 'pg_dump', '--include-foreign-data=lake', '-f', $dump, 'postgres' ]);
$node->safe_psql('postgres', 'CREATE DATABASE loaded');
$node->run_log([ 'psql', '-X', '-q', '-f', $dump, 'loaded' ]);
is($node->safe_psql('loaded', q{ALTER FOREIGN TABLE d_topic OPTIONS (DROP feed_paused); SELECT bifang.ingest('d'), (SELECT sum(q) FROM d)}), '0|120',
	'a restored feed is paused, and its offsets fit the rows of the dump');

$session->quit;
$node->stop;
done_testing();

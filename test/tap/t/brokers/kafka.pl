# Topics of a cluster, against librdkafka's mock of one. It has neither transactions nor a search by time, and no security:
# those are in interop/kafka_cluster.pl.
use strict;
use warnings;
use IO::Socket::INET;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Peer;

my $brokers = start_peer();
# Memory that the library uses after it has freed it is no longer what it was.
local $ENV{GLIBC_TUNABLES} = 'glibc.malloc.tcache_count=0:glibc.malloc.perturb=165';
my $node = new_lake('kafka', fsync => 'off', jit => 'off', timezone => 'UTC', log_min_error_statement => 'panic', log_statement => 'none');
my $session = open_session($node);
sub sql { return said($session, $_[0]); }

my $columns = '(partition int, "offset" bigint, "timestamp" timestamptz, key text, value text, headers jsonb)';
sub topic
{
	my ($name, $partitions, $options) = @_;

	peer("create $name $partitions");
	sql("CREATE FOREIGN TABLE IF NOT EXISTS $name $columns SERVER k OPTIONS (topic '$name'" . ($options // '') . ')');
}
sub fetched { return sql("EXPLAIN ANALYZE $_[0]") =~ /entries decoded=(\d+)/ ? $1 : 0; }
sub impatient { return sql("BEGIN; ALTER SERVER k OPTIONS (SET broker_timeout '1'); $_[0]; ROLLBACK"); }

sql("$THREADS CREATE SERVER k FOREIGN DATA WRAPPER bifang_fdw OPTIONS (format 'kafka', brokers '$brokers', broker_timeout '170')");
is(sql(q{SELECT count(*) FROM t; SELECT pg_read_file('/proc/self/maps') ~ 'librdkafka'}), "0\nf", 'who uses no cluster loads no library');

# ---- reading

topic('a', 4);
peer('produce a 0 1000 x', 'produce a 1 10 y', 'produce a 2 120000 z 0 1');
is(sql('SELECT partition, count(*), min("offset"), max("offset"), count(DISTINCT value) FROM a GROUP BY 1 ORDER BY 1'),
	"0|1000|0|999|1000\n1|10|0|9|10\n2|120000|0|119999|120000", 'all records, once');
is(sql('SELECT * FROM a WHERE partition = 1 AND "offset" = 3'), '1|3|2023-11-14 22:13:23+00|k3|y3|[]', 'one of them');
is(sql('SELECT string_agg(value, \' \') FROM a WHERE partition = 2 AND "offset" IN (5, 7, 90000, 119999, 120000)'), 'z5 z7 z90000 z119999', 'some offsets');
cmp_ok(fetched('SELECT * FROM a WHERE partition = 2 AND "offset" IN (5, 119999)'), '<', 20000, 'what is between them is not fetched');
is(fetched('SELECT * FROM a WHERE partition = 1'), 10, 'nor are other partitions');
# The mock answers every search by time with -1, as a broker may after compaction.
is(sql(q{SELECT count(*) FROM a WHERE timestamp >= '2023-11-14 22:13:20'}), 121010 - 6 - 1 - 6, 'a failed search by time loses no records');
is(sql(q{SELECT count(*) FROM a WHERE partition = 0 AND timestamp < '2023-11-14 22:13:21'}), 7, 'times need not ascend');
is(sql('SELECT count(*) FROM a x JOIN a y USING (partition, "offset") WHERE partition < 2'), 1010, 'two scans of a partition at a time');
is(sql('SELECT (SELECT value FROM a WHERE partition = 0 AND "offset" = g) FROM generate_series(998, 1000) g'), "x998\nx999\n", 'rescans');
is(sql(q{BEGIN; SET LOCAL app.n = 5; DECLARE c CURSOR FOR SELECT value FROM a WHERE partition = 0 AND "offset" >= current_setting('app.n')::int AND "offset" <= 1 + current_setting('app.n')::int; }
	. 'FETCH 1 c; SET LOCAL app.n = 8; FETCH ALL c; COMMIT'), "x5\nx8\nx9", 'a cursor goes on behind its last record when a setting changes');
is(sql(q{ANALYZE a; SELECT reltuples FROM pg_class WHERE relname = 'a'}), 121010, 'ANALYZE');

my $parallel = 'BEGIN; SET LOCAL parallel_setup_cost = 0; SET LOCAL parallel_tuple_cost = 0; SET LOCAL min_parallel_table_scan_size = 0;';
my $digest = 'SELECT count(*), sum(hashtext(a::text)) FROM a';
is(sql("$parallel $digest; END"), sql("BEGIN; SET LOCAL max_parallel_workers_per_gather = 0; $digest; END"), 'in parallel');
like(sql("$parallel EXPLAIN ANALYZE $digest; END"), qr/Parallel Foreign Scan/, 'which it was');

topic('odd', 1);
peer('produce_odd odd');
is(sql('SELECT key IS NULL, value IS NULL, headers FROM odd'),
	qq{t|t|[]\nf|f|[{"key": "a", "value": "b25l"}, {"key": "a", "value": null}, {"key": "\\"\xef\xbf\xbd", "value": ""}]}, 'NULL, empty, headers');
is(sql(q{CREATE SCHEMA i; IMPORT FOREIGN SCHEMA x EXCEPT (a) FROM SERVER k INTO i;
	SELECT string_agg(foreign_table_name, ' ') FROM information_schema.foreign_tables WHERE foreign_table_schema = 'i'; SELECT count(*) FROM i.odd}),
	"odd\n2", 'IMPORT');

sql('BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT count(*) FROM odd');
peer('produce odd 0 5 later');
is(sql('SELECT count(*) FROM odd; SELECT count(*) FROM i.odd; END; SELECT count(*) FROM odd'), "2\n2\n7", 'a snapshot has one end');

# ---- threads

is(sql(q{BEGIN; DECLARE c CURSOR FOR SELECT * FROM a; MOVE c;
	SELECT bool_and(pg_read_file('/proc/self/task/' || id || '/status', 0, 9999, true) ~ 'SigBlk:\s+f{7}.*feff\n')
	FROM pg_ls_dir('/proc/self/task') id WHERE id::int <> pg_backend_pid(); END}), 't', 'threads get no signals');
is(sql('SELECT threads_left()'), 0, 'and are gone with the transaction');
is(sql(q{SELECT 1 / ("offset" - 500) FROM a; SELECT threads_left()}), "0\n22012: division by zero", 'or with an error');

peer('slow 170000');
is(sql(q{SET statement_timeout = 200; SELECT count(*) FROM a; RESET statement_timeout}), '57014: canceling statement due to statement timeout',
	'a question is cancelled');
my $waits = start_script($node, 'SELECT count(*) FROM odd');
$node->poll_query_until('postgres', q{SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE wait_event = 'Extension' AND query ~ 'FROM odd$'});
like((finish_script($waits))[1], qr/terminating connection due to administrator/, 'a backend ends in the middle of one');
peer('slow 0', 'down 1', 'down 2', 'down 3', 'up 1', 'up 2', 'up 3');
is(sql('SELECT threads_left()'), 0, 'the threads of both end');

# ---- never fewer rows

my $cursor = 'BEGIN; DECLARE c CURSOR FOR SELECT value FROM a WHERE partition < 2; MOVE c';
sql($cursor);
peer('lead a 1 3', 'down 2');
is(sql('MOVE 1008 c; FETCH ALL c; END'), 'y9', 'a new leader is followed');
peer('up 2', 'lead a 1 2');

sql("BEGIN; ALTER SERVER k OPTIONS (SET broker_timeout '5'); $cursor");
peer('down 2');
like(sql(q{SAVEPOINT s; SET LOCAL statement_timeout = 200; MOVE ALL c; ROLLBACK}), qr/^57014/, 'a fetch is cancelled');
like(impatient('SELECT count(*) FROM a'), qr/^08006: "a": no answer from the brokers within 1 s/, 'a leader that is down');
peer('up 2');

peer('request_errors fetch 0 0 0 6 7 -195 1');
is(sql('SELECT count(*) FROM a WHERE partition < 2'), 1010, 'errors that pass');
peer('request_errors fetch' . ' 29' x 9);
like(sql('SELECT count(*) FROM odd'), qr/^42501: .*authorization failed/, 'one that does not');
peer('request_errors fetch', 'topic_error gone 3');
is(sql(q{CREATE FOREIGN TABLE gone (value text) SERVER k OPTIONS (topic 'gone'); TABLE gone}), '58P01: "gone": the brokers have no such topic', 'no topic');

sql($cursor);
peer('topic_error a 3', 'request_errors fetch' . ' 3' x 12);
like(sql('MOVE ALL c; ROLLBACK'), qr/^40001: .*topic was deleted while/, 'a topic is deleted under a scan');
is(sql('SELECT threads_left()'), 0, 'whose threads end all the same');
peer('request_errors fetch');

# The mock keeps 5 MB of a partition.
topic('short', 2);
peer('produce short 0 100 x', 'produce short 1 10 x');
sql('BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT count(*) FROM short');
peer('produce short 1 70 y 90000');
like(sql("SAVEPOINT s; SELECT count(*) FROM short $_; ROLLBACK TO s"), qr/^40001: "short-1": the log was deleted up to offset/, "retention passes the reader $_")
	for '', q{WHERE timestamp > '2023-01-01'};
is(sql('SELECT count(*) FROM short WHERE partition = 0; END'), 100, 'of that partition');

# The mock makes a topic that it is asked about, and a client of the session may ask first.
sub renew
{
	until (eval { peer('renew', 'create again 2'); 1 })
	{
		die $@ unless $@ =~ /already exists/;
	}
	return;
}

sub made_again
{
	my ($before, $records, $then) = @_;

	renew();
	peer('produce again 0 20 old', 'produce again 1 10 old');
	sql($before);
	renew();
	peer(map { "produce again $_ $records new" } 0, 1);
	return sql("$then; ROLLBACK");
}
topic('again', 2);
my $replaced = qr/^40001: .*deleted and made again/m;
like(made_again('BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT count(*) FROM again', $_, 'SELECT * FROM again LIMIT 1'), $replaced,
	"a new topic of $_ records between statements") for 5, 50;
like(made_again('BEGIN; DECLARE c CURSOR FOR SELECT * FROM again; MOVE c', $_, 'MOVE ALL c'), $replaced, "a new topic of $_ records within a scan")
	for 5, 50;

# ---- waiting

my $silent = IO::Socket::INET->new(LocalAddr => '127.0.0.1', Listen => 20) or die $!;
my $waiter = $node->background_psql('postgres', on_error_stop => 0);
my $waiting = q{SELECT count(*) FROM pg_stat_activity WHERE query LIKE 'TABLE silent%' AND state = 'active'};
sql("CREATE SERVER silent FOREIGN DATA WRAPPER bifang_fdw OPTIONS (format 'kafka', brokers '127.0.0.1:${\ $silent->sockport}', broker_timeout '3600');
	CREATE FOREIGN TABLE silent (value text) SERVER silent OPTIONS (topic 'a'); CREATE DATABASE unrelated");
$waiter->query_until(qr/asking/, "SET client_connection_check_interval = 100;\n\\echo asking\nTABLE silent;\n");
ok($node->poll_query_until('postgres', $waiting, 1), 'a session waits for a silent broker');
is((outcome($node, 'DROP DATABASE unrelated'))[0], 0, 'DROP DATABASE does not wait for it');
$waiter->{run}->kill_kill;
ok($node->poll_query_until('postgres', $waiting, 0), 'it ends when its client has gone');

topic('resting', 1);
peer('produce resting 0 5000 x');
sql('BEGIN; DECLARE c CURSOR FOR SELECT "offset" FROM resting; MOVE 10 c');
# The cursor's last request may still be on its way, and would get the error. It is lost with the connection.
peer('down 1', 'up 1', 'request_errors fetch 29');
sql('SELECT pg_sleep(0.5)');
like($node->safe_psql('postgres', q{DO 'BEGIN PERFORM count(*) FROM resting; EXCEPTION WHEN insufficient_privilege THEN PERFORM set_config(''my.fetch'', ''refused'', false); END';
	SELECT current_setting('my.fetch', true)}), qr/refused/, 'a resting cursor sends no fetch request, so the next one is that of another session');
is(sql('MOVE 4989 c; FETCH ALL c; END'), 4999, 'and the cursor goes on to its end');
peer('slow 150');
is(sql('SELECT count(value) FROM resting'), 5000, 'a scan gets past a broker that answers slowly');
peer('slow 0');

# ---- who may

sql(q{CREATE ROLE u; GRANT USAGE ON FOREIGN DATA WRAPPER bifang_fdw TO u; GRANT USAGE ON FOREIGN SERVER k TO u});
like(sql("SET ROLE u; $_->[0]; RESET ROLE"), qr/^42501: permission denied for option "$_->[1]"/, "option $_->[1] is not for everybody")
	for [ q{CREATE SERVER mine FOREIGN DATA WRAPPER bifang_fdw OPTIONS (brokers 'x')}, 'brokers' ],
	[ q{CREATE SERVER mine FOREIGN DATA WRAPPER bifang_fdw OPTIONS (broker_sslrootcert '/x')}, 'broker_sslrootcert' ],
	map { [ "CREATE USER MAPPING FOR u SERVER k OPTIONS ($_ '/x')", $_ ] } qw(broker_sslcert broker_sslkey);
like(sql("BEGIN; ALTER SERVER k OWNER TO u; $_; ROLLBACK"), qr/^42501: permission denied for option "brokers"/, "the server's owner needs the role for $_")
	for 'TABLE again', 'IMPORT FOREIGN SCHEMA x FROM SERVER k INTO i', q{INSERT INTO again (value) VALUES ('x')};
like(sql(q{ALTER SERVER k OPTIONS (ADD broker_password 'x')}), qr/^HV00D/, 'no password on a server');
sql(q{ALTER SERVER k OPTIONS (ADD broker_protocol 'sasl_plaintext')});
like(sql('TABLE again'), qr/needs a user mapping/, 'SASL needs a login');
sql(q{CREATE USER MAPPING FOR postgres SERVER k OPTIONS (broker_user 'me', broker_password 'mechanism')});
like(sql('TABLE again'), qr/^42501: .*refuse the login: \(text that has a password in it is left out\)/, 'no error tells a password');
sql(q{ALTER SERVER k OPTIONS (DROP broker_protocol)});
like(sql(q{BEGIN; ALTER SERVER k OPTIONS (ADD broker_protocol 'ssl', ADD broker_sslrootcert '/nonexistent'); TABLE again; ROLLBACK}),
	qr/^08006: .*no client of the brokers can be made/, 'a client that the library cannot make');

is(sql('SELECT count(*) FROM again; SELECT threads_left()'), "100\n0", 'the session has gone on');
$session->quit;
$node->stop;
unlike(slurp_file($node->logfile), qr/rdkafka#|mechanism|terminated by signal/, "nothing of the library's is in the log");
done_testing();

# Tables of format kafka against three real brokers; kafka_cluster.sh runs it. What is read is compared with what librdkafka's own
# consumer gets, and with what our reader of directories finds in a broker's files.
use strict;
use warnings;
use IO::Socket::INET;
use POSIX ();
use PostgreSQL::Test::Utils;
use Test::More;
use Brokers;
use Lake;
use Peer;

make_brokers(3);
start_peer(address('PLAIN'));
my $dir = brokers_dir();
my $node = new_lake('cluster', fsync => 'off', jit => 'off', timezone => 'UTC', log_min_error_statement => 'panic', log_statement => 'none');
my $session = open_session($node);
sub sql { return said($session, $_[0]); }

my $columns = '(partition int, "offset" bigint, "timestamp" timestamptz, key text, value text, headers jsonb)';
sql("$THREADS CREATE SERVER k FOREIGN DATA WRAPPER bifang_fdw OPTIONS (format 'kafka', brokers '" . address('PLAIN') . "', broker_timeout '120')");

# Tables NAME and NAME_all of the brokers, NAME_dir of the files of the first of its replicas.
sub topic
{
	my ($name, $partitions, $replicas, $properties) = @_;
	my ($first) = split /,/, $replicas;

	eventually("topic $name is made", sub { eval { peer("create $name $partitions $replicas " . ($properties // '')); 1 } });
	eventually("topic $name has leaders", sub { peer("leaders $name") eq $first x $partitions });
	sql("CREATE FOREIGN TABLE IF NOT EXISTS $name $columns SERVER k OPTIONS (topic '$name');
		CREATE FOREIGN TABLE IF NOT EXISTS ${name}_all $columns SERVER k OPTIONS (topic '$name', isolation 'read_uncommitted');
		CREATE FOREIGN TABLE IF NOT EXISTS ${name}_dir $columns SERVER k OPTIONS (format 'kafka_log', location '$dir/$first/$name-*')");
}
sub digest { return sql("SELECT count(*), sum(hashtext(x::text)) FROM (SELECT * FROM $_[0]) x"); }
sub as_in_files { is(digest("$_[0] $_[1]"), digest("$_[0]_dir $_[1]"), "as in the files: $_[0] $_[1]"); }
sub fetched { return sql("EXPLAIN ANALYZE $_[0]") =~ /entries decoded=(\d+)/ ? $1 : 0; }
# A cursor that has begun, over more than is fetched ahead.
sub begin_scan { is(sql(qq{BEGIN; DECLARE c CURSOR FOR SELECT "offset" FROM $_[0]; FETCH c}), 0, "a scan of $_[0] has begun"); }
my $large = '50000 x 1000';

# ---- reading

topic('a', 3, '1,2,3');
peer('produce a 0 150000 x', 'produce a 1 1000 y', 'produce_odd a');
is(sql('SELECT count(*), sum(length(value)) FROM a'), peer('consume a 3'), 'what a consumer gets');
as_in_files('a', $_) for '', 'WHERE partition = 1', 'WHERE "offset" IN (0, 999, 70000, 150001)',
	map { "WHERE timestamp $_" } q{>= '2023-11-14 22:15:00'}, q{> '2023-11-16 15:00:00.0005'}, q{= '2023-11-14 22:12:29'},
	q{BETWEEN '2023-11-15' AND '2023-11-15 00:01'}, q{< '1971-01-01'}, q{> '2100-01-01'}, q{> '1900-01-01'};
cmp_ok(fetched(q{SELECT * FROM a WHERE timestamp > '2023-11-16 15:00'}), '<', 5000, 'a time is searched for');
sql('SET parallel_setup_cost = 0; SET parallel_tuple_cost = 0; SET min_parallel_table_scan_size = 0');
as_in_files('a', 'WHERE key IS NOT NULL');
sql('RESET ALL');

for my $codec (qw(gzip snappy lz4 zstd))
{
	topic($codec, 1, 1, "compression.type $codec");
	peer("produce $codec 0 2000 x 50");
	as_in_files($codec, '');
}

# ---- transactions

topic('txn', 1, '1,2');
peer('begin', 'produce txn 0 10 committed', 'end commit', 'begin', 'produce txn 0 100 aborted', 'end abort');
eventually('markers are written', sub { sql('SELECT count(*) FROM txn_all') eq '110' && peer('consume txn 1') =~ /^10\|/ });
is(sql('SELECT count(*) FROM txn'), 10, 'a log that ends with aborted records');
peer('begin', 'produce txn 0 5 open', 'aside', 'produce txn 0 3 behind');
is(sql('SELECT count(*) FROM txn; SELECT count(*) FROM txn_all'), "10\n118", 'an open transaction hides what is behind it');
sql('BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT count(*) FROM txn');
peer('end commit');
eventually('the marker is written', sub { peer('consume txn 1') =~ /^18\|/ });
is(sql('SELECT count(*) FROM txn; END; SELECT count(*) FROM txn'), "10\n18", 'for all of a snapshot');
as_in_files('txn', $_) for '', 'WHERE "offset" BETWEEN 10 AND 111', 'WHERE "offset" > 50';

# ---- feeds

sub fed
{
	sql(qq{CREATE FOREIGN TABLE $_[0]_lake ("offset" bigint, value text) SERVER lake;
		CREATE FOREIGN TABLE $_[0]_feed () INHERITS ($_[0]_lake) SERVER k OPTIONS (topic '$_[0]', feeds_parent 'true')});
}
topic('sales', 1, '1,2');
fed('sales');
peer('begin', 'produce sales 0 100 aborted', 'end abort', 'begin', 'produce sales 0 10 committed', 'end commit');
peer('begin', 'produce sales 0 4 open', 'aside', 'produce sales 0 2 behind');
eventually('the first markers are written', sub { peer('consume sales 1') =~ /^10\|/ });
is(sql(q{SELECT bifang.ingest('sales_lake')}), 10, 'what is aborted or open is not ingested');
peer('end commit');
eventually('the last is', sub { peer('consume sales 1') =~ /^16\|/ });
is(sql(q{SELECT count(*) FROM sales_lake; SELECT bifang.ingest('sales_lake'); SELECT count(*) FROM sales_lake}), "16\n6\n16", 'until it is committed');

# The peer's records are of one day in 2023.
for ([ old => 1.5, 'retention' ], [ young => 3, '' ])
{
	my ($name, $lives, $beyond) = @$_;

	topic($name, 1, '1', sprintf('retention.ms %d', (time - 1.7e9) * 1000 * $lives));
	peer("produce $name 0 3 x");
	fed($name);
	is(sql("SELECT topic_offsets, beyond FROM bifang.lag WHERE table_name = '${name}_lake'"), "3|$beyond", "records that are $name for their topic");
}

# ---- INSERT

topic('made', 2, '2,3,1', 'min.insync.replicas 2');
is(sql('INSERT INTO made SELECT partition, NULL, timestamp, key, value, headers FROM a WHERE partition = 1 OR "offset" > 149999'), '', 'INSERT');
is(digest('(SELECT partition, timestamp, key, value, headers FROM made_dir) m'),
	digest('(SELECT partition, timestamp, key, value, headers FROM a WHERE partition = 1 OR "offset" > 149999) m'), 'makes those records');
like(sql(q{INSERT INTO made (value) VALUES (repeat('x', 2000000))}), qr/^54000: .*too large/, 'one that is too large for the broker');
like(sql(q{CREATE FOREIGN TABLE none (value text) SERVER k OPTIONS (topic 'none'); INSERT INTO none VALUES ('x'); TABLE none}),
	qr/^58P01.*\n58P01/, 'no topic is made by the way');
is(sql(q{CREATE SCHEMA i; IMPORT FOREIGN SCHEMA x FROM SERVER k INTO i;
	SELECT string_agg(relname, ' ' ORDER BY relname) FROM pg_class WHERE relnamespace = 'i'::regnamespace}), 'a gzip lz4 made old sales snappy txn young zstd', 'IMPORT');

# ---- SASL and TLS

sub as_login
{
	my ($address, $server, $mapping) = @_;

	return sql("BEGIN; ALTER SERVER k OPTIONS (SET brokers '$address', $server); CREATE USER MAPPING FOR postgres SERVER k OPTIONS ($mapping);
		SELECT count(*) FROM txn; ROLLBACK") =~ s/\n25P02.*//sr;
}
my $login = "broker_protocol 'sasl_ssl', broker_sslrootcert '$dir/ca.crt'";
my $alice = q{broker_user 'alice', broker_password 'alice-secret'};
my $tls = "broker_protocol 'ssl', broker_sslrootcert '$dir/ca.crt'";
my $client = "broker_sslcert '$dir/client.crt', broker_sslkey '$dir/client.key'";
is(as_login(address('LOGIN'), $login, $alice), 18, 'SASL over TLS');
SKIP:
{
	skip 'SCRAM: librdkafka before 2.6.1 cannot log in at Kafka 4', 1 if peer('version') < 0x020601ff;
	is(as_login(address('LOGIN'), "$login, broker_mechanism 'SCRAM-SHA-512'", $alice), 18, 'SCRAM');
}
like(as_login(address('LOGIN'), $login, $alice =~ s/alice-/wrong-/r), qr/^42501: (?!.*secret).*refuse the login/, 'a wrong password');
like(as_login(address('LOGIN'), $login, $alice =~ s/alice/bob/gr), qr/^42501: .*authorization failed/, 'a user without rights');
like(as_login(address('LOGIN'), $login =~ s/ca\.crt/other.crt/r, $alice), qr/^08006: .*verify failed/, 'a broker that somebody else has signed');
like(as_login(address('LOGIN') =~ s/127.0.0.1/localhost/r, $login, $alice), qr/^08006: .*verify failed/, 'or that has another name');
is(as_login(address('CERT'), $tls, "$client, broker_sslpassword 'key-secret'"), 18, 'a client certificate');
like(as_login(address('CERT'), $tls, "$client, broker_sslpassword 'wrong-secret'"), qr/^08006: (?!.*secret)/, 'a wrong password of its key');
like(as_login(address('CERT'), "$tls, SET broker_timeout '5'", $alice), qr/^08006/, 'none');

# ---- a log that changes under a scan

topic('compacted', 1, 1, 'cleanup.policy compact segment.bytes 5000000 min.cleanable.dirty.ratio 0.01');
peer("produce compacted 0 $large");
sql('BEGIN; DECLARE c CURSOR FOR SELECT "offset" FROM compacted; MOVE c');
# The first 45000 keys again, and so much more that they are in segments that the cleaner takes.
peer('produce compacted 0 45000 y', 'produce compacted 0 6000 z 1000 1');
eventually('the log is compacted', sub { $node->safe_psql('postgres', 'SELECT count(*) FROM compacted WHERE "offset" < 45000') eq '0' });
my @offsets = split /\n/, sql('FETCH ALL c; END');
ok(@offsets < 49999 && !grep({ $offsets[$_] <= $offsets[ $_ - 1 ] } 1 .. $#offsets), 'compaction takes records from a scan, and none comes twice');
is("@offsets[-5000 .. -1]", join(' ', 45000 .. 49999), 'all that have no successor are there, up to the end of the snapshot');

# The first segment's largest time is that of a deleted record, and the broker searches no other.
topic('late', 1, 1, 'segment.bytes 1048576');
sql(q{INSERT INTO late (timestamp, value) VALUES (now() + interval '30 min', 'future');
	INSERT INTO late (timestamp, value) SELECT now() - interval '1 day', repeat('x', 1000) FROM generate_series(1, 3000);
	INSERT INTO late (timestamp, value) SELECT now(), 'new' FROM generate_series(1, 500)});
peer('trim late 1');
is(sql(q{SELECT count(*) FROM late WHERE timestamp > now() - interval '1 hour'}), 500, 'a search by time that finds nothing loses no records');
cmp_ok(fetched(q{SELECT * FROM a WHERE partition = 0 AND timestamp > '2100-01-01'}), '<', 5000, 'and is narrowed by earlier times');

topic('narrow', 1, 1, 'max.message.bytes 262144');
is(sql(q{INSERT INTO narrow (value) SELECT repeat('x', 100) FROM generate_series(1, 20000); SELECT count(*) FROM narrow}), 20000,
	"batches keep to the topic's max.message.bytes");

# An address that closes each connection after the first bytes, as a load balancer without a backend does.
my $closing = IO::Socket::INET->new(LocalAddr => '127.0.0.1', Listen => 20, Timeout => 1) or die $!;
my $parent = $$;
my $closer = fork // die $!;
if ($closer == 0)
{
	while (getppid == $parent)
	{
		my $client = $closing->accept or next;
		sysread $client, my $hello, 65536;
	}
	POSIX::_exit(0);
}
sql("CREATE SERVER half FOREIGN DATA WRAPPER bifang_fdw OPTIONS (format 'kafka', brokers '127.0.0.1:${\ $closing->sockport},${\ address('LOGIN')}',
		broker_protocol 'sasl_ssl', broker_sslrootcert '$dir/ca.crt', broker_timeout '120');
	CREATE USER MAPPING FOR PUBLIC SERVER half OPTIONS (broker_user 'alice', broker_password 'alice-secret');
	CREATE FOREIGN TABLE half (value text) SERVER half OPTIONS (topic 'late')");
is(sql('SELECT length(value) FROM half LIMIT 1;' x 20), join("\n", (1000) x 20), 'one bad address among the brokers fails no query');
kill 'KILL', $closer;

topic('trimmed', 1, 1);
peer("produce trimmed 0 $large");
begin_scan('trimmed');
peer('trim trimmed 49000');
like(sql('MOVE ALL c; ROLLBACK'), qr/^40001: "trimmed-0": the log was deleted up to offset 49000/, 'retention passes the reader');
is(sql('SELECT count(*), min("offset") FROM trimmed'), '1000|49000', 'the next one begins there');

for my $new (undef, '10 y', '60000 y')
{
	my $name = 'again' . (($new // '') =~ s/ .*//r);

	topic($name, 1, 1);
	peer("produce $name 0 $large");
	begin_scan($name);
	peer("drop $name");
	eventually('the topic is gone', sub { !-d "$dir/1/$name-0" });
	if (defined $new)
	{
		eventually('it is made again', sub { eval { peer("create $name 1 1"); 1 } });
		peer("produce $name 0 $new");
	}
	like(sql('MOVE ALL c; ROLLBACK'), qr/^40001: .*topic was.* deleted/, 'a topic is deleted' . (defined $new ? " and made again with $new" : ''));
}
is(sql('SELECT count(*) FROM again60000'), 60000, 'the next scan has the new one');

# ---- brokers that go

topic('led', 1, '2,3,1');
topic('alone', 1, 3);
peer("produce led 0 $large", "produce alone 0 $large");
begin_scan('led');
my $writer = open_session($node);
said($writer, 'BEGIN; INSERT INTO made (partition, value) SELECT 0, g FROM generate_series(1, 1000) g');
stop_broker(2, 'TERM');
is(sql('FETCH ALL c; END'), join("\n", 1 .. 49999), 'a scan follows a new leader');
is(said($writer, q{END; SELECT count(*), count(DISTINCT value) FROM made WHERE partition = 0 AND value ~ '^\d+$'}), '1000|1000', 'and so does INSERT');
isnt(peer('leaders led'), 2, 'there is one');

sql(q{ALTER SERVER k OPTIONS (SET broker_timeout '10')});
begin_scan('alone');
stop_broker(3, 'KILL');
like(sql('MOVE ALL c; ROLLBACK'), qr/^08006: "alone-0": no answer from the brokers within 10 s/, 'a broker stops in the middle of a scan');
is(sql('SELECT count(*) FROM trimmed; SELECT threads_left()'), "1000\n0", 'the session goes on');

$_->quit for $session, $writer;
$node->stop;
unlike(slurp_file($node->logfile), qr/-secret|terminated by signal/, 'no secret is in the log');
done_testing();

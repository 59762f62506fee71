# Topics that feed a lake table, against librdkafka's mock of a cluster: each record once, wherever it is.
#   BIFANG_STEPS=1000 BIFANG_SEED=n for the random interleavings
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Peer;

my $brokers = start_peer();
my $node = new_lake('feeds', fsync => 'off', jit => 'off', autovacuum => 'off', log_statement => 'none', 'bifang.garbage_grace' => 0);
my ($session, $other) = map { open_session($node) } 1, 2;
sub sql { return said($session, $_[0]); }

sub fed
{
	my ($name, $partitions) = @_;

	peer("create $name $partitions");
	return sql(qq{CREATE FOREIGN TABLE $name (partition int, "offset" bigint, key text, value text) SERVER lake;
		CREATE FOREIGN TABLE ${name}_topic () INHERITS ($name) SERVER k OPTIONS (topic '$name', feeds_parent 'true')});
}
sub sides { return sql("SELECT (SELECT count(*) FROM ONLY $_[0]), (SELECT count(*) FROM $_[0]_topic), (SELECT count(*) FROM $_[0])"); }
sub lag_of { return sql("SELECT topic_offsets, beyond, problem FROM bifang.lag WHERE table_name = '$_[0]'"); }
sub errors { return sql("SELECT c FROM bifang.check('$_[0]') c WHERE severity = 'error'"); }

sql("CREATE SERVER k FOREIGN DATA WRAPPER bifang_fdw OPTIONS (format 'kafka', brokers '$brokers', broker_timeout '170')");

# ---- one table

fed('a', 3);
is(sql(q{SELECT bifang.ingest('a')}), 0, 'an empty topic');
peer('produce a 0 100 x', 'produce a 2 50 y');
is(sides('a') . ' ' . lag_of('a'), '0|150|150 150||', 'records are rows at once');
is(sql(q{SELECT bifang.ingest('a', 30)}) . ' ' . sides('a'), '30 30|120|150', 'some are ingested') or die 'nothing else can work';
is(sql(q{BEGIN; SELECT bifang.ingest('a'); SELECT count(*) FROM a; ROLLBACK}) . ' ' . sides('a'), "120\n150 30|120|150", 'with the transaction');
is(sql(q{BEGIN; DECLARE c CURSOR FOR SELECT count(*) FROM a; SELECT bifang.ingest('a'); FETCH c; END}), "120\n150", 'under a cursor');
is(sides('a') . ' ' . lag_of('a') . errors('a'), '150|0|150 0||', 'all are');
is(sql(q{SELECT count(*), sum(rows) FROM bifang.jobs WHERE kind = 'ingest'}), '3|150', 'which is a job');

my $position = sql(q{SELECT bifang.position('a')});
my $snapshot = sql(q{SELECT snapshot_id FROM bifang.commit('a')});
peer('produce a 1 7 z');
is(sql("BEGIN; SET LOCAL bifang.as_of_snapshot = $snapshot; SELECT count(*) FROM a; SELECT bifang.ingest('a'); END") =~ s/:.*//r, "150\n55000",
	'the past has nothing of the topic');
my $changes = "BEGIN; SET LOCAL bifang.changes_since = '$position'; SELECT count(*) FROM a; END";
is(sql("$changes; SELECT bifang.ingest('a'); $changes"), "0\n7\n7", 'records are changes once, when they are ingested');

is(sql(q{DELETE FROM ONLY a WHERE partition = 1; SELECT count(*) FROM a}), 150, 'what is deleted does not come back');
like(sql(q{DELETE FROM a}), qr/cannot delete from foreign table "a_topic"/, 'a topic has no DELETE');
peer('produce a 1 3 z');
is(sql(q{ALTER FOREIGN TABLE a ADD COLUMN "timestamp" timestamptz, ADD COLUMN tier text OPTIONS (meta 'tier'); SELECT bifang.ingest('a');
	SELECT count("timestamp") FROM ONLY a}), "3\n3", 'new columns');
is(sql(q{DROP FOREIGN TABLE a CASCADE; CREATE FOREIGN TABLE a (value text) SERVER lake OPTIONS (table 'a');
	CREATE FOREIGN TABLE a_topic () INHERITS (a) SERVER k OPTIONS (topic 'a', feeds_parent 'true')}) . sides('a'), '153|0|153',
	'the mark is the lake table\'s');

# ---- what is refused

like(sql("BEGIN; $_->[0]; ROLLBACK"), $_->[1], $_->[2]) for
	[ q{SELECT bifang.ingest('t')}, qr/^55000: no topic feeds/, 'no feed' ],
	[ q{SELECT bifang.ingest('a', 0)}, qr/^22023/, 'no offsets' ],
	[ q{SET TRANSACTION ISOLATION LEVEL REPEATABLE READ; SELECT bifang.ingest('a')}, qr/^0A000/, 'one snapshot for all' ],
	[ q{ALTER FOREIGN TABLE a_topic NO INHERIT a; TABLE a_topic}, qr/^55000: .* no lake table to feed/, 'no parent' ],
	[ q{CREATE TABLE h (); ALTER FOREIGN TABLE a_topic INHERIT h; TABLE a}, qr/^55000: .* no lake table to feed/, 'two parents' ],
	[ q{CREATE FOREIGN TABLE twice () INHERITS (a) SERVER k OPTIONS (topic 'a', feeds_parent 'true'); TABLE a}, qr/^42710/, 'one topic twice' ],
	[ q{CREATE ROLE r; GRANT ALL ON a, a_topic TO r; SET LOCAL ROLE r; SELECT bifang.ingest('a')}, qr/^42501/, 'who does not own the table' ],
	[ q{ALTER FOREIGN TABLE a RENAME value TO v; SELECT count(v) FROM a}, qr/^153$/, 'but not a name that records lack' ],
	[ q{ALTER FOREIGN TABLE a_topic ALTER value OPTIONS (column_name 'value'); ALTER FOREIGN TABLE a RENAME value TO v; SELECT count(v) FROM a},
		qr/^153$/, 'nor if the feed has an option for it' ],
	[ q{CREATE TABLE top (value text) PARTITION BY LIST (value); ALTER TABLE top ATTACH PARTITION a DEFAULT; TABLE top}, qr/^0A000/, 'a partition' ],
	[ q{SET LOCAL bifang.create_on_ddl = off; ALTER FOREIGN TABLE a ADD g int GENERATED ALWAYS AS (1) STORED; TABLE a_topic}, qr/^0A000/, 'generated columns' ],
	[ q{SELECT bifang.set_property('a', 'bifang.topic.a', NULL)}, qr/^22023/, 'a mark by hand' ];

# ---- the owner's code

peer('produce a 1 2 x');
is(sql(q{BEGIN; CREATE ROLE owner; ALTER FOREIGN TABLE a OWNER TO owner; ALTER FOREIGN TABLE a_topic OWNER TO owner;
	ALTER FOREIGN TABLE a ADD CHECK (current_user = 'owner' AND set_config('work_mem', '77kB', false) <> '') NO INHERIT NOT VALID;
	SELECT bifang.ingest('a'), current_setting('work_mem') <> '77kB'; ROLLBACK}), '2|t', 'constraints run as the owner and leave no setting');
like(sql(q{BEGIN; ALTER FOREIGN TABLE a ADD CHECK (value = '') NOT VALID; SELECT bifang.ingest('a'); ROLLBACK}), qr/^23514/, 'and they hold');

# ---- two at once, and a crash

peer('produce a 0 8 x');
sql(q{BEGIN; SELECT bifang.ingest('a')});
my $second = start_script($node, q{SELECT bifang.ingest('a')});
$node->poll_query_until('postgres', 'SELECT count(*) > 0 FROM pg_locks WHERE NOT granted');
sql('END');
is((finish_script($second))[0] =~ s/\s//gr . ' ' . sides('a'), '0 163|0|163', 'the second finds nothing left');

peer('produce a 0 10 x');
sql(q{BEGIN; SELECT bifang.ingest('a')});
$node->stop('immediate');
$node->start;
eval { $_->quit } for $session, $other;
($session, $other) = map { open_session($node) } 1, 2;
is(sides('a') . errors('a'), '163|10|173', 'a crash before the commit leaves the records to the topic');

# ---- retention: the mock keeps 5 MB of a partition

fed('short', 1);
sql(q{SELECT bifang.ingest('short')});
peer('produce short 0 50 x 90000');
said($other, 'BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1');
sql(q{SELECT bifang.ingest('short')});
peer('produce short 0 10 y 90000');
is(lag_of('short') . errors('short'), '10||', 'retention takes what is ingested');
like(said($other, 'TABLE short; END'), qr/^40001/, 'which an older snapshot misses');
peer('produce short 0 25 y 90000');
is(sides('short') . ' ' . lag_of('short'), '50|35|85 35|retention|', 'it comes near the rest');
like(errors('short'), qr/retention: it is near/, 'which is an error before it is a loss');
peer('produce short 0 35 y 90000');
my $lost = qr/topic "short" does not continue from the ingest offsets: offsets 50 to (\d+) of partition 0 are gone/;
like(sql($_), qr/^55000: $lost/, "a loss is never fewer rows: $_") for 'SELECT count(*) FROM short', q{SELECT bifang.ingest('short')};
my ($last) = lag_of('short') =~ $lost;
like(sql(q{SELECT bifang.seek_feed('short_topic', 1)}), qr/^22023: .*starts at offset/, 'a seek does not pass over lost records either');
is(sql(q{SELECT bifang.ingest('short', accept_loss => true)}), 119 - $last, 'until it is accepted');
is(sql(q{SELECT count(*) FROM short}) . errors('short'), 169 - $last, 'and the table goes on');

# ---- random interleavings, against what was produced

my $seed = $ENV{BIFANG_SEED} || 20240229;
my $digest = q{SELECT string_agg(concat_ws(':', partition, n, last, sum), ' ' ORDER BY partition) FROM
	(SELECT partition, count(*) n, max("offset") last, sum("offset" * length(value)) FROM r GROUP BY 1) x};
my (@produced, @sums, @unsaved, $held, @wrong);
sub truth { return join ' ', map { "$_:$produced[$_]:" . ($produced[$_] - 1) . ":$sums[$_]" } grep { $produced[$_] } 0 .. 2; }
sub produce
{
	my ($p, $n, $bytes) = @_;

	peer("produce r $p $n v $bytes");
	$sums[$p] += $produced[$p]++ * ($bytes + 1) for 1 .. $n;
	$unsaved[$p] += $n * ($bytes + 50);
}
sub ingest { @unsaved = (); return sql(q{SELECT bifang.ingest('r')}); }
my @steps = (
	(sub { produce(int rand 3, 1 + int rand 40, 4) }) x 3,
	# Enough for retention to go on, but not past the mark.
	(sub { ingest() if ($unsaved[0] // 0) > 2e6; produce(0, 1 + int rand 20, 90000) }) x 2,
	\&ingest,
	sub { sql("SELECT bifang.ingest('r', ${\ (1 + int rand 30)})") },
	sub { sql(q{BEGIN; SELECT bifang.ingest('r'); ROLLBACK}) },
	(map { my $call = $_; sub { sql("SELECT bifang.$call") } } "commit('r')", "roll('r'), bifang.offload('r')", "optimize('r')",
		"expire('r', '0'), bifang.remove_garbage()"),
	# An older snapshot has what it had, unless retention has taken it.
	sub {
		my $now = said($other, $digest);

		push @wrong, "held: $now" if defined $held && $now ne $held && $now !~ /^40001: /;
		$held = said($other, "ROLLBACK; BEGIN ISOLATION LEVEL REPEATABLE READ; $digest");
	});

srand($seed);
note "seed $seed";
fed('r', 3);
ingest();
for my $step (1 .. $ENV{BIFANG_STEPS} || 60)
{
	my $said = $steps[ rand @steps ]->() // '';
	my $rows = sql($digest);

	push @wrong, "step $step: $said; $rows instead of " . truth() if $rows ne truth() || $said =~ /^\w{5}: /m;
}
is(join("\n", @wrong), '', 'each record once after every step');
said($other, 'ROLLBACK');

my $rounds = 1 + int(($ENV{BIFANG_STEPS} || 60) / 20);
my @busy = map { start_script($node, "$_\n" x $rounds) }
	q{SELECT bifang.ingest('r') \; SELECT bifang.commit('r'); SELECT bifang.optimize('r');},
	q{SELECT partition FROM r GROUP BY 1 HAVING count(*) <> max("offset") + 1 OR count(*) <> count(DISTINCT "offset");} x 2;
produce(1 + int rand 2, 5, 4), select(undef, undef, undef, 0.05) while grep { $_->{handle}->reap_nb; $_->{handle}->pumpable } @busy;
is(join('', (finish_script($busy[0]))[1], finish_script($busy[1])) . sql($digest), truth(), 'and with all of it at once');
ingest();
is(sql(q{CREATE FOREIGN TABLE kept ("offset" bigint, partition int) SERVER k OPTIONS (topic 'r');
	SELECT min("offset") > 0 FROM kept WHERE partition = 0}) . errors('r'), 't', 'though retention was at work');

# ---- the worker

$node->append_conf('postgresql.conf', "bifang.worker_naptime = 1\nbifang.worker_ingest_age = 1");
$node->reload;
start_worker($node);
ok($node->poll_query_until('postgres', 'SELECT count(*) = 173 FROM ONLY a'), 'the worker ingests');
peer('produce a 2 4 x');
ok($node->poll_query_until('postgres', 'SELECT count(*) = 177 FROM ONLY a'), 'again and again');
stop_worker($node);

# ---- another topic of that name, or a shorter one

# The mock truncates nothing, but can be given the same records again.
sub anew
{
	1 until eval { peer('renew', 'create y 2'); 1 } || $@ !~ /already exists/;
	return peer(map { "produce y $_" } @_);
}
sub accepted { return sql(q{BEGIN; SELECT bifang.ingest('y', accept_loss => true); SELECT count(*) FROM y; ROLLBACK}); }
fed('y', 2);
peer('produce y 0 100 old', 'produce y 1 100 old');
sql(q{SELECT bifang.ingest('y')});
for my $records (5, 500)
{
	anew(map { "$_ $records new" } 0, 1);
	like(sql('SELECT count(*) FROM y'), qr/^55000: .*partition 0 was made again/, "another topic with $records records");
	is(accepted(), join("\n", 2 * $records, 200 + 2 * $records), 'is read from its start');
}
anew('0 101 old', '1 99 old');
like(sql('SELECT count(*) FROM y'), qr/^55000: .*: partition 1 was truncated/, 'a partition that is shorter');
is(accepted(), "1\n201", 'is not read again, nor are the others');
anew('0 100 old', '1 99 old', '1 21 new');
like(sql($_), qr/^(55000|40001): .*truncated/, "one that has grown again: $_") for 'SELECT count(*) FROM y', q{SELECT bifang.ingest('y')};
is(accepted(), "20\n220", 'goes on at the mark');
sql(q{SELECT bifang.ingest('y', accept_loss => true)});
anew('0 99 old', '0 5 new', '1 99 old', '1 21 new');
like(sql(q{SELECT bifang.ingest('y')}), qr/^55000: .*: partition 0 was truncated/, 'the loss of one partition leaves the others watched');

# The mock keeps only 5 MB of a partition, so the feed can begin at its start, behind offset 0.
peer('create z 1', 'produce z 0 80 old 99000');
sql(q{CREATE FOREIGN TABLE z (value text) SERVER lake; CREATE FOREIGN TABLE z_topic () INHERITS (z) SERVER k OPTIONS (topic 'z', feeds_parent 'true');
	SELECT bifang.seek_feed('z_topic', 0)});
cmp_ok(sql(q{SELECT offsets[1] FROM bifang.feeds WHERE topic = 'z'}), '>', 0, 'a feed has no record before its offset');
peer('renew', 'create z 1', 'produce z 0 100 new');
like(sql($_), qr/^55000: .*partition 0 was made again/, "so a topic with one is another topic: $_") for 'TABLE z', q{SELECT bifang.ingest('z')};
is(sql(q{SELECT bifang.ingest('z', accept_loss => true)}), 100, 'which is read from its start');

$_->quit for $session, $other;
$node->stop;
done_testing();

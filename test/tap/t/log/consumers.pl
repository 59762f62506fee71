# Named consumers: net changes exactly once, beside other sessions, retention, expiry, DDL, other roles, dumps and standbys.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Clock;
use Lake;
use Mirrors qw(allow_mirrors);
use Peer;

my $node = new_lake('consumers', init => [ allows_streaming => 1 ], fsync => 'off', autovacuum => 'off', client_min_messages => 'warning');
allow_mirrors($node);
my $clock = Clock->new($node);
my $session = open_session($node);
my $other = open_session($node);

sub sql { my ($sql) = @_; return said($session, $sql); }
sub read_of { my ($table, $name) = @_; return "SELECT string_agg(weight || data::text, ' ') FROM bifang.consume(NULL::$table, '@{[ $name // 'c' ]}')"; }
sub consume { my @consumer = @_; return sql(read_of(@consumer)); }
sub create { my ($table, $rest) = @_; return sql("SELECT FROM bifang.create_consumer('$table', 'c'@{[ $rest // q{} ]})"); }
sub alerts { my ($table) = @_; return sql("SELECT c.alert, l.alert, l.problem = c.problem FROM bifang.consumers c JOIN bifang.lag l USING (foreign_table) WHERE foreign_table = '$table'::regclass"); }

# Starts a statement in the other session, and returns once it waits for that kind of event.
sub start_waiting
{
	my ($sql, $kind) = @_;

	$other->query_until(qr/started/, "\\echo started\n$sql;\n");
	return $node->poll_query_until('postgres', "SELECT count(*) = 1 FROM pg_stat_activity WHERE wait_event_type = '$kind' AND backend_type = 'client backend'");
}
sub answer { return said($other, q{}); }

# ---- net changes

sql(q{CREATE TABLE a (id int PRIMARY KEY, v text) USING bifang; INSERT INTO a VALUES (1, 'x'), (2, 'x')});
create('a');
is(sql('BEGIN; ' . read_of('a') . '; ROLLBACK') . '/' . consume('a') . '/' . consume('a'), '1(1,x) 1(2,x)/1(1,x) 1(2,x)/', 'the first read has all rows, until it commits');
is(sql('BEGIN; ' . read_of('a') . '; SELECT pg_current_xact_id_if_assigned() IS NULL; END'), "\nt", 'a read without changes writes nothing');
sql(q{UPDATE a SET v = 'y' WHERE id = 1; UPDATE a SET v = 'z' WHERE id = 1; UPDATE a SET v = v; INSERT INTO a VALUES (3); SELECT bifang.flush('a'); DELETE FROM a WHERE id = 3});
is(sql(q{SELECT change, weight, (data).id + 1, (data).v FROM bifang.consume(NULL::a, 'c')}), "delete|-1|2|x\ninsert|1|2|z", 'changes are net, and deletes come first');
is(sql('BEGIN; INSERT INTO a VALUES (4); SAVEPOINT s; ' . read_of('a') . '; ROLLBACK TO s; ' . read_of('a') . '; ROLLBACK; INSERT INTO a VALUES (5)') . '/' . consume('a'),
	"1(4,)\n1(4,)/1(5,)", "a transaction's own rows count as long as it does");
is(sql(q{SET bifang.as_of_timestamp = '2000-01-01'; } . read_of('a') . '; RESET bifang.as_of_timestamp'), q{}, 'settings of time travel do not apply');
like(sql(q{UPDATE a SET v = 'y' WHERE id = 5; SELECT count(*) FROM (SELECT bifang.consume(NULL::a, 'c') UNION ALL SELECT bifang.consume(NULL::a, 'c')) u;
	SELECT count(*) FROM bifang.consume(NULL::a, 'c')}), qr/^2\n55006/, 'a statement that reads twice fails, and takes nothing');

sql(q{CREATE FOREIGN TABLE b (j json, n numeric, entry bigint OPTIONS (meta 'entry')) SERVER lake; INSERT INTO b (j, n) VALUES ('1', 1.0), ('1', 1.0), ('1', 1.0)});
create('b', ', existing_rows => false');
sql(q{TRUNCATE b; INSERT INTO b (j, n) VALUES ('1', 1.0), ('1', 1.00)});
is(consume('b'), '-1(1,1.0,) -1(1,1.0,) 1(1,1.00,)', 'equal rows are counted, by their bytes and without metadata columns');
is(sql(q{INSERT INTO b (n) SELECT generate_series(1, 20000); DELETE FROM b WHERE n % 4 = 0; SET work_mem = '64kB';
	SELECT count(*), sum(weight), sum((data).n) FROM bifang.consume(NULL::b, 'c'); RESET work_mem}), '15000|15000|150000000', 'also beyond work_mem');

# ---- two sessions

for my $case ([ 'COMMIT', 'READ COMMITTED', qr/^$/ ], [ 'ROLLBACK', 'READ COMMITTED', qr/^1\(7,\)$/ ], [ 'COMMIT', 'REPEATABLE READ', qr/^40001/ ])
{
	my ($end, $level, $expected) = @{$case};

	sql('INSERT INTO a SELECT max(id) + 1 FROM a; BEGIN; ' . read_of('a'));
	start_waiting("BEGIN ISOLATION LEVEL $level; " . read_of('a') . '; END', 'Lock');
	sql($end);
	like(answer(), $expected, "a second reader in $level waits for the first one's $end");
}

is(sql(q{SELECT bifang.await_changes('a', 'c', '20 ms')}), 'f', 'a wait ends with its timeout');
like(sql(q{SET statement_timeout = 50; SELECT bifang.await_changes('a', 'c', '5 min'); RESET statement_timeout}), qr/^57014/, 'or a cancel');
start_waiting(q{SELECT bifang.await_changes('a', 'c', '5 min')}, 'Extension');
is(sql(q{BEGIN; ALTER TABLE a ADD w int; TRUNCATE a; INSERT INTO a VALUES (1, 'x', 1); END}) . answer(), 't', 'or a commit, for which it holds no lock');
like(consume('a'), qr/^(-1\(\d,\w?,\) ){6}1\(1,x,1\)$/, 'a new column is NULL in earlier rows');
is(sql('ALTER TABLE a RENAME TO r; DELETE FROM r') . consume('r'), '-1(1,x,1)', 'a consumer follows a rename');

# ---- refusals

sql(q{CREATE ROLE reader; CREATE ROLE second; CREATE ROLE partial; GRANT SELECT ON r TO reader, second; GRANT SELECT (id) ON r TO partial;
	CREATE TABLE parent (i int) PARTITION BY LIST (i); CREATE FOREIGN TABLE hidden (i int) SERVER lake OPTIONS (time_travel 'off');
	CREATE FOREIGN TABLE past (id int) SERVER lake OPTIONS (table 'r', ref 'main');
	SET ROLE reader; SELECT bifang.create_consumer('r', 'own'); RESET ROLE});
for my $case (
	[ q{SET ROLE reader; SELECT count(*) FROM bifang.consume(NULL::r, 'own')}, '0' ],
	[ q{SET ROLE second; SELECT count(*) FROM bifang.consumers}, '2' ],
	[ q{SET ROLE partial; SELECT count(*) FROM bifang.consumers}, '0' ],
	[ q{SET ROLE pg_monitor; SELECT count(age) FROM bifang.consumers}, '2' ],
	[ q{SET ROLE second; SELECT bifang.consume(NULL::r, 'own')}, '42501' ],
	[ q{SET ROLE second; SELECT bifang.drop_consumer('r', 'own')}, '42501' ],
	[ q{SET ROLE partial; SELECT bifang.create_consumer('r', 'p')}, '42501' ],
	[ q{REVOKE SELECT ON r FROM reader; SET ROLE reader; SELECT bifang.consume(NULL::r, 'own')}, '42501' ],
	[ q{DROP OWNED BY reader; DROP ROLE reader; SELECT FROM bifang.drop_consumer('r', 'own'); SELECT count(*) FROM bifang.consumer}, '2' ],
	[ q{DROP FOREIGN TABLE past; DROP TABLE r; SELECT count(*) FROM bifang.consumer}, '1' ],
	[ q{ALTER FOREIGN TABLE r OPTIONS (time_travel 'off'); SELECT bifang.consume(NULL::r, 'c')}, '0A000' ],
	(map { [ "SELECT bifang.create_consumer('$_', 'c')", '0A000' ] } qw(parent hidden past)),
	[ q{SELECT bifang.create_consumer('twin', 'c')}, '42809' ],
	[ q{SELECT bifang.create_consumer('r', 'c')}, '42710' ],
	[ q{SELECT bifang.create_consumer('r', '')}, '42602' ],
	[ q{SELECT bifang.create_consumer('r', NULL)}, '22004' ],
	[ q{SELECT bifang.consume(NULL::r, 'none')}, '42704' ],
	[ q{SELECT bifang.consume('r'::text, 'c')}, '42809' ],
	[ q{SELECT bifang.await_changes('r', 'c', '1 hour')}, '22023' ])
{
	like(sql("BEGIN; $case->[0]; ROLLBACK"), qr/^$case->[1](?::|$)/, $case->[0]);
}

# ---- mirrors, dumps and standbys

sql(q{CREATE TABLE source (id int PRIMARY KEY, v int); INSERT INTO source VALUES (1, 1), (2, 2)});
sql(q{SELECT bifang.create_mirror('source', 'm', server => 'lake')});
sql(q{SELECT bifang.ingest('m')});
create('m', ', existing_rows => false');
sql(q{UPDATE source SET v = 3 WHERE id = 1; SELECT bifang.ingest('m')});
is(consume('m'), '-1(1,1) 1(1,3)', 'a mirror has consumers');
sql(q{DROP FOREIGN TABLE m; INSERT INTO r VALUES (9); CREATE DATABASE restored});

$node->safe_psql('restored', (run_command([ 'env', 'PGOPTIONS=-c bifang.dump_rows=off', 'pg_dump', $node->connstr('postgres') ]))[0]);
is($node->safe_psql('restored', read_of('r')), '1(9,,)', 'a dump without rows has the position');
sql('DROP DATABASE restored');
$node->backup('copy');
my $standby = PostgreSQL::Test::Cluster->new('standby');
$standby->init_from_backup($node, 'copy', has_streaming => 1);
$standby->start;
like((outcome($standby, read_of('r')))[2], qr/read-only transaction/, 'a standby cannot advance a consumer');
$standby->promote;
is($standby->safe_psql('postgres', read_of('r')), '1(9,,)', 'until it is promoted');
$standby->stop;

# ---- retention, thinning and expiry

sql(q{CREATE TABLE sales (day date, amount int) USING bifang WITH (retention = '2 days', retention_column = 'day', partition_by = 'day');
	CREATE TABLE mixed (day date, amount int) USING bifang WITH (retention = '2 days', retention_column = 'day');
	CREATE TABLE idle (i int) USING bifang; SELECT bifang.set_property('idle', 'history.expire.max-snapshot-age-ms', '60000');
	CREATE TABLE left_alone (i int) USING bifang; INSERT INTO idle VALUES (1); SELECT bifang.flush('idle')});
create($_, ', existing_rows => false') for qw(idle left_alone);
for my $t (qw(sales mixed))
{
	sql("INSERT INTO $t VALUES ('2000-01-01', 10), ('2000-01-01', 100), ('2100-01-01', 5); SELECT bifang.flush('$t');
		SELECT bifang.create_consumer('$t', 'c'), bifang.create_consumer('$t', 'rollup', retention_deletes => false)");
	consume($t, $_) for qw(c rollup);
	sql("INSERT INTO $t VALUES ('2000-01-02', 1), ('2000-01-03', 2); DELETE FROM $t WHERE amount = 100; SELECT bifang.flush('$t')");
}
sql('INSERT INTO left_alone VALUES (1)');
$clock->start_worker;
$clock->pass_time(120);
for my $t (qw(sales mixed))
{
	my $sum = "SELECT 115 + sum(weight * (data).amount) FROM bifang.consume(NULL::$t, '%s')";

	is(sql("SELECT sum(amount) FROM $t;" . sprintf "$sum; $sum", 'c', 'rollup'), "5\n5\n18", "a rollup of $t keeps what retention deletes, and loses what a user deletes");
}
is(sql(q{TRUNCATE idle; SELECT FROM bifang.flush('idle')}) . consume('idle'), '-1(1)', 'a consumer survives a pause that is longer than the history');
is(alerts('left_alone'), '||', 'a consumer that is a little behind has no alert');

my $total = 0;
for my $day (1 .. 7)
{
	for (1 .. 2)
	{
		sql(q{INSERT INTO sales VALUES ('2100-01-01', 1); UPDATE sales SET amount = amount + 1; INSERT INTO left_alone VALUES (2)});
		$clock->pass_time($_) for 120, 43200;
	}
	$total += sql(q{SELECT sum(weight * (data).amount) FROM bifang.consume(NULL::sales, 'c')});
	is(alerts('left_alone') . sql(q{SELECT consumer_age > '2 days' FROM bifang.lag WHERE table_name = 'left_alone'}), 'behind|behind|tt', 'after half of the history it has one') if $day == 3;
}
is(5 + $total, sql('SELECT sum(amount) FROM sales'), 'a daily reader outlasts thinning and expiry');
is(alerts('left_alone') . sql(q{SELECT count(*) FROM bifang.consume(NULL::left_alone, 'c')}), 'behind|behind|t15', 'one that does not read keeps its changes');
is(sql(q{SELECT FROM bifang.drop_consumer('left_alone', 'c')}) . create('left_alone') . sql(q{SELECT count(*) FROM bifang.consume(NULL::left_alone, 'c')}) . alerts('left_alone'),
	'15||', 'a new one begins again');
like((outcome($node, 'ALTER TABLE left_alone ADD d int DEFAULT 1'))[2] . alerts('left_alone'), qr/WARNING:  consumer "c".*lost\|lost\|t$/s, 'a rewrite warns of the consumers that it loses');
sql(q{CREATE TABLE v3 (id int) USING bifang; SELECT bifang.set_property('v3', 'format-version', '3'); INSERT INTO v3 VALUES (1);
	SELECT bifang.create_consumer('v3', 'c', false)});
like((outcome($node, 'ALTER TABLE v3 ADD d int DEFAULT 1'))[2] . alerts('v3') . sql('TABLE v3'), qr/WARNING:  consumer "c".*lost\|lost\|t1\|1$/s, 'also a default of format version 3');
my $warehouse = PostgreSQL::Test::Utils::tempdir();
like((outcome($node, "ALTER SERVER lake OPTIONS (warehouse '$warehouse'); SELECT bifang.move_to_warehouse('idle')"))[2] . alerts('idle') . consume('idle'),
	qr/WARNING:  consumer "c".*lost\|lost\|t55000/s, 'and so does a move');

$_->quit for $session, $other;
$clock->finish;
done_testing();

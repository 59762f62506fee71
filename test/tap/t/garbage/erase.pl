# What bifang.erase() waits for, refuses and leaves alone, and that expiry passes no consumer.
use strict;
use warnings;
use Digest::SHA qw(sha256);
use File::Find;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Peer qw(open_session said);

my ($first, $second) = map { PostgreSQL::Test::Utils::tempdir() } 1, 2;
my $node = new_lake('erase', options => "warehouse '$first'", fsync => 'off', client_min_messages => 'warning', log_statement => 'none',
	init => [ allows_streaming => 1 ], dynamic_shared_memory_type => 'mmap');
my $waits = q{SELECT count(*) = 1 FROM pg_stat_activity WHERE query LIKE 'CALL bifang.erase%' AND wait_event_type IN ('Lock', 'Extension')};

sub sql { my ($sql) = @_; return $node->safe_psql('postgres', $sql); }
sub complaints { my ($sql) = @_; return (outcome($node, $sql))[2]; }
sub changes { my ($t) = @_; return sql("SELECT string_agg(weight || ':' || (data).id, ' ') FROM bifang.consume(NULL::$t, 'c')"); }

# The number of files with the secret of a row. Hashes do not compress.
sub copies
{
	my ($id, @dirs) = @_;
	my $secret = substr sha256($id), 4, 10;
	my $n = 0;

	sql('CHECKPOINT');
	find({ no_chdir => 1, wanted => sub { $n += -f && index(slurp_file($_), $secret) >= 0 } },
		grep { -e } @dirs ? @dirs : ((map { $node->data_dir . "/$_" } qw(base/5 bifang pg_dynshmem pgsql_tmp.bifang_page_cache)), $first, $second));
	return $n;
}

# A flushed table with the rows $id and $id + 1.
sub make
{
	my ($t, $id, $with) = @_;

	return sql("CREATE TABLE $t (id int, s bytea) USING bifang " . ($with // q{}) . ";
		INSERT INTO $t SELECT i, sha256(i::text::bytea) FROM generate_series($id, $id + 1) i; SELECT bifang.flush('$t'); ANALYZE $t");
}

# ---- other tables, and other transactions

make(kept => 10);
make(dropped => 20);
make(a => 30);
my $snapshot = sql(q{SELECT snapshot_id FROM bifang.refs('kept') WHERE name = 'main'});
sql(q{DELETE FROM kept WHERE id = 10; SELECT bifang.flush('kept'); SELECT bifang.optimize('kept'); DROP TABLE dropped;
	DELETE FROM a WHERE id = 30; CALL bifang.erase('a')});
is(copies(30) . sql(q{SELECT count(*) FROM pg_stats WHERE tablename = 'a'}), '02', 'the row is gone, and the table has statistics again');
is(sql("SELECT FROM bifang.undrop_table('lake', 'public', 'dropped'); CREATE FOREIGN TABLE old (id int) SERVER lake OPTIONS (\"table\" 'kept', as_of_snapshot '$snapshot');
	SELECT sum(id) FROM old"), 21, 'a dropped table comes back, and another table keeps its history');

my $session = open_session($node);
for my $case ([ 'INSERT INTO a VALUES (1)', 'a writer' ], [ 'SELECT pg_current_xact_id()', 'any transaction with an id' ], [ 'SELECT count(*) FROM a', 'a reader' ])
{
	sql(q{INSERT INTO a VALUES (32, sha256('32'))});
	said($session, "BEGIN ISOLATION LEVEL REPEATABLE READ; $case->[0]");
	sql('DELETE FROM a WHERE id = 32');
	like(complaints(q{SET lock_timeout = 100; CALL bifang.erase('a')}), qr/lock.timeout|erasure.is.not.complete/x, "lock_timeout ends the wait for $case->[1]");
	my $erasure = start_script($node, q{CALL bifang.erase('a')});
	$node->poll_query_until('postgres', $waits) or die "it does not wait\n";
	sql('SET lock_timeout = 1000; INSERT INTO a VALUES (2); UPDATE a SET id = 3 WHERE id = 2');
	is(said($session, 'SELECT count(s) FROM a; COMMIT'), 2, 'others write meanwhile, and the transaction keeps its rows');
	is((finish_script($erasure))[1] . copies(32), 0, 'the erasure ends after it');
}

said($session, 'BEGIN; SELECT pg_current_xact_id()');
my $erasure = start_script($node, q{DELETE FROM a WHERE id = 31; CALL bifang.erase('a')});
$node->poll_query_until('postgres', $waits) or die "it does not wait\n";
crash($node);
finish_script($erasure);
is(sql(q{CALL bifang.erase('a'); SELECT * FROM bifang.check('a')}) . copies(31), 0, 'after a crash, another call completes it');

# ---- consumers

make(b => 40);
sql(q{SELECT bifang.create_consumer('b', 'c', false); DELETE FROM b WHERE id = 40});
like(complaints(q{SET lock_timeout = 100; CALL bifang.erase('b')}), qr/not.complete.*consumer."c"/sx, 'a consumer has to read the delete');
is(changes('b'), '-1:40', 'and still can');
is(sql(q{CALL bifang.erase('b')}) . changes('b') . copies(40), 0, 'then it has nothing to read');
is(sql('INSERT INTO b VALUES (42); DELETE FROM b WHERE id = 41') . changes('b'), '-1:41 1:42', 'but later changes');

sql(q{SELECT bifang.flush('b'); SELECT bifang.optimize('b')});
is(complaints(q{SELECT bifang.expire('b', '0')}) . changes('b') . sql(q{SELECT count(*) <= 2 FROM bifang.snapshots('b')}), 't', 'expire moves a consumer that has read all');
my $steps = q{INSERT INTO b VALUES (%d); DELETE FROM b WHERE id = %d; SELECT bifang.roll('b'); SELECT bifang.flush('b'); SELECT bifang.optimize('b');};
like(complaints(sprintf($steps, 43, 42) . q{SELECT bifang.expire('b', '0')}), qr/WARNING:..consumer."c".keeps/x, 'and stops at one that has not');
is(sql('SET bifang.garbage_grace = 0;' . 'SELECT FROM bifang.remove_garbage();' x 2) . changes('b'), '-1:42 1:43', 'whose changes stay');
sql(q{SELECT bifang.set_property('b', 'history.expire.max-snapshot-age-ms', '1');} . sprintf($steps x 2, 44, 43, 45, 44));
is(changes('b'), '-1:43 1:45', 'also where each commit expires snapshots');
sql(q{ALTER TABLE b ADD c int DEFAULT 1; INSERT INTO b VALUES (46); SELECT bifang.flush('b')});
is(complaints(q{SELECT bifang.expire('b', '0'); CALL bifang.erase('b')}), q{}, 'a lost consumer keeps nothing');

# ---- other forms of a table

sql(q{CREATE TABLE parent (id int, s bytea) PARTITION BY RANGE (id); CREATE STATISTICS both_columns (mcv) ON id, s FROM parent;
	CREATE TABLE low PARTITION OF parent FOR VALUES FROM (0) TO (60) USING bifang; CREATE TABLE high PARTITION OF parent DEFAULT USING bifang;
	INSERT INTO parent SELECT i, sha256(i::text::bytea) FROM generate_series(59, 61) i, generate_series(1, 3); ANALYZE parent});
sql(q{DELETE FROM parent WHERE id = 59; CALL bifang.erase('low')});
is(copies(59), 0, "a partition's row leaves the statistics of its parent");
sql(q{SET default_transaction_isolation = serializable; DO $$ BEGIN DELETE FROM parent WHERE id = 60; CALL bifang.erase('parent'); END $$});
is(copies(60) . sql('SELECT count(*) FROM parent'), '03', 'a parent stands for its partitions, also in a DO block');
is(sql(q{CREATE TABLE empty (i int) USING bifang; CALL bifang.erase('empty'); TABLE empty}), q{}, 'a table may never have had a row');

sql(q{CREATE TABLE loaded (s bytea PRIMARY KEY, id int) USING bifang; INSERT INTO loaded SELECT sha256(i::text::bytea), i FROM generate_series(1000, 300000) i;
	DELETE FROM loaded WHERE id = 1234; CALL bifang.erase('loaded')});
is(copies(1234) . sql(q{SELECT id FROM loaded WHERE s = sha256('1235'); DROP TABLE loaded}), '01235', 'a row of a direct load goes before its first flush');

sql(q{CREATE TABLE cached (id int, s bytea) USING bifang; INSERT INTO cached SELECT 90 + i % 3, sha256((90 + i % 3)::text::bytea) || repeat('x', 200)::bytea FROM generate_series(1, 90000) i;
	SELECT bifang.flush('cached'); SELECT pg_sleep(3.1); SET bifang.aggregate_cache = 0;} . 'SELECT max(length(s)) FROM cached;' x 2 . 'RESET bifang.aggregate_cache;' . 'SELECT s, sum(id) FROM cached GROUP BY 1;' x 3);
ok(copies(90, $node->data_dir . '/pg_dynshmem'), 'shared memory has a value');
ok(copies(90, $node->data_dir . '/pgsql_tmp.bifang_page_cache'), 'and so has the page cache');
is(sql(q{DELETE FROM cached WHERE id = 90; CALL bifang.erase('cached'); SELECT count(*) FROM cached GROUP BY s}) . copies(90), "30000\n300000", 'until it is erased');

make(moved => 70);
complaints("ALTER SERVER lake OPTIONS (SET warehouse '$second'); SELECT bifang.move_to_warehouse('moved'); ALTER TABLE moved RENAME TO relocated");
is(sql(q{DELETE FROM relocated WHERE id = 70; CALL bifang.erase('relocated'); SELECT id FROM relocated}) . copies(70), 710,
	'the former warehouse loses the row too, also after a rename');

sql(q{CREATE TABLE mixed (i int) PARTITION BY LIST (i); CREATE TABLE in_lake PARTITION OF mixed FOR VALUES IN (1) USING bifang; CREATE TABLE in_heap PARTITION OF mixed DEFAULT});
like(complaints(q{CALL bifang.erase('mixed')}), qr/ERROR.*"in_heap"[ ]is[ ]no[ ]lake[ ]table/sx, 'a heap partition is not passed over');
sql(q{CREATE TABLE twice (i int) USING bifang; DROP TABLE twice; CREATE TABLE twice (i int) USING bifang});
like(complaints(q{CALL bifang.erase('twice')}), qr/WARNING.*dropped[ ]table[ ]of[ ]the[ ]name/sx, 'nor is a dropped table of the same name');

is(sql(q{CREATE TABLE brief (s bytea) USING bifang; INSERT INTO brief VALUES (sha256('75')); DELETE FROM brief; CALL bifang.erase('brief'); TABLE brief}) . copies(75),
	0, 'a table may lose its only row before any flush');

make(replayed => 76, 'WITH (primary_key = s)');
$node->backup('copy');
my $standby = PostgreSQL::Test::Cluster->new('standby');
$standby->init_from_backup($node, 'copy', has_streaming => 1);
$standby->start;
ok(copies(76, $standby->data_dir . '/base/5'), "a standby's tables have a value");
sql(q{DELETE FROM replayed WHERE id = 76; CALL bifang.erase('replayed')});
$node->wait_for_catchup($standby);
like((outcome($standby, q{TABLE replayed; CALL bifang.erase('replayed')}))[2], qr/read-only/x, 'it cannot erase');
$standby->stop;
is(copies(76, $standby->data_dir . '/base/5'), 0, 'but replays the erasure');

# ---- refusals

make(c => 80);
sql(q{DELETE FROM c WHERE id = 80; CREATE ROLE owner; CREATE ROLE other; ALTER TABLE c OWNER TO owner; GRANT USAGE ON FOREIGN SERVER lake TO owner});
like(complaints(q{BEGIN; CALL bifang.erase('c')}), qr/cannot.run.inside.a.transaction/x, 'it needs transactions of its own');
like(complaints(q{CALL bifang.erase(NULL)}), qr/cannot.be.NULL/x, 'and a table');
like(complaints(q{CALL bifang.erase('twin')}), qr/ERROR:.*twin/x, 'in the lake');
like(complaints(q{SET ROLE owner; CALL bifang.erase('c')}), qr/permission.denied.for.procedure/x, 'an owner needs a grant');
sql('GRANT EXECUTE ON PROCEDURE bifang.erase TO owner, other');
like(complaints(q{SET ROLE other; CALL bifang.erase('c')}), qr/must.be.owner/x, 'and a grant is for owners');
like(complaints(q{SELECT bifang.set_property('c', 'gc.enabled', 'false'); CALL bifang.erase('c')}), qr/cannot.erase.*gc.enabled/sx, 'shared files are not erased');
sql(q{SELECT bifang.set_property('c', 'gc.enabled', NULL)});

my $update = q{SELECT status FROM bifang.rest_request('lake', 'updateTable', '{"namespace": ["public"], "table": "c"}', '{"requirements": [], "updates": [{"ref-name": "audit", %s}]}')};
sql(sprintf $update, '"action": "set-snapshot-ref", "type": "tag", "snapshot-id": ' . sql(q{SELECT snapshot_id FROM bifang.refs('c') WHERE name = 'main'}));
like(complaints(q{CALL bifang.erase('c')}), qr/cannot.erase.*tag."audit"/sx, 'nor is a tagged state');
sql(sprintf $update, '"action": "remove-snapshot-ref"');

my $data = sql(q{SELECT metadata_location FROM bifang.tables WHERE table_name = 'c'}) =~ s{\A(?:file://)?(.*)/metadata/.*}{$1/data}rx;
sql(q{SELECT bifang.flush('c'); SELECT bifang.optimize('c')});
chmod oct 500, $data;
like(complaints(q{CALL bifang.erase('c')}), qr/ERROR:..could.not.erase.the.files/x, 'a file that stays is an error');
chmod oct 700, $data;
is(complaints(q{SET ROLE owner; CALL bifang.erase('c')}) . copies(80), 0, 'and goes with the next call');
done_testing();

# Lake tables that mirror heap tables by logical decoding: rows, DDL, slots and rights.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Mirrors qw(allow_mirrors difference_query);
use Peer;

my $node = new_lake('mirrors', fsync => 'off', jit => 'off', autovacuum => 'off', log_statement => 'none');

like((outcome($node, q{SELECT bifang.create_mirror('twin', 'm', 'lake')}))[2], qr/need wal_level "logical".*HINT/s, 'wal_level is named');
allow_mirrors($node);
$node->restart;

my ($session, $other) = map { open_session($node) } 1, 2;
sub sql { my ($sql) = @_; return said($session, $sql); }
sub slots { return sql('SELECT count(*) FROM pg_replication_slots'); }
sub differs { my ($name) = @_; return sql(difference_query($name, "${name}_m")); }

# Runs the statements and one ingest. Returns what that gives, and the comparison.
sub after
{
	my ($name, $statements) = @_;

	return join ' ', grep { $_ ne q{} } sql($statements), sql("SELECT bifang.ingest('${name}_m')"), differs($name);
}

sub mirrored
{
	my ($name, $definition) = @_;

	return sql("DROP TABLE IF EXISTS $name; CREATE TABLE $name $definition") . sql("SELECT bifang.create_mirror('$name', '${name}_m', 'lake')");
}

sql(q{SET client_min_messages = error; CREATE FUNCTION big(i int) RETURNS text IMMUTABLE LANGUAGE sql AS $$SELECT string_agg(md5(i || '/' || g), '') FROM generate_series(1, 300) g$$});

# ---- rows

is(mirrored('a', q{(id int PRIMARY KEY, n numeric(10,2), doc text, span interval, tags int[], ip inet); INSERT INTO a SELECT g, g, big(g), '1 day', '{1}', '10.0.0.1' FROM generate_series(1, 20) g}),
	20, 'the first copy') or BAIL_OUT('nothing else can work');
is(differs('a') . sql(q{SELECT pg_typeof(span) FROM a_m LIMIT 1}), '20|0|0interval', 'has the rows, and a type that the lake lacks');
is(after('a', q{INSERT INTO a VALUES (21, 1, big(21)); UPDATE a SET n = 0 WHERE id < 4; DELETE FROM a WHERE id = 5}), '5 20|0|0', 'changes, with unchanged TOAST values');
is(after('a', 'SELECT'), '0 20|0|0', 'are applied once');
sql(q{SELECT bifang.flush('a_m')});
is(after('a', q{UPDATE a SET id = 100 WHERE id = 1; UPDATE a SET id = 1 WHERE id = 2; UPDATE a SET id = 2, n = 7 WHERE id = 100}), '3 20|0|0', 'keys that are swapped in Parquet');
is(after('a', q{INSERT INTO a VALUES (22, 1, big(22)); UPDATE a SET n = 2 WHERE id = 22; UPDATE a SET id = 23 WHERE id = 22}), '3 21|0|0', 'a TOAST value from the same run');
is(after('a', q{BEGIN; DELETE FROM a WHERE id = 6; SAVEPOINT s; DELETE FROM a; ROLLBACK TO s; COMMIT; BEGIN; DELETE FROM a; ROLLBACK}), '1 20|0|0', 'what was rolled back');
is(after('a', q{INSERT INTO a (id) VALUES (7), (30) ON CONFLICT (id) DO UPDATE SET n = -1; SET synchronous_commit = off; DELETE FROM a WHERE id = 8; RESET synchronous_commit}),
	'3 20|0|0', 'ON CONFLICT, and an asynchronous commit');
is(after('a', q{BEGIN; DELETE FROM a WHERE id = 9; PREPARE TRANSACTION 'x'}) . ' ' . after('a', q{COMMIT PREPARED 'x'}), '0 20|0|0 1 19|0|0', 'a prepared transaction');
is(after('a', q{DELETE FROM a WHERE id = 10; BEGIN; SELECT bifang.ingest('a_m'); SELECT bifang.ingest('a_m'); ROLLBACK}), "1\n0 1 18|0|0", 'an ingest that is rolled back');
sql(q{UPDATE a SET n = 1 WHERE id IN (11, 12, 13); UPDATE a SET n = 2 WHERE id = 14});
is(sql(q{SELECT bifang.ingest('a_m', 1); SELECT bifang.ingest('a_m', 1)}), "3\n1", 'at_most never splits a transaction');
is(after('a', q{SET work_mem = 64; SET maintenance_work_mem = 1024; SET logical_decoding_work_mem = 64;
	BEGIN; INSERT INTO a SELECT g, g, repeat('x', 500) FROM generate_series(1001, 4000) g; UPDATE a SET n = n + 1; DELETE FROM a WHERE id > 1010; COMMIT}),
	'9008 28|0|0', 'a transaction larger than memory');
for my $case ([ 'on', 'f' ], [ 'off', 't' ])
{
	my ($filter, $spills) = @{$case};
	my $spilled = q{SELECT pg_stat_force_next_flush(); SELECT spill_bytes > 0 FROM pg_stat_replication_slots};

	sql(q{SELECT bifang.ingest('a_m')}) for 1 .. 2;
	is(after('a', qq{SET bifang.enable_wal_filter = $filter; SELECT FROM pg_stat_reset_replication_slot(NULL); BEGIN; SAVEPOINT s;
		INSERT INTO twin (i) SELECT generate_series(1, 2000); UPDATE a SET doc = big(length('$filter')) WHERE id = 1; COMMIT}) . sql($spilled), "1 28|0|0\n$spills",
		"with enable_wal_filter $filter, do the rows of other tables spill");
}
sql('RESET bifang.enable_wal_filter');
sql('CREATE TABLE wide (doc text)');
my $rewrite = 'VACUUM FULL ' . sql(q{SELECT reltoastrelid::regclass FROM pg_class WHERE relname = 'wide'});
is(after('a', qq{BEGIN; INSERT INTO wide VALUES (big(1)); DELETE FROM a WHERE id = 1001; INSERT INTO a (id) VALUES (1001); COMMIT; $rewrite}), '2 28|0|0',
	'the TOAST table of another table is rewritten alone');
is(after('a', q{ALTER TABLE a REPLICA IDENTITY FULL; UPDATE a SET n = 3, id = -id WHERE id IN (11, 12); ALTER TABLE a REPLICA IDENTITY DEFAULT}), '2 28|0|0', 'REPLICA IDENTITY FULL');
is(after('a', q{ALTER TABLE a REPLICA IDENTITY NOTHING; UPDATE a SET id = -id WHERE id < 0; ALTER TABLE a REPLICA IDENTITY DEFAULT}), '28 28|0|0',
	'a change without its key leads to a copy');
is(after('a', q{ALTER TABLE a REPLICA IDENTITY NOTHING}), '0 28|0|0', 'but no run without one does');
is(after('a', q{ALTER TABLE a REPLICA IDENTITY DEFAULT; DELETE FROM a WHERE id > 1000}), '10 18|0|0', 'nor a change that has its key again');

# ---- DDL

is(after('a', q{UPDATE a SET n = 4 WHERE id = 1; ALTER TABLE a ADD extra text; UPDATE a SET extra = 'e' WHERE id = 2}), '2 18|0|0', 'a new column needs no copy');
is(after('a', q{ALTER TABLE a ADD five int DEFAULT 5; UPDATE a SET five = 6 WHERE id = 2}), '1 18|0|0', 'nor one with a default');
is(after('a', q{ALTER TABLE a ADD serial_number serial}), '18 18|0|0', 'and with a volatile one');
is(after('a', q{UPDATE a SET n = 5 WHERE id = 1; ALTER TABLE a DROP tags; ALTER TABLE a RENAME extra TO x; ALTER TABLE a RENAME five TO extra; ALTER TABLE a RENAME x TO five})
	. sql(q{SELECT five, extra FROM a_m WHERE id = 2}), '1 18|0|0e|6', 'dropped and renamed columns');
is(after('a', q{UPDATE a SET n = 6 WHERE id = 1; ALTER TABLE a ALTER extra TYPE bigint, ALTER id TYPE bigint; UPDATE a SET extra = 1e12 WHERE id = 1}), '18 18|0|0', 'wider types');
is(after('a', q{ALTER TABLE a ALTER n TYPE numeric(10,2) USING n + 1}), '18 18|0|0', 'a rewrite that changes values');
is(after('a', q{UPDATE a SET doc = big(0) WHERE id = 1; SELECT 'VACUUM FULL ' || reltoastrelid::regclass FROM pg_class WHERE relname = 'a' \gexec}), '18 18|0|0',
	'and one of the TOAST table alone');
is(after('a', q{ALTER TABLE a ALTER serial_number DROP DEFAULT, ALTER serial_number DROP NOT NULL, ALTER serial_number TYPE text}), '18 18|0|0', 'a type that needs a new field');
is(after('a', q{ALTER FOREIGN TABLE a_m DROP serial_number; ALTER FOREIGN TABLE a_m ADD serial_number text}), '18 18|0|0', 'a column that the mirror replaces');
is(after('a', q{BEGIN; DELETE FROM a WHERE id = 1; TRUNCATE a; INSERT INTO a (id) VALUES (1), (2); COMMIT}), '2 2|0|0', 'TRUNCATE');
like(sql(q{BEGIN; TRUNCATE a; SELECT bifang.ingest('a_m'); ROLLBACK}), qr/^55006: cannot copy table "a"/, 'no copy of uncommitted changes');
is(after('a', q{ALTER TABLE a SET UNLOGGED; DELETE FROM a; ALTER TABLE a SET LOGGED; INSERT INTO a (id) VALUES (3)}), '1 1|0|0', 'changes while the table was unlogged');
like(after('a', q{UPDATE a SET n = 'NaN'}), qr/^22\d+: .*"n"/, 'a value that the lake cannot store');
is(after('a', q{UPDATE a SET n = 0; SET bifang.as_of_timestamp = '2000-01-01'; SELECT bifang.ingest('a_m'); RESET bifang.as_of_timestamp}), '2 0 1|0|0',
	'until the source has another; time travel is ignored');
is(sql(q{UPDATE a SET n = 1; BEGIN; ALTER FOREIGN TABLE a_m RENAME TO renamed; SELECT bifang.ingest('renamed'); ROLLBACK}), 1, 'a mirror that is renamed');
is(after('a', q{ALTER TABLE a DROP id, ADD id serial PRIMARY KEY}), '1 1|0|0', 'a key that is replaced');
is(sql(q{SELECT count(*) FROM bifang.check('a_m') WHERE severity = 'error'}), 0, 'the mirror is sound');

is(mirrored('narrow', q{(id int PRIMARY KEY, n int); INSERT INTO narrow VALUES (1), (2)}) . ' ' . after('narrow', 'TRUNCATE narrow; INSERT INTO narrow VALUES (3, 3)'), '2 1 1|0|0',
	'TRUNCATE of a table that has no TOAST table');
is(after('narrow', 'ALTER TABLE narrow ALTER n TYPE int USING n + 1'), '1 1|0|0', 'and a rewrite of that table');
sql('DROP FOREIGN TABLE narrow_m');

# ---- partitions

is(mirrored('b', q{(k int, id int, s text, PRIMARY KEY (k, id)) PARTITION BY LIST (k); CREATE TABLE b1 (s text, junk int, id int NOT NULL, k int NOT NULL);
	ALTER TABLE b1 DROP junk; ALTER TABLE b ATTACH PARTITION b1 FOR VALUES IN (1); CREATE TABLE b0 PARTITION OF b DEFAULT;
	INSERT INTO b SELECT g % 3, g, big(g) FROM generate_series(1, 9) g}), 9, 'a partitioned table');
is(after('b', q{UPDATE b SET k = 1 WHERE id = 2; UPDATE b1 SET id = 10 WHERE id = 1}), '3 9|0|0', 'a row that moves');
is(after('b', q{BEGIN; CREATE TABLE b2 (LIKE b); WITH moved AS (DELETE FROM b WHERE k = 2 RETURNING *) INSERT INTO b2 TABLE moved;
	ALTER TABLE b ATTACH PARTITION b2 FOR VALUES IN (2); COMMIT}), '4 9|0|0', 'only a new partition is copied');
is(after('b', 'ALTER TABLE b DETACH PARTITION b0'), '0 6|0|0', 'a detached partition needs no copy');
is(after('b', 'TRUNCATE b2'), '4 4|0|0', 'a truncated partition');

# ---- a table without a key, and the first copy beside writers

sql('CREATE TABLE c (i int)');
said($other, 'BEGIN; LOCK bifang.iceberg_tables IN SHARE MODE');
my $creating = start_script($node, q{SELECT bifang.create_mirror('c', 'c_m', 'lake')});
$node->poll_query_until('postgres', q{SELECT count(*) > 0 FROM pg_locks WHERE NOT granted}) or die "the copy does not wait\n";
is(sql(q{SELECT count(*) FROM pg_replication_slots WHERE temporary}), 1, 'a new slot is temporary');
said($other, 'INSERT INTO c VALUES (1), (1); COMMIT');
finish_script($creating);
is(after('c', 'INSERT INTO c VALUES (1)'), '1 3|0|0', 'a transaction between the slot and the copy counts once');
is(after('c', 'DELETE FROM c WHERE ctid = (SELECT min(ctid) FROM c)'), '2 2|0|0', 'a DELETE without a key needs a copy');
# The run stops reading after the DELETE, so it reads the INSERT only after the copy.
is(after('c', q{DELETE FROM c; INSERT INTO c VALUES (1), (1); SELECT bifang.ingest('c_m', 1)}), '2 0 2|0|0', 'a transaction that a copy includes is not applied again');
is(sql(q{SELECT bifang.reload_mirror('c_m')}) . ' ' . differs('c') . ' ' . slots(), '2 2|0|0 3', 'a reload replaces the rows and the slot');

# ---- slots

sql(q{CREATE TABLE d (id int PRIMARY KEY, v int, hidden int); INSERT INTO d VALUES (1, 1, 1)});
is(sql(q{BEGIN; SELECT bifang.create_mirror('d', 'x', 'lake'); ROLLBACK}) . ' ' . slots(), '1 3', 'ROLLBACK leaves no slot');
is(sql(q{BEGIN; SAVEPOINT s; SELECT bifang.create_mirror('d', 'x', 'lake'); ROLLBACK TO s; COMMIT}) . ' ' . slots(), '1 3', 'nor does a savepoint');
is(sql(q{BEGIN; SELECT bifang.drop_mirror('c_m'); DROP FOREIGN TABLE b_m; ROLLBACK}) . slots(), 3, 'a drop that is rolled back keeps the slot');
like(sql($_->[0]) . ' ' . slots(), qr/$_->[1].* 3$/s, "refused: $_->[1]") for
	[ q{BEGIN; SELECT bifang.create_mirror('d', 'x', 'lake'); PREPARE TRANSACTION 'y'}, 'cannot PREPARE' ],
	[ q{BEGIN; INSERT INTO twin VALUES (1); SELECT bifang.create_mirror('d', 'x', 'lake'); ROLLBACK}, 'transaction that has written' ],
	[ q{SELECT bifang.create_mirror('d', 'x')}, 'does not exist' ],
	[ q{SELECT bifang.create_mirror('d', 'a_m', 'lake')}, 'already exists' ],
	[ q{SELECT bifang.create_mirror('d', 'a_m')}, 'is a mirror already' ],
	[ q{INSERT INTO t VALUES (1); SELECT bifang.create_mirror('twin', 't')}, 'is not empty' ],
	[ q{SELECT bifang.create_mirror('t', 'x', 'lake')}, 'cannot mirror' ],
	[ q{SELECT bifang.create_mirror('bifang.tail', 'x', 'lake')}, 'cannot mirror' ],
	[ q{SELECT bifang.create_mirror('pg_authid', 'x', 'lake')}, 'cannot mirror' ],
	[ q{CREATE FOREIGN TABLE by_v (v int) SERVER lake OPTIONS (primary_key 'v'); SELECT bifang.create_mirror('d', 'by_v')}, 'is not unique' ],
	[ q{SELECT bifang.drop_mirror('t')}, 'is not a mirror' ],
	[ q{SELECT count(*) FROM bifang.mirrors, pg_logical_slot_get_binary_changes(slot_name, NULL, NULL)}, 'only a mirror can read' ];

my $wal = q{SELECT mirror_wal_bytes FROM bifang.lag WHERE table_name = 'c_m'};
sql(q{INSERT INTO t (s) SELECT big(g) FROM generate_series(1, 10) g; INSERT INTO twin (s) SELECT big(g) FROM generate_series(1, 100) g});
is(sql(q{SELECT mirror_lag_bytes > 900000, mirror_wal_bytes >= mirror_lag_bytes, mirror_age > '0' FROM bifang.lag WHERE table_name = 'c_m'}), 't|t|t', 'the lag');
sql(q{SELECT bifang.ingest('c_m')}) for 1 .. 3;
cmp_ok(sql($wal), '<', 100_000, 'the slot gets past the WAL of other tables');
is(after('c', q{INSERT INTO c VALUES (2); SELECT FROM bifang.mirrors, pg_replication_slot_advance(slot_name, pg_current_wal_lsn()) WHERE foreign_table = 'c_m'::regclass}),
	'3 3|0|0', 'a slot that was advanced leads to a copy');
my $drop_slot = q{SELECT FROM bifang.mirrors, pg_drop_replication_slot(slot_name) WHERE foreign_table = 'b_m'::regclass};
is(after('b', $drop_slot), '4 4|0|0', 'and so does one that was dropped');
sql("$drop_slot; ALTER TABLE b RENAME s TO t; ALTER TABLE b ADD u int DEFAULT 1");
is(sql(q{SELECT slot_status FROM bifang.mirrors WHERE foreign_table = 'b_m'::regclass; SELECT bifang.reload_mirror('b_m')}), "missing\n4", 'a reload replaces it too');
is(differs('b') . sql('SELECT count(t) FROM b_m'), '4|0|04', 'which follows the DDL that it has missed');
is(sql(q{SELECT FROM bifang.drop_mirror('c_m'); SELECT count(*) FROM c_m}) . ' ' . slots(), '3 2', 'drop_mirror drops the slot and keeps the rows');
is(sql(q{DROP TABLE b; SELECT count(*) FROM b_m}) . ' ' . slots(), '4 1', 'and so does dropping the source');

# ---- rights

sql(q{CREATE ROLE r; GRANT USAGE ON FOREIGN SERVER lake TO r; GRANT CREATE ON SCHEMA public TO r; SET ROLE r;
	CREATE FOREIGN TABLE d_m (id bigint, v text) SERVER lake OPTIONS (primary_key 'id')});
my $create = q{SELECT bifang.create_mirror('d', 'd_m')};
like(sql($create), qr/^42501: permission denied for function/, 'mirrors need a grant');
said($other, 'GRANT EXECUTE ON FUNCTION bifang.create_mirror TO r');
like(sql($create), qr/^42501: permission denied to mirror/, 'and SELECT on the source');
said($other, 'GRANT SELECT ON d TO r');
is(sql("$create; TABLE d_m; SELECT count(*) FROM bifang.mirrors"), "1\n1|1\n1", 'but not REPLICATION; the mirror has its own columns and types');
is(said($other, q{ALTER TABLE d ADD secret int DEFAULT 7; SELECT bifang.ingest('d_m'); TABLE d_m}), "0\n1|1", 'and gets no new columns');
for my $case ([ 'ALTER TABLE d ENABLE ROW LEVEL SECURITY', 'row-level security' ], [ 'ALTER TABLE d DISABLE ROW LEVEL SECURITY; REVOKE SELECT ON d FROM r', 'REVOKE' ])
{
	like(said($other, "$case->[0]; SELECT bifang.ingest('d_m')"), qr/^42501: permission denied to mirror/, "$case->[1] stops it, whoever runs it");
}
like(sql(q{SELECT bifang.drop_mirror('a_m')}), qr/^42501/, 'only the owner drops a mirror');
is(sql('DROP FOREIGN TABLE d_m; RESET ROLE') . slots(), 1, 'dropping the foreign table drops the slot');
sql(q{UPDATE bifang.mirror SET column_names = column_names || big(1)});
is(sql('DROP EXTENSION bifang_fdw CASCADE') . slots(), 0, 'and so does dropping the extension');

$_->quit for $session, $other;
done_testing();

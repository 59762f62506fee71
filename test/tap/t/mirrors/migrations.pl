# Migrations of a mirror's source: keys that were not unique for a moment, partitions that were away, and columns that stay out.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Mirrors qw(allow_mirrors difference_query);
use Peer;

my $node = new_lake('mirror_migrations', fsync => 'off', jit => 'off', autovacuum => 'off', log_statement => 'none');

allow_mirrors($node);
$node->restart;

my $session = open_session($node);
sub sql { my ($sql) = @_; return said($session, $sql); }

# Makes the table s and its mirror m, which has the given columns, or else those of s.
sub mirrored
{
	my ($source, $mirror) = @_;

	sql("DROP TABLE s; DROP FOREIGN TABLE m; SELECT bifang.drop_table('lake', 'public', 'm'); CREATE TABLE s $source");
	return sql($mirror ? "CREATE FOREIGN TABLE m $mirror; SELECT bifang.create_mirror('s', 'm')" : q{SELECT bifang.create_mirror('s', 'm', 'lake')});
}

# The rows that the ingest copies or changes, and the comparison.
sub after { my ($statements) = @_; return sql("$statements; SELECT bifang.ingest('m')") . q{ } . sql(difference_query('s', 'm')); }
sub rows_after { my ($statements) = @_; return sql("$statements; SELECT FROM bifang.ingest('m'); TABLE m ORDER BY 1"); }

sql('SET client_min_messages = error');

# ---- keys

mirrored('(id int PRIMARY KEY, n int NOT NULL DEFAULT 0); ALTER TABLE s REPLICA IDENTITY FULL; INSERT INTO s SELECT generate_series(1, 10)');
is(after('BEGIN; ALTER TABLE s DROP CONSTRAINT s_pkey; UPDATE s SET id = id + 1; ALTER TABLE s ADD PRIMARY KEY (id); COMMIT'), '10 10|0|0', 'keys that are shifted without a constraint');
is(after(q{ALTER TABLE s DROP CONSTRAINT s_pkey, ADD PRIMARY KEY (id) DEFERRABLE; UPDATE s SET id = id + 1; ALTER TABLE s DROP CONSTRAINT s_pkey, ADD PRIMARY KEY (id)}),
	'10 10|0|0', 'or with a deferrable one');
is(after(q{ALTER TABLE s REPLICA IDENTITY DEFAULT; BEGIN; ALTER TABLE s DROP CONSTRAINT s_pkey, ADD PRIMARY KEY (id, n); INSERT INTO s SELECT id, 1 FROM s WHERE id < 6;
	DELETE FROM s WHERE id < 6 AND n = 0; ALTER TABLE s DROP CONSTRAINT s_pkey, ADD PRIMARY KEY (id); COMMIT}), '10 10|0|0', 'a key that was wider');
is(after('UPDATE s SET n = 2 WHERE id = 7; REINDEX TABLE CONCURRENTLY s; UPDATE s SET n = 3 WHERE id = 8'), '2 10|0|0', 'a new index of the same key needs no copy');

# ---- partitions

mirrored(q{(id int PRIMARY KEY, v text) PARTITION BY RANGE (id); CREATE TABLE p1 PARTITION OF s FOR VALUES FROM (0) TO (10);
	CREATE TABLE p2 PARTITION OF s FOR VALUES FROM (10) TO (20) PARTITION BY HASH (id); CREATE TABLE p20 PARTITION OF p2 FOR VALUES WITH (MODULUS 1, REMAINDER 0);
	INSERT INTO s SELECT generate_series(0, 19), 'old'});
is(after(q{BEGIN; ALTER TABLE s DETACH PARTITION p1; ALTER TABLE s DETACH PARTITION p2; INSERT INTO p2 SELECT * FROM p1 WHERE id >= 5; DELETE FROM p1 WHERE id >= 5;
	ALTER TABLE s ATTACH PARTITION p1 FOR VALUES FROM (0) TO (5); ALTER TABLE s ATTACH PARTITION p2 FOR VALUES FROM (5) TO (20); COMMIT}), '20 20|0|0', 'a bound that is moved');
is(after(q{ALTER TABLE s DETACH PARTITION p2; ALTER TABLE p2 DROP v, ADD v text DEFAULT 'new'; ALTER TABLE s ATTACH PARTITION p2 FOR VALUES FROM (5) TO (20)}),
	'20 20|0|0', 'a column that is replaced while its partition is detached');
is(after('VACUUM (FULL, FREEZE) pg_inherits; DELETE FROM s WHERE id = 0'), '1 19|0|0', 'partitions that stay need no copy');

# ---- columns that are left out

my $users = q{(id int PRIMARY KEY, pw text); INSERT INTO s VALUES (1, 'secret')};
my $narrow = q{(id int) SERVER lake OPTIONS (primary_key 'id')};
my $replace = 'BEGIN; ALTER TABLE s ADD pw2 text; UPDATE s SET pw2 = pw; ALTER TABLE s DROP pw; ALTER TABLE s RENAME pw2 TO pw; COMMIT';

mirrored($users, $narrow);
is(rows_after($replace), 1, 'a column that is replaced stays out');
mirrored($users, $narrow);
is(rows_after('ALTER TABLE s DROP pw') . sql(q{SELECT FROM bifang.reload_mirror('m')}) . rows_after(q{ALTER TABLE s ADD pw text DEFAULT 'secret'}), 11,
	'also if it comes back after an ingest and a reload');
is(rows_after('ALTER FOREIGN TABLE m ADD pw text') . q{ } . rows_after('ALTER TABLE s ADD n int DEFAULT 2'), '1|secret 1|secret|2', 'until the mirror gets it');
is(rows_after('ALTER FOREIGN TABLE m DROP n; ALTER TABLE s DROP n') . q{ } . rows_after('ALTER TABLE s ADD k int DEFAULT 3'), '1|secret 1|secret|3',
	'a column that both tables drop is not left out');
is(rows_after("ALTER FOREIGN TABLE m DROP pw; $replace"), '1|3', 'but one that only the mirror has given up');
mirrored($users, $narrow);
is(rows_after("UPDATE bifang.mirror SET left_out = DEFAULT, shape = DEFAULT; $replace"), 1, 'a row from a dump of 0.3 has the choice too');

# ---- generated columns

mirrored('(v int); INSERT INTO s VALUES (1)', '(v int, twice int GENERATED ALWAYS AS (v * 2) STORED) SERVER lake');
is(rows_after('INSERT INTO s VALUES (2)'), "1|2\n2|4", 'a mirror without a key computes its generated columns');

SKIP:
{
	skip 'virtual generated columns need PostgreSQL 18', 2 if $node->pg_version < 18;
	my $source = '(id int PRIMARY KEY, vg int GENERATED ALWAYS AS (id + 1)); INSERT INTO s VALUES (1)';

	mirrored($source, q{(id int, vg int) SERVER lake OPTIONS (primary_key 'id')});
	like((outcome($node, q{SELECT bifang.reload_mirror('m'); TABLE m}))[2], qr/ERROR: .*column "vg" has no source/si, 'a query of a virtual column fails');
	mirrored($source, q{(id int, vg int GENERATED ALWAYS AS (id + 1) STORED) SERVER lake OPTIONS (primary_key 'id')});
	is(join(q{}, outcome($node, q{SELECT FROM bifang.reload_mirror('m'); TABLE m})), '01|2', 'a stored one in the mirror has its values');
}

$session->quit;
done_testing();

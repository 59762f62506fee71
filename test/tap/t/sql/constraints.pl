# Constraints hold for lake tables as for heap tables: partition bounds, domains, and keys in SERIALIZABLE.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Peer;

my $node = new_lake('constraints', fsync => 'off', client_min_messages => 'warning');
my ($session, $other) = map { open_session($node) } 1, 2;
sub sql { my ($sql) = @_; return said($session, $sql); }

# ---- partition bounds, which a session caches when it inserts into a partition directly

sql(q{DROP TABLE p; CREATE TABLE p (a int, b text) PARTITION BY LIST (b); CREATE TABLE rest PARTITION OF p DEFAULT PARTITION BY LIST (a);
	CREATE TABLE leaf PARTITION OF rest FOR VALUES IN (5) USING bifang; INSERT INTO leaf VALUES (5, 'y'); CREATE TABLE p_y (LIKE p)});
for my $adding (q{ALTER TABLE p ATTACH PARTITION p_y FOR VALUES IN ('y')}, q{CREATE TABLE heap_y PARTITION OF p FOR VALUES IN ('y')},
	q{CREATE TABLE lake_y PARTITION OF p FOR VALUES IN ('y') USING bifang})
{
	like(sql("BEGIN; INSERT INTO leaf VALUES (5, 'x'); $adding; ROLLBACK"), qr/^23514/x, "a lake leaf of the default partition has the row: $adding");
}
like(said($other, q{INSERT INTO leaf VALUES (5, 'x')}) . sql(q{CREATE TABLE p_z PARTITION OF p FOR VALUES IN ('z')}) . said($other, q{INSERT INTO leaf VALUES (5, 'z')}),
	qr/^23514/x, 'other sessions learn the narrower bounds');
like(sql(q{CREATE TABLE q (a int, b text) PARTITION BY LIST (b); CREATE TABLE q_rest PARTITION OF q DEFAULT PARTITION BY LIST (a);
	CREATE TABLE q_low PARTITION OF q_rest FOR VALUES IN (1, 2) PARTITION BY LIST (a); CREATE TABLE q_1 PARTITION OF q_low FOR VALUES IN (1); INSERT INTO q_1 VALUES (1, 'x');
	CREATE TABLE q_y PARTITION OF q FOR VALUES IN ('y'); CREATE TABLE q_2 USING bifang AS SELECT 2 AS a, 'y' AS b; ALTER TABLE q_low ATTACH PARTITION q_2 FOR VALUES IN (2)}),
	qr/^23514/x, "a new lake partition is checked against its ancestors' present bounds");
like(sql(q{CREATE TABLE m (a int) PARTITION BY LIST (a); CREATE TABLE m_1 USING bifang AS SELECT 2 AS a;
	BEGIN; ALTER TABLE m_1 ADD CONSTRAINT bifang_move_bounds CHECK (true); ALTER TABLE m ATTACH PARTITION m_1 FOR VALUES IN (1); ROLLBACK}),
	qr/^23514/x, 'also if it has a constraint with the name that a move uses');

# ---- domains

sql(q{CREATE ROLE typist; GRANT CREATE ON SCHEMA public TO typist; SET ROLE typist; CREATE DOMAIN amount AS int; CREATE DOMAIN fee AS amount CHECK (VALUE < 100);
	RESET ROLE; CREATE TABLE fees (id int, a fee) USING bifang; INSERT INTO fees VALUES (1, -1), (2, NULL);
	SELECT bifang.flush('fees')});
like(sql('SET ROLE typist; ALTER DOMAIN amount ADD CHECK (VALUE > 0); ALTER DOMAIN amount SET NOT NULL; RESET ROLE'),
	qr/\A23514.*\n23502/x, 'ALTER DOMAIN checks the rows of lake tables');
is(sql('SET ROLE typist; ALTER DOMAIN amount ADD CHECK (VALUE > -5); RESET ROLE; ALTER DOMAIN amount ADD CONSTRAINT positive CHECK (VALUE > 0) NOT VALID; SELECT sum(a) FROM fees'),
	-1, 'a row that violates a NOT VALID constraint is read');
like(sql('INSERT INTO fees VALUES (3, -2); ALTER DOMAIN amount VALIDATE CONSTRAINT positive'), qr/\A23514.*\n23514/x, 'but not written or validated');
is(sql('UPDATE fees SET a = 1 WHERE a < 0; ALTER DOMAIN amount VALIDATE CONSTRAINT positive; SELECT sum(a) FROM fees'), 1, 'until it is repaired');
like(sql(q{ALTER DOMAIN fee ADD CHECK (VALUE > 9) NOT VALID; CREATE FOREIGN TABLE plain (id int, a int) SERVER lake OPTIONS (table 'fees');}
	. hand_over('fees', 'plain') . 'INSERT INTO plain VALUES (4, 100);' . hand_over('plain', 'fees') . 'TABLE fees'),
	qr/^23514.*fee_check"/x, 'valid constraints beside it are still checked');

# ---- a key that another SERIALIZABLE transaction takes first

sql('CREATE TABLE k (id int PRIMARY KEY) USING bifang');
my $id = 0;
for my $case ([ 'SELECT FROM k', 1, '40001', 'after a read' ], [ 'SELECT FROM k', 70_000, '40001', 'in a direct load' ], [ 'SELECT', 1, '23505', 'without a read' ])
{
	my ($read, $rows, $state, $name) = @{$case};

	$id++;
	said($_, "BEGIN ISOLATION LEVEL SERIALIZABLE; $read WHERE random() > 2") for $session, $other;
	said($other, "INSERT INTO k VALUES ($id); COMMIT");
	like(sql("INSERT INTO k SELECT generate_series($id, $id + $rows - 1); ROLLBACK"), qr/^$state/x, "$state $name");
}
like(sql('BEGIN ISOLATION LEVEL SERIALIZABLE; SELECT FROM k WHERE id = 0; INSERT INTO k VALUES (1); ROLLBACK'), qr/^23505/x, '23505 for a row that the snapshot shows');

$_->quit for $session, $other;
done_testing();

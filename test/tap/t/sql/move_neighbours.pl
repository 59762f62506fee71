# What a move of a partition does to others: statements with older snapshots, values that only the lake has, publications and triggers.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Peer qw(open_session said);

my $node = new_lake('neighbours', fsync => 'off', client_min_messages => 'error');
my ($mover, $reader) = map { open_session($node) } 1, 2;

sub sql { my ($sql) = @_; return join q{}, (outcome($node, "\\set VERBOSITY verbose\n$sql"))[ 1, 2 ]; }

is(sql(<<~'SQL'), q{}, 'a partition below two parents');
	CREATE TYPE place AS (city text);
	CREATE TABLE top (id int, a place) PARTITION BY RANGE (id);
	CREATE TABLE middle PARTITION OF top DEFAULT PARTITION BY RANGE (id);
	CREATE TABLE leaf PARTITION OF middle DEFAULT;
	CREATE INDEX ON middle (id);
	INSERT INTO top SELECT generate_series(1, 1000);
	CREATE MATERIALIZED VIEW total AS SELECT count(*) FROM top;
	CREATE FUNCTION nothing() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END';
	SQL
my $to_lake = q{SELECT FROM bifang.move_to_lake('leaf', 'lake')};
my $to_heap = q{SELECT FROM bifang.move_to_heap('leaf')};

# What a statement gives that has waited for the move.
sub after_waiting
{
	my ($move, $statement) = @_;

	said($mover, "BEGIN; $move");
	my $run = start_script($node, "\\set VERBOSITY sqlstate\n$statement");
	$node->poll_query_until('postgres', q{SELECT count(*) > 0 FROM pg_locks WHERE NOT granted}) or die "nothing waits\n";
	said($mover, 'COMMIT');
	return join q{}, finish_script($run);
}

for my $statement ("REFRESH MATERIALIZED VIEW total;\nTABLE total", 'COPY (SELECT count(*) FROM middle) TO STDOUT')
{
	like(after_waiting($to_lake, $statement), qr/ERROR:\s+40001/x, 'a statement that waited for move_to_lake is told to try again');
	is(after_waiting($to_heap, $statement), "1000\n", 'one that waited for move_to_heap sees the rows');
}
sql(q{CREATE TABLE one (id int) USING bifang; CREATE TABLE other (id int) USING bifang; INSERT INTO one VALUES (1); INSERT INTO other VALUES (2)});
for my $change ('ALTER TABLE one RENAME TO third; ALTER TABLE other RENAME TO one', 'DROP TABLE one; CREATE TABLE one (id int) USING bifang')
{
	like(after_waiting($change, 'COPY (TABLE one) TO STDOUT'), qr/ERROR:\s+40001/x, "nor does one read the table that had the name before: $change");
}
said($reader, 'BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1');
sql($to_lake);
like(said($reader, "SAVEPOINT s; $_; ROLLBACK TO s"), qr/^40001/x, "an older transaction is told so too: $_") for 'TABLE top', 'INSERT INTO top VALUES (0)';
sql($to_heap);
is(said($reader, 'SET LOCAL enable_seqscan = off; SELECT count(*) FROM top WHERE id > 0; COMMIT'), 1000, 'and finds the rows on the heap, also by an index');

sql($to_lake);
like(sql(qq{BEGIN; ALTER FOREIGN TABLE leaf OPTIONS (ADD $_); $to_heap}), qr/2BP01.*replaced[ ]values/sx, "$_ is refused")
  for q{out_of_range 'null'}, q{invalid_text 'replace'};
like(sql(<<~'SQL'), qr/2BP01.*lacks[ ]members/sx, 'a member that only the lake table has is not dropped');
	BEGIN;
	CREATE TYPE wider AS (city text, zip int);
	CREATE FOREIGN TABLE theirs (id int, a wider) SERVER lake;
	INSERT INTO theirs VALUES (-1, ('y', 7));
	DROP FOREIGN TABLE theirs;
	CREATE FOREIGN TABLE narrow PARTITION OF top FOR VALUES FROM (-9) TO (0) SERVER lake OPTIONS ("table" 'theirs');
	SELECT bifang.move_to_heap('narrow');
	SQL
sql($to_heap);

is(sql(qq{BEGIN; ALTER TABLE leaf REPLICA IDENTITY FULL; $to_lake; $to_heap; CREATE PUBLICATION changes FOR TABLE top;
	UPDATE top SET id = 0 WHERE id = 1 RETURNING id}), 0, 'a partition keeps its replica identity, for a later publication');
is(sql(q{BEGIN; SELECT FROM bifang.move_to_lake('leaf', 'lake', '{"table": "orders"}'); SELECT table_name FROM bifang.tables WHERE foreign_table = 'leaf'::regclass;}
	  . qq{$to_heap; SELECT count(*) FROM bifang.tables WHERE table_name = 'orders'}), "orders\n0", 'the lake table gets the name that was asked for');
is(sql("BEGIN; ALTER TABLE leaf ADD CONSTRAINT named PRIMARY KEY (id); $to_lake; $to_heap; SELECT conname FROM pg_constraint WHERE conrelid = 'leaf'::regclass AND contype = 'p'"),
	'named', 'a key keeps its name');
is(sql("BEGIN; ALTER TABLE leaf ADD PRIMARY KEY (id); $to_lake; ALTER TABLE leaf RENAME TO sheet; @{[ $to_heap =~ s/leaf/sheet/rx ]};
	SELECT conname FROM pg_constraint WHERE conrelid = 'sheet'::regclass AND contype = 'p'"), 'leaf_pkey', 'also if its table is renamed in the lake');
for my $case (
	[ 'CREATE TRIGGER g AFTER UPDATE ON top REFERENCING OLD TABLE AS o EXECUTE FUNCTION nothing()' => qr/transition[ ]tables,[ ]such[ ]as[ ]g[ ]on[ ]public.top/x ],
	[ 'CREATE CONSTRAINT TRIGGER g AFTER INSERT ON top DEFERRABLE FOR EACH ROW EXECUTE FUNCTION nothing()' => qr/below[ ]a[ ]constraint[ ]trigger/x ],
	[ 'ALTER TABLE leaf ADD PRIMARY KEY (id) DEFERRABLE' => qr/deferral[ ]of[ ]constraint/x ])
{
	like(sql("BEGIN; $case->[0]; $to_lake"), $case->[1], "refused after $case->[0]");
}

$_->quit for $mover, $reader;
done_testing();

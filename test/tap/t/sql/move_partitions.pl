# bifang.move_to_lake() and move_to_heap(): what a partition keeps, what is refused, and what happens beside a move.
use strict;
use warnings;
use PostgreSQL::Test::Cluster;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

my $dir = PostgreSQL::Test::Utils::tempdir();
my $node = new_lake('move', options => "warehouse '$dir'", deadlock_timeout => '300ms');

sub sql
{
	my ($statements) = @_;
	my (undef, $out, $err) = outcome($node, "SET client_min_messages = warning; $statements");

	return $out . $err;
}

is(sql(<<~'SQL'), '', 'a partitioned table');
	CREATE ROLE keeper;
	CREATE ROLE reader;
	CREATE ROLE stranger;
	GRANT CREATE ON SCHEMA public TO keeper;
	GRANT USAGE ON FOREIGN SERVER lake TO keeper;
	CREATE TABLE ev (gone int, id int NOT NULL, at timestamptz, took interval DEFAULT '-1 day -02:00', grid int[][], twice int GENERATED ALWAYS AS (id * 2) STORED,
		s text COLLATE "C", CONSTRAINT positive CHECK (id > 0)) PARTITION BY RANGE (at);
	ALTER TABLE ev DROP gone;
	CREATE INDEX ON ev (lower(s)) WHERE id > 5;
	CREATE TRIGGER same BEFORE UPDATE ON ev FOR EACH ROW EXECUTE FUNCTION suppress_redundant_updates_trigger();
	CREATE TABLE "Old one" PARTITION OF ev (PRIMARY KEY (id), CHECK (s <> 'no')) FOR VALUES FROM ('2025-01-02 00:00+00') TO ('2026-01-01 00:00+00');
	CREATE TABLE recent PARTITION OF ev FOR VALUES FROM ('2026-01-01 00:00+00') TO (MAXVALUE);
	CREATE TABLE rest PARTITION OF ev DEFAULT;
	INSERT INTO ev (id, at, grid, s) SELECT g, timestamptz '2025-01-01 00:00+00' + g * interval '12 hours', '{{1},{2}}', 's' || g FROM generate_series(1, 1000) g;
	ALTER TABLE ev ADD CONSTRAINT late CHECK (id <> 7) NOT VALID;
	ALTER TABLE "Old one" DISABLE TRIGGER same;
	ALTER TABLE ev OWNER TO keeper;
	ALTER TABLE "Old one" OWNER TO keeper;
	GRANT SELECT ON "Old one" TO reader WITH GRANT OPTION;
	GRANT UPDATE (s) ON "Old one" TO reader;
	SET ROLE reader;
	GRANT SELECT (id) ON "Old one" TO PUBLIC;
	RESET ROLE;
	COMMENT ON TABLE "Old one" IS 'last year';
	ALTER DEFAULT PRIVILEGES FOR ROLE CURRENT_USER, keeper GRANT ALL ON TABLES TO stranger;
	SQL

my $old = q{'"Old one"'};
my $state = <<~"SQL";
	SELECT md5(string_agg(ev::text || tableoid::regclass, ',' ORDER BY id)) FROM ev;
	SELECT relowner::regrole, relacl, pg_get_expr(relpartbound, oid), obj_description(oid) FROM pg_class WHERE oid = ${old}::regclass;
	SELECT attname, format_type(atttypid, atttypmod), attnotnull, attcollation, attgenerated, attacl, pg_get_expr(adbin, adrelid) FROM pg_attribute
		LEFT JOIN pg_attrdef ON (adrelid, adnum) = (attrelid, attnum) WHERE attrelid = ${old}::regclass AND attnum > 0 ORDER BY attnum;
	SELECT conname, pg_get_constraintdef(oid), coninhcount FROM pg_constraint WHERE conrelid = ${old}::regclass AND contype = 'c' AND conname !~ 'pkey' ORDER BY 1;
	SELECT tgname, tgenabled FROM pg_trigger WHERE tgrelid = ${old}::regclass;
	SELECT refobjid::regrole, deptype FROM pg_shdepend WHERE objid = ${old}::regclass ORDER BY 1, 2;
	SELECT count(*) FROM pg_class WHERE relname LIKE 'bifang\\_move%';
	SQL
my $kind = "SELECT relkind FROM pg_class WHERE oid = ${old}::regclass";
my $to_lake = "SELECT bifang.move_to_lake($old, 'lake')";
my $to_heap = "SELECT bifang.move_to_heap($old)";
my $odd = q{SET DateStyle = 'SQL, DMY'; SET TimeZone = 'Asia/Kolkata'; SET IntervalStyle = sql_standard; SET bifang.create_on_ddl = off;};
my $before = sql($state);

unlike($before, qr/ERROR/, 'its state can be described');
is(sql("BEGIN; $to_lake; ROLLBACK; $kind; $state"), "728\nr\n$before", 'a rollback leaves everything as it was');
is(sql("$odd $to_lake; $kind"), "728\nf", 'a partition moves into the lake');
is(sql($state), $before, 'with its rows, bounds, columns, constraints, owner and privileges');
is(sql(q{SELECT count(*) FROM bifang.tables WHERE table_name = 'Old one'}), 1, 'the lake table has its name');
like(sql(q{INSERT INTO ev (id, at) VALUES (8, '2025-06-01')}), qr/duplicate key/, 'and its primary key');
is(sql("BEGIN; $to_heap; ROLLBACK; $kind; $state"), "728\nf\n$before", 'a rollback of the way back');
is(sql("SET ROLE keeper; $odd SET bifang.as_of_timestamp = '2020-01-01'; $to_heap; $kind"), "728\nr", 'its owner moves it back');
is(sql($state), $before, 'as it was');
is(sql("SELECT string_agg(indexrelid::regclass::text, ' ' ORDER BY indisprimary) FROM pg_index WHERE indrelid = ${old}::regclass"),
	'"Old one_idx" "Old one_pkey"', 'with its key and the indexes of the parent');
is(sql(q{SELECT count(*) FROM bifang.tables WHERE table_name LIKE 'Old one%'}), 0, 'and the lake table is gone');
is(sql(q{SELECT bifang.move_to_lake('rest', 'lake'); SELECT bifang.move_to_heap('rest')}), "1\n1", 'the default partition moves');
is(sql(<<~'SQL'), "t\nt\n20", 'so does a hash partition below a list');
	CREATE TABLE h (k text, i int) PARTITION BY LIST (k);
	CREATE TABLE ha PARTITION OF h FOR VALUES IN ('a', NULL) PARTITION BY HASH (i);
	CREATE TABLE h0 PARTITION OF ha FOR VALUES WITH (MODULUS 2, REMAINDER 0);
	CREATE TABLE h1 PARTITION OF ha FOR VALUES WITH (MODULUS 2, REMAINDER 1);
	INSERT INTO h SELECT k, generate_series(1, 10) FROM unnest('{a,NULL}'::text[]) k;
	SELECT bifang.move_to_lake('h0', 'lake') > 0;
	SELECT bifang.move_to_lake('h1', 'lake', '{"partition_by": "k"}') > 0;
	SELECT count(*) FROM h;
	SQL

for my $case (
	[ 'ALTER TABLE ev ADD PRIMARY KEY (s, at)' => qr/HINT: .*add it to each partition/, 'ALTER TABLE "Old one" DROP CONSTRAINT "Old one_pkey";' ],
	[ 'CREATE TABLE r (id int PRIMARY KEY); ALTER TABLE ev ADD r int REFERENCES r' => qr/below a foreign key/ ],
	[ 'CREATE VIEW v AS TABLE "Old one"' => qr/would lose .*view public.v/ ],
	[ 'CREATE UNIQUE INDEX u ON "Old one" (s)' => qr/would lose unique index/ ],
	[ 'ALTER TABLE "Old one" ENABLE ROW LEVEL SECURITY' => qr/would lose row-level security/ ],
	[ 'CREATE TRIGGER own BEFORE UPDATE ON "Old one" FOR EACH ROW EXECUTE FUNCTION suppress_redundant_updates_trigger()' => qr/would lose trigger own/ ],
	[ 'ALTER TABLE ev DETACH PARTITION "Old one"' => qr/is not a partition/ ],
	[ 'SET TRANSACTION ISOLATION LEVEL REPEATABLE READ' => qr/READ COMMITTED/ ],
	[ 'SET ROLE stranger' => qr/must be owner/ ],
	[ 'SET ROLE keeper' => qr/permission denied for foreign server/, 'REVOKE USAGE ON FOREIGN SERVER lake FROM keeper;' ],
	[ 'REVOKE USAGE ON FOREIGN SERVER lake FROM keeper' => qr/role "keeper".*HINT: .*USAGE/s ],
	[ 'ALTER TABLE ev OWNER TO stranger' => qr/HINT: .*the same owner/ ],
	[ $to_lake => qr/not a permanent heap table/ ])
{
	like(sql('BEGIN;' . ($case->[2] // '') . "$case->[0]; $to_lake"), $case->[1], "refused after $case->[0]");
}
like(sql(q{SELECT bifang.move_to_lake(0, 'lake')}), qr/relation with OID 0 does not exist/, 'an OID of no table');
is(sql(<<~'SQL'), "1\n1\nt", "a superuser's move runs the owner's functions as the owner, and keeps none of their settings");
	SET ROLE keeper;
	CREATE FUNCTION mine(i int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS $$
		BEGIN ASSERT current_user = 'keeper'; PERFORM set_config('work_mem', '77kB', false); RETURN i; END $$;
	CREATE TABLE own (i int CHECK (mine(i) > mine(0)), d int DEFAULT mine(2), g int GENERATED ALWAYS AS (mine(i) + mine(3)) STORED) PARTITION BY LIST (mine(i));
	CREATE TABLE own1 PARTITION OF own FOR VALUES IN (1);
	CREATE INDEX ON own (mine(d));
	INSERT INTO own VALUES (1);
	RESET ROLE;
	RESET work_mem;
	SELECT bifang.move_to_lake('own1', 'lake');
	SELECT bifang.move_to_heap('own1');
	SELECT current_user = session_user AND current_setting('work_mem') <> '77kB';
	SQL
like(sql($to_heap), qr/is not a lake table/, 'a heap table does not move to the heap');
# Runs a statement through another foreign table of h0's lake table, as an engine would.
sub beside
{
	my ($sql) = @_;
	return q{BEGIN; CREATE FOREIGN TABLE side () SERVER lake OPTIONS (table 'h0');} . hand_over('h0', 'side') . "$sql; DROP FOREIGN TABLE side; ALTER TABLE h0 SET (managed = 'true', read_only = 'false');";
}
like(sql(beside(q{INSERT INTO side VALUES ('b', 1)}) . q{
	SELECT bifang.move_to_heap('h0')}), qr/violates partition constraint/, 'a row outside the bounds is not attached');
like(sql(beside('ALTER TABLE side ADD extra text') . q{
	SELECT bifang.move_to_heap('h0')}), qr/lacks column "extra" of the lake table/, 'a column that only the lake table has is not dropped');
my $upserts = qq{SELECT bifang.move_to_lake($old, 'lake', '{"primary_key": "s", "on_conflict": "update"}')};
like(sql(qq{BEGIN; UPDATE ev SET s = 's21' WHERE id = 20; $upserts}), qr/duplicate key/, 'on_conflict drops no row of a move');
is(sql(qq{BEGIN; $upserts; INSERT INTO "Old one" (id, at, s) VALUES (5000, '2025-06-01', 's21'); SELECT id FROM ev WHERE s = 's21'}), "728\n5000", 'but applies afterwards');

sub wait_for_lock
{
	my ($query) = @_;

	$node->poll_query_until('postgres', "SELECT count(*) > 0 FROM pg_stat_activity WHERE wait_event_type = 'Lock' AND query LIKE '$query%'")
		or die "nothing waits in $query\n";
	return;
}

# A transaction that stays open, after its first statements, until the returned function is called.
my $gates = 0;

sub open_transaction
{
	my ($first, $then) = @_;
	my $gate = "$dir/gate" . ++$gates;
	my $run = start_script($node, "BEGIN; $first; SET application_name = 'gate$gates';\n\\! until test -e $gate; do sleep 0.02; done\n$then");

	$node->poll_query_until('postgres', "SELECT count(*) > 0 FROM pg_stat_activity WHERE application_name = 'gate$gates'") or die "$first hangs\n";
	return sub { append_to_file($gate, ''); return join '', finish_script($run) };
}

# The copy does not see the open transaction's change, and the move waits for it afterwards.
my $id = 10;
for my $change (q{INSERT INTO ev (id, at) VALUES (2000 + %d, '2025-06-01')}, q{UPDATE ev SET s = 'changed' WHERE id = %d}, 'DELETE FROM ev WHERE id = %d')
{
	for my $move ($to_lake, $to_heap)
	{
		my $end = open_transaction(sprintf($change, ++$id), 'SELECT md5(string_agg(x::text, $$,$$ ORDER BY id)) FROM "Old one" x; COMMIT');
		my $mover = start_script($node, $move);

		wait_for_lock('SELECT bifang.move');
		is(sql("SELECT count(*) > 0 FROM ev; INSERT INTO ev (id, at) VALUES (3000 + $id, '2026-06-01')"), 't', 'others read and write the parent');
		my $written = $end->();
		is((finish_script($mover))[1], '', $move);
		is(sql('SELECT md5(string_agg(x::text, $$,$$ ORDER BY id)) FROM "Old one" x') . "\n", $written, "beside $change");
	}
}

# A transaction that has read the parent keeps the move from its last lock, and then writes the partition.
my $end = open_transaction('SELECT FROM ev LIMIT 0', q{UPDATE ev SET s = 'last' WHERE id = 99; COMMIT});
my $mover = start_script($node, $to_lake);
wait_for_lock('SELECT bifang.move');
is($end->() . (finish_script($mover))[1], '', 'neither a writer nor the move ends in a deadlock');
is(sql("SELECT s FROM ev WHERE id = 99; $kind"), "last\nf", 'and the write is kept');

$before = sql($state);
$end = open_transaction("$to_heap; SELECT bifang.move_to_lake('recent', 'lake')", '');
crash($node);
$end->();
is(sql("$kind; SELECT relkind FROM pg_class WHERE relname = 'recent'; $state"), "f\nr\n$before", 'a crash leaves everything as it was');

is(sql('ALTER TABLE ev ADD flag boolean NOT NULL DEFAULT false; SELECT bool_or(flag), count(*) = count(flag) FROM ev'), 'f|t', 'the parent takes a new column with a default');
is(sql("SELECT count(*) FROM ($to_heap) x; SELECT bool_or(flag) FROM ev"), "1\nf", 'which moves back too');

SKIP:
{
	if (!sql(q{SELECT 1 FROM pg_available_extensions WHERE name = 'pg_partman'}))
	{
		diag('SKIPPED: pg_partman is not tested, because it is not installed');
		skip('pg_partman is not installed', 1);
	}
	my ($page) = slurp_file("$ENV{TESTDIR}/docs/converting.md") =~ /^## With pg_partman$(.*)/ms;
	my $examples = join '', $page =~ /^```pgsql\n(.*?)^```$/msg;
	my $kinds = q{SELECT count(*) FILTER (WHERE relkind = 'f') > 0, count(*) FILTER (WHERE relkind = 'r') FROM pg_inherits, pg_class
		WHERE inhparent = 'hits'::regclass AND oid = inhrelid};

	# Version 5 has no argument for the kind of partitioning.
	$examples =~ s/p_interval => '1 month'/p_type => 'native', p_interval => 'monthly'/
		if sql(q{SELECT 1 FROM pg_available_extensions WHERE name = 'pg_partman' AND default_version LIKE '4.%'});
	unlike(sql($examples), qr/ERROR|WARNING/, "the manual's steps with pg_partman");
	my ($has_moved, $on_heap) = split /\|/, sql($kinds);
	is($has_moved, 't', 'move the old partitions');
	is(sql(qq{UPDATE partman.part_config SET premake = premake + 2; CALL partman.run_maintenance_proc(); $kinds}), 't|' . ($on_heap + 2),
		'pg_partman goes on making partitions');
	is(sql(qq{SELECT count(*) FROM hits; UPDATE partman.part_config SET retention = '2 months', retention_keep_table = true;
		CALL partman.run_maintenance_proc(); SELECT count(*) < 120 FROM hits}), "120\nt", 'and detaches old ones');
}

done_testing();

# A DELETE drops the files that it covers, and other large changes are bitmaps. All of it equals a heap.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

my $node = new_lake('large_deletes', fsync => 'off', timezone => 'UTC');

sub sql { my ($sql) = @_; return $node->safe_psql('postgres', $sql); }
sub digest { my ($t) = @_; return "SELECT count(*), sum(hashtext(r::text)) FROM $t r"; }
sub becomes { my ($sql) = @_; return $node->poll_query_until('postgres', $sql) || BAIL_OUT("never true: $sql"); }

my $off = 'SET bifang.enable_file_deletes = off; SET bifang.enable_delete_bitmaps = off;';
my $records = 'SELECT count(*) FROM bifang.deleted';
my $pending = q{FROM bifang.change c JOIN bifang.deleted USING (change_id) WHERE sequence_number = 0};

# Six days of 500 rows. The second has a NULL, the third a NaN, and texts differ only beyond what bounds keep.
sql(q{CREATE TABLE h AS SELECT g AS id, timestamptz '2026-01-01' + g * interval '1 day' / 500 AS ts,
		CASE g WHEN 700 THEN NULL WHEN 1200 THEN 'NaN' ELSE g::float8 END AS x, (repeat('a', 200) || g + 1000) COLLATE "C" AS s, g / 500 AS k
		FROM generate_series(0, 2999) g;
	CREATE FOREIGN TABLE e (id int, ts timestamptz, x float8, s text COLLATE "C", k int) SERVER lake OPTIONS (partition_by 'day(ts)', primary_key 'id, ts');
	CREATE FOREIGN TABLE e_changes (id int, change text OPTIONS (meta 'change')) SERVER lake OPTIONS (table 'e');
	INSERT INTO e TABLE h; SELECT bifang.flush('e');
	DELETE FROM e WHERE id % 1000 = 5; DELETE FROM h WHERE id % 1000 = 5; SELECT bifang.flush('e');
	DELETE FROM e WHERE id = 6; DELETE FROM h WHERE id = 6;
	INSERT INTO e VALUES (-1, '2026-01-01 12:00', 1, 'a', 0); INSERT INTO h VALUES (-1, '2026-01-01 12:00', 1, 'a', 0);
	CREATE VIEW ve WITH (security_barrier) AS SELECT * FROM e WHERE id % 2 = 0; CREATE VIEW vh AS SELECT * FROM h WHERE id % 2 = 0;
	CREATE FUNCTION fires() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
		PERFORM set_config('test.sum', (current_setting('test.sum')::int + OLD.id)::text, true);
		RETURN CASE WHEN OLD.id % 3 > 0 THEN OLD END; END $$;
	CREATE FUNCTION rows_of(t regclass) RETURNS int LANGUAGE plpgsql AS $$ DECLARE n int; BEGIN
		EXECUTE 'SELECT count(*) FROM ' || t INTO n; RETURN n; END $$;
	CREATE FUNCTION counts_rows() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN NEW.n = rows_of(TG_ARGV[0]); RETURN NEW; END $$});

# The statement is rolled back. `files` are taken whole, and there are at most `most` new records.
sub like_heap
{
	my ($statement, $files, $most) = @_;
	my $run = sub {
		my ($t, $settings) = @_;
		my $text = $statement =~ s/@/$t/gr;

		return sql(qq{$settings BEGIN; SET test.sum = 0; SELECT count(*) AS before FROM bifang.deleted \\gset\n$text;\n\\echo :ROW_COUNT
			SHOW test.sum; ${\ digest($t)}; SELECT count(*) FROM $t WHERE id = 10 AND ts = '2026-01-01 00:28:48';
			SELECT count(*) FILTER (WHERE row_number = -1), count(*) - :before FROM bifang.deleted; ROLLBACK}) =~ /\A(.*)\n(\d+)[|](\d+)\z/s;
	};
	my ($expected) = $run->('h', q{});
	my @on = $run->('e', q{});

	is("$on[0], $on[1] files", "$expected, $files files", $statement);
	cmp_ok($on[2], '<=', $most, 'in few records');
	return $expected, $run;
}

# The trigger keeps every third row, and then fires again for its next match.
my $before = 'CREATE TRIGGER f BEFORE UPDATE OR DELETE ON @ FOR EACH ROW EXECUTE FUNCTION fires()';
my $twice = 'USING generate_series(1000, 1079) g WHERE id = g / 2';

like_heap(@$_) for
	[ q{DELETE FROM @ WHERE ts < '2026-01-04'}, 3, 4 ],
	[ q{DELETE FROM @}, 6, 7 ],
	[ q{DELETE FROM @ WHERE ts <= '2026-01-02'}, 1, 3 ],
	[ q{DELETE FROM @ WHERE id < 499}, 0, 24 ],
	[ q{DELETE FROM @ WHERE ts < now() - (now() - '2026-01-03')}, 2, 3 ],
	[ q{SET plan_cache_mode = force_generic_plan; PREPARE d AS DELETE FROM @ WHERE k < $1 AND $2; EXECUTE d(3, false); EXECUTE d(NULL, true); EXECUTE d(2, true)}, 2, 3 ],
	[ q{DELETE FROM @ WHERE x < 5000}, 4, 28 ],
	[ q{DELETE FROM @ WHERE x < 5000 OR x IS NULL}, 4, 28 ],
	[ q{DELETE FROM @ WHERE k IN (1, 4)}, 2, 2 ],
	[ q{DELETE FROM @ WHERE k <> ALL ('{1,NULL}')}, 0, 0 ],
	[ q{DELETE FROM @ WHERE k = 9 OR id = ANY ('{1,NULL}')}, 0, 1 ],
	[ q{DELETE FROM @ WHERE (k, id) < (1, 600)}, 0, 26 ],
	[ q{DELETE FROM @ WHERE s < repeat('a', 200) || '1250'}, 0, 24 ],
	[ q{DELETE FROM @ WHERE k < 4 AND id % 7 = 0}, 0, 32 ],
	[ q{DELETE FROM v@ WHERE k < 2}, 0, 32 ],
	[ q{WITH d AS (DELETE FROM @ WHERE k < 3 RETURNING *) SELECT count(*), sum(hashtext(d::text)) FROM d}, 3, 4 ],
	[ q{WITH d AS (DELETE FROM @ WHERE k < 3) SELECT count(*) FROM @}, 3, 4 ],
	[ q{CREATE TRIGGER f AFTER DELETE ON @ FOR EACH ROW EXECUTE FUNCTION fires(); DELETE FROM @ WHERE k < 3}, 3, 4 ],
	[ q{CREATE TRIGGER f BEFORE DELETE ON @ FOR EACH ROW EXECUTE FUNCTION fires(); DELETE FROM @ WHERE k = 1}, 0, 333 ],
	[ q{WITH d AS (DELETE FROM @ WHERE id BETWEEN 500 AND 540 RETURNING rows_of('@') n) SELECT sum(n) FROM d}, 0, 41 ],
	[ q{WITH u AS (UPDATE @ SET x = 0 WHERE id BETWEEN 500 AND 540 RETURNING id) SELECT sum(rows_of('@')) FROM u}, 0, 41 ],
	[ q{CREATE TABLE counts (n int); CREATE TRIGGER f BEFORE INSERT ON counts FOR EACH ROW EXECUTE FUNCTION counts_rows('@');
		WITH u AS (UPDATE @ SET x = 0 WHERE id BETWEEN 500 AND 540 RETURNING id) INSERT INTO counts TABLE u; SELECT sum(n) FROM counts}, 0, 41 ],
	[ q{CREATE TABLE counts (n int); WITH d AS (DELETE FROM @ WHERE k < 3 RETURNING id) INSERT INTO counts TABLE d}, 3, 4 ],
	[ q{CREATE TABLE counts (n int); CREATE TABLE empty (n int) PARTITION BY LIST (n); CREATE TABLE empty1 PARTITION OF empty DEFAULT;
		CREATE FUNCTION notes_rows() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO counts VALUES (rows_of(TG_ARGV[0])); RETURN NULL; END';
		CREATE TRIGGER f BEFORE DELETE ON empty EXECUTE FUNCTION notes_rows('@');
		WITH u AS (UPDATE @ SET x = 0 WHERE id BETWEEN 500 AND 540 RETURNING id), d AS (DELETE FROM empty) SELECT FROM u LIMIT 20; TABLE counts}, 0, 41 ],
	[ q{CREATE TRIGGER f AFTER DELETE ON @ FOR EACH ROW WHEN (rows_of('@') > 2970) EXECUTE FUNCTION fires(); DELETE FROM @ WHERE id BETWEEN 500 AND 540}, 0, 41 ],
	[ q{CREATE DOMAIN early AS int CHECK (VALUE > 525 OR rows_of('@') > 2970); CREATE TABLE ids (id int, again early GENERATED ALWAYS AS (id) STORED);
		WITH d AS (DELETE FROM @ WHERE id BETWEEN 500 AND 540 RETURNING id) INSERT INTO ids TABLE d}, 0, 41 ],
	[ q{CREATE FUNCTION same(n int DEFAULT rows_of('@')) RETURNS int IMMUTABLE RETURN n;
		WITH d AS (DELETE FROM @ WHERE id BETWEEN 500 AND 540 RETURNING id) SELECT sum(same()) FROM d}, 0, 41 ],
	[ q{WITH d AS (DELETE FROM @ WHERE k < 3) INSERT INTO @ VALUES (-2, '2026-01-01')}, 3, 4 ],
	[ q{WITH u AS (UPDATE @ SET x = 0 WHERE k IN (2, 3)) DELETE FROM @ WHERE k < 3}, 3, 30 ],
	[ q{WITH d AS (DELETE FROM @ WHERE k < 3) UPDATE @ SET x = 0 WHERE k IN (2, 3)}, 2, 50 ],
	[ q{ALTER TABLE @ ADD CHECK (x <> -7 OR rows_of('@') > 2990); UPDATE @ SET x = -7 WHERE id BETWEEN 500 AND 540}, 0, 41 ],
	[ q{DELETE FROM @ USING generate_series(0, 3999) g WHERE id = g / 2 AND k < 3}, 0, 40 ],
	[ qq{$before; DELETE FROM @ $twice}, 0, 27 ],
	[ qq{$before; UPDATE @ SET x = 0 ${\ ($twice =~ s/USING/FROM/r)}}, 0, 27 ],
	[ qq{$before; DELETE FROM @ $twice AND rows_of('\@') > 0}, 0, 27 ],
	[ qq{$off $before; DELETE FROM @ $twice}, 0, 27 ],
	[ qq{CREATE FUNCTION late() RETURNS void LANGUAGE sql AS \$\$ $before; UPDATE @ SET x = 0 ${\ ($twice =~ s/USING/FROM/r)} AND rows_of('\@') > 0 \$\$; SELECT late()}, 0, 27 ],
	[ qq{$before; WITH d AS (DELETE FROM @ $twice RETURNING id) DELETE FROM @ WHERE id IN (SELECT id + 5 FROM d)}, 0, 34 ],
	[ q{SAVEPOINT s; DELETE FROM @ WHERE k < 2; ROLLBACK TO s; DELETE FROM @ WHERE id % 2 = 0; DELETE FROM @ WHERE k = 3}, 1, 40 ],
	[ q{DELETE FROM @ WHERE k = 0; INSERT INTO @ VALUES (10, '2026-01-01 00:28:48'); DELETE FROM @ WHERE k = 1; TRUNCATE @}, 2, 3 ],
	[ q{UPDATE @ SET x = -x WHERE id % 3 > 0}, 0, 40 ];
my ($expected, $run) = like_heap(q{DELETE FROM @ WHERE ts < '2026-01-02 12:00'}, 1, 24);
is(join(q{ }, $run->('e', $off)), "$expected 0 749", 'switched off, each row has a record');

# plpy.execute() and spi_exec_query() can limit the rows of a statement. PL/pgSQL cannot, so a function in C does.
SKIP:
{
	my $dir = PostgreSQL::Test::Utils::tempdir();

	skip 'needs a C compiler', 4 if !grep { -x "$_/cc" } split /:/x, $ENV{PATH};
	append_to_file("$dir/limited.c", <<~'C');
		#include "postgres.h"
		#include "executor/spi.h"
		#include "utils/builtins.h"
		PG_MODULE_MAGIC;
		PG_FUNCTION_INFO_V1(run_limited);
		Datum run_limited(PG_FUNCTION_ARGS)
		{
			SPI_connect();
			SPI_execute(text_to_cstring(PG_GETARG_TEXT_PP(0)), false, PG_GETARG_INT32(1));
			SPI_finish();
			PG_RETURN_VOID();
		}
		C
	system_or_bail('cc', '-shared', '-fPIC', split(q{ }, $ENV{BIFANG_SERVER_CPPFLAGS}), '-o', "$dir/limited.so", "$dir/limited.c");
	sql("CREATE FUNCTION run_limited(text, int) RETURNS void LANGUAGE C AS '$dir/limited.so'");
	like_heap("SELECT run_limited('$_ WHERE k = 1 RETURNING id', 100)", 0, 100) for 'UPDATE @ SET x = 0', 'DELETE FROM @';
}

my $plan = sql(q{BEGIN; EXPLAIN ANALYZE DELETE FROM e WHERE k IN (2, 3); ROLLBACK});
like($plan, qr/Foreign Scan.*actual .*rows=0[ .].*Files Deleted Whole: 2/s, 'whole files are not read');

sql(q{CREATE TABLE parent (id int, k int) PARTITION BY LIST (k); CREATE TABLE parent1 PARTITION OF parent FOR VALUES IN (1);
	CREATE FOREIGN TABLE parent0 PARTITION OF parent FOR VALUES IN (0) SERVER lake OPTIONS (partition_by 'truncate(100, id)');
	CREATE FOREIGN TABLE parent2 PARTITION OF parent FOR VALUES IN (2) SERVER lake OPTIONS (partition_by 'truncate(100, id)');
	INSERT INTO parent SELECT g, g % 3 FROM generate_series(0, 899) g; SELECT bifang.flush('parent')});
is(sql(qq{BEGIN; DELETE FROM parent WHERE id < 290;\n\\echo :ROW_COUNT\nUPDATE parent SET id = -id;\n\\echo :ROW_COUNT
	SELECT count(*), max(id), (SELECT count(*) $pending AND row_number = -1) FROM parent; ROLLBACK}), "290\n610\n610|-290|4", 'a partitioned table');
is(sql(qq{BEGIN; SET test.sum = 0; ${\ ($before =~ s/@/parent2/r)}; UPDATE parent SET id = id FROM generate_series(0, 599) g WHERE id = g / 2;
	SHOW test.sum; SELECT count(*) FROM parent; ROLLBACK}), "15050\n900", "a partition's trigger fires once for a row that a join finds twice");
is(sql(qq{BEGIN; SET test.sum = 0; ${\ ($before =~ s/@/parent$_/r)}; DELETE FROM parent USING generate_series(0, 299) g WHERE id = g;
	SHOW test.sum; SELECT count(*) FROM parent; ROLLBACK}), $_ ? "15050\n600" : "14850\n700", "only partition $_ has a trigger for DELETE") for 0, 2;

SKIP:
{
	skip 'postgres_fdw is not installed', 3 if !sql(q{SELECT count(*) FROM pg_available_extensions WHERE name = 'postgres_fdw'});
	sql(qq{CREATE EXTENSION postgres_fdw; CREATE SERVER self FOREIGN DATA WRAPPER postgres_fdw OPTIONS (host '${\ $node->host}', port '${\ $node->port}', dbname 'postgres');
		CREATE USER MAPPING FOR CURRENT_USER SERVER self; CREATE TABLE remote AS SELECT 100 AS id; CREATE TABLE mixed (id int) PARTITION BY RANGE (id);
		CREATE FOREIGN TABLE mixed0 PARTITION OF mixed FOR VALUES FROM (0) TO (100) SERVER lake; INSERT INTO mixed SELECT generate_series(1, 20);
		CREATE FOREIGN TABLE mixed1 PARTITION OF mixed DEFAULT SERVER self OPTIONS (table_name 'remote')});
	is(sql(q{BEGIN; WITH u AS (UPDATE mixed SET id = id RETURNING id) SELECT sum(id) FROM u; WITH d AS (DELETE FROM mixed RETURNING id) SELECT sum(id) FROM d; ROLLBACK}),
		"310\n310", "another wrapper's direct change is not read ahead");
	is(sql(qq{BEGIN; SET test.sum = 0; ${\ ($before =~ s/@/mixed0/r)}; WITH d AS (DELETE FROM mixed RETURNING id) SELECT sum(id) FROM d; ROLLBACK}), 247, 'also beside a trigger');
	is(sql(q{BEGIN; WITH d AS (DELETE FROM mixed WHERE random() < 2 RETURNING id) SELECT sum(id) FROM d; ROLLBACK}), 310, 'another wrapper deletes row by row');
}

like(($node->psql('postgres', qq{BEGIN; CREATE FUNCTION late() RETURNS void LANGUAGE sql AS '${\ ($before =~ s/@/e/r)}; DELETE FROM e WHERE id = 1';
	SET test.sum = 0; SELECT late()}))[2], $node->pg_version < 18 ? qr/newer than the plan/ : qr/\A\z/, 'a trigger that the plan does not know ends no session');

# The server refuses transition tables over foreign partitions when it meets the first row.
like(($node->psql('postgres', q{BEGIN; CREATE FUNCTION audit() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END';
	CREATE TRIGGER a AFTER DELETE ON parent REFERENCING OLD TABLE o EXECUTE FUNCTION audit(); DELETE FROM parent WHERE k = 0}))[2],
	qr/cannot collect transition tuples/, 'a transition table does not silently lack whole files');

# A second session. What it runs waits for the first, whose transaction then ends.
my $first = $node->background_psql('postgres');
$first->set_query_timer_restart;
sql(q{CREATE FOREIGN TABLE r (id int, n int) SERVER lake OPTIONS (partition_by 'truncate(100, id)', primary_key 'id'); CREATE TABLE hr (id int PRIMARY KEY, n int)});

sub race
{
	my ($name, $one, $end, $two) = @_;
	my @outcomes;

	for my $t (qw(r hr))
	{
		sql("DELETE FROM $t; INSERT INTO $t SELECT g, 0 FROM generate_series(0, 299) g; SELECT bifang.flush('r')");
		$first->query_safe('BEGIN;' . $one =~ s/@/$t/gr);
		my $second = start_script($node, "\\set VERBOSITY sqlstate\n" . ($two =~ s/@/$t/gr) . ";\n\\echo :ROW_COUNT\nCOMMIT");
		becomes(q{SELECT count(*) = 1 FROM pg_stat_activity WHERE wait_event = 'transactionid'});
		$first->query_safe($end);
		push @outcomes, join(q{}, finish_script($second), sql(digest($t))) =~ s/^psql:\S+//gmr;
	}
	return is($outcomes[0], $outcomes[1], $name);
}

my $repeatable = 'BEGIN ISOLATION LEVEL REPEATABLE READ;';
my ($whole, $bitmap) = ('DELETE FROM @ WHERE id < 200', 'DELETE FROM @ WHERE id % 2 = 0');
race('an UPDATE finds its file deleted', $whole, 'COMMIT', 'UPDATE @ SET n = 1 WHERE id > 150');
race('or back', $whole, 'ROLLBACK', 'UPDATE @ SET n = 1 WHERE id > 150');
race('or fails', $whole, 'COMMIT', $repeatable . $bitmap);
race('two take the same files', $whole, 'COMMIT', 'DELETE FROM @');
race('a key waits for its file', $whole, 'COMMIT', 'INSERT INTO @ VALUES (7, 7)');
race('and for its bitmap', $bitmap, 'ROLLBACK', 'INSERT INTO @ VALUES (250, 7)');
race('a row lock waits', $bitmap, 'COMMIT', 'SELECT count(*) FROM (SELECT FROM @ WHERE id > 90 FOR SHARE) l');
race('a DELETE follows an UPDATE', 'UPDATE @ SET id = id + 1000 * (id % 2) WHERE id IN (150, 151)', 'COMMIT', $whole);
race('or fails', 'UPDATE @ SET n = 1 WHERE id = 150', 'COMMIT', $repeatable . $whole);
race('and waits for a row lock', 'SELECT FROM @ WHERE id = 150 FOR SHARE', 'COMMIT', $whole);
race('bitmaps lead to new versions', 'UPDATE @ SET n = id WHERE id > 50 AND id % 3 > 0', 'COMMIT', 'UPDATE @ SET n = n * 2 + id');
race('also where rows came in another order',
	'SET LOCAL enable_hashjoin = off; SET LOCAL enable_nestloop = off; UPDATE @ SET n = g FROM generate_series(0, 299) g WHERE id * 7 % 300 = g',
	'COMMIT', 'UPDATE @ SET n = n * 2 + id');

sql(qq{CREATE FUNCTION n_of_$_(i int) RETURNS int LANGUAGE plpgsql AS 'BEGIN RETURN (SELECT n FROM $_ WHERE id = i); END';
	ALTER TABLE $_ ADD CONSTRAINT grows CHECK (n >= n_of_$_(id))}) for qw(r hr);
race('a CHECK finds the old row', 'UPDATE @ SET n = 5 WHERE id = 1', 'COMMIT', 'UPDATE @ SET n = 1 - id WHERE id IN (1, 2) AND n = 0');
race('also where that is a newer version', 'UPDATE @ SET n = 5 WHERE id = 1', 'COMMIT', 'UPDATE @ SET n = 7 - n WHERE id = 1');
race('a wait does not repeat the CHECK', 'UPDATE @ SET n = 5 WHERE id = 1', 'COMMIT', 'UPDATE @ SET n = n + 1 WHERE id = 1');
sql("ALTER TABLE $_ DROP CONSTRAINT grows") for qw(r hr);
like((outcome($node, q{BEGIN; CREATE ROLE writer; GRANT ALL ON parent TO writer; ALTER TABLE parent ENABLE ROW LEVEL SECURITY;
	CREATE FUNCTION is_new(i int) RETURNS bool SECURITY DEFINER LANGUAGE plpgsql AS 'BEGIN RETURN NOT EXISTS (SELECT FROM parent0 WHERE id = i); END';
	CREATE POLICY p ON parent USING (true) WITH CHECK (is_new(id)); SET ROLE writer; UPDATE parent SET k = 0 WHERE id = 3}))[2],
	qr/violates row-level security/, 'and so does a policy');

$first->query_safe(q{CREATE FUNCTION gone() RETURNS int RETURN 1});
$first->query_safe(q{BEGIN; LOCK hr; DROP FUNCTION gone});
my $parsed = start_script($node, q{WITH d AS (DELETE FROM r) SELECT gone(), (SELECT count(*) FROM hr)});
becomes(q{SELECT count(*) = 1 FROM pg_stat_activity WHERE wait_event = 'relation'});
$first->query_safe('COMMIT');
like((finish_script($parsed))[1], qr/cache lookup failed for function/, 'a function is dropped before its statement is planned');

# The server runs the plan again for each changed row of a heap partition, through the node of the batches.
$first->query_safe('BEGIN; UPDATE parent SET id = id + 3000 WHERE k = 1 AND id < 100');
my $beside = start_script($node, q{BEGIN; UPDATE parent SET (id, k) = (SELECT -id, k) FROM generate_series(0, 899) g WHERE g = id % 1500 AND id < 3050;
	SELECT count(*) FILTER (WHERE id <= 0), min(id), max(id) FROM parent; ROLLBACK});
becomes(q{SELECT count(*) = 1 FROM pg_stat_activity WHERE wait_event = 'transactionid'});
$first->query_safe('COMMIT');
is(join(q{}, finish_script($beside)) =~ s/\n//grx, '884|-3049|3097', 'heap partitions are rechecked beside lake partitions');
my @nodes = sql(q{SET plan_cache_mode = force_generic_plan; PREPARE p AS DELETE FROM parent WHERE id = 9999 RETURNING *; EXECUTE p; EXECUTE p;
	EXPLAIN (VERBOSE, COSTS off) EXECUTE p}) =~ /Row\ Batches/gx;
is(scalar @nodes, 1, 'a cached plan gets the node once');

$first->query_safe("$repeatable SELECT count(*) FROM r");
sql('DELETE FROM r WHERE id < 100');
is($first->query_safe('UPDATE r SET n = -1 WHERE id = 200; SELECT count(*) FROM r; COMMIT'), 300, 'an older snapshot keeps the file, and changes other rows');
$first->quit;

my $position = sql(q{SELECT bifang.position('e')});
my $feed = "SET bifang.changes_since = '$position'; SELECT change, count(*), sum(id) FROM e_changes GROUP BY 1 ORDER BY 1";
my $changes = sql(q{SELECT 'delete', count(*), sum(id) FROM h WHERE k < 3 OR id > 2900});
sql("DELETE FROM $_ WHERE id = 600; DELETE FROM $_ WHERE k < 3 OR id > 2900") for qw(e h);
is(sql($feed), $changes, 'the change feed has each row once');
crash($node);
sql(q{SELECT bifang.flush('e')});
is(sql($feed), $changes, 'also when it is published');
is(sql(q{SET bifang.ref = 'main';} . digest('e')), sql(digest('h')), 'main has the rest');
is(sql(q{SELECT count(*), sum(delete_files) FROM bifang.files('e')}), '3|2',
	'and delete files only for the two files that were cut');
is(sql(q{SELECT * FROM bifang.check('e')}), q{}, 'check finds nothing');
sql(q{SELECT bifang.expire(t, '0', 1) FROM unnest('{e,r}'::regclass[]) t, bifang.flush(t)});
cmp_ok(sql($records), '<', 30, 'expire removes the records');

# The join has the target in its table, and so gives the rows in the order of the other side.
sql(q{CREATE TABLE wide_h AS SELECT g AS id, 0 AS n FROM generate_series(1, 150000) g; CREATE FOREIGN TABLE wide (id int, n int) SERVER lake; INSERT INTO wide TABLE wide_h; SELECT bifang.flush('wide');
	CREATE TABLE scattered AS SELECT g % 100000 * 7919 % 150000 AS id, repeat('x', 50) AS pad FROM generate_series(1, 160000) g; ANALYZE scattered;
	CREATE FUNCTION note_memory() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
		PERFORM set_config('test.bytes', max(total_bytes)::text, true) FROM pg_backend_memory_contexts WHERE name = 'ExecutorState'; RETURN NULL; END $$;
	CREATE TRIGGER memory AFTER UPDATE OR DELETE ON wide EXECUTE FUNCTION note_memory()});
for my $change ('UPDATE TBL t SET n = n + length(pad) FROM scattered s WHERE s.id = t.id', 'DELETE FROM TBL t USING scattered s WHERE s.id = t.id AND pad > t.n::text')
{
	my $before = sql($records);
	my ($heap, $lake) = map { "BEGIN; SET LOCAL work_mem = '256kB';" . $change =~ s/TBL/$_/rx . "; SELECT :ROW_COUNT, * FROM (@{[ digest($_) ]}) d;" } qw(wide_h wide);

	is(sql("$lake SELECT ($records) - $before < 500, current_setting('test.bytes')::bigint < 3e6; ROLLBACK"), sql("$heap SELECT true, true; ROLLBACK"),
		$change =~ s/\ .*//rx . ' of scattered and repeated rows needs few records and little memory');
}
is(sql(qq{CREATE TABLE beside (id int, n int) PARTITION BY RANGE (id); ALTER TABLE beside ATTACH PARTITION wide DEFAULT;
	CREATE TABLE beside_heap PARTITION OF beside FOR VALUES FROM (-9000) TO (1); INSERT INTO beside_heap SELECT -g, 0 FROM generate_series(0, 999) g;
	SELECT ($records) AS before \\gset
	SET work_mem = '256kB'; UPDATE beside t SET n = n + 1 FROM (SELECT id - 999 AS id FROM scattered) s WHERE s.id = t.id;
	SELECT sum(n), ($records) - :before < 3000 FROM beside}), '100000|t', 'the same holds beside a heap partition');
done_testing();

# Three sessions make large and small changes of the same rows at random, beside the worker and through crashes.
# Each step changes the lake table and then its heap twin, so only the lake table orders the sessions. ROUNDS sets the number of crashes.
use strict;
use warnings;
use IPC::Run;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Mirrors qw(difference_query);

my $dir = PostgreSQL::Test::Utils::tempdir();
my $node = new_lake('random_large', fsync => 'off', jit => 'off', 'bifang.worker' => 'on', 'bifang.worker_naptime' => '1s',
	'bifang.worker_launch_interval' => '1s', deadlock_timeout => '50ms', log_statement => 'none', 'bifang.direct_load_rows' => 500,
	'bifang.thread_rows_min' => 0, options => "warehouse '$dir/lake', freshness '1'");

sub sql { my ($sql) = @_; return $node->safe_psql('postgres', $sql); }

# Keys up to 6000 always exist, so that an UPDATE finds the same rows in both tables.
sql(q{CREATE TABLE numbers USING bifang AS SELECT g AS id FROM generate_series(1, 9000) g;
	CREATE TABLE flat (id int PRIMARY KEY, v bigint) USING bifang;
	CREATE TABLE parts (id int PRIMARY KEY, v bigint) USING bifang WITH (partition_by = 'bucket(3, v)');
	CREATE TABLE copies (id int, v bigint) USING bifang;
	CREATE TABLE flat_twin (id int PRIMARY KEY, v bigint); CREATE TABLE parts_twin (id int PRIMARY KEY, v bigint); CREATE TABLE copies_twin (LIKE copies);
	CREATE TABLE steps (what int);
	CREATE FUNCTION step(t text, what int, x int) RETURNS void LANGUAGE plpgsql AS $$
	DECLARE
		rows text = 'INSERT INTO %I AS t SELECT id, $1 FROM numbers WHERE id %% 7 = $1 %% 7 ORDER BY id ON CONFLICT (id) DO ';
	BEGIN
		IF what = 7 THEN t = 'copies'; END IF;
		FOREACH t IN ARRAY ARRAY[t, t || '_twin'] LOOP
			EXECUTE format(CASE what
				WHEN 0 THEN rows || 'UPDATE SET v = excluded.v'
				WHEN 1 THEN rows || 'UPDATE SET v = t.v + excluded.v'
				WHEN 2 THEN rows || 'UPDATE SET v = t.v + 1 WHERE t.v %% 3 = 0'
				WHEN 3 THEN 'UPDATE %I t SET v = v + n.id FROM numbers n WHERE n.id = t.id AND n.id <= 6000 AND n.id %% 9 <> $1 %% 9'
				WHEN 4 THEN 'INSERT INTO %I AS t VALUES ($1, 1) ON CONFLICT (id) DO UPDATE SET v = t.v + 1'
				WHEN 5 THEN 'UPDATE %I SET v = v + 1 WHERE id = $1 %% 6000'
				WHEN 6 THEN rows || 'UPDATE SET v = t.v; DELETE FROM %1$I t USING numbers n WHERE n.id = t.id AND n.id > 6000 AND n.id %% 7 = $1 %% 7'
				ELSE 'INSERT INTO %I SELECT id, id * $1 FROM numbers' END, t) USING x;
		END LOOP;
		INSERT INTO steps VALUES (what);
	END$$;} . join q{}, map { "INSERT INTO $_ SELECT id, 0 FROM numbers WHERE id <= 6000;" } qw(flat flat_twin parts parts_twin));
append_to_file("$dir/steps", <<'END');
\set t random(1, 2)
\set what random(0, 7)
\set x random(1, 9000)
\set end random(1, 8)
BEGIN;
SELECT step((ARRAY['flat', 'parts'])[:t], :what, :x);
\if :end = 1
	ROLLBACK;
\else
	COMMIT;
\endif
END

for my $round (1 .. $ENV{ROUNDS} || 2)
{
	my ($out, $err) = (q{}, q{});

	sql('DELETE FROM steps');
	my $run = IPC::Run::start([ 'pgbench', '-n', '-c', 3, '-T', 3600, '-f', "$dir/steps", $node->connstr('postgres') ], '>', \$out, '2>', \$err);
	ok($node->poll_query_until('postgres', q{SELECT count(*) > 40 AND count(DISTINCT what) = 8 FROM steps}), "round $round: every kind of step commits");
	crash($node);
	$run->finish;
	is(join("\n", grep { /ERROR/x } split /\n/x, $err), q{}, '... and none has failed');
	is(sql(difference_query("${_}_twin", $_)) =~ s/^\d+//rx, '|0|0', "... after kill -9, $_ equals its twin") for qw(flat parts copies);
}
for my $t (qw(flat parts copies))
{
	is(sql("SELECT FROM bifang.flush('$t'); SET bifang.ref = 'main';" . difference_query("${t}_twin", $t)) =~ s/^\s*\d+//rx, '|0|0', "$t: main equals the twin");
	is(sql("SELECT string_agg(what, '; ') FROM bifang.check('$t') WHERE severity = 'error'"), q{}, '... and check finds nothing');
}
is(sql(q{SELECT string_agg(error, '; ') FROM bifang.job WHERE error !~ 'deadlock'}), q{}, 'no job has failed');

done_testing();

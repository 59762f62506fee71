# A copy that applies a consumer's changes as they come equals its table, after random writes, maintenance, rollbacks and a crash.
# SEED replays another run.
use strict;
use warnings;
use Test::More;
use Lake;
use Peer;

my $seed = $ENV{SEED} // 1;
my $rounds = $ENV{ROUNDS} // 24;
my $node = new_lake('consumers_random', fsync => 'off', autovacuum => 'off', client_min_messages => 'error',
	'bifang.worker' => 'on', 'bifang.worker_naptime' => '1s');
my $session = open_session($node);

sub sql { my ($sql) = @_; return said($session, $sql); }
sub pick { my @choices = @_; return $choices[ rand @choices ]; }

srand $seed;
my $columns = 'v int, ts timestamptz, j json, b jsonb, n numeric, f float8, a text[], p pair, i interval, long text';
sql(q{CREATE TYPE pair AS (s text, n bigint);
	CREATE FUNCTION apply(t anyelement) RETURNS bigint LANGUAGE plpgsql AS $$
	DECLARE
		c record;
		name text := pg_typeof(t);
		differences bigint;
	BEGIN
		FOR c IN SELECT change, data::text AS line FROM bifang.consume(t, 'copy') LOOP
			IF c.change = 'insert' THEN
				INSERT INTO copy VALUES (name, CASE name WHEN 'keyed' THEN split_part(c.line, ',', 1) END, c.line);
			ELSE
				DELETE FROM copy WHERE ctid = (SELECT ctid FROM copy WHERE of = name AND line = c.line LIMIT 1);
				ASSERT FOUND, 'the copy lacks ' || c.line;
			END IF;
		END LOOP;
		EXECUTE format('WITH a AS (SELECT x::text FROM %I x), b AS (SELECT line FROM copy WHERE of = %1$L)
			SELECT count(*) FROM ((TABLE a EXCEPT ALL TABLE b) UNION ALL (TABLE b EXCEPT ALL TABLE a)) d', name) INTO differences;
		RETURN differences;
	END $$;
	CREATE TABLE copy (of text, key text, line text, UNIQUE (of, key))});
for my $t (qw(keyed plain))
{
	sql("CREATE TABLE $t (id int @{[ $t eq 'keyed' ? 'PRIMARY KEY' : q{} ]}, $columns) USING bifang WITH (retention = '1 s', retention_column = 'ts');
		SELECT bifang.create_consumer('$t', 'copy')");
}

# Few different values, so that equal rows come often. Retention takes the rows of the year 2000.
sub insert
{
	my ($t) = @_;
	my ($from, $v) = (int rand 40, int rand 3);
	my $conflict = $t eq 'keyed' ? pick('ON CONFLICT DO NOTHING', 'ON CONFLICT (id) DO UPDATE SET v = excluded.v, ts = excluded.ts') : q{};

	return "INSERT INTO $t SELECT g, nullif($v, 0), (ARRAY['2000-01-01', '2100-01-01', NULL]::timestamptz[])[g % 3 + 1], json_build_array(g % 2),
		jsonb_build_object('k', repeat('x', g % 5), 'n', g / 4.0, 'o', jsonb_build_array('y', g)), g / 2.0, (ARRAY['NaN', '-0', 1]::float8[])[g % 4],
		ARRAY[repeat('a', g % 3), nullif('bc', repeat('bc', g % 2))], (repeat('p', g % 4), g)::pair, g * interval '1 day', repeat('l', g * 5)
		FROM generate_series($from, $from + @{[ int rand 15 ]}) g $conflict";
}

sub step
{
	my ($t) = @_;
	my $some = 'id % ' . (2 + int rand 5) . ' = ' . int rand 2;
	my $write = pick((insert($t)) x 5, ("UPDATE $t SET v = coalesce(v + 1, 0) % 3 WHERE $some") x 3, ("DELETE FROM $t WHERE $some") x 2, pick("TRUNCATE $t", "DELETE FROM $t"));

	return pick(($write) x 6, "BEGIN; $write; ROLLBACK", "BEGIN; $write; SELECT FROM apply(NULL::$t); ROLLBACK",
		map { "SELECT FROM bifang.$_" } "flush('$t')", "flush('$t')", "commit('$t')", "optimize('$t', rewrite => 'all')");
}

for my $round (1 .. $rounds)
{
	my $errors = join q{}, map { sql(step($_)) } (qw(keyed plain)) x (1 + rand 6);

	if ($round % 8 == 0)
	{
		sql(insert($_) . "; SELECT bifang.flush('$_')") for qw(keyed plain);
		$node->poll_query_until('postgres', q{SELECT count(*) = 0 FROM (SELECT ts FROM keyed UNION ALL SELECT ts FROM plain) u WHERE ts < now()})
			or $errors .= 'retention does not run';
	}
	if ($round == 12)
	{
		sql('BEGIN; SELECT apply(NULL::keyed), apply(NULL::plain)');
		crash($node);
		$session->{run}->kill_kill;
		$session = open_session($node);
	}
	is($errors . sql('BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT apply(NULL::keyed), apply(NULL::plain); END'), '0|0', "seed $seed, round $round") or last;
}

$session->quit;
done_testing();

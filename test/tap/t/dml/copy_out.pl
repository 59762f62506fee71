# COPY TO takes the engine's chunks. Its CSV has PostgreSQL's own bytes, and its Parquet the rows that the executor would give.
use strict;
use warnings;
use Digest::MD5 qw(md5_hex);
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Peer;

my $dir = PostgreSQL::Test::Utils::tempdir();
my $node = new_lake('copy_out', options => "warehouse '$dir/lake'", fsync => 'off', jit => 'off', log_statement => 'none', client_min_messages => 'warning',
	'bifang.direct_load_rows' => 4000, 'bifang.thread_rows_min' => 0);
my $session = open_session($node);
sub sql { my ($sql) = @_; return said($session, $sql); }

is(sql(<<'SQL'), q{}, 'a table has untidy values in both tiers');
CREATE DOMAIN word AS text; CREATE TYPE mood AS ENUM ('a,b', 'c');
CREATE TABLE heap AS SELECT g AS id, (g % 100 - 50)::smallint AS small, g::bigint * 307445734561825 AS big,
	(ARRAY['', NULL, 'a,b', 'say "x"', E'two\nlines', E'\r', '\.', 'NULL', ' é ', 'a\b;', '7', 'plain ' || g])[1 + g % 12] AS s,
	(g % 3)::text::char(3) AS c, (g % 5)::text::word AS w, nullif(g % 3, 0) = 1 AS b, (g / -7.0)::numeric(12, 3) AS n,
	CASE WHEN g % 1000 = 0 THEN 'NaN' WHEN g % 999 = 0 THEN 1e45 ELSE round(g / 7.0, g % 4) END AS free,
	CASE g % 500 WHEN 0 THEN 'NaN' WHEN 1 THEN '-0' WHEN 2 THEN '-Infinity' WHEN 3 THEN 1e300 ELSE 1 / g::float8 END AS f, (g / 3.0)::real AS r,
	date '0010-01-01' + (g - 100) * 400 AS d, timestamp '2026-01-01' + g * interval '10.5 s' AS ts, timestamptz '1880-01-01' + g * interval '150 h' AS tz,
	md5(g::text)::uuid AS u, jsonb_build_object('a', g % 9) AS j, ARRAY[g % 4, NULL] AS a, int4send(g) AS bytes, g % 7 * interval '1 day 1 s' AS i,
	(enum_range(NULL::mood))[1 + g % 2] AS m
	FROM generate_series(1, 10000) g;
CREATE TABLE lake USING bifang AS SELECT * FROM heap WHERE id <= 9500; DO $$BEGIN PERFORM bifang.flush('lake'); END$$;
INSERT INTO lake SELECT * FROM heap WHERE id > 9500; DELETE FROM lake WHERE id % 77 = 0; DELETE FROM heap WHERE id % 77 = 0;
CREATE TABLE back (LIKE heap)
SQL

# Returns what COPY has said and written, and how many rows came in chunks.
sub copied
{
	my ($command, $settings) = @_;
	unlink "$dir/out";
	my (undef, $out, $notes) = outcome($node, "\\set QUIET on\n$settings; SET client_min_messages = debug1;\n$command;\n\\echo :ROW_COUNT");
	my $bytes = -e "$dir/out" && $command =~ /csv/x ? slurp_file("$dir/out") : q{};
	return (md5_hex($out . $bytes) . join(q{}, $notes =~ /(ERROR.*)/x), $notes =~ /(\d+)\ rows\ in\ chunks/x ? $1 : 0);
}

sub agrees
{
	my ($query, $options, $settings) = @_;
	my $to = $options =~ s/^STDOUT//x ? 'STDOUT' : "'$dir/out'";
	my ($lake, $heap) = map { [ copied('COPY (' . $query =~ s/TBL/$_/grx . ") TO $to (FORMAT csv$options)", $settings // q{}) ] } qw(lake heap);
	is($lake->[0], $heap->[0], "$query TO $to$options" =~ s/\Q$dir\E//rx);
	return $lake->[1];
}

my $all = 'SELECT * FROM TBL ORDER BY id';
is(agrees($all, ', HEADER'), 9871, '... in chunks');
is(agrees($all, 'STDOUT, HEADER'), 9871, '... in chunks');
is(agrees($all, q{}, 'SET bifang.enable_batch_load = off'), 0, '... unless that is switched off');
agrees($all, q{, DELIMITER '-', QUOTE '1', ESCAPE '\', NULL '7'}, q{SET TimeZone = 'America/St_Johns'});
agrees($all, q{, NULL 'NULL', FORCE_QUOTE (small, s)}, q{SET DateStyle = 'SQL, DMY'; SET extra_float_digits = 0; SET bytea_output = 'escape'; SET IntervalStyle = 'iso_8601'});
agrees('SELECT s FROM TBL ORDER BY id', q{});
agrees('SELECT s, s, id, NULL AS nothing, 1.50 FROM TBL ORDER BY id', ', FORCE_QUOTE *');
agrees('SELECT s, count(*), sum(n), avg(small), sum(free) FROM TBL GROUP BY s ORDER BY min(id)', ', HEADER');
agrees('SELECT id, repeat(s, 600) FROM TBL WHERE id % 9 < 2 ORDER BY id DESC LIMIT 500 OFFSET 3', q{});
agrees('SELECT t, id FROM TBL t ORDER BY id LIMIT 50', q{});
agrees(q{SELECT ROW(id, s), s::name, small::oid, point(id, 1), s::"char", 'heap'::regclass FROM TBL ORDER BY id}, q{});
agrees('SELECT id FROM TBL WHERE small * 2 = 1', ', HEADER');
agrees('SELECT FROM TBL', q{});
agrees('SELECT s FROM TBL ORDER BY id', q{, ENCODING 'latin1'});
agrees(q{SELECT tz, set_config('TimeZone', 'Etc/GMT+' || id % 5, true) FROM (SELECT * FROM TBL ORDER BY id LIMIT 900) o}, q{});
like((copied("COPY (SELECT 1 / (id - 7000) FROM lake) TO '$dir/out' (FORMAT csv)", q{}))[0], qr/division\ by\ zero/x, 'an error ends it');
my @plain = map { [ copied("COPY lake TO '$dir/out' (FORMAT csv)", "SET bifang.enable_batch_load = $_") ] } qw(on off);
is("@{ $plain[0] }", "$plain[1][0] 9871", 'a table comes in its stored order');
is((copied("COPY lake TO '$dir/out' (FORMAT csv)", 'SET parallel_setup_cost = 0; SET parallel_tuple_cost = 0; SET min_parallel_table_scan_size = 0'))[1], 9871,
	'... and without parallel workers');
is((copied('COPY (SELECT ' . join(', ', ('id') x 257) . " FROM lake WHERE id % 99 = 0) TO '$dir/out' (FORMAT csv)", q{}))[1], 0, 'PostgreSQL prints very many columns');

# ---- Parquet

my $digest = 'SELECT count(*), sum(hashtext(t::text)) FROM';
for my $case ([ on => 9771 ], [ off => 0 ])
{
	my ($switch, $in_chunks) = @{$case};
	is((copied("COPY lake TO '$dir/out' (FORMAT parquet)", "SET bifang.enable_batch_load = $switch"))[1], $in_chunks, "Parquet with the switch $switch");
	is(sql("TRUNCATE back; COPY back FROM '$dir/out' (FORMAT parquet); $digest back t"), sql("$digest heap t"), '... has all values');
}
sql("COPY (SELECT id, s FROM lake ORDER BY ts DESC) TO '$dir/out' (FORMAT parquet); TRUNCATE back; COPY back (id, s) FROM '$dir/out' (FORMAT parquet)");
is(sql('SELECT array_agg(id) = array_agg(id ORDER BY id DESC), count(*) FROM back'), 't|9871', '... and the order of its query');
like(sql("COPY (SELECT CASE WHEN id = 7000 THEN 'infinity' ELSE ts END FROM lake) TO '$dir/no' (FORMAT parquet)"), qr/cannot\ store\ infinity/x,
	'... and refuses what Parquet cannot hold');
ok(!-e "$dir/no", '... without leaving a file');

sql('CREATE TABLE rewritten AS SELECT generate_series(1, 3) a');
sql('BEGIN; ALTER TABLE rewritten ALTER a TYPE bigint');
my $export = start_script($node, "SELECT bifang.export_parquet('TABLE rewritten', '$dir/out', true)");
$node->poll_query_until('postgres', 'SELECT count(*) = 1 FROM pg_locks WHERE NOT granted') or die "it does not wait\n";
sql('COMMIT');
finish_script($export);
is(sql("TRUNCATE rewritten; COPY rewritten FROM '$dir/out' (FORMAT parquet); SELECT sum(a) FROM rewritten"), 6, 'an export that has waited for a rewrite has the rows');

# ---- beside another module's hook

for my $case ([ 'bifang_fdw, pg_stat_statements' => 9871 ], [ 'pg_stat_statements, bifang_fdw' => 0 ])
{
	my ($libraries, $in_chunks) = @{$case};
	$node->append_conf('postgresql.conf', "shared_preload_libraries = '$libraries'");
	$node->restart;
	$node->safe_psql('postgres', 'CREATE EXTENSION IF NOT EXISTS pg_stat_statements; SELECT pg_stat_statements_reset()');
	is((copied("COPY lake (id) TO '$dir/out' (FORMAT csv)", q{}))[1], $in_chunks, "rows in chunks with $libraries");
	$node->safe_psql('postgres', "BEGIN; COPY lake (id) FROM '$dir/out' (FORMAT csv); ROLLBACK");
	is($node->safe_psql('postgres', q{SELECT array_agg(rows) FROM pg_stat_statements WHERE query LIKE 'COPY lake%'}), '{9871,9871}', '... which counts the rows of both directions');
}
is($node->safe_psql('postgres', <<"SQL"), 1, "... and has the text of an export's query");
SET pg_stat_statements.track = 'all'; SELECT FROM bifang.export_parquet(repeat(';', 20) || 'SELECT id AS exported FROM heap', '$dir/out', true);
SELECT count(*) FROM pg_stat_statements WHERE NOT toplevel AND rows = 9871 AND query LIKE '%id AS exported FROM heap%'
SQL

done_testing();

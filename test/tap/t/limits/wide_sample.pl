# ANALYZE keeps no wide value in memory, and gives the statistics of a heap twin.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

my $node = new_lake('wide_sample', fsync => 'off', jit => 'off', autovacuum => 'off', client_min_messages => 'warning', log_temp_files => 0);
my $dir = PostgreSQL::Test::Utils::tempdir();
my $peak = q{SELECT substring(pg_read_file('/proc/self/status') FROM 'VmHWM:\s*(\d+)')::int / 1024};

sub sql { my ($sql) = @_; return join q{}, ($node->psql('postgres', $sql))[ 1, 2 ]; }
sub spills { my ($sql) = @_; my $from = -s $node->logfile; sql($sql); return slurp_file($node->logfile, $from) =~ /temporary file/ ? 1 : 0; }

sub twins
{
	my ($name, $columns, $rows) = @_;

	return is(sql("CREATE TABLE ${name}_heap ($columns); INSERT INTO ${name}_heap $rows;
		CREATE FOREIGN TABLE $name ($columns) SERVER lake; INSERT INTO $name TABLE ${name}_heap; ANALYZE $name, ${name}_heap"), q{}, "$name is analyzed");
}

sub alike
{
	my ($name, $query, $what) = @_;
	my ($ours, $heaps) = map { sql(sprintf $query, $_) } $name, "${name}_heap";

	return ok($ours eq $heaps && $ours =~ /\d/ && $ours !~ /ERROR/, $what) || diag(substr($ours, 0, 2000) . "\n" . substr $heaps, 0, 2000);
}

# Text that does not compress.
sql(q{CREATE FUNCTION noise(seed int, bytes int) RETURNS text IMMUTABLE LANGUAGE sql
	RETURN (SELECT string_agg(md5(seed || '.' || g), '') FROM generate_series(1, bytes / 32) g)});
my $values = 'attname, null_frac, n_distinct, md5(concat(most_common_vals, most_common_freqs, histogram_bounds, most_common_elems, most_common_elem_freqs))';
my $of_columns = q{FROM pg_stats WHERE tablename = '%s' ORDER BY attname};

# ---- statistics

twins('kinds', 'i int, s text, b bytea, j jsonb', q{SELECT i, CASE i % 3 WHEN 0 THEN v END, CASE i % 3 WHEN 1 THEN v::bytea END, CASE i % 3 WHEN 2 THEN to_jsonb(v) END
	FROM generate_series(1, 420) i, LATERAL (SELECT (ARRAY[NULL, 'x' || i % 2, noise(i % 4, 900), noise(i, 1500), noise(i, 3000), noise(i, 40000),
		repeat('ab', 20000)])[i % 7 + 1]) l (v)});
alike('kinds', "SELECT avg_width, $values $of_columns", 'narrow, wide and compressible values');
is(spills('ANALYZE kinds'), 0, 'need no file');

twins('lists', 'a text[], w tsvector', q{SELECT ARRAY['e' || i % 5, noise(i % 3, n)], array_to_tsvector(ARRAY['w' || i % 5, noise(1, 2000), noise(2, 2000)])
	FROM generate_series(1, 100) i, unnest('{32, 4000, 70000}'::int[]) n});
alike('lists', "SELECT $values $of_columns", 'arrays and other types whose analysis reads wide values');

twins('many', join(', ', map { "c$_ text" } 1 .. 12), 'SELECT ' . join(', ', map { "noise(i % $_, 500)" } 1 .. 12) . ' FROM generate_series(1, 400) i');
alike('many', "SELECT $values $of_columns", 'narrow values of a wide row');
is(sql('SET default_statistics_target = 1; ANALYZE many; SELECT n_distinct FROM pg_stats WHERE tablename = \'many\' AND attname = \'c2\''), 2,
	'also where the sample drops rows');

twins('docs', 'i int, s text, j jsonb', q{SELECT i % 2, noise(i % 5, 5000), jsonb_build_object('k', i % 7, 'pad', noise(i, 5000)) FROM generate_series(1, 140) i});
sql("CREATE STATISTICS ${_}_member ON (j->>'k'), (length(s)) FROM $_; CREATE STATISTICS ${_}_pair ON i, s FROM $_; ANALYZE $_") for qw(docs docs_heap);
my $of_expressions = q{SELECT expr, n_distinct, most_common_vals FROM pg_stats_ext_exprs WHERE tablename = '%s' ORDER BY expr};
alike('docs', $of_expressions, 'expressions are computed from the real values');
alike('docs', q{SELECT n_distinct, dependencies FROM pg_stats_ext WHERE statistics_name = '%s_pair'}, 'and so are the statistics of several columns');
for my $twin (q{}, '_heap')
{
	sql("DROP STATISTICS docs${twin}_member, docs${twin}_pair; CREATE TABLE parent$twin (j jsonb, s text, i int) PARTITION BY LIST (i);
		ALTER TABLE parent$twin ATTACH PARTITION docs$twin DEFAULT; CREATE STATISTICS parent${twin}_member ON (j->>'k') FROM parent$twin; ANALYZE parent$twin");
}
alike('parent', $of_expressions, "also for a parent's statistics, with other numbers of columns");
like(sql(q{SET temp_file_limit = 100; DO $$BEGIN ANALYZE parent; EXCEPTION WHEN configuration_limit_exceeded THEN END$$;
	RESET temp_file_limit; ANALYZE parent; SELECT count(*) FROM pg_ls_tmpdir()}), qr/^0$/, 'no file is left, also after an error');

# ---- memory: each table has 200 MB

sql(qq{CREATE TABLE big (i int, s text, b bytea, a text[], j jsonb) PARTITION BY LIST (i);
	CREATE FOREIGN TABLE big_part PARTITION OF big DEFAULT SERVER lake;
	INSERT INTO big SELECT i, s, s::bytea, ARRAY[s], to_jsonb(s) FROM generate_series(1, 500) i, LATERAL (SELECT i || repeat(noise(1, 4000), 25)) l (s);
	SELECT bifang.flush('big_part');
	COPY (SELECT i || repeat(noise(1, 4000), 25) AS s FROM generate_series(1, 2000) i) TO '$dir/big.parquet' (FORMAT parquet);
	CREATE SERVER plain FOREIGN DATA WRAPPER bifang_fdw;
	CREATE FOREIGN TABLE big_file (s text) SERVER plain OPTIONS (format 'parquet', location '$dir/big.parquet')});
for my $what ('big_part', 'big_part (i)', 'big', 'big_file')
{
	like(sql("ANALYZE $what; $peak"), qr/^\d\d?$/, "ANALYZE $what takes less than 100 MB");
}

$node->stop;
done_testing();

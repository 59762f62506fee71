# Random joins, and aggregates over them and over many groups, give what heap twins give: with NULL and repeated keys, values that fit no
# lane, rows in every tier, threads, and too little memory. SEED and QUERIES make other runs.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Ways 'ask_in_all_ways';

my $seed = $ENV{SEED} // 1;
my $n_queries = $ENV{QUERIES} // 60;
my $node = new_lake('joins', fsync => 'off', log_statement => 'none', jit => 'off',
	'bifang.thread_rows_min' => 2000);

sub sql { my ($sql) = @_; return $node->safe_psql('postgres', $sql); }
sub pick { my @choices = @_; return $choices[ rand @choices ]; }

sql(<<'SQL');
SET client_min_messages = warning;
CREATE SCHEMA h; CREATE SCHEMA l;
CREATE TABLE h.fact AS SELECT g AS id, nullif(g * 7 % 53, 0) AS k, nullif(g * 31 % 20011, 5)::bigint * 1000003 AS wide,
	'n' || nullif(g % 211, 3) AS name, (g % 1000 / 4.0)::numeric(12,2) AS price, date '2026-01-01' + g % 40 AS day,
	CASE WHEN g = 17000 THEN 9e18::bigint ELSE g % 97 END AS big FROM generate_series(1, 30000) g;
CREATE TABLE h.small AS SELECT nullif(g, 7)::smallint AS k, 'n' || g * 2 AS name, nullif('label ' || g % 6, 'label 0') AS label,
	nullif(g % 9, 0)::numeric(6,1) AS weight FROM generate_series(1, 45) g;
CREATE TABLE h.twice AS SELECT g % 40 AS k, 'n' || g % 70 AS name, 'label ' || g % 4 AS label, (g % 5)::numeric(6,1) AS weight
	FROM generate_series(1, 100) g;
CREATE TABLE h.large AS SELECT g % 15000 * 1000003::bigint AS wide, g % 53 AS k, 'n' || g % 300 AS name, 'label ' || g % 11 AS label,
	(g % 13)::numeric(6,1) AS weight FROM generate_series(1, 18000) g;
SELECT FROM unnest('{fact,small,twice,large}'::text[]) t, bifang.copy_table('lake', 'l.' || t, ('h.' || t)::regclass);
SELECT FROM bifang.flush('l.fact'), bifang.flush('l.large') f;
INSERT INTO l.fact SELECT * FROM h.fact WHERE id % 10 = 1; INSERT INTO h.fact SELECT * FROM h.fact WHERE id % 10 = 1;
DELETE FROM l.fact WHERE id % 17 = 1; DELETE FROM h.fact WHERE id % 17 = 1;
CREATE TABLE odd AS SELECT k, name, label, (CASE k WHEN 9 THEN 'NaN' ELSE weight END)::numeric(6,1) AS weight FROM h.small;
CREATE TABLE numbers AS SELECT unnest('{1,2.0,2.25,3.000,4.251,NaN,Infinity,NULL,9e18,18e18,1e40}'::numeric[]) AS n;
INSERT INTO numbers SELECT n FROM (SELECT hash_numeric('NaN') & 4294967295 AS n) AS same_cell;
CREATE TABLE whole AS SELECT DISTINCT n::numeric(60,0) FROM numbers WHERE n <> 'Infinity';
CREATE TABLE guarded AS TABLE h.twice;
ALTER TABLE guarded ENABLE ROW LEVEL SECURITY; CREATE POLICY odd_ones ON guarded USING (k % 2 = 1);
CREATE VIEW labelled AS SELECT k, coalesce(name, 'n1') AS name, 'all' AS label, weight FROM h.twice;
CREATE ROLE analyst; GRANT USAGE ON SCHEMA h, l TO analyst; GRANT SELECT ON ALL TABLES IN SCHEMA h, l, public TO analyst;
ANALYZE;
CREATE FUNCTION answer(schema text, query text) RETURNS text LANGUAGE plpgsql SET search_path = public AS $$
DECLARE
	result text;
BEGIN
	PERFORM set_config('search_path', schema || ', public', true);
	EXECUTE format('WITH q AS MATERIALIZED (%s) SELECT md5(string_agg(q::text, '','' ORDER BY q::text)) FROM q', query) INTO result;
	RETURN result;
EXCEPTION WHEN data_exception THEN
	RETURN SQLERRM;
END $$;
CREATE FUNCTION plan(query text) RETURNS SETOF text LANGUAGE plpgsql SET search_path = l, public AS $$
BEGIN
	RETURN QUERY EXECUTE 'EXPLAIN (ANALYZE, VERBOSE, TIMING off) ' || query;
EXCEPTION WHEN data_exception THEN
END $$;
SQL

sub join_condition
{
	my ($table, $alias, $outer) = @_;
	my $keys = $table eq 'large' ? pick("$alias.wide = f.wide", "$alias.wide = f.wide AND $alias.k = f.k")
	  : pick("$alias.k = $outer.k", "$alias.name = $outer.name", "$alias.k = $outer.k + 1", "$alias.k = f.k AND $alias.name = f.name",
		"$alias.weight = f.k::numeric(6,1) AND $alias.k < 20");

	# The planner expects few rows of this, so the table proves too large only when it is filled.
	$keys .= " AND $alias.k + 0 = $alias.k" if $table eq 'large';
	return $keys . pick(q{}, q{}, " AND $alias.weight < f.price", " AND $alias.label <> 'label 2'", " AND f.id % 3 <> $alias.k % 2");
}

# Returns FROM with WHERE, and the aliases whose columns can be used.
sub random_from
{
	my ($from, @where, @aliases) = ('fact f');

	for my $alias (('a', 'b', 'c')[ 0 .. rand 3 ])
	{
		my $table = pick(qw(small small twice large large odd guarded labelled));
		my $kind = pick('JOIN', 'JOIN', 'LEFT JOIN', 'RIGHT JOIN', 'FULL JOIN', 'EXISTS', 'NOT EXISTS');
		my $on = join_condition($table, $alias, pick('f', @aliases));

		if ($kind =~ /EXISTS/x) { push @where, "$kind (SELECT FROM $table $alias WHERE $on)"; next; }
		$from .= " $kind $table $alias ON $on";
		push @aliases, $alias;
		push @where, pick("$alias.label IS NULL", "coalesce($alias.weight, 1) > 1") if rand() < 0.2;
	}
	push @where, pick('f.price > 20', q{f.name LIKE 'n1%'}, 'f.big * 1.5 > 3', 'f.id > (SELECT max(k) FROM small)') if rand() < 0.5;
	return ($from . (@where ? ' WHERE ' . join ' AND ', @where : q{}), @aliases);
}

sub random_query
{
	my ($from, @aliases) = rand() < 0.25 ? ('fact f') : random_from();
	my @keys = grep { rand() < 0.25 } 'f.day', 'f.wide', 'f.id % 9000', map { ("$_.label", "upper($_.name)") } @aliases;
	my @folds = map { pick('count(*)', 'sum(f.price)', 'avg(f.k)', 'max(f.day)', 'sum(f.big)', 'count(DISTINCT f.wide)', 'count(f.name)',
		'percentile_cont(0.5) WITHIN GROUP (ORDER BY f.big)', 'sum(f.big * 2.0)', 'count(DISTINCT f.k) FILTER (WHERE f.price > 9)', 'max(f.name)', 'stddev(f.price)', 'var_pop(f.k)', 'mode() WITHIN GROUP (ORDER BY f.day)', 'min(f.k) FILTER (WHERE f.price > 100)', map { ("sum($_.weight * f.price)", "count($_.label)") } @aliases) } 0 .. rand 3;
	my $query = 'SELECT ' . join(', ', @folds, @keys) . " FROM $from";

	return $query if !@keys;
	$query .= ' GROUP BY ' . join(', ', @keys) . pick(q{}, q{}, ' HAVING count(*) > 1', ' HAVING sum(f.price) > 200.5 AND avg(f.k) < 30');
	return pick($query, "$query ORDER BY " . join(', ', map { $_ . pick(q{}, ' DESC', ' NULLS FIRST') } 1 .. @folds + @keys) . ' LIMIT 7 OFFSET 2',
		"$query ORDER BY 1 DESC FETCH FIRST 3 ROWS WITH TIES");
}

sub random_rows
{
	my ($from, @aliases) = random_from();
	my @columns = ((grep { rand() < 0.4 } 'f.name', 'f.big * 1.5', 'f.day', map { ("$_.label", "$_.weight") } @aliases), 'f.price', 'f.id');
	my $order = join ', ', map { $_ . pick(q{}, ' DESC', ' NULLS FIRST') } 1 .. @columns;
	my $query = 'SELECT ' . join(', ', @columns) . " FROM $from";

	return pick("$query ORDER BY $order LIMIT 20 OFFSET 3", "$query ORDER BY 1 DESC FETCH FIRST 5 ROWS WITH TIES",
		"SELECT string_agg(f.name, ',' ORDER BY f.name) FROM $from", "SELECT cardinality(array_agg(1)) FROM $from");
}

srand $seed;
my @queries = (
	(map { random_query() } 1 .. $n_queries),
	(map { random_rows() } 1 .. $n_queries / 3),
	'SELECT g, (SELECT id FROM fact JOIN twice a USING (k) WHERE a.weight = g ORDER BY price DESC, id LIMIT 1) FROM generate_series(1, 3) g',
	'SELECT f.id, a.weight FROM fact f JOIN odd a USING (k) ORDER BY a.weight * f.price DESC NULLS LAST, 1 LIMIT 700',
	'SELECT f.id, a.weight FROM fact f JOIN small a USING (k) ORDER BY a.weight DESC, 1 LIMIT 9',
	(map { ("SELECT count(*), count(a.n), sum(f.id) FROM fact f LEFT JOIN $_ a ON a.n = f.big", "SELECT count(*) FROM fact WHERE price IN (SELECT n FROM $_)",
		"SELECT count(*), count(f.id) FROM fact f FULL JOIN $_ a ON a.n = f.big * 2.0") } qw(numbers whole)),
	'SELECT g, (SELECT sum(price) FROM fact JOIN twice a USING (k) WHERE a.weight = g) FROM generate_series(1, 3) g',
	'SELECT g, (SELECT count(DISTINCT wide) FROM fact WHERE k + 0 > g) FROM generate_series(1, 2) g',
	'SELECT count(*) FROM (SELECT wide, count(*) FROM fact GROUP BY 1 ORDER BY 2 LIMIT 50) q',
	'SELECT a.label, count(*), count(f.id) FROM twice a LEFT JOIN (fact f JOIN small b ON b.k = f.k AND b.k > 1000) ON a.k = f.k GROUP BY 1',
	'SELECT a.label, count(*), sum(price) FROM fact f LEFT JOIN labelled a ON a.k = f.k AND a.weight = 1 GROUP BY 1',
	(map { "SELECT count(*), count(f.id), sum(b.k) FROM twice b LEFT JOIN (fact f JOIN large a ON a.wide = f.wide) ON b.k = f.id % 9000 AND a.k < $_" } 20, 30),
	'SELECT sum(big * a.k) FROM fact JOIN small a USING (k)',
	'SELECT sum(price / (a.k - 3)) FROM fact JOIN small a USING (k) WHERE a.k <> 3',
	'SELECT count(*) FROM fact JOIN small a USING (k) WHERE a.k > 1000',
	'SELECT a.label, sum(price) FROM fact JOIN small a USING (k) GROUP BY ROLLUP (1)',
	'SELECT DISTINCT a.label, day FROM fact JOIN (SELECT k, max(label) label FROM twice GROUP BY k) a USING (k)');
my $script = "SET ROLE analyst;\n";
for my $i (0 .. $#queries)
{
	$script .= sprintf "SET work_mem = '%s'; SET enable_nestloop = off;\n", $i % 2 ? '64kB' : '16MB';
	$script .= "SELECT 'plan ' || plan(\$q\$$queries[$i]\$q\$);\n";
	$script .= "SELECT 'differs: ' || \$q\$$queries[$i]\$q\$ WHERE answer('l', \$q\$$queries[$i]\$q\$) IS DISTINCT FROM answer('h', \$q\$$queries[$i]\$q\$);\n";
}
my $output = sql($script);
is(join("\n", $output =~ /^differs:.*/gmx), q{}, "seed $seed: all queries give the twins' answers");
for my $seen ((map { "Join Type: $_" } qw(Inner Left Semi Anti Right Full)), 'Hashed Input: first', 'Join Filter', 'Threads', 'one by one=',
	'by runtime filter', $ENV{WORKERS} ? () : 'Spilled')
{
	ok(scalar($output =~ qr/$seen/), "some plan shows $seen");    ## no critic (RequireExtendedFormatting)
}
ask_in_all_ways($node, queries => \@queries, sample => 10,
	settings => 'SET search_path = l, public; SET enable_nestloop = off;', twin => 'SET search_path = h, public;');

my $star = 'SELECT a.label, sum(price) FROM fact JOIN small a USING (k) GROUP BY 1';
unlike(sql("SET bifang.vector_joins = off; SELECT plan('$star')"), qr/Vector\ Join/x, 'the joins can be switched off');
like(sql("SELECT plan('$star HAVING json_agg(a.name)::text > a.label')"), qr/Not\ Aggregated\ on\ Vectors:\ json_agg/x, 'EXPLAIN says why not');
like(sql("SELECT plan('SELECT count(*) FROM fact JOIN small a ON a.k > fact.k + 40')"), qr/Vector\ Join/x, 'a join needs no equality');
like(sql("SELECT plan('SELECT count(*) FROM fact JOIN whole ON n = big')"), qr/Vector\ Join/x, 'numerics are keys');

# The planner expects a few rows of f, which has 250,000. The aggregate cache would add the floats file by file.
sql(q{SELECT FROM bifang.flush('l.twice')});
my $wrong = 'SELECT a.label, count(*), sum(price::float8), min(f.name) FROM (SELECT fact.* FROM fact, generate_series(1, 8) WHERE id + 0 = id AND big + 0 = big OFFSET 0) f'
  . ' JOIN twice a ON a.k = f.k AND a.weight <> f.price GROUP BY 1';
like(sql("SELECT plan('$wrong')"), qr/Reversed\ Runs:\ 1/x, 'a join gives up a side that is far larger than expected');
is(sql("SET $_; SELECT answer('l', '$wrong') = answer('h', '$wrong')"), 't', "... and keeps its rows with $_") for q{work_mem = '64kB'}, q{work_mem = '64MB'}, 'bifang.threads = off';

my $best = 'SELECT a.label, id FROM fact JOIN small a USING (k) ORDER BY wide LIMIT 5';
like(sql("SELECT plan('$best')"), qr/\(Vector\ Join\).*actual\ rows=\d{1,4}\b/x, 'a join gets only the rows that may be among the best');
like(sql("SET bifang.top_n = off; SELECT plan('$best')"), qr/\(Vector\ Join\).*actual\ rows=\d{5}/x, '... unless that is switched off');
unlike(sql("SET bifang.vector_join_rows = off; SELECT plan('SELECT a.label, id FROM fact JOIN small a USING (k)')"), qr/Vector\ Join/x,
	'joins that return rows can be switched off');
like((outcome($node, q{SET statement_timeout = '300ms'; SELECT count(*) FROM l.fact f JOIN l.fact a USING (day) JOIN l.fact b USING (day)}))[2],
	qr/statement\ timeout/x, 'a join of very many matches is cancelled');
$node->stop;
done_testing();

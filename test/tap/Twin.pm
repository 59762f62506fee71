# A lake table and a heap twin with the same rows, and tests that expressions give the same results and errors on both.
package Twin;

use strict;
use warnings;
use Exporter 'import';
use Test::More;
use Lake;

our @EXPORT = qw(twin sql same same_rows computed count_computed);

my ($node, $all_rows);
my $eager = 'SET cpu_operator_cost = 0.5; SET enable_sort = off; SET bifang.thread_rows_min = 0;';

sub sql { my ($text) = @_; return $node->safe_psql('utf8', "SET client_min_messages = warning; SET client_encoding = UTF8; $text"); }

# The query has a column "id". Each 125 rows are a row group, and therefore a batch. A scan tries vectors from its 1024th row on.
# The option `rows` chooses another size of row groups, and `before` has statements that the query needs.
sub twin
{
	my ($name, $query, %options) = @_;

	$node = new_lake($name, fsync => 'off', jit => 'off', log_statement => 'none', parallel_setup_cost => '1e12');
	$node->safe_psql('postgres', "CREATE DATABASE utf8 TEMPLATE template0 ENCODING 'UTF8' LOCALE 'C.UTF-8'");
	sql(($options{before} // q{}) . "SET twin.rows = @{[ $options{rows} // 125 ]}; CREATE TABLE heap AS $query;" . <<'END');
CREATE EXTENSION bifang_fdw;
CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw;
SELECT bifang.copy_query('lake', 'lake', 'SELECT * FROM heap WHERE false');
SELECT bifang.set_property('lake', 'write.parquet.row-group-limit', current_setting('twin.rows'));
INSERT INTO lake TABLE heap;
SELECT bifang.flush('lake');
ANALYZE heap, lake;

CREATE FUNCTION answer(expression text, rel text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
	result text;
BEGIN
	EXECUTE format('WITH q AS MATERIALIZED (SELECT %s, sum(id) FROM %s GROUP BY 1) SELECT count(*) || '' '' || sum(hashtext(q::text)) FROM q', expression, rel) INTO result;
	RETURN result;
EXCEPTION WHEN data_exception OR feature_not_supported THEN
	RETURN 'error: ' || sqlerrm;
END$$;
CREATE FUNCTION rows_of(query text, rel text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
	r record;
	result text = '';
BEGIN
	FOR r IN EXECUTE replace(query, '@@', rel) LOOP
		result = result || r::text;
	END LOOP;
	RETURN result;
EXCEPTION WHEN data_exception THEN
	RETURN 'error: ' || sqlerrm;
END$$;
-- Threads may report any of several failing rows.
CREATE FUNCTION serial_answer(expression text) RETURNS text LANGUAGE sql SET bifang.threads = off AS $$ SELECT answer(expression, 'lake') $$;
CREATE FUNCTION differs(expression text) RETURNS boolean LANGUAGE sql AS $$
	SELECT CASE WHEN ours ^@ 'error: ' AND theirs ^@ 'error: ' AND ours <> theirs THEN serial_answer(expression) ELSE ours END IS DISTINCT FROM theirs
	FROM answer(expression, 'lake') ours, answer(expression, 'heap') theirs $$;
-- A scan tests a condition only if it needs no call, and removes rows only from batches that it can compute.
CREATE FUNCTION on_vectors(expression text) RETURNS int LANGUAGE plpgsql AS $$
DECLARE
	plan text;
BEGIN
	EXECUTE format('EXPLAIN (ANALYZE, TIMING off, FORMAT yaml) SELECT FROM lake WHERE ((%s) IS NULL)::int = 2', expression) INTO plan;
	RETURN coalesce(substring(plan FROM 'by filter: (\d+)')::int, 0);
END$$;
END
	$all_rows = sql(q{SELECT on_vectors('id')});
	like(sql("$eager EXPLAIN SELECT id % 9, sum(id) FROM lake GROUP BY 1"), qr/Vector Aggregate/, 'groups are made on vectors');
	cmp_ok($all_rows, '>', 0, 'a scan tests conditions on vectors');
	return;
}

sub list_of { my @expressions = @_; return 'unnest(ARRAY[' . join(', ', map { "\$q\$$_\$q\$" } @expressions) . ']) e'; }

sub check
{
	my ($name, $settings, $wrong, @expressions) = @_;
	my $all = list_of(@expressions);

	is(sql("$eager $settings
		SELECT e, why FROM $all, LATERAL (SELECT CASE WHEN differs(e) THEN 'differs' $wrong END OFFSET 0) w (why)
		WHERE why IS NOT NULL"), q{}, $name);
	return;
}

# As group keys, the expressions give the heap's answers or errors.
sub same { my ($name, $settings, @expressions) = @_; return check($name, $settings, q{}, @expressions); }

# Also, all batches that a scan tries are computed on vectors and without a call.
sub computed { my ($name, $settings, @expressions) = @_; return check($name, $settings, "WHEN on_vectors(e) < $all_rows THEN 'not on vectors'", @expressions); }

# Whole queries give the heap's rows in the heap's order. `@@` stands for the table.
sub same_rows
{
	my ($name, $settings, $plan, @queries) = @_;

	is(sql("$eager $settings SELECT e, rows_of(e, 'lake') FROM @{[ list_of(@queries) ]} WHERE rows_of(e, 'lake') IS DISTINCT FROM rows_of(e, 'heap')
		OR rows_of('EXPLAIN (ANALYZE) ' || e, 'lake') !~ \$q\$$plan|^error\$q\$") =~ s/^(.{400}).*/$1/gmrx, q{}, $name);
	return;
}

sub count_computed { my @expressions = @_; return sql('SELECT count(*) FROM ' . list_of(@expressions) . " WHERE on_vectors(e) = $all_rows"); }

1;

# Generated JSON documents and operators give a heap twin's rows and errors: in every tier, with and without member columns and vectors.
# BIFANG_SEED (1) chooses documents and queries, BIFANG_ROWS (3000) is the number of documents, and BIFANG_QUERIES (300) that of the random
# queries. The sample of the edge values' casts grows with it, and is complete at 3000.
use strict;
use warnings;
use Encode 'encode_utf8';
use List::Util 'shuffle';
use PostgreSQL::Test::Utils;
use Test::More;
use DocumentQueries qw(fixed_queries edge_queries random_query);
use Documents qw(@EDGES pick document);
use Lake;
use Peer;

my ($seed, $rows, $queries) = ($ENV{BIFANG_SEED} // 1, $ENV{BIFANG_ROWS} // 3000, $ENV{BIFANG_QUERIES} // 300);
my $brokers = start_peer();
my $node = new_lake('json', fsync => 'off', jit => 'off', autovacuum => 'off', log_statement => 'none');
my $dir = PostgreSQL::Test::Utils::tempdir();

local $ENV{PGCLIENTENCODING} = 'UTF8';
$node->safe_psql('postgres', "CREATE DATABASE utf8 TEMPLATE template0 ENCODING 'UTF8' LOCALE 'C.UTF-8'");
sub sql { my ($text) = @_; return $node->safe_psql('utf8', "SET client_min_messages = warning; $text"); }

srand $seed;
for my $id (1 .. $rows)
{
	my $document = document($id, $rows);
	my $k = ($document // q{}) =~ /\A[{]../x ? $id % @EDGES : -1;

	append_to_file("$dir/rows.json", encode_utf8(qq({"id": $id, "k": $k) . (defined $document ? qq(, "doc": $document, "js": $document) : q{}) . "}\n"));
}
peer('create documents 1');

my $columns = 'id int, k int, doc jsonb, js json';
my $half = int($rows / 2);
sql(<<"END");
CREATE EXTENSION bifang_fdw;
CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw;
CREATE SERVER bus FOREIGN DATA WRAPPER bifang_fdw OPTIONS (format 'kafka', brokers '$brokers', broker_timeout '170');
CREATE TABLE lines (line json);
COPY lines FROM '$dir/rows.json' (FORMAT csv, QUOTE e'\\x02', DELIMITER e'\\x03');
CREATE TABLE heap AS SELECT (line ->> 'id')::int AS id, (line ->> 'k')::int AS k, (line -> 'doc')::jsonb AS doc, line -> 'js' AS js FROM lines;
-- In a file or a record, a member that is null makes a column NULL.
CREATE TABLE heap_of_records AS SELECT id, k, nullif(doc, 'null') AS doc, CASE WHEN doc <> 'null' THEN js END AS js FROM heap;
-- A variant holds neither very long numbers nor very deep values.
CREATE TABLE heap_of_variants AS SELECT id, k, CASE WHEN doc::text !~ '[0-9.]{39}' AND NOT doc \@? 'strict \$.**{100}' THEN doc END AS doc, js FROM heap;
CREATE TABLE states AS SELECT unnest('{open,paid,none}'::text[]) AS name;
CREATE TABLE heap_sink (id int, value text, doc jsonb);
CREATE FOREIGN TABLE lake_sink (id int, value text, doc jsonb) SERVER lake;

CREATE PROCEDURE new_table(name text, columns text = '$columns') LANGUAGE plpgsql AS \$\$
BEGIN
	EXECUTE format('CREATE FOREIGN TABLE %I (%s) SERVER lake', name, columns);
	PERFORM bifang.set_property(name::regclass, 'write.parquet.row-group-limit', '1100'), bifang.set_property(name::regclass, 'write.parquet.page-row-limit', '200');
END\$\$;
END

# Each tier is a table with the rows of the heap. In the statements, TBL is its name.
my $flush = q{SELECT bifang.flush('TBL')};
my %tiers = (
	flushed => "CALL new_table('TBL'); INSERT INTO TBL TABLE heap; $flush",
	loaded => "CALL new_table('TBL'); SET bifang.direct_load_rows = 0; INSERT INTO TBL TABLE heap; $flush",
	tail => "CALL new_table('TBL');" . join(q{}, map { "INSERT INTO TBL SELECT * FROM heap WHERE id / 20 = $_;" } 0 .. $rows / 20),
	logged => "CALL new_table('TBL'); SET bifang.log_storage = files; SET bifang.tail_limit = 0; INSERT INTO TBL TABLE heap",
	offloaded => "CALL new_table('TBL'); INSERT INTO TBL TABLE heap; SELECT bifang.commit('TBL'); SELECT bifang.roll('TBL'); SELECT bifang.offload('TBL')",
	optimized => "CALL new_table('TBL'); INSERT INTO TBL SELECT * FROM heap WHERE id <= $half; $flush; INSERT INTO TBL SELECT * FROM heap WHERE id > $half; $flush;
		SELECT bifang.optimize('TBL', rewrite => 'all')",
	# The deleted rows would fail every cast. Some of the deletes and new versions are in files, and some are not.
	changed => qq{CALL new_table('TBL');
		INSERT INTO TBL SELECT id, k, CASE WHEN id % 17 < 2 THEN '{"state": "old", "seq": "old"}' ELSE doc END, js FROM heap
			UNION ALL SELECT -id, k, j::jsonb, j FROM heap, CAST('{"seq": "gone", "o": {"a": []}, "tags": 1, "edge": "gone"}' AS json) j WHERE id % 10 = 0 ORDER BY 2, 1;
		$flush; DELETE FROM TBL WHERE doc ->> 'seq' = 'gone' AND id % 20 = 0; UPDATE TBL t SET doc = h.doc FROM heap h WHERE h.id = t.id AND t.id % 17 = 0; $flush;
		DELETE FROM TBL WHERE doc \@> '{"seq": "gone"}'; UPDATE TBL t SET doc = h.doc FROM heap h WHERE h.id = t.id AND t.doc ->> 'state' = 'old'},
	parent => "CREATE TABLE TBL ($columns) PARTITION BY RANGE (id); CREATE TABLE TBL_new PARTITION OF TBL DEFAULT; CALL new_table('TBL_old');
		ALTER TABLE TBL ATTACH PARTITION TBL_old FOR VALUES FROM (0) TO ($rows * 0.8); INSERT INTO TBL TABLE heap; $flush",
	variant => "CALL new_table('TBL', 'id int, k int, doc jsonb OPTIONS (lake_type ''variant''), js json');
		INSERT INTO TBL SELECT * FROM heap_of_variants WHERE id % 30 > 0; $flush; INSERT INTO TBL SELECT * FROM heap_of_variants WHERE id % 60 = 0; $flush;
		INSERT INTO TBL SELECT * FROM heap_of_variants WHERE id % 60 = 30",
	# Stored text that jsonb has not normalized, as other writers leave it.
	declared => "CALL new_table('TBL_text'); ALTER FOREIGN TABLE TBL_text DROP doc, ADD doc json; INSERT INTO TBL_text SELECT id, k, js, js FROM heap;
		SELECT bifang.flush('TBL_text'); CREATE FOREIGN TABLE TBL ($columns) SERVER lake OPTIONS (table 'TBL_text')",
	file => "CREATE FOREIGN TABLE TBL ($columns) SERVER lake OPTIONS (format 'json', location '$dir/rows.json')",
	topic => "CREATE FOREIGN TABLE TBL_raw (value bytea) SERVER bus OPTIONS (topic 'documents'); INSERT INTO TBL_raw SELECT convert_to(line::text, 'UTF8') FROM lines;
		CREATE FOREIGN TABLE TBL ($columns) SERVER bus OPTIONS (topic 'documents', value 'json')");
sql($tiers{$_} =~ s/TBL/$_/grx) for sort keys %tiers;
sql('ANALYZE heap, heap_of_records, states, flushed, optimized, parent');

sql(<<'END');
-- The sorted rows of all statements, or the error. Half of the queries run to their end, and the others are fetched from a cursor.
CREATE FUNCTION answer(query text, rel text) RETURNS text[] LANGUAGE plpgsql AS $$
DECLARE
	statement text;
	r record;
	result text[] := '{}';
BEGIN
	FOREACH statement IN ARRAY string_to_array(replace(query, 'TBL', rel), ';; ') LOOP
		IF statement ~ '^SELECT' AND length(query) % 2 = 0 THEN
			EXECUTE format('WITH whole AS MATERIALIZED (%s) SELECT array_agg(whole::text) AS rows FROM whole', statement) INTO r;
			result := result || r.rows;
		ELSIF statement ~ '^(SELECT|WITH|TABLE|EXECUTE)' THEN
			FOR r IN EXECUTE statement LOOP
				result := array_append(result, r::text);
			END LOOP;
		ELSE
			EXECUTE statement;
		END IF;
	END LOOP;
	RETURN ARRAY(SELECT x FROM unnest(result) x ORDER BY x COLLATE "C");
EXCEPTION WHEN data_exception OR feature_not_supported THEN
	RETURN ARRAY[format('ERROR %s: %s', sqlstate, sqlerrm)];
END$$;

CREATE TABLE expected (query text, twin text, rows text[]);
ALTER TABLE expected ALTER rows SET STORAGE external;
CREATE FUNCTION surplus(a text[], b text[]) RETURNS text LANGUAGE sql AS $$
	SELECT format('%s rows %s', count(*), (array_agg(left(x, 300)))[:3]) FROM (SELECT unnest(a) EXCEPT ALL SELECT unnest(b)) q (x) $$;
CREATE FUNCTION difference(q text, rel text, heap text) RETURNS SETOF text LANGUAGE plpgsql AS $$
DECLARE
	ours text[] := answer(q, rel);
	theirs text[] := (SELECT rows FROM expected WHERE query = q AND twin = heap);
BEGIN
	IF theirs IS NULL THEN
		INSERT INTO expected VALUES (q, heap, answer(q, heap)) RETURNING rows INTO theirs;
	END IF;
	IF ours <> theirs THEN
		RETURN NEXT format(e'%s\n  only ours: %s\n  only the heap''s: %s', replace(q, 'TBL', rel), surplus(ours, theirs), surplus(theirs, ours));
	END IF;
END$$;
END

my $eager = '-c cpu_operator_cost=0.5 -c parallel_setup_cost=1e12 -c plan_cache_mode=force_generic_plan -c timezone=Europe/Berlin -c client_min_messages=error';
my $no_vectors = join q{ }, map { "-c bifang.vector_$_=off" } qw(aggregates joins filters);
my %modes = (
	'columns, vectors' => q{},
	'columns, threads' => '-c bifang.thread_rows_min=0',
	'columns, rows' => $no_vectors,
	'text, threads' => '-c bifang.member_columns=off -c bifang.thread_rows_min=0',
	'text, rows' => "-c bifang.member_columns=off $no_vectors");

# Each query has a line of the script, so that psql's message leads to the query after an unexpected error or a crash.
sub agree
{
	my ($rel, $twin, $mode, @queries) = @_;
	local $ENV{PGOPTIONS} = "$eager $modes{$mode}";
	my @lines = map { encode_utf8("SELECT difference(e'" . (s/([\\'])/$1$1/grx =~ s/\n/\\n/grx) . "', '$rel', '$twin');") } @queries;
	my (undef, $out, $err) = $node->psql('utf8', join("\n", @lines), on_error_stop => 0);

	$err =~ s/^psql:<stdin>:(\d+):/$lines[$1 - 1]\n /gmx;
	ok($out . $err eq q{}, "$rel with $mode: " . @queries . ' queries') or diag("seed $seed, settings $ENV{PGOPTIONS}\n" . substr("$out\n$err", 0, 6000));
	BAIL_OUT('the server has crashed') if $err =~ /server\ closed/x;
	return;
}

{
	local $ENV{PGOPTIONS} = $eager;
	like(sql(q{EXPLAIN SELECT doc ->> 'state', count(*) FROM flushed GROUP BY 1}), qr/Vector\ Aggregate/x, 'groups are made on vectors');
	my $plan = sql(q{EXPLAIN (ANALYZE) SELECT doc ->> 'state', count(*) FROM flushed GROUP BY 1});
	like($plan, qr/Members\ from\ Columns:\ doc[.]state\n.*Documents:\ from\ columns=3\n/sx, 'a frequent member comes from its columns');
}

# All queries run on Parquet's member columns. The fixed ones run in every tier, and each of the others in one more tier and mode.
local $DocumentQueries::has_json_value = sql('SHOW server_version_num') >= 170_000;
my %runs;
my %twins = (file => 'heap_of_records', topic => 'heap_of_records', variant => 'heap_of_variants');
my @tiers = sort keys %tiers;
my @modes = sort keys %modes;
my @edges = shuffle(edge_queries());
splice @edges, $queries if $queries < @edges;
for my $tier (@tiers)
{
	push @{ $runs{$tier}{$_} }, fixed_queries() for $tier eq 'flushed' ? @modes : ('columns, threads', pick(grep { $_ ne 'columns, threads' } @modes));
}
for my $query (@edges, map { random_query() } 1 .. $queries)
{
	push @{ $runs{flushed}{ pick('columns, vectors', 'columns, threads') } }, $query;
	push @{ $runs{ pick(@tiers) }{ pick(@modes) } }, $query;
}
for my $tier (@tiers)
{
	agree($tier, $twins{$tier} // 'heap', $_, @{ $runs{$tier}{$_} }) for sort keys %{ $runs{$tier} };
}
cmp_ok(sql(q{SELECT avg((cardinality(rows) > 0 AND rows[1] !~ '^(ERROR|\(0,)')::int) FROM expected}), '>', 0.5, 'most queries find rows');

# One reader goes through all files of a load that main has not got yet. Their dictionaries have equal sizes and other entries.
sql(q{CREATE TABLE alike_heap AS SELECT i / 3000 AS k, jsonb_build_object('n', (i / 3000 * 10 + i % 3)::text) AS doc FROM generate_series(0, 17999) i});
for my $case ([ alike => q{} ], [ alike_variant => q{OPTIONS (lake_type 'variant')} ])
{
	my ($rel, $option) = @{$case};

	sql("CREATE FOREIGN TABLE $rel (k int, doc jsonb $option) SERVER lake OPTIONS (partition_by 'k', direct_load 'true');
		SET bifang.direct_load_rows = 0; INSERT INTO $rel TABLE alike_heap");
	agree($rel, 'alike_heap', 'columns, vectors', q{SELECT doc ->> 'n', count(*) FROM TBL GROUP BY 1}, q{SELECT sum((doc ->> 'n')::int) FROM TBL});
}

# json takes texts that its own operators refuse, wherever in the document they stand.
for my $odd ('"\u0000"', '"\ud800"', '1e999999')
{
	sql(qq{DROP TABLE IF EXISTS odd_heap; CREATE TABLE odd_heap AS
		SELECT id, k, doc, format('{"a": %s, "b": %s}', id % 5, CASE WHEN id = $half THEN '$odd' ELSE '"b"' END)::json AS js FROM heap;
		DELETE FROM expected; TRUNCATE loaded; INSERT INTO loaded TABLE odd_heap; SELECT bifang.flush('loaded')});
	agree('loaded', 'odd_heap', $_, map { "SELECT $_, count(*) FROM TBL GROUP BY 1" } q{js ->> 'a'}, q{js ->> 'b'}, q{js::jsonb ->> 'a'}, 'json_typeof(js)')
		for 'columns, threads', 'text, threads';
}
done_testing();

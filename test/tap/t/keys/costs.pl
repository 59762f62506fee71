# Work with keys grows no faster than its rows. It is counted in entries of the indexes and of the log.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Mirrors qw(allow_mirrors difference_query);

my $node = new_lake('key_costs', fsync => 'off', jit => 'off', autovacuum => 'off', client_min_messages => 'error');

allow_mirrors($node);
$node->restart;
sub sql { my ($sql) = @_; return $node->safe_psql('postgres', $sql); }

# How many entries of the table's indexes the statement reads.
sub reads_of
{
	my ($table, $statement) = @_;

	return sql("BEGIN; DO \$\$BEGIN $statement; END\$\$; SELECT sum(pg_stat_get_xact_tuples_returned(indexrelid)) FROM pg_index WHERE indrelid = 'bifang.$table'::regclass; COMMIT");
}

for my $layout (q{}, q{, partition_by 'bucket(4, id)'})
{
	my $name = $layout ? 'parted' : 'plain';

	sql("CREATE FOREIGN TABLE $name (id int, v int) SERVER lake OPTIONS (primary_key 'id', on_conflict 'update'$layout)");
	cmp_ok(reads_of('key_entry', "INSERT INTO $name SELECT g % 2, g FROM generate_series(1, 600) g"), '<', 1200, "$name: an upsert that repeats its keys");
	is(sql("SELECT * FROM $name ORDER BY 1; SELECT count(*) FROM bifang.check('$name') WHERE severity = 'error'"), "0|600\n1|599\n0", "$name: keeps their last rows");
}
sql(q{CREATE FUNCTION meddle(g int) RETURNS int LANGUAGE plpgsql AS $$BEGIN
		IF g % 5 = 0 THEN INSERT INTO plain VALUES (7, -g); END IF;
		IF g % 7 = 0 THEN BEGIN INSERT INTO plain VALUES (7, 0); RAISE 'undone'; EXCEPTION WHEN raise_exception THEN END; END IF;
		IF g % 11 = 0 THEN DELETE FROM plain WHERE id = 7; END IF;
		RETURN g; END$$});
is(sql(q{INSERT INTO plain SELECT 7, meddle(g) FROM generate_series(1, 78) g; SELECT v FROM plain WHERE id + 0 = 7}), 78, 'also between other statements with that key');

sql(q{CREATE TYPE kind AS ENUM ('a', 'b')});
for my $case ([ 'padded', 'char(40)', 'md5(g::text)' ], [ 'labelled', 'kind', q{'b'} ])
{
	my ($name, $type, $value) = @{$case};

	sql("CREATE TABLE $name (code $type, id int, n int, doc text, PRIMARY KEY (code, id));
		INSERT INTO $name SELECT $value, g, 0, (SELECT string_agg(md5(g || '/' || i), '') FROM generate_series(1, 100) i) FROM generate_series(1, 1000) g");
	sql("SELECT bifang.create_mirror('$name', '${name}_m', 'lake'); UPDATE $name SET n = 1 WHERE id % 10 = 0");
	cmp_ok(reads_of('key_entry', "PERFORM bifang.ingest('${name}_m')"), '>=', 200, "$type: unchanged large values are looked up by the index");
	is(sql(difference_query($name, "${name}_m")), '1000|0|0', "$type: and are kept");
}

sql(q{DO $$BEGIN INSERT INTO t (i) VALUES (-9); FOR k IN 1 .. 1000 LOOP INSERT INTO t (i) VALUES (k); DELETE FROM t WHERE i = k - 3; END LOOP; END$$});
for my $case ([ 'on', '<', 200 ], [ 'off', '>', 1000 ])
{
	my ($setting, $how, $entries) = @{$case};
	my $set = "SET bifang.enable_row_group_pruning = $setting;";

	cmp_ok((sql("$set EXPLAIN (ANALYZE) SELECT min(i) FROM t") =~ /entries\ decoded=(\d+)/x)[0], $how, $entries, "a queue's deleted rows, with pruning $setting");
	is(sql("$set SELECT string_agg(i::text, ' ' ORDER BY i) FROM t"), '-9 998 999 1000', 'and its other rows');
}
done_testing();

# Which files get the members of jsonb documents as columns, that erasing reaches them, and what a store is asked for.
use strict;
use warnings;
use File::Find;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Mirrors qw(allow_mirrors);

my %settings = (fsync => 'off', autovacuum => 'off', client_min_messages => 'warning', wal_level => 'logical', 'bifang.garbage_grace' => 0);
my $node = new_lake('members', %settings);
my $switch = 'write.parquet.json-members.enabled';

sub sql { return $node->safe_psql('postgres', $_[0]); }
sub rows { return "SELECT i, jsonb_build_object('n', i, 'o', jsonb_build_object('s', md5(i::text))) FROM generate_series(1, $_[0]) i"; }
sub members_in { return sql("SELECT string_agg(DISTINCT column_path, ' ') FROM $_[0] WHERE column_path LIKE '%:%' AND column_path NOT LIKE '%:json'"); }
sub members { return members_in("bifang.files('$_[0]') f, bifang.parquet_metadata(f.file) m"); }
sub flushed { sql("$_[1]; SELECT bifang.flush('$_[0]')"); return members($_[0]); }
sub compacted { sql("SELECT bifang.optimize('$_[0]', rewrite => 'all')"); return members($_[0]); }

my $rows = rows(500);
my $all = 'doc.n:integer doc.o.s:string';

is(flushed('a', "CREATE FOREIGN TABLE a (id int, doc jsonb) SERVER lake; INSERT INTO a $rows"), $all, 'a flush writes members');
sql("CREATE FOREIGN TABLE loaded (id int, doc jsonb) SERVER lake OPTIONS (direct_load 'true'); SET bifang.direct_load_rows = 4096; INSERT INTO loaded " . rows(10000));
my ($loaded) = glob $node->data_dir . '/base/*/pgsql_tmp.bifang/*/_bifang/*.parquet';
is(members_in("bifang.parquet_metadata('$loaded')"), $all, '... and so does a direct load');
is(flushed('few', 'CREATE FOREIGN TABLE few (id int, doc jsonb) SERVER lake; INSERT INTO few ' . rows(199)), '', 'a small file has none');
is(flushed('texts', "CREATE FOREIGN TABLE texts (id int, doc text) SERVER lake; INSERT INTO texts $rows"), '', 'a text column has none');
is(flushed('added', "CREATE FOREIGN TABLE added (id int) SERVER lake; ALTER FOREIGN TABLE added ADD doc jsonb; INSERT INTO added $rows"),
	$all, 'an added column has them');
is(flushed('copied', q{SELECT bifang.copy_query('lake', 'copied', 'TABLE a')}), $all, '... and a table made of a query');
is(flushed('keyed', "CREATE FOREIGN TABLE keyed (id int, doc jsonb) SERVER lake OPTIONS (primary_key 'id');
	SELECT bifang.set_sort_order('keyed', 'id'); INSERT INTO keyed $rows"),
	$all, '... and a sorted table with a key');
is(sql(q{SELECT doc->>'n' FROM keyed WHERE id = 77}), 77, '... whose rows are found');
is(flushed('part', "CREATE TABLE parent (id int, doc jsonb) PARTITION BY RANGE (id); CREATE TABLE part PARTITION OF parent FOR VALUES FROM (0) TO (999);
	INSERT INTO parent $rows; SELECT bifang.move_to_lake('part', 'lake')"), $all, '... and a moved partition');
allow_mirrors($node);
$node->restart;
sql("CREATE TABLE source (id int PRIMARY KEY, doc jsonb); INSERT INTO source $rows");
sql(q{SELECT bifang.create_mirror('source', 'mirror', server => 'lake')});
is(flushed('mirror', ''), $all, '... and a mirror');

my $export = PostgreSQL::Test::Utils::tempdir() . '/a.parquet';
sql("SELECT bifang.export_parquet('TABLE a', '$export')");
is(members_in("bifang.parquet_metadata('$export')"), '', 'an export has none');

sql("SELECT bifang.set_property('a', '$switch', 'false')");
is(compacted('a'), '', 'the property switches them off');
sql("SELECT bifang.set_property('a', '$switch', NULL)");
is(compacted('a'), $all, 'a compaction adds them to old files');
like((outcome($node, "SELECT bifang.set_property('a', '$switch', 'no')"))[2], qr/must be true or false/, 'the property is a boolean');

# The row with the greatest value is also a bound, and a member that one row has left is a constant.
sub files_with
{
	my ($secret) = @_;
	my $n = 0;

	find({ no_chdir => 1, wanted => sub { $n += () = slurp_file($_) =~ /$secret/g if /\.parquet$/ } }, $node->data_dir . '/base');
	return $n;
}

flushed('erased', "CREATE FOREIGN TABLE erased (id int, doc jsonb) SERVER lake;
	SELECT bifang.set_property('erased', 'write.parquet.compression-codec', 'uncompressed');
	INSERT INTO erased $rows; INSERT INTO erased VALUES (0, '{\"n\": \"zz-secret\", \"o\": {\"s\": \"zz-secret\"}}')");
cmp_ok(files_with('zz-secret'), '>=', 5, 'a value stands in its document, its members and their bounds');
sql(q{DELETE FROM erased WHERE id = 0; SELECT bifang.roll('erased'); SELECT bifang.commit('erased'), bifang.optimize('erased');
	SELECT pg_sleep(0.002), bifang.expire('erased', '0'); SELECT bifang.remove_garbage(); SELECT bifang.remove_garbage()});
is(files_with('zz-secret'), 0, 'erasing its row removes all of them');
is(members('erased'), $all, '... and keeps the members of the others');

# The keys make the directory longer than the end of the file that is read first.
lakes_in_store();
$node = new_lake('remote', %settings);
sql(q{CREATE FOREIGN TABLE r (doc jsonb) SERVER lake; SELECT bifang.set_property('r', 'write.parquet.row-group-limit', '5000');
	INSERT INTO r SELECT jsonb_build_object('n', i, 'text', md5(i::text) || md5((-i)::text), repeat('k', 200) || i % 60, i) FROM generate_series(1, 40000) i;
	SELECT bifang.flush('r')});
my $size = sql(q{SELECT sum(compressed_bytes) FROM bifang.files('r') f, bifang.parquet_metadata(f.file) m WHERE column_path = 'doc'});
my $sum = q{SELECT sum((doc->>'n')::int) FROM r};
for ([ $sum, 800020000 ], [ "$sum WHERE doc->>'n' = '12345'", 12345 ])
{
	my ($query, $answer) = @$_;
	my $plan = sql("EXPLAIN (ANALYZE, VERBOSE, BUFFERS) $query");
	my ($requests, $bytes) = $plan =~ /Store: requests=(\d+) bytes=(\d+)/;

	is(sql($query), $answer, 'members are read from a store');
	ok($bytes < $size / 3 && $requests <= 16, '... without the documents, in few requests') or diag "$size\n$plan";
}

sql(q{CREATE FOREIGN TABLE wide (id int, doc jsonb) SERVER lake; SELECT bifang.set_property('wide', 'write.parquet.row-group-limit', '250');
	INSERT INTO wide SELECT i, (SELECT jsonb_object_agg(repeat('k', 250) || (i * 40 + k) % 600, 1) FROM generate_series(1, 40) k) FROM generate_series(1, 8500) i;
	SELECT bifang.flush('wide')});
my $plan = sql(q{SET bifang.enable_store_cache = off; EXPLAIN (ANALYZE, BUFFERS) SELECT id FROM wide WHERE id = 7000 AND doc ? 'a'});
# EXPLAIN itself reads the blocks of all 31 row groups, to say where the members are.
cmp_ok(($plan =~ /Store: requests=(\d+)/)[0], '<', 31 + 15, 'the directory of a row group that other columns exclude is not read') or diag $plan;

done_testing();

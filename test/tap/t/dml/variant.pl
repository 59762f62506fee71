# A jsonb column that is stored as Iceberg's variant has the rows of its heap twin in every tier, to the digit.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

my $node = new_lake('variant', fsync => 'off', jit => 'off', client_min_messages => 'warning');
my $variant = q{jsonb OPTIONS (lake_type 'variant')};

sub sql { return $node->safe_psql($_[1] // 'postgres', $_[0]); }
sub said { return (outcome($node, $_[0]))[2]; }
sub both { return sql(join '', map { "$_[0];" =~ s/\$t/$_/gr } qw(v heap)); }
sub differ { return "SELECT count(*) FROM ((SELECT id, doc::text FROM $_[0] EXCEPT ALL SELECT id, doc::text FROM heap) UNION ALL (SELECT id, doc::text FROM heap EXCEPT ALL SELECT id, doc::text FROM $_[0])) d"; }

sub stored
{
	my ($table, $db) = @_;
	my $path = sql("SELECT metadata_location FROM bifang.iceberg_tables WHERE table_name = '$table' ORDER BY 1 LIMIT 1", $db) =~ s{^file://}{}r;

	return sql(qq{SELECT m->'format-version', jsonb_path_query_array(m, '\$.schemas[last].fields[*].type') FROM CAST(pg_read_file('$path') AS jsonb) m});
}

sql(qq{CREATE FOREIGN TABLE v (id int, doc $variant) SERVER lake; CREATE TABLE heap (id int, doc jsonb);} . q{
	CREATE TABLE odd (doc jsonb);
	INSERT INTO odd VALUES (NULL), ('null'), ('1'), ('1.0'), ('1.50'), ('-0.001'), ('1e2'), ('true'), ('false'), ('""'), ('[]'), ('{}'), ('[null, [], {}]'),
		('127'), ('-129'), ('32768'), ('-2147483649'), ('9223372036854775807'), ('-9223372036854775809'), (repeat('9', 38)::jsonb), (('-0.' || repeat('9', 38))::jsonb),
		('1e-38'), ('1234567.89'), ('12345678.90'), ('12345678901234567.89'), ('"é😀\n\"\\\\\u0001"'), (to_jsonb(repeat('x', 63))), (to_jsonb(repeat('x', 64))),
		('{"": 1, "a": {"": 2, "A": 3, "a": 4}, "é\t": 5, "abcdefghi": 6, "abcdefgh": 7}'), (to_jsonb(repeat('long', 20000))),
		((repeat('[', 97) || '1' || repeat(']', 97))::jsonb);
	INSERT INTO odd SELECT jsonb_object_agg('k' || g, g) FROM generate_series(1, 300) g UNION ALL SELECT jsonb_agg(g) FROM generate_series(1, 300) g;
	CREATE VIEW made AS SELECT g AS id, jsonb_build_object('n', g, 'N', -g, '', 0, 'price', round(g / 7.0, 2), 'kind', 'k' || g % 5, 'on', g % 3 = 0, 'tags', jsonb_build_array(g, 'x'),
			'user', CASE WHEN g % 11 > 0 THEN jsonb_build_object('id', g % 100, 'rare' || g, 1) END) - CASE WHEN g % 13 = 0 THEN 'kind' ELSE 'none' END AS doc
		FROM generate_series(1, 3000) g
		UNION ALL SELECT 0, doc FROM odd
		UNION ALL SELECT -1, jsonb_build_object(k, doc) FROM odd, unnest('{n,price,kind,on,tags,user,other}'::text[]) k
		UNION ALL SELECT -2, jsonb_build_object('user', jsonb_build_object('id', doc)) FROM odd});
is(stored('v'), '3|["int", "variant"]', 'a new table with a variant has format version 3');

both('INSERT INTO $t TABLE made');
for my $step ('', q{SELECT bifang.commit('v')}, q{SELECT bifang.roll('v'), bifang.offload('v')}, q{SELECT bifang.flush('v')}, q{SELECT bifang.optimize('v', rewrite => 'all')})
{
	sql($step);
	is(sql(differ('v')), 0, "the same rows after \"$step\"");
}
is(sql(q{SELECT string_agg(DISTINCT concat_ws(' ', replace(substr(m.column_path, 5), 'typed_value.', ''), m.physical_type) COLLATE "C", ', ')
	FROM bifang.files('v') f, bifang.parquet_metadata(f.file) m WHERE m.column_path LIKE '%.typed_value'}) =~ s/\.typed_value//gr,
	'N INT64, kind BYTE_ARRAY, on BOOLEAN, price INT64, tags INT64, user.id INT64', 'frequent members are shredded, but one name only in one case');
both(q{UPDATE $t SET id = -id WHERE id % 10 = 0; UPDATE $t SET doc = doc || '{"n": 1.10}' WHERE id % 10 = 1; DELETE FROM $t WHERE doc->>'kind' = 'k2'});
is(sql(differ('v')), 0, 'UPDATE and DELETE');
sql(qq{COPY $_ FROM STDIN;\n7\t{"b": 1.0, "a": null}\n8\t\\N\n\\.\n}) for qw(v heap);
sql(q{SELECT bifang.flush('v'), bifang.optimize('v', rewrite => 'all')});
is(sql(differ('v')), 0, '... and COPY, in Parquet');
is(sql(q{SELECT count(*) FROM bifang.check('v')}), 0, 'check finds nothing');

my %tables = (
	loaded => "CREATE FOREIGN TABLE loaded (id int, doc $variant) SERVER lake OPTIONS (direct_load 'true', partition_by 'bucket(2, id)')",
	ordinary => "CREATE TABLE ordinary (id int, doc $variant) USING bifang",
	alike => 'CREATE TABLE alike (LIKE v INCLUDING ALL) USING bifang',
	called => qq{SELECT bifang.create_table('lake', 'public', 'called', \$\$id int, doc $variant\$\$); IMPORT FOREIGN SCHEMA public LIMIT TO (called) FROM SERVER lake INTO public},
	added => qq{CREATE FOREIGN TABLE added (id int) SERVER lake; SELECT bifang.set_property('added', 'format-version', '3'); ALTER TABLE added ADD doc $variant});
for my $t (sort keys %tables)
{
	sql("$tables{$t}; INSERT INTO $t TABLE v");
	is(sql(differ($t)) . sql("DO 'BEGIN PERFORM bifang.flush(''$t''); END';" . differ($t)) . ' ' . stored($t), '00 3|["int", "variant"]', "table $t");
}
like(sql(q{SELECT attfdwoptions FROM pg_attribute WHERE attrelid = 'called'::regclass AND attname = 'doc'}), qr/lake_type=variant/, 'IMPORT declares the option');

sql(qq{CREATE FOREIGN TABLE keyed (id int, doc $variant NOT NULL) SERVER lake OPTIONS (primary_key 'id', on_conflict 'update');} . q{
	SELECT bifang.set_sort_order('keyed', 'id DESC');
	INSERT INTO keyed VALUES (1, 'null'), (2, '2'); SELECT bifang.flush('keyed'); INSERT INTO keyed VALUES (2, '2.0'), (3, '[3]'); SELECT bifang.flush('keyed')});
is(sql(q{SELECT string_agg(doc::text, ' ' ORDER BY id) FROM keyed}), 'null 2.0 [3]', 'upserts, in a sorted table');

like(said("CREATE FOREIGN TABLE x (doc $variant NOT NULL) SERVER lake OPTIONS ($_ 'doc')"), qr/\Apsql:<stdin>:1: ERROR: .*doc/, "a variant is no $_") for qw(partition_by primary_key key_column);
like(said(q{SELECT bifang.set_sort_order('v', 'doc')}), qr/ERROR: .*doc/, '... and has no order');
sql(q{SELECT bifang.set_property('v', 'write.parquet.bloom-filter-enabled.column.doc', 'true'); ALTER TABLE v ALTER doc SET DEFAULT '1'});
like(said("ALTER TABLE t ADD doc $variant"), qr/needs Iceberg format version 3.*HINT: .*set_property/s, 'version 2 has no variants');
like(said(q{CREATE FOREIGN TABLE j (doc json OPTIONS (lake_type 'variant')) SERVER lake}), qr/type json cannot be stored as a variant/, 'json keeps its text');
like(said($_), qr/is of type string, which cannot become variant/, 'a string stays one')
	for q{ALTER TABLE t ALTER s OPTIONS (ADD lake_type 'variant')}, qq{CREATE FOREIGN TABLE t2 (s $variant) SERVER lake OPTIONS ("table" 't')};

my %refused = (
	q{'{"a": [1, {"b c": 1e38}]}'} => qr/column "doc" .* 39 digits.*DETAIL:  The value is at \$\."a"\[1\]\."b c"\.\nHINT/s,
	q{'1e-39'} => qr/39 digits/,
	q{(repeat('[', 100) || '1' || repeat(']', 100))::jsonb} => qr/more than 100 levels.*\[0\]\.\.\.\./s,
	q{to_jsonb(repeat('x', 1 << 24))} => qr/the limit is 16 MB/);
like(said("INSERT INTO $_->[0] VALUES (1, $_->[1])"), $refused{ $_->[1] }, "$_->[0] refuses $_->[1]") for map { ([ 'v', $_ ], [ 'loaded', $_ ]) } sort keys %refused;
like(said("COPY v FROM STDIN;\n1\t1\n2\t1e40\n\\."), qr/41 digits.*COPY v, line 2/s, '... and so does COPY');
both(q{INSERT INTO $t VALUES (9, (repeat('[', 100) || repeat(']', 100))::jsonb), (9, (repeat('{"user":', 99) || '1' || repeat('}', 99))::jsonb)});
sql(q{SELECT bifang.flush('v'), bifang.optimize('v', rewrite => 'all')});
is(sql(differ('v')), 0, 'the deepest documents are read again');

sub plan_of { return sql("EXPLAIN (ANALYZE, COSTS off, TIMING off) $_[0]"); }
sql(qq{CREATE FOREIGN TABLE pruned (doc $variant) SERVER lake; SELECT bifang.set_property('pruned', 'write.parquet.row-group-limit', '1000');} . q{
	INSERT INTO pruned SELECT jsonb_build_object('n', nullif(g, g / 7 * 7), 'price', round(g / 4.0, 2), 'kind', 'k' || g / 1000, 'rare' || g, g) FROM generate_series(0, 4999) g;
	SELECT bifang.flush('pruned')});
like(plan_of("SELECT count(*) FROM pruned WHERE $_"), qr/Row Groups of Documents: from columns=1\n/, "$_ reads one row group's columns")
	for q{doc->>'kind' = 'k3'}, q{(doc->>'n')::int BETWEEN 10 AND 20}, q{doc @> '{"price": 300.25}'};
is(sql(q{SELECT sum((doc->'rare4321')::int) FROM pruned}), 4321, 'a rare member is found in the binary values');

# Odd rows have dates, doubles and binaries in doc, and row 4 has them in l.
my $theirs = PostgreSQL::Test::Utils::tempdir() . '/theirs';
system_or_bail('cp', '-rL', '--no-preserve=mode', "$ENV{BIFANG_TEST_DATA}/variant_types", $theirs);
sql("SELECT bifang.register_table('lake', 'x', 'theirs', '$theirs'); IMPORT FOREIGN SCHEMA x FROM SERVER lake INTO public; CREATE TABLE before AS TABLE theirs");
like(plan_of(q{SELECT sum((doc->'n')::int) FROM theirs}), qr/Documents: from columns=1\n/, "Spark's members come from columns");
for my $when ('before', 'after')
{
	is(sql(q{SELECT sum((doc->'n')::int), max(doc->>'day'), sum((doc->'ratio')::numeric), max(doc#>>'{raw,0}') FROM theirs}), '445500|2024-02-29|1125.00|AP8=', "their members $when a compaction");
	like(said("UPDATE theirs SET id = id WHERE id = $_->[0]"), qr/column "$_->[1]" has a value of a type that jsonb lacks/, "... and no UPDATE changes their types in $_->[1]")
		for [ 1, 'doc' ], [ 8999, 'doc' ], [ 4, 'l' ];
	like(said('UPDATE theirs SET id = id WHERE id IN (6, 8, 10, 11)'), qr/type that jsonb lacks/, '... also after other rows');
	sql(q{UPDATE theirs SET id = id WHERE id IN (6, 8998); UPDATE theirs SET doc = doc WHERE id = 3; SELECT bifang.flush('theirs'), bifang.optimize('theirs', rewrite => 'all')});
}
is(sql('SELECT count(*) FROM ((TABLE theirs EXCEPT ALL TABLE before) UNION ALL (TABLE before EXCEPT ALL TABLE theirs)) d'), 0, 'other updates keep the rows');
my $rewrite = 'ALTER TABLE theirs ALTER id TYPE text';
like(said($rewrite), qr/cannot write the rows of foreign table "theirs" again.*HINT: .*UPDATE, and then call bifang\.optimize/s, 'no rewrite changes their types');
like(said("$rewrite, ALTER doc TYPE jsonb, ALTER l TYPE jsonb USING l"), qr/type that jsonb lacks/, '... even if it names their columns');
sql(q{UPDATE theirs SET doc = doc, l = l; SELECT bifang.optimize('theirs', rewrite => 'all')});
is(sql("$rewrite; SELECT count(*) FROM theirs"), sql('SELECT count(*) FROM before'), '... until its hint is followed');

my $dump = PostgreSQL::Test::Utils::tempdir() . '/dump.sql';
$node->command_ok([ 'pg_dump', '--schema-only', '-f', $dump, $node->connstr('postgres') ], 'dump');
sql('CREATE DATABASE copy');
$node->command_ok([ 'psql', '-X', '-q', '-v', 'ON_ERROR_STOP=1', '-f', $dump, $node->connstr('copy') ], 'restore');
sql('SELECT bifang.create_missing_tables()', 'copy');
is(stored('called', 'copy'), '3|["int", "variant"]', 'a restored table has a variant again');

done_testing();

# A mirror keeps its partitioning, sort order and key column when its source changes a column's type, and loses a dropped column from them.
use strict;
use warnings;
use JSON::PP;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Mirrors qw(allow_mirrors difference_query);

my $node = new_lake('mirror_layout', fsync => 'off', jit => 'off', autovacuum => 'off', log_statement => 'none', client_min_messages => 'warning', TimeZone => 'UTC');
my ($n, $s, $m) = (0);

allow_mirrors($node);
$node->restart;

sub sql
{
	my ($statements) = @_;
	my (undef, $out, $err) = outcome($node, $statements);

	return join "\n", grep { $_ ne '' } $out, map { s/^psql:\S+ //r } split /\n/, $err;
}

# Makes a source and its mirror, whose rows are in files of that layout.
sub mirrored
{
	my (%layout) = @_;

	($s, $m) = ('s' . ++$n, "m$n");
	$node->safe_psql('postgres', "CREATE TABLE $s (id int PRIMARY KEY, at timestamp, kind int, code int, doc text);
		INSERT INTO $s SELECT g, timestamp '2026-01-01' + g * interval '5 hours', g % 3, g * 7, 'd' FROM generate_series(1, 12) g");
	$node->safe_psql('postgres', "SELECT bifang.create_mirror('$s', '$m', 'lake');" . join(q{}, map { "SELECT bifang.set_$_('$m', '$layout{$_}');" } sort keys %layout) . "SELECT bifang.commit('$m'); SELECT bifang.optimize('$m')");
	return;
}

# The warnings, then the comparison and the findings of a check, after the migration and more changes.
sub migrated
{
	my ($migration) = @_;

	return sql("ALTER TABLE $s $migration; SELECT FROM bifang.ingest('$m'); UPDATE $s SET doc = doc || '+' WHERE id % 2 = 0; SELECT FROM bifang.ingest('$m');
		SELECT FROM bifang.commit('$m'); SELECT FROM bifang.optimize('$m'); " . difference_query($s, $m) . "; SELECT what FROM bifang.check('$m') WHERE severity = 'error'");
}

sub metadata
{
	my $path = sql("SELECT metadata_location FROM bifang.tables WHERE foreign_table = '$m'::regclass");

	return decode_json(slurp_file($path =~ s{^file://}{}r));
}

sub current { my ($list, $key, $id) = @_; return (grep { $_->{$key} == $id } @{$list})[0]{fields}; }

# "columns / partitioning / sort order / key column", and the names for which Iceberg's Java library would refuse the table.
sub layout
{
	my $t = metadata();
	my $fields = current($t->{schemas}, 'schema-id', $t->{'current-schema-id'});
	my %name = map { $_->{id} => $_->{name} } @{$fields};
	my %id = reverse %name;
	my $transforms = sub { join q{ }, map { "$_->{transform}($name{ $_->{'source-id'} })" . ($_->{direction} // q{}) } @{ $_[0] } };
	my (%partition_id, @wrong);

	for my $f (map { @{ $_->{fields} } } @{ $t->{'partition-specs'} })
	{
		push @wrong, "wrong $f->{name}" if !$name{ $f->{'source-id'} } || ($id{ $f->{name} } // $f->{'source-id'}) != $f->{'source-id'}
			|| ($partition_id{ $f->{name} } //= $f->{'field-id'}) != $f->{'field-id'};
	}
	return join ' / ', join(q{ }, map { $_->{name} } @{$fields}), $transforms->(current($t->{'partition-specs'}, 'spec-id', $t->{'default-spec-id'})),
		$transforms->(current($t->{'sort-orders'}, 'order-id', $t->{'default-sort-order-id'})), $name{ $t->{properties}{'bifang.key-field-id'} // 0 } // q{}, @wrong;
}

sub options { return sql("SELECT string_agg(o, '; ' ORDER BY o) FROM pg_foreign_table, unnest(ftoptions) o WHERE ftrelid = '$m'::regclass AND o ~ '^(partition_by|key_column)'"); }

my $all = 'id at kind code doc';

mirrored(partitioning => 'day(at)', sort_order => 'kind, at DESC', key => 'at');
my $before = sql("SELECT snapshot_id FROM bifang.refs('$m') WHERE name = 'main'");
is(migrated('ALTER at TYPE timestamptz'), '12|0|0', 'a partitioning column gets another type');
is(layout(), "$all bifang_dropped_2 / day(at) / identity(kind)asc identity(at)desc / at", 'the layout moves, and the old field stays');
is(sql("SELECT count(DISTINCT partition) FROM bifang.files('$m')") . options(), '3key_column=at; partition_by=day(at)', 'new files are partitioned');
is(sql("SELECT count(*) FROM bifang.snapshots('$m') WHERE snapshot_id = $before"), 1, 'the history stays');
is(migrated('ALTER at TYPE date'), '12|0|0', 'and another one');
is(layout(), "$all bifang_dropped_2 bifang_dropped_6 / day(at) / identity(kind)asc identity(at)desc / at", 'two old fields stay');
is(sql("CREATE SCHEMA again; IMPORT FOREIGN SCHEMA public LIMIT TO ($m) FROM SERVER lake INTO again;" . difference_query($s, "again.$m") . '; DROP FOREIGN TABLE again.' . $m), '12|0|0', 'IMPORT leaves them out');
sql("SELECT bifang.expire('$m', '0', 1)");
is(migrated('ADD more int') . layout(), "12|0|0$all more / day(at) / identity(kind)asc identity(at)desc / at", 'they go when no snapshot needs them');

mirrored(partitioning => 'kind, bucket(4, id), truncate(50, code)');
is(migrated('ALTER kind TYPE text, ALTER id TYPE numeric(9,0), ALTER code TYPE numeric(9,1)'), '12|0|0', 'three columns at once, one of them the key');
is(layout(), "$all bifang_dropped_1 bifang_dropped_3 bifang_dropped_4 / identity(kind) bucket[4](id) truncate[50](code) /  / ", 'an identity gives up its name');
is(migrated('ALTER kind TYPE int USING kind::int, ADD id_bucket int'), '12|0|0', 'back again, and a column takes the name of a partition field');
like(layout(), qr{ / identity\(kind\) bucket\[4\]\(id\) truncate\[50\]\(code\) /  / $}, 'all names are distinct');
is(sql("SELECT count(*) FROM $m WHERE kind = 1") . options(), '4partition_by=kind, bucket(4, id), truncate(50, code)', 'the option is the same');

mirrored(partitioning => 'hour(at), kind', sort_order => 'hour(at), code', key => 'code');
is(migrated('ALTER at TYPE date, ALTER code TYPE float8'), <<~"TEXT" =~ s/\n$//r, 'a transform that does not suit is left out');
	12|0|0
	WARNING:  column "at" is removed from the partitioning of lake table public.$m
	DETAIL:  Its new type does not suit hour.
	WARNING:  column "at" is removed from the sort order of lake table public.$m
	DETAIL:  Its new type does not suit hour.
	WARNING:  column "code" is removed from the key column of lake table public.$m
	DETAIL:  Its new type does not suit a key.
	TEXT
is(layout() . options(), "$all bifang_dropped_2 / identity(kind) / identity(code)asc / partition_by=kind", 'the others stay');

mirrored(partitioning => 'kind', sort_order => 'kind');
like(migrated('DROP kind'), qr/^12\|0\|0\nWARNING.*partitioning.*\nDETAIL:  The column is dropped.\nWARNING.*sort order.*\n.*dropped.$/, 'rows with a value of a dropped column are replaced');
is(layout() . options(), 'id at code doc bifang_dropped_3 /  /  / ', 'the table has no layout');
is(migrated('ADD kind text') . layout(), '12|0|0id at code doc bifang_dropped_3 kind /  /  / ', 'a new column of that name is empty');
is(sql("SELECT FROM bifang.drop_mirror('$m'); UPDATE $m SET code = 1; SELECT sum(code) FROM $m"), 12, 'UPDATE needs no column for the old field');

mirrored(partitioning => 'day(at)');
sql("SELECT bifang.set_partitioning('$m', '')");
is(migrated('ALTER at TYPE timestamptz') . layout(), "12|0|0$all bifang_dropped_2 /  /  / ", 'a column of an earlier partitioning');

mirrored(sort_order => 'at');
sql("SELECT bifang.set_partitioning('$m', 'at'), bifang.set_property('$m', 'write.metadata.metrics.column.at', 'full')");
is(migrated('ALTER at TYPE timestamptz') . layout(), "12|0|0$all / identity(at) / identity(at)asc / ", 'a field that partitions no file is dropped at once');
is(metadata()->{properties}{'write.metadata.metrics.column.at'}, 'full', 'the properties of the column stay');

($s, $m) = qw(documents documents_m);
sql("CREATE DOMAIN document AS jsonb; CREATE TABLE $s (id int PRIMARY KEY, doc text, body jsonb); INSERT INTO $s VALUES (2, 'd', '[1]');
	CREATE FOREIGN TABLE $m (id int, doc text, body jsonb OPTIONS (lake_type 'variant')) SERVER lake; SELECT bifang.create_mirror('$s', '$m')");
is(migrated('ALTER body TYPE document') . current(metadata()->{schemas}, 'schema-id', metadata()->{'current-schema-id'})->[2]{type}, '1|0|0variant', 'a variant stays one');

mirrored();
sql("CREATE INDEX ON $m (kind); CREATE INDEX ON $m (code)");
is(migrated('DROP kind, ALTER code TYPE text') . join(q{ }, map { /bloom-filter-enabled[.]column[.](.*)/x } keys %{ metadata()->{properties} }), '12|0|0code',
	'an index follows its column, or goes with it');

done_testing();

# Parquet files of DuckDB, pandas, PyArrow and Polars: the types that Parquet lacks, and folders whose files differ.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Peer;

my $node = new_lake('footers', fsync => 'off', timezone => 'America/New_York');
my $data = "$ENV{BIFANG_TEST_DATA}/meanings";
my $dir = PostgreSQL::Test::Utils::tempdir();
my $session = open_session($node);
sub sql { my ($sql) = @_; return said($session, $sql) =~ s/\n/;/grx; }

# Makes the table f, and returns the messages.
sub create
{
	my ($path, $columns) = @_;

	$path = "$data/$path" if $path !~ m{^/}x;
	return (outcome($node, "DROP FOREIGN TABLE IF EXISTS f; CREATE FOREIGN TABLE f (@{[ $columns // q{} ]}) SERVER lake OPTIONS (format 'parquet', location '$path')"))[2];
}

sub read_as { my @arguments = @_; create(@arguments); return sql('TABLE f'); }
sub copy_as { my ($path, $columns) = @_; return sql("CREATE TABLE c ($columns); COPY c FROM '$data/$path' (FORMAT parquet); TABLE c; DROP TABLE c"); }
sub types { return sql(q{SELECT string_agg(format_type(atttypid, atttypmod), ',' ORDER BY attnum) FROM pg_attribute WHERE attrelid = 'f'::regclass AND attnum > 0}); }

# ---- infinities

my $columns = 'id int, d date, ts timestamp, tz timestamptz, ns timestamp, ms timestamp, list date[], struct jsonb';
my $infinite = join ';', '1|' . '-infinity|' x 5 . '{-infinity}|{"ts": "-infinity"}',
  '2|2026-03-01|2026-03-01 00:00:00|2026-02-28 19:00:00-05|2026-03-01 00:00:00|2026-03-01 00:00:00|{2026-03-01}|{"ts": "2026-03-01T00:00:00"}',
  '3|' . 'infinity|' x 5 . '{infinity}|{"ts": "infinity"}';

is(read_as('infinities'), $infinite, 'DuckDB writes infinities');
is(copy_as('infinities', $columns), $infinite, 'which COPY reads too');
sql("CREATE TABLE heap ($columns); INSERT INTO heap TABLE f; CREATE TABLE many AS SELECT d FROM heap, generate_series(1, 2) WHERE id = 1; ANALYZE many");
for my $column (qw(d ts tz ns ms))
{
	my @queries = ("min($column), max($column), count($column) FROM %s", "id FROM %s ORDER BY $column LIMIT 1", "id FROM %s ORDER BY $column DESC LIMIT 1",
		"count(*) FROM %s JOIN (SELECT $column FROM heap WHERE id < 3) h USING ($column)");

	for my $left ($column, "${column}::date", "date_trunc('year', $column)")
	{
		for my $right (qw(infinity -infinity 2026-01-01 290000-01-01))
		{
			push @queries, map { "count(*), sum(id) FROM %s WHERE $left $_ '$right'" } qw(= <> < <= > >=);
		}
	}
	push @queries, map { "sum(id) FROM %s WHERE extract(year FROM $column) $_" } '> 2026', '< 2026', '<> 2026', q{= 'Infinity'}, q{<= '-Infinity'};
	is(sql(join ';', map { 'SELECT ' . sprintf $_, 'f' } @queries), sql(join ';', map { 'SELECT ' . sprintf $_, 'heap' } @queries), "queries of $column are as on a heap table");
}
is(read_as('infinities/3.parquet', 'd timestamptz, ts text, tz date, ns timestamptz(0)'), 'infinity|infinity|infinity|infinity', 'in other types');
like(sql("CREATE TABLE lake ($_) USING bifang; COPY lake FROM '$data/infinities' (FORMAT parquet); DROP TABLE lake"), qr/^22008.*cannot\ store\ -infinity/x,
	"a lake table refuses them: $_") for 'd date', 'ts timestamp', 'tz timestamptz';
create('infinities/3.parquet');
like(sql('CREATE TABLE lake USING bifang AS SELECT ts FROM f'), qr/^22008.*cannot\ store\ infinity/x, 'also from a foreign table');

is(read_as('timetz.parquet', 'z timetz, t time') . q{ } . copy_as('timetz.parquet', 'z timetz(0), t time'), '07:30:00+00|07:30:00 07:30:00+00|07:30:00', 'a time in UTC stays one');
is(read_as('timetz.parquet'), '07:30:00+00|07:30:00', "DuckDB's timetz is inferred");
is(read_as('timetz.parquet', 'z text') . q{ } . read_as('timetz.parquet', 'z time'), '07:30:00+00 07:30:00', '... and only a time loses its zone');
mkdir "$dir/$_" for qw(zoned unzoned);
append_to_file("$dir/zoned/$_.parquet", slurp_file("$data/timetz.parquet")) for 1, 2;
is(read_as("$dir/zoned"), '07:30:00+00|07:30:00;07:30:00+00|07:30:00', '... also in a folder');
append_to_file("$dir/unzoned/1.parquet", slurp_file("$data/timetz.parquet") =~ s/DuckDB/Writer/grx);
is(read_as("$dir/unzoned"), '07:30:00|07:30:00', 'other writers mark plain times as UTC too');

is(read_as('int96.parquet', "ts $_") . q{ } . copy_as('int96.parquet', "ts $_"), '2026-03-01 04:30:00-05 2026-03-01 04:30:00-05', "INT96 is UTC for $_")
  for 'timestamptz', 'timestamptz(0)';

# ---- durations, periods and wide integers

is(read_as('durations') . q{ } . types(), join(';', ('01:30:00') x 4) . ' interval', 'a duration has its unit');
is(sql(q{SELECT count(*), sum(x) FROM f WHERE x = '90 min'}), '4|06:00:00', 'also in a condition');
is(copy_as('durations', 'x interval(0)'), join(';', ('01:30:00') x 4), 'and in COPY');
is(read_as('durations/ns.parquet', 'x bigint'), 5_400_000_000_000, 'bigint has the stored numbers');
like(read_as('durations', "x $_"), qr/^HV004.*another\ unit/x, "$_ does not mix units") for 'bigint', 'double precision';
like((outcome($node, 'SELECT count(*) FROM f WHERE x = 5400'))[2], qr/HINT: \s+ Declare\ it\ as\ interval/x, 'whichever files a query reads');
like(copy_as('durations', 'x bigint'), qr/^HV004.*another\ unit/x, 'nor does COPY');
sql('CREATE TYPE stored AS (x bigint); CREATE TYPE meant AS (x interval)');
like(read_as('members', 's stored[]'), qr/^HV004.*"s[.]x"\ have\ another\ unit/x, 'nor does a member of a composite type');
is(read_as('members/s.parquet', 's stored[]') . read_as('members', 's meant[]'), '{(5400)}{(01:30:00)};{(01:30:00)}', 'which reads one unit, or intervals');
like(read_as('durations', 'x time'), qr/^HV004/x, 'a duration is no time of day');
is(read_as('nested.parquet'), '{00:00:01.5,NULL}|{"n": 1, "x": "PT-1.500000S"}|{"k": "PT3S"}', 'nested durations');
is(sql(q{SELECT (struct->>'x')::interval FROM f}), '-00:00:01.5', 'whose JSON is an interval');
create('periods.parquet');
is(sql('SELECT ' . join(' AND ', map { qq{"$_" = "start $_"} } qw(M Q Q-MAR Y Y-JUN W W-WED D h 2min)) . ' FROM f'), 't', 'a period is its beginning');
is(read_as('periods.parquet', '"M" bigint, "Q" text'), '673|2026-01-01', 'or its number');
like(read_as('business_days.parquet'), qr/^HV004.*unknown\ frequency/x, 'a period of another calendar is refused');
is(read_as('polars.parquet') . q{ } . types(), '-170141183460469231731687303715884105728|340282366920938463463374607431768211455|01:30:00;-2|2| numeric(39,0),numeric(39,0),interval',
	'Polars has integers of 128 bits');
is(sql('ALTER FOREIGN TABLE f ALTER i TYPE bigint, ALTER u TYPE bytea, OPTIONS (out_of_range \'null\'); SELECT i, length(u) FROM f'), '|16;-2|16', 'which other types read too');

# ---- pandas' index

unlike(create('index'), qr/not\ in\ all/x, 'an evenly spaced index is not missing');
is(sql('SELECT id, v FROM f'), '1|10;2|20;4|40;5|50;7|70;9|90', 'it is a column');
is(copy_as('index/b.parquet', 'id int'), '5;7;9', 'for COPY too');
create('long_index.parquet');
is(sql('SELECT count(*), count(id), min(id), max(id) FROM f; SELECT count(*) FROM f WHERE id = -2 * v; SELECT v FROM f WHERE id = -9000; SELECT id FROM f WHERE v = 4600;
	SELECT id FROM f ORDER BY id LIMIT 1; SELECT min(id) FROM f; SELECT sum((SELECT max(id) FROM f WHERE v = g)) FROM generate_series(3000, 3009) g'),
	'5000|5000|-9998|0;5000;4500;-9200;-9998;-9998;-60090', 'in all row groups, and under conditions');
is(read_as('stale_index.parquet'), '70;90', 'the index of other rows is none');

# ---- folders

sub folder
{
	my @values = @_;
	my $path = "$dir/" . int rand 1e9;

	sql("SELECT bifang.export_parquet(\$\$SELECT $values[$_]\$\$, '$path/$_.parquet')") for 0 .. $#values;
	return $path;
}

like(create(folder('1 AS id, 2 AS net', '3 AS id, 4 AS net_eur')), qr/NOTICE: \s+ 2\ columns\ are\ not\ in\ all\ files.*"net".*"net_eur"/sx, 'a NOTICE names the columns that some files lack');
for my $case ([ '5', q{'five'}, '5;five text' ], [ q{'five'}, '5', 'five;5 text' ], [ 'true', '5', 'true;5 text' ], [ '0.5::float8', q{'a'}, '0.5;a text' ],
	[ '5', 'ARRAY[5]', '5;[5] text' ], [ 'ARRAY[5]', q{ARRAY['a']}, '{5};{a} text[]' ], [ '5', '0.5::float8', '5;0.5 double precision' ],
	[ q{timestamp '2026-03-01 09:30'}, q{timestamptz '2026-03-01 09:30'}, '2026-03-01 09:30:00-05;2026-03-01 09:30:00-05 timestamp with time zone' ],
	[ q{date '2026-03-01'}, q{timestamp '2026-03-01 09:30'}, '2026-03-01 00:00:00;2026-03-01 09:30:00 timestamp without time zone' ])
{
	is(read_as(folder("$case->[0] AS x", "$case->[1] AS x")) . q{ } . types(), $case->[2], "files with $case->[0] and $case->[1]");
}
create(folder('5 AS x', 'true AS x'), 'x int');
like((outcome($node, 'TABLE f'))[2], qr/HINT: .* or\ as\ text/x, 'a hint names a type that reads all files');

create('null_key');
is(sql(q{SELECT id, k IS NULL FROM f ORDER BY 1; SELECT id FROM f WHERE k = 'NULL'}), '1|f;2|t;1', 'the directory of the text NULL is that text');
is(read_as('old_null_key', 'id int, k text'), '2|', 'but NULL for DuckDB 1.4');

$session->quit;
done_testing();

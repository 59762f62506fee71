# A value becomes the same value of a column on every way in: COPY, foreign tables and feeds.
use strict;
use warnings;
use JSON::PP;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Feeds qw(start_feeds sql fed send_to);

my ($node, $session) = start_feeds('values', timezone => 'UTC');
my $dir = PostgreSQL::Test::Utils::tempdir();
my $n = 0;

sub state_of { my ($sql) = @_; return sql($sql) =~ s/^(\w{5}):[ ].*/$1/mrx; }
sub columns { my @cases = @_; return join ', ', map { "c$_ $cases[$_][1]" } 0 .. $#cases; }

sub table_over
{
	my ($format, $path, $columns, $options) = @_;

	$n++;
	sql("CREATE FOREIGN TABLE f$n ($columns) SERVER lake OPTIONS (format '$format', location '$path'" . ($options // q{}) . ')');
	return "f$n";
}

sub copied { my ($how, $columns, $using) = @_; $n++; return "h$n" . sql("CREATE TABLE h$n ($columns) @{[ $using // q{} ]}; COPY h$n FROM $how"); }

# The reader's own zone plays no part.
sub values_of
{
	my ($table, $cases) = @_;
	my @texts = split /\n/x, sql("BEGIN; SET LOCAL TimeZone = 'Asia/Tokyo'; SELECT unnest(ARRAY["
		. join(', ', map { "format('%L', c$_)" } 0 .. $#{$cases}) . "]) FROM $table; COMMIT");

	return { map { ("$cases->[$_][0] as $cases->[$_][1]" => $texts[$_]) } 0 .. $#{$cases} };
}

# Conditions skip no file that has the value, and the engine's vectors have it too.
sub misses_of
{
	my ($table, $reference, $cases) = @_;
	my $sql = q{};

	for my $i (grep { $cases->[$_][1] ne 'json' } 0 .. $#{$cases})
	{
		my $value = "(SELECT c$i FROM $reference)";

		$sql .= "SELECT 'c$i $_' WHERE (SELECT count(*) FROM $table WHERE c$i $_ $value) <> " . (/^[<>]?=/x ? 1 : 0) . ';' for qw(= <= >= < > <>);
		$sql .= "SELECT 'c$i in a join' WHERE (SELECT count(*) FROM $table JOIN $reference r USING (c$i)) <> 1;"
		  . "SELECT 'c$i in groups' WHERE (SELECT c$i FROM $table GROUP BY 1 ORDER BY count(*), 1 LIMIT 1)::text <> ${value}::text;";
		$sql .= "SELECT 'c$i as max' WHERE (SELECT max(c$i) FROM $table) <> $value;" if $cases->[$i][1] =~ /^(?:time|date|numeric|bigint)[^r]*$/x;
	}
	return sql("BEGIN; SET LOCAL TimeZone = 'Asia/Tokyo'; $sql COMMIT");
}

sql(q{CREATE DOMAIN whole AS timestamp(0); CREATE TYPE fine AS (ts timestamp); CREATE TYPE coarse AS (ts timestamptz(0))});

my @texts = (
	(map { [ $_, 'timestamptz' ] } '2026-03-01 09:30:00', '2026-07-01T09:30', '2026-03-01', '2026-03-08 02:30:00', '2026-11-01 01:30:00', '2026-10-04 02:15:00',
		'1850-01-01 12:00:00', '2777-07-01 12:00:00', '9999-12-31 23:59:59', '2026-03-01 09:30:00Z', '2026-03-01 09:30:00+00', '2026-03-01 23:30-05',
		'2026-03-01 09:30 Europe/Paris', 'epoch', '2026-03-01 09:30:00.1234567'),
	(map { [ '2026-03-01 23:30:00.6+02', $_ ] } 'timestamp', 'timestamp(0)', 'timestamptz(0)', 'time', 'time(0)', 'whole'),
	[ '2026-03-01', 'timestamp' ], [ '2026-03-01', 'date' ], [ '07:30+00', 'timetz' ], [ '07:30', 'timetz' ], [ '1 day 01:30:00.7', 'interval(0)' ],
	[ '0.30000000000000004', 'numeric(10,2)' ], [ '-2.345', 'numeric(10,2)' ], [ '0.1', 'real' ], [ '5', 'bigint' ], [ '5', 'text' ], [ 'yes', 'boolean' ],
	[ 'ab   ', 'varchar(3)' ], [ 'ab', 'char(3)' ], [ '10.0.0.1', 'inet' ]);
my @infinite = map { ([ 'infinity', $_ ], [ '-Infinity', $_ ]) } 'date', 'timestamp', 'timestamptz', 'timestamptz(0)';
my @literals = ([ '{"2026-03-01 09:30"}', 'timestamptz[]' ], [ '["2026-03-01 09:30",infinity)', 'tstzrange' ], [ '("2026-03-01 09:30:00.6")', 'coarse' ],
	[ '{"2026-03-01 09:30:00.6"}', 'whole[]' ]);
my $late = q{'2026-03-01 23:30:00.6'};
# A third member is the value, where INSERT would give another one.
my @typed = (
	(map { ([ "timestamp $late", $_ ], [ q{timestamptz '2026-03-02 04:30:00.6+00'}, $_ ]) } 'timestamptz', 'timestamp', 'timestamp(0)', 'timestamptz(0)', 'date', 'time', 'whole'),
	[ q{timestamp '2026-03-08 02:30'}, 'timestamptz' ], [ q{timestamp '2026-11-01 01:30'}, 'timestamptz' ], [ q{date '2026-03-01'}, 'timestamptz' ],
	[ q{date '2026-03-01'}, 'timestamp' ], [ q{time '07:30:00.6'}, 'time(0)' ], [ "ARRAY[timestamp $late]", 'whole[]' ], [ "ARRAY[timestamp $late]", 'timestamptz[]' ],
	[ "ROW($late)::fine", 'coarse', "ROW(timestamp $late)::coarse" ],
	[ '3.0::float8', 'bigint' ], [ '3.0::real', 'smallint' ], [ q{'3.00'::text}, 'integer', 3 ], [ '0.1::float8 + 0.2', 'numeric(10,2)' ], [ '0.1::float8', 'real' ],
	[ '12345.67::real', 'numeric(12,2)', '12345.67' ], [ '1.2355::numeric(9,4)', 'numeric(5,2)' ], [ '1.2355::numeric(30,4)', 'numeric(25,2)' ],
	[ '1.25::numeric(9,4)', 'double precision' ], [ '1255', 'numeric(5,-1)' ], [ '5', 'text' ], [ '5', 'real' ], [ 'true', 'text' ], [ '0.5::float8', 'varchar(5)' ],
	[ 'ARRAY[1, 2]', 'text[]' ]);

for my $zone (q{'UTC'}, q{'America/New_York'}, q{'Australia/Lord_Howe'}, q{INTERVAL '+05:45' HOUR TO MINUTE}, q{'AAA3BBB,M3.2.0,M11.1.0'})
{
	sql("SET TIME ZONE $zone");
	for my $group ([ 'texts', \@texts, qw(json topic feed) ], [ 'infinities', \@infinite, qw(json topic) ], [ 'literals', \@literals ])
	{
		my ($what, $cases, @more) = @{$group};
		my ($file, $columns) = ("$dir/" . ++$n, columns(@{$cases}));
		my $query = 'SELECT ' . join ', ', map { "'$cases->[$_][0]'::text AS c$_" } 0 .. $#{$cases};
		my $json = encode_json({ map { ("c$_" => $cases->[$_][0]) } 0 .. $#{$cases} });

		sql("COPY ($query) TO '$file.csv' (FORMAT csv, HEADER); COPY ($query) TO '$file.parquet' (FORMAT parquet)");
		append_to_file("$file.json", $json);
		my $reference = copied("'$file.csv' (FORMAT csv, HEADER)", $columns);
		my %ways = (csv => table_over('csv', "$file.csv", $columns), parquet => table_over('parquet', "$file.parquet", $columns),
			'COPY of Parquet' => copied("'$file.parquet' (FORMAT parquet)", $columns));

		$ways{json} = table_over('json', "$file.json", $columns) if @more;
		if (@more)
		{
			my $name = 'fed' . ++$n;

			fed($name, 1, $columns, undef, q{, value 'json'});
			send_to($name, [ undef, $json ]);
			sql("CREATE FOREIGN TABLE ${name}_read ($columns) SERVER k OPTIONS (topic '$name', value 'json')");
			$ways{topic} = "${name}_read";
			$ways{feed} = "ONLY $name" . sql("BEGIN; SET LOCAL TimeZone = 'Asia/Tokyo'; SELECT FROM bifang.ingest('$name'); COMMIT") if @more == 3;
			like(sql("SELECT FROM bifang.ingest('$name')"), qr/infinity.*does\ not\ fit/x, "a lake table takes no infinity in $zone") if @more == 2;
		}
		is_deeply(values_of($ways{$_}, $cases), values_of($reference, $cases), "$what by $_ in $zone") for sort keys %ways;
		is(misses_of($ways{$_}, $reference, $cases), q{}, "conditions on $what by $_ in $zone") for $zone =~ /New_York/x ? qw(csv parquet) : ();
	}

	my ($file, $columns) = ("$dir/" . ++$n, columns(@typed));
	my $reference = 'inserted' . ++$n;

	sql('COPY (SELECT ' . join(', ', map { "$typed[$_][0] AS c$_" } 0 .. $#typed) . ") TO '$file' (FORMAT parquet); CREATE TABLE $reference ($columns);
		INSERT INTO $reference SELECT " . join ', ', map { $_->[2] // $_->[0] } @typed);
	my %ways = (table => table_over('parquet', $file, $columns), COPY => copied("'$file' (FORMAT parquet)", $columns),
		'COPY into the lake' => copied("'$file' (FORMAT parquet)", $columns, 'USING bifang'));

	sql("CREATE TABLE read$n AS SELECT * FROM bifang.read_parquet('$file') AS f ($columns)");
	$ways{read_parquet} = "read$n";
	is_deeply(values_of($ways{$_}, \@typed), values_of($reference, \@typed), "Parquet's types by $_ in $zone") for sort keys %ways;
	is(misses_of($ways{table}, $reference, \@typed), q{}, "conditions on Parquet's types in $zone");
}

# ---- refusals, and the options that make them NULL or bad records

sql(q{SET TIME ZONE 'America/New_York'});
for my $case ([ '2.7::float8', 'bigint' ], [ '1.5::numeric(9,4)', 'integer' ], [ '70000', 'smallint' ], [ '1e30::float8', 'bigint' ], [ '999.999::numeric(9,3)', 'numeric(5,2)' ],
	[ q{'NaN'::float8}, 'integer' ], [ '1e300::float8', 'real' ], [ '1e50::numeric(60,0)', 'numeric(45,0)' ])
{
	my ($value, $type) = @{$case};
	my $file = "$dir/" . ++$n;

	sql("COPY (SELECT $value AS c) TO '$file.$_' (FORMAT $_" . ($_ eq 'csv' ? ', HEADER)' : ')')) for qw(csv parquet);
	like(copied("'$file.parquet' (FORMAT parquet)", "c $type"), qr/22003/x, "COPY refuses $value as $type");
	for my $format (qw(csv parquet))
	{
		like(state_of('TABLE ' . table_over($format, "$file.$format", "c $type")), qr/^22/x, "and so does a table of $format");
		is(sql('SELECT count(*) FROM ' . table_over($format, "$file.$format", "c $type", q{, out_of_range 'null'}) . ' WHERE c IS NULL'), 1, 'unless it reads NULL');
	}
}

sql(q{CREATE TYPE mood AS ENUM ('ok'); CREATE DOMAIN positive AS int CHECK (VALUE > 0)});
for my $case ([ 'interval', '1 day', 'oops' ], [ 'varchar(3)', 'abc', 'abcd' ], [ 'mood', 'ok', 'sad' ], [ 'positive', 1, -1 ], [ 'inet', '10.0.0.1', 'x' ],
	[ 'int[]', '{1}', '{x}' ], [ 'coarse', '()', '(x)' ], [ 'int4range', '[1,2)', '[2,1)' ])
{
	my ($type, $good, $bad) = @{$case};
	my $file = "$dir/" . ++$n;

	append_to_file("$file.csv", qq{id,c\n1,"$good"\n2,"$bad"\n3,"$good"\n});
	append_to_file("$file.json", qq({"id": 1, "c": "$good"}\n{"id": 2, "c": "$bad"}\n{"id": 3, "c": "$good"}\n));
	for my $format ('csv', $type =~ /\[|coarse/x ? () : 'json')
	{
		my $table = table_over($format, "$file.$format", "id int, c $type, value_error text", q{, bad_records 'null'});

		is(sql("SELECT value_error FROM $table WHERE id IS NULL"), 'line ' . ($format eq 'csv' ? 3 : 2) . qq{, column "c": the value does not fit type }
			  . sql("SELECT format_type(atttypid, atttypmod) FROM pg_attribute WHERE attrelid = '$table'::regclass AND attnum = 2"), "$bad is a bad $type in $format");
		is(join(q{|}, (outcome($node, "ALTER FOREIGN TABLE $table DROP value_error, OPTIONS (SET bad_records 'skip'); SET client_min_messages = warning;
			SELECT sum(id) FROM $table"))[ 1, 2 ]), '4|', 'which is skipped');
	}
}

append_to_file("$dir/checked.csv", "id,c\n1,1\n2,99999999999\n");
sql("COPY (SELECT 1 AS id) TO '$dir/narrow.parquet' (FORMAT parquet); SET constraint_exclusion = on");
for my $case ([ 'csv', 'checked.csv', q{bad_records 'null'} ], [ 'csv', 'checked.csv', q{out_of_range 'null'} ], [ 'parquet', 'narrow.parquet', q{missing_columns 'null'} ])
{
	my ($format, $file, $option) = @{$case};

	is(sql('SELECT count(*) FROM ' . table_over($format, "$dir/$file", "id int, c int $_", ", $option") . ' WHERE c IS NULL'), 1, "$_ hides no NULL of $option")
	  for 'NOT NULL', 'CHECK (c IS NOT NULL)';
}
sql('RESET constraint_exclusion');

# ---- the option time_zone

sub zone_of { my ($table) = @_; return sql("SELECT option_value FROM pg_foreign_table, pg_options_to_table(ftoptions) WHERE ftrelid = '$table'::regclass AND option_name = 'time_zone'"); }

mkdir "$dir/$_" for 'zones', 'zones/at=2026-03-01 09%3A30%3A00', 'zones/at=infinity';
append_to_file("$dir/zones/$_/a.csv", "t\n2026-03-01 09:30\n") for 'at=2026-03-01 09%3A30%3A00', 'at=infinity';
my $zoned = "(t timestamptz, at timestamptz) SERVER lake OPTIONS (format 'csv', location '$dir/zones')";

like((outcome($node, "SET TimeZone = 'Asia/Tokyo'; CREATE FOREIGN TABLE zoned $zoned"))[2], qr/NOTICE: .* gets\ the\ option\ time_zone\ 'Asia\/Tokyo'/x, 'a NOTICE names the zone');
is(sql(q{SELECT t, at FROM zoned WHERE at = '2026-03-01 00:30+00'}), '2026-02-28 19:30:00-05|2026-02-28 19:30:00-05', 'directories have that zone too');
is(sql(q{SELECT count(*) FROM zoned WHERE at = 'infinity'}), 1, 'and infinities');
is(sql(q{PREPARE first AS SELECT min(t) FROM zoned; EXECUTE first; ALTER FOREIGN TABLE zoned OPTIONS (SET time_zone 'UTC'); EXECUTE first}),
	"2026-02-28 19:30:00-05\n2026-03-01 04:30:00-05", 'the next query follows a new zone');
is(state_of("ALTER FOREIGN TABLE zoned OPTIONS (SET time_zone '$_')"), 'HV024', "$_ is no zone") for 'Mars/Olympus', '5';
is(state_of(q{CREATE FOREIGN TABLE lake_zone (a int) SERVER lake OPTIONS (time_zone 'UTC')}), 'HV00D', 'a lake table has none');
sql("CREATE SCHEMA own; CREATE SCHEMA given; IMPORT FOREIGN SCHEMA x FROM SERVER lake INTO own OPTIONS (format 'csv', location '$dir/zones');
	IMPORT FOREIGN SCHEMA x FROM SERVER lake INTO given OPTIONS (format 'csv', location '$dir/zones', time_zone 'Europe/Paris')");
like((outcome($node, "SET TimeZone = 'Asia/Tokyo'; CREATE SCHEMA told; IMPORT FOREIGN SCHEMA x FROM SERVER lake INTO told OPTIONS (format 'csv', location '$dir/zones')"))[2],
	qr/NOTICE: .* gets\ the\ option\ time_zone\ 'Asia\/Tokyo'/x, 'IMPORT names the zone too');
is(zone_of('own.zones') . q{ } . zone_of('given.zones'), 'America/New_York Europe/Paris', 'IMPORT stores the zone of the session, or its own');

append_to_file("$dir/offsets.csv", "t\n2026-03-01 23:30:00+02\n2026-03-01 23:30:00Z\n");
my $offsets = table_over('csv', "$dir/offsets.csv", 't timestamp', q{, convert_offsets 'true'});
is(sql("TABLE $offsets"), "2026-03-01 16:30:00\n2026-03-01 18:30:00", 'convert_offsets gives the time in that zone');

sql("ALTER FOREIGN TABLE $offsets OPTIONS (DROP time_zone, DROP convert_offsets); ALTER FOREIGN TABLE zoned OPTIONS (DROP time_zone)");
is(sql("TABLE $offsets"), "2026-03-01 21:30:00\n2026-03-01 23:30:00", 'a table from before these options converts offsets to UTC');
my ($dump) = run_command([ 'pg_dump', '-t', 'zoned', '-t', $offsets, '-d', $node->connstr('postgres') ]);
$node->safe_psql('postgres', "DROP FOREIGN TABLE zoned, $offsets; SET TimeZone = 'Asia/Tokyo';\n$dump");
is(zone_of('zoned'), 'UTC', 'a table of a dump without the option has UTC');
is(sql("TABLE $offsets"), "2026-03-01 21:30:00\n2026-03-01 23:30:00", 'and converts offsets to it');

sql(qq{ALTER FOREIGN TABLE $offsets OPTIONS (DROP time_zone, DROP convert_offsets);
	CREATE FUNCTION end_update(text) RETURNS void LANGUAGE C STRICT AS 'bifang_fdw', 'bifang_end_update';
	SELECT end_update(extversion) FROM pg_extension WHERE extname = 'bifang_fdw'});
is(zone_of($offsets) . sql("TABLE $offsets"), "UTC2026-03-01 21:30:00\n2026-03-01 23:30:00", 'and so does a table after the update');

fed('own_time', 1, 'a int', undef, q{, value 'json'});
is(sql(q{CREATE FOREIGN TABLE local_time ("timestamp" timestamp) SERVER k OPTIONS (topic 'own_time'); INSERT INTO local_time VALUES ('2030-07-01 09:30');
	SELECT "timestamp" FROM own_time_raw; SELECT * FROM local_time WHERE "timestamp" = '2030-07-01 09:30'}),
	"2030-07-01 09:30:00-04\n2030-07-01 09:30:00", "a record's own time is written and read in the table's zone");

append_to_file("$dir/open.csv", "id,d,tz,n,word\n1,2026-03-01,2026-03-01 09:30:00+00,1.5,2026-03-01\n2,infinity,-infinity,Infinity,NaN\n");
append_to_file("$dir/open.json", '{"id": 1, "d": "2026-03-01", "tz": "2026-03-01T09:30:00Z", "n": 1.5, "word": "2026-03-01"}
	{"id": 2, "d": "infinity", "tz": "-infinity", "n": 2, "word": "NaN"}');
is(sql('SELECT pg_typeof(d), d, pg_typeof(tz), tz, pg_typeof(n), pg_typeof(word) FROM ' . table_over($_, "$dir/open.$_", q{}) . ' WHERE id = 2'),
	'date|infinity|timestamp with time zone|-infinity|numeric|text', "inferred dates of $_ have infinities") for qw(csv json);

# ---- an option has its effect, or is refused

for my $case ([ 'json', 'occurrence=2' ], [ 'parquet', 'inferred=bigint' ], [ 'csv', 'meta=pos' ], [ 'parquet', 'meta=row_id' ], [ 'json', 'meta=entry' ],
	[ 'csv', undef, 'quote=', 'escape=!' ], [ 'csv', undef, 'header=false', 'match_by_name=true' ])
{
	my ($format, $of_column, @of_table) = @{$case};
	my ($column, $table) = map { join ', ', map { s/=(.*)/ '$1'/rx } @{$_} } [ $of_column // 'column_name=a' ], [ "format=$format", "location=$dir/none", @of_table ];

	like(sql("CREATE FOREIGN TABLE idle (a bigint OPTIONS ($column)) SERVER lake OPTIONS ($table)"), qr/^HV.*means\ nothing/x, "$format refuses $column @of_table");
	sql("CREATE FOREIGN TABLE idle (a bigint) SERVER lake OPTIONS (format '$format', location '$dir/none');
		UPDATE pg_attribute SET attfdwoptions = '{@{[ $of_column // 'column_name=a' ]}}' WHERE attrelid = 'idle'::regclass AND attnum = 1;
		UPDATE pg_foreign_table SET ftoptions = ftoptions || '{@{[ join ',', @of_table ]}}' WHERE ftrelid = 'idle'::regclass");
	($dump) = run_command([ 'pg_dump', '-t', 'idle', '-d', $node->connstr('postgres') ]);
	is(join(q{|}, (outcome($node, "DROP FOREIGN TABLE idle;\n$dump\nDROP FOREIGN TABLE public.idle"))[ 0, 2 ]), '0|', 'unless a dump has it');
}
is(sql(q{CREATE FOREIGN TABLE no_lineage (id bigint OPTIONS (meta 'row_id')) SERVER k OPTIONS (topic 'own_time'); SELECT count(id), count(*) FROM no_lineage}),
	'0|1', 'only a lake table has row ids');

mkdir "$dir/$_" for 'keys', 'keys/day=01-02-2026', 'keys/day=01-02-2026/k=99999';
append_to_file("$dir/keys/day=01-02-2026/k=99999/a.csv", "id\n1\n");
is(sql('SELECT id, day FROM ' . table_over('csv', "$dir/keys", @{$_}) . q{ WHERE day > '2026-01-31'; SHOW DateStyle}), "1|2026-02-01\nISO, MDY", 'date_order applies to directories')
  for [ 'id int, day date', q{, date_order 'dmy'} ], [q{id int, day date OPTIONS (date_order 'dmy')}];
is(state_of('TABLE ' . table_over('csv', "$dir/keys", 'id int, k smallint')), '22P02', 'a directory can be out of range');
is(sql('SELECT id FROM ' . table_over('csv', "$dir/keys", 'id int, k smallint', q{, out_of_range 'null'}) . ' WHERE k IS NULL'), 1, 'which the option makes NULL');

# ---- times that a schema describes

sub long { my ($v) = @_; my @groups; for ($v *= 2; $v >= 128; $v >>= 7) { push @groups, $v & 127 | 128; } return pack 'C*', @groups, $v; }
my $millis = 1_772_425_800_000;    # 2026-03-02 04:30
my $fields = join ', ', map { qq({"name": "$_->[0]", "type": {"type": "long", $_->[1]}}) } [ 'instant', '"logicalType": "timestamp-millis"' ],
  [ 'day', '"logicalType": "timestamp-millis"' ], [ 'local', '"logicalType": "local-timestamp-millis"' ], [ 'debezium', '"connect.name": "io.debezium.time.Timestamp"' ],
  [ 'number', '"doc": ""' ], [ 'clock', '"doc": ""' ];

fed('avro', 1, 'instant timestamp, day date, local timestamptz, debezium timestamptz, number timestamptz, clock timestamp', undef,
	qq{, value 'avro', value_schema '{"type": "record", "name": "r", "fields": [$fields]}'});
send_to('avro', [ undef, long($millis) x 6 ]);
is(sql(q{SELECT FROM bifang.ingest('avro'); TABLE ONLY avro}) =~ s/^\n//rx,
	'2026-03-01 23:30:00|2026-03-01|2026-03-02 04:30:00-05|2026-03-02 04:30:00-05|2026-03-01 23:30:00-05|2026-03-02 04:30:00', 'Avro has the values of Parquet');

$session->quit;
done_testing();

# An upsert that has one key twice raises 21000, as its heap twin does.
use strict;
use warnings;
use Test::More;
use Lake;

my $node = new_lake('repeats', fsync => 'off', jit => 'off', 'bifang.direct_load_rows' => 800);
my $replace = 'ON CONFLICT (id) DO UPDATE SET v = excluded.v';

# Returns the output and the messages. The changes are rolled back.
sub on
{
	my ($table, $sql) = @_;

	return (outcome($node, "\\set VERBOSITY verbose\nBEGIN;" . $sql =~ s/@/$table/grx))[ 1, 2 ];
}
sub codes { my ($messages) = @_; return join q{,}, $messages =~ /((?:WARNING|ERROR):\ \ \w+)/gx; }
sub series { my ($key, $n) = @_; return "INSERT INTO @ SELECT $key, g FROM generate_series(1, $n) g"; }

$node->safe_psql('postgres', q{
	CREATE TABLE heap (id int PRIMARY KEY, v int);
	CREATE TABLE plain (id int PRIMARY KEY, v int) USING bifang;
	CREATE TABLE buckets (id int PRIMARY KEY, v int) USING bifang WITH (partition_by = 'bucket(2, id)');
	INSERT INTO heap VALUES (1, 0); INSERT INTO plain TABLE heap; INSERT INTO buckets TABLE heap;
	SELECT bifang.flush('plain'), bifang.flush('buckets')});

my $twice = "INSERT INTO @ VALUES (7, 1), (7, 2) $replace";
my $small_sets = q{SET maintenance_work_mem = '1MB';};

# Each case has its statements, and the value that key 7 or 1 ends with, unless a key is repeated.
for my $case (
	[ 'a new key', $twice ],
	[ 'an old key', "INSERT INTO @ VALUES (1, 1), (2, 2), (1, 3) $replace" ],
	[ 'many keys', series('g % 10', 100) . " $replace" ],
	[ 'a load', series('g % 2990', 3000) . " $replace" ],
	[ 'two sets of a load', $small_sets . series('CASE g WHEN 70000 THEN 7 ELSE g END', 70_000) . " $replace" ],
	[ 'two batches of the log', 'SET bifang.enable_direct_load = off;' . series('g % 4993', 5000) . " $replace" ],
	[ 'two parts of WITH', "WITH a AS (INSERT INTO @ VALUES (7, 1) $replace RETURNING *) INSERT INTO @ SELECT id, 2 FROM a $replace" ],
	[ 'each part of WITH', "WITH a AS (INSERT INTO @ VALUES (8, 1), (8, 2) $replace) $twice" ],
	[ 'two statements', series('g', 9) . " $replace;" . series('g - 1', 9) . " $replace", 8 ],
	[ 'two loads, and a row', $small_sets . (series('g', 3000) . " $replace;") x 2 . "INSERT INTO @ VALUES (7, 1) $replace", 1 ],
	[ 'a loop', "DO 'BEGIN FOR i IN 1 .. 3 LOOP INSERT INTO @ VALUES (7, i) $replace; END LOOP; END'", 3 ],
	[ 'DO NOTHING', series('g % 10', 3000) . ' ON CONFLICT (id) DO NOTHING', 7 ])
{
	my ($what, $sql, $value) = @$case;
	my $repeats = !defined $value;

	is(codes((on('heap', $sql))[1]), $repeats ? 'ERROR:  21000' : q{}, "$what: the heap");
	for my $table (qw(plain buckets))
	{
		my ($rows, $messages) = on($table, "$sql; SELECT v FROM @ WHERE id IN (1, 7) ORDER BY id DESC LIMIT 1");

		is($rows . codes($messages), $repeats ? 'ERROR:  21000' : $value, "... $table");
	}
}

is(codes((on('plain', "SET plan_cache_mode = force_generic_plan; PREPARE p AS INSERT INTO @ VALUES (7, 1), (\$1, 2) $replace; EXECUTE p(8); EXECUTE p(9); EXECUTE p(7)"))[1]),
	'ERROR:  21000', 'a prepared statement fails alike');
is((on('plain', q{ALTER TABLE @ SET (on_conflict = 'update');} . series('g % 2', 9) . q{;} . series('g % 2990', 3000)))[1], q{}, 'the option on_conflict asks for the last row');
is(codes((on('plain', "$twice WHERE true"))[1]), 'ERROR:  21000', 'so does the form that reads the old row');
is(codes((on('parent', "CREATE TABLE @ (LIKE heap) PARTITION BY RANGE (id); ALTER TABLE @ ATTACH PARTITION plain DEFAULT; $twice"))[1]),
	'ERROR:  21000', 'through a parent, the statement fails as on the heap');

is((on('keyless', 'CREATE TABLE @ (id int) USING bifang; INSERT INTO @ VALUES (1), (1) ON CONFLICT DO NOTHING; SELECT count(*) FROM @'))[0], 2, 'DO NOTHING without a key inserts');

done_testing();

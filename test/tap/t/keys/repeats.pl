# An upsert that has one key twice keeps the last row, and warns once where its heap twin raises 21000.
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
	SELECT bifang.flush('plain'), bifang.flush('buckets');
	CREATE ROLE writer});

my $twice = "INSERT INTO @ VALUES (7, 1), (7, 2) $replace";
my $small_sets = q{SET maintenance_work_mem = '1MB';};

# Each case has its statements, the value that key 7 or 1 ends with, and whether a key is repeated.
for my $case (
	[ 'a new key', $twice, 2, 1 ],
	[ 'an old key', "INSERT INTO @ VALUES (1, 1), (2, 2), (1, 3) $replace", 3, 1 ],
	[ 'many keys', series('g % 10', 100) . " $replace", 97, 1 ],
	[ 'a load', series('g % 2990', 3000) . " $replace", 2997, 1 ],
	[ 'two sets of a load', $small_sets . series('CASE g WHEN 70000 THEN 7 ELSE g END', 70_000) . " $replace", 70_000, 1 ],
	[ 'two batches of the log', 'SET bifang.enable_direct_load = off;' . series('g % 4993', 5000) . " $replace", 5000, 1 ],
	[ 'two parts of WITH', "WITH a AS (INSERT INTO @ VALUES (7, 1) $replace RETURNING *) INSERT INTO @ SELECT id, 2 FROM a $replace", 2, 1 ],
	[ 'each part of WITH', "WITH a AS (INSERT INTO @ VALUES (8, 1), (8, 2) $replace) $twice", 2, 1 ],
	[ 'two statements', series('g', 9) . " $replace;" . series('g - 1', 9) . " $replace", 8, 0 ],
	[ 'two loads, and a row', $small_sets . (series('g', 3000) . " $replace;") x 2 . "INSERT INTO @ VALUES (7, 1) $replace", 1, 0 ],
	[ 'a loop', "DO 'BEGIN FOR i IN 1 .. 3 LOOP INSERT INTO @ VALUES (7, i) $replace; END LOOP; END'", 3, 0 ],
	[ 'DO NOTHING', series('g % 10', 3000) . ' ON CONFLICT (id) DO NOTHING', 7, 0 ])
{
	my ($what, $sql, $value, $repeats) = @$case;

	is(codes((on('heap', $sql))[1]), $repeats ? 'ERROR:  21000' : q{}, "$what: the heap");
	for my $table (qw(plain buckets))
	{
		my ($rows, $messages) = on($table, "$sql; SELECT v FROM @ WHERE id IN (1, 7) ORDER BY id DESC LIMIT 1");

		is($rows . codes($messages), $value . ($repeats ? 'WARNING:  21000' : q{}), "... $table");
	}
}

is(codes((on('plain', "SET plan_cache_mode = force_generic_plan; PREPARE p AS INSERT INTO @ VALUES (7, 1), (\$1, 2) $replace; EXECUTE p(7); EXECUTE p(8); EXECUTE p(7)"))[1]),
	'WARNING:  21000,WARNING:  21000', 'each run of a prepared statement warns for itself');
is((on('plain', q{ALTER TABLE @ SET (on_conflict = 'update');} . series('g % 2', 9) . q{;} . series('g % 2990', 3000)))[1], q{}, 'the option on_conflict asks for the last row');
is(codes((on('plain', "$twice WHERE true"))[1]), 'ERROR:  21000', 'WHERE true brings the error');
is(codes((on('parent', "CREATE TABLE @ (LIKE heap) PARTITION BY RANGE (id); ALTER TABLE @ ATTACH PARTITION plain DEFAULT; $twice"))[1]),
	'ERROR:  21000', 'through a parent, the statement fails as on the heap');

like((on('plain', $twice))[1], qr/Key\ \(id\)=\(7\)\ was.*\nHINT/x, 'the warning names a key');
like((on('plain', series('least(g, 2999)', 3000) . " $replace"))[1], qr/Key\ \(id\)=\(2999\)/x, '... also that of a load');
like((on('shown', "CREATE VIEW @ AS TABLE plain; GRANT ALL ON @ TO writer; SET ROLE writer; $twice"))[1], qr/DETAIL:\ \ A\ key\ was/x, '... unless the role may not read the table');

done_testing();

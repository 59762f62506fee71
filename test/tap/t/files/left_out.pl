# A scan that leaves lines out says so in one NOTICE, and a value that only contradicts an inferred type is no bad record.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use FlatFiles qw(flat_files said add last_file rows create read_as has);

my ($node, $dir) = flat_files('left_out');
my $skip = q{bad_records 'skip'};

# The rows, and each NOTICE's own line without the folder.
sub told
{
	my ($sql) = @_;

	return said($sql) =~ s/^(?:DETAIL|HINT):.*\n?//gmrx =~ s/^psql.*?NOTICE:\s+//gmrx =~ s{\Q$dir\E/\d+}{FILE}grx =~ s/\n\z//rx;
}

# ---- bad records

create("id,day\n1,05-Jan-26\n2,06-Jan-26\n", 'id int, day date', $skip);
like(told('SELECT count(*) FROM f'), qr/\A0\nleft[ ]out[ ]2[ ]lines[ ]of[ ]table[ ]"f",[ ]such[ ]as[ ]in[ ]"FILE":[ ]line[ ]2,[ ]column[ ]"day":[^\n]*05-Jan-26[^\n]*\z/x,
	'the NOTICE has the number and the first reason');
create([ "id,n\n1,2\n,\nid,n\n", "id,n\n2,3\n3\n4,\"a\nb\"\n" ], 'id int, n int', $skip);
has(rows(), [ '1|2;2|3;', 'left out 4 lines', last_file() . '": line 3: the record has 1 field', 'bad records: 3, empty rows: 1', '"value_error"' ],
	'a bad record comes before harmless reasons, in whichever file');
has(told(q{ALTER TABLE f OPTIONS (SET bad_records 'null'); SELECT count(*) FROM f}), [ "4\nleft out 1 line", 'line 3: all fields' ], 'a row of NULLs is not left out');
create(qq({"a":1}\n{"a":\n{"a":3}\n), 'a int', $skip);
is(told('SELECT sum(a) FROM f'), qq{4\nleft out 1 record of table "f", in "FILE": line 2: invalid JSON}, 'JSON tells too');

create("id,t\n1,a\nx,secret\n", 'id int, t text', $skip);
my $one = qr/\Aleft[ ]out[ ]1[ ]line[^\n]*\z/x;
like(told($_) =~ s/\A(?:\d+\n)*//rx, $one, "one NOTICE for $_")
  for 'CREATE TABLE copied USING heap AS TABLE f', 'COPY (SELECT id FROM f) TO STDOUT', 'BEGIN; DECLARE c CURSOR FOR SELECT id FROM f; FETCH ALL c; ROLLBACK',
  'SELECT (SELECT max(id + g) FROM f) FROM generate_series(1, 5) g', 'SET bifang.vector_aggregates = off; SELECT count(*) FROM f';
unlike(said('EXPLAIN TABLE f'), qr/left[ ]out/x, 'a plan alone leaves nothing out');
create("id\n1\nsecret\n", 'id int', $skip);
like(told('CREATE ROLE guest; CREATE VIEW v AS TABLE f; GRANT SELECT ON v TO guest; SET ROLE guest; TABLE v; RESET ROLE; DROP VIEW v'), qr/the[ ]value[ ]does[ ]not[ ]fit/x,
	'a role that reads through a view is not shown the value');

create([ ("id,t\n" . ('1,' . 'z' x 200 . "\n") x 90_000 . "x,y\n" . ('1,' . 'z' x 200 . "\nx,y\n") x 90_000) x 2 ], 'id int, t text', $skip);
my $processes = 'SET parallel_setup_cost = 0; SET parallel_tuple_cost = 0; SET min_parallel_table_scan_size = 0; SET bifang.threads = off; SET bifang.vector_aggregates = off;';
like(said("$processes EXPLAIN (ANALYZE) SELECT sum(id) FROM f"), qr/Workers[ ]Launched:[ ][1-9]/x, 'parallel workers can read the files');
like(told("$_ SELECT sum(id) FROM f"), qr/\A360000\nleft[ ]out[ ]180002[ ]lines[^\n]*line[ ]90002,[^\n]*\z/x, "one NOTICE with $_")
  for 'SET max_parallel_workers_per_gather = 0;', 'SET bifang.thread_rows_min = 1000;', $processes;

# ---- inferred types

create("id,amount,note\n" . ('1,10,' . 'x' x 100 . "\n") x 45_000 . "2,9.99,x\n" x 5000, q{}, $skip);
has(said('SELECT count(*) FROM f'), [ 'ERROR', 'line 45002', '9.99', 'inferred type' ], 'a fraction behind the sample is an error');
is(said('ALTER TABLE f ALTER amount TYPE numeric; SELECT count(*) FROM f'), 50_000, '... until the type is changed');
for my $case ([ 10, '9.99' ], [ '1.5', 'NA' ], [ '2026-01-05', '2026-01-05 10:00' ], [ '2026-01-05', 'soon' ], [ 'true', 'maybe' ])
{
	my ($first, $later) = @{$case};

	for my $form ("id,x\n1,%s\n", qq({"id":1,"x":%s}\n))
	{
		my @files = map { sprintf $form, $form =~ /\A[{]/x && !/\A(?:[\d.]+|true)\z/x ? qq{"$_"} : $_ } $first, $later;

		create($files[0], q{}, $skip);
		add($files[1]);
		has(said('SELECT count(*) FROM f'), [ 'ERROR', $later, 'DROP inferred' ], "$later contradicts the type of $first in " . substr $form, 0, 4);
		has(told('ALTER TABLE f ALTER x OPTIONS (DROP inferred); SELECT count(*) FROM f'), ["1\nleft out 1 "], '... and is a bad record once the type is confirmed');
	}
}
create("id,n\n1,10\n", q{}, q{bad_records 'null'});
add("id,n\n2,oops\n");
has(rows(), ['1|10|;||line 2, column "n"'], "with 'null', a word is a row that shows its reason");
add("id,n\n3,9.99\n");
has(rows(), [ 'ERROR', '9.99', 'inferred type' ], '... but a fraction is none');

# ---- empty rows

for my $end ("\n", "\r\n", "\r")
{
	create(join($end, 'v', 'a', q{}, 'b', q{}, q{}), 'v text', q{header 'true'});
	is(told('SELECT count(*) FROM f'), qq{2\nleft out 2 lines of table "f", such as in "FILE": line 3: all fields of the line are empty}, "COPY's NULLs in one column are told of");
	is(told(q{ALTER TABLE f OPTIONS (keep_empty_rows 'true'); SELECT array_agg(v) FROM f}), '{a,NULL,b,NULL}', '... and kept by the option');
}
has(read_as("a,b\n1,2\n,\n3,4\n", 'a int, b int'), [ '1|2;3|4;', 'left out 1 line', 'line 3', '"keep_empty_rows"' ], 'so is a line of delimiters');
is(read_as("a,b\n1,2\n,\n\n3,4\n", 'a int, b int', q{keep_empty_rows 'true'}), '1|2;|;3|4', '... which the option keeps, unlike a blank line');
for my $case ([ ",\n,\n", 'a int, b int' ], [ "\n\n", 'a int' ])
{
	create(@{$case}, q{header 'false'}, q{delimiter ','});
	like(told('SELECT count(*) FROM f'), qr/\A0\nleft[ ]out[ ]2[ ]lines/x, "a file of only empty rows is told of, for ($case->[1])");
	is(told(q{ALTER TABLE f OPTIONS (keep_empty_rows 'true'); SELECT count(*) FROM f}), 2, '... and kept');
}
for my $text (",\n,\n", ",,\n,,\n", "a,b\n,,\n,,,\n")
{
	create($text, 'a int, b int', q{delimiter ','});
	like(told('SELECT count(*) FROM f'), qr/\A0\nleft[ ]out[ ]2[ ]lines/x, 'empty fields are told of at any width: ' . $text =~ s/\n/ /grx);
}
has(read_as("a,b\n1,2\n,,\n3,4\n", 'a int, b int', q{keep_empty_rows 'true'}), [ 'ERROR', '3 fields instead of 2' ], '... and must have the right one to be kept');

# ---- titles and headers

create("Report\nid,n\n1,2\n", q{});
is(rows(), '1|2', 'a title is skipped');
add("Report\nof May\nid,n\n3,4\n");
is(rows(), '1|2;3|4', '... and so are other titles');
is(read_as("Report\n#x\nid,n\n\n1,2\n \n#y\nThe end\n\n", 'id int, n int', q{skip_lines '1'}, q{comment '#'}, q{skip_last_lines '1'}), '1|2', 'blank lines and those of options get no NOTICE');
is(read_as("n\n#x\n1\n", 'n int', q{comment '#'}, q{keep_empty_rows 'true'}), '1', 'a comment is no empty row');
is(read_as("1,2\n3,4\nid,n\n", 'id int, n int'), '1|2;3|4', 'a header that sorting has moved is no repetition');
done_testing();

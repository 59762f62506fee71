# What CREATE decides about CSV and JSON files, what it says, and how a user overrules it.
# The options' effect on one file, its pieces and its encodings is in test/unit/test_read_flat.c.
use strict;
use warnings;
use File::Path qw(remove_tree);
use PostgreSQL::Test::Utils;
use Test::More;
use FlatFiles qw(flat_files said add last_file rows create options types has);

my ($node, $dir) = flat_files('layout');

# The NOTICEs of queries are in left_out.pl.
my $quiet = 'SET client_min_messages = warning;';
sub read_as { my @arguments = @_; create(@arguments); return rows($quiet); }

# ---- one decision

my $german = "Report\n\nid;amount;day\n1;1.234,5;31.01.2026\n";
my $decided = '{delimiter=;,header=true,skip_lines=2,"decimal_separator=,",date_order=dmy,"inferred_options=delimiter, header, skip_lines, decimal_separator, date_order, columns"}';
for my $columns (q{}, 'id int, amount numeric, day date')
{
	is(create($german, $columns) =~ s/\A.*?NOTICE:\s+//rx, q{table "f" gets the options delimiter ';', header 'true', skip_lines '2', decimal_separator ',', date_order 'dmy'},
		"one NOTICE has the layout of ($columns)");
	is(options(), $decided, '... which is stored');
}
said("CREATE SCHEMA s; IMPORT FOREIGN SCHEMA x FROM SERVER lake INTO s OPTIONS (format 'csv', location '$dir', as_table 'i')");
has(said(q{SELECT ftoptions FROM pg_foreign_table WHERE ftrelid = 's.i'::regclass}), [ substr $decided, 1, -1 ], 'IMPORT stores the same');
said('DROP SCHEMA s CASCADE');
add("id;amount;day\n2;2.500;01.02.2026\n");
add("One\nTwo\nThree\nid;amount;day\n3;1;03.02.2026\n");
add("id;amount;day\n4;2.5;01/31/2026\n5;2.500;02/01/2026\n");
add("6,7.5,2026-01-01\n");
is(rows($quiet), '1|1234.5|2026-01-31;2|2500|2026-02-01;3|1|2026-02-03;4|2.5|2026-01-31;5|2.500|2026-02-01;6|7.5|2026-01-01',
	'the decision settles a later file, unless that shows another layout');
add("id,amount,day\n7,1,01/02/2026\n");
has(rows(), [ 'day or the month first', '"date_order"' ], 'a file from another source has no part in it');
has(rows(q{ALTER FOREIGN TABLE f OPTIONS (date_order 'dmy');}), ['01/31/2026 has day and month in another order'], 'ADD makes an inferred option the user\'s, which holds for all files');
has(said(q{ALTER TABLE f OPTIONS (date_order 'mdy')}), ['more than once'], '... and then an ordinary one');
said(q{ALTER FOREIGN TABLE f OPTIONS (DROP skip_lines, SET delimiter ';')});
has(options(), ['"inferred_options=header, decimal_separator, columns"'], '... as do SET and DROP');

is(create([], 'id int, day date'), q{}, 'declared columns may come before their files');
add("day|id\n31/01/2026|1\n");
is(rows() . options(), '1|2026-01-31{}', '... which are then read by their own layout');
my $dump = "$dir.sql";
$node->command_ok([ 'pg_dump', '-t', 'f', '-f', $dump, 'postgres' ], 'a dump');
said('DROP FOREIGN TABLE f;' . slurp_file($dump));
is(options(), '{}', '... is restored without a look at the files');

has(create([ "n,x\n1,1.5\n", "T\nn;x\n2;2.500\n" ], q{}), [ q{options header 'true'}, 'delimiter varies', 'titles varies' ], 'files that differ leave the option open');
has(rows(), ['2.500 can have a decimal'], '... and share no spelling');
create("Ann,5\nBo,6\n", 'name text, n int');
add("Cy,2019\nDi,7\n");
add("n,name\n8,Ed\n");
is(rows(), 'Ann|5;Bo|6;Cy|2019;Di|7;Ed|8', 'where files have no header, a year is data, but names are a header');
create("Title\nid,n\n1,2\n", q{}, q{skip_lines '1'}, q{header 'true'});
add("id,n\n3,4\n5,6\n");
has(rows(), [ 'line 1', '"skip_lines" skips it' ], 'skip_lines does not cost a file with fewer titles its first row');

my $days = "day,n\n" . "01/02/2026,1\n" x 1500 . "13/02/2026,1\n";
create($days, $_) and is(said('SELECT min(day) FROM f'), '2026-02-01', "a date far down decides for ($_)") for q{}, 'day date';

# ---- a failure

for my $case ([ "a,b\n1,2\n3\n", 'line 3', '"skip_last_lines"' ], [ q{}, 'cannot infer' ], [ [], 'no CSV files' ], [ join(q{,}, map { "c$_" } 1 .. 17_000) . "\n", 'more than 16384 fields' ])
{
	my ($files, @parts) = @{$case};

	has(create($files, q{}), [ 'ERROR', @parts ], "CREATE fails: $parts[0]");
}
is(said(q{SELECT to_regclass('f') IS NULL}), 't', '... and leaves no table');
has(said("CREATE FOREIGN TABLE f () SERVER lake OPTIONS (location '@{[ last_file() ]}')"), [ 'ERROR', '"format"' ], 'a forgotten format is named');
has(create("a\n1\n", q{}, $_), [ 'ERROR', (split /[ ]/x)[0] ], "$_ is refused") for q{skip_lines '-1'}, q{date_format '%d/%m/%y'}, q{date_format 'yyyy-MM-dd HH:mm'}, q{array_path 'a'};

# ---- columns that become text: the NOTICE's options read them

for my $case (
	[ [ '$5.00', '-$1' ], q{number_symbols '$'}, '5.00;-1' ], [ [ '12%', '(3.00)' ], q{number_symbols '%, ()'}, '12;-3.00' ],
	[ [ "\xc2\xa35", "7 \xe2\x82\xac" ], "number_symbols '\xc2\xa3, \xe2\x82\xac'", '5;7' ], [ [ 'NA', 9, '#N/A', '\\N', 10 ], q{null_words 'NA, #N/A, \\N'}, ';9;;;10' ],
	[ [ '"1,234,567"', '"98,000"' ], q{decimal_separator '.'}, '1234567;98000' ], [ [ '"1,5"', 2 ], q{decimal_separator ','}, '1.5;2' ],
	[ [ '31/01/26', '01/02/70' ], q{date_format 'DD/MM/YY'}, '2026-01-31;1970-02-01' ], [ ['05-Jan-26 10:30'], q{date_format 'DD-Mon-YY'}, '2026-01-05 10:30:00' ])
{
	my ($values, $option, $expected) = @{$case};
	my $text = "x,k\n" . join q{}, map { "$_,1\n" } @{$values};

	has(create($text, q{}), [ 'NOTICE', 'is text', '"x" has the value ' . $values->[0] =~ tr/"//dr, "It needs $option." ], "$values->[0] names $option");
	is(read_as($text, q{}, $option) =~ s/[|]1//grx, $expected, '... which reads it');
}
has(create([ "x,k\n1,1\n", "x,k\nNA,1\n" ], q{}), [ 'value NA in "' . last_file() ], 'the value can be in another file');
unlike(create("x,k\nAnn,1\n7,1\nBo,1\n", q{}), qr/is[ ]text/x, 'a column of words needs no NOTICE');
is(read_as("tel;ip;n\n612 345 678;192.168.100.200;1.234\n", q{}, q{decimal_separator ','}), '612 345 678|192.168.100.200|1234', 'the option makes no number of a code');
has(read_as("k,x\n1,$_->[0]\n", "k int, x $_->[1]"), [ 'ERROR', "HINT", $_->[2] ], "$_->[0] in a declared column names $_->[2]")
  for [ '$5', 'numeric', 'number_symbols' ], [ 'NA', 'int', 'null_words' ], [ '31/01/26', 'date', 'date_format' ], [ '1.5', 'bigint', 'numeric' ];

# ---- lines that are no rows

my $footnote = "day,n\n2026-01-05,5\n2026-01-06,6\n,\nSource: our own count,\n";
has(create($footnote, q{}), [ 'Source: our own count', q{skip_last_lines '1'} ], 'a footnote names its option');
is(read_as($footnote, q{}, q{skip_last_lines '1'}) . types(), '2026-01-05|5;2026-01-06|6date,bigint', '... which skips it');
for my $text ("k,n\na,5\nb,6\nTotal amount,11\n", "k,n\n" . "a,5\n" x 2000 . "TOTAL 2026,10000\n", "k,n\na,5\nb,6\nTransactions Total,11\n")
{
	has(read_as($text, q{}), [ 'totals', '"skip_last_lines"' ], 'so does ' . ($text =~ /(.*)\n\z/x)[0]);
}
has(rows('ALTER FOREIGN TABLE f ALTER n TYPE numeric(10,2);'), ['totals'], '... also after a change of type');
is(rows(q{ALTER FOREIGN TABLE f OPTIONS (skip_last_lines '1');}), 'a|5.00;b|6.00', '... until it is skipped');
has(rows(q{ALTER FOREIGN TABLE f OPTIONS (SET skip_last_lines '0');}), ['Total|11.00'], '... or called a row');
is(read_as("fund,kind,units\nA,buy,2\nA,buy,3\nA,buy,1\nA,buy,4\nA,sell,10\n", q{}) =~ tr/;//, 4, 'a sale of all units is a row');
my $years = "Region,Sales,,Cost,\n,2025,2026,2025,2026\nNorth,1,2,3,4\n";
has(create($years, q{}), [ 'ERROR', '"header" to 2' ], 'a second header names its option');
is(read_as($years, q{}, q{header '2'}), 'North|1|2|3|4', '... which skips it');
has(create("name,v\nUnits,V\nkey,volts\nA,1\nB,2\nC,3\n", q{}), [q{It needs header '3'}], '... as does a third');
unlike(create("k,n\na,1\nb,2\nc,many\n", q{}), qr/skip_last/x, 'a word in a last row is no footnote');
has(create("x y\n1.5 2\n3 4\n", q{}), [ 'ERROR', q{"delimiter" to ' '} ], 'numbers between blanks name their option');
is(read_as(qq{"mpg";"cyl"\n"Mazda";21;6\n"Fiat";32;4\n}, q{}) . said('SELECT column_1 FROM f WHERE cyl = 4'), 'Mazda|21|6;Fiat|32|4Fiat', "R's row names are a column");
is(read_as("Measured on Monday, 5 January, by the lab\nx,y\n1,2\n3,4\n5,6\n", q{}), '1|2;3|4;5|6', 'a title can have more commas than the header');

is(read_as("name,zip\nAnn,SW1A\nBob,12345\nCy,23456\n", q{}), 'Ann|SW1A;Bob|12345;Cy|23456', 'a postcode above numbers is no unit');
my $stray = qq{id\ttitle\n1\t"Heroes\n2\tLow\n3\tSingle 12"\n4\tEnd\n};
has(read_as($stray, 'id int, title text'), [ 'ERROR', 'line 2', '"quote"' ], 'two stray quotes in a TSV file join no rows');
is(read_as($stray, q{}, q{quote ''}), '1|"Heroes;2|Low;3|Single 12";4|End', '... where the option says that they are characters');
is(read_as($stray, q{}, q{quote '"'}), qq{1|Heroes;2\tLow;3\tSingle 12;4|End}, '... but where it says that they are quotes');
is(read_as(qq{id\ttitle\n1\t"a\nb"\n}, q{}), '1|a;b', 'a value of several lines needs no option');

# ---- JSON

has(create('{"id":1,"amount":5}', 'id int, amuont int'), [ 'NOTICE', '"amuont"' ], 'CREATE tells of a member that the files lack');
has(read_as('{"d":2026}', 'd date'), [ 'ERROR', 'can be a year', '"unit"' ], 'a year is no date');
is(read_as('{"d":2026}', q{d date OPTIONS (unit 'days')}), '1975-07-20', '... unless it counts days');
create([ ('{"a":1}') x 5, qq({"a":1}\n) x 600_000 . '{"b":7}' ], q{});
has(said('SELECT sum(b) FROM f'), [ "7\n", 'NOTICE', 'column "b"' ], 'a member gets its column, however late it comes');
my $results = '{"n":2,"results":[{"id":1},{"id":2}]}';
has(create($results, q{}), [ 'ERROR', q{"array_path" to 'results'} ], 'one object needs the option for its array');
is(read_as($results, q{}, q{array_path '$'}), '2|[{"id": 1}, {"id": 2}]', '... which can also name the object');
my $features = '{"about":"' . 'x' x 5e6 . '","features":[' . join(q{,}, ('{"id":2,"geometry":{"type":"Point"}}') x 150_000) . ']}';
has(create($features, q{}), [ 'ERROR', '"array_path"' ], '... also a large one');
create($features, q{}, q{array_path 'features'});
is(said('SELECT count(*), sum(id) FROM f'), '150000|300000', '... which the option reads');
has(read_as('{"t":"a\ud83d","j":["\u0000"]}', 't text, j jsonb'), [ 'surrogate', '"invalid_text"' ], 'half a surrogate pair names its option');
is(rows(q{ALTER FOREIGN TABLE f OPTIONS (invalid_text 'replace');}), "a\xef\xbf\xbd|[\"\xef\xbf\xbd\"]", '... which replaces it');
is(rows(q{ALTER FOREIGN TABLE f OPTIONS (SET invalid_text 'null');}), q{|}, '... or reads NULL');
is(read_as(qq({"n":"NA","d":"5-Jan-26"}\n{"n":1}), q{}, q{null_words 'NA'}, q{date_format 'DD-Mon-YY'}), '|2026-01-05;1|', 'JSON takes the options for values');

# ---- bad records

create("id,n\n1,2\n2,x\n3\n4,\"5\n5,6\n", 'id int, n int, value_error text', q{bad_records 'skip'});
is(said("$quiet SELECT count(*) FROM f; SELECT sum(id) FROM f; SELECT sum(n) FROM f"), "2\n6\n8", 'all queries skip the same records');
has(said('EXPLAIN (ANALYZE) TABLE f'), ['Bad Records: 3'], '... and count them');
has(rows(q{ALTER FOREIGN TABLE f OPTIONS (SET bad_records 'null');}), [ '1|2|;||line 3, column "n"', ';||line 4: the record has 1', ';||line 5: a quote', ';5|6|' ], 'value_error has the reasons');
has(read_as(qq({"a":1}\n{"a":\n{"a":3}\n), q{}, q{bad_records 'null'}), ['1|;|line 2: invalid JSON;3|'], '... also as an inferred column');
is(read_as("n,value_error\n1,a\n", q{}, q{bad_records 'null'}), '1|a|', "... beside a file's own");
create("id,t\n" . qq{1,"a\nb"\nx,y\n2,"@{[ 'z' x 200 ]}\n} x 160_000, 'id int, t text', q{bad_records 'skip'});
has(said('SET bifang.thread_rows_min = 1000; SELECT count(*), sum(id) FROM f; EXPLAIN (ANALYZE) SELECT sum(id) FROM f'), [ '160000|160000', 'Bad Records: 320000' ], 'threads skip the same');

# ---- nothing is lost or changed on a guess

my $skip = q{bad_records 'skip'};
my $pair = 'id int, k int';
my $groups = "Person,,Result,\nid,name,km,min\n1,Ann,3,4\n2,Bo,7,8\n";
for my $case (
	[ 'an empty line of units', '1|12;2|13', "id,k\r\n,\r\n1,12\r\n2,13\r\n", q{}, q{header '2'} ],
	[ 'an empty line above the units', '1|12', "id,k\n\nno,km\n1,12\n", q{}, q{header '3'} ],
	[ 'an empty line in place of the units', '1|12;2|13', "id,k\n\n1,12\n2,13\n", q{}, q{header '2'} ],
	[ 'a comment inside the header', '1|12', "id,k\n#x\nno,km\n1,12\n", $pair, q{header '2'}, q{comment '#'} ],
	[ 'a title above two lines of header', '1|12', "Title\nid,k\nno,km\n1,12\n", $pair, q{header '2'} ],
	[ 'groups above the names', '1|Ann|3|4;2|Bo|7|8', $groups, q{}, q{header '2'}, q{skip_lines '0'} ],
	[ 'a repeated header of two lines', 'a|b;c|d', "id,k\nno,km\na,b\nid,k\nno,km\nc,d\n", q{}, q{header '2'} ],
	[ 'a quoted title', 'Ann|Oslo;Bo|Rome', qq{"Report"\n"name","city"\n"Ann","Oslo"\n"Bo","Rome"\n}, q{} ],
	[ 'a quoted label', 'x|y|5.5', qq{"Account","123"\n\n"a","b","amount"\n"x","y","5.5"\n}, q{} ],
	[ 'a header above short records', 'Ann|unknown|;Bo|5|;Cy|6|', "name,age,note\nAnn,unknown\nBo,5\nCy,6\n", q{}, q{missing_columns 'null'} ],
	[ '... in quotes', '5|;6|', qq{"a"\t"b"\n"5"\n"6"\n}, q{}, q{missing_columns 'null'} ],
	[ 'a short record has no say', '2|2.5|a;3|1250|b', "id;x;y\n1;1.5\n2;2,5;a\n3;1.250;b\n", 'id int, x numeric, y text', $skip ],
	[ 'a number against the option', '2|2.5', qq{id,x\n1,"1,5"\n2,2.5\n}, 'id int, x numeric', $skip, q{decimal_separator '.'} ],
	(map { [ "a first record that is cut, in ($_)", '3|4|5;6|7|8', "1,2\n3,4,5\n6,7,8\n", $_, $skip ] } q{}, 'a int, b int, c int'),
	[ 'a quote that closes lines later', '2|Bo|6;4|TV 55"|8;5|Ed|9', qq{id,n,k\n1,a,"5\n2,Bo,6\n4,TV 55",8\n5,Ed,9\n}, 'id int, n text, k int', $skip ],
	[ 'a bad record of several lines', '1|a|2;5|Ed|9', qq{id,n,k\n1,a,2\n2,"Main St\n3,b,4\nNorway"\n5,Ed,9\n}, 'id int, n text, k int', $skip ],
	[ '... that is too wide', '1|a|2;5|Ed|9', qq{id,n,k\n1,a,2\n2,"Main St\nOslo",3,4\n5,Ed,9\n}, 'id text, n text, k int', $skip ],
	[ 'a quoted title above a year', 'Ann|5;Bo|6', qq{"Report"\n"name","2025"\n"Ann","5"\n"Bo","6"\n}, q{}, q{header 'true'} ],
	[ "R's rows of words", 'Mazda|Japan|x;Ford|USA|y', qq{"make","land"\n"Mazda","Japan","x"\n"Ford","USA","y"\n}, q{} ],
	[ "R's first row of NA", 'Mazda||;Ford|1|6', qq{"a","b"\n"Mazda",NA,NA\n"Ford",1,6\n}, q{}, q{null_words 'NA'} ],
	[ 'a line of a log among JSON lines', '1;3', qq({"a":1}\n[{thread-1}] started\n{"a":3}\n), 'a int', $skip ],
	[ 'the pattern that takes most', '2026-02-01 10:30:45', "t\n01.02.2026 10.30.45\n", 't timestamp', q{date_format 'DD.MM.YYYY HH24.MI|DD.MM.YYYY HH24.MI.SS'} ],
	[ 'a comment at the end', '1|5', "id,k\n1,5\n99,5\n# end\n", $pair, q{comment '#'}, q{skip_last_lines '1'} ],
	[ "a file's own value_error", '1|x', "id,value_error\n1,x\n", q{}, $skip ],
	[ 'escapes in JSON', '2026-01-31|;|1', '{"d":"31\/01\/26","n":"N\/A"}{"n":1}', q{}, q{date_format 'DD/MM/YY'}, q{null_words 'N/A'} ],
	[ '... in declared columns', '2026-01-31|', '{"d":"31\/01\/26","n":"N\/A"}', 'd date, n int', q{date_format 'DD/MM/YY'}, q{null_words 'N/A'} ],
	[ 'an array and commas among JSON lines', '1|;2|;3|;4|', qq({"a":1},\n[{"a":2},{"a":3}]\n{"a":4},), q{}, q{bad_records 'null'} ],
	[ 'the longest symbol', '5;6', "x\n5 kg\n6 US\$\n", 'x int', q{number_symbols 'g, kg, $, US$'} ],
	[ 'symbols of money', '$6.00', "x\nEUR 6.00\n", 'x money', q{number_symbols 'EUR'} ],
	[ "another column's groups", '1.25|1234567', "lat,n\n1.250,1.234.567\n", 'lat float8, n bigint' ],
	[ 'a first row with symbols', 'Ann|5;Bo|6', "Ann,5 kg\nBo,6 kg\n", q{}, q{number_symbols 'kg'} ],
	[ 'a comment with the names in order', '1|5', "#id,k\n1,5\n", $pair, q{comment '#'} ],
	(map { [ "the path $_->[0]", '1', $_->[1], q{}, "array_path '$_->[0]'" ] } [ '/a.b', '{"a.b":[{"a":1}]}' ], [ 'd.i', '{"d":{"i":[{"a":1}]}}' ]))
{
	my ($name, $expected, @arguments) = @{$case};

	is(read_as(@arguments), $expected, "read right: $name");
}
for my $case (
	[ [ 'line 3', '"skip_lines"' ], $groups, 'id int, name text, km int', q{header '2'} ],
	[ [ 'line 3', 'counted an empty line' ], "id,k\n\nno,km\n1,12\n2,13\n", 'id text, k text', q{header '2'} ],
	[ [ 'line 2', 'can be a row' ], "id,k\n2,6\n3,7\n", $pair, q{header '2'} ],
	[ [ 'line 2', '"skip_lines"' ], "name,age,note\nAnn,unknown\nBo,5\nCy,6\n", q{} ],
	[ [ 'another decimal separator', '"decimal_separator"' ], qq{id,x\n1,"1,5"\n2,2.5\n4,1.250\n}, 'id int, x numeric', $skip ],
	[ [ 'another order', '"date_order"' ], "id,d\n1,13/01/2026\n2,01/14/2026\n", 'id int, d date', $skip ],
	[ ['3 fields instead of 2'], qq{"a","b"\n"1",5,6\n"2",7\n"3",8,9\n"4",1,2\n}, q{}, $skip ],
	[ [ 'too many', '3 fields' ], "id,k\n1,5,\n2,6,\n3,7,\n4,8\n", $pair, $skip ],
	[ [ 'too many', '1 field instead' ], "id,k\n3;4\n5;6\n", $pair, $skip ],
	[ [ 'line 4', 'totals', 'Raise' ], "k,n\na,10\nb,20\nTotal,30\nSource: Office\n", q{}, q{skip_last_lines '1'} ],
	[ [ 'line 4', 'totals' ], "k,n\na,10\nb,20\nTotal,30\nSource: Office,\n", q{} ],
	[ [ 'line 4', 'totals' ], "k,n\na,10\nb,20\nTotal,30\nSource: Office\n", q{}, $skip ],
	[ ['misplaced quote'], qq{id,k\n1,a\n2,"b\nc\nd",x\n3,e\n}, 'id text, k text', $skip ],
	[ ['x does not fit type bigint'], "k,n\n1,x\n", 'k int, n bigint' ],
	[ ['arrays of values'], '[[1,2]]', q{} ],
	[ ['misplaced quote'], qq{id,k\n1,"5\n2,6\n3,7"\n}, $pair, $skip ],
	[ ['"date_format"'], "t\n01.02.2026 10.30.45\n", 't timestamp', q{date_format 'DD.MM.YYYY HH24.MI'} ],
	[ [ '10-30-15', '"date_format"' ], "t\n2026-02-01-10-30-15\n", 't timestamp', q{date_format 'YYYY-MM-DD-HH24-MI'} ],
	[ ['1.250 can have'], "lat\topts\n1.250\t1,5\n", q{} ],
	[ ['a header with other columns follows'], "id,ms\n1,5\nid,ms,status\n2,6,ok\n3,7,ok\n", q{} ],
	[ ['1601 columns'], join(q{,}, map { "c$_" } 1 .. 1601) . "\n", q{} ],
	[ ['"skip_lines" skips it'], qq{"k","id"\n600,2\n}, $pair, q{skip_lines '1'} ],
	[ ['"comment" skips it'], "#id,k\n1,5\n2,6\n", $pair, q{comment '#'}, q{header 'true'} ],
	[ ['stands above the header'], "Ann,Jan 2026\nBo,Feb 2026\nname,d\nzed,Mar 2026\n", 'name text, d date', q{date_format 'Mon YYYY'} ])
{
	my ($parts, @arguments) = @{$case};

	has(create(@arguments) . rows(), [ 'ERROR', @{$parts} ], "refused: @{$parts}");
}
has(create($_->[1], q{}), ["to '$_->[0]'"], "the HINT names the path $_->[0]")
  for [ '/a.b', '{"a.b":[{"a":1}]}' ], [ 'd.i', '{"d":{"i":[{"a":1}]}}' ], [ 'r', '{"r":[{"a":1}]}{"r":[{"a":2}]}' ];
has(create("a,b\n05-Jan-26,31/01/2026\n", q{}, q{date_format 'DD-Mon-YY'}), ['several patterns'], 'a date in another form needs a second pattern');
has(create("k,d\n1,01/02/2026\n", q{}), [ 'NOTICE', '"date_order"' ], 'CREATE tells of dates that no query will read');
has(create("k,x\n1,12%\n2,#DIV/0!\n3,3%\n", q{}), [ 'value #DIV/0!', 'null_words' ], 'the NOTICE shows the word that its advice is about');
create([], 'k text, s numeric', q{number_symbols 'kg'});
add("k\ts\n$_ kg\n") for "A\t1.234,50", "B\t2.500";
has(rows(), [ 'ERROR', '2.500 can have' ], "another file's decimal comma counts also before a symbol");
create("id,k\n1,5\n", q{}, $skip);
add("id,k\n2,0123\n");
has(rows(), [ 'ERROR', 'looks like a code' ], 'a value that contradicts an inferred type by its zero is no bad record');
create("Title\nid,k\n1,5\n", q{});
said(q{ALTER FOREIGN TABLE f OPTIONS (header 'false'), OPTIONS (delimiter ',')});
has(options(), ['inferred_options=skip_lines}'], 'each part of an ALTER overrules');
remove_tree($dir, { keep_root => 1 });
add("7,7\n3,4\n");
is(rows(), '7|7;3|4', '... and an inferred skip_lines removes no line');
for my $case ([ "location '$dir/'", '{inferred_options=}' ], [ q{format 'json'}, '{}' ])
{
	create($german, q{});
	has(said("ALTER FOREIGN TABLE f OPTIONS (SET $case->[0])") . options(), [ 'loses the inferred options delimiter', $case->[1] ], 'another ' . (split /[ ]/x, $case->[0])[0] . ' drops the inferred options');
}

# ---- wide tables, and decimals in the lake

create(join(q{,}, map { "c$_" } 1 .. 1500) . "\n" . (join(q{,}, (1) x 1500) . "\n") x 2, q{});
is(said('SELECT sum(c1500) FROM f'), 2, '1,500 columns are inferred');
my $bytes = said("BEGIN; CREATE FOREIGN TABLE wide () SERVER lake OPTIONS (format 'csv', location '$dir'); SELECT sum(total_bytes) FROM pg_backend_memory_contexts");
cmp_ok(($bytes =~ /\A(\d+)/x)[0], '<', 150e6, '... in the memory of one description of the table for each');
has(said('CREATE FOREIGN TABLE l (a numeric, b numeric(9,2)) SERVER lake; ALTER TABLE l ADD c numeric'), [ 'column "a" as a string', 'numeric(p, s)', 'column "c" as a string' ],
	'a decimal that reaches the lake as a string gets a NOTICE');
has(said(q{CREATE TABLE m USING bifang WITH (server = 'lake') AS SELECT 1.5 AS d}), ['column "d" as a string'], '... also in CREATE TABLE AS');
is(said('CREATE FOREIGN TABLE exact (b numeric(9,2)) SERVER lake') =~ /string/x, q{}, '... and no other');
done_testing();

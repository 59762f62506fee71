# Evidence belongs to its column: what CREATE stores for each column, what it says, and how a user corrects it.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use FlatFiles qw(flat_files said add last_file rows create read_as options column_options types has);

my ($node, $dir) = flat_files('evidence');

# ---- numbers

for my $columns (q{}, 'id int, price numeric, lat float8')
{
	has(create("id;price;lat\n1;2,50;48.137\n", $columns), [ q{decimal_separator ','}, 'Column "lat": no value shows', 'HINT' ], "CREATE names the column in doubt for ($columns)");
	has(rows(), [ 'ERROR', 'column "lat"', '48.137 can have', 'of the column' ], "... which another column's comma does not decide");
	is(rows(q{ALTER TABLE f ALTER lat OPTIONS (decimal_separator '.');}), '1|2.50|48.137', '... but its own option');
	add("id;price;lat\n2;1.200;1.200\n");
	is(said('SELECT price, lat::float8 FROM f WHERE id = 2'), '1200|1.2', '... also in a later file');
}
has(create("id;price;lat\n1;2,50;48.13\n", q{}), [q{decimal_separator '.' for "lat", decimal_separator ',' for "price"}], 'CREATE names the columns if they differ');
add("id;price;lat\n2;1.200;48.137\n");
is(rows(), '1|2.50|48.13;2|1200|48.137', 'each column keeps its own separator');
for my $lat (q{}, 48)
{
	create("id;price;lat\n1;2,50;$lat\n", $lat ? q{} : 'id int, price numeric, lat numeric');
	add("id;price;lat\n2;2,50;48.137\n");
	has(rows(), [ 'ERROR', '48.137 can have' ], "a column that had only '$lat' takes no separator");
}
has(read_as("lat;price\n48.5;2,500\n", q{}), [ 'ERROR', '2,500 can have' ], 'between semicolons, a point makes no thousands either');
for my $case ([ "a;b\n2.5;48.137\n", q{}, '2.5|48.137' ], [ "a;b\n2,50;1.200\n", 'a numeric, b int', '2.50|1200' ], [ "a;b\n2,50;1.200\n3,10;15\n", q{}, '2.50|1200;3.10|15' ],
	[ qq{a,b\n2.5,"1,200"\n3.5,15\n}, 'a numeric, b numeric', '2.5|1200;3.5|15' ])
{
	my ($text, $columns, $expected) = @{$case};

	is(read_as($text, $columns), $expected, 'only one reading is likely in ' . $text =~ s/\n/ /grx);
}
for my $case ([ "a;b\n2,50;1,200\n", q{} ], [ "a;b\n2,50;1,000\n", 'a numeric, b int' ], [ "a;b\n2,50;1,200\n", 'a numeric, b money' ], [ "a;b\n31/01/2026;{02/03/2026}\n", 'a date, b date[]' ],
	[ qq{a,b\n2.5,"1,200"\n}, 'a numeric, b numeric' ], [ "a,b\n31/01/2026,02/03/2026\n", q{} ])
{
	has(read_as(@{$case}), [ 'ERROR', 'column "b"', 'can have', 'HINT:  Set option' ], 'another column does not decide in ' . $case->[0] =~ s/\n/ /grx);
}
is(rows(q{ALTER TABLE f OPTIONS (date_order 'dmy');}), '2026-01-31|2026-03-02', "... but the table's option does");

# The same holds in a later file, for a column that showed nothing at CREATE.
for my $case ([ '31/01/2026;', '01/02/2026;03/02/2026', 'date', 'ERROR' ], [ '2,50;12', '2,50;1,200', 'numeric', 'ERROR' ], [ '2.50;12', '2.50;48.137', 'numeric', '48.137' ],
	[ '31/01/2026;', '02/03/2026;02/13/2026', 'date', 'ERROR' ], [ '2,50;3', '1.250;3.5', 'numeric', 'ERROR' ])
{
	my ($first, $later, $type, $expected) = @{$case};

	create("a;b\n$first\n", "a $type, b $type");
	add("a;b\n$later\n");
	has(rows(), $expected eq 'ERROR' ? [ 'ERROR', 'can have' ] : ["|$expected"], "$later after $first: $expected");
}
create("price;lat\n2,50;48.137\n", q{});
has(rows('ALTER TABLE f DROP price;'), [ 'ERROR', '48.137 can have' ], 'a dropped column decides no more than before');
create("a;b\n2,50;12\n", 'a numeric, b int');
add("a;b\n2,50;1.200\n");
is(rows(), '2.50|12;2.50|1200', 'a declared integer has only one reading');

# ---- dates

has(create("id,a,b\n1,31.01.2026,02/03/2026\n", q{}), [ q{date_order 'dmy'}, 'Column "b": no value shows' ], 'a date in another spelling decides nothing');
has(rows(), [ 'ERROR', 'column "b"', '"date_order"' ], '... so the query asks');
is(rows(q{ALTER TABLE f ALTER b OPTIONS (date_order 'mdy');}), '1|2026-01-31|2026-02-03', '... for the option of the column');
is(read_as(qq({"d":null}\n{"d":"03/02/2026"}\n{"d":"31/01/2026"}\n), 'd date'), ';2026-02-03;2026-01-31', 'in JSON, a date settles the others of its column');
add('{"d":"04/02/2026"}');
is(said('SELECT count(*) FROM f WHERE d = \'2026-02-04\''), 1, '... and those of later files');
create([], 'd date');
said(q{ALTER TABLE f OPTIONS (SET format 'json')});
add(qq({"d":"03/02/2026"}\n{"d":"31/01/2026"}\n));
add(qq({"d":"01/31/2026"}\n{"d":"31/01/2026"}\n));
is(rows(), '2026-02-03;2026-01-31;2026-01-31;2026-01-31', '... also in files that came after the table, unless they have both orders');

# ---- corrections

my $both = "a;b\n1,5;31.01.2026\n";
my $stored = 'a:decimal_separator=, inferred_options=decimal_separator;b:date_order=dmy inferred_options=date_order';
create($both, 'a numeric, b date');
is(column_options(), $stored, 'the options stand on the columns');
$node->command_ok([ 'pg_dump', '-t', 'f', '-f', "$dir.sql", 'postgres' ], 'a dump');
is(said('DROP FOREIGN TABLE f;' . slurp_file("$dir.sql")) . column_options(), $stored, '... restores them');
add("a;b\n1.5;01.31.2026\n");
is(rows(), '1.5|2026-01-31;1.5|2026-01-31', 'a later file can show another spelling');
has(rows(q{ALTER TABLE f ALTER a OPTIONS (decimal_separator ',');}), [ 'ERROR', '1.5 has another decimal separator' ], "... but not against a user's option");
for my $case ([ q{OPTIONS (date_order 'mdy')}, 1 ], [ q{OPTIONS (SET date_order 'mdy')}, 1 ], [ 'OPTIONS (DROP date_order)', 0 ], [ 'ALTER b OPTIONS (DROP date_order)', 0 ],
	[ q{DROP b, OPTIONS (date_order 'mdy')}, 1 ])
{
	my ($change, $has_option) = @{$case};

	create($both, 'a numeric, b date');
	is(said("ALTER TABLE f $change") . column_options(), $stored =~ s/;.*//rx, "$change replaces the inferred option of the column");
	is(options() =~ /date_order=mdy/x ? 1 : 0, $has_option, '... on the table');
}
create($both, 'a numeric, b date');
like(said("ALTER TABLE f OPTIONS (SET location '$dir/')"), qr/date_order\nDETAIL:.*columns[ ]lose/x, 'a new location tells of them');
is(column_options(), q{}, '... and drops them');
create("a;b\n1.200;2,5\n", 'a numeric, b numeric', q{decimal_separator ','}, q{header 'true'}, q{inferred_options 'decimal_separator'}, q{delimiter ';'});
is(rows(), '1200|2.5', 'a table that release 0.5 has stored keeps its one separator');

# ---- names

for my $columns (q{}, 'qty int, price int')
{
	create("qty,price\n1,20\n", $columns, q{header 'true'});
	add("unit_price,quantity\n30,2\n");
	has(rows(), [ 'ERROR', "none of the table's columns", '"match_by_name"' ], "a table that was bound by names takes no positions, with ($columns)");
	is(rows('ALTER TABLE f OPTIONS (DROP match_by_name);'), '1|20;30|2', '... unless the user says so');
}
is(read_as("x,y\n1,20\n", 'qty int, price int', q{header 'true'}), '1|20', 'a header with other names from the start is skipped');
create("qty,price\n1,20\n", q{}, q{header 'true'});
has(rows('ALTER TABLE f RENAME qty TO a; ALTER TABLE f RENAME price TO b;'), [ '1|20', 'loses the inferred option match_by_name' ], '... as after renaming all columns');
for my $change ('RENAME qty TO "QTY"', "OPTIONS (SET location '$dir/')")
{
	create("qty,price\n1,20\n", q{}, q{header 'true'});
	add("unit_price,quantity\n30,2\n");
	has(rows("ALTER TABLE f $change;"), [ 'ERROR', '"match_by_name"' ], 'but not after ' . substr $change, 0, 20);
}

create('{"id":1,"amount":5}', q{});
add('{"id":2}');
has(rows(), [ '1|5;2|;', 'NOTICE', last_file(), 'no member for column "amount"', '"missing_columns"' ], 'a file that lacks a member gets a NOTICE');
is(said('SELECT sum(id) FROM f'), 3, '... if the query reads that column');
add('{"id":3,"total":7}');
is(scalar(() = rows() =~ /NOTICE/gx), 1, '... once for all files');
is(rows(q{ALTER TABLE f OPTIONS (missing_columns 'per_file');}), '1|5;2|;3|', '... until the option allows it');
has(read_as([ '{"a":1,"b":2}', '{"a":2}' ], 'a int, b int'), [ '1|2;2|;', 'NOTICE', last_file(), 'column "b"' ], 'so it is with declared columns');
is(read_as([ qq({"a":1}\n{"a":2,"b":3}\n), '{"a":4,"b":null}', q{}, '[]' ], 'a int, b int'), '1|;2|3;4|', 'single objects may lack a member, and a file may have no object');

# ---- a first line of words

has(read_as("Ann,Oslo\nBo,Rome\n", 'name text, city text'), [ 'ERROR', '"header"' ], 'declared columns lose no line of words');
has(read_as("Ann\nBo\n", 'name text'), [ 'ERROR', '"header"' ], '... nor does a single one');
has(create("name,city\nAnn,Oslo\n", q{}), [ 'NOTICE', q{header 'true'} ], 'for inferred columns, it is the header');
add("Bo,Rome\nCy,Bern\n");
has(rows(), [ 'ERROR', '"header"' ], '... which a later file needs too');
has(create($_, q{}), [ 'ERROR', 'a header or data', '"header"' ], 'it resembles the rows in ' . s/\n/ /grx)
  for "Ann,Oslo\nBo,Oslo\n", "u17,Oslo\nu4,Rome\n", "Ann,ann\@a.org\nBo,\nCy,cy\@mail.net\n", "Ann,https://a.org\nBo,http://b.net/x\n", "a3f9c2,Oslo\nb71e0d,Rome\n0c44aa,Bern\n",
  "abc9f2,Oslo\nb71e0d,Rome\n0c44aa,Bern\n";
unlike(create($_, q{}), qr/ERROR/x, 'it has names in ' . s/\n/ /grx)
  for "name,email\nAnn,ann\@a.org\n", "\@id,name\n\@ann,Ann\n", "name,line1\nAnn,5 Elm\nBo,17 Oak Road\n", "name,sha1\nAnn,c3f9\n", "AB12,price\nCD34,5\nEF56,6\n",
  "ICD10,disease\nA00.1,cholera\nB20.0,HIV\n", "NUTS3,name\nDE111,Stuttgart\nFR101,Paris\n";

# ---- a delimiter at the end of some lines

has(create("amount,tip\n5,1\n1,200,\n", q{}), [ 'ERROR', 'line 3', '3 fields instead of 2', 'ends with a delimiter', '"missing_columns"' ], 'an empty extra field can show a shifted row');
is(read_as("a,b\n1,2\n3,4,\n", 'a int, b int, rest text', q{skip_lines '1'}, q{header 'false'}, q{missing_columns 'null'}), '1|2|;3|4|', "... and the hint's options read it");

# ---- advice

has(create($_, q{}), [ 'NOTICE', 'no value yet', 'Column "fee"' ], 'a column without values gets a NOTICE') for "id,fee\n1,\n2,\n", "id,fee\n1,null\n2,NA\n3,\n", '{"id":1,"fee":null}', '{"id":1,"fee":""}';
for my $codes ([ 'A/5 21171', 113_803, 373_450 ], [ '193518217X', '1935182170', '1935182171' ], [ qw(a b c d), 1 .. 5 ])
{
	my $notice = create("k,code\n" . join(q{}, map { "1,$_\n" } @{$codes}), q{});

	ok($notice =~ /is[ ]text/x && $notice !~ /null_words/x, "$codes->[0] is no word for NULL") or diag $notice;
}
has(create("k,x\n1,unknown\n2,5\n3,unknown\n4,6\n5,7\n", q{}), ['null_words'], 'a repeated word may be one');
has(read_as('{"id":1}', 'doc jsonb'), [ 'ERROR', q{member '$'} ], 'a table of whole objects is told its option');
is(read_as('{"id":1}', q{doc jsonb OPTIONS (member '$')}), '{"id": 1}', '... which reads them');
has(create("id,name\n1,'Ann'\n2,'Bo'\n", $_) . rows(), [ 'ERROR', 'single quotes', q{"quote" to ''''} ], "single quotes need their option for ($_)") for q{}, 'id int, name text';
is(read_as("id,name\n1,'Ann'\n", q{}, q{quote '"'}), "1|'Ann'", '... which keeps them');
is(read_as("id,name\n1,'Ann'\n", q{}, q{quote ''''}), '1|Ann', '... or removes them');
unlike(create("id,name\n1,'Allo'\n2,Bo\n", q{}), qr/single/x, 'one value in single quotes is a text');
done_testing();

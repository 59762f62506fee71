# Folders of CSV and JSON files: which files make a table, and that one spelling has one value in it.
use strict;
use warnings;
use File::Path qw(make_path remove_tree);
use File::Basename qw(dirname);
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

my $node = new_lake('folders', fsync => 'off', init => [ extra => [qw(-E UTF8 --locale=C)] ]);
my $dir = PostgreSQL::Test::Utils::tempdir() . '/f';

# The rows, and after them the messages, but for a bare list of options (csv_layout.pl).
sub said
{
	my ($sql) = @_;
	my (undef, $rows, $messages) = outcome($node, $sql);

	return join "\n", grep { $_ ne q{} } $rows, $messages =~ s/^.*NOTICE:.*gets[ ]the[ ]options.*(?:\n(?!DETAIL)|\z)//mrx;
}

sub put
{
	my (%files) = @_;

	for my $name (keys %files)
	{
		make_path(dirname("$dir/$name"));
		append_to_file("$dir/$name", $files{$name});
	}
	return;
}

# Makes the table f over a new folder, and reads it.
sub folder
{
	my ($files, $columns, @options) = @_;
	my $options = join ', ', "location '$dir'", (grep { /json/x } keys %{$files}) ? "format 'json'" : "format 'csv'", @options;

	remove_tree($dir);
	put(%{$files});
	$node->safe_psql('postgres', 'DROP FOREIGN TABLE IF EXISTS f');
	return said("CREATE FOREIGN TABLE f ($columns) SERVER lake OPTIONS ($options); SELECT f FROM f ORDER BY 1");
}

# ---- files that do not belong together

my $sale = "id,amount\n1,10\n";
is(folder({ 'a.csv' => $sale, 'empty.dat' => q{}, $_ => "About the files\nMade each night\n" }, q{}), '(1,10)', "$_ is skipped") for qw(README.txt README.md LICENSE readme a.csv.sha256 Thumbs.db desktop.ini);
for my $other (qw(2.csv.bz2 3.dat))
{
	like(folder({ 'a.csv' => $sale, $other => $sale }, $_), qr/\A[^\n]*ERROR:.*\Q$other\E"[ ]is[ ]not[ ]a[ ]CSV[ ]file.*HINT:.*"location"/sx, "$other is refused for ($_)") for q{}, 'id int, amount int';
}
is(said("ALTER TABLE f OPTIONS (SET location '$dir/**/*.csv'); SET client_min_messages = warning; TABLE f") =~ s/\n.*//rsx, '1|10', '... unless a pattern leaves it out');
is(folder({ 'license.txt' => $sale, 'README.csv' => $sale }, q{}), "(1,10)\n(1,10)", 'but no data with such a name');
like(folder($_, q{}), qr/no[ ]column[ ]in[ ]common.*HINT:.*"header"/sx, 'files without a common name are refused: ' . join q{ }, sort keys %{$_})
  for ({ 'a.csv' => $sale, 'notes.txt' => "About\nthem\n" }, { 'p1' => "Ann,Oslo\nBo,Rome\n", 'p2' => "Cy,Bern\nDi,Linz\n" },
  { 'x/a.csv' => $sale, 'x/notes' => "About\nx\n", 'y/a.csv' => $sale, 'y/notes' => "About\ny\n" });
like(folder({ 'a.csv' => "x\n1\n", 'b.csv' => "y\n2\n", 'c.csv' => "x,y\n3,4\n", 'd.csv' => q{} }, q{}), qr/\A[(]1,[)]\n[(]3,4[)]\n[(],2[)]\n/x, 'unless a third links them');
like(folder({ 'a.csv' => "x\n1\n", 'b.csv' => "y\n2\n" }, q{}, "missing_columns 'per_file'"), qr/\A[(]1,[)]\n[(],2[)]\n/x, 'or the option asks for it');
like(folder({ 'a' => "2,2.5\n", 'b' => $sale }, q{}), qr/\A[(]1,10[)]\n[(]2,2[.]5[)]\n/x, 'a part without a header has the columns of the others');

# ---- names

is(folder({ 'a.csv' => "Order ID\n1\n", 'b.csv' => "order_id\n2\n" }, q{}), "(1)\n(2)", 'names are merged as the scan matches them');
like(folder({ 'a.json' => '{"Order ID":1,"id":1}', 'b.json' => '{"order_id":2,"_id":2}' }, q{}), qr/\A[(]1,1,[)]\n[(]2,,2[)]\n.*2\ columns\ are\ not\ in\ all\ files/x, 'also in JSON');
like(folder({ 'a.csv' => "k,a_b\n1,1\n", 'b.csv' => "k,ab,a_b\n2,3,2\n" }, q{}), qr/\A[(]1,1,\d?[)]\n[(]2,2,3[)]\n/x, 'an exact name comes first');

# ---- missing columns

like(folder({ 'a.csv' => $sale, 'b.csv' => "id,amount,tax\n3,30,1\n" }, q{}), qr/\A[(]1,10,[)]\n[(]3,30,1[)]\n.*NOTICE.*"tax".*1[ ]of[ ]2.*a[.]csv/sx, 'a NOTICE names the file that lacks a column');
put('c.csv' => "id,amount,tax\n4,40,1\n5,5");
like(said('TABLE f'), qr/c[.]csv":[ ]line[ ]3:[ ]the[ ]record[ ]has[ ]2[ ]fields/x, 'and a record that is cut off stays an error');
is(said(q{ALTER FOREIGN TABLE f OPTIONS (SET missing_columns 'null'); SELECT count(*) FROM f}), 4, "but not with 'null'");
like(said("CREATE SCHEMA s; IMPORT FOREIGN SCHEMA x FROM SERVER lake INTO s OPTIONS (format 'csv', location '$dir/[ab].csv', as_table 'i'); SELECT ftoptions FROM pg_foreign_table WHERE ftrelid = 's.i'::regclass"),
	qr/missing_columns=per_file/x, 'IMPORT does the same');

# ---- one spelling

my $sales = 'town text, sales numeric(10,2)';
my %german = ('m=1/a.tsv' => "town\tsales\nA\t1.234,50\nB\t2.500\n", 'm=2/a.tsv' => "town\tsales\nC\t2.500\n");
my $asks = qr/m=2.*2[.]500[ ]can[ ]have.*HINT:.*"decimal_separator"/sx;
is(folder(\%german, $sales), "(A,1234.50)\n(B,2500.00)\n(C,2500.00)", "one file's decimal comma decides for the table");

# The table has decided on a decimal point before the files come.
sub later
{
	my ($files, $columns) = @_;

	folder({ 'm=0/a.tsv' => "town\tsales\nZ\t1.5\n" }, $columns);
	put(%{$files});
	return said('TABLE f');
}
like(later({ %german, map { ("m=3/$_.tsv" => "town\tsales\nD\t1\n") } 1 .. 20 }, "$sales, m int"), $asks, "2.500 is ambiguous beside another file's decimal comma");
like(said('SELECT sales FROM f WHERE m = 2'), $asks, 'also if the query skips that file');
is(said(q{ALTER FOREIGN TABLE f OPTIONS (decimal_separator ','); SELECT DISTINCT sales FROM f WHERE m > 0 AND town IN ('B', 'C')}), '2500.00', 'until the option settles it');
like(later({ %german, 'm=2/a.tsv' => "town\tsales\n" . "C\t7\n" x 1500 . "C\t2.500\n" }, $sales), $asks, 'also far down in a file');
like(folder({ %german, 'm=1/a.tsv' => "town;sales\nA;1.234,50\n" }, $sales), $asks, 'also beside another delimiter');
is(folder({ 'a.tsv' => "town\tsales\nA\t2.500\n", 'b.tsv' => "town\tsales\nB\t1.5\n" }, $sales), "(A,2.50)\n(B,1.50)", 'but not beside points');

# ---- a first line that can be data

like(folder({ 'a.csv' => $_ }, q{}), qr/ERROR:.*header[ ]or[ ]data.*HINT:.*"header"/sx, 'the option is needed for ' . s/\n/ /grx)
  for "Ann,Oslo\nBo,Rome\nCy,Oslo\n", "Ann,NA\nBo,7\n", "Ann,5,unknown\nBo,6,7\n", "A1,x\nA2,y\n", "A12,Ann\n13,Bo\n", "SW1A 1AA,Ann\n10115,Bo\n", "Store 1,2024,2025\nStore 2,1500,1700\n",
  "0,1,2\n5,6,7\n", ",0\n0,5\n";
like(folder({ 'a.csv' => $_ }, q{}), qr/\A[(]/x, 'but not for ' . s/\n/ /grx)
  for "name,n\nAnn,NA\nBo,7\n", "name,price\nAnn,\$5\n", "land,2019,2020\nDE,1,2\n", "col1,col2\n1,2\n", "V1,V2\n1,2\n", "name,city\nAnn,Oslo\nname,city\n", ",name\n0,Ann\n", "1,2,3\n4,5,6\n";

# ---- a title that can be a row

my $wide = 'name text, a int, b int, c int';
for my $case ([ "Ann,1,,\nname,a,b,c\nZoe,6,7,8\n", 1 ], [ "Report\nError:,5,6,7\nname,a,b,c\nZoe,6,7,8\n", 2 ], [ "Ann,,,\nname,a,b,c\nZoe,,,\n", 1 ])
{
	my ($text, $line) = @{$case};

	like(folder({ 'a.csv' => $text }, $wide), qr/ERROR:.*line[ ]$line:.*HINT:.*"skip_lines"/sx, 'an error names the line of ' . $text =~ s/\n/ /grx);
	like(folder({ 'a.csv' => $text }, $wide, "skip_lines '$line'"), qr/\A[(]Zoe[^\n]*\z/x, '... which the option skips');
}
like(folder({ 'a.csv' => "Ann,Oslo\n\nname,city\nZoe,Bern\n" }, 'name text, city text'), qr/ERROR:.*line[ ]1:/x, 'also of words above an empty line');
is(folder({ 'a.csv' => "$_\nname,a,b,c\nZoe,6,7,8\n" }, $wide), '(Zoe,6,7,8)', "but the title $_ is skipped") for 'Report,,,', 'Report', 'Made by:,Ann,,';
done_testing();

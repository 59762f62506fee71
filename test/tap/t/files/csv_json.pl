# CSV and JSON files through SQL: types, folders, inference, a store, threads and parallel workers.
# How a single file is understood is in test/unit/test_read_flat.c.
use strict;
use warnings;
use Encode qw(encode);
use File::Basename qw(dirname);
use File::Path qw(make_path);
use HTTP::Tiny;
use IO::Compress::Gzip qw(gzip);
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use StorePeer qw(start_store store_requests);

my $node = new_lake('flat', fsync => 'off', init => [ extra => [qw(-E UTF8 --locale=C)] ], timezone => 'UTC');
my $dir = PostgreSQL::Test::Utils::tempdir();
my $url = start_store();

sub sql { my ($text) = @_; return $node->safe_psql('postgres', $text); }
sub failure { my ($text) = @_; return (outcome($node, $text))[2]; }
sub gzipped { my ($text) = @_; gzip(\$text, \my $bytes) or BAIL_OUT('gzip failed'); return $bytes; }

sub put
{
	my ($name, $bytes) = @_;

	make_path(dirname("$dir/$name"));
	open(my $file, '>:raw', "$dir/$name") or BAIL_OUT("$name: $!");
	print {$file} $bytes;
	return close $file;
}

# Statements that make the table f anew.
sub table
{
	my ($columns, $name, @options) = @_;
	my $options = join ', ', "location '$dir/$name'", $name =~ /json/x ? "format 'json'" : "format 'csv'", @options;

	return "DROP FOREIGN TABLE IF EXISTS f; CREATE FOREIGN TABLE f ($columns) SERVER lake OPTIONS ($options);";
}

sub columns_of
{
	my ($name) = @_;
	return "SELECT string_agg(attname || ' ' || format_type(atttypid, atttypmod), ', ' ORDER BY attnum) FROM pg_attribute WHERE attrelid = '$name'::regclass AND attnum > 0;";
}

# ---- what COPY writes comes back, in any type

my $types = 'b bool, s smallint, r real, d float8, n numeric, m numeric(7,2), w numeric(30,4), t text, v varchar(5), c char(3), y bytea, u uuid, day date, '
	. 'tm time, ts timestamp(3), tz timestamptz, iv interval, j jsonb, a int[], e mood, p pair, ip inet, g int4range, bits bit(3), pos positive';
sql(<<~"SQL");
	CREATE TYPE mood AS ENUM ('sad', 'ok'); CREATE TYPE pair AS (x int, y text); CREATE DOMAIN positive AS int CHECK (VALUE > 0);
	CREATE TABLE h ($types);
	INSERT INTO h SELECT i % 2 = 0, -i, i / 7.0, i / 3.0, i * 1.125, i / 4.0, i * 1e15, repeat(E'a",\\n', i % 3), 'v', 'c', int4send(i), md5(i::text)::uuid,
		date '2024-02-01' + i, time '10:00' + i * interval '1.5s', timestamp '2024-02-28' + i * interval '1h 0.25s', to_timestamp(i * 1e7), i * interval '1 day 1s',
		jsonb_build_object('k', i), ARRAY[i, NULL], 'ok', (i, 'x y')::pair, '10.0.0.1', int4range(0, i), '101', i FROM generate_series(1, 100) i;
	INSERT INTO h (s, y) VALUES (0, '');
	COPY h TO '$dir/all.csv' (FORMAT csv, HEADER);
	COPY h TO '$dir/bare.csv' (FORMAT csv, DELIMITER ';', NULL 'nil', ESCAPE '\\', FORCE_QUOTE *);
	SQL
my $differences = 'SELECT count(*) FROM ((TABLE h EXCEPT ALL TABLE f) UNION ALL (TABLE f EXCEPT ALL TABLE h)) x';
is(sql(table($types, 'all.csv') . $differences), 0, 'every type is read as COPY wrote it');
is(sql(q{SELECT count(*) FROM f WHERE a = '{7,NULL}' AND e = 'ok' AND j = '{"k": 7}' AND g = '[0,7)' AND n = 7.875 AND y = int4send(7) AND s = -7}), 1, '... and can be searched');
is(sql(table($types, 'bare.csv', "null 'nil'", "decimal_separator '.'", "escape '\\'") . $differences), 0, '... also without a header, with the options of COPY');
is(sql('SET enable_hashjoin = off; SELECT sum((SELECT count(*) FROM f WHERE s = -i)) FROM generate_series(1, 20) i'), 20, '... and in rescans');

put('a.jsonl', qq|{"id":1,"who":{"name":"Ann"},"tags":["a"],"at":1700000000,"r":"[1,2)"}\n{"id":2}\n|);
is(sql(table(q{id int, name text OPTIONS (member 'who.name'), tags text[], at timestamp OPTIONS (unit 's'), r int4range}, 'a.jsonl') . 'TABLE f'),
	"1|Ann|{a}|2023-11-14 22:13:20|[1,2)\n2||||", 'members of JSON become columns');
like(failure(table('at timestamp', 'a.jsonl') . 'TABLE f'), qr/line\ 1,\ column\ "at".*HINT:.*"unit"/sx, 'a time in seconds needs its unit');
is(sql(table(q{}, 'a.jsonl') . columns_of('f')), 'id bigint, who jsonb, tags jsonb, at bigint, r text', 'columns of JSON are inferred');

# ---- encodings and errors

put('de.csv', encode('cp1252', "Gr\x{f6}\x{df}e;Tag\r\n1,234;01.02.2024\r\n"));
like(failure(table('x numeric, tag date', 'de.csv') . 'TABLE f'), qr/de\.csv":\ line\ 1:\ .*UTF-8.*HINT:.*"encoding"/sx, 'another encoding is named');
like(failure(table(q{}, 'de.csv', "encoding 'windows-1252'") . 'TABLE f'), qr/de\.csv":\ line\ 2,.*1,234.*HINT:.*"decimal_separator"/sx, '... as is 1,234');
like(failure(q{ALTER FOREIGN TABLE f OPTIONS (decimal_separator ','); TABLE f}), qr/line\ 2,\ column\ "Tag".*HINT:.*"date_order"/sx, '... and 01.02.2024');
is(sql(q{ALTER FOREIGN TABLE f OPTIONS (date_order 'dmy'); TABLE f}), '1.234|2024-02-01', '... until options settle them');
# The second bytes of these characters are a backslash and a bar, and some pairs lie across two reads.
for my $case ([ 'Shift_JIS', 'cp932', "\x{8868}\x{30dd}\x{ff71}" ], [ 'CP936', 'cp936', "\x{4e57}\x{5104}a" ], [ 'Big5', 'big5-eten', "\x{529f}\x{56db}a" ], [ 'EUC-KR', 'euc-kr', "\x{d55c}\x{ae00}a" ])
{
	my ($option, $encoding, $word) = @$case;
	my $hex = unpack 'H*', encode('UTF-8', $word);

	put('asia.csv', encode($encoding, "t|i\n" . "$word|10\n" x 200_000));
	is((outcome($node, table('t text, i int', 'asia.csv', "encoding '$option'") . q{SELECT encode(t::bytea, 'hex'), sum(i) FROM f GROUP BY t}))[1], "$hex|2000000", "$option is read");
}
put('asia.csv', "t,i\na,1\n\x95,2\n");
like(failure(table('t text', 'asia.csv', "encoding 'SJIS'") . 'TABLE f'), qr/line\ 3:\ .*no\ character/x, 'half a character is an error');
put('de.tsv', "n\tprice\n1.234\t7,25\n");
like(failure(table('n numeric', 'de.tsv') . 'TABLE f'), qr/1\.234\ can\ have\ a\ decimal/x, "1.234 is ambiguous beside another column's decimal comma");
put('grown.csv', "a,b\n1,2\na,b,c\n3,4,5\n");
like(failure(table('a int, b int, c int', 'grown.csv', "missing_columns 'null'") . 'TABLE f'), qr/line\ 3:\ the\ record\ has\ 3\ fields/x, 'rows above a longer header are no title');
put('zeros.csv', "n\n-007\n1\n");
is(sql(table(q{}, 'zeros.csv') . columns_of('f')), 'n text', 'a leading zero counts behind a minus too');
like(failure(table('s int, nope int', 'all.csv') . 'TABLE f'), qr/the\ file\ has\ no\ column\ "nope"/x, 'a missing column is an error');
like(failure(table('t int', 'all.csv') . 'CREATE ROLE guest; CREATE VIEW v AS TABLE f; GRANT SELECT ON v TO guest; SET ROLE guest; TABLE v'),
	qr/the\ value\ does\ not\ fit/x, 'a role that reads through a view is not shown values');
sql('DROP VIEW v');
put('long.csv.gz', gzipped("a,b\n1,\"" . 'x' x 20_000_000));
like(failure(table('a int, b text', 'long.csv.gz') . 'TABLE f'), qr/line\ 2:\ the\ record\ is\ longer\ than\ the\ limit\ of\ 4194304/x, 'the longest record is 4 MiB');

# ---- what could be misread

sub rows_of
{
	my ($text, $columns, @options) = @_;
	my $name = $text =~ /^[{]"/x ? 'case.jsonl' : 'case.csv';

	put($name, $text);
	my (undef, $out, $err) = outcome($node, 'SET client_min_messages = warning;' . table($columns, $name, @options) . 'TABLE f');
	return $out . $err;
}

my $texts = 'a text, b text, c text, d text';
is(rows_of("$_\nw,x,y,z\nk,l,m,n\n", $texts, "header 'true'"), "w|x|y|z\nk|l|m|n", "the promised header $_ is no title") for 'id,,,', ',,,';
is(rows_of("id,,,\nw,x,y,z\nk,l,m,n\n", q{}, "header 'true'"), "w|x|y|z\nk|l|m|n", '... also for inferred columns');
is(rows_of("Report,,,\nd,c,b,a\nw,x,y,z\n", $texts, "header 'true'"), 'z|y|x|w', '... but a title above names is one');
for my $case ([ 'p,q', 'w,x,y,z' ], [ 'p', '1,2,3,4' ], [ 'p,q,r', 'w,x,y,' ], [ 'p', 'w,,,' ], [ q{,}, 'w,x,y,z' ])
{
	my ($header, $row) = @$case;

	like(rows_of("$header\n$row\nk,l,m,n\n", $texts, "header 'true'"), qr/line\ 2:\ .*fewer\ fields.*HINT:.*"missing_columns"/sx, "$row below the short header $header is not lost");
	is(rows_of("$header\n$row\nk,l,m,n\n", $texts, "header 'true'", "missing_columns 'null'"), "$row\nk,l,m,n" =~ tr/,/|/r, '... and the option settles it');
}
is(rows_of("Report\np,q\nw,1\n", 'a text, b int', "header 'true'"), 'w|1', 'a short line above words above numbers is a title');
like(rows_of("a,b\nw,x\n$_\ny,z\n", 'a text, b text'), qr/case\.csv":\ line\ 3:\ .*another\ order.*HINT:.*"header"/sx, 'a header in another order is refused')
	for 'b,a', qq{\xef\xbb\xbf"B","A"};
is(rows_of("a,b\nb,b\na,b\nab,ba\n", 'a text, b text'), "b|b\nab|ba", '... but no row that only resembles it');

for my $names ('2019,2020', '2020,2019', '2010,2015,2020', '2024-01-01')
{
	my $row = $names =~ s/[^,]+/7/grx;

	is(rows_of("country,$names\nDE,$row\n", q{}), "DE,$row" =~ tr/,/|/r, "$names above amounts are names");
}
like(rows_of($_, q{}), qr/line\ 1:\ .*header\ or\ data.*HINT:.*"header"/sx, 'years that can be names or values need the option')
	for "country,2019\nDE,7\n", "Ann,2019,2020\nBob,2001,2005\n";
like(rows_of($_, 'country text, x int, y int'), qr/line\ 1:\ .*HINT:.*"header"/sx, '... also for declared columns') for "land,2010,2020\nDE,1,2\n", "country,10,20\nDE,1,2\n";
put('sizes.csv', "size,10,20\nS,1,2\n");
like(failure(table(q{}, 'sizes.csv')), qr/NOTICE:.*header\ 'false'/x, 'inference says when it finds no header');
put('units.csv', "id,weight\n,kg\n1,2.5\n2,3\n");
like(failure(table(q{}, 'units.csv')), qr/ERROR:.*units.*HINT:.*"header"/sx, 'a row of units needs the option');
is(rows_of("0,1\n1,0\n0,1\n", q{}, "header 'true'"), "1|0\n0|1", 'a row can equal a header of numbers');
is(rows_of("size,10,20\nS,1,2\nM,10,10\nL,3,4\n", '"10" int', "header 'true'"), "1\n10\n3", '... or have the names of columns');

is(rows_of(qq|{"A":1}\n{"a":2}\n{"a":3,"A":4}|, '"A" int, a int'), "1|\n|2\n4|3", 'a member fills only the column of its own name');
is(rows_of(q|{"Order ID":1,"_id":2}|, 'order_id int, id int'), '1|', 'members are found like the names of a header');
like(rows_of(q|{"Order ID":1,"order-id":2}|, 'order_id int'), qr/line\ 1,\ column\ "order_id".*HINT:.*"member"/sx, '... unless two fit one column');
like(rows_of(q|{"AB":1}|, '"Ab" int, ab int'), qr/several\ columns.*HINT:.*"member"/sx, '... or one fits two');

is(rows_of("i;m\n1;7,25\n2;-1.234\n", 'i int, m money'), "1|\$7.25\n2|-\$1,234.00", 'money has the separator of its column');
is(rows_of(qq{m\n"\$1,234.50"\n(\$.5)\n}, 'm money'), "\$1,234.50\n-\$0.50", '... also with symbols');
like(rows_of("i;m\n1;1,234\n", 'm money'), qr/line\ 2,\ column\ "m".*HINT:.*"decimal_separator"/sx, '... and can be ambiguous');
my $dates = qq{a;r\n{1/2/2024,NULL,2024-03-04};["01.02.2024 10:00",)\n};
like(rows_of($dates, 'a date[]'), qr/line\ 2,\ column\ "a".*HINT:.*"date_order"/sx, 'so can dates in an array');
is(rows_of($dates, 'a date[], r tsrange', "date_order 'dmy'"), '{2024-02-01,NULL,2024-03-04}|["2024-02-01 10:00:00",)', '... until the option settles them');
is(rows_of("i;r\n1;[01/02/2024,13/02/2024)\n", 'r daterange'), '[2024-02-01,2024-02-13)', '... or another date');
like(rows_of("i;a\n1;{01/02/03}\n", 'a date[]', "date_order 'dmy'"), qr/year\ of\ four\ digits/x, '... but never a short year');
is(rows_of(qq|{"r":"[01/02/2024,)"}\n{"r":null}\n{"r":"empty"}|, 'r daterange', "date_order 'dmy'"), "[2024-02-01,)\n\nempty", '... also in JSON');
is(rows_of(qq{i;a\n1;"{""7,25"",NULL,1.234}"\n}, 'a money[]'), '{$7.25,NULL,"$1,234.00"}', 'money in an array has the separator of its column');
like(rows_of("i;a\n1;{1.234}\n", 'a money[]'), qr/line\ 2,\ column\ "a".*HINT:.*"decimal_separator"/sx, '... or is ambiguous');
like(rows_of(@$_), qr/line\ 1,\ column\ "m".*decimal\ point/sx, 'money in JSON has no decimal comma') for [ '{"m":"7,25"}', 'm money' ], [ '{"m":"{1,\"7,25\"}"}', 'm money[]' ];
rows_of('{"m":"$1,234.50","a":"{7.25,1}","v":""}', 'm money, a money[], v tsvector');
is(sql('SELECT m, a, v IS NULL FROM f'), '$1,234.50|{$7.25,$1.00}|f', '... but groups and symbols');
sql('CREATE TYPE sale AS (note text, gone int, price money, day date); ALTER TYPE sale DROP ATTRIBUTE gone');
is(rows_of(qq{s;a\n(1/2/2024,"7,25",1/2/2024);{"(,1.234,)","(\\"a,b\\",,3.4.2024)"}\n}, 's sale, a sale[]', "decimal_separator ','", "date_order 'dmy'"),
	q{(1/2/2024,$7.25,2024-02-01)|{"(,\"$1,234.00\",)","(\"a,b\",,2024-04-03)"}}, 'the fields of composite values follow the options');
rows_of(qq{v,b,j,a\n"","","",""\n,,1,\n}, 'v tsvector, b varbit, j jsonb, a int[]');
is(sql('SELECT v IS NULL, b IS NULL, j IS NULL, a IS NULL FROM f'), "f|f|t|t\nt|t|f|t", 'quotes make an empty value in the types that have one');
SKIP:
{
	skip('hstore is not installed', 1) if !sql(q{SELECT 1 FROM pg_available_extensions WHERE name = 'hstore'});
	sql('CREATE EXTENSION hstore');
	rows_of(qq{i,h\n1,""\n2,\n3,a=>b\n}, 'i int, h hstore');
	is(sql('SELECT quote_nullable(h) FROM f'), qq{''\nNULL\n'"a"=>"b"'}, '... also in those of extensions');
}
SKIP:
{
	skip('citext is not installed', 1) if !sql(q{SELECT 1 FROM pg_available_extensions WHERE name = 'citext'});
	sql('CREATE EXTENSION citext');
	rows_of(qq{i,t\n1,""\n2,\n3," A "\n}, 'i int, t citext');
	is(sql(q{SELECT quote_nullable(t) FROM f; SELECT i FROM f WHERE t = ' a '}), "''\nNULL\n' A '\n3", 'citext keeps empty texts and blanks');
}
my $late = "i,n\n" . "1,1\n" x 1000 . qq{2,1.234\n3,"1,5"\n};
rows_of("i,n\n", 'n numeric');
put('case.csv', $late);
like(failure('TABLE f'), qr/line\ 1003,\ column\ "n".*HINT:.*"decimal_separator"/sx, 'a column has one separator, even if its first rows have none');

# ---- what an inferred table has not seen

for my $case ([ '12345', '01234' ], [ '12345', '+4930' ], [ '1.5', '01.10' ])
{
	my ($seen, $code) = @$case;

	rows_of("zip\n$seen\n", q{});
	put('case.csv', "zip\n$seen\n0\n$code\n");
	like(failure('TABLE f'), qr/case\.csv":\ line\ 4,\ column\ "zip".*HINT:.*text/sx, "$code is refused in an inferred column of numbers");
}
is(sql('ALTER FOREIGN TABLE f ALTER zip TYPE numeric(7,2); SELECT sum(zip) FROM f'), '2.60', '... until it gets another type');
is(rows_of("zip\n12345\n01234\n", 'zip bigint'), "12345\n1234", '... and never in a declared one');
rows_of('{"zip":12345}', q{});
put('case.jsonl', qq|{"zip":1e5}\n{"zip":null}\n{"zip":"01234"}|);
like(failure('TABLE f'), qr/line\ 3,\ column\ "zip".*HINT:.*text/sx, '... also in JSON');

my $sales = "land,n,x\nDE,1,0.5\nFR,2,1.5\nIT,3,2\nES,5,3\n";
my $many = "land,n,x\n" . "DE,1,2\n" x 8191;    # with one more row, whole batches
like(rows_of($_, q{}), qr/line\ \d+:\ .*totals.*HINT:.*"skip_last_lines"/sx, 'an inferred table refuses a row of totals')
	for "${sales}Grand Total:,11,1.75\n", "${sales},11,7\n", "${sales}Yhteensa,11,\n", "${many}Total,1,2\n,,\n", "${many},8191,\n";
like(failure('SELECT count(*) FROM f'), qr/line\ 8193:/x, '... whatever the query reads');
unlike(rows_of($_, q{}), qr/ERROR/x, '... but no other last row') for "${sales},4,1\n", "${sales}Total Recall,4,1\n", "${sales}Total,1,1\nPL,1,1\n", "${many},1,2\n";
like(rows_of("${sales}Total,11,7\n", 'land text, n bigint'), qr/^Total[|]11\z/mx, 'a declared table has it as a row');

# ---- trees, here and in a store

my %tree = ('sales/year=2023/a.CSV' => "id,amount\n1,2\n", 'sales/year=2024/b.csv.gz' => gzipped("Amount;ID\n2,5;2\n"), 'sales/year=2024/empty.csv' => q{},
	'sales/year=2025/000000_0' => encode('UTF-16', "id\tamount\n3\t4\n"), 'sales/_SUCCESS' => q{}, 'items.tsv' => "name\tok\nnail\ttrue\n");
my $http = HTTP::Tiny->new(proxy => undef, http_proxy => undef, default_headers => { authorization => 'Bearer gcs-token' });
for my $name (keys %tree)
{
	put("tree/$name", $tree{$name});
	$http->put("$url/lake/tree/$name", { content => $tree{$name} })->{success} or BAIL_OUT("cannot put $name");
}
sql(qq{CREATE SERVER s3 FOREIGN DATA WRAPPER bifang_fdw OPTIONS (s3_endpoint '$url');
	CREATE USER MAPPING FOR CURRENT_USER SERVER s3 OPTIONS (s3_access_key_id 'key', s3_secret_access_key 'secret')});
for my $place ([ here => 'lake', "$dir/tree" ], [ there => 's3', 's3://lake/tree' ])
{
	my ($schema, $server, $location) = @$place;

	sql("CREATE SCHEMA $schema; IMPORT FOREIGN SCHEMA x FROM SERVER $server INTO $schema OPTIONS (format 'csv', location '$location', null 'nail')");
	is(sql(columns_of("$schema.sales")), 'id bigint, amount numeric, year integer', "a tree is imported $schema");
	is(sql("TABLE $schema.sales ORDER BY 1; TABLE $schema.items"), "1|2|2023\n2|2.5|2024\n3|4|2025\n|t", '... and read with the options of the import');
}
store_requests();
is(sql('SET bifang.enable_store_cache = off; SELECT id FROM there.sales WHERE year = 2025'), 3, 'a condition on a key');
is(scalar(grep { m{^GET\ /lake/tree/sales/year\S+202[34]/}x } store_requests()), 0, '... reads no other partition');

# A location below a table's directory has deleted or repeated rows too.
for my $case ([ 'Delta Lake', '_delta_log/0.json', 'y=1' ], [ 'Spark streaming', '_spark_metadata/0', 'y=1/m=2' ], [ 'Hudi', 'a/b/.hoodie_partition_metadata', 'a/b' ], [ 'Iceberg', 'metadata/v1.metadata.json', 'data' ])
{
	my ($format, $marker, $below) = @{$case};
	my $root = 'lake/tables/' . substr $format, 0, 4;

	$http->put("$url/$root/$_", { content => "id\n1\n" })->{success} or BAIL_OUT("cannot put $_") for $marker, "$below/part.csv";
	for my $location (map { "s3://$root/$below$_" } q{}, '/*.csv')
	{
		my $table = "DROP FOREIGN TABLE IF EXISTS f; CREATE FOREIGN TABLE f (id int) SERVER s3 OPTIONS (format 'csv', location '$location'";

		like(failure("$table); TABLE f"), qr/cannot\ read\ \Q$format\E.*HINT:.*"raw_files"/sx, "$location is refused");
		is(sql("$table, raw_files 'true'); TABLE f"), 1, '... unless the option asks for all files');
	}
}
put('own/day=1/a.csv', "Day\n7\n");
put('own/day=2/a.csv', "Day\n8\n");
is(sql(table('day int', 'own/*/*.csv') . 'SELECT day FROM f WHERE day = 8'), 8, "below a pattern, a file's own column comes before the key");

# ---- pieces

my $n = 300_000;
my $large = "id,note\n" . join q{}, map { qq($_,"$_,""quoted""\n7,) . 'x' x 90 . qq("\n) } 1 .. $n;
my $query = q{SELECT count(*), sum(id), count(*) FILTER (WHERE note LIKE id || ',"quoted"%') FROM f};
my $answer = join q{|}, $n, $n * ($n + 1) / 2, $n;
my $parallel = 'SET parallel_setup_cost = 0; SET parallel_tuple_cost = 0; SET bifang.vector_aggregates = off;';
put('large.csv', $large);
is(sql(table('id int, note text', 'large.csv') . "SET bifang.thread_rows_min = 1000; $query"), $answer, 'threads share a file with quoted line ends');
is(sql("$parallel $query"), $answer, '... and so do parallel workers');
like(sql("$parallel EXPLAIN (ANALYZE) $query"), qr/CSV\ Files:\ 1.*Pieces\ Read:\ 2/sx, '... in pieces');
is(sql('SELECT id FROM f ORDER BY id DESC LIMIT 1; ANALYZE f; SELECT reltuples FROM pg_class WHERE oid = \'f\'::regclass'), "$n\n$n", 'a top row, and ANALYZE');
put('large.csv', "${large}x,y\n");
like(failure("SET bifang.thread_rows_min = 1000; $query"), qr/line\ ${\ (2 * $n + 2) },\ column\ "id"/x, 'an error in a later piece has its line');
$http->put("$url/lake/large.csv", { content => $large })->{success} or BAIL_OUT('cannot put the large file');
is(sql(qq{DROP FOREIGN TABLE f; CREATE FOREIGN TABLE f () SERVER s3 OPTIONS (format 'csv', location 's3://lake/large.csv');
	SET bifang.thread_rows_min = 1000; $query}), $answer, 'threads share a file of a store');

done_testing();

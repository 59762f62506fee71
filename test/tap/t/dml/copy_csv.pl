# COPY FROM in CSV is parsed in blocks, and means what it means for a heap table: the same rows, count and error with its line.
use strict;
use warnings;
use IO::Select;
use IO::Socket::UNIX;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Peer;

my $dir = PostgreSQL::Test::Utils::tempdir();
my $node = new_lake('copy_csv', options => "warehouse '$dir/lake'", fsync => 'off', jit => 'off', log_statement => 'none', client_min_messages => 'warning',
	'bifang.direct_load_rows' => 8000, 'bifang.thread_rows_min' => 0);
my $session = open_session($node);
my $file = "$dir/in.csv";
sub sql { my ($sql) = @_; return said($session, $sql); }

sql(q{CREATE FUNCTION tried(statement text, t text) RETURNS text LANGUAGE plpgsql AS $$
	DECLARE n bigint; digest text; context text; detail text;
	BEGIN
		EXECUTE statement;
		GET DIAGNOSTICS n = ROW_COUNT;
		EXECUTE format('SELECT count(*) || '' '' || sum(hashtextextended(t::text, 0)) FROM %I t', t) INTO digest;
		RAISE SQLSTATE 'BF000';
	EXCEPTION WHEN SQLSTATE 'BF000' THEN RETURN 'COPY ' || n || ': ' || coalesce(digest, '');
	WHEN OTHERS THEN
		GET STACKED DIAGNOSTICS context = PG_EXCEPTION_CONTEXT, detail = PG_EXCEPTION_DETAIL;
		RETURN concat_ws(' | ', SQLSTATE, SQLERRM, detail, split_part(context, E'\nSQL statement', 1));
	END$$});

sub create
{
	my ($columns) = @_;
	return is(sql("DROP TABLE IF EXISTS heap, lake; CREATE TABLE heap ($columns); CREATE TABLE lake ($columns) USING bifang"), q{}, $columns =~ s/\s+/ /grx);
}

sub put
{
	my ($text) = @_;
	unlink $file;
	return append_to_file($file, $text);
}

sub tried
{
	my ($table, $options, $columns) = @_;
	return sql("SELECT tried(\$\$COPY $table $columns FROM '$file' (FORMAT csv$options)\$\$, '$table')") =~ s/(?:heap|lake)(?![ ]table)/TBL/grx =~ s/foreign\ //rx;
}

sub agrees
{
	my ($text, $what, $options, $columns) = @_;
	put($text);
	my ($lake, $heap) = map { tried($_, $options // q{}, $columns // q{}) } qw(lake heap);
	is($lake, $heap, "... $what");
	return $lake;
}

# How many rows the blocks have given, of the file or through the client.
sub in_blocks
{
	my ($command) = @_;
	my (undef, undef, $notes) = outcome($node, "BEGIN; SET client_min_messages = debug1;\n$command;\nROLLBACK");
	return $notes =~ /(\d+)\ rows\ in\ blocks/x ? $1 : 0;
}

# ---- the grammar

create('id int, s text, t varchar(4)');
my $plain = join q{}, map { qq{$_,"some text, that is ""quoted""",a\n} } 1 .. 5;
my $long = join q{}, map { $_ % 97 ? "$_," . 'x' x ($_ % 200) . ",b\n" : qq{$_,"two\nlines\r",\n} } 1 .. 30_000;
my @lines = (q{1,,""}, q{1,"",}, q{1, "a" ,b}, q{1,a"b,c"d,e}, q{1,"a"b,c}, q{1,"a,c}, q{1,a}, q{1,a,b,}, q{}, q{\.}, q{\.,a,b}, q{1,\.,\N}, q{1,"a\"b","\\\\"},
	q{"1","""","a""b"}, qq{1,"a\n\\.\nb",c}, qq{1,a,b\r}, qq{1,a\rb,c}, "1,\xc3\xa9,\xc3\xa9\xc3\xa9\xc3\xa9\xc3\xa9", "1,\xff,b", "1,\xed\xa0\x80,b", "1,a\0,b", '1,a,12345',
	'1,a,1234  ', qq{x,"a\nb",c}, 'y' x 300 . ',a,b', '1,' . 'z' x 300_000 . ',b', q{1,'a,b',NULL}, q{1,"NULL",NULL});
for my $line (@lines)
{
	my $name = substr($line, 0, 20) =~ s/[^ -~]/?/grx;
	agrees("$plain$line\n$plain", "the line $name");
	agrees("$plain$line\n${plain}bad,,\n" =~ s/\n/\r\n/grx, 'with CR LF, a header and an error', ', HEADER');
	agrees("$plain$line", 'at the end, with other options', q{, NULL 'NULL', ESCAPE '\'});
	agrees("$line\n${plain}1,2\n", 'at the beginning');
}
agrees($plain =~ s/\n/\r/grx, 'lines may end with CR');
agrees($plain =~ tr/,"/;'/r, 'delimiter and quote may differ', q{, DELIMITER ';', QUOTE ''''});
agrees("id,s,t\n$plain", 'a header matches', ', HEADER match');
agrees("id,t,s\nbad,,\n$plain", 'or does not, before a wrong row', ', HEADER match');
agrees(qq{"i\nd","s\r"\n${plain}bad,,\n}, 'a header may have several lines', ', HEADER');
agrees("id\n1\n$plain", 'the first row behind it may be wrong', ', HEADER');
agrees(q{}, 'a file may be empty', ', HEADER');
agrees("${plain}1,\xe9,b\n", 'or in another encoding', q{, ENCODING 'latin1'});
agrees("${plain}1,,\n", 'other options are left to PostgreSQL', ', FORCE_NOT_NULL (s)');
agrees($plain, 'and so are wrong ones', ', FORCE_QUOTE (s)');
like(agrees("$long$_\n$long", "threads meet the line $_"), qr/^COPY\ 60001|line\ 30310/x, '... in its place') for '1,a,b', '1,a"b",c', '1,a', 'x,a,b';

put($long);
is(in_blocks("COPY lake FROM '$file' (FORMAT csv)"), 30_000, 'all rows of a file come in blocks');
is(in_blocks("\\copy lake FROM '$file' (FORMAT csv)"), 30_000, '... and those of a client');
is(in_blocks("SET bifang.enable_batch_load = off; COPY lake FROM '$file' (FORMAT csv)"), 0, '... unless that is switched off');

put($plain);
is(join(q{ }, map { in_blocks("SET bifang.thread_rows_min = $_; COPY lake FROM '$file' (FORMAT csv)") } 0, 250_000), '5 0', '... or the input is small');

for my $text ($long, "${long}1,a\n$long", "$plain\\.\n$long", "${plain}1,a,b", "1,a,b\n")
{
	put($text);
	my ($lake, $heap) = map {
		join q{ }, outcome($node, "BEGIN;\n\\copy $_ FROM '$file' (FORMAT csv)\n\\echo :ROW_COUNT\nSELECT count(*), sum(hashtext(t::text)) FROM $_ t; ROLLBACK")
	} qw(lake heap);
	is($lake =~ s/lake/heap/grx, $heap, 'a client gets the same answer');
}

create('s text');
agrees("a\n\n$_\nb\n", "the line $_ may end the data") for q{\.}, q{"\."}, q{\.x};

# ---- values

my @numbers = (qw(0 -0 -0.0 7 -7 007 +7 1. .5 1.0 1.005 0.10 00.1 32767 32768 -32768 2147483647 2147483648 9223372036854775807 9223372036854775808
	-9223372036854775808 18446744073709551617 9999.99 10000 9999.995 1e3 Infinity - 1_0 16777217 9007199254740993 9007199254740993.001 1.0000000596046447755
	0.000000000000000000000000001 0.0000000000000000000000000001), ' 1', '""');
my @times = ('2026-03-29', '2024-02-29', '2100-02-29', '0000-01-01', '0001-01-01', '2026-00-01', '2026-1-2', '01/02/2026', '2026-01-01 24:00:00',
	(map { "2026-03-29 02:30:00$_" } q{}, qw(. .5 .129 .1234567 Z +00 -03:30 +15:59 +16 +0100 +01:60 Zx)), '2026-10-25T02:30:00', '1850-06-01 12:00:00', '9999-07-01 00:00:60');
my %values = ((map { $_ => \@numbers } 'smallint', 'int', 'bigint', 'real', 'float8', 'numeric', 'numeric(6, 2)', 'numeric(30, 20)'),
	(map { $_ => \@times } 'date', 'timestamp', 'timestamptz', 'timestamptz(2)'), boolean => [qw(t f true false yes T tru fals trux 2)],
	uuid => [qw(a0eebc99-9c0b-4ef8-BB6D-6bb9bd380a11 a0eebc999c0b4ef8bb6d6bb9bd380a11 a0eebc9-99c0b-4ef8-bb6d-6bb9bd380a11 a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a1g)]);
sql(q{SET TimeZone = 'Europe/Berlin'; SET DateStyle = 'German, DMY'});
for my $type (sort keys %values)
{
	my $nulls = ",\n";
	my @differing;
	create("v $type, s text");
	for my $value (@{ $values{$type} })
	{
		put("$nulls$value,\n");
		push @differing, $value if tried('lake', q{}, q{}) ne tried('heap', q{}, q{});
	}
	is("@differing", q{}, '... each spelling has its value or its error');
}
srand 1;
create('a real, b float8');
my $digits = sub { join q{}, map { int rand 10 } 0 .. rand shift };
like(agrees(join(q{}, map { my $n = $digits->(9) . q{.} . '0' x (rand(2) < 1 ? 0 : rand 12) . $digits->(14); "$n,-$n\n" } 1 .. 20_000), 'floats are rounded alike'),
	qr/^COPY\ 20000/x, '... in all rows');

# ---- defaults, domains, constraints and keys

sql(q{CREATE DOMAIN small AS int NOT NULL CHECK (VALUE < 100); CREATE SEQUENCE numbers;
	CREATE FUNCTION moved(id int) RETURNS boolean LANGUAGE sql AS $$SELECT id <> 100 OR set_config('TimeZone', 'Asia/Tokyo', true) <> ''$$});
create(q{id int NOT NULL CHECK (id <> 13), d small DEFAULT 1, j jsonb, a int[], c char(3), origin text DEFAULT 'x', empty int});
my $rows = join q{}, map { qq{$_,5,"{""a"": $_}","{1,$_}",ab\n} } 100 .. 300;
agrees("$rows$_\n$rows", "the row $_", q{}, '(id, d, j, a, c)') for '1,1,,,', '13,1,1,{1},c', ',1,1,{1},c', '1,100,,,', '1,,,,', '1,1,{,{,', '1,1,,,abcd';
agrees(join(q{}, map { "a,$_\n" } 20 .. 2000), 'columns may come in another order', q{}, '(c, id)');
agrees("a\n" x 3000, 'a column without a value may not be NULL', q{}, '(c)');
create(q{no bigint DEFAULT nextval('numbers'), id int, s text, t text});
put($long);
my @numbered = map { sql('ALTER SEQUENCE numbers RESTART') . tried($_, q{}, '(id, s, t)') } qw(lake heap);
is($numbered[0], $numbered[1], '... a sequence follows the order of the rows');
create('id int CHECK (moved(id)), ts timestamptz');
agrees(join(q{}, map { "$_,2026-01-01 00:00:00\n" } 1 .. 300), 'a function may change the time zone between rows');

create('id int, s text, t text');
sql("CREATE TABLE ${_}_parent (LIKE $_) PARTITION BY RANGE (id); ALTER TABLE ${_}_parent ATTACH PARTITION $_ FOR VALUES FROM (0) TO (4)") for qw(heap lake);
like(agrees($plain, 'a partition checks its bounds'), qr/^23514.*line\ 4/x, '... in each row');

create('id int PRIMARY KEY, s text, t text');
agrees($long, 'a table with a key is loaded');
for my $text ("$plain$plain", "$long$plain")
{
	put($text);
	my $in_blocks = tried('lake', q{}, q{});
	like($in_blocks, qr/^23505/x, '... and refuses a key that comes again');
	is($in_blocks, sql('SET bifang.enable_batch_load = off') . tried('lake', q{}, q{}) . sql('RESET bifang.enable_batch_load'), '... as it does row by row');
}
create('id int, ts timestamp');
put("1,2026-01-01\n" x 500 . "2,infinity\nbad,\n");
like(tried('lake', q{}, q{}), qr/cannot\ store\ infinity.*line\ 501:\ "2,infinity"/x, '... a value that the lake cannot hold is refused in its line');

sql('CREATE ROLE loader; GRANT pg_read_server_files TO loader; CREATE ROLE writer; GRANT ALL ON heap, lake TO writer');
for my $role (qw(loader writer))
{
	sql("SET ROLE $role");
	like(agrees("1,\n" x 3000, "$role lacks a privilege"), qr/^42501/x, '... and is refused');
	sql('RESET ROLE');
}

# ---- a client that pauses

# Sends one message of COPY's data and no end, which libpq would hold back. Returns the SQLSTATE of the server's error.
sub error_after
{
	my ($table, $records) = @_;
	my $socket = IO::Socket::UNIX->new(Peer => $node->host . '/.s.PGSQL.' . $node->port) or die "cannot connect: $!\n";
	my $send = sub { my ($kind, $body) = @_; return $socket->syswrite($kind . pack('N', 4 + length $body) . $body) };
	my $got = q{};
	my $await = sub {
		my ($pattern) = @_;
		while ($got !~ $pattern && IO::Select->new($socket)->can_read($PostgreSQL::Test::Utils::timeout_default))
		{
			$socket->sysread($got, 8192, length $got) or last;
		}
		return $got =~ $pattern ? $1 : 'nothing';
	};

	$send->(q{}, pack('N', 3 << 16) . join(q{}, map { "$_\0" } user => sql('SELECT session_user'), database => 'postgres', q{}));
	$await->(qr/(Z)\0\0\0\x05I/x);
	$send->(Q => "COPY $table FROM STDIN (FORMAT csv)\0");
	$send->(d => $records);
	return $await->(qr/VERROR\0C(\w{5})\0/x);
}

is(error_after($_, "1,2026-01-01\nbad,\n"), '22P02', "an error in the first records of $_ comes before the client sends more") for qw(heap lake);

done_testing();

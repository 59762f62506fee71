# The mistakes of a first day get their cause or their fix.
use strict;
use warnings;
use IO::Compress::Gzip qw(gzip);
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

my $dir = PostgreSQL::Test::Utils::tempdir();
my $node = new_lake('first', options => "warehouse '$dir/lake'", fsync => 'off',
	init => [ extra => [qw(-E UTF8 --locale=C)] ], timezone => 'UTC');
my $user = getpwuid $>;

sub messages { my ($sql, $database) = @_; return (outcome($node, $sql, connstr => $node->connstr($database // 'postgres')))[2]; }

sub hints
{
	my ($sql, $hint, $database) = @_;

	return like(messages($sql, $database), qr/^HINT:.*\Q$hint\E/mx, "$sql: $hint" =~ s/\Q$dir\E//grx);
}

$node->safe_psql('postgres', 'CREATE DATABASE bare TEMPLATE template0; DROP TABLE t, p; CREATE TABLE t (id int PRIMARY KEY, n int) USING bifang; CREATE TABLE heap (id int, n int)');
hints($_, 'CREATE EXTENSION bifang_fdw', 'bare') for 'CREATE SERVER s FOREIGN DATA WRAPPER bifang_fdw', 'CREATE TABLE t (a int) USING bifang', q{SELECT bifang.flush('t')};
hints($_, 'is named bifang_fdw') for 'CREATE EXTENSION bifang', 'CREATE SERVER s FOREIGN DATA WRAPPER bifang';
hints('CREATE TABLE u (a int) USING bifang_fdw', 'USING bifang.');

append_to_file("$dir/a.csv", "id,n\n1,2\n");
append_to_file("$dir/a.jsonl", qq({"id":1,"n":2}\n{"id":2,"n":3}\n));
append_to_file("$dir/closed.csv", "id,n\n1,2\n");
gzip("$dir/a.csv", "$dir/a.csv.gz");
mkdir "$dir/closed";
chmod 0, "$dir/closed", "$dir/closed.csv";
hints("CREATE FOREIGN TABLE f () SERVER lake OPTIONS (format 'csv', location '$dir/$_')", qq{operating-system user "$user"}) for 'closed.csv', 'closed/a.csv';
hints("BEGIN; CREATE SERVER s FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse '$dir/closed/lake'); CREATE FOREIGN TABLE c (a int) SERVER s", qq{user "$user"});
chmod oct 700, "$dir/closed";

hints("BEGIN; CREATE FOREIGN TABLE f ($_) SERVER lake OPTIONS (format 'csv', location '$dir/a.jsonl'); TABLE f", q{"format" to 'json'}) for q{}, 'id int, n int';
is($node->safe_psql('postgres', "CREATE FOREIGN TABLE lines (doc jsonb) SERVER lake OPTIONS (format 'csv', location '$dir/a.jsonl', header 'false', delimiter '|', quote '');
	SELECT sum((doc->>'n')::int) FROM lines"), 5, 'options can still read JSON as lines');
append_to_file("$dir/a.tsv", qq({"id":1}\t5\n{"id":2}\t6\n));
is($node->safe_psql('postgres', "CREATE FOREIGN TABLE tabs () SERVER lake OPTIONS (format 'csv', location '$dir/a.tsv'); SELECT sum(column_2) FROM tabs"), 11, 'a first field can be JSON');
hints("CREATE FOREIGN TABLE f () SERVER lake OPTIONS (format 'json', location '$dir/a.csv')", q{"format" to 'csv'});
hints("COPY t FROM '$dir/$_' (FORMAT csv, HEADER)", 'CREATE FOREIGN TABLE f ()') for 'a.csv.gz', '*.csv';
hints("SELECT * FROM $_('$dir/a')", 'CREATE FOREIGN TABLE t ()') for qw(bifang.read_parquet BIFANG.READ_PARQUET read_parquet read_csv bifang.read_csv read_json);
hints('SELECT id, n FROM t GROUP BY id', 'primary key of a lake table');
unlike(messages($_), qr/lake|FOREIGN|bifang_fdw/x, "no hint of ours for $_" =~ s/\Q$dir\E//rx)
  for 'SELECT id, n FROM heap GROUP BY id', 'SELECT id FROM t GROUP BY n', 'BEGIN; TABLE t; SELECT id, n FROM heap GROUP BY id', 'SELECT bifang_2.f()', "COPY heap FROM '$dir/none.csv'", q{SELECT * FROM json_to_record('{}')}, 'SELECT my_read_csv()';

like(messages($_), qr/WARNING:.*"ts".*\nHINT:.*day[(]ts[)]/x, "a partition for each timestamp: $_")
  for q{CREATE TABLE p (ts timestamptz) USING bifang WITH (partition_by = 'ts')}, q{CREATE TABLE q (ts timestamp) USING bifang; SELECT bifang.set_partitioning('q', 'ts')};
unlike(messages(q{CREATE TABLE r (ts timestamptz, d date) USING bifang WITH (partition_by = 'day(ts), d')}), qr/WARNING/x, 'days need no warning');

$node->safe_psql('postgres', q{INSERT INTO t VALUES (1, 2); SELECT bifang.flush('t')});
my ($earliest) = messages(q{SET bifang.as_of_timestamp = '2020-01-01'; TABLE t}) =~ /ERROR:.*table[ ]"t".*\nDETAIL:.*earliest[ ]snapshot[ ]is[ ]of[ ](.*)[.]$/mx;
ok($earliest, 'a time before the first snapshot names the table and its earliest time');
is($node->safe_psql('postgres', "SET bifang.as_of_timestamp = '$earliest'; SELECT count(*) <= 1 FROM t"), 't', '... which can be read');
done_testing();

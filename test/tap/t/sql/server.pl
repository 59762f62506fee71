# The extension beside things that a server may have: a DBA's indexes on its tables, publications, dumps by its owner, other locales, an invalid database, a Jansson
# that calls the server's functions, and no spare shared memory.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

my $dir = PostgreSQL::Test::Utils::tempdir();
my $has_locale = system("localedef -i de_DE -f ISO-8859-1 '$dir/de_DE' >/dev/null 2>&1") == 0;
local $ENV{LOCPATH} = "$dir:/usr/lib/locale";
my $node = new_lake('server', fsync => 'off', jit => 'off', parallel_setup_cost => '1e12', 'bifang.thread_rows_min' => 0,
	'bifang.worker_launch_interval' => '1s');

sub sql { return $node->safe_psql('postgres', "SET client_min_messages = warning; $_[0]"); }

# Indexes. The predicate of each is true for some rows only, and the function needs a snapshot.
my %indexes = (
	job => [ '(ended_at - started_at)', q{kind = 'optimize'} ],
	tail => [ '(twice(end_entry))', 'end_entry % 2 = 0' ],
	ledger => [ q{(state::text || '!')}, q{state = 'c'} ],
	change => [ '(twice(sequence_number))', 'sequence_number > 0' ],
	deleted => [ '(twice(row_number))', 'row_number % 2 = 0' ],
	iceberg_tables => [ '(md5(metadata_location))', q{table_name = 't'} ]);
sql(q{CREATE FUNCTION twice(bigint) RETURNS bigint IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN (SELECT $1 * 2); END';
	CREATE INDEX ON bifang.ledger USING brin (closed_at);}
	. join '', map { "CREATE INDEX ON bifang.$_ ($indexes{$_}[0]); CREATE INDEX ON bifang.$_ ((1)) WHERE $indexes{$_}[1];" } sort keys %indexes);
sql(q{INSERT INTO t VALUES (1, 1); INSERT INTO t VALUES (1, 2); INSERT INTO t SELECT 2, g, 0, md5(g::text) FROM generate_series(1, 2000) g;
	DELETE FROM t WHERE w = 2 AND i <= 10; SELECT bifang.commit('t'), bifang.optimize('t'), bifang.roll('t');
	INSERT INTO t VALUES (3, 1); INSERT INTO t VALUES (3, 2); UPDATE t SET s = 'x' WHERE w = 1});
is(sql('SELECT count(*) FROM t'), 1994, 'a table works with such indexes');
for my $table (sort keys %indexes)
{
	my ($expression, $predicate) = @{ $indexes{$table} };
	my $counts = "SELECT count(*) FROM bifang.$table WHERE $predicate;
		SELECT count(*) FROM (SELECT FROM bifang.$table ORDER BY $expression) ordered";

	is(sql("SET enable_seqscan = off; SET enable_sort = off; $counts"),
		sql("SET enable_indexscan = off; SET enable_indexonlyscan = off; SET enable_bitmapscan = off; $counts"),
		"the indexes of bifang.$table have the right rows");
}

# Publications.
my $published = q{SELECT severity FROM bifang.check('t') c WHERE c::text LIKE '%publication%'};
is(sql("SET client_min_messages = error; CREATE PUBLICATION own FOR TABLE twin; $published"), '', 'a publication of other tables is fine');
is(sql("SET client_min_messages = error; BEGIN; CREATE PUBLICATION everything FOR $_; $published; ROLLBACK"), 'warning', "check warns of one for $_")
	for 'ALL TABLES', 'TABLES IN SCHEMA bifang';
sql('CREATE DATABASE published');
like((outcome($node, "\\c published\nCREATE PUBLICATION everything FOR ALL TABLES; CREATE EXTENSION bifang_fdw"))[2],
	qr/WARNING:  publication "everything" includes/, 'and so does CREATE EXTENSION');

# The rights that the manual names for a dump.
sql('CREATE ROLE dumper LOGIN; CREATE DATABASE dumped OWNER dumper');
$node->safe_psql('dumped', 'CREATE EXTENSION bifang_fdw; GRANT SELECT ON ALL TABLES IN SCHEMA bifang TO dumper; GRANT SELECT ON ALL SEQUENCES IN SCHEMA bifang TO dumper');
$node->command_ok([ qw(pg_dump -U dumper -f), "$dir/dump.sql", 'dumped' ], "a database's owner dumps it with SELECT on schema bifang");
sql('DROP DATABASE dumped; DROP DATABASE published');

# Locales.
sub crc32c
{
	my $crc = 0xFFFFFFFF;

	for my $byte (unpack 'C*', $_[0])
	{
		$crc ^= $byte;
		$crc = $crc >> 1 ^ ($crc & 1) * 0x82F63B78 for 1 .. 8;
	}
	return $crc ^ 0xFFFFFFFF;
}

# A Kafka log of so many batches, each with 60 records {"d":1.5}.
sub write_log
{
	my ($path, $batches) = @_;
	my $records = join '', map { pack 'C6 a9 C', 30, 0, 0, 2 * $_, 1, 18, '{"d":1.5}', 0 } 0 .. 59;
	my $checked = pack('n N q> q> q> s> l> N', 0, 59, 0, 0, -1, -1, -1, 60) . $records;
	my $batch = pack('N N C N', 9 + length $checked, 0, 2, crc32c($checked)) . $checked;

	mkdir $path;
	append_to_file("$path/00000000000000000000.log", join '', map { pack('q>', 60 * $_) . $batch } 0 .. $batches - 1);
	return;
}

SKIP:
{
	skip 'needs localedef and the sources of locales', 2 unless $has_locale;
	write_log("$dir/numbers-0", 1000);
	sql(qq{CREATE FOREIGN TABLE numbers (d float8) SERVER lake OPTIONS (format 'kafka_log', location '$dir/numbers-0', value 'json');
		CREATE FUNCTION german(float8) RETURNS text LANGUAGE plpgsql SET lc_numeric = 'de_DE' AS 'BEGIN RETURN to_char(\$1, ''FM9D9''); END'});
	my $query = 'SELECT g, count(*) FROM (SELECT german(d) g FROM numbers OFFSET 0) n GROUP BY 1';

	like(sql('EXPLAIN ANALYZE SELECT d FROM numbers'), qr/Threads: 1/, 'a thread reads the numbers');
	is(sql($query), '1,5|60000', 'and all of them right while the backend changes the locale');
}

# This is what an interrupted DROP DATABASE leaves. Workers are started in the order of the databases' rows.
sql(q{CREATE DATABASE invalid; UPDATE pg_database SET datconnlimit = -2 WHERE datname = 'invalid'; CREATE DATABASE later});
$node->safe_psql('later', 'CREATE EXTENSION bifang_fdw');
$node->append_conf('postgresql.conf', "bifang.worker = on");
$node->restart;
ok($node->poll_query_until('postgres', q{SELECT count(DISTINCT database) = 2 FROM bifang.activity WHERE busy_seconds > 0 AND database IN ('postgres', 'later')}),
	'valid databases get a worker');
unlike(slurp_file($node->logfile), qr/invalid database/, 'an invalid one gets none');
is(sql(q{SELECT count(*) FROM pg_shmem_allocations WHERE name LIKE 'bifang %'}), 9, 'a preloaded library has its shared memory from the start');

# This library takes the name of Jansson and calls json_object() as one without -Bsymbolic-functions does.
SKIP:
{
	my ($real) = qx(cc -print-file-name=libjansson.so.4 2>/dev/null) =~ m{^(/.*)};
	skip 'needs a C compiler and a shared Jansson', 1 unless $real;
	my @functions = qx(nm -D --defined-only '$real') =~ / T (\w+)/g;

	append_to_file("$dir/stand_in.c", 'void *json_object(void); void *parse(void) { return json_object(); }'
		. join '', map { $_ eq 'json_object' ? 'void *json_object(void) { return 0; }' : "void $_(void) {}" } @functions);
	system_or_bail(qw(cc -shared -fPIC), '-Wl,-soname,libjansson.so.4,--default-symver', '-o', "$dir/libjansson.so.4", "$dir/stand_in.c");
	$node->stop;
	$node->append_conf('postgresql.conf', "shared_preload_libraries = ''");
	local $ENV{LD_LIBRARY_PATH} = join ':', $dir, $ENV{LD_LIBRARY_PATH} // ();
	$node->start;
	like((outcome($node, 'SELECT count(*) FROM t'))[2], qr/libjansson.* cannot be used in PostgreSQL.*Bsymbolic/s,
		'a Jansson that would call json_object() of the server is refused');
}

done_testing();

# The default log is read from segments and as columns. Both are caches, and nothing that happens to them changes an answer.
use strict;
use warnings;
use File::Path qw(remove_tree);
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

my $node = new_lake('primary', init => [ allows_streaming => 1 ], fsync => 'off', autovacuum => 'off', client_min_messages => 'warning',
	restart_after_crash => 'on', remove_temp_files_after_crash => 'off', shared_buffers => '128MB', wal_buffers => '16MB',
	bgwriter_lru_maxpages => 0, 'bifang.thread_rows_min' => 20000, 'bifang.aggregate_cache' => 0, 'bifang.predicate_cache' => 0);

sub sql { return ($_[1] // $node)->safe_psql('postgres', $_[0]); }
sub root { return ($_[0] // $node)->data_dir . '/base/pgsql_tmp/pgsql_tmp.bifang_cache'; }
sub segment_caches { my @all = glob(root(@_) . '/*-*'); return scalar @all; }

# The counters of a line of the plan.
sub counters
{
	my ($query, $on, $line) = @_;
	$line //= 'Log Read';
	my ($found) = sql($query =~ s/^((?:.*;)?)/$1 EXPLAIN (ANALYZE) /sr, $on) =~ /$line: (.*)/;
	my %all = ($found // '') =~ /\s*([a-z ]+)=(\d+)/g;
	return \%all;
}

my $summary = q{(SELECT array_agg(x ORDER BY k)::text FROM (SELECT k, count(*), count(n), sum(i), sum(n), sum(wide), max(s COLLATE "C"),
	count(*) FILTER (WHERE u = md5('1')::uuid), count(u), max(f), count(*) FILTER (WHERE b), max(ts) FROM %s GROUP BY 1) x)};
my $compare = sprintf "SELECT ($summary <> $summary)::int", 'e', 'h';
sub agrees { return is(sql($compare, $_[1]), 0, $_[0]); }

sql(q{CREATE TABLE h (i int, k text, n numeric(12,3), wide numeric(30,2), s text, u uuid, f float4, b bool, ts timestamp, a int[]);
	CREATE FOREIGN TABLE e (i int, k text, n numeric(12,3), wide numeric(30,2), s text, u uuid, f float4, b bool, ts timestamp, a int[],
		entry bigint OPTIONS (meta 'entry')) SERVER lake OPTIONS (direct_load 'false');
	CREATE PROCEDURE put(low int, high int, salt int = 0) LANGUAGE sql AS $$
		WITH x AS (INSERT INTO h SELECT g + salt, nullif('k' || g % 7, 'k3'), nullif(g % 1000, 5) + salt, g * 1e20, md5((g + salt)::text),
			CASE WHEN g % 3 > 0 THEN md5((g % 5)::text)::uuid END, g % 16, g % 50 = 0, timestamp '2026-01-01' + g * interval '1 s', ARRAY[g, 1]
			FROM generate_series(low, high) g RETURNING *)
		INSERT INTO e (i, k, n, wide, s, u, f, b, ts, a) TABLE x $$;});
sql(q{DO 'BEGIN FOR n IN 0 .. 69900 BY 50 LOOP CALL put(n, n + 49); COMMIT; END LOOP;
	FOR n IN 69950 .. 69999 LOOP CALL put(n, n); COMMIT; END LOOP; END'});

# Segments -----------------------------------------------------------------------------------------------------------

my $lookup = 'SELECT i FROM e WHERE entry IN (100, 69000)';

cmp_ok(-s (glob(root() . '/*/*.log'))[0], '>', 5e6, 'writers fill the segments');
my $c = counters($lookup);
is_deeply([ @$c{ 'warm', 'cold', 'from tail' } ], [ 1, 1, undef ], 'a look-up takes the warm and the cold search');
is(counters("SET bifang.log_cache = off; $lookup")->{'from tail'}, 2, 'or reads the table, with the cache switched off');
sql('CALL put(70000, 70009)');
is(counters('SELECT sum(i) FROM e WHERE entry > 68000')->{'from tail'}, 1, 'only the newest rows come from the table');

# Columns ------------------------------------------------------------------------------------------------------------

is(counters('SELECT sum(i) FROM e')->{'entries decoded'}, 70010, 'a first query decodes all rows');
$c = counters('SELECT sum(i) FROM e');
is_deeply([ @$c{ 'entries from columns', 'entries decoded' } ], [ 65536, 4474 ], 'another session only those behind the last block');
is(counters('SELECT count(*) FROM e WHERE i BETWEEN 20000 AND 21000')->{'entries skipped'}, 49152, 'bounds skip blocks');
like(sql('EXPLAIN (ANALYZE) SELECT sum(i) FROM e'), qr/Threads/, 'threads read the default log');
agrees("the twins agree, run $_") for 1, 2;
is(sql('SELECT sum(a[1]), sum(i) FROM e'), sql('SELECT sum(a[1]), sum(i) FROM h'), 'nested values come from the log');
is(sql($_ =~ s/TABLE/e/r), sql($_ =~ s/TABLE/h/r), $_)
	for 'SELECT count(*), sum(i) FROM TABLE WHERE n IS NULL', 'SELECT i, s FROM TABLE ORDER BY ts DESC LIMIT 3',
	"SELECT count(*), max(s) FROM TABLE WHERE u IS NOT NULL AND k = 'k2' AND i > 16383";
is(sql('SELECT sum(i), count(n), max(k) FROM e WHERE entry BETWEEN 16001 AND 40000'),
	sql('SELECT sum(i), count(n), max(k) FROM h WHERE i BETWEEN 16001 AND 40000'), 'parts of blocks');

sql(q{CREATE FOREIGN TABLE large (s text) SERVER lake OPTIONS (direct_load 'false');
	INSERT INTO large SELECT repeat('x', 600) || g FROM generate_series(1, 17000) g});
is(sql('SELECT count(DISTINCT s), sum(length(s)) FROM large'), '17000|10273894', 'a column that is too large is read from the log');
sql(q{SELECT bifang.roll('large'), bifang.offload('large')});

# Damage -------------------------------------------------------------------------------------------------------------

sub overwrite
{
	my ($path, $step, $bytes, $end) = @_;

	open my $file, '+<:raw', $path or die "$path: $!";
	for (my $at = $step / 2; $at < ($end // -s $path); $at += $step) { seek $file, $at, 0; print $file $bytes; }
	close $file;
	return;
}

my %damages = (
	'damaged only at their start' => sub { overwrite($_, 2000, 'damage', 30000) for glob(root() . '/*/*.log') },
	deleted => sub { remove_tree(root()) },
	'cut short' => sub { truncate $_, (-s $_) / 2 for grep { -f } glob(root() . '/* ' . root() . '/*/*') },
	overwritten => sub { overwrite($_, /index/ ? 200 : 50000, 'damage') for grep { -f } glob(root() . '/* ' . root() . '/*/*') });
for my $damage (sort keys %damages)
{
	$damages{$damage}->();
	agrees("the files are $damage");
	is(counters($lookup)->{'from tail'}, undef, 'and filled again');
}

# Entries that are written twice -------------------------------------------------------------------------------------

my $cached = "SET bifang.aggregate_cache = '16MB';";
my $thrice = "$compare;" x 3;

is(sql("$cached BEGIN; CALL put(70010, 135000, 1); $thrice ROLLBACK; BEGIN; SAVEPOINT s; CALL put(70010, 90000, 2); $compare; ROLLBACK TO s;
	CALL put(70010, 135000, 3); $compare; COMMIT; $compare"), join("\n", (0) x 6), 'rows that are rolled back are in no cache');

sql('CHECKPOINT');
my $wal_writer = sql(q{SELECT pid FROM pg_stat_activity WHERE backend_type = 'walwriter'});
kill 'STOP', $wal_writer;
is(sql("SET synchronous_commit = off; CALL put(135001, 150000, 4); $compare"), 0, 'a commit that is not durable is cached');
crash_backends($node);
is(sql('SELECT count(*) FROM e'), 135001, 'a crash loses it');
sql('CALL put(135001, 150000, 5)');
is(sql('SELECT max(entry) FROM e'), 150000, 'other rows get its entries');
agrees('and the files from before the crash are not read');

# The aggregate cache ------------------------------------------------------------------------------------------------

sub aggregates { return counters("$cached $_[0]", $node, 'Aggregate Cache'); }
my $groups = 'SELECT k, count(*), sum(i) FROM e GROUP BY 1';

aggregates($groups) for 1, 2;
is(aggregates($groups)->{'files answered'}, 2, 'the aggregate cache answers for sections of a ledger');
is(counters("$cached $groups")->{'entries from columns'}, 16384, 'whose rows are not read');
my $window = q{SELECT sum(i) FROM %s WHERE ts > timestamp '2026-01-01' + %d * interval '1 s'};
aggregates(sprintf $window, 'e', $_) for 1 .. 3;
is(aggregates(sprintf $window, 'e', 4)->{'files answered'}, 1, 'also inside a window that moves');
is(sql($cached . sprintf $window, 'e', $_), sql(sprintf $window, 'h', $_), "the window from $_ on") for 5, 65536, 70000;
sql("DELETE FROM $_ WHERE i % 1000 = 1 AND i < 60000") for qw(e h);
is(aggregates($groups)->{'files answered'}, 1, 'a delete changes only its section');
is(sql("$cached $thrice"), "0\n0\n0", 'and is seen');

# A standby ----------------------------------------------------------------------------------------------------------

$node->backup('base');
my $standby = PostgreSQL::Test::Cluster->new('standby');
$standby->init_from_backup($node, 'base', has_streaming => 1);
ok(!-e root($standby), 'a backup leaves the cache out');
$standby->start;
is_deeply([ @{ counters('SELECT i FROM e WHERE entry IN (100, 149999)', $standby) }{qw(warm cold)} ], [ 1, 1 ], 'a standby searches segments');
agrees('and has the rows', $standby);

# Offload, flush and erasure -----------------------------------------------------------------------------------------

sql(q{SELECT bifang.roll('e')});
my $offload = $node->background_psql('postgres');
$offload->query_safe(q{BEGIN; SELECT bifang.offload('e')});
agrees('a query beside an offload reads the table');
$offload->query_safe('COMMIT');
$offload->quit;
is(segment_caches(), 0, 'and leaves the offloaded ledger no segments');
is(counters('SELECT sum(i) FROM e')->{'entries decoded'}, 2545, 'the ledger keeps its columns');
agrees('the twins agree on the offload file');

sql('CALL put(150001, 152000)');
$node->wait_for_catchup($standby);
$standby->promote;
sql('CALL put(152001, 170000, 6)', $standby);
agrees('the promoted standby goes its own way', $standby);
ok($standby->poll_query_until('postgres', q{SELECT count(*) = 2 FROM pg_ls_dir('base/pgsql_tmp/pgsql_tmp.bifang_cache') d
	WHERE d LIKE '%-%' AND EXISTS (TABLE e)}), 'and removes the segments of the offloaded ledger');

sql(q{SELECT bifang.flush('e')});
is(aggregates($groups)->{'files stored'}, 1, 'a repeated query reads the file of a flush only once');
sql('CALL put(162001, 180000)');
agrees('the twins agree on all tiers');
sql(q{CALL bifang.erase('e')});
is_deeply([ segment_caches(), (stat $node->data_dir . '/pgsql_tmp.bifang_page_cache')[12] > 8 || 0 ], [ 0, 0 ], 'an erasure empties the cache');

done_testing();

# Ranges in bifang.tail that are longer than a page: the rows that they are cut into, in any place and with one amiss.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

my $node = new_lake('pages', 'bifang.log_cache' => 'off', 'bifang.log_compression' => 'none', autovacuum => 'off', fsync => 'off');

sub sql { return $node->safe_psql('postgres', $_[0]); }

my $digest = q{SELECT md5(string_agg(i || s, ',' ORDER BY i)) FROM };
my $load = join '', map { "INSERT INTO long SELECT * FROM long_twin WHERE i / 3000 = $_;" } 0 .. 2;
sql(q{CREATE FOREIGN TABLE long (i int, s text, came timestamptz OPTIONS (meta 'timestamp')) SERVER lake OPTIONS (log_storage 'wal');
	CREATE TABLE long_twin AS SELECT g AS i, repeat(md5(g::text), 3) AS s FROM generate_series(0, 8999) g;} . $load);
my $rows = sql("$digest long_twin");
my $size = q{SELECT pg_relation_size('bifang.tail')};
my $first_size = sql($size);

is(sql("$digest long"), $rows, 'as written');
is(sql(q{SELECT pg_relation_size(reltoastrelid) FROM pg_class WHERE oid = 'bifang.tail'::regclass}), 0, 'nothing is in TOAST');
cmp_ok(sql('SELECT sum(length(batches)) FROM bifang.tail') / $first_size, '>', 0.95, 'pages are full');
is(sql('SELECT sum(length(batches)) = max(total_bytes) FROM bifang.tail'), 't', 'the last row tells all bytes');

sql('CREATE TABLE kept AS TABLE bifang.tail');
my $anew = 'BEGIN; DELETE FROM bifang.tail; INSERT INTO bifang.tail SELECT';
is(sql("BEGIN ISOLATION LEVEL SERIALIZABLE; $digest long"), $rows, 'in a serializable transaction');
is(sql("$anew * FROM kept ORDER BY md5(total_bytes::text); $digest long"), $rows, 'rows in any order');
is( sql("$anew ledger_id, first_entry, end_entry, max(total_bytes), string_agg(batches, '' ORDER BY total_bytes), written_at
		FROM kept GROUP BY 1, 2, 3, 6; $digest long"),
	$rows, 'a range in one row, however long');

my @parts = split /\n/, sql('SELECT total_bytes FROM kept WHERE first_entry = 3000 ORDER BY 1');
for my $part (0, 7, $#parts)
{
	my $lose = "BEGIN; DELETE FROM bifang.tail WHERE total_bytes = $parts[$part];";

	like((outcome($node, "\\set VERBOSITY verbose\n$lose $digest long"))[2], qr/ERROR: +XX001/, "without row $part of a range");
	is(sql("$lose SELECT first_entry, last_entry FROM bifang.repair('long'); SELECT count(*) FROM long"),
		"3000|5999\n6000", 'that range alone is lost');
}

sql(q{SELECT pg_sleep(0.002); INSERT INTO long VALUES (-1, '')});
my $last = sql('SELECT came FROM long WHERE i = -1');
my ($found, $fetched) = split /\n/, sql("BEGIN; SELECT count(*) FROM long WHERE came >= '$last';
	SELECT pg_stat_get_xact_tuples_fetched('bifang.tail_pkey'::regclass)");
is($found, 1, 'a search by time');
cmp_ok($fetched, '<', scalar @parts, 'passes over the pages of earlier ranges');

sql(q{SELECT bifang.roll('long'); SELECT bifang.offload('long'); VACUUM (TRUNCATE off, INDEX_CLEANUP on) bifang.tail});
my $emptied = sql($size);
sql($load);
is(sql($size), $emptied, 'pages are used again');
$node->stop;
done_testing();

# A new file inherits the groups that the aggregate cache has kept for its rows, in the log or in other files.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

my $node = new_lake('primary', fsync => 'off', autovacuum => 'off', client_min_messages => 'warning',
	'bifang.thread_rows_min' => 20000, 'bifang.aggregate_cache' => '16MB');

sub sql { return $node->safe_psql('postgres', $_[0]); }

sub plan_of { return sql('EXPLAIN (ANALYZE) ' . sprintf $_[0], 'e'); }
sub cache_line { return (plan_of($_[0]) =~ /Aggregate Cache: (.*)/)[0]; }
sub warm { sql(join ';', map { (sprintf $_, 'e') x 2 } @_); return; }

# The first run inherits, and the second uses what the first has stored.
sub agrees
{
	my ($what, @queries) = @_;
	is(sql(join ';', map { (sprintf $_, 'e') x 2 } @queries), sql(join ';', map { (sprintf $_, 'h') x 2 } @queries), $what);
	return;
}

sub create
{
	my $options = join ', ', "managed 'true', direct_load 'false'", @_;
	sql(qq{DROP TABLE IF EXISTS h, e; CREATE TABLE h (i int, k int, ts timestamp);
		CREATE FOREIGN TABLE e (i int, k int, ts timestamp, tier text OPTIONS (meta 'tier')) SERVER lake OPTIONS ($options)});
	return;
}

sub rows
{
	return qq{WITH x AS (INSERT INTO h SELECT g, g % 7, timestamp '2026-01-01' + g * interval '1 s' FROM generate_series($_[0], $_[1] - 1) g RETURNING *)
		INSERT INTO e (i, k, ts) TABLE x;};
}

my $flush = q{SELECT bifang.flush('e');};
my $groups = 'SELECT k, count(*), sum(i) FROM %s GROUP BY 1 ORDER BY 1';
my $filtered = 'SELECT count(*), max(i) FROM %s WHERE k IN (2, 3) AND i <> 135004';
my $tiers = 'SELECT tier, count(*) FROM %s GROUP BY 1';
my $floats = 'SELECT sum(1 / (i + 1)::float8) FROM %s';
my $rescans = 'SELECT (SELECT count(*) FROM %s WHERE k <> g) FROM generate_series(0, 6) g';
sub window { return "SELECT sum(i) FROM %s WHERE ts > timestamp '2026-01-01' - interval '$_[0] s'"; }

create();
sql(rows(0, 140000));
warm($groups, $filtered, $tiers, $floats, map { window($_) } 1, 2);
sql($flush);
my $plan = plan_of($groups);
like($plan, qr/files inherited=1/, 'the new file inherits groups');
like($plan, qr/rows decoded=8928\b/, 'and only the rows behind the last section are read');
is(cache_line($groups), 'files answered=1', 'the next run reads nothing');
is(cache_line(window(3)), 'files inherited=1', 'a window may move meanwhile');
agrees('the answers are right', $groups, $filtered, window(4));
is(sql(sprintf $tiers, 'e'), 'parquet|140000', 'a query that shows the tier inherits nothing');
is(sql(sprintf $floats, 'e'), sql('SET bifang.aggregate_cache = 0;' . sprintf $floats, 'e'), 'nor does a sum of floats, whose digits stay the same');

sql(rows(140000, 210000));
warm($groups, $filtered);
sql(q{SELECT bifang.roll('e'), bifang.offload('e')});
like(cache_line($groups), qr/files answered=2/, 'an offload keeps the groups too');
sql($flush);
like(cache_line($groups), qr/answered=1 files inherited=1/, 'a file that begins within a section');
agrees('has the right groups', $groups, $filtered);

create();
sql(rows(0, 200000) . 'DELETE FROM h WHERE i % 1000 = 1; DELETE FROM e WHERE i % 1000 = 1');
warm($groups, $filtered);
sql("DELETE FROM h WHERE i = 10; DELETE FROM e WHERE i = 10; $flush");
like(plan_of($groups), qr/files inherited=1.*rows decoded=68858\b/s, 'only the section with a later delete is read again');
agrees('deleted rows stay away', $groups);
sql('DELETE FROM h WHERE i = 70002; DELETE FROM e WHERE i = 70002');
agrees('also those that are deleted after the flush', $filtered);

create();
sql(rows(0, 130000));
warm($rescans, $rescans);
sql($flush);
agrees('the rescan cache, which has whole row groups, does not add the inherited rows again', $rescans);

create();
sql(rows(0, 70000));
warm($groups);
sql(rows(70000, 140000) . $flush);
is(cache_line($groups), 'files stored=1', 'a file whose rows are mostly unknown is read as usual');

create(q{partition_by 'day(ts)'});
sql(rows(0, 200000));
warm($groups);
sql($flush);
like(cache_line($groups), qr/files inherited=1/, 'a partition inherits the sections that lie wholly in it');
agrees('and the others are read', $groups);

create();
sql(rows(0, 70000));
warm($groups, $filtered);
sql("BEGIN; @{[ rows(70000, 140000) ]} $flush @{[ sprintf $groups, 'e' ]}; ROLLBACK; @{[ rows(500000, 570000) ]}");
warm($groups);
sql(q{SELECT bifang.commit('e'); SELECT bifang.optimize('e', 200000, 'none')});
cmp_ok(sql(q{SELECT count(*) FROM bifang.files('e')}), '>', 1, 'a flush may write several files');
agrees('and may follow one that was rolled back', $groups, $filtered);

create();
sql(rows($_ * 20000, $_ * 20000 + 20000) . $flush) for 0 .. 3;
warm($groups, $filtered, window(1), window(2));
sql(q{DELETE FROM h WHERE i = 20002; DELETE FROM e WHERE i = 20002; SELECT bifang.optimize('e', rewrite => 'all')});
like(plan_of($groups), qr/files inherited=1.*rows decoded=19999\b/s, 'a compacted file inherits from its inputs, but for one with a later delete');
is(cache_line(window(3)), 'files inherited=1', 'also in a window');
agrees('and has their rows', $groups, $filtered, window(4));

done_testing();

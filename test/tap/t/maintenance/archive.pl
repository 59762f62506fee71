# The snapshots of a user's flushes, and those that the change feed needs, last until they expire, however fast the flushes come.
use strict;
use warnings;
use JSON::PP;
use PostgreSQL::Test::Utils;
use Test::More;
use Clock;
use Lake;

my $node = new_lake('archive', fsync => 'off', autovacuum => 'off', client_min_messages => 'warning');
my $clock = Clock->new($node);
my $day = 86_400;
my $rows = 'SELECT count(*), sum(id * v) FROM k';
my $load = q{CALL bifang.rest_flush('lake', '{"namespace": ["public"], "table": "k", "waitMs": 100000}')};

sub sql { my ($sql) = @_; return $clock->sql($sql); }
sub pointer { return sql(q{SELECT replace(metadata_location, 'file://', '') FROM bifang.tables WHERE table_name = 'k'}); }
sub listed { return map { $_->{'snapshot-id'} => 1 } @{ decode_json(slurp_file(pointer()))->{snapshots} }; }
sub read_with { my ($setting, $value, $query) = @_; return "SET bifang.$setting = '$value'; $query; RESET bifang.$setting;"; }

sub change
{
	my ($i) = @_;

	sql(($i % 90 == 0 ? 'TRUNCATE k;' : q{}) . "INSERT INTO k (id, v) VALUES ($i, 1); UPDATE k SET v = v + 1 WHERE id = $i - 3");
	return;
}

sub own_flush
{
	my ($i) = @_;

	change($i);
	return { id => sql(q{SELECT snapshot_id FROM bifang.flush('k')}), time => sql('SELECT now() FROM pg_sleep(0.002)'), rows => sql($rows) };
}

sql(q{DROP FOREIGN TABLE t, p; CREATE FOREIGN TABLE k (id int, v int, change text OPTIONS (meta 'change')) SERVER lake OPTIONS (freshness '3600')});
$clock->start_worker;
my (@rare, @frequent);
for my $i (1 .. 3)
{
	push @rare, own_flush($i);
	$clock->pass_time(31);
}
my $position = sql(q{SELECT bifang.position('k')});
for my $i (4 .. 400)
{
	if ($i < 170) { change($i); sql($load); }
	else { push @frequent, own_flush($i); }
	$clock->pass_time(11) if $i % 35 == 0;
}
my %listed = listed();
my @archived = grep { !$listed{ $_->{id} } } @frequent;
cmp_ok(scalar keys %listed, '<=', 200, 'the metadata lists few snapshots');
is(scalar(grep { $listed{ $_->{id} } } @rare), 3, 'among them all of the rare flushes');
my $ids = join q{,}, map { $_->{id} } @frequent;
is(sql("SELECT count(*) FROM bifang.snapshots('k') WHERE snapshot_id IN ($ids)"), scalar @frequent, 'bifang.snapshots() lists the frequent ones too');
is(sql("SELECT count(*) FROM bifang.history('k') h (at, id, parent, on_main) WHERE id IN ($ids) AND on_main"), scalar @frequent, 'and so does bifang.history()');

sql(q{SELECT bifang.optimize('k', rewrite => 'all'); SELECT bifang.expire('k')});
$clock->pass_time(4 * $day);
sql('SET bifang.garbage_grace = 0;' . 'SELECT bifang.remove_garbage();' x 3 . 'RESET bifang.garbage_grace');
my $expected = join "\n", map { $_->{rows} } @archived;
is(sql(join q{}, map { read_with('as_of_snapshot', $_->{id}, $rows) } @archived), $expected, 'after four days and garbage removal, each id gives its rows');
is(join(q{}, (outcome($node, join q{}, map { read_with('as_of_timestamp', $_->{time}, $rows) } @archived))[ 1, 2 ]), $expected, 'and so does each time, without a warning');
is(sql(qq{CREATE FOREIGN TABLE fixed () SERVER lake OPTIONS ("table" 'k', as_of_snapshot '$archived[1]{id}'); SELECT count(*), sum(id * v) FROM fixed; DROP FOREIGN TABLE fixed}),
	$archived[1]{rows}, 'a foreign table can name one');
is(sql(read_with('changes_since', $position, q{SELECT 3 + sum(sign), 6 + sum(sign * id * v)
	FROM k, LATERAL (SELECT CASE WHEN change IN ('insert', 'update_after') THEN 1 ELSE -1 END) s (sign)})), sql($rows), 'the change feed has all deleted rows');

my $list = (glob pointer() =~ s{[^/]+\z}{snap-$archived[0]{id}-*}rx)[0];
$clock->pass_time($day) for 1 .. 3;
is(sql('SELECT count(*) FROM bifang.archived_snapshot'), 0, 'the worker expires archived snapshots');
like((outcome($node, read_with('as_of_snapshot', $archived[0]{id}, $rows)))[2], qr/has[ ]no[ ]snapshot/x, 'then they cannot be read');
ok(-e $list, 'their files wait for the grace period');
$clock->pass_time($day) for 1 .. 4;
ok(!-e $list, 'and then go');

$clock->finish;
done_testing();

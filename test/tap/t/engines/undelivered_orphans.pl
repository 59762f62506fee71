# Another engine removes as orphans the files of undelivered snapshots and of direct loads. No row is lost, and the catalog
# gets no snapshot that lacks a file.
use strict;
use warnings;
use File::Find;
use PostgreSQL::Test::Utils;
use Test::More;
use Outside;
use RestCatalog;

my $dir = PostgreSQL::Test::Utils::tempdir();
my $peer = RestCatalog->new($dir);
my $node = start_outside("catalog 'rest', catalog_uri '${\ $peer->url }', direct_load 'false'", undef, 'bifang.direct_load_rows' => 0);
my $keyed = q{primary_key 'id', on_conflict 'update'};
my $all = q{SELECT string_agg(id || v, ' ' ORDER BY id, v) FROM %s};
my ($table, %delivered);
my $count = 0;

sub on { return $_[0] =~ s/%s/$table/gr; }
sub rows { return join '', ($node->psql('postgres', on($all)))[ 1, 2 ]; }

sub files
{
	my @files;

	find(sub { push @files, $File::Find::name if -f }, $_[0] // $dir);
	return @files;
}

sub new_table
{
	$table = 'o' . ++$count;
	ours(on(qq{CREATE FOREIGN TABLE %s (id int, v text) SERVER cat OPTIONS ($_[0]); INSERT INTO %s VALUES (1, 'a'), (2, 'b'), (3, 'c'); SELECT bifang.flush('%s')}));
	theirs(on(q{CREATE FOREIGN TABLE %s (id int, v text) SERVER cat OPTIONS (table '%s')}));
	return keep_files();
}

sub keep_files { return %delivered = map { $_ => 1 } files(); }
sub remove_orphans { return unlink(grep { !$delivered{$_} && /$_[0]/ } files()) || die "no orphan matches $_[0]"; }

# Each statement is flushed, and the catalog refuses that.
sub in_outage
{
	$peer->faults(('add-snapshot => refuse 403') x 99);
	said(on(qq{$_; SELECT bifang.flush('%s')})) for @_;
	return $peer->faults;
}

sub heals
{
	my ($want, $what) = @_;

	local $Test::Builder::Level = $Test::Builder::Level + 1;
	like(said(on(q{SELECT bifang.sync('%s')})), qr/^[^\n]*withdrawn\nDETAIL[^\n]*$/, "$what: sync withdraws");
	return is(ours(on(qq{$all; TABLE bifang.undelivered; SELECT * FROM bifang.check('%s') WHERE severity <> 'notice'})) . ', ' . theirs(on($all)),
		"$want, $want", '... and both engines have all rows');
}

for my $pattern ('snap-', '-m\d+\.avro', '\.parquet', '.')
{
	new_table($keyed);
	in_outage(q{INSERT INTO %s VALUES (4, 'd')}, q{INSERT INTO %s VALUES (5, 'e')});
	remove_orphans($pattern);
	is(rows(), '1a 2b 3c 4d 5e', "queries are right without the files like $pattern");
	heals('1a 2b 3c 4d 5e', 'inserts');
}

new_table($keyed);
in_outage(q{INSERT INTO %s VALUES (4, 'd')});
keep_files();
in_outage(q{INSERT INTO %s VALUES (1, 'new'); DELETE FROM %s WHERE id = 2});
remove_orphans('.');
theirs(on(q{INSERT INTO %s VALUES (7, 's'); SELECT bifang.flush('%s')}));
heals('1new 3c 4d 7s', 'deletes behind an intact snapshot, and an append of theirs');
ours(on(q{INSERT INTO %s VALUES (1, 'newer'), (4, 'x')}));
is(rows(), '1newer 3c 4x 7s', '... and the key finds them');

new_table($keyed);
in_outage(q{INSERT INTO %s VALUES (1, 'x'), (4, 'x'), (5, 'x'), (6, 'x')}, q{INSERT INTO %s VALUES (1, 'y'), (4, 'y'); DELETE FROM %s WHERE id IN (2, 5)});
ours(on(q{INSERT INTO %s VALUES (4, 'z'); SELECT FROM bifang.expire('%s', '0', 1)}));
remove_orphans('.');
is(rows(), '1y 3c 4z 6x', 'queries apply the deletes of withdrawn snapshots, also to rows that are in the log again');
ours(on(q{INSERT INTO %s VALUES (1, 'z'), (2, 'z'); DELETE FROM %s WHERE id = 6}));
heals('1z 2z 3c 4z', 'upserts of rows in undelivered files');
ours(on(q{INSERT INTO %s VALUES (4, 'last'), (5, 'last')}));
is(rows(), '1z 2z 3c 4last 5last', '... and the key finds them');

new_table(q{worker 'off'});
in_outage(q{INSERT INTO %s VALUES (4, 'd'), (4, 'd'), (4, 'd')}, q{DELETE FROM %s WHERE ctid = (SELECT ctid FROM %s WHERE id = 4 LIMIT 1)}, q{DELETE FROM %s WHERE id < 4});
remove_orphans('.');
is(rows(), '4d 4d', 'without a key, one of several equal rows and a whole file stay deleted');
heals('4d 4d', 'equal rows');

new_table($keyed);
in_outage(q{INSERT INTO %s VALUES (1, 'new')});
remove_orphans('.');
like(said(on(q{SELECT bifang.flush('%s')})), qr/^[^\n]*withdrawn\nDETAIL[^\n]*$/, 'a flush withdraws too');
is(theirs(on($all)), '1new 2b 3c', '... and writes the changes again');

# ---- direct loads ----

new_table(q{direct_load 'true'});
like(ours(on(q{EXPLAIN ANALYZE INSERT INTO %s SELECT 4, '' FROM generate_series(1, 5000)})), qr/Loaded Directly: 5000/, 'a direct load');
is(scalar(grep { !$delivered{$_} } files()), 0, "... puts nothing into the catalog's location");
in_outage('SELECT 1');
remove_orphans('.');
heals('1a 2b 3c' . ' 4' x 5000, 'a load');

my $own = PostgreSQL::Test::Utils::tempdir();
ours(qq{CREATE SERVER own FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse '$own'); CREATE FOREIGN TABLE loaded (id int) SERVER own; INSERT INTO loaded SELECT generate_series(1, 5000)});
like(join(' ', grep { /parquet$/ } files($own)), qr{^\S+/_[^/ ]+$}, 'in the built-in catalog a loaded file has a name that the removal of orphans skips');

# ---- the worker ----

new_table($keyed);
in_outage(q{INSERT INTO %s VALUES (1, 'new'), (4, 'd')});
remove_orphans('.');
theirs(q{ALTER SERVER cat OPTIONS (ADD worker 'off')});
$node->append_conf('postgresql.conf', "bifang.worker = on\nbifang.worker_naptime = 1\nbifang.worker_freshness = 1");
$node->restart;
ok($node->poll_query_until('other', on($all), '1new 2b 3c 4d'), 'the worker withdraws and flushes by itself');

done_testing();

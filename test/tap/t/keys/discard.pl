# bifang.sync(discard => ...) leaves a primary key unique, and a mirror is copied again.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Mirrors qw(allow_mirrors);
use Outside;
use RestCatalog;

my $peer = RestCatalog->new(PostgreSQL::Test::Utils::tempdir());
my $node = start_outside("catalog 'rest', catalog_uri '${\ $peer->url }'");
my $all = q{SELECT string_agg(id || v, ' ' ORDER BY id, v) FROM %s};
my ($table, $count) = (undef, 0);

sub on { return $_[0] =~ s/%s/$table/gr; }
sub flushed { return on(qq{$_[0]; SELECT FROM bifang.flush('%s')}); }
sub head { return $peer->metadata($table)->{'current-snapshot-id'}; }
sub set_main { return $peer->update($table, { action => 'set-snapshot-ref', 'ref-name' => 'main', type => 'branch', 'snapshot-id' => $_[0] }); }

sub new_table
{
	$table = 'k' . ++$count;
	ours(flushed(q{CREATE FOREIGN TABLE %s (id int, v text) SERVER cat OPTIONS (primary_key 'id', on_conflict 'update'); INSERT INTO %s VALUES (1, 'a'), (2, 'b'), (3, 'c')}));
	theirs(on(q{CREATE FOREIGN TABLE %s (id int, v text) SERVER cat OPTIONS (table '%s')}));
	return head();
}

sub undeliverable
{
	$peer->faults(('add-snapshot => refuse 403') x 9);
	said(flushed($_[0]));
	return $peer->faults;
}

sub resolves
{
	my ($discard, $n_deleted, $want, $what) = @_;
	my ($n) = said(on(qq{SELECT bifang.sync('%s', discard => '$discard')})) =~ /(\d+) rows? of lake table \S+ \w+ deleted to keep its primary key unique/;

	local $Test::Builder::Level = $Test::Builder::Level + 1;
	return is_deeply([ $n, ours(on(qq{$all; SELECT * FROM bifang.check('%s') WHERE severity = 'error'})), theirs(on($all)) ],
		[ $n_deleted, $want, $want ], $what);
}

new_table();
ours(on(q{INSERT INTO %s VALUES (1, 'ours')}));
theirs(flushed(q{UPDATE %s SET v = 'theirs' WHERE id = 1}));
resolves('conflicts', 1, '1ours 2b 3c', 'both sides have updated a row');

new_table();
undeliverable(q{INSERT INTO %s VALUES (1, 'ours')});
theirs(flushed(q{UPDATE %s SET v = 'theirs' WHERE id = 1}));
resolves('conflicts', 1, '1ours 2b 3c', '... and our version is in an undelivered file');

my $first = new_table();
ours(flushed(qq{INSERT INTO %s VALUES (1, '$_'), (4, '$_'); SELECT FROM bifang.roll('%s')})) for qw(z y x);
set_main($first);
resolves('conflicts', 5, '1x 2b 3c 4x', 'after a rollback the newest of several versions in the log stays');

new_table();
undeliverable(q{INSERT INTO %s VALUES (1, 'new'), (2, 'new')});
resolves('all', 2, '1new 2new 3c', 'discarded deletes');

new_table();
theirs(flushed(q{SELECT bifang.set_primary_key('%s', NULL); INSERT INTO %s VALUES (3, 'again')}));
ours(on(q{SELECT bifang.sync('%s')}));
undeliverable(q{INSERT INTO %s VALUES (1, 'new')});
like(said(on(qq{SELECT bifang.sync('%s', discard => 'all'); $all})), qr/1[ ]row[ ]of.*duplicate[ ]key[ ][(]id[)]=[(]3[)]/sx, 'duplicates that only another engine made stay, and fail queries');
is(ours(on(qq{DELETE FROM %s WHERE v = 'again'; $all})), '1new 2b 3c', '... until one of them is deleted');

allow_mirrors($node);
$node->restart;
$table = 'mirrored';
ours(q{CREATE TABLE source (id int PRIMARY KEY, v text); INSERT INTO source VALUES (1, 'a'), (2, 'b'), (3, 'c')});
ours(flushed(q{SELECT bifang.create_mirror('source', '%s', 'cat')}));
$first = head();
ours(flushed(q{UPDATE source SET v = 'new' WHERE id = 1; DELETE FROM source WHERE id = 2}));
set_main($first);
said(on(q{SELECT bifang.sync('%s', discard => 'conflicts')}));
is(ours(flushed(q{INSERT INTO source VALUES (4, 'd')}) . on("; $all")), '1new 3c 4d', 'a mirror equals its source after its next ingest');

done_testing();

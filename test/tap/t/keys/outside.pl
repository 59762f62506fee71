# A primary key in a REST catalog: another engine's rows, and deletes that arrive together with their new rows.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Outside;
use RestCatalog;

my $peer = RestCatalog->new(PostgreSQL::Test::Utils::tempdir());
my $node = start_outside("catalog 'rest', catalog_uri '${\ $peer->url }'");
my $rows = q{SELECT string_agg(id || v, ' ' ORDER BY id, v) FROM k};
my $sought = "$rows WHERE id IN (1, 2, 3, 4)";

sub commits { return scalar grep { m{^POST\S* \S*/tables/k\b} } $peer->requests; }
sub snapshots { return scalar @{ $peer->metadata('k')->{snapshots} }; }

ours(q{CREATE FOREIGN TABLE k (id int, v text) SERVER cat OPTIONS (primary_key 'id', on_conflict 'update');
	INSERT INTO k VALUES (1, 'a'), (2, 'a'); SELECT bifang.flush('k')});
is_deeply($peer->metadata('k')->{schemas}[0]{'identifier-field-ids'}, [1], 'the catalog has the identifier field');
like(theirs(q{IMPORT FOREIGN SCHEMA public LIMIT TO (k) FROM SERVER cat INTO public;
	SELECT ftoptions FROM pg_foreign_table WHERE ftrelid = 'k'::regclass}), qr/primary_key=id/, 'IMPORT brings the key');

$peer->modes('snapshots');
my $before = snapshots();
commits();
ours(q{INSERT INTO k VALUES (1, 'b'); SELECT bifang.commit('k')});
is(commits() . ' ' . (snapshots() - $before), '1 2', 'a delete and its new row are one commit');
is(theirs($rows), '1b 2a', '... which the other engine sees');
$peer->modes;
ours(q{INSERT INTO k VALUES (1, 'c')});
ours(q{SELECT bifang.flush('k')});
is(theirs($rows), '1c 2a', 'a catalog that refuses two snapshots in a commit gets them one by one');

# The other engine knows no key.
theirs(q{DELETE FROM bifang.primary_key; ALTER FOREIGN TABLE k OPTIONS (DROP primary_key);
	INSERT INTO k VALUES (2, 'theirs'), (3, 'theirs'); SELECT bifang.flush('k')});
is(ours($sought), '1c 2a 2theirs 3theirs', 'a look-up finds rows that are not indexed yet');
like(ours(q{SELECT what FROM bifang.check('k')}), qr/^doubled: key \(id\)=\(2\)/, 'check tells of the doubled key');
is(ours("INSERT INTO k VALUES (3, 'd'), (4, 'd'); $sought"), '1c 2a 2theirs 3d 4d', "an upsert replaces the other engine's row");
is(ours(qq{INSERT INTO k VALUES (2, 'e'); $sought; SELECT what FROM bifang.check('k')}), '1c 2e 3d 4d', '... and both rows of a doubled key');
ours(q{SELECT bifang.flush('k')});
theirs(q{DELETE FROM k WHERE id = 1; SELECT bifang.flush('k')});
is(ours("INSERT INTO k VALUES (1, 'f'), (2, 'f') ON CONFLICT DO NOTHING; $sought"), '1f 2e 3d 4d', 'a key that it has deleted is free');

ours(q{SELECT bifang.set_primary_key('k', 'id, v')});
my $m = $peer->metadata('k');
is_deeply([ map { $_->{'identifier-field-ids'} } grep { $_->{'schema-id'} == $m->{'current-schema-id'} } @{ $m->{schemas} } ],
	[ [ 1, 2 ] ], 'a new key reaches the catalog');

done_testing();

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
sub failure { my ($sql, $database) = @_; return ($node->psql($database // 'postgres', $sql))[2]; }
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
theirs(q{ALTER FOREIGN TABLE k OPTIONS (DROP primary_key); INSERT INTO k VALUES (3, 'theirs'); SELECT bifang.flush('k')});
is(ours($sought), '1c 2a 3theirs', 'a look-up finds rows that are not indexed yet');
theirs(q{INSERT INTO k VALUES (2, 'theirs'); SELECT bifang.flush('k')});
like(failure($_), qr/duplicate\ key\ [(]id[)]=[(]2[)].*DROP\ primary_key/sx, "a doubled key fails $_") for $rows, 'BEGIN READ ONLY; SELECT count(*) FROM k';
ours(q{SELECT bifang.sync('k')});
like(failure($rows), qr/duplicate\ key/x, '... also once the local copy has that commit');
like(ours(q{SELECT what FROM bifang.check('k')}), qr/^doubled: key \(id\)=\(2\)/, 'check tells of the doubled key');
like(failure(q{CREATE SCHEMA again; DROP FOREIGN TABLE k; IMPORT FOREIGN SCHEMA public LIMIT TO (k) FROM SERVER cat INTO again; TABLE again.k}, 'other'),
	qr/duplicate\ key/x, 'an imported table whose identifier fields are not unique fails too');
is(theirs("ALTER TABLE again.k OPTIONS (DROP primary_key); ALTER TABLE again.k SET SCHEMA public; $rows"), '1c 2a 2theirs 3theirs', '... until it drops its key');
is(ours(qq{INSERT INTO k VALUES (2, 'e'), (3, 'd'), (4, 'd'); $sought; SELECT what FROM bifang.check('k')}), '1c 2e 3d 4d', "an upsert replaces all of a key's rows");
is(ours('SELECT count(*) FROM bifang.suspect_commit'), 0, 'and the query that passes spares later ones the check');
ours(q{SELECT bifang.flush('k')});
theirs(q{DELETE FROM k WHERE id = 1; SELECT bifang.flush('k')});
is(ours("INSERT INTO k VALUES (1, 'f'), (2, 'f') ON CONFLICT DO NOTHING; $sought"), '1f 2e 3d 4d', 'a key that it has deleted is free');

ours(q{SELECT bifang.set_primary_key('k', 'id, v')});
my $m = $peer->metadata('k');
is_deeply([ map { $_->{'identifier-field-ids'} } grep { $_->{'schema-id'} == $m->{'current-schema-id'} } @{ $m->{schemas} } ],
	[ [ 1, 2 ] ], 'a new key reaches the catalog');

ours(q{CREATE TABLE p (id int, v int CHECK (v > 0)) PARTITION BY RANGE (id); CREATE FOREIGN TABLE c PARTITION OF p FOR VALUES FROM (0) TO (10) SERVER cat;
	INSERT INTO p VALUES (1, 1); SELECT bifang.flush('c')});
theirs(q{IMPORT FOREIGN SCHEMA public LIMIT TO (c) FROM SERVER cat INTO public});
for my $case ([ '2, -1', 'check constraint', 'p WHERE v < 0' ], [ '20, 1', 'partition constraint', 'c WHERE id = 20' ])
{
	my ($row, $rule, $wrong) = @$case;

	theirs("INSERT INTO c VALUES ($row); SELECT bifang.flush('c')");
	like(failure("SET constraint_exclusion = on; SELECT count(*) FROM $_"), qr/violates\ \Q$rule\E/x, "a row that breaks the $rule fails a query of $_") for 'p', $wrong;
	is(ours("SET constraint_exclusion = on; DELETE FROM $wrong; TABLE p"), '1|1', '... until DELETE has removed it');
}

done_testing();

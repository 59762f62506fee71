# A REST catalog may answer a load from a read replica, and chooses the field ids of a new table.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Outside;
use RestCatalog;

my $peer = RestCatalog->new(PostgreSQL::Test::Utils::tempdir());
my $node = start_outside("catalog 'rest', catalog_uri '${\ $peer->url }', lake_maintenance 'true'");
my $flush = q{SELECT bifang.flush('t');};

sub late { return $peer->faults(("^GET.*tables/$_[0]\$ => late") x $_[1]); }
sub answer { return join '', ($node->psql($_[1] // 'postgres', $_[0]))[ 1, 2 ]; }

sub definitions
{
	my $m = $peer->metadata('t');

	return [ @$m{qw(current-schema-id default-spec-id default-sort-order-id format-version)}, $m->{properties}{a} ];
}

# ---- late loads ----

add();
ours($flush);
ours('ALTER FOREIGN TABLE t ADD x int; INSERT INTO t VALUES (-1, NULL, 42)');
late('t', 1);
ours($flush);
is(answer('SELECT x FROM t WHERE i = -1; DELETE FROM t WHERE i = -1'), 42, 'a late load does not take a new column away');
said($flush);

my $n = 0;
for my $change ('ALTER FOREIGN TABLE t RENAME x TO y', 'ALTER FOREIGN TABLE t ALTER y TYPE bigint', 'ALTER FOREIGN TABLE t DROP y',
	q{SELECT bifang.set_partitioning('t', 'bucket(2, i)')}, q{SELECT bifang.set_sort_order('t', 'i')}, q{SELECT bifang.set_property('t', 'a', 'b')},
	q{SELECT bifang.expire('t', '0')}, both('DELETE FROM %s WHERE i = 2') . $flush, q{SELECT bifang.set_property('t', 'format-version', '3')})
{
	$peer->modes($n++ % 2 ? 'logs' : ());
	my $pointer = q{SELECT metadata_location FROM bifang.iceberg_tables WHERE table_name = 't'};
	said($change);
	my ($mirror, $definitions) = (ours($pointer), definitions());
	late('t', 100);
	is(said(q{SELECT FROM t; SELECT bifang.sync('t')}) . ours($pointer), $mirror, "late loads after \"$change\" leave the mirror alone");
	add();
	is(said($flush), '', '... and a flush succeeds');
	$peer->faults;
	is_deeply(definitions(), $definitions, '... and undoes nothing');
}
agrees('all rows are right', 1);

add('them');
ours(both('DELETE FROM %s WHERE i = (SELECT max(i) FROM twin)'));
late('t', 1);
agrees("a load that lacks another engine's file with a pending delete is repeated");
ours($flush);
add('them');
add();
$peer->faults(('^GET.*tables/t$ => late') x 5);
is(said($flush), '', 'after a conflict, delivery waits for the commit that came first');
$peer->faults;
agrees('... and delivers', 1);

late('m', 3);
is(said(q{CREATE FOREIGN TABLE m (i int) SERVER cat OPTIONS (managed 'true'); INSERT INTO m VALUES (1); TABLE m}), '', 'a new table that loads do not show yet');
late('m', 1);
is(said('ALTER FOREIGN TABLE m RENAME TO n'), '', '... is renamed');
late('n', 1);
is(answer('TABLE n'), 1, '... and read');
late('n', 1);
said('DROP FOREIGN TABLE n');
is_deeply([ map { $_->{name} } @{ $peer->call(GET => 'namespaces/public/tables')->{identifiers} } ], ['t'], '... and dropped');
$peer->faults;

ours(q{CREATE FOREIGN TABLE d (i int) SERVER cat OPTIONS (managed 'true'); INSERT INTO d VALUES (1); SELECT bifang.flush('d')});
$peer->faults('^GET.*tables/d$ => on time', ('^GET.*tables/d$ => late') x 2);
is(said(q{DROP FOREIGN TABLE d; CREATE FOREIGN TABLE d (i int) SERVER cat OPTIONS (managed 'true')}), '', 'a dropped table is not found again');
$peer->faults;

# ---- field ids ----

$node->safe_psql($_, 'CREATE TYPE inside AS (l int[], n int); CREATE TYPE outside AS (i inside, m text)') for qw(postgres other);
for my $mode ('depth-first', 'backwards')
{
	$peer->modes($mode, 'snapshots');
	for my $case (
		[ q{(id int, tags text[], city text, item text) SERVER cat}, q{1, '{a}', 'Oslo', 'tea'} ],
		[ q{(o outside, tags text[], city varchar(9), id int) SERVER cat OPTIONS (primary_key 'id', partition_by 'city, bucket(2, id)', key_column 'id')},
			q{(('{1}', 2), 'm'), '{a}', 'Oslo', 7} ],
		[ q{(o outside, tags text[]) SERVER cat}, q{(('{1}', 2), 'm'), '{a}'} ])
	{
		my $t = 'n' . ++$n;
		my $sorted = $case->[0] =~ /city/ ? "SELECT bifang.set_sort_order('$t', 'city');" : '';

		is(said("BEGIN; CREATE FOREIGN TABLE $t $case->[0]; INSERT INTO $t VALUES ($case->[1]); $sorted COMMIT; SELECT bifang.flush('$t')"), '', "$mode: $case->[0]");
		my $want = ours("CREATE TEMP TABLE want (LIKE $t); INSERT INTO want VALUES ($case->[1]); TABLE want");
		my $columns = $case->[0] =~ s/ OPTIONS.*//r;
		is(answer("TABLE $t") . answer("CREATE FOREIGN TABLE $t $columns OPTIONS (table '$t'); TABLE $t", 'other'), $want x 2, '... has its row here and for another engine');
		my $m = $peer->metadata($t);
		my %first = map { $_->{id} => $_->{name} } @{ $m->{schemas}[0]{fields} };
		is_deeply([ grep { ($first{ $_->{id} } // $_->{name}) ne $_->{name} } @{ $m->{schemas}[-1]{fields} } ], [], '... and no id with two meanings')
			if $mode eq 'depth-first';
		next if $case->[0] !~ /primary_key/;

		my ($schema) = grep { $_->{'schema-id'} == $m->{'current-schema-id'} } @{ $m->{schemas} };
		my ($spec) = grep { $_->{'spec-id'} == $m->{'default-spec-id'} } @{ $m->{'partition-specs'} };
		my ($order) = grep { $_->{'order-id'} == $m->{'default-sort-order-id'} } @{ $m->{'sort-orders'} };
		my %name = map { $_->{id} => $_->{name} } @{ $schema->{fields} };
		is("@name{ @{ $schema->{'identifier-field-ids'} }, map { $_->{'source-id'} } @{ $spec->{fields} }, @{ $order->{fields} } }", 'id city id city',
			'... and its key, partitions and order');
	}
}

done_testing();

# A restored backup meets outside catalogs that have its later commits.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use RestCatalog;

my $dir = PostgreSQL::Test::Utils::tempdir();
my $peer = RestCatalog->new(PostgreSQL::Test::Utils::tempdir());
my %settings = (fsync => 'off', client_min_messages => 'error');
my $engine = new_lake('engine', %settings);
my $node = new_lake('original', %settings, init => [ allows_streaming => 1 ]);
my %catalogs = (rest => "catalog 'rest', catalog_uri '${\ $peer->url }'",
	sql => "catalog 'sql', catalog_host '${\ $engine->host }', catalog_port '${\ $engine->port }', catalog_dbname 'catalog', catalog_warehouse '$dir/sql'");

sub sql { return $node->safe_psql('postgres', $_[0]) }
sub theirs { return $engine->safe_psql('postgres', $_[0]) }
sub rows { return "INSERT INTO @ SELECT g, 'row' FROM generate_series($_[0], $_[1]) g;" }
sub on { return $_[1] =~ s/@/$_[0]/grx }
sub both { return on($_[0], $_[1]) . on("$_[0]_twin", $_[1]) }
sub contents { return "SELECT string_agg(i || s, ',' ORDER BY i, s) FROM $_[0]" }

my $flush = q{SELECT bifang.flush('@');};
my $compact = q{SELECT bifang.optimize('@', rewrite => 'all');};
my $changes = rows(21, 30) . q{DELETE FROM @ WHERE i IN (2, 12); UPDATE @ SET s = 'lost' WHERE i IN (3, 13);};
my $many_ledgers = join q{}, map { rows($_, $_) . q{SELECT bifang.roll('@');} } 200 .. 240;

# `lost` runs after the backup, and `theirs` after that on the other engine. `discard` is the choice that the restored server needs.
my %cases = (
	flushed => {},
	first => { is_new => 1 },
	first_appended => { is_new => 1, theirs => rows(31, 40) },
	appended => { theirs => rows(31, 40), compacts => 1 },
	version3 => { theirs => rows(31, 40), version => 3 },
	changed => { lost => $changes, discard => 'later' },
	keyed => { lost => $changes, discard => 'later', key => 1, theirs => rows(31, 40) },
	kept => { lost => $changes . $many_ledgers, discard => 'conflicts' },
	kept_keyed => { lost => $changes, discard => 'conflicts', key => 1 },
	deleted => { theirs => 'DELETE FROM @ WHERE i = 15;', discard => 'conflicts', stops => qr/has\ changed\ rows\ since/x },
	expired => { theirs => rows(31, 40), expires => 1, discard => 'conflicts', stops => qr/have\ expired/x });

sub for_all
{
	my ($step) = @_;

	$step->("rest_$_", $cases{$_}) for sort keys %cases;
	$step->("sql_$_", $cases{$_}) for qw(first keyed);
	return;
}

sub create
{
	my ($t, $case) = @_;
	my $create = "CREATE FOREIGN TABLE $t (i int, s text) SERVER " . $t =~ s/_.*//rx;

	sql($create . ($case->{key} ? q{ OPTIONS (primary_key 'i')} : q{}) . "; CREATE TABLE ${t}_twin (i int, s text)");
	sql("SELECT bifang.set_property('$t', 'format-version', '3')") if $case->{version};
	sql(both($t, rows(1, 10)) . ($case->{is_new} ? q{} : on($t, $flush)) . both($t, rows(11, 20) . q{DELETE FROM @ WHERE i IN (1, 11); UPDATE @ SET s = 'new' WHERE i IN (4, 14);}));
	return theirs("$create OPTIONS (table '$t')");
}

sub go_on
{
	my ($t, $case) = @_;

	sql(on($t, ($case->{lost} // q{}) . $flush));
	theirs(on($t, $case->{theirs} . $flush . ($case->{compacts} ? $compact : q{}))) if $case->{theirs};
	theirs("SELECT bifang.expire('$t', '0')") if $case->{expires};
	return;
}

sub as_copy
{
	my ($t) = @_;
	my $before = theirs(contents($t));

	outcome($node, "SELECT bifang.sync('$t', discard => 'later')");
	is(sql(contents($t)) . theirs(contents($t)), sql(contents("${t}_twin")) . $before, "$t: a copy reads its own state, and cannot change the catalog");
	return sql(both($t, rows(101, 110)));
}

sub as_owner
{
	my ($t, $case) = @_;
	my $discard = $case->{discard} // q{};

	sql(on("${t}_twin", $case->{theirs} // q{}));
	like((outcome($node, contents($t)))[2], $case->{stops}, "$t: the other engine's commit is a conflict") if $case->{stops};
	is(sql(contents($t)), sql(contents("${t}_twin")), "$t: queries need no step") if !$case->{stops};
	if ($discard)
	{
		like((outcome($node, on($t, $flush)))[2], qr/conflicts\ with\ its\ catalog/x, "$t: a flush asks for a choice");
		sql("SELECT bifang.sync('$t', discard => '$discard')");
	}
	sql(on("${t}_twin", ($case->{lost} // q{}) =~ s/SELECT\ bifang[^;]*;//grx)) if $discard eq 'conflicts';
	sql(both($t, ($discard eq 'later' ? rows(21, 22) : q{}) . q{UPDATE @ SET s = 'last' WHERE i IN (5, 16, 101);}) . on($t, $flush));
	theirs(on($t, rows(41, 42) . $flush));
	sql(on("${t}_twin", rows(41, 42)) . on($t, q{SET bifang.garbage_grace = 0; SELECT bifang.expire('@', '0'); SELECT bifang.remove_garbage(); SELECT bifang.remove_garbage()}));
	return is_deeply([ sql(contents($t)), theirs(contents($t)), sql("SELECT c FROM bifang.check('$t') c WHERE severity <> 'notice'; TABLE bifang.undelivered") ],
		[ (sql(contents("${t}_twin"))) x 2, q{} ], "$t: both engines go on, and have each row once");
}

theirs('CREATE DATABASE catalog');
$engine->safe_psql('catalog', q{CREATE TABLE iceberg_tables (catalog_name text, table_namespace text, table_name text, metadata_location text, previous_metadata_location text,
	PRIMARY KEY (catalog_name, table_namespace, table_name)); CREATE TABLE iceberg_namespace_properties (catalog_name text, namespace text, property_key text, property_value text)});
for my $name (sort keys %catalogs)
{
	$_->safe_psql('postgres', "CREATE SERVER $name FOREIGN DATA WRAPPER bifang_fdw OPTIONS ($catalogs{$name}, lake_maintenance 'true', warehouse '$dir/${\ $_->name }_$name');
		CREATE USER MAPPING FOR postgres SERVER $name OPTIONS (user 'postgres')") for $node, $engine;
}
for_all(\&create);
$node->backup('base');
for_all(\&go_on);
$node->stop;

my $restored = PostgreSQL::Test::Cluster->new('restored');
$restored->init_from_backup($node, 'base');
$restored->start;
$node = $restored;
for_all(\&as_copy);
sql('SELECT bifang.adopt()');
for_all(\&as_owner);
done_testing();

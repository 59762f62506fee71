# A rolling upgrade from the last release: standby, primary, extension. Each server reads the right rows or refuses, and a table that is
# made before the update equals one that is made after it.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Release qw(versions is_last old_node install switch_to);

my ($primary, $standby, @tables);

plan skip_all => 'needs the last release: make test-upgrade' if !is_last((versions())[-1]);

# Each change is a transaction on a table and its twin.
sub change
{
	my ($round) = @_;
	my $rows = "SELECT g, g % 9, jsonb_build_object('a', g % 100) FROM generate_series";
	my @changes = (
		"INSERT INTO TABLE $rows(${round}00001, ${round}70000) g", 'flush', "INSERT INTO TABLE $rows(${round}80001, ${round}80100) g",
		"DELETE FROM TABLE WHERE id % 7 = $round", "UPDATE TABLE SET v = v + 1 WHERE id % 5 = $round", 'commit', 'roll', 'offload',
		"DELETE FROM TABLE WHERE id % 1000 = $round", "INSERT INTO TABLE $rows(${round}90001, ${round}90100) g");
	my $script = q{};

	for my $table (@tables)
	{
		$script .= /TABLE/x ? s/TABLE/$table/rx . '\\;' . s/TABLE/${table}_twin/rx . ";\n" : "SELECT bifang.$_('$table');\n" for @changes;
	}
	$primary->safe_psql('postgres', $script);
	$primary->wait_for_catchup($standby);
	return;
}

# For each table: 'same', 'refused', or what is wrong.
sub read_on_standby
{
	my @found;

	for my $table (@tables)
	{
		my (undef, $out, $err) = outcome($standby, join q{;}, map { "SELECT count(*), sum(id * v), sum((doc ->> 'a')::int) FROM $_" } $table, "${table}_twin");

		push @found, $out =~ /\A([1-9].*)\n\1\z/x ? 'same' : $err =~ /ERROR.*newer\ than\ its\ library/sx ? 'refused' : "$table: $out $err";
	}
	return join q{ }, @found;
}

sub all { my ($word) = @_; return join q{ }, ($word) x @tables; }

sub create_tables
{
	my ($when) = @_;

	$primary->safe_psql('postgres', qq{CREATE FOREIGN TABLE plain_$when (id int, v int, doc jsonb) SERVER lake;
		CREATE TABLE keyed_$when (id int PRIMARY KEY, v int, doc jsonb) USING bifang;
		CREATE TABLE plain_${when}_twin (LIKE plain_$when); CREATE TABLE keyed_${when}_twin (LIKE plain_$when)});
	push @tables, "plain_$when", "keyed_$when";
	return;
}

# A table's options, its properties, and the catalog tables that have a row for it. Numbers and names are left out.
sub stored
{
	my ($table) = @_;

	return $primary->safe_psql('postgres', qq{
		SELECT ftoptions FROM pg_foreign_table WHERE ftrelid = '$table'::regclass;
		SELECT pg_read_file(replace(metadata_location, 'file://', ''))::jsonb -> 'properties' FROM bifang.tables WHERE foreign_table = '$table'::regclass;
		SELECT string_agg(c.table_name, ' ' ORDER BY c.table_name) FROM information_schema.columns c, bifang.iceberg_tables t
		WHERE table_schema = 'bifang' AND column_name = 'table_id' AND t.table_name = '$table' AND c.table_name !~ 'job|garbage'
			AND query_to_xml(format('SELECT FROM bifang.%I WHERE table_id = %s LIMIT 1', c.table_name, t.table_id), false, true, '')::text <> ''})
		=~ s/_between|_updated|(?<=":\ ")[<\d][\d:;,-]*(?=")//grx;
}

my $version = (versions())[-1];
my $dir = PostgreSQL::Test::Utils::tempdir();

$primary = old_node('primary', $version);
$standby = PostgreSQL::Test::Cluster->new('standby');
$primary->append_conf('postgresql.conf', "wal_level = replica\nmax_wal_senders = 4\n");
$primary->restart;
$primary->safe_psql('postgres', "CREATE EXTENSION bifang_fdw; CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse '$dir/lake')");
create_tables('old');
$primary->backup('first');
$standby->init_from_backup($primary, 'first', has_streaming => 1);
install('today');
$standby->start;
change(1);
is(read_on_standby(), all('same'), "a standby with today's library reads the tables of $version");

switch_to($standby, $version);
switch_to($primary, 'today');
create_tables('between');
change(2);
is(read_on_standby(), all('same'), "before the update, a standby of $version reads what today's library writes");

$primary->safe_psql('postgres', 'ALTER EXTENSION bifang_fdw UPDATE');
create_tables('updated');
change(3);
is(read_on_standby(), all('refused'), 'after the update, it refuses');
switch_to($standby, 'today');
is(read_on_standby(), all('same'), 'until it is upgraded');
# The update leaves the check of a table's constraints to its first query.
$primary->safe_psql('postgres', "SELECT count(*) FROM ${_}_between") for qw(plain keyed);
is(stored("${_}_between"), stored("${_}_updated"), "a $_ table from before the update is stored as one from after it") for qw(plain keyed);
$_->stop for $standby, $primary;
done_testing();

# A standby that is upgraded first reads its primary's tables. One that still has an earlier release gets an error, and never other rows.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Release qw(versions old_node install switch_to);

my ($primary, $standby, @tables);

plan skip_all => 'needs a release: make test-upgrade' if !versions();

# Each change is a transaction on a table and its twin. A release that lacks a statement fails it for both.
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
	outcome($primary, $script, on_error_stop => 0);
	$primary->wait_for_catchup($standby);
	return;
}

# For each table: 'same', 'refused', or what is wrong. An old library does not look for deleted entries in the directory _bifang.
sub read_on_standby
{
	my @found;

	for my $table (@tables)
	{
		my (undef, $out, $err) = outcome($standby, join q{;}, map { "SELECT count(*), sum(id * v), sum((doc ->> 'a')::int) FROM $_" } $table, "${table}_twin");

		push @found, $out =~ /\A([1-9].*)\n\1\z/x ? 'same' : $err =~ /ERROR.*(?:different\ versions|newer\ than\ its\ library|ALTER\ EXTENSION|puffin.:\ could\ not\ open)/sx ? 'refused' : "$table: $out $err";
	}
	return join q{ }, @found;
}

sub all { my ($word) = @_; return join q{ }, ($word) x @tables; }

sub create_tables
{
	my ($version, $when) = @_;

	for my $kind ('plain', $version ge '0.3' ? 'keyed' : ())
	{
		my ($name, $options) = ("${kind}_$when", $kind eq 'keyed' ? q{OPTIONS (primary_key 'id')} : q{});
		my ($failed) = outcome($primary, "CREATE FOREIGN TABLE $name (id int, v int, doc jsonb) SERVER lake $options\\; CREATE TABLE ${name}_twin (LIKE $name)");

		push @tables, $name if !$failed;
	}
	return;
}

for my $version (versions())
{
	my $dir = PostgreSQL::Test::Utils::tempdir();

	$primary = old_node("primary_$version", $version);
	$standby = PostgreSQL::Test::Cluster->new("standby_$version" =~ tr/./_/r);
	@tables = ();

	# A server keeps the library that it has preloaded, whatever is installed later.
	$primary->append_conf('postgresql.conf', "wal_level = replica\nmax_wal_senders = 4\nshared_preload_libraries = bifang_fdw\nbifang.worker = off\n");
	$primary->restart;
	$primary->safe_psql('postgres', qq{CREATE EXTENSION bifang_fdw;
		CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse '$dir/lake' @{[ $version eq '0.1' ? ", live_dir '$dir/live'" : q{} ]})});
	create_tables($version, 'old');
	$primary->backup('first');
	$standby->init_from_backup($primary, 'first', has_streaming => 1);
	install('today');
	$standby->start;
	change(1);
	# The extension's tables of 0.1 are too different.
	is(read_on_standby(), all($version ge '0.2' ? 'same' : 'refused'), "$version: a standby with today's library reads, or says why not");

	switch_to($standby, $version);
	switch_to($primary, 'today');
	create_tables($version, 'between');
	change(2);
	like(read_on_standby(), qr/\A(?:(?:same|refused)\ ?)+\z/x, "$version: before the update, today's library writes nothing that the old one misreads");

	$primary->safe_psql('postgres', 'ALTER EXTENSION bifang_fdw UPDATE');
	change(3);
	install($version);
	# The library of 0.1 does not look at the columns of its tables, and crashes.
	is(read_on_standby(), all('refused'), "$version: after it, a standby with the old library refuses") if $version ne '0.1';
	switch_to($standby, 'today');
	is(read_on_standby(), all('same'), "$version: until it is upgraded");
	$_->stop for $standby, $primary;
}
done_testing();

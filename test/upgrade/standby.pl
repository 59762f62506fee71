# A standby that is upgraded first reads its primary's tables. One that still has an earlier release gets an error, and never other rows.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Release qw(versions old_node install switch_to);

my @versions = grep { $_ ge '0.3' } versions();

plan skip_all => 'needs release 0.3 or a later one: make test-upgrade' if !@versions;
for my $version (@versions)
{
	my $dir = PostgreSQL::Test::Utils::tempdir();
	my $primary = old_node("primary_$version", $version);
	my $standby = PostgreSQL::Test::Cluster->new("standby_$version" =~ tr/./_/r);

	# A server keeps the library that it has preloaded, whatever is installed later.
	$primary->append_conf('postgresql.conf', "wal_level = replica\nmax_wal_senders = 4\nshared_preload_libraries = bifang_fdw\nbifang.worker = off\n");
	$primary->restart;
	$primary->safe_psql('postgres', qq{CREATE EXTENSION bifang_fdw; CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse '$dir');
		CREATE FOREIGN TABLE t (id int) SERVER lake; INSERT INTO t SELECT generate_series(1, 40000); SELECT bifang.flush('t');
		DELETE FROM t WHERE id > 30000; INSERT INTO t VALUES (0)});
	$primary->backup('first');
	$standby->init_from_backup($primary, 'first', has_streaming => 1);
	install('today');
	$standby->start;
	is($standby->safe_psql('postgres', 'SELECT count(*) FROM t'), 30_001, "$version: a standby with today's library reads");

	switch_to($standby, $version);
	switch_to($primary, 'today');
	$primary->safe_psql('postgres', 'ALTER EXTENSION bifang_fdw UPDATE');
	$primary->safe_psql('postgres', 'DELETE FROM t WHERE id % 2 = 0');
	$primary->wait_for_catchup($standby);
	install($version);
	like(join(q{}, outcome($standby, 'SELECT count(*) FROM t')), qr/ERROR.*different\ versions/sx, "$version: a standby with the old library refuses");
	switch_to($standby, 'today');
	is($standby->safe_psql('postgres', 'SELECT count(*) FROM t'), 15_000, "$version: until it is upgraded");
	$_->stop for $standby, $primary;
}
done_testing();

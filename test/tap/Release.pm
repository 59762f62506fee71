# A server with an installation of its own, into which a test puts the files of a release or those of today (test/upgrade.sh).
package Release;

use strict;
use warnings;
use Exporter 'import';
use File::Basename;
use File::Copy;
use File::Find;
use PostgreSQL::Test::Cluster;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

our @EXPORT_OK = qw(versions is_last needs_versions old_node install switch_to);

my %place;

sub versions { return split q{ }, $ENV{BIFANG_VERSIONS} // q{}; }

sub is_last { my ($version) = @_; return ($version // q{}) eq ($ENV{BIFANG_LAST_VERSION} // 'none'); }

sub needs_versions
{
	my @needed = @_;
	my %have = map { $_ => 1 } versions();

	plan skip_all => "needs releases @needed: make test-upgrade" if grep { !$have{$_} } @needed;
	return;
}

# PostgreSQL finds its libraries relative to its programs, so a copy of the tree is an installation.
sub copy_installation
{
	my $copy = PostgreSQL::Test::Utils::tempdir() . '/stage';

	system_or_bail('cp', '-rL', $ENV{BIFANG_STAGE}, $copy);
	find(sub { $place{$_} = $File::Find::dir if /\A(?:bifang_fdw[.]so|bifang_fdw[.]control|initdb)\z/x }, $copy);
	$ENV{PATH} = "$place{initdb}:$ENV{PATH}";    ## no critic (RequireLocalizedPunctuationVars)
	return;
}

# As make install does, while the server runs. The version is one of versions(), or 'today'.
sub install
{
	my ($version) = @_;
	my $from = "$ENV{BIFANG_RELEASES}/$version";

	copy_installation() unless %place;
	my ($libraries, $scripts) = @place{qw(bifang_fdw.so bifang_fdw.control)};

	unlink "$libraries/bifang_fdw.so", glob "$scripts/bifang_fdw*";
	copy("$from/bifang_fdw.so", $libraries) or die "$from: $!\n";
	copy($_, $scripts) or die "$_: $!\n" for "$from/bifang_fdw.control", glob "$from/sql/bifang_fdw--*.sql";
	return;
}

sub switch_to
{
	my ($node, $version) = @_;

	$node->stop;
	install($version);
	$node->start;
	return;
}

sub old_node
{
	my ($name, $version) = @_;

	install($version);
	my $node = PostgreSQL::Test::Cluster->new($name =~ tr/./_/r);
	$node->init(extra => [ '-E', 'UTF8' ]);
	$node->append_conf('postgresql.conf', "max_prepared_transactions = 10\nlog_statement = none\njit = off\n");
	$node->start;
	return $node;
}

1;

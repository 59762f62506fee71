# The examples of the last release's manual run with today's code, and print what that manual shows.
use strict;
use warnings;
use PostgreSQL::Test::Cluster;
use PostgreSQL::Test::Utils;
use Test::More;
use Release qw(versions is_last);

my $version = (versions())[-1];

plan skip_all => 'needs the last release: make test-upgrade' if !is_last($version);
local $ENV{MANUAL} = "$ENV{BIFANG_RELEASES}/$version";
do "$ENV{TESTDIR}/t/manual/examples.pl" // die "manual/examples.pl: $@ $!\n";

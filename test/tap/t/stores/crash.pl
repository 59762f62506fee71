# durability/crash.pl with the warehouse in the test store: kill -9 while rows go through all tiers.
use strict;
use warnings;
use FindBin;
use Lake;

lakes_in_store();
local $ENV{BIFANG_CRASH_ROUNDS} = $ENV{BIFANG_CRASH_ROUNDS} || 3;
do "$FindBin::Bin/durability/crash.pl" // die "durability/crash.pl: $@ $!\n";

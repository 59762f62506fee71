#!/usr/bin/perl
# Prints a compilation database for clangd and other tools; `make compile_commands.json` calls it.
#   test/tools/compile_commands.pl CORE_FLAGS SERVER_FLAGS
use strict;
use warnings;
use Cwd qw(getcwd);
use File::Find qw(find);
use JSON::PP;

my ($core_flags, $server_flags) = @ARGV;
my @files;

find({ wanted => sub { push @files, $_ if /\.c$/ }, no_chdir => 1 }, qw(src test/unit test/fuzz));
print JSON::PP->new->pretty->canonical->encode(
	[
		map { { directory => getcwd(), file => $_, arguments => [ 'cc', split(' ', m{^src/pg/} ? $server_flags : $core_flags), '-c', $_ ] } }
		sort @files
	]);

# Plain members of JSON Lines take shortcuts. An escape in a name, and the option member, lead to the general code, which must agree.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Peer;

my $dir = PostgreSQL::Test::Utils::tempdir();
my $node = new_lake('json_shortcuts', fsync => 'off', timezone => 'Europe/Berlin');
my $session = open_session($node);

my @values = (qw(0 -0 -0.0 7 1.0 1.005 32768 2147483648 9223372036854775807 9223372036854775808 16777217 9007199254740993.001 0.23007556197113455 1e3 9999.995 01 1. -
	true false null nul NaN [1] {"a":1} "" "7" "t" "a\"b" "\u00e9" "\x"), qq{"\xc3\xa9"}, qq{"\xff"}, qq{"a\tb"}, '"2024-02-29"', '"2100-02-29"',
	map { qq{"2026-03-29T02:30:00$_"} } q{}, qw(. .129 .1234567 Z -00:00 +01));
for my $file ([ plain => 'v' ], [ general => '\u0076' ])
{
	my ($name, $member) = @{$file};
	append_to_file("$dir/$name", join q{}, map { qq({"n":$_ , "$member" : $values[$_],"z":null}\n) } 0 .. $#values);
}
said($session, 'CREATE SERVER files FOREIGN DATA WRAPPER bifang_fdw; SET client_min_messages = error');

for my $type ('smallint', 'bigint', 'real', 'float8', 'numeric', 'numeric(6, 2)', 'boolean', 'text', 'varchar(2)', 'date', 'timestamp', 'timestamptz(2)', 'timestamptz', 'int[]')
{
	my ($plain, $general) = map {
		said($session, "BEGIN; CREATE FOREIGN TABLE f (n int, v $type $_->[1]) SERVER files OPTIONS (format 'json', location '$dir/$_->[0]', bad_records 'skip'); TABLE f; ROLLBACK")
	} [ plain => q{} ], [ general => q{OPTIONS (member 'v')} ];
	like($plain, qr/^20\|$/mx, "$type has rows");
	is($plain, $general, '... and the same without the shortcuts');
}

done_testing();

# Random JSON documents as text, and a description of their members for DocumentQueries.pm. Both use rand(), so srand() repeats them.
#
# Most documents are objects with the members of @MEMBERS. Their text has blanks, escapes that are not needed, repeated keys and any order
# of keys. A few documents are scalars, arrays or SQL's NULL.
package Documents;

use strict;
use warnings;
use utf8;
use Exporter 'import';
use List::Util 'shuffle';

our @EXPORT_OK = qw(@MEMBERS @EDGES pick chance string_of document);

sub pick { my @choices = @_; return $choices[ rand @choices ]; }
sub chance { my ($part) = @_; return rand() < $part; }

my @INTEGERS = qw(0 -0 1 -1 32767 32768 -32768 -32769 2147483647 2147483648 -2147483648 -2147483649 9007199254740993 999999999999999999
	9223372036854775807 -9223372036854775807 -9223372036854775808);
my @DECIMALS = qw(1 1.0 1.00 1.5 1.50 2.5 -0.5 0.0 -0.0 0.1 0.0000001 0.00000001 1.2345678 1.23456789 32767.5 2147483647.4 115292150460.6846975
	115292150460.6846976 -115292150460.6846977 999999999999.5);
my @NUMBERS = (qw(1e3 1E+3 1.5e1 15e-1 1.50e-2 0e0 9223372036854775808 -9223372036854775809 18446744073709551616 1e38 1e-46 1e39 1e300 1e-300),
	'9' x 45, '0.' . '3' x 60);
my @TEXTS = (q{}, q{ }, 'a', 'A', 'ab', 'null', 'true', '1', '1.0', '{}', '[1]', 'a"b', 'a\\b', 'a/b', "tab\t", "line\n", "\x01\x7f", 'é', "e\x{301}",
	'Straße', '漢字', '😀', 'a%_', 'long ' x 8);
my @STATES = qw(open paid sent lost);
my @TIMES = ('2026-03-01T10:00:00Z', '2026-03-01 11:00:00+01', '2026-03-29T02:30:00', '2026-03-01', '1969-12-31T23:59:59.9999995-05:30', 'infinity',
	'March 1, 2026', '2026-10-25T02:30:00.1234565', '2026-10-25T01:59:59.9999999', '2026-03-01T23:59:59.999999499+0130', '2026-03-01 10:00:00.0000005-0800');
my @UUIDS = qw(a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11 A0EEBC99-9C0B-4EF8-BB6D-6BB9BD380A11 {00000000-0000-0000-0000-000000000001} ffffffffffffffffffffffffffffffff);

sub escaped
{
	my ($character) = @_;
	my $code = ord $character;

	return sprintf(pick('\u%04x', '\u%04X'), $code) if $code < 0x10000;
	return sprintf('\u%04x\u%04x', 0xD800 + (($code - 0x10000) >> 10), 0xDC00 + ($code & 0x3FF));
}

my %SHORT = (q{"} => q{\"}, q{\\} => q{\\\\}, "\t" => '\t', "\n" => '\n');

# The JSON of a string. A few have escapes where none are needed.
sub string_of
{
	my ($text) = @_;

	return q{"} . ($text =~ s{(.)}{$1 eq '/' ? '\/' : escaped($1)}gersx) . q{"} if chance(0.01);
	return q{"} . ($text =~ s{(["\\\x00-\x1f])}{$SHORT{$1} // escaped($1)}gerx) . q{"};
}

sub blank { return chance(0.9) ? q{} : pick(q{ }, q{  }, "\t"); }
sub array_of { my @values = @_; return '[' . blank() . join(q{,} . blank(), @values) . blank() . ']'; }
sub object_of { my @pairs = @_; return '{' . blank() . join(q{,} . blank(), map { string_of($_->[0]) . blank() . q{:} . blank() . $_->[1] } @pairs) . '}'; }
sub some { my ($most, $make) = @_; return map { $make->() } 1 .. rand($most + 1); }
sub one_of { my @values = @_; return sub { pick(@values) }; }
sub text_of { my @texts = @_; return sub { string_of(pick(@texts)) }; }
sub small { return int(rand 20) - 5; }

sub anything
{
	my ($depth) = @_;
	my $inner = sub { anything($depth - 1) };

	return array_of(some(3, $inner)) if $depth > 0 && chance(0.2);
	return object_of(some(3, sub { [ pick(qw(a b 0), q{}), $inner->() ] })) if $depth > 0 && chance(0.25);
	return pick(small(), small(), pick(@INTEGERS, @DECIMALS, @NUMBERS), string_of(pick(@TEXTS)), string_of(pick(@TEXTS)), qw(true false null));
}

sub item { return object_of([ qty => small() ], chance(0.8) ? [ sku => string_of(pick(qw(a ab b))) ] : (), chance(0.3) ? [ price => pick(@DECIMALS) ] : ()); }

# Integers, but for one row in the last third of the table.
sub spoiled { my ($value) = @_; return sub { my ($id, $rows) = @_; $id == int($rows * 0.7) ? $value : $id % 9 }; }

# The values of the member "edge". The column k has the index, so a condition on k leaves one value, and one error of a cast.
our @EDGES = (@INTEGERS, @DECIMALS, @NUMBERS, qw(1e400 true false null {} [] [1] {"a":1} [null] [[1]] [{"a":1}]),
	map { qq{"$_"} } q{}, qw(12 +5 -0 007 1.5 1e3 0x1F 1_000 32768 2147483648 NaN -Infinity t yes off null abc 2026-02-30 20260301), ' 12 ', '\u0031',
	$TIMES[0], $UUIDS[1]);

# The path, the part of the documents that has the member, its kind, and a function of the row's id and the number of rows. The kind
# tells which casts succeed. A member inside another follows it, and an object's function makes the values that are not objects.
our @MEMBERS = map { { path => $_->[0], part => $_->[1], kind => $_->[2], make => $_->[3] } } (
	[ ['seq'], 1, 'int2', sub { $_[0] % 30_000 } ],
	[ ['small'], 0.8, 'int2 or null', sub { chance(0.1) ? 'null' : small() } ],
	[ ['big'], 0.4, 'int8', one_of(@INTEGERS) ],
	[ ['price'], 0.7, 'decimal', sub { sprintf('%.2f', rand(30) - 5) } ],
	[ ['scales'], 0.4, 'decimal', one_of(@DECIMALS) ],
	[ ['num'], 0.3, 'number', one_of(@INTEGERS, @DECIMALS, @NUMBERS) ],
	[ ['digits'], 0.4, 'digits', one_of(qw(1 12 "1" "12" "+5" "-0" "007" null), '" 12 "') ],
	[ ['state'], 0.9, 'string', text_of(@STATES) ],
	[ ['name'], 0.5, 'string', text_of(@TEXTS) ],
	[ ['flag'], 0.6, 'boolean', one_of(qw(true false)) ],
	[ ['yes'], 0.3, 'truth', one_of(qw(true false null "t" "off" 1 0)) ],
	[ ['at'], 0.3, 'time', text_of(@TIMES) ],
	[ ['uid'], 0.2, 'uuid', text_of(@UUIDS) ],
	[ ['tags'], 0.6, 'array', sub { array_of(some(3, chance(0.9) ? text_of(@STATES) : sub { anything(1) })) } ],
	[ ['items'], 0.4, 'array', sub { array_of(some(2, \&item)) } ],
	[ ['nums'], 0.3, 'array or null', sub { chance(0.1) ? 'null' : array_of(some(3, \&small)) } ],
	[ ['mixed'], 0.7, 'any', sub { anything(2) } ],
	[ ['o'], 0.9, 'object', sub { chance(0.4) ? array_of(object_of([ a => small() ]), object_of([ b => '"open"' ])) : anything(0) } ],
	[ [qw(o a)], 0.9, 'int2', \&small ],
	[ [qw(o b)], 0.6, 'string', sub { chance(0.1) ? 'null' : string_of(pick(@STATES)) } ],
	[ [qw(o 0)], 0.3, 'any', \&small ],
	[ [qw(o p)], 0.6, 'object', sub { pick('null', '[]', '[7]') } ],
	[ [qw(o p q)], 0.8, 'decimal', one_of(qw(1 1.0 1.50 2)) ],
	[ [qw(o p tags)], 0.4, 'array', sub { array_of(some(2, text_of(@STATES))) } ],
	[ ['d'], 0.3, 'any', sub { my $depth = chance(0.02) ? 120 : 11; '{"d":' x $depth . small() . '}' x $depth } ],
	(map { [ [$_], 0.25, 'int2', \&small ] } q{}, 'ключ', 'a"b', 'o.a', 'State'),
	# In a path, these keys also reach the elements of a document that is an array.
	(map { [ [$_], 0.25, 'any', \&small ] } '0', '-1'),
	[ ['early'], 1, 'int2', sub { $_[0] < $_[1] * 0.2 ? small() : undef } ],
	[ ['late'], 1, 'int2', sub { $_[0] > $_[1] * 0.85 ? small() : undef } ],
	[ ['turns'], 0.6, 'any', sub { $_[0] < $_[1] * 0.4 ? small() : $_[0] < $_[1] * 0.8 ? string_of(small()) : object_of([ a => small() ]) } ],
	[ ['rare'], 0.003, 'int2', \&small ],
	[ ['edge'], 1, 'any', sub { $EDGES[ $_[0] % @EDGES ] } ],
	[ ['x1'], 1, 'spoiled', spoiled('"x"') ],
	[ ['x2'], 1, 'spoiled', spoiled('2147483648') ],
	[ ['x3'], 1, 'spoiled', spoiled('1.5') ]);

my %inside;
push @{ $inside{ join q{/}, 'top', @{ $_->{path} }[ 0 .. $#{ $_->{path} } - 1 ] } }, $_ for @MEMBERS;

sub object_at
{
	my ($place, $id, $rows) = @_;
	my @pairs;

	for my $member (grep { chance($_->{part}) } @{ $inside{$place} })
	{
		my $key = $member->{path}[-1];
		my $value = $member->{kind} eq 'object' && chance(0.93) ? object_at("$place/$key", $id, $rows) : $member->{make}->($id, $rows);

		push @pairs, [ $key, $value ] if defined $value;
	}
	push @pairs, [ 'k' . int rand 5000, small() ] if chance(0.2);
	@pairs = shuffle @pairs if chance(0.2);
	# The last of equal keys counts. Within a path, json's operators can still find a member of an earlier one.
	unshift @pairs, [ pick(@pairs)->[0], pick('"first"', '99', 'null', '{"a":7}') ] if @pairs && chance(0.02);
	return object_of(@pairs);
}

# Returns undef for SQL's NULL.
sub document
{
	my ($id, $rows) = @_;

	return object_at('top', $id, $rows) if chance(0.96) || $id == int($rows * 0.7);
	return pick(undef, undef, 'null', '{}', '[]', '"state"', '7', 'true', '["state", "small"]', '[{"state": "open", "small": 1}, 2]');
}

1;

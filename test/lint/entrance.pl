#!/usr/bin/perl
# The server enters the extension in one place, and calls only go down from there.
#
# - Only pg/entry installs a hook or a transaction callback.
# - No variable outside a function holds a pointer to a function, so no folder can call upward unseen. The exceptions are
#   bifang_catalog_before_ledgers, and the hooks of other extensions that pg/entry passes calls on to.
# - Only pg/server connects to SPI.
# - Only the engine's pool and the network clients start threads.
use strict;
use warnings;
use FindBin;
use lib $FindBin::Bin;
use Source;
chdir "$FindBin::Bin/../.." or die "cannot find the sources: $!\n";

my $one_pointer = 'bifang_catalog_before_ledgers';

# Each rule has a pattern, the paths below src that may match it, and the complaint.
my @rules = (
	[qr/\b(\w+_hook)\s*=(?!=)|(?<!&)&\s*(\w+_hook)\b/, qr{^pg/entry/}, 'is set outside pg/entry'],
	[qr/\b(Register(?:Xact|SubXact|ResourceRelease)Callback)\b/, qr{^pg/entry/}, 'is called outside pg/entry'],
	[qr/\b(SPI_connect\w*)\b/, qr{^pg/server/}, 'is called outside pg/server; use pg/server/spi.h'],
	[qr/\b(pthread_create|thrd_create)\b/, qr{^pg/server/threads\.c$}, 'starts a thread; use the pool of src/engine'],
	[qr/\b(bifang_thread_create)\b/, qr{^pg/server/(?:threads\.[ch]|net\.c)$}, 'starts a thread; use the pool of src/engine'],
	[qr/(?<!define )\b(BfThreads)\b|(?:host|\bh|host\([^()]*\))->(threads)\b/, qr{^(?:base/host\.h|engine/pipeline/pool\.c|pg/server/)},
		'starts a thread; use the pool of src/engine']);

sub check_rules
{
	my ($file) = @_;
	my $code = code($file);

	for my $rule (grep { substr($file, length 'src/') !~ $_->[1] } @rules)
	{
		while ($code =~ /$rule->[0]/g)
		{
			complain($file, 1 + (substr($code, 0, $-[0]) =~ tr/\n//), ($1 // $2) . " $rule->[2]");
		}
	}
	return;
}

# The statements of a file that declare something and are no function.
sub declarations
{
	my ($file) = @_;

	return grep { !defined $_->{body} } statements(code($file));
}

# The names of function types and of pointers to functions.
sub function_types
{
	my @files = @_;
	my %types;

	for my $text (grep { /^typedef\b.*\(/s } map { $_->{text} } map { declarations($_) } @files)
	{
		$types{ $text =~ /^[^(]*\(\s*\*\s*(\w+)/ ? $1 : (name_of($text))[0] } = 1;
	}
	return %types;
}

sub check_pointers
{
	my ($file, $is_function_type) = @_;

	for my $declaration (grep { $_->{text} !~ /^(?:typedef|extern)\b/ } declarations($file))
	{
		my $head = $declaration->{text} =~ s/=.*//sr;
		my ($name) = $head =~ /^[^(]*\(\s*\*\s*(?:volatile\s+)?(\w+)\s*(?:\[[^]]*\]\s*)?\)\s*\(/;

		($name) = $head =~ /(\w+)\s*(?:\[[^]]*\]\s*)?$/
			if $head !~ /\(|\bconst\b/ && grep { $is_function_type->{$_} || /_hook_type$|^PGFunction$|Callback$/ } $head =~ /\w+/g;
		next if !defined $name || $name eq $one_pointer || ($file =~ m{^src/pg/entry/} && $head =~ /^static \w+_type\b/);
		complain($file, $declaration->{line}, "$name is a global pointer to a function; pass the function down as an argument");
	}
	return;
}

my @sources = files(qr/\.[ch]$/, 'src');
my %is_function_type = function_types(@sources);

check_rules($_) for @sources;
check_pointers($_, \%is_function_type) for grep { m{^src/pg/} } @sources;
finish();

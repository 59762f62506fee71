#!/usr/bin/perl
# The server enters the extension in one place, and calls only go down from there.
#
# - Only pg/entry installs a hook or a transaction callback.
# - No global or static variable points to a function or a table of them, so no folder can call upward unseen. The exceptions are
#   in %calls_upward, and the hooks of other extensions that pg/entry passes calls on to.
# - Only pg/server connects to SPI.
# - Only the engine's pool and the network clients start threads.
# - Only pg/server/syscalls.c makes a call that a supported C library or kernel lacks.
use strict;
use warnings;
use FindBin;
use lib $FindBin::Bin;
use Source;
chdir "$FindBin::Bin/../.." or die "cannot find the sources: $!\n";

# The one pointer, the table of source types and the table of catalogs.
my %calls_upward = map { $_ => 1 }
	qw(src/pg/catalog/log/ledgers.c:bifang_catalog_before_ledgers src/pg/catalog/option/formats.c:known src/pg/catalog/tables/catalog_reads.c:catalogs);

# The functions of OpenSSL, which is loaded at first use.
except('src/net/http/digest.c: crypto is a global pointer to a function; pass the function down as an argument');

# These only forget what they kept in the transaction's memory, in any order.
my $forgets_memory = join '|', map { quotemeta "pg/$_.c" } qw(catalog/work/intents ddl/events scan/read/ctid scan/source/kafka/clients server/error);

# Raw system calls, and names that glibc 2.28, musl 1.2.3 or Linux 4.18 lack. test/platforms/libc.sh finds any others.
my $not_portable = join '|', qw(syscall statx STATX_\w+ renameat2 openat2 close_range closefrom gettid getdents64 p(?:read|write)v2
	pidfd_\w+ epoll_pwait2 arc4random\w* mallinfo2? malloc_trim pthread_\w*clock(?:wait|lock|join_np) strerror_r);

# Beside roles.c, these change the role for one call of a built-in function.
my $switches_role = join '|', map { quotemeta "pg/$_.c" } qw(server/roles server/backup catalog/log/ledgers catalog/work/window);

# Each rule has a pattern, the paths below src that may match it, and the complaint.
my @rules = (
	[qr/\b($not_portable)\b/, qr{^pg/server/syscalls\.c$}, 'is not portable; give it a fallback in pg/server/syscalls.c'],
	[qr/(?<![\w.>])(\w+_hook|BIFANG_\w+_HOOK)\b/, qr{^(?!pg/)|^pg/entry/|^pg/server/version[.]h}, 'is set outside pg/entry'],
	[qr/\b(Register(?:Xact|SubXact|ResourceRelease)Callback)\b/, qr{^pg/entry/}, 'is called outside pg/entry'],
	[qr/\b(MemoryContextRegisterResetCallback)\s*\(\s*(?:Top|Cur)TransactionContext/, $forgets_memory, 'acts as a transaction callback outside pg/entry'],
	[qr/\b(load_external_function|lookup_external_function)\b/, qr{^pg/entry/}, 'calls by name, past the order of the folders'],
	[qr/(?:->|\.)(threads)(?:->|\.)(?:start|join)\b/, qr{^engine/pipeline/pool\.c$}, 'starts a thread; use the pool of src/engine'],
	[qr/\b(SPI_connect\w*)\b/, qr{^pg/server/}, 'is called outside pg/server; use pg/server/spi.h'],
	[qr/\b(SetUserIdAndSecContext|SetUserIdAndContext|SetCurrentRoleId|SetSessionAuthorization|SwitchToUntrustedUser)\b/, $switches_role, 'changes the role past its guard; use bifang_become_role'],
	[qr/\b(standard_ProcessUtility)\b/, qr{^pg/entry/}, 'runs a statement past the guard of borrowed roles; use pg/server/spi.h'],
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

# The names of src/pg's structs that have a pointer to a function among their members.
sub tables_of_functions
{
	my @files = @_;
	my %tables;

	for my $code (map { code($_) } @files)
	{
		while ($code =~ /\bstruct\s+(Bifang\w+)\s*\{([^{}]*)\}/g)
		{
			my ($name, $members) = ($1, $2);

			$tables{$name} = 1 if $members =~ /\(\s*\*\s*\w+\s*\)\s*\(/;
		}
	}
	return %tables;
}

# The name of the variable that a declaration makes, if it can be made to point to a function or to a table of functions.
sub pointer_in
{
	my ($head, $is_function_type, $is_table) = @_;
	my ($name) = $head =~ /(\w+)\s*(?:\[[^]]*\]\s*)?$/;
	my @words = $head =~ /\w+/g;

	return $head =~ /^[^(]*\(\s*\*\s*(?:volatile\s+)?(\w+)\s*(?:\[[^]]*\]\s*)?\)\s*\(/ ? $1 : undef if $head =~ /\(/;
	return $name if ($head !~ /\bconst\b/ || $head =~ /\*\s*\w+\s*$/) && grep { $is_table->{$_} } @words;
	return $head !~ /\bconst\b/ && grep({ $is_function_type->{$_} || /_hook_type$|^PGFunction$|XactCallback$/ } @words) ? $name : undef;
}

sub check_pointers
{
	my ($file, @types) = @_;
	my @names = code($file) =~ /^(?:static\s+)?struct\s*\w*\s*\{[^{}]*\(\s*\*\s*\w+\s*\)\s*\([^{}]*\}\s*(\w+)/mg;
	my @in_functions = code($file) =~ /^[ \t]+(static\s[^;{=]*)/mg;

	for my $head (map { s/=.*//sr } grep { !/^(?:typedef|extern)\b|^struct \w+\s*$/ } @in_functions, map { $_->{text} } declarations($file))
	{
		push @names, pointer_in($head, @types) // () if $file !~ m{^src/pg/entry/} || $head !~ /^static \w+_type\b/;
	}
	complain($file, 0, "$_ is a global pointer to a function; pass the function down as an argument")
		for grep { !$calls_upward{"$file:$_"} } @names;
	return;
}

my @sources = files(qr/\.[ch]$/, 'src');
my %is_function_type = function_types(@sources);
my %is_table = tables_of_functions(@sources);

check_rules($_) for @sources;
check_pointers($_, \%is_function_type, \%is_table) for @sources;
finish();

#!/usr/bin/perl
# Breaks promises one at a time, in a copy of the sources, and fails when no test sees it; README.md says what a mutant
# looks like.
#   test/mutants/run.pl [--check] [glob ...]
# --check only says which mutants don't fit the sources any more. JOBS=n is for make, TIMEOUT=s the longest that one
# test may take. What hangs was not seen to fail: it counts as failed and is named apart.
# COPIES=n copies of the sources run side by side. RESUME=1 leaves out the mutants that earlier runs have seen.
# BASELINE=0 does not run each test on the unchanged sources first.
use strict;
use warnings;
use feature 'state';
use Cwd qw(abs_path);
use Fcntl qw(:flock);
use File::Basename qw(dirname);
use File::Copy qw(copy);
use File::Path qw(make_path);
use List::Util qw(first min);
use POSIX qw(:sys_wait_h setpgid);
use Time::HiRes qw(sleep time);

my $root = abs_path(dirname(__FILE__) . '/../..');
my $work = "$root/build/mutants";
my $logs = "$work/log";
my $results = "$work/results";
my $tree;    # the copy in which this process works
my $has_ccache = grep { -x "$_/ccache" } split /:/, $ENV{PATH};
my $jobs = $ENV{JOBS} || 2;
# Tests wait for much of their time. Without ccache, each copy would compile everything again.
my $copies = $ENV{COPIES} || ($has_ccache ? 2 * $jobs : 1);
my $timeout = $ENV{TIMEOUT} || 900;
my $runs_baseline = $ENV{BASELINE} // 1;
my $interrupted = 0;

sub slurp { my ($path) = @_; open my $f, '<:raw', $path or die "$path: $!\n"; local $/; my $s = <$f>; return $s // ''; }
sub spill { my ($path, $text) = @_; open my $f, '>:raw', $path or die "$path: $!\n"; print $f $text; close $f or die "$path: $!\n"; return; }
sub append { my ($path, $text) = @_; open my $f, '>>', $path or die "$path: $!\n"; print $f $text; close $f or die "$path: $!\n"; return; }

# What git would keep; without git, as in a release that was unpacked, all but what was built.
sub paths {
	my @in = @_ ? @_ : '.';
	my @found = split /\0/, `git -C '$root' ls-files -z -co --exclude-standard @in 2>/dev/null`;
	@found = split /\0/, `cd '$root' && find @in -path ./build -prune -o -type f -print0` unless @found;
	return map { s{^\./}{}r } @found;
}

# The mutants ------------------------------------------------------------------------------------------------------

# One file to {name, promise, test, edits: [{in, at, old, new}]}.
sub parse {
	my ($path, $name) = @_;
	my %m = (name => $name, edits => []);
	my $edit;
	for (split /\n/, slurp($path)) {
		if (/^(Promise|Test): (.+)$/) { $m{ lc $1 } = $2; }
		elsif (/^In: (\S+)$/) { $edit = { in => $1, at => '', old => '', new => '' }; push @{ $m{edits} }, $edit; }
		elsif (/^At: (\w+)$/ && $edit) { $edit->{at} = $1; }
		elsif (/^-(.*)$/ && $edit) { $edit->{old} .= "$1\n"; }
		elsif (/^\+(.*)$/ && $edit) { $edit->{new} .= "$1\n"; }
		elsif (/\S/ && !/^#/) { die "$name: what is \"$_\"?\n"; }
	}
	for (qw(promise test)) { die "$name: no $_\n" unless $m{$_}; }
	die "$name: changes nothing\n" unless @{ $m{edits} } && !grep { $_->{old} !~ /\S/ } @{ $m{edits} };
	die "$name: unknown test \"$m{test}\"\n" unless commands($m{test});
	return \%m;
}

# From and to where in the text a function's body lies, or the whole.
sub scope {
	my ($text, $at) = @_;
	return (0, length $text) if $at eq '';
	my @found;
	# A definition stands at the start of a line; its body ends at the first brace that does.
	while ($text =~ /^\Q$at\E\(.*?^\}/msg) { push @found, [ $-[0], $+[0] ]; }
	return @found == 1 ? @{ $found[0] } : ();
}

# Where the old lines stand, however they are indented or wrapped: [path, from, to] each. A function that has moved to
# another file is looked for everywhere.
sub places {
	my ($edit, $files) = @_;
	my @named = grep { "/$_" =~ m{/\Q$edit->{in}\E$} } keys %$files;
	my @found = places_in($edit, $files, @named);

	return @found || $edit->{at} eq '' ? @found : places_in($edit, $files, keys %$files);
}

sub places_in {
	my ($edit, $files, @paths) = @_;
	my @found;
	my $old = join '\s+', map { quotemeta } split ' ', $edit->{old};
	for my $path (sort @paths) {
		my ($from, $to) = scope($files->{$path}, $edit->{at}) or next;
		my $text = substr $files->{$path}, $from, $to - $from;
		while ($text =~ /$old/g) { push @found, [ $path, $from + $-[0], $from + $+[0] ]; }
	}
	return @found;
}

# The changed files of a mutant: path => text. Dies when it doesn't fit.
sub mutate {
	my ($m, $files) = @_;
	my %changed;
	for my $e (@{ $m->{edits} }) {
		my @at = places($e, { %$files, %changed });
		my $where = "$e->{in}" . ($e->{at} && " ($e->{at})");
		die "does not apply: its old lines are " . (@at ? scalar(@at) . ' times' : 'not') . " in $where\n" if @at != 1;
		my ($path, $from, $to) = @{ $at[0] };
		my $text = $changed{$path} // $files->{$path};
		my $new = $e->{new} =~ s/^\s+|\s+$//gr;
		substr($text, $from, $to - $from) = $new;
		die "changes nothing in $where\n" if $text eq ($changed{$path} // $files->{$path});
		$changed{$path} = $text;
	}
	return \%changed;
}

sub wanted {
	my ($name, @globs) = @_;
	return 1 unless @globs;
	for my $glob (@globs) {
		my $re = join '', map { $_ eq '*' ? '.*' : quotemeta } split /(\*)/, $glob;
		return 1 if $name =~ m{^$re$} || $name =~ m{^$re/};
	}
	return 0;
}

# Running ----------------------------------------------------------------------------------------------------------

# What a test's words mean: [commands that build, command that runs].
sub commands {
	my ($test) = @_;
	my ($kind, @args) = split ' ', $test;
	my $make = "make --no-print-directory -s -j$jobs CC='$work/cc' CORE_CC='$work/cc'";
	my @stage = ("CC='$work/cc' MAKEFLAGS='CC=$work/cc' JOBS=$jobs test/tools/stage.sh");
	my $args = join ' ', map { m{^[\w.=*/-]+$} ? $_ : return } @args;
	my %known = (
		unit => [ ["$make build/core/unit"], "BIFANG_ALL_ROUNDS=1 build/core/unit $args" ],
		'unit-debug' => [ ["$make build/unit/run"], "build/unit/run $args" ],
		fuzz => [ [ "$make build/fuzz/replay-$args TARGET=$args" ], "$make fuzz-replay TARGET=$args" ],
		regress => [ \@stage, "test/regress.sh $args" ],
		isolation => [ \@stage, "test/isolation.sh $args" ],
		tap => [ [ @stage, "$make large-table" ], "TAP_BAIL=1 test/tap.sh $args" ],
		diff => [ \@stage, "env $args test/diff/run.sh" ],
		lint => [ [], "test/lint/run.sh $args" ],
		package => [ [], "test/tools/package.sh $args" ]);
	return @args || $kind eq 'diff' ? $known{$kind} : undef;
}

# The first line that a running regression test has printed and its expected file lacks, if there is one.
sub first_difference {
	for my $name (@_) {
		my $result = "$tree/build/regress/results/$name.out";
		next unless -f $result;
		my $got = slurp($result) =~ s/[^\n]+\z//r;
		my $expected = slurp("$tree/expected/$name.out");
		next if $got eq substr($expected, 0, length $got);
		my @expected = split /\n/, $expected;
		my @got = split /\n/, $got, -1;
		my $at = first { $_ > $#expected || $got[$_] ne $expected[$_] } 0 .. $#got;
		return sprintf "FAIL %s.out:%d: %s\n", $name, $at + 1, $got[$at] =~ s/\s+/ /gr;
	}
	return '';
}

# Runs a command in the copy; its exit status, or undef when it took too long or was interrupted. The command is ended
# as soon as one of the named regression tests differs from its expected output.
sub run {
	my ($command, $log, @watched) = @_;
	unlink map { "$tree/build/regress/results/$_.out" } @watched;
	my $until = $interrupted ? time + 60 : time + $timeout;
	my $pid = fork // die "fork: $!\n";
	if ($pid == 0) {
		setpgid(0, 0);
		chdir $tree or die "$tree: $!\n";
		# The copies have one build, and their own compiler calls ccache.
		@ENV{qw(CHECKED CCACHE)} = ('', '');
		open STDIN, '<', '/dev/null';
		open STDOUT, '>>', $log or die "$log: $!\n";
		open STDERR, '>&', \*STDOUT;
		exec 'bash', '-c', $command or die "bash: $!\n";
	}
	my ($late, $difference) = (0, '');
	while (waitpid($pid, WNOHANG) == 0) {
		sleep @watched ? 0.25 : 0.05;
		$until = 0 if !$difference && ($difference = first_difference(@watched));
		$until = 0 if $interrupted == 1 && ++$interrupted;
		next if time < $until;
		# Tests that have servers stop them when they are asked to end.
		kill $late++ ? 'KILL' : 'TERM', -$pid;
		$until = time + 20;
	}
	return $late ? undef : $? unless $difference;
	append($log, $difference);
	return 1;
}

sub build {
	my ($test, $log) = @_;
	for my $command (@{ commands($test)->[0] }) {
		my $rc = run($command, $log);
		return 0 if !defined $rc || $rc != 0;
	}
	return 1;
}

# A TAP file that is ended by a signal does not stop its servers.
sub stop_tap_servers {
	my $run = -f "$tree/build/run.path" ? slurp("$tree/build/run.path") =~ s/\n//r : "$tree/build";
	kill 'QUIT', slurp($_) =~ /^(\d+)/ for glob "'$run'/tap/tmp*/*/pgdata/postmaster.pid";
	return;
}

# passed, failed, hung or skipped; a server that a broken test left behind is stopped.
sub try {
	my ($test, $log) = @_;
	my $rc = run(commands($test)->[1], $log, $test =~ /^regress (.*)/ ? split ' ', $1 : ());
	run("for s in build/servers/*/data/postmaster.pid; do [ ! -e \"\$s\" ] || { s=\${s%/data/*}; test/tools/server.sh stop \"\${s##*/}\" immediate; }; done", $log);
	stop_tap_servers() if !defined $rc && $test =~ /^tap /;
	return 'hung' if !defined $rc;
	return 'failed' if $rc != 0;
	return 'skipped' if slurp($log) =~ /^0 passed, 0 failed, [1-9]\d* skipped$/m;
	return 'passed';
}

# The copy: what git would keep, and of that only what differs is written, so that make has little to do.
sub refresh {
	my ($files) = @_;
	my %have;
	for my $path (paths()) {
		next unless -f "$root/$path";
		$have{$path} = 1;
		$files->{$path} = slurp("$root/$path") if $path =~ m{^(src|sql)/};
		make_path(dirname("$tree/$path"));
		my $same = -f "$tree/$path" && -s "$tree/$path" == -s "$root/$path" && slurp("$tree/$path") eq slurp("$root/$path");
		copy("$root/$path", "$tree/$path") or die "$path: $!\n" unless $same;
		chmod((stat "$root/$path")[2] & 0777, "$tree/$path");
	}
	for (split /\n/, `cd '$tree' && find . -path ./build -prune -o -type f -print`) {
		s{^\./}{};
		unlink "$tree/$_" unless $have{$_};
	}
	return;
}

# The compiler of the copies. ccache finds the objects of unchanged files, also those of another copy. The files that
# MUTATED names are compiled quickly and without warnings, since a mutant may leave a variable unused.
sub write_compiler {
	my $cc = $has_ccache ? "env CCACHE_BASEDIR='$root' CCACHE_NOHASHDIR=1 CCACHE_DEPEND=1 ccache gcc" : 'gcc';
	my $linker = grep({ -x "$_/ld.gold" } split /:/, $ENV{PATH}) ? '-fuse-ld=gold' : '';
	my $text = <<~"SCRIPT";
		#!/bin/sh
		case " \$* " in *" -c "*) ;; *) exec gcc "\$@" $linker -Wl,-S ;; esac
		for file in \$MUTATED; do
			case "\$*" in *"\$file"*) exec $cc "\$@" -w -O1 -g0 ;; esac
		done
		exec $cc "\$@"
		SCRIPT
	spill("$work/cc", $text) unless -f "$work/cc" && slurp("$work/cc") eq $text;
	chmod 0755, "$work/cc";
	return;
}

# The first failure in a log. A reader can tell from it whether the test failed for the mutant's reason.
sub first_failure {
	my ($log) = @_;
	my $text = slurp($log);
	my ($line) = $text =~ /((?:^not ok \d|\bFAIL ).*)$/m;
	# Otherwise the first line that differs from the expected output, or what a TAP file died of.
	($line) = $text =~ /^@@ .*\n(?: .*\n)*(?:-.*\n)*?(\+.*|-.*(?=\n ))/m unless defined $line;
	($line) = $text =~ /^(?:# )?(?:\[[\d:.]+\]\(\S+\) )?(.*(?:ERROR|FATAL|died|timed out| at \S+ line \d+).*)$/m unless defined $line;
	return defined $line ? ', ' . substr($line, 0, 160) : '';
}

# What became of a mutant: (verdict, text).
sub verdict {
	my ($m, $files, $base) = @_;
	my $log = "$logs/" . ($m->{name} =~ s{/}{.}gr) . '.log';
	unlink $log;
	my $changed = eval { mutate($m, $files) };
	return ('FAIL', $@ =~ s/\n//r) unless $changed;
	return ('FAIL', "its test fails without it: $m->{test}") if $base eq 'failed' || $base eq 'hung';
	return ('skip', "its test skips: $m->{test}") if $base eq 'skipped';
	spill("$tree/$_", $changed->{$_}) for keys %$changed;
	# A changed header changes every file that includes it.
	local $ENV{MUTATED} = join ' ', map { /\.h$/ ? 'src/' : $_ } keys %$changed;
	my $result = build($m->{test}, $log) ? try($m->{test}, $log) : 'uncompiled';
	spill("$tree/$_", $files->{$_}) for keys %$changed;
	return ('ok', "seen by $m->{test}" . first_failure($log)) if $result eq 'failed';
	return ('FAIL', "HUNG $m->{test} for $timeout s: $m->{promise}") if $result eq 'hung';
	return ('FAIL', "does not compile, see $log") if $result eq 'uncompiled';
	return ('FAIL', "SURVIVED $m->{test}: $m->{promise}");
}

sub line { my ($what, $name, $text) = @_; return sprintf "%-4s %s: %s\n", $what, $name, $text; }

sub check {
	my ($mutants) = @_;
	my %files;
	for (paths('src', 'sql')) { $files{$_} = slurp("$root/$_") if -f "$root/$_"; }
	my $failed = 0;
	for my $m (@$mutants) {
		next if eval { mutate($m, \%files) };
		print line('FAIL', $m->{name}, $@ =~ s/\n//r);
		$failed++;
	}
	printf "%d passed, %d failed, 0 skipped\n", @$mutants - $failed, $failed;
	return $failed == 0;
}

# Takes a lock of the run, and holds it as long as the handle lives. Returns no handle if $how forbids to wait.
sub locked {
	my ($name, $how) = @_;
	open my $lock, '>', "$work/$name" or die "$work/$name: $!\n";
	return flock($lock, LOCK_EX | ($how // 0)) ? $lock : undef;
}

# What became of each mutant so far: name => ok, FAIL or skip. A later line replaces an earlier one.
sub recorded {
	return map { /^(\w+) +(\S+): / ? ($2, $1) : () } -f $results ? split /\n/, slurp($results) : ();
}

# The mutants of each test together. TAP tests take longest, so they start first, those with many mutants ahead.
sub groups {
	my %by_test;
	push @{ $by_test{ $_->{test} } }, $_ for @_;
	my %weight = map { $_ => /^tap / ? scalar @{ $by_test{$_} } : 0 } keys %by_test;
	return @by_test{ sort { $weight{$b} <=> $weight{$a} || $a cmp $b } keys %by_test };
}

# The number of the next group that no copy has taken.
sub take_group {
	my $lock = locked('next.lock');
	my $next = slurp("$work/next");
	spill("$work/next", $next + 1);
	return $next;
}

# What the test says of the unchanged sources. One copy at a time builds, so that the others find its objects.
sub baseline {
	my ($test) = @_;
	my ($kind) = split ' ', $test;
	state %is_built;
	return 'passed' if !$runs_baseline && $is_built{$kind};
	my $log = "$logs/test." . ($test =~ s/[^\w.-]/_/gr) . '.log';
	unlink $log;
	my $lock = locked("$kind.lock");
	$is_built{$kind} = build($test, $log);
	undef $lock;
	return 'failed' unless $is_built{$kind};
	return $runs_baseline ? try($test, $log) : 'passed';
}

# Works through groups in one copy, until none is left.
sub run_groups {
	my ($groups) = @_;
	my %files;
	make_path($tree);
	refresh(\%files);
	while (!$interrupted && (my $group = $groups->[ take_group() ])) {
		my $base = baseline($group->[0]{test});
		for my $m (@$group) {
			my $began = time;
			my ($what, $text) = $interrupted ? () : verdict($m, \%files, $base);
			return if $interrupted;
			my $line = line($what, $m->{name}, sprintf '%s (%.0f s)', $text, time - $began);
			append($results, $line);
			print $line;
		}
	}
	return;
}

sub run_all {
	my ($mutants) = @_;
	make_path($logs);
	my $lock = locked('lock', LOCK_NB) or die "another run is using build/mutants\n";
	write_compiler();
	unlink $results unless $ENV{RESUME};
	my %earlier = recorded();
	my @groups = groups(grep { ($earlier{ $_->{name} } // '') ne 'ok' } @$mutants);
	spill("$work/next", 0);
	my @children;
	$SIG{INT} = $SIG{TERM} = sub { $interrupted ||= 1; kill 'TERM', @children };
	for my $copy (1 .. min($copies, scalar @groups)) {
		my $pid = fork // die "fork: $!\n";
		if ($pid == 0) {
			@children = ();
			$tree = "$work/tree$copy";
			run_groups(\@groups);
			exit 0;
		}
		push @children, $pid;
	}
	waitpid $_, 0 for @children;

	my %now = recorded();
	my %count = (ok => 0, FAIL => 0, skip => 0, none => 0);
	$count{ $now{ $_->{name} } // 'none' }++ for @$mutants;
	print "$count{none} mutants did not run; RESUME=1 goes on with them\n" if $count{none};
	printf "%d passed, %d failed, %d skipped\n", @count{qw(ok FAIL skip)};
	return $count{ok} && !$count{FAIL} && !$count{none};
}

$| = 1;
my $check = @ARGV && $ARGV[0] eq '--check' && shift @ARGV;
my @mutants;
for my $path (glob "$root/test/mutants/*/*.mutant") {
	my ($name) = $path =~ m{test/mutants/(.*)\.mutant$};
	push @mutants, parse($path, $name) if wanted($name, @ARGV);
}
die "no such mutants\n" unless @mutants;
exit(($check ? check(\@mutants) : run_all(\@mutants)) ? 0 : 1);

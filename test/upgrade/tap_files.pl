# A release's own TAP tests of SQL and of files pass with today's code. They run with that release's modules and data.
# A file with a failure runs again with the release's library. That run shows which errors are new, and where only a message has changed.
# The other differences are listed in VERSION.changed; see Changed.pm. FILES=csv runs only the files whose names contain that text.
use strict;
use warnings;
use File::Compare;
use IPC::Run;
use JSON::PP;
use List::Util qw(any);
use PostgreSQL::Test::Utils;
use Test::More;
use Changed qw(results_in is_error new_error unlisted);
use Release qw(versions install);

my $releases = $ENV{BIFANG_RELEASES};

# Before 0.5, the tests had numbers and no folders.
sub files_in
{
	my ($dir) = @_;

	return glob "$dir/{sql/*,files/*,*_{encodings,new_sql,ordinary_sql,literal_types,move_partitions,csv_json}}.pl";
}

# A file that a later release, or today's suite, has unchanged is run there.
sub is_repeated
{
	my ($version, $file) = @_;

	return any { compare($file, $_) == 0 } map { files_in("$_/t") } $ENV{TESTDIR}, map { "$releases/$_/test/tap" } grep { $_ gt $version } versions();
}

# Runs a release's file with the library of that release or of 'today', and returns the assertions that Record.pm has written.
sub assertions_of
{
	my ($version, $name, $library) = @_;
	my $dir = "$ENV{TESTDIR}/$version-with-$library";
	my $recorded = "$dir/t/$name.json";

	if (!-d $dir)
	{
		system_or_bail('cp', '-r', "$releases/$version/test/tap", $dir);
		system_or_bail('cp', '-r', "$releases/$version/docs", $dir);
	}
	install($library);
	append_to_file($recorded, q{});
	local @ENV{qw(TESTDIR TESTDATADIR TESTLOGDIR BIFANG_TEST_DATA RECORD)} = ($dir, "$dir/tmp", "$dir/tmp/log", "$releases/$version/test/data", $recorded);
	IPC::Run::run([ $^X, (map { "-I$_" } $dir, @INC), '-MRecord', "$dir/t/$name" ], '>&', "$dir/t/$name.out");

	my @assertions = map { decode_json($_) } split /\n/x, slurp_file($recorded);

	return @assertions if (@assertions && $assertions[-1]{test} =~ /\ the\ end\z/x) || slurp_file("$dir/t/$name.out") =~ /^1[.][.]0\ [#]\ SKIP/mx;
	return (@assertions, { test => '0: the file runs to its end', ok => 0, errors => ["it has died; see $dir/t/$name.out"] });
}

sub has_new_error
{
	my ($then, $now) = @_;
	my ($shown_then, $shown_now) = map { scalar grep { is_error($_) } split /\n/x, $_->{got} // q{} } $then, $now;

	return @{ $now->{errors} } > @{ $then->{errors} } || $shown_now > $shown_then;
}

sub has_same_result
{
	my ($then, $now) = @_;

	return $now->{ok} || (defined $then->{got} && defined $now->{got} && join("\n", results_in($then->{got})) eq join("\n", results_in($now->{got})));
}

sub shown
{
	my ($assertion) = @_;
	my $got = $assertion->{got} // q{};

	return join "\n", $got, grep { index($got, $_) < 0 } @{ $assertion->{errors} };
}

# Returns pairs of an entry for the list, and a text that shows the difference.
sub differences_of
{
	my ($version, $name) = @_;
	my @today = assertions_of($version, $name, 'today');
	my (%released, @differences);

	return if !any { !$_->{ok} } @today;
	push @{ $released{ $_->{test} } }, $_ for assertions_of($version, $name, $version);
	for my $now (@today)
	{
		my $then = shift @{ $released{ $now->{test} } } // { errors => [] };
		my $test = "$name:$now->{test}";
		my $shown = sprintf "  %s: %s\n  today: %s", $version, shown($then), shown($now);

		if (has_new_error($then, $now))
		{
			push @differences, [ new_error($test), $shown ];
		}
		elsif (!has_same_result($then, $now))
		{
			push @differences, [ $test, $shown ];
		}
	}
	return @differences;
}

for my $version (versions())
{
	my $dir = "$releases/$version/test/tap/t";

	for my $name (grep { index($_, $ENV{FILES} // q{}) >= 0 } map { s{\A\Q$dir\E/}{}rx } grep { !is_repeated($version, $_) } files_in($dir))
	{
		my @differences = differences_of($version, $name);
		my %shown = map { @{$_} } @differences;
		my @unlisted = unlisted($version, map { $_->[0] } @differences);

		ok(!@unlisted, "$version: $name gives its results") or diag map { "$_\n$shown{$_}\n" } @unlisted;
	}
}
pass('all files have run');
done_testing();

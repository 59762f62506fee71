# Programs that were written against a release keep working: its functions, columns, options and settings are all there, and its own
# regression tests give their results. The wording of messages is no promise, so only the fact of an error is compared. The lines of a
# release's expected output that today's code does not give are listed, with their reasons, in VERSION.changed; see Changed.pm.
use strict;
use warnings;
use File::Basename;
use File::Compare;
use IPC::Run;
use List::Util qw(max);
use PostgreSQL::Test::Utils;
use Test::More;
use Changed qw(missing results_in is_error new_error unlisted);
use Lake;
use Release qw(versions old_node switch_to);

my %surface = (
	functions => q{SELECT format('%s(%s) %s %s', proname, pg_get_function_identity_arguments(oid), proretset, coalesce(pg_get_expr(proargdefaults, 0), ''))
		FROM pg_proc WHERE pronamespace = 'bifang'::regnamespace},
	columns => q{SELECT format('%s.%s %s %s', relname, attname, attnum, format_type(atttypid, atttypmod)) FROM pg_class c JOIN pg_attribute ON attrelid = c.oid
		WHERE relnamespace = 'bifang'::regnamespace AND relkind IN ('r', 'v') AND attnum > 0},
	options => q{SELECT name || ' of a ' || place FROM bifang.options(), regexp_split_to_table(applies_to, ', ') place},
	settings => q{LOAD 'bifang_fdw'; SELECT concat_ws(' ', name, vartype, unit) FROM pg_settings WHERE name LIKE 'bifang.%'});

sub surface_of
{
	my ($node) = @_;

	return { map { $_ => [ split /\n/x, $node->safe_psql('postgres', $surface{$_}) ] } keys %surface };
}

# Counts the errors that a test has gained. Each hunk of the difference counts alone, so an error that is gone hides no new one.
sub count_new_errors
{
	my ($expected, $got) = @_;
	my ($difference, $count) = (q{}, 0);

	IPC::Run::run([ 'diff', '-ab', $expected, $got ], '>', \$difference);
	for my $hunk (split /^\d.*\n/mx, $difference)
	{
		$count += max(0, (grep { is_error($_) } $hunk =~ /^>\ (.*)/gmx) - (grep { is_error($_) } $hunk =~ /^<\ (.*)/gmx));
	}
	return $count;
}

# A test that a later release, or today's suite, has unchanged is run there.
sub is_repeated
{
	my ($version, $name) = @_;
	my $all = $ENV{BIFANG_RELEASES};

	for my $later ('today', grep { $_ gt $version } versions())
	{
		return 1 if !grep { compare("$all/$version/$_", "$all/$later/$_") } "sql/$name.sql", "expected/$name.out";
	}
	return 0;
}

sub check_regression_tests
{
	my ($node, $version) = @_;
	my $release = "$ENV{BIFANG_RELEASES}/$version";
	my $out = PostgreSQL::Test::Utils::tempdir();
	my @names = grep { !is_repeated($version, $_) } map { basename($_, '.out') } glob "$release/expected/*.out";

	return if !@names;
	system_or_bail('cp', '-a', "$release/test/data", "$out/data");
	local $ENV{BIFANG_TEST_DATA} = "$out/data";
	# The tests of 0.1 wait for purged files to go, so they get the setting of its upgrade note.
	local $ENV{PGOPTIONS} = '-c bifang.predicate_cache=0 -c bifang.shared_page_cache=0' . ($version eq '0.1' ? ' -c bifang.garbage_grace=0' : q{});
	chdir $release or die "$release: $!\n";
	run_log([ $ENV{PG_REGRESS}, "--inputdir=$release", "--outputdir=$out", '--bindir=', '--host=' . $node->host, '--port=' . $node->port,
		'--dbname=regression', '--encoding=UTF8', '--load-extension=bifang_fdw', @names ]);
	chdir $ENV{TESTDIR} or die "$ENV{TESTDIR}: $!\n";
	system_or_bail('cp', '-r', "$out/results", "$ENV{TESTDIR}/results-$version");
	for my $name (@names)
	{
		my @files = ("$release/expected/$name.out", "$out/results/$name.out");
		my @gone = map { "$name: $_" } missing(map { [ results_in(slurp_file($_)) ] } @files);

		is(join("\n", unlisted($version, @gone, (new_error($name)) x count_new_errors(@files))), q{}, "$version: $name gives its results");
	}
	return;
}

for my $version (versions())
{
	my $node = old_node("programs_$version", $version);

	$node->safe_psql('postgres', 'CREATE EXTENSION bifang_fdw');
	my $then = surface_of($node);
	switch_to($node, 'today');
	$node->safe_psql('postgres', 'ALTER EXTENSION bifang_fdw UPDATE');
	my $now = surface_of($node);
	for my $kind (sort keys %surface)
	{
		cmp_ok(scalar @{ $then->{$kind} }, '>', 10, "$version has $kind");
		is(join("\n", missing($then->{$kind}, $now->{$kind})), q{}, "$version: all $kind are there");
	}
	check_regression_tests($node, $version);
	$node->stop;
}
done_testing();

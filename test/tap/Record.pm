# perl -MRecord writes a line of JSON for each assertion of a TAP file into the file RECORD (test/upgrade/tap_files.pl):
#   test     the line in the TAP file, and the assertion's name
#   ok, got  whether it has passed, and the text that it has checked
#   errors   the errors of psql since the previous assertion
# A statement that fails in safe_psql() counts as a failed assertion, and the file goes on.
package Record;

use strict;
use warnings;
use JSON::PP;
use PostgreSQL::Test::Cluster;
use PostgreSQL::Test::Utils;
use Symbol qw(qualify_to_ref);
use Test::More;

my $file = delete $ENV{RECORD};
my ($got, @errors);

sub line_in_test
{
	my $depth = 0;

	$depth++ while caller($depth + 1);
	return (caller $depth)[2];
}

# Replaces a function by one that gets the original as its first argument.
sub wrap
{
	my ($name, $wrapper) = @_;
	my $glob = qualify_to_ref($name);
	my $original = *{$glob}{CODE};

	no warnings 'redefine';    ## no critic (ProhibitNoWarnings)
	*{$glob} = sub { return $wrapper->($original, @_); };
	return;
}

sub note_got
{
	my ($original, $builder, @arguments) = @_;

	$got = $arguments[0];
	return $builder->$original(@arguments);
}

sub write_assertion
{
	my ($original, $builder, $ok, $name) = @_;
	my $test = line_in_test() . q{: } . substr(($name // q{}) =~ s{/\S*/tmp_test_\w+}{}grx =~ s/[^!-~]+/ /grx, 0, 100) =~ s/\ \z//rx;

	append_to_file($file, JSON::PP->new->ascii->encode({ test => $test, ok => $ok ? 1 : 0, got => $got, errors => [ splice @errors ] }) . "\n");
	undef $got;
	return $builder->$original($ok, $name);
}

sub note_errors
{
	my ($original, $node, $database, $sql, %params) = @_;
	my $must_succeed = delete $params{on_error_die};
	my ($out, $err) = ($params{stdout} // \my $own_out, $params{stderr} // \my $own_err);
	my $status = $node->$original($database, $sql, %params, stdout => $out, stderr => $err);

	push @errors, (${$err} // q{}) =~ /\bERROR:.*/gx;
	fail('a statement succeeds') if $must_succeed && $status;
	return wantarray ? ($status, ${$out}, ${$err}) : $status;
}

wrap("Test::Builder::$_", \&note_got) for qw(is_eq like unlike);
wrap('Test::Builder::ok', \&write_assertion);
wrap('PostgreSQL::Test::Cluster::psql', \&note_errors);
wrap('Test::Builder::done_testing', sub { my ($original, @arguments) = @_; pass('the end'); return $original->(@arguments); });

1;

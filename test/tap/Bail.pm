# Ends a TAP file at its first failed assertion. test/tap.sh loads this module if TAP_BAIL is set.
package Bail;

use strict;
use warnings;
use Test2::API qw(test2_add_callback_context_release);

my $test_pid = $$;

# A context is released after the assertion has printed its diagnostics. exit runs the END blocks, which stop the servers.
sub end_if_failed
{
	my ($context) = @_;
	return if $$ != $test_pid || ${^GLOBAL_PHASE} ne 'RUN' || !$context->hub->failed;
	exit 1;
}

test2_add_callback_context_release(\&end_if_failed);

1;

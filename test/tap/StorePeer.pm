# The scripted object store, test/tap/store_peer.pl, which describes its commands. It takes the S3 key "key" with the secret "secret".
package StorePeer;
use strict;
use warnings;
use Exporter 'import';
use HTTP::Tiny;
use IPC::Open2;

our @EXPORT_OK = qw(start_store store_script store_requests);

my ($url, $input);

# Returns its URL. It ends with the test.
sub start_store
{
	open2(my $output, $input, $^X, "$ENV{TESTDIR}/store_peer.pl");
	return $url = readline($output) =~ s/\n//r;
}

sub ask
{
	my ($path, $text) = @_;
	my $answer = HTTP::Tiny->new(proxy => undef, http_proxy => undef, timeout => 180)->post("$url/$path", { content => $text });

	die "$path: $answer->{content}\n" unless $answer->{success};
	return $answer->{content};
}

sub store_script
{
	my (@commands) = @_;
	return ask('_script', join "\n", @commands);
}

# The requests since the last call, each with its headers.
sub store_requests
{
	my @requests = split /\n/, ask('_log', '');
	return @requests;
}

1;

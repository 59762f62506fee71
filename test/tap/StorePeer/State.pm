# The objects and settings of the scripted store, and what its protocols share.
package StorePeer::State;
use strict;
use warnings;
use Digest::MD5 qw(md5_hex);
use Exporter 'import';
use POSIX qw(strftime);

our @EXPORT_OK = qw(%set %objects decode encode escape http_date iso_date error_xml put get page_of);

our %set = (
	region => 'us-east-1',
	skew => 0, # seconds by which its clock is ahead
	delay => 0, # seconds before each answer
	page => 1000, # entries of a listing
	ranges => 1, # 0: they are ignored
	lengths => 1, # 0: whole files come without Content-Length
	conditions => 'honoured', # or ignored, or refused
	batches => 1, # 0: DeleteObjects is refused
	tokens => 1, # 0: listings have no continuation tokens
	public => 0, # 1: requests need no credentials
	customer_keys => 0, # 1: an object is read only with the customer key that it was written with
	leases => 0, # 1: requests for leases are logged and scripted too
	lifetime => 3600, # of temporary keys
);
our %objects; # "bucket/key" => {bytes, etag, time, key, meta}
my $CUSTOMER_KEY = 'x-amz-server-side-encryption-customer-key';

sub decode { my ($text) = @_; return $text =~ s/%([0-9A-Fa-f]{2})/chr hex $1/ger }
sub encode { my ($text) = @_; return $text =~ s/([^A-Za-z0-9._~-])/sprintf '%%%02X', ord $1/ger }
sub escape { my ($text) = @_; return $text =~ s/&/&amp;/gr =~ s/</&lt;/gr }
sub iso_date { my ($time) = @_; return strftime '%Y-%m-%dT%H:%M:%S.000Z', gmtime $time }

sub http_date
{
	my ($time) = @_;
	my ($weekday, $month, $day, $clock, $year) = split ' ', scalar gmtime $time;
	return sprintf '%s, %02d %s %d %s GMT', $weekday, $day, $month, $year, $clock;
}

sub error_xml
{
	my ($status, $code, $message, $more) = @_;
	return ($status, {}, '') unless $code;
	return ($status, { 'Content-Type' => 'application/xml' },
		"<Error><Code>$code</Code><Message>" . ($message // 'The request failed.') . '</Message>' . ($more // '') . '</Error>');
}

sub put
{
	my ($name, $bytes, $headers) = @_;
	return $objects{$name} = {
		bytes => $bytes, etag => md5_hex($bytes), time => time, key => ($headers // {})->{$CUSTOMER_KEY},
		meta => { map { $_ => $headers->{$_} } grep { /^x-\w+-meta-/ } keys %{ $headers // {} } } };
}

sub get
{
	my ($r, $name) = @_;
	my $o = $objects{$name} or return error_xml(404, 'NoSuchKey');
	return error_xml(400, 'InvalidRequest') if $set{customer_keys} && ($o->{key} // '') ne ($r->{headers}{$CUSTOMER_KEY} // '');
	my %headers = (%{ $o->{meta} }, ETag => qq("$o->{etag}"), 'Last-Modified' => http_date($o->{time}));
	my $size = length $o->{bytes};
	my ($first, $end) = $set{ranges} ? ($r->{headers}{range} // '') =~ /^bytes=(\d+)-(\d+)$/ : ();
	return (200, { %headers, $set{lengths} ? () : ('Content-Length' => undef, Connection => 'close') }, $o->{bytes})
		unless defined $first;
	return error_xml(416, 'InvalidRange') if $first >= $size;
	$end = $size - 1 if $end >= $size;
	return (206, { %headers, 'Content-Range' => "bytes $first-$end/$size" }, substr $o->{bytes}, $first, $end - $first + 1);
}

# A page of keys and common prefixes after a key, and whether more follow.
sub page_of
{
	my ($bucket, $prefix, $delimiter, $after) = @_;
	my $begin = "$bucket/$prefix";
	my $rest = $delimiter ? '[^/]*/?' : '.*';
	my %seen = map { m{^\Q$bucket\E/(\Q$prefix\E$rest)}s ? ($1 => 1) : () } grep { rindex($_, $begin, 0) == 0 } keys %objects;
	my @all = grep { $_ gt $after } sort keys %seen;
	my @page = splice @all, 0, $set{page};
	return (\@page, scalar @all);
}

1;

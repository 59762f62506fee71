#!/usr/bin/perl
# A scripted object store on loopback. It prints its URL, keeps everything in memory, and ends with its standard input.
# It speaks S3 (also as Google's XML API), STS, the credential endpoints of AWS, Azure's Blob API under /account, WebHDFS
# under /webhdfs, and plain HTTP under /web. It checks every signature.
#
# GET /_log gives the requests since the last call, each with its headers and, under a delay, its time. POST /_script takes one command on each line:
#   set NAME VALUE            see %StorePeer::State::set
#   expire                    all temporary keys become invalid
#   on TIMES PATTERN ACTION   the next TIMES requests whose "METHOD target" matches get another answer:
#     status N [CODE]           an error, and the request is not carried out
#     after N [CODE]            it is carried out, and the answer is an error all the same
#     lose                      it is carried out, and the connection is closed
#     short                     half of the body is sent
#     hang                      no answer comes
#     gather                    it is answered together with the last of the TIMES requests
#     page N                    an HTML page
#     redirect URL              307
#     echo                      an error that quotes the request's credentials
#   clear                     no more of those
# A worker renews its lease at any moment, so the log and the commands `on` pass over the requests for leases, until `set leases 1`.
use strict;
use warnings;
use FindBin;
use lib $FindBin::Bin;
use IO::Select;
use IO::Socket::INET;
use Socket qw(IPPROTO_TCP TCP_NODELAY);
use Time::HiRes qw(clock_gettime CLOCK_MONOTONIC);
use StorePeer::Azure;
use StorePeer::Hdfs;
use StorePeer::Identity;
use StorePeer::S3;
use StorePeer::State qw(%set decode http_date error_xml);

my (@rules, @log, %pending, @gathered, @delayed);

sub script
{
	my ($text) = @_;
	for my $line (split /\n/, $text)
	{
		my ($verb, @words) = split ' ', $line;
		if ($verb eq 'set') { $set{ $words[0] } = $words[1] }
		elsif ($verb eq 'expire') { StorePeer::Identity::expire() }
		elsif ($verb eq 'clear') { @rules = () }
		elsif ($verb eq 'on') { push @rules, { times => shift @words, pattern => shift @words, action => [@words] } }
		else { return (400, {}, "unknown command $verb") }
	}
	return (200, {}, '');
}

sub serve
{
	my ($r) = @_;
	return StorePeer::Identity::serve($r) if StorePeer::Identity::is_for($r);
	return StorePeer::Hdfs::serve($r) if $r->{path} =~ m{^/(?:\w+/)?webhdfs/v1/};
	return StorePeer::Azure::serve($r) if $r->{path} =~ m{^/account/};
	return StorePeer::State::get($r, 'web/' . decode($1)) if $r->{method} ne 'PUT' && $r->{path} =~ m{^/web/(.*)};
	return StorePeer::S3::serve($r);
}

sub as_text
{
	my ($r, $status, $headers, $body) = @_;
	my %all = (Date => http_date(time + $set{skew}), 'Content-Length' => length $body, %$headers);
	return join '', "HTTP/1.1 $status X\r\n", (map { "$_: $all{$_}\r\n" } grep { defined $all{$_} } sort keys %all), "\r\n",
		$r->{method} eq 'HEAD' ? '' : $body;
}

sub secrets_of
{
	my ($r) = @_;
	return join ' ', grep { defined } @{ $r->{headers} }{qw(authorization x-amz-security-token)}, $r->{raw_query};
}

# Keeps the answer while more requests are to come, and then sends all that were kept.
sub gather
{
	my ($client, $text, $to_come) = @_;
	push @gathered, [ $client, $text ];
	print { $_->[0] } $_->[1] for $to_come > 0 ? () : splice @gathered;
	return '';
}

# The bytes to send, and whether the connection stays open.
sub answer
{
	my ($r, $client) = @_;
	return (as_text($r, script($r->{body})), 1) if $r->{path} eq '/_script';
	return (as_text($r, 200, {}, join '', splice @log), 1) if $r->{path} eq '/_log';
	return (as_text($r, serve($r)), 1) if $r->{path} =~ m{/_leases/}x && !$set{leases};
	my $line = "$r->{method} $r->{target}";
	push @log, join(' ', $line, map { "$_=$r->{headers}{$_}" } grep { !/^(?:accept|user-agent)$/ } sort keys %{ $r->{headers} })
		. ($set{delay} ? ' at=' . clock_gettime(CLOCK_MONOTONIC) : '') . "\n";
	my ($rule) = grep { $_->{times} > 0 && $line =~ $_->{pattern} } @rules;
	my ($action, @words) = $rule ? @{ $rule->{action} } : ('none');
	$rule->{times}-- if $rule;
	my %instead = (
		status => sub { error_xml(@words) },
		page => sub { ($words[0], { 'Content-Type' => 'text/html' }, '<!DOCTYPE html><html><body>Welcome</body></html>') },
		redirect => sub { (307, { Location => $words[0] }, '') },
		echo => sub { error_xml(403, 'AccessDenied', 'Refused: ' . secrets_of($r) =~ s/&/&amp;/gr) });
	return ('', 1) if $action eq 'hang';
	my @answer = $instead{$action} ? $instead{$action}->() : serve($r);
	@answer = error_xml(@words) if $action eq 'after';
	return ('', 0) if $action eq 'lose';
	my $text = as_text($r, @answer);
	return (gather($client, $text, $rule->{times}), 1) if $action eq 'gather';
	return (substr($text, 0, length($text) - int((length($answer[2]) + 1) / 2)), 0) if $action eq 'short';
	return ($text, !$answer[1]{Connection});
}

# Takes a whole request from the front of the bytes. A request to a proxy has the host in its target.
sub take_request
{
	my ($bytes) = @_;
	my $end = index $$bytes, "\r\n\r\n";
	return if $end < 0;
	my ($first, @lines) = split /\r\n/, substr $$bytes, 0, $end;
	my %headers = map { /^([^:]+):\s*(.*)/ ? (lc $1, $2) : () } @lines;
	my $length = $headers{'content-length'} // 0;
	return if length $$bytes < $end + 4 + $length;
	my ($method, $target) = split / /, $first;
	$target =~ s{^http://[^/]*}{};
	my ($path, $query) = split /[?]/, $target, 2;
	return {
		method => $method, target => $target, path => $path, headers => \%headers, raw_query => $query // '',
		query => { map { /^([^=]*)=?(.*)/ ? (decode($1), decode($2)) : () } split /&/, $query // '' },
		body => substr(substr($$bytes, 0, $end + 4 + $length, ''), $end + 4) };
}

# Tells whether the connection stays open.
sub receive
{
	my ($client) = @_;
	sysread $client, $pending{$client}, 1 << 20, length $pending{$client} or return 0;
	my $request = take_request(\$pending{$client}) or return 1;
	my ($text, $stays) = answer($request, $client);
	return print({$client} $text) && $stays if !$set{delay} || !$stays;
	push @delayed, [ clock_gettime(CLOCK_MONOTONIC) + $set{delay}, $client, $text ];
	return 1;
}

# Returns the seconds until the next answer is due.
sub send_delayed
{
	while (@delayed)
	{
		my $left = $delayed[0][0] - clock_gettime(CLOCK_MONOTONIC);
		return $left if $left > 0;
		my (undef, $client, $text) = @{ shift @delayed };
		print {$client} $text if defined fileno $client;
	}
	return;
}

local $SIG{PIPE} = 'IGNORE';
my $listener = IO::Socket::INET->new(LocalAddr => '127.0.0.1', Listen => 128) or die "cannot listen: $!\n";
my $select = IO::Select->new($listener, \*STDIN);
$set{url} = 'http://127.0.0.1:' . $listener->sockport;
STDOUT->autoflush(1);
print "$set{url}\n";
while (1)
{
	for my $ready ($select->can_read(send_delayed()))
	{
		exit if fileno $ready == 0;
		if ($ready == $listener)
		{
			my $client = $listener->accept or next;
			$client->setsockopt(IPPROTO_TCP, TCP_NODELAY, 1);
			$pending{$client} = '';
			$select->add($client);
		}
		elsif (!receive($ready))
		{
			delete $pending{$ready};
			$select->remove($ready);
			close $ready;
		}
	}
}

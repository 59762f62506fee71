# WebHDFS: the active namenode, a standby under /standby, and a datanode, which is the same server as "localhost".
package StorePeer::Hdfs;
use strict;
use warnings;
use StorePeer::State qw(%set %objects decode put page_of);

sub quoted { my ($text) = @_; return '"' . $text =~ s/(["\\])/\\$1/gr . '"' }

sub exception
{
	my ($status, $name) = @_;
	return ($status, {}, qq({"RemoteException": {"exception": "$name", "message": "The operation failed."}}));
}

sub status_of
{
	my ($name, $suffix) = @_;
	my $o = $objects{$name};
	return sprintf '{"pathSuffix": %s, "type": "%s", "length": %d, "modificationTime": %d, "fileId": %d}', quoted($suffix),
		$o ? ('FILE', length $o->{bytes}, $o->{time} * 1000, hex substr $o->{etag}, 0, 7) : ('DIRECTORY', 0, 0, 0);
}

sub list
{
	my ($r, $name) = @_;
	my $after = $r->{query}{startAfter} // '';
	my ($keys, $more) = page_of($name, '', '/', length $after && !$objects{"$name/$after"} ? "$after/" : $after);
	return exception(404, 'FileNotFoundException') unless @$keys;
	return (200, {}, sprintf '{"DirectoryListing": {"partialListing": {"FileStatuses": {"FileStatus": [%s]}}, "remainingEntries": %d}}',
		join(', ', map { status_of("$name/$_", s{/$}{}r) } @$keys), $more);
}

sub rename_file
{
	my ($r, $name) = @_;
	my $to = "hdfs$r->{query}{destination}";
	my $overwrites = $r->{query}{renameoptions};
	return $overwrites ? exception(404, 'FileNotFoundException') : (200, {}, '{"boolean": false}')
		if !$objects{$name} || ($objects{$to} && !$overwrites);
	$objects{$to} = delete $objects{$name};
	return (200, {}, $overwrites ? '' : '{"boolean": true}');
}

sub datanode
{
	my ($r, $name) = @_;
	my $q = $r->{query};
	return exception(403, 'EOFException') if $q->{op} eq 'OPEN' && $q->{offset} > length $objects{$name}{bytes};
	return (200, {}, substr $objects{$name}{bytes}, $q->{offset}, $q->{length}) if $q->{op} eq 'OPEN';
	put($name, ($q->{op} eq 'APPEND' ? $objects{$name}{bytes} : '') . $r->{body});
	return (201, {}, '');
}

sub serve
{
	my ($r) = @_;
	my ($node, $path) = $r->{path} =~ m{^/(?:(\w+)/)?webhdfs/v1(.*)};
	my $name = 'hdfs' . decode($path);
	my $op = $r->{query}{op};
	return $node eq 'standby' ? exception(403, 'StandbyException') : datanode($r, $name) if $node;
	return exception(403, 'AccessControlException')
		if ($r->{query}{'user.name'} // '') ne 'lake' && ($r->{query}{delegation} // '') ne 'hdfs-token';
	return exception(400, 'IllegalArgumentException') if length $r->{body};
	return list($r, $name) if $op eq 'LISTSTATUS_BATCH';
	return rename_file($r, $name) if $op eq 'RENAME';
	return (200, {}, '{"boolean": ' . (delete $objects{$name} ? 'true' : 'false') . '}') if $op eq 'DELETE';
	return exception(404, 'FileNotFoundException') if $op ne 'CREATE' && !$objects{$name};
	return (200, {}, '{"FileStatus": ' . status_of($name, '') . '}') if $op eq 'GETFILESTATUS';
	return (307, { Location => $set{url} =~ s/127[.]0[.]0[.]1/localhost/r . "/datanode$r->{target}" }, '');
}

1;

# A server with a mock Kafka cluster, and lake tables that its topics feed.
package Feeds;
use strict;
use warnings;
use Exporter 'import';
use Test::More;
use Lake;
use Peer;

our @EXPORT_OK = qw(start_feeds sql fed send_to rows becomes stops goes_on accept_reuse event);

my ($node, $session);

# Returns the server, and the session that the other functions use.
sub start_feeds
{
	my ($name, %settings) = @_;
	my $brokers = start_peer();

	$node = new_lake($name, fsync => 'off', jit => 'off', autovacuum => 'off', log_statement => 'none', %settings);
	$session = open_session($node);
	sql("SET client_min_messages = error; CREATE SERVER k FOREIGN DATA WRAPPER bifang_fdw OPTIONS (format 'kafka', brokers '$brokers', broker_timeout '170')");
	return ($node, $session);
}

sub sql { my ($sql) = @_; return said($session, $sql); }

sub fed
{
	my ($name, $partitions, $columns, $key, $options) = @_;

	peer("create $name $partitions");
	return sql(qq{CREATE FOREIGN TABLE $name ($columns) SERVER lake } . ($key ? "OPTIONS (primary_key '$key')" : q{}) . qq{;
		CREATE FOREIGN TABLE ${name}_raw (partition int, "timestamp" timestamptz, key bytea, value bytea) SERVER k OPTIONS (topic '$name');
		CREATE FOREIGN TABLE ${name}_topic () INHERITS ($name) SERVER k OPTIONS (topic '$name', feeds_parent 'true'$options)});
}

sub bytes { my ($bytes) = @_; return defined $bytes ? q{'\x} . unpack('H*', $bytes) . q{'} : 'NULL'; }

sub time_of { my ($seconds) = @_; return defined $seconds ? "timestamptz '2030-01-01' + '$seconds s'" : 'NULL'; }

# Each record is [key, value, partition, seconds since 2030 began].
sub send_to
{
	my ($name, @records) = @_;

	return sql("INSERT INTO ${name}_raw (partition, timestamp, key, value) VALUES "
		. join ', ', map { '(' . join(', ', $_->[2] // 0, time_of($_->[3]), bytes($_->[0]), bytes($_->[1])) . ')' } @records);
}

sub rows { my ($from) = @_; return sql("SELECT string_agg(x::text, '' ORDER BY x::text) FROM $from x"); }

# The rows are the same before the ingest and after it.
sub becomes
{
	my ($name, $records, $expected, $what) = @_;
	my $sent = send_to($name, @{$records});
	my $before = rows($name);

	return is($sent . $before . ' ' . sql("SELECT FROM bifang.ingest('$name')") . rows("ONLY $name"), "$expected $expected", $what);
}

# Both a query and an ingest fail, and the error matches.
sub stops
{
	my ($name, $records, $error, $what) = @_;

	send_to($name, @{$records});
	return is(scalar(grep { (outcome($node, $_))[2] =~ $error } "TABLE $name", "SELECT bifang.ingest('$name')"), 2, $what) || diag((outcome($node, "TABLE $name"))[2]);
}

sub goes_on
{
	my ($name, $statement, $expected, $what) = @_;

	return is(sql($statement) . rows($name) . ' ' . sql("SELECT FROM bifang.ingest('$name')") . rows("ONLY $name"), "$expected $expected", $what);
}

# Runs the statement in the hint about a name that has passed to another column, and returns 1 if there was one.
sub accept_reuse
{
	my ($name) = @_;
	my ($statement) = (outcome($node, "TABLE $name"))[2] =~ /run (ALTER FOREIGN TABLE .*\)) instead/ or return 0;

	return sql($statement) || 1;
}

sub event
{
	my ($op, $row, $lsn) = @_;
	my ($before, $after) = $op eq 'd' ? ($row, 'null') : ('null', $row // 'null');

	return qq({"before": $before, "after": $after, "source": {"lsn": @{[ $lsn // 'null' ]}}, "op": "$op"});
}

1;

# Whatever thinning has done, other engines' streams get every row or an error. The two readers here follow the rules of Iceberg's own.
use strict;
use warnings;
use JSON::PP;
use List::Util qw(any first sum0);
use PostgreSQL::Test::Utils;
use Test::More;
use Clock;
use Lake;

my $node = new_lake('streams', fsync => 'off', log_statement => 'none');
my $clock = Clock->new($node);

sub sql { my ($sql) = @_; return $clock->sql($sql); }
sub pointer { return sql(q{SELECT replace(metadata_location, 'file://', '') FROM bifang.tables WHERE table_name = 'e'}); }
sub operation { my ($s) = @_; return $s->{summary}{operation}; }
sub appended { my (@snapshots) = @_; return sum0 map { $_->{summary}{'added-records'} } grep { operation($_) eq 'append' } @snapshots; }

# Main's snapshots as far as parents lead, the oldest first.
sub ancestors
{
	my ($metadata) = @_;
	my %by_id = map { $_->{'snapshot-id'} => $_ } @{ $metadata->{snapshots} };
	my @line;

	for (my $s = $by_id{ $metadata->{'current-snapshot-id'} }; $s; $s = $by_id{ $s->{'parent-snapshot-id'} // q{} }) { unshift @line, $s }
	return @line;
}

# The snapshots after that one; none if it is not the parent of an ancestor.
sub after
{
	my ($id, @line) = @_;
	my $at = first { ($line[$_]{'parent-snapshot-id'} // q{}) eq $id } 0 .. $#line;

	return defined $at ? @line[ $at .. $#line ] : ();
}

sql(q{SET client_min_messages = warning; DROP FOREIGN TABLE t, p; CREATE FOREIGN TABLE e (id int) SERVER lake OPTIONS (thin_age '100')});
$clock->start_worker;

my (%rows_at, @skipping, @silent, @stopped, @line, $last_append);
my ($rounds, $refused, $longest) = (16, 0, 0);
for my $rows (1 .. $rounds)
{
	sql('INSERT INTO e VALUES (1)');
	$clock->pass_time(70);
	@line = ancestors(decode_json(slurp_file(pointer())));
	$rows_at{ $_->{'snapshot-id'} } = $_->{summary}{'total-records'} for @line;
	$longest = @line if @line > $longest;

	# An incremental scan reads appends, and passes over other snapshots in silence.
	for my $id (keys %rows_at)
	{
		my @later = after($id, @line);

		push @skipping, "$rows_at{$id} to $rows" if @later && appended(@later) != $rows - $rows_at{$id};
	}

	# Spark's stream fails at an overwrite. A new one begins at the oldest ancestor, and a running one stands at the last append that it has read.
	my $is_refused = any { operation($_) eq 'overwrite' } @line;
	$refused += $is_refused;
	push @silent, $rows if !$is_refused && appended(@line) != $rows;
	my @unread = $last_append ? after($last_append, @line) : @line;
	push @stopped, $rows if appended(@unread) != 1 || any { operation($_) eq 'overwrite' } @unread;
	$last_append = (first { operation($_) eq 'append' } reverse @line)->{'snapshot-id'};
}
is("@skipping", q{}, 'an incremental scan from any snapshot gets every row or an error');
is("@silent", q{}, 'so does a new stream');
is("@stopped", q{}, 'a stream that keeps up goes on');
ok($refused > 0 && $longest < $rounds, 'although snapshots were thinned');

# Release 0.4 labelled the append after a gap.
my $metadata = decode_json(slurp_file(pointer()));
my $labelled = first { operation($_) eq 'append' && $_->{summary}{'bifang.routine'} } reverse ancestors($metadata);
@{ $labelled->{summary} }{qw(operation bifang.thinned)} = ('overwrite', "$labelled->{'parent-snapshot-id'},$labelled->{'sequence-number'},$labelled->{'timestamp-ms'},0,0");
my $edited = pointer() =~ s/-[^\/]*$/-edited.metadata.json/rx;
append_to_file($edited, encode_json($metadata));
sql("SET session_replication_role = replica; UPDATE bifang.iceberg_tables SET metadata_location = '$edited'; RESET session_replication_role; INSERT INTO e VALUES (1)");
$clock->pass_time(70);
is(sql(qq{SELECT operation FROM bifang.snapshots('e') WHERE snapshot_id = $labelled->{'snapshot-id'}}), 'append', 'its label is corrected');

is(sql(q{SELECT kind, error FROM bifang.jobs WHERE error IS NOT NULL; SELECT * FROM bifang.check() WHERE severity <> 'notice'}), q{}, 'no job has failed');
$clock->finish;
done_testing();

# Sessions that write the tables of Lake.pm and take them through the tiers until they are stopped, and the journal that
# these clients keep of what the server has acknowledged to them.
package Load;

use strict;
use warnings;
use Exporter 'import';
use Lake;

our @EXPORT = qw(start_load await_load stop_load finish_load against_journal);

my $writers = 0;

# Transactions of all sizes. Each that is acknowledged prints writer, number, rows, and two places in WAL around its commit.
sub writer
{
	my $w = ++$writers;
	my $script = '';

	for my $i (1 .. 2000)
	{
		my $rows = rand() < 0.03 ? 1 + int(rand(5000)) : 1 + int(rand(10));

		$script .= "BEGIN; WITH x AS (INSERT INTO twin SELECT $w, $i, g, md5(g::text), now() FROM generate_series(1, $rows) g RETURNING *) INSERT INTO t SELECT * FROM x;\n";
		$script .= "INSERT INTO p VALUES ($w, $i); INSERT INTO ptwin VALUES ($w, $i);\n";
		$script .= "SAVEPOINT s; INSERT INTO t SELECT $w, $i FROM generate_series(1, $rows); ROLLBACK TO s;\n" if rand() < 0.2;
		$script .= rand() < 0.1 ? "ROLLBACK;\n" : "SELECT pg_current_wal_insert_lsn() AS before \\gset\nCOMMIT;\n" .
			"SELECT 'ack', $w, $i, $rows, :'before', pg_current_wal_insert_lsn();\n";
		$script .= 'SELECT pg_sleep(' . (0.01 + $i / 5000) . ");\n";
	}
	return $script;
}

sub maintainer
{
	my $round = join '', map { "SELECT bifang.$_; SELECT pg_sleep(0.01);\n" }
		(map { ("commit('$_')", "roll('$_', true)", "offload('$_')", "optimize('$_')", "expire('$_', '0')") } qw(t p)), 'remove_garbage()';

	return $round x 2000;
}

sub start_load
{
	my ($node) = @_;

	return [ map { start_script($node, "\\set ON_ERROR_STOP 1\nSET application_name = load;\n$_") } writer(), writer(), maintainer() ];
}

# Until rows have gone the whole way so many more times.
sub await_load
{
	my ($node, $times) = @_;
	my $count = "SELECT count(*) FROM bifang.job WHERE kind = 'optimize' AND table_name = 't'";
	my $until = $node->safe_psql('postgres', $count) + $times;

	$node->poll_query_until('postgres', "SELECT ($count) >= $until") or die 'the load does not get on';
	return;
}

# The journal, once the sessions have lost their server.
sub finish_load
{
	my ($load) = @_;
	my @journal;

	for my $run (@$load)
	{
		my ($out, $err) = finish_script($run);

		die $err if $err =~ /ERROR/;
		push @journal, map { [ split /\|/ ] } $out =~ /^ack\|(.*)$/mg;
	}
	return \@journal;
}

sub stop_load
{
	my ($node, $load) = @_;

	$node->safe_psql('postgres', "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = 'load'");
	return finish_load($load);
}

# Of a server that stands between two places in WAL: transactions that it must have and has not just once, those that it can't have
# and has, and rows in which tables and twins differ. "0|0|0" is right.
sub against_journal
{
	my ($node, $journal, $from, $to) = @_;
	my $values = join ',', map { "($_->[0], $_->[1], $_->[2], '$_->[3]'::pg_lsn, '$_->[4]'::pg_lsn)" } @$journal;

	$from //= 'FFFF/0';
	$to //= $from;
	return $node->safe_psql('postgres', qq{
		SELECT count(*) FILTER (WHERE after <= '$from' AND has IS DISTINCT FROM rows), count(has) FILTER (WHERE before > '$to'),
			(SELECT count(*) FROM ((TABLE t EXCEPT ALL TABLE twin) UNION ALL (TABLE twin EXCEPT ALL TABLE t)) x) +
			(SELECT count(*) FROM ((TABLE p EXCEPT ALL TABLE ptwin) UNION ALL (TABLE ptwin EXCEPT ALL TABLE p)) x)
		FROM (VALUES $values) j (w, i, rows, before, after) LEFT JOIN (SELECT w, i, count(*) has FROM t GROUP BY w, i) t USING (w, i)});
}

1;

# Data files are written again: tables of other engines with deletes of every kind, and an engine that commits meanwhile.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

my $node = new_lake('compact', fsync => 'off', client_min_messages => 'warning');
my $dir = PostgreSQL::Test::Utils::tempdir();

sub sql { return $node->safe_psql('postgres', $_[0]); }
sub rows_of { return "SELECT count(*), md5(string_agg(x::text, ',' ORDER BY x::text)) FROM $_[0] x"; }
sub pointer { return sql("SELECT metadata_location FROM bifang.iceberg_tables WHERE table_name = '$_[0]'"); }
sub point { return "UPDATE bifang.iceberg_tables SET metadata_location = '$_[1]' WHERE table_name = '$_[0]'"; }

sub adopt
{
	my ($source, $name) = @_;

	system_or_bail('cp', '-rL', '--no-preserve=mode', "$ENV{BIFANG_TEST_DATA}/$source", "$dir/$name");
	sql("SELECT bifang.drop_table('lake', 'x', table_name) FROM bifang.tables WHERE namespace = 'x';
		SELECT bifang.register_table('lake', 'x', '$name', '$dir/$name'); IMPORT FOREIGN SCHEMA x LIMIT TO ($name) FROM SERVER lake INTO public");
	return;
}

for my $source ((map { "lake/$_" } qw(mor2 evolve equality_nulls mixed_deletes deletion_vectors
		avro_defaults)), (map { "dels/$_" } qw(avro_all dangling nested_keys)), 'spark/bucket_decimal', 'odd/partition_values_missing')
{
	my $t = $source =~ s{.*/}{}r;

	adopt($source, $t);
	sql("ALTER FOREIGN TABLE $t ADD rid bigint OPTIONS (meta 'row_id'), ADD seq bigint OPTIONS (meta 'last_updated_sequence_number')") if $t =~ /vectors/;
	sql("SELECT bifang.set_property('$t', 'write.format.default', NULL)") if $t =~ /avro/;
	my $before = sql(rows_of($t));
	is(sql("SELECT rewritten FROM bifang.optimize('$t', rewrite => 'due')"), 0, "$t: others' files are never due");
	is(sql("SELECT FROM bifang.optimize('$t', 1); " . rows_of($t)), $before, 'the same rows with deletes applied');
	unlike(sql("EXPLAIN SELECT * FROM $t"), qr/Delete/, 'no delete file is left');
	is(sql("SELECT rewritten > 0 FROM bifang.optimize('$t', rewrite => 'all'); " . rows_of($t) . "; SELECT * FROM bifang.check('$t')"), "t\n$before", 'and all written again');
}

# Optimize begins at one metadata file; when it wants to move the pointer, that stands at another.
sub overtaken
{
	my ($t, $from, $to) = @_;

	sql(point($t, $from) . '; BEGIN; ' . point($t, $to) . "; PREPARE TRANSACTION 'engine'");
	my $run = start_script($node, "SELECT rewritten FROM bifang.optimize('$t');\n");
	$node->poll_query_until('postgres', q{SELECT count(*) = 1 FROM pg_stat_activity WHERE wait_event = 'transactionid'}) or die 'does not wait';
	sql("COMMIT PREPARED 'engine'");
	return join '', finish_script($run);
}

# The table as it was one snapshot earlier.
sub earlier
{
	my ($t) = @_;
	my ($head, $parent) = split /\|/, sql("SELECT snapshot_id, parent_id FROM bifang.snapshots('$t') ORDER BY sequence_number DESC LIMIT 1");
	my $path = pointer($t) =~ s{^file:/*}{/}r;
	my $json = slurp_file($path);

	$json =~ s/("current-snapshot-id"\s*:\s*|"main"\s*:\s*\{[^}]*?)$head/$1$parent/g;
	$path =~ s{[^/]*$}{00000-earlier.metadata.json};
	append_to_file($path, $json);
	return $path;
}

for my $source (qw(mor2 mixed_deletes deletion_vectors))
{
	for my $what (qw(deleted rolled_back))
	{
		my $t = "${source}_$what";

		adopt("lake/$source", $t);
		my ($from, $to) = $what eq 'deleted' ? (earlier($t), pointer($t)) : (pointer($t), earlier($t));
		my $wanted = sql(point($t, $to) . '; ' . rows_of($t));
		like(overtaken($t, $from, $to), qr/^\d+$/, "$t meanwhile");
		is(sql(rows_of($t)), $wanted, 'rows are as the other engine left them');
	}
}

my $add = "INSERT INTO t VALUES (1); SELECT bifang.commit('t'), bifang.optimize('t', rewrite => 'none');";
sql($add x 2);
my $two = pointer('t');
sql($add);
is(overtaken('t', $two, pointer('t')), "2\n", 'an append meanwhile makes nothing be written again');
is(sql('SELECT count(*) FROM t'), 3, 'and stays');
is(overtaken('t', $two, pointer('t')), "2\n", 'a rewrite meanwhile');
is(sql("SELECT count(*) FROM t; SELECT count(*) FROM bifang.files('t')"), "3\n1", 'doubles no row');

$node->stop;
done_testing();

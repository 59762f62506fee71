# Wide rows take bounded memory in optimize and in scans, and a row beyond the limit is refused before it is copied.
use strict;
use warnings;
use Test::More;
use Lake;

plan skip_all => 'needs /proc' unless -e '/proc/self/status';
my $node = new_lake('wide', options => q{direct_load 'false'}, shared_buffers => '16MB', jit => 'off');
my $peak = q{SELECT substring(pg_read_file('/proc/self/status') FROM 'VmHWM:\s*(\d+)')::int / 1024};

# The output of a statement in a new backend, and that backend's peak memory in MB.
sub measured
{
	my ($sql) = @_;
	my (undef, $out, $err) = outcome($node, "$sql; $peak", on_error_stop => 0);
	my @lines = split /\n/, $out;
	my $mb = pop @lines;

	note "$mb MB: $sql";
	return (join("\n", @lines) . $err, $mb);
}

sub bounded
{
	my ($sql, $expected, $what) = @_;
	my ($out, $mb) = measured($sql);

	is($out, $expected, $what);
	cmp_ok($mb, '<', 200, "$what: memory");
	return;
}

# The wide rows follow many narrow ones, so that neither an average nor the first page tells of them.
$node->safe_psql('postgres', q{
	CREATE FOREIGN TABLE docs (id int, body text, parts text[]) SERVER lake;
	INSERT INTO docs SELECT -i, 'a', '{a}' FROM generate_series(1, 50000) i;
	INSERT INTO docs SELECT i, 1000 + i || filler, NULL FROM generate_series(1, 300) i, (SELECT repeat(md5('a'), 32768) OFFSET 0) f (filler);
	INSERT INTO docs SELECT i, NULL, ARRAY[1000 + i || filler] FROM generate_series(1, 300) i, (SELECT repeat(md5('a'), 32768) OFFSET 0) f (filler);
	SELECT bifang.commit('docs')});
my $wide = 300 * (1048576 + 4);
my $groups = q{SELECT count(DISTINCT row_group) FROM bifang.files('docs') f, bifang.parquet_metadata(f.file)};

bounded("SELECT rows FROM bifang.optimize('docs')", '50600', 'optimize');
cmp_ok($node->safe_psql('postgres', $groups), '>=', 5, 'row groups are bounded by their uncompressed size');
bounded('SELECT sum(octet_length(body)) FROM docs', $wide + 50000, 'a scan');

# One row group for all rows, as other writers make it.
$node->safe_psql('postgres', q{SET bifang.optimize_memory = '8GB';
	SELECT bifang.set_property('docs', 'write.parquet.row-group-size-bytes', '1000000000');
	SELECT bifang.optimize('docs', rewrite => 'all')});
cmp_ok($node->safe_psql('postgres', $groups), '<=', 3, 'a table can ask for larger row groups');
bounded('SELECT sum(octet_length(body)) FROM docs', $wide + 50000, 'a scan of large row groups');
bounded('SELECT sum(octet_length(body)), sum(octet_length(parts[1])) FROM docs WHERE id > 0', "$wide|$wide", 'columns that are read after a filter');

my ($message, $mb) = measured(q{INSERT INTO docs (body) SELECT repeat(repeat('x', 1000000), n) FROM (SELECT 270 OFFSET 0) x (n)});
like($message, qr/row is too large.*below 256 MB/s, 'the error names the limit');
cmp_ok($mb, '<', 700, 'and comes before the value is copied into a batch');
$node->stop;
done_testing();

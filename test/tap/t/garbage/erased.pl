# After an erasure no file has the bytes of a deleted row.
use strict;
use warnings;
use Digest::SHA qw(sha256);
use File::Find;
use IO::Uncompress::RawInflate qw(rawinflate);
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

my $node = new_lake('erased', fsync => 'off', autovacuum => 'off', client_min_messages => 'warning');

sub sql { return $node->safe_psql('postgres', $_[0]); }

# Blocks of an Avro file: two numbers and deflated bytes, between markers.
sub inflated
{
	my ($bytes) = @_;
	my $marker = substr $bytes, -16;
	my (undef, @blocks) = split /\Q$marker\E/, $bytes;

	return join '', map { s/^([\x80-\xff]*[\x00-\x7f]){2}//; rawinflate(\$_, \my $plain) or die 'no block'; $plain } @blocks;
}

# Hashes don't compress, so they stand in files as they are. Encodings may take off their first bytes, bounds their last.
sub places
{
	my @secrets = map { substr sha256($_), 4, 10 } @_;
	my %found;

	sql('CHECKPOINT');
	my $tail = sql(q{SELECT pg_relation_filepath('bifang.tail')}) =~ s{/\d+$}{}r;
	find({ no_chdir => 1, wanted => sub {
		my $bytes = -f $_ ? slurp_file($_) : '';
		$bytes .= inflated($bytes) if /\.avro$/;
		$found{ m{\.(\w+)$} ? $1 : 'heap' } = 1 if grep { index($bytes, $_) >= 0 } @secrets;
	} }, map { $node->data_dir . "/$_" } 'bifang', $tail);
	return join ' ', sort keys %found;
}

sub erase { return sql("CALL bifang.erase('$_[0]')"); }

for ([ 'files', 2, 100, 'avro bfo heap log parquet' ], [ 'wal', 3, 200, 'avro bfo heap parquet' ])
{
	my ($t, $version, $first, $places) = @$_;
	my @insert = map { "INSERT INTO $t SELECT i, sha256(i::text::bytea) FROM generate_series($first + $_, $first + $_ + 1) i;" } 0, 2, 4;
	my @gone = map { $first + $_ } 0, 2, 4;

	sql("CREATE FOREIGN TABLE $t (id int, secret bytea) SERVER lake OPTIONS (log_storage '$t'); SET bifang.tail_limit = 0;
		SELECT bifang.set_property('$t', 'format-version', '$version');
		$insert[0] SELECT bifang.commit('$t'), bifang.optimize('$t');
		$insert[1] SELECT bifang.commit('$t'), bifang.roll('$t'), bifang.offload('$t');
		$insert[2] UPDATE $t SET secret = NULL WHERE id = $first; DELETE FROM $t WHERE id % 2 = 0 AND id > $first");
	is(places(@gone), $places, "$t: the search finds them in every form");
	erase($t);
	is(places(@gone), '', 'and in none afterwards');
	is(sql("SELECT count(*), count(*) FILTER (WHERE secret = sha256(id::text::bytea)) FROM $t; SELECT * FROM bifang.check('$t')"), '4|3', 'the others stay');
	sql("TRUNCATE $t");
	erase($t);
	is(places($first .. $first + 5), '', 'until the table is truncated');
}
is(sql('SELECT count(*) FROM bifang.deleted'), 0, 'nor is it known any more where they were');

sql("CREATE FOREIGN TABLE parts (id int, secret bytea) SERVER lake OPTIONS (partition_by 'secret');
	INSERT INTO parts SELECT i, sha256(i::text::bytea) FROM generate_series(300, 301) i; SELECT bifang.commit('parts'), bifang.optimize('parts');
	INSERT INTO parts SELECT i, sha256(i::text::bytea) FROM generate_series(302, 303) i; SELECT bifang.commit('parts'); DELETE FROM parts WHERE id % 2 = 0");
like(places(300, 302), qr/avro/, 'manifests have the values of partitions');
erase('parts');
is(places(300, 302), '', 'until these have no rows');
is(sql("SELECT sum(id) FROM parts; SELECT bifang.expire('parts', '0'); SELECT * FROM bifang.check('parts')"), "604\n(0,0)", 'the others stay, and then all is at rest');
sql('TRUNCATE parts');
erase('parts');
is(places(300 .. 303), '', 'also where no row is left');

done_testing();

# What other engines do to a table's history through the catalog: every row stays there once, or their commit
# is refused and says why. The engines are played by changes of the metadata; test/interop has the real ones.
use strict;
use warnings;
use IO::Compress::RawDeflate 'rawdeflate';
use IO::Uncompress::RawInflate 'rawinflate';
use JSON::PP;
use PostgreSQL::Test::Utils;
use Test::More;
use Time::HiRes 'time';
use Lake;

my $node = new_lake('engines', fsync => 'off', autovacuum => 'off');
my $equal = '0 lost, 0 invented; 0 lost, 0 invented';
my $number = 1000;

sub sql { return $node->safe_psql('postgres', shift) }
sub insert { return sql('WITH x AS (INSERT INTO twin (w, i) SELECT ' . ++$number . ', generate_series(1, 5) RETURNING *) INSERT INTO t TABLE x') }
sub optimize { return insert() . sql("SELECT bifang.commit('t'), bifang.optimize('t')") }
sub head { return 0 + sql("SELECT snapshot_id FROM bifang.refs('t') WHERE name = '" . (shift // 'main') . "'") }

# Commits what the steps make of the metadata; returns the server's complaint.
sub they
{
	my $old = sql("SELECT metadata_location FROM bifang.iceberg_tables WHERE table_name = 't'") =~ s{^file://}{}r;
	my $new = $old =~ s{[^/]*$}{'0' . ++$number . '-theirs.metadata.json'}er;
	my $m = decode_json(slurp_file($old));

	$_->($m) for @_;
	append_to_file($new, encode_json($m));
	return (outcome($node, "UPDATE bifang.iceberg_tables SET previous_metadata_location = metadata_location, metadata_location = '$new' WHERE table_name = 't'"))[2];
}

sub set_main
{
	my ($id) = @_;

	return sub { $_[0]{'current-snapshot-id'} = $_[0]{refs}{main}{'snapshot-id'} = 0 + $id };
}

# A snapshot with the files of its parent.
sub snapshot
{
	my %summary = (operation => @_);

	return sub {
		my ($m) = @_;
		my ($parent) = grep { $_->{'snapshot-id'} == $m->{'current-snapshot-id'} } @{ $m->{snapshots} };

		push @{ $m->{snapshots} }, { %$parent, 'snapshot-id' => ++$number, 'parent-snapshot-id' => $parent->{'snapshot-id'},
			'sequence-number' => ++$m->{'last-sequence-number'}, 'timestamp-ms' => int(time * 1000), summary => \%summary };
		set_main($number)->($m);
	};
}

# All but the heads and those that are given. PyIceberg forgets that there were parents, Java does not.
sub expire
{
	my ($engine, @ids) = @_;

	return sub {
		my ($m) = @_;
		my %kept = map { $_ => 1 } @ids, map { $_->{'snapshot-id'} } values %{ $m->{refs} };

		$m->{snapshots} = [ grep { $kept{ 0 + $_->{'snapshot-id'} } } @{ $m->{snapshots} } ];
		delete $_->{'parent-snapshot-id'} for $engine eq 'PyIceberg' ? @{ $m->{snapshots} } : ();
	};
}

# Makes a manifest of one block say ORC for AVRO. A text in its header shrinks or grows, so that the file keeps its size.
sub relabel_as_orc
{
	my ($path) = @_;
	my $bytes = slurp_file($path);
	my $sync = substr $bytes, -16;
	my ($head, $block) = $bytes =~ /\A(.*?\Q$sync\E\x02)..(.*)\Q$sync\E\z/sx or die "$path has another layout";
	my $long = sub { return pack 'CC', 2 * $_[0] % 128 + 128, $_[0] >> 6 };

	rawinflate(\$block, \my $entry);
	rawdeflate(\($entry =~ s/\x08AVRO/\x06ORC/rx), \my $new);
	my $room = length($block) - length $new;
	$head =~ s/(\x1ciceberg[.]schema)(..)(.{40})/my ($low, $high) = unpack 'CC', $2; $1 . $long->(($low % 128 + 128 * $high) \/ 2 + $room) . q{ } x (40 + $room)/sex;
	unlink $path;
	return append_to_file($path, $head . $long->(length $new) . $new . $sync);
}

# Makes t a copy of a table of Spark with its first $n snapshots, alters a column, and commits the next snapshot.
# With $orc_days its files are ORC, and the commit comes so many days later.
# The files that match $hidden cannot be read meanwhile.
sub commit_late
{
	my ($n, $alter, $hidden, $orc_days) = @_;
	my $dir = PostgreSQL::Test::Utils::tempdir() . '/t';

	system_or_bail('cp', '-rL', '--no-preserve=mode', "$ENV{BIFANG_TEST_DATA}/dels/avro_all", $dir);
	my $start = decode_json(slurp_file("$dir/metadata/v" . ($n + 1) . '.metadata.json'));

	substr $start->{'table-uuid'}, 0, 4, ++$number;
	$start->{properties} = {};
	append_to_file("$dir/metadata/00009-start.metadata.json", encode_json($start));
	sql("DROP FOREIGN TABLE t; SELECT bifang.drop_table('lake', 'public', 't');"
		  . "SELECT bifang.register_table('lake', 'public', 't', '$dir/metadata/00009-start.metadata.json');"
		  . "IMPORT FOREIGN SCHEMA public LIMIT TO (t) FROM SERVER lake INTO public; ALTER FOREIGN TABLE t ALTER $alter");
	my $late = decode_json(slurp_file("$dir/metadata/v4.metadata.json"))->{snapshots}[$n];

	chmod 0, glob "$dir/$hidden" if defined $hidden;
	relabel_as_orc("$dir/metadata/" . ($late->{'manifest-list'} =~ s/.*snap-\d+-1-(.*)[.]avro/$1-m0.avro/rx)) if defined $orc_days;
	return they(sub { push @{ $_[0]{snapshots} }, { %$late, 'sequence-number' => ++$_[0]{'last-sequence-number'} } },
		sub { $_[0]{'last-updated-ms'} += 86_400_000 * ($orc_days // 0) });
}

for my $engine ('Java', 'PyIceberg')
{
	optimize();
	is(they(snapshot('append'), snapshot('replace')) . differences($node), $equal, "$engine: snapshots on top of ours");
	is(they(expire($engine)) . differences($node), $equal, "$engine: ours have expired");

	my $theirs = head();
	optimize();
	is(they(expire($engine, $theirs)) . they(set_main($theirs)) . differences($node), $equal, "$engine: main set back to one without ancestors");

	they(snapshot('append'));
	$theirs = head();
	like(they(expire($engine)), qr/it expires what tells which rows of the log snapshot $theirs has.*HINT/s, "$engine: an expiry that would lose rows");
	sql("SELECT bifang.commit('t')");
	is(they(expire($engine)) . differences($node), $equal, "$engine: the same after a commit");
}

optimize();
my $main = head();
like(they(sub { delete $_[0]{properties}{'bifang.covered-parquet'} }), qr/changes the property "bifang.covered-parquet"/, 'our properties');
like(they(snapshot('append', 'source-snapshot-id' => "$main")), qr/is a copy of $main/, 'a cherry-pick of ours');

is(they(snapshot('delete')) . insert() . troubles($node), '', 'a delete that saw all rows');
sql("SELECT bifang.commit('t'), bifang.roll('t'), bifang.offload('t')");
insert();
they(snapshot('overwrite'));
$main = head();
insert();
like(troubles($node), qr/^t: notice snapshot $main missed: .* 10 older rows[^\n]*$/, 'a delete that missed rows of the log');
optimize();
like(troubles($node), qr/ 10 older rows/, 'also when they are Parquet');
is(differences($node), $equal, 'they stay');

my $rows = sql('SELECT count(*) FROM twin');
they(sub { $_[0]{refs}{kept} = { 'snapshot-id' => $_[0]{'current-snapshot-id'}, type => 'tag' } });
optimize();
sql("SET bifang.garbage_grace = 0; SELECT bifang.expire('t', '0');" . 'SELECT bifang.remove_garbage();' x 3);
is(sql('SET bifang.ref = kept; SELECT count(DISTINCT (w, i)) FROM t'), $rows, 'a tag keeps its files');

# They drop a table and make one of that name, while a transaction writes the first.
sql(q{CREATE FOREIGN TABLE again (a int, b int) SERVER lake; INSERT INTO again VALUES (1, 2);
	SELECT bifang.create_table('lake', 'public', 'next', 'a int, b int'), bifang.create_table('lake', 'public', 'swapped', 'b int, a int')});
my $replace = q{DELETE FROM bifang.iceberg_tables WHERE table_name = 'again';
	WITH x AS (DELETE FROM bifang.iceberg_tables WHERE table_name = '%s' RETURNING *)
	INSERT INTO bifang.iceberg_tables SELECT catalog_name, table_namespace, 'again', metadata_location FROM x};
sql("BEGIN; INSERT INTO again VALUES (3, 4); PREPARE TRANSACTION 'writer'");
like((outcome($node, 'SET lock_timeout = 10; ' . sprintf($replace, 'next')))[2], qr/lock timeout/, 'their drop waits for writers');
sql("COMMIT PREPARED 'writer'; " . sprintf($replace, 'next'));
is(sql("INSERT INTO again VALUES (5, 6); SELECT rows FROM bifang.commit('again'); TABLE again"), "1\n5|6", 'the same name is another table');
sql(sprintf($replace, 'swapped'));
like((outcome($node, $_))[2], qr/column "a" .* is bound to field id 1, which is "b"/, "with other columns: $_") for 'TABLE again', 'INSERT INTO again VALUES (7, 8)';

# Such a commit holds the catalog's row and keeps rows from being deleted, so it must not wait for a writer.
my $writer = $node->background_psql('postgres');
sql("SELECT bifang.flush('t'); ALTER DATABASE postgres SET lock_timeout = '5s'");
$writer->query_safe('BEGIN; INSERT INTO t (i) VALUES (1)');
like(they(sub { $_->{fields}[0]{required} = JSON::PP::true for @{ $_[0]{schemas} } }), qr/unflushed[ ]rows/x, 'a column cannot become required beside an open writer');
$writer->quit;

# Spark's files from before a column got another type. Avro files have no metrics.
for my $case ([ 'an Avro file', 0, 's TYPE int USING length(s)', 'id TYPE bigint USING id + 1' ], [ 'an equality delete', 2, 's TYPE int USING length(s)', 'id TYPE text' ])
{
	my ($what, $before, $unfit, $fit) = @$case;

	like(commit_late($before, $unfit), qr/written[ ]before[ ]column/x, "$what is refused after ALTER $unfit");
	is(commit_late($before, $fit), q{}, "but not after ALTER $fit");
}
like(commit_late(0, 's TYPE int USING length(s)', $_), qr/cannot[ ]be[ ]read.*HINT/sx, "so is a file that cannot be examined: $_") for 'data/*', 'metadata/snap-*';
is(commit_late(0, 's DROP NOT NULL, DROP s, ADD s int', $_), q{}, 'a column that was dropped and added stops no commit') for undef, 'data/*';
like(commit_late(0, 's TYPE int USING length(s)', undef, 2), qr/ORC[ ]file.*HINT:.*metrics/sx, 'an ORC file without metrics may be as old');
is(commit_late(0, 's TYPE int USING length(s)', undef, 4), q{}, 'but not after three days');
$node->stop;
done_testing();

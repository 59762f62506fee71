# 20 erasures beside writers, a consumer and the worker leave no byte of the value in the warehouse or in the data directory's tables and caches.
use strict;
use warnings;
use Digest::SHA qw(sha256);
use File::Find;
use IO::Uncompress::RawInflate qw(rawinflate);
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

my $scratch = PostgreSQL::Test::Utils::tempdir();
my $outside = PostgreSQL::Test::Utils::tempdir();

system_or_bail('cc', '-O2', '-o', "$scratch/unzstd", "$ENV{TESTDIR}/unzstd.c", '-lzstd');
my $node = new_lake('erase', fsync => 'off', log_statement => 'none', client_min_messages => 'warning', 'bifang.worker_freshness' => '1s');

sub sql { my ($sql) = @_; return $node->safe_psql('postgres', $sql); }

# Blocks of an Avro file: two numbers and compressed bytes, between markers.
sub inflated
{
	my ($bytes) = @_;
	my $marker = substr $bytes, -16;
	my (undef, @blocks) = split /\Q$marker\E/x, $bytes;
	my $all = q{};

	for my $block (@blocks)
	{
		$block =~ s/\A(?:[\x80-\xff]*[\x00-\x7f]){2}//x;
		rawinflate(\$block, \my $plain);
		$all .= $plain // q{};
	}
	return $all;
}

# The worker and VACUUM remove files meanwhile.
sub decoded
{
	my ($path) = @_;
	my $bytes = eval { slurp_file($path) } // q{};
	my $plain = q{};

	IPC::Run::run(["$scratch/unzstd"], '<', \$bytes, '>', \$plain) or die "unzstd fails\n" if index($bytes, "\x28\xb5\x2f\xfd") >= 0;
	return $bytes . $plain . ($path =~ /[.]avro\z/x && $bytes ne q{} ? inflated($bytes) : q{});
}

sub kind_of
{
	my ($path) = @_;

	return $1 if $path =~ /[.]([a-z]+)\z/x;
	return $path if $path !~ m{/base/\d+/(\d+)}x;
	return sql("SELECT coalesce((SELECT relname FROM pg_class WHERE reltoastrelid = r), r::text) FROM pg_filenode_relation(0, $1) r") || 'a former relation';
}

# Where the key or the document of a person is. Encodings take off a value's first bytes, and bounds its last.
sub places
{
	my ($person) = @_;
	my @secrets = map { substr sha256("$_ $person"), 4, 10 } qw(key document);
	my %found;

	sql('CHECKPOINT');
	my $look = sub {
		$File::Find::prune = m{/(?:pg_wal|base/[14])\z}x;
		my $bytes = -f ? decoded($_) : q{};
		$found{ kind_of($_) } = 1 if grep { index($bytes, $_) >= 0 } @secrets;
	};
	no warnings 'File::Find';    ## no critic (ProhibitNoWarnings)
	find({ no_chdir => 1, wanted => $look }, $node->data_dir, $outside);
	return join q{ }, sort keys %found;
}

# Every step commits, until the table `stop` has a row.
sub in_loop
{
	my ($step) = @_;

	return start_script($node, "DO \$\$ DECLARE i int = 0; BEGIN WHILE NOT EXISTS (TABLE stop) LOOP i = i + 1; $step; COMMIT; PERFORM pg_sleep(0.02); COMMIT; END LOOP; END \$\$");
}

sql(qq{CREATE SERVER outside FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse '$outside'); CREATE TABLE stop ();
	CREATE FUNCTION secret(what text, n int) RETURNS bytea IMMUTABLE RETURN substr(sha256((what || ' ' || n)::bytea), 1, 14);
	CREATE FUNCTION document(n int) RETURNS bytea IMMUTABLE RETURN secret('document', n) || (SELECT string_agg(secret(n::text, g), '') FROM generate_series(1, n % 2 * 900 + 1) g)});
start_worker($node);

# The forms that a person's row has when it is deleted.
my @forms = (
	q{}, q{SELECT bifang.flush('%1$s'); ANALYZE %1$s; SELECT * FROM %1$s},
	q{SELECT bifang.roll('%1$s', true); SELECT bifang.offload('%1$s')},
	q{SELECT bifang.settle('%1$s'); BEGIN; UPDATE %1$s SET v = 2 WHERE n = %2$d; ROLLBACK},
	q{SELECT bifang.flush('%1$s'); UPDATE %1$s SET v = 1 WHERE n = %2$d; SELECT bifang.flush('%1$s'); SELECT bifang.optimize('%1$s')});
my ($person, %seen) = (0);

for my $server (qw(outside lake))
{
	my $t = "people_$server";

	sql("CREATE FOREIGN TABLE $t (k bytea, n int, v int, doc bytea) SERVER $server OPTIONS (primary_key 'k'); TRUNCATE stop;
		CREATE TABLE ${t}_twin (k bytea PRIMARY KEY, v int); CREATE TABLE ${t}_sum AS SELECT 0::bigint n; SELECT bifang.create_consumer('$t', 'sum')");
	my $consume = "UPDATE ${t}_sum SET n = n + (SELECT coalesce(sum(weight), 0) FROM bifang.consume(NULL::$t, 'sum'))";
	my $upsert = q{INSERT INTO %s (k, v) VALUES (secret('%s', i %% %d), i) ON CONFLICT (k) DO UPDATE SET v = excluded.v};
	my @others = map { in_loop($_) } $consume, map { sprintf "$upsert; $upsert", $t, @{$_}, "${t}_twin", @{$_} } [ 'new', 1_000_000 ], [ 'same', 20 ];

	for my $form (@forms, @forms)
	{
		$person++;
		sql("INSERT INTO $t VALUES (secret('key', $person), $person, 0, document($person));" . ($form && sprintf $form =~ s/\z/; SELECT %2\$d/xr, $t, $person));
		$seen{$_} = 1 for $person % 10 <= @forms ? split q{ }, places($person) : ();
		my (undef, undef, $complaints) = outcome($node, "DELETE FROM $t WHERE n = $person; CALL bifang.erase('$t')");
		is($complaints . places($person), q{}, "$server: nothing is left of person $person");
	}
	sql('INSERT INTO stop DEFAULT VALUES');
	is(join(q{}, map { (finish_script($_))[1] } @others), q{}, 'no writer and no consumer has failed');
	is(sql("$consume; SELECT count(*) > 20, count(*) = (TABLE ${t}_sum), count(*) FILTER (WHERE a.v IS DISTINCT FROM b.v) FROM $t a FULL JOIN ${t}_twin b USING (k);
		SELECT * FROM bifang.check('$t') WHERE severity = 'error'"), 't|t|0', 'the other rows are there, and the consumer has got each change once');
}
note(join q{ }, sort keys %seen);
ok($seen{$_}, "before an erasure, the search finds the value in $_") for qw(parquet avro bfo bifang.tail bifang.key_entry_idx bifang.key_block pg_statistic bifang.stored_file);
done_testing();

# Runs every SQL example of README.md and docs/, and compares the output that a page shows.
# test/README.md says how an example is written. PAGES="writing.md kafka.md" runs only the pages of those names.
# MANUAL names another tree's manual.
use strict;
use warnings;
use File::Basename qw(basename);
use IO::Socket::INET;
use PostgreSQL::Test::Cluster;
use PostgreSQL::Test::Utils;
use Test::More;
use Issuer;
use Lake;
use Mirrors qw(allow_mirrors);
use Peer;
use RestCatalog;
use StorePeer qw(start_store);

my $fixtures = $ENV{BIFANG_TEST_DATA};
my $brokers = start_peer();
my $store = start_store();
my $registry = IO::Socket::INET->new(LocalAddr => '127.0.0.1', Listen => 1) or die "cannot listen: $!\n";
my $node = PostgreSQL::Test::Cluster->new('manual');

# The server's own identity, so that it looks for none elsewhere.
local @ENV{qw(AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY AWS_EC2_METADATA_DISABLED)} = qw(key secret true);
delete local $ENV{AWS_SESSION_TOKEN};
my $issuer = Issuer->new;
my %identities = $issuer->environment;
local @ENV{ keys %identities } = values %identities;
$node->init;
allow_mirrors($node);
$node->start;
peer(map { "create $_ 1" } qw(clicks order_states orders payments shipments));

my $catalog = RestCatalog->new(PostgreSQL::Test::Utils::tempdir());

sub copy
{
	my (@paths) = @_;

	return system_or_bail('cp', '-r', @paths);
}

# The directory that stands for /data.
sub new_data_dir
{
	my $dir = PostgreSQL::Test::Utils::tempdir();

	system_or_bail('mkdir', '-p', map { "$dir/$_" } qw(lake/sales exports kafka));
	copy("$fixtures/shop/orders", "$dir/lake/sales");
	copy((glob "$fixtures/shop/orders/data/*/*.parquet")[ 0, 1 ], "$dir/exports");
	copy("$fixtures/records/shop.base64", $dir);
	copy("$fixtures/kafka/many-$_", "$dir/kafka/clicks-$_") for 0, 1;
	return $dir;
}

# The options of a server. One that names a bucket must not reach a cloud service.
sub with_endpoints
{
	my ($options) = @_;
	my %endpoint = (s3_endpoint => $store, gcs_endpoint => $store, azure_endpoint => "$store/account");

	return $options if $options !~ m{\b(?:s3[an]?|gc?s|abfss?|wasbs?)://};
	return join ', ', $options, map { "$_ '$endpoint{$_}'" } grep { $options !~ /\b$_\b/ } sort keys %endpoint;
}

# An example with the test's own paths and hosts.
sub localized
{
	my ($sql, $dir) = @_;
	my ($host, $port, $registry_port) = ($node->host, $node->port, $registry->sockport);

	$sql =~ s{(?<=['\s])/data/}{$dir/}g;
	$sql =~ s{/var/lib/kafka}{$dir/kafka}g;
	$sql =~ s{/var/lib/rocketmq/store}{$fixtures/rocketmq/plain}g;
	$sql =~ s{/mnt/offload}{$fixtures/pulsar/real/files}g;
	$sql =~ s{kafka\.example:\d+}{$brokers}g;
	$sql =~ s{'db\.example'}{'$host', catalog_port '$port'}g;
	$sql =~ s{'app\.example'}{'$host', port '$port'}gx;
	$sql =~ s{(?:registry|proxy|hms\d)\.example(?::\d+)?}{127.0.0.1:$registry_port}g;
	$sql =~ s{http://(?:minio|namenode\d)\.example:\d+}{$store}g;
	$sql =~ s{http://catalog\.example}{$catalog->url}ge;
	$sql =~ s{https://files\.example}{$store/web}g;
	$sql =~ s{CREATE SERVER [^;(]*\(\K([^;]*)(?=\);)}{with_endpoints($1)}ge;
	$sql =~ s{azure_tenant_id \K'[^']*'}{'tenant'}g;
	$sql =~ s{azure_client_secret \K'[^']*'}{'s&cret'}g;
	$sql =~ s{gcs_service_account_key\s+\K(?:'[^']*'|\$\$.*?\$\$)}{"'" . $issuer->google_key . "'"}gse;
	# Grafana's macros.
	$sql =~ s{\$__timeFilter\((\w+)\)}{$1 <= now()}g;
	$sql =~ s{\$__timeGroup\((\w+), '1m'\)}{date_trunc('minute', $1)}g;
	die "an example names a host that the test does not provide:\n$sql\n" if $sql =~ /\.example\b/;
	return $sql;
}

# The steps of a page: {line, sql, output} for an example or hidden statements, {empty} for a new database.
sub steps_of
{
	my ($text) = @_;
	my @steps;

	while ($text =~ /^( *)```(sql|output)\n(.*?)^ *```$|^<!-- test:\s(.*?)\s-->$/msg)
	{
		my ($indent, $language, $body, $hidden) = ($1, $2 // '', $3, $4);
		my $line = 1 + (substr($text, 0, $-[0]) =~ tr/\n//);

		if ($language eq 'output')
		{
			$steps[-1]{output} = $body;
		}
		elsif ($language eq 'sql')
		{
			push @steps, { line => $line, sql => $body =~ s/^$indent//mgr };
		}
		else
		{
			push @steps, $hidden eq 'empty database' ? { empty => 1 } : { line => $line, sql => $hidden };
		}
	}
	return @steps;
}

# Forgets all that an earlier page has made.
sub reset_cluster
{
	$node->safe_psql('postgres', <<~'SQL');
		DROP DATABASE IF EXISTS shop WITH (FORCE);
		SELECT format('DROP ROLE %I', rolname) FROM pg_roles WHERE rolname !~ '^(pg_|postgres$|catalog_reader$)' \gexec
		ALTER SYSTEM RESET ALL;
		SELECT pg_reload_conf();
		CREATE DATABASE shop;
		SQL
	system_or_bail('rm', '-rf', $node->data_dir . '/bifang');
	return;
}

sub squeezed
{
	my ($line) = @_;

	return $line =~ s/\s+//gr =~ s/-+/-/gr;
}

sub shows
{
	my ($printed, $expected) = @_;
	my @wanted = map { squeezed($_) } split /\n/, $expected;

	for my $line (split /\n/, $printed)
	{
		shift @wanted if @wanted && squeezed($line) eq $wanted[0];
	}
	return !@wanted;
}

# Runs steps in one session of a new database.
sub run_steps
{
	my ($page, @steps) = @_;
	my $dir = new_data_dir();
	my $script = join '', map { localized($_->{sql}, $dir) . "\n\\echo ==done==\n\\warn ==done==\n" } @steps;
	my ($out, $err) = ('', '');

	reset_cluster();
	$node->psql('shop', "\\pset format aligned\n\\pset tuples_only off\n$script", stdout => \$out, stderr => \$err,
		timeout => $PostgreSQL::Test::Utils::timeout_default, on_error_stop => 0);
	my @printed = split /^==done==$/m, $out, -1;
	my @messages = split /^==done==$/m, $err, -1;

	for my $step (@steps)
	{
		my ($printed, $messages) = (shift @printed, shift @messages);
		my $name = $step->{line} ? "$page:$step->{line}" : "the tables that $page starts with";

		unlike(@messages ? $messages : "ERROR: the session has ended\n$err", qr/\b(?:ERROR|FATAL|WARNING|error):/, "$name runs");
		next if !$step->{output};
		ok(shows($printed // '', $step->{output}), "$name prints what the page shows") or diag $printed;
	}
	return;
}

# Another engine's SQL catalog.
$node->safe_psql('postgres', 'CREATE DATABASE catalog; CREATE ROLE catalog_reader LOGIN');
my $metadata = (sort glob "$fixtures/shop/orders/metadata/*.metadata.json")[-1];
$node->safe_psql('catalog', <<~"SQL");
	CREATE TABLE iceberg_tables AS SELECT 'prod' AS catalog_name, 'sales' AS table_namespace, 'orders' AS table_name,
		'$metadata' AS metadata_location, NULL AS previous_metadata_location, 'TABLE' AS iceberg_type;
	GRANT SELECT ON iceberg_tables TO catalog_reader;
	SQL

my $warehouses = 0;

# The server and the table of Getting started. The warehouse is the embedded one, or with LAKE_ON_S3 in the scripted store.
sub first_step
{
	my $warehouse = $ENV{LAKE_ON_S3} ? ", warehouse 's3://manual/" . ++$warehouses . q{'} : q{};
	my $mapping = $ENV{LAKE_ON_S3} ? "CREATE USER MAPPING FOR PUBLIC SERVER lake OPTIONS (s3_access_key_id 'key', s3_secret_access_key 'secret');" : q{};

	return { sql => <<~"SQL" };
		CREATE EXTENSION bifang_fdw;
		CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw OPTIONS (managed 'true'$warehouse);
		$mapping
		CREATE FOREIGN TABLE events (ts timestamptz, user_id bigint, kind text, amount numeric(12,2)) SERVER lake;
		INSERT INTO events SELECT now(), i, 'click', i / 100.0 FROM generate_series(1, 1000) i;
		SQL
}

my $manual = $ENV{MANUAL} // $ENV{TESTDIR};

for my $path ("$manual/README.md", glob "$manual/docs/{,reference/}*.md")
{
	my $page = $path =~ s{^\Q$manual\E/(?:docs/)?}{}r;
	my @sessions = ([ first_step() ]);

	next if $page eq 'services.md';    # catalogs/services.pl gives each of its examples a peer
	next if $ENV{PAGES} && !grep { $_ eq basename($page) } split ' ', $ENV{PAGES};
	for my $step (steps_of(slurp_file($path)))
	{
		push @sessions, [] if $step->{empty};
		push @{ $sessions[-1] }, $step if $step->{sql};
	}
	run_steps($page, @$_) for grep { @$_ && $_->[-1]{line} } @sessions;
}
done_testing();

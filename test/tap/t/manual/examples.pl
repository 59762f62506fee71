# Runs every SQL example of README.md and docs/, and compares the output that a page shows. The guides run one after the other
# in one database, as a reader tries them. test/README.md says how an example is written.
# PAGES="writing.md kafka.md" runs only the pages of those names, after the two that make the example database.
# MANUAL names another tree's manual, and OUTDATED_OUTPUT those of its examples whose output is not compared.
use strict;
use warnings;
use File::Basename qw(basename);
use IO::Socket::INET;
use IPC::Run;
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
peer(map { "create $_ 1" } qw(clicks order_states orders payments shipments subscribers vehicles));

my $catalog = RestCatalog->new(PostgreSQL::Test::Utils::tempdir());

sub copy
{
	my (@paths) = @_;

	return system_or_bail('cp', '-r', @paths);
}

my $data_dir;    # stands for /data

sub new_data_dir
{
	my $dir = PostgreSQL::Test::Utils::tempdir();

	system_or_bail('mkdir', '-p', map { "$dir/$_" } qw(lake/sales exports files kafka));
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
	my ($sql) = @_;
	my ($host, $port, $registry_port) = ($node->host, $node->port, $registry->sockport);

	$sql =~ s{(?<=['\s])/data/}{$data_dir/}g;
	$sql =~ s{/var/lib/kafka}{$data_dir/kafka}g;
	$sql =~ s{/var/lib/rocketmq/store}{$fixtures/rocketmq/plain}g;
	$sql =~ s{/mnt/offload}{$fixtures/pulsar/real/files}g;
	$sql =~ s{kafka\.example:\d+|localhost:9092}{$brokers}g;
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

# psql's command that puts a file into its place.
sub file_written
{
	my ($path, $content) = @_;
	my $source = PostgreSQL::Test::Utils::tempdir() . '/file';

	append_to_file($source, $content);
	return "\\! install -D -m 644 $source $path";
}

# The steps of a page: {line, sql, output} for an example, {empty} for a new database. A file that a page writes with tee is a
# step of psql too. Only the manuals of releases have hidden statements.
sub steps_of
{
	my ($text) = @_;
	my @steps;

	while ($text =~ /^( *)```(sql|output|sh)\n(.*?)^ *```$|^<!-- test:\s(.*?)\s-->$/msg)
	{
		my ($indent, $language, $body, $hidden) = ($1, $2 // '', $3, $4);
		my $line = 1 + (substr($text, 0, $-[0]) =~ tr/\n//);

		$body =~ s/^$indent//mg if $language;
		if ($language eq 'output')
		{
			$steps[-1]{output} = $body;
		}
		elsif ($language eq 'sql')
		{
			push @steps, { line => $line, sql => $body };
		}
		elsif ($language eq 'sh')
		{
			push @steps, { line => $line, sql => file_written($1, $2) } while $body =~ m{^sudo -u postgres tee (/data/\S+) .*?<<'EOF'\n(.*?)^EOF$}msg;
		}
		else
		{
			die "line $line hides a statement from the reader\n" if $hidden ne 'empty database';
			push @steps, $hidden eq 'empty database' ? { empty => 1 } : { line => $line, sql => $hidden };
		}
	}
	return @steps;
}

# Forgets all that earlier pages have made.
sub reset_cluster
{
	$node->safe_psql('postgres', <<~'SQL');
		DROP DATABASE IF EXISTS shop WITH (FORCE);
		DROP DATABASE IF EXISTS app WITH (FORCE);
		SELECT format('DROP ROLE %I', rolname) FROM pg_roles WHERE rolname !~ '^(pg_|postgres$|catalog_reader$)' \gexec
		ALTER SYSTEM RESET ALL;
		SELECT pg_reload_conf();
		CREATE DATABASE shop;
		SQL
	system_or_bail('rm', '-rf', $node->data_dir . '/bifang');
	$data_dir = new_data_dir();
	return;
}

sub squeezed
{
	my ($line) = @_;

	return $line =~ s/\s+//gr =~ s/-+/-/gr;
}

# Three dots stand for a value that differs from run to run. They never stand for the end of a line.
# A page shows all NOTICEs of an example or none, and never the one about this test's missing worker.
sub shows_all
{
	my ($printed, $expected) = @_;
	my @parts = map { join '\n?', map { quotemeta } split //, squeezed($_) } split /[.]{3}/, $expected, -1;
	my $pattern = join '\n?[^\n]*?\n?', @parts;
	my $left_out = $expected =~ /^NOTICE:/m ? 'no background worker' : '';

	$printed =~ s/^NOTICE: +$left_out.*\n(?:(?:DETAIL|HINT):.*\n)*//mg;
	return join("\n", grep { $_ ne '' } map { squeezed($_) } split /\n/, $printed) =~ /\A$pattern\z/;
}

# Runs steps in one session. An error or a WARNING is a failure, unless the page shows it.
sub run_steps
{
	my ($page, @steps) = @_;
	my $script = join '', map { localized($_->{sql}) . "\n\\echo ==done==\n" } @steps;
	my $out = '';

	IPC::Run::run([ 'psql', '-Xq', '-P', 'footer=off', '-d', $node->connstr('shop'), '-f', '-' ], '<', \$script, '>&', \$out,
		IPC::Run::timeout($PostgreSQL::Test::Utils::timeout_default));
	my @printed = split /^==done==\n/m, $out =~ s/^psql:<stdin>:\d+: //mgr =~ s{\Q$data_dir\E}{/data}gr, -1;

	for my $step (@steps)
	{
		my $printed = @printed > 1 ? shift @printed : "ERROR: the session has ended\n@printed";
		my $name = "$page:$step->{line}";
		my $trouble = qr/\b(?:ERROR|FATAL|WARNING|error):/;

		unlike($printed, $trouble, "$name runs") if ($step->{output} // '') !~ $trouble;
		note("$name prints:\n$printed") if !$step->{output} && $printed =~ /\S/;
		next if !$step->{output} || grep { $_ eq $name } split q{ }, $ENV{OUTDATED_OUTPUT} // q{};
		ok(shows_all($printed, $step->{output}), "$name prints what the page shows") or diag $printed;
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

my $manual = $ENV{MANUAL} // $ENV{TESTDIR};
my $warehouses = 0;

# A page with README's warehouse in the scripted store, which a remote server must then reach too.
sub on_s3
{
	my ($page, $text) = @_;
	my $keys = q{s3_access_key_id 'key', s3_secret_access_key 'secret'};

	return $text =~ s{remote 'lake'\K}{, s3_endpoint '$store'}r =~ s{SERVER far OPTIONS \(\K}{$keys, }r if $page ne 'README.md';
	$warehouses++;
	$text =~ s{'/data/lake', file_mode '0660'\);}{'s3://manual/$warehouses'); CREATE USER MAPPING FOR PUBLIC SERVER lake OPTIONS ($keys);}
		or die "README.md creates another server\n";
	return $text;
}

# Returns whether the page has given up the example database.
sub run_page
{
	my ($page, @first) = @_;
	my $text = slurp_file("$manual/$page");
	my @sessions = (\@first);

	for my $step (steps_of($ENV{LAKE_ON_S3} ? on_s3($page, $text) : $text))
	{
		push @sessions, [] if $step->{empty};
		push @{ $sessions[-1] }, $step if $step->{sql};
	}
	for my $i (0 .. $#sessions)
	{
		reset_cluster() if $i > 0;
		run_steps($page, @{ $sessions[$i] }) if @{ $sessions[$i] };
	}
	return @sessions > 1;
}

sub new_example_database
{
	reset_cluster();
	run_page($_) for 'README.md', 'docs/getting-started.md';
	return;
}

sub is_wanted
{
	my ($page) = @_;

	return !$ENV{PAGES} || grep { $_ eq basename($page) } split ' ', $ENV{PAGES};
}

# In the order of README's list, which test/lint/manual.pl keeps complete.
my ($list) = slurp_file("$manual/README.md") =~ /^## Manual$(.*)/ms;
my @pages = grep { $_ ne 'docs/getting-started.md' && is_wanted($_) && slurp_file("$manual/$_") =~ /```sql/ } $list =~ m{\((docs/[\w/-]+\.md)\)}g;
my $is_gone;

new_example_database();
for my $page (grep { !m{/reference/} } @pages)
{
	die "$page follows a guide that has given up the example database\n" if $is_gone;
	$is_gone = run_page($page);
}

# The examples of the reference may change anything.
for my $page (grep { m{/reference/} } @pages)
{
	new_example_database();
	run_page($page);
}
done_testing();

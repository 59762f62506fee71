# One whole life of a table in each service of RestProfiles.pm, from that service's example in docs/catalogs.md.
# Database postgres writes, and database other reads as another engine. SERVICES="glue nessie" runs only those.
use strict;
use warnings;
use PostgreSQL::Test::Cluster;
use PostgreSQL::Test::Utils;
use Test::More;
use Issuer;
use Lake;
use RestCatalog;
use RestProfiles qw(services quirk_of);
use StorePeer qw(start_store store_requests);

my $store = start_store();
my $issuer = Issuer->new;
my %environment = $issuer->environment;
my $node = PostgreSQL::Test::Cluster->new('services');
my %examples = map { /^CREATE SERVER (\w+)/ ? ($1 => $_) : () } slurp_file("$ENV{TESTDIR}/docs/catalogs.md") =~ /^```pgsql\n(.*?)^```$/msg;
my %endpoints = (s3_endpoint => $store, gcs_endpoint => $store, azure_endpoint => "$store/account");
my %secrets = (s3_access_key_id => 'key', s3_secret_access_key => 'secret', catalog_client_id => 'me', catalog_client_secret => 's&cret',
	s3_role_arn => 'arn:aws:iam::1:role/lake', s3_external_id => 'outside', gcs_service_account_key => $issuer->google_key,
	azure_tenant_id => 'tenant', azure_client_id => 'app', azure_client_secret => 's&cret');
my ($service, $peer);

local @ENV{ keys %environment } = values %environment;
$node->init;
$node->append_conf('postgresql.conf', "client_min_messages = warning\nbifang.garbage_grace = 0\n");
$node->start;
$node->safe_psql('postgres', 'CREATE DATABASE other');
$node->safe_psql($_, 'CREATE EXTENSION bifang_fdw') for qw(postgres other);

# The example with the scripted peers in place of all hosts, and with their secrets.
sub example
{
	my $sql = $examples{$service};

	$sql =~ s{,\s*s3_endpoint '[^']*'}{};
	$sql =~ s{https://[^/']+}{$peer->url}ge;
	$sql =~ s{OPTIONS \(\K}{join q{}, map { "$_ '$endpoints{$_}', " } sort keys %endpoints}e;
	$sql =~ s{\b$_ '\K[^']*}{$secrets{$_}} for keys %secrets;
	die "the example names a host that the test does not provide:\n$sql\n" if $sql =~ m{https?://(?!127\.0\.0\.1:)};
	return $sql;
}

sub modes { my (@modes) = @_; return $peer->modes(@modes, example() =~ /s3_role_arn/ ? 'role' : ()); }
sub login { return example() =~ s/\n\n.*//sr; }

# The output, or else errors and warnings. Each service has a schema.
sub run
{
	my ($db, $sql) = @_;
	my (undef, $out, $err) = $node->psql($db, "SET search_path = $service;\n$sql");

	return $err || $out;
}
sub ours { return run('postgres', @_); }
sub theirs { return run('other', @_); }

sub rows { return "SELECT string_agg(r::text, ' ' ORDER BY r) FROM $_[0] r;"; }
sub tables { return join q{ }, map { $_->{name} } @{ $peer->call(GET => 'namespaces/sales/tables')->{identifiers} }; }
sub metadata { return $peer->call(GET => 'namespaces/sales/tables/orders')->{metadata}; }
sub flush { return qq{SELECT FROM bifang.flush('$_[0]');}; }

# So that a list takes two pages.
sub add_tables
{
	$peer->call(POST => 'namespaces/sales/tables', { name => $_, location => "s3://lake/$service/$_", schema => { %{ metadata()->{schemas}[-1] }, 'schema-id' => 0, 'identifier-field-ids' => [] } })
		for qw(a b);
	return modes('pairs');
}

# A table within the limits that the manual gives for the service.
sub create_orders
{
	my $create = "CREATE FOREIGN TABLE orders (id bigint, item text) SERVER $service OPTIONS (namespace 'sales'";

	return "$create); SELECT FROM bifang.set_property('orders', 'format-version', '3');" if quirk_of($service, 'refuse_identifiers');
	return "$create, primary_key 'id', on_conflict 'update'" . ($service eq 'glue' ? q{, table_location 's3://shop-lake/sales/orders'} : q{}) . ');';
}

sub write_rows
{
	my $upsert = quirk_of($service, 'refuse_identifiers') ? q{UPDATE orders SET item = 'salt' WHERE id = 2} : q{INSERT INTO orders VALUES (2, 'salt')};

	is(ours(example() . create_orders()) . tables(), 'orders', "$service: the example's server takes a table");
	is(ours(q{INSERT INTO orders VALUES (1, 'tea'), (2, 'rice'), (3, 'oil');} . flush('orders') . "$upsert; DELETE FROM orders WHERE id = 3;" . flush('orders') . rows('orders')),
		'(1,tea) (2,salt)', "$service: insert, upsert, delete and flush");
	is(ours(q{ALTER FOREIGN TABLE orders ADD tags text[]; INSERT INTO orders VALUES (4, 'milk', '{a}');} . flush('orders') . 'SELECT tags FROM orders WHERE id = 4'),
		'{a}', "$service: a new column");
	return;
}

my $all_rows = '(1,tea,) (2,salt,) (4,milk,{a})';

sub import_tables
{
	add_tables();
	is(theirs(login() . "IMPORT FOREIGN SCHEMA sales FROM SERVER $service INTO $service; SELECT count(*) FROM a, b;" . rows('orders')),
		"0\n$all_rows", "$service: another database imports all pages, and reads the same rows");
	return modes();
}

sub maintain
{
	my $before = @{ metadata()->{snapshots} };
	my $errors = ours(q{SELECT FROM bifang.optimize('orders', rewrite => 'all'); SELECT FROM bifang.expire('orders', '0');
		SELECT FROM bifang.expire('orders', '0'); SELECT FROM bifang.remove_garbage(); SELECT FROM bifang.remove_garbage()});
	my $removals = grep { /^DELETE|^POST \S+delete/ } store_requests();
	my @snapshots = @{ metadata()->{snapshots} };

	is_deeply([ $errors, scalar @snapshots, $snapshots[-1]{summary}{operation}, $removals > 0 ],
		[ q{}, quirk_of($service, 'maintains') ? ($before, 'append', !1) : (1, 'replace', !quirk_of($service, 'one_snapshot')) ],
		"$service: compaction, expiry and removal of files, unless they are the service's");
	is(theirs(rows('orders')) . ours(q{SELECT c FROM bifang.check('orders') c WHERE severity <> 'notice'}), $all_rows, "$service: ... change no row");
	return;
}

# A refusal of the catalog is put right as its hint says.
sub rename_and_drop
{
	my $rename = "SELECT FROM bifang.rename_table('$service', 'sales', '%s', 'sales', '%s');";
	my $drop = "SELECT FROM bifang.drop_table('$service', 'sales', '%s', purge => %s);";
	my $name = quirk_of($service, 'refuse_rename') ? 'orders' : 'sold';
	my $said = ours(sprintf $rename, 'orders', 'sold');
	my $purge = quirk_of($service, 'refuse_plain_drop') ? 'false' : 'true';

	like($said, $name eq 'sold' ? qr/^$/ : quirk_of($service, 'endpoints') ? qr/ERROR: +cannot rename/ : qr/WARNING.*refuses the rename/, "$service: rename");
	$said = $said =~ /WARNING/ ? ours(sprintf $rename, 'sold', 'orders') : q{};
	is($said . tables() . ours(rows('orders')), "a b $name$all_rows", "$service: ... leaves the rows under the name $name");
	$said = ours('DROP FOREIGN TABLE orders;' . sprintf $drop, $name, $purge);
	if (quirk_of($service, 'refuse_plain_drop') || quirk_of($service, 'refuse_purge'))
	{
		like($said, qr/WARNING.*refuses the drop/, "$service: a drop with purge => $purge is refused");
		$said = ours(sprintf $drop, $name, "NOT $purge");
	}
	is($said . tables() . ours('SELECT count(*) FROM bifang.undelivered'), 'a b0', "$service: drop");
	return;
}

# The header x-other makes database other the service's own writer.
sub read_only_life
{
	theirs((login() =~ s/catalog_updatable 'false'/catalog_headers 'x-other: 1'/r)
		. q{CREATE FOREIGN TABLE orders (id bigint, item text) SERVER onelake OPTIONS (namespace 'sales'); INSERT INTO orders VALUES (1, 'tea');} . flush('orders'));
	add_tables();
	is(ours(example() . 'SELECT count(*) FROM fabric.a, fabric.b;' . rows('fabric.orders')), "0\n(1,tea)", "$service: the example imports all pages, and reads");
	store_requests();
	like(ours($_), qr/ERROR: +cannot write to lake table sales.orders/, "$service: refuses $_")
		for q{INSERT INTO fabric.orders VALUES (2, 'rice')}, 'DELETE FROM fabric.orders';
	is(ours(flush('fabric.orders')) . join(q{}, grep { !/^(?:GET|HEAD)/ } store_requests()), q{}, "$service: ... and writes no file");
	return;
}

# Up to release 0.3, the keys signed for the catalog.
sub without_role
{
	my $read = 'SELECT count(*) FROM a';

	$peer->modes('no-role');
	is(theirs($read), 0, "$service: the keys sign for a role that may not even read the configuration");
	$peer->modes('narrow-role');
	like(theirs($read), qr/could not load the table.*The role has no rights/, "$service: ... but not for a role that has fewer rights");
	return modes();
}

is_deeply([ sort keys %examples ], [ sort(services()) ], 'the manual has an example for each service');
for my $name ($ENV{SERVICES} ? split q{ }, $ENV{SERVICES} : services())
{
	($service, $peer) = ($name, RestCatalog->of_service($name, $store));
	modes();
	$node->safe_psql($_, "CREATE SCHEMA $service") for qw(postgres other);
	if (quirk_of($service, 'refuse_writes'))
	{
		read_only_life();
		next;
	}
	write_rows();
	import_tables();
	without_role() if example() =~ /s3_role_arn/;
	store_requests();
	maintain();
	rename_and_drop();
}

done_testing();

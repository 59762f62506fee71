# What real REST catalogs refuse or do their own way, and how a user gets on: names, locations, drops, throttling and messages.
use strict;
use warnings;
use PostgreSQL::Test::Utils;
use Test::More;
use Time::HiRes qw(time);
use Lake;
use Outside;
use RestCatalog;

my $warehouse = PostgreSQL::Test::Utils::tempdir();
my $peer = RestCatalog->new($warehouse);
my $node = start_outside("catalog 'rest', catalog_uri '${\ $peer->url }', catalog_timeout '60'");
my $flush = q{SELECT bifang.flush('t');};

sub tables { return join q{ }, map { $_->{name} } @{ $peer->call(GET => 'namespaces/public/tables')->{identifiers} }; }
sub changes { return scalar grep { !/^GET/ } $peer->requests; }
sub with_options { my ($options, $sql) = @_; return "BEGIN; ALTER SERVER cat OPTIONS ($options); $sql; ROLLBACK"; }

add();
ours($flush);

# ---- a catalog that ignores case ----

my $second = q{CREATE FOREIGN TABLE b (i int) SERVER cat OPTIONS (table 'T')};
$peer->modes('lakekeeper');
like(said($second), qr/public.T is known in this database as public.t\n.*both names.*table 't'/s, 'a second spelling of a name is refused');
theirs(q{CREATE FOREIGN TABLE c (i int) SERVER cat OPTIONS (table 'c')});
my $first = start_script($node, q{BEGIN; CREATE FOREIGN TABLE c (i int) SERVER cat OPTIONS (table 'c'); SET application_name = first;
	DO $$ BEGIN FOR i IN 1 .. 1500 LOOP EXIT WHEN EXISTS (SELECT FROM pg_locks WHERE NOT granted); PERFORM pg_sleep(0.02); END LOOP; END $$; COMMIT});
$node->poll_query_until('postgres', q{SELECT count(*) = 1 FROM pg_stat_activity WHERE application_name = 'first'}) or die 'the first session has not bound';
like(said(q{CREATE FOREIGN TABLE b (i int) SERVER cat OPTIONS (table 'C')}), qr/known in this database as public.c/, '... also while another session binds the first one');
finish_script($first);
$peer->modes;
ours(q{SELECT bifang.drop_table('cat', 'public', 'c'); DROP FOREIGN TABLE c});
ours(qq{$second; SELECT bifang.drop_table('cat', 'public', 'T'); DROP FOREIGN TABLE b});
is(tables(), 't', 'in other catalogs the two names are two tables');

# ---- a refused creation ----

$peer->modes('glue');
like(said('CREATE FOREIGN TABLE g (i int) SERVER cat; INSERT INTO g VALUES (1)'), qr/WARNING.*Location information.*\nHINT.*"table_location"/, 'a refused creation names the option');
ours("ALTER FOREIGN TABLE g OPTIONS (ADD table_location '$warehouse/g')");
is($peer->metadata('g')->{location}, "file://$warehouse/g", '... which ALTER delivers');
is(ours(q{SELECT (bifang.flush('g')).rows}) . theirs(q{CREATE FOREIGN TABLE g (i int) SERVER cat OPTIONS (table 'g'); TABLE g}), '11', '... with the rows that were inserted meanwhile');
said('CREATE FOREIGN TABLE h (i int) SERVER cat');
ours("DROP FOREIGN TABLE h; CREATE FOREIGN TABLE h (i int) SERVER cat OPTIONS (table 'h', table_location '$warehouse/h')");
is($peer->metadata('h')->{location}, "file://$warehouse/h", '... as does a new foreign table');
$peer->modes;
$peer->faults('^POST.*tables$ => refuse 403');
said("CREATE FOREIGN TABLE k (i int) SERVER cat OPTIONS (table_location '$warehouse/k'); INSERT INTO k VALUES (1)");
like(said(q{BEGIN; SELECT bifang.flush('k'); ALTER FOREIGN TABLE k OPTIONS (DROP table_location)}), qr/cannot change the location/, 'files keep a table at its location');
ours('ALTER FOREIGN TABLE k OPTIONS (DROP table_location)');
like($peer->metadata('k')->{location}, qr{/\d+$}, 'without files, the catalog can be left to choose');

$peer->faults(('^POST.*namespaces$ => refuse 500') x 9);
like(said(q{CREATE FOREIGN TABLE u (i int) SERVER cat OPTIONS (namespace 'unsure.eu')}), qr/^(?!.*table_location).*has not confirmed.*create the namespace: HTTP status 500/s,
	'a namespace whose creation fails with 500 is no refusal');
$peer->faults('^POST.*namespaces$ => refuse 403', '^POST.*namespaces$ => refuse 500');
ours(q{SELECT bifang.sync('u')});
is(undelivered(), 0, '... and is asked for again, also below a level that is refused');

$peer->modes('s3tables');
like(said(q{CREATE FOREIGN TABLE n (i int) SERVER cat OPTIONS (namespace 'Sales')}), qr/could not create the namespace.*name isn't valid/, 'a refused namespace keeps its reason');
ours(q{SELECT bifang.rename_table('cat', 'Sales', 'n', 'sales', 'n')});
is(undelivered(), 0, '... and another name is delivered without a warning');

# ---- a refused drop or rename ----

my $managed = q{CREATE FOREIGN TABLE m (i int) SERVER cat OPTIONS (managed 'true')};
like(said("$managed; DROP FOREIGN TABLE m"), qr/refuses the drop.*\nHINT.*purge => true/, 'a catalog that drops only with purge');
like(said($managed), qr/ERROR.*still has the dropped lake table public.m/, '... has no room for a new table of that name');
ours("CREATE ROLE guest; GRANT USAGE ON FOREIGN SERVER cat TO guest; GRANT USAGE ON SCHEMA bifang TO guest");
like(said(q{SET ROLE guest; SELECT bifang.drop_table('cat', 'public', 'm', purge => true)}), qr/ERROR.*(?:owner|permission)/, "... and only the server's owner may purge");
ours(qq{SELECT bifang.drop_table('cat', 'public', 'm', purge => true); $managed});
is(undelivered(), 0, '... with a second bifang.drop_table()');
$peer->modes('polaris');
like(said(q{SELECT bifang.drop_table('cat', 'public', 'h', purge => true)}), qr/refuses the drop.*403.*\nHINT.*without purge/, 'a catalog that refuses purge');
ours(q{SELECT bifang.drop_table('cat', 'public', 'h')});
is(tables() . undelivered(), 'g k m t0', '... drops at the second call');
like(said(q{SELECT bifang.drop_table('cat', 'public', 'h')}), qr/does not exist/, '... and a third one finds no table');
$peer->modes('glue');
like(said('ALTER FOREIGN TABLE m RENAME TO o'), qr/refuses the rename.*\nHINT.*old name/, 'a refused rename');
ours('ALTER FOREIGN TABLE o RENAME TO m');
is(undelivered(), 0, '... is taken back');

# ---- a read-only catalog ----

$peer->modes;
theirs(q{CREATE FOREIGN TABLE r (i int) SERVER cat OPTIONS (table 'r'); INSERT INTO r VALUES (1); SELECT bifang.flush('r')});
ours(q{INSERT INTO k VALUES (2)});
$peer->modes('read-only');
ours(q{CREATE FOREIGN TABLE r (i int) SERVER cat OPTIONS (table 'r', lake_maintenance 'true')});
my @files = glob "$warehouse/*/*/*";
changes();
for my $sql ('INSERT INTO r VALUES (2)', 'UPDATE r SET i = 2', 'TRUNCATE r', 'ALTER FOREIGN TABLE r ADD j int', q{SELECT bifang.optimize('r', rewrite => 'all')},
	q{SELECT bifang.rename_table('cat', 'public', 'r', 'public', 's')}, 'CREATE FOREIGN TABLE s (i int) SERVER cat', 'DELETE FROM t', q{SELECT bifang.flush('k')})
{
	like(said($sql), qr/ERROR: +cannot \w+(?: to)? lake table.*\nDETAIL.*endpoints/, "a catalog without routes for changes refuses $sql");
}
is_deeply([ changes(), glob "$warehouse/*/*/*" ], [ 0, @files ], '... before any request or file');
is(ours(q{SELECT count(*) FROM bifang.check('r') WHERE severity <> 'notice'}), 0, '... which is no damage');
$peer->modes;
is(ours(q{INSERT INTO r VALUES (2); SELECT (bifang.flush('r')).rows}), 1, '... until the catalog has such routes');
like(said(with_options(q{catalog_updatable 'false'}, 'INSERT INTO t VALUES (1)')), qr/cannot write to.*\nDETAIL.*catalog_updatable/, 'catalog_updatable refuses writes too');
ours(q{BEGIN; ALTER SERVER cat OPTIONS (catalog_updatable 'false'); SELECT bifang.drop_table('cat', 'public', 'r'); ALTER SERVER cat OPTIONS (DROP catalog_updatable); COMMIT});
like(tables(), qr/\br\b/, '... and a drop removes the local copy alone');

# ---- throttling ----

for my $fault ('throttle 429 1', 'throttle 503 1')
{
	add();
	$peer->faults('add-snapshot => refuse 403');
	said($flush);
	$peer->faults("add-snapshot => $fault");
	my $began = time;
	ours(q{SELECT bifang.sync('t')});
	cmp_ok(time - $began, '>=', 1, "a commit waits after \"$fault\"");
}
add();
$peer->faults(('add-snapshot => bare 429') x 4, ('GET.*tables/t$ => bare 429') x 4);
ours($flush);
agrees('commits and loads outlast a bare 429', 1);
for my $fault ('throttle 429 100', 'throttle 503 100')
{
	add();
	changes();
	$peer->faults("add-snapshot => $fault");
	like(said($flush) . ' sent ' . changes(), qr/WARNING.*HTTP status \d+.* sent 1$/s, "after \"$fault\", which exceeds catalog_timeout, the commit is left to the worker");
	ours(q{SELECT bifang.sync('t')});
}
$peer->faults('GET.*tables/t$ => throttle 429 50');
like(said(q{SET statement_timeout = '2s'; TABLE t}), qr/statement timeout/, 'the wait can be canceled');
$peer->faults;

# ---- messages ----

for my $case ([ '404 404 page not found', qr/404 page not found\nHINT.*gateway/ ], [ '404 {"message": "no Route matched"}', qr/no Route matched\nHINT.*gateway/ ],
	[ '403 {"Message": "not authorized to perform glue:GetTable"}', qr/403: not authorized to perform glue:GetTable/ ],
	[ '400 {"error": {"message": "Credential vending was requested"}}', qr/HINT.*"catalog_delegation" to 'false'/ ])
{
	$peer->faults("tables/t\$ => answer $case->[0]");
	like(said('TABLE t'), $case->[1], "the answer $case->[0]");
}
$peer->faults('^POST.*tables$ => answer 400 {"error": {"message": "must not contain vended-credentials"}}');
like(said('CREATE FOREIGN TABLE v (i int) SERVER cat'), qr/WARNING.*\nHINT.*"catalog_delegation"/, "a delivery's warning has the hint too");
ours(q{SELECT bifang.sync('v')});

$peer->modes('nessie');
my $position = ours(q{SELECT bifang.position('t')});
add();
is(ours("SET bifang.changes_since = '$position'; SELECT count(*) FROM t"), 10, 'a catalog without history has changes until the next flush');
ours($flush);
like(said("SET bifang.changes_since = '$position'; TABLE t"), qr/catalog shows no history before snapshot/, '... and then says why it has none');

# ---- a table's token ----

$peer->modes('table-token');
add();
ours($flush . q{CREATE FOREIGN TABLE nested (a int[], b int) SERVER cat});
agrees("commits carry the token of the table's config", 1);
add();
$peer->faults('add-snapshot => refuse 419');
like(said($flush), qr/needs the token of its table/, "... and the user's login when that token has expired");
$peer->faults("add-snapshot => answer 403 Bearer of-${\ $peer->metadata('t')->{'table-uuid'} }");
like(said(q{SELECT bifang.sync('t')}), qr/withheld/, '... and no error repeats the token');
ours(q{SELECT bifang.sync('t')});
$peer->modes;

# ---- proxy and headers ----

my $elsewhere = RestCatalog->new($warehouse);
$peer->requests;
ours(with_options("SET catalog_uri '${\ $elsewhere->url }', catalog_proxy '${\ $peer->url }'", 'TABLE t'));
is_deeply([ ($peer->requests)[0], $elsewhere->requests ], ['GET ' . $elsewhere->url . '/v1/config'], 'requests go through catalog_proxy');

# The peer does not log a request that has the header x-other.
my $login = q{ALTER USER MAPPING FOR postgres SERVER cat OPTIONS (catalog_client_id 'me', catalog_client_secret 's&cret'); TABLE t};
ours(with_options(qq{catalog_headers 'a: 1,2, x-other: 1\nb: c'}, $login));
is_deeply([ $peer->requests ], [], "catalog_headers go with each request to the catalog's origin");
ours(with_options(qq{catalog_headers 'x-other: 1', catalog_oauth_uri '${\ $elsewhere->url }/v1/oauth/tokens'}, $login));
is_deeply([ $elsewhere->requests ], ['POST /v1/oauth/tokens'], '... and to no other');
for my $case ([ 'a=b', 'name and a colon' ], [ 'authorization: x', 'cannot be set' ], [ 'a: 1, A: 2', 'twice' ], [ 'a:', 'no value' ], [ 'a: 1\r\nGET /', 'control character' ],
	[ join(',', map { "h$_: 1" } 1 .. 17), 'more than 16' ])
{
	like(said("ALTER SERVER cat OPTIONS (catalog_headers E'$case->[0]')"), qr/"catalog_headers".*$case->[1].*\nHINT/, "catalog_headers: $case->[1]");
}

done_testing();

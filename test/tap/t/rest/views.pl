# The views of other engines: privileges, names, standbys, dumps and dropped servers.
use strict;
use warnings;
use IO::Compress::Gzip 'gzip';
use JSON::PP;
use PostgreSQL::Test::Cluster;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use RestProgram;

need_rest_program();
my $dir = PostgreSQL::Test::Utils::tempdir();
my $node = new_lake('views', options => "warehouse '$dir/lake'", fsync => 'off', wal_level => 'replica', max_wal_senders => 4);

sub sql { my ($query, $database) = @_; return $node->safe_psql($database // 'postgres', $query); }

sql(join q{}, map { "CREATE ROLE $_ LOGIN PASSWORD 'secret';" } qw(engine other reader stranger));
sql('GRANT USAGE ON FOREIGN SERVER lake TO engine, other; GRANT SELECT ON t TO reader; CREATE DATABASE restored; CREATE DATABASE bare');
ask_for_passwords($node);
my $rest = RestProgram->start($node);

sub request { my ($role, $method, $path, $body) = @_; return $rest->request($method, "/v1/lake/$path", login => "$role:secret", body => $body); }
sub ask { my @request = @_; my $answer = request(@request); return join q{ }, $answer->{status}, $answer->{json}{error}{type} // (); }
sub serve { my ($server) = @_; $rest->stop; return $rest = RestProgram->start($server); }
sub listed { my ($role, $ns) = @_; return join q{ }, map { $_->{name} } @{ request($role, GET => "namespaces/$ns/views")->{json}{identifiers} }; }

sub definition
{
	my ($name) = @_;

	return { name => $name, schema => { type => 'struct', fields => [ { id => 0, name => 'id', type => 'long', required => JSON::PP::false } ] },
		'view-version' => { 'version-id' => 1, 'timestamp-ms' => 1, 'schema-id' => 0, summary => {}, 'default-namespace' => [],
			representations => [ { type => 'sql', dialect => 'spark', sql => "SELECT id FROM t -- \x{20ac}" } ] } };
}

sub renaming
{
	my @names = map { /(.*)[.](.*)/x ? { namespace => [$1], name => $2 } : () } @_;

	return { source => $names[0], destination => $names[1] };
}

my $view = 'namespaces/marts/views/v';
my $change = { updates => [ { action => 'set-properties', updates => { comment => 'new' } } ] };
my ($forbidden, $missing, $exists) = ('403 ForbiddenException', '404 NoSuchViewException', '409 AlreadyExistsException');

is(scalar(grep { /view/x } @{ $rest->request(GET => '/v1/config?warehouse=lake', login => 'reader:secret')->{json}{endpoints} }), 8, 'the routes are listed');
is(ask(engine => POST => 'namespaces/marts/views', definition('v')), '404 NoSuchNamespaceException', 'a view needs its namespace');
ask(engine => POST => 'namespaces', { namespace => ['marts'] });
is(ask(engine => POST => 'namespaces/marts/views', definition('v')), 200, 'a view is created');
is(ask(engine => POST => $view, $change), 200, 'and changed');
ok(!-e "$dir/lake/marts/v", 'it has no file');
is(ask(engine => DELETE => 'namespaces/marts'), '409 NamespaceNotEmptyException', 'it keeps its namespace');

# Privileges
my $loaded = request(reader => GET => $view)->{json};
is($loaded->{metadata}{versions}[0]{representations}[0]{sql}, "SELECT id FROM t -- \x{20ac}", "a table's reader gets the text");
is(listed(reader => 'marts') . ask(reader => HEAD => 'namespaces/marts'), 'v204', 'and sees the view and its namespace');
is(ask(stranger => GET => $view), $forbidden, 'a role without any table does not');
is(ask(stranger => GET => "namespaces/$_"), $missing, "$_ is no view for any role") for qw(public/views/t public%1Ft/views/snapshots);
is(ask(reader => POST => 'namespaces/public/views', definition('w')), $forbidden, 'a reader creates no view');
for my $role (qw(reader other))
{
	is(ask($role, @{$_}), $forbidden, "$role may not $_->[0] $_->[1]") for [ POST => $view, $change ], [ DELETE => $view ], [ POST => 'views/rename', renaming(qw(marts.v marts.w)) ];
}

# Names
is(ask(engine => POST => 'namespaces/public/views', definition('t')), $exists, "a view cannot get a table's name");
is(ask(engine => POST => 'views/rename', renaming(qw(marts.v public.t))), $exists, 'nor by a rename');
is(ask(engine => POST => 'namespaces/marts/tables', definition('v')), $exists, "a table cannot get a view's name");
like((outcome($node, $_))[2], qr/marts[.]v\ is\ a\ view.*\nHINT/x, "nor by $_")
  for q{CREATE FOREIGN TABLE v (id int) SERVER lake OPTIONS (namespace 'marts')}, q{SELECT bifang.rename_table('lake', 'public', 't', 'marts', 'v')};

# Registering
gzip(\encode_json($loaded->{metadata}) => "$dir/1.gz.metadata.json");
my @registration = (other => POST => 'namespaces/marts/register-view', { name => 'copy', 'metadata-location' => "file://$dir/1.gz.metadata.json" });
is(ask(@registration), $forbidden, 'registering reads a file');
sql('GRANT pg_read_server_files TO other');
is_deeply(request(@registration)->{json}{metadata}, $loaded->{metadata}, 'a compressed file is registered');
is(ask(other => POST => 'views/rename', renaming(qw(marts.copy public.moved))) . listed(reader => 'public'), '204moved', 'its creator renames the view');
is(ask(other => DELETE => 'namespaces/public/views/moved') . listed(reader => 'public'), '204', 'and drops it');

# A standby and a dump
$node->backup('base');
my $standby = PostgreSQL::Test::Cluster->new('standby');
$standby->init_from_backup($node, 'base', has_streaming => 1);
$standby->start;
serve($standby);
is_deeply(request(reader => GET => $view)->{json}, $loaded, 'a standby serves the view');
is(ask(engine => DELETE => $view), $forbidden, 'and refuses changes');

$node->command_ok([ 'pg_dump', '-f', "$dir/dump.sql", 'postgres' ], 'the database is dumped');
sql(slurp_file("$dir/dump.sql"), 'restored');
serve($node->connstr('restored'));
$standby->stop;
is_deeply(request(reader => GET => $view)->{json}, $loaded, 'a restore has the view');
$rest->stop;

# Dropped servers
my $drop = 'DROP SERVER lake CASCADE; SELECT count(*) FROM bifang.iceberg_view';
is(sql("SELECT FROM bifang.create_table('lake', 'public', 'left', 'id int'); $drop"), 1, 'views stay with the tables that a server leaves behind');
sql(q{CREATE EXTENSION bifang_fdw; CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw;
	SELECT bifang.rest_request('lake', 'createView', '{"namespace": ["public"]}', '} . encode_json(definition('v')) =~ s/[^ -~]//grx . q{')}, 'bare');
is(sql("SELECT count(*) FROM bifang.iceberg_view; $drop", 'bare'), "1\n0", 'and go with a server that leaves none');
$node->stop;
done_testing();

# Copies for staging beside production: what they say of themselves, how they are renewed, and what disaster recovery makes of them.
use strict;
use warnings;
use PostgreSQL::Test::Cluster;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

local $ENV{PGOPTIONS} = '-c bifang.dump_rows=off';

my $dir = PostgreSQL::Test::Utils::tempdir();
mkdir "$dir/lake";
my $node = new_lake('production', init => [ allows_streaming => 1 ], options => "warehouse '$dir/lake'", fsync => 'off',
	'bifang.worker' => 'on', 'bifang.lease_timeout' => 2);
my $write = q{INSERT INTO t (i) VALUES (1); SELECT FROM bifang.flush('t'); SELECT count(*) FROM t};
my $states = 'SELECT state FROM bifang.leases';

sub clone
{
	my ($name) = @_;
	my $clone = PostgreSQL::Test::Cluster->new($name);

	$clone->init_from_backup($node, 'nightly');
	$clone->start;
	return $clone;
}

sub migrate
{
	my ($server, $who) = @_;

	return $server->safe_psql('postgres', "CREATE TABLE n USING bifang AS SELECT '$who' AS who; SELECT FROM bifang.flush('n'); $write");
}

$node->safe_psql('postgres', $write);
$node->safe_psql('template1', 'CREATE DATABASE trial TEMPLATE postgres');
is($node->safe_psql('trial', "$write; $states"), "2\ncopy", 'a copy of a database does not call itself the owner');

$node->command_ok([ qw(pg_dump -Fc -f), "$dir/dump", 'trial' ], 'a dump of the copy');
$node->command_ok([ qw(pg_restore --clean --if-exists -1 -d trial), "$dir/dump" ], 'is restored over it');
is((outcome($node, "\\c trial\n$write; $states"))[1], "3\ncopy", 'and the copy is flushed without adopt()');
is($node->safe_psql('postgres', "SELECT count(*) FROM t; $states"), "1\nheld", 'while production is as it was');

$node->safe_psql('postgres', q{CREATE TYPE mood AS ENUM ('a'); CREATE TABLE moods (m mood) PARTITION BY HASH (m);
	CREATE TABLE moods0 PARTITION OF moods FOR VALUES WITH (MODULUS 2, REMAINDER 0) USING bifang});
$node->command_fails_like([ 'env', 'PGOPTIONS=-c bifang.dump_rows=off', qw(pg_dump -f), "$dir/dump", 'postgres' ], qr/hash[ ]of[ ]an[ ]enum/x,
	'a dump whose restore would misplace rows is refused');
$node->safe_psql('postgres', 'ALTER TABLE moods DETACH PARTITION moods0');

$node->command_ok([ qw(pg_dump -Fc -f), "$dir/dump", 'postgres' ], 'a dump of production');
$node->command_ok([ qw(pg_restore --clean --if-exists -1 -d postgres), "$dir/dump" ], 'is restored over it');
like((outcome($node, $write))[2], qr/ERROR:.*bifang[.]adopt/sx, 'and production does not become a copy');
$node->safe_psql('postgres', 'SELECT bifang.adopt(); DELETE FROM t; INSERT INTO t (i) VALUES (1)');

$node->backup('nightly');
my $staging = clone('staging');
migrate($staging, 'staging');
is($staging->safe_psql('postgres', $states), 'copy', 'a clone has one row for its warehouse');
migrate($node, 'production');
$_->stop for $staging, $node;

my $new = PostgreSQL::Test::Cluster->new('new');
$new->init;
$new->start;
is($new->safe_psql('postgres', qq{BEGIN; CREATE EXTENSION bifang_fdw; CREATE SERVER lake FOREIGN DATA WRAPPER bifang_fdw OPTIONS (warehouse '$dir/lake');
	SELECT FROM bifang.recover('lake'); IMPORT FOREIGN SCHEMA public LIMIT TO (n) FROM SERVER lake INTO public; TABLE n; ROLLBACK}) =~ s/\A\n+//rx, 'production',
	"disaster recovery prefers production's table to the clone's");
$new->stop;

my $restored = clone('restored');
is($restored->safe_psql('postgres', "$write; SELECT bifang.adopt() > 0; $states"), "2\nt\nheld", 'a restored server that wrote before adopt() has one row too');
$restored->stop;
done_testing();

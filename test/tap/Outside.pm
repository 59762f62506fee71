# What the tests of outside catalogs share. Database postgres has table t and its twin. Database other has a mirror of its
# own of the same table, which makes it another engine.
package Outside;
use strict;
use warnings;
use Exporter 'import';
use PostgreSQL::Test::Cluster;
use Test::More;
use Lake;

our @EXPORT = qw(start_outside ours theirs said both add agrees undelivered);

my $node;
my $next = 0;

# Gives both databases the server `cat`, with these options and this user mapping.
sub start_outside
{
	my ($options, $mapping, %settings) = @_;

	if (!$node)
	{
		$node = PostgreSQL::Test::Cluster->new('outside');
		$node->init(allows_streaming => 1);
		$node->append_conf('postgresql.conf', "$_ = '$settings{$_}'\n") for keys %settings;
		$node->append_conf('postgresql.conf', "client_min_messages = warning\nmax_prepared_transactions = 2\n");
		$node->start;
	}
	$node->safe_psql('postgres', "CREATE DATABASE other") if !$node->safe_psql('postgres', "SELECT 1 FROM pg_database WHERE datname = 'other'");
	$node->safe_psql($_, qq{
		DROP EXTENSION IF EXISTS bifang_fdw CASCADE;
		DROP TABLE IF EXISTS twin;
		CREATE EXTENSION bifang_fdw;
		CREATE SERVER cat FOREIGN DATA WRAPPER bifang_fdw OPTIONS ($options);
		CREATE USER MAPPING FOR postgres SERVER cat ${\ ($mapping ? "OPTIONS ($mapping)" : '') };
		CREATE FOREIGN TABLE t (i int, s text) SERVER cat OPTIONS ("table" 't');
		CREATE TABLE twin (i int, s text)}) for qw(postgres other);
	return $node;
}

# These two expect no error and no warning.
sub quietly
{
	my ($db, $sql) = @_;
	my ($rc, $out, $err) = $node->psql($db, $sql);

	die "$sql: $err" if $rc != 0 || $err ne '';
	return $out;
}
sub ours { return quietly('postgres', @_); }
sub theirs { return quietly('other', @_); }

# Errors and warnings.
sub said { return (outcome($node, $_[0]))[2]; }

# The statement, in which %s is the table, for t and its twin.
sub both { return join '', map { sprintf($_[0], $_) . ';' } qw(t twin); }

# Adds ten new rows here. With `them`, the other engine adds and flushes them.
sub add
{
	my ($them) = @_;
	my $sql = sprintf q{INSERT INTO %%s SELECT g, 'row' FROM generate_series(%d, %d) g}, $next + 1, $next + 10;

	$next += 10;
	return ours(both($sql)) if !$them;
	theirs(sprintf($sql, 't') . q{; SELECT bifang.flush('t')});
	return ours(sprintf $sql, 'twin');
}

sub undelivered { return ours('SELECT count(*) FROM bifang.undelivered'); }

# Table and twin are equal. With `delivered`, the other engine has the same rows and nothing waits.
sub agrees
{
	my ($what, $delivered) = @_;
	my $rows = q{SELECT string_agg(i || s, ',' ORDER BY i, s) FROM };
	my ($want, @got) = split /\n/, ours("SELECT 'x' || coalesce(($rows twin), ''); SELECT 'x' || coalesce(($rows t), '');"
		. ($delivered ? q{SELECT count(*) FROM bifang.undelivered; SELECT coalesce(string_agg(c::text, ' '), '0') FROM bifang.check('t') c WHERE severity <> 'notice'} : ''));

	local $Test::Builder::Level = $Test::Builder::Level + 1;
	push @got, 'x' . theirs("$rows t") if $delivered;
	return is_deeply(\@got, [ $want, $delivered ? (0, 0, $want) : () ], $what);
}

1;

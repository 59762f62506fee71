# A server that can mirror its tables, and the comparison of a table with its copy.
package Mirrors;
use strict;
use warnings;
use Exporter 'import';
use PostgreSQL::Test::Cluster;

our @EXPORT_OK = qw(allow_mirrors difference_query new_source source_of contents_query await_following cut_connections accept_all behind_its_back);

# Minor releases without output_plugin_libraries allow every plugin. The caller restarts or starts the server.
sub allow_mirrors
{
	my ($node) = @_;

	$node->append_conf('postgresql.conf', "wal_level = logical\nmax_replication_slots = 10\nmax_wal_senders = 4");
	$node->append_conf('postgresql.conf', q{output_plugin_libraries = 'pgoutput, bifang_fdw'})
		if PostgreSQL::Test::Utils::slurp_file($node->data_dir . '/postgresql.conf') =~ /output_plugin_libraries/;
	return;
}

# Gives "rows|lost|invented". Rows are compared as text, so the columns may differ in type.
sub difference_query
{
	my ($source, $copy) = @_;

	return qq{WITH a AS MATERIALIZED (SELECT x::text FROM $source x), b AS MATERIALIZED (SELECT x::text FROM $copy x)
		SELECT (SELECT count(*) FROM b), (SELECT count(*) FROM (TABLE a EXCEPT ALL TABLE b) d), (SELECT count(*) FROM (TABLE b EXCEPT ALL TABLE a) d)};
}

# A server without the extension. The role `app` owns the schema `shop` there, and is no superuser.
# BIFANG_SOURCE_PREFIX names an installation of another version.
sub new_source
{
	my ($name, %settings) = @_;
	my $node = PostgreSQL::Test::Cluster->new($name, $ENV{BIFANG_SOURCE_PREFIX} ? (install_path => $ENV{BIFANG_SOURCE_PREFIX}) : ());

	$node->init;
	allow_mirrors($node);
	$node->append_conf('postgresql.conf', "log_statement = none\nlog_replication_commands = off\nmax_wal_senders = 10");
	$node->append_conf('postgresql.conf', "$_ = '$settings{$_}'") for keys %settings;
	$node->start;
	$node->safe_psql('postgres', 'CREATE ROLE app LOGIN REPLICATION; GRANT CREATE ON DATABASE postgres TO app; CREATE SCHEMA shop AUTHORIZATION app');
	return $node;
}

# Returns the server that has the schema `shop`, and the first arguments of mirror_schema for its mirrors in the schema `copy`.
sub source_of
{
	my ($lake, $kind, %settings) = @_;

	if ($kind eq 'local')
	{
		$lake->safe_psql('postgres', 'CREATE ROLE app LOGIN; CREATE SCHEMA shop AUTHORIZATION app');
		return ($lake, q{'shop', 'copy', 'lake'});
	}
	my $source = new_source($lake->name . '_source', %settings);

	$lake->safe_psql('postgres', qq{CREATE SERVER app FOREIGN DATA WRAPPER bifang_fdw OPTIONS (format 'postgres', host '@{[ $source->host ]}', port '@{[ $source->port ]}', dbname 'postgres');
		CREATE USER MAPPING FOR CURRENT_USER SERVER app OPTIONS (user 'app')});
	return ($source, q{'shop', 'copy', 'lake', 'app'});
}

# A line for each table of the schema whose name matches: its columns, its number of rows, and a hash of their text.
sub contents_query
{
	my ($schema, $names) = @_;

	return qq{SELECT relname, columns, (xpath('//x/text()', query_to_xml(format('SELECT count(*) || '' '' || coalesce(sum(hashtext(ROW(%s)::text)), 0) AS x FROM %s',
			columns, oid::regclass), false, true, '')))[1]
		FROM pg_class c, LATERAL (SELECT string_agg(quote_ident(attname), ',' ORDER BY attname) AS columns FROM pg_attribute WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped) a
		WHERE relnamespace = to_regnamespace('$schema') AND relkind IN ('r', 'p', 'f') AND NOT relispartition AND relname ~ '^(@{[ $names // '.*' ]})\$' ORDER BY 1};
}

# Waits until every mirror shows the source as it is now. Returns '', or the mirrors that do not.
sub await_following
{
	my ($lake, $source) = @_;
	my $lsn = $source->safe_psql('postgres', 'SELECT pg_current_xact_id(), pg_current_wal_insert_lsn()') =~ s/.*\|//rx;
	my $others = qq{FROM bifang.mirrors WHERE state NOT IN ('dropped', 'left out') AND (state <> 'following' OR applied_lsn < '$lsn')};

	return $lake->poll_query_until('postgres', "SELECT count(*) = 0 $others") ? q{} : $lake->safe_psql('postgres', "SELECT source_name, state, error $others");
}

# A statement that acknowledges every mirror, so that a test can look at the rows of those that refuse queries.
sub accept_all { return 'SELECT FROM (SELECT ftrelid FROM pg_foreign_table JOIN bifang.mirrors ON ftrelid = foreign_table OFFSET 0) m, bifang.acknowledge(ftrelid);'; }

# Wraps statements so that they can write to a mirror, which then differs from its source.
sub behind_its_back
{
	my ($table, $statements) = @_;
	my $swap = qq{UPDATE pg_foreign_table SET ftoptions = array_replace(ftoptions, 'read_only=%s', 'read_only=%s') WHERE ftrelid = '$table'::regclass};

	return join q{;}, 'BEGIN', sprintf($swap, qw(true false)), $statements, sprintf($swap, qw(false true)), 'COMMIT';
}

# Ends the processes that read the source for its mirrors.
sub cut_connections
{
	my ($source) = @_;

	return $source->safe_psql('postgres', q{SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity WHERE backend_type ~ '^bifang mirror' OR application_name ~ '^bifang'});
}

1;

# A server that can mirror its tables, and the comparison of a table with its copy.
package Mirrors;
use strict;
use warnings;
use Exporter 'import';

our @EXPORT_OK = qw(allow_mirrors difference_query);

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

1;

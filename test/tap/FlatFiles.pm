# A table f over a folder of CSV or JSON files, and what psql prints about it.
package FlatFiles;
use strict;
use warnings;
use Exporter 'import';
use File::Path qw(make_path remove_tree);
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;

our @EXPORT_OK = qw(flat_files said add last_file rows create read_as options column_options types has);

my ($node, $dir);
my $n_files = 0;

# Starts the server, and returns it and the folder.
sub flat_files
{
	my ($name) = @_;

	$node = new_lake($name, fsync => 'off', init => [ extra => [qw(-E UTF8 --locale=C)] ], timezone => 'UTC');
	$dir = PostgreSQL::Test::Utils::tempdir() . '/f';
	return ($node, $dir);
}

# The rows, and after them the messages.
sub said { my ($sql) = @_; return join "\n", grep { $_ ne q{} } (outcome($node, $sql))[ 1, 2 ]; }
sub last_file { return sprintf '%s/%03d', $dir, $n_files; }
sub add { my ($text) = @_; $n_files++; return append_to_file(last_file(), $text); }
sub rows { my ($before) = @_; return said(($before // q{}) . 'TABLE f') =~ s/\n/;/grx; }

# Makes the table f over a new folder, and returns the messages.
sub create
{
	my ($files, $columns, @options) = @_;
	my @texts = ref $files ? @{$files} : $files;
	my $options = join ', ', "location '$dir'", (grep { /\A[{[]/x } @texts) ? "format 'json'" : "format 'csv'", @options;

	remove_tree($dir);
	make_path($dir);
	add($_) for @texts;
	return said("SET client_min_messages = warning; DROP FOREIGN TABLE IF EXISTS f; RESET client_min_messages; CREATE FOREIGN TABLE f ($columns) SERVER lake OPTIONS ($options)");
}

sub read_as { my @arguments = @_; create(@arguments); return rows(); }
sub options { my ($table) = @_; return said(q{SELECT array_remove(ftoptions[3:], 'time_zone=' || current_setting('TimeZone')) FROM pg_foreign_table WHERE ftrelid = '} . ($table // 'f') . q{'::regclass}); }
sub column_options { return said(q{SELECT string_agg(attname || ':' || array_to_string(attfdwoptions, ' '), ';' ORDER BY attnum) FROM pg_attribute WHERE attrelid = 'f'::regclass AND NOT attisdropped}); }
sub types { return said(q{SELECT string_agg(format_type(atttypid, atttypmod), ',' ORDER BY attnum) FROM pg_attribute WHERE attrelid = 'f'::regclass AND attnum > 0}); }

sub has
{
	my ($text, $parts, $name) = @_;
	my $pattern = join '.*', map { quotemeta } @{$parts};

	return like($text, qr/$pattern/sx, $name);
}

1;

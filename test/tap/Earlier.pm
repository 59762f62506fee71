# Foreign tables whose meaning changed with release 0.3, and the questions that show which meaning they have.
package Earlier;

use strict;
use warnings;
use Compress::Zlib qw(crc32);
use Exporter 'import';
use File::Copy;
use File::Path qw(make_path);
use PostgreSQL::Test::Utils;

our @EXPORT_OK = qw(make_sources readers readings named_in accept_new_rules $OF_SECOND $OF_THIRD $CONVERTED);

our $OF_SECOND = 'folder=1 pattern=2 stars=1 id= at=00:00:00.678';
our $OF_THIRD = 'folder=3 pattern=1 stars=2 id=7 at=00:00:01';
# No option has the old rules of `pattern` and `records`, so these two tables are named.
our $CONVERTED = 'folder=1 pattern=1 stars=1 id=7 at=00:00:01';

# A segment of Kafka's oldest message format.
sub segment
{
	my @values = @_;
	my $offset = 0;

	return join q{}, map { pack 'q> N N a*', $offset++, 4 + length, crc32($_), $_ } map { pack 'C C l> N/a*', 0, 0, -1, $_ } @values;
}

sub make_sources
{
	my $dir = PostgreSQL::Test::Utils::tempdir();

	make_path("$dir/files/done", "$dir/topic-0");
	for my $name (qw(a.parquet a.parquet.bak _b.parquet done/a.parquet))
	{
		copy("$ENV{BIFANG_TEST_DATA}/parquet/uuid.parquet", "$dir/files/$name") or die "$name: $!\n";
	}
	append_to_file("$dir/topic-0/00000000000000000000.log", segment('{"schema": null, "payload": {"id": 7}}', '{"at": "2024-01-01T00:00:00.678Z"}'));
	return $dir;
}

sub readers
{
	my ($dir, $schema) = @_;
	my $files = q{(file text OPTIONS (meta 'file')) SERVER lake OPTIONS (format 'parquet', location};

	return qq{CREATE SCHEMA $schema;
		CREATE FOREIGN TABLE $schema.folder $files '$dir/files');
		CREATE FOREIGN TABLE $schema.pattern $files '$dir/files/*.parquet');
		CREATE FOREIGN TABLE $schema.stars $files '$dir/**/a.parquet');
		CREATE FOREIGN TABLE $schema.records (id int, at timestamptz(0)) SERVER lake OPTIONS (format 'kafka_log', location '$dir/topic-0', value 'json');};
}

sub readings
{
	my ($node, $database, $schema) = @_;
	my $files = join ', ', map { "(SELECT '$_=' || count(DISTINCT file) FROM $schema.$_)" } qw(folder pattern stars);

	return $node->safe_psql($database, qq{SET TimeZone = 'UTC'; SELECT concat_ws(' ', $files, concat('id=', max(id)), 'at=' || max(at)::time) FROM $schema.records});
}

# A restored table that would read other files refuses until its owner agrees. Returns whether it has refused.
sub accept_new_rules
{
	my ($node, $database, $table) = @_;
	my $refuses = ($node->psql($database, "TABLE $table"))[2] =~ /rules\ of\ release\ 0[.]2.*HINT:.*drop\ its\ option/sx;

	$node->safe_psql($database, "ALTER FOREIGN TABLE $table OPTIONS (DROP compatibility)") if $refuses;
	return $refuses;
}

# The tables that the WARNINGs of an update or a restore name.
sub named_in
{
	my ($messages) = @_;

	return join q{ }, sort $messages =~ /WARNING:\ \ foreign\ table\ (\S+)\ may\ read\ other\ rows/gx;
}

1;

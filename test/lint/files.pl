#!/usr/bin/perl
# A warehouse can be in a store, so its files are reached through store/store.h. Only the code listed here may hand a
# path to the host, to the C library or to PostgreSQL's file functions.
use strict;
use warnings;
use FindBin;
use lib $FindBin::Bin;
use Source;
chdir "$FindBin::Bin/../.." or die "cannot find the sources: $!\n";

except('src/pg/scan/source/records.c: open reaches only local files; use store/store.h'); # a parameter

# Code whose files are always local.
my @local = (
	qw(store/local/ store/test/ io/source.), # the way to the host
	qw(pg/server/host_ pg/server/embedded pg/server/file_mode.c pg/server/remove.c pg/server/syscalls.c), # the host
	qw(log/kafka/ log/ledger/ read/readers/ledger_schema.c pg/table/ledger/log_cache.c pg/maintain/gc/guests.c), # live ledgers
	qw(log/rocketmq/ log/pulsar/entry_log.c read/readers/broker/kafka_start.c pg/scan/source/kafka_dir/ pg/scan/source/rocketmq/), # brokers
	qw(read/value/zone.c pg/scan/source/values.c pg/server/storage/cache_file.c pg/server/storage/page_file.c), # time zones, schemas and the caches
	qw(pg/server/storage/local_cache.c pg/catalog/log/segment_cache.c), # the log's cache
	qw(pg/dml/load/csv.c pg/dml/unload/csv.c), # the file of COPY, which pg/ddl/utility/staging.c has put in the place of a URI
	qw(pg/server/net.c pg/server/threads.c pg/table/owner/node.c rest/program/files.c)); # certificates and the like

# Code that also meets URIs and tells them apart, with its number of calls for local paths. A new call needs a look.
my %mixed = (
	'io/identity.c' => 2, 'log/offload/offload_write.c' => 1, 'pg/catalog/point.c' => 1, 'pg/catalog/tables/tables.c' => 1,
	'pg/admin/update/update_guard.c' => 2, 'lake/maintain/directories.c' => 8, 'pg/maintain/gc/places.c' => 1, 'lake/maintain/offload_file.c' => 1,
	'pg/admin/recovery/adopt.c' => 1, 'pg/rest/load.c' => 2, 'pg/scan/read/splits.c' => 1, 'pg/scan/source/walk.c' => 8,
	'pg/server/error.c' => 1, 'pg/server/files.c' => 1, 'pg/server/storage/calls.c' => 1,
	'store/directory.c' => 4, 'pg/ddl/export/export.c' => 3, 'pg/table/owner/mark.c' => 1, 'lake/maintain/inventory.c' => 2, 'lake/maintain/owner_markers.c' => 1, 'pg/table/owner/witness.c' => 3,
	'lake/maintain/commit_marker.c' => 8, 'scan/kafka_pins.c' => 1, 'pg/scan/source/location.c' => 1,
);

my $of_host = qr/\b(?:h|\w*host(?:\([^()]*\))?)(?:->|\.)(?:open|stat|list|mkdirs|rename|rename_new|unlink|rmdir|sync_dir)/;
my $of_library = qr/(?:l?stat|fstatat|f?open|opendir|mkdir|rename|unlink|rmdir|(?:sym|read)?link|chmod|access|realpath|truncate|glob)(?:at2?)?/;
my $of_server = qr/Allocate(?:File|Dir)|\w*Open(?:Transient)?File\w*|durable_(?:rename|unlink)|fsync_fname\w*|MakePGDirectory|pg_mkdir_p|rmtree/;
my $call = qr/($of_host|(?<![\w>.])(?:$of_library|$of_server|bf_source_(?:open|read_all)))\s*\(/;

for my $file (files(qr/\.[ch]$/, 'src'))
{
	next if grep { index($file, "src/$_") == 0 } @local;
	my ($text, $known) = (code($file), $mixed{ $file =~ s{^src/}{}r });
	my $n = 0;

	while ($text =~ /$call/g)
	{
		my ($name, $line) = ($1, 1 + (substr($text, 0, $-[0]) =~ tr/\n//));

		$n++;
		complain($file, $line, "$name reaches only local files; use store/store.h") if !$known;
	}
	complain($file, 0, "has $n calls that reach only local files, and files.pl knows of $known") if $known && $n != $known;
}
finish();

#!/usr/bin/perl
# A file format is a row of functions in its own folder of src/read/format. Code that scans or plans asks the row what the format can do.
# It does not compare a file's format, does not name a row, and does not call a format's reader.
use strict;
use warnings;
use FindBin;
use lib $FindBin::Bin;
use Source;
chdir "$FindBin::Bin/../.." or die "cannot find the sources: $!\n";

# The two tables that list the rows: that of all formats, and that of the source types over plain files.
my %lists_rows = map { $_ => 1 } qw(src/read/format/formats.c src/pg/scan/source/files/files.c);

# Its hint tells a user who gave a Parquet file as the location of an Iceberg table which format to ask for.
except('src/pg/scan/source/lake/import.c: bifang_has_parquet_magic belongs to one file format');

# It picks a row's own files by the row's usual ending.
except('src/read/format/file_set.c: the name of a file format is compared');

my $arguments = qr/(\((?:[^()]++|(?-1))*+\))/;
my $of_row = qr/(?:\bfile_format|\b(?:file|f|set)(?:->|\.)format|\bbf_format_\w+|\b(?:bf_file_format_\w+|bifang_unit_format)\s*$arguments)/;
my $row = qr/$of_row(?!\w|->|\.)/;
my $member = qr/(?:\w+(?:->|\.))*/;

# Each has a pattern, a complaint in which %s is the first match, and whether the two tables may do it.
my @rules = (
	[ qr/\b(BF_ICE_FORMAT_\w+|in_manifests)\b/, '%s tells a file format; ask the format\'s row' ],
	[ qr/\b(bf_format_(?!granule\b)\w+)/, '%s is the row of a file format', 1 ],
	[ qr/\b(bf_(?:exec_)?(?:parquet|avro|flat|orc)_\w+|bf_footer_(?:open|peek)|bf_keep_row_groups|bifang_has_parquet_magic|Bf(?:Parquet|Flat)File)\b/, '%s belongs to one file format' ],
	[ qr/$row\s*[!=]=(?!\s*NULL\b)|[!=]=\s*&?$member$row/, 'file formats are compared' ],
	[ qr/\w*(?:cmp|strstr|same|equal)\w*\s*\([^;]*?(?:$of_row|\btype)(?:->|\.)(?:name\b|extensions\s*\[\s*\d)/, 'the name of a file format is compared' ]);

my @scanning = (files(qr/\.[ch]$/, qw(src/pg/scan src/pg/query src/manifest src/scan src/lake/moved_rows)), grep { $_ ne 'src/read/format/formats.c' } glob 'src/read/format/*.c');
my %scans = map { $_ => 1 } @scanning;

for my $file (@scanning, grep { !$scans{$_} } files(qr/\.[ch]$/, 'src/pg'))
{
	my $text = code($file);

	# A local variable `format` is a row in a file that declares one so.
	$text =~ s/(?<![\w.>])format\b/file_format/g if $text =~ /\bBfFileFormat \*format\b/;

	for my $rule (@rules)
	{
		my ($pattern, $complaint, $tables_may) = @$rule;

		# The other folders write Parquet, but name no row.
		next if $tables_may ? $lists_rows{$file} : !$scans{$file};
		while ($text =~ /$pattern/g)
		{
			my ($at, $name) = ($-[0], $1);

			complain($file, 1 + (substr($text, 0, $at) =~ tr/\n//), $complaint =~ s/%s/$name/r);
		}
	}
}
finish();

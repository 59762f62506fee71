#!/usr/bin/perl
# Each folder of src/pg has an interface, which its README.md lists under "Public headers".
#
# - Other folders include only those headers, and a public header includes only public ones.
# - A listed header exists and is needed outside its folder.
# - Under "Tests", the README names tests that exist.
# - Every pair of folders that Layers.pm allows is in use.
# - No two headers declare one type name for different things.
use strict;
use warnings;
use FindBin;
use lib $FindBin::Bin;
use Source;
use Layers;
chdir "$FindBin::Bin/../.." or die "cannot find the sources: $!\n";

my $readme_lines_max = 150;

my @sources = files(qr/\.[ch]$/, 'src/pg');
my %public;

sub section
{
	my ($readme, $title) = @_;
	my ($text) = source($readme) =~ /^## \Q$title\E\n(.*?)(?=^## |\z)/ms;

	complain($readme, 0, "has no section \"$title\"") if !defined $text;
	return $text // '';
}

# The headers in the first column of the table under "Public headers".
sub read_public_headers
{
	my ($folder, $readme) = @_;
	my @listed = map { /`([\w\/]+\.h)`/g } section($readme, 'Public headers') =~ /^\|([^|\n]*)\|/mg;

	for my $header (@listed)
	{
		$public{"src/pg/$folder/$header"} = $readme;
		complain($readme, 0, "lists $header, which does not exist") if !-e "src/pg/$folder/$header";
	}
	return;
}

sub check_tests
{
	my ($readme) = @_;
	my @named = section($readme, 'Tests') =~ m{`((?:test|sql)/[^` ]*)`}g;

	complain($readme, 0, 'names no test') if !@named;
	complain($readme, 0, "names the test $_, which does not exist") for grep { !grep { -e } glob } @named;
	return;
}

sub check_readmes
{
	for my $folder (pg_folders())
	{
		my $readme = "src/pg/$folder/README.md";

		if (!-e $readme)
		{
			complain("src/pg/$folder", 0, 'has no README.md');
			next;
		}
		read_public_headers($folder, $readme);
		check_tests($readme);
		complain($readme, 0, "is longer than $readme_lines_max lines") if (source($readme) =~ tr/\n//) > $readme_lines_max;
	}
	return;
}

sub check_includes
{
	my (%needed, %pair_in_use);

	for my $file (grep { pg_folder($_) } @sources)
	{
		for my $header (map { "src/$_" } without_comments($file) =~ m{^\#include "(pg/\w+/[^"]+)"}mg)
		{
			my ($from, $to) = (pg_folder($file), pg_folder($header));

			next if $from eq $to && !$public{$file};
			$needed{$header} = $pair_in_use{"$from $to"} = 1;
			next if $public{$header};
			complain($file, 0, $from eq $to ? "is public, and includes the private $header" : "$header is not a public header of pg/$to");
		}
	}
	complain($public{$_}, 0, "lists $_, which no other folder needs") for grep { -e && !$needed{$_} } sort keys %public;
	for my $from (pg_folders())
	{
		complain('test/lint/Layers.pm', 0, "pg/$from may use pg/$_, and does not") for grep { !$pair_in_use{"$from $_"} } pg_may_use($from);
	}
	return;
}

# The types that a header declares, as name => text. `typedef struct X X` only names a struct, and has no text.
sub types_of
{
	my ($header) = @_;
	my %types;

	for my $text (map { $_->{text} =~ s/\s+/ /gr } grep { !defined $_->{body} } statements(code($header)))
	{
		my ($tag) = $text =~ /\b(?:struct|union|enum) (\w+) ?\x01/;
		my ($name) = $text !~ /^typedef\b/ ? () : $text =~ /\(/ ? (name_of($text))[0] : $text =~ /(\w+) ?(?:\[.*\] ?)?$/;

		$name = $1 if $text =~ /^typedef [^(]*\( ?\* ?(\w+)/;
		$types{$name} //= $text =~ /^typedef (?:struct|union) $name $name ?$/ ? '' : $text if defined $name;
		$types{$tag} = $text if defined $tag;
		$types{$_} = $text for $text =~ /^typedef [^(]*$/ ? $text =~ /(\w+) ?,/g : ();
	}
	return %types;
}

# Several headers may name one opaque struct, so a struct that source files define counts too.
sub check_type_names
{
	my (%defined_in, %named_in);

	for my $header (files(qr/\.h$/, 'src'))
	{
		my %types = types_of($header);

		push @{ ($types{$_} eq '' ? \%named_in : \%defined_in)->{$_} }, $header for keys %types;
	}
	for my $file (files(qr/\.c$/, 'src'))
	{
		push @{ $defined_in{$_} }, $file for grep { $named_in{$_} || $defined_in{$_} } code($file) =~ /\b(?:struct|union|enum)\s+(Bi?f\w+)\s*\{/g;
	}
	for my $name (sort grep { @{ $defined_in{$_} } > 1 } keys %defined_in)
	{
		my ($first, @others) = @{ $defined_in{$name} };

		complain($_, 0, "$name is another type in $first") for @others;
	}
	return;
}

check_readmes();
check_includes();
check_type_names();
finish();

# What a power failure leaves of the files that forget.c watches.
package Power;

use strict;
use warnings;
use Exporter 'import';
use File::Path qw(remove_tree);
use PostgreSQL::Test::Utils;
use Lake qw(watched_directory);

our @EXPORT = qw(lose_power);

# Name => "f inode" or "d inode".
sub names_in
{
	my ($path) = @_;

	opendir my $d, $path or return;
	return map { $_ => (-d "$path/$_" ? 'd ' : 'f ') . (stat _)[1] } grep { !/^\.\.?$/ } readdir $d;
}

sub bytes_of { return -f $_[0] ? slurp_file($_[0]) : ''; }

# The length, and each sector, as they were synced or as they were written.
sub torn
{
	my ($old, $new, $luck) = @_;
	my $length = length(rand() < $luck ? $new : $old);

	$_ .= "\0" x $length for $old, $new;
	return substr join('', map { substr(rand() < $luck ? $new : $old, $_ * 512, 512) } 0 .. $length / 512), 0, $length;
}

# Makes $to of what is left of the inode, which is at $from if it is still there. All of it is durable then, in the next shadow.
sub restore
{
	my ($dir, $luck, $from, $to, $kind, $inode) = @_;
	my $synced = bytes_of("$dir/shadow/$inode");
	my $left;

	if ($kind eq 'f')
	{
		append_to_file($to, $left = torn($synced, -f $from ? slurp_file($from) : $synced, $luck));
	}
	else
	{
		my %old = reverse $synced =~ /^(. \d+) (.*)$/mg;
		my %new = names_in($from);
		my %all = (%old, %new);

		mkdir $to or die "$to: $!";
		for my $name (sort keys %all)
		{
			my $entry = (rand() < $luck ? $new{$name} : $old{$name}) or next;

			restore($dir, $luck, $entry eq ($new{$name} // '') ? "$from/$name" : "$dir/nowhere", "$to/$name", split / /, $entry);
		}
		%all = names_in($to);
		$left = join '', map { "$all{$_} $_\n" } keys %all;
	}
	append_to_file("$dir/next/" . (stat $to)[1], $left);
	return;
}

# Of a server that is down. $luck is the chance of a name, a removal or a sector that was not synced to be on the disk all the same.
sub lose_power
{
	my ($node, $dir, $luck) = @_;
	my $root = watched_directory($node);

	rename $root, "$dir/before" or die "$root: $!";
	mkdir "$dir/next" or die "$dir/next: $!";
	restore($dir, $luck, "$dir/before", $root, 'd', (stat "$dir/before")[1]);
	remove_tree("$dir/before", "$dir/shadow");
	rename "$dir/next", "$dir/shadow" or die "$dir/next: $!";
	return;
}

1;

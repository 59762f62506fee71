# Splits a psql script into statements and backslash commands, as far as PostgreSQL's regression tests need it.
package Script;

use strict;
use warnings;
use Digest::MD5 qw(md5_hex);
use Exporter 'import';

our @EXPORT_OK = qw(read_file split_script interpolate arguments short_hash);

my $COMMENT = qr{--[^\n]*|(/\*(?:[^/*]++|/(?!\*)|\*(?!/)|(?-1))*+\*/)};
my $QUOTED = qr{[eE]'(?:[^'\\]++|\\.|'')*+'|'[^']*+'|"[^"]*+"|(\$(?:[a-zA-Z_]\w*)?\$).*?\g{-1}}s;
my $VARIABLE = qr{:(?:[a-zA-Z_]\w*|'\w+'|"\w+")};
my $COPY_IN = qr{copy\b[^;]*\bfrom\s+stdin\b}i;

sub read_file
{
	open my $file, '<', $_[0] or die "$_[0]: $!";
	my $text = do { local $/ = undef; <$file> };
	close $file;
	return $text;
}

sub short_hash { substr md5_hex($_[0] =~ s/\s+/ /gr), 0, 6 }

# Takes the rows that follow COPY FROM STDIN. A COPY that is meant to fail at once has none.
sub copy_data
{
	my ($text) = @_;
	my $start = pos $$text;

	return $1 if $$text =~ /\G[^\n]*\n((?:(?!\s*\\?$COPY_IN)[^\n]*\n)*?)\\\.\n/gc;
	pos($$text) = $start;
	return q{};
}

# Takes one statement, as a list of texts and references to variables. Comments are left out.
sub statement_parts
{
	my ($text) = @_;
	my ($parentheses, $blocks, @parts) = (0, 0, q{});

	while (1)
	{
		my $start = pos $$text;

		if ($$text =~ /\G$COMMENT/gc) { $parts[-1] .= q{ }; next }
		if ($$text =~ /\G\\([;:])/gc) { $parts[-1] .= $1; next }
		if ($$text =~ /\G($VARIABLE)/gc) { push @parts, \"$1", q{}; next }
		last if $$text =~ /\G(?=\\|\z)/ || ($parentheses <= 0 && $blocks == 0 && $$text =~ /\G;/gc);

		if ($$text =~ /\G\(/gc) { $parentheses++ }
		elsif ($$text =~ /\G\)/gc) { $parentheses-- }
		elsif ($$text =~ /\Gbegin\s+atomic\b/gci || ($blocks && $$text =~ /\Gcase\b/gci)) { $blocks++ }
		elsif ($blocks && $$text =~ /\Gend\b/gci) { $blocks-- }
		else { $$text =~ /\G(?:$QUOTED|\w[\w\$]*|\s+|::|.)/gcs }
		$parts[-1] .= substr $$text, $start, pos($$text) - $start;
	}
	return \@parts;
}

# Returns the steps of a script. A statement has `parts`, `text`, `id`, `line` and perhaps `data`. A backslash command has
# `command` and `arguments`. A statement that ends with \gset or \gexec has all of these.
sub split_script
{
	my ($text, $name) = @_;
	my ($line, $counted, @steps, %seen) = (1, 0);

	pos($text) = 0;
	while (1)
	{
		my %step;

		1 while $text =~ /\G(?:[\s;]+|$COMMENT)/gc;
		last if pos($text) == length $text;
		$line += substr($text, $counted, pos($text) - $counted) =~ tr/\n//;
		$counted = pos $text;
		if ($text !~ /\G\\/)
		{
			$step{parts} = statement_parts(\$text);
			$step{text} = join q{}, map { ref ? $$_ : $_ } @{ $step{parts} };
			my $id = "$name:" . short_hash($step{text});
			@step{qw(id line)} = ($seen{$id}++ ? "$id.$seen{$id}" : $id, $line);
		}
		if ((!%step || substr($text, pos($text) - 1, 1) ne ';') && $text =~ /\G\\(\w*)[ \t]*([^\n]*)/gc)
		{
			@step{qw(command arguments)} = ($1, $2);
		}
		$step{data} = copy_data(\$text) if ($step{text} // "$step{command} $step{arguments}") =~ /(?:^|;\s*)$COPY_IN/;
		push @steps, \%step;
	}
	return @steps;
}

sub value_of
{
	my ($reference, $variables) = @_;
	my ($quote, $name) = $reference =~ /^:(['"]?)(\w+)/;
	my $value = $variables->{$name} // return $reference;

	return $quote ? $quote . $value =~ s/$quote/$quote$quote/gr . $quote : $value;
}

sub interpolate
{
	my ($parts, $variables) = @_;
	return join q{}, map { ref ? value_of($$_, $variables) : $_ } @$parts;
}

# The words after a backslash command.
sub arguments
{
	my ($text, $variables) = @_;
	return map { /^:/ ? value_of($_, $variables) : /^'(.*)'$/ ? $1 =~ s/''/'/gr : $_ } $text =~ /('(?:[^']|'')*'|\S+)/g;
}

1;

# Regular expressions on vectors against a heap twin: common patterns, random ones, and random bytes as patterns.
# PATTERNS=5000 SEED=7 for more and others.
use strict;
use warnings;
use Test::More;
use Twin;

my $n = $ENV{PATTERNS} // 100;
my $seed = $ENV{SEED} // 1;

# Texts of few letters let a pattern match in several ways.
twin('regexes', <<'END');
SELECT g AS id, nullif((SELECT coalesce(string_agg((ARRAY['a', 'a', 'b', 'b', 'A', '/', '1', 'é', '漢', E'\n', '-', ']'])[abs(hashint4(g * 9 + k)) % (4 + g % 9) + 1], ''), '')
		FROM generate_series(1, g % 8) k), 'bbb') AS t,
	(ARRAY['http://', 'https://www.', 'https://', 'ftp://', NULL])[g % 5 + 1] || (ARRAY['www.', 'Bücher.example', 'silk.example', ''])[g % 4 + 1]
		|| (ARRAY['/', '', '/a/b?id=' || g % 7 * 11, '/siiilk road'])[g / 20 % 4 + 1] AS url,
	CASE WHEN g % 100 = 0 THEN U&'\0663\FF11\2003' ELSE 'i I 7' END AS foreign_digits,
	chr(g % 127 + 1) || chr(g + 127) || chr(g % 112 + 8192) || chr(g * 41) || chr(g * 52 + 65536) AS scripts
FROM generate_series(1, 1250) g
END

computed('common patterns', q{},
	(map { "url $_" } q{~ 'silk'}, q{~ '^https://.*\.example$'}, q{!~ 'si+lk'}, q{~* 'SILK|road'}, q{!~* '^[F-H]T'}, q{~ '(?i)WWW'}, q{~ 'id=\d{2}$'}, q{SIMILAR TO '%(ü|ö)_her%'}),
	q{regexp_replace(url, '^https?://(?:www\.)?([^/]+)/.*$', '\1')}, q{regexp_replace(url, '^(https?)://(www\.)?([^/]*)', '\3 \\\\ \0 \&\1\\')},
	q{regexp_replace(url, '[0-9]+', 'N', 'g')}, q{regexp_replace(url, 'W*', '-', 'gi')}, q{regexp_replace(url, '\?.*$', '')}, q{substring(url FROM '://([^/]+)')},
	q{substring(url FROM '[^/]+$')}, q{regexp_substr(url, '(s)i+')}, q{(regexp_match(url, '(.*)/(.+)'))[2]}, q{regexp_like(url, 'b.CHER', 'i')},
	q{url COLLATE "C" ~ '\w\s[[:alpha:]]'}, q{regexp_replace(t, 'a?(?:ab)?(b?)', '<\1>')}, q{regexp_replace(t, '(a?)(?:ab)?', '<\1>')});
same('patterns for the server', q{},
	(map { "url $_" } q{~ '\m\w+er\.example'}, q{!~ 'silk\s\y'}, q{~* 'BÜ'}, q{~ '(w)\1'}, q{~ '^f|/$'}, q{~ '\msilk'}, q{~ 'a.{12}$'}, q{~ '***=w.'}, q{~ 'silk('}, q{~ NULL}),
	q{substring(url FROM '(.*?)/')}, q{substring(url FROM '(www)?\.')}, q{regexp_replace(url, '(w)', '\2')}, q{regexp_replace(url, 'w', 'x', 'z')},
	q{regexp_like(url, 'w', 'g')}, q{(regexp_match(url, 'w'))[2]}, q{substring(CASE WHEN id = 1100 THEN repeat('a', 2000) || 'cb' ELSE t END FROM 'a*b$')});

my @collations = ('default', 'C');
if (sql(q{SELECT count(*) FROM pg_collation WHERE collname = 'und-x-icu'}))
{
	push @collations, qw(en-x-icu tr-x-icu blind);
	sql(q{CREATE COLLATION blind (provider = icu, locale = 'und-u-ks-level1', deterministic = false)});
}
same('classes under collations', q{},
	map { (qq{regexp_replace(foreign_digits COLLATE "$_", '\\d|i', '', 'gi')}, qq{foreign_digits COLLATE "$_" ~ '\\D\\s\$'}, qq{t COLLATE "$_" ~ '^\\w+\$'},
		qq{(t || chr(131072 + id % 2 * 786432)) COLLATE "$_" ~ '\\w\$'}) } @collations);
my @deterministic = grep { !/^(tr|blind)/ } @collations;
for my $collation (@deterministic)
{
	computed("the classes of all scripts under $collation", q{},
		map { qq{regexp_replace(scripts COLLATE "$collation", '$_', '<\\&>', 'g')} } qw(\w+ \W \s \S\d [[:alpha:]] [^[:alnum:]\s] [é\d]|\D\w));
}

sub pick { my @choices = @_; return $choices[ rand @choices ]; }

sub sequence
{
	my ($depth) = @_;
	return join q{}, map { piece($depth) } 0 .. rand 3;
}

sub piece
{
	my ($depth) = @_;
	my $atom = $depth > 0 && rand() < 0.35
		? pick('(?:', '(?:', '(') . join('|', map { sequence($depth - 1) } 0 .. rand 1.6) . ')'
		: pick(qw(a a a b b . . / é [ab] [^a] [^/b] [é漢a] \d \W \w [^\s\d] []-] \n));
	return $atom . pick(q{}, q{}, q{}, q{}, qw(* * + ? ?), '{2}', '{1,2}', '{0,2}', '{2,}');
}

srand $seed;
my @random;
for (1 .. $n)
{
	my $pattern = pick(q{}, q{}, '^') . pick(q{}, sequence(1)) . '(' . sequence(1) . ')' . pick(q{}, sequence(1), '(' . sequence(0) . ')') . pick(q{}, q{}, '$');
	my $noise = join q{}, map { pick(split(//, 'aab1,-^$.*+?|()[][]{}\\:d'), 'é') } 0 .. rand 6;
	my $t = 't COLLATE "' . pick(@deterministic) . '"';

	push @random, pick("$t ~ '$pattern'", "$t !~* '$pattern'", "substring($t FROM '$pattern')",
		map { "regexp_replace($t, '$pattern', $_)" } q{'<\1|\&>'}, q{'<\1>', 'g'}, q{'<\2>'}), "regexp_replace(t, '$noise', '<\\&>', 'g')";
}
same("random patterns (seed $seed)", q{}, @random);
cmp_ok(count_computed(@random[ map { 2 * $_ } 0 .. 39 ]), '>=', 20, 'most of them run on vectors');

done_testing();

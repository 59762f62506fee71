# Casts to text, to_char, concatenation, md5 and intervals on vectors against a heap twin, with the edge values of each type.
use strict;
use warnings;
use Test::More;
use Twin;

# The "odd" columns have the values that a batch may not be able to compute, each in a row group of its own.
twin('conversions', <<'END');
SELECT g AS id, nullif(g % 13 - 6, 6)::int2 AS s, nullif(r % 2001 - 1000, 7) AS i, (10::numeric ^ (g % 19))::int8 * (1 - g % 2 * 2) - g % 3 + 1 AS l,
	nullif((r % 4001 - 2000) / 80.0, 1)::numeric(12,3) AS n, nullif(g % 3, 2) = 1 AS b, nullif(md5((g % 900)::text), md5('7'))::uuid AS u,
	CASE g % 5 WHEN 0 THEN (r % 81 - 40) / 2.0::float8 * (1 - g % 2 * 2) WHEN 1 THEN (r % 20001 - 10000) / 1000.0::float8 WHEN 2 THEN 2::float8 ^ (g / 5 % 32 - 13)
		WHEN 3 THEN (sin(r) + 2.1) * 10.0::float8 ^ (g % 9 - 4) END AS d,
	nullif(date '1896-01-01' + r % 70000, '1970-01-01') AS day,
	nullif(timestamp '1999-12-25' + (r % 20000 - 10000) * interval '9 h 7 min' + round(r % 1000000, -(g % 7)) * interval '1 us', '1999-12-25') AS ts,
	(ARRAY['2023-03-26 01:00Z', '2023-10-29 01:00Z', '2011-12-30 10:00Z', '1972-01-07 00:44:30Z', '2021-01-01 12:00Z', '2024-01-31 01:00Z', '1893-03-31 23:00Z',
		NULL]::timestamptz[])[g % 8 + 1] + g / 8 % 3 * interval '-24 h' + (g / 24 - 40) * interval '7.5 min' AS tz,
	'k' || nullif(g % 23, 5) AS few, left(repeat('xä', 70), g % 140) || nullif(r % 10, 3) AS many,
	coalesce(('{-9223372036854775808,9223372036854775807,12345678901234567,2147483647,-2147483648,9007199254740993}'::int8[])[odd], 1) AS odd_l,
	coalesce(('{NaN,Infinity,-Infinity,1e300,-1e-300,1e15,999999999999999.9,0.00009999999}'::float8[])[odd], 1) AS odd_d,
	coalesce(('{0044-03-15 BC,0001-01-01,9999-12-31,10000-01-01,4713-01-01 BC,1799-12-31,0999-06-01,200000-01-01}'::date[])[odd], '2000-01-01') AS odd_day
FROM generate_series(1, 2000) g, abs(hashint4(g)) r, LATERAL (SELECT CASE WHEN g % 125 = 9 THEN g / 125 - 7 END) o (odd)
END

sub each_of
{
	my ($columns, @forms) = @_;
	my @made;
	for my $form (@forms) { push @made, map { $form =~ s/@/$_/gr } @{$columns}; }
	return @made;
}

# Casts.
my @printed = qw(s i l odd_l n b u d d::real day ts tz);
computed('casts to text', q{}, each_of([ @printed, 'n * n', 'n / 7', 'coalesce(n, 0)', 'l::numeric * 0.000000000001', 'round(n, -1)', 'abs(d) * 7e8 + 1 / 3::float8' ], '(@)::text'),
	'i::varchar', 'b::varchar(3)');
computed("times in zone $_", "SET TimeZone = '$_';", 'tz::text', q{to_char(tz, 'YYYY-MM-DD HH24:MI')}, q{to_char(day, 'DD Mon')}) for qw(Europe/Berlin Africa/Monrovia <-0330>03:30);
same("with $_", "SET $_;", each_of([qw(day ts tz d d::real)], '@::text', q{concat(@, 'x')})) for q{DateStyle = 'SQL, DMY'}, 'extra_float_digits = 0';
same('values that the server writes', q{}, each_of([qw(odd_d odd_d::numeric odd_day odd_day::timestamp odd_day::timestamptz)], '@::text'), '(d * 1e3)::real::text',
	q{to_char(odd_day, 'YYYY YY FMYYYY IYYY')}, 'odd_day::timestamp(0)', q{(CASE WHEN id = 9 THEN 'infinity' ELSE ts END)::timestamp(2)::text});
computed('precisions', q{}, (map { ("ts::timestamp($_)", "tz::timestamptz($_)") } 0, 1, 5, 6), 'md5(many)::uuid', 'upper(u::text)::uuid');
same('other UUIDs', q{}, q{('{' || u || '}')::uuid}, q{replace(u::text, '-', '+')::uuid}, q{replace(md5(few), 'a', 'g')::uuid}, 'left(md5(few), 31)::uuid');
computed('assignments to varchar(n)', q{}, 'pg_catalog.varchar(many::varchar, 144, false)');
same('texts that are too long for it', q{}, 'pg_catalog.varchar(many::varchar, 143, false)', q{pg_catalog.varchar((few || '  ')::varchar, 7, false)});
is( sql(q{BEGIN; DECLARE c CURSOR FOR SELECT FROM lake WHERE day::text LIKE '%.%' OR id % 1250 = 0; MOVE 1 c; SET DateStyle = German; MOVE ALL c;
		\echo :ROW_COUNT
		COMMIT}), 750, 'a cursor follows DateStyle from its next batch on');

my @formats = ('YYYY-MM-DD"T"HH24:MI:SS.USZ', 'yyyymmdd', 'IYYY-IW-ID', 'YY Q WW DDD D', 'FMMonth FMDD, FMYYYY', 'Month MONTH month Mon MON mon', 'Day DAY day Dy DY dy FMDay fmdy',
	'HH12:MI AM pm', 'HH FMHH FMHH24 FMMI FMSS', 'SS.MS FMMS FMUS', 'FMYY FMMM FMDDD FMIW FMWW', 'DD"日 YYYY"é1 HH1', 'Dd YYYYYY DDDD "open');
computed('to_char', q{}, map { "to_char(ts, '$_')" } @formats);
same('other formats', q{}, map { "to_char(ts, '$_')" } q{}, q{""}, 'Y,YYY', qw(DDth DDTHH24 SSSS IDDD YYY TMMonth FM FMFMDD FM-DD Mm Am A.M. FXDD), '\\"DD', '"a\\"DD"');

# Concatenation and digests.
computed('concatenation', q{}, 'concat(' . join(', ', @printed) . ')', q{concat_ws('-', } . join(', ', @printed, @printed) . ')', q{concat_ws(few, many, NULL::text, 'x', i)},
	q{concat_ws(', ', b, b, b, b, b, b, b, b, few)}, q{concat_ws('', few)}, q{concat_ws(few, 'a', 'b')}, join(q{ || ':' || }, qw(few i many u s n day)), q{few || 'x' || 'y'}, 'concat(few)');
same('other arguments', q{}, q{concat_ws(',', VARIADIC ARRAY[few, many])}, 'concat(VARIADIC ARRAY[i, s])', 'concat(few::char(5), ts - ts)', q{few::char(5) || 'x'}, 'concat_ws(NULL, few)');
my $key = q{md5(cast(coalesce(cast(i AS text), '_null_') || '-' || coalesce(cast(ts AS text), '_null_') || '-' || coalesce(cast(few AS text), '_null_') AS text))};
computed("md5 with SIMD $_", "SET bifang.simd = $_;", 'md5(many)', 'md5(few)', 'md5(id::text || many)', 'md5(left(few, 0))', $key) for qw(on off);
computed('a text that is needed for more rows later', q{}, q{CASE WHEN id % 2 = 0 THEN upper(id::text) END || CASE WHEN id % 3 = 0 THEN id::text ELSE '' END});

# Intervals.
my $mixed = q{(s * interval '5 mon' + i % 40 * interval '1 day' + i * interval '7 min 0.25 s')};
my @intervals = ('(ts - day)', $mixed, q{make_interval(s, id % 5, s, i, s, i, d / 7)}, q{(d * interval '1.5 s')}, q{(-(tz - timestamptz '2023-10-29') * 2)});
computed('intervals', q{}, each_of(\@intervals, '@', q{@ > interval '1 mon'}, "@ = $mixed", "greatest(@, '1 day')", "@ - $mixed", 'ts + @', 'day - @'));
computed('their fields', q{}, each_of([ @intervals[ 0, 1 ], q{(i * interval '1 day')} ], map { ("extract($_ FROM @)", "date_part('$_', @)") } qw(epoch year month day hour minute second)));
computed("intervals in zone $_", "SET TimeZone = '$_';", "tz + $mixed", "tz - $mixed", q{tz + s % 2 * interval '1 mon'}, 'tz + (tz - tz)', q{tz + CASE WHEN b THEN interval '1 day' ELSE '24 h' END})
	for qw(Europe/Berlin Pacific/Apia);
same('limits of intervals', q{}, each_of([ map { "(odd_l * interval '$_')" } '1 us', '3 us', '1 day', '1 mon' ], '@', 'ts + @', q{@ < '1 day'}, 'extract(hour FROM @)', 'extract(epoch FROM @)'),
	q{odd_d * interval '1 s'}, q{d * interval '1 day'}, q{n * interval '1 mon'}, "$mixed * 0.5", "$mixed / 3", "extract(quarter FROM $mixed)", 'odd_day::timestamp - ts',
	'make_interval(years => (odd_l % 2147483648)::int)', 'make_interval(secs => odd_d)', q{(CASE WHEN id = 9 THEN 'infinity' ELSE ts END) - ts});

# '1 mon', '30 days' and '720 h' are one key.
my $span = q{(CASE id % 3 WHEN 0 THEN s * interval '1 mon' WHEN 1 THEN s * interval '30 days' ELSE s * interval '720 h' + id % 2 * interval '1 us' END)};
for my $case (
	[ 'Vector Aggregate', "SELECT justify_interval(k), n FROM (SELECT $span, sum(id) FROM @ GROUP BY 1) g (k, n) ORDER BY 2" ],
	[ 'Vector Aggregate', "SELECT few, count(DISTINCT $span), min(ts - day) FROM @ GROUP BY 1 ORDER BY 1" ],
	[ 'Vector Aggregate', "SELECT min($span), max($mixed) FROM @" ],
	[ 'Vector Sort', "SELECT id FROM @ ORDER BY $span DESC, ts - day NULLS FIRST, id" ],
	[ 'Vector Window', "SELECT id, rank() OVER (PARTITION BY $span ORDER BY $mixed), ts - lag(ts) OVER (ORDER BY id) > '5 days' FROM @ ORDER BY 1" ])
{
	my ($node, $query) = @{$case};
	my ($ours, $theirs) = each_of([qw(lake heap)], $query);

	like(sql("SET cpu_operator_cost = 0.5; EXPLAIN $ours"), qr/$node/, "intervals as keys: $node");
	is(sql("SET cpu_operator_cost = 0.5; $ours"), sql($theirs), 'they give the rows of the heap');
}

done_testing();

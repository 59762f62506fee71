# Patterns of mirror_schema mean the names at the time of the call, whatever migrations do before the next round.
#   BIFANG_SEED     the seed of the random migrations (default 1)
#   BIFANG_CALLS    how many calls they have (default 25)
use strict;
use warnings;
use IPC::Run;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Mirrors qw(allow_mirrors source_of);
use Peer;

my ($kind, $lake, $arguments, $source, $here, $there);

sub sql { my ($sql) = @_; return said($here, $sql); }
sub app { my ($sql) = @_; return said($there, $sql); }
sub ingest { my ($schema) = @_; return sql("SELECT bifang.ingest_schema('@{[ $schema // 'copy' ]}')"); }
sub call { my ($more, $schema) = @_; return sql('SELECT bifang.mirror_schema(' . ($arguments =~ s/copy/$schema \/\/ 'copy'/erx) . ", $more)"); }
sub tables { my (@names) = @_; return app(join q{;}, map { "CREATE TABLE $_ (id int PRIMARY KEY, pw text); INSERT INTO $_ VALUES (1, 'x')" } @names); }
sub pick { my (@all) = @_; return $all[rand @all]; }

# Each table that is followed, with the columns of its mirror.
sub followed
{
	my ($names, $schema) = @_;

	ingest($schema);
	return sql(qq{SELECT string_agg(substr(source_name, 6) || '(' || coalesce(error, (SELECT string_agg(attname, ' ' ORDER BY attname) FROM pg_attribute WHERE attrelid = foreign_table AND attnum > 0 AND NOT attisdropped)) || ')',
		' ' ORDER BY source_name) FROM bifang.mirrors WHERE target_schema = '@{[ $schema // 'copy' ]}'::regnamespace AND state NOT IN ('dropped', 'left out') AND source_name ~ '^shop.($names)'});
}

sub first_call
{
	tables(qw(a_hidden a_users));
	app('CREATE TABLE a_root (id int PRIMARY KEY, pw text) PARTITION BY LIST (id); CREATE TABLE a_part PARTITION OF a_root FOR VALUES IN (1)');
	call(q{exclude => '{a_hidden, a_users.pw, a_root.pw}'});
	app('ALTER TABLE a_hidden RENAME TO a_shown; ALTER TABLE a_users RENAME pw TO word; ALTER TABLE a_root DETACH PARTITION a_part; ALTER TABLE a_part RENAME pw TO word');
	return is(followed('a_'), 'a_part(id) a_root(id) a_users(id)', "$kind: what is excluded stays out if it is renamed or detached before the first round");
}

sub detached
{
	app(join q{;}, map { "CREATE TABLE $_ (id int PRIMARY KEY, pw text) PARTITION BY LIST (id)" } qw(c_root c_hidden));
	app(join q{;}, map { "CREATE TABLE ${_}1 PARTITION OF $_ FOR VALUES IN (1) PARTITION BY LIST (id); CREATE TABLE ${_}2 PARTITION OF $_ FOR VALUES IN (2)" } qw(c_root c_hidden));
	call(q{exclude => '{c_root.pw, c_hidden}'});
	ingest();
	app('CREATE TABLE c_root3 PARTITION OF c_root FOR VALUES IN (3)');
	call(q{admit => '{}'});
	app('ALTER TABLE c_root DETACH PARTITION c_root1; ALTER TABLE c_root DETACH PARTITION c_root3; ALTER TABLE c_hidden DETACH PARTITION c_hidden1');
	is(followed('c_'), 'c_root(id) c_root1(id) c_root3(id)', "$kind: exclusions go with a partitioned partition, and with one that only a call has seen");
	return if app('SHOW server_version_num') < 140_000;
	app('BEGIN; SELECT FROM c_root');
	my $detaching = IPC::Run::start([ 'psql', '-Xq', $source->connstr('postgres'), '-c', 'ALTER TABLE shop.c_root DETACH PARTITION shop.c_root2 CONCURRENTLY' ]);
	$source->poll_query_until('postgres', 'SELECT bool_or(inhdetachpending) FROM pg_inherits');
	ingest();
	app('COMMIT');
	$detaching->finish;
	return is(followed('c_root2'), 'c_root2(id)', "$kind: and through a DETACH CONCURRENTLY that has to wait");
}

sub attached
{
	app(join q{;}, map { "CREATE TABLE $_ (id int PRIMARY KEY, pw text) PARTITION BY LIST (id); CREATE TABLE ${_}1 (LIKE $_ INCLUDING ALL)" } qw(g_root g_hidden));
	call(q{exclude => '{g_root.pw, g_hidden}'});
	ingest();
	app(join q{;}, map { "ALTER TABLE $_ ATTACH PARTITION ${_}1 FOR VALUES IN (1); INSERT INTO $_ VALUES (1, 'x')" } qw(g_root g_hidden));
	ingest();
	is(sql('TABLE copy.g_root1; TABLE copy.g_hidden1'), q{}, "$kind: the mirror of a table that is attached gets nothing that its root leaves out");
	app(join q{;}, map { "ALTER TABLE $_ DETACH PARTITION ${_}1" } qw(g_root g_hidden));
	return is(followed('g_'), 'g_root(id) g_root1(id)', "$kind: nor when the table is detached again");
}

sub brought_along
{
	my $root = '(id int PRIMARY KEY, pw text) PARTITION BY LIST (id)';

	tables(qw(h_first h_second h_hidden h_plain));
	app(join q{;}, map { "CREATE TABLE h_$_ $root" } qw(old other));
	call(q{exclude => '{h_first.pw, h_second.pw, h_hidden}'});
	ingest();
	app("CREATE TABLE h_new $root; UPDATE h_plain SET id = 2; ALTER TABLE h_old ATTACH PARTITION h_plain FOR VALUES IN (2);" . join q{;},
		map { "ALTER TABLE h_$_->[0] ATTACH PARTITION h_$_->[1] FOR VALUES IN (1)" } [qw(new first)], [qw(old second)], [qw(other hidden)]);
	is(followed('h_'), 'h_new(id) h_old(id pw) h_other(id pw)', "$kind: a new root leaves out the excluded column of a table that is attached");
	return is(join(q{ }, sql(q{SELECT warnings FROM bifang.lag WHERE table_name ~ '^h_' ORDER BY table_name}) =~ /excluded\ values\ of\ table\ "(\w+)/gx), 'h_second h_hidden', "$kind: and a mirror that gets excluded values warns");
}

sub moved
{
	tables(qw(d_away d_first d_second));
	call(q{exclude => '{d_away.pw, d_tmp* IF EXISTS}'});
	ingest();
	app(q{ALTER TABLE d_first RENAME TO d_tmp1; INSERT INTO d_tmp1 VALUES (2, 'y'); ALTER TABLE d_second RENAME TO d_tmp2});
	app(q{RESET ROLE; CREATE SCHEMA away AUTHORIZATION app; SET ROLE app; ALTER TABLE d_away SET SCHEMA away});
	call(q{admit => '{}'});
	app('ALTER TABLE d_tmp2 RENAME TO d_third');
	is(followed('d_'), q{}, "$kind: a table that has had an excluded name stays out");
	is(sql('TABLE copy.d_first'), '1|x', "$kind: its mirror keeps the former rows");
	app('ALTER TABLE d_tmp1 RENAME TO d_first; ALTER TABLE away.d_away RENAME TO d_back; ALTER TABLE away.d_back SET SCHEMA shop');
	return is(followed('d_'), 'd_back(id) d_first(id pw)', "$kind: a table comes back with the exclusions that it had");
}

sub replaced
{
	tables(qw(e_admitted e_secret));
	call(q{exclude => '{e_*.pw}'});
	ingest();
	app(join q{;}, map { "DROP TABLE $_; CREATE TABLE $_ (id int PRIMARY KEY, city text)" } qw(e_admitted e_secret));
	call(q{admit => '{e_admitted.city}'});
	return is(followed('e_'), 'e_admitted(city id) e_secret(id)', "$kind: a new table's column is admitted in the place of an excluded one");
}

sub later_call
{
	tables(qw(b_both b_table b_column b_copied b_dropped b_former b_tmp b_lost));
	app('ALTER TABLE b_former RENAME pw TO tmp_price');
	ingest();
	tables(qw(b_new b_fresh));
	app('ALTER TABLE b_former RENAME tmp_price TO price; ALTER TABLE b_tmp RENAME TO b_sales; ALTER TABLE b_copied ADD nick text');
	call(q{exclude => '{b_both.pw, b_table.pw, b_column.pw, b_copied.pw, b_dropped.pw, b_lost.pw, b_new, b_fresh.pw, *.tmp_* IF EXISTS, b_tmp IF EXISTS}'});
	app(q{ALTER TABLE b_both RENAME pw TO w; ALTER TABLE b_both RENAME TO b_both2; ALTER TABLE b_table RENAME TO b_table2; ALTER TABLE b_column RENAME pw TO w;
		ALTER TABLE b_new RENAME TO b_new2; ALTER TABLE b_fresh RENAME pw TO w; ALTER TABLE b_copied ADD w text; ALTER TABLE b_dropped DROP pw});
	is(followed('b_(both|table|column|new|fresh)'), 'b_both2(id) b_column(id) b_fresh(id) b_table2(id)', "$kind: what is renamed just after its exclusion stays out");
	is(followed('b_(former|sales)'), 'b_former(id price) b_sales(id pw)', "$kind: what has lost the name just before is mirrored on");
	is(followed('b_copied'), 'b_copied(id nick)', "$kind: a column from before the exclusion comes in, and a later one does not");
	like(sql(q{SELECT warnings FROM bifang.lag WHERE table_name = 'b_copied'}), qr/"w"\ stays\ out/x, "$kind: with a warning");
	sql('DROP FOREIGN TABLE copy.b_lost');
	app('ALTER TABLE b_dropped ADD w text; ALTER TABLE b_lost RENAME pw TO w');
	is(followed('b_(dropped|lost)'), 'b_dropped(id) b_lost(id)', "$kind: an exclusion outlives its column, and the mirror");
	app(q{ALTER TABLE b_column ADD nick text DEFAULT 'n'; ALTER TABLE b_fresh RENAME w TO word});
	call(q{admit => '{b_column.nick, b_fresh.word}'});
	ingest();
	is(sql('SELECT c::text, f::text FROM copy.b_column c, copy.b_fresh f'), '(1,n)|(1,x)', "$kind: a column is admitted by a name that no round has seen");
	return app('DROP TABLE ' . app(q{SELECT string_agg(relname, ', ') FROM pg_class WHERE relnamespace = 'shop'::regnamespace AND relkind IN ('r', 'p')}));
}

sub migration
{
	my $table = pick(split /\n/x, app(q{SELECT relname FROM pg_class WHERE relnamespace = 'shop'::regnamespace AND relkind = 'r' ORDER BY 1}));
	my ($column, $other) = map { pick(qw(a b c d)) } 1 .. 2;
	my $free = 't' . int rand 6;

	return pick(("ALTER TABLE $table RENAME $column TO $other") x 3, ("ALTER TABLE $table ADD $column int DEFAULT 1") x 2, "ALTER TABLE $table DROP $column",
		"ALTER TABLE $table RENAME TO $free", "CREATE TABLE $free (id int PRIMARY KEY, $column int)");
}

sub migrate
{
	return app('DO $$BEGIN ' . migration() . '; EXCEPTION WHEN duplicate_column OR undefined_column OR duplicate_table THEN NULL; END$$');
}

# The mirrors in `eager` get a round just before and after each call.
sub at_random
{
	my $history = q{};

	srand($ENV{BIFANG_SEED} // 1);
	app(join q{;}, map { "CREATE TABLE t$_ (id int PRIMARY KEY, a int, b int); INSERT INTO t$_ VALUES (1, 2, 3)" } 0 .. 2);
	call(q{exclude => '{}'}, $_) for qw(copy eager);
	for my $i (1 .. $ENV{BIFANG_CALLS} // 25)
	{
		my $pattern = sub { return pick(qw(* t0 t1 t2 t3 t4 t5)) . q{.} . pick(qw(a b c d)); };
		my $more = sprintf q{exclude => '{%s}', admit => '{%s}'}, join(q{,}, map { "$_ IF EXISTS" } $pattern->(), rand 3 < 1 ? 't' . int rand 6 : ()), pick('*.*', q{*}, $pattern->(), q{});

		ingest($_) for qw(copy eager);
		migrate() for 1 .. 3;
		ingest('eager');
		call($more, $_) for qw(copy eager);
		ingest('eager');
		migrate() for 1 .. 3;
		my ($lazy, $eager) = map { followed('t', $_) } qw(copy eager);

		$history ||= $lazy ne $eager || $lazy !~ /\At/x ? "call $i, $more: $lazy; with rounds: $eager" : q{};
	}
	return is($history, q{}, "$kind: rounds around a call change nothing");
}

sub ended
{
	tables(qw(past hidden));
	call(q{exclude => '{hidden}'}, 'ended');
	ingest('ended');
	app('DROP TABLE past');
	ingest('ended');
	app('ALTER TABLE hidden RENAME TO secret');
	unlike((outcome($lake, q{SELECT bifang.ingest_schema('ended')}))[2], qr/has\ an\ OID/x, "$kind: a rename of an excluded table gives no warning of a restore");
	call(q{exclude => '{hidden,*.pw}'}, 'ended');
	like(sql('SELECT pw FROM ended.past'), qr/\A55000.*keeps\ the\ excluded\ column/x,
		"$kind: the mirror of a dropped table shows no excluded column");
	app('DROP TABLE secret');
	return sql('DROP SCHEMA ended CASCADE');
}

for my $each (qw(local remote))
{
	$kind = $each;
	$lake = new_lake("exclusions_$kind", fsync => 'off', jit => 'off', autovacuum => 'off', log_statement => 'none', wal_writer_delay => '5ms');

	allow_mirrors($lake);
	$lake->restart;
	($source, $arguments) = source_of($lake, $kind, wal_writer_delay => '5ms');
	($here, $there) = map { open_session($_) } $lake, $source;
	sql('SET client_min_messages = error');
	app('SET client_min_messages = error; SET ROLE app; SET search_path = shop');
	$_->() for \&first_call, \&detached, \&attached, \&brought_along, \&moved, \&replaced, \&later_call, \&ended, $kind eq 'local' ? \&at_random : ();
	$_->quit for $here, $there;
	$lake->stop;
}
done_testing();

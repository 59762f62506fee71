# Rows that the source of a mirror removes without a DELETE, partitions that are published as their root, and columns after a lost slot.
use strict;
use warnings;
use IPC::Run;
use PostgreSQL::Test::Utils;
use Test::More;
use Lake;
use Mirrors qw(allow_mirrors source_of contents_query accept_all);
use Peer;

my ($kind, $lake, $source, $arguments, $here, $there);

sub sql { my ($sql) = @_; return said($here, $sql); }
sub app { my ($sql) = @_; return said($there, $sql); }
sub ingest { return sql(q{SELECT bifang.ingest_schema('copy')}); }
sub ids { my ($name) = @_; return sql("SELECT string_agg(id::text, ' ' ORDER BY id) FROM copy.$name"); }
sub accepted_ids { my ($name) = @_; return sql("SELECT FROM bifang.acknowledge('copy.$name')") . ids($name); }
sub warnings_of { my ($name) = @_; return sql("SELECT warnings FROM bifang.lag WHERE table_name = '$name'"); }

# After the statements the table equals its mirror, which took so many rows and changes, unless that number is undef.
sub follows
{
	my ($name, $statements, $rows, $title) = @_;
	my $said = app($statements) . ingest();

	$said =~ s/\A\d+\z//x unless defined $rows;
	return is("$said " . sql(contents_query('copy', $name)), ($rows // q{}) . q{ } . app(contents_query('shop', $name)), "$kind: $title");
}

sub bounds
{
	SKIP:
	{
		skip 'this server has no ICU', 2 if app(q{CREATE COLLATION ci (provider = icu, locale = 'und-u-ks-level2', deterministic = false)}) ne q{};
		for my $table ([ 'of_column', '(land text COLLATE ci, id int) PARTITION BY LIST (land)' ], [ 'of_key', '(land text, id int) PARTITION BY LIST (land COLLATE ci)' ])
		{
			my ($name, $definition) = @{$table};

			app("CREATE TABLE $name $definition; CREATE TABLE ${name}_de PARTITION OF $name FOR VALUES IN ('de'); CREATE TABLE ${name}_fr PARTITION OF $name FOR VALUES IN ('fr');
				INSERT INTO $name VALUES ('de', 1), ('DE', 2), ('fr', 3)");
			ingest();
			follows($name, "DROP TABLE ${name}_de", undef, "a list that ignores case, by the collation $name");
		}
	}
	app(q{CREATE TYPE amount AS (n numeric); CREATE TABLE pairs (a amount, id int) PARTITION BY LIST (a); CREATE TABLE pairs1 PARTITION OF pairs FOR VALUES IN ('(1)');
		CREATE TABLE pairs2 PARTITION OF pairs FOR VALUES IN ('(2)'); INSERT INTO pairs VALUES ('(1)', 1), ('(1.0)', 2), ('(2)', 3)});
	ingest();
	follows('pairs', 'DROP TABLE pairs1', undef, 'a list of records, whose equal values have several texts');
	return if $kind ne 'local';
	sql(q{CREATE TABLE exact (n numeric(4,1), id int) PARTITION BY RANGE (n); CREATE TABLE exact1 PARTITION OF exact FOR VALUES FROM (0) TO (1);
		CREATE TABLE exact2 PARTITION OF exact FOR VALUES FROM (1) TO (2); INSERT INTO exact VALUES (0.9, 1), (1.1, 2); CREATE FOREIGN TABLE rounded (n numeric(4,0), id int) SERVER lake});
	sql(q{SELECT bifang.create_mirror('exact', 'rounded')});
	sql(q{CREATE TABLE whole (id int, n int) PARTITION BY LIST (id); CREATE TABLE whole1 PARTITION OF whole FOR VALUES IN (1); CREATE TABLE whole2 PARTITION OF whole FOR VALUES IN (2);
		INSERT INTO whole VALUES (1, 5), (2, 6); CREATE FOREIGN TABLE cents (id int, n numeric(4,2)) SERVER lake OPTIONS (dropped_partitions 'keep')});
	sql($_) for q{SELECT bifang.create_mirror('whole', 'cents')}, 'DROP TABLE whole1', q{SELECT bifang.ingest('cents')}, 'TRUNCATE whole2';
	is(sql(q{SELECT FROM bifang.ingest('cents'); TABLE cents; DROP FOREIGN TABLE cents}), '1|5.00', 'a copy keeps values that the type of the source cannot read');
	return is(sql(q{DROP TABLE exact1; SELECT FROM bifang.ingest('rounded'); SELECT id FROM rounded; DROP FOREIGN TABLE rounded}), 2, 'a mirror that rounds its values across a bound');
}

# The transaction of an ingest has written rows, which its round cannot read yet.
sub own_transaction
{
	return if $kind ne 'local';
	app(q{CREATE TABLE fleeting (id int PRIMARY KEY); CREATE TABLE days (id int PRIMARY KEY) PARTITION BY LIST (id); CREATE TABLE days1 PARTITION OF days FOR VALUES IN (1)});
	ingest();
	sql(q{SELECT bifang.create_mirror('shop.days', 'of_days', 'lake')});
	sql("ALTER FOREIGN TABLE $_ OPTIONS (ADD dropped_partitions 'keep')") for qw(copy.days of_days);
	sql(q{BEGIN; INSERT INTO shop.fleeting VALUES (1); INSERT INTO shop.days VALUES (1); DROP TABLE shop.fleeting, shop.days1; SELECT bifang.ingest_schema('copy')});
	like(sql(q{SAVEPOINT s; SELECT bifang.ingest('of_days'); ROLLBACK TO s; COMMIT}), qr/\A55006/x, 'a single mirror refuses to keep a partition whose last rows it cannot read');
	ingest();
	is(ids('fleeting') . ids('days') . sql(q{SELECT FROM bifang.ingest('of_days'); TABLE of_days}), '111', 'mirrors get the last rows of what the transaction of an ingest has dropped');
	app('CREATE TABLE days2 PARTITION OF days FOR VALUES IN (2); CREATE TABLE days3 PARTITION OF days FOR VALUES IN (3); ALTER TABLE days ADD v int, ADD w int');
	my $ingest = q{SELECT FROM bifang.ingest_schema('copy'); SELECT FROM bifang.ingest('of_days');};
	is(sql(qq{$ingest BEGIN; INSERT INTO shop.days VALUES (2, 2, 2); ALTER TABLE shop.days DROP w; $ingest ALTER TABLE shop.days ADD w int; COMMIT; $ingest
		SELECT count(v), count(w) FROM copy.days; SELECT count(v), count(w) FROM of_days}), "1|0\n1|0", 'a new column does not get what that transaction has written into a dropped one');
	is(sql(qq{BEGIN; UPDATE shop.days SET w = 2; ALTER TABLE shop.days ADD c int; $ingest ALTER TABLE shop.days DROP w; ALTER TABLE shop.days RENAME c TO w; COMMIT; $ingest
		SELECT count(w) FROM copy.days; SELECT count(w) FROM of_days}), "0\n0", 'also if it takes that name later');
	is(sql(qq{BEGIN; UPDATE shop.days2 SET v = 2; DROP TABLE shop.days3; $ingest COMMIT}), q{}, 'that transaction can drop a partition that it has not written');
	is(sql(qq{BEGIN; ALTER TABLE shop.days RENAME v TO x; $ingest ALTER TABLE shop.days RENAME x TO y; COMMIT; $ingest SELECT max(y) FROM copy.days}), 2, 'a mirror follows what it alters after the ingest');
	sql(q{BEGIN; UPDATE shop.days SET y = 3; ALTER TABLE shop.days SET SCHEMA public; SELECT bifang.ingest_schema('copy'); COMMIT; SELECT bifang.ingest_schema('copy')});
	is(sql('SELECT max(y) FROM copy.days; DROP TABLE public.days'), 3, 'and gets the last rows of a root that leaves the schema');
	ingest();
	return sql('DROP FOREIGN TABLE IF EXISTS copy.fleeting, copy.days, of_days');
}

sub last_changes
{
	app("CREATE TABLE $_ (id int PRIMARY KEY); INSERT INTO $_ VALUES (1), (2)") for qw(emptied filled other);
	app(q{CREATE TABLE k (id int PRIMARY KEY) PARTITION BY RANGE (id); CREATE TABLE k1 PARTITION OF k FOR VALUES FROM (0) TO (10); CREATE TABLE k2 PARTITION OF k DEFAULT;
		INSERT INTO k VALUES (1), (2), (11)});
	ingest();
	sql(q{ALTER FOREIGN TABLE copy.k OPTIONS (dropped_partitions 'keep')});
	app(q{BEGIN; TRUNCATE other, emptied, k1; INSERT INTO emptied VALUES (3); INSERT INTO k VALUES (3); INSERT INTO filled VALUES (3); DROP TABLE emptied, filled, k1; COMMIT});
	follows('other', 'SELECT', undef, 'one TRUNCATE of several tables');
	is(ids('emptied'), '1 2', "$kind: a table that is emptied, filled and dropped keeps a state that it had");
	like(ids('k'), qr/\A55000.*may\ lack\ the\ last\ changes/x, "$kind: a mirror fails if a kept partition may lack its last changes");
	is(accepted_ids('k'), '1 2 11', "$kind: and has a state that the partition had");
	is(ids('filled'), '1 2 3', "$kind: a table that is only dropped gets its last changes");
	is(sql(q{SELECT warnings, problem FROM bifang.lag WHERE table_name = 'filled'}), q{|}, "$kind: without a warning or an alert");
	app('CREATE TABLE filled (id int PRIMARY KEY)');
	ingest();
	return is(ids('filled'), q{}, "$kind: a new table of its name replaces its rows");
}

sub excluded_late
{
	app('CREATE TABLE secret (id int PRIMARY KEY); INSERT INTO secret VALUES (1); CREATE TABLE cards (id int PRIMARY KEY, pin int); INSERT INTO cards VALUES (1, 7)');
	ingest();
	sql("SELECT bifang.mirror_schema($arguments, exclude => '{secret, cards.pin}')");
	app('ALTER TABLE secret RENAME TO known; INSERT INTO known VALUES (2); ALTER TABLE cards RENAME pin TO code');
	ingest();
	is(ids('secret'), '1', "$kind: a table that is renamed just after its exclusion stays out");
	is(sql('TABLE copy.cards'), '1', "$kind: and so does a column");
	app('DROP TABLE known');
	ingest();
	is(ids('secret'), '1', "$kind: also after its drop");
	app('CREATE TABLE tmp_sales (id int PRIMARY KEY); INSERT INTO tmp_sales VALUES (1)');
	ingest();
	app('ALTER TABLE tmp_sales RENAME TO sales; INSERT INTO sales VALUES (2)');
	sql("SELECT bifang.mirror_schema($arguments, exclude => '{tmp_* IF EXISTS}')");
	ingest();
	is(ids('sales'), '1 2', "$kind: a table that loses a name just before that is excluded is mirrored on");
	return sql("SELECT bifang.mirror_schema($arguments, exclude => '{}')");
}

sub detached_partitions
{
	app(q{CREATE TABLE d (id int PRIMARY KEY) PARTITION BY RANGE (id); CREATE TABLE d1 PARTITION OF d FOR VALUES FROM (0) TO (10) PARTITION BY RANGE (id);
		CREATE TABLE d11 PARTITION OF d1 FOR VALUES FROM (0) TO (10); CREATE TABLE d2 PARTITION OF d FOR VALUES FROM (10) TO (20); INSERT INTO d VALUES (1), (11)});
	ingest();
	sql(q{ALTER FOREIGN TABLE copy.d OPTIONS (dropped_partitions 'keep')});
	app('INSERT INTO d VALUES (2); ALTER TABLE d DETACH PARTITION d1; DELETE FROM d1; INSERT INTO d1 VALUES (3)');
	ingest();
	like(accepted_ids('d') . warnings_of('d'), $kind eq 'local' ? qr/\A1\ 2\ 11\D.*leaves\ out\ changes/sx : qr/after\ it\ was\ detached/x, "$kind: changes after a DETACH give a warning, and local ones stay out");
	sql(q{SELECT bifang.forget_warnings('copy.d')});
	return if app('SHOW server_version_num') < 140_000;
	app('CREATE TABLE d3 PARTITION OF d FOR VALUES FROM (20) TO (30)');
	ingest();
	app('ALTER TABLE d DETACH PARTITION d3; INSERT INTO d3 VALUES (23); DROP TABLE d3');
	ingest();
	like(accepted_ids('d') . warnings_of('d'), $kind eq 'local' ? qr/\A1\ 2\ 11\D.*leaves\ out\ changes/sx : qr/after\ it\ was\ detached/x, "$kind: also if the table is dropped by then");
	sql(q{SELECT bifang.forget_warnings('copy.d')});
	app('BEGIN; INSERT INTO d VALUES (12)');
	my $detaching = IPC::Run::start([ 'psql', '-Xq', $source->connstr('postgres'), '-c', 'ALTER TABLE shop.d DETACH PARTITION shop.d2 CONCURRENTLY' ]);
	$source->poll_query_until('postgres', 'SELECT bool_or(inhdetachpending) FROM pg_inherits');
	ingest();
	app('COMMIT');
	$detaching->finish;
	return like(warnings_of('d'), qr/may\ lack\ the\ last\ changes/x, "$kind: a writer that DETACH CONCURRENTLY waits for gives a warning");
}

sub shared_bounds
{
	app(q{CREATE TABLE sh (id int PRIMARY KEY) PARTITION BY RANGE (id); CREATE TABLE sh1 PARTITION OF sh FOR VALUES FROM (0) TO (10);
		CREATE TABLE sh2 PARTITION OF sh FOR VALUES FROM (10) TO (20); INSERT INTO sh VALUES (1), (11)});
	ingest();
	sql(q{ALTER FOREIGN TABLE copy.sh OPTIONS (dropped_partitions 'keep')});
	for ('DROP TABLE sh1', 'TRUNCATE sh2') { app($_); ingest(); }
	is(ids('sh') . warnings_of('sh'), '1', "$kind: a copy beside kept rows gives no warning");
	for ('CREATE TABLE sh0 PARTITION OF sh DEFAULT', 'INSERT INTO sh VALUES (2)', 'TRUNCATE sh0') { app($_); ingest(); }
	return like(warnings_of('sh'), qr/may\ keep\ rows/x, "$kind: unless a partition shares their bounds");
}

sub returning_partitions
{
	for my $table ([ 'ret', 'PRIMARY KEY' ], [ 'bag', q{} ])
	{
		my ($t, $key) = @{$table};

		app("CREATE TABLE $t (id int $key) PARTITION BY RANGE (id); CREATE TABLE ${t}0 PARTITION OF $t DEFAULT; CREATE TABLE ${t}1 PARTITION OF $t FOR VALUES FROM (0) TO (10);
			CREATE TABLE ${t}2 PARTITION OF $t FOR VALUES FROM (10) TO (20); ALTER TABLE ${t}0 REPLICA IDENTITY FULL; INSERT INTO $t VALUES (1), (11), (35), (100)");
		ingest();
		sql("ALTER FOREIGN TABLE copy.$t OPTIONS (dropped_partitions 'keep')");
		for ("DROP TABLE ${t}1", "INSERT INTO $t VALUES (2)", "ALTER TABLE $t DETACH PARTITION ${t}0") { app($_); ingest(); }
		app("CREATE TABLE ${t}3 PARTITION OF $t FOR VALUES FROM (30) TO (40); INSERT INTO $t VALUES (35); TRUNCATE ${t}0; INSERT INTO ${t}0 VALUES (2), (101);
			ALTER TABLE $t ATTACH PARTITION ${t}0 DEFAULT");
		ingest();
		is(accepted_ids($t), '1 2 11 35 101', "$kind, $t: a default partition that comes back replaces only its own rows");
		like(warnings_of($t), qr/may\ keep\ rows/x, "$kind, $t: and warns of the bounds that it shares");
		for ("DELETE FROM $t WHERE id = 2", "ALTER TABLE $t DETACH PARTITION ${t}2", "DELETE FROM ${t}2; ALTER TABLE $t ATTACH PARTITION ${t}2 FOR VALUES FROM (MINVALUE) TO (20)") { app($_); ingest(); }
		is(accepted_ids($t), '1 35 101', "$kind, $t: so does one that comes back with wider bounds");
	}
	return;
}

sub rebuilt_partition
{
	app('CREATE TABLE first_rows (id int) PARTITION BY LIST (id); CREATE TABLE first_rows1 PARTITION OF first_rows FOR VALUES IN (1)');
	ingest();
	sql(q{ALTER FOREIGN TABLE copy.first_rows OPTIONS (dropped_partitions 'keep')});
	app('INSERT INTO first_rows VALUES (1); DROP TABLE first_rows1; CREATE TABLE first_rows2 PARTITION OF first_rows FOR VALUES IN (1, 2); INSERT INTO first_rows VALUES (1), (2)');
	ingest();
	is(accepted_ids('first_rows'), '1 2', "$kind: without a key, a partition can get its first rows and be rebuilt in one round");
	app(q{CREATE TABLE re (id int) PARTITION BY RANGE (id); CREATE TABLE re1 PARTITION OF re FOR VALUES FROM (0) TO (10); INSERT INTO re VALUES (1), (1), (2)});
	ingest();
	sql(q{ALTER FOREIGN TABLE copy.re OPTIONS (dropped_partitions 'keep')});
	app('INSERT INTO re VALUES (3), (4); CREATE TABLE re2 AS SELECT id FROM re WHERE id IN (1, 3); DROP TABLE re1; ALTER TABLE re ATTACH PARTITION re2 FOR VALUES FROM (0) TO (20)');
	ingest();
	is(accepted_ids('re'), '1 1 2 3 4', "$kind: without a key, a new partition does not double the rows that it has taken from a dropped one");
	like(warnings_of('re'), qr/may\ keep\ rows/x, "$kind: and the mirror warns of the shared bounds");
	app('DROP TABLE re2; CREATE TABLE re3 PARTITION OF re FOR VALUES FROM (20) TO (30)');
	ingest();
	sql(q{SELECT bifang.forget_warnings('copy.re')});
	app('CREATE TABLE re4 PARTITION OF re FOR VALUES FROM (0) TO (5); TRUNCATE re3');
	ingest();
	return like(warnings_of('re'), qr/may\ keep\ rows/x, "$kind: also if the partition comes while a copy is due");
}

# The value 'infinity' makes the mirror hold its changes.
sub held_partition
{
	app(q{CREATE TABLE held (id int PRIMARY KEY, day date) PARTITION BY RANGE (id); CREATE TABLE held0 PARTITION OF held DEFAULT;
		CREATE TABLE held1 PARTITION OF held FOR VALUES FROM (0) TO (10); INSERT INTO held VALUES (1)});
	ingest();
	sql(q{ALTER FOREIGN TABLE copy.held OPTIONS (dropped_partitions 'keep')});
	app(q{DELETE FROM held; DROP TABLE held1; INSERT INTO held VALUES (1, NULL), (11, 'infinity')});
	ingest();
	is(sql(q{SELECT count(*) FROM bifang.held_change}) > 0, 1, "$kind: changes are held");
	app('UPDATE held SET day = NULL WHERE id = 11');
	ingest();
	return is(accepted_ids('held'), '1 11', "$kind: an older partition takes over a key of a dropped one meanwhile");
}

sub detached_before_drop
{
	app(qq{CREATE TABLE $_ (id int PRIMARY KEY) PARTITION BY RANGE (id); CREATE TABLE ${_}1 PARTITION OF $_ FOR VALUES FROM (0) TO (10);
		CREATE TABLE ${_}2 PARTITION OF $_ FOR VALUES FROM (10) TO (20); INSERT INTO $_ VALUES (1), (11)}) for qw(back ended);
	ingest();
	sql(q{ALTER FOREIGN TABLE copy.back OPTIONS (dropped_partitions 'keep')});
	app(q{ALTER TABLE back DETACH PARTITION back1; DELETE FROM back1; ALTER TABLE back ATTACH PARTITION back1 FOR VALUES FROM (0) TO (10); INSERT INTO back VALUES (4); DROP TABLE back1;
		INSERT INTO ended VALUES (2); ALTER TABLE ended DETACH PARTITION ended1; DROP TABLE ended; INSERT INTO ended1 VALUES (3); DROP TABLE ended1});
	ingest();
	like(accepted_ids('back') . warnings_of('back'), qr/\A4\ 11|may\ lack\ the\ last\ changes/x, "$kind: a partition that comes back changed has its rows, or gives a warning");
	return like(accepted_ids('ended') . warnings_of('ended'), $kind eq 'local' ? qr/\A1\ 2\ 11\D.*leaves\ out\ changes/sx : qr/after\ it\ was\ detached/x, "$kind: a dropped root does not silently get changes after a DETACH");
}

sub passing_partition
{
	app(q{CREATE TABLE brief (id int PRIMARY KEY) PARTITION BY RANGE (id); CREATE TABLE brief1 PARTITION OF brief FOR VALUES FROM (0) TO (20) PARTITION BY RANGE (id)});
	ingest();
	sql(q{ALTER FOREIGN TABLE copy.brief OPTIONS (dropped_partitions 'keep')});
	app(q{CREATE TABLE stays PARTITION OF brief1 FOR VALUES FROM (0) TO (10); INSERT INTO brief VALUES (1)});
	ingest();
	is(ids('brief') . warnings_of('brief'), '1', 'a new partition gives no warning');
	sql(q{SET synchronous_commit = local; ALTER SYSTEM SET synchronous_standby_names = 'nobody'});
	$lake->reload;
	$lake->safe_psql('postgres', 'CHECKPOINT');
	my $waiting = IPC::Run::start([ 'psql', '-Xq', $lake->connstr('postgres'), '-c',
		'CREATE TABLE shop.waits PARTITION OF shop.brief FOR VALUES FROM (20) TO (30); INSERT INTO shop.brief VALUES (21)' ]);
	$lake->poll_query_until('postgres', q{SELECT count(*) > 0 FROM pg_stat_activity WHERE wait_event = 'SyncRep'});
	ingest();
	sql('ALTER SYSTEM RESET synchronous_standby_names');
	$lake->reload;
	$waiting->finish;
	ingest();
	is(ids('brief') . warnings_of('brief'), '1 21', 'nor does one whose commit waits for a standby');
	app('DELETE FROM brief WHERE id = 21; CREATE TABLE leaves PARTITION OF brief FOR VALUES FROM (30) TO (40); INSERT INTO brief VALUES (31); ALTER TABLE brief DETACH PARTITION leaves');
	ingest();
	like(warnings_of('brief'), qr/came\ and\ went/x, 'one that comes and is detached between two rounds does');
	is(sql(q{SELECT bifang.forget_warnings('copy.brief')}), 1, 'that is the only warning');
	app('ALTER TABLE brief ATTACH PARTITION leaves FOR VALUES FROM (30) TO (40); INSERT INTO brief VALUES (32); ALTER TABLE brief DETACH PARTITION leaves');
	ingest();
	is(sql(q{SELECT bifang.forget_warnings('copy.brief')}), 1, 'so does one that has a mirror of its own');
	app(q{CREATE TABLE goes PARTITION OF brief1 FOR VALUES FROM (10) TO (20); INSERT INTO brief VALUES (2), (11); DROP TABLE goes});
	ingest();
	like(accepted_ids('brief') . warnings_of('brief'), qr/\A1\ 2\D.*came\ and\ went/sx, 'and so does one that is dropped');
	app('CREATE TABLE short (id int PRIMARY KEY) PARTITION BY RANGE (id); CREATE TABLE short1 PARTITION OF short FOR VALUES FROM (0) TO (10); INSERT INTO short VALUES (1), (2)');
	ingest();
	app('CREATE TABLE short2 PARTITION OF short FOR VALUES FROM (10) TO (20); UPDATE short SET id = 12 WHERE id = 2; DROP TABLE short');
	ingest();
	return like(accepted_ids('short') . warnings_of('short'), qr/\A1\D.*came\ and\ went/sx, 'a mirror that does not keep partitions warns of one that goes with its root');
}

# The value 'infinity' keeps the mirror from its copy.
sub dropped_before_copy
{
	app('CREATE TABLE late (id int PRIMARY KEY, day date); INSERT INTO late VALUES (1)');
	ingest();
	app(q{TRUNCATE late; INSERT INTO late VALUES (2, 'infinity')});
	ingest();
	app('DROP TABLE late');
	ingest();
	return is(ids('late'), 1, "$kind: a table that is dropped while its copy is due keeps a state that it had");
}

sub lose_slot
{
	$source->poll_query_until('postgres', 'SELECT NOT bool_or(active) FROM pg_replication_slots');
	return $source->safe_psql('postgres', 'SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots');
}

sub restored_partitions
{
	my $create = q{CREATE TABLE again (id int PRIMARY KEY) PARTITION BY RANGE (id); CREATE TABLE again1 PARTITION OF again FOR VALUES FROM (0) TO (10);
		CREATE TABLE again2 PARTITION OF again FOR VALUES FROM (10) TO (20); INSERT INTO again VALUES (1), (11), (12)};

	app($create);
	ingest();
	sql(q{ALTER FOREIGN TABLE copy.again OPTIONS (dropped_partitions 'keep')});
	lose_slot();
	app("DROP TABLE again; $create; DROP TABLE again1; DELETE FROM again WHERE id = 12");
	ingest();
	return is(accepted_ids('again'), '1 11', "$kind: a partition is kept that goes just after a restore");
}

sub replaced_partitions
{
	app(q{CREATE TABLE anew (id int PRIMARY KEY) PARTITION BY LIST (id); CREATE TABLE anew1 PARTITION OF anew FOR VALUES IN (1, 2); INSERT INTO anew VALUES (1)});
	ingest();
	sql(q{ALTER FOREIGN TABLE copy.anew OPTIONS (dropped_partitions 'keep')});
	lose_slot();
	app('DROP TABLE anew1; CREATE TABLE anew1 PARTITION OF anew FOR VALUES IN (1, 2); INSERT INTO anew VALUES (2)');
	ingest();
	is(accepted_ids('anew'), '1 2', "$kind: a partition is kept if another one takes its bounds while the slot is lost");
	for ('CREATE TABLE anew0 PARTITION OF anew DEFAULT; CREATE TABLE anew3 PARTITION OF anew FOR VALUES IN (3)', 'SELECT') { app($_); ingest(); }
	sql(q{SELECT bifang.forget_warnings('copy.anew')});
	app('INSERT INTO anew VALUES (3); DELETE FROM anew3; DROP TABLE anew3; INSERT INTO anew VALUES (3); DROP TABLE anew0');
	ingest();
	return like(warnings_of('anew'), qr/may\ lack\ the\ last/x, "$kind: a key that passes between two dropped partitions gives a warning");
}

sub later_keys
{
	app("CREATE TABLE $_ (id int, v int) PARTITION BY LIST (id); CREATE TABLE ${_}1 PARTITION OF $_ FOR VALUES IN (1); CREATE TABLE ${_}2 PARTITION OF $_ FOR VALUES IN (2);
		INSERT INTO $_ VALUES (1, 1), (1, 2), (2, 1)") for qw(narrow wide);
	ingest();
	sql("ALTER FOREIGN TABLE copy.$_ OPTIONS (dropped_partitions 'keep')") for qw(narrow wide);
	for ('DROP TABLE narrow1, wide1', 'ALTER TABLE narrow ADD PRIMARY KEY (id); ALTER TABLE wide ADD PRIMARY KEY (id, v)') { app($_); ingest(); }
	is(ids('wide') . warnings_of('wide'), '1 1 2', "$kind: kept rows get a new key");
	app('ALTER TABLE wide ALTER v TYPE numeric USING v / 100.0');
	like(ingest() . warnings_of('wide'), qr/converted\ column\ "v"/x, "$kind: and a new type, with a warning that USING misses them");
	return like(accepted_ids('narrow') . warnings_of('narrow'), qr/\A1\ 2\D.*equal\ keys/sx, "$kind: with a warning if it does not tell them apart");
}

sub renamed_partition_key
{
	app(q{CREATE TABLE called (k int, id int) PARTITION BY LIST (k); CREATE TABLE called1 PARTITION OF called FOR VALUES IN (1);
		CREATE TABLE called2 PARTITION OF called FOR VALUES IN (2); INSERT INTO called VALUES (1, 1), (2, 2)});
	ingest();
	sql(q{ALTER FOREIGN TABLE copy.called OPTIONS (dropped_partitions 'keep')});
	app('DROP TABLE called1');
	ingest();
	lose_slot();
	app('ALTER TABLE called RENAME k TO land; UPDATE called SET id = 3');
	ingest();
	return is(sql('SELECT land, id FROM copy.called ORDER BY 1'), "1|1\n2|3", "$kind: kept rows stay if the partition key is renamed while the slot is lost");
}

sub vague_partitions
{
	app(q{CREATE TABLE vague (id int) PARTITION BY LIST (id); CREATE TABLE vague0 PARTITION OF vague DEFAULT PARTITION BY LIST (id);
		CREATE TABLE vague1 PARTITION OF vague0 FOR VALUES IN (1); CREATE TABLE vague2 PARTITION OF vague0 DEFAULT; INSERT INTO vague VALUES (1), (2)});
	ingest();
	sql(q{ALTER FOREIGN TABLE copy.vague OPTIONS (dropped_partitions 'keep')});
	for ('ALTER TABLE vague0 DETACH PARTITION vague1', 'ALTER TABLE vague0 ATTACH PARTITION vague1 FOR VALUES IN (1)') { app($_); ingest(); }
	is(accepted_ids('vague'), '1 2', "$kind: a partition below a default one comes back without doubling its rows");
	app('DROP TABLE vague1; TRUNCATE vague2');
	ingest();
	return like(warnings_of('vague'), qr/loses\ the\ rows/x, "$kind: a copy warns that it cannot keep such a partition");
}

sub renamed_columns
{
	my $rows = 'SELECT id, holder, a, b FROM copy.r';

	app(q{CREATE TABLE r (id int PRIMARY KEY, gone int, owner text, a text, b text); INSERT INTO r VALUES (1, 0, 'ann', 'a', 'b')});
	ingest();
	app('ALTER TABLE r DROP gone');
	ingest();
	sql('ALTER FOREIGN TABLE copy.r RENAME ' . $_) for 'owner TO holder', 'a TO c', 'b TO a', 'c TO b';
	lose_slot();
	ingest();
	is(sql($rows), '1|ann|b|a', "$kind: columns that the mirror has renamed keep their sources when the slot is lost");
	app(q{CREATE TABLE clash (id int PRIMARY KEY, a text); INSERT INTO clash VALUES (1, 'old')});
	ingest();
	sql('ALTER FOREIGN TABLE copy.clash RENAME a TO b');
	app(q{ALTER TABLE clash ADD b text; UPDATE clash SET b = 'new'});
	ingest();
	is(sql(q{SELECT state FROM bifang.mirrors WHERE source_name = 'shop.clash'}), 'stopped', "$kind: a new column whose name the mirror has taken stops it");
	sql('ALTER FOREIGN TABLE copy.clash RENAME b TO c');
	ingest();
	is(sql('SELECT c, b FROM copy.clash'), 'old|new', "$kind: until the mirror's column has another name");
	app('DROP TABLE clash');
	ingest();
	return if $kind ne 'local';
	sql(q{SELECT bifang.create_mirror('shop.r', 'single', 'lake')});
	sql('ALTER FOREIGN TABLE single RENAME owner TO holder');
	is(sql(q{SELECT FROM bifang.reload_mirror('single'); SELECT holder FROM single}), 'ann', 'and when a single mirror is reloaded');

	my $dump = PostgreSQL::Test::Utils::tempdir() . '/dump';
	system_or_bail('pg_dump', '-Fc', '-f', $dump, '-d', $lake->connstr('postgres'));
	sql('CREATE DATABASE restored');
	system_or_bail('pg_restore', '-d', $lake->connstr('restored'), $dump);
	$lake->safe_psql('restored', "SELECT bifang.adopt(); SELECT bifang.mirror_schema($arguments); SELECT bifang.ingest_schema('copy'); SELECT bifang.ingest('single')");
	return is($lake->safe_psql('restored', "$rows; SELECT holder FROM single"), "1|ann|b|a\nann", 'and after a restore, which gives them other numbers');
}

sub through_root
{
	my $new = sub { my ($table, $k) = @_; return "CREATE TABLE $table$k PARTITION OF $table FOR VALUES IN ($k);"; };

	sql('DROP SCHEMA copy CASCADE');
	app(q{CREATE TABLE e (k int, id int, v text, PRIMARY KEY (k, id)) PARTITION BY LIST (k); CREATE TABLE n (k int, id int, v text) PARTITION BY LIST (k);
		CREATE TABLE h (id int PRIMARY KEY) PARTITION BY HASH (id); CREATE TABLE h0 PARTITION OF h FOR VALUES WITH (MODULUS 2, REMAINDER 0);
		CREATE TABLE lone (id int PRIMARY KEY); INSERT INTO lone VALUES (1); CREATE TABLE bare (id int PRIMARY KEY); INSERT INTO bare VALUES (1);
		CREATE TABLE early (id int PRIMARY KEY); INSERT INTO early VALUES (1);
		CREATE PUBLICATION p FOR TABLE e, n, h, lone, bare, early WITH (publish_via_partition_root, publish = 'insert, update, delete')});
	app($new->($_, 1) . "INSERT INTO $_ SELECT 1, generate_series(1, 100)") for qw(e n);
	sql("SELECT bifang.mirror_schema($arguments, 'p')");
	ingest();
	for my $t (qw(e n))
	{
		follows($t, 'BEGIN;' . $new->($t, 2) . "INSERT INTO $t VALUES (2, 1), (1, 101), (2, 2); DROP TABLE ${t}2; COMMIT", 1, "$t: a short-lived partition leaves no rows");
		follows($t, $new->($t, 3) . "INSERT INTO $t VALUES (3, 1), (1, 102), (3, 2)", 3, "$t: only a new partition is copied");
		follows($t, "INSERT INTO $t VALUES (3, 3), (1, 103); DROP TABLE ${t}3", 1, "$t: a dropped one needs no copy");
		follows($t, "CREATE TABLE ${t}0 PARTITION OF $t DEFAULT; INSERT INTO $t VALUES (7, 1), (8, 1)", 2, "$t: a default partition");
		follows($t, "INSERT INTO $t VALUES (9, 1)", 1, "$t: gets its changes");
		follows($t, $new->($t, 4) . "INSERT INTO $t VALUES (4, 1), (1, 104); DROP TABLE ${t}4; INSERT INTO $t VALUES (4, 2)", 5, "$t: and is copied after a short-lived one");
		follows($t, "DELETE FROM ${t}0 WHERE k = 7;" . $new->($t, 7) . "INSERT INTO $t VALUES (7, 2)", 1, "$t: but not beside a new one") if $t eq 'e';
		follows($t, "INSERT INTO $t VALUES (10, 1); DROP TABLE ${t}0", 0, "$t: and can be dropped");
	}
	follows('e', $new->('e', 5) . q{UPDATE e SET k = 5 WHERE k = 1 AND id < 3; UPDATE e SET k = 1, v = 'back' WHERE k = 5 AND id = 1; DROP TABLE e5}, 3, 'rows that move through a short-lived partition');
	follows('h', q{CREATE TABLE h1 PARTITION OF h FOR VALUES WITH (MODULUS 2, REMAINDER 1); INSERT INTO h SELECT generate_series(1, 9); DROP TABLE h1}, undef, 'a hash partition leads to a copy');
	sql(q{ALTER FOREIGN TABLE copy.e OPTIONS (dropped_partitions 'keep')});
	is(app('DROP TABLE e7;' . $new->('e', 6) . 'INSERT INTO e VALUES (6, 1)') . ingest() . sql(accept_all() . 'SELECT k, id FROM copy.e WHERE k > 1 ORDER BY 1'), "16|1\n7|2", 'a partition is kept beside a new one');
	sql(q{SELECT bifang.forget_warnings('copy.e')});
	app('INSERT INTO e VALUES (6, 2); DROP TABLE e6');
	ingest();
	like(warnings_of('e'), qr/may\ lack\ the\ last\ changes/x, 'its last changes cannot be told from others, which gives a warning');
	app($new->('e', 8) . 'INSERT INTO e VALUES (8, 1); DROP TABLE e8');
	ingest();
	like(warnings_of('e'), qr/came\ and\ went/x, 'and so does a short-lived one');
	app('INSERT INTO lone VALUES (2); DROP TABLE lone; TRUNCATE bare; DROP TABLE bare');
	ingest();
	like(accepted_ids('lone') . warnings_of('lone'), qr/\A1\ 2.*had\ removed/sx, 'the last changes are in doubt if the publication leaves out TRUNCATE');
	is(warnings_of('bare') . ids('bare'), 1, 'a table without other changes keeps a state that it had');
	app(q{TRUNCATE early; INSERT INTO early VALUES (2); DROP TABLE early; ALTER PUBLICATION p SET (publish = 'insert, update, delete, truncate')});
	ingest();
	like(warnings_of('early'), qr/had\ removed/x, 'also if the publication has got TRUNCATE since');
	sql(q{SELECT bifang.forget_warnings('copy.e')});
	app('TRUNCATE e1, n1; DROP TABLE e1; INSERT INTO n VALUES (1, 1); DROP TABLE n');
	ingest();
	like(warnings_of('e'), qr/may\ lack\ the\ last\ changes/x, 'no message tells of the TRUNCATE of a partition, so a kept one gives a warning');
	return like(warnings_of('n'), qr/had\ removed/x, 'and so does a dropped root');
}

for my $each (qw(local remote))
{
	$kind = $each;
	$lake = new_lake("removals_$kind", fsync => 'off', jit => 'off', autovacuum => 'off', log_statement => 'none', wal_writer_delay => '5ms');
	allow_mirrors($lake);
	$lake->restart;
	($source, $arguments) = source_of($lake, $kind, wal_writer_delay => '5ms');
	($here, $there) = map { open_session($_) } $lake, $source;
	sql('SET client_min_messages = error');
	app('SET client_min_messages = error; SET ROLE app; SET search_path = shop');
	app(q{CREATE TABLE hidden (id int PRIMARY KEY); CREATE TABLE users (id int PRIMARY KEY, pw text); INSERT INTO users VALUES (1, 'x')});
	sql("SELECT bifang.mirror_schema($arguments, exclude => '{hidden, users.pw}')");
	app('ALTER TABLE hidden RENAME TO shown; ALTER TABLE users RENAME pw TO word');
	ingest();
	is(sql(q{SELECT to_regclass('copy.shown') IS NULL, u::text FROM copy.users u}), 't|(1)', "$kind: what is excluded stays out if it is renamed before the first round");
	$_->() for \&bounds, \&own_transaction, \&last_changes, \&excluded_late, \&detached_partitions, \&shared_bounds, \&returning_partitions, \&rebuilt_partition, \&held_partition, \&detached_before_drop, \&dropped_before_copy, \&restored_partitions, \&replaced_partitions, \&later_keys, \&renamed_partition_key, \&vague_partitions, \&renamed_columns, $kind eq 'remote' ? \&through_root : \&passing_partition;
	$_->quit for $here, $there;
	$lake->stop;
}
done_testing();

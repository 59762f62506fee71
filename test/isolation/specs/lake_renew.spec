# Who has waited for optimize goes on under a new snapshot, unless a rule has made several queries of the statement.

setup
{
	CREATE SERVER iso FOREIGN DATA WRAPPER bifang_fdw;
	CREATE FOREIGN TABLE t (id int) SERVER iso;
	CREATE TABLE archive (id int);
	CREATE VIEW v AS TABLE t;
	CREATE RULE keep AS ON DELETE TO v DO INSTEAD (INSERT INTO archive VALUES (old.id); DELETE FROM t WHERE id = old.id);
	CREATE TABLE wanted (edition int, id int) PARTITION BY LIST (edition);
	CREATE TABLE wanted1 PARTITION OF wanted FOR VALUES IN (1);
	CREATE TABLE wanted2 PARTITION OF wanted FOR VALUES IN (2);
	CREATE FUNCTION newest() RETURNS int STABLE LANGUAGE sql AS 'SELECT max(edition) FROM wanted';
	INSERT INTO wanted VALUES (1, 1);
	INSERT INTO t VALUES (1);
	SELECT rows FROM bifang.commit('t');
}

teardown
{
	DROP VIEW v;
	DROP FOREIGN TABLE t;
	SELECT bifang.drop_table('iso', 'public', 't', true);
	DROP SERVER iso;
	DROP TABLE archive, wanted;
	DROP FUNCTION newest;
}

session s1
step optimize	{ BEGIN; SELECT rows FROM bifang.optimize('t'); }
step more		{ INSERT INTO t VALUES (2); INSERT INTO wanted VALUES (2, 1), (2, 2); COMMIT; }

session s2
step by_rule	{ DELETE FROM v; }
step pruned		{ DELETE FROM t WHERE id NOT IN (SELECT id FROM wanted WHERE edition = newest()); }
step plain		{ DELETE FROM t WHERE id > newest(); }
step prepare	{ PREPARE cached AS WITH d AS (DELETE FROM t WHERE id = newest() RETURNING id) INSERT INTO archive SELECT -id FROM d; EXECUTE cached; }
step cached		{ EXECUTE cached; }
step unread		{ WITH d AS (UPDATE t SET id = id + 10 * newest() RETURNING id) SELECT newest(); }
step again		{ INSERT INTO t VALUES (1); SELECT rows FROM bifang.commit('t'); }
step both		{ TABLE t UNION ALL TABLE archive ORDER BY id; }

# Under either snapshot no row is lost.
permutation optimize by_rule more both
permutation optimize pruned more both
permutation optimize plain more both
permutation prepare again optimize cached more both
permutation optimize unread more both

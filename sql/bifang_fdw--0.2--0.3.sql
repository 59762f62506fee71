/*
 * sql/bifang_fdw--0.2--0.3.sql: leads to the same objects as bifang_fdw--0.3.sql.
 */

\echo Use "ALTER EXTENSION bifang_fdw UPDATE" to load this file. \quit

SET LOCAL search_path = pg_catalog, pg_temp;

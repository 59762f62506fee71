SELECT n_name, sum(l_extendedprice) s FROM lineitem JOIN supplier ON s_suppkey = l_suppkey JOIN nation ON n_nationkey = s_nationkey GROUP BY n_name ORDER BY s DESC;
SELECT p_brand, count(*) c, sum(l_quantity) q FROM lineitem JOIN part ON p_partkey = l_partkey GROUP BY p_brand ORDER BY q DESC;
SELECT p_type, sum(l_extendedprice * (1 - l_discount)) s FROM lineitem JOIN part ON p_partkey = l_partkey WHERE p_size < 10 AND l_shipdate >= date '1997-01-01' GROUP BY p_type ORDER BY s DESC LIMIT 10;
SELECT r_name, p_mfgr, sum(l_extendedprice) s FROM lineitem JOIN part ON p_partkey = l_partkey JOIN supplier ON s_suppkey = l_suppkey JOIN nation ON n_nationkey = s_nationkey JOIN region ON r_regionkey = n_regionkey GROUP BY r_name, p_mfgr ORDER BY s DESC;
SELECT c_mktsegment, o_orderstatus, count(*) c, avg(o_totalprice) a FROM orders JOIN customer ON c_custkey = o_custkey GROUP BY c_mktsegment, o_orderstatus ORDER BY c DESC;
SELECT extract(year FROM l_shipdate) y, n_name, sum(l_quantity) q FROM lineitem JOIN supplier ON s_suppkey = l_suppkey JOIN nation ON n_nationkey = s_nationkey WHERE n_regionkey = 2 GROUP BY y, n_name ORDER BY y, q;
SELECT p_container, count(DISTINCT l_suppkey) n FROM lineitem JOIN part ON p_partkey = l_partkey WHERE p_brand = 'Brand#23' GROUP BY p_container ORDER BY n DESC;
SELECT s_name, sum(l_extendedprice) s FROM lineitem LEFT JOIN supplier ON s_suppkey = l_suppkey WHERE l_returnflag = 'R' GROUP BY s_name ORDER BY s DESC LIMIT 10;

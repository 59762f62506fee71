SELECT count(*) FROM payments WHERE amount > 1000;
SELECT status::text AS s, count(*) AS n, sum(amount) AS total, min(amount) AS low, max(amount) AS high FROM payments GROUP BY status ORDER BY s;
SELECT CAST(ts AS date) AS d, sum(amount * quantity) AS total, avg(amount) AS mean FROM payments WHERE amount BETWEEN 1 AND 2000 GROUP BY d ORDER BY d;
SELECT quantity, avg(amount / quantity) AS unit FROM payments GROUP BY quantity ORDER BY quantity;
SELECT weight, count(*) AS n, sum(amount * weight) AS total FROM payments GROUP BY weight ORDER BY weight;
SELECT id, amount FROM payments ORDER BY amount DESC, id LIMIT 20;
SELECT round(amount / 250) AS band, count(*) AS n FROM payments WHERE weight < 2.5 GROUP BY band ORDER BY band;
SELECT count(DISTINCT ip) FROM payments;
SELECT count(*), sum(quantity) FROM payments WHERE ip << '10.64.0.0/16';
-- DuckDB: SELECT count(*), sum(quantity) FROM payments WHERE ip LIKE '10.64.%'
SELECT count(*), max(n) FROM (SELECT ip, count(*) AS n FROM payments GROUP BY ip HAVING count(*) > 50) x;
SELECT count(*), sum(p.quantity) FROM payments p JOIN payers u ON u.home_ip = p.ip;
SELECT count(*) FROM payments WHERE ip = '11.7.200.13';
SELECT device::text AS d, count(*) AS n FROM payments GROUP BY device ORDER BY n DESC, device LIMIT 10;
SELECT quantity, count(*) AS n, extract(epoch FROM max(wait)) AS longest FROM payments WHERE wait > interval '10 minutes' GROUP BY quantity ORDER BY quantity;
-- DuckDB: SELECT quantity, count(*) AS n, max(wait) AS longest FROM payments WHERE wait > 600 GROUP BY quantity ORDER BY quantity
SELECT plan::text AS p, count(*) AS n, sum(amount) AS total FROM payments a JOIN payers u ON u.id = a.payer_id WHERE status = 'paid' GROUP BY plan ORDER BY p;
SELECT count(DISTINCT payer_id) FROM payments WHERE status IN ('paid', 'refunded');
SELECT payer_id, count(*) AS n FROM payments WHERE status <> 'open' GROUP BY payer_id ORDER BY n DESC, payer_id LIMIT 10;
SELECT count(DISTINCT (payer_id, quantity)) FROM payments;
SELECT count(*) FROM payments WHERE 'tag 7' = ANY (tags);
SELECT count(*) FROM payments WHERE tags @> ARRAY['tag 1', 'tag 2'] OR articles && ARRAY[17, 18];
SELECT tags[1] AS tag, count(*) AS n FROM payments GROUP BY 1 ORDER BY n DESC, tag LIMIT 10;
SELECT cardinality(articles) AS size, count(*) AS n FROM payments GROUP BY 1 ORDER BY 1;
-- DuckDB: SELECT len(articles) AS size, count(*) AS n FROM payments GROUP BY 1 ORDER BY 1
SELECT article, count(*) AS n FROM payments, unnest(articles) AS t (article) GROUP BY article ORDER BY n DESC, article LIMIT 10;
SELECT count(*), max(n) FROM (SELECT tags, count(*) AS n FROM payments GROUP BY tags) x;
SELECT (string_to_array(path, '/'))[2] AS section, count(*) AS n FROM payments GROUP BY 1 ORDER BY n DESC, section LIMIT 10;
SELECT count(*), max(length(part)) FROM payments, unnest(string_to_array(path, '/')) AS t (part);
SELECT k, count(*) AS n FROM payments, jsonb_object_keys(props) AS t (k) GROUP BY k ORDER BY k;
-- DuckDB: SELECT k, count(*) AS n FROM payments, unnest(json_keys(props)) AS t (k) GROUP BY k ORDER BY k
SELECT piece, count(*) AS n FROM payments, generate_series(1, quantity) AS t (piece) GROUP BY piece ORDER BY piece;
-- DuckDB: SELECT piece, count(*) AS n FROM payments, unnest(generate_series(1, quantity)) AS t (piece) GROUP BY piece ORDER BY piece
SELECT axis, avg(degrees) AS mean FROM payments, LATERAL (VALUES ('lat', lat), ('lon', lon)) AS v (axis, degrees) GROUP BY axis ORDER BY axis;
SELECT count(*), max(length(path)) > 0 FROM (SELECT id, path FROM payments ORDER BY random() LIMIT 100) x;
SELECT count(*) BETWEEN 25000 AND 35000, avg(lat) BETWEEN -5 AND 5 FROM payments WHERE random() < 0.01;
SELECT count(*) FROM payments WHERE 6371 * acos(sin(radians(lat)) * sin(radians(48.1)) + cos(radians(lat)) * cos(radians(48.1)) * cos(radians(lon - 11.6))) < 1500;

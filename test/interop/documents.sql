-- Regular JSON documents. A few thousand of them give a Parquet file member columns of every type, which other engines must ignore.
CREATE OR REPLACE FUNCTION document(i int) RETURNS jsonb LANGUAGE sql AS $$
	SELECT CASE WHEN mod(i, 500) = 0 THEN NULL WHEN mod(i, 500) = 1 THEN '"no object"' ELSE
		jsonb_build_object('id', -i, 'time', 1767225600000 + i, 'user', 'u' || mod(i, 97), 'mobile', mod(i, 3) = 0,
			'order', jsonb_build_object('state', ('{open,paid,lost}'::text[])[mod(i, 3) + 1], 'total', mod(i * 7, 1000), 'price', mod(i, 900) * 0.25),
			'tags', to_jsonb(('{new,sale,gift}'::text[])[:mod(i, 4)]), 'a.b c', mod(i, 5), 'k' || i, i)
		|| ('{"{}", "{\"note\": null}", "{\"note\": 1.50}", "{\"note\": \"Grüße\\n\"}"}'::jsonb[])[mod(i / 2, 4) + 1] END $$;

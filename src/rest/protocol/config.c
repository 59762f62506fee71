/* rest/protocol/config.c: see config.h. */
#include "rest/protocol/config.h"

#include <jansson.h>

#include "rest/protocol/routes.h"
#include "rest/protocol/url.h"

/* Returns NULL if there is no memory. */
static json_t *
list_endpoints(bool has_views)
{
	json_t *list = json_array();
	const BfApiRoute *route;

	for (size_t i = 0; (route = bf_api_route_at(i)) != NULL; i++)
		if (strstr(route->path, "{prefix}") != NULL &&
			(has_views || strstr(route->path, "view") == NULL) &&
			json_array_append_new(list, json_sprintf("%s %s", route->method, route->path)) != 0)
		{
			json_decref(list);
			return NULL;
		}
	return list;
}

static BfStatus
complete(BfArena *a, json_t *config, BfBuffer *out, BfError *err)
{
	const char *warehouse = json_string_value(json_object_get(config, "warehouse"));
	json_t *overrides = json_object_get(config, "overrides");
	const bool has_views = json_is_true(json_object_get(config, "views"));
	const char *prefix;
	size_t size;

	BF_DATA(err, warehouse != NULL && json_is_object(overrides), -1,
			"the server's configuration lacks \"warehouse\" or \"overrides\"");
	BF_TRY(bf_api_prefix_encode(a, warehouse, &prefix, err));
	if (json_object_set_new(overrides, "prefix", json_string(prefix)) != 0 ||
		json_object_set_new(config, "endpoints", list_endpoints(has_views)) != 0)
		BF_FAIL(err, BF_ERR_NOMEM, "out of memory");
	json_object_del(config, "warehouse");
	json_object_del(config, "views");
	size = json_dumpb(config, NULL, 0, JSON_COMPACT);
	BF_TRY(bf_buffer_reserve(out, size, err));
	if (size == 0 || json_dumpb(config, (char *) out->data + out->len, size, JSON_COMPACT) != size)
		BF_FAIL(err, BF_ERR_NOMEM, "out of memory");
	out->len += size;
	return BF_OK;
}

BfStatus
bf_api_config(BfArena *a, BfView from_server, BfBuffer *out, BfError *err)
{
	json_t *config = json_loadb((const char *) from_server.ptr, from_server.len, 0, NULL);
	const BfStatus status = complete(a, config, out, err);

	json_decref(config);
	return status;
}

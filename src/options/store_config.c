/*
 * options/store_config.c: see store_config.h.
 */
#include "options/store_config.h"

#include "base/arena.h"

static BfStatus
describe_text(BfBuffer *text, const char *name, const char *value, BfError *err)
{
	return value != NULL ? bf_buffer_printf(text, err, "%s=%zu:%s\n", name, strlen(value), value)
						 : BF_OK;
}

static BfStatus
describe_number(BfBuffer *text, const char *name, int32_t value, BfError *err)
{
	return value != 0 ? bf_buffer_printf(text, err, "%s=%d\n", name, value) : BF_OK;
}

static const char *
copy_text(BfArena *a, const char *value, bool *has_failed)
{
	const char *copy = value != NULL ? bf_arena_strdup(a, value) : NULL;

	*has_failed |= value != NULL && copy == NULL;
	return copy;
}

static int32_t
copy_number(BfArena *a, int32_t value, bool *has_failed)
{
	(void) a, (void) has_failed;
	return value;
}

#define BY_TYPE(value, what) _Generic((value), const char * : what##_text, default : what##_number)
#define DESCRIBE(value, name) BF_TRY(BY_TYPE(value, describe)(text, name, value, err));
#define DESCRIBE_SETTING(member, name, ...) DESCRIBE(o->member, name)
#define DESCRIBE_LOGIN(member, name, ...) DESCRIBE(login->member, name)
#define COPY(to, value) to = BY_TYPE(value, copy)(a, value, &has_failed);
#define COPY_SETTING(member, ...) COPY(out->settings.member, o->member)
#define COPY_LOGIN(member, ...) COPY(out->credentials.member, login->member)

BfStatus
bf_store_options_describe(const BfTableOptions *o, const BfLoginOptions *login, BfBuffer *text,
						  BfError *err)
{
	if (o != NULL)
	{
		BF_STORE_OPTIONS(DESCRIBE_SETTING)
	}
	BF_STORE_LOGIN_OPTIONS(DESCRIBE_LOGIN)
	return BF_OK;
}

BfStatus
bf_store_options_copy(BfArena *a, const BfTableOptions *o, const BfLoginOptions *login,
					  BfStoreConfig *out, BfError *err)
{
	bool has_failed = false;

	BF_STORE_OPTIONS(COPY_SETTING)
	BF_STORE_LOGIN_OPTIONS(COPY_LOGIN)
	return has_failed ? bf_arena_fail(a, 0, err) : BF_OK;
}

/* A value is "=" and its text, or nothing for NULL, and ends with a zero byte. */
static BfStatus
pack_text(BfBuffer *bytes, const char *value, BfError *err)
{
	if (value != NULL)
		BF_TRY(bf_buffer_printf(bytes, err, "=%s", value));
	return bf_buffer_append(bytes, "", 1, err);
}

static BfStatus
pack_number(BfBuffer *bytes, int32_t value, BfError *err)
{
	return bf_buffer_append(bytes, &value, sizeof value, err);
}

static const char *
unpack_text(const char **at)
{
	const char *value = *at;

	*at += strlen(value) + 1;
	return value[0] != '\0' ? value + 1 : NULL;
}

static int32_t
unpack_number(const char **at)
{
	int32_t value;

	memcpy(&value, *at, sizeof value);
	*at += sizeof value;
	return value;
}

#define PACK(value) BF_TRY(BY_TYPE(value, pack)(bytes, value, err));
#define PACK_SETTING(member, ...) PACK(config->settings.member)
#define PACK_LOGIN(member, ...) PACK(config->credentials.member)
#define UNPACK(to) to = BY_TYPE(to, unpack)(&bytes);
#define UNPACK_SETTING(member, ...) UNPACK(out->settings.member)
#define UNPACK_LOGIN(member, ...) UNPACK(out->credentials.member)

BfStatus
bf_store_config_pack(const BfStoreConfig *config, BfBuffer *bytes, BfError *err)
{
	BF_ASSERT(config->vendor.get == NULL);
	PACK(config->principal)
	PACK(config->settings.of_superuser)
	BF_STORE_OPTIONS(PACK_SETTING)
	BF_STORE_LOGIN_OPTIONS(PACK_LOGIN)
	return BF_OK;
}

void
bf_store_config_unpack(const char *bytes, BfStoreConfig *out)
{
	memset(out, 0, sizeof *out);
	UNPACK(out->principal)
	UNPACK(out->settings.of_superuser)
	BF_STORE_OPTIONS(UNPACK_SETTING)
	BF_STORE_LOGIN_OPTIONS(UNPACK_LOGIN)
}

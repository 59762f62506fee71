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

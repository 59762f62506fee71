/*
 * lake/inspect/metadata_files.c: see metadata_files.h.
 */
#include "lake/inspect/metadata_files.h"

#include "base/ascii.h"
#include "base/text.h"

#define QUESTION_BYTES_MAX ((size_t) 1 << 30)

static bool
ends_with(const char *name, const char *suffix)
{
	return strlen(name) >= strlen(suffix) &&
		   strcmp(name + strlen(name) - strlen(suffix), suffix) == 0;
}

/* Names are "v3.metadata.json" or "00003-<uuid>.metadata.json". Returns -1 for any other file. */
static int64_t
version_of(const char *name)
{
	const char *digits = name + (name[0] == 'v');
	int64_t version;

	if (!ends_with(name, ".metadata.json") && !ends_with(name, ".metadata.json.gz"))
		return -1;
	(void) bf_ascii_number(digits, strlen(digits), INT64_MAX, &version);
	return version < 0 ? INT64_MAX : version;
}

static BfStatus
ask_for_choice(BfArena *a, const BfMetadataFiles *files, int64_t highest, const char *known,
			   const char **out, BfError *err)
{
	BfBuffer *text;

	BF_TRY(bf_buffer_new(a, QUESTION_BYTES_MAX, &text, err));
	for (int32_t i = 0; i < files->n_names; i++)
		if (version_of(files->names[i]) == highest)
			BF_TRY(bf_buffer_printf(text, err, "%s \"%s\"", text->len == 0 ? "whether" : " or",
									files->names[i]));
	BF_TRY(bf_text_put(text, " was committed is not known", err));
	if (known != NULL)
		BF_TRY(bf_buffer_printf(text, err, "; \"%s\" was", known));
	BF_TRY(bf_text_put(text, "; say which file counts with metadata => 'its name'", err));
	return bf_text_end(text, out, err);
}

BfStatus
bf_choose_metadata_file(BfArena *a, const BfMetadataFiles *files, const char **name,
						const char **question, BfError *err)
{
	const char *known = NULL;
	int64_t highest = 0;
	int32_t n = 0;

	*name = *question = NULL;
	for (int32_t i = 0; i < files->n_names; i++)
	{
		const char *each = files->names[i];

		if (version_of(each) < 0)
			continue;
		if (strcmp(each, files->chosen) == 0)
		{
			*name = each;
			return BF_OK;
		}
		if (strcmp(each, files->committed) == 0)
			known = each;
		if (version_of(each) >= highest)
		{
			*name = each;
			highest = version_of(each);
		}
		n++;
	}
	if (known != NULL && (version_of(known) == highest || files->is_final))
	{
		*name = known;
		return BF_OK;
	}
	/* A table that was only created has one file, and no record of a commit. */
	if (n == 0 || (files->committed[0] == '\0' && highest == 0 && n == 1))
		return BF_OK;
	return ask_for_choice(a, files, highest, known, question, err);
}

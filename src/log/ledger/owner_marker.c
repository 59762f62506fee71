/*
 * log/ledger/owner_marker.c: see owner_marker.h.
 */
#include "log/ledger/owner_marker.h"

#include "base/ascii.h"
#include "base/text.h"

static BfStatus
append_line(BfBuffer *text, const char *key, const char *value, BfError *err)
{
	if (value == NULL || value[0] == '\0')
		return BF_OK;
	BF_TRY(bf_buffer_printf(text, err, "%s ", key));
	for (const char *p = value; *p != '\0'; p++)
		if (*p == '%' || *p == '\n')
			BF_TRY(bf_text_put(text, *p == '%' ? "%25" : "%0A", err));
		else
			BF_TRY(bf_buffer_append(text, p, 1, err));
	return bf_text_put(text, "\n", err);
}

BfStatus
bf_owner_marker_write(const BfOwnerMarker *m, BfBuffer *text, BfError *err)
{
	BF_ASSERT(m->uuid[0] != '\0' && strchr(m->uuid, '\n') == NULL &&
			  strchr(m->origin, '/') != NULL);
	BF_TRY(bf_buffer_printf(text, err, "%s\n%s\n%s\n", m->uuid, m->origin, m->identity));
	BF_TRY(append_line(text, "catalog", m->catalog_id, err));
	BF_TRY(append_line(text, "namespace", m->ns, err));
	BF_TRY(append_line(text, "name", m->name, err));
	if (m->end.entry >= 0)
		BF_TRY(bf_buffer_printf(text, err, "end %lld %lld %lld\n", (long long) m->end.entry,
								(long long) m->end.segment, (long long) m->end.position));
	BF_TRY(append_line(text, "lost", m->lost, err));
	BF_TRY(append_line(text, "metadata", m->metadata, err));
	BF_TRY(append_line(text, "guest", m->guest_of, err));
	return append_line(text, "heir", m->heir, err);
}

/* Cuts a line off the text; NULL at its end. */
static char *
next_line(char **text)
{
	char *line = *text;
	char *end = line != NULL ? strchr(line, '\n') : NULL;

	if (end == NULL)
		return NULL;
	*end = '\0';
	*text = end + 1;
	return line;
}

/* In place. */
static const char *
decoded(char *value)
{
	char *to = value;

	for (const char *p = value; *p != '\0'; p++)
		if (strncmp(p, "%25", 3) == 0 || strncmp(p, "%0A", 3) == 0)
		{
			*to++ = p[1] == '2' ? '%' : '\n';
			p += 2;
		}
		else
			*to++ = *p;
	*to = '\0';
	return value;
}

/* Three numbers; anything else is not an end. */
static void
take_end(BfOwnerMarker *m, const char *text)
{
	BfLedgerEnd end;
	int64_t *const numbers[] = {&end.entry, &end.segment, &end.position};

	for (int i = 0; i < 3; i++)
	{
		size_t digits = bf_ascii_number(text, strlen(text), INT64_MAX, numbers[i]);

		if (digits == 0 || *numbers[i] < 0 || text[digits] != (i < 2 ? ' ' : '\0'))
			return;
		text += digits + 1;
	}
	if (end.entry >= end.segment)
		m->end = end;
}

static void
take_line(BfOwnerMarker *m, char *line)
{
	if (strncmp(line, "end ", 4) == 0)
		take_end(m, line + 4);
	else if (strncmp(line, "lost ", 5) == 0)
		m->lost = decoded(line + 5);
	else if (strncmp(line, "metadata ", 9) == 0)
		m->metadata = decoded(line + 9);
	else if (strncmp(line, "guest ", 6) == 0)
		m->guest_of = decoded(line + 6);
	else if (strncmp(line, "heir ", 5) == 0)
		m->heir = decoded(line + 5);
	else if (strncmp(line, "catalog ", 8) == 0)
		m->catalog_id = decoded(line + 8);
	else if (strncmp(line, "namespace ", 10) == 0)
		m->ns = decoded(line + 10);
	else if (strncmp(line, "name ", 5) == 0)
		m->name = decoded(line + 5);
}

bool
bf_owner_marker_parse(char *text, BfOwnerMarker *out)
{
	char *line;

	*out = (BfOwnerMarker){
		.catalog_id = "", .ns = "", .name = "", .end = {.entry = -1}, .lost = "", .metadata = ""};
	out->uuid = next_line(&text);
	out->origin = next_line(&text);
	out->identity = next_line(&text);
	if (out->identity == NULL)
		return false;
	while ((line = next_line(&text)) != NULL)
		take_line(out, line);
	return true;
}

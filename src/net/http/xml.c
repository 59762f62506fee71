/*
 * net/http/xml.c: see xml.h.
 */
#include "net/http/xml.h"

#include <expat.h>

#include "base/ascii.h"
#include "base/text.h"

#define LIBRARY "libexpat.so.1"
#define DEPTH_MAX 32

static struct
{
	__typeof__(XML_ParserCreate) *create;
	__typeof__(XML_SetUserData) *set_user_data;
	__typeof__(XML_SetElementHandler) *on_elements;
	__typeof__(XML_SetCharacterDataHandler) *on_text;
	__typeof__(XML_SetStartDoctypeDeclHandler) *on_doctype;
	__typeof__(XML_Parse) *parse;
	__typeof__(XML_StopParser) *stop;
	__typeof__(XML_ParserFree) *release;
} expat;

typedef struct Builder
{
	XML_Parser parser;
	BfArena *arena;
	BfXml document;
	BfXml *open;
	int32_t depth;
	BfBuffer text; /* since the last tag */
	BfStatus status;
	BfError *err;
} Builder;

static BfStatus
load(const BfNetHost *net, BfError *err)
{
	static const BfNetFunction functions[] = {
		{"XML_ParserCreate", &expat.create},
		{"XML_SetUserData", &expat.set_user_data},
		{"XML_SetElementHandler", &expat.on_elements},
		{"XML_SetCharacterDataHandler", &expat.on_text},
		{"XML_SetStartDoctypeDeclHandler", &expat.on_doctype},
		{"XML_Parse", &expat.parse},
		{"XML_StopParser", &expat.stop},
		{"XML_ParserFree", &expat.release},
	};
	BfStatus status = BF_OK;

	net->lock();
	if (expat.release == NULL)
		status = bf_net_load(net, LIBRARY, functions, sizeof functions / sizeof *functions, err);
	net->unlock();
	return status;
}

static void
note(Builder *b, BfStatus status)
{
	b->status = status;
	if (status != BF_OK)
		(void) expat.stop(b->parser, XML_FALSE);
}

static BfStatus
open_element(Builder *b, const char *name, BfError *err)
{
	BfXml *e;

	BF_DATA(err, ++b->depth <= DEPTH_MAX, -1, "the answer's XML is nested too deeply");
	BF_NEW(b->arena, e, 1, err);
	BF_TRY_PTR(b->arena, e->name, bf_arena_strdup(b->arena, name), err);
	e->text = "";
	e->parent = b->open;
	*(b->open->last != NULL ? &b->open->last->next : &b->open->first) = e;
	b->open->last = e;
	b->open = e;
	b->text.len = 0;
	return BF_OK;
}

static BfStatus
close_element(Builder *b, BfError *err)
{
	BfXml *e = b->open;

	if (e->first == NULL && b->text.len > 0)
		BF_TRY_PTR(b->arena, e->text,
				   bf_arena_strndup(b->arena, (const char *) b->text.data, b->text.len), err);
	b->open = e->parent;
	b->depth--;
	return BF_OK;
}

/* Expat may call a handler once more after it was told to stop. */
static void
on_start(void *arg, const char *name, const char **attributes)
{
	Builder *b = arg;

	(void) attributes;
	if (b->status == BF_OK)
		note(b, open_element(b, name, b->err));
}

static void
on_end(void *arg, const char *name)
{
	Builder *b = arg;

	(void) name;
	if (b->status == BF_OK)
		note(b, close_element(b, b->err));
}

static void
on_text(void *arg, const char *text, int n)
{
	Builder *b = arg;

	if (b->status == BF_OK)
		note(b, bf_buffer_append(&b->text, text, (size_t) n, b->err));
}

static void
on_doctype(void *arg, const char *name, const char *system, const char *public, int has_subset)
{
	(void) name, (void) system, (void) public, (void) has_subset;
	(void) expat.stop(((Builder *) arg)->parser, XML_FALSE);
}

BfStatus
bf_xml_parse(const BfNetHost *net, BfArena *a, BfView document, const BfXml **root, BfError *err)
{
	Builder b = {.arena = a, .err = err};
	enum XML_Status parsed;

	BF_TRY(load(net, err));
	BF_DATA(err, document.len <= INT32_MAX, -1, "the answer is too long");
	/* S3 sends spaces before the declaration to keep a slow request alive. */
	for (; document.len > 0 && bf_ascii_space(*document.ptr); document.len--)
		document.ptr++;
	b.parser = expat.create(NULL);
	if (b.parser == NULL)
		BF_FAIL(err, BF_ERR_NOMEM, "out of memory");
	b.open = &b.document;
	bf_buffer_init(&b.text, bf_arena_host(a), (size_t) document.len * 3 + 1);
	expat.set_user_data(b.parser, &b);
	expat.on_elements(b.parser, on_start, on_end);
	expat.on_text(b.parser, on_text);
	expat.on_doctype(b.parser, on_doctype);
	parsed = expat.parse(b.parser, (const char *) document.ptr, (int) document.len, XML_TRUE);
	expat.release(b.parser);
	bf_buffer_free(&b.text);
	BF_TRY(b.status);
	BF_DATA(err, parsed == XML_STATUS_OK && b.document.first != NULL, -1,
			"the answer is not the XML document that was expected");
	b.document.first->parent = NULL;
	*root = b.document.first;
	return BF_OK;
}

const BfXml *
bf_xml_find(const BfXml *from, const char *path)
{
	while (from != NULL && *path != '\0')
	{
		size_t n = strcspn(path, "/");

		from = from->first;
		while (from != NULL && (strncmp(from->name, path, n) != 0 || from->name[n] != '\0'))
			from = from->next;
		path += n + (path[n] == '/');
	}
	return from;
}

const char *
bf_xml_text(const BfXml *from, const char *path)
{
	const BfXml *e = bf_xml_find(from, path);

	return e != NULL && e->text[0] != '\0' ? e->text : NULL;
}

BfStatus
bf_xml_put(BfBuffer *out, const char *name, const char *text, BfError *err)
{
	BF_TRY(bf_buffer_printf(out, err, "<%s>", name));
	for (const char *p = text; *p != '\0'; p++)
		BF_TRY(*p == '&'   ? bf_text_put(out, "&amp;", err)
			   : *p == '<' ? bf_text_put(out, "&lt;", err)
			   : *p == '>' ? bf_text_put(out, "&gt;", err)
						   : bf_buffer_u8(out, (uint8_t) *p, err));
	return bf_buffer_printf(out, err, "</%s>", name);
}

/*
 * net/http/xml.h: the XML answers of web services as a tree, parsed by Expat.
 *
 * Attributes are left out, and a document type declaration is refused, so no entity is expanded.
 */
#ifndef BF_NET_HTTP_XML_H
#define BF_NET_HTTP_XML_H

#include "base/bytes.h"
#include "net/outside.h"

typedef struct BfXml
{
	const char *name;
	const char *text; /* the element's text; "" if it has children */
	struct BfXml *parent;
	struct BfXml *first; /* first child element */
	struct BfXml *last;
	struct BfXml *next; /* next sibling element */
} BfXml;

/* Parses a document into a tree in the arena. Malformed XML is BF_ERR_CORRUPT. */
extern BfStatus bf_xml_parse(const BfNetHost *net, BfArena *a, BfView document, const BfXml **root,
							 BfError *err) BF_MUST_CHECK;
/* Returns the first element at a path such as "Properties/Etag", or NULL. `from` may be NULL. */
extern const BfXml *bf_xml_find(const BfXml *from, const char *path);
/* Returns the text of the first element at the path; NULL if that element is missing or empty. */
extern const char *bf_xml_text(const BfXml *from, const char *path);
/* Appends <name>text</name>. The text must have no control characters. */
extern BfStatus
bf_xml_put(BfBuffer *out, const char *name, const char *text, BfError *err) BF_MUST_CHECK;

#endif

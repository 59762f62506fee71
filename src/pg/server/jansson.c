/*
 * pg/server/jansson.c: see jansson.h. The library's relocations (elf(5)) tell whom it calls.
 */
#include "pg/server/jansson.h"

#include <dlfcn.h>
#include <link.h>

#define LIBRARY "libjansson.so.4"
#define CLASHING_NAME "json_object"

#if SIZEOF_VOID_P == 4
#define SYMBOL_OF ELF32_R_SYM
#else
#define SYMBOL_OF ELF64_R_SYM
#endif

/* 0: the dynamic section has no such entry. */
static uintptr_t
entry_of(const struct link_map *library, long tag)
{
	for (const ElfW(Dyn) *d = library->l_ld; d->d_tag != DT_NULL; d++)
		if (d->d_tag == tag)
			return d->d_un.d_val;
	return 0;
}

/* Some dynamic linkers relocate the addresses in the dynamic section, and others do not. */
static const char *
address_of(const struct link_map *library, long tag)
{
	uintptr_t address = entry_of(library, tag);

	return (const char *) (address < library->l_addr ? address + library->l_addr : address);
}

/* Is a relocation of this table bound, by name, to a function outside of the library? */
static bool
binds_elsewhere(const struct link_map *library, long table, long table_bytes, size_t entry_bytes)
{
	const ElfW(Sym) *symbols = (const ElfW(Sym) *) address_of(library, DT_SYMTAB);
	const char *names = address_of(library, DT_STRTAB);
	const char *entries = address_of(library, table);

	for (size_t at = 0, end = entry_of(library, table_bytes); at < end; at += entry_bytes)
	{
		const ElfW(Rel) *r = (const ElfW(Rel) *) (entries + at);
		Dl_info info;

		if (strcmp(names + symbols[SYMBOL_OF(r->r_info)].st_name, CLASHING_NAME) != 0)
			continue;
		/* The server loads libraries with RTLD_NOW, so the slot has been filled. */
		if (dladdr(*(void **) (library->l_addr + r->r_offset), &info) != 0 &&
			strcmp(info.dli_fname, library->l_name) != 0)
			return true;
	}
	return false;
}

static bool
calls_the_server(const struct link_map *library)
{
	bool with_addends = entry_of(library, DT_PLTREL) == DT_RELA;

	return binds_elsewhere(library, DT_JMPREL, DT_PLTRELSZ,
						   with_addends ? sizeof(ElfW(Rela)) : sizeof(ElfW(Rel))) ||
		   binds_elsewhere(library, DT_RELA, DT_RELASZ, sizeof(ElfW(Rela))) ||
		   binds_elsewhere(library, DT_REL, DT_RELSZ, sizeof(ElfW(Rel)));
}

void
bifang_jansson_check(void)
{
	void *handle = dlopen(LIBRARY, RTLD_NOW | RTLD_NOLOAD);
	struct link_map *library;
	bool clashes;

	if (handle == NULL) /* linked statically */
		return;
	clashes = dlinfo(handle, RTLD_DI_LINKMAP, &library) == 0 && calls_the_server(library);
	dlclose(handle);
	if (clashes)
		ereport(ERROR,
				(errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
				 errmsg("library \"%s\" cannot be used in PostgreSQL", library->l_name),
				 errdetail("It would call the server's function %s() instead of its own.",
						   CLASHING_NAME),
				 errhint("Install the Jansson package of the operating system, or link Jansson "
						 "with -Wl,-Bsymbolic-functions.")));
}

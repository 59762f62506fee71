/*
 * pg/dml/apply/spill.c: see spill.h.
 *
 * The file is only appended to. A record counts as long as a slot of the index points to it.
 */
#include "pg/dml/apply/spill.h"

#include "storage/buffile.h"

/* Records begin at multiples of this, so that 32 bits reach 128 GB. */
#define UNIT_BYTES 32
#define SLOTS_MIN 1024
#define SLOT_FREE 0
#define SLOT_TAKEN PG_UINT32_MAX

typedef struct Header
{
	uint32 hash;
	uint32 bytes;
} Header;

typedef struct Slot
{
	uint32 hash;
	uint32 place; /* the record's position, in units from 1 on */
} Slot;

struct BifangSpill
{
	MemoryContext cxt;
	BufFile *file;
	uint32 oldest; /* no record before this place counts */
	uint32 end;
	Slot *slots;
	uint64 n_slots; /* a power of two */
	uint64 n_used;	/* slots that are not free */
	uint64 n_records;
};

/* ---- the index ---- */

static Slot *
first_slot(const BifangSpill *s, uint32 hash)
{
	return &s->slots[hash & (s->n_slots - 1)];
}

static Slot *
next_slot(const BifangSpill *s, const Slot *slot)
{
	return &s->slots[(uint64) (slot + 1 - s->slots) & (s->n_slots - 1)];
}

static bool
has_record(const Slot *slot)
{
	return slot->place != SLOT_FREE && slot->place != SLOT_TAKEN;
}

static void
add_slot(BifangSpill *s, Slot added)
{
	Slot *slot = first_slot(s, added.hash);

	while (has_record(slot))
		slot = next_slot(s, slot);
	s->n_used += slot->place == SLOT_FREE;
	s->n_records++;
	*slot = added;
}

static void
make_room(BifangSpill *s)
{
	Slot *old = s->slots;
	uint64 n_old = s->n_slots;

	if (s->n_used < s->n_slots / 4 * 3)
		return;
	s->n_slots = Max(s->n_records > n_old / 2 ? n_old * 2 : n_old, SLOTS_MIN);
	s->slots = MemoryContextAllocExtended(s->cxt, s->n_slots * sizeof *old,
										  MCXT_ALLOC_HUGE | MCXT_ALLOC_ZERO);
	s->n_used = s->n_records = 0;
	for (uint64 i = 0; i < n_old; i++)
		if (has_record(&old[i]))
			add_slot(s, old[i]);
	if (old != NULL)
		pfree(old);
}

static void
remove_slot(BifangSpill *s, Slot *slot)
{
	slot->place = SLOT_TAKEN;
	s->n_records--;
}

/* ---- the file ---- */

static uint32
units_of(uint32 bytes)
{
	return (uint32) ((sizeof(Header) + bytes + UNIT_BYTES - 1) / UNIT_BYTES);
}

static void
seek(const BifangSpill *s, uint32 place)
{
	if (BufFileSeek(s->file, 0, (off_t) (place - 1) * UNIT_BYTES, SEEK_SET) != 0)
		ereport(ERROR,
				(errcode_for_file_access(), errmsg("could not seek in a temporary file: %m")));
}

static void
read_bytes(const BifangSpill *s, void *to, Size bytes)
{
	if (BufFileRead(s->file, to, bytes) != bytes)
		ereport(ERROR, (errcode_for_file_access(), errmsg("could not read a temporary file: %m")));
}

static void *
read_record(const BifangSpill *s, uint32 place, Header *header)
{
	void *record;

	seek(s, place);
	read_bytes(s, header, sizeof *header);
	record = palloc(header->bytes);
	read_bytes(s, record, header->bytes);
	return record;
}

BifangSpill *
bifang_spill_new(void)
{
	BifangSpill *s = palloc(sizeof *s);

	*s = (BifangSpill){CurrentMemoryContext, BufFileCreateTemp(false), .oldest = 1, .end = 1};
	make_room(s);
	return s;
}

void
bifang_spill_free(BifangSpill *s)
{
	BufFileClose(s->file);
	pfree(s->slots);
	pfree(s);
}

void
bifang_spill_put(BifangSpill *s, uint32 hash, const void *record, uint32 bytes)
{
	static char padding[UNIT_BYTES];
	Header header = {hash, bytes};

	if (units_of(bytes) >= SLOT_TAKEN - s->end)
		ereport(ERROR, (errcode(ERRCODE_PROGRAM_LIMIT_EXCEEDED),
						errmsg("the changes of one ingest need more than 128 GB"),
						errhint("Call bifang.ingest() with a smaller at_most.")));
	seek(s, s->end);
	BufFileWrite(s->file, &header, sizeof header);
	BufFileWrite(s->file, unconstify(void *, record), bytes);
	BufFileWrite(s->file, padding, (Size) units_of(bytes) * UNIT_BYTES - sizeof header - bytes);
	make_room(s);
	add_slot(s, (Slot){hash, s->end});
	s->end += units_of(bytes);
}

void *
bifang_spill_take(BifangSpill *s, uint32 hash, bool (*matches)(void *arg, void *record), void *arg)
{
	for (Slot *slot = first_slot(s, hash); slot->place != SLOT_FREE; slot = next_slot(s, slot))
	{
		Header header;
		void *record =
			has_record(slot) && slot->hash == hash ? read_record(s, slot->place, &header) : NULL;

		if (record != NULL && matches(arg, record))
		{
			remove_slot(s, slot);
			return record;
		}
	}
	return NULL;
}

void *
bifang_spill_take_next(BifangSpill *s)
{
	while (s->n_records > 0)
	{
		uint32 place = s->oldest;
		Header header;
		void *record = read_record(s, place, &header);

		s->oldest += units_of(header.bytes);
		for (Slot *slot = first_slot(s, header.hash); slot->place != SLOT_FREE;
			 slot = next_slot(s, slot))
			if (slot->place == place)
			{
				remove_slot(s, slot);
				return record;
			}
		pfree(record);
	}
	return NULL;
}

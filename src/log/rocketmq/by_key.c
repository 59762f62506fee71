/*
 * log/rocketmq/by_key.c: what IndexFiles rule out.
 *
 * The broker enters `topic#key` for a message's UNIQ_KEY and each of its KEYS, newer ones also
 * `topic#T#tags`. A sound file speaks for the messages between those of its first and its last
 * entry; the keys of these two may be in its neighbours. All that no file speaks for is read.
 *
 * Each message in the chain of a wanted key's slot is read, whatever hash its entry has: one of its
 * keys must belong into that slot.
 */
#include "log/rocketmq/internal.h"

typedef struct Lookup
{
	BfRocketStore *store;
	BfRange span;
	BfiRocketKeyFile file;
	int32_t n_hashes;
	int32_t *hashes;
	int64_t n_read; /* messages, for this file */
	BfBuffer *hits;
	BfBuffer *spoken_for;
} Lookup;

/* What a message's keys have to do with a hash. */
typedef enum Kinship
{
	NONE,
	SAME_SLOT,
	SAME_HASH
} Kinship;

static bool
key_hash(BfView topic, const char *between, BfView key, int32_t *out)
{
	uint32_t hash = 0;
	bool valid = bf_rocket_hash(&hash, topic);

	valid &= bf_rocket_hash(&hash, (BfView){(const uint8_t *) between, (uint32_t) strlen(between)});
	valid &= bf_rocket_hash(&hash, key);
	/* The magnitude; 0 where 32 bits don't hold it. */
	*out = (int32_t) ((hash > INT32_MAX ? 0 - hash : hash) & INT32_MAX);
	return valid;
}

static void
compare_key(const Lookup *l, BfView topic, const char *between, BfView key, int32_t hash,
			Kinship *nearest)
{
	int32_t own;

	if (key.ptr == NULL)
		return;
	(void) key_hash(topic, between, key, &own);
	if (own == hash)
		*nearest = SAME_HASH;
	else if (*nearest == NONE && own % l->file.n_slots == hash % l->file.n_slots)
		*nearest = SAME_SLOT;
}

/* Reads the entry's message, which must have a key in the slot of the hash. */
static BfStatus
read_kin(Lookup *l, const BfiRocketKey *entry, int32_t hash, BfiRocketRecord *r, Kinship *out,
		 BfError *err)
{
	const BfRocketMessage *m = &r->message;
	BfView keys, key;

	BF_ASSERT(hash >= 0 && l->file.n_slots > 0);
	BF_DATA(err, ++l->n_read <= BFI_ROCKET_PICKS_MAX, -1, "chains are too long");
	BF_TRY(bfi_rocket_message(l->store, entry->record, r, err));
	*out = NONE;
	compare_key(l, m->topic, "#", bf_rocket_property(m->properties, "UNIQ_KEY"), hash, out);
	compare_key(l, m->topic, "#T#", bf_rocket_property(m->properties, "TAGS"), hash, out);
	for (keys = bf_rocket_property(m->properties, "KEYS"); bf_rocket_key_next(&keys, &key);)
		compare_key(l, m->topic, "#", key, hash, out);
	BF_DATA(err, *out != NONE, -1, "an entry names another message");
	return BF_OK;
}

/* Entries are in order, so one that is wrong is not beyond its neighbours: the message of one that
 * seems to be outside of the span may be the first or the last inside. */
static BfStatus
follow_chain(Lookup *l, int32_t hash, BfError *err)
{
	BfiRocketKey entry, before;
	int32_t i;

	BF_TRY(bfi_rocket_key_slot(l->store, &l->file, hash % l->file.n_slots, &i, err));
	for (; i > 0; i = entry.previous)
	{
		BfiRocketRecord r;
		Kinship kinship;

		BF_TRY(bfi_rocket_key_entry(l->store, &l->file, i, &entry, err));
		if (entry.record < l->span.first)
			return bfi_rocket_gather(l->hits, (BfRange){l->span.first, l->span.first}, err);
		if (entry.record > l->span.last && i > 1)
		{
			BF_TRY(bfi_rocket_key_entry(l->store, &l->file, i - 1, &before, err));
			if (before.record > l->span.last)
				continue;
		}
		BF_TRY(read_kin(l, &entry, hash, &r, &kinship, err));
		if (kinship == SAME_HASH)
			BF_TRY(bfi_rocket_gather(l->hits, r.span, err));
	}
	return BF_OK;
}

static BfStatus
ask_file(Lookup *l, const BfiRocketFile *f, BfStash *checked, BfError *err)
{
	BfiRocketKey last;
	BfiRocketRecord r;
	Kinship kinship;

	BF_TRY(bfi_rocket_key_header(l->store, f, &l->file, err));
	if (l->file.records.last < l->span.first || l->file.records.first > l->span.last)
		return BF_OK;
	BF_TRY(bfi_rocket_key_check(l->store, &l->file, checked, err));
	l->n_read = 0;
	BF_TRY(bfi_rocket_key_entry(l->store, &l->file, l->file.n_entries - 1, &last, err));
	BF_TRY(read_kin(l, &last, last.hash, &r, &kinship, err));
	for (int32_t i = 0; i < l->n_hashes; i++)
		BF_TRY(follow_chain(l, l->hashes[i], err));
	return bfi_rocket_gather(l->spoken_for, (BfRange){l->file.records.first + 1, last.record - 1},
							 err);
}

BfStatus
bfi_rocket_by_key(BfArena *a, BfRocketStore *s, const BfRocketTexts *keys, BfStash *checked,
				  BfRange span, BfRangeSet *out, BfError *err)
{
	Lookup l = {.store = s, .span = span, .n_hashes = keys->n};
	const BfRangeSet all = {1, &span};
	BfRangeSet hits, spoken_for;
	BfiRocketFiles files;

	BF_ASSERT(keys->list != NULL && s->n_queues > 0);
	/* Keys of messages inside of batches are in no index. */
	for (int32_t i = 0; i < s->n_queues; i++)
		BF_DATA(err, !s->queues[i].of_batches, -1, "the topic has batches");
	BF_NEW_RAW(a, l.hashes, keys->n, err);
	for (int32_t i = 0; i < keys->n; i++)
		BF_DATA(err, key_hash(s->topic, "#", keys->list[i], &l.hashes[i]), -1, "a key is no UTF-8");
	BF_TRY(bf_buffer_new(a, BFI_ROCKET_SPANS_BYTES_MAX, &l.hits, err));
	BF_TRY(bf_buffer_new(a, BFI_ROCKET_SPANS_BYTES_MAX, &l.spoken_for, err));
	BF_TRY(bfi_rocket_key_files(s, &files, err));
	for (int32_t i = 0; i < files.n; i++)
		BF_TRY(bfi_rocket_do_without(ask_file(&l, &files.list[i], checked, err), err));
	BF_TRY(bfi_rocket_gathered(a, l.hits, &hits, err));
	BF_TRY(bfi_rocket_gathered(a, l.spoken_for, &spoken_for, err));
	BF_TRY(bf_rangeset_subtract(a, &all, &spoken_for, out, err));
	return bf_rangeset_union(a, out, &hits, out, err);
}

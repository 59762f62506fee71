/*
 * engine/compute/jsonb_key.c: a stored jsonb as bytes that are equal for equal values; see
 * json_internal.h. Only numbers have several forms.
 *
 *   container   uint32 header, uint32 entries[], the entries' bytes
 *   header      the count, and flags; an object has an entry for each key and then for each value
 *   entry       a type, and the length of its bytes or, with HAS_END, where they end
 *
 * A number or a container is padded to a multiple of four bytes. A number has a length word of four
 * bytes, or of one if its lowest bit is set. PostgreSQL's utils/jsonb.h specifies this form.
 */
#include "engine/compute/json_internal.h"

#include "engine/compute/numeric.h"

#define COUNT_MASK 0x0fffffffU
#define IS_OBJECT 0x20000000U
#define HAS_END 0x80000000U
#define TYPE_MASK 0x70000000U
#define TYPE_NUMBER 0x10000000U
#define TYPE_CONTAINER 0x50000000U
#define WORD sizeof(uint32_t)

/* A container's entry is replaced by its type alone, and its own entries follow later. So no depth
 * needs a recursion: `queue` has the containers that are still to be written. */
static uint8_t *
put_container(const uint8_t *container, const uint8_t ***queue, uint8_t *to)
{
	const uint32_t header = bf_load32le(container);
	const size_t n = (size_t) (header & COUNT_MASK) << ((header & IS_OBJECT) != 0);
	const uint8_t *data = container + WORD * (1 + n);
	uint32_t start = 0;

	bf_store32le(to, header);
	to += WORD;
	for (size_t i = 0; i < n; i++)
	{
		const uint32_t entry = bf_load32le(container + WORD * (1 + i));
		const uint32_t end = (entry & COUNT_MASK) + ((entry & HAS_END) != 0 ? 0 : start);
		const uint8_t *aligned = data + (start + WORD - 1) / WORD * WORD;
		uint32_t len = 0;

		if ((entry & TYPE_MASK) == TYPE_CONTAINER)
			*(*queue)++ = aligned;
		else if ((entry & TYPE_MASK) == TYPE_NUMBER)
		{
			const uint8_t *number = aligned + ((*aligned & 1) != 0 ? 1 : WORD);

			len = bf_numeric_key((BfView){number, (uint32_t) (data + end - number)}, to + WORD).len;
		}
		else
			memcpy(to + WORD, data + start, len = end - start);
		bf_store32le(to, (entry & TYPE_MASK) | len);
		to += WORD + len;
		start = end;
	}
	return to;
}

BfView
bfi_jsonb_key(BfView jsonb, uint8_t *room)
{
	uint8_t *to = room;
	uint8_t *behind = room + 2 * (size_t) jsonb.len;
	const uint8_t **first =
		(const uint8_t **) (void *) (behind + (0 - (uintptr_t) behind) % sizeof behind);
	const uint8_t **end = first;

	/* A dictionary may have an empty entry for NULL. */
	for (*end++ = jsonb.ptr; first < end && jsonb.len > 0; first++)
		to = put_container(*first, &end, to);
	return (BfView){room, (uint32_t) (to - room)};
}

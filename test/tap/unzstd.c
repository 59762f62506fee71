/*
 * Writes what the zstd frames in standard input decode to, wherever they begin: in a Parquet file,
 * a ledger or a heap's page. Of a frame that is cut off, it writes the whole blocks.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <zstd.h>

static void
decode(ZSTD_DCtx *context, const char *frame, size_t n)
{
	static char plain[1 << 17];
	ZSTD_inBuffer in = {frame, n, 0};
	ZSTD_outBuffer out;
	size_t left;

	(void) ZSTD_DCtx_reset(context, ZSTD_reset_session_only);
	do
	{
		out = (ZSTD_outBuffer){plain, sizeof plain, 0};
		left = ZSTD_decompressStream(context, &out, &in);
		(void) fwrite(plain, 1, out.pos, stdout);
	} while (!ZSTD_isError(left) && left > 0 && out.pos > 0);
}

int
main(void)
{
	ZSTD_DCtx *context = ZSTD_createDCtx();
	char *bytes = NULL;
	size_t n = 0;

	for (size_t room = 1 << 16; !feof(stdin) && !ferror(stdin); room *= 2)
	{
		bytes = realloc(bytes, room);
		if (bytes == NULL || context == NULL)
			abort();
		n += fread(bytes + n, 1, room - n, stdin);
	}
	for (size_t at = 0; at + 4 <= n; at++)
		if (memcmp(bytes + at, "\x28\xb5\x2f\xfd", 4) == 0)
			decode(context, bytes + at, n - at);
	free(bytes);
	return ferror(stdin) != 0;
}

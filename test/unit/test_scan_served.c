/* The rows in which another database describes a table. */
#include "scan/remote_manifest.h"

#include "unit/lib/runner.h"

#define TEXT(s)                              \
	{                                        \
		(const uint8_t *) (s), sizeof(s) - 1 \
	}
#define NUMBER(byte) TEXT("\0\0\0\0\0\0\0" byte)

TEST(served_ledgers_ascend_and_files_name_their_rows)
{
	const BfServedRow ledger = {
		{TEXT("offloaded"), TEXT("7.bfo"), NUMBER("\7"), NUMBER("\5"), NUMBER("\1")}};
	const BfServedRow file = {{TEXT("file"), TEXT("data/a")}};
	const BfServedRow truncated = {{TEXT("truncated"), TEXT("data/a")}};
	BfScanLedger ledgers[2];
	BfScanPins pins = {.ledgers = ledgers};
	const BfServedManifest m = {test_arena(), "s", "/t", true, &pins};
	BfServedPart part;
	const char *path;

	EXPECT_FAIL(bf_served_metadata(m.arena, &file, &path, &test_err), BF_ERR_CORRUPT, -1);
	REQUIRE_OK(bf_served_part(&m, &ledger, &part, &test_err));
	EXPECT(pins.n_ledgers == 1 && ledgers[0].id == 7 && ledgers[0].end == 5 && !part.has_deletes);
	EXPECT_STR(ledgers[0].path, "/t/7.bfo");
	EXPECT_FAIL(bf_served_part(&m, &ledger, &part, &test_err), BF_ERR_CORRUPT, -1);
	EXPECT_FAIL(bf_served_part(&m, &file, &part, &test_err), BF_ERR_CORRUPT, -1);
	REQUIRE_OK(bf_served_part(&m, &truncated, &part, &test_err));
	EXPECT(part.has_deletes && part.is_truncated && pins.n_ledgers == 1);
}

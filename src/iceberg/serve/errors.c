/*
 * iceberg/serve/errors.c: see errors.h.
 */
#include "iceberg/serve/errors.h"

const BfIceErrorKind bf_ice_serve_errors[] = {
	[BF_SERVE_BAD_REQUEST] = {400, "BadRequestException"},
	[BF_SERVE_ILLEGAL_ARGUMENT] = {400, "IllegalArgumentException"},
	[BF_SERVE_FORBIDDEN] = {403, "ForbiddenException"},
	[BF_SERVE_NO_WAREHOUSE] = {404, "NoSuchWarehouseException"},
	[BF_SERVE_NO_NAMESPACE] = {404, "NoSuchNamespaceException"},
	[BF_SERVE_NO_TABLE] = {404, "NoSuchTableException"},
	[BF_SERVE_NO_VIEW] = {404, "NoSuchViewException"},
	[BF_SERVE_EXISTS] = {409, "AlreadyExistsException"},
	[BF_SERVE_NOT_EMPTY] = {409, "NamespaceNotEmptyException"},
	[BF_SERVE_COMMIT_FAILED] = {409, "CommitFailedException"},
	[BF_SERVE_UNPROCESSABLE] = {422, "UnprocessableEntityException"},
	[BF_SERVE_UNAVAILABLE] = {503, "ServiceUnavailableException"},
};

# The checks that .ci/run adds to `make test`.

.PHONY: test-sanitized test-slow linters
test-sanitized: ## Unit tests and fuzz replay under AddressSanitizer and UBSan
	@test/all.sh sanitized

test-slow: ## The long TAP files, which test/tap/slow.txt lists
	@test/all.sh slow

linters: ## clang-tidy, ruff, shellcheck and perlcritic on the files that are not in test/lint/exempt.txt
	@$(DEPS) linters
	@test/lint/linters.sh

# The checks that .ci/run adds to `make test`.

.PHONY: test-sanitized test-races test-memory test-slow test-sql test-postgres linters
test-sanitized: ## Unit tests and fuzz replay under AddressSanitizer and UBSan
	@test/all.sh sanitized

test-races: ## Joins, threads and catalog clients in a server, under ThreadSanitizer
	@SANITIZE=thread test/all.sh server

test-memory: ## Joins, threads and catalog clients in a server, under AddressSanitizer
	@SANITIZE=address test/all.sh server

test-sql: ## SQL, isolation and differential tests on another server (PG=18, PG=cassert)
	@test/all.sh sql

test-postgres: ## PostgreSQL's own regression and isolation suites on lake tables, beside heap twins
	@test/all.sh postgres

# What .ci/run leaves out, or runs only in short.
.PHONY: test-all
test-all: ## Everything else: PostgreSQL 16, 17 and one with assertions, all stores and catalogs, and the long runs
	@test/everything.sh

test-slow: ## The long TAP files, which test/tap/slow.txt lists
	@test/all.sh slow

linters: ## clang-tidy, ruff, shellcheck and perlcritic on the files that are not in test/lint/exempt.txt
	@$(DEPS) linters
	@test/lint/linters.sh

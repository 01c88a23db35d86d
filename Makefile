.DEFAULT_GOAL := help
.PHONY: help setup run build dist test lint bench compare compare-locks compare-forwarding test-long sizing faults fuzz tidy modules gcc servers apt-install

GOLANGCI_LINT_VERSION := v2.15.0
GOLANGCI_LINT := .tools/bin/golangci-lint-$(GOLANGCI_LINT_VERSION)
NFPM_VERSION := v2.47.0
NFPM := .tools/bin/nfpm-$(NFPM_VERSION)

VERSION := $(shell git describe --tags --always --dirty 2>/dev/null || echo development)
SUDO := $(if $(filter-out 0,$(shell id -u)),sudo)

# Removes gRPC's debug pages: 12 MB that nothing uses.
TAGS := grpcnotrace

# All but the first are modules of their own, so that the gateway doesn't get their dependencies.
MODULES := . clients/go examples e2e compat

# Exists when everything for the tests of the JavaScript client is installed.
NODE_MODULES := clients/js/node_modules/.complete

# Likewise for the Express server behind the gateway in the end-to-end tests.
EXPRESS := e2e/testdata/express/node_modules/.complete

# Runs a command in every module, even if it fails in one.
each-module = @failed=0; for module in $(MODULES); do (cd $$module && $(1)) || failed=1; done; exit $$failed

# Time limit for the tests or benchmarks of one package.
TIMEOUT := 10m

# Without a usable git repository, for example one owned by another user, go build would fail.
ifeq ($(shell git log -1 --format=%H 2>/dev/null),)
export GOFLAGS += -buildvcs=false
endif

help: ## Show this list
	@awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "  make %-18s  %s\n", $$1, $$2 }' Makefile

# Disabling inlining makes the first build a third faster.
run: ## Start a gateway for development, with its own store and key
	CGO_ENABLED=0 go build -tags $(TAGS) -gcflags=all=-l -ldflags '-X main.version=$(VERSION)' -o .tools/bin/gateway ./cmd/gateway
	.tools/bin/gateway dev

# Sockets use other system calls with the race detector, so they're also tested with the flags of a release.
# The test of the image, which only root can run, uses these flags too. Building first keeps the compiler out of its time limit.
test: gcc servers modules $(NODE_MODULES) $(EXPRESS) ## Run all tests, with the race detector
	$(if $(SUDO),,$(MAKE) --no-print-directory build OUTPUT=/dev/null)
	$(call each-module,CGO_ENABLED=1 go test -race -shuffle=on -count=1 -timeout=$(TIMEOUT) ./...)
	CGO_ENABLED=0 go test -tags $(TAGS) -trimpath -count=1 ./internal/edge/socket ./proxy
	cd clients/js && npm test

# The comparison with etcd has no tests for make test.
lint: MODULES += e2e/lockbench
lint: $(GOLANGCI_LINT) $(NODE_MODULES) ## Run the linters and check the formatting
	$(call each-module,'$(CURDIR)/$(GOLANGCI_LINT)' run)
	cd clients/js && npm run lint

bench: servers modules ## Run all benchmarks
	$(call each-module,CGO_ENABLED=0 go test -run='^$$' -bench=. -timeout=$(TIMEOUT) ./...)

# Another gateway to compare with, for example AGAINST=/tmp/gateway.
AGAINST :=

compare: compare-locks compare-forwarding ## Run both comparisons

compare-locks: servers build ## Measure locks on each store and compare them with etcd
	cd e2e/lockbench && go test -run='^TestCompare$$/$(ONLY)' -timeout=$(TIMEOUT) -gateway='$(abspath $(OUTPUT))' -against='$(abspath $(AGAINST))'

compare-forwarding: servers modules ## Measure forwarding and compare it with nginx and haproxy; needs both, and wrk
	cd e2e && go test -run='^TestCompare(WithNginx|Counting|Rules|Policies)$$' -v -timeout=$(TIMEOUT) . -compare -against='$(abspath $(AGAINST))'

test-long: servers modules $(NODE_MODULES) ## Run the scenarios that take minutes
	cd e2e && TEST_LONG=1 go test -count=1 -timeout=30m -run="^($$(awk -F '[ (]' '/^func Test/ { name = $$2 } /testkit.Long\(t\)/ { print name }' *_test.go | paste -sd '|' -))$$" .

sizing: servers modules ## Measure the memory of the gateway and of Redis
	cd e2e && go test -run='^TestSizing$$' -v -timeout=$(TIMEOUT) . -compare

# For make faults: a regular expression for SETUP/FAULT, how long to repeat them, the seed of an earlier run,
# and whether to turn confirmation and recovery off.
ONLY := .
FOR := 0
SEED := 0
UNPROTECTED := false

faults: servers modules ## Break gateways and stores, and check what clients saw
	cd e2e/faults && go test -run='^TestFaultSuite$$' -v -timeout=0 -faults='$(value ONLY)' -for=$(FOR) -seed=$(SEED) -unprotected=$(UNPROTECTED)

# Time for each parser. Failing inputs are saved in testdata/fuzz.
FUZZTIME := 1m

# Minimizing inputs would take most of the time where goroutines make the coverage vary.
fuzz: modules ## Fuzz every parser, for a minute each
	@grep -ro --include='*_test.go' 'func Fuzz[A-Za-z]*' * | sed 's|/[^/]*:func | |' | while read -r package target; do \
		echo "$$package $$target"; \
		go test -C "$$package" -run='^$$' -fuzz="^$$target$$" -fuzztime=$(FUZZTIME) -fuzzminimizetime=10x </dev/null || exit 1; done

# Where make build writes the program; a folder if it ends with a slash.
OUTPUT := gateway

build: ## Build the static binary ./gateway
	CGO_ENABLED=0 go build -tags $(TAGS) -trimpath -ldflags "-s -w -X main.version=$(VERSION)" -o $(OUTPUT) ./cmd/gateway

PLATFORMS := linux-amd64 linux-arm64 darwin-amd64 darwin-arm64 windows-amd64 windows-arm64

dist: $(NFPM) ## Build the archives and Debian packages of a release in dist/
	@command -v zip >/dev/null || $(MAKE) --no-print-directory apt-install PACKAGES=zip
	rm -rf dist
	for platform in $(PLATFORMS); do \
		GOOS=$${platform%-*} GOARCH=$${platform#*-} $(MAKE) --no-print-directory build OUTPUT=dist/build/$$platform/ || exit 1; done
	VERSION='$(VERSION)' NFPM='$(CURDIR)/$(NFPM)' deploy/package

setup: servers modules $(NODE_MODULES) $(EXPRESS) $(GOLANGCI_LINT) ## Install everything the other targets need

tidy: ## Tidy go.mod, and make it require the last commit of the Go client
	clients/pin

modules:
	$(call each-module,go mod download)

gcc:
	@command -v $$(go env CC) >/dev/null || { \
		echo 'The race detector needs a C compiler: install gcc, for example with apt-get install gcc libc6-dev' >&2; exit 1; }

# Tests start their own servers and never use a running one. The console needs a browser, and docs/production.md a load balancer.
servers:
	@command -v redis-server >/dev/null || $(MAKE) --no-print-directory apt-install PACKAGES=redis-server
	@PATH="$$PATH:$$(echo /usr/lib/postgresql/*/bin)" && command -v postgres >/dev/null || $(MAKE) --no-print-directory apt-install PACKAGES=postgresql
	@PATH="$$PATH:/usr/sbin" && command -v pgbouncer >/dev/null || $(MAKE) --no-print-directory apt-install PACKAGES=pgbouncer
	@PATH="$$PATH:/usr/sbin" && command -v haproxy >/dev/null || $(MAKE) --no-print-directory apt-install PACKAGES=haproxy
	@command -v curl >/dev/null && command -v openssl >/dev/null || $(MAKE) --no-print-directory apt-install PACKAGES='curl openssl'
	@command -v chromium >/dev/null || $(MAKE) --no-print-directory apt-install PACKAGES=chromium
	@command -v promtool >/dev/null || $(MAKE) --no-print-directory --silent .tools/bin/promtool

# Only unpacked: before Debian 13, it's part of a package that would start a server on the admin port.
.tools/bin/promtool:
	@command -v apt-get >/dev/null || { echo 'The tests need promtool: install Prometheus.' >&2; exit 1; }
	$(SUDO) apt-get update
	mkdir -p .tools/bin .tools/prometheus
	cd .tools/prometheus && { apt-get download promtool 2>/dev/null || apt-get download prometheus; } && dpkg-deb --extract *.deb .
	mv .tools/prometheus/usr/bin/promtool $@
	rm -r .tools/prometheus

# Debian 12 and Ubuntu 24.04 have Node 18. That's too old, so npm adds a newer one, only for the tests.
$(NODE_MODULES): clients/js/package-lock.json
	@command -v npm >/dev/null || $(MAKE) --no-print-directory apt-install PACKAGES='nodejs npm'
	cd clients/js && npm ci --no-audit --no-fund
	cd clients/js && if [ "$$(node -p 'parseInt(process.versions.node)')" -lt 20 ]; then npm install --no-save --no-audit --no-fund node@20; fi
	touch $@

$(EXPRESS): e2e/testdata/express/package-lock.json | $(NODE_MODULES)
	cd e2e/testdata/express && npm ci --no-audit --no-fund
	touch $@

apt-install:
	@for tool in apt-get $(SUDO); do command -v $$tool >/dev/null || { \
		echo "The tests need these packages: $(PACKAGES). Without $$tool, you have to install them yourself." >&2; exit 1; }; done
	$(SUDO) apt-get update
	$(SUDO) env DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends $(PACKAGES)

# Renaming it last guarantees that the file is complete.
$(GOLANGCI_LINT):
	GOBIN='$(CURDIR)/.tools/bin' go install github.com/golangci/golangci-lint/v2/cmd/golangci-lint@$(GOLANGCI_LINT_VERSION)
	mv .tools/bin/golangci-lint $@

# Packs the Debian packages.
$(NFPM):
	GOBIN='$(CURDIR)/.tools/bin' go install github.com/goreleaser/nfpm/v2/cmd/nfpm@$(NFPM_VERSION)
	mv .tools/bin/nfpm $@

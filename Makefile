# Builds, runs and checks Throng. Needs the Go version in go.mod; each check installs what else it needs.

SHELL    := $(firstword $(wildcard /bin/bash) bash)
FUZZTIME ?= 30s
FIRST    ?= 1
# Not default.pgo, with which go test ./... would compile everything twice.
PGO      ?= cmd/throng/cpu.pgo
VERSION  ?= $(shell git describe --tags --always --dirty)
TARGETS  ?= linux/amd64 linux/arm64 darwin/amd64 darwin/arm64 windows/amd64

.DEFAULT_GOAL := help
.PHONY: help build build-pgo run cluster release release-sdks image test test-postgres test-crashes test-released race
.PHONY: suites test-long test-mono sim sim-hundred sim-scenarios sim-preempted mutants-core stress fuzz soak vulncheck generate profile bench fmt

# Gives the rest of a recipe's line the build flags that all targets share.
shared = source .ci/env &&
# Runs or lists the suites of cmd/internal/suite/table.go.
suite = $(shared) go tool suite
# Runs a script of the documentation site.
site = npm --prefix cmd/internal/gen/site run --silent

help: ## Show this list
	@awk -F ':.*## ' '/^[a-z%-]+:.*## / {sub("%", "NAME", $$1); printf "make %-14s %s\n", $$1, $$2}' $(MAKEFILE_LIST)

build: ## Build bin/throng
	@$(SHELL) .ci/compile

build-pgo: ## Build bin/throng with profile-guided optimisation, for benchmarks
	@$(SHELL) .ci/compile -pgo $(PGO)

run: build ## Build, and serve clients on 127.0.0.1:7400 with data in ./data
	bin/throng serve --data-dir ./data --console-link

cluster: build ## Build, and run a cluster of three nodes on this machine, with data in ./data/cluster
	bin/throng cluster

release: ## Build dist/ for Linux, macOS and Windows: static binaries, and their checksums
	@rm -rf dist && mkdir dist
	for target in $(TARGETS); do os=$${target%/*} arch=$${target#*/}; \
		[ $$os = windows ] && end=.exe || end=; \
		CGO_ENABLED=0 GOOS=$$os GOARCH=$$arch go build -trimpath -pgo $(PGO) \
			-ldflags "-s -w -X main.version=$(VERSION)" -o dist/throng-$$os-$$arch$$end ./cmd/throng || exit 1; done
	cd dist && sha256sum throng-* > SHA256SUMS

release-sdks: ## Add the SDKs' packages for npm, NuGet, Unity and Godot to dist/
	@.ci/test-needs typescript dotnet
	.ci/pack-sdks dist

ARCH       ?= $(shell go env GOARCH)
IMAGE_FILE ?= dist/throng-image.tar

image: ## Build the container image for ARCH as dist/throng-image.tar, without Docker; BINARY packs an existing build
	$(if $(BINARY),,$(MAKE) release TARGETS=linux/$(ARCH))
	@mkdir -p $(dir $(IMAGE_FILE))
	go run ./cmd/internal/gen/image $(or $(BINARY),dist/throng-linux-$(ARCH)) throng:$(or $(VERSION),latest) $(IMAGE_FILE)

# Tests that run the server depend on build, or several of them would compile it at once.
test: build ## Run the quick tests, which need only Go
	@$(suite) run quick

test-postgres: build ## Run the tests of the SQL stores on a real PostgreSQL
	@$(suite) run postgres

test-crashes: build ## Kill real servers under load, in a small crash and nemesis run
	@$(suite) run crashes

test-released: build ## Open the data of every release, and upgrade from the last one
	@$(suite) run released

race: ## Run the tests of the concurrent core with the race detector
	@$(suite) run race-core

# The simulation's tests that are not scenarios.
random = '^Test(Sim|Replay)$$'

sim: ## Run the simulation from seed FIRST (1): 40 seeds and the scenarios, or only SEEDS seeds; a failure can be replayed
	@$(suite) run sim -sim.first=$(FIRST) $(if $(SEEDS),-run=$(random) -sim.seeds=$(SEEDS)) $(if $(REPLAYS),-sim.replays=$(REPLAYS))

# This many seeds also check that the simulation is busy enough to find bugs.
sim-hundred:
	$(shared) go tool sim -run='^TestSim$$' -timeout=2h -sim.seeds=100

sim-scenarios: ## Run each of the simulation's scenarios on SEEDS (50) seeds from FIRST (1)
	$(shared) go tool sim -skip=$(random) -sim.first=$(FIRST) -sim.seeds=$(or $(SEEDS),50)

mutants-core: ## Check that the tests catch the planted bugs of Raft's safety, leases, retries and revocation
	@$(suite) run mutants-core

suites: ## List the suites outside the gate; with RANGE=origin/main, only those that your work concerns
	@$(suite) $(if $(RANGE),concerned '$(RANGE)',list)

suite-%: build ## Run one suite, such as suite-cluster, and install what it needs
	@$(suite) run $*

test-long: ## Run all suites, and print their times
	@$(shared) list=$$(go tool suite list) && .ci/run $$(cut -d ' ' -f 1 <<<"$$list")

test-mono: build ## Run the SDK conformance suite on Mono, and again compiled ahead of time
	@.ci/test-needs postgres typescript dotnet mono godot
	$(shared) for mode in jit full-aot; do go test ./cmd/internal/e2e/sdk -v -timeout 30m -sdk.mono $$mode \
		-skip 'Mono|Package|Released|Chromium|Mistakes|Godot|/^(go|typescript|godot)$$|/all/^(go|typescript|godot)$$' || exit 1; done

# Make would expand a $ in these values, and the shell would interpret quotes and &.
.PHONY: test-database
test-database: override export URL := $(value URL)
test-database: override export RUN := $(value RUN)
test-database: ## Run the database tests on your PostgreSQL or CockroachDB at URL, in databases of their own
	@exec $(SHELL) .ci/test-database

sim-preempted: ## Run the simulation on Go's ordinary runtime and all CPUs; a failure cannot be replayed
	$(shared) go test ./shard/internal/sim -count=1 -vet=off -timeout=2h -sim.first=$(FIRST)

stress: ## Repeat the test RUN of package PKG under CPU load
	@RUN='$(value RUN)' .ci/stress

checks = $(addprefix check-,format sizes vet fix systems staticcheck rules modules generated scripts console site sdks godot)
.PHONY: check $(checks)
check: $(checks) ## Run the linters and the house rules, and check that generated files are current

check-format:
	@out=$$(gofmt -l . | grep -v node_modules/); [ -z "$$out" ] || { echo "not formatted, run make fmt:"; echo "$$out"; exit 1; }
check-sizes:
	@big=$$(git ls-files -z | xargs -0 -r stat -c '%s %n' | awk '$$1 > 1048576 { print $$2 }'); \
		[ -z "$$big" ] || { echo "files over 1 MiB do not belong in Git:"; echo "$$big"; exit 1; }
check-vet:
	$(shared) go vet "$$LESS_GC" ./...
check-fix:
	$(shared) go fix -diff "$$LESS_GC" ./...
check-systems:
	$(shared) GOGC=400 GOMEMLIMIT=4GiB go run ./cmd/internal/gen/systems
check-staticcheck:
	$(shared) GOGC=400 GOMEMLIMIT=4GiB go tool staticcheck ./...
check-rules:
	.ci/go-test -count=1 -run=^TestTidy ./cmd/internal/lint
check-modules:
	go mod tidy -diff
check-generated:
	.ci/fresh
check-scripts:
	@.ci/test-needs linters
	shellcheck .ci/*
	luacheck --quiet --std lua51 --read-globals bit32 --no-unused-args lua/throng.lua cmd/internal/cli/script/templates/lua cmd/internal/e2e/sdk/testdata/play \
		cmd/internal/e2e/restore/testdata cmd/internal/languages/testdata
check-console:
	.ci/console
check-site:
	@.ci/test-needs site
	$(site) check
check-sdks:
	$(shared) .ci/sdks
check-godot:
	$(shared) .ci/godot

vulncheck: ## Look for known vulnerabilities in the dependencies; needs the network
	$(shared) go run golang.org/x/vuln/cmd/govulncheck@latest ./...

.PHONY: console screenshots picture
console: ## Rebuild the web console's embedded files; needs Node
	@.ci/test-needs console
	npm --prefix netio/console/web run --silent build -- --outDir ../dist

screenshots: build ## Save every console page to netio/console/web/build/screenshots, and update the manual's picture
	@.ci/test-needs postgres chromium console
	CONSOLE_NODES=3 CONSOLE_SCREENSHOTS=1 npm --prefix netio/console/web test
	cp netio/console/web/build/screenshots/readme-dark.png docs/operate/console.png

# The server embeds the console, so it is built second. With CI, a missing program fails the test instead of skipping it.
picture: console ## Kill a node under a real game, and take the README's picture
	@$(MAKE) --no-print-directory build
	@.ci/test-needs postgres chromium examples emoji
	$(shared) CI=true go test -count=1 -v -vet=off -run=^TestCrashPicture ./cmd/internal/e2e/cluster -picture="$(CURDIR)/docs/start/crash.png"

.PHONY: docs serve-docs test-docs
docs: ## Build the documentation site in bin/site/html; needs Node
	@.ci/test-needs site
	$(site) build

serve-docs: docs ## Build the documentation site, and serve it on 127.0.0.1:4173
	$(site) serve

test-docs: docs ## Check the site's links, search and layout in Chromium, and save bin/site/screenshots
	@.ci/test-needs chromium
	$(site) test

# Later generators compile or read the output of those that are named first. Each runs once.
generate: ## Regenerate the reference pages and generated Go files
	$(shared) GOGC=400 go generate ./cmd/internal/gen/{errors,codec,golang,api,script,sdk} ./...

profile: ## Record the CPU profile for profile-guided optimisation, under a mixed player load
	go run ./cmd/internal/gen/pgo cmd/throng/cpu.pgo

bench: ## Run the Go benchmarks; see docs/reference/benchmarks.md for comparisons with other servers
	go test -run '^$$' -bench . -benchmem ./...

fuzz: ## Fuzz every target for FUZZTIME (30s), one after the other
	@.ci/fuzz $(FUZZTIME)

soak: ## Run SEEDS (2000) seeds of the simulation; with MINUTES=30, check a real server's memory instead
ifdef MINUTES
	$(MAKE) build-pgo
	bin/throng bench soak --minutes $(MINUTES)
else
	$(shared) go tool sim -run TestSim -v -timeout=0 -sim.first=$(FIRST) -sim.seeds=$(or $(SEEDS),2000)
endif

fmt: ## Format all Go files
	gofmt -w .

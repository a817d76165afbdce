# Builds, runs and checks Throng. Needs the Go version in go.mod; make test-long installs the rest.

SHELL    := $(firstword $(wildcard /bin/bash) bash)
FUZZTIME ?= 30s
SEEDS    ?= 2000
# Not default.pgo, with which go test ./... would compile everything twice.
PGO      ?= cmd/throng/cpu.pgo
VERSION  ?= $(shell git describe --tags --always --dirty)
TARGETS  ?= linux/amd64 linux/arm64 darwin/amd64 darwin/arm64 windows/amd64

.DEFAULT_GOAL := help
.PHONY: help build build-pgo run cluster release release-sdks image test test-long test-mono test-needs race race-sim race-build check generate profile bench fuzz soak mutants fmt

# The build and all checks use the same flags as bench/process/program, so each package is compiled once. Only the
# race detector needs cgo; the tag keeps Pebble from compiling zstd's C code then.
build build-pgo check generate test test-long test-mono race mutants: export CGO_ENABLED = 0
# By default, a program built with the race detector sleeps for a second before it exits.
race: export GORACE = atexit_sleep_ms=0
# Model tests look for wrong results, not races, and make test runs them in full.
race: export RAPID_CHECKS ?= 20
build build-pgo check generate test test-long test-mono race race-sim race-build mutants: export GOFLAGS := -trimpath -tags=pebblegozstd $(GOFLAGS)
# Without root, .ci/test-needs links valkey-server and dotnet here.
check test test-long test-mono race: export PATH := $(PATH):$(HOME)/.local/bin

help: ## Show this list
	@awk -F ':.*## ' '/^[a-z-]+:.*## / {printf "make %-11s %s\n", $$1, $$2}' $(MAKEFILE_LIST)

# The compiler takes a sixth less time if it collects garbage less often.
faster = GOGC=400 GOMEMLIMIT=1GiB

# Builds the server with the flags $(1), and counts the packages that go build -v names.
compile = set -eo pipefail; all=($$(go list -deps ./cmd/throng)); \
	$(faster) go build -v $(1) -o bin/throng ./cmd/throng 2>&1 | while IFS= read -r line; do \
		if [[ $$line = *[[:space:]:]* ]]; then printf '%s\n' "$$line"; \
		elif ((++n % 40 == 1)); then echo "compiling package $$n of up to $${\#all[@]}"; fi; done

build: ## Build bin/throng
	@$(call compile)

build-pgo: ## Build bin/throng with profile-guided optimisation, for benchmarks
	@$(call compile,-pgo $(PGO))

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

release-sdks: ## Add the SDKs' packages for npm, NuGet and Unity to dist/
	@.ci/test-needs sdks
	.ci/pack-sdks dist

ARCH       ?= $(shell go env GOARCH)
IMAGE_FILE ?= dist/throng-image.tar

image: ## Build the container image for ARCH as dist/throng-image.tar, without Docker; BINARY packs an existing build
	$(if $(BINARY),,$(MAKE) release TARGETS=linux/$(ARCH))
	@mkdir -p $(dir $(IMAGE_FILE))
	go run ./cmd/internal/gen/image $(or $(BINARY),dist/throng-linux-$(ARCH)) throng:$(or $(VERSION),latest) $(IMAGE_FILE)

test-needs: build # or several tests would compile the server at once
	@.ci/test-needs
	@go mod download # an example's test runs go mod tidy offline

# Runs the suite $(1), numbers the packages as they finish, and repeats the start of each failure at
# the end. Results are not cached, because Go does not know that many tests run the server binary.
# make check vets, and make mutants plants bugs.
suite = set -eo pipefail; packages=($$($(SHELL) .ci/packages $(1))); \
	$(faster) go test -exec '/usr/bin/env -u GOGC -u GOMEMLIMIT' -count=1 -vet=off -timeout 40m \
		-skip '^TestMutants$$' $(2) "$${packages[@]}" | \
	{ n=0 said= failed=; while IFS= read -r line; do case $$line in \
		"ok  "* | FAIL?*) echo "$$line [$$((n += 1))/$${\#packages[@]}]"; \
			[[ $$line = ok* ]] || failed+=$$line$$'\n'$${said:0:1500}$$'\n'; said= ;; \
		*) printf '%s\n' "$$line"; said+=$$line$$'\n' ;; esac; done; printf %s "$$failed"; }

test: build ## Run the quick tests, which need only Go
	@$(call suite,quick,-short)

test-long: test-needs ## Run the long tests: simulation, clusters, databases, upgrades and the manual
	@$(call suite,long,-p $$(($$(getconf _NPROCESSORS_ONLN) + 1))) # they often wait for timers
	@$(call suite,partial,-p 3 -run "$$(.ci/packages partial-tests)")
	@$(call suite,alone,-p 1)

test-mono: test-needs ## Run the SDK conformance suite on Mono, and again compiled ahead of time
	for mode in jit full-aot; do go test ./cmd/internal/e2e/sdk -v -timeout 30m -sdk.mono $$mode \
		-skip 'Mono|Package|Released|Chromium|Mistakes|/^(go|typescript)$$|/all/^(go|typescript)$$' || exit 1; done

# The server's packages whose tests use synctest; with -v, the others.
synctested = $(shell go list -f '{{.ImportPath}} {{.TestImports}} {{.XTestImports}}' \
	./shard/... ./durable/... ./grid/... ./netio/... | grep $(1) testing/synctest | cut -d ' ' -f 1)

# These take minutes with the race detector, and other tests run the same concurrent code.
unraced := ^Test(Cluster|LeadersDieAtEachStep|FeaturesOnADatabase|SameResultsAsAScan
unraced := $(unraced)|ABackupHoldsUpNobody|CheckpointsUnderFaults|CrowdOfClients|BrokenLinks)$$

# Fills the build cache for make race.
race-build:
	@CGO_ENABLED=1 $(faster) go list -race -export -deps -test ./{shard,durable,grid,netio}/... ./lua ./js ./cmd/throng >/dev/null

# Go 1.26's race detector crashes when two timers of a synctest bubble fire at once, so those tests
# run on one CPU.
race-sim:
	CGO_ENABLED=1 go test -race -vet=off -cpu 1 -timeout 1h -skip '$(unraced)' ./shard/internal/sim

race: race-sim ## Run the tests of the server's packages and the abuse tests with the race detector
	@.ci/test-needs
	CGO_ENABLED=1 go test -race -vet=off -cpu 1 -timeout 30m -skip '$(unraced)' $(filter-out %/sim,$(call synctested))
	CGO_ENABLED=1 go test -race -vet=off -skip '$(unraced)' $(call synctested,-v)
	CGO_ENABLED=1 go test -race -vet=off -run Share ./lua ./lua/sandbox
	CGO_ENABLED=1 go test -race -vet=off ./js
	CGO_ENABLED=1 go test -count=1 -race -vet=off -parallel 1 -run '^TestAbuse' ./cmd/internal/e2e/abuse

check: ## Check formatting, vet, other systems, staticcheck, the house rules, go.mod, generated files, the console, the SDKs
	@out=$$(gofmt -l . | grep -v node_modules/); [ -z "$$out" ] || { echo "not formatted, run make fmt:"; echo "$$out"; exit 1; }
	@big=$$(git ls-files -z | xargs -0 -r stat -c '%s %n' | awk '$$1 > 1048576 { print $$2 }'); \
		[ -z "$$big" ] || { echo "files over 1 MiB do not belong in Git:"; echo "$$big"; exit 1; }
	$(faster) go vet ./...
	go run ./cmd/internal/gen/systems
	go tool staticcheck ./...
	go test -count=1 -run '^TestTidy' ./cmd/internal/lint
	go mod tidy -diff
	@.ci/fresh
	.ci/console
	.ci/sdks

.PHONY: console screenshots
console: ## Rebuild the web console's embedded files; needs Node
	@.ci/test-needs console
	npm --prefix netio/console/web run --silent build -- --outDir ../dist

screenshots: build ## Save every console page to netio/console/web/build/screenshots, and update the manual's picture
	@.ci/test-needs
	CONSOLE_NODES=3 CONSOLE_SCREENSHOTS=1 npm --prefix netio/console/web test
	cp netio/console/web/build/screenshots/readme-dark.png docs/operate/console.png

# Later generators compile or read the output of those that are named first. Each runs once.
generate: ## Regenerate the reference pages and generated Go files
	go generate ./cmd/internal/gen/{errors,codec,golang,api,script,sdk} ./...

profile: ## Record the CPU profile for profile-guided optimisation, under a mixed player load
	go run ./cmd/internal/gen/pgo cmd/throng/cpu.pgo

bench: ## Run the Go benchmarks; see docs/reference/benchmarks.md for comparisons with other servers
	go test -run '^$$' -bench . -benchmem ./...

fuzz: ## Fuzz every target for FUZZTIME (30s), one after the other
	@for pkg in $$(go list ./...); do \
		list=$$(go test -list '^Fuzz' $$pkg) || { echo "$$list"; exit 1; }; \
		for target in $$(echo "$$list" | grep '^Fuzz'); do \
			echo "== $$pkg $$target"; \
			go test -run '^$$' -fuzz "^$$target\$$" -fuzztime $(FUZZTIME) $$pkg || exit 1; \
		done; \
	done

soak: ## Run the simulation on SEEDS (2000) seeds, and real servers with a planted bug; with MINUTES=30, check memory instead
ifdef MINUTES
	$(MAKE) build-pgo
	bin/throng bench soak --minutes $(MINUTES)
else
	go test ./cmd/internal/cli/bench -tags planted -run PlantedBug -count=1 -timeout 1h -v
	go test ./shard/internal/sim -run Sim -count=1 -timeout 0 -v -sim.seeds $(SEEDS)
endif

mutants: ## Build each planted bug of bench/mutant, and show how it is found
	go test ./bench/mutant -run '^TestMutants$$' -count=1 -timeout 2h -v
	go test ./cmd/internal/cli/bench -tags planted -run PlantedBug -count=1 -timeout 1h -v

fmt: ## Format all Go files
	gofmt -w .

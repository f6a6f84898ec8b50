# Needs Go, git, make and bash, and the Go module proxy for the first build.
# make test-all also needs a C compiler, for the race detector.

# "make module PATH=..." passes a module path. Restore the search path that it overrides.
ifeq ($(origin PATH),command line)
MODULE := $(PATH)
override PATH := $(or $(shell /bin/sed -zn 's/^PATH=//p' /proc/$$PPID/environ 2>/dev/null | /usr/bin/tr -d '\0'),$(shell /usr/bin/printenv PATH))
endif

SHELL       := bash
.SHELLFLAGS := -euo pipefail -c
.NOTPARALLEL:
.DEFAULT_GOAL := help

GO ?= go
# nines is linked statically, because it copies itself to SSH hosts and into pods. The tests and the
# linters use the same setting, so that they share the compiled packages with make install.
export CGO_ENABLED = 0
# The seed of the property tests. With RAPID_SEED=0, each run tries other cases.
export RAPID_SEED ?= 1
# A timeout for commands that have none of their own.
LIMIT := $(shell command -v timeout >/dev/null && echo timeout 900)

COUNT    ?= 6   # runs of each benchmark; benchstat needs 6 for a confidence interval
BENCH    ?= .   # regular expression that selects benchmarks
PKG      ?= ./...
TESTFLAGS ?=    # for go test; -count=1 ignores cached results
BASE     ?=     # the commit that make check compares with
FUZZTIME ?= 10s # for each fuzz target

.PHONY: help
help: ## list the targets
	@grep -E '^[a-z-]+:.*## ' Makefile | while IFS= read -r line; do printf 'make %-12s %s\n' "$${line%%:*}" "$${line#*## }"; done

# Each of these targets is a list of steps. All its steps run even if one fails, and a summary follows.
# A new step of test-all also needs a job in .github/workflows/ci.yml.
LINT := format vet staticcheck tidy
test:        STEPS = unit
test-all:    STEPS = $(LINT) unit race servers-and-rest
lint:        STEPS = $(LINT)
integration: STEPS = unit servers tools

SUMMARIZED := check test test-all accuracy lint $(LINT) unit race integration bench-once submodules
.PHONY: $(SUMMARIZED)
check: ## lint and test only the packages that your changes can affect; select the changes with BASE=COMMIT
test: ## run the tests that need only Go, except the random searches for planted bugs
test-all: ## make lint, make test with many seeds and the random searches, the race detector, the integration tests, the benchmarks and the other modules
accuracy: ## run the checks of timing accuracy, before results are published (35 minutes on an idle machine)
lint: ## run gofmt, go vet, staticcheck and go mod tidy, changing nothing
race: ## run the concurrent packages' tests with the race detector
integration: ## run the tests that need real servers, namespaces, SSH, a browser or the git history
bench-once: ## run every benchmark once at a small size, to check that it works
submodules: ## lint and test bench/peers and testbed/kubernetes

RECORDS := $(CURDIR)/.test/steps
REPORT  := $(CURDIR)/.test/report
STEP    := $(REPORT) run $(RECORDS)
MAKE_STEPS = $(MAKE) --no-print-directory -k

# The compiler, the linters and the tests are short processes with small heaps, which would spend
# much of their time collecting garbage. The race detector would sleep for a second at each exit.
# Go downloads only GOMAXPROCS modules at a time.
$(filter-out accuracy,$(SUMMARIZED)): export GOGC = 600
$(SUMMARIZED): export GORACE = atexit_sleep_ms=0
test-all: export NINES_SEEDS ?= many
test-all integration: export NINES_INTEGRATION ?= on
$(SUMMARIZED):
	@rm -rf $(RECORDS); $(GO) build -o $(REPORT) ./internal/test/report
	@GOMAXPROCS=16 $(LIMIT) $(GO) list -e -deps -test ./... >/dev/null
	@failed=0; $(MAKE_STEPS) $(addprefix step-,$(or $(STEPS),$@)) || failed=1; \
	$(REPORT) summary $(RECORDS); exit $$failed

# What the steps cover, unless make check narrows it down. The slowest tests start first.
SLOWEST := ./cmd/nines ./conventions
LINTED  := ./...
TESTED  := $(SLOWEST) ./...
MODULES := bench/peers testbed/kubernetes

step-check:
	@plan=$$($(GO) run ./internal/test/affected $(BASE)); \
	list() { sed -n "s/^$$1 //p" <<<"$$plan" | paste -sd' ' -; }; \
	linted=$$(list lint) modules=$$(list module); \
	$(MAKE_STEPS) LINTED="$$linted" TESTED="$$(list test)" MODULES="$$modules" \
	  step-format $${linted:+step-vet step-staticcheck} step-tidy step-unit $${modules:+step-submodules}

# This covers the other modules too.
step-format:
	@$(STEP) gofmt bash -c '! "$$0" -l . 2>&1 | sed "s/$$/: run gofmt -w on it/" | grep .' "$$($(GO) env GOROOT)/bin/gofmt"

step-vet:
	@$(STEP) 'go vet' $(LIMIT) $(GO) vet $(LINTED)

step-staticcheck:
	@$(STEP) staticcheck $(LIMIT) $(GO) tool staticcheck $(LINTED)

step-tidy:
	@$(STEP) 'go mod tidy' $(LIMIT) $(GO) mod tidy -diff

GOTEST := $(GO) test -json -fullpath -vet=off -timeout 30m $(TESTFLAGS)
RACE   := -race -gcflags=all=-dwarf=false
# Many tests wait in real time, so more packages and tests than CPUs run at once.
AT_ONCE := -p 4 -parallel 8
# The packages whose tests contain a regular expression.
packages-with = $$(grep -rl --include='*_test.go' --exclude-dir=testdata '$(1)' */ | xargs -n1 dirname | sort -u | sed 's|^|./|')

step-unit:
	@NINES_INTEGRATION=off $(STEP) 'unit tests' $(GOTEST) $(AT_ONCE) $(filter $(SLOWEST),$(TESTED)) $(TESTED)

# The race detector runs on the packages that start goroutines, which are those that check for
# goroutine leaks. -short omits what would be too slow. All protocols run on the same goroutines,
# so paxos and twopc stand for the others. Package analysis only writes a file concurrently, and
# package verdict is concurrent only in TestParts. The searches of the example raftkv would take too long.
NOT_RACED := adapters/(raft|omnipaxos|threepc|paxoscommit)|internal/protocol/.*|docs/example/raftkv|analysis|analysis/internal/verdict|conventions|bench/peers|testbed/.*
step-race:
	@export NINES_INTEGRATION=off CGO_ENABLED=1; failed=0; \
	$(STEP) 'race detector' $(GOTEST) $(RACE) -short $(AT_ONCE) ./cmd/nines $$(grep -vxE './($(NOT_RACED))' <<<"$(call packages-with,goleak\.)") || failed=1; \
	$(STEP) 'race detector on the analysis' $(GOTEST) $(RACE) -run '^TestParts' ./analysis/internal/verdict && exit $$failed

# Integration tests identify themselves by calling internal/test/testenv. The unit step turns them off and
# lists them. The shell function run takes a part of that list, the name of a step and further flags.
DEFERRED := $(RECORDS)/deferred
RUN_LISTED = failed=0; \
	run() { \
	  tests=$$(sort -u); \
	  $(STEP) "$$1" $(GOTEST) $(AT_ONCE) -timeout 50m "$${@:2}" -run "^($$(cut -d' ' -f2 <<<"$$tests" | sort -u | paste -sd'|' -))\$$" \
	    $$(cut -d' ' -f1 <<<"$$tests" | uniq) || failed=1; \
	}

# The tests of servers and hosts below adapters run with the race detector. Those of the commands render
# reports, which it would slow down too much. Most of them start a cluster, and eight clusters at once can
# starve each other. RabbitMQ takes ten times as long to start on a busy machine, so its cluster runs last.
# The eight servers of sharded MongoDB need more than one CPU, so they run alone too.
ALONE := TestBrokersScenario
MONGO := TestShardedMongoDB
step-servers:
	@$(RUN_LISTED); \
	CGO_ENABLED=1 run 'integration tests of adapters' $(RACE) -short < <(grep /adapters/ $(DEFERRED) | grep -v $(MONGO)); \
	run 'integration tests of commands' -parallel 4 < <(grep /cmd/ $(DEFERRED) | grep -v $(ALONE)); \
	CGO_ENABLED=1 run 'sharded MongoDB' $(RACE) < <(grep $(MONGO) $(DEFERRED)); \
	run 'failover of brokers' < <(grep $(ALONE) $(DEFERRED)); \
	exit $$failed

# These compile other programs or drive a browser, and do not depend on timing.
step-tools:
	@$(RUN_LISTED); \
	run 'integration tests of builds and pages' -p 1 -parallel 1 < <(grep -v -e /adapters/ -e /cmd/ $(DEFERRED)); \
	exit $$failed

# The tests of servers often wait, so the other steps run beside them, at the CPU priority of the servers.
# The pipe holds back their output until the servers are done.
step-servers-and-rest:
	@nice -n 10 $(MAKE_STEPS) step-tools step-bench-once step-submodules 2>&1 | \
	{ failed=0; $(MAKE_STEPS) step-servers </dev/null || failed=1; cat; exit $$failed; }

# Nothing runs beside a measurement, not even the compiler.
step-accuracy:
	@NINES_ACCURACY=1 $(STEP) accuracy $(GOTEST) -count 1 -p 1 -parallel 1 -timeout 50m -run '^TestAccuracy' $(call packages-with,^func TestAccuracy)

# With -short, the large benchmarks shrink their input.
step-bench-once:
	@$(STEP) 'every benchmark once' $(GOTEST) -ldflags=-w -short -run '^$$' -bench . -benchtime 1x $(call packages-with,^func Benchmark)

# These are separate modules, so that users of nines need not download their dependencies.
step-submodules:
	@staticcheck=$$($(GO) tool -n staticcheck); failed=0; \
	for module in $(MODULES); do \
	  $(STEP) $$module bash -ec 'cd "$$1"; $(LIMIT) $(GO) vet ./...; $(LIMIT) "$$0" ./...; $(GOTEST) ./...' "$$staticcheck" $$module || failed=1; \
	done; exit $$failed

# Package golden takes the flag -rewrite from package datadriven. Other test binaries would reject it.
.PHONY: golden
golden: ## rewrite the golden files, including those of make docs; select with PKG=./analysis/...
	@$(GO) test -vet=off $(AT_ONCE) $$($(GO) list -test -f '{{.ImportPath}} {{.Deps}}' $(strip $(PKG)) | sed -n 's/\.test .*\/datadriven[] ].*//p') -rewrite

.PHONY: docs
docs: ## regenerate docs/reference, the deterministic samples in the docs, and the expected help texts
	@$(GO) test -vet=off ./cmd/nines -run '^(TestReferencePages|TestHelp|TestSamples)$$' -rewrite $(DOCS_FLAGS)

# One page at a time, because a live sample measures in real time.
.PHONY: samples
samples: export NINES_INTEGRATION = required
samples: DOCS_FLAGS = -live -parallel 1
samples: docs ## make docs, plus the live samples and the screenshot (needs etcd, Redis, NATS, RabbitMQ, curl, Chromium and an idle machine)

.PHONY: fuzz
fuzz: ## run each fuzz target for FUZZTIME (default 10s)
	@failed=0; \
	for pkg in $$(grep -rl --include='*_test.go' '^func Fuzz' . | xargs -n1 dirname | sort -u); do \
	  for target in $$($(GO) test -list '^Fuzz' $$pkg | grep '^Fuzz'); do \
	    printf '\n== fuzz: %s %s\n' $$pkg $$target; \
	    $(GO) test -run '^$$' -fuzz "^$$target$$" -fuzztime $(strip $(FUZZTIME)) $$pkg || failed=1; \
	  done; \
	done; \
	exit $$failed

.PHONY: bench
bench: ## run the benchmarks COUNT times (default 6); select with BENCH=regexp and PKG=./bench
	@echo 'To compare: make bench > old.txt; change; make bench > new.txt; go tool benchstat old.txt new.txt' >&2
	@$(GO) test -run '^$$' -bench '$(strip $(BENCH))' -count $(strip $(COUNT)) -timeout 60m $(strip $(PKG))

.PHONY: bench-jobs
bench-jobs: ## compare valid episodes per hour of Redis and Patroni, one trial at a time and with --jobs auto
	@NINES_BENCH_JOBS=$(strip $(COUNT)) $(GO) test -run '^$$' -bench '^BenchmarkJobs$$' -benchtime 1x -timeout 120m ./cmd/nines

.PHONY: peers
peers: ## compare nines with go-ycsb, vegeta, porcupine, etcd-io/raft and dragonboat (5 minutes)
	@cd bench/peers && $(GO) run .

.PHONY: reference tables
reference: ## measure and publish results/reference again (90 minutes on an idle machine); select with PARTS='balance peers'
	@$(GO) run ./internal/test/publish -revision '$(or $(REV),HEAD)' -accept '$(or $(ACCEPT),0)' -flags '$(RUNFLAGS)' $(PARTS)

tables: ## regenerate the tables in the docs from results/reference
	@$(GO) run ./internal/test/publish -tables

# The cluster runs in its own namespaces, and is removed at the end.
.PHONY: kubernetes
kubernetes: ## test on temporary local Kubernetes clusters, with reports in OUT (needs root, 15 minutes; PARTS=etcd, failover or job)
	@bin=$$(mktemp -d); trap 'rm -rf "$$bin"' EXIT; \
	$(GO) build -o "$$bin/nines" ./cmd/nines; \
	(cd testbed/kubernetes; $(GO) build -o "$$bin/testbed" .); \
	out=$$(realpath -m '$(or $(OUT),results/kubernetes)'); \
	cd testbed/kubernetes; for part in $(or $(PARTS),etcd failover job); do \
		"$$bin/testbed" -image "$$bin/nines" ./test-$$part "$$bin/nines" "$$out/$$part" || exit; \
	done

.PHONY: install
install: ## install nines in Go's bin directory
	@$(GO) install -ldflags '-s -w' ./cmd/nines
	@bin=$$($(GO) env GOBIN); bin=$${bin:-$$($(GO) env GOPATH | cut -d: -f1)/bin}; \
	echo "$$bin/nines"; command -v nines >/dev/null || echo "$$bin is not on the PATH"

TARGETS ?= linux/amd64 linux/arm64 darwin/amd64 darwin/arm64 windows/amd64

# Git must ignore dist, or Go marks the version as modified.
.PHONY: release
release: ## build static binaries for TARGETS, with checksums, in dist (each first build takes minutes)
	@rm -rf dist; mkdir dist; echo '*' >dist/.gitignore; \
	vcs=false version=$$(grep -o '^[0-9a-f]\{7\}' results/archived.txt || echo unknown); \
	if [ -e .git ]; then vcs=true version=$$(git describe --tags --always --dirty); fi; \
	for target in $(TARGETS); do \
	  name=nines-$$version-$${target/\//-}; mkdir dist/$$name; cp LICENSE README.md dist/$$name; \
	  export GOOS=$${target%/*} GOARCH=$${target#*/}; \
	  exe=; if [ $$GOOS = windows ]; then exe=.exe; fi; \
	  $(GO) build -buildvcs=$$vcs -trimpath -ldflags '-s -w' -o dist/$$name/nines$$exe ./cmd/nines; \
	  tar -C dist -czf dist/$$name.tar.gz $$name; rm -r dist/$$name; \
	done; \
	cd dist; sha256sum *.tar.gz | tee checksums.txt

# go install finds a fork by its module path, which is also the prefix of all imports.
.PHONY: module
module: ## set the module path of a fork: make module PATH=example.org/you/nines
	@[ -n "$(MODULE)" ] || { echo 'usage: make module PATH=example.org/you/nines'; exit 2; }
	@old=$$($(GO) list -m); $(GO) mod edit -module '$(MODULE)'; \
	git ls-files -z '*.go' | xargs -0 sed -i.old -e "s#\"$$old/#\"$(MODULE)/#g" -e "s#^const module = \"$$old\"#const module = \"$(MODULE)\"#"; \
	find . -name '*.go.old' -delete; \
	cd bench/peers; $(GO) mod edit -module '$(MODULE)/bench/peers' -droprequire "$$old" -dropreplace "$$old" \
	  -require '$(MODULE)@v0.0.0' -replace '$(MODULE)=../..'

.PHONY: quickstart
quickstart: ## run the built-in quickstart scenario (1 minute)
	@$(GO) run ./cmd/nines run

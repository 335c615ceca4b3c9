# Most targets need only Go. `race` also needs a C compiler, the images, `up` and `down` need Docker, and
# `bench-live` needs etcd.

GO ?= go
# Debian's package has docker-compose; docker compose is the same.
COMPOSE ?= docker-compose
# Keep build paths out of the node image.
TRIM ?= -trimpath

# ./... skips the tools in .ci.
ALL = ./... $(sort $(dir $(wildcard ./.ci/*/*.go)))

# Without PGO and vet (lint runs vet), no package is compiled twice. Tests that build programs inherit these flags.
test sweep servers mutation explanations crash-live: export GOFLAGS += -pgo=off -vet=off

# The race detector is slow, so it covers only packages that start goroutines.
RACED = ./internal/campaign/fuzz ./internal/campaign/live ./raft/server/...

# Go's default timeout of ten minutes is too short for a slow machine.
PATIENT = -timeout 30m

# Seeds per scenario in `make sweep`.
SEEDS ?= 50

# Where `make module` writes.
OUT ?= bin/module

.PHONY: help build test sweep others race race-tests lint bench bench-live crash-live profile generate image up down module dist ci
.PHONY: explanations servers mutation bench-compare real-bugs raftsim-image

help: ## list the targets
	@sed -n 's/^\([a-z-]*\):.*## /  make \1\t/p' $(MAKEFILE_LIST) | expand -t 20

build: ## build the commands into bin/
	$(GO) build -o bin/ ./cmd/...

test: ## run the short tests, in about three minutes
	$(GO) test -short $(PATIENT) $(ALL)

sweep: ## run the long tests: 50 seeds per scenario (SEEDS=200 for all), mutants, the commands in the docs
	$(GO) test $(PATIENT) ./scenarios -run '^TestScenarios$$' -most $(SEEDS)
	$(GO) test $(PATIENT) $$($(GO) run ./.ci/long ./...) -skip '^TestScenarios$$'

servers: ## run the tests of native programs (Linux x86-64); a test is skipped if its program is not installed
	$(GO) test $(PATIENT) -count=1 ./internal/linux/tracer/... ./internal/linux/kernel/...
	$(GO) test $(PATIENT) -count=1 $$($(GO) run ./.ci/long -native ./...)

mutation: ## prove that each top-level and regression scenario catches its mutant
	$(GO) test -timeout 70m ./internal/campaign/mutation -every \
		-run 'TestEveryHeadIsProven|Regression|TestReadsAreSeenByRefinement'

explanations: ## test that every mutant is caught, and that its explanation shows the first wrong step
	$(GO) test -timeout 70m ./internal/campaign/mutation -every -run TestExplanationsHaveWhatWentWrong

others: ## test go.etcd.io/raft with 20 seeds of every scenario
	$(GO) -C scenarios/subjects/etcd test $(PATIENT) . -count 1 -seeds 20

race: race-tests ## run the concurrent packages and one seed of every scenario under the race detector
	$(GO) run -race ./cmd/raftsim run --seeds 2..2

race-tests:
	$(GO) test $(PATIENT) -race -short $(RACED)
	$(GO) test $(PATIENT) -race -short ./internal/cli/full ./internal/cli/commands -run 'Interrupt|Fuzz'

lint: ## run gofmt, vet, staticcheck, the determinism rules, and golangci-lint on new code
	@unformatted=$$(gofmt -l .); test -z "$$unformatted" || { echo "run gofmt -w on:"; echo "$$unformatted"; exit 1; }
	$(GO) vet $(ALL)
	$(GO) tool staticcheck $(ALL)
	$(GO) run ./.ci/determinism
	.ci/lint-new

bench: ## benchmark the simulator on one CPU
	$(GO) run ./cmd/raftsim bench

bench-compare: ## print the table in docs/evidence.md: raftsim beside go.etcd.io/raft, median of five runs
	$(GO) build -o bin/ ./cmd/raftsim
	$(GO) -C scenarios/bench/peer run . -raftsim "$(CURDIR)/bin/raftsim"

real-bugs: ## print the table in docs/evidence.md: CPU time until fuzz reports each bug (Linux; ARGS=-h lists options)
	$(GO) run ./.ci/realbugs $(ARGS)

bench-live: ## compare three raftd nodes with three etcd nodes (apt-get install etcd-server), with fsync on
	$(GO) run ./raft/server/benchlive

crash-live: ## 2,000 SIGKILLs and 500 power failures of real nodes under load, and 1,200 in the simulator: as root on Linux, in about 20 minutes
	$(GO) test -timeout 3h ./cmd/raftd -run 'TestKilledUnderLoad|TestPowerFailures' -v -count 50 -kills 40 -cuts 10
	$(GO) run ./cmd/raftsim run cmd/raftd/testdata/power-cuts.yaml

profile: ## profile the benchmarks and update default.pgo
	$(GO) test -trimpath ./internal/campaign/bench -run '^$$' -bench 'Workloads/(idle|load|lockstep|chaos|swarm)' -benchtime 2x -cpuprofile cmd/raftsim/default.pgo -o /dev/null

generate: ## regenerate generated files
	$(GO) generate ./...

image: ## build the raftd container image
	mkdir -p bin/image/data
	CGO_ENABLED=0 GOOS=linux $(GO) build $(TRIM) -ldflags '-s -w' -o bin/image/raftd ./cmd/raftd
	docker build -q -t raftsim/raftd .

raftsim-image: ## build the raftsim container image, for fuzzing on many machines
	mkdir -p bin/image/tmp
	CGO_ENABLED=0 GOOS=linux GOARCH=amd64 $(GO) build $(TRIM) -ldflags '-s -w' -o bin/image/raftsim ./cmd/raftsim
	docker build -q -t raftsim/raftsim -f scenarios/fuzz/Dockerfile .

up: image ## start five nodes in containers
	$(COMPOSE) up -d

down: ## remove the containers and their data
	$(COMPOSE) --profile join down -v

module: ## copy the tree under another module path: make module MODULE=example.com/you/raftsim
	@test -n "$(MODULE)" || { echo "MODULE is required: make module MODULE=example.com/you/raftsim"; exit 1; }
	$(GO) run ./.ci/module copy $(MODULE) $(OUT)
	@echo "wrote $(OUT); commit it, tag it (v0.1.0) and push it to the repository for $(MODULE)"

dist: ## build Linux, macOS and Windows archives and Debian packages into bin/dist
	$(GO) run ./.ci/dist

ci: ## run every CI step
	.ci/run

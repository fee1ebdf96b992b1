# Plain `make` lists the first targets, and `make help-all` all of them. Recipes stay a few lines long:
# the work is in TypeScript under tools/, test/ and bench/, run by the Node that package.json pins.
SHELL := /bin/bash
.SHELLFLAGS := -euo pipefail -c
.DEFAULT_GOAL := help
MAKEFLAGS += --no-print-directory
MACHINE_PATH := $(subst $(CURDIR)/node_modules/.bin:,,$(PATH))
export PATH := $(CURDIR)/node_modules/.bin:$(PATH)

# `make help` lists this section, so it stays short.
##@ Start here
.PHONY: demo
demo: prerequisites-demo deps ## a cluster, five Redis, three replicas, a Sentinel failover and other faults: [DEMO_FLAGS=--help] [OFFLINE=1]
	@node tools/demo/main.ts $(DEMO_FLAGS)

.PHONY: verify
verify: deps ## generated files, format, lint, types, unit tests, clean tree (no services)
	@node tools/verify.ts

.PHONY: test-changed
test-changed: prerequisites-test $(if $(filter 1,$(LIST)),deps,setup) ## all variants of the tests that your change touches: [BASE=origin/HEAD] [LIST=1] [STAGES="unit cluster"]
	@node tools/test.ts --changed $(if $(filter 1,$(LIST)),--list) $(STAGES)

.PHONY: test
test: prerequisites-test setup ## what CI runs: checks, tests, the short demo; ends with the count (about ten minutes): [NO_SKIPS=1]
	@node tools/test.ts

.PHONY: test-all
test-all: prerequisites-test setup-all ## the same with all variants, make e2e, and the oldest and newest Kubernetes (about three hours); a skipped test fails it: [NO_SKIPS=0]
	@NO_SKIPS="$${NO_SKIPS:-1}" node tools/test.ts --all

.PHONY: generate
generate: deps ## write the generated files: the CRD, the reference pages, the files of the chart
	@node tools/generate.ts

.PHONY: format
format: deps ## format all files
	@oxfmt

install: ## build, push, install and check it in your cluster: REGISTRY=registry.example.com/team [CONTEXT=] [NAMESPACE=] [VALUES=file]

##@ More of the demo
.PHONY: demo-fleet
demo-fleet: prerequisites-demo deps ## three clusters run one LockedCronJob together, and whole clusters break: [DEMO_FLAGS=--short] [OFFLINE=1]
	@node tools/demo/main.ts --fleet $(DEMO_FLAGS)

.PHONY: demo-down
demo-down: deps ## end what DEMO_FLAGS=--keep left running
	@node tools/demo/main.ts --down

##@ While you work
.PHONY: test-unit
test-unit: deps ## the tests that need nothing but Node
	@vitest run --project unit --project simulated

.PHONY: ui
ui: deps ## the page of `lockedcron ui`, built from src/ui, for your current cluster: [UI=--help]
	@node tools/ui/build.ts
	@node src/cli/main.ts ui $(UI)

.PHONY: docs
docs: deps ## the manual as a static site with search, into dist/site: [SITE_BASE=/path/ under which it is served]
	@node tools/site/main.ts $(SITE_BASE)

.PHONY: screenshots
screenshots: setup ## the pictures of the page in docs/images, from the page as it is now
	@node tools/picture/screenshots.ts

.PHONY: kubernetes-schema
kubernetes-schema: prerequisites-tools deps ## take the schemas of Kubernetes from the API server of the pinned version, then make generate
	@NODE_USE_ENV_PROXY=1 node tools/crd/refresh.ts
	@node tools/generate.ts

.PHONY: tzdata
tzdata: deps ## take the time zones of TZDATA=DIR, a zoneinfo folder of a newer tz database, into the product
	@node tools/tzdata/generate.ts $(if $(TZDATA),--from $(TZDATA))

.PHONY: lint
lint: deps ## lint
	@node tools/verify.ts lint

.PHONY: types
types: deps ## check types
	@node tools/verify.ts types

##@ Measure
.PHONY: bench
bench: bench-schedule bench-calendars bench-open-times bench-twin bench-manifests bench-footprint bench-run-locks bench-whole-life bench-burst bench-full-hour bench-tick bench-marks bench-coordination bench-fair bench-migrate bench-commands bench-proof bench-ui bench-lock bench-once ## all but bench-compare, one after the other (about two hours; results in bench/out)

.PHONY: bench-whole-life
bench-whole-life: setup ## the main benchmark: what a run costs over its whole life, beside CronJob (bench/out/whole-life.json)
	@node bench/whole-life.ts $(BENCH)

.PHONY: bench-burst
bench-burst: setup ## the last of 1,000 runs that are due at once, beside CronJob (bench/out/burst.json)
	@node bench/burst.ts $(BENCH)

.PHONY: bench-full-hour
bench-full-hour: setup ## until 300 hourly jobs have their pods, beside CronJob, with the controller manager's defaults (bench/out/full-hour.json)
	@node bench/full-hour.ts $(BENCH)

.PHONY: bench-compare
bench-compare: setup ## what a run costs with the working tree and with HEAD, to a few percent: [BENCH="--builds COMMIT,."]
	@node bench/compare.ts $(BENCH)

.PHONY: bench-tick
bench-tick: setup ## from the scheduled time to the Job of one run, also when a replica dies (bench/out/tick.json)
	@node bench/tick.ts $(BENCH)

.PHONY: bench-marks
bench-marks: setup ## tick to Job, with and without the marks in Redis (bench/out/marks.json)
	@node bench/marks.ts $(BENCH)

.PHONY: bench-coordination
bench-coordination: setup ## from the end of a job or a free slot to the next Job, and requests with 1,000 waiters (bench/out/coordination.json)
	@node bench/coordination.ts $(BENCH)

.PHONY: bench-ui
bench-ui: setup ## the first view of the web UI, local and in the cluster, and the server's memory with 20 tabs (bench/out/ui.json)
	@node bench/ui.ts $(BENCH)

.PHONY: bench-fair
bench-fair: setup ## how late a run is while another namespace has huge, due or broken jobs (bench/out/fair.json)
	@node bench/fair.ts $(BENCH)

.PHONY: bench-migrate
bench-migrate: setup ## how long lockedcron migrate and the takeover label take for 200 idle CronJobs, both ways (bench/out/migrate.json)
	@node bench/migrate.ts $(BENCH)

.PHONY: bench-commands
bench-commands: setup ## list, status and trigger beside kubectl, and until new jobs have a status (bench/out/commands.json)
	@node bench/commands.ts $(BENCH)

.PHONY: bench-proof
bench-proof: setup ## the proof of a month for 200 daily jobs, beside kubectl get of their records (bench/out/proof.json)
	@node bench/proof.ts $(BENCH)

.PHONY: bench-footprint
bench-footprint: setup ## start to ready, CPU and memory of a replica at rest
	@node bench/footprint.ts $(BENCH)

.PHONY: bench-schedule
bench-schedule: deps ## the calendar: next, ranges, memory of 10,000 schedules
	@node --expose-gc bench/schedule.ts

.PHONY: bench-calendars
bench-calendars: deps ## holiday calendars: time and memory for ten times the input, and what a time zone costs
	@node bench/calendars.ts

.PHONY: bench-twin
bench-twin: deps ## lost and doubled runs and needless alerts in a simulated month, as plain CronJobs and taken over: [BENCH="--seed 2 --details"]
	@node test/simulation/twin/main.ts $(BENCH)

.PHONY: bench-open-times
bench-open-times: deps ## a job that has failed each minute for a week, beside a healthy one
	@node test/simulation/week.ts

.PHONY: bench-manifests
bench-manifests: deps ## lint and convert: CPU time and memory for ten times the input (bench/out/manifests.json)
	@node bench/manifests.ts $(BENCH)

.PHONY: bench-run-locks
bench-run-locks: setup ## what 1,000 live run locks cost: CPU, Redis calls (bench/out/run-locks.json)
	@node bench/run-locks.ts $(BENCH)

.PHONY: bench-lock
bench-lock: setup ## acquire and release beside raw commands and other Redlock libraries (bench/out/lock.json)
	@node bench/lock/main.ts $(BENCH)
	@node bench/lock/own.ts

.PHONY: bench-once
bench-once: setup ## once() beside SET NX PX: duplicates and losses under faults, and latency (two minutes; bench/out/once.json)
	@node bench/lock/once.ts

.PHONY: soak
soak: setup ## 100,000 scheduled runs under random faults; goes on after an interruption (hours): [SOAK_RUNS=2000] [SOAK_SEED=n] [SOAK_LOAD=0] [SOAK_FAULTS=16]
	@node test/chaos/endurance/main.ts

.PHONY: soak-fleet
soak-fleet: setup ## 10,000 scheduled times in three clusters under random faults (an hour): [SOAK_RUNS=2000] [SOAK_SEED=n]
	@node test/fleet/endurance/main.ts

.PHONY: soak-tests
soak-tests: setup ## what is random or needs luck, in many rounds, and the protocol's model with wide bounds (hours, 6 GB): [SOAK=test/lock]
	@NODE_OPTIONS=--max-old-space-size=6000 vitest run --project soak $(SOAK)

.PHONY: fuzz
fuzz: deps ## texts that people can write, put to everything that reads them (an hour)
	@vitest run --project fuzz

.PHONY: mutate
mutate: deps ## random faults in the ledger and decision code, and which of them no test catches (ten minutes): [SEED=n] [COUNT=100]
	@node tools/mutate/main.ts $(if $(SEED),--seed $(SEED)) $(if $(COUNT),--count $(COUNT))

##@ Upkeep
.PHONY: help
help: ## the targets that you need first
	@awk 'BEGIN { FS = ":.*## " } \
	  /^##@ / { isFirst = $$0 == "##@ Start here" } \
	  isFirst && /^[a-z][a-z0-9-]*:.*## / { sub(/:? \[.*/, "", $$2); printf "  make %-13s %s\n", $$1, $$2 } \
	  END { print "\nAll targets, with their settings: make help-all" }' $(MAKEFILE_LIST)

.PHONY: help-all
help-all: ## this list
	@awk 'BEGIN { FS = ":.*## " } \
	  /^##@ / { printf "\n%s\n", substr($$0, 5) } \
	  /^[a-z][a-z0-9-]*:.*## / { printf "  make %-17s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

.PHONY: setup
setup: prerequisites-demo deps ## install what is missing: packages, Redis, cluster binaries (once)
	@NODE_USE_ENV_PROXY=1 node tools/setup.ts

# The packages alone. npm runs on the machine's own Node: the one in node_modules is being replaced.
.PHONY: deps
deps:
	@node tools/installed.mjs 2>/dev/null || { \
	  PATH="$(MACHINE_PATH)" && sh tools/prerequisites.sh deps && \
	  echo "installing npm packages (once, about a minute)" && \
	  { node -e 'setInterval(console.log, 30_000, "… npm ci")' & trap "kill $$! 2>/dev/null || :" EXIT; } && \
	  npm ci --include=dev --loglevel=error; }

.PHONY: prerequisites-tools prerequisites-demo prerequisites-test
prerequisites-tools prerequisites-demo prerequisites-test:
	@PATH="$(MACHINE_PATH)" sh tools/prerequisites.sh $(@:prerequisites-%=%)

node_modules: deps

.PHONY: clean
clean: ## remove what was built here (not the cache of cluster binaries)
	rm -rf node_modules dist coverage bench/out bench/node_modules tools/site/node_modules

# Targets that live beside what they start: tools/cluster/cluster.mk and its like.
include $(wildcard tools/*/*.mk test/*/*.mk)

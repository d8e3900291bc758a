# .ci/checks.yaml has the checks, and each can be a target: make test, make long, make browser. make checks lists them.

TIME  ?= 1h
JOBS  ?= 2
SINCE ?=
RANGE ?= 0

RUNNER := go run ./cmd/internal/tools/checks
NAMES  := $(shell sed -n 's/^  - name: //p' .ci/checks.yaml)
GROUPS := $(foreach name,$(NAMES),$(firstword $(subst /, ,$(name))))
CHECKS := $(sort $(NAMES) $(GROUPS))

.PHONY: help run hunt bugs release-check soak checks figures dist rename clean $(CHECKS)

help: ## list the main targets
	@awk -F ': ## ' '/^[a-z-]+: ## / { printf "  make %-15s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

run: ## the main job: compare three protocols when the leader crashes
	go run ./cmd/lightcone compare primary-backup quorum raft --crash leader

hunt: ## hunt a thousand seeds of raft-wan on all cores
	go run ./cmd/lightcone hunt raft-wan --seeds 1..1000

bugs: ## count the seeds needed to catch each planted bug
	go run ./cmd/lightcone bugs

test: ## run the quick tests

core: ## run the quick tests of the engine, the protocols, the models and the main commands

release-check: ## decide whether this commit can be released; it resumes, and SINCE=COMMIT keeps earlier passes
	@$(RUNNER) -release -jobs $(JOBS) -since '$(SINCE)'

soak: ## spend TIME (1h) on large samples, fuzzing and other projects' code, with new seeds
	@$(RUNNER) -soak $(TIME)

checks: ## list all checks and benchmarks, with the changes that need each; make NAME runs one
	@$(RUNNER) -list

$(CHECKS):
	@$(RUNNER) -range $(RANGE) $@

figures: ## regenerate the committed tables, plots, command output and reference pages
	go test -count=1 -run 'Figures|SchemaIsCurrent' ./experiments/tests -update
	go test -count=1 -run 'Pictures|Sweeps|Page' ./internal/studies/classics/validation -update
	go test -count=1 -run 'Gallery' ./experiments/tests -update
	LIGHTCONE_LONG=full go test -count=1 -timeout 30m -run 'Documented|README(Diagram|Questions)|ExerciseDiagram|TestingTutorial' ./cmd/tests -update

dist: ## build release archives for Linux, macOS and Windows, with checksums, in bin/dist (needs git)
	go run ./cmd/internal/tools/dist -o bin/dist

rename: ## change the path of the module to MODULE, to publish it
	go run ./cmd/internal/tools/rename "$(MODULE)"

clean: ## remove the files that the targets create, including the results of the checks
	rm -rf bin out

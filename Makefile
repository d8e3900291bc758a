# The targets help, run, test, long and bench need only Go, bash and awk. The other targets name any program that is missing.

# SAMPLE=1 shortens the checks whose description ends with [sample]. CONTRIBUTING.md says what they then leave out.
SAMPLE      :=
SAMPLING    := $(filter 1,$(SAMPLE))
RUNS        ?= 10000
SETTINGS    ?= 100
FIRST       ?= 0
FUZZTIME    ?= 30s
PYTHON      ?= python3
AXE         ?= bin/axe/node_modules/axe-core/axe.min.js
RELEASED    := 8c0da1c 665d89b c2029b7b b7dd208c 83fac109 946f2b96 c5f72838
APIDIFF     ?= golang.org/x/exp/cmd/apidiff@v0.0.0-20261113113407-e3970619a1a4
STATICCHECK ?= honnef.co/go/tools/cmd/staticcheck@v0.8.2
DELVE       ?= github.com/go-delve/delve/cmd/dlv@v1.27.2
NEXT_GO     ?= go1.27.0
LONG        := LIGHTCONE_LONG=1
# The web page is built with -trimpath. Using it for all WebAssembly lets the builds share the compiled standard library.
WASM        := PATH="$$PATH:$$(go env GOROOT)/lib/wasm" GOOS=js GOARCH=wasm GOFLAGS="$$GOFLAGS -trimpath"
HARNESSES   := subjects subjects-portability confirm-fixes systems systems-repeat programs programs-repeat etcd-upgrade etcd-raft etcd-library reproductions etcd-failover real-bugs rediscover search-gain newest real-alarms etcd-availability
REAL        := cmd/internal/realservices
PINNED      := ./sim/... ./models/... ./protocols/... ./experiments/explore
SAMPLED     := -run 'Golden|Digest|Bits' ./sim ./models/workload ./models/network
SIMULATED   := ./sim ./sim/abstract ./sim/amount ./sim/brief ./sim/check ./sim/explore ./internal/untimed ./sim/measure ./sim/notation ./sim/property ./sim/rerun ./sim/shrink ./sim/spell ./sim/trace ./models/... ./protocols/...
# The packages that use concurrency. Files behind a build tag or in testdata do not count.
CONCURRENT   = $$(go list -f '{{range .GoFiles}}{{$$.ImportPath}}/{{.}} {{end}}{{range .TestGoFiles}}{{$$.ImportPath}}/{{.}} {{end}}{{range .XTestGoFiles}}{{$$.ImportPath}}/{{.}} {{end}}' ./... | \
               tr ' ' '\n' | sed "s,^$$(go list -m)/,./," | xargs grep -lE '^\s*go |sync\.|\.Go\(' | xargs -n1 dirname | sort -u)

.DEFAULT_GOAL := help
.PHONY: help checks release-check run hunt bugs swarm alarms test long large check lint api fixes published disguises explore relations recovery coverage calibration claims maelstrom study-commands studies tutorial mutants corpus rare-window real-services race browser axe cluster portability notebooks fuzz dist install-check bench bench-hunt bench-programs bench-simpy rename figures clean harnesses debugger next-go $(HARNESSES)

help: ## list the main targets
	@awk -F ': ## ' '/^[a-z-]+: ## / { printf "  make %-15s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

checks: ## list the checks of single parts, such as race, browser and corpus
	@awk -F ': ### ' '/^[a-z-]+: ### / { printf "  make %-15s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

run: ## the main job: Raft in five regions under faults, as its clients see it
	go run ./cmd/lightcone run raft-wan --seed 7

hunt: ## hunt a thousand seeds of raft-wan on all cores
	go run ./cmd/lightcone hunt raft-wan --seeds 1..1000

bugs: ## count the seeds needed to catch each planted bug
	go run ./cmd/lightcone bugs

# etcd's Raft has a real bug (docs/etcd-raft-async-storage.md), so the command exits with 1. The target accepts only that failure.
swarm: ### hunt every planted bug without hints, and check RUNS (10000) runs of each correct protocol (half a CPU hour)
	go build -o bin/lightcone ./cmd/lightcone
	@mkdir -p out
	bin/lightcone bugs --swarm --runs $(RUNS) --out out/bugs >out/bugs.txt || [ $$? = 1 ]
	@cat out/bugs.txt
	@grep -Eq '^([0-9]+) of \1 caught' out/bugs.txt
	@! awk '/^[a-z]/ { protocol = $$1 } $$1 == "(none)" && $$4 != "nothing" { print protocol ":" $$0 }' out/bugs.txt | \
		grep -v '^etcdraft:.* election safety at seed [0-9]*$$'

alarms: ### check that RUNS (10000) random scenarios of every protocol raise no false alarm
	go test -count=1 -timeout 24h -v -run NoFalseAlarm ./experiments -experiments.random $(RUNS)

# make check runs vet.
test: ## the quick tier of the tests (under two minutes on two cores)
	.ci/test ./...

long: ## the tests at full size, including those that make test skips [sample]
ifdef SAMPLING
	.ci/sample
else
	$(LONG) go test -vet=off -timeout 60m ./...
endif

large: ### the tests of which make long runs a sample: the classics, and scenarios with very many mistakes
	go test -count=1 -timeout 60m -run '^TestExam$$' ./experiments/exam -seeds 1000
	go test -count=1 -timeout 60m -v -run '^TestChord' ./experiments/exam -chord.full
	go test -count=1 -timeout 60m -run '^TestVeryWrong$$' ./experiments -experiments.mistakes 20000

check: ## formatting, vet, staticcheck, and the determinism rules
	@test -z "$$(gofmt -l .)" || { echo "not gofmt-ed:"; gofmt -l .; exit 1; }
	go vet ./...
	$(WASM) go vet -tags norafts ./cmd/engines/... ./experiments/page
	GOGC=400 go run $(STATICCHECK) ./...
	go build -o bin/detvet ./cmd/detvet
	go vet -vettool=bin/detvet $(SIMULATED)

lint: ## flake8, mypy and ESLint on Python and JavaScript (needs flake8, mypy and npm)
	.ci/lint

# apidiff does not follow an alias into another package, so cmd/moved judges the packages whose names have moved since a release.
# Nobody can import cmd/lightcone, and the version constant changes with each release.
# The source of each released command is a program written against the released packages, so it must build with the current ones.
MOVED := lightcone/experiments lightcone/experiments/figure lightcone/experiments/table lightcone/models/fault lightcone/protocols
NEW_VERSION := '^- \./experiments(/scenario)?\.Version: value changed from '
SINCE_0_3 := '^- \./experiments(/scenario)?\.Version: value changed from |^- \./sim/clustertest/(nodebuild|programhost|testcommand)\.[^:]+: changed from '
# These packages have aliases for types in experiments/internal/studies. The first release has only the first of them.
# experiments/faults had only tests, so no program can have imported it.
STUDY_TYPES := lightcone/experiments lightcone/experiments/availability-raft lightcone/experiments/detectors
STUDY_MOVES := '^- \./experiments(/availability-raft|/detectors)?\.(Bench|NewBench|CompareAvailability|Comparison|Forced|GapTerm|Pair|Replicated|Way): changed from |^- package lightcone/experiments/faults: removed$$'
# fault.Span is an alias of measure.Span, which cmd/moved checks too.
SPAN_MOVES := '^- \./models/fault\.(Span|Spans|SpansOf): changed from '
# COMPATIBLE prints the incompatible changes since release $(1) that do not match $(2), and fails if there is one.
# grep exits with 1 if it prints nothing, and with 2 if the file is missing.
COMPATIBLE = grep -vE $(2) bin/released/$(1).txt; [ $$? = 1 ]
api: ## check that programs written against each released version still build (needs git, with the history) [sample]
	@rm -rf bin/released bin/_written && mkdir -p bin/released bin/_written
	go run $(APIDIFF) -m -w bin/released/current.api lightcone
	@set -e; for v in $(if $(SAMPLING),$(lastword $(RELEASED)),$(RELEASED)); do \
		echo "api: $$v"; mkdir bin/released/$$v; git archive $$v | tar -x -C bin/released/$$v; \
		(cd bin/released/$$v && go run $(APIDIFF) -m -w ../$$v.api lightcone); \
		go run $(APIDIFF) -m -incompatible bin/released/$$v.api bin/released/current.api > bin/released/$$v.all; \
		grep -vE -e $(STUDY_MOVES) -e $(SPAN_MOVES) bin/released/$$v.all > bin/released/$$v.txt || true; \
		[ $$v = $(firstword $(RELEASED)) ] || go run ./cmd/moved bin/released/$$v . $(STUDY_TYPES) lightcone/models/fault; \
	done
	@$(call COMPATIBLE,c5f72838,$(NEW_VERSION))
ifndef SAMPLING
	@$(call COMPATIBLE,946f2b96,$(NEW_VERSION))
	@$(call COMPATIBLE,83fac109,$(NEW_VERSION))
	@$(call COMPATIBLE,b7dd208c,$(SINCE_0_3))
	go run ./cmd/moved bin/released/b7dd208c . $(addprefix lightcone/sim/clustertest/,nodebuild programhost testcommand)
	@$(call COMPATIBLE,8c0da1c,'^- \./cmd/lightcone\.Main: removed$$|^- \./(experiments|experiments/figure|experiments/table|models/fault|protocols)\.[^:]+: (value )?changed from ')
	@$(call COMPATIBLE,665d89b,'^- \./experiments(/scenario)?\.Version: value changed from |^- \./protocols/services\.[^:]+: changed from ')
	@$(call COMPATIBLE,c2029b7b,$(SINCE_0_3))
	go run ./cmd/moved bin/released/8c0da1c . $(MOVED)
	go run ./cmd/moved bin/released/665d89b . lightcone/protocols/services
	@cp -r bin/released/8c0da1c/cmd/lightcone bin/released/665d89b/cmd/command bin/_written
	go build -o /dev/null ./bin/_written/lightcone ./bin/_written/command
endif

fixes: ### check that replay confirms the fixes of ten planted bugs, and rejects thirty other edits
	go test -count=1 -timeout 0 -v -run RealFixes ./experiments -experiments.fixes

published: ### measure simtest.Hunt on ten published bugs, and hunt their fixed protocols for two to five minutes each (35 CPU minutes)
	go test -count=1 -timeout 0 -v -run 'Published' ./sim/simtest -published

disguises: ### hunt the published protocols with unrelated timers and other changes that must not affect the verdict (20 CPU minutes)
	go test -count=1 -timeout 0 -v -run Disguised ./sim/simtest -disguises
	go test -count=1 -timeout 0 -v -run 'Disguised/.*/plain' ./sim/simtest -disguises -under-main

explore: ### measure the untimed model checker on the published bugs and Raft, and against Spin if it is installed (ten CPU minutes)
	LIGHTCONE_LONG=1 go test -count=1 -timeout 0 -v -run 'Published|Generated|TwoPhase' ./sim/explore -published
	go test -run '^$$' -bench Spin -benchtime 1x ./sim/explore

relations: ### check the relations between duration and availability metrics, for every protocol and fault (three CPU minutes)
	go test -count=1 -timeout 60m -run Relations ./experiments -experiments.relations 1

recovery: ### check that the stores carry their load and recover, in SETTINGS (100) random settings each, from number FIRST (0) on (six CPU minutes)
	go test -count=1 -timeout 0 -v ./experiments/internal/recovery -settings $(SETTINGS) -first $(FIRST) | awk '!/^ *(=== RUN|--- PASS)/; /^ok/ { ok = 1 } END { exit !ok }'

coverage: ### measure how often confidence intervals contain the true value (several minutes)
	go test -count=1 -timeout 60m -v -run TestIntervalsCoverAtEveryLoad ./experiments -coverage

calibration: ### count how often a sweep's intervals, bounds and sentences are wrong, and how often they miss an effect (13 CPU minutes)
	go test -count=1 -timeout 60m -v ./experiments/internal/calibration -sweeps 200

claims: ### check the statements about services by experiment, on 500 random service graphs (several minutes)
	go test -count=1 -timeout 60m -v -run RandomGraphs ./experiments/services -graphs 500

maelstrom: ### test nodes in Go, Python and JavaScript with 100 seeds, and the transaction checker against brute force (needs Python and Node)
	go test -count=1 -timeout 60m ./experiments/maelstrom -seeds 100 -script-runs 100
	go test -count=1 -timeout 60m ./experiments/maelstrom/internal/lockstep -go-runs 100
	go test -count=1 -timeout 60m -v -run BruteForce ./sim/check/txn -histories 10000

study-commands: ### run the commands on the pages of the studies, without --full (several minutes)
	go test -count=1 -timeout 60m -run StudyCommands ./cmd -studies

studies: ### check the committed tables and plots of every study (part of make long)
	$(LONG) go test -count=1 -timeout 30m -run Figures ./experiments

tutorial: ### follow the pages that build Go modules: the testing tutorial, lightcone new and the labs in Go (needs git)
	go test -count=1 -vet=off -timeout 30m -v -run 'TestingTutorial|LibraryPage|WaysToInstall|EtcdReproduction|GradingCommand' ./cmd -modules
	go test -count=1 -vet=off -timeout 30m -v -run 'New|Answer|OnesOwn' ./cmd/command -modules
	go test -count=1 -vet=off -timeout 30m ./notebooks/solutions/election ./notebooks/solutions/replication -modules

mutants: ### grade every mutant of the Raft labs' solutions, and four correct answers to each lab with 1,000 seeds (eight CPU minutes)
	go test -count=1 -vet=off -timeout 60m -run 'Mutants|OtherDesigns|Plausible' ./notebooks/solutions/election ./notebooks/solutions/replication ./notebooks/solutions/once -modules -mutants . -ranges 10

corpus: ### lightcone test on twenty correct tests and twenty planted bugs with thousands of seeds, and with -race (needs Linux and a C compiler)
	go test -count=1 -timeout 60m -run GoTest ./cmd/command -corpus

debugger: ### start Delve with the commands that --debug and -sim.debug print (needs Linux)
	GOBIN="$(CURDIR)/bin" go install $(DELVE)
	go test -count=1 -vet=off -timeout 30m -run Delve ./cmd -delve "$(CURDIR)/bin"

next-go: ### apply the runtime patch to NEXT_GO (go1.27.0), and run a sample of each kind of real code with it (needs Linux)
	go build -o bin/lightcone ./cmd/lightcone
	GOTOOLCHAIN=$(NEXT_GO) go test -count=1 -vet=off ./internal/host/patch
	GOTOOLCHAIN=$(NEXT_GO) $(LONG) go test -count=1 -vet=off -timeout 30m ./sim/clustertest/conformance
	GOTOOLCHAIN=$(NEXT_GO) $(LONG) go test -count=1 -vet=off -timeout 30m -run '^TestGo' ./experiments/maelstrom/internal/lockstep
	GOTOOLCHAIN=$(NEXT_GO) $(LONG) go test -count=1 -vet=off -timeout 30m -run '^TestMain' ./sim/simtest
	GOTOOLCHAIN=$(NEXT_GO) bin/lightcone hunt experiments/programs/testdata/kv --runs 5 --out out/next-go
	cd internal/gotest/testdata/corpus && export GOTOOLCHAIN=$(NEXT_GO) && \
		"$(CURDIR)/bin/lightcone" test ./process ./correct --runs 5 && \
		"$(CURDIR)/bin/lightcone" test ./planted -run LastItem | grep -A 3 '^--- FLAKY' | grep '_test.go:[0-9]*: .'

rare-window: ### hunt a bug that needs a power failure between two system calls of a rare compaction
	$(LONG) go test -count=1 -v -run CutsThePower ./sim/clustertest -chaos

# The long measurements of real systems are not checks; make harnesses lists them.
CHECKS := test long check lint api axe browser notebooks cluster fuzz tutorial race portability install-check \
          swarm alarms large fixes published disguises explore relations recovery coverage calibration claims study-commands real-services \
          maelstrom mutants corpus debugger next-go rare-window \
          subjects subjects-portability confirm-fixes systems systems-repeat programs programs-repeat etcd-upgrade etcd-raft etcd-library reproductions etcd-failover real-alarms
release-check: ## run all full checks, or those in CHECKS, and list the result of each (many CPU hours)
	@.ci/release $(CHECKS)

harnesses: ## list the targets that run etcd, NATS and other projects; they also work here
	@$(MAKE) --no-print-directory -C experiments/harnesses help

$(HARNESSES):
	$(MAKE) -C experiments/harnesses $@

real-services: ### compare predictions from imported traces with three real HTTP services (two minutes)
	go build -o bin/lightcone ./cmd/lightcone
	go build -C $(REAL) -o $(CURDIR)/bin/realservices .
	bin/realservices -lightcone bin/lightcone

race: ### all concurrent code under the race detector (needs a C compiler) [sample]
	@command -v gcc >/dev/null || command -v clang >/dev/null || { echo "make race: no C compiler: apt-get install gcc"; exit 1; }
ifdef SAMPLING
	CGO_ENABLED=1 go test -vet=off -race -short -timeout 30m ./internal/search/...
else
	CGO_ENABLED=1 go test -vet=off -race -short -timeout 30m $(CONCURRENT)
	CGO_ENABLED=1 go test -vet=off -race -timeout 30m -run Probe ./sim/simtest/testdata/libraries
	$(LONG) CGO_ENABLED=1 go test -vet=off -race -short -timeout 30m -run '^Test(Figures|BugsAreCaught|SweepKilled)$$' ./experiments ./cmd/command
endif

IN_BROWSER = LIGHTCONE_AXE=$(abspath $(wildcard $(AXE))) go test -count=1 -vet=off -p 1 -timeout 30m -tags browser
browser: ### diagrams, reports and the web page in a real browser (needs Chromium) [sample]
	@command -v chromium >/dev/null || { echo "make browser: no chromium: apt-get install chromium"; exit 1; }
ifdef SAMPLING
	$(IN_BROWSER) -short -run 'Browser$$/^(keys|hostile|every_mapping)' ./sim/trace
	$(IN_BROWSER) -short -run 'Browser$$/^(size|a_crash|links_and|a_tour)' ./experiments/site
else
	$(IN_BROWSER) -run Browser ./sim/trace ./experiments/report ./experiments/site
endif

axe: ### install axe-core, so that make browser also checks accessibility (needs npm)
	@command -v npm >/dev/null || { echo "make axe: no npm: apt-get install npm"; exit 1; }
	npm install --silent --no-audit --no-fund --prefix bin/axe axe-core@4

cluster: ### run sharded sweeps and hunts with Slurm and with GNU parallel on this machine (needs both)
	@for c in slurmctld slurmd sbatch munged parallel; do \
		command -v $$c >/dev/null || { echo "make cluster: no $$c: apt-get install slurmctld slurmd slurm-client munge parallel"; exit 1; }; \
	done
	$(LONG) go test -count=1 -vet=off -tags slurm ./experiments/cluster

# make long covers the default build, which on amd64 is v1 with all cores.
# The compiler fuses multiplications on arm64 as it does on amd64 v3, so the sample leaves v3 out.
portability: ### the same digests on every platform (needs qemu-user and Node) [sample]
	@command -v qemu-aarch64 >/dev/null || { echo "make portability: no qemu-aarch64: apt-get install qemu-user"; exit 1; }
	@command -v node >/dev/null || { echo "make portability: no node: apt-get install nodejs"; exit 1; }
ifdef SAMPLING
	CGO_ENABLED=0 GOARCH=arm64 go test -count=1 -vet=off -short -exec qemu-aarch64 $(SAMPLED)
else
	CGO_ENABLED=0 GOOS=darwin go build ./... && CGO_ENABLED=0 GOOS=windows go build ./...
	go test -count=1 -vet=off -timeout 30m -run HandlersCompile ./internal/host/build -cross
	$(LONG) GOMAXPROCS=1 go test -count=1 -run Digests ./experiments
	$(LONG) GOAMD64=v3 go test -count=1 -vet=off -timeout 30m $(PINNED)
	$(LONG) GOAMD64=v3 go test -count=1 -vet=off -run Digests ./experiments
	$(LONG) GODEBUG=cpu.fma=off go test -count=1 -timeout 30m $(PINNED)
	$(LONG) GODEBUG=cpu.fma=off go test -count=1 -run Digests ./experiments
	CGO_ENABLED=0 GOARCH=arm64 go test -count=1 -vet=off -exec qemu-aarch64 -timeout 30m -short $(PINNED)
	$(LONG) CGO_ENABLED=0 GOARCH=arm64 go test -count=1 -vet=off -exec qemu-aarch64 -timeout 30m -run Digests ./experiments
	$(WASM) go test -count=1 -vet=off -timeout 30m -short $(PINNED)
	$(LONG) $(WASM) go test -count=1 -vet=off -timeout 30m -run Digests ./experiments
	go test -count=1 -vet=off -timeout 30m -v -run AProgramForAPage ./cmd -small
endif

notebooks: ### execute every notebook, unsolved and solved, and grade the labs threads and once (needs Jupyter, Linux and gcc) [sample]
	@/usr/bin/python3 -c "import ipykernel, matplotlib, nbconvert, pandas" 2>/dev/null && test -x /usr/bin/jupyter-nbconvert || { \
		echo "make notebooks: no Jupyter with matplotlib and pandas: apt-get install -y --no-install-recommends jupyter-nbconvert python3-ipykernel python3-matplotlib python3-pandas"; exit 1; }
ifdef SAMPLING
	/usr/bin/python3 notebooks/test_notebooks.py --sample 7
else
	/usr/bin/python3 notebooks/test_notebooks.py
	/usr/bin/python3 notebooks/test_threads.py
	/usr/bin/python3 notebooks/test_once.py
endif

fuzz: ### each fuzz target for FUZZTIME (30s) [sample]
ifdef SAMPLING
	.ci/fuzz 200x
else
	.ci/fuzz $(FUZZTIME) -fuzz .
endif

dist: ## build release archives for Linux, macOS and Windows, with checksums, in bin/dist (needs git)
	go run ./cmd/internal/dist -o bin/dist

rename: ## change the path of the module to MODULE, to publish it
	go run ./cmd/internal/rename "$(MODULE)"

install-check: ### install from an archive, from a git URL and by version, and use each installation (needs git)
	go test -count=1 -timeout 60m -v -run 'Installation|WaysToInstall' ./cmd -installation -modules

bench: ## run the benchmarks; those of the engine include a minimal reference loop
	go test -run '^$$' -bench . ./sim ./models/... ./protocols/... ./experiments

bench-hunt: ## measure the virtual time that one core simulates per second in a hunt
	go test -run '^$$' -bench Hunt ./experiments

bench-programs: ### measure how whole programs scale, and the cost of a Go node in lockstep (needs Linux)
	go test -count=1 -v ./internal/host/program -scale
	go test -run '^$$' -bench 'Go$$' ./experiments/maelstrom/internal/lockstep

bench-simpy: ## compare the speed of service models with SimPy (needs a PYTHON that has SimPy)
	@$(PYTHON) -c "import simpy" 2>/dev/null || { echo "make bench-simpy: $(PYTHON) has no SimPy: install it, or set PYTHON"; exit 1; }
	PYTHON=$(PYTHON) go test -run '^$$' -bench SimPy -benchtime 3x -timeout 30m ./experiments/services

figures: ## regenerate the committed tables, plots, command output and reference pages
	go test -count=1 -run 'Figures|SchemaIsCurrent' ./experiments -update
	go test -count=1 -run 'Pictures|Sweeps|Page' ./experiments/exam -update
	go test -count=1 -run 'Gallery' ./experiments -update
	go test -count=1 -run 'Documented|README|ExerciseDiagram' ./cmd -update
	go test -count=1 -run TestingTutorial ./cmd -modules -update

clean: ## remove the files that the targets create
	rm -rf bin out

# Runs other projects' code, unmodified, under lightcone. The repository's own Makefile forwards these targets.

ROOT        := ../..
OUT         := $(ROOT)/out
LIGHTCONE   := $(ROOT)/bin/lightcone
BUILD       := go build -o $(LIGHTCONE) $(ROOT)/cmd/lightcone
REDISCOVER  := go run -C $(ROOT) ./cmd/internal/rediscover
STATICCHECK ?= $(shell sed -n 's/^STATICCHECK ?= //p' $(ROOT)/Makefile)
SAMPLE      :=
SEEDS       ?= 20
SUBJECTS    := subjects
SYSTEMS     ?= bbolt pebble grpc serf etcd nats
ETCD        := systems/etcd-programs
NATS        := systems/nats-programs
ETCD_3_6    := --set programs.etcd.package=go.etcd.io/etcd/server/v3@v3.6.5
ETCD_STUDY  := systems/etcd-availability

.PHONY: help subjects subjects-portability confirm-fixes systems systems-repeat programs programs-repeat etcd-upgrade etcd-raft etcd-library reproductions etcd-failover real-bugs rediscover search-gain newest real-alarms etcd-availability

help: ## list the targets
	@awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "  make %-20s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

subjects: ## hashicorp/raft, memberlist, an HTTP service and a replicated store, unmodified, under simulation; also vets real-services (needs Linux) [sample]
	cd $(SUBJECTS) && go vet ./... && GOGC=400 go run $(STATICCHECK) ./...
ifeq ($(SAMPLE),1)
	cd $(SUBJECTS) && go test -vet=off ./example
else
	cd $(SUBJECTS) && go test -vet=off -timeout 30m ./...
	cd $(SUBJECTS) && go test -vet=off ./kvhttp -sim.hunt=5m -sim.runs=40
	cd $(ROOT)/cmd/internal/realservices && go vet . && GOGC=400 go run $(STATICCHECK) .
endif

confirm-fixes: ## hunt replstore's ten bugs, and replay each with its fix and with three edits that leave it in (about 20 CPU minutes)
	cd $(SUBJECTS)/replstore && go test -vet=off -timeout 0 -v -run TestOnlyFixesAreConfirmed -fixes 500

subjects-portability: ## the same digests of the subjects in repeated runs, under the race detector and on arm64 (needs qemu-user)
	LIGHTCONE_LONG=1 go test -count=1 -race -timeout 60m $(ROOT)/sim/clustertest
	cd $(SUBJECTS) && go test -count=1 -timeout 0 -v ./portability -portability
	$(BUILD)
	@digest() { env "$$@" $(LIGHTCONE) run ../programs/testdata/kv --out $(OUT)/portability | grep '^digest'; }; \
		here=$$(digest) && there=$$(digest GOARCH=arm64 LIGHTCONE_EXEC=qemu-aarch64) && echo "$$here; on arm64: $$there" && [ "$$here" = "$$there" ]

systems: ## etcd, NATS JetStream, bbolt, Pebble, gRPC and serf, unmodified, with 100 seeds each; SYSTEMS selects some (needs Linux) [sample]
ifeq ($(SAMPLE),1)
	cd systems/bbolt && go vet . && GOGC=400 go run $(STATICCHECK) . && go test -vet=off .
else
	@failed=; for s in $(SYSTEMS); do \
		known=; [ ! -e systems/$$s/known.txt ] || known=-sim.known=known.txt; \
		CGO_ENABLED=0 go test -C systems/$$s -v -timeout 0 -skip 'WithoutFaults|Speed' -sim.runs=100 $$known || failed="$$failed $$s"; \
	done; [ -z "$$failed" ] || { echo "make systems: failed:$$failed"; exit 1; }
endif

# Each test runs its seed twice, and fails if the runs differ.
systems-repeat: ## check that 100 runs of one seed of each of SYSTEMS give one digest, with frequent and with rare garbage collection
	@set -e; for s in $(SYSTEMS); do \
		for gc in 20 400; do \
			CGO_ENABLED=0 go test -C systems/$$s -v -timeout 0 -count=25 -exec "env GOGC=$$gc" -run 'Survive|Calls|Cluster' -sim.seed=1; \
		done | grep -Eo 'digest [0-9a-f]{16}|nondeterminism' | sort | uniq -c | \
			awk -v s=$$s '{ print s ":", $$0; n = $$1 } END { exit NR != 1 || n != 50 }'; \
	done

programs: ## the released etcd 3.7, etcd 3.6 and nats-server as programs, with SEEDS (20) seeds each (needs Linux)
	cd $(ETCD)/client && go vet . && GOGC=400 go run $(STATICCHECK) .
	cd $(NATS)/client && go vet ./... && GOGC=400 go run $(STATICCHECK) ./...
	$(BUILD)
	$(LIGHTCONE) hunt $(ETCD)/scenario.yaml --runs $(SEEDS) --out $(OUT)/etcd
	$(LIGHTCONE) hunt $(ETCD)/scenario.yaml --runs $(SEEDS) --out $(OUT)/etcd-3.6 $(ETCD_3_6)
	$(LIGHTCONE) hunt $(NATS)/scenario.yaml --runs $(SEEDS) --out $(OUT)/nats

# request-timeout changes only the metrics, so a sweep over it repeats one run.
programs-repeat: ## check that 50 runs of one seed of each of those give one digest, at GOMAXPROCS 1 and 4 (needs Linux)
	$(BUILD)
	@set -e; for s in "$(ETCD)/scenario.yaml" "$(ETCD)/scenario.yaml $(ETCD_3_6)" "$(NATS)/scenario.yaml"; do \
		for procs in 1 4; do \
			GOMAXPROCS=$$procs $(LIGHTCONE) sweep $$s --set 'programs.client.args[1]=-duration=10s' --seeds 1 \
				--vary programs.client.request-timeout=$$(seq -s, -f %gs 25) --fresh --out $(OUT)/repeat/$$procs >/dev/null; \
		done; \
		tail -q -n +2 $(OUT)/repeat/[14]/runs.csv | grep -Eo ',[0-9a-f]{16},' | sort | uniq -c | \
			awk -v s="$$s" '{ print s ":", $$0; n = $$1 } END { exit NR != 1 || n != 50 }'; \
	done

etcd-upgrade: ## a rolling upgrade of etcd from 3.6 to 3.7 under load and faults, with 100 seeds (needs Linux)
	go run $(ROOT)/cmd/lightcone hunt $(ETCD)/upgrade.yaml --runs 100 --out $(OUT)/etcd-upgrade

# The repro is the last word of the line that says how to confirm a fix.
RAFT_TEST := go test -C etcd-raft -count=1 -v -timeout 0
RAFT_LOG  := $(OUT)/etcd-raft.txt
etcd-raft: ## find the stale ReadIndex of etcd's Raft library 3.1.0 with simtest.Hunt, and confirm that 3.2.0 has fixed it
	mkdir -p $(OUT)
	$(RAFT_TEST) | tee $(RAFT_LOG)
	grep -q 'invariant "linearizable" violated' $(RAFT_LOG)
	GOFLAGS=-modfile=fixed.mod $(RAFT_TEST) "$$(awk '/confirm a fix: / { print $$NF }' $(RAFT_LOG))"

etcd-library: ## hunt etcd's Raft library 3.7 with settings, snapshots, reads and changes of membership (a CPU minute) [sample]
	cd etcd-library && go vet . && GOGC=400 go run $(STATICCHECK) .
	go test -C etcd-library -vet=off -count=1 $(if $(filter 1,$(SAMPLE)),-short)

reproductions: ## show bugs of etcd and NATS on real processes, without lightcone, each with a control (needs Linux) [sample]
	cd reproductions && go vet . && GOGC=400 go run $(STATICCHECK) .
ifneq ($(SAMPLE),1)
	cd reproductions && go test -vet=off -count=1 -v -timeout 30m .
endif

KILLS    ?= 200
FAILOVER := $(abspath $(OUT))/etcd-failover
etcd-failover: ## kill the leader of real etcd up to KILLS (200) times per case, and compare with the models (12 minutes; needs Linux)
	mkdir -p "$(FAILOVER)"
	cd reproductions && go test -vet=off -count=1 -timeout 30m -parallel 3 -run EtcdFailoverTimes . -kills $(KILLS) -failovers "$(FAILOVER)/real.csv"
	go run $(ROOT)/cmd/internal/etcdfailover "$(FAILOVER)/real.csv" "$(FAILOVER)"

real-bugs: rediscover search-gain newest real-alarms ## the next four: all measurements of hunts on real code (many CPU hours; needs Linux)

BUGS ?= ^(etcd|nats|serf)-
rediscover: ## hunt old releases for the known bugs that match BUGS, and check that their fixes pass
	$(REDISCOVER) -bugs '$(BUGS)' -fixed

# The hunt was tuned on the first seeds, so the cheap bugs are measured on others.
GAIN := $(REDISCOVER) -first 50000001 -repeat 5
search-gain: ## compare the CPU time of a hunt with that of independent random seeds, and of a hunt without each technique
	$(GAIN) -bugs '^planted-' -limit 30s -without nothing,variations
	$(GAIN) -bugs '^hashicorp-' -limit 15s -without nothing,variations
	$(GAIN) -bugs '^serf-' -limit 1m -without nothing,variations
	$(GAIN) -bugs '^planted-' -limit 30s -without nothing,failpoints,late-crashes,connections,rates,bursts,schedulers
	$(REDISCOVER) -bugs 'etcd-(14370|14685|17780|15271|20221)' -count v3.5.4 -without nothing,variations
	$(REDISCOVER) -bugs nats-6888 -count v2.10.22 -limit 8m -without nothing,variations
	$(REDISCOVER) -bugs '^(etcd|nats)-' -without nothing,failpoints

# Both releases have bugs, so only an error of lightcone itself fails the target.
NEWEST := --keep-going --shrink 0 --reruns 0 --why=false
newest: ## hunt the newest etcd and NATS for about one CPU hour each, and group the failures
	$(BUILD)
	$(LIGHTCONE) hunt $(ETCD)/hunt.yaml --runs 3400 $(NEWEST) --out $(OUT)/newest-etcd || [ $$? = 1 ]
	$(LIGHTCONE) hunt $(NATS)/hunt.yaml --runs 1600 $(NEWEST) --out $(OUT)/newest-nats || [ $$? = 1 ]

real-alarms: ## check that 10 CPU minutes of hunting each of three correct systems raise no false alarm
	$(REDISCOVER) -bugs '^false-alarm-' -limit 10m

etcd-availability: ## regenerate the study of real etcd's availability (several minutes; needs Linux)
	go run $(ROOT)/cmd/lightcone sweep $(ETCD_STUDY)/model.yaml --fresh --out $(OUT)/etcd-availability/model
	go run $(ROOT)/cmd/lightcone sweep $(ETCD_STUDY)/etcd.yaml --fresh --yes --out $(OUT)/etcd-availability/etcd
	go run $(ROOT)/cmd/internal/etcdstudy $(ETCD_STUDY) $(OUT)/etcd-availability/model $(OUT)/etcd-availability/etcd

# All checks. make NAME runs one, or a group such as long. cmd/internal/tools/checks is the runner.
#
# changes  what needs this check if you change it; make checks prints these
# protects for a soak check, the page whose claim it tests, or "code" if it only looks for bugs in our own code
# level    quick (make test), release (make release-check) or soak (make soak); without one, a check runs only by its name
# needs    programs besides Go and bash; the checks of real code also need Linux
# minutes  a guess at the duration on two cores, until make soak has measured it
# seeded   make soak and RANGE=N give the check other seeds, as LIGHTCONE_RANGE and as a number to add, OFFSET
# cached   go test may reuse the result of a package that no change has affected
#
# A step has one of two forms. Either may have a dir and an env, and can use $ROOT.
#   test, run, tier, flags   packages for go test; each pattern in run must match a test that passes; tier is long or full
#   sh, prints               a script, and a pattern that its output must have

programs:
  chromium: {debian: chromium}
  etcd: {debian: etcd-server}
  firefox-esr: {debian: firefox-esr}
  flake8: {debian: flake8, probe: "PATH=/usr/bin command -v flake8"}
  gcc: {debian: gcc libc6-dev}
  git: {debian: git}
  jupyter:
    debian: jupyter-nbconvert jupyter-client jupyter-core python3-ipykernel python3-matplotlib python3-pandas
    probe: test -x /usr/bin/jupyter-nbconvert && /usr/bin/python3 -c 'import ipykernel, matplotlib, pandas'
  mypy: {debian: mypy, probe: "PATH=/usr/bin command -v mypy"}
  node: {debian: nodejs}
  npm: {debian: npm}
  parallel: {debian: parallel}
  patroni:
    debian: patroni postgresql etcd-server python3-etcd python3-psutil python3-psycopg2
    probe: ls /usr/bin/{patroni,etcd} /usr/lib/postgresql/*/bin/initdb && /usr/bin/python3 -c 'import etcd, psutil, psycopg2'
  python3: {debian: python3}
  qemu-aarch64: {debian: qemu-user}
  redis:
    debian: redis-server python3-redis
    probe: test -x /usr/bin/redis-server && /usr/bin/python3 -c 'import redis'
  slurm: {debian: slurmctld slurmd slurm-client munge, probe: type slurmctld slurmd sbatch munged}
  spin: {debian: spin}

checks:
  - name: test
    about: the quick tier of all tests
    level: quick
    cached: true
    steps: [{test: ./...}]

  - name: core
    about: the quick tier of the core, as the map in CONTRIBUTING.md defines it
    cached: true
    steps:
      - test: ./sim ./sim/{brief,check,explore,measure,property,simtest,trace}/... ./models/... ./protocols/... ./experiments/scenario/...
          ./internal/{input,setup,sweep,hunt,availability,studies,search,analysis,draw,files,release,stats,testkit,text}/...
          ./cmd/command ./cmd/internal/{cli,commands,scenarios}/...

  # The release level. The long tier has a sample of each statistical check of the soak level.

  - name: long/cmd
    about: the long tier of the command, with the manual's commands and the files of released versions
    level: release
    needs: [git, python3, node, gcc]
    steps: [{test: ./cmd/..., tier: long}]
  - name: long/experiments
    about: the long tier of scenarios, sweeps, hunts and studies
    level: release
    needs: [python3, node]
    steps: [{test: "./experiments/... ./internal/{input,sweep,hunt,availability,deployment,services,realcode,studies,draw,web}/...", tier: long}]
  - name: long/sim
    about: the long tier of the engine, the search and real code
    level: release
    steps: [{test: "./sim/... $(go list ./internal/... | grep -vE 'internal/(input|sweep|hunt|availability|deployment|services|realcode|studies|draw|web)(/|$)')", tier: long}]
  - name: long/protocols
    about: the long tier of the protocols and the models
    level: release
    steps: [{test: ./protocols/... ./models/..., tier: long}]
  - name: long/labs
    about: right and wrong answers to the labs in Go
    changes:
      - the labs in Go, or notebooks/checks/judge
    level: release
    steps: [{test: ./notebooks/..., tier: long}]
  - name: check
    about: formatting, vet, staticcheck, and the rules of determinism
    level: release
    steps:
      - sh: files=$(gofmt -l . || true); [ -z "$files" ] || { echo "run gofmt on $files"; exit 1; }
      - sh: .ci/vet .
      - {test: ./internal/web/site, tier: full, run: EnginesPassVet}
      - sh: go build -o bin/detvet ./cmd/detvet && go vet -vettool=bin/detvet ./sim ./models/... ./protocols/...
          ./sim/{brief,check,explore,measure,property,trace} ./internal/search/{abstract,rerun,shrink,untimed}
          ./internal/input/{amount,notation,sheet} ./internal/availability/{rare,renewal} ./internal/stats/queueing
          ./internal/analysis/meter ./internal/services/model ./internal/text/spell
  - name: lint
    about: the linters for Python and JavaScript
    level: release
    needs: [git, flake8, mypy, npm]
    steps: [{sh: .ci/lint}]
  - name: api/baseline
    about: the importable packages against the baseline in .ci/api.yaml
    level: release
    needs: [git]
    steps: [{sh: go run ./cmd/internal/tools/apicheck}]
  - name: api/programs
    about: the manual's programs and the starters of the latest release, against the working tree
    level: release
    needs: [git]
    steps: [{sh: go run ./cmd/internal/tools/apicheck -programs}]
  - name: api/systems
    about: the types of all packages on macOS and Windows, and the API there
    level: release
    needs: [git]
    steps: [{sh: go build -o bin/apicheck ./cmd/internal/tools/apicheck && GOOS=darwin bin/apicheck && GOOS=windows bin/apicheck}]
  - name: notebooks/all
    about: every notebook, unsolved and solved, and the grader
    changes:
      - the labs in Go, or notebooks/checks/judge
    level: release
    needs: [jupyter]
    steps: [{sh: /usr/bin/python3 notebooks/test_notebooks.py, prints: "^ok +01-"}]
  - name: notebooks/go
    about: the grades of the labs threads and once
    changes:
      - the labs in Go, or notebooks/checks/judge
    level: release
    needs: [jupyter, gcc]
    steps:
      - {sh: /usr/bin/python3 notebooks/test_threads.py, prints: "^Ran [1-9]"}
      - {sh: /usr/bin/python3 notebooks/test_once.py, prints: "^Ran [1-9]"}
  - name: browser
    about: diagrams, reports and the web page in a real browser, including accessibility
    level: release
    needs: [chromium, npm]
    steps:
      - &axe {sh: npm install --silent --no-audit --no-fund --prefix bin/axe axe-core@4}
      - test: ./sim/trace ./internal/search/failurepage ./internal/draw/report ./internal/web/site
        run: Browser
        flags: -p 1 -tags browser
        env: &withAxe LIGHTCONE_AXE="$ROOT/bin/axe/node_modules/axe-core/axe.min.js"
  - name: firefox
    about: the tours and the links of the web page in Firefox
    level: release
    needs: [firefox-esr]
    steps: [{test: ./internal/web/site, run: Firefox, flags: -tags browser}]
  - name: tutorial
    about: the pages that build Go modules, lightcone new and lightcone mutate
    changes:
      - the files that new --library writes (copy them to experiments/harnesses/etcd-library first)
      - new, page, serve or the archives
    level: release
    needs: [git, jupyter]
    steps:
      - {test: ./cmd/tests, tier: full, run: TestingTutorial LibraryPage EtcdReproduction GradingCommand}
      - {test: ./cmd/command, tier: full, run: ^TestNew ^TestMutate FailingTestIsTheAnswer OnesOwn NoBuildCache}
  - name: live
    about: real Raft processes survive kills and suspensions; sim/live passes a hunt that catches three planted mistakes, and bounds its memory
    changes:
      - sim/live, or what raft sends or stores
    level: release
    steps:
      - {test: ./experiments/examples/livekv, tier: full, run: Kills Erased Front}
      - {test: ./sim/live, tier: full, run: PlantedMistakes Memory GeneratedValues}
      - {test: ./cmd/tests, tier: full, run: LivePage}
  - name: saving
    about: earlier results stay whole if a sweep, a hunt or a run is killed, or meets a full disk
    changes:
      - how results are saved or replaced
    level: release
    steps: [{test: ./cmd/command, tier: full, run: SurviveKillsAndAFullDisk}]
  - name: install-check
    about: installing from an archive, from a git URL and by version
    changes:
      - new, page, serve or the archives
    level: release
    needs: [git]
    steps: [{test: ./cmd/tests, tier: full, run: Installation WaysToInstall}]
  - name: race
    about: the packages that run simulations in parallel, under the race detector
    changes:
      - simtest.Main, or its patch
    level: release
    needs: [gcc]
    steps:
      - test: ./internal/search ./internal/search/{driver,harness,known,pool,triage}/... ./internal/text/progress
          ./sim/simtest ./sim/explore ./sim/live ./internal/sweep/batch ./experiments/hunttest
        flags: -race -short
        env: CGO_ENABLED=1
      - {test: ./sim/simtest/testdata/libraries, run: Probe, flags: -race, env: CGO_ENABLED=1}
      # Plots are drawn in parallel too.
      - {test: ./internal/sweep ./internal/availability, run: AnyNumberOfCores ^TestAvailabilityFiles$, flags: -race, env: CGO_ENABLED=1}
  - name: portability
    about: the pinned digests on arm64, on wasm and without FMA
    level: release
    needs: [qemu-aarch64, node]
    steps:
      - test: &digests $(grep -rlE --include='*_test.go' '^func Test\w*(Golden|Digest|Bits)' ./sim ./models ./protocols ./internal/availability/r* ./internal/services/model |
          grep -vE 'clustertest|testdata' | xargs -n 1 dirname | sort -u)
        run: &pinned Golden Digest Bits
        env: GODEBUG=cpu.fma=off
      - {test: *digests, run: *pinned, flags: -short -exec qemu-aarch64, env: &arm64 CGO_ENABLED=0 GOARCH=arm64}
      - test: *digests
        run: *pinned
        flags: -short
        # The web page is built with -trimpath too, so all WebAssembly shares one compiled standard library.
        env: &wasm PATH="$PATH:$(go env GOROOT)/lib/wasm" GOOS=js GOARCH=wasm GOFLAGS="$(go env GOFLAGS) -trimpath"
      - {test: ./cmd/tests, tier: full, run: AProgramForAPage}

  # The samples that .ci/run adds to test, check, lint, api/baseline and api/programs.

  - name: sample/long
    about: the studies' digests, the manual's commands, and a few long tests of each way to run code
    needs: [python3, node, gcc]
    steps:
      - test: ./experiments/tests
        tier: long
        run: ^TestDigests$
      - test: ./experiments/tests/recovery
        tier: long
        run: ^TestRecovery$
      - test: ./cmd/tests
        tier: long
        run: ^TestDocumentedCommands$ ^TestDocumentedPartition$
          ^TestREADMEDiagram$ ^TestREADMEQuestions$ ^TestFlakySeedsAreSkippedOnlyWithoutVariation$
          ^TestFlakyRunHasSeveralFailures$ ^TestDeadProgramsDoNotPass$ ^TestKnownLivenessFailureHidesNoLostWrite$
          ^TestFilesOfRealCodeFromVersion04Open$
      - test: ./cmd/command
        tier: long
        run: ^TestGoTestAndHuntShrinkToTheSameResult$ ^TestGoTestSimulatesWholeProcess$ ^TestGoTestExplainsAndReplays$
      - test: ./protocols/kv
        tier: long
        run: ^TestOneCallChecksSafetyAndProgress$
      - test: ./cmd/detvet
        tier: long
        run: ^TestAnalyzerFindsEachPlantedBug$
      - test: ./sim/simtest
        tier: long
        run: ^TestDisguisedBugsAreFound$ ^TestDisguisedFixesPass$
      - test: ./sim/clustertest
        tier: long
        run: ^TestDeterminism$ ^TestMinimizeAndReplay$ ^TestKeptCase$ ^TestKeptCaseOfVersion03$ ^TestTCPIsAnOrderedByteStream$
          ^TestNetworkModelRunsOnTheHost$ ^TestOwnProcessHasFreshPackageVariables$
          ^TestBytesCrossProcessesIntactOnABadNetwork$ ^TestCrashLosesOrTearsUnsyncedData$ ^TestEveryFailpointHasItsEffect$
          ^TestGarbageCollectorCannotChangeARun$
      - test: ./internal/realcode/programs
        tier: long
        run: ^TestCorrectServerPassesAHunt$ ^TestPlantedBugsAreFoundAndMinimized$
      - test: ./internal/realcode/maelstrom/internal/lockstep
        tier: long
        run: ^TestGoIsDeterministic$ ^TestPythonSeeds$ ^TestJavaScriptSeeds$
      - test: ./internal/realcode/maelstrom
        tier: long
        run: ^TestALostBroadcastShrinks$
  - name: sample/harnesses
    about: the linters on the harnesses for other projects, and the two examples of the manual
    level: release
    steps:
      - {sh: ".ci/vet experiments/harnesses/{subjects,reproductions,etcd-library}"}
      - {test: ./example, dir: experiments/harnesses/subjects}
      - {test: ., dir: experiments/harnesses/etcd-library, flags: -short}
  - name: sample/browser
    about: a few tests of the diagram viewer and of the web page
    needs: [chromium, npm]
    steps:
      - *axe
      - {test: ./sim/trace, run: Browser$/^keys Browser$/^hostile Browser$/^every_mapping, flags: -short -tags browser, env: *withAxe}
      - test: ./internal/web/site
        run: Browser$/^size Browser$/^a_crash Browser$/^links_and Browser$/^a_tour
        flags: -short -tags browser
        env: *withAxe
  - name: sample/notebooks
    about: lab 7
    needs: [jupyter]
    steps: [{sh: /usr/bin/python3 notebooks/test_notebooks.py --sample 7, prints: "^ok +07-"}]
  - name: sample/fuzz
    about: a few hundred seeded mutations of the corpus of each fuzz target
    level: release
    steps:
      - test: $(grep -rl --exclude-dir=bin --include='*_test.go' 'mutants\.Add(' . | xargs -n 1 dirname | sort -u)
        run: ^Fuzz
        env: LIGHTCONE_MUTANTS=1

  # The soak level. Checks that have never run are taken in this order.

  - name: calibration
    about: how often a sweep's intervals, bounds and sentences are wrong, or miss an effect
    protects: docs/reference/statistics.md#comparisons
    changes:
      - statistics
    level: soak
    minutes: 8
    seeded: true
    steps: [{test: ./experiments/tests/calibration, tier: full, flags: -skip Goal}]
  - name: goals
    about: how often a sweep calls a goal met that the truth misses by a fifth, or meets by a factor of two; 300 random questions keep seven relations between verdicts, sound setups meet their goals, 300 met goals are recomputed from the histories, and 300 verdicts ignore the order of sites and the other points
    protects: docs/reference/goals.md#meeting-a-goal
    changes:
      - how a sweep or stress judges a goal, or a note that can block one
    level: soak
    minutes: 12
    seeded: true
    steps:
      - {test: ./experiments/tests/calibration, tier: full, run: Goal}
      - {test: ./cmd/command, tier: full, run: ^TestGoalRelations$ ^TestGoalsOfSoundSetups ^TestMetGoalsHoldInTheHistory ^TestVerdictsIgnoreOrderAndNeighbors ^TestOrderOfSites}
  - name: limits
    about: 20 searches for each of six noisy questions, and two for an exact one, bracket the true limits
    protects: docs/reference/goals.md#searching-a-range
    changes:
      - how a search chooses its values, or how a sweep judges a goal
    level: soak
    minutes: 15
    seeded: true
    steps:
      - {test: ./experiments/tests/calibration, tier: full, run: ^TestSearchesBracket}
  - name: sharded-store
    about: the example of a store on several groups of Raft passes its hunts, and five of its planted bugs are found
    protects: code
    changes:
      - raft.Server, or how a hunt treats groups
    level: soak
    minutes: 6
    seeded: true
    steps: [{test: ./experiments/examples/shardkv, tier: full}]
  - name: recovery
    about: the stores carry their load and recover, also from gray failures, in 100 random settings each; no default moves a mean, and worse conditions never help
    protects: docs/evidence/models-and-checkers.md
    changes:
      - a store, Multi-Paxos or PBFT
      - a default of a starter or of a short form
    level: soak
    minutes: 15
    seeded: true
    steps: [{test: ./experiments/tests/recovery, tier: full, run: Recovery Starter}]
  - name: alarms
    about: 10,000 random scenarios of each protocol raise no false alarm
    protects: docs/evidence/finding-bugs.md
    changes:
      - a protocol, a check or the hunt
    level: soak
    minutes: 15
    seeded: true
    steps: [{test: ./experiments/tests, tier: full, run: NoFalseAlarm}]
  - name: default-hunts
    about: each protocol passes the whole budget of simtest.Hunt under its declared assumptions
    protects: code
    changes:
      - a protocol's assumptions, or the default faults of simtest.Hunt
    level: soak
    minutes: 10
    steps: [{test: ./experiments/tests, tier: full, run: PassADefaultHunt}]
  - name: flexible-quorums
    about: Raft passes the whole budget of simtest.Hunt, and a swarm, with each legal pair of quorum sizes on four and five servers
    protects: code
    changes:
      - Raft's elections, commits or reads
    level: soak
    minutes: 20
    steps: [{test: ./experiments/tests, tier: full, run: FlexibleRaft}]
  - name: role-alarms
    about: 2,000 hunted runs of each Raft with learners, a witness and a placed leader raise no false alarm
    protects: code
    changes:
      - learners, transfers or the placement of the leader
    level: soak
    minutes: 4
    seeded: true
    steps: [{test: ./internal/hunt, tier: full, run: RolesRaiseNoFalseAlarm}]
  - name: layouts
    about: in 200 random deployments, stress agrees with the count of a quorum and with the sums of the round trips; in 100 with random timers, it agrees with longer runs
    protects: code
    changes:
      - sites, round trips, or stress for a store
    level: soak
    minutes: 6
    seeded: true
    steps: [{test: ./internal/deployment, tier: full, run: RandomLayouts}]
  - name: downtime
    about: the downtime per year agrees with the exact diagram for 100 random layouts and rates, and with plain runs of each store; sweep and stress agree for 200 deployments
    protects: docs/howto/place-servers.md#downtime-per-year
    changes:
      - sites, round trips, or stress for a store
    level: soak
    minutes: 6
    seeded: true
    steps:
      - {test: ./internal/deployment, tier: full, run: RandomRates PlainRuns}
      - {test: ./cmd/command, tier: full, run: ^TestSweepAndStressAgree}
  - name: alarms-by-site
    about: 2,000 random scenarios and 2,000 runs of a hunt with quorums by site raise no false alarm
    protects: code
    level: soak
    minutes: 3
    seeded: true
    steps: [{test: ./experiments/tests, tier: full, run: LevelsRaiseNoAlarm}]
  - name: fuzz
    about: each fuzz target for FUZZTIME (30s)
    protects: code
    level: soak
    minutes: 30
    steps: [{sh: '.ci/fuzz "${FUZZTIME:-30s}"', prints: 'execs: [1-9]'}]
  - name: etcd-library
    about: etcd's Raft library 3.7 with settings, snapshots, reads and changes of membership
    protects: experiments/harnesses/etcd-library/README.md
    changes:
      - the files that new --library writes (copy them to experiments/harnesses/etcd-library first)
    level: soak
    minutes: 2
    seeded: true
    steps: [{test: ., dir: experiments/harnesses/etcd-library}]
  - name: claims
    about: the statements about services, by experiment on 500 random graphs
    protects: docs/evidence/models-and-checkers.md
    changes:
      - the output for a system of services
    level: soak
    minutes: 6
    seeded: true
    steps: [{test: ./internal/services, tier: full, run: RandomGraphs}]
  - name: swarm
    about: every planted bug is found without hints, and 10,000 runs of each correct protocol pass
    protects: docs/evidence/finding-bugs.md
    changes:
      - a protocol, a check or the hunt
    level: soak
    minutes: 18
    steps:
      - &build {sh: go build -o bin/lightcone ./cmd/lightcone}
      # etcd's Raft has a real bug (protocols/etcdraft/divergence/README.md), so the command exits with 1. Only that failure is accepted.
      - sh: |
          bin/lightcone bugs --swarm --runs 10000 --out out/bugs | tee out/bugs.txt || [ $? = 1 ]
          grep -Eq '^([0-9]+) of \1 caught' out/bugs.txt
          ! awk '/^[a-z]/ { protocol = $1 } $1 == "(none)" && $4 != "nothing" { print protocol ":" $0 }' out/bugs.txt |
            grep -v '^etcdraft:.* election safety at seed [0-9]*$'
  - name: relations
    about: the relations between metrics of duration and of availability, for every protocol and fault; each store's metrics agree with its history and its message delays; pairs of faults and block diagrams agree with their oracles
    protects: docs/evidence/models-and-checkers.md
    changes:
      - a metric of time or availability, or what a fault stops
      - a kind of fault, or the command availability
    level: soak
    minutes: 6
    seeded: true
    steps:
      - {test: ./experiments/tests, tier: full, run: Relations}
      - {test: ./cmd/command, tier: full, run: Relations, flags: -skip TestGoalRelations}
  - name: relations/faults
    about: in 2,000 random mixes of faults each, the engine and a fault agenda keep their relations, such as that links stay FIFO and that a fork continues identically
    protects: code
    changes:
      - a kind of fault, or how the engine or an agenda combines faults
    level: soak
    minutes: 1
    seeded: true
    steps: [{test: ./models/fault, tier: full, run: ^TestRelation}]
  - name: relations/hunts
    about: under 120 random HuntOptions, 7,200 runs keep their assumptions, and nearly all repeat from their lists of faults
    protects: code
    changes:
      - how a hunt chooses, limits or replays its faults
    level: soak
    minutes: 1
    seeded: true
    steps: [{test: ./sim/simtest, tier: full, run: ^TestRelationsOfAHunt}]
  - name: relations/losses
    about: in 500 random settings and faults for each store, the lost writes that a run reports are the acknowledged writes that cannot be read back
    protects: code
    changes:
      - a store, or how its lost writes are counted
    level: soak
    minutes: 1
    seeded: true
    steps: [{test: ./experiments/tests/storeoracle, tier: full, run: ^TestRelationLostWrites}]
  - name: relations/availability
    about: in 500 random settings and faults for each store, real reads and writes succeed exactly where the store claims to serve
    protects: code
    changes:
      - a store's Serving, ServesAt or Covers, or what its reads and writes wait for
    level: soak
    minutes: 2
    seeded: true
    steps: [{test: ./experiments/tests/storeoracle, tier: full, run: ^TestRelationAvailability}]
  - name: settings
    about: in 1,300 random command lines, each setting reaches every run, and each saved or printed copy gives the same runs; every key acts, or says that it cannot; other spellings of 250 scenarios give the same digests
    protects: code
    changes:
      - a flag that changes the scenario, a short form, how overrides apply, or a file or command that repeats a run (give a new flag
        or form a row in cmd/internal/settingscheck/knobs_test.go)
      - a key of a scenario, or a parameter of a protocol
    level: soak
    minutes: 13
    seeded: true
    steps: [{test: ./cmd/internal/settingscheck, tier: full}]
  - name: coverage
    about: how often the confidence intervals of a queue contain the true value
    protects: docs/reference/statistics.md#confidence-intervals
    changes:
      - statistics
    level: soak
    minutes: 8
    steps: [{test: ./experiments/tests, tier: full, run: IntervalsCoverAtEveryLoad}]
  - name: checkers
    about: the checkers of transactions against brute force, on 10,000 histories of each kind
    protects: docs/evidence/models-and-checkers.md
    changes:
      - Maelstrom's workloads, a lockstep shim, the runtime patch or the transaction checker
    level: soak
    minutes: 2
    seeded: true
    steps: [{test: ./sim/check/txn, tier: full, run: BruteForce}]
  - name: large
    about: the classics with 1,000 seeds, Chord with 10,000 nodes, and scenarios with very many mistakes
    protects: protocols/classics/chord/README.md#lookup-hops
    changes:
      - a classic, or how scenarios are read
    level: soak
    minutes: 8
    steps:
      - {test: ./internal/studies/classics/validation, tier: full, run: ^TestExam$ ^TestChord}
      - {test: ./experiments/tests, tier: full, run: ^TestVeryWrong$}
  - name: large-samples/models
    about: the models and the checkers against their formulas and oracles
    protects: docs/evidence/models-and-checkers.md
    level: soak
    minutes: 4
    steps: [{test: "./models/... ./internal/availability/{rare,renewal} ./internal/stats/queueing ./sim/check ./internal/host/simfs", tier: full}]
  - name: large-samples/protocols
    about: the protocols against their formulas and papers
    protects: docs/evidence/models-and-checkers.md
    level: soak
    minutes: 8
    steps: [{test: ./protocols/... ./internal/analysis/meter ./internal/services/model, tier: full}]
  - name: large-samples/intervals
    about: the coverage of the confidence intervals of latencies, at every load and length of a run
    protects: docs/reference/statistics.md#confidence-intervals
    level: soak
    minutes: 6
    steps: [{test: ./internal/services/findings ./experiments/result, tier: full}]
  - name: large-samples/studies
    about: every planted bug in its own scenario, and a copy of every study
    protects: docs/evidence/finding-bugs.md
    changes:
      - how a study is selected or swept
    level: soak
    minutes: 15
    steps: [{test: ./experiments/tests, tier: full, run: ^TestBugsAreCaught$ ^TestFigures$}]
  - name: fixes
    about: replay confirms the fixes of ten planted bugs, and rejects thirty other edits
    protects: docs/reference/failures.md#confirming-a-fix
    changes:
      - how a fix is confirmed
    level: soak
    minutes: 10
    steps: [{test: ./experiments/tests, tier: full, run: RealFixes}]
  - name: published
    about: simtest.Hunt on ten published bugs, and on their fixed protocols
    protects: docs/evidence/finding-bugs.md
    changes:
      - internal/search/adversary, or simtest.Hunt
    level: soak
    minutes: 40
    steps: [{test: ./sim/simtest, tier: full, run: Published}]
  - name: deep-bugs
    about: the default hunt of a store on ten published bugs of EPaxos in five ranges of seeds, and on the correct protocol
    protects: docs/evidence/finding-bugs.md
    changes:
      - internal/search/adversary, or kvtest
    level: soak
    minutes: 12
    steps: [{test: ./sim/simtest, tier: full, run: DeepBugs}]
  - name: minimizing
    about: the sizes of minimized failures, and that they keep to their fault models
    protects: docs/evidence/finding-bugs.md
    changes:
      - internal/search/restage, or search.Minimize
    level: soak
    minutes: 8
    steps:
      - {test: ./cmd/command, tier: full, run: Figure8Shrinks|MinimizedBugs}
      - {test: ./sim/simtest, tier: full, run: Figure8Shrinks|MinimizedRunsKeep}
      - {test: ./internal/hunt, tier: full, run: MinimizedRunsKeep}
  - name: disguises
    about: the published protocols with unrelated timers, and other changes that must not affect the verdict
    protects: docs/evidence/finding-bugs.md
    changes:
      - internal/search/adversary, or simtest.Hunt
    level: soak
    minutes: 12
    steps:
      - {test: ./sim/simtest, tier: full, run: Disguised}
      - {test: ./sim/simtest, tier: full, run: Disguised/.*/plain, flags: -under-main}
  - name: explore
    about: the untimed model checker on the published bugs and Raft, and against Spin
    protects: docs/evidence/finding-bugs.md#the-model-checker
    changes:
      - internal/search/untimed, or sim.Solo
    level: soak
    needs: [spin, gcc]
    minutes: 8
    steps:
      - {test: ./sim/explore, tier: full, run: Published Generated TwoPhase}
      - {sh: go test -run '^$' -bench Spin -benchtime 1x ./sim/explore, prints: x-spin}
  - name: mutants
    about: every mutant of the Raft labs' solutions, wrong answers in five ranges of seeds, and correct ones in ten
    protects: notebooks/README.md#for-instructors
    changes:
      - the labs in Go, or notebooks/checks/judge
    level: soak
    minutes: 15
    steps: [{test: ./notebooks/solutions/..., tier: full, run: Mutants OtherDesigns PlausibleMistakes}]
  - name: maelstrom
    about: Maelstrom nodes in Go, Python and JavaScript, with 100 seeds
    protects: docs/reference/maelstrom.md
    changes:
      - Maelstrom's workloads, a lockstep shim, the runtime patch or the transaction checker
    level: soak
    needs: [python3, node]
    minutes: 12
    steps: [{test: ./internal/realcode/maelstrom ./internal/realcode/maelstrom/internal/lockstep, tier: full}]
  - name: corpus
    about: lightcone test on twenty correct tests and twenty planted bugs, with thousands of seeds and with -race
    protects: docs/evidence/finding-bugs.md
    changes:
      - lightcone test, the schedulers or the runtime patch
    level: soak
    needs: [gcc]
    minutes: 12
    steps: [{test: ./cmd/command, tier: full, run: GoTest}]
  - name: rare-window
    about: a bug that needs a power failure between two system calls of a rare compaction
    protects: docs/evidence/finding-bugs.md#real-code
    changes:
      - failpoints, or what a hunt of real code varies (if the change affects this check)
    level: soak
    minutes: 4
    steps: [{test: ./sim/clustertest, tier: full, run: CutsThePower}]
  - name: study-commands
    about: the commands on the pages of the studies
    protects: code
    level: soak
    minutes: 8
    steps: [{test: ./cmd/tests, tier: full, run: StudyCommands}]
  - name: race-all
    about: every package with concurrent code or tests, and the studies, under the race detector
    protects: code
    level: soak
    needs: [gcc]
    minutes: 30
    steps:
      - test: $(go list -f '{{range .GoFiles}}{{$.Dir}}/{{.}} {{end}}{{range .TestGoFiles}}{{$.Dir}}/{{.}}
          {{end}}{{range .XTestGoFiles}}{{$.Dir}}/{{.}} {{end}}' ./... | xargs grep -lE '^\s*go |sync\.|\.Go\(' | xargs -n 1 dirname | sort -u)
        flags: -race -short
        env: CGO_ENABLED=1
      - test: ./experiments/tests ./cmd/command
        tier: long
        run: ^TestFigures$ ^TestBugsAreCaught$ ^TestSweepKilled$
        flags: -race -short
        env: CGO_ENABLED=1
  - name: platforms/amd64
    about: all simulations and the studies' digests on amd64 v3, without FMA and on one core
    protects: CONTRIBUTING.md#determinism
    changes:
      - simtest.Main, or its patch
    level: soak
    minutes: 50
    steps:
      - {test: &simulations ./sim/... ./models/... ./protocols/... ./internal/services/model ./internal/hunt/explore, tier: long, env: GOAMD64=v3}
      - {test: *simulations, tier: long, env: GODEBUG=cpu.fma=off}
      - {test: ./experiments/tests, tier: long, run: Digests, env: GOAMD64=v3}
      - {test: ./experiments/tests, tier: long, run: Digests, env: GODEBUG=cpu.fma=off}
      - {test: ./experiments/tests, tier: long, run: Digests, env: GOMAXPROCS=1}
  - name: platforms/others
    about: the same on arm64 and wasm, and the builds for macOS and Windows
    protects: CONTRIBUTING.md#determinism
    changes:
      - simtest.Main, or its patch
    level: soak
    needs: [qemu-aarch64, node]
    minutes: 35
    steps:
      - {sh: GOOS=darwin go build ./... && GOOS=windows go build ./..., env: CGO_ENABLED=0}
      - {test: ./internal/host/build, tier: full, run: HandlersCompile}
      - {test: *simulations, flags: -short -exec qemu-aarch64, env: *arm64}
      - {test: *simulations, flags: -short, env: *wasm}
      - {test: ./experiments/tests, tier: long, run: Digests, flags: -exec qemu-aarch64, env: *arm64}
      - {test: ./experiments/tests, tier: long, run: Digests, env: *wasm}
  - name: cluster
    about: sharded sweeps and hunts with Slurm and with GNU parallel, on this machine, and the Kubernetes template against its schema
    protects: docs/howto/use-many-machines.md
    changes:
      - plans, shards or their templates
    level: soak
    needs: [slurm, parallel]
    minutes: 4
    steps:
      - {test: ., dir: experiments/cluster/testdata/schema}
      - {test: ./experiments/cluster, tier: long, flags: -tags slurm}
  - name: debugger
    about: Delve starts with the commands that --debug and -sim.debug print
    protects: docs/howto/test-a-program.md#delve
    changes:
      - the runtime patch, or how real code is built
    level: soak
    minutes: 4
    steps:
      - {sh: GOBIN="$ROOT/bin" go install github.com/go-delve/delve/cmd/dlv@v1.27.2}
      - {test: ./cmd/tests, tier: full, run: Delve, env: PATH="$ROOT/bin:$PATH"}
  - name: next-go
    about: the runtime patch, and a sample of each kind of real code, on the next version of Go
    protects: docs/howto/test-a-library.md#unedited-libraries
    changes:
      - simtest.Main, or its patch
      - the runtime patch, or how real code is built
    level: soak
    minutes: 10
    steps:
      - *build
      - {test: ./internal/host/patch, env: &nextGo GOTOOLCHAIN=go1.27.0}
      - {test: ./internal/host/conformance, tier: long, env: *nextGo}
      - {test: ./internal/realcode/maelstrom/internal/lockstep, tier: long, run: ^TestGo, env: *nextGo}
      - {test: ./sim/simtest, tier: long, run: ^TestMain, env: *nextGo}
      - {sh: bin/lightcone hunt internal/realcode/programs/testdata/kv --runs 5 --out out/next-go, env: *nextGo}
      - sh: |
          "$ROOT/bin/lightcone" test ./process ./correct --runs 5
          "$ROOT/bin/lightcone" test ./planted -run LastItem || [ $? = 1 ]
        prints: '^--- FLAKY(.*\n){0,3}.*_test.go:\d+: .'
        dir: internal/realcode/gotest/testdata/corpus
        env: *nextGo
  - name: real-services
    about: predictions from imported traces, compared with three real HTTP services
    protects: docs/evidence/real-systems.md
    changes:
      - import, or how services queue and hold workers (for import, also run LIGHTCONE_LONG=1 go test
        ./internal/services/infer -traces FOLDER on real exports)
    level: soak
    minutes: 4
    steps:
      - *build
      - sh: .ci/vet cmd/internal/tools/realservices
      - sh: go build -C cmd/internal/tools/realservices -o "$ROOT/bin/realservices" . && bin/realservices -lightcone bin/lightcone
  - name: subjects
    about: hashicorp/raft, memberlist, an HTTP service and a replicated store, unmodified
    protects: experiments/harnesses/README.md
    level: soak
    minutes: 6
    steps:
      - {test: ./..., dir: &subjects experiments/harnesses/subjects}
      - {test: ./kvhttp, dir: *subjects, flags: -sim.hunt=5m -sim.runs=40}
  - name: confirm-fixes
    about: each of the replicated store's ten bugs, with its fix and with three edits that leave it in
    protects: experiments/harnesses/subjects/replstore/README.md#confirming-fixes
    level: soak
    minutes: 12
    steps: [{test: ./replstore, dir: *subjects, tier: full, run: OnlyFixesAreConfirmed}]
  - name: subjects-portability
    about: the same digests of real code in repeated runs, under the race detector and on arm64
    protects: internal/host/patch/README.md#to-support-a-new-go-release
    changes:
      - clustertest, its kernel or the runtime patch
    level: soak
    needs: [gcc, qemu-aarch64]
    minutes: 35
    steps:
      - {test: ./sim/clustertest, tier: long, flags: -race}
      - {test: ./portability, dir: *subjects, tier: full}
      - *build
      - sh: |
          digest() { env "$@" bin/lightcone run internal/realcode/programs/testdata/kv --out out/portability | grep '^digest'; }
          here=$(digest)
          there=$(digest GOARCH=arm64 LIGHTCONE_EXEC=qemu-aarch64)
          echo "$here; on arm64: $there"
          [ "$here" = "$there" ]
  - name: systems/bbolt
    about: bbolt, unmodified, with 100 seeds
    protects: experiments/harnesses/systems/README.md#in-a-go-test
    changes:
      - clustertest, its kernel or the runtime patch
    level: soak
    minutes: 2
    seeded: true
    steps:
      - test: .
        dir: experiments/harnesses/systems/bbolt
        env: CGO_ENABLED=0
        flags: -skip 'WithoutFaults|Speed' -sim.runs=100
  - name: systems/pebble
    about: Pebble, unmodified, with 100 seeds
    protects: docs/evidence/finding-bugs.md
    changes:
      - clustertest, its kernel or the runtime patch
    level: soak
    minutes: 5
    seeded: true
    steps:
      - test: .
        dir: experiments/harnesses/systems/pebble
        env: CGO_ENABLED=0
        flags: -skip 'WithoutFaults|Speed' -sim.runs=100
  - name: systems/grpc
    about: gRPC, unmodified, with 100 seeds
    protects: experiments/harnesses/systems/README.md#in-a-go-test
    changes:
      - clustertest, its kernel or the runtime patch
    level: soak
    minutes: 3
    seeded: true
    steps:
      - test: .
        dir: experiments/harnesses/systems/grpc
        env: CGO_ENABLED=0
        flags: -skip 'WithoutFaults|Speed' -sim.runs=100 -sim.known=known.txt
  - name: systems/serf
    about: serf, unmodified, with 100 seeds
    protects: experiments/harnesses/systems/README.md#in-a-go-test
    changes:
      - clustertest, its kernel or the runtime patch
    level: soak
    minutes: 5
    steps:
      - test: .
        dir: experiments/harnesses/systems/serf
        env: CGO_ENABLED=0
        flags: -skip 'WithoutFaults|Speed' -sim.runs=100 -sim.known=known.txt
  - name: systems/etcd
    about: etcd, unmodified, with 100 seeds
    protects: experiments/harnesses/systems/README.md#in-a-go-test
    changes:
      - clustertest, its kernel or the runtime patch
    level: soak
    minutes: 10
    steps:
      - test: .
        dir: experiments/harnesses/systems/etcd
        env: CGO_ENABLED=0
        flags: -skip 'WithoutFaults|Speed' -sim.runs=100
  - name: systems/nats
    about: NATS JetStream, unmodified, with 100 seeds
    protects: experiments/harnesses/systems/README.md#in-a-go-test
    changes:
      - clustertest, its kernel or the runtime patch
    level: soak
    minutes: 10
    steps:
      - test: .
        dir: experiments/harnesses/systems/nats
        env: CGO_ENABLED=0
        flags: -skip 'WithoutFaults|Speed' -sim.runs=100
  - name: systems-repeat
    about: 100 runs of one seed of each system give one digest, with frequent and with rare garbage collection
    protects: experiments/harnesses/systems/README.md#in-a-go-test
    changes:
      - clustertest, its kernel or the runtime patch
    level: soak
    minutes: 20
    steps:
      # Each test runs its seed twice, and fails if the runs differ.
      - dir: &systems experiments/harnesses/systems
        sh: |
          for system in bbolt pebble grpc serf etcd nats; do
            for gc in 20 400; do
              CGO_ENABLED=0 go test -C $system -v -timeout 0 -count=25 -exec "env GOGC=$gc" -run 'Survive|Calls|Cluster' -sim.seed=1
            done | grep -Eo 'digest [0-9a-f]{16}|nondeterminism' | sort | uniq -c |
              awk -v name=$system '{ print name ":", $0; n = $1 } END { exit NR != 1 || n != 50 }'
          done
  - name: programs
    about: the released etcd 3.7, etcd 3.6 and nats-server as programs, with 20 seeds each
    protects: docs/evidence/finding-bugs.md
    changes:
      - how programs run in child processes
    level: soak
    minutes: 10
    steps:
      - *build
      - {sh: ".ci/vet experiments/harnesses/systems/{bbolt,etcd-programs/client,nats-programs/client}"}
      - dir: *systems
        env: &programs PATH="$ROOT/bin:$PATH" OLD_ETCD="--set programs.etcd.package=go.etcd.io/etcd/server/v3@v3.6.5"
        sh: |
          lightcone hunt etcd-programs/scenario.yaml --runs 20 --out "$ROOT/out/etcd"
          lightcone hunt etcd-programs/scenario.yaml --runs 20 --out "$ROOT/out/etcd-3.6" $OLD_ETCD
          lightcone hunt nats-programs/scenario.yaml --runs 20 --out "$ROOT/out/nats"
  - name: programs-repeat
    about: 50 runs of one seed of each of those give one digest, at GOMAXPROCS 1 and 4
    protects: docs/evidence/finding-bugs.md
    changes:
      - how programs run in child processes
    level: soak
    minutes: 10
    steps:
      - *build
      # request-timeout changes only the metrics, so a sweep over it repeats one run.
      - dir: *systems
        env: *programs
        sh: |
          for scenario in etcd-programs/scenario.yaml "etcd-programs/scenario.yaml $OLD_ETCD" nats-programs/scenario.yaml; do
            for procs in 1 4; do
              GOMAXPROCS=$procs lightcone sweep $scenario --set 'programs.client.args[1]=-duration=10s' --seeds 1 \
                --vary programs.client.request-timeout=$(seq -s, -f %gs 25) --fresh --out "$ROOT/out/repeat/$procs" >/dev/null
            done
            tail -q -n +2 "$ROOT"/out/repeat/[14]/runs.csv | grep -Eo ',[0-9a-f]{16},' | sort | uniq -c |
              awk -v name="$scenario" '{ print name ":", $0; n = $1 } END { exit NR != 1 || n != 50 }'
          done
  - name: etcd-upgrade
    about: a rolling upgrade of etcd from 3.6 to 3.7 under load and faults, with 100 seeds
    protects: docs/evidence/finding-bugs.md
    changes:
      - how programs run in child processes
    level: soak
    minutes: 8
    steps:
      # The seeds are fixed, since others might reach the bugs of etcd 3.7.5 in docs/evidence/bugs-found.md.
      - sh: go run ./cmd/lightcone hunt experiments/harnesses/systems/etcd-programs/upgrade.yaml --runs 100 --out out/etcd-upgrade
  - name: etcd-raft
    about: simtest.Hunt finds the stale ReadIndex of etcd's Raft library 3.1.0, and confirms that 3.2.0 has fixed it
    protects: experiments/harnesses/etcd-raft/README.md
    changes:
      - simtest.Main, or its patch
    level: soak
    minutes: 3
    steps:
      - dir: experiments/harnesses/etcd-raft
        prints: invariant "linearizable" violated
        sh: |
          go test -count=1 -v -timeout 0 -sim.runs=10000 | tee "$ROOT/out/etcd-raft.txt" || true
          repro=$(awk '/run once: / { print $(NF - 1) }' "$ROOT/out/etcd-raft.txt")
          GOFLAGS=-modfile=fixed.mod go test -count=1 -v -timeout 0 "$repro"
  - name: reproductions
    about: bugs of etcd and NATS on real processes, without lightcone, each with a control
    protects: docs/evidence/bugs-found.md
    level: soak
    minutes: 10
    steps: [{test: ., dir: experiments/harnesses/reproductions, tier: full}]
  - name: etcd-failover/leader
    about: the failover times of real etcd, compared with the models
    protects: docs/evidence/real-systems.md
    changes:
      - elections in raft or etcdraft
    level: soak
    minutes: 14
    steps:
      - sh: mkdir -p out/etcd-failover
      - test: .
        dir: experiments/harnesses/reproductions
        run: EtcdFailoverTimes
        flags: -parallel 3 -failovers "$ROOT/out/etcd-failover/real.csv"
      - sh: go run ./cmd/internal/tools/etcdfailover out/etcd-failover/real.csv out/etcd-failover
  - name: etcd-failover/sites
    about: the write latency and the outage of real etcd when it loses a site, compared with lightcone stress
    protects: docs/evidence/real-systems.md
    changes:
      - elections in raft or etcdraft
    level: soak
    minutes: 8
    steps:
      - sh: mkdir -p out/etcd-failover
      - test: .
        dir: experiments/harnesses/reproductions
        run: EtcdSiteLoss
        flags: -site-losses "$ROOT/out/etcd-failover/sites.json"
      - sh: go run ./cmd/internal/tools/etcdfailover sites out/etcd-failover/sites.json out/etcd-failover/stress
  - name: real-systems
    about: the outages of real Patroni and Redis Sentinel, compared with their scenarios; it needs an idle machine
    protects: docs/evidence/real-systems.md
    changes:
      - failover in primary-backup, or the scenarios patroni and redis-sentinel
    level: soak
    needs: [patroni, redis]
    minutes: 13
    steps:
      - sh: /usr/bin/python3 internal/studies/realsystems/measure/measure.py bin/real-systems
      - test: ./internal/studies/realsystems
        tier: full
        run: TestScenariosAgreeWithRealServers
        env: LIGHTCONE_TRIALS="$ROOT/bin/real-systems"
  - name: real-alarms
    about: ten CPU minutes of hunting each of three correct systems raise no false alarm
    protects: docs/evidence/finding-bugs.md
    changes:
      - failpoints, or what a hunt of real code varies (if the change affects this check)
    level: soak
    minutes: 20
    seeded: true
    steps: [{sh: go run ./cmd/internal/tools/rediscover -bugs '^false-alarm-' -limit 10m -first $((OFFSET + 1))}]

  # Measurements, and parts of other checks.

  - name: studies
    about: the committed tables and plots of every study, which long/experiments also checks
    changes:
      - any output, or a study (run make figures first, and read the diff; for diagrams, also python3 notebooks/clean.py)
    steps: [{test: ./experiments/tests, tier: long, run: Figures}]
  - name: mutation
    about: the mutants of the engine and the three stores that their quick tests miss, out of MUTANTS (300)
    changes:
      - a safety rule of sim, raft, primarybackup or quorum, or its tests
    seeded: true
    steps: [{sh: 'go run ./cmd/internal/tools/mutation -seed $((OFFSET + 1)) -mutants "${MUTANTS:-300}"', prints: mutants killed}]
  - name: bench
    about: the benchmarks; those of the engine include a minimal reference loop
    steps: [{sh: go test -run '^$' -bench . ./sim ./models/... ./protocols/... ./experiments/tests, prints: ^Benchmark}]
  - name: bench-growth
    about: how the time of a command grows with the size of its input
    needs: [python3]
    steps: [{sh: go test -run '^$' -bench Growth ./cmd/command, prints: ^Benchmark}]
  - name: bench-summary
    about: the CPU time from the start of a hunt to its failure summary, for the published bugs and the planted bugs of Raft
    steps: [{sh: go test -run '^$' -bench Summary -benchtime 1x -timeout 0 ./cmd/internal/summarytime, prints: ^Benchmark}]
  - name: bench-live
    about: the throughput and latency of Raft as real processes, compared with etcd
    needs: [etcd]
    steps: [{sh: go test -run '^$' -bench Etcd -benchtime 10x ./experiments/examples/livekv, prints: ^Benchmark}]
  - name: bench-hunt
    about: the virtual time that one core simulates per second in a hunt
    steps: [{sh: go test -run '^$' -bench Hunt ./experiments/tests, prints: ^Benchmark}]
  - name: bench-clustertest
    about: the speed of clustertest, compared with synctest
    steps: [{test: ./speed, dir: *subjects, tier: full, env: GOMAXPROCS=1}]
  - name: bench-programs
    about: how whole programs scale, and the cost of a Go node in lockstep
    steps:
      - {test: ./internal/host/program, tier: full}
      - {sh: go test -run '^$' -bench 'Go$' ./internal/realcode/maelstrom/internal/lockstep, prints: ^Benchmark}
  - name: bench-simpy
    about: the speed of service models, compared with SimPy, which PYTHON (python3) must have
    steps:
      - env: PYTHON="${PYTHON:-python3}"
        sh: $PYTHON -c 'import simpy' && go test -run '^$' -bench SimPy -benchtime 3x -timeout 30m ./internal/services
        prints: ^Benchmark
  - name: rediscover
    about: hunt old releases for the known bugs that match BUGS, and check that their fixes pass (CPU hours)
    changes:
      - failpoints, or what a hunt of real code varies (if the change affects this check)
    steps: [{sh: 'go run ./cmd/internal/tools/rediscover -bugs "${BUGS:-^(etcd|nats|serf)-}" -fixed'}]
  - name: search-gain
    about: a hunt compared with independent random seeds, and with a hunt that lacks one technique (CPU hours)
    changes:
      - failpoints, or what a hunt of real code varies (if the change affects this check)
    steps:
      # The hunt was tuned on the first seeds, so the cheap bugs are measured on others.
      - sh: |
          rediscover="go run ./cmd/internal/tools/rediscover"
          gain="$rediscover -first 50000001 -repeat 5"
          $gain -bugs '^planted-' -limit 30s -without nothing,variations
          $gain -bugs '^hashicorp-' -limit 15s -without nothing,variations
          $gain -bugs '^serf-' -limit 1m -without nothing,variations
          $gain -bugs '^planted-' -limit 30s -without nothing,failpoints,late-crashes,connections,rates,bursts,schedulers
          $rediscover -bugs 'etcd-(14370|14685|17780|15271|20221)' -count v3.5.4 -without nothing,variations
          $rediscover -bugs nats-6888 -count v2.10.22 -limit 8m -without nothing,variations
          $rediscover -bugs '^(etcd|nats)-' -without nothing,failpoints
  - name: newest
    about: hunt the newest etcd and NATS for about one CPU hour each, and group the failures
    changes:
      - failpoints, or what a hunt of real code varies (if the change affects this check)
    steps:
      - *build
      # Both releases have bugs, so only an error of lightcone itself fails the check.
      - dir: *systems
        env: *programs
        sh: |
          hunt() { lightcone hunt "$@" --keep-going --shrink 0 --reruns 0 --why=false || [ $? = 1 ]; }
          hunt etcd-programs/hunt.yaml --runs 3400 --out "$ROOT/out/newest-etcd"
          hunt nats-programs/hunt.yaml --runs 1600 --out "$ROOT/out/newest-nats"
  - name: etcd-availability
    about: regenerate the study of real etcd's availability
    steps:
      - sh: |
          study=experiments/harnesses/systems/etcd-availability
          go run ./cmd/lightcone sweep $study/model.yaml --fresh --out out/etcd-availability/model
          go run ./cmd/lightcone sweep $study/etcd.yaml --fresh --yes --out out/etcd-availability/etcd
          go run ./cmd/internal/tools/etcdstudy $study out/etcd-availability/model out/etcd-availability/etcd

package programs_test

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/hunt"
	"lightcone/sim"
)

// runIn runs the scenario of a folder in testdata with seed 1.
func runIn(t *testing.T, folder string, sets ...string) *scenario.Outcome {
	t.Helper()
	p, err := openIn(t, folder, sets...).Plan(1)
	require.NoError(t, err)
	o, err := p.Execute(scenario.Execution{Record: true})
	require.NoError(t, err)
	return o
}

// startOf returns when a node of testdata/cluster first started with an argument, by its own clock.
func startOf(t *testing.T, o *scenario.Outcome, node, argument string) time.Duration {
	t.Helper()
	m := regexp.MustCompile("started as " + argument + ` at (\d+)`).FindStringSubmatch(fileOf(t, o, node+".log"))
	require.NotNil(t, m)
	nanoseconds, _ := strconv.ParseInt(m[1], 10, 64)
	return time.Unix(0, nanoseconds).Sub(time.Date(2026, time.January, 1, 0, 0, 0, 0, time.UTC))
}

// The leader listens after one second, is healthy after two, and takes its role after three.
func TestNodeWaitsForEachKindOfReadiness(t *testing.T) {
	for ready, seconds := range map[string]float64{
		"{port: 80}":                             1,
		"{port: 80, http: /health, status: 404}": 1,
		"{port: 80, http: /health}":              2,
		"{log: became l.ader}":                   3,
		"{role: leader}":                         3,
	} {
		o := runIn(t, "cluster", "programs.db.first.ready="+ready)
		require.Equal(t, sim.Pass, o.Overall(), "%s: %v", ready, failure(o))
		waited := startOf(t, o, "db-1", "follow") - startOf(t, o, "db-0", "lead")
		require.InDelta(t, seconds+0.07, waited.Seconds(), 0.07, ready) // a probe repeats every 0.1s
		require.Greater(t, startOf(t, o, "db-2", "follow"), startOf(t, o, "db-1", "follow"))
	}
	require.Contains(t, failure(runIn(t, "cluster", "programs.db.depends-on={first: started}")).Detail, "connection refused")
}

func TestJobCompletesBeforeItsDependents(t *testing.T) {
	o := runIn(t, "cluster", "programs.job={package: ./server, args: [nothing], depends-on: [db-1]}",
		"programs.db.per-node={db-2: {depends-on: {job: completed}}}")
	require.Equal(t, sim.Pass, o.Overall(), failure(o))
	require.IsIncreasing(t, []time.Duration{startOf(t, o, "db-1", "follow"), startOf(t, o, "job", "nothing"), startOf(t, o, "db-2", "follow")})
}

func TestNodesStartAtDifferentTimes(t *testing.T) {
	o := runIn(t, "cluster", "programs={a: {package: ./server, args: [nothing], nodes: 2, client: true}}")
	require.NotEqual(t, startOf(t, o, "a-0", "nothing"), startOf(t, o, "a-1", "nothing"))
}

func TestInitRunsOnceForEachDisk(t *testing.T) {
	for fault, want := range map[string]int{"crash": 1, "disk-lost": 2} {
		o := runIn(t, "cluster", "programs.load=null", "start.faults=true", "faults=[{kind: "+fault+", node: db-0, at: 500ms, for: 1s}]")
		require.Equal(t, sim.Pass, o.Overall(), failure(o))
		require.Equal(t, want, strings.Count(fileOf(t, o, "db-0.log"), "started as init"))
		require.Equal(t, 2, strings.Count(fileOf(t, o, "db-0.log"), "started as lead"))
	}
}

func TestFaultsWaitForTheCluster(t *testing.T) {
	o := runIn(t, "cluster", "faults=[{kind: crash, node: db-0, at: 500ms, for: 2s}]")
	require.Equal(t, sim.Undecided, o.Overall())
	require.Contains(t, failure(o).Detail, "the cluster was not ready until")
	require.Equal(t, 1, strings.Count(fileOf(t, o, "db-0.log"), "started as lead"))
	require.Empty(t, o.Plan.Happened())
}

func TestClusterThatIsNotUpIsReportedAsThat(t *testing.T) {
	for want, sets := range map[string][]string{
		`db-0 did not listen on port 81 for other nodes; db-1 waits for db-0.*db-0.log:.*became leader`: {"programs.db.ready.port=81"},
		`get through db-1:80: the value is "", want "1"`:                                                {"programs.db.args=[lead]", "programs.db.init=[{args: [init]}]"},
		`get through db-1:80: .*connection refused`:                                                     {"programs.db.args=[nothing]", "programs.db.ready=null", "programs.load.workload.leader-only=true"},
		`404 page not found`: {"programs.load.workload.get=GET /wrong/{key}"},
	} {
		v := failure(runIn(t, "cluster", sets...))
		require.Equal(t, "cluster-ready", v.Name)
		require.Equal(t, sim.Liveness, v.Verdict)
		require.Regexp(t, "(?s)"+want, v.Detail)
	}
}

// swarmIn hunts the scenario of a folder in testdata.
func swarmIn(t *testing.T, folder string, seeds uint64, sets ...string) *hunt.Hunted {
	t.Helper()
	found, err := (&hunt.Hunt{Scenario: openIn(t, folder, sets...), First: 1, Last: seeds, Swarm: true}).Run()
	require.NoError(t, err)
	return found
}

func TestWorkloadRaisesNoFalseAlarm(t *testing.T) {
	found := swarmIn(t, "cluster", 20)
	require.Empty(t, found.Failures)
	require.Equal(t, sim.Pass, found.Verdict())
}

func TestWorkloadFindsLostWritesAndDeadNodes(t *testing.T) {
	for bug, want := range map[string]string{
		"no-sync":        `(?s)violation: linearizable.*went to db-\d:80.*undid the rename`,
		"never-recovers": `(?s)liveness violated: servers-recover.*through db-[12]:80.*connection refused`,
	} {
		found := swarmIn(t, "cluster", 40, "programs.db.env.BUG="+bug)
		shrunk, err := hunt.Shrinker{Most: 40}.Shrink(found)
		require.NoError(t, err)
		require.Regexp(t, want, shrunk.Story())
	}
}

func TestSwarmVariesAndShrinksTheSchedule(t *testing.T) {
	sets := []string{"programs={db: {package: ./racy}}", "faults=[]"}
	require.Empty(t, swarmIn(t, "cluster", 30, append(sets, "scheduler=default")...).Failures)
	found := swarmIn(t, "cluster", 30, sets...)
	shrinker := hunt.Shrinker{Most: 200, Execution: scenario.Execution{Record: true}}
	shrunk, err := shrinker.Shrink(found)
	require.NoError(t, err)
	require.Regexp(t, `(?s)scheduler=varied.*a goroutine on db is delayed by`, shrunk.Story())
	why, err := shrinker.Why(shrunk)
	require.NoError(t, err)
	require.NotEmpty(t, why.Odds)

	repro, err := found.Scenario.Catalog().ReadRepro("repro.json", shrunk.Outcome.Repro().JSON())
	require.NoError(t, err)
	p, err := repro.Plan()
	require.NoError(t, err)
	again, err := p.Execute(scenario.Execution{})
	require.NoError(t, err)
	require.Nil(t, repro.Compare(again))
}

func TestEachKindOfAssertionCounts(t *testing.T) {
	run := func(kind string, holds bool, sets ...string) *scenario.Outcome {
		return runIn(t, "assertions", append(sets, fmt.Sprintf("programs.db.env={KIND: %s, HOLDS: %t}", kind, holds))...)
	}
	invariants := []string{"AlwaysOrUnreachable", "AlwaysSome", "Unreachable"}
	goals := []string{"SometimesAll", "Reachable"}
	for _, comparison := range []string{"", "GreaterThan", "GreaterThanOrEqualTo", "LessThan", "LessThanOrEqualTo"} {
		invariants = append(invariants, "Always"+comparison)
		goals = append(goals, "Sometimes"+comparison)
	}
	for _, kind := range invariants {
		require.Equal(t, sim.Pass, run(kind, true).Overall(), kind)
		v := failure(run(kind, false))
		require.Equal(t, sim.Violation, v.Verdict, kind)
		require.Regexp(t, `(?s)assertion "`+kind+`" violated.*main.go:\d+.*"index":7`, v.Detail)
	}
	for _, kind := range goals {
		for holds, want := range map[bool]sim.Verdict{true: sim.Pass, false: sim.Unseen} {
			o := run(kind, holds)
			i := slices.IndexFunc(o.Verdicts, func(v result.Verdict) bool { return v.Name == `assertion "`+kind+`"` })
			require.Equal(t, want, o.Verdicts[i].Verdict, kind)
			require.Equal(t, sim.Pass, o.Overall(), kind)
		}
	}
	require.Equal(t, sim.Pass, run("Always", false, "assertions.ignore=[Always]").Overall())
	require.Equal(t, sim.Pass, run("Always", false, "assertions.sdk=false").Overall())

	unseen := swarmIn(t, "assertions", 3, "programs.db.env={KIND: Sometimes, HOLDS: true}").Unseen()
	require.Contains(t, unseen, `assertion "SometimesAll"`)
	require.NotContains(t, unseen, `assertion "Sometimes"`)
}

func TestNamedLogLineIsAFailure(t *testing.T) {
	v := failure(runIn(t, "cluster", "assertions.logs=[became l.ader]"))
	require.Equal(t, sim.Violation, v.Verdict)
	require.Regexp(t, `(?s)^db-0 at 3.*a log line matches "became l.ader"`, v.Detail)
}

func TestRunWaitsForAJobThatFollowsAClient(t *testing.T) {
	v := failure(runIn(t, "cluster", "programs.audit={package: ./server, args: [follow, nowhere], once: true, depends-on: {load: completed}}"))
	require.Regexp(t, `^audit at \S+ exit status 1`, v.Detail)
}

func TestSlowFinalReadsAreNoFailure(t *testing.T) {
	o := runIn(t, "cluster", "network.latency=100ms")
	require.Equal(t, sim.Undecided, o.Overall())
	require.Contains(t, failure(o).Detail, "the final reads were still going on")
}

package maelstrom_test

import (
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/hunt"
	"lightcone/internal/realcode/maelstrom"
	"lightcone/internal/sweep/runs"
	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/tier"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// ofGoNode returns a short test of testdata/node, with Maelstrom's defaults.
func ofGoNode(workload string, args ...string) maelstrom.Test {
	return maelstrom.Test{Bin: "testdata/node", Args: args, Runtime: "auto", Workload: workload, Concurrency: "2n", LatencyDist: "exponential",
		Topology: "grid", NodeCount: 3, KeyCount: 10, MaxTxnLength: 4, MaxWritesPerKey: 16, TimeLimit: 4, NemesisInterval: 1, Rate: 30, Latency: 5,
		StepTimeout: time.Minute}
}

func scenarioOf(t *testing.T, test maelstrom.Test, sets ...string) *scenario.Scenario {
	t.Helper()
	long.Only(t, "it compiles a node")
	text, err := test.Scenario()
	require.NoError(t, err)
	catalog, err := scenario.NewCatalog([]declare.Protocol{maelstrom.Protocol()}, nil)
	require.NoError(t, err)
	s, err := catalog.Read("scenario.yaml", []byte(text), sets...)
	require.NoError(t, err)
	if why := s.Unrepeatable(); why != "" && test.Runtime != "real-time" {
		t.Skip(why)
	}
	return s
}

func outcomeOf(t *testing.T, s *scenario.Scenario, seed uint64) *scenario.Outcome {
	t.Helper()
	p, err := s.Plan(seed)
	require.NoError(t, err)
	o, err := p.Execute(scenario.Execution{})
	require.NoError(t, err)
	return o
}

// firstFailure returns the first check that does not pass in some seeds, with its detail, or "".
func firstFailure(t *testing.T, test maelstrom.Test, seeds uint64, sets ...string) string {
	t.Helper()
	s := scenarioOf(t, test, sets...)
	for seed := range seeds {
		if v := scenario.FirstFailed(outcomeOf(t, s, seed+1).Verdicts, sim.Undecided); v.Name != "" {
			return v.Name + ": " + v.Detail
		}
	}
	return ""
}

func TestWorkloads(t *testing.T) {
	const network, all = "partition,one-way,loss,duplication,pause,clock-skew", "partition,one-way,loss,duplication,pause,clock-skew,crash"
	cases := map[string]struct {
		nemesis string
		bugs    map[string]string // what each must be reported as
	}{
		"echo":            {all, map[string]string{"stale": "and got back", "upper": `got back "PLEASE`}},
		"unique-ids":      {all, map[string]string{"local": "duplicate id", "clock": "duplicate id"}},
		"broadcast":       {network, map[string]string{"no-retry": "lost", "one-hop": "lost"}},
		"g-set":           {network, map[string]string{"replace": "lost", "invent": "unexpected value"}},
		"g-counter":       {"partition", map[string]string{"no-cas": "wrong total", "stale": "wrong total"}},
		"pn-counter":      {network, map[string]string{"one-count": "wrong total", "alone": "wrong total"}},
		"lin-kv":          {"partition,crash,pause", map[string]string{"seq-kv": "not linearizable", "lww-kv": "not linearizable"}},
		"kafka":           {"partition,crash", map[string]string{"no-cas": "inconsistent offsets", "latest": "lost write|poll skip"}},
		"txn-list-append": {"partition,crash", map[string]string{"no-cas": "(?i)lost update|incompatible|G-single|G0|G1c", "false-abort": "G1a"}},
		"txn-rw-register": {"partition,crash", map[string]string{"old-reads": "(?i)internal", "false-abort": "G1a"}},
	}
	for _, workload := range maelstrom.Workloads() {
		t.Run(workload, func(t *testing.T) {
			t.Parallel()
			test := ofGoNode(workload, workload)
			test.Nemesis = strings.Split(cases[workload].nemesis, ",")
			if workload == "lin-kv" { // under these faults, a shorter test can end before any cas succeeds, and is then undecided
				test.TimeLimit *= 3
			}
			require.Empty(t, firstFailure(t, test, workloadSeeds()))
			require.Len(t, cases[workload].bugs, 2)
			for bug, reason := range cases[workload].bugs {
				test.Args = []string{workload, bug}
				require.Regexp(t, "^"+workload+": .*("+reason+")", firstFailure(t, test, 10), bug)
			}
		})
	}
}

func TestTimestampOracleAndAvailability(t *testing.T) {
	test := ofGoNode("unique-ids", "unique-ids", "tso")
	test.Availability = "total"
	require.Empty(t, firstFailure(t, test, 1))
	test.Args, test.Nemesis = []string{"unique-ids"}, []string{"crash"}
	require.Regexp(t, "^availability: .*ended with timeout", firstFailure(t, test, 10))
}

func TestEachConsistencyModelGetsAVerdict(t *testing.T) {
	test := ofGoNode("txn-rw-register", "txn-rw-register", "old-reads")
	test.ConsistencyModels = []string{"read-committed", "serializable"}
	verdicts := map[string]sim.Verdict{}
	for _, v := range outcomeOf(t, scenarioOf(t, test), 1).Verdicts {
		verdicts[v.Name] = v.Verdict
	}
	require.Subset(t, verdicts, map[string]sim.Verdict{
		"txn-rw-register": sim.Violation, "read-committed": sim.Pass, "serializable": sim.Violation,
	})
}

func TestZeroForAMissingKeyOnlyGetsANote(t *testing.T) {
	o := outcomeOf(t, scenarioOf(t, ofGoNode("txn-rw-register", "txn-rw-register", "zero")), 1)
	require.Empty(t, scenario.FirstFailed(o.Verdicts, sim.Undecided).Detail)
	require.Contains(t, strings.Join(o.Account.Findings, "\n"), "should read as null")
}

func TestMisbehavingNodes(t *testing.T) {
	for bug, want := range map[string]string{
		"print":       `wrote a line that is not a message \(line 2 of its standard output\): got an echo\n.*debug print`,
		"json":        `is not JSON \(line 2 .*"dest":`,
		"long":        `wrote a line longer than 16 MB, which starts with "xxx`,
		"exit":        `exited with status 3, after it read .*Please echo`,
		"panic":       `(?s)exited with status 2.*panic: out of cheese`,
		"loop":        `ran for \d+s of real time.*\n.*endless loop`,
		"burst":       `wrote more than 100000 lines.*lin-tso`,
		"flood":       `sent more than 50000 messages within a second`,
		"destination": `unknown destination "n99"`,
		"field":       `replied to .*\nEvery echo_ok must have the key "echo"`,
		"no-init":     `did not reply with init_ok within 10s\nIt has written nothing`,
		"silent":      `^operations-succeed: no echo succeeded|^echo: no echo succeeded`,
	} {
		t.Run(bug, func(t *testing.T) {
			t.Parallel()
			test := ofGoNode("echo", "misbehave", bug)
			if test.NodeCount = 1; bug == "loop" {
				test.StepTimeout = 2 * time.Second
			}
			got := firstFailure(t, test, 1)
			if bug == "loop" && !strings.Contains(got, "about to misbehave") { // a busy machine delayed an earlier step
				test.StepTimeout = 30 * time.Second
				got = firstFailure(t, test, 1)
			}
			require.Regexp(t, want, got)
			if bug != "no-init" && bug != "silent" && bug != "panic" {
				require.Regexp(t, `(?s)^node-protocol: .* n0 .*\(n0.log\):\n  about to misbehave`, got)
			}
		})
	}
}

func TestCauseSaysWhyANodeHasExited(t *testing.T) {
	for bug, want := range map[string]string{
		"exit":  "exited with status N: about to misbehave",
		"panic": "exited with status N: panic: out of cheese",
		"print": "wrote a line that is not a message",
	} {
		o := outcomeOf(t, scenarioOf(t, ofGoNode("echo", "misbehave", bug)), 1)
		require.Equal(t, want, scenario.FirstFailed(o.Verdicts, sim.Undecided).Cause)
	}
}

func TestEndlessMessages(t *testing.T) {
	o := outcomeOf(t, scenarioOf(t, ofGoNode("broadcast", "broadcast", "bounce")), 1)
	require.Equal(t, sim.Pass, o.Overall())
	require.Contains(t, strings.Join(o.Account.Findings, ""), "keep responding to each other's responses (broadcast_ok)")
	i := slices.IndexFunc(o.Measures, func(m result.Measure) bool { return m.Name == "server messages per operation" })
	require.True(t, i < 0 || math.IsNaN(o.Measures[i].Value), "the count is withheld")
}

func TestALostBroadcastShrinks(t *testing.T) {
	test := ofGoNode("broadcast", "broadcast", "no-retry")
	test.NodeCount, test.TimeLimit, test.Rate, test.Nemesis, test.NemesisInterval = 5, 20, 10, []string{"partition"}, 2
	found, err := (&hunt.Hunt{Scenario: scenarioOf(t, test), First: 1, Last: 3}).Run()
	require.NoError(t, err)
	shrunk, err := hunt.Shrinker{}.Shrink(found)
	require.NoError(t, err)
	require.Greater(t, shrunk.Before.Faults, 1)
	require.Greater(t, shrunk.Before.Operations, 100)
	require.Equal(t, [2]int{1, 1}, [2]int{shrunk.After.Faults, shrunk.After.Operations}, shrunk.Story())
}

// On a line of five nodes with a latency of 100 ms, a value crosses four links, each with a request and a response, and
// reaches the far end after 400 ms.
func TestBroadcastMetrics(t *testing.T) {
	test := ofGoNode("broadcast", "broadcast")
	test.NodeCount, test.Topology, test.Latency, test.LatencyDist, test.Rate = 5, "line", 100, "constant", 200
	got := map[string]float64{}
	for _, m := range outcomeOf(t, scenarioOf(t, test), 1).Measures {
		got[m.Name] = m.Value
	}
	require.InDelta(t, 4*2*0.5, got["server messages per operation"], 0.5) // half of the operations are reads
	require.InDelta(t, got["server messages per operation"]+2, got["all messages per operation"], 0.05)
	require.InDelta(t, 400, got["stable latency, maximum"], 5)
}

func TestASwarmClaimsNothingAboutLiveness(t *testing.T) {
	found, err := (&hunt.Hunt{Scenario: scenarioOf(t, ofGoNode("echo", "echo")), First: 1, Last: 8, Swarm: true, Blind: true}).Run()
	require.NoError(t, err)
	require.Regexp(t, `^no failure in .*confidence\)$`, found.Worth())
}

// watcher counts the reports of a run's progress.
type watcher struct{ looks uint64 }

func (w *watcher) Look(*scenario.Plan, sim.Time, uint64) error {
	w.looks++
	return nil
}

func TestProgressAndPooledSamples(t *testing.T) {
	p, err := scenarioOf(t, ofGoNode("broadcast", "broadcast")).Plan(1)
	require.NoError(t, err)
	var w watcher
	o, err := p.Execute(scenario.Execution{Lean: true, Watch: &w})
	require.NoError(t, err)
	require.NotZero(t, w.looks, "in %d events", o.Result.Events)
	for _, m := range o.Measures {
		require.Equal(t, runs.Measure{Name: m.Name}.IsPercentile(), m.Samples != "", m.Name)
	}
}

// workloadSeeds returns the number of seeds with which each correct node must pass.
func workloadSeeds() uint64 { return tier.Size[uint64](2, 2, 100) }

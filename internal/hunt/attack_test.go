package hunt

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/scenario"
	"lightcone/internal/hunt/swarm"
	"lightcone/internal/search"
	"lightcone/internal/testkit/long"
	"lightcone/models/fault"
	"lightcone/protocols/declare"
	"lightcone/protocols/raft"
	"lightcone/sim"
)

const (
	threeServers = "protocol: raft\nnodes: 3\nduration: 2s\nclients: {count: 1, timeout: 150ms, tokens: true, workload: {think: 200ms}}\n"
	randomCrash  = "{kind: crash, up: exponential(mean=8s), down: exponential(mean=1s)}"
	randomReboot = "{kind: crash, up: exponential(mean=8s), down: exponential(mean=1s), reboot: 50%}"
	randomCuts   = "{kind: partition, up: exponential(mean=8s), down: exponential(mean=1s)}"
	lateMessages = `reorder: {share: 0.05, by: "uniform(20ms, 100ms)"}`
)

// raftAssuming returns a scenario of Raft, declared with other assumptions.
func raftAssuming(t *testing.T, assumes declare.Assumptions, text string) *scenario.Scenario {
	t.Helper()
	p := raft.Protocol()
	build := p.Build
	p.Build = func(params any, nodes int) (declare.Instance, error) {
		in, err := build(params, nodes)
		in.Assumes = assumes
		return in, err
	}
	c, err := scenario.NewCatalog([]declare.Protocol{p}, nil)
	require.NoError(t, err)
	s, err := c.Read("s.yaml", []byte(threeServers+text))
	require.NoError(t, err)
	return s
}

// attacksOn returns the records of some runs with the adversary, if the scenario allows any. It requires each record to
// repeat its run.
func attacksOn(t *testing.T, s *scenario.Scenario) (records []search.Trial) {
	t.Helper()
	space, err := swarm.New(s)
	require.NoError(t, err)
	if !space.CanAttack() {
		return nil
	}
	h := &Hunt{Scenario: s, Swarm: true}
	sampler := h.newSampler(space)
	seeds := search.Seeds{First: 1, Last: long.Size[uint64](24, 100)}
	seeds.Trial = func(seed uint64) (search.Trial, error) { return sampler.trial(space.DrawAttacked(seed), seed, seed) }
	for r, err := range h.runs(t.Context(), seeds) {
		require.NoError(t, err)
		if !settingsOf(*r.trial).Attacked() { // a sampled feature has ruled its faults out
			continue
		}
		p, err := planOf(*r.trial)
		require.NoError(t, err)
		again, err := h.executor().execute(p)
		require.NoError(t, err)
		require.Equal(t, r.digest, again.Result.Digest, "seed %d", r.seed)
		records = append(records, *r.trial)
	}
	return records
}

func TestAdversaryInjectsOnlyWhatIsAllowed(t *testing.T) {
	everything := "network: {loss: 0.01, " + lateMessages + "}\nfaults: [" + randomCrash + ", " + randomCuts + "]"
	for name, c := range map[string]struct {
		text     string
		excludes declare.Failures
		want     []string
	}{
		"no faults":         {},
		"crashes":           {text: "faults: [" + randomCrash + "]", want: []string{"Crash"}},
		"loss":              {text: "network: {loss: 0.01}", want: []string{"Block"}},
		"only delays":       {text: "network: {" + lateMessages + "}"},
		"fifo":              {text: "network: {fifo: true, loss: 0.01, " + lateMessages + "}", want: []string{"Block"}},
		"timing model":      {text: "network: {loss: 0.01, timing: {model: synchronous, delta: 10ms}}"},
		"fixed downtime":    {text: "faults: [{kind: crash, up: exponential(mean=8s), down: 1s}]"},
		"fixed start":       {text: "faults: [{kind: crash, at: 1s, up: exponential(mean=8s), down: exponential(mean=1s)}]"},
		"some reboot":       {text: "faults: [" + randomReboot + ", " + randomCrash + "]", want: []string{"Crash"}},
		"fixed time":        {text: "faults: [" + randomCrash + ", {kind: crash, node: 0, at: 1s}]"},
		"clock steps":       {text: "faults: [{kind: clock-step, up: exponential(mean=8s), by: 1s}]", want: []string{"StepClock"}},
		"endless delays":    {text: "network: {reorder: {share: 0.05, by: exponential(mean=50ms)}}", want: []string{"Hold"}},
		"pauses":            {text: "faults: [{kind: pause, up: exponential(mean=8s), down: exponential(mean=1s)}]", want: []string{"Pause"}},
		"bounded pauses":    {text: "faults: [{kind: pause, up: exponential(mean=8s), down: 1ms..5ms}]"},
		"reboots":           {text: "faults: [" + randomReboot + "]", want: []string{"Crash", "ResetClock"}},
		"assumes no reboot": {text: "faults: [" + randomReboot + "]", excludes: declare.Reboots, want: []string{"Crash"}},
		"everything":        {text: everything, want: []string{"Block", "Crash", "Cut", "Hold"}},
		"assumes no loss":   {text: everything, excludes: declare.Loss, want: []string{"Crash", "Cut"}},                                   // the scenario's own cuts
		"assumes in order":  {text: everything, excludes: declare.Reordering | declare.Restarts, want: []string{"Block", "Crash", "Cut"}}, // likewise its crashes
		"budget counts cut": {text: "budget: {f: 1}\nfaults: [" + randomCrash + ", " + randomCuts + "]", want: []string{"Crash"}},
	} {
		t.Run(name, func(t *testing.T) {
			if name != "everything" && name != "assumes no loss" {
				long.Only(t, "each case takes 200 runs of Raft")
			}
			kinds := map[string]bool{}
			for _, record := range attacksOn(t, raftAssuming(t, declare.Assumptions{Excludes: c.excludes}, c.text)) {
				for _, e := range record.Faults {
					switch e.Action.(type) {
					case sim.Heal, sim.Recover, sim.Resume, sim.Ask:
					case sim.CrashDuring:
						kinds["Crash"] = true
					default:
						kinds[fmt.Sprintf("%T", e.Action)[len("sim."):]] = true
						namesClient := strings.Contains(e.Action.String(), fmt.Sprint("n", settingsOf(record).Scenario.NodeCount()))
						require.False(t, namesClient && !strings.Contains(c.text, "network:"), "only the network may hit the client")
					}
				}
			}
			require.Equal(t, c.want, slices.Sorted(maps.Keys(kinds)))
		})
	}
}

func TestAdversaryKeepsToTheScenariosBounds(t *testing.T) {
	text := "network: {loss: 0.01, " + lateMessages + "}\n" +
		"budget: {f: 1, settle: 50ms, from: 300ms, healed: 1500ms}\n" +
		"faults: [{kind: crash, nodes: [0, 1], up: exponential(mean=8s), down: 10ms..20ms}]"
	var crashes, holds int
	for _, record := range attacksOn(t, raftAssuming(t, declare.Assumptions{}, text)) {
		plan := fault.Plan(record.Faults)
		require.Len(t, plan.Within(settingsOf(record).Scenario.NodeCount(), fault.Budget{F: 1, Settle: 50 * time.Millisecond}), len(plan))
		for _, o := range search.Outages(record.Faults) {
			start := o[0]
			end := o[len(o)-1]
			switch start.Action.(type) {
			case sim.Ask:
				continue
			case sim.Hold:
				holds++
				require.LessOrEqual(t, end.Time.Sub(start.Time), 100*time.Millisecond)
			case sim.Crash, sim.CrashDuring:
				crashes++
				require.LessOrEqual(t, end.Time.Sub(start.Time), 20*time.Millisecond)
				require.False(t, targets(o, 2), o)
			}
			require.Equal(t, sim.Undo(start.Action), end.Action)
			require.GreaterOrEqual(t, start.Time, sim.Time(300*time.Millisecond))
			require.LessOrEqual(t, end.Time, sim.Time(1500*time.Millisecond))
		}
	}
	require.Positive(t, crashes)
	require.Positive(t, holds)
}

func TestSwarmKeepsPlainRuns(t *testing.T) {
	s := raftAssuming(t, declare.Assumptions{}, "faults: ["+randomCrash+"]")
	plain, err := (&Hunt{Scenario: s, First: 1, Last: 20}).Run()
	require.NoError(t, err)
	swarmed, err := (&Hunt{Scenario: s, First: 1, Last: 20, Swarm: true}).Run()
	require.NoError(t, err)
	shared := 0
	for digest := range plain.digests {
		if swarmed.digests[digest] {
			shared++
		}
	}
	require.Greater(t, shared, 3)
	require.Less(t, shared, 17)
}

func TestStrictModeSamplesSeeds(t *testing.T) {
	s := raftAssuming(t, declare.Assumptions{}, "")
	for last, want := range map[uint64]int{20: 20, 639: 80} {
		h := &Hunt{Scenario: s, First: 1, Last: last, Strict: true}
		strict := 0
		for seed := h.First; seed <= last; seed++ {
			if h.isStrict(seed) {
				strict++
			}
		}
		require.Equal(t, want, strict)
	}
}

func TestRenamingSparesMessageTypes(t *testing.T) {
	for _, fault := range []func(name string) sim.Action{
		func(name string) sim.Action { return sim.Hold{Name: name, Type: "f1"} },
		func(name string) sim.Action { return sim.Block{Name: name, Type: "f1"} },
	} {
		outage := func(name string) sim.Schedule {
			return sim.Schedule{{Time: 1, Action: fault(name)}, {Time: 2, Action: sim.Heal{Name: name}}}
		}
		require.Equal(t, outage("f2"), renamed(outage("f1"), 3, "f2"))
	}
}

func TestRenumberingKeepsSidesNarrow(t *testing.T) {
	withoutFirst := func(id sim.NodeID) sim.NodeID {
		if id == 0 {
			return sim.Nobody
		}
		return id - 1
	}
	for _, fault := range []func(from ...sim.NodeID) sim.Action{
		func(from ...sim.NodeID) sim.Action { return sim.Hold{Name: "x", Type: "n1", From: from} },
		func(from ...sim.NodeID) sim.Action { return sim.Block{Name: "x", Type: "n1", From: from} },
		func(from ...sim.NodeID) sim.Action { return sim.Disturb{Name: "x", Loss: 1, From: from} },
	} {
		outage := func(from ...sim.NodeID) sim.Schedule {
			return sim.Schedule{{Time: 1, Action: fault(from...)}, {Time: 2, Action: sim.Heal{Name: "x"}}}
		}
		require.Equal(t, outage(1), renumbered(outage(0, 2), 2, withoutFirst))
		require.Empty(t, renumbered(outage(0), 2, withoutFirst))
	}
}

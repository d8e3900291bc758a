package validation

import (
	"fmt"
	"math"
	"math/bits"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/scenario"
	"lightcone/internal/hunt"
	"lightcone/internal/hunt/explore"
	"lightcone/internal/studies/classics"
	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/tier"
	"lightcone/protocols/classics/chord"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

func chordScenario(t *testing.T, yaml string) *scenario.Scenario {
	t.Helper()
	catalog, err := classics.Catalog(nil, nil)
	require.NoError(t, err)
	s, err := catalog.Read("chord.yaml", []byte("protocol: chord\n"+yaml))
	require.NoError(t, err)
	return s
}

// runChord returns the outcome of one seed, and the lookups that completed.
func runChord(t *testing.T, s *scenario.Scenario, seed uint64) (*scenario.Outcome, []chord.Found) {
	t.Helper()
	p, err := s.Plan(seed)
	require.NoError(t, err)
	var found []chord.Found
	p.Config.Observers = append(p.Config.Observers, sim.ObserverFunc(func(e *sim.Event) {
		if f, ok := e.Value.(chord.Found); ok {
			found = append(found, f)
		}
	}))
	o, err := p.Execute(scenario.Execution{Quick: true})
	require.NoError(t, err)
	return o, found
}

// If every identifier is in use, each hop clears the highest one in the binary distance to the key's predecessor. Half
// of the bits are ones on average, which is where (log2 N)/2 comes from.
func TestChordHopsInAFullRing(t *testing.T) {
	const m, nodes = 5, 32
	var ids, script []string
	for i := range nodes {
		ids = append(ids, fmt.Sprint(i))
		script = append(script, fmt.Sprintf(`{node: 0, at: 0s, do: "%d"}`, i))
	}
	s := chordScenario(t, fmt.Sprintf("nodes: %d\nduration: 1s\nparams: {bits: %d, period: 1h, ids: [%s], load: {script: [%s]}}",
		nodes, m, strings.Join(ids, ", "), strings.Join(script, ", ")))
	_, found := runChord(t, s, 1)
	require.Len(t, found, nodes)
	for _, f := range found {
		require.Equal(t, f.Key, f.Successor.ID)
		require.Equal(t, bits.OnesCount(uint(f.Key+nodes-1)%nodes), f.Hops, "key %d", f.Key)
	}
}

// expectedHops returns the mean hops among randomly placed nodes, from a recurrence that does not run the protocol.
//
// Let the key's predecessor be at distance d. A hop covers the highest power of two in d, and then the gap to the next
// node. Each identifier is in use independently, so the gap is geometric, and the rest of the way is the same problem
// with a smaller distance. The real ring has exactly N nodes, which changes the mean by less than 1/N.
func expectedHops(nodes int) float64 {
	const size = 1 << 20
	used := float64(nodes-1) / size
	afterGap := make([]float64, size) // by distance: the hops that remain from the first node within that distance
	mean := 0.0
	for d := 1; d < size; d++ {
		hops := 1 + afterGap[d-1<<(bits.Len(uint(d))-1)]
		afterGap[d] = used*hops + (1-used)*afterGap[d-1]
		// There is a node at d, and the key lies after it and before the next node or the origin.
		isPredecessor := (1 - math.Pow(1-used, float64(size-d))) / size
		mean += isPredecessor * hops
	}
	return mean
}

func TestChordHopsAgreeWithTheory(t *testing.T) {
	const rings = 12
	sizes := long.Size([]int{100}, []int{100, 1000})
	if tier.IsFull() {
		sizes = append(sizes, 10000)
	}
	for _, nodes := range sizes {
		s := chordScenario(t, fmt.Sprintf(`nodes: %d
duration: 11s
checks: [lookups in an ideal ring are correct]
params: {bits: 32, period: 1h, load: {each: %d, within: 10s}}`, nodes, max(1, 1000/nodes)))
		var sum, squares float64
		for seed := range uint64(rings) {
			o, found := runChord(t, s, seed)
			require.Equal(t, sim.Pass, o.Overall())
			require.Len(t, found, max(nodes, 1000))
			ringMean := 0.0
			for _, f := range found {
				ringMean += float64(f.Hops) / float64(len(found))
			}
			sum += ringMean
			squares += ringMean * ringMean
		}
		mean := sum / rings
		standardError := math.Sqrt((squares - rings*mean*mean) / (rings - 1) / rings)
		theory, formula := expectedHops(nodes), math.Log2(float64(nodes))/2
		t.Logf("%d nodes: %.4f hops, standard error %.4f; recurrence %.4f; (log2 N)/2 = %.4f", nodes, mean, standardError, theory, formula)
		sampling := 4*standardError + 1/float64(nodes)
		require.InDelta(t, theory, mean, sampling, "%d nodes", nodes)
		require.InEpsilon(t, formula, theory, 0.05, "the tolerance of hops.yaml")
	}
}

// A run that breaks an assumption is undecided, and says which one, whatever checks the scenario lists. The ring is n0,
// n1, n2, and so on.
func TestChordOutsideItsAssumptionsIsUndecided(t *testing.T) {
	for _, c := range []struct{ name, nodes, fault, want string }{
		{"one founder fails", "5", "{kind: crash, node: 0, at: 1s}", ""},
		{"both successors fail", "6", "{kind: crash, nodes: [3, 4], at: 1s}", "without a live successor"},
		{"no ring is left", "6", "{kind: crash, nodes: [0, 1, 2, 3], at: 1s}", "outside the model"},
		{"the ring gets too small", "3", "{kind: crash, node: 0, at: 1s}", "too few principal members"},
		{"a partition", "5", "{kind: partition, nodes: [2], at: 1s}", "a live member times out"},
		{"a pause", "5", "{kind: pause, node: 2, at: 1s, for: 1s}", "a live member times out"},
	} {
		for _, checks := range []string{"", "checks: [AtLeastOneRing, AtMostOneRing, OrderedRing, ConnectedAppendages]"} {
			t.Run(c.name, func(t *testing.T) {
				s := chordScenario(t, "nodes: "+c.nodes+"\nduration: 5s\nparams: {ids: [0, 1, 2, 3, 4, 5]}\nfaults: ["+c.fault+"]\n"+checks)
				o, _ := runChord(t, s, 1)
				if c.want == "" {
					require.Equal(t, sim.Pass, o.Overall(), "%v", o.Verdicts)
					return
				}
				require.Equal(t, sim.Undecided, o.Overall(), "%v", o.Verdicts)
				require.Contains(t, scenario.FirstFailed(o.Verdicts, sim.Undecided).Name, c.want)
				require.Less(t, o.Result.Now, sim.Time(s.Duration), "the run ends where it leaves the model")
			})
		}
	}
}

// Any crash in a ring of three leaves too few principal members, so the search cannot follow it.
func TestChordSearchThatLeavesTheModelIsUndecided(t *testing.T) {
	s := chordScenario(t, "nodes: 3\nduration: 60ms\nnetwork: {latency: 10ms}\nparams: {ids: [0, 1, 2], period: 1h, load: {each: 0}}")
	search := func(crashes int) *explore.Explored {
		w, err := explore.New(s, explore.Settings{Seed: 1, Budget: explore.Budget{Crashes: crashes}})
		require.NoError(t, err)
		e, err := w.Explore(explore.Bounds{}, nil)
		require.NoError(t, err)
		return e
	}
	require.EqualError(t, search(0).Err(), "explore: undecided: random choices: only those of seed 1 were tried")
	e := search(1)
	require.Equal(t, sim.Undecided, e.Verdict)
	require.False(t, e.Exhaustive)
	require.ErrorContains(t, e.Err(), "too few principal members are left: happens in some run")
}

// The ring starts ideal, so only its state at the end of the run shows whether it has recovered.
func TestChordLivenessMustHoldAtTheEnd(t *testing.T) {
	const ideal, joins, crash = "the ring becomes ideal", "every node joins", "{kind: crash, node: 5, at: 500ms}"
	for _, c := range []struct{ name, params, fault, violated string }{
		{"the ring is repaired", "joiners: 1", crash, ""},
		{"a failed predecessor is kept", "bug: dead-predecessor-kept", crash, ideal},
		{"no member stabilizes", "period: 1h", crash, ideal},
		{"the run ends before the repair", "joiners: 0", "{kind: crash, node: 5, at: 2990ms}", ideal},
		{"a joiner is cut off", "joiners: 1", "{kind: partition, nodes: [8], at: 0s}", joins},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := chordScenario(t, "nodes: 9\nduration: 3s\nparams: {ids: [0, 1, 2, 3, 4, 5, 6, 7, 8], "+c.params+"}\nfaults: ["+c.fault+"]")
			o, _ := runChord(t, s, 1)
			if c.violated == "" {
				require.Equal(t, sim.Pass, o.Overall(), "%v", o.Verdicts)
				return
			}
			require.Equal(t, sim.Liveness, o.Overall(), "%v", o.Verdicts)
			require.Equal(t, c.violated, scenario.FirstFailed(o.Verdicts, sim.Liveness).Name)
		})
	}
}

func TestChordIsUndecidedIfTheRunEndsBeforeARejoin(t *testing.T) {
	s := chordScenario(t, "nodes: 9\nduration: 3s\nparams: {ids: [0, 1, 2, 3, 4, 5, 6, 7, 8]}\nfaults: [{kind: crash, node: 5, at: 500ms, for: 2499ms}]")
	o, _ := runChord(t, s, 1)
	require.Equal(t, sim.Undecided, o.Overall(), "%v", o.Verdicts)
	require.Equal(t, "every node joins", scenario.FirstFailed(o.Verdicts, sim.Undecided).Name)
}

// TestExam finds the planted bugs in chord-hunt. Identifiers that were placed by hand would be a hint.
func TestChordHuntHashesEveryIdentifier(t *testing.T) {
	catalog, err := classics.Catalog(nil, nil)
	require.NoError(t, err)
	s, _, err := catalog.Open("chord-hunt")
	require.NoError(t, err)
	require.NotRegexp(t, `\bids\b`, s.Source())
}

// The stable base never fails in chord-hunt. Here any node may fail at any time in the first four seconds, so the runs
// go up to the edge of the model and beyond. Each run must either leave the model or end in an ideal ring.
func TestChordUnderUnlimitedChurn(t *testing.T) {
	runs := long.Size(20, 100)
	if tier.IsFull() {
		runs = 3000
	}
	s := chordScenario(t, `nodes: 9
duration: 6s
budget: {healed: 4s}
params: {successors: 3, joiners: 3}
network: {latency: "uniform(1ms, 20ms)"}
faults:
  - {kind: crash, up: exponential(mean=3s), down: exponential(mean=300ms), effect: 2}
  - {kind: stop, up: exponential(mean=30s)}`)
	found, err := (&hunt.Hunt{Scenario: s, First: 1, Last: uint64(runs), From: sim.Liveness}).Run()
	require.NoError(t, err)
	require.Empty(t, found.Failures)
	require.Empty(t, found.Unseen())
	require.Positive(t, found.Runs[sim.Pass])
	require.Positive(t, found.Runs[sim.Undecided])
	t.Logf("runs: %v", found.Runs)
	for _, check := range found.Checks {
		if declare.IsOutside(check.Name) {
			t.Logf("%s: %d", check.Name, check.Runs[sim.Undecided])
			require.NotContains(t, check.Name, "times out", "the timeout exceeds every round trip")
		}
	}
}

func TestChordRefusesBadParameters(t *testing.T) {
	catalog, err := classics.Catalog(nil, nil)
	require.NoError(t, err)
	_, err = catalog.Read("chord.yaml", []byte(`{protocol: chord, nodes: 5, duration: 1s,
  params: {bits: 2, joiners: 3, ids: [1, 1, 4], load: {script: [{node: 0, at: 0s, do: x}]}}}`))
	for _, want := range []string{"at least 6", "only 4 identifiers", "both 1", "ids[2] is 4", "a key from 0 to 3"} {
		require.ErrorContains(t, err, want)
	}
}

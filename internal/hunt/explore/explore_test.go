package explore_test

import (
	"math/rand/v2"
	"os"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments/scenario"
	"lightcone/internal/hunt/explore"
	"lightcone/internal/testkit/long"
	"lightcone/protocols/classics/chord"
	"lightcone/protocols/declare"
	"lightcone/protocols/generals"
	"lightcone/protocols/pingpong"
	"lightcone/protocols/primarybackup"
	"lightcone/sim"
	simexplore "lightcone/sim/explore"
)

func open(t *testing.T, file string, sets ...string) *scenario.Scenario {
	t.Helper()
	protocols := []declare.Protocol{generals.Protocol(), primarybackup.Protocol(), chord.Protocol(), pingpong.Protocol()}
	catalog, err := scenario.NewCatalog(protocols, nil)
	require.NoError(t, err)
	s, _, err := catalog.Open(file, sets...)
	require.NoError(t, err)
	return s
}

func explored(t *testing.T, s *scenario.Scenario, b explore.Budget, one ...string) *explore.Explored {
	t.Helper()
	w, err := explore.New(s, explore.Settings{Seed: 1, Budget: b, One: one})
	require.NoError(t, err)
	e, err := w.Explore(explore.Bounds{}, nil)
	require.NoError(t, err)
	return e
}

// Lamport, Shostak and Pease (1982): three generals cannot tolerate one liar unless they sign their messages. The docs
// page covers four generals.
func TestGenerals(t *testing.T) {
	liar := explore.Budget{Liars: 1}
	three := explored(t, open(t, "../../../experiments/examples/generals.yaml"), liar)
	require.ErrorContains(t, three.Err(), "IC2")
	require.Len(t, three.Run.Steps, 1+7, "the order, its two arrivals, two ends of round 1, the loyal relay, a decision")
	require.NoError(t, explored(t, open(t, "../../../experiments/examples/generals.yaml", "params.signatures=true"), liar).Err())
}

// A slow general's relay reaches a fast general too late if 40ms/(1-rho) + 14ms >= 70ms/(1+rho), that is, for rho >=
// 0.1483.
func TestRoundsNeedClocks(t *testing.T) {
	require.NoError(t, explored(t, open(t, "../../../experiments/examples/generals.yaml", "clocks.drift=uniform(-148000ppm, 148000ppm)"), explore.Budget{}).Err())
	require.Equal(t, sim.Violation, explored(t, open(t, "../../../experiments/examples/generals.yaml", "clocks.drift=uniform(-149000ppm, 149000ppm)"), explore.Budget{}).Verdict)
}

func TestNaiveFailover(t *testing.T) {
	s := open(t, "naive.yaml")
	require.NoError(t, explored(t, s, explore.Budget{Losses: 1}, "primary").Err(), "a timeout spans two heartbeats")
	split := explored(t, s, explore.Budget{Losses: 2}, "primary")
	require.ErrorContains(t, split.Err(), "n0 and n1 are both primary")
	require.Len(t, split.Run.Steps, 1+8, "a heartbeat and its answer, two ticks of each, the timeout, the promotion")
	require.Equal(t, "43deb19c3cab956c", scenario.Hex(split.Run.Digest), "pins what the steps of a repro mean")
}

func TestWhatBecomesOfAScenario(t *testing.T) {
	s := open(t, "naive.yaml", "network.loss=0.1", "network.reorder={share: 0.1, by: 20ms}", "disk.latency=exponential(mean=1ms)",
		"faults=[{kind: crash, up: 50ms, down: 10ms}, {kind: pause, at: 5ms, node: 0}, {kind: rot, at: 5ms, node: 0}]")
	w, err := explore.New(s, explore.SettingsOf(s))
	require.NoError(t, err)
	require.Equal(t, []string{"messages take 1ms to 25ms", "writes take 0s or longer", "up to 1 crash", "up to 1 loss"}, w.Varied())
	require.Equal(t, []sim.Fault{sim.Schedule{{Time: 5e6, Action: sim.Pause{}}}}, w.Config.Faults)
	require.Equal(t, []string{`the fault "rot n0"`}, w.LeftOut)
}

func TestFaultThatIsLeftOutPreventsAPass(t *testing.T) {
	e := explored(t, open(t, "naive.yaml", "faults=[{kind: rot, at: 5ms, node: 0}]"), explore.Budget{}, "primary")
	require.False(t, e.Exhaustive)
	require.Equal(t, sim.Undecided, e.Verdict)
	require.ErrorContains(t, e.Err(), `does not model the fault "rot n0"`)
}

func TestLivenessThatTheDurationCutsShortIsUndecided(t *testing.T) {
	e := explored(t, open(t, "../../../experiments/examples/generals.yaml", "duration=20ms"), explore.Budget{})
	require.Equal(t, sim.Undecided, e.Verdict)
	require.ErrorContains(t, e.Err(), "all loyal generals decide: some run reaches its end")
}

// The reply arrives after 8 to 28 ms, so a shorter run may end with or without it.
func TestLivenessThatASlowMessageCutsShortIsUndecided(t *testing.T) {
	require.Equal(t, sim.Pass, explored(t, open(t, "pingpong.yaml", "duration=28ms"), explore.Budget{}).Verdict)
	require.Equal(t, sim.Undecided, explored(t, open(t, "pingpong.yaml", "duration=27ms"), explore.Budget{}).Verdict)
}

// Chord's ring is never ideal for good, since any join or failure undoes that.
func TestLivenessThatHoldsAtTheEndOfEveryRunPasses(t *testing.T) {
	verdict := func(sets ...string) sim.Verdict {
		claims := explored(t, open(t, "chord.yaml", sets...), explore.Budget{}).Claims
		i := slices.IndexFunc(claims, func(c simexplore.Claim) bool { return c.Name == "the ring becomes ideal" })
		require.NotEqual(t, -1, i)
		return claims[i].Verdict
	}
	require.Equal(t, sim.Pass, verdict())
	// The run ends before the other members can notice the crash.
	require.Equal(t, sim.Undecided, verdict("faults=[{kind: crash, node: 1, at: 40ms}]"))
}

// Three generals cannot tolerate a liar, so a search that stops early must not pass.
func TestCutBoundsNeverPassAnInvalidScenario(t *testing.T) {
	w, err := explore.New(open(t, "../../../experiments/examples/generals.yaml"), explore.Settings{Seed: 1, Budget: explore.Budget{Liars: 1}})
	require.NoError(t, err)
	cut := map[string]bool{}
	for seed := range long.Size(16, 200) {
		r := rand.New(rand.NewPCG(uint64(seed), 1))
		n := 1 + r.IntN(1<<r.IntN(8))
		bounds := []explore.Bounds{{Depth: n}, {States: n}, {Memory: int64(1000 * n)}, {}}[seed%4]
		e, err := w.Explore(bounds, func(visits, _ int) bool { return seed%4 != 3 || visits < n })
		require.NoError(t, err)
		require.Greater(t, e.Verdict, sim.Unseen, "%+v", bounds)
		require.Error(t, e.Err())
		cut[string(e.Bound)] = true
	}
	require.Subset(t, cut, map[string]bool{"depth": true, "states": true, "memory": true, "time": true})
}

func TestThePageShowsTheScenario(t *testing.T) {
	page, err := os.ReadFile("../../../docs/howto/model-check.md")
	require.NoError(t, err)
	require.Contains(t, string(page), open(t, "naive.yaml").Source())
}

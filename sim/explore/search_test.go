package explore_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
	"lightcone/sim/explore"
)

const ms = time.Millisecond

// never returns an invariant that a node's process never satisfies the predicate.
func never[P sim.Process](id sim.NodeID, so func(P) bool) sim.Property {
	return sim.Property{Name: "never", Check: func(v sim.View) error {
		if p, up := v.Process(id).(P); up && so(p) {
			return errors.New("it is so")
		}
		return nil
	}}
}

// The response misses its timeout only if the request was slow too.
func ExampleSearch() {
	cfg := sim.Config{Nodes: 2, New: func(id sim.NodeID) sim.Process {
		return sim.Script(func(s *sim.Line) {
			if id == 1 {
				s.Send(s.Receive())
				return
			}
			s.Send(1, "ping")
			if _, _, ok := s.ReceiveWithin(15 * time.Millisecond); !ok {
				panic("no answer")
			}
		})
	}}
	r, _ := explore.Search(cfg, explore.Options{Delay: func(_, _ sim.NodeID) explore.Window {
		return explore.Window{Min: time.Millisecond, Max: 10 * time.Millisecond}
	}})
	fmt.Println(r.Failure.Detail, r.Run.Steps[1].At, r.Run.Steps[2].At)
	// Output: panic: no answer 5ms 15ms
}

func TestEachBudgetBreaksATimeout(t *testing.T) {
	cfg := world(2, asker{patience: 5 * ms}, never(0, func(p *asker) bool { return p.list == "t" }))
	o := explore.Options{Delay: within(ms, 2*ms)}
	require.NoError(t, search(t, cfg, o).Err())
	for _, c := range []struct {
		explore.Budget
		steps   int
		summary string
	}{
		{explore.Budget{Losses: 1}, 1, "the network drops it"},
		{explore.Budget{Late: 1}, 1, "and the message is late"},
		{explore.Budget{Liars: 1}, 1, "n0 is a liar"},
		{explore.Budget{Crashes: 1}, 3, "n1 crashes"},
		{explore.Budget{Pauses: 1}, 3, "n1 pauses"},
		{explore.Budget{Partitions: 1}, 3, "partition"},
	} {
		o.Budget = c.Budget
		r := search(t, cfg, o)
		require.Equal(t, sim.Violation, r.Verdict, c.summary)
		require.Len(t, r.Run.Steps, 1+c.steps, c.summary)
		require.ErrorContains(t, r.Err(), c.summary)
	}
}

func TestWhatArrives(t *testing.T) {
	spells := func(word string, b explore.Budget, stated ...sim.At) bool {
		cfg := world(2, speller{send: "ab"}, never(0, func(p *speller) bool { return p.got == word }))
		cfg.Faults = []sim.Fault{sim.Schedule(stated)}
		return search(t, cfg, explore.Options{FIFO: true, Delay: within(2, 4), Budget: b}).Verdict == sim.Violation
	}
	require.True(t, spells("aab", explore.Budget{Duplicates: 1}))
	require.False(t, spells("aabb", explore.Budget{Duplicates: 1}))
	require.False(t, spells("b", explore.Budget{Pauses: 2, Late: 1}), "neither overtakes")
	cut := sim.Cut{From: []sim.NodeID{0}, To: []sim.NodeID{1}}
	require.False(t, spells("a", explore.Budget{}, sim.At{Time: 1, Action: cut}))
	require.True(t, spells("ab", explore.Budget{}, sim.At{Action: sim.Pause{}}, sim.At{Time: 5, Action: cut}, sim.At{Time: 6, Action: sim.Resume{}}))
}

// sleeper sets timers and records which ones have fired.
type sleeper struct {
	quiet
	lengths [2][]time.Duration
	fired   []time.Duration
}

func (p *sleeper) Init(env *sim.Env) {
	for _, d := range p.lengths[env.ID()] {
		env.After(d, d)
	}
}

func (p *sleeper) Timeout(env *sim.Env, tag any) {
	if p.fired = append(p.fired, tag.(time.Duration)); !slices.IsSorted(p.fired) || env.Now().Sub(0) < tag.(time.Duration) {
		panic("a timer is early")
	}
}

// A 101 ms timer can fire before a 99 ms timer if 101/(1+rho) <= 99/(1-rho). That takes a drift of at least one
// percent, and never happens on a single clock.
func TestTimersKeepToTheirClocks(t *testing.T) {
	inOrder := sim.Property{Name: "in order", Check: func(v sim.View) error {
		if p, up := v.Process(1).(*sleeper); up && len(p.fired) > len(v.Process(0).(*sleeper).fired) {
			return errors.New("the longer is first")
		}
		return nil
	}}
	two := world(2, sleeper{lengths: [2][]time.Duration{{99 * ms}, {101 * ms}}}, inOrder)
	require.NoError(t, search(t, two, explore.Options{Drift: []int{-9999, 9999}}).Err())
	require.ErrorContains(t, search(t, two, explore.Options{Drift: []int{-10000, 10000}}).Err(), "drift by [-10000 10000] ppm")
	one := world(2, sleeper{lengths: [2][]time.Duration{{101 * ms, 99 * ms}}})
	require.NoError(t, search(t, one, explore.Options{Drift: []int{-300000, 300000}}).Err())
}

func TestWhoReadsAClockSeesBothEnds(t *testing.T) {
	for _, now := range []func(sim.View) int{func(v sim.View) int { return int(v.Now()) }, func(v sim.View) int { return int(v.Wall(0)) }} {
		for at, want := range map[int]sim.Verdict{2: sim.Violation, 7: sim.Violation, 8: sim.Pass} {
			r := search(t, world(2, speller{send: "a"}, sim.Property{Name: "not then", Check: func(v sim.View) error {
				if now(v) == at {
					return errors.New("then")
				}
				return nil
			}}), explore.Options{Delay: within(2, 7)})
			require.Equal(t, want, r.Verdict)
			require.Contains(t, r.Fixed[0], "reads a clock")
		}
	}
}

// writer persists two values and announces them. If hasty is set, it announces them too early.
type writer struct {
	quiet
	shortTimeout, told bool
	found              string
}

func (p *writer) Init(env *sim.Env) {
	if env.Incarnation() > 0 {
		a, _ := env.Recall("a")
		b, _ := env.Recall("b")
		p.found = fmt.Sprintf("%T %T", a, b)
	} else if env.ID() == 0 {
		if env.Persist("a", 1); p.shortTimeout {
			env.Send(1, "written")
		}
		env.Persist("b", 2)
		env.Send(1, "written")
	}
}
func (p *writer) Receive(*sim.Env, sim.NodeID, sim.Message) { p.told = true }

func TestWrites(t *testing.T) {
	found := map[string]bool{}
	kept := sim.Property{Name: "kept", Check: func(v sim.View) error {
		if p, up := v.Process(0).(*writer); up && p.found != "" {
			if found[p.found] = true; v.Process(1).(*writer).told && p.found != "int int" {
				return errors.New(p.found)
			}
		}
		return nil
	}}
	for shortTimeout, want := range []sim.Verdict{sim.Pass, sim.Violation} {
		cfg := world(2, writer{shortTimeout: shortTimeout == 1}, kept)
		cfg.Disk = sim.LatentDisk{Min: ms, Max: 2 * ms, Torn: 0.1}
		require.Equal(t, want, search(t, cfg, explore.Options{Budget: explore.Budget{Crashes: 1}, Frail: []sim.NodeID{0}}).Verdict)
		require.Len(t, found, 3*3, "each write is lost, kept or torn")
	}
}

// Two runs converge on the same state, and only one of them later violates the property.
func TestAPropertyWithMemorySeesAllRuns(t *testing.T) {
	for _, bad := range []string{"0 2 6 14", "0 4 6 14", "none"} {
		cfg := world(4, listener{}, sim.Property{Name: "way", Fresh: func() func(sim.View) error {
			var way []string
			return func(v sim.View) error {
				if way = slices.Compact(append(way, fmt.Sprint(v.Process(0).(*listener).heard))); strings.Join(way, " ") == bad {
					return errors.New(bad)
				}
				return nil
			}
		}})
		r := search(t, cfg, explore.Options{})
		if bad != "none" {
			require.ErrorContains(t, r.Err(), bad)
			continue
		}
		require.NoError(t, r.Err())
		require.Equal(t, []int{8, 1 + 3 + 6 + 6}, []int{r.States, r.Pasts.States})
		require.Equal(t, sim.Undecided, search(t, cfg, explore.Options{Bounds: explore.Bounds{States: 10}}).Claims[0].Verdict)
	}
}

// listener is a greeter that greets only node 0.
type listener struct{ greeter }

func (p *listener) Init(env *sim.Env) {
	if env.ID() != 0 {
		env.Send(0, "hello")
	}
}

func TestAScriptCountsByWhatItHandled(t *testing.T) {
	require.Equal(t, 1+3+6+6, states(t, sim.Config{Nodes: 4, New: func(id sim.NodeID) sim.Process {
		if id > 0 {
			return &listener{}
		}
		return sim.Script(func(s *sim.Line) {
			for {
				s.Receive()
			}
		})
	}}, explore.Options{}))
}

func TestWhatMustComeTrue(t *testing.T) {
	heard := never(0, func(p *greeter) bool { return p.heard == 0 })
	heard.Mode = sim.Eventually
	require.NoError(t, search(t, world(2, greeter{}, heard), explore.Options{}).Err())
	require.Equal(t, sim.Liveness, search(t, world(2, greeter{}, heard), explore.Options{Budget: explore.Budget{Losses: 1}}).Verdict)
	require.Equal(t, 1+3, states(t, world(2, speller{send: "abc"}, sim.Property{Name: "one", Mode: sim.Sometimes, Ends: true,
		Check: never(0, func(p *speller) bool { return p.got == "" }).Check}), explore.Options{}))
}

func TestBounds(t *testing.T) {
	for want, o := range map[explore.Bound]explore.Options{
		"":                  {Bounds: explore.Bounds{Depth: 6, States: 64}},
		explore.DepthBound:  {Bounds: explore.Bounds{Depth: 5}},
		explore.StatesBound: {Bounds: explore.Bounds{States: 63}},
		explore.MemoryBound: {Bounds: explore.Bounds{Memory: 10_000}},
		explore.TimeBound:   {More: func(visits, _ int) bool { return visits < 10 }},
	} {
		r := search(t, world(3, greeter{}), o)
		require.Equal(t, want, r.Bound)
		require.Equal(t, want == "", r.Exhaustive)
		require.Equal(t, want == "", r.Err() == nil)
	}
	require.Equal(t, explore.PendingBound, search(t, world(12, greeter{}), explore.Options{}).Bound)
	require.Equal(t, explore.ChoicesBound, search(t, world(11, greeter{}), explore.Options{Budget: explore.Budget{Losses: 50}}).Bound)
}

func TestACloneThatSharesIsFound(t *testing.T) {
	r := search(t, world(2, beater{leaky: true}), explore.Options{Bounds: explore.Bounds{Depth: 5}})
	require.Equal(t, sim.Nondeterminism, r.Verdict)
	require.ErrorContains(t, r.Err(), "Clone")
}

func TestWhatIsRefused(t *testing.T) {
	cfg := world(2, greeter{})
	_, err := explore.Replay(cfg, explore.Options{}, []explore.Step{{Do: explore.Start, Node: sim.Nobody}, {Do: explore.Crash}})
	require.ErrorIs(t, err, explore.ErrDiverged)
	cfg.Faults = []sim.Fault{sim.Schedule{{Action: sim.Disturb{Loss: 1}}}}
	_, err = explore.Search(cfg, explore.Options{Budget: explore.Budget{Losses: -1}, Delay: within(2, 1), Drift: []int{-1e6}, Frail: []sim.NodeID{2}})
	for _, what := range []string{"Budget", "Delay", "Drift", "Frail", "Faults[0]"} {
		require.ErrorContains(t, err, what)
	}
}

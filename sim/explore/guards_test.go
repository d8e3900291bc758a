package explore_test

import (
	"errors"
	"net/netip"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
	"lightcone/sim/explore"
)

// inBothSearches runs a test with the options of the timed and of the untimed search.
func inBothSearches(t *testing.T, test func(t *testing.T, o explore.Options)) {
	t.Run("timed", func(t *testing.T) { test(t, explore.Options{}) })
	t.Run("untimed", func(t *testing.T) { test(t, explore.Options{Untimed: true}) })
}

// pair sends "a" and "b" from n0 to n1.
type pair struct{ quiet }

func (pair) Init(env *sim.Env) {
	if env.ID() == 0 {
		env.Send(1, "a")
		env.Send(1, "b")
	}
}

// forgetter forgets the order of the two messages.
type forgetter struct {
	pair
	Last string
}

func (p *forgetter) Receive(env *sim.Env, _ sim.NodeID, m sim.Message) {
	if p.Last == "" {
		p.Last = m.(string)
		return
	}
	p.Last = "both"
	env.After(time.Second, nil)
}

func (p *forgetter) Timeout(*sim.Env, any) { p.Last = "done" }

// cameFirst holds at the end of a run in which Want came first.
type cameFirst struct{ Want, First string }

func (f *cameFirst) Check(v sim.View) error {
	p, up := v.Process(1).(*forgetter)
	if up && f.First == "" {
		f.First = p.Last
	}
	if up && p.Last == "done" && f.First == f.Want {
		return nil
	}
	return errors.New("not yet")
}

func TestHistoryInSharedIsNoPass(t *testing.T) {
	type key struct{}
	inBothSearches(t, func(t *testing.T, o explore.Options) {
		for _, forbidden := range []string{"a", "b"} {
			cfg := world(2, forgetter{}, sim.Property{Name: "order", Check: func(v sim.View) error {
				if v.Shared(key{}, func() any { return &cameFirst{Want: forbidden} }).(*cameFirst).Check(v) == nil {
					return errors.New("it came first")
				}
				return nil
			}})
			r := search(t, cfg, o)
			require.Error(t, r.Err())
			require.False(t, r.Exhaustive)
		}
	})
}

func TestCoverageWithAMemoryIsReached(t *testing.T) {
	var properties []sim.Property
	for _, want := range []string{"a", "b"} {
		p := sim.Remembering(want, func() sim.Memory { return &cameFirst{Want: want} })
		p.Mode = sim.Sometimes
		properties = append(properties, p)
	}
	inBothSearches(t, func(t *testing.T, o explore.Options) {
		for _, c := range search(t, world(2, forgetter{}, properties...), o).Claims {
			require.Equal(t, sim.Pass, c.Verdict, c.Name)
		}
	})
}

// deferrer keeps the second message only in the closure of a timer.
type deferrer struct {
	pair
	Got   int
	Chose string
}

func (p *deferrer) Receive(env *sim.Env, _ sim.NodeID, m sim.Message) {
	if p.Got++; p.Got == 2 {
		env.After(time.Second, func() { p.Chose = m.(string) })
	}
}

func (p *deferrer) Timeout(_ *sim.Env, tag any) { tag.(func())() }

func TestTimersWithDifferentClosuresAreDifferentStates(t *testing.T) {
	for chosen, want := range map[string]sim.Verdict{"a": sim.Violation, "b": sim.Violation, "c": sim.Pass} {
		r := search(t, world(2, deferrer{}, never(1, func(p *deferrer) bool { return p.Chose == chosen })), explore.Options{})
		require.Equal(t, want, r.Verdict, chosen)
		if want == sim.Pass {
			require.Equal(t, 7, r.States) // the start, and three for each order
		}
	}
}

// syncer is wrong if its write is durable at once, and the messages are out of order.
type syncer struct {
	pair
	Got string
	Bad bool
}

func (p *syncer) Receive(env *sim.Env, _ sim.NodeID, m sim.Message) {
	p.Got += m.(string)
	env.Persist("log", p.Got)
	p.Bad = !env.Syncing() && p.Got == "ba"
}

func TestSyncingNeedsADisk(t *testing.T) {
	inBothSearches(t, func(t *testing.T, o explore.Options) {
		cfg := world(2, syncer{}, never(1, func(p *syncer) bool { return p.Bad }))
		require.Equal(t, sim.Violation, search(t, cfg, o).Verdict)
		o.Write = &explore.Window{Min: time.Millisecond, Max: time.Second}
		require.NoError(t, search(t, cfg, o).Err())
	})
}

type joiner struct {
	quiet
	Bad bool
}

func (p *joiner) Init(env *sim.Env) {
	if env.ID() == 0 {
		env.Send(1, []netip.Addr{netip.MustParseAddr("192.0.2.1")})
	}
}

func (p *joiner) Receive(_ *sim.Env, _ sim.NodeID, m sim.Message) {
	p.Bad = m.([]netip.Addr)[0] != netip.MustParseAddr("192.0.2.1")
}

func TestAddressInAMessageStaysEqual(t *testing.T) {
	inBothSearches(t, func(t *testing.T, o explore.Options) {
		require.NoError(t, search(t, world(2, joiner{}, never(1, func(p *joiner) bool { return p.Bad })), o).Err())
	})
}

// stamper notes when a message has arrived.
type stamper struct {
	pair
	At time.Duration
}

func (p *stamper) Receive(env *sim.Env, _ sim.NodeID, _ sim.Message) { p.At = time.Duration(env.Now()) }

func TestUnboundedDelayOutlastsADeadline(t *testing.T) {
	isLate := never(1, func(p *stamper) bool { return p.At > 300*24*time.Hour })
	r := search(t, world(2, stamper{}, isLate), explore.Options{})
	require.Equal(t, sim.Violation, r.Verdict)
	require.Equal(t, 1, r.Run.Length())
}

func TestRandomRunsTryTheTimesInBetween(t *testing.T) {
	isInBetween := never(1, func(p *stamper) bool { return time.Second < p.At && p.At < 2*time.Second })
	o := explore.Options{Delay: func(_, _ sim.NodeID) explore.Window { return explore.Window{Max: 3 * time.Second} }}
	r := search(t, world(2, stamper{}, isInBetween), o)
	require.Equal(t, sim.Violation, r.Verdict)
	require.False(t, r.Exhaustive)
}

// waiter waits for a decision of n0, which n0 sends again when it restarts.
type waiter struct{ Decided bool }

func (p *waiter) Init(env *sim.Env) {
	if env.ID() == 0 {
		env.After(time.Second, nil)
	}
}

func (p *waiter) Timeout(env *sim.Env, _ any)               { env.Send(1, "commit") }
func (p *waiter) Receive(*sim.Env, sim.NodeID, sim.Message) { p.Decided = true }

func TestLivenessThatNeedsARestartIsUndecided(t *testing.T) {
	cfg := world(3, waiter{}, sim.Property{Name: "n1 decides", Mode: sim.Eventually, Check: func(v sim.View) error {
		if p, up := v.Process(1).(*waiter); !up || !p.Decided {
			return errors.New("n1 waits")
		}
		return nil
	}})
	for frail, want := range map[sim.NodeID]sim.Verdict{0: sim.Undecided, 2: sim.Pass} {
		o := explore.Options{Budget: explore.Budget{Crashes: 1}, Frail: []sim.NodeID{frail}}
		require.Equal(t, want, search(t, cfg, o).Verdict, frail)
	}
}

// blinker never rests.
type blinker struct {
	quiet
	IsOn bool
}

func (*blinker) Init(env *sim.Env) { env.After(time.Second, nil) }

func (p *blinker) Timeout(env *sim.Env, _ any) {
	p.IsOn = !p.IsOn
	env.After(time.Second, nil)
}

func TestLivenessThatWasNeverCheckedIsUndecided(t *testing.T) {
	impossible := sim.Property{Name: "impossible", Mode: sim.Eventually, Check: func(sim.View) error { return errors.New("no") }}
	require.Equal(t, sim.Undecided, search(t, world(1, blinker{}, impossible), explore.Options{}).Verdict)

	cfg := world(1, blinker{}, sim.Property{Name: "on", Mode: sim.Eventually, Check: func(v sim.View) error {
		if p, up := v.Process(0).(*blinker); !up || !p.IsOn {
			return errors.New("off")
		}
		return nil
	}})
	require.Equal(t, sim.Undecided, search(t, cfg, explore.Options{}).Verdict)
	cfg.Until = sim.Time(1500 * time.Millisecond)
	require.Equal(t, sim.Pass, search(t, cfg, explore.Options{}).Verdict)
}

func TestInvariantOnACounterIsNamed(t *testing.T) {
	cfg := world(1, blinker{}, sim.Property{Name: "few events", Check: func(v sim.View) error {
		if v.Events() > 1000 {
			return errors.New("too many")
		}
		return nil
	}})
	require.Len(t, search(t, cfg, explore.Options{}).Fixed, 1)
	require.Empty(t, search(t, world(1, blinker{}), explore.Options{}).Fixed)
}

func TestLivenessGetsTheVerdictOfTheEngine(t *testing.T) {
	decides := sim.Property{Name: "n1 decides", Mode: sim.Eventually, Check: func(v sim.View) error {
		if p, up := v.Process(1).(*waiter); !v.FaultsEnded() || !up || !p.Decided {
			return errors.New("n1 waits")
		}
		return nil
	}}
	cfg := world(2, waiter{}, decides)
	cfg.Network = sim.ConstantDelay(time.Millisecond)
	require.Equal(t, sim.Pass, search(t, cfg, explore.Options{}).Verdict)
	cfg.Faults = []sim.Fault{sim.Schedule{
		{Time: sim.Time(2 * time.Second), Action: sim.Crash{Node: 1}},
		{Time: sim.Time(3 * time.Second), Action: sim.Recover{Node: 1}},
	}}
	require.Equal(t, sim.Liveness, search(t, cfg, explore.Options{}).Verdict)

	holdsForNow := sim.Property{Name: "for now", Mode: sim.Eventually, Check: func(sim.View) error { return sim.ErrHoldsForNow }}
	require.Equal(t, sim.Pass, search(t, world(2, waiter{}, holdsForNow), explore.Options{}).Verdict)
}

// flipper has a method as the tag of its timer.
type flipper struct {
	quiet
	IsOn bool
}

func (p *flipper) flip()             { p.IsOn = !p.IsOn }
func (p *flipper) Init(env *sim.Env) { env.After(time.Second, (*flipper).flip) }

func (p *flipper) Timeout(env *sim.Env, tag any) {
	tag.(func(*flipper))(p)
	p.Init(env)
}

func TestDeclaredFunctionAsATagAddsNoStates(t *testing.T) {
	require.Equal(t, 2, search(t, world(1, flipper{}), explore.Options{}).States)
}

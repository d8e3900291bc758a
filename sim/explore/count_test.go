package explore_test

import (
	"fmt"
	"maps"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
	"lightcone/sim/explore"
)

// quiet is a process that does nothing.
type quiet struct{}

func (quiet) Init(*sim.Env)                             {}
func (quiet) Receive(*sim.Env, sim.NodeID, sim.Message) {}
func (quiet) Timeout(*sim.Env, any)                     {}

func world[T any, P interface {
	*T
	sim.Process
}](nodes int, like T, properties ...sim.Property) sim.Config {
	return sim.Config{Nodes: nodes, New: func(sim.NodeID) sim.Process { p := like; return P(&p) }, Properties: properties}
}

func search(t *testing.T, cfg sim.Config, o explore.Options) *explore.Result {
	t.Helper()
	r, err := explore.Search(cfg, o)
	require.NoError(t, err)
	if r.Run != nil {
		again, err := explore.Replay(cfg, o, r.Run.Steps)
		require.NoError(t, err)
		require.Equal(t, r.Run.Digest, again.Digest)
		require.Equal(t, r.Failure, again.Failure)
	}
	return r
}

func states(t *testing.T, cfg sim.Config, o explore.Options) int {
	t.Helper()
	r := search(t, cfg, o)
	require.NoError(t, r.Err())
	require.True(t, r.Exhaustive)
	return r.States
}

func within(lo, hi time.Duration) func(_, _ sim.NodeID) explore.Window {
	return func(_, _ sim.NodeID) explore.Window { return explore.Window{Min: lo, Max: hi} }
}

// greeter greets every node and records which nodes have greeted it.
type greeter struct {
	quiet
	heard uint
}

func (p *greeter) Init(env *sim.Env)                                  { env.Broadcast("hello") }
func (p *greeter) Receive(_ *sim.Env, from sim.NodeID, _ sim.Message) { p.heard |= 1 << from }

type forkable struct{ greeter }

func (p forkable) Clone() sim.Process { return &p }

// If k of the six greetings are lost, each of the others is either delivered or still in flight.
func TestStatesOfGreetings(t *testing.T) {
	want := 0
	for k, choose := range []int{1, 6, 15} {
		want += choose << (6 - k)
		o := explore.Options{Budget: explore.Budget{Losses: k}}
		require.Equal(t, want, states(t, world(3, greeter{}), o))
		require.Equal(t, want, states(t, world(3, forkable{}), o))
	}
	require.True(t, search(t, world(3, forkable{}), explore.Options{}).Forked)
	require.False(t, search(t, world(3, greeter{}), explore.Options{}).Forked)
}

// speller sends letters from node 1 to node 0, which records them in order.
type speller struct {
	quiet
	send, got string
}

func (p *speller) Init(env *sim.Env) {
	for _, c := range p.send[:len(p.send)*int(env.ID())] {
		env.Send(0, string(c))
	}
}
func (p *speller) Receive(_ *sim.Env, _ sim.NodeID, m sim.Message) { p.got += m.(string) }

func TestStatesOfArrangements(t *testing.T) {
	cfg := world(2, speller{send: "abcde"})
	require.Equal(t, 1+5+5*4+5*4*3+5*4*3*2+5*4*3*2*1, states(t, cfg, explore.Options{}))
	require.Equal(t, 1+5, states(t, cfg, explore.Options{FIFO: true}))
}

// asker queries two other nodes, at most twice, and records their responses and its timeouts.
type asker struct {
	patience time.Duration
	asked    int
	list     string
}

func (p *asker) Init(env *sim.Env) {
	if env.ID() == 0 && p.asked < 2 {
		p.asked++
		env.Broadcast(p.asked)
		env.After(p.patience, nil)
	}
}

func (p *asker) Timeout(env *sim.Env, _ any) {
	p.list += "t"
	p.Init(env)
}

func (p *asker) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	if from == 0 {
		env.Send(0, m)
	} else {
		p.list += fmt.Sprint(2*m.(int) + int(from) - 3)
	}
}

// askerStates counts the states of an asker world tick by tick, without the engine or zones. If all bounds are
// inclusive integers, integer times reach the same states as arbitrary times.
func askerStates(lo, hi, patience int) int {
	type untimed struct {
		leg      [4]int // the state of each request: 0 not sent, 1 in flight, 2 answered, 3 recorded
		timeouts int
		list     string
	}
	type timed struct {
		untimed
		age    [4]int
		waited int
	}
	seen, distinct := map[timed]bool{}, map[untimed]bool{}
	var visit func(timed)
	visit = func(s timed) {
		if seen[s] {
			return
		}
		seen[s], distinct[s.untimed] = true, true
		later, mayWait := s, true
		for i, leg := range s.leg {
			if leg != 1 && leg != 2 {
				continue
			}
			later.age[i]++
			mayWait = mayWait && s.age[i] < hi
			if n := s; s.age[i] >= lo {
				if n.leg[i], n.age[i] = leg+1, 0; leg == 2 {
					n.list += fmt.Sprint(i)
				}
				visit(n)
			}
		}
		if s.timeouts < 2 {
			later.waited++
		}
		if s.waited == patience {
			if s.timeouts, s.waited, s.list = s.timeouts+1, 0, s.list+"t"; s.timeouts == 1 {
				s.leg[2], s.leg[3] = 1, 1
			}
			visit(s)
		} else if mayWait {
			visit(later)
		}
	}
	visit(timed{untimed: untimed{leg: [4]int{1, 1}}})
	return len(distinct)
}

func TestStatesInTime(t *testing.T) {
	for _, c := range [][3]int{{1, 1, 2}, {1, 2, 5}, {1, 2, 4}, {1, 2, 3}, {1, 3, 2}, {2, 3, 1}, {2, 3, 2}, {0, 2, 3}} {
		got := states(t, world(3, asker{patience: time.Duration(c[2])}), explore.Options{Delay: within(time.Duration(c[0]), time.Duration(c[1]))})
		require.Equal(t, askerStates(c[0], c[1], c[2]), got, "delays and patience %v", c)
		t.Log(c, got)
	}
}

// beater sends heartbeats forever, and watches for them with a timer that it re-arms.
type beater struct {
	watch sim.Timer
	beats map[bool]bool
	leaky bool
}

func (p *beater) Init(env *sim.Env) { p.beats = map[bool]bool{}; p.Timeout(env, nil) }

func (p *beater) Timeout(env *sim.Env, _ any) {
	if env.ID() == 0 {
		env.Note("beat")
		env.Send(1, "beat")
		env.After(10, nil)
	}
}

func (p *beater) Receive(env *sim.Env, _ sim.NodeID, _ sim.Message) {
	env.Cancel(p.watch)
	p.watch, p.beats[true] = env.After(25, nil), !p.beats[true]
}

func (p beater) Clone() sim.Process {
	if !p.leaky {
		p.beats = maps.Clone(p.beats)
	}
	return &p
}

// Timer numbers and the current time are not part of the state. Setting a timer or logging a note does not count as
// reading a clock.
func TestAnEndlessWorldHasFewStates(t *testing.T) {
	r := search(t, world(2, beater{}), explore.Options{Delay: within(1, 3), Noted: func(any) bool { return false },
		Judges: []explore.Judge{{Name: "none", Check: func([]sim.Event) error { return nil }}}})
	require.NoError(t, r.Err())
	require.Equal(t, 1+2*2, r.States, "the start; then an odd or even count, with a beat under way or not")
	require.Empty(t, r.Fixed)
}

package fault_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

// standby is a protocol with a primary, n0, and a backup, n1. The backup takes over after a period of silence or, if
// Sure is set, once the primary is known to have crashed.
type standby struct {
	Patience time.Duration
	Sure     bool
	serving  bool
	heard    sim.Local
}

const tick = 100 * time.Millisecond

func (p *standby) Clone() sim.Process { c := *p; return &c }
func (p *standby) Init(env *sim.Env) {
	p.serving = env.ID() == 0
	p.heard = env.Now()
	env.After(tick, nil)
}
func (p *standby) Timeout(env *sim.Env, _ any) {
	env.After(tick, nil)
	gone := env.Now().Sub(p.heard) > p.Patience
	if p.Sure {
		gone = env.Failed(0)
	}
	if env.ID() == 1 && gone {
		p.serving = true
	}
	if p.serving {
		env.Note("serve")
		env.Broadcast("alive")
	}
}
func (p *standby) Receive(env *sim.Env, _ sim.NodeID, _ sim.Message) { p.heard = env.Now() }

// onePrimary reports whether n0 never serves after n1 has started to.
func onePrimary(s *runLog) bool {
	taken := false
	for _, x := range s.notes {
		if x.Node == 0 && taken {
			return false
		}
		taken = taken || x.Node == 1
	}
	return true
}

// takesOver reports whether n1 serves after n0 has crashed.
func takesOver(s *runLog) bool { return onePrimary(s) && s.notes[len(s.notes)-1].Node == 1 }

const impatient = 500 * time.Millisecond

// Timing: a node, its timers or its messages are late, but nothing is lost. A protocol that treats a late node as dead
// ends up with two primaries. Fail-stop: the detector reports a crash, but never suspects a node that is slow, paused
// or partitioned.
func TestTimingAndFailStop(t *testing.T) {
	slow := sim.Slow{Name: "x", Node: 0, Factor: 10, Work: tick}
	for name, c := range map[string]struct {
		begin, end sim.Action
		patience   time.Duration // a timeout long enough to tolerate the fault; 0 if there is none
	}{
		"slow":        {slow, sim.Heal{Name: "x"}, 3 * time.Second},
		"pause":       {sim.Pause{Node: 0}, sim.Resume{Node: 0}, 3 * time.Second},
		"delay burst": {sim.Disturb{Name: "x", Delay: 900 * time.Millisecond}, sim.Heal{Name: "x"}, 3 * time.Second},
		"partition":   {sim.Cut{Name: "x", From: []sim.NodeID{0}, To: []sim.NodeID{1}}, sim.Heal{Name: "x"}, 0},
	} {
		t.Run(name, func(t *testing.T) {
			x := trial{nodes: 2, until: 5000, faults: sim.Schedule{when(1000, c.begin), when(3000, c.end)}, failStop: &sim.FailStop{Within: tick}, claim: onePrimary}
			x.breaks(t, &standby{Patience: impatient})
			if c.patience > 0 {
				s := x.survives(t, &standby{Patience: c.patience})
				require.Empty(t, s.some(sim.Drop, sim.Nobody), "late is not lost")
			}
			s := x.survives(t, &standby{Sure: true})
			require.Zero(t, len(s.some(sim.Note, 1)), "the detector is never wrong")
		})
	}
	crash := trial{nodes: 2, until: 5000, faults: sim.Schedule{when(1000, sim.Crash{Node: 0})}, failStop: &sim.FailStop{Within: tick}, claim: takesOver}
	s := crash.survives(t, &standby{Sure: true})
	require.GreaterOrEqual(t, s.some(sim.Note, 1)[0].Time, ms(1100), "it knows Within after the crash, not before")
	require.LessOrEqual(t, s.some(sim.Note, 1)[0].Time, ms(1200))
}

// lease is a protocol in which the server n1 grants a lease to one client at a time, first n0 and then n2, and accepts
// their writes. Each grant has a higher fencing token.
type lease struct {
	Fence  bool          // the server rejects a write whose token is older than one that it has seen
	Wall   bool          // the lease is timed by the wall clock
	Margin time.Duration // how much earlier the client releases the lease

	token, seen int
	until       sim.Local
}

const term = time.Second

type (
	grant struct{ Token int }
	save  struct{ Token int }
)

func (p *lease) Clone() sim.Process { c := *p; return &c }
func (p *lease) clock(env *sim.Env) sim.Local {
	if p.Wall {
		return env.Wall()
	}
	return env.Now()
}
func (p *lease) Init(env *sim.Env) {
	if env.ID() != 1 {
		env.After(time.Duration(env.ID())*150*time.Millisecond+tick, "acquire")
	}
}
func (p *lease) Timeout(env *sim.Env, tag any) {
	switch tag {
	case "acquire":
		if p.token > 0 {
			return
		}
		env.Send(1, "acquire")
		if env.ID() == 0 {
			env.After(term-p.Margin, "release")
			return
		}
		env.After(5*time.Millisecond, "acquire")
	case "write":
		env.Send(1, save{p.token})
	case "release":
		env.Note("release")
	}
}
func (p *lease) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	switch m := m.(type) {
	case string:
		if now := p.clock(env); now >= p.until {
			p.token++
			p.until = now + sim.Local(term)
			env.Send(from, grant{p.token})
		}
	case grant:
		p.token = m.Token
		env.Note("acquire")
		env.After(500*time.Millisecond, "write") // the client has checked that it holds the lease, and starts working
	case save:
		if !p.Fence || m.Token >= p.seen {
			p.seen = m.Token
			env.Note(m)
		}
	}
}

// A paused node keeps its state but runs nothing. A client that checks its lease before a pause and writes after it
// overwrites another client's data.
func TestPause(t *testing.T) {
	x := trial{nodes: 3, until: 4000, faults: sim.Schedule{when(300, sim.Pause{Node: 0}), when(3000, sim.Resume{Node: 0})},
		claim: func(s *runLog) bool {
			return s.count(save{2}, 0, ms(3000)) == 0 || s.count(save{1}, ms(3000), sim.Never) == 0
		}}
	x.breaks(t, &lease{})
	s := x.survives(t, &lease{Fence: true})
	require.Equal(t, 1, s.count(save{2}, 0, ms(3000)), "the other one has written")
	require.Len(t, s.some(sim.Init, 0), 1, "it has not restarted")
	for _, e := range s.some(sim.Timeout, 0) {
		require.False(t, e.Time > ms(300) && e.Time < ms(3000))
	}
}

// oneHolder reports whether n0 releases the lease before n2 acquires it.
func oneHolder(s *runLog) bool {
	held := true
	for _, x := range s.notes {
		if x.Node == 2 && x.What == "acquire" {
			return !held
		}
		held = held && x.What != "release"
	}
	return false
}

// Two clients hold the lease at once if a clock drifts by more than the lease's margin, or if the lease uses a wall
// clock that is stepped.
func TestDriftAndStep(t *testing.T) {
	drift := func(ppm int) trial {
		return trial{nodes: 3, until: 3000, faults: sim.Schedule{when(50, sim.Drift{Name: "x", Node: 0, PPM: -ppm})}, claim: oneHolder}
	}
	small, large := &lease{Margin: 20 * time.Millisecond}, &lease{Margin: 100 * time.Millisecond}
	drift(50_000).breaks(t, small)
	s := drift(50_000).survives(t, large)
	last := s.some(sim.Timeout, 0)[1]
	require.InDelta(t, float64(last.Local), .95*float64(last.Time)+.05*50e6, 100, "slower by 5 %% since 50 ms")
	drift(5_000).survives(t, small)

	step := trial{nodes: 3, until: 3000, faults: sim.Schedule{when(500, sim.StepWall{Node: 1, By: 2 * term})}, claim: oneHolder}
	step.breaks(t, &lease{Wall: true, Margin: 100 * time.Millisecond})
	s = step.survives(t, large)
	e := s.some(sim.Deliver, 1)
	require.InDelta(t, float64(2*term), float64(e[len(e)-1].Wall-e[len(e)-1].Local), 1, "the wall clock alone is stepped")
}

package libraries

import (
	"testing"
	"time"

	"lightcone/sim"
	"lightcone/sim/explore"
	"lightcone/sim/simtest"
)

// stamper sends two times, between which its wall clock steps back.
type stamper struct{ start, copyOfStart time.Time }

func must(holds bool, what string) {
	if !holds {
		panic("want: " + what)
	}
}

func (p *stamper) Init(env *sim.Env) {
	p.start = time.Now()
	p.copyOfStart = p.start
	env.After(time.Second, "go")
	if saved, ok := env.Recall("times"); ok {
		mustSeemEncoded(saved.([2]time.Time))
	}
}

func (p *stamper) Timeout(env *sim.Env, _ any) {
	env.StepWall(-time.Hour)
	now := time.Now()
	must(!now.Before(p.start) && time.Since(p.start.Add(-time.Second)) > 0, "a node's own times are monotonic")
	must(now.Location() == time.UTC && now.Round(0) == now.UTC(), "the zone is UTC")
	must(p.start == p.copyOfStart, "copies are equal")
	env.Broadcast([2]time.Time{p.start, now})
	env.Persist("times", [2]time.Time{p.start, now})
}

func (p *stamper) Receive(_ *sim.Env, _ sim.NodeID, m sim.Message) { mustSeemEncoded(m.([2]time.Time)) }

func mustSeemEncoded(times [2]time.Time) {
	compare := func(a, b time.Time) [6]any {
		return [6]any{a.Before(b), a.After(b), a.Equal(b), a.Compare(b), a.Sub(b), time.Since(a)}
	}
	must(compare(times[0], times[1]) == compare(times[0].Round(0), times[1].Round(0)), "times compare as if encoded")
}

func TestProbeTimesOfOtherProcessesAreEncoded(t *testing.T) {
	cfg := sim.Config{Nodes: 2, New: func(sim.NodeID) sim.Process { return &stamper{} }, Properties: noPanics}
	simtest.Hunt(t, cfg, simtest.HuntOptions{Also: simtest.Everyday, Events: 20_000})
}

// keeper uses a time as a key, which a search must copy without changing it.
type keeper struct {
	start time.Time
	seen  map[time.Time]bool
}

func (p *keeper) Init(env *sim.Env) {
	p.start = time.Now()
	p.seen = map[time.Time]bool{p.start: true}
	env.Send(env.ID(), p.start)
}

func (p *keeper) Timeout(*sim.Env, any) {}

func (p *keeper) Receive(_ *sim.Env, _ sim.NodeID, m sim.Message) {
	must(p.seen[p.start] && m == p.start, "copies are equal")
}

func TestProbeSearchesCopyTimes(t *testing.T) {
	cfg := sim.Config{Nodes: 2, New: func(sim.NodeID) sim.Process { return &keeper{} }}
	cfg.Properties = []sim.Property{{Name: "true", Check: func(sim.View) error { return nil }}}
	for _, untimed := range []bool{true, false} {
		r, err := explore.Search(cfg, explore.Options{Untimed: untimed})
		if err != nil {
			t.Fatal(err)
		}
		if r.Verdict == sim.Panicked {
			t.Error(r.Err())
		}
	}
}

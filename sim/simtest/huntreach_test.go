package simtest

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search/adversary"
	"lightcone/internal/testkit/long"
	"lightcone/sim"
)

// firstFailingSeeds returns the first seed that fails in each of several ranges of seeds. It requires one within a limit.
func firstFailingSeeds(t *testing.T, cfg sim.Config, o HuntOptions, limit uint64) (seeds []uint64) {
	t.Helper()
	h, err := newHunter(cfg, o)
	require.NoError(t, err)
	for seedRange := range long.Size[uint64](1, 10) {
		seed := uint64(0)
		for ; ; seed++ {
			require.Less(t, seed, limit, "no failure in range %d", seedRange)
			a, err := h.execute(h.trialOf(seedRange<<32|seed), watch{})
			require.NoError(t, err)
			if a.failed() {
				break
			}
		}
		seeds = append(seeds, seed)
	}
	return seeds
}

type news struct{}

// caster is a broadcast that is atomic only if the receivers relay it. Node 0 is the only one that can crash.
type caster struct {
	timers []time.Duration // node 0 sets these at the start; the last one leads to the broadcast, and the others send a beat
	hops   int             // how many handlers come between that timer, or Init if there is none, and the broadcast
	byWait bool            // the hops are timers without a delay, and not messages of node 0 to itself
	byPeer bool            // node 1 sets the timer, and then asks node 0 for a beat and for the broadcast
	relays bool

	got bool
}

type hop struct{ Left int }

func (p *caster) Init(env *sim.Env) {
	if p.byPeer && env.ID() == 1 {
		env.After(p.timers[0], "ask")
	}
	if p.byPeer || env.ID() != 0 {
		return
	}
	for i, d := range p.timers {
		if i == len(p.timers)-1 {
			env.After(d, "announce")
		} else {
			env.After(d, "beat")
		}
	}
	if p.timers == nil {
		p.advance(env, p.hops)
	}
}

func (p *caster) Timeout(env *sim.Env, tag any) {
	switch tag {
	case "beat":
		env.Send(1, probePing{})
	case "ask":
		env.Send(0, probeRequest{})
		env.Send(0, hop{p.hops})
	case "announce":
		p.advance(env, p.hops)
	default:
		p.advance(env, tag.(hop).Left)
	}
}

func (p *caster) Receive(env *sim.Env, _ sim.NodeID, m sim.Message) {
	switch m := m.(type) {
	case probeRequest:
		env.Send(1, probePing{})
	case hop:
		p.advance(env, m.Left)
	case news:
		if p.relays && !p.got {
			env.Broadcast(news{})
		}
		p.got = true
	}
}

func (p *caster) advance(env *sim.Env, hops int) {
	switch {
	case hops == 0:
		env.Broadcast(news{})
	case p.byWait:
		env.After(0, hop{hops - 1})
	default:
		env.Send(0, hop{hops - 1})
	}
}

func (p caster) config() sim.Config {
	atomic := invariant(func(v sim.View) bool {
		a, b := v.Process(1), v.Process(2)
		isOver := a != nil && b != nil && !v.Up(0) && v.Stats().InFlight == 0
		return !isOver || a.(*caster).got == b.(*caster).got
	})
	return sim.Config{Nodes: 3, New: func(sim.NodeID) sim.Process { return new(p) }, Properties: []sim.Property{atomic}}
}

func TestCrashCutsAnyHandlerOfAnInstant(t *testing.T) {
	const ms = time.Millisecond
	o := HuntOptions{ReliableLinks: true, NoDuplicates: true, NoRestarts: true, NeverCrash: []sim.NodeID{1, 2}}
	o.FIFOLinks = true // this and the next two leave no other way into the handler
	o.NoPauses = true
	o.BoundedClocks = true
	for name, p := range map[string]caster{
		"second of two tied timers":       {timers: []time.Duration{100 * ms, 100 * ms}},
		"last of five tied timers":        {timers: []time.Duration{100 * ms, 100 * ms, 100 * ms, 100 * ms, 100 * ms}},
		"two own messages":                {timers: []time.Duration{100 * ms, 110 * ms}, hops: 2},
		"ten own messages":                {timers: []time.Duration{100 * ms}, hops: 10},
		"own messages after a tied timer": {timers: []time.Duration{100 * ms, 100 * ms}, hops: 3},
		"own messages after Init":         {hops: 3},
		"timers without a delay":          {timers: []time.Duration{100 * ms}, hops: 2, byWait: true},
		"second message on a link":        {timers: []time.Duration{100 * ms}, byPeer: true},
	} {
		t.Run(name, func(t *testing.T) {
			if p.hops > 2 || p.byPeer || len(p.timers) > 2 {
				long.Only(t, "needs thousands of runs")
			}
			t.Log(firstFailingSeeds(t, p.config(), o, 30_000))
			p.relays = true
			require.False(t, someSeedFails(t, seedsToPass(), p.config(), o))
		})
	}
}

func TestReproOfACrashThatSkipsHandlersFailsAgain(t *testing.T) {
	long.Only(t, "minimizes a failure")
	p := caster{timers: []time.Duration{time.Second}, hops: 2}
	o := HuntOptions{ReliableLinks: true, NoRestarts: true, NeverCrash: []sim.NodeID{1, 2}}
	require.Contains(t, probeFinds(t, p.config(), o, 5000), "n0 crashes in a handler, right after it sends news")
}

// acker is a server that acknowledges a repeated put at once, unless it has a barrier, and its clients.
type acker struct {
	hasBarrier bool

	stored, acked bool
}

func (p *acker) Init(env *sim.Env) {
	_, p.stored = env.Recall("put")
	p.Timeout(env, nil)
}

func (p *acker) Timeout(env *sim.Env, _ any) {
	if env.ID() != 0 && !p.acked {
		env.Send(0, probeRequest{})
		env.After(50*time.Millisecond, nil)
	}
}

func (p *acker) Receive(env *sim.Env, from sim.NodeID, _ sim.Message) {
	switch {
	case env.ID() != 0:
		p.acked = true
		return
	case !p.stored:
		p.stored = true
		env.Persist("put", true)
	case p.hasBarrier:
		env.Barrier()
	}
	env.Send(from, probePing{})
}

func (p acker) config(nodes int) sim.Config {
	survives := invariant(func(v sim.View) bool {
		server, isUp := v.Process(0).(*acker)
		for id := sim.NodeID(1); isUp && int(id) < nodes; id++ {
			if client, ok := v.Process(id).(*acker); ok && client.acked && !server.stored {
				return false
			}
		}
		return true
	})
	return sim.Config{Nodes: nodes, New: func(sim.NodeID) sim.Process { return new(p) }, Properties: []sim.Property{survives}}
}

func TestBoundOnDelaysLeavesWritesInFlight(t *testing.T) {
	const bound = 20 * time.Millisecond
	for name, c := range map[string]struct {
		nodes int
		o     HuntOptions
	}{
		"duplicate":   {2, HuntOptions{MaxDelay: bound}},
		"FIFO links":  {3, HuntOptions{MaxDelay: bound, FIFOLinks: true}},
		"synchronous": {3, HuntOptions{MaxDelay: bound, ReliableLinks: true, NoDuplicates: true, BoundedClocks: true}},
		"short bound": {2, HuntOptions{MaxDelay: 100 * time.Microsecond}},
		"any model":   {2, HuntOptions{assumed: &adversary.Model{MaxDelay: bound, Also: adversary.Pauses | adversary.SlowWrites}}},
	} {
		t.Run(name, func(t *testing.T) {
			if name != "duplicate" {
				long.Only(t, "varies the first case")
			}
			t.Log(firstFailingSeeds(t, acker{}.config(c.nodes), c.o, 1000))
			require.False(t, someSeedFails(t, seedsToPass(), acker{hasBarrier: true}.config(c.nodes), c.o))
		})
	}
	require.False(t, someSeedFails(t, seedsToPass(), acker{}.config(2), HuntOptions{MaxDelay: bound, NoSlowWrites: true}))
}

// stamp is a message that waits for some writes, one after another, and then goes to the other node.
type stamp struct {
	Began  sim.Local
	Writes int
}

// timedWriter makes a chain of writes before each message. The clocks must be true.
type timedWriter struct {
	writes int

	began sim.Time // of the latest chain whose message has arrived
	took  time.Duration
}

func (p *timedWriter) Init(env *sim.Env) { env.After(20*time.Millisecond, nil) }

func (p *timedWriter) Timeout(env *sim.Env, _ any) {
	p.Receive(env, env.ID(), stamp{env.Now(), p.writes})
	p.Init(env)
}

func (p *timedWriter) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	s := m.(stamp)
	switch {
	case from != env.ID():
		p.began = sim.Time(s.Began)
		p.took = env.Now().Sub(s.Began)
	case s.Writes > 0:
		env.Persist("key", s.Writes)
		env.Send(env.ID(), stamp{s.Began, s.Writes - 1})
	default:
		env.Broadcast(s)
	}
}

// config requires that each chain which begins after the stabilization time ends within a limit.
func (p timedWriter) config(limit time.Duration) sim.Config {
	timely := sim.Property{Name: "timely once stable", Check: func(v sim.View) error {
		if n, isUp := v.Process(1).(*timedWriter); isUp && n.began > StabilizationTime(v) && n.took >= limit {
			return fmt.Errorf("a message took %v", n.took)
		}
		return nil
	}}
	return sim.Config{Nodes: 2, New: func(sim.NodeID) sim.Process { return new(p) }, Properties: []sim.Property{timely}}
}

func TestBriefWritesMakeNoMessageLate(t *testing.T) {
	const bound = 10 * time.Millisecond
	cfg := timedWriter{writes: 10}.config(bound)
	o := HuntOptions{MaxDelay: bound, BoundedClocks: true, NoReboots: true}
	require.False(t, someSeedFails(t, seedsToPass(), cfg, o))

	long.Only(t, "makes three more hunts")
	declared := &adversary.Model{MaxDelay: bound, BoundedClocks: true, Also: adversary.Pauses | adversary.SlowWrites}
	require.False(t, someSeedFails(t, seedsToPass(), cfg, HuntOptions{assumed: declared}))

	for _, untimely := range []FaultSet{Pauses, SlowWrites} {
		o.Also = untimely
		require.True(t, someSeedFails(t, seedsToFail, cfg, o), untimely)
	}
}

func TestScheduledSlowdownEndsWhenTheRunIsStable(t *testing.T) {
	const (
		bound = 10 * time.Millisecond
		write = time.Millisecond
	)
	slowdowns := []struct {
		action sim.Action
		like   FaultSet
	}{
		{sim.SlowDisk{Name: "s", Factor: 100}, SlowWrites},
		{sim.FullDisk{Name: "s"}, SlowWrites},
		{sim.Slow{Name: "s", Factor: 100}, Pauses},
	}
	starts := []sim.Time{1, sim.Time(100 * time.Millisecond)}
	for _, c := range long.Size(slowdowns[:1], slowdowns) {
		for _, at := range long.Size(starts[:1], starts) {
			cfg := timedWriter{writes: 1}.config(bound + 3*write) // a write may wait for one that was in flight
			cfg.Disk = sim.LatentDisk{Min: write, Max: write}
			cfg.Faults = []sim.Fault{sim.Schedule{{Time: at, Action: c.action}, {Time: sim.Time(time.Second), Action: sim.Heal{Name: "s"}}}}
			o := HuntOptions{MaxDelay: bound, Stabilizes: true, NoCrashes: true, BoundedClocks: true}
			require.False(t, someSeedFails(t, long.Size[uint64](5, 500), cfg, o), "%v at %v", c.action, at)
			if !long.On() {
				return
			}

			o.Also = c.like
			require.True(t, someSeedFails(t, seedsToFail, cfg, o), "%v at %v", c.action, at)
		}
	}
}

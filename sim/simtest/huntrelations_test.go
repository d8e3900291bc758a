package simtest

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search"
	"lightcone/internal/testkit/tier"
	"lightcone/sim"
)

const probeServers = 4 // and one client

// probeBusy has writes, canceled timers, responses and a wall clock, so that every kind of fault can affect it.
func probeBusy() sim.Config {
	cfg := probeConfig(probeServers+1, probeNode{
		init: func(p *probeNode, env *sim.Env) {
			env.Persist("boot", env.Incarnation())
			probeTick(p, env)
		},
		timeout: func(p *probeNode, env *sim.Env, _ any) {
			p.count++
			_ = env.Wall()
			env.Broadcast(probeOrder{p.count})
			env.Cancel(env.After(5*time.Millisecond, "guard"))
			probeTick(p, env)
		},
		receive: func(_ *probeNode, env *sim.Env, from sim.NodeID, m sim.Message) {
			if order, ok := m.(probeOrder); ok && order.Value%3 == 0 {
				env.Persist("last", order.Value)
				env.Send(from, probePing{})
			}
		},
	}, sim.Property{Name: "the faults end", Mode: sim.Eventually, Check: func(v sim.View) error {
		if !v.FaultsEnded() {
			return errors.New("not yet")
		}
		return nil
	}})
	cfg.Servers = probeServers
	return cfg
}

func probeRandomOptions(r *sim.Rand) HuntOptions {
	o := HuntOptions{
		Also:          FaultSet(r.IntN(int(allFaults) + 1)),
		ReliableLinks: r.Bool(0.4),
		FIFOLinks:     r.Bool(0.4),
		NoDuplicates:  r.Bool(0.4),
		NoCrashes:     r.Bool(0.15),
		NoRestarts:    r.Bool(0.15),
		MaxDown:       r.IntN(3),
		MaxFaulty:     r.IntN(3),
		BoundedClocks: r.Bool(0.3),
		CrashClients:  r.Bool(0.3),
	}
	if r.Bool(0.3) {
		o.MaxDrift = 1000
	}
	if r.Bool(0.5) {
		o.MaxDelay = time.Duration(1+r.IntN(20)) * time.Millisecond
		o.Stabilizes = r.Bool(0.5)
	}
	if r.Bool(0.3) {
		o.NeverCrash = []sim.NodeID{1}
	}
	if r.Bool(0.3) {
		o.Operations = []string{"op"}
	}
	return o
}

// probeMonitor checks the assumptions from the events of a run.
type probeMonitor struct {
	options HuntOptions
	stable  sim.Time

	started   int // the number of Inits
	hasPaused bool
	sent      map[sim.MessageName]sim.Time
	delivered map[sim.MessageName]bool
	latest    map[[2]sim.NodeID]uint64 // the number of the last message that each link has delivered
	broken    []string
}

func probeMonitorOf(o HuntOptions, style *styled) *probeMonitor {
	return &probeMonitor{
		options:   o,
		stable:    style.Stable,
		sent:      map[sim.MessageName]sim.Time{},
		delivered: map[sim.MessageName]bool{},
		latest:    map[[2]sim.NodeID]uint64{},
	}
}

func (m *probeMonitor) expect(holds bool, assumption string) {
	if !holds && !slices.Contains(m.broken, assumption) {
		m.broken = append(m.broken, assumption)
	}
}

func (m *probeMonitor) Observe(e *sim.Event) {
	o := &m.options
	switch e.Kind {
	case sim.Init:
		m.started++
	case sim.Send:
		m.sent[e.Name()] = e.Time
	case sim.Paused:
		m.hasPaused = true
	case sim.Crashed:
		m.expect(!o.NoCrashes, "NoCrashes")
		m.expect(!slices.Contains(o.NeverCrash, e.Node), "NeverCrash")
		m.expect(e.Node < probeServers || !o.NoClientCrashes, "NoClientCrashes")
	case sim.Recovered:
		m.expect(!o.NoRestarts, "NoRestarts")
	case sim.Drop:
		if e.Cause != sim.Dead && o.Also&Lies == 0 { // a liar may withhold a message
			m.expect(!o.ReliableLinks, "ReliableLinks")
			m.expect(!o.Stabilizes || m.sent[e.Name()] < m.stable, "Stabilizes")
		}
	case sim.Deliver:
		if e.From != e.To {
			m.observeDelivery(e)
		}
	}
}

func (m *probeMonitor) observeDelivery(e *sim.Event) {
	o := &m.options
	link := [2]sim.NodeID{e.From, e.To}
	m.expect(!o.NoDuplicates || !m.delivered[e.Name()], "NoDuplicates")
	m.expect(!o.FIFOLinks || e.K >= m.latest[link], "FIFOLinks")
	m.delivered[e.Name()] = true
	m.latest[link] = e.K
	if o.MaxDelay > 0 && !m.hasPaused && o.Also&SlowWrites == 0 { // those faults delay a message outside the network
		m.expect(e.Time.Sub(max(m.sent[e.Name()], m.stable)) < o.MaxDelay, "MaxDelay")
	}
}

func (m *probeMonitor) Stepped(v sim.View) {
	o := &m.options
	down := 0
	faulty := 0
	for id := range sim.NodeID(v.Nodes()) {
		if !v.Up(id) && id < probeServers && int(id) < m.started {
			down++
		}
		if v.LostData(id) || v.Lied(id) {
			faulty++
			m.expect(id < probeServers && !slices.Contains(o.NeverCrash, id), "a protected node is not faulty")
		}
	}
	m.expect(o.MaxDown == 0 || down <= o.MaxDown, "MaxDown")
	m.expect(faulty <= max(o.MaxFaulty, 1), "MaxFaulty")
}

// Under random options, every seed keeps its assumptions, and nearly every list of faults repeats its seed.
func TestRelationsOfAHunt(t *testing.T) {
	const firstSeed = 50 // the earlier seeds include long runs
	cases := tier.Size[uint64](3, 20, 120)
	seeds := tier.Size[uint64](8, 30, 60)
	differing := 0
	for i := range cases {
		number := i + uint64(tier.Offset())
		r := sim.NewRand(number)
		o := probeRandomOptions(&r)
		cfg := probeBusy()
		if i%4 == 0 { // the request ties with a timer
			cfg.Faults = []sim.Fault{sim.Schedule{{Time: sim.Time(30 * time.Millisecond), Action: sim.Ask{Node: 0, Operation: "op"}}}}
		}
		h, err := newHunter(cfg, o)
		require.NoError(t, err)
		for k := range seeds {
			trial := h.trialOf(number<<32 + firstSeed + k)
			monitor := probeMonitorOf(o, trial.Settings.(*styled))
			a, err := h.execute(trial, watch{observers: []sim.Observer{monitor}})
			require.NoError(t, err)
			require.Empty(t, monitor.broken, "seed %d, Stabilizes %v, %s", trial.Seed, o.Stabilizes, o.source())
			require.Equal(t, sim.Pass, a.res.Verdict, "seed %d", trial.Seed)

			edited := search.Trial{Seed: trial.Seed, Settings: trial.Settings, Edited: true, Faults: a.faults, Until: max(a.end, 1)}
			replayed, err := h.execute(edited, watch{})
			require.NoError(t, err)
			require.Equal(t, sim.Pass, replayed.res.Verdict, "seed %d", trial.Seed)
			if replayed.res.Digest != a.res.Digest {
				differing++
			}
		}
	}
	// A fault can tie with another event by chance, and a list of faults does not say which came first. The wait for liveness
	// can also end a step later.
	runs := int(cases * seeds)
	t.Logf("%d of %d replays have another digest", differing, runs)
	require.LessOrEqual(t, differing, 2+runs/100)
}

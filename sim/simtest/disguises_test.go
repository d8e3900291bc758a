package simtest

import (
	"errors"
	"flag"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search/harness"
	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/published"
	"lightcone/internal/testkit/tier"
	"lightcone/models/network"
	"lightcone/sim"
)

// A disguise changes a test in a way that cannot affect its bug, so it must not change the verdict of a hunt.
// make disguises runs all of them.

var underMainFlag = flag.Bool("under-main", false, "run the tests under Main")

type (
	chore       struct{}
	idleTimeout struct{}
	keepAlive   struct{}
)

// disguised gives a process work that never touches its state.
type disguised struct {
	sim.Process
	every    time.Duration // of a periodic timer
	pings    bool          // that timer sends a message, which is ignored
	idleFor  time.Duration // of a timer that each message restarts
	once     time.Duration // of a timer at the start
	timeouts int           // if not 0, the process ignores its timers after that many, so its workload ends

	idle  sim.Timer
	fired int
}

func (d *disguised) Inner() sim.Process { return d.Process }

func (d *disguised) Badge() (role, text string) {
	if p, ok := d.Process.(sim.StatusReporter); ok {
		return p.Badge()
	}
	return "", ""
}

func (d *disguised) Init(env *sim.Env) {
	d.Process.Init(env)
	if d.every > 0 {
		env.After(d.every, chore{})
	}
	if d.once > 0 {
		env.After(d.once, idleTimeout{})
	}
}

func (d *disguised) Timeout(env *sim.Env, tag any) {
	switch tag.(type) {
	case idleTimeout:
	case chore:
		if d.pings {
			env.Broadcast(keepAlive{})
		}
		env.After(d.every, tag)
	default:
		d.fired++
		if d.timeouts == 0 || d.fired <= d.timeouts {
			d.Process.Timeout(env, tag)
		}
	}
}

func (d *disguised) Receive(env *sim.Env, from sim.NodeID, m sim.Message) {
	if m == (keepAlive{}) {
		return
	}
	d.Process.Receive(env, from, m)
	if d.idleFor > 0 {
		env.Cancel(d.idle)
		d.idle = env.After(d.idleFor, idleTimeout{})
	}
}

func wrappedIn(wrapper disguised) func(*sim.Config) {
	return func(cfg *sim.Config) {
		inner := cfg.New
		cfg.New = func(id sim.NodeID) sim.Process {
			d := wrapper
			d.Process = inner(id)
			return &d
		}
	}
}

// unitClock shows local nanoseconds for each so many true ones, which changes the unit of all timers.
type unitClock struct{ local, real int64 }

func (c unitClock) Read(t sim.Time) sim.Local { return sim.Local(int64(t) * c.local / c.real) }
func (c unitClock) When(l sim.Local) sim.Time {
	return sim.Time((int64(l)*c.real + c.local - 1) / c.local)
}

func withClock(c unitClock) func(*sim.Config) {
	return func(cfg *sim.Config) { cfg.Clock = func(sim.NodeID, *sim.Rand) sim.Clock { return c } }
}

// signaling makes each invariant call a function in place of returning its error.
func signaling(signal func(error)) func(*sim.Config) {
	return func(cfg *sim.Config) {
		cfg.Properties = slices.Clone(cfg.Properties)
		for i, p := range cfg.Properties {
			if p.Mode != sim.Always {
				continue
			}
			cfg.Properties[i] = sim.Property{Name: p.Name, Fresh: func() func(sim.View) error {
				check := p.Check
				if p.Fresh != nil {
					check = p.Fresh()
				}
				return func(v sim.View) error {
					if err := check(v); err != nil {
						signal(err)
					}
					return nil
				}
			}}
		}
	}
}

// stepTimes is an invariant that reads its whole history at every step.
type stepTimes struct{ all []sim.Time }

func (s *stepTimes) Check(v sim.View) error {
	for uint64(len(s.all)) < v.Events() {
		s.all = append(s.all, v.Now())
	}
	if !slices.IsSorted(s.all) {
		return errors.New("time went back")
	}
	return nil
}

type disguise struct {
	name  string
	apply func(*sim.Config)
}

func disguises() []disguise {
	return []disguise{
		{"plain", func(*sim.Config) {}},
		{"poll-5ms", wrappedIn(disguised{every: 5 * time.Millisecond})},
		{"cleanup-1m", wrappedIn(disguised{every: time.Minute})},
		{"idle-timeout-30s", wrappedIn(disguised{idleFor: 30 * time.Second})},
		{"start-timer-1ms", wrappedIn(disguised{once: time.Millisecond})},
		{"endless-pings", wrappedIn(disguised{every: 100 * time.Millisecond, pings: true})},
		{"finite", func(cfg *sim.Config) {
			if !hasMode(cfg.Properties, sim.Eventually) { // liveness needs the timers
				wrappedIn(disguised{timeouts: 300})(cfg)
			}
		}},
		{"lan", func(cfg *sim.Config) { cfg.Network = network.LAN() }},
		{"until-1m", func(cfg *sim.Config) { cfg.Until = sim.Time(time.Minute) }},
		{"times-divided-by-100", withClock(unitClock{local: 100, real: 1})},
		{"times-multiplied-by-100", withClock(unitClock{local: 1, real: 100})},
		{"panic", signaling(func(err error) { panic(err) })},
		{"costly-property", func(cfg *sim.Config) {
			costly := sim.Remembering("time advances", func() sim.Memory { return &stepTimes{} })
			cfg.Properties = append(slices.Clip(cfg.Properties), costly)
		}},
	}
}

// disguisedBug is a published bug with the options that it needs.
type disguisedBug struct {
	name          string
	broken, fixed sim.Config
	options       HuntOptions
}

// isRare reports whether the default budget can miss the bug even without a disguise.
func (b disguisedBug) isRare() bool { return b.name == "vr-recovery" || b.name == "kafka-7128" }

func disguisedBugs() []disguisedBug {
	var all []disguisedBug
	for _, b := range published.Bugs() {
		all = append(all, disguisedBug{b.Name, b.Broken, b.Fixed, assumedBy(b)})
	}
	for _, b := range faultBugs() {
		all = append(all, disguisedBug{b.name, b.config(false), b.config(true), b.options()})
	}
	return all
}

// eachDisguise calls a function for each bug in each disguise, or for a sample of them.
func eachDisguise(t *testing.T, test func(*testing.T, disguisedBug, disguise)) {
	long.Only(t, "runs dozens of hunts")
	for _, b := range disguisedBugs() {
		for _, d := range disguises() {
			isSampled := b.name == "kip-101" || b.name == "wal" || b.name == "paxos" && d.name == "idle-timeout-30s"
			if tier.IsFull() || isSampled {
				t.Run(b.name+"/"+d.name, func(t *testing.T) { test(t, b, d) })
			}
		}
	}
}

// huntForOne hunts until the first failure, and returns the work that it has taken.
func huntForOne(t *testing.T, cfg sim.Config, o HuntOptions) (h *hunt, events uint64) {
	t.Helper()
	h, err := newHunt(&fakeT{name: "TestHunt"}, cfg, o, harness.Request{})
	require.NoError(t, err)
	tally, storm, err := h.runSeeds(t.Context(), 1)
	require.NoError(t, err)
	require.Nil(t, storm)
	return h, work(tally)
}

func TestDisguisedBugsAreFound(t *testing.T) {
	eachDisguise(t, func(t *testing.T, b disguisedBug, d disguise) {
		d.apply(&b.broken)
		b.options.Events = 4 * DefaultHuntEvents
		h, events := huntForOne(t, b.broken, b.options)
		failures := h.driver.Triage.Failures()
		t.Logf("found: %v, after %.3f default budgets, with the time scales %v",
			len(failures) > 0, float64(events)/DefaultHuntEvents, h.hunter.profile.Scales())
		if !b.isRare() {
			require.NotEmpty(t, failures)
			require.GreaterOrEqual(t, failures[0].Verdict, sim.Liveness, failures[0].Message)
		}
	})
}

func TestDisguisedFixesPass(t *testing.T) {
	eachDisguise(t, func(t *testing.T, b disguisedBug, d disguise) {
		if b.name == "vr-recovery" || b.name == "kip-279" {
			t.Skip("another bug has the same fixed protocol")
		}
		d.apply(&b.fixed)
		b.options.Events = smallBudget
		if tier.IsFull() {
			b.options.Events = DefaultHuntEvents / 4
		}
		h, _ := huntForOne(t, b.fixed, b.options)
		require.Empty(t, h.driver.Triage.Failures())
		require.Empty(t, h.decide(true))
	})
}

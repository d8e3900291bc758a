package simtest

import (
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"lightcone/internal/adversary"
	"lightcone/internal/harness"
	"lightcone/internal/harness/supervise"
	"lightcone/sim"
)

// HuntOptions configures [Hunt]. Most options state what the protocol assumes, and Hunt injects no fault that breaks an
// assumption. The zero value assumes nothing: messages may be lost, delayed, reordered and duplicated, clocks may jump
// forward, and any number of nodes may crash and restart.
type HuntOptions struct {
	// ReliableLinks says that a message to a node that is up is never lost. It may still take any time to arrive.
	ReliableLinks bool
	// FIFOLinks says that no message overtakes an earlier one from the same sender to the same receiver. A message that
	// waits for a write holds up the later ones on its link.
	FIFOLinks bool
	// NoDuplicates says that no message arrives twice. Neither of the options above implies it; TCP gives all three.
	NoDuplicates bool

	// NoCrashes says that no node ever crashes.
	NoCrashes bool
	// NoRestarts says that a node that has crashed stays down, as in the crash-stop model.
	NoRestarts bool
	// NeverCrash lists the nodes that never crash. Neither do the clients of a Config that sets Servers.
	NeverCrash []sim.NodeID
	// MaxDown is the most nodes that are down at once, such as f in a cluster of 2f+1. Zero means no limit.
	MaxDown int
	// Recovering, if not nil, reports whether a node that is up still counts toward MaxDown, for example while it fetches
	// the state that it has lost.
	Recovering func(v sim.View, id sim.NodeID) bool

	// BoundedClocks says that clocks never jump, as a lease requires. They drift only as Config.Clock says.
	BoundedClocks bool

	// TimeScale is the protocol's main timeout, such as its election timeout. The lengths of faults and of runs follow it.
	// Zero means that Hunt learns it from the timers or, if the protocol counts ticks, from how long its nodes take to react
	// to a partition. A pass logs the result.
	TimeScale time.Duration
	// Settle is how long the Eventually properties may take to hold once the faults have ended. Zero means the longest of
	// Config.Until, about 100 of the protocol's timeouts, and 10 times as long as the properties take without faults. A
	// run also gets 10 times as long as its faults have lasted. With ticks or a TimeScale, the default shrinks after 20,000
	// events of waiting, to about 20 timeouts and 3 times as long as the faults.
	Settle time.Duration

	// Events is the budget: the number of events in all runs together. Zero means DefaultHuntEvents. With go test -short,
	// the budget is a tenth of that. The flags -sim.hunt and -sim.runs override it.
	Events uint64
	// Lenient turns off strict mode (sim.Config.Strict).
	Lenient bool
	// Serial uses one core, with the same outcome. Without it, New and the properties must keep no state between runs. A
	// Config with observers always uses one core.
	Serial bool
	// Actions is as for [Options], for the actions of Config.Faults.
	Actions []sim.Action

	pilotProbe sim.Observer // see adversary.Model.Probe
}

// DefaultHuntEvents is the default budget of a hunt. For a protocol such as Viewstamped Replication, it takes about five
// seconds on two cores.
const DefaultHuntEvents = 16_000_000

// Hunt searches for a run that violates a property of cfg, and fails the test with a short explanation if it finds one.
// cfg needs only Nodes, New and Properties.
//
// Hunt learns how long the protocol's timers are and which types of messages it sends. It then makes many short runs with
// partitions, crashes, clock jumps, and messages that are lost, duplicated, or held and released much later. If the
// protocol has Eventually properties, each run then ends its faults and goes on, and those properties must hold at some
// step from there on. Some runs are much longer, with and without faults, and some have simultaneous arrivals.
//
// A pass logs the number of runs, the longest run, and the Sometimes properties that no run has reached. A hunt that shows
// too little fails the test as undecided, and says why: for example, nearly all runs were idle or left the protocol's model.
//
// Hunt adds its faults to cfg.Network and cfg.Faults, if those are set. It applies the assumptions to them too, and logs
// the actions that it drops. Every run lasts until the end of each sim.Schedule in cfg.Faults, and minimizing keeps the
// actions that the property needs.
//
// The runs have the seeds 1, 2 and so on, or those of another range if cfg.Seed is not 0. Hunt injects no fault after
// cfg.Until, unless that is 0. A few runs last that long or, without it, twice as long as the longest timer, but for at
// most a million events. One run in 16, and every run that fails, is in strict mode.
func Hunt(t testing.TB, cfg sim.Config, o HuntOptions) {
	t.Helper()
	r, err := harness.ReadFlags()
	if err = errors.Join(err, r.ReadHuntFlags()); err != nil {
		t.Fatal(err)
	}
	runHunt(t, cfg, o, r)
}

// calls counts each test's calls to Hunt, so that a saved case finds its own.
var calls sync.Map

func callsOf(t testing.TB) *atomic.Int64 {
	count, _ := calls.LoadOrStore(t, new(atomic.Int64))
	return count.(*atomic.Int64)
}

func nextCall(t testing.TB) int { return int(callsOf(t).Add(1)) - 1 }

func runHunt(t testing.TB, cfg sim.Config, o HuntOptions, r harness.Request) {
	t.Helper()
	id, job := identifyCall(t)
	if job != nil && job.Call != id {
		nextCall(t) // the later calls keep their numbers
		return
	}
	supervisor := supervise.Start(t)
	defer supervisor.Finish()
	defer supervisor.Recover()
	h, err := newSupervisedHunt(supervisor, t, cfg, o, r)
	if err == nil && job != nil {
		h.serve(job)
		return
	}
	if err == nil {
		h.id = id
		defer h.hazards.log(t)
		defer h.logDropped()
		err = h.run()
	}
	if err != nil {
		t.Errorf("%v", err)
	}
}

// validate reports every problem with the options, for a world with the given number of nodes.
func (o *HuntOptions) validate(nodes int) error {
	var errs []error
	bad := func(format string, args ...any) {
		errs = append(errs, fmt.Errorf("simtest: HuntOptions."+format, args...))
	}
	for i, id := range o.NeverCrash {
		if id < 0 || int(id) >= nodes {
			bad("NeverCrash[%d] is %v, want n0 to n%d", i, id, nodes-1)
		}
	}
	if o.MaxDown < 0 {
		bad("MaxDown is %d, want at least 1, or 0 for no limit", o.MaxDown)
	}
	if o.Recovering != nil && o.MaxDown == 0 {
		bad("Recovering is set but MaxDown is 0, want the most nodes that may be down or recovering at once")
	}
	if o.TimeScale != 0 && !adversary.IsTimeScale(o.TimeScale) {
		bad("TimeScale is %v, want a time from 1µs to 30 days (not a number of ticks), or 0 to learn it", o.TimeScale)
	}
	if o.Settle < 0 {
		bad("Settle is %v, want more than 0, or 0 for the default", o.Settle)
	}
	return errors.Join(errs...)
}

func (o *HuntOptions) model() *adversary.Model {
	return &adversary.Model{
		ReliableLinks: o.ReliableLinks,
		FIFOLinks:     o.FIFOLinks,
		NoDuplicates:  o.NoDuplicates,
		NoCrashes:     o.NoCrashes,
		NoRestarts:    o.NoRestarts,
		NeverCrash:    o.NeverCrash,
		MaxDown:       o.MaxDown,
		Recovering:    o.Recovering,
		BoundedClocks: o.BoundedClocks,
		TimeScale:     o.TimeScale,
		Probe:         o.pilotProbe,
	}
}

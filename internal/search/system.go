package search

import (
	"context"

	"lightcone/internal/search/slow"
	"lightcone/internal/text/progress"
	"lightcone/sim"
)

// System is a system under test.
type System interface {
	// Run executes a trial. A trial that is invalid for the system passes. An error ends the search, so it means that
	// no trial can run. Run may give up with the context's error.
	Run(ctx context.Context, t Trial) (*Outcome, error)
	// Traits returns what the search may change in a trial. It may depend on the trial's settings.
	Traits(t Trial) Traits
}

// Repeater is a System that compares reruns itself, so that it can name the first event that differs. For any other
// system, the search compares digests and symptoms.
type Repeater interface {
	// Repeat runs a trial again the given number of times. It returns a *rerun.Mismatch if a rerun differs from first.
	Repeat(ctx context.Context, t Trial, first *Outcome, times int) error
}

// Screener is a System whose Run first screens a trial, and describes it only if it has failed.
type Screener interface {
	// Screen makes a cheap run. Its outcome is that of Run if it has no symptom, and otherwise needs only its symptoms.
	Screen(ctx context.Context, t Trial) (*Outcome, error)
	// Describe returns the outcome of Run for a trial that has failed its screen.
	Describe(ctx context.Context, t Trial) (*Outcome, error)
}

// Trial describes one run as data. Trials share their slices, which must not be modified.
type Trial struct {
	Seed     uint64
	Settings Settings // may be nil

	// Edited says that Faults replaces the seed's own faults, and that the fields below it apply. Otherwise the seed and
	// the settings determine the run.
	Edited bool
	Faults sim.Schedule

	Until    sim.Time     // the end of the run; 0 means the system's own
	Branches sim.Schedule // sim.Reseed actions: the points from which random choices are drawn anew

	// Each of these lists the only items that the run may have. Nil means all.
	MessageFaults []sim.MessageName
	Operations    []Operation
	Choices       []Choices

	AllMessageFaultsFrom sim.Time // when the restriction by MessageFaults ends; 0 means never
	MaxEvents            uint64   // a trial that needs more events passes; 0 means no limit

	// Director, if not nil, adds faults as the run goes on. Only the screen of package restage gets such a trial.
	Director Director
}

// A Director is an action that is applied at the start of a run, and may end that run before Trial.Until.
type Director interface {
	sim.Action
	IsOver() bool
}

// Directing returns the fault that starts a director.
func Directing(d Director) sim.Fault { return sim.Schedule{{Action: d}} }

// Settings is what a system varies besides the fields of a Trial, such as the number of nodes.
type Settings interface {
	// Count returns the number of settings.
	Count() int
	// Simpler returns variants of a trial with these settings in which the i-th setting is simpler, the simplest first.
	Simpler(t Trial, i int) []Trial
}

// Traits describes the dimensions of a system, and the cost of its runs. The search can always remove faults.
type Traits struct {
	// Shorten says that the system obeys Trial.Until, for lengths from Shortest to Longest.
	Shorten           bool
	Shortest, Longest sim.Time
	// Timing says how far faults may be moved.
	Timing Timing
	// LastFault is the time by which all faults must have ended, or 0.
	LastFault sim.Time
	// Reseed says that the system obeys Trial.Branches.
	Reseed bool

	// Startup is the cost of starting a run, in events. Runs that cost more are repeated less often.
	Startup uint64

	// The remaining fields may be nil.

	// Resample returns a trial whose faults from a time on are sampled with another seed. Outages that have begun stay.
	Resample func(t Trial, from sim.Time, seed uint64) (Trial, error)
	// Permute returns a trial whose faults hit other, equivalent nodes.
	Permute func(t Trial, r *sim.Rand) Trial
	// Waits reports whether an action waits for a later moment, although it has no repair.
	Waits func(sim.Action) bool
	// Tidy lists functions that return a trial that reads better, such as one with shorter names, or else false.
	Tidy []func(Trial) (Trial, bool)
}

// Timing says how far minimizing may move a system's faults.
type Timing uint8

// The degrees of freedom of faults.
const (
	Fixed Timing = iota // no fault moves
	Rigid               // the faults move only together
	Free
)

// Outcome is the result of a trial.
type Outcome struct {
	// These describe the leading failure. A system whose runs can fail in several ways at once calls SetSymptoms instead.
	Verdict sim.Verdict
	Symptom string // equal for runs that fail in the same way; "" if the run did not fail
	Message string // describes the failure in one line, with its numbers

	symptoms []Symptom
	Aliases  []string // other texts by which an older repro may know the leading failure

	Digest uint64
	Events uint64 // the cost of the run

	Facts    Facts // for comparing runs; may be nil
	Untested bool  // the run did not fail, but its checks were undecided or had nothing to check
	Complete bool  // the run failed, but all its other checks had their chance

	End      sim.Time // when the run ended
	FailedAt sim.Time // when the failure was evident
	CutShort bool     // the failure ended the run

	// What the run consisted of. A system fills in only the dimensions that it has, and only if the run failed.
	Faults        sim.Schedule // as they were injected, with the nodes that they hit
	MessageFaults []MessageFault
	Operations    []Operation
	Choices       []Choices

	Detail any // for the system's adapter
}

// MessageFault is a message that the network lost, corrupted, duplicated or delayed.
type MessageFault struct {
	Name sim.MessageName
	At   sim.Time
}

// Operation identifies an operation that a client started.
type Operation struct {
	Client int
	Number uint64 // its position in the client's workload
	At     sim.Time
}

// Choices is a range of a run's scheduling decisions, which are numbered from 0. A decision outside the ranges of a trial
// takes the scheduler's default. A run may make millions, so a system lists at most a few hundred ranges.
type Choices struct {
	First uint64   `json:"first"`
	Last  uint64   `json:"last"`
	Count int      `json:"-"` // the decisions in the range that differ from the default
	At    sim.Time `json:"-"` // of the first
}

// Run is a trial and its outcome.
type Run struct {
	Trial   Trial
	Outcome *Outcome
}

// Search holds what all steps of a search share.
type Search struct {
	System  System
	Workers int     // the number of concurrent runs; 0 means one per core
	Status  *Status // tracks the runs of Seeds; may be nil

	// Slow lets Seeds abandon a slow run, if the system attaches the slow.Probe of the run's context. It may be nil.
	Slow *slow.Watch
	// Progress counts the runs. It may be nil.
	Progress *progress.Line
	// Notice gets the failing runs of minimizing and measuring, since such a run may have a failure that no seed has shown. The
	// calls do not depend on the number of workers. It may be nil.
	Notice func(Run)
}

// Branched returns the trial with its random choices drawn anew from a time on. The faults do not change.
func (t Trial) Branched(at sim.Time, seed uint64) Trial {
	t.Branches = append(Before(t.Branches, at), sim.At{Time: at, Action: sim.Reseed{Seed: seed}})
	return t
}

// Room returns the event limit for a variant of a run with the given number of events. Without a limit, a variant that
// floods the network could take as long as thousands of runs.
func Room(events uint64) uint64 { return 30*events + 200_000 }

// The random streams of the search's own choices.
const (
	forLuck uint64 = 0x61 + iota
	forOdds
	forStretch
)

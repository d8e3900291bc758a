package sim

import (
	"fmt"
	"strings"
)

// Result is the outcome of a run.
type Result struct {
	Seed       uint64
	Digest     uint64 // a hash of all events in order; identical runs have the same digest on every platform
	Content    uint64 // in strict mode, a hash of the contents of messages, notes and persisted values; otherwise 0
	Events     uint64 // handlers and faults executed
	Records    uint64 // the number of records (see Event.ID)
	Now        Time   // when the run ended
	Verdict    Verdict
	Err        error // an *Error, or nil
	Properties []PropertyResult
	Stats      Stats
}

// Failed reports whether the verdict is a failure: anything but Pass and Unseen.
func (r *Result) Failed() bool { return r.Verdict > Unseen }

// Stats counts the events of a run. Sent + Duplicated always equals Delivered + InFlight + the sum of Dropped.
type Stats struct {
	Sent       uint64 // messages that left a node
	Duplicated uint64 // extra copies that the network made
	Delivered  uint64 // copies handled
	InFlight   uint64 // copies in transit or waiting at their receiver
	Unsent     uint64 // messages that were waiting for a write or a processor when their sender crashed
	Timeouts   uint64 // timers handled
	Writes     uint64 // writes issued
	Crashes    uint64
	Tasks      uint64             // timers started with Env.Work, and jobs that a Processor gave a cost
	Dropped    [Edited + 1]uint64 // copies lost, by Cause
}

// Lost returns the number of copies lost for any cause.
func (s *Stats) Lost() uint64 {
	var n uint64
	for _, d := range s.Dropped {
		n += d
	}
	return n
}

// stats returns the counts so far. InFlight is not counted during the run, but follows from the others.
func (w *World) stats() Stats {
	s := w.totals.stats
	s.InFlight = s.Sent + s.Duplicated - s.Delivered - s.Lost()
	return s
}

// Error describes why a run failed: a handler panicked, a process broke a rule, a property was violated, or a limit was
// reached.
type Error struct {
	Verdict Verdict
	Seed    uint64
	Digest  uint64
	Event   uint64 // the last record before the failure
	Time    Time
	Node    NodeID // the node whose handler was running, or Nobody
	What    string // what happened
	Cause   error  // the property's error, or the panic value if it is an error
	Stack   string // for a panic, the handler's part of the stack trace
	Replay  string // the command that repeats the run, if known
}

func (e *Error) Error() string {
	var b strings.Builder
	fmt.Fprintf(&b, "sim: %s", e.What)
	if e.Node != Nobody {
		fmt.Fprintf(&b, " on %v", e.Node)
	}
	fmt.Fprintf(&b, " at %v (event %d, seed %d, digest %016x)", e.Time, e.Event, e.Seed, e.Digest)
	if e.Replay != "" {
		fmt.Fprintf(&b, "\nreplay: %s", e.Replay)
	}
	return b.String()
}

// Unwrap returns the cause.
func (e *Error) Unwrap() error { return e.Cause }

// Result returns the outcome of the run so far. Eventually properties that have not held yet count as failed.
func (w *World) Result() *Result {
	w.auditAtEnd()
	w.makeLastChecks()
	r := &Result{
		Seed:    w.seed,
		Digest:  w.Digest(),
		Events:  w.totals.handlers,
		Records: w.totals.lastEventID,
		Now:     w.now,
		Stats:   w.stats(),
	}
	if w.cfg.Strict {
		r.Content = w.totals.contentDigest.sum()
	}
	for i := range w.checks.properties {
		p := w.checks.properties[i].result(w)
		r.Properties = append(r.Properties, p)
		r.Verdict = max(r.Verdict, p.Verdict)
	}
	if w.status.err != nil {
		r.Err = w.status.err
		r.Verdict = w.status.err.Verdict
		return r
	}
	if r.Verdict == Liveness || r.Verdict == Undecided {
		r.Err = w.verdictError(r.Verdict, r.Properties)
	}
	return r
}

// verdictError returns the run's error for the verdict Liveness or Undecided. It names the first invariant that has this
// verdict, or else all the liveness properties that have it.
func (w *World) verdictError(verdict Verdict, ps []PropertyResult) error {
	var names []string
	for _, p := range ps {
		if p.Verdict == verdict && p.Mode == Always {
			return w.newError(verdict, fmt.Sprintf("invariant %q undecided: %s", p.Name, p.Detail), Nobody)
		}
		if p.Verdict == verdict {
			names = append(names, fmt.Sprintf("%q (%s)", p.Name, p.Detail))
		}
	}
	what := "liveness property violated: "
	if verdict == Undecided {
		what = "liveness property undecided: "
	}
	return w.newError(verdict, what+strings.Join(names, ", "), Nobody)
}

// newError returns an Error for the current point of the run, with the seed and any command that replays it.
func (w *World) newError(v Verdict, what string, node NodeID) *Error {
	return &Error{
		Verdict: v,
		Seed:    w.seed,
		Digest:  w.Digest(),
		Event:   w.totals.lastEventID,
		Time:    w.now,
		Node:    node,
		What:    what,
		Replay:  w.cfg.Replay,
	}
}

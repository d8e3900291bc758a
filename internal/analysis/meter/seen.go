package meter

import (
	"cmp"
	"math"
	"slices"
	"time"

	"lightcone/protocols/declare"
	"lightcone/protocols/kv"
	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/measure"
)

// Names of the metrics that describe what clients saw. Every operation either succeeded, failed, had an unknown
// outcome, or was in flight at the end.
const (
	AskedName        = "operations"
	OKName           = "operations that succeeded"
	FailedName       = "operations that failed"
	UnknownName      = "operations of unknown outcome"
	UnderWayName     = "operations under way at the end"
	AvailabilityName = "availability"
	EndedName        = "availability, of those that ended"
	ServedName       = "time in which clients were served"
	ErrorRateName    = "error rate"
	StaleName        = declare.StaleReads
	OwnWritesName    = "reads that miss own writes"
)

// Seen summarizes the operations that clients issued from a given time on. A kv.Recorder supplies the history and the
// waits:
//
//	end := w.Now() + 1
//	seen := meter.NewSeen(clients.History(end), clients.Waits(end), w.View(), 0, time.Second)
//	for _, measure := range seen.Measures() {
type Seen struct {
	Latencies // excludes operations that were refused before they timed out, or are still in flight

	history  check.History // the whole run
	waits    []kv.Wait     // by operation
	first    int           // index of the first operation that counts
	from     sim.Time
	end      sim.Time
	nodes    int
	patience time.Duration
	longest  time.Duration // an operation that is still pending after this long counts as unanswered
	backlog  bool          // a backlog has grown throughout the run

	asked, ok, failed, unknown, underWay int // as they stood at the end

	succeeded int // like ok, but including the operations that succeeded after the end
	ended     int // operations whose client has stopped waiting, even if only after the end
	overdue   int // operations that are still pending, and count as unanswered
}

// NewSeen summarizes what clients saw in a finished run. patience is the longest response time at which a client still
// counts as served.
func NewSeen(h check.History, waits []kv.Wait, end sim.View, from sim.Time, patience time.Duration) *Seen {
	return SeenUntil(h, waits, end.Nodes(), measure.Span{From: from, To: end.Now()}, patience)
}

// SeenUntil is like [NewSeen], for a world with the given number of nodes that has run on after the end of the measured
// time. h and waits hold the operations that began before that end, with what became of them. The latencies and the
// availability cover those later outcomes, but the counts and [Seen.Time] stop at the end.
func SeenUntil(h check.History, waits []kv.Wait, nodes int, measured measure.Span, patience time.Duration) *Seen {
	s := &Seen{history: h, waits: waits, from: measured.From, end: measured.To, nodes: nodes, patience: patience, backlog: Backlogged(waits)}
	s.count()
	return s
}

// count counts the operations by outcome.
func (s *Seen) count() {
	s.longest = AnswersTake(s.history, s.waits)
	if s.longest == math.MaxInt64 { // there is no response to compare with
		s.longest = s.patience
	}
	s.longest = min(s.longest, time.Duration(s.end))
	s.first, _ = slices.BinarySearchFunc(s.history, s.from, func(o check.Operation, from sim.Time) int { return cmp.Compare(o.Invoke, from) })
	for i := s.first; i < len(s.history); i++ {
		w, outcome := s.waits[i], s.history[i].Outcome
		s.asked++
		switch {
		case w.UnderWay || w.Until > s.end:
			s.underWay++
		case outcome == check.OK:
			s.ok++
		case outcome == check.Failed:
			s.failed++
		default:
			s.unknown++
		}
		if outcome == check.OK {
			s.succeeded++
		}
		if !w.UnderWay {
			s.ended++
		} else if !s.InFlight(i) {
			s.overdue++
		}
	}
	s.Latencies = s.latencies(func(check.Kind) bool { return true })
}

// InFlight reports whether the operation with the given index in the history is merely in progress, so that the
// availability and the latencies leave it out. Any other pending operation counts as unanswered: it is part of a growing
// backlog, or has waited for longer than responses take (see [AnswersTake]) or for as long as the run lasted.
func (s *Seen) InFlight(i int) bool {
	return s.waits[i].UnderWay && !s.backlog && s.waits[i].Length() < s.longest
}

// The names of the metrics of [Seen.ReadsAndWrites].
const (
	ReadsName  = "read availability"
	WritesName = "write availability"
)

// ReadsAndWrites splits the availability into that of reads and that of writes. It leaves out a kind without operations.
func (s *Seen) ReadsAndWrites() (list []declare.Measure) {
	add := func(name, unit string, writes bool) {
		var due, succeeded float64
		for i := s.first; i < len(s.history); i++ {
			if op := &s.history[i]; op.Op.Kind.Writes() == writes && !s.InFlight(i) {
				due++
				if op.Outcome == check.OK {
					succeeded++
				}
			}
		}
		if due > 0 {
			list = append(list, declare.Share(name, unit, succeeded, due).As(measure.KindShare))
		}
	}
	add(ReadsName, "of reads", false)
	add(WritesName, "of writes", true)
	return list
}

// Measures returns the client-side metrics.
func (s *Seen) Measures() []declare.Measure {
	count := func(name string, n int) declare.Measure { return declare.Count(name, "operations", n) }
	share := func(name string, part, whole float64) declare.Measure {
		return declare.Share(name, "of operations", part, whole).As(measure.KindShare)
	}
	ok, ended := float64(s.succeeded), float64(s.ended)
	due := ended + float64(s.overdue)
	list := []declare.Measure{
		count(AskedName, s.asked), count(OKName, s.ok), count(FailedName, s.failed), count(UnknownName, s.unknown), count(UnderWayName, s.underWay),
		share(AvailabilityName, ok, due),
	}
	if s.overdue > 0 {
		list = append(list, share(EndedName, ok, ended))
	}
	served, all := s.Time()
	list = append(list, declare.Share(ServedName, "of the time", served.Seconds(), all.Seconds()).As(measure.KindTimeShare),
		share(ErrorRateName, due-ok, due))
	return append(list, s.Latencies.measures()...)
}

package outage

import (
	"slices"
	"time"

	"lightcone/sim"
	"lightcone/sim/measure"
)

// Record is what a run shows about its service.
//
// Its methods select clients with a function, which gets the number of a client's node. A nil function selects all clients.
type Record struct {
	Report     *measure.Report // the declared outages and the stalls; nil if availability was not measured
	IsDeclared bool            // the protocol says when it can serve
	Stalls     []Stall         // those among the outages of Report
	Unserved   []Site          // the sites that got nothing at times when Report has no outage
	End        Ending

	// OnlyIdleCuts says that the only faults without effect were partitions that blocked no message. A service does survive the
	// cut of a link that it never uses.
	OnlyIdleCuts bool

	Clients History // the zero value if there are no clients
	watch   *Watch  // nil unless the run can show stalls
}

// Ending is the state of the service at the end of a run.
type Ending struct {
	Symptom Symptom // the zero value if the service works
	Cause   Cause   // also set if only reads or only writes fail

	// Leader is the server that took the leading role last, since a former leader that is cut off may still claim the role.
	// It is sim.Nobody if no server did, if the run has no clients, and in a sweep.
	Leader sim.NodeID
}

// AddStalls finds the stalls in the clients' history, and adds them to the outages of the report. w has watched the run.
func (r *Record) AddStalls(w *Watch) {
	r.watch = w
	r.Stalls = r.Clients.find(w, r.Report, nil)
	w.addTo(r.Report, r.Stalls, r.Clients.patience())
	if !r.IsDeclared {
		w.addTo(r.Report, r.Clients.failovers(w, r.Report), r.Clients.patience())
	}
	w.addTo(r.Report, r.Clients.falseRecoveries(w, r.Report), r.Clients.patience())
}

// EndsInOutage reports whether the last outage of the report lasts until the end of the run.
func (r *Record) EndsInOutage() bool {
	return r.Report != nil && slices.ContainsFunc(r.Report.Outages, func(o measure.Outage) bool { return o.Open })
}

// DownFor returns the time within a span in which some clients had no service. That is the outages of the report, and the
// stalls of just those clients.
func (r *Record) DownFor(includes func(client int) bool, within measure.Span) time.Duration {
	if r.Report == nil {
		return 0
	}
	down := r.Report.DownIn(within)
	for _, s := range r.stallsOf(includes) {
		down += overlap(s.Span, within)
	}
	return down
}

// stallsOf returns the stalls that some clients had while others were served. None overlaps an outage of the report.
func (r *Record) stallsOf(includes func(client int) bool) []Stall {
	if r.watch == nil || includes == nil {
		return nil
	}
	return r.Clients.find(r.watch, r.Report, includes)
}

// overlap returns the time that two spans have in common.
func overlap(a, b measure.Span) time.Duration {
	return max(0, min(a.To, b.To).Sub(max(a.From, b.From)))
}

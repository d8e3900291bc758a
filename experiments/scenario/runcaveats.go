package scenario

import (
	"fmt"
	"slices"
	"time"

	"lightcone/experiments/scenario/internal/notes"
	"lightcone/internal/analysis/caveats"
	"lightcone/internal/text/prose"
	"lightcone/models/fault"
	"lightcone/models/workload"
	"lightcone/protocols/kv"
	"lightcone/sim"
)

// reservations returns the caveats that are specific to this run, as opposed to its scenario.
func (o *Outcome) reservations() []caveats.Note {
	list := slices.Concat(
		o.unanswered(),
		o.caveats,
		o.lastingFault(),
		o.Plan.Scenario.oneSidedMix(),
		o.setupCaveats(),
		o.metricCaveats(),
		notes.Unsent(o.unsent, "clients.trace", "due while the client was down"),
		notes.Unsent(o.unscripted, "clients.requests", "the client was down, or the run had ended"),
		o.clients().Backlog(),
	)
	if o.Plan.window == nil {
		list = append(list, notes.MissedRoles(o.Plan.Faults, o.Plan.hits, o.Result.Now)...)
		list = append(list, o.Plan.skippedFaults(o.Result.Now)...)
		list = append(list, o.Plan.Scenario.faultNotes(o.Plan.endings.Notes(o.Result.Now))...)
	}
	nothingFailed := o.Overall() == sim.Pass || o.Overall() == sim.Undecided
	for i := range list {
		if list[i].Class == caveats.Explanation && nothingFailed {
			list[i].Class = caveats.Doubtful
		}
	}
	return list
}

// unsent returns the number of requests in clients.trace that were due while their client was down, given how many
// operations were issued.
func (p *Plan) unsent(end sim.View, issued int) int {
	s, due := p.Scenario, 0
	if s.Clients.requests == nil || p.edits != nil && p.edits.Operations != nil {
		return 0
	}
	for i, requests := range s.Clients.requests {
		id := sim.NodeID(s.NodeCount() + i)
		if c, up := end.Process(id).(*kv.Client); up {
			due += int(c.Position())
		} else {
			n, _ := workload.Replay{Requests: requests}.From(time.Duration(end.Local(id)))
			due += int(n)
		}
	}
	return max(0, due-issued)
}

// Reservations returns the caveats that apply to every run of the scenario.
func (s *Scenario) Reservations() []string { return caveats.Texts(s.ClassifiedReservations()) }

// ClassifiedReservations is like [Scenario.Reservations], with the class of each note.
func (s *Scenario) ClassifiedReservations() []caveats.Note {
	return slices.Concat(
		s.faultNotes(s.agenda().Notes()),
		caveats.All(caveats.Ordinary, s.Clients.TraceNotes()...),
		caveats.All(caveats.Ordinary, s.askedTooLate()...),
		caveats.All(caveats.Ordinary, s.refused()...),
		s.assumedLatencies(),
		s.addedDrifts(),
		s.exceededLimits(),
	)
}

// exceededLimits returns a warning for each setting that the real system rejects or adjusts.
func (s *Scenario) exceededLimits() (list []caveats.Note) {
	for _, text := range s.expansion.Exceeded {
		list = append(list, caveats.New(caveats.Setup, text).Unless("correct the setting"))
	}
	return list
}

// faultNotes returns the notes about faults that do not do what their author meant, with the names of the hosts.
func (s *Scenario) faultNotes(texts []string) (list []caveats.Note) {
	for _, text := range texts {
		list = append(list, caveats.New(caveats.Untested, prose.ReplaceIDs(prose.NodeID, text, s.Hosts())).
			Unless("correct or remove that fault"))
	}
	return list
}

// assumedLatencies returns a note on the regions with several nodes for which the latency matrix has no time, and a
// warning for each misspelled row.
func (s *Scenario) assumedLatencies() (list []caveats.Note) {
	if s.own == nil {
		return nil
	}
	var regions []string
	nodes := map[string]int{}
	for _, place := range s.Places() {
		nodes[place]++
		if row := s.own.MisnamedRow(place); row != "" && nodes[place] == 1 {
			text := fmt.Sprintf("the row %.40q of network.matrix matches no column, and %s has no row", row, place)
			list = append(list, caveats.New(caveats.Setup, text).More("; correct the label, or its times are ignored"))
		}
		if nodes[place] == 2 && s.own.Assumed(place) {
			regions = append(regions, place)
		}
	}
	if len(regions) == 0 {
		return list
	}
	rtt, _ := s.own.RTT(regions[0], regions[0])
	return append(list, caveats.New(caveats.Untested, "network.matrix has no time within "+prose.Few(regions, 3)).
		More(fmt.Sprintf(", so a round trip of %g ms is assumed", rtt.Seconds()*1000)).
		Unless("add that time to the matrix"))
}

// askedTooLate returns a note on the rows of the request trace that come after the end of the run.
func (s *Scenario) askedTooLate() []string {
	rows := 0
	if s.Clients != nil && s.Duration > 0 {
		rows = s.Clients.late
		for _, r := range slices.Concat(s.Clients.requests...) {
			if sim.Time(r.At) >= sim.Time(s.Duration) {
				rows++
			}
		}
	}
	return fault.LeftOut("clients.trace", rows, sim.Time(s.Duration))
}

// ReservationKinds returns the run's caveats without their run-specific details, so that a sweep or hunt can count how
// many runs had each one.
func (o *Outcome) ReservationKinds() []string { return caveats.Texts(o.ClassifiedKinds()) }

// ClassifiedKinds is like [Outcome.ReservationKinds], with the class of each note.
func (o *Outcome) ClassifiedKinds() (kinds []caveats.Note) {
	for _, r := range o.reservations() {
		if !slices.ContainsFunc(kinds, func(n caveats.Note) bool { return n.Kind == r.Kind }) {
			kinds = append(kinds, r.Generic())
		}
	}
	return kinds
}

// Reservations returns the caveats that qualify the run's verdict. Unlike Notes, it does not include advice.
func (o *Outcome) Reservations() []string { return caveats.Texts(o.allReservations()) }

func (o *Outcome) allReservations() []caveats.Note {
	return slices.Concat(o.reservations(), o.clients().PendingFromWarmUp(), o.Plan.Scenario.ClassifiedReservations())
}

// Notes returns caveats and advice on the verdicts, for example that the situation under test never arose, or that the
// scenario probably does not do what its author meant. Each is a sentence without a final period. Most runs have none.
func (o *Outcome) Notes() []string { return caveats.Texts(o.ClassifiedNotes()) }

// ClassifiedNotes is like [Outcome.Notes], with the class of each note.
func (o *Outcome) ClassifiedNotes() []caveats.Note {
	all := slices.Concat(
		o.allReservations(),
		caveats.All(caveats.Advice, o.Account.Unrepeatable, o.Account.Assumed, o.Account.BusyLoop),
		notes.Exemptions(o.Result, o.Plan.Instance.AtRest),
	)
	return slices.DeleteFunc(all, func(n caveats.Note) bool { return n.Text == "" })
}

package causes

import (
	"fmt"

	"lightcone/internal/analysis/runlog"
	"lightcone/internal/input/document"
	"lightcone/internal/web/engine/internal/overview"
	"lightcone/sim"
)

// candidate is the role of a server that asks for votes.
const candidate = "candidate"

// elections follows the needless elections: those after the first leader and before the first fault. Only the network and the clocks
// can have caused them.
type elections struct {
	needless []election
	ballots  map[string]bool // the status texts of the candidates, such as "term 2"

	isElecting bool // since the last needless election began, no server has taken the lead
	electing   sim.Time
	spent      sim.Time // in the needless elections that have ended
}

type election struct {
	at                sim.Time
	candidate, leader sim.NodeID
}

func (w *Watch) followElections(e *sim.Event, change runlog.Change) {
	isNewBallot := e.Role == candidate && !w.ballots[e.Text]
	if isNewBallot {
		if w.ballots == nil {
			w.ballots = map[string]bool{}
		}
		w.ballots[e.Text] = true
	}
	leader := change.Predecessor
	// A protocol without candidates shows an election only by its winner.
	begins := isNewBallot || change.TakesLead && w.ballots == nil && e.Node != leader
	if begins && leader != sim.Nobody && !w.isPlaced && e.Time < w.log.FirstFault() {
		w.needless = append(w.needless, election{e.Time, e.Node, leader})
		if !w.isElecting {
			w.electing = e.Time
		}
		w.isElecting = true
	}
	if change.TakesLead && w.isElecting {
		w.isElecting = false
		w.spent += min(e.Time, w.log.FirstFault()) - w.electing
	}
}

// electionNoun returns the word for a change of the leader.
func (w *Watch) electionNoun() string {
	if w.leadingRole == "primary" {
		return "failover"
	}
	return "election"
}

// OfElections returns a sentence on the needless elections of a run, or "" if there were none.
func (w *Watch) OfElections() string {
	if len(w.needless) == 0 {
		return ""
	}
	when := ", and nobody crashed"
	if w.log.FirstFault() != sim.Never {
		when = " before the first fault"
	}
	noun := w.electionNoun()
	if noun == "election" { // the first leader was elected too
		noun = "more election"
	}
	return fmt.Sprintf("%s%s: a %s that was not heard from in time was taken for dead.", document.Counting(len(w.needless), noun), when, w.leadingRole)
}

// CostOfElections returns a clause on what the needless elections cost. gst is the time from which the network is timely, or 0.
func (w *Watch) CostOfElections(end, gst sim.Time) string {
	spent := w.spent
	if w.isElecting {
		spent += min(end, w.log.FirstFault()) - w.electing
	}
	clause := "progress suffers"
	if spent > 0 {
		clause += fmt.Sprintf(": the %ss took %s", w.electionNoun(), overview.Roughly(spent))
	}
	if last := w.needless[len(w.needless)-1].at; last < gst && gst < min(end, w.log.FirstFault()) {
		clause += ", and none began after GST"
	}
	return clause
}

// OfSteadyLeader returns a sentence if the first leader of a run without faults stays, and otherwise "".
func (w *Watch) OfSteadyLeader() string {
	takeovers := w.log.Takeovers()
	if len(takeovers) != 1 || len(w.needless) > 0 || w.log.FirstFault() != sim.Never {
		return ""
	}
	first := takeovers[0]
	if wasElected := first.At > 0; !wasElected || w.log.Role(first.Node) != w.leadingRole {
		return ""
	}
	return fmt.Sprintf("No needless %s: the first %s keeps its role.", w.electionNoun(), w.leadingRole)
}

// FirstElection returns the start of the first needless election, with a clause about it.
func (w *Watch) FirstElection() (at sim.Time, clause string, ok bool) {
	if len(w.needless) == 0 {
		return 0, "", false
	}
	first := w.needless[0]
	clause = fmt.Sprintf("%v set out to replace the %s %v, which was still running", first.candidate, w.leadingRole, first.leader)
	return first.at, clause, true
}

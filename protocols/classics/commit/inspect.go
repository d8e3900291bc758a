package commit

import (
	"fmt"

	"lightcone/protocols/classics/kit"
	"lightcone/sim"
	"lightcone/sim/brief"
)

// History is what a site remembers in order to explain its decision. The protocols never act on it.
type History struct {
	_           sim.InspectOnly
	self        sim.NodeID
	sites       int
	coordinator sim.NodeID
	tookOver    bool       // the site has replaced the first coordinator
	vote        Message    // empty until the site has voted
	yes, no     kit.Voters // on the first coordinator: the votes received
	restarted   bool
	overdue     bool // a timeout passed while the site was uncertain

	// The last change of state. The message is nil for a timeout or a restart.
	before  State
	from    sim.NodeID
	message sim.Message
	changed bool // a handler other than Init made the change
}

// Start begins the history of an incarnation. Call it before Site.Recover.
func (h *History) Start(env *sim.Env) {
	*h = History{self: env.ID(), sites: env.Nodes(), restarted: env.Incarnation() > 0, before: logState(env)}
	if _, ok := env.Recall(string(Uncertain)); ok {
		h.vote = Yes
	}
}

// Follow records which site acts as the coordinator.
func (h *History) Follow(coordinator sim.NodeID) {
	h.coordinator, h.tookOver = coordinator, h.tookOver || coordinator == h.self
}

// Record notes what a handler did to a site that was in the state before. Defer it at the start of the handler. The
// message is nil for a timeout.
func (h *History) Record(s *Site, before State, from sim.NodeID, m sim.Message) {
	switch {
	case m == Yes:
		h.yes = h.yes.With(from)
	case m == No:
		h.no = h.no.With(from)
	case m == VoteReq && s.State == Uncertain:
		h.vote = Yes
	case m == VoteReq && s.State == Aborted && h.vote == "":
		h.vote = No
	case m == nil && before == Uncertain:
		h.overdue = true
	}
	if s.State != before {
		h.before, h.from, h.message, h.changed = before, from, m, true
	}
}

// Explain shows the coordinator and the votes, and says why the site decided or why it cannot.
func (h *History) Explain(s State) sim.State {
	fields := brief.Fields("coordinator", h.coordinator)
	switch {
	case h.self != Coordinator:
		fields = append(fields, brief.Fields("vote", brief.OrNone(h.vote))...)
	case h.restarted:
		fields = append(fields, brief.Fields("votes", "lost in crash")...)
	default:
		fields = append(fields, brief.Fields("yes votes", brief.List(brief.Nodes(h.yes)), "no votes", brief.List(brief.Nodes(h.no)))...)
		if silent := h.silent(); silent != nil {
			fields = append(fields, brief.Fields("missing", brief.List(silent))...)
		}
	}
	state := sim.State{Fields: fields}
	switch {
	case s.Decided():
		state.Summary = h.reason(s)
	case s == Committable:
		state.Summary = "learned that every site voted yes, and precommitted"
	case s == Uncertain && (h.overdue || h.restarted):
		state.Summary = "voted yes and cannot commit or abort alone: blocked, because no decision has arrived from the coordinator or any other site"
	case s == Uncertain && h.self != Coordinator:
		state.Summary = "voted yes and must wait for the coordinator's decision"
	}
	return state
}

// silent returns the participants whose votes have not arrived.
func (h *History) silent() []sim.NodeID {
	return brief.Nodes((kit.Voters(1)<<h.sites - 1) &^ (h.yes | h.no).With(Coordinator))
}

// reason explains a decision.
func (h *History) reason(s State) string {
	did := string(s)
	switch m := h.message; {
	case !h.changed && h.before.Decided():
		return "restarted and found in the log that the transaction " + did
	case !h.changed && h.before == Working && h.self == Coordinator:
		return "restarted with no decision in the log, and so aborted"
	case !h.changed && h.before == Working:
		return "restarted with no yes vote in the log, and so aborted"
	case !h.changed:
		return "restarted undecided and aborted alone"
	case m == Yes:
		return "decided to commit because every participant voted yes"
	case m == No:
		return fmt.Sprintf("decided to abort because %v voted no", h.from)
	case m == VoteReq:
		return "voted no and aborted"
	case (m == Commit || m == Abort) && h.from == h.coordinator:
		return fmt.Sprintf("%s on the decision of the coordinator %v", did, h.from)
	case m == Commit, m == Abort:
		return fmt.Sprintf("%s after learning the decision from %v", did, h.from)
	case m != nil && h.before == Working:
		return fmt.Sprintf("aborted without voting, because %v was already asking for the outcome", h.from)
	case m == DecisionReq:
		return "aborted because every site had restarted undecided"
	case h.tookOver && s == Committed:
		return "took over as coordinator and committed, because a site had precommitted"
	case h.tookOver:
		return "took over as coordinator and aborted, because it found no site that had precommitted"
	case m != nil:
		return "decided to commit because every participant voted yes and acknowledged the precommit"
	case h.before == Committable:
		return "committed after a timeout, knowing that every site had voted yes"
	case h.self == Coordinator && s == Committed:
		return "decided to commit although votes were missing at the timeout"
	case h.self == Coordinator && h.silent() != nil:
		return "decided to abort because no vote arrived in time from " + brief.Names(h.silent())
	case h.self == Coordinator:
		return "decided to abort because a vote arrived too late"
	case h.before == Working:
		return "aborted because no vote request arrived in time"
	}
	return "voted yes but aborted alone when the decision was late"
}

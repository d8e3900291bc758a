package primarybackup

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"lightcone/internal/text/prose"
	"lightcone/sim"
	"lightcone/sim/brief"
)

// history is what a replica remembers for Inspect since it last became a candidate.
type history struct {
	_         sim.InspectOnly
	began     Number     // the view for which it became a candidate
	replaced  sim.NodeID // the primary that it knew before
	led       Number     // the view in which it stepped down as primary, or 0
	discarded int        // log entries that conflicted with a primary's
}

// Inspect shows the replica's log, its first keys, and its primary or, if it leads, its backups.
func (p *Replica) Inspect() sim.State {
	fields := brief.Fields("primary", p.view.Primary)
	if p.role != Backup {
		fields = brief.Fields("backups", brief.List(p.view.Backups))
	}
	if p.store != nil {
		const maxKeys = 3
		fields = append(fields, p.store.Fields(maxKeys)...)
	}
	entry := func(i uint64) sim.LogEntry {
		e := p.log.entry(i)
		return sim.LogEntry{Term: uint64(e.View), Text: e.Command.Brief()}
	}
	log := &sim.Log{
		First:    p.log.base.Index + 1,
		Last:     p.log.last(),
		Commit:   min(p.commit, p.log.last()),
		Entry:    entry,
		TermName: "view",
	}
	return sim.State{Fields: fields, Log: log, Summary: p.summary()}
}

// summary explains the replica's state in a clause, for Inspect. It returns "" if there is nothing to tell, as for a
// first primary with all of its backups.
func (p *Replica) summary() string {
	switch {
	case p.role == Backup:
		return p.backupSummary()
	case p.role == Candidate:
		return ""
	case p.draining.active: // during a switchover
		return fmt.Sprintf("refuses writes while it hands over to %v", p.draining.successor)
	case p.lacksBackups():
		return fmt.Sprintf("refuses writes as primary of view %d, because too few backups are left", p.view.Number)
	case !p.serving && p.granted: // it has had a lease
		return fmt.Sprintf("cannot serve as primary of view %d, because its lease expired", p.view.Number)
	case !p.serving:
		return fmt.Sprintf("cannot serve as primary of view %d until it gets a lease", p.view.Number)
	}
	// target is the set of backups that the primary wants, or nil if it wants no change.
	isKept := func(id sim.NodeID) bool { return p.target == nil || slices.Contains(p.target, id) }
	silent := slices.DeleteFunc(slices.Clone(p.view.Backups), isKept) // the backups that the primary wants to drop
	if p.history.began <= firstViewNumber {                           // the view in which it began to lead
		return p.firstPrimarySummary(silent)
	}
	return p.successorSummary(silent)
}

// firstPrimarySummary says that the primary of the first view has lost some or all of its backups, or returns "". silent
// lists the backups that it wants to drop, usually because it no longer hears from them.
func (p *Replica) firstPrimarySummary(silent []sim.NodeID) string {
	replicas := p.cfg.Servers - p.cfg.firstReplica()
	switch {
	case len(silent) > 0:
		return fmt.Sprintf("still acts as primary of view %d, although it no longer hears from %s", p.view.Number, brief.Names(silent))
	case len(p.view.Backups) == 0 && replicas > 1:
		return fmt.Sprintf("still serves as primary of view %d, and acknowledges writes alone because it stopped hearing from its backups", p.view.Number)
	}
	return ""
}

// successorSummary says how a later primary got its role, and whether it has lost backups. silent lists the backups that
// it wants to drop, usually because it no longer hears from them.
func (p *Replica) successorSummary(silent []sim.NodeID) string {
	h := &p.history // began is the view in which it took over, and replaced is the primary that it knew before
	var text string
	switch {
	case p.cfg.Failover != Naive:
		text = fmt.Sprintf("was appointed by the view service in view %d", h.began)
	case h.replaced == p.id:
		text = fmt.Sprintf("promoted itself in view %d because it heard from no other primary", h.began)
	default:
		text = fmt.Sprintf("promoted itself in view %d because %v's heartbeats stopped arriving", h.began, h.replaced)
	}
	if len(p.view.Backups) == 0 {
		text += ", and acknowledges writes alone"
	} else if len(silent) > 0 {
		text += ", and no longer hears from " + brief.Names(silent)
	}
	return text
}

// backupSummary says whether a backup has stepped down as primary or discarded entries, or returns "".
func (p *Replica) backupSummary() string {
	var clauses []string
	ledView := p.history.led // 0 if the replica has not stepped down as primary
	knowsSuccessor := p.view.Primary != p.id
	if ledView != 0 && knowsSuccessor {
		clauses = append(clauses, fmt.Sprintf("stepped down as primary of view %d to follow %v", ledView, p.view.Primary))
	} else if ledView != 0 {
		clauses = append(clauses, fmt.Sprintf("stepped down as primary of view %d", ledView))
	}
	if n := p.history.discarded; n > 0 {
		clauses = append(clauses, fmt.Sprintf("discarded %s that conflicted with a primary's log", brief.Count(n, "command")))
	}
	return strings.Join(clauses, ", and ")
}

// replacing is what the view service remembers for Inspect about the last replacement of a primary.
type replacing struct {
	_       sim.InspectOnly
	primary sim.NodeID
	because string // empty if there was none
}

// startViewChangeBecause is startViewChange with a reason for Inspect.
func (s *Service) startViewChangeBecause(env *sim.Env, because string) {
	s.replacing = replacing{primary: s.view.Primary, because: because}
	s.startViewChange(env)
}

// Inspect shows the number of the next view, and the servers that have sealed the old one. Its summary says how far the
// latest replacement of a primary has come, and what caused it.
func (s *Service) Inspect() sim.State {
	c, r := &s.change, &s.replacing
	state := sim.State{Fields: brief.Fields("next view", brief.OrNone(max(c.number, s.next.Number)))}
	if c.number != 0 {
		var sealed []sim.NodeID
		for _, a := range c.answers {
			sealed = append(sealed, a.from)
		}
		state.Fields = append(state.Fields, brief.Fields("sealed", brief.List(sealed))...)
	}
	switch {
	case r.because == "": // no primary has been replaced
	case c.ready && s.next.Number == 0: // the new primary is ready, but its view is not being written yet
		state.Summary = fmt.Sprintf("cannot make %v primary until any lease that %v holds has expired", c.view.Primary, r.primary)
	case c.number != 0: // a view change is in progress
		state.Summary = fmt.Sprintf("began to replace the primary %v because %s", r.primary, r.because)
	case s.view.Primary == r.primary:
		state.Summary = fmt.Sprintf("reappointed %v as primary after %s", r.primary, r.because)
	default:
		state.Summary = fmt.Sprintf("replaced the primary %v because %s, and appointed %v", r.primary, r.because, s.view.Primary)
	}
	return state
}

// Badge implements sim.StatusReporter. It returns the role and the view with which diagrams label the node. A primary
// that lacks only a lease is "unleased", and a backup outside the view is a "spare".
func (p *Replica) Badge() (role, text string) {
	switch {
	case p.role == Primary && !p.serving && !p.refusesWrites():
		return "unleased", viewText(p.view.Number)
	case p.role == Backup && !p.view.has(p.id):
		return "spare", viewText(p.view.Number)
	}
	return p.role.String(), viewText(p.view.Number)
}

var viewText = prose.Tabulated(func(n Number) string { return "view " + strconv.FormatUint(uint64(n), 10) })

// Badge implements sim.StatusReporter. Diagrams label the node with the view in effect.
func (s *Service) Badge() (role, text string) {
	if s.viewText == "" { // the service has not started
		return "views", s.view.String()
	}
	return "views", s.viewText
}

// Badge implements sim.StatusReporter. Diagrams label the leading witness like a single view service.
func (w *witness) Badge() (role, text string) {
	if w.service != nil {
		return w.service.Badge()
	}
	return "", "witness"
}

// Inspect shows the view service if this witness leads, and otherwise its copy of the view.
func (w *witness) Inspect() sim.State {
	if w.service != nil {
		return w.service.Inspect()
	}
	return sim.State{Fields: brief.Fields("ballot", w.disk.Promised, "view", w.view().Number), Summary: "kept a copy of the view"}
}

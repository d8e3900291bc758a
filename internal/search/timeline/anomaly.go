package timeline

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"

	"lightcone/internal/text/prose"
	"lightcone/sim"
	"lightcone/sim/trace"
)

// The notes of a txn.Log satisfy these interfaces. This package may not import that one.
type (
	// Implemented by sim/check/txn.txnName, which every note embeds.
	txnNote interface{ Transaction() string }

	// Implemented by sim/check/txn.accessed.
	accessNote interface {
		Subject() (words string, isWrite bool)
	}

	// Implemented by sim/check/txn.ended.
	endNote interface{ EndsTransaction() }
)

// The weights of the reasons to show a step of an anomaly.
const (
	cited      = 300 // the failure names its read or write, or it has served that read
	ownWork    = 100 // it works for a transaction of the anomaly; multiplied by its relevance and its rarity
	othersWork = 50  // the failure depends on it all the same; multiplied by the square of its relevance, and by its rarity
	decision   = 60  // a client of the anomaly reacts to a response; divided by the square of the number of similar steps
	storing    = 50  // it stores a write that the failure names

	// A slice misses a step that should have refused a request, so all work for the anomaly is somewhat relevant.
	leastRelevance = 0.4
)

// markAnomaly marks the end of each transaction that the failure names, or its beginning if it has no end. It reports whether
// there is such a transaction.
func (r *Run) markAnomaly(all []*handler) bool {
	marks := map[string]*handler{}    // by transaction
	latest := map[sim.NodeID]string{} // each client's transaction
	for _, h := range all {
		h.isOfAnomaly = marks[latest[h.Node]] != nil
		for i, s := range h.effects {
			note := r.Watcher.txnNotes[s.ID]
			if note == nil || s.Kind != sim.Note {
				continue
			}
			name := note.Transaction()
			latest[h.Node] = name
			if !mentions(r.Failure, name) {
				continue
			}
			h.isOfAnomaly = true
			h.effects[i].isCited = r.findCitation(h, note)
			if _, isEnd := note.(endNote); isEnd || marks[name] == nil {
				marks[name] = h
			}
		}
		if latest[h.Node] != "" && !h.isFromBelow { // a replica may be a client too
			h.txn = latest[h.Node]
		} else if h.hasRequest(func(request *handler) bool { return request.cause != nil && request.cause.isOfAnomaly }) {
			h.isOfAnomaly = true
		}
	}
	for _, h := range marks { //det:ok it only sets a flag
		h.marked = true
	}
	if len(marks) == 0 { // some other property has failed, which may well read the variables of a client
		for _, h := range all {
			h.txn = ""
		}
	}
	return len(marks) > 0
}

// findCitation reports whether one clause of the failure has both the transaction and the subject of a read or a write. If so, it
// flags the handler.
func (r *Run) findCitation(h *handler, note txnNote) bool {
	access, isAccess := note.(accessNote)
	if !isAccess {
		return false
	}
	subject, isWrite := access.Subject()
	for clause := range strings.SplitSeq(r.Failure, "; ") {
		if mentions(clause, note.Transaction()) && mentions(clause, subject) {
			h.isCitedWrite = h.isCitedWrite || isWrite
			h.isCitedRead = h.isCitedRead || !isWrite
			return true
		}
	}
	return false
}

// followAnomaly starts a slice at the steps of an anomaly. A wrong read or a timeout says more than a routine commit.
func (s *slicer) followAnomaly(all []*handler) {
	for _, h := range all {
		switch {
		case h.isCitedRead, h.marked && h.Kind == sim.Timeout:
			s.add(goal{handler: h}, 1)
		case h.isCitedWrite, h.marked:
			s.add(goal{handler: h}, leastRelevance)
		}
	}
}

// mentions reports whether a text has a name, and not just a longer one that begins alike.
func mentions(text, name string) bool {
	return strings.Contains(text, name) && regexp.MustCompile(`\b`+regexp.QuoteMeta(name)+`(\W|$)`).MatchString(text)
}

// hasRequest reports whether a test holds of a server's step, or of a step that has proposed one of its commands.
func (h *handler) hasRequest(holds func(*handler) bool) bool {
	return holds(h) || slices.ContainsFunc(h.effects, func(s step) bool { return s.proposer != nil && holds(s.proposer) })
}

// weighAnomaly sets the weights, once the steps of an anomaly are marked and the others have their share.
func (r *Run) weighAnomaly(all []*handler) {
	similar := map[string]float64{}
	for _, h := range all {
		if h.originals == nil {
			similar[r.exchangeOf(h)]++
		}
	}
	for _, h := range all {
		work := othersWork * h.share.relevance * h.share.relevance
		if h.isOfAnomaly {
			work = ownWork * max(h.share.relevance, leastRelevance)
		}
		count := max(similar[r.exchangeOf(h)], 1)
		switch {
		case h.marked:
			h.weight = conflicting
		case h.isCitedRead, h.isCitedWrite:
			h.weight = cited
		case h.Kind == sim.Init && h.Time == 0:
		case h.txn != "" && !h.isOfAnomaly && h.Kind != sim.Timeout: // the servers' steps show what other clients do
		case slices.ContainsFunc(h.effects, step.isProposal): // the step that applies the command shows it too
		case h.txn == "" && h.share.paths != nil: // the state of the servers decides what a read returns, however routine it is
			h.weight = work
		case h.txn == "" && h.changes != nil:
			h.weight = work / math.Sqrt(count)
		case h.isFromBelow:
			h.weight = work / count
		case h.txn != "" && h.Kind == sim.Deliver && h.sends != nil:
			h.weight = decision / count / count
		default: // it only passes a request on, or repeats it
			h.weight = work / count / 2
		}
		h.pattern = r.exchangeOf(h)
	}
	weighCausesOfAnomaly(all)
}

// weighCausesOfAnomaly adds to the weight of the steps that explain a read or an outcome, however routine they are.
func weighCausesOfAnomaly(all []*handler) {
	lastHeard := map[sim.NodeID]*handler{}
	isWrite := map[trace.Value]bool{} // by the content of a request, which a retry keeps
	raise := func(h *handler, weight float64) {
		if h != nil {
			h.weight = max(h.weight, weight)
		}
	}
	for _, h := range all {
		switch {
		case h.isCitedRead:
			raise(h.cause, ownWork)
		case h.marked && h.Kind == sim.Timeout: // the client has given up, and its last response may be why
			raise(lastHeard[h.Node], ownWork)
		case h.originals != nil:
			h.weight = 0
		case h.isFromBelow && h.cause != nil && h.cause.Node != h.Node: // the command has outlived its leader
			raise(h.cause, h.weight*fading)
		}
		isServerChange := h.txn == "" && h.changes != nil && h.originals == nil
		if isServerChange && h.hasRequest(func(request *handler) bool { return isWrite[request.Value] }) {
			raise(h, storing)
		}
		for _, e := range h.sends {
			isWrite[e.Value] = isWrite[e.Value] || h.isCitedWrite
		}
		if h.Kind == sim.Deliver {
			lastHeard[h.Node] = h
		}
	}
}

// exchangeOf returns the types of what a handler gets and sends. A client's variables would make almost every step unique.
func (r *Run) exchangeOf(h *handler) string {
	if h.txn == "" {
		return h.pattern
	}
	return fmt.Sprint(r.typeOf(h.Event), distinct(prose.Strings(h.sends, r.typeOf)))
}

// clientText is stepText for a client that records transactions. Its notes and its requests say more than its variables.
func (r *Run) clientText(h *handler) string {
	const maxRequests = 3
	parts := h.said()
	describe := r.content
	if parts != nil && !h.marked { // the requests would only repeat the reads and writes
		describe = r.typeOf
	}
	if h.sends != nil {
		parts = append(parts, "sends "+prose.First(distinct(prose.Strings(h.sends, describe)), maxRequests))
	}
	return r.rename(strings.TrimSuffix(r.opening(h)+": "+strings.Join(parts, "; "), ": "))
}

package timeline

import (
	"math"
	"slices"
	"strings"
	"unicode"

	"lightcone/internal/search"
	"lightcone/sim"
	"lightcone/sim/trace"
)

// The weights of the reasons to show a handler. They add up.
const (
	failing     = 1000 // the failure shows at this handler, or its message gives the handler's time
	conflicting = 16   // it seems to be the other half of the violation
	leadingUp   = 12   // it has sent the message of such a handler; halves with each further hop
	needed      = 10   // minimizing has left the fault of its message, and few others
	unusual     = 8    // its rarest outcome, divided by how often that occurs
	disturbed   = 5    // its message was delayed or duplicated, or a crash has ended it
	undoing     = 5    // it takes back what usually only grows, such as a log
	mentioned   = 4    // its words are in the failure's message
	announced   = 3    // it makes a note or takes a new role
	recent      = 4    // it is the last change of a node that the failure involves; less for the earlier ones
	ordinary    = 1    // it changes its node's state
)

// weigh sets the weight of each handler. counts has the number of handlers with each outcome.
func (r *Run) weigh(all []*handler, counts map[string]int) {
	if all == nil {
		return
	}
	const fewFaults = 10
	isDisturbed := r.disturbedMessages()
	involved := r.involved()
	later := map[sim.NodeID]float64{} // the node's changes after the handler
	seen := map[string]bool{}
	for _, h := range slices.Backward(all) {
		isDelivery := h.Kind == sim.Deliver
		switch {
		case h.Kind == sim.Init && h.Time == 0:
		case h.Kind == sim.Init: // it resets every variable, which is not unusual
			h.weight = ordinary + undoing
		case h.changesState():
			h.weight = h.ownWeight(counts)
			later[h.Node]++
			if slices.Contains(involved, h.Node) { // a liveness failure involves none, since its cause is long past
				h.weight += recent / math.Sqrt(later[h.Node])
			}
		case isDelivery && r.Last == 0 && !seen[h.pattern]: // without progress, a message that has no effect is suspect
			h.weight = recent
		}
		if (h.interrupted || isDelivery && isDisturbed[h.Name()]) && (h.changesState() || h.sends != nil) {
			h.weight += disturbed
		}
		if isDelivery && h.changesState() && len(r.MessageFaults) <= fewFaults && slices.Contains(r.MessageFaults, h.Name()) {
			h.weight += needed
		}
		if h.concurrent {
			h.weight /= 2
		}
		seen[h.pattern] = true
	}
	for _, h := range slices.Backward(all) { // a wrong reply often changes nothing at its sender
		if h.cause != nil {
			h.cause.weight = max(h.cause.weight, h.weight/2)
		}
	}
	if r.Last == 0 { // the message of a liveness failure describes only the last state
		return
	}
	r.weighMentions(all)
	last := all[len(all)-1]
	last.stress(failing)
	if other := counterpart(all, last); other != nil {
		other.stress(conflicting)
	}
}

func (h *handler) ownWeight(counts map[string]int) float64 {
	rarity := 0.0
	for _, name := range h.outcomes() {
		rarity = max(rarity, 1/float64(counts[name]))
	}
	weight := ordinary + float64(unusual*rarity)
	if slices.ContainsFunc(h.effects, func(s step) bool { return s.detail == essential }) {
		weight += announced
	}
	isRareUndo := func(c change) bool {
		growth := change{after: variable{field: c.field(), text: "more"}}
		return c.undoes() && c.before.key == "" && 3*counts[c.outcome()] <= counts[growth.outcome()]
	}
	if slices.ContainsFunc(h.changes, isRareUndo) {
		weight += undoing
	}
	return weight
}

// stress adds to the weight of a handler, and of the chain of messages that has led to it.
func (h *handler) stress(weight float64) {
	h.weight += weight
	share := float64(leadingUp)
	for cause := h.cause; cause != nil && share >= ordinary; cause = cause.cause {
		cause.weight += share
		share /= 2
	}
}

func (r *Run) disturbedMessages() map[sim.MessageName]bool {
	names := map[sim.MessageName]bool{}
	for _, name := range r.MessageFaults {
		names[name] = true
	}
	for _, e := range r.events(func(e *trace.Event) bool { return e.Kind == sim.Held }) {
		names[e.Name()] = true
	}
	return names
}

// counterpart returns the latest handler of another node that is most like the last one, as the election of the other leader
// is. It returns nil if none has half of its outcomes.
func counterpart(all []*handler, last *handler) (best *handler) {
	own := last.outcomes()
	most := max((len(own)+1)/2, 1)
	for _, h := range all {
		shared := slices.DeleteFunc(h.outcomes(), func(name string) bool { return !slices.Contains(own, name) })
		if h.Node != last.Node && len(shared) >= most {
			best = h
			most = len(shared)
		}
	}
	return best
}

// weighMentions adds to the weight of the handlers that the failure's message refers to, by their time or by their words. A
// property that remembers a commit names it, however long ago and however routine it was.
func (r *Run) weighMentions(all []*handler) {
	failure := wordsOf(r.Failure)
	shared := make([][]string, len(all))
	users := map[string]float64{}
	for i, h := range all {
		if !h.changesState() {
			continue
		}
		atNamedTime := slices.Contains(failure, search.Briefly(h.Time).String()) || slices.Contains(failure, h.Time.String())
		if atNamedTime && h.Time > 0 && slices.Contains(failure, h.Node.String()) {
			h.stress(failing)
		}
		shared[i] = slices.DeleteFunc(h.words(), func(word string) bool { return !slices.Contains(failure, word) })
		for _, word := range shared[i] {
			users[word]++
		}
	}
	var best *handler
	bestScore := 0.0
	for i, h := range all[:len(all)-1] {
		score := 0.0
		for _, word := range shared[i] {
			score += 1 / users[word]
		}
		h.weight += float64(mentioned * min(score, 1))
		if score > bestScore && len(shared[i]) > 1 {
			best = h
			bestScore = score
		}
	}
	if best != nil {
		best.stress(conflicting)
	}
}

// words returns the words in a handler's notes, badge and new values.
func (h *handler) words() []string {
	var texts []string
	for _, s := range h.effects {
		if s.detail != write {
			texts = append(texts, s.Role, s.Text, s.Value.Text)
		}
	}
	for _, c := range h.changes {
		texts = append(texts, c.after.field, c.after.text)
	}
	return wordsOf(strings.Join(texts, " "))
}

// wordsOf returns the numbers of a text and the stems of its words, so that "committed" matches "commits".
func wordsOf(text string) (words []string) {
	const shortest, stem = 4, 5
	isSeparator := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) && r != '.' }
	text = strings.ReplaceAll(strings.ToLower(text), "..", " ")
	for _, word := range strings.FieldsFunc(text, isSeparator) {
		word = strings.Trim(word, ".")
		if strings.ContainsFunc(word, unicode.IsDigit) {
			words = append(words, word)
		} else if len(word) >= shortest {
			words = append(words, word[:min(len(word), stem)])
		}
	}
	return distinct(words)
}

// choose returns up to some number of handlers, the weightiest first. A handler counts for less once another with its pattern
// has been chosen, so repetition is left out first.
func choose(all []*handler, most int) map[*handler]bool {
	const negligible = 0.5
	chosen := map[*handler]bool{}
	repeats := map[string]float64{}
	for len(chosen) < most {
		var best *handler
		greatest := negligible
		for _, h := range all {
			if weight := h.weight / (1 + repeats[h.pattern]/2); weight >= greatest && !chosen[h] {
				best = h
				greatest = weight
			}
		}
		if best == nil {
			break
		}
		chosen[best] = true
		repeats[best.pattern]++
	}
	return chosen
}

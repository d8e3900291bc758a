// Package faultwords describes injected faults in English, for the narration of a run.
package faultwords

import (
	"fmt"
	"time"

	"lightcone/internal/prose"
	"lightcone/sim"
	"lightcone/sim/spell"
)

// Teller describes events of the kind sim.Custom. The zero value uses the present tense and calls the nodes n0, n1 and so on.
type Teller struct {
	Past  bool
	Names func(sim.NodeID) string // may be nil
}

// Announces reports whether an event's action only says which node a fault has picked. The fault itself follows as another
// event.
func Announces(action sim.Action) bool {
	_, picked := action.(sim.Picked)
	return picked
}

// Clause describes the start or the end of a fault, without a capital or a period. It returns "" for an announcement.
// The arguments are those of the event, and action may be nil.
func (t Teller) Clause(node sim.NodeID, action sim.Action, text string, impairment *sim.Impairment) string {
	if impairment.Ends() {
		return t.repair(node, impairment.Type)
	}
	if Announces(action) {
		return ""
	}
	if subject, symptom := t.lasting(action); subject != "" {
		return subject + t.tense(" begins to ", " began to ") + symptom
	}
	if clause := t.momentary(action); clause != "" {
		return clause
	}
	if text == "SIGKILL" || text == "SIGTERM" {
		return t.name(node) + t.tense(" receives ", " received ") + text
	}
	// A user's own action describes itself.
	return "the fault “" + spell.Shorten(text, 100, "…") + "”" + t.tense(" is injected", " was injected")
}

// lasting returns the subject of a fault that lasts until it is healed, and what the subject does meanwhile.
func (t Teller) lasting(action sim.Action) (subject, symptom string) {
	switch a := action.(type) {
	case sim.OmitSends:
		return t.name(a.Node), "lose " + share(a.P, "its messages") + t.peers(" to ", a.Peers) + limit(a.Max)
	case sim.OmitReceives:
		return t.name(a.Node), "lose " + share(a.P, "its incoming messages") + t.peers(" from ", a.Peers) + limit(a.Max)
	case sim.Slow:
		if a.Factor == 1 && a.Work > 0 {
			return t.name(a.Node), fmt.Sprintf("take %v for each message", a.Work)
		}
		return t.name(a.Node), fmt.Sprintf("run %v times slower", a.Factor)
	case sim.Drift:
		if a.PPM < 0 {
			return t.name(a.Node) + "'s clock", "run " + percent(float64(-a.PPM)/1e6) + " slow"
		}
		return t.name(a.Node) + "'s clock", "run " + percent(float64(a.PPM)/1e6) + " fast"
	case sim.SlowDisk:
		return t.name(a.Node) + "'s disk", fmt.Sprintf("run %v times slower", a.Factor)
	case sim.FullDisk:
		return t.name(a.Node) + "'s disk", "refuse writes because it is full"
	case sim.LoseWrites:
		return t.name(a.Node) + "'s disk", "lose " + share(a.P, "its writes") + limit(a.Max)
	case sim.TearWrites:
		return t.name(a.Node) + "'s disk", "tear " + share(a.P, "its writes") + limit(a.Max)
	case sim.Disturb:
		return "the network", t.disturbance(a)
	case sim.Hold:
		return "the network", "hold back " + t.messages(a.Type, a.From, a.To, a.OneWay) + t.window(a.For)
	case sim.Block:
		return "the network", "drop " + t.messages(a.Type, a.From, a.To, a.OneWay)
	case sim.Lie:
		return t.name(a.Node), "lie in its messages (" + a.How + ")"
	case sim.FailRequests:
		return t.name(a.Node), "return errors for " + share(a.P, "its requests")
	case sim.Failpoints:
		return t.name(a.Node), "hit failpoints (" + a.How + ")"
	}
	return "", ""
}

// momentary describes a fault that needs no repair, or returns "".
func (t Teller) momentary(action sim.Action) string {
	switch a := action.(type) {
	case sim.StepClock:
		return t.name(a.Node) + "'s clock" + t.tense(" jumps", " jumped") + " forward by " + a.By.String()
	case sim.StepWall:
		return t.name(a.Node) + "'s wall clock" + t.tense(" steps", " stepped") + " by " + time.Duration(a.By).String()
	case sim.LoseDisk:
		return t.name(a.Node) + t.tense(" loses", " lost") + " everything on its disk"
	case sim.Backup:
		return t.name(a.Node) + "'s disk" + t.tense(" is", " was") + " backed up"
	case sim.OldDisk:
		return t.name(a.Node) + "'s disk" + t.tense(" is", " was") + " replaced by its last backup"
	case sim.Rot:
		clause := "a record on " + t.name(a.Node) + "'s disk" + t.tense(" is", " was") + " corrupted"
		if a.Undetected {
			clause += " without detection"
		}
		return clause
	case sim.Ask:
		return "an operator" + t.tense(" sends ", " sent ") + t.name(a.Node) + " the command “" + a.Operation + "”" + t.peers(" for ", a.With)
	case sim.Upgrade:
		return t.name(a.Node) + t.tense(" is", " was") + " upgraded to " + a.Version
	}
	return ""
}

func (t Teller) repair(node sim.NodeID, of sim.ImpairmentType) string {
	subject := t.name(node)
	switch of {
	case sim.Omitting:
		return subject + t.tense(" stops", " stopped") + " losing messages"
	case sim.Holding:
		return subject + t.tense(" releases", " released") + " the messages that it held back"
	case sim.Blocking:
		return subject + t.tense(" stops", " stopped") + " dropping messages"
	case sim.Lying:
		return subject + t.tense(" stops", " stopped") + " lying"
	case sim.Drifting:
		subject += "'s clock"
	case sim.DiskFault:
		subject += "'s disk"
	}
	return subject + t.tense(" returns", " returned") + " to normal"
}

// messages describes the messages of one type on a set of links. An empty type means all types.
func (t Teller) messages(messageType string, from, to []sim.NodeID, oneWay bool) string {
	messages := "the messages"
	if messageType != "" {
		messages = "the " + messageType + " messages"
	}
	switch {
	case from == nil && to == nil:
		return messages
	case oneWay:
		return messages + " from " + t.side(from) + " to " + t.side(to)
	case len(from) > 1 || len(to) > 1: // "between n0 and n1 and n2" would be ambiguous
		return messages + " from " + t.side(from) + " to " + t.side(to) + ", and back"
	}
	return messages + " between " + t.side(from) + " and " + t.side(to)
}

// window says how long a hold catches messages, or returns "" if it catches them until it is healed.
func (t Teller) window(d time.Duration) string {
	if d == 0 {
		return ""
	}
	return " (those sent within " + d.String() + ")"
}

func (t Teller) disturbance(a sim.Disturb) string {
	messages := t.messages("", a.From, a.To, a.OneWay)
	switch {
	case a.Delay == 0 && a.Jitter == 0:
		return "lose " + share(a.Loss, messages)
	case a.Loss == 0:
		return "add " + delay(a.Delay, a.Jitter) + " to " + messages
	}
	return "lose " + percent(a.Loss) + " of, and add " + delay(a.Delay, a.Jitter) + " to, " + messages
}

func delay(least, jitter time.Duration) string {
	switch {
	case jitter == 0:
		return "a delay of " + least.String()
	case least == 0:
		return "a delay of up to " + jitter.String()
	}
	return fmt.Sprintf("a delay of %v to %v", least, least+jitter)
}

func (t Teller) tense(present, past string) string {
	if t.Past {
		return past
	}
	return present
}

func (t Teller) name(id sim.NodeID) string {
	switch {
	case id == sim.Nobody:
		return "the network"
	case t.Names != nil:
		return t.Names(id)
	}
	return id.String()
}

// side names one end of a set of links. No nodes means all of them.
func (t Teller) side(ids []sim.NodeID) string {
	if len(ids) == 0 {
		return "any node"
	}
	const most = 6
	var names []string
	for _, id := range ids {
		names = append(names, t.name(id))
	}
	if len(names) > most {
		names = append(names[:most-1], fmt.Sprintf("%d more", len(names)-most+1))
	}
	return prose.And(names)
}

// peers returns a preposition and the names of some nodes, or "" if there are none.
func (t Teller) peers(preposition string, ids []sim.NodeID) string {
	if len(ids) == 0 {
		return ""
	}
	return preposition + t.side(ids)
}

func share(p float64, whole string) string {
	if p >= 1 {
		return whole
	}
	return percent(p) + " of " + whole
}

func percent(p float64) string { return fmt.Sprintf("%.4g %%", 100*p) }

func limit(most int) string {
	if most == 0 {
		return ""
	}
	return fmt.Sprintf(" (at most %d)", most)
}

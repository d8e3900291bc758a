// Package faultwords describes injected faults in English, for the narration of a run. The sentences come from
// sim.ActionKinds.
package faultwords

import (
	"reflect"
	"regexp"
	"strings"
	"time"

	"lightcone/internal/text/spell"
	"lightcone/sim"
)

// Teller describes faults and repairs in clauses, without a capital or a period. The zero value uses the present tense
// and calls the nodes n0, n1 and so on.
type Teller struct {
	Past   bool
	Plural bool                    // Names returns a list of nodes; only with Past
	Names  func(sim.NodeID) string // may be nil
}

// Announces reports whether an event's action only says which node a fault has picked. The fault itself follows as another
// event.
func Announces(action sim.Action) bool {
	_, picked := action.(sim.Picked)
	return picked
}

// Event describes the start or the end of a fault. It returns "" for any other event.
func (t Teller) Event(e *sim.Event) string {
	switch e.Kind {
	case sim.Crashed:
		return t.Action(sim.Crash{Node: e.Node})
	case sim.Recovered:
		return t.Action(sim.Recover{Node: e.Node})
	case sim.Paused:
		return t.Action(sim.Pause{Node: e.Node})
	case sim.Resumed:
		return t.Action(sim.Resume{Node: e.Node})
	case sim.CutMade:
		return t.Action(*e.Cut)
	case sim.CutHealed:
		return t.fill(kindOf(sim.Cut{}).HealWords, sim.Nobody, nil)
	case sim.WallStepped:
		return t.Action(sim.StepWall{Node: e.Node, By: time.Duration(e.Step)})
	case sim.Custom:
		return t.Clause(e.Node, e.Action(), e.Text, e.Impairment)
	}
	return ""
}

// Action describes what an action does.
func (t Teller) Action(a sim.Action) string { return t.Clause(sim.Nobody, a, a.String(), nil) }

// End describes the end of the impairment that an action has started, and of no other. It returns "" if it has no words for that.
func (t Teller) End(a sim.Action) string {
	who, what, ok := strings.Cut(kindOf(a).Words, "{begins|began}")
	if !ok {
		return ""
	}
	subject, _ := sim.Subject(a)
	return t.fill(who+"{ceases|ceased}"+what, subject, a)
}

// Clause describes an event of the kind sim.Custom, whose action may be nil. It returns "" for an announcement.
func (t Teller) Clause(node sim.NodeID, action sim.Action, text string, impairment *sim.Impairment) string {
	switch words := kindOf(action).Words; {
	case impairment.Ends():
		return t.fill(healWords(impairment.Type), node, nil)
	case Announces(action):
		return ""
	case words != "":
		subject, _ := sim.Subject(action)
		return t.fill(words, subject, action)
	case text == "SIGKILL":
		return t.Action(sim.Kill{Node: node})
	case text == "SIGTERM":
		return t.Action(sim.Terminate{Node: node})
	}
	// A user's own action describes itself.
	return "the fault “" + spell.Shorten(text, 100, "…") + "”" + t.tense(" is injected", " was injected")
}

var kinds = sim.ActionKinds()

// kindOf returns the row of an action, or an empty row if it has none.
func kindOf(a sim.Action) sim.ActionKind {
	if kind := sim.KindOf(a); kind != nil {
		return *kind
	}
	return sim.ActionKind{}
}

// healWords returns the words for the end of an impairment. Old traces lack its type.
func healWords(of sim.ImpairmentType) string {
	for _, kind := range kinds {
		if of != "" && kind.Impairs == of && kind.HealWords != "" {
			return kind.HealWords
		}
	}
	return "$Node {returns|returned} to normal"
}

// The parts of sim.ActionKind.Words.
var (
	verb           = regexp.MustCompile(`\{(\w+)\|(\w+)\}`)
	optionalClause = regexp.MustCompile(`\[.*?\]`)
	placeholder    = regexp.MustCompile(`\$\w+`)
)

// fill completes the words of a kind. The action may be nil if they mention only the node.
func (t Teller) fill(words string, node sim.NodeID, a sim.Action) string {
	if t.Plural {
		words = strings.ReplaceAll(words, "|was}", "|were}")
	}
	words = verb.ReplaceAllString(words, t.tense("${1}", "${2}"))
	words = optionalClause.ReplaceAllStringFunc(words, func(clause string) string {
		if goesWithoutSaying(a, placeholder.FindString(clause)[1:]) {
			return ""
		}
		return strings.Trim(clause, "[]")
	})
	// The values come last, since a user's text may look like any of these parts.
	return placeholder.ReplaceAllStringFunc(words, func(name string) string {
		if name == "$Node" {
			return t.name(node)
		}
		return t.phrase(a, name[1:])
	})
}

// goesWithoutSaying reports whether a field of an action is zero or empty, or is a probability of 1.
func goesWithoutSaying(a sim.Action, field string) bool {
	v := reflect.ValueOf(a).FieldByName(field)
	if field == "P" {
		return v.Float() >= 1
	}
	return v.IsZero() || v.Kind() == reflect.Slice && v.Len() == 0
}

func (t Teller) tense(present, past string) string {
	if t.Past {
		return past
	}
	return present
}

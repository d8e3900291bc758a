package faultwords

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"time"

	"lightcone/internal/text/prose"
	"lightcone/internal/text/readable"
	"lightcone/sim"
)

// phrase returns the text for a placeholder in the words of an action's kind.
func (t Teller) phrase(a sim.Action, name string) string {
	fields := reflect.ValueOf(a)
	switch v := fields.FieldByName(name); name {
	case "Peers", "With":
		return t.Nodes(v.Interface().([]sim.NodeID))
	case "P":
		return readable.Percent(v.Float(), 4)
	case "By": // often sampled, so it has nine digits
		return time.Duration(readable.Significant(float64(v.Int()), 4)).String()
	case "PPM":
		if v.Int() < 0 {
			return readable.Percent(float64(-v.Int())/1e6, 4) + " slow"
		}
		return readable.Percent(float64(v.Int())/1e6, 4) + " fast"
	case "Key":
		return strconv.Quote(v.String())
	case "Undetected":
		return "without detection"
	case "Messages":
		return t.messages(fields)
	case "Separates":
		return t.separation(a.(sim.Cut))
	case "RunSlower":
		return slowness(a.(sim.Slow))
	case "Disturb":
		return t.disturbance(a.(sim.Disturb))
	default:
		return fmt.Sprint(v)
	}
}

// messages describes the messages on an action's links, which have its Type if it has one.
func (t Teller) messages(fields reflect.Value) string {
	from := fields.FieldByName("From").Interface().([]sim.NodeID)
	to := fields.FieldByName("To").Interface().([]sim.NodeID)
	messages := "the messages"
	if v := fields.FieldByName("Type"); v.IsValid() && !v.IsZero() {
		messages = "the " + v.String() + " messages"
	}
	switch {
	case from == nil && to == nil:
		return messages
	case fields.FieldByName("OneWay").Bool():
		return messages + " from " + t.Nodes(from) + " to " + t.Nodes(to)
	case len(from) > 1 || len(to) > 1: // "between n0 and n1 and n2" would be ambiguous
		return messages + " from " + t.Nodes(from) + " to " + t.Nodes(to) + ", and back"
	}
	return messages + " between " + t.Nodes(from) + " and " + t.Nodes(to)
}

// separation says what a partition does. It names the smaller side first.
func (t Teller) separation(c sim.Cut) string {
	if c.OneWay {
		return t.tense("blocks", "blocked") + " messages from " + t.Nodes(c.From) + " to " + t.Nodes(c.To)
	}
	few, many := c.From, c.To
	if len(few) > len(many) {
		few, many = many, few
	}
	return t.tense("separates ", "separated ") + t.Nodes(few) + " from " + t.Nodes(many)
}

func slowness(a sim.Slow) string {
	if a.Factor == 1 && a.Work > 0 {
		return fmt.Sprintf("take %v for each message", a.Work)
	}
	return fmt.Sprintf("run %v times slower", a.Factor)
}

func (t Teller) disturbance(a sim.Disturb) string {
	messages := t.messages(reflect.ValueOf(a))
	switch onlyLoses := a.Delay == 0 && a.Jitter == 0; {
	case onlyLoses && a.Loss >= 1:
		return "lose " + messages
	case onlyLoses:
		return "lose " + readable.Percent(a.Loss, 4) + " of " + messages
	case a.Loss == 0:
		return "add " + delay(a.Delay, a.Jitter) + " to " + messages
	}
	return "lose " + readable.Percent(a.Loss, 4) + " of, and add " + delay(a.Delay, a.Jitter) + " to, " + messages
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

func (t Teller) name(id sim.NodeID) string {
	switch {
	case id == sim.Nobody:
		return "the network"
	case t.Names != nil:
		return t.Names(id)
	}
	return id.String()
}

// Nodes lists some nodes in order, as in "n0, n1 and n2". No nodes means all of them.
func (t Teller) Nodes(ids []sim.NodeID) string {
	const limit = 5
	if len(ids) == 0 {
		return "any node"
	}
	var names []string
	for _, id := range slices.Sorted(slices.Values(ids)) {
		names = append(names, t.name(id))
	}
	return prose.Few(names, limit)
}

package page

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"lightcone/experiments/document"
	"lightcone/protocols/declare"
	"lightcone/sim"
	"lightcone/sim/check"
)

// roughly formats a time with four digits, in the unit that the diagram uses.
func roughly(t sim.Time) string {
	switch d := time.Duration(t); {
	case d >= 48*time.Hour:
		return digits(d.Hours()/24) + "d"
	case d >= 2*time.Hour:
		return digits(d.Hours()) + "h"
	case d >= time.Second:
		return digits(d.Seconds()) + "s"
	case d >= time.Millisecond:
		return digits(float64(d)/1e6) + "ms"
	default:
		return d.String()
	}
}

func digits(x float64) string {
	x, _ = strconv.ParseFloat(fmt.Sprintf("%.4g", x), 64)
	return strconv.FormatFloat(x, 'f', -1, 64)
}

// faultClause describes a fault or a repair in the past tense. It returns "" for any other event.
func faultClause(e *sim.Event) string {
	switch e.Kind {
	case sim.Crashed:
		return e.Node.String() + " crashed"
	case sim.Recovered:
		return e.Node.String() + " restarted"
	case sim.Paused:
		return e.Node.String() + " was paused"
	case sim.Resumed:
		return e.Node.String() + " resumed"
	case sim.CutMade:
		if e.Cut.OneWay {
			return fmt.Sprintf("a partition blocked messages from %s to %s", declare.NodeList(e.Cut.From), declare.NodeList(e.Cut.To))
		}
		return fmt.Sprintf("a partition separated %s from %s", declare.NodeList(e.Cut.From), declare.NodeList(e.Cut.To))
	case sim.CutHealed:
		return "the partition healed"
	case sim.WallStepped:
		return fmt.Sprintf("the wall clock of %v jumped by %v", e.Node, time.Duration(e.Step))
	case sim.Custom:
		if !e.Impairment.Ends() {
			return "the fault " + quotedFault(e.Text) + " was injected"
		}
	}
	return ""
}

// quotedFault quotes the text of a custom fault, without the label that is used to heal it.
func quotedFault(text string) string {
	text, _, _ = strings.Cut(text, " as ")
	return "“" + document.Shorten(text, 100) + "”"
}

// operationName names an operation: "write x=A" or "read of x".
func operationName(op check.Op) string {
	switch op.Kind {
	case check.Get:
		return "read of " + document.Shorten(op.Key, shownRunes)
	case check.Put:
		return "write " + document.Shorten(op.Key+"="+op.Value, shownRunes)
	}
	return op.Kind.String() + " on " + document.Shorten(op.Key, shownRunes)
}

// readValue names what a read returned.
func readValue(r check.Result) string {
	if r.Value == "" {
		return "nothing"
	}
	return document.Shorten(r.Value, shownRunes)
}

package answer

import (
	"fmt"
	"slices"

	"lightcone/internal/exercise/given"
	"lightcone/internal/text/prose"
	"lightcone/sim/trace"
)

// ofMulticasts returns the rows and sentences that say which messages are held back, and when they are delivered.
func ofMulticasts(t *trace.Trace, x *given.Execution, events []stamped) Answer {
	var a Answer
	var held []string
	for i, e := range events {
		vector, receipt := given.SplitReceipt(e.Stamp)
		lane := x.Lane(e.node)
		a.Rows = append(a.Rows, []string{e.Label, lane, action(x.Named(e.Name())), vector, receipt.String()})
		if receipt.Verb == given.Holds {
			message := receipt.Messages[0]
			held = append(held, fmt.Sprintf("%s holds back the message of %s at %s, and %s.", lane, message, e.Name(), release(message, events[i:])))
		}
	}
	if len(held) == 0 {
		held = []string{"No message is held back."}
	}
	a.Sentences = slices.Concat(differences(t, x, events), held, cutSentences(x, events))
	return a
}

// release says what becomes of a message that is held back at the first of the events.
func release(message string, events []stamped) string {
	for _, e := range events {
		_, receipt := given.SplitReceipt(e.Stamp)
		i := slices.Index(receipt.Messages, message)
		if e.node != events[0].node || receipt.Verb != given.Delivers || i < 0 {
			continue
		}
		text := "delivers it at " + e.Name()
		if i > 0 {
			text += ", after delivering " + prose.And(receipt.Messages[:i])
		}
		return text
	}
	return "never delivers it"
}

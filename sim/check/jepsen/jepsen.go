// Package jepsen holds histories in the shape that Jepsen and Maelstrom give them, and checks the workloads of those
// tools that are not linearizable objects: echo, unique ids, eventually consistent sets and counters, and logs.
//
// Packages txn and bank check transactions in the same histories.
package jepsen

import (
	"encoding/json"
	"fmt"

	"lightcone/sim"
	"lightcone/sim/check"
)

// Op is an invocation together with its completion.
//
// Values are those of JSON: nil, bool, int64, float64, string, []any and map[string]any. A whole number is always an
// int64. EDN keywords become strings (see [Read]), and EDN sets become lists.
type Op struct {
	Index   int    // the position of the invocation in the history; explanations name operations by it
	Process int    // a process has one operation in flight at a time
	Node    string // the node that the process talks to, if that is known
	F       string // the function, such as read or txn
	Value   any    // the value of the invocation
	Result  any    // the value of the completion, if Outcome is OK
	Outcome check.Outcome
	Error   string // why it failed or is unknown, if that was recorded
	Final   bool   // it was invoked after the faults had ended and the system had had time to recover
	Invoke  sim.Time
	Return  sim.Time // sim.Never if Outcome is Unknown

	// Uninvoked reports that only the completion was recorded. Invoke and Return are then meaningless, and the history is
	// in the order of the completions.
	Uninvoked bool
}

// History lists operations in the order of their invocations.
type History []Op

// Report is the result of checking a history.
type Report struct {
	Name        string // the name of the check
	Verdict     check.Verdict
	Detail      string   // one line
	Explanation string   // of a violation, in several lines; may be empty
	SVG         []byte   // a diagram of a violation; may be nil
	At          sim.Time // when the last operation of a violation returned

	// InitialUnknown says that the verdict is undecided because the initial state is unknown, such as a bank's total.
	InitialUnknown bool

	// Parts holds the report on each consistency model, if several were checked. Verdict is then the worst of theirs.
	Parts []Report
}

// Text returns a value as JSON. Equal values have equal texts.
func Text(v any) string {
	text, err := json.Marshal(v)
	if err != nil {
		return fmt.Sprint(v)
	}
	return string(text)
}

package jepsen

import (
	"fmt"
	"slices"

	"lightcone/sim"
	"lightcone/sim/brief"
	"lightcone/sim/check"
)

// String describes an operation, as in "operation 7 (read on n2 at 1.5s)". Without a node, it names the process.
func (o *Op) String() string {
	where := fmt.Sprint("by process ", o.Process)
	if o.Node != "" {
		where = "on " + o.Node
	}
	return fmt.Sprintf("operation %d (%s %s at %v)", o.Index, o.F, where, o.Invoke/sim.Time(1e6)*sim.Time(1e6))
}

// ok returns the operations with one of the given functions that succeeded.
func (h History) ok(functions ...string) (ops []*Op) {
	for i := range h {
		if h[i].Outcome == check.OK && slices.Contains(functions, h[i].F) {
			ops = append(ops, &h[i])
		}
	}
	return ops
}

// unanswered returns a final read that did not succeed, if no other final read at the same place did. The state of that
// node was never seen, so a check of the final states is incomplete.
func (h History) unanswered() *Op {
	place := func(op *Op) any {
		if op.Node != "" {
			return op.Node
		}
		return op.Process
	}
	answered := map[any]bool{}
	for _, op := range h.ok("read") {
		answered[place(op)] = answered[place(op)] || op.Final
	}
	for i := range h {
		if op := &h[i]; op.F == "read" && op.Final && !answered[place(op)] {
			return op
		}
	}
	return nil
}

func noFinalState(name string, read *Op) Report {
	return undecided(name, fmt.Sprintf("the final read, %v, did not succeed, so that final state is unknown", read))
}

// identity returns a map key that is equal for equal values.
func identity(v any) any {
	type composite string
	switch v.(type) {
	case []any, map[string]any:
		return composite(Text(v))
	}
	return v
}

// short returns the text of a value, cut to fit a sentence.
func short(v any) string {
	const limit = 60
	if text := []rune(Text(v)); len(text) > limit {
		return string(text[:limit]) + "…"
	}
	return Text(v)
}

func holds(name, format string, args ...any) Report {
	return Report{Name: name, Verdict: check.Holds, Detail: fmt.Sprintf(format, args...)}
}

func undecided(name, detail string) Report { return Report{Name: name, Detail: detail} }

func violated(name string, last *Op, format string, args ...any) Report {
	return Report{Name: name, Verdict: check.Violated, Detail: fmt.Sprintf(format, args...), At: last.Return}
}

// Echo checks that each echo operation returned its own value. The result may also be a message with the key echo.
func Echo(h History) Report {
	const name = "echo"
	echoes := h.ok("echo")
	for _, op := range echoes {
		got := op.Result
		if body, ok := got.(map[string]any); ok && body["type"] == "echo_ok" {
			got = body["echo"]
		}
		if identity(got) != identity(op.Value) {
			return violated(name, op, "%v sent %s and got back %s", op, short(op.Value), short(got))
		}
	}
	if len(echoes) == 0 {
		return undecided(name, "no echo succeeded")
	}
	return holds(name, "%s came back unchanged", brief.Count(len(echoes), "value"))
}

// UniqueIDs checks that no two generate operations returned the same value.
func UniqueIDs(h History) Report {
	const name = "unique-ids"
	ids, first := h.ok("generate"), map[any]*Op{}
	var one, other *Op
	for _, op := range ids {
		if earlier, seen := first[identity(op.Result)]; !seen {
			first[identity(op.Result)] = op
		} else if one == nil {
			one, other = earlier, op
		}
	}
	switch {
	case one != nil:
		return violated(name, other, "duplicate id: %v and %v both got %s; %d of %d ids are repeats", one, other, short(one.Result), len(ids)-len(first), len(ids))
	case len(ids) == 0:
		return undecided(name, "no id was generated")
	}
	return holds(name, "%s, all different", brief.Count(len(ids), "id"))
}

package check

import (
	"fmt"
	"slices"
	"strings"

	"lightcone/internal/text/prose"
	"lightcone/sim/check/internal/edn"
)

// onlyKey names the register of a history without keys.
const onlyKey = "register"

// checkValues checks registers and maps.
func (r *Recording) checkValues(j Judgement, q Question) (Judgement, error) {
	a := r.absence()
	if q.Initial != nil {
		a.initial = r.initialText(*q.Initial)
		a.emptyIsAbsent = false
	}
	h, err := r.history(a)
	if err != nil {
		return j, err
	}
	for i := range h {
		if !r.keyed {
			h[i].Op.Key = onlyKey
		}
	}
	if q.Initial != nil { // it replaces the initial values that a conversion has written
		h = slices.DeleteFunc(h, func(o Operation) bool { return o.Client == initialClient })
	}
	h = a.start(h)
	lenient := r.withTombstones(h, a)
	if lenient != nil && a.missing != nil { // a delete must leave the same value as a write of nil does
		h = lenient
	}
	for _, name := range q.Checks {
		c, ok := Find(name)
		if !ok {
			return j, fmt.Errorf("check: a check is %q, want one of %s", name, checkNames())
		}
		report := c.Run(h, q.Options)
		if lenient != nil && (report.Verdict == Violated || a.missing != nil) {
			if other := c.Run(lenient, q.Options); other.Verdict != Violated || report.Witness == nil ||
				slices.ContainsFunc(report.Witness.Ops, func(o Operation) bool { return o.Op.Kind == Delete }) {
				report = other
			}
			passesWithResults := func() bool {
				strict := r.withDeletesAsSwaps(lenient)
				return a.missing != nil && strict != nil && c.Run(strict, q.Options).Verdict == Holds
			}
			hasResults := slices.ContainsFunc(r.calls, func(c recorded) bool { return c.does == doDelete && c.saysFound() })
			if report.Verdict == Holds && hasResults && !passesWithResults() {
				report.Verdict = Undecided
				report.Detail = "the history passes only if the results of its deletes are ignored; " +
					"record whether the key existed for every delete, and write no nil"
			}
		}
		report = r.vain(r.idle(report), j.Model)
		if report.Verdict == Violated && q.Initial == nil {
			better, v, holds := hintAtInitial(h, report, c.Run, q.Options)
			report = better
			if holds && j.Initial == nil {
				j.Initial = &v
			}
		}
		j.Reports = append(j.Reports, report)
	}
	return j, nil
}

func checkNames() string {
	var names []string
	for _, c := range All() {
		names = append(names, c.Name)
	}
	return strings.Join(names, ", ")
}

// vain downgrades Holds to Undecided if no response reveals anything about the state, since any store would have
// passed.
func (r *Recording) vain(report Report, model string) Report {
	switch {
	case report.Verdict != Holds:
	case r.Answered == 0:
		report.Verdict = Undecided
		report.Detail = fmt.Sprintf("none of %s is known to have taken effect: there is nothing to check", prose.Count(r.Operations, "operation"))
	case !slices.ContainsFunc(r.calls, func(c recorded) bool { return c.observes(model == "set") }):
		report.Verdict = Undecided
		report.Detail = fmt.Sprintf("nothing was read in %s, so any store would pass; record reads too", prose.Count(r.Operations, "operation"))
	}
	return report
}

// idle downgrades Holds to Undecided if the effects-once check had no appends to examine.
func (r *Recording) idle(report Report) Report {
	appends := func(c recorded) bool { return c.does == doAppend && c.outcome != Failed }
	if report.Verdict == Holds && report.Name == "effects-once" && !slices.ContainsFunc(r.calls, appends) {
		report.Verdict, report.Detail = Undecided, "nothing to check: the history has no appends"
	}
	return report
}

// History returns the operations on registers or keys as a history for the checks of [All]. Each operation's ID is its
// index in invocation order.
//
// A key or value that is not a string becomes its EDN literal: 9 becomes "9". If that would make two different values
// equal, strings also become their literals, including the quotes.
func (r *Recording) History() (History, error) { return r.history(r.absence()) }

func (r *Recording) history(a absence) (History, error) {
	h := make(History, 0, len(r.calls))
	var bad faults
	lists, joined := r.appendsToLists(), r.concatenated()
	for i := range r.calls {
		c := &r.calls[i]
		o := Operation{ID: i, Client: c.client, Op: Op{Key: c.object()}, Outcome: c.outcome, Invoke: c.invoke, Return: c.ret}
		if lists || joined[o.Op.Key] {
			if err := c.fitsAppends(lists); err != nil {
				bad.add(max(c.line, c.end), err)
			}
		}
		if lists {
			c = c.spelt()
		}
		if err := c.fill(&o, a); err != nil {
			bad.add(c.line, err)
		}
		h = append(h, o)
	}
	if err := bad.join(); err != nil {
		return nil, err
	}
	if err := h.Validate(); err != nil {
		return nil, err
	}
	return h, nil
}

// kindOf maps register functions to kinds.
var kindOf = [...]Kind{doRead: Get, doWrite: Put, doSwap: CompareAndSwap, doAppend: Append, doDelete: Delete}

// fill sets the kind, arguments and result of an operation on a key.
func (c *recorded) fill(o *Operation, a absence) error {
	if int(c.does) >= len(kindOf) {
		return fmt.Errorf("%s is not an operation on a register or a map; ReadRecording and Judge check other models", c.does)
	}
	o.Op.Kind = kindOf[c.does]
	ok := c.outcome == OK
	switch o.Op.Kind {
	case Get:
		if a.emptyIsAbsent && c.out.Any == "" && !c.said {
			break
		}
		o.Result.Found = ok && (a.missing != nil || c.out.Any != nil || c.says == saysYes)
		if o.Result.Found {
			o.Result.Value = a.textOf(c, c.out)
		}
	case Put, Append:
		o.Op.Value = a.textOf(c, c.in)
	case CompareAndSwap:
		old, next, err := c.swap()
		if err != nil {
			return err
		}
		o.Op.Expect, o.Op.Value = a.textOf(c, old), a.textOf(c, next)
		o.Result.Swapped = ok && !c.mismatch && c.says != saysNo
	case Delete:
		o.Result.Found = ok && c.says != saysNo
	}
	return nil
}

// swap returns the expected and new values of a compare-and-swap.
func (c *recorded) swap() (old, next edn.Value, err error) {
	if _, both := c.in.Any.([]edn.Value); c.expect.Any != nil || c.expects && !both {
		return c.expect, c.in, nil
	}
	pair, ok := c.in.Any.([]edn.Value)
	if text, is := c.in.Any.(string); is && c.table {
		pair, ok = listed(text)
	}
	if !ok || len(pair) != 2 {
		return old, next, fmt.Errorf("the value of a cas is %v, want [old new]", c.in)
	}
	return pair[0], pair[1], nil
}

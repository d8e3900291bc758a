package check

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"lightcone/sim/check/internal/edn"
)

// This file rejects recorded histories for which no verdict would be meaningful: those with transactions, with
// operations that lack a field, or with values that do not fit the model.

// ErrTransactions is wrapped by the error of [ReadRecording] for a history of transactions. Package txn checks those.
var ErrTransactions = errors.New("this is a history of transactions, which cannot be checked; want operations on one key each, such as read, write or append")

// refuseTransactions reports an error for the first entry whose name or value shows that it is a transaction.
func (t *rowTable) refuseTransactions() {
	for r := range t.all() {
		name := r.name(colFunction)
		if client(r) && (name == "txn" || name == "transaction" ||
			microOperations(r.cells[colValue], r.table) || microOperations(r.cells[colInput], r.table) || microOperations(r.cells[colResult], r.table)) {
			t.bad.add(r.line, ErrTransactions)
			return
		}
	}
}

// microOperations reports whether a value is the body of a transaction, [[:r :x nil] [:append :y 1]], or a tuple of a key
// and such a body.
func microOperations(v edn.Value, table bool) bool {
	list, _ := v.Any.([]edn.Value)
	if text, ok := v.Any.(string); ok && table && strings.HasPrefix(text, "[[") {
		list, _ = listed(text)
	}
	if len(list) == 2 && !isCollection(list[0]) {
		return microOperations(list[1], false)
	}
	return len(list) > 0 && !slices.ContainsFunc(list, func(e edn.Value) bool {
		op, _ := e.Any.([]edn.Value)
		if len(op) != 3 {
			return true
		}
		_, known := functions[words(op[0].Text())]
		return !known
	})
}

func isCollection(v edn.Value) bool {
	switch v.Any.(type) {
	case []edn.Value, edn.Set, map[string]edn.Value:
		return true
	}
	return false
}

// takesValue reports whether the operation requires an argument.
func (f function) takesValue() bool {
	return f == doWrite || f == doSwap || f == doAppend || f == doEnqueue || f == doAdd || f == doContains
}

// requireTypes rejects Jepsen events that have no :type, because an invocation and its completion would then count as
// two operations.
func (s *survey) requireTypes() {
	t := s.rowTable
	if t.headings[":f"].known && t.headings[":process"].known && len(t.rows) > 0 &&
		!s.has[colType] && !s.has[colOutcome] && !s.has[colEnd] && !s.has[colLasted] && !s.has[colResult] {
		t.bad.add(int(t.rows[0].line), errors.New("no entry has a type, want :type :invoke, :ok, :fail or :info in each"))
	}
}

// requireFields reports an error for each EDN or JSON operation that lacks a required field. A missing field is not the
// same as nil, with one exception: if the format has one entry per operation and some reads have a result, a read
// without a result found nothing.
func (r *Recording) requireFields(bad *faults, events bool) {
	keyed := slices.IndexFunc(r.calls, func(c recorded) bool { return c.key.Any != nil })
	omitted := !events && slices.ContainsFunc(r.calls, func(c recorded) bool { return c.does == doRead && c.outcome == OK && !c.noResult })
	for i := range r.calls {
		switch c := &r.calls[i]; {
		case c.table || c.outcome == Failed || c.does == doRead && c.outcome == Unknown:
		case c.noValue && c.does.takesValue():
			bad.add(c.line, fmt.Errorf("the %s has no value, want a field value", c.does))
		case c.noResult && c.outcome == OK && !omitted && (c.does == doRead || c.does == doDrain):
			bad.add(c.end, fmt.Errorf("the %s succeeded but has no value, want a field value: nil if nothing was there", c.does))
		case keyed >= 0 && c.key.Any == nil:
			bad.add(c.line, fmt.Errorf("the %s has no key, but the %s on line %d has one; want a key in every operation or in none", c.does, r.calls[keyed].does, r.calls[keyed].line))
		}
	}
}

// misfit returns an error for the first result whose type does not fit the model, such as a list read from a register
// that holds only numbers. Such a result suggests that the wrong model was chosen, not a consistency violation. The
// initial contents, if not nil, count as a written value.
func (r *Recording) misfit(model string, initial *string) error {
	if model != "register" && model != "map" && model != "queue" || r.Format == "csv" || r.appendsToLists() {
		return nil
	}
	var scalars, collections bool // the kinds of values that were written
	if initial != nil {
		start, ok := listed(*initial)
		if model != "queue" {
			collections = ok || strings.HasPrefix(*initial, "{") || strings.HasPrefix(*initial, "#{")
			scalars = !collections
		} else {
			collections = slices.ContainsFunc(start, isCollection)
			scalars = !ok || slices.ContainsFunc(start, func(v edn.Value) bool { return !isCollection(v) })
		}
	}
	for i := range r.calls {
		c := &r.calls[i]
		v := c.in
		if c.does == doSwap {
			_, v, _ = c.swap()
		}
		if c.does.takesValue() && v.Any != nil {
			scalars, collections = scalars || !isCollection(v), collections || isCollection(v)
		}
	}
	for i := range r.calls {
		c, problem := &r.calls[i], ""
		switch {
		case c.does != doRead && c.does != doDequeue:
		case c.does == doRead && !r.keyed && isKeyTuple(c.in):
			problem = "names a key, as in [key nil], but other operations do not"
		case c.outcome != OK || c.out.Any == nil:
		case isCollection(c.out) && !collections:
			problem = fmt.Sprintf("returned %v, but no collection was written", c.out)
		case !isCollection(c.out) && collections && !scalars:
			problem = fmt.Sprintf("returned %v, but only collections were written", c.out)
		}
		if problem != "" {
			var bad faults
			bad.add(max(c.line, c.end), fmt.Errorf("the values do not fit a %s: the %s %s; want results of the same shape as the values written", model, c.does, problem))
			return bad.join()
		}
	}
	return nil
}

// isKeyTuple reports whether a value is [key nil], the argument of a read in jepsen.independent.
func isKeyTuple(v edn.Value) bool {
	pair, _ := v.Any.([]edn.Value)
	return len(pair) == 2 && pair[0].Any != nil && pair[1].Any == nil
}

// observes reports whether the response reveals anything about the object's state.
func (c *recorded) observes(isSet bool) bool {
	switch c.does {
	case doRead, doSwap, doDequeue, doDrain, doContains, doAcquire:
		return c.outcome == OK
	case doDelete:
		return c.outcome == OK && c.saysFound()
	case doAdd: // of a set; the result of a counter's add is a number, or a refusal
		return c.outcome == OK && c.says != saysNothing && isSet
	}
	return false
}

// saysFound reports whether a delete's result includes whether the key existed.
func (c *recorded) saysFound() bool { return c.says != saysNothing }

package check

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"lightcone/sim"
	"lightcone/sim/check/internal/edn"
)

// objectOp is an operation on a queue, a lock, a set or a counter.
type objectOp struct {
	id      int // index in the recording; -1 for the initial contents
	client  int
	does    function
	value   string      // the element; "" for a dequeue that returned none
	none    bool        // a dequeue that found the queue empty
	yes     bool        // contains, add or remove returned true
	tells   bool        // an add or a remove said whether it changed the set
	all     []string    // the sorted elements returned by a read of a set
	n       int64       // the amount added to a counter, or the value read
	print   fingerprint // fingerprint of the added or read elements, for grow-only sets
	outcome Outcome
	invoke  sim.Time
	ret     sim.Time // sim.Never if unknown

	uncut *objectOp // the operation as it was recorded, if a counterexample ends before its reply
}

// objectOps groups the operations by object. It omits failed operations and unanswered reads, which carry no
// information. It takes their times from times, which has one operation for each of r.calls. initial is the number of elements at the start.
func (r *Recording) objectOps(model string, times History, initial int) (map[string][]objectOp, error) {
	all := map[string][]objectOp{}
	var bad faults
	enqueued := map[string]int{}
	for i := range r.calls {
		if c := &r.calls[i]; c.does == doEnqueue {
			enqueued[c.object()]++
		}
	}
	for i := range r.calls {
		c := &r.calls[i]
		if c.outcome == Failed || c.outcome == Unknown && (c.does == doRead || c.does == doContains) {
			continue
		}
		key := c.object()
		list, err := c.objectOps(i, model, initial+enqueued[key])
		if c.does == doDrain && c.outcome == Unknown {
			enqueued[key] = -initial // this drain already accounts for any element that a later drain may have taken
		}
		for n := range list {
			list[n].invoke, list[n].ret = times[i].Invoke, times[i].Return
			if list[n].outcome == Unknown {
				list[n].ret = sim.Never
			}
		}
		if err != nil {
			bad.add(c.line, err)
		}
		all[key] = append(all[key], list...)
	}
	return all, bad.join()
}

// object returns the name of the operation's object, or "" if there is only one.
func (c *recorded) object() string {
	switch {
	case c.key.Any == nil || c.key.Any == "":
		return ""
	case c.table:
		return c.key.Text()
	case c.literalKey:
		return c.key.Written()
	}
	return plainText(c.key)
}

// times returns each operation's client, and its invocation and return times.
func (r *Recording) times() History {
	h := make(History, len(r.calls))
	for i := range h {
		c := &r.calls[i]
		h[i] = Operation{Client: c.client, Invoke: c.invoke, Return: c.ret}
	}
	return h
}

// objectOps converts a recorded operation. A drain becomes one dequeue per returned element, in any order, plus one
// that finds the queue empty. enqueued is an upper bound on the number of elements.
func (c *recorded) objectOps(id int, model string, enqueued int) ([]objectOp, error) {
	d := objectOp{id: id, client: c.client, does: c.does, outcome: c.outcome}
	ok := c.outcome == OK
	switch {
	case model == "lock":
		if c.says == saysNo {
			return nil, nil // refused
		}
	case model == "counter":
		return c.sum(d)
	case c.does == doEnqueue && c.in.Any == nil && !c.table:
		return nil, errors.New("nil is enqueued, want another value: a dequeue of nil means that the queue was empty")
	case c.does == doEnqueue && c.says == saysNo && !isNumber(c.out):
		return nil, nil // the queue was full
	case c.does == doEnqueue:
		d.value = c.spell(c.in)
	case c.does == doDequeue && ok:
		d.value, d.none = c.spell(c.out), c.out.Any == nil
	case c.does == doDrain:
		return c.drained(d, enqueued)
	case c.does == doRead:
		list, ok := c.elements(c.out)
		if !ok {
			return nil, fmt.Errorf("a set is read as %v, want its elements, such as [1 2]", c.out)
		}
		d.all = make([]string, 0, len(list))
		for _, v := range list {
			d.all = append(d.all, c.spell(v))
		}
		slices.Sort(d.all)
		d.all = slices.Compact(d.all)
	default:
		d.value = c.spell(c.in)
		d.yes = c.says == saysYes
		d.tells = c.says != saysNothing
	}
	return []objectOp{d}, nil
}

func (c *recorded) drained(d objectOp, enqueued int) ([]objectOp, error) {
	d.does = doDequeue
	if c.outcome == Unknown { // it may have taken any elements
		return slices.Repeat([]objectOp{d}, enqueued), nil
	}
	list, ok := c.elements(c.out)
	if !ok {
		return nil, fmt.Errorf("a drain returned %v, want the elements, such as [1 2]", c.out)
	}
	var all []objectOp
	for _, v := range list {
		d.value = c.spell(v)
		all = append(all, d)
	}
	d.value, d.none = "", true // a drain ends when the queue is empty
	return append(all, d), nil
}

// sum fills in d.n for an operation on a counter: the amount that it added, or the value that it read.
func (c *recorded) sum(d objectOp) ([]objectOp, error) {
	from := c.in
	switch {
	case c.does == doRead:
		from = c.out
	case c.in.Any == nil && c.does != doAdd:
		from.Any = int64(1)
	}
	if c.says == saysNo && !isNumber(c.out) {
		return nil, nil // refused
	}
	var err error
	d.n, err = numberIn(from)
	if err != nil || isString(from) && !c.table {
		return nil, fmt.Errorf("the value of a %s is %v, want an integer", c.does, from)
	}
	if c.does == doDecrement {
		d.n = -d.n
	}
	return []objectOp{d}, nil
}

func isNumber(v edn.Value) bool {
	_, err := strconv.ParseFloat(v.Text(), 64)
	return err == nil
}

// numberIn returns v as an integer.
func numberIn(v edn.Value) (int64, error) {
	if n, ok := v.Any.(int64); ok {
		return n, nil
	}
	return strconv.ParseInt(strings.TrimSuffix(v.Text(), "N"), 10, 64)
}

// listIn returns v as a list. Nil is the empty list.
func listIn(v edn.Value) ([]edn.Value, bool) {
	switch x := v.Any.(type) {
	case nil:
		return nil, true
	case []edn.Value:
		return x, true
	case edn.Set:
		return x, true
	case string:
		return listed(x)
	}
	return nil, false
}

// label returns a short form of the request and its result.
func (d *objectOp) label() string {
	s := d.does.String()
	switch d.does {
	case doEnqueue, doDelete, doContains:
		s += " " + word(d.value)
	case doAdd:
		s += " " + word(d.value)
		if d.value == "" {
			s = "add " + strconv.FormatInt(d.n, 10)
		}
	case doIncrement, doDecrement:
		s = "add " + strconv.FormatInt(d.n, 10)
	}
	switch {
	case d.outcome == Unknown:
		return s + ": ?"
	case d.does == doDequeue && d.none:
		return s + ": none"
	case d.does == doDequeue:
		return s + ": " + word(d.value)
	case d.does == doContains || d.tells:
		return s + ": " + strconv.FormatBool(d.yes)
	case d.does == doRead && d.all == nil:
		return s + ": " + strconv.FormatInt(d.n, 10)
	case d.does == doRead:
		return s + ": " + shortList(d.all)
	}
	return s
}

// did describes the operation and its result in the past tense.
func (d *objectOp) did() string {
	switch d.does {
	case doEnqueue:
		return "enqueued " + word(d.value)
	case doDequeue:
		if d.none {
			return "found the queue empty"
		}
		return "dequeued " + word(d.value)
	case doAcquire:
		return "acquired the lock"
	case doRelease:
		return "released the lock"
	case doDelete:
		if d.tells && !d.yes {
			return "found no " + word(d.value) + " to remove"
		}
		return "removed " + word(d.value)
	case doContains:
		if d.yes {
			return "found " + word(d.value) + " in the set"
		}
		return "found no " + word(d.value) + " in the set"
	case doRead:
		if d.all == nil {
			return "read " + strconv.FormatInt(d.n, 10)
		}
		return "read " + shortList(d.all)
	}
	if d.tells && !d.yes {
		return "found " + word(d.value) + " already in the set"
	}
	if d.value != "" {
		return "added " + word(d.value)
	}
	return "added " + strconv.FormatInt(d.n, 10)
}

func shortList(all []string) string {
	if len(all) > 8 {
		return fmt.Sprintf("%d elements", len(all))
	}
	shown := slices.Clone(all)
	for i, s := range shown {
		if strings.Contains(s, `"`) {
			shown[i] = strconv.Quote(s)
		}
	}
	return "[" + strings.Join(shown, " ") + "]"
}

// told returns a violation report with the given operations as the counterexample.
func told(says string, objectOps ...objectOp) Report {
	slices.SortFunc(objectOps, byTime) //det:ok a total order but for equal operations
	objectOps = slices.CompactFunc(objectOps, func(a, b objectOp) bool { return a.id == b.id && a.value == b.value && a.does == b.does })
	w := &Witness{Story: []string{says}}
	for i := range objectOps {
		d := &objectOps[i]
		w.Ops = append(w.Ops, Operation{ID: d.id, Client: d.client, Outcome: d.outcome, Invoke: d.invoke, Return: d.ret})
		w.Labels = append(w.Labels, d.label())
		w.Story = append(w.Story, w.sentence(i))
	}
	return Report{Name: "linearizable", Verdict: Violated, Detail: says, Witness: w}
}

// when formats the operation's interval.
func (d *objectOp) when() string { return when(&Operation{Invoke: d.invoke, Return: d.ret}) }

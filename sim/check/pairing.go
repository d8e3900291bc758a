package check

import (
	"errors"
	"fmt"
	"slices"

	"lightcone/sim"
	"lightcone/sim/check/internal/edn"
)

// pair builds operations from invocation and completion events. Events are ordered by line.
func (r *Recording) pair(t *rowTable, s *survey) {
	table, who := newTimetable(t), newClients(t)
	open, last := map[int]int{}, sim.Time(-1)
	others := map[string]bool{} // non-client operations in flight
	r.calls = make([]recorded, 0, len(t.rows)/2+1)
	order := eventOrder{agrees: true, ended: map[int]sim.Time{}, lastEnd: untimed}
	for e := range t.all() {
		at, err := table.of(e, colTime)
		if err != nil {
			t.bad.add(e.line, err)
			continue
		}
		if _, known := functions[e.name(colFunction)]; known && e.cells[colProcess].Any == nil {
			t.bad.add(e.line, errors.New("the event has no process, want one, to pair invocations with completions"))
			continue
		}
		if !client(e) || !e.has[colProcess] {
			r.skip(e, others)
			continue
		}
		last = max(at, last+1)
		p := who.of(e)
		n, busy := open[p]
		switch outcome, ends := completions[e.name(colType)]; {
		case e.invokes() && busy:
			t.bad.add(e.line, fmt.Errorf("process %s invokes an operation while the one on line %d is still in flight, want its completion first", e.cells[colProcess].Text(), r.calls[n].line))
		case e.invokes():
			c, err := newRecorded(e)
			if err != nil {
				t.bad.add(e.line, err)
			}
			s.given(e, &c)
			c.client, c.invoke, c.ret = p, last, sim.Never
			c.stamps[0] = at + table.zero
			order.invoked(p, at)
			open[p] = len(r.calls)
			r.calls = append(r.calls, c)
		case !ends:
			t.bad.add(e.line, fmt.Errorf("the type is %v, want invoke, ok, fail or info", e.cells[colType]))
		case !busy && outcome == Unknown: // an informational entry, not a completion
			r.skip(e, others)
		case !busy:
			t.bad.add(e.line, fmt.Errorf("process %s completes an operation that it did not invoke: "+
				"the invocation is probably missing, or its process field is missing or differs; want the same process in both", e.cells[colProcess].Text()))
		default:
			delete(open, p)
			c := &r.calls[n]
			if does, known := functions[e.name(colFunction)]; known && does != c.does && len(t.bad.errs) == 0 {
				t.bad.add(e.line, fmt.Errorf("process %s completes a %s, but invoked a %s on line %d", e.cells[colProcess].Text(), does, c.does, c.line))
			}
			c.complete(e, outcome, last, s)
			if c.outcome != Unknown {
				c.stamps[1] = at + table.zero
				order.completed(p, at)
			}
		}
	}
	r.timed = order.agrees
	r.names = who.names()
	r.untuple(&t.bad)
}

// eventOrder tracks whether the events' timestamps imply the same order as their lines in the file.
type eventOrder struct {
	agrees        bool
	last, lastEnd sim.Time         // time of the last event, and of the last completion
	ended         map[int]sim.Time // the last completion of each process
}

func (o *eventOrder) see(at sim.Time) {
	o.agrees = o.agrees && at != untimed && at >= o.last
	o.last = at
}

func (o *eventOrder) invoked(process int, at sim.Time) {
	o.see(at)
	if own, ok := o.ended[process]; at == o.lastEnd && (!ok || own != at) { // events of different clients at the same time are concurrent
		o.agrees = false
	}
}

func (o *eventOrder) completed(process int, at sim.Time) {
	o.see(at)
	o.lastEnd, o.ended[process] = at, at
}

// skip ignores an entry that is not from a client. Two entries with the same process and function count as one skipped
// operation.
func (r *Recording) skip(e *row, underWay map[string]bool) {
	name := e.cells[colProcess].Text() + "\x00" + e.cells[colFunction].Text()
	if !underWay[name] {
		r.Skipped++
	}
	underWay[name] = !underWay[name]
}

// bareResponses lists the types of events that say only that a response came.
var bareResponses = []string{"return", "response", "end", "finish"}

// complete records an operation's completion.
func (c *recorded) complete(e *row, outcome Outcome, at sim.Time, s *survey) {
	c.end, c.outcome, c.out = e.line, outcome, s.result(e)
	c.hasOutcome = !slices.Contains(bareResponses, e.name(colType))
	var wrong error
	if outcome == OK && (e.name(colOutcome) != "" || !c.hasOutcome && e.erred()) {
		c.outcome, c.hasOutcome, wrong = e.outcome()
		outcome = c.outcome
	}
	if v := e.cells[colValue]; c.in.Any == nil && v.Any != nil && outcome == OK && !c.table && c.does.takesValue() && c.does != doContains {
		c.in, c.noValue = v, false // as in Knossos, the completion supplies a value that the invocation lacks
	}
	c.answer(e)
	if !c.tookNotFound(e) && wrong != nil {
		s.rowTable.bad.add(e.line, wrong)
	}
	s.told(e, c)
	if c.outcome != Unknown {
		c.ret = at
	}
}

// replyColumns lists the columns that can have an operation's yes or no, the best first.
var replyColumns = map[function][]column{
	doRead:     {colFound},
	doDelete:   {colFound},
	doContains: {colFound},
	doDequeue:  {colFound},
	doSwap:     {colSwapped, colFound},
}

// answer copies a response's found, swapped and error fields into c.
func (c *recorded) answer(e *row) {
	c.hasResult = e.cells[colResult].Any != nil
	// A program may write both fields for every operation.
	for _, col := range replyColumns[c.does] {
		if _, isBlank := blankText(e.cells[col]); !isBlank && e.name(col) != "" {
			c.more = e.cells[col]
			c.said = true
			break
		}
	}
	switch says := e.name(colError); { // a failure that reveals the state
	case c.outcome != Failed:
	case c.does == doSwap && says == "mismatch":
		c.outcome, c.mismatch = OK, true
	case c.does == doDequeue && (says == "empty" || says == "exhausted"):
		c.outcome, c.out.Any = OK, nil
	}
}

// tookNotFound reports whether a response says that the key or the element was not there, and then makes that its result.
func (c *recorded) tookNotFound(e *row) bool {
	if c.does != doRead && c.does != doDelete && c.does != doContains || !e.saysNotFound(c.does) {
		return false
	}
	c.outcome = OK
	c.out = edn.Value{}
	c.more.Any = false
	c.said = true
	return true
}

// newRecorded creates an operation from its invocation.
func newRecorded(e *row) (recorded, error) {
	name := e.cells[colFunction].Text()
	c := recorded{line: e.line, key: e.cells[colKey], in: e.input(), expect: e.cells[colExpect], expects: e.has[colExpect], table: e.table}
	does, ok := functions[words(name)]
	if !e.has[colFunction] || e.cells[colFunction].Any == nil {
		return c, errors.New("there is no operation, want :f or a column operation")
	}
	switch {
	case !ok && words(name) == "txn":
		return c, ErrTransactions
	case !ok:
		return c, fmt.Errorf("the operation is %.40q, want one of %s", name, functionNames())
	}
	c.does = does
	return c, nil
}

// untuple splits the [key value] tuples of jepsen.independent, if all operations have them.
func (r *Recording) untuple(bad *faults) {
	keyed := len(r.calls) > 0 && !slices.ContainsFunc(r.calls, func(c recorded) bool {
		pair, ok := c.in.Any.([]edn.Value)
		if !ok || len(pair) != 2 || c.key.Any != nil {
			return true
		}
		inner, nested := pair[1].Any.([]edn.Value)
		return c.does == doSwap && (!nested || len(inner) != 2)
	})
	for i := range r.calls {
		c := &r.calls[i]
		if keyed {
			pair := c.in.Any.([]edn.Value)
			c.key, c.in = pair[0], pair[1]
			if out, ok := c.out.Any.([]edn.Value); ok && len(out) == 2 {
				c.out = out[1]
				if c.does == doRead && c.outcome == OK && c.spell(out[0]) != c.spell(c.key) {
					bad.add(c.end, fmt.Errorf("the read of key %v returned a value of key %v, want [key value] with the same key", c.key, out[0]))
				}
			}
		}
		r.keyed = r.keyed || c.object() != "" // lightcone's single-register histories have an empty key
	}
}

// whole reads the operations of a history in which each row holds both an invocation and its completion.
func (r *Recording) whole(t *rowTable, s *survey) {
	table, who := newTimetable(t), newClients(t)
	timed := t.any(func(e *row) bool { return e.cells[colTime].Any != nil || e.cells[colEnd].Any != nil })
	end, i := sim.Time(0), -1
	r.calls = make([]recorded, 0, len(t.rows))
	for e := range t.all() {
		i++
		if !client(e) {
			r.Skipped++
			continue
		}
		c, err := newRecorded(e)
		c.client, c.end = who.of(e), e.line
		outcome, isStated, wrong := e.outcome()
		c.outcome, c.out = outcome, e.cells[colResult]
		c.hasOutcome = isStated
		if c.does.asksOnly() {
			c.out = s.result(e)
		}
		c.answer(e)
		if c.tookNotFound(e) {
			wrong = nil
		}
		if err == nil {
			s.given(e, &c)
			s.told(e, &c)
		}
		err = errors.Join(err, wrong)
		if timed {
			err = errors.Join(err, c.times(&table, e))
		} else {
			c.invoke, c.ret = sim.Time(2*i), sim.Time(2*i+1)
		}
		if err != nil {
			t.bad.add(e.line, err)
		}
		if c.outcome == Unknown {
			c.ret = sim.Never
		}
		if c.ret != sim.Never {
			end = max(end, c.ret)
		}
		end = max(end, c.invoke)
		r.calls = append(r.calls, c)
	}
	for i := range r.calls {
		r.calls[i].noReturn = r.calls[i].ret == untimed
	}
	if timed && !s.has[colEnd] && !table.lasting {
		r.Endless = true
		r.endAtNext()
	}
	for i := range r.calls {
		if c := &r.calls[i]; c.ret == untimed { // it returned at an unknown time
			c.ret = end
		}
	}
	r.names = who.names()
	r.anonymous = timed && !s.has[colProcess]
	r.untuple(&t.bad)
}

// endAtNext sets a missing return time to the client's next invocation, since a client waits for each response.
func (r *Recording) endAtNext() {
	next := map[int]sim.Time{}
	order := make([]int, len(r.calls))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(a, b int) int { return compareTime(r.calls[a].invoke, r.calls[b].invoke) })
	for _, i := range slices.Backward(order) {
		c := &r.calls[i]
		if at, ok := next[c.client]; ok && c.ret == untimed {
			c.ret = at
		}
		next[c.client] = c.invoke
	}
}

// times reads the operation's invocation and return times.
func (c *recorded) times(table *timetable, e *row) error {
	var first, second error
	c.invoke, first = table.of(e, colTime)
	c.ret, second = table.of(e, colEnd)
	if table.lasting && first == nil && c.invoke != untimed {
		c.ret, second = table.after(c.invoke, e)
	}
	if err := errors.Join(first, second); err != nil {
		return err
	}
	switch {
	case c.invoke == untimed:
		return errors.New("the invocation has no time, but others do; want a time on every invocation or on none")
	case c.outcome != Unknown && c.ret != untimed && c.ret < c.invoke:
		return fmt.Errorf("it returned at %v and was invoked at %v, want a return no earlier than the invocation", c.ret, c.invoke)
	}
	return nil
}

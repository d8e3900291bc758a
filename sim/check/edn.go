package check

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"slices"

	"lightcone/sim"
	"lightcone/sim/check/internal/edn"
)

// writeJepsen writes a history in Jepsen's format (jepsen.history): one map per line for each invocation and completion,
// ordered by true time. Keys use the tuples of jepsen.independent.
//
//	{:index 0, :time 1200, :process 5, :type :invoke, :f :write, :value ["x" "c5.1"]}
//	{:index 1, :time 3400, :process 5, :type :ok, :f :write, :value ["x" "c5.1"]}
//
// An unknown outcome is written as :info at the end. A Jepsen process has one operation in flight at a time, so a
// client's additional concurrent operations get new process numbers, above those of all clients.
func writeJepsen(out io.Writer, h History) error {
	return writeEDN(out, h, ednWriter{literal: edn.Quote, saysFound: func(*Operation) bool { return true }})
}

func writeEDN(out io.Writer, h History, e ednWriter) error {
	w := bufio.NewWriter(out)
	e.w, e.free, e.of, e.last = w, map[int][]int{}, make([]int, len(h)), h.last()
	for i := range h {
		e.next = max(e.next, h[i].Client+1)
	}
	u, _ := untie(h)
	starts := u.sortedBy(func(o *Operation) sim.Time { return o.Invoke })
	ends := u.sortedBy(func(o *Operation) sim.Time { return o.Return })
	for _, i := range starts {
		for len(ends) > 0 && u[ends[0]].Return < u[i].Invoke {
			e.complete(h, ends[0])
			ends = ends[1:]
		}
		e.of[i] = e.process(h[i].Client)
		e.event(e.of[i], &h[i], h[i].Invoke, "invoke", "")
	}
	for _, i := range ends {
		e.complete(h, i)
	}
	return w.Flush()
}

type ednWriter struct {
	literal   func(string) string   // formats a key or a value
	saysFound func(*Operation) bool // reports whether the operation's result includes whether the key existed

	w     *bufio.Writer
	index int
	free  map[int][]int // idle processes of each client
	next  int           // the next unused process number
	of    []int         // the process of each operation
	known map[int]bool
	last  sim.Time // the time at which unknown operations end
}

// process returns an idle process of the client, or a new one.
func (e *ednWriter) process(client int) int {
	if e.known == nil {
		e.known = map[int]bool{}
	}
	if !e.known[client] {
		e.known[client] = true
		return client
	}
	if free := e.free[client]; len(free) > 0 {
		e.free[client] = free[:len(free)-1]
		return free[len(free)-1]
	}
	e.next++
	return e.next - 1
}

// complete writes an operation's completion. After an unknown outcome, the process is never reused.
func (e *ednWriter) complete(h History, i int) {
	o := &h[i]
	switch {
	case o.Outcome == Unknown:
		e.event(e.of[i], o, e.last, "info", "")
		return
	case o.Outcome == Failed:
		e.event(e.of[i], o, o.Return, "fail", "")
	case o.Op.Kind == CompareAndSwap && !o.Result.Swapped:
		e.event(e.of[i], o, o.Return, "fail", ", :error :mismatch")
	case (o.Op.Kind == Delete || o.Result.Found && e.literal(o.Result.Value) == `""`) && e.saysFound(o): // "" alone can mean absent
		e.event(e.of[i], o, o.Return, "ok", fmt.Sprintf(", :found %v", o.Result.Found))
	default:
		e.event(e.of[i], o, o.Return, "ok", "")
	}
	e.free[o.Client] = append(e.free[o.Client], e.of[i])
}

// last returns the last time in the history.
func (h History) last() sim.Time {
	t := beginning
	for i := range h {
		t = max(t, h[i].Invoke)
		if h[i].Return != sim.Never {
			t = max(t, h[i].Return)
		}
	}
	return t
}

var ednNames = [...]string{Get: "read", Put: "write", Append: "append", CompareAndSwap: "cas", Delete: "delete"}

func (e *ednWriter) event(process int, o *Operation, at sim.Time, kind, more string) {
	value := "nil"
	switch {
	case o.Op.Kind == CompareAndSwap:
		value = "[" + e.literal(o.Op.Expect) + " " + e.literal(o.Op.Value) + "]"
	case o.Op.Kind == Put || o.Op.Kind == Append:
		value = e.literal(o.Op.Value)
	case o.Op.Kind == Get && kind == "ok" && o.Result.Found:
		value = e.literal(o.Result.Value)
	}
	fmt.Fprintf(e.w, "{:index %d, :time %d, :process %d, :type :%s, :f :%s, :value [%s %s]%s}\n",
		e.index, int64(at), process, kind, ednNames[o.Op.Kind], e.literal(o.Op.Key), value, more)
	e.index++
}

// ReadEDN reads a Jepsen history of a register or a map, using the same parser as [ReadRecording]. The key of a single
// register is "". Keys and values become strings as [Recording.History] describes. If any operation writes or expects
// nil, the returned history starts with a write of nil by an extra client.
//
// Operations keep their recorded times if the times agree with the order of the lines; otherwise times are moved
// forward to match that order. If any entries are invalid, ReadEDN reports them by line number and returns no history.
func ReadEDN(in io.Reader) (History, error) {
	data, err := io.ReadAll(in)
	if err != nil {
		return nil, fmt.Errorf("check: history: %w", err)
	}
	t := rowTable{headings: map[string]heading{}}
	t.reader().ReadEDN(edn.Decode(data))
	r, err := t.recording("edn")
	if err != nil {
		return nil, err
	}
	if err := r.misfit("register", nil); err != nil {
		return nil, err
	}
	for i := range r.calls {
		if c := &r.calls[i]; r.timed {
			c.invoke = c.stamps[0]
			if c.outcome != Unknown {
				c.ret = c.stamps[1]
			}
		}
	}
	return r.selfContained()
}

// sortedBy returns the indices of the operations, sorted by the given time.
func (h History) sortedBy(when func(*Operation) sim.Time) []int {
	order := make([]int, len(h))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(when(&h[a]), when(&h[b])) })
	return order
}

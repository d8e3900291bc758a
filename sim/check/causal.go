package check

import (
	"fmt"
	"slices"

	"lightcone/internal/text/prose"
)

// causality is the causal order: the transitive closure of session order and reads-from (Ahamad et al. 1995). It is
// represented by vector clocks with one entry per chain, a sequence of one client's non-overlapping operations.
type causality struct {
	*dataflow
	*sessions
	graph  *graph
	order  []int32
	acyc   bool
	past   [][]int32            // vector clock of each operation, counting the operation itself
	writes map[keyChain][]int32 // the writes to a key on a chain, in order
}

// keyChain pairs a key with a chain (a sequence of one client's non-overlapping operations), for use as a map key.
type keyChain struct{ key, chain int32 }

// cells is the maximum total number of entries in all vector clocks. It bounds memory use.
const cells = 1 << 28

// newCausality computes the causal order of a history. It returns false if that would take too much memory.
func newCausality(d *dataflow) (*causality, bool) {
	c := &causality{dataflow: d, sessions: newSessions(d.h, d.in), writes: map[keyChain][]int32{}}
	if len(d.h)*len(c.chains) > cells {
		return c, false
	}
	c.graph = newGraph(len(d.h))
	var before []int32
	for i := range d.h {
		if !d.in[i] {
			continue
		}
		before = c.before(int32(i), before[:0])
		for _, b := range before {
			c.graph.add(b, int32(i))
		}
		if r := d.reads[i]; r >= 0 {
			c.graph.add(r, int32(i))
		}
		if d.write[i] {
			s := keyChain{d.key[i], c.chain[i]}
			c.writes[s] = append(c.writes[s], int32(i))
		}
	}
	c.order, c.acyc = c.graph.sort()
	if c.acyc {
		c.past = c.clocks(c.graph, c.order)
	}
	return c, true
}

// clocks returns the vector clock of every operation in an acyclic graph.
func (c *causality) clocks(g *graph, order []int32) [][]int32 {
	width := len(c.chains)
	all := make([]int32, len(c.dataflow.h)*width)
	past := make([][]int32, len(c.dataflow.h))
	for i := range past {
		past[i] = all[i*width : (i+1)*width : (i+1)*width]
	}
	for _, i := range order {
		if !c.in[i] {
			continue
		}
		past[i][c.chain[i]] = max(past[i][c.chain[i]], c.place[i]+1)
		for _, e := range g.out[i] {
			for k, n := range past[i] {
				past[e.to][k] = max(past[e.to][k], n)
			}
		}
	}
	return past
}

// precedes reports whether operation a causally precedes operation b, according to the vector clocks in past.
func (c *causality) precedes(past [][]int32, a, b int32) bool {
	return a != b && past[b][c.chain[a]] > c.place[a]
}

// lastWrite returns the last write to operation i's key that causally precedes i, among the operations in one chain (a
// client's sequential operations). It returns noOp if there is none.
func (c *causality) lastWrite(past [][]int32, i, chain int32) int32 {
	ws := c.writes[keyChain{c.key[i], chain}]
	limit := past[i][chain]
	if chain == c.chain[i] {
		limit = min(limit, c.place[i])
	}
	n, _ := slices.BinarySearchFunc(ws, limit, func(w, limit int32) int {
		if c.place[w] < limit {
			return -1
		}
		return 1
	})
	if n == 0 {
		return noOp
	}
	return ws[n-1]
}

// badRead is a stale read, together with the write in its causal past that overwrote the value read.
type badRead struct{ read, write int32 }

// replaced looks for a read that returned a value although a write in the read's causal past had overwritten that value. The
// value is either the initial one, or was written in the causal past of the overwriting write (patterns WriteCOInitRead and
// WriteCORead in Bouajjani et al. 2017, table 2).
func (c *causality) replaced(past [][]int32, of func(int32) bool) (badRead, bool) {
	for i := range c.dataflow.h {
		from := c.reads[i]
		if from == noOp || from == fromNowhere || !of(int32(i)) {
			continue
		}
		for chain := range c.chains {
			w := c.lastWrite(past, int32(i), int32(chain))
			if w != noOp && w != from && (from == fromStart || c.precedes(past, from, w)) {
				return badRead{int32(i), w}, true
			}
		}
	}
	return badRead{}, false
}

// Causal checks causal consistency (CC) by looking for bad patterns: a cycle in the causal order, a read of a value
// that was never written, or a read of a value overwritten in its causal past (Bouajjani, Enea, Guerraoui, Hamza, "On
// verifying causal consistency", POPL 2017, theorem 4).
//
// Every value must be written only once, by Put or CompareAndSwap. If some key is used in another way and no violation
// is found, the verdict is Undecided. So it is if a swap failed, unless the history is linearizable.
func Causal(h History, o Options) Report { return causal("causal", h, o, nil) }

// causalConvergence checks causal convergence (CCv): the history is causally consistent, and all clients see concurrent
// writes to a key in the same order (pattern CyclicCF in Bouajjani et al. 2017, theorem 5).
func causalConvergence(h History, o Options) Report {
	return causal("causal-convergence", h, o, (*causality).conflicts)
}

// causalMemory checks causal memory (CM): the history is causally consistent, and each client sees concurrent writes in
// a fixed order (Ahamad et al. 1995; patterns WriteHBInitRead and CyclicHB in Bouajjani et al. 2017, theorem 6).
func causalMemory(h History, o Options) Report {
	return causal("causal-memory", h, o, (*causality).forgets)
}

// violation holds the operations that violate a guarantee, and a description.
type violation struct {
	ops  []int32
	says string
}

// causal checks causal consistency and, if more is not nil, one more condition.
func causal(name string, h History, o Options, more func(*causality) *violation) Report {
	r := Report{Name: name}
	if err := h.Validate(); err != nil {
		r.Detail = "invalid history: " + oneLine(err)
		return r
	}
	d := newDataflow(h)
	c, ok := newCausality(d)
	if !ok {
		r.Detail = fmt.Sprintf("%s of %s are too many for vector clocks", prose.Count(len(h), "operation"), prose.Count(len(c.chains), "session"))
		return r
	}
	r.Steps = int64(len(h)) * int64(len(c.chains))
	v := c.findViolation(more)
	switch s := d.scope(); {
	case v != nil && c.thin() != noOp:
		return r.violated(h, *v)
	case v != nil:
		part := smallestCause(h, d.withWriters(v.ops), more)
		return r.violated(part, *violationOf(part, more))
	case s != "":
		r.Detail = s
	default:
		r.Verdict = Holds
		r.Detail = fmt.Sprintf("%s of %s in causal order", prose.Count(len(h), "operation"), prose.Count(len(c.clients), "client"))
	}
	return r.unlessSkipped(h, o, (*Operation).swapFailed)
}

// findViolation looks for a violation of causal consistency or of the extra condition.
func (c *causality) findViolation(more func(*causality) *violation) *violation {
	v := c.consistent()
	if v == nil && more != nil {
		v = more(c)
	}
	return v
}

// violationOf checks a subset of a history for a causal consistency violation, which is then also a violation in the
// full history. It returns nil if there is none, or if the subset contains a read without the write that it read from.
func violationOf(part History, more func(*causality) *violation) *violation {
	c, ok := newCausality(newDataflow(part))
	if !ok || c.thin() != noOp {
		return nil
	}
	v := c.findViolation(more)
	if v != nil {
		v.ops = make([]int32, len(part))
		for i := range part {
			v.ops[i] = int32(i)
		}
	}
	return v
}

// smallestCause shrinks h to a subset that is a violation by itself. It starts from ops if those operations are already
// a violation, and otherwise from all of h.
func smallestCause(h History, ops []int32, more func(*causality) *violation) History {
	bad := func(ops []int32) bool { return violationOf(h.pick(ops), more) != nil }
	if !bad(ops) {
		ops = nil
		for i := range h {
			ops = append(ops, int32(i))
		}
	}
	r := reduction{checker: &checker{h: h}}
	return h.pick(r.shrink(ops, bad))
}

// violated returns the report for a violation.
func (r Report) violated(h History, c violation) Report {
	r.Verdict, r.Detail = Violated, brief(c.says)
	ops := h.pick(c.ops)
	r.Witness = &Witness{Ops: ops, Story: append([]string{c.says}, describeOps(ops)...)}
	return r
}

// consistent looks for a violation of causal consistency.
func (c *causality) consistent() *violation {
	if i := c.thin(); i != noOp {
		return &violation{[]int32{i}, describeUnwritten(&c.dataflow.h[i], c.dataflow.h)}
	}
	if !c.acyc {
		nodes, edges := c.graph.cycle()
		ops := opsOf(nodes, edges, len(c.dataflow.h))
		return &violation{ops, fmt.Sprintf("each of these %s causes the next, forming a cycle", prose.Count(len(ops), "operation"))}
	}
	if b, bad := c.replaced(c.past, func(int32) bool { return true }); bad {
		return c.describeViolation(b)
	}
	return nil
}

// describeViolation describes a read of an overwritten value.
func (c *causality) describeViolation(b badRead) *violation {
	h, from := c.dataflow.h, c.reads[b.read]
	ops := append(c.between(b.write, b.read), b.write, b.read)
	r, w := &h[b.read], &h[b.write]
	says := fmt.Sprintf("%s read %s = %s at %s, but already knew that %s had written %q", clientName(r.Client), word(r.Op.Key), r.seen(), when(r), clientName(w.Client), w.Op.Value)
	if from >= 0 {
		ops = append(append(ops, from), c.between(from, b.write)...)
		says += fmt.Sprintf(", which came after %q: %s knew of that", h[from].Op.Value, clientName(w.Client))
	}
	slices.Sort(ops)
	return &violation{slices.Compact(ops), says}
}

// seen formats the value that the operation observed.
func (o *Operation) seen() string {
	if o.Op.Kind == CompareAndSwap {
		return fmt.Sprintf("%q", o.Op.Expect)
	}
	return o.Result.read()
}

// between returns the operations on a shortest causal path from a to b.
func (c *causality) between(a, b int32) []int32 {
	nodes, edges := c.graph.path(a, b, nil)
	return opsOf(nodes, edges, len(c.dataflow.h))
}

// conflicts looks for concurrent writes that readers saw in orders that contradict each other or the causal order.
func (c *causality) conflicts() *violation {
	g := newGraph(len(c.dataflow.h))
	for i, edges := range c.graph.out {
		g.out[i] = slices.Clone(edges)
	}
	for i := range c.dataflow.h {
		from := c.reads[i]
		if from < 0 {
			continue
		}
		for chain := range c.chains {
			if w := c.lastWrite(c.past, int32(i), int32(chain)); w != noOp && w != from {
				g.add(w, from, int32(i))
			}
		}
	}
	nodes, edges := g.cycle()
	if edges == nil {
		return nil
	}
	ops := opsOf(nodes, edges, len(c.dataflow.h))
	return &violation{ops, "no single order of the writes agrees with all of these readers"}
}

// forgets looks for a client whose reads cannot be explained by any one order of the writes in its past.
func (c *causality) forgets() *violation {
	for client := range c.clients {
		if v := c.forgetsIn(int32(client)); v != nil {
			return v
		}
	}
	return nil
}

// forgetsIn checks whether one order of the writes explains all of a client's reads. If the client knew of write A when
// it read write B of the same key, A must precede B. forgetsIn adds such edges until it reaches a fixed point (the
// client's happened-before relation, Bouajjani et al. 2017, definition 8).
func (c *causality) forgetsIn(client int32) *violation {
	g := newGraph(len(c.dataflow.h))
	for i, edges := range c.graph.out {
		g.out[i] = slices.Clone(edges)
	}
	own := func(i int32) bool { return c.client[i] == client }
	past := c.past
	for {
		news := false
		for i := range c.dataflow.h {
			from := c.reads[i]
			if from < 0 || !own(int32(i)) {
				continue
			}
			for chain := range c.chains {
				if w := c.lastWrite(past, int32(i), int32(chain)); w != noOp && w != from && !c.precedes(past, w, from) {
					g.add(w, from, int32(i))
					news = true
				}
			}
		}
		if !news {
			return nil
		}
		order, all := g.sort()
		if !all {
			nodes, edges := g.cycle()
			return &violation{opsOf(nodes, edges, len(c.dataflow.h)), fmt.Sprintf("%s saw these writes in an inconsistent order", clientName(c.dataflow.h[c.chains[c.clients[client][0]][0]].Client))}
		}
		past = c.clocks(g, order)
		if b, bad := c.replaced(past, own); bad {
			return c.describeViolation(b)
		}
	}
}

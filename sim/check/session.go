package check

import (
	"cmp"
	"fmt"
	"slices"

	"lightcone/internal/text/prose"
)

// This file checks the session guarantees of Terry et al., "Session guarantees for weakly consistent replicated data",
// PDIS 1994. Each client is a session. The guarantees are defined by the writes that a server has and their order, but
// a history shows only the values read. The checks therefore compare versions, ordered by Options.Versions, or else by
// causality and, with Options.RealTime, by real time. Unordered versions cause a violation only if a session returns to
// one that it has left. Otherwise, the verdict is undecided if no order of them explains the reads, or if a version that
// was read is not listed. Where a reader misses what must precede a write to another key, the verdict is undecided too.
// A read of a value that was never written violates all four guarantees.

// readYourWrites checks that no read returns a version older than one that its session wrote earlier.
func readYourWrites(h History, o Options) Report {
	return session("read-your-writes", h, o, func(s *sessionChecker) *violation {
		s.ranksWrites = true
		return s.readsOlder(s.isWrite)
	})
}

// monotonicReads checks that no read returns a version older than one that its session read earlier. A session that
// returns to a version after reading another violates it, whichever of the two is newer.
func monotonicReads(h History, o Options) Report {
	return session("monotonic-reads", h, o, func(s *sessionChecker) *violation { return cmp.Or(s.readsOlder(s.isRead), s.returnsToAVersion()) })
}

// monotonicWrites checks that the version order respects the order of each session's writes. The version order comes
// from Options.Versions, or else from the order in which readers saw the versions. The latter assumes monotonic reads:
// if a reader sees two writes out of order, the history cannot show whether the writes or the reads were at fault.
func monotonicWrites(h History, o Options) Report {
	return session("monotonic-writes", h, o, func(s *sessionChecker) *violation {
		s.ranksWrites = true
		return s.outOfOrder(s.isWrite)
	})
}

// writesFollowReads checks that each session's writes are newer than the versions that it read earlier. The version
// order is determined as for monotonicWrites.
func writesFollowReads(h History, o Options) Report {
	return session("writes-follow-reads", h, o, func(s *sessionChecker) *violation { return s.outOfOrder(s.isRead) })
}

// sessionChecker checks one session at a time.
type sessionChecker struct {
	*age
	unordered   *violation // set if readers saw versions in conflicting orders
	ranksWrites bool       // the guarantee is about a session's own writes, so it needs the age of those that nobody read
}

func session(name string, h History, o Options, look func(*sessionChecker) *violation) Report {
	r := Report{Name: name}
	if err := h.Validate(); err != nil {
		r.Detail = "invalid history: " + oneLine(err)
		return r
	}
	d := newDataflow(h)
	if i := d.thin(); i != noOp {
		return r.violated(h, violation{[]int32{i}, describeUnwritten(&h[i], h)})
	}
	c, ok := newCausality(d)
	if !ok {
		r.Detail = fmt.Sprintf("%s of %s are too many for vector clocks", prose.Count(len(h), "operation"), prose.Count(len(c.chains), "session"))
		return r
	}
	r.Steps = int64(len(h)) * int64(len(c.chains))
	s := &sessionChecker{age: newAge(c, o)}
	v := look(s)
	switch scope := d.scope(); {
	case v != nil:
		return r.violated(h, *v)
	case s.unordered != nil:
		r.Detail = s.unordered.says
	case scope != "":
		r.Detail = scope
	case s.unranked() != noOp:
		w := &h[s.unranked()]
		r.Detail = fmt.Sprintf("Options.Versions omits %s = %q, so its age is unknown", word(w.Op.Key), w.Op.Value)
	default:
		r.Verdict = Holds
		r.Detail = fmt.Sprintf("%s of %s, %s", prose.Count(len(h), "operation"), prose.Count(len(c.clients), "session"), s.basis())
	}
	return r.unlessSkipped(h, o, (*Operation).swapFailed)
}

// unranked returns a write that the store's version order omits although it was read or acknowledged, or noOp.
func (s *sessionChecker) unranked() int32 {
	for _, w := range s.reads {
		if s.given && w >= 0 && s.rank(w) == 0 {
			return w
		}
	}
	for i, isWrite := range s.write {
		if o := &s.dataflow.h[i]; s.given && s.ranksWrites && isWrite && o.isVersion() && s.rank(int32(i)) == 0 {
			return int32(i)
		}
	}
	return noOp
}

// isRead returns the version that an operation read, if any, and isWrite the version that it wrote.
func (s *sessionChecker) isRead(i int32) (int32, bool) {
	return s.reads[i], s.reads[i] >= 0
}
func (s *sessionChecker) isWrite(i int32) (int32, bool) {
	return i, s.write[i]
}

// readsOlder looks for a read of a version older than one that its session had already seen.
//
// If the store's order is not given, a read may return a version that is concurrent with one already seen, and so claim
// that it is the newer one. If those claims contradict each other, readsOlder sets s.unordered.
func (s *sessionChecker) readsOlder(had func(int32) (int32, bool)) *violation {
	claims := newGraph(len(s.dataflow.h))
	for i, edges := range s.graph.out {
		claims.out[i] = slices.Clone(edges)
	}
	for client := range s.clients {
		fronts := map[int32]front{}
		for _, m := range s.walk(client) {
			key := s.key[m.op]
			if m.response {
				if w, ok := had(m.op); ok {
					fronts[key] = s.add(fronts[key], observation{w, m.op})
				}
				continue
			}
			from := s.reads[m.op]
			if from == noOp {
				continue
			}
			if x, bad := s.newer(fronts[key], from); bad {
				return s.describeRead(m.op, from, x)
			}
			for _, x := range fronts[key] {
				if from >= 0 && x.write != from {
					claims.add(x.write, from)
				}
			}
		}
	}
	if _, acyclic := claims.sort(); !acyclic && !s.given {
		s.unordered = &violation{says: "no version is known to be older than another that was seen before it, " +
			"but no single order of the versions explains the reads"}
	}
	return nil
}

// returnsToAVersion looks for a session that reads one version, then another, and then the first again. Whichever is newer, one
// of its reads went back.
func (s *sessionChecker) returnsToAVersion() *violation {
	h := s.dataflow.h
	for client := range s.clients {
		last := map[int32]int32{}    // the latest completed read of each key
		before := map[int32]int32{}  // the read that each read in flight follows
		left := map[int32][2]int32{} // for a version: a read of it, and a later read of another
		for _, m := range s.walk(client) {
			w := s.reads[m.op]
			if w < 0 {
				continue
			}
			if reads, hasLeft := left[w]; hasLeft && !m.response {
				r := &h[m.op]
				says := fmt.Sprintf("%s read %s = %s at %s, then %s at %s, and the first value again at %s",
					clientName(r.Client), word(r.Op.Key), r.seen(), when(&h[reads[0]]), h[reads[1]].seen(), when(&h[reads[1]]), when(r))
				return &violation{sorted([]int32{w, s.reads[reads[1]], reads[0], reads[1], m.op}), says}
			}
			if earlier, ok := last[s.key[m.op]]; ok && !m.response {
				before[m.op] = earlier
			}
			if !m.response {
				continue
			}
			if earlier, ok := before[m.op]; ok && s.reads[earlier] != w {
				left[s.reads[earlier]] = [2]int32{earlier, m.op}
			}
			delete(before, m.op)
			last[s.key[m.op]] = m.op
		}
	}
	return nil
}

func (s *sessionChecker) describeRead(read, from int32, x observation) *violation {
	h := s.dataflow.h
	r := &h[read]
	had := "read"
	if x.write == x.by {
		had = "written"
	}
	says := fmt.Sprintf("%s read %s = %s at %s, older than %q, which it had %s at %s", clientName(r.Client), word(r.Op.Key), r.seen(), when(r), h[x.write].Op.Value, had, when(&h[x.by]))
	ops := []int32{read, x.by, x.write}
	if from >= 0 {
		ops = append(ops, from)
		if !s.given && !(s.realTime && precedes(&h[from], &h[x.write])) {
			ops = append(ops, s.between(from, x.write)...)
		}
	}
	return &violation{sorted(ops), says}
}

// outOfOrder looks for a cycle in the union of the version order and session order. In the graph, each session is a
// chain of extra nodes, with edges from the versions that it saw and to the versions that it wrote later.
func (s *sessionChecker) outOfOrder(had func(int32) (int32, bool)) *violation {
	n := len(s.dataflow.h)
	g := newGraph(n)
	s.versions(g)
	if nodes, edges := g.cycle(); edges != nil {
		s.unordered = &violation{opsOf(nodes, edges, n), "readers saw versions in conflicting orders, so the store's order is unknown"}
		return nil
	}
	for client := range s.clients {
		at := g.node()
		for _, m := range s.walk(client) {
			w, ok := had(m.op)
			switch {
			case m.response && ok:
				next := g.node()
				g.add(at, next)
				g.add(w, next, m.op)
				at = next
			case !m.response && s.write[m.op]:
				g.add(at, m.op)
			}
		}
	}
	nodes, edges := g.cycle()
	if edges == nil {
		s.unordered = s.missedAcrossKeys(had)
		return nil
	}
	ops := opsOf(nodes, edges, n)
	h := s.dataflow.h
	last := &h[ops[len(ops)-1]]
	return &violation{ops, fmt.Sprintf("the order of these versions contradicts session order, as %s shows at %s", clientName(last.Client), when(last))}
}

// versions adds edges for the version order: the store's, or else the order that readers saw.
func (s *sessionChecker) versions(g *graph) {
	if s.given {
		s.storeOrder(g)
		return
	}
	for client := range s.clients {
		last := map[keyChain]int32{} // the latest completed read
		for _, m := range s.walk(client) {
			w := s.reads[m.op]
			switch {
			case w < 0:
			case m.response:
				last[keyChain{s.key[m.op], s.chain[m.op]}] = m.op
			default:
				for _, chain := range s.clients[client] {
					if before, ok := last[keyChain{s.key[m.op], chain}]; ok && s.reads[before] != w {
						g.add(s.reads[before], w, before, m.op)
					}
				}
			}
		}
	}
}

// storeOrder adds edges for the store's version order.
func (s *sessionChecker) storeOrder(g *graph) {
	ranked := make([][]int32, len(s.keys))
	for i, w := range s.write {
		if w && s.rank(int32(i)) > 0 {
			ranked[s.key[i]] = append(ranked[s.key[i]], int32(i))
		}
	}
	for _, ws := range ranked {
		slices.SortStableFunc(ws, func(a, b int32) int { return cmp.Compare(s.rank(a), s.rank(b)) })
		for n := 1; n < len(ws); n++ {
			g.add(ws[n-1], ws[n])
		}
	}
}

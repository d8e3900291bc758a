package txn

import (
	"fmt"
	"slices"
	"sort"
	"strings"

	"lightcone/sim"
	"lightcone/sim/check"
)

// inferRegisters adds the dependencies between register transactions. A read reveals only one version, so the order of
// versions is partial (Elle, section 5). It comes from the initial state, from writes that follow reads, and from the
// process and real-time orders if the model requires writes to respect them.
func (a *analysis) inferRegisters(writesFollowReads bool) {
	readers := make([][]observation, len(a.versions))
	a.readers = readers
	initial := make([][]observation, len(a.keys))
	a.eachRead(func(t int32, m *microOp) {
		if m.version != none {
			a.graph.add(a.installer(m.version), edge{to: t, kind: wr, read: m, version: m.version})
		}
		switch {
		case m.own != none:
		case m.version == none:
			initial[m.key] = append(initial[m.key], observation{t, m})
		case a.installed(m.version):
			readers[m.version] = append(readers[m.version], observation{t, m})
		}
	})
	if writesFollowReads {
		successors := make([][]int32, len(a.versions))
		a.eachUpdate(func(t int32, read, write *microOp) {
			if v := read.version; v != none && a.installed(v) && a.installer(v) != t {
				a.graph.add(a.installer(v), edge{to: t, kind: ww, earlier: v, version: write.version})
				successors[v] = append(successors[v], write.version)
			}
		})
		for v := range successors {
			a.addOverwrites(readers[v], successors[v])
		}
	}
	for k := range a.keys {
		if a.keys[k].ambiguous {
			continue
		}
		versions := slices.DeleteFunc(slices.Clone(a.keys[k].written), func(v int32) bool { return !a.installed(v) })
		a.keys[k].unordered = versions
		a.addOverwrites(initial[k], versions)
		if a.rules.cycles[realtimeOrder] >= singleRW {
			a.orderByTime(versions, readers)
		}
	}
	if a.rules.cycles[processOrder] >= singleRW {
		a.orderByProcess(readers)
	}
}

// inferInitialValues finds the registers that had a value before the history began, and turns the reads of those values
// into reads of the initial version. It considers only the keys that are eligible.
func (a *analysis) inferInitialValues(eligible func(key int32) bool) {
	unwritten := make([][]int32, len(a.keys)) // up to two different versions, including none
	a.eachRead(func(_ int32, m *microOp) {
		if u := unwritten[m.key]; (m.version == none || a.versions[m.version].writer == none) && len(u) < 2 && !slices.Contains(u, m.version) {
			unwritten[m.key] = append(u, m.version)
		}
	})
	var examples []string
	count := 0
	a.eachRead(func(_ int32, m *microOp) {
		if u, k := unwritten[m.key], &a.keys[m.key]; m.version != none && len(u) == 1 && u[0] == m.version && eligible(m.key) {
			if k.initial == nil {
				k.initial = a.versions[m.version].value
				if count++; count <= 3 {
					examples = append(examples, fmt.Sprintf("key %s = %s", show(k.name), show(k.initial)))
				}
			}
			m.version = none
		}
	})
	if count > len(examples) {
		examples = append(examples, fmt.Sprintf("and %d more", count-len(examples)))
	}
	if count > 0 {
		a.notes = append(a.notes, "assuming that the database started with "+strings.Join(examples, ", ")+", which no transaction wrote")
	}
}

// readBeforeWritten returns a function that reports whether a value that no transaction wrote was read from a key before
// any write to that key had completed.
func (a *analysis) readBeforeWritten() func(key int32) bool {
	written, early := slices.Repeat([]sim.Time{sim.Never}, len(a.keys)), make([]bool, len(a.keys))
	for _, v := range a.versions {
		if v.writer != none {
			written[v.key] = min(written[v.key], a.txns[v.writer].end())
		}
	}
	a.eachRead(func(t int32, m *microOp) {
		if m.version != none && a.versions[m.version].writer == none && a.txns[t].Invoke < written[m.key] {
			early[m.key] = true
		}
	})
	return func(key int32) bool { return early[key] }
}

// installed reports whether a version is the final write of a committed transaction.
func (a *analysis) installed(v int32) bool { return a.versions[v].final && a.installer(v) != none }

// orderByTime orders the versions of one key. A version precedes every write that began after the version was known to
// exist. Of those writes, only the first that is known to exist gets an edge, which is enough to expose a stale read.
func (a *analysis) orderByTime(versions []int32, readers [][]observation) {
	began := func(i int) sim.Time { return a.txns[a.installer(versions[i])].Invoke }
	sort.SliceStable(versions, func(i, j int) bool { return began(i) < began(j) })
	known := make([]sim.Time, len(versions))
	first := make([]int, len(versions)) // the index at or after i with the least known time
	for i, v := range slices.Backward(versions) {
		known[i] = a.txns[a.installer(v)].end()
		for _, r := range readers[v] {
			known[i] = min(known[i], a.txns[r.txn].end())
		}
		known[i] = max(known[i], began(i))
		if first[i] = i; i+1 < len(versions) && known[first[i+1]] < known[i] {
			first[i] = first[i+1]
		}
	}
	for i, v := range versions {
		if j := sort.Search(len(versions), func(j int) bool { return began(j) > known[i] }); j < len(versions) {
			a.overwrite(readers[v], versions[first[j]], realtimeOrder)
		}
	}
}

// orderByProcess orders the last version of a key that a process read or wrote before the process's next write.
func (a *analysis) orderByProcess(readers [][]observation) {
	type place struct {
		process int
		key     int32
	}
	last := map[place]observation{}
	done := make([]bool, len(a.versions)) // one edge for each reader keeps the graph linear in size
	for t, x := range a.txns {
		for _, m := range x.micro {
			seen, ok := last[place{x.Process, m.key}]
			if ok && m.write && a.installed(m.version) && seen.version != m.version && !done[seen.version] && a.txns[seen.txn].end() <= x.Invoke {
				done[seen.version] = true
				a.overwrite(readers[seen.version], m.version, processOrder)
			}
		}
		for i, m := range x.micro {
			if x.Outcome == check.OK && m.version != none && a.installed(m.version) && !a.keys[m.key].ambiguous {
				last[place{x.Process, m.key}] = observation{int32(t), &x.micro[i]}
			}
		}
	}
}

// overwrite adds a read-write dependency from each reader to the writer of a version that is later in the given order.
func (a *analysis) overwrite(readers []observation, later int32, by order) {
	for _, r := range readers {
		a.graph.add(r.txn, edge{to: a.installer(later), kind: rw, order: by, read: r.microOp, version: later})
	}
}

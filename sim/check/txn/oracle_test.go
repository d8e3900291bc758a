package txn_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/tier"
	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/check/jepsen"
	"lightcone/sim/check/txn"
)

// store holds every value that was written to each key, in order. A register's value is the last one.
type store map[any][]any

func (s store) read(key any, lists bool) any {
	if lists {
		return append([]any{}, s[key]...)
	}
	if len(s[key]) == 0 {
		return nil
	}
	return s[key][len(s[key])-1]
}

// run executes a transaction on a copy of the store, and returns the copy and the transaction's result.
func (s store) run(request any, lists bool) (store, []any) {
	s = maps.Clone(s)
	var result []any
	for _, e := range request.([]any) {
		m := e.([]any)
		if m[0] == "r" {
			m = []any{"r", m[1], s.read(m[1], lists)}
		} else {
			s[m[1]] = append(slices.Clip(s[m[1]]), m[2])
		}
		result = append(result, m)
	}
	return s, result
}

func same(a, b any) bool {
	if list, ok := a.([]any); ok {
		return slices.EqualFunc(list, b.([]any), same)
	}
	return a == b
}

// oracle decides a model by trying every commit order of the OK transactions and any of the unknown ones. It follows
// the state-based definitions of Crooks et al., "Seeing is Believing", PODC 2017, and knows nothing of dependencies.
type oracle struct {
	h                 jepsen.History
	lists             bool
	level             txn.Model // serializable, snapshot isolation or read committed
	session, realtime bool
}

func (o oracle) precedes(a, b int) bool {
	x, y := o.h[a], o.h[b]
	return x.Outcome == check.OK && (o.realtime && x.Return < y.Invoke || o.session && x.Process == y.Process && a < b)
}

// extend reports whether a commit order can be completed. states[i] is the state after its first i transactions.
func (o oracle) extend(order []int, states []store) bool {
	done := true
	for t, op := range o.h {
		if op.Outcome == check.Failed || slices.Contains(order, t) {
			continue
		}
		done = done && op.Outcome != check.OK
		ready := true
		for p := range o.h {
			ready = ready && (!o.precedes(p, t) || slices.Contains(order, p))
		}
		if ready && (op.Outcome != check.OK || o.commits(t, order, states)) {
			next, _ := states[len(order)].run(op.Value, o.lists)
			if o.extend(append(order, t), append(states, next)) {
				return true
			}
		}
	}
	return done
}

// commits reports whether transaction t can commit next.
func (o oracle) commits(t int, order []int, states []store) bool {
	request, result, now := o.h[t].Value.([]any), o.h[t].Result.([]any), states[len(order)]
	if o.level == txn.ReadCommitted { // each read sees a committed state, or the transaction's own earlier writes
		visible := slices.Clone(states)
		for i, e := range result {
			m := e.([]any)
			if m[0] == "r" && !slices.ContainsFunc(visible, func(s store) bool { return same(s.read(m[1], o.lists), m[2]) }) {
				return false
			}
			own, _ := now.run(request[:i+1], o.lists)
			visible = append(visible, own)
		}
		return true
	}
	for i := len(order); ; i-- {
		if _, got := states[i].run(request, o.lists); same(got, result) {
			return true
		}
		if o.level == txn.Serializable || i == 0 || o.precedes(order[i-1], t) {
			return false
		}
		for _, e := range request { // the first committer wins
			if m := e.([]any); m[0] != "r" && len(states[i-1][m[1]]) != len(now[m[1]]) {
				return false
			}
		}
	}
}

func request(r *rand.Rand, lists bool, key func() int64, next *int64) []any {
	var micro []any
	for range 1 + r.IntN(4) {
		if *next++; r.IntN(2) == 0 {
			micro = append(micro, []any{"r", key(), nil})
		} else {
			micro = append(micro, []any{map[bool]string{true: "append", false: "w"}[lists], key(), *next})
		}
	}
	return micro
}

// randomHistory runs two to six transactions on a faulty store. With final, a last transaction reads all keys.
func randomHistory(r *rand.Rand, lists, final bool) jepsen.History {
	var h jepsen.History
	var next int64
	states, keys := []store{{}}, 1+r.Int64N(3)
	stale, fractured, corrupt := r.IntN(3) > 0, r.IntN(5) == 0, r.IntN(5) == 0
	for i := range 2 + r.IntN(5) {
		op := jepsen.Op{F: "txn", Outcome: check.OK, Value: request(r, lists, func() int64 { return r.Int64N(keys) }, &next)}
		op.Invoke, op.Return = sim.Time(10*i-r.IntN(25)), sim.Time(10*i+r.IntN(15))
		from := len(states) - 1
		if stale {
			from = max(0, from-r.IntN(3))
		}
		_, result := states[from].run(op.Value, lists)
		for j, e := range result {
			m := e.([]any)
			if fractured && r.IntN(2) == 0 {
				_, other := states[r.IntN(len(states))].run(op.Value, lists)
				result[j] = other[j]
			} else if list, _ := m[2].([]any); corrupt && m[0] == "r" && r.IntN(3) == 0 {
				switch {
				case !lists:
					m[2] = 1 + r.Int64N(next+3)
				case len(list) > 0 && r.IntN(3) > 0:
					r.Shuffle(len(list), func(a, b int) { list[a], list[b] = list[b], list[a] })
					m[2] = list[r.IntN(2):]
				default:
					m[2] = append(list, 1+r.Int64N(next+3))
				}
			}
		}
		applied := true
		switch op.Result = result; r.IntN(10) {
		case 0:
			op.Outcome, op.Result, applied = check.Failed, nil, r.IntN(4) == 0
		case 1:
			op.Outcome, op.Result, op.Return, applied = check.Unknown, nil, sim.Never, r.IntN(2) == 0
		}
		if applied {
			s, _ := states[len(states)-1].run(op.Value, lists)
			states = append(states, s)
		}
		h = append(h, op)
	}
	slices.SortStableFunc(h, func(a, b jepsen.Op) int { return int(a.Invoke - b.Invoke) })
	if final {
		op := jepsen.Op{F: "txn", Outcome: check.OK, Invoke: 100, Return: 101}
		op.Value = []any{[]any{"r", int64(0), nil}, []any{"r", int64(1), nil}, []any{"r", int64(2), nil}}
		_, op.Result = states[len(states)-1].run(op.Value, lists)
		h = append(h, op)
	}
	idle := map[int]sim.Time{}
	for i := range h {
		h[i].Index, h[i].Process = i, 2+i
		p := r.IntN(2)
		if since, used := idle[p]; !used || since <= h[i].Invoke {
			h[i].Process, idle[p] = p, h[i].Return
		}
	}
	return h
}

// presetKeys makes most reads of an unset register return -1 instead. It returns every initial state that is worth
// trying: each key is unset, or has a value that was read from it and that no transaction writes to it.
func presetKeys(h jepsen.History) []store {
	unwritten := map[[2]any]bool{}
	var candidates [][2]any
	for i, op := range h {
		result, _ := op.Result.([]any)
		for _, e := range result {
			if m := e.([]any); m[0] == "r" {
				if m[2] == nil && i != 3 {
					m[2] = int64(-1)
				}
				if c := [2]any{m[1], m[2]}; m[2] != nil && !unwritten[c] {
					unwritten[c], candidates = true, append(candidates, c)
				}
			}
		}
	}
	for _, op := range h {
		for _, e := range op.Value.([]any) {
			delete(unwritten, [2]any(e.([]any)[1:]))
		}
	}
	starts := []store{{}}
	for _, c := range candidates {
		for _, s := range starts {
			if unwritten[c] && s[c[0]] == nil {
				s = maps.Clone(s)
				s[c[0]] = []any{c[1]}
				starts = append(starts, s)
			}
		}
	}
	return starts
}

// blindHistory returns six concurrent transactions that read some registers and write others. Each read returns the
// write of any earlier transaction, so the reads imply almost no order of versions.
func blindHistory(r *rand.Rand) (h jepsen.History) {
	written := store{}
	for i := range 6 {
		var micro []any
		for key := range int64(4) {
			if values, n := written[key], r.IntN(5); n < 2 && values != nil {
				micro = append(micro, []any{"r", key, values[r.IntN(len(values))]})
			} else if n < 4 {
				micro, written[key] = append(micro, []any{"w", key, int64(i)}), append(values, int64(i))
			}
		}
		h = append(h, jepsen.Op{Index: i, Process: i, F: "txn", Outcome: check.OK, Value: micro, Result: micro, Invoke: sim.Time(r.IntN(10)), Return: sim.Time(10 + r.IntN(10))})
	}
	slices.SortStableFunc(h, func(a, b jepsen.Op) int { return int(a.Invoke - b.Invoke) })
	return h
}

func TestAgreesWithBruteForce(t *testing.T) {
	n := tier.Size(200, 3000, 10_000)
	models := []struct {
		name txn.Model
		oracle
	}{
		{txn.ReadCommitted, oracle{level: txn.ReadCommitted}},
		{txn.SnapshotIsolation, oracle{level: txn.SnapshotIsolation}},
		{"strong-session-snapshot-isolation", oracle{level: txn.SnapshotIsolation, session: true}},
		{"strong-snapshot-isolation", oracle{level: txn.SnapshotIsolation, session: true, realtime: true}},
		{txn.Serializable, oracle{level: txn.Serializable}},
		{"strong-session-serializable", oracle{level: txn.Serializable, session: true}},
		{txn.StrictSerializable, oracle{level: txn.Serializable, session: true, realtime: true}},
	}
	for _, kind := range []struct {
		name                        string
		lists, final, preset, blind bool
	}{
		{name: "lists with a final read", lists: true, final: true},
		{name: "lists", lists: true},
		{name: "registers"},
		{name: "registers with initial values", preset: true},
		{name: "registers with blind writes", blind: true},
	} {
		t.Run(kind.name, func(t *testing.T) {
			invalid, searched := make([]int, len(models)), make([]int, len(models))
			for seed := range n {
				h := randomHistory(rand.New(rand.NewPCG(uint64(tier.Offset()+seed), 1)), kind.lists, kind.final)
				starts := []store{{}}
				if kind.preset {
					starts = presetKeys(h)
				} else if kind.blind {
					h = blindHistory(rand.New(rand.NewPCG(uint64(tier.Offset()+seed), 2)))
				}
				for i, m := range models {
					m.h, m.lists = h, kind.lists
					valid := slices.ContainsFunc(starts, func(s store) bool { return m.extend(nil, []store{s}) })
					r := checker(kind.lists)(h, txn.Options{Models: []txn.Model{m.name}, StartsEmpty: !kind.preset})
					if valid == (r.Verdict == check.Violated) || strings.Contains(r.Detail, "budget") {
						t.Fatalf("seed %d, %s: brute force says valid=%v, got %s\n%s", seed, m.name, valid, r.Detail, dump(h))
					}
					if strings.HasPrefix(r.Detail, "no-version-order") {
						searched[i]++
					}
					if !valid {
						invalid[i]++
					}
				}
			}
			for i, m := range models {
				t.Logf("%-34s %d histories, %d invalid, %d of those found by the search", m.name, n, invalid[i], searched[i])
				if !kind.blind || m.level != txn.ReadCommitted { // blind histories have only committed reads
					require.Greater(t, invalid[i], n/20)
				}
				require.Less(t, invalid[i], n-n/20)
			}
		})
	}
}

func checker(lists bool) func(jepsen.History, txn.Options) jepsen.Report {
	if lists {
		return txn.ListAppend
	}
	return txn.Register
}

func dump(h jepsen.History) (text string) {
	for _, op := range h {
		text += fmt.Sprintln(op.Index, op.Process, op.Outcome, int64(op.Invoke), int64(op.Return), op.Value, op.Result)
	}
	return text
}

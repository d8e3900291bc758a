package check

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

// randomOperations executes operations on an object at random instants within their intervals, and then corrupts some
// results. step creates one operation and executes it.
func randomOperations(r *rand.Rand, n int, unknown, spoil float64, step func(i int) objectOp, change func(*objectOp)) []objectOp {
	var all []objectOp
	for i := range n {
		d := step(i)
		at := sim.Time(10 * (i + 1))
		d.id, d.client, d.outcome = i, i, OK
		d.invoke, d.ret = at-sim.Time(r.IntN(30)), at+sim.Time(r.IntN(30))
		if r.Float64() < spoil {
			change(&d)
		}
		if r.Float64() < unknown {
			d.outcome, d.ret = Unknown, sim.Never
		}
		all = append(all, d)
	}
	return all
}

// randomQueue returns a history of a queue in which each value is enqueued once.
func randomQueue(r *rand.Rand, n int, unknown, empties float64) []objectOp {
	var q []string
	next := 0
	return randomOperations(r, n, unknown, 0.1, func(int) objectOp {
		if d := (objectOp{does: doDequeue}); r.IntN(2) == 0 && (len(q) > 0 || r.Float64() < empties) {
			if d.none = len(q) == 0; !d.none {
				d.value, q = q[0], q[1:]
			}
			return d
		}
		next++
		q = append(q, strconv.Itoa(next))
		return objectOp{does: doEnqueue, value: q[len(q)-1]}
	}, func(d *objectOp) {
		if d.does == doDequeue && empties > 0 && r.IntN(3) == 0 {
			d.value, d.none = "", true
		} else if d.does == doDequeue && next > 0 {
			d.value, d.none = strconv.Itoa(1+r.IntN(next+1)), false
		}
	})
}

// The pattern-based queue check agrees with a search based on the definition.
func TestQueuesAgainstTheSearch(t *testing.T) {
	got := map[Verdict]int{}
	unsure := 0
	for n := range trials(8000) {
		r := rand.New(rand.NewPCG(uint64(n), 11))
		objectOps := randomQueue(r, 3+r.IntN(8), []float64{0, 0.2}[n%2], []float64{0, 0.5}[n/2%2])
		slices.SortStableFunc(objectOps, byTime)
		want := LinearizableTo(queue(), calls(objectOps), Options{}).Verdict
		q, bad, ok := newQueueCase(objectOps)
		require.True(t, ok)
		sure := true
		if bad == nil {
			bad, sure = q.decide()
		}
		if !sure {
			unsure++
		} else {
			require.Equal(t, want, verdict(bad == nil), "history %d: %v", n, labels(objectOps))
		}
		r2 := checkQueue(objectOps, Options{})
		require.Equal(t, want, r2.Verdict)
		got[want]++
		if r2.Verdict == Violated {
			requireShown(t, r2, objectOps, queue())
		}
	}
	t.Logf("%v, %d left to the search", got, unsure)
	require.Greater(t, got[Holds], trials(500))
	require.Greater(t, got[Violated], trials(500))
}

func labels(objectOps []objectOp) []string {
	var all []string
	for i := range objectOps {
		all = append(all, clientName(objectOps[i].client)+" "+objectOps[i].label()+" "+objectOps[i].when())
	}
	return all
}

// requireShown requires that the operations of a counterexample are not linearizable by themselves.
func requireShown[S any](t *testing.T, r Report, objectOps []objectOp, m Machine[S, objectOp, objectOp]) {
	t.Helper()
	require.NotNil(t, r.Witness)
	require.NotEmpty(t, r.Witness.Ops)
	require.LessOrEqual(t, len(r.Witness.Ops), len(objectOps))
	var some []objectOp
	for _, d := range objectOps {
		if slices.ContainsFunc(r.Witness.Ops, func(o Operation) bool { return o.ID == d.id }) {
			some = append(some, d)
		}
	}
	require.Equal(t, Violated, LinearizableTo(m, calls(some), Options{}).Verdict, "%v\nof %v", r.Witness, labels(objectOps))
}

// The verdicts for locks, sets and counters match those of a brute-force search.
func TestObjectsAgainstEveryOrder(t *testing.T) {
	got := map[string]map[Verdict]int{"lock": {}, "set": {}, "counter": {}, "queue": {}}
	for n := range trials(4000) {
		r := rand.New(rand.NewPCG(uint64(n), 12))
		for model, objectOps := range map[string][]objectOp{"lock": randomLock(r), "set": randomSet(r, n%2 == 0), "counter": randomCounter(r), "queue": twice(randomQueue(r, 6, 0.2, 0.5))} {
			slices.SortStableFunc(objectOps, byTime)
			want := verdict(someOrder(model, objectOps, make([]bool, len(objectOps)), nil))
			r := checkObject(model, slices.Clone(objectOps), nil, Options{})
			require.Equal(t, want, r.Verdict, "%s, history %d: %v\n%v", model, n, r, labels(objectOps))
			got[model][want]++
		}
	}
	t.Log(got)
	for model, verdicts := range got {
		require.Greater(t, verdicts[Holds], trials(50), model)
		require.Greater(t, verdicts[Violated], trials(50), model)
	}
}

// twice maps a queue's values to 0 and 1, so that they repeat.
func twice(objectOps []objectOp) []objectOp {
	for i := range objectOps {
		if n, err := strconv.Atoi(objectOps[i].value); err == nil {
			objectOps[i].value = strconv.Itoa(n % 2)
		}
	}
	return objectOps
}

func randomLock(r *rand.Rand) []objectOp {
	holder := -1
	all := randomOperations(r, 6, 0.15, 0, func(int) objectOp {
		if holder >= 0 {
			d := objectOp{does: doRelease, yes: true, n: int64(holder)}
			holder = -1
			return d
		}
		holder = r.IntN(3)
		return objectOp{does: doAcquire, n: int64(holder)}
	}, nil)
	for i := range all {
		all[i].client = int(all[i].n)
		if r.IntN(15) == 0 {
			all[i].client = r.IntN(3)
		}
	}
	return all
}

func randomSet(r *rand.Rand, grows bool) []objectOp {
	var s []string
	next := 0
	return randomOperations(r, 7, 0.15, 0.1, func(int) objectOp {
		v := strconv.Itoa(r.IntN(3))
		if grows {
			next++
			v = strconv.Itoa(next)
		}
		at, there := slices.BinarySearch(s, v)
		switch k := r.IntN(4); {
		case k == 0 || k == 1 && grows:
			return objectOp{does: doRead, all: append([]string{}, s...)}
		case k == 1:
			return objectOp{does: doContains, value: v, yes: there}
		case k == 2 && !grows:
			if there {
				s = slices.Delete(slices.Clone(s), at, at+1)
			}
			return objectOp{does: doDelete, value: v}
		}
		if !there {
			s = slices.Insert(slices.Clone(s), at, v)
		}
		return objectOp{does: doAdd, value: v}
	}, func(d *objectOp) {
		d.yes = !d.yes
		if len(d.all) > 0 {
			d.all = d.all[1:]
		}
	})
}

func randomCounter(r *rand.Rand) []objectOp {
	sum := int64(0)
	return randomOperations(r, 7, 0.15, 0.15, func(int) objectOp {
		if r.IntN(2) == 0 {
			return objectOp{does: doRead, n: sum}
		}
		n := int64(r.IntN(4) - 1)
		sum += n
		return objectOp{does: doAdd, n: n}
	}, func(d *objectOp) {
		if d.does == doRead {
			d.n += int64(r.IntN(3) - 1)
		}
	})
}

// someOrder tries every order of the operations that real time allows. It models the object naively, as the list of
// operations applied so far.
func someOrder(model string, objectOps []objectOp, done []bool, order []objectOp) bool {
	if !explains(model, order) {
		return false
	}
	left := false
	first := sim.Never
	for i := range objectOps {
		if !done[i] {
			left = left || objectOps[i].outcome == OK
			first = min(first, objectOps[i].ret)
		}
	}
	if !left {
		return true
	}
	for i := range objectOps {
		if done[i] || objectOps[i].invoke > first {
			continue
		}
		done[i] = true
		if someOrder(model, objectOps, done, append(order, objectOps[i])) {
			done[i] = false
			return true
		}
		done[i] = false
	}
	return false
}

// explains reports whether the last operation's result is possible after the preceding operations.
func explains(model string, order []objectOp) bool {
	held := map[string]int{}
	var line []string
	sum, holder := int64(0), -1
	for i, d := range order {
		known, last := d.outcome == OK, i == len(order)-1
		switch d.does {
		case doEnqueue:
			line = append(line, d.value)
		case doDequeue:
			if last && known && (d.none != (len(line) == 0) || !d.none && line[0] != d.value) {
				return false
			}
			if len(line) > 0 {
				line = line[1:]
			}
		case doAcquire:
			if holder >= 0 {
				return false
			}
			holder = d.client
		case doRelease:
			if holder != d.client {
				return false
			}
			holder = -1
		case doAdd:
			held[d.value] = 1
			sum += d.n
		case doDelete:
			delete(held, d.value)
		case doContains:
			if last && known && d.yes != (held[d.value] == 1) {
				return false
			}
		case doRead:
			if !last || !known {
				continue
			}
			if model == "counter" && d.n != sum {
				return false
			}
			if model == "set" && (len(held) != len(d.all) || slices.ContainsFunc(d.all, func(v string) bool { return held[v] == 0 })) {
				return false
			}
		}
	}
	return true
}

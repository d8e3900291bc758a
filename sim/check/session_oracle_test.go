package check_test

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
	"lightcone/sim/check"
)

// This test compares the session checks with their definitions, applied pair by pair to small histories. The store's
// version order is a known random permutation.
func TestSessionGuaranteesByDefinition(t *testing.T) {
	n := 3000
	if long.Brief() {
		n = 300
	}
	violated := map[string]int{}
	for seed := range n {
		r := rand.New(rand.NewPCG(uint64(seed), 9))
		h := randomTiny(r).h
		var versions []string
		for _, i := range r.Perm(len(h)) {
			if h[i].Op.Kind == check.Put && (r.IntN(2) == 0 || len(versions) == 0) {
				versions = append(versions, h[i].Op.Value)
			}
		}
		o := check.Options{Versions: func(string) []string { return versions }}
		for name, want := range map[string]bool{
			"read-your-writes":    !olderRead(h, versions, check.Put),
			"monotonic-reads":     !olderRead(h, versions, check.Get) && !goesBack(h),
			"monotonic-writes":    someOrder(h, versions, check.Put),
			"writes-follow-reads": someOrder(h, versions, check.Get),
		} {
			c, _ := check.Find(name)
			got := c.Run(h, o)
			require.Equal(t, want, got.Verdict != check.Violated, "history %d by %v: %v\n%s", seed, versions, got, (&check.Witness{Ops: h, Story: nil}).String())
			if want {
				ofWrites := name == "read-your-writes" || name == "monotonic-writes"
				unlisted := slices.ContainsFunc(h, func(o check.Operation) bool {
					return (o.Op.Kind == check.Get || ofWrites) && version(&o, versions) == -2
				})
				had := map[string]check.Kind{"monotonic-writes": check.Put, "writes-follow-reads": check.Get}
				kind, ordersKeys := had[name]
				if !unlisted && ordersKeys && missesOtherKey(h, versions, kind) {
					require.Equal(t, check.Undecided, got.Verdict, "history %d: %v", seed, got)
					continue
				}
				require.Equal(t, unlisted, got.Verdict == check.Undecided, "history %d: %v", seed, got)
			}
			if !want {
				violated[name]++
				require.Equal(t, check.Violated, c.Run(got.Witness.Ops, o).Verdict)
			}
		}
	}
	require.Len(t, violated, 4)
	t.Logf("violated of %d: %v", n, violated)
}

// version returns the index in versions of the value that an operation read or wrote. It returns -1 for a missing key
// and -2 for an unlisted value.
func version(o *check.Operation, versions []string) int {
	v := o.Op.Value
	if o.Op.Kind == check.Get {
		if !o.Result.Found {
			return -1
		}
		v = o.Result.Value
	}
	if i := slices.Index(versions, v); i >= 0 {
		return i
	}
	return -2
}

// olderRead reports whether a read returned a version older than one that its session had already read or written.
func olderRead(h check.History, versions []string, had check.Kind) bool {
	for i := range h {
		for j := range i {
			if h[i].Op.Kind != check.Get || h[j].Op.Kind != had || h[j].Client != h[i].Client || h[j].Op.Key != h[i].Op.Key {
				continue
			}
			before, now := version(&h[j], versions), version(&h[i], versions)
			nothing := now == -1 && before != -1
			if nothing || now >= 0 && before > now {
				return true
			}
		}
	}
	return false
}

// goesBack reports whether a session read one value of a key, then another, and then the first again.
func goesBack(h check.History) bool {
	for i := range h {
		for j := range i {
			for k := range j {
				isRead := func(o check.Operation) bool {
					return o.Op.Kind == check.Get && o.Result.Found && o.Client == h[i].Client && o.Op.Key == h[i].Op.Key
				}
				if isRead(h[i]) && isRead(h[j]) && isRead(h[k]) && h[k].Result == h[i].Result && h[j].Result != h[i].Result {
					return true
				}
			}
		}
	}
	return false
}

// missesOtherKey reports whether a session read a write, and then missed a version of another key that the writer had before.
func missesOtherKey(h check.History, versions []string, had check.Kind) bool {
	for miss := range h {
		for read := range miss {
			if h[miss].Op.Kind != check.Get || h[read].Op.Kind != check.Get || h[read].Client != h[miss].Client || !h[read].Result.Found {
				continue
			}
			write := slices.IndexFunc(h, func(o check.Operation) bool { return o.Op.Kind == check.Put && o.Op.Value == h[read].Result.Value })
			for _, o := range h[:write] {
				isBefore := o.Client == h[write].Client && o.Op.Kind == had && o.Op.Key == h[miss].Op.Key && o.Op.Key != h[write].Op.Key
				if isBefore && version(&h[miss], versions) < version(&o, versions) {
					return true
				}
			}
		}
	}
	return false
}

// someOrder reports, by brute force, whether the writes have a total order that respects each key's version order and
// that puts each session's writes after the versions that it read or wrote earlier.
func someOrder(h check.History, versions []string, had check.Kind) bool {
	after := func(a, b int) bool { // write b must come after write a
		if h[a].Op.Key == h[b].Op.Key {
			if p, q := version(&h[a], versions), version(&h[b], versions); p >= 0 && p < q {
				return true
			}
		}
		for j := range b {
			same := h[j].Client == h[b].Client && h[j].Op.Kind == had
			if same && (j == a || had == check.Get && h[j].Result.Found && h[j].Result.Value == h[a].Op.Value) {
				return true
			}
		}
		return false
	}
	var try func(done uint) bool
	try = func(done uint) bool {
		complete := true
		for b := range h {
			if h[b].Op.Kind != check.Put || done>>b&1 == 1 {
				continue
			}
			complete = false
			ready := true
			for a := range h {
				ready = ready && !(h[a].Op.Kind == check.Put && done>>a&1 == 0 && a != b && after(a, b))
			}
			if ready && !(had == check.Get && after(b, b)) && try(done|1<<b) {
				return true
			}
		}
		return complete
	}
	return try(0)
}

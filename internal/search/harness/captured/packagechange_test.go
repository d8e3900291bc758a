package captured

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func changeIn(t *testing.T, code string) *Change {
	file := filepath.Join(t.TempDir(), "lab.go")
	require.NoError(t, os.WriteFile(file, []byte("package lab\n"+code), 0o644))
	change, err := PackageChange(file)
	require.NoError(t, err)
	return change
}

func TestChangesOfPackageVariablesAreFound(t *testing.T) {
	for _, code := range []string{
		`var v string; func f() { v += "a" }`,
		`var v int; var f = func() { v++ }`,
		`var v struct{ n [2]int }; func f() { _, v.n[1] = 1, 2 }`,
		`var v int; func f() { for v = range 3 {} }`,
		`var v = map[int]int{}; func f() { delete(v, 1) }`,
		`var v = map[int]int{}; func f(m map[int]int) { maps.Copy(v, m) }`,
		`var v = make(map[int]int); func (s *S) f() { s.m[1] = 2 }; func (s *S) g() { s.m = v }`,
		`var v map[int]int; func init() { v = map[int]int{} }; func f() { s := S{m: v}; s.m[1]++ }`,
		`var v = []int{0}; func f() { g(1, v) }; func g(i int, s []int) { s[0] = i }`,
		`var v T; func f() { v.set() }; func (t *T) set() { t.n = 1 }`,
		`var v T; func get() *T { return &v }; func f() { get().n = 1 }`,
		`var v T; type T struct{ n int }; type S struct{ *T }; func (s *S) f() { s.T = &v; s.n = 1 }`,
		`var v = newT(); func newT() *T { return &T{} }; func (s *S) f() { s.t = v; s.t.n++ }`,
		`var v = []*T{{}}; func f() { p := v[0]; p.n++ }`,
		`var v = []*T{{}}; func f() { for _, p := range v { p.n++ } }`,
		`var v = T{m: map[int]int{}}; func (s *S) f() { s.t = v; s.t.m[1] = 2 }`,
		`import "sync/atomic"; var v atomic.Int64; func f() { v.Add(1) }`,
		`func (s *S) f() { s.log = v.log }; func (s *S) g() { s.log[0] = 1 }; var v = T{log: []int{0}}`,
		`var v = T{log: []int{0}}; func f() *S { return &S{t: v} }; func (s *S) g() { s.t.log[0] = 1 }`,
		`var v = T{in: U{log: []int{0}}}; func (s *S) f() { s.in = v.in }; func (s *S) g() { s.in.log[0] = 1 }`,
		`var v = T{log: []int{0}}; func (s *S) f() { s.all = append(s.all, v) }; func (s *S) g() { s.all[0].log[0] = 1 }`,
		`var v = T{m: map[int]int{}}; func (s *S) f() { s.peers[1] = v }; func (s *S) g() { s.peers[1].m[0] = 1 }`,
		`var v = T{log: []int{0}}; func f() *S { return &S{v} }; func (s *S) g() { s.log[0] = 1 }`,
		`var v = T{log: []int{0}}; func (s *T) f() { *s = v }; func (s *T) g() { s.log[0] = 1 }`,
		`var v = T{log: []int{0}}; func (s *S) f() { s.log = append(v.log[:0], 1) }; func (s *S) g() { s.log[0] = 1 }`,
		`var v = T{log: []int{0}}; func (s *S) f() { p := &v; s.t = *p }; func (s *S) g() { s.t.log[0] = 1 }`,
		`var v = T{log: []int{0}}; func (t T) g() { t.log[0] = 1 }; func f() { v.g() }`,
		`var v = []int{0}; func (s *S) f() { s.log = v }; func (s *S) g() { s.log = append(s.log[:0], 1) }`,
		`var v sync.Map; func f() { v.Store(1, 2) }`,
		`var v int64; func f() { atomic.AddInt64(&v, 1) }`,
		`var v = make(chan int, 1); func f() { v <- 1 }`,
	} {
		change := changeIn(t, code)
		require.NotNil(t, change, code)
		require.Equal(t, "v", change.Variable, code)
		require.Equal(t, 2, change.At.Line, code)
	}
}

func TestUnchangedPackageVariablesAreAllowed(t *testing.T) {
	for _, code := range []string{
		`var v = 200 * time.Millisecond; func (c *C) f() { c.wait = v; c.wait *= 2; now := c.now(); now.Add(v) }`,
		`var v = errors.New("old"); func f() error { return v }`,
		`var v = []int{1, 2}; func (c *C) f() { c.wait = v[c.n]; c.wait++; c.all = v; c.all = c.all[1:] }`,
		`var v = map[int]int{}; func init() { v[1] = 2 }; func (s *S) f() { s.m = maps.Clone(v); s.m[1] = 3 }`,
		`var v = state{n: 1}; func (s *S) f() { s.state = v; s.state.n++ }`,
		`var v = &config{n: 1}; func (s *S) f() { s.config = v; s.tries = s.config.n; s.tries-- }`,
		`var v T; func f() { v.next() }; func (t T) next() T { t.n++; return t }`,
		`var v int; func f() { v := 1; v++ }; func g(v int) { v = 2 }`,
		`var v = T{wait: 1, steps: []int{1}}; func (c *C) f() { c.t = v; c.t.wait *= 2 }`,
		`var v = map[int]int{}; func (s *S) g() { s.m = v }; func (s *S) f() { s.m = maps.Clone(s.m); s.m[1] = 2 }`,
		`var v = []T{{}}; func f() { for _, t := range v { t.n++ } }`,
		`var v = T{log: []int{0}}; func (s *S) f() { s.log = slices.Clone(v.log) }; func (s *S) g() { s.log[0] = 1 }`,
		`var v T; func init() { v.log = []int{0} }; func (s *S) f() { s.term = v.term; s.log[0] = 1 }`,
		`var v = T{in: U{log: []int{0}}}; func (s *S) f() { s.log = slices.Clone(v.in.log) }; func (s *S) g() { s.log[0] = 1 }`,
		`var v = []int{0}; func (s *S) f() { s.log = append(v[:0:0], v...); s.log[0] = 1 }`,
		`var v = T{log: []Entry{{}}}; func (s *S) f() { s.term = v.log[0].Term; s.log[0] = Entry{} }`,
		`var v T; func init() { v = T{log: []int{0}} }; func (s *S) g() { s.log[0] = 1 }`,
		`var v = []int{0}; func (s *S) f() { s.log = append(v[:1], 2) }`,
		`var v sim.Time; func f() sim.Time { return v.Add(1) }`,
		`var _ sim.Process = &S{}; func f() { _ = 1 }`,
	} {
		require.Nil(t, changeIn(t, code), code)
	}
}

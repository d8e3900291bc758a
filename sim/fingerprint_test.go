package sim_test

import (
	"math"
	randv1 "math/rand"
	randv2 "math/rand/v2"
	"runtime"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

func TestFingerprint(t *testing.T) {
	type inner struct{ A, b int }
	type node struct {
		Next *node
		V    int
	}
	ring := func(v int) *node {
		a, b := &node{V: 1}, &node{V: v}
		a.Next, b.Next = b, a
		return a
	}
	one, other := 1, 1
	equal := [][2]any{
		{nil, nil}, {"a", "a"}, {&one, &other}, {[]int{1, 2}, []int{1, 2}},
		{map[string]int{"a": 1, "b": 2, "c": 3}, map[string]int{"c": 3, "b": 2, "a": 1}},
		{inner{1, 2}, inner{1, 2}}, {ring(2), ring(2)}, {func() {}, func() { _ = one }},
	}
	for _, p := range equal {
		require.Equal(t, sim.Fingerprint(p[0]), sim.Fingerprint(p[1]), "%v", p)
	}
	var values = []any{
		nil, 0, 1, -1, "", "a", "b", "ab", "abcdefgh", "abcdefgi", "abcdefghi", true, false, 1.5, float32(2.5), 1i, uint8(1), [2]int{1, 2}, [2]int{2, 1},
		[]int(nil), []int{}, []int{0}, []int{0, 0}, []string{"a", "b"}, []string{"ab", ""}, []any{1}, []any{"1"}, []any{int32(1)}, []any{nil},
		map[string]int(nil), map[string]int{}, map[string]int{"a": 1}, map[string]int{"a": 2}, map[string]int{"a": 1, "b": 2}, map[string]int{"a": 2, "b": 1},
		inner{1, 2}, inner{2, 1}, struct{ A inner }{inner{1, 3}}, &inner{5, 5}, (*inner)(nil), ring(2), ring(3), &node{V: 1}, func() {}, (func())(nil),
		[]*int{&one, &one}, []*int{&one, nil},
	}
	seen := map[uint64]int{}
	for i, v := range values {
		f := sim.Fingerprint(v)
		if j, ok := seen[f]; ok {
			t.Errorf("%#v and %#v have one fingerprint", values[j], v)
		}
		seen[f] = i
	}
}

// Seeds and the digests in repros depend on the hashes of plain data. These are the hashes of release 83fac109.
func TestGoldenFingerprints(t *testing.T) {
	tests := []struct {
		want  uint64
		value any
	}{
		{0x7ab40e090f363a7d, nil},
		{0xf3e1ec9016f52a89, true},
		{0x548934acbaa41082, false},
		{0xba47db932fb4cb6a, -1},
		{0x0d8718eba8d458c8, uint64(7)},
		{0x318e976519aad795, 1.5},
		{0x274f4d92b7f88a45, ""},
		{0xb663933dd9899b72, "lost 48 unsynced bytes"},
		{0x208ea41bd2d7885c, []string{"a", "b"}},
		{0x9414239a8a16ee11, []int{}},
		{0x9760638fa567ccdb, [][]uint64{{1}, {2, 3}}},
		{0x49019b49082b1344, sim.Words{A: 1, B: 2}},
		{0x1c4c298612a7466d, []any{nil, false, sim.Torn{Have: 1}, true}},
		{0xe78ebae4f1097b0f, []bool{true, true, false}},
	}
	for _, tt := range tests {
		require.Equal(t, tt.want, sim.Fingerprint(tt.value), "%#v", tt.value)
	}
}

type chain struct {
	next  *chain
	value int
}

// newChain returns a list of n zeros that ends with last.
func newChain(n int, last *chain) *chain {
	for range n {
		last = &chain{next: last}
	}
	return last
}

// newLasso returns a list of n zeros whose last element points to the element with the given index.
func newLasso(n, index int) *chain {
	links := make([]chain, n)
	for i := range n - 1 {
		links[i].next = &links[i+1]
	}
	links[n-1].next = &links[index]
	return &links[0]
}

func cyclicSlice(value int) any {
	s := []any{nil, nil, value}
	s[0] = s
	s[1] = s
	return s
}

func cyclicMap(value int) any {
	m := map[int]any{0: value}
	m[1] = m
	m[2] = m
	return m
}

// namesakes returns values of two types that have the same name and layout.
func namesakes() (a, b any) {
	{
		type ballot struct{ Round int }
		a = ballot{}
	}
	type ballot struct{ Node int }
	return a, ballot{}
}

func TestFingerprintDistinguishes(t *testing.T) {
	type two struct{ A, B bool }
	type tagged struct {
		Tag  any
		Flag bool
	}
	type head struct {
		first int
		p     *int
	}
	ownField := func(n int) *head {
		h := &head{first: n}
		h.p = &h.first
		return h
	}
	round, node := namesakes()
	tests := map[string]func() (a, b any){
		"adjacent bools":         func() (a, b any) { return two{true, false}, two{false, true} },
		"bools in a slice":       func() (a, b any) { return []bool{true, false, false}, []bool{false, false, true} },
		"bools in a map":         func() (a, b any) { return map[int]bool{1: true, 2: false}, map[int]bool{1: false, 2: true} },
		"bool keys":              func() (a, b any) { return map[bool]bool{true: false}, map[bool]bool{false: true} },
		"bool in interface":      func() (a, b any) { return tagged{true, false}, tagged{false, true} },
		"nil and empty slice":    func() (a, b any) { return [][]int{nil, {}}, [][]int{{}, nil} },
		"nil and empty map":      func() (a, b any) { return []map[int]int{nil, {}}, []map[int]int{{}, nil} },
		"nil function":           func() (a, b any) { return []func(){nil, func() {}}, []func(){func() {}, nil} },
		"pointer to nil":         func() (a, b any) { return []**int{nil, new(*int)}, []**int{new(*int), nil} },
		"nil interface":          func() (a, b any) { return tagged{nil, false}, tagged{false, false} },
		"end of a long list":     func() (a, b any) { return newChain(deep(), &chain{value: 1}), newChain(deep(), &chain{value: 2}) },
		"cycle and nil":          func() (a, b any) { return newLasso(1, 0), &chain{} },
		"start of a cycle":       func() (a, b any) { return newLasso(3, 0), newLasso(3, 1) },
		"start of a deep cycle":  func() (a, b any) { return newLasso(100, 50), newLasso(100, 51) },
		"cyclic slice":           func() (a, b any) { return cyclicSlice(1), cyclicSlice(2) },
		"cyclic map":             func() (a, b any) { return cyclicMap(1), cyclicMap(2) },
		"pointer to first field": func() (a, b any) { return ownField(1), ownField(2) },
		"zero-size elements":     func() (a, b any) { return make([]struct{}, 1), make([]struct{}, 2) },
		"signed zero":            func() (a, b any) { return 0.0, math.Copysign(0, -1) },
		"local types":            func() (a, b any) { return &round, &node },
		"packages with one name": func() (a, b any) { return (*randv1.Rand)(nil), (*randv2.Rand)(nil) },
	}
	for name, values := range tests {
		t.Run(name, func(t *testing.T) {
			a, b := values()
			require.NotEqual(t, sim.Fingerprint(a), sim.Fingerprint(b))
			again, _ := values()
			require.Equal(t, sim.Fingerprint(a), sim.Fingerprint(again))
		})
	}
}

// deep returns the length of a long list. WebAssembly uses the stack of its host, which is 8 MB under Node.
func deep() int {
	if runtime.GOARCH == "wasm" {
		return 2_000
	}
	return 20_000
}

func TestFingerprintIgnoresAddresses(t *testing.T) {
	type head struct {
		first int
		p     *int
	}
	own := &head{first: 1}
	own.p = &own.first
	prefix := []any{1, nil}
	prefix[1] = prefix[:1]
	type empty struct{}
	type empties struct {
		e empty
		p *empty
	}
	zero := &empties{}
	zero.p = &zero.e
	tests := map[string][2]any{
		"pointer to first field": {own, &head{first: 1, p: new(1)}},
		"prefix of a slice":      {prefix, []any{1, []any{1}}},
		"zero-size value":        {zero, &empties{p: &empty{}}},
		"capacity":               {make([]int, 1), make([]int, 1, 9)},
		"NaN":                    {math.NaN(), math.NaN()},
		"pointer keys":           {map[*int]int{new(1): 2}, map[*int]int{new(1): 2}},
		"channels":               {make(chan int), make(chan int)},
	}
	for name, pair := range tests {
		require.Equal(t, sim.Fingerprint(pair[0]), sim.Fingerprint(pair[1]), name)
	}
}

func TestFingerprintOfSharedParts(t *testing.T) {
	type pair struct{ left, right any }
	joins := map[string]func(left, right any) any{
		"pointers":   func(left, right any) any { return &pair{left, right} },
		"interfaces": func(left, right any) any { return pair{left, right} },
		"slices":     func(left, right any) any { return []any{left, right} },
		"maps":       func(left, right any) any { return map[int]any{0: left, 1: right} },
	}
	for name, join := range joins {
		t.Run(name, func(t *testing.T) {
			shared := func(depth int, leaf any) any {
				for range depth {
					leaf = join(leaf, leaf)
				}
				return leaf
			}
			var copied func(depth int) any
			copied = func(depth int) any {
				if depth == 0 {
					return 1
				}
				return join(copied(depth-1), copied(depth-1))
			}
			require.Equal(t, sim.Fingerprint(copied(11)), sim.Fingerprint(shared(11, 1)))
			// These values have 2^200 paths.
			require.NotEqual(t, sim.Fingerprint(shared(200, 1)), sim.Fingerprint(shared(200, 2)))
		})
	}
}

// The order of a map decides at which element the hash first enters a cycle. The result must not depend on it.
func TestFingerprintOfCycleIgnoresMapOrder(t *testing.T) {
	entrances := map[int]*chain{}
	link := newLasso(40, 0)
	for i := range 40 {
		link.value = i
		entrances[i] = link
		link = link.next
	}
	want := sim.Fingerprint(entrances)
	for range 10 {
		require.Equal(t, want, sim.Fingerprint(entrances))
	}
}

// holder is a process whose state is set by a function.
type holder struct {
	acts
	state any
}

// nodeFingerprint returns the fingerprint of a node whose state is the result of init.
func nodeFingerprint(t *testing.T, init func(*sim.Env) any) uint64 {
	t.Helper()
	p := &holder{}
	p.init = func(env *sim.Env) { p.state = init(env) }
	w := newWorld(t, sim.Config{Nodes: 1, New: cast(p)})
	w.Steps(1)
	print, _ := w.Steer().Fingerprint(0)
	return print
}

func TestNodeFingerprintDistinguishes(t *testing.T) {
	type history struct {
		_    sim.InspectOnly
		seen int
	}
	stale := func(env *sim.Env) sim.Timer {
		timer := env.After(unit, nil)
		env.Cancel(timer)
		return timer
	}
	persisting := func(value any) func(*sim.Env) any {
		return func(env *sim.Env) any {
			env.Persist("k", value)
			return nil
		}
	}
	round, node := namesakes()
	states := map[string]func(*sim.Env) any{
		"nothing":          func(*sim.Env) any { return nil },
		"no timers":        func(*sim.Env) any { return [2]sim.Timer{} },
		"first timer":      func(env *sim.Env) any { return [2]sim.Timer{env.After(unit, nil), 0} },
		"second timer":     func(env *sim.Env) any { return [2]sim.Timer{0, env.After(unit, nil)} },
		"another tag":      func(env *sim.Env) any { return [2]sim.Timer{0, env.After(unit, 1)} },
		"stale timer":      func(env *sim.Env) any { return [2]sim.Timer{0, stale(env)} },
		"no Env":           func(*sim.Env) any { return (*sim.Env)(nil) },
		"an Env":           func(env *sim.Env) any { return env },
		"first history":    func(*sim.Env) any { return []*history{{}, nil} },
		"second history":   func(*sim.Env) any { return []*history{nil, {}} },
		"one local type":   func(*sim.Env) any { return round },
		"other local type": func(*sim.Env) any { return node },
		"first on disk":    persisting([2]bool{true, false}),
		"second on disk":   persisting([2]bool{false, true}),
	}
	seen := map[uint64]string{}
	for name, state := range states {
		print := nodeFingerprint(t, state)
		require.Empty(t, seen[print], "has the same fingerprint as %q", name)
		seen[print] = name
	}
	inspected := nodeFingerprint(t, func(*sim.Env) any { return []*history{{seen: 1}, nil} })
	require.Equal(t, "first history", seen[inspected])
}

func BenchmarkFingerprint(b *testing.B) {
	type entry struct {
		Term uint64
		Data any
	}
	var message any = struct {
		Term, Index uint64
		Entries     []entry
	}{Entries: []entry{{1, "put x 1"}, {1, sim.Words{}}}}
	b.ReportAllocs()
	for b.Loop() {
		sim.Fingerprint(message)
	}
}

func TestNodeFingerprintTellsANumberFromATimer(t *testing.T) {
	number := func(n uint64) uint64 { return nodeFingerprint(t, func(*sim.Env) any { return n }) }
	require.NotEqual(t, number(1), number(2), "two timers that are not pending would be equal")
}

func TestNodeFingerprintHasTheTimeOfACrashOnlyIfItIsDetectedLater(t *testing.T) {
	crashedAt := func(units int, failStop *sim.FailStop) uint64 {
		w := newWorld(t, sim.Config{Nodes: 1, New: cast(), FailStop: failStop})
		require.NoError(t, w.RunUntil(at(units)))
		require.NoError(t, w.Act(sim.Crash{}))
		print, _ := w.Steer().Fingerprint(0)
		return print
	}
	require.NotEqual(t, crashedAt(1, &sim.FailStop{Within: time.Second}), crashedAt(2, &sim.FailStop{Within: time.Second}))
	require.Equal(t, crashedAt(1, &sim.FailStop{}), crashedAt(2, &sim.FailStop{}))
	require.Equal(t, crashedAt(1, nil), crashedAt(2, nil))
}

func TestSoloCountsTheChoicesOfAHandler(t *testing.T) {
	p := acts{init: func(env *sim.Env) {
		env.Rand().IntN(3)
		env.Rand().IntN(5)
		env.Rand().IntN(1000)
	}}
	solo, err := sim.NewSolo(sim.Config{Nodes: 1, New: cast(p)}, 0)
	require.NoError(t, err)
	defer solo.Close()
	require.Equal(t, sim.Chosen{Ways: 3 * 5, Large: 1}, solo.Start(0, nil, sim.Choices{}).Chosen)
}

func TestProbeSelectsEitherEndOfALargeChoice(t *testing.T) {
	const n = 1 << 20
	var got int
	solo, err := sim.NewSolo(sim.Config{Nodes: 1, New: cast(acts{init: func(env *sim.Env) { got = env.Rand().IntN(n) }})}, 0)
	require.NoError(t, err)
	defer solo.Close()
	solo.Start(0, nil, sim.Choices{Probe: 1})
	require.LessOrEqual(t, got, n/2048)
	solo.Start(0, nil, sim.Choices{Probe: -1})
	require.GreaterOrEqual(t, got, n-1-n/2048)
}

package a

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
)

type counter struct{ n int }

func (c *counter) add()         { c.n++ }
func (c *counter) next() int    { c.add(); return c.n }
func (c *counter) peek() int    { return c.n }
func (c counter) plus() counter { c.n++; return c }

type level int

func (l *level) String() string { return "level" }

var (
	ids   counter
	peers = []int{1, 2, 3}
)

func changes() {
	ids.next() // want `change of package-level ids`
	ids.peek()
	ids.plus()
	slices.Reverse(peers)  // want `change of package-level peers`
	copy(peers[1:], peers) // want `change of package-level peers`
	slices.Reverse(slices.Clone(peers))

	m := cache
	m[1]++ // want `change of package-level cache`
	m = maps.Clone(m)
	m[1]++
	p := &ids
	p.next() // want `change of package-level ids`
	own := ids
	own.next()
}

func order(m map[int]int) (sent []int) {
	maps.DeleteFunc(m, func(k, _ int) bool { sent = append(sent, k); return true }) // want `maps.DeleteFunc with an effect`
	maps.DeleteFunc(m, func(k, _ int) bool { return k < 3 })
	reflect.ValueOf(m).MapKeys()                                                           // want `reflect.Value.MapKeys`
	return slices.SortedFunc(slices.Values(sent), func(a, b int) int { return a/2 - b/2 }) // want `slices.SortedFunc`
}

func addresses(n *int, c *counter, l *level) {
	_ = fmt.Sprint(n) // want `printing a pointer`
	_ = fmt.Sprint(*n, c, l, nil)
	_ = fmt.Sprintf("%T", n)
}

func fused[T ~float64, N ~int](a, b T, n N) (T, N) {
	return a*b + a, n*n + n // want `x\*y of floats`
}

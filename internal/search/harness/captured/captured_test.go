package captured

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/require"
)

func failIf(bad bool) error {
	if bad {
		return errors.New("bad")
	}
	return nil
}

var highest int

func rises(n int) error {
	err := failIf(n < highest)
	highest = n
	return err
}

type checker struct {
	calls int
	seen  map[int]int
}

func (c *checker) once(n int) error {
	c.calls++
	c.seen[n]++
	return failIf(c.seen[n] > 1)
}

func TestStateBetweenCallsIsFound(t *testing.T) {
	seen := map[int]bool{}
	var log []int
	c := &checker{}
	require.Equal(t, "seen", Variable(func(n int) error {
		again := seen[n]
		seen[n] = true
		return failIf(again)
	}))
	require.Equal(t, "log", Variable(func(n int) error {
		log = append(log, n)
		return failIf(log[0] != n)
	}))
	require.Equal(t, "highest", Variable(rises))
	require.Equal(t, "highest", Variable(func(n int) error { return rises(n + 1) }))
	require.Equal(t, "c.seen", Variable(c.once))
	require.Equal(t, "c.seen", Variable(func(n int) error { return c.once(n + 1) }))
}

func TestHarmlessVariablesAreNotFound(t *testing.T) {
	var calls, most, limit int
	var buffer []int
	set := map[int]bool{}
	for name, check := range map[string]func(int) error{
		"nil": nil,
		"statistics": func(n int) error {
			calls++
			most = max(most, n)
			return failIf(n > limit)
		},
		"buffers": func(n int) error {
			clear(set)
			buffer = append(buffer[:0], n)
			set[n] = true
			return failIf(len(buffer) > len(set))
		},
		"local variables": func(n int) error {
			highest := 0
			raise := func() { highest = n }
			raise()
			c := &checker{seen: map[int]int{}}
			return c.once(highest)
		},
	} {
		require.Empty(t, Variable(check), name)
	}
}

type numbers map[int]bool

func record(set numbers, n int) error {
	set[n] = true
	return failIf(len(set) > 1)
}

func lift(most *int, n int) error {
	*most = max(*most, n)
	return failIf(n < *most)
}

func count(counts map[int]int, limits []int, n int) error {
	counts[n]++
	limits = limits[1:]
	return failIf(n > limits[0])
}

func TestStateThatIsPassedToAFunction(t *testing.T) {
	seen := numbers{}
	counts := map[int]int{}
	var limits []int
	var top int
	require.Equal(t, "seen", Variable(func(n int) error { return record(seen, n) }))
	require.Equal(t, "top", Variable(func(n int) error { return lift(&top, n) }))
	require.Empty(t, Variable(func(n int) error { return record(numbers{}, n+top) }))
	require.Empty(t, Variable(func(n int) error { return count(counts, limits, n) }))
}

// Package libraries has code with the habits of real libraries, for the tests of simtest.Main. The tests whose names start
// with TestProbe must pass, and the others fail on purpose.
package libraries

// order is the only code that go test -cover counts.
func order[K comparable](m map[K]bool) (keys []K) {
	for k := range m {
		keys = append(keys, k)
	}
	return keys
}

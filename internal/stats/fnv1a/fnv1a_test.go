package fnv1a

import (
	"hash/fnv"
	"testing"
)

func TestSumMatchesTheStandardLibrary(t *testing.T) {
	for _, text := range []string{"", "a", "zone-1/rack-2", "é\x00\xff"} {
		h := fnv.New64a()
		h.Write([]byte(text))
		if want := h.Sum64(); Sum(text) != want || Sum([]byte(text)) != want {
			t.Errorf("%q: got %x and %x, want %x", text, Sum(text), Sum([]byte(text)), want)
		}
	}
}

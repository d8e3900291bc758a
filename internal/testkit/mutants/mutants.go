// Package mutants adds seeded mutations to the corpus of a fuzz target. Go's fuzzer chooses its inputs by the clock, so the same
// commit could pass once and fail the next time.
package mutants

import (
	"bytes"
	"math/rand/v2"
	"os"
	"reflect"
	"slices"
	"sync"
	"testing"
)

// firstEntryMutants is the number of mutants of a target's first entry. Its n-th entry gets 1/n as many, so that a large corpus takes
// little longer than a small one.
const firstEntryMutants = 100

var entries sync.Map // the number of entries that each *testing.F has added

// Add is like f.Add. If LIGHTCONE_MUTANTS is set, it also adds mutants of the entry, which are the same in every run.
func Add(f *testing.F, entry ...any) {
	f.Helper()
	f.Add(entry...)
	if os.Getenv("LIGHTCONE_MUTANTS") == "" {
		return
	}
	earlier, _ := entries.LoadOrStore(f, 0)
	n := earlier.(int) + 1
	entries.Store(f, n)

	r := rand.New(rand.NewPCG(uint64(n), 0))
	for range max(firstEntryMutants/n, 1) {
		mutant := slices.Clone(entry)
		const maxEdits = 3
		for range 1 + r.IntN(maxEdits) {
			i := r.IntN(len(mutant))
			mutant[i] = mutate(r, mutant[i])
		}
		f.Add(mutant...)
	}
}

func mutate(r *rand.Rand, value any) any {
	switch v := value.(type) {
	case string:
		return string(edit(r, []byte(v)))
	case []byte:
		return edit(r, v)
	case bool:
		return !v
	}
	number := int64(r.Uint64()) >> r.IntN(64) // of any magnitude
	return reflect.ValueOf(number).Convert(reflect.TypeOf(value)).Interface()
}

// awkward holds the texts on which parsers often fail.
var awkward = []string{"0", "-1", "1e309", "NaN", "99999999999999999999", "null", "\n", "\x00", "\xff", `"`, ",", ":", "(", "[", "{", "}"}

// edit returns a copy of some data in which one short span is changed.
func edit(r *rand.Rand, data []byte) []byte {
	const longestSpan = 8
	start := r.IntN(len(data) + 1)
	end := min(start+r.IntN(longestSpan), len(data))
	var replacement []byte
	switch r.IntN(5) {
	case 0: // the span is deleted
	case 1:
		end = len(data)
	case 2:
		replacement = bytes.Repeat(data[start:end], 2)
	case 3:
		replacement = []byte{byte(r.Uint32())}
	case 4:
		replacement = []byte(awkward[r.IntN(len(awkward))])
	}
	return slices.Concat(data[:start], replacement, data[end:])
}
